//! Offsets, totals and sentences that only released programs still show.

use crate::decode::num::long_of;
use crate::facts;
use crate::language::{Language, Sentence, keys};
use crate::model::Outcome;
use crate::model::lab_action::SimulatedWriteOrFault;
use crate::model::replay::map::MapFile;
use crate::model::result::outcome::EndKind;
use crate::model::result::partition::PartitionFate;
use crate::model::result::plan::Plan;
use crate::store::StorePath;
use crate::view_model::results::plans::{best_repair, explain_why_repair_first, instructions};
use crate::view_model::results::reconcile::unrepaired;

/// Returns the sum of the diagram's Lost column, if the broker starts and loses exactly that many
/// messages for good.
pub fn total_of_lost_column(outcome: &Outcome, plans: &[Plan]) -> Option<u64> {
    let (losses, effects) = outcome.losses.zip(unrepaired(plans)?.effects)?;
    let others = [losses.refetched, effects.uncounted_losses];
    let needs_more = plans.first()?.prerequisite.is_some();
    let is_exact = others == [0; 2]
        && outcome.end.kind == EndKind::Started
        && !outcome.is_limited()
        && !needs_more;
    Some(losses.lost_user_messages()).filter(|lost| is_exact && *lost > 0)
}

/// Returns the log offsets at which simulated faults damaged the log, so that the store diagram can
/// mark them.
pub fn damaged_offsets(outcome: &Outcome, actions: &[SimulatedWriteOrFault]) -> Vec<i64> {
    let at = |action: &SimulatedWriteOrFault| match action {
        SimulatedWriteOrFault::Cut { file, at }
        | SimulatedWriteOrFault::Flip { file, at, .. }
        | SimulatedWriteOrFault::Zero { file, at, .. }
        | SimulatedWriteOrFault::Garbage { file, at, .. }
        | SimulatedWriteOrFault::Checksum { file, at }
        | SimulatedWriteOrFault::Set { file, at, .. }
        | SimulatedWriteOrFault::PowerLoss { file, at, .. } => Some((file.clone(), *at)),
        _ => None,
    };
    let on_axis = |(path, at): (StorePath, u64)| {
        let mut files = outcome.map.files.iter();
        let file = files.find(|file| file.lane == 0 && file.path == path)?;
        Some(file.start.saturating_add(long_of(at)))
    };
    actions.iter().filter_map(at).filter_map(on_axis).collect()
}

/// Returns the byte range of a partition's segments in the store diagram, whose axis lays all
/// partitions end to end.
pub fn partition_range_on_byte_axis(
    outcome: &Outcome,
    partition: &PartitionFate,
) -> Option<(i64, i64)> {
    let own = |file: &&MapFile| file.path.parent().as_str() == partition.name;
    let files = outcome.map.files.iter().filter(own);
    files
        .map(|file| (file.start, file.start.saturating_add(long_of(file.size))))
        .reduce(|(from, to), (start, end)| (from.min(start), to.max(end)))
}

/// Returns the complete advice, for output that does not list the plans: first any restore from a
/// backup, then the best repair.
pub fn restore_and_repair_advice(plans: &[Plan], language: Language) -> Option<Sentence> {
    let all = |first: Sentence, plan| {
        instructions(plan, language)
            .into_iter()
            .fold(first, Sentence::then)
    };
    let say = |key| language.sentence(key, &facts! {});
    let better = explain_why_repair_first(plans, language)?.then(say(keys::PLAN_CHANGE));
    let better = all(better, best_repair(plans)?).then(say(keys::PLAN_THEN));
    let elsewhere = plans.iter().find(|plan| plan.needs_a_backup());
    Some(match elsewhere {
        Some(plan) => all(Sentence::default(), plan)
            .then(say(keys::PLAN_ELSE))
            .then(better),
        None => better,
    })
}
