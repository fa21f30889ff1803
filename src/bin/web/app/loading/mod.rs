//! Loads a store: collects its files, sends them to the workers, and starts or repeats the
//! recovery.

mod drops;
mod nodes;
mod results;

use crate::app::cluster::Cluster;
use crate::app::crash_reason::CrashReason;
use crate::app::input::{self, FolderWalkProgress, InputFiles};
use crate::app::pending::PendingWork;
use crate::app::query_dispatcher::QueryDispatcher;
use crate::app::routing::Router;
use crate::app::state::{
    FailureCause, LoadFailure, LoadJob, LoadStage, LoadedStore, PartialOutcome, PtrEqRc, Screen,
};
use crate::app::worker_link::{WorkerConnection, WorkerEvent};
use crate::app::workers::{WorkerRole, Workers};
use crate::app::{App, AppMsg};
use crate::landing::drag_drop::DroppedOrPickedFiles;
use crate::landing::fetch;
use crate::landing::samples::Sample;
use gloo::timers::callback::Timeout;
use std::cell::RefCell;
use std::rc::Rc;
use storescope_language::Language;
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::preview::StartupPreview;
use storescope_view::navigation::drops::DropAction;
use storescope_view::navigation::inputs::KnownInputs;
use storescope_view::navigation::route::{Route, StoreSource};
use storescope_view::protocol::{Request, Response, StoreSummary};
use yew::html::Scope;
use yew::prelude::*;

/// The delay before the progress screen appears. For a shorter load, the screen would only flash.
const PROGRESS_DELAY_MS: u32 = 300;

/// The input that is open or being opened, and the screen that results from it.
pub struct Loader {
    link: Scope<App>,
    pub queries: QueryDispatcher,
    pub screen: Screen,
    pub load: Option<LoadJob>,
    /// The recovery of the store that the workers have open.
    pub current: Option<PtrEqRc<LoadedStore>>,
    /// The recovery of the unmodified store, while an edited copy is open.
    pub unmodified: Option<PtrEqRc<LoadedStore>>,
    /// The recovered sample that the landing page shows as an example.
    pub example: Option<PtrEqRc<LoadedStore>>,
    /// The progress of checking that the files' unused space holds only zeros, as (checked, total)
    /// bytes. Until that check ends, the result is provisional.
    pub verification_progress: Option<(u64, u64)>,
    pub latest_drop: Option<drops::LatestDrop>,
    /// The nodes of the open input, if it has several.
    pub cluster: Option<PtrEqRc<Cluster>>,
    /// The input that was open before the drop that is being read.
    input_before_drop: Option<drops::EarlierInput>,
    /// Earlier inputs and the stores that `storescope open` serves, so that links and the back
    /// button can return to them.
    inputs: KnownInputs<PtrEqRc<InputFiles>>,
    summary: Option<StoreSummary>,
    partial_outcome: Rc<RefCell<PartialOutcome>>,
    /// True if file space that was assumed to hold only zeros turned out to hold data. The worker's
    /// next outcome then replaces the shown one.
    awaits_revised_outcome: bool,
    /// The worker that computes a preview from a large folder's listing, while the browser is still
    /// opening the files.
    preview_worker: Option<WorkerConnection>,
    /// The timer that shows the progress of a slow load, or renders the result of a finished one.
    render_timer: Option<Timeout>,
    last_load_token: u32,
}

impl Loader {
    pub fn new(link: &Scope<App>, served_inputs: Vec<InputFiles>) -> Self {
        let partial_outcome = Rc::default();
        let on_event = results::worker_event_callback(link.clone(), Rc::clone(&partial_outcome));
        let by_name = |files: InputFiles| (files.names.name.clone(), PtrEqRc::new(files));
        Self {
            link: link.clone(),
            queries: QueryDispatcher::new(link.clone(), Workers::new(on_event)),
            screen: Screen::Landing,
            load: None,
            current: None,
            unmodified: None,
            example: None,
            verification_progress: None,
            latest_drop: None,
            cluster: None,
            input_before_drop: None,
            inputs: KnownInputs::new(served_inputs.into_iter().map(by_name)),
            summary: None,
            partial_outcome,
            awaits_revised_outcome: false,
            preview_worker: None,
            render_timer: None,
            last_load_token: 0,
        }
    }

    fn files(&self) -> &Rc<InputFiles> {
        self.queries.workers.files()
    }

    /// Returns true if the views' queries are about the input that the workers have.
    pub fn is_input_shown(&self) -> bool {
        self.load.is_none() && (self.queries.workers.has_outcome() || self.screen == Screen::Nodes)
    }

    /// Opens the store of the current route, unless the `old` one had the same store and options.
    pub fn follow_route(&mut self, router: &mut Router, old: &Route) {
        let mut route = router.route().clone();
        // A link may have only the name of an input.
        if let Some(StoreSource::Own(name)) = &mut route.source
            && let Some((key, _)) = self.inputs.find(name).filter(|(key, _)| key != name)
        {
            name.clone_from(key);
            router.replace(route.clone());
        }
        if old.source == route.source && old.asked == route.asked {
            if self.load.is_none() {
                self.follow_answers(&route.answers.cluster);
            }
            // The course also replaces the screen of a drop that failed.
            if route.course.is_some() && route.source.is_none() {
                self.screen = Screen::Landing;
            }
            return;
        }
        match route.source {
            Some(source) => self.open_store_source(router, source, route.asked),
            None => self.show_landing_page(),
        }
        // The start page would otherwise appear until the store has loaded.
        if let Some(load) = self.load.as_mut().filter(|_| old.course.is_some()) {
            load.shows_progress = true;
        }
    }

    /// Keeps the version as the user has left it. An edited copy names the guessed version, because
    /// its edits could change the guess, and the store without them is guessed again.
    pub fn keep_release(&self, from: &Route, next: &mut Route) {
        if next.source != from.source || next.asked.release != from.asked.release {
            return;
        }
        match (&self.unmodified, &self.current) {
            (Some(unmodified), _)
                if next.asked.has_no_store_edits() && !from.asked.has_no_store_edits() =>
            {
                next.asked.release.clone_from(&unmodified.options.release);
            }
            (_, Some(current)) if next.asked.actions.len() > from.asked.actions.len() => {
                let broker = &current.outcome.broker;
                (next.asked.release).get_or_insert_with(|| broker.release_option(&broker.release));
            }
            _ => {}
        }
    }

    pub fn show_landing_page(&mut self) {
        self.cancel_load();
        self.screen = Screen::Landing;
    }

    /// Cancels the load, and reopens the store that it had closed.
    pub fn return_to_previous_screen(&mut self) {
        self.cancel_load();
        if let Screen::Recovery(loaded) = &self.screen {
            self.current = Some(loaded.clone());
            self.unmodified
                .take_if(|unmodified| !loaded.is_edited_copy_of(unmodified));
            self.resume_comparison();
        }
    }

    /// Shows the progress of the load with this token. Returns false if that load has ended, or is
    /// the landing page's example.
    pub fn show_load_progress(&mut self, token: u32) -> bool {
        match &mut self.load {
            Some(load) if load.token == token && !load.is_example => {
                load.shows_progress = true;
                true
            }
            _ => false,
        }
    }

    fn cancel_load(&mut self) {
        self.preview_worker = None;
        self.queries.cancel_recovery();
        self.load = None;
    }

    /// Cancels slow queries, the recovery and the comparison, closes the open store, and starts a
    /// new load. Returns the token that identifies it.
    fn begin_load(&mut self, source: StoreSource, options: RecoveryOptions) -> u32 {
        self.preview_worker = None;
        self.queries.reset();
        self.close_current_store();
        let token = self.next_load_token();
        self.load = Some(LoadJob {
            token,
            name: source.name().to_owned(),
            stage: LoadStage::Walking(FolderWalkProgress::default()),
            shows_progress: false,
            is_example: false,
            source,
            options,
            preview: None,
            _work: PendingWork::begin(),
        });
        // Progress appears only after a delay, so that it does not flash during a fast load.
        let link = self.link.clone();
        self.render_timer = Some(Timeout::new(PROGRESS_DELAY_MS, move || {
            link.send_message(AppMsg::LoadSlow(token))
        }));
        token
    }

    /// Forgets the open store, and the notices and the dialog that refer to it.
    fn close_current_store(&mut self) {
        // Keep the result for the unmodified store. If the next load is an edited copy of that
        // store, the page shows both results.
        if let Some(current) = self.current.take()
            && current.options.has_no_store_edits()
        {
            self.unmodified = Some(current);
        }
        self.input_before_drop = None;
        self.latest_drop = None;
        self.verification_progress = None;
        self.awaits_revised_outcome = false;
        self.link.send_message(AppMsg::SetDialog(None));
    }

    /// Returns a token that no recent load has used.
    fn next_load_token(&mut self) -> u32 {
        self.last_load_token = self.last_load_token.wrapping_add(1);
        self.last_load_token
    }

    /// Loads the files and folders that the user dropped or picked. Without an `action`, their
    /// names decide whether they are added to the open store.
    pub fn load_dropped_files(
        &mut self,
        entries: DroppedOrPickedFiles,
        action: Option<DropAction>,
    ) {
        let earlier = self.earlier_input(action);
        let token = self.begin_load(StoreSource::Own(String::new()), RecoveryOptions::default());
        self.input_before_drop = earlier;
        let link = self.link.clone();
        self.await_input_files(token, async move {
            let counted = link.callback(move |walked| AppMsg::WalkProgress(token, walked));
            let on_listed = link.callback(move |files| AppMsg::Listed(token, Rc::new(files)));
            let files = input::collect_files(entries, counted, on_listed).await;
            files.map_err(FailureCause::Drop)
        });
    }

    /// Starts computing a preview of the result from the file listing. A separate worker does this,
    /// so that the regular workers still have the previous store if the user cancels the load.
    pub fn start_listing_preview(&mut self, router: &Router, token: u32, files: &Rc<InputFiles>) {
        // A preview of files that are added to the open store would describe only a part of it.
        let adds_to_open_store = self.input_before_drop.is_some() && !files.listing().is_store();
        let is_stale = self.load.as_ref().is_none_or(|load| load.token != token);
        if adds_to_open_store || is_stale {
            return;
        }
        let on_event = forward_preview(self.link.clone(), token);
        // The sizes are not known yet, so the name must show whether the address waits for this.
        let route = router.route();
        let is_awaited = matches!(&route.source, Some(source @ StoreSource::Own(key))
            if source.name() == files.names.name && self.inputs.find(key).is_none());
        let options = if is_awaited {
            route.asked.clone()
        } else {
            RecoveryOptions::default()
        };
        // The preview is optional, so the load continues if its worker cannot be started.
        self.preview_worker = WorkerConnection::start("glance", on_event).ok();
        if let Some(worker) = &self.preview_worker {
            worker.open_store(files);
            worker.send(Request::Glance { asked: options });
        }
    }

    /// Stores the preview of the result that was computed from the file listing, unless the
    /// recovery worker has already sent a better one.
    pub fn on_listing_preview(&mut self, token: u32, preview: Option<Box<StartupPreview>>) {
        if let Some(load) = self.load.as_mut().filter(|load| load.token == token) {
            self.preview_worker = None;
            load.preview = load.preview.take().or(preview);
        }
    }

    /// Waits for the input files and for the English texts, and then continues the load.
    fn await_input_files<F: Into<Rc<InputFiles>> + 'static>(
        &self,
        token: u32,
        files: impl Future<Output = Result<F, FailureCause>> + 'static,
    ) {
        self.link.send_future(async move {
            let files = match files.await {
                Ok(files) => fetch::load_localized_texts(Language::English)
                    .await
                    .map(|()| files.into())
                    .map_err(FailureCause::Fetch),
                Err(error) => Err(error),
            };
            AppMsg::FilesReady(token, files)
        });
    }

    /// Records the progress of the load with this token. Returns true if that progress is visible.
    pub fn set_load_stage(&mut self, token: u32, stage: LoadStage) -> bool {
        match &mut self.load {
            Some(load) if load.token == token => {
                load.stage = stage;
                load.shows_progress
            }
            _ => false,
        }
    }

    /// Sends the collected files to the workers and starts the recovery, or ends the load if they
    /// could not be collected. Does nothing if another load has replaced the one with this token.
    pub fn on_files_ready(
        &mut self,
        router: &Router,
        token: u32,
        files: Result<Rc<InputFiles>, FailureCause>,
    ) {
        let Some(load) = self.load.as_mut().filter(|load| load.token == token) else {
            return;
        };
        let files = match files.and_then(reject_empty_input) {
            Ok(files) => files,
            // The user did not ask for the landing page's example, so its failure is not shown.
            Err(_) if load.is_example => {
                self.load = None;
                return;
            }
            Err(error) => return self.fail_load(error),
        };
        load.name.clone_from(&files.names.name);
        if is_own(&load.source) {
            load.source = register(&mut self.inputs, &files, router.route());
        }
        // If the URL names this store, its options apply.
        if let Some(options) = router.route().recovery_options_for_store(&load.source) {
            load.options.clone_from(options);
        }
        load.stage = LoadStage::Starting;
        let (options, starts_now) = (load.options.clone(), is_own(&load.source));
        if let Err(error) = self.recover_new_input(files, options, starts_now) {
            self.fail_load(FailureCause::WorkerCrash(CrashReason::Error(error)));
        }
    }

    /// Replaces the input that the workers have, and starts its recovery.
    fn recover_new_input(
        &mut self,
        files: Rc<InputFiles>,
        options: RecoveryOptions,
        starts_now: bool,
    ) -> Result<(), String> {
        self.preview_worker = None;
        self.summary = None;
        self.queries.workers.open_store(&files)?;
        self.queries.workers.recover(options, starts_now)
    }

    /// Ends the current load and shows the failure screen.
    fn fail_load(&mut self, error: FailureCause) {
        self.preview_worker = None;
        let load = self.load.take();
        let progress = match load.as_ref().map(|load| load.stage) {
            Some(LoadStage::Reading { bytes, of }) => Some((bytes, of)),
            _ => None,
        };
        self.screen = Screen::Failed(Rc::new(LoadFailure {
            cause: error,
            progress,
            retry: load.map(|load| (load.source, load.options)),
        }));
    }

    /// Recovers the first small sample in the background, as the example on the landing page. A
    /// sample that a full broker wrote with its default settings does not count as small.
    pub fn load_landing_example(&mut self, samples: &[Sample]) {
        if self.load.is_some() || self.screen != Screen::Landing {
            return;
        }
        let Some(sample) = samples.iter().find(|sample| !sample.default_settings) else {
            return;
        };
        let id = sample.id.clone();
        let options = Route::parse(&sample.url_fragment()).asked;
        let token = self.next_load_token();
        self.load = Some(LoadJob {
            token,
            name: id.clone(),
            stage: LoadStage::Starting,
            shows_progress: false,
            is_example: true,
            source: StoreSource::Sample(id.clone()),
            options,
            preview: None,
            _work: PendingWork::begin(),
        });
        self.current = None;
        self.await_input_files(token, fetch_sample(id));
    }

    /// Opens a sample, an exported analysis or a local store with the given options. Reuses the
    /// current recovery or its files where possible.
    pub fn open_store_source(
        &mut self,
        router: &mut Router,
        source: StoreSource,
        options: RecoveryOptions,
    ) {
        if let Some(current) = self.current.clone()
            && current.source == source
        {
            return self.reopen_current_store(router, current, options);
        }
        match source.clone() {
            StoreSource::Sample(id) => self.load_files(source, options, fetch_sample(id)),
            StoreSource::Capsule(address) => {
                self.load_files(source, options, fetch_capsule(address))
            }
            StoreSource::Own(key) => match self.inputs.find(&key).cloned() {
                Some((_, files)) => self.load_files(source, options, async { Ok(files.0) }),
                // The page does not have the files of this local store, so the landing page asks
                // the user to drop them again.
                None => self.screen = Screen::Landing,
            },
        }
    }

    /// Starts a load that continues when `files` arrive.
    fn load_files<F: Into<Rc<InputFiles>> + 'static>(
        &mut self,
        source: StoreSource,
        options: RecoveryOptions,
        files: impl Future<Output = Result<F, FailureCause>> + 'static,
    ) {
        let token = self.begin_load(source, options);
        self.await_input_files(token, files);
    }

    /// Shows the store that the workers have open, and recovers it again if the options differ.
    fn reopen_current_store(
        &mut self,
        router: &mut Router,
        current: PtrEqRc<LoadedStore>,
        options: RecoveryOptions,
    ) {
        if current.options != options {
            return self.recover_again(router, current, options);
        }
        let source = current.source.clone();
        let view = current.initial_view();
        self.screen = Screen::Recovery(current);
        router.show(source, options, view);
    }

    /// Repeats the recovery with another release, other settings or another store folder. The
    /// workers reuse the files that they have.
    fn recover_again(
        &mut self,
        router: &Router,
        current: PtrEqRc<LoadedStore>,
        options: RecoveryOptions,
    ) {
        let files = self.files().clone();
        let token = self.begin_load(current.source.clone(), options.clone());
        if !self.queries.workers.is_running(WorkerRole::Recover)
            || !self.queries.workers.is_running(WorkerRole::Inspect)
        {
            // A worker was terminated, so the files must be sent again.
            return self.on_files_ready(router, token, Ok(files));
        }
        if let Some(load) = &mut self.load {
            load.stage = LoadStage::Starting;
        }
        // Start with the summary of the current store. The worker sends a new summary only if it
        // opens a different store.
        self.summary = Some(current.summary.clone());
        if let Err(error) = self
            .queries
            .workers
            .recover(options, is_own(&current.source))
        {
            self.fail_load(FailureCause::WorkerCrash(CrashReason::Error(error)));
        }
    }
}

/// Remembers the user's files, and returns the source by which an address refers to them.
fn register(
    inputs: &mut KnownInputs<PtrEqRc<InputFiles>>,
    files: &Rc<InputFiles>,
    route: &Route,
) -> StoreSource {
    let address = match &route.source {
        Some(StoreSource::Own(key)) => Some(key.as_str()),
        _ => None,
    };
    let listing = (files.names.files.iter().map(String::as_str)).zip(files.sizes.iter().copied());
    StoreSource::Own(inputs.register(PtrEqRc(files.clone()), &files.names.name, listing, address))
}

async fn fetch_sample(id: String) -> Result<InputFiles, FailureCause> {
    input::load_sample(&id).await.map_err(FailureCause::Fetch)
}

async fn fetch_capsule(address: String) -> Result<InputFiles, FailureCause> {
    input::load_exported_analysis(&address)
        .await
        .map_err(FailureCause::Fetch)
}

/// Returns the handler for the preview worker's events. It forwards only the preview, once the
/// texts that describe it are loaded. The recovery worker will send the other responses again.
fn forward_preview(link: Scope<App>, token: u32) -> Callback<WorkerEvent> {
    Callback::from(move |event| {
        if let WorkerEvent::Response(response) = event
            && let Response::Foreseen(preview) = *response
        {
            link.send_future(async move {
                let has_texts = fetch::load_localized_texts(Language::English).await.is_ok();
                AppMsg::PreviewReady(token, has_texts.then_some(preview))
            });
        }
    })
}

/// Fails if the input has neither files nor a name.
fn reject_empty_input(files: Rc<InputFiles>) -> Result<Rc<InputFiles>, FailureCause> {
    if files.is_empty() && files.names.name.is_empty() {
        return Err(FailureCause::EmptyInput);
    }
    Ok(files)
}

/// Returns true for the user's own files, on which a broker may be about to start.
fn is_own(source: &StoreSource) -> bool {
    matches!(source, StoreSource::Own(_))
}
