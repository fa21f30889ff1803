//! Counts the index entries that recovery loses. An entry is lost if its file is destroyed, its
//! message is still in the log, and no remaining index file has it.

use crate::decode::num::long_of;
use crate::rocketmq::format::index_file::{ENTRY, entry_at};
use crate::rocketmq::startup::StartupContext;
use crate::rocketmq::startup::key_index::index_service::IndexFile;
use crate::rocketmq::startup::key_index::lazy_rebuild::{RebuiltIndexFile, for_each_index_entry};
use crate::store::find::end_of_data_before;
use crate::store::{ReadAt, ReadError};
use std::collections::HashMap;
use std::ops::RangeInclusive;
use std::rc::Rc;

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
    let slots = broker.index.slots();
    let remaining_files: Vec<RemainingIndexFile> = broker
        .index
        .files
        .iter()
        .enumerate()
        .map(|(index, file)| RemainingIndexFile::new(broker, index, file))
        .collect::<Result<_, _>>()?;
    let mut batch = DeletedIndexEntryBatch::default();
    for file in deleted_files {
        let reader = broker.disk.reader(file.file);
        let entry_count = written_entry_count(reader, slots, file.entries)?;
        for_each_index_entry(reader, slots, entry_count, &mut |entry| {
            // An entry is a loss only if its message is still in the log.
            if broker.log.is_written_at(entry.phy_offset) {
                let seconds = i64::from(entry.time_diff);
                let store_time = file
                    .begin_timestamp
                    .saturating_add(seconds.saturating_mul(SECOND_MS));
                batch.add(entry.key_hash, entry.phy_offset, store_time);
            }
            if batch.entries.len() >= BATCH_SIZE {
                batch.drain_missing_into(&remaining_files, &mut lost)?;
            }
            Ok(())
        })?;
    }
    batch.drain_missing_into(&remaining_files, &mut lost)?;
    Ok(lost)
}

/// Returns the number of entries in an index file: the count that its header claims, limited to the
/// entries that were ever written. A corrupt header can claim twenty million.
fn written_entry_count(file: &dyn ReadAt, slots: i32, claimed: i64) -> Result<i64, ReadError> {
    let first = entry_at(slots, 1).min(file.size());
    let end = end_of_data_before(
        file,
        first,
        entry_at(slots, claimed.max(0).saturating_add(1)).clamp(first, file.size()),
    )?;
    Ok(claimed.min(long_of(end.saturating_sub(first).div_ceil(ENTRY))))
}

/// An index file that exists after recovery.
struct RemainingIndexFile {
    /// The contents at the time when the broker opened the file.
    opened: Rc<dyn ReadAt>,
    slots: i32,
    entries: i64,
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
        let slots = broker.index.slots();
        let entries = written_entry_count(&*opened, slots, header.entries())?;
        let (mut min, mut max) = (i64::MAX, i64::MIN);
        for_each_index_entry(&*opened, slots, entries, &mut |entry| {
            min = min.min(entry.phy_offset);
            max = max.max(entry.phy_offset);
            Ok(())
        })?;
        Ok(Self {
            opened,
            slots,
            entries,
            offsets: min..=max,
            rebuilt: broker.lazily_rebuilt_index_file(at),
        })
    }

    /// Visits the key hash and the log offset of every entry that points into `log_offsets`,
    /// including those that recovery added. It may visit other entries too.
    fn for_each_candidate_entry(
        &self,
        log_offsets: &RangeInclusive<i64>,
        visit: &mut dyn FnMut(i32, i64),
    ) -> Result<(), ReadError> {
        if self.offsets.start() <= log_offsets.end() && log_offsets.start() <= self.offsets.end() {
            for_each_index_entry(&*self.opened, self.slots, self.entries, &mut |entry| {
                visit(entry.key_hash, entry.phy_offset);
                Ok(())
            })?;
        }
        if let Some(rebuilt) = &self.rebuilt {
            rebuilt.for_each_added_entry(log_offsets, &mut |key_hash, log_offset, _| {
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
    /// The entries by key hash and log offset.
    entries: HashMap<(i32, i64), EqualEntries>,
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
            .entry((key_hash, log_offset))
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
        let offsets = || self.entries.keys().map(|(_, offset)| *offset);
        let (Some(min_offset), Some(max_offset)) = (offsets().min(), offsets().max()) else {
            return Ok(());
        };
        for file in remaining_files {
            file.for_each_candidate_entry(
                &(min_offset..=max_offset),
                &mut |key_hash, log_offset| {
                    self.entries.remove(&(key_hash, log_offset));
                },
            )?;
        }
        for (_, EqualEntries { count, store_time }) in self.entries.drain() {
            lost.add(count, store_time);
        }
        Ok(())
    }
}
