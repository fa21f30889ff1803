//! The application. [`App`] holds the state and talks to the workers, and the views render what
//! `storescope::view_model` computes.
//!
//! Workers read the files. Nothing here may run for long, so that the page stays responsive.

mod crash_reason;
mod drops;
mod history;
mod input;
mod loading;
mod outbox;
mod pending;
mod query;
mod query_sender;
mod state;
mod takeover;
mod views;
mod worker_events;
mod worker_link;
mod workers;

use crate::landing::drag_drop::{self, DropEvent, DroppedOrPickedFiles};
use crate::landing::preferences::Theme;
use crate::landing::samples::Sample;
use crate::landing::{self, RootProps, load_language_or_english, preferences, samples};
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use input::{FolderWalkProgress, InputFiles};
use pending::PendingWork;
use query_sender::{
    ComparisonWorkerCommand, ComparisonWorkerEvent, ComparisonWorkerHandle, QuerySender,
    QueryWithReplyCallback,
};
use state::{FailureCause, LoadJob, LoadStage, LoadedStore, PartialOutcome, PtrEqRc, Screen};
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use storescope::broker::RecoveryOptions;
use storescope::language::Language;
use storescope::model::result::preview::StartupPreview;
use storescope::protocol::{Answer, StoreSummary};
use storescope::view_model::navigation::drops::DropAction;
use storescope::view_model::navigation::route::{Navigation, Route, StoreSource, View};
use views::course::CourseView;
use views::lab::designs::BrokerDesignComparisonView;
use views::shell::inventory::FileActions;
use views::shell::landing_example::LandingPageRecoveryDemo;
use views::shell::workbench::{Dialog, OpenStoreScreen};
use views::shell::{explained_log, header, no_store, progress};
use views::widgets::failure;
use wasm_bindgen::prelude::*;
use worker_link::{WorkerConnection, WorkerEvent};
use workers::{WorkerRole, Workers};
use yew::platform::pinned::oneshot;
use yew::prelude::*;

/// Mounts the application in the `#app` element.
pub fn mount_app() {
    landing::mount_root_component::<App>("app");
}

/// An event that changes the application's state.
pub enum AppMsg {
    // User actions.
    Dragged(DropEvent),
    FilesPicked(DroppedOrPickedFiles),
    /// Adds files to the open store, whatever they look like.
    AddFiles(DroppedOrPickedFiles),
    /// Replaces the store with the files that the latest drop added to it, or the reverse.
    ReverseDrop,
    Open(StoreSource, RecoveryOptions),
    /// Opens the sample with this id.
    OpenSample(String),
    OpenExample,
    /// Opens one of several stores in the input.
    OpenStore(Option<String>),
    /// Recovers the same store with another release, or with the detected release for `None`.
    OpenRelease(Option<String>),
    Navigate(Navigation),
    Cancel,
    StartOver,
    SetLanguage(Language),
    /// The texts of this language have been loaded.
    LanguageLoaded(Language),
    SetTheme(Theme),
    SetDialog(Option<Dialog>),
    // Results of background work.
    WalkProgress(u32, FolderWalkProgress),
    Listed(u32, Rc<InputFiles>),
    PreviewReady(u32, Option<Box<StartupPreview>>),
    FilesReady(u32, Result<Rc<InputFiles>, FailureCause>),
    LoadSlow(u32),
    Render,
    Samples(Vec<Sample>),
    Worker(WorkerRole, WorkerEvent),
    SendQuery(QueryWithReplyCallback),
    /// The query with this id has been running long enough for its progress to be shown.
    QuerySlow(u32),
    Compare(ComparisonWorkerCommand),
    /// Repeats the queries that failed.
    RetryQueries,
    /// Cancels the slow queries.
    CancelQueries,
    DismissError,
    /// The user navigated with the browser's history or address bar.
    HistoryChanged(Route),
    /// Writes the current route to the address bar.
    UpdateAddressBar,
}

/// The root component, which owns the workers, the route and the open store.
struct App {
    language: Language,
    theme: Theme,
    screen: Screen,
    load: Option<LoadJob>,
    /// The input files that the workers have.
    files: Rc<InputFiles>,
    /// The input that was open before the drop that is being read.
    input_before_drop: Option<drops::EarlierInput>,
    latest_drop: Option<drops::LatestDrop>,
    summary: Option<StoreSummary>,
    /// `None` until the list of samples has been fetched.
    samples: Option<Vec<Sample>>,
    /// The recovered sample that the landing page shows as an example.
    example: Option<PtrEqRc<LoadedStore>>,
    /// The recovery of the store that the workers have open.
    current: Option<PtrEqRc<LoadedStore>>,
    /// The progress of checking that the files' unused space holds only zeros, as (checked, total)
    /// bytes. Until that check ends, the result is provisional.
    verification_progress: Option<(u64, u64)>,
    /// True if file space that was assumed to hold only zeros turned out to hold data. The worker's
    /// next outcome then replaces the shown one.
    awaits_revised_outcome: bool,
    /// The recovery of the unmodified store, while an edited copy is open.
    unmodified: Option<PtrEqRc<LoadedStore>>,
    /// Earlier inputs and the stores that `storescope open` serves, by name, so that links and the
    /// back button can return to them.
    inputs_by_name: BTreeMap<String, Rc<InputFiles>>,
    /// The unanswered queries, by id.
    pending_queries: BTreeMap<u32, worker_events::PendingQuery>,
    /// The error of a failed query, until the user dismisses it.
    query_error: Option<FailureCause>,
    /// A counter that is part of the views' Yew key. Incrementing it recreates the views, so that
    /// they repeat their queries.
    view_generation: u32,
    /// The receiver of the comparison worker's next reply.
    on_comparison_reply: Option<Callback<ComparisonWorkerEvent<Answer>>>,
    workers: Workers,
    /// The worker that computes a preview from a large folder's listing, while the browser is still
    /// opening the files.
    preview_worker: Option<WorkerConnection>,
    is_dragging: bool,
    last_load_token: u32,
    route: Route,
    /// The timer that delays the update of the address bar. Browsers rate-limit history changes,
    /// and dragging a slider causes many.
    address_bar_timer: Option<Timeout>,
    _listeners: Vec<EventListener>,
    /// The timer that shows the progress of a slow load, or renders the result of a finished one.
    render_timer: Option<Timeout>,
    partial_outcome: Rc<RefCell<PartialOutcome>>,
    /// Sends queries that do not come from a view.
    queries: QuerySender,
    /// True if the user cancelled a slow query and thereby terminated the worker that recovered the
    /// open store.
    is_cancelled: bool,
    /// The open dialog. The root component holds it, because the header opens dialogs and a sibling
    /// component renders them.
    dialog: Option<Dialog>,
}

/// The delay before the progress screen appears. For a shorter load, the screen would only flash.
const PROGRESS_DELAY_MS: u32 = 300;
const ADDRESS_BAR_DELAY_MS: u32 = 250;

impl Component for App {
    type Message = AppMsg;
    type Properties = RootProps;

    /// Starts fetching the samples, and opens the initial store if there is one.
    fn create(ctx: &Context<Self>) -> Self {
        let link = ctx.link();
        let partial_outcome = Rc::default();
        let workers = Workers::new(worker_events::worker_event_callback(
            ctx,
            Rc::clone(&partial_outcome),
        ));
        let route = history::current_route();
        link.send_future(async {
            let _work = PendingWork::begin();
            // The page works without samples, so a failed fetch leaves the list empty.
            AppMsg::Samples(samples::fetch_sample_list().await.unwrap_or_default())
        });
        let served_stores: Vec<InputFiles> = input::stores_served_by_cli().collect();
        if let Some(source) = initial_store(&route, &served_stores) {
            link.send_message(AppMsg::Open(source, route.asked.clone()));
        }
        Self {
            language: ctx.props().language,
            theme: Theme::current(),
            screen: Screen::Landing,
            load: None,
            files: Rc::default(),
            input_before_drop: None,
            latest_drop: None,
            summary: None,
            samples: None,
            example: None,
            current: None,
            verification_progress: None,
            awaits_revised_outcome: false,
            unmodified: None,
            inputs_by_name: served_stores
                .into_iter()
                .map(|files| (files.names.name.clone(), files.into()))
                .collect(),
            pending_queries: BTreeMap::new(),
            query_error: None,
            view_generation: 0,
            on_comparison_reply: None,
            workers,
            preview_worker: None,
            is_dragging: false,
            last_load_token: 0,
            route,
            address_bar_timer: None,
            _listeners: Self::listen_to_window(ctx),
            render_timer: None,
            partial_outcome,
            queries: QuerySender(link.callback(AppMsg::SendQuery)),
            is_cancelled: false,
            dialog: None,
        }
    }

    /// Applies a message, and returns true if the page must be rendered again.
    fn update(&mut self, ctx: &Context<Self>, msg: AppMsg) -> bool {
        match msg {
            AppMsg::Dragged(DropEvent::Over) if self.is_dragging => return false,
            AppMsg::Dragged(DropEvent::Over) => self.is_dragging = true,
            AppMsg::Dragged(DropEvent::Left) => self.is_dragging = false,
            AppMsg::Dragged(DropEvent::Dropped(entries)) | AppMsg::FilesPicked(entries) => {
                self.is_dragging = false;
                self.load_dropped_files(ctx, entries, None);
            }
            AppMsg::AddFiles(entries) => {
                self.load_dropped_files(ctx, entries, Some(DropAction::Add))
            }
            AppMsg::ReverseDrop => self.reverse_latest_drop(ctx),
            AppMsg::Open(source, options) => self.open_store_source(ctx, source, options),
            AppMsg::OpenSample(id) => return self.open_sample(ctx, &id),
            AppMsg::OpenExample => self.open_example(ctx),
            AppMsg::OpenStore(folder) => return self.switch_store(ctx, folder),
            AppMsg::OpenRelease(release) => return self.switch_release(ctx, release),
            AppMsg::Navigate(navigation) => return self.navigate(ctx, navigation),
            AppMsg::HistoryChanged(route) => self.apply_route(ctx, route),
            AppMsg::UpdateAddressBar => {
                self.update_address_bar();
                return false;
            }
            // Cancelling a load returns to the previous screen, if that is the landing page or the
            // workers still hold the previous store.
            AppMsg::Cancel if self.workers.has_outcome() || self.screen == Screen::Landing => {
                self.return_to_previous_screen();
            }
            AppMsg::Cancel | AppMsg::StartOver => self.start_over(ctx),
            AppMsg::SetLanguage(language) => {
                ctx.link().send_future(async move {
                    let _work = PendingWork::begin();
                    AppMsg::LanguageLoaded(load_language_or_english(language).await)
                });
            }
            AppMsg::LanguageLoaded(language) => {
                self.language = language;
                preferences::save_language(language);
            }
            AppMsg::SetTheme(theme) => {
                self.theme = theme;
                theme.save_and_apply();
            }
            AppMsg::SetDialog(dialog) => self.dialog = dialog,
            AppMsg::WalkProgress(token, progress) => {
                return self.set_load_stage(token, LoadStage::Walking(progress));
            }
            AppMsg::Listed(token, files) => self.start_listing_preview(ctx, token, &files),
            AppMsg::PreviewReady(token, preview) => self.on_listing_preview(token, preview),
            AppMsg::FilesReady(token, files) => {
                let files = files.map(|files| self.apply_drop(token, files));
                self.on_files_ready(token, files);
            }
            AppMsg::LoadSlow(token) => return self.show_load_progress(token),
            AppMsg::Samples(samples) => {
                self.samples = Some(samples);
                self.load_landing_example(ctx);
            }
            AppMsg::Worker(role, event) => return self.on_worker_event(ctx, role, event),
            // The state has already changed, and only the render was deferred.
            AppMsg::Render => {}
            AppMsg::SendQuery(query) => {
                self.send_query(ctx, query);
                return self.query_error.is_some();
            }
            AppMsg::QuerySlow(id) => return self.mark_query_slow(id),
            AppMsg::Compare(command) => {
                self.send_comparison_worker_command(command);
                return false;
            }
            AppMsg::RetryQueries => {
                self.query_error = None;
                self.view_generation = self.view_generation.wrapping_add(1);
            }
            AppMsg::CancelQueries => self.cancel_queries_and_leave_view(ctx),
            AppMsg::DismissError => self.query_error = None,
        }
        true
    }

    /// Renders the header and the current screen, with any query notice or drop overlay on top.
    fn view(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let language = self.language;
        let loaded = match &self.screen {
            Screen::Recovery(loaded) => Some(loaded),
            _ => None,
        };
        let class = classes!("app", loaded.is_some().then_some("app-recovery"));
        let is_busy = self.load.as_ref().is_some_and(|load| !load.is_example);
        html! {
            <div {class} aria-busy={is_busy.to_string()}>
                { header::render_header(loaded, &self.route, self.theme, language, link) }
                { views::widgets::legend::render_pattern_defs() }
                { self.view_screen(ctx) }
                if let Some(error) = &self.query_error {
                    { failure::render_query_error(error, language, link) }
                } else if let Some(slow_query) = self.visible_slow_query() {
                    { progress::render_query_progress(slow_query.progress, language, link) }
                }
                if self.is_dragging { { landing::render_drop_overlay(language) } }
            </div>
        }
    }

    fn rendered(&mut self, _: &Context<Self>, _: bool) {
        let has_something_to_show = match (&self.screen, &self.load) {
            (Screen::Landing, Some(load)) if !load.is_example => load.shows_progress,
            (Screen::Landing, _) => self.samples.is_some(),
            _ => true,
        };
        if has_something_to_show {
            takeover::remove_landing_screen();
        }
    }
}

impl App {
    /// Registers the listeners for drops, history changes, pastes, and the files that the landing
    /// program hands over.
    fn listen_to_window(ctx: &Context<Self>) -> Vec<EventListener> {
        let link = ctx.link();
        let root = &ctx.props().root;
        let on_files = || link.callback(AppMsg::FilesPicked);
        let mut listeners = drag_drop::listen_for_drops(root, &link.callback(AppMsg::Dragged));
        listeners.extend(history::on_history_change(
            link.callback(AppMsg::HistoryChanged),
        ));
        listeners.extend(landing::paste::listen_for_pastes(root, on_files()));
        listeners.extend(takeover::listen_for_landing_page_files(on_files()));
        listeners
    }

    fn cancel_load(&mut self) {
        self.cancel_recovery();
        self.load = None;
    }

    /// Cancels the load, and reopens the store that it had closed.
    fn return_to_previous_screen(&mut self) {
        self.cancel_load();
        if let Screen::Recovery(loaded) = &self.screen {
            self.current = Some(loaded.clone());
            self.unmodified
                .take_if(|unmodified| !loaded.is_edited_copy_of(unmodified));
        }
    }

    /// Cancels any load and returns to the landing page.
    fn start_over(&mut self, ctx: &Context<Self>) {
        self.cancel_load();
        self.screen = Screen::Landing;
        self.navigate_to(ctx, Route::default());
    }

    /// Shows the progress of the load with this token. Returns false if that load has ended, or is
    /// the landing page's example.
    fn show_load_progress(&mut self, token: u32) -> bool {
        match &mut self.load {
            Some(load) if load.token == token && !load.is_example => {
                load.shows_progress = true;
                true
            }
            _ => false,
        }
    }

    /// Navigates to a sample. Returns true if the route changed.
    fn open_sample(&mut self, ctx: &Context<Self>, id: &str) -> bool {
        let Some(sample) = self.samples.iter().flatten().find(|sample| sample.id == id) else {
            return false;
        };
        self.navigate_to(ctx, Route::parse(&sample.url_fragment()))
    }

    fn open_example(&mut self, ctx: &Context<Self>) {
        if let Some(example) = &self.example {
            self.open_store_source(ctx, example.source.clone(), example.options.clone());
        }
    }

    /// Navigates to another store of the same input. Returns true if the route changed.
    fn switch_store(&mut self, ctx: &Context<Self>, store: Option<String>) -> bool {
        // Only Result shows all nodes together.
        let view = if store.is_some() {
            self.route.view
        } else {
            View::Result
        };
        let options = RecoveryOptions {
            store,
            edits: Vec::new(),
            ..self.route.asked.clone()
        };
        self.navigate_to(ctx, self.route.with_options(options).in_view(view))
    }

    /// Navigates to the same store with another release. Returns true if the route changed.
    fn switch_release(&mut self, ctx: &Context<Self>, release: Option<String>) -> bool {
        let options = RecoveryOptions {
            release,
            ..self.route.asked.clone()
        };
        self.navigate_to(ctx, self.route.with_options(options))
    }

    /// Cancels the slow queries, and leaves the view that was waiting for the reply, because it
    /// would send its query again.
    fn cancel_queries_and_leave_view(&mut self, ctx: &Context<Self>) {
        self.cancel_slow_queries();
        self.is_cancelled = !self.workers.is_running(WorkerRole::Recover);
        let view = match self.route.view {
            View::Recovery => View::Recovery,
            _ => View::Result,
        };
        self.navigate_to(
            ctx,
            Route {
                view,
                ..self.route.clone()
            },
        );
        self.view_generation = self.view_generation.wrapping_add(1);
    }

    /// Renders the progress of a slow load, or else the current screen.
    fn view_screen(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let language = self.language;
        if let Some(load) = self.load.as_ref().filter(|load| load.shows_progress) {
            return progress::render_load_progress(load, language, link);
        }
        match &self.screen {
            Screen::Landing => self.view_landing_screen(ctx),
            Screen::NoStore(input) => {
                if let Some(Ok(comparison)) = &input.summary.cluster {
                    return views::result::cluster::render_summaries(comparison, language);
                }
                let samples = self.samples.as_deref().unwrap_or_default();
                if let Some(screen) =
                    explained_log::render_log_screen(input, samples, language, link)
                {
                    return screen;
                }
                no_store::render_no_store_screen(input, &self.file_actions(ctx), language, link)
            }
            Screen::Failed(failure) => failure::render_failure_screen(failure, language, link),
            Screen::Recovery(loaded) => self.view_open_store(loaded, ctx),
        }
    }

    /// Renders the landing page, or the course or the comparison of designs if the route names one.
    fn view_landing_screen(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let language = self.language;
        let on_sample = link.callback(AppMsg::OpenSample);
        let samples = self.samples.as_deref().unwrap_or_default();
        if let Some(route) = self.route.course.clone() {
            let on_navigate = link.callback(AppMsg::Navigate);
            return html! {
                <CourseView {route} {language} samples={samples.to_vec()} {on_navigate} {on_sample} />
            };
        }
        if let Some(scene) = self.route.designs {
            let step = self.route.step;
            let on_navigate = link.callback(AppMsg::Navigate);
            return html! {
                <BrokerDesignComparisonView key={scene.id()} {scene} {step} {language}
                    {on_navigate} />
            };
        }
        let awaited_store = match &self.route.source {
            Some(StoreSource::Own(name)) => Some(name.as_str()),
            _ => None,
        };
        let example = self.example.clone().map(|loaded| {
            let on_open = link.callback(|()| AppMsg::OpenExample);
            html! { <LandingPageRecoveryDemo {loaded} {language} {on_open} /> }
        });
        let on_files = link.callback(AppMsg::FilesPicked);
        let page = landing::LandingContent {
            samples,
            example,
            awaited_store,
        };
        page.render(language, &on_files, &on_sample)
    }

    /// Renders the views of a recovered store.
    fn view_open_store(&self, loaded: &PtrEqRc<LoadedStore>, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let view = yew::props!(views::ViewProps {
            loaded: loaded.clone(),
            unmodified: self.unmodified.clone(),
            language: self.language,
            route: self.route.clone(),
            queries: QuerySender(link.callback(AppMsg::SendQuery)),
            comparison_worker: ComparisonWorkerHandle(link.callback(AppMsg::Compare)),
            on_navigate: link.callback(AppMsg::Navigate),
            course: self.course_place(&loaded.source),
        });
        html! {
            <OpenStoreScreen key={format!("{}.{}", loaded.token, self.view_generation)} {view}
                files={self.file_actions(ctx)} verification_progress={self.verification_progress}
                is_cancelled={self.is_cancelled} dialog={self.dialog}
                set_dialog={link.callback(AppMsg::SetDialog)} />
        }
    }

    fn course_place(&self, source: &StoreSource) -> Option<views::CoursePlace> {
        let StoreSource::Sample(id) = source else {
            return None;
        };
        let samples = self.samples.iter().flatten();
        let lessons = Vec::from_iter(samples.filter(|sample| sample.lesson.is_some()).cloned());
        let index = lessons.iter().position(|lesson| lesson.id == *id)?;
        Some(views::CoursePlace { lessons, index })
    }

    fn file_actions(&self, ctx: &Context<Self>) -> FileActions {
        let can_add = self.earlier_input(None).is_some();
        FileActions {
            add: can_add.then(|| ctx.link().callback(AppMsg::AddFiles)),
            latest_drop: self.latest_drop.as_ref().map(|latest| latest.action),
            reverse: ctx.link().callback(|()| AppMsg::ReverseDrop),
        }
    }

    /// Navigates to a route as a new history entry. Returns true if the route changed.
    fn navigate_to(&mut self, ctx: &Context<Self>, route: Route) -> bool {
        self.navigate(ctx, Navigation::To(Box::new(route)))
    }

    /// Navigates within the application and updates the address bar. Returns true if the route
    /// changed.
    fn navigate(&mut self, ctx: &Context<Self>, navigation: Navigation) -> bool {
        let is_new_history_entry = matches!(navigation, Navigation::To(_));
        let next = self.route.navigate(navigation);
        if next == self.route {
            return false;
        }
        if !is_new_history_entry {
            self.route = next;
            let link = ctx.link().clone();
            self.address_bar_timer = Some(Timeout::new(ADDRESS_BAR_DELAY_MS, move || {
                link.send_message(AppMsg::UpdateAddressBar)
            }));
            return true;
        }
        if self.address_bar_timer.is_some() {
            self.update_address_bar();
        }
        history::push_history_entry(&next);
        self.apply_route(ctx, next);
        true
    }

    /// Makes `route` the current route, and opens its store if the source or the options changed.
    fn apply_route(&mut self, ctx: &Context<Self>, route: Route) {
        self.address_bar_timer = None;
        let old = std::mem::replace(&mut self.route, route);
        if old.source == self.route.source && old.asked == self.route.asked {
            // The course also replaces the screen of a drop that failed.
            if self.route.course.is_some() && self.route.source.is_none() {
                self.screen = Screen::Landing;
            }
            return;
        }
        match self.route.source.clone() {
            Some(source) => self.open_store_source(ctx, source, self.route.asked.clone()),
            None => {
                self.cancel_load();
                self.screen = Screen::Landing;
            }
        }
        // The start page would otherwise appear until the store has loaded.
        if let Some(load) = self.load.as_mut().filter(|_| old.course.is_some()) {
            load.shows_progress = true;
        }
    }

    fn update_address_bar(&mut self) {
        self.address_bar_timer = None;
        history::replace_history_entry(&self.route);
    }
}

/// Fetches the outcome's JSON as the command line prints it. It can be a gigabyte long, so it is
/// built on demand. Returns `None` if the worker ends or another outcome arrives first.
async fn fetch_outcome_json(queries: QuerySender) -> Option<String> {
    let (sender, receiver) = oneshot::channel();
    let sender = Cell::new(Some(sender));
    queries.send(query::ExportJson, move |json| {
        if let Some(sender) = sender.take() {
            // Sending fails only if the caller has stopped waiting.
            let _ = sender.send(json);
        }
    });
    receiver.await.ok()
}

/// Defines `window.storescope`, which gives tests and the browser console the outcome's JSON and
/// the worker's memory use.
fn expose_outcome_to_js(queries: QuerySender, memory: f64) {
    let get_json = Closure::<dyn Fn() -> js_sys::Promise>::new(move || {
        let json = fetch_outcome_json(queries.clone());
        wasm_bindgen_futures::future_to_promise(async { Ok(json.await.into()) })
    });
    let object = js_sys::Object::new();
    let set = js_sys::Reflect::set(&object, &"outcomeJson".into(), &get_json.into_js_value());
    let bytes = Closure::<dyn Fn() -> f64>::new(move || memory);
    let _ = js_sys::Reflect::set(&object, &"wasmBytes".into(), &bytes.into_js_value());
    if set.is_ok() {
        // The application does not depend on this property, so a failure is ignored.
        let _ = js_sys::Reflect::set(&js_sys::global(), &"storescope".into(), &object);
    }
}

/// Returns the store that the URL names, or else the first one that `storescope open` serves. A
/// link to the course opens none.
fn initial_store(route: &Route, served_stores: &[InputFiles]) -> Option<StoreSource> {
    let first_served = || Some(StoreSource::Own(served_stores.first()?.names.name.clone()));
    (route.source.clone()).or_else(|| first_served().filter(|_| route.course.is_none()))
}
