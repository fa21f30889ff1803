//! The hex view of a file. It colours bytes by field, shows gaps and checksums, and can jump to an
//! offset or search.
//!
//! The hex dump is next to the field table in a wide container, and above it in a narrow one.

use super::message_panel;
use crate::app::query;
use crate::app::views::widgets::clipboard;
use crate::app::views::widgets::view_links::render_show_in_view_buttons;
use crate::app::views::{ViewProps, send_query};
use storescope::capsule::describe_read_error;
use storescope::contents::InspectedBytes;
use storescope::facts;
use storescope::language::{Language, numbers};
use storescope::recovery::Location;
use storescope::recovery::replay::trace::StoreSnapshotPoint;
use storescope::store::find::{self, SearchResult};
use storescope::store::{ReadError, StorePath};
use storescope::view_model::Tone;
use storescope::view_model::browse::{byte_rows, field_gaps, file_rows};
use storescope::view_model::navigation::route::{Navigation, View};
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

const BYTES_PER_ROW: u64 = 16;
/// The number of bytes shown at once.
const PAGE_BYTES: u64 = 1024;
/// The number of bytes that one search query scans.
const SEARCH_CHUNK_BYTES: u64 = 32 << 20;

/// A user action or a worker reply in the hex view.
pub enum Msg {
    BytesLoaded(u32, Box<Result<InspectedBytes, ReadError>>),
    Field(Option<usize>),
    /// Shows the bytes from this offset, without changing the selection.
    From(u64),
    Jump(String),
    Choose(u64),
    Image(StoreSnapshotPoint),
    File(String),
    Typed(String),
    Search,
    SearchResult(u32, Result<SearchResult, ReadError>),
}

/// The component of the hex view.
pub struct HexView {
    request_id: u32,
    inspected: Option<Result<InspectedBytes, ReadError>>,
    field: Option<usize>,
    needle: String,
    /// True while a search is running.
    is_searching: bool,
    search_error: Option<&'static str>,
    search_id: u32,
}

impl Component for HexView {
    type Message = Msg;
    type Properties = ViewProps;

    fn create(ctx: &Context<Self>) -> Self {
        let mut view = Self {
            request_id: 0,
            inspected: None,
            field: None,
            needle: ctx.props().route.filter(View::Bytes).to_owned(),
            is_searching: false,
            search_error: None,
            search_id: 0,
        };
        view.request_bytes(ctx, None);
        view
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &ViewProps) -> bool {
        if ctx.props().route.place != old.route.place {
            self.field = None;
            let at = ctx.props().route.place.as_ref().map(|place| place.offset);
            // Do not scroll if the new location is already visible.
            let shown = self
                .inspected
                .as_ref()
                .and_then(|inspected| inspected.as_ref().ok());
            let here = shown.filter(|inspected| {
                let same = old
                    .route
                    .place
                    .as_ref()
                    .map(|place| (&place.file, place.image))
                    == ctx
                        .props()
                        .route
                        .place
                        .as_ref()
                        .map(|place| (&place.file, place.image));
                let range = inspected.from..inspected.from + inspected.bytes.len() as u64;
                same && at.is_some_and(|at| range.contains(&at))
            });
            let from = here.map(|inspected| inspected.from);
            self.request_bytes(ctx, from);
        }
        true
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let ViewProps { route, go, .. } = ctx.props();
        match msg {
            Msg::BytesLoaded(request_id, inspected) if request_id == self.request_id => {
                self.inspected = Some(*inspected)
            }
            Msg::BytesLoaded(..) => return false,
            Msg::Field(field) => self.field = field,
            Msg::From(from) => self.request_bytes(ctx, Some(from)),
            Msg::Jump(text) => {
                let Some(offset) = parse_offset(&text) else {
                    return false;
                };
                ctx.link().send_message(Msg::Choose(offset));
                return false;
            }
            Msg::Choose(offset) => {
                if let Some(place) = &route.place {
                    let place = Location {
                        offset,
                        length: 1,
                        ..place.clone()
                    };
                    go.emit(Navigation::Choose(Some(place)));
                }
                return false;
            }
            Msg::Image(image) => {
                if let Some(place) = &route.place {
                    go.emit(Navigation::Choose(Some(place.clone().in_snapshot(image))));
                }
                return false;
            }
            Msg::File(path) => {
                let place = Location::before(&StorePath::new(&path), 0, 1);
                go.emit(Navigation::Choose(Some(place)));
                return false;
            }
            Msg::Typed(text) => {
                self.needle = text;
                self.search_error = None;
                self.search_id = self.search_id.wrapping_add(1);
                self.is_searching = false;
            }
            Msg::Search => {
                let Some(place) = &route.place else {
                    return false;
                };
                if find::parse_search_term(&self.needle).is_none() {
                    self.search_error = Some("bytes.find.what");
                    return true;
                }
                self.search_id = self.search_id.wrapping_add(1);
                self.is_searching = true;
                self.search_from(ctx, place.offset.saturating_add(1));
            }
            Msg::SearchResult(search_id, _) if search_id != self.search_id => return false,
            Msg::SearchResult(_, Ok(SearchResult::Found(offset))) => {
                self.is_searching = false;
                self.search_error = None;
                let length =
                    find::parse_search_term(&self.needle).map_or(1, |needle| needle.len() as u64);
                if let Some(place) = &route.place {
                    let place = Location {
                        offset,
                        length,
                        ..place.clone()
                    };
                    go.emit(Navigation::Choose(Some(place)));
                }
            }
            Msg::SearchResult(_, Ok(SearchResult::NotYet(next))) => self.search_from(ctx, next),
            Msg::SearchResult(..) => {
                self.is_searching = false;
                self.search_error = Some("bytes.find.none");
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let Some(place) = &ctx.props().route.place else {
            return self.render_file_picker(ctx);
        };
        let content = match &self.inspected {
            None => html! { <p class="quiet say">{ language.text("bytes.waiting") }</p> },
            Some(Err(error)) => html! {
                <p class="quiet say">{ language.plain("bytes.error", &facts! { why = describe_read_error(error, language) }) }</p>
            },
            Some(Ok(inspected)) => self.render_bytes(inspected, place, ctx),
        };
        let is_full_page = ctx.props().route.view == View::Bytes;
        html! {
            <div class={classes!("byte-view", is_full_page.then_some("view"))} id="byte-view" data-offset={place.offset.to_string()}>
                if is_full_page {
                    <div class="toolbar"><b class="mono">{ place.file.as_str() }</b>{ render_show_in_view_buttons(place, ctx.props()) }</div>
                }
                { self.render_toolbar(place, ctx) }
                { content }
            </div>
        }
    }
}

impl HexView {
    fn request_bytes(&mut self, ctx: &Context<Self>, from: Option<u64>) {
        let Some(place) = ctx.props().route.place.clone() else {
            self.inspected = None;
            return;
        };
        self.request_id = self.request_id.wrapping_add(1);
        let request_id = self.request_id;
        let query = query::Inspect {
            place,
            from,
            length: PAGE_BYTES,
        };
        send_query(ctx, query, move |inspected| {
            Msg::BytesLoaded(request_id, Box::new(inspected))
        });
    }

    fn search_from(&self, ctx: &Context<Self>, offset: u64) {
        let (Some(place), Some(needle)) = (
            &ctx.props().route.place,
            find::parse_search_term(&self.needle),
        ) else {
            return;
        };
        let place = Location {
            offset,
            ..place.clone()
        };
        let search_id = self.search_id;
        let query = query::SearchBytes {
            place,
            needle,
            budget: SEARCH_CHUNK_BYTES,
        };
        send_query(ctx, query, move |result| {
            Msg::SearchResult(search_id, result)
        });
    }

    fn render_file_picker(&self, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let onchange = ctx.link().callback(|event: Event| {
            let select: HtmlSelectElement = event.target_unchecked_into();
            Msg::File(select.value())
        });
        let files = file_rows::input_paths(&ctx.props().loaded.outcome);
        html! {
            <div class="byte-view view" id="byte-view">
                <div class="toolbar">
                    <label for="bytes-file">{ language.text("bytes.which-file") }</label>
                    <select id="bytes-file" {onchange}>
                        <option value="" selected=true disabled=true></option>
                        { super::files::render_file_options(&files, None, ToString::to_string, language) }
                    </select>
                </div>
                <p class="quiet say">{ language.text("bytes.choose") }</p>
            </div>
        }
    }

    fn render_toolbar(&self, place: &Location, ctx: &Context<Self>) -> Html {
        let (link, language) = (ctx.link(), ctx.props().language);
        let value = |event: &Event| {
            let input: HtmlInputElement = event.target_unchecked_into();
            input.value()
        };
        let jump = link.callback(move |event: Event| Msg::Jump(value(&event)));
        let typed = link.callback(move |event: InputEvent| Msg::Typed(value(&event)));
        let entered = link
            .batch_callback(|event: KeyboardEvent| (event.key() == "Enter").then_some(Msg::Search));
        let image = |image: StoreSnapshotPoint, key: &'static str| {
            let on = place.image == image;
            html! {
                <button class="small" aria-pressed={on.to_string()} data-image={key.trim_start_matches("image.").to_owned()}
                    title={language.find(&format!("{key}.title")).unwrap_or("")}
                    onclick={link.callback(move |_| Msg::Image(image))}>{ language.text(key) }</button>
            }
        };
        html! {
            <div class="toolbar tight">
                <label>{ language.text("bytes.jump") }
                    <input id="bytes-jump" class="short" inputmode="numeric" value={place.offset.to_string()} onchange={jump} /></label>
                <label>{ language.text("bytes.find") }
                    <input id="bytes-find" type="search" value={self.needle.clone()} oninput={typed} onkeydown={entered}
                        placeholder={language.text("bytes.find.example")} /></label>
                <button class="small" id="bytes-next" onclick={link.callback(|_| Msg::Search)}>
                    { language.text(if self.is_searching { "bytes.find.running" } else { "bytes.find.next" }) }</button>
                if let Some(error_key) = self.search_error { <span class="problem-inline" role="status">{ language.text(error_key) }</span> }
                <span class="images" role="group" aria-label={language.text("image.label")}>
                    { image(StoreSnapshotPoint::Before, "image.before") }
                    { image(StoreSnapshotPoint::AfterLoad, "image.load") }
                    { image(StoreSnapshotPoint::AfterReput, "image.reput") }
                </span>
            </div>
        }
    }

    fn render_bytes(
        &self,
        inspected: &InspectedBytes,
        place: &Location,
        ctx: &Context<Self>,
    ) -> Html {
        let (link, language) = (ctx.link(), ctx.props().language);
        let tree = Some(&inspected.fields).filter(|tree| !tree.rows.is_empty());
        let rows = byte_rows::rows_of_width(BYTES_PER_ROW, inspected.from, &inspected.bytes, tree);
        let end = inspected.from + inspected.bytes.len() as u64;
        let page_button = |key: &'static str, to: Option<u64>| {
            let onclick = to.map(|to| link.callback(move |_: MouseEvent| Msg::From(to)));
            html! { <button class="small" disabled={to.is_none()} {onclick}>{ language.text(key) }</button> }
        };
        let before = (inspected.from > 0).then(|| inspected.from.saturating_sub(PAGE_BYTES));
        let after = (end < inspected.file_size).then_some(end);
        let of = facts! { from = inspected.from, to = end, size = inspected.file_size };
        let chosen = byte_rows::field_bytes(
            inspected.from,
            &inspected.bytes,
            &inspected.fields,
            self.field,
        );
        let keys = {
            let link = link.clone();
            Callback::from(move |event: KeyboardEvent| {
                let to = match event.key().as_str() {
                    "PageDown" => after,
                    "PageUp" => before,
                    _ => None,
                };
                if let Some(to) = to {
                    event.prevent_default();
                    link.send_message(Msg::From(to));
                }
            })
        };
        html! {
            <>
            <div class="byte-range">
                { page_button("bytes.earlier", before) }{ page_button("bytes.later", after) }
                <span class="quiet">{ language.plain("bytes.range", &of) }</span>
                { clipboard::render_copy_buttons(chosen, &ctx.props().copy, language) }
            </div>
            <div class="byte-panes">
                <div class="hex wide" id="hex" tabindex="0" data-own-keys="true" aria-label={language.text("bytes.bytes")} onkeydown={keys}>
                    if inspected.bytes.is_empty() { <p class="quiet say">{ language.text("bytes.empty") }</p> }
                    { for rows.iter().map(|row| self.render_hex_row(row, inspected, place, ctx)) }
                </div>
                <div class="field-area" tabindex="0">{ self.render_fields(inspected, ctx) }</div>
            </div>
            </>
        }
    }

    fn render_hex_row(
        &self,
        row: &byte_rows::ByteRow,
        inspected: &InspectedBytes,
        place: &Location,
        ctx: &Context<Self>,
    ) -> Html {
        let link = ctx.link();
        let mut at = row.offset;
        let runs: Html = row
            .runs
            .iter()
            .map(|run| {
                let start = at;
                at += (run.hex.len() as u64 + 1) / 3;
                let of = run.field;
                // Highlight these bytes if they overlap a short selection, such as a search hit,
                // which may cover only a few bytes of a field.
                let chosen = start < place.offset + place.length.clamp(1, 64)
                    && place.offset < at
                    && place.length <= 64;
                let class = classes!(
                    "run",
                    of.map(|of| format!("f{}", of % 6)),
                    run.wrong.then_some("wrong"),
                    (run.zero && of.is_none()).then_some("zero"),
                    (of.is_some() && of == self.field).then_some("on"),
                    (chosen && self.field.is_none()).then_some("chosen"),
                );
                let name = of
                    .and_then(|of| inspected.fields.rows.get(of))
                    .map(|row| row.name.clone());
                let onclick = link.batch_callback(move |_: MouseEvent| match of {
                    Some(_) => vec![Msg::Field(of)],
                    // The clicked bytes belong to no field of the decoded record. Move the
                    // selection there, so that their own record is decoded.
                    None => vec![Msg::Choose(start)],
                });
                html! { <span {class} title={name} {onclick}>{ &run.hex }</span> }
            })
            .collect();
        html! {
            <div class="row">
                <span class="at" title={numbers::offset(i64::try_from(row.offset).unwrap_or(i64::MAX))}>{ format!("{:08x}", row.offset) }</span>
                <span class="hexes">{ runs }</span>
                <span class="ascii">{ &row.text }</span>
            </div>
        }
    }

    fn render_fields(&self, inspected: &InspectedBytes, ctx: &Context<Self>) -> Html {
        let (link, language) = (ctx.link(), ctx.props().language);
        if inspected.fields.rows.is_empty() {
            return html! { <p class="quiet say">{ language.text("bytes.no-record") }</p> };
        }
        let differs = |stored: &str, computed: &str| {
            language.plain(
                "bytes.differs",
                &facts! { stored = stored.to_owned(), computed = computed.to_owned() },
            )
        };
        let shown = inspected.from..inspected.from + inspected.bytes.len() as u64;
        let row = |line: field_gaps::FieldOrGap| match line {
            field_gaps::FieldOrGap::Gap { start, len } => html! {
                <tr class="gap"><th scope="row">{ language.text("bytes.gap") }</th>
                <td>{ language.plain("bytes.gap.of", &facts! { n = len, at = start }) }</td></tr>
            },
            field_gaps::FieldOrGap::Field(at) => {
                let Some(row) = inspected.fields.rows.get(at) else {
                    return html! {};
                };
                let chosen = self.field == Some(at);
                let (start, visible) = (row.start, shown.contains(&row.start));
                let choose = link.batch_callback(move |_: MouseEvent| {
                    let field = Msg::Field((!chosen).then_some(at));
                    let bytes = (!visible && !chosen).then_some(Msg::From(start));
                    std::iter::once(field).chain(bytes).collect::<Vec<_>>()
                });
                let class = classes!(
                    chosen.then_some("on"),
                    (byte_rows::tone(&row.value) == Tone::Lost).then_some("wrong")
                );
                html! {
                    <tr {class} data-field={row.name.clone()}>
                        <th scope="row"><button class={classes!("plain", format!("f{}", at % 6))} aria-pressed={chosen.to_string()}
                            onclick={choose}>{ &row.name }</button></th>
                        <td class="at">{ format!("{:x}+{}", row.start, row.len) }</td>
                        <td>{ byte_rows::format_value(&row.value, &differs) }</td>
                    </tr>
                }
            }
        };
        html! {
            <>
            <p class="quiet">{ record_title(inspected, language) }</p>
            <table class="fields wide" id="byte-fields" aria-label={language.text("bytes.fields")}>
                { for field_gaps::fields_and_gaps(&inspected.fields).into_iter().map(row) }
            </table>
            { message_panel::render_omitted_row_count(inspected.fields.more, language) }
            if let Some(why) = &inspected.fields.stopped {
                <p class="stopped">{ language.plain("bytes.stopped", &facts! { why = why }) }</p>
            }
            </>
        }
    }
}

fn record_title(inspected: &InspectedBytes, language: Language) -> String {
    let start = inspected.fields.start;
    let what = byte_rows::structure_name(&inspected.fields, language);
    language.plain(
        "bytes.record",
        &facts! { what = what, at = start, bytes = inspected.fields.end() - start },
    )
}

/// Parses a typed offset: decimal digits with optional separators, or hex after `0x`.
fn parse_offset(text: &str) -> Option<u64> {
    let clean: String = text.chars().filter(|c| c.is_ascii_alphanumeric()).collect();
    match clean.strip_prefix("0x") {
        Some(hex) => u64::from_str_radix(hex, 16).ok(),
        None => clean.parse().ok(),
    }
}
