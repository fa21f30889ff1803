//! Walks several aligned copies of a log side by side in offset order.

use super::summary::Run;

/// The read position in one node's copy of a log, while several copies are read side by side in
/// offset order.
pub(super) struct ReplicaLogCursor<'l> {
    upcoming: &'l [Run],
    /// The last run at or before the current offset. It may be a filler that a repair wrote over
    /// destroyed entries.
    latest: Option<&'l Run>,
}

impl<'l> ReplicaLogCursor<'l> {
    /// Returns a cursor before the first of `runs`.
    pub fn new(runs: &'l [Run]) -> Self {
        Self {
            upcoming: runs,
            latest: None,
        }
    }

    /// Returns the entry that starts at `offset`, unless it is a filler that a repair wrote.
    pub fn entry_at(&self, offset: i64) -> Option<&Run> {
        self.latest
            .filter(|entry| entry.offset == offset && !entry.is_filler)
    }

    /// Returns true if this copy has the same entry.
    pub(crate) fn has_entry(&self, other: &Run) -> bool {
        self.entry_at(other.offset)
            .is_some_and(|entry| entry.hash == other.hash)
    }

    /// Returns an entry of this copy whose offsets overlap those of `other`. It may be a filler
    /// that a repair wrote.
    pub(crate) fn overlapping_entry(&self, other: &Run) -> Option<&Run> {
        let mut near = self.latest.into_iter().chain(self.upcoming.first());
        near.find(|entry| entry.overlaps(other))
    }
}

/// Moves all `cursors` to the next offset at which any of them has an entry, and returns it.
pub(super) fn advance_together(cursors: &mut [ReplicaLogCursor<'_>]) -> Option<i64> {
    let upcoming = cursors.iter().filter_map(|cursor| cursor.upcoming.first());
    let next = upcoming.map(|run| run.offset).min()?;
    for cursor in cursors {
        if let [run, rest @ ..] = cursor.upcoming
            && run.offset == next
        {
            (cursor.latest, cursor.upcoming) = (Some(run), rest);
        }
    }
    Some(next)
}
