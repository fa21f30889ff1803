//! Type-checks the library, the program and xtask for Windows and macOS. Nothing is linked or run.

use crate::{Result, prerequisites, workspace};

const TARGETS: [&str; 2] = ["x86_64-pc-windows-gnu", "aarch64-apple-darwin"];

/// The `links` names of the dependencies that compile C. Overriding them skips their build scripts, which would need a cross compiler.
const C_LIBRARIES: [&str; 2] = ["libdeflate", "mimalloc"];

pub fn check() -> Result<()> {
    let mut cargo = workspace::cargo()?;
    cargo.args(["check", "--locked"]);
    cargo.args(["--package", "storescope", "--package", "xtask"]);
    for target in TARGETS {
        prerequisites::ensure_target(target)?;
        cargo.args(["--target", target]);
        for library in C_LIBRARIES {
            let skip = format!("target.{target}.{library}.rustc-link-lib=[]");
            cargo.args(["--config", &skip]);
        }
    }
    workspace::run(&mut cargo)
}
