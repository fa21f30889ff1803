//! The Losses view lists every message that consumers will not receive, with the reason and whether
//! it can still be read. The list can be downloaded, unredacted, for resending the messages.

use super::lost_topics::{render_filter_toggle, render_losses_by_topic};
use crate::app::query;
use crate::app::views::widgets::download;
use crate::app::views::widgets::term_tooltips::render_with_glossary_tooltips;
use crate::app::views::widgets::view_links::render_show_in_view_buttons;
use crate::app::views::widgets::virtual_table::{
    self, ScrollState, VirtualTable, render_virtual_table,
};
use crate::app::views::{ViewProps, send_query, sentence};
use crate::js;
use storescope::capsule::describe_read_error;
use storescope::contents::loss_table::{LossFilter, LostRows, LostTopic};
use storescope::facts;
use storescope::language::numbers;
use storescope::recovery::result::losses::{Loss, LossFate};
use storescope::recovery::result::outcome::LARGE_LOG_BYTES;
use storescope::report::loss_export::ExportFormat;
use storescope::store::ReadError;
use storescope::view_model::browse::loss_filter::{self, ParsedLossFilter};
use storescope::view_model::common::scroll::RowCache;
use storescope::view_model::navigation::route::{Navigation, View};
use storescope::view_model::results::losses;
use storescope::view_model::results::reconcile::describe_unlisted_losses;
use web_sys::{HtmlInputElement, Url};
use yew::prelude::*;

/// A user action or a worker reply. The `u32` in a reply identifies the filter that it belongs to,
/// so that stale replies are ignored.
pub enum Msg {
    Filter(String),
    /// The user has asked to scan a log that is too large to scan automatically.
    Read,
    Rows(u32, u64, Result<LostRows, ReadError>),
    Topics(Vec<LostTopic>),
    Scrolled(ScrollState),
    Step(virtual_table::RowMove),
    Choose(u64),
    /// Changes the state of the download.
    Export(DownloadState),
    Save(ExportFormat),
}

/// The state of the download of lost messages.
#[derive(Clone, PartialEq)]
pub enum DownloadState {
    No,
    Confirming,
    Saved,
    Failed(String),
}

/// The component of the Losses view.
pub struct LossesView {
    parsed: ParsedLossFilter,
    /// True if the log is scanned for lost messages, either automatically or on request.
    is_scan_enabled: bool,
    read_error: Option<ReadError>,
    /// The topics that lose the most messages.
    topics: Vec<LostTopic>,
    /// A counter that is incremented whenever the filter is applied. Replies that carry an earlier
    /// value are stale and ignored.
    search: u32,
    total: u64,
    cached_rows: RowCache<Loss>,
    scroll: ScrollState,
    at: Option<u64>,
    export: DownloadState,
    node: NodeRef,
}

/// A row count that fills any screen, assumed until the real total is known.
const ASSUMED_ROWS: u64 = 10_000;

const COLUMNS: [(&str, &str); 7] = [
    ("c-topic", "messages.topic"),
    ("c-queue", "messages.queue"),
    ("c-fate", "losses.fate"),
    ("c-readable", "losses.whole"),
    ("c-time", "messages.time"),
    ("c-tag", "messages.tag"),
    ("c-keys", "messages.keys"),
];

impl Component for LossesView {
    type Message = Msg;
    type Properties = ViewProps;

    fn create(ctx: &Context<Self>) -> Self {
        let outcome = &ctx.props().loaded.outcome;
        let mut view = Self {
            parsed: ParsedLossFilter::default(),
            is_scan_enabled: outcome.ledger.total.bytes <= LARGE_LOG_BYTES
                || ctx.props().loaded.opened.capsule.is_some() && outcome.losses.is_some(),
            read_error: None,
            topics: Vec::new(),
            search: 0,
            total: 0,
            cached_rows: RowCache::default(),
            scroll: ScrollState::default(),
            at: None,
            export: DownloadState::No,
            node: NodeRef::default(),
        };
        view.request_losses(ctx);
        view
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &ViewProps) -> bool {
        let now = ctx.props();
        if now.route.filter(View::Losses) != old.route.filter(View::Losses)
            || now.loaded.outcome.losses != old.loaded.outcome.losses
        {
            self.apply_filter(ctx);
        }
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        if let Some(now) = self.scroll.current_if_resized(&self.node) {
            ctx.link().send_message(Msg::Scrolled(now));
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Filter(text) => {
                ctx.props().go.emit(Navigation::Filter(View::Losses, text));
                return false;
            }
            Msg::Rows(search, ..) if search != self.search => return false,
            Msg::Read => {
                self.is_scan_enabled = true;
                self.request_losses(ctx);
            }
            Msg::Topics(topics) => self.topics = topics,
            Msg::Rows(_, _, Err(read_error)) => {
                self.read_error = Some(read_error);
                // Forget the cached rows and pending requests, so that the next scroll repeats the
                // failed query.
                self.cached_rows = RowCache::default();
            }
            Msg::Rows(_, from, Ok(rows)) => {
                let has_changed = self.read_error.take().is_some()
                    || self.total != rows.total
                    || !self.cached_rows.has(self.scroll.visible_rows(self.total));
                self.total = rows.total;
                self.cached_rows.put(from, rows.rows);
                self.request_visible_rows(ctx);
                return has_changed;
            }
            Msg::Scrolled(scroll) => {
                self.scroll = scroll;
                self.request_visible_rows(ctx);
            }
            Msg::Step(step) => {
                self.at = step.target_row(self.at, self.total);
                if let Some(row) = self.at {
                    virtual_table::scroll_to_row(&self.node, row, self.total);
                }
            }
            Msg::Choose(row) => self.at = Some(row),
            Msg::Export(export) => self.export = export,
            Msg::Save(format) => {
                let filter = self.filter();
                send_query(ctx, query::ExportLosses { filter, format }, move |file| {
                    Msg::Export(match file {
                        Ok(address) => download_losses(&address, format),
                        Err(why) => DownloadState::Failed(why),
                    })
                });
                return false;
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let ViewProps {
            loaded, language, ..
        } = ctx.props();
        let Some(count) = &loaded.outcome.losses else {
            return html! { <div class="view losses-view" id="losses-view"><p class="say">{ self.render_scan_status(ctx) }</p></div> };
        };
        html! {
            <div class="view losses-view" id="losses-view" data-lost={count.lost().to_string()}>
                <p class="say" id="losses-sum">{ sentence::render_sentence(&losses::describe_totals(Some(count), &loaded.outcome.broker, *language)) }</p>
                { render_other_startup_side_effects(ctx.props()) }
                { render_losses_by_topic(ctx.props(), &self.topics, self.lists_user_messages(ctx)) }
                { self.render_toolbar(ctx) }
                if let Some(error) = &self.read_error { <p class="say problem-inline" role="alert">{ describe_read_error(error, *language) }</p> }
                { self.render_table(ctx) }
                { self.render_selected_loss(ctx) }
            </div>
        }
    }
}

impl LossesView {
    /// Renders the reason why there is no list, or the button that starts the scan.
    fn render_scan_status(&self, ctx: &Context<Self>) -> Html {
        let ViewProps {
            loaded, language, ..
        } = ctx.props();
        let outcome = &loaded.outcome;
        if let Some(error) = &self.read_error {
            return html! { <span class="problem-inline" role="alert">{ describe_read_error(error, *language) }</span> };
        }
        if !outcome.end.is_loaded() {
            return sentence::render_sentence(&losses::describe_totals(
                None,
                &outcome.broker,
                *language,
            ));
        }
        if self.is_scan_enabled {
            return html! { <span class="quiet" role="status">{ language.text("losses.counting") }</span> };
        }
        let read = facts! { bytes = outcome.ledger.total.bytes };
        html! {
            <button id="losses-read" onclick={ctx.link().callback(|_| Msg::Read)}>{ language.plain("losses.read", &read) }</button>
        }
    }

    fn request_losses(&mut self, ctx: &Context<Self>) {
        self.apply_filter(ctx);
        if self.is_scan_enabled {
            // An error is ignored here, because the query for the rows reports it too.
            send_query(ctx, query::LostTopics, |topics| {
                topics.ok().map(Msg::Topics)
            });
        }
    }

    fn apply_filter(&mut self, ctx: &Context<Self>) {
        let ViewProps { loaded, route, .. } = ctx.props();
        let count = loaded.outcome.losses.unwrap_or_default();
        self.parsed = loss_filter::parse_for_view(route.filter(View::Losses), &count);
        self.search = self.search.wrapping_add(1);
        self.at = None;
        self.cached_rows = RowCache::default();
        if self.is_scan_enabled {
            let count = self.scroll.visible_rows(ASSUMED_ROWS).count;
            self.request_rows(ctx, 0, count);
        }
    }

    /// Returns false if the table lists only internal and aborted records.
    fn lists_user_messages(&self, ctx: &Context<Self>) -> bool {
        let count = ctx.props().loaded.outcome.losses.unwrap_or_default();
        self.parsed.filter.user != Some(false) && count.lost_user_messages() > 0
    }

    fn filter(&self) -> Box<LossFilter> {
        Box::new(self.parsed.filter.clone())
    }

    fn request_visible_rows(&mut self, ctx: &Context<Self>) {
        if let Some((from, count)) = self
            .cached_rows
            .next_range_to_request(self.scroll.visible_rows(self.total))
        {
            self.request_rows(ctx, from, count);
        }
    }

    fn request_rows(&self, ctx: &Context<Self>, from: u64, count: u64) {
        let search = self.search;
        let filter = self.filter();
        let query = query::Losses {
            filter,
            from,
            count,
        };
        send_query(ctx, query, move |rows| Msg::Rows(search, from, rows));
    }

    fn render_toolbar(&self, ctx: &Context<Self>) -> Html {
        let (link, language) = (ctx.link(), ctx.props().language);
        let text = ctx.props().route.filter(View::Losses).to_owned();
        let onchange = link.callback(|event: Event| {
            let input: HtmlInputElement = event.target_unchecked_into();
            Msg::Filter(input.value())
        });
        let only =
            |word: String, label: &str| render_filter_toggle(&[word], html! { label }, ctx.props());
        let count = ctx.props().loaded.outcome.losses.unwrap_or_default();
        let fates = LossFate::ALL
            .into_iter()
            .filter(|fate| count.count_for_fate(*fate) > 0);
        html! {
            <div class="toolbar">
                <input id="losses-filter" type="search" value={text.clone()} {onchange} spellcheck="false"
                    placeholder={language.text("losses.filter.example")} aria-label={language.text("messages.filter")} />
                { for fates.map(|fate| only(format!("fate:{}", fate.as_str()), losses::loss_kind_label(fate, language))) }
                if count.readable > 0 { { only("is:readable".to_owned(), language.text("losses.whole")) } }
                <span id="losses-count" class="quiet" aria-live="polite" data-rows={self.total.to_string()}>
                    { language.plain("messages.found", &facts! { n = self.total }) }
                </span>
                if !self.parsed.unknown.is_empty() {
                    <span class="problem-inline" role="alert">{ language.plain("messages.unknown", &facts! { words = self.parsed.unknown.join(", ") }) }</span>
                }
                { self.render_download_button(ctx) }
            </div>
        }
    }

    /// Renders the download button. It asks for confirmation first, because the file contains real
    /// topics and keys.
    fn render_download_button(&self, ctx: &Context<Self>) -> Html {
        let (link, language) = (ctx.link(), ctx.props().language);
        let to =
            |export: DownloadState| link.callback(move |_: MouseEvent| Msg::Export(export.clone()));
        let save = |lines: ExportFormat| link.callback(move |_: MouseEvent| Msg::Save(lines));
        match &self.export {
            DownloadState::Confirming => html! {
                <span class="ask" role="group" aria-label={language.text("losses.export")}>
                    { language.text("losses.export.names") }{ " " }
                    <button id="losses-csv" class="small primary" onclick={save(ExportFormat::Csv)}>{ "CSV" }</button>
                    <button id="losses-json" class="small primary" onclick={save(ExportFormat::Json)}>{ "JSON Lines" }</button>
                    <button class="small" onclick={to(DownloadState::No)}>{ language.text("action.cancel") }</button>
                </span>
            },
            other => html! {
                <>
                <button id="losses-export" class="small" disabled={self.total == 0 || !self.lists_user_messages(ctx)} onclick={to(DownloadState::Confirming)}>{ language.text("losses.export") }</button>
                if *other == DownloadState::Saved { <span class="quiet" role="status">{ language.text("losses.exported") }</span> }
                if let DownloadState::Failed(why) = other { <span class="problem-inline" role="alert">{ why }</span> }
                </>
            },
        }
    }

    fn render_table(&self, ctx: &Context<Self>) -> Html {
        let (link, language) = (ctx.link(), ctx.props().language);
        let slice = self.scroll.visible_rows(self.total);
        let rows =
            (slice.first..slice.first + slice.count).map(|number| self.render_row(number, ctx));
        let columns = COLUMNS
            .iter()
            .map(|(class, key)| (*class, language.text(key).to_owned()));
        render_virtual_table(
            &VirtualTable {
                id: "losses",
                label: language.text("nav.losses"),
                columns: columns.collect(),
                widths: Vec::new(),
                total: self.total,
                slice,
                node: &self.node,
                scrolled: link.callback(Msg::Scrolled),
                stepped: link.callback(Msg::Step),
            },
            rows.collect(),
        )
    }

    fn render_row(&self, number: u64, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let index = (number + 1).to_string();
        let Some(loss) = self.cached_rows.row(number) else {
            return html! { <tr key={self.cached_rows.key(number)} aria-rowindex={index} class="coming"><td colspan={COLUMNS.len().to_string()}>{ "…" }</td></tr> };
        };
        let is_on = self.at == Some(number);
        let keys = [&loss.keys, &loss.uniq_key];
        let keys: Vec<&str> = keys.into_iter().flatten().map(String::as_str).collect();
        let time = loss.store_timestamp.map(numbers::time).unwrap_or_default();
        let readable_key = if loss.readable {
            "losses.yes"
        } else {
            "losses.no"
        };
        html! {
            <tr key={self.cached_rows.key(number)} class={classes!(is_on.then_some("on"))} aria-rowindex={index} aria-selected={is_on.to_string()}
                data-fate={loss.fate.as_str()} data-loss={losses::message_label(loss)} onclick={ctx.link().callback(move |_| Msg::Choose(number))}>
                <td class="c-topic" title={loss.topic.clone()}>{ &loss.topic }</td>
                <td class="c-queue">{ loss.slot.queue_number() }<span class="quiet">{ " # " }</span>{ numbers::offset(loss.slot.offset()) }</td>
                <td class="c-fate"><span class={classes!("badge", format!("loss-{}", loss.fate.as_str()))}>{ losses::loss_kind_label(loss.fate, language) }</span></td>
                <td class="c-readable">{ language.text(readable_key) }</td>
                <td class="c-time">{ time.trim_end_matches(" UTC") }</td>
                <td class="c-tag" title={loss.tag.clone()}>{ loss.tag.as_deref().unwrap_or("") }</td>
                <td class="c-keys" title={keys.join(" ")}>{ keys.join(" ") }</td>
            </tr>
        }
    }

    /// Renders the reason why the selected message is lost, with links to its bytes.
    fn render_selected_loss(&self, ctx: &Context<Self>) -> Html {
        let Some(loss) = self.at.and_then(|at| self.cached_rows.row(at)) else {
            return html! {};
        };
        html! {
            <div class="chosen" id="loss" data-loss={losses::message_label(loss)}>
                <p><b>{ losses::message_label(loss) }</b>{ " " }{ losses::explain_loss(loss, &ctx.props().loaded.outcome.broker, ctx.props().language) }</p>
                if let Some(place) = &loss.place { { render_show_in_view_buttons(place, ctx.props()) } }
            </div>
        }
    }
}

/// Lists the harmful side effects of startup that the broker does not report, other than the
/// messages counted as lost.
fn render_other_startup_side_effects(view: &ViewProps) -> Html {
    let (language, terms) = (view.language, view.broker_glossary());
    let costs = view.loaded.outcome.hazards();
    let costs = costs.filter(|hazard| !hazard.blocks_startup());
    let items = costs.map(|hazard| {
        html! { <li data-finding={hazard.id.clone()}>{ render_with_glossary_tooltips(&language.finding(hazard), &terms) }</li> }
    });
    let items: Vec<Html> = items.collect();
    let unlisted = describe_unlisted_losses(view.repair_plans().unwrap_or_default(), language);
    html! {
        <>
        { for unlisted.map(|note| html! { <p class="say">{ sentence::render_sentence(&note) }</p> }) }
        if !items.is_empty() {
            <details id="besides" class="say">
                <summary>{ language.plain("losses.side-effects", &facts! { n = items.len() }) }</summary>
                <ul>{ for items }</ul>
            </details>
        }
        </>
    }
}

fn download_losses(address: &str, lines: ExportFormat) -> DownloadState {
    let name = match lines {
        ExportFormat::Json => "lost-messages.jsonl",
        ExportFormat::Csv => "lost-messages.csv",
    };
    match download::download_url(address, name).and_then(|()| Url::revoke_object_url(address)) {
        Ok(()) => DownloadState::Saved,
        Err(error) => DownloadState::Failed(js::error_message(&error)),
    }
}
