//! The `storescope` command line. This file only dispatches: each command has a module of its own.
//!
//! Standard output carries only the result. Errors, notes and progress go to standard error.

#![deny(
    clippy::print_stdout,
    clippy::print_stderr,
    reason = "output may contain untrusted text, which `terminal` escapes"
)]

mod args;
mod broker_version;
mod clock;
pub mod commands;
mod companion_files;
mod exit;
mod exported_set;
mod failed_reads;
mod flags;
mod grammar;
mod guard_options;
mod help;
mod host;
mod input;
mod marks;
mod node_address;
mod nodes;
mod open;
mod output_file;
mod output_options;
mod paths;
mod progress;
mod repair_mode;
mod settings_file;
mod store_options;
mod store_writer;
mod stream;
mod terminal;
mod undo_path;
mod unfinished_file;
mod values;
mod wrap;

use args::{Args, Command, ParseResult};
use commands::recovery::{run_after_startup, run_on_losses};
use exit::usage_error;
use std::process::ExitCode;
use storescope_engine::Analysis;
use terminal::EXIT_FAILED;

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
    let status = match args::parse(arguments) {
        Ok(ParseResult::Call(args)) => {
            let language = args.language;
            failed_reads::report(run_command(*args), language)
        }
        Ok(ParseResult::Text(text)) => terminal::print_lines(text.lines(), 0),
        Ok(ParseResult::Usage(error)) => {
            error.lines().for_each(terminal::print_stderr_line);
            ExitCode::from(EXIT_FAILED)
        }
        Err(error) => usage_error(&error),
    };
    terminal::print_notes();
    status
}

/// Runs the command that the arguments name.
fn run_command(args: Args) -> ExitCode {
    match args.command {
        Command::Recover => with_store(args, commands::recover::run),
        Command::Dump => with_store(args, commands::dump::run),
        Command::Check => with_store(args, commands::check::run),
        Command::Report if !args.nodes.addresses.is_empty() => {
            commands::report::run_for_nodes(&args)
        }
        Command::Report => with_store(args.clone(), |own, analysis| {
            commands::report::run(own, analysis, &args)
        }),
        Command::Capsule => with_store(args, commands::capsule::run),
        Command::Export if args.exports_znodes => with_store(args, commands::export::print_znodes),
        Command::Export => with_store(args, run_export_command),
        Command::Losses => with_store(args, |args, analysis| {
            run_on_losses(args, &analysis, commands::losses::run)
        }),
        Command::Plan => with_store(args, |args, analysis| {
            run_after_startup(args, &analysis, commands::plan::run)
        }),
        Command::Offsets => match &args.right.path {
            Some(other_node) => commands::offsets::compare_nodes(&args, other_node),
            None => with_store(args, run_offsets_command),
        },
        // The remaining commands open their own input.
        Command::Compare => commands::compare::run(&args),
        Command::Open => run_open_command(&args),
        Command::Explain => commands::explain::run(&args),
        Command::Guard => commands::guard::run(&args),
        Command::Repair if args.repairs_all_nodes => commands::repair::all_nodes::run(&args),
        Command::Summary => commands::summary::run(&args),
        Command::Repair => commands::repair::run(args),
        Command::Replicas => commands::replicas::run(&args),
    }
}

/// Opens the store that the arguments name, and runs `command` on it.
fn with_store(mut args: Args, command: impl FnOnce(&Args, Analysis) -> ExitCode) -> ExitCode {
    match input::open_for_command(&mut args) {
        Ok(analysis) if !args.json && input::is_summary(&args, &analysis) => usage_error(&format!(
            "{} is the summary of a node, and not its store; compare it with the other nodes by `storescope replicas`",
            args.path.display()
        )),
        Ok(analysis) => {
            input::note_unfinished_repair(&args, &analysis);
            command(&args, analysis.reporting_unfinished_repair())
        }
        Err(error) => usage_error(&error),
    }
}

fn run_export_command(args: &Args, analysis: Analysis) -> ExitCode {
    analysis.conserve_memory();
    run_on_losses(args, &analysis, commands::export::run)
}

fn run_offsets_command(args: &Args, analysis: Analysis) -> ExitCode {
    analysis.expect_single_recovery();
    run_after_startup(args, &analysis, commands::offsets::run)
}

fn run_open_command(args: &Args) -> ExitCode {
    if args.open.is_worker {
        open::serve_requests(&args.paths)
    } else {
        open::run(args)
    }
}
