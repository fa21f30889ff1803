//! Collapses repetitive steps, and chooses the rows of a long list to render.

use crate::language::{Language, Sentence, keys};
use crate::model::replay::rule::{Phase, StepKind};
use crate::model::{Facts, Step, Trace};
use crate::view_model::common::steps::{StepGroup, sentence, step};
use std::ops::Range;

/// The prefix of the text keys that describe a run of steps by its phase.
const RUN_PHASE_GROUP: &str = "run.phase";

/// The maximum number of step rows that are rendered at once.
const MAX_RENDERED_ROWS: usize = 160;

/// The number of rows to render on each side of the selected step in a long list. It is small, so
/// that a jump takes only one frame.
const NEARBY_ROWS: usize = 8;

/// Returns the range of rows to render. The current `window` is kept as long as the selected row
/// `at` is well inside it.
pub fn window_around(window: &Range<usize>, at: usize, rows: usize) -> Range<usize> {
    if rows <= MAX_RENDERED_ROWS {
        return 0..rows;
    }
    let end = at.max(NEARBY_ROWS).saturating_add(NEARBY_ROWS).min(rows);
    let start = end.saturating_sub(2 * NEARBY_ROWS);
    if window.start <= start && (end..=rows).contains(&window.end) {
        window.clone()
    } else {
        start..end
    }
}

/// Extends a window by `by` rows, backwards if that is negative. Rows beyond the limit are removed
/// at the other end.
pub fn extend_rendered_rows(window: &Range<usize>, by: isize, rows: usize) -> Range<usize> {
    if by < 0 {
        let start = window.start.saturating_add_signed(by);
        start..window.end.min(start.saturating_add(MAX_RENDERED_ROWS))
    } else {
        let end = window.end.saturating_add_signed(by).min(rows);
        window.start.max(end.saturating_sub(MAX_RENDERED_ROWS))..end
    }
}

/// The minimum number of consecutive steps that the list collapses into a group.
const MIN_GROUP_STEPS: usize = 3;

/// The maximum number of different recovery rules among the steps that the list collapses into one
/// row. The recovery of consume queues, for example, repeats three steps for each queue.
const MAX_GROUP_RULES: usize = 4;

/// Finds the sequences of repetitive recovery steps that the list collapses into one row each, in
/// order and without overlap. The step `deciding`, which decides the verdict, is never part of a
/// group.
pub fn find_repetitive_step_groups(trace: &Trace, deciding: u32) -> Vec<StepGroup> {
    find_groups_among(&trace.steps, deciding)
}

/// Finds the groups of repetitive steps in a part of a trace.
pub(crate) fn find_groups_among(steps: &[Step], deciding: u32) -> Vec<StepGroup> {
    let mut output = Vec::new();
    let mut rest = steps;
    while let Some(first) = rest.first() {
        let len = leading_step_group_length(rest, deciding);
        if len >= MIN_GROUP_STEPS {
            let last = rest
                .get(len.saturating_sub(1))
                .map_or(first.number, |step| step.number);
            output.push(StepGroup {
                first: first.number,
                last,
                is_one_rule: rest.iter().take(len).all(|step| step.rule == first.rule),
            });
        }
        rest = rest.get(len.max(1)..).unwrap_or(&[]);
    }
    output
}

/// Returns how many steps at the start of `steps` share one row, which is 1 if they form no group.
/// A group stays within one phase and ends before `deciding_step`. Its steps all apply the same
/// recovery rule, or alternate between a few rules that only observe, accept or choose.
fn leading_step_group_length(steps: &[Step], deciding_step: u32) -> usize {
    let Some(first) = steps.first() else { return 0 };
    let mut rules: Vec<&str> = Vec::new();
    let mut all_routine = true;
    let mut group_length = 1;
    for (length, step) in (1..=steps.len()).zip(steps) {
        if step.phase != first.phase || step.number == deciding_step {
            break;
        }
        if !rules.contains(&step.rule.as_ref()) {
            rules.push(&step.rule);
            all_routine &= is_routine(step.kind);
        }
        if rules.len() > MAX_GROUP_RULES || (rules.len() > 1 && !all_routine) {
            break;
        }
        // A group needs enough steps for each of its rules. Fewer are easier to read one by one.
        if length >= rules.len().saturating_mul(MIN_GROUP_STEPS) {
            group_length = length;
        }
    }
    group_length
}

fn is_routine(kind: StepKind) -> bool {
    matches!(kind, StepKind::Notice | StepKind::Accept | StepKind::Choice)
}

/// Returns the group that contains a step.
pub fn group_containing(groups: &[StepGroup], step: u32) -> Option<&StepGroup> {
    let step_group = groups.get(groups.partition_point(|step_group| step_group.last < step));
    step_group.filter(|step_group| step_group.first <= step)
}

/// Describes a collapsed group: how many steps it has, and what they do.
pub fn group_sentence(trace: &Trace, step_group: &StepGroup, language: Language) -> Sentence {
    let Some(head) = step(trace, step_group.first) else {
        return Sentence::default();
    };
    let n = step_group
        .last
        .saturating_sub(step_group.first)
        .saturating_add(1);
    let facts: Facts = crate::facts! { n = n };
    let own = format!("run.{}", head.rule);
    if step_group.is_one_rule {
        if language.find(&own).is_some() {
            return language.sentence(&own, &facts);
        }
        return language
            .sentence(keys::RUN_SAME, &facts)
            .then(sentence(head, language));
    }
    language.sentence(phase_key(RUN_PHASE_GROUP, head.phase), &facts)
}

/// Returns the text key for a phase of startup. If `group` is `run.phase`, the text labels a
/// collapsed group of the phase's steps. Otherwise the text is the name of the phase.
pub fn phase_key(group: &str, phase: Phase) -> &'static str {
    let (name_key, group_key) = match phase {
        Phase::Load => (keys::PHASE_LOAD, keys::RUN_PHASE_LOAD),
        Phase::Queues => (keys::PHASE_QUEUES, keys::RUN_PHASE_QUEUES),
        Phase::StartFile => (keys::PHASE_START_FILE, keys::RUN_PHASE_START_FILE),
        Phase::Scan => (keys::PHASE_SCAN, keys::RUN_PHASE_SCAN),
        Phase::Truncate => (keys::PHASE_TRUNCATE, keys::RUN_PHASE_TRUNCATE),
        Phase::Reput => (keys::PHASE_REPUT, keys::RUN_PHASE_REPUT),
        Phase::Ready => (keys::PHASE_READY, keys::RUN_PHASE_READY),
        Phase::Walk => (keys::PHASE_WALK, keys::RUN_PHASE_WALK),
        Phase::Check => (keys::PHASE_CHECK, keys::RUN_PHASE_CHECK),
        Phase::Producers => (keys::PHASE_PRODUCERS, keys::RUN_PHASE_PRODUCERS),
        Phase::Shutdown => (keys::PHASE_SHUTDOWN, keys::RUN_PHASE_SHUTDOWN),
    };
    if group == RUN_PHASE_GROUP {
        group_key
    } else {
        name_key
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::common::steps::{StepRow, rows};
    use crate::view_model::fixture;
    use std::collections::BTreeSet;

    #[test]
    fn a_jump_in_a_long_list_renders_nearby_rows_and_the_window_can_grow() {
        let rows = 1_000_000;
        let near = window_around(&(0..0), 5000, rows);
        assert_eq!(near, 4992..5008);
        let more = extend_rendered_rows(&near, 80, rows);
        assert_eq!(window_around(&more, 5050, rows), 4992..5088, "they stay");
        assert_eq!(extend_rendered_rows(&more, -80, rows), 4912..5072);
        assert_eq!(window_around(&more, rows - 1, rows), rows - 16..rows);
        assert_eq!(
            window_around(&more, 3, 100),
            0..100,
            "a short list is rendered completely"
        );
    }

    #[test]
    fn repeated_steps_are_folded_and_can_be_opened() {
        let trace = fixture::trace_of_rules(&["load.log-files"; 6]);
        let groups = find_repetitive_step_groups(&trace, 0);
        assert_eq!(
            groups,
            [StepGroup {
                first: 1,
                last: 6,
                is_one_rule: true
            }]
        );
        assert_eq!(
            rows(&trace, &groups, &BTreeSet::new()),
            [StepRow::Group {
                first: 1,
                last: 6,
                open: false
            }]
        );
        let open = rows(&trace, &groups, &BTreeSet::from([1]));
        assert_eq!(open.len(), 7);
        assert_eq!(open[1], StepRow::Step { number: 1 });
    }

    #[test]
    fn the_deciding_step_is_never_folded() {
        let trace = fixture::trace_of_rules(&["load.log-files"; 9]);
        assert_eq!(
            find_repetitive_step_groups(&trace, 5),
            [
                StepGroup {
                    first: 1,
                    last: 4,
                    is_one_rule: true
                },
                StepGroup {
                    first: 6,
                    last: 9,
                    is_one_rule: true
                }
            ]
        );
    }

    #[test]
    fn alternating_rules_form_one_group_without_the_next_rule() {
        let trace = fixture::trace_of_rules(&["a", "b", "a", "b", "a", "b", "c"]);
        assert_eq!(
            find_repetitive_step_groups(&trace, 7),
            [StepGroup {
                first: 1,
                last: 6,
                is_one_rule: false
            }]
        );
        let few = fixture::trace_of_rules(&["a", "b", "a"]);
        assert_eq!(
            find_repetitive_step_groups(&few, 0),
            [],
            "three steps of two rules read better one by one"
        );
    }

    #[test]
    fn a_collapsed_group_selects_its_last_step() {
        let group = StepRow::Group {
            first: 3,
            last: 8,
            open: false,
        };
        assert_eq!(group.selected_step(), 8);
        assert!(group.contains_step(5) && !group.contains_step(9));
    }
}
