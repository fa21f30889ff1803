//! Says how Cargo compiles the site's three WebAssembly modules. xtask starts that build
//! before anything that assembles the site is compiled.

use std::env;
use std::path::Path;
use std::process::Command;

pub const TARGET: &str = "wasm32-unknown-unknown";

/// The binaries of the landing screen, the application and the web workers.
pub const BINARIES: [&str; 3] = ["first", "web", "reader"];

/// The name of the single-file page in the site.
pub const SINGLE_FILE: &str = "alone.html";

/// What the page is built for.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Profile {
    /// Hosting and releases, where the download size matters.
    Release,
    /// This machine and the browser tests, where the build time matters.
    Local,
}

impl Profile {
    /// Returns the name of the profile in `Cargo.toml`.
    pub fn cargo_name(self) -> &'static str {
        match self {
            Self::Release => "web",
            Self::Local => "web-local",
        }
    }
}

/// Returns the arguments that select all modules for `cargo build` or `cargo check`.
pub fn cargo_arguments(profile: Profile) -> Vec<&'static str> {
    let mut arguments = vec!["--package", "storescope", "--features", "web"];
    arguments.extend(["--target", TARGET, "--profile", profile.cargo_name()]);
    arguments.extend(BINARIES.into_iter().flat_map(|name| ["--bin", name]));
    arguments
}

/// Returns true if the standard library for `target` is installed. This asks rustc, because Rust
/// may not come from rustup.
pub fn has_target(root: &Path, target: &str) -> bool {
    let mut rustc = Command::new(env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
    rustc
        .current_dir(root)
        .args(["--print", "target-libdir", "--target", target]);
    rustc.output().is_ok_and(|output| {
        let dir = String::from_utf8_lossy(&output.stdout);
        output.status.success() && Path::new(dir.trim()).is_dir()
    })
}
