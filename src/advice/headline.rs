//! Chooses what the first line of the advice says.

use super::{AllClear, Doubt, Objection, Verdict};
use crate::model::finding::FindingRole;
use crate::model::harm::Harm;
use crate::model::ids::node_roles;
use crate::model::result::advice::AdvisedAction;
use crate::model::result::basis::Premise;
use crate::model::result::claim::ClaimSubject;
use crate::model::result::losses::LossEvidence;
use crate::model::result::outcome::EndKind;
use crate::model::result::problem::{Problem, Remedy};
use crate::model::{Finding, history, ids};

/// The advised action with its main reason.
pub(crate) enum Headline<'v> {
    NoResult,
    /// Nothing else matters until this finding is cured, as with a full disk or the wrong version.
    Precondition(&'v Finding),
    NoAdvice,
    /// An earlier startup truncated this many messages, which can still be exported.
    CopyNow(u64),
    AllClear(AllClear),
    Start(Objection<'v>),
    /// This startup loses nothing, but an earlier one did.
    StartAfterTruncation,
    /// This node lacks records that it had confirmed, so the others may have lost power too.
    CheckOtherNodes(&'v Premise),
    /// The order in which the nodes start decides what is lost.
    StartInOrder(&'v Finding),
    /// The first of `findings` that has a headline of its own says it better than `reason`.
    Wait {
        findings: Vec<&'v Finding>,
        reason: WaitReason,
    },
}

/// Why the store should not be started as it is.
#[derive(Clone, Copy)]
pub(crate) enum WaitReason {
    Fails,
    Hangs,
    Harm(Harm, u64),
    NeedsRestore,
    NeedsSetting,
    NeedsReplicaData,
    SideEffects,
}

/// The harms that a headline can count.
const COUNTED_HARMS: [Harm; 10] = [
    Harm::LostMessages,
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

impl Verdict<'_> {
    pub(crate) fn headline(&self) -> Headline<'_> {
        match (self.most_urgent_remedy(), self.doubt) {
            (Some(Remedy::OtherInput), _) => Headline::NoResult,
            (Some(Remedy::First { finding }), _) => Headline::Precondition(finding),
            (_, Some(Doubt::Limited | Doubt::NotAssessed)) => Headline::NoAdvice,
            _ if let Some(intact) = self.exportable_messages() => Headline::CopyNow(intact),
            _ if self.action == AdvisedAction::Start => self.start_headline(),
            _ => self.wait_headline(),
        }
    }

    /// Returns how many messages an earlier startup truncated that can still be exported.
    pub(crate) fn exportable_messages(&self) -> Option<u64> {
        self.advised_plan()?;
        let mut problems = self.problems.iter();
        let problem = problems.find(|it| it.remedies.contains(&Remedy::Export))?;
        let finding = history::main_earlier_truncation_finding(problem.findings.iter())?;
        Some(history::intact_truncated_message_count(finding))
    }

    fn start_headline(&self) -> Headline<'_> {
        let role = &self.basis.role;
        let mut findings = self.problems.iter().flat_map(|it| &it.findings);
        let is_of_nodes = |it: &&Finding| ids::subject(&it.id) == Some(ClaimSubject::OtherNodes);
        if self.only_earlier_startup_loses() {
            Headline::StartAfterTruncation
        } else if role.is_decisive && role.id == node_roles::BEHIND {
            Headline::CheckOtherNodes(role)
        } else if let Some(finding) = findings.find(is_of_nodes) {
            Headline::StartInOrder(finding)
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

    fn wait_headline(&self) -> Headline<'_> {
        let (findings, reason) = match self.outcome.end.kind {
            EndKind::Refused => (Vec::new(), WaitReason::Fails),
            EndKind::Hangs => (Vec::new(), WaitReason::Hangs),
            EndKind::Started | EndKind::Unreadable => (self.urgent_findings(), self.wait_reason()),
        };
        Headline::Wait { findings, reason }
    }

    /// Returns the findings that outrank the lost messages: a part of the broker hangs, or the
    /// finding decides the action. Without a loss, those of the advised repair follow.
    fn urgent_findings(&self) -> Vec<&Finding> {
        let urgent = self.most_urgent_remedy();
        let causes = self.problems.iter().filter(|it| it.is_cause());
        let hangs = causes.clone().flat_map(|it| &it.findings);
        let mut findings = Vec::from_iter(hangs.filter(|it| it.predicts_hang()));
        findings.extend(urgent.and_then(Remedy::finding));
        if self.cost_as_it_is().lost() == 0 {
            let answered = causes.filter(|it| urgent.is_some_and(|own| it.remedies.contains(own)));
            findings.extend(answered.flat_map(|it| &it.findings));
        }
        findings
    }

    /// Names the worst harm that the advice avoids, or else the worst harm of the startup.
    fn wait_reason(&self) -> WaitReason {
        let mut cost = self.cost_as_it_is();
        // Retention is a reason to wait only if the advice is to change a setting.
        let deleted = self
            .unrepaired
            .filter(|_| self.action == AdvisedAction::Configure);
        cost.harms.insert(
            Harm::Retention,
            deleted.map_or(0, |it| it.amount_of(Harm::Retention)),
        );
        let is_avoided = |harm: &Harm| match harm {
            Harm::LostMessages if self.action == AdvisedAction::Restore => true,
            Harm::Retention => true,
            _ => self.avoided(*harm) > 0,
        };
        let harms = COUNTED_HARMS.into_iter().filter(|harm| cost.of(*harm) > 0);
        let worst = harms.clone().filter(is_avoided).chain(harms).next();
        let minor = [Harm::Redelivery, Harm::LostIndex]
            .into_iter()
            .find(is_avoided);
        match (worst, self.action, minor) {
            (Some(harm), ..) => WaitReason::Harm(harm, cost.of(harm)),
            (_, AdvisedAction::Restore, _) => WaitReason::NeedsRestore,
            (_, AdvisedAction::Configure, _) => WaitReason::NeedsSetting,
            _ if self
                .advised_plan()
                .is_some_and(|it| it.copies_from_replica()) =>
            {
                WaitReason::NeedsReplicaData
            }
            (.., Some(harm)) => WaitReason::Harm(harm, cost.of(harm)),
            _ => WaitReason::SideEffects,
        }
    }
}
