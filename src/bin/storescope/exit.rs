//! The exit statuses, and how the program ends on an error.

use super::terminal::{self, EXIT_FAILED, print_error};
use std::process::{self, ExitCode};
use std::sync::Barrier;
use std::{io, thread};
use storescope::types::SimulationError;
use storescope_advice::Status;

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

/// Hands each line from the parent to [`await_parent`].
static PARENT_HAS_ANSWERED: Barrier = Barrier::new(2);

/// Waits until the parent of [`exit_with_parent`] writes a line.
pub fn await_parent() {
    PARENT_HAS_ANSWERED.wait();
}

/// Ends this child process when its parent ends, even if it is waiting for a file by then. The
/// parent must hold a pipe to its standard input, and write only to answer [`await_parent`].
pub fn exit_with_parent() {
    thread::spawn(|| {
        // An error means the same as the end of the input.
        for _ in io::stdin().lines().map_while(Result::ok) {
            PARENT_HAS_ANSWERED.wait();
        }
        process::exit(EXIT_FAILED.into());
    });
}
