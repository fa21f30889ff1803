//! The texts of storescope. Each key in the TOML files of `data/` has an English and a Chinese
//! text.
//!
//! Only builds read those files: `storescope-language` compiles the texts in, and the site's build
//! writes those that the page fetches. [`html`] and [`prose`] serve both that build and the views.

#![cfg_attr(test, allow(clippy::restriction, reason = "tests may panic"))]

pub mod html;
pub mod prose;

use serde::Deserialize;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

/// The folder of the TOML files.
pub const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/data");
/// The start of the key under which a text is stored without its lead and its details.
pub const SHORT_PREFIX: &str = "short.";

/// The file with the texts that the page shows before a store is open. The page embeds their
/// English and fetches all other texts.
const EMBEDDED_TEXTS_FILE: &str = "page/start.toml";

/// One table of a TOML file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    en: String,
    zh: String,
    /// The words before the text, which its short form leaves out.
    #[serde(default)]
    lead: Part,
    /// The sentences after the text, which its short form leaves out.
    #[serde(default)]
    details: Part,
    /// True if a finding's own text says what to do, so that it needs no separate advice.
    #[serde(default)]
    pub says_what_to_do: bool,
    #[serde(skip)]
    pub file: PathBuf,
}

/// A part of a text. One language may need no such part.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct Part {
    en: Option<String>,
    zh: Option<String>,
}

/// The texts by key.
pub type Entries = BTreeMap<String, Entry>;

/// The templates of one language, by key.
pub type Sentences = BTreeMap<String, String>;

/// All texts, split into the groups that the page loads separately.
#[derive(Default)]
pub struct TextTables {
    pub first_english: Sentences,
    pub more_english: Sentences,
    pub chinese: Sentences,
}

/// Reads all texts.
pub fn read() -> Result<Entries> {
    let mut entries = Entries::new();
    for path in toml_files(Path::new(FOLDER))? {
        let name = path.strip_prefix(FOLDER)?;
        add_file(&mut entries, name, &fs::read_to_string(&path)?)?;
    }
    Ok(entries)
}

fn toml_files(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            files.extend(toml_files(&path)?);
        } else if path.extension().is_some_and(|ending| ending == "toml") {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

/// Adds the texts in `source`. It is an error if another file has one of its keys.
pub fn add_file(entries: &mut Entries, file: &Path, source: &str) -> Result<()> {
    let name = file.display();
    let parsed: Entries = toml::from_str(source).map_err(|error| format!("{name}: {error}"))?;
    for (key, mut entry) in parsed {
        entry.file = file.to_owned();
        if let Some(other) = entries.insert(key.clone(), entry) {
            return Err(format!("{name}: {key} is also in {}", other.file.display()).into());
        }
    }
    Ok(())
}

/// Joins the parts of each text, and sorts the texts into their tables.
pub fn tables(entries: &Entries) -> TextTables {
    let mut tables = TextTables::default();
    for (key, entry) in entries {
        let Entry { lead, details, .. } = entry;
        let has_short_form = [lead, details]
            .iter()
            .any(|part| part.en.is_some() || part.zh.is_some());
        let add = |table: &mut Sentences, parts: [Option<&str>; 3], short: &str, space: &str| {
            let full = Vec::from_iter(parts.into_iter().flatten()).join(space);
            table.insert(key.clone(), full);
            if has_short_form {
                table.insert(format!("{SHORT_PREFIX}{key}"), short.to_owned());
            }
        };
        let english = match entry.file.ends_with(EMBEDDED_TEXTS_FILE) {
            true => &mut tables.first_english,
            false => &mut tables.more_english,
        };
        let parts = [lead.en.as_deref(), Some(&entry.en), details.en.as_deref()];
        add(english, parts, &entry.en, " ");
        let parts = [lead.zh.as_deref(), Some(&entry.zh), details.zh.as_deref()];
        add(&mut tables.chinese, parts, &entry.zh, "");
    }
    tables
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_with_a_lead_or_details_also_has_a_short_form() -> Result<()> {
        let source = r#"
            a = { lead.en = "No:", lead.zh = "不：", en = "bad.", zh = "坏。", details.en = "Why." }
            b = { en = "One. Two.", zh = "一。二。" }
        "#;
        let mut entries = Entries::new();
        add_file(&mut entries, Path::new("one.toml"), source)?;
        let tables = tables(&entries);
        let keys = Vec::from_iter(tables.chinese.keys());
        assert_eq!(keys, ["a", "b", "short.a"]);
        let english = Vec::from_iter(tables.more_english.values());
        assert_eq!(english, ["No: bad. Why.", "One. Two.", "bad."]);
        let chinese = Vec::from_iter(tables.chinese.values());
        assert_eq!(chinese, ["不：坏。", "一。二。", "坏。"]);

        let error = add_file(&mut entries, Path::new("two.toml"), source).unwrap_err();
        assert_eq!(error.to_string(), "two.toml: a is also in one.toml");
        Ok(())
    }
}
