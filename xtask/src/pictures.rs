//! `cargo xtask pictures`: takes the screenshots in `docs/`.

use xtask::{Result, workspace};

/// Builds and runs the program that takes the screenshots.
pub fn make() -> Result<()> {
    let mut pictures = workspace::cargo()?;
    pictures
        .args([
            "run",
            "--locked",
            "--package",
            "e2e",
            "--bin",
            "pictures",
            "--",
        ])
        .arg(workspace::root().join("docs"));
    workspace::run(&mut pictures)
}
