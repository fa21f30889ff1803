//! One partition on the axis of its record offsets, at any step of recovery.

use super::DiagramInput;
use super::axis::crowds_out_data;
use super::damage::{self, DESTROYED};
use super::data::TopicOrPartition;
use super::log_row::{PaintedRange, paint_over, push_or_extend};
use super::paint::Paint;
use crate::layout::timeline::interpolate;
use storescope_bytes::decode::num::long_of;
use storescope_model::contents::loss_map::{DiagramRowLosses, LossClass};
use storescope_model::replay::map::{MapFile, StoreStateAtStep};
use storescope_model::result::amount::BeforeAfter;
use storescope_model::result::partition::{PartitionFate, PartitionVerdict};

const TRUNCATED: Paint = Paint::Loss(LossClass::Truncated);

/// A partition with its losses.
pub(crate) struct PartitionLog<'p> {
    input: DiagramInput<'p>,
    lane: Option<usize>,
    pub name: &'p str,
    pub fate: Option<&'p PartitionFate>,
    pub losses: Option<&'p DiagramRowLosses>,
}

/// A segment file, which covers the offsets `from..to`.
pub(crate) struct Segment<'p> {
    /// The file's index in `StoreStateAtStep::files`.
    pub index: usize,
    pub file: &'p MapFile,
    pub from: i64,
    pub to: i64,
}

impl Segment<'_> {
    /// Returns how many of the file's bytes recovery has verified.
    fn verified_bytes(&self, state: &StoreStateAtStep) -> i64 {
        let start = self.file.start;
        let end = start.saturating_add(long_of(self.file.size));
        let ends = state.log.within(start, end).map(|range| range.to.min(end));
        ends.max().map_or(0, |to| to.saturating_sub(start))
    }

    fn is_shortened(&self, state: &StoreStateAtStep) -> bool {
        (state.files.get(self.index)).is_some_and(|now| now.deleted || now.wrote < now.file.size)
    }
}

/// Returns the offset that is stored on disk, or else the one that recovery computes.
pub(crate) fn stored_or_recovered(offset: BeforeAfter) -> Option<i64> {
    offset.before.or(offset.after)
}

impl<'p> PartitionLog<'p> {
    pub fn new(input: &DiagramInput<'p>, member: &'p TopicOrPartition) -> Self {
        Self {
            input: *input,
            lane: member.lanes.first().copied(),
            name: &member.name,
            fate: member.fate(input.outcome),
            losses: input.data.losses.rows.get(&member.name),
        }
    }

    /// Finds a partition by the name of its folder.
    pub fn named(input: &DiagramInput<'p>, name: &str) -> Option<Self> {
        let member = input.data.members().find(|member| member.name == name)?;
        (input.outcome.broker.has_partitions()).then(|| Self::new(input, member))
    }

    pub(crate) fn log_start_offset(&self) -> Option<i64> {
        let start = self.fate?.log_start;
        start.after.or(start.before)
    }

    pub(crate) fn log_end_offset(&self) -> Option<i64> {
        let end = self.fate?.log_end;
        end.after.or(end.before)
    }

    /// Returns the segments in offset order.
    pub fn segments(&self) -> Vec<Segment<'p>> {
        let map = &self.input.outcome.map;
        let Some(lane) = self.lane.and_then(|lane| map.lanes.get(lane)) else {
            return Vec::new();
        };
        let is_own = |(_, file): &(usize, &MapFile)| file.path.parent().as_str() == self.name;
        let first = map
            .files
            .partition_point(|file| file.start < lane.log_start);
        let files = map.files.iter().enumerate().skip(first);
        let end = self
            .fate
            .and_then(|fate| fate.log_end.before.max(fate.log_end.after));
        let mut segments: Vec<Segment<'_>> = Vec::new();
        for (index, file) in files.skip_while(|file| !is_own(file)).take_while(is_own) {
            let stem = file.path.name().split('.').next();
            let Some(from) = stem.and_then(|stem| stem.parse::<i64>().ok()) else {
                continue;
            };
            if let Some(previous) = segments.last_mut() {
                previous.to = from.max(previous.from);
            }
            // A failed startup leaves the end unknown, but not how many records it has verified.
            let bytes_end = file.start.saturating_add(long_of(file.size));
            let verified = self.input.last.log.within(file.start, bytes_end);
            let verified_to = verified.fold(from, |to, it| to.saturating_add_unsigned(it.messages));
            let to = match end {
                Some(end) => end.max(from),
                None if verified_to == from && file.size > 0 => self.least_end(from),
                None => verified_to,
            };
            segments.push(Segment {
                index,
                file,
                from,
                to,
            });
        }
        segments
    }

    /// Returns how far a last segment reaches at least, if it has data that recovery never reads.
    fn least_end(&self, base_offset: i64) -> i64 {
        let stored = self.fate.and_then(PartitionFate::checkpointed_end);
        stored.unwrap_or(0).max(base_offset.saturating_add(1))
    }

    /// Returns true if recovery has finished loading the partition.
    pub fn is_loaded(&self, state: &StoreStateAtStep) -> bool {
        let lane = self.lane.and_then(|lane| state.lanes.get(lane));
        state.is_over || lane.is_some_and(|lane| lane.known)
    }

    /// Returns what recovery has done to one segment, without the damage and the lost records.
    pub(crate) fn segment_ranges(
        &self,
        segment: &Segment<'_>,
        state: &StoreStateAtStep,
    ) -> Vec<PaintedRange> {
        let Segment { from, to, .. } = *segment;
        let is_truncated = self.fate.is_some_and(|fate| fate.cut_bytes() > 0)
            && segment.is_shortened(self.input.last);
        let new_end = self.log_end_offset().filter(|_| is_truncated);
        let kept_to = new_end.map_or(to, |end| end.clamp(from, to));
        // Only a scan that is under way needs an estimate.
        let all_verified = segment.verified_bytes(self.input.last);
        let verified_to = match segment.verified_bytes(state) {
            0 => from,
            bytes if bytes >= all_verified => kept_to,
            bytes => interpolate((0, from), (all_verified, kept_to), bytes),
        };
        let rest = if self.is_loaded(state) {
            Paint::Skipped
        } else {
            Paint::of_unread(self.input.outcome, state)
        };
        let tail = if segment.is_shortened(state) {
            TRUNCATED
        } else {
            rest
        };
        let mut ranges = vec![
            PaintedRange::new(from, verified_to, Paint::Verified),
            PaintedRange::new(verified_to, kept_to, rest),
            PaintedRange::new(kept_to, to, tail),
        ];
        ranges.retain(|range| range.from < range.to);
        ranges
    }

    /// Returns what recovery has done to all segments, without the damage and the lost records.
    pub fn scanned_ranges(&self, state: &StoreStateAtStep) -> Vec<PaintedRange> {
        let mut ranges = Vec::new();
        for segment in self.segments() {
            for range in self.segment_ranges(&segment, state) {
                push_or_extend(&mut ranges, range);
            }
        }
        ranges
    }

    /// Returns the coloured ranges of the partition in offset order.
    pub(crate) fn painted_ranges(
        &self,
        state: &StoreStateAtStep,
        is_final: bool,
    ) -> Vec<PaintedRange> {
        let mut ranges = self.scanned_ranges(state);
        let losses = self.losses.filter(|_| is_final);
        for (class, lost) in losses.iter().flat_map(|losses| &losses.classes) {
            for range in lost.ranges() {
                paint_over(
                    &mut ranges,
                    PaintedRange::new(range.from, range.to, Paint::Loss(*class)),
                );
            }
        }
        let missing = self.missing_records().filter(|_| ranges.is_empty());
        let torn_tail = self.torn_tail().filter(|_| is_final);
        for range in damage::painted(&self.input, self.name)
            .into_iter()
            .chain(torn_tail)
            .chain(missing)
        {
            paint_over(&mut ranges, range);
        }
        let mut joined = Vec::new();
        for range in ranges {
            push_or_extend(&mut joined, range);
        }
        joined
    }

    /// Returns the offsets between the end of the log and what its checkpoints have stored.
    fn missing_records(&self) -> Option<PaintedRange> {
        // A folder that is marked for deletion shares the checkpoints of its successor.
        let fate = (self.fate).filter(|it| it.verdict != PartitionVerdict::ToDelete)?;
        let end = self.log_end_offset()?;
        let stored = fate.checkpointed_end()?;
        (end < stored).then(|| PaintedRange::new(end, stored, DESTROYED))
    }

    /// Returns a range of one offset for torn bytes at the end that hold no known record.
    fn torn_tail(&self) -> Option<PaintedRange> {
        let (fate, end) = self.fate.zip(self.log_end_offset())?;
        let is_torn = fate.cut_unreadable.bytes > 0
            && self.losses.is_none()
            && stored_or_recovered(fate.log_end) <= Some(end);
        is_torn.then(|| PaintedRange::new(end, end.saturating_add(1), DESTROYED))
    }

    /// Returns the first and the last offset of the axis. It includes the high watermark, which may
    /// be after the end of the log.
    pub fn extent(&self) -> (i64, i64) {
        let ranges = self.painted_ranges(self.input.last, true);
        let first = ranges.first().map(|range| range.from);
        let from = first.or(self.log_start_offset()).unwrap_or(0);
        let watermark = self
            .fate
            .and_then(|fate| stored_or_recovered(fate.high_watermark));
        let to = ranges.last().map(|range| range.to).max(watermark);
        (from, to.unwrap_or(from).max(from.saturating_add(1)))
    }

    /// Returns the offsets from the first segment that recovery scans or that loses a record, if
    /// the segments before it would leave them too little width.
    pub(crate) fn range_affected_by_recovery(&self) -> Option<(i64, i64)> {
        let ranges = self.painted_ranges(self.input.last, true);
        let first = ranges
            .iter()
            .find(|range| !matches!(range.paint, Paint::Skipped | Paint::NotReached))?;
        let segments = self.segments();
        let index = segments
            .iter()
            .rposition(|segment| segment.from <= first.from)?;
        let (trusted, affected) = segments.split_at_checked(index)?;
        let bytes =
            |segments: &[Segment<'_>]| long_of(segments.iter().map(|it| it.file.size).sum());
        let (from, (_, to)) = (affected.first()?.from, self.extent());
        crowds_out_data(bytes(trusted), bytes(affected)).then_some((from, to))
    }
}
