//! The list of steps: what each says and how loud, and runs of like steps folded into one row that can be opened.

use super::Tone;
use crate::language::{Language, Sentence, sentence};
use crate::recovery::rule::{Kind, Phase};
use crate::recovery::{Facts, Outcome, Step, Trace};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::ops::Range;

/// A row of the list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Row {
    Step {
        number: u32,
    },
    /// Steps `first` to `last` in one row; open, the steps follow it as rows of their own.
    Group {
        first: u32,
        last: u32,
        open: bool,
    },
}

impl Row {
    /// The step that is chosen when the row is: a closed group stands for its last one, for that is the state it leads to.
    pub fn stands_for(&self) -> u32 {
        match self {
            Self::Step { number } => *number,
            Self::Group {
                first, open: true, ..
            } => *first,
            Self::Group { last, .. } => *last,
        }
    }

    pub fn holds(&self, step: u32) -> bool {
        match self {
            Self::Step { number } => *number == step,
            Self::Group { open: true, .. } => false,
            Self::Group { first, last, .. } => (*first..=*last).contains(&step),
        }
    }
}

/// Which of the rows holds a step.
pub fn row_of(rows: &[Row], step: u32) -> Option<usize> {
    let begun = rows.partition_point(|row| {
        let (Row::Step { number: first } | Row::Group { first, .. }) = row;
        *first <= step
    });
    let at = begun.checked_sub(1)?;
    rows.get(at)?.holds(step).then_some(at)
}

/// Rows on the page at most, …
const WINDOW: usize = 160;
/// … and to each side of the selected one in a longer list: a jump makes them all anew, within a frame.
const NEAR: usize = 8;

/// Which rows are on the page. They stay while the selected one is well among them.
pub fn window_around(window: &Range<usize>, at: usize, rows: usize) -> Range<usize> {
    if rows <= WINDOW {
        return 0..rows;
    }
    let end = at.max(NEAR).saturating_add(NEAR).min(rows);
    let start = end.saturating_sub(2 * NEAR);
    match window.start <= start && (end..=rows).contains(&window.end) {
        true => window.clone(),
        false => start..end,
    }
}

/// With so many earlier or later rows; at its other end go those that are too many.
pub fn shifted(window: &Range<usize>, by: isize, rows: usize) -> Range<usize> {
    if by < 0 {
        let start = window.start.saturating_add_signed(by);
        start..window.end.min(start.saturating_add(WINDOW))
    } else {
        let end = window.end.saturating_add_signed(by).min(rows);
        window.start.max(end.saturating_sub(WINDOW))..end
    }
}

/// Fewer like steps than this are not folded.
const FOLD: usize = 3;
/// So many different rules may take turns within a group: a queue's own recovery is three steps, again and again.
const TURNS: usize = 4;

/// A run of steps that reads as one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    pub first: u32,
    pub last: u32,
    /// Else a few take turns.
    pub is_one_rule: bool,
}

/// The runs of a trace, in order, without overlap. `loud` is never folded: the step that decided.
pub fn runs(trace: &Trace, loud: u32) -> Vec<Run> {
    let mut found = Vec::new();
    let mut rest = trace.steps.as_slice();
    while let Some(first) = rest.first() {
        let len = longest_run(rest, loud);
        if len >= FOLD {
            let last = rest
                .get(len.saturating_sub(1))
                .map_or(first.number, |step| step.number);
            found.push(Run {
                first: first.number,
                last,
                is_one_rule: rest.iter().take(len).all(|step| step.rule == first.rule),
            });
        }
        rest = rest.get(len.max(1)..).unwrap_or(&[]);
    }
    found
}

/// How many steps from the first on make one run: one rule again and again, or a few quiet rules that take turns.
fn longest_run(steps: &[Step], loud: u32) -> usize {
    let Some(first) = steps.first() else { return 0 };
    let mut rules: Vec<&str> = Vec::new();
    let mut all_quiet = true;
    let mut best = 1;
    let mut len: usize = 0;
    for step in steps {
        let fits = step.phase == first.phase && step.number != loud;
        if !fits {
            break;
        }
        if !rules.contains(&step.rule.as_ref()) {
            rules.push(&step.rule);
            all_quiet &= is_quiet(step.kind);
        }
        if rules.len() > TURNS || (rules.len() > 1 && !all_quiet) {
            break;
        }
        len = len.saturating_add(1);
        // Taking turns means that each came up several times.
        let least = if rules.len() == 1 {
            FOLD
        } else {
            rules.len().saturating_mul(3)
        };
        if len >= least {
            best = len;
        }
    }
    best
}

fn is_quiet(kind: Kind) -> bool {
    matches!(kind, Kind::Notice | Kind::Accept | Kind::Choice)
}

/// The key of what a step of a kind does, in a word or two.
pub fn kind_key(kind: Kind) -> &'static str {
    match kind {
        Kind::Notice => "kind.notice",
        Kind::Choice => "kind.choice",
        Kind::Accept => "kind.accept",
        Kind::Reject => "kind.reject",
        Kind::Cut => "kind.cut",
        Kind::Rebuild => "kind.rebuild",
        Kind::Refuse => "kind.refuse",
        Kind::Hang => "kind.hang",
        Kind::Limit => "kind.limit",
    }
}

/// The rows, with the groups in `open` (by their first step) unfolded.
pub fn rows(trace: &Trace, runs: &[Run], open: &BTreeSet<u32>) -> Vec<Row> {
    let mut rows = Vec::new();
    let mut runs = runs.iter().peekable();
    let mut numbers = 1..=trace.steps.last().map_or(0, |step| step.number);
    while let Some(number) = numbers.next() {
        if let Some(&Run { first, last, .. }) = runs.next_if(|run| run.first == number) {
            let open = open.contains(&first);
            rows.push(Row::Group { first, last, open });
            if !open {
                numbers = last.saturating_add(1)..=*numbers.end();
                continue;
            }
        }
        rows.push(Row::Step { number });
    }
    rows
}

/// The run that a step is in.
pub fn run_of(runs: &[Run], step: u32) -> Option<&Run> {
    let run = runs.get(runs.partition_point(|run| run.last < step));
    run.filter(|run| run.first <= step)
}

pub fn step(trace: &Trace, number: u32) -> Option<&Step> {
    let at = usize::try_from(number.checked_sub(1)?).ok()?;
    trace.steps.get(at)
}

/// How loud a step is. The walk of a sound log ends at bytes that are no message either: where nothing is cut, that is no damage.
pub fn tone(outcome: &Outcome, step: &Step) -> Tone {
    let ledger = &outcome.ledger;
    let cut = ledger.cut_readable.bytes > 0 || ledger.cut_unreadable.bytes > 0;
    match step.kind {
        Kind::Reject if matches!(step.phase, Phase::Scan | Phase::Check) && !cut => Tone::Plain,
        Kind::Cut if takes_zeros_alone(step) => Tone::Plain,
        Kind::Notice | Kind::Choice | Kind::Accept => Tone::Plain,
        Kind::Rebuild => Tone::Rebuilt,
        Kind::Limit => Tone::Warn,
        Kind::Reject | Kind::Cut | Kind::Refuse | Kind::Hang => Tone::Lost,
    }
}

/// Whether a cut takes nothing that was ever written.
fn takes_zeros_alone(step: &Step) -> bool {
    let zeros = step.facts.get("zeros");
    zeros.is_some() && zeros == step.facts.get("bytes")
}

/// What the broker does at a step.
pub fn sentence(step: &Step, language: Language) -> Sentence {
    let key = if takes_zeros_alone(step) {
        format!("rule.{}.zeros", step.rule)
    } else {
        format!("rule.{}", step.rule)
    };
    let sentence = language.sentence(&key, &step.facts);
    if step.count == 1 {
        return sentence;
    }
    let times = crate::facts! { n = step.count };
    sentence.then(language.sentence("steps.times", &times))
}

/// The public issue about a rule, where the release still has the fault.
pub fn fault(outcome: &Outcome, rule: &str, language: Language) -> Option<Sentence> {
    let fault = outcome.rules.get(rule)?.fault_of(&outcome.broker.release)?;
    let facts =
        crate::facts! { issue = fault.issue.to_string(), release = fault.mended.to_string() };
    Some(language.sentence("rule.fault", &facts))
}

/// What a rule says that fired inside a step, and was only counted: without the facts of any one time. Where the rule's own sentence
/// needs some, there is another without, `tally.<id>`; a rule that has neither is called by its id.
pub fn tally_sentence(rule: &str, language: Language) -> Sentence {
    let keys = [format!("tally.{rule}"), format!("rule.{rule}")];
    let whole = keys
        .iter()
        .filter_map(|key| language.find(key))
        .find(|text| sentence::slots(text).is_empty());
    match whole {
        Some(text) => sentence::fill(text, &Facts::new(), language),
        None => Sentence::plain(rule),
    }
}

/// What a folded run says: how many steps, and what they did.
pub fn run_sentence(trace: &Trace, run: &Run, language: Language) -> Sentence {
    let Some(head) = step(trace, run.first) else {
        return Sentence::default();
    };
    let n = run.last.saturating_sub(run.first).saturating_add(1);
    let facts: Facts = crate::facts! { n = n };
    let own = format!("run.{}", head.rule);
    if run.is_one_rule {
        if language.find(&own).is_some() {
            return language.sentence(&own, &facts);
        }
        return language
            .sentence("run.same", &facts)
            .then(sentence(head, language));
    }
    language.sentence(phase_key("run.phase", head.phase), &facts)
}

/// The key of a text that every phase has.
pub fn phase_key(group: &str, phase: Phase) -> &'static str {
    match (group, phase) {
        ("run.phase", Phase::Load) => "run.phase.load",
        ("run.phase", Phase::Queues) => "run.phase.queues",
        ("run.phase", Phase::StartFile) => "run.phase.start-file",
        ("run.phase", Phase::Scan) => "run.phase.scan",
        ("run.phase", Phase::Truncate) => "run.phase.truncate",
        ("run.phase", Phase::Reput) => "run.phase.reput",
        ("run.phase", Phase::Ready) => "run.phase.ready",
        ("run.phase", Phase::Walk) => "run.phase.walk",
        ("run.phase", Phase::Check) => "run.phase.check",
        ("run.phase", Phase::Producers) => "run.phase.producers",
        ("run.phase", Phase::Shutdown) => "run.phase.shutdown",
        (_, Phase::Load) => "phase.load",
        (_, Phase::Queues) => "phase.queues",
        (_, Phase::StartFile) => "phase.start-file",
        (_, Phase::Scan) => "phase.scan",
        (_, Phase::Truncate) => "phase.truncate",
        (_, Phase::Reput) => "phase.reput",
        (_, Phase::Ready) => "phase.ready",
        (_, Phase::Walk) => "phase.walk",
        (_, Phase::Check) => "phase.check",
        (_, Phase::Producers) => "phase.producers",
        (_, Phase::Shutdown) => "phase.shutdown",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::fixture;

    #[test]
    fn of_a_million_rows_a_jump_shows_the_near_ones_and_more_can_be_had() {
        let rows = 1_000_000;
        let near = window_around(&(0..0), 5000, rows);
        assert_eq!(near, 4992..5008);
        let more = shifted(&near, 80, rows);
        assert_eq!(window_around(&more, 5050, rows), 4992..5088, "they stay");
        assert_eq!(shifted(&more, -80, rows), 4912..5072);
        assert_eq!(window_around(&more, rows - 1, rows), rows - 16..rows);
        assert_eq!(
            window_around(&more, 3, 100),
            0..100,
            "a short list is whole"
        );
    }

    #[test]
    fn like_steps_are_folded_and_can_be_opened() {
        let trace = fixture::steps(&["load.log-files"; 6]);
        let runs = runs(&trace, 0);
        assert_eq!(
            runs,
            [Run {
                first: 1,
                last: 6,
                is_one_rule: true
            }]
        );
        assert_eq!(
            rows(&trace, &runs, &BTreeSet::new()),
            [Row::Group {
                first: 1,
                last: 6,
                open: false
            }]
        );
        let open = rows(&trace, &runs, &BTreeSet::from([1]));
        assert_eq!(open.len(), 7);
        assert_eq!(open[1], Row::Step { number: 1 });
    }

    #[test]
    fn the_deciding_step_is_never_folded() {
        let trace = fixture::steps(&["load.log-files"; 9]);
        assert_eq!(
            runs(&trace, 5),
            [
                Run {
                    first: 1,
                    last: 4,
                    is_one_rule: true
                },
                Run {
                    first: 6,
                    last: 9,
                    is_one_rule: true
                }
            ]
        );
    }

    #[test]
    fn rules_that_take_turns_are_one_run_and_the_next_rule_is_not() {
        let trace = fixture::steps(&["a", "b", "a", "b", "a", "b", "c"]);
        assert_eq!(
            runs(&trace, 7),
            [Run {
                first: 1,
                last: 6,
                is_one_rule: false
            }]
        );
        let few = fixture::steps(&["a", "b", "a"]);
        assert_eq!(
            runs(&few, 0),
            [],
            "three steps of two rules read better one by one"
        );
    }

    #[test]
    fn a_closed_group_stands_for_the_state_behind_it() {
        let group = Row::Group {
            first: 3,
            last: 8,
            open: false,
        };
        assert_eq!(group.stands_for(), 8);
        assert!(group.holds(5) && !group.holds(9));
    }
}
