//! Renders the Queues and Index views: the list selector, the toolbar, the entries, the selected
//! entry and the read form.

use super::{Msg, QueueOrIndexView, available_queues_or_indexes, queue_or_index_kind};
use crate::app::views::ViewProps;
use crate::app::views::browse::read_results;
use crate::app::views::widgets::form::input_value;
use crate::app::views::widgets::list_notes::{render_hidden_count, render_read_error};
use crate::app::views::widgets::view_links::render_show_in_view_buttons;
use crate::app::views::widgets::virtual_table::{
    TableColumn, VirtualTable, aria_row_index, render_placeholder_row, render_virtual_table,
};
use storescope_bytes::decode::Value;
use storescope_bytes::decode::field_names;
use storescope_language::{Language, keys, numbers};
use storescope_model::contents::rows::EntryRow;
use storescope_model::facts;
use storescope_model::replay::map::LaneKind;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_view::browse::list_names::QueueOrIndexSummary;
use storescope_view::browse::list_route::{ListRoute, SNAPSHOT_IDS};
use storescope_view::browse::{byte_rows, time_range};
use storescope_view::navigation::route::View;
use yew::prelude::*;

/// The maximum number of queues or index files in the selector. The user filters by name to reach
/// the rest.
const MAX_LISTS: usize = 150;

/// The number of bytes at the end of a list's name that stay visible when the name is shortened.
const VISIBLE_NAME_SUFFIX_BYTES: usize = 12;

/// A text field of a read form.
struct TextField {
    id: &'static str,
    label_key: &'static str,
    value: fn(&ListRoute) -> String,
    to_message: fn(String) -> Msg,
}

const FETCH_TIME: TextField = TextField {
    id: "fetch-time",
    label_key: keys::FETCH_TIME,
    value: |settings| settings.time.clone(),
    to_message: Msg::TimeTyped,
};
const FETCH_OFFSET: TextField = TextField {
    id: "fetch-offset",
    label_key: keys::FETCH_OFFSET,
    value: offset_text,
    to_message: Msg::OffsetTyped,
};
const LOOKUP_TOPIC: TextField = TextField {
    id: "look-topic",
    label_key: keys::LOOK_TOPIC,
    value: |settings| settings.topic.clone(),
    to_message: Msg::TopicTyped,
};
const LOOKUP_KEY: TextField = TextField {
    id: "look-key",
    label_key: keys::LOOK_KEY,
    value: |settings| settings.key.clone(),
    to_message: Msg::KeyTyped,
};
const LOOKUP_TIME: TextField = TextField {
    id: "look-time",
    label_key: keys::LOOK_WINDOW,
    ..FETCH_TIME
};
const PULL_OFFSET: TextField = TextField {
    id: "pull-offset",
    label_key: keys::PULL_OFFSET,
    ..FETCH_OFFSET
};
const PULL_TAGS: TextField = TextField {
    id: "pull-tags",
    label_key: keys::PULL_TAGS,
    value: |settings| settings.tags.clone(),
    to_message: Msg::TagsTyped,
};

/// The parts in which the two forms for a Kafka fetch differ.
struct FetchForm {
    id: &'static str,
    heading_key: &'static str,
    about_key: &'static str,
    field: TextField,
}

const FETCH_BY_TIME: FetchForm = FetchForm {
    id: "by-time",
    heading_key: keys::FETCH_HEAD_TIME,
    about_key: keys::FETCH_ABOUT_TIME,
    field: FETCH_TIME,
};
const FETCH_BY_OFFSET: FetchForm = FetchForm {
    id: "consumer",
    heading_key: keys::FETCH_HEAD_OFFSET,
    about_key: keys::FETCH_ABOUT_OFFSET,
    field: FETCH_OFFSET,
};

impl QueueOrIndexView {
    /// Renders the selector of queues and index files, with the numbers of truncated and rebuilt
    /// entries.
    pub(super) fn render_list_selector(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let label = props.language.text(keys::LISTS_NAMED);
        let oninput = ctx
            .link()
            .callback(|event: InputEvent| Msg::FilterNames(input_value(&event)));
        html! {
            <section class="pane lane-list" aria-label={props.broker_specific_text(keys::NAV_LISTS)}>
                <div class="toolbar">
                    <input type="search" {oninput} value={self.name_filter.clone()}
                           placeholder={label} aria-label={label} />
                </div>
                { self.render_lists_of_kind(View::Queues, LaneKind::Queue, ctx) }
                { self.render_lists_of_kind(View::Index, LaneKind::Index, ctx) }
            </section>
        }
    }

    fn render_lists_of_kind(
        &self,
        view: View,
        kind: LaneKind,
        ctx: &Context<Self>,
    ) -> Option<Html> {
        let props = ctx.props();
        let name_filter = self.name_filter.to_lowercase();
        let mut lists = available_queues_or_indexes(props, kind);
        if !name_filter.is_empty() {
            lists.retain(|list| list.name.to_lowercase().contains(&name_filter));
        }
        lists.first()?;
        let hidden_count = lists.len().saturating_sub(MAX_LISTS);
        let buttons = lists
            .iter()
            .take(MAX_LISTS)
            .map(|list| self.render_list_button(list, view, ctx));
        Some(html! {
            <>
                <h2>{ props.broker_specific_text(view.title()) }</h2>
                <ul data-lists={view.id()} tabindex="0" data-own-keys="true">{ for buttons }</ul>
                { render_hidden_count(keys::LISTS_NOT_SHOWN, hidden_count, props.language) }
            </>
        })
    }

    /// Renders the button that selects a queue or index file, with its entry counts.
    fn render_list_button(
        &self,
        list: &QueueOrIndexSummary<'_>,
        view: View,
        ctx: &Context<Self>,
    ) -> Html {
        let language = ctx.props().language;
        let is_selected = self.settings.list.as_deref() == Some(list.name);
        let name = list.name.to_owned();
        let onclick = ctx
            .link()
            .callback(move |_| Msg::SelectList(view, name.clone()));
        let (prefix, suffix) = split_name_for_shortening(list.name);
        let truncated = list.cut;
        html! {
            <li>
                <button class={classes!("lane-button", is_selected.then_some("on"))}
                        aria-pressed={is_selected.to_string()} data-lane={list.name.to_owned()}
                        {onclick}>
                    <span class="name" title={list.name.to_owned()}>
                        <span>{ prefix }</span>
                        { suffix }
                    </span>
                    <span class="numbers">
                        { list.entries.map(numbers::grouped).unwrap_or_default() }
                        if truncated > 0 {
                            <span class="tone-lost" title={language.text(keys::TABLE_CUT)}>
                                { format!(" −{}", numbers::grouped(truncated)) }
                            </span>
                        }
                        if list.rebuilt > 0 {
                            <span class="tone-rebuilt" title={language.text(keys::TABLE_REBUILT)}>
                                { format!(" +{}", numbers::grouped(list.rebuilt)) }
                            </span>
                        }
                    </span>
                </button>
            </li>
        }
    }

    /// Renders the list's name and size, the button that finds the next invalid entry, and the
    /// switch between the states before and after recovery.
    pub(super) fn render_toolbar(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let language = ctx.props().language;
        let snapshots = available_snapshots(ctx.props());
        let snapshot_buttons =
            snapshots.map(|(id, snapshot)| self.render_snapshot_button(id, snapshot, ctx));
        let search_label = match self.invalid_entry_search_row {
            Some(row) => language.plain(
                keys::LISTS_SEEKING,
                &facts! { n = row, of = self.row_count() },
            ),
            None => language.text(keys::LISTS_NEXT_WRONG).to_owned(),
        };
        html! {
            <div class="toolbar">
                <b>{ self.settings.list.as_deref().unwrap_or("") }</b>
                <span class="quiet" id="entries-count" data-rows={self.row_count().to_string()}>
                    { language.plain(keys::LISTS_ENTRIES, &facts! { n = self.row_count() }) }
                </span>
                <button class="small" id="next-wrong"
                        onclick={link.callback(|_| Msg::ToggleInvalidEntrySearch)}
                        disabled={self.row_count() == 0}>
                    { search_label }
                </button>
                if self.has_no_invalid_entry {
                    <span class="quiet" role="status" id="none-wrong">
                        { language.text(keys::LISTS_NONE_WRONG) }
                    </span>
                }
                if let Some(error) = &self.error {
                    { render_read_error(error, language) }
                }
                <span class="images" role="group" aria-label={language.text(keys::IMAGE_LABEL)}>
                    { for snapshot_buttons }
                </span>
            </div>
        }
    }

    fn render_snapshot_button(
        &self,
        id: &'static str,
        snapshot: StoreSnapshotPoint,
        ctx: &Context<Self>,
    ) -> Html {
        let language = ctx.props().language;
        let is_selected = self.settings.image() == snapshot;
        let key = format!("image.{id}");
        html! {
            <button class="small" aria-pressed={is_selected.to_string()} data-image={id}
                    title={language.find(&format!("{key}.title")).unwrap_or("")}
                    onclick={ctx.link().callback(move |_| Msg::SelectSnapshot(snapshot))}>
                { language.find(&key).unwrap_or(id) }
            </button>
        }
    }

    /// Returns the table's columns, which include one for each field of the list's entries.
    fn columns(&self, props: &ViewProps) -> Vec<TableColumn> {
        // The note comes before the fields, because the last columns may be off the screen.
        let mut columns = vec![
            TableColumn::new("c-number", "#"),
            TableColumn::new("c-note", props.language.text(keys::LISTS_NOTE)),
        ];
        let fields = self.list.iter().flat_map(|list| &list.columns);
        columns.extend(fields.map(|name| TableColumn::new(column_class(name), name)));
        let message_heading = props.broker_specific_text(keys::LISTS_MESSAGE);
        columns.push(TableColumn::new("c-message", message_heading));
        columns
    }

    /// Renders the visible entries.
    pub(super) fn render_table(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let language = ctx.props().language;
        let visible = self.scroll.visible_rows(self.row_count());
        let columns = self.columns(ctx.props());
        let rows: Html = (visible.first..visible.first + visible.count)
            .map(|number| self.render_row(number, columns.len(), ctx))
            .collect();
        render_virtual_table(
            &VirtualTable {
                id: "entries",
                label: language.text(keys::LISTS_LABEL),
                columns,
                row_count: self.row_count(),
                visible,
                node: &self.node,
                on_scroll: link.callback(Msg::Scrolled),
                on_move: link.callback(Msg::MoveSelection),
            },
            rows,
        )
    }

    /// Renders one entry, or a placeholder until it has been fetched.
    pub(super) fn render_row(&self, index: u64, column_count: usize, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let key = self.cached_rows.key(index);
        let Some(row) = self.cached_rows.row(index) else {
            return render_placeholder_row(key, index, column_count);
        };
        let is_selected = self.selected_row == Some(index);
        let location = row.place.clone();
        let onclick = ctx
            .link()
            .callback(move |_: MouseEvent| Msg::SelectRow(index, location.clone()));
        let problem_id = row.wrong.as_ref().map(|problem| problem.id.clone());
        let class = classes!(
            is_selected.then_some("on"),
            problem_id.is_some().then_some("wrong"),
            row.note.is_some().then_some("noted"),
        );
        html! {
            <tr {key} {class} aria-rowindex={aria_row_index(index)}
                aria-selected={is_selected.to_string()} {onclick}
                data-number={row.number.to_string()} data-wrong={problem_id}>
                { render_entry_cells(row, language) }
            </tr>
        }
    }

    /// Renders the selected entry: its fields, its message, and what is wrong with it.
    pub(super) fn render_selected_entry(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let language = props.language;
        let Some(row) = self.selected_row.and_then(|row| self.cached_rows.row(row)) else {
            return html! { <p class="quiet say">{ language.text(keys::LISTS_CHOOSE) }</p> };
        };
        let heading = format!(
            "{} #{}",
            self.settings.list.as_deref().unwrap_or(""),
            row.number
        );
        let explain = |reason| read_results::render_reason("row", reason, language);
        html! {
            <div class="entry" id="entry" data-number={row.number.to_string()}>
                <h2>{ heading }</h2>
                <table class="fields wide">
                    { for row.fields.rows.iter().map(|field| html! {
                        <tr>
                            <th scope="row">{ &field.name }</th>
                            <td>{ format_entry_value(&field.value) }</td>
                        </tr>
                    }) }
                </table>
                if let Some(problem) = &row.wrong {
                    <p class="marks-line">
                        <span class="badge wrong">{ language.text(keys::ROW_WRONG) }</span>
                        { explain(problem) }
                    </p>
                }
                if let Some(note) = &row.note { <p class="quiet">{ explain(note) }</p> }
                if let Some(target) = &row.target {
                    { read_results::render_message_link(target, props) }
                }
                { render_show_in_view_buttons(&row.place, props) }
            </div>
        }
    }

    /// Renders the form and the result of a key lookup or a consumer read.
    pub(super) fn render_lookup_or_consume_form(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        if props.loaded.outcome.broker.has_partitions() {
            self.render_fetch_form(ctx)
        } else if queue_or_index_kind(props) == LaneKind::Index {
            self.render_key_lookup_form(ctx)
        } else {
            self.render_pull_form(ctx)
        }
    }

    /// Renders the form and the result of a Kafka fetch: by time in the Index view, and by offset
    /// in the Queues view.
    fn render_fetch_form(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let language = props.language;
        let form = if queue_or_index_kind(props) == LaneKind::Index {
            FETCH_BY_TIME
        } else {
            FETCH_BY_OFFSET
        };
        html! {
            <section class="reader" id={form.id}>
                <h3>{ language.text(form.heading_key) }</h3>
                <form onsubmit={read_on_submit(ctx)}>
                    { self.render_text_field(&form.field, ctx) }
                    <button class="small" id="fetch-go">{ language.text(keys::FETCH_GO) }</button>
                </form>
                if self.has_invalid_time() {
                    <p class="problem-inline" role="alert">{ language.text(keys::LOOK_NO_TIME) }</p>
                }
                if let Some(response) = &self.fetch_response {
                    { read_results::render_fetch_result(response, props) }
                } else {
                    <p class="quiet">{ language.text(form.about_key) }</p>
                }
            </section>
        }
    }

    /// Renders the form and the result of a lookup in RocketMQ's key index.
    fn render_key_lookup_form(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let language = props.language;
        html! {
            <section class="reader" id="look-up">
                <h3>{ language.text(keys::LOOK_HEAD) }</h3>
                <form onsubmit={read_on_submit(ctx)}>
                    { self.render_text_field(&LOOKUP_TOPIC, ctx) }
                    { self.render_text_field(&LOOKUP_KEY, ctx) }
                    { self.render_text_field(&LOOKUP_TIME, ctx) }
                    <button class="small" id="look-go">{ language.text(keys::LOOK_GO) }</button>
                </form>
                if self.has_invalid_time() {
                    <p class="problem-inline" role="alert">{ language.text(keys::LOOK_NO_TIME) }</p>
                }
                if let Some(result) = &self.lookup_result {
                    { read_results::render_key_lookup(result, props) }
                } else {
                    <p class="quiet">{ language.text(keys::LOOK_ABOUT) }</p>
                }
            </section>
        }
    }

    /// Renders the form and the result of a RocketMQ consumer's pull.
    fn render_pull_form(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let language = props.language;
        html! {
            <section class="reader" id="consumer">
                <h3>{ language.text(keys::PULL_HEAD) }</h3>
                <form onsubmit={read_on_submit(ctx)}>
                    { self.render_text_field(&PULL_OFFSET, ctx) }
                    { self.render_text_field(&PULL_TAGS, ctx) }
                    <button class="small" id="pull-go">{ language.text(keys::PULL_GO) }</button>
                </form>
                if let Some(pull) = &self.pull_response {
                    { read_results::render_pull_result(pull, props) }
                } else {
                    <p class="quiet">{ language.text(keys::PULL_ABOUT) }</p>
                }
            </section>
        }
    }

    fn has_invalid_time(&self) -> bool {
        !self.settings.time.is_empty()
            && time_range::parse_time_range(&self.settings.time).is_none()
    }

    /// Renders a labelled text field that sends its content as a message on every input.
    fn render_text_field(&self, field: &TextField, ctx: &Context<Self>) -> Html {
        let TextField {
            id,
            label_key,
            value,
            to_message,
        } = *field;
        let oninput = ctx
            .link()
            .callback(move |event: InputEvent| to_message(input_value(&event)));
        html! {
            <label>
                { ctx.props().language.text(label_key) }
                <input {id} value={value(&self.settings)} {oninput} spellcheck="false" />
            </label>
        }
    }
}

fn offset_text(settings: &ListRoute) -> String {
    settings
        .offset
        .map(|offset| offset.to_string())
        .unwrap_or_default()
}

/// Yields the snapshots that the user can choose, with their ids. Only RocketMQ has a state after
/// reput (rebuilding queues and index from the log). Kafka's startup ends with loading the logs.
fn available_snapshots(
    props: &ViewProps,
) -> impl Iterator<Item = (&'static str, StoreSnapshotPoint)> {
    let has_reput = !props.loaded.outcome.broker.has_partitions();
    SNAPSHOT_IDS
        .into_iter()
        .filter(move |(_, snapshot)| has_reput || *snapshot != StoreSnapshotPoint::AfterReput)
}

/// Splits a name into a prefix that may be shortened and a suffix that stays visible. The names
/// share a prefix and differ at the end, so a long name is shortened in the middle.
fn split_name_for_shortening(name: &str) -> (&str, &str) {
    let earliest = name.len().saturating_sub(VISIBLE_NAME_SUFFIX_BYTES);
    let split = name
        .rfind('/')
        .map_or(earliest, |slash| slash.max(earliest));
    name.split_at_checked(split).unwrap_or(("", name))
}

/// Formats a field's value. A mismatch shows the stored value and then the computed one.
fn format_entry_value(value: &Value) -> String {
    byte_rows::format_value(value, &|stored, computed| format!("{stored} {computed}"))
}

/// Returns the handler that runs the read when its form is submitted.
fn read_on_submit(ctx: &Context<QueueOrIndexView>) -> Callback<SubmitEvent> {
    ctx.link().callback(|event: SubmitEvent| {
        event.prevent_default();
        Msg::SubmitReadForm
    })
}

/// Returns the CSS class of a field's column. Timestamps need a wider one.
fn column_class(field: &str) -> &'static str {
    if field == field_names::TIMESTAMP {
        "c-stamp"
    } else {
        "c-field"
    }
}

/// Renders the cells of an entry: its number, its badge, its fields and its message.
fn render_entry_cells(entry: &EntryRow, language: Language) -> Html {
    let (badge, tooltip) = entry_badge(entry, language);
    let message_label = entry.target.as_ref().map_or("", |message| &message.label);
    html! {
        <>
            <td class="c-number">{ numbers::offset(entry.number) }</td>
            <td class="c-note" title={tooltip}>{ badge }</td>
            { for entry.fields.rows.iter().map(|field| html! {
                <td class={column_class(&field.name)}>{ format_entry_value(&field.value) }</td>
            }) }
            <td class="c-message">{ message_label }</td>
        </>
    }
}

/// Returns an entry's short badge, and the full sentence for its tooltip.
fn entry_badge(row: &EntryRow, language: Language) -> (Html, Option<String>) {
    let reason = row.wrong.as_ref().or(row.note.as_ref());
    let Some(reason) = reason else {
        return (html! {}, None);
    };
    let title = language.plain(&format!("row.{}", reason.id), &reason.facts);
    let short = language
        .find(&format!("row.{}.short", reason.id))
        .unwrap_or(&reason.id);
    let class = if row.wrong.is_some() {
        "badge wrong"
    } else {
        "badge"
    };
    (html! { <span {class}>{ short }</span> }, Some(title))
}
