//! The Export dialog. It offers the report, the capsule (a small export of the analysis that can be
//! reopened), the messages and the picture.

use super::author_notes::render_author_notes;
use super::export_messages::MessageExportForm;
use super::export_row::{ExportChoice, ExportRow};
use super::notices;
use super::report_figures::render_figures;
use super::report_preview::ReportPreview;
use crate::app::cluster::ShownCluster;
use crate::app::fetch_outcome_json;
use crate::app::history::is_page_opened_from_disk;
use crate::app::query;
use crate::app::query_sender::QuerySender;
use crate::app::views::widgets::report_request::{report_options, request_report};
use crate::app::views::widgets::tracks::picture::{self, PictureFormat};
use crate::app::views::widgets::{clipboard, download};
use crate::app::views::{ViewProps, sentence};
use crate::js;
use crate::landing::fetch;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use storescope_language::{Language, keys};
use storescope_model::facts;
use storescope_view::capsule::choices;
use storescope_view::navigation::route::{
    INLINE_PREFIX, MAX_INLINE_CAPSULE, Route, StoreSource, View,
};
use storescope_view::report::consequences::AuthorNotes;
use storescope_view::report::{Figure, Format, ReportOptions};
use yew::prelude::*;

/// The properties of the Export dialog.
#[derive(PartialEq, Properties)]
pub struct ExportProps {
    pub view: ViewProps,
    pub is_open: bool,
    pub opens_preview: bool,
    pub close: Callback<()>,
}

/// The id of the control that gets the focus when the dialog opens.
pub const INITIAL_FOCUS_ID: &str = "with-names";

/// The download names are fixed, so that they reveal nothing about the store.
const REPORT_FILE: &str = "storescope-report.html";
const MARKDOWN_FILE: &str = "storescope-report.md";
const PICTURE_STEM: &str = "storescope-picture";
const CAPSULE_ZIP_FILE: &str = "storescope-capsule.zip";
const CAPSULE_HTML_FILE: &str = "storescope-capsule.html";
const ALIAS_TABLE_FILE: &str = "storescope-capsule.names.json";

/// The status of the latest export.
#[derive(Clone, PartialEq)]
enum ExportStatus {
    Idle,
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

/// The kinds of file in which the analysis can be saved.
#[derive(Clone, Copy)]
enum CapsuleFormat {
    Zip,
    /// A single file that also contains the page that shows the analysis.
    Html,
}

impl CapsuleFormat {
    fn file_name(self) -> &'static str {
        match self {
            Self::Zip => CAPSULE_ZIP_FILE,
            Self::Html => CAPSULE_HTML_FILE,
        }
    }
}

/// The Export dialog. It stays mounted while closed, so that it keeps the author's notes.
#[component]
pub fn ExportDialog(props: &ExportProps) -> Html {
    let status = use_state(|| ExportStatus::Idle);
    let notes = use_state(AuthorNotes::default);
    let with_names = use_state(|| false);
    let figures = use_state(Vec::new);
    let preview = use_state(AttrValue::default);
    let view = &props.view;
    let language = view.language;
    let exporter = Exporter {
        status: status.clone(),
        queries: view.queries.clone(),
        language,
        with_names: *with_names,
        figures: (*figures).clone(),
        preview: preview.clone(),
        cluster: view.shown_cluster(),
        choices: choices::of_route(&view.route),
    };
    // An open preview follows the names, the figures and the nodes. Typed text waits until its
    // field is left, because the worker renders the entire report.
    let (previewer, written) = (exporter.clone(), notes.clone());
    let is_editing = use_state_eq(|| false);
    let set_editing = is_editing.setter();
    use_effect_with(
        (props.is_open, props.opens_preview),
        move |&(_, opens_preview)| set_editing.set(opens_preview),
    );
    let awaits_comparison = view.awaits_comparison();
    let shown = (
        *is_editing && !awaits_comparison,
        *with_names,
        figures.len(),
        exporter.cluster.clone(),
    );
    use_effect_with(shown, move |&(has_preview, ..)| {
        if has_preview {
            previewer.show_preview(&written);
        }
    });
    if !props.is_open {
        return html! {};
    }
    let added_views =
        (!awaits_comparison && exporter.cluster.is_none()).then(|| render_figures(&figures, view));
    let editor = render_report_editor(&exporter, &is_editing, &notes, added_views);
    html! {
        <div class="veil">
            <section id="export-dialog" class="card dialog export" role="dialog" aria-modal="true"
                     aria-labelledby="export-head">
                <div class="export-form">
                    <h2 id="export-head">{ language.text(keys::EXPORT_OPEN) }</h2>
                    if let Some(edits) = notices::describe_edits(view) {
                        <p class="notice edited">{ sentence::render_sentence(&edits) }</p>
                    }
                    if awaits_comparison {
                        <p class="notice" role="status">{ language.text(keys::REPLICAS_WORKING) }</p>
                    }
                    { render_names_checkbox(with_names, keys::EXPORT_NAMES, &exporter) }
                    { render_report_row(&exporter, &notes, view, editor) }
                    { render_capsule_row(&exporter, view) }
                    if view.loaded.has_file_contents() { <MessageExportForm ..view.clone() /> }
                    { render_picture_row(&exporter, view) }
                    <div class="dialog-buttons">
                        <p id="report-said" class="quiet grow" aria-live="polite">
                            { status_text(&status, language) }
                        </p>
                        <button id="export-close" onclick={props.close.reform(|_| ())}>
                            { language.text(keys::ACTION_CLOSE) }
                        </button>
                    </div>
                </div>
                if *is_editing { <ReportPreview report={(*preview).clone()} {language} /> }
            </section>
        </div>
    }
}

#[derive(PartialEq, Properties)]
pub struct ClusterExportProps {
    pub cluster: ShownCluster,
    pub queries: QuerySender,
    pub language: Language,
    pub children: Html,
}

/// The exports of a cluster without an open store, which has no Export dialog.
#[component]
pub fn ClusterExport(props: &ClusterExportProps) -> Html {
    let (language, with_names) = (props.language, use_state(|| false));
    let exporter = Exporter {
        status: use_state(|| ExportStatus::Idle),
        queries: props.queries.clone(),
        language,
        with_names: *with_names,
        figures: Vec::new(),
        preview: use_state(AttrValue::default),
        cluster: Some(props.cluster.clone()),
        choices: String::new(),
    };
    let save_report =
        exporter.on_click(|exporter| exporter.export_report(Format::Html, &AuthorNotes::default()));
    let save_picture = exporter.on_click(|exporter| exporter.save_picture(PictureFormat::Svg));
    let save_capsule = exporter.on_click(|exporter| exporter.save_capsule(CapsuleFormat::Zip));
    html! {
        <section>
            <h3>{ language.text(keys::TO_DO_WRITE_UP) }</h3>
            { render_names_checkbox(with_names, keys::CLUSTER_WITH_NAMES, &exporter) }
            <div class="row">
                <button id="report-save" onclick={save_report}>{ language.text(keys::CLUSTER_SAVE_REPORT) }</button>
                <button id="picture-save" onclick={save_picture}>{ language.text(keys::PICTURE_SAVE) }</button>
                <button id="capsule-save" onclick={save_capsule}>{ language.text(keys::CLUSTER_SAVE_CAPSULE) }</button>
                { render_save_name_mapping_button(&exporter.status, language) }
            </div>
            <p id="report-said" class="quiet" role="status">{ status_text(&exporter.status, language) }</p>
            { props.children.clone() }
        </section>
    }
}

/// Renders the checkbox that keeps the real names in the exports.
fn render_names_checkbox(
    with_names: UseStateHandle<bool>,
    label_key: &'static str,
    exporter: &Exporter,
) -> Html {
    let checked = *with_names;
    let status = exporter.status.clone();
    let onchange = move |_: Event| {
        // Discard any text that is still waiting to be copied, because it was generated with
        // the previous redaction setting.
        status.set(ExportStatus::Idle);
        with_names.set(!checked);
    };
    html! {
        <label>
            <input id={INITIAL_FOCUS_ID} type="checkbox" {checked} {onchange} />
            { " " }{ exporter.language.text(label_key) }
        </label>
    }
}

/// Renders the fold that shows the preview, with the fields for the author's notes and figures.
fn render_report_editor(
    exporter: &Exporter,
    is_editing: &UseStateHandle<bool>,
    notes: &UseStateHandle<AuthorNotes>,
    figures: Option<Html>,
) -> Html {
    let (is_open, set_open) = (**is_editing, is_editing.setter());
    let (previewer, written) = (exporter.clone(), notes.clone());
    html! {
        <>
            <button id="report-edit" class="plain link" aria-expanded={is_open.to_string()}
                    onclick={move |_| set_open.set(!is_open)}>
                { exporter.language.text(keys::EXPORT_EDIT) }
            </button>
            if is_open {
                <div onchange={move |_| previewer.show_preview(&written)}>
                    { render_author_notes(notes, exporter.language) }
                    { figures }
                </div>
            }
        </>
    }
}

fn render_report_row(
    exporter: &Exporter,
    notes: &UseStateHandle<AuthorNotes>,
    view: &ViewProps,
    editor: Html,
) -> Html {
    let with_notes = |export: fn(&Exporter, &AuthorNotes)| {
        let notes = notes.clone();
        exporter.on_click(move |exporter| export(exporter, &notes))
    };
    let save_html = with_notes(|exporter, notes| exporter.export_report(Format::Html, notes));
    let save_markdown = with_notes(Exporter::save_markdown);
    let copy_text = with_notes(|exporter, notes| exporter.export_report(Format::Markdown, notes));
    let is_busy = exporter.is_waiting() || view.awaits_comparison();
    let (view, notes) = (view.clone(), notes.clone());
    let copy_json = exporter.on_click(move |exporter| exporter.copy_json(&view, &notes));
    let choices = vec![
        ExportChoice::file("html", keys::EXPORT_AS_HTML, save_html),
        ExportChoice::file("markdown", keys::EXPORT_AS_MARKDOWN, save_markdown),
        ExportChoice::clipboard("text", keys::EXPORT_AS_TEXT, copy_text),
        ExportChoice::clipboard("json", keys::EXPORT_AS_JSON, copy_json),
    ];
    html! {
        <ExportRow name="report" title_key={keys::EXPORT_REPORT} about_key={keys::EXPORT_REPORT_HOLDS}
                   {choices} {is_busy} language={exporter.language}>
            { editor }
        </ExportRow>
    }
}

/// After a redacted export, this row also offers the table of the replaced names.
fn render_capsule_row(exporter: &Exporter, view: &ViewProps) -> Html {
    let save_as = |format| exporter.on_click(move |exporter| exporter.save_capsule(format));
    let mut choices = vec![
        ExportChoice::file("zip", keys::EXPORT_AS_ZIP, save_as(CapsuleFormat::Zip)),
        ExportChoice::file("html", keys::EXPORT_AS_HTML, save_as(CapsuleFormat::Html)),
    ];
    // A link always holds a capsule with redacted names.
    if is_page_shareable() && !exporter.with_names {
        let copy = exporter.on_click(Exporter::copy_capsule_link);
        choices.push(ExportChoice::clipboard("link", keys::EXPORT_AS_LINK, copy));
    }
    let is_busy = exporter.is_waiting() || view.awaits_comparison();
    let view = view.clone();
    let copy = Callback::from(move |_| copy_current_page_link(&view));
    choices.push(ExportChoice::clipboard("view", keys::EXPORT_AS_VIEW, copy));
    html! {
        <ExportRow name="capsule" title_key={keys::EXPORT_CAPSULE} about_key={keys::EXPORT_CAPSULE_HOLDS}
                   {choices} {is_busy} language={exporter.language}>
            { render_save_name_mapping_button(&exporter.status, exporter.language) }
        </ExportRow>
    }
}

fn render_picture_row(exporter: &Exporter, view: &ViewProps) -> Html {
    let save_as = |format| exporter.on_click(move |exporter| exporter.save_picture(format));
    let choices = vec![
        ExportChoice::file("png", keys::EXPORT_AS_PNG, save_as(PictureFormat::Png)),
        ExportChoice::file("svg", keys::EXPORT_AS_SVG, save_as(PictureFormat::Svg)),
    ];
    html! {
        <ExportRow name="picture" title_key={keys::EXPORT_PICTURE} about_key={keys::EXPORT_PICTURE_HOLDS}
                   {choices} is_busy={exporter.is_waiting() || view.awaits_comparison()} language={exporter.language} />
    }
}

/// Runs the exports that a worker generates, and keeps the dialog's status up to date.
#[derive(Clone)]
struct Exporter {
    status: UseStateHandle<ExportStatus>,
    queries: QuerySender,
    language: Language,
    with_names: bool,
    figures: Vec<Figure>,
    preview: UseStateHandle<AttrValue>,
    cluster: Option<ShownCluster>,
    choices: String,
}

impl Exporter {
    fn is_waiting(&self) -> bool {
        *self.status == ExportStatus::Waiting
    }

    fn on_click(&self, action: impl Fn(&Self) + 'static) -> Callback<MouseEvent> {
        let exporter = self.clone();
        Callback::from(move |_| action(&exporter))
    }

    /// Requests the report of all nodes if those are shown, and otherwise that of the open store.
    fn request_report(&self, options: ReportOptions, on_report: impl Fn(String) + 'static) {
        // The author's figures belong to the document, and not to its picture.
        let figures = match options.format {
            Format::Svg => Vec::new(),
            _ => self.figures.clone(),
        };
        request_report(
            &self.queries,
            self.cluster.as_ref(),
            options,
            figures,
            on_report,
        );
    }

    fn show_preview(&self, notes: &AuthorNotes) {
        let preview = self.preview.setter();
        // The former preview may differ in its names from the report that would be saved now.
        preview.set(AttrValue::default());
        let options = report_options(Format::Html, self.language, self.with_names, notes);
        self.request_report(options, move |report| preview.set(report.into()));
    }

    /// Downloads the report, or copies it if the format is Markdown.
    fn export_report(&self, format: Format, notes: &AuthorNotes) {
        let status = self.status.clone();
        if let ExportStatus::PressAgain(CopyButton::Report, text) = &*self.status
            && format == Format::Markdown
        {
            return copy_and_set_export_status(CopyButton::Report, text.clone(), status);
        }
        status.set(ExportStatus::Waiting);
        let options = report_options(format, self.language, self.with_names, notes);
        self.request_report(options, move |report| {
            copy_or_download_report(report, format, &status)
        });
    }

    /// Copies the JSON of all nodes or of the open store. Both have the real names.
    fn copy_json(&self, view: &ViewProps, notes: &AuthorNotes) {
        if self.cluster.is_none() {
            return copy_outcome_json(view);
        }
        let copy = view.copy.clone();
        let options = report_options(Format::Json, self.language, true, notes);
        self.request_report(options, move |json| copy.emit(json));
    }

    /// Downloads the report as one Markdown file, which has its picture in a `data:` URL.
    fn save_markdown(&self, notes: &AuthorNotes) {
        let (status, exporter) = (self.status.clone(), self.clone());
        status.set(ExportStatus::Waiting);
        let options = report_options(Format::Svg, self.language, self.with_names, notes);
        let markdown = ReportOptions {
            format: Format::Markdown,
            ..options.clone()
        };
        self.request_report(options, move |svg| {
            let options = ReportOptions {
                picture: Some(format!(
                    "data:image/svg+xml;base64,{}",
                    STANDARD.encode(svg)
                )),
                ..markdown.clone()
            };
            let status = status.clone();
            exporter.request_report(options, move |report| {
                status.set(download_report(&report, MARKDOWN_FILE))
            });
        });
    }

    fn save_picture(&self, format: PictureFormat) {
        let status = self.status.setter();
        status.set(ExportStatus::Waiting);
        let notes = AuthorNotes::default();
        let options = report_options(Format::Svg, self.language, self.with_names, &notes);
        self.request_report(options, move |svg| {
            let status = status.clone();
            wasm_bindgen_futures::spawn_local(async move {
                let saved = picture::save(svg, format, PICTURE_STEM).await;
                status.set(saved.map_or_else(ExportStatus::Failed, |()| ExportStatus::Saved));
            });
        });
    }

    /// Copies a link that contains the exported analysis, unless that is too long.
    fn copy_capsule_link(&self) {
        let status = self.status.clone();
        if let ExportStatus::PressAgain(CopyButton::Link, link) = &*self.status {
            return copy_and_set_export_status(CopyButton::Link, link.clone(), status);
        }
        status.set(ExportStatus::Waiting);
        let on_reply = move |reply: Result<String, String>| match reply {
            Ok(capsule) if capsule.len() > MAX_INLINE_CAPSULE => {
                status.set(ExportStatus::TooLong(capsule.len()));
            }
            Ok(capsule) => {
                let link = link_with_embedded_analysis(&capsule);
                copy_and_set_export_status(CopyButton::Link, link, status.clone());
            }
            Err(error) => status.set(ExportStatus::Failed(error)),
        };
        match self.cluster.as_ref().map(ShownCluster::to_shared) {
            Some(cluster) => (self.queries).send(query::ExportClusterLink { cluster }, on_reply),
            None => {
                let choices = self.choices.clone();
                self.queries.send(query::ExportLink { choices }, on_reply);
            }
        }
    }

    /// Downloads the exported analysis.
    fn save_capsule(&self, format: CapsuleFormat) {
        let Self {
            status,
            queries,
            with_names,
            cluster,
            choices,
            ..
        } = self.clone();
        status.set(ExportStatus::Waiting);
        wasm_bindgen_futures::spawn_local(async move {
            let page = match format {
                CapsuleFormat::Html => fetch::fetch_text("alone.html").await.map(Some),
                CapsuleFormat::Zip => Ok(None),
            };
            let page = match page {
                Ok(page) => page,
                Err(error) => return status.set(ExportStatus::Failed(error)),
            };
            let save = move |capsule| {
                status.set(download_exported_analysis(capsule, format.file_name()));
            };
            match cluster.as_ref().map(ShownCluster::to_shared) {
                Some(cluster) => queries.send(
                    query::ExportClusterCapsule {
                        cluster,
                        with_names,
                        page,
                    },
                    save,
                ),
                None => queries.send(
                    query::ExportCapsule {
                        with_names,
                        page,
                        choices,
                    },
                    save,
                ),
            }
        });
    }
}

/// Copies the link to the current route.
pub fn copy_current_page_link(view: &ViewProps) {
    view.copy.emit(absolute_link(&view.route));
}

/// Fetches the outcome's JSON and copies it.
pub fn copy_outcome_json(view: &ViewProps) {
    let json = fetch_outcome_json(view.queries.clone());
    let copy = view.copy.clone();
    wasm_bindgen_futures::spawn_local(async move {
        if let Some(json) = json.await {
            copy.emit(json);
        }
    });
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
fn render_save_name_mapping_button(
    status: &UseStateHandle<ExportStatus>,
    language: Language,
) -> Html {
    let ExportStatus::Capsule(Some(names)) = &**status else {
        return html! {};
    };
    let names = names.clone();
    let status = status.setter();
    let onclick = move |_: MouseEvent| {
        if let Err(error) = download::download_text(&names, ALIAS_TABLE_FILE) {
            status.set(ExportStatus::Failed(js::error_message(&error)));
        }
    };
    html! { <button id="capsule-names" {onclick}>{ language.text(keys::CAPSULE_NAMES) }</button> }
}

fn status_text(status: &ExportStatus, language: Language) -> String {
    let text = |key| language.text(key).to_owned();
    match status {
        ExportStatus::Idle => String::new(),
        ExportStatus::Waiting => text(keys::EXPORT_WORKING),
        ExportStatus::Saved => text(keys::REPORT_SAVED),
        ExportStatus::Copied => text(keys::REPORT_ON_CLIPBOARD),
        ExportStatus::Capsule(None) => text(keys::REPORT_SAVED),
        ExportStatus::Capsule(Some(_)) => text(keys::CAPSULE_SAVED),
        ExportStatus::TooLong(letters) => {
            // Four base64 characters encode three bytes.
            language.plain(keys::CAPSULE_TOO_LONG, &facts! { bytes = letters / 4 * 3 })
        }
        ExportStatus::PressAgain(..) => text(keys::REPORT_PRESS_AGAIN),
        ExportStatus::Failed(reason) => {
            language.plain(keys::REPORT_FAILED, &facts! { why = reason })
        }
    }
}

/// Returns true if other people can open this page's URL. A `file:` URL works only locally, and a
/// `storescope open` URL must stay secret.
fn is_page_shareable() -> bool {
    let is_private = js::get_property(&js_sys::global(), "storescope-private").is_some();
    !is_page_opened_from_disk() && !is_private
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
    status.set(download_report(&report, REPORT_FILE));
}

fn download_report(report: &str, name: &str) -> ExportStatus {
    match download::download_text(report, name) {
        Ok(()) => ExportStatus::Saved,
        Err(error) => ExportStatus::Failed(js::error_message(&error)),
    }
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
