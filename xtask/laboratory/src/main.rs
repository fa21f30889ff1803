//! The part of `cargo xtask` that compares storescope with real brokers, fuzzes it and measures it.

mod bench;
mod cli;
mod fuzz;
mod live;
mod log_lines;
mod matrix;
mod oracle;
mod oracle_kafka;
mod oracle_rocketmq;
mod shell_lint;
mod shrink;
mod usage;

use cli::Task;
use fixtures as cases;
use std::process::ExitCode;
use xtask::{Result, prerequisites, program, tally, workspace};

fn main() -> ExitCode {
    xtask::run_main(|arguments| run(cli::parse(arguments)?))
}

fn run(task: Task) -> Result<ExitCode> {
    match task {
        Task::Bench(options) => return bench::run(options),
        Task::Relay(words) => return bench::relay::run(&words),
        Task::Oracle(options) => return oracle::run(&options),
        Task::Matrix(options) => return matrix::run(&options),
        Task::Live(options) => return live::run(&options),
        Task::LogLines { broker, release } => return log_lines::run(broker, &release),
        Task::Fuzz(options) => return fuzz::run(&options),
        Task::Lint => lint()?,
        Task::Help(help) => print!("{help}"),
    }
    Ok(ExitCode::SUCCESS)
}

/// Lints the code that is not written in Rust, for `cargo xtask lint`. The lints follow each other,
/// because each may install its tools.
fn lint() -> Result<()> {
    let results = [
        ("the Java clients", live::lint()),
        ("the Java benchmark", bench::lint()),
        ("the Python client", live::lint_python()),
        ("the Go client", live::lint_go()),
        ("the shifted clock", live::lint_c()),
        ("the shell scripts", shell_lint::run()),
    ];
    let describe = |(code, result): (&str, Result<()>)| Some(format!("{code}: {}", result.err()?));
    match Vec::from_iter(results.into_iter().filter_map(describe)).as_slice() {
        [] => Ok(()),
        errors => Err(errors
            .join(
                "
",
            )
            .into()),
    }
}
