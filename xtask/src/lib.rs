//! What xtask shares with its [tools](tools): running Cargo, installing prerequisites, building the
//! page and the program, and parsing options.

pub mod cargo_build;
pub mod cores;
pub mod options;
pub mod platform;
pub mod prerequisites;
pub mod program;
pub mod tally;
pub mod tools;
pub mod web_build;
pub mod workspace;

pub use storescope_site::modules;

use std::{env, panic::resume_unwind, process::ExitCode, thread::ScopedJoinHandle};

/// The result of a step. Errors are only printed for the user, so a message is enough.
pub type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

/// Calls `run` with the arguments of this process, and prints its error.
pub fn run_main(run: fn(&[&str]) -> Result<ExitCode>) -> ExitCode {
    let arguments: Vec<String> = env::args().skip(1).collect();
    run(&Vec::from_iter(arguments.iter().map(String::as_str))).unwrap_or_else(|error| {
        eprintln!("error: {error}");
        ExitCode::FAILURE
    })
}

/// Waits for a thread and returns its result. A panic of that thread continues in this one.
pub fn join<T>(thread: ScopedJoinHandle<'_, T>) -> T {
    thread.join().unwrap_or_else(|panic| resume_unwind(panic))
}
