//! The selected step, which all views share: the initial selection, keyboard navigation, and the
//! log offset that a step concerns.

use super::replay::ReplayCache;
use crate::browse::partitions;
use crate::common::steps::{self, StepRow};
use storescope_model::replay::map::LaneKind;
use storescope_model::replay::rule::{Phase, StepKind};
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::partition::PartitionVerdict;
use storescope_model::{Location, Outcome, Step, Trace};

/// Returns the step that decides the verdict. If startup fails or hangs, this is the step where it
/// does. If the log is damaged, this is the step that stops the scan or truncates the worst
/// partition. If the log is healthy, this is the end of the scan or the decision not to scan.
/// Otherwise it is the last step. Steps count from 1, so an empty trace gives 0.
pub(crate) fn deciding_step(outcome: &Outcome) -> u32 {
    let steps = &outcome.trace.steps;
    if outcome.end.kind != EndKind::Started
        && let Some(rule) = &outcome.end.rule
        && let Some(step) = steps.iter().rfind(|step| step.rule == *rule)
    {
        return step.number;
    }
    if let Some(step) = outcome.trace.rejection_that_stops_scan() {
        return step.number;
    }
    // The outcome lists the most affected partition first.
    if let Some(worst) = outcome.partitions.first()
        && worst.verdict == PartitionVerdict::Cut
        && let Some(number) = partitions::deciding_step(outcome, worst)
    {
        return number;
    }
    let is_choice_in = |step: &Step, phase| step.phase == phase && step.kind == StepKind::Choice;
    steps
        .iter()
        .rfind(|step| is_choice_in(step, Phase::Scan))
        .or_else(|| steps.iter().find(|step| is_choice_in(step, Phase::Load)))
        .or(steps.last())
        .map_or(0, |step| step.number)
}

/// A keyboard movement through the list of steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StepMove {
    Next,
    Previous,
    First,
    Last,
    /// Moves to the next step at which the broker makes a decision or removes data.
    NextDecision,
    PreviousDecision,
}

/// Returns the step that a movement selects. A collapsed group counts as one row.
pub fn step_after_move(
    trace: &Trace,
    rows: &[StepRow],
    selected: u32,
    movement: StepMove,
) -> Option<u32> {
    let current = steps::row_index_of(rows, selected).unwrap_or(0);
    let mut earlier = rows.iter().take(current);
    let mut later = rows.iter().skip(current.saturating_add(1));
    // The heading of an expanded group is not a step.
    let is_step = |row: &&StepRow| !matches!(row, StepRow::Group { open: true, .. });
    let is_decision = |row: &&StepRow| is_step(row) && has_decision(trace, row);
    let row = match movement {
        StepMove::First => rows.iter().find(is_step),
        StepMove::Last => rows.iter().rfind(is_step),
        StepMove::Next => later.find(is_step),
        StepMove::Previous => earlier.rfind(is_step),
        StepMove::NextDecision => later.find(is_decision),
        StepMove::PreviousDecision => earlier.rfind(is_decision),
    };
    row.map(StepRow::selected_step)
}

/// Returns true if the row has a step at which the broker chooses, rejects, truncates, fails or
/// hangs.
fn has_decision(trace: &Trace, row: &StepRow) -> bool {
    let (first, last) = match row {
        StepRow::Step { number } => (*number, *number),
        StepRow::Group { first, last, .. } => (*first, *last),
    };
    let mut steps = (first..=last).filter_map(|number| steps::step(trace, number));
    steps.any(|step| {
        matches!(
            step.kind,
            StepKind::Choice | StepKind::Reject | StepKind::Cut | StepKind::Refuse | StepKind::Hang
        )
    })
}

/// Returns the location whose bytes are shown for a step, if the step has one.
pub fn step_location(outcome: &Outcome, number: u32) -> Option<&Location> {
    steps::step(&outcome.trace, number)?.place.as_ref()
}

/// Converts a location in a log file to a log offset. Returns `None` for any other file.
pub fn log_offset_of(replay: &ReplayCache, place: Option<&Location>) -> Option<i64> {
    let place = place.filter(|place| place.image != StoreSnapshotPoint::Missing)?;
    let now = replay.file(&place.file)?;
    let offset = storescope_bytes::decode::num::long_of(place.offset);
    (replay.last.kind_of(now) == Some(LaneKind::Log)).then(|| now.file.start.saturating_add(offset))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;

    #[test]
    fn the_deciding_step_is_the_check_that_stopped_the_scan() {
        let outcome = fixture::crashed_outcome();
        let first = deciding_step(&outcome);
        assert_eq!(
            outcome.trace.steps[first as usize - 1].rule,
            "check.body-crc"
        );
    }

    #[test]
    fn next_decision_stops_at_decisions_and_skips_notices() {
        let trace = fixture::crashed_outcome().trace;
        let rows: Vec<StepRow> = (1..=15).map(|number| StepRow::Step { number }).collect();
        let mut at = 1;
        let mut found = Vec::new();
        while let Some(next) = step_after_move(&trace, &rows, at, StepMove::NextDecision) {
            found.push(trace.steps[next as usize - 1].rule.to_string());
            at = next;
        }
        let expected = [
            "index.newer-than-checkpoint",
            "start.matched",
            "check.body-crc",
            "scan.stops",
            "mark.process-offset",
            "log.end-set",
            "logic.unit-ahead",
        ];
        let seen: Vec<&str> = found.iter().map(String::as_str).collect();
        assert_eq!(
            seen,
            expected
                .into_iter()
                .filter(|rule| seen.contains(rule))
                .collect::<Vec<_>>()
        );
        assert!(
            ["check.body-crc", "logic.unit-ahead"]
                .iter()
                .all(|rule| seen.contains(rule)),
            "{seen:?}"
        );
        assert_eq!(
            step_after_move(&trace, &rows, at, StepMove::PreviousDecision).map(|step| step < at),
            Some(true)
        );
    }

    #[test]
    fn moves_skip_the_steps_of_a_collapsed_group() {
        let none = Trace::default();
        let rows = [
            StepRow::Step { number: 1 },
            StepRow::Group {
                first: 2,
                last: 5,
                open: false,
            },
            StepRow::Group {
                first: 6,
                last: 8,
                open: true,
            },
            StepRow::Step { number: 6 },
            StepRow::Step { number: 7 },
            StepRow::Step { number: 8 },
        ];
        assert_eq!(step_after_move(&none, &rows, 1, StepMove::Next), Some(5));
        assert_eq!(
            step_after_move(&none, &rows, 3, StepMove::Next),
            Some(6),
            "the head of an open group is passed by"
        );
        assert_eq!(
            step_after_move(&none, &rows, 6, StepMove::Previous),
            Some(5)
        );
        assert_eq!(step_after_move(&none, &rows, 8, StepMove::Next), None);
        assert_eq!(step_after_move(&none, &rows, 4, StepMove::First), Some(1));
        assert_eq!(step_after_move(&none, &rows, 4, StepMove::Last), Some(8));
    }
}
