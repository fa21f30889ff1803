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
        Task::Oracle(options) => return oracle::run(&options),
        Task::Matrix(options) => return matrix::run(&options),
        Task::Live(options) => return live::run(&options),
        Task::LogLines { broker, release } => return log_lines::run(broker, &release),
        Task::Fuzz(options) => return fuzz::run(&options),
        Task::Lint(code) => lint(&code)?,
        Task::Help(help) => print!("{help}"),
    }
    Ok(ExitCode::SUCCESS)
}

/// Lints one of the laboratory's programs that are not written in Rust, for `cargo xtask lint`.
fn lint(code: &str) -> Result<()> {
    match code {
        "java-clients" => live::lint(),
        "java-benchmark" => bench::lint(),
        "python-client" => live::lint_python(),
        "go-client" => live::lint_go(),
        "shifted-clock" => live::lint_c(),
        _ => Err(format!("there is no lint for `{code}`").into()),
    }
}
