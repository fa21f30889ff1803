//! The timeline's byte panel: a hex dump coloured by field, and a table of the fields. Selecting a
//! field in one highlights it in the other.

use super::messages::{BytesRequest, PAGE_BYTES, TimelineMsg, TimelineSender};
use crate::app::views::widgets::byte_fields::{
    AdjacentPages, bytes_to_copy, decoded_fields, field_colour_class, field_name,
    format_field_value, invalid_value_class, page_range, render_decode_error, run_classes,
};
use crate::app::views::widgets::clipboard;
use crate::app::views::widgets::scroll::scroll_within_container;
use crate::app::views::widgets::view_links::render_show_in_view_buttons;
use crate::app::views::{ViewProps, icons, sentence};
use storescope::capsule::describe_read_error;
use storescope::contents::InspectedBytes;
use storescope::decode::FieldRow;
use storescope::decode::num::long_of;
use storescope::facts;
use storescope::language::{Language, keys, numbers};
use storescope::recovery::Location;
use storescope::recovery::replay::trace::StoreSnapshotPoint;
use storescope::view_model::browse::byte_rows;
use storescope::view_model::layout::log_bars;
use yew::prelude::*;

/// Renders the bytes at the selected location, or says why there are none.
pub fn render_byte_panel(
    location: Option<&Location>,
    request: Option<&BytesRequest>,
    selected_field: Option<usize>,
    props: &ViewProps,
    sender: &TimelineSender,
) -> Html {
    let language = props.language;
    // The latest request may still be for the previous selection.
    let reply = request
        .filter(|request| Some(&request.location) == location)
        .and_then(|request| request.inspected.as_ref());
    let content = match location {
        None => render_notice(language.text(keys::BYTES_NONE)),
        Some(location) if location.image == StoreSnapshotPoint::Missing => {
            render_missing_file(location, language)
        }
        Some(_) => match reply {
            None => render_notice(language.text(keys::BYTES_WAITING)),
            Some(Ok(inspected)) => render_bytes(inspected, selected_field, language, sender),
            Some(Err(error)) => {
                let reason = describe_read_error(error, language);
                render_notice(&language.plain(keys::BYTES_ERROR, &facts! { why = reason }))
            }
        },
    };
    let view_buttons = location.map(|location| render_show_in_view_buttons(location, props));
    html! { <div class="bytes" id="bytes" data-own-keys="true">{ view_buttons }{ content }</div> }
}

/// Scrolls the selected field into view in both the hex dump and the table.
pub fn scroll_to_selected_field() {
    let Some(document) = web_sys::window().and_then(|window| window.document()) else {
        return;
    };
    for selector in ["#bytes .hex .on", "#bytes .fields .on"] {
        if let Ok(Some(chosen)) = document.query_selector(selector) {
            scroll_within_container(&chosen);
        }
    }
}

fn render_notice(text: &str) -> Html {
    html! { <p class="quiet say">{ text }</p> }
}

fn render_missing_file(location: &Location, language: Language) -> Html {
    let sentence = language.sentence(keys::BYTES_MISSING, &facts! { file = &location.file });
    html! { <p class="quiet say">{ sentence::render_sentence(&sentence) }</p> }
}

/// Renders one page of bytes: its heading, the hex dump and the field table.
fn render_bytes(
    inspected: &InspectedBytes,
    selected_field: Option<usize>,
    language: Language,
    sender: &TimelineSender,
) -> Html {
    let fields = decoded_fields(inspected);
    let rows = byte_rows::rows(inspected.from, &inspected.bytes, fields);
    let hex_rows = rows
        .iter()
        .map(|row| render_hex_row(row, inspected, selected_field, sender));
    html! {
        <>
            { render_page_heading(inspected, selected_field, language, sender) }
            if inspected.bytes.is_empty() {
                { render_notice(language.text(keys::BYTES_EMPTY)) }
            } else {
                <div class="hex" tabindex="0" aria-label={language.text(keys::BYTES_BYTES)}>
                    { for hex_rows }
                </div>
            }
            <div class="field-area" tabindex="0">
                if fields.is_some() {
                    { render_fields(inspected, selected_field, language, sender) }
                }
                { render_decode_error(&inspected.fields, language) }
            </div>
        </>
    }
}

/// Renders where the bytes come from, and the buttons that copy them and turn the page.
fn render_page_heading(
    inspected: &InspectedBytes,
    selected_field: Option<usize>,
    language: Language,
    sender: &TimelineSender,
) -> Html {
    let location = &inspected.place;
    // The heading names the start of the record, or of the page if the record starts before it.
    let offset = long_of(inspected.fields.start.max(inspected.from));
    let position = facts! { file = log_bars::short_name(location.file.name()), offset = offset };
    let snapshot_key = match location.image {
        StoreSnapshotPoint::AfterLoad => keys::BYTES_AFTER_LOAD,
        StoreSnapshotPoint::AfterReput => keys::BYTES_AFTER_REPUT,
        StoreSnapshotPoint::Before | StoreSnapshotPoint::Missing => keys::BYTES_BEFORE,
    };
    let copyable = bytes_to_copy(inspected, selected_field);
    let on_copy = sender.callback(TimelineMsg::Copy);
    let pages = AdjacentPages::of(inspected, PAGE_BYTES);
    let page_button = |key, icon, start| render_page_button(key, icon, start, language, sender);
    html! {
        <div class="place">
            <span title={location.file.as_str().to_owned()}>
                { language.plain(keys::BYTES_OF_FILE, &position) }
            </span>
            <span class="quiet">{ language.text(snapshot_key) }</span>
            { clipboard::render_copy_buttons(copyable, &on_copy, language) }
            { page_button(keys::BYTES_EARLIER, icons::step_back_icon(), pages.previous) }
            { page_button(keys::BYTES_LATER, icons::step_forward_icon(), pages.next) }
        </div>
    }
}

/// Renders one row of the hex dump. A click on some bytes selects their field.
fn render_hex_row(
    row: &byte_rows::ByteRow,
    inspected: &InspectedBytes,
    selected_field: Option<usize>,
    sender: &TimelineSender,
) -> Html {
    let runs = row.runs.iter().map(|run| {
        let field = run.field;
        let class = run_classes(run, selected_field);
        let onclick = sender.callback(move |_| TimelineMsg::SelectField(field));
        html! { <span {class} title={field_name(run, inspected)} {onclick}>{ &run.hex }</span> }
    });
    html! {
        <div class="row">
            <span class="at">{ format!("{:08x}", row.offset) }</span>
            <span class="hexes">{ for runs }</span>
            <span class="ascii">{ &row.text }</span>
        </div>
    }
}

/// Renders the button for the previous or next page of bytes. It is disabled at the ends of the
/// file.
fn render_page_button(
    key: &'static str,
    icon: Html,
    page_start: Option<u64>,
    language: Language,
    sender: &TimelineSender,
) -> Html {
    let label = language.text(key);
    let onclick = page_start
        .map(|from| sender.callback(move |_: MouseEvent| TimelineMsg::ShowBytes { from }));
    html! {
        <button class="turn" disabled={page_start.is_none()} title={label} aria-label={label}
                {onclick}>
            { icon }
        </button>
    }
}

/// Renders the table of the record's fields. A click on a field toggles its selection.
fn render_fields(
    inspected: &InspectedBytes,
    selected_field: Option<usize>,
    language: Language,
    sender: &TimelineSender,
) -> Html {
    let fields = &inspected.fields.rows;
    let rows = fields.iter().enumerate().map(|(index, field)| {
        let is_selected = selected_field == Some(index);
        let onclick = if is_selected {
            sender.callback(|_| TimelineMsg::SelectField(None))
        } else {
            select_field_on_click(index, field.start, inspected, sender)
        };
        render_field_row(field, index, is_selected, onclick, language)
    });
    let label = language.text(keys::BYTES_FIELDS);
    html! { <table class="fields" aria-label={label}>{ for rows }</table> }
}

/// Renders a field's name as a button in the colour of its bytes, and the field's value.
fn render_field_row(
    field: &FieldRow,
    index: usize,
    is_selected: bool,
    onclick: Callback<MouseEvent>,
    language: Language,
) -> Html {
    let class = classes!(
        is_selected.then_some("on"),
        invalid_value_class(&field.value)
    );
    let byte_range = format!("{} + {}", numbers::offset(long_of(field.start)), field.len);
    html! {
        <tr {class} data-field={field.name.clone()}>
            <th scope="row">
                <button class={classes!("plain", field_colour_class(index))}
                        aria-pressed={is_selected.to_string()} title={byte_range} {onclick}>
                    { &field.name }
                </button>
            </th>
            <td>{ format_field_value(&field.value, language) }</td>
        </tr>
    }
}

/// Returns a click handler that selects a field. If the field starts outside the visible bytes, the
/// handler also loads its bytes.
fn select_field_on_click(
    index: usize,
    start: u64,
    inspected: &InspectedBytes,
    sender: &TimelineSender,
) -> Callback<MouseEvent> {
    let is_on_page = page_range(inspected).contains(&start);
    sender.batch_callback(move |_| {
        let mut messages = vec![TimelineMsg::SelectField(Some(index))];
        if !is_on_page {
            messages.push(TimelineMsg::ShowBytes { from: start });
        }
        messages
    })
}
