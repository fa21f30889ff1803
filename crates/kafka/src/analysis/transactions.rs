//! Reconstructs the outcome of each transaction in a partition, including those whose marker is
//! destroyed.
//!
//! A transaction's outcome is known from the first of these that applies:
//!
//! 1. Its marker follows with no damage in between.
//! 2. The transaction index lists it as aborted.
//! 3. The coordinator's log has the decision.
//! 4. The transaction index has an entry after the damage and does not list the transaction, so the
//!    destroyed marker was not an ABORT.
//!
//! Otherwise the outcome is unknown. A repair then writes ABORT, because hiding committed records
//! can be undone from the original files, and delivering aborted ones cannot.

use super::coordinator_log::TransactionCoordinatorLog;
use crate::contents::walk::decode_batch_records;
use crate::format::batch::MARKER_BYTES;
use crate::format::index::{ABORTED_TXN, AbortedTxn, aborted_txn};
use crate::format::layout::{self, PartitionDirName};
use crate::format::record::Record;
use crate::release::SegmentReadMode;
use crate::startup::batches::{BatchReader, LocatedBatchHeader, read_small_file};
use crate::survey::offset_evidence::{ConsecutiveBatches, OffsetEvidence};
use crate::survey::segments::InputSegment;
use std::collections::BTreeMap;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{pos_of, usize_of};
use storescope_bytes::store::{ReadError, Store, StorePath};

/// How a transaction ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TransactionOutcome {
    Committed,
    Aborted,
    /// The transaction had not ended when the broker stopped.
    Open,
    /// The transaction's marker may have been destroyed, and no other source shows whether it
    /// committed or aborted.
    Unknown,
}

/// Consecutive batches of one producer, with neither a marker nor damage between them.
#[derive(Clone, Debug)]
pub(crate) struct TransactionSpan {
    pub producer: i64,
    pub first: i64,
    pub last: i64,
    pub records: u64,
    pub outcome: TransactionOutcome,
    epoch: i16,
    time_ms: i64,
    /// The timestamp of the producer's last COMMIT or ABORT marker before these batches, if there
    /// is no damage in between.
    previous_marker_ms: Option<i64>,
}

/// A COMMIT or ABORT marker that has been lost from the log.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MissingTransactionMarker {
    pub producer: i64,
    pub epoch: i16,
    pub coordinator_epoch: i32,
    pub commit: bool,
    pub time_ms: i64,
    /// Where the marker belongs: the first offset of the damaged range, or the end of the log.
    pub offset: i64,
}

/// An intact COMMIT or ABORT marker.
#[derive(Clone, Copy)]
pub(crate) struct Marker {
    pub offset: i64,
    pub time_ms: i64,
    commit: bool,
}

/// The transactions of one partition.
#[derive(Default)]
pub(crate) struct TransactionHistory {
    /// Each producer's sequences of consecutive transactional batches, keyed by producer id and
    /// first offset.
    spans: BTreeMap<(i64, i64), TransactionSpan>,
    /// Each producer's markers in log order.
    markers: BTreeMap<i64, Vec<Marker>>,
    pub missing_markers: Vec<MissingTransactionMarker>,
    /// True if the partition has intact records outside transactions.
    pub has_other_records: bool,
}

impl TransactionHistory {
    /// Reconstructs the transactions of partition `name`. `segments` are its segment files in
    /// `store`, and `runs` are the batches and gaps that a scan found in them.
    pub fn read(
        store: &Store,
        name: &PartitionDirName,
        segments: &[InputSegment],
        runs: &[ConsecutiveBatches],
        read_mode: SegmentReadMode,
        coordinator: &TransactionCoordinatorLog<'_>,
    ) -> Result<Self, ReadError> {
        let mut history = Self::default();
        if !runs.iter().any(|run| run.has_transactions) {
            history.has_other_records = runs
                .iter()
                .any(|run| matches!(run.first_range.evidence, OffsetEvidence::Batch(..)));
            return Ok(history);
        }
        let Some(first_segment) = segments.first() else {
            return Ok(history);
        };
        let scan = TransactionScan::from_runs(segments, runs, read_mode)?;
        let evidence = TransactionOutcomeEvidence {
            name,
            aborted: read_aborted_transactions(store, &first_segment.path.parent())?,
            segments,
            coordinator,
        };
        history.has_other_records = scan.has_other_records;
        for (producer, events) in &scan.producers {
            let markers = events
                .timeline
                .iter()
                .filter_map(|entry| match entry.event {
                    ProducerEvent::Marker(marker) => Some(marker),
                    ProducerEvent::Span(_) => None,
                });
            history.markers.insert(*producer, markers.collect());
            history.resolve_outcomes(events, &scan, &evidence)?;
        }
        Ok(history)
    }

    /// Returns every sequence of consecutive transactional batches, ordered by producer and first
    /// offset.
    pub fn spans(&self) -> impl Iterator<Item = &TransactionSpan> {
        self.spans.values()
    }

    /// Yields the spans of `producer` that begin after the offset `since` and before `until`.
    pub fn spans_between(
        &self,
        producer: i64,
        since: i64,
        until: i64,
    ) -> impl Iterator<Item = &TransactionSpan> + Clone {
        let spans = self
            .spans
            .range((producer, since)..(producer, until.max(since)));
        spans.map(|(_, span)| span)
    }

    /// Returns true if `offset` directly follows the records of a transaction.
    pub fn ends_span(&self, offset: i64) -> bool {
        self.spans()
            .any(|span| span.last.checked_add(1) == Some(offset))
    }

    /// Yields the producers of transactional batches.
    pub fn producers(&self) -> impl Iterator<Item = i64> {
        self.markers.keys().copied()
    }

    /// Returns the last marker of `producer` before the offset `first`, and its first after `last`.
    pub fn markers_around(
        &self,
        producer: i64,
        first: i64,
        last: i64,
    ) -> (Option<Marker>, Option<Marker>) {
        let markers = self.markers.get(&producer).map_or(&[][..], Vec::as_slice);
        let before = markers
            .partition_point(|marker| marker.offset < first)
            .checked_sub(1);
        let after = markers.get(markers.partition_point(|marker| marker.offset <= last));
        (
            before.and_then(|at| markers.get(at)).copied(),
            after.copied(),
        )
    }

    /// Returns true if the partition has any transactional records.
    pub fn has_transactions(&self) -> bool {
        !self.spans.is_empty()
    }

    /// Returns the outcome of the transaction that a batch belongs to, or `None` if it belongs to
    /// none.
    pub fn outcome_of(&self, batch: &LocatedBatchHeader) -> Option<TransactionOutcome> {
        let producer = batch
            .header
            .producer_id()
            .ok()
            .filter(|_| batch.is_transactional())?;
        let (_, span) = self
            .spans
            .range((producer, i64::MIN)..=(producer, batch.offset))
            .next_back()?;
        (batch.offset <= span.last).then_some(span.outcome)
    }

    /// Determines whether each of a producer's spans committed or aborted, and records the missing
    /// markers. This works backwards, because a span's outcome depends on the producer's next
    /// marker or span.
    fn resolve_outcomes(
        &mut self,
        events: &ProducerEvents,
        scan: &TransactionScan,
        evidence: &TransactionOutcomeEvidence<'_>,
    ) -> Result<(), ReadError> {
        let mut next_outcome = TransactionOutcome::Open;
        let mut next_entry = None;
        for entry in events.timeline.iter().rev() {
            let is_last_event = next_entry.is_none();
            let gaps = scan.gaps_between(entry, next_entry);
            next_entry = Some(entry);
            let span = match &entry.event {
                ProducerEvent::Marker(marker) => {
                    next_outcome = TransactionOutcome::from_commit(marker.commit);
                    continue;
                }
                ProducerEvent::Span(span) => span,
            };
            let inferred = if gaps.is_empty() && !is_last_event {
                // Adjacent spans are merged, so the next event is the marker of this one.
                InferredOutcome::with_marker(next_outcome)
            } else {
                evidence.infer_outcome(span, gaps, next_outcome)?
            };
            let outcome = inferred.outcome;
            // The coordinator may not yet have written the marker of a producer's last span.
            let was_marker_written = inferred.had_marker || !is_last_event;
            if was_marker_written && outcome.needs_marker_before(next_outcome) {
                self.missing_markers.push(MissingTransactionMarker {
                    producer: span.producer,
                    epoch: span.epoch,
                    coordinator_epoch: events.coordinator_epoch,
                    commit: outcome == TransactionOutcome::Committed,
                    time_ms: span.time_ms,
                    offset: gaps.first().map_or(scan.next_offset, |gap| gap.first),
                });
            }
            next_outcome = outcome;
            let resolved = TransactionSpan {
                outcome,
                ..span.clone()
            };
            self.spans.insert((span.producer, span.first), resolved);
        }
        Ok(())
    }
}

impl TransactionOutcome {
    fn from_commit(commit: bool) -> Self {
        if commit {
            Self::Committed
        } else {
            Self::Aborted
        }
    }

    /// Returns true if records with this outcome need a marker of their own, because consumers
    /// would otherwise treat them like the producer's next records, whose outcome is `next`.
    fn needs_marker_before(self, next: Self) -> bool {
        let is_hidden = |outcome| matches!(outcome, Self::Aborted | Self::Unknown);
        self != next && self != Self::Open && !(is_hidden(self) && is_hidden(next))
    }
}

/// The outcome of transactional batches, as far as the evidence shows it.
struct InferredOutcome {
    outcome: TransactionOutcome,
    /// True if a marker must have been written for the batches.
    had_marker: bool,
}

impl InferredOutcome {
    const OPEN: Self = Self {
        outcome: TransactionOutcome::Open,
        had_marker: false,
    };

    fn with_marker(outcome: TransactionOutcome) -> Self {
        Self {
            outcome,
            had_marker: true,
        }
    }
}

/// Reads the transaction indexes of a partition.
pub(crate) fn read_aborted_transactions(
    store: &Store,
    dir: &StorePath,
) -> Result<Vec<AbortedTxn>, ReadError> {
    let mut aborted = Vec::new();
    for entry in store.list(dir).unwrap_or_default() {
        let path = dir.join(&entry.name);
        if let Some(file) = store.get(&path)
            && entry.name.ends_with(layout::TXN_INDEX)
        {
            let bytes = read_small_file(&**file).map_err(|error| error.in_file(path.as_str()))?;
            let entries = bytes.chunks_exact(usize_of(ABORTED_TXN));
            let entries =
                entries.filter_map(|entry| aborted_txn(&mut Cursor::whole(entry), &mut ()).ok());
            aborted.extend(
                entries.filter(|txn| txn.version == 0 && txn.first_offset <= txn.last_offset),
            );
        }
    }
    Ok(aborted)
}

/// The sources for a transaction's outcome other than its marker: the transaction indexes and the
/// coordinator's log.
struct TransactionOutcomeEvidence<'e> {
    name: &'e PartitionDirName,
    aborted: Vec<AbortedTxn>,
    segments: &'e [InputSegment],
    coordinator: &'e TransactionCoordinatorLog<'e>,
}

impl TransactionOutcomeEvidence<'_> {
    /// Infers the outcome of transactional batches that are followed by damage (`gaps`) or by the
    /// end of the log instead of a marker. `next_outcome` is that of the producer's next batches.
    fn infer_outcome(
        &self,
        span: &TransactionSpan,
        gaps: &[OffsetGap],
        next_outcome: TransactionOutcome,
    ) -> Result<InferredOutcome, ReadError> {
        // The last offset of an index entry is that of the ABORT marker, so it is excluded.
        let contains_span =
            |txn: &AbortedTxn| (txn.first_offset..txn.last_offset).contains(&span.last);
        if self.aborts_of(span.producer).any(contains_span) {
            return Ok(InferredOutcome::with_marker(TransactionOutcome::Aborted));
        }
        let decision = self.coordinator.find(
            span.producer,
            self.name,
            span.time_ms,
            span.previous_marker_ms,
        )?;
        if let Some(decision) = decision {
            if let Some(commit) = decision.commit {
                return Ok(InferredOutcome {
                    outcome: TransactionOutcome::from_commit(commit),
                    had_marker: decision.is_complete,
                });
            }
            // The coordinator has the transaction as ongoing, and no later event has ended it.
            if !decision.is_complete && next_outcome == TransactionOutcome::Open {
                return Ok(InferredOutcome::OPEN);
            }
        }
        // Without damage no marker can have been lost, so the transaction has not ended.
        if gaps.is_empty() {
            return Ok(InferredOutcome::OPEN);
        }
        let outcome = if self.rules_out_abort(span, gaps, next_outcome) {
            TransactionOutcome::Committed
        } else {
            TransactionOutcome::Unknown
        };
        Ok(InferredOutcome::with_marker(outcome))
    }

    /// Returns the entries of the transaction indexes for one producer.
    fn aborts_of(&self, producer: i64) -> impl Iterator<Item = &AbortedTxn> {
        self.aborted
            .iter()
            .filter(move |txn| txn.producer_id == producer)
    }

    /// Returns true if neither a marker that was destroyed in `gaps` nor the producer's next marker
    /// can have aborted `span`, which the transaction indexes do not list.
    fn rules_out_abort(
        &self,
        span: &TransactionSpan,
        gaps: &[OffsetGap],
        next_outcome: TransactionOutcome,
    ) -> bool {
        let no_abort_after_gaps = match next_outcome {
            TransactionOutcome::Committed => true,
            TransactionOutcome::Aborted => self
                .aborts_of(span.producer)
                .any(|txn| txn.first_offset > span.last),
            TransactionOutcome::Open | TransactionOutcome::Unknown => false,
        };
        no_abort_after_gaps && gaps.iter().all(|gap| self.abort_index_covers_gap(gap))
    }

    /// Returns true if the transaction index of the gap's segment has an entry after the gap.
    /// Entries are appended in order, so the index then also lists every transaction that was
    /// aborted within the gap.
    fn abort_index_covers_gap(&self, gap: &OffsetGap) -> bool {
        let next_segment = self
            .segments
            .iter()
            .map(|segment| segment.base)
            .find(|base| *base > gap.first);
        let rest = gap.end..next_segment.unwrap_or(i64::MAX);
        self.aborted
            .iter()
            .any(|txn| rest.contains(&txn.last_offset))
    }
}

/// Offsets whose batches are destroyed and may have included a marker.
struct OffsetGap {
    first: i64,
    /// The offset after the gap.
    end: i64,
}

enum ProducerEvent {
    Span(TransactionSpan),
    Marker(Marker),
}

struct TimelineEntry {
    /// The number of the scan's gaps that precede the event in the log.
    gaps_before: usize,
    event: ProducerEvent,
}

#[derive(Default)]
struct ProducerEvents {
    /// The producer's spans and markers in log order.
    timeline: Vec<TimelineEntry>,
    /// The coordinator's epoch in the producer's last marker, or 0 if that is unknown.
    coordinator_epoch: i32,
}

impl ProducerEvents {
    /// Appends a span that has `gaps_before` gaps before it in the log. If no marker or gap
    /// separates it from the previous span, the two are merged.
    fn add_span(&mut self, gaps_before: usize, mut span: TransactionSpan) {
        let adjacent_event = self
            .timeline
            .last_mut()
            .filter(|entry| entry.gaps_before == gaps_before)
            .map(|entry| &mut entry.event);
        match adjacent_event {
            Some(ProducerEvent::Span(previous)) => {
                previous.last = span.last;
                previous.epoch = span.epoch;
                previous.time_ms = span.time_ms;
                previous.records = previous.records.saturating_add(span.records);
                return;
            }
            Some(ProducerEvent::Marker(marker)) => span.previous_marker_ms = Some(marker.time_ms),
            None => {}
        }
        let event = ProducerEvent::Span(span);
        self.timeline.push(TimelineEntry { gaps_before, event });
    }

    /// Appends the marker in the control `record`, which has `gaps_before` gaps before it.
    fn add_marker(&mut self, gaps_before: usize, record: &Record, offset: i64, time_ms: i64) {
        self.coordinator_epoch = marker_coordinator_epoch(record).unwrap_or(0);
        let commit = is_commit_marker(record);
        let event = ProducerEvent::Marker(Marker {
            offset,
            time_ms,
            commit,
        });
        self.timeline.push(TimelineEntry { gaps_before, event });
    }
}

/// The transactional batches and the gaps of a partition, in log order.
#[derive(Default)]
struct TransactionScan {
    producers: BTreeMap<i64, ProducerEvents>,
    gaps: Vec<OffsetGap>,
    /// The offset after the last intact batch.
    next_offset: i64,
    /// The number of offsets since that batch that held data, and so no marker, according to the
    /// headers of damaged batches.
    damaged_data_offsets: u64,
    has_other_records: bool,
}

impl TransactionScan {
    /// Collects the transactional batches in `runs`, and the gaps that may have held a marker.
    fn from_runs(
        segments: &[InputSegment],
        runs: &[ConsecutiveBatches],
        read_mode: SegmentReadMode,
    ) -> Result<Self, ReadError> {
        let mut scan = Self::default();
        let mut current_reader: Option<BatchReader<'_>> = None;
        let mut previous_batch_end = 0;
        for range in runs.iter().flat_map(|run| run.ranges(segments, read_mode)) {
            let range = range?;
            let (path, batch) = match &range.evidence {
                OffsetEvidence::Batch(path, batch) | OffsetEvidence::Neighbours(path, batch) => {
                    (path, batch)
                }
                // A damaged batch held data unless it has the size of a marker.
                OffsetEvidence::Header(location) if location.length != MARKER_BYTES => {
                    let count = range.last.abs_diff(range.first).saturating_add(1);
                    scan.damaged_data_offsets = scan.damaged_data_offsets.saturating_add(count);
                    continue;
                }
                OffsetEvidence::Header(_) | OffsetEvidence::Gap(_) => continue,
            };
            let previous_path = current_reader.as_ref().map(BatchReader::path);
            // An entire segment may be missing between the batches of two files.
            let has_room_for_marker = previous_path.is_some_and(|previous_path| {
                previous_path != path
                    || batch.position.saturating_sub(previous_batch_end) >= MARKER_BYTES
            });
            let reader = switch_to_segment(&mut current_reader, segments, path, read_mode)?;
            if has_room_for_marker {
                scan.add_gap_before(range.first);
            }
            if batch.is_transactional() {
                scan.add_batch(reader, batch, range.first, range.last)?;
            }
            scan.has_other_records |= !batch.is_transactional();
            scan.next_offset = range.last.saturating_add(1);
            scan.damaged_data_offsets = 0;
            previous_batch_end = batch.end();
        }
        Ok(scan)
    }

    /// Returns the gaps from `entry` to the same producer's `next` one, or to the end of the log.
    fn gaps_between(&self, entry: &TimelineEntry, next: Option<&TimelineEntry>) -> &[OffsetGap] {
        let end = next.map_or(self.gaps.len(), |next| next.gaps_before);
        let gaps = self.gaps.get(entry.gaps_before..end);
        debug_assert!(gaps.is_some(), "gaps and events are appended in log order");
        gaps.unwrap_or_default()
    }

    /// Records the offsets between the last intact batch and `offset` as a gap, unless all of them
    /// are known to have held data.
    fn add_gap_before(&mut self, offset: i64) {
        let skipped_offsets = pos_of(offset.saturating_sub(self.next_offset));
        if skipped_offsets > self.damaged_data_offsets {
            self.gaps.push(OffsetGap {
                first: self.next_offset,
                end: offset,
            });
        }
    }

    /// Adds a transactional batch with the offsets `first..=last` to its producer's events. A batch
    /// with an incomplete header is ignored, and so is a control batch without a readable record.
    fn add_batch(
        &mut self,
        reader: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
        first: i64,
        last: i64,
    ) -> Result<(), ReadError> {
        let header = &batch.header;
        let (Ok(producer), Ok(epoch), Ok(time_ms), Ok(count)) = (
            header.producer_id(),
            header.producer_epoch(),
            header.max_timestamp(),
            header.count(),
        ) else {
            return Ok(());
        };
        let gaps_before = self.gaps.len();
        let events = self.producers.entry(producer).or_default();
        if batch.is_control() {
            if let Some(record) = decode_batch_records(reader, batch)?.records.first() {
                events.add_marker(gaps_before, record, first, time_ms);
            }
            return Ok(());
        }
        let span = TransactionSpan {
            producer,
            first,
            last,
            records: pos_of(count.into()),
            outcome: TransactionOutcome::Open,
            epoch,
            time_ms,
            previous_marker_ms: None,
        };
        events.add_span(gaps_before, span);
        Ok(())
    }
}

/// Returns `reader` after making it read the segment `path`.
fn switch_to_segment<'r, 's>(
    reader: &'r mut Option<BatchReader<'s>>,
    segments: &'s [InputSegment],
    path: &StorePath,
    read_mode: SegmentReadMode,
) -> Result<&'r mut BatchReader<'s>, ReadError> {
    reader.take_if(|reader| reader.path() != path);
    match reader {
        Some(reader) => Ok(reader),
        None => {
            let segment = InputSegment::at_path(segments, path)?;
            // The scan has copied the markers, which then need no read.
            Ok(reader.insert(segment.batches(0..segment.file.size(), read_mode)))
        }
    }
}

/// Returns true if a control record is a COMMIT marker. Its key holds a version and the marker
/// type, each in two bytes.
fn is_commit_marker(record: &Record) -> bool {
    const COMMIT: &[u8] = &[0, 1];
    record.key.as_deref().and_then(|key| key.get(2..4)) == Some(COMMIT)
}

/// Returns the coordinator's epoch, which follows a version of two bytes in a marker's value.
fn marker_coordinator_epoch(record: &Record) -> Option<i32> {
    let epoch = record.value.as_deref()?.get(2..)?.first_chunk()?;
    Some(i32::from_be_bytes(*epoch))
}
