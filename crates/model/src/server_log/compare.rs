//! Compares a real server log with the simulated startup. Each line of the last startup is matched
//! to its step and checked against the simulation, and so is the way in which it ends. Lines from
//! any time that report an earlier truncation or deletion are collected too.

use super::explain::{LogExplanation, LoggedStartup};
use super::layout::{self, ParsedLine};
use super::template::{self, LineMatchTolerance};
use crate::Outcome;
use crate::replay::fact::{Fact, Facts};
use crate::replay::trace::LogLine;
use crate::result::outcome::EndKind;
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
    /// The simulation prints this line at this step, and the real log lacks it.
    Absent { step: u32 },
    /// The line reports an earlier event in the history of the store.
    Before { id: String, facts: Facts },
}

/// How the real startup ended, if the simulated one ends differently.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OtherEnding {
    /// It failed, with this line if the log shows the cause.
    Failed(Option<String>),
    /// It completed, and this fatal error ended the broker afterwards.
    FatalError(String),
    Completed,
}

/// A line of the real log or a predicted one, with the result of matching it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MatchedLine {
    pub line: String,
    pub says: LineMatch,
}

/// The comparison of a real server log with the simulated startup. It counts the lines that match,
/// that differ, that are absent and that report earlier events. It also lists a limited number of
/// the lines, differences first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerLogCheck {
    pub same: u64,
    pub others: u64,
    pub absent: u64,
    pub before: u64,
    pub ending: Option<OtherEnding>,
    pub lines: Vec<MatchedLine>,
}

/// The maximum number of lines that are listed of each kind.
const MAX_LINES_PER_KIND: u64 = 300;

impl ServerLogCheck {
    /// Returns the number of differences of any kind.
    pub fn differences(&self) -> u64 {
        let lines = self.others.saturating_add(self.absent);
        lines.saturating_add(self.ending.is_some().into())
    }

    /// Compares the end of the last startup in an explained log with that of `outcome`. A log of
    /// several nodes does not show which one the store belongs to.
    pub fn compare_ending(&mut self, outcome: &Outcome, log: &LogExplanation) {
        let [node] = log.nodes.as_slice() else {
            return;
        };
        let end = &outcome.end;
        let starts = end.kind == EndKind::Started && outcome.version_conflict().is_none();
        let is_unknown = end.kind == EndKind::Unreadable || end.runs_without_directory();
        self.ending = match node.last_startup {
            LoggedStartup::Failed if starts => {
                let cause = node.cause.and_then(|index| log.events.get(index));
                Some(OtherEnding::Failed(cause.map(|cause| {
                    cause.exception.as_ref().unwrap_or(&cause.quote).clone()
                })))
            }
            LoggedStartup::Completed if starts => {
                node.fatal_line.clone().map(OtherEnding::FatalError)
            }
            LoggedStartup::Completed if !is_unknown => Some(OtherEnding::Completed),
            _ => None,
        };
    }

    fn record_line(&mut self, line: &str, says: LineMatch) {
        let count = match says {
            LineMatch::Same { .. } => &mut self.same,
            LineMatch::Other { .. } | LineMatch::Alone => &mut self.others,
            LineMatch::Absent { .. } => &mut self.absent,
            LineMatch::Before { .. } => &mut self.before,
        };
        *count = count.saturating_add(1);
        if *count <= MAX_LINES_PER_KIND {
            let line = line.to_owned();
            self.lines.push(MatchedLine { line, says });
        }
    }

    fn record_if_past_event(
        &mut self,
        line: &str,
        parsed: &ParsedLine,
        patterns: &[PastEventLogPattern],
    ) {
        if let Some(event) = match_past_event_line(patterns, parsed) {
            self.record_line(line, event);
        }
    }

    /// Records each predicted line that the log lacks, although it has a later one of the same log
    /// file. The lines after the last match may only have been left out of the excerpt.
    fn record_absent_lines(&mut self, mut expected: Vec<ExpectedLine<'_>>) {
        expected.sort_by_key(|expected| expected.position);
        let matched = expected.iter().filter(|expected| expected.is_matched);
        let last_matches: BTreeMap<_, _> = matched
            .map(|expected| (&expected.line.file, expected.position))
            .collect();
        for line in expected.iter().filter(|expected| !expected.is_matched) {
            if last_matches.get(&line.line.file) > Some(&line.position) {
                self.record_line(&line.line.text, LineMatch::Absent { step: line.step });
            }
        }
    }

    fn sort_differences_first(&mut self) {
        self.lines.sort_by_key(|line| match line.says {
            LineMatch::Other { .. } | LineMatch::Alone | LineMatch::Absent { .. } => 0,
            LineMatch::Before { .. } => 1,
            LineMatch::Same { .. } => 2,
        });
    }
}

/// A line that the simulated startup prints.
struct ExpectedLine<'o> {
    /// The number of lines that the startup prints before this one.
    position: usize,
    step: u32,
    line: &'o LogLine,
    is_matched: bool,
    /// How many more repeats of `line` may still be matched. The simulation counts repeated lines
    /// without keeping their text.
    repeats_left: u64,
}

impl ExpectedLine<'_> {
    fn matches(&self, message: &str, tolerance: LineMatchTolerance) -> bool {
        template::line_matches(&self.line.text, message, tolerance)
    }

    fn is_repeated(&self) -> bool {
        self.line.more > 0
    }
}

/// Compares the last startup in `log` with the lines that `outcome` predicts. A line of a predicted
/// kind about another file or partition is reported as unexpected if a matched line follows it. Any
/// other line is reported only if it matches one of the `patterns` for past events.
pub fn compare_server_log(
    outcome: &Outcome,
    patterns: &[PastEventLogPattern],
    log: &str,
) -> ServerLogCheck {
    let mut expected = expected_lines_by_template(outcome);
    let parsed_lines: Vec<ParsedLine> = log.lines().map(layout::parse_log_line).collect();
    // If the beginning of the startup is not in the log, all lines are compared.
    let startup_index = last_startup_index(outcome, &parsed_lines).unwrap_or(0);

    let mut check = ServerLogCheck::default();
    // Report an unexpected line only if a matched line follows it. Otherwise it may have been
    // logged after the startup had finished.
    let mut pending_unexpected = Vec::new();
    for (index, (line, parsed)) in log.lines().zip(&parsed_lines).enumerate() {
        let line_match = match expected.get_mut(&template::template_key(&parsed.message)) {
            Some(candidates) if index >= startup_index => {
                match_expected_line(candidates, &parsed.message)
            }
            _ => None,
        };
        match line_match {
            // The simulation prints lines of this kind, but none for this file or partition.
            Some(LineMatch::Alone) => pending_unexpected.push((line, parsed)),
            Some(line_match) => {
                for (unexpected_line, _) in pending_unexpected.drain(..) {
                    check.record_line(unexpected_line, LineMatch::Alone);
                }
                check.record_line(line, line_match);
            }
            None => check.record_if_past_event(line, parsed, patterns),
        }
    }
    for (line, parsed) in pending_unexpected {
        check.record_if_past_event(line, parsed, patterns);
    }
    check.record_absent_lines(expected.into_values().flatten().collect());
    check.sort_differences_first();
    check
}

/// Groups the lines that `outcome` predicts by their [`template::template_key`].
fn expected_lines_by_template(outcome: &Outcome) -> BTreeMap<String, Vec<ExpectedLine<'_>>> {
    let mut by_template = BTreeMap::<_, Vec<_>>::new();
    let steps = outcome.trace.steps.iter();
    let lines = steps.flat_map(|step| step.log.iter().map(|line| (step.number, line)));
    for (position, (step, line)) in lines.enumerate() {
        let key = template::template_key(&line.text);
        by_template.entry(key).or_default().push(ExpectedLine {
            position,
            step,
            line,
            is_matched: false,
            repeats_left: line.more,
        });
    }
    by_template
}

/// Returns the index of the last line that looks like the first one of the simulated startup.
fn last_startup_index(outcome: &Outcome, lines: &[ParsedLine]) -> Option<usize> {
    let first = outcome
        .trace
        .steps
        .iter()
        .find_map(|step| step.log.first())?;
    lines.iter().rposition(|line| {
        template::line_matches(&first.text, &line.message, LineMatchTolerance::Subject)
    })
}

/// Matches a logged message against the expected lines that start with the same words, and marks
/// the one that it uses up. Returns `None` if the simulation prints no line of this kind.
fn match_expected_line(candidates: &mut [ExpectedLine<'_>], message: &str) -> Option<LineMatch> {
    if let Some(line_match) = match_recorded_text(candidates, message) {
        return Some(line_match);
    }
    // The simulation only counts the later repeats of a line. Accept up to that many further lines,
    // even if they name other files.
    let is_same_kind =
        |expected: &ExpectedLine<'_>| expected.matches(message, LineMatchTolerance::Subject);
    let repeated = candidates.iter_mut().find(|expected| {
        expected.is_matched && expected.repeats_left > 0 && is_same_kind(expected)
    });
    if let Some(expected) = repeated {
        expected.repeats_left = expected.repeats_left.saturating_sub(1);
        return Some(LineMatch::Same {
            step: expected.step,
        });
    }
    candidates
        .iter()
        .any(is_same_kind)
        .then_some(LineMatch::Alone)
}

/// Matches a message against the expected lines whose text the simulation kept, and marks the one
/// that it uses up. An exact match is preferred to one with other numbers.
fn match_recorded_text(candidates: &mut [ExpectedLine<'_>], message: &str) -> Option<LineMatch> {
    let position_within = |tolerance| {
        candidates.iter().position(|expected| {
            let is_available = !expected.is_matched || expected.is_repeated();
            is_available && expected.matches(message, tolerance)
        })
    };
    let exact_index = position_within(LineMatchTolerance::Exact);
    let index = exact_index.or_else(|| position_within(LineMatchTolerance::Values))?;
    let expected = candidates.get_mut(index)?;
    expected.is_matched = true;
    let step = expected.step;
    // Accept different numbers in a line that is logged repeatedly, because the simulation keeps
    // the text of only the first few repeats.
    if exact_index.is_some() || expected.is_repeated() {
        return Some(LineMatch::Same { step });
    }
    Some(LineMatch::Other {
        step,
        expected: expected.line.text.clone(),
    })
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
