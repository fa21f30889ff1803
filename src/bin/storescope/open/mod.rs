//! `open`: the page, over a store that stays on its host. It is served on this machine alone, under an address that nobody can guess, and reads
//! the store where it lies; nothing is written.
//!
//! | file | what it does |
//! |---|---|
//! | [`server`] | the page's files, and a socket for each of its workers |
//! | [`page`] | the page's files: those of the page in one file, and two that stand before them |
//! | `worker.js` | stands before the page's worker: what lies here is asked here, what somebody drops is read in the browser |
//! | [`reader`] | what is behind a socket: a process of its own, as in the browser a worker is. To end it is to cancel what it does |
//! | [`frame`] | how a message is put into bytes |

mod frame;
mod page;
mod reader;
mod server;

use super::call::Call;
use super::{capsule, failed, terminal, wrong_call};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use storescope::broker::Asked;
use storescope::view_model::nodes::ON_HOST;
use storescope::view_model::route::{Route, Source, View};

pub use reader::read;

pub fn open(call: &Call) -> ExitCode {
    if call.open.is_without_store && call.asked != Asked::default() {
        return wrong_call("store options need a PATH");
    }
    let page = match capsule::page() {
        Ok(page) => page,
        Err(error) => return failed(&error),
    };
    let nodes: Vec<PathBuf> = (!call.open.is_without_store)
        .then_some(&call.path)
        .into_iter()
        .chain(&call.open.others)
        .map(|path| path.canonicalize().unwrap_or_else(|_| path.clone()))
        .collect();
    // What cannot be opened so is told here, and not to a page.
    for node in &nodes {
        if let Err(error) = super::open(node, &mut call.asked.clone()) {
            return wrong_call(&error);
        }
    }
    let names = names_of(&nodes);
    let served = server::bind(call.open.port).and_then(|listener| {
        let port = listener.local_addr()?.port();
        let token = token()?;
        let fragment = fragment(&names, &call.asked);
        terminal::answer(
            [
                format!("http://127.0.0.1:{port}/{token}/{fragment}"),
                format!(
                    "From another machine: ssh -L {port}:127.0.0.1:{port} THIS-HOST, and open the same address there. Ctrl-C ends it."
                ),
            ],
            0,
        );
        terminal::print_notes();
        server::serve(listener, &token, page::Page::new(page, &names), nodes)
    });
    match served {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => failed(&error.to_string()),
    }
}

/// What the page calls each store: no folder that somebody drops beside it has that name. Folders of one name have those above them in theirs, as
/// far up as they differ.
fn names_of(nodes: &[PathBuf]) -> Vec<String> {
    let deepest = nodes.iter().map(|node| node.components().count()).max();
    let names = |parts: usize| {
        let name = |node: &PathBuf| format!("{}{ON_HOST}", end_of(node, parts));
        nodes.iter().map(name).collect::<Vec<_>>()
    };
    let differ = |names: &Vec<String>| names.iter().collect::<BTreeSet<_>>().len() == names.len();
    let deepest = deepest.unwrap_or(1);
    let told = (1..=deepest).map(names).find(differ);
    told.unwrap_or_else(|| names(deepest))
}

/// `broker-a:store` of `/data/broker-a/store`.
fn end_of(node: &Path, parts: usize) -> String {
    let all: Vec<_> = node.iter().map(|part| part.to_string_lossy()).collect();
    let above = all.len().saturating_sub(parts);
    all.get(above..).unwrap_or(&all).join(":")
}

/// Of one store the page opens where it opens any; of several nodes, where they are compared.
fn fragment(names: &[String], asked: &Asked) -> String {
    let [first, others @ ..] = names else {
        return String::new();
    };
    let route = Route {
        asked: asked.clone(),
        view: match others {
            [] => View::Result,
            _ => View::Positions,
        },
        ..Route::of(Source::Own(first.clone()))
    };
    match others.is_empty() && *asked == Asked::default() {
        true => String::new(),
        false => format!("#{}", route.fragment()),
    }
}

/// Whoever does not know it gets no answer.
fn token() -> std::io::Result<String> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes)?;
    Ok(bytes.iter().map(|byte| format!("{byte:02x}")).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_whose_folders_have_one_name_are_told_apart_by_those_above() {
        let names = |paths: &[&str]| names_of(&paths.iter().map(PathBuf::from).collect::<Vec<_>>());
        assert_eq!(names(&["/a/store"]), ["store (storescope open)"]);
        assert_eq!(
            names(&["/data/a/store", "/data/b/store"]),
            ["a:store (storescope open)", "b:store (storescope open)"]
        );
    }
}
