//! The Queues and Index views list the entries of a queue or an index, each checked against the
//! message that it points to. They can also read the store as the broker does, by looking up a key
//! or consuming a queue.

mod render;

use crate::app::query;
use crate::app::views::widgets::virtual_table::{self, ScrollState};
use crate::app::views::{ViewProps, send_query};
use storescope::contents::rows::{
    EntryRow, FetchFrom, FetchRequest, FetchResponse, KeyQuery, KeyQueryResult, PullRequest,
    PullResponse, QueueOrIndexEntryList,
};
use storescope::recovery::Location;
use storescope::recovery::replay::map::LaneKind;
use storescope::recovery::replay::trace::StoreSnapshotPoint;
use storescope::store::ReadError;
use storescope::store::StorePath;
use storescope::view_model::browse::list_names::{self, QueueOrIndexSummary};
use storescope::view_model::browse::list_route::ListRoute;
use storescope::view_model::browse::time_range;
use storescope::view_model::common::scroll::RowCache;
use storescope::view_model::navigation::route::{Navigation, View};
use yew::prelude::*;

/// The number of entries that one query checks in the search for an invalid entry.
const ENTRIES_PER_QUERY: u64 = 20_000;

/// A user action or a worker reply. The `u32` in a reply identifies the list that it was requested
/// for, so that stale replies are ignored.
pub enum Msg {
    Lane(String),
    Named(String),
    Image(StoreSnapshotPoint),
    Listed(u32, Result<QueueOrIndexEntryList, ReadError>),
    ListOf(Option<String>),
    Rows(u32, u64, Result<Vec<EntryRow>, ReadError>),
    Scrolled(ScrollState),
    Step(virtual_table::RowMove),
    Choose(u64, Location),
    FindNextInvalid,
    Wrong(u32, u64, Option<u64>),
    Topic(String),
    Key(String),
    Time(String),
    Offset(String),
    Tags(String),
    Read,
    LookedUp(Result<Box<KeyQueryResult>, ReadError>),
    Pulled(Result<Box<PullResponse>, ReadError>),
    Fetched(Result<Box<FetchResponse>, ReadError>),
    Go(Box<storescope::view_model::navigation::route::Route>),
}

/// The component of both the Queues and the Index view.
pub struct QueueOrIndexView {
    settings: ListRoute,
    /// The text that filters the list names.
    name_filter: String,
    /// A counter that is incremented whenever a list is loaded. Replies that carry an earlier value
    /// are stale and ignored.
    generation: u32,
    list: Option<QueueOrIndexEntryList>,
    cached_rows: RowCache<EntryRow>,
    scroll: ScrollState,
    at: Option<u64>,
    pending_row: Option<u64>,
    reveal: Option<u64>,
    /// The row that the search for the next invalid entry has reached, or `None` if no search is
    /// running.
    seeking: Option<u64>,
    has_no_invalid_entry: bool,
    looked_up: Option<KeyQueryResult>,
    pulled: Option<PullResponse>,
    fetched: Option<FetchResponse>,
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
            list: None,
            cached_rows: RowCache::default(),
            scroll: ScrollState::default(),
            at: None,
            pending_row: None,
            reveal: None,
            seeking: None,
            has_no_invalid_entry: false,
            looked_up: None,
            pulled: None,
            fetched: None,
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
        if filter != old.route.filter(route.view) && settings != self.settings {
            let list =
                (&settings.list, settings.image()) != (&self.settings.list, self.settings.image());
            self.settings = settings;
            if list {
                self.reload_list(ctx);
            }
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
        if let Some(row) = self.reveal.take() {
            virtual_table::scroll_to_row(&self.node, row, self.row_count());
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Lane(name) => {
                // Clear the selection. An entry selected in the previous queue or index file would
                // make the view switch back to that one.
                ctx.props().go.emit(Navigation::Choose(None));
                self.settings.list = Some(name);
                return self.update_route(ctx, true);
            }
            Msg::Named(text) => self.name_filter = text,
            Msg::Image(image) => {
                self.settings.image = Some(image);
                return self.update_route(ctx, true);
            }
            Msg::Listed(generation, _) | Msg::Rows(generation, ..) | Msg::Wrong(generation, ..)
                if generation != self.generation =>
            {
                return false;
            }
            Msg::Listed(_, Ok(list)) => {
                self.list = Some(list);
                self.sync_selection(ctx);
                self.request_visible_rows(ctx);
            }
            Msg::Listed(_, Err(error)) | Msg::Rows(_, _, Err(error)) => self.error = Some(error),
            Msg::ListOf(Some(name)) if self.settings.list.as_ref() != Some(&name) => {
                self.settings.list = Some(name);
                return self.update_route(ctx, true);
            }
            Msg::ListOf(_) => return false,
            Msg::Rows(_, from, Ok(rows)) => {
                self.cached_rows.put(from, rows);
                self.select_pending_row(ctx);
                self.request_visible_rows(ctx);
            }
            Msg::Scrolled(scroll) => {
                self.scroll = scroll;
                self.request_visible_rows(ctx);
            }
            Msg::Step(step) => {
                let Some(row) = step.target_row(self.at, self.row_count()) else {
                    return false;
                };
                self.go_to_row(ctx, row);
            }
            Msg::Choose(row, place) => {
                self.at = Some(row);
                ctx.props().go.emit(Navigation::Choose(Some(place)));
                return false;
            }
            Msg::FindNextInvalid if self.seeking.take().is_some() => {}
            Msg::FindNextInvalid => {
                self.has_no_invalid_entry = false;
                self.search_invalid_entry(ctx, self.at.map_or(0, |at| at + 1));
            }
            // The user has stopped the search for invalid entries, so ignore its reply.
            Msg::Wrong(..) if self.seeking.is_none() => return false,
            Msg::Wrong(_, _, Some(row)) => {
                self.seeking = None;
                self.go_to_row(ctx, row);
            }
            Msg::Wrong(_, next, None) if next < self.row_count() => {
                self.search_invalid_entry(ctx, next)
            }
            Msg::Wrong(..) => {
                self.seeking = None;
                self.has_no_invalid_entry = true;
            }
            Msg::Topic(text) => self.settings.topic = text,
            Msg::Key(text) => self.settings.key = text,
            Msg::Time(text) => self.settings.time = text,
            Msg::Offset(text) => self.settings.offset = text.trim().parse().ok(),
            Msg::Tags(text) => self.settings.tags = text,
            Msg::Read => {
                self.update_route(ctx, false);
                self.run_key_lookup_or_read(ctx);
            }
            Msg::LookedUp(Ok(found)) => self.looked_up = Some(*found),
            Msg::Pulled(Ok(pull)) => self.pulled = Some(*pull),
            Msg::Fetched(Ok(fetched)) => self.fetched = Some(*fetched),
            Msg::LookedUp(Err(error)) | Msg::Pulled(Err(error)) | Msg::Fetched(Err(error)) => {
                self.error = Some(error);
            }
            Msg::Go(route) => {
                ctx.props().go.emit(Navigation::To(route));
                return false;
            }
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
                <aside class="pane detail" aria-label={ctx.props().language.text("lists.detail")}>
                    { self.render_selected_entry(ctx) }
                    { self.render_lookup_or_consume_form(ctx) }
                </aside>
            </div>
        }
    }
}

/// Returns whether this view shows queues or indexes.
fn queue_or_index_kind(props: &ViewProps) -> LaneKind {
    if props.route.view == View::Index {
        LaneKind::Index
    } else {
        LaneKind::Queue
    }
}

/// Returns the store's queues or its index files, depending on which of the two views is shown.
fn available_queues_or_indexes(props: &ViewProps) -> Vec<QueueOrIndexSummary<'_>> {
    let loaded = &props.loaded;
    list_names::queue_or_index_summaries(
        &loaded.outcome,
        &loaded.replay.last,
        queue_or_index_kind(props),
    )
}

impl QueueOrIndexView {
    fn row_count(&self) -> u64 {
        self.list.as_ref().map_or(0, QueueOrIndexEntryList::rows)
    }

    /// Writes the current settings to the route, and reloads the list if requested.
    fn update_route(&mut self, ctx: &Context<Self>, reload: bool) -> bool {
        let props = ctx.props();
        let text = self.settings.text();
        props.go.emit(Navigation::Filter(props.route.view, text));
        if reload {
            self.reload_list(ctx);
            self.run_key_lookup_or_read(ctx);
        }
        true
    }

    fn reload_list(&mut self, ctx: &Context<Self>) {
        self.generation = self.generation.wrapping_add(1);
        (self.list, self.cached_rows) = (None, RowCache::default());
        (self.at, self.error, self.seeking, self.has_no_invalid_entry) = (None, None, None, false);
        self.scroll.top = 0.0;
        let props = ctx.props();
        let kind = queue_or_index_kind(props);
        if self.settings.list.is_none() {
            if let Some(place) = props.route.place.clone() {
                self.request_list_containing_location(ctx, place);
            }
            self.settings.list = available_queues_or_indexes(props)
                .first()
                .map(|list| list.name.to_owned());
        }
        let (Some(name), snapshot, generation) = (
            self.settings.list.clone(),
            self.settings.image(),
            self.generation,
        ) else {
            return;
        };
        let query = query::List {
            kind,
            name,
            snapshot,
        };
        send_query(ctx, query, move |list| Msg::Listed(generation, list));
    }

    /// Asks the worker which queue or index file contains a location.
    fn request_list_containing_location(&self, ctx: &Context<Self>, place: Location) {
        let kind = queue_or_index_kind(ctx.props());
        send_query(ctx, query::ListOf { kind, place }, Msg::ListOf);
    }

    /// Selects the row at the selected location. If another queue or index file contains that
    /// location, switches to that queue or file.
    fn sync_selection(&mut self, ctx: &Context<Self>) {
        let (Some(place), Some(list)) = (ctx.props().route.place.clone(), &self.list) else {
            return;
        };
        match list.row_at(&place) {
            Some(row) => {
                if self.at != Some(row) {
                    self.reveal = Some(row);
                }
                self.at = Some(row);
            }
            None => self.request_list_containing_location(ctx, place),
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
        let (part, generation) = (list.part(from, count), self.generation);
        send_query(ctx, query::Entries { list: part }, move |rows| {
            Msg::Rows(generation, from, rows)
        });
    }

    fn search_invalid_entry(&mut self, ctx: &Context<Self>, from: u64) {
        let Some(list) = &self.list else {
            return;
        };
        let (part, generation) = (list.part(from, ENTRIES_PER_QUERY), self.generation);
        self.seeking = Some(from);
        send_query(ctx, query::FirstInvalidEntry { list: part }, move |row| {
            let row = row.ok()?.map(|row| from + row);
            Some(Msg::Wrong(generation, from + ENTRIES_PER_QUERY, row))
        });
    }

    fn go_to_row(&mut self, ctx: &Context<Self>, row: u64) {
        (self.at, self.reveal, self.pending_row) = (Some(row), Some(row), Some(row));
        self.select_pending_row(ctx);
    }

    fn select_pending_row(&mut self, ctx: &Context<Self>) {
        let row = self
            .pending_row
            .and_then(|number| self.cached_rows.row(number));
        let Some(place) = row.map(|row| row.place.clone()) else {
            return;
        };
        self.pending_row = None;
        ctx.props().go.emit(Navigation::Choose(Some(place)));
    }

    /// Runs the key lookup or the consumer read that the form describes, if the form is filled in.
    fn run_key_lookup_or_read(&mut self, ctx: &Context<Self>) {
        if ctx.props().loaded.outcome.broker.has_records() {
            self.fetch_from_partition(ctx);
            return;
        }
        let (settings, snapshot) = (&self.settings, self.settings.image());
        match queue_or_index_kind(ctx.props()) {
            LaneKind::Index if !settings.key.is_empty() => {
                // If the typed time range is invalid, search all times. The form shows an error in
                // that case.
                let time = time_range::parse_time_range(&settings.time).unwrap_or(0..=i64::MAX);
                let key = KeyQuery {
                    topic: settings.topic.clone(),
                    key: settings.key.clone(),
                    from_ms: *time.start(),
                    to_ms: *time.end(),
                    most: 64,
                };
                send_query(ctx, query::LookUpKey { key, snapshot }, Msg::LookedUp);
            }
            LaneKind::Queue => {
                let (Some(queue), Some(offset)) = (settings.list.clone(), settings.offset) else {
                    self.pulled = None;
                    return;
                };
                let pull = PullRequest {
                    queue,
                    offset,
                    tags: settings.tags.clone(),
                    most: 32,
                };
                send_query(ctx, query::Pull { pull, snapshot }, Msg::Pulled);
            }
            _ => self.looked_up = None,
        }
    }

    /// Fetches from a Kafka partition: by offset in the Queues view, and by time in the Index view.
    fn fetch_from_partition(&mut self, ctx: &Context<Self>) {
        let (settings, snapshot) = (&self.settings, self.settings.image());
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
            self.fetched = None;
            return;
        };
        let fetch = FetchRequest { partition, from };
        send_query(ctx, query::Fetch { fetch, snapshot }, Msg::Fetched);
    }
}
