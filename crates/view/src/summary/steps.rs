//! Words the steps for one store, each with its commands.

use super::folder_steps::FolderSteps;
use super::invocation::{AFTER_REPAIR, ShellCommand};
use super::names::list_names;
use super::step::{step, steps_for_kind};
use super::{CommandEffect, DescribedStep, StepPurpose, SummaryContext, join_sentences};
use crate::browse::message_export::ExportRequest;
use crate::results::plans;
use crate::results::verdict::order_without_plans;
use std::collections::BTreeSet;
use storescope_advice::{AdvisedStep, Assumption, StepKind};
use storescope_language::{FindingText, Language, Sentence, keys};
use storescope_model::edit::Edit;
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::ids::node_roles;
use storescope_model::result::advice::AdvisedAction;
use storescope_model::result::basis::{InputExtent, Subject};
use storescope_model::result::plan::Plan;
use storescope_model::result::problem::{Origin, Remedy};
use storescope_model::{Fact, Facts, Finding, ids};

pub(super) fn describe_steps(
    context: &SummaryContext<'_>,
    steps: &[AdvisedStep],
) -> Vec<DescribedStep> {
    let mut words = StepWords {
        context,
        steps,
        sent_exports: context.invocation.earlier_exports.clone(),
    };
    let folder = FolderSteps::new(context, steps, words.has_reserve());
    let mut described = Vec::new();
    for step in steps {
        let mut parts = words.describe(step);
        if let Some(folder) = &folder {
            parts = folder.reword(step, parts, || words.why_no_repair_saves());
            words.sent_exports.extend(folder.export_of(step));
        }
        parts.retain(|part| !part.sentence.is_empty());
        let caveat = words.limit_of_retention_value(step);
        let last = parts.pop().map(|last| last.with_reason(caveat));
        parts.extend(last);
        for command in parts.iter_mut().flat_map(|part| &mut part.commands) {
            words.separate_from_sent_exports(step, command);
        }
        described.extend(parts.into_iter().map(|part| DescribedStep {
            problems:
                (folder.as_ref()).map_or_else(|| step.problems.clone(), |it| it.problems_of(step)),
            starts_broker: step.starts_broker(),
            purpose: purpose_of(step),
            ..part
        }));
    }
    described
}

fn purpose_of(step: &AdvisedStep) -> StepPurpose {
    match step.kind {
        StepKind::Resend => StepPurpose::Resend,
        _ if step.repair().is_some() => StepPurpose::Repair,
        _ if step.lists_losses() || step.exports_losses() => StepPurpose::SaveLosses,
        _ => StepPurpose::Other,
    }
}

/// Returns the text `key` above its `command`. Its prose names the command instead.
pub(super) fn worded_with_command(
    context: &SummaryContext<'_>,
    key: &str,
    mut facts: Facts,
    command: Option<ShellCommand>,
) -> DescribedStep {
    let sentence = context.sentence(key, &facts);
    let name = command.as_ref().and_then(|command| command.subcommand);
    facts.extend(name.map_or_else(
        Facts::new,
        |name| facts! { command = format!("storescope {name}") },
    ));
    DescribedStep {
        in_prose: context.sentence(key, &facts),
        ..step(sentence, Vec::new(), command)
    }
}

/// Returns true if every group has consumed each message that stays lost, so that producers would
/// only repeat them, and no step sends an export.
pub(super) fn leaves_only_consumed_losses(context: &SummaryContext<'_>) -> bool {
    let is_complete = (context.diagnosis.advised()).is_some_and(|it| !it.is_lower_bound());
    is_complete && unconsumed_losses(context) == Some(0)
}

/// Counts the listed messages that stay lost and that some group still needs. Returns `None` unless
/// the steps cover every loss, others are known to be consumed, and no step sends an export.
fn unconsumed_losses(context: &SummaryContext<'_>) -> Option<u64> {
    let losses = Plan::best_local(context.plans).and_then(|plan| plan.expect.losses);
    let steps = context.diagnosis.steps();
    let rewrite = steps.iter().find(|it| it.is_for(FindingRole::UnlistedLoss));
    let rewritten = rewrite.map_or(&[][..], AdvisedStep::problems);
    let mut problems = context.diagnosis.problems().iter().enumerate();
    let is_covered = context.diagnosis.advised().is_some()
        && problems.all(|(index, problem)| {
            rewritten.contains(&index) || problem.advised.iter().all(|it| !it.is_lower_bound)
        });
    let resends = steps.iter().any(|it| matches!(it.kind, StepKind::Resend));
    let losses = losses.filter(|_| is_covered && !resends)?;
    // The count would include the messages that a replica sends again.
    (losses.unconsumed()).filter(|n| *n == 0 || losses.refetched_user_messages() == 0)
}

/// Returns true if the step for `finding` has an `export` command.
pub(super) fn has_own_export(finding: &Finding) -> bool {
    let line = Language::English.find(&FindingText::OwnCommand.key(&finding.id));
    line.is_some_and(|line| line.starts_with("export"))
}

fn plain(sentence: Sentence) -> DescribedStep {
    step(sentence, Vec::new(), [])
}

fn filter_of(finding: &Finding) -> Option<String> {
    Some(
        finding
            .facts
            .get("filter")
            .and_then(Fact::as_text)?
            .to_owned(),
    )
}

/// One advised step while it is being worded.
struct StepWords<'a> {
    context: &'a SummaryContext<'a>,
    /// All steps for the same answer.
    steps: &'a [AdvisedStep],
    /// The files of the earlier steps that will be sent in full.
    sent_exports: Vec<String>,
}

impl StepWords<'_> {
    /// Keeps the messages that are already exported out of `command`, because they would be sent
    /// twice.
    fn separate_from_sent_exports(&mut self, step: &AdvisedStep, command: &mut ShellCommand) {
        let Some(file) = command.exported_file().map(str::to_owned) else {
            return;
        };
        if step.exports_from_copy() && self.has_reserve() {
            return;
        }
        command.leave_out(&self.sent_exports);
        if step.exports_losses() {
            self.sent_exports.push(file);
        }
    }

    /// Says that a retention time was computed from the newest files alone, if it was.
    fn limit_of_retention_value(&self, step: &AdvisedStep) -> Sentence {
        let (StepKind::Apply(remedies) | StepKind::KeepExpired(remedies)) = &step.kind else {
            return Sentence::default();
        };
        let diagnosis = self.context.diagnosis;
        let problems = step
            .problems
            .iter()
            .filter_map(|index| diagnosis.problems().get(*index));
        let is_for_downtime = problems.into_iter().any(|it| it.origin == Origin::Downtime);
        let has_value = |remedy: &Remedy| match remedy {
            Remedy::Settings { .. } => is_for_downtime,
            other => other
                .finding()
                .is_some_and(|it| it.facts.contains_key("enough")),
        };
        let is_limited =
            diagnosis.basis().extent == InputExtent::NewestFiles && remedies.iter().any(has_value);
        let caveat = is_limited.then(|| self.context.text(keys::FIX_RETENTION_OF_PART));
        caveat.unwrap_or_default()
    }

    fn describe(&self, step: &AdvisedStep) -> Vec<DescribedStep> {
        let context = self.context;
        let one = match &step.kind {
            StepKind::Apply(remedies) | StepKind::AfterStartup(remedies) => {
                return self.describe_remedies(remedies);
            }
            StepKind::CheckFiles => self.run(keys::FIX_CHECK_FILES, facts! {}, "check", &[]),
            StepKind::CheckLimits => return self.limits(),
            StepKind::Assess if context.outcome.end.gets_ready() => self.text(keys::FIX_ASSESS),
            StepKind::Assess => self.without_plans(),
            StepKind::AnalyseAgain => self.run(keys::FIX_AGAIN, facts! {}, "recover", &[]),
            StepKind::CompareNodes => {
                let command = Some(context.invocation.comparison_command());
                worded_with_command(context, keys::FIX_COMPARE_NODES, facts! {}, command)
            }
            StepKind::CheckSpace => self.text(keys::FIX_CHECK_SPACE),
            StepKind::ExportIntact(n) => self.export_intact(*n),
            StepKind::ExportUndone(remedies) => self.export_undone(remedies),
            StepKind::KeepExpired(remedies) => self.keep_expired(remedies),
            StepKind::StopConsumers => self.text(keys::FIX_STOP_CONSUMERS),
            StepKind::Start if self.steps.len() == 1 => DescribedStep {
                in_prose: Sentence::default(),
                ..self.text(keys::FIX_START)
            },
            StepKind::Start => self.text(keys::FIX_START),
            StepKind::ChooseFirstOffsets => self.text(keys::FIX_FIRST_OFFSETS),
            StepKind::Resend => {
                return [self.resend()]
                    .into_iter()
                    .chain(self.resend_overwritten())
                    .collect();
            }
            StepKind::RewriteCompacted => self.rewrite_compacted(step),
        };
        vec![one]
    }

    fn text(&self, key: &str) -> DescribedStep {
        plain(self.context.text(key))
    }

    /// Returns the text `key` with one of storescope's commands.
    fn run(&self, key: &str, facts: Facts, name: &'static str, options: &[&str]) -> DescribedStep {
        let command = self.context.invocation.command(name, options);
        worded_with_command(self.context, key, facts, Some(command))
    }

    /// Returns the text `key` with the command of an export.
    fn export(&self, key: &str, facts: Facts, request: ExportRequest, file: &str) -> DescribedStep {
        let command = self.context.invocation.export_command(request, file);
        worded_with_command(self.context, key, facts, Some(command))
    }

    fn describe_remedies(&self, remedies: &[Remedy]) -> Vec<DescribedStep> {
        let context = self.context;
        let one = match remedies {
            [] | [Remedy::DoWithout, ..] => return Vec::new(),
            [Remedy::First { .. } | Remedy::ByHand { .. }, ..] => return self.by_hand(remedies),
            [Remedy::CompleteInput, ..] => return self.limits(),
            [Remedy::Settings { plan }, ..] => return self.settings(*plan),
            [Remedy::Restore, ..] => {
                return context
                    .plans
                    .first()
                    .map_or_else(Vec::new, |it| self.restore(it));
            }
            [
                Remedy::OtherInput | Remedy::RemoveObstacle | Remedy::Unblock,
                ..,
            ] => self.without_plans(),
            [Remedy::Repair { plan }, ..] => self.repair(*plan),
            [Remedy::Offer { plan, .. }, ..] => self.offer(*plan),
            [Remedy::Export, ..] => {
                let output = if self.has_reserve() {
                    "reserve.jsonl"
                } else {
                    "lost.jsonl"
                };
                let purpose = self
                    .has_reserve()
                    .then(|| context.text(keys::FIX_EXPORT_RESERVE));
                self.export(keys::FIX_EXPORT, facts! {}, ExportRequest::lost(), output)
                    .with_reason(purpose.unwrap_or_default())
            }
            [Remedy::ListLosses, ..] => self.list_of_losses(),
        };
        vec![one]
    }

    /// Returns the orders of a plan that restores files, with its warnings about that copy.
    fn restore(&self, plan: &Plan) -> Vec<DescribedStep> {
        let language = self.context.language;
        let warnings = plan.notes.iter().map(|note| language.finding(note));
        let mut warnings = join_sentences(warnings);
        let orders = plans::instructions(plan, language).into_iter();
        let steps = orders.map(|order| plain(order.then(warnings.take().unwrap_or_default())));
        steps.collect()
    }

    fn without_plans(&self) -> DescribedStep {
        let context = self.context;
        if context
            .outcome
            .findings
            .iter()
            .any(|it| it.id == ids::ONLY_A_LOG)
        {
            let command = Some(context.invocation.explanation_command());
            return worded_with_command(context, keys::FIX_EXPLAIN, facts! {}, command);
        }
        let (order, otherwise) = order_without_plans(context.outcome, context.language);
        DescribedStep {
            otherwise,
            ..plain(order)
        }
    }

    fn by_hand(&self, remedies: &[Remedy]) -> Vec<DescribedStep> {
        let context = self.context;
        let findings: Vec<_> = remedies.iter().filter_map(Remedy::finding).collect();
        let mut steps = steps_for_kind(&findings, context.language);
        if let Some((last, finding)) = steps.last_mut().zip(findings.first()) {
            let own = self.own_command(finding);
            if let Some(path) = own.as_ref().and_then(ShellCommand::output_file) {
                (last.commands.iter_mut()).for_each(|command| command.take_input_from(path));
            }
            last.commands.splice(..0, own);
            if finding.is(FindingRole::FullDisk) {
                last.otherwise = self.space_release();
            }
        }
        steps
    }

    fn own_command(&self, finding: &Finding) -> Option<ShellCommand> {
        let invocation = self.context.invocation;
        if finding.has_cure(Cure::CopyFromMaster) {
            return Some(invocation.comparison_command());
        }
        let line = Language::English.find(&FindingText::OwnCommand.key(&finding.id))?;
        let export = |only_lost, file| {
            // An archive stays as it was, so its export would have the messages that the repair
            // saves.
            let follows_plan = invocation.is_archived && finding.is(FindingRole::ExportsMessages);
            let request = ExportRequest {
                filters: Vec::from_iter(filter_of(finding)),
                only_lost,
                is_after_repair: follows_plan && self.has_local_repair(),
            };
            invocation.export_command(request, file)
        };
        Some(match *Vec::from_iter(line.split(' ')) {
            ["export", "-o", file] => export(false, file),
            ["export", "--lost", "-o", file] => export(true, file),
            ["export", "--znodes", "-o", file] => invocation.znodes_command(file),
            [name, ref options @ ..] => {
                debug_assert_ne!(name, "export", "the page would have no button for {line}");
                invocation.command(name, options)
            }
            [] => return None,
        })
    }

    /// Names the plan that deletes consumed messages. It gets no command, which would be pasted.
    fn space_release(&self) -> Sentence {
        let plans = (1usize..).zip(self.context.plans);
        let offers = plans.filter_map(|(number, plan)| {
            let mut facts = plan.space_release()?.facts.clone();
            facts.extend(facts! { plan = number });
            Some(self.context.sentence(keys::FIX_RELEASE_SPACE, &facts))
        });
        join_sentences(offers).unwrap_or_default()
    }

    /// Returns one step for everything that would expire.
    fn keep_expired(&self, remedies: &[Remedy]) -> DescribedStep {
        let findings: Vec<_> = remedies.iter().filter_map(Remedy::finding).collect();
        let kinds = findings.chunk_by(|one, other| one.id == other.id);
        let firsts = kinds.filter_map(|kind| {
            let step = steps_for_kind(kind, self.context.language)
                .into_iter()
                .next()?;
            Some(step.sentence)
        });
        let step = plain(join_sentences(firsts).unwrap_or_default());
        // No cause mentions what expires only in the repaired store.
        match findings.iter().all(|finding| finding.is_after_repair()) {
            true => step.with_reason(self.context.text(keys::FIX_EXPIRES_AFTER_REPAIR)),
            false => step,
        }
    }

    /// Returns the list for producers. It omits what a later step saves, which would arrive twice.
    fn list_of_losses(&self) -> DescribedStep {
        let context = self.context;
        let options = self.after_applied_plan(&["--user-messages", "--csv", "-o lost.csv"]);
        let unconsumed = unconsumed_losses(context);
        let key = match (options.contains(&AFTER_REPAIR), unconsumed == Some(0)) {
            (true, true) => keys::FIX_LIST_CONSUMED_REMAINING,
            (true, false) => keys::FIX_LIST_REMAINING,
            (false, true) => keys::FIX_LIST_CONSUMED,
            (false, false) => keys::FIX_LIST_LOSSES,
        };
        let facts = unconsumed.map(|n| facts! { n = n }).unwrap_or_default();
        let list = self.run(key, facts, "losses", &options);
        if key == keys::FIX_LIST_LOSSES {
            return list.with_reason(self.why_no_repair_saves());
        }
        list
    }

    /// Says that no repair prevents the losses, if none was found.
    fn why_no_repair_saves(&self) -> Sentence {
        let context = self.context;
        // Beside a step that repairs something else, "no repair" would read as a contradiction.
        let has_repair = context.diagnosis.action() != AdvisedAction::Start
            || context.saved_by_unverified_repair() > 0
            || context.applied_plan().is_some();
        match context.losses.readable {
            _ if has_repair => Sentence::default(),
            0 => context.text(keys::FIX_BEYOND_REPAIR),
            _ => context.text(keys::FIX_NO_KNOWN_REPAIR),
        }
    }

    fn export_intact(&self, n: u64) -> DescribedStep {
        let request = ExportRequest {
            is_after_repair: self.has_local_repair(),
            ..ExportRequest::lost()
        };
        self.export(
            keys::FIX_EXPORT_INTACT,
            facts! { n = n },
            request,
            "lost.jsonl",
        )
    }

    fn export_undone(&self, remedies: &[Remedy]) -> DescribedStep {
        let findings = remedies.iter().filter_map(Remedy::finding);
        let request = ExportRequest::matching(findings.filter_map(filter_of));
        let has_filters = !request.filters.is_empty();
        let command = (self.context.invocation).export_command(request, "aborted.jsonl");
        DescribedStep {
            commands: Vec::from_iter(has_filters.then_some(command)),
            ..self.text(keys::FIX_EXPORT_UNDONE)
        }
    }

    fn resend(&self) -> DescribedStep {
        let is_listed = self.steps.iter().any(AdvisedStep::lists_losses);
        let reasons = [
            self.has_reserve().then_some(keys::FIX_RESEND_NOT_RESERVE),
            is_listed.then_some(keys::FIX_SEND_ONCE),
        ];
        let earlier = &self.context.invocation.earlier_exports;
        let with_earlier = (!earlier.is_empty()).then(|| {
            let facts = facts! { files = earlier.join(", ") };
            self.context.sentence(keys::FIX_RESEND_EARLIER, &facts)
        });
        let reasons = reasons.into_iter().flatten();
        let reasons = reasons.map(|key| self.context.text(key));
        let reasons = join_sentences(with_earlier.into_iter().chain(reasons));
        self.text(keys::FIX_RESEND)
            .with_reason(reasons.unwrap_or_default())
    }

    /// Returns the period of the messages that an earlier truncation has lost for good. No list
    /// has them.
    fn resend_overwritten(&self) -> Option<DescribedStep> {
        let mut findings = (self.context.diagnosis.problems().iter()).flat_map(|it| &it.findings);
        let truncation = findings
            .find(|it| it.is(FindingRole::EarlierTruncation) && it.facts.contains_key("until"))?;
        Some(plain(
            self.context
                .sentence(keys::FIX_RESEND_OVERWRITTEN, &truncation.facts),
        ))
    }

    fn rewrite_compacted(&self, step: &AdvisedStep) -> DescribedStep {
        let context = self.context;
        let problems = step.problems.iter();
        let problems = problems.filter_map(|index| context.diagnosis.problems().get(*index));
        let logs = BTreeSet::from_iter(problems.filter_map(|it| it.log(context.outcome)));
        let topics = logs.iter().filter_map(|log| log.as_str().rsplit_once('-'));
        let topics = BTreeSet::from_iter(topics.map(|(topic, _)| topic));
        let names = list_names(topics.into_iter(), context.language);
        plain(context.sentence(keys::FIX_REWRITE_COMPACTED, &facts! { names = names }))
    }

    /// Returns true if the first export has messages that the repair then puts back.
    fn has_reserve(&self) -> bool {
        let mut questions = self.context.diagnosis.questions().iter();
        questions.any(|it| it.assumption == Assumption::StaysStopped)
    }

    fn has_local_repair(&self) -> bool {
        Plan::best_local(self.context.plans).is_some_and(|plan| !plan.is_unrepaired())
    }

    /// Returns the `options` of a command that selects what stays lost after the steps.
    fn after_applied_plan<'o>(&self, options: &[&'o str]) -> Vec<&'o str> {
        let option = self.has_local_repair().then_some(AFTER_REPAIR);
        option.into_iter().chain(options.iter().copied()).collect()
    }

    /// Says how to obtain a complete result when parts of the store were not simulated.
    fn limits(&self) -> Vec<DescribedStep> {
        let context = self.context;
        let steps = context.diagnosis.limits().filter_map(|limit| {
            let text = |kinds: &[FindingText]| context.language.finding_text(kinds, limit);
            Some(DescribedStep {
                otherwise: text(&[FindingText::Otherwise]).unwrap_or_default(),
                commands: Vec::from_iter(self.own_command(limit)),
                ..plain(text(&[FindingText::Fix, FindingText::Restore])?)
            })
        });
        let steps: Vec<_> = steps.collect();
        match steps.is_empty() {
            true if context.lacks_files() => vec![self.text(keys::FIX_ADD_FILES)],
            true => {
                let can_repair = context.plans.first().is_some_and(|it| !it.is_unrepaired());
                let plans = can_repair.then(|| context.text(keys::FIX_LIMITED_PLANS));
                vec![DescribedStep {
                    otherwise: plans.unwrap_or_default(),
                    ..self.text(keys::FIX_LIMITED)
                }]
            }
            false => steps,
        }
    }

    fn repair(&self, plan: usize) -> DescribedStep {
        let (context, diagnosis) = (self.context, self.context.diagnosis);
        let mut step = self.repair_order(plan);
        let lost = |plan: Option<&Plan>| plan?.expect.user_lost();
        let losses = lost(context.unrepaired).zip(lost(context.plans.get(plan)));
        match (diagnosis.advised(), losses) {
            // A list of steps is below the causes, which have these figures.
            (Some(ledger), _) => {
                // The plans of an edited store do not count what the edit has destroyed.
                let unsaved =
                    (context.lost_user_message_count()).saturating_sub(diagnosis.saved_messages());
                let lost = ledger.total.lost().max(unsaved);
                let mut questions = diagnosis.questions().iter();
                let lacks_files = questions.any(|it| it.assumption == Assumption::Files);
                if lost == 0 && (lacks_files || Plan::unread_bytes(context.plans) > 0) {
                    // No count includes the messages in absent or unread files.
                    return step;
                }
                let key = if lost == 0 {
                    keys::FIX_LOSES_NONE
                } else {
                    keys::FIX_LOSES
                };
                let mut facts = context.amount(lost, ledger.total.is_lower_bound);
                facts.extend(facts! { lost = lost });
                step.in_prose = step.in_prose.then(context.sentence(key, &facts));
                step
            }
            // The causes count the losses after a restore, and not those after this repair.
            (None, Some((before, after))) if after < before => {
                let saved = before.saturating_sub(after);
                step.with_reason(context.count_sentence(keys::FIX_REPAIR_SAVES, saved))
            }
            (None, _) => step,
        }
    }

    /// Returns a plan that only corrects offsets, with its changes as the reason.
    fn offer(&self, plan: usize) -> DescribedStep {
        let mut step = self.repair_order(plan);
        step.in_prose = step.in_prose.then(step.detail.clone());
        step
    }

    fn repair_order(&self, plan: usize) -> DescribedStep {
        let context = self.context;
        let command = ShellCommand {
            effect: Some(CommandEffect::Repair { plan }),
            ..self.repair_command(plan)
        };
        let broker = &context.outcome.broker;
        let facts = facts! { example = broker.release_option(&broker.release) };
        let placeholder =
            (command.lacks_version()).then(|| context.sentence(keys::FIX_VERSION, &facts));
        let mut step = worded_with_command(context, keys::FIX_REPAIR, facts! {}, Some(command));
        step.detail = self.changes_of(plan).then(placeholder.unwrap_or_default());
        step.sentence = step.sentence.then(step.detail.clone());
        step
    }

    fn repair_command(&self, plan: usize) -> ShellCommand {
        let (diagnosis, invocation) = (self.context.diagnosis, self.context.invocation);
        if plan == 0 && diagnosis.action() == AdvisedAction::Repair {
            let mut unsettled = diagnosis.basis().depends_on();
            // `--replicas 1` would contradict steps that assume other nodes, so the plan is named.
            let assumes_replicas = matches!(
                diagnosis.basis().role.id.as_str(),
                node_roles::DLEDGER | node_roles::REPLICATED
            );
            let names_plan = assumes_replicas && unsettled.contains(&Subject::Role);
            unsettled.retain(|subject| !names_plan || *subject != Subject::Role);
            invocation.repair_command(names_plan.then_some(1), &unsettled)
        } else {
            invocation.repair_command(Some(plan.saturating_add(1)), &[])
        }
    }

    fn changes_of(&self, plan: usize) -> Sentence {
        let context = self.context;
        let plan = context.plans.get(plan).into_iter();
        let directory = plan
            .clone()
            .find_map(|it| self.directory_of_rejected_file(it));
        let changes: Vec<_> = plan
            .flat_map(|it| plans::changes_to_files(it, context.language))
            .collect();
        if changes.is_empty() {
            return Sentence::default();
        }
        let facts = facts! { changes = context.join_clauses(changes) };
        (context.sentence(keys::FIX_CHANGES, &facts)).then(directory.unwrap_or_default())
    }

    /// Says which of several log directories has the file that ends the startup, if `plan` changes
    /// it. Each has a file of that name.
    fn directory_of_rejected_file(&self, plan: &Plan) -> Option<Sentence> {
        let failure = self.context.diagnosis.problems().first()?;
        let (file, facts) = (&failure.places.first()?.file, &failure.cause.facts);
        let is_changed = plan.steps().any(|edit| edit.path() == Some(file));
        (is_changed && facts.contains_key("folder"))
            .then(|| self.context.sentence(keys::FIX_IN_DIRECTORY, facts))
    }

    /// Names the settings that a plan needs. The settings file may seem to have one already, but
    /// with a space after its value.
    fn settings(&self, plan: usize) -> Vec<DescribedStep> {
        let context = self.context;
        let edits = context.plans.get(plan).into_iter().flat_map(Plan::steps);
        let steps = edits.filter_map(|edit| {
            let Edit::Set { setting, value } = edit else {
                return None;
            };
            let facts = facts! { setting = setting, key = setting, value = value };
            let findings = context.outcome.findings.iter();
            let mut spaced = findings.filter_map(Finding::spaced_setting);
            let how = (spaced.any(|key| key == setting))
                .then(|| context.sentence(keys::FIX_REMOVE_SPACE, &facts));
            let order = context.sentence(keys::FIX_SETTING, &facts);
            Some(plain(order.then(how.unwrap_or_default())))
        });
        steps.collect()
    }
}
