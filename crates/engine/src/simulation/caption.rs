//! Chooses the sentences of a figure, and takes their numbers from the simulated recovery.

use super::staging::{Stage, second_of};
use std::collections::BTreeSet;
use std::ops::Range;
use storescope_language::keys;
use storescope_model::contents::consumer_offsets::GroupProgress;
use storescope_model::facts;
use storescope_model::ids::RuleRole;
use storescope_model::result::partition::PartitionFate;
use storescope_model::{Facts, Outcome};
use storescope_view::course::control::{Control, clock};
use storescope_view::course::essay::Topic;
use storescope_view::course::figure::{DeliveryEnd, Frame, Look, Phrase, Stream};
use storescope_view::course::scene::Scene;
use storescope_view::layout::story::ScanLimit;

/// The end of a figure's recovery.
pub(super) struct Ending<'r> {
    pub scene: &'r Scene,
    pub stage: &'r Stage,
    pub outcome: &'r Outcome,
    pub last: &'r Frame,
    /// The indexes of the lost messages.
    pub lost: &'r BTreeSet<usize>,
    pub group: Option<&'r GroupProgress>,
}

fn plain(key: &str) -> Phrase {
    Phrase::new(key, facts! {})
}

/// Returns the text `key` with the count `n`, unless that is zero.
fn counted(key: &str, n: usize) -> Option<Phrase> {
    (n > 0).then(|| Phrase::new(key, facts! { n = n }))
}

/// Leaves out the numbers that are zero, and with them the optional parts of a text.
pub(super) fn unless_zero(mut facts: Facts) -> Facts {
    facts.retain(|_, fact| fact.as_number() != Some(0));
    facts
}

pub(super) fn count(looks: &[Look], wanted: Look) -> usize {
    looks.iter().filter(|look| **look == wanted).count()
}

impl Ending<'_> {
    pub fn caption(&self) -> Vec<Phrase> {
        if !self.outcome.end.gets_ready() {
            return vec![plain(keys::ESSAY_FAILS)];
        }
        let topics = self.scene.section.topics.iter();
        let told = topics.flat_map(|topic| self.tell(*topic));
        told.chain([self.altered(), self.stuck()])
            .flatten()
            .collect()
    }

    fn tell(&self, topic: Topic) -> Vec<Option<Phrase>> {
        let Self {
            stage,
            outcome,
            last,
            ..
        } = *self;
        match topic {
            Topic::Flush => vec![Some(self.flush())],
            Topic::Address => vec![address(self.scene, stage)],
            Topic::Dispatch | Topic::Retention | Topic::Broadcast | Topic::Replicas => Vec::new(),
            Topic::Shutdown => vec![roles(outcome).find_map(shutdown)],
            Topic::Start => vec![Some(start(topic, stage, outcome, last))],
            Topic::Search => vec![limit(outcome), Some(start(topic, stage, outcome, last))],
            Topic::Scan => vec![rejection(stage, last), self.end()],
            Topic::Loss => self.losses(),
            Topic::Queue => vec![
                counted(
                    keys::ESSAY_QUEUE_TRUNCATED,
                    count(&last.queue, Look::Truncated),
                ),
                counted(keys::ESSAY_QUEUE_REBUILT, count(&last.queue, Look::Rebuilt)),
            ],
            Topic::Index => vec![self.index()],
            Topic::Watermark => vec![self.watermark()],
            Topic::Consumer if self.stuck().is_some() => Vec::new(),
            Topic::Consumer => self
                .group
                .into_iter()
                .flat_map(consumer)
                .map(Some)
                .collect(),
        }
    }

    fn flush(&self) -> Phrase {
        let (sent, n) = (self.stage.records.len(), self.lost.len());
        let key = match n {
            0 => keys::ESSAY_FLUSH_KEPT,
            _ => keys::ESSAY_FLUSH_LOST,
        };
        Phrase::new(key, facts! { sent = sent, n = n })
    }

    fn altered(&self) -> Option<Phrase> {
        self.stage.messages().find_map(|message| {
            let altered = message.altered.as_ref()?;
            let is_received = self.last.delivery(message.stream)?.bodies.contains(altered);
            let facts = facts! { altered = altered, body = &message.body };
            is_received.then(|| Phrase::new(keys::ESSAY_ALTERED, facts))
        })
    }

    fn stuck(&self) -> Option<Phrase> {
        let DeliveryEnd::Stuck(offset) = self.last.delivery(Stream::Pay)?.end else {
            return None;
        };
        let messages = self.stage.messages().enumerate();
        let blocked = messages
            .filter(|(index, message)| message.offset > offset && !self.lost.contains(index));
        let mut facts = facts! { offset = offset };
        facts.extend(unless_zero(facts! { n = blocked.count() }));
        Some(Phrase::new(keys::ESSAY_STUCK, facts))
    }

    fn end(&self) -> Option<Phrase> {
        let (_, offset) = self.last.end?;
        let key = match (self.last.start, count(&self.last.log, Look::Rejected)) {
            (None, _) => keys::ESSAY_END_UNREAD,
            (_, 0) => keys::ESSAY_END_VALID,
            _ => keys::ESSAY_END,
        };
        Some(Phrase::new(key, facts! { offset = offset }))
    }

    fn losses(&self) -> Vec<Option<Phrase>> {
        let log = &self.last.log;
        if self.lost.is_empty() {
            return vec![Some(plain(keys::ESSAY_LOSS_NONE))];
        }
        let lost = Vec::from_iter(self.lost.iter().filter_map(|it| log.get(*it).copied()));
        let kinds = [
            (Look::Truncated, keys::ESSAY_LOSS_TRUNCATED),
            (Look::Damaged, keys::ESSAY_LOSS_DAMAGED),
            (Look::Unreachable, keys::ESSAY_LOSS_UNREACHABLE),
            (Look::Absent, keys::ESSAY_LOSS_ABSENT),
        ];
        let parts = kinds.map(|(look, key)| counted(key, count(&lost, look)));
        let total = counted(keys::ESSAY_LOSS_TOTAL, self.lost.len());
        parts.into_iter().chain([total]).collect()
    }

    fn index(&self) -> Option<Phrase> {
        // The entries of truncated messages are not missed.
        let index = self.last.index.get(..self.last.end?.0)?;
        let (n, missing) = (count(index, Look::Rebuilt), count(index, Look::Truncated));
        let key = match missing {
            0 => keys::ESSAY_INDEX_REBUILT,
            _ => keys::ESSAY_INDEX_INCOMPLETE,
        };
        (n > 0 || missing > 0).then(|| Phrase::new(key, facts! { n = n, missing = missing }))
    }

    fn watermark(&self) -> Option<Phrase> {
        let watermark = partition(self.outcome)?.high_watermark;
        let (before, after) = watermark.before.zip(watermark.after)?;
        let key = match self.last.end? {
            _ if after < before => keys::ESSAY_WATERMARK_LOWERED,
            (_, end) if after < end => keys::ESSAY_WATERMARK_BELOW,
            _ => return None,
        };
        Some(Phrase::new(key, facts! { before = before, after = after }))
    }
}

/// Says where the selected message is stored.
pub(super) fn address(scene: &Scene, stage: &Stage) -> Option<Phrase> {
    let record = stage.record(scene, Control::Message)?;
    let mut phrase = about_batch(keys::ESSAY_ADDRESS, stage, &record.message.batch);
    phrase.facts.extend(facts! {
        number = record.message.number,
        entry = record.message.entry,
        position = record.batch_bytes.start,
        name = record.place.file.name().to_owned(),
    });
    Some(phrase)
}

fn roles(outcome: &Outcome) -> impl Iterator<Item = RuleRole> {
    (outcome.trace.steps.iter()).map(|step| RuleRole::of(&step.rule))
}

/// Returns the partition that the reader can damage.
pub(super) fn partition(outcome: &Outcome) -> Option<&PartitionFate> {
    outcome.partitions.iter().find(|it| it.name == "pay-0")
}

/// Describes a step that finds out how the broker stopped.
pub(super) fn shutdown(role: RuleRole) -> Option<Phrase> {
    match role {
        RuleRole::FindsCrash => Some(plain(keys::ESSAY_CRASH)),
        RuleRole::FindsCleanShutdown => Some(plain(keys::ESSAY_CLEAN)),
        _ => None,
    }
}

/// Says which time the search compares the files with.
pub(super) fn limit(outcome: &Outcome) -> Option<Phrase> {
    let ScanLimit::Margin { limit, flushed } = ScanLimit::of(outcome)? else {
        return None;
    };
    let [limit, flushed] = [limit, flushed].map(|time| clock(second_of(time)));
    let facts = facts! { limit = limit, flushed = flushed };
    Some(Phrase::new(keys::ESSAY_LIMIT, facts))
}

/// Says where the scan begins. Only [`Topic::Search`] presumes that the checkpoint was explained.
pub(super) fn start(topic: Topic, stage: &Stage, outcome: &Outcome, frame: &Frame) -> Phrase {
    let Some((index, file)) = frame.start.and_then(|it| Some((it, stage.files.get(it)?))) else {
        return plain(keys::ESSAY_START_NONE);
    };
    let is_crash = roles(outcome).any(|role| role == RuleRole::FindsCrash);
    let point = partition(outcome).and_then(|it| it.recovery_point.before);
    let key = match topic {
        _ if roles(outcome).any(|it| it == RuleRole::StartsAtThirdLastFile) => {
            keys::ESSAY_START_THIRD_LAST
        }
        _ if !is_crash => keys::ESSAY_START_AT_QUEUES,
        Topic::Search if frame.too_new.contains(&index) => keys::ESSAY_START_FIRST,
        Topic::Search => keys::ESSAY_START_FOUND,
        _ => keys::ESSAY_START,
    };
    let time = clock(file.first_time);
    let facts = facts! { file = file.number, time = time, point = point.unwrap_or(0) };
    Phrase::new(key, facts)
}

/// Returns the text `key` with the number and the body of a batch's first message, and the number
/// of its last if it has several.
pub(super) fn about_batch(key: &str, stage: &Stage, batch: &Range<usize>) -> Phrase {
    let records = stage.records.get(batch.clone()).unwrap_or_default();
    let mut numbers = records.iter().map(|record| record.message.number);
    let body = records.first().map(|record| record.message.body.clone());
    let mut facts = facts! { first = numbers.next().unwrap_or(0), body = body.unwrap_or_default() };
    if let Some(last) = numbers.next_back() {
        facts.extend(facts! { last = last });
    }
    Phrase::new(key, facts)
}

/// Says why the scan has rejected a message, if it has.
pub(super) fn rejection(stage: &Stage, frame: &Frame) -> Option<Phrase> {
    let index = frame.log.iter().position(|look| *look == Look::Rejected)?;
    let batch = &stage.records.get(index)?.message.batch;
    let key = match frame.log.get(batch.clone())?.contains(&Look::Absent) {
        true => keys::ESSAY_TORN,
        false => keys::ESSAY_INVALID,
    };
    Some(about_batch(key, stage, batch))
}

/// Says where a group resumes.
pub(super) fn consumer(group: &GroupProgress) -> Vec<Phrase> {
    let (next, committed) = (&group.next, group.consumer_offset.unwrap_or(0));
    let Some(offset) = next.offset else {
        let why = Phrase::new(&format!("next.{}", next.why.id), next.why.facts.clone());
        return vec![plain(keys::ESSAY_CONSUMER), why];
    };
    let again = next.again.map_or(0, |span| span.messages);
    let skipped = next.skipped.map_or(0, |span| span.messages);
    let key = match group.broker_offset {
        _ if skipped > 0 => keys::ESSAY_CONSUMER_MOVED,
        _ if again > 0 => keys::ESSAY_CONSUMER_AGAIN,
        _ if offset < committed => keys::ESSAY_CONSUMER_LOWERED,
        Some(end) if offset >= end => keys::ESSAY_CONSUMER_WAITS,
        _ => keys::ESSAY_CONSUMER_RESUMES,
    };
    let facts = facts! { offset = offset, committed = committed, n = again.max(skipped) };
    vec![Phrase::new(key, facts)]
}
