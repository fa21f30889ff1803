//! The summary of a result: the action, the cause, the fix, then the numbers. The page, the
//! terminal and the report all show it.

mod basis;
mod cause;
mod consequence;
mod drawback;
mod fix;
pub mod happened;
mod headline;
mod history;
mod options;
mod warnings;

pub use basis::stated_premises;
pub use consequence::consequence;
pub use fix::plan_conditions;

use super::Tone;
use super::common::broker_terms::broker_specific_text_key;
use crate::advice::Verdict;
use crate::facts;
use crate::language::{FindingText, Language, Sentence, keys};
use crate::recovery::result::advice::AdvisedAction;

use crate::recovery::result::losses::LossCount;
use crate::recovery::result::plan::Plan;
use crate::recovery::{Facts, Finding, Outcome, ids};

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
    /// The rest of the headline, if an unsettled premise decides the action: what to do in each
    /// case, and how to settle it.
    pub branches: Option<Sentence>,
    /// What is wrong, in which file and at which offset.
    pub cause: Option<Sentence>,
    pub fix: Option<Sentence>,
    /// True if the fix is to export the messages that an earlier startup truncated.
    pub is_fix_export: bool,
    /// The conditions under which the advice holds, and what the advice does not cover.
    pub conditions: Vec<Sentence>,
    /// One row for each plan, best first. It is empty if the only plan is to start the store as it
    /// is.
    pub options: Vec<PlanComparisonRow>,
    /// The number of user messages that applications lose if the store is started unchanged.
    pub lost: u64,
    /// Labelled counts, such as lost or redelivered messages, for starting the store unchanged.
    /// Counts of zero are left out.
    pub numbers: Vec<(Sentence, u64)>,
    /// The warnings, the most severe first. The first warning of each kind comes before all
    /// repetitions.
    pub warnings: Vec<Warning>,
    /// What the advice rests on, in a few short sentences.
    pub basis: Sentence,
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
    /// Why this plan ranks lower, if its number of lost messages does not show that.
    pub drawback: Option<Sentence>,
}

impl PlanComparisonRow {
    /// Returns the label, marked if this is the advised option.
    pub fn marked_label(&self, language: Language) -> Sentence {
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
}

/// Builds the summary. `plans` are ordered best first, and are `None` if the store has not been
/// assessed. `hazards` are additional findings, not in `outcome`, about what can go wrong in the
/// first hour after startup.
pub fn summary(
    outcome: &Outcome,
    plans: Option<&[Plan]>,
    hazards: &[Finding],
    language: Language,
) -> Summary {
    let context = SummaryContext::new(outcome, plans, language);
    let conclusion = Conclusion::new(&context);
    let mut conditions = fix::advice_conditions(&context);
    let mut options = options::plan_comparison_rows(&context);
    // If an earlier truncation left intact messages, exporting them is more urgent than any plan.
    // No plan is advised then, so the plans' conditions do not apply.
    if conclusion.is_fix_export {
        conditions.clear();
        for option in &mut options {
            option.is_advised = false;
        }
    }
    let cause = conclusion.cause;
    let explained_ids = cause.as_ref().map_or(&[][..], |cause| &cause.findings);
    let branches = basis::branches(&context);
    Summary {
        action: context.verdict.action,
        // Advice to start is shown as a warning if it depends on an unsettled premise.
        tone: match conclusion.tone {
            Tone::Verified | Tone::Trusted if branches.is_some() => Tone::Warn,
            tone => tone,
        },
        headline: conclusion.headline,
        branches,
        basis: basis::basis_line(&context),
        fix: conclusion.fix,
        is_fix_export: conclusion.is_fix_export,
        conditions,
        options,
        lost: context.lost_user_message_count(),
        numbers: options::impact_counts(&context),
        warnings: warnings::warnings(&context, hazards, explained_ids),
        cause: cause.map(|cause| cause.sentence),
    }
}

/// The parts of a summary that describe either the next startup or an earlier truncation.
struct Conclusion {
    tone: Tone,
    headline: Sentence,
    cause: Option<cause::ProblemExplanation>,
    fix: Option<Sentence>,
    is_fix_export: bool,
}

/// Returns the summary's cause in English, with the ids of the findings that it covers.
pub(super) fn leading_cause(
    outcome: &Outcome,
    plans: Option<&[Plan]>,
) -> Option<(Sentence, Vec<String>)> {
    let cause = Conclusion::new(&SummaryContext::new(outcome, plans, Language::English)).cause?;
    Some((cause.sentence, cause.findings))
}

impl Conclusion {
    fn new(context: &SummaryContext<'_>) -> Self {
        history::summarize_earlier_truncation(context)
            .unwrap_or_else(|| Self::of_next_startup(context))
    }

    fn of_next_startup(context: &SummaryContext<'_>) -> Self {
        let (tone, headline) = headline::headline(context);
        Self {
            tone,
            headline,
            cause: cause::find_cause(context),
            fix: fix::describe_fix(context),
            is_fix_export: false,
        }
    }
}

/// Returns the notice that heads every view and export of an edited store, or `None` if the files
/// were recovered as they are.
pub fn edited_notice(outcome: &Outcome, language: Language) -> Option<Sentence> {
    edited_notice_from_findings(&outcome.findings, language)
}

/// Returns the notice for an edited store if `findings`, the findings from opening it, say that it
/// was edited.
pub fn edited_notice_from_findings(findings: &[Finding], language: Language) -> Option<Sentence> {
    let is_edited = findings.iter().any(reports_edited_store);
    is_edited.then(|| language.sentence(keys::SUMMARY_EDITED, &facts! {}))
}

fn is_edited(outcome: &Outcome) -> bool {
    outcome.findings.iter().any(reports_edited_store)
}

/// Returns true if the finding says that the store was edited before the recovery.
fn reports_edited_store(finding: &Finding) -> bool {
    [ids::CHANGED_COPY, ids::LAB_COPY].contains(&finding.id.as_str())
}

/// The inputs of a summary, with the values that all its parts need.
struct SummaryContext<'r> {
    outcome: &'r Outcome,
    plans: &'r [Plan],
    verdict: Verdict<'r>,
    /// The messages that are lost if the store is started unchanged. All counts are zero if they
    /// are not known.
    losses: LossCount,
    language: Language,
}

impl<'r> SummaryContext<'r> {
    fn new(outcome: &'r Outcome, plans: Option<&'r [Plan]>, language: Language) -> Self {
        let all = plans.unwrap_or_default();
        let verdict = Verdict::new(outcome, plans);
        let losses = verdict.unrepaired.and_then(|plan| plan.expect.losses);
        // The outcome of an edited store also counts the messages that the edit has destroyed.
        let losses = outcome.losses.filter(|_| is_edited(outcome)).or(losses);
        Self {
            outcome,
            plans: all,
            verdict,
            losses: losses.or(outcome.losses).unwrap_or_default(),
            language,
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
        self.verdict.unrepaired.map_or(&[], |plan| &plan.history)
    }

    /// Returns the finding of the first claim that is broken if the store is started unchanged.
    fn contradiction(&self) -> Option<&'r Finding> {
        self.verdict.unrepaired?.contradictions().next()
    }

    /// Counts the user messages that are permanently lost if the store is started unchanged.
    fn lost_user_message_count(&self) -> u64 {
        let effects = self.verdict.unrepaired.and_then(|plan| plan.expect.effects);
        let lost = self.losses.permanently_lost_user_messages();
        lost.saturating_add(effects.unwrap_or_default().unlisted_losses())
    }
}

/// Joins sentences, or returns `None` if there are none.
fn join_sentences(parts: impl IntoIterator<Item = Sentence>) -> Option<Sentence> {
    let all = parts.into_iter().fold(Sentence::default(), Sentence::then);
    Some(all).filter(|all| !all.is_empty())
}
