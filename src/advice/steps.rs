//! Puts the remedies of all problems in the order in which to apply them.

use super::grounds::{Doubt, Grounds};
use super::problems::serves_without_copy;
use crate::model::effect::{ClaimSubject, Cure};
use crate::model::finding::FindingRole;
use crate::model::result::advice::AdvisedAction;
use crate::model::result::claim::ClaimState;
use crate::model::result::plan::Plan;
use crate::model::result::problem::{Problem, Remedy};
use crate::model::{Facts, Finding, Severity, ids};

/// One thing to do.
pub struct AdvisedStep {
    pub(crate) kind: StepKind,
    pub(crate) problems: Vec<usize>,
}

impl AdvisedStep {
    /// Returns the indexes of the problems that the step is for.
    pub fn problems(&self) -> &[usize] {
        &self.problems
    }

    /// Returns the index of the plan whose edits the step applies, if it repairs the store.
    pub fn repair(&self) -> Option<usize> {
        match &self.kind {
            StepKind::Apply(remedies) => remedies.iter().find_map(|remedy| match remedy {
                Remedy::Repair { plan } | Remedy::Offer { plan, .. } => Some(*plan),
                _ => None,
            }),
            _ => None,
        }
    }

    pub(crate) fn exports_lost_messages(&self) -> bool {
        match &self.kind {
            StepKind::Apply(remedies) => remedies.contains(&Remedy::Export),
            kind => matches!(kind, StepKind::ExportIntact(_)),
        }
    }

    /// Returns true if the step starts the broker.
    pub fn starts_broker(&self) -> bool {
        matches!(self.kind, StepKind::Start(_))
    }
}

pub(crate) enum StepKind {
    /// Remedies of one kind, such as the same step for several groups.
    Apply(Vec<Remedy>),
    /// Work out the plans, which this analysis lacks.
    Assess,
    /// Check by other means what the analysis leaves out.
    CheckLimits,
    /// The earlier steps change the store or the settings, so the analysis must be repeated.
    AnalyseAgain,
    /// The node has crashed, and its replicas may have gone down with it.
    CompareNodes,
    /// There is no copy to restore, and the later steps do without one.
    WithoutCopy,
    /// There is no copy to restore, and the broker cannot serve without one.
    Salvage,
    /// The metadata is lost. If the cluster has several brokers, only their records can be saved.
    ExportEachBroker,
    /// The metadata is lost, and can be rebuilt if the user says that this is the only node.
    AnalyseAsOnlyCopy,
    /// Export this many intact messages that stay lost, before the startup destroys them.
    ExportIntact(u64),
    /// Start the broker, and then apply the remedies of each kind.
    Start(Vec<Vec<Remedy>>),
}

/// The parts of the steps, in their order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Phase {
    /// It comes before any plan.
    First,
    Export,
    Restore,
    /// It changes what a repair would find.
    Prepare,
    ListLosses,
    Repair,
    Settings,
    Precaution,
    AfterStartup,
}

impl Phase {
    fn of(remedy: &Remedy) -> Self {
        match remedy {
            Remedy::OtherInput
            | Remedy::First { .. }
            | Remedy::RemoveObstacle
            | Remedy::CompleteInput
            | Remedy::Unblock => Self::First,
            Remedy::ByHand { finding } if finding.blocks_startup() => Self::First,
            Remedy::Export => Self::Export,
            Remedy::ListLosses => Self::ListLosses,
            Remedy::Repair { .. } | Remedy::Offer { .. } => Self::Repair,
            Remedy::Settings { .. } => Self::Settings,
            _ if remedy.follows_startup() => Self::AfterStartup,
            _ => match remedy.action() {
                AdvisedAction::Restore => Self::Restore,
                AdvisedAction::Configure => Self::Prepare,
                _ if remedy.finding().is_some_and(is_about_absent_data) => Self::Prepare,
                _ => Self::Precaution,
            },
        }
    }
}

impl Grounds<'_> {
    /// Returns what to do. Unless the analysis is incomplete, the last step starts the broker, or
    /// repeats the analysis that will say when to.
    pub(super) fn steps(&self) -> Vec<AdvisedStep> {
        let for_all = |kind| AdvisedStep {
            kind,
            problems: self.indexes_where(Problem::is_cause),
        };
        match (self.doubt, self.advised_plan()) {
            (Some(Doubt::Limited), _) => vec![for_all(StepKind::CheckLimits)],
            (Some(Doubt::NotAssessed), _) => vec![for_all(StepKind::Assess)],
            (None, Some(_)) => self.steps_to_startup(),
            (None, None) => {
                let mut steps = self.steps_in(Phase::First);
                let needs_copy = self
                    .remedies()
                    .any(|it| Phase::of(it) == Phase::First && it.needs_copy());
                steps.extend(needs_copy.then(|| follow_up(&steps, StepKind::Salvage)));
                if self.action != AdvisedAction::Unknown {
                    steps.push(for_all(StepKind::AnalyseAgain));
                }
                steps
            }
        }
    }

    fn steps_to_startup(&self) -> Vec<AdvisedStep> {
        let mut steps = self.steps_in(Phase::Export);
        // This precedes the repairs, because a filler would replace what another node still has.
        steps.extend(self.needs_comparison().then(|| AdvisedStep {
            kind: StepKind::CompareNodes,
            problems: self.indexes_where(Problem::is_log_fault),
        }));
        let restores = self.steps_in(Phase::Restore);
        if self
            .note_of_local_plan(FindingRole::OffersRebuild)
            .is_some()
        {
            let for_all = |kind| AdvisedStep {
                kind,
                problems: self.indexes_where(Problem::is_cause),
            };
            // A startup would end the chance of a rebuild, so no step leads to one unless advised.
            if matches!(
                self.action,
                AdvisedAction::Restore | AdvisedAction::Configure
            ) {
                steps.extend(restores.into_iter().chain(self.steps_in(Phase::Prepare)));
                steps
                    .extend([StepKind::ExportEachBroker, StepKind::AnalyseAsOnlyCopy].map(for_all));
                return steps;
            }
            steps.push(for_all(StepKind::AnalyseAsOnlyCopy));
        }
        if let Some(remedy) = self.note_of_local_plan(FindingRole::PrecedesRebuild) {
            steps.insert(
                0,
                follow_up(&self.steps_in(Phase::Repair), StepKind::Apply(vec![remedy])),
            );
        }
        if !restores.is_empty() {
            let again = follow_up(&restores, StepKind::AnalyseAgain);
            if !serves_without_copy(self.plans, &self.problems) {
                let salvage = follow_up(&restores, StepKind::Salvage);
                steps.extend(restores.into_iter().chain([salvage, again]));
                return steps;
            }
            let otherwise = follow_up(&restores, StepKind::WithoutCopy);
            steps.extend(restores.into_iter().chain([again, otherwise]));
        }
        steps.extend(self.steps_in(Phase::Prepare));
        let lists = self.steps_in(Phase::ListLosses);
        let no_rebuild = self.note_of_local_plan(FindingRole::RulesOutRebuild);
        steps.extend(no_rebuild.map(|remedy| follow_up(&lists, StepKind::Apply(vec![remedy]))));
        let intact = self.intact_messages_that_stay_lost();
        let export = (intact > 0 && !lists.is_empty() && self.exportable_messages().is_none())
            .then(|| follow_up(&lists, StepKind::ExportIntact(intact)));
        steps.extend(lists.into_iter().chain(export));
        let phases = [Phase::Repair, Phase::Settings, Phase::Precaution];
        steps.extend(phases.into_iter().flat_map(|phase| self.steps_in(phase)));
        let mut later = self.remedies_by_kind(Phase::AfterStartup);
        later.extend(self.remedy_after_rebuild().map(|remedy| vec![remedy]));
        steps.push(follow_up(
            &self.steps_in(Phase::AfterStartup),
            StepKind::Start(later),
        ));
        steps
    }

    /// Returns what the best plan without other files says to do in its note with `role`.
    fn note_of_local_plan(&self, role: FindingRole) -> Option<Remedy> {
        let mut notes = Plan::best_local(self.plans)?.notes.iter();
        let finding = notes.find(|note| note.is(role))?.clone();
        Some(Remedy::ByHand { finding })
    }

    /// Returns what is left to do if a repair or a script rebuilds topics.
    fn remedy_after_rebuild(&self) -> Option<Remedy> {
        let mut by_hand = self.remedies().filter_map(Remedy::finding);
        if by_hand.any(|finding| finding.is(FindingRole::RebuiltByScript)) {
            let id = ids::with_role(FindingRole::FollowsRebuild).next()?;
            let finding = Finding::new(id, Severity::Warning, None, Facts::new());
            return Some(Remedy::ByHand { finding });
        }
        self.note_of_local_plan(FindingRole::FollowsRebuild)
    }

    /// Returns true if replicas that were not given may have lost another tail than this node. Its
    /// own files need not show that.
    fn needs_comparison(&self) -> bool {
        let mut claims = self.unrepaired.iter().flat_map(|plan| &plan.claims);
        let is_compared = claims.any(|claim| {
            claim.subject == ClaimSubject::OtherNodes && claim.state != ClaimState::Unchecked
        });
        self.outcome.follows_crash() && self.basis.has_replicas() && !is_compared
    }

    fn intact_messages_that_stay_lost(&self) -> u64 {
        let losses = Plan::best_local(self.plans).and_then(|plan| plan.expect.losses);
        losses.map_or(0, |losses| {
            losses
                .intact_lost_user_messages()
                .saturating_sub(losses.remote)
                .min(losses.permanently_lost_user_messages())
        })
    }

    /// Returns the remedies in `phase`, the most urgent kind first.
    fn remedies_by_kind(&self, phase: Phase) -> Vec<Vec<Remedy>> {
        let mut remedies = Vec::from_iter(self.remedies().filter(|it| Phase::of(it) == phase));
        remedies.retain(|remedy| **remedy != Remedy::DoWithout);
        // No plan was simulated without the obstacle that comes first, so one may still exist.
        if remedies.iter().any(|it| it.precedes_plans()) {
            remedies.retain(|it| **it != Remedy::Unblock);
        }
        if self.remedies().any(extends_retention) {
            remedies.retain(|remedy| !remedy.keeps_expired_data());
        }
        // A group that is moved to the end of a log would skip what was sent again before that.
        let resends = |remedy: &Remedy| {
            remedy
                .finding()
                .is_some_and(|finding| finding.has_cure(Cure::Resend))
        };
        remedies.sort_by_cached_key(|remedy| (resends(remedy), remedy.urgency()));
        let mut kinds: Vec<Vec<Remedy>> = Vec::new();
        for remedy in remedies {
            match kinds
                .iter_mut()
                .find(|kind| kind.first().is_some_and(|first| is_alike(first, remedy)))
            {
                Some(kind) if kind.contains(remedy) => {}
                Some(kind) => kind.push(remedy.clone()),
                None => kinds.push(vec![remedy.clone()]),
            }
        }
        kinds
    }

    /// Returns one step for each kind of remedy in `phase`.
    fn steps_in(&self, phase: Phase) -> Vec<AdvisedStep> {
        let step = |kind: Vec<_>| AdvisedStep {
            problems: self.indexes_where(|problem| {
                problem.remedies.iter().any(|remedy| {
                    kind.contains(remedy)
                        || remedy.keeps_expired_data() && kind.iter().any(extends_retention)
                })
            }),
            kind: StepKind::Apply(kind),
        };
        self.remedies_by_kind(phase).into_iter().map(step).collect()
    }

    fn indexes_where(&self, matches: impl Fn(&Problem) -> bool) -> Vec<usize> {
        let problems = self.problems.iter().enumerate();
        Vec::from_iter(
            problems
                .filter(|(_, it)| matches(it))
                .map(|(index, _)| index),
        )
    }
}

fn is_about_absent_data(finding: &Finding) -> bool {
    use ClaimSubject::{LogEnds, LogFiles, MetadataLog, Partitions};
    matches!(
        ids::subject(&finding.id),
        Some(LogEnds | LogFiles | MetadataLog | Partitions)
    )
}

/// Returns true if the remedy keeps the oldest log file for consumers, and with it every later one.
fn extends_retention(remedy: &Remedy) -> bool {
    remedy
        .finding()
        .is_some_and(|finding| finding.is(FindingRole::UnreadExpires))
}

fn is_alike(one: &Remedy, other: &Remedy) -> bool {
    match one.finding().zip(other.finding()) {
        Some((one, other)) => one.id == other.id,
        None => one == other,
    }
}

/// Returns a step for the same problems as the `earlier` ones.
fn follow_up(earlier: &[AdvisedStep], kind: StepKind) -> AdvisedStep {
    let mut problems = Vec::from_iter(earlier.iter().flat_map(|step| step.problems.clone()));
    problems.sort_unstable();
    problems.dedup();
    AdvisedStep { kind, problems }
}
