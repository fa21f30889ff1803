//! Packs the sources from which `cargo install` builds the program and its page. Cargo's own
//! package of `storescope` cannot do that, because it lacks the other crates.

use crate::{Result, workspace};
use flate2::{Compression, write::GzEncoder};
use std::collections::BTreeSet;
use std::process::Command;

/// The recorded cases are nearly all of the repository's size. The page needs a few as samples.
const CASES: &str = "tests/cases/";

/// Returns a `.tar.gz` with the folder `storescope`. Its programs report `version`.
pub fn archive(version: &str) -> Result<Vec<u8>> {
    let mut files = lines_of(Command::new("git").arg("ls-files"))?;
    let list = ["package", "--package=storescope", "--list", "--allow-dirty"];
    let packaged = lines_of(workspace::cargo()?.args(list))?;
    files.retain(|file| !file.starts_with(CASES) || packaged.contains(file));

    let mut archive = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::default()));
    archive.mode(tar::HeaderMode::Deterministic);
    for file in files {
        archive
            .append_path_with_name(workspace::root().join(&file), format!("storescope/{file}"))?;
    }
    // The build reads the commit from this file, as it does in a Cargo package.
    let (_, commit) = version.split_once('+').ok_or("the version has no commit")?;
    let info = serde_json::json!({ "git": { "sha1": commit } }).to_string();
    let path = "storescope/.cargo_vcs_info.json";
    super::image::append(&mut archive, path, 0o644, info.as_bytes())?;
    Ok(archive.into_inner()?.finish()?)
}

fn lines_of(command: &mut Command) -> Result<BTreeSet<String>> {
    let output = command.current_dir(workspace::root()).output()?;
    if !output.status.success() {
        let errors = String::from_utf8_lossy(&output.stderr);
        return Err(format!("cannot list the sources with {command:?}: {errors}").into());
    }
    let lines = String::from_utf8(output.stdout)?;
    Ok(lines.lines().map(str::to_owned).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{site, version};
    use flate2::read::GzDecoder;
    use std::{env, fs};
    use xtask::modules::{Profile, SINGLE_FILE};

    #[test]
    fn the_sources_are_a_complete_workspace_from_which_the_site_can_be_assembled() -> Result<()> {
        let folder = env::temp_dir().join(format!("xtask-source-{}", std::process::id()));
        tar::Archive::new(GzDecoder::new(&archive("1.2.3+abc")?[..])).unpack(&folder)?;
        let root = folder.join("storescope");
        assert_eq!(version::build_version(&root, "1.2.3"), "1.2.3+abc");

        let mut cargo = workspace::cargo()?;
        cargo.args([
            "metadata",
            "--no-deps",
            "--format-version=1",
            "--manifest-path",
        ]);
        lines_of(cargo.arg(root.join("Cargo.toml")))?;
        let site = root.join("site");
        site::assemble(&root, &[], &site, Profile::Local)?;
        let page = fs::read_to_string(site.join(SINGLE_FILE))?;
        assert!(page.contains(r#"data-part="samples/01-abort.store""#));
        Ok(fs::remove_dir_all(folder)?)
    }
}
