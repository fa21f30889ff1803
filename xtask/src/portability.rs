//! Runs Clippy on the library and the program for Windows and macOS, with the feature `page`, and
//! on xtask and its tools for Windows. Nothing is linked or run.

use std::process::Command;
use xtask::{Result, cargo_build::Build, prerequisites, tools::Tool, workspace};

pub const WINDOWS: &str = "x86_64-pc-windows-gnu";
pub const MACOS: &str = "aarch64-apple-darwin";

/// The `links` names of the dependencies that compile C. Overriding them skips their build scripts,
/// which would need a cross compiler.
const C_LIBRARIES: [&str; 1] = ["mimalloc"];

/// Lints for one target. In a single run for both, each would get the other's Cargo features.
pub fn check(target: &str) -> Result<()> {
    let mut cargo = cargo_for("clippy", target)?;
    cargo.arg("--keep-going");
    Build::run(cargo)?.require_no_warnings()
}

/// Returns a Cargo command for another target, and installs its standard library if necessary.
pub fn cargo_for(subcommand: &str, target: &str) -> Result<Command> {
    prerequisites::ensure_target(target)?;
    let mut cargo = workspace::cargo()?;
    // Building the real page takes minutes and does not affect the lints, so the build script
    // embeds another file in its place.
    cargo.env("STORESCOPE_PAGE", workspace::root().join("index.html"));
    cargo.args([subcommand, "--features", "storescope/page"]);
    cargo.args(["--package", "storescope", "--target", target]);
    // xtask and its tools compile the same code for macOS as for Linux.
    if target == WINDOWS {
        cargo.args(["--package", "xtask"]);
        cargo.args(Tool::ALL.map(|tool| format!("--package={}", tool.name())));
    }
    for library in C_LIBRARIES {
        let skip = format!("target.{target}.{library}.rustc-link-lib=[]");
        cargo.args(["--config", &skip]);
    }
    Ok(cargo)
}
