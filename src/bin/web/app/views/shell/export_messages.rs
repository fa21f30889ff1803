//! Saves messages with their bodies, from the Export dialog, a step or a list.

use super::export_row::{ExportChoice, ExportRow};
use crate::app::query::{self, Query};
use crate::app::query_sender::QuerySender;
use crate::app::views::browse::messages::filter;
use crate::app::views::widgets::download;
use crate::app::views::{ViewProps, sentence};
use storescope_language::{Language, keys};
use storescope_model::broker::salvage::ExportSummary;
use storescope_model::facts;
use storescope_view::browse::message_export::ExportRequest;
use storescope_view::navigation::route::{StoreState, View};
use storescope_view::results::export;
use web_sys::HtmlInputElement;
use yew::prelude::*;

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
    // The dialog begins with the filter of the list behind it.
    let is_over_list = matches!(view.route.view, View::Messages | View::Losses);
    let listed = is_over_list.then(|| filter::text(view));
    let node = filter_input.clone();
    use_effect_with(listed, move |listed| {
        if let Some(input) = node.cast::<HtmlInputElement>() {
            input.set_value(listed.as_deref().unwrap_or_default());
        }
    });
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
    let request = ExportRequest {
        filters: vec![filter.to_owned()],
        only_lost: scope == ExportScope::Lost,
        is_after_repair: view.state() == StoreState::Repaired,
    };
    match (request.with_options_of_filters()).parse(view.message_filter_fields()) {
        Ok((export, _)) => {
            let earlier = Vec::new();
            let query = query::ExportMessages { export, earlier };
            save_messages(query, FILE_NAME, status, &view.queries);
        }
        Err(word) => {
            let error = (view.language).plain(keys::EXPORTED_BAD_FILTER, &facts! { word = word });
            status.set(MessageExportStatus::Failed(error));
        }
    }
}

/// Downloads the reply to `query` as the file `name`, unless it has no lines.
pub fn save_messages(
    query: impl Query<Reply = Result<(String, ExportSummary), String>>,
    name: &str,
    status: &UseStateHandle<MessageExportStatus>,
    queries: &QuerySender,
) {
    status.set(MessageExportStatus::Exporting);
    let (status, name) = (status.setter(), name.to_owned());
    queries.send(query, move |file| {
        status.set(download_messages(file, &name))
    });
}

pub fn render_status(status: &MessageExportStatus, language: Language) -> Html {
    match status {
        MessageExportStatus::Idle => html! {},
        MessageExportStatus::Exporting => html! { language.text(keys::EXPORT_WORKING) },
        MessageExportStatus::Saved(summary) => {
            let sentences = export::sentences(summary, language);
            html! {
                <span class="messages-saved" data-count={summary.exported.to_string()}>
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

fn download_messages(
    file: Result<(String, ExportSummary), String>,
    name: &str,
) -> MessageExportStatus {
    let saved = file.and_then(|(url, summary)| {
        if summary.exported > 0 || summary.skipped > 0 {
            download::download_url(&url, name).map_err(|error| crate::js::error_message(&error))?;
        }
        Ok(summary)
    });
    saved.map_or_else(MessageExportStatus::Failed, MessageExportStatus::Saved)
}
