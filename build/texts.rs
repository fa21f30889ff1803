//! Reads `src/language/texts/`: a file a subject, the two sentences of a key next to each other. `build.rs` compiles them into the library
//! with this, and the page's build writes those that it fetches; a running program never opens them.

use serde::Deserialize;
use std::collections::BTreeMap;
use std::error::Error;
use std::fs;
use std::path::Path;

/// What the page says before a store is open, in `page.toml`. It holds the English of these from the start and fetches the rest.
const FIRST: &str = "page";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Pair {
    en: String,
    zh: String,
}

/// Sentences by key.
pub type Sentences = BTreeMap<String, String>;

#[derive(Default)]
pub struct Texts {
    pub first_english: Sentences,
    pub more_english: Sentences,
    pub chinese: Sentences,
}

pub fn read(folder: &Path) -> Result<Texts, Box<dyn Error>> {
    let mut texts = Texts::default();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.extension().is_none_or(|extension| extension != "toml") {
            continue;
        }
        let fault = |why: &dyn std::fmt::Display| format!("{}: {why}", path.display());
        let subject: BTreeMap<String, Pair> =
            toml::from_str(&fs::read_to_string(&path)?).map_err(|error| fault(&error))?;
        let english = if path.file_stem().is_some_and(|stem| stem == FIRST) {
            &mut texts.first_english
        } else {
            &mut texts.more_english
        };
        for (key, pair) in subject {
            english.insert(key.clone(), pair.en);
            if texts.chinese.insert(key.clone(), pair.zh).is_some() {
                return Err(fault(&format_args!("{key} is in another file too")).into());
            }
        }
    }
    Ok(texts)
}
