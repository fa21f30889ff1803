//! Reads the TOML files in `src/language/texts/`, in which each key has an English and a Chinese
//! text. `build.rs` compiles the texts into the library, and the site build writes those that the
//! page fetches. No program opens the TOML files at run time.

use serde::Deserialize;
use std::collections::BTreeMap;
use std::error::Error;
use std::fs;
use std::path::{Path, PathBuf};

/// The file with the texts that the page shows before a store is open. The page embeds their
/// English and fetches all other texts.
const EMBEDDED_TEXTS_FILE: &str = "page/start.toml";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct BilingualText {
    en: String,
    zh: String,
}

/// The templates of one language, by key.
pub type Sentences = BTreeMap<String, String>;

/// All texts, split into the groups that the page loads separately.
#[derive(Default)]
pub struct TextTables {
    pub first_english: Sentences,
    pub more_english: Sentences,
    pub chinese: Sentences,
}

/// Reads every TOML file below `folder`. A key that occurs in two files is an error.
pub fn read(folder: &Path) -> Result<TextTables, Box<dyn Error>> {
    let mut texts = TextTables::default();
    for path in toml_files(folder)? {
        let fault = |why: &dyn std::fmt::Display| format!("{}: {why}", path.display());
        let subject: BTreeMap<String, BilingualText> =
            toml::from_str(&fs::read_to_string(&path)?).map_err(|error| fault(&error))?;
        let english = if path.ends_with(EMBEDDED_TEXTS_FILE) {
            &mut texts.first_english
        } else {
            &mut texts.more_english
        };
        for (key, pair) in subject {
            english.insert(key.clone(), pair.en);
            if texts.chinese.insert(key.clone(), pair.zh).is_some() {
                return Err(fault(&format_args!("{key} is also defined in another file")).into());
            }
        }
    }
    Ok(texts)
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
