//! The parts of a store that findings, problems and repairs are about.

use serde::{Deserialize, Serialize};
use std::ops::Range;
use storescope_bytes::store::StorePath;

/// The part of a store that something concerns. It explains nothing outside that part.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum Scope {
    /// Offsets of the commit log, whose name is empty, or of the partition `log`.
    LogRange {
        log: StorePath,
        from: i64,
        to: i64,
    },
    /// The partition with this folder.
    Partition {
        log: StorePath,
    },
    Topic {
        name: String,
    },
    /// A consume queue, such as `Orders/1`.
    Queue {
        name: String,
    },
    Group {
        name: String,
    },
    /// A file or a folder.
    File {
        path: StorePath,
    },
    Setting {
        key: String,
    },
    /// The entire store, or its host.
    Store,
    /// Bytes of the commit log, whose name is empty, or of the segment `file`.
    Bytes {
        file: StorePath,
        from: i64,
        to: i64,
    },
}

impl Scope {
    pub fn partition(folder: &StorePath) -> Self {
        Self::Partition {
            log: folder.clone(),
        }
    }

    pub fn topic(name: impl Into<String>) -> Self {
        Self::Topic { name: name.into() }
    }

    pub fn queue(label: impl Into<String>) -> Self {
        Self::Queue { name: label.into() }
    }

    pub fn group(name: impl Into<String>) -> Self {
        Self::Group { name: name.into() }
    }

    pub fn file(path: &StorePath) -> Self {
        Self::File { path: path.clone() }
    }

    pub fn setting(key: impl Into<String>) -> Self {
        Self::Setting { key: key.into() }
    }

    pub fn bytes(file: StorePath, range: Range<i64>) -> Self {
        Self::Bytes {
            file,
            from: range.start,
            to: range.end,
        }
    }

    /// Returns true if both are offsets of the same log, and have one in common.
    pub fn overlaps(&self, other: &Self) -> bool {
        let range = |scope: &Self| match scope {
            Self::LogRange { log, from, to } => Some((log.clone(), *from..*to)),
            _ => None,
        };
        range(self)
            .zip(range(other))
            .is_some_and(|((log, one), (other_log, other))| {
                log == other_log && one.start < other.end && other.start < one.end
            })
    }

    /// Returns the byte of the commit log at which a message begins.
    pub fn message_at(offset: i64) -> Self {
        Self::commit_log(offset..offset.saturating_add(1))
    }

    pub fn commit_log(offsets: Range<i64>) -> Self {
        Self::bytes(StorePath::new(""), offsets)
    }
}

/// Returns the first folder of `path` if its name is that of a partition, such as `orders-0`.
pub fn partition_folder(path: &str) -> Option<StorePath> {
    let folder = path.split('/').next()?;
    let (_, number) = folder.rsplit_once('-')?;
    number
        .parse::<u32>()
        .is_ok()
        .then(|| StorePath::new(folder))
}

/// Returns the name of the topic, queue, setting, file or partition that a scope is.
pub fn name_of(scope: &Scope) -> Option<&str> {
    match scope {
        Scope::Topic { name } | Scope::Queue { name } => Some(name),
        Scope::Setting { key } => Some(key),
        Scope::File { path } | Scope::Partition { log: path } => Some(path.as_str()),
        Scope::Group { .. } | Scope::LogRange { .. } | Scope::Bytes { .. } | Scope::Store => None,
    }
}
