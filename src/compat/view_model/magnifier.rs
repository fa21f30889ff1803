//! Lays out the magnifier, which shows the records around one log offset. In the diagram of the
//! entire log, those records would share a single pixel.

use crate::broker::{LogRecordSpan, RecordKind};
use crate::decode::num::{long_len, long_of};
use crate::facts;
use crate::language::{Language, keys};
use crate::model::replay::scanned_ranges::ScannedRanges;
use crate::view_model::Tone;
use crate::view_model::common::scale::to_float;

/// The box of one record, with its position in pixels.
#[derive(Clone, Debug, PartialEq)]
pub struct RecordBox {
    /// The record's index in the list of records.
    pub record: usize,
    pub x: f64,
    pub width: f64,
    pub tone: Tone,
    /// True if the record contains the offset that the magnifier is centred on.
    pub chosen: bool,
    /// As much of the record's label as fits.
    pub label: Option<String>,
}

/// What recovery knows about the log at the step that is shown.
pub struct ScanState<'k> {
    pub read: &'k ScannedRanges,
    /// The offset at which recovery ends the log, if it has decided that yet.
    pub end: Option<i64>,
}

impl ScanState<'_> {
    fn is_read(&self, offset: i64) -> bool {
        self.read.has_verified(offset, offset.saturating_add(1))
    }

    /// Returns true if the scan has ended, or has moved on to a range after `offset`.
    fn has_passed(&self, offset: i64) -> bool {
        self.end.is_some()
            || self
                .read
                .furthest()
                .is_some_and(|range| range.from > offset)
    }
}

/// The number of records to show on each side of the selected one.
const NEIGHBOURS_PER_SIDE: usize = 4;
/// The minimum widths in pixels: any box must be wide enough to click, and the selected one must
/// fit its label.
const MIN_BOX_WIDTH: f64 = 9.0;
const MIN_SELECTED_WIDTH: f64 = 104.0;
const GAP: f64 = 2.0;
/// The width of one letter, and the total padding around a label, in pixels.
const LETTER_WIDTH: f64 = 6.6;
const PADDING: f64 = 12.0;

/// Lays out the records around `focus_offset` so that they fill `width`. A box grows with the
/// square root of its record's size, so that a large record does not squeeze out its neighbours.
pub fn lay_out_magnified_records(
    records: &[LogRecordSpan],
    focus_offset: i64,
    scan_state: &ScanState<'_>,
    width: f64,
) -> Vec<RecordBox> {
    const MAX_RECORDS: usize = 2 * NEIGHBOURS_PER_SIDE + 1;
    let focused = records
        .iter()
        .position(|record| contains_offset(record, focus_offset));
    // If no record contains the offset, the last records are shown.
    let centre = focused.unwrap_or(records.len().saturating_sub(1));
    let first = centre.saturating_sub(NEIGHBOURS_PER_SIDE);
    let shown: Vec<(usize, &LogRecordSpan)> = records
        .iter()
        .enumerate()
        .skip(first)
        .take(MAX_RECORDS)
        .collect();
    let widths = box_widths(&shown, focused, width);
    let mut x = 0.0;
    let mut boxes = Vec::with_capacity(shown.len());
    for ((index, record), box_width) in shown.into_iter().zip(widths) {
        boxes.push(RecordBox {
            record: index,
            x,
            width: box_width,
            tone: record_tone(record, scan_state),
            chosen: Some(index) == focused,
            label: fitting_label(&record.label, box_width),
        });
        x += box_width + GAP;
    }
    boxes
}

/// Returns true if a record contains a log offset. An empty record counts as one byte.
fn contains_offset(record: &LogRecordSpan, offset: i64) -> bool {
    let length = long_of(record.place.length).max(1);
    (record.log_offset..record.log_offset.saturating_add(length)).contains(&offset)
}

/// Divides `total_width` among indexed records, and leaves a gap between neighbours.
fn box_widths(
    records: &[(usize, &LogRecordSpan)],
    focused: Option<usize>,
    total_width: f64,
) -> Vec<f64> {
    let gaps = GAP * to_float(long_len(records.len().saturating_sub(1)));
    let available = (total_width - gaps).max(1.0);
    let equal_share = available / to_float(long_len(records.len().max(1)));
    let mut weights = Vec::new();
    let mut min_widths = Vec::new();
    for &(index, record) in records {
        let min_width = if Some(index) == focused {
            MIN_SELECTED_WIDTH
        } else {
            MIN_BOX_WIDTH
        };
        weights.push(relative_width(record));
        min_widths.push(min_width.min(equal_share));
    }
    distribute_width(&weights, &min_widths, available)
}

/// Returns the relative width of a record. Zeros and end-of-file padding hold no data, so they get
/// the width of a short record whatever their size.
fn relative_width(record: &LogRecordSpan) -> f64 {
    match record.kind {
        RecordKind::Blank | RecordKind::Zeros => 16.0,
        RecordKind::Message | RecordKind::Bad | RecordKind::Torn | RecordKind::Unknown => {
            to_float(long_of(record.place.length)).max(1.0).sqrt()
        }
    }
}

/// Divides the width `available` in proportion to `weights`, but gives each box at least its
/// minimum in `min_widths`.
fn distribute_width(weights: &[f64], min_widths: &[f64], available: f64) -> Vec<f64> {
    let mut widths = min_widths.to_vec();
    let mut flexible: Vec<(f64, &mut f64)> = weights.iter().copied().zip(&mut widths).collect();
    let mut remaining = available;
    // A box that stays at its minimum leaves less for the others, so their shares are recomputed.
    loop {
        let total_weight: f64 = flexible.iter().map(|(weight, _)| weight).sum();
        let share = |weight: f64| weight / total_weight * remaining;
        let too_narrow = flexible
            .iter()
            .position(|(weight, min_width)| share(*weight) <= **min_width);
        let Some(index) = too_narrow else {
            for (weight, width) in flexible {
                *width = share(weight);
            }
            return widths;
        };
        let (_, min_width) = flexible.remove(index);
        remaining -= *min_width;
    }
}

/// Returns the colour of a record. A message is shown as verified once recovery has read it. It is
/// shown as lost once recovery has truncated the log at or before its offset.
pub(crate) fn record_tone(record: &LogRecordSpan, scan_state: &ScanState<'_>) -> Tone {
    let is_after_end = scan_state.end.is_some_and(|end| record.log_offset >= end);
    match record.kind {
        RecordKind::Blank | RecordKind::Zeros => Tone::Blank,
        RecordKind::Bad | RecordKind::Torn | RecordKind::Unknown => Tone::Lost,
        RecordKind::Message if scan_state.is_read(record.log_offset) => Tone::Verified,
        RecordKind::Message if is_after_end => Tone::Lost,
        RecordKind::Message if scan_state.has_passed(record.log_offset) => Tone::Trusted,
        RecordKind::Message => Tone::Unread,
    }
}

/// The width in pixels from which a box also shows the kind of its record.
pub const KIND_LABEL_WIDTH: f64 = 100.0;

/// Returns a short label for a kind of record.
pub fn kind_label(kind: RecordKind, language: Language) -> &'static str {
    language.text(match kind {
        RecordKind::Message => keys::ZOOM_KIND_MESSAGE,
        RecordKind::Bad => keys::ZOOM_KIND_BAD,
        RecordKind::Torn => keys::ZOOM_KIND_TORN,
        RecordKind::Blank => keys::ZOOM_KIND_BLANK,
        RecordKind::Zeros => keys::ZOOM_KIND_ZEROS,
        RecordKind::Unknown => keys::ZOOM_KIND_UNKNOWN,
    })
}

/// Returns the tooltip of a record: its label if it has one, its offset, its size and its kind.
pub fn record_tooltip(record: &LogRecordSpan, language: Language) -> String {
    let facts = facts! {
        label = &record.label, bytes = record.place.length, offset = record.log_offset, kind = kind_label(record.kind, language),
    };
    let key = if record.label.is_empty() {
        keys::ZOOM_UNNAMED
    } else {
        keys::ZOOM_RECORD
    };
    language.plain(key, &facts)
}

/// Returns the longest form of a label that fits in `width`: `TopicA/0 #17`, then `TopicA/0`, then
/// none.
pub(crate) fn fitting_label(text: &str, width: f64) -> Option<String> {
    let fits =
        |text: &str| to_float(long_len(text.chars().count())) * LETTER_WIDTH + PADDING <= width;
    let short = text.split(" #").next().unwrap_or(text);
    [text, short]
        .into_iter()
        .find(|text| !text.is_empty() && fits(text))
        .map(str::to_owned)
}

#[doc(hidden)]
pub use crate::compat::view_model::layout_magnifier::*;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::Location;
    use crate::model::replay::scanned_ranges::LogRange;
    use crate::store::StorePath;

    fn record(at: i64, length: u64, kind: RecordKind) -> LogRecordSpan {
        LogRecordSpan {
            place: Location::before(&StorePath::new("commitlog/0"), at as u64, length),
            log_offset: at,
            kind,
            label: "Order/1 #20177".to_owned(),
        }
    }

    #[test]
    fn boxes_fill_the_width_and_show_the_state_of_each_record() {
        let records = [
            record(0, 200, RecordKind::Message),
            record(200, 200, RecordKind::Bad),
            record(400, 200, RecordKind::Message),
            record(600, 1 << 30, RecordKind::Zeros),
        ];
        let read = ScannedRanges::from_iter([LogRange {
            from: 0,
            to: 200,
            messages: 1,
            filler: false,
        }]);
        let tones = |end| {
            let boxes =
                lay_out_magnified_records(&records, 250, &ScanState { read: &read, end }, 600.0);
            let last = boxes.last().unwrap();
            assert!((last.x + last.width - 600.0).abs() < 0.01);
            assert_eq!(
                boxes.iter().map(|one| one.chosen).collect::<Vec<_>>(),
                [false, true, false, false]
            );
            assert_eq!(boxes[1].label.as_deref(), Some("Order/1 #20177"));
            boxes.into_iter().map(|one| one.tone).collect::<Vec<_>>()
        };
        assert_eq!(
            tones(None),
            [Tone::Verified, Tone::Lost, Tone::Unread, Tone::Blank],
            "an unread record is not shown as verified"
        );
        assert_eq!(
            tones(Some(200)),
            [Tone::Verified, Tone::Lost, Tone::Lost, Tone::Blank]
        );
    }

    #[test]
    fn a_tiny_record_is_wide_enough_to_click() {
        let scan_state = ScanState {
            read: &ScannedRanges::default(),
            end: None,
        };
        let records = [
            record(0, 40_000, RecordKind::Message),
            record(40_000, 1, RecordKind::Message),
        ];
        let boxes = lay_out_magnified_records(&records, 0, &scan_state, 400.0);
        assert!(boxes[1].width >= MIN_BOX_WIDTH);
        assert_eq!(boxes[1].label, None);
        assert!(super::lay_out_magnified_records(&[], 0, &scan_state, 400.0).is_empty());
    }

    #[test]
    fn four_neighbours_are_shown_on_each_side() {
        let scan_state = ScanState {
            read: &ScannedRanges::default(),
            end: None,
        };
        let records: Vec<LogRecordSpan> = (0..50)
            .map(|at| record(at * 100, 100, RecordKind::Message))
            .collect();
        let boxes = lay_out_magnified_records(&records, 2050, &scan_state, 900.0);
        assert_eq!((boxes.len(), boxes[0].record), (9, 16));
    }

    #[test]
    fn widening_one_box_keeps_the_others_at_their_minimum() {
        let widths = distribute_width(&[1.0, 10.0, 89.0], &[30.0, 9.0, 9.0], 100.0);
        assert_eq!(widths, [30.0, 9.0, 61.0]);
    }
}
