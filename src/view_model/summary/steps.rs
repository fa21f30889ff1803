//! Words the steps of the advice, each with its commands.

use super::cause::subject_of;
use super::commands::{broker_commands, has_command};
use super::invocation::{AFTER_REPAIR, ShellCommand};
use super::problems::ListedCause;
use super::{SummaryContext, join_sentences};
use crate::advice::{AdvisedStep, StepKind};
use crate::facts;
use crate::language::{FindingText, Language, Sentence, keys};
use crate::model::edit::Edit;
use crate::model::finding::FindingRole;
use crate::model::result::advice::AdvisedAction;
use crate::model::result::plan::{FROM_BACKUP, Plan};
use crate::model::result::problem::Remedy;
use crate::model::{Facts, Finding};
use crate::view_model::results::plans;
use crate::view_model::results::verdict::advice_without_plans;
use std::mem::{replace, take};
use std::slice;

/// A step has a sentence for this many findings, and only names the subjects of the others.
const MAX_SENTENCES: usize = 3;

/// One thing to do.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct DescribedStep {
    pub sentence: Sentence,
    /// The form for a paragraph without commands. It is empty if it would only say to start the
    /// broker.
    pub in_prose: Sentence,
    /// The part of `sentence` that names the action, without the numbers of the causes.
    pub title: Sentence,
    /// Its other parts.
    pub detail: Sentence,
    pub starts_broker: bool,
    pub commands: Vec<ShellCommand>,
    /// The indexes of the problems that it is for.
    pub problems: Vec<usize>,
}

impl DescribedStep {
    /// Returns true if the step compares this node with its replicas.
    pub fn compares_nodes(&self) -> bool {
        let mut commands = self.commands.iter();
        commands.any(|command| command.subcommand == Some("replicas"))
    }
}

/// Where the steps are shown.
#[derive(Clone, Copy)]
enum StepForm<'c> {
    /// Each stands above its commands, and refers to these causes by their numbers.
    Listed(&'c [ListedCause]),
    /// They are one paragraph, which names storescope's commands and shows none.
    Prose,
}

pub(super) fn describe_steps(
    context: &SummaryContext<'_>,
    causes: &[ListedCause],
) -> Vec<DescribedStep> {
    let steps = context.diagnosis.steps().iter();
    steps
        .map(|step| describe_step(context, causes, step))
        .filter(|step| !step.sentence.is_empty())
        .collect()
}

pub(super) fn describe_step(
    context: &SummaryContext<'_>,
    causes: &[ListedCause],
    step: &AdvisedStep,
) -> DescribedStep {
    let [mut listed, prose] = [StepForm::Listed(causes), StepForm::Prose].map(|form| {
        let mut words = StepWords {
            context,
            form,
            step: DescribedStep {
                problems: step.problems.clone(),
                ..DescribedStep::default()
            },
        };
        words.add_step(&step.kind);
        words.step
    });
    let remedies = match &step.kind {
        StepKind::Apply(remedies) => Vec::from_iter(remedies),
        StepKind::Start(later) => Vec::from_iter(later.iter().flatten()),
        _ => Vec::new(),
    };
    let findings = remedies.into_iter().filter_map(Remedy::finding);
    let export = findings
        .clone()
        .find_map(|finding| Language::English.find(&FindingText::ExportOptions.key(&finding.id)));
    listed
        .commands
        .extend(export.map(|options| context.invocation.command("export", &[options])));
    listed.commands.extend(broker_commands(findings));
    DescribedStep {
        in_prose: prose.sentence,
        starts_broker: step.starts_broker(),
        ..listed
    }
}

/// Returns how many more messages a repair would save that is not advised, because it failed its
/// verification.
fn saved_by_unverified_repair(context: &SummaryContext<'_>) -> u64 {
    let lost = |plan: Option<&Plan>| plan?.expect.user_lost();
    let unverified = context.plans.iter().find(|it| it.has_failed_verification());
    let losses = lost(context.advised_plan()).zip(lost(unverified));
    losses.map_or(0, |(advised, least)| advised.saturating_sub(least))
}

/// Says what to do about a finding.
fn advise_on_finding(finding: &Finding, language: Language) -> Sentence {
    let kinds = [FindingText::Restore, FindingText::Next, FindingText::Fix];
    match language.finding_text(&kinds, finding) {
        // The setting is needed with or without the repair, which changes only the count.
        Some(advice) if finding.is(FindingRole::UnreadExpires) && finding.is_after_repair() => {
            advice.then(language.sentence(keys::FIX_COUNT_AFTER_REPAIR, &facts! {}))
        }
        Some(advice) => language.noting_repair(finding, advice),
        // The full text of such a finding says what to do. That of any other would only repeat it.
        None if AdvisedAction::for_finding(finding).is_some() || finding.blocks_startup() => {
            language.finding(finding)
        }
        None => Sentence::default(),
    }
}

/// Returns a step whose title is its first sentence.
pub(crate) fn step(
    sentence: Sentence,
    problems: Vec<usize>,
    commands: impl IntoIterator<Item = ShellCommand>,
) -> DescribedStep {
    let (title, detail) = sentence.clone().split_first_sentence();
    DescribedStep {
        title,
        detail,
        sentence,
        problems,
        commands: commands.into_iter().collect(),
        ..DescribedStep::default()
    }
}

/// Returns one step for each kind of the `findings` of several nodes. A command that two nodes need
/// appears once, and one command covers all partitions of a group.
pub(crate) fn steps_for_findings(findings: &[&Finding], language: Language) -> Vec<DescribedStep> {
    let kind_of = |finding: &Finding| {
        let joint = Language::English.find(&FindingText::JointCommand.key(&finding.id));
        joint.map_or_else(|| finding.id.clone(), str::to_owned)
    };
    let mut kinds: Vec<(String, Vec<&Finding>)> = Vec::new();
    for finding in findings {
        let own = kind_of(finding);
        match kinds.iter_mut().find(|(kind, _)| *kind == own) {
            Some((_, known)) => known.push(finding),
            None => kinds.push((own, vec![finding])),
        }
    }
    let steps = kinds.into_iter().filter_map(|(_, findings)| {
        let commands = broker_commands(findings.iter().copied());
        // The commands have the values of the other findings.
        let worded = if commands.is_empty() {
            MAX_SENTENCES
        } else {
            1
        };
        let mut sentences = Vec::new();
        for finding in &findings {
            let sentence = advise_on_finding(finding, language);
            if sentences.len() < worded && !sentence.is_empty() && !sentences.contains(&sentence) {
                sentences.push(sentence);
            }
        }
        Some(step(join_sentences(sentences)?, Vec::new(), commands))
    });
    steps.collect()
}

/// One step while it is being worded.
struct StepWords<'a> {
    context: &'a SummaryContext<'a>,
    form: StepForm<'a>,
    step: DescribedStep,
}

impl StepWords<'_> {
    fn add(&mut self, sentence: Sentence) {
        let step = &mut self.step;
        step.sentence = take(&mut step.sentence).then(sentence.clone());
        match step.title.is_empty() {
            true => step.title = sentence,
            false => step.detail = take(&mut step.detail).then(sentence),
        }
    }

    fn add_text(&mut self, key: &str) {
        self.add(self.context.text(key));
    }

    /// Adds the text `key` with one of storescope's commands.
    fn add_command(&mut self, key: &str, facts: Facts, name: &'static str, arguments: &[&str]) {
        self.add_with_command(key, facts, self.context.invocation.command(name, arguments));
    }

    fn add_with_command(&mut self, key: &str, mut facts: Facts, command: ShellCommand) {
        let name = command.subcommand.unwrap_or_default();
        let title = self.context.sentence(key, &facts);
        match self.form {
            StepForm::Prose => facts.extend(facts! { command = format!("storescope {name}") }),
            StepForm::Listed(causes) => facts.extend(self.cause_numbers(causes)),
        }
        let step = &mut self.step;
        step.sentence = take(&mut step.sentence).then(self.context.sentence(key, &facts));
        step.detail = replace(&mut step.title, title).then(take(&mut step.detail));
        step.commands.push(command);
    }

    /// Returns the numbers of the causes that the step is for, unless it is for all of them.
    fn cause_numbers(&self, causes: &[ListedCause]) -> Facts {
        let is_own = |cause: &ListedCause| {
            cause
                .problems
                .iter()
                .any(|it| self.step.problems.contains(it))
        };
        let own = (1usize..).zip(causes).filter(|(_, cause)| is_own(cause));
        let numbers = Vec::from_iter(own.map(|(number, _)| number.to_string()));
        if numbers.len() == causes.len() {
            return Facts::new();
        }
        facts! { count = numbers.len(), causes = self.context.join_names(numbers, 0) }
    }

    fn add_step(&mut self, kind: &StepKind) {
        let context = self.context;
        match kind {
            StepKind::Apply(remedies) => match remedies.as_slice() {
                [remedy] => self.add_remedy(remedy),
                _ => self.add_findings(remedies),
            },
            StepKind::Assess if context.outcome.end.gets_ready() => self.add_text(keys::FIX_ASSESS),
            StepKind::Assess => self.add(advice_without_plans(context.outcome, context.language)),
            StepKind::CheckLimits => self.add_limits(),
            StepKind::AnalyseAgain => self.add_command(keys::FIX_AGAIN, facts! {}, "recover", &[]),
            StepKind::CompareNodes => {
                let command = context.invocation.comparison_command();
                self.add_with_command(keys::FIX_COMPARE_NODES, facts! {}, command);
            }
            StepKind::WithoutCopy => self.add_text(keys::FIX_WITHOUT_COPY),
            StepKind::Salvage => {
                self.add_command(
                    keys::FIX_SALVAGE,
                    facts! {},
                    "export",
                    &["-o messages.jsonl"],
                );
            }
            StepKind::ExportEachBroker => {
                let key = keys::FIX_EXPORT_SEVERAL_BROKERS;
                self.add_command(key, facts! {}, "export", &["-o messages.jsonl"]);
            }
            StepKind::AnalyseAsOnlyCopy => {
                let key = keys::FIX_AGAIN_AS_ONLY_COPY;
                self.add_command(key, facts! {}, "recover", &["--replicas 1"]);
            }
            StepKind::ExportIntact(n) => {
                let arguments = self.after_applied_plan(&["--lost", "-o lost.jsonl"]);
                self.add_command(
                    keys::FIX_EXPORT_INTACT,
                    facts! { n = *n },
                    "export",
                    &arguments,
                );
            }
            StepKind::Start(later) if later.is_empty() && matches!(self.form, StepForm::Prose) => {}
            StepKind::Start(later) => {
                self.add_text(keys::FIX_START);
                later.iter().for_each(|kind| self.add_findings(kind));
            }
        }
    }

    fn add_remedy(&mut self, remedy: &Remedy) {
        let context = self.context;
        let language = context.language;
        match remedy {
            Remedy::First { finding } if finding.is(FindingRole::FullDisk) => {
                self.add_findings(slice::from_ref(remedy));
                self.mention_space_release();
            }
            Remedy::First { .. } | Remedy::ByHand { .. } => {
                self.add_findings(slice::from_ref(remedy))
            }
            Remedy::OtherInput | Remedy::RemoveObstacle | Remedy::Unblock => {
                self.add(advice_without_plans(context.outcome, language));
            }
            Remedy::DoWithout => {}
            Remedy::CompleteInput => self.add_limits(),
            Remedy::Restore => {
                let best = context.plans.first().into_iter();
                best.flat_map(|plan| plans::instructions(plan, language))
                    .for_each(|it| self.add(it));
            }
            Remedy::Repair { plan } => self.add_repair(*plan),
            Remedy::Settings { plan } => self.add_settings(*plan),
            Remedy::Offer { plan, .. } => {
                let repairs = context
                    .plans
                    .get(*plan)
                    .into_iter()
                    .flat_map(|it| &it.remedies);
                repairs.for_each(|repair| self.add(plans::repair_instruction(repair, language)));
                // The command's own sentence only refers to what precedes it.
                let words = (self.step.title.clone(), self.step.detail.clone());
                self.add_repair_command(keys::FIX_OFFER, facts! {}, *plan);
                (self.step.title, self.step.detail) = words;
            }
            Remedy::Export => {
                self.add_command(
                    keys::FIX_EXPORT,
                    facts! {},
                    "export",
                    &["--lost", "-o lost.jsonl"],
                );
            }
            Remedy::ListLosses => {
                if let saved @ 1.. = saved_by_unverified_repair(context) {
                    self.add(context.count_sentence(keys::FIX_UNVERIFIED_REPAIR, saved));
                } else if context.diagnosis.action() == AdvisedAction::Start {
                    self.add_lack_of_repair();
                }
                self.add_list_of_losses();
            }
        }
    }

    /// Names the plan that deletes consumed messages. It gets no command, which would be pasted.
    fn mention_space_release(&mut self) {
        for (number, plan) in (1usize..).zip(self.context.plans) {
            if let Some(note) = plan.space_release() {
                let mut facts = note.facts.clone();
                facts.extend(facts! { plan = number });
                self.add(self.context.sentence(keys::FIX_RELEASE_SPACE, &facts));
            }
        }
    }

    /// Adds the list for producers. It omits what a later step saves, which would arrive twice.
    fn add_list_of_losses(&mut self) {
        let arguments = self.after_applied_plan(&["--user-messages", "--csv", "> lost.csv"]);
        let key = if arguments.contains(&AFTER_REPAIR) {
            keys::FIX_LIST_REMAINING
        } else {
            keys::FIX_LIST_LOSSES
        };
        self.add_command(key, facts! {}, "losses", &arguments);
        let steps = self.context.diagnosis.steps();
        if steps.iter().any(AdvisedStep::exports_lost_messages) {
            self.add_text(keys::FIX_SEND_ONCE);
        }
    }

    /// Returns the `arguments` of a command that selects what stays lost after the steps.
    fn after_applied_plan(&self, arguments: &[&'static str]) -> Vec<&'static str> {
        let is_repaired =
            Plan::best_local(self.context.plans).is_some_and(|plan| !plan.is_unrepaired());
        let option = is_repaired.then_some(AFTER_REPAIR);
        option
            .into_iter()
            .chain(arguments.iter().copied())
            .collect()
    }

    /// Adds the remedies for findings of one kind.
    fn add_findings(&mut self, remedies: &[Remedy]) {
        let findings = remedies.iter().filter_map(|remedy| remedy.finding());
        let (mut own, items): (Vec<_>, Vec<_>) = findings.partition(|it| !it.is_item());
        let has_commands = own.iter().chain(&items).any(|finding| has_command(finding));
        if own.is_empty() {
            own = items;
        }
        let language = self.context.language;
        let mut sentences = Vec::from_iter(own.iter().map(|it| advise_on_finding(it, language)));
        sentences.dedup();
        // The commands have the values of the other findings.
        let worded = if has_commands { 1 } else { MAX_SENTENCES };
        let are_all_worded = sentences.len() <= worded;
        let sentence = join_sentences(sentences.into_iter().take(worded)).unwrap_or_default();
        let others = own
            .into_iter()
            .filter(|_| !are_all_worded && !sentence.is_empty())
            .filter_map(subject_of);
        let others = self.context.same_applies_to(&sentence, others);
        let (action, explanation) = sentence.split_first_sentence();
        self.add(action);
        self.add(explanation.then(others));
    }

    /// Says how to obtain a complete result when parts of the store were not simulated.
    fn add_limits(&mut self) {
        let context = self.context;
        let kinds = [FindingText::Fix, FindingText::Restore];
        let limits = context.diagnosis.limits();
        let advice = limits.filter_map(|it| context.language.finding_text(&kinds, it));
        self.add(join_sentences(advice).unwrap_or_else(|| context.text(keys::FIX_LIMITED)));
    }

    fn add_lack_of_repair(&mut self) {
        let context = self.context;
        let mut repairs = context.plans.iter().flat_map(|plan| &plan.remedies);
        let is_backup_only = repairs.any(|repair| repair.id == FROM_BACKUP);
        let has_restore = !is_backup_only && context.plans.iter().any(Plan::needs_a_backup);
        let has_intact = context.losses.readable > 0;
        let parts = [
            (keys::FIX_BEYOND_REPAIR, !has_intact),
            (keys::FIX_NO_KNOWN_REPAIR, has_intact),
            (keys::FIX_OR_RESTORE, has_restore),
        ];
        (parts.into_iter().filter(|(_, applies)| *applies)).for_each(|(key, _)| self.add_text(key));
    }

    fn add_repair(&mut self, plan: usize) {
        let (context, diagnosis) = (self.context, self.context.diagnosis);
        let saved = diagnosis.saved_messages();
        match diagnosis.exportable_messages().filter(|_| saved > 0) {
            Some(_) => self.add_repair_command(keys::FIX_OR_REPAIR, facts! { n = saved }, plan),
            None => self.add_repair_command(keys::FIX_REPAIR, facts! {}, plan),
        }
        // The causes count the losses after a restore, and not those after this repair.
        let lost = |plan: Option<&Plan>| plan?.expect.user_lost();
        if let Some((before, after)) = lost(context.unrepaired).zip(lost(context.plans.get(plan)))
            && diagnosis.advised().is_none()
            && after < before
        {
            self.add(context.count_sentence(keys::FIX_REPAIR_SAVES, before.saturating_sub(after)));
        }
        // A list of steps stands below the causes, which have these figures.
        if let (StepForm::Prose, Some(cost)) =
            (self.form, diagnosis.advised().map(|ledger| &ledger.total))
        {
            // The plans of an edited store do not count the messages that the edit has destroyed.
            let lost = cost
                .lost()
                .max(context.lost_user_message_count().saturating_sub(saved));
            let key = if lost == 0 {
                keys::FIX_LOSES_NONE
            } else {
                keys::FIX_LOSES
            };
            let mut facts = context.amount(lost, cost.is_lower_bound);
            facts.extend(facts! { lost = lost });
            self.add(context.sentence(key, &facts));
        }
    }

    fn add_repair_command(&mut self, key: &str, facts: Facts, plan: usize) {
        let (diagnosis, invocation) = (self.context.diagnosis, self.context.invocation);
        let command = match plan == 0 && diagnosis.action() == AdvisedAction::Repair {
            true => invocation.repair_command(None, &diagnosis.basis().depends_on()),
            false => invocation.repair_command(Some(plan.saturating_add(1)), &[]),
        };
        self.add_with_command(key, facts, command);
    }

    /// Names the settings that a plan needs. The settings file may seem to have one already, but
    /// with a space after its value.
    fn add_settings(&mut self, plan: usize) {
        let context = self.context;
        for step in context.plans.get(plan).into_iter().flat_map(Plan::steps) {
            let Edit::Set { setting, value } = step else {
                continue;
            };
            self.add(context.sentence(
                keys::FIX_SETTING,
                &facts! { setting = setting, value = value },
            ));
            let mut spaced = context
                .outcome
                .findings
                .iter()
                .filter_map(Finding::spaced_setting);
            if spaced.any(|key| key == setting) {
                self.add(context.sentence(keys::FIX_REMOVE_SPACE, &facts! { key = setting }));
            }
        }
    }
}
