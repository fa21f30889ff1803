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

use crate::commands::capsule;
use crate::exit::fail;
use crate::node_address::ConnectionOptions;
use crate::paths::Grouping;
use crate::store_options::{StoreArgs, paths_help};
use crate::terminal;
use clap::builder::Resettable;
use nodes::ServedNodes;
use std::process::ExitCode;
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;

const DETAILS: &str = "\
Examples:
  storescope open /data/store
  storescope open k1:/data k2:/data k3:/data
  storescope open

Several nodes are named as for `replicas`.";

/// Serve the page on this machine, for one store or several nodes
#[derive(clap::Args)]
#[command(override_usage = "storescope open [PATH]... [OPTIONS]")]
#[command(after_long_help = DETAILS)]
#[command(mut_arg("paths", |paths| paths.help(paths_help(", or another node"))
    .required_unless_present(Resettable::Reset)))]
pub struct OpenArgs {
    /// The port to listen on [default: any free port]
    #[arg(long, value_name = "N", value_parser = parse_port)]
    port: Option<u16>,
    #[command(flatten)]
    connection: ConnectionOptions,
    #[command(flatten)]
    store: StoreArgs,
    /// True in a child process, which answers the requests of one web worker in the browser.
    #[arg(skip)]
    pub is_worker: bool,
}

impl OpenArgs {
    pub fn run(self, language: Language) -> Result<ExitCode, String> {
        const ANY_FREE_PORT: u16 = 0;
        let mut args = self.store.resolve(Grouping::Stores, language)?;
        args.connect_with(&self.connection)?;
        if self.is_worker {
            return Ok(worker_process::serve_requests(&args.paths));
        }
        if args.paths.is_empty() && args.options != RecoveryOptions::default() {
            return Err("store options need a PATH".to_owned());
        }
        let page = match capsule::standalone_page() {
            Ok(page) => page,
            Err(error) => return Ok(fail(&error)),
        };
        let nodes = ServedNodes::open(&args)?;
        Ok(
            match serve_page(self.port.unwrap_or(ANY_FREE_PORT), page, nodes) {
                Ok(()) => ExitCode::SUCCESS,
                Err(error) => fail(&error.to_string()),
            },
        )
    }
}

fn parse_port(text: &str) -> Result<u16, String> {
    text.parse()
        .map_err(|_| format!("--port takes a number up to 65535, and got {text}"))
}

/// Binds the port, prints the URL and serves `page`.
fn serve_page(port: u16, page: &'static str, nodes: ServedNodes) -> std::io::Result<()> {
    let listener = server::bind_loopback(port)?;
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
