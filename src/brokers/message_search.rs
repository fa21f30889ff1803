//! An incremental message search with random access to its results, for a table over a store of any
//! size.
//!
//! The search keeps checkpoints instead of rows. To return a row, it scans again from the nearest
//! checkpoint.

use crate::broker::{BrowseContext, RecoveryOptions};
use crate::contents::filter::{Filter, RowCategory};
use crate::contents::rows::{LogScanProgress, MessageRow, RecoveredLogState, ScanPosition};
use crate::recovery::Location;
use crate::store::{ReadError, Store, StorePath};

/// A checkpoint is kept after this many rows or after [`CHECKPOINT_BYTES`] bytes, whichever comes
/// first.
const CHECKPOINT_ROWS: u64 = 64;
const CHECKPOINT_BYTES: u64 = 1 << 20;

/// A position in the log from which the search can be repeated, with the number of rows and bytes
/// before it.
struct SearchCheckpoint {
    row: u64,
    at: ScanPosition,
    /// The file that contains the row. Files are scanned in the order of their names.
    file: StorePath,
    bytes: u64,
}

/// A resumable search for the messages that match a filter.
pub struct MessageSearch {
    filter: Filter,
    options: RecoveryOptions,
    checkpoints: Vec<SearchCheckpoint>,
    rows: u64,
    read: LogScanProgress,
}

impl MessageSearch {
    /// Creates a search that has not read anything yet.
    pub fn of(filter: Filter, options: &RecoveryOptions) -> Self {
        Self {
            filter,
            options: options.clone(),
            checkpoints: Vec::new(),
            rows: 0,
            read: LogScanProgress {
                next: Some(ScanPosition::default()),
                ..LogScanProgress::default()
            },
        }
    }

    /// Returns the filter that this search applies.
    pub fn filter(&self) -> &Filter {
        &self.filter
    }

    /// Returns the number of rows found so far.
    pub fn rows(&self) -> u64 {
        self.rows
    }

    /// Returns how far the log has been scanned.
    pub fn read(&self) -> LogScanProgress {
        self.read
    }

    /// Continues the search for about `budget` bytes.
    pub fn resume(
        &mut self,
        store: &Store,
        recovered_log: &RecoveredLogState,
        budget: u64,
    ) -> Result<(), ReadError> {
        let Some(from) = self.read.next else {
            return Ok(());
        };
        // Verifying a checksum reads the entire message body, so do it only if the filter selects
        // invalid messages.
        let recovered_log = recovered_log.with_sums(self.filter.only == Some(RowCategory::Wrong));
        let (marks, rows) = (&mut self.checkpoints, &mut self.rows);
        let mut last = marks.last().map_or((0, 0), |mark| (mark.row, mark.bytes));
        let mut before = None;
        self.read = super::model_for(store, &self.options).search_messages(
            BrowseContext::of(store, &self.options, &recovered_log),
            &self.filter,
            from,
            budget,
            &mut |at, bytes, hit| {
                let far = rows.saturating_sub(last.0) >= CHECKPOINT_ROWS
                    || bytes.saturating_sub(last.1) >= CHECKPOINT_BYTES;
                // The records of a batch share one position, so only the first of them can be a
                // checkpoint.
                let begins = before.replace(at) != Some(at);
                if begins && (far || marks.is_empty()) {
                    last = (*rows, bytes);
                    marks.push(SearchCheckpoint {
                        row: *rows,
                        at,
                        file: hit.place.file.clone(),
                        bytes,
                    });
                }
                *rows = rows.saturating_add(1);
                true
            },
        )?;
        Ok(())
    }

    /// Returns the row number of the search result that contains the byte at `place`, or `None` if
    /// the search has not found such a row.
    pub fn row_of(
        &self,
        store: &Store,
        recovered_log: &RecoveredLogState,
        place: &Location,
    ) -> Result<Option<u64>, ReadError> {
        let wanted = (&place.file, place.offset);
        let after = self
            .checkpoints
            .partition_point(|mark| (&mark.file, mark.at.pos) <= wanted);
        let Some(mark) = after.checked_sub(1).and_then(|at| self.checkpoints.get(at)) else {
            return Ok(None);
        };
        let is_wanted = |hit: &MessageRow| match (place.inner, hit.place.inner) {
            (Some(wanted), Some(inner)) => wanted == inner,
            _ => true,
        };
        let (mut row, mut found) = (mark.row, None);
        super::model_for(store, &self.options).search_messages(
            BrowseContext::of(store, &self.options, recovered_log),
            &self.filter,
            mark.at,
            u64::MAX,
            &mut |_, _, hit| {
                let end = hit.place.offset.saturating_add(hit.place.length.max(1));
                let before = (&hit.place.file, end) <= wanted;
                let holds = !before && (&hit.place.file, hit.begins()) <= wanted;
                if holds && is_wanted(hit) && row < self.rows {
                    found = Some(row);
                }
                row = row.saturating_add(1);
                (before || holds) && found.is_none() && row < self.rows
            },
        )?;
        Ok(found)
    }

    /// Returns up to `count` of the rows found so far, starting at row `from`.
    pub fn get(
        &self,
        store: &Store,
        recovered_log: &RecoveredLogState,
        from: u64,
        count: u64,
    ) -> Result<Vec<MessageRow>, ReadError> {
        let to = from.saturating_add(count).min(self.rows);
        let after = self.checkpoints.partition_point(|mark| mark.row <= from);
        let mut found = Vec::new();
        let Some(mark) = after.checked_sub(1).and_then(|at| self.checkpoints.get(at)) else {
            return Ok(found);
        };
        if from >= to {
            return Ok(found);
        }
        let mut row = mark.row;
        super::model_for(store, &self.options).search_messages(
            BrowseContext::of(store, &self.options, recovered_log),
            &self.filter,
            mark.at,
            u64::MAX,
            &mut |_, _, hit| {
                if row >= from {
                    found.push(hit.clone());
                }
                row = row.saturating_add(1);
                row < to
            },
        )?;
        Ok(found)
    }
}

#[doc(hidden)]
pub use crate::brokers::compat::message_search::*;
