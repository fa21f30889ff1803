//! `cargo xtask pictures`: takes the screenshots in `docs/`.

use crate::{Result, workspace};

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
