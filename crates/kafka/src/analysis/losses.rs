//! Lists the lost records: those that the input files show to have existed, minus those that a
//! consumer receives after startup.
//!
//! Records before the log start offset were deleted on purpose and are not losses. Records before
//! the first segment are not counted either, because they cannot be told apart from deliberately
//! deleted ones. Records after the last one in the files are reported only if the high watermark or
//! a consumer group's committed offset is higher.

use super::consumer::{
    DeliveredOffsets, KnownOffsets, LoadedBroker, ServedPartition, consume_partition,
};
use super::coordinator_log::TransactionCoordinatorLog;
use super::log_end::CheckpointedEnds;
use super::lost_transactions::{CoordinatorCoverage, LostCommits, PartitionTransactions};
use super::offset_set::OffsetSet;
use super::transactions::{
    TransactionHistory, TransactionOutcome, TransactionSpan, read_aborted_transactions,
};
use crate::contents::records::key_as_text;
use crate::format::batch::MARKER_BYTES;
use crate::format::index::AbortedTxn;
use crate::format::layout::{self, DirSuffix};
use crate::format::record::{DecodedRecords, RecordError};
use crate::ids;
use crate::release::SegmentReadMode;
use crate::startup::batches::{BatchReader, LocatedBatchHeader, max_records_in};
use crate::startup::{StartupContext, none_if_thrown};
use crate::survey::offset_evidence::{
    ConsecutiveBatches, DestroyedRange, KnownOffsetRange, MAX_MISSING_OFFSETS, OffsetEvidence,
    ScannedOffsets, scan_offsets,
};
use crate::survey::replica_ends::highest_end_of_replicas;
use crate::survey::runs::Piece;
use crate::survey::segments::{InputSegment, input_segments};
use crate::topics::{self, Reader};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use storescope_bytes::store::same_bytes::share_bytes;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryResult;
use storescope_model::facts;
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::losses::{Loss, LossEvidence, LossFate, LossKind, Slot};
use storescope_model::scope::partition_folder;
use storescope_model::{Fact, Finding, Location, Progress, Scope, Severity};

/// The lowest and the highest committed offset of all groups, by the partition's folder.
pub(crate) type CommittedOffsetRanges = BTreeMap<String, RangeInclusive<i64>>;

/// The offsets between which a producer's transactional records count as aborted although they
/// were, or may have been, committed, by producer ID.
type HiddenRecords = BTreeMap<i64, OffsetSet>;

/// The problems that consumers have after startup apart from lost records: getting stuck, and wrong
/// transaction outcomes.
#[derive(Default)]
pub(crate) struct ConsumerVisibleProblems {
    /// The folders of partitions in which a consumer gets stuck.
    pub blocked_partitions: BTreeSet<StorePath>,
    /// Counts of the aborted records that consumers receive, the committed records that they do
    /// not, and the transactions affected. See
    /// [`storescope_model::result::effects::StartupSideEffects`].
    pub aborted_delivered: u64,
    pub committed_hidden: u64,
    pub transactions_changed: u64,
    /// Warnings about the first transactions that the index marks as aborted although they
    /// committed or their outcome is unknown, and about the first aborted one that it lacks.
    pub notes: Vec<Finding>,
    /// The places at which a compacted log has lost at least one user record, and the files cannot
    /// show how many.
    pub uncounted: Vec<Location>,
    /// One lost record for each of those places.
    pub unlisted: Vec<Loss>,
    /// The destroyed ranges of compacted logs that a follower keeps, each as a loss at its first
    /// possible offset.
    pub kept_by_followers: Vec<Loss>,
    /// The fillers of earlier releases that the broker serves. Each stops some clients.
    pub outdated_fillers: Vec<Location>,
    pub lost_commits: LostCommits,
}

impl ConsumerVisibleProblems {
    /// Returns the note that the counts of lost records are lower bounds, if they are.
    pub fn uncounted_loss_note(&self) -> Option<Finding> {
        let note = note_about_places(ids::PLAN_UNCOUNTED_LOSS, &self.uncounted)?;
        let paths = self.uncounted.iter().map(|place| place.file.as_str());
        let folders = BTreeSet::from_iter(paths.filter_map(partition_folder));
        Some((folders.iter().map(Scope::partition)).fold(note, Finding::about))
    }

    /// Returns the note that some clients will stop at the fillers of an earlier release.
    pub fn outdated_filler_note(&self) -> Option<Finding> {
        note_about_places(ids::PLAN_OUTDATED_FILLERS, &self.outdated_fillers)
    }

    /// Counts the transactions whose outcome differs from what the transaction `index` says after
    /// startup, and adds notes about the first few. Only the stable offsets count, because
    /// `read_committed` consumers read no others. Returns the records that the index wrongly hides.
    fn record_changed_transaction_outcomes(
        &mut self,
        history: &TransactionHistory,
        partition: &ServedPartition,
        index: &[AbortedTxn],
    ) -> HiddenRecords {
        const MAX_FINDINGS: usize = 10;
        let mut hidden = HiddenRecords::new();
        let mut aborted_by_producer: BTreeMap<i64, OffsetSet> = BTreeMap::new();
        for txn in index {
            let offsets = aborted_by_producer.entry(txn.producer_id).or_default();
            offsets.add(txn.first_offset, txn.last_offset);
        }
        let last_stable_offset = partition
            .oldest_open_transaction()
            .map_or(partition.end, |open| open.first_offset);
        let stable_offsets = partition.start..last_stable_offset;
        for span in history
            .spans()
            .filter(|span| stable_offsets.contains(&span.last))
        {
            let listed = aborted_by_producer.get(&span.producer);
            let is_hidden = listed.is_some_and(|offsets| offsets.contains(span.last));
            // An entry can also begin too late.
            let first = span.first.max(partition.start);
            let shown = listed.map_or(u64::MAX, |it| {
                OffsetSet::count(&it.missing_ranges(first, span.last))
            });
            let shown = if is_hidden {
                shown.min(span.records)
            } else {
                span.records
            };
            match span.outcome {
                TransactionOutcome::Aborted if !is_hidden || shown > 0 => {
                    if self.aborted_delivered == 0 {
                        let id = ids::PLAN_SHOWS_TRANSACTION;
                        self.notes.push(transaction_note(id, &partition.dir, span));
                    }
                    self.aborted_delivered = self.aborted_delivered.saturating_add(shown);
                }
                TransactionOutcome::Committed | TransactionOutcome::Unknown if is_hidden => {
                    self.committed_hidden = self.committed_hidden.saturating_add(span.records);
                    let offsets = hidden.entry(span.producer).or_default();
                    offsets.add(span.first, span.last);
                    if self.notes.len() < MAX_FINDINGS {
                        let id = ids::PLAN_HIDES_TRANSACTION;
                        self.notes.push(transaction_note(id, &partition.dir, span));
                    }
                }
                _ => continue,
            }
            self.transactions_changed = self.transactions_changed.saturating_add(1);
        }
        hidden
    }
}

/// Returns a warning that names the first of `places` and counts them, if there are any.
fn note_about_places(id: &str, places: &[Location]) -> Option<Finding> {
    let place = places.first()?;
    let facts = facts! { path = &place.file, places = places.len() };
    Some(Finding::new(
        id,
        Severity::Warning,
        Some(place.clone()),
        facts,
    ))
}

fn transaction_note(id: &str, dir: &StorePath, span: &TransactionSpan) -> Finding {
    let facts = facts! {
        path = dir,
        records = span.records,
        first = Fact::word(span.first.to_string()),
        last = Fact::word(span.last.to_string()),
        producer = Fact::word(span.producer.to_string()),
    };
    Finding::new(id, Severity::Warning, None, facts).about(Scope::partition(dir))
}

/// Passes every lost record to `visit`, using the `committed` offsets as further evidence of what
/// existed. Unlike [`losses`], this also returns the transactions whose outcome changes.
pub(crate) fn scan_losses_as_consumer(
    original: &Store,
    recovery: &RecoveryResult,
    committed: &CommittedOffsetRanges,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<ConsumerVisibleProblems, ReadError> {
    let outcome = &recovery.outcome;
    let serves = outcome.end.gets_ready();
    let truncated: BTreeSet<&str> = outcome
        .partitions
        .iter()
        .filter(|log| log.cut_bytes() > 0)
        .map(|log| log.name.as_str())
        .collect();
    let loaded = recovery.memory.downcast_ref::<LoadedBroker>();
    let (Some(loaded), Some(stage)) = (loaded, recovery.stages.first()) else {
        return Ok(ConsumerVisibleProblems::default());
    };
    let mut scan = LossScan {
        recovered: stage.after.to_store(),
        coordinator: TransactionCoordinatorLog::new(original),
        broker: loaded.context_for_reading(original, &stage.after, progress),
        ends: CheckpointedEnds::read(original, &loaded.policy)?,
        committed,
        is_only_coordinator: loaded.is_only_transaction_coordinator,
        problems: ConsumerVisibleProblems::default(),
    };
    scan.broker.read.of = outcome.ledger.total.bytes;
    for partition in &loaded.partitions {
        // Consumers never read `-future`, `-delete` or `-stray` folders, or a deleted topic.
        if partition.name.mark == DirSuffix::None
            && !loaded.history.retired.contains(&partition.dir)
        {
            // A startup that fails serves nothing, so an intact record counts only if recovery
            // truncates it. One that is already missing counts as under any other plan.
            let is_truncated = truncated.contains(partition.dir.as_str());
            scan.scan_partition(partition.clone(), &mut |loss| {
                if serves || !loss.readable || is_truncated && loss.fate == LossFate::Cut {
                    visit(loss);
                }
            })?;
        }
    }
    Ok(scan.problems)
}

/// The state of a search for lost records in all partitions.
struct LossScan<'s> {
    /// The directory after startup.
    recovered: Store,
    coordinator: TransactionCoordinatorLog<'s>,
    broker: StartupContext<'s>,
    ends: CheckpointedEnds,
    committed: &'s CommittedOffsetRanges,
    is_only_coordinator: bool,
    problems: ConsumerVisibleProblems,
}

impl LossScan<'_> {
    /// Passes the lost records of one partition to `visit`, and records its other problems.
    fn scan_partition(
        &mut self,
        mut served: ServedPartition,
        visit: &mut dyn FnMut(Loss),
    ) -> Result<(), ReadError> {
        let store = self.broker.store;
        let read_mode = self.broker.policy.read_mode;
        let segments = input_segments(store, read_mode, &served.dir)?;
        let Some(start) = first_offset_to_scan(&served, &segments) else {
            return Ok(());
        };
        served.start = start;
        let report_progress = &mut |bytes| self.broker.report_bytes_read(bytes);
        let ScannedOffsets {
            runs,
            uncounted,
            outdated_fillers,
        } = scan_offsets(&segments, read_mode, report_progress)?;
        if !outdated_fillers.is_empty() && !served.is_stray {
            self.record_outdated_fillers(&served)?;
        }
        let history = TransactionHistory::read(
            store,
            &served.name,
            &segments,
            &runs,
            read_mode,
            &self.coordinator,
        )?;
        let (delivered, hidden) = self.consume(&mut served, &segments, &runs, &history)?;
        let read_transactions = || {
            let aborted = read_aborted_transactions(store, &served.dir)?;
            let known = served.transaction_epochs.keys().copied();
            let coverage =
                coordinator_coverage(store, read_mode, &self.ends, self.is_only_coordinator)?;
            PartitionTransactions::new(
                &served.name,
                &history,
                aborted,
                known,
                &self.coordinator,
                coverage,
            )
        };
        let mut collector = LossCollector {
            segments: &segments,
            broker: &self.broker,
            committed: self.committed.get(served.dir.as_str()),
            served: &served,
            history: &history,
            transactions: &LazyCell::new(Box::new(read_transactions)),
            accounted_for: delivered.offsets.clone(),
            delivered,
            hidden,
            problems: &mut self.problems,
            reader: None,
            visit,
        };
        for range in uncounted {
            collector.report_uncounted(range);
        }
        collector.report_all_undelivered_records(&runs)?;
        collector.report_missing_end(highest_offset(&runs), &self.ends)
    }

    /// Records the fillers of earlier releases that remain after the repairs and the startup.
    fn record_outdated_fillers(&mut self, served: &ServedPartition) -> Result<(), ReadError> {
        let read_mode = self.broker.policy.read_mode;
        let mut segments = input_segments(&self.recovered, read_mode, &served.dir)?;
        // The segments that are not examined cannot be repaired either.
        segments.retain(|segment| self.broker.store.get(&segment.path).is_some());
        for filler in scan_offsets(&segments, read_mode, &mut drop)?.outdated_fillers {
            let batch = filler.intact.batch;
            let place = Location::before(&filler.path, batch.position, batch.size);
            self.problems.outdated_fillers.push(place);
        }
        Ok(())
    }

    /// See [`KnownOffsets::consumed_to`]. The broker, the cleaner and a state store read their logs
    /// from the beginning.
    fn consumed_to(&self, log: &ServedPartition) -> i64 {
        let topic = &log.name.topic;
        let is_read_again = self.broker.settings.retention(topic).compacts
            || topics::find(topic).is_some_and(|row| row.reader != Reader::Group);
        let committed = self.committed.get(log.dir.as_str());
        committed
            .filter(|_| !is_read_again)
            .map_or(i64::MIN, |offsets| *offsets.start())
    }

    /// Returns the offsets of a segment that belong to [`KnownOffsets::served`]. It has some only
    /// if the broker serves one run of it, unchanged and under a valid index.
    fn served_offsets(
        &self,
        log: &ServedPartition,
        input: &InputSegment,
        consumed_to: i64,
    ) -> Result<Option<RangeInclusive<i64>>, ReadError> {
        let read_mode = self.broker.policy.read_mode;
        let survey = input.survey(read_mode)?;
        let first_run = survey.pieces.first().and_then(Piece::run);
        let Some((run, segment)) = first_run.zip(log.segments.get(&input.base)) else {
            return Ok(None);
        };
        let is_served = |file, path: &StorePath, bytes| {
            (self.recovered.get(path)).is_some_and(|served| share_bytes(file, served, &(0..bytes)))
        };
        let has_valid_index = log.reindexed.contains(&input.base)
            || survey
                .indexes
                .as_ref()
                .is_ok_and(|report| report.leads_to_every_batch)
                && (input.indexes.offsets.as_ref()).is_some_and(|index| {
                    is_served(index, &segment.offset_index.path, index.size())
                });
        let next_segment = log.segments.range(input.base.saturating_add(1)..).next();
        let end = next_segment.map_or(log.end, |(base, _)| log.end.min(*base));
        let is_ordinary = run.is_dense
            && !(run.has_zstd && read_mode.lacks_zstd())
            && input.base <= run.first.base
            && run.last.last < end
            && run.bytes().end == segment.size
            && is_served(&input.file, &segment.path(), segment.size)
            && has_valid_index;
        let last = match run.has_compression {
            true => run.last.last.min(consumed_to.saturating_sub(1)),
            false => run.last.last,
        };
        Ok(is_ordinary.then_some(run.first.base..=last))
    }

    /// Reads a partition as a consumer does, and records whether it gets stuck or sees a
    /// transaction with the wrong outcome. A stray partition delivers nothing.
    fn consume(
        &mut self,
        served: &mut ServedPartition,
        segments: &[InputSegment],
        runs: &[ConsecutiveBatches],
        history: &TransactionHistory,
    ) -> Result<(DeliveredOffsets, HiddenRecords), ReadError> {
        if served.is_stray {
            return Ok(Default::default());
        }
        let mut known = KnownOffsets {
            intact: OffsetSet::default(),
            served: OffsetSet::default(),
            consumed_to: self.consumed_to(served),
        };
        for segment in segments {
            if let Some(offsets) = self.served_offsets(served, segment, known.consumed_to)? {
                known.served.add(*offsets.start(), *offsets.end());
            }
        }
        for run in runs {
            if matches!(run.first_range.evidence, OffsetEvidence::Batch(..)) {
                known.intact.add(run.first_range.first, run.last);
            }
        }
        let delivered = consume_partition(&mut self.broker, served, &known)?;
        if !delivered.blocked.is_empty() {
            self.problems.blocked_partitions.insert(served.dir.clone());
        }
        if !history.has_transactions() {
            return Ok((delivered, HiddenRecords::new()));
        }
        let index = read_aborted_transactions(&self.recovered, &served.dir)?;
        let hidden = self
            .problems
            .record_changed_transaction_outcomes(history, served, &index);
        Ok((delivered, hidden))
    }
}

/// Returns the offset from which a partition is searched for losses. The search begins at the first
/// segment of the input, because a quick answer leaves out the earlier, unaffected segments.
fn first_offset_to_scan(served: &ServedPartition, segments: &[InputSegment]) -> Option<i64> {
    match segments.first() {
        Some(first) if served.segments.contains_key(&first.base) => {
            Some(served.start.max(first.base))
        }
        Some(_) => Some(served.start),
        None if served.start < served.end => Some(served.end),
        // Without any segment, nothing shows which records retention had already deleted.
        None => None,
    }
}

/// Judges the partitions of the coordinator's log in `store`.
fn coordinator_coverage(
    store: &Store,
    read_mode: SegmentReadMode,
    ends: &CheckpointedEnds,
    is_only_coordinator: bool,
) -> Result<CoordinatorCoverage, ReadError> {
    let dirs = store
        .dirs()
        .filter(|dir| dir.as_str().starts_with(layout::TRANSACTIONS_TOPIC));
    for dir in dirs.filter(|dir| layout::parse_dir_name(dir.as_str(), &[]).is_some()) {
        let scanned = scan_offsets(
            &input_segments(store, read_mode, dir)?,
            read_mode,
            &mut drop,
        )?;
        let is_intact = |run: &ConsecutiveBatches| {
            matches!(run.first_range.evidence, OffsetEvidence::Batch(..))
        };
        let end = highest_offset(&scanned.runs).map_or(0, |last| last.saturating_add(1));
        let is_short = ends.high_watermarks.get(dir.as_str()) > Some(&end);
        if is_short || !scanned.uncounted.is_empty() || !scanned.runs.iter().all(is_intact) {
            return Ok(CoordinatorCoverage::Incomplete);
        }
    }
    Ok(match is_only_coordinator {
        true => CoordinatorCoverage::Complete,
        false => CoordinatorCoverage::Intact,
    })
}

fn highest_offset(runs: &[ConsecutiveBatches]) -> Option<i64> {
    runs.iter().map(|run| run.last).max()
}

/// A partition's transactions, which are looked into only if it loses records.
type LazyTransactions<'a> = LazyCell<
    Result<PartitionTransactions<'a>, ReadError>,
    Box<dyn FnOnce() -> Result<PartitionTransactions<'a>, ReadError> + 'a>,
>;

/// Collects the lost records of one partition.
struct LossCollector<'a, 't, 's> {
    broker: &'a StartupContext<'s>,
    segments: &'a [InputSegment],
    served: &'a ServedPartition,
    history: &'a TransactionHistory,
    transactions: &'a LazyTransactions<'t>,
    committed: Option<&'a RangeInclusive<i64>>,
    delivered: DeliveredOffsets,
    /// The offsets that are delivered or already reported as lost. Tracking them avoids reporting a
    /// duplicated batch twice.
    accounted_for: OffsetSet,
    /// Of the delivered records, those that `read_committed` consumers skip.
    hidden: HiddenRecords,
    problems: &'a mut ConsumerVisibleProblems,
    /// The reader of the last segment with lost records. It keeps that segment's budget for
    /// decompression.
    reader: Option<BatchReader<'a>>,
    visit: &'a mut dyn FnMut(Loss),
}

impl<'a, 't> LossCollector<'a, 't, '_> {
    fn transactions(&self) -> Result<&'a PartitionTransactions<'t>, ReadError> {
        LazyCell::force(self.transactions)
            .as_ref()
            .map_err(Clone::clone)
    }

    /// Reports the records in `runs` that a consumer does not receive.
    fn report_all_undelivered_records(
        &mut self,
        runs: &[ConsecutiveBatches],
    ) -> Result<(), ReadError> {
        let data_end = highest_offset(runs).map_or(0, |last| last.saturating_add(1));
        // Ignore a log start offset that is past all data. It is an error and not a deliberate
        // deletion, so the records count as lost.
        let log_start = if self.served.start <= data_end {
            self.served.start
        } else {
            i64::MIN
        };
        for run in runs {
            let first = run.first_range.first.max(log_start);
            let is_delivered = self.accounted_for.first_missing_from(first) > run.last;
            let may_be_hidden = run.has_transactions && !self.hidden.is_empty();
            if self.has_its_markers_again(&run.first_range) || is_delivered && !may_be_hidden {
                continue;
            }
            for range in run.ranges(self.segments, self.broker.policy.read_mode) {
                let range = range?;
                let from = range.first.max(log_start);
                self.report_if_hidden(&range, from)?;
                self.report_undelivered(&range, from)?;
            }
        }
        Ok(())
    }

    /// Reports a delivered batch whose transaction wrongly counts as aborted.
    fn report_if_hidden(&mut self, range: &KnownOffsetRange, from: i64) -> Result<(), ReadError> {
        let OffsetEvidence::Batch(path, batch) = &range.evidence else {
            return Ok(());
        };
        let producer = batch.header.producer_id().ok();
        let offsets = producer.and_then(|producer| self.hidden.get(&producer));
        let is_hidden = batch.is_transactional() && offsets.is_some_and(|it| it.contains(from));
        if is_hidden && self.accounted_for.contains(from) {
            self.report_lost_batch_records(from..=range.last, path, batch, None)?;
        }
        Ok(())
    }

    /// Returns true if a destroyed range had the size of one marker for each of its offsets, and a
    /// repair has written them all.
    fn has_its_markers_again(&self, range: &KnownOffsetRange) -> bool {
        let (OffsetEvidence::Header(place) | OffsetEvidence::Gap(Some(place))) = &range.evidence
        else {
            return false;
        };
        let offsets = OffsetSet::count(&[(range.first, range.last)]);
        place.length == offsets.saturating_mul(MARKER_BYTES)
            && self.delivered.markers.first_missing_from(range.first) > range.last
    }

    /// Reports destroyed bytes of a compacted log, unless a repair has restored them or no
    /// application misses their records.
    fn report_uncounted(&mut self, range: DestroyedRange) {
        let DestroyedRange { place, first, last } = range;
        let delivered = self.accounted_for.first_at_or_after(first);
        let is_restored =
            delivered.is_some_and(|at| at <= last && !self.delivered.markers.contains(at));
        let is_marker = self.may_be_marker(&place);
        let is_in_file = place.file != self.served.dir;
        let loss = self.new_loss(first, LossFate::Gone, is_in_file.then_some(&place));
        if last < self.served.start || loss.refetched || is_restored {
            return;
        }
        if loss.is_user_message() && !is_marker {
            self.problems.uncounted.push(place);
            self.problems.unlisted.push(loss.clone());
        } else if is_in_file && !loss.is_user_message() && !self.is_truncated(&place) {
            // A coordinator cannot load past these bytes. Their first offset stands for them.
            let evidence = LossEvidence::Gap;
            self.emit_loss(Loss {
                evidence,
                ..loss.clone()
            });
        }
        if self.served.replication == ReplicationRole::Follower {
            self.problems.kept_by_followers.push(loss);
        }
    }

    /// Reports the offsets after the end of the files that must have existed. `last_known` is the
    /// highest offset in the files.
    fn report_missing_end(
        &mut self,
        last_known: Option<i64>,
        ends: &CheckpointedEnds,
    ) -> Result<(), ReadError> {
        let mut first = self.first_offset_after_files(last_known);
        let Some(end) = self.proven_log_end(first, ends) else {
            return Ok(());
        };
        // A log start offset past the end is an error and not a deliberate deletion.
        if self.served.start <= end {
            first = first.max(self.served.start);
        }
        // Compaction has removed an unknown number of the records before the cleaner's offset.
        if let Some(&cleaner_offset) = ends.cleaned.get(self.served.dir.as_str())
            && first < cleaner_offset.min(end)
        {
            let place = Location::whole(&self.served.dir, 0);
            let last = cleaner_offset.min(end).saturating_sub(1);
            self.report_uncounted(DestroyedRange { place, first, last });
            first = cleaner_offset;
        }
        if first >= end {
            return Ok(());
        }
        // The offsets that no node has are divided into kinds on their own, so their count is the
        // same whether or not a repair copies the others.
        let (store, read_mode) = (self.broker.store, self.broker.policy.read_mode);
        let replicas_end = highest_end_of_replicas(store, read_mode, &self.served.dir)?;
        if let Some(cut) = replicas_end.filter(|cut| first < *cut && *cut < end) {
            self.report_unknown(first, cut.saturating_sub(1), None, LossEvidence::Offset)?;
            first = cut;
        }
        self.report_unknown(first, end.saturating_sub(1), None, LossEvidence::Offset)
    }

    /// Returns the first offset that neither the input files nor a repair provide.
    fn first_offset_after_files(&self, last_known: Option<i64>) -> i64 {
        let log_end = self.served.end;
        let last_base = self.segments.last().map_or(log_end, |segment| segment.base);
        let files_end = last_known.map_or(last_base, |last| last.saturating_add(1).max(last_base));
        // Records that a repair has copied from a replica are there again. A marker that it has
        // appended replaces no record.
        let restored = self
            .delivered
            .markers
            .missing_ranges(files_end, log_end.saturating_sub(1));
        if restored.is_empty() {
            files_end
        } else {
            log_end
        }
    }

    /// Returns the highest plausible log end after `files_end` that the high watermark or a
    /// committed offset proves. Committed offsets prove nothing for a follower, which may not have
    /// fetched that far.
    fn proven_log_end(&self, files_end: i64, ends: &CheckpointedEnds) -> Option<i64> {
        let committed = match self.served.replication {
            ReplicationRole::Follower => None,
            _ => self.committed.map(|committed| *committed.end()),
        };
        let high_watermark = ends.high_watermarks.get(self.served.dir.as_str()).copied();
        [committed, high_watermark]
            .into_iter()
            .flatten()
            .filter(|end| files_end < *end && end.abs_diff(files_end) <= MAX_MISSING_OFFSETS)
            .max()
    }

    fn report_undelivered(&mut self, range: &KnownOffsetRange, from: i64) -> Result<(), ReadError> {
        for (first, last) in self.accounted_for.missing_ranges(from, range.last) {
            let offsets = first..=last;
            match &range.evidence {
                OffsetEvidence::Batch(path, batch) => {
                    self.report_lost_batch_records(offsets, path, batch, None)?
                }
                OffsetEvidence::Neighbours(path, batch) => {
                    self.report_lost_batch_records(offsets, path, batch, Some(range.first))?
                }
                OffsetEvidence::Header(location) => self.report_damaged_batch(offsets, location)?,
                OffsetEvidence::Gap(location) => {
                    // Only the entire gap has the size of the damage.
                    let is_entire = (first, last) == (range.first, range.last);
                    let place = location.as_ref().map(|place| (place, is_entire));
                    self.report_unknown(first, last, place, LossEvidence::Gap)?;
                }
            }
        }
        Ok(())
    }

    /// Reports records that are known only from the header of their batch.
    fn report_damaged_batch(
        &mut self,
        offsets: RangeInclusive<i64>,
        location: &Location,
    ) -> Result<(), ReadError> {
        let (first, last) = offsets.clone().into_inner();
        let reader = self.reader_of(&location.file)?;
        reader.skip_to(location.offset);
        let header = none_if_thrown(reader.peek(u64::MAX))?.flatten();
        let header = header.filter(LocatedBatchHeader::is_transactional);
        let producer = header
            .as_ref()
            .and_then(|batch| batch.header.producer_id().ok());
        let is_marker = self.may_be_marker(location)
            || header.is_some_and(|batch| batch.is_control() && batch.size == MARKER_BYTES);
        let mut loss = self.new_loss(first, self.unreadable_fate(location), Some(location));
        if is_marker && first == last {
            loss = loss.with_kind(LossKind::Internal);
        } else if let Some(producer) = producer.filter(|_| loss.is_user_message()) {
            if self.transactions()?.is_aborted(producer, first) {
                loss = loss.with_kind(LossKind::Aborted);
            } else {
                self.add_lost_commits(Some(producer), first, last)?;
            }
        }
        for offset in offsets {
            let row = self.new_loss(offset, loss.fate, Some(location));
            self.emit_loss(Loss {
                kind: loss.kind,
                internal: loss.internal,
                ..row
            });
        }
        Ok(())
    }

    /// Reports offsets of which nothing is left. `place` has the bytes that held them, and says
    /// whether those held no other offsets. Without it a row stands for many offsets, because a
    /// missing file can have held millions.
    fn report_unknown(
        &mut self,
        first: i64,
        last: i64,
        place: Option<(&Location, bool)>,
        evidence: LossEvidence,
    ) -> Result<(), ReadError> {
        let parts = if topics::is_internal(&self.served.name.topic) {
            vec![(first, last, LossKind::Internal)]
        } else {
            let bytes = place.and_then(|(place, is_entire)| is_entire.then_some(place.length));
            self.transactions()?.divide(first, last, bytes)
        };
        if parts.iter().any(|(.., kind)| *kind == LossKind::User) {
            self.add_lost_commits(None, first, last)?;
        }
        let place = place.map(|(place, _)| place);
        for (from, to, kind) in parts {
            let (rows, more) = match place {
                Some(_) => (from..=to, 0),
                None => (from..=from, to.abs_diff(from)),
            };
            for offset in rows {
                let loss = self.new_loss(offset, LossFate::Gone, place).with_kind(kind);
                self.emit_loss(Loss {
                    evidence,
                    more,
                    ..loss
                });
            }
        }
        Ok(())
    }

    /// Notes the committed transactions that lose the records `first..=last` for good.
    fn add_lost_commits(
        &mut self,
        producer: Option<i64>,
        first: i64,
        last: i64,
    ) -> Result<(), ReadError> {
        let (log, loss) = (self.served, self.new_loss(first, LossFate::Gone, None));
        if loss.is_user_message() && !loss.refetched && !log.is_stray {
            let (transactions, delivered) = (self.transactions()?, &self.delivered.offsets);
            (self.problems.lost_commits).add(
                &log.dir,
                transactions,
                producer,
                (first, last),
                delivered,
            );
        }
        Ok(())
    }

    /// Returns the fate of records whose bytes at `location` cannot be decoded.
    fn unreadable_fate(&self, location: &Location) -> LossFate {
        if self.is_truncated(location) {
            LossFate::Cut
        } else {
            LossFate::Damaged
        }
    }

    /// Returns true if destroyed bytes have the size of a marker, in a log with transactions.
    fn may_be_marker(&self, location: &Location) -> bool {
        location.length == MARKER_BYTES && self.history.has_transactions()
    }

    /// Reports the records of a batch with a valid checksum. The batch can still be undecodable, if
    /// it was written that way or its checksum was recomputed. `true_base` is the batch's real base
    /// offset, if the stored one is wrong. A control batch is skipped, because applications never
    /// receive its records.
    fn report_lost_batch_records(
        &mut self,
        offsets: RangeInclusive<i64>,
        path: &StorePath,
        batch: &LocatedBatchHeader,
        true_base: Option<i64>,
    ) -> Result<(), ReadError> {
        if batch.is_control() {
            return Ok(());
        }
        let (first, last) = offsets.into_inner();
        let location = Location::before(path, batch.position, batch.size);
        let is_truncated = self.is_truncated(&location);
        let outcome = self.history.outcome_of(batch);
        let is_aborted = outcome == Some(TransactionOutcome::Aborted);
        let decoded = none_if_thrown(self.reader_of(path)?.records(batch))?.unwrap_or_default();
        let offset_shift =
            true_base.map_or(0, |base| base.wrapping_sub(stored_base(batch, &decoded)));
        let mut next_offset = first;
        for record in &decoded.records {
            let offset = record.offset.wrapping_add(offset_shift);
            if !(next_offset..=last).contains(&offset) {
                continue;
            }
            next_offset = offset.saturating_add(1);
            // A record is damaged if its own batch blocks the consumer or has a wrong base offset.
            // A record that is blocked by another batch is unreachable instead.
            let is_blocked_by_own_batch =
                decoded.fault.is_some() && self.delivered.blocked.contains(offset);
            let fate = if is_truncated {
                LossFate::Cut
            } else if is_blocked_by_own_batch || offset_shift != 0 {
                LossFate::Damaged
            } else {
                LossFate::Unreachable
            };
            let mut loss = self.new_loss(offset, fate, Some(&location));
            if is_aborted && loss.is_user_message() {
                loss = loss.with_kind(LossKind::Aborted);
            }
            self.emit_loss(Loss {
                readable: !is_blocked_by_own_batch,
                store_timestamp: Some(record.timestamp).filter(|time| *time >= 0),
                keys: record.key.as_deref().map(key_as_text),
                ..loss
            });
        }
        // A header that claims more records than the batch can hold proves nothing, and some
        // offsets of a compacted batch may have had no record.
        let fits_in_batch = last.abs_diff(first) < max_records_in(batch.size);
        if decoded.fault.is_some() && !batch.is_compacted() && fits_in_batch {
            // The broker has no limit on a batch's expansion, so such records are intact.
            let is_intact = decoded.fault == Some(RecordError::TooLarge);
            self.report_undecoded(next_offset..=last, &location, is_intact);
        }
        // Compaction leaves offsets without a record, and even empty batches.
        let loses_records = next_offset > first || decoded.fault.is_some();
        if loses_records && outcome == Some(TransactionOutcome::Committed) {
            self.add_lost_commits(batch.header.producer_id().ok(), first, last)?;
        }
        Ok(())
    }

    /// Reports the records after a decode error in the batch at `location`.
    fn report_undecoded(
        &mut self,
        offsets: RangeInclusive<i64>,
        location: &Location,
        is_intact: bool,
    ) {
        let fate = self.unreadable_fate(location);
        for offset in offsets {
            self.emit_loss(Loss {
                readable: is_intact && fate == LossFate::Cut,
                ..self.new_loss(offset, fate, Some(location))
            });
        }
    }

    fn emit_loss(&mut self, loss: Loss) {
        let offset = loss.slot.offset();
        self.accounted_for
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
        let kind = if topics::is_internal(&name.topic) {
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

    fn reader_of(&mut self, path: &StorePath) -> Result<&mut BatchReader<'a>, ReadError> {
        self.reader.take_if(|reader| reader.path() != path);
        match &mut self.reader {
            Some(reader) => Ok(reader),
            empty => {
                let InputSegment { path, file, .. } = InputSegment::at_path(self.segments, path)?;
                let reader = BatchReader::with_small_buffer(&**file, path, 0, file.size());
                Ok(empty.insert(reader.with_read_mode(self.broker.policy.read_mode)))
            }
        }
    }
}

/// Returns the first offset that a batch states. A legacy header holds the last offset instead.
fn stored_base(batch: &LocatedBatchHeader, decoded: &DecodedRecords) -> i64 {
    match decoded.records.first() {
        Some(record) if !batch.is_v2() => record.offset,
        _ => batch.offset,
    }
}
