//! Reads several copies of a log side by side in offset order, with one entry of each in memory.

use crate::broker::salvage::{LogEntry, LogEntryIterator, LogEntryOrDamage};
use crate::store::ReadError;

/// The read position in one node's copy of a log, while several copies are read side by side in
/// offset order.
pub(super) struct ReplicaLogCursor<'l> {
    items: LogEntryIterator<'l>,
    upcoming: Option<LogEntry>,
    /// The last entry at or before the current offset. It may be a filler that a repair wrote over
    /// destroyed entries.
    pub latest: Option<LogEntry>,
    /// The number of damaged ranges up to the next entry.
    pub damaged: u64,
    /// The offset at which the first damaged range starts.
    pub first_damage: Option<i64>,
    /// True if there is damage between `latest` and the next entry or the end of the copy.
    pub is_in_damage: bool,
}

impl<'l> ReplicaLogCursor<'l> {
    /// Returns a cursor before the first entry of `items`.
    pub fn new(items: LogEntryIterator<'l>) -> Result<Self, ReadError> {
        let mut cursor = Self {
            items,
            upcoming: None,
            latest: None,
            damaged: 0,
            first_damage: None,
            is_in_damage: false,
        };
        cursor.read_ahead()?;
        Ok(cursor)
    }

    fn read_ahead(&mut self) -> Result<(), ReadError> {
        let end = self.latest.as_ref().map_or(i64::MIN, |latest| latest.end);
        self.is_in_damage = false;
        for item in &mut self.items {
            match item? {
                LogEntryOrDamage::Entry(entry) if entry.offset >= end => {
                    self.upcoming = Some(entry);
                    break;
                }
                // Also treat an entry as damage if it starts before the previous one ends, because
                // its offset must be corrupt.
                _ => self.is_in_damage = true,
            }
        }
        if self.is_in_damage {
            self.damaged = self.damaged.saturating_add(1);
            self.first_damage.get_or_insert(end);
        }
        Ok(())
    }

    /// Returns the entry that starts at `offset`, unless it is a filler that a repair wrote.
    pub fn entry_at(&self, offset: i64) -> Option<&LogEntry> {
        self.latest
            .as_ref()
            .filter(|entry| entry.offset == offset && !entry.is_filler)
    }

    /// Returns true if this copy has the same entry.
    pub fn has_entry(&self, other: &LogEntry) -> bool {
        self.entry_at(other.offset)
            .is_some_and(|entry| entry.hash == other.hash)
    }

    /// Returns an entry of this copy whose offsets overlap those of `other`. It may be a filler
    /// that a repair wrote.
    pub fn overlapping_entry(&self, other: &LogEntry) -> Option<&LogEntry> {
        let mut near = self.latest.iter().chain(&self.upcoming);
        near.find(|entry| entry.offset < other.end && other.offset < entry.end)
    }
}

/// Moves all `cursors` to the next offset at which any of them has an entry, and returns it.
pub(super) fn advance_together(
    cursors: &mut [ReplicaLogCursor<'_>],
) -> Result<Option<i64>, ReadError> {
    let next = cursors
        .iter()
        .filter_map(|cursor| Some(cursor.upcoming.as_ref()?.offset))
        .min();
    for cursor in cursors {
        if let Some(entry) = cursor.upcoming.take_if(|entry| Some(entry.offset) == next) {
            cursor.latest = Some(entry);
            cursor.read_ahead()?;
        }
    }
    Ok(next)
}
