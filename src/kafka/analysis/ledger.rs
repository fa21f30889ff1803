//! Totals the bytes of all segment files by what recovery does with them. Truncated ranges are
//! scanned for intact batches, which the broker itself never does.

use crate::decode::num::{self, long_of};
use crate::kafka::contents::next_batch::{IntactBatchFinder, into_read_error};
use crate::kafka::format::batch::LOG_OVERHEAD;
use crate::kafka::format::layout;
use crate::kafka::startup::StartupContext;
use crate::kafka::startup::batches::{BatchReader, record_count};
use crate::kafka::startup::load_log::PartitionLog;
use crate::recovery::result::outcome::{Amount, Ledger};
use crate::store::find::end_of_data;
use crate::store::{ReadAt, ReadError, StorePath};
use std::collections::BTreeMap;

/// Byte totals by recovery result, for the directory and for each partition folder.
#[derive(Default)]
pub(crate) struct RecoveryByteTotals {
    pub ledger: Ledger,
    /// The byte ranges that hold truncated data, as positions in the concatenation of all segment
    /// files.
    pub dirty: Vec<(i64, i64)>,
    pub of_folder: BTreeMap<StorePath, PartitionByteTotals>,
}

/// Byte totals by recovery result for one partition folder.
#[derive(Clone, Copy, Default)]
pub(crate) struct PartitionByteTotals {
    pub total: u64,
    /// The size of the segments that recovery validates.
    pub walked: u64,
    /// The bytes and messages that recovery validates and keeps.
    pub kept: Amount,
    pub unread: u64,
    pub readable: Amount,
    pub unreadable: u64,
    pub unwritten: u64,
    /// The offset after the last intact batch in the truncated data.
    pub readable_end: Option<i64>,
    pub segments: u64,
}

/// Computes the byte totals after loading. `started` is false if startup failed.
pub(crate) fn compute_recovery_byte_totals(
    broker: &StartupContext<'_>,
    started: bool,
) -> Result<RecoveryByteTotals, ReadError> {
    let loaded = broker.loaded_logs();
    let mut sums = RecoveryByteTotals::default();
    for (path, file) in broker.store.files() {
        let Some(axis) = broker.map.segment_start_position(path) else {
            continue;
        };
        let dir = path.parent();
        let log = loaded.get(&dir).copied();
        let part = sums
            .of_folder
            .entry(dir)
            .or_insert(PartitionByteTotals::NONE);
        if let Some((from, to)) = part.add_segment(broker, path, &**file, log, started)? {
            let offset = |at: u64| axis.saturating_add(long_of(at));
            sums.dirty.push((offset(from), offset(to)));
        }
    }
    let mut all = PartitionByteTotals::NONE;
    for part in sums.of_folder.values() {
        all.merge(part);
    }
    sums.ledger = all.to_ledger();
    Ok(sums)
}

/// Adds two pairs of byte and message counts. The total message count is unknown if either input's
/// count is unknown.
fn add_amounts(one: Amount, two: Amount) -> Amount {
    Amount {
        bytes: one.bytes.saturating_add(two.bytes),
        messages: one
            .messages
            .zip(two.messages)
            .map(|(one, two)| one.saturating_add(two)),
    }
}

/// Returns an `Amount` of `bytes` with an unknown message count, or with zero messages if `bytes`
/// is 0.
fn bytes_with_unknown_message_count(bytes: u64) -> Amount {
    Amount {
        bytes,
        messages: (bytes == 0).then_some(0),
    }
}

impl PartitionByteTotals {
    const NONE: Self = Self {
        total: 0,
        walked: 0,
        kept: Amount::NONE,
        unread: 0,
        readable: Amount::NONE,
        unreadable: 0,
        unwritten: 0,
        readable_end: None,
        segments: 0,
    };

    /// Adds a segment file to the totals, and returns the range of its data that is truncated, if
    /// any.
    fn add_segment(
        &mut self,
        broker: &StartupContext<'_>,
        path: &StorePath,
        file: &dyn ReadAt,
        log: Option<&PartitionLog>,
        started: bool,
    ) -> Result<Option<(u64, u64)>, ReadError> {
        let size = file.size();
        self.total = self.total.saturating_add(size);
        self.segments = self.segments.saturating_add(1);
        let base = layout::offset_from_name(path.name()).ok();
        let segment = log
            .zip(base)
            .and_then(|(log, base)| log.segments.get(&base))
            .filter(|segment| segment.path() == *path);
        let left = match segment {
            Some(segment) => segment.size.min(size),
            None if log.is_some() && broker.disk.find(path).is_none() => 0,
            None => size,
        };
        if !started && log.is_none() {
            self.unread = self.unread.saturating_add(size);
            return Ok(None);
        }
        let was_validated = base.is_some_and(|base| {
            broker
                .observations
                .was_segment_validated(&path.parent(), base)
        });
        if was_validated && let Some(segment) = segment {
            let messages = match segment.record_count_before(left) {
                Some(known) => known,
                None => count_records(file, path, left)?,
            };
            self.walked = self.walked.saturating_add(size);
            self.kept = add_amounts(
                self.kept,
                Amount {
                    bytes: left,
                    messages,
                },
            );
        } else {
            self.unread = self.unread.saturating_add(left);
        }
        let end = self.classify_truncated_bytes(file, path, left)?;
        Ok((left < end).then_some((left, end)))
    }

    fn merge(&mut self, other: &Self) {
        self.total = self.total.saturating_add(other.total);
        self.kept = add_amounts(self.kept, other.kept);
        self.unread = self.unread.saturating_add(other.unread);
        self.readable = add_amounts(self.readable, other.readable);
        self.unreadable = self.unreadable.saturating_add(other.unreadable);
        self.unwritten = self.unwritten.saturating_add(other.unwritten);
    }

    /// Returns the number of truncated bytes, without trailing zeros.
    pub fn truncated_bytes(&self) -> u64 {
        self.readable.bytes.saturating_add(self.unreadable)
    }

    /// Returns the truncated data that is not part of an intact batch.
    pub fn truncated_unreadable(&self) -> Amount {
        bytes_with_unknown_message_count(self.unreadable)
    }

    fn to_ledger(self) -> Ledger {
        let mut ledger = Ledger {
            kept: self.kept,
            cut_readable: self.readable,
            cut_unreadable: self.truncated_unreadable(),
            blank: Amount::NONE,
            unwritten: Amount::new(self.unwritten, 0),
            unread: bytes_with_unknown_message_count(self.unread),
            total: Amount::unknown(self.total),
        };
        ledger.update_total_message_count();
        debug_assert!(ledger.is_balanced(), "{ledger:?}");
        ledger
    }
}

/// Counts the records in the batches before position `to`. Returns `None` if that would need
/// decompression.
fn count_records(file: &dyn ReadAt, path: &StorePath, to: u64) -> Result<Option<u64>, ReadError> {
    let mut batches =
        BatchReader::new(file, path, 0, to).with_parallel_crc_verification(file, 0..to);
    let mut records = Some(0u64);
    loop {
        match batches.next() {
            Ok(Some(batch)) => {
                records = records
                    .zip(record_count(&batch))
                    .map(|(sum, more)| sum.saturating_add(more));
            }
            Ok(None) => return Ok(records),
            Err(thrown) => match into_read_error(thrown) {
                Some(error) => return Err(error),
                None => return Ok(records),
            },
        }
    }
}

impl PartitionByteTotals {
    /// Classifies the bytes after a truncation point as intact batches, garbage or trailing zeros.
    /// Returns where the trailing zeros begin.
    fn classify_truncated_bytes(
        &mut self,
        file: &dyn ReadAt,
        path: &StorePath,
        from: u64,
    ) -> Result<u64, ReadError> {
        let size = file.size();
        // Treat fewer than 12 trailing zeros (a batch's prefix) as data, not padding, because a
        // record without headers ends in a zero byte.
        let end = match end_of_data(file, from)? {
            end if size.saturating_sub(end) < LOG_OVERHEAD => size,
            end => end,
        };
        self.unwritten = self.unwritten.saturating_add(num::distance(end, size));
        let mut at = from;
        let mut search = IntactBatchFinder::new(file, path).with_workers(from..end);
        while at < end {
            match search.intact_batch_at(at)? {
                Some(batch) => {
                    let read = batch.size.min(num::distance(at, end));
                    let records = record_count(&batch).unwrap_or(1);
                    self.readable = add_amounts(self.readable, Amount::new(read, records));
                    let last = batch.last_offset(path).ok();
                    let next_offset = last.map(|last| last.saturating_add(1));
                    self.readable_end = self.readable_end.max(next_offset);
                    at = batch.end();
                }
                None => {
                    let next = search.next_candidate(at.saturating_add(1), end)?;
                    self.unreadable = self.unreadable.saturating_add(num::distance(at, next));
                    at = next;
                }
            }
        }
        Ok(end)
    }
}
