//! The `storescope` command line. [`cli`] parses it, and each command has a module of its own.
//!
//! Standard output carries only the result. Errors, notes and progress go to standard error.

#![deny(
    clippy::print_stdout,
    clippy::print_stderr,
    reason = "output may contain untrusted text, which `terminal` escapes"
)]

mod answer;
mod args;
mod broker_version;
mod cli;
mod clock;
pub mod commands;
mod companion_files;
mod exit;
mod exported_set;
mod failed_reads;
mod help;
mod host;
mod incident;
mod incident_place;
mod input;
mod marks;
mod node_address;
mod nodes;
mod open;
mod output_file;
mod output_options;
mod paths;
mod progress;
mod sent_keys;
mod settings_file;
mod store_options;
mod store_writer;
mod stream;
mod styled;
mod table;
mod terminal;
mod test_stop;
mod typed_options;
mod undo_path;
mod unfinished_file;
mod values;
mod wrap;

use std::process::ExitCode;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    storescope_model::tool::set_commit(storescope_model::commit_of_program!());
    let arguments: Vec<_> = std::env::args_os().collect();
    if arguments
        .get(1..)
        .is_some_and(|words| words == [node_address::SERVE_COMMAND])
    {
        return commands::repair::all_nodes::serve();
    }
    let status = cli::run(arguments);
    terminal::print_notes();
    status
}
