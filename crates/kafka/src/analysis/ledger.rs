//! Totals the bytes of all segment files by what recovery does with them. Truncated ranges are
//! scanned for intact batches, which the broker itself never does.

use crate::format::batch::LOG_OVERHEAD;
use crate::format::layout;
use crate::startup::StartupContext;
use crate::startup::batches::{BatchReader, LocatedBatchHeader, record_count};
use crate::startup::load_log::PartitionLog;
use crate::startup::segment::LogSegment;
use crate::survey::next_batch::{IntactBatchFinder, into_read_error};
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::decode::num::{self, long_of};
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, StorePath};
use storescope_model::result::outcome::{Amount, Ledger};

/// Byte totals by recovery result, for the directory and for each partition folder.
#[derive(Default)]
pub(crate) struct RecoveryByteTotals {
    pub ledger: Ledger,
    /// The byte ranges that hold truncated data, as positions in the concatenation of all segment
    /// files.
    pub truncated_ranges: Vec<(i64, i64)>,
    pub by_partition: BTreeMap<StorePath, PartitionByteTotals>,
}

/// Byte totals by recovery result for one partition folder.
#[derive(Clone, Copy, Default)]
pub(crate) struct PartitionByteTotals {
    pub total_bytes: u64,
    /// The size of the segments that recovery validates.
    pub validated_bytes: u64,
    /// The bytes and messages that recovery validates and keeps.
    pub kept: Amount,
    pub unread_bytes: u64,
    pub truncated_intact: Amount,
    pub truncated_garbage_bytes: u64,
    pub truncated_zero_bytes: u64,
    /// The offset after the last intact batch in the truncated data.
    pub readable_end: Option<i64>,
    pub segment_count: u64,
}

/// Computes the byte totals after loading. `has_started` is false if startup failed.
pub(crate) fn compute_recovery_byte_totals(
    broker: &StartupContext<'_>,
    has_started: bool,
) -> Result<RecoveryByteTotals, ReadError> {
    let logs = broker.loaded_logs();
    let mut totals = RecoveryByteTotals::default();
    for (path, file) in broker.store.files() {
        let Some(segment_start) = broker.diagram.segment_start_position(path) else {
            continue;
        };
        let dir = path.parent();
        let log = logs.get(&dir).copied();
        let partition = totals
            .by_partition
            .entry(dir)
            .or_insert(PartitionByteTotals::NONE);
        partition.total_bytes = partition.total_bytes.saturating_add(file.size());
        partition.segment_count = partition.segment_count.saturating_add(1);
        // After a failed startup, the segments of a partition that is not loaded count as unread.
        if !has_started && log.is_none() {
            partition.unread_bytes = partition.unread_bytes.saturating_add(file.size());
            continue;
        }
        if let Some(truncated) = partition.classify_segment(broker, path, &**file, log)? {
            let start = segment_start.saturating_add(long_of(truncated.start));
            let end = segment_start.saturating_add(long_of(truncated.end));
            totals.truncated_ranges.push((start, end));
        }
    }
    let mut directory = PartitionByteTotals::NONE;
    for partition in totals.by_partition.values() {
        directory.merge(partition);
    }
    totals.ledger = directory.to_ledger();
    Ok(totals)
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
        total_bytes: 0,
        validated_bytes: 0,
        kept: Amount::NONE,
        unread_bytes: 0,
        truncated_intact: Amount::NONE,
        truncated_garbage_bytes: 0,
        truncated_zero_bytes: 0,
        readable_end: None,
        segment_count: 0,
    };

    /// Adds the bytes of a segment file to the kept, unread and truncated totals. Returns the range
    /// of its data that is truncated, if any. `log` is the segment's partition, if it is loaded.
    fn classify_segment(
        &mut self,
        broker: &StartupContext<'_>,
        path: &StorePath,
        file: &dyn ReadAt,
        log: Option<&PartitionLog>,
    ) -> Result<Option<Range<u64>>, ReadError> {
        let size = file.size();
        let segment = log.and_then(|log| loaded_segment(log, path));
        let kept_bytes = match segment {
            Some(segment) => segment.size.min(size),
            // Loading has deleted the segment.
            None if log.is_some() && broker.disk.find(path).is_none() => 0,
            None => size,
        };
        if let Some(segment) = segment
            && was_validated(broker, path)
        {
            let messages = match segment.record_count_before(kept_bytes) {
                Some(count) => count,
                None => count_records(file, path, kept_bytes)?,
            };
            let kept = Amount {
                bytes: kept_bytes,
                messages,
            };
            self.validated_bytes = self.validated_bytes.saturating_add(size);
            self.kept = add_amounts(self.kept, kept);
        } else {
            self.unread_bytes = self.unread_bytes.saturating_add(kept_bytes);
        }
        let data_end = self.classify_truncated_bytes(file, path, kept_bytes)?;
        Ok((kept_bytes < data_end).then_some(kept_bytes..data_end))
    }

    fn merge(&mut self, other: &Self) {
        self.total_bytes = self.total_bytes.saturating_add(other.total_bytes);
        self.kept = add_amounts(self.kept, other.kept);
        self.unread_bytes = self.unread_bytes.saturating_add(other.unread_bytes);
        self.truncated_intact = add_amounts(self.truncated_intact, other.truncated_intact);
        self.truncated_garbage_bytes = self
            .truncated_garbage_bytes
            .saturating_add(other.truncated_garbage_bytes);
        self.truncated_zero_bytes = self
            .truncated_zero_bytes
            .saturating_add(other.truncated_zero_bytes);
    }

    /// Returns the number of truncated bytes, without trailing zeros.
    pub fn truncated_bytes(&self) -> u64 {
        self.truncated_intact
            .bytes
            .saturating_add(self.truncated_garbage_bytes)
    }

    /// Returns the truncated data that is not part of an intact batch.
    pub fn truncated_unreadable(&self) -> Amount {
        bytes_with_unknown_message_count(self.truncated_garbage_bytes)
    }

    fn to_ledger(self) -> Ledger {
        let mut ledger = Ledger {
            kept: self.kept,
            cut_readable: self.truncated_intact,
            cut_unreadable: self.truncated_unreadable(),
            blank: Amount::NONE,
            unwritten: Amount::new(self.truncated_zero_bytes, 0),
            unread: bytes_with_unknown_message_count(self.unread_bytes),
            total: Amount::unknown(self.total_bytes),
        };
        ledger.update_total_message_count();
        debug_assert!(ledger.is_balanced(), "{ledger:?}");
        ledger
    }
}

/// Returns the segment of `log` that is stored in the file `path`.
fn loaded_segment<'l>(log: &'l PartitionLog, path: &StorePath) -> Option<&'l LogSegment> {
    let base = layout::offset_from_name(path.name()).ok()?;
    let segment = log.segments.get(&base)?;
    (segment.path() == *path).then_some(segment)
}

/// Returns true if recovery has validated the segment file `path`.
fn was_validated(broker: &StartupContext<'_>, path: &StorePath) -> bool {
    layout::offset_from_name(path.name()).is_ok_and(|base| {
        broker
            .observations
            .was_segment_validated(&path.parent(), base)
    })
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
        let zeros_start = end_of_data(file, from)?;
        let has_padding = size.saturating_sub(zeros_start) >= LOG_OVERHEAD;
        let data_end = if has_padding { zeros_start } else { size };
        self.truncated_zero_bytes = self
            .truncated_zero_bytes
            .saturating_add(num::distance(data_end, size));

        let mut position = from;
        let mut finder = IntactBatchFinder::new(file, path).with_workers(from..data_end);
        while position < data_end {
            let Some(batch) = finder.intact_batch_at(position)? else {
                let next = finder.next_candidate(position.saturating_add(1), data_end)?;
                self.truncated_garbage_bytes = self
                    .truncated_garbage_bytes
                    .saturating_add(num::distance(position, next));
                position = next;
                continue;
            };
            position = self.add_truncated_batches(&mut finder, &batch, path, data_end);
        }
        Ok(data_end)
    }

    /// Counts the intact `batch` and the verified batches that continue it, and returns the
    /// position after them. Their bytes from `data_end` on already count as trailing zeros.
    fn add_truncated_batches(
        &mut self,
        finder: &mut IntactBatchFinder<'_>,
        batch: &LocatedBatchHeader,
        path: &StorePath,
        data_end: u64,
    ) -> u64 {
        // A compressed legacy message states no count, so it counts as one record.
        let mut records = record_count(batch).unwrap_or(1);
        let mut end = batch.end();
        if let Ok(last_offset) = batch.last_offset(path) {
            self.readable_end = self.readable_end.max(Some(last_offset.saturating_add(1)));
        }
        if let Some((offsets, continuation_end)) = finder.skip_continuation(batch) {
            records = records.saturating_add(offsets.end.abs_diff(offsets.start));
            end = continuation_end;
            self.readable_end = self.readable_end.max(Some(offsets.end));
        }
        let bytes = num::distance(batch.position, end.min(data_end));
        self.truncated_intact = add_amounts(self.truncated_intact, Amount::new(bytes, records));
        end
    }
}
