//! The summary of a result: the headline, the causes, one question, the steps, and the downtime.
//! The page, the terminal and the report all show it, for one store and for a cluster. It only
//! words what the [`Diagnosis`] has decided.

mod answer;
mod basis;
mod cause;
mod command_effect;
mod commands;
mod conditions;
mod consequence;
mod cost_labels;
mod drawback;
mod folder_steps;
mod further_costs;
pub mod happened;
mod headline;
mod hypothetical;
mod incident;
mod invocation;
mod known;
mod names;
mod options;
mod past;
mod placeholders;
mod problems;
mod questions;
mod sites;
mod step;
mod step_exports;
mod steps;
mod uncounted;
mod warnings;

pub use answer::Answer;
pub use answer::Choice;
pub(crate) use answer::{OpenQuestion, OtherAnswer, OtherPremise};
pub use basis::role_label;
pub(crate) use basis::stated_premises;
pub use command_effect::CommandEffect;
pub use conditions::plan_conditions;
pub use consequence::consequence;
pub(crate) use consequence::startup_result;
pub use cost_labels::CostLabels;
pub(crate) use hypothetical::past_startup_finding;
pub use hypothetical::{
    edited_notice, edited_notice_from_findings, is_edited, is_saved_past, past_notice, past_startup,
};
pub use incident::Incident;
pub use invocation::{IncidentPlace, Invocation, ShellCommand};
pub use known::config_wanted;
pub(crate) use known::{lacks_config, lacks_rest_of_store};
pub use placeholders::{describe_placeholders, store_placeholders};
pub use problems::ListedCause;
pub(crate) use step::steps_for_findings;
pub use step::{DescribedStep, StepPurpose, step};
pub use step_exports::{StepExport, step_exports};

use super::Tone;
use super::common::broker_terms::broker_specific_text_key;
use super::diagram::pin::Pin;
use storescope_advice::is_cause;
use storescope_advice::{AdvisedStep, Diagnosis, Ledger, Problem};
use storescope_language::{FindingText, Language, Sentence, keys};
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::result::advice::{AdvisedAction, StatedStep};
use storescope_model::result::losses::LossCount;
use storescope_model::result::plan::Plan;
use storescope_model::{Fact, Facts, Finding, Outcome};

/// The localized result of an assessment, in the order in which it is shown.
#[derive(Clone, Debug, PartialEq)]
pub struct Summary {
    pub action: AdvisedAction,
    /// The colour of the headline. `Lost` means do not start. `Warn` means one of: start with
    /// losses, start only on a condition, or no advice is possible. `Trusted` means start without
    /// losses, but take a precaution. `Verified` means start.
    pub tone: Tone,
    /// The advised action and its consequence, in one line.
    pub headline: Sentence,
    /// The words with which the headline gives the action. [`Self::reason`] has the rest.
    pub lead: &'static str,
    /// The [`Self::question`] for a text without commands.
    pub branches: Option<Sentence>,
    /// The [`Self::question`] for a view with buttons.
    pub choice: Option<Choice>,
    /// What is wrong, in which file and at which offset, and what that costs. The downtime is last.
    pub causes: Vec<ListedCause>,
    /// Where a picture shows each of the causes.
    pub pins: Vec<Pin>,
    /// What the startup costs apart from the causes.
    pub other_costs: Option<CostLabels>,
    /// The costs that neither the headline nor the causes state, such as redeliveries.
    pub further_costs: Option<Sentence>,
    /// What the steps assume, each with what to do otherwise. Only the first is asked, and the
    /// [`Self::conditions`] have the others.
    pub questions: Vec<DescribedStep>,
    /// What to do, in order.
    pub steps: Vec<DescribedStep>,
    /// What to do without the copy on which the steps rely. It is empty if they need none.
    pub steps_without_copy: Vec<DescribedStep>,
    /// The causes as one paragraph.
    pub cause: Option<Sentence>,
    /// The steps as one paragraph, without their commands. It is `None` if the broker can simply be
    /// started.
    pub fix: Option<Sentence>,
    /// True if the fix is to export the messages that an earlier startup truncated.
    pub is_fix_export: bool,
    /// True if the startup lies in the past.
    pub is_past: bool,
    /// True if this was saved for an edited copy or for the past, and so has nothing to run.
    pub is_hypothetical: bool,
    /// The conditions under which the advice holds, and what the advice does not cover.
    pub conditions: Vec<Sentence>,
    /// One row for each plan, best first. It is empty if the only plan is to start the store as it
    /// is.
    pub options: Vec<PlanComparisonRow>,
    /// The number of user messages that are lost or altered if the store is started unchanged.
    pub lost: u64,
    /// True if further messages may be gone without a trace.
    pub is_lower_bound: bool,
    /// Labelled counts, such as lost or redelivered messages, for starting the store unchanged.
    /// Counts of zero are left out.
    pub numbers: Vec<(Sentence, u64)>,
    /// The warnings, the most severe first. The first warning of each kind comes before all
    /// repetitions.
    pub warnings: Vec<Warning>,
    /// What the advice rests on, in a few short sentences.
    pub basis: Sentence,
}

impl Summary {
    /// Says which of several causes the repair cures, if one of them states no cost. This is for
    /// a view that has no column of costs.
    pub fn cured_causes(&self, language: Language) -> Option<Sentence> {
        let faults = Vec::from_iter(self.causes.iter().filter(|cause| !cause.is_downtime));
        let is_cured = |cause: &ListedCause| cause.costs.is_avoided(language);
        let cured = (1usize..).zip(&faults).filter(|(_, cause)| is_cured(cause));
        let is_unsaid = (cured.clone()).any(|(_, cause)| cause.sentence == cause.brief);
        let numbers = Vec::from_iter(cured.map(|(number, _)| number.to_string()));
        let names = numbers.join(language.text(keys::LOSSES_AND));
        let key = match faults.iter().all(|cause| is_cured(cause)) {
            true => keys::CAUSE_REPAIRED_ALL,
            false => keys::CAUSE_REPAIRED,
        };
        (faults.len() > 1 && is_unsaid && self.has_repair_command())
            .then(|| language.sentence(key, &facts! { n = numbers.len(), names = names }))
    }

    /// Returns true if one of the steps runs `storescope repair`.
    pub fn has_repair_command(&self) -> bool {
        let mut commands = self.steps.iter().flat_map(|step| &step.commands);
        commands.any(|command| command.subcommand == Some("repair"))
    }

    /// Returns the headline without its [`Self::lead`].
    pub fn reason(&self) -> Sentence {
        let mut reason = self.headline.clone();
        if let Some(first) = reason.0.first_mut()
            && let Some(rest) = first.text.strip_prefix(self.lead)
        {
            first.text = rest.to_owned();
        }
        reason
    }

    /// Returns the advice as one paragraph: the headline, the fix, and the conditions under which
    /// it holds.
    pub fn paragraph(&self) -> Sentence {
        let rest = self
            .branches
            .iter()
            .chain(&self.fix)
            .chain(&self.conditions);
        rest.cloned().fold(self.headline.clone(), Sentence::then)
    }

    /// Returns the unsettled premise that would change the steps the most.
    pub fn question(&self) -> Option<&DescribedStep> {
        self.questions.first()
    }

    /// Returns true if there is nothing to do but to start.
    pub fn only_starts(&self) -> bool {
        self.steps.iter().all(|step| step.starts_broker)
    }

    /// Returns the warning against a supervisor that starts the broker before the steps are done.
    /// It does not repeat a headline that already forbids the startup.
    pub fn restart_warning(&self, language: Language) -> Option<Sentence> {
        let loses = |cause: &ListedCause| cause.costs.tone == Tone::Lost;
        let must_stay_stopped = match self.action {
            _ if self.is_hypothetical => false,
            AdvisedAction::Start => false,
            AdvisedAction::Unknown => self.causes.iter().any(loses),
            _ => !self.is_fix_export,
        };
        let keys = match (must_stay_stopped, self.tone) {
            (false, _) => &[][..],
            (true, Tone::Lost) => &[keys::TO_DO_NO_RESTARTS],
            (true, _) => &[keys::TO_DO_KEEP_STOPPED, keys::TO_DO_NO_RESTARTS],
        };
        join_sentences(keys.iter().map(|key| language.sentence(key, &facts! {})))
    }

    /// Returns the `steps` of the JSON output, which have the commands for either answer to each
    /// question. An operator who has no copy continues after the question.
    pub(crate) fn stated_steps(&self) -> Vec<StatedStep> {
        let parts = match self.steps_without_copy.as_slice() {
            [] => [self.questions.as_slice(), &self.steps, &[]],
            own => [self.steps.as_slice(), &self.questions, own],
        };
        let state = |step: &DescribedStep| {
            let commands: Vec<_> = step.commands.iter().map(ToString::to_string).collect();
            StatedStep {
                sentence: step.sentence.to_string(),
                command: (!commands.is_empty()).then(|| commands.join("\n")),
                problems: step.problems.clone(),
            }
        };
        parts.into_iter().flatten().map(state).collect()
    }

    /// Returns the numbers of the causes that a step is for.
    pub fn numbers_of(&self, step: &DescribedStep) -> Vec<usize> {
        problems::numbers_of(&self.causes, &step.problems)
    }

    /// Returns the steps' commands for the broker's own tools. [`Self::fix`] names storescope's.
    pub fn broker_commands(&self) -> impl Iterator<Item = String> {
        let steps = self.steps.iter().chain(&self.steps_without_copy);
        let commands = steps.flat_map(|step| &step.commands);
        commands
            .filter(|it| it.subcommand.is_none())
            .map(ToString::to_string)
    }
}

/// A row in the table that compares the plans.
#[derive(Clone, Debug, PartialEq)]
pub struct PlanComparisonRow {
    /// The index of this row's plan in the list of plans.
    pub plan: usize,
    pub label: Sentence,
    /// The number of lost user messages. `None` if the broker does not start this way, or if the
    /// number depends on a backup.
    pub lost: Option<u64>,
    pub redelivered: Option<u64>,
    pub is_advised: bool,
    pub is_unrepaired: bool,
    /// Why this plan ranks lower, if its number of lost messages does not show that.
    pub drawback: Option<Sentence>,
}

impl PlanComparisonRow {
    /// Returns the label, marked if this is the advised option.
    pub(crate) fn marked_label(&self, language: Language) -> Sentence {
        if self.is_advised {
            language.sentence(
                keys::OPTION_ADVISED,
                &facts! { label = self.label.to_string() },
            )
        } else {
            self.label.clone()
        }
    }

    /// Returns the marked label, followed by the plan's drawback.
    pub fn explained_label(&self, language: Language) -> Sentence {
        let label = self.marked_label(language);
        let Some(drawback) = &self.drawback else {
            return label;
        };
        let facts = facts! { label = label.to_string(), drawback = drawback.to_string() };
        language.sentence(keys::OPTION_DRAWBACK, &facts)
    }
}

/// A finding that the rest of the summary does not cover, with a one-sentence form of it.
#[derive(Clone, Debug, PartialEq)]
pub struct Warning {
    pub short: Sentence,
    /// The finding itself. [`Language::finding`] renders its full text.
    pub finding: Finding,
    /// True if a short summary leaves it out: the startup does not change what it describes, or
    /// [`Summary::further_costs`] has its count.
    pub is_detail: bool,
}

/// A diagnosis with the results that it was built from, which have the values for its texts.
#[derive(Clone, Copy)]
pub struct Diagnosed<'a> {
    pub diagnosis: &'a Diagnosis,
    pub outcome: &'a Outcome,
    /// The plans, best first. There are none if the store has not been assessed.
    pub plans: &'a [Plan],
}

impl Diagnosed<'_> {
    /// Words the diagnosis. `hazards` are additional findings, not in the outcome, about what can
    /// go wrong in the first hour after startup. The commands name the store as `invocation` does.
    pub fn summary(
        self,
        hazards: &[Finding],
        language: Language,
        invocation: &Invocation,
    ) -> Summary {
        let context = SummaryContext::new(self, language, invocation);
        let price = conditions::price_of_repair(&context, keys::EFFECT_FILLERS_SHORT);
        let mut summary = summarise(&context, hazards, price);
        summary
            .conditions
            .splice(0..0, past_notice(self.outcome, language));
        summary
    }

    /// Returns each problem with the indexes of its `findings`, and with its cause and cost in
    /// English.
    pub(super) fn describe_each_problem(
        self,
        findings: &[Finding],
    ) -> Vec<(Problem, Vec<usize>, Sentence)> {
        let invocation = Invocation::default();
        let context = SummaryContext::new(self, Language::English, &invocation);
        let causes = self
            .diagnosis
            .problems()
            .iter()
            .filter(|problem| is_cause(problem))
            .count();
        let describe = |(index, (problem, indexes)): (usize, (Problem, Vec<usize>))| {
            let sentence = match problem.findings.first().filter(|_| index >= causes) {
                Some(finding) => Language::English.finding(finding),
                None => problems::describe_problems(&context, &[&problem]),
            };
            (problem, indexes, sentence)
        };
        let listed = self
            .diagnosis
            .problems_with(self.outcome, self.plans, findings)
            .into_iter();
        listed.enumerate().map(describe).collect()
    }
}

/// `price` is the condition that says what the repair costs.
fn summarise(
    context: &SummaryContext<'_>,
    hazards: &[Finding],
    price: Option<Sentence>,
) -> Summary {
    let (tone, headline) = headline::headline(context);
    let diagnosis = context.diagnosis;
    let causes = problems::listed_causes(context);
    let [steps, steps_without_copy] = [diagnosis.steps(), diagnosis.steps_without_copy()]
        .map(|steps| steps::describe_steps(context, steps));
    let options = options::plan_comparison_rows(context);
    let lead = headline::lead(context, &headline);
    let answer = Answer {
        action: diagnosis.action(),
        // Advice to start is shown as a warning if it depends on an unsettled premise.
        tone: match tone {
            Tone::Verified | Tone::Trusted if !diagnosis.basis().depends_on().is_empty() => {
                Tone::Warn
            }
            tone => tone,
        },
        headline,
        causes,
        questions: questions::describe_questions(context),
        steps,
        steps_without_copy,
        notes: conditions::advice_conditions(context, price),
    };
    let summary = answer.into_summary(context.language);
    let summary = Summary {
        lead,
        pins: problems::pins(context, &summary.causes),
        other_costs: cost_labels::other_costs(context),
        further_costs: further_costs::describe(context),
        is_fix_export: diagnosis.exportable_messages().is_some(),
        lost: context.lost_user_message_count(),
        is_lower_bound: context.is_lower_bound(),
        numbers: options::impact_counts(context, &options),
        options,
        warnings: warnings::warnings(context, hazards),
        basis: basis::basis_line(context),
        ..summary
    };
    known::as_saved(context, summary).without_hypothetical_advice(
        context.outcome,
        context.plans,
        context.language,
    )
}

/// Diagnoses and words a result that comes without an [`Analysis`](storescope_engine::Analysis).
/// `plans` are `None` if the store has not been assessed. See [`Diagnosed::summary`].
pub fn summary(
    outcome: &Outcome,
    plans: Option<&[Plan]>,
    hazards: &[Finding],
    language: Language,
) -> Summary {
    summary_with_commands(outcome, plans, hazards, language, &Invocation::default())
}

/// Like [`summary`]. Its commands name the store as `invocation` does.
pub(crate) fn summary_with_commands(
    outcome: &Outcome,
    plans: Option<&[Plan]>,
    hazards: &[Finding],
    language: Language,
    invocation: &Invocation,
) -> Summary {
    with_diagnosis(outcome, plans, |diagnosed| {
        diagnosed.summary(hazards, language, invocation)
    })
}

/// Diagnoses a result that comes without an [`Analysis`](storescope_engine::Analysis), and passes
/// it to `view`.
pub(crate) fn with_diagnosis<T>(
    outcome: &Outcome,
    plans: Option<&[Plan]>,
    view: impl FnOnce(Diagnosed<'_>) -> T,
) -> T {
    view(Diagnosed {
        diagnosis: &Diagnosis::new(outcome, plans),
        outcome,
        plans: plans.unwrap_or_default(),
    })
}

/// The inputs of a summary, with the values that all its parts need.
struct SummaryContext<'r> {
    outcome: &'r Outcome,
    plans: &'r [Plan],
    diagnosis: &'r Diagnosis,
    /// The plan to start the store as it is.
    unrepaired: Option<&'r Plan>,
    /// The messages that are lost if the store is started unchanged. All counts are zero if they
    /// are not known.
    losses: LossCount,
    language: Language,
    invocation: &'r Invocation,
}

impl<'r> SummaryContext<'r> {
    fn new(diagnosed: Diagnosed<'r>, language: Language, invocation: &'r Invocation) -> Self {
        let Diagnosed {
            diagnosis,
            outcome,
            plans,
        } = diagnosed;
        let unrepaired = Plan::unrepaired(plans);
        let losses = unrepaired.and_then(|plan| plan.expect.losses);
        // The outcome of an edited store also counts the messages that the edit has destroyed.
        let losses = outcome.losses.filter(|_| is_edited(outcome)).or(losses);
        Self {
            outcome,
            plans,
            diagnosis,
            unrepaired,
            losses: losses.or(outcome.losses).unwrap_or_default(),
            language,
            invocation,
        }
    }

    /// Returns the localized text for `key`, filled with `facts`. If the text has a variant in the
    /// broker's own terms, that variant is used.
    fn sentence(&self, key: &str, facts: &Facts) -> Sentence {
        let key = broker_specific_text_key(self.outcome, key, self.language);
        self.language.sentence(&key, facts)
    }

    /// Returns the localized text for `key`, with `n` as the value of its only placeholder.
    fn count_sentence(&self, key: &str, n: u64) -> Sentence {
        self.sentence(key, &facts! { n = n })
    }

    fn text(&self, key: &str) -> Sentence {
        self.sentence(key, &facts! {})
    }

    /// Returns one kind of text about a finding, if it has that kind.
    fn finding_text(&self, kind: FindingText, finding: &Finding) -> Option<Sentence> {
        self.language.finding_text(&[kind], finding)
    }

    /// Returns the findings about earlier truncations and ordinary history.
    fn past(&self) -> &'r [Finding] {
        self.unrepaired.map_or(&[], |plan| &plan.history)
    }

    fn amount(&self, n: u64, is_lower_bound: bool) -> Facts {
        amount(n, is_lower_bound, self.language)
    }

    /// Joins clauses with commas, and the last one with a conjunction.
    fn join_clauses(&self, clauses: Vec<String>) -> String {
        join_clauses(clauses, self.language)
    }

    fn advised_plan(&self) -> Option<&'r Plan> {
        self.plans.get(self.diagnosis.advised_plan()?)
    }

    /// Returns the plan that a step applies.
    fn applied_plan(&self) -> Option<&'r Plan> {
        let mut steps = self.diagnosis.steps().iter();
        self.plans.get(steps.find_map(AdvisedStep::repair)?)
    }

    /// Returns how many more messages a repair would save that is not advised, because it failed
    /// its verification.
    fn saved_by_unverified_repair(&self) -> u64 {
        let lost = |plan: Option<&Plan>| plan?.expect.user_lost();
        let unverified = self.plans.iter().find(|it| it.has_failed_verification());
        let losses = lost(self.advised_plan()).zip(lost(unverified));
        losses.map_or(0, |(advised, least)| advised.saturating_sub(least))
    }

    /// Counts the user messages that are lost or altered if the store is started unchanged. The
    /// ledger lacks those that the user's own edit has destroyed.
    fn lost_user_message_count(&self) -> u64 {
        let ledger = self.diagnosis.as_it_is().map(|ledger| ledger.total.lost());
        let counted = self.losses.permanently_lost_user_messages();
        ledger.unwrap_or(0).max(counted)
    }

    /// Counts the lost messages if they are merely in no queue, and absent files could explain
    /// all of them.
    fn uncertain_message_count(&self) -> Option<u64> {
        let lost = self.lost_user_message_count();
        let explains = |limit: &Finding| {
            let counted = limit.facts.get("n").and_then(Fact::as_number);
            limit.has_cure(Cure::ProvideFiles)
                && (counted.is_some_and(|n| n.unsigned_abs() >= lost)
                    || self.outcome.queue_coverage().is_some())
        };
        let is_uncertain = self.diagnosis.action() == AdvisedAction::Unknown
            && !self.outcome.broker.has_partitions()
            && self.losses.unreachable == self.losses.lost()
            && self.diagnosis.limits().any(explains);
        (is_uncertain && lost > 0).then_some(lost)
    }

    /// Returns the limits of the result that a more complete input would lift.
    fn limits_of_input(&self) -> impl Iterator<Item = &Finding> {
        (self.diagnosis.limits()).filter(|limit| limit.has_cure(Cure::ProvideFiles))
    }

    fn lacks_files(&self) -> bool {
        self.limits_of_input().next().is_some()
    }

    /// Counts the altered messages among [`Self::lost_user_message_count`].
    fn altered_message_count(&self) -> u64 {
        self.diagnosis.as_it_is().map_or(0, Ledger::altered)
    }

    fn is_lower_bound(&self) -> bool {
        self.diagnosis
            .as_it_is()
            .is_some_and(Ledger::is_lower_bound)
    }
}

/// Returns the values `n` and, if there may be more, `bound`.
pub(crate) fn amount(n: u64, is_lower_bound: bool, language: Language) -> Facts {
    let bound = is_lower_bound.then(|| language.text(keys::COST_AT_LEAST));
    facts! { n = n, bound = bound.unwrap_or("") }
}

/// Joins sentences, or returns `None` if there are none.
fn join_sentences(parts: impl IntoIterator<Item = Sentence>) -> Option<Sentence> {
    let all = parts.into_iter().fold(Sentence::default(), Sentence::then);
    Some(all).filter(|all| !all.is_empty())
}

/// Joins clauses with commas and a final "and".
pub(crate) fn join_clauses(mut clauses: Vec<String>, language: Language) -> String {
    let last = clauses.pop().unwrap_or_default();
    if clauses.is_empty() {
        return last;
    }
    let first = clauses.join(language.text(keys::HAPPENED_COMMA));
    language.plain(keys::INCIDENT_AND, &facts! { first = first, last = last })
}
