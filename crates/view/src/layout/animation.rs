//! Plans the playback of a recovery. Most of the time goes to the steps that scan, truncate or
//! rebuild, whose bars grow frame by frame.

use super::replay::ReplayCache;
use crate::common::scale::{to_float, to_int};
use crate::common::steps::{self, StepRow};
use std::num::NonZeroUsize;
use storescope_bytes::decode::num::{long_len, long_of, pos_of};
use storescope_model::replay::map::{LaneKind, StoreStateAtStep};
use storescope_model::replay::rule::StepKind;
use storescope_model::replay::trace::{LaneEnd, LaneMove};
use storescope_model::{Change, Outcome, Step};

/// How long a frame is shown while a bar grows, in milliseconds at normal speed.
pub const GROWTH_MS: u32 = 70;
const ROUTINE_MS: u32 = 250;
/// How long the result of a scan, a truncation, a rebuild or a failed check is shown.
const RESULT_MS: u32 = 900;
const MAX_FRAMES_PER_ROW: usize = 30;
/// The rows of a long list share this many frames, so that the playback of thousands of truncations
/// still ends.
const FRAME_BUDGET: usize = 2000;

/// One frame of the playback.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Frame {
    pub step: u32,
    /// The share of the step that is done, or `None` if the step is complete.
    pub share: Option<f64>,
    pub duration_ms: u32,
}

/// Returns the frames that follow the step `selected`, up to the end of the row that holds the next
/// step. A row without animated steps has only its final frame. There are none after the last step.
pub fn frames_after(outcome: &Outcome, rows: &[StepRow], selected: u32) -> Vec<Frame> {
    let Some(row_count) = NonZeroUsize::new(rows.len()) else {
        return Vec::new();
    };
    let next_row =
        steps::row_index_of(rows, selected.saturating_add(1)).and_then(|index| rows.get(index));
    let Some(last_step) = next_row.map(StepRow::selected_step) else {
        return Vec::new();
    };
    let row_steps = outcome.trace.between(selected, last_step);
    let animated_steps: Vec<u32> = row_steps
        .iter()
        .filter(|step| is_animated(outcome, step))
        .map(|step| step.number)
        .collect();
    // All rows share one budget, so each row of a long recovery gets fewer frames.
    let frame_count = (FRAME_BUDGET / row_count).clamp(1, MAX_FRAMES_PER_ROW);
    let has_failure = row_steps.iter().any(|step| {
        matches!(
            step.kind,
            StepKind::Reject | StepKind::Refuse | StepKind::Hang
        )
    });
    let is_routine = !has_failure && animated_steps.is_empty();
    let final_frame = Frame {
        step: last_step,
        share: None,
        duration_ms: if is_routine { ROUTINE_MS } else { RESULT_MS },
    };
    (1..frame_count)
        .filter_map(|index| growth_frame(&animated_steps, index, frame_count))
        .chain([final_frame])
        .collect()
}

/// Returns frame `index` of `frame_count` frames that are spread evenly over `steps`.
fn growth_frame(steps: &[u32], index: usize, frame_count: usize) -> Option<Frame> {
    let progress = index.saturating_mul(steps.len());
    let step = *steps.get(progress.checked_div(frame_count)?)?;
    let within_step = progress.checked_rem(frame_count)?;
    Some(Frame {
        step,
        share: Some(to_float(long_len(within_step)) / to_float(long_len(frame_count))),
        duration_ms: GROWTH_MS,
    })
}

/// Returns true if the step scans the log, truncates data in it, or truncates or rebuilds entries.
fn is_animated(outcome: &Outcome, step: &Step) -> bool {
    step.changes.iter().any(|change| match change {
        Change::Verified { .. } => true,
        Change::Lane { how, .. } => *how != LaneMove::Read,
        Change::Wrote { file, from, to } => {
            truncated_data_end(outcome, *file, *from, *to).is_some()
        }
        _ => false,
    })
}

/// Returns the position in a log file at which the data ends that a truncation from `from` to `to`
/// removes. Returns `None` if it removes only unused space.
fn truncated_data_end(outcome: &Outcome, file: usize, from: u64, to: u64) -> Option<u64> {
    let map = &outcome.map;
    let file = map.files.get(file)?;
    map.lanes
        .get(file.lane)
        .filter(|lane| lane.kind == LaneKind::Log)?;
    let before =
        (map.dirty).partition_point(|(start, _)| *start < file.start.saturating_add(long_of(from)));
    let (_, end) = map.dirty.get(before.checked_sub(1)?)?;
    Some(pos_of(end.saturating_sub(file.start)).min(from)).filter(|end| *end > to)
}

/// Returns the state of the store when a share of a step is done. The state is interpolated, so it
/// must only be shown in motion.
pub fn state_during(
    outcome: &Outcome,
    replay: &ReplayCache,
    step: u32,
    share: f64,
) -> StoreStateAtStep {
    let mut state = replay.at(&outcome.trace, step.saturating_sub(1));
    if let Some(step) = steps::step(&outcome.trace, step) {
        for change in &step.changes {
            if let Some(partial) = partial_change(outcome, change, share) {
                state.apply(&partial);
            }
        }
    }
    state
}

/// Returns the first `share` of a change, or `None` if the change shows only when its step is
/// complete. `share` is between 0 and 1. New rows and files appear at once.
fn partial_change(outcome: &Outcome, change: &Change, share: f64) -> Option<Change> {
    let interpolate =
        |from: i64, to: i64| from.saturating_add(to_int(to_float(to.saturating_sub(from)) * share));
    match *change {
        Change::Verified { from, to, messages } => Some(Change::Verified {
            from,
            to: interpolate(from, to),
            messages: pos_of(interpolate(0, long_of(messages))),
        }),
        Change::Lane {
            lane,
            from,
            to,
            how: how @ (LaneMove::Cut | LaneMove::Rebuilt | LaneMove::Destroyed),
        } => Some(Change::Lane {
            lane,
            from,
            to: LaneEnd {
                entries: interpolate(from.entries, to.entries),
                log_offset: interpolate(from.log_offset, to.log_offset),
            },
            how,
        }),
        Change::Wrote { file, from, to } => {
            // A truncation starts at the end of the data, because removing unused space shows
            // nothing.
            let data_end = truncated_data_end(outcome, file, from, to)?;
            Some(Change::Wrote {
                file,
                from,
                to: pos_of(interpolate(long_of(data_end), long_of(to))),
            })
        }
        // The other changes may refer to the rows and files that these add.
        Change::NewLane { .. } | Change::Created { .. } => Some(change.clone()),
        Change::Lane {
            how: LaneMove::Read,
            ..
        }
        | Change::Deleted { .. }
        | Change::Filler { .. }
        | Change::Mark { .. } => None,
    }
}
