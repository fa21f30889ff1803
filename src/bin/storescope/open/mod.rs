//! The `open` command serves the page for a store that stays on its host. The server listens only
//! on loopback, under a random URL. It reads the store in place and writes nothing.
//!
//! | file | what it does |
//! |---|---|
//! | [`nodes`] | Opens the stores, and compares several nodes |
//! | [`server`] | Serves the page's files, and a WebSocket for each of the page's workers |
//! | [`page`] | Extracts the page's files from the single-file build, and adds two wrapper scripts |
//! | `worker.js` | Wraps the page's worker: requests for a served store go to the server, and dropped files are read in the browser |
//! | [`worker_process`] | Answers one WebSocket in a child process, so that killing the process cancels its work |
//! | [`frame`] | Encodes a message as bytes |

mod frame;
mod nodes;
mod page;
mod server;
mod worker_process;

use super::args::Args;
use super::commands::capsule;
use super::exit::{fail, usage_error};
use super::terminal;
use nodes::ServedNodes;
use std::process::ExitCode;
use storescope_model::broker::RecoveryOptions;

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
    let nodes = match ServedNodes::open(args) {
        Ok(nodes) => nodes,
        Err(error) => return usage_error(&error),
    };
    match serve_page(args, page, nodes) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => fail(&error.to_string()),
    }
}

/// Binds the port, prints the URL and serves `page`.
fn serve_page(args: &Args, page: &'static str, nodes: ServedNodes) -> std::io::Result<()> {
    let listener = server::bind_loopback(args.open.port)?;
    let port = listener.local_addr()?.port();
    let token = random_token()?;
    let fragment = initial_url_fragment(&nodes);
    let url = format!("http://127.0.0.1:{port}/{token}/{fragment}");
    let tunnel_hint = format!(
        "From another machine: ssh -L {port}:127.0.0.1:{port} THIS-HOST, and open the same address there. Press Ctrl-C to stop."
    );
    terminal::print_lines([url, tunnel_hint], 0);
    terminal::print_notes();
    server::serve(
        listener,
        &token,
        page::PageFiles::new(page, &nodes)?,
        nodes.stores,
    )
}

/// Returns the URL fragment that has the options of the first store, if it has any.
fn initial_url_fragment(nodes: &ServedNodes) -> String {
    match nodes.stores.first() {
        Some(store) if store.route.asked != RecoveryOptions::default() => {
            format!("#{}", store.route.fragment())
        }
        _ => String::new(),
    }
}

/// Generates the secret path prefix. The server answers no request without it.
fn random_token() -> std::io::Result<String> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes)?;
    Ok(storescope_bytes::decode::hex(&bytes))
}
