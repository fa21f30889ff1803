//! The Consumers view shows where each group resumes on each queue, and which messages it receives
//! again or skips.

use super::other_node::NodeComparison;
use crate::app::input;
use crate::app::views::result::check;
use crate::app::views::{ViewProps, sentence};
use std::collections::{BTreeMap, BTreeSet};
use storescope::contents::consumer_offsets::{
    ConsumerOffsets as Offsets, GroupProgress, QueueEnds,
};
use storescope::decode::num::long_of;
use storescope::facts;
use storescope::language::{Language, numbers};
use storescope::view_model::common::broker_terms::is_internal_topic;
use storescope::view_model::results::consumer_offsets::{
    self, ConsumerFindingGroup, ConsumerOffsetDrawing,
};
use storescope::view_model::results::reconcile::describe_consumer_totals;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// The id and CSS class of each column of the groups' table. The heading's text key is
/// `positions.<id>`.
const COLUMNS: [(&str, Option<&str>); 7] = [
    ("group", None),
    ("queue", None),
    ("ruler", None),
    ("position", Some("number")),
    ("end", Some("number")),
    ("lag", Some("number")),
    ("next", None),
];
/// The maximum number of rows in a table. `storescope offsets` prints them all.
const MAX_ROWS: usize = 300;
/// The summary by group starts expanded only up to this many groups, so that the findings below it
/// stay visible.
const MAX_EXPANDED_GROUPS: usize = 8;

/// The component of the Consumers view.
#[component]
pub fn ConsumerOffsetsView(props: &ViewProps) -> Html {
    let filter = use_state(String::new);
    let find = props.request_offsets.clone();
    use_effect_with((), move |()| find.emit(()));
    let language = props.language;
    let content = match &props.consumer_offsets {
        None => {
            html! { <p class="quiet say" role="status">{ language.text("positions.running") }</p> }
        }
        Some(Err(why)) => html! { <p class="problem-inline" role="alert">{ why }</p> },
        Some(Ok(offsets)) => {
            let ours = offsets.clone();
            // A user who opened several nodes wants to compare them, so the comparison comes first.
            let has_nodes = input::stores_served_by_cli().nth(1).is_some();
            let other_node = |ours| {
                html! { <NodeComparison {ours} options={props.loaded.request.clone()} shown={props.loaded.source.clone()} {language} /> }
            };
            let plans = props.repair_plans().unwrap_or_default();
            let totals = describe_consumer_totals(offsets, plans, language);
            let set = filter.clone();
            let oninput = move |event: InputEvent| {
                set.set(event.target_unchecked_into::<HtmlInputElement>().value());
            };
            html! {
                <>
                if has_nodes { { other_node(ours.clone()) } }
                if !totals.is_empty() { <p class="say" id="positions-totals">{ sentence::render_sentence(&totals) }</p> }
                { render_group_summary(offsets, language) }
                { render_findings_by_kind(offsets, props) }
                <div class="toolbar">
                    <label>{ language.text("positions.filter") }
                        <input id="positions-filter" value={(*filter).clone()} spellcheck="false" {oninput} /></label>
                </div>
                { render_group_tables(offsets, &filter, language) }
                { render_log_queue_index_ends(offsets, language) }
                { render_queue_table(offsets, &filter, language) }
                { render_offset_files(offsets, language) }
                if !has_nodes { { other_node(ours) } }
                </>
            }
        }
    };
    html! {
        <div class="view positions-view" id="positions-view">
            <p class="say">{ language.text("positions.lead") }</p>
            { content }
        </div>
    }
}

/// Returns the groups that consume one of the user's topics. The others are the broker's own.
fn user_groups(offsets: &Offsets) -> BTreeSet<&str> {
    let of_users = offsets
        .groups
        .iter()
        .filter(|row| !is_internal_topic(&row.topic));
    of_users.map(|row| row.group.as_str()).collect()
}

/// Renders a table with the totals of each consumer group. If every group has only one queue, the
/// table would repeat the main table and is omitted.
fn render_group_summary(offsets: &Offsets, language: Language) -> Html {
    let mut all = consumer_offsets::totals_by_group(offsets);
    if all.len() == offsets.groups.len() {
        return html! {};
    }
    let user_groups = user_groups(offsets);
    all.retain(|totals| user_groups.contains(totals.group));
    if all.is_empty() {
        return html! {};
    }
    let (groups, hidden) = first_matching_rows(&all, |_| true);
    let heads = ["group", "legend-again", "legend-skipped", "waiting"];
    let row = |of: &consumer_offsets::GroupTotals<'_>| {
        let numbers = [long_of(of.again), long_of(of.never), of.waiting];
        html! {
            <tr><th scope="row"><code>{ of.group }</code></th>
                { for numbers.map(|number| html! { <td class="number">{ numbers::grouped(number) }</td> }) }</tr>
        }
    };
    html! {
        <details open={all.len() <= MAX_EXPANDED_GROUPS}>
            <summary>{ language.plain("positions.by-group", &facts! { n = all.len() }) }</summary>
            <table class="list" id="positions-by-group">
                <thead><tr>{ for heads.map(|head| html! {
                    <th scope="col" class={(head != "group").then_some("number")}>{ language.find(&format!("positions.{head}")).unwrap_or_default() }</th>
                }) }</tr></thead>
                <tbody>{ for groups.into_iter().map(row) }</tbody>
            </table>
            { render_omitted_row_count(hidden, language) }
        </details>
    }
}

/// Renders the first finding of each kind, with the others of that kind collapsed under it. The
/// user's groups come first.
fn render_findings_by_kind(offsets: &Offsets, props: &ViewProps) -> Html {
    let (mut incidents, others) = consumer_offsets::incidents(offsets, props.language);
    let user_groups = user_groups(offsets);
    for incident in &mut incidents {
        incident.findings.sort_by_cached_key(|finding| {
            let fact = |name| finding.facts.get(name).map(ToString::to_string);
            let is_internal =
                fact("group").is_some_and(|group| !user_groups.contains(group.as_str()));
            (
                is_internal,
                fact("queue").is_some_and(|queue| is_internal_topic(&queue)),
            )
        });
    }
    let incident = |incident: ConsumerFindingGroup<'_>| {
        let (first, more) = incident.findings.split_first()?;
        let n = facts! { n = more.len() };
        Some(html! {
            <>
            { check::render_finding(first, Some(incident.short_label(props.language)), props) }
            if !more.is_empty() {
                <li class="more-like-it"><details>
                    <summary>{ props.language.plain("positions.more-like-it", &n) }</summary>
                    <ul class="findings-list">{ for more.iter().map(|finding| check::render_finding(finding, None, props)) }</ul>
                </details></li>
            }
            </>
        })
    };
    html! {
        <ul class="findings-list">
            { for incidents.into_iter().filter_map(incident) }
            { for others.into_iter().map(|finding| check::render_finding(finding, None, props)) }
        </ul>
    }
}

/// Returns the first rows that pass a filter, and the number of further matches.
fn first_matching_rows<T>(rows: &[T], is_shown: impl Fn(&T) -> bool) -> (Vec<&T>, usize) {
    let shown: Vec<&T> = rows.iter().filter(|row| is_shown(row)).collect();
    let more = shown.len().saturating_sub(MAX_ROWS);
    (shown.into_iter().take(MAX_ROWS).collect(), more)
}

fn render_omitted_row_count(hidden: usize, language: Language) -> Html {
    html! {
        if hidden > 0 { <p class="quiet say">{ language.plain("positions.more", &facts! { n = hidden }) }</p> }
    }
}

/// Renders the offsets in the user's topics, and folds those in retry and internal topics below
/// them.
fn render_group_tables(offsets: &Offsets, filter: &str, language: Language) -> Html {
    if offsets.groups.is_empty() {
        return html! { <p class="say"><b>{ language.text("positions.none") }</b></p> };
    }
    let matching = (offsets.groups.iter())
        .filter(|row| row.group.contains(filter) || row.topic.contains(filter));
    let (internal, user): (Vec<_>, Vec<_>) =
        matching.partition(|row| is_internal_topic(&row.topic));
    html! {
        <>
        { render_legend(language) }
        { render_group_table("positions-groups", &user, offsets, language) }
        if !internal.is_empty() {
            <details open={user.is_empty()}>
                <summary>{ language.plain("positions.internal", &facts! { n = internal.len() }) }</summary>
                { render_group_table("positions-internal", &internal, offsets, language) }
            </details>
        }
        </>
    }
}

fn render_group_table(
    id: &'static str,
    groups: &[&GroupProgress],
    offsets: &Offsets,
    language: Language,
) -> Html {
    let ends: BTreeMap<(&str, i32), &QueueEnds> = offsets
        .topics
        .iter()
        .map(|ends| ((ends.topic.as_str(), ends.queue_id), ends))
        .collect();
    // Groups whose offset is affected by recovery come first.
    let (moved, others): (Vec<_>, Vec<_>) = groups
        .iter()
        .copied()
        .partition(|group| consumer_offsets::resumes_off_committed_offset(group));
    let sorted = [moved, others].concat();
    let (rows, hidden) = first_matching_rows(&sorted, |_| true);
    let row = |group: &&GroupProgress| {
        let ends = ends.get(&(group.topic.as_str(), group.queue_id));
        let why = &group.next.why;
        let next = language.sentence(&format!("next.{}", why.id), &why.facts);
        let number = |value: Option<i64>| value.map_or_else(|| "–".to_owned(), numbers::offset);
        html! {
            <tr class={consumer_offsets::resumes_off_committed_offset(group).then_some("moved")} data-group={group.group.clone()} data-next={group.next.offset.map(|offset| offset.to_string())}>
                <th scope="row"><code>{ &group.group }</code></th>
                <td><code>{ format!("{}/{}", group.topic, group.queue_id) }</code></td>
                <td>{ for consumer_offsets::ruler(group, ends.copied()).map(render_queue_bar) }</td>
                <td class="number">{ number(group.consumer_offset) }</td>
                <td class="number">{ number(group.broker_offset) }</td>
                <td class="number">{ number(group.diff) }</td>
                <td class="next">
                    { sentence::render_sentence(&next) }
                    { for consumer_offsets::group_details(group, language).iter().map(|remark| html! { <p class="quiet">{ sentence::render_sentence(remark) }</p> }) }
                </td>
            </tr>
        }
    };
    html! {
        <>
        <div class="wide-table" tabindex="0" role="region" aria-label={language.text("nav.positions")}>
        <table class="list group-offsets" {id} data-rows={groups.len().to_string()}>
            <thead><tr>
                { for COLUMNS.map(|(column, class)| html! {
                    <th scope="col" {class}>{ language.find(&format!("positions.{column}")).unwrap_or_default() }</th>
                }) }
            </tr></thead>
            <tbody>{ for rows.into_iter().map(row) }</tbody>
        </table>
        </div>
        { render_omitted_row_count(hidden, language) }
        </>
    }
}

/// Renders the legend for the bars that show each consumer group's position in a queue.
fn render_legend(language: Language) -> Html {
    let part = |shape: Html, key| {
        html! { <li><svg width="14" height="12" aria-hidden="true">{ shape }</svg>{ language.text(key) }</li> }
    };
    let bar = |class: &'static str| html! { <rect {class} y="2" width="14" height="8" /> };
    html! {
        <ul class="legend">
            { part(bar("fill-blank"), "positions.legend-queue") }
            { part(html! { <rect class="mark" x="6" width="2" height="12" /> }, "positions.legend-position") }
            { part(html! { <path class="mark" d="M1 1h12l-6 7z" /> }, "positions.legend-next") }
            { part(bar("fill-rebuilt"), "positions.legend-again") }
            { part(bar("fill-lost"), "positions.legend-skipped") }
        </ul>
    }
}

/// Draws a queue as a bar with its redelivered and skipped ranges, a line at the committed offset
/// and a triangle where the group resumes.
fn render_queue_bar(ruler: ConsumerOffsetDrawing) -> Html {
    let bar = |(from, to): (i64, i64), class: &'static str| {
        let width = to.saturating_sub(from).max(4);
        html! { <rect {class} x={from.to_string()} y="6" width={width.to_string()} height="8" /> }
    };
    html! {
        <svg class="ruler" viewBox="-12 0 1024 20" preserveAspectRatio="none" aria-hidden="true">
            { bar(ruler.queue, "fill-blank") }
            { for ruler.again.map(|span| bar(span, "fill-rebuilt")) }
            { for ruler.skipped.map(|span| bar(span, "fill-lost")) }
            { for ruler.position.map(|at| html! { <rect class="mark" x={at.to_string()} y="0" width="6" height="20" /> }) }
            { for ruler.next.map(|at| html! { <path class="mark" d={format!("M{} 0h24l-12 7z", at.saturating_sub(12))} /> }) }
        </svg>
    }
}

/// Draws how far the log, the queues and the index extend, on one axis.
fn render_log_queue_index_ends(offsets: &Offsets, language: Language) -> Html {
    let reaches = consumer_offsets::dispatch_progress(offsets);
    let row = |(key, end, place): (&'static str, i64, i64)| {
        html! {
            <tr>
                <th scope="row">{ language.text(key) }</th>
                <td><svg class="ruler" viewBox="0 0 1000 20" preserveAspectRatio="none" aria-hidden="true">
                    <rect class="fill-blank" x="0" y="6" width={place.to_string()} height="8" />
                </svg></td>
                <td class="number">{ numbers::offset(end) }</td>
            </tr>
        }
    };
    html! {
        if !reaches.is_empty() {
            <table class="list" id="positions-reaches">
                <caption class="say">{ language.text("positions.reaches") }</caption>
                <tbody>{ for reaches.into_iter().map(row) }</tbody>
            </table>
        }
    }
}

fn render_queue_table(offsets: &Offsets, filter: &str, language: Language) -> Html {
    let mut queues: Vec<&QueueEnds> = offsets.topics.iter().collect();
    queues.sort_by_key(|ends| is_internal_topic(&ends.topic));
    let (rows, hidden) = first_matching_rows(&queues, |row| row.topic.contains(filter));
    let row = |ends: &&QueueEnds| {
        html! {
            <tr data-queue={format!("{}/{}", ends.topic, ends.queue_id)}>
                <th scope="row"><code>{ format!("{}/{}", ends.topic, ends.queue_id) }</code></th>
                <td class="number">{ numbers::offset(ends.min_offset) }</td>
                <td class="number">{ numbers::offset(ends.max_offset) }</td>
                <td>
                    { ends.last_update.map(|at| language.time(at)) }
                    { for consumer_offsets::queue_details(ends, language).iter().map(|remark| html! { <p class="quiet">{ sentence::render_sentence(remark) }</p> }) }
                </td>
            </tr>
        }
    };
    html! {
        <details open={offsets.groups.is_empty()}>
            <summary>{ language.plain("positions.queues", &facts! { n = offsets.topics.len() }) }</summary>
            <table class="list" id="positions-queues">
                <thead><tr>
                    <th scope="col">{ language.text("positions.queue") }</th>
                    <th scope="col" class="number">{ "minOffset" }</th>
                    <th scope="col" class="number">{ "maxOffset" }</th>
                    <th scope="col">{ language.text("positions.last") }</th>
                </tr></thead>
                <tbody>{ for rows.into_iter().map(row) }</tbody>
            </table>
            { render_omitted_row_count(hidden, language) }
        </details>
    }
}

/// Lists the files that hold consumer offsets, and whether the broker uses each one.
fn render_offset_files(offsets: &Offsets, language: Language) -> Html {
    html! {
        <ul class="position-files">
            { for offsets.sources.iter().map(|file| {
                let why = language.sentence(&format!("positions-file.{}", file.why.id), &file.why.facts);
                html! { <li data-taken={file.taken.to_string()}><code>{ file.path.as_str() }</code>{ " " }{ sentence::render_sentence(&why) }</li> }
            }) }
        </ul>
    }
}
