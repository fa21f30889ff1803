//! Records the version, and with the feature `page` builds the web page that the program embeds.

use std::env;
use std::path::PathBuf;
use storescope_site::version;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

fn main() {
    // Cargo prints this as one line. A returned error would be followed by all the output of this
    // script.
    if let Err(error) = run() {
        println!("cargo::error={}", error.to_string().replace('\n', " "));
    }
}

fn run() -> Result<()> {
    let root = PathBuf::from(env::var("CARGO_MANIFEST_DIR")?);
    if let Some(commit) = version::commit_outside_git(&root) {
        println!("cargo::rustc-env={}={commit}", version::COMMIT_VARIABLE);
    }
    println!("cargo::rerun-if-env-changed={}", version::COMMIT_VARIABLE);

    #[cfg(feature = "page")]
    storescope_site::embedded_page::write(&root, &PathBuf::from(env::var("OUT_DIR")?))?;
    Ok(())
}
