//! Runs Clippy and rustdoc. Every warning is an error.
//!
//! These checks cover the host and the browser. [`crate::portability`] covers other systems and the
//! feature `page`.

use crate::{Result, prerequisites, site::wasm, workspace};
use std::{process::Command, thread};

/// Returns `cargo clippy`, to which the caller adds the packages and targets. Run it with
/// [`run_clippy`].
pub fn clippy() -> Result<Command> {
    prerequisites::ensure_component("clippy", "clippy")?;
    let mut cargo = workspace::cargo()?;
    cargo.args(["clippy", "--locked", "--keep-going"]);
    Ok(cargo)
}

/// Runs a command from [`clippy`], and fails on any warning.
pub fn run_clippy(mut cargo: Command) -> Result<()> {
    workspace::run(cargo.args(["--", "-D", "warnings"]))
}

/// Lints all targets of the workspace for this system, and the page's programs for wasm.
pub fn check_code() -> Result<()> {
    let mut native = clippy()?;
    native.args(["--workspace", "--all-targets"]);

    prerequisites::ensure_wasm_target()?;
    let mut page = clippy()?;
    page.args(["--package", "storescope", "--features", "web"]);
    page.args(["--bin", "first", "--bin", "web", "--bin", "reader"]);
    // This profile reuses the macros that were compiled for the browser tests. It also has its own
    // lock, so both runs proceed at once.
    page.args(["--target", wasm::TARGET, "--profile", "wasm-dev"]);

    thread::scope(|scope| {
        let page = scope.spawn(|| run_clippy(page).map_err(|error| error.to_string()));
        let native = run_clippy(native);
        page.join()
            .map_err(|_| "the thread that lints the page panicked")??;
        native
    })
}

/// Builds the API documentation. It selects the workspace, as [`check_code`] does, to reuse the
/// dependencies that Clippy has checked.
pub fn check_documentation() -> Result<()> {
    let mut cargo = workspace::cargo()?;
    cargo.args(["doc", "--locked", "--no-deps", "--lib"]);
    // The sources of crc-fold are also a module of the library.
    cargo.args(["--workspace", "--exclude", "crc-fold"]);
    workspace::run(cargo.env("RUSTDOCFLAGS", "-D warnings"))
}
