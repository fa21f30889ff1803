//! The part of the Export dialog that saves messages with their bodies.

use crate::app::query;
use crate::app::views::widgets::download;
use crate::app::views::{ViewProps, sentence};
use storescope::broker::salvage::{ExportSelection, ExportSummary};
use storescope::facts;
use storescope::view_model::browse::message_filter;
use storescope::view_model::results::export;
use web_sys::HtmlInputElement;
use yew::prelude::*;

pub const SAVE_LOST_BUTTON_ID: &str = "messages-lost";
const FILE_NAME: &str = "storescope-messages.jsonl";

#[derive(PartialEq)]
enum MessageExportStatus {
    Idle,
    Exporting,
    Saved(ExportSummary),
    Failed(String),
}

/// Saves the lost messages, or all messages, that match an optional filter.
#[component]
pub fn MessageExportForm(view: &ViewProps) -> Html {
    let status = use_state(|| MessageExportStatus::Idle);
    let filter_input = use_node_ref();
    let language = view.language;
    let save = |only_lost: bool| {
        let (status, filter_input, view) = (status.clone(), filter_input.clone(), view.clone());
        move |_: MouseEvent| {
            let text = filter_input
                .cast::<HtmlInputElement>()
                .map(|input| input.value());
            let parsed =
                message_filter::parse(&text.unwrap_or_default(), view.message_filter_fields());
            if let Some(word) = parsed.unknown.first() {
                return status.set(MessageExportStatus::Failed(
                    language.plain("exported.bad-filter", &facts! { word = word }),
                ));
            }
            status.set(MessageExportStatus::Exporting);
            let status = status.clone();
            let selection = ExportSelection {
                only_lost,
                filter: parsed.filter,
            };
            view.ask
                .send(query::ExportMessages { selection }, move |file| {
                    status.set(download_messages(file));
                });
        }
    };
    let is_busy = *status == MessageExportStatus::Exporting;
    let report = match &*status {
        MessageExportStatus::Idle => html! {},
        MessageExportStatus::Exporting => html! { language.text("export.working") },
        MessageExportStatus::Saved(summary) => html! {
            <span id="messages-saved" data-count={summary.exported.to_string()}>
                { for export::sentences(summary, language).iter().map(|text| html! { <>{ sentence::render_sentence(text) }{ " " }</> }) }
            </span>
        },
        MessageExportStatus::Failed(why) => {
            html! { language.plain("report.failed", &facts! { why = why }) }
        }
    };
    html! {
        <section>
            <h3>{ language.text("export.messages") }</h3>
            <p>{ language.text("export.messages.holds") }</p>
            <div class="row">
                <button id={SAVE_LOST_BUTTON_ID} disabled={is_busy} onclick={save(true)}>{ language.text("export.messages.lost") }</button>
                <button id="messages-all" disabled={is_busy} onclick={save(false)}>{ language.text("export.messages.all") }</button>
                <input id="messages-filter" ref={filter_input.clone()} type="text" placeholder="topic:orders" aria-label={language.text("export.messages.filter")} />
            </div>
            <p class="quiet" aria-live="polite">{ report }</p>
        </section>
    }
}

fn download_messages(file: Result<(String, ExportSummary), String>) -> MessageExportStatus {
    let saved = file.and_then(|(url, summary)| {
        if summary.exported > 0 {
            download::download_url(&url, FILE_NAME)
                .map_err(|error| crate::js::error_message(&error))?;
        }
        Ok(summary)
    });
    saved.map_or_else(MessageExportStatus::Failed, MessageExportStatus::Saved)
}
