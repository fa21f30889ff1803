//! The exit statuses, and how the program ends on an error.

use super::terminal::{self, EXIT_FAILED, print_error};
use std::process::{self, ExitCode};
use std::{io, thread};
use storescope::advice::Status;
use storescope::types::SimulationError;

/// The status if nothing needs attention.
pub const EXIT_OK: u8 = Status::Ok.code();
/// The status if the broker starts, but the operator should read the result first.
pub const EXIT_NEEDS_ATTENTION: u8 = Status::NeedsAttention.code();
/// The status if the broker does not start.
pub const EXIT_NO_STARTUP: u8 = Status::NoStartup.code();

/// Returns the status of a command that ran to its end: [`EXIT_NEEDS_ATTENTION`] or success.
pub fn attention_status(needs_attention: bool) -> u8 {
    if needs_attention {
        EXIT_NEEDS_ATTENTION
    } else {
        EXIT_OK
    }
}

/// Prints an error and returns the failure status.
pub fn fail(error: &str) -> ExitCode {
    print_error(error);
    ExitCode::from(EXIT_FAILED)
}

/// Prints why an answer could not be computed, and returns the failure status.
pub fn simulation_failed(error: &SimulationError) -> ExitCode {
    match error {
        SimulationError::Asked(bad) => usage_error(&bad.to_string()),
        SimulationError::Unread(error) => fail(&error.to_string()),
    }
}

/// Prints an error in the arguments with a pointer to the help, and returns the failure status.
pub fn usage_error(error: &str) -> ExitCode {
    print_error(error);
    terminal::print_stderr_line("For more information, try 'storescope --help'.");
    ExitCode::from(EXIT_FAILED)
}

/// Ends this child process when its parent ends, even if it is waiting for a file by then. The
/// parent must hold a pipe to its standard input, and never write to it.
pub fn exit_with_parent() {
    thread::spawn(|| {
        // An error means the same as the end of the input.
        let _ = io::copy(&mut io::stdin(), &mut io::sink());
        process::exit(EXIT_FAILED.into());
    });
}
