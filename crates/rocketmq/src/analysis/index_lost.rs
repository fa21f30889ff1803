//! Counts the index entries that recovery loses. An entry is lost if its file is destroyed, its
//! message is still in the log, and no remaining index file has it.
//!
//! A crash usually destroys millions of entries that recovery then rebuilds in the same order.
//! Those are recognised by the digests of their runs, and only the others are looked up one by one.

use super::index_entries::{IndexEntries, RangeChoice};
use crate::format::index_file::IndexEntry;
use crate::startup::StartupContext;
use crate::startup::key_index::index_service::IndexFile;
use crate::startup::key_index::lazy_rebuild::RebuiltIndexFile;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, ReadError};

/// The batch size for looking up entries of deleted index files in the remaining files. It limits
/// memory use, because one file can have twenty million entries.
const BATCH_SIZE: usize = 1 << 20;

const SECOND_MS: i64 = 1000;

/// The number of lost index entries, and the time range of their messages.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LostIndexEntries {
    pub entries: u64,
    /// The store times of the first and the last message, in milliseconds.
    pub store_time_range: Option<(i64, i64)>,
}

impl LostIndexEntries {
    fn add(&mut self, count: u64, store_time: i64) {
        self.entries = self.entries.saturating_add(count);
        let (first, last) = self.store_time_range.unwrap_or((store_time, store_time));
        self.store_time_range = Some((first.min(store_time), last.max(store_time)));
    }
}

/// Counts the entries of deleted index files that recovery does not rebuild.
pub(crate) fn count_lost_entries(
    broker: &StartupContext<'_>,
) -> Result<LostIndexEntries, ReadError> {
    let deleted_files = broker.index.deleted_files();
    let mut lost = LostIndexEntries::default();
    if deleted_files.is_empty() {
        return Ok(lost);
    }
    let remaining_files: Vec<RemainingIndexFile> = broker
        .index
        .files
        .iter()
        .enumerate()
        .map(|(index, file)| RemainingIndexFile::new(broker, index, file))
        .collect::<Result<_, _>>()?;
    let rebuilt = remaining_files.iter().flat_map(|file| &file.rebuilt);
    let mut added = Vec::from_iter(rebuilt.flat_map(RebuiltIndexFile::added_entries));
    added.sort_by_key(|entries| *entries.log_offsets.start());
    let first_added = added
        .first()
        .map_or(i64::MAX, |entries| *entries.log_offsets.start());
    let may_remain = |from: i64, to: i64| {
        let overlaps =
            |file: &RemainingIndexFile| *file.offsets.start() <= to && from <= *file.offsets.end();
        to >= first_added || remaining_files.iter().any(overlaps)
    };
    let (log, log_end) = (&broker.log, broker.log.max_offset());
    let is_contiguous = log.is_contiguous();
    let mut batch = DeletedIndexEntryBatch::default();
    for file in deleted_files {
        let entries = entries_of(broker, broker.disk.shared(file.file), file.entries)?;
        let store_time = |entry: IndexEntry| {
            let elapsed_ms = i64::from(entry.time_diff).saturating_mul(SECOND_MS);
            file.begin_timestamp.saturating_add(elapsed_ms)
        };
        // An entry is a loss only if its message is still in the log.
        let ranges = entries.ranges_to_read(|first, last, count| {
            let (from, to) = (first.phy_offset, last.phy_offset);
            let is_in_log = is_contiguous && log.is_written_at(from) && log.is_written_at(to);
            if to < log.min_offset() || from >= log_end {
                RangeChoice::Skip
            } else if is_in_log && !may_remain(from, to) {
                lost.add(1, store_time(first));
                lost.add(count.saturating_sub(1), store_time(last));
                RangeChoice::Skip
            } else if !is_contiguous || (is_in_log && from >= first_added) {
                RangeChoice::Read
            } else {
                RangeChoice::Split
            }
        })?;
        for range in ranges {
            entries.for_each_unmatched(range, &added, |entry| {
                match entry.phy_offset {
                    at if at >= log_end && is_contiguous || !log.is_written_at(at) => {}
                    at if may_remain(at, at) => batch.add(entry.key_hash, at, store_time(entry)),
                    _ => lost.add(1, store_time(entry)),
                }
                if batch.entries.len() >= BATCH_SIZE {
                    batch.drain_missing_into(&remaining_files, &mut lost)?;
                }
                Ok(())
            })?;
        }
    }
    batch.drain_missing_into(&remaining_files, &mut lost)?;
    Ok(lost)
}

fn entries_of(
    broker: &StartupContext<'_>,
    file: Rc<dyn ReadAt>,
    claimed: i64,
) -> Result<IndexEntries, ReadError> {
    IndexEntries::new(broker.store, file, broker.index.slots(), claimed)
}

/// An index file that exists after recovery.
struct RemainingIndexFile {
    /// The entries at the time when the broker opened the file.
    opened: IndexEntries,
    offsets: RangeInclusive<i64>,
    /// The entries that recovery added.
    rebuilt: Option<RebuiltIndexFile>,
}

impl RemainingIndexFile {
    fn new(broker: &StartupContext<'_>, at: usize, index: &IndexFile) -> Result<Self, ReadError> {
        let (opened, header) = match &index.pending_entries {
            Some(puts) => (puts.opened.clone(), puts.header),
            None => (broker.disk.shared(index.file), index.header),
        };
        let opened = entries_of(broker, opened, header.entries())?;
        let (mut min, mut max) = (i64::MAX, i64::MIN);
        let mut include = |entry: IndexEntry| {
            min = min.min(entry.phy_offset);
            max = max.max(entry.phy_offset);
        };
        let ranges = opened.ranges_to_read(|first, last, _| {
            include(first);
            include(last);
            RangeChoice::Skip
        })?;
        for range in ranges {
            opened.for_each(range, &mut include)?;
        }
        Ok(Self {
            opened,
            offsets: min..=max,
            rebuilt: broker.lazily_rebuilt_index_file(at),
        })
    }

    /// Visits the key hash and the log offset of the entries, including those that recovery added.
    /// It skips the parts whose range of log offsets `is_wanted` rejects.
    fn for_each_candidate_entry(
        &self,
        is_wanted: &dyn Fn(&RangeInclusive<i64>) -> bool,
        visit: &mut dyn FnMut(i32, i64),
    ) -> Result<(), ReadError> {
        if is_wanted(&self.offsets) {
            let ranges = self.opened.ranges_to_read(|first, last, _| {
                if is_wanted(&(first.phy_offset..=last.phy_offset)) {
                    RangeChoice::Split
                } else {
                    RangeChoice::Skip
                }
            })?;
            for range in ranges {
                self.opened
                    .for_each(range, |entry| visit(entry.key_hash, entry.phy_offset))?;
            }
        }
        if let Some(rebuilt) = &self.rebuilt {
            rebuilt.for_each_added_entry(is_wanted, &mut |key_hash, log_offset, _| {
                visit(key_hash, log_offset);
                Ok(())
            })?;
        }
        Ok(())
    }
}

/// A batch of entries from deleted index files, to be looked up in the remaining files.
#[derive(Default)]
struct DeletedIndexEntryBatch {
    /// The entries by log offset and key hash.
    entries: BTreeMap<(i64, i32), EqualEntries>,
}

/// The index entries of one message that have the same key hash.
struct EqualEntries {
    count: u64,
    store_time: i64,
}

impl DeletedIndexEntryBatch {
    fn add(&mut self, key_hash: i32, log_offset: i64, store_time: i64) {
        let equal = self
            .entries
            .entry((log_offset, key_hash))
            .or_insert(EqualEntries {
                count: 0,
                store_time,
            });
        equal.count = equal.count.saturating_add(1);
    }

    /// Adds the entries that no remaining file has to `lost`, and empties the batch.
    fn drain_missing_into(
        &mut self,
        remaining_files: &[RemainingIndexFile],
        lost: &mut LostIndexEntries,
    ) -> Result<(), ReadError> {
        let missing = RefCell::new(std::mem::take(&mut self.entries));
        let is_wanted = |offsets: &RangeInclusive<i64>| {
            let missing = missing.borrow();
            let next = missing.range((*offsets.start(), i32::MIN)..).next();
            next.is_some_and(|((offset, _), _)| offset <= offsets.end())
        };
        for file in remaining_files {
            file.for_each_candidate_entry(&is_wanted, &mut |key_hash, log_offset| {
                missing.borrow_mut().remove(&(log_offset, key_hash));
            })?;
        }
        for EqualEntries { count, store_time } in missing.into_inner().into_values() {
            lost.add(count, store_time);
        }
        Ok(())
    }
}
