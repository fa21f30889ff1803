//! The steps of each suite of `cargo xtask lint`. Any warning fails its step.

use crate::{
    Result, bench,
    cargo_build::Build,
    checks::{Results, Suite},
    live, portability,
    site::{Profile, wasm},
    workspace,
};
use std::thread;

/// Runs the chosen suites on several threads, because Clippy uses only one core for a large crate.
pub fn run(results: &Results) {
    thread::scope(|scope| {
        scope.spawn(|| lint_formatting_and_other_languages(results));
        scope.spawn(|| {
            let page = wasm::cargo_arguments(Profile::Debug);
            results.check(Suite::Lint, "Clippy for the page", || clippy(&page));
        });
        // These steps follow each other, because each takes Cargo's lock on the profile `dev`.
        results.check(Suite::Lint, "Clippy for the workspace", || {
            clippy(&["--workspace", "--all-targets"])
        });
        for target in [portability::WINDOWS, portability::MACOS] {
            let title = format!("Clippy for {target}");
            results.check(Suite::Portability, &title, || portability::check(target));
        }
        results.check(Suite::Lint, "API documentation", check_documentation);
    });
}

/// These steps follow each other, because each may install its tools.
fn lint_formatting_and_other_languages(results: &Results) {
    results.check(Suite::Fmt, "formatting", check_format);
    results.check(Suite::Fmt, "lint of the Java clients", live::lint);
    results.check(Suite::Fmt, "lint of the Java benchmark", bench::lint);
    results.check(Suite::Fmt, "lint of the Python client", live::lint_python);
    results.check(Suite::Fmt, "lint of the Go client", live::lint_go);
    results.check(Suite::Fmt, "lint of the shifted clock", live::lint_c);
}

fn clippy(selection: &[&str]) -> Result<()> {
    let mut cargo = workspace::cargo()?;
    cargo.arg("clippy").args(selection);
    Build::run(cargo)?.require_no_warnings()
}

fn check_format() -> Result<()> {
    workspace::run(workspace::cargo()?.args(["fmt", "--all", "--check"]))
}

/// Builds the API documentation, and fails on any warning. It does so for macOS, to reuse the
/// dependencies of the portability check. For the host, Cargo would check all of them once more.
fn check_documentation() -> Result<()> {
    let mut cargo = portability::cargo_for("doc", portability::MACOS)?;
    cargo.args(["--locked", "--no-deps", "--lib"]);
    workspace::run(cargo.env("RUSTDOCFLAGS", "-D warnings"))
}
