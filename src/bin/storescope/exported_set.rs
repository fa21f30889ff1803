//! Reads the files of earlier exports, so that no message is in two of them.

use serde::Deserialize;
use serde::de::IgnoredAny;
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::Path;
use storescope_engine::analysis::export::{ExportedLine, ExportedSet};
use storescope_language::{Language, keys};
use storescope_model::facts;

/// Returns true for a row of a saved list that is not sent again.
fn is_skipped(line: &str) -> bool {
    #[derive(Deserialize)]
    struct Label {
        skip: Option<IgnoredAny>,
    }
    serde_json::from_str(line).is_ok_and(|label: Label| label.skip.is_some())
}

/// Returns true if the file begins with an exported message.
pub fn is_export(path: &Path) -> bool {
    let mut line = String::new();
    let read = File::open(path).and_then(|file| BufReader::new(file).read_line(&mut line));
    read.is_ok() && ExportedLine::parse(&line).is_some()
}

/// Adds the messages of an earlier export to `seen`.
pub fn read_export(path: &Path, seen: &mut ExportedSet, language: Language) -> Result<(), String> {
    let shown = path.display().to_string();
    let unread = |error: std::io::Error| {
        let facts = facts! { path = shown.clone(), why = error.to_string() };
        language.plain(keys::EXPORTED_EARLIER_UNREAD, &facts)
    };
    let lines = BufReader::new(File::open(path).map_err(unread)?).lines();
    for (number, line) in (1u64..).zip(lines) {
        let line = line.map_err(unread)?;
        if line.trim().is_empty() || is_skipped(&line) {
            continue;
        }
        let Some(message) = ExportedLine::parse(&line) else {
            let facts = facts! { path = shown.clone(), line = number };
            return Err(language.plain(keys::EXPORTED_EARLIER_INVALID, &facts));
        };
        seen.insert(&message);
    }
    Ok(())
}
