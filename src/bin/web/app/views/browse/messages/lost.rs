//! The messages that consumers will not receive, as it is or after the steps. Each has its reason,
//! and says whether it can still be read. The list can be downloaded, unredacted, for resending.

use super::filter;
use super::loss_menus::render_menus;
use super::sent::SentComparison;
use crate::app::query;
use crate::app::views::widgets::download;
use crate::app::views::widgets::form::render_unknown_filter_terms;
use crate::app::views::widgets::list_notes::render_read_error;
use crate::app::views::widgets::view_links::render_show_in_view_buttons;
use crate::app::views::widgets::virtual_table::{
    self, ScrollState, TableColumn, VirtualTable, aria_row_index, render_placeholder_row,
    render_virtual_table,
};
use crate::app::views::{ViewProps, send_query, sentence};
use crate::js;
use storescope_bytes::store::ReadError;
use storescope_language::{Language, keys, numbers};
use storescope_model::contents::loss_table::{LossFilter, LostRows, LostTopic};
use storescope_model::facts;
use storescope_model::result::losses::{Loss, LossCount};
use storescope_model::result::plan::LossTotals;
use storescope_model::result::plan::Plan;
use storescope_view::browse::loss_filter::{self, ParsedLossFilter};
use storescope_view::capsule::describe_read_error;
use storescope_view::common::scroll::RowCache;
use storescope_view::navigation::route::Navigation;
use storescope_view::report::loss_export::ExportFormat;
use storescope_view::results::losses;
use web_sys::Url;
use yew::prelude::*;

/// A user action or a worker reply.
pub enum Msg {
    RowsLoaded {
        /// Identifies the filter that the rows belong to, so that stale replies are ignored.
        search_id: u32,
        /// The index of the page's first row.
        from: u64,
        page: Result<LostRows, ReadError>,
    },
    TopicsLoaded(u32, Vec<LostTopic>),
    Scrolled(ScrollState),
    MoveSelection(virtual_table::RowMove),
    SelectRow(u64),
    /// Changes the state of the download.
    SetDownloadState(DownloadState),
    Save(ExportFormat),
}

/// The state of the download of lost messages.
#[derive(Clone, PartialEq)]
pub enum DownloadState {
    Idle,
    Confirming,
    Saved,
    Failed(String),
}

/// The rows of the list of messages while its filter has `is:lost`.
pub struct LostMessages {
    parsed_filter: ParsedLossFilter,
    read_error: Option<ReadError>,
    /// The topics that lose the most messages.
    topics: Vec<LostTopic>,
    /// A counter that is incremented whenever the filter is applied. Replies that carry an earlier
    /// value are stale and ignored.
    search_id: u32,
    row_count: u64,
    cached_rows: RowCache<Loss>,
    scroll: ScrollState,
    selected_row: Option<u64>,
    download: DownloadState,
    node: NodeRef,
}

/// A row count that fills any screen, assumed until the real total is known.
const ASSUMED_ROWS: u64 = 10_000;

const COLUMNS: [(&str, &str); 7] = [
    ("c-topic", keys::MESSAGES_TOPIC),
    ("c-queue", keys::MESSAGES_QUEUE),
    ("c-fate", keys::LOSSES_FATE),
    ("c-readable", keys::LOSSES_WHOLE),
    ("c-time", keys::MESSAGES_TIME),
    ("c-tag", keys::MESSAGES_TAG),
    ("c-keys", keys::MESSAGES_KEYS),
];

impl Component for LostMessages {
    type Message = Msg;
    type Properties = ViewProps;

    fn create(ctx: &Context<Self>) -> Self {
        let mut view = Self {
            parsed_filter: ParsedLossFilter::default(),
            read_error: None,
            topics: Vec::new(),
            search_id: 0,
            row_count: 0,
            cached_rows: RowCache::default(),
            scroll: ScrollState::default(),
            selected_row: None,
            download: DownloadState::Idle,
            node: NodeRef::default(),
        };
        view.apply_filter(ctx);
        view
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &ViewProps) -> bool {
        let now = ctx.props();
        if filter::text(now) != filter::text(old) || totals(now) != totals(old) {
            self.apply_filter(ctx);
        }
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        if let Some(now) = self.scroll.current_if_resized(&self.node) {
            ctx.link().send_message(Msg::Scrolled(now));
        }
    }

    /// Applies a message, and returns true if the view must be rendered again.
    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::RowsLoaded { search_id, .. } | Msg::TopicsLoaded(search_id, _)
                if search_id != self.search_id =>
            {
                return false;
            }
            Msg::TopicsLoaded(_, topics) => self.topics = topics,
            Msg::RowsLoaded { from, page, .. } => match page {
                Ok(page) => return self.on_rows_loaded(ctx, from, page),
                Err(read_error) => self.on_read_error(read_error),
            },
            Msg::Scrolled(scroll) => {
                self.scroll = scroll;
                self.request_visible_rows(ctx);
            }
            Msg::MoveSelection(row_move) => {
                if let Some(row) = row_move.target_row(self.selected_row, self.row_count) {
                    virtual_table::scroll_to_row(&self.node, row, self.row_count);
                    self.select_row(row, ctx.props());
                }
            }
            Msg::SelectRow(row) => self.select_row(row, ctx.props()),
            Msg::SetDownloadState(state) => self.download = state,
            Msg::Save(format) => {
                self.export_losses(ctx, format);
                return false;
            }
        }
        true
    }

    /// Renders the totals and the table of lost messages, or the scan's status until they are
    /// counted.
    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let count = totals(props);
        html! {
            <div class="losses-view" id="losses-view" data-lost={count.map(|it| it.lost().to_string())}>
                <div class="found">
                    { render_steps_switch(props) }
                    { count.map(|count| render_totals(&count, props)) }
                </div>
                if let Some(count) = count {
                    { self.render_toolbar(count, ctx) }
                    if props.loaded.has_file_contents() {
                        // The result is that of one side of the switch.
                        <SentComparison key={u8::from(filter::is_after_steps(props))} ..props.clone() />
                    }
                    if let Some(error) = &self.read_error {
                        <p class="say problem-inline" role="alert">
                            { describe_read_error(error, props.language) }
                        </p>
                    }
                    { self.render_table(ctx) }
                    { self.render_selected_loss(ctx) }
                } else {
                    <p class="say">{ self.render_scan_status(ctx) }</p>
                }
            </div>
        }
    }
}

impl LostMessages {
    /// Selects a row, and opens its message if that can be read.
    fn select_row(&mut self, row: u64, props: &ViewProps) {
        self.selected_row = Some(row);
        let loss = self.cached_rows.row(row).filter(|loss| loss.readable);
        let place = loss.and_then(|loss| loss.place.clone());
        props.on_navigate.emit(Navigation::Choose(place));
    }

    /// Caches fetched rows. Returns true if that may change what the table shows.
    fn on_rows_loaded(&mut self, ctx: &Context<Self>, from: u64, page: LostRows) -> bool {
        let had_error = self.read_error.take().is_some();
        let has_new_total = self.row_count != page.total;
        let visible_rows = self.scroll.visible_rows(self.row_count);
        let shows_placeholders = !self.cached_rows.has(visible_rows);
        self.row_count = page.total;
        let awaited = self
            .selected_row
            .filter(|row| self.cached_rows.row(*row).is_none());
        self.cached_rows.put(from, page.rows);
        if let Some(row) = awaited {
            self.select_row(row, ctx.props());
        }
        self.request_visible_rows(ctx);
        had_error || has_new_total || shows_placeholders
    }

    /// Records a failed query for rows. It also forgets the cached rows and pending requests, so
    /// that the next scroll repeats the query.
    fn on_read_error(&mut self, read_error: ReadError) {
        self.read_error = Some(read_error);
        self.cached_rows = RowCache::default();
    }

    /// Renders the reason why there is no list.
    fn render_scan_status(&self, ctx: &Context<Self>) -> Html {
        let ViewProps {
            loaded, language, ..
        } = ctx.props();
        let outcome = &loaded.outcome;
        if let Some(error) = &self.read_error {
            return render_read_error(error, *language);
        }
        if !outcome.end.is_loaded() && !filter::is_after_steps(ctx.props()) {
            // The broker does not load the store, so there is no count.
            let reason = losses::describe_totals(None, &outcome.broker, *language);
            return sentence::render_sentence(&reason);
        }
        html! {
            <span class="quiet" role="status">{ language.text(keys::LOSSES_COUNTING) }</span>
        }
    }

    fn apply_filter(&mut self, ctx: &Context<Self>) {
        let props = ctx.props();
        self.parsed_filter =
            loss_filter::parse_for_view(&filter::text(props), &totals(props).unwrap_or_default());
        self.search_id = self.search_id.wrapping_add(1);
        self.selected_row = None;
        self.download = DownloadState::Idle;
        self.cached_rows = RowCache::default();
        let count = self.scroll.visible_rows(ASSUMED_ROWS).count;
        self.request_rows(ctx, 0, count);
        let search_id = self.search_id;
        // An error is ignored here, because the query for the rows reports it too.
        send_query(ctx, of_list(query::LostTopics, props), move |topics| {
            topics
                .ok()
                .map(|topics| Msg::TopicsLoaded(search_id, topics))
        });
    }

    /// Returns false if the table lists only internal and aborted records.
    fn lists_user_messages(&self, ctx: &Context<Self>) -> bool {
        let count = totals(ctx.props()).unwrap_or_default();
        self.parsed_filter.filter.user != Some(false) && count.lost_user_messages() > 0
    }

    fn filter(&self) -> Box<LossFilter> {
        Box::new(self.parsed_filter.filter.clone())
    }

    fn request_visible_rows(&mut self, ctx: &Context<Self>) {
        if let Some((from, count)) = self
            .cached_rows
            .next_range_to_request(self.scroll.visible_rows(self.row_count))
        {
            self.request_rows(ctx, from, count);
        }
    }

    fn request_rows(&self, ctx: &Context<Self>, from: u64, count: u64) {
        let search_id = self.search_id;
        let filter = self.filter();
        let query = query::Losses {
            filter,
            from,
            count,
        };
        send_query(ctx, of_list(query, ctx.props()), move |page| {
            Msg::RowsLoaded {
                search_id,
                from,
                page,
            }
        });
    }

    /// Asks the worker for a file of the losses that match the filter, and downloads it.
    fn export_losses(&self, ctx: &Context<Self>, format: ExportFormat) {
        let filter = self.filter();
        let query = of_list(query::ExportLosses { filter, format }, ctx.props());
        send_query(ctx, query, move |reply| {
            Msg::SetDownloadState(match reply {
                Ok(url) => download_losses(&url, format),
                Err(error) => DownloadState::Failed(error),
            })
        });
    }

    /// Renders the menus of the filter, the number of matches, and the download button.
    fn render_toolbar(&self, count: LossCount, ctx: &Context<Self>) -> Html {
        let view = ctx.props();
        let language = view.language;
        html! {
            <div class="toolbar">
                { render_menus(view, &self.topics, count, self.lists_user_messages(ctx)) }
                <span id="losses-count" class="quiet" aria-live="polite"
                      data-rows={self.row_count.to_string()}>
                    { language.plain(keys::MESSAGES_FOUND, &facts! { n = self.row_count }) }
                </span>
                { render_unknown_filter_terms(&self.parsed_filter.unknown, language) }
                { self.render_download_button(ctx) }
            </div>
        }
    }

    /// Renders the download button. It asks for confirmation first, because the file contains real
    /// topics and keys.
    fn render_download_button(&self, ctx: &Context<Self>) -> Html {
        if self.download == DownloadState::Confirming {
            return render_download_confirmation(ctx);
        }
        let language = ctx.props().language;
        let disabled = self.row_count == 0;
        let onclick = ctx
            .link()
            .callback(|_| Msg::SetDownloadState(DownloadState::Confirming));
        html! {
            <>
                <button id="losses-export" class="small" {disabled} {onclick}>
                    { language.text(keys::LOSSES_EXPORT) }
                </button>
                if self.download == DownloadState::Saved {
                    <span class="quiet" role="status">{ language.text(keys::LOSSES_EXPORTED) }</span>
                }
                if let DownloadState::Failed(reason) = &self.download {
                    <span class="problem-inline" role="alert">{ reason }</span>
                }
            </>
        }
    }

    fn render_table(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let language = ctx.props().language;
        let visible = self.scroll.visible_rows(self.row_count);
        let rows = (visible.first..visible.first + visible.count)
            .map(|number| self.render_row(number, ctx));
        let columns = columns(ctx.props())
            .map(|(class, key)| TableColumn::new(class, ctx.props().broker_specific_text(key)));
        render_virtual_table(
            &VirtualTable {
                id: "losses",
                label: language.text(keys::NAV_LOSSES),
                columns: columns.collect(),
                row_count: self.row_count,
                visible,
                node: &self.node,
                on_scroll: link.callback(Msg::Scrolled),
                on_move: link.callback(Msg::MoveSelection),
            },
            rows.collect(),
        )
    }

    /// Renders one lost message, or a placeholder until it has been fetched.
    fn render_row(&self, number: u64, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let aria_index = aria_row_index(number);
        let Some(loss) = self.cached_rows.row(number) else {
            return render_placeholder_row(
                self.cached_rows.key(number),
                number,
                columns(ctx.props()).count(),
            );
        };
        let is_selected = self.selected_row == Some(number);
        html! {
            <tr key={self.cached_rows.key(number)} class={classes!(is_selected.then_some("on"))}
                aria-rowindex={aria_index} aria-selected={is_selected.to_string()}
                data-fate={loss.fate.as_str()} data-loss={losses::message_label(loss)}
                onclick={ctx.link().callback(move |_| Msg::SelectRow(number))}>
                { render_loss_cells(loss, has_tags(ctx.props()), language) }
            </tr>
        }
    }

    /// Renders the reason why the selected message is lost, with links to its bytes.
    fn render_selected_loss(&self, ctx: &Context<Self>) -> Html {
        let Some(loss) = self.selected_row.and_then(|at| self.cached_rows.row(at)) else {
            return html! {};
        };
        html! {
            <div class="chosen" id="loss" data-loss={losses::message_label(loss)}>
                <p>
                    <b>{ losses::message_label_in(loss, ctx.props().language) }</b>{ " " }
                    { losses::explain_loss(
                        loss,
                        &ctx.props().loaded.outcome.broker,
                        ctx.props().language,
                    ) }
                </p>
                if let Some(location) = &loss.place {
                    { render_show_in_view_buttons(location, ctx.props()) }
                }
            </div>
        }
    }
}

fn has_tags(view: &ViewProps) -> bool {
    !view.loaded.outcome.broker.has_partitions()
}

/// Returns the columns that this broker's messages have.
fn columns(view: &ViewProps) -> impl Iterator<Item = (&'static str, &'static str)> {
    (COLUMNS.into_iter()).filter(|(_, key)| *key != keys::MESSAGES_TAG || has_tags(view))
}

/// Returns a lost message's keys and its unique key, separated by spaces.
fn joined_keys(loss: &Loss) -> String {
    let keys: Vec<&str> = loss
        .keys
        .iter()
        .chain(&loss.uniq_key)
        .map(String::as_str)
        .collect();
    keys.join(" ")
}

/// Renders the cells of a lost message, in the order of [`COLUMNS`].
fn render_loss_cells(loss: &Loss, has_tags: bool, language: Language) -> Html {
    let message_keys = joined_keys(loss);
    let time = loss
        .store_timestamp
        .map(|time| language.time(time))
        .unwrap_or_default();
    let readable_key = if loss.readable {
        keys::LOSSES_YES
    } else {
        keys::LOSSES_NO
    };
    html! {
        <>
            <td class="c-topic" title={loss.topic.clone()}>
                { losses::topic_label(&loss.topic, language) }
            </td>
            <td class="c-queue">
                { loss.slot.queue_number() }
                <span class="quiet">{ " # " }</span>
                { numbers::offset(loss.slot.offset()) }
            </td>
            <td class="c-fate">
                <span class={classes!("badge", format!("loss-{}", loss.fate.as_str()))}>
                    { losses::loss_kind_label(loss.fate, language) }
                </span>
            </td>
            <td class="c-readable">{ language.text(readable_key) }</td>
            <td class="c-time">{ time.trim_end_matches(" UTC") }</td>
            if has_tags {
                <td class="c-tag" title={loss.tag.clone()}>{ loss.tag.as_deref().unwrap_or("") }</td>
            }
            <td class="c-keys" title={message_keys.clone()}>{ message_keys }</td>
        </>
    }
}

/// Warns that the download contains real names, and offers its formats.
fn render_download_confirmation(ctx: &Context<LostMessages>) -> Html {
    let link = ctx.link();
    let language = ctx.props().language;
    let save = |format: ExportFormat| link.callback(move |_: MouseEvent| Msg::Save(format));
    let cancel = link.callback(|_| Msg::SetDownloadState(DownloadState::Idle));
    html! {
        <span class="ask" role="group" aria-label={language.text(keys::LOSSES_EXPORT)}>
            { language.text(keys::LOSSES_EXPORT_NAMES) }{ " " }
            <button id="losses-csv" class="small primary" onclick={save(ExportFormat::Csv)}>
                { "CSV" }
            </button>
            <button id="losses-json" class="small primary" onclick={save(ExportFormat::Json)}>
                { "JSON Lines" }
            </button>
            <button class="small" onclick={cancel}>{ language.text(keys::ACTION_CANCEL) }</button>
        </span>
    }
}

/// Returns the plan that the steps apply: the best one that needs no backup.
fn applied_plan(view: &ViewProps) -> Option<&Plan> {
    Plan::best_local(view.repair_plans().filter(|_| view.has_own_steps())?)
}

/// Returns the counts of the list that the filter chooses, once they are known.
fn totals(view: &ViewProps) -> Option<LossCount> {
    if filter::is_after_steps(view) {
        Some(
            applied_plan(view)
                .and_then(|plan| plan.expect.losses)
                .unwrap_or_default(),
        )
    } else {
        view.loaded.outcome.losses
    }
}

/// Directs a query at the list that the filter chooses.
fn of_list<Q>(query: Q, view: &ViewProps) -> query::AfterRepair<Q> {
    query::AfterRepair {
        query,
        is_after_repair: filter::is_after_steps(view),
    }
}

/// Renders the switch between "as it is" and "after the steps", if the steps repair this store
/// alone.
fn render_steps_switch(view: &ViewProps) -> Html {
    let has_repair = view.has_repair();
    let is_after = filter::is_after_steps(view);
    let side = |id: &'static str, key, is_on: bool| {
        let props = view.clone();
        let onclick = move |_| {
            if !is_on {
                filter::apply(&props, filter::with_steps_toggled(&props));
            }
        };
        html! {
            <button {id} class="small" aria-pressed={is_on.to_string()} {onclick}>
                { view.language.text(key) }
            </button>
        }
    };
    html! {
        if is_after || has_repair && view.loaded.knows_repaired_state() {
            <span class="buttons">
                { side("lost-as-it-is", keys::MESSAGES_AS_IT_IS, !is_after) }
                { side("lost-after-steps", keys::RESULT_AFTER_STEPS, is_after) }
            </span>
        }
    }
}

/// Says what the table lists, and which losses it cannot list.
fn render_totals(count: &LossCount, view: &ViewProps) -> Html {
    if filter::is_after_steps(view) {
        return html! { <p id="losses-sum">{ view.broker_specific_text(keys::MESSAGES_STAY_LOST) }</p> };
    }
    let totals = LossTotals::of_plans(Some(*count), view.repair_plans().unwrap_or_default());
    let totals = losses::describe_all(&totals, &view.loaded.outcome.broker, view.language);
    html! { <p id="losses-sum">{ sentence::render_sentence(&totals) }</p> }
}

fn download_losses(url: &str, format: ExportFormat) -> DownloadState {
    let name = match format {
        ExportFormat::Json => "lost-messages.jsonl",
        ExportFormat::Csv => "lost-messages.csv",
    };
    download_once(url, name)
}

/// Downloads a worker's file, and then frees it.
pub fn download_once(url: &str, name: &str) -> DownloadState {
    match download::download_url(url, name).and_then(|()| Url::revoke_object_url(url)) {
        Ok(()) => DownloadState::Saved,
        Err(error) => DownloadState::Failed(js::error_message(&error)),
    }
}
