//! Lays out the store diagram (the store map) at one recovery step: the log by offset, the queues
//! and the index below it on the same axis, and vertical lines such as processOffset across all
//! rows.

pub use crate::view_model::layout::lanes::Highlight;

use crate::decode::num::{long_len, long_of};
use crate::facts;
use crate::language::{Language, keys, numbers};
use crate::model::replay::map::{FileState, LaneState, StoreStateAtStep};
use crate::model::replay::trace::Mark;
use crate::model::{Fact, Location, Outcome};
use crate::view_model::common::broker_terms::{broker_specific_text_key, broker_text};
use crate::view_model::common::scale::{self, AxisTick, Scale};
use crate::view_model::layout::lanes::{self, LaneRow};
use crate::view_model::layout::log_bars::{self, FileBox, LogRegion, PROCESS_OFFSET};
use crate::view_model::layout::replay::ReplayCache;
use crate::view_model::layout::timeline::*;
use crate::view_model::layout::{selection, step_changes};
use crate::view_model::{Bar, Tone};

/// A vertical line across all rows, such as processOffset.
#[derive(Clone, Debug, PartialEq)]
pub struct MarkerLine {
    pub x: f64,
    pub name: String,
    pub title: String,
    pub value: i64,
}

/// The layout of the store diagram (the log, queues and index on one offset axis) at one recovery
/// step.
#[derive(Clone, Debug, PartialEq)]
pub struct Timeline {
    pub scale: Scale,
    pub ticks: Vec<AxisTick>,
    pub files: Vec<FileBox>,
    pub queues: Vec<LaneRow>,
    /// The number of queues that have no row.
    pub more: usize,
    pub index: Vec<Bar>,
    pub index_files: usize,
    pub process_offset: Option<MarkerLine>,
    /// The line at which processOffset will be set, and the number of the step that sets it. `None`
    /// once that step has run.
    pub coming: Option<(MarkerLine, u32)>,
    /// The checkpoint's timestamps, each at the offset that was being written at that time.
    pub times: Vec<MarkerLine>,
    pub spot: Option<Highlight>,
    /// The log, queue or index file that the selected step concerns, as an index into
    /// `StoreStateAtStep::lanes`.
    pub lane: Option<usize>,
    /// The ranges of the log that the selected step read.
    pub changed: Vec<Highlight>,
    /// The ticks of the time axis. They cover only the offsets for which store times are known from
    /// messages.
    pub clock: Vec<ClockTick>,
    pub words: RowLabels,
}

/// The labels of the store diagram's rows, in the broker's own terms.
#[derive(Clone, Debug, PartialEq)]
pub struct RowLabels {
    pub axis: &'static str,
    pub log: &'static str,
    pub queues: &'static str,
    pub no_queues: &'static str,
    /// The label of the time axis, or `None` if this broker's diagram has no time axis.
    pub clock: Option<&'static str>,
    /// The label of the index row, or `None` if this broker's diagram has no index row.
    pub index: Option<&'static str>,
    /// The text key of the diagram's description for screen readers.
    summary: String,
}

impl RowLabels {
    fn new(outcome: &Outcome, language: Language) -> Self {
        let text = |key| broker_text(outcome, key, language);
        let of_entries = |key| outcome.broker.rebuilds_entries.then(|| text(key));
        Self {
            axis: text(keys::MAP_AXIS),
            log: text(keys::MAP_LOG),
            queues: text(keys::MAP_QUEUES),
            no_queues: text(keys::MAP_QUEUES_NONE),
            clock: of_entries(keys::MAP_CLOCK),
            index: of_entries(keys::MAP_INDEX),
            summary: broker_specific_text_key(outcome, keys::MAP_SUMMARY, language),
        }
    }
}

/// A store time on the axis.
#[derive(Clone, Debug, PartialEq)]
pub struct ClockTick {
    pub x: f64,
    pub time_ms: i64,
}

/// The position of the selected bytes in the store diagram: the log, queue or index that holds
/// them, and their range if they are in the log.
#[derive(Clone, Copy, Default)]
pub struct MapSelection {
    lane: Option<usize>,
    in_log: Option<(i64, i64)>,
}

impl MapSelection {
    /// Finds the diagram position of a location in a file. Without a location, nothing is selected.
    pub fn new(replay: &ReplayCache, place: Option<&Location>) -> Self {
        let Some(place) = place else {
            return Self::default();
        };
        let from = selection::log_offset_of(replay, Some(place));
        Self {
            lane: replay.file(&place.file).map(|now| now.file.lane),
            in_log: from.map(|from| (from, from.saturating_add(long_of(place.length)))),
        }
    }
}

/// The maximum number of file start offsets that are considered as axis ticks.
const MAX_TICK_CANDIDATES: usize = 1000;

/// The inputs for laying out the store diagram at one recovery step.
pub struct TimelineOptions<'w> {
    pub outcome: &'w Outcome,
    pub ground: &'w TimelineLayout,
    /// The state of the store before the step. The differences between this and `now` are
    /// highlighted.
    pub before: &'w StoreStateAtStep,
    pub now: &'w StoreStateAtStep,
    pub chosen: MapSelection,
    pub width: f64,
    /// The visible range of log offsets. `None` shows the entire log.
    pub window: Option<(i64, i64)>,
    /// The queues that may have a row, in order.
    pub queues: &'w [(usize, String)],
    /// The maximum number of queue rows.
    pub queue_rows: usize,
    pub language: Language,
}

/// Lays out the store diagram (the log, queues and index) on a linear offset axis.
pub fn timeline(options: &TimelineOptions<'_>) -> Timeline {
    let layout = options.ground;
    let (from, to) = options.window.unwrap_or((layout.from, layout.to));
    lay_out_store_map(options, Scale::new(from, to, options.width), None)
}

/// Lays out the store diagram on `scale`. `last_message` is the log offset and store time of the
/// last known message. If recovery did not read that far, the time axis is extended to include it.
pub(crate) fn lay_out_store_map(
    options: &TimelineOptions<'_>,
    scale: Scale,
    last_message: Option<(i64, i64)>,
) -> Timeline {
    let TimelineOptions {
        outcome,
        ground: layout,
        before,
        now,
        language,
        ..
    } = *options;
    let (clock, monotonic_clock) = extended_clocks(outcome, layout, last_message);
    let file_title = |file: &FileState, region| region_tooltip(outcome, language, file, region);
    let lane_title =
        |lane: &LaneState, tone, entries| queue_or_index_tooltip(language, lane, tone, entries);
    let file_exists = |index: &&usize| now.files.get(**index).is_some_and(|file| !file.deleted);
    let highlight = |range| visible_highlight(&scale, range);
    let queues = queue_rows(options, &scale, &lane_title);
    Timeline {
        ticks: scale::ticks(&scale, &tick_candidates(layout, &scale)),
        files: log_bars::file_boxes(&layout.log, now, &scale, &file_title),
        more: options.queues.len().saturating_sub(queues.len()),
        queues,
        index: lanes::index_bars(now, &layout.index_lanes, &scale, &lane_title),
        index_files: layout.index_files.iter().filter(file_exists).count(),
        coming: pending_process_offset(layout, now, &scale),
        process_offset: process_offset(now)
            .and_then(|offset| process_offset_marker(&scale, offset)),
        times: checkpoint_markers(&monotonic_clock, now, &scale),
        spot: options.chosen.in_log.and_then(highlight),
        lane: options.chosen.lane,
        changed: merge_highlights(now.log.since(&before.log).filter_map(highlight)),
        clock: clock_ticks(&clock, &monotonic_clock, &scale),
        words: RowLabels::new(outcome, language),
        scale,
    }
}

/// Returns the line at which processOffset will be set, and the number of the step that sets it.
/// Returns `None` if it is already set in `state`, is never set, or is outside the scale.
fn pending_process_offset(
    layout: &TimelineLayout,
    state: &StoreStateAtStep,
    scale: &Scale,
) -> Option<(MarkerLine, u32)> {
    if process_offset(state).is_some() {
        return None;
    }
    let (offset, step) = layout.cut?;
    Some((process_offset_marker(scale, offset)?, step))
}

/// Pairs of log offset and store time, ordered by offset.
type Clock = Vec<(i64, i64)>;

/// Returns the complete clock and the monotonic one. Both end with `last_message` if it comes after
/// the points that recovery has read.
fn extended_clocks(
    outcome: &Outcome,
    layout: &TimelineLayout,
    last_message: Option<(i64, i64)>,
) -> (Clock, Clock) {
    let mut clock = outcome.map.clock.clone();
    let mut monotonic_clock = layout.monotonic_clock.clone();
    if let Some(point) = last_message
        && comes_after_clock(&monotonic_clock, point)
    {
        clock.push(point);
        monotonic_clock.push(point);
    }
    (clock, monotonic_clock)
}

/// Returns true if a log offset and its store time can be appended to `clock` and keep it sorted.
fn comes_after_clock(clock: &[(i64, i64)], (offset, time): (i64, i64)) -> bool {
    clock
        .last()
        .is_none_or(|&(last_offset, last_time)| last_offset < offset && last_time <= time)
}

/// Returns an even sample of the start offsets of the visible files, and the end of the log.
fn tick_candidates(layout: &TimelineLayout, scale: &Scale) -> Vec<i64> {
    let files = layout.log.between(scale.from, scale.to.saturating_add(1));
    let stride = files.len().div_ceil(MAX_TICK_CANDIDATES).max(1);
    let starts = files.iter().step_by(stride).map(|file| file.from);
    starts.chain([layout.to]).collect()
}

/// Lays out the queues that get a row, and marks what the step has changed in them.
fn queue_rows(
    options: &TimelineOptions<'_>,
    scale: &Scale,
    title: &impl Fn(&LaneState, Tone, i64) -> String,
) -> Vec<LaneRow> {
    let mut rows = Vec::new();
    for (lane, name) in shown_queues(options.queues, options.queue_rows, options.chosen.lane) {
        let changed = step_changes::changed_range(options.before, options.now, *lane);
        rows.push(LaneRow {
            changed: changed.is_some(),
            spot: changed.and_then(|range| visible_highlight(scale, range)),
            ..lanes::queue_row(options.now, *lane, name, scale, title)
        });
    }
    rows
}

fn visible_highlight(scale: &Scale, (from, to): (i64, i64)) -> Option<Highlight> {
    const MIN_WIDTH: f64 = 4.0;
    let (x, width) = scale.pixel_extent(from, to, MIN_WIDTH);
    scale.overlaps(from, to).then_some(Highlight { x, width })
}

fn process_offset_marker(scale: &Scale, offset: i64) -> Option<MarkerLine> {
    scale
        .contains(offset)
        .then(|| marker_line(scale, offset, PROCESS_OFFSET, numbers::offset(offset)))
}

/// Merges highlights that touch.
fn merge_highlights(spots: impl Iterator<Item = Highlight>) -> Vec<Highlight> {
    let mut output: Vec<Highlight> = Vec::new();
    for spot in spots {
        match output.last_mut() {
            Some(last) if (last.x..=last.x + last.width).contains(&spot.x) => {
                last.width = last.width.max(spot.x + spot.width - last.x);
            }
            _ => output.push(spot),
        }
    }
    output
}

/// Returns the first `rows` queues. If the selected queue `lane` is not among them, it replaces the
/// last one.
fn shown_queues(
    order: &[(usize, String)],
    rows: usize,
    lane: Option<usize>,
) -> Vec<&(usize, String)> {
    let mut shown: Vec<&(usize, String)> = order.iter().take(rows).collect();
    let selected = order
        .iter()
        .skip(rows)
        .find(|(number, _)| Some(*number) == lane);
    if let Some(selected) = selected {
        shown.pop();
        shown.push(selected);
    }
    shown
}

fn marker_line(scale: &Scale, offset: i64, name: &str, title: String) -> MarkerLine {
    MarkerLine {
        x: scale.x(offset),
        name: name.to_owned(),
        title,
        value: offset,
    }
}

/// Returns the lines for the checkpoint's timestamps. Their names `physic`, `logics` and `index`
/// come from the checkpoint's fields.
fn checkpoint_markers(
    clock: &[(i64, i64)],
    now: &StoreStateAtStep,
    scale: &Scale,
) -> Vec<MarkerLine> {
    const SUFFIX: &str = "MsgTimestamp";
    let of_mark = |(mark, time): (&Mark, &Option<i64>)| {
        let name = mark.0.strip_suffix(SUFFIX)?;
        let time = (*time)?;
        let offset = offset_at_time(clock, time)?;
        if !scale.contains(offset) {
            return None;
        }
        let title = format!("{}: {}", mark.0, numbers::time(time));
        (time > 0).then(|| marker_line(scale, offset, name, title))
    };
    let mut output: Vec<MarkerLine> = now.marks.iter().filter_map(of_mark).collect();
    output.sort_by(|a, b| a.x.total_cmp(&b.x));
    output
}

/// Returns ticks for round times, each at the offset that was being written at that time. `clock`
/// holds pairs of log offset and store time, and `monotonic_clock` those at which time does not go
/// back.
fn clock_ticks(
    clock: &[(i64, i64)],
    monotonic_clock: &[(i64, i64)],
    scale: &Scale,
) -> Vec<ClockTick> {
    let Some([(from, start_ms), (to, end_ms)]) = visible_clock_ends(clock, scale) else {
        return Vec::new();
    };
    let max_ticks = (scale.x(to) - scale.x(from)) / MIN_CLOCK_TICK_SPACING;
    let mut ticks: Vec<ClockTick> = Vec::new();
    for time_ms in round_times(start_ms, end_ms, max_ticks) {
        let Some(offset) = offset_at_time(monotonic_clock, time_ms) else {
            continue;
        };
        let x = scale.x(offset);
        let has_room = ticks
            .last()
            .is_none_or(|last| x - last.x >= MIN_CLOCK_TICK_SPACING);
        if scale.contains(offset) && has_room {
            ticks.push(ClockTick { x, time_ms });
        }
    }
    if ticks.is_empty() {
        // No round time is in view, so label the first visible time.
        ticks.push(ClockTick {
            x: scale.x(from),
            time_ms: start_ms,
        });
    }
    ticks
}

/// Returns the log offset and store time at both ends of the part of `clock` that `scale` shows.
/// Returns `None` if no part is visible, or if it ends at an earlier time than it starts.
fn visible_clock_ends(clock: &[(i64, i64)], scale: &Scale) -> Option<[(i64, i64); 2]> {
    let (first_offset, _) = *clock.first()?;
    let (last_offset, _) = *clock.last()?;
    let from = scale.from.max(first_offset);
    let to = scale.to.min(last_offset);
    let start_ms = time_at_offset(clock, from)?;
    let end_ms = time_at_offset(clock, to)?;
    (from <= to && start_ms <= end_ms).then_some([(from, start_ms), (to, end_ms)])
}

/// Returns about `count` evenly spaced round times from `start_ms` to `end_ms`.
fn round_times(start_ms: i64, end_ms: i64, count: f64) -> impl Iterator<Item = i64> {
    const MAX_CANDIDATES: usize = 200;
    let interval = time_tick_interval(end_ms.saturating_sub(start_ms), count);
    let first = start_ms.div_euclid(interval).saturating_mul(interval);
    std::iter::successors(Some(first), move |time| time.checked_add(interval))
        .take_while(move |time| *time <= end_ms)
        .take(MAX_CANDIDATES)
        .filter(move |time| *time >= start_ms)
}

const MIN_CLOCK_TICK_SPACING: f64 = 96.0;

/// Returns a round time interval, such as 10 seconds or 3 hours, that divides `length_ms` into
/// about `part_count` parts.
fn time_tick_interval(length_ms: i64, part_count: f64) -> i64 {
    const SECOND: i64 = 1000;
    const MINUTE: i64 = 60 * SECOND;
    const HOUR: i64 = 60 * MINUTE;
    const DAY: i64 = 24 * HOUR;
    let ascending_intervals = [
        SECOND,
        2 * SECOND,
        5 * SECOND,
        10 * SECOND,
        30 * SECOND,
        MINUTE,
        2 * MINUTE,
        5 * MINUTE,
        10 * MINUTE,
        30 * MINUTE,
        HOUR,
        3 * HOUR,
        6 * HOUR,
        12 * HOUR,
        DAY,
    ];
    let min_interval_ms = scale::to_float(length_ms) / part_count.max(1.0);
    if min_interval_ms < scale::to_float(SECOND) {
        return scale::round_step(length_ms, part_count).min(SECOND);
    }
    ascending_intervals
        .into_iter()
        .find(|interval| scale::to_float(*interval) >= min_interval_ms)
        .unwrap_or_else(|| scale::round_step(length_ms / DAY, part_count).saturating_mul(DAY))
}

/// Estimates the store time at a log offset by interpolating between the two nearest known
/// messages.
fn time_at_offset(clock: &[(i64, i64)], offset: i64) -> Option<i64> {
    let after = clock.partition_point(|(at, _)| *at <= offset);
    let &(previous_offset, previous_ms) = clock.get(after.checked_sub(1)?)?;
    Some(match clock.get(after) {
        Some(&next) => interpolate((previous_offset, previous_ms), next, offset),
        None => previous_ms,
    })
}

fn region_tooltip(
    outcome: &Outcome,
    language: Language,
    file: &FileState,
    region: LogRegion,
) -> String {
    let facts = facts! {
        name = Fact::path(file.file.path.name()),
        bytes = region.to.saturating_sub(region.from),
        from = region.from,
        to = region.to,
    };
    let key = match region.tone {
        Tone::Lost if file.deleted => keys::MAP_PIECE_DELETED,
        Tone::Lost => keys::MAP_PIECE_DROPPED,
        Tone::Verified => keys::MAP_PIECE_VERIFIED,
        Tone::Blank => keys::MAP_PIECE_BLANK,
        Tone::Unread => keys::MAP_PIECE_UNREAD,
        _ => keys::MAP_PIECE_TRUSTED,
    };
    language.plain(&broker_specific_text_key(outcome, key, language), &facts)
}

fn queue_or_index_tooltip(
    language: Language,
    lane: &LaneState,
    tone: Tone,
    entries: i64,
) -> String {
    let facts = facts! { name = lane.lane.name.clone(), entries = entries };
    let key = match tone {
        Tone::Lost => keys::MAP_LANE_CUT,
        Tone::Rebuilt => keys::MAP_LANE_REBUILT,
        _ => keys::MAP_LANE_READ,
    };
    language.plain(key, &facts)
}

/// Describes the store diagram briefly for screen readers. The exact numbers are in the table that
/// accompanies the diagram.
pub fn accessible_description(
    timeline: &Timeline,
    number: u32,
    of: u32,
    language: Language,
) -> String {
    let facts = facts! {
        step = number,
        of = of,
        files = timeline.files.iter().map(|file| long_len(file.count)).fold(0, i64::saturating_add),
        queues = timeline.queues.len().saturating_add(timeline.more),
    };
    language.plain(&timeline.words.summary, &facts)
}

#[doc(hidden)]
pub use crate::compat::view_model::layout_timeline::*;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::fixture;

    fn at(outcome: &Outcome, step: u32) -> Timeline {
        let layout = TimelineLayout::new(outcome, &outcome.map.at(&outcome.trace, u32::MAX));
        timeline(&TimelineOptions {
            outcome,
            ground: &layout,
            now: &outcome.map.at(&outcome.trace, step),
            chosen: MapSelection::new(
                &ReplayCache::new(outcome),
                selection::step_location(outcome, step),
            ),
            width: 4000.0,
            window: None,
            queues: &layout.queues,
            queue_rows: 3,
            before: &outcome.map.at(&outcome.trace, step.saturating_sub(1)),
            language: Language::English,
        })
    }

    #[test]
    fn the_map_shows_the_state_at_each_step() {
        let outcome = fixture::crashed_outcome();
        let tones = |timeline: &Timeline, file: usize| {
            timeline.files[file]
                .bars
                .iter()
                .map(|bar| bar.tone)
                .collect::<Vec<_>>()
        };
        let dropped = at(&outcome, 1);
        assert_eq!(tones(&dropped, 1), [Tone::Unread], "nothing is read yet");
        assert_eq!(dropped.process_offset, None);
        let stop = at(&outcome, fixture::STEP_STOP);
        assert_eq!(tones(&stop, 1), [Tone::Verified]);
        assert_eq!(
            stop.spot.as_ref().map(|spot| (spot.x, spot.width)),
            Some((3000.0, 200.0))
        );
        let ready = at(&outcome, u32::MAX);
        assert_eq!(tones(&ready, 2), [Tone::Blank, Tone::Lost]);
        assert_eq!(
            ready.process_offset.as_ref().map(|line| line.x),
            Some(3000.0)
        );
        assert_eq!((ready.queues.len(), ready.more), (3, 1));
    }

    #[test]
    fn a_zoomed_map_shows_only_its_window() {
        let outcome = fixture::crashed_outcome();
        let last = outcome.map.at(&outcome.trace, u32::MAX);
        let layout = TimelineLayout::new(&outcome, &last);
        let seen = |window| {
            timeline(&TimelineOptions {
                outcome: &outcome,
                ground: &layout,
                now: &last,
                chosen: MapSelection::default(),
                width: 1000.0,
                window: Some(window),
                queues: &layout.queues,
                queue_rows: 3,
                before: &last,
                language: Language::English,
            })
        };
        let before = seen((1000, 1100));
        assert_eq!(before.files.len(), 1, "one file of three");
        assert_eq!(before.process_offset, None, "it is elsewhere");
        assert!(
            before
                .queues
                .iter()
                .all(|row| row.bars.iter().all(|bar| bar.tone != Tone::Lost))
        );
        let around = seen((2950, 3050));
        assert_eq!(around.files.len(), 2);
        assert_eq!(around.process_offset.map(|line| line.x), Some(500.0));
        assert_eq!(around.ticks.len(), 11, "round offsets: {:?}", around.ticks);
    }

    #[test]
    fn the_clock_shows_round_times_where_store_times_are_known() {
        let clock = [(0, 10_400), (1000, 20_400), (3000, 40_400)];
        let ticks = clock_ticks(&clock, &clock, &Scale::new(0, 4000, 800.0));
        let shown: Vec<_> = ticks.iter().map(|tick| tick.time_ms).collect();
        assert_eq!(shown, [15_000, 20_000, 25_000, 30_000, 35_000, 40_000]);
        assert!(clock_ticks(&[], &[], &Scale::new(0, 4000, 800.0)).is_empty());
        let one = clock_ticks(&clock, &clock, &Scale::new(500, 510, 800.0));
        assert!(
            !one.is_empty() && one.iter().all(|tick| tick.time_ms / 1000 == 15),
            "{one:?}"
        );
        assert!(
            clock_ticks(&clock, &clock, &Scale::new(3500, 4000, 800.0)).is_empty(),
            "no times are known there"
        );
    }

    #[test]
    fn a_time_is_interpolated_between_the_nearest_messages() {
        let clock = [(0, 10_000), (1000, 20_000), (3000, 40_000)];
        assert_eq!(offset_at_time(&clock, 30_000), Some(2000));
        assert_eq!(
            offset_at_time(&clock, 5),
            Some(0),
            "before the first message"
        );
        assert_eq!(
            offset_at_time(&clock, i64::MAX),
            Some(3000),
            "after the last message"
        );
        assert_eq!(offset_at_time(&[], 30_000), None);
    }

    #[test]
    fn the_queue_that_a_step_is_about_is_always_shown() {
        let order: Vec<(usize, String)> = (4..8).map(|lane| (lane, String::new())).collect();
        let shown = |lane| {
            shown_queues(&order, 2, lane)
                .into_iter()
                .map(|(lane, _)| *lane)
                .collect::<Vec<_>>()
        };
        assert_eq!(shown(Some(7)), [4, 7]);
        assert_eq!(shown(Some(0)), [4, 5], "the log is no queue");
    }
}
