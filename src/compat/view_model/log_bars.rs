//! Lays out the log's row of the store diagram at one recovery step. The row shows which parts of
//! each file recovery has verified, skipped and truncated.

use crate::model::replay::map::{FileState, StoreStateAtStep};
use crate::view_model::common::scale::Scale;
use crate::view_model::layout::log_bars::*;
use crate::view_model::{Bar, Tone};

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
const MIN_LABEL_WIDTH: f64 = 88.0;
const GAP: f64 = 1.5;
/// The minimum width in pixels of a lost or verified range.
const MIN_BAR_WIDTH: f64 = 3.0;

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

#[doc(hidden)]
pub use crate::compat::view_model::layout_log_bars::*;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::replay::map::{MapFile, StoreMap};
    use crate::model::replay::scanned_ranges::LogRange;
    use crate::model::replay::trace::Mark;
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
