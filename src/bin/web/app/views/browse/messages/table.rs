//! Renders RocketMQ messages and Kafka records as table rows.

use super::{MessagesView, Msg};
use crate::app::views::ViewProps;
use crate::app::views::widgets::virtual_table::{
    TableColumn, VirtualTable, aria_row_index, render_placeholder_row, render_virtual_table,
};
use storescope_bytes::decode::num::long_of;
use storescope_language::{Language, keys, numbers};
use storescope_model::contents::rows::{
    Batch, BatchRecord, Message, MessageRow, RowContent, RowFate, TextPrefix,
};
use storescope_model::facts;
use storescope_view::browse::byte_rows;
use yew::prelude::*;

/// Defines one column. To show a new field, add a column and the text of its heading.
struct Column<R: 'static> {
    class: &'static str,
    heading_key: &'static str,
    /// The width in pixels.
    width: u16,
    cell: fn(&R, &MessageRow, Language) -> Cell,
}

struct Cell {
    content: Html,
    /// The full text, as a tooltip for a column that may be too narrow.
    title: Option<String>,
}

impl From<String> for Cell {
    fn from(text: String) -> Self {
        Self {
            content: html! { &text },
            title: Some(text),
        }
    }
}

impl From<Html> for Cell {
    fn from(content: Html) -> Self {
        Self {
            content,
            title: None,
        }
    }
}

/// The class and width of the offset column, which is the first column of every row.
const OFFSET_COLUMN: (&str, u16) = ("c-offset", 112);

const MESSAGE_COLUMNS: &[Column<Message>] = &[
    Column {
        class: "c-topic",
        heading_key: keys::MESSAGES_TOPIC,
        width: 112,
        cell: |message, _, _| message.topic.clone().into(),
    },
    Column {
        class: "c-queue",
        heading_key: keys::MESSAGES_QUEUE,
        width: 116,
        cell: |message, _, _| {
            let offset = numbers::offset(message.queue_offset);
            html! { <>{ message.queue }<span class="quiet">{ " # " }</span>{ offset }</> }.into()
        },
    },
    Column {
        class: "c-fate",
        heading_key: keys::MESSAGES_FATE,
        width: 122,
        cell: |_, row, language| render_truncated_and_invalid_badges(row, language).into(),
    },
    Column {
        class: "c-time",
        heading_key: keys::MESSAGES_TIME,
        width: 176,
        cell: |message, _, language| time_cell(Some(message.store_ms), language),
    },
    Column {
        class: "c-tag",
        heading_key: keys::MESSAGES_TAG,
        width: 68,
        cell: |message, _, _| message.tag.clone().unwrap_or_default().into(),
    },
    Column {
        class: "c-keys",
        heading_key: keys::MESSAGES_KEYS,
        width: 110,
        cell: |message, _, _| {
            let keys = [&message.keys, &message.unique_key];
            let keys: Vec<&str> = keys.into_iter().flatten().map(String::as_str).collect();
            keys.join(" ").into()
        },
    },
    Column {
        class: "c-size",
        heading_key: keys::MESSAGES_SIZE,
        width: 68,
        cell: |_, row, _| numbers::grouped(long_of(row.place.length)).into(),
    },
];

const RECORD_COLUMNS: &[Column<BatchRecord>] = &[
    Column {
        class: "c-partition",
        heading_key: keys::RECORDS_PARTITION,
        width: 96,
        cell: |_, row, _| row.place.file.parent().as_str().to_owned().into(),
    },
    Column {
        class: "c-time",
        heading_key: keys::RECORDS_TIME,
        width: 176,
        cell: |record, _, language| time_cell(record.time_ms, language),
    },
    Column {
        class: "c-key",
        heading_key: keys::RECORDS_KEY,
        width: 108,
        cell: |record, _, _| key_and_value_text(record).0.into(),
    },
    Column {
        class: "c-value",
        heading_key: keys::RECORDS_VALUE,
        width: 140,
        cell: |record, _, _| key_and_value_text(record).1.into(),
    },
    Column {
        class: "c-fate",
        heading_key: keys::MESSAGES_FATE,
        width: 92,
        cell: |_, row, language| render_truncated_and_invalid_badges(row, language).into(),
    },
    Column {
        class: "c-batch",
        heading_key: keys::RECORDS_BATCH,
        width: 150,
        cell: |record, _, language| batch_cell(&record.batch, language),
    },
    Column {
        class: "c-headers",
        heading_key: keys::RECORDS_HEADERS,
        width: 120,
        cell: |record, _, _| headers_cell(record),
    },
    Column {
        class: "c-producer",
        heading_key: keys::RECORDS_PRODUCER,
        width: 128,
        cell: |record, _, language| producer_cell(&record.batch, language),
    },
];

/// Returns the offset column with the given heading, followed by `columns`.
fn table_columns<R>(
    offset_heading_key: &'static str,
    columns: &[Column<R>],
    language: Language,
) -> Vec<TableColumn> {
    let sized = |class, heading_key, width| TableColumn {
        width: Some(width),
        ..TableColumn::new(class, language.text(heading_key))
    };
    let (offset_class, offset_width) = OFFSET_COLUMN;
    let offset_column = sized(offset_class, offset_heading_key, offset_width);
    let others = columns
        .iter()
        .map(|column| sized(column.class, column.heading_key, column.width));
    std::iter::once(offset_column).chain(others).collect()
}

fn render_cells<R>(columns: &[Column<R>], of: &R, row: &MessageRow, language: Language) -> Html {
    let cell = |column: &Column<R>| {
        let Cell { content, title } = (column.cell)(of, row, language);
        html! { <td class={column.class} {title}>{ content }</td> }
    };
    columns.iter().map(cell).collect()
}

impl MessagesView {
    /// Renders the visible rows.
    pub(super) fn render_table(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let language = ctx.props().language;
        let visible = self.scroll.visible_rows(self.row_count);
        let columns = if ctx.props().loaded.outcome.broker.has_partitions() {
            table_columns(keys::RECORDS_OFFSET, RECORD_COLUMNS, language)
        } else {
            table_columns(keys::MESSAGES_OFFSET, MESSAGE_COLUMNS, language)
        };
        let rows: Html = (visible.first..visible.first + visible.count)
            .map(|number| self.render_row(number, columns.len(), ctx))
            .collect();
        render_virtual_table(
            &VirtualTable {
                id: "messages",
                label: ctx.props().broker_specific_text(keys::MESSAGES_LABEL),
                columns,
                row_count: self.row_count,
                visible,
                node: &self.node,
                on_scroll: link.callback(Msg::Scrolled),
                on_move: link.callback(Msg::MoveSelection),
            },
            rows,
        )
    }

    /// Renders one message, record or end-of-log row, or a placeholder until it has been fetched.
    fn render_row(&self, number: u64, column_count: usize, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let key = self.cached_rows.key(number);
        let Some(row) = self.cached_rows.row(number) else {
            return render_placeholder_row(key, number, column_count);
        };
        let is_selected = self.selected_row == Some(number);
        let location = row.place.clone();
        let onclick = ctx
            .link()
            .callback(move |_: MouseEvent| Msg::SelectRow(number, location.clone()));
        let class = classes!(is_selected.then_some("on"), row_classes(row));
        html! {
            <tr {key} {class} aria-rowindex={aria_row_index(number)}
                aria-selected={is_selected.to_string()} {onclick}
                data-offset={row_offset(row).map(|offset| offset.to_string())}
                data-fate={kept_or_truncated_id(row.fate)}>
                { render_offset_cell(row, ctx.props()) }
                { render_content_cells(row, column_count, language) }
            </tr>
        }
    }
}

/// Returns the CSS classes that say whether a row is kept, has problems, or ends the log.
fn row_classes(row: &MessageRow) -> Classes {
    let has_problems = !row.wrong.is_empty();
    let is_end_of_log = matches!(row.what, RowContent::End(_));
    classes!(
        format!("row-{}", kept_or_truncated_id(row.fate)),
        has_problems.then_some("wrong"),
        is_end_of_log.then_some("end")
    )
}

/// Returns the offset of a Kafka record in its partition, or of any other row in the log.
fn row_offset(row: &MessageRow) -> Option<i64> {
    match &row.what {
        RowContent::Record(record) => Some(record.offset),
        RowContent::Message(_) | RowContent::End(_) => row.log_offset,
    }
}

/// Renders a row's offset, or its position in the file if it has no meaningful offset.
fn render_offset_cell(row: &MessageRow, props: &ViewProps) -> Html {
    let has_records = props.loaded.outcome.broker.has_partitions();
    let position = format!("{} @ {}", row.place.file, row.place.offset);
    let offset_label =
        displayed_offset(row, has_records).map_or_else(|| position.clone(), numbers::offset);
    let (offset_class, _) = OFFSET_COLUMN;
    html! { <td class={offset_class} title={position}>{ offset_label }</td> }
}

/// Renders the cells after the offset, in a table of `column_count` columns.
fn render_content_cells(row: &MessageRow, column_count: usize, language: Language) -> Html {
    match &row.what {
        RowContent::Message(message) => render_cells(MESSAGE_COLUMNS, message, row, language),
        RowContent::Record(record) => render_cells(RECORD_COLUMNS, record, row, language),
        RowContent::End(gap) => {
            let description = language.plain(
                &format!("messages.end.{gap}"),
                &storescope_model::facts! { bytes = row.place.length },
            );
            html! { <td colspan={(column_count - 1).to_string()}>{ description }</td> }
        }
    }
}

/// Returns the offset to show in a row's first column, if it has a meaningful one.
fn displayed_offset(row: &MessageRow, has_records: bool) -> Option<i64> {
    match &row.what {
        // Show the offset of an end-of-log row only for RocketMQ. For Kafka the value is a position
        // in the diagram, not a partition offset.
        RowContent::End(_) if has_records => None,
        _ => row_offset(row),
    }
}

fn time_cell(ms: Option<i64>, language: Language) -> Cell {
    let time = ms.map(|ms| language.time(ms)).unwrap_or_default();
    time.trim_end_matches(" UTC").to_owned().into()
}

fn batch_cell(batch: &Batch, language: Language) -> Cell {
    let codec = batch.codec.as_deref().unwrap_or("?");
    let facts = facts! {
        base = batch.base_offset,
        position = batch.position,
        size = batch.size,
        magic = i64::from(batch.magic),
        codec = codec.to_owned(),
    };
    let base = batch.base_offset;
    let position = long_of(batch.position);
    let content = html! {
        <>
            { numbers::offset(base) }
            <span class="quiet">{ " @ " }</span>
            { numbers::offset(position) }
            if codec != "none" { <span class="quiet">{ format!(" {codec}") }</span> }
        </>
    };
    Cell {
        content,
        title: Some(language.plain(keys::RECORDS_OF_BATCH, &facts)),
    }
}

fn headers_cell(record: &BatchRecord) -> Cell {
    let headers = record.headers.iter().map(|(name, value)| match value {
        Some(value) => format!("{name}={value}"),
        None => format!("{name}=null"),
    });
    let more = (record.more_headers > 0).then(|| format!("… +{}", record.more_headers));
    let headers: Vec<String> = headers.chain(more).collect();
    Cell {
        content: html! { headers.join(" ") },
        title: Some(headers.join("\n")),
    }
}

fn producer_cell(batch: &Batch, language: Language) -> Cell {
    let producer =
        (batch.producer_id >= 0).then(|| format!("{}/{}", batch.producer_id, batch.producer_epoch));
    let content = html! {
        <>
            { producer.unwrap_or_default() }
            if batch.transactional {
                <span class="badge" title={language.text(keys::RECORDS_TRANSACTIONAL)}>{ "txn" }</span>
            }
            if batch.control {
                <span class="badge" title={language.text(keys::RECORDS_CONTROL)}>{ "ctl" }</span>
            }
        </>
    };
    content.into()
}

/// Returns a record's key and value as text. The broker's internal records are decoded.
fn key_and_value_text(record: &BatchRecord) -> (String, String) {
    let Some(means) = &record.means else {
        let text = |part: &Option<TextPrefix>| match part {
            Some(part) => part.shown(),
            None => "null".to_owned(),
        };
        return (text(&record.key), text(&record.value));
    };
    let differs = |stored: &str, computed: &str| format!("{stored} {computed}");
    let mut key = Vec::new();
    let mut value = vec![means.kind.clone()];
    for (name, field_value) in &means.fields {
        let field_value = byte_rows::format_value(field_value, &differs);
        match name.strip_prefix("key.") {
            Some(_) => key.push(field_value),
            None => value.push(format!(
                "{}={field_value}",
                name.trim_start_matches("value.")
            )),
        }
    }
    (key.join(" "), value.join(" "))
}

/// Returns the id of what recovery does to a row, for CSS classes and data attributes.
pub(super) fn kept_or_truncated_id(fate: RowFate) -> &'static str {
    match fate {
        RowFate::Kept => "kept",
        RowFate::Cut => "cut",
        RowFate::Unknown => "unknown",
    }
}

/// Returns the key of the localized text that says whether recovery keeps or truncates a row.
pub(super) fn kept_or_truncated_text_key(fate: RowFate) -> &'static str {
    match fate {
        RowFate::Kept => keys::ROW_FATE_KEPT,
        RowFate::Cut => keys::ROW_FATE_CUT,
        RowFate::Unknown => keys::ROW_FATE_UNKNOWN,
    }
}

/// Renders the badges that mark a row as truncated or invalid, so that colour is not the only cue.
fn render_truncated_and_invalid_badges(row: &MessageRow, language: Language) -> Html {
    let wrong = row.wrong.first();
    let why = wrong.map(|why| language.plain(&format!("row.{}", why.id), &why.facts));
    html! {
        <>
            if row.fate == RowFate::Cut {
                <span class="badge fate-cut">{ language.text(keys::ROW_FATE_CUT) }</span>
            }
            if let Some(why) = why {
                <span class="badge wrong" title={why}>{ language.text(keys::ROW_WRONG) }</span>
            }
        </>
    }
}
