//! Virtual scrolling: only the visible rows of a table are in the DOM. A browser cannot scroll
//! through more than about ten million pixels, so in a taller table one pixel of scrolling stands
//! for several rows.

use super::scale::to_float;
use storescope_bytes::decode::num::{long_of, u64_of};

/// The rows of a scrolled table that are rendered.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct VisibleRows {
    pub first: u64,
    pub count: u64,
    /// The number of rows in the entire table.
    pub of: u64,
    /// The empty space above the rendered rows, in pixels.
    pub above: f64,
    /// The empty space below the rendered rows, in pixels.
    pub below: f64,
}

impl VisibleRows {
    /// Extends the range by the rows that the next `frames` frames will need at the current scroll
    /// speed. `previous_first` is the first row of the previous frame. No rows are added after a
    /// long jump, because a jump does not show the scroll speed.
    fn with_prefetch(self, previous_first: u64, frames: u64) -> Self {
        let by = self.first.abs_diff(previous_first);
        let ahead = if by <= self.count.saturating_mul(3) {
            by.saturating_mul(frames)
        } else {
            0
        };
        let first = if self.first < previous_first {
            self.first.saturating_sub(ahead)
        } else {
            self.first
        };
        let count = self
            .count
            .saturating_add(ahead)
            .min(self.of.saturating_sub(first));
        Self {
            first,
            count,
            ..self
        }
    }
}

/// The maximum height of a table in pixels.
const MAX_TABLE_HEIGHT: f64 = 8_000_000.0;
/// The number of extra rows that are rendered on each side of the viewport, so that a small scroll
/// shows no gap.
const OVERSCAN_ROWS: u64 = 2;
/// The maximum number of rows in a viewport. Without this limit, a viewport that grows with its
/// contents would render every row.
const MAX_VISIBLE_ROWS: u64 = 200;

/// Returns the rows to render at a scroll position. Heights and `scroll_top` are in pixels.
#[expect(
    clippy::as_conversions,
    reason = "pixels are floats; a row number above 2^53 would need a table of petabytes"
)]
pub fn visible_rows(
    total_rows: u64,
    row_height: f64,
    scroll_top: f64,
    viewport_height: f64,
) -> VisibleRows {
    let full_height = total_rows as f64 * row_height;
    let table_height = full_height.clamp(0.0, MAX_TABLE_HEIGHT);
    let viewport_rows =
        ((viewport_height / row_height).ceil().max(1.0) as u64).min(MAX_VISIBLE_ROWS);
    let max_scroll = (table_height - viewport_height).max(0.0);
    let viewport_top = scroll_top.clamp(0.0, max_scroll);
    // A table that exceeds the maximum height maps the scroll range proportionally onto its rows.
    let is_to_scale = full_height <= MAX_TABLE_HEIGHT;
    let first_visible = if is_to_scale {
        (viewport_top / row_height).floor() as u64
    } else {
        let scrolled_share = viewport_top / max_scroll;
        (scrolled_share * last_top_row(total_rows, row_height, viewport_height)).round() as u64
    };
    let first = first_visible.saturating_sub(OVERSCAN_ROWS);
    let end = first_visible
        .saturating_add(viewport_rows)
        .saturating_add(OVERSCAN_ROWS)
        .min(total_rows);
    let count = end.saturating_sub(first);
    let above = if is_to_scale {
        first as f64 * row_height
    } else {
        // The rows have no fixed positions, so the first visible one is put at the viewport's top.
        let overscan_height = first_visible.saturating_sub(first) as f64 * row_height;
        (viewport_top - overscan_height).max(0.0)
    };
    let below = (table_height - above - count as f64 * row_height).max(0.0);
    VisibleRows {
        first,
        count,
        of: total_rows,
        above,
        below,
    }
}

/// Returns the first visible row when the table is scrolled to its end, so that the last row is
/// fully visible despite the header.
fn last_top_row(rows: u64, row_height: f64, height: f64) -> f64 {
    const SPARE_ROWS: f64 = 3.0;
    (to_float(long_of(rows)) - (height / row_height).floor() + SPARE_ROWS).max(1.0)
}

/// Returns the scroll position that puts a row one third of the way down the viewport.
#[expect(
    clippy::as_conversions,
    reason = "pixels are floats, and a float holds any realistic row number exactly"
)]
pub fn scroll_top_for(row: u64, rows: u64, row_height: f64, height: f64) -> f64 {
    let tall = rows as f64 * row_height;
    if tall <= MAX_TABLE_HEIGHT {
        return (row as f64 * row_height - height / 3.0).max(0.0);
    }
    let on_screen = (height / row_height).ceil().max(1.0);
    let last = last_top_row(rows, row_height, height);
    ((row as f64 - on_screen / 3.0).max(0.0) / last).min(1.0) * (MAX_TABLE_HEIGHT - height)
}

/// Reduces a mouse wheel movement in a table that exceeds the maximum height. In such a table one
/// pixel stands for several rows, so an unreduced movement would skip rows. Returns `None` for any
/// other table.
pub fn scaled_wheel_delta(rows: u64, row_height: f64, pixels: f64) -> Option<f64> {
    let tall = to_float(long_of(rows)) * row_height;
    (tall > MAX_TABLE_HEIGHT).then(|| {
        (pixels.abs() * MAX_TABLE_HEIGHT / tall)
            .ceil()
            .copysign(pixels)
    })
}

/// Returns true if a row is visible and not close to the lower edge of the viewport.
pub fn is_row_visible(row: u64, rows: u64, row_height: f64, scroll_top: f64, height: f64) -> bool {
    let VisibleRows { first, above, .. } = visible_rows(rows, row_height, scroll_top, height);
    let y = above + to_float(long_of(row).saturating_sub(long_of(first))) * row_height - scroll_top;
    (0.0..=height - 3.0 * row_height).contains(&y)
}

/// The rows of a table that have been loaded, and the state of the request for more.
#[derive(Clone, Debug, PartialEq)]
pub struct RowCache<R> {
    first: u64,
    rows: Vec<R>,
    last_request: Option<(u64, u64)>,
    is_waiting: bool,
    /// The first row of the previously rendered range.
    previous_first: u64,
    /// The signed sum of all scroll jumps, in rows. The method `key` subtracts this sum from a
    /// row's number, so that the rows shown after a jump get the same keys as before and reuse the
    /// existing DOM elements.
    rows_jumped: u64,
}

impl<R> Default for RowCache<R> {
    fn default() -> Self {
        Self {
            first: 0,
            rows: Vec::new(),
            last_request: None,
            is_waiting: false,
            previous_first: 0,
            rows_jumped: 0,
        }
    }
}

impl<R> RowCache<R> {
    /// Returns the first row and the count to request so that `slice` can be rendered. Only one
    /// request is pending at a time. A request that returned too few rows is not repeated, because
    /// it would get the same reply forever.
    pub fn next_range_to_request(&mut self, slice: VisibleRows) -> Option<(u64, u64)> {
        let previous_first = std::mem::replace(&mut self.previous_first, slice.first);
        if slice.first.abs_diff(previous_first) > slice.count / 2 {
            self.rows_jumped = self
                .rows_jumped
                .wrapping_add(slice.first)
                .wrapping_sub(previous_first);
        }
        // Prefetch in the direction of scrolling, and far enough that not every frame needs a
        // request.
        let is_loaded = self.has(slice.with_prefetch(previous_first, 2));
        let ahead = slice.with_prefetch(previous_first, 6);
        let request = (ahead.first, ahead.count);
        if slice.count == 0 || is_loaded || self.is_waiting || self.last_request == Some(request) {
            return None;
        }
        self.is_waiting = true;
        self.last_request = Some(request);
        self.last_request
    }

    /// Returns the DOM key of a row. A row keeps its element while it scrolls. After a jump the
    /// existing elements are reused for the new rows, which is cheaper than creating elements.
    pub fn key(&self, number: u64) -> u64 {
        number.wrapping_sub(self.rows_jumped)
    }

    /// Returns true if all rows of `slice` are loaded.
    pub fn has(&self, slice: VisibleRows) -> bool {
        let end = self.first.saturating_add(u64_of(self.rows.len()));
        self.first <= slice.first && slice.first.saturating_add(slice.count) <= end
    }

    /// Stores the reply to a request, in place of the rows that were loaded.
    pub fn put(&mut self, first: u64, rows: Vec<R>) {
        (self.first, self.rows, self.is_waiting) = (first, rows, false);
    }

    /// Returns a row by its number in the table, if it is loaded.
    pub fn row(&self, number: u64) -> Option<&R> {
        let at = number.checked_sub(self.first)?;
        self.rows.get(usize::try_from(at).ok()?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_of_a_huge_table_are_reachable_and_the_wheel_skips_none() {
        let rows = 10_000_000;
        for row in [0, 40, 100, 5_000_000, rows - 1] {
            let top = scroll_top_for(row, rows, 26.0, 500.0);
            assert!(is_row_visible(row, rows, 26.0, top, 500.0), "{row}");
            assert!(!is_row_visible(row + 30, rows, 26.0, top, 500.0), "{row}");
        }
        let first = |top| visible_rows(rows, 26.0, top, 500.0).first;
        let turn = scaled_wheel_delta(rows, 26.0, -100.0).unwrap();
        assert_eq!(first(4000.0) - first(4000.0 + turn), 5);
        assert_eq!(scaled_wheel_delta(1000, 26.0, 100.0), None);
    }

    #[test]
    fn a_viewport_as_tall_as_the_table_does_not_render_all_rows() {
        let rows = 300_000;
        let slice = visible_rows(rows, 26.0, 0.0, rows as f64 * 26.0);
        assert!(
            slice.count <= MAX_VISIBLE_ROWS + 2 * OVERSCAN_ROWS,
            "{} rows",
            slice.count
        );
    }

    #[test]
    fn one_request_is_pending_at_a_time_and_a_short_reply_is_not_retried() {
        let slice = |first| VisibleRows {
            first,
            count: 10,
            of: 100,
            above: 0.0,
            below: 0.0,
        };
        let mut cache = RowCache::default();
        assert_eq!(cache.next_range_to_request(slice(0)), Some((0, 10)));
        assert_eq!(
            cache.next_range_to_request(slice(50)),
            None,
            "the first answer comes first"
        );
        cache.put(0, vec!['a', 'b', 'c']);
        assert_eq!(cache.row(2), Some(&'c'));
        assert_eq!(
            cache.next_range_to_request(slice(0)),
            None,
            "there are no more"
        );
        assert_eq!(cache.next_range_to_request(slice(50)), Some((50, 10)));
        for (scrolled_to, with_next) in [(55, (55, 40)), (80, (80, 20)), (70, (10, 70))] {
            cache.put(0, Vec::new());
            assert_eq!(
                cache.next_range_to_request(slice(scrolled_to)),
                Some(with_next)
            );
        }
    }

    #[test]
    fn a_short_table_scrolls_row_by_row() {
        let slice = visible_rows(1000, 25.0, 2500.0, 500.0);
        assert_eq!(slice.first, 100 - OVERSCAN_ROWS);
        assert!(slice.first + slice.count >= 120);
        assert_eq!(
            slice.above + slice.below + slice.count as f64 * 25.0,
            25_000.0
        );
    }

    #[test]
    fn a_table_of_a_hundred_million_rows_reaches_its_last_one() {
        let rows = 100_000_000;
        let end = visible_rows(rows, 25.0, MAX_TABLE_HEIGHT, 500.0);
        assert_eq!(end.first + end.count, rows);
        assert!(end.count < 60);
        let middle = visible_rows(
            rows,
            25.0,
            scroll_top_for(50_000_000, rows, 25.0, 500.0),
            500.0,
        );
        assert!((middle.first..middle.first + middle.count).contains(&50_000_000));
    }

    #[test]
    fn an_empty_table_shows_nothing() {
        assert_eq!(visible_rows(0, 25.0, 0.0, 500.0).count, 0);
    }
}
