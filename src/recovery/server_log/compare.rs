//! Compares a real server log with the simulated startup. Each line of the last startup is matched
//! to its step and checked against the simulation. Lines from any time that report an earlier
//! truncation or deletion are collected too.

use super::layout::{self, ParsedLine};
use super::template::{self, LineMatchTolerance};
use crate::recovery::Outcome;
use crate::recovery::replay::fact::{Fact, Facts};
use crate::recovery::replay::trace::LogLine;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A pattern for log lines that report that data was truncated, deleted or moved. The text
/// `own-log.<id>` explains such a line.
pub struct PastEventLogPattern {
    pub id: &'static str,
    pub wording: &'static str,
}

/// How a line of the real log relates to the simulation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LineMatch {
    /// The simulation prints the same line at this step.
    Same { step: u32 },
    /// The simulation prints this line with different values.
    Other { step: u32, expected: String },
    /// The simulation prints lines of this kind, but none for this file or partition.
    Alone,
    /// The line reports an earlier event in the history of the store.
    Before { id: String, facts: Facts },
}

/// A line of the real log, with the result of matching it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MatchedLine {
    pub line: String,
    pub says: LineMatch,
}

/// The comparison of a real server log with the simulated startup. It counts the lines that match,
/// that differ and that report earlier events. It also lists a limited number of the lines,
/// differences first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerLogCheck {
    pub same: u64,
    pub others: u64,
    pub before: u64,
    pub lines: Vec<MatchedLine>,
}

/// The maximum number of lines that are listed of each kind.
const MAX_LINES_PER_KIND: u64 = 300;

impl ServerLogCheck {
    fn record_line(&mut self, line: &str, says: LineMatch) {
        let count = match says {
            LineMatch::Same { .. } => &mut self.same,
            LineMatch::Other { .. } | LineMatch::Alone => &mut self.others,
            LineMatch::Before { .. } => &mut self.before,
        };
        *count = count.saturating_add(1);
        if *count <= MAX_LINES_PER_KIND {
            let line = line.to_owned();
            self.lines.push(MatchedLine { line, says });
        }
    }
}

/// A line that the simulated startup prints.
struct ExpectedLine<'o> {
    step: u32,
    line: &'o LogLine,
    is_matched: bool,
    /// How many more repeats of `line` may still be matched. The simulation counts repeated lines
    /// without keeping their text.
    more: u64,
}

/// Compares `log` with the lines that `outcome` predicts. Lines that match neither a prediction nor
/// one of `patterns` are ignored.
pub fn compare_server_log(
    outcome: &Outcome,
    patterns: &[PastEventLogPattern],
    log: &str,
) -> ServerLogCheck {
    let steps = outcome.trace.steps.iter();
    let expected = steps.flat_map(|step| step.log.iter().map(|line| (step.number, line)));
    let mut by_key: BTreeMap<String, Vec<ExpectedLine<'_>>> = BTreeMap::new();
    let mut first = None;
    for (step, line) in expected {
        first.get_or_insert(line);
        let same_template = by_key
            .entry(template::template_key(&line.text))
            .or_default();
        let is_matched = false;
        let more = line.more;
        same_template.push(ExpectedLine {
            step,
            line,
            is_matched,
            more,
        });
    }
    let lines: Vec<(&str, ParsedLine)> = log
        .lines()
        .map(|line| (line, layout::parse_log_line(line)))
        .collect();
    let begins = |(_, parsed): &(&str, ParsedLine)| {
        first.is_some_and(|first| {
            template::line_matches(&first.text, &parsed.message, LineMatchTolerance::Subject)
        })
    };
    let begin = lines.iter().rposition(begins);
    let mut result = ServerLogCheck::default();
    // Report an unexpected line only if a matched line follows it. Otherwise it may have been
    // logged after the startup had finished.
    let mut unexpected = Vec::new();
    for (no, (line, parsed)) in lines.iter().enumerate() {
        let says = parsed.message.as_str();
        let is_of_start = begin.is_some_and(|begin| no >= begin) || begin.is_none();
        let same_template = by_key
            .get_mut(&template::template_key(says))
            .filter(|_| is_of_start);
        match same_template.and_then(|same_template| match_expected_line(same_template, says)) {
            Some(LineMatch::Alone) => unexpected.push((line, parsed)),
            Some(says) => {
                unexpected
                    .drain(..)
                    .for_each(|(line, _)| result.record_line(line, LineMatch::Alone));
                result.record_line(line, says);
            }
            None => {
                if let Some(says) = match_past_event_line(patterns, parsed) {
                    result.record_line(line, says);
                }
            }
        }
    }
    for (line, parsed) in unexpected {
        if let Some(says) = match_past_event_line(patterns, parsed) {
            result.record_line(line, says);
        }
    }
    result.lines.sort_by_key(|result| match result.says {
        LineMatch::Other { .. } | LineMatch::Alone => 0,
        LineMatch::Before { .. } => 1,
        LineMatch::Same { .. } => 2,
    });
    result
}

/// Matches a line against the expected lines that start with the same words.
fn match_expected_line(same_template: &mut [ExpectedLine<'_>], says: &str) -> Option<LineMatch> {
    let find = |may| {
        let mut same_template = same_template.iter();
        same_template.position(|expected| {
            let is_free = !expected.is_matched || expected.line.more > 0;
            is_free && template::line_matches(&expected.line.text, says, may)
        })
    };
    let same = find(LineMatchTolerance::Exact);
    if let Some(expected) = same
        .or_else(|| find(LineMatchTolerance::Values))
        .and_then(|at| same_template.get_mut(at))
    {
        expected.is_matched = true;
        let step = expected.step;
        // Accept different numbers in a line that is logged repeatedly, because the simulation
        // keeps the text of only the first few repeats.
        if same.is_some() || expected.line.more > 0 {
            return Some(LineMatch::Same { step });
        }
        let expected = expected.line.text.clone();
        return Some(LineMatch::Other { step, expected });
    }
    // The simulation keeps the text of only the first few repeats of a line, and counts the rest.
    // Accept up to that many further lines, even if they name other files.
    let is_of_series = |expected: &&mut ExpectedLine<'_>| {
        expected.is_matched
            && expected.more > 0
            && template::line_matches(&expected.line.text, says, LineMatchTolerance::Subject)
    };
    if let Some(expected) = same_template.iter_mut().find(is_of_series) {
        expected.more = expected.more.saturating_sub(1);
        return Some(LineMatch::Same {
            step: expected.step,
        });
    }
    let mut same_template = same_template.iter();
    let is_known = same_template.any(|expected| {
        template::line_matches(&expected.line.text, says, LineMatchTolerance::Subject)
    });
    is_known.then_some(LineMatch::Alone)
}

/// Matches a line against the patterns for earlier events.
fn match_past_event_line(patterns: &[PastEventLogPattern], line: &ParsedLine) -> Option<LineMatch> {
    patterns.iter().find_map(|pattern| {
        let mut facts = template::extract_values(pattern.wording, &line.message)?;
        // Ignore a line that reports a count of zero, because the broker's periodic tasks also log
        // when they did nothing.
        if facts.get("count").and_then(Fact::as_number) == Some(0) {
            return None;
        }
        facts.insert("time".into(), Fact::text(line.time.clone()));
        let id = pattern.id.to_owned();
        Some(LineMatch::Before { id, facts })
    })
}
