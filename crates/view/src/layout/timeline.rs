//! The extent of the log and the order of the queues, which all steps of a recovery share.

use crate::common::scale;
use crate::layout::lanes;
use crate::layout::log_bars::{LogLayout, PROCESS_OFFSET};
use foldhash::HashMap;
use serde::{Deserialize, Serialize};
use storescope_model::replay::map::{LaneKind, StoreStateAtStep};
use storescope_model::replay::trace::Mark;
use storescope_model::result::outcome::Fate;
use storescope_model::{Change, Location, Outcome};

pub use crate::layout::log_bars::process_offset;

/// The maximum number of files, and of queues and indexes, in the table that accompanies the store
/// diagram.
pub const MAX_TABLE_ROWS: usize = 300;

/// The layout data that all steps share. It is computed once per recovery.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TimelineLayout {
    /// The first log offset of the axis.
    pub from: i64,
    /// The last log offset of the axis.
    pub to: i64,
    /// Each queue's index in `StoreStateAtStep::lanes` and its name, the most affected queue first.
    pub queues: Vec<(usize, String)>,
    /// The value that recovery gives processOffset, and the number of the step that sets it.
    pub cut: Option<(i64, u32)>,
    /// What recovery does to each file that the table shows, by the file's index in
    /// `StoreStateAtStep::files`.
    pub fates: Vec<Option<Fate>>,
    pub(crate) log: LogLayout,
    /// The positions of the index files in `StoreStateAtStep::lanes`, which lists the log, the
    /// queues and the index files.
    pub(crate) index_lanes: Vec<usize>,
    /// The positions of the index files in `StoreStateAtStep::files`.
    pub(crate) index_files: Vec<usize>,
    /// The known pairs of log offset and store time, in order. Pairs at which the time goes
    /// backwards are left out, so that the list can be binary-searched by time.
    #[serde(rename = "rising")]
    pub(crate) monotonic_clock: Vec<(i64, i64)>,
}

impl TimelineLayout {
    /// Computes the shared layout data from the state of the store after the last recovery step.
    pub fn new(outcome: &Outcome, final_state: &StoreStateAtStep) -> Self {
        let log = LogLayout::new(final_state, &outcome.map.dirty);
        let (from, to) = axis_range(&log, final_state);
        let index_lanes =
            indices_where(&final_state.lanes, |lane| lane.lane.kind == LaneKind::Index);
        Self {
            from,
            to,
            queues: lanes::queues_by_impact(final_state)
                .into_iter()
                .filter_map(|lane| Some((lane, final_state.lanes.get(lane)?.lane.name.clone())))
                .collect(),
            cut: process_offset_step(outcome),
            fates: file_fates(outcome, final_state),
            log,
            index_files: indices_where(&final_state.files, |state| {
                index_lanes.binary_search(&state.file.lane).is_ok()
            }),
            index_lanes,
            monotonic_clock: without_backward_times(&outcome.map.clock),
        }
    }
}

fn file_fates(outcome: &Outcome, last: &StoreStateAtStep) -> Vec<Option<Fate>> {
    let shown = || {
        last.files
            .iter()
            .take(MAX_TABLE_ROWS)
            .map(|now| &now.file.path)
    };
    let mut fates: HashMap<_, _> = shown().map(|path| (path, None)).collect();
    for file in outcome.files.iter() {
        if let Some(fate) = fates.get_mut(&file.path) {
            *fate = Some(file.fate);
        }
    }
    shown().map(|path| *fates.get(path)?).collect()
}

/// Returns the range of log offsets that the axis covers, which is never empty. Without log files,
/// it extends to the offsets that the queues point to.
fn axis_range(log: &LogLayout, final_state: &StoreStateAtStep) -> (i64, i64) {
    let from = log.files.iter().map(|file| file.from).min().unwrap_or(0);
    let file_ends = log.files.iter().map(|file| file.to);
    let lane_ends = final_state.lanes.iter().map(|lane| lane.end.log_offset);
    let to = file_ends.max().or_else(|| lane_ends.max()).unwrap_or(0);
    (from, to.max(from.saturating_add(1)))
}

fn indices_where<T>(all: impl IntoIterator<Item = T>, predicate: impl Fn(T) -> bool) -> Vec<usize> {
    let all = all.into_iter().enumerate();
    all.filter_map(|(number, one)| predicate(one).then_some(number))
        .collect()
}

fn process_offset_step(outcome: &Outcome) -> Option<(i64, u32)> {
    let name = Mark::new(PROCESS_OFFSET);
    outcome.trace.steps.iter().find_map(|step| {
        step.changes.iter().find_map(|change| match change {
            Change::Mark {
                mark, to: Some(to), ..
            } if *mark == name => Some((*to, step.number)),
            _ => None,
        })
    })
}

/// Returns the pairs of log offset and store time, except those that are older than an earlier one.
pub(crate) fn without_backward_times(clock: &[(i64, i64)]) -> Vec<(i64, i64)> {
    let mut kept: Vec<(i64, i64)> = Vec::new();
    for &(offset, time) in clock {
        if kept.last().is_none_or(|&(_, latest)| latest <= time) {
            kept.push((offset, time));
        }
    }
    kept
}

/// Converts a log offset to a location, if a log file contains it.
pub fn location_at(outcome: &Outcome, offset: i64) -> Option<Location> {
    let lane_of = |file: &storescope_model::replay::map::MapFile| outcome.map.lanes.get(file.lane);
    let files = outcome.map.files.iter();
    let file = files
        .filter(|file| lane_of(file).is_some_and(|lane| lane.kind == LaneKind::Log))
        .filter(|file| file.start <= offset)
        .max_by_key(|file| file.start)?;
    let at = storescope_bytes::decode::num::pos_of(offset.saturating_sub(file.start));
    (at < file.size).then(|| Location::before(&file.path, at, 1))
}

/// Estimates the log offset at a time by interpolating between the two nearest known messages.
pub(crate) fn offset_at_time(clock: &[(i64, i64)], time: i64) -> Option<i64> {
    let index = clock.partition_point(|&(_, known_time)| known_time <= time);
    let (earlier, later) = clock.split_at_checked(index)?;
    match (earlier.last(), later.first()) {
        (Some(&(from, start_ms)), Some(&(to, end_ms))) => {
            Some(interpolate((start_ms, from), (end_ms, to), time))
        }
        (Some(&(offset, _)), None) | (None, Some(&(offset, _))) => Some(offset),
        (None, None) => None,
    }
}

/// Returns the value at `x` of the straight line through two points.
pub(crate) fn interpolate((x0, y0): (i64, i64), (x1, y1): (i64, i64), x: i64) -> i64 {
    let distance = |from: i64, to: i64| scale::to_float(to.saturating_sub(from));
    let fraction = distance(x0, x) / distance(x0, x1).max(1.0);
    y0.saturating_add(scale::to_int(fraction * distance(y0, y1)))
}
