//! Lists the lost records: those that the input files show to have existed, minus those that a
//! consumer receives after startup.
//!
//! Records before the log start offset were deleted on purpose and are not losses. Records before
//! the first segment are not counted either, because they cannot be told apart from deliberately
//! deleted ones. Records after the last one in the files are reported only if the high watermark or
//! a consumer group's committed offset is higher.

use super::consumer::{DeliveredOffsets, LoadedBroker, ServedPartition, consume_partition};
use super::coordinator_log::TransactionCoordinatorLog;
use super::log_end::CheckpointedEnds;
use super::offset_evidence::{
    ConsecutiveBatches, DestroyedRange, InputSegment, KnownOffsetRange, MAX_MISSING_OFFSETS,
    OffsetEvidence, ScannedOffsets, scan_known_offsets, scan_offsets,
};
use super::offset_set::OffsetSet;
use super::transactions::{TransactionHistory, TransactionOutcome, read_aborted_transactions};
use crate::broker::RecoveryResult;
use crate::facts;
use crate::kafka::format::batch::MARKER_BYTES;
use crate::kafka::format::index::AbortedTxn;
use crate::kafka::format::layout::{self, DirSuffix};
use crate::kafka::format::record::{DecodedRecords, Record};
use crate::kafka::ids;
use crate::kafka::release::SegmentReadMode;
use crate::kafka::startup::batches::{BatchReader, LocatedBatchHeader, max_records_in};
use crate::kafka::startup::{BrokerException, StartupContext};
use crate::recovery::result::effects::ReplicationRole;
use crate::recovery::result::losses::{Loss, LossEvidence, LossFate, LossKind, Slot};
use crate::recovery::{Fact, Finding, Location, Progress, Severity};
use crate::store::{ReadError, Store, StorePath};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

/// Passes every lost record to `visit`. `original` is the unmodified store, and `started` is a
/// startup on it or on an edited copy. A failed startup loses nothing.
///
/// Returns the folders of the partitions in which a consumer gets stuck.
pub fn losses(
    original: &Store,
    started: &RecoveryResult,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<BTreeSet<StorePath>, ReadError> {
    Ok(scan_losses_as_consumer(
        original,
        started,
        &CommittedOffsetRanges::new(),
        visit,
        progress,
    )?
    .stopping)
}

/// The lowest and the highest committed offset of all groups, by the partition's folder.
pub(crate) type CommittedOffsetRanges = BTreeMap<String, RangeInclusive<i64>>;

/// The problems that consumers have after startup apart from lost records: getting stuck, and wrong
/// transaction outcomes.
#[derive(Default)]
pub(crate) struct ConsumerVisibleProblems {
    /// The folders of partitions in which a consumer gets stuck.
    pub stopping: BTreeSet<StorePath>,
    /// Counts of the aborted records that consumers receive, the committed records that they do
    /// not, and the transactions affected. See
    /// [`crate::recovery::result::effects::StartupSideEffects`].
    pub aborted_delivered: u64,
    pub committed_hidden: u64,
    pub transactions_changed: u64,
    /// One warning for each transaction that the index marks as aborted although it committed or
    /// its outcome is unknown.
    pub notes: Vec<Finding>,
    /// The places at which a compacted log has lost at least one user record, and the files cannot
    /// show how many.
    pub uncounted: Vec<Location>,
    /// The destroyed ranges of compacted logs that a follower keeps, each as a loss at its first
    /// possible offset.
    pub kept_by_followers: Vec<Loss>,
}

impl ConsumerVisibleProblems {
    /// Returns the note that the counts of lost records are lower bounds, if they are.
    pub fn uncounted_loss_note(&self) -> Option<Finding> {
        let place = self.uncounted.first()?;
        let facts = facts! { path = &place.file, places = self.uncounted.len() };
        let place = Some(place.clone());
        Some(Finding::new(
            ids::PLAN_UNCOUNTED_LOSS,
            Severity::Warning,
            place,
            facts,
        ))
    }

    /// Compares the outcome of each transaction with what the transaction indexes say after
    /// startup.
    fn count_changed_transaction_outcomes(
        &mut self,
        history: &TransactionHistory,
        served: &ServedPartition,
        indexed: &[AbortedTxn],
    ) {
        const MAX_NOTES: usize = 10;
        let mut aborted: BTreeMap<i64, OffsetSet> = BTreeMap::new();
        for txn in indexed {
            aborted
                .entry(txn.producer_id)
                .or_default()
                .add(txn.first_offset, txn.last_offset);
        }
        let stable = served.start
            ..served
                .oldest_open_transaction()
                .map_or(served.end, |open| open.first_offset);
        for span in history.spans().filter(|span| stable.contains(&span.last)) {
            let is_hidden = aborted
                .get(&span.producer)
                .is_some_and(|offsets| offsets.contains(span.last));
            let count = match (span.outcome, is_hidden) {
                (TransactionOutcome::Aborted, false) => &mut self.aborted_delivered,
                (TransactionOutcome::Committed | TransactionOutcome::Unknown, true) => {
                    &mut self.committed_hidden
                }
                _ => continue,
            };
            *count = count.saturating_add(span.records);
            self.transactions_changed = self.transactions_changed.saturating_add(1);
            if is_hidden && self.notes.len() < MAX_NOTES {
                let [first, last, producer] = [span.first, span.last, span.producer]
                    .map(|number| Fact::word(number.to_string()));
                let facts = facts! { path = &served.dir, records = span.records, first = first, last = last, producer = producer };
                self.notes.push(Finding::new(
                    ids::PLAN_HIDES_TRANSACTION,
                    Severity::Warning,
                    None,
                    facts,
                ));
            }
        }
    }
}

/// Passes every lost record to `visit`, using the `committed` offsets as further evidence of what
/// existed. Unlike [`losses`], this also returns the transactions whose outcome changes.
pub(crate) fn scan_losses_as_consumer(
    original: &Store,
    started: &RecoveryResult,
    committed: &CommittedOffsetRanges,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<ConsumerVisibleProblems, ReadError> {
    let mut defects = ConsumerVisibleProblems::default();
    let loaded = started.memory.downcast_ref::<LoadedBroker>();
    let (Some(stage), Some(loaded), true) = (
        started.stages.first(),
        loaded,
        started.outcome.end.gets_ready(),
    ) else {
        return Ok(defects);
    };
    let ready = stage.after.to_store();
    let coordinator = TransactionCoordinatorLog::new(original);
    let mut broker = loaded.context_for_reading(original, &stage.after, progress);
    let ends = CheckpointedEnds::read(original, &loaded.policy)?;
    // The progress total doubles because the log is read twice: once to find the offsets that
    // existed, and once as a consumer.
    broker.read.of = broker.read.of.saturating_mul(2);
    // Consumers never read `-future`, `-delete` or `-stray` folders.
    let read = loaded.partitions.iter();
    for served in read.filter(|served| served.name.mark == DirSuffix::None) {
        let mut served = served.clone();
        let originals = input_segments(original, loaded.policy.read_mode, &served.dir)?;
        // Begin at the first segment in `original`, because the caller leaves out the earlier,
        // unaffected segments of a large log.
        match originals.first() {
            Some(first) if served.segments.contains_key(&first.base) => {
                served.start = served.start.max(first.base);
            }
            Some(_) => {}
            None if served.start < served.end => served.start = served.end,
            // Without any segment, nothing shows which records retention had already deleted.
            None => continue,
        }
        let ScannedOffsets { runs, uncounted } =
            scan_offsets(&originals, loaded.policy.read_mode, &mut |bytes| {
                broker.report_bytes_read(bytes)
            })?;
        let mut known = OffsetSet::default();
        for run in runs
            .iter()
            .filter(|run| matches!(run.first.by, OffsetEvidence::Batch(..)))
        {
            known.add(run.first.first, run.last);
        }
        let history = TransactionHistory::read(
            original,
            &served.name,
            &originals,
            &runs,
            loaded.policy.read_mode,
            &coordinator,
        )?;
        let delivered = if served.is_stray {
            DeliveredOffsets::default()
        } else {
            consume_partition(&mut broker, &mut served, &known)?
        };
        if !delivered.stops.is_empty() {
            defects.stopping.insert(served.dir.clone());
        }
        if !served.is_stray && history.spans().next().is_some() {
            defects.count_changed_transaction_outcomes(
                &history,
                &served,
                &read_aborted_transactions(&ready, &served.dir)?,
            );
        }
        let mut collector = LossCollector {
            originals: &originals,
            broker: &broker,
            committed: committed.get(served.dir.as_str()),
            served,
            history,
            done: delivered.offsets,
            markers: delivered.markers,
            stops: delivered.stops,
            uncounted: &mut defects.uncounted,
            kept_by_followers: &mut defects.kept_by_followers,
            decoded_bytes: BTreeMap::new(),
            visit,
        };
        for range in uncounted {
            collector.report_uncounted(range);
        }
        collector.report_all_undelivered_records(&runs)?;
        collector.report_missing_end(highest_offset(&runs), &ends);
    }
    Ok(defects)
}

/// Returns the segments of a partition in the input. A `.swap` segment from an interrupted
/// compaction replaces the segments that it covers.
pub(crate) fn input_segments(
    store: &Store,
    read_mode: SegmentReadMode,
    dir: &StorePath,
) -> Result<Vec<InputSegment>, ReadError> {
    let swap = format!("{}{}", layout::LOG, layout::SWAP);
    let mut segments = Vec::new();
    let mut swapped = Vec::new();
    for entry in store.list(dir).unwrap_or_default() {
        let kind = match &entry.name {
            name if name.ends_with(layout::LOG) => &mut segments,
            name if name.ends_with(&swap) => &mut swapped,
            _ => continue,
        };
        let path = dir.join(&entry.name);
        if let (Ok(base), Some(file)) = (layout::offset_from_name(&entry.name), store.get(&path)) {
            let file = file.clone();
            kind.push(InputSegment { base, path, file });
        }
    }
    for segment in swapped {
        let runs = scan_known_offsets(std::slice::from_ref(&segment), read_mode, &mut drop)?;
        let last = highest_offset(&runs).unwrap_or(segment.base);
        segments.retain(|old| !(segment.base..=last).contains(&old.base));
        segments.push(segment);
    }
    segments.sort_by_key(|segment| segment.base);
    Ok(segments)
}

fn highest_offset(runs: &[ConsecutiveBatches]) -> Option<i64> {
    runs.iter().map(|run| run.last).max()
}

/// Collects the lost records of one partition.
struct LossCollector<'a, 's> {
    broker: &'a StartupContext<'s>,
    originals: &'a [InputSegment],
    served: ServedPartition,
    history: TransactionHistory,
    committed: Option<&'a RangeInclusive<i64>>,
    /// The offsets that are delivered or already reported as lost. Tracking them avoids reporting a
    /// duplicated batch twice.
    done: OffsetSet,
    /// The delivered offsets that are transaction markers.
    markers: OffsetSet,
    stops: OffsetSet,
    uncounted: &'a mut Vec<Location>,
    kept_by_followers: &'a mut Vec<Loss>,
    /// How much of each segment's decompression budget is used.
    decoded_bytes: BTreeMap<StorePath, u64>,
    visit: &'a mut dyn FnMut(Loss),
}

impl LossCollector<'_, '_> {
    fn report_all_undelivered_records(
        &mut self,
        runs: &[ConsecutiveBatches],
    ) -> Result<(), ReadError> {
        let end = highest_offset(runs).map_or(0, |last| last.saturating_add(1));
        // Ignore a log start offset that is past all data. It is an error and not a deliberate
        // deletion, so the records count as lost.
        let start = Some(self.served.start).filter(|start| *start <= end);
        let from =
            |range: &KnownOffsetRange| start.map_or(range.first, |start| range.first.max(start));
        for run in runs {
            if self
                .done
                .missing_ranges(from(&run.first), run.last)
                .is_empty()
            {
                continue;
            }
            for range in run.ranges(self.originals, self.broker.policy.read_mode) {
                let range = range?;
                self.report_undelivered(&range, from(&range))?;
            }
        }
        Ok(())
    }

    /// Reports destroyed bytes of a compacted log, unless a repair has restored them or no
    /// application misses their records.
    fn report_uncounted(&mut self, range: DestroyedRange) {
        let DestroyedRange { place, first, last } = range;
        let delivered = self.done.first_at_or_after(first);
        let is_restored = delivered.is_some_and(|at| at <= last && !self.markers.contains(at));
        let is_marker = place.length == MARKER_BYTES && self.history.spans().next().is_some();
        let is_in_file = place.file != self.served.dir;
        let loss = self.new_loss(first, LossFate::Gone, is_in_file.then_some(&place));
        if last < self.served.start || loss.refetched || is_restored {
            return;
        }
        if loss.is_user_message() && !is_marker {
            self.uncounted.push(place);
        }
        if self.served.replication == ReplicationRole::Follower {
            self.kept_by_followers.push(loss);
        }
    }

    /// Reports the offsets after the end of the files that must have existed: those before the high
    /// watermark or a committed offset. Committed offsets prove nothing for a follower, which may
    /// not have fetched that far.
    fn report_missing_end(&mut self, last: Option<i64>, ends: &CheckpointedEnds) {
        let served = &self.served;
        let newest = self.originals.last().map_or(served.end, |last| last.base);
        let mut first = last.map_or(newest, |last| last.saturating_add(1).max(newest));
        // Records that a repair has copied from a replica are there again. A marker that it has
        // appended replaces no record.
        let appended = self
            .markers
            .missing_ranges(first, served.end.saturating_sub(1));
        if !appended.is_empty() {
            first = served.end;
        }
        let committed = match served.replication {
            ReplicationRole::Follower => None,
            _ => self.committed.map(|committed| *committed.end()),
        };
        let high_watermark = ends.high_watermarks.get(served.dir.as_str()).copied();
        let is_plausible = |end: &i64| first < *end && end.abs_diff(first) <= MAX_MISSING_OFFSETS;
        let proofs = [committed, high_watermark].into_iter().flatten();
        let Some(end) = proofs.filter(is_plausible).max() else {
            return;
        };
        if served.start <= end {
            first = first.max(served.start);
        }
        if let Some(&cleaned) = ends.cleaned.get(served.dir.as_str())
            && first < cleaned.min(end)
        {
            let place = Location::whole(&served.dir, 0);
            let last = cleaned.min(end).saturating_sub(1);
            self.report_uncounted(DestroyedRange { place, first, last });
            first = cleaned;
        }
        if first >= end {
            return;
        }
        let more = end.abs_diff(first).saturating_sub(1);
        let mut loss = self.new_loss(first, LossFate::Gone, None);
        // A single offset directly after the records of a transaction is taken for its marker.
        let ends_transaction = self
            .history
            .spans()
            .any(|span| span.last.checked_add(1) == Some(first));
        if more == 0 && ends_transaction {
            loss = loss.with_kind(LossKind::Internal);
        }
        self.emit_loss(Loss {
            evidence: LossEvidence::Offset,
            more,
            ..loss
        });
    }

    fn report_undelivered(&mut self, range: &KnownOffsetRange, from: i64) -> Result<(), ReadError> {
        for (from, last) in self.done.missing_ranges(from, range.last) {
            match &range.by {
                OffsetEvidence::Batch(path, batch) => {
                    self.report_lost_batch_records(from, last, path, batch, None)?
                }
                OffsetEvidence::Neighbours(path, batch) => {
                    self.report_lost_batch_records(from, last, path, batch, Some(range.first))?;
                }
                OffsetEvidence::Header(place) => {
                    self.report_unreadable(from, last, Some(place), true)
                }
                OffsetEvidence::Gap(place) => {
                    self.report_unreadable(from, last, place.as_ref(), false)
                }
            }
        }
        Ok(())
    }

    /// Reports records that cannot be read, and that are known only from a batch header or a gap in
    /// the offsets.
    fn report_unreadable(
        &mut self,
        first: i64,
        last: i64,
        place: Option<&Location>,
        has_header: bool,
    ) {
        let (fate, evidence) = match place {
            Some(place) if has_header && self.is_truncated(place) => {
                (LossFate::Cut, LossEvidence::Record)
            }
            _ if has_header => (LossFate::Damaged, LossEvidence::Record),
            _ => (LossFate::Gone, LossEvidence::Gap),
        };
        // Nothing is known about the individual records of a missing file, so they are reported as
        // one loss.
        if place.is_none() {
            let loss = self.new_loss(first, fate, None);
            self.emit_loss(Loss {
                evidence,
                more: last.abs_diff(first),
                ..loss
            });
            return;
        }
        for offset in first..=last {
            let mut loss = self.new_loss(offset, fate, place);
            if first == last
                && place.is_some_and(|place| place.length == MARKER_BYTES)
                && self.history.spans().next().is_some()
            {
                loss = loss.with_kind(LossKind::Internal);
            }
            self.emit_loss(Loss { evidence, ..loss });
        }
    }

    /// Reports the records of a batch with a valid checksum. The batch can still be undecodable, if
    /// it was written that way or its checksum was recomputed. `true_base` is the batch's real base
    /// offset, if the stored one is wrong.
    fn report_lost_batch_records(
        &mut self,
        first: i64,
        last: i64,
        path: &StorePath,
        batch: &LocatedBatchHeader,
        true_base: Option<i64>,
    ) -> Result<(), ReadError> {
        if batch.is_control() {
            return Ok(());
        }
        let place = Location::before(path, batch.position, batch.size);
        let is_cut = self.is_truncated(&place);
        let read = self.decode_records(path, batch)?;
        let stored_offset = match read.records.first() {
            Some(record) if !batch.is_v2() => record.offset,
            _ => batch.offset,
        };
        let is_aborted = self.history.is_aborted(batch);
        let moved = true_base.map_or(0, |true_base| true_base.wrapping_sub(stored_offset));
        let mut next = first;
        for record in &read.records {
            let offset = record.offset.wrapping_add(moved);
            if !(next..=last).contains(&offset) {
                continue;
            }
            next = offset.saturating_add(1);
            // A record counts as damaged only if its own batch fails to decode.
            // A record that is blocked by another batch is unreachable instead.
            let is_broken = read.fault.is_some() && self.stops.contains(offset);
            let fate = match (is_cut, is_broken || moved != 0) {
                (true, _) => LossFate::Cut,
                (false, true) => LossFate::Damaged,
                (false, false) => LossFate::Unreachable,
            };
            let mut loss = self.new_loss(offset, fate, Some(&place));
            if is_aborted && loss.is_user_message() {
                loss = loss.with_kind(LossKind::Aborted);
            }
            self.emit_loss(Loss {
                readable: !is_broken,
                store_timestamp: Some(record.timestamp).filter(|time| *time >= 0),
                keys: key_text(record),
                ..loss
            });
        }
        // Report the offsets that could not be decoded as lost. Skip a compacted batch, because
        // some of its offsets may have had no record.
        let is_possible = last.abs_diff(first) < max_records_in(batch.size);
        if read.fault.is_some() && !batch.is_compacted() && is_possible {
            let fate = if is_cut {
                LossFate::Cut
            } else {
                LossFate::Damaged
            };
            for offset in next..=last {
                let loss = self.new_loss(offset, fate, Some(&place));
                self.emit_loss(loss);
            }
        }
        Ok(())
    }

    fn emit_loss(&mut self, loss: Loss) {
        let offset = loss.slot.offset();
        self.done
            .add(offset, offset.saturating_add_unsigned(loss.more));
        let slowest = self.committed.map(|committed| *committed.start());
        loss.split_at_committed(slowest, self.visit);
    }

    fn new_loss(&self, offset: i64, fate: LossFate, place: Option<&Location>) -> Loss {
        let name = &self.served.name;
        let slot = Slot::Partition {
            partition: name.partition,
            offset,
        };
        let kind = if layout::INTERNAL_TOPICS.contains(&name.topic.as_str()) {
            LossKind::Internal
        } else {
            LossKind::User
        };
        let served = &self.served;
        Loss {
            fate,
            evidence: LossEvidence::Record,
            place: place.cloned(),
            refetched: served.replication == ReplicationRole::Follower
                && (served.is_stray || offset >= served.end),
            ..Loss::bare(name.topic.clone(), slot).with_kind(kind)
        }
    }

    /// Returns true if startup truncated or deleted the bytes at `place`.
    fn is_truncated(&self, place: &Location) -> bool {
        let base = layout::offset_from_name(place.file.name()).ok();
        let segment = base.and_then(|base| self.served.segments.get(&base));
        match segment.filter(|segment| segment.path() == place.file) {
            Some(segment) => segment.size <= place.offset,
            None => self.broker.disk.find(&place.file).is_none(),
        }
    }

    fn decode_records(
        &mut self,
        path: &StorePath,
        batch: &LocatedBatchHeader,
    ) -> Result<DecodedRecords, ReadError> {
        let segment = self.originals.iter().find(|segment| segment.path == *path);
        let Some(InputSegment { file, .. }) = segment else {
            return Ok(DecodedRecords::default());
        };
        let mut batches =
            BatchReader::with_small_buffer(&**file, path, batch.position, batch.end())
                .with_read_mode(self.broker.policy.read_mode);
        let used = self.decoded_bytes.entry(path.clone()).or_default();
        match batches.records_within_budget(batch, used) {
            Ok(read) => Ok(read),
            Err(BrokerException::Read(error)) => Err(error),
            Err(_) => Ok(DecodedRecords::default()),
        }
    }
}

fn key_text(record: &Record) -> Option<String> {
    let key = record.key.as_deref()?;
    Some(String::from_utf8_lossy(key).into_owned())
}
