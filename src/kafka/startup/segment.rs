//! Reproduces `LogSegment`: a log file with its indexes, and its recovery, truncation and
//! splitting.

pub(crate) mod look_up;

use super::batches::{BatchReader, LocatedBatchHeader, position_after};
use super::epochs::LeaderEpochs;
use super::index::{LazyIndex, MappedIndexKind, TxnIndex, log_position_of_entry, relative_offset};
use super::producers::ProducerState;
use super::{BrokerException, StartupContext, StartupResult};
use crate::decode::num::long_of;
use crate::facts;
use crate::kafka::format::layout;
use crate::kafka::options::SegmentConfig;
use crate::kafka::release::{IndexMmapTiming, OffsetIndexMode};
use crate::kafka::rules;
use crate::recovery::Location;
use crate::recovery::replay::trace::Change;
use crate::store::StorePath;
use crate::store::find::end_of_data;
use crate::store::overlay::FileNo;
use std::collections::BTreeMap;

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
    rebuilt: u64,
    /// The position that the last recovery reached, and the number of records before it.
    counted: Option<(u64, Option<u64>)>,
}

/// The result of recovering a segment.
pub(crate) struct SegmentRecoveryResult {
    /// The number of bytes truncated after the last valid batch.
    pub truncated: u64,
}

/// Totals for consecutive valid batches, which are reported together as one recovery step.
#[derive(Default)]
struct ValidBatchTotals {
    from: u64,
    batches: u64,
    records: Option<u64>,
    first: Option<i64>,
    last: i64,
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
        let log = match broker.disk.find(&log_path) {
            Some(file) => file,
            None => broker
                .disk
                .create(log_path.clone(), config.preallocated.unwrap_or(0)),
        };
        // A preallocated file that was just created holds no data, whatever its size.
        let size = match broker.disk.size_before(log) {
            None if config.preallocated.is_some() && suffix.is_empty() => 0,
            _ => broker.disk.size(log),
        };
        let max = config.segment_index_bytes;
        let entries = broker.policy.entries;
        Self {
            offset_index: LazyIndex::new(
                path(layout::INDEX),
                MappedIndexKind::Offset,
                base_offset,
                max,
                entries,
            ),
            time_index: LazyIndex::new(
                path(layout::TIME_INDEX),
                MappedIndexKind::Time,
                base_offset,
                max,
                entries,
            ),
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
            rebuilt: 0,
            counted: None,
        }
    }

    /// Returns the path of the log file.
    pub fn path(&self) -> StorePath {
        self.path.clone()
    }

    /// Returns the number of records before `position`, or `None` unless recovery ended exactly
    /// there. Returns `Some(None)` if the records cannot be counted without decompressing them.
    pub fn record_count_before(&self, position: u64) -> Option<Option<u64>> {
        let counted = self.counted.filter(|(to, _)| *to == position);
        counted.map(|(_, records)| records)
    }

    /// Returns the largest timestamp and its offset, reading them from the time index on first use.
    pub fn max_timestamp(&mut self, broker: &mut StartupContext<'_>) -> StartupResult<(i64, i64)> {
        if let Some(known) = self.max_timestamp {
            return Ok(known);
        }
        let last = self.time_index.get(&mut broker.disk)?.last;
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
    /// after the last valid batch.
    pub fn recover(
        &mut self,
        broker: &mut StartupContext<'_>,
        producers: &mut ProducerState,
        mut epochs: Option<&mut LeaderEpochs>,
    ) -> StartupResult<SegmentRecoveryResult> {
        let has_times = broker.policy.has_time_index();
        let mut entries = (self.offset_index.get(&mut broker.disk)?.entries, 0);
        self.offset_index
            .get(&mut broker.disk)?
            .reset(&mut broker.disk)?;
        if has_times {
            entries.1 = self.time_index.get(&mut broker.disk)?.entries;
            self.time_index
                .get(&mut broker.disk)?
                .reset(&mut broker.disk)?;
        }
        self.txn_index.reset(&mut broker.disk);
        self.max_timestamp = None;
        let mut valid = 0;
        let stopped = self.validate_and_index_batches(broker, producers, &mut epochs, &mut valid);
        match stopped {
            Ok(()) => {}
            Err(BrokerException::Corrupt(found)) if broker.is_rule_enabled(found.rule) => {
                broker.record_failure(found)
            }
            // The caller has disabled the check that detects this corruption, so the simulation
            // treats all bytes of the segment as valid.
            Err(BrokerException::Corrupt(_)) => valid = self.size,
            Err(other) => return Err(other),
        }
        let truncated = self.size.saturating_sub(valid);
        if truncated > 0 && broker.is_rule_enabled(&rules::SEGMENT_CUT) {
            self.truncate_file(broker, valid)?;
        }
        self.offset_index
            .get(&mut broker.disk)?
            .trim(&mut broker.disk)?;
        if broker.policy.has_time_index() {
            let (timestamp, offset) = self.max_timestamp(broker)?;
            let index = self.time_index.get(&mut broker.disk)?;
            if broker.is_rule_enabled(&rules::TIME_INDEX_LAST) {
                index.maybe_append(&mut broker.disk, timestamp, offset, true)?;
            }
            index.trim(&mut broker.disk)?;
        }
        self.record_rebuilt_indexes(broker, entries)?;
        Ok(SegmentRecoveryResult { truncated })
    }

    /// Validates the batches in order, and rebuilds the indexes, epochs and producer state from
    /// them. `valid` ends up at the position after the last valid batch, also if there is an error.
    fn validate_and_index_batches(
        &mut self,
        broker: &mut StartupContext<'_>,
        producers: &mut ProducerState,
        epochs: &mut Option<&mut LeaderEpochs>,
        valid: &mut u64,
    ) -> StartupResult {
        let path = self.path();
        let file = broker.disk.shared(self.log);
        let mut batches = BatchReader::new(&*file, &path, 0, self.size)
            .with_parallel_crc_verification(&*file, 0..file.size())
            .with_max_message_size(self.config.largest_message)
            .with_read_mode(broker.policy.read_mode);
        let mut last_index_entry = 0u64;
        let mut run = ValidBatchTotals::default();
        self.counted = (!batches.is_legacy()).then_some((0, Some(0)));
        let interval = self.config.index_interval_bytes;
        let ended = loop {
            let (batch, last) = match self.next_valid_batch(broker, &mut batches, &path) {
                Ok(Some(valid_batch)) => valid_batch,
                Ok(None) => break Ok(()),
                Err(thrown) => break Err(thrown),
            };
            let has_times = broker.policy.has_time_index();
            if has_times {
                let timestamp = batch.max_timestamp(&path)?;
                if timestamp > self.max_timestamp(broker)?.0 {
                    self.max_timestamp = Some((timestamp, last));
                }
            }
            if long_of(valid.saturating_sub(last_index_entry)) > interval
                && broker.is_rule_enabled(&rules::INDEX_REBUILT)
            {
                // Finding a compressed legacy message's first offset needs decompression, so it is
                // done only in releases whose index stores first offsets.
                let is_by_first = broker.policy.entries == OffsetIndexMode::First;
                let indexed = match is_by_first.then(|| batches.base_offset(&batch)) {
                    None => last,
                    Some(Ok(first)) => first,
                    Some(Err(thrown)) => break Err(thrown),
                };
                let index = self.offset_index.get(&mut broker.disk)?;
                if let Err(thrown) = index.append(&mut broker.disk, indexed, *valid) {
                    break Err(thrown);
                }
                if has_times && let Err(thrown) = self.append_time_entry(broker) {
                    break Err(thrown);
                }
                last_index_entry = *valid;
            }
            *valid = position_after(&batch);
            run.add_batch(&batch, last);
            if batch.is_v2() {
                let epoch = batch.header.leader_epoch().unwrap_or(-1);
                if let Some(epochs) = epochs
                    && epoch >= broker.policy.first_epoch
                    && epochs.latest().is_none_or(|latest| epoch > latest)
                {
                    epochs.assign_and_write(broker, epoch, batch.offset)?;
                }
                if let Err(thrown) = self.update_producers(broker, producers, &mut batches, &batch)
                {
                    break Err(thrown);
                }
            }
            if valid.saturating_sub(run.from) >= STEP_BYTES {
                self.record_valid_batches_step(broker, &mut run, *valid);
            }
        };
        self.record_valid_batches_step(broker, &mut run, *valid);
        ended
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
        index.maybe_append(&mut broker.disk, timestamp, offset, false)
    }

    /// Maps the offset and time indexes, creating any that is missing.
    pub fn map_indexes(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        self.offset_index.get(&mut broker.disk)?;
        if broker.policy.has_time_index() {
            self.time_index.get(&mut broker.disk)?;
        }
        Ok(())
    }

    /// Records one step for the batches that were validated since the last step, and begins a new
    /// run at the position `to`.
    fn record_valid_batches_step(
        &mut self,
        broker: &mut StartupContext<'_>,
        run: &mut ValidBatchTotals,
        to: u64,
    ) {
        let path = self.path();
        let bytes = to.saturating_sub(run.from);
        if run.batches > 0 {
            self.counted = self.counted.map(|(_, before)| {
                let both = before.zip(run.records);
                (to, both.map(|(before, more)| before.saturating_add(more)))
            });
            let mut changes = Vec::new();
            if let Some(axis) = broker.map.segment_start_position(&path) {
                changes.push(Change::Verified {
                    from: axis.saturating_add(long_of(run.from)),
                    to: axis.saturating_add(long_of(to)),
                    messages: run.records.unwrap_or(run.batches),
                });
            }
            let facts = facts! {
                path = &path,
                bytes = bytes,
                batches = run.batches,
                first = run.first.unwrap_or(self.base_offset),
                last = run.last,
            };
            let place = Location::before(&path, run.from, bytes);
            broker.record_step(&rules::BATCHES_GOOD, Some(place), facts, changes);
            broker.report_bytes_read(bytes);
        }
        *run = ValidBatchTotals {
            from: to,
            ..ValidBatchTotals::default()
        };
    }

    fn record_rebuilt_indexes(
        &mut self,
        broker: &mut StartupContext<'_>,
        before: (u64, u64),
    ) -> StartupResult {
        let offset_entries = self.offset_index.get(&mut broker.disk)?.entries;
        let has_times = broker.policy.has_time_index();
        let time_entries = if has_times {
            self.time_index.get(&mut broker.disk)?.entries
        } else {
            0
        };
        let rebuilt = offset_entries.saturating_add(time_entries);
        let counts = &mut broker.counts;
        counts.index_entries_rebuilt = counts
            .index_entries_rebuilt
            .saturating_sub(self.rebuilt)
            .saturating_add(rebuilt);
        self.rebuilt = rebuilt;
        let path = self.offset_index.path.clone();
        let facts = facts! {
            path = &path,
            entries = offset_entries,
            times = time_entries,
            before = before.0,
            times_before = before.1,
        };
        broker.record_step(
            &rules::INDEX_REBUILT,
            Some(Location::before(&path, 0, 0)),
            facts,
            Vec::new(),
        );
        let path = self.time_index.path.clone();
        let (timestamp, offset) = if has_times {
            self.max_timestamp(broker)?
        } else {
            (-1, -1)
        };
        if timestamp >= 0 {
            broker.record_step(
                &rules::TIME_INDEX_LAST,
                Some(Location::before(&path, 0, 0)),
                facts! { path = &path, time = timestamp, offset = offset },
                Vec::new(),
            );
        }
        Ok(())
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
        if let Some(file) = broker.map.file_index(&path) {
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
        let path = self.path();
        if batch.header.producer_id().unwrap_or(-1) > -1 {
            let mut appended = producers.prepare_update(
                batch.header.producer_id().unwrap_or(-1),
                broker.policy.producer_quirks,
            );
            let completed = appended.append(broker, batches, batch, &path)?;
            producers.update(broker, appended);
            if let Some(completed) = completed {
                let counts_own_transactions = broker.policy.producer_quirks.counts_own_transactions;
                let stable = producers.last_stable_offset(&completed, counts_own_transactions);
                if broker.rule_applies(&rules::TXN_INDEX_REBUILT, completed.aborts) {
                    let txn = completed.to_aborted_txn(stable);
                    self.txn_index.append(&mut broker.disk, txn)?;
                    let facts = facts! {
                        path = &self.txn_index.path,
                        producer = txn.producer_id,
                        first = txn.first_offset,
                        last = txn.last_offset,
                    };
                    let place = Location::before(&path, batch.position, batch.size);
                    broker.record_step(&rules::TXN_INDEX_REBUILT, Some(place), facts, Vec::new());
                }
                producers.complete_transaction(&completed, &path)?;
            }
        }
        producers.map_end = batch.last_offset(&path)?.wrapping_add(1);
        Ok(())
    }

    /// Removes everything at or above `offset`, and returns the number of truncated bytes
    /// (`truncateTo`).
    pub fn truncate_to(
        &mut self,
        broker: &mut StartupContext<'_>,
        offset: i64,
    ) -> StartupResult<u64> {
        let found = self.translate_offset(broker, offset)?;
        let is_left = broker.policy.old.is_some()
            || broker.policy.indexes == IndexMmapTiming::AtOnceOrRebuilt;
        if found.is_none() && is_left {
            return Ok(0);
        }
        let max = self.config.segment_index_bytes;
        let mut index = self.offset_index.get(&mut broker.disk)?.clone();
        index.truncate_to(&broker.disk, offset)?;
        index.resize(&mut broker.disk, max)?;
        self.offset_index.opened = Some(index);
        let has_times = broker.policy.has_time_index();
        if has_times {
            let mut times = self.time_index.get(&mut broker.disk)?.clone();
            times.truncate_to(&broker.disk, offset)?;
            times.resize(&mut broker.disk, max)?;
            self.time_index.opened = Some(times);
        }
        self.txn_index.truncate_to(&mut broker.disk, offset)?;
        let before = self.size;
        if let Some(batch) = found {
            self.truncate_file(broker, batch.position)?;
        }
        self.bytes_since_last_index_entry = 0;
        if has_times && self.max_timestamp(broker)?.0 >= 0 {
            self.max_timestamp = Some(self.read_largest_timestamp(broker)?);
        }
        Ok(before.saturating_sub(self.size))
    }

    fn read_largest_timestamp(
        &mut self,
        broker: &mut StartupContext<'_>,
    ) -> StartupResult<(i64, i64)> {
        let last = self.time_index.get(&mut broker.disk)?.last;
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
        const CHUNK: u64 = 1 << 20;
        let path = source.path();
        let file = broker.disk.shared(source.log);
        let mut position = start;
        loop {
            let mut batches = BatchReader::with_small_buffer(&*file, &path, position, source.size);
            let mut chunk = Vec::new();
            let mut bytes = 0u64;
            while let Some(batch) = batches.next()? {
                let fits = relative_offset(self.base_offset, batch.last_offset(&path)?).is_some();
                let has_space = bytes == 0 || bytes.saturating_add(batch.size) < CHUNK;
                if !fits || !has_space {
                    break;
                }
                bytes = bytes.saturating_add(batch.size);
                chunk.push(batch);
            }
            if bytes == 0 {
                return Ok(position.saturating_sub(start));
            }
            let at = self.size;
            self.size = at.saturating_add(bytes);
            broker.disk.set_size(self.log, self.size);
            for batch in &chunk {
                let copied = batches.bytes(batch)?.to_vec();
                let to = at.saturating_add(batch.position.saturating_sub(position));
                broker.disk.write(self.log, to, &copied)?;
            }
            self.index_appended_batches(broker, &path, &chunk, at)?;
            position = position.saturating_add(bytes);
        }
    }

    /// Adds the index entries for appended batches. From 3.0, the index interval is checked for
    /// each batch; earlier releases check it once per append.
    fn index_appended_batches(
        &mut self,
        broker: &mut StartupContext<'_>,
        path: &StorePath,
        chunk: &[LocatedBatchHeader],
        at: u64,
    ) -> StartupResult {
        let by_batch = broker.policy.index_by_batch;
        let total: u64 = chunk
            .iter()
            .fold(0, |sum, batch| sum.saturating_add(batch.size));
        let mut physical = at;
        for (no, batch) in chunk.iter().enumerate() {
            let last = batch.last_offset(path)?;
            let timestamp = batch.max_timestamp(path)?;
            if timestamp > self.max_timestamp(broker)?.0 {
                self.max_timestamp = Some((timestamp, last));
            }
            let is_last = no.saturating_add(1) == chunk.len();
            if by_batch || is_last {
                if self.bytes_since_last_index_entry > self.config.index_interval_bytes {
                    let index = self.offset_index.get(&mut broker.disk)?;
                    index.append(&mut broker.disk, last, physical)?;
                    let (timestamp, offset) = self.max_timestamp(broker)?;
                    let index = self.time_index.get(&mut broker.disk)?;
                    index.maybe_append(&mut broker.disk, timestamp, offset, false)?;
                    self.bytes_since_last_index_entry = 0;
                }
                let size = if by_batch { batch.size } else { total };
                physical = physical.saturating_add(size);
                self.bytes_since_last_index_entry = self
                    .bytes_since_last_index_entry
                    .saturating_add(long_of(size));
            }
        }
        Ok(())
    }

    /// Writes the final time index entry and trims both indexes (`onBecomeInactiveSegment`).
    pub fn become_inactive(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        let (timestamp, offset) = self.max_timestamp(broker)?;
        let index = self.time_index.get(&mut broker.disk)?;
        index.maybe_append(&mut broker.disk, timestamp, offset, true)?;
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
        if broker.policy.indexes != IndexMmapTiming::Lazy {
            self.map_indexes(broker)?;
            self.max_timestamp(broker)?;
        }
        if let Some((timestamp, offset)) = self.max_timestamp {
            let index = self.time_index.get(&mut broker.disk)?;
            let appended = index.maybe_append(&mut broker.disk, timestamp, offset, true);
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
    fn add_batch(&mut self, batch: &LocatedBatchHeader, last: i64) {
        let records = super::batches::record_count(batch);
        self.records = if self.batches == 0 {
            records
        } else {
            self.records
                .zip(records)
                .map(|(sum, more)| sum.saturating_add(more))
        };
        self.batches = self.batches.saturating_add(1);
        self.first.get_or_insert(batch.offset);
        self.last = last;
    }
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
