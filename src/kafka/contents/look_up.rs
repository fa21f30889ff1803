//! Traces how the broker serves a fetch by offset or by timestamp, step by step through the indexes
//! and the log.
//!
//! The filtering that a `read_committed` consumer applies afterwards is not simulated.

use super::index_file::{self, IndexFileKind};
use super::walk::{
    SegmentFile, list_segment_files, none_if_thrown, records_with_locations, requested_release,
};
use crate::broker::RecoveryOptions;
use crate::contents::rows::{
    Explanation, FetchFrom, FetchRequest, FetchResponse, FetchStep, RecoveredLogState, RowFate,
    TargetMessage,
};
use crate::facts;
use crate::kafka::format::layout;
use crate::kafka::ids;
use crate::kafka::release::ReleaseBehavior;
use crate::kafka::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::kafka::startup::index::{MappedIndex, MappedIndexKind, log_position_of_entry};
use crate::kafka::startup::segment::look_up::find_batch_for_offset;
use crate::recovery::replay::trace::StoreSnapshotPoint;
use crate::recovery::{Facts, Location};
use crate::store::overlay::Overlay;
use crate::store::{ReadError, Store, StorePath};

/// The maximum number of skipped batches that are listed individually.
const MAX_LISTED_BATCHES: usize = 24;

/// Simulates a fetch from an offset or a timestamp, and returns its steps and status.
pub fn fetch(
    store: &Store,
    recovered: &RecoveredLogState,
    options: &RecoveryOptions,
    wanted: &FetchRequest,
    image: StoreSnapshotPoint,
) -> Result<FetchResponse, ReadError> {
    let dir = StorePath::new(&wanted.partition);
    let mut of_partition: Vec<(i64, SegmentFile<'_>)> = list_segment_files(store, options)
        .into_iter()
        .filter(|segment| segment.path.parent() == dir)
        .filter_map(|segment| Some((layout::offset_from_name(segment.path.name()).ok()?, segment)))
        .collect();
    of_partition.sort_by_key(|(base, _)| *base);
    let mut tracer = FetchTracer {
        disk: Overlay::over(store),
        store,
        image,
        policy: requested_release(options).recovery_behavior(),
        segments: of_partition,
        bounds: recovered.bounds(&wanted.partition, image),
        fetched: FetchResponse::default(),
    };
    let status = match wanted.from {
        FetchFrom::Offset(offset) => tracer.fetch_by_offset(offset)?,
        FetchFrom::Time(time) => tracer.fetch_by_timestamp(time)?,
    };
    status.clone_into(&mut tracer.fetched.status);
    Ok(tracer.fetched)
}

/// The state of one traced fetch.
struct FetchTracer<'s> {
    disk: Overlay,
    store: &'s Store,
    image: StoreSnapshotPoint,
    policy: ReleaseBehavior,
    /// The partition's segments with their base offsets, in ascending order.
    segments: Vec<(i64, SegmentFile<'s>)>,
    /// The log start and end offsets, if a simulated startup has determined them.
    bounds: Option<(i64, i64)>,
    fetched: FetchResponse,
}

impl<'s> FetchTracer<'s> {
    fn add_step(&mut self, id: &str, facts: Facts, place: Option<Location>) {
        self.fetched.steps.push(FetchStep {
            why: Explanation::new(id, facts),
            place: place.map(|place| place.in_snapshot(self.image)),
            target: None,
        });
    }

    /// Reproduces `UnifiedLog.read`: begins in the last segment whose base offset is at or below
    /// `offset`, and continues until a segment has a batch.
    fn fetch_by_offset(&mut self, offset: i64) -> Result<&'static str, ReadError> {
        if let Some((start, end)) = self.bounds {
            self.add_step("bounds", facts! { start = start, end = end }, None);
            if offset < start || offset > end {
                return Ok("OFFSET_OUT_OF_RANGE");
            }
            if offset == end {
                return Ok("AT_THE_END");
            }
        }
        let after = self.segments.partition_point(|(base, _)| *base <= offset);
        let Some(first) = after.checked_sub(1) else {
            return Ok("OFFSET_OUT_OF_RANGE");
        };
        for number in first..self.segments.len() {
            let Some((base, path)) = self.segment_base_and_path(number) else {
                break;
            };
            let id = if number == first {
                "segment"
            } else {
                "next-segment"
            };
            let place = Location::before(&path, 0, 0);
            self.add_step(
                id,
                facts! { path = &path, base = base, offset = offset },
                Some(place),
            );
            let from = self.indexed_position(base, &path, offset)?;
            if self.scan_for_offset(number, from, offset)? {
                return Ok("FOUND");
            }
        }
        Ok("NO_RECORDS")
    }

    fn segment_base_and_path(&self, number: usize) -> Option<(i64, StorePath)> {
        let (base, segment) = self.segments.get(number)?;
        Some((*base, segment.path.clone()))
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
        let entries = self.policy.entries;
        let opened = MappedIndex::open(&mut self.disk, &path, kind, base, 0, entries);
        let Some(mut index) = none_if_thrown(opened)? else {
            return Ok(None);
        };
        // A running broker treats trailing zeros as free space.
        let written = index_file::written_entry_count(self.store, &path, index_kind)?;
        index.entries = index.entries.min(written);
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
            self.add_step("no-index", facts! { offset = offset }, None);
            return Ok(0);
        };
        let Some((slot, entry)) = index.floor(&self.disk, offset)? else {
            let facts = facts! { path = &path, entries = index.entries, offset = offset };
            self.add_step(ids::INDEX_NONE, facts, Some(Location::before(&path, 0, 0)));
            return Ok(0);
        };
        let place = Location::before(&path, slot.saturating_mul(8), 8);
        let facts = facts! {
            path = &path, entries = index.entries, number = slot, found = entry.0, position = entry.1, offset = offset,
        };
        self.add_step("index", facts, Some(place));
        Ok(log_position_of_entry(entry))
    }

    /// Scans a segment from position `from` for the first batch whose last offset is at least
    /// `offset`. Returns false if there is none.
    fn scan_for_offset(
        &mut self,
        number: usize,
        from: u64,
        offset: i64,
    ) -> Result<bool, ReadError> {
        let Some((_, segment)) = self.segments.get(number) else {
            return Ok(false);
        };
        let (path, size) = (segment.path, segment.file.size());
        let mut batches = segment.batches(from);
        let found = none_if_thrown(find_batch_for_offset(
            &mut batches,
            path,
            offset,
            &self.policy,
            size,
        ))?
        .flatten();
        let to = found.as_ref().map_or(size, |batch| batch.position);
        self.trace_skipped_batches(number, from, to, offset)?;
        let Some(batch) = found else {
            self.add_step("no-batch", facts! { path = path, offset = offset }, None);
            return Ok(false);
        };
        self.trace_matching_batch(number, &batch, |record| record.0 >= offset)?;
        Ok(true)
    }

    /// Adds a step to the fetch trace for each batch that the scan skipped between positions `from`
    /// and `to`.
    fn trace_skipped_batches(
        &mut self,
        number: usize,
        from: u64,
        to: u64,
        offset: i64,
    ) -> Result<(), ReadError> {
        let Some((_, segment)) = self.segments.get(number) else {
            return Ok(());
        };
        let mut batches = segment.batches(from);
        let mut passed: Vec<(i64, i64, Location)> = Vec::new();
        let mut more = 0u64;
        while batches.position() < to {
            let Some(batch) = none_if_thrown(batches.next())?.flatten() else {
                break;
            };
            if passed.len() == MAX_LISTED_BATCHES {
                more = more.saturating_add(1);
                continue;
            }
            let last = batch.last_offset(segment.path).unwrap_or(batch.offset);
            let place = Location::before(segment.path, batch.position, batch.size);
            passed.push((base_offset_of(&mut batches, &batch)?, last, place));
        }
        for (base, last, place) in passed {
            let facts =
                facts! { base = base, last = last, position = place.offset, offset = offset };
            self.add_step("passed", facts, Some(place));
        }
        if more > 0 {
            self.add_step("passed-more", facts! { n = more }, None);
        }
        Ok(())
    }

    /// Adds steps to the fetch trace for the matching batch and for its first record that satisfies
    /// `is_wanted`.
    fn trace_matching_batch(
        &mut self,
        number: usize,
        batch: &LocatedBatchHeader,
        is_wanted: impl Fn((i64, i64)) -> bool,
    ) -> Result<(), ReadError> {
        let Some((_, segment)) = self.segments.get(number) else {
            return Ok(());
        };
        let path = segment.path;
        let mut batches = segment.batches(batch.position);
        let base = base_offset_of(&mut batches, batch)?;
        let last = batch.last_offset(path).unwrap_or(batch.offset);
        let batch_location = Location::before(path, batch.position, batch.size);
        let records = records_with_locations(&mut batches, batch, path)?;
        let record = records
            .into_iter()
            .find(|(record, _)| is_wanted((record.offset, record.timestamp)));
        self.add_step(
            "batch",
            facts! { base = base, last = last, position = batch.position },
            Some(batch_location),
        );
        let (id, facts, target) = match record {
            Some((record, place)) => {
                let target = TargetMessage {
                    place: place.in_snapshot(self.image),
                    log_offset: record.offset,
                    label: format!("{} #{}", path.parent(), record.offset),
                    fate: RowFate::Kept,
                };
                (
                    "record",
                    facts! { offset = record.offset, time = record.timestamp },
                    Some(target),
                )
            }
            None => ("no-record", facts! {}, None),
        };
        self.fetched.steps.push(FetchStep {
            why: Explanation::new(id, facts),
            place: None,
            target,
        });
        Ok(())
    }

    /// Reproduces `fetchOffsetByTimestamp`: picks the first segment whose largest timestamp is at
    /// least `time`, searches its time index and offset index, and then scans batches and records.
    fn fetch_by_timestamp(&mut self, time: i64) -> Result<&'static str, ReadError> {
        if !self.policy.has_time_index() {
            return Ok("NO_TIME_INDEX");
        }
        for number in 0..self.segments.len() {
            let Some((base, path)) = self.segment_base_and_path(number) else {
                break;
            };
            let index = self.open_index(base, &path, MappedIndexKind::Time)?;
            let latest = match &index {
                Some((_, index)) => index.last_written(&self.disk)?,
                None => None,
            };
            let place = Location::before(&path, 0, 0);
            match latest {
                Some((latest, _)) if latest < time => {
                    self.add_step(
                        "segment-older",
                        facts! { path = &path, base = base, latest = latest },
                        Some(place),
                    );
                    continue;
                }
                Some((latest, _)) => {
                    self.add_step(
                        "segment-younger",
                        facts! { path = &path, base = base, latest = latest },
                        Some(place),
                    );
                }
                // The segment has no time index entry. The broker would use the file's modification
                // time, which is not available here.
                None => self.add_step(
                    "segment-untimed",
                    facts! { path = &path, base = base },
                    Some(place),
                ),
            }
            let mut offset = base;
            if let Some((index_path, index)) = index
                && let Some((slot, entry)) = index.floor_time(&self.disk, time)?
            {
                let place = Location::before(&index_path, slot.saturating_mul(12), 12);
                let facts = facts! {
                    path = &index_path, entries = index.entries, number = slot, found = entry.0, offset = entry.1,
                };
                self.add_step("time-index", facts, Some(place));
                offset = offset.max(entry.1);
            }
            let from = self.indexed_position(base, &path, offset)?;
            if self.scan_for_timestamp(number, from, time)? {
                return Ok("FOUND");
            }
        }
        Ok("NO_RECORDS")
    }

    /// Reproduces `FileRecords.searchForTimestamp`. Returns true if a record is found.
    fn scan_for_timestamp(
        &mut self,
        number: usize,
        from: u64,
        time: i64,
    ) -> Result<bool, ReadError> {
        let Some((_, segment)) = self.segments.get(number) else {
            return Ok(false);
        };
        let path = segment.path;
        let start = self.bounds.map_or(i64::MIN, |(start, _)| start);
        let mut batches = segment.batches(from);
        let mut passed = 0u64;
        let found = loop {
            let Some(batch) = none_if_thrown(batches.next())?.flatten() else {
                break None;
            };
            let reaches_time = batch.max_timestamp(path).is_ok_and(|latest| latest >= time);
            if reaches_time {
                let records = records_with_locations(&mut batches, &batch, path)?;
                let has = |record: &crate::kafka::format::record::Record| {
                    record.timestamp >= time && record.offset >= start
                };
                if records.iter().any(|(record, _)| has(record)) {
                    break Some(batch);
                }
            }
            passed = passed.saturating_add(1);
        };
        if passed > 0 {
            self.add_step("passed-older", facts! { n = passed }, None);
        }
        let Some(batch) = found else {
            self.add_step("no-younger", facts! { path = path }, None);
            return Ok(false);
        };
        self.trace_matching_batch(number, &batch, |(offset, stamp)| {
            stamp >= time && offset >= start
        })?;
        Ok(true)
    }
}

fn base_offset_of(
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
) -> Result<i64, ReadError> {
    Ok(none_if_thrown(batches.base_offset(batch))?.unwrap_or(batch.offset))
}
