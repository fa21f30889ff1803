//! Writes the intact records of a log directory as JSON Lines, partition by partition, without
//! markers and aborted records.

use super::skipped::SkippedRanges;
use super::truncation::truncated_segments;
use crate::broker::salvage::{ExportSelection, ExportSummary};
use crate::broker::{RecoveryOptions, RecoveryResult};
use crate::contents::filter::{Filter, RecordBytes};
use crate::contents::rows::{BatchRecord, MessageRow, RecoveredLogState, RowContent};
use crate::decode::num::{long_of, pos_of, u64_of};
use crate::kafka::analysis::consumer::LoadedBroker;
use crate::kafka::analysis::coordinator_log::TransactionCoordinatorLog;
use crate::kafka::analysis::losses;
use crate::kafka::analysis::offset_evidence::{InputSegment, OffsetEvidence, scan_known_offsets};
use crate::kafka::analysis::offset_set::OffsetSet;
use crate::kafka::analysis::transactions::{TransactionHistory, TransactionOutcome};
use crate::kafka::contents::records::batch_summary;
use crate::kafka::contents::walk::{
    batch_compression_codec, decode_batch_records, requested_release,
};
use crate::kafka::format::compression::Codec;
use crate::kafka::format::layout::{self, DirSuffix, PartitionDirName};
use crate::kafka::format::record::Record;
use crate::kafka::release::SegmentReadMode;
use crate::kafka::startup::axis::SegmentDiagramLayout;
use crate::kafka::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::kafka::{advisor, consumer_offsets, repairs};
use crate::recovery::result::losses::Loss;
use crate::recovery::{Location, Progress};
use crate::store::{ReadError, Store, StorePath};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde::Serialize;
use std::borrow::Cow;
use std::collections::BTreeMap;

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
}

#[derive(Serialize)]
struct ExportedHeader<'r> {
    key: Cow<'r, str>,
    value: Option<String>,
}

/// A group of one partition's segments to export, with the offsets to select from them.
struct SegmentsToExport<'s> {
    name: &'s PartitionDirName,
    segments: &'s [InputSegment],
    /// The offsets to export, or `None` for all.
    offsets: Option<&'s OffsetSet>,
    /// The log start offset. Earlier records were deleted on purpose.
    start: i64,
    /// The lowest committed offset of any group.
    committed: Option<i64>,
    /// True if the broker no longer serves these segments, because an earlier startup truncated
    /// them or marked the partition as stray.
    is_out_of_service: bool,
}

struct Exporter<'e> {
    store: &'e Store,
    reading: SegmentReadMode,
    coordinator: TransactionCoordinatorLog<'e>,
    filter: Option<&'e Filter>,
    recovered: RecoveredLogState,
    axis: SegmentDiagramLayout,
    line: &'e mut dyn FnMut(&str),
    progress: &'e mut dyn FnMut(Progress),
    read: Progress,
    summary: ExportSummary,
}

/// Passes each selected intact record to `line` as one line of JSON. See
/// [`crate::broker::salvage::Salvager::export`].
pub(super) fn export(
    store: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
    selection: &ExportSelection,
    line: &mut dyn FnMut(&str),
    progress: &mut dyn FnMut(Progress),
) -> Result<ExportSummary, ReadError> {
    let loaded = started.memory.downcast_ref::<LoadedBroker>();
    let policy = loaded.map_or_else(
        || requested_release(options).recovery_behavior(),
        |loaded| loaded.policy,
    );
    let mut summary = ExportSummary::default();
    let mut lost: BTreeMap<StorePath, OffsetSet> = BTreeMap::new();
    if selection.only_lost {
        advisor::scan_losses(
            store,
            started,
            options,
            &mut |loss| add_loss_to_export_selection(&mut lost, &mut summary, &loss),
            progress,
        )?;
    }
    let committed = consumer_offsets::committed_offset_ranges(store, options, policy.coordinator)?;
    let starts: BTreeMap<&StorePath, i64> = loaded
        .iter()
        .flat_map(|loaded| &loaded.partitions)
        .map(|log| (&log.dir, log.start))
        .collect();
    let mut exporter = Exporter {
        store,
        reading: policy.read_mode,
        coordinator: TransactionCoordinatorLog::new(store),
        filter: Some(&selection.filter).filter(|filter| **filter != Filter::default()),
        recovered: RecoveredLogState::of(&started.outcome),
        axis: SegmentDiagramLayout::new(store),
        line,
        progress,
        read: Progress {
            bytes: 0,
            of: started.outcome.ledger.total.bytes,
        },
        summary,
    };
    for (name, dir) in user_partitions(store) {
        let is_stray = name.mark == DirSuffix::Stray;
        let (segments, truncated) = (
            losses::input_segments(store, policy.read_mode, dir)?,
            truncated_segments(store, dir)?,
        );
        let all = SegmentsToExport {
            name: &name,
            segments: &truncated,
            offsets: None,
            start: 0,
            committed: None,
            is_out_of_service: true,
        };
        exporter.export_segments(&all)?;
        if is_stray {
            exporter.export_segments(&SegmentsToExport {
                segments: &segments,
                ..all
            })?;
        } else if lost.contains_key(dir) || !selection.only_lost {
            exporter.export_segments(&SegmentsToExport {
                segments: &segments,
                offsets: lost.get(dir),
                start: starts
                    .get(dir)
                    .copied()
                    .filter(|_| !selection.only_lost)
                    .unwrap_or(0),
                committed: committed.get(dir.as_str()).map(|offsets| *offsets.start()),
                is_out_of_service: false,
                ..all
            })?;
        }
    }
    Ok(exporter.summary)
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

/// Returns the served and the stray partitions of user topics, ordered by topic and number.
fn user_partitions(store: &Store) -> Vec<(PartitionDirName, &StorePath)> {
    let dirs = store.dirs().filter(|dir| !dir.as_str().contains('/'));
    let mut partitions: Vec<_> = dirs
        .filter_map(|dir| Some((layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL)?, dir)))
        .collect();
    partitions.retain(|(name, _)| {
        let is_internal = layout::INTERNAL_TOPICS.contains(&name.topic.as_str())
            || name.topic == layout::METADATA_TOPIC;
        !is_internal && matches!(name.mark, DirSuffix::None | DirSuffix::Stray)
    });
    partitions.sort_by_key(|(name, _)| {
        (
            name.topic.clone(),
            name.partition,
            name.mark == DirSuffix::None,
        )
    });
    partitions
}

impl Exporter<'_> {
    fn export_segments(&mut self, source: &SegmentsToExport<'_>) -> Result<(), ReadError> {
        let reading = self.reading;
        let runs = scan_known_offsets(source.segments, reading, &mut drop)?;
        let history = TransactionHistory::read(
            self.store,
            source.name,
            source.segments,
            &runs,
            self.reading,
            &self.coordinator,
        )?;
        // A damaged log can hold the same offsets twice.
        let mut exported = OffsetSet::default();
        let mut reader: Option<BatchReader<'_>> = None;
        let mut skipped = SkippedRanges::default();
        let is_selected = |first, last| {
            source.offsets.is_none_or(|offsets| {
                offsets
                    .first_at_or_after(first)
                    .is_some_and(|next| next <= last)
            })
        };
        for range in runs
            .iter()
            .filter(|run| is_selected(run.first.first, run.last))
            .flat_map(|run| run.ranges(source.segments, reading))
        {
            let range = range?;
            let (OffsetEvidence::Batch(path, batch) | OffsetEvidence::Neighbours(path, batch)) =
                &range.by
            else {
                if !matches!(range.by, OffsetEvidence::Gap(None)) && range.last >= source.start {
                    skipped.add_damaged_offsets();
                }
                continue;
            };
            skipped.add_batch(path, batch);
            self.read.bytes = self.read.bytes.saturating_add(batch.size).min(self.read.of);
            (self.progress)(self.read);
            let transaction = match history.outcome_of(batch) {
                _ if batch.is_control() || !is_selected(range.first, range.last) => continue,
                Some(TransactionOutcome::Aborted) => continue,
                Some(TransactionOutcome::Open) => Some("open"),
                Some(TransactionOutcome::Unknown) => Some("unknown"),
                Some(TransactionOutcome::Committed) | None => None,
            };
            if reader.as_ref().is_none_or(|reader| reader.path() != path) {
                let segment = source.segments.iter().find(|segment| segment.path == *path);
                reader = segment.map(|InputSegment { path, file, .. }| {
                    BatchReader::new(&**file, path, 0, file.size()).with_read_mode(self.reading)
                });
            }
            let Some(reader) = &mut reader else { continue };
            // Shift the record offsets if the scan corrected the batch's base offset from its
            // neighbours. No checksum protects that field.
            let shift = if batch.is_v2() {
                range.first.wrapping_sub(batch.offset)
            } else {
                0
            };
            let decoded = decode_batch_records(reader, batch)?;
            if decoded.fault.is_some()
                && range.last >= source.start
                && !exported.contains(range.last)
            {
                let count = match batch.header.count() {
                    Ok(count) if batch.is_v2() => pos_of(count.into()),
                    _ => range.last.abs_diff(range.first).saturating_add(1),
                };
                let missing = count.saturating_sub(u64_of(decoded.records.len())).max(1);
                self.summary.undecoded = self.summary.undecoded.saturating_add(missing);
            }
            for mut record in decoded.records {
                record.offset = record.offset.wrapping_add(shift);
                let is_wanted = record.offset >= source.start
                    && is_selected(record.offset, record.offset)
                    && !exported.contains(record.offset);
                if is_wanted && self.passes_filter(source, reader, batch, &record)? {
                    self.write_record_json(source, path, batch, &record, transaction);
                }
            }
            exported.add(range.first, range.last);
        }
        if source.offsets.is_none() {
            let count = skipped.count(source.segments)?;
            self.summary.damaged_ranges = self.summary.damaged_ranges.saturating_add(count);
        }
        Ok(())
    }

    /// Returns true if there is no filter, or if the record matches it as it would when browsing.
    fn passes_filter(
        &self,
        source: &SegmentsToExport<'_>,
        reader: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
        record: &Record,
    ) -> Result<bool, ReadError> {
        let Some(filter) = self.filter else {
            return Ok(true);
        };
        let log_offset = self
            .axis
            .segment_start_position(reader.path())
            .map(|start| start.saturating_add(long_of(batch.position)));
        let row = MessageRow {
            place: Location::before(reader.path(), batch.position, batch.size),
            log_offset,
            fate: self.recovered.fate(log_offset),
            what: RowContent::Record(Box::new(BatchRecord {
                topic: source.name.topic.clone(),
                partition: Some(source.name.partition),
                offset: record.offset,
                time_ms: Some(record.timestamp),
                batch: batch_summary(reader, batch)?,
                ..BatchRecord::default()
            })),
            wrong: Vec::new(),
        };
        let bytes = RecordBytes {
            key: record.key.as_deref(),
            value: record.value.as_deref(),
            headers: &record.headers,
        };
        Ok(filter.matches_record(&row, bytes))
    }

    /// Writes one record as a line of JSON, and counts it in the summary.
    fn write_record_json(
        &mut self,
        source: &SegmentsToExport<'_>,
        path: &StorePath,
        batch: &LocatedBatchHeader,
        record: &Record,
        transaction: Option<&'static str>,
    ) {
        let encode =
            |bytes: &Option<Vec<u8>>| bytes.as_ref().map(|bytes| BASE64_STANDARD.encode(bytes));
        let headers = record.headers.iter();
        let exported = ExportedRecord {
            topic: &source.name.topic,
            partition: source.name.partition,
            offset: record.offset,
            timestamp: Some(record.timestamp).filter(|time| *time >= 0),
            key: encode(&record.key),
            value: encode(&record.value),
            headers: headers
                .map(|(key, value)| ExportedHeader {
                    key: String::from_utf8_lossy(key),
                    value: encode(value),
                })
                .collect(),
            compression: batch_compression_codec(batch).unwrap_or(Codec::None).name(),
            transaction,
            consumed: source.committed.map(|committed| record.offset < committed),
            file: source.is_out_of_service.then_some(path.as_str()),
        };
        let Ok(json) = serde_json::to_string(&exported) else {
            self.summary.undecoded = self.summary.undecoded.saturating_add(1);
            return;
        };
        (self.line)(&json);
        self.summary.exported = self.summary.exported.saturating_add(1);
        self.summary.undecided = self
            .summary
            .undecided
            .saturating_add(transaction.is_some().into());
    }
}
