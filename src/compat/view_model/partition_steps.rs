//! Arranges the steps of a broker that loads one partition after another. Every partition goes
//! through the same few phases, so the list of steps and the strip of phases would otherwise repeat
//! them hundreds of times.

use super::phase_strip::{self, PhaseSection};
use crate::facts;
use crate::language::{Language, Sentence, keys};
use crate::model::replay::lane::is_internal_topic;
use crate::model::replay::rule::{Phase, StepKind};
use crate::model::result::partition::{PartitionFate, PartitionVerdict};
use crate::model::{Change, Fact, Outcome, Step};
use crate::view_model::browse::partitions;
use crate::view_model::common::steps::{self, StepGroup};
use crate::view_model::results::overview::Overview;
use std::ops::RangeInclusive;

/// The steps of fewer partitions than this are easier to read one by one.
const MIN_PARTITIONS_TO_FOLD: usize = 4;
const MIN_SEGMENTS_TO_FOLD: usize = 4;
/// The strip has room for the labels of this many truncations. Those of the less affected
/// partitions count as part of the verification.
const MAX_TRUNCATION_SECTIONS: usize = 3;

impl Overview {
    /// Computes the view data of an outcome.
    pub fn new(outcome: &Outcome) -> Self {
        let overview = Self::for_page(outcome);
        Self {
            runs: step_groups(outcome, overview.basis.deciding),
            phases: startup_phases(outcome),
            ..overview
        }
    }
}

/// Returns the groups of steps that the list collapses, in order and without overlap. Consecutive
/// partitions with the same result become one group. The most affected partition and the one with
/// the step `deciding` keep their steps.
pub fn step_groups(outcome: &Outcome, deciding: u32) -> Vec<StepGroup> {
    let mut groups = Vec::new();
    let mut done = 0;
    for folded in partition_groups(outcome, deciding) {
        let before = outcome.trace.between(done, folded.first.saturating_sub(1));
        groups.extend(groups_within(before, deciding));
        groups.push(folded);
        done = folded.last;
    }
    let rest = outcome.trace.between(done, u32::MAX);
    groups.extend(groups_within(rest, deciding));
    groups
}

/// Returns the groups of steps to fold. A group has at least two steps, and loads one or more
/// partitions that are not notable; see [`PartitionRun::can_absorb`]. The partition with the step
/// `deciding` is left out.
fn partition_groups(outcome: &Outcome, deciding: u32) -> Vec<StepGroup> {
    if outcome.partitions.len() < MIN_PARTITIONS_TO_FOLD {
        return Vec::new();
    }
    let mut runs = Vec::new();
    for (rank, partition) in outcome.partitions.iter().enumerate() {
        if let Some((first, last)) = partition.steps
            && !is_notable(partition, rank)
            && !(first..=last).contains(&deciding)
        {
            runs.push(PartitionRun {
                first,
                last,
                verdict: partition.verdict,
                is_internal: is_internal_topic(&partition.name),
            });
        }
    }
    merge_runs(runs)
        .into_iter()
        .filter(|run| run.first < run.last)
        .map(|run| mixed_group(run.first, run.last))
        .collect()
}

/// The steps that load one partition, or several consecutive ones of the same kind.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct PartitionRun {
    first: u32,
    last: u32,
    verdict: PartitionVerdict,
    is_internal: bool,
}

impl PartitionRun {
    /// Returns true if `next` directly follows this run with the same verdict and kind of topic. A
    /// run that overlaps this one is always absorbed, because groups must not overlap.
    fn can_absorb(&self, next: &Self) -> bool {
        let overlaps = next.first <= self.last;
        let follows = next.first == self.last.saturating_add(1);
        let is_same_kind = next.verdict == self.verdict && next.is_internal == self.is_internal;
        overlaps || (follows && is_same_kind)
    }
}

/// Sorts runs by their steps, and merges those that belong in one group.
fn merge_runs(mut runs: Vec<PartitionRun>) -> Vec<PartitionRun> {
    runs.sort();
    let mut merged: Vec<PartitionRun> = Vec::new();
    for next in runs {
        match merged.last_mut() {
            Some(run) if run.can_absorb(&next) => run.last = run.last.max(next.last),
            _ => merged.push(next),
        }
    }
    merged
}

/// Returns true if a partition keeps its own steps. `rank` is 0 for the most affected partition.
fn is_notable(partition: &PartitionFate, rank: usize) -> bool {
    match partition.verdict {
        PartitionVerdict::Cut | PartitionVerdict::Rebuilt => rank == 0,
        PartitionVerdict::Kept | PartitionVerdict::NotRead | PartitionVerdict::ToDelete => false,
        PartitionVerdict::Fails | PartitionVerdict::Offline | PartitionVerdict::NotLoaded => true,
    }
}

fn mixed_group(first: u32, last: u32) -> StepGroup {
    StepGroup {
        first,
        last,
        is_one_rule: false,
    }
}

/// Collapses the verification of many intact segments, and any other repetitive steps.
fn groups_within(steps: &[Step], deciding: u32) -> Vec<StepGroup> {
    let is_routine = |step: &Step| is_segment_routine(step) && step.number != deciding;
    let runs = steps.chunk_by(|step, next| is_routine(step) == is_routine(next));
    runs.flat_map(|run| match (run.first(), run.last()) {
        (Some(first), Some(last))
            if is_routine(first) && count_scans(run) >= MIN_SEGMENTS_TO_FOLD =>
        {
            vec![mixed_group(first.number, last.number)]
        }
        _ => steps::find_groups_among(run, deciding),
    })
    .collect()
}

/// Returns true for the steps that recovery repeats for every intact segment.
fn is_segment_routine(step: &Step) -> bool {
    matches!(step.phase, Phase::Check | Phase::Producers)
        && matches!(
            step.kind,
            StepKind::Notice | StepKind::Accept | StepKind::Rebuild
        )
}

fn count_scans(steps: &[Step]) -> usize {
    let scans = |step: &&Step| {
        (step.changes.iter()).any(|change| matches!(change, Change::Verified { .. }))
    };
    steps.iter().filter(scans).count()
}

/// Describes a group from [`step_groups`].
pub fn group_sentence(outcome: &Outcome, group: &StepGroup, language: Language) -> Sentence {
    describe_partitions(outcome, group, language)
        .or_else(|| describe_segments(outcome, group, language))
        .unwrap_or_else(|| steps::group_sentence(&outcome.trace, group, language))
}

/// Describes the partitions whose steps are all in `group`. Returns `None` if there are none, or if
/// their verdict has no text.
fn describe_partitions(
    outcome: &Outcome,
    group: &StepGroup,
    language: Language,
) -> Option<Sentence> {
    let is_member = |partition: &&PartitionFate| {
        partition
            .steps
            .is_some_and(|(first, last)| group.first <= first && last <= group.last)
    };
    let members: Vec<&PartitionFate> = outcome.partitions.iter().filter(is_member).collect();
    // The outcome lists the most affected partition first.
    let worst = members.first()?;
    let subject = if members.len() == 1 {
        worst.name.clone()
    } else if is_internal_topic(&worst.name) {
        language.plain(keys::RUN_PARTITIONS_INTERNAL, &facts! { n = members.len() })
    } else {
        language.plain(keys::RUN_PARTITIONS_USER, &facts! { n = members.len() })
    };
    let key = format!("run.partitions.{}", worst.verdict.as_str());
    let has_text = language.find(&key).is_some();
    has_text.then(|| language.sentence(&key, &facts! { what = Fact::word(subject) }))
}

/// Describes a group that only verifies many intact segments. Returns `None` for any other group.
fn describe_segments(outcome: &Outcome, group: &StepGroup, language: Language) -> Option<Sentence> {
    let previous_step = group.first.saturating_sub(1);
    let group_steps = outcome.trace.between(previous_step, group.last);
    if !group_steps.iter().all(is_segment_routine) {
        return None;
    }
    let segment_count = count_scans(group_steps);
    (segment_count >= MIN_SEGMENTS_TO_FOLD)
        .then(|| language.sentence(keys::RUN_SEGMENTS, &facts! { n = segment_count }))
}

/// Returns the phases of the startup as a whole. All partitions together are one phase, which only
/// the worst truncations interrupt.
pub fn startup_phases(outcome: &Outcome) -> Vec<PhaseSection> {
    let fates = &outcome.partitions;
    let mut partition_steps: Vec<(u32, u32)> = fates.iter().filter_map(|fate| fate.steps).collect();
    partition_steps.sort();
    let truncations = worst_truncation_steps(outcome);
    let is_scanned = fates.iter().any(|fate| fate.walked_bytes > 0);
    let partition_phase = if is_scanned {
        Phase::Check
    } else {
        Phase::Load
    };
    phase_strip::phases_by(&outcome.trace, |step| {
        if truncations.iter().any(|steps| steps.contains(&step.number)) {
            Phase::Truncate
        } else if contains_step(&partition_steps, step.number) {
            partition_phase
        } else {
            step.phase
        }
    })
}

/// Returns the steps of the worst truncated partitions, each from the step that decides the
/// truncation to the partition's last one.
fn worst_truncation_steps(outcome: &Outcome) -> Vec<RangeInclusive<u32>> {
    let truncation_steps = |fate: &PartitionFate| {
        let (_, last) = fate.steps?;
        Some(partitions::deciding_step(outcome, fate)?..=last)
    };
    outcome
        .partitions
        .iter()
        .filter(|fate| fate.verdict == PartitionVerdict::Cut)
        .take(MAX_TRUNCATION_SECTIONS)
        .filter_map(truncation_steps)
        .collect()
}

/// Returns true if `step` is in the last of the sorted, inclusive `ranges` that begins by then.
fn contains_step(ranges: &[(u32, u32)], step: u32) -> bool {
    let begun_count = ranges.partition_point(|(first, _)| *first <= step);
    let latest = begun_count
        .checked_sub(1)
        .and_then(|index| ranges.get(index));
    latest.is_some_and(|(_, last)| step <= *last)
}
