//! Compares the designs of RocketMQ and Kafka. Both brokers store the same sequence of purchase
//! orders and suffer the same fault. The page shows what each recovery does and which orders
//! survive.
//!
//! Each [`DesignQuestion`] is one row of the comparison. A recovery rule answers a question if a
//! text with the key `designs.<question>.<rule>` exists. An answer therefore appears only if
//! recovery applied that rule. It takes its numbers from the rule's step and from the
//! [`DesignComparisonColumn`], and links to the step.
//!
//! The `Designs` program in each broker's test harness wrote the stores, and
//! `crates/site/src/assembly/lessons.rs` packs them for the page.

use crate::Tone;
use std::collections::BTreeMap;
use storescope_language::{Language, Sentence};
use storescope_model::facts;
use storescope_model::replay::map::LaneKind;
use storescope_model::result::losses::{Loss, LossFate};
use storescope_model::{Change, Facts, Outcome, Step};

/// The releases that wrote the stores, in the order of the columns.
pub const RELEASES: [&str; 2] = ["rocketmq-4.9.3", "kafka-3.9.2"];

/// The fault that is applied to both a RocketMQ and a Kafka store, to compare how the two brokers
/// recover.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FaultScenario {
    /// The power failed while the last purchase order was being written.
    #[default]
    Torn,
    /// One bit of an old purchase order flipped after a clean shutdown.
    Flipped,
}

impl FaultScenario {
    pub const ALL: [Self; 2] = [Self::Torn, Self::Flipped];

    /// Returns the scenario's ID in URLs, text keys and sample names.
    pub fn id(self) -> &'static str {
        match self {
            Self::Torn => "torn",
            Self::Flipped => "flipped",
        }
    }

    /// Returns the scenario with this ID.
    pub fn from_id(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|scene| scene.id() == word)
    }

    /// Returns the name of the sample store that `release` wrote in this scenario.
    pub fn sample(self, release: &str) -> String {
        let family = release.split('-').next().unwrap_or_default();
        format!("designs-{}-{family}", self.id())
    }
}

/// A question about a recovery. The variants are in the order in which recovery decides them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum DesignQuestion {
    /// How does the broker know whether it crashed?
    Stop,
    /// Where does recovery begin to read?
    Start,
    /// What does recovery check?
    Check,
    /// Where does recovery truncate the log, and what else does that remove?
    Cut,
    /// What does recovery rebuild?
    Rebuild,
    /// Which messages are lost, and at which offset do writes resume?
    After,
}

impl DesignQuestion {
    pub const ALL: [Self; 6] = [
        Self::Stop,
        Self::Start,
        Self::Check,
        Self::Cut,
        Self::Rebuild,
        Self::After,
    ];

    /// Returns the question's ID in text keys.
    pub fn id(self) -> &'static str {
        match self {
            Self::Stop => "stop",
            Self::Start => "start",
            Self::Check => "check",
            Self::Cut => "cut",
            Self::Rebuild => "rebuild",
            Self::After => "after",
        }
    }

    /// Returns the question that a URL selects by its number, counting from 1. For `None`, the page
    /// shows the answers to all questions.
    pub fn from_number(number: Option<u32>) -> Option<Self> {
        let at = usize::try_from(number?.checked_sub(1)?).ok()?;
        Self::ALL.get(at).copied()
    }
}

/// One broker's answer to a question.
#[derive(Clone, Debug, PartialEq)]
pub struct DesignAnswer {
    pub says: Sentence,
    /// The number of the recovery step that shows the answer.
    pub step: u32,
}

/// One broker's column in the comparison. Each message is a purchase order, and an order's number,
/// counting from 0, is its offset in the store's only queue or partition.
#[derive(Clone, Debug, PartialEq)]
pub struct DesignComparisonColumn {
    pub outcome: Outcome,
    /// The offset of the first message that recovery read. Each message in the sample store is one
    /// purchase order.
    first_scanned_offset: i64,
    /// The offset that the next message will get after recovery.
    next_offset: i64,
    loss_by_offset: BTreeMap<i64, LossFate>,
    /// The number of lost messages that are still intact on disk.
    lost_but_intact: usize,
}

impl DesignComparisonColumn {
    /// Creates a column of the comparison from an outcome and its lost messages.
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
            first_scanned_offset: next.saturating_sub(read),
            next_offset: next,
            loss_by_offset: lost
                .iter()
                .map(|loss| (loss.slot.offset(), loss.fate))
                .collect(),
            lost_but_intact: lost.iter().filter(|loss| loss.readable).count(),
            outcome,
        }
    }

    /// Returns the number of messages (the sample's purchase orders) that were sent to the broker.
    pub fn sent(&self) -> i64 {
        let last = self.loss_by_offset.keys().next_back();
        last.map_or(self.next_offset, |last| {
            self.next_offset.max(last.saturating_add(1))
        })
    }

    /// Returns how many messages the page shows as surviving at the question `by`. The page reveals
    /// the losses one question at a time.
    pub fn surviving_order_count(&self, by: DesignQuestion) -> i64 {
        let lost = self
            .loss_by_offset
            .values()
            .filter(|fate| question_that_reveals_loss(**fate) <= by);
        let lost = i64::try_from(lost.count()).unwrap_or(i64::MAX);
        self.sent().saturating_sub(lost)
    }

    /// Like [`Self::surviving_order_count`], without the orders that wait after a damaged batch.
    pub fn delivered_order_count(&self, by: DesignQuestion) -> i64 {
        self.stuck_at(by)
            .unwrap_or_else(|| self.surviving_order_count(by))
    }

    /// Returns the order at which Kafka's consumers fail, once the page has revealed it.
    fn stuck_at(&self, by: DesignQuestion) -> Option<i64> {
        let (order, fate) = self.loss_by_offset.first_key_value()?;
        let stops = *fate == LossFate::Damaged && self.outcome.broker.has_partitions();
        (stops && question_that_reveals_loss(*fate) <= by).then_some(*order)
    }

    /// Returns the colour of each message as (colour, count) pairs. The page explains recovery one
    /// question at a time, and `by` is the current one.
    pub fn row(&self, by: DesignQuestion) -> Vec<(Tone, u32)> {
        let mut row: Vec<(Tone, u32)> = Vec::new();
        for order in 0..self.sent() {
            let tone = self.purchase_order_colour(order, by);
            match row.last_mut() {
                Some((last, count)) if *last == tone => *count = count.saturating_add(1),
                _ => row.push((tone, 1)),
            }
        }
        row
    }

    fn purchase_order_colour(&self, order: i64, by: DesignQuestion) -> Tone {
        let is_lost = |fate: &LossFate| question_that_reveals_loss(*fate) <= by;
        if self.loss_by_offset.get(&order).is_some_and(is_lost) {
            Tone::Lost
        } else if self.stuck_at(by).is_some_and(|stuck| order > stuck) {
            Tone::Unread
        } else if order < self.first_scanned_offset && by >= DesignQuestion::Start {
            Tone::Trusted
        } else if order < self.next_offset && by >= DesignQuestion::Check {
            Tone::Verified
        } else {
            Tone::Unread
        }
    }

    /// Returns this broker's answer, or `None` if no step of its recovery answers the question.
    pub fn answer(&self, question: DesignQuestion, language: Language) -> Option<DesignAnswer> {
        let key = |step: &Step| format!("designs.{}.{}", question.id(), step.rule);
        let mut steps: Vec<&Step> = Vec::new();
        for step in &self.outcome.trace.steps {
            if language.find(&key(step)).is_some() {
                // If several steps apply the same recovery rule, only the last of them is
                // described.
                steps.retain(|earlier| earlier.rule != step.rule);
                steps.push(step);
            }
        }
        let says = |sentence: Sentence, step: &&Step| {
            sentence.then(language.sentence(&key(step), &self.template_values_up_to_step(step)))
        };
        Some(DesignAnswer {
            step: steps.last()?.number,
            says: steps.iter().fold(Sentence::default(), says),
        })
    }

    /// Returns the values for the placeholders in an answer's text: the values recorded by all
    /// steps up to `step`, how often recovery applies its rule, and the totals of the recovery. Of
    /// two values with the same name, the later one is used.
    fn template_values_up_to_step(&self, step: &Step) -> Facts {
        let steps = &self.outcome.trace.steps;
        let mut facts = Facts::new();
        for earlier in steps
            .iter()
            .take_while(|earlier| earlier.number <= step.number)
        {
            facts.extend(earlier.facts.clone());
        }
        let times_applied = steps.iter().filter(|other| other.rule == step.rule).count();
        facts.extend(facts! { fired = times_applied });
        facts.extend(self.recovery_totals());
        facts
    }

    /// Returns the message and entry counts of the entire recovery, by placeholder name.
    fn recovery_totals(&self) -> Facts {
        let fates = self.loss_by_offset.values();
        let truncated = fates.filter(|fate| **fate == LossFate::Cut).count();
        let counts = &self.outcome.counts;
        facts! {
            before = self.first_scanned_offset,
            read = self.next_offset.saturating_sub(self.first_scanned_offset),
            next = self.next_offset,
            cut = truncated,
            damaged = self.loss_by_offset.len().saturating_sub(truncated),
            lost = self.loss_by_offset.len(),
            whole = self.lost_but_intact,
            queued = counts.queue_entries_rebuilt,
            unqueued = counts.queue_entries_cut,
            indexed = counts.index_entries_rebuilt,
            unindexed = counts.index_entries_lost,
        }
    }
}

/// Returns the question of the RocketMQ and Kafka comparison whose answer first shows this kind of
/// loss. A loss other than truncation only becomes visible when consumers read.
fn question_that_reveals_loss(fate: LossFate) -> DesignQuestion {
    match fate {
        LossFate::Cut => DesignQuestion::Cut,
        _ => DesignQuestion::After,
    }
}
