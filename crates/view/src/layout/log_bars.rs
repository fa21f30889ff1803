//! Which parts of each log file recovery has verified, skipped and truncated at one step.

use crate::Tone;
use crate::common::scale::Scale;
use serde::{Deserialize, Serialize};
use storescope_bytes::decode::num::long_of;
use storescope_model::replay::map::{FileState, LaneKind, StoreStateAtStep};
use storescope_model::replay::scanned_ranges::ScannedRanges;
use storescope_model::replay::trace::Mark;

/// The name under which the trace records the end offset of the valid log.
pub(crate) const PROCESS_OFFSET: &str = "processOffset";

/// Returns processOffset, the end of the valid log, if recovery has set it by this step.
pub fn process_offset(now: &StoreStateAtStep) -> Option<i64> {
    now.marks.get(&Mark::new(PROCESS_OFFSET)).copied().flatten()
}

/// A range of log offsets in one colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LogRegion {
    pub from: i64,
    pub to: i64,
    pub tone: Tone,
}

/// The parts of the log that recovery has read up to a step.
pub struct ScanCoverage<'m> {
    read: &'m ScannedRanges,
    /// How far the scan has advanced. Unread data before this offset has been skipped, and unread
    /// data after it may still be read.
    scan_position: i64,
}

impl<'m> ScanCoverage<'m> {
    /// Computes the coverage at the step `now`. Until the scan ends, data after the highest offset
    /// read counts as not reached yet.
    pub fn new(now: &'m StoreStateAtStep) -> Self {
        let scanned = now.log.furthest().map(|range| range.to);
        let scan_position = if now.is_over {
            i64::MAX
        } else {
            process_offset(now).or(scanned).unwrap_or(i64::MIN)
        };
        Self {
            read: &now.log,
            scan_position,
        }
    }

    fn regions_within(&self, from: i64, to: i64) -> impl Iterator<Item = LogRegion> {
        self.read.within(from, to).map(move |range| LogRegion {
            from: range.from.max(from),
            to: range.to.min(to),
            tone: if range.filler {
                Tone::Blank
            } else {
                Tone::Verified
            },
        })
    }
}

/// Splits a log file into coloured ranges. `truncated` holds the ranges of log offsets with
/// truncated data. Everything else after the write position is drawn as unused. The write position
/// of a deleted file is its start.
pub(crate) fn file_regions(
    file: &FileState,
    coverage: &ScanCoverage<'_>,
    truncated: &[(i64, i64)],
) -> Vec<LogRegion> {
    let start = file.file.start;
    let end = start.saturating_add(long_of(file.file.size));
    let written_to = write_position(file);
    let mut regions = Vec::new();
    let mut covered_to = start;
    for region in coverage.regions_within(start, written_to) {
        push_region(&mut regions, covered_to, region.from, Tone::Trusted);
        push_region(&mut regions, region.from, region.to, region.tone);
        covered_to = region.to;
    }
    // Unread data counts as skipped only if the scan has already passed it.
    let scan_position = coverage
        .scan_position
        .clamp(covered_to, written_to.max(covered_to));
    push_region(&mut regions, covered_to, scan_position, Tone::Trusted);
    push_region(&mut regions, scan_position, written_to, Tone::Unread);
    push_tail_regions(&mut regions, (written_to, end), truncated);
    regions
}

/// Adds the part of a file after its write position: truncated data, and unused space around it.
fn push_tail_regions(
    regions: &mut Vec<LogRegion>,
    (start, end): (i64, i64),
    truncated: &[(i64, i64)],
) {
    let mut covered_to = start;
    for (from, to) in overlapping_ranges(truncated, start, end) {
        push_region(regions, covered_to, from, Tone::Blank);
        let to = to.min(end);
        push_region(regions, from.max(covered_to), to, Tone::Lost);
        covered_to = covered_to.max(to);
    }
    push_region(regions, covered_to, end, Tone::Blank);
}

fn push_region(pieces: &mut Vec<LogRegion>, from: i64, to: i64, tone: Tone) {
    match pieces.last_mut() {
        _ if from >= to => {}
        Some(last) if (last.to, last.tone) == (from, tone) => last.to = to,
        _ => pieces.push(LogRegion { from, to, tone }),
    }
}

/// Returns the ranges in `all` that overlap `from..to`. `all` must be sorted.
fn overlapping_ranges(all: &[(i64, i64)], from: i64, to: i64) -> impl Iterator<Item = (i64, i64)> {
    let before = all.partition_point(|(_, end)| *end <= from);
    let rest = all.iter().skip(before).copied();
    rest.take_while(move |(start, _)| *start < to)
}

/// Returns the number of bytes in `files` that recovery has not read.
pub(crate) fn unread_bytes(files: &[&FileState], read: &ScanCoverage<'_>) -> i64 {
    let unread = |now: &&FileState| {
        let start = now.file.start;
        let wrote = write_position(now);
        let less = |left: i64, region: LogRegion| {
            left.saturating_sub(region.to.saturating_sub(region.from))
        };
        read.regions_within(start, wrote)
            .fold(wrote.saturating_sub(start), less)
    };
    files.iter().map(unread).fold(0, i64::saturating_add)
}

/// Returns a file's write position as a log offset.
fn write_position(now: &FileState) -> i64 {
    let wrote = if now.deleted {
        0
    } else {
        now.wrote.min(now.file.size)
    };
    now.file.start.saturating_add(long_of(wrote))
}

/// Adjacent files that together fit in this many pixels are drawn in one colour.
const MAX_GROUP_WIDTH: f64 = 4.0;

/// The range of log offsets that one file covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileExtent {
    pub from: i64,
    pub to: i64,
    /// The file's index in `StoreStateAtStep::files`.
    pub(crate) file: usize,
}

/// The log's files and truncated ranges, sorted by offset. They are the same at every step.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct LogLayout {
    pub files: Vec<FileExtent>,
    pub(crate) dropped: Vec<(i64, i64)>,
}

impl LogLayout {
    /// Collects the log files from the final state of the store. `truncated` holds the ranges of
    /// log offsets with truncated data.
    pub fn new(last: &StoreStateAtStep, truncated: &[(i64, i64)]) -> Self {
        let files = last.files.iter().enumerate();
        let files = files.filter(|(_, now)| last.kind_of(now) == Some(LaneKind::Log));
        let span = |(file, now): (usize, &FileState)| FileExtent {
            from: now.file.start,
            to: now.file.start.saturating_add(long_of(now.file.size)),
            file,
        };
        let mut log = Self {
            files: files.map(span).collect(),
            dropped: truncated.to_vec(),
        };
        log.files.sort_by_key(|span| span.from);
        log.dropped.sort();
        log
    }

    /// Returns the files that overlap `from..to`.
    pub fn between(&self, from: i64, to: i64) -> &[FileExtent] {
        let begun = self.files.partition_point(|span| span.from < from);
        let end = self.files.partition_point(|span| span.from < to);
        let holds = |at: &usize| self.files.get(*at).is_some_and(|span| span.to > from);
        let first = begun.checked_sub(1).filter(holds).unwrap_or(begun);
        self.files.get(first..end).unwrap_or_default()
    }

    /// Returns the coloured ranges of all files that overlap `from..to`, in order.
    pub(crate) fn regions_between(
        &self,
        now: &StoreStateAtStep,
        from: i64,
        to: i64,
    ) -> Vec<LogRegion> {
        let read = ScanCoverage::new(now);
        let files = self.between(from, to).iter();
        let files = files.filter_map(|span| now.files.get(span.file));
        files
            .flat_map(|file| file_regions(file, &read, &self.dropped))
            .collect()
    }

    /// Returns the coloured ranges on a scale. Of thousands of files, those that share a few pixels
    /// get one colour.
    pub(crate) fn regions_on(&self, now: &StoreStateAtStep, scale: &Scale) -> Vec<LogRegion> {
        const MAX_EXACT_FILES: usize = 2000;
        let files = self.between(scale.from, scale.to);
        if files.len() <= MAX_EXACT_FILES {
            return self.regions_between(now, scale.from, scale.to);
        }
        let read = ScanCoverage::new(now);
        let regions = group_narrow_files(files, scale).filter_map(|group| {
            self.single_region_for_narrow_files(now, &read, group.first()?.from, group.last()?.to)
        });
        regions.collect()
    }

    /// Returns one colour for files that are too narrow to draw separately. Lost data takes
    /// precedence, and then verified data.
    pub(crate) fn single_region_for_narrow_files(
        &self,
        now: &StoreStateAtStep,
        read: &ScanCoverage<'_>,
        from: i64,
        to: i64,
    ) -> Option<LogRegion> {
        let tone_at = |offset: i64| {
            let span = self
                .between(offset, to)
                .iter()
                .find(|span| span.to > offset)?;
            let pieces = file_regions(now.files.get(span.file)?, read, &self.dropped);
            Some(pieces.iter().find(|region| region.to > offset)?.tone)
        };
        let truncated = overlapping_ranges(&self.dropped, from, to).next();
        let tone = match truncated.and_then(|(start, _)| tone_at(start.max(from))) {
            Some(Tone::Lost) => Tone::Lost,
            _ if now.log.has_verified(from, to) => Tone::Verified,
            _ => tone_at(from)?,
        };
        Some(LogRegion { from, to, tone })
    }
}

/// Groups adjacent files that together are only a few pixels wide. A wider file forms a group by
/// itself.
pub(crate) fn group_narrow_files<'f>(
    mut files: &'f [FileExtent],
    scale: &Scale,
) -> impl Iterator<Item = &'f [FileExtent]> {
    std::iter::from_fn(move || {
        let edge = scale.offset(scale.x(files.first()?.from) + MAX_GROUP_WIDTH);
        let together = files.partition_point(|span| span.to <= edge);
        files.split_off(..together.max(1))
    })
}

/// Shortens a long numeric file name to its last nine characters: `…134217728`.
pub fn short_name(name: &str) -> String {
    match name.len().checked_sub(9).and_then(|at| name.get(at..)) {
        Some(tail) if name.len() >= 17 => format!("…{tail}"),
        _ => name.to_owned(),
    }
}
