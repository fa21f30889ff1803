//! The part of `cargo xtask` that assembles and serves the site, and packs the samples and the
//! release files.

mod assemble;
mod cli;
mod release;
mod release_check;
mod samples;
mod serve;

use cli::Task;
use fixtures as cases;
use std::{env, path::Path, process::ExitCode};
use storescope_site::{assembly as site, version};
use xtask::modules::Profile;
use xtask::{Result, platform, prerequisites, program, web_build, workspace};

fn main() -> ExitCode {
    xtask::run_main(|arguments| run(cli::parse(arguments)?))
}

fn run(task: Task) -> Result<ExitCode> {
    match task {
        Task::Assemble(profile, modules) => assemble::run(&modules, profile)?,
        Task::Serve {
            port,
            until_stdin_closes,
        } => {
            if until_stdin_closes {
                serve::end_when_stdin_closes();
            }
            serve::serve(&web_build::folder(), port)?;
        }
        Task::Release(platforms) => {
            for file in release::build(&platforms)? {
                println!("{}", file.display());
            }
        }
        Task::ReleaseCheck { expected } => return release_check::run(expected.as_deref()),
        Task::Texts => {
            let folder = env::var_os("TRUNK_STAGING_DIR")
                .ok_or("TRUNK_STAGING_DIR is not set; this task is meant to be run by Trunk")?;
            site::write_generated(workspace::root(), Path::new(&folder), Profile::Release)?;
        }
        Task::Samples => samples::make()?,
        Task::Help(help) => print!("{help}"),
    }
    Ok(ExitCode::SUCCESS)
}
