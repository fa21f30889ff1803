//! Runs Clippy on the library, the program and xtask for Windows and macOS, with the feature
//! `page`. Nothing is linked or run.

use crate::{Result, lints, prerequisites, workspace};

const TARGETS: [&str; 2] = ["x86_64-pc-windows-gnu", "aarch64-apple-darwin"];

/// The `links` names of the dependencies that compile C. Overriding them skips their build scripts,
/// which would need a cross compiler.
const C_LIBRARIES: [&str; 2] = ["libdeflate", "mimalloc"];

/// Lints both targets in one Cargo run.
pub fn check() -> Result<()> {
    let mut cargo = lints::clippy()?;
    // Building the real page takes minutes and does not affect the lints, so the build script
    // embeds another file in its place.
    cargo.env("STORESCOPE_PAGE", workspace::root().join("index.html"));
    cargo.args(["--features", "storescope/page"]);
    cargo.args(["--package", "storescope", "--package", "xtask"]);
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
