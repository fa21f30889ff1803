//! The timeline's byte panel: a hex dump coloured by field, and a table of the fields. Selecting a
//! field in one highlights it in the other.

use super::messages::{BytesRequest, PAGE_BYTES, TimelineMsg, TimelineSender};
use crate::app::views::widgets::clipboard;
use crate::app::views::widgets::scroll::scroll_within_container;
use crate::app::views::{icons, sentence};
use storescope::capsule::describe_read_error;
use storescope::contents::InspectedBytes;
use storescope::facts;
use storescope::language::{Language, numbers};
use storescope::recovery::Location;
use storescope::recovery::replay::trace::StoreSnapshotPoint;
use storescope::view_model::Tone;
use storescope::view_model::browse::byte_rows;
use storescope::view_model::layout::log_bars;
use yew::prelude::*;

/// Renders the bytes at the selected location, or says why there are none.
pub fn render_byte_panel(
    place: Option<&Location>,
    request: Option<&BytesRequest>,
    field: Option<usize>,
    language: Language,
    link: &TimelineSender,
    links: Html,
) -> Html {
    let say = |text: String| html! { <p class="quiet say">{ text }</p> };
    let waiting = || say(language.text("bytes.waiting").to_owned());
    let content = match (place, request) {
        (None, _) => say(language.text("bytes.none").to_owned()),
        (Some(place), _) if place.image == StoreSnapshotPoint::Missing => {
            render_missing_file(place, language)
        }
        (Some(place), Some(request)) if request.place == *place => match &request.inspected {
            None => waiting(),
            Some(Err(error)) => say(language.plain(
                "bytes.error",
                &facts! { why = describe_read_error(error, language) },
            )),
            Some(Ok(inspected)) => render_bytes(inspected, field, language, link),
        },
        (Some(_), _) => waiting(),
    };
    html! { <div class="bytes" id="bytes" data-own-keys="true">{ links }{ content }</div> }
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

fn render_missing_file(place: &Location, language: Language) -> Html {
    let sentence = language.sentence("bytes.missing", &facts! { file = &place.file });
    html! { <p class="quiet say">{ sentence::render_sentence(&sentence) }</p> }
}

fn render_bytes(
    inspected: &InspectedBytes,
    field: Option<usize>,
    language: Language,
    link: &TimelineSender,
) -> Html {
    let offset = i64::try_from(inspected.fields.start.max(inspected.from)).unwrap_or(i64::MAX);
    let head = facts! { file = log_bars::short_name(inspected.place.file.name()), offset = offset };
    let image = match inspected.place.image {
        StoreSnapshotPoint::AfterLoad => "bytes.after-load",
        StoreSnapshotPoint::AfterReput => "bytes.after-reput",
        StoreSnapshotPoint::Before | StoreSnapshotPoint::Missing => "bytes.before",
    };
    let tree = Some(&inspected.fields).filter(|tree| !tree.rows.is_empty());
    let rows = byte_rows::rows(inspected.from, &inspected.bytes, tree);
    let end = inspected.from + inspected.bytes.len() as u64;
    let chosen = byte_rows::field_bytes(inspected.from, &inspected.bytes, &inspected.fields, field);
    html! {
        <>
        <div class="place">
            <span title={inspected.place.file.as_str().to_owned()}>{ language.plain("bytes.of-file", &head) }</span>
            <span class="quiet">{ language.text(image) }</span>
            { clipboard::render_copy_buttons(chosen, &link.callback(TimelineMsg::Copy), language) }
            { render_page_button("bytes.earlier", icons::step_back_icon(), (inspected.from > 0).then(|| inspected.from.saturating_sub(PAGE_BYTES)), language, link) }
            { render_page_button("bytes.later", icons::step_forward_icon(), (end < inspected.file_size).then_some(end), language, link) }
        </div>
        if inspected.bytes.is_empty() { <p class="quiet say">{ language.text("bytes.empty") }</p> }
        else {
            <div class="hex" tabindex="0" aria-label={language.text("bytes.bytes")}>
                { for rows.iter().map(|row| html! {
                    <div class="row">
                        <span class="at">{ format!("{:08x}", row.offset) }</span>
                        <span class="hexes">{ for row.runs.iter().map(|run| {
                            let of = run.field;
                            let class = classes!(
                                "run",
                                of.map(|of| format!("f{}", of % 6)),
                                run.wrong.then_some("wrong"),
                                (run.zero && of.is_none()).then_some("zero"),
                                (of.is_some() && of == field).then_some("on"),
                            );
                            let name = of.and_then(|of| inspected.fields.rows.get(of)).map(|row| row.name.clone());
                            html! { <span {class} title={name} onclick={link.callback(move |_| TimelineMsg::Field(of))}>{ &run.hex }</span> }
                        }) }</span>
                        <span class="ascii">{ &row.text }</span>
                    </div>
                }) }
            </div>
        }
        <div class="field-area" tabindex="0">
            if !inspected.fields.rows.is_empty() { { render_fields(inspected, field, language, link) } }
            if let Some(why) = &inspected.fields.stopped {
                <p class="stopped">{ language.plain("bytes.stopped", &facts! { why = why }) }</p>
            }
        </div>
        </>
    }
}

/// Renders the button for the previous or next page of bytes. It is disabled at the ends of the
/// file.
fn render_page_button(
    key: &'static str,
    icon: Html,
    to: Option<u64>,
    language: Language,
    link: &TimelineSender,
) -> Html {
    let label = language.text(key);
    let onclick = to.map(|from| link.callback(move |_: MouseEvent| TimelineMsg::Bytes { from }));
    html! { <button class="turn" disabled={to.is_none()} title={label} aria-label={label} {onclick}>{ icon }</button> }
}

fn render_fields(
    inspected: &InspectedBytes,
    field: Option<usize>,
    language: Language,
    link: &TimelineSender,
) -> Html {
    let differs = |stored: &str, computed: &str| {
        language.plain(
            "bytes.differs",
            &facts! { stored = stored.to_owned(), computed = computed.to_owned() },
        )
    };
    let shown = inspected.from..inspected.from + inspected.bytes.len() as u64;
    html! {
        <table class="fields" aria-label={language.text("bytes.fields")}>
            { for inspected.fields.rows.iter().enumerate().map(|(at, row)| {
                let chosen = field == Some(at);
                let value = byte_rows::format_value(&row.value, &differs);
                let (start, visible) = (row.start, shown.contains(&row.start));
                let choose = link.batch_callback(move |_: MouseEvent| {
                    let field = TimelineMsg::Field((!chosen).then_some(at));
                    // Selecting a field outside the visible bytes also loads its bytes.
                    let bytes = (!visible && !chosen).then_some(TimelineMsg::Bytes { from: start });
                    std::iter::once(field).chain(bytes).collect::<Vec<_>>()
                });
                let class = classes!(chosen.then_some("on"), (byte_rows::tone(&row.value) == Tone::Lost).then_some("wrong"));
                let place = format!("{} + {}", numbers::offset(i64::try_from(row.start).unwrap_or(i64::MAX)), row.len);
                html! {
                    <tr {class} data-field={row.name.clone()}>
                        <th scope="row"><button class={classes!("plain", format!("f{}", at % 6))} aria-pressed={chosen.to_string()} title={place}
                            onclick={choose}>{ &row.name }</button></th>
                        <td>{ value }</td>
                    </tr>
                }
            }) }
        </table>
    }
}
