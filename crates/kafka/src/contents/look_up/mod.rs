//! Traces how the broker serves a fetch by offset or by timestamp, step by step through the indexes
//! and the log.
//!
//! The filtering that a `read_committed` consumer applies afterwards is not simulated.

mod steps;

use super::index_file::{self, IndexFileKind};
use super::walk::{
    SegmentFile, list_segment_files, none_if_thrown, records_with_locations, requested_release,
};
use crate::format::index::{OFFSET_ENTRY, TIME_ENTRY};
use crate::format::layout;
use crate::format::record::Record;
use crate::release::ReleaseBehavior;
use crate::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::startup::index::{MappedIndex, MappedIndexKind, log_position_of_entry};
use crate::startup::segment::look_up::find_batch_for_offset;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::rows::{
    Explanation, FetchFrom, FetchRequest, FetchResponse, FetchStep, RecoveredLogState, RowFate,
    TargetMessage,
};
use storescope_model::facts;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::{Facts, Location};

/// The maximum number of skipped batches that are listed individually.
const MAX_LISTED_BATCHES: usize = 24;

/// Simulates a fetch from an offset or a timestamp, and returns its steps and status.
pub fn fetch(
    store: &Store,
    recovered: &RecoveredLogState,
    options: &RecoveryOptions,
    request: &FetchRequest,
    snapshot: StoreSnapshotPoint,
) -> Result<FetchResponse, ReadError> {
    let dir = StorePath::new(&request.partition);
    let mut segments: Vec<Segment<'_>> = list_segment_files(store, options)
        .into_iter()
        .filter(|log| log.path.parent() == dir)
        .filter_map(Segment::new)
        .collect();
    segments.sort_by_key(|segment| segment.base);
    let mut tracer = FetchTracer {
        disk: Overlay::over(store),
        store,
        snapshot,
        policy: requested_release(options).recovery_behavior(),
        log_bounds: recovered.bounds(&request.partition, snapshot),
        steps: Vec::new(),
    };
    let status = match request.from {
        FetchFrom::Offset(offset) => tracer.fetch_by_offset(&segments, offset)?,
        FetchFrom::Time(time) => tracer.fetch_by_timestamp(&segments, time)?,
    };
    Ok(FetchResponse {
        status: status.name().to_owned(),
        steps: tracer.steps,
    })
}

/// How a fetch ends.
#[derive(Clone, Copy)]
enum FetchStatus {
    Found,
    AtLogEnd,
    OffsetOutOfRange,
    NoRecords,
    NoTimeIndex,
}

impl FetchStatus {
    /// Returns the name under which a [`FetchResponse`] reports the status.
    fn name(self) -> &'static str {
        match self {
            Self::Found => "FOUND",
            Self::AtLogEnd => "AT_THE_END",
            Self::OffsetOutOfRange => "OFFSET_OUT_OF_RANGE",
            Self::NoRecords => "NO_RECORDS",
            Self::NoTimeIndex => "NO_TIME_INDEX",
        }
    }
}

/// A segment of the fetched partition.
struct Segment<'s> {
    base: i64,
    log: SegmentFile<'s>,
}

impl<'s> Segment<'s> {
    /// Returns `None` if the file name is not a base offset.
    fn new(log: SegmentFile<'s>) -> Option<Self> {
        let base = layout::offset_from_name(log.path.name()).ok()?;
        Some(Self { base, log })
    }
}

/// The state of one traced fetch.
struct FetchTracer<'s> {
    disk: Overlay,
    store: &'s Store,
    snapshot: StoreSnapshotPoint,
    policy: ReleaseBehavior,
    /// The log start and end offsets, if a simulated startup has determined them.
    log_bounds: Option<(i64, i64)>,
    steps: Vec<FetchStep>,
}

impl FetchTracer<'_> {
    fn add_step(&mut self, id: &str, facts: Facts, place: Option<Location>) {
        self.steps.push(FetchStep {
            why: Explanation::new(id, facts),
            place: place.map(|place| place.in_snapshot(self.snapshot)),
            target: None,
        });
    }

    /// Reproduces `UnifiedLog.read`: begins in the last segment whose base offset is at or below
    /// `offset`, and continues until a segment has a batch.
    fn fetch_by_offset(
        &mut self,
        segments: &[Segment<'_>],
        offset: i64,
    ) -> Result<FetchStatus, ReadError> {
        if let Some((start, end)) = self.log_bounds {
            self.add_step(steps::BOUNDS, facts! { start = start, end = end }, None);
            if offset < start || offset > end {
                return Ok(FetchStatus::OffsetOutOfRange);
            }
            if offset == end {
                return Ok(FetchStatus::AtLogEnd);
            }
        }
        let Some(first) = segments.iter().rposition(|segment| segment.base <= offset) else {
            return Ok(FetchStatus::OffsetOutOfRange);
        };
        for (index, Segment { base, log }) in segments.iter().enumerate().skip(first) {
            let id = if index == first {
                steps::SEGMENT
            } else {
                steps::NEXT_SEGMENT
            };
            let facts = facts! { path = log.path, base = *base, offset = offset };
            self.add_step(id, facts, Some(Location::before(log.path, 0, 0)));
            let from = self.indexed_position(*base, log.path, offset)?;
            if self.scan_for_offset(log, from, offset)? {
                return Ok(FetchStatus::Found);
            }
        }
        Ok(FetchStatus::NoRecords)
    }

    /// Opens an index as a running broker has it mapped, limited to the written entries.
    fn open_index(
        &mut self,
        base: i64,
        log: &StorePath,
        kind: MappedIndexKind,
    ) -> Result<Option<(StorePath, MappedIndex)>, ReadError> {
        let (extension, index_kind) = match kind {
            MappedIndexKind::Offset => (layout::INDEX, IndexFileKind::Offsets),
            MappedIndexKind::Time => (layout::TIME_INDEX, IndexFileKind::Times),
        };
        let path = layout::segment_file_path(&log.parent(), base, extension, "");
        if self.store.get(&path).is_none() {
            return Ok(None);
        }
        let entries = self.policy.offset_index_mode;
        let opened = MappedIndex::open(&mut self.disk, &path, kind, base, 0, entries);
        let Some(mut index) = none_if_thrown(opened)? else {
            return Ok(None);
        };
        // A running broker treats trailing zeros as free space.
        let written = index_file::written_entry_count(self.store, &path, index_kind)?;
        index.entry_count = index.entry_count.min(written);
        Ok(Some((path, index)))
    }

    /// Returns the log position of the last index entry at or below `offset`, where the scan
    /// begins.
    fn indexed_position(
        &mut self,
        base: i64,
        log: &StorePath,
        offset: i64,
    ) -> Result<u64, ReadError> {
        let Some((path, index)) = self.open_index(base, log, MappedIndexKind::Offset)? else {
            self.add_step(steps::NO_INDEX, facts! { offset = offset }, None);
            return Ok(0);
        };
        let Some((slot, entry)) = index.floor(&self.disk, offset)? else {
            let facts = facts! { path = &path, entries = index.entry_count, offset = offset };
            self.add_step(
                steps::NO_INDEX_ENTRY,
                facts,
                Some(Location::before(&path, 0, 0)),
            );
            return Ok(0);
        };
        let place = Location::before(&path, slot.saturating_mul(OFFSET_ENTRY), OFFSET_ENTRY);
        let facts = facts! {
            path = &path, entries = index.entry_count, number = slot, found = entry.0,
            position = entry.1, offset = offset,
        };
        self.add_step(steps::INDEX, facts, Some(place));
        Ok(log_position_of_entry(entry))
    }

    /// Scans a segment from position `from` for the first batch whose last offset is at least
    /// `offset`. Returns false if there is none.
    fn scan_for_offset(
        &mut self,
        log: &SegmentFile<'_>,
        from: u64,
        offset: i64,
    ) -> Result<bool, ReadError> {
        let size = log.file.size();
        let mut batches = log.batches(from);
        let search_result =
            find_batch_for_offset(&mut batches, log.path, offset, &self.policy, size);
        let batch = none_if_thrown(search_result)?.flatten();
        let to = batch.as_ref().map_or(size, |batch| batch.position);
        self.trace_skipped_batches(log, from, to, offset)?;
        let Some(batch) = batch else {
            self.add_step(
                steps::NO_BATCH,
                facts! { path = log.path, offset = offset },
                None,
            );
            return Ok(false);
        };
        self.trace_matching_batch(log, &batch, |record| record.offset >= offset)?;
        Ok(true)
    }

    /// Traces the batches between positions `from` and `to`, which the scan for `offset` skipped.
    /// The first [`MAX_LISTED_BATCHES`] get a step each, and one more step counts the rest.
    fn trace_skipped_batches(
        &mut self,
        log: &SegmentFile<'_>,
        from: u64,
        to: u64,
        offset: i64,
    ) -> Result<(), ReadError> {
        let mut batches = log.batches(from);
        let mut skipped = 0usize;
        while batches.position() < to {
            let Some(batch) = none_if_thrown(batches.next())?.flatten() else {
                break;
            };
            skipped = skipped.saturating_add(1);
            if skipped <= MAX_LISTED_BATCHES {
                let (base, last) = base_and_last_offset(&mut batches, &batch)?;
                let facts =
                    facts! { base = base, last = last, position = batch.position, offset = offset };
                let location = Location::before(log.path, batch.position, batch.size);
                self.add_step(steps::SKIPPED, facts, Some(location));
            }
        }
        let unlisted = u64_of(skipped.saturating_sub(MAX_LISTED_BATCHES));
        if unlisted > 0 {
            self.add_step(steps::SKIPPED_MORE, facts! { n = unlisted }, None);
        }
        Ok(())
    }

    /// Adds steps to the fetch trace for the matching batch and for its first record that satisfies
    /// `is_wanted`.
    fn trace_matching_batch(
        &mut self,
        log: &SegmentFile<'_>,
        batch: &LocatedBatchHeader,
        is_wanted: impl Fn(&Record) -> bool,
    ) -> Result<(), ReadError> {
        let mut batches = log.batches(batch.position);
        let (base, last) = base_and_last_offset(&mut batches, batch)?;
        let facts = facts! { base = base, last = last, position = batch.position };
        let batch_location = Location::before(log.path, batch.position, batch.size);
        self.add_step(steps::BATCH, facts, Some(batch_location));

        let records = records_with_locations(&mut batches, batch, log.path)?;
        let Some((record, location)) = records.into_iter().find(|(record, _)| is_wanted(record))
        else {
            self.add_step(steps::NO_RECORD, facts! {}, None);
            return Ok(());
        };
        let facts = facts! { offset = record.offset, time = record.timestamp };
        self.steps.push(FetchStep {
            why: Explanation::new(steps::RECORD, facts),
            place: None,
            target: Some(TargetMessage {
                place: location.in_snapshot(self.snapshot),
                log_offset: record.offset,
                label: format!("{} #{}", log.path.parent(), record.offset),
                fate: RowFate::Kept,
            }),
        });
        Ok(())
    }

    /// Reproduces `fetchOffsetByTimestamp`: picks the first segment whose largest timestamp is at
    /// least `time`, searches its time index and offset index, and then scans batches and records.
    /// If that finds no record, the search continues in the later segments.
    fn fetch_by_timestamp(
        &mut self,
        segments: &[Segment<'_>],
        time: i64,
    ) -> Result<FetchStatus, ReadError> {
        if !self.policy.has_time_index() {
            return Ok(FetchStatus::NoTimeIndex);
        }
        for segment in segments {
            let index = self.open_index(segment.base, segment.log.path, MappedIndexKind::Time)?;
            let last_entry = match &index {
                Some((_, index)) => index.last_written(&self.disk)?,
                None => None,
            };
            let largest_timestamp = last_entry.map(|(timestamp, _)| timestamp);
            self.trace_segment_age(segment, largest_timestamp, time);
            // A segment without a time index entry cannot be ruled out, so it is scanned.
            if largest_timestamp.is_some_and(|largest| largest < time) {
                continue;
            }
            let indexed_offset = match &index {
                Some((path, index)) => self.indexed_offset(path, index, time)?,
                None => None,
            };
            let offset = indexed_offset.map_or(segment.base, |offset| offset.max(segment.base));
            let from = self.indexed_position(segment.base, segment.log.path, offset)?;
            if self.scan_for_timestamp(&segment.log, from, time)? {
                return Ok(FetchStatus::Found);
            }
        }
        Ok(FetchStatus::NoRecords)
    }

    /// Adds the step that compares a segment's largest timestamp with the requested `time`.
    fn trace_segment_age(
        &mut self,
        segment: &Segment<'_>,
        largest_timestamp: Option<i64>,
        time: i64,
    ) {
        let path = segment.log.path;
        let location = Some(Location::before(path, 0, 0));
        // Without a time index entry, the broker would use the file's modification time, which is
        // not available here.
        let Some(largest) = largest_timestamp else {
            let facts = facts! { path = path, base = segment.base };
            self.add_step(steps::SEGMENT_UNTIMED, facts, location);
            return;
        };
        let id = if largest < time {
            steps::SEGMENT_TOO_OLD
        } else {
            steps::SEGMENT_REACHES_TIME
        };
        let facts = facts! { path = path, base = segment.base, latest = largest };
        self.add_step(id, facts, location);
    }

    /// Returns the offset in the last time index entry at or before `time`.
    fn indexed_offset(
        &mut self,
        path: &StorePath,
        index: &MappedIndex,
        time: i64,
    ) -> Result<Option<i64>, ReadError> {
        let Some((slot, (timestamp, offset))) = index.floor_time(&self.disk, time)? else {
            return Ok(None);
        };
        let location = Location::before(path, slot.saturating_mul(TIME_ENTRY), TIME_ENTRY);
        let facts = facts! {
            path = path, entries = index.entry_count, number = slot, found = timestamp,
            offset = offset,
        };
        self.add_step(steps::TIME_INDEX, facts, Some(location));
        Ok(Some(offset))
    }

    /// Reproduces `FileRecords.searchForTimestamp`: traces a scan from position `from` for the
    /// first record at or after both `time` and the log start offset. Returns false if damage or
    /// the end of the segment comes first.
    fn scan_for_timestamp(
        &mut self,
        log: &SegmentFile<'_>,
        from: u64,
        time: i64,
    ) -> Result<bool, ReadError> {
        let log_start = self.log_bounds.map(|(start, _)| start);
        let is_wanted = |record: &Record| {
            record.timestamp >= time && log_start.is_none_or(|start| record.offset >= start)
        };
        let mut batches = log.batches(from);
        let mut skipped = 0u64;
        let matching_batch = loop {
            let Some(batch) = none_if_thrown(batches.next())?.flatten() else {
                break None;
            };
            if batch.max_timestamp(log.path).is_ok_and(|max| max >= time) {
                let records = records_with_locations(&mut batches, &batch, log.path)?;
                if records.iter().any(|(record, _)| is_wanted(record)) {
                    break Some(batch);
                }
            }
            skipped = skipped.saturating_add(1);
        };
        if skipped > 0 {
            self.add_step(steps::SKIPPED_OLDER, facts! { n = skipped }, None);
        }
        let Some(batch) = matching_batch else {
            self.add_step(steps::NO_LATER_RECORD, facts! { path = log.path }, None);
            return Ok(false);
        };
        self.trace_matching_batch(log, &batch, is_wanted)?;
        Ok(true)
    }
}

/// Returns the base and last offset of a batch, for display. The batch's stored offset takes the
/// place of one that cannot be decoded, so that the trace can still name a damaged batch.
fn base_and_last_offset(
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
) -> Result<(i64, i64), ReadError> {
    let base = none_if_thrown(batches.base_offset(batch))?.unwrap_or(batch.offset);
    let last = batch.last_offset(batches.path()).unwrap_or(batch.offset);
    Ok((base, last))
}
