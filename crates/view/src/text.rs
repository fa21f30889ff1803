//! Renders an outcome as lines of text for the command line, and fills in the English sentences of
//! its JSON.
//!
//! The functions return separate lines because a name may contain a line break, which the caller
//! must escape when it prints the line.

use super::Tone;
use super::browse::partitions;
use super::common::steps;
use super::compare::side_by_side;
use super::results::verdict::{self, VerdictData, amounts};
use super::results::{losses, startup_time};
use super::summary::{edited_notice, startup_result};
use std::collections::BTreeMap;
use storescope_language::{Language, Sentence, keys};
use storescope_model::facts;
use storescope_model::result::basis::{PremiseState, Subject};
use storescope_model::result::check_report::CheckReport;
use storescope_model::{Fact, Finding, Outcome, Severity, Step};

/// Stores the English text in the outcome's result and findings, so that a reader of the JSON
/// output does not have to look up text keys.
pub fn fill_sentences(outcome: &mut Outcome) {
    outcome.end.sentence = verdict_sentence(outcome);
    fill_finding_sentences(&mut outcome.findings);
}

/// Returns the verdict's headline as plain English text.
pub(crate) fn verdict_sentence(outcome: &Outcome) -> String {
    plain_text(&startup_result(outcome, Language::English))
}

/// Returns the outcome's JSON. For an edited store, the JSON starts with the member `edited`, a
/// notice that the result is not for the original files.
pub fn outcome_json(outcome: &Outcome) -> String {
    let json = outcome.to_json();
    match (
        edited_notice(outcome, Language::English),
        json.strip_prefix('{'),
    ) {
        (Some(notice), Some(members)) => {
            format!(
                "{{\"edited\":{},{members}",
                serde_json::json!(notice.to_string())
            )
        }
        _ => json,
    }
}

/// Fills in the English sentence of each finding.
pub fn fill_finding_sentences(findings: &mut [Finding]) {
    for finding in findings {
        finding.sentence = Language::English.finding(finding).to_string();
    }
}

/// Renders the result of a check: each finding, the most serious first, then the losses, the advice
/// and what was examined.
pub fn check_lines(report: &CheckReport, language: Language) -> Vec<String> {
    let mut lines = Vec::new();
    for finding in &report.findings {
        lines.extend(finding_lines(finding, language));
    }
    lines.extend(conclusion_lines(report, language));
    lines
}

/// Like [`check_lines`], with one entry for each problem and without the notes.
pub fn problem_lines(report: &CheckReport, language: Language) -> Vec<String> {
    /// More problems of one kind than this share an entry, unless each has bytes of its own.
    const MAX_ALIKE: usize = 3;
    let problems = report.problems.iter().flatten();
    let problems = problems.filter_map(|problem| {
        let cause = report.findings.get(*problem.findings.first()?)?;
        Some((cause, problem.findings.len().saturating_sub(1)))
    });
    let has_bytes = |it: &Finding| it.place.as_ref().is_some_and(|place| place.length > 0);
    let mut alike: BTreeMap<&str, usize> = BTreeMap::new();
    for (cause, _) in problems.clone().filter(|(cause, _)| !has_bytes(cause)) {
        let count = alike.entry(&cause.id).or_default();
        *count = count.saturating_add(1);
    }
    alike.retain(|_, count| *count > MAX_ALIKE);
    let remark = |key, n: usize| {
        (n > 0).then(|| format!("         {}", language.plain(key, &facts! { n = n })))
    };
    let mut lines = Vec::new();
    for (cause, related) in problems {
        let shared = alike
            .get_mut(cause.id.as_str())
            .filter(|_| !has_bytes(cause));
        // The first of a kind takes the count, and leaves zero for the others.
        let count = shared.map_or(1, std::mem::take);
        if count > 0 {
            lines.extend(finding_lines(cause, language));
            lines.extend(remark(keys::SCREEN_RELATED_FINDINGS, related));
            lines.extend(remark(
                keys::SCREEN_SIMILAR_PROBLEMS,
                count.saturating_sub(1),
            ));
        }
    }
    lines.extend(conclusion_lines(report, language));
    if let n @ 1.. = report.findings.len().saturating_sub(report.problem_count()) {
        lines.push(language.plain(keys::SCREEN_MORE_NOTES, &facts! { n = n }));
    }
    lines
}

/// Renders the losses, the advice and what a check has examined.
fn conclusion_lines(report: &CheckReport, language: Language) -> Vec<String> {
    let mut lines = Vec::new();
    if let Some(error) = &report.unread {
        lines.push(error.to_string());
    }
    // Only the advice can say that nothing is lost, because a count misses what left no record.
    if let Some(count) = &report.losses
        && (count.lost() > 0 || count.torn_bytes > 0 || report.advice.is_none())
    {
        let totals = losses::describe_totals(Some(count), &report.broker, language);
        lines.push(plain_text(&totals));
    }
    if let Some(advice) = &report.advice {
        let label = language.text(keys::NEXT_LABEL);
        lines.push(format!("{label} {}", advice.sentence));
    }
    lines.push(plain_text(&check_totals(report, language)));
    lines.extend(describe_unchecked(report, language));
    lines
}

/// Names the premises that nothing in the input settles, so that silence about them is not taken
/// for a result.
fn describe_unchecked(report: &CheckReport, language: Language) -> Option<String> {
    let premises = report.advice.iter().flat_map(|advice| &advice.basis);
    let unknown = premises.filter(|premise| premise.state == PremiseState::Unknown);
    let names = Vec::from_iter(
        unknown
            .filter_map(|premise| match premise.subject {
                Subject::Files => Some(keys::CHECK_UNCHECKED_FILES),
                Subject::Role => Some(keys::CHECK_UNCHECKED_ROLE),
                Subject::Space => Some(keys::CHECK_UNCHECKED_SPACE),
                Subject::Owners => Some(keys::CHECK_UNCHECKED_OWNERS),
                Subject::Settings => Some(keys::CHECK_UNCHECKED_SETTINGS),
                Subject::Version => None,
            })
            .map(|key| language.text(key)),
    );
    let facts = facts! { what = names.join(language.text(keys::LIMIT_AND)) };
    (!names.is_empty()).then(|| language.plain(keys::CHECK_UNCHECKED, &facts))
}

/// Renders a finding as a line with its severity, ID and location, and an indented explanation.
fn finding_lines(finding: &Finding, language: Language) -> [String; 2] {
    let severity = severity_label(finding.severity, language);
    let location = finding.place.as_ref().map_or(String::new(), |location| {
        format!("{} @{}+{}", location.file, location.offset, location.length)
    });
    let mut explanation = format!("         {}", language.finding(finding));
    if let Some(dependency) = &finding.depends_on {
        explanation.push(' ');
        explanation
            .push_str(&language.plain(keys::CHECK_DEPENDS_ON, &facts! { step = dependency.step }));
    }
    [
        format!("{severity:<8} {:<20} {location}", finding.id),
        explanation,
    ]
}

/// Says how much the check has read and found. Consume queues are mentioned only if the store has
/// entries in them.
pub(crate) fn check_totals(checked: &CheckReport, language: Language) -> Sentence {
    let seen = &checked.seen;
    let facts = facts! {
        messages = seen.messages,
        units = seen.units,
        entries = seen.entries,
        findings = checked.problem_count(),
    };
    match seen.units {
        0 => language.sentence(keys::CHECK_SEEN_WITHOUT_QUEUES, &facts),
        _ => language.sentence(keys::CHECK_SEEN, &facts),
    }
}

/// Returns the label of a severity.
pub(crate) fn severity_label(severity: Severity, language: Language) -> &'static str {
    match severity {
        Severity::Error => language.text(keys::SEVERITY_ERROR),
        Severity::Warning => language.text(keys::SEVERITY_WARNING),
        Severity::Info => language.text(keys::SEVERITY_INFO),
    }
}

/// Says how startup ends, and why.
pub fn verdict_lines(outcome: &Outcome, language: Language) -> Vec<String> {
    let data = VerdictData::new(outcome, &final_store_state(outcome));
    let reasons = verdict::verdict_reasons(outcome, &data, language);
    let because = reasons.iter().map(plain_text);
    let broker = &outcome.broker;
    let rules_of = broker.stand_in().map(|rules| {
        let release = format!("{} {}", broker.family, broker.release);
        let facts = facts! { release = Fact::word(release), rules = Fact::word(rules.clone()) };
        language.plain(keys::RELEASE_RULES_OF, &facts)
    });
    std::iter::once(plain_text(&startup_result(outcome, language)))
        .chain(because)
        .chain(rules_of)
        .collect()
}

/// Renders the details that the summary leaves out: other versions, the byte totals, the
/// partitions, every finding and every step.
pub fn detail_lines(outcome: &Outcome, language: Language) -> Vec<String> {
    let mut lines = introduction_lines(outcome, language);
    lines.push(String::new());
    let amounts = amounts(outcome, &final_store_state(outcome));
    for tile in verdict::stat_tiles(outcome, &amounts, language) {
        lines.push(format!("{:>16}  {}", tile.shown, tile.label));
    }
    if !outcome.partitions.is_empty() {
        lines.push(String::new());
        lines.extend(partitions::lines(&outcome.partitions, language));
    }
    if !outcome.findings.is_empty() {
        lines.push(String::new());
        for finding in &outcome.findings {
            lines.push(format!("! {}", language.finding(finding)));
        }
    }
    lines.push(String::new());
    for step in &outcome.trace.steps {
        lines.push(step_line(outcome, step, language));
    }
    lines
}

/// Describes the results of other releases, the duration of startup, and where the scan begins.
fn introduction_lines(outcome: &Outcome, language: Language) -> Vec<String> {
    let mut introduction = side_by_side::describe_other_releases(outcome, language);
    introduction.push(startup_time::describe_startup_work_and_time(
        outcome.ledger.read_bytes(),
        outcome
            .known_rebuilt_queue_entries()
            .saturating_add(outcome.counts.index_entries_rebuilt),
        startup_time::DEFAULT_DISK_SPEED,
        language,
    ));
    introduction.extend(startup_time::describe_scan_start(outcome, language));
    introduction.iter().map(plain_text).collect()
}

/// Renders a step with its number, a symbol for its effect, its rule and its description.
fn step_line(outcome: &Outcome, step: &Step, language: Language) -> String {
    let symbol = match steps::tone(outcome, step) {
        Tone::Lost => '-',
        Tone::Rebuilt => '+',
        Tone::Warn => '!',
        _ => ' ',
    };
    let sentence = steps::sentence(step, language);
    format!("{:>5} {symbol} {:<28} {sentence}", step.number, step.rule)
}

fn final_store_state(outcome: &Outcome) -> storescope_model::replay::map::StoreStateAtStep {
    outcome.map.at(&outcome.trace, u32::MAX)
}

pub(crate) fn plain_text(sentence: &Sentence) -> String {
    sentence.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;
    use storescope_model::result::losses::LossCount;
    use storescope_model::result::outcome::EndKind;

    #[test]
    fn the_text_begins_with_the_verdict_and_ends_with_the_last_step() {
        let outcome = fixture::crashed_outcome();
        let text = [verdict_lines, detail_lines]
            .map(|lines| lines(&outcome, Language::English))
            .concat();
        assert!(text[0].starts_with("The broker will start."), "{text:?}");
        let last = outcome.trace.steps.last().unwrap();
        assert!(text.last().unwrap().contains(&*last.rule), "{text:?}");
    }

    #[test]
    fn the_verdict_says_what_is_truncated_or_lost_or_that_the_startup_fails() {
        let mut outcome = fixture::crashed_outcome();
        let says =
            |outcome: &Outcome, words| verdict_lines(outcome, Language::English)[0].contains(words);
        assert!(says(
            &outcome,
            "The broker will start. Startup would truncate 200"
        ));
        outcome.losses = Some(LossCount {
            cut: 1,
            unreachable: 3,
            readable: 4,
            ..LossCount::default()
        });
        assert!(says(&outcome, "would lose 4\u{a0}messages"));
        outcome.end.kind = EndKind::Refused;
        outcome.end.rule = Some("load.log-length".into());
        assert!(says(&outcome, "The broker will not start"));
    }

    #[test]
    fn the_json_contains_the_english_sentences() {
        let mut outcome = fixture::crashed_outcome();
        fill_sentences(&mut outcome);
        assert!(outcome.end.sentence.contains("The broker will start"));
    }
}
