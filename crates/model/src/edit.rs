//! Edits to a copy of a store before the broker starts on it. They are the steps of repair plans
//! and of what-if scenarios.
//!
//! The input store is never modified. [`apply`] returns a new store that shares all unchanged bytes
//! with it.

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::ops::Range;
use storescope_bytes::decode::hex;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadError, Store, StorePath};

/// One change to a file or a setting.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "do", rename_all = "camelCase")]
pub enum Edit {
    /// Deletes a file, or a folder with its contents.
    Delete {
        path: StorePath,
    },
    /// Creates a file with these bytes, replacing any existing one.
    Create {
        path: StorePath,
        bytes: HexBytes,
    },
    /// Truncates a file, or extends it with zeros.
    Truncate {
        path: StorePath,
        length: u64,
    },
    Write {
        path: StorePath,
        offset: u64,
        bytes: HexBytes,
    },
    Rename {
        path: StorePath,
        to: StorePath,
    },
    /// Changes a broker setting, under the broker's own name.
    Set {
        setting: String,
        value: String,
    },
    /// Restores a file from a backup or a replica. The result cannot be simulated.
    Restore {
        path: StorePath,
    },
}

impl Edit {
    /// Returns the edit that deletes a file or a folder.
    pub fn delete(path: StorePath) -> Self {
        Self::Delete { path }
    }

    /// Returns the edits that move every file of the folder `from` into `to`.
    pub fn move_files(store: &Store, from: &StorePath, to: &StorePath) -> Vec<Self> {
        let folder = store.only_folder(from);
        let renames = folder.files().filter_map(|(path, _)| {
            Some(Self::Rename {
                to: to.join(path.below(from)?),
                path: path.clone(),
            })
        });
        renames.collect()
    }

    /// Returns the edit that creates or replaces a file.
    pub fn create(path: StorePath, bytes: Vec<u8>) -> Self {
        let bytes = HexBytes(bytes);
        Self::Create { path, bytes }
    }

    /// Returns the edit that overwrites a part of a file.
    pub fn write(path: StorePath, offset: u64, bytes: Vec<u8>) -> Self {
        Self::Write {
            path,
            offset,
            bytes: HexBytes(bytes),
        }
    }

    /// Returns the file or folder that is edited, or `None` for a setting.
    pub fn path(&self) -> Option<&StorePath> {
        match self {
            Self::Delete { path }
            | Self::Create { path, .. }
            | Self::Truncate { path, .. }
            | Self::Write { path, .. }
            | Self::Rename { path, .. }
            | Self::Restore { path } => Some(path),
            Self::Set { .. } => None,
        }
    }

    /// Returns the writes that turn the bytes `was` at `offset` into `now`. Changes that are only a
    /// few bytes apart share one write.
    pub fn write_over(path: &StorePath, offset: u64, was: &[u8], now: &[u8]) -> Vec<Self> {
        const MAX_GAP_BYTES: usize = 16;
        let mut runs: Vec<Range<usize>> = Vec::new();
        let pairs = was.iter().zip(now).enumerate();
        for (at, _) in pairs.filter(|(_, (was, now))| was != now) {
            let end = at.saturating_add(1);
            match runs.last_mut() {
                Some(run) if at.saturating_sub(run.end) <= MAX_GAP_BYTES => run.end = end,
                _ => runs.push(at..end),
            }
        }
        let write = |run: Range<usize>| Self::Write {
            path: path.clone(),
            offset: offset.saturating_add(u64_of(run.start)),
            bytes: HexBytes(now.get(run).unwrap_or_default().to_vec()),
        };
        runs.into_iter().map(write).collect()
    }
}

/// Bytes that are serialized as hex digits.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HexBytes(pub Vec<u8>);

impl HexBytes {
    /// Parses pairs of hex digits. Returns `None` if the text contains anything else.
    pub fn read(digits: &str) -> Option<Self> {
        let pairs = digits.as_bytes().chunks(2);
        let byte = |pair: &[u8]| {
            let is_valid = pair.len() == 2 && pair.iter().all(u8::is_ascii_hexdigit);
            u8::from_str_radix(str::from_utf8(pair).ok().filter(|_| is_valid)?, 16).ok()
        };
        pairs.map(byte).collect::<Option<_>>().map(Self)
    }
}

impl Serialize for HexBytes {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&hex(&self.0))
    }
}

impl<'de> Deserialize<'de> for HexBytes {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let digits = String::deserialize(deserializer)?;
        Self::read(&digits).ok_or_else(|| D::Error::custom("not pairs of hex digits"))
    }
}

/// Returns the store with the edits applied in order. Edits that change a setting or restore a file
/// are skipped, and so are those that truncate, write or rename a file that does not exist.
pub fn apply(store: &Store, edits: &[Edit]) -> Result<Store, ReadError> {
    if edits.is_empty() {
        return Ok(store.clone());
    }
    let mut overlay = Overlay::over(store);
    for edit in edits {
        match edit {
            Edit::Delete { path } => overlay.delete_all(path),
            Edit::Create {
                path,
                bytes: HexBytes(bytes),
            } => {
                overlay.replace(path, bytes)?;
            }
            Edit::Truncate { path, length } => {
                if let Some(file) = overlay.find(path) {
                    overlay.set_size(file, *length);
                }
            }
            Edit::Write {
                path,
                offset,
                bytes: HexBytes(bytes),
            } => {
                if let Some(file) = overlay.find(path) {
                    overlay.extend(file, offset.saturating_add(u64_of(bytes.len())));
                    overlay.write(file, *offset, bytes)?;
                }
            }
            Edit::Rename { path, to } => {
                if let Some(file) = overlay.find(path) {
                    overlay.rename(file, to.clone());
                }
            }
            Edit::Set { .. } | Edit::Restore { .. } => {}
        }
    }
    let mut edited = overlay.to_store();
    // The startup and any further repair have to know which directory a file came from.
    edited.directories.clone_from(&store.directories);
    edited.host.clone_from(&store.host);
    Ok(edited)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_complete_pairs_of_hex_digits_are_bytes() {
        assert_eq!(HexBytes::read("0aFf"), Some(HexBytes(vec![0x0a, 0xff])));
        for text in ["abc", "+f", "0x", "é"] {
            assert_eq!(HexBytes::read(text), None, "{text}");
        }
    }
}
