//! Says in a few words what problems cost as it is, and after the steps.

use super::cause::prevents_skips;
use super::{SummaryContext, uncounted};
use crate::Tone;
use storescope_advice::{AdvisedStep, Consequence, Problem, StepKind, repeats_uncounted};
use storescope_language::{FindingText, Language, keys};
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::harm::Harm;
use storescope_model::result::outcome::EndKind;
use storescope_model::result::problem::Remedy;

/// A cell names this many harms, the most serious first.
const MAX_HARMS: usize = 2;

/// The two costs of some problems, as the cells of a table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CostLabels {
    /// One line for each harm.
    pub as_it_is: Vec<String>,
    pub after_steps: Vec<String>,
    /// `Lost` if starting as it is loses messages or stops a service, `Unread` if absent files
    /// decide that, and otherwise `Warn`.
    pub tone: Tone,
}

impl CostLabels {
    /// Returns both costs, each with all its harms on one line.
    pub fn joined(&self, language: Language) -> [String; 2] {
        let comma = language.text(keys::HAPPENED_COMMA);
        let continue_with = |line: String, harm: &String| {
            let (first, rest) = harm.split_at_checked(1).unwrap_or(("", harm));
            [&line, comma, &first.to_ascii_lowercase(), rest].concat()
        };
        [&self.as_it_is, &self.after_steps].map(|harms| {
            let first = harms.first().cloned().unwrap_or_default();
            harms.iter().skip(1).fold(first, continue_with)
        })
    }

    /// Returns true if nothing of the cost is left after the repair. A node's summary file stores
    /// only these labels, so they have to say it.
    pub(super) fn is_avoided(&self, language: Language) -> bool {
        let is_after = |key| self.after_steps == [language.text(key)];
        is_after(keys::HARM_AVOIDED)
            || is_after(keys::HARM_NONE) && self.as_it_is != self.after_steps
    }
}

pub(super) fn cost_labels(context: &SummaryContext<'_>, problems: &[&Problem]) -> CostLabels {
    let mut consequences = context.diagnosis.consequences(problems);
    let is_serious = consequences.iter().any(Consequence::is_serious);
    let is_counted = problems.iter().any(|it| it.lost_as_it_is() > Some(0));
    let findings = problems.iter().flat_map(|problem| &problem.findings);
    let mut stated = findings.filter_map(|it| context.finding_text(FindingText::CostLabel, it));
    let stated = stated.next().filter(|_| !is_counted);
    let tone = if is_serious || stated.is_some() {
        Tone::Lost
    } else {
        Tone::Warn
    };
    let mut remedies = problems.iter().flat_map(|problem| &problem.remedies);
    let is_prevented =
        remedies.any(Remedy::applies_plan) && leaves_only_side_effects(&consequences);
    let own = own_labels(context, problems, &mut consequences);
    let repeats_more = problems.iter().any(|problem| repeats_uncounted(problem));
    let replay = replay_label(context, problems, &consequences);
    let mut labels = labels(context, consequences, repeats_more, tone);
    labels.after_steps.splice(..0, replay);
    labels.as_it_is.splice(..0, own);
    if is_prevented {
        (labels.after_steps).insert(0, context.text(keys::HARM_AVOIDED).to_string());
    }
    if let Some(label) = stated {
        let is_unchanged = labels.after_steps == labels.as_it_is;
        labels.as_it_is = vec![label.to_string()];
        if is_unchanged {
            labels.after_steps.clone_from(&labels.as_it_is);
        }
    }
    // Equal costs would hide what the repair is for.
    if labels.as_it_is == labels.after_steps
        && problems.iter().any(|it| prevents_skips(context, it))
    {
        (labels.as_it_is).push(describe_harm(context, Harm::Skipped, None, false));
    }
    labels
}

/// Returns the findings' own words for the harms that have no count, and removes those harms from
/// the cost as it is.
fn own_labels(
    context: &SummaryContext<'_>,
    problems: &[&Problem],
    [now, _]: &mut [Consequence; 2],
) -> Vec<String> {
    let Consequence::Harms { harms, .. } = now else {
        return Vec::new();
    };
    let own = uncounted::of_problems(context, FindingText::HarmLabel, problems.iter().copied());
    uncounted::remove_worded(harms, &own);
    own.into_iter().map(|(_, label)| label).collect()
}

/// Says so if the steps send groups back to the first offset. The counted redeliveries are only a
/// small part of that.
fn replay_label(
    context: &SummaryContext<'_>,
    problems: &[&Problem],
    [_, after]: &[Consequence; 2],
) -> Option<String> {
    let mut steps = context.diagnosis.steps().iter();
    steps.find(|step| matches!(step.kind, StepKind::ChooseFirstOffsets))?;
    let role = FindingRole::LacksCommittedOffsets;
    problems.iter().find_map(|it| it.finding_with_role(role))?;
    matches!(after, Consequence::Harms { .. })
        .then(|| context.text(keys::HARM_REPLAYED).to_string())
}

/// Returns true if the cost after the steps alone would not say what becomes of a serious harm.
fn leaves_only_side_effects([now, after]: &[Consequence; 2]) -> bool {
    use Harm::{EarlyDelivery, LostIndex, Redelivery, ShiftedOffsets};
    let is_side_effect = |harm| {
        matches!(
            harm,
            &(EarlyDelivery | ShiftedOffsets | Redelivery | LostIndex)
        )
    };
    now.is_serious()
        && matches!(after, Consequence::Harms { harms, .. } if harms.keys().all(is_side_effect))
}

/// Returns the costs of `count` messages that absent files may explain.
pub(super) fn uncertain_costs(context: &SummaryContext<'_>, count: u64) -> CostLabels {
    let label = context.count_sentence(keys::HARM_UNCERTAIN, count);
    CostLabels {
        as_it_is: vec![label.to_string()],
        after_steps: vec![context.text(keys::HARM_UNKNOWN).to_string()],
        tone: Tone::Unread,
    }
}

/// Returns the costs of the problems that call for no step, such as the redeliveries of any crash.
pub(super) fn other_costs(context: &SummaryContext<'_>) -> Option<CostLabels> {
    Some(labels(
        context,
        context.diagnosis.other_consequences()?,
        false,
        Tone::Plain,
    ))
}

/// `repeats_more` is true if there are more duplicates than the `consequences` count.
fn labels(
    context: &SummaryContext<'_>,
    consequences: [Consequence; 2],
    repeats_more: bool,
    tone: Tone,
) -> CostLabels {
    let [as_it_is, after_steps] = consequences.map(|it| describe(context, it, repeats_more));
    CostLabels {
        as_it_is,
        after_steps,
        tone,
    }
}

fn describe(
    context: &SummaryContext<'_>,
    consequence: Consequence,
    repeats_more: bool,
) -> Vec<String> {
    let analyses_again = (context.diagnosis.steps().iter()).any(AdvisedStep::analyses_again);
    let key = match consequence {
        Consequence::Harms {
            harms,
            is_lower_bound,
        } => {
            let may_be_more = |harm| match harm {
                Harm::LostMessages => is_lower_bound,
                Harm::Redelivery => repeats_more,
                _ => false,
            };
            let harms = harms.into_iter().take(MAX_HARMS);
            return harms
                .map(|(harm, amount)| describe_harm(context, harm, amount, may_be_more(harm)))
                .collect();
        }
        Consequence::TornBytes(bytes) => {
            return vec![
                context
                    .language
                    .plain(keys::HARM_TORN, &facts! { bytes = bytes }),
            ];
        }
        Consequence::PartlyExported {
            destroyed,
            exported,
            is_lower_bound,
        } => {
            let mut facts = context.amount(destroyed, is_lower_bound);
            facts.extend(facts! { exported = exported });
            return vec![context.language.plain(keys::HARM_PARTLY_EXPORTED, &facts)];
        }
        Consequence::NoLoss => keys::HARM_NONE,
        Consequence::Unknown => keys::HARM_UNKNOWN,
        Consequence::Overwritten => keys::HARM_OVERWRITTEN,
        Consequence::Exported => keys::HARM_EXPORTED,
        Consequence::AlreadyLost => keys::HARM_PAST,
        Consequence::DependsOnRestore => keys::HARM_RESTORED,
        Consequence::Avoided => keys::HARM_AVOIDED,
        Consequence::AvoidedByHand => keys::HARM_AVOIDED_BY_HAND,
        Consequence::DependsOnStep if analyses_again => keys::HARM_BY_HAND,
        Consequence::DependsOnStep => keys::HARM_DEPENDS,
    };
    vec![context.text(key).to_string()]
}

fn describe_harm(
    context: &SummaryContext<'_>,
    harm: Harm,
    amount: Option<u64>,
    is_lower_bound: bool,
) -> String {
    let facts = amount.map(|n| context.amount(n, is_lower_bound));
    let key = match (harm, amount) {
        (Harm::LostMessages | Harm::LostRecords, None) => keys::HARM_MAY_LOSE,
        (Harm::Redelivery, Some(_)) if is_lower_bound => keys::HARM_REDELIVERED_AT_LEAST,
        (Harm::FailedStartup, _) if context.outcome.end.runs_without_directory() => {
            keys::HARM_OFFLINE
        }
        (Harm::Hang, _) if context.outcome.end.kind != EndKind::Hangs => keys::HARM_STALLS,
        _ => text_key(harm),
    };
    context
        .sentence(key, &facts.unwrap_or_default())
        .to_string()
}

fn text_key(harm: Harm) -> &'static str {
    match harm {
        Harm::FailedStartup => keys::HARM_FAILS,
        Harm::Hang => keys::HARM_HANGS,
        Harm::Unserved => keys::HARM_UNSERVED,
        Harm::LostMessages | Harm::LostRecords => keys::HARM_LOST,
        Harm::Altered => keys::HARM_ALTERED,
        Harm::Skipped => keys::HARM_SKIPPED,
        Harm::FailedWrites => keys::HARM_FAILED_WRITES,
        Harm::AbortedDelivered => keys::HARM_ABORTED,
        Harm::IncompleteRepair => keys::HARM_INCOMPLETE,
        Harm::BlockedConsumers | Harm::StuckTransactions => keys::HARM_STUCK,
        Harm::LostMetadata => keys::HARM_METADATA,
        Harm::ShiftedInternalOffsets | Harm::ShiftedOffsets => keys::HARM_SHIFTED,
        Harm::ChangedTransactions => keys::HARM_TRANSACTIONS,
        Harm::EarlyDelivery => keys::HARM_EARLY,
        Harm::LostByCrash => keys::HARM_NEXT_CRASH,
        Harm::Refetch | Harm::RefetchInternal => keys::HARM_REFETCHED,
        Harm::LostInternal => keys::HARM_INTERNAL,
        Harm::Redelivery => keys::HARM_REDELIVERED,
        Harm::LostIndex => keys::HARM_INDEX,
        Harm::Retention => keys::HARM_RETENTION,
        Harm::Nothing => keys::HARM_NONE,
    }
}
