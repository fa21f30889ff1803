//! An incremental message search with random access to its results, for a table over a store of any
//! size.
//!
//! The search keeps checkpoints instead of rows. To return a row, it scans again from the nearest
//! checkpoint.

use std::borrow::Cow;
use std::ops::ControlFlow;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::{BrowseContext, RecoveryOptions};
use storescope_model::contents::filter::{Filter, RowCategory};
use storescope_model::contents::rows::{
    LogScanProgress, MessageRow, RecoveredLogState, ScanPosition,
};

/// A checkpoint is kept after this many rows or after [`CHECKPOINT_BYTES`] bytes, whichever comes
/// first.
const CHECKPOINT_ROWS: u64 = 64;
const CHECKPOINT_BYTES: u64 = 1 << 20;

/// The byte budget of a search that only its callback or the end of the log stops.
const UNLIMITED_BUDGET: u64 = u64::MAX;

/// A position in the log from which the search can be repeated, with the number of rows and bytes
/// before it.
struct SearchCheckpoint {
    row: u64,
    position: ScanPosition,
    /// The file that contains the row. Files are scanned in the order of their names.
    file: StorePath,
    scanned_bytes: u64,
}

impl SearchCheckpoint {
    /// Returns true if the search has come far enough from this checkpoint to keep another.
    fn is_next_due(&self, row: u64, scanned_bytes: u64) -> bool {
        row.saturating_sub(self.row) >= CHECKPOINT_ROWS
            || scanned_bytes.saturating_sub(self.scanned_bytes) >= CHECKPOINT_BYTES
    }
}

/// A resumable search for the messages that match a filter.
pub struct MessageSearch {
    filter: Filter,
    options: RecoveryOptions,
    checkpoints: Vec<SearchCheckpoint>,
    row_count: u64,
    progress: LogScanProgress,
}

impl MessageSearch {
    /// Creates a search that has not read anything yet.
    pub fn of(filter: Filter, options: &RecoveryOptions) -> Self {
        Self {
            filter,
            options: options.clone(),
            checkpoints: Vec::new(),
            row_count: 0,
            progress: LogScanProgress {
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
        self.row_count
    }

    /// Returns how far the log has been scanned.
    pub fn read(&self) -> LogScanProgress {
        self.progress
    }

    /// Continues the search for about `budget` bytes. An error leaves the search unchanged, so that
    /// the call can be repeated.
    pub fn resume(
        &mut self,
        store: &Store,
        recovered_log: &RecoveredLogState,
        budget: u64,
    ) -> Result<(), ReadError> {
        let Some(from) = self.progress.next else {
            return Ok(());
        };
        let recovered_log = recovered_log.with_sums(self.needs_checksums());
        let mut row_count = self.row_count;
        let mut new_checkpoints: Vec<SearchCheckpoint> = Vec::new();
        let mut previous_position = None;
        self.progress = crate::input::model_for(store, &self.options).search_messages(
            BrowseContext::of(store, &self.options, &recovered_log),
            &self.filter,
            from,
            budget,
            &mut |position, scanned_bytes, hit| {
                let is_checkpoint_due = new_checkpoints
                    .last()
                    .or(self.checkpoints.last())
                    .is_none_or(|last| last.is_next_due(row_count, scanned_bytes));
                // The records of a batch share one position, so only the first of them can be a
                // checkpoint.
                let starts_batch = previous_position != Some(position);
                previous_position = Some(position);
                if starts_batch && is_checkpoint_due {
                    new_checkpoints.push(SearchCheckpoint {
                        row: row_count,
                        position,
                        file: hit.place.file.clone(),
                        scanned_bytes,
                    });
                }
                row_count = row_count.saturating_add(1);
                // Only the budget or the end of the log stops the search.
                true
            },
        )?;
        self.row_count = row_count;
        self.checkpoints.extend(new_checkpoints);
        Ok(())
    }

    /// Returns true if checksums decide which rows match. Otherwise the search skips them, because
    /// verifying one reads the entire message body.
    fn needs_checksums(&self) -> bool {
        let mut filters = self.filter.with_alternatives().into_iter();
        filters.any(|filter| filter.only == Some(RowCategory::Wrong))
    }

    /// Returns the row number of the search result that contains the byte at `place`, or `None` if
    /// the search has not found such a row.
    pub fn row_of(
        &self,
        store: &Store,
        recovered_log: &RecoveredLogState,
        place: &Location,
    ) -> Result<Option<u64>, ReadError> {
        let target = (&place.file, place.offset);
        let Some(checkpoint) = self.last_checkpoint_where(|checkpoint| {
            (&checkpoint.file, checkpoint.position.pos) <= target
        }) else {
            return Ok(None);
        };
        // Records that share their bytes differ only in the inner position.
        let matches_inner = |hit: &MessageRow| match (place.inner, hit.place.inner) {
            (Some(wanted_inner), Some(inner)) => wanted_inner == inner,
            _ => true,
        };
        let mut matching_row = None;
        self.rescan(
            store,
            recovered_log,
            checkpoint,
            self.row_count,
            |row, hit| {
                // An empty row counts as one byte long, so that it can be found.
                let end = hit.place.offset.saturating_add(hit.place.length.max(1));
                if (&hit.place.file, end) <= target {
                    return ControlFlow::Continue(());
                }
                // Rows are in file order, so no later one can contain the target.
                if target < (&hit.place.file, hit.begins()) {
                    return ControlFlow::Break(());
                }
                if !matches_inner(hit) {
                    return ControlFlow::Continue(());
                }
                matching_row = Some(row);
                ControlFlow::Break(())
            },
        )?;
        Ok(matching_row)
    }

    /// Returns up to `count` of the rows found so far, starting at row `from`.
    pub fn get(
        &self,
        store: &Store,
        recovered_log: &RecoveredLogState,
        from: u64,
        count: u64,
    ) -> Result<Vec<MessageRow>, ReadError> {
        let end = from.saturating_add(count).min(self.row_count);
        if from >= end {
            return Ok(Vec::new());
        }
        let Some(checkpoint) = self.last_checkpoint_where(|checkpoint| checkpoint.row <= from)
        else {
            return Ok(Vec::new());
        };
        let mut messages = Vec::new();
        self.rescan(store, recovered_log, checkpoint, end, |row, hit| {
            if row >= from {
                messages.push(hit.clone());
            }
            ControlFlow::Continue(())
        })?;
        Ok(messages)
    }

    /// Repeats the search from `checkpoint`, which must be before `end_row`. `visit` receives each
    /// row before `end_row` with its number, until it breaks.
    fn rescan(
        &self,
        store: &Store,
        recovered_log: &RecoveredLogState,
        checkpoint: &SearchCheckpoint,
        end_row: u64,
        mut visit: impl FnMut(u64, &MessageRow) -> ControlFlow<()>,
    ) -> Result<(), ReadError> {
        // The row numbers are valid only if the same rows match as in `resume`.
        let mut recovered_log = Cow::Borrowed(recovered_log);
        if self.needs_checksums() && !recovered_log.sums {
            recovered_log.to_mut().sums = true;
        }
        let mut row = checkpoint.row;
        crate::input::model_for(store, &self.options).search_messages(
            BrowseContext::of(store, &self.options, &recovered_log),
            &self.filter,
            checkpoint.position,
            UNLIMITED_BUDGET,
            &mut |_, _, hit| {
                let flow = visit(row, hit);
                row = row.saturating_add(1);
                flow.is_continue() && row < end_row
            },
        )?;
        Ok(())
    }

    /// Returns the last checkpoint that satisfies `is_reached`, which must hold for a prefix of
    /// them.
    fn last_checkpoint_where(
        &self,
        is_reached: impl FnMut(&SearchCheckpoint) -> bool,
    ) -> Option<&SearchCheckpoint> {
        let count = self.checkpoints.partition_point(is_reached);
        self.checkpoints.get(count.checked_sub(1)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::rc::Rc;
    use storescope_bytes::store::partial_file::PartialFile;

    #[test]
    fn resuming_after_a_read_error_counts_no_row_twice() {
        let second_file = StorePath::new("commitlog/00000000000000004096");
        let garbage = Rc::new(vec![0xab_u8; 4096]);
        let mut readable = Store::new("store");
        readable.insert(
            StorePath::new("commitlog/00000000000000000000"),
            garbage.clone(),
        );
        let mut failing = readable.clone();
        readable.insert(second_file.clone(), garbage.clone());
        let unreadable = PartialFile {
            size: 4096,
            pieces: Vec::new(),
            bytes: garbage,
            why: "simulated failure",
        };
        failing.insert(second_file, Rc::new(unreadable));

        let log = RecoveredLogState::default();
        let mut search = MessageSearch::of(Filter::default(), &RecoveryOptions::default());
        assert!(search.resume(&failing, &log, UNLIMITED_BUDGET).is_err());
        search.resume(&readable, &log, UNLIMITED_BUDGET).unwrap();
        assert_eq!(search.rows(), 2, "each file has one row for its garbage");
    }
}
