//! Chooses the exit status for an outcome or an error.

use super::terminal::{self, EXIT_FAILED, print_error};
use std::process::ExitCode;
use storescope::recovery::result::outcome::{EndKind, Outcome};

/// Returns the exit status for an outcome: 0 if the broker starts cleanly, 1 if it needs attention, 2 if it does not start.
pub fn exit_status(outcome: &Outcome) -> u8 {
    let counts = &outcome.counts;
    let ledger = &outcome.ledger;
    let lost = outcome.losses.is_some_and(|losses| losses.lost() > 0)
        || ledger.cut_readable.bytes > 0
        || ledger.cut_unreadable.bytes > 0
        || counts.queue_entries_cut > 0
        || counts.index_entries_lost > 0
        // Risks that arise only in the first hour after startup do not affect the exit status, because they are not faults of the store.
        || outcome.hazards().any(|hazard| !hazard.is_later());
    match outcome.end.kind {
        EndKind::Unreadable => EXIT_FAILED,
        // The broker hangs only after its `load()` has returned true. The process is running, so the status is 1 instead of 2.
        EndKind::Hangs if outcome.end.after_load => 1,
        EndKind::Refused | EndKind::Hangs => 2,
        EndKind::Started => {
            u8::from(lost || outcome.is_limited() || outcome.was_truncated_earlier())
        }
    }
}

/// Prints an error and returns the failure status.
pub fn fail(error: &str) -> ExitCode {
    print_error(error);
    ExitCode::from(EXIT_FAILED)
}

/// Prints an error in the arguments with a pointer to the help, and returns the failure status.
pub fn usage_error(error: &str) -> ExitCode {
    print_error(error);
    terminal::print_stderr_line("For more information, try 'storescope --help'.");
    ExitCode::from(EXIT_FAILED)
}
