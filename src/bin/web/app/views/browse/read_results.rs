//! Renders the results of reading the store as the broker does: a key's hash chain, a consumer's
//! pull, and a Kafka fetch.

use crate::app::views::widgets::table_head::render_table_head;
use crate::app::views::{ViewProps, sentence};
use storescope_bytes::decode::num::long_of;
use storescope_bytes::decode::{FieldTree, Value};
use storescope_language::{Language, keys, numbers};
use storescope_model::Location;
use storescope_model::contents::rows::{
    Explanation, FetchResponse, HashChainEntry, IndexFileSearch, KeyMatch, KeyQueryResult,
    PullResponse, PulledEntry, RowFate, TargetMessage,
};
use storescope_model::facts;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_view::navigation::route::View;
use yew::prelude::*;

/// The size of one entry of a RocketMQ consume queue.
const QUEUE_ENTRY_BYTES: i64 = 20;

/// Renders a button that opens the message that an entry points to.
pub fn render_message_link(target: &TargetMessage, props: &ViewProps) -> Html {
    let location = target.place.clone().in_snapshot(StoreSnapshotPoint::Before);
    let route = props.route.at(View::Messages, location);
    let is_truncated = target.fate == RowFate::Cut;
    // Kafka offsets are per partition, so show the batch's byte position instead of a log offset.
    let offset = if props.loaded.outcome.broker.has_partitions() {
        long_of(target.place.offset)
    } else {
        target.log_offset
    };
    html! {
        <p class="to-message">
            <button class="small" data-message={target.log_offset.to_string()}
                    onclick={props.navigate_on_click(route)}>
                { &target.label }
                <span class="quiet">{ format!(" @ {}", numbers::offset(offset)) }</span>
            </button>
            if is_truncated {
                <span class="badge fate-cut">{ props.language.text(keys::ROW_FATE_CUT) }</span>
            }
        </p>
    }
}

/// Renders an explanation whose text key is in `group`.
pub fn render_reason(group: &str, reason: &Explanation, language: Language) -> Html {
    sentence::render_sentence(&language.sentence(&format!("{group}.{}", reason.id), &reason.facts))
}

/// Renders a RocketMQ key lookup: the matching messages, and the hash chain in each index file.
pub fn render_key_lookup(lookup: &KeyQueryResult, props: &ViewProps) -> Html {
    let language = props.language;
    // The client discards a message whose key only has the same hash.
    let match_count = lookup.found.iter().filter(|hit| hit.has_key).count();
    let hashing = language.sentence(
        keys::LOOK_HASHED,
        &facts! { text = &lookup.hashed, hash = lookup.hash },
    );
    html! {
        <div id="looked-up" data-found={match_count.to_string()}>
            <p>{ sentence::render_sentence(&hashing) }</p>
            <p><b>{ language.plain(keys::LOOK_RESULT, &facts! { n = match_count }) }</b></p>
            <ol class="found-list">
                { for lookup.found.iter().map(|hit| render_key_match(hit, props)) }
            </ol>
            { for lookup.files.iter().map(|file| render_hash_chain(file, language)) }
        </div>
    }
}

/// Renders one result of a key lookup, with the reason why the client keeps or discards it.
fn render_key_match(hit: &KeyMatch, props: &ViewProps) -> Html {
    html! {
        <li data-has-key={hit.has_key.to_string()}>
            if let Some(message) = &hit.target {
                { render_message_link(message, props) }
            } else {
                <code>{ numbers::offset(hit.log_offset) }</code>
            }
            <span class={classes!((!hit.has_key).then_some("quiet"))}>
                { render_reason("found", &hit.why, props.language) }
            </span>
        </li>
    }
}

/// Renders the search in one index file: its time range, the hash slot, and the entries of the
/// slot's chain.
fn render_hash_chain(search: &IndexFileSearch, language: Language) -> Html {
    let IndexFileSearch {
        file,
        head: header,
        why: search_or_skip_reason,
        slot,
        chain,
        ended: chain_end_reason,
    } = search;
    let begin = header_time(header, "beginTimestamp", language);
    let end = header_time(header, "endTimestamp", language);
    let slot_description = slot.as_ref().map(|slot| {
        language.sentence(
            keys::LOOK_SLOT,
            &facts! { slot = slot.number, entry = slot.value },
        )
    });
    html! {
        <section class="chain" data-file={file.as_str().to_owned()}>
            <h4 class="mono">{ file.name() }</h4>
            <p class="quiet">{ format!("{begin} – {end}") }</p>
            <p>{ render_reason("look", search_or_skip_reason, language) }</p>
            if let Some(description) = &slot_description {
                <p>{ sentence::render_sentence(description) }</p>
            }
            if !chain.is_empty() { { render_chain_entries(chain, language) } }
            if let Some(reason) = chain_end_reason {
                <p class="quiet">{ render_reason("chain.end", reason, language) }</p>
            }
        </section>
    }
}

/// Formats a timestamp in an index file's header, or returns a dash if it was not decoded.
fn header_time(header: &FieldTree, field_name: &str, language: Language) -> String {
    let field = header.rows.iter().find(|field| field.name == field_name);
    match field.map(|field| &field.value) {
        Some(Value::Time(ms)) => language.time(*ms),
        _ => "–".to_owned(),
    }
}

/// Renders the entries of a hash chain, each with the reason why the lookup takes or skips it.
fn render_chain_entries(chain: &[HashChainEntry], language: Language) -> Html {
    let rows = chain.iter().map(|visited| {
        let entry = &visited.entry;
        let message_label = entry.target.as_ref().map_or("", |message| &message.label);
        html! {
            <tr class={classes!(visited.taken.then_some("taken"))}>
                <td class="number">{ numbers::offset(entry.number) }</td>
                <td>{ language.time(visited.time_ms) }</td>
                <td>{ message_label }</td>
                <td>{ render_reason("chain", &visited.why, language) }</td>
            </tr>
        }
    });
    let heading_keys = [
        keys::LOOK_ENTRY,
        keys::LOOK_TIME,
        keys::LISTS_MESSAGE,
        keys::LISTS_NOTE,
    ];
    html! {
        <table class="list chain-table">
            { render_table_head(&heading_keys, language) }
            <tbody>{ for rows }</tbody>
        </table>
    }
}

/// Renders a RocketMQ pull: its status, and each queue entry that it returned or skipped.
pub fn render_pull_result(pull: &PullResponse, props: &ViewProps) -> Html {
    let language = props.language;
    let entries = &pull.units;
    let tag_codes = &pull.codes;
    let returned_count = entries.iter().filter(|pulled| pulled.taken).count();
    let bounds = facts! { min = pull.min_offset, max = pull.max_offset, next = pull.next_offset };
    html! {
        <div id="pulled" data-status={pull.status.clone()} data-taken={returned_count.to_string()}>
            { render_status("pull", &pull.status, language) }
            <p class="quiet">{ language.plain(keys::PULL_BOUNDS, &bounds) }</p>
            if !tag_codes.is_empty() {
                <p class="quiet">
                    { for tag_codes.iter().map(|(tag, code)| html! {
                        <><code>{ format!("{tag} → {code}") }</code>{ " " }</>
                    }) }
                </p>
            }
            <ol class="found-list">
                { for entries.iter().map(|pulled| render_pulled_entry(pulled, props)) }
            </ol>
        </div>
    }
}

/// Renders one queue entry, with the reason why the pull returns or skips it.
fn render_pulled_entry(pulled: &PulledEntry, props: &ViewProps) -> Html {
    html! {
        <li data-taken={pulled.taken.to_string()}>
            <span class="no">{ describe_entry_position(pulled.entry.number) }</span>
            if let Some(target) = &pulled.entry.target {
                { render_message_link(target, props) }
            }
            <span class={classes!((!pulled.taken).then_some("quiet"))}>
                { render_reason("pulled", &pulled.why, props.language) }
            </span>
        </li>
    }
}

/// Renders the broker's status code, and its explanation from the texts in `group`.
fn render_status(group: &str, status: &str, language: Language) -> Html {
    let explanation = language.find(&format!("{group}.{status}")).unwrap_or("");
    html! { <p><b class="mono">{ status }</b>{ " " }{ explanation }</p> }
}

/// Shows how an entry's number gives its byte offset in the queue.
fn describe_entry_position(number: i64) -> String {
    let offset = numbers::offset(number.saturating_mul(QUEUE_ENTRY_BYTES));
    format!("#{number} × {QUEUE_ENTRY_BYTES} = {offset}")
}

/// Renders each step of a Kafka fetch, with a link to the bytes that the step read.
pub fn render_fetch_result(response: &FetchResponse, props: &ViewProps) -> Html {
    let language = props.language;
    let bytes_button = |location: &Location| {
        let onclick = props.navigate_on_click(props.route.at(View::Bytes, location.clone()));
        html! { <button class="small" {onclick}>{ language.text(keys::NAV_BYTES) }</button> }
    };
    html! {
        <div id="fetched" data-status={response.status.clone()}
             data-steps={response.steps.len().to_string()}>
            { render_status("fetch", &response.status, language) }
            <ol class="found-list">
                { for response.steps.iter().map(|step| html! {
                    <li data-looked={step.why.id.clone()}>
                        <span>{ render_reason("fetch", &step.why, language) }</span>{ " " }
                        if let Some(location) = &step.place { { bytes_button(location) } }
                        if let Some(target) = &step.target {
                            { render_message_link(target, props) }
                        }
                    </li>
                }) }
            </ol>
        </div>
    }
}
