//! Converts between log offsets and pixels. Offsets are subtracted as integers before they become
//! floats, because a float cannot distinguish large offsets that are close together.

use storescope_bytes::decode::num::long_len;

/// The maximum number of axis breaks in a scale. A break is a long range of offsets that is
/// compressed to a fixed width.
pub(crate) const MAX_BREAKS: usize = 4;
/// The width of an axis break in pixels, which is enough for its label.
const BREAK_WIDTH: f64 = 76.0;

/// A scale that is linear except in its breaks. A break is a long range that is compressed to a
/// fixed width. `to` is greater than `from`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Scale {
    pub from: i64,
    pub to: i64,
    pub width: f64,
    breaks: [Option<(i64, i64)>; MAX_BREAKS],
}

/// A part of a scale in which offsets are proportional to pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct ScaleSegment {
    pub from: i64,
    pub to: i64,
    pub x: f64,
    pub width: f64,
    pub is_break: bool,
}

impl ScaleSegment {
    fn length(&self) -> f64 {
        to_float(self.to.saturating_sub(self.from))
    }
}

impl Scale {
    /// Creates a linear scale that maps `from..to` onto `width` pixels. An empty range or width is
    /// extended to one offset or one pixel.
    pub fn new(from: i64, to: i64, width: f64) -> Self {
        Self {
            from,
            to: to.max(from.saturating_add(1)),
            width: width.max(1.0),
            breaks: [None; MAX_BREAKS],
        }
    }

    /// Compresses each range in `breaks` to a fixed width. The ranges must be sorted, be inside the
    /// scale, and not cover all of it.
    pub(crate) fn with_breaks(mut self, breaks: &[(i64, i64)]) -> Self {
        for (slot, range) in self.breaks.iter_mut().zip(breaks) {
            *slot = Some(*range);
        }
        self
    }

    /// Returns the linear parts and the breaks from left to right.
    pub(crate) fn segments(&self) -> impl Iterator<Item = ScaleSegment> {
        let breaks = self.breaks.into_iter().flatten();
        let break_count = to_float(long_len(breaks.clone().count()));
        // There is a linear part on each side of every break. On a narrow scale, a break gets no
        // more than an equal share of the width.
        let segment_count = 2.0 * break_count + 1.0;
        let break_width = BREAK_WIDTH.min(self.width / segment_count);
        let linear_width = self.width - break_count * break_width;
        let linear_length = to_float(self.linear_length());

        // Each item is the end offset of a segment, and whether that segment is a break.
        let ends = breaks
            .flat_map(|(from, to)| [(from, false), (to, true)])
            .chain([(self.to, false)]);
        let mut from = self.from;
        let mut x = 0.0;
        let segments = ends.map(move |(to, is_break)| {
            let width = if is_break {
                break_width
            } else {
                to_float(to.saturating_sub(from)) / linear_length.max(1.0) * linear_width
            };
            let segment = ScaleSegment {
                from,
                to,
                x,
                width,
                is_break,
            };
            from = to;
            x += width;
            segment
        });
        segments.filter(|segment| segment.from < segment.to)
    }

    /// Returns the number of offsets that are outside the breaks.
    fn linear_length(&self) -> i64 {
        let breaks = self.breaks.into_iter().flatten();
        let hidden_length = breaks
            .map(|(from, to)| to.saturating_sub(from))
            .fold(0, i64::saturating_add);
        self.to
            .saturating_sub(self.from)
            .saturating_sub(hidden_length)
    }

    /// Returns the x coordinate of an offset. An offset outside the scale maps to the nearest end.
    pub fn x(&self, offset: i64) -> f64 {
        let offset = offset.clamp(self.from, self.to);
        let segment = self.segments().find(|segment| offset <= segment.to);
        segment.map_or(0.0, |segment| {
            segment.x
                + to_float(offset.saturating_sub(segment.from)) / segment.length() * segment.width
        })
    }

    /// Returns the offset at an x coordinate.
    pub fn offset(&self, x: f64) -> i64 {
        let segment = self
            .segments()
            .find(|segment| x <= segment.x + segment.width);
        segment.map_or(self.to, |segment| {
            let part = ((x - segment.x) / segment.width).clamp(0.0, 1.0);
            segment.from.saturating_add(to_int(part * segment.length()))
        })
    }

    /// Returns the x coordinate and width of a range, kept inside the scale. The result is at least
    /// `least` pixels wide, so that a lost kilobyte is visible on an axis of a terabyte.
    pub fn pixel_extent(&self, from: i64, to: i64, least: f64) -> (f64, f64) {
        let (left, right) = (self.x(from), self.x(to));
        let width = (right - left).max(least);
        (left.min((self.width - width).max(0.0)), width)
    }

    /// Returns true if any part of a range is visible. Touching an end of the scale counts.
    pub fn overlaps(&self, from: i64, to: i64) -> bool {
        from <= self.to && to >= self.from
    }

    /// Returns true if an offset is on the scale, including its ends.
    pub fn contains(&self, offset: i64) -> bool {
        (self.from..=self.to).contains(&offset)
    }
}

/// The shortest zoom window, in bytes. Single bytes are wide enough to read at this zoom.
const MIN_WINDOW: i64 = 16;

/// Zooms the visible range (`window`) by `factor`, and keeps the offset `around` at the same
/// position on the screen. Returns `None` if the entire axis then fits.
pub fn zoom_window(
    axis: (i64, i64),
    window: (i64, i64),
    factor: f64,
    around: i64,
) -> Option<(i64, i64)> {
    let length = window.1.saturating_sub(window.0);
    let all = axis.1.saturating_sub(axis.0);
    let next = round_to_int(to_float(length) * factor).max(MIN_WINDOW.min(all));
    if next >= all {
        return None;
    }
    let around = around.clamp(window.0, window.1);
    let part = to_float(around.saturating_sub(window.0)) / to_float(length.max(1));
    let from = around.saturating_sub(round_to_int(part * to_float(next)));
    Some(clamp_window(axis, from, next))
}

/// Moves a window by `by` offsets, but keeps it on the axis.
pub fn pan_window(axis: (i64, i64), window: (i64, i64), by: i64) -> (i64, i64) {
    let length = window.1.saturating_sub(window.0);
    clamp_window(axis, window.0.saturating_add(by), length)
}

/// Returns a window that shows a range with a margin on each side, or `None` if that would cover
/// the entire axis.
pub fn window_around(axis: (i64, i64), range: (i64, i64)) -> Option<(i64, i64)> {
    let length = range.1.saturating_sub(range.0).max(MIN_WINDOW);
    let margin = length.checked_div(4).unwrap_or(0);
    let length = length.saturating_add(margin.saturating_mul(2));
    if length >= axis.1.saturating_sub(axis.0) {
        return None;
    }
    Some(clamp_window(axis, range.0.saturating_sub(margin), length))
}

fn clamp_window(axis: (i64, i64), from: i64, length: i64) -> (i64, i64) {
    let last = axis.1.saturating_sub(length).max(axis.0);
    let from = from.clamp(axis.0, last);
    (from, from.saturating_add(length).min(axis.1))
}

fn round_to_int(number: f64) -> i64 {
    to_int(number.round())
}

/// Converts an offset or a count to a float, for pixel arithmetic.
#[expect(
    clippy::as_conversions,
    reason = "a pixel position does not need the full precision of an offset"
)]
pub(crate) fn to_float(number: i64) -> f64 {
    number as f64
}

/// Converts a float to an integer. It rounds towards zero and saturates.
#[expect(
    clippy::as_conversions,
    reason = "the cast saturates, and an offset computed from a pixel is approximate anyway"
)]
pub(crate) fn to_int(number: f64) -> i64 {
    number as i64
}

/// Returns an interval of 1, 2 or 5 times a power of ten that divides `length` into about `steps`
/// parts.
pub(crate) fn round_step(length: i64, steps: f64) -> i64 {
    let least = to_float(length) / steps.max(1.0);
    let mut power: i64 = 1;
    loop {
        for factor in [1, 2, 5] {
            let step = power.saturating_mul(factor);
            if to_float(step) >= least || step == i64::MAX {
                return step;
            }
        }
        power = power.saturating_mul(10);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn offsets_beyond_two_to_the_53_keep_their_distance() {
        let base = 1 << 60;
        let scale = Scale::new(base, base + 1000, 1000.0);
        assert_eq!(scale.x(base + 1), 1.0);
        assert_eq!(scale.x(base + 999), 999.0);
        assert_eq!(scale.offset(500.0), base + 500);
        assert_eq!(scale.x(0), 0.0, "before the axis");
        assert_eq!(scale.x(i64::MAX), 1000.0, "after the axis");
    }

    #[test]
    fn a_small_range_is_visible_and_stays_inside_the_scale() {
        let scale = Scale::new(0, 1 << 40, 800.0);
        assert_eq!(
            scale.pixel_extent((1 << 40) - 1, 1 << 40, 3.0),
            (797.0, 3.0)
        );
        assert_eq!(
            Scale::new(5, 5, 0.0).pixel_extent(5, 5, 2.0),
            (0.0, 2.0),
            "an empty log"
        );
    }

    #[test]
    fn zoom_goes_from_the_entire_log_to_single_bytes_and_back() {
        let all = (1 << 60, (1 << 60) + (1 << 40));
        let here = all.0 + 12_345;
        let mut window = all;
        for _ in 0..60 {
            let next = zoom_window(all, window, 0.5, here).unwrap();
            assert!(next.0 <= here && here <= next.1 && next.0 >= all.0);
            window = next;
        }
        assert_eq!(window.1 - window.0, MIN_WINDOW);
        while let Some(next) = zoom_window(all, window, 2.0, here) {
            assert!(next.1 - next.0 > window.1 - window.0);
            window = next;
        }
        assert_eq!(
            zoom_window((0, 4), (0, 4), 0.5, 2),
            None,
            "less than a window"
        );
    }

    #[test]
    fn a_window_stays_on_the_axis() {
        assert_eq!(pan_window((0, 1000), (100, 200), -500), (0, 100));
        assert_eq!(pan_window((0, 1000), (100, 200), 50), (150, 250));
        assert_eq!(pan_window((0, 1000), (100, 200), i64::MAX), (900, 1000));
        assert_eq!(window_around((0, 1000), (100, 200)), Some((75, 225)));
        assert_eq!(window_around((0, 1000), (990, 991)), Some((976, 1000)));
        assert_eq!(window_around((0, 20), (3, 4)), None);
    }

    #[test]
    fn breaks_leave_the_rest_of_the_width_to_the_data() {
        let (start, end) = (500 << 30, (500 << 30) + 20_000_000);
        let scale = Scale::new(0, 502 << 30, 852.0).with_breaks(&[(0, start), (end, 502 << 30)]);
        assert_eq!((scale.x(start), scale.x(end)), (76.0, 776.0));
        assert_eq!(scale.offset(426.0), start + 10_000_000);
        assert_eq!(scale.x(i64::MAX), 852.0);
    }
}
