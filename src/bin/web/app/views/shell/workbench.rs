//! The frame around an open store. It shows the current view and the dialogs, and handles the keys
//! that work in every view.

use super::export::{self, ExportDialog};
use super::help::{self, render_shortcuts_dialog};
use super::inventory::{self, FileActions};
use super::node_menu::render_node_notice;
use super::notices::{render_notices, render_quick_notice, render_repaired_notice};
use super::palette::{self, CommandPalette};
use super::settings::SettingsDialog;
use super::tabs::render_view_tabs;
use crate::app::query;
use crate::app::query_sender::ComparisonWorkerEvent;
use crate::app::state::{PtrEqRc, RepairedStore};
use crate::app::views::ViewProps;
use crate::app::views::browse::files::FilesView;
use crate::app::views::browse::lists::QueueOrIndexView;
use crate::app::views::browse::messages::MessagesView;
use crate::app::views::browse::partitions::PartitionsView;
use crate::app::views::compare::background_runs::{
    self, BackgroundJob, BackgroundRunMsg, BackgroundSimulationQueue,
};
use crate::app::views::compare::releases::ReleaseComparison;
use crate::app::views::compare::run_progress::BackgroundRunProps;
use crate::app::views::consumers::ConsumerOffsetsView;
use crate::app::views::lab::crash_lab::DamageSimulatorView;
use crate::app::views::lab::lesson::LessonView;
use crate::app::views::recovery::RecoveryScreen;
use crate::app::views::recovery::plans::PlansView;
use crate::app::views::widgets::clipboard;
use crate::app::views::widgets::focus::{self, element_by_id, focus_by_id, focused_element};
use crate::app::views::widgets::keyboard::{is_shortcut_key, listen_to_keys};
use crate::app::views::widgets::term_tooltips::TermTooltip;
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use storescope_language::{Language, keys};
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::facts;
use storescope_model::result::outcome::LARGE_LOG_BYTES;
use storescope_model::result::plan::Plan;
use storescope_view::diagram::tracks::axis;
use storescope_view::layout::timeline;
use storescope_view::navigation::palette::{COPY_JSON_BUTTON, COPY_LINK_BUTTON, PaletteAction};
use storescope_view::navigation::route::{Route, StoreState, View};
use storescope_view::navigation::sections::PageSection;
use web_sys::{HtmlElement, KeyboardEvent, KeyboardEventInit};
use yew::prelude::*;

/// The properties of the screen that frames all views of an open store.
#[derive(PartialEq, Properties)]
pub struct OpenStoreScreenProps {
    pub view: ViewProps,
    pub files: FileActions,
    /// The checked and total bytes, while a worker checks that the files' unused space holds only
    /// zeros. The result is provisional until then.
    pub verification_progress: Option<(u64, u64)>,
    /// True if the user has cancelled the recovery worker. Background jobs, such as the search for
    /// repair plans, then start only on request.
    pub is_cancelled: bool,
    /// The plans that stay if the user has cancelled the search in the rest of the log.
    pub quick_plans: Option<PtrEqRc<Vec<Plan>>>,
    pub dialog: Option<Dialog>,
    pub set_dialog: Callback<Option<Dialog>>,
    pub simulate_repair: Callback<Callback<RepairedStore>>,
}

/// A user action or a worker reply that concerns all the views.
pub enum Msg {
    ShowView(View),
    ToggleDialog(Dialog),
    CloseDialog,
    ToggleAlone,
    RunAction(PaletteAction),
    Copy(String),
    ReportCopy(CopyOutcome),
    HideToast,
    Key(KeyboardEvent),
    Background(BackgroundRunMsg),
    RequestOffsets,
    OffsetsLoaded(Result<PtrEqRc<ConsumerOffsets>, String>),
    Repaired(RepairedStore),
}

/// The result of a request to copy to the clipboard.
pub enum CopyOutcome {
    Copied(String),
    NothingToCopy,
    Refused,
}

impl CopyOutcome {
    fn toast_text(&self, language: Language) -> String {
        match self {
            Self::Copied(text) => {
                let facts = facts! { text = shorten_for_toast(text) };
                language.plain(keys::COPIED_WHAT, &facts)
            }
            Self::NothingToCopy => language.text(keys::COPIED_NONE).to_owned(),
            Self::Refused => language.text(keys::COPIED_REFUSED).to_owned(),
        }
    }
}

/// A modal dialog.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Dialog {
    Export,
    /// The Export dialog, with a preview of the report.
    ReportPreview,
    Files,
    Help,
    Palette,
    Settings,
}

impl Dialog {
    /// Returns the id of the element that gets the focus when the dialog opens.
    fn initial_focus_id(self) -> &'static str {
        match self {
            Self::Export | Self::ReportPreview => export::INITIAL_FOCUS_ID,
            Self::Files => inventory::CLOSE_BUTTON_ID,
            Self::Help => help::CLOSE_BUTTON_ID,
            Self::Palette => palette::QUERY_FIELD_ID,
            Self::Settings => "release",
        }
    }
}

/// The component that owns the state which the views of one store share.
pub struct OpenStoreScreen {
    /// True if the user wants the advice for the open store without the other nodes.
    is_alone: bool,
    /// True if a dialog has just opened and must take the focus.
    dialog_needs_focus: bool,
    focus_before_dialog: Option<HtmlElement>,
    /// A shortcut chosen in the palette. It waits until the palette has closed, because shortcuts
    /// are disabled while a dialog is open.
    action_after_dialog: Option<PaletteAction>,
    /// The toast at the bottom of the page, and the timer that hides it.
    toast: Option<(String, Timeout)>,
    background: BackgroundSimulationQueue,
    /// The bytes that the running background simulation has read so far, and the total to read.
    progress: Option<(u64, u64)>,
    /// True once the consumer offsets have been requested, so that the worker is asked only once,
    /// however many views need them.
    has_requested_offsets: bool,
    consumer_offsets: Option<Result<PtrEqRc<ConsumerOffsets>, String>>,
    has_requested_repaired: bool,
    repaired: Option<RepairedStore>,
    /// The timer that starts the background simulations (repair plans and other releases) after the
    /// first render.
    _background_timer: Option<Timeout>,
    copy: Callback<String>,
    _keys: Option<EventListener>,
}

impl Component for OpenStoreScreen {
    type Message = Msg;
    type Properties = OpenStoreScreenProps;

    fn create(ctx: &Context<Self>) -> Self {
        Self {
            is_alone: false,
            dialog_needs_focus: false,
            focus_before_dialog: None,
            action_after_dialog: None,
            toast: None,
            background: BackgroundSimulationQueue::idle(
                ctx.props().is_cancelled,
                ctx.props().quick_plans.clone(),
            ),
            progress: None,
            has_requested_offsets: false,
            consumer_offsets: None,
            has_requested_repaired: false,
            repaired: None,
            _background_timer: schedule_background_jobs(ctx),
            copy: ctx.link().callback(Msg::Copy),
            _keys: listen_to_keys(ctx.link().callback(Msg::Key)),
        }
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &OpenStoreScreenProps) -> bool {
        match (old.dialog, ctx.props().dialog) {
            (None, Some(_)) => self.focus_before_dialog = focused_element(),
            (Some(_), None) => {
                if let Some(focus_before_dialog) = self.focus_before_dialog.take() {
                    // If the element has been removed, the focus stays on the document.
                    let _ = focus_before_dialog.focus();
                }
            }
            _ => {}
        }
        self.is_alone &= old.view.route.node == ctx.props().view.route.node;
        self.dialog_needs_focus |= old.dialog != ctx.props().dialog;
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        if ctx.props().view.route.state == StoreState::Repaired {
            self.request_repaired_once(ctx);
        }
        if std::mem::take(&mut self.dialog_needs_focus)
            && let Some(dialog) = ctx.props().dialog
        {
            focus_by_id(dialog.initial_focus_id());
        }
        if ctx.props().dialog.is_none()
            && let Some(action) = self.action_after_dialog.take()
        {
            run_palette_action(&self.view_props(ctx), action);
        }
    }

    fn destroy(&mut self, ctx: &Context<Self>) {
        ctx.props().view.comparison_worker.stop();
    }

    /// Applies a message, and returns true if the screen must be rendered again.
    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let props = ctx.props();
        match msg {
            Msg::ShowView(view) => {
                props.view.navigate_to(props.view.route.in_view(view));
                false
            }
            Msg::ToggleDialog(dialog) => {
                let is_open = props.dialog == Some(dialog);
                props.set_dialog.emit((!is_open).then_some(dialog));
                false
            }
            Msg::ToggleAlone => {
                self.is_alone = !self.is_alone;
                true
            }
            Msg::CloseDialog => {
                props.set_dialog.emit(None);
                false
            }
            // Shortcuts are disabled while a dialog is open, so wait until the palette has closed.
            Msg::RunAction(action @ PaletteAction::Key(_)) => {
                self.action_after_dialog = Some(action);
                true
            }
            Msg::RunAction(action) => {
                run_palette_action(&self.view_props(ctx), action);
                false
            }
            Msg::Copy(text) => {
                ctx.link().send_future(copy_and_report(text));
                false
            }
            Msg::ReportCopy(outcome) => {
                self.show_toast(ctx, outcome.toast_text(props.view.language));
                true
            }
            Msg::HideToast => self.toast.take().is_some(),
            Msg::Background(msg) => self.update_background_jobs(ctx, msg),
            Msg::RequestOffsets => {
                self.request_offsets_once(ctx);
                false
            }
            Msg::OffsetsLoaded(offsets) => {
                self.consumer_offsets = Some(offsets);
                true
            }
            Msg::Repaired(repaired) => {
                self.repaired = Some(repaired);
                true
            }
            Msg::Key(event) if event.key() == "Tab" => {
                focus::keep_tab_in_dialog(&event);
                false
            }
            Msg::Key(event) => {
                if let Some(msg) = action_for_key(&event, props) {
                    event.prevent_default();
                    ctx.link().send_message(msg);
                }
                false
            }
        }
    }

    /// Renders the current view with its notices and tabs, and the dialogs, tooltip and toast.
    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = self.view_props(ctx);
        let current_view = props.loaded.requested_view_or_fallback(props.route.view);
        // The list of losses has its own choice between the two outcomes.
        let browses = PageSection::containing(current_view) == Some(PageSection::Browse)
            && current_view != View::Losses;
        let repaired = props.after_repair().filter(|_| browses);
        let key = if repaired.is_some() { "repaired" } else { "" };
        let shown = repaired.unwrap_or_else(|| props.clone());
        let OpenStoreScreenProps {
            files,
            verification_progress,
            dialog,
            ..
        } = ctx.props();
        let is_export_open = matches!(dialog, Some(Dialog::Export | Dialog::ReportPreview));
        html! {
            <>
                <main class="workbench" data-shown={current_view.id()}>
                    { render_notices(&props, *verification_progress) }
                    { render_quick_notice(&props, ctx.link().callback(|_| Msg::Background(BackgroundRunMsg::Enqueue(BackgroundJob::Plans)))) }
                    { inventory::render_inventory_notice(&props, files) }
                    { render_node_notice(&ctx.props().view, self.is_alone, ctx.link().callback(|_| Msg::ToggleAlone)) }
                    { render_repaired_notice(&shown) }
                    { render_view_tabs(&shown, current_view) }
                    <><key={key}>{ self.render_current_view(ctx, shown.clone(), current_view) }</></>
                </main>
                { render_dialog(ctx, &props) }
                <ExportDialog view={props} is_open={is_export_open}
                    opens_preview={*dialog == Some(Dialog::ReportPreview)}
                    close={ctx.link().callback(|()| Msg::CloseDialog)} />
                <TermTooltip language={ctx.props().view.language} />
                { self.render_toast() }
            </>
        }
    }
}

/// Copies a text to the clipboard, and returns the message that reports the result.
async fn copy_and_report(text: String) -> Msg {
    if clipboard::copy_to_clipboard(&text).await {
        Msg::ReportCopy(CopyOutcome::Copied(text))
    } else {
        Msg::ReportCopy(CopyOutcome::Refused)
    }
}

/// Starts the background jobs that suit the store after a short delay. Returns `None` if the store
/// is unreadable, or the user has cancelled the recovery worker.
fn schedule_background_jobs(ctx: &Context<OpenStoreScreen>) -> Option<Timeout> {
    let loaded = &ctx.props().view.loaded;
    if !background_runs::recovery_reached_verdict(loaded) || ctx.props().is_cancelled {
        return None;
    }
    let link = ctx.link().clone();
    let is_unmodified = !loaded.is_simulation();
    let has_files = loaded.has_file_contents();
    let is_large = loaded.outcome.ledger.total.bytes > LARGE_LOG_BYTES;
    let is_small = BackgroundSimulationQueue::should_auto_compare_releases(loaded);
    Some(crate::app::pending::timeout(
        BACKGROUND_DELAY_MS,
        move || {
            let enqueue = |job| link.send_message(Msg::Background(BackgroundRunMsg::Enqueue(job)));
            if is_small {
                link.send_message(Msg::RequestOffsets);
            }
            // The recommended action depends on the repair plans, so they are simulated for a store
            // of any size.
            if is_unmodified {
                if is_large {
                    enqueue(BackgroundJob::QuickPlans);
                }
                enqueue(BackgroundJob::Plans);
            }
            if is_small && has_files {
                enqueue(BackgroundJob::ReleaseGroups);
            }
        },
    ))
}

fn all_views(props: &ViewProps) -> Vec<View> {
    let views = PageSection::TABS
        .into_iter()
        .flat_map(|section| props.loaded.available_views_in_section(section));
    views.chain([View::Releases]).collect()
}

impl OpenStoreScreen {
    /// Forwards a message to the queue of background jobs, and records their progress. Returns true
    /// if the screen must be rendered again.
    fn update_background_jobs(&mut self, ctx: &Context<Self>, msg: BackgroundRunMsg) -> bool {
        if let BackgroundRunMsg::Worker(event) = &msg {
            self.progress = match event {
                ComparisonWorkerEvent::Progress { bytes, of } => Some((*bytes, *of)),
                _ => None,
            };
        }
        let on_event = ctx
            .link()
            .callback(|event| Msg::Background(BackgroundRunMsg::Worker(event)));
        let was_quick = self.background.is_quick;
        let has_changed = self.background.update(msg, &ctx.props().view, on_event);
        if was_quick && !self.background.is_quick {
            // The complete plans can advise another repair.
            (self.repaired, self.has_requested_repaired) = (None, false);
        }
        let shows_progress = matches!(ctx.props().view.route.view, View::Releases | View::Plans);
        has_changed || shows_progress
    }

    fn request_offsets_once(&mut self, ctx: &Context<Self>) {
        if self.has_requested_offsets {
            return;
        }
        self.has_requested_offsets = true;
        let link = ctx.link().clone();
        ctx.props().view.queries.send(query::Offsets, move |reply| {
            let offsets = reply.map(|offsets| PtrEqRc(offsets.into()));
            link.send_message(Msg::OffsetsLoaded(offsets));
        });
    }

    fn request_repaired_once(&mut self, ctx: &Context<Self>) {
        if !self.has_requested_repaired && self.view_props(ctx).awaits_repair() {
            self.has_requested_repaired = true;
            let reply = ctx.link().callback(Msg::Repaired);
            ctx.props().simulate_repair.emit(reply);
        }
    }

    fn view_props(&self, ctx: &Context<Self>) -> ViewProps {
        let view = &ctx.props().view;
        let is_alone = self.is_alone
            || view.differs_from_comparison()
            || !view.loaded.options.has_no_store_edits();
        ViewProps {
            copy: self.copy.clone(),
            add_files: ctx.props().files.add.clone(),
            cluster: view.cluster.clone().filter(|_| !is_alone),
            background: self.background.clone(),
            consumer_offsets: self.consumer_offsets.clone(),
            open_dialog: ctx.props().set_dialog.reform(Some),
            repaired: self.repaired.clone(),
            request_offsets: ctx.link().callback(|()| Msg::RequestOffsets),
            ..ctx.props().view.clone()
        }
    }

    /// Renders the component of `view`, after a hidden heading if it needs one.
    fn render_current_view(&self, ctx: &Context<Self>, props: ViewProps, view: View) -> Html {
        let run_props = || BackgroundRunProps {
            view: props.clone(),
            progress: self.progress,
            job_queue: ctx.link().callback(Msg::Background),
        };
        // Add a heading for screen readers, except where the verdict serves as the heading.
        let heading =
            (view.screen() != View::Result).then(|| props.broker_specific_text(view.title()));
        let content = match view {
            View::Result | View::Recovery | View::Check | View::Report => {
                html! { <RecoveryScreen ..props /> }
            }
            // The edited copy stays open until the lesson's own store has been recovered again.
            View::Lesson if !props.loaded.options.has_no_store_edits() => html! {},
            View::Lesson => html! { <LessonView ..props /> },
            View::Lab => html! { <DamageSimulatorView ..props /> },
            View::Partitions => html! { <PartitionsView ..props /> },
            View::Files | View::Bytes => html! { <FilesView ..props /> },
            View::Messages | View::Losses => html! { <MessagesView ..props /> },
            View::Queues | View::Index => html! { <QueueOrIndexView ..props /> },
            View::Positions => html! { <ConsumerOffsetsView ..props /> },
            View::Plans => html! { <PlansView ..run_props() /> },
            View::Releases => html! { <ReleaseComparison ..run_props() /> },
        };
        html! {
            <>
                if let Some(heading) = heading { <h1 class="visually-hidden">{ heading }</h1> }
                { content }
            </>
        }
    }

    /// Renders the toast's live region, which stays in the document while it is empty.
    fn render_toast(&self) -> Html {
        let class = classes!("said", self.toast.is_some().then_some("on"));
        let text = self.toast.as_ref().map_or("", |(text, _)| text.as_str());
        html! { <div id="said" {class} role="status">{ text }</div> }
    }

    fn show_toast(&mut self, ctx: &Context<Self>, text: String) {
        let link = ctx.link().clone();
        let hide_timer = Timeout::new(TOAST_MS, move || link.send_message(Msg::HideToast));
        self.toast = Some((text, hide_timer));
    }
}

fn render_dialog(ctx: &Context<OpenStoreScreen>, props: &ViewProps) -> Html {
    let link = ctx.link();
    match ctx.props().dialog {
        Some(Dialog::Files) => inventory::render_files_dialog(
            props,
            &ctx.props().files,
            link.callback(|_| Msg::CloseDialog),
        ),
        Some(Dialog::Help) => {
            render_shortcuts_dialog(props.language, link.callback(|_| Msg::CloseDialog))
        }
        Some(Dialog::Settings) => html! {
            <SettingsDialog view={props.clone()} close={link.callback(|()| Msg::CloseDialog)} />
        },
        Some(Dialog::Palette) => html! {
            <CommandPalette view={props.clone()} views={all_views(props)}
                on_action={link.callback(Msg::RunAction)}
                close={link.callback(|()| Msg::CloseDialog)} />
        },
        // The Export dialog stays mounted, so that it keeps what the user has typed.
        Some(Dialog::Export | Dialog::ReportPreview) | None => {
            html! {}
        }
    }
}

/// Returns the action for a key that works in every view. While a dialog is open, only the
/// palette's key and the keys that close the dialog work.
fn action_for_key(event: &KeyboardEvent, props: &OpenStoreScreenProps) -> Option<Msg> {
    let key = event.key();
    if key == "Escape" && props.dialog.is_some() {
        return Some(Msg::CloseDialog);
    }
    if is_palette_key(event) {
        return Some(Msg::ToggleDialog(Dialog::Palette));
    }
    if !is_shortcut_key(event) {
        return None;
    }
    match key.as_str() {
        "?" if props.dialog.is_none_or(|dialog| dialog == Dialog::Help) => {
            Some(Msg::ToggleDialog(Dialog::Help))
        }
        _ if props.dialog.is_some() => None,
        "c" => Some(copy_action(clipboard::value_to_copy())),
        "C" => Some(copy_action(clipboard::row_to_copy())),
        // The tracks zoom out with this key.
        "s" if element_by_id("timeline").is_some() => None,
        "s" | "S" if props.view.loaded.has_file_contents() => {
            Some(Msg::ToggleDialog(Dialog::Settings))
        }
        other => view_for_digit(other, &props.view).map(Msg::ShowView),
    }
}

/// Returns the action that copies `text`, or that says that there is nothing to copy.
fn copy_action(text: Option<String>) -> Msg {
    text.map_or(Msg::ReportCopy(CopyOutcome::NothingToCopy), Msg::Copy)
}

/// Returns the first view of the section that a digit selects. Sections are counted from 1.
fn view_for_digit(digit: &str, props: &ViewProps) -> Option<View> {
    let index = digit.parse::<usize>().ok()?.checked_sub(1)?;
    let section = *PageSection::TABS.get(index)?;
    props.loaded.available_views_in_section(section).next()
}

/// Returns true for Ctrl+K or Cmd+K.
fn is_palette_key(event: &KeyboardEvent) -> bool {
    (event.ctrl_key() || event.meta_key())
        && !event.alt_key()
        && event.key().eq_ignore_ascii_case("k")
}

/// Carries out the command that the user chose in the palette.
fn run_palette_action(props: &ViewProps, action: PaletteAction) {
    let route = &props.route;
    match action {
        PaletteAction::View(view) => props.navigate_to(route.in_view(view)),
        PaletteAction::Key(key) => dispatch_synthetic_key_press(key),
        // These two are formats in the Export dialog, so they have no button to click.
        PaletteAction::Button(COPY_JSON_BUTTON) => export::copy_outcome_json(props),
        PaletteAction::Button(COPY_LINK_BUTTON) => export::copy_current_page_link(props),
        PaletteAction::Button(id) => {
            if let Some(button) = element_by_id(id) {
                button.click();
            }
        }
        PaletteAction::Step(step) => props.navigate_to(route.at_step(step)),
        PaletteAction::Offset(offset) => props.navigate_to(route_to_log_offset(props, offset)),
        PaletteAction::Filter(view, text) => props.navigate_to(route.in_filtered(view, text)),
    }
}

/// Returns the route to the timeline, zoomed in on a log offset that is also selected.
fn route_to_log_offset(props: &ViewProps, offset: i64) -> Route {
    let ViewProps { loaded, route, .. } = props;
    let input = loaded.diagram_input(props.language);
    let log = route
        .partition
        .as_deref()
        .unwrap_or(axis::most_affected_log(&input));
    Route {
        partition: (!log.is_empty()).then(|| log.to_owned()),
        step: None,
        range: None,
        zoom: Some(axis::window_of_messages(&input, log, offset)),
        place: timeline::location_at(&loaded.outcome, offset).filter(|_| log.is_empty()),
        ..route.in_view(View::Recovery)
    }
}

const TOAST_MS: u32 = 2600;
const BACKGROUND_DELAY_MS: u32 = 300;

/// Dispatches a synthetic key press, which triggers the shortcut for that key.
fn dispatch_synthetic_key_press(key: &str) {
    let init = KeyboardEventInit::new();
    init.set_key(key);
    init.set_bubbles(true);
    init.set_cancelable(true);
    let document = web_sys::window().and_then(|window| window.document());
    let event = KeyboardEvent::new_with_keyboard_event_init_dict("keydown", &init);
    if let (Some(body), Ok(event)) = (document.and_then(|document| document.body()), event) {
        // The result of the dispatch does not matter.
        let _ = body.dispatch_event(&event);
    }
}

fn shorten_for_toast(text: &str) -> String {
    const MAX_CHARS: usize = 60;
    match text.char_indices().nth(MAX_CHARS) {
        Some((end, _)) => format!("{}…", text.get(..end).unwrap_or(text)),
        None => text.to_owned(),
    }
}
