//! Draws the log row of the timeline's diagram at high zoom. It shows labelled records and, at the
//! highest zoom, single bytes by field.

use super::phase_strip::NAME_COLUMN_WIDTH;
use crate::app::views::StepRenderContext;
use crate::app::views::timeline::messages::{TimelineMsg, TimelineSender, ZoomedRecordsAndBytes};
use crate::app::views::widgets::byte_fields::field_colour_class;
use crate::app::views::widgets::legend::fill_for_tone;
use crate::app::views::widgets::svg::pixels;
use storescope::broker::{LogRecordSpan, RecordKind};
use storescope::language::Language;
use storescope::view_model::common::scale::Scale;
use storescope::view_model::layout::close_up;
use storescope::view_model::layout::magnifier::{self, RecordBox};
use yew::prelude::*;

/// The minimum width in pixels at which a byte shows its hex value.
const MIN_HEX_WIDTH: f64 = 15.0;

/// The gap in pixels between the boxes of adjacent records.
const BOX_GAP: f64 = 1.0;
/// The position of a record's label, in pixels from the top left corner of its box.
const LABEL_INDENT: f64 = 6.0;
const LABEL_BASELINE: f64 = 19.0;
/// The baseline of a byte's hex value, in pixels below the log row.
const HEX_BASELINE: f64 = 10.0;

/// Draws the records and bytes that have been fetched for the visible range.
pub fn render_zoomed_records_and_bytes(
    context: &StepRenderContext<'_>,
    zoomed: &ZoomedRecordsAndBytes,
    scale: &Scale,
    (y, height): (f64, f64),
    sender: &TimelineSender,
) -> Html {
    html! {
        <g class="close-up">
            { render_records(context, zoomed, scale, (y, height), sender) }
            { render_bytes(zoomed, scale, y + height) }
        </g>
    }
}

/// Draws a box for each record in the log row, which has the given top and height. Draws nothing
/// while the records are loading, or if they could not be read. The timeline's `query_error`
/// reports a failed read.
fn render_records(
    context: &StepRenderContext<'_>,
    zoomed: &ZoomedRecordsAndBytes,
    scale: &Scale,
    (y, height): (f64, f64),
    sender: &TimelineSender,
) -> Html {
    let Some(Ok(records)) = &zoomed.records else {
        return html! {};
    };
    let boxes = close_up::record_boxes(records, scale, &context.scan_state());
    let render_box = |record_box: &RecordBox| {
        let record = records.get(record_box.record)?;
        Some(render_record_box(
            record_box,
            record,
            (y, height),
            context.language,
            sender,
        ))
    };
    boxes.iter().filter_map(render_box).collect()
}

/// Draws one record in the log row, which has the given top and height. A click selects the record.
fn render_record_box(
    record_box: &RecordBox,
    record: &LogRecordSpan,
    (y, height): (f64, f64),
    language: Language,
    sender: &TimelineSender,
) -> Html {
    let location = record.place.clone();
    let onclick = sender.callback(move |_: MouseEvent| TimelineMsg::SelectRecord(location.clone()));
    let x = NAME_COLUMN_WIDTH + record_box.x;
    html! {
        <g class={classes!("record", format!("record-{}", record_box.tone.id()))}
           data-offset={record.log_offset.to_string()} {onclick}>
            <title>{ magnifier::record_tooltip(record, language) }</title>
            <rect fill={fill_for_tone(record_box.tone)} x={pixels(x)} y={pixels(y)}
                  width={pixels(record_box.width - BOX_GAP)} height={pixels(height)} />
            if let Some(label) = box_label(record_box, record.kind, language) {
                <text x={pixels(x + LABEL_INDENT)} y={pixels(y + LABEL_BASELINE)}>{ label }</text>
            }
        </g>
    }
}

/// Returns a message's own label, or the kind of any other record if the box is wide enough.
fn box_label(record_box: &RecordBox, kind: RecordKind, language: Language) -> Option<&str> {
    if kind == RecordKind::Message {
        return record_box.label.as_deref();
    }
    (record_box.width >= magnifier::KIND_LABEL_WIDTH).then(|| magnifier::kind_label(kind, language))
}

/// Draws the single bytes below the height `y`. A tick marks the first byte of each field.
fn render_bytes(zoomed: &ZoomedRecordsAndBytes, scale: &Scale, y: f64) -> Html {
    let Some(Ok(inspected)) = &zoomed.bytes else {
        return html! {};
    };
    let mut groups = Vec::new();
    let mut previous_field = None;
    for byte in &close_up::byte_boxes(inspected, zoomed.file_start, scale) {
        let x = NAME_COLUMN_WIDTH + byte.x;
        groups.push(html! {
            <g class={classes!("near-byte", byte.field.map(field_colour_class))}>
                <title>{ &byte.name }</title>
                if byte.width >= MIN_HEX_WIDTH {
                    <text class="mono" x={pixels(x + byte.width / 2.0)}
                          y={pixels(y + HEX_BASELINE)} text-anchor="middle">
                        { &byte.hex }
                    </text>
                }
                if byte.field != previous_field { <path d={format!("M{x:.1} {y:.1}v12")} /> }
            </g>
        });
        previous_field = byte.field;
    }
    groups.into_iter().collect()
}
