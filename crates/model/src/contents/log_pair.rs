//! The result of comparing the logs of two stores.

use serde::{Deserialize, Serialize};

/// The comparison of one log, which one or both stores have.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LogComparison {
    /// The name of the log, such as `commitlog` or `orders-0`.
    pub log: String,
    pub left: EntryTotals,
    pub right: EntryTotals,
    /// The first offset at which the entries differ or only one side has an entry. It is `None` if
    /// the logs are identical.
    pub first_difference: Option<i64>,
    pub only_left: EntryTotals,
    pub only_right: EntryTotals,
    /// The left side's entries at offsets where the right side has an entry with different bytes.
    pub other_bytes: EntryTotals,
}

/// The count, size and offset range of a set of log entries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct EntryTotals {
    pub entries: u64,
    pub bytes: u64,
    /// The offset of the first entry.
    pub first: Option<i64>,
    pub last: Option<i64>,
}

impl EntryTotals {
    /// Counts one entry. Entries must be added in offset order.
    pub fn add(&mut self, offset: i64, bytes: u64) {
        self.entries = self.entries.saturating_add(1);
        self.bytes = self.bytes.saturating_add(bytes);
        self.first.get_or_insert(offset);
        self.last = Some(offset);
    }
}
