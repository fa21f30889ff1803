//! Compares two outcomes: how their results differ, and at which steps the recoveries diverge.
//!
//! Steps are aligned in order by their rule and location. Two aligned steps may still have
//! different values.

pub use super::outcome::{AffectedMessageCount, ComparedVerdictField};
use super::outcome::{Amount, EndKind, EntryCounts, FileFate, Ledger, Outcome};
use crate::ids::totals;
use crate::replay::trace::{Change, Mark, RuleId, Step};
use serde::{Deserialize, Serialize};
use similar::DiffOp;
use similar::algorithms::{Capture, Compact, Replace, patience};
use std::collections::{BTreeMap, BTreeSet};
use std::iter::zip;
use storescope_bytes::store::StorePath;

/// The differences between two outcomes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OutcomeDifference {
    /// The differences in the verdict. It is empty if the verdicts are the same.
    pub verdict: Vec<ComparedVerdictField>,
    pub files: Vec<FileDifference>,
    /// The alignment of all steps of both sides, in order.
    pub steps: Vec<StepAlignment>,
}

/// A file that the two recoveries treat differently.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FileDifference {
    pub path: StorePath,
    pub left: Option<FileFate>,
    pub right: Option<FileFate>,
}

/// One element in the alignment of two traces. Steps are identified by their numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "how", rename_all = "camelCase")]
pub enum StepAlignment {
    /// `count` consecutive steps are identical on both sides.
    Same {
        left: u32,
        right: u32,
        count: u32,
    },
    /// The same rule fires at the same location, with different values.
    Otherwise {
        left: u32,
        right: u32,
    },
    Left {
        left: u32,
    },
    Right {
        right: u32,
    },
}

/// Compares the verdicts, files and steps of two outcomes.
pub fn difference(left: &Outcome, right: &Outcome) -> OutcomeDifference {
    OutcomeDifference {
        verdict: verdict_differences(left, right),
        files: file_differences(left, right),
        steps: align_steps(left, right),
    }
}

impl OutcomeDifference {
    /// Returns the step number in the left recovery that corresponds to `right_step` in the right
    /// one. Steps that only the left recovery takes are placed before the next common step.
    pub fn left_at(&self, right_step: u32) -> u32 {
        let mut at = 0;
        let mut done = 0;
        for pair in &self.steps {
            match *pair {
                StepAlignment::Left { left } => done = left,
                StepAlignment::Right { right } if right <= right_step => at = done,
                StepAlignment::Otherwise { left, right } if right <= right_step => {
                    (at, done) = (left, left)
                }
                StepAlignment::Same { left, right, count } if right <= right_step => {
                    let last = count.saturating_sub(1);
                    let distance = right_step.saturating_sub(right);
                    at = left.saturating_add(distance.min(last));
                    done = at;
                    if distance < last {
                        return at;
                    }
                }
                _ => return at,
            }
        }
        done
    }
}

/// The placeholder value for a named offset or timestamp that a broker release does not maintain.
/// In a comparison of two recoveries, this value never counts as a difference.
pub const UNUSED_MARK: i64 = -1;

/// Returns the differences between the overall results of two startups. The list is empty if the
/// results are the same.
pub fn verdict_differences(left: &Outcome, right: &Outcome) -> Vec<ComparedVerdictField> {
    let mut compared = compare_verdict_fields(left, right);
    compared.retain(ComparedVerdictField::is_different);
    compared
}

/// Pairs up the overall results of two startups, including the equal parts: how they end, their
/// offsets and timestamps, byte totals, entry counts and hazards.
pub fn compare_verdict_fields(left: &Outcome, right: &Outcome) -> Vec<ComparedVerdictField> {
    let ((left_kind, left_rule), (right_kind, right_rule)) = (ending_of(left), ending_of(right));
    let mut fields = vec![ComparedVerdictField::End {
        left: left_kind,
        right: right_kind,
        left_rule,
        right_rule,
    }];

    let marks: BTreeSet<&Mark> = left.marks.keys().chain(right.marks.keys()).collect();
    for mark in marks {
        fields.push(ComparedVerdictField::Mark {
            mark: mark.clone(),
            left: value_after_recovery(left, mark),
            right: value_after_recovery(right, mark),
        });
    }

    let left_amounts = log_amounts_by_category(&left.ledger);
    let right_amounts = log_amounts_by_category(&right.ledger);
    for ((category, left_amount), (_, right_amount)) in zip(left_amounts, right_amounts) {
        fields.push(ComparedVerdictField::Ledger {
            part: category.to_owned(),
            left: left_amount,
            right: right_amount,
        });
    }

    let counts = zip(entry_counts(&left.counts), entry_counts(&right.counts));
    for ((name, left_count), (_, right_count)) in counts {
        fields.push(ComparedVerdictField::Count {
            count: name.to_owned(),
            left: left_count,
            right: right_count,
        });
    }

    let left_hazards = affected_messages_by_hazard(left);
    let right_hazards = affected_messages_by_hazard(right);
    let hazard_ids: BTreeSet<&String> = left_hazards
        .keys()
        .chain(right_hazards.keys())
        .copied()
        .collect();
    for id in hazard_ids {
        fields.push(ComparedVerdictField::Hazard {
            hazard: id.clone(),
            left: left_hazards.get(id).copied(),
            right: right_hazards.get(id).copied(),
        });
    }
    fields
}

/// Returns how a startup ends, and the rule or the finding that decides it. A version that cannot
/// read the files has no result, even if nothing in their log would stop it.
pub fn ending_of(outcome: &Outcome) -> (EndKind, Option<RuleId>) {
    match (outcome.end.kind, outcome.version_conflict()) {
        (EndKind::Started, Some(conflict)) => {
            (EndKind::Unreadable, Some(conflict.id.clone().into()))
        }
        (kind, _) => (kind, outcome.end.rule.clone()),
    }
}

/// Returns [`UNUSED_MARK`] if the outcome has no such offset or timestamp.
fn value_after_recovery(outcome: &Outcome, mark: &Mark) -> Option<i64> {
    outcome
        .marks
        .get(mark)
        .map_or(Some(UNUSED_MARK), |values| values.after)
}

impl ComparedVerdictField {
    /// Returns true if the two sides differ.
    pub fn is_different(&self) -> bool {
        match self {
            Self::End {
                left,
                right,
                left_rule,
                right_rule,
            } => (left, left_rule) != (right, right_rule),
            Self::Mark { left, right, .. } => {
                let kept = |mark: &Option<i64>| *mark != Some(UNUSED_MARK);
                left != right && kept(left) && kept(right)
            }
            Self::Ledger { left, right, .. } => left != right,
            Self::Count { left, right, .. } => left != right,
            Self::Hazard { left, right, .. } => left != right,
        }
    }
}

/// Returns each kind of silent harm that a startup does, by finding id, with the total number of
/// affected messages.
fn affected_messages_by_hazard(outcome: &Outcome) -> BTreeMap<&String, AffectedMessageCount> {
    let mut costs: BTreeMap<&String, AffectedMessageCount> = BTreeMap::new();
    for finding in outcome
        .hazards()
        .filter(|finding| !finding.blocks_startup())
    {
        let messages = finding.hazard.as_ref().and_then(|hazard| hazard.messages);
        let cost = costs.entry(&finding.id).or_default();
        let sum = |n: u64| n.saturating_add(cost.messages.unwrap_or(0));
        cost.messages = messages.map(sum).or(cost.messages);
    }
    costs
}

/// Returns each category of log bytes (kept, truncated, unread and so on) with its name in the JSON
/// output.
fn log_amounts_by_category(ledger: &Ledger) -> [(&'static str, Amount); 7] {
    [
        (totals::KEPT, ledger.kept),
        (totals::CUT_READABLE, ledger.cut_readable),
        (totals::CUT_UNREADABLE, ledger.cut_unreadable),
        (totals::BLANK, ledger.blank),
        (totals::UNWRITTEN, ledger.unwritten),
        (totals::UNREAD, ledger.unread),
        (totals::TOTAL, ledger.total),
    ]
}

fn entry_counts(counts: &EntryCounts) -> [(&'static str, u64); 4] {
    [
        (totals::QUEUE_ENTRIES_REBUILT, counts.queue_entries_rebuilt),
        (totals::QUEUE_ENTRIES_CUT, counts.queue_entries_cut),
        (totals::INDEX_ENTRIES_REBUILT, counts.index_entries_rebuilt),
        (totals::INDEX_ENTRIES_LOST, counts.index_entries_lost),
    ]
}

fn file_differences(left: &Outcome, right: &Outcome) -> Vec<FileDifference> {
    let mut by_path = BTreeMap::<_, (Option<_>, Option<_>)>::new();
    for file in left.files.iter() {
        by_path.entry(&file.path).or_default().0.get_or_insert(file);
    }
    for file in right.files.iter() {
        by_path.entry(&file.path).or_default().1.get_or_insert(file);
    }
    by_path
        .into_iter()
        .map(|(path, (left, right))| FileDifference {
            path: path.clone(),
            left: left.cloned(),
            right: right.cloned(),
        })
        .filter(|file| file.left != file.right)
        .collect()
}

/// The rule and location by which two steps are aligned.
type StepKey<'s> = (&'s str, Option<(&'s StorePath, u64)>);

fn step_key(step: &Step) -> StepKey<'_> {
    let place = step.place.as_ref();
    (&step.rule, place.map(|place| (&place.file, place.offset)))
}

fn step_keys(outcome: &Outcome) -> Vec<StepKey<'_>> {
    outcome.trace.steps.iter().map(step_key).collect()
}

/// Calls the algorithm directly, because `similar::capture_diff` would compile all the others too.
fn patience_diff(left: &[StepKey<'_>], right: &[StepKey<'_>]) -> Vec<DiffOp> {
    let mut capture = Compact::new(Replace::new(Capture::new()), left, right);
    let Ok(()) = patience::diff(&mut capture, left, 0..left.len(), right, 0..right.len());
    capture.into_inner().into_inner().into_ops()
}

/// Aligns the steps of two recoveries with a diff, so that corresponding steps can be shown
/// side by side.
fn align_steps(left: &Outcome, right: &Outcome) -> Vec<StepAlignment> {
    let mut alignment = Vec::new();
    for op in patience_diff(&step_keys(left), &step_keys(right)) {
        let left_steps = left.trace.steps.get(op.old_range()).unwrap_or(&[]);
        let right_steps = right.trace.steps.get(op.new_range()).unwrap_or(&[]);
        if matches!(op, DiffOp::Equal { .. }) {
            for (left_step, right_step) in zip(left_steps, right_steps) {
                push_aligned_step_pair(&mut alignment, left_step, right_step);
            }
        } else {
            for step in left_steps {
                alignment.push(StepAlignment::Left { left: step.number });
            }
            for step in right_steps {
                alignment.push(StepAlignment::Right { right: step.number });
            }
        }
    }
    alignment
}

fn push_aligned_step_pair(pairs: &mut Vec<StepAlignment>, a: &Step, b: &Step) {
    if !has_same_values(a, b) {
        pairs.push(StepAlignment::Otherwise {
            left: a.number,
            right: b.number,
        });
    } else if let Some(StepAlignment::Same { count, .. }) = pairs.last_mut() {
        *count = count.saturating_add(1);
    } else {
        pairs.push(StepAlignment::Same {
            left: a.number,
            right: b.number,
            count: 1,
        });
    }
}

fn has_same_values(a: &Step, b: &Step) -> bool {
    (&a.place, &a.facts, a.count, &a.tally) == (&b.place, &b.facts, b.count, &b.tally)
        && a.changes.len() == b.changes.len()
        && a.changes
            .iter()
            .zip(&b.changes)
            .all(|(a, b)| without_map_indexes(a) == without_map_indexes(b))
}

/// Returns the change with its file and queue indexes set to 0, so that changes from two outcomes
/// can be compared. Each outcome numbers these differently, and the step's location and values
/// identify them anyway.
fn without_map_indexes(change: &Change) -> Change {
    let mut change = change.clone();
    match &mut change {
        Change::Wrote { file, .. } | Change::Deleted { file } => *file = 0,
        Change::Created { lane, .. } | Change::Lane { lane, .. } => *lane = 0,
        Change::Verified { .. }
        | Change::Filler { .. }
        | Change::Mark { .. }
        | Change::NewLane { .. } => {}
    }
    change
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn steps_of_only_one_side_come_before_the_next_common_step() {
        let same = |left, right, count| StepAlignment::Same { left, right, count };
        let difference = OutcomeDifference {
            steps: vec![
                same(1, 1, 2),
                StepAlignment::Left { left: 3 },
                StepAlignment::Left { left: 4 },
                StepAlignment::Right { right: 3 },
                same(5, 4, 3),
                StepAlignment::Left { left: 8 },
            ],
            ..OutcomeDifference::default()
        };
        let left = (1..=6).map(|step| difference.left_at(step));
        assert_eq!(left.collect::<Vec<u32>>(), [1, 2, 4, 5, 6, 8]);
    }
}
