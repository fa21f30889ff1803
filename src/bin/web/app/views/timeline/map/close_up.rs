//! Draws the log row of the timeline's diagram at high zoom. It shows labelled records and, at the
//! highest zoom, single bytes by field.

use super::phase_strip::NAME_COLUMN_WIDTH;
use crate::app::views::StepRenderContext;
use crate::app::views::timeline::messages::{TimelineMsg, TimelineSender, ZoomedRecordsAndBytes};
use crate::app::views::widgets::legend::fill_for_tone;
use storescope::broker::RecordKind;
use storescope::view_model::common::scale::Scale;
use storescope::view_model::layout::close_up;
use storescope::view_model::layout::magnifier::{self, ScanState};
use storescope::view_model::layout::timeline;
use yew::prelude::*;

/// The minimum width in pixels at which a byte shows its hex value.
const MIN_HEX_WIDTH: f64 = 15.0;

/// Draws the records and bytes that have been fetched for the visible range.
pub fn render_zoomed_records_and_bytes(
    shown: &StepRenderContext<'_>,
    near: &ZoomedRecordsAndBytes,
    scale: &Scale,
    (y, height): (f64, f64),
    link: &TimelineSender,
) -> Html {
    html! {
        <g class="close-up">
            { render_records(shown, near, scale, (y, height), link) }
            { render_bytes(near, scale, y + height) }
        </g>
    }
}

fn render_records(
    shown: &StepRenderContext<'_>,
    near: &ZoomedRecordsAndBytes,
    scale: &Scale,
    (y, height): (f64, f64),
    link: &TimelineSender,
) -> Html {
    let Some(Ok(records)) = &near.records else {
        return html! {};
    };
    let read_log = ScanState {
        read: &shown.now.log,
        end: timeline::process_offset(shown.now),
    };
    let boxes = close_up::record_boxes(records, scale, &read_log);
    boxes
        .iter()
        .filter_map(|one| {
            let record = records.get(one.record)?;
            let place = record.place.clone();
            let title = magnifier::record_tooltip(record, shown.language);
            let x = NAME_COLUMN_WIDTH + one.x;
            let label = if record.kind == RecordKind::Message {
                one.label.as_deref()
            } else {
                (one.width >= magnifier::KIND_LABEL_WIDTH)
                    .then(|| magnifier::kind_label(record.kind, shown.language))
            };
            Some(html! {
                <g class={classes!("record", format!("record-{}", one.tone.id()))} data-offset={record.log_offset.to_string()}
                    onclick={link.callback(move |_: MouseEvent| TimelineMsg::Record(place.clone()))}>
                    <title>{ title }</title>
                    <rect fill={fill_for_tone(one.tone)} x={format_svg_coordinate(x)} y={format_svg_coordinate(y)} width={format_svg_coordinate(one.width - 1.0)} height={format_svg_coordinate(height)} />
                    if let Some(label) = label { <text x={format_svg_coordinate(x + 6.0)} y={format_svg_coordinate(y + 19.0)}>{ label.to_owned() }</text> }
                </g>
            })
        })
        .collect()
}

fn render_bytes(near: &ZoomedRecordsAndBytes, scale: &Scale, y: f64) -> Html {
    let Some(Ok(seen)) = &near.bytes else {
        return html! {};
    };
    let boxes = close_up::byte_boxes(seen, near.file_start, scale);
    let mut last = None;
    boxes
        .iter()
        .map(|byte| {
            // A tick marks the first byte of each field.
            let is_first = byte.field != last;
            last = byte.field;
            let x = NAME_COLUMN_WIDTH + byte.x;
            let class = classes!("near-byte", byte.field.map(|field| format!("f{}", field % 6)));
            html! {
                <g {class}>
                    <title>{ &byte.name }</title>
                    if byte.width >= MIN_HEX_WIDTH {
                        <text class="mono" x={format_svg_coordinate(x + byte.width / 2.0)} y={format_svg_coordinate(y + 10.0)} text-anchor="middle">{ &byte.hex }</text>
                    }
                    if is_first { <path d={format!("M{} {}v12", format_svg_coordinate(x), format_svg_coordinate(y))} /> }
                </g>
            }
        })
        .collect()
}

fn format_svg_coordinate(number: f64) -> String {
    format!("{number:.1}")
}
