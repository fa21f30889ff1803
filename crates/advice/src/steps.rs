//! Puts the remedies of all problems in the order in which to apply them.

use super::grounds::{Doubt, Grounds};
use super::problems::serves_without_copy;
use super::question::{Assumption, Question};
use crate::concern::is_cause;
use storescope_model::effect::{ClaimSubject, Cure};
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::basis::PremiseState;
use storescope_model::result::damage::DamageKind;
use storescope_model::result::plan::{FROM_BACKUP, Plan};
use storescope_model::result::problem::{Problem, Remedy};
use storescope_model::{Facts, Finding, Scope, Severity, ids};

/// One thing to do.
pub struct AdvisedStep {
    pub kind: StepKind,
    pub problems: Vec<usize>,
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

    /// Returns the findings that the step is for.
    pub fn findings(&self) -> impl Iterator<Item = &Finding> {
        let remedies = match &self.kind {
            StepKind::Apply(remedies) => remedies.as_slice(),
            _ => &[],
        };
        remedies.iter().filter_map(Remedy::finding)
    }

    /// Like [`Self::findings`], for a step that needs a running broker.
    pub fn findings_after_startup(&self) -> impl Iterator<Item = &Finding> {
        let remedies = match &self.kind {
            StepKind::AfterStartup(remedies) => remedies.as_slice(),
            _ => &[],
        };
        remedies.iter().filter_map(Remedy::finding)
    }

    /// Returns true if the step is for a finding that has `role`.
    pub fn is_for(&self, role: FindingRole) -> bool {
        match &self.kind {
            StepKind::Apply(remedies) | StepKind::AfterStartup(remedies) => {
                has_role(remedies, role)
            }
            StepKind::RewriteCompacted => role == FindingRole::UnlistedLoss,
            _ => false,
        }
    }

    pub fn lists_losses(&self) -> bool {
        matches!(&self.kind, StepKind::Apply(remedies) if remedies.contains(&Remedy::ListLosses))
    }

    /// Returns true if the step exports what an earlier startup has truncated.
    pub fn exports_from_copy(&self) -> bool {
        matches!(&self.kind, StepKind::Apply(remedies) if remedies.contains(&Remedy::Export))
    }

    /// Returns true if the step exports every intact message that is lost by then.
    pub fn exports_losses(&self) -> bool {
        self.exports_from_copy()
            || matches!(self.kind, StepKind::ExportIntact(_))
            || self.is_for(FindingRole::ExportsMessages)
    }

    pub fn unblocks_startup(&self) -> bool {
        matches!(&self.kind, StepKind::Apply(remedies) if remedies.contains(&Remedy::Unblock))
    }

    pub fn analyses_again(&self) -> bool {
        matches!(self.kind, StepKind::AnalyseAgain)
    }

    /// Returns true if the step starts the broker.
    pub fn starts_broker(&self) -> bool {
        matches!(self.kind, StepKind::Start)
    }
}

pub enum StepKind {
    /// Remedies of one kind, such as the same step for several groups.
    Apply(Vec<Remedy>),
    /// Work out the plans, which this analysis lacks.
    Assess,
    /// Search the files that the analysis leaves out for damage.
    CheckFiles,
    /// Check by other means what the analysis leaves out.
    CheckLimits,
    /// The earlier steps change the store or the settings, so the analysis must be repeated.
    AnalyseAgain,
    /// The other nodes decide what to do.
    CompareNodes,
    /// A torn write may come from a full disk, and the broker's disk was not seen.
    CheckSpace,
    /// Export this many intact messages that stay lost, before the startup destroys them.
    ExportIntact(u64),
    /// Export the records of these committed transactions, before the broker aborts them.
    ExportUndone(Vec<Remedy>),
    /// Keep groups that have lost their committed offsets from skipping their backlog.
    ChooseFirstOffsets,
    /// Keep everything that would expire because time has passed.
    KeepExpired(Vec<Remedy>),
    /// Keep consumers from connecting before their committed offsets are set.
    StopConsumers,
    Start,
    /// Remedies of one kind that need a running broker.
    AfterStartup(Vec<Remedy>),
    /// Send the exported messages again.
    Resend,
    /// Write the current values of compacted logs again, whose lost records cannot be listed.
    RewriteCompacted,
}

/// What to do, and what that assumes.
#[derive(Default)]
pub(crate) struct Procedure {
    pub steps: Vec<AdvisedStep>,
    /// The most important comes first.
    pub questions: Vec<Question>,
    /// The way to the startup without any other copy. It is empty unless the `steps` rely on one.
    pub steps_without_copy: Vec<AdvisedStep>,
}

/// The parts of the steps, in their order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Phase {
    /// It comes before any plan.
    First,
    Export,
    Restore,
    /// It fills a gap from a copy, although the startup does not depend on that.
    FillGap,
    /// It changes what a repair would find.
    Prepare,
    ListLosses,
    Repair,
    Settings,
    Precaution,
    Downtime,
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
            _ if remedy.is_for_downtime() => Self::Downtime,
            _ if remedy.follows_startup() => Self::AfterStartup,
            _ => match remedy.action() {
                AdvisedAction::Restore => Self::Restore,
                AdvisedAction::Configure => Self::Prepare,
                _ if remedy.finding().is_some_and(is_gap_in_log) => Self::FillGap,
                _ if remedy.finding().is_some_and(is_about_absent_data) => Self::Prepare,
                _ => Self::Precaution,
            },
        }
    }
}

impl Grounds<'_> {
    /// Returns what to do. Unless the analysis is incomplete, the steps lead to the startup, or
    /// repeat the analysis that will say when it is time.
    pub(super) fn procedure(&self) -> Procedure {
        let mut procedure = match (self.doubt, self.advised_plan()) {
            (Some(Doubt::Limited), _) => self.procedure_past_limits(),
            (Some(Doubt::NotAssessed), _) => Procedure {
                steps: vec![self.for_all_causes(StepKind::Assess)],
                ..Procedure::default()
            },
            (None, Some(_)) => self.procedure_of_plan(),
            (None, None) => self.procedure_past_obstacles(),
        };
        self.add_premises(&mut procedure.questions);
        procedure
    }

    /// Searching an incomplete input for damage would only repeat that it is incomplete.
    fn procedure_past_limits(&self) -> Procedure {
        let search = (!self.basis.lacks_input()).then_some(StepKind::CheckFiles);
        let kinds = search.into_iter().chain([StepKind::CheckLimits]);
        Procedure {
            steps: kinds.map(|kind| self.for_all_causes(kind)).collect(),
            ..Procedure::default()
        }
    }

    fn procedure_past_obstacles(&self) -> Procedure {
        let mut steps = self.steps_in(Phase::First);
        if self.action != AdvisedAction::Unknown {
            steps.push(self.for_all_causes(StepKind::AnalyseAgain));
        }
        let mut remedies = self.remedies().filter(|it| Phase::of(it) == Phase::First);
        // Nothing is known about the need for a copy before such an obstacle is removed.
        let needs_copy =
            !self.remedies().any(Remedy::precedes_plans) && remedies.any(Remedy::needs_copy);
        Procedure {
            steps,
            questions: Vec::from_iter(needs_copy.then(|| self.question(Assumption::HasNeededCopy))),
            ..Procedure::default()
        }
    }

    /// Follows the advised plan. The steps do without another copy only if no file shows one, and
    /// if a repair then makes a difference.
    fn procedure_of_plan(&self) -> Procedure {
        let mut procedure = Procedure {
            steps: self.steps_in(Phase::Export),
            ..Procedure::default()
        };
        let mut restores = self.steps_in(Phase::Restore);
        let needs_copy = !restores.is_empty();
        restores.extend(self.steps_in(Phase::FillGap));
        let again = self.for_all_causes(StepKind::AnalyseAgain);
        if self
            .note_of_local_plan(FindingRole::OffersRebuild)
            .is_some()
        {
            (procedure.questions).push(self.question(Assumption::NotOnlyNode));
            // A startup would end the chance of a rebuild, so no step leads to one unless advised.
            if matches!(
                self.action,
                AdvisedAction::Restore | AdvisedAction::Configure
            ) {
                (procedure.questions).push(self.question(Assumption::MetadataSurvives));
                procedure.steps.extend(restores);
                procedure.steps.extend(self.steps_in(Phase::Prepare));
                procedure.steps.push(again);
                return procedure;
            }
        }
        let own = self.steps_to_startup();
        let repairs = own.iter().any(|step| step.repair().is_some());
        if let Some(assumption) = self.copy_to_rely_on(needs_copy, repairs) {
            procedure.questions.push(self.question(assumption));
            procedure.steps.extend(match assumption {
                Assumption::HasReplica => vec![self.for_all_causes(StepKind::CompareNodes)],
                _ => restores.into_iter().chain([again]).collect(),
            });
            if assumption != Assumption::HasNeededCopy {
                procedure.steps_without_copy = own;
            }
            return procedure;
        }
        // A replica that the files show fills the gaps, without a question.
        if self.basis.has_replicas() && !restores.is_empty() {
            restores.extend(own);
            return self.with_own_steps(procedure, restores);
        }
        let may_restore = self.has_restorable_loss() || !restores.is_empty();
        (procedure.questions).extend(may_restore.then(|| self.question_without_copy()));
        self.with_own_steps(procedure, own)
    }

    /// Returns the other copy on which the steps rely, if they do.
    fn copy_to_rely_on(&self, restores: bool, repairs: bool) -> Option<Assumption> {
        if self.presumes_only_copy() {
            Some(Assumption::HasReplica)
        } else if !restores {
            None
        } else if !serves_without_copy(self.plans, &self.problems) {
            Some(Assumption::HasNeededCopy)
        } else {
            (self.basis.has_replicas() || !repairs).then_some(Assumption::HasCopy)
        }
    }

    /// Asks whether there is a copy after all, and knows what it would restore.
    fn question_without_copy(&self) -> Question {
        let kinds = [Phase::Restore, Phase::FillGap].map(|phase| self.remedies_by_kind(phase));
        Question {
            restores: kinds.concat().concat(),
            ..self.question(Assumption::NoCopy)
        }
    }

    /// Completes a procedure that has at most exported something with the store's `own` steps.
    fn with_own_steps(&self, mut procedure: Procedure, own: Vec<AdvisedStep>) -> Procedure {
        let is_exported = !procedure.steps.is_empty();
        let saves =
            own.iter().any(|step| step.repair().is_some()) && self.avoided(Harm::LostMessages) > 0;
        let resends = own.iter().any(|step| matches!(step.kind, StepKind::Resend));
        let is_sent = is_exported && !saves;
        let resend = (is_sent && !resends).then(|| follow_up(&procedure.steps, StepKind::Resend));
        if is_exported && saves {
            (procedure.questions).push(self.question(Assumption::StaysStopped));
        }
        procedure.steps.extend(own.into_iter().chain(resend));
        // An export before the repair lacks what only a startup after it shows to be lost.
        let mut later = procedure.steps.iter().filter(|step| step.exports_losses());
        let is_complete = self.outcome.end.is_loaded()
            && later.all(|step| step.findings().all(|finding| !finding.is_after_repair()));
        if is_sent && is_complete {
            merge_exports(&mut procedure.steps);
        }
        procedure
    }

    /// Returns true if the broker may be started with losses that a copy would avoid.
    fn has_restorable_loss(&self) -> bool {
        let mut repairs = self.plans.iter().flat_map(|plan| &plan.remedies);
        self.action == AdvisedAction::Start
            && self.remedies().any(|it| *it == Remedy::ListLosses)
            && self.plans.iter().any(Plan::needs_a_backup)
            && !repairs.any(|repair| repair.id == FROM_BACKUP)
    }

    /// Returns the steps that need no file from elsewhere.
    fn steps_to_startup(&self) -> Vec<AdvisedStep> {
        let mut steps = Vec::from_iter(self.check_of_space());
        let repairs = self.steps_in(Phase::Repair);
        let check = self.note_of_local_plan(FindingRole::PrecedesRebuild);
        steps.extend(check.map(|remedy| follow_up(&repairs, StepKind::Apply(vec![remedy]))));
        steps.extend(self.steps_in(Phase::Prepare));
        let lists = self.steps_in(Phase::ListLosses);
        let rescued = Plan::best_local(self.plans).map_or(0, |plan| plan.expect.rescued);
        let intact = self
            .intact_messages_that_stay_lost()
            .saturating_add(rescued);
        let export = (intact > 0 && !lists.is_empty() && self.exportable_messages().is_none())
            .then(|| follow_up(&lists, StepKind::ExportIntact(intact)));
        // Producers have nothing to send if the export has every lost message.
        let is_exported = export.is_some() && self.are_all_losses_intact();
        let rewrite = self.rewrite_of_compacted_logs();
        let needs_list = !is_exported && (rewrite.is_none() || self.has_losses_to_list());
        steps.extend(lists.into_iter().filter(|_| needs_list));
        steps.extend(export.into_iter().chain(repairs));
        steps.extend(self.steps_in(Phase::Settings));
        let mut precautions = self.steps_in(Phase::Precaution);
        // The export of the losses comes first, so that the others can leave its messages out.
        steps.extend(precautions.extract_if(.., |step| step.exports_losses()));
        steps.extend(precautions);
        merge_exports(&mut steps);
        let export = steps.iter().find(|step| step.exports_losses());
        let resend = export.map(|step| follow_up([step], StepKind::Resend));
        steps.extend(self.choice_of_first_offsets());
        let expiring = self.remedies_by_kind(Phase::Downtime).concat();
        steps.extend((!expiring.is_empty()).then(|| self.step(expiring, StepKind::KeepExpired)));
        let mut later = self.remedies_by_kind(Phase::AfterStartup);
        let undone = (later.iter()).find(|kind| has_role(kind, FindingRole::UndoneCommit));
        steps.extend(undone.map(|kind| self.step(kind.clone(), StepKind::ExportUndone)));
        // Such a step concerns exported messages, and a repair can leave none to export.
        later.retain(|kind| {
            !has_role(kind, FindingRole::PassedMessages) || intact > 0 && self.still_loses(kind)
        });
        later.extend(self.remedy_after_rebuild().map(|remedy| vec![remedy]));
        let later = (later.into_iter()).map(|kind| self.step(kind, StepKind::AfterStartup));
        steps.extend(self.checks_of_other_nodes());
        around_startup(steps, later.chain(rewrite).collect(), resend)
    }

    fn rewrite_of_compacted_logs(&self) -> Option<AdvisedStep> {
        let note = self.note_of_local_plan(FindingRole::UnlistedLoss)?;
        let logs = &note.finding()?.scopes;
        let problems = self.indexes_where(|problem| {
            let log = problem.log(self.outcome);
            problem.remedies.contains(&Remedy::ListLosses)
                && log.is_some_and(|log| logs.contains(&Scope::Partition { log }))
        });
        (!problems.is_empty()).then_some(AdvisedStep {
            kind: StepKind::RewriteCompacted,
            problems,
        })
    }

    fn has_losses_to_list(&self) -> bool {
        let losses = Plan::best_local(self.plans).and_then(|plan| plan.expect.losses);
        losses.is_some_and(|losses| losses.permanently_lost_user_messages() > 0)
    }

    /// Returns true if a problem with a finding of this `kind` loses messages after the repair.
    fn still_loses(&self, kind: &[Remedy]) -> bool {
        let id = kind.iter().find_map(Remedy::finding).map(|it| &it.id);
        let mut losing = self
            .problems
            .iter()
            .filter(|it| it.lost_as_advised() != Some(0));
        losing.any(|problem| problem.findings.iter().any(|it| Some(&it.id) == id))
    }

    /// Without a copy of the committed offsets, the consumers' own settings decide what they skip.
    fn choice_of_first_offsets(&self) -> Option<AdvisedStep> {
        let problems = self.indexes_where(|problem| {
            let finding = problem.finding_with_role(FindingRole::LacksCommittedOffsets);
            is_cause(problem) && finding.is_some_and(Finding::is_serious)
        });
        (!problems.is_empty()).then_some(AdvisedStep {
            kind: StepKind::ChooseFirstOffsets,
            problems,
        })
    }

    /// On a full disk, Kafka's recovery of a torn segment can lose every topic. Only an option, or
    /// the broker's installation around the files, shows that the usage is that of its own disk.
    fn check_of_space(&self) -> Option<AdvisedStep> {
        let problems = self.indexes_where(|it| it.cause.damage == Some(DamageKind::TornWrite));
        let is_seen =
            self.basis.space.state == PremiseState::Given || self.outcome.installed_jar().is_some();
        (self.outcome.broker.has_partitions() && !is_seen && !problems.is_empty()).then_some(
            AdvisedStep {
                kind: StepKind::CheckSpace,
                problems,
            },
        )
    }

    /// Returns the checks that the nodes are running from which this one fetches what it truncates.
    fn checks_of_other_nodes(&self) -> Vec<AdvisedStep> {
        let has_lost_metadata = |it: &Problem| {
            it.finding_with_role(FindingRole::TruncatedMetadata)
                .is_some()
        };
        let is_refetched = |it: &Problem| it.as_it_is.iter().any(|it| it.of(Harm::Refetch) > 0);
        let checks = [
            (
                FindingRole::NeedsControllers,
                self.indexes_where(has_lost_metadata),
            ),
            (FindingRole::NeedsLeader, self.indexes_where(is_refetched)),
        ];
        let steps = checks.into_iter().filter_map(|(role, problems)| {
            let kind = StepKind::Apply(vec![self.note_of_local_plan(role)?]);
            Some(AdvisedStep { kind, problems })
        });
        steps.collect()
    }

    fn for_all_causes(&self, kind: StepKind) -> AdvisedStep {
        AdvisedStep {
            kind,
            problems: self.indexes_where(is_cause),
        }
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

    /// Leaves out the records of a transaction without a known outcome, which only their producer
    /// can decide to send again.
    fn intact_messages_that_stay_lost(&self) -> u64 {
        let expected = Plan::best_local(self.plans).map(|plan| plan.expect);
        let effects = expected.and_then(|it| it.effects).unwrap_or_default();
        expected.and_then(|it| it.losses).map_or(0, |losses| {
            losses
                .intact_lost_user_messages()
                .saturating_sub(losses.remote)
                .saturating_sub(effects.committed_hidden)
                .min(losses.permanently_lost_user_messages())
        })
    }

    fn are_all_losses_intact(&self) -> bool {
        let losses = Plan::best_local(self.plans).and_then(|plan| plan.expect.losses);
        losses.is_some_and(|losses| {
            losses.torn_bytes == 0
                && losses.permanently_lost_user_messages() == self.intact_messages_that_stay_lost()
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
        // Partitions that the metadata lacks are back once its log is restored.
        let has = |remedy: &Remedy, role| remedy.finding().is_some_and(|it| it.is(role));
        if remedies
            .iter()
            .any(|it| has(it, FindingRole::MissingMetadata))
        {
            remedies.retain(|it| !has(it, FindingRole::UnknownToMetadata));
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
        let kinds = self.remedies_by_kind(phase).into_iter();
        kinds.map(|kind| self.step(kind, StepKind::Apply)).collect()
    }

    /// Returns a step for the problems that have one of `remedies`.
    fn step(&self, remedies: Vec<Remedy>, kind: fn(Vec<Remedy>) -> StepKind) -> AdvisedStep {
        AdvisedStep {
            problems: self.indexes_where(|problem| {
                problem.remedies.iter().any(|remedy| {
                    remedies.contains(remedy)
                        || remedy.keeps_expired_data() && remedies.iter().any(extends_retention)
                })
            }),
            kind: kind(remedies),
        }
    }

    pub(super) fn indexes_where(&self, matches: impl Fn(&Problem) -> bool) -> Vec<usize> {
        let problems = self.problems.iter().enumerate();
        Vec::from_iter(
            problems
                .filter(|(_, it)| matches(it))
                .map(|(index, _)| index),
        )
    }
}

/// Joins the steps `before` the startup with the `later` ones. Consumers stay stopped until their
/// offsets are set, and producers send again only what the export does not have.
fn around_startup(
    mut before: Vec<AdvisedStep>,
    mut later: Vec<AdvisedStep>,
    resend: Option<AdvisedStep>,
) -> Vec<AdvisedStep> {
    let sets_offsets = |step: &&AdvisedStep| step.is_for(FindingRole::SetsOffsets);
    if let Some(step) = later.iter().find(sets_offsets) {
        let stops = before.extract_if(.., |step| step.is_for(FindingRole::StopsConsumers));
        let stops: Vec<_> = stops.collect();
        before.push(follow_up(
            stops.iter().chain([step]),
            StepKind::StopConsumers,
        ));
    }
    before.push(follow_up(&[], StepKind::Start));
    let is_for_producers = |step: &AdvisedStep| {
        let mut findings = step.findings_after_startup();
        findings.any(|finding| finding.has_cure(Cure::Resend))
    };
    let at = later.iter().position(is_for_producers);
    let at = at.unwrap_or(later.len());
    later.splice(at..at, resend);
    before.extend(later);
    before
}

/// Keeps only the first export of the lost messages, because the others would repeat it.
fn merge_exports(steps: &mut Vec<AdvisedStep>) {
    let Some(first) = steps.iter().position(AdvisedStep::exports_losses) else {
        return;
    };
    let later = steps.extract_if(first.saturating_add(1).., |step| step.exports_losses());
    let problems: Vec<_> = later.flat_map(|step| step.problems).collect();
    if let Some(export) = steps.get_mut(first) {
        export.problems.extend(problems);
        export.problems.sort_unstable();
        export.problems.dedup();
    }
}

fn has_role(remedies: &[Remedy], role: FindingRole) -> bool {
    let mut findings = remedies.iter().filter_map(Remedy::finding);
    findings.any(|finding| finding.is(role))
}

/// Returns true if a log lacks a file between two others, which only a copy can bring back.
fn is_gap_in_log(finding: &Finding) -> bool {
    finding.is(FindingRole::LacksData)
        && finding.has_cure(Cure::Nothing)
        && ids::subject(&finding.id) == Some(ClaimSubject::LogFiles)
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
fn follow_up<'s>(
    earlier: impl IntoIterator<Item = &'s AdvisedStep>,
    kind: StepKind,
) -> AdvisedStep {
    let mut problems = Vec::from_iter(earlier.into_iter().flat_map(|step| step.problems.clone()));
    problems.sort_unstable();
    problems.dedup();
    AdvisedStep { kind, problems }
}
