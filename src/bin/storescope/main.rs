//! The `storescope` command line. This file only dispatches: each command has a module of its own.
//!
//! Standard output carries only the result. Errors, notes and progress go to standard error.

#![deny(
    clippy::print_stdout,
    clippy::print_stderr,
    reason = "output may contain untrusted text, which `terminal` escapes"
)]

mod args;
mod clock;
pub mod commands;
mod exit;
mod failed_reads;
mod grammar;
mod input;
mod open;
mod output_file;
mod paths;
mod progress;
mod store_writer;
mod stream;
mod terminal;
mod unfinished_file;
mod values;
mod wrap;

use args::{Args, Command, ParseResult};
use commands::recovery::run_after_startup;
use exit::usage_error;
use std::process::ExitCode;
use storescope::Analysis;
use terminal::EXIT_FAILED;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    let status = match args::parse_args() {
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

/// Runs the command that the arguments name. Most commands receive the opened store. Those that
/// return early open their own input.
fn run_command(mut args: Args) -> ExitCode {
    if let (Command::Offsets, Some(other)) = (args.command, &args.right.path) {
        return commands::offsets::compare_nodes(&args, other);
    }
    let command: fn(&Args, Analysis) -> ExitCode = match args.command {
        Command::Recover => commands::recover::run,
        Command::Dump => commands::dump::run,
        Command::Check => commands::check::run,
        Command::Losses => {
            |args, analysis| run_after_startup(args, &analysis, commands::losses::run)
        }
        Command::Export => |args, analysis| {
            let files = analysis.store().files();
            files.for_each(|(_, file)| file.conserve_memory());
            run_after_startup(args, &analysis, commands::export::run)
        },
        Command::Plan => |args, analysis| run_after_startup(args, &analysis, commands::plan::run),
        Command::Offsets => {
            |args, analysis| run_after_startup(args, &analysis, commands::offsets::run)
        }
        Command::Report => commands::report::run,
        Command::Capsule => commands::capsule::run,
        Command::Compare => return commands::compare::run(&args),
        // `open` does not need an opened store here, because its child processes read the store
        // when the browser asks.
        Command::Open => return run_open_command(&args),
        Command::Explain => return commands::explain::run(&args),
        Command::Repair => return commands::repair::run(args),
        Command::Replicas => return commands::replicas::run(&args),
    };
    match input::open_for_command(&mut args) {
        Ok(analysis) => command(&args, analysis),
        Err(error) => usage_error(&error),
    }
}

fn run_open_command(args: &Args) -> ExitCode {
    if args.open.is_worker {
        open::serve_requests(&args.paths)
    } else {
        open::run(args)
    }
}
