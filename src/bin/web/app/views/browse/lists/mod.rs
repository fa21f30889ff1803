//! Lists the entries of a queue or an index, each checked against the message that it points to.
//! The screen can also read the store as the broker does, by looking up a key or consuming a queue.

mod render;

use crate::app::query;
use crate::app::views::widgets::virtual_table::{self, ScrollState};
use crate::app::views::{ViewProps, send_query};
use storescope_bytes::store::ReadError;
use storescope_bytes::store::StorePath;
use storescope_language::keys;
use storescope_model::Location;
use storescope_model::contents::rows::{
    EntryRow, FetchFrom, FetchRequest, FetchResponse, KeyQuery, KeyQueryResult, PullRequest,
    PullResponse, QueueOrIndexEntryList,
};
use storescope_model::replay::map::LaneKind;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_view::browse::list_names::{self, QueueOrIndexSummary};
use storescope_view::browse::list_route::ListRoute;
use storescope_view::browse::time_range;
use storescope_view::common::scroll::RowCache;
use storescope_view::navigation::route::{Navigation, View};
use yew::prelude::*;

/// The number of entries that one query checks in the search for an invalid entry.
const ENTRIES_PER_QUERY: u64 = 20_000;

/// The most messages that a key lookup returns.
const MAX_LOOKUP_MESSAGES: u32 = 64;
/// The most messages that a consumer read returns.
const MAX_PULLED_MESSAGES: u32 = 32;

/// A user action or a worker reply. The `u32` in a reply identifies the list or the read that it
/// belongs to, so that stale replies are ignored.
pub enum Msg {
    SelectList(View, String),
    FilterNames(String),
    SelectSnapshot(StoreSnapshotPoint),
    ListLoaded(u32, Result<QueueOrIndexEntryList, ReadError>),
    ListFound(Option<String>),
    RowsLoaded(u32, u64, Result<Vec<EntryRow>, ReadError>),
    Scrolled(ScrollState),
    MoveSelection(virtual_table::RowMove),
    SelectRow(u64, Location),
    ToggleInvalidEntrySearch,
    ChunkChecked(u32, u64, Result<Option<u64>, ReadError>),
    TopicTyped(String),
    KeyTyped(String),
    TimeTyped(String),
    OffsetTyped(String),
    TagsTyped(String),
    SubmitReadForm,
    LookedUp(u32, Result<Box<KeyQueryResult>, ReadError>),
    Pulled(u32, Result<Box<PullResponse>, ReadError>),
    Fetched(u32, Result<Box<FetchResponse>, ReadError>),
}

/// The component of both the Queues and the Index view.
pub struct QueueOrIndexView {
    settings: ListRoute,
    /// The text that filters the list names.
    name_filter: String,
    /// A counter that is incremented whenever a list is loaded. Replies that carry an earlier value
    /// are stale and ignored.
    generation: u32,
    /// Numbers the lookups and reads. Two workers answer them, so replies can overtake each other.
    latest_read: u32,
    list: Option<QueueOrIndexEntryList>,
    cached_rows: RowCache<EntryRow>,
    scroll: ScrollState,
    selected_row: Option<u64>,
    /// A selected row whose location is unknown until the row has been fetched.
    pending_row: Option<u64>,
    /// The row to scroll to after the next render.
    row_to_reveal: Option<u64>,
    /// The row that the search for the next invalid entry has reached, or `None` if no search is
    /// running.
    invalid_entry_search_row: Option<u64>,
    has_no_invalid_entry: bool,
    lookup_result: Option<KeyQueryResult>,
    pull_response: Option<PullResponse>,
    fetch_response: Option<FetchResponse>,
    error: Option<ReadError>,
    node: NodeRef,
}

impl Component for QueueOrIndexView {
    type Message = Msg;
    type Properties = ViewProps;

    fn create(ctx: &Context<Self>) -> Self {
        let mut view = Self {
            settings: ListRoute::parse(ctx.props().route.filter(ctx.props().route.view)),
            name_filter: String::new(),
            generation: 0,
            latest_read: 0,
            list: None,
            cached_rows: RowCache::default(),
            scroll: ScrollState::default(),
            selected_row: None,
            pending_row: None,
            row_to_reveal: None,
            invalid_entry_search_row: None,
            has_no_invalid_entry: false,
            lookup_result: None,
            pull_response: None,
            fetch_response: None,
            error: None,
            node: NodeRef::default(),
        };
        view.reload_list(ctx);
        view.run_key_lookup_or_read(ctx);
        view
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &ViewProps) -> bool {
        let route = &ctx.props().route;
        let filter = route.filter(route.view);
        let settings = ListRoute::parse(filter);
        // Keep text that is typed but not yet submitted, unless this view's own filter changed.
        let is_other_kind = route.view != old.route.view;
        if is_other_kind || filter != old.route.filter(route.view) && settings != self.settings {
            let is_other_list =
                (&settings.list, settings.image()) != (&self.settings.list, self.settings.image());
            self.settings = settings;
            if is_other_kind || is_other_list {
                self.reload_list(ctx);
            }
            self.run_key_lookup_or_read(ctx);
        }
        if route.place != old.route.place {
            self.sync_selection(ctx);
        }
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        if let Some(now) = self.scroll.current_if_resized(&self.node) {
            ctx.link().send_message(Msg::Scrolled(now));
        }
        if let Some(row) = self.row_to_reveal.take() {
            virtual_table::scroll_to_row(&self.node, row, self.row_count());
        }
    }

    /// Applies a message, and returns true if the view must be rendered again.
    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        if self.is_stale(&msg) {
            return false;
        }
        match msg {
            Msg::SelectList(view, name) if view != ctx.props().route.view => {
                open_other_kind(view, name, ctx.props())
            }
            Msg::SelectList(_, name) => {
                // Clear the selection. An entry selected in the previous queue or index file would
                // make the view switch back to that one.
                ctx.props().on_navigate.emit(Navigation::Choose(None));
                self.switch_list(ctx, name);
            }
            Msg::FilterNames(text) => self.name_filter = text,
            Msg::SelectSnapshot(snapshot) => {
                self.settings.image = Some(snapshot);
                self.apply_settings(ctx);
            }
            Msg::ListLoaded(_, Ok(list)) => {
                self.list = Some(list);
                self.sync_selection(ctx);
                self.request_visible_rows(ctx);
            }
            Msg::ListFound(Some(name)) if self.settings.list.as_ref() != Some(&name) => {
                self.switch_list(ctx, name);
            }
            Msg::ListFound(_) => return false,
            Msg::RowsLoaded(_, from, Ok(rows)) => {
                self.cached_rows.put(from, rows);
                self.select_pending_row(ctx);
                self.request_visible_rows(ctx);
            }
            Msg::Scrolled(scroll) => {
                self.scroll = scroll;
                self.request_visible_rows(ctx);
            }
            Msg::MoveSelection(row_move) => {
                let Some(row) = row_move.target_row(self.selected_row, self.row_count()) else {
                    return false;
                };
                self.go_to_row(ctx, row);
            }
            Msg::SelectRow(row, location) => {
                self.selected_row = Some(row);
                ctx.props().select(location);
                return false;
            }
            Msg::ToggleInvalidEntrySearch => self.toggle_invalid_entry_search(ctx),
            Msg::ChunkChecked(_, next_row, Ok(invalid_row)) => {
                self.on_chunk_checked(ctx, next_row, invalid_row)
            }
            Msg::ChunkChecked(_, _, Err(error)) => {
                self.invalid_entry_search_row = None;
                self.error = Some(error);
            }
            Msg::TopicTyped(text) => self.settings.topic = text,
            Msg::KeyTyped(text) => self.settings.key = text,
            Msg::TimeTyped(text) => self.settings.time = text,
            Msg::OffsetTyped(text) => self.settings.offset = text.trim().parse().ok(),
            Msg::TagsTyped(text) => self.settings.tags = text,
            Msg::SubmitReadForm => {
                self.update_route(ctx);
                self.run_key_lookup_or_read(ctx);
            }
            Msg::LookedUp(_, Ok(result)) => self.lookup_result = Some(*result),
            Msg::Pulled(_, Ok(pull)) => self.pull_response = Some(*pull),
            Msg::Fetched(_, Ok(fetched)) => self.fetch_response = Some(*fetched),
            Msg::ListLoaded(_, Err(error))
            | Msg::RowsLoaded(_, _, Err(error))
            | Msg::LookedUp(_, Err(error))
            | Msg::Pulled(_, Err(error))
            | Msg::Fetched(_, Err(error)) => self.error = Some(error),
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let id = format!("{}-view", ctx.props().route.view.id());
        html! {
            <div class="view three-panes lists-view" {id}>
                { self.render_list_selector(ctx) }
                <section class="pane">
                    { self.render_toolbar(ctx) }
                    { self.render_table(ctx) }
                </section>
                <aside class="pane detail" aria-label={ctx.props().language.text(keys::LISTS_DETAIL)}>
                    { self.render_selected_entry(ctx) }
                    { self.render_lookup_or_consume_form(ctx) }
                </aside>
            </div>
        }
    }
}

/// Goes from a queue to an index file, or back. Each kind keeps its own form.
fn open_other_kind(view: View, name: String, props: &ViewProps) {
    let settings = ListRoute {
        list: Some(name),
        ..ListRoute::parse(props.route.filter(view))
    };
    let route = props.route.in_filtered(view, settings.text());
    props.navigate_to(route.navigate(Navigation::Choose(None)));
}

/// Returns whether this view shows queues or indexes.
fn queue_or_index_kind(props: &ViewProps) -> LaneKind {
    if props.route.view == View::Index {
        LaneKind::Index
    } else {
        LaneKind::Queue
    }
}

/// Returns the store's queues or its index files.
fn available_queues_or_indexes(props: &ViewProps, kind: LaneKind) -> Vec<QueueOrIndexSummary<'_>> {
    let loaded = &props.loaded;
    list_names::queue_or_index_summaries(&loaded.outcome, &loaded.replay.last, kind)
}

impl QueueOrIndexView {
    fn row_count(&self) -> u64 {
        self.list.as_ref().map_or(0, QueueOrIndexEntryList::rows)
    }

    /// Returns true for a reply about an earlier list, or to a search that the user has stopped.
    fn is_stale(&self, msg: &Msg) -> bool {
        match *msg {
            Msg::ListLoaded(generation, _) | Msg::RowsLoaded(generation, ..) => {
                generation != self.generation
            }
            Msg::LookedUp(read, _) | Msg::Pulled(read, _) | Msg::Fetched(read, _) => {
                read != self.latest_read
            }
            Msg::ChunkChecked(generation, ..) => {
                generation != self.generation || self.invalid_entry_search_row.is_none()
            }
            _ => false,
        }
    }

    /// Writes the current settings to the route.
    fn update_route(&self, ctx: &Context<Self>) {
        let props = ctx.props();
        props
            .on_navigate
            .emit(Navigation::Filter(props.route.view, self.settings.text()));
    }

    /// Writes the current settings to the route, and reloads everything that depends on them.
    fn apply_settings(&mut self, ctx: &Context<Self>) {
        self.update_route(ctx);
        self.reload_list(ctx);
        self.run_key_lookup_or_read(ctx);
    }

    fn switch_list(&mut self, ctx: &Context<Self>, name: String) {
        self.settings.list = Some(name);
        self.apply_settings(ctx);
    }

    /// Forgets the shown list, and makes the pending replies about it stale.
    fn discard_list(&mut self) {
        self.generation = self.generation.wrapping_add(1);
        self.list = None;
        self.cached_rows = RowCache::default();
        self.selected_row = None;
        self.pending_row = None;
        self.error = None;
        self.invalid_entry_search_row = None;
        self.has_no_invalid_entry = false;
        self.scroll.top = 0.0;
    }

    /// Discards the shown list and requests the one that the settings name. If they name none, the
    /// first list is shown until the worker has found the one that contains the selection.
    fn reload_list(&mut self, ctx: &Context<Self>) {
        self.discard_list();
        let props = ctx.props();
        let kind = queue_or_index_kind(props);
        if self.settings.list.is_none() {
            if let Some(location) = props.route.place.clone() {
                self.request_list_containing_location(ctx, location);
            }
            self.settings.list = available_queues_or_indexes(props, kind)
                .first()
                .map(|list| list.name.to_owned());
        }
        let Some(name) = self.settings.list.clone() else {
            return;
        };
        let generation = self.generation;
        let query = query::List {
            kind,
            name,
            snapshot: self.settings.image(),
        };
        send_query(ctx, query, move |list| Msg::ListLoaded(generation, list));
    }

    /// Asks the worker which queue or index file contains a location.
    fn request_list_containing_location(&self, ctx: &Context<Self>, location: Location) {
        let kind = queue_or_index_kind(ctx.props());
        send_query(ctx, query::ListOf { kind, location }, Msg::ListFound);
    }

    /// Selects the row at the selected location. If another queue or index file contains that
    /// location, switches to that queue or file.
    fn sync_selection(&mut self, ctx: &Context<Self>) {
        let (Some(location), Some(list)) = (ctx.props().route.place.clone(), &self.list) else {
            return;
        };
        match list.row_at(&location) {
            Some(row) => {
                if self.selected_row != Some(row) {
                    self.row_to_reveal = Some(row);
                }
                self.selected_row = Some(row);
            }
            None => self.request_list_containing_location(ctx, location),
        }
    }

    fn request_visible_rows(&mut self, ctx: &Context<Self>) {
        let Some(list) = &self.list else {
            return;
        };
        let Some((from, count)) = self
            .cached_rows
            .next_range_to_request(self.scroll.visible_rows(list.rows()))
        else {
            return;
        };
        let part = list.part(from, count);
        let generation = self.generation;
        send_query(ctx, query::Entries { list: part }, move |rows| {
            Msg::RowsLoaded(generation, from, rows)
        });
    }

    /// Starts searching for an invalid entry after the selected row, or stops the running search.
    fn toggle_invalid_entry_search(&mut self, ctx: &Context<Self>) {
        if self.invalid_entry_search_row.is_some() {
            self.invalid_entry_search_row = None;
            return;
        }
        self.has_no_invalid_entry = false;
        self.search_invalid_entry(ctx, self.selected_row.map_or(0, |row| row + 1));
    }

    /// Selects the invalid entry of a chunk. If it has none, the search continues at `next_row`.
    fn on_chunk_checked(&mut self, ctx: &Context<Self>, next_row: u64, invalid_row: Option<u64>) {
        if let Some(row) = invalid_row {
            self.invalid_entry_search_row = None;
            self.go_to_row(ctx, row);
        } else if next_row < self.row_count() {
            self.search_invalid_entry(ctx, next_row);
        } else {
            self.invalid_entry_search_row = None;
            self.has_no_invalid_entry = true;
        }
    }

    fn search_invalid_entry(&mut self, ctx: &Context<Self>, from: u64) {
        let Some(list) = &self.list else {
            return;
        };
        let part = list.part(from, ENTRIES_PER_QUERY);
        let generation = self.generation;
        self.invalid_entry_search_row = Some(from);
        send_query(ctx, query::FirstInvalidEntry { list: part }, move |row| {
            let row = row.map(|found| found.map(|row| from + row));
            Msg::ChunkChecked(generation, from + ENTRIES_PER_QUERY, row)
        });
    }

    fn go_to_row(&mut self, ctx: &Context<Self>, row: u64) {
        self.selected_row = Some(row);
        self.row_to_reveal = Some(row);
        self.pending_row = Some(row);
        self.select_pending_row(ctx);
    }

    fn select_pending_row(&mut self, ctx: &Context<Self>) {
        let row = self
            .pending_row
            .and_then(|number| self.cached_rows.row(number));
        let Some(location) = row.map(|row| row.place.clone()) else {
            return;
        };
        self.pending_row = None;
        ctx.props().select(location);
    }

    /// Runs the key lookup or the consumer read that the form describes, if the form is filled in.
    fn run_key_lookup_or_read(&mut self, ctx: &Context<Self>) {
        self.latest_read = self.latest_read.wrapping_add(1);
        if ctx.props().loaded.outcome.broker.has_partitions() {
            self.fetch_from_partition(ctx);
        } else if queue_or_index_kind(ctx.props()) == LaneKind::Index {
            self.look_up_key(ctx);
        } else {
            self.pull_from_queue(ctx);
        }
    }

    /// Looks up the typed key in RocketMQ's index, or clears the result if there is no key.
    fn look_up_key(&mut self, ctx: &Context<Self>) {
        let settings = &self.settings;
        if settings.key.is_empty() {
            self.lookup_result = None;
            return;
        }
        // If the typed time range is invalid, search all times. The form then shows an error.
        let time = time_range::parse_time_range(&settings.time).unwrap_or(0..=i64::MAX);
        let key = KeyQuery {
            topic: settings.topic.clone(),
            key: settings.key.clone(),
            from_ms: *time.start(),
            to_ms: *time.end(),
            most: MAX_LOOKUP_MESSAGES,
        };
        let snapshot = settings.image();
        let read = self.latest_read;
        send_query(ctx, query::LookUpKey { key, snapshot }, move |reply| {
            Msg::LookedUp(read, reply)
        });
    }

    /// Pulls from a RocketMQ queue at the typed offset, or clears the result if there is no offset.
    fn pull_from_queue(&mut self, ctx: &Context<Self>) {
        let settings = &self.settings;
        let (Some(queue), Some(offset)) = (settings.list.clone(), settings.offset) else {
            self.pull_response = None;
            return;
        };
        let pull = PullRequest {
            queue,
            offset,
            tags: settings.tags.clone(),
            most: MAX_PULLED_MESSAGES,
        };
        let snapshot = settings.image();
        let read = self.latest_read;
        send_query(ctx, query::Pull { pull, snapshot }, move |reply| {
            Msg::Pulled(read, reply)
        });
    }

    /// Fetches from a Kafka partition: by offset in the Queues view, and by time in the Index view.
    fn fetch_from_partition(&mut self, ctx: &Context<Self>) {
        let settings = &self.settings;
        let snapshot = self.settings.image();
        let (partition, from) = match queue_or_index_kind(ctx.props()) {
            LaneKind::Index => {
                let index = settings.list.as_deref().map(StorePath::new);
                let time = time_range::parse_time_range(&settings.time);
                (
                    index.map(|index| index.parent().as_str().to_owned()),
                    time.map(|time| FetchFrom::Time(*time.start())),
                )
            }
            _ => (
                settings.list.clone(),
                settings.offset.map(FetchFrom::Offset),
            ),
        };
        let (Some(partition), Some(from)) = (partition, from) else {
            self.fetch_response = None;
            return;
        };
        let fetch = FetchRequest { partition, from };
        let read = self.latest_read;
        send_query(ctx, query::Fetch { fetch, snapshot }, move |reply| {
            Msg::Fetched(read, reply)
        });
    }
}
