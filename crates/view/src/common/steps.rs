//! The list of recovery steps: its rows, and the text and colour of each step.

use crate::Tone;
use storescope_language::{Language, Sentence, keys, sentence};
use storescope_model::replay::rule::{Phase, StepKind};
use storescope_model::{Facts, Outcome, Step, Trace};

/// A row in the list of steps.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StepRow {
    Step {
        number: u32,
    },
    /// The steps from `first` to `last` as one row. If the group is open, each of them also follows
    /// in its own row.
    Group {
        first: u32,
        last: u32,
        open: bool,
    },
}

impl StepRow {
    /// Returns the number of the recovery step that a click on this row selects. A collapsed group
    /// selects its last step, to show the state after the group.
    pub fn selected_step(&self) -> u32 {
        match self {
            Self::Step { number } => *number,
            Self::Group {
                first, open: true, ..
            } => *first,
            Self::Group { last, .. } => *last,
        }
    }

    /// Returns true if this row represents the step. An open group represents none, because its
    /// steps have their own rows.
    pub fn contains_step(&self, step: u32) -> bool {
        match self {
            Self::Step { number } => *number == step,
            Self::Group { open: true, .. } => false,
            Self::Group { first, last, .. } => (*first..=*last).contains(&step),
        }
    }
}

/// Returns the index of the row that represents a step.
pub(crate) fn row_index_of(rows: &[StepRow], step: u32) -> Option<usize> {
    let begun = rows.partition_point(|row| {
        let (StepRow::Step { number: first } | StepRow::Group { first, .. }) = row;
        *first <= step
    });
    let at = begun.checked_sub(1)?;
    rows.get(at)?.contains_step(step).then_some(at)
}

/// Returns the text key of the short label for a kind of step.
pub fn kind_key(kind: StepKind) -> &'static str {
    match kind {
        StepKind::Notice => keys::KIND_NOTICE,
        StepKind::Choice => keys::KIND_CHOICE,
        StepKind::Accept => keys::KIND_ACCEPT,
        StepKind::Reject => keys::KIND_REJECT,
        StepKind::Cut => keys::KIND_CUT,
        StepKind::Rebuild => keys::KIND_REBUILD,
        StepKind::Refuse => keys::KIND_REFUSE,
        StepKind::Hang => keys::KIND_HANG,
        StepKind::Limit => keys::KIND_LIMIT,
    }
}

/// Returns the step with this number, counting from 1.
pub fn step(trace: &Trace, number: u32) -> Option<&Step> {
    trace.step(number)
}

/// Returns the colour of a step. Even the scan of a healthy log ends with a rejected record, so a
/// rejection during the scan is only coloured as damage if data is truncated.
pub fn tone(outcome: &Outcome, step: &Step) -> Tone {
    let ledger = &outcome.ledger;
    let cut = ledger.cut_readable.bytes > 0 || ledger.cut_unreadable.bytes > 0;
    match step.kind {
        StepKind::Reject if matches!(step.phase, Phase::Scan | Phase::Check) && !cut => Tone::Plain,
        StepKind::Cut if truncates_only_zeros(step) => Tone::Plain,
        StepKind::Notice | StepKind::Choice | StepKind::Accept => Tone::Plain,
        StepKind::Rebuild => Tone::Rebuilt,
        StepKind::Limit => Tone::Warn,
        StepKind::Reject | StepKind::Cut | StepKind::Refuse | StepKind::Hang => Tone::Lost,
    }
}

/// Returns true if a truncation removes only zeros.
fn truncates_only_zeros(step: &Step) -> bool {
    let zeros = step.facts.get("zeros");
    zeros.is_some() && zeros == step.facts.get("bytes")
}

/// Describes what the broker does in a step.
pub fn sentence(step: &Step, language: Language) -> Sentence {
    let key = if truncates_only_zeros(step) {
        format!("rule.{}.zeros", step.rule)
    } else {
        format!("rule.{}", step.rule)
    };
    let sentence = language.sentence(&key, &step.facts);
    if step.count == 1 {
        return sentence;
    }
    let times = storescope_model::facts! { n = step.count };
    sentence.then(language.sentence(keys::STEPS_TIMES, &times))
}

/// Returns a sentence that names the broker's bug report for a recovery rule, if the simulated
/// release still has that bug.
pub fn describe_known_bug(outcome: &Outcome, rule: &str, language: Language) -> Option<Sentence> {
    let fault = outcome.rules.get(rule)?.fault_of(&outcome.broker.release)?;
    let facts = storescope_model::facts! { issue = fault.issue.to_string(), release = fault.mended.to_string() };
    Some(language.sentence(keys::RULE_FAULT, &facts))
}

/// Describes a recovery rule that applied many times within one step. Only the count was recorded,
/// so a text with placeholders cannot be filled. Returns the first of the texts `tally.<id>` and
/// `rule.<id>` that has no placeholders, or else the rule's ID.
pub fn tally_sentence(rule: &str, language: Language) -> Sentence {
    let keys = [format!("tally.{rule}"), format!("rule.{rule}")];
    let slotless = keys
        .iter()
        .filter_map(|key| language.find(key))
        .find(|text| sentence::slots(text).is_empty());
    match slotless {
        Some(text) => sentence::fill(text, &Facts::new(), language),
        None => Sentence::plain(rule),
    }
}
