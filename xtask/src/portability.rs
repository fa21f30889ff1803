//! Runs Clippy on the library, the program and xtask for Windows and macOS, with the feature
//! `page`. Nothing is linked or run.

use crate::{Result, lints, prerequisites, workspace};

const TARGETS: [&str; 2] = ["x86_64-pc-windows-gnu", "aarch64-apple-darwin"];

/// The `links` names of the dependencies that compile C. Overriding them skips their build scripts,
/// which would need a cross compiler.
const C_LIBRARIES: [&str; 2] = ["libdeflate", "mimalloc"];

/// Overrides of the profile `wasm-dev`. The build script does not build the page here, so it needs
/// no optimisation. Code that only exists with debug assertions is linted too.
const PACKAGE_SETTINGS: [&str; 4] = [
    "storescope.debug-assertions=true",
    "storescope.opt-level=0",
    "walrus.opt-level=0",
    "wasm-encoder.opt-level=0",
];

/// Lints both targets in one Cargo run.
pub fn check() -> Result<()> {
    let mut cargo = lints::clippy()?;
    // Building the real page takes minutes and does not affect the lints, so the build script
    // embeds another file in its place.
    cargo.env("STORESCOPE_PAGE", workspace::root().join("index.html"));
    cargo.args(["--features", "storescope/page"]);
    cargo.args(["--package", "storescope", "--package", "xtask"]);
    // This profile reuses the macros that were compiled for the page. It also has its own lock, so
    // tests can start in the meantime.
    cargo.args(["--profile", "wasm-dev"]);
    for setting in PACKAGE_SETTINGS {
        cargo.args(["--config", &format!("profile.wasm-dev.package.{setting}")]);
    }
    for target in TARGETS {
        prerequisites::ensure_target(target)?;
        cargo.args(["--target", target]);
        for library in C_LIBRARIES {
            let skip = format!("target.{target}.{library}.rustc-link-lib=[]");
            cargo.args(["--config", &skip]);
        }
    }
    lints::run_clippy(cargo)
}
