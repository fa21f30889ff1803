//! Writes the intact records of a log directory as JSON Lines, partition by partition, without
//! markers and aborted records.

pub(super) mod rows;

use super::older_copy::{TruncatedTail, truncated_tails};
use super::skipped::SkippedRanges;
use super::truncation::truncated_segments;
use crate::analysis::consumer::LoadedBroker;
use crate::analysis::coordinator_log::TransactionCoordinatorLog;
use crate::analysis::losses;
use crate::analysis::offset_set::OffsetSet;
use crate::analysis::transactions::{TransactionHistory, TransactionOutcome};
use crate::contents::records::batch_summary;
use crate::contents::walk::{batch_compression_codec, decode_batch_records, requested_release};
use crate::format::compression::Codec;
use crate::format::layout::{self, DirSuffix, PartitionDirName};
use crate::format::record::Record;
use crate::release::{ReleaseBehavior, SegmentReadMode};
use crate::startup::axis::SegmentDiagramLayout;
use crate::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::survey::offset_evidence::{KnownOffsetRange, OffsetEvidence, scan_offsets};
use crate::survey::segments::{InputSegment, input_segments};
use crate::topics;
use crate::{advisor, consumer_offsets, repairs};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde::Serialize;
use std::borrow::Cow;
use std::collections::BTreeMap;
use storescope_bytes::decode::num::{long_of, pos_of, u64_of};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::salvage::{ExportSelection, ExportSummary};
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::contents::filter::{Filter, RecordBytes};
use storescope_model::contents::rows::{BatchRecord, MessageRow, RecoveredLogState, RowContent};
use storescope_model::contents::saved_rows::SkipReason;
use storescope_model::result::losses::Loss;
use storescope_model::{Location, Progress};

/// One line of the export; see docs/json.md.
#[derive(Serialize)]
struct ExportedRecord<'r> {
    topic: &'r str,
    partition: i32,
    offset: i64,
    timestamp: Option<i64>,
    key: Option<String>,
    value: Option<String>,
    headers: Vec<ExportedHeader<'r>>,
    /// The codec of the record's batch. A large record may fit the broker's size limit only with
    /// it.
    compression: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    transaction: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    consumed: Option<bool>,
    /// The file of a record that the broker no longer serves, because its partition is stray or its
    /// segment was truncated.
    #[serde(skip_serializing_if = "Option::is_none")]
    file: Option<&'r str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    skip: Option<SkipReason>,
}

impl<'r> ExportedRecord<'r> {
    /// Creates the line of a record, without what only its partition shows.
    fn new(topic: &'r str, partition: i32, batch: &LocatedBatchHeader, record: &'r Record) -> Self {
        let to_base64 =
            |bytes: &Option<Vec<u8>>| bytes.as_ref().map(|bytes| BASE64_STANDARD.encode(bytes));
        let headers = record.headers.iter().map(|(key, value)| ExportedHeader {
            key: String::from_utf8_lossy(key),
            value: to_base64(value),
        });
        Self {
            topic,
            partition,
            offset: record.offset,
            timestamp: Some(record.timestamp).filter(|time| *time >= 0),
            key: to_base64(&record.key),
            value: to_base64(&record.value),
            headers: headers.collect(),
            compression: batch_compression_codec(batch).unwrap_or(Codec::None).name(),
            transaction: None,
            consumed: None,
            file: None,
            skip: None,
        }
    }

    /// Writes the line, and counts it. A record that cannot be serialized counts as undecoded.
    fn write(&self, summary: &mut ExportSummary, emit_line: &mut dyn FnMut(&str)) {
        let Ok(json) = serde_json::to_string(self) else {
            summary.undecoded = summary.undecoded.saturating_add(1);
            return;
        };
        emit_line(&json);
        let is_sent = self.skip.is_none();
        for (count, applies) in [
            (&mut summary.exported, is_sent),
            (
                &mut summary.undecided,
                is_sent && self.transaction.is_some(),
            ),
            (&mut summary.skipped, !is_sent),
        ] {
            *count = count.saturating_add(applies.into());
        }
    }
}

/// Returns the member `transaction` for an outcome, which a committed record lacks.
fn transaction_member(outcome: Option<TransactionOutcome>) -> Option<&'static str> {
    match outcome? {
        TransactionOutcome::Aborted => Some("aborted"),
        TransactionOutcome::Open => Some("open"),
        TransactionOutcome::Unknown => Some("unknown"),
        TransactionOutcome::Committed => None,
    }
}

fn is_user_topic(topic: &str) -> bool {
    !topics::is_internal(topic) && topic != layout::METADATA_TOPIC
}

#[derive(Serialize)]
struct ExportedHeader<'r> {
    key: Cow<'r, str>,
    value: Option<String>,
}

/// How the broker serves the records of some segments.
#[derive(Clone, Copy)]
struct Service {
    /// The log start offset. Earlier records were deleted on purpose.
    log_start: i64,
    /// The lowest committed offset of any group.
    lowest_committed: Option<i64>,
    is_served: bool,
}

impl Service {
    /// That of segments which an earlier startup has truncated, or whose folder is set aside.
    const NONE: Self = Self {
        log_start: 0,
        lowest_committed: None,
        is_served: false,
    };

    /// Completes the line of a record in `file`.
    fn annotate<'r>(self, record: ExportedRecord<'r>, file: &'r StorePath) -> ExportedRecord<'r> {
        ExportedRecord {
            consumed: (self.lowest_committed).map(|committed| record.offset < committed),
            file: (!self.is_served).then_some(file.as_str()),
            ..record
        }
    }
}

/// A group of one partition's segments to export, with the offsets to select from them.
struct SegmentsToExport<'s> {
    name: &'s PartitionDirName,
    segments: &'s [InputSegment],
    /// The offsets to export, or `None` for all.
    offsets: Option<&'s OffsetSet>,
    service: Service,
}

impl<'s> SegmentsToExport<'s> {
    /// Returns true if any offset in `first..=last` is selected.
    fn selects_any(&self, first: i64, last: i64) -> bool {
        self.offsets.is_none_or(|offsets| {
            offsets
                .first_at_or_after(first)
                .is_some_and(|next| next <= last)
        })
    }

    /// Opens the segment at `path`. Fails if it is not one of `self.segments`.
    fn open_segment(
        &self,
        path: &StorePath,
        read_mode: SegmentReadMode,
    ) -> Result<BatchReader<'s>, ReadError> {
        let InputSegment { path, file, .. } = InputSegment::at_path(self.segments, path)?;
        Ok(BatchReader::new(&**file, path, 0, file.size()).with_read_mode(read_mode))
    }
}

/// An intact batch whose records are exported.
struct BatchToExport<'b> {
    header: &'b LocatedBatchHeader,
    /// The offsets that the scan established for the batch.
    range: &'b KnownOffsetRange,
    /// The state of the batch's transaction, if that is undecided.
    undecided_state: Option<&'static str>,
}

impl BatchToExport<'_> {
    /// Returns the count in a v2 header, or else the number of offsets that the batch spans.
    fn record_count(&self) -> u64 {
        match self.header.header.count() {
            Ok(count) if self.header.is_v2() => pos_of(count.into()),
            _ => self.range.last.abs_diff(self.range.first).saturating_add(1),
        }
    }

    /// Returns the amount to add to each record's offset. No checksum protects the base offset of a
    /// v2 batch, so the scan may have corrected it from the batch's neighbours.
    fn offset_correction(&self) -> i64 {
        if self.header.is_v2() {
            self.range.first.wrapping_sub(self.header.offset)
        } else {
            0
        }
    }
}

/// The offsets that select and annotate the exported records, by partition.
struct PartitionOffsets<'p> {
    log_starts: BTreeMap<&'p StorePath, i64>,
    committed: losses::CommittedOffsetRanges,
}

impl<'p> PartitionOffsets<'p> {
    fn read(
        store: &Store,
        recovery: &'p RecoveryResult,
        policy: &ReleaseBehavior,
    ) -> Result<Self, ReadError> {
        let loaded = recovery.memory.downcast_ref::<LoadedBroker>();
        let logs = loaded.iter().flat_map(|loaded| &loaded.partitions);
        Ok(Self {
            log_starts: logs.map(|log| (&log.dir, log.start)).collect(),
            committed: consumer_offsets::committed_offset_ranges(store, policy.coordinator)?,
        })
    }

    /// Returns how the current segments in `dir` are served, or `None` if they are a copy or belong
    /// to a deleted topic.
    fn service(&self, name: &PartitionDirName, dir: &StorePath) -> Option<Service> {
        match name.mark {
            DirSuffix::None => Some(Service {
                log_start: self.log_starts.get(dir).copied().unwrap_or(0),
                lowest_committed: self.committed.get(dir.as_str()).map(|range| *range.start()),
                is_served: true,
            }),
            DirSuffix::Stray => Some(Service::NONE),
            DirSuffix::Delete | DirSuffix::Future => None,
        }
    }
}

/// Returns how the release of `recovery` reads the files.
fn policy_of(recovery: &RecoveryResult, options: &RecoveryOptions) -> ReleaseBehavior {
    let loaded = recovery.memory.downcast_ref::<LoadedBroker>();
    loaded.map_or_else(
        || requested_release(options).recovery_behavior(),
        |loaded| loaded.policy,
    )
}

struct Exporter<'e> {
    store: &'e Store,
    read_mode: SegmentReadMode,
    coordinator: TransactionCoordinatorLog<'e>,
    filter: Option<&'e Filter>,
    recovered: RecoveredLogState,
    diagram: SegmentDiagramLayout,
    emit_line: &'e mut dyn FnMut(&str),
    progress: &'e mut dyn FnMut(Progress),
    read_progress: Progress,
    summary: ExportSummary,
}

/// Passes each selected intact record to `emit_line` as one line of JSON. See
/// [`storescope_model::broker::salvage::Salvager::export`].
pub(super) fn export(
    store: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    selection: &ExportSelection,
    emit_line: &mut dyn FnMut(&str),
    progress: &mut dyn FnMut(Progress),
) -> Result<ExportSummary, ReadError> {
    let policy = policy_of(recovery, options);
    let mut summary = ExportSummary::default();
    let lost = if selection.only_lost {
        Some(select_lost_offsets(
            store,
            recovery,
            options,
            &mut summary,
            progress,
        )?)
    } else {
        None
    };
    let mut offsets = PartitionOffsets::read(store, recovery, &policy)?;
    // Lost records are exported even if startup moves the log start offset past them.
    if selection.only_lost {
        offsets.log_starts.clear();
    }
    let has_filter = selection.filter != Filter::default();
    let mut exporter = Exporter {
        store,
        read_mode: policy.read_mode,
        coordinator: TransactionCoordinatorLog::new(store),
        filter: has_filter.then_some(&selection.filter),
        recovered: RecoveredLogState::of(&recovery.outcome),
        diagram: SegmentDiagramLayout::new(store),
        emit_line,
        progress,
        read_progress: Progress {
            bytes: 0,
            of: recovery.outcome.ledger.total.bytes,
        },
        summary,
    };
    for (name, dir) in user_partitions(store) {
        if let Some(service) = offsets.service(&name, dir) {
            exporter.export_partition(&name, dir, service, lost.as_ref())?;
        }
    }
    for copy in store.older_copies.iter() {
        exporter.store = copy;
        exporter.coordinator = TransactionCoordinatorLog::new(copy);
        for tail in truncated_tails(store, copy)? {
            exporter.export_tail(&tail)?;
        }
    }
    Ok(exporter.summary)
}

/// Returns the offsets of the lost user records that are still readable, by partition. Destroyed
/// and refetched records are counted in `summary`.
fn select_lost_offsets(
    store: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    summary: &mut ExportSummary,
    progress: &mut dyn FnMut(Progress),
) -> Result<BTreeMap<StorePath, OffsetSet>, ReadError> {
    let mut lost = BTreeMap::new();
    let select = &mut |loss| add_loss_to_export_selection(&mut lost, summary, &loss);
    advisor::scan_losses(store, recovery, options, select, progress)?;
    Ok(lost)
}

fn add_loss_to_export_selection(
    lost: &mut BTreeMap<StorePath, OffsetSet>,
    summary: &mut ExportSummary,
    loss: &Loss,
) {
    if !loss.is_user_message() || !loss.fate.is_loss() {
        return;
    }
    if loss.readable {
        let offset = loss.slot.offset();
        lost.entry(repairs::partition_dir_of(loss))
            .or_default()
            .add(offset, offset.saturating_add_unsigned(loss.more));
        summary.refetched = summary.refetched.saturating_add(loss.refetched.into());
    } else {
        summary.destroyed = summary.destroyed.saturating_add(loss.messages());
    }
}

/// Returns the partitions of user topics, ordered by topic and number.
fn user_partitions(store: &Store) -> Vec<(PartitionDirName, &StorePath)> {
    let dirs = store.dirs().filter(|dir| !dir.as_str().contains('/'));
    let mut partitions: Vec<_> = dirs
        .filter_map(|dir| Some((layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL)?, dir)))
        .collect();
    partitions.retain(|(name, _)| is_user_topic(&name.topic));
    partitions.sort_by_cached_key(|(name, _)| {
        (
            name.topic.clone(),
            name.partition,
            name.mark == DirSuffix::None,
        )
    });
    partitions
}

impl Exporter<'_> {
    /// Exports the segments that an earlier truncation left in a partition, and then its current
    /// ones. Segments that the broker no longer serves are exported regardless of the `lost`
    /// offsets.
    fn export_partition(
        &mut self,
        name: &PartitionDirName,
        dir: &StorePath,
        service: Service,
        lost: Option<&BTreeMap<StorePath, OffsetSet>>,
    ) -> Result<(), ReadError> {
        self.export_segments(&SegmentsToExport {
            name,
            segments: &truncated_segments(self.store, dir)?,
            offsets: None,
            service: Service::NONE,
        })?;
        let offsets = match lost.filter(|_| service.is_served) {
            // Only lost records are wanted, and this partition has none.
            Some(lost) if !lost.contains_key(dir) => return Ok(()),
            Some(lost) => lost.get(dir),
            None => None,
        };
        self.export_segments(&SegmentsToExport {
            name,
            segments: &input_segments(self.store, self.read_mode, dir)?,
            offsets,
            service,
        })
    }

    /// Exports what only an older copy has. That copy must be the exporter's store.
    fn export_tail(&mut self, tail: &TruncatedTail) -> Result<(), ReadError> {
        let Some(name) = layout::parse_dir_name(tail.dir.as_str(), &[]) else {
            return Ok(());
        };
        let mut offsets = OffsetSet::default();
        offsets.add(tail.first_offset, i64::MAX);
        self.export_segments(&SegmentsToExport {
            name: &name,
            segments: &input_segments(self.store, self.read_mode, &tail.dir)?,
            offsets: Some(&offsets),
            service: Service::NONE,
        })
    }

    /// Exports the selected records of `source`, except markers and aborted records. If all offsets
    /// are selected, it also counts the damaged ranges that it skips.
    fn export_segments(&mut self, source: &SegmentsToExport<'_>) -> Result<(), ReadError> {
        let read_mode = self.read_mode;
        let runs = scan_offsets(source.segments, read_mode, &mut drop)?.runs;
        let history = TransactionHistory::read(
            self.store,
            source.name,
            source.segments,
            &runs,
            read_mode,
            &self.coordinator,
        )?;
        let selected_ranges = runs
            .iter()
            .filter(|run| source.selects_any(run.first_range.first, run.last))
            .flat_map(|run| run.ranges(source.segments, read_mode));
        let skipped = self.export_ranges(source, selected_ranges, &history)?;
        if source.offsets.is_none() {
            let count = skipped.count(source.segments)?;
            self.summary.damaged_ranges = self.summary.damaged_ranges.saturating_add(count);
        }
        Ok(())
    }

    /// Exports the selected batches among `ranges`, except markers and aborted batches. Returns
    /// what it skipped because of damage. `ranges` must come from the segments of `source`. Offsets
    /// that an earlier batch has exported are left out.
    fn export_ranges(
        &mut self,
        source: &SegmentsToExport<'_>,
        ranges: impl Iterator<Item = Result<KnownOffsetRange, ReadError>>,
        history: &TransactionHistory,
    ) -> Result<SkippedRanges, ReadError> {
        // A damaged log can hold the same offsets twice.
        let mut exported = OffsetSet::default();
        let mut last_reader: Option<BatchReader<'_>> = None;
        let mut skipped = SkippedRanges::default();
        for range in ranges {
            let range = range?;
            let (OffsetEvidence::Batch(path, header) | OffsetEvidence::Neighbours(path, header)) =
                &range.evidence
            else {
                // The offsets of a missing file have no damaged bytes to skip.
                let is_damage = !matches!(range.evidence, OffsetEvidence::Gap(None));
                if is_damage && range.last >= source.service.log_start {
                    skipped.add_damaged_offsets();
                }
                continue;
            };
            skipped.add_batch(path, header);
            self.report_progress(header.size);
            if header.is_control() || !source.selects_any(range.first, range.last) {
                continue;
            }
            let outcome = history.outcome_of(header);
            if outcome == Some(TransactionOutcome::Aborted) {
                continue;
            }
            let reader = match &mut last_reader {
                Some(reader) if reader.path() == path => reader,
                slot => slot.insert(source.open_segment(path, self.read_mode)?),
            };
            let batch = BatchToExport {
                header,
                range: &range,
                undecided_state: transaction_member(outcome),
            };
            self.export_batch(source, reader, &batch, &exported)?;
            exported.add(range.first, range.last);
        }
        Ok(skipped)
    }

    fn report_progress(&mut self, bytes: u64) {
        self.read_progress.advance(bytes);
        (self.progress)(self.read_progress);
    }

    /// Exports the selected records of one batch that are not `exported` yet. The offsets of
    /// undecodable records are unknown, so all of them are counted if the last offset is pending.
    fn export_batch(
        &mut self,
        source: &SegmentsToExport<'_>,
        reader: &mut BatchReader<'_>,
        batch: &BatchToExport<'_>,
        exported: &OffsetSet,
    ) -> Result<(), ReadError> {
        let header = batch.header;
        let is_pending = |offset| offset >= source.service.log_start && !exported.contains(offset);
        let decoded = decode_batch_records(reader, header)?;
        if decoded.fault.is_some() && is_pending(batch.range.last) {
            // A decode error affects at least one record, whatever the header says.
            let decoded_count = u64_of(decoded.records.len());
            let missing = batch.record_count().saturating_sub(decoded_count).max(1);
            self.summary.undecoded = self.summary.undecoded.saturating_add(missing);
        }
        let shift = batch.offset_correction();
        let mut records = decoded.records;
        records.retain_mut(|record| {
            record.offset = record.offset.wrapping_add(shift);
            is_pending(record.offset) && source.selects_any(record.offset, record.offset)
        });
        self.apply_filter(source.name, reader, header, &mut records)?;
        for record in records {
            self.write_record_json(source, reader.path(), batch, &record);
        }
        Ok(())
    }

    /// Removes the `records` of `batch` that the filter, if there is one, would hide when browsing.
    fn apply_filter(
        &self,
        name: &PartitionDirName,
        reader: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
        records: &mut Vec<Record>,
    ) -> Result<(), ReadError> {
        let Some(filter) = self.filter else {
            return Ok(());
        };
        if records.is_empty() {
            return Ok(());
        }
        let summary = batch_summary(reader, batch)?;
        let log_offset = self
            .diagram
            .segment_start_position(reader.path())
            .map(|start| start.saturating_add(long_of(batch.position)));
        let fate = self.recovered.fate(log_offset);
        records.retain(|record| {
            let row = MessageRow {
                place: Location::before(reader.path(), batch.position, batch.size),
                log_offset,
                fate,
                what: RowContent::Record(Box::new(BatchRecord {
                    topic: name.topic.clone(),
                    partition: Some(name.partition),
                    offset: record.offset,
                    time_ms: Some(record.timestamp),
                    batch: summary.clone(),
                    ..BatchRecord::default()
                })),
                wrong: Vec::new(),
            };
            let bytes = RecordBytes {
                key: record.key.as_deref(),
                value: record.value.as_deref(),
                headers: &record.headers,
            };
            filter.matches_record(&row, bytes)
        });
        Ok(())
    }

    fn write_record_json(
        &mut self,
        source: &SegmentsToExport<'_>,
        path: &StorePath,
        batch: &BatchToExport<'_>,
        record: &Record,
    ) {
        let name = source.name;
        let exported = ExportedRecord {
            transaction: batch.undecided_state,
            ..ExportedRecord::new(&name.topic, name.partition, batch.header, record)
        };
        (source.service.annotate(exported, path)).write(&mut self.summary, self.emit_line);
    }
}
