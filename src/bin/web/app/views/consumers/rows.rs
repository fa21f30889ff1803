//! The rows of the Consumers table: the groups with their queues, the findings, and all queues.

use crate::app::views::ViewProps;
use crate::app::views::widgets::grouped_table::{Column, Row, Rows};
use storescope_bytes::decode::num::long_of;
use storescope_language::{Language, Sentence, keys, numbers};
use storescope_model::contents::consumer_offsets::{ConsumerOffsets, QueueEnds};
use storescope_model::facts;
use storescope_model::{Finding, Outcome, Severity};
use storescope_view::common::broker_terms::{broker_text, is_internal_topic};
use storescope_view::results::consumer_offsets::{ConsumerOffsetDrawing, incidents, ruler};
use storescope_view::results::groups::{
    ConsumerGroup, ConsumerState, GroupQueue, consumer_groups_under_plans,
};
use yew::prelude::*;

/// The number of rows that a section shows before the user asks for more.
const FIRST_ROWS: usize = 12;
/// The same for the queues of a group.
const FIRST_QUEUES: usize = 4;

/// The findings of one kind, under a title.
pub struct Incident<'o> {
    pub title: String,
    pub findings: Vec<&'o Finding>,
}

impl Incident<'_> {
    fn key(&self) -> String {
        format!("finding:{}", self.findings.first().map_or("", |it| &it.id))
    }

    pub fn is_serious(&self) -> bool {
        self.findings.iter().any(|it| it.severity < Severity::Info)
    }
}

/// What a row is about.
#[derive(Clone, Copy)]
pub enum Subject<'l> {
    Group(&'l ConsumerGroup<'l>),
    GroupQueue(&'l GroupQueue<'l>),
    Incident(&'l Incident<'l>),
    Queue(&'l QueueEnds),
}

/// Everything that the table can list.
pub struct Listing<'o> {
    offsets: &'o ConsumerOffsets,
    outcome: &'o Outcome,
    language: Language,
    pub groups: Vec<ConsumerGroup<'o>>,
    incidents: Vec<Incident<'o>>,
    shown_counts: [bool; 5],
}

/// The columns with counts, in the order of [`Listing::cells`].
const COUNT_COLUMNS: [(&str, &str); 5] = [
    (keys::GROUPS_COLUMN_MISSED, "number"),
    (keys::GROUPS_COLUMN_MISSED_AFTER, "number medium wide-only"),
    (keys::GROUPS_COLUMN_LAG, "number medium wide-only"),
    (keys::GROUPS_COLUMN_AGAIN, "number medium wide-only"),
    (keys::GROUPS_COLUMN_SKIPPED, "number long wide-only"),
];

/// Says which of the [`COUNT_COLUMNS`] have anything but zeros. The lag is always shown.
fn shown_counts(groups: &[ConsumerGroup<'_>], language: Language) -> [bool; 5] {
    let mut missed = groups
        .iter()
        .flat_map(|group| &group.queues)
        .map(|queue| queue.missed);
    let misses = missed.clone().any(|[as_it_is, _]| as_it_is != Some(0));
    let misses_after =
        missed.any(|[as_it_is, after]| after.is_some() && as_it_is.max(after) > Some(0));
    let cells = Vec::from_iter(groups.iter().map(|it| it.cells(language)));
    let [again, skipped] = [0, 1].map(|column| cells.iter().any(|cells| cells[column] != "0"));
    [misses, misses_after, true, again, skipped]
}

fn group_key(group: &ConsumerGroup<'_>) -> String {
    format!("group:{}", group.totals.group)
}

fn queue_key(ends: &QueueEnds) -> String {
    format!("queue:{}/{}", ends.topic, ends.queue_id)
}

impl<'o> Listing<'o> {
    pub fn new(offsets: &'o ConsumerOffsets, view: &'o ViewProps) -> Self {
        let (outcome, language) = (&view.loaded.outcome, view.language);
        let mut groups =
            consumer_groups_under_plans(offsets, view.repair_plans().unwrap_or_default());
        if !view.has_own_steps() {
            for queue in groups.iter_mut().flat_map(|group| &mut group.queues) {
                let [_, after_steps] = &mut queue.missed;
                *after_steps = None;
            }
        }
        let (titled, untitled) = incidents(offsets, language);
        let titled = titled.into_iter().map(|incident| Incident {
            title: incident.short_label(language),
            findings: incident.findings,
        });
        let untitled = untitled.chunk_by(|one, next| one.id == next.id);
        let untitled = untitled.map(|findings| Incident {
            title: language.finding(findings[0]).to_string(),
            findings: findings.to_vec(),
        });
        Self {
            offsets,
            outcome,
            language,
            shown_counts: shown_counts(&groups, language),
            groups,
            incidents: titled.chain(untitled).collect(),
        }
    }

    pub fn columns(&self) -> Vec<Column> {
        let column = |(key, class)| Column(broker_text(self.outcome, key, self.language), class);
        let first = [
            (keys::GROUPS_COLUMN_NAME, ""),
            (keys::GROUPS_RULER, "ruler-column wide-only"),
        ];
        let counts = self.only_shown(COUNT_COLUMNS);
        let all = first
            .into_iter()
            .chain(counts)
            .chain([(keys::GROUPS_COLUMN_STATE, "state")]);
        all.map(column).collect()
    }

    fn only_shown<T>(&self, counts: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
        let counts = counts.into_iter().zip(self.shown_counts);
        counts.filter_map(|(count, is_shown)| is_shown.then_some(count))
    }

    /// Returns the key and the subject of the row that the route names, or else of the first
    /// active group.
    pub fn selection(&self, wanted: &str) -> Option<(String, Subject<'_>)> {
        let groups = self.groups.iter().flat_map(|group| {
            let key = group_key(group);
            let queues = group.queues.iter().filter(|_| wanted.starts_with("group:"));
            let own = (key.clone(), Subject::Group(group));
            let queues =
                queues.map(move |it| (format!("{key}/{}", it.name()), Subject::GroupQueue(it)));
            [own].into_iter().chain(queues)
        });
        let incidents = (self.incidents.iter()).map(|it| (it.key(), Subject::Incident(it)));
        let queues = (self.offsets.topics.iter()).map(|it| (queue_key(it), Subject::Queue(it)));
        let first = self.groups.iter().find(|group| group.is_active());
        (groups.chain(incidents).chain(queues))
            .find(|(key, _)| key == wanted)
            .or(first.map(|group| (group_key(group), Subject::Group(group))))
    }

    /// Adds the rows. `search` selects the groups and the topics.
    pub fn add_rows(&self, rows: &mut Rows<'_>, search: &str) {
        let language = self.language;
        let matching = self.groups.iter().filter(|group| {
            let mut topics = group.queues.iter().map(|queue| &queue.progress.topic);
            group.totals.group.contains(search) || topics.any(|topic| topic.contains(search))
        });
        let (active, others): (Vec<_>, Vec<_>) = matching.partition(|group| group.is_active());
        let (internal, idle): (Vec<_>, Vec<_>) =
            others.into_iter().partition(|it| it.is_internal());
        let add_group =
            |rows: &mut Rows<'_>, group: &&ConsumerGroup<'_>| self.add_group(rows, group, search);
        rows.some("active", &active, FIRST_ROWS, add_group);
        let (warnings, notes): (Vec<_>, Vec<_>) =
            self.incidents.iter().partition(|it| it.is_serious());
        let mut add_incidents = |key, incidents: &[&Incident<'_>], starts_open| {
            if rows.section(key, language.text(key), incidents.len(), starts_open) {
                rows.some(key, incidents, FIRST_ROWS, add_incident);
            }
        };
        add_incidents(
            keys::GROUPS_WARNINGS,
            &warnings,
            self.most_urgent().is_none(),
        );
        add_incidents(keys::PROBLEMS_NOTES, &notes, false);
        for (key, groups) in [(keys::GROUPS_IDLE, idle), (keys::GROUPS_INTERNAL, internal)] {
            if rows.section(key, language.text(key), groups.len(), !search.is_empty()) {
                rows.some(key, &groups, FIRST_ROWS, add_group);
            }
        }
        self.add_queues(rows, search);
    }

    /// Returns the first group that needs attention.
    fn most_urgent(&self) -> Option<&str> {
        let group = self.groups.iter().find(|group| group.needs_attention())?;
        Some(group.totals.group)
    }

    fn add_group(&self, rows: &mut Rows<'_>, group: &ConsumerGroup<'_>, search: &str) {
        let key = group_key(group);
        let [again, skipped, lag] = group.cells(self.language);
        let is_open = rows.row(Row {
            key: key.clone(),
            name: html! { <b>{ group.totals.group }</b> },
            cells: self.cells(
                Html::default(),
                group.missed(),
                [lag, again, skipped],
                group.state,
            ),
            has_children: true,
            starts_open: self.most_urgent() == Some(group.totals.group),
            ..Row::default()
        });
        if !is_open {
            return;
        }
        let is_wanted = |queue: &&GroupQueue<'_>| {
            group.totals.group.contains(search) || queue.progress.topic.contains(search)
        };
        let queues: Vec<_> = group.queues.iter().filter(is_wanted).collect();
        rows.some(&key, &queues, FIRST_QUEUES, |rows, queue| {
            let progress = queue.progress;
            let [again, skipped, lag] = queue.cells(self.language);
            let bar = ruler(progress, queue.ends)
                .map(render_ruler)
                .unwrap_or_default();
            rows.row(Row {
                key: format!("{key}/{}", queue.name()),
                is_child: true,
                name: queue.name().into(),
                cells: self.cells(bar, queue.missed, [lag, again, skipped], queue.state),
                ..Row::default()
            });
        });
    }

    fn cells(
        &self,
        bar: Html,
        missed: [Option<u64>; 2],
        counts: [String; 3],
        state: ConsumerState,
    ) -> Vec<Html> {
        let missed = missed.map(|it| it.map_or("–".to_owned(), |n| numbers::grouped(long_of(n))));
        let counts = self
            .only_shown(missed.into_iter().chain(counts))
            .map(|count| html! { <span title={count.clone()}>{ count }</span> });
        let class = if state.needs_attention() {
            "tone-lost"
        } else {
            "quiet"
        };
        let state = html! { <span {class}>{ state.label(self.language) }</span> };
        [bar].into_iter().chain(counts).chain([state]).collect()
    }

    /// Adds the offset range of each queue, with the internal topics last.
    fn add_queues(&self, rows: &mut Rows<'_>, search: &str) {
        let all = self.offsets.topics.iter();
        let mut queues: Vec<_> = all.filter(|ends| ends.topic.contains(search)).collect();
        queues.sort_by_key(|ends| is_internal_topic(&ends.topic));
        let title = broker_text(self.outcome, keys::GROUPS_QUEUES, self.language);
        if !rows.section("queues", title, queues.len(), self.groups.is_empty()) {
            return;
        }
        rows.some("queues", &queues, FIRST_ROWS, |rows, ends| {
            rows.row(Row {
                key: queue_key(ends),
                is_child: true,
                name: format!("{}/{}", ends.topic, ends.queue_id).into(),
                cells: vec![describe_range(ends, self.language).to_string().into()],
                ..Row::default()
            });
        });
    }
}

pub fn describe_range(ends: &QueueEnds, language: Language) -> Sentence {
    let time = ends.last_update.unwrap_or(0);
    let facts = facts! { min = ends.min_offset, max = ends.max_offset, time = time };
    language.sentence(keys::GROUPS_QUEUE_RANGE, &facts)
}

fn add_incident(rows: &mut Rows<'_>, incident: &&Incident<'_>) {
    rows.row(Row {
        key: incident.key(),
        class: incident.is_serious().then_some("warning"),
        name: incident.title.as_str().into(),
        ..Row::default()
    });
}

/// Draws a queue as a bar with its waiting, redelivered and skipped ranges, a line at the committed
/// offset and a triangle where the group resumes.
fn render_ruler(ruler: ConsumerOffsetDrawing) -> Html {
    let bar = |(from, to): (i64, i64), class: &'static str| {
        let width = to.saturating_sub(from).max(4);
        html! { <rect {class} x={from.to_string()} y="7" width={width.to_string()} height="11" /> }
    };
    let (_, end) = ruler.queue;
    let waiting = ruler
        .next
        .filter(|next| *next < end)
        .map(|next| (next, end));
    html! {
        <svg class="ruler" viewBox="-24 0 1048 20" preserveAspectRatio="none" aria-hidden="true">
            { bar(ruler.queue, "ground-entries") }
            { waiting.map(|span| bar(span, "fill-verified")) }
            { ruler.again.map(|span| bar(span, "fill-rebuilt")) }
            { ruler.skipped.map(|span| bar(span, "fill-lost")) }
            { ruler.position.map(|x| html! {
                <rect class="mark" x={(x - 3).to_string()} y="5" width="6" height="15" />
            }) }
            { ruler.next.map(|x| html! {
                <path class="mark" d={format!("M{} 0h48l-24 8z", x - 24)} />
            }) }
        </svg>
    }
}
