//! The version of a build: the package version and the commit, such as `0.1.0+7fba2fa1c`.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

/// Names the commit for sources that are neither a Git checkout nor a Cargo package.
pub const COMMIT_VARIABLE: &str = "STORESCOPE_COMMIT";

const COMMIT_DIGITS: usize = 9;

/// Returns the version of the sources in `root`. The commit is `unknown` if nothing records it.
pub fn build_version(root: &Path, package_version: &str) -> String {
    let commit = env::var(COMMIT_VARIABLE)
        .ok()
        .filter(|commit| !commit.is_empty())
        .or_else(|| packaged_commit(root))
        .or_else(|| git(root, &["rev-parse", "HEAD"]))
        .unwrap_or_else(|| "unknown".to_owned());
    let commit: String = commit.chars().take(COMMIT_DIGITS).collect();
    format!("{package_version}+{commit}")
}

/// Returns the files that change when the checkout moves to another commit. There are none if the
/// environment names the commit.
pub fn git_files(root: &Path) -> Vec<PathBuf> {
    if env::var_os(COMMIT_VARIABLE).is_some_and(|commit| !commit.is_empty()) {
        return Vec::new();
    }
    let branch = git(root, &["symbolic-ref", "--quiet", "HEAD"]);
    // A packed branch has no file of its own until the next commit, which the reflog records.
    let names = ["HEAD", "logs/HEAD"].into_iter().chain(branch.as_deref());
    names
        .filter_map(|name| git(root, &["rev-parse", "--git-path", name]))
        .map(|path| root.join(path))
        // Cargo would treat a missing file as changed on every build.
        .filter(|path| path.exists())
        .collect()
}

/// Reads the commit that `cargo package` recorded.
fn packaged_commit(root: &Path) -> Option<String> {
    let info = fs::read(root.join(".cargo_vcs_info.json")).ok()?;
    let info: serde_json::Value = serde_json::from_slice(&info).ok()?;
    Some(info["git"]["sha1"].as_str()?.to_owned())
}

fn git(root: &Path, arguments: &[&str]) -> Option<String> {
    // Sources that were unpacked inside another repository must not take that repository's commit.
    if !root.join(".git").exists() {
        return None;
    }
    let mut git = Command::new("git");
    let output = git.current_dir(root).args(arguments).output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    output.status.success().then(|| text.trim().to_owned())
}
