//! Arranges the steps of a broker that loads one partition after another. Every partition goes
//! through the same few phases, so the list of steps and the strip of phases would otherwise repeat
//! them hundreds of times.

use super::phase_strip::{self, PhaseSection};
use crate::facts;
use crate::language::{Language, Sentence};
use crate::recovery::replay::lane::is_internal_topic;
use crate::recovery::replay::rule::{Phase, StepKind};
use crate::recovery::result::partition::{PartitionFate, PartitionVerdict};
use crate::recovery::{Change, Fact, Outcome, Step};
use crate::sort::StableSort;
use crate::view_model::browse::partitions;
use crate::view_model::common::steps::{self, StepGroup};

/// The steps of fewer partitions than this are easier to read one by one.
const MIN_PARTITIONS_TO_FOLD: usize = 4;
const MIN_SEGMENTS_TO_FOLD: usize = 4;
/// The strip has room for the labels of this many truncations. Those of the less affected
/// partitions count as part of the verification.
const MAX_TRUNCATION_SECTIONS: usize = 3;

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

/// Returns the runs of steps to fold, because they load unremarkable partitions with the same
/// verdict. The step `deciding` is never folded.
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
            let kind = (partition.verdict, is_internal_topic(&partition.name));
            runs.push(PartitionRun { first, last, kind });
        }
    }
    runs.stable_sort();
    runs.dedup_by(|next, run| {
        let overlaps = next.first <= run.last;
        let continues = next.kind == run.kind && next.first == run.last.saturating_add(1);
        if overlaps || continues {
            run.last = run.last.max(next.last);
        }
        overlaps || continues
    });
    runs.into_iter()
        .filter(|run| run.first < run.last)
        .map(|run| mixed_group(run.first, run.last))
        .collect()
}

/// The steps that load one partition, or several consecutive ones of the same kind.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct PartitionRun {
    first: u32,
    last: u32,
    /// The verdict, and whether the topic is internal.
    kind: (PartitionVerdict, bool),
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
    let is_member = |partition: &&PartitionFate| {
        (partition.steps).is_some_and(|(first, last)| group.first <= first && last <= group.last)
    };
    let members: Vec<&PartitionFate> = outcome.partitions.iter().filter(is_member).collect();
    if let Some(worst) = members.first() {
        let what = match (members.len(), is_internal_topic(&worst.name)) {
            (1, _) => worst.name.clone(),
            (n, true) => language.plain("run.partitions.internal", &facts! { n = n }),
            (n, false) => language.plain("run.partitions.user", &facts! { n = n }),
        };
        let key = format!("run.partitions.{}", worst.verdict.as_str());
        if language.find(&key).is_some() {
            return language.sentence(&key, &facts! { what = Fact::word(what) });
        }
    }
    let own = outcome
        .trace
        .between(group.first.saturating_sub(1), group.last);
    match own.iter().all(is_segment_routine).then(|| count_scans(own)) {
        Some(n @ MIN_SEGMENTS_TO_FOLD..) => language.sentence("run.segments", &facts! { n = n }),
        _ => steps::group_sentence(&outcome.trace, group, language),
    }
}

/// Returns the phases of the startup as a whole. All partitions together are one phase, which only
/// the worst truncations interrupt.
pub fn startup_phases(outcome: &Outcome) -> Vec<PhaseSection> {
    let fates = &outcome.partitions;
    let mut step_ranges: Vec<(u32, u32)> = fates.iter().filter_map(|fate| fate.steps).collect();
    step_ranges.stable_sort();
    let loads_partition = |number: u32| {
        let begun = step_ranges.partition_point(|(first, _)| *first <= number);
        let latest = begun
            .checked_sub(1)
            .and_then(|index| step_ranges.get(index));
        latest.is_some_and(|(_, last)| number <= *last)
    };
    let truncation_steps = |fate: &PartitionFate| {
        let (_, last) = fate.steps?;
        Some(partitions::deciding_step(outcome, fate)?..=last)
    };
    let truncations: Vec<_> = fates
        .iter()
        .filter(|fate| fate.verdict == PartitionVerdict::Cut)
        .take(MAX_TRUNCATION_SECTIONS)
        .filter_map(truncation_steps)
        .collect();
    let is_scanned = fates.iter().any(|fate| fate.walked_bytes > 0);
    let partition_phase = if is_scanned {
        Phase::Check
    } else {
        Phase::Load
    };
    phase_strip::phases_by(&outcome.trace, |step| {
        if truncations.iter().any(|steps| steps.contains(&step.number)) {
            Phase::Truncate
        } else if loads_partition(step.number) {
            partition_phase
        } else {
            step.phase
        }
    })
}
