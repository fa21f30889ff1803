//! The packages to which xtask passes some tasks. Each is compiled only when a task needs it.

use crate::{Result, cargo_build::Build, workspace};
use std::{
    path::{Path, PathBuf},
    process::{Command, ExitCode},
};

/// A program that runs tasks for xtask.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Tool {
    /// Assembles and serves the site, and packs the samples and the release files.
    Packager,
    /// Compares storescope with real brokers, fuzzes it and measures it.
    Laboratory,
}

impl Tool {
    pub const ALL: [Self; 2] = [Self::Packager, Self::Laboratory];

    /// Returns the name of the tool's package and program.
    pub fn name(self) -> &'static str {
        match self {
            Self::Packager => "packager",
            Self::Laboratory => "laboratory",
        }
    }

    /// Returns the names and descriptions of the tasks whose options the tool parses itself.
    pub fn tasks(self) -> &'static [(&'static str, &'static str)] {
        match self {
            Self::Packager => &PACKAGER_TASKS,
            Self::Laboratory => &LABORATORY_TASKS,
        }
    }

    /// Returns the tool that runs a task, or `None` if xtask does.
    pub fn for_task(task: &str) -> Option<Self> {
        let has_task = |tool: &Self| tool.tasks().iter().any(|(name, _)| *name == task);
        Self::ALL.into_iter().find(has_task)
    }

    /// Returns one of the tool's tasks with its description, for the tool to add its options.
    pub fn task(self, task: &'static str) -> clap::Command {
        let listed = self.tasks().iter().find(|(name, _)| *name == task);
        clap::Command::new(task).about(listed.expect("xtask lists the task").1)
    }

    /// Compiles the tool and returns its path.
    pub fn build(self) -> Result<PathBuf> {
        let mut cargo = workspace::cargo()?;
        cargo.args(["build", "--package", self.name()]);
        let build = Build::run(cargo)?;
        build.require_success()?;
        build.program(self.name())
    }
}

const PACKAGER_TASKS: [(&str, &str); 4] = [
    (
        "release",
        "Write the programs, the container images, the page and checksums to target/release-files/",
    ),
    (
        "release-check",
        "Run the programs and the image in target/release-files/ on damaged stores, and compare their results",
    ),
    (
        "texts",
        "Write the page's texts and lessons for Trunk (Trunk.toml runs this)",
    ),
    (
        "samples",
        "Generate the page's sample stores from the test cases",
    ),
];

const LABORATORY_TASKS: [(&str, &str); 6] = [
    (
        "bench",
        "Measure speed and memory, and print a Markdown table (needs Linux, Java and Maven)",
    ),
    (
        "oracle",
        "Compare storescope with a real broker on randomly damaged stores (needs Java and Maven)",
    ),
    (
        "matrix",
        "Compare storescope with every published version, and update each broker's releases.tsv (needs Java and Maven)",
    ),
    (
        "live",
        "Follow storescope's advice on running brokers with real clients (needs Linux, Java, Maven, Python and Go)",
    ),
    (
        "log-lines",
        "List the warnings and errors in a broker's source that `storescope explain` does not know (needs Java and Maven)",
    ),
    (
        "fuzz",
        "Check that no command crashes or exceeds 5 CPU-seconds or 512 MiB on damaged stores (needs a Unix shell)",
    ),
];

/// Runs a tool in place of this process, so that a signal to xtask stops the tool. Where a process
/// cannot be replaced, this waits for the tool and returns its status.
pub fn hand_over(tool: &Path, arguments: &[String]) -> Result<ExitCode> {
    let mut command = Command::new(tool);
    command.args(arguments);
    #[cfg(unix)]
    let status: std::io::Result<std::process::ExitStatus> =
        Err(std::os::unix::process::CommandExt::exec(&mut command));
    #[cfg(not(unix))]
    let status = command.status();
    let status = status.map_err(|error| format!("cannot start {}: {error}", tool.display()))?;
    Ok(match status.success() {
        true => ExitCode::SUCCESS,
        false => ExitCode::FAILURE,
    })
}
