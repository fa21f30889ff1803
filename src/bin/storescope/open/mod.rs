//! The `open` command serves the page for a store that stays on its host. The server listens only
//! on loopback, under a random URL. It reads the store in place and writes nothing.
//!
//! | file | what it does |
//! |---|---|
//! | [`server`] | Serves the page's files, and a WebSocket for each of the page's workers |
//! | [`page`] | Extracts the page's files from the single-file build, and adds two wrapper scripts |
//! | `worker.js` | Wraps the page's worker: requests for a served store go to the server, and dropped files are read in the browser |
//! | [`worker_process`] | Answers one WebSocket in a child process, so that killing the process cancels its work |
//! | [`frame`] | Encodes a message as bytes |

mod frame;
mod page;
mod server;
mod worker_process;

use super::args::Args;
use super::commands::capsule;
use super::exit::{fail, usage_error};
use super::{input, terminal};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use storescope::broker::RecoveryOptions;
use storescope::view_model::compare::nodes::SERVED_STORE_SUFFIX;
use storescope::view_model::navigation::route::{Route, StoreSource, View};

pub use worker_process::serve_requests;

/// Prints the URL of the page and serves it until the process is stopped.
pub fn run(args: &Args) -> ExitCode {
    if args.open.is_without_store && args.options != RecoveryOptions::default() {
        return usage_error("store options need a PATH");
    }
    let page = match capsule::standalone_page() {
        Ok(page) => page,
        Err(error) => return fail(&error),
    };
    let stores = [&args.paths].into_iter().chain(&args.other_stores);
    let nodes: Vec<Vec<PathBuf>> = stores.filter(|paths| !paths.is_empty()).cloned().collect();
    // Open each store once now, so that an error appears in the terminal before a browser connects.
    for (index, node) in nodes.iter().enumerate() {
        let opened = match index {
            0 => input::open_first(args),
            _ => input::open(node, &args.options),
        };
        if let Err(error) = opened {
            return usage_error(&error);
        }
    }
    match serve_page(args, page, nodes) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => fail(&error.to_string()),
    }
}

/// Binds the port, prints the URL and serves `page`. Each of `nodes` has the paths of one store.
fn serve_page(args: &Args, page: &'static str, nodes: Vec<Vec<PathBuf>>) -> std::io::Result<()> {
    let first_path =
        |node: &Vec<PathBuf>| node[0].canonicalize().unwrap_or_else(|_| node[0].clone());
    let names = unique_store_display_names(&nodes.iter().map(first_path).collect::<Vec<_>>());
    let listener = server::bind_loopback(args.open.port)?;
    let port = listener.local_addr()?.port();
    let token = random_token()?;
    let fragment = initial_url_fragment(&names, &args.options);
    let url = format!("http://127.0.0.1:{port}/{token}/{fragment}");
    let tunnel_hint = format!(
        "From another machine: ssh -L {port}:127.0.0.1:{port} THIS-HOST, and open the same address there. Press Ctrl-C to stop."
    );
    terminal::print_lines([url, tunnel_hint], 0);
    terminal::print_notes();
    let files = page::PageFiles::new(page, &names);
    let host = worker_process::HostSettings {
        settings: args.options.host_settings.clone(),
        files: args.host.clone(),
    };
    server::serve(listener, &token, files, nodes, &host)
}

/// Returns the name under which the web page shows each store. A suffix distinguishes served stores
/// from folders that the user drops onto the page. Stores with the same folder name are prefixed
/// with parent folders until they differ.
fn unique_store_display_names(nodes: &[PathBuf]) -> Vec<String> {
    let deepest = nodes.iter().map(|node| node.components().count()).max();
    let names = |parts: usize| {
        let name = |node: &PathBuf| {
            format!(
                "{}{SERVED_STORE_SUFFIX}",
                join_last_path_components(node, parts)
            )
        };
        nodes.iter().map(name).collect::<Vec<_>>()
    };
    let differ = |names: &Vec<String>| names.iter().collect::<BTreeSet<_>>().len() == names.len();
    let deepest = deepest.unwrap_or(1);
    let distinct = (1..=deepest).map(names).find(differ);
    distinct.unwrap_or_else(|| names(deepest))
}

/// Joins the last `parts` components of a path: two parts of `/data/broker-a/store` give
/// `broker-a:store`.
fn join_last_path_components(node: &Path, parts: usize) -> String {
    let all: Vec<_> = node.iter().map(|part| part.to_string_lossy()).collect();
    let above = all.len().saturating_sub(parts);
    all.get(above..).unwrap_or(&all).join(":")
}

/// Returns the URL fragment to open: the result for one store, and the comparison of consumer
/// offsets for several nodes.
fn initial_url_fragment(names: &[String], options: &RecoveryOptions) -> String {
    let [first, others @ ..] = names else {
        return String::new();
    };
    let route = Route {
        asked: options.clone(),
        view: match others {
            [] => View::Result,
            _ => View::Positions,
        },
        ..Route::new(StoreSource::Own(first.clone()))
    };
    match others.is_empty() && *options == RecoveryOptions::default() {
        true => String::new(),
        false => format!("#{}", route.fragment()),
    }
}

/// Generates the secret path prefix. The server answers no request without it.
fn random_token() -> std::io::Result<String> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes)?;
    Ok(storescope::decode::hex(&bytes))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folders_with_the_same_name_are_distinguished_by_their_parents() {
        let names = |paths: &[&str]| {
            unique_store_display_names(&paths.iter().map(PathBuf::from).collect::<Vec<_>>())
        };
        assert_eq!(names(&["/a/store"]), ["store (storescope open)"]);
        assert_eq!(
            names(&["/data/a/store", "/data/b/store"]),
            ["a:store (storescope open)", "b:store (storescope open)"]
        );
    }
}
