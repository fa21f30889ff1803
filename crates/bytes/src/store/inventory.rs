//! A broker's table of its settings and of the paths that it writes.
//!
//! A row has a kind, a class and a list of names, separated by tabs. The first name that matches
//! decides. In a name, `*` stands for any text and `#` for a number.
//!
//! | kind | meaning |
//! |---|---|
//! | `setting` | a setting that is saved with a result |
//! | `host` | a setting that identifies the host, and so is never saved |
//! | `path` | a file, relative to the store's root |
//!
//! | class | meaning |
//! |---|---|
//! | `simulated` | storescope reads it |
//! | `irrelevant` | it changes neither what recovery does nor what is served afterwards |
//! | `limit` | it matters, but storescope does not read it |
//!
//! A `limit` setting is followed by `=` and its default. A `limit` path is followed by `=` and the
//! id of a finding if that one already reports it.

use super::{Store, StorePath};
use std::collections::BTreeSet;

/// What a row of the table lists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryKind {
    Setting,
    HostSetting,
    Path,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Class {
    Simulated,
    Irrelevant,
    Limit,
}

/// One setting or path, or a pattern for several.
#[derive(Clone, Copy)]
pub struct Entry {
    pub kind: EntryKind,
    class: Class,
    pub name: &'static str,
    /// The text after `=`, which is empty if there is none.
    pub value: &'static str,
}

impl Entry {
    /// Returns true if `value` is the default of this `limit` setting.
    pub fn is_default(&self, value: &str) -> bool {
        value.trim().eq_ignore_ascii_case(self.value)
    }
}

/// The parsed table of one broker.
pub struct Inventory(Vec<Entry>);

impl Inventory {
    pub fn parse(table: &'static str) -> Self {
        let mut entries = Vec::new();
        for row in table.lines().filter(|row| !row.starts_with('#')) {
            let mut words = row.split_ascii_whitespace();
            let Some((kind, class)) = words.next().zip(words.next()) else {
                continue;
            };
            debug_assert!(["setting", "host", "path"].contains(&kind), "{row}");
            debug_assert!(
                ["simulated", "irrelevant", "limit"].contains(&class),
                "{row}"
            );
            let kind = match kind {
                "setting" => EntryKind::Setting,
                "host" => EntryKind::HostSetting,
                _ => EntryKind::Path,
            };
            let class = match class {
                "simulated" => Class::Simulated,
                "irrelevant" => Class::Irrelevant,
                _ => Class::Limit,
            };
            entries.extend(words.map(|word| {
                let (name, value) = word.split_once('=').unwrap_or((word, ""));
                Entry {
                    kind,
                    class,
                    name,
                    value,
                }
            }));
        }
        Self(entries)
    }

    /// Returns the entries whose pattern matches the name of a setting or a path.
    pub fn matching(&self, name: &str) -> impl Iterator<Item = &Entry> {
        self.0.iter().filter(move |entry| matches(entry.name, name))
    }

    /// Yields the names of one kind that are simulated or a limit.
    pub fn relevant(&self, kind: EntryKind) -> impl Iterator<Item = &'static str> {
        self.0
            .iter()
            .filter(move |entry| entry.kind == kind && entry.class != Class::Irrelevant)
            .map(|entry| entry.name)
    }

    /// Returns true for a simulated setting of the given kind.
    pub fn simulates(&self, kind: EntryKind, key: &str) -> bool {
        let mut entries = self.0.iter();
        entries.any(|entry| (entry.kind, entry.class, entry.name) == (kind, Class::Simulated, key))
    }

    /// Returns true for a setting that matters, but must not be saved.
    pub fn identifies_host(&self, key: &str) -> bool {
        self.relevant(EntryKind::HostSetting)
            .any(|name| name == key)
    }

    /// Yields the settings that limit the result unless they have their default.
    pub fn limit_settings(&self) -> impl Iterator<Item = &Entry> {
        let entries = self.0.iter();
        entries.filter(|entry| entry.class == Class::Limit && entry.kind != EntryKind::Path)
    }

    /// Returns the entry of `key` among [`Self::limit_settings`].
    pub fn limit_setting(&self, key: &str) -> Option<&Entry> {
        self.limit_settings().find(|entry| entry.name == key)
    }

    /// Returns the folders with data at a `limit` path that has no finding of its own.
    pub fn unread_folders(&self, store: &Store) -> BTreeSet<StorePath> {
        let is_unreported = |entry: &&Entry| {
            (entry.kind, entry.class, entry.value) == (EntryKind::Path, Class::Limit, "")
        };
        let limits = Self(self.0.iter().filter(is_unreported).copied().collect());
        store
            .files()
            .filter(|(path, _)| limits.matching(path.as_str()).next().is_some())
            .filter(|(_, file)| file.size() > 0)
            .map(|(path, _)| path.parent())
            .collect()
    }
}

/// Returns true if all of `text` matches `pattern`.
fn matches(pattern: &str, text: &str) -> bool {
    let Some(wildcard) = pattern.find(['*', '#']) else {
        return pattern == text;
    };
    let (literal, pattern) = pattern.split_at(wildcard);
    let Some(text) = text.strip_prefix(literal) else {
        return false;
    };
    if let Some(pattern) = pattern.strip_prefix('#') {
        let rest = text.trim_start_matches(|letter: char| letter.is_ascii_digit());
        return rest.len() < text.len() && matches(pattern, rest);
    }
    let mut tails = (0..=text.len()).filter_map(|start| text.get(start..));
    tails.any(|tail| matches(pattern.trim_start_matches('*'), tail))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_matches_any_text_or_a_number() {
        assert!(matches("db/#.log", "db/000004.log"));
        assert!(matches("*/#.log*", "orders-0/00.log"));
        for foreign in ["db/.log", "db/._04.log", "db/04.log~", "db.bak/04.log"] {
            assert!(!matches("db/#.log", foreign), "{foreign}");
        }
    }
}
