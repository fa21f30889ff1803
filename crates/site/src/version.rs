//! The version of a build: the package version and the commit, such as `0.1.0+7fba2fa1c`.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

/// Names the commit for sources that are neither a Git checkout nor a Cargo package.
pub const COMMIT_VARIABLE: &str = "STORESCOPE_COMMIT";

/// Returns the commit of the sources in `root`, or `None` if Git is to be asked.
pub fn commit_outside_git(root: &Path) -> Option<String> {
    env::var(COMMIT_VARIABLE)
        .ok()
        .filter(|commit| !commit.is_empty())
        .or_else(|| packaged_commit(root))
        // Sources that were unpacked inside another repository must not take its commit.
        .or_else(|| (!root.join(".git").exists()).then(|| "unknown".to_owned()))
}

/// Returns the version of the sources in `root`. The commit is `unknown` if nothing records it.
pub fn build_version(root: &Path, package_version: &str) -> String {
    let commit = commit_outside_git(root).or_else(|| git(root, &["rev-parse", "HEAD"]));
    format!(
        "{package_version}+{:.9}",
        commit.as_deref().unwrap_or("unknown")
    )
}

/// Returns the files that change when the checkout moves to another commit.
pub fn git_files(root: &Path) -> Vec<PathBuf> {
    if commit_outside_git(root).is_some() {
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
    let mut git = Command::new("git");
    let output = git.current_dir(root).args(arguments).output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    output.status.success().then(|| text.trim().to_owned())
}
