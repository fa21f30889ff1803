//! Runs ShellCheck on the shell scripts of the repository. A new script is found by its extension
//! or its first line, so it needs no entry here.

use std::fs::{self, File};
use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::Command;
use xtask::{Result, prerequisites, workspace};

/// The scripts that are older than this lint. Do not add to the list.
const UNCHECKED: [&str; 5] = [
    ".ci/run",
    "tests/brokers/kafka/keep.sh",
    "tests/brokers/kafka/run.sh",
    "tests/brokers/power.sh",
    "tests/brokers/rocketmq/run.sh",
];
/// The folders that hold no source code.
const SKIPPED_FOLDERS: [&str; 3] = [".git", "dist", "target"];

/// Every repair script includes this file. Its options are here, so that users do not see them.
const PRELUDE: &str = "crates/view/src/report/script/prelude.sh";
const PRELUDE_OPTIONS: [&str; 7] = [
    "--shell=sh",
    "--exclude=SC1003", // '\\' is a format for printf.
    "--exclude=SC2012", // The output of ls is standardised, and that of stat is not.
    "--exclude=SC2015", // `A && B || stop` is meant to stop if either fails.
    "--exclude=SC2016", // An inner shell expands the quoted variables.
    "--exclude=SC2034", // The generated part of the script uses `newline`.
    "--exclude=SC2059", // A computed format prints a byte.
];

pub fn run() -> Result<()> {
    let shellcheck = prerequisites::ensure_program("shellcheck", &["shellcheck"])?;
    let command = || {
        let mut command = Command::new(&shellcheck);
        command.current_dir(workspace::root()).arg("--norc");
        command
    };
    let scripts = workspace::run(command().args(standalone_scripts()?));
    let prelude = workspace::run(command().args(PRELUDE_OPTIONS).arg(PRELUDE));
    scripts.and(prelude)
}

/// Returns the scripts that are checked with the default options, relative to the workspace.
fn standalone_scripts() -> Result<Vec<PathBuf>> {
    let (root, target) = (workspace::root(), workspace::target_dir()?);
    let (mut folders, mut scripts) = (vec![root.to_owned()], Vec::new());
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            let (path, kind) = (entry.path(), entry.file_type()?);
            let is_skipped = path == target || SKIPPED_FOLDERS.iter().any(|it| path.ends_with(it));
            if kind.is_dir() && !is_skipped {
                folders.push(path);
            } else if kind.is_file() && is_shell_script(&path)? {
                scripts.push(path.strip_prefix(root)?.to_owned());
            }
        }
    }
    let is_exempt = |path: &Path| (UNCHECKED.iter().chain([&PRELUDE])).any(|it| path == *it);
    scripts.retain(|path| !is_exempt(path));
    scripts.sort();
    Ok(scripts)
}

fn is_shell_script(path: &Path) -> Result<bool> {
    const LONGEST_FIRST_LINE: u64 = 128;
    if let Some(extension) = path.extension() {
        return Ok(extension == "sh" || extension == "bash");
    }
    let mut line = Vec::new();
    BufReader::new(File::open(path)?.take(LONGEST_FIRST_LINE)).read_until(b'\n', &mut line)?;
    let line = String::from_utf8_lossy(&line);
    let is_shell = |word| ["sh", "bash", "dash"].contains(&word);
    Ok(line.starts_with("#!") && line.split(['/', ' ', '\n']).any(is_shell))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_scripts_are_found_and_old_ones_are_left_out() -> Result<()> {
        let scripts = standalone_scripts()?;
        assert!(scripts.contains(&"examples/images/patch-script.sh".into()));
        for old in UNCHECKED {
            assert!(is_shell_script(&workspace::root().join(old))?, "{old}");
            assert!(!scripts.contains(&old.into()), "{old}");
        }
        Ok(())
    }
}
