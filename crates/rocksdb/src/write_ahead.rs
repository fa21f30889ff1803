//! Replays the write-ahead logs (`*.log`). Each record is an atomic write batch:
//!
//! | offset | size | field |
//! |---|---|---|
//! | 0 | 8 | sequence number of the first change |
//! | 8 | 4 | number of changes |
//! | 12 | … | changes: type, column family (for some types), key, value |
//!
//! Source: `DBImpl::RecoverLogFiles`, `WriteBatchInternal::Iterate`.

use super::manifest::{self, Manifest};
use super::record_log::{NextRecord, RecordLog};
use super::varint::SliceReader;
use super::{DamageKind, DatabaseResult, damaged_file_error};
use std::collections::BTreeMap;
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::store::{ReadAt, Store, StorePath};

/// How RocksDB handles a corrupt write-ahead log (`wal_recovery_mode`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WalRecoveryMode {
    /// Replay stops at the corruption, which gives a consistent point in time.
    ToTheDamage,
    /// Replay skips the corruption and applies every readable batch.
    PastDamage,
}

/// The unflushed changes of a column family, which are newer than all of its tables.
#[derive(Default)]
pub(crate) struct Memtable {
    /// The latest value of each key, or `None` for a deletion.
    pub keys: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    /// The half-open key ranges that are deleted from the tables.
    pub deleted: Vec<(Vec<u8>, Vec<u8>)>,
}

enum BatchOperation<'a> {
    Put(&'a [u8], &'a [u8]),
    Delete(&'a [u8]),
    DeleteRange(&'a [u8], &'a [u8]),
}

/// Replays the logs in `folder`. Returns the unflushed changes by column family id, and the first
/// log in which it has skipped any change.
pub(crate) fn replay_and_find_gap(
    store: &Store,
    folder: &StorePath,
    manifest: &Manifest,
    mode: WalRecoveryMode,
) -> DatabaseResult<(BTreeMap<u64, Memtable>, Option<StorePath>)> {
    let log_numbers = manifest.families.values().map(|family| family.log_number);
    let oldest_unflushed_log = log_numbers.min().unwrap_or(0);
    let mut state = ReplayState {
        manifest,
        mode,
        memtables: BTreeMap::new(),
        corrupt_log: None,
        next_sequence: None,
        skipped_log: None,
    };
    for (log_number, path) in manifest::write_ahead_logs(store, folder) {
        if log_number >= oldest_unflushed_log
            && let Some(file) = store.get(&path)
        {
            state.replay_log(&**file, &path, log_number)?;
        }
    }
    if let Some(corrupt_log) = state.corrupt_log
        && has_inconsistent_families(manifest, corrupt_log)
    {
        return damaged_file_error(&folder.join("CURRENT"), DamageKind::Ahead);
    }
    Ok((state.memtables, state.skipped_log))
}

/// Returns true if one of several column families was flushed past `corrupt_log`, in which the
/// replay stopped. The families then do not show one point in time.
fn has_inconsistent_families(manifest: &Manifest, corrupt_log: u64) -> bool {
    let mut families = manifest.families.values();
    families.len() > 1
        && families.any(|family| !family.tables.is_empty() && family.log_number > corrupt_log)
}

/// The progress of replaying a database's write-ahead logs.
struct ReplayState<'m> {
    manifest: &'m Manifest,
    mode: WalRecoveryMode,
    memtables: BTreeMap<u64, Memtable>,
    /// The number of the log in which replay stopped at corruption.
    corrupt_log: Option<u64>,
    /// The sequence number that follows the last replayed batch.
    next_sequence: Option<u64>,
    skipped_log: Option<StorePath>,
}

impl ReplayState<'_> {
    /// Replays the batches of one log. The recovery mode decides whether damage stops the replay.
    fn replay_log(
        &mut self,
        file: &dyn ReadAt,
        path: &StorePath,
        log_number: u64,
    ) -> DatabaseResult<()> {
        let skips_damage = self.mode == WalRecoveryMode::PastDamage;
        let mut log = RecordLog::of(file);
        loop {
            let next = log
                .next_record()
                .map_err(|error| error.in_file(path.as_str()))?;
            let batch = match &next {
                NextRecord::Record(record) => WriteBatch::decode(record),
                NextRecord::Damaged => None,
                // A torn last record counts as damage, unless damage is skipped.
                NextRecord::End { torn: true } if !skips_damage => None,
                NextRecord::End { .. } => return Ok(()),
            };
            let Some(batch) = batch else {
                if skips_damage {
                    self.skipped_log.get_or_insert_with(|| path.clone());
                    continue;
                }
                self.corrupt_log = Some(log_number);
                return Ok(());
            };
            // After corruption, replay resumes only if the sequence numbers continue without a gap,
            // which shows that RocksDB already recovered from it and kept writing.
            if self.corrupt_log.is_some() && self.next_sequence != Some(batch.sequence) {
                return Ok(());
            }
            // Zeros look like preallocated space, unless a change follows them.
            if skips_damage && log.has_skipped_zeros() {
                self.skipped_log.get_or_insert_with(|| path.clone());
            }
            self.corrupt_log = None;
            self.next_sequence = batch.sequence.checked_add(u64::from(batch.count));
            let Some(operations) = batch.decode_operations() else {
                return damaged_file_error(path, DamageKind::Form);
            };
            self.apply_unflushed(operations, log_number);
        }
    }

    /// Applies each operation whose column family exists and has not flushed this log.
    fn apply_unflushed(&mut self, operations: Vec<(u64, BatchOperation<'_>)>, log_number: u64) {
        for (family_id, operation) in operations {
            let family = self.manifest.families.get(&family_id);
            if family.is_some_and(|family| log_number >= family.log_number) {
                let memtable = self.memtables.entry(family_id).or_default();
                memtable.apply(operation);
            }
        }
    }
}

impl Memtable {
    /// Returns true if an unflushed range deletion covers `key`, which hides any value of the key
    /// in the SST files.
    pub(crate) fn has_deleted(&self, key: &[u8]) -> bool {
        let over = |(from, to): &(Vec<u8>, Vec<u8>)| **from <= *key && *key < **to;
        self.deleted.iter().any(over)
    }

    fn apply(&mut self, change: BatchOperation<'_>) {
        match change {
            BatchOperation::Put(key, value) => {
                self.keys.insert(key.to_vec(), Some(value.to_vec()));
            }
            BatchOperation::Delete(key) => {
                self.keys.insert(key.to_vec(), None);
            }
            BatchOperation::DeleteRange(from, to) if from < to => {
                self.keys
                    .retain(|key, _| key.as_slice() < from || key.as_slice() >= to);
                self.deleted.push((from.to_vec(), to.to_vec()));
            }
            BatchOperation::DeleteRange(..) => {}
        }
    }
}

/// The types of a batch's changes (`ValueType`). Those with `FAMILY` name their column family.
mod kind {
    pub(crate) const DELETION: u8 = 0x00;
    pub const VALUE: u8 = 0x01;
    pub(crate) const LOG_DATA: u8 = 0x03;
    pub(crate) const FAMILY_DELETION: u8 = 0x04;
    pub(crate) const FAMILY_VALUE: u8 = 0x05;
    pub(crate) const SINGLE_DELETION: u8 = 0x07;
    pub(crate) const FAMILY_SINGLE_DELETION: u8 = 0x08;
    pub(crate) const NOOP: u8 = 0x0d;
    pub(crate) const FAMILY_RANGE_DELETION: u8 = 0x0e;
    pub(crate) const RANGE_DELETION: u8 = 0x0f;
}

struct WriteBatch<'a> {
    sequence: u64,
    count: u32,
    encoded_operations: SliceReader<'a>,
}

impl<'a> WriteBatch<'a> {
    fn decode(record: &'a [u8]) -> Option<Self> {
        let mut reader = SliceReader(record);
        Some(Self {
            sequence: reader.u64()?,
            count: reader.u32()?,
            encoded_operations: reader,
        })
    }

    /// Returns the operations with their column family ids. Returns `None` if one is incomplete or
    /// has an unknown type, or if their number is wrong.
    fn decode_operations(&self) -> Option<Vec<(u64, BatchOperation<'a>)>> {
        let mut rest = self.encoded_operations;
        let count = usize_of(u64::from(self.count));
        // Each operation takes at least a byte, so a corrupt count cannot exhaust memory.
        let mut operations = Vec::with_capacity(count.min(rest.remaining()));
        while let Some(value_type) = rest.byte() {
            let family = match value_type {
                kind::FAMILY_VALUE
                | kind::FAMILY_DELETION
                | kind::FAMILY_SINGLE_DELETION
                | kind::FAMILY_RANGE_DELETION => rest.varint()?,
                _ => manifest::DEFAULT_FAMILY_ID,
            };
            let operation = match value_type {
                kind::VALUE | kind::FAMILY_VALUE => {
                    BatchOperation::Put(rest.slice()?, rest.slice()?)
                }
                kind::DELETION
                | kind::FAMILY_DELETION
                | kind::SINGLE_DELETION
                | kind::FAMILY_SINGLE_DELETION => BatchOperation::Delete(rest.slice()?),
                kind::RANGE_DELETION | kind::FAMILY_RANGE_DELETION => {
                    BatchOperation::DeleteRange(rest.slice()?, rest.slice()?)
                }
                // A `LogData` record is an annotation that changes no key.
                kind::LOG_DATA => {
                    rest.slice()?;
                    continue;
                }
                kind::NOOP => continue,
                _ => return None,
            };
            operations.push((family, operation));
        }
        (operations.len() == count).then_some(operations)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_batch_without_operations_is_valid_only_with_a_count_of_zero() {
        let batch = |count| WriteBatch {
            sequence: 1,
            count,
            encoded_operations: SliceReader(&[]),
        };
        assert!(batch(0).decode_operations().is_some());
        assert!(batch(1).decode_operations().is_none());
    }
}
