//! Generates the text tables, records the version, and with the feature `page` builds the web page
//! that the program embeds.
//!
//! The modules are in `build/` and not in `xtask/`, because `cargo package` leaves out the other
//! packages of a workspace.

mod build {
    #[cfg(feature = "page")]
    pub mod embedded_page;
    #[cfg(feature = "page")]
    pub mod modules;
    #[cfg(feature = "page")]
    #[allow(dead_code, reason = "the packager uses the rest")]
    pub mod site;
    pub mod texts;
    #[allow(dead_code, reason = "the packager uses the rest")]
    pub mod version;
}

#[cfg(feature = "page")]
use build::{embedded_page, modules, site};
use build::{texts, version};
use std::path::{Path, PathBuf};
use std::{env, fs};
use texts::{SHORT_PREFIX, Sentences};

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
    let out = PathBuf::from(env::var("OUT_DIR")?);
    write_text_tables(&root, &out)?;

    if let Some(commit) = version::commit_outside_git(&root) {
        println!("cargo::rustc-env={}={commit}", version::COMMIT_VARIABLE);
    }
    println!("cargo::rerun-if-env-changed={}", version::COMMIT_VARIABLE);

    #[cfg(feature = "page")]
    embedded_page::write(&root, &out)?;
    Ok(())
}

/// Writes the tables of `src/language/texts/`, sorted by key, and the constants for their keys.
fn write_text_tables(root: &Path, out: &Path) -> Result<()> {
    println!("cargo::rerun-if-changed={}", texts::FOLDER);
    println!("cargo::rerun-if-changed={}", texts::FINDINGS_TABLE);
    let texts = texts::read(root)?;
    fs::write(out.join("keys.rs"), key_constants(&texts.chinese))?;
    let tables = [
        ("FIRST_ENGLISH", texts.first_english),
        ("MORE_ENGLISH", texts.more_english),
        ("CHINESE", texts.chinese),
    ];
    let tables = tables.map(|(name, sentences)| table_source(name, &sentences));
    let prefix = format!("pub(super) const SHORT_PREFIX: &str = {SHORT_PREFIX:?};\n");
    fs::write(out.join("texts.rs"), tables.concat() + &prefix)?;
    Ok(())
}

fn key_constants(sentences: &Sentences) -> String {
    let constant = |key: &String| {
        let name = key.replace(|c: char| !c.is_ascii_alphanumeric(), "_");
        format!("pub const {}: &str = {key:?};\n", name.to_uppercase())
    };
    let keys = sentences
        .keys()
        .filter(|key| !key.starts_with(SHORT_PREFIX));
    keys.map(constant).collect()
}

fn table_source(name: &str, sentences: &Sentences) -> String {
    let rows = sentences.iter().map(|row| format!("    {row:?},\n"));
    format!(
        "pub(super) static {name}: TextTable = &[\n{}];\n",
        rows.collect::<String>()
    )
}
