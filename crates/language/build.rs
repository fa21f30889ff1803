//! Generates the tables of the texts, sorted by key, and the constants for their keys.

use std::path::PathBuf;
use std::{env, fs};
use storescope_texts::{FOLDER, SHORT_PREFIX, Sentences};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

fn main() {
    // Cargo prints this as one line. A returned error would be followed by all the output of this
    // script.
    if let Err(error) = write_tables() {
        println!("cargo::error={}", error.to_string().replace('\n', " "));
    }
}

fn write_tables() -> Result<()> {
    println!("cargo::rerun-if-changed={FOLDER}");
    let out = PathBuf::from(env::var("OUT_DIR")?);
    let texts = storescope_texts::tables(&storescope_texts::read()?);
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
