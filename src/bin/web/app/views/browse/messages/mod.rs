//! The Messages view lists every readable message or record, marks those that recovery truncates,
//! and shows the selected one.
//!
//! A worker searches the log in chunks, and the view fetches only the visible rows. [`table`]
//! renders them.

mod table;

use super::hex_view::HexView;
use super::message_panel::{self, MessageTab};
use crate::app::query;
use crate::app::views::widgets::view_links::render_show_in_view_buttons;
use crate::app::views::widgets::virtual_table::{self, ScrollState};
use crate::app::views::{ViewProps, send_query, sentence};
use gloo::timers::callback::Timeout;
use std::rc::Rc;
use storescope::capsule::describe_read_error;
use storescope::contents::filter::Filter;
use storescope::contents::rows::{LogScanProgress, MessageDetails, MessageRow, ScanPosition};
use storescope::facts;
use storescope::recovery::Location;
use storescope::store::ReadError;
use storescope::view_model::browse::message_filter::{self, ParsedMessageFilter};
use storescope::view_model::common::scroll::RowCache;
use storescope::view_model::navigation::route::{Navigation, View};
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

/// The number of log bytes that one query searches. The worker can answer other queries between two
/// chunks.
const SEARCH_CHUNK_BYTES: u64 = 16 << 20;
const FILTER_DEBOUNCE_MS: u32 = 300;

/// A user action or a worker reply. The `u32` in a reply identifies the search that it belongs to,
/// so that stale replies are ignored.
pub enum Msg {
    Typed(String),
    Filter(String),
    Found(u32, Result<(u64, LogScanProgress), ReadError>),
    Rows(u32, u64, Result<Vec<MessageRow>, ReadError>),
    RowOf(u32, Option<u64>),
    Stop,
    Scrolled(ScrollState),
    Step(virtual_table::RowMove),
    Choose(u64, Location),
    Opened(Location, Result<Box<MessageDetails>, ReadError>),
    Show(MessageTab),
    Resume,
}

/// The component of the Messages view.
pub struct MessagesView {
    typed: String,
    /// The timer that applies the filter once the user stops typing.
    debounce: Option<Timeout>,
    parsed: ParsedMessageFilter,
    /// A counter that is incremented for each new search. Replies that carry an earlier value are
    /// stale and ignored.
    search: u32,
    rows: u64,
    read: LogScanProgress,
    stopped: bool,
    error: Option<ReadError>,
    cached_rows: RowCache<MessageRow>,
    scroll: ScrollState,
    /// The row of the selected message, once it is known.
    at: Option<u64>,
    /// The row to scroll to after the next render.
    reveal: Option<u64>,
    /// A row that was selected by keyboard and has not been fetched yet.
    pending_row: Option<u64>,
    opened: Option<(Location, Result<Rc<MessageDetails>, ReadError>)>,
    tab: MessageTab,
    node: NodeRef,
}

impl Component for MessagesView {
    type Message = Msg;
    type Properties = ViewProps;

    fn create(ctx: &Context<Self>) -> Self {
        let mut view = Self {
            typed: ctx.props().route.filter(View::Messages).to_owned(),
            debounce: None,
            parsed: ParsedMessageFilter::default(),
            search: 0,
            rows: 0,
            read: LogScanProgress::default(),
            stopped: false,
            error: None,
            cached_rows: RowCache::default(),
            scroll: ScrollState::default(),
            at: None,
            reveal: None,
            pending_row: None,
            opened: None,
            tab: MessageTab::Fields,
            node: NodeRef::default(),
        };
        view.restart_search(ctx);
        view.open_selected_message(ctx);
        view
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &ViewProps) -> bool {
        let now = ctx.props().route.filter(View::Messages);
        if now != old.route.filter(View::Messages) {
            now.clone_into(&mut self.typed);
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
        if let Some(row) = self.reveal.take() {
            virtual_table::scroll_to_row(&self.node, row, self.rows);
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Typed(text) => {
                self.typed.clone_from(&text);
                let link = ctx.link().clone();
                self.debounce = Some(Timeout::new(FILTER_DEBOUNCE_MS, move || {
                    link.send_message(Msg::Filter(text));
                }));
            }
            Msg::Filter(text) => {
                self.debounce = None;
                ctx.props()
                    .go
                    .emit(Navigation::Filter(View::Messages, text));
                return false;
            }
            Msg::Found(search, _) | Msg::Rows(search, ..) | Msg::RowOf(search, _)
                if search != self.search =>
            {
                return false;
            }
            Msg::Found(_, Ok((rows, read))) => {
                (self.rows, self.read) = (rows, read);
                if !self.stopped && read.next.is_some() {
                    self.search_next_chunk(ctx);
                }
                self.request_visible_rows(ctx);
                if self.at.is_none() {
                    self.request_row_number_of_selection(ctx);
                }
            }
            Msg::Found(_, Err(error)) | Msg::Rows(_, _, Err(error)) => self.error = Some(error),
            // The worker keeps only one search at a time. An empty reply means that another search
            // has replaced ours, so start ours again.
            Msg::Rows(_, _, Ok(rows)) if rows.is_empty() => self.restart_search(ctx),
            Msg::Rows(_, from, Ok(rows)) => {
                let is_missed = !self.cached_rows.has(self.scroll.visible_rows(self.rows));
                self.cached_rows.put(from, rows);
                self.select_pending_row(ctx);
                self.request_visible_rows(ctx);
                return is_missed;
            }
            Msg::RowOf(_, row) => {
                self.at = row.or(self.at);
                self.reveal = row;
            }
            Msg::Stop => self.stopped = true,
            Msg::Resume => {
                self.stopped = false;
                self.search_next_chunk(ctx);
            }
            Msg::Scrolled(scroll) => {
                self.scroll = scroll;
                self.request_visible_rows(ctx);
            }
            Msg::Step(step) => {
                let Some(row) = step.target_row(self.at, self.rows) else {
                    return false;
                };
                self.at = Some(row);
                self.reveal = Some(row);
                self.pending_row = Some(row);
                self.select_pending_row(ctx);
            }
            Msg::Choose(row, place) => {
                self.at = Some(row);
                ctx.props().go.emit(Navigation::Choose(Some(place)));
                return false;
            }
            Msg::Opened(place, opened) => {
                if ctx.props().route.place.as_ref() != Some(&place) {
                    return false;
                }
                self.opened = Some((place, opened.map(Rc::from)));
            }
            Msg::Show(tab) => self.tab = tab,
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        html! {
            <div class={classes!("view", "two-panes", "messages-view", ctx.props().route.place.is_none().then_some("no-detail"))} id="messages-view">
                <section class="pane">
                    { self.render_toolbar(ctx) }
                    { self.render_table(ctx) }
                </section>
                <aside class="pane detail" aria-label={ctx.props().broker_specific_text("messages.detail")}>{ self.render_selected_message(ctx) }</aside>
            </div>
        }
    }
}

impl MessagesView {
    fn restart_search(&mut self, ctx: &Context<Self>) {
        let names = ctx.props().message_filter_fields();
        self.parsed = message_filter::parse(ctx.props().route.filter(View::Messages), names);
        self.search = self.search.wrapping_add(1);
        self.rows = 0;
        // Treat the search as unfinished until the first reply.
        self.read = LogScanProgress {
            next: Some(ScanPosition::default()),
            ..LogScanProgress::default()
        };
        self.cached_rows = RowCache::default();
        (self.at, self.error) = (None, None);
        self.stopped = false;
        if let Some(element) = self.node.cast::<Element>() {
            element.set_scroll_top(0);
        }
        self.scroll.top = 0.0;
        self.search_next_chunk(ctx);
    }

    fn filter(&self) -> Box<Filter> {
        Box::new(self.parsed.filter.clone())
    }

    fn search_next_chunk(&self, ctx: &Context<Self>) {
        let (filter, budget, search) = (self.filter(), SEARCH_CHUNK_BYTES, self.search);
        send_query(
            ctx,
            query::SearchMessages { filter, budget },
            move |found| Msg::Found(search, found.map(|found| (found.rows, found.read))),
        );
    }

    /// Asks for the row number of the selected location, which may have come from a link.
    fn request_row_number_of_selection(&self, ctx: &Context<Self>) {
        let Some(place) = ctx.props().route.place.clone() else {
            return;
        };
        let (filter, search) = (self.filter(), self.search);
        send_query(ctx, query::RowOf { filter, place }, move |row| {
            row.ok()?.map(|row| Msg::RowOf(search, Some(row)))
        });
    }

    fn request_visible_rows(&mut self, ctx: &Context<Self>) {
        let Some((from, count)) = self
            .cached_rows
            .next_range_to_request(self.scroll.visible_rows(self.rows))
        else {
            return;
        };
        let (filter, search) = (self.filter(), self.search);
        let query = query::MessageRows {
            filter,
            from,
            count,
        };
        send_query(ctx, query, move |rows| Msg::Rows(search, from, rows));
    }

    /// Selects the row that the keyboard moved to, once it has been fetched.
    fn select_pending_row(&mut self, ctx: &Context<Self>) {
        let Some(place) = self
            .pending_row
            .and_then(|number| self.cached_rows.row(number))
            .map(|row| row.place.clone())
        else {
            return;
        };
        self.pending_row = None;
        ctx.props().go.emit(Navigation::Choose(Some(place)));
    }

    fn open_selected_message(&mut self, ctx: &Context<Self>) {
        let Some(place) = ctx.props().route.place.clone() else {
            self.opened = None;
            return;
        };
        let cached = self.at.and_then(|at| self.cached_rows.row(at));
        if cached.is_none_or(|row| row.place != place) {
            self.at = None;
            self.request_row_number_of_selection(ctx);
        }
        let requested = place.clone();
        send_query(ctx, query::OpenMessage { place }, move |opened| {
            Msg::Opened(requested.clone(), opened)
        });
    }

    fn render_toolbar(&self, ctx: &Context<Self>) -> Html {
        let (link, language) = (ctx.link(), ctx.props().language);
        let value = |event: &Event| {
            let input: HtmlInputElement = event.target_unchecked_into();
            input.value()
        };
        let oninput = link.callback(move |event: InputEvent| Msg::Typed(value(&event)));
        let onchange = link.callback(move |event: Event| Msg::Filter(value(&event)));
        let only = |word: &'static str, key: &'static str| {
            let words = message_filter::split_terms(&self.typed);
            let requested = format!("is:{word}");
            let on = words.contains(&requested);
            let others: Vec<String> = words
                .into_iter()
                .filter(|word| !word.starts_with("is:"))
                .map(|word| match word.split_once(':') {
                    Some((name, value)) => message_filter::format_term(name, value),
                    None => word,
                })
                .collect();
            let mut text = others.join(" ");
            if !on {
                text = format!("{text} {requested}").trim().to_owned();
            }
            html! {
                <button class="small" aria-pressed={on.to_string()} data-only={word}
                    onclick={link.callback(move |_| Msg::Filter(text.clone()))}>{ language.text(key) }</button>
            }
        };
        let percent = 100 * self.read.bytes / self.read.of.max(1);
        let reading = self.read.next.is_some() && self.error.is_none();
        html! {
            <>
            <div class="toolbar">
                <input id="messages-filter" type="search" value={self.typed.clone()} {oninput} {onchange} spellcheck="false"
                    placeholder={ctx.props().broker_specific_text("messages.filter.example")} aria-label={language.text("messages.filter")}
                    aria-describedby="messages-help" />
                { only("cut", "messages.only.cut") }
                { only("wrong", "messages.only.wrong") }
                <details class="filter-help"><summary>{ language.text("messages.filter.help") }</summary>
                    <dl class="card" id="messages-help">{ for ctx.props().message_filter_fields().iter().map(|name| html! {
                        <><dt><code>{ format!("{name}:") }</code></dt>
                        <dd>{ ctx.props().broker_specific_text(&format!("messages.filter.{name}")) }</dd></>
                    }) }</dl>
                </details>
            </div>
            <div class="found" aria-live="polite">
                <span id="messages-count" data-rows={self.rows.to_string()} data-done={(!reading).to_string()}>
                    { language.plain("messages.found", &facts! { n = self.rows }) }
                </span>
                if reading {
                    <progress max="100" value={percent.to_string()}></progress>
                    <span class="quiet">{ language.plain("messages.reading", &facts! { bytes = self.read.bytes, of = self.read.of }) }</span>
                    if self.stopped { <button class="small" onclick={link.callback(|_| Msg::Resume)}>{ language.text("messages.go-on") }</button> }
                    else { <button class="small" onclick={link.callback(|_| Msg::Stop)}>{ language.text("action.cancel") }</button> }
                }
                if !self.parsed.unknown.is_empty() {
                    <span class="problem-inline" role="alert">{ language.plain("messages.unknown", &facts! { words = self.parsed.unknown.join(", ") }) }</span>
                }
                if let Some(error) = &self.error { <span class="problem-inline" role="alert">{ describe_read_error(error, language) }</span> }
            </div>
            </>
        }
    }

    fn render_selected_message(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let language = props.language;
        let say = |text: &str| html! { <p class="quiet say">{ text.to_owned() }</p> };
        let Some(place) = &props.route.place else {
            return say(props.broker_specific_text("messages.choose"));
        };
        let opened = match &self.opened {
            Some((of, opened)) if of == place => opened,
            _ => return say(language.text("bytes.waiting")),
        };
        let message = match opened {
            Ok(message) => message,
            Err(error) => return say(&describe_read_error(error, language)),
        };
        // Use the row only if it contains the selected byte. A link may select any byte of a
        // message, not just its first.
        let row = self.at.and_then(|at| self.cached_rows.row(at));
        let row = row.filter(|row| {
            let end = row.place.offset + row.place.length;
            row.place.file == place.file && (row.begins()..end).contains(&place.offset)
        });
        let tab = |tab: MessageTab| {
            let on = self.tab == tab;
            html! {
                <button role="tab" aria-selected={on.to_string()} data-tab={tab.id()}
                    onclick={ctx.link().callback(move |_| Msg::Show(tab))}>{ props.broker_specific_text(tab.title_key()) }</button>
            }
        };
        html! {
            <div class="message" id="message" data-place={format!("{}@{}", place.file, place.offset)}>
                <h2>{ message.heading.clone().unwrap_or_else(|| format!("{} @ {}", place.file, place.offset)) }</h2>
                if let Some(row) = row {
                    <p class="marks-line">
                        <span class={format!("badge fate-{}", table::kept_or_truncated_id(row.fate))}>{ language.text(table::kept_or_truncated_text_key(row.fate)) }</span>
                        { for row.wrong.iter().map(|why| html! {
                            <span class="badge wrong">{ sentence::render_sentence(&language.sentence(&format!("row.{}", why.id), &why.facts)) }</span>
                        }) }
                    </p>
                }
                { render_show_in_view_buttons(place, props) }
                <div role="tablist" class="tabs">{ for MessageTab::ALL.map(tab) }</div>
                <div class="tab-body" role="tabpanel" tabindex="0">
                    if self.tab == MessageTab::Bytes { <HexView ..props.clone() /> }
                    else { { message_panel::render_message_tab(self.tab, message, props) } }
                </div>
            </div>
        }
    }
}
