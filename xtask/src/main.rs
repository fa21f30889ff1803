//! `cargo xtask`: builds, serves, tests and lints the project. It needs only rustup and a C
//! compiler.
//!
//! Each task installs the other tools that it needs (the wasm target, rustfmt, Clippy, browsers),
//! or says in one line what to install. See [`prerequisites`].

mod bench;
mod cargo_build;
mod checks;
mod cli;
mod cores;
mod fuzz;
mod lints;
mod live;
mod log_lines;
mod matrix;
mod oracle;
mod oracle_kafka;
mod oracle_rocketmq;
#[cfg(test)]
mod package_test;
mod pictures;
mod platform;
mod portability;
mod prerequisites;
mod program;
mod release;
mod release_check;
mod samples;
mod serve;
mod shrink;
mod suites;
mod tally;
mod usage;
mod web_build;
mod workspace;

use build_steps::{Result, site, texts, version};
use checks::Suite;
use cli::Task;
use fixtures as cases;
use std::{env, path::Path, process::ExitCode};
use web_build::Profile;

fn main() -> ExitCode {
    let arguments: Vec<String> = env::args().skip(1).collect();
    let result = cli::parse(arguments.iter().map(String::as_str)).and_then(run);
    result.unwrap_or_else(|error| {
        eprintln!("error: {error}");
        ExitCode::FAILURE
    })
}

fn run(task: Task) -> Result<ExitCode> {
    match task {
        Task::Build(profile) => {
            web_build::build(profile)?;
        }
        Task::Program => println!("{}", program::build()?.display()),
        Task::ReleaseCheck { expected } => return release_check::run(expected.as_deref()),
        Task::Release(platforms) => {
            for file in release::build(&platforms)? {
                println!("{}", file.display());
            }
        }
        Task::Serve {
            port,
            build,
            until_stdin_closes,
        } => {
            let dist = match build {
                Some(profile) => web_build::build(profile)?,
                None => web_build::folder(),
            };
            if until_stdin_closes {
                serve::end_when_stdin_closes();
            }
            serve::serve(&dist, port)?;
        }
        Task::Test(only) => return Ok(checks::run(&Suite::TESTS, only)),
        Task::Lint(only) => return Ok(checks::run(&Suite::LINTS, only)),
        Task::Texts => {
            let folder = env::var_os("TRUNK_STAGING_DIR")
                .ok_or("TRUNK_STAGING_DIR is not set; this task is meant to be run by Trunk")?;
            site::write_generated(workspace::root(), Path::new(&folder), Profile::Release)?;
        }
        Task::Samples => samples::make()?,
        Task::Pictures => pictures::make()?,
        Task::Bench(options) => return bench::run(options),
        Task::Oracle(options) => return oracle::run(&options),
        Task::Matrix(options) => return matrix::run(&options),
        Task::Live(options) => return live::run(&options),
        Task::LogLines { broker, release } => return log_lines::run(broker, &release),
        Task::Fuzz(options) => return fuzz::run(&options),
        Task::Help(help) => print!("{help}"),
    }
    Ok(ExitCode::SUCCESS)
}
