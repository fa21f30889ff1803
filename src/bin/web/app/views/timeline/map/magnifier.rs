//! Draws one box for each record around the log offset of the selected step. A click shows the
//! record's bytes.

use super::phase_strip::NAME_COLUMN_WIDTH;
use crate::app::views::StepRenderContext;
use crate::app::views::timeline::messages::RecordsRequest;
use crate::app::views::widgets::legend::fill_for_tone;
use storescope::broker::{LogRecordSpan, RecordKind};
use storescope::capsule::describe_read_error;
use storescope::facts;
use storescope::language::{Language, numbers};
use storescope::recovery::Location;
use storescope::view_model::diagram::svg::shorten_to_width;
use storescope::view_model::layout::magnifier::{self, RecordBox, ScanState};
use storescope::view_model::layout::timeline;
use yew::prelude::*;

/// Renders the records, or a message while they are loading or missing.
pub fn render_nearby_records_strip(
    shown: &StepRenderContext<'_>,
    fetched: Option<&RecordsRequest>,
    chosen: Option<&Location>,
    choose: &Callback<Location>,
) -> Html {
    let language = shown.language;
    let say = |text: String| html! { <text class="count" x={(NAME_COLUMN_WIDTH + 12.0).to_string()} y="34"><title>{ text.clone() }</title>{ shorten_to_width(&text, shown.width - NAME_COLUMN_WIDTH - 24.0) }</text> };
    let content = match fetched
        .and_then(|fetched| Some((fetched.around, fetched.records.as_ref()?)))
    {
        None => say(language.text("bytes.waiting").to_owned()),
        Some((_, Err(error))) => say(language.plain(
            "zoom.error",
            &facts! { why = describe_read_error(error, language) },
        )),
        Some((_, Ok(records))) if records.is_empty() => say(language.text("zoom.none").to_owned()),
        Some((around, Ok(records))) => {
            let read_log = ScanState {
                read: &shown.now.log,
                end: timeline::process_offset(shown.now),
            };
            let boxes = magnifier::lay_out_magnified_records(
                records,
                around,
                &read_log,
                (shown.width - NAME_COLUMN_WIDTH - 8.0).max(1.0),
            );
            let show = |one: &RecordBox| {
                Some(render_record_box(
                    one,
                    records.get(one.record)?,
                    chosen,
                    language,
                    choose,
                ))
            };
            boxes.iter().filter_map(show).collect()
        }
    };
    let around = fetched.map(|fetched| numbers::offset(focused_record_start(fetched)));
    html! {
        <div class="zoom" id="zoom">
            <svg width={shown.width.to_string()} height="58" role="group" aria-label={language.text("zoom.head")}>
                <text class="name" x="0" y="26">{ language.text("zoom.head") }</text>
                <text class="mono count" x="0" y="41">{ around }</text>
                <rect class="frame" x={NAME_COLUMN_WIDTH.to_string()} y="1" width={(shown.width - NAME_COLUMN_WIDTH - 1.0).max(1.0).to_string()} height="55" rx="4" />
                { content }
            </svg>
        </div>
    }
}

/// Returns the start offset of the record that contains the requested offset.
fn focused_record_start(fetched: &RecordsRequest) -> i64 {
    let records = fetched
        .records
        .as_ref()
        .and_then(|records| records.as_ref().ok());
    let starts = records
        .into_iter()
        .flatten()
        .map(|record| record.log_offset);
    let before = starts.filter(|start| *start <= fetched.around);
    before.max().unwrap_or(fetched.around)
}

fn render_record_box(
    one: &RecordBox,
    record: &LogRecordSpan,
    chosen: Option<&Location>,
    language: Language,
    choose: &Callback<Location>,
) -> Html {
    let chosen = chosen.map_or(one.chosen, |place| *place == record.place);
    let title = magnifier::record_tooltip(record, language);
    let place = record.place.clone();
    let onclick = choose.reform(move |_: MouseEvent| place.clone());
    let place = record.place.clone();
    let on_enter = choose.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if matches!(event.key().as_str(), "Enter" | " ") {
            event.prevent_default();
            on_enter.emit(place.clone());
        }
    };
    let x = NAME_COLUMN_WIDTH + 4.0 + one.x;
    let words = magnifier::kind_label(record.kind, language);
    let label = one
        .label
        .clone()
        .or_else(|| (one.width >= magnifier::KIND_LABEL_WIDTH).then(|| words.to_owned()));
    html! {
        <g class={classes!("record", format!("record-{}", one.tone.id()), chosen.then_some("chosen"))} role="button" tabindex="0"
            aria-label={title.clone()} data-offset={record.log_offset.to_string()} data-kind={record_kind_id(record.kind)} {onclick} {onkeydown}>
            <title>{ title }</title>
            <rect fill={fill_for_tone(one.tone)} x={format!("{x:.1}")} y="8" width={format!("{:.1}", one.width)} height="41" rx="2" />
            if let Some(label) = label { <text x={format!("{:.1}", x + 6.0)} y="33">{ label }</text> }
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
