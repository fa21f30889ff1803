//! What people ask once they know the verdict: which messages are gone, what can be done, and where consumers go on.

use super::{ROWS, grouped};
use crate::contents::lost::LostTopics;
use crate::evidence::Evidence;
use crate::facts;
use crate::language::{Language, Sentence, numbers};
use crate::view_model::{Tone, losses, plans, positions};
use serde::{Deserialize, Serialize};

/// What the author of a report has to say, in the order in which it stands there.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Words {
    pub summary: String,
    pub impact: String,
    /// What happened when.
    pub timeline: String,
    /// What is done about it.
    pub next: String,
}

impl Words {
    /// Each with the key of its heading; those that say something.
    pub fn said(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let all = [
            ("report.words.summary", &self.summary),
            ("report.words.impact", &self.impact),
            ("report.words.timeline", &self.timeline),
            ("report.words.next", &self.next),
        ];
        let all = all.into_iter().map(|(key, text)| (key, text.trim()));
        all.filter(|(_, text)| !text.is_empty())
    }
}

/// A way to start that was tried.
pub(super) struct Tried {
    pub to_do: Vec<Sentence>,
    pub result: Sentence,
    pub tone: Tone,
    pub why: Vec<Sentence>,
    pub is_best: bool,
}

pub(super) fn tried(evidence: &Evidence, language: Language) -> Vec<Tried> {
    let all = evidence.plans.as_deref().unwrap_or_default();
    let Some(as_it_is) = all.iter().find(|plan| plan.is_as_it_is()) else {
        return Vec::new();
    };
    let as_it_is_starts = Some(as_it_is).filter(|plan| plan.expect.starts);
    let best = plans::better(all).or(as_it_is_starts);
    let one = |plan| {
        let (result, tone) = plans::result(plan, language);
        let mut why = plans::why(plan, &as_it_is.expect, language);
        why.extend(plans::price(plan, language));
        Tried {
            to_do: plans::to_do(plan, language),
            result,
            tone,
            why,
            is_best: Some(plan) == best,
        }
    };
    all.iter().map(one).collect()
}

/// Of each topic how many messages are lost, how many of them are whole on disk, which they are, and in which hours they were stored.
pub(super) fn lost(evidence: &Evidence, language: Language) -> Vec<[String; 5]> {
    const HOURS: usize = 6;
    const QUEUES: usize = 6;
    let mut lost = LostTopics::default();
    for loss in evidence.losses.iter().flatten() {
        lost.add(loss, &evidence.outcome.map.clock);
    }
    let topics = lost.worst(ROWS).into_iter();
    let rows = topics.map(|topic| {
        let mut hours: Vec<String> = topic
            .hours
            .iter()
            .take(HOURS)
            .map(|(hour, lost)| {
                let time = numbers::time(*hour);
                let hour = time.get(..14).unwrap_or(&time);
                format!(
                    "{hour}00–{}59: {}",
                    hour.get(11..).unwrap_or(""),
                    grouped(*lost)
                )
            })
            .collect();
        hours.extend(losses::other_times(&topic, HOURS, language));
        let (lost, whole) = (grouped(topic.lost), grouped(topic.readable));
        let offsets = losses::offsets(&topic, QUEUES, language);
        [topic.topic, lost, whole, offsets, hours.join("; ")]
    });
    rows.collect()
}

/// What happened to consumers; then the groups that get messages again, or never get some: each on its queue, with what comes of it.
pub(super) fn concerned(evidence: &Evidence, language: Language) -> Vec<(String, Vec<Sentence>)> {
    let incidents = evidence.positions.iter();
    let incidents = incidents.flat_map(|all| positions::incidents(all, language).0);
    let incidents = incidents.map(|one| {
        let first = one.findings.first();
        let said = first.map(|finding| language.finding(finding));
        (one.in_short(language), said.into_iter().collect())
    });
    let groups = evidence.positions.iter().flat_map(|all| &all.groups);
    let concerned = groups.filter(|one| one.next.again.is_some() || one.next.skipped.is_some());
    let told = concerned.map(|one| {
        let name = format!("{} · {}/{}", one.group, one.topic, one.queue_id);
        let next = language.sentence(&format!("next.{}", one.next.why.id), &one.next.why.facts);
        let more = positions::more(one, language);
        (name, std::iter::once(next).chain(more).collect())
    });
    let mut rows: Vec<_> = incidents.chain(told).take(ROWS).collect();
    if let (Some(all), true) = (&evidence.positions, rows.is_empty()) {
        let key = match (evidence.outcome.end.gets_ready(), all.groups.is_empty()) {
            (true, true) => "positions.none",
            (true, false) => "report.concerned-none",
            _ => "report.concerned-waiting",
        };
        rows.push((String::new(), vec![language.sentence(key, &facts! {})]));
    }
    rows
}
