//! Two designs side by side: the same orders, written in the same order, meet the same accident in RocketMQ and in Kafka. What does each
//! start do then, and which orders are left?
//!
//! Both are asked the same questions ([`Question`]), and that is the alignment: a text `designs.<question>.<rule>` makes a rule the answer
//! to one. So there is an answer only where the recovery came to that rule, its numbers are the step's own and those of the [`Side`], and
//! it leads to the step.
//!
//! Not here: which case a store is (`build/site/lessons.rs` packs them), and how it was made (`Designs` beside each real broker).

use super::Tone;
use crate::facts;
use crate::language::{Language, Sentence};
use crate::recovery::losses::{Loss, LossFate};
use crate::recovery::map::LaneKind;
use crate::recovery::{Change, Facts, Outcome, Step};
use std::collections::BTreeMap;

/// The brokers that left the stores behind, in the order of the columns.
pub const RELEASES: [&str; 2] = ["rocketmq-4.9.3", "kafka-3.9.2"];

/// What happened to both.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Scene {
    /// The power failed while the last order was written.
    #[default]
    Torn,
    /// Both were stopped in order, and then a bit of an old order flipped.
    Flipped,
}

impl Scene {
    pub const ALL: [Self; 2] = [Self::Torn, Self::Flipped];

    /// Its name in addresses, texts and samples.
    pub fn word(self) -> &'static str {
        match self {
            Self::Torn => "torn",
            Self::Flipped => "flipped",
        }
    }

    pub fn named(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|scene| scene.word() == word)
    }

    /// The sample that the broker of a release left behind.
    pub fn sample(self, release: &str) -> String {
        let family = release.split('-').next().unwrap_or_default();
        format!("designs-{}-{family}", self.word())
    }
}

/// What a person wants to know of a start, in the order in which it is decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Question {
    /// How does it know whether it crashed?
    Stop,
    /// Where does it begin to read?
    Start,
    /// What does it check?
    Check,
    /// Where does it cut, and what goes with it?
    Cut,
    /// What does it write again?
    Rebuild,
    /// What is lost, and where does it go on?
    After,
}

impl Question {
    pub const ALL: [Self; 6] = [
        Self::Stop,
        Self::Start,
        Self::Check,
        Self::Cut,
        Self::Rebuild,
        Self::After,
    ];

    pub fn word(self) -> &'static str {
        match self {
            Self::Stop => "stop",
            Self::Start => "start",
            Self::Check => "check",
            Self::Cut => "cut",
            Self::Rebuild => "rebuild",
            Self::After => "after",
        }
    }

    /// By its number in an address, from 1. None: all of them are answered.
    pub fn numbered(number: Option<u32>) -> Option<Self> {
        let at = usize::try_from(number?.checked_sub(1)?).ok()?;
        Self::ALL.get(at).copied()
    }
}

/// What one start says to a question.
#[derive(Clone, Debug, PartialEq)]
pub struct Answer {
    pub says: Sentence,
    /// Where in the recovery it is seen.
    pub step: u32,
}

/// One store's start. Each order is known by its number, from 0: that is its place in the one queue or partition that there is.
#[derive(Clone, Debug, PartialEq)]
pub struct Side {
    pub outcome: Outcome,
    /// The first order that the start read.
    read_from: i64,
    /// The number that the next order will get.
    next: i64,
    lost: BTreeMap<i64, LossFate>,
    /// Of the lost ones, those whose bytes are whole.
    whole: usize,
}

impl Side {
    pub fn new(outcome: Outcome, lost: &[Loss]) -> Self {
        let last = outcome.map.at(&outcome.trace, u32::MAX);
        let queues = last.lanes.iter();
        let queues = queues.filter(|lane| lane.lane.kind == LaneKind::Queue);
        let next = queues.map(|lane| lane.end.entries).max().unwrap_or(0);
        let changes = outcome.trace.steps.iter().flat_map(|step| &step.changes);
        let read = changes.fold(0i64, |sum, change| match change {
            Change::Verified { messages, .. } => sum.saturating_add_unsigned(*messages),
            _ => sum,
        });
        Self {
            read_from: next.saturating_sub(read),
            next,
            lost: lost
                .iter()
                .map(|loss| (loss.slot.offset(), loss.fate))
                .collect(),
            whole: lost.iter().filter(|loss| loss.readable).count(),
            outcome,
        }
    }

    /// How many orders were sent.
    pub fn sent(&self) -> i64 {
        let last = self.lost.keys().next_back();
        last.map_or(self.next, |last| self.next.max(last.saturating_add(1)))
    }

    /// How many of them consumers can still get, as far as it has come out by a question.
    pub fn left(&self, by: Question) -> i64 {
        let lost = self.lost.values().filter(|fate| comes_out(**fate) <= by);
        let lost = i64::try_from(lost.count()).unwrap_or(i64::MAX);
        self.sent().saturating_sub(lost)
    }

    /// All orders in a row when a question is answered: how many alike follow each other.
    pub fn row(&self, by: Question) -> Vec<(Tone, u32)> {
        let mut row: Vec<(Tone, u32)> = Vec::new();
        for order in 0..self.sent() {
            let tone = self.tone(order, by);
            match row.last_mut() {
                Some((last, count)) if *last == tone => *count = count.saturating_add(1),
                _ => row.push((tone, 1)),
            }
        }
        row
    }

    fn tone(&self, order: i64, by: Question) -> Tone {
        let is_lost = |fate: &LossFate| comes_out(*fate) <= by;
        if self.lost.get(&order).is_some_and(is_lost) {
            Tone::Lost
        } else if order < self.read_from && by >= Question::Start {
            Tone::Trusted
        } else if order < self.next && by >= Question::Check {
            Tone::Verified
        } else {
            Tone::Unread
        }
    }

    /// None where no step of this start answers it.
    pub fn answer(&self, question: Question, language: Language) -> Option<Answer> {
        let key = |step: &Step| format!("designs.{}.{}", question.word(), step.rule);
        let mut steps: Vec<&Step> = Vec::new();
        for step in &self.outcome.trace.steps {
            if language.find(&key(step)).is_some() {
                // Of a rule that fires again and again the last time is told.
                steps.retain(|earlier| earlier.rule != step.rule);
                steps.push(step);
            }
        }
        let says = |sentence: Sentence, step: &&Step| {
            sentence.then(language.sentence(&key(step), &self.facts(step)))
        };
        Some(Answer {
            step: steps.last()?.number,
            says: steps.iter().fold(Sentence::default(), says),
        })
    }

    /// What the start knows by a step, and what the whole of it comes to.
    fn facts(&self, step: &Step) -> Facts {
        let with = |fates: fn(LossFate) -> bool| {
            let fates = self.lost.values().filter(|fate| fates(**fate));
            fates.count()
        };
        let same = self.outcome.trace.steps.iter();
        let counts = &self.outcome.counts;
        let of_all = facts! {
            fired = same.filter(|other| other.rule == step.rule).count(),
            before = self.read_from,
            read = self.next.saturating_sub(self.read_from),
            next = self.next,
            cut = with(|fate| fate == LossFate::Cut),
            damaged = with(|fate| fate != LossFate::Cut),
            lost = self.lost.len(),
            whole = self.whole,
            queued = counts.queue_entries_rebuilt,
            unqueued = counts.queue_entries_cut,
            indexed = counts.index_entries_rebuilt,
            unindexed = counts.index_entries_lost,
        };
        let by_now = self.outcome.trace.steps.iter();
        let by_now = by_now.take_while(|earlier| earlier.number <= step.number);
        let mut facts = Facts::new();
        for earlier in by_now {
            facts.extend(earlier.facts.clone());
        }
        facts.extend(of_all);
        facts
    }
}

/// With which question it is seen that an order is lost: what is not cut is found by consumers.
fn comes_out(fate: LossFate) -> Question {
    match fate {
        LossFate::Cut => Question::Cut,
        _ => Question::After,
    }
}
