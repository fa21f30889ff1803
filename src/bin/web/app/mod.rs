//! The application. [`App`] passes each event to the [`Router`], the [`Loader`] or its dispatcher
//! of queries. The views render what `storescope_view` computes.
//!
//! Workers read the files. Nothing here may run for long, so that the page stays responsive.

mod cluster;
mod crash_reason;
mod history;
mod input;
mod loading;
mod outbox;
mod outcome_json;
mod pending;
mod query;
mod query_dispatcher;
mod query_sender;
mod routing;
mod state;
mod takeover;
mod views;
mod worker_link;
mod workers;

use crate::landing::drag_drop::{self, DropEvent, DroppedOrPickedFiles};
use crate::landing::preferences::Theme;
use crate::landing::samples::Sample;
use crate::landing::{self, RootProps, load_language_or_english, preferences, samples};
use cluster::Cluster;
use gloo::events::EventListener;
use input::{FolderWalkProgress, InputFiles};
use loading::Loader;
use outcome_json::fetch_outcome_json;
use pending::PendingWork;
use query_sender::{ComparisonWorkerCommand, ComparisonWorkerHandle, QueryWithReplyCallback};
use routing::Router;
use state::{FailureCause, LoadStage, LoadedStore, PtrEqRc, RepairedStore, Screen};
use std::rc::Rc;
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::contents::rows::Explanation;
use storescope_model::result::preview::StartupPreview;
use storescope_view::cluster::nodes::NodePlace;
use storescope_view::navigation::drops::DropAction;
use storescope_view::navigation::route::{Navigation, Route, StoreSource, StoreState, View};
use views::course::CourseView;
use views::lab::designs::BrokerDesignComparisonView;
use views::shell::inventory::FileActions;
use views::shell::landing_example::LandingPageRecoveryDemo;
use views::shell::nodes_screen::NodesScreen;
use views::shell::workbench::{Dialog, OpenStoreScreen};
use views::shell::{explained_log, header, no_store, progress};
use views::widgets::failure;
use worker_link::WorkerEvent;
use workers::WorkerRole;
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
    PasteLog(AttrValue),
    // Results of background work.
    WalkProgress(u32, FolderWalkProgress),
    Listed(u32, Rc<InputFiles>),
    PreviewReady(u32, Option<Box<StartupPreview>>),
    FilesReady(u32, Result<Rc<InputFiles>, FailureCause>),
    LoadSlow(u32),
    Render,
    Samples(Vec<Sample>),
    Worker(WorkerRole, WorkerEvent),
    NodesCompared(
        PtrEqRc<Cluster>,
        Result<(Box<ReplicaComparison>, bool), Explanation>,
    ),
    /// A view of one node is shown, although the route names none.
    ChooseNode,
    SendQuery(QueryWithReplyCallback),
    SimulateRepair(Callback<RepairedStore>),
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
}

/// The root component.
struct App {
    router: Router,
    loader: Loader,
    language: Language,
    theme: Theme,
    /// `None` until the list of samples has been fetched.
    samples: Option<Vec<Sample>>,
    /// The open dialog. The root component holds it, because the header opens dialogs and a sibling
    /// component renders them.
    dialog: Option<Dialog>,
    /// The log that the user has pasted, with the input and the node that it is for. It is too long
    /// for the address.
    pasted_log: Option<(Option<StoreSource>, Option<String>, AttrValue)>,
    is_dragging: bool,
    _listeners: Vec<EventListener>,
}

impl Component for App {
    type Message = AppMsg;
    type Properties = RootProps;

    /// Starts fetching the samples, and opens the initial store if there is one.
    fn create(ctx: &Context<Self>) -> Self {
        let link = ctx.link();
        let router = Router::from_address_bar();
        link.send_future(async {
            let _work = PendingWork::begin();
            // The page works without samples, so a failed fetch leaves the list empty.
            AppMsg::Samples(samples::fetch_sample_list().await.unwrap_or_default())
        });
        let served = input::inputs_served_by_cli();
        if let Some(source) = initial_store(router.route(), &served) {
            link.send_message(AppMsg::Open(source, router.route().asked.clone()));
        }
        Self {
            router,
            loader: Loader::new(link, served),
            language: ctx.props().language,
            theme: Theme::current(),
            samples: None,
            dialog: None,
            pasted_log: None,
            is_dragging: false,
            _listeners: Self::listen_to_window(ctx),
        }
    }

    /// Applies a message, and returns true if the page must be rendered again.
    fn update(&mut self, ctx: &Context<Self>, msg: AppMsg) -> bool {
        let Self { loader, router, .. } = self;
        match msg {
            AppMsg::Dragged(DropEvent::Over) if self.is_dragging => return false,
            AppMsg::Dragged(DropEvent::Over) => self.is_dragging = true,
            AppMsg::Dragged(DropEvent::Left) => self.is_dragging = false,
            AppMsg::Dragged(DropEvent::Dropped(entries)) | AppMsg::FilesPicked(entries) => {
                self.is_dragging = false;
                loader.load_dropped_files(entries, None);
            }
            AppMsg::AddFiles(entries) => loader.load_dropped_files(entries, Some(DropAction::Add)),
            AppMsg::ReverseDrop => loader.reverse_latest_drop(router),
            AppMsg::Open(source, options) => loader.open_store_source(router, source, options),
            AppMsg::OpenSample(id) => return self.open_sample(&id),
            AppMsg::OpenExample => {
                if let Some(example) = loader.example.clone() {
                    loader.open_store_source(
                        router,
                        example.source.clone(),
                        example.options.clone(),
                    );
                }
            }
            AppMsg::OpenRelease(release) => return self.switch_release(release),
            AppMsg::Navigate(navigation) => return self.navigate(navigation),
            AppMsg::HistoryChanged(route) => {
                let old = router.follow(route);
                loader.follow_route(router, &old);
            }
            // Cancelling a load returns to the previous screen, if that is the landing page or the
            // workers still hold the previous store.
            AppMsg::Cancel
                if loader.queries.workers.has_outcome() || loader.screen == Screen::Landing =>
            {
                loader.return_to_previous_screen();
            }
            AppMsg::Cancel if loader.reopen_replaced_input(router) => {}
            AppMsg::Cancel | AppMsg::StartOver => {
                loader.show_landing_page();
                self.navigate_to(Route::default());
            }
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
            AppMsg::PasteLog(log) => {
                let route = router.route();
                self.pasted_log = Some((route.source.clone(), route.asked.store.clone(), log));
            }
            AppMsg::WalkProgress(token, progress) => {
                return loader.set_load_stage(token, LoadStage::Walking(progress));
            }
            AppMsg::Listed(token, files) => loader.start_listing_preview(router, token, &files),
            AppMsg::PreviewReady(token, preview) => loader.on_listing_preview(token, preview),
            AppMsg::FilesReady(token, ref files) if loader.ignore_useless_drop(token, files) => {}
            AppMsg::FilesReady(token, files) => {
                let files = files.map(|files| loader.apply_drop(router, token, files));
                loader.on_files_ready(router, token, files);
            }
            AppMsg::LoadSlow(token) => return loader.show_load_progress(token),
            AppMsg::Samples(samples) => loader.load_landing_example(self.samples.insert(samples)),
            // The view that waits for the comparison worker renders itself.
            AppMsg::Worker(WorkerRole::Compare, event) => {
                loader.queries.on_comparison_event(event, self.language);
                return false;
            }
            AppMsg::Worker(role, event) => return loader.on_worker_event(router, role, event),
            AppMsg::NodesCompared(cluster, reply) => loader.on_nodes_compared(&cluster, reply),
            // The state has already changed, and only the render was deferred.
            AppMsg::Render => {}
            AppMsg::SendQuery(query) => {
                loader.queries.send(query, loader.is_input_shown());
                return loader.queries.error.is_some();
            }
            AppMsg::SimulateRepair(reply) => {
                loader.simulate_repair(reply);
                return false;
            }
            AppMsg::ChooseNode => loader.choose_node(router),
            AppMsg::QuerySlow(id) => {
                loader.queries.mark_slow(id);
                return loader.visible_slow_query(router).is_some();
            }
            AppMsg::Compare(command) => {
                loader
                    .queries
                    .command_comparison(command, loader.current.is_some());
                return false;
            }
            AppMsg::RetryQueries => {
                loader.queries.error = None;
                loader.repeat_queries();
            }
            AppMsg::CancelQueries => self.cancel_queries_and_leave_view(),
            AppMsg::DismissError => loader.queries.error = None,
        }
        true
    }

    /// Renders the header and the current screen, with any query notice or drop overlay on top.
    fn view(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let language = self.language;
        let loaded = match &self.loader.screen {
            Screen::Recovery(loaded) if !self.shows_node_without_store() => Some(loaded),
            _ => None,
        };
        let cluster = self.shown_cluster();
        let class = classes!(
            "app",
            (loaded.is_some() || cluster.is_some()).then_some("app-recovery")
        );
        let is_busy = self
            .loader
            .load
            .as_ref()
            .is_some_and(|load| !load.is_example);
        html! {
            <div {class} aria-busy={is_busy.to_string()}>
                { header::render_header(loaded, cluster, self.router.route(), self.theme, language, link) }
                { views::widgets::legend::render_pattern_defs() }
                { self.view_screen(ctx) }
                if let Some(error) = &self.loader.queries.error {
                    { failure::render_query_error(error, language, link) }
                } else if let Some(slow_query) = self.loader.visible_slow_query(&self.router) {
                    { progress::render_query_progress(slow_query.progress, self.loader.queries.is_reading_the_rest(), language, link) }
                }
                if self.is_dragging { { landing::render_drop_overlay(language) } }
            </div>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        if self.loader.route_with_node(self.router.route()).is_some() {
            ctx.link().send_message(AppMsg::ChooseNode);
        }
        let has_something_to_show = match (&self.loader.screen, &self.loader.load) {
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

    /// Navigates to a sample. Returns true if the route changed.
    fn open_sample(&mut self, id: &str) -> bool {
        let Some(sample) = self.samples.iter().flatten().find(|sample| sample.id == id) else {
            return false;
        };
        self.navigate_to(Route::parse(&sample.url_fragment()))
    }

    /// Navigates to the same store with another release. Returns true if the route changed.
    fn switch_release(&mut self, release: Option<String>) -> bool {
        let options = RecoveryOptions {
            release,
            ..self.router.route().asked.clone()
        };
        self.navigate_to(self.router.route().with_options(options))
    }

    /// Cancels the slow queries, and leaves the view that was waiting for the reply, because it
    /// would send its query again.
    fn cancel_queries_and_leave_view(&mut self) {
        self.loader.cancel_queries();
        let route = self.router.route().clone();
        let route = match route.state {
            StoreState::Repaired => route.in_state(StoreState::Started),
            _ => route,
        };
        self.navigate_to(match route.view {
            View::Recovery => route,
            _ => route.in_view(View::Result),
        });
    }

    /// Navigates to a route as a new history entry. Returns true if the route changed.
    fn navigate_to(&mut self, route: Route) -> bool {
        self.navigate(Navigation::To(Box::new(route)))
    }

    /// Navigates within the application. Returns true if the route changed.
    fn navigate(&mut self, navigation: Navigation) -> bool {
        let is_new_history_entry = matches!(navigation, Navigation::To(_));
        let mut next = self.router.route().navigate(navigation);
        self.loader.keep_release(self.router.route(), &mut next);
        self.loader.leave_implied_node(&mut next);
        if next == *self.router.route() {
            return false;
        }
        if is_new_history_entry {
            let old = self.router.push(next);
            self.loader.follow_route(&mut self.router, &old);
        } else {
            self.router.replace_soon(next);
        }
        true
    }

    /// Renders the progress of a slow load, or else the current screen.
    fn view_screen(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let language = self.language;
        if let Some(load) = self.loader.load.as_ref().filter(|load| load.shows_progress) {
            return progress::render_load_progress(load, language, link);
        }
        match &self.loader.screen {
            Screen::Landing => self.view_landing_screen(ctx),
            Screen::NoStore(input) => {
                let samples = self.samples.as_deref().unwrap_or_default();
                if let Some(screen) =
                    explained_log::render_log_screen(input, samples, language, link)
                {
                    return screen;
                }
                no_store::render_no_store_screen(input, &self.file_actions(ctx), language, link)
            }
            Screen::Failed(failure) => failure::render_failure_screen(failure, language, link),
            Screen::Recovery(loaded) if !self.shows_node_without_store() => {
                self.view_open_store(loaded, ctx)
            }
            Screen::Recovery(_) | Screen::Nodes => html! {
                if let Some(cluster) = self.shown_cluster() {
                    <NodesScreen cluster={cluster.clone()} route={self.router.route().clone()} {language}
                        queries={self.loader.queries.sender()} on_navigate={link.callback(AppMsg::Navigate)} />
                }
            },
        }
    }

    fn shown_cluster(&self) -> Option<&PtrEqRc<Cluster>> {
        let is_shown = matches!(self.loader.screen, Screen::Recovery(_) | Screen::Nodes);
        self.loader.cluster.as_ref().filter(|_| is_shown)
    }

    fn shows_node_without_store(&self) -> bool {
        let node = self
            .shown_cluster()
            .and_then(|cluster| cluster.shown_node(self.router.route()));
        node.is_some_and(|node| node.place == NodePlace::Elsewhere)
    }

    /// Renders the landing page, or the course or the comparison of designs if the route names one.
    fn view_landing_screen(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let language = self.language;
        let on_sample = link.callback(AppMsg::OpenSample);
        let samples = self.samples.as_deref().unwrap_or_default();
        if let Some(route) = self.router.route().course.clone() {
            let on_navigate = link.callback(AppMsg::Navigate);
            return html! {
                <CourseView {route} {language} samples={samples.to_vec()} {on_navigate} {on_sample} />
            };
        }
        if let Some(scene) = self.router.route().designs {
            let step = self.router.route().step;
            let on_navigate = link.callback(AppMsg::Navigate);
            return html! {
                <BrokerDesignComparisonView key={scene.id()} {scene} {step} {language}
                    {on_navigate} />
            };
        }
        let awaited_store = match &self.router.route().source {
            Some(source @ StoreSource::Own(_)) => Some(source.name()),
            _ => None,
        };
        let example = self.loader.example.clone().map(|loaded| {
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
            unmodified: self.loader.unmodified.clone(),
            language: self.language,
            route: self.router.route().clone(),
            queries: self.loader.queries.sender(),
            cluster: self.loader.cluster.clone(),
            comparison_worker: ComparisonWorkerHandle(link.callback(AppMsg::Compare)),
            on_navigate: link.callback(AppMsg::Navigate),
            course: self.course_place(&loaded.source),
            pasted_log: self.log_pasted_for(loaded),
            paste_log: link.callback(AppMsg::PasteLog),
        });
        html! {
            <OpenStoreScreen key={format!("{}.{}", loaded.token, self.loader.queries.view_generation)} {view}
                files={self.file_actions(ctx)} verification_progress={self.loader.verification_progress}
                is_cancelled={self.loader.queries.is_cancelled} dialog={self.dialog}
                quick_plans={self.loader.queries.quick_plans.clone()}
                set_dialog={link.callback(AppMsg::SetDialog)}
                simulate_repair={link.callback(AppMsg::SimulateRepair)} />
        }
    }

    fn log_pasted_for(&self, loaded: &LoadedStore) -> AttrValue {
        match &self.pasted_log {
            Some((Some(source), store, log))
                if *source == loaded.source && *store == loaded.options.store =>
            {
                log.clone()
            }
            _ => AttrValue::default(),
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
        let can_add = self.loader.earlier_input(None).is_some();
        FileActions {
            add: can_add.then(|| ctx.link().callback(AppMsg::AddFiles)),
            latest_drop: self.loader.latest_drop.as_ref().map(|latest| latest.action),
            reverse: ctx.link().callback(|()| AppMsg::ReverseDrop),
        }
    }
}

/// Returns the store that the URL names, or else the first one that `storescope open` serves. A
/// link to the course opens none.
fn initial_store(route: &Route, served_stores: &[InputFiles]) -> Option<StoreSource> {
    let first_served = || Some(StoreSource::Own(served_stores.first()?.names.name.clone()));
    (route.source.clone()).or_else(|| first_served().filter(|_| route.course.is_none()))
}
