//! The part of the Export dialog that saves messages with their bodies.

use super::export_row::{ExportChoice, ExportRow};
use crate::app::query;
use crate::app::views::widgets::download;
use crate::app::views::{ViewProps, sentence};
use storescope_language::{Language, keys};
use storescope_model::broker::salvage::{ExportSelection, ExportSummary};
use storescope_model::facts;
use storescope_view::browse::message_filter;
use storescope_view::navigation::route::StoreState;
use storescope_view::results::export;
use web_sys::HtmlInputElement;
use yew::prelude::*;

pub const SAVE_BUTTON_ID: &str = "messages-save";
const FILE_NAME: &str = "storescope-messages.jsonl";

#[derive(PartialEq)]
pub enum MessageExportStatus {
    Idle,
    Exporting,
    Saved(ExportSummary),
    Failed(String),
}

/// Which of the messages that match the filter are exported.
#[derive(Clone, Copy, PartialEq)]
pub enum ExportScope {
    Lost,
    All,
}

/// The form that saves the lost messages, or all messages, that match an optional filter.
#[component]
pub fn MessageExportForm(view: &ViewProps) -> Html {
    let status = use_state(|| MessageExportStatus::Idle);
    let filter_input = use_node_ref();
    let language = view.language;
    let on_export = {
        let status = status.clone();
        let filter_input = filter_input.clone();
        let view = view.clone();
        Callback::from(move |scope: ExportScope| {
            if let Some(input) = filter_input.cast::<HtmlInputElement>() {
                export_messages(scope, &input.value(), &status, &view);
            }
        })
    };
    let is_busy = *status == MessageExportStatus::Exporting;
    let export = |scope| on_export.reform(move |_| scope);
    let choices = vec![
        ExportChoice::file(
            "lost",
            keys::EXPORT_MESSAGES_LOST,
            export(ExportScope::Lost),
        ),
        ExportChoice::file("all", keys::EXPORT_MESSAGES_ALL, export(ExportScope::All)),
    ];
    html! {
        <ExportRow name="messages" title_key={keys::EXPORT_MESSAGES}
                   about_key={keys::EXPORT_MESSAGES_HOLDS} {choices} {is_busy} {language}>
            if view.state() == StoreState::Repaired {
                <p id="messages-repaired">{ language.text(keys::EXPORT_MESSAGES_REPAIRED) }</p>
            }
            <label class="row">
                { language.text(keys::EXPORT_MESSAGES_FILTER) }
                <input id="export-messages-filter" ref={filter_input} type="text" placeholder="topic:orders" />
            </label>
            <p aria-live="polite">{ render_status(&status, language) }</p>
        </ExportRow>
    }
}

/// Starts the export, unless the filter has an unknown term.
pub fn export_messages(
    scope: ExportScope,
    filter: &str,
    status: &UseStateHandle<MessageExportStatus>,
    view: &ViewProps,
) {
    let parsed = message_filter::parse(filter, view.message_filter_fields());
    if let Some(word) = parsed.unknown.first() {
        let error = view
            .language
            .plain(keys::EXPORTED_BAD_FILTER, &facts! { word = word });
        return status.set(MessageExportStatus::Failed(error));
    }
    status.set(MessageExportStatus::Exporting);
    let status = status.clone();
    let selection = ExportSelection {
        only_lost: scope == ExportScope::Lost,
        filter: parsed.filter,
    };
    let queries = match view.state() {
        StoreState::Repaired => view.queries.after_repair(),
        _ => view.queries.clone(),
    };
    queries.send(query::ExportMessages { selection }, move |file| {
        status.set(download_messages(file));
    });
}

pub fn render_status(status: &MessageExportStatus, language: Language) -> Html {
    match status {
        MessageExportStatus::Idle => html! {},
        MessageExportStatus::Exporting => html! { language.text(keys::EXPORT_WORKING) },
        MessageExportStatus::Saved(summary) => {
            let sentences = export::sentences(summary, language);
            html! {
                <span id="messages-saved" data-count={summary.exported.to_string()}>
                    { for sentences.iter().map(|text| html! {
                        <>{ sentence::render_sentence(text) }{ " " }</>
                    }) }
                </span>
            }
        }
        MessageExportStatus::Failed(reason) => {
            html! { language.plain(keys::REPORT_FAILED, &facts! { why = reason }) }
        }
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
