//! Says what some problems lead to as it is, and after the steps. That includes the harms that
//! their findings state, but that no simulation counts.

use super::{
    AdvisedStep, Assumption, Diagnosis, Headline, Ledger, Problem, RepairEffect, WaitReason,
};
use crate::concern::is_cause;
use crate::problems::findings::is_due_to_downtime;
use std::collections::{BTreeMap, BTreeSet};
use storescope_model::effect::{ClaimSubject, Cure, Effect, When};
use storescope_model::finding::FindingRole;
use storescope_model::harm::{Harm, HarmClass};
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::problem::{
    CauseKind, Cost, Origin, Remedy, hidden_losses, total_costs,
};
use storescope_model::{Finding, history, ids};

/// Each harm, with its amount if that is known.
type Harms = BTreeMap<Harm, Option<u64>>;

/// What some problems lead to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Consequence {
    Harms {
        harms: Harms,
        /// True if further messages may be gone without a trace.
        is_lower_bound: bool,
    },
    /// This many bytes without an intact message are truncated.
    TornBytes(u64),
    NoLoss,
    Unknown,
    /// The messages that an earlier startup truncated are overwritten.
    Overwritten,
    Exported,
    /// Of the messages that stay lost, the steps export those that are intact.
    PartlyExported {
        destroyed: u64,
        exported: u64,
        is_lower_bound: bool,
    },
    AlreadyLost,
    DependsOnRestore,
    Avoided,
    /// A step by hand is the known cure. Unlike a repair, it is not simulated.
    AvoidedByHand,
    /// The result of the step by hand is not known.
    DependsOnStep,
}

impl Consequence {
    fn of(harms: Harms, cost: Option<&Cost>) -> Option<Self> {
        let is_lower_bound = cost.is_some_and(|cost| cost.is_lower_bound);
        (!harms.is_empty()).then_some(Self::Harms {
            harms,
            is_lower_bound,
        })
    }

    fn worst_harm(&self) -> Option<Harm> {
        match self {
            Self::Harms { harms, .. } => harms.keys().next().copied(),
            _ => None,
        }
    }

    /// Returns true if messages are lost, altered or not served, or if the broker fails.
    pub fn is_serious(&self) -> bool {
        match self {
            Self::Harms { harms, .. } => harms
                .keys()
                .any(|harm| *harm <= Harm::LostMetadata || *harm == Harm::Skipped),
            Self::Overwritten | Self::AlreadyLost => true,
            _ => false,
        }
    }
}

impl Diagnosis {
    /// Returns what `problems` lead to as it is, and after the steps.
    pub fn consequences(&self, problems: &[&Problem]) -> [Consequence; 2] {
        let [now, after] = total_costs(problems);
        let has_no_copy = (self.questions().iter()).any(|it| it.assumption == Assumption::NoCopy);
        let remedies = || {
            let all = problems.iter().flat_map(|problem| &problem.remedies);
            all.filter(|it| **it != Remedy::DoWithout && !(has_no_copy && it.needs_copy()))
        };
        if remedies().any(|remedy| *remedy == Remedy::Export) {
            return [Consequence::Overwritten, Consequence::Exported];
        }
        if is_past_loss(problems, now.as_ref()) {
            return [Consequence::AlreadyLost, Consequence::AlreadyLost];
        }
        let now = now.or_else(|| {
            let hidden = hidden_losses(problems.iter().copied());
            let mut least = Cost {
                is_lower_bound: true,
                ..Cost::default()
            };
            least.add_harm(Harm::LostMessages, hidden);
            (hidden > 0).then_some(least)
        });
        let harms_now = self.harms_as_it_is(problems, now.as_ref());
        let is_harmless = harms_now.is_empty();
        let is_of_input = problems
            .iter()
            .any(|problem| problem.origin == Origin::Input);
        let as_it_is = Consequence::of(harms_now, now.as_ref()).unwrap_or(match &now {
            Some(cost) if cost.torn_bytes > 0 => Consequence::TornBytes(cost.torn_bytes),
            Some(_) if !is_of_input => Consequence::NoLoss,
            _ => Consequence::Unknown,
        });

        // The simulation leaves out the steps that are done by hand. None brings a record back.
        let by_hand: BTreeSet<Harm> = remedies()
            .filter_map(|remedy| remedy.finding()?.harm())
            .collect();
        let is_final = |harm: &Harm| Harm::OF_LOSSES.contains(harm) || *harm == Harm::Redelivery;
        let mut harms_after = counted(after.as_ref());
        harms_after.retain(|harm, _| is_final(harm) || !by_hand.contains(harm));
        let is_repaired = remedies().any(Remedy::applies_plan);
        let creates_topics = (remedies().filter(|it| it.follows_startup()))
            .filter_map(Remedy::finding)
            .any(|finding| ids::subject(&finding.id) == Some(ClaimSubject::Topics));
        let analyses_again = self.steps().iter().any(AdvisedStep::analyses_again);
        let is_side_effect = !is_harmless && remedies().next().is_none();
        let after_steps = match &after {
            _ if self.action == AdvisedAction::Unknown => Consequence::Unknown,
            _ if analyses_again && self.begins_with_moving_files() => Consequence::DependsOnStep,
            None if self.action == AdvisedAction::Restore => {
                match problems.iter().all(|problem| is_due_to_downtime(problem)) {
                    false => Consequence::DependsOnRestore,
                    true if remedies().next().is_none() => as_it_is.clone(),
                    true => Consequence::DependsOnStep,
                }
            }
            _ if !is_harmless && remedies().any(Remedy::needs_copy) => {
                Consequence::DependsOnRestore
            }
            None => Consequence::Unknown,
            // The cost is that of the store before the steps that change it.
            Some(_) if analyses_again && (!harms_after.is_empty() || is_side_effect) => {
                Consequence::DependsOnStep
            }
            Some(cost) if let Some(export) = self.export_of(cost) => export,
            Some(cost) if let Some(harms) = Consequence::of(harms_after, Some(cost)) => harms,
            _ if is_harmless || remedies().next().is_none() => match now {
                Some(_) => as_it_is.clone(),
                None => Consequence::NoLoss,
            },
            _ if is_repaired
                && !creates_topics
                && !as_it_is
                    .worst_harm()
                    .is_some_and(|it| by_hand.contains(&it)) =>
            {
                Consequence::Avoided
            }
            _ => {
                let findings = problems.iter().flat_map(|problem| &problem.findings);
                let obstacles = findings.filter(|finding| finding.blocks_startup());
                let answered = remedies().filter_map(Remedy::finding).chain(obstacles);
                match answered.min_by_key(|finding| finding.rank()) {
                    Some(worst) => after_step_by_hand(worst, &as_it_is),
                    None => Consequence::DependsOnStep,
                }
            }
        };
        [as_it_is, after_steps]
    }

    /// Returns true if the store must first be rearranged, which no plan has simulated.
    fn begins_with_moving_files(&self) -> bool {
        matches!(self.headline(), Headline::Precondition(finding) if finding.has_cure(Cure::MoveFiles))
    }

    /// Returns true if the steps export every message that stays lost.
    pub fn exports_all_losses(&self) -> bool {
        let exported = self.intact_messages_to_export();
        let is_all = |ledger: &Ledger| ledger.total.lost() == exported && !ledger.is_lower_bound();
        exported > 0 && self.advised().is_some_and(is_all)
    }

    /// Says how much of the `cost` after the repair the steps export. The export is counted only
    /// for the whole store.
    fn export_of(&self, cost: &Cost) -> Option<Consequence> {
        let (lost, exported) = (cost.lost(), self.intact_messages_to_export());
        if lost > 0 && self.exports_all_losses() {
            return Some(Consequence::Exported);
        }
        let has_all_losses = self.advised()?.total.lost() == lost;
        (has_all_losses && (1..lost).contains(&exported)).then(|| Consequence::PartlyExported {
            destroyed: lost.saturating_sub(exported),
            exported,
            is_lower_bound: cost.is_lower_bound,
        })
    }

    /// Like [`Self::consequences`], for the problems that call for no step, such as the
    /// redeliveries of any crash. Returns `None` if they cost nothing.
    pub fn other_consequences(&self) -> Option<[Consequence; 2]> {
        let others: Vec<_> = self
            .problems
            .iter()
            .filter(|problem| !is_cause(problem))
            .collect();
        let [now, after] = total_costs(&others);
        let after = after.filter(|_| self.action != AdvisedAction::Unknown);
        // Beside a problem, the key index is left to the line that describes the recovery.
        let has_causes = others.len() < self.problems.len();
        let consequences = [now, after].map(|total| {
            let mut harms = counted(total.as_ref());
            harms.retain(|harm, _| !has_causes || *harm != Harm::LostIndex);
            let otherwise = total
                .as_ref()
                .map_or(Consequence::Unknown, |_| Consequence::NoLoss);
            Consequence::of(harms, total.as_ref()).unwrap_or(otherwise)
        });
        let has_harms =
            |consequence: &Consequence| matches!(consequence, Consequence::Harms { .. });
        consequences.iter().any(has_harms).then_some(consequences)
    }

    /// Returns the two worst harms of starting the store as it is, and those that are a reason
    /// to wait.
    pub fn worst_harms(&self) -> Harms {
        let mut all = counted(self.as_it_is().map(|ledger| &ledger.total));
        for problem in self.problems.iter().filter(|problem| is_cause(problem)) {
            if let [Consequence::Harms { harms, .. }, _] = self.consequences(&[problem]) {
                for (harm, _) in harms.into_iter().filter(|(_, amount)| amount.is_none()) {
                    all.entry(harm).or_default();
                }
            }
        }
        if self.has_uncounted_redeliveries() {
            all.insert(Harm::Redelivery, None);
        }
        // These are named only if nothing is worse.
        let minor = [
            Harm::LostInternal,
            Harm::RefetchInternal,
            Harm::Redelivery,
            Harm::LostIndex,
        ];
        let of_repair = self.harm_beside_headline().map(|(harm, _)| harm);
        if all.keys().any(|harm| harm.class() < HarmClass::Minor) {
            all.retain(|harm, _| !minor.contains(harm) || Some(*harm) == of_repair);
        }
        // Beside a fault, the key index is left to the warnings.
        if all.len() > 1 && self.has_fault() && of_repair != Some(Harm::LostIndex) {
            all.remove(&Harm::LostIndex);
        }
        // The redeliveries say what the loss of the broker's own records means to its users.
        let loses_internal = all.contains_key(&Harm::LostInternal);
        let named = all.into_iter().enumerate().filter(|(rank, (harm, _))| {
            *rank < 2
                || *harm == Harm::Retention && self.must_extend_retention()
                || *harm == Harm::Redelivery && loses_internal
        });
        let mut worst: Harms = match self.end {
            EndKind::Refused => [(Harm::FailedStartup, None)].into(),
            EndKind::Hangs => [(Harm::Hang, None)].into(),
            EndKind::Unreadable => Harms::new(),
            EndKind::Started => named.map(|(_, harm)| harm).collect(),
        };
        let (harm, amount) = match self.headline() {
            Headline::Wait {
                reason: WaitReason::Harm(harm, amount),
                ..
            } => (Some(*harm), Some(*amount)),
            Headline::Wait {
                reason: WaitReason::Uncounted(harm),
                ..
            } => (Some(*harm), None),
            Headline::Wait { findings, .. } => (findings.first().and_then(Finding::harm), None),
            Headline::Precondition(finding) if worst.is_empty() => (finding.harm(), None),
            _ => (self.harm_without_steps(), None),
        };
        if let Some(harm) = harm {
            worst.entry(harm).or_insert(amount);
        }
        worst
    }

    /// Returns the worst harm that the repair lessens, and by how much, if it leaves the harm that
    /// the headline names.
    pub fn harm_beside_headline(&self) -> Option<(Harm, u64)> {
        let Headline::Wait {
            repair: Some(RepairEffect::LimitsHarm),
            ..
        } = self.headline()
        else {
            return None;
        };
        let harms = self.as_it_is()?.total.harms.keys();
        harms
            .map(|harm| {
                (
                    *harm,
                    Ledger::avoided(self.as_it_is(), self.advised(), *harm),
                )
            })
            .find(|(_, avoided)| *avoided > 0)
    }

    /// Returns true if retention would delete data that must be kept, and not only what has expired
    /// as usual.
    fn must_extend_retention(&self) -> bool {
        let problems = self
            .problems
            .iter()
            .filter(|problem| problem.origin == Origin::Downtime);
        let mut remedies = problems.flat_map(|problem| &problem.remedies);
        remedies.any(|remedy| remedy.action() == AdvisedAction::Configure)
    }

    /// Returns true if a problem makes consumers receive messages again, and the files do not show
    /// how many.
    pub fn has_uncounted_redeliveries(&self) -> bool {
        self.problems.iter().any(repeats_uncounted)
    }

    fn harms_as_it_is(&self, problems: &[&Problem], cost: Option<&Cost>) -> Harms {
        if problems
            .iter()
            .any(|problem| problem.cause.kind == CauseKind::Failure)
        {
            return match self.end {
                EndKind::Hangs => [(Harm::Hang, None)].into(),
                EndKind::Unreadable => Harms::new(),
                _ => [(Harm::FailedStartup, None)].into(),
            };
        }
        let mut harms = counted(cost);
        // The simulation has counted what the startup itself loses, if any of it is left.
        let is_counted = |effect: &Effect| {
            cost.is_some_and(|cost| effect.cure != Cure::Restore || !cost.harms.is_empty())
                && (effect.when, effect.harm) == (When::NextStartup, Harm::LostMessages)
        };
        // The other controllers give a node its truncated metadata again.
        let is_refetched = |finding: &Finding| {
            finding.is(FindingRole::TruncatedMetadata)
                && cost.is_some_and(|cost| {
                    cost.destroyed.is_empty() && cost.of(Harm::LostMetadata) == 0
                })
                && problems.iter().all(|problem| problem.remedies.is_empty())
        };
        let findings = problems.iter().flat_map(|problem| &problem.findings);
        if findings.clone().any(is_refetched) {
            harms.entry(Harm::RefetchInternal).or_insert(None);
        }
        let worst = findings
            .filter(|finding| finding.is_serious() && !finding.is_after_repair())
            .filter(|finding| !is_refetched(finding))
            // The fault only shows that the host went down. It does not make consumers skip.
            .filter(|finding| harms.is_empty() || !finding.is(FindingRole::StopsConsumers))
            .filter_map(Finding::effect)
            .filter(|effect| !is_counted(effect) && effect.harm != Harm::Nothing)
            .map(|effect| effect.harm)
            .min();
        let are_counts_minor = harms.keys().all(|harm| *harm >= Harm::LostInternal);
        if let Some(harm) = worst.filter(|harm| are_counts_minor || *harm <= Harm::Hang) {
            harms.entry(harm).or_insert(None);
        }
        harms
    }
}

/// See [`Diagnosis::has_uncounted_redeliveries`]. The count of a group without committed offsets
/// covers only what the broker itself repeats.
pub fn repeats_uncounted(problem: &Problem) -> bool {
    let counted = (problem.as_it_is.as_ref()).map_or(0, |cost| cost.of(Harm::Redelivery));
    let is_uncounted = |finding: &Finding| {
        finding.is_serious()
            && finding.harm() == Some(Harm::Redelivery)
            && (counted == 0 || finding.is(FindingRole::LacksCommittedOffsets))
    };
    is_cause(problem) && problem.findings.iter().any(is_uncounted)
}

/// Returns what is left of a finding's harm once the operator has done what it says.
fn after_step_by_hand(finding: &Finding, as_it_is: &Consequence) -> Consequence {
    let Some(Effect {
        when, harm, cure, ..
    }) = finding.effect()
    else {
        return Consequence::DependsOnStep;
    };
    let lacks_files = matches!(
        ids::subject(&finding.id),
        Some(ClaimSubject::LogFiles | ClaimSubject::Partitions)
    );
    // The step for an obstacle also removes the failure that it causes.
    let has_worse_harm = matches!(as_it_is, Consequence::Harms { harms, .. }
        if harms.keys().any(|other| (Harm::Unserved..harm).contains(other)));
    let only_repeats = matches!(as_it_is, Consequence::Harms { harms, .. }
        if harms.keys().all(|other| *other == Harm::Redelivery));
    match cure {
        Cure::Restore | Cure::RestoreLog | Cure::RepairOrRestore | Cure::CopyFromMaster => {
            Consequence::DependsOnRestore
        }
        Cure::Nothing if lacks_files => Consequence::DependsOnRestore,
        // The steps for these only prepare the applications.
        _ if only_repeats || matches!(harm, Harm::Redelivery | Harm::LostInternal) => {
            as_it_is.clone()
        }
        _ if when == When::Past || has_worse_harm => Consequence::DependsOnStep,
        Cure::Precaution
        | Cure::AfterStartup
        | Cure::Configure
        | Cure::StopBroker
        | Cure::FreeSpace
        | Cure::OtherVersion
        | Cure::MoveFiles => Consequence::AvoidedByHand,
        Cure::Nothing
        | Cure::Resend
        | Cure::Repair
        | Cure::FinishRepair
        | Cure::ProvideFiles
        | Cure::ProvideMarker
        | Cure::ChoosePlan => Consequence::DependsOnStep,
    }
}

/// Returns true if all of the harm was done by an earlier startup, and no step undoes it.
fn is_past_loss(problems: &[&Problem], cost: Option<&Cost>) -> bool {
    let is_truncation = |problem: &&Problem| {
        let mut remedies = problem.remedies.iter();
        history::main_earlier_truncation_finding(problem.findings.iter()).is_some()
            && !remedies.any(|remedy| matches!(remedy, Remedy::Repair { .. }))
    };
    counted(cost).is_empty() && problems.iter().all(is_truncation)
}

fn counted(cost: Option<&Cost>) -> Harms {
    let harms = cost.iter().flat_map(|cost| &cost.harms);
    let mut harms: Harms = harms.map(|(harm, amount)| (*harm, Some(*amount))).collect();
    if harms.contains_key(&Harm::LostMessages) {
        harms.remove(&Harm::LostIndex);
    }
    // Such a transaction is one of those messages.
    if cost.is_some_and(Cost::loses_messages_of_commit_log) {
        harms.remove(&Harm::ChangedTransactions);
    }
    // The broker's own records are worth a line only if no message of the user is affected.
    if [Harm::LostMessages, Harm::Altered, Harm::Refetch]
        .iter()
        .any(|harm| harms.contains_key(harm))
    {
        harms.retain(|harm, _| !matches!(harm, Harm::LostInternal | Harm::RefetchInternal));
    }
    harms
}
