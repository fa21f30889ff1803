//! Tests that the Cargo package has the files that `build.rs` needs to build the page.

use crate::{Result, site, workspace};
use std::{env, fs, path::Path};
use xtask::modules::{Profile, SINGLE_FILE};

#[test]
fn the_site_can_be_assembled_from_only_the_packaged_files() -> Result<()> {
    let mut cargo = workspace::cargo()?;
    let output = cargo
        .args(["package", "--list", "--allow-dirty"])
        .output()?;
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{errors}");

    let package = env::temp_dir().join(format!("xtask-package-{}", std::process::id()));
    for name in String::from_utf8(output.stdout)?.lines() {
        let (from, to) = (workspace::root().join(name), package.join(name));
        // Cargo generates a few of the listed files.
        if from.exists() {
            fs::create_dir_all(to.parent().unwrap_or(Path::new("")))?;
            fs::copy(from, to)?;
        }
    }
    let site = package.join("site");
    site::assemble(&package, &[], &site, Profile::Local)?;
    let page = fs::read_to_string(site.join(SINGLE_FILE))?;
    assert!(page.contains(r#"data-part="samples/01-abort.store""#));
    for source in ["build/site/alone.js", "crates/kafka/releases.tsv"] {
        assert!(package.join(source).exists(), "{source}");
    }
    Ok(fs::remove_dir_all(package)?)
}
