//! Reproduces `ProducerStateManager`, which tracks a partition's producers, their sequence numbers
//! and their open transactions. The state is rebuilt from the newest usable snapshot and the
//! batches after it, and is saved in new snapshots.

use super::batches::{
    BatchReader, LocatedBatchHeader, exception_for_record_error, read_small_file,
};
use super::segment::Segments;
use super::{BrokerException, ExceptionDetails, StartupContext, StartupResult, fatal_exception_at};
use crate::format::batch::{CONTROL, NO_SEQUENCE, TRANSACTIONAL};
use crate::format::index::AbortedTxn;
use crate::format::layout;
use crate::format::record::{Record, end_marker};
use crate::format::snapshot::{self, SnapshotEntry, SnapshotError};
use crate::release::{ProducerHashTableKind, ProducerQuirks};
use crate::rules;
use std::collections::{BTreeMap, VecDeque};
use storescope_bytes::decode::num::{java_int, u64_of};
use storescope_bytes::store::StorePath;
use storescope_model::facts;
use storescope_model::{Fact, Location};

/// The number of recent batches that are kept per producer to detect duplicates.
pub(super) const BATCHES_KEPT: usize = 5;
const NO_EPOCH: i16 = -1;
const NO_OFFSET: i64 = -1;

/// The sequence numbers, offsets and timestamp of one of a producer's recent batches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct BatchMeta {
    pub last_sequence: i32,
    pub last_offset: i64,
    pub offset_delta: i32,
    pub timestamp: i64,
}

/// The state of one producer in a partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ProducerEntry {
    pub epoch: i16,
    pub coordinator_epoch: i32,
    pub last_timestamp: i64,
    /// The time of its last marker, if that is known. The broker does not keep this.
    pub last_marker_ms: Option<i64>,
    pub txn_first_offset: Option<i64>,
    pub batches: VecDeque<BatchMeta>,
}

impl ProducerEntry {
    fn empty() -> Self {
        Self {
            epoch: NO_EPOCH,
            coordinator_epoch: -1,
            last_timestamp: -1,
            last_marker_ms: None,
            txn_first_offset: None,
            batches: VecDeque::new(),
        }
    }

    /// Creates a producer's state from its snapshot entry.
    pub fn from_snapshot_entry(entry: &SnapshotEntry, quirks: ProducerQuirks) -> Self {
        let batch = BatchMeta {
            last_sequence: entry.last_sequence,
            last_offset: entry.last_offset,
            offset_delta: entry.offset_delta,
            timestamp: entry.timestamp,
        };
        Self {
            epoch: entry.epoch,
            coordinator_epoch: entry.coordinator_epoch,
            last_timestamp: entry.timestamp,
            last_marker_ms: (entry.current_txn_first_offset < 0 && entry.coordinator_epoch >= 0)
                .then_some(entry.timestamp),
            txn_first_offset: Some(entry.current_txn_first_offset).filter(|first| *first >= 0),
            batches: (entry.last_offset >= 0 || quirks.loads_placeholder_batch)
                .then_some(batch)
                .into_iter()
                .collect(),
        }
    }

    fn to_snapshot_entry(&self, producer_id: i64) -> SnapshotEntry {
        let last_batch = self.batches.back();
        SnapshotEntry {
            producer_id,
            epoch: self.epoch,
            last_sequence: last_batch.map_or(NO_SEQUENCE, |batch| batch.last_sequence),
            last_offset: self.last_offset(),
            offset_delta: last_batch.map_or(0, |batch| batch.offset_delta),
            timestamp: self.last_timestamp,
            coordinator_epoch: self.coordinator_epoch,
            current_txn_first_offset: self.txn_first_offset.unwrap_or(NO_OFFSET),
        }
    }

    /// Returns the last offset of the newest retained batch, or [`NO_OFFSET`].
    fn last_offset(&self) -> i64 {
        self.batches
            .back()
            .map_or(NO_OFFSET, |batch| batch.last_offset)
    }

    fn set_epoch(&mut self, epoch: i16) {
        if self.epoch != epoch {
            self.batches.clear();
            self.epoch = epoch;
        }
    }

    fn push_batch(&mut self, batch: BatchMeta) {
        if self.batches.len() == BATCHES_KEPT {
            self.batches.pop_front();
        }
        self.batches.push_back(batch);
    }

    /// Replaces all retained batches with this one, for releases that keep only one.
    fn set_only_batch(&mut self, batch: BatchMeta) {
        self.batches.clear();
        self.batches.push_back(batch);
    }

    fn update(&mut self, next: ProducerEntry) {
        self.set_epoch(next.epoch);
        for batch in next.batches {
            self.push_batch(batch);
        }
        self.coordinator_epoch = next.coordinator_epoch;
        self.txn_first_offset = next.txn_first_offset;
        self.last_timestamp = next.last_timestamp;
        self.last_marker_ms = next.last_marker_ms;
    }
}

/// A transaction whose marker has been read.
pub(crate) struct CompletedTxn {
    producer_id: i64,
    first_offset: i64,
    last_offset: i64,
    pub aborts: bool,
}

impl CompletedTxn {
    /// Returns the transaction index entry for this transaction.
    pub fn to_aborted_txn(&self, last_stable_offset: i64) -> AbortedTxn {
        AbortedTxn {
            version: 0,
            producer_id: self.producer_id,
            first_offset: self.first_offset,
            last_offset: self.last_offset,
            last_stable_offset,
        }
    }
}

/// The pending changes to one producer's state, before they are applied (`ProducerAppendInfo`).
pub(crate) struct ProducerAppendInfo {
    producer_id: i64,
    entry: ProducerEntry,
    /// The first offsets of the transactions that these changes begin.
    started_txns: Vec<i64>,
}

impl ProducerAppendInfo {
    /// Begins the changes for a producer with no previous state.
    pub fn for_new_producer(producer_id: i64) -> Self {
        Self {
            producer_id,
            entry: ProducerEntry::empty(),
            started_txns: Vec::new(),
        }
    }

    /// Applies a batch of this producer. Returns the transaction that it completes, if it is a
    /// marker.
    pub fn append(
        &mut self,
        broker: &StartupContext<'_>,
        batches: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
        path: &StorePath,
    ) -> StartupResult<Option<CompletedTxn>> {
        let attributes = batch.field(path, batch.header.attributes())?;
        let epoch = batch.field(path, batch.header.producer_epoch())?;
        let quirks = broker.policy.producer_quirks;
        if !broker.rule_applies(&rules::CHECK_CONTROL, attributes & CONTROL != 0) {
            let first_offset = self.append_data(quirks, batch, path, epoch)?;
            self.update_open_transaction(batch, path, attributes, first_offset)?;
            return Ok(None);
        }
        let decoded = batches.records(batch)?;
        match (decoded.records.first(), decoded.fault) {
            (Some(record), _) => self.append_marker(broker, batch, path, epoch, record),
            (None, Some(error)) => Err(exception_for_record_error(error, path, batch.position)),
            (None, None) if quirks.empty_marker_throws => {
                let reason = "a control batch without records";
                Err(fatal_exception_at(path, batch.position, reason))
            }
            (None, None) => Ok(None),
        }
    }

    /// Applies a commit or abort marker, and returns the transaction that it completes
    /// (`appendEndTxnMarker`).
    fn append_marker(
        &mut self,
        broker: &StartupContext<'_>,
        batch: &LocatedBatchHeader,
        path: &StorePath,
        epoch: i16,
        record: &Record,
    ) -> StartupResult<Option<CompletedTxn>> {
        let marker = end_marker(record)
            .map_err(|error| exception_for_record_error(error, path, batch.position))?;
        let is_fenced =
            epoch < self.entry.epoch || marker.coordinator_epoch < self.entry.coordinator_epoch;
        if broker.rule_applies(&rules::MARKER_FENCED, is_fenced) {
            return Err(self.fenced_exception(batch, path, epoch));
        }
        let mut first_offset = self.entry.txn_first_offset.take();
        if first_offset.is_none() && broker.policy.ends_empty_transactions {
            // The marker is the only batch of its transaction, so it also opens it.
            self.started_txns.push(batch.offset);
            first_offset = Some(batch.offset);
        }
        self.entry.set_epoch(epoch);
        if broker.policy.producer_quirks.keeps_one_batch {
            // In 0.11, the marker replaces the retained batch and inherits its sequence number.
            let last_batch = self.entry.batches.back();
            self.entry.set_only_batch(BatchMeta {
                last_sequence: last_batch
                    .map_or(NO_SEQUENCE, |last_batch| last_batch.last_sequence),
                last_offset: batch.offset,
                offset_delta: 0,
                timestamp: record.timestamp,
            });
        }
        self.entry.coordinator_epoch = marker.coordinator_epoch;
        self.entry.last_timestamp = record.timestamp;
        self.entry.last_marker_ms = Some(record.timestamp);
        Ok(first_offset.map(|first_offset| CompletedTxn {
            producer_id: self.producer_id,
            first_offset,
            last_offset: batch.offset,
            aborts: marker.aborts,
        }))
    }

    fn fenced_exception(
        &self,
        batch: &LocatedBatchHeader,
        path: &StorePath,
        epoch: i16,
    ) -> BrokerException {
        BrokerException::Fatal(ExceptionDetails {
            rule: &rules::MARKER_FENCED,
            place: Some(Location::before(path, batch.position, batch.size)),
            facts: facts! {
                path = path,
                offset = batch.offset,
                producer = self.producer_id,
                epoch = i64::from(epoch),
                latest = i64::from(self.entry.epoch),
            },
        })
    }

    /// Makes a batch of records the producer's newest one (`appendDataBatch`). Returns the batch's
    /// first offset as the release computes it.
    fn append_data(
        &mut self,
        quirks: ProducerQuirks,
        batch: &LocatedBatchHeader,
        path: &StorePath,
        producer_epoch: i16,
    ) -> StartupResult<i64> {
        let last_offset = batch.last_offset(path)?;
        let timestamp = batch.max_timestamp(path)?;
        self.entry.set_epoch(producer_epoch);
        let last_sequence = batch.field(path, batch.header.last_sequence())?;
        // Up to 2.1.0, the number of offsets in a batch is derived from its sequence numbers.
        let (first_offset, offset_delta) = if quirks.counts_sequences {
            let base_sequence = batch.field(path, batch.header.base_sequence())?;
            let delta = last_sequence.wrapping_sub(base_sequence);
            (last_offset.wrapping_sub(i64::from(delta)), delta)
        } else {
            let delta = java_int(last_offset.wrapping_sub(batch.offset));
            (batch.offset, delta)
        };
        let batch_meta = BatchMeta {
            last_sequence,
            last_offset,
            offset_delta,
            timestamp,
        };
        if quirks.keeps_one_batch {
            self.entry.set_only_batch(batch_meta);
        } else {
            self.entry.push_batch(batch_meta);
        }
        self.entry.last_timestamp = timestamp;
        Ok(first_offset)
    }

    /// Opens a transaction at `first_offset` if `batch` is the producer's first transactional one.
    /// Fails if a transaction is open and the batch is not part of it.
    fn update_open_transaction(
        &mut self,
        batch: &LocatedBatchHeader,
        path: &StorePath,
        attributes: i16,
        first_offset: i64,
    ) -> StartupResult {
        let is_transactional = attributes & TRANSACTIONAL != 0;
        let has_open_txn = self.entry.txn_first_offset.is_some();
        if has_open_txn && !is_transactional {
            let reason = "a batch outside of its producer's open transaction";
            return Err(fatal_exception_at(path, batch.position, reason));
        }
        if !has_open_txn && is_transactional {
            self.entry.txn_first_offset = Some(first_offset);
            self.started_txns.push(first_offset);
        }
        Ok(())
    }
}

/// Maps a transaction's first offset to its producer id and, once it has ended, its last offset.
type TransactionsByOffset = BTreeMap<i64, (i64, Option<i64>)>;

/// The producer state of one partition.
pub(crate) struct ProducerState {
    dir: StorePath,
    /// The producers, in insertion order.
    entries: Vec<(i64, ProducerEntry)>,
    /// The capacity of the broker's hash table, which determines the order of producers in a
    /// snapshot.
    slots: usize,
    ongoing_txns: TransactionsByOffset,
    /// Transactions that have ended above the high watermark.
    unreplicated_txns: TransactionsByOffset,
    pub snapshots: ProducerSnapshots,
    /// The offset up to which this state is current.
    pub end_offset: i64,
    /// The offset of the snapshot that was loaded or written last.
    last_snapshot_offset: i64,
}

/// The producer snapshot files, by offset.
pub(crate) type ProducerSnapshots = BTreeMap<i64, StorePath>;

impl ProducerState {
    /// Creates an empty state and lists the snapshot files in `dir`.
    pub fn new(broker: &StartupContext<'_>, dir: &StorePath) -> StartupResult<Self> {
        Ok(Self {
            snapshots: list_producer_snapshots(broker, dir)?,
            ..Self::empty(dir)
        })
    }

    /// Creates an empty state with no snapshots, as needed for releases that predate producer
    /// state.
    pub fn empty(dir: &StorePath) -> Self {
        Self {
            dir: dir.clone(),
            entries: Vec::new(),
            slots: 16,
            ongoing_txns: TransactionsByOffset::new(),
            unreplicated_txns: TransactionsByOffset::new(),
            snapshots: BTreeMap::new(),
            end_offset: 0,
            last_snapshot_offset: 0,
        }
    }

    /// Returns true if there are no producers and no unreplicated transactions.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty() && self.unreplicated_txns.is_empty()
    }

    /// Returns the offset of the newest snapshot.
    pub fn latest_snapshot(&self) -> Option<i64> {
        self.snapshots.keys().next_back().copied()
    }

    /// Returns the producers by id.
    pub fn by_id(&self) -> BTreeMap<i64, &ProducerEntry> {
        self.entries
            .iter()
            .map(|(id, entry)| (*id, entry))
            .collect()
    }

    /// Returns the first offset of the oldest transaction that is open or ended above the high
    /// watermark (`firstUnstableOffset`).
    pub fn first_unstable_offset(&self) -> Option<i64> {
        let first = |txns: &TransactionsByOffset| txns.keys().next().copied();
        match (first(&self.ongoing_txns), first(&self.unreplicated_txns)) {
            (Some(a), Some(b)) => Some(a.min(b)),
            (a, b) => a.or(b),
        }
    }

    /// Begins a set of changes to a producer, based on its current state.
    pub fn prepare_update(&self, producer_id: i64, quirks: ProducerQuirks) -> ProducerAppendInfo {
        let known = self.entries.iter().find(|(id, _)| *id == producer_id);
        let entry = match known {
            Some((_, entry)) if quirks.keeps_one_batch => entry.clone(),
            Some((_, entry)) => ProducerEntry {
                batches: VecDeque::new(),
                ..entry.clone()
            },
            None => ProducerEntry::empty(),
        };
        ProducerAppendInfo {
            producer_id,
            entry,
            started_txns: Vec::new(),
        }
    }

    /// Applies the pending changes of a producer.
    pub fn update(&mut self, broker: &StartupContext<'_>, appended: ProducerAppendInfo) {
        let id = appended.producer_id;
        match self.entries.iter_mut().find(|(known, _)| *known == id) {
            Some((_, entry)) if broker.policy.producer_quirks.keeps_one_batch => {
                *entry = appended.entry;
            }
            Some((_, entry)) => entry.update(appended.entry),
            None => self.insert_new_producer(id, appended.entry),
        }
        if !broker.policy.markers_keep_producers
            && let Some((_, entry)) = self.entries.iter_mut().find(|(known, _)| *known == id)
        {
            let last = entry.batches.back();
            entry.last_timestamp = last.map_or(-1, |batch| batch.timestamp);
        }
        for first in appended.started_txns {
            self.ongoing_txns.insert(first, (id, None));
        }
    }

    fn insert_new_producer(&mut self, id: i64, entry: ProducerEntry) {
        self.entries.push((id, entry));
        if self.entries.len() > self.slots.saturating_mul(3) / 4 {
            self.slots = self.slots.saturating_mul(2);
        }
    }

    fn insert_or_replace(&mut self, id: i64, entry: ProducerEntry) {
        match self.entries.iter_mut().find(|(known, _)| *known == id) {
            Some((_, there)) => *there = entry,
            None => self.insert_new_producer(id, entry),
        }
    }

    /// Returns the last stable offset after the transaction `completed` has ended. An aborted
    /// transaction's index entry stores this value.
    pub fn last_stable_offset(
        &self,
        completed: &CompletedTxn,
        counts_own_transactions: bool,
    ) -> i64 {
        let is_other = |first: i64, id: i64| match counts_own_transactions {
            true => first != completed.first_offset,
            false => id != completed.producer_id,
        };
        self.ongoing_txns
            .iter()
            .find(|(first, (id, _))| is_other(**first, *id))
            .map_or(completed.last_offset.wrapping_add(1), |(first, _)| *first)
    }

    /// Moves a transaction from the open ones to the unreplicated ones. Fails if it was not open.
    pub fn complete_transaction(
        &mut self,
        completed: &CompletedTxn,
        path: &StorePath,
    ) -> StartupResult {
        let Some((id, _)) = self.ongoing_txns.remove(&completed.first_offset) else {
            return Err(fatal_exception_at(
                path,
                0,
                "a transaction ends that was not begun",
            ));
        };
        let ended = (id, Some(completed.last_offset));
        self.unreplicated_txns.insert(completed.first_offset, ended);
        Ok(())
    }

    fn clear(&mut self) {
        self.entries.clear();
        self.ongoing_txns.clear();
        self.unreplicated_txns.clear();
    }

    /// Reproduces `truncateAndReload`: deletes the snapshots outside the log's offset range, and
    /// loads the newest remaining one unless the state is already at `log_end`.
    pub fn truncate_and_reload(
        &mut self,
        broker: &mut StartupContext<'_>,
        log_start: i64,
        log_end: i64,
    ) -> StartupResult {
        if broker.is_rule_enabled(&rules::SNAPSHOT_OUTSIDE) {
            let offsets_outside_log: Vec<i64> = self
                .snapshots
                .keys()
                .copied()
                .filter(|&offset| offset <= log_start || offset > log_end)
                .collect();
            for offset in offsets_outside_log {
                self.delete_snapshot_and_record_step(broker, offset, &rules::SNAPSHOT_OUTSIDE);
            }
        }
        if log_end != self.end_offset {
            self.clear();
            return self.load_snapshot(broker, log_start);
        }
        // The state is already current, so only what precedes the log start offset is removed.
        self.unreplicated_txns
            .retain(|_, (_, last_offset)| last_offset.is_none_or(|offset| offset >= log_start));
        self.end_offset = self.end_offset.max(log_start);
        self.last_snapshot_offset = self.latest_snapshot().unwrap_or(log_start);
        Ok(())
    }

    /// Loads the newest valid snapshot, and deletes the corrupt ones that are newer. Without a
    /// valid snapshot, the state begins at `log_start`.
    fn load_snapshot(&mut self, broker: &mut StartupContext<'_>, log_start: i64) -> StartupResult {
        while broker.is_rule_enabled(&rules::SNAPSHOT_READ)
            && let Some((&offset, path)) = self.snapshots.last_key_value()
        {
            let path = path.clone();
            let bytes = read_snapshot_file(broker, &path)?;
            let location = Location::whole(&path, u64_of(bytes.len()));
            match snapshot::read(&bytes) {
                Ok(entries) => {
                    for entry in &entries {
                        self.restore_producer(broker, entry, log_start);
                    }
                    self.last_snapshot_offset = offset;
                    self.end_offset = offset;
                    let facts = facts! { path = &path, offset = offset, producers = entries.len() };
                    broker.record_step_at(&rules::SNAPSHOT_READ, location, facts);
                    return Ok(());
                }
                Err(error) => {
                    handle_corrupt_snapshot(broker, location, error)?;
                    // This makes the next older snapshot the last one, which is tried next.
                    self.remove_snapshot(broker, offset);
                }
            }
        }
        self.last_snapshot_offset = log_start;
        self.end_offset = log_start;
        Ok(())
    }

    /// Adds a producer from a snapshot, unless it has expired or the release removes it together
    /// with its last record.
    fn restore_producer(
        &mut self,
        broker: &mut StartupContext<'_>,
        entry: &SnapshotEntry,
        log_start: i64,
    ) {
        let producer = ProducerEntry::from_snapshot_entry(entry, broker.policy.producer_quirks);
        if !broker.policy.markers_keep_producers && producer.last_offset() < log_start {
            return;
        }
        if let Some(first_offset) = producer.txn_first_offset {
            self.ongoing_txns
                .insert(first_offset, (entry.producer_id, None));
        } else if broker.settings.is_producer_expired(producer.last_timestamp) {
            broker
                .observations
                .expired_producers
                .insert(entry.producer_id);
            return;
        }
        self.insert_or_replace(entry.producer_id, producer);
    }

    /// Removes a snapshot and deletes its file. Returns true if the file existed.
    fn remove_snapshot(&mut self, broker: &mut StartupContext<'_>, offset: i64) -> bool {
        let Some(path) = self.snapshots.remove(&offset) else {
            return false;
        };
        match broker.disk.find(&path) {
            Some(file) => {
                broker.disk.delete(file);
                true
            }
            None => false,
        }
    }

    fn delete_snapshot_and_record_step(
        &mut self,
        broker: &mut StartupContext<'_>,
        offset: i64,
        rule: &'static storescope_model::Rule,
    ) {
        let path = self.snapshots.get(&offset).cloned();
        if self.remove_snapshot(broker, offset)
            && let Some(path) = path
        {
            broker.record_step(
                rule,
                Some(Location::whole(&path, 0)),
                facts! { path = &path, offset = offset },
                Vec::new(),
            );
        }
    }

    /// Gives a snapshot the `.deleted` suffix, unless it is already gone
    /// (`removeAndMarkSnapshotForDeletion`).
    pub fn mark_for_deletion(&mut self, broker: &mut StartupContext<'_>, offset: i64) {
        if let Some(path) = self.snapshots.remove(&offset)
            && let Some(file) = broker.disk.find(&path)
            && broker.is_rule_enabled(&rules::SNAPSHOT_MARKED)
        {
            let to = StorePath::new(&format!("{path}{}", layout::DELETED));
            broker.disk.rename(file, to.clone());
            broker.record_step(
                &rules::SNAPSHOT_MARKED,
                Some(Location::whole(&path, 0)),
                facts! { path = &path, to = &to },
                Vec::new(),
            );
        }
    }

    /// Clears the state, deletes all snapshots and restarts at `offset`
    /// (`truncateFullyAndStartAt`).
    pub fn truncate_fully_and_start_at(&mut self, broker: &mut StartupContext<'_>, offset: i64) {
        self.clear();
        let all: Vec<i64> = self.snapshots.keys().copied().collect();
        for offset in all {
            self.delete_snapshot_and_record_step(broker, offset, &rules::SNAPSHOT_OUTSIDE);
        }
        self.last_snapshot_offset = 0;
        self.end_offset = offset;
    }

    /// Writes a producer snapshot if the state has advanced since the last snapshot
    /// (`takeSnapshot`). An existing file is overwritten. From 2.1, a longer existing file keeps
    /// its length.
    pub fn take_snapshot(&mut self, broker: &mut StartupContext<'_>) -> StartupResult {
        if self.end_offset <= self.last_snapshot_offset
            || !broker.is_rule_enabled(&rules::SNAPSHOT_WRITTEN)
        {
            return Ok(());
        }
        let path = layout::segment_file_path(
            &self.dir,
            self.end_offset,
            layout::SNAPSHOT,
            layout::NO_SUFFIX,
        );
        let bytes =
            snapshot::write(&self.entries_in_hash_table_order(broker.policy.producer_hash_table));
        let length = u64_of(bytes.len());
        let file = match broker.disk.find(&path) {
            Some(file) => file,
            None => broker.disk.create(path.clone(), length),
        };
        if broker.policy.producer_quirks.truncates_overwritten_snapshot {
            broker.disk.set_size(file, length);
        } else {
            broker.disk.extend(file, length);
        }
        broker.disk.write(file, 0, &bytes)?;
        let location = Location::whole(&path, length);
        let facts =
            facts! { path = &path, offset = self.end_offset, producers = self.entries.len() };
        broker.record_step_at(&rules::SNAPSHOT_WRITTEN, location, facts);
        self.snapshots.insert(self.end_offset, path);
        self.last_snapshot_offset = self.end_offset;
        Ok(())
    }

    /// Returns the snapshot entries in the iteration order of the broker's hash table.
    fn entries_in_hash_table_order(&self, table: ProducerHashTableKind) -> Vec<SnapshotEntry> {
        let mut entries: Vec<SnapshotEntry> = self
            .entries
            .iter()
            .map(|(id, producer)| producer.to_snapshot_entry(*id))
            .collect();
        let slot = |entry: &SnapshotEntry| self.hash_slot(entry.producer_id, table);
        match table {
            // Scala 2.12 iterates from the last slot to the first, and within a slot from the
            // newest entry.
            ProducerHashTableKind::Scala2_12 => {
                entries.reverse();
                entries.sort_by_cached_key(|entry| std::cmp::Reverse(slot(entry)));
            }
            // Scala 2.13 keeps each slot sorted by hash.
            ProducerHashTableKind::Scala2_13 => entries.sort_by_cached_key(|entry| {
                let hash = spread_hash(java_long_hash(entry.producer_id));
                (slot(entry), hash.cast_signed())
            }),
            // Java iterates within a slot from the oldest entry.
            ProducerHashTableKind::Java => entries.sort_by_cached_key(slot),
        }
        entries
    }

    fn hash_slot(&self, id: i64, table: ProducerHashTableKind) -> u32 {
        let hash = java_long_hash(id);
        let slots = u32::try_from(self.slots).unwrap_or(u32::MAX);
        let last = slots.saturating_sub(1);
        if table == ProducerHashTableKind::Scala2_12 {
            const FACTOR: u32 = 0x9e37_75cd;
            let mixed = hash.wrapping_mul(FACTOR).swap_bytes().wrapping_mul(FACTOR);
            let bits = last.count_ones();
            let turned = mixed.rotate_right(bits);
            return turned.checked_shr(last.leading_zeros()).unwrap_or(0) & last;
        }
        spread_hash(hash) & last
    }

    /// Reproduces `removeStraySnapshots`: lists the folder again and deletes the stray producer
    /// snapshots, whose offset is not a segment's base offset. The newest stray snapshot is kept if
    /// its offset is above every base offset.
    pub fn remove_stray_snapshots(
        &mut self,
        broker: &mut StartupContext<'_>,
        segments: &Segments,
    ) -> StartupResult {
        self.snapshots = list_producer_snapshots(broker, &self.dir)?;
        if !broker.is_rule_enabled(&rules::SNAPSHOT_STRAY) {
            return Ok(());
        }
        let mut stray_offsets: Vec<i64> = self
            .snapshots
            .keys()
            .copied()
            .filter(|offset| !segments.contains_key(offset))
            .collect();
        stray_offsets.pop_if(|newest| segments.keys().all(|base_offset| *newest > *base_offset));
        for offset in stray_offsets {
            self.delete_snapshot_and_record_step(broker, offset, &rules::SNAPSHOT_STRAY);
        }
        Ok(())
    }
}

/// Computes Java's `Long.hashCode`.
fn java_long_hash(id: i64) -> u32 {
    let bits = id.cast_unsigned();
    java_int((bits ^ (bits >> 32)).cast_signed()).cast_unsigned()
}

/// Mixes the upper bits of a hash into the lower ones, as the `HashMap` of Java and of Scala 2.13
/// does.
const fn spread_hash(hash: u32) -> u32 {
    hash ^ (hash >> 16)
}

fn list_producer_snapshots(
    broker: &StartupContext<'_>,
    dir: &StorePath,
) -> StartupResult<ProducerSnapshots> {
    let mut snapshots = BTreeMap::new();
    for name in broker.disk.names_in(dir) {
        if name.ends_with(layout::SNAPSHOT) {
            let path = dir.join(&name);
            let offset = layout::offset_from_name(&name)
                .map_err(|_| super::bad_file_name_exception(&path))?;
            snapshots.insert(offset, path);
        }
    }
    Ok(snapshots)
}

/// Returns the `IOException` for reading a snapshot that is listed but no longer exists.
fn missing_snapshot_exception(path: &StorePath) -> BrokerException {
    BrokerException::Io(ExceptionDetails {
        rule: &rules::LOAD_THROWS,
        place: Some(Location::missing(path)),
        facts: facts! { path = path, at = 0, why = "a producer snapshot that is gone" },
    })
}

/// Reads a snapshot that the broker has listed, and throws if the file does not exist.
fn read_snapshot_file(broker: &StartupContext<'_>, path: &StorePath) -> StartupResult<Vec<u8>> {
    let file = broker
        .disk
        .find(path)
        .ok_or_else(|| missing_snapshot_exception(path))?;
    let bytes =
        read_small_file(broker.disk.reader(file)).map_err(|error| error.in_file(path.as_str()))?;
    Ok(bytes)
}

/// Records the step for a corrupt snapshot, or fails if the release cannot skip it. Kafka 0.11.0.0
/// skips only a snapshot with a wrong checksum.
fn handle_corrupt_snapshot(
    broker: &mut StartupContext<'_>,
    location: Location,
    error: SnapshotError,
) -> StartupResult {
    let is_fatal = broker.policy.producer_quirks.bad_snapshot_is_fatal
        && !matches!(error, SnapshotError::Crc { .. });
    if is_fatal || !broker.is_rule_enabled(&rules::SNAPSHOT_BAD) {
        let reason = "a producer snapshot that is corrupt";
        return Err(fatal_exception_at(&location.file, 0, reason));
    }
    let facts = corrupt_snapshot_message_args(&location.file, error);
    broker.record_step_at(&rules::SNAPSHOT_BAD, location, facts);
    Ok(())
}

fn corrupt_snapshot_message_args(path: &StorePath, bad: SnapshotError) -> storescope_model::Facts {
    let mut facts = facts! { path = path };
    match bad {
        SnapshotError::Cut => {
            facts.insert("why".into(), "cut".into());
        }
        SnapshotError::Version { found } => {
            facts.insert("why".into(), "version".into());
            facts.insert("found".into(), i64::from(found).into());
        }
        SnapshotError::Crc { stored, computed } => {
            facts.insert("why".into(), "crc".into());
            facts.insert("stored".into(), Fact::content(stored));
            facts.insert("computed".into(), Fact::content(computed));
        }
    }
    facts
}
