//! Lays out the log's row of the store diagram at one recovery step. The row shows which parts of
//! each file recovery has verified, skipped and truncated.

use crate::decode::num::long_of;
use crate::recovery::replay::map::{FileState, LaneKind, StoreStateAtStep};
use crate::recovery::replay::scanned_ranges::ScannedRanges;
use crate::recovery::replay::trace::Mark;
use crate::sort::StableSort;
use crate::view_model::common::scale::Scale;
use crate::view_model::{Bar, Tone};
use serde::{Deserialize, Serialize};

/// The name under which the trace records the end offset of the valid log.
pub(super) const PROCESS_OFFSET: &str = "processOffset";

/// Returns processOffset, the end of the valid log, if recovery has set it by this step.
pub fn process_offset(now: &StoreStateAtStep) -> Option<i64> {
    now.marks.get(&Mark::new(PROCESS_OFFSET)).copied().flatten()
}

/// A range of log offsets in one colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LogRegion {
    pub from: i64,
    pub to: i64,
    pub tone: Tone,
}

impl LogRegion {
    /// Returns true for a lost or verified region. It must be visible however small it is, so it
    /// gets a minimum width and is drawn over its neighbours.
    fn is_emphasized(self) -> bool {
        matches!(self.tone, Tone::Lost | Tone::Verified)
    }

    fn untitled_bar(self, scale: &Scale) -> Bar {
        let min_width = if self.is_emphasized() {
            MIN_BAR_WIDTH
        } else {
            0.0
        };
        let (x, width) = scale.pixel_extent(self.from, self.to, min_width);
        Bar {
            x,
            width,
            tone: self.tone,
            title: String::new(),
        }
    }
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
pub fn file_regions(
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
pub fn unread_bytes(files: &[&FileState], read: &ScanCoverage<'_>) -> i64 {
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

/// The box of one log file in the store diagram, or of several narrow files together.
#[derive(Clone, Debug, PartialEq)]
pub struct FileBox {
    /// The index of the box's first file in `StoreStateAtStep::files`.
    pub file: usize,
    pub count: usize,
    pub x: f64,
    pub width: f64,
    /// The file's short name, such as `…134217728`, if it fits.
    pub label: Option<String>,
    pub deleted: bool,
    pub created: bool,
    pub bars: Vec<Bar>,
}

impl FileBox {
    /// Creates the empty box of `count` files, the first of which is `file` at `index`.
    fn new(index: usize, count: usize, file: &FileState, (x, width): (f64, f64)) -> Self {
        Self {
            file: index,
            count,
            x,
            width,
            label: (width - GAP >= MIN_LABEL_WIDTH).then(|| short_name(file.file.path.name())),
            deleted: file.deleted,
            created: file.created,
            bars: Vec::new(),
        }
    }

    /// Narrows a wide box to leave a gap before the next one, and clips `bars` to the box.
    fn with_gap_and_bars(mut self, bars: Vec<Bar>) -> Self {
        if self.width >= MIN_BOX_WIDTH {
            self.width -= GAP;
        }
        self.bars = clip_bars(bars, self.x + self.width);
        self
    }

    /// Returns true if this box holds narrow files, and the files at `x` are narrow and adjoin it.
    fn can_absorb(&self, x: f64, width: f64) -> bool {
        let holds_narrow_files = self.count > 1 || self.width < MIN_BOX_WIDTH;
        let is_adjacent = x - (self.x + self.width) < 1.0;
        width < MIN_BOX_WIDTH && holds_narrow_files && is_adjacent
    }

    /// Widens this box to include `count` more files.
    fn absorb(&mut self, count: usize, x: f64, width: f64) {
        self.count = self.count.saturating_add(count);
        self.width = self.width.max(x + width - self.x);
        self.label = None;
    }
}

/// Files that are narrower than this many pixels share a box.
const MIN_BOX_WIDTH: f64 = 5.0;
/// Adjacent files that together fit in this many pixels are drawn in one colour.
const MAX_GROUP_WIDTH: f64 = 4.0;
const MIN_LABEL_WIDTH: f64 = 88.0;
const GAP: f64 = 1.5;
/// The minimum width in pixels of a lost or verified range.
const MIN_BAR_WIDTH: f64 = 3.0;

/// The range of log offsets that one file covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileExtent {
    pub from: i64,
    pub to: i64,
    /// The file's index in `StoreStateAtStep::files`.
    file: usize,
}

/// The log's files and truncated ranges, sorted by offset. They are the same at every step.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LogLayout {
    pub files: Vec<FileExtent>,
    dropped: Vec<(i64, i64)>,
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
        log.files.stable_sort_by_key(|span| span.from);
        log.dropped.stable_sort();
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

    /// Returns one colour for files that are too narrow to draw separately. Lost data takes
    /// precedence, and then verified data.
    fn single_region_for_narrow_files(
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
fn group_narrow_files<'f>(
    mut files: &'f [FileExtent],
    scale: &Scale,
) -> impl Iterator<Item = &'f [FileExtent]> {
    std::iter::from_fn(move || {
        let edge = scale.offset(scale.x(files.first()?.from) + MAX_GROUP_WIDTH);
        let together = files.partition_point(|span| span.to <= edge);
        files.split_off(..together.max(1))
    })
}

/// Lays out the boxes of all visible files. The run time and the number of boxes depend on the
/// width in pixels, not on the file count.
pub fn file_boxes(
    log: &LogLayout,
    state: &StoreStateAtStep,
    scale: &Scale,
    title: &impl Fn(&FileState, LogRegion) -> String,
) -> Vec<FileBox> {
    const MIN_WIDTH: f64 = 1.0;
    let coverage = ScanCoverage::new(state);
    let mut boxes: Vec<FileBox> = Vec::new();
    for group in group_narrow_files(log.between(scale.from, scale.to), scale) {
        let (Some(first), Some(last)) = (group.first(), group.last()) else {
            continue;
        };
        let Some(file) = state.files.get(first.file) else {
            continue;
        };
        let extent = scale.pixel_extent(first.from, last.to, MIN_WIDTH);
        let file_box = FileBox::new(first.file, group.len(), file, extent);
        if group.len() == 1 {
            let regions = file_regions(file, &coverage, &log.dropped);
            let bars = region_bars(&regions, scale);
            push_or_merge_box(&mut boxes, file_box, bars, |region| title(file, region));
        } else {
            // Several narrow files share one colour, and have no tooltip.
            let region = log.single_region_for_narrow_files(state, &coverage, first.from, last.to);
            let bars = region_bars(region.as_slice(), scale);
            push_or_merge_box(&mut boxes, file_box, bars, |_| String::new());
        }
    }
    boxes
}

/// Adds `next` with its bars to `boxes`. A narrow box is merged into an adjoining narrow one.
fn push_or_merge_box(
    boxes: &mut Vec<FileBox>,
    next: FileBox,
    bars: impl Iterator<Item = (LogRegion, Bar)>,
    title: impl Fn(LogRegion) -> String,
) {
    if let Some(previous) = boxes.last_mut()
        && previous.can_absorb(next.x, next.width)
    {
        previous.absorb(next.count, next.x, next.width);
        for (region, bar) in bars {
            merge_bar(&mut previous.bars, bar, || title(region));
        }
        return;
    }
    let titled_bars = bars.map(|(region, bar)| Bar {
        title: title(region),
        ..bar
    });
    boxes.push(next.with_gap_and_bars(titled_bars.collect()));
}

/// Converts the visible regions to bars, in drawing order. Tooltips are added later, because with
/// thousands of narrow files most bars are merged and need no tooltip.
fn region_bars(regions: &[LogRegion], scale: &Scale) -> impl Iterator<Item = (LogRegion, Bar)> {
    const MIN_VISIBLE_WIDTH: f64 = 0.05;
    // A file's only bar is kept however narrow it is, because many tiny files can fill a pixel.
    let is_only_region = regions.len() == 1;
    let background = regions.iter().filter(|region| !region.is_emphasized());
    let foreground = regions.iter().filter(|region| region.is_emphasized());
    background
        .chain(foreground)
        .filter(|region| region.from < scale.to && region.to > scale.from)
        .map(|region| (*region, region.untitled_bar(scale)))
        .filter(move |(_, bar)| is_only_region || bar.width > MIN_VISIBLE_WIDTH)
}

fn merge_bar(bars: &mut Vec<Bar>, bar: Bar, title: impl FnOnce() -> String) {
    match bars.last_mut() {
        Some(last) if last.tone == bar.tone && bar.x - (last.x + last.width) < 1.0 => {
            last.width = last.width.max(bar.x + bar.width - last.x);
            last.title.clear();
        }
        _ => bars.push(Bar {
            title: title(),
            ..bar
        }),
    }
}

fn clip_bars(bars: Vec<Bar>, right: f64) -> Vec<Bar> {
    let inside = bars.into_iter().filter(|bar| bar.x < right);
    inside
        .map(|bar| Bar {
            width: bar.width.min(right - bar.x),
            ..bar
        })
        .collect()
}

/// Shortens a long numeric file name to its last nine characters: `…134217728`.
pub fn short_name(name: &str) -> String {
    match name.len().checked_sub(9).and_then(|at| name.get(at..)) {
        Some(tail) if name.len() >= 17 => format!("…{tail}"),
        _ => name.to_owned(),
    }
}

#[doc(hidden)]
pub use crate::view_model::compat::layout_log_bars::*;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recovery::replay::map::{MapFile, StoreMap};
    use crate::recovery::replay::scanned_ranges::LogRange;
    use crate::recovery::replay::trace::Mark;
    use crate::store::StorePath;

    fn file(start: i64, size: u64, wrote: u64) -> FileState {
        FileState {
            file: MapFile {
                path: StorePath::new(&format!("commitlog/{start:020}")),
                lane: 0,
                start,
                size,
            },
            wrote,
            deleted: false,
            created: false,
        }
    }

    fn range(from: i64, to: i64, filler: bool) -> LogRange {
        LogRange {
            from,
            to,
            messages: 1,
            filler,
        }
    }

    fn read(ranges: &[LogRange], process_offset: Option<i64>) -> StoreStateAtStep {
        let mut now = StoreStateAtStep {
            log: ranges.iter().copied().collect(),
            ..StoreStateAtStep::default()
        };
        now.complete(&StoreMap::with_log("commitlog", 0));
        now.marks.insert(Mark::new("processOffset"), process_offset);
        now
    }

    #[test]
    fn data_before_the_scan_is_skipped_and_data_after_it_is_not_reached() {
        let tones = |now: &StoreStateAtStep| {
            let pieces = file_regions(&file(0, 100, 100), &ScanCoverage::new(now), &[]);
            let tones = pieces
                .iter()
                .map(|region| (region.from, region.to, region.tone));
            tones.collect::<Vec<_>>()
        };
        assert_eq!(tones(&read(&[], None)), [(0, 100, Tone::Unread)]);
        let scanned = [range(40, 60, false)];
        assert_eq!(
            tones(&read(&scanned, None)),
            [
                (0, 40, Tone::Trusted),
                (40, 60, Tone::Verified),
                (60, 100, Tone::Unread)
            ]
        );
        assert_eq!(
            tones(&read(&[], Some(100))),
            [(0, 100, Tone::Trusted)],
            "a scan that is over has gone by all it did not read"
        );
    }

    #[test]
    fn after_the_truncation_point_data_is_lost_and_the_rest_is_blank() {
        let read = read(&[range(1000, 1060, false)], Some(1060));
        let output = file_regions(
            &file(1000, 100, 60),
            &ScanCoverage::new(&read),
            &[(1060, 1070)],
        );
        let tones: Vec<_> = output
            .iter()
            .map(|region| (region.from, region.to, region.tone))
            .collect();
        assert_eq!(
            tones,
            [
                (1000, 1060, Tone::Verified),
                (1060, 1070, Tone::Lost),
                (1070, 1100, Tone::Blank)
            ]
        );
    }

    #[test]
    fn bytes_that_are_read_twice_count_once() {
        let ranges = [
            range(0, 50, false),
            range(50, 60, true),
            range(20, 40, false),
            range(60, 80, false),
        ];
        let read = read(&ranges, None);
        assert_eq!(read.log.verified, 70);
        let one = file(0, 100, 90);
        assert_eq!(unread_bytes(&[&one], &ScanCoverage::new(&read)), 10);
    }

    #[test]
    fn ten_thousand_files_share_few_boxes_and_one_lost_byte_is_visible() {
        let mut now = read(&[range(9_000 * 1024, 10_000 * 1024, false)], None);
        now.files
            .extend((0..10_000).map(|at| file(at * 1024, 1024, 1024)));
        now.files[4320].wrote = 1023;
        let log = LogLayout::new(&now, &[(4321 * 1024 - 1, 4321 * 1024)]);
        let scale = Scale::new(0, 10_000 * 1024, 800.0);
        let boxes = file_boxes(&log, &now, &scale, &|_, _| String::new());
        assert_eq!(boxes.iter().map(|one| one.count).sum::<usize>(), 10_000);
        assert!(boxes.len() <= 2, "{}", boxes.len());
        let tones: Vec<Tone> = boxes
            .iter()
            .flat_map(|one| &one.bars)
            .map(|bar| bar.tone)
            .collect();
        assert_eq!(
            tones,
            [Tone::Trusted, Tone::Lost, Tone::Trusted, Tone::Verified]
        );
    }

    #[test]
    fn a_lost_kilobyte_in_a_gigabyte_is_visible() {
        let one = file(0, 1 << 30, (1 << 29) as u64);
        let truncated = [(1 << 29, (1 << 29) + 1024)];
        let mut now = read(&[], Some(1 << 29));
        now.files.push_back_mut(one);
        let log = LogLayout::new(&now, &truncated);
        let boxes = file_boxes(&log, &now, &Scale::new(0, 1 << 30, 800.0), &|_, _| {
            String::new()
        });
        let lost = boxes[0]
            .bars
            .iter()
            .find(|bar| bar.tone == Tone::Lost)
            .unwrap();
        assert!(lost.width >= MIN_BAR_WIDTH);
    }
}
