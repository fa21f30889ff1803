//! The Messages view lists every readable message or record, marks those that recovery truncates,
//! and shows the selected one.
//!
//! A worker searches the log in chunks, and the view fetches only the visible rows. [`table`]
//! renders them. The filter `is:lost` takes its rows from [`lost`] instead, because a lost message
//! need not be in the log.

pub mod filter;
mod loss_menus;
pub mod lost;
mod save_button;
mod sent;
mod table;

use super::consumed_by::ConsumedBy;
use super::hex_view::HexView;
use super::message_panel::{self, MessageTab};
use crate::app::query;
use crate::app::views::widgets::form::{
    input_value, render_terms_searched_as_text, render_unknown_filter_terms,
};
use crate::app::views::widgets::list_notes::render_read_error;
use crate::app::views::widgets::view_links::render_show_in_view_buttons;
use crate::app::views::widgets::virtual_table::{self, ScrollState};
use crate::app::views::{ViewProps, send_query, sentence};
use gloo::timers::callback::Timeout;
use std::rc::Rc;
use storescope_bytes::store::ReadError;
use storescope_language::{Language, keys};
use storescope_model::Location;
use storescope_model::contents::filter::Filter;
use storescope_model::contents::rows::{LogScanProgress, MessageDetails, MessageRow, ScanPosition};
use storescope_model::facts;
use storescope_model::replay::map::LaneKind;
use storescope_model::replay::rule::StepKind;
use storescope_view::browse::file_rows::lane_kind;
use storescope_view::browse::filter_terms::has_term;
use storescope_view::browse::loss_filter::LOST;
use storescope_view::browse::message_filter::{self, ParsedMessageFilter};
use storescope_view::capsule::describe_read_error;
use storescope_view::common::scroll::RowCache;
use storescope_view::common::steps;
use storescope_view::layout::selection::log_offset_of;
use storescope_view::navigation::route::{Navigation, View};
use web_sys::Element;
use yew::prelude::*;

/// The number of log bytes that one query searches. The worker can answer other queries between two
/// chunks.
const SEARCH_CHUNK_BYTES: u64 = 16 << 20;
const FILTER_DEBOUNCE_MS: u32 = 300;

/// A user action or a worker reply. The `u32` in a reply identifies the search that it belongs to,
/// so that stale replies are ignored.
pub enum Msg {
    FilterTyped(String),
    ApplyFilter(String),
    ChunkSearched(u32, Result<(u64, LogScanProgress), ReadError>),
    RowsLoaded(u32, u64, Result<Vec<MessageRow>, ReadError>),
    SelectionFound(u32, Result<u64, ReadError>),
    Stop,
    Scrolled(ScrollState),
    MoveSelection(virtual_table::RowMove),
    SelectRow(u64, Location),
    DetailsLoaded(Location, Result<Box<MessageDetails>, ReadError>),
    SelectTab(MessageTab),
    Resume,
}

/// The component of the Messages view.
pub struct MessagesView {
    filter_text: String,
    /// The timer that applies the filter once the user stops typing.
    debounce: Option<Timeout>,
    parsed_filter: ParsedMessageFilter,
    /// A counter that is incremented for each new search. Replies that carry an earlier value are
    /// stale and ignored.
    search_id: u32,
    row_count: u64,
    progress: LogScanProgress,
    is_stopped: bool,
    error: Option<ReadError>,
    cached_rows: RowCache<MessageRow>,
    scroll: ScrollState,
    /// The row of the selected message, once it is known.
    selected_row: Option<u64>,
    /// The row to scroll to after the next render.
    row_to_reveal: Option<u64>,
    /// A row that was selected by keyboard and has not been fetched yet.
    pending_row: Option<u64>,
    details: Option<(Location, Result<Rc<MessageDetails>, ReadError>)>,
    tab: MessageTab,
    node: NodeRef,
}

impl Component for MessagesView {
    type Message = Msg;
    type Properties = ViewProps;

    fn create(ctx: &Context<Self>) -> Self {
        let mut view = Self {
            filter_text: filter::text(ctx.props()),
            debounce: None,
            parsed_filter: ParsedMessageFilter::default(),
            search_id: 0,
            row_count: 0,
            progress: LogScanProgress::default(),
            is_stopped: false,
            error: None,
            cached_rows: RowCache::default(),
            scroll: ScrollState::default(),
            selected_row: None,
            row_to_reveal: None,
            pending_row: None,
            details: None,
            tab: MessageTab::Fields,
            node: NodeRef::default(),
        };
        view.restart_search(ctx);
        view.open_selected_message(ctx);
        select_damage(ctx.props());
        view
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &ViewProps) -> bool {
        let now = filter::text(ctx.props());
        if now != filter::text(old) {
            self.filter_text = now;
            self.restart_search(ctx);
        }
        if ctx.props().route.place != old.route.place {
            self.open_selected_message(ctx);
        }
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        if let Some(now) = self.scroll.current_if_resized(&self.node) {
            ctx.link().send_message(Msg::Scrolled(now));
        }
        if let Some(row) = self.row_to_reveal.take() {
            virtual_table::scroll_to_row(&self.node, row, self.row_count);
        }
    }

    /// Applies a message, and returns true if the view must be rendered again.
    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        if self.is_stale(ctx, &msg) {
            return false;
        }
        match msg {
            Msg::FilterTyped(text) => self.debounce_filter(ctx, text),
            Msg::ApplyFilter(text) => {
                self.debounce = None;
                filter::apply(ctx.props(), text);
                return false;
            }
            Msg::ChunkSearched(_, Ok((row_count, progress))) => {
                self.on_chunk_searched(ctx, row_count, progress)
            }
            Msg::ChunkSearched(_, Err(error))
            | Msg::RowsLoaded(_, _, Err(error))
            | Msg::SelectionFound(_, Err(error)) => self.error = Some(error),
            // The worker keeps only one search at a time. An empty reply means that another search
            // has replaced ours, so start ours again.
            Msg::RowsLoaded(_, _, Ok(rows)) if rows.is_empty() => self.restart_search(ctx),
            Msg::RowsLoaded(_, from, Ok(rows)) => return self.on_rows_loaded(ctx, from, rows),
            Msg::SelectionFound(_, Ok(row)) => {
                self.selected_row = Some(row);
                self.row_to_reveal = Some(row);
            }
            Msg::Stop => self.is_stopped = true,
            Msg::Resume => {
                self.is_stopped = false;
                self.search_next_chunk(ctx);
            }
            Msg::Scrolled(scroll) => {
                self.scroll = scroll;
                self.request_visible_rows(ctx);
            }
            Msg::MoveSelection(row_move) => return self.move_selection(ctx, row_move),
            Msg::SelectRow(row, location) => {
                self.selected_row = Some(row);
                ctx.props().select(location);
                return false;
            }
            Msg::DetailsLoaded(location, details) => {
                self.details = Some((location, details.map(Rc::from)));
            }
            Msg::SelectTab(tab) => self.tab = tab,
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        html! {
            <div
                 class={classes!(
                     "view",
                     "two-panes",
                     "messages-view",
                     selected_place(ctx.props()).is_none().then_some("no-detail")
                 )}
                 id="messages-view">
                <section class="pane">
                    { self.render_toolbar(ctx) }
                    if filter::lists_lost(ctx.props()) {
                        <lost::LostMessages ..ctx.props().clone() />
                    } else {
                        { self.render_search_status(ctx) }
                        { self.render_table(ctx) }
                    }
                </section>
                <aside class="pane detail"
                       aria-label={ctx.props().broker_specific_text(keys::MESSAGES_DETAIL)}>
                    { self.render_selected_message(ctx) }
                </aside>
            </div>
        }
    }
}

/// Returns the location of the message to show, if the input has its bytes.
fn selected_place(props: &ViewProps) -> Option<&Location> {
    props
        .route
        .place
        .as_ref()
        .filter(|_| props.loaded.has_any_bytes())
}

/// Selects the record at which recovery stops, unless the route already says what to show.
fn select_damage(props: &ViewProps) {
    let ViewProps { loaded, route, .. } = props;
    let deciding = steps::step(&loaded.outcome.trace, loaded.deciding_step);
    let damage = deciding.filter(|step| step.kind == StepKind::Reject);
    if let Some(place) = damage.and_then(|step| step.place.clone())
        && lane_kind(&loaded.outcome, &place.file) == Some(LaneKind::Log)
        && route.place.is_none()
        && filter::text(props).is_empty()
    {
        props.select(place);
    }
}

/// Makes the list begin shortly before `location`, if the search would take long to get there or
/// begins after it. A filter that says more than where to begin is left alone.
fn begin_list_near(location: &Location, parsed: &ParsedMessageFilter, props: &ViewProps) {
    const FAR_BYTES: i64 = 64 << 20;
    /// A location can be at the end of a record, and this is the default limit of a record's size.
    const LEAD_BYTES: i64 = 4 << 20;
    let loaded = &props.loaded;
    let mut filter = parsed.filter.clone();
    let start = match filter.stands_at.take() {
        _ if filter != Filter::default() || !parsed.unknown.is_empty() => None,
        None => loaded.outcome.map.files.first().map(|file| file.start),
        Some(range) => (*range.end() == i64::MAX).then_some(*range.start()),
    };
    if let Some((start, offset)) = start.zip(log_offset_of(&loaded.replay, Some(location)))
        && !(0..FAR_BYTES).contains(&offset.saturating_sub(start))
    {
        let filter = format!("at:{}..", offset.saturating_sub(LEAD_BYTES).max(0));
        (props.on_navigate).emit(Navigation::Filter(View::Messages, filter));
    }
}

impl MessagesView {
    /// Shows the typed text, and applies it as the filter once the user stops typing.
    fn debounce_filter(&mut self, ctx: &Context<Self>, text: String) {
        self.filter_text.clone_from(&text);
        let link = ctx.link().clone();
        self.debounce = Some(crate::app::pending::timeout(
            FILTER_DEBOUNCE_MS,
            move || {
                link.send_message(Msg::ApplyFilter(text));
            },
        ));
    }

    /// Returns true for a reply to an earlier search, or about a message that is no longer
    /// selected.
    fn is_stale(&self, ctx: &Context<Self>, msg: &Msg) -> bool {
        match msg {
            Msg::ChunkSearched(search_id, _)
            | Msg::RowsLoaded(search_id, ..)
            | Msg::SelectionFound(search_id, _) => *search_id != self.search_id,
            Msg::DetailsLoaded(location, _) => ctx.props().route.place.as_ref() != Some(location),
            _ => false,
        }
    }

    /// Records the matches so far, and continues the search unless it is stopped or complete.
    fn on_chunk_searched(
        &mut self,
        ctx: &Context<Self>,
        row_count: u64,
        progress: LogScanProgress,
    ) {
        self.row_count = row_count;
        self.progress = progress;
        if !self.is_stopped && progress.next.is_some() {
            self.search_next_chunk(ctx);
        }
        self.request_visible_rows(ctx);
        if self.selected_row.is_none() {
            self.request_row_number_of_selection(ctx);
        }
    }

    /// Caches fetched rows. Returns true if the table shows placeholders that they may replace.
    fn on_rows_loaded(&mut self, ctx: &Context<Self>, from: u64, rows: Vec<MessageRow>) -> bool {
        let shows_placeholders = !self
            .cached_rows
            .has(self.scroll.visible_rows(self.row_count));
        self.cached_rows.put(from, rows);
        self.select_pending_row(ctx);
        self.request_visible_rows(ctx);
        shows_placeholders
    }

    /// Selects another row for a key press. Returns false if the table is empty.
    fn move_selection(&mut self, ctx: &Context<Self>, row_move: virtual_table::RowMove) -> bool {
        let Some(row) = row_move.target_row(self.selected_row, self.row_count) else {
            return false;
        };
        self.selected_row = Some(row);
        self.row_to_reveal = Some(row);
        self.pending_row = Some(row);
        self.select_pending_row(ctx);
        true
    }

    fn restart_search(&mut self, ctx: &Context<Self>) {
        let names = ctx.props().message_filter_fields();
        self.parsed_filter = message_filter::parse(ctx.props().route.filter(View::Messages), names);
        self.search_id = self.search_id.wrapping_add(1);
        self.row_count = 0;
        // Treat the search as unfinished until the first reply.
        self.progress = LogScanProgress {
            next: Some(ScanPosition::default()),
            ..LogScanProgress::default()
        };
        self.cached_rows = RowCache::default();
        self.selected_row = None;
        self.pending_row = None;
        self.error = None;
        self.is_stopped = false;
        if let Some(element) = self.node.cast::<Element>() {
            element.set_scroll_top(0);
        }
        self.scroll.top = 0.0;
        if !filter::lists_lost(ctx.props()) {
            self.search_next_chunk(ctx);
        }
    }

    fn filter(&self) -> Box<Filter> {
        Box::new(self.parsed_filter.filter.clone())
    }

    fn search_next_chunk(&self, ctx: &Context<Self>) {
        let filter = self.filter();
        let budget = SEARCH_CHUNK_BYTES;
        let search = self.search_id;
        send_query(
            ctx,
            query::SearchMessages { filter, budget },
            move |found| Msg::ChunkSearched(search, found.map(|found| (found.rows, found.read))),
        );
    }

    /// Asks for the row number of the selected location, which may have come from a link.
    fn request_row_number_of_selection(&self, ctx: &Context<Self>) {
        let Some(location) = ctx.props().route.place.clone() else {
            return;
        };
        let filter = self.filter();
        let search = self.search_id;
        send_query(ctx, query::RowOf { filter, location }, move |row| {
            row.transpose().map(|row| Msg::SelectionFound(search, row))
        });
    }

    fn request_visible_rows(&mut self, ctx: &Context<Self>) {
        let Some((from, count)) = self
            .cached_rows
            .next_range_to_request(self.scroll.visible_rows(self.row_count))
        else {
            return;
        };
        let filter = self.filter();
        let search = self.search_id;
        let query = query::MessageRows {
            filter,
            from,
            count,
        };
        send_query(ctx, query, move |rows| Msg::RowsLoaded(search, from, rows));
    }

    /// Selects the row that the keyboard moved to, once it has been fetched.
    fn select_pending_row(&mut self, ctx: &Context<Self>) {
        let Some(location) = self
            .pending_row
            .and_then(|number| self.cached_rows.row(number))
            .map(|row| row.place.clone())
        else {
            return;
        };
        self.pending_row = None;
        ctx.props().select(location);
    }

    fn open_selected_message(&mut self, ctx: &Context<Self>) {
        let Some(location) = selected_place(ctx.props()).cloned() else {
            self.details = None;
            return;
        };
        let cached = self.selected_row.and_then(|at| self.cached_rows.row(at));
        if !filter::lists_lost(ctx.props()) && cached.is_none_or(|row| row.place != location) {
            self.selected_row = None;
            begin_list_near(&location, &self.parsed_filter, ctx.props());
            self.request_row_number_of_selection(ctx);
        }
        let requested = location.clone();
        send_query(ctx, query::OpenMessage { location }, move |opened| {
            Msg::DetailsLoaded(requested.clone(), opened)
        });
    }

    /// Renders the filter field with its shortcuts and help.
    fn render_toolbar(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let link = ctx.link();
        let language = props.language;
        let oninput = link.callback(|event: InputEvent| Msg::FilterTyped(input_value(&event)));
        let onchange = link.callback(|event: Event| Msg::ApplyFilter(input_value(&event)));
        let fields = props.message_filter_fields();
        let help_entries = fields.iter().map(|name| {
            html! {
                <>
                    <dt><code>{ format!("{name}:") }</code></dt>
                    <dd>{ props.broker_specific_text(&format!("messages.filter.{name}")) }</dd>
                </>
            }
        });
        html! {
            <div class="toolbar">
                <input id="messages-filter" type="search" value={self.filter_text.clone()}
                       {oninput} {onchange} spellcheck="false"
                       placeholder={props.broker_specific_text(keys::MESSAGES_FILTER_EXAMPLE)}
                       aria-label={language.text(keys::MESSAGES_FILTER)}
                       aria-describedby="messages-help" />
                if props.loaded.has_view(View::Messages) {
                    { self.render_state_toggle("lost", keys::MESSAGES_ONLY_LOST, ctx) }
                    { self.render_state_toggle("cut", keys::MESSAGES_ONLY_CUT, ctx) }
                    { self.render_state_toggle("wrong", keys::MESSAGES_ONLY_WRONG, ctx) }
                }
                <details class="filter-help">
                    <summary>{ language.text(keys::MESSAGES_FILTER_HELP) }</summary>
                    <dl class="card" id="messages-help">
                        { for help_entries }
                        <dt><code>{ LOST }</code></dt>
                        <dd>{ language.text(keys::MESSAGES_FILTER_LOST) }</dd>
                    </dl>
                </details>
            </div>
        }
    }

    /// Renders a button that toggles the filter term `is:<state>` and removes other `is:` terms.
    fn render_state_toggle(
        &self,
        state: &'static str,
        label_key: &'static str,
        ctx: &Context<Self>,
    ) -> Html {
        let term = format!("is:{state}");
        let is_active = has_term(&self.filter_text, &term);
        let filter = filter::with_state_toggled(&self.filter_text, &term);
        let onclick = ctx
            .link()
            .callback(move |_| Msg::ApplyFilter(filter.clone()));
        html! {
            <button class="small" aria-pressed={is_active.to_string()} data-only={state} {onclick}>
                { ctx.props().language.text(label_key) }
            </button>
        }
    }

    /// Renders the number of matches, the progress of the search, and any errors.
    fn render_search_status(&self, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let LogScanProgress {
            bytes,
            of: total_bytes,
            next: resume_at,
        } = self.progress;
        let percent = 100 * bytes / total_bytes.max(1);
        let progress = facts! { bytes = bytes, of = total_bytes };
        let is_unfinished = resume_at.is_some() && self.error.is_none();
        html! {
            <div class="found" aria-live="polite">
                <span id="messages-count" data-rows={self.row_count.to_string()}
                      data-done={(!is_unfinished).to_string()}>
                    { language.plain(keys::MESSAGES_FOUND, &facts! { n = self.row_count }) }
                </span>
                if is_unfinished {
                    <progress max="100" value={percent.to_string()}></progress>
                    <span class="quiet">{ language.plain(keys::MESSAGES_READING, &progress) }</span>
                    { self.render_stop_or_resume_button(ctx) }
                } else if self.row_count > 0 && self.error.is_none() {
                    <save_button::SaveButton view={ctx.props().clone()} filter={self.filter()} />
                }
                { render_unknown_filter_terms(&self.parsed_filter.unknown, language) }
                { render_terms_searched_as_text(&self.parsed_filter.searched_as_text, language) }
                if let Some(error) = &self.error {
                    { render_read_error(error, language) }
                }
            </div>
        }
    }

    fn render_stop_or_resume_button(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let (label_key, onclick) = if self.is_stopped {
            (keys::MESSAGES_GO_ON, link.callback(|_| Msg::Resume))
        } else {
            (keys::ACTION_CANCEL, link.callback(|_| Msg::Stop))
        };
        html! { <button class="small" {onclick}>{ ctx.props().language.text(label_key) }</button> }
    }

    /// Renders the detail pane: the selected message with its tabs, or why it cannot be shown.
    fn render_selected_message(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let language = props.language;
        let notice = |text: &str| html! { <p class="quiet say">{ text.to_owned() }</p> };
        let Some(location) = &props.route.place else {
            return notice(props.broker_specific_text(keys::MESSAGES_CHOOSE));
        };
        let details = match &self.details {
            Some((opened_location, details)) if opened_location == location => details,
            _ => return notice(language.text(keys::BYTES_WAITING)),
        };
        match details {
            Ok(message) => self.render_message(message, location, ctx),
            Err(error) => notice(&describe_read_error(error, language)),
        }
    }

    /// Renders a message's heading and badges, the tab buttons, and the selected tab.
    fn render_message(
        &self,
        message: &MessageDetails,
        location: &Location,
        ctx: &Context<Self>,
    ) -> Html {
        let props = ctx.props();
        let heading = message
            .heading
            .clone()
            .unwrap_or_else(|| format!("{} @ {}", location.file, location.offset));
        let row = self.selected_row_containing(location);
        let tab_buttons = MessageTab::ALL.map(|tab| self.render_tab_button(tab, ctx));
        html! {
            <div class="message" id="message"
                 data-place={format!("{}@{}", location.file, location.offset)}>
                <h2>{ heading }</h2>
                { row.map(|row| render_row_badges(row, props.language)) }
                { render_show_in_view_buttons(location, props) }
                <div role="tablist" class="tabs">{ for tab_buttons }</div>
                <div class="tab-body" role="tabpanel" tabindex="0">
                    // This arrives late and varies in height, so it must not move the buttons.
                    if let Some(row) = row { <ConsumedBy row={row.clone()} view={props.clone()} /> }
                    if self.tab == MessageTab::Bytes {
                        <HexView ..props.clone() />
                    } else {
                        { message_panel::render_message_tab(self.tab, message, props) }
                    }
                </div>
            </div>
        }
    }

    fn render_tab_button(&self, tab: MessageTab, ctx: &Context<Self>) -> Html {
        html! {
            <button role="tab" aria-selected={(self.tab == tab).to_string()} data-tab={tab.id()}
                    onclick={ctx.link().callback(move |_| Msg::SelectTab(tab))}>
                { ctx.props().broker_specific_text(tab.title_key()) }
            </button>
        }
    }

    /// Returns the selected row if it contains the selected byte. A link may select any byte of a
    /// message, not just its first.
    fn selected_row_containing(&self, location: &Location) -> Option<&MessageRow> {
        let row = self.cached_rows.row(self.selected_row?)?;
        let end = row.place.offset + row.place.length;
        (row.place.file == location.file && (row.begins()..end).contains(&location.offset))
            .then_some(row)
    }
}

/// Renders whether recovery keeps a message, and what is wrong with it.
fn render_row_badges(row: &MessageRow, language: Language) -> Html {
    let problems = row.wrong.iter().map(|problem| {
        let text = language.sentence(&format!("row.{}", problem.id), &problem.facts);
        html! { <span class="badge wrong">{ sentence::render_sentence(&text) }</span> }
    });
    html! {
        <p class="marks-line">
            <span class={format!("badge fate-{}", table::kept_or_truncated_id(row.fate))}>
                { language.text(table::kept_or_truncated_text_key(row.fate)) }
            </span>
            { for problems }
        </p>
    }
}
