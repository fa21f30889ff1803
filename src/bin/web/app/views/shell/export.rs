//! The Export dialog. It offers the report, the capsule (a small export of the analysis that can be
//! reopened), a link and the JSON.

use super::author_notes::render_author_notes;
use super::export_messages::MessageExportForm;
use super::notices;
use crate::app::fetch_outcome_json;
use crate::app::query;
use crate::app::views::widgets::{clipboard, download};
use crate::app::views::{ViewProps, sentence};
use crate::js;
use crate::landing::fetch;
use storescope::facts;
use storescope::language::Language;
use storescope::report::consequences::AuthorNotes;
use storescope::report::{Format, ReportOptions};
use storescope::view_model::navigation::route::{
    INLINE_PREFIX, MAX_INLINE_CAPSULE, Route, StoreSource, View,
};
use yew::prelude::*;

/// The properties of the Export dialog.
#[derive(PartialEq, Properties)]
pub struct ExportProps {
    pub view: ViewProps,
    pub is_open: bool,
    pub close: Callback<()>,
}

/// The id of the control that gets the focus when the dialog opens.
pub const INITIAL_FOCUS_ID: &str = "with-names";

/// The download names are fixed, so that they reveal nothing about the store.
const REPORT_FILE: &str = "storescope-report.html";
const CAPSULE_ZIP_FILE: &str = "storescope-capsule.zip";
const CAPSULE_HTML_FILE: &str = "storescope-capsule.html";
const ALIAS_TABLE_FILE: &str = "storescope-capsule.names.json";

/// The status of the latest export.
#[derive(Clone, PartialEq)]
enum ExportStatus {
    Nothing,
    Waiting,
    Saved,
    Copied,
    /// The analysis was saved as a file that can be reopened. If names were redacted, the value is
    /// the table that maps each replacement name to the real one.
    Capsule(Option<String>),
    /// The exported analysis is too long to embed in a link. The value is its length in characters.
    TooLong(usize),
    /// Copying failed, because the browser allows it only shortly after a click. The value is the
    /// finished text, which a second click copies.
    PressAgain(CopyButton, String),
    Failed(String),
}

/// The buttons that copy to the clipboard.
#[derive(Clone, Copy, PartialEq)]
enum CopyButton {
    Link,
    Report,
}

/// The Export dialog. It stays mounted while closed, so that it keeps the author's notes.
#[component]
pub fn ExportDialog(props: &ExportProps) -> Html {
    let status = use_state(|| ExportStatus::Nothing);
    let notes = use_state(AuthorNotes::default);
    let names = use_state(|| false);
    if !props.is_open {
        return html! {};
    }
    let (view, with_names) = (&props.view, *names);
    let language = view.language;
    let text = |key| language.text(key);
    let toggle_names = {
        let status = status.clone();
        move |_: Event| {
            // Discard any text that is still waiting to be copied, because it was generated with
            // the previous redaction setting.
            status.set(ExportStatus::Nothing);
            names.set(!with_names);
        }
    };
    let waiting = *status == ExportStatus::Waiting;
    let link = {
        let (status, ask) = (status.clone(), view.ask.clone());
        move |_: MouseEvent| {
            if let ExportStatus::PressAgain(CopyButton::Link, link) = &*status {
                return copy_and_set_export_status(CopyButton::Link, link.clone(), status.clone());
            }
            status.set(ExportStatus::Waiting);
            let status = status.clone();
            ask.send(query::ExportLink, move |capsule| match capsule {
                Ok(capsule) if capsule.len() > MAX_INLINE_CAPSULE => {
                    status.set(ExportStatus::TooLong(capsule.len()));
                }
                Ok(capsule) => copy_and_set_export_status(
                    CopyButton::Link,
                    link_with_embedded_analysis(&capsule),
                    status.clone(),
                ),
                Err(why) => status.set(ExportStatus::Failed(why)),
            });
        }
    };
    let choose = |format: Format| {
        let (status, ask, notes) = (status.clone(), view.ask.clone(), notes.clone());
        Callback::from(move |_: MouseEvent| {
            if let ExportStatus::PressAgain(CopyButton::Report, text) = &*status
                && format == Format::Markdown
            {
                return copy_and_set_export_status(
                    CopyButton::Report,
                    text.clone(),
                    status.clone(),
                );
            }
            status.set(ExportStatus::Waiting);
            let status = status.clone();
            let options = report_options(format, language, with_names, &notes);
            ask.send(query::ExportReport { options }, move |report| {
                copy_or_download_report(report, format, &status)
            });
        })
    };
    let export_capsule = |name: &'static str| {
        let (status, ask) = (status.clone(), view.ask.clone());
        Callback::from(move |_: MouseEvent| {
            status.set(ExportStatus::Waiting);
            let (status, ask) = (status.clone(), ask.clone());
            wasm_bindgen_futures::spawn_local(async move {
                let page = match name {
                    CAPSULE_HTML_FILE => fetch::fetch_text("alone.html").await.map(Some),
                    _ => Ok(None),
                };
                match page {
                    Ok(page) => {
                        ask.send(query::ExportCapsule { with_names, page }, move |capsule| {
                            status.set(download_exported_analysis(capsule, name));
                        })
                    }
                    Err(why) => status.set(ExportStatus::Failed(why)),
                }
            });
        })
    };
    let with_view = |act: fn(&ViewProps)| {
        let view = view.clone();
        move |_: MouseEvent| act(&view)
    };
    html! {
        <div class="veil">
            <section id="export-dialog" class="card dialog export" role="dialog" aria-modal="true" aria-labelledby="export-head">
                <h2 id="export-head">{ text("export.open") }</h2>
                if let Some(edits) = notices::describe_edits(view) { <p class="notice edited">{ sentence::render_sentence(&edits) }</p> }
                <label><input id={INITIAL_FOCUS_ID} type="checkbox" checked={with_names} onchange={toggle_names} />{ text("export.names") }</label>
                <section>
                    <h3>{ text("export.report") }</h3>
                    <p>{ text("export.report.holds") }</p>
                    { render_author_notes(&notes, language) }
                    <div class="row">
                        <button id="report-save" class="primary" disabled={waiting} onclick={choose(Format::Html)}>{ text("report.save") }</button>
                        <button id="report-copy" disabled={waiting} onclick={choose(Format::Markdown)}>{ text("report.copy") }</button>
                    </div>
                </section>
                <section>
                    <h3>{ text("export.capsule") }</h3>
                    <p>{ text("export.capsule.holds") }</p>
                    <div class="row">
                        <button id="capsule-save" disabled={waiting} onclick={export_capsule(CAPSULE_ZIP_FILE)}>{ text("capsule.save") }</button>
                        <button id="capsule-page" disabled={waiting} onclick={export_capsule(CAPSULE_HTML_FILE)}>{ text("capsule.page") }</button>
                        if is_page_shareable() && !with_names { <button id="capsule-link" disabled={waiting} onclick={link}>{ text("capsule.link") }</button> }
                        { render_save_name_mapping_button(&status, language) }
                    </div>
                </section>
                if view.loaded.opened.capsule.as_ref().is_none_or(|capsule| capsule.is_whole) { <MessageExportForm ..view.clone() /> }
                <section>
                    <h3>{ text("export.raw") }</h3>
                    <p>{ text("export.raw.holds") }</p>
                    <div class="row">
                        <button id="copy-link" onclick={with_view(copy_current_page_link)}>{ text("action.copy-link") }</button>
                        <button id="copy-json" onclick={with_view(copy_outcome_json)}>{ text("action.copy-json") }</button>
                    </div>
                </section>
                <div class="dialog-buttons">
                    <p id="report-said" class="quiet grow" aria-live="polite">{ status_text(&status, language) }</p>
                    <button id="export-close" onclick={props.close.reform(|_| ())}>{ text("action.close") }</button>
                </div>
            </section>
        </div>
    }
}

/// Copies the link to the current route.
pub fn copy_current_page_link(view: &ViewProps) {
    view.copy.emit(absolute_link(&view.route));
}

/// Fetches the outcome's JSON and copies it.
pub fn copy_outcome_json(view: &ViewProps) {
    let (json, copy) = (fetch_outcome_json(view.ask.clone()), view.copy.clone());
    wasm_bindgen_futures::spawn_local(async move {
        if let Some(json) = json.await {
            copy.emit(json);
        }
    });
}

fn report_options(
    format: Format,
    language: Language,
    with_names: bool,
    notes: &AuthorNotes,
) -> ReportOptions {
    ReportOptions {
        format,
        language,
        made_ms: Some(js_sys::Date::now() as i64),
        with_names,
        words: notes.clone(),
        picture: None,
    }
}

fn download_exported_analysis(
    capsule: Result<(String, Option<String>), String>,
    name: &str,
) -> ExportStatus {
    let saved = capsule.and_then(|(address, names)| {
        let saved = download::download_url(&address, name);
        saved.map_err(|error| js::error_message(&error))?;
        Ok(names)
    });
    match saved {
        Ok(names) => ExportStatus::Capsule(names),
        Err(why) => ExportStatus::Failed(why),
    }
}

/// Renders the button that saves the table from replacement names to real names. The table is for
/// the author and is never part of the redacted export.
fn render_save_name_mapping_button(status: &ExportStatus, language: Language) -> Html {
    let ExportStatus::Capsule(Some(names)) = status else {
        return html! {};
    };
    let names = names.clone();
    let onclick = move |_: MouseEvent| {
        let _ = download::download_text(&names, ALIAS_TABLE_FILE);
    };
    html! { <button id="capsule-names" {onclick}>{ language.text("capsule.names") }</button> }
}

fn status_text(status: &ExportStatus, language: Language) -> String {
    let text = |key| language.text(key).to_owned();
    match status {
        ExportStatus::Nothing => String::new(),
        ExportStatus::Waiting => text("export.working"),
        ExportStatus::Saved => text("report.saved"),
        ExportStatus::Copied => text("report.copied"),
        ExportStatus::Capsule(None) => text("report.saved"),
        ExportStatus::Capsule(Some(_)) => text("capsule.saved"),
        ExportStatus::TooLong(letters) => {
            // Four base64 characters encode three bytes.
            language.plain("capsule.too-long", &facts! { bytes = letters / 4 * 3 })
        }
        ExportStatus::PressAgain(..) => text("report.press-again"),
        ExportStatus::Failed(why) => language.plain("report.failed", &facts! { why = why }),
    }
}

/// Returns true if other people can open this page's URL. A `file:` URL works only locally, and a
/// `storescope open` URL must stay secret.
fn is_page_shareable() -> bool {
    let protocol = web_sys::window().and_then(|window| window.location().protocol().ok());
    let is_private = js::get_property(&js_sys::global(), "storescope-private").is_some();
    protocol.as_deref() != Some("file:") && !is_private
}

/// Returns a link to this page with the encoded capsule (an exported analysis) embedded in it.
fn link_with_embedded_analysis(capsule: &str) -> String {
    absolute_link(
        &Route::new(StoreSource::Capsule(format!("{INLINE_PREFIX}{capsule}")))
            .in_view(View::Result),
    )
}

fn absolute_link(route: &Route) -> String {
    let here = web_sys::window().and_then(|window| window.location().href().ok());
    let here = here.unwrap_or_default();
    let page = here.split('#').next().unwrap_or_default();
    format!("{page}#{}", route.fragment())
}

fn copy_or_download_report(report: String, format: Format, status: &UseStateHandle<ExportStatus>) {
    if format == Format::Markdown {
        return copy_and_set_export_status(CopyButton::Report, report, status.clone());
    }
    status.set(match download::download_text(&report, REPORT_FILE) {
        Ok(()) => ExportStatus::Saved,
        Err(error) => ExportStatus::Failed(js::error_message(&error)),
    });
}

fn copy_and_set_export_status(
    button: CopyButton,
    text: String,
    status: UseStateHandle<ExportStatus>,
) {
    wasm_bindgen_futures::spawn_local(async move {
        status.set(if clipboard::copy_to_clipboard(&text).await {
            ExportStatus::Copied
        } else {
            ExportStatus::PressAgain(button, text)
        });
    });
}
