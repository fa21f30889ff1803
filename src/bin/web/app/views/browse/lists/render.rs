//! Renders the Queues and Index views: the list selector, the toolbar, the entries, the selected
//! entry and the read form.

use super::{Msg, QueueOrIndexView, available_queues_or_indexes, queue_or_index_kind};
use crate::app::views::browse::read_results;
use crate::app::views::sentence;
use crate::app::views::widgets::view_links::render_show_in_view_buttons;
use crate::app::views::widgets::virtual_table::{VirtualTable, render_virtual_table};
use storescope::capsule::describe_read_error;
use storescope::contents::rows::EntryRow;
use storescope::facts;
use storescope::language::{Language, numbers};
use storescope::recovery::replay::map::LaneKind;
use storescope::recovery::replay::trace::StoreSnapshotPoint;
use storescope::view_model::browse::list_names::QueueOrIndexSummary;
use storescope::view_model::browse::list_route::SNAPSHOT_IDS;
use storescope::view_model::browse::{byte_rows, time_range};
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// The maximum number of queues or index files in the selector. The user filters by name to reach
/// the rest.
const MAX_LISTS: usize = 150;

impl QueueOrIndexView {
    /// Renders the selector of queues or index files, with the numbers of truncated and rebuilt
    /// entries.
    pub(super) fn render_list_selector(&self, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let link = ctx.link();
        let kind = queue_or_index_kind(ctx.props());
        let lists = available_queues_or_indexes(ctx.props());
        let named = self.name_filter.to_lowercase();
        let is_named = |list: &&QueueOrIndexSummary<'_>| {
            named.is_empty() || list.name.to_lowercase().contains(&named)
        };
        let lanes: Vec<_> = lists.iter().filter(is_named).collect();
        let hidden = lanes.len().saturating_sub(MAX_LISTS);
        let oninput = link.callback(|event: InputEvent| {
            let input: HtmlInputElement = event.target_unchecked_into();
            Msg::Named(input.value())
        });
        let one = |lane: &QueueOrIndexSummary<'_>| {
            let name = lane.name.to_owned();
            let on = self.settings.list.as_ref() == Some(&name);
            let choose = name.clone();
            // The names share a prefix and differ at the end, so a long name is shortened in the
            // middle.
            let last = name.len().saturating_sub(12);
            let at = name
                .rfind('/')
                .filter(|slash| *slash > last)
                .unwrap_or(last);
            let (head, tail) = name.split_at_checked(at).unwrap_or(("", &name));
            html! {
                <li><button class={classes!("lane-button", on.then_some("on"))} aria-pressed={on.to_string()} data-lane={name.clone()}
                    onclick={link.callback(move |_| Msg::Lane(choose.clone()))}>
                    <span class="name" title={name.clone()}><span>{ head }</span>{ tail }</span>
                    <span class="numbers">{ lane.entries.map(numbers::grouped).unwrap_or_default() }
                        if lane.cut > 0 { <span class="tone-lost" title={language.text("table.cut")}>{ format!(" −{}", numbers::grouped(lane.cut)) }</span> }
                        if lane.rebuilt > 0 { <span class="tone-rebuilt" title={language.text("table.rebuilt")}>{ format!(" +{}", numbers::grouped(lane.rebuilt)) }</span> }
                    </span>
                </button></li>
            }
        };
        html! {
            <section class="pane lane-list" aria-label={ctx.props().broker_specific_text(if kind == LaneKind::Index { "nav.index" } else { "nav.queues" })}>
                <div class="toolbar"><input type="search" {oninput} value={self.name_filter.clone()} placeholder={language.text("lists.named")}
                    aria-label={language.text("lists.named")} /></div>
                <ul tabindex="0" data-own-keys="true">{ for lanes.into_iter().take(MAX_LISTS).map(one) }</ul>
                if hidden > 0 { <p class="quiet say">{ language.plain("lists.not-shown", &facts! { n = hidden }) }</p> }
            </section>
        }
    }

    /// Renders the list's name and size, the button that finds the next invalid entry, and the
    /// switch between the states before and after recovery.
    pub(super) fn render_toolbar(&self, ctx: &Context<Self>) -> Html {
        let (link, language) = (ctx.link(), ctx.props().language);
        // Offer the state after reput (rebuilding queues and index from the log) only for RocketMQ.
        // Kafka's startup ends with loading the logs.
        let has_records = ctx.props().loaded.outcome.broker.has_records();
        let images = SNAPSHOT_IDS
            .into_iter()
            .filter(|(_, image)| !has_records || *image != StoreSnapshotPoint::AfterReput);
        let image = |(word, image): (&'static str, StoreSnapshotPoint)| {
            let on = self.settings.image() == image;
            let key = format!("image.{word}");
            html! {
                <button class="small" aria-pressed={on.to_string()} data-image={word}
                    title={language.find(&format!("{key}.title")).unwrap_or("")}
                    onclick={link.callback(move |_| Msg::Image(image))}>{ language.find(&key).unwrap_or(word) }</button>
            }
        };
        html! {
            <div class="toolbar">
                <b>{ self.settings.list.as_deref().unwrap_or("") }</b>
                <span class="quiet" id="entries-count" data-rows={self.row_count().to_string()}>
                    { language.plain("lists.entries", &facts! { n = self.row_count() }) }</span>
                <button class="small" id="next-wrong" onclick={link.callback(|_| Msg::FindNextInvalid)} disabled={self.row_count() == 0}>
                    { self.seeking.map_or(language.text("lists.next-wrong").to_owned(), |at| {
                        language.plain("lists.seeking", &facts! { n = at, of = self.row_count() })
                    }) }</button>
                if self.has_no_invalid_entry { <span class="quiet" role="status" id="none-wrong">{ language.text("lists.none-wrong") }</span> }
                if let Some(error) = &self.error { <span class="problem-inline" role="alert">{ describe_read_error(error, language) }</span> }
                <span class="images" role="group" aria-label={language.text("image.label")}>{ for images.map(image) }</span>
            </div>
        }
    }

    /// Renders the visible entries.
    pub(super) fn render_table(&self, ctx: &Context<Self>) -> Html {
        let (link, language) = (ctx.link(), ctx.props().language);
        let slice = self.scroll.visible_rows(self.row_count());
        let fields = self
            .list
            .as_ref()
            .map(|list| list.columns.clone())
            .unwrap_or_default();
        // The note column comes first, because the last columns may be off the screen.
        let mut columns = vec![
            ("c-number", "#".to_owned()),
            ("c-note", language.text("lists.note").to_owned()),
        ];
        columns.extend(fields.into_iter().map(|name| (column_class(&name), name)));
        columns.push((
            "c-message",
            ctx.props().broker_specific_text("lists.message").to_owned(),
        ));
        let rows: Html = (slice.first..slice.first + slice.count)
            .map(|number| self.render_row(number, columns.len(), ctx))
            .collect();
        render_virtual_table(
            &VirtualTable {
                id: "entries",
                label: language.text("lists.label"),
                columns,
                widths: Vec::new(),
                total: self.row_count(),
                slice,
                node: &self.node,
                scrolled: link.callback(Msg::Scrolled),
                stepped: link.callback(Msg::Step),
            },
            rows,
        )
    }

    /// Renders one entry, or a placeholder until it has been fetched.
    pub(super) fn render_row(&self, number: u64, columns: usize, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let index = (number + 1).to_string();
        let Some(row) = self.cached_rows.row(number) else {
            return html! { <tr key={self.cached_rows.key(number)} aria-rowindex={index} class="coming"><td colspan={columns.to_string()}>{ "…" }</td></tr> };
        };
        let on = self.at == Some(number);
        let place = row.place.clone();
        let onclick = ctx
            .link()
            .callback(move |_: MouseEvent| Msg::Choose(number, place.clone()));
        let class = classes!(
            on.then_some("on"),
            row.wrong.is_some().then_some("wrong"),
            row.note.is_some().then_some("noted"),
        );
        let (note, title) = entry_badge(row, language);
        html! {
            <tr key={self.cached_rows.key(number)} {class} aria-rowindex={index} aria-selected={on.to_string()} {onclick} data-number={row.number.to_string()}
                data-wrong={row.wrong.as_ref().map(|why| why.id.clone())}>
                <td class="c-number">{ numbers::offset(row.number) }</td>
                <td class="c-note" title={title}>{ note }</td>
                { for row.fields.rows.iter().map(|field| html! {
                    <td class={column_class(&field.name)}>{ byte_rows::format_value(&field.value, &|stored, computed| format!("{stored} {computed}")) }</td>
                }) }
                <td class="c-message">{ row.target.as_ref().map(|target| target.label.clone()).unwrap_or_default() }</td>
            </tr>
        }
    }

    /// Renders the selected entry: its fields, its message, and what is wrong with it.
    pub(super) fn render_selected_entry(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let language = props.language;
        let Some(row) = self.at.and_then(|at| self.cached_rows.row(at)) else {
            return html! { <p class="quiet say">{ language.text("lists.choose") }</p> };
        };
        html! {
            <div class="entry" id="entry" data-number={row.number.to_string()}>
                <h2>{ format!("{} #{}", self.settings.list.as_deref().unwrap_or(""), row.number) }</h2>
                <table class="fields wide">{ for row.fields.rows.iter().map(|field| html! {
                    <tr><th scope="row">{ &field.name }</th>
                    <td>{ byte_rows::format_value(&field.value, &|stored, computed| format!("{stored} {computed}")) }</td></tr>
                }) }</table>
                if let Some(why) = &row.wrong {
                    <p class="marks-line"><span class="badge wrong">{ language.text("row.wrong") }</span>
                    { sentence::render_sentence(&language.sentence(&format!("row.{}", why.id), &why.facts)) }</p>
                }
                if let Some(why) = &row.note {
                    <p class="quiet">{ sentence::render_sentence(&language.sentence(&format!("row.{}", why.id), &why.facts)) }</p>
                }
                if let Some(target) = &row.target { { read_results::render_message_link(target, props, ctx.link().callback(Msg::Go)) } }
                { render_show_in_view_buttons(&row.place, props) }
            </div>
        }
    }

    /// Renders the form and the result of a key lookup or a consumer read.
    pub(super) fn render_lookup_or_consume_form(&self, ctx: &Context<Self>) -> Html {
        let (props, link) = (ctx.props(), ctx.link());
        let language = props.language;
        let value = |event: &InputEvent| {
            let input: HtmlInputElement = event.target_unchecked_into();
            input.value()
        };
        let input = |id: &'static str, key: &'static str, text: String, msg: fn(String) -> Msg| {
            let oninput = link.callback(move |event: InputEvent| msg(value(&event)));
            html! { <label>{ language.text(key) }<input {id} value={text} {oninput} spellcheck="false" /></label> }
        };
        let submit = link.callback(|event: SubmitEvent| {
            event.prevent_default();
            Msg::Read
        });
        let go = link.callback(Msg::Go);
        let no_time = !self.settings.time.is_empty()
            && time_range::parse_time_range(&self.settings.time).is_none();
        if props.loaded.outcome.broker.has_records() {
            let (id, head, about, field) = if queue_or_index_kind(props) == LaneKind::Index {
                let time = input(
                    "fetch-time",
                    "fetch.time",
                    self.settings.time.clone(),
                    Msg::Time,
                );
                ("by-time", "fetch.head.time", "fetch.about.time", time)
            } else {
                let offset = self
                    .settings
                    .offset
                    .map(|at| at.to_string())
                    .unwrap_or_default();
                let offset = input("fetch-offset", "fetch.offset", offset, Msg::Offset);
                (
                    "consumer",
                    "fetch.head.offset",
                    "fetch.about.offset",
                    offset,
                )
            };
            return html! {
                <section class="reader" {id}>
                    <h3>{ language.text(head) }</h3>
                    <form onsubmit={submit}>{ field }<button class="small" id="fetch-go">{ language.text("fetch.go") }</button></form>
                    if no_time { <p class="problem-inline" role="alert">{ language.text("look.no-time") }</p> }
                    if let Some(fetched) = &self.fetched { { read_results::render_fetch_result(fetched, props, go) } }
                    else { <p class="quiet">{ language.text(about) }</p> }
                </section>
            };
        }
        if queue_or_index_kind(props) == LaneKind::Index {
            return html! {
                <section class="reader" id="look-up">
                    <h3>{ language.text("look.head") }</h3>
                    <form onsubmit={submit}>
                        { input("look-topic", "look.topic", self.settings.topic.clone(), Msg::Topic) }
                        { input("look-key", "look.key", self.settings.key.clone(), Msg::Key) }
                        { input("look-time", "look.window", self.settings.time.clone(), Msg::Time) }
                        <button class="small" id="look-go">{ language.text("look.go") }</button>
                    </form>
                    if no_time {
                        <p class="problem-inline" role="alert">{ language.text("look.no-time") }</p>
                    }
                    if let Some(found) = &self.looked_up { { read_results::render_key_lookup(found, props, go) } }
                    else { <p class="quiet">{ language.text("look.about") }</p> }
                </section>
            };
        }
        let offset = self
            .settings
            .offset
            .map(|at| at.to_string())
            .unwrap_or_default();
        html! {
            <section class="reader" id="consumer">
                <h3>{ language.text("pull.head") }</h3>
                <form onsubmit={submit}>
                    { input("pull-offset", "pull.offset", offset, Msg::Offset) }
                    { input("pull-tags", "pull.tags", self.settings.tags.clone(), Msg::Tags) }
                    <button class="small" id="pull-go">{ language.text("pull.go") }</button>
                </form>
                if let Some(pull) = &self.pulled { { read_results::render_pull_result(pull, props, go) } }
                else { <p class="quiet">{ language.text("pull.about") }</p> }
            </section>
        }
    }
}

/// Returns the CSS class of a field's column. Timestamps need a wider one.
fn column_class(field: &str) -> &'static str {
    if field == "timestamp" {
        "c-stamp"
    } else {
        "c-field"
    }
}

/// Returns an entry's short badge, and the full sentence for its tooltip.
fn entry_badge(row: &EntryRow, language: Language) -> (Html, Option<String>) {
    let why = row.wrong.as_ref().or(row.note.as_ref());
    let Some(why) = why else {
        return (html! {}, None);
    };
    let title = language.plain(&format!("row.{}", why.id), &why.facts);
    let short = language
        .find(&format!("row.{}.short", why.id))
        .unwrap_or(&why.id);
    let class = if row.wrong.is_some() {
        "badge wrong"
    } else {
        "badge"
    };
    (html! { <span {class}>{ short }</span> }, Some(title))
}
