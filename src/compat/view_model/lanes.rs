//! Lays out the rows of queues and index files at one step. They are drawn below the log, on the
//! log's offset axis.

use crate::model::replay::map::{EntryLogRange, LaneState, StoreStateAtStep};
use crate::model::replay::trace::LaneMove;
use crate::view_model::common::scale::Scale;
use crate::view_model::layout::log_bars;
use crate::view_model::{Bar, Tone};

/// A highlighted range in the store diagram, in pixels.
#[derive(Clone, Debug, PartialEq)]
pub struct Highlight {
    pub x: f64,
    pub width: f64,
}

/// The row of one queue.
#[derive(Clone, Debug, PartialEq)]
pub struct LaneRow {
    /// The queue's index in `StoreStateAtStep::lanes`, which lists the log, the queues and the
    /// index files.
    pub lane: usize,
    pub name: String,
    pub bars: Vec<Bar>,
    /// True if recovery has not read the queue yet.
    pub unread: bool,
    pub entries: i64,
    pub rebuilt: i64,
    pub cut: i64,
    /// True if the selected step changed the queue.
    pub changed: bool,
    /// The range that the step changed, if it is visible.
    pub spot: Option<Highlight>,
}

/// Lays out one queue at a step. A queue that recovery creates later gets an empty row, so that the
/// other rows do not move.
pub fn queue_row(
    now: &StoreStateAtStep,
    lane: usize,
    name: &str,
    scale: &Scale,
    title: &impl Fn(&LaneState, Tone, i64) -> String,
) -> LaneRow {
    let at = now.lanes.get(lane);
    LaneRow {
        lane,
        name: name.to_owned(),
        bars: at.map_or_else(Vec::new, |at| {
            queue_or_index_bars(at, log_end(now), scale, title)
        }),
        unread: !at.is_some_and(|at| at.known),
        entries: at.map_or(0, |at| at.end.entries),
        rebuilt: at.map_or(0, |at| at.rebuilt),
        cut: at.map_or(0, |at| at.cut),
        changed: false,
        spot: None,
    }
}

/// Returns processOffset, or 0 if it is not set yet. The bar for a queue's truncated entries starts
/// at processOffset, because recovery keeps all entries that point to earlier offsets.
fn log_end(now: &StoreStateAtStep) -> i64 {
    log_bars::process_offset(now).unwrap_or(0)
}

/// Lays out all index files in one row. Deleted entries are visible wherever no rebuilt entries
/// cover them.
pub fn index_bars(
    now: &StoreStateAtStep,
    lanes: &[usize],
    scale: &Scale,
    title: &impl Fn(&LaneState, Tone, i64) -> String,
) -> Vec<Bar> {
    let index = lanes.iter().filter_map(|lane| now.lanes.get(*lane));
    let end = log_end(now);
    let mut all: Vec<Bar> = index
        .flat_map(|lane| queue_or_index_bars(lane, end, scale, title))
        .collect();
    all.sort_by_key(|bar| match bar.tone {
        Tone::Trusted => 0,
        Tone::Lost => 1,
        _ => 2,
    });
    all
}

/// The minimum width in pixels of a truncated or rebuilt range, so that a few entries are visible
/// on a long axis.
const MIN_BAR_WIDTH: f64 = 3.0;

/// Lays out the read, truncated and rebuilt entries of a queue or an index. Bars of one colour that
/// touch are merged, and keep the first one's tooltip. `title` returns the tooltip for a number of
/// entries.
fn queue_or_index_bars(
    lane: &LaneState,
    log_end: i64,
    scale: &Scale,
    title: &impl Fn(&LaneState, Tone, i64) -> String,
) -> Vec<Bar> {
    let mut bars: Vec<Bar> = Vec::new();
    for range in &lane.stretches {
        let points_into_log = range.to >= 0 && range.entries > 0;
        if !points_into_log {
            continue;
        }
        // When recovery deletes or rereads a queue or an index, the new bar replaces all its
        // earlier bars.
        if matches!(range.how, LaneMove::Read | LaneMove::Destroyed) {
            bars.clear();
        }
        let Some((x, width)) = visible_extent(lane, range, log_end, scale) else {
            continue;
        };
        let tone = match range.how {
            LaneMove::Read => Tone::Trusted,
            LaneMove::Destroyed | LaneMove::Cut => Tone::Lost,
            LaneMove::Rebuilt => Tone::Rebuilt,
        };
        match bars.last_mut() {
            Some(last) if continues_bar(last, tone, x) => {
                last.width = last.width.max(x + width - last.x);
            }
            _ => bars.push(Bar {
                x,
                width,
                tone,
                title: title(lane, tone, range.entries),
            }),
        }
    }
    bars
}

/// Returns the x coordinate and the width of the bar for `range`, or `None` if it is out of view.
fn visible_extent(
    state: &LaneState,
    range: &EntryLogRange,
    log_end: i64,
    scale: &Scale,
) -> Option<(f64, f64)> {
    const MIN_READ_WIDTH: f64 = 1.0;
    let (from, min_width) = match range.how {
        LaneMove::Read => (range.from, MIN_READ_WIDTH),
        LaneMove::Destroyed => (state.lane.log_start.max(0), MIN_BAR_WIDTH),
        // Recovery keeps every entry that points before the end of the log.
        LaneMove::Cut => (range.from.max(log_end).min(range.to), MIN_BAR_WIDTH),
        LaneMove::Rebuilt => (range.from, MIN_BAR_WIDTH),
    };
    scale
        .overlaps(from, range.to)
        .then(|| scale.pixel_extent(from, range.to, min_width))
}

/// Returns true if a bar of `tone` that starts at `x` can be merged into `bar`.
fn continues_bar(bar: &Bar, tone: Tone, x: f64) -> bool {
    const MAX_GAP: f64 = 0.5;
    bar.tone == tone && (bar.x..=bar.x + bar.width + MAX_GAP).contains(&x)
}

#[doc(hidden)]
pub use crate::compat::view_model::layout_lanes::*;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::fixture;
    use crate::view_model::layout::lanes::queues_by_impact;

    #[test]
    fn truncated_queues_come_before_rebuilt_ones() {
        let outcome = fixture::crashed_outcome();
        let last = outcome.map.at(&outcome.trace, u32::MAX);
        let names: Vec<_> = queues_by_impact(&last)
            .into_iter()
            .map(|at| last.lanes[at].lane.name.clone())
            .collect();
        assert_eq!(names, ["Order/1", "Order/0", "Pay/2", "Pay/10"]);
    }

    #[test]
    fn a_queue_shows_its_old_end_and_then_its_truncated_range() {
        let outcome = fixture::crashed_outcome();
        let scale = Scale::new(0, 4000, 4000.0);
        let order_1 = |step| {
            let now = outcome.map.at(&outcome.trace, step);
            queue_row(&now, fixture::ORDER_1, "Order/1", &scale, &|_, _, _| {
                String::new()
            })
        };
        assert!(order_1(1).unread);
        let before = order_1(fixture::STEP_STOP);
        assert_eq!(before.bars.len(), 1);
        assert_eq!(
            before.bars[0].x + before.bars[0].width,
            3200.0,
            "its own end, beyond the cut"
        );
        let after = order_1(u32::MAX);
        let lost = after
            .bars
            .iter()
            .find(|bar| bar.tone == Tone::Lost)
            .unwrap();
        assert_eq!((lost.x, lost.x + lost.width), (3000.0, 3200.0));
        assert_eq!(after.cut, 1);
    }
}
