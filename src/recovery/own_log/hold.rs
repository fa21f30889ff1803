//! A broker's own log, held to the start that was worked out here: each line of its last start at its step, and whether both say the same;
//! and of any time, the lines that tell what was in the store before.

use super::layout::{self, Parsed};
use super::words::{self, May};
use crate::recovery::Outcome;
use crate::recovery::fact::{Fact, Facts};
use crate::recovery::trace::LogLine;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// A line by which a broker tells, whenever it does, that something was cut, deleted or moved: `own-log.<id>` says what that means.
pub struct Memory {
    pub id: &'static str,
    pub wording: &'static str,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Says {
    /// The same as this start at a step.
    Same { step: u32 },
    /// Something else than this start writes there.
    Other { step: u32, expected: String },
    /// This start comes to no such line: it is about a file or partition that these files do not bring there.
    Alone,
    /// What was there before.
    Before { id: String, facts: Facts },
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Held {
    pub line: String,
    pub says: Says,
}

/// Those lines that say more than that all is as expected come first; of each kind, no more than a person reads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldLog {
    pub same: u64,
    pub others: u64,
    pub before: u64,
    pub lines: Vec<Held>,
}

/// Lines of a kind.
const MOST: u64 = 300;

impl HeldLog {
    fn add(&mut self, line: &str, says: Says) {
        let count = match says {
            Says::Same { .. } => &mut self.same,
            Says::Other { .. } | Says::Alone => &mut self.others,
            Says::Before { .. } => &mut self.before,
        };
        *count = count.saturating_add(1);
        if *count <= MOST {
            let line = line.to_owned();
            self.lines.push(Held { line, says });
        }
    }
}

/// A line that this start writes.
struct Expected<'o> {
    step: u32,
    line: &'o LogLine,
    is_met: bool,
    /// How many of the further lines that `line` stands for have not come yet.
    more: u64,
}

/// All lines that are about neither are passed by.
pub fn hold(outcome: &Outcome, memories: &[Memory], log: &str) -> HeldLog {
    let steps = outcome.trace.steps.iter();
    let expected = steps.flat_map(|step| step.log.iter().map(|line| (step.number, line)));
    let mut by_key: BTreeMap<String, Vec<Expected<'_>>> = BTreeMap::new();
    let mut first = None;
    for (step, line) in expected {
        first.get_or_insert(line);
        let alike = by_key.entry(words::key(&line.text)).or_default();
        let is_met = false;
        let more = line.more;
        alike.push(Expected {
            step,
            line,
            is_met,
            more,
        });
    }
    let lines: Vec<(&str, Parsed)> = log
        .lines()
        .map(|line| (line, layout::parse(line)))
        .collect();
    let begins = |(_, parsed): &(&str, Parsed)| {
        first.is_some_and(|first| words::agree(&first.text, &parsed.message, May::Subject))
    };
    let begin = lines.iter().rposition(begins);
    let mut held = HeldLog::default();
    // Once the start is over the broker goes on to write such lines.
    let mut alone = Vec::new();
    for (no, (line, parsed)) in lines.iter().enumerate() {
        let says = parsed.message.as_str();
        let is_of_start = begin.is_some_and(|begin| no >= begin) || begin.is_none();
        let alike = by_key.get_mut(&words::key(says)).filter(|_| is_of_start);
        match alike.and_then(|alike| beside(alike, says)) {
            Some(Says::Alone) => alone.push((line, parsed)),
            Some(says) => {
                alone
                    .drain(..)
                    .for_each(|(line, _)| held.add(line, Says::Alone));
                held.add(line, says);
            }
            None => {
                if let Some(says) = remember(memories, parsed) {
                    held.add(line, says);
                }
            }
        }
    }
    for (line, parsed) in alone {
        if let Some(says) = remember(memories, parsed) {
            held.add(line, says);
        }
    }
    held.lines.sort_by_key(|held| match held.says {
        Says::Other { .. } | Says::Alone => 0,
        Says::Before { .. } => 1,
        Says::Same { .. } => 2,
    });
    held
}

fn beside(alike: &mut [Expected<'_>], says: &str) -> Option<Says> {
    let find = |may| {
        let mut alike = alike.iter();
        alike.position(|expected| {
            let is_free = !expected.is_met || expected.line.more > 0;
            is_free && words::agree(&expected.line.text, says, may)
        })
    };
    let same = find(May::Nothing);
    if let Some(expected) = same
        .or_else(|| find(May::Values))
        .and_then(|at| alike.get_mut(at))
    {
        expected.is_met = true;
        let step = expected.step;
        // Of lines that come again and again only the first are kept: another number is no contradiction.
        if same.is_some() || expected.line.more > 0 {
            return Some(Says::Same { step });
        }
        let expected = expected.line.text.clone();
        return Some(Says::Other { step, expected });
    }
    // Only the first lines of a series are kept, so its later ones name other files.
    let is_of_series = |expected: &&mut Expected<'_>| {
        expected.is_met
            && expected.more > 0
            && words::agree(&expected.line.text, says, May::Subject)
    };
    if let Some(expected) = alike.iter_mut().find(is_of_series) {
        expected.more = expected.more.saturating_sub(1);
        return Some(Says::Same {
            step: expected.step,
        });
    }
    let mut alike = alike.iter();
    let is_known = alike.any(|expected| words::agree(&expected.line.text, says, May::Subject));
    is_known.then_some(Says::Alone)
}

fn remember(memories: &[Memory], line: &Parsed) -> Option<Says> {
    memories.iter().find_map(|memory| {
        let mut facts = words::values(memory.wording, &line.message)?;
        // Of what a task counts each time it runs, nothing is no news.
        if facts.get("count").and_then(Fact::as_number) == Some(0) {
            return None;
        }
        facts.insert("time".into(), Fact::text(line.time.clone()));
        let id = memory.id.to_owned();
        Some(Says::Before { id, facts })
    })
}
