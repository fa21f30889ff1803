//! Recognises the messages that an export already has, so that none is in two files.

use serde::Deserialize;
use std::collections::HashSet;
use std::fs::File;
use std::hash::{BuildHasher, RandomState};
use std::io::{BufRead, BufReader};
use std::path::Path;
use storescope_language::{Language, keys};
use storescope_model::facts;

/// The members of an exported line that do not describe its content.
#[derive(Deserialize)]
pub struct ExportedLine {
    topic: String,
    #[serde(alias = "queueId")]
    partition: i32,
    #[serde(alias = "physicalOffset")]
    offset: i64,
    /// A truncated log assigns its offsets again, so the time is part of the identity.
    #[serde(alias = "storeTimestamp")]
    timestamp: Option<i64>,
    pub transaction: Option<String>,
    #[serde(default)]
    pub compressed: bool,
}

impl ExportedLine {
    pub fn parse(line: &str) -> Option<Self> {
        serde_json::from_str(line).ok()
    }
}

/// Returns true if the file begins with an exported message.
pub fn is_export(path: &Path) -> bool {
    let mut line = String::new();
    let read = File::open(path).and_then(|file| BufReader::new(file).read_line(&mut line));
    read.is_ok() && ExportedLine::parse(&line).is_some()
}

#[derive(Default)]
pub struct ExportedSet {
    topic_hasher: RandomState,
    identities: HashSet<(u64, i64, Option<i64>)>,
}

impl ExportedSet {
    /// Adds the messages of an earlier export.
    pub fn read(&mut self, path: &Path, language: Language) -> Result<(), String> {
        let shown = path.display().to_string();
        let unread = |error: std::io::Error| {
            let facts = facts! { path = shown.clone(), why = error.to_string() };
            language.plain(keys::EXPORTED_EARLIER_UNREAD, &facts)
        };
        let lines = BufReader::new(File::open(path).map_err(unread)?).lines();
        for (number, line) in (1u64..).zip(lines) {
            let line = line.map_err(unread)?;
            if let Some(message) = ExportedLine::parse(&line) {
                self.insert(&message);
            } else if !line.trim().is_empty() {
                let facts = facts! { path = shown.clone(), line = number };
                return Err(language.plain(keys::EXPORTED_EARLIER_INVALID, &facts));
            }
        }
        Ok(())
    }

    /// Returns true if the message is new.
    pub fn insert(&mut self, message: &ExportedLine) -> bool {
        self.identities.insert(self.identity(message))
    }

    /// Returns true if the message was in the set.
    pub fn remove(&mut self, message: &ExportedLine) -> bool {
        self.identities.remove(&self.identity(message))
    }

    fn identity(&self, message: &ExportedLine) -> (u64, i64, Option<i64>) {
        let log = (self.topic_hasher).hash_one((&message.topic, message.partition));
        (log, message.offset, message.timestamp)
    }
}
