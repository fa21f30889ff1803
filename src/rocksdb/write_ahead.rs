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
use crate::decode::num::usize_of;
use crate::store::{Store, StorePath};
use std::collections::BTreeMap;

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
pub struct Memtable {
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

/// Replays the logs in `folder`, and returns the unflushed changes by column family id.
pub fn replay(
    store: &Store,
    folder: &StorePath,
    manifest: &Manifest,
    replay: WalRecoveryMode,
) -> DatabaseResult<BTreeMap<u64, Memtable>> {
    let mut recent: BTreeMap<u64, Memtable> = BTreeMap::new();
    let needed = manifest.families.values().map(|family| family.log_number);
    let needed = needed.min().unwrap_or(0);
    // The number of the log in which replay stopped, and the next expected sequence number.
    let mut corrupt_log = None;
    let mut expected = None;
    for (number, path) in manifest::write_ahead_logs(store, folder) {
        if number < needed {
            continue;
        }
        let Some(file) = store.get(&path) else {
            continue;
        };
        let mut log = RecordLog::of(&**file);
        loop {
            let next = log
                .next_record()
                .map_err(|error| error.in_file(path.as_str()))?;
            let is_end = matches!(next, NextRecord::End { .. });
            let batch = match next {
                NextRecord::Record(batch) => Some(batch),
                NextRecord::End { torn: false } => break,
                NextRecord::Damaged | NextRecord::End { torn: true } => None,
            };
            let Some(batch) = batch.as_deref().and_then(WriteBatch::decode) else {
                if replay == WalRecoveryMode::ToTheDamage {
                    corrupt_log = Some(number);
                    break;
                }
                if is_end {
                    break;
                }
                continue;
            };
            // Resume replay if the sequence numbers continue without a gap. That shows that RocksDB
            // already recovered from the earlier corruption and kept writing.
            if corrupt_log.is_some() && expected == Some(batch.sequence) {
                corrupt_log = None;
            }
            if corrupt_log.is_some() {
                break;
            }
            expected = batch.sequence.checked_add(u64::from(batch.count));
            let Some(changes) = batch.decode_operations() else {
                return damaged_file_error(&path, DamageKind::Form);
            };
            for (family, change) in changes {
                let known = manifest.families.get(&family);
                if known.is_some_and(|family| number >= family.log_number) {
                    recent.entry(family).or_default().apply(change);
                }
            }
        }
    }
    let is_ahead = |family: &manifest::ColumnFamilyFiles| {
        !family.tables.is_empty()
            && corrupt_log.is_some_and(|corrupt_log| family.log_number > corrupt_log)
    };
    if manifest.families.len() > 1 && manifest.families.values().any(is_ahead) {
        return damaged_file_error(&folder.join("CURRENT"), DamageKind::Ahead);
    }
    Ok(recent)
}

impl Memtable {
    /// Returns true if an unflushed range deletion covers `key`, which hides any value of the key
    /// in the SST files.
    pub fn has_deleted(&self, key: &[u8]) -> bool {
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

struct WriteBatch<'a> {
    sequence: u64,
    count: u32,
    changes: SliceReader<'a>,
}

impl<'a> WriteBatch<'a> {
    fn decode(record: &'a [u8]) -> Option<Self> {
        let mut changes = SliceReader(record);
        Some(Self {
            sequence: changes.u64()?,
            count: changes.u32()?,
            changes,
        })
    }

    /// Returns the changes with their column family ids, or `None` if one is incomplete or has an
    /// unknown type.
    fn decode_operations(&self) -> Option<Vec<(u64, BatchOperation<'a>)>> {
        let mut rest = self.changes;
        let count = usize_of(u64::from(self.count)).min(rest.0.len());
        let mut changes = Vec::with_capacity(count);
        while let Some(kind) = rest.byte() {
            let family = match kind {
                0x04 | 0x05 | 0x08 | 0x0e => rest.varint()?,
                _ => 0,
            };
            let change = match kind {
                0x01 | 0x05 => BatchOperation::Put(rest.slice()?, rest.slice()?),
                0x00 | 0x04 | 0x07 | 0x08 => BatchOperation::Delete(rest.slice()?),
                0x0e | 0x0f => BatchOperation::DeleteRange(rest.slice()?, rest.slice()?),
                // A `LogData` record is an annotation that changes no key.
                0x03 => {
                    rest.slice()?;
                    continue;
                }
                0x0d => continue,
                _ => return None,
            };
            changes.push((family, change));
        }
        (changes.len() == count).then_some(changes)
    }
}

#[doc(hidden)]
pub use crate::rocksdb::compat::write_ahead::*;
