//! The hex view of a file. It colours bytes by field, shows gaps and checksums, and can jump to an
//! offset or search.
//!
//! The hex dump is next to the field table in a wide container, and above it in a narrow one.

use super::message_panel;
use crate::app::query;
use crate::app::views::widgets::byte_fields::{
    AdjacentPages, bytes_to_copy, decoded_fields, field_colour_class, field_name,
    format_field_value, invalid_value_class, page_range, render_decode_error, run_classes,
};
use crate::app::views::widgets::clipboard;
use crate::app::views::widgets::form::input_value;
use crate::app::views::widgets::view_links::render_show_in_view_buttons;
use crate::app::views::{ViewProps, send_query};
use std::ops::Range;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::find::{self, SearchResult};
use storescope_bytes::store::{ReadError, StorePath};
use storescope_language::{Language, keys, numbers};
use storescope_model::Location;
use storescope_model::contents::InspectedBytes;
use storescope_model::facts;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_view::browse::{byte_rows, field_gaps};
use storescope_view::capsule::describe_read_error;
use storescope_view::navigation::route::View;
use yew::prelude::*;

const BYTES_PER_ROW: u64 = 16;
/// The number of bytes shown at once.
const PAGE_BYTES: u64 = 1024;
/// The number of bytes that one search query scans.
const SEARCH_CHUNK_BYTES: u64 = 32 << 20;

/// The longest selection that is highlighted in the hex dump.
const MAX_HIGHLIGHTED_BYTES: u64 = 64;

/// A user action or a worker reply in the hex view.
pub enum Msg {
    BytesLoaded(u32, Box<Result<InspectedBytes, ReadError>>),
    SelectField(Option<usize>),
    /// Shows the bytes from this offset, without changing the selection.
    ShowPage(u64),
    JumpToTypedOffset(String),
    SelectByte(u64),
    SelectSnapshot(StoreSnapshotPoint),
    NeedleTyped(String),
    Search,
    SearchResult(u32, Result<SearchResult, ReadError>),
}

/// The component of the hex view.
pub struct HexView {
    request_id: u32,
    inspected: Option<Result<InspectedBytes, ReadError>>,
    selected_field: Option<usize>,
    needle: String,
    /// True while a search is running.
    is_searching: bool,
    search_error: Option<SearchError>,
    search_id: u32,
}

/// The reason why a search selected nothing.
enum SearchError {
    InvalidTerm,
    NotFound,
    Read(ReadError),
}

impl SearchError {
    fn describe(&self, language: Language) -> String {
        match self {
            Self::InvalidTerm => language.text(keys::BYTES_FIND_WHAT).to_owned(),
            Self::NotFound => language.text(keys::BYTES_FIND_NONE).to_owned(),
            Self::Read(error) => describe_read_error(error, language),
        }
    }
}

impl Component for HexView {
    type Message = Msg;
    type Properties = ViewProps;

    fn create(ctx: &Context<Self>) -> Self {
        let mut view = Self {
            request_id: 0,
            inspected: None,
            selected_field: None,
            needle: ctx.props().route.filter(View::Bytes).to_owned(),
            is_searching: false,
            search_error: None,
            search_id: 0,
        };
        view.request_bytes(ctx, None);
        view
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &ViewProps) -> bool {
        if selected_file(ctx.props()) != selected_file(old) {
            self.abandon_search();
        }
        if ctx.props().route.place != old.route.place {
            self.selected_field = None;
            // Do not scroll if the new location is already visible.
            let from = self.page_start_if_selection_visible(ctx.props(), old);
            self.request_bytes(ctx, from);
        }
        true
    }

    /// Applies a message, and returns true if the view must be rendered again. A message that only
    /// navigates returns false, because the new route causes a render.
    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let props = ctx.props();
        match msg {
            Msg::BytesLoaded(request_id, _) if request_id != self.request_id => return false,
            Msg::BytesLoaded(_, inspected) => self.inspected = Some(*inspected),
            Msg::SelectField(field) => self.selected_field = field,
            Msg::ShowPage(from) => self.request_bytes(ctx, Some(from)),
            Msg::JumpToTypedOffset(text) => {
                if let Some(offset) = parse_offset(&text) {
                    ctx.link().send_message(Msg::SelectByte(offset));
                }
                return false;
            }
            Msg::SelectByte(offset) => {
                select_bytes(props, offset, 1);
                return false;
            }
            Msg::SelectSnapshot(snapshot) => {
                if let Some(location) = &props.route.place {
                    props.select(location.clone().in_snapshot(snapshot));
                }
                return false;
            }
            Msg::NeedleTyped(text) => {
                self.needle = text;
                self.abandon_search();
            }
            Msg::Search => return self.start_search(ctx),
            Msg::SearchResult(search_id, _) if search_id != self.search_id => return false,
            Msg::SearchResult(_, result) => self.on_search_result(ctx, result),
        }
        true
    }

    /// Renders the bytes at the selected location.
    fn view(&self, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let Some(location) = &ctx.props().route.place else {
            return html! { <p class="waiting">{ language.text(keys::BYTES_CHOOSE) }</p> };
        };
        let content = match &self.inspected {
            None => html! { <p class="quiet say">{ language.text(keys::BYTES_WAITING) }</p> },
            Some(Err(error)) => {
                let facts = facts! { why = describe_read_error(error, language) };
                html! { <p class="quiet say">{ language.plain(keys::BYTES_ERROR, &facts) }</p> }
            }
            Some(Ok(inspected)) => self.render_bytes(inspected, location, ctx),
        };
        // The Messages view also embeds this component, under a heading of its own.
        let is_full_page = ctx.props().route.view == View::Bytes;
        html! {
            <div class={classes!("byte-view", is_full_page.then_some("view"))} id="byte-view"
                 data-offset={location.offset.to_string()}>
                if is_full_page {
                    <div class="toolbar">
                        <b class="mono">{ location.file.as_str() }</b>
                        { render_show_in_view_buttons(location, ctx.props()) }
                    </div>
                }
                { self.render_toolbar(location, ctx) }
                { content }
            </div>
        }
    }
}

impl HexView {
    /// Returns the offset of the shown page, if that page contains the new selection.
    fn page_start_if_selection_visible(&self, new: &ViewProps, old: &ViewProps) -> Option<u64> {
        let Some(Ok(inspected)) = &self.inspected else {
            return None;
        };
        let offset = new.route.place.as_ref()?.offset;
        let is_same_file = selected_file(new) == selected_file(old);
        (is_same_file && page_range(inspected).contains(&offset)).then_some(inspected.from)
    }

    /// Starts searching after the selected byte. Returns false if no file is selected.
    fn start_search(&mut self, ctx: &Context<Self>) -> bool {
        let Some(location) = &ctx.props().route.place else {
            return false;
        };
        if find::parse_search_term(&self.needle).is_none() {
            self.search_error = Some(SearchError::InvalidTerm);
            return true;
        }
        self.search_id = self.search_id.wrapping_add(1);
        self.is_searching = true;
        self.search_from(ctx, location.offset.saturating_add(1));
        true
    }

    /// Stops any running search, and clears the error of the previous one.
    fn abandon_search(&mut self) {
        self.search_error = None;
        // A new id makes the reply to a running search stale.
        self.search_id = self.search_id.wrapping_add(1);
        self.is_searching = false;
    }

    /// Selects the match, continues with the next chunk, or ends the search without a match.
    fn on_search_result(&mut self, ctx: &Context<Self>, result: Result<SearchResult, ReadError>) {
        match result {
            Ok(SearchResult::Found(offset)) => {
                self.is_searching = false;
                self.search_error = None;
                let length =
                    find::parse_search_term(&self.needle).map_or(1, |needle| needle.len() as u64);
                select_bytes(ctx.props(), offset, length);
            }
            Ok(SearchResult::NotYet(next)) => self.search_from(ctx, next),
            Ok(SearchResult::Nowhere) => {
                self.is_searching = false;
                self.search_error = Some(SearchError::NotFound);
            }
            Err(error) => {
                self.is_searching = false;
                self.search_error = Some(SearchError::Read(error));
            }
        }
    }

    fn request_bytes(&mut self, ctx: &Context<Self>, from: Option<u64>) {
        let Some(location) = ctx.props().route.place.clone() else {
            self.inspected = None;
            return;
        };
        self.request_id = self.request_id.wrapping_add(1);
        let request_id = self.request_id;
        let query = query::Inspect {
            location,
            from,
            length: PAGE_BYTES,
        };
        send_query(ctx, query, move |inspected| {
            Msg::BytesLoaded(request_id, Box::new(inspected))
        });
    }

    fn search_from(&self, ctx: &Context<Self>, offset: u64) {
        let (Some(location), Some(needle)) = (
            &ctx.props().route.place,
            find::parse_search_term(&self.needle),
        ) else {
            return;
        };
        let location = Location {
            offset,
            ..location.clone()
        };
        let search_id = self.search_id;
        let query = query::SearchBytes {
            location,
            needle,
            budget: SEARCH_CHUNK_BYTES,
        };
        send_query(ctx, query, move |result| {
            Msg::SearchResult(search_id, result)
        });
    }

    /// Renders the offset field, the search field and the switch between snapshots.
    fn render_toolbar(&self, location: &Location, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let language = ctx.props().language;
        let on_jump = link.callback(|event: Event| Msg::JumpToTypedOffset(input_value(&event)));
        let on_search_input =
            link.callback(|event: InputEvent| Msg::NeedleTyped(input_value(&event)));
        let search_label = language.text(if self.is_searching {
            keys::BYTES_FIND_RUNNING
        } else {
            keys::BYTES_FIND_NEXT
        });
        let on_search_key = link
            .batch_callback(|event: KeyboardEvent| (event.key() == "Enter").then_some(Msg::Search));
        html! {
            <div class="toolbar tight">
                <label>
                    { language.text(keys::BYTES_JUMP) }
                    <input id="bytes-jump" class="short" inputmode="numeric"
                           value={location.offset.to_string()} onchange={on_jump} />
                </label>
                <label>
                    { language.text(keys::BYTES_FIND) }
                    <input id="bytes-find" type="search" value={self.needle.clone()}
                           oninput={on_search_input} onkeydown={on_search_key}
                           placeholder={language.text(keys::BYTES_FIND_EXAMPLE)} />
                </label>
                <button class="small" id="bytes-next" onclick={link.callback(|_| Msg::Search)}>
                    { search_label }
                </button>
                if let Some(error) = &self.search_error {
                    <span class="problem-inline" role="status">{ error.describe(language) }</span>
                }
                { render_snapshot_switch(location.image, ctx) }
            </div>
        }
    }

    /// Renders one page of bytes: the paging and copy buttons, the hex dump and the field table.
    fn render_bytes(
        &self,
        inspected: &InspectedBytes,
        location: &Location,
        ctx: &Context<Self>,
    ) -> Html {
        let language = ctx.props().language;
        let fields = decoded_fields(inspected);
        let rows =
            byte_rows::rows_of_width(BYTES_PER_ROW, inspected.from, &inspected.bytes, fields);
        let hex_rows = rows
            .iter()
            .map(|row| self.render_hex_row(row, inspected, location, ctx));
        let pages = AdjacentPages::of(inspected, PAGE_BYTES);
        let range = page_range(inspected);
        let range_facts = facts! { from = range.start, to = range.end, size = inspected.file_size };
        let copyable = bytes_to_copy(inspected, self.selected_field);
        let on_key = ctx
            .link()
            .batch_callback(move |event| turn_page_on_key(&event, pages));
        html! {
            <>
                <div class="byte-range">
                    { render_page_button(keys::BYTES_EARLIER, pages.previous, ctx) }
                    { render_page_button(keys::BYTES_LATER, pages.next, ctx) }
                    <span class="quiet">{ language.plain(keys::BYTES_RANGE, &range_facts) }</span>
                    { clipboard::render_copy_buttons(copyable, &ctx.props().copy, language) }
                </div>
                <div class="byte-panes">
                    <div class="hex wide" id="hex" tabindex="0" data-own-keys="true"
                         aria-label={language.text(keys::BYTES_BYTES)} onkeydown={on_key}>
                        if inspected.bytes.is_empty() {
                            <p class="quiet say">{ language.text(keys::BYTES_EMPTY) }</p>
                        }
                        { for hex_rows }
                    </div>
                    <div class="field-area" tabindex="0">
                        { self.render_fields(inspected, ctx) }
                    </div>
                </div>
            </>
        }
    }

    /// Renders one row of the hex dump: its offset, its bytes grouped by field, and its text.
    fn render_hex_row(
        &self,
        row: &byte_rows::ByteRow,
        inspected: &InspectedBytes,
        location: &Location,
        ctx: &Context<Self>,
    ) -> Html {
        let mut runs = Vec::new();
        let mut start = row.offset;
        for run in &row.runs {
            let end = start + byte_count(run);
            let field = run.field;
            let is_highlighted =
                self.selected_field.is_none() && overlaps_short_selection(start..end, location);
            let class = classes!(
                run_classes(run, self.selected_field),
                is_highlighted.then_some("chosen")
            );
            let title = field_name(run, inspected);
            let onclick = ctx.link().callback(move |_: MouseEvent| match field {
                Some(_) => Msg::SelectField(field),
                // The clicked bytes belong to no field of the decoded record. Move the selection
                // there, so that their own record is decoded.
                None => Msg::SelectByte(start),
            });
            runs.push(html! { <span {class} {title} {onclick}>{ &run.hex }</span> });
            start = end;
        }
        let decimal_offset = numbers::offset(long_of(row.offset));
        html! {
            <div class="row">
                <span class="at" title={decimal_offset}>{ format!("{:08x}", row.offset) }</span>
                <span class="hexes">{ for runs }</span>
                <span class="ascii">{ &row.text }</span>
            </div>
        }
    }

    /// Renders the table of the decoded record's fields and the gaps between them.
    fn render_fields(&self, inspected: &InspectedBytes, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        if inspected.fields.rows.is_empty() {
            return html! { <p class="quiet say">{ language.text(keys::BYTES_NO_RECORD) }</p> };
        }
        let entries = field_gaps::fields_and_gaps(&inspected.fields);
        let render_row = |entry| match entry {
            field_gaps::FieldOrGap::Gap { start, len } => html! {
                <tr class="gap">
                    <th scope="row">{ language.text(keys::BYTES_GAP) }</th>
                    <td>{ language.plain(keys::BYTES_GAP_OF, &facts! { n = len, at = start }) }</td>
                </tr>
            },
            field_gaps::FieldOrGap::Field(index) => self.render_field_row(index, inspected, ctx),
        };
        html! {
            <>
                <p class="quiet">{ record_title(inspected, language) }</p>
                <table class="fields wide" id="byte-fields"
                       aria-label={language.text(keys::BYTES_FIELDS)}>
                    { for entries.into_iter().map(render_row) }
                </table>
                { message_panel::render_omitted_row_count(inspected.fields.more, language) }
                { render_decode_error(&inspected.fields, language) }
            </>
        }
    }

    /// Renders one field. A click toggles its selection, and turns to its page if necessary.
    fn render_field_row(
        &self,
        index: usize,
        inspected: &InspectedBytes,
        ctx: &Context<Self>,
    ) -> Html {
        let Some(field) = inspected.fields.rows.get(index) else {
            return html! {};
        };
        let is_selected = self.selected_field == Some(index);
        let start = field.start;
        let is_on_page = page_range(inspected).contains(&start);
        let onclick = ctx.link().batch_callback(move |_: MouseEvent| {
            if is_selected {
                vec![Msg::SelectField(None)]
            } else if is_on_page {
                vec![Msg::SelectField(Some(index))]
            } else {
                vec![Msg::SelectField(Some(index)), Msg::ShowPage(start)]
            }
        });
        let class = classes!(
            is_selected.then_some("on"),
            invalid_value_class(&field.value)
        );
        html! {
            <tr {class} data-field={field.name.clone()}>
                <th scope="row">
                    <button class={classes!("plain", field_colour_class(index))}
                            aria-pressed={is_selected.to_string()} {onclick}>
                        { &field.name }
                    </button>
                </th>
                <td class="at">{ format!("{:x}+{}", field.start, field.len) }</td>
                <td>{ format_field_value(&field.value, ctx.props().language) }</td>
            </tr>
        }
    }
}

/// Returns the number of bytes in a run. Each byte is two digits and a space, but the last space
/// may be missing.
fn byte_count(run: &byte_rows::ByteRun) -> u64 {
    (run.hex.len() as u64 + 1) / 3
}

/// Returns the selected file, and the snapshot in which it is shown.
fn selected_file(props: &ViewProps) -> Option<(&StorePath, StoreSnapshotPoint)> {
    let location = props.route.place.as_ref()?;
    Some((&location.file, location.image))
}

/// Moves the selection within the selected file.
fn select_bytes(props: &ViewProps, offset: u64, length: u64) {
    if let Some(selected) = &props.route.place {
        let location = Location {
            offset,
            length,
            ..selected.clone()
        };
        props.select(location);
    }
}

/// Renders the buttons that show the file before recovery, after loading, or after rebuilding.
fn render_snapshot_switch(selected: StoreSnapshotPoint, ctx: &Context<HexView>) -> Html {
    let language = ctx.props().language;
    let button = |snapshot: StoreSnapshotPoint, key: &'static str| {
        html! {
            <button class="small" aria-pressed={(snapshot == selected).to_string()}
                    data-image={key.trim_start_matches("image.").to_owned()}
                    title={language.find(&format!("{key}.title")).unwrap_or("")}
                    onclick={ctx.link().callback(move |_| Msg::SelectSnapshot(snapshot))}>
                { language.text(key) }
            </button>
        }
    };
    html! {
        <span class="images" role="group" aria-label={language.text(keys::IMAGE_LABEL)}>
            { button(StoreSnapshotPoint::Before, keys::IMAGE_BEFORE) }
            { button(StoreSnapshotPoint::AfterLoad, keys::IMAGE_LOAD) }
            { button(StoreSnapshotPoint::AfterReput, keys::IMAGE_REPUT) }
        </span>
    }
}

/// Renders a button that shows the page at this offset. It is disabled if there is no such page.
fn render_page_button(label_key: &'static str, page: Option<u64>, ctx: &Context<HexView>) -> Html {
    let onclick = page.map(|start| ctx.link().callback(move |_| Msg::ShowPage(start)));
    html! {
        <button class="small" disabled={page.is_none()} {onclick}>
            { ctx.props().language.text(label_key) }
        </button>
    }
}

/// Handles the Page Up and Page Down keys, given the offsets of the adjacent pages.
fn turn_page_on_key(event: &KeyboardEvent, pages: AdjacentPages) -> Option<Msg> {
    let start = match event.key().as_str() {
        "PageDown" => pages.next?,
        "PageUp" => pages.previous?,
        _ => return None,
    };
    event.prevent_default();
    Some(Msg::ShowPage(start))
}

/// Returns true if `bytes` overlap a short selection, such as a search hit, which may cover only a
/// few bytes of a field.
fn overlaps_short_selection(bytes: Range<u64>, selection: &Location) -> bool {
    selection.length <= MAX_HIGHLIGHTED_BYTES
        && bytes.start < selection.offset.saturating_add(selection.length.max(1))
        && selection.offset < bytes.end
}

fn record_title(inspected: &InspectedBytes, language: Language) -> String {
    let start = inspected.fields.start;
    let what = byte_rows::structure_name(&inspected.fields, language);
    language.plain(
        keys::BYTES_RECORD,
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
