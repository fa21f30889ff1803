//! Describes the comparison of two recoveries: the results that differ, and the steps at which the
//! recoveries diverge.

use crate::common::steps;
use crate::results::verdict::{self, Amounts};
use serde::{Deserialize, Serialize};
use storescope_bytes::decode::num::{long_len, long_of};
use storescope_language::{FindingText, Language, Sentence, keys, numbers};
use storescope_model::contents::log_pair::{EntryTotals, LogComparison};
use storescope_model::effect::Cure;
use storescope_model::facts;
use storescope_model::harm::Harm;
use storescope_model::ids::{self, totals};
use storescope_model::replay::map::StoreMap;
use storescope_model::replay::rule::RuleCitation;
use storescope_model::replay::trace::Mark;
use storescope_model::result::difference::{
    self, AffectedMessageCount, ComparedVerdictField, OutcomeDifference, StepAlignment, UNUSED_MARK,
};
use storescope_model::result::outcome::{Amount, EndKind, Outcome};
use storescope_model::{Fact, Step};

/// One value that is compared between two recoveries: its label, and its text for the left and the
/// right recovery.
#[derive(Clone, Debug, PartialEq)]
pub struct ComparedValue {
    pub label: String,
    pub left: String,
    pub right: String,
}

/// Formats one compared value.
pub(crate) fn compared_value(field: &ComparedVerdictField, language: Language) -> ComparedValue {
    match field {
        ComparedVerdictField::End {
            left,
            right,
            left_rule,
            right_rule,
        } => ComparedValue {
            label: language.text(keys::DIFFERS_END).to_owned(),
            left: ending_label(*left, left_rule.as_deref(), language).to_owned(),
            right: ending_label(*right, right_rule.as_deref(), language).to_owned(),
        },
        ComparedVerdictField::Mark { mark, left, right } => ComparedValue {
            label: mark.0.to_string(),
            left: mark_value_text(mark, *left, language),
            right: mark_value_text(mark, *right, language),
        },
        ComparedVerdictField::Ledger { part, left, right } => ComparedValue {
            label: language.text(byte_total_text_key(part)).to_owned(),
            left: amount_text(*left, language),
            right: amount_text(*right, language),
        },
        ComparedVerdictField::Count { count, left, right } => ComparedValue {
            label: language.text(entry_count_text_key(count)).to_owned(),
            left: numbers::grouped(long_of(*left)),
            right: numbers::grouped(long_of(*right)),
        },
        ComparedVerdictField::Hazard {
            hazard,
            left,
            right,
        } => ComparedValue {
            label: language.plain(&FindingText::Chip.key(hazard), &facts! {}),
            left: hazard_cost_text(*left, language),
            right: hazard_cost_text(*right, language),
        },
    }
}

fn mark_value_text(mark: &Mark, value: Option<i64>, language: Language) -> String {
    match value {
        Some(UNUSED_MARK) => "–".to_owned(),
        Some(time) if mark.is_time() => language.time(time),
        Some(offset) => numbers::offset(offset),
        None => language.text(keys::DIFFERS_NONE).to_owned(),
    }
}

fn hazard_cost_text(cost: Option<AffectedMessageCount>, language: Language) -> String {
    match cost.map(|cost| cost.messages) {
        None => language.text(keys::DIFFERS_NOT).to_owned(),
        Some(None) => language.text(keys::DIFFERS_SO).to_owned(),
        Some(Some(messages)) => {
            let facts = facts! { messages = messages };
            language.plain(keys::DIFFERS_MESSAGES, &facts)
        }
    }
}

/// A row of the full two-column comparison.
#[derive(Clone, Debug, PartialEq)]
pub struct ComparisonRow {
    /// The text key of the heading that the row is listed under.
    pub group: &'static str,
    /// The name of the compared value in the outcome's JSON.
    pub id: String,
    pub row: ComparedValue,
    pub is_otherwise: bool,
}

/// Returns every value of the two verdicts, including those that are equal.
pub fn comparison_rows(left: &Outcome, right: &Outcome, language: Language) -> Vec<ComparisonRow> {
    let line = |one: &ComparedVerdictField| {
        let (group, id) = match one {
            ComparedVerdictField::End { .. } => (keys::BESIDE_START, "end"),
            ComparedVerdictField::Mark { mark, .. } => (keys::BESIDE_MARKS, &*mark.0),
            ComparedVerdictField::Ledger { part, .. } => (keys::BESIDE_LEDGER, part.as_str()),
            ComparedVerdictField::Count { count, .. } => (keys::BESIDE_COUNTS, count.as_str()),
            ComparedVerdictField::Hazard { hazard, .. } => (keys::BESIDE_HAZARDS, hazard.as_str()),
        };
        ComparisonRow {
            group,
            id: id.to_owned(),
            row: compared_value(one, language),
            is_otherwise: one.is_different(),
        }
    };
    let all = difference::compare_verdict_fields(left, right);
    all.iter().map(line).collect()
}

/// Says in a few words why the broker will not run, or returns `None` if it will.
pub fn failure_label(outcome: &Outcome, language: Language) -> Option<&'static str> {
    let (kind, rule) = difference::ending_of(outcome);
    (kind != EndKind::Started).then(|| ending_label(kind, rule.as_deref(), language))
}

/// Says in a few words how a startup ends. `rule` is the rule or the finding that decides it.
fn ending_label(kind: EndKind, rule: Option<&str>, language: Language) -> &'static str {
    let cure = rule.and_then(ids::find).map(|(_, effect)| effect.cure);
    language.text(match kind {
        _ if cure == Some(Cure::OtherVersion) => keys::DIFFERS_CANNOT_READ,
        EndKind::Started => keys::DIFFERS_STARTS,
        EndKind::Refused => keys::DIFFERS_REFUSES,
        EndKind::Hangs => keys::DIFFERS_HANGS,
        EndKind::Unreadable => keys::DIFFERS_UNREADABLE,
    })
}

fn byte_total_text_key(part: &str) -> &'static str {
    match part {
        totals::KEPT => keys::REPORT_LEDGER_KEPT,
        totals::CUT_READABLE => keys::REPORT_LEDGER_CUT_READABLE,
        totals::CUT_UNREADABLE => keys::REPORT_LEDGER_CUT_UNREADABLE,
        totals::BLANK => keys::REPORT_LEDGER_BLANK,
        totals::UNWRITTEN => keys::REPORT_LEDGER_UNWRITTEN,
        totals::UNREAD => keys::REPORT_LEDGER_UNREAD,
        _ => keys::REPORT_LEDGER_TOTAL,
    }
}

fn entry_count_text_key(count: &str) -> &'static str {
    match count {
        totals::QUEUE_ENTRIES_REBUILT => keys::TILE_QUEUE_REBUILT,
        totals::QUEUE_ENTRIES_CUT => keys::TILE_QUEUE_CUT,
        totals::INDEX_ENTRIES_REBUILT => keys::TILE_INDEX_REBUILT,
        _ => keys::TILE_INDEX_LOST,
    }
}

fn amount_text(amount: Amount, language: Language) -> String {
    let facts = facts! { bytes = amount.bytes, messages = amount.messages.unwrap_or(0) };
    let key = if amount.messages.is_some_and(|messages| messages > 0) {
        keys::DIFFERS_AMOUNT
    } else {
        keys::DIFFERS_BYTES
    };
    language.plain(key, &facts)
}

/// Describes how other broker releases that could have written the store would recover it. One
/// sentence lists the releases with the same verdict, and each group of releases with a different
/// verdict gets its own sentence.
pub(crate) fn describe_other_releases(outcome: &Outcome, language: Language) -> Vec<Sentence> {
    let (same, other): (Vec<_>, Vec<_>) = outcome
        .candidates
        .iter()
        .partition(|candidate| candidate.differs.is_empty());
    let mut sentences = Vec::new();
    let names: Vec<&str> = same
        .iter()
        .flat_map(|candidate| &candidate.releases)
        .map(String::as_str)
        .collect();
    if !names.is_empty() {
        let facts = facts! { releases = names.join(", ") };
        sentences.push(language.sentence(keys::CANDIDATES_SAME, &facts));
    }
    for candidate in other {
        // With many partitions, one difference in a rule changes hundreds of figures.
        const MAX_LISTED: usize = 5;
        let differs = &candidate.differs;
        let main =
            describe_main_difference(differs, language).filter(|_| differs.len() > MAX_LISTED);
        let facts = facts! {
            releases = candidate.releases.join(", "),
            what = main.unwrap_or_else(|| describe_differences(differs, language)),
        };
        sentences.push(language.sentence(keys::CANDIDATES_DIFFER, &facts));
    }
    sentences
}

/// Lists all differences in one line, the worst first.
pub fn describe_differences(differs: &[ComparedVerdictField], language: Language) -> String {
    let rows: Vec<String> = worst_first(differs)
        .into_iter()
        .map(|differs| describe_difference(differs, language))
        .collect();
    rows.join(language.text(keys::CANDIDATES_AND))
}

/// Describes the most important difference, and says how many others there are.
pub fn describe_main_difference(
    differs: &[ComparedVerdictField],
    language: Language,
) -> Option<String> {
    let differs = worst_first(differs);
    let what = describe_difference(differs.first()?, language);
    let more = differs.len().saturating_sub(1);
    if more == 0 {
        return Some(what);
    }
    Some(language.plain(keys::DIFFERS_AND_MORE, &facts! { what = what, n = more }))
}

/// Sorts the differences by their harm. If the other version cannot be simulated, it has no values
/// to compare, and only that difference remains.
fn worst_first(differs: &[ComparedVerdictField]) -> Vec<&ComparedVerdictField> {
    let mut sorted = Vec::from_iter(differs);
    sorted.sort_by_cached_key(|differs| (harm_of(differs), importance_rank(differs)));
    if let Some(ComparedVerdictField::End {
        right: EndKind::Unreadable,
        ..
    }) = sorted.first()
    {
        sorted.truncate(1);
    }
    sorted
}

fn harm_of(differs: &ComparedVerdictField) -> Harm {
    match differs {
        ComparedVerdictField::End { .. } => Harm::FailedStartup,
        ComparedVerdictField::Hazard { hazard, .. } => {
            ids::find(hazard).map_or(Harm::Nothing, |(_, effect)| effect.harm)
        }
        ComparedVerdictField::Ledger { part: total, .. }
        | ComparedVerdictField::Count { count: total, .. } => match total.as_str() {
            totals::CUT_READABLE => Harm::LostMessages,
            totals::CUT_UNREADABLE => Harm::LostRecords,
            totals::QUEUE_ENTRIES_CUT => Harm::LostInternal,
            totals::INDEX_ENTRIES_LOST => Harm::LostIndex,
            _ => Harm::Nothing,
        },
        ComparedVerdictField::Mark { .. } => Harm::Nothing,
    }
}

/// Ranks a difference by importance, with 0 as the highest: first whether the broker starts, then
/// what is lost, then what is rebuilt.
pub(crate) fn importance_rank(differs: &ComparedVerdictField) -> u8 {
    match differs {
        ComparedVerdictField::End { .. } => 0,
        ComparedVerdictField::Ledger { part, .. }
            if part == totals::CUT_READABLE || part == totals::CUT_UNREADABLE =>
        {
            1
        }
        ComparedVerdictField::Hazard { .. } => 2,
        ComparedVerdictField::Count { .. } => 3,
        ComparedVerdictField::Mark { mark, .. } if !mark.is_time() => 4,
        ComparedVerdictField::Ledger { part, .. } if part == totals::UNREAD => 5,
        ComparedVerdictField::Ledger { .. } => 6,
        ComparedVerdictField::Mark { .. } => 7,
    }
}

/// Describes one difference, in the form "the right side's value instead of the left side's value".
fn describe_difference(differs: &ComparedVerdictField, language: Language) -> String {
    let row = compared_value(differs, language);
    let key = match differs {
        ComparedVerdictField::End { .. } => keys::CANDIDATES_END,
        ComparedVerdictField::Hazard { right: None, .. } => keys::CANDIDATES_HAZARD_LESS,
        ComparedVerdictField::Hazard { left: None, .. } => keys::CANDIDATES_HAZARD_MORE,
        ComparedVerdictField::Hazard { .. } => keys::CANDIDATES_HAZARD,
        ComparedVerdictField::Ledger { part: total, .. }
        | ComparedVerdictField::Count { count: total, .. } => match total.as_str() {
            totals::CUT_READABLE => keys::CANDIDATES_INTACT_TRUNCATED,
            totals::CUT_UNREADABLE => keys::CANDIDATES_DAMAGED_TRUNCATED,
            totals::KEPT => keys::CANDIDATES_VERIFIED,
            totals::QUEUE_ENTRIES_CUT => keys::CANDIDATES_QUEUE_CUT,
            totals::QUEUE_ENTRIES_REBUILT => keys::CANDIDATES_QUEUE_REBUILT,
            totals::INDEX_ENTRIES_LOST => keys::CANDIDATES_INDEX_LOST,
            totals::INDEX_ENTRIES_REBUILT => keys::CANDIDATES_INDEX_REBUILT,
            _ => keys::CANDIDATES_ROW,
        },
        ComparedVerdictField::Mark { .. } => keys::CANDIDATES_ROW,
    };
    let facts = facts! { label = row.label, left = row.left, right = row.right };
    language.plain(key, &facts)
}

/// A step that only one of two recoveries has, or that differs between them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct DivergentStep {
    pub left: Option<Step>,
    pub right: Option<Step>,
    /// The recovery rule that the left step applies, with its source reference. Without a left
    /// step, this is the right step's rule.
    pub rule: Option<RuleCitation>,
}

/// Returns the steps at which two recoveries diverge, in order.
pub fn divergent_steps<'o>(
    difference: &'o OutcomeDifference,
    left: &'o Outcome,
    right: &'o Outcome,
) -> impl Iterator<Item = DivergentStep> + 'o {
    difference
        .steps
        .iter()
        .filter_map(move |alignment| divergent_step(alignment, left, right))
}

/// Resolves a pair of aligned step numbers. Returns `None` if the steps do not visibly differ.
fn divergent_step(
    alignment: &StepAlignment,
    left_outcome: &Outcome,
    right_outcome: &Outcome,
) -> Option<DivergentStep> {
    let left_step = |number| steps::step(&left_outcome.trace, number);
    let right_step = |number| steps::step(&right_outcome.trace, number);
    let (left, right) = match *alignment {
        StepAlignment::Same { .. } => return None,
        StepAlignment::Otherwise { left, right } => (left_step(left), right_step(right)),
        StepAlignment::Left { left } => (left_step(left), None),
        StepAlignment::Right { right } => (None, right_step(right)),
    };
    // Skip a pair of steps that would read the same to the user. If the two differ in a way that
    // matters, later steps will differ visibly.
    if let (Some(left), Some(right)) = (left, right)
        && steps::sentence(left, Language::English) == steps::sentence(right, Language::English)
    {
        return None;
    }
    let rule = left.or(right).and_then(|step| {
        left_outcome
            .rules
            .get(&step.rule)
            .or(right_outcome.rules.get(&step.rule))
    });
    Some(DivergentStep {
        left: left.cloned(),
        right: right.cloned(),
        rule: rule.cloned(),
    })
}

/// Removes the steps, files and partitions of an outcome, and the notes that do not limit its
/// result.
fn discard_details(outcome: &mut Outcome) {
    outcome.trace = Default::default();
    outcome.rules.clear();
    outcome.files = Default::default();
    outcome.partitions.clear();
    outcome.map = StoreMap::default();
    outcome
        .findings
        .retain(|finding| finding.limits || finding.hazard.is_some() || finding.is_serious());
}

/// The parts of a second recovery that are needed to compare it with the first.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RecoveryComparison {
    /// The second outcome without its steps, files and partitions, and with only the findings that
    /// its headline uses.
    pub outcome: Outcome,
    pub amounts: Amounts,
    /// The differences between the verdicts. The first recovery is the left side.
    pub differs: Vec<ComparedVerdictField>,
    /// The first steps at which the recoveries diverge. Their `changes` are cleared, because the
    /// comparison does not show them.
    pub parted: Vec<DivergentStep>,
    /// The total number of divergent steps, including those that `parted` leaves out.
    pub all_parted: i64,
}

/// The maximum number of divergent steps that are listed.
const MAX_DIVERGENT_STEPS: usize = 400;

impl RecoveryComparison {
    /// Compares `other` with `first`, and discards the parts of `other` that the comparison does
    /// not show.
    pub fn new(first: &Outcome, mut other: Outcome) -> Self {
        let difference = difference::difference(first, &other);
        let mut divergent: Vec<DivergentStep> =
            divergent_steps(&difference, first, &other).collect();
        let divergent_count = long_len(divergent.len());
        divergent.truncate(MAX_DIVERGENT_STEPS);
        let sides = divergent
            .iter_mut()
            .flat_map(|pair| [&mut pair.left, &mut pair.right]);
        for step in sides.flatten() {
            step.changes.clear();
        }
        let final_state = other.map.at(&other.trace, u32::MAX);
        let amounts = verdict::amounts(&other, &final_state);
        discard_details(&mut other);
        Self {
            outcome: other,
            amounts,
            differs: difference.verdict,
            parted: divergent,
            all_parted: divergent_count,
        }
    }
}

/// Returns the comparison for a terminal: the differing results, then the divergent steps, marked
/// `<` for left and `>` for right.
pub fn terminal_lines(
    difference: &OutcomeDifference,
    left: &Outcome,
    right: &Outcome,
    language: Language,
) -> Vec<String> {
    const COLUMN_WIDTH: usize = 28;
    let mut lines = Vec::new();
    for (side, outcome) in [("left", left), ("right", right)] {
        let broker = &outcome.broker;
        lines.push(format!(
            "{side:<5} {} {}: {}",
            broker.family, broker.release, outcome.end.sentence
        ));
    }
    lines.push(String::new());
    if difference.verdict.is_empty() {
        lines.push(language.text(keys::DIFFERS_SAME).to_owned());
    }
    for field in &difference.verdict {
        let row = compared_value(field, language);
        lines.push(format!(
            "{:<COLUMN_WIDTH$} {:>COLUMN_WIDTH$} {:>COLUMN_WIDTH$}",
            row.label, row.left, row.right
        ));
    }
    lines.push(String::new());
    for divergent in divergent_steps(difference, left, right) {
        lines.extend(divergent_step_lines(&divergent, language));
    }
    lines
}

/// Returns one line for each side that has the step.
fn divergent_step_lines(divergent: &DivergentStep, language: Language) -> Vec<String> {
    let citation = divergent.rule.as_ref().map_or(String::new(), rule_citation);
    let mut lines = Vec::new();
    for (side, step) in [('<', &divergent.left), ('>', &divergent.right)] {
        let Some(step) = step else { continue };
        let sentence = steps::sentence(step, language);
        lines.push(format!(
            "{side} {:>5} {:<28} {sentence}{citation}",
            step.number, step.rule
        ));
    }
    lines
}

/// Describes the range of broker releases in which a recovery rule applies.
pub fn describe_rule_releases(rule: &RuleCitation, family: &str, language: Language) -> String {
    let until = rule.until.clone().unwrap_or_default();
    let facts = facts! { family = family.to_owned(), since = Fact::word(rule.since.clone()), until = Fact::word(until) };
    let key = match &rule.until {
        None => keys::RULE_SINCE,
        Some(until) if *until == rule.since => keys::RULE_ONLY,
        Some(_) => keys::RULE_UNTIL,
    };
    language.plain(key, &facts)
}

/// Returns a short citation of a recovery rule: its range of releases and its method in the
/// broker's source.
fn rule_citation(rule: &RuleCitation) -> String {
    let until = rule.until.as_ref();
    let until = until.map_or(String::new(), |until| format!(" to {until}"));
    format!(" [{}{until}; {}]", rule.since, rule.source)
}

/// Describes where the logs of two stores first differ, and which records only one of them has.
pub fn log_comparison_lines(log: &LogComparison, language: Language) -> Vec<String> {
    let Some(offset) = log.first_difference else {
        let facts = facts! { log = &log.log };
        return vec![language.plain(keys::LOGS_SAME, &facts)];
    };
    let facts = facts! { log = &log.log, offset = offset };
    let mut lines = vec![language.plain(keys::LOGS_DIFFER, &facts)];
    for (key, range) in [
        (keys::LOGS_ONLY_LEFT, log.only_left),
        (keys::LOGS_ONLY_RIGHT, log.only_right),
        (keys::LOGS_OTHER_BYTES, log.other_bytes),
    ] {
        lines.push(format!(
            "  {:<18} {}",
            language.text(key),
            describe_log_range(range, language)
        ));
    }
    lines
}

fn describe_log_range(range: EntryTotals, language: Language) -> String {
    let (Some(first), Some(last)) = (range.first, range.last) else {
        return language.text(keys::LOGS_NOTHING).to_owned();
    };
    let facts = facts! { n = range.entries, bytes = range.bytes, first = first, last = last };
    language.plain(keys::LOGS_HELD, &facts)
}

#[cfg(test)]
mod tests {
    use crate::fixture;
    use storescope_model::result::difference::{StepAlignment, difference, verdict_differences};

    #[test]
    fn an_outcome_does_not_differ_from_itself() {
        let outcome = fixture::crashed_outcome();
        let difference = difference(&outcome, &outcome);
        assert!(difference.verdict.is_empty() && difference.files.is_empty());
        let count = u32::try_from(outcome.trace.steps.len()).unwrap();
        let all = StepAlignment::Same {
            left: 1,
            right: 1,
            count,
        };
        assert_eq!(difference.steps, [all]);
    }

    /// The right side lacks one step, and its next step differs.
    #[test]
    fn recoveries_diverge_at_a_missing_or_different_step() {
        let left = fixture::crashed_outcome();
        let mut right = left.clone();
        right.steps_mut().remove(2);
        for (number, step) in (1..).zip(right.steps_mut()) {
            step.number = number;
        }
        right.steps_mut()[2].count += 1;
        let pairs = difference(&left, &right).steps;
        assert_eq!(
            pairs[..3],
            [
                StepAlignment::Same {
                    left: 1,
                    right: 1,
                    count: 2
                },
                StepAlignment::Left { left: 3 },
                StepAlignment::Otherwise { left: 4, right: 3 },
            ]
        );
        let Some(StepAlignment::Same { left, right, .. }) = pairs.get(3) else {
            panic!("{pairs:?}");
        };
        assert_eq!((*left, *right), (5, 4));
    }

    #[test]
    fn a_mark_that_a_release_lacks_is_not_a_difference() {
        let left = fixture::crashed_outcome();
        let (mut right, mut without) = (left.clone(), left.clone());
        let mark = left.marks.keys().next().unwrap().clone();
        right.marks.get_mut(&mark).unwrap().after = Some(7);
        without.marks.get_mut(&mark).unwrap().after = Some(-1);
        assert_eq!(verdict_differences(&left, &right).len(), 1);
        assert_eq!(verdict_differences(&left, &without), []);
    }
}
