//! Reproduces `LogSegment`: a log file with its indexes, and its recovery, truncation and
//! splitting.

pub(crate) mod look_up;
mod resume;

use super::batches::{BatchReader, LocatedBatchHeader};
use super::epochs::LeaderEpochs;
use super::index::{LazyIndex, MappedIndexKind, TxnIndex, log_position_of_entry, relative_offset};
use super::producers::{CompletedTxn, ProducerState};
use super::{BrokerException, StartupContext, StartupResult};
use crate::format::batch::{NO_LEADER_EPOCH, NO_PRODUCER_ID};
use crate::format::layout;
use crate::options::SegmentConfig;
use crate::release::{IndexMmapTiming, OffsetIndexMode};
use crate::rules;
use resume::PrefixHistory;
use std::collections::BTreeMap;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::StorePath;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::overlay::FileNo;
use storescope_model::Location;
use storescope_model::facts;
use storescope_model::replay::trace::Change;

/// The segments of a log, by base offset. Boxing saves memory, because a B-tree node reserves space
/// for eleven values and most partitions have only one segment.
pub(crate) type Segments = BTreeMap<i64, Box<LogSegment>>;

/// An open segment: its log file and its three indexes.
#[derive(Clone, Debug)]
pub(crate) struct LogSegment {
    pub dir: StorePath,
    pub base_offset: i64,
    /// The path of the log file, cached because every batch needs it.
    path: StorePath,
    pub log: FileNo,
    pub size: u64,
    pub offset_index: LazyIndex,
    pub time_index: LazyIndex,
    pub txn_index: TxnIndex,
    config: SegmentConfig,
    /// The largest timestamp and its offset, or `None` until it is first needed.
    max_timestamp: Option<(i64, i64)>,
    bytes_since_last_index_entry: i64,
    /// The number of index entries that the last rebuild wrote. A second rebuild subtracts this
    /// number from the total of rebuilt entries, so that the segment is counted once.
    rebuilt_entries: u64,
    /// The part of the file that the last recovery validated, in releases from 0.11.
    validated_prefix: Option<ValidatedPrefix>,
}

/// The valid batches at the start of a segment.
#[derive(Clone, Copy, Debug)]
struct ValidatedPrefix {
    end: u64,
    /// The number of records, or `None` if counting them would need decompression.
    records: Option<u64>,
}

impl ValidatedPrefix {
    const EMPTY: Self = Self {
        end: 0,
        records: Some(0),
    };
}

/// The number of entries in a segment's offset index and time index.
#[derive(Clone, Copy)]
struct IndexEntryCounts {
    offsets: u64,
    timestamps: u64,
}

/// Totals for consecutive valid batches, which are reported together as one recovery step.
#[derive(Clone, Copy, Default)]
struct ValidBatchTotals {
    start_position: u64,
    batch_count: u64,
    /// The number of records, or `None` if those of a batch cannot be counted.
    record_count: Option<u64>,
    first_offset: Option<i64>,
    last_offset: i64,
}

/// How far the recovery of a segment has got.
#[derive(Clone, Copy, Default)]
struct RecoveryCursor {
    /// The position after the last valid batch.
    valid_bytes: u64,
    last_indexed_position: u64,
    /// The valid batches that no step has reported yet.
    totals: ValidBatchTotals,
}

/// Consecutive valid batches are reported as one recovery step each time they add up to this many
/// bytes.
const STEP_BYTES: u64 = 64 << 20;

impl LogSegment {
    /// Opens a segment, and creates its log file if it is missing. The indexes are mapped on first
    /// access.
    pub fn open(
        broker: &mut StartupContext<'_>,
        dir: &StorePath,
        base_offset: i64,
        config: SegmentConfig,
        suffix: &'static str,
    ) -> Self {
        let path = |extension| layout::segment_file_path(dir, base_offset, extension, suffix);
        let log_path = path(layout::LOG);
        let initial_size = config.preallocated.unwrap_or(0);
        let log = match broker.disk.find(&log_path) {
            Some(file) => file,
            None => broker.disk.create(log_path.clone(), initial_size),
        };
        // A preallocated file that was just created holds no data, whatever its size.
        let is_new = broker.disk.size_before(log).is_none();
        let is_preallocated = config.preallocated.is_some() && suffix == layout::NO_SUFFIX;
        let size = if is_new && is_preallocated {
            0
        } else {
            broker.disk.size(log)
        };
        let max_index_size = config.segment_index_bytes;
        let indexing = broker.policy.offset_index_mode;
        let lazy_index = |extension, kind| {
            LazyIndex::new(path(extension), kind, base_offset, max_index_size, indexing)
        };
        Self {
            offset_index: lazy_index(layout::INDEX, MappedIndexKind::Offset),
            time_index: lazy_index(layout::TIME_INDEX, MappedIndexKind::Time),
            txn_index: TxnIndex::open(
                &broker.disk,
                path(layout::TXN_INDEX),
                base_offset,
                broker.policy.reads_only_first_version_byte,
            ),
            dir: dir.clone(),
            base_offset,
            path: log_path,
            log,
            size,
            config,
            max_timestamp: None,
            bytes_since_last_index_entry: 0,
            rebuilt_entries: 0,
            validated_prefix: None,
        }
    }

    /// Returns the path of the log file.
    pub fn path(&self) -> StorePath {
        self.path.clone()
    }

    /// Returns the number of records before `position`, or `None` unless recovery ended exactly
    /// there. Returns `Some(None)` if the records cannot be counted without decompressing them.
    pub fn record_count_before(&self, position: u64) -> Option<Option<u64>> {
        let prefix = self.validated_prefix?;
        (prefix.end == position).then_some(prefix.records)
    }

    /// Returns the largest timestamp and its offset, reading them from the time index on first use.
    pub fn max_timestamp(&mut self, broker: &mut StartupContext<'_>) -> StartupResult<(i64, i64)> {
        if let Some(known) = self.max_timestamp {
            return Ok(known);
        }
        let last = self.time_index.get(&mut broker.disk)?.last_entry;
        self.max_timestamp = Some(last);
        Ok(last)
    }

    fn ensure_offset_fits_index(&self, offset: i64) -> StartupResult {
        match relative_offset(self.base_offset, offset) {
            Some(_) => Ok(()),
            None => Err(BrokerException::Overflow {
                segment: self.base_offset,
                offset,
            }),
        }
    }

    /// Reproduces `LogSegment.recover`: validates every batch, rebuilds the indexes, and truncates
    /// after the last valid batch. Returns the number of truncated bytes.
    pub fn recover(
        &mut self,
        broker: &mut StartupContext<'_>,
        producers: &mut ProducerState,
        epochs: Option<&mut LeaderEpochs>,
    ) -> StartupResult<u64> {
        let counts_before = self.reset_indexes(broker)?;
        let mut cursor = RecoveryCursor::default();
        match self.validate_and_index_batches(broker, producers, epochs, &mut cursor) {
            Ok(()) => {}
            Err(BrokerException::Corrupt(failure)) if broker.is_rule_enabled(failure.rule) => {
                broker.record_failure(failure);
            }
            // The caller has disabled the check that detects this corruption, so the simulation
            // treats all bytes of the segment as valid.
            Err(BrokerException::Corrupt(_)) => cursor.valid_bytes = self.size,
            Err(exception) => return Err(exception),
        }
        let truncated_bytes = self.size.saturating_sub(cursor.valid_bytes);
        if broker.rule_applies(&rules::SEGMENT_CUT, truncated_bytes > 0) {
            self.truncate_file(broker, cursor.valid_bytes)?;
        }
        self.finish_rebuilt_indexes(broker)?;
        self.record_rebuilt_indexes(broker, counts_before)?;
        Ok(truncated_bytes)
    }

    /// Empties the indexes before a rebuild, and returns how many entries they had.
    fn reset_indexes(
        &mut self,
        broker: &mut StartupContext<'_>,
    ) -> StartupResult<IndexEntryCounts> {
        let offset_index = self.offset_index.get(&mut broker.disk)?;
        let mut counts = IndexEntryCounts {
            offsets: offset_index.entry_count,
            timestamps: 0,
        };
        offset_index.reset(&mut broker.disk)?;
        if broker.policy.has_time_index() {
            let time_index = self.time_index.get(&mut broker.disk)?;
            counts.timestamps = time_index.entry_count;
            time_index.reset(&mut broker.disk)?;
        }
        self.txn_index.reset(&mut broker.disk);
        self.max_timestamp = None;
        Ok(counts)
    }

    /// Writes the final time index entry after a rebuild, and trims both indexes.
    fn finish_rebuilt_indexes(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        let offset_index = self.offset_index.get(&mut broker.disk)?;
        offset_index.trim(&mut broker.disk)?;
        if !broker.policy.has_time_index() {
            return Ok(());
        }
        let (timestamp, offset) = self.max_timestamp(broker)?;
        let time_index = self.time_index.get(&mut broker.disk)?;
        if broker.is_rule_enabled(&rules::TIME_INDEX_LAST) {
            time_index.maybe_append_to_any_slot(&mut broker.disk, timestamp, offset)?;
        }
        time_index.trim(&mut broker.disk)
    }

    /// Validates the batches in order, and rebuilds the indexes, epochs and producer state from
    /// them. `cursor` ends up after the last valid batch, also on an error. The work on a prefix
    /// of the segment is shared with other simulations; see [`resume`].
    fn validate_and_index_batches(
        &mut self,
        broker: &mut StartupContext<'_>,
        producers: &mut ProducerState,
        mut epochs: Option<&mut LeaderEpochs>,
        cursor: &mut RecoveryCursor,
    ) -> StartupResult {
        let read_mode = broker.policy.read_mode;
        self.validated_prefix = (!read_mode.is_legacy()).then_some(ValidatedPrefix::EMPTY);
        let mut history = self.resume_recovery(broker, producers, epochs.as_deref_mut(), cursor)?;
        let path = self.path();
        let file = broker.disk.shared(self.log);
        let mut batches = BatchReader::new(&*file, &path, cursor.valid_bytes, self.size)
            .with_parallel_crc_verification(&*file, cursor.valid_bytes..file.size())
            .with_max_message_size(self.config.largest_message)
            .with_read_mode(read_mode);
        // An error that breaks the loop is reported after the step for the valid batches before it.
        // The errors that return directly are never corruption, and end the loading of this log.
        let result = loop {
            let next = self.next_valid_batch(broker, &mut batches, &path);
            // The prefix is saved before the first batch outside it changes any state.
            if let Some(history) = history.take_if(|history| !history.try_extend(&next)) {
                self.save_prefix(broker, cursor, history)?;
            }
            let (batch, last_offset) = match next {
                Ok(Some(valid_batch)) => valid_batch,
                Ok(None) => break Ok(()),
                Err(exception) => break Err(exception),
            };
            if broker.policy.has_time_index() {
                self.update_max_timestamp(broker, batch.max_timestamp(&path)?, last_offset)?;
            }
            let indexed =
                self.index_batch_if_due(broker, &mut batches, &batch, last_offset, cursor);
            if let Err(exception) = indexed {
                break Err(exception);
            }
            cursor.valid_bytes = batch.end();
            cursor.totals.add_batch(&batch, last_offset);
            // Only v2 batches have a leader epoch and a producer.
            if batch.is_v2() {
                if let Some(epochs) = &mut epochs {
                    restore_leader_epoch(broker, epochs, &batch)?;
                }
                let updated = self.update_producers(broker, producers, &mut batches, &batch);
                if let Err(exception) = updated {
                    break Err(exception);
                }
            }
            self.record_step_if_due(broker, cursor, history.as_mut());
        };
        self.record_valid_batches_step(broker, &cursor.totals, cursor.valid_bytes);
        result
    }

    /// Records a step for the unreported valid batches once they add up to [`STEP_BYTES`].
    #[inline]
    fn record_step_if_due(
        &mut self,
        broker: &mut StartupContext<'_>,
        cursor: &mut RecoveryCursor,
        history: Option<&mut PrefixHistory>,
    ) {
        let end = cursor.valid_bytes;
        if end.saturating_sub(cursor.totals.start_position) < STEP_BYTES {
            return;
        }
        if let Some(history) = history {
            history.add_step(cursor);
        }
        self.record_valid_batches_step(broker, &cursor.totals, end);
        cursor.totals = ValidBatchTotals::starting_at(end);
    }

    /// Raises the segment's largest timestamp to that of a batch that ends at `last_offset`.
    fn update_max_timestamp(
        &mut self,
        broker: &mut StartupContext<'_>,
        timestamp: i64,
        last_offset: i64,
    ) -> StartupResult {
        let (max_timestamp, _) = self.max_timestamp(broker)?;
        if timestamp > max_timestamp {
            self.max_timestamp = Some((timestamp, last_offset));
        }
        Ok(())
    }

    /// Adds a recovered batch to the offset index and the time index, if it begins more than
    /// `index.interval.bytes` after the last indexed one.
    #[inline]
    fn index_batch_if_due(
        &mut self,
        broker: &mut StartupContext<'_>,
        batches: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
        last_offset: i64,
        cursor: &mut RecoveryCursor,
    ) -> StartupResult {
        let unindexed_bytes = batch.position.saturating_sub(cursor.last_indexed_position);
        let is_due = long_of(unindexed_bytes) > self.config.index_interval_bytes;
        if !broker.rule_applies(&rules::INDEX_REBUILT, is_due) {
            return Ok(());
        }
        // Finding a compressed legacy message's first offset needs decompression, so it is done
        // only in releases whose index stores first offsets.
        let offset = match broker.policy.offset_index_mode {
            OffsetIndexMode::First => batches.base_offset(batch)?,
            _ => last_offset,
        };
        let offset_index = self.offset_index.get(&mut broker.disk)?;
        offset_index.append(&mut broker.disk, offset, batch.position)?;
        if broker.policy.has_time_index() {
            self.append_time_entry(broker)?;
        }
        cursor.last_indexed_position = batch.position;
        Ok(())
    }

    /// Returns the next batch with its last offset, or `None` at the end of the segment. It fails
    /// if the batch is torn or corrupt, or if its offset overflows the index.
    fn next_valid_batch(
        &mut self,
        broker: &StartupContext<'_>,
        batches: &mut BatchReader<'_>,
        path: &StorePath,
    ) -> StartupResult<Option<(LocatedBatchHeader, i64)>> {
        let Some(batch) = batches.next()? else {
            batches.ensure_nothing_is_torn()?;
            return Ok(None);
        };
        batches.ensure_valid(&batch)?;
        let last = batch.last_offset(path)?;
        if broker.policy.splits_overflowed_segments() {
            self.ensure_offset_fits_index(last)?;
        }
        Ok(broker
            .is_rule_enabled(&rules::BATCHES_GOOD)
            .then_some((batch, last)))
    }

    fn append_time_entry(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        let (timestamp, offset) = self.max_timestamp(broker)?;
        let index = self.time_index.get(&mut broker.disk)?;
        index.maybe_append(&mut broker.disk, timestamp, offset)
    }

    /// Maps the offset and time indexes, creating any that is missing.
    pub fn map_indexes(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        self.offset_index.get(&mut broker.disk)?;
        if broker.policy.has_time_index() {
            self.time_index.get(&mut broker.disk)?;
        }
        Ok(())
    }

    /// Records the step that reports the segment's offset index as missing.
    pub(super) fn record_missing_offset_index(&self, broker: &mut StartupContext<'_>) {
        let index_path = &self.offset_index.path;
        let facts = facts! { path = index_path, log = &self.path };
        broker.record_step_at(&rules::INDEX_MISSING, Location::missing(index_path), facts);
    }

    /// Replaces a missing time index with an empty file, and records the step.
    pub(super) fn create_empty_time_index(
        &mut self,
        broker: &mut StartupContext<'_>,
    ) -> StartupResult {
        if !broker.is_rule_enabled(&rules::TIME_INDEX_MISSING) {
            return Ok(());
        }
        let time_index = self.time_index.get(&mut broker.disk)?;
        time_index.resize(&mut broker.disk, 0)?;
        let path = &self.time_index.path;
        let location = Location::missing(path);
        broker.record_step_at(&rules::TIME_INDEX_MISSING, location, facts! { path = path });
        Ok(())
    }

    /// Records one step for the batches that were validated since the last step, up to the
    /// position `end`. Also extends the validated prefix to `end`, and reports the progress.
    fn record_valid_batches_step(
        &mut self,
        broker: &mut StartupContext<'_>,
        totals: &ValidBatchTotals,
        end: u64,
    ) {
        if totals.batch_count == 0 {
            return;
        }
        if let Some(prefix) = &mut self.validated_prefix {
            prefix.end = end;
            prefix.records = add_record_counts(prefix.records, totals.record_count);
        }
        let mut changes = Vec::new();
        if let Some(segment_start) = broker.diagram.segment_start_position(&self.path) {
            changes.push(Change::Verified {
                from: segment_start.saturating_add(long_of(totals.start_position)),
                to: segment_start.saturating_add(long_of(end)),
                // If the records cannot be counted, each batch counts as one.
                messages: totals.record_count.unwrap_or(totals.batch_count),
            });
        }
        let bytes = end.saturating_sub(totals.start_position);
        let facts = facts! {
            path = &self.path,
            bytes = bytes,
            batches = totals.batch_count,
            first = totals.first_offset.unwrap_or(self.base_offset),
            last = totals.last_offset,
        };
        let location = Location::before(&self.path, totals.start_position, bytes);
        broker.record_step(&rules::BATCHES_GOOD, Some(location), facts, changes);
        broker.report_bytes_read(bytes);
    }

    /// Adds the rebuilt index entries to the broker's total, and records the steps for the offset
    /// index and for the last time index entry.
    fn record_rebuilt_indexes(
        &mut self,
        broker: &mut StartupContext<'_>,
        counts_before: IndexEntryCounts,
    ) -> StartupResult {
        let has_time_index = broker.policy.has_time_index();
        let offset_entries = self.offset_index.get(&mut broker.disk)?.entry_count;
        let time_entries = if has_time_index {
            self.time_index.get(&mut broker.disk)?.entry_count
        } else {
            0
        };
        self.count_rebuilt_entries(broker, offset_entries.saturating_add(time_entries));

        let path = &self.offset_index.path;
        let facts = facts! {
            path = path,
            entries = offset_entries,
            times = time_entries,
            before = counts_before.offsets,
            times_before = counts_before.timestamps,
        };
        broker.record_step_at(&rules::INDEX_REBUILT, Location::before(path, 0, 0), facts);
        if !has_time_index {
            return Ok(());
        }
        let (timestamp, offset) = self.max_timestamp(broker)?;
        if timestamp >= 0 {
            let path = &self.time_index.path;
            let facts = facts! { path = path, time = timestamp, offset = offset };
            broker.record_step_at(&rules::TIME_INDEX_LAST, Location::before(path, 0, 0), facts);
        }
        Ok(())
    }

    /// Adds `entries` to the broker's total, in place of those of this segment's previous rebuild.
    fn count_rebuilt_entries(&mut self, broker: &mut StartupContext<'_>, entries: u64) {
        let previous = std::mem::replace(&mut self.rebuilt_entries, entries);
        let total = &mut broker.counts.index_entries_rebuilt;
        *total = total.saturating_sub(previous).saturating_add(entries);
    }

    /// Truncates the log file to `to` bytes and records the step.
    fn truncate_file(&mut self, broker: &mut StartupContext<'_>, to: u64) -> StartupResult {
        let path = self.path();
        let from = self.size;
        let data = end_of_data(&*broker.disk.shared(self.log), to)?;
        let zeros = from.saturating_sub(data);
        broker.disk.set_size(self.log, to);
        self.size = to;
        let mut changes = Vec::new();
        if let Some(file) = broker.diagram.file_index(&path) {
            changes.push(Change::Wrote { file, from, to });
        }
        let bytes = from.saturating_sub(to);
        broker.record_step(
            &rules::SEGMENT_CUT,
            Some(Location::before(&path, to, bytes)),
            facts! { path = &path, from = from, to = to, bytes = bytes, zeros = zeros },
            changes,
        );
        Ok(())
    }

    /// Applies a valid batch to the producer state, and indexes an aborted transaction
    /// (`updateProducerState`).
    fn update_producers(
        &mut self,
        broker: &mut StartupContext<'_>,
        producers: &mut ProducerState,
        batches: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
    ) -> StartupResult {
        let producer_id = batch.header.producer_id().unwrap_or(NO_PRODUCER_ID);
        if producer_id > NO_PRODUCER_ID {
            let mut append_info =
                producers.prepare_update(producer_id, broker.policy.producer_quirks);
            let completed_txn = append_info.append(broker, batches, batch, &self.path)?;
            producers.update(broker, append_info);
            if let Some(txn) = completed_txn {
                if broker.rule_applies(&rules::TXN_INDEX_REBUILT, txn.aborts) {
                    self.index_aborted_txn(broker, producers, &txn, batch)?;
                }
                producers.complete_transaction(&txn, &self.path)?;
            }
        }
        producers.end_offset = batch.last_offset(&self.path)?.wrapping_add(1);
        Ok(())
    }

    /// Adds the transaction that the batch `marker` aborts to the transaction index.
    fn index_aborted_txn(
        &mut self,
        broker: &mut StartupContext<'_>,
        producers: &ProducerState,
        txn: &CompletedTxn,
        marker: &LocatedBatchHeader,
    ) -> StartupResult {
        let counts_own_transactions = broker.policy.producer_quirks.counts_own_transactions;
        let entry = txn.to_aborted_txn(producers.last_stable_offset(txn, counts_own_transactions));
        self.txn_index.append(&mut broker.disk, entry)?;
        let facts = facts! {
            path = &self.txn_index.path,
            producer = entry.producer_id,
            first = entry.first_offset,
            last = entry.last_offset,
        };
        let location = Location::before(&self.path, marker.position, marker.size);
        broker.record_step_at(&rules::TXN_INDEX_REBUILT, location, facts);
        Ok(())
    }

    /// Removes everything at or above `offset`, and returns the number of truncated bytes
    /// (`truncateTo`).
    pub fn truncate_to(
        &mut self,
        broker: &mut StartupContext<'_>,
        offset: i64,
    ) -> StartupResult<u64> {
        let first_removed_batch = self.translate_offset(broker, offset)?;
        // Releases up to 1.0 leave the indexes alone if there is no batch to remove.
        if first_removed_batch.is_none() && broker.policy.is_up_to_1_0() {
            return Ok(0);
        }
        let has_time_index = broker.policy.has_time_index();
        self.offset_index
            .truncate_and_grow(&mut broker.disk, offset)?;
        if has_time_index {
            self.time_index
                .truncate_and_grow(&mut broker.disk, offset)?;
        }
        self.txn_index.truncate_to(&mut broker.disk, offset)?;
        let size_before = self.size;
        if let Some(batch) = first_removed_batch {
            self.truncate_file(broker, batch.position)?;
        }
        self.bytes_since_last_index_entry = 0;
        // The largest timestamp may have been in a removed batch. A negative one means none.
        if has_time_index {
            let (max_timestamp, _) = self.max_timestamp(broker)?;
            if max_timestamp >= 0 {
                self.max_timestamp = Some(self.read_largest_timestamp(broker)?);
            }
        }
        Ok(size_before.saturating_sub(self.size))
    }

    fn read_largest_timestamp(
        &mut self,
        broker: &mut StartupContext<'_>,
    ) -> StartupResult<(i64, i64)> {
        let last = self.time_index.get(&mut broker.disk)?.last_entry;
        let index = self.offset_index.get(&mut broker.disk)?.clone();
        let from = log_position_of_entry(index.lookup(&broker.disk, last.1)?);
        let path = self.path();
        let file = broker.disk.shared(self.log);
        let mut batches = BatchReader::with_small_buffer(&*file, &path, from, self.size)
            .with_read_mode(broker.policy.read_mode);
        let mut largest = (-1, -1);
        while let Some(batch) = batches.next()? {
            let timestamp = batch.max_timestamp(&path)?;
            if timestamp > largest.0 {
                largest = (timestamp, batch.last_offset(&path)?);
            }
        }
        Ok(if largest.0 > last.0 { largest } else { last })
    }

    /// Returns true if the segment's last offset does not fit in its indexes (`hasOverflow`).
    pub fn has_overflow(&mut self, broker: &mut StartupContext<'_>) -> StartupResult<bool> {
        let next = self.read_next_offset(broker)?;
        let last = next.wrapping_sub(1);
        Ok(next > self.base_offset && relative_offset(self.base_offset, last).is_none())
    }

    /// Copies batches from `source`, beginning at position `start`, while their offsets fit.
    /// Returns the bytes copied (`appendFromFile`).
    pub fn append_from(
        &mut self,
        broker: &mut StartupContext<'_>,
        source: &LogSegment,
        start: u64,
    ) -> StartupResult<u64> {
        let path = source.path();
        let file = broker.disk.shared(source.log);
        let mut source_position = start;
        loop {
            let mut batches =
                BatchReader::with_small_buffer(&*file, &path, source_position, source.size);
            let chunk = self.next_chunk_to_append(&mut batches)?;
            if chunk.is_empty() {
                return Ok(source_position.saturating_sub(start));
            }
            let chunk_start = self.size;
            let chunk_bytes = total_batch_bytes(&chunk);
            self.size = chunk_start.saturating_add(chunk_bytes);
            broker.disk.set_size(self.log, self.size);
            for batch in &chunk {
                let destination =
                    chunk_start.saturating_add(batch.position.saturating_sub(source_position));
                broker
                    .disk
                    .write(self.log, destination, batches.bytes(batch)?)?;
            }
            self.index_appended_batches(broker, &path, &chunk, chunk_start)?;
            source_position = source_position.saturating_add(chunk_bytes);
        }
    }

    /// Reads the batches for one append: those whose offsets fit in this segment's indexes, up to
    /// 1 MiB unless the first batch is larger.
    fn next_chunk_to_append(
        &self,
        batches: &mut BatchReader<'_>,
    ) -> StartupResult<Vec<LocatedBatchHeader>> {
        const MAX_CHUNK_BYTES: u64 = 1 << 20;
        let mut chunk = Vec::new();
        let mut chunk_bytes = 0u64;
        while let Some(batch) = batches.next()? {
            let last_offset = batch.last_offset(batches.path())?;
            let fits_index = relative_offset(self.base_offset, last_offset).is_some();
            chunk_bytes = chunk_bytes.saturating_add(batch.size);
            let fits_chunk = chunk.is_empty() || chunk_bytes < MAX_CHUNK_BYTES;
            if !fits_index || !fits_chunk {
                break;
            }
            chunk.push(batch);
        }
        Ok(chunk)
    }

    /// Adds the index entries for appended batches. From 3.0, the index interval is checked for
    /// each batch; earlier releases check it once per append.
    fn index_appended_batches(
        &mut self,
        broker: &mut StartupContext<'_>,
        source_path: &StorePath,
        chunk: &[LocatedBatchHeader],
        chunk_start: u64,
    ) -> StartupResult {
        let batches_per_check = if broker.policy.checks_index_interval_per_batch {
            1
        } else {
            chunk.len().max(1)
        };
        let mut position = chunk_start;
        for group in chunk.chunks(batches_per_check) {
            let mut last_offset = self.base_offset;
            for batch in group {
                last_offset = batch.last_offset(source_path)?;
                self.update_max_timestamp(broker, batch.max_timestamp(source_path)?, last_offset)?;
            }
            if self.bytes_since_last_index_entry > self.config.index_interval_bytes {
                let offset_index = self.offset_index.get(&mut broker.disk)?;
                offset_index.append(&mut broker.disk, last_offset, position)?;
                self.append_time_entry(broker)?;
                self.bytes_since_last_index_entry = 0;
            }
            let group_bytes = total_batch_bytes(group);
            position = position.saturating_add(group_bytes);
            self.bytes_since_last_index_entry = self
                .bytes_since_last_index_entry
                .saturating_add(long_of(group_bytes));
        }
        Ok(())
    }

    /// Writes the final time index entry and trims both indexes (`onBecomeInactiveSegment`).
    pub fn become_inactive(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        let (timestamp, offset) = self.max_timestamp(broker)?;
        let index = self.time_index.get(&mut broker.disk)?;
        index.maybe_append_to_any_slot(&mut broker.disk, timestamp, offset)?;
        index.trim(&mut broker.disk)?;
        self.offset_index
            .get(&mut broker.disk)?
            .trim(&mut broker.disk)
    }

    /// Reproduces `flush`, whose only visible effect is that both indexes are mapped.
    pub fn flush(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        self.map_indexes(broker)
    }

    /// Reproduces `close`: writes the final time index entry and trims the mapped indexes. The
    /// broker ignores exceptions here.
    pub fn close(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        if broker.policy.index_mmap_timing != IndexMmapTiming::Lazy {
            self.map_indexes(broker)?;
            self.max_timestamp(broker)?;
        }
        if let Some((timestamp, offset)) = self.max_timestamp {
            let index = self.time_index.get(&mut broker.disk)?;
            let appended = index.maybe_append_to_any_slot(&mut broker.disk, timestamp, offset);
            if let Err(BrokerException::Read(error)) = appended {
                return Err(BrokerException::Read(error));
            }
        }
        for index in [&mut self.offset_index, &mut self.time_index] {
            if let Err(BrokerException::Read(error)) = index.close(&mut broker.disk) {
                return Err(BrokerException::Read(error));
            }
        }
        if self.size < broker.disk.size(self.log) {
            broker.disk.set_size(self.log, self.size);
        }
        Ok(())
    }

    /// Grows the offset and time indexes to their full size, as the active segment needs.
    pub fn resize_indexes(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        let max = self.config.segment_index_bytes;
        let index = self.offset_index.get(&mut broker.disk)?;
        index.resize(&mut broker.disk, max)?;
        if broker.policy.has_time_index() {
            let times = self.time_index.get(&mut broker.disk)?;
            times.resize(&mut broker.disk, max)?;
        }
        Ok(())
    }

    /// Changes the suffix of the log file and of the indexes that exist (`changeFileSuffixes`).
    pub fn change_suffix(&mut self, broker: &mut StartupContext<'_>, to: &'static str) {
        let path =
            |extension| layout::segment_file_path(&self.dir, self.base_offset, extension, to);
        broker.rename_file(self.log, path(layout::LOG));
        self.offset_index
            .rename(&mut broker.disk, path(layout::INDEX));
        self.time_index
            .rename(&mut broker.disk, path(layout::TIME_INDEX));
        self.txn_index
            .rename(&mut broker.disk, path(layout::TXN_INDEX));
        self.path = layout::segment_file_path(&self.dir, self.base_offset, layout::LOG, to);
    }
}

impl ValidBatchTotals {
    fn starting_at(start_position: u64) -> Self {
        Self {
            start_position,
            ..Self::default()
        }
    }

    fn add_batch(&mut self, batch: &LocatedBatchHeader, last_offset: i64) {
        let records = super::batches::record_count(batch);
        self.record_count = if self.batch_count == 0 {
            records
        } else {
            add_record_counts(self.record_count, records)
        };
        self.batch_count = self.batch_count.saturating_add(1);
        self.first_offset.get_or_insert(batch.offset);
        self.last_offset = last_offset;
    }
}

fn total_batch_bytes(batches: &[LocatedBatchHeader]) -> u64 {
    batches
        .iter()
        .map(|batch| batch.size)
        .fold(0, u64::saturating_add)
}

/// Adds two record counts. The sum is unknown if either count is.
fn add_record_counts(left: Option<u64>, right: Option<u64>) -> Option<u64> {
    Some(left?.saturating_add(right?))
}

/// Adds the leader epoch of a v2 batch to `epochs` if it is newer than the latest one.
fn restore_leader_epoch(
    broker: &mut StartupContext<'_>,
    epochs: &mut LeaderEpochs,
    batch: &LocatedBatchHeader,
) -> StartupResult {
    let epoch = batch.header.leader_epoch().unwrap_or(NO_LEADER_EPOCH);
    if epoch >= broker.policy.first_epoch && epochs.latest().is_none_or(|latest| epoch > latest) {
        epochs.assign_and_write(broker, epoch, batch.offset)?;
    }
    Ok(())
}

/// Returns the base offsets of the segments from the one that contains `from` to the last one that
/// begins before `to`.
pub(crate) fn segment_base_offsets_between(segments: &Segments, from: i64, to: i64) -> Vec<i64> {
    let floor = segments.range(..=from).next_back().map(|(base, _)| *base);
    segments
        .range(floor.unwrap_or(i64::MIN)..to)
        .map(|(base, _)| *base)
        .collect()
}
