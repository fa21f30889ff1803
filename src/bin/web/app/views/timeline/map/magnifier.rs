//! Draws one box for each record around the log offset of the selected step. A click shows the
//! record's bytes.

use super::phase_strip::NAME_COLUMN_WIDTH;
use crate::app::views::StepRenderContext;
use crate::app::views::timeline::messages::RecordsRequest;
use crate::app::views::widgets::keyboard::activate_on_key;
use crate::app::views::widgets::legend::fill_for_tone;
use crate::app::views::widgets::svg::pixels;
use storescope::broker::{LogRecordSpan, RecordKind};
use storescope::capsule::describe_read_error;
use storescope::facts;
use storescope::language::{Language, keys, numbers};
use storescope::recovery::Location;
use storescope::view_model::diagram::svg::shorten_to_width;
use storescope::view_model::layout::magnifier::{self, RecordBox};
use yew::prelude::*;

/// The space in pixels to the right of the strip's frame, which keeps its outline visible.
const FRAME_MARGIN: f64 = 1.0;
/// The space in pixels between the strip's frame and the boxes, on each side.
const BOX_MARGIN: f64 = 4.0;
/// The space in pixels between the strip's frame and a notice, on each side.
const NOTICE_MARGIN: f64 = 12.0;
/// The space in pixels between the left edge of a box and its label.
const LABEL_INDENT: f64 = 6.0;

/// Renders the records, or a message while they are loading, missing or unreadable.
pub fn render_nearby_records_strip(
    context: &StepRenderContext<'_>,
    request: Option<&RecordsRequest>,
    selected: Option<&Location>,
    on_select: &Callback<Location>,
) -> Html {
    let language = context.language;
    let content = match request {
        Some(RecordsRequest {
            around,
            records: Some(Ok(records)),
        }) => render_record_boxes(context, records, *around, selected, on_select),
        Some(RecordsRequest {
            records: Some(Err(error)),
            ..
        }) => {
            let facts = facts! { why = describe_read_error(error, language) };
            render_notice(&language.plain(keys::ZOOM_ERROR, &facts), context.width)
        }
        Some(RecordsRequest { records: None, .. }) | None => {
            render_notice(language.text(keys::BYTES_WAITING), context.width)
        }
    };
    let frame_width = (context.width - NAME_COLUMN_WIDTH - FRAME_MARGIN).max(1.0);
    let focused_offset = request.map(|request| numbers::offset(focused_record_start(request)));
    html! {
        <div class="zoom" id="zoom">
            <svg width={context.width.to_string()} height="58" role="group"
                 aria-label={language.text(keys::ZOOM_HEAD)}>
                <text class="name" x="0" y="26">{ language.text(keys::ZOOM_HEAD) }</text>
                <text class="mono count" x="0" y="41">{ focused_offset }</text>
                <rect class="frame" x={NAME_COLUMN_WIDTH.to_string()} y="1"
                      width={frame_width.to_string()} height="55" rx="4" />
                { content }
            </svg>
        </div>
    }
}

/// Renders a text in place of the records, shortened to fit a strip of this width.
fn render_notice(text: &str, strip_width: f64) -> Html {
    let x = NAME_COLUMN_WIDTH + NOTICE_MARGIN;
    let shortened = shorten_to_width(text, strip_width - NAME_COLUMN_WIDTH - 2.0 * NOTICE_MARGIN);
    html! {
        <text class="count" x={x.to_string()} y="34"><title>{ text }</title>{ shortened }</text>
    }
}

/// Lays out and draws the records around the log offset `around`.
fn render_record_boxes(
    context: &StepRenderContext<'_>,
    records: &[LogRecordSpan],
    around: i64,
    selected: Option<&Location>,
    on_select: &Callback<Location>,
) -> Html {
    let language = context.language;
    if records.is_empty() {
        return render_notice(language.text(keys::ZOOM_NONE), context.width);
    }
    let width = (context.width - NAME_COLUMN_WIDTH - 2.0 * BOX_MARGIN).max(1.0);
    let boxes = magnifier::lay_out_magnified_records(records, around, &context.scan_state(), width);
    let render_box = |record_box: &RecordBox| {
        let record = records.get(record_box.record)?;
        Some(render_record_box(
            record_box, record, selected, language, on_select,
        ))
    };
    boxes.iter().filter_map(render_box).collect()
}

/// Returns the offset of the last fetched record that starts at or before the requested offset, or
/// else the requested offset itself.
fn focused_record_start(request: &RecordsRequest) -> i64 {
    let Some(Ok(records)) = &request.records else {
        return request.around;
    };
    records
        .iter()
        .map(|record| record.log_offset)
        .filter(|start| *start <= request.around)
        .max()
        .unwrap_or(request.around)
}

/// Draws one record as a button that selects it. Without a selection, the record on which the strip
/// is centred is highlighted.
fn render_record_box(
    record_box: &RecordBox,
    record: &LogRecordSpan,
    selected: Option<&Location>,
    language: Language,
    on_select: &Callback<Location>,
) -> Html {
    let is_centred = record_box.chosen;
    let is_highlighted = selected.map_or(is_centred, |location| *location == record.place);
    let title = magnifier::record_tooltip(record, language);
    let location = record.place.clone();
    let on_activate = on_select.reform(move |()| location.clone());
    let onclick = on_activate.reform(|_: MouseEvent| ());
    let onkeydown = activate_on_key(on_activate);
    let x = NAME_COLUMN_WIDTH + BOX_MARGIN + record_box.x;
    let kind_label = (record_box.width >= magnifier::KIND_LABEL_WIDTH)
        .then(|| magnifier::kind_label(record.kind, language));
    let label = record_box.label.as_deref().or(kind_label);
    let class = classes!(
        "record",
        format!("record-{}", record_box.tone.id()),
        is_highlighted.then_some("chosen")
    );
    html! {
        <g {class} role="button" tabindex="0" aria-label={title.clone()}
           data-offset={record.log_offset.to_string()} data-kind={record_kind_id(record.kind)}
           {onclick} {onkeydown}>
            <title>{ title }</title>
            <rect fill={fill_for_tone(record_box.tone)} x={pixels(x)} y="8"
                  width={pixels(record_box.width)} height="41" rx="2" />
            if let Some(label) = label {
                <text x={pixels(x + LABEL_INDENT)} y="33">{ label }</text>
            }
        </g>
    }
}

fn record_kind_id(kind: RecordKind) -> &'static str {
    match kind {
        RecordKind::Message => "message",
        RecordKind::Bad => "bad",
        RecordKind::Blank => "blank",
        RecordKind::Zeros => "zeros",
        RecordKind::Torn => "torn",
        RecordKind::Unknown => "unknown",
    }
}
