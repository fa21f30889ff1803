//! Chooses what the first line of the advice says.

use super::grounds::{Doubt, Grounds};
use super::{AllClear, Objection};
use storescope_model::effect::{Grade, When};
use storescope_model::finding::FindingRole;
use storescope_model::harm::{Harm, HarmClass};
use storescope_model::ids::node_roles;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::claim::ClaimSubject;
use storescope_model::result::losses::LossEvidence;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::plan::Plan;
use storescope_model::result::problem::{Problem, Remedy};
use storescope_model::{Finding, history, ids};

/// The advised action with its main reason.
pub enum Headline {
    NoResult,
    /// Nothing else matters until this finding is cured, as with a full disk or the wrong version.
    Precondition(Box<Finding>),
    NoAdvice,
    /// An earlier startup truncated this many messages, which can still be exported.
    CopyNow(u64),
    AllClear(AllClear),
    Start(Objection),
    /// This startup loses nothing, but an earlier one did.
    StartAfterTruncation,
    /// This node lacks records that it had confirmed, so the others may have lost power too.
    CheckOtherNodes,
    /// The order in which the nodes start decides what is lost.
    StartInOrder(Box<Finding>),
    /// The first of `findings` that has a headline of its own says it better than `reason`.
    Wait {
        findings: Vec<Finding>,
        reason: WaitReason,
        repair: Option<RepairEffect>,
    },
}

/// Why the store should not be started as it is.
#[derive(Clone, Copy)]
pub enum WaitReason {
    Fails,
    Hangs,
    Harm(Harm, u64),
    /// A finding states this harm, which the simulation does not count.
    Uncounted(Harm),
    NeedsRestore,
    NeedsSetting,
    NeedsReplicaData,
    SideEffects,
}

/// What the advised repair does about the harm that the headline names.
#[derive(Clone, Copy)]
pub enum RepairEffect {
    /// It saves this many of the lost messages.
    Saves(u64),
    Prevents,
    /// It prevents that harm, and also saves this many messages.
    PreventsAndSaves(u64),
    /// That harm remains, but the repair avoids another.
    LimitsHarm,
}

/// The harms that a headline can count, the most serious first.
const COUNTED_HARMS: [Harm; 11] = [
    Harm::LostMessages,
    Harm::Altered,
    Harm::AbortedDelivered,
    Harm::BlockedConsumers,
    Harm::StuckTransactions,
    Harm::LostMetadata,
    Harm::EarlyDelivery,
    Harm::ShiftedOffsets,
    Harm::LostByCrash,
    Harm::LostInternal,
    Harm::Retention,
];

impl Grounds<'_> {
    pub(super) fn headline(&self) -> Headline {
        match (self.most_urgent_remedy(), self.doubt) {
            (Some(Remedy::OtherInput), _) => Headline::NoResult,
            (Some(Remedy::First { finding }), _) => {
                Headline::Precondition(Box::new(finding.clone()))
            }
            (_, Some(Doubt::Limited | Doubt::NotAssessed)) => Headline::NoAdvice,
            _ if let Some(intact) = self
                .exportable_messages()
                .filter(|_| !self.has_older_copy()) =>
            {
                Headline::CopyNow(intact)
            }
            _ if self.action == AdvisedAction::Start => self.start_headline(),
            _ => self.wait_headline(),
        }
    }

    /// Returns how many messages an earlier startup truncated that can still be exported.
    pub(super) fn exportable_messages(&self) -> Option<u64> {
        self.advised_plan()?;
        let problems = self.problems.iter();
        problems
            .filter(|it| it.remedies.contains(&Remedy::Export))
            .filter_map(|it| history::main_earlier_truncation_finding(it.findings.iter()))
            .map(history::intact_truncated_message_count)
            .reduce(u64::saturating_add)
    }

    /// Returns true if the truncated messages are in files that the broker cannot overwrite.
    fn has_older_copy(&self) -> bool {
        let mut findings = self.problems.iter().flat_map(|it| &it.findings);
        findings.any(|it| it.is(FindingRole::InOlderCopy))
    }

    fn start_headline(&self) -> Headline {
        let role = &self.basis.role;
        let mut findings = self.problems.iter().flat_map(|it| &it.findings);
        let is_of_nodes = |it: &&Finding| ids::subject(&it.id) == Some(ClaimSubject::OtherNodes);
        if self.only_earlier_startup_loses() {
            Headline::StartAfterTruncation
        } else if role.is_decisive && role.id == node_roles::BEHIND {
            Headline::CheckOtherNodes
        } else if let Some(finding) = findings.find(is_of_nodes) {
            Headline::StartInOrder(Box::new(finding.clone()))
        } else {
            self.all_clear()
                .map_or_else(Headline::Start, Headline::AllClear)
        }
    }

    fn only_earlier_startup_loses(&self) -> bool {
        let is_earlier = |it: &Problem| {
            it.finding_with_role(FindingRole::EarlierTruncation)
                .is_some()
        };
        let cost = self.cost_as_it_is();
        let loses_nothing = Harm::OF_LOSSES.iter().all(|harm| cost.of(*harm) == 0);
        self.problems.iter().any(is_earlier)
            && !matches!(self.all_clear(), Err(Objection::AbsentFiles))
            && (loses_nothing && !self.remedies().any(Remedy::is_precaution)
                || self.has_only_consumed_losses())
    }

    /// Returns true if the only sign of a loss is that groups have read past the end of a log.
    /// After an earlier truncation, those are the records that it removed.
    fn has_only_consumed_losses(&self) -> bool {
        self.unrepaired.is_some_and(|plan| {
            let losses = plan.expect.losses.unwrap_or_default();
            let mut examples = plan.first_losses.iter();
            losses.lost() > 0
                && losses.lost() == losses.consumed
                && losses.torn_bytes == 0
                && examples.all(|loss| loss.evidence == LossEvidence::Offset)
        })
    }

    /// Returns the worst harm of starting the broker without the steps, if the advice is to start
    /// it and no counted harm is as serious.
    pub(super) fn harm_without_steps(&self) -> Option<Harm> {
        let counted = self.counted_harms().first().map(|(harm, _)| harm.class());
        let stated = self.uncounted_harms().map(|(_, harm)| harm).min()?;
        let is_worst = stated.class() < counted.unwrap_or(HarmClass::Minor);
        (self.action == AdvisedAction::Start && is_worst).then_some(stated)
    }

    fn wait_headline(&self) -> Headline {
        let (findings, reason) = match self.outcome.end.kind {
            EndKind::Refused => (Vec::new(), WaitReason::Fails),
            EndKind::Hangs => (Vec::new(), WaitReason::Hangs),
            EndKind::Started | EndKind::Unreadable => self.worst_harm(),
        };
        Headline::Wait {
            findings: findings.into_iter().cloned().collect(),
            repair: self.repair_effect(reason),
            reason,
        }
    }

    /// Returns the findings and the reason that name a harm of the worst class. A harm that
    /// the advice avoids is preferred.
    fn worst_harm(&self) -> (Vec<&Finding>, WaitReason) {
        // Retention is among the counted harms only if it deletes data that should be kept.
        let class_of = |harm: Harm| match harm {
            Harm::Retention => HarmClass::MessagesLost,
            _ => harm.class(),
        };
        let mut counted = self.counted_harms();
        let mut stated: Vec<_> = self.uncounted_harms().collect();
        let classes = counted.iter().map(|(harm, _)| class_of(*harm));
        let worst = classes
            .chain(stated.iter().map(|(_, harm)| harm.class()))
            .min()
            .unwrap_or(HarmClass::Minor);
        counted.retain(|(harm, _)| class_of(*harm) == worst);
        counted.sort_by_key(|(harm, _)| (*harm == Harm::Retention, !self.is_avoided(*harm)));
        stated.retain(|(_, harm)| harm.class() == worst);
        stated.sort_by_key(|(finding, _)| finding.rank());

        let mut findings = self.urgent_findings();
        findings.retain(|finding| finding.harm().is_none_or(|harm| harm.class() <= worst));
        // The count of the lost messages says more than that of the missing offsets.
        findings.retain(|finding| counted.is_empty() || !finding.is(FindingRole::LacksData));
        let reason = match counted.first() {
            // One setting stops retention, whereas a fault's harm stays.
            Some((Harm::Retention, _))
                if let Some((finding, harm)) =
                    (stated.iter().copied().find(|(it, _)| !it.is_about_expiry()))
                        .or_else(|| self.absent_partitions()) =>
            {
                findings.push(finding);
                WaitReason::Uncounted(harm)
            }
            Some((harm, amount)) => WaitReason::Harm(*harm, *amount),
            None => {
                // The headline also says what the repair does, so it must name that harm.
                let needs_copy =
                    |it: &Finding| AdvisedAction::for_finding(it) == Some(AdvisedAction::Restore);
                let mut named: Vec<_> = stated.iter().map(|(finding, _)| *finding).collect();
                if self.action == AdvisedAction::Repair && worst == HarmClass::Minor {
                    named.retain(|it| !needs_copy(it));
                }
                findings.extend(named);
                self.reason_without_count(stated.first().map(|(_, harm)| *harm))
            }
        };
        (findings, reason)
    }

    /// Returns the finding about partitions that are gone, whose records no count includes.
    fn absent_partitions(&self) -> Option<(&Finding, Harm)> {
        let mut findings = self.remedies().filter_map(Remedy::finding);
        let absent = findings.find(|it| ids::subject(&it.id) == Some(ClaimSubject::Partitions))?;
        Some((
            absent,
            absent.harm().filter(|harm| *harm == Harm::LostMessages)?,
        ))
    }

    /// Returns the harms that the simulation has counted, the most serious first.
    fn counted_harms(&self) -> Vec<(Harm, u64)> {
        let cost = self.cost_as_it_is();
        let amount = |harm| match harm {
            // Retention is a reason to wait only if the advice is to change a setting.
            Harm::Retention if self.action != AdvisedAction::Configure => 0,
            Harm::Retention => self.unrepaired.map_or(0, |plan| plan.amount_of(harm)),
            _ => cost.of(harm),
        };
        let amounts = COUNTED_HARMS.into_iter().map(|harm| (harm, amount(harm)));
        amounts.filter(|(_, amount)| *amount > 0).collect()
    }

    /// Yields the findings that call for a step, with the harm that the simulated startup does not
    /// show: that of a broker that has begun to run.
    fn uncounted_harms(&self) -> impl Iterator<Item = (&Finding, Harm)> {
        let problems = self
            .problems
            .iter()
            .filter(|problem| !problem.remedies.is_empty());
        let findings = problems.flat_map(|problem| &problem.findings);
        findings
            .filter(|finding| finding.is_serious() && !finding.is_after_repair())
            .filter_map(|finding| Some((finding, uncounted_harm(finding)?)))
    }

    fn is_avoided(&self, harm: Harm) -> bool {
        match harm {
            Harm::LostMessages if self.action == AdvisedAction::Restore => true,
            Harm::Retention => true,
            _ => self.avoided(harm) > 0,
        }
    }

    /// Returns the findings that decide the action. Without a loss, those of the advised repair
    /// follow.
    fn urgent_findings(&self) -> Vec<&Finding> {
        let urgent = self.most_urgent_remedy();
        let mut findings: Vec<_> = urgent.and_then(Remedy::finding).into_iter().collect();
        if let Some(urgent) = urgent.filter(|_| self.cost_as_it_is().lost() == 0) {
            let answered = self
                .problems
                .iter()
                .filter(|problem| problem.remedies.contains(urgent));
            findings.extend(answered.flat_map(|problem| &problem.findings));
        }
        findings.retain(|finding| !finding.is_after_repair());
        findings
    }

    fn reason_without_count(&self, stated: Option<Harm>) -> WaitReason {
        let minor = [Harm::Redelivery, Harm::LostIndex]
            .into_iter()
            .find(|harm| self.is_avoided(*harm));
        match (
            stated.filter(|harm| harm.class() < HarmClass::Minor),
            self.action,
            minor,
        ) {
            _ if self.advised_plan().is_some_and(Plan::copies_from_replica) => {
                WaitReason::NeedsReplicaData
            }
            (Some(harm), ..) => WaitReason::Uncounted(harm),
            (_, AdvisedAction::Restore, _) => WaitReason::NeedsRestore,
            (_, AdvisedAction::Configure, _) => WaitReason::NeedsSetting,
            (.., Some(harm)) => WaitReason::Harm(harm, self.cost_as_it_is().of(harm)),
            _ => WaitReason::SideEffects,
        }
    }

    /// Says what the advised repair does about `reason`.
    fn repair_effect(&self, reason: WaitReason) -> Option<RepairEffect> {
        if self.action != AdvisedAction::Repair {
            return None;
        }
        let after = self
            .advised()
            .map(|ledger| ledger.total)
            .unwrap_or_default();
        let saved = self.avoided(Harm::LostMessages);
        let mut by_hand = self
            .remedies()
            .filter_map(Remedy::finding)
            .filter_map(uncounted_harm);
        let remains = match reason {
            WaitReason::Harm(Harm::LostMessages | Harm::Altered, _) => after.lost() > 0,
            WaitReason::Harm(harm, _) => after.of(harm) > 0,
            WaitReason::Uncounted(harm) => by_hand.any(|left| left == harm),
            _ => false,
        };
        match reason {
            // These reasons name the repair themselves.
            WaitReason::NeedsReplicaData | WaitReason::SideEffects => None,
            WaitReason::Harm(Harm::LostMessages, _) | WaitReason::Fails if saved > 0 => {
                Some(RepairEffect::Saves(saved))
            }
            _ if remains => Some(RepairEffect::LimitsHarm),
            WaitReason::Hangs | WaitReason::Uncounted(_) if saved > 0 => {
                Some(RepairEffect::PreventsAndSaves(saved))
            }
            _ => Some(RepairEffect::Prevents),
        }
    }
}

/// Returns the harm of a finding that is certain, and that no simulated startup counts.
fn uncounted_harm(finding: &Finding) -> Option<Harm> {
    let effect = finding
        .effect()
        .filter(|effect| effect.grade == Grade::Measured)?;
    let holds_back =
        AdvisedAction::for_finding(finding).is_some_and(|action| action != AdvisedAction::Start);
    let is_uncounted = match effect.when {
        When::NextStartup => effect.harm == Harm::FailedStartup && holds_back,
        When::Running | When::AsMaster => {
            effect.harm != Harm::FailedStartup && !finding.is(FindingRole::UnreadExpires)
        }
        When::Never | When::Past | When::Joining => false,
    };
    is_uncounted.then_some(effect.harm)
}
