//! The paths of the workspace, and helpers that run other programs.

use crate::Result;
use std::{
    env,
    path::{Path, PathBuf},
    process::Command,
};

/// Returns the directory of the root `Cargo.toml`.
pub fn root() -> &'static Path {
    let xtask = Path::new(env!("CARGO_MANIFEST_DIR"));
    xtask.parent().unwrap_or(xtask)
}

/// Returns the subdirectory of the target directory that Cargo uses for a profile.
pub fn folder_of(profile: &str) -> &str {
    match profile {
        "dev" | "test" => "debug",
        named => named,
    }
}

/// Returns Cargo's target directory. A relative `CARGO_TARGET_DIR` is resolved against the current
/// directory, not the workspace root.
pub fn target_dir() -> Result<PathBuf> {
    match env::var_os("CARGO_TARGET_DIR") {
        Some(dir) => Ok(std::path::absolute(dir)?),
        None => Ok(root().join("target")),
    }
}

/// Returns a command for the Cargo that started this task. It runs in the workspace root, with the
/// same target directory.
pub fn cargo() -> Result<Command> {
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo
        .current_dir(root())
        .env("CARGO_TARGET_DIR", target_dir()?);
    Ok(cargo)
}

/// Returns true if the program exists and exits successfully. Its output is discarded.
pub fn succeeds(command: &mut Command) -> bool {
    command.output().is_ok_and(|output| output.status.success())
}

/// Runs a program with its output visible to the user, and returns an error if it fails.
pub fn run(command: &mut Command) -> Result<()> {
    let program = command.get_program().to_string_lossy().into_owned();
    let status = command
        .status()
        .map_err(|error| format!("cannot start {program}: {error}"))?;
    if status.success() {
        Ok(())
    } else {
        Err(format!("{program} failed ({status})").into())
    }
}
