//! The verdict as one value with its chips.

use crate::decode::num::long_of;
use crate::facts;
use crate::language::{FindingText, Language, Sentence, keys, numbers};
use crate::model::replay::map::StoreStateAtStep;
use crate::model::replay::rule::Phase;
use crate::model::result::outcome::EndKind;
use crate::model::result::plan::Plan;
use crate::model::versions::release::VersionSource;
use crate::model::{Finding, Outcome, Severity, Step};
use crate::view_model::Tone;
use crate::view_model::common::steps;
use crate::view_model::compare::side_by_side::RecoveryComparison;
use crate::view_model::results::reconcile::unlisted_losses;
use crate::view_model::results::verdict::*;
use crate::view_model::summary::startup_result;

/// Returns two sentences for a finding about retention: what is deleted soon after startup, and how
/// to prevent it.
pub fn describe_retention(finding: &Finding, language: Language) -> [Sentence; 2] {
    [FindingText::Headline, FindingText::Next]
        .map(|kind| language.sentence(&kind.key(&finding.id), &finding.facts))
}

/// Says whether the broker starts, and what recovery truncates or loses.
pub fn headline(outcome: &Outcome, _amounts: &Amounts, language: Language) -> Sentence {
    startup_result(outcome, language)
}

impl RecoveryComparison {
    /// Returns the headline of the second recovery's verdict.
    #[doc(hidden)]
    pub fn headline(&self, language: Language) -> Sentence {
        startup_result(&self.outcome, language)
    }
}

/// Returns true if recovery discards intact messages, which a repair plan could save.
pub fn discards_intact_messages(outcome: &Outcome) -> bool {
    outcome.end.is_loaded() && outcome.losses.is_some_and(|losses| losses.readable > 0)
}

/// The localized verdict of one recovery.
#[derive(Clone, Debug, PartialEq)]
pub struct Verdict {
    pub tone: Tone,
    pub headline: Sentence,
    /// The reasons for the verdict, and its consequences.
    pub because: Vec<Sentence>,
    /// What to do, based only on the simulated startup. [`crate::view_model::advice::sentence`]
    /// also takes the repair plans into account.
    pub next: Sentence,
    pub chips: Vec<ReasonChip>,
    pub tiles: Vec<StatTile>,
}

impl Verdict {
    /// Returns true if recovery found no reason to delay starting the broker.
    pub fn may_start(&self) -> bool {
        matches!(self.tone, Tone::Verified | Tone::Trusted)
    }
}

/// A short label with one reason for the verdict. A click on it selects its step.
#[derive(Clone, Debug, PartialEq)]
pub struct ReasonChip {
    pub text: Sentence,
    pub tone: Tone,
    pub step: Option<u32>,
}

impl VerdictData {
    /// Renders the verdict in a language.
    pub fn verdict(&self, outcome: &Outcome, language: Language) -> Verdict {
        let amounts = &self.amounts;
        Verdict {
            tone: verdict_tone(outcome, amounts),
            headline: headline(outcome, amounts, language),
            because: verdict_reasons(outcome, self, language),
            next: advice_to_copy_older_files(outcome, language)
                .then(advice_without_plans(outcome, language)),
            chips: reason_chips(outcome, self, language),
            tiles: stat_tiles(outcome, amounts, language),
        }
    }
}

/// Computes and renders the verdict of an outcome. `last` is the state of the store after the last
/// recovery step.
pub fn verdict(outcome: &Outcome, last: &StoreStateAtStep, language: Language) -> Verdict {
    VerdictData::new(outcome, last).verdict(outcome, language)
}

fn verdict_tone(outcome: &Outcome, amounts: &Amounts) -> Tone {
    match outcome.end.kind {
        EndKind::Started
            if amounts.dropped == 0
                && outcome.losses.is_none_or(|losses| losses.lost() == 0)
                && !has_lost_entries(&outcome.counts)
                && !outcome.is_limited()
                && outcome.hazards().next().is_none() =>
        {
            // A log that recovery did not read must not be shown as verified.
            match (amounts.verified, amounts.unread) {
                (0, 1..) => Tone::Trusted,
                _ => Tone::Verified,
            }
        }
        EndKind::Started => Tone::Warn,
        EndKind::Refused | EndKind::Hangs | EndKind::Unreadable => Tone::Lost,
    }
}

/// Returns the short reason labels (chips) of the verdict. First come those for an assumed release,
/// for parts that were not simulated, and for harmful effects of startup (hazards). The rest are in
/// step order: one for each recovery rule that has a short text, and one for the step that ends the
/// scan or the startup.
fn reason_chips(outcome: &Outcome, data: &VerdictData, language: Language) -> Vec<ReasonChip> {
    let mut chips = Vec::new();
    if outcome.broker.version_source() != VersionSource::Given {
        let broker = &outcome.broker;
        let facts = facts! { family = broker.family.clone(), release = broker.release.clone() };
        chips.push(ReasonChip {
            text: language.sentence(keys::CHIP_RELEASE_ASSUMED, &facts),
            tone: Tone::Plain,
            step: None,
        });
    }
    for finding in outcome.limits() {
        chips.push(ReasonChip {
            text: language.sentence(&FindingText::Chip.key(&finding.id), &finding.facts),
            tone: match finding.severity {
                Severity::Error | Severity::Warning => Tone::Warn,
                Severity::Info => Tone::Plain,
            },
            step: None,
        });
    }
    for hazard in outcome.hazards() {
        chips.push(ReasonChip {
            text: language.sentence(&FindingText::Chip.key(&hazard.id), &hazard.facts),
            tone: Tone::Warn,
            step: hazard.depends_on.as_ref().map(|dependency| dependency.step),
        });
    }
    let notable_steps = data
        .notable
        .iter()
        .filter_map(|number| steps::step(&outcome.trace, *number));
    chips.extend(notable_steps.filter_map(|step| step_chip(outcome, data, step, language)));
    chips
}

/// Returns the chip of a step that ends a healthy scan, has a short text for its rule, or decides a
/// loss. Any other step has none.
fn step_chip(
    outcome: &Outcome,
    data: &VerdictData,
    step: &Step,
    language: Language,
) -> Option<ReasonChip> {
    let is_deciding = step.number == data.deciding;
    let key = format!("chip.{}", step.rule);
    let tone = if is_deciding {
        steps::tone(outcome, step)
    } else {
        Tone::Plain
    };
    // The scan of a healthy log also has a last step. That step gets a label with the end offset,
    // but is not coloured as damage.
    let ends_healthy_scan = is_deciding && tone == Tone::Plain && step.phase == Phase::Scan;
    let text = if ends_healthy_scan && let Some(offset) = data.amounts.process_offset {
        language.sentence(keys::CHIP_END, &facts! { offset = offset })
    } else if language.find(&key).is_some() {
        language.sentence(&key, &step.facts)
    } else if tone == Tone::Lost {
        steps::sentence(step, language)
    } else {
        return None;
    };
    Some(ReasonChip {
        text,
        tone,
        step: Some(step.number),
    })
}

/// Returns the tile that completes the timeline's count of lost messages to the summary's.
pub fn unlisted_losses_tile(plans: &[Plan], language: Language) -> Option<StatTile> {
    let value = long_of(unlisted_losses(plans)?);
    Some(StatTile {
        id: "unlisted",
        label: language.text(keys::TILE_UNLISTED),
        value,
        shown: numbers::grouped(value),
        exact: numbers::grouped(value),
        tone: Tone::Lost,
    })
}
