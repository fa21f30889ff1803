//! The report's sections on consequences (lost messages, affected consumers and repair plans), and
//! the notes of the report's author.

use super::ReportContext;
use super::document::{ColumnKey, Document, MAX_ROWS, count_cell, join_sentences, monospace};
use crate::results::{consumer_offsets, losses, plans};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use storescope_language::{Language, Sentence, keys};
use storescope_model::contents::consumer_offsets::{ConsumerOffsets, GroupProgress};
use storescope_model::contents::loss_table::LostTopic;
use storescope_model::facts;
use storescope_model::finding::FindingRole;
use storescope_model::result::basis::Basis;
use storescope_model::result::plan::Plan;
use storescope_model::{Finding, Scope};

/// The notes that the author adds to a report, in the order in which they are printed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct AuthorNotes {
    pub summary: String,
    pub impact: String,
    /// The sequence of events in the incident.
    pub timeline: String,
    /// The follow-up actions.
    pub next: String,
}

impl AuthorNotes {
    /// Returns the notes that are not empty, each with the text key of its heading.
    pub fn sections(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let all = [
            (keys::REPORT_WORDS_SUMMARY, &self.summary),
            (keys::REPORT_WORDS_IMPACT, &self.impact),
            (keys::REPORT_WORDS_TIMELINE, &self.timeline),
            (keys::REPORT_WORDS_NEXT, &self.next),
        ];
        let all = all.into_iter().map(|(key, text)| (key, text.trim()));
        all.filter(|(_, text)| !text.is_empty())
    }
}

/// Adds the lost messages by topic, the affected consumer groups and the plans to the appendix.
pub(super) fn write_consequences(report: &ReportContext<'_>, document: &mut Document) {
    let rows = report.lost_topics.iter();
    let rows = rows.map(|topic| lost_topic_row(topic, report.language));
    let columns = [
        ColumnKey::Text(keys::REPORT_TOPIC),
        ColumnKey::Number(keys::REPORT_LOST),
        ColumnKey::Number(keys::REPORT_WHOLE),
        ColumnKey::Text(keys::REPORT_OFFSETS),
        ColumnKey::Text(keys::REPORT_STORED),
    ];
    document.titled_table(keys::REPORT_TOPICS, columns, rows, usize::MAX);
    write_affected_consumers(report, document);
    write_plans(report, document);
}

fn lost_topic_row(topic: &LostTopic, language: Language) -> [Sentence; 5] {
    const QUEUES: usize = 8;
    let span = topic.stored.map(|(from, to)| {
        let key = if from == to {
            keys::REPORT_STORED_AT
        } else {
            keys::REPORT_STORED_SPAN
        };
        language.sentence(key, &facts! { from = from, to = to })
    });
    let timeless = (topic.timeless > 0)
        .then(|| language.sentence(keys::REPORT_TIMELESS, &facts! { n = topic.timeless }));
    [
        monospace(losses::topic_label(&topic.topic, language)),
        count_cell(topic.lost),
        count_cell(topic.readable),
        Sentence::plain(&losses::format_lost_offsets(topic, QUEUES, language)),
        join_sentences(span.into_iter().chain(timeless)),
    ]
}

/// Lists the incidents that affect consumers, then each group that receives messages again or skips
/// some.
fn write_affected_consumers(report: &ReportContext<'_>, document: &mut Document) {
    let Some(offsets) = &report.evidence.positions else {
        return;
    };
    let language = report.language;
    let incidents = kinds_of_findings(offsets, language);
    let firsts = incidents.iter().filter_map(|it| it.split_first());
    let (unrelated, related): (Vec<_>, Vec<_>) = firsts.partition(|(it, _)| is_unrelated(it));
    let rows: Vec<_> = offsets
        .groups
        .iter()
        .filter(|group| group.next.again.is_some() || group.next.skipped.is_some())
        .map(|group| affected_group_row(group, language))
        .collect();
    let is_unaffected = incidents.is_empty() && rows.is_empty();
    // The groups of absent files are not known, nor those of partitions that are not served.
    let lacks_groups =
        offsets.groups.is_empty() && report.outcome.losses.is_some_and(|it| it.consumed > 0);
    let basis = || Basis::of(report.outcome, report.evidence.plans.as_deref());
    if is_unaffected && (lacks_groups || basis().files.is_decisive) {
        return;
    }
    document.heading(keys::REPORT_CONCERNED);
    if is_unaffected {
        let key = no_affected_consumers_key(report, &offsets.groups);
        document.add_translated_paragraph(key, &facts! {});
    }
    let describe = |kind| describe_kind(kind, language);
    document.list(related.into_iter().map(describe));
    let columns = [
        ColumnKey::Text(keys::REPORT_GROUP),
        ColumnKey::Text(keys::REPORT_QUEUE),
        ColumnKey::Text(keys::REPORT_EFFECT),
    ];
    document.table(columns, rows, MAX_ROWS);
    if !unrelated.is_empty() {
        document.add_translated_paragraph(keys::REPORT_CONCERNED_UNRELATED, &facts! {});
        document.list(unrelated.into_iter().map(describe));
    }
}

/// Groups the findings about consumers by kind. Only the first of an unrelated kind is described,
/// so that is the one with the most messages.
fn kinds_of_findings(offsets: &ConsumerOffsets, language: Language) -> Vec<Vec<&Finding>> {
    let (incidents, mut untitled) = consumer_offsets::incidents(offsets, language);
    let mut kinds = Vec::from_iter(incidents.into_iter().map(|it| it.findings));
    untitled.retain(|it| !it.history && matches!(it.scopes.first(), Some(Scope::Group { .. })));
    untitled.sort_by(|one, other| one.id.cmp(&other.id));
    kinds.extend((untitled.chunk_by(|one, other| one.id == other.id)).map(<[_]>::to_vec));
    for kind in kinds.iter_mut().filter(|it| it.iter().all(|it| it.history)) {
        kind.sort_by_key(|it| (it.is_item(), Reverse(message_count(it))));
    }
    kinds
}

fn message_count(finding: &Finding) -> Option<i64> {
    finding.facts.get("messages")?.as_number()
}

/// Returns true if a running broker would have the finding too, so that it gets no step.
fn is_unrelated(finding: &Finding) -> bool {
    finding.history || finding.is(FindingRole::Workload)
}

/// Describes a finding. Its details say what to do, so they are left out if it gets no step, or if
/// the steps deal with its committed offsets in their own way.
pub(super) fn describe_finding(finding: &Finding, language: Language) -> Sentence {
    let has_own_step =
        finding.is(FindingRole::SetsOffsets) || finding.is(FindingRole::LacksCommittedOffsets);
    if is_unrelated(finding) || has_own_step {
        language.brief_finding(&[], finding)
    } else {
        language.finding(finding)
    }
}

/// Describes the first finding of a kind. Without its details, it needs a count of the others.
fn describe_kind((first, others): (&&Finding, &[&Finding]), language: Language) -> Sentence {
    let others = others.iter().filter(|it| !it.is_item());
    let n = others.clone().count();
    let messages = others.copied().map(message_count);
    let mut facts = facts! { n = n };
    if let Some(all) = messages.collect::<Option<Vec<_>>>() {
        facts.extend(facts! { messages = all.into_iter().fold(0, i64::saturating_add) });
    }
    let more =
        (n > 0 && is_unrelated(first)).then(|| language.sentence(keys::CAUSE_MORE_ALIKE, &facts));
    describe_finding(first, language).then(more.unwrap_or_default())
}

/// Says what has harmed consumers, or will, although the stop has not caused it.
pub(super) fn write_unrelated_harms(report: &ReportContext<'_>, document: &mut Document) {
    let language = report.language;
    let Some(offsets) = &report.evidence.positions else {
        return;
    };
    let incidents = kinds_of_findings(offsets, language);
    let kinds = incidents.iter().filter_map(|it| it.split_first());
    let past = kinds.filter(|(first, _)| first.history);
    let harms = Vec::from_iter(past.map(|kind| describe_kind(kind, language)));
    if !harms.is_empty() {
        document.heading(keys::REPORT_UNRELATED);
        document.add_translated_paragraph(keys::REPORT_CONCERNED_UNRELATED, &facts! {});
        document.list(harms);
    }
}

/// Returns the key of the text that says why no consumer is listed as affected.
fn no_affected_consumers_key(report: &ReportContext<'_>, groups: &[GroupProgress]) -> &'static str {
    if !report.outcome.end.gets_ready() {
        keys::REPORT_CONCERNED_WAITING
    } else if groups.is_empty() {
        keys::POSITIONS_NONE
    } else {
        keys::REPORT_CONCERNED_NONE
    }
}

fn affected_group_row(group: &GroupProgress, language: Language) -> [Sentence; 3] {
    let reason = &group.next.why;
    let mut effect = vec![language.sentence(&format!("next.{}", reason.id), &reason.facts)];
    effect.extend(consumer_offsets::group_details(group, language));
    let queue = format!("{}/{}", group.topic, group.queue_id);
    [
        monospace(&group.group),
        monospace(&queue),
        join_sentences(effect),
    ]
}

fn write_plans(report: &ReportContext<'_>, document: &mut Document) {
    let language = report.language;
    let all = report.evidence.plans.as_deref().unwrap_or_default();
    // By itself, the plan to change nothing would read as a recommendation.
    let as_it_is = Plan::unrepaired(all);
    let Some(as_it_is) = as_it_is.filter(|_| all.len() > 1) else {
        return;
    };
    let rows = all.iter().map(|plan| {
        let why = plans::describe_result(plan, &as_it_is.expect, language).into_iter();
        let result =
            join_sentences(why.chain(plans::describe_caveats_and_side_effects(plan, language)));
        [join_sentences(plans::instructions(plan, language)), result]
    });
    document.titled_table(
        keys::REPORT_TRIED,
        [
            ColumnKey::Text(keys::REPORT_PLAN),
            ColumnKey::Text(keys::REPORT_FATE),
        ],
        rows,
        MAX_ROWS,
    );
}
