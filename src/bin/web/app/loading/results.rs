//! Receives the result of a load from the workers, and what they add to it later.

use super::Loader;
use crate::app::outcome_json::expose_outcome_to_js;
use crate::app::query_dispatcher::PendingQuery;
use crate::app::routing::Router;
use crate::app::state::{
    FailureCause, InputWithoutStore, LoadJob, LoadStage, LoadedStore, PartialOutcome, PtrEqRc,
    RepairedStore, Screen,
};
use crate::app::worker_link::WorkerEvent;
use crate::app::workers::WorkerRole;
use crate::app::{App, AppMsg, pending, query, state};
use std::cell::RefCell;
use std::rc::Rc;
use storescope_model::contents::loss_map::LossMap;
use storescope_model::result::losses::LossCount;
use storescope_model::result::outcome::LARGE_LOG_BYTES;
use storescope_model::result::preview::StartupPreview;
use storescope_model::{Finding, Progress, Severity, ids};
use storescope_view::capsule::choices;
use storescope_view::navigation::route::View;
use storescope_view::protocol::{OutcomeDetail, Response, StoreSummary};
use storescope_view::results::overview::Overview;
use yew::Callback;
use yew::html::Scope;

/// Returns the callback for worker events. It adds outcome chunks to `partial` directly instead of
/// sending them as Yew messages, because Yew would process hundreds of them in one long task.
pub(super) fn worker_event_callback(
    link: Scope<App>,
    partial: Rc<RefCell<PartialOutcome>>,
) -> Callback<(WorkerRole, WorkerEvent)> {
    Callback::from(move |message| match message {
        (WorkerRole::Recover, WorkerEvent::Part(part, json)) => {
            partial.borrow_mut().add_chunk(part, json)
        }
        (role, event) => link.send_message(AppMsg::Worker(role, event)),
    })
}

impl Loader {
    /// Handles one worker event. Returns true if the page must be rendered again.
    pub fn on_worker_event(
        &mut self,
        router: &mut Router,
        role: WorkerRole,
        event: WorkerEvent,
    ) -> bool {
        match event {
            WorkerEvent::Response(response) => self.on_response(router, role, *response),
            WorkerEvent::Part(..) => false,
            WorkerEvent::Crashed(reason) => {
                self.queries.terminate(role);
                self.on_worker_failure(role, FailureCause::WorkerCrash(reason))
            }
        }
    }

    /// Handles a response of the recovery worker or the inspection worker. Returns true if the page
    /// must be rendered again.
    fn on_response(&mut self, router: &mut Router, role: WorkerRole, response: Response) -> bool {
        match response {
            // Both workers open the store, but only the recovery worker drives the load.
            Response::Opened(summary) if role == WorkerRole::Recover => {
                self.on_store_opened(router, *summary)
            }
            Response::Listing { files } if role == WorkerRole::Recover => {
                self.set_current_load_stage(LoadStage::Listing { files })
            }
            Response::Ready { .. } | Response::Opened(_) | Response::Listing { .. } => false,
            Response::Progress { bytes, of } if self.load.is_some() => {
                self.set_current_load_stage(LoadStage::Reading { bytes, of })
            }
            // Without a running load, any progress belongs to a query.
            Response::Progress { bytes, of } | Response::Answering { bytes, of, .. } => {
                self.queries.set_progress(role, Progress { bytes, of });
                self.visible_slow_query(router).is_some()
            }
            Response::Foreseen(preview) => self.on_recovery_preview(preview),
            // Outcome chunks never get here. They arrive as `WorkerEvent::Part`, together with
            // their JSON.
            Response::Part(_) => false,
            Response::Verifying { bytes, of } => self.on_verification_progress(bytes, of),
            Response::Revised => {
                self.awaits_revised_outcome = true;
                false
            }
            Response::Verified => self.on_verification_finished(),
            Response::ZeroTails(tails) => {
                self.queries.workers.set_unused_space_offsets(*tails);
                false
            }
            Response::Recovered { overview, .. } if self.awaits_revised_outcome => {
                self.on_outcome_revised(*overview)
            }
            Response::Recovered { overview, memory } => {
                let needs_render = self.on_recovered(router, *overview, memory);
                if needs_render {
                    self.render_in_next_task();
                }
                false
            }
            Response::Counted { losses, sentence } => self.on_losses_counted(losses, sentence),
            Response::LossMap(losses) => {
                self.update_loaded_store(|loaded| Some(loaded.with_loss_map(*losses)))
            }
            Response::FirstHour { hazards } => self.on_retention_findings(hazards),
            Response::Answered { id, answer } => self.queries.on_query_answered(id, answer),
            Response::Failed { why } | Response::Died { why } => self.on_request_failed(role, why),
        }
    }

    /// Records how much of the files' unused space has been checked for data. Returns true unless a
    /// load is running, because this progress is shown with the result.
    fn on_verification_progress(&mut self, checked_bytes: u64, total_bytes: u64) -> bool {
        self.verification_progress = Some((checked_bytes, total_bytes));
        self.load.is_none()
    }

    /// Marks the recovery worker as idle. Returns true, because the progress must disappear.
    fn on_verification_finished(&mut self) -> bool {
        self.verification_progress = None;
        self.queries.workers.mark_idle();
        true
    }

    /// Keeps the findings about retention if the store is the user's live one. Returns true if the
    /// page must be rendered again.
    fn on_retention_findings(&mut self, retention_findings: Vec<Finding>) -> bool {
        self.update_loaded_store(|loaded| {
            loaded.is_users_live_store().then(|| LoadedStore {
                retention_findings,
                ..loaded.clone()
            })
        })
    }

    /// Reports a failure, and forgets the worker's running query, which will get no answer. Returns
    /// true if the page must be rendered again.
    fn on_request_failed(&mut self, role: WorkerRole, error: String) -> bool {
        self.queries.forget_running(role);
        self.on_worker_failure(role, FailureCause::RequestFailed(error))
    }

    /// Stores the preview of the running load's result. Returns true if it is visible.
    fn on_recovery_preview(&mut self, preview: Box<StartupPreview>) -> bool {
        let Some(load) = &mut self.load else {
            return false;
        };
        load.preview = Some(preview);
        load.shows_progress
    }

    /// Renders in a separate browser task. With thousands of partitions, loading and rendering are
    /// each long enough to block input.
    fn render_in_next_task(&mut self) {
        let link = self.link.clone();
        self.render_timer = Some(pending::timeout(0, move || {
            link.send_message(AppMsg::Render)
        }));
    }

    /// Records the progress of the running load. Returns true if that progress is visible.
    fn set_current_load_stage(&mut self, stage: LoadStage) -> bool {
        let token = self.load.as_ref().map(|load| load.token);
        token.is_some_and(|token| self.set_load_stage(token, stage))
    }

    /// Handles a crashed worker or a failed request. During recovery this shows the failure screen.
    /// Otherwise the page shows a notice and continues, and the next query starts a new worker.
    fn on_worker_failure(&mut self, role: WorkerRole, error: FailureCause) -> bool {
        match &self.load {
            Some(load) if role == WorkerRole::Recover && load.is_example => self.load = None,
            Some(_) if role == WorkerRole::Recover => self.fail_load(error),
            _ if self.current.is_some() || self.screen == Screen::Nodes => {
                self.queries.error = Some(error);
                self.abandon_comparison();
            }
            _ => return false,
        }
        true
    }

    /// Records the opened store, or shows why the input contains no store.
    fn on_store_opened(&mut self, router: &mut Router, summary: StoreSummary) -> bool {
        if summary.stores.is_empty() && self.show_nodes_without_store(router, &summary) {
            return true;
        }
        let is_example = self.load.as_ref().is_some_and(|load| load.is_example);
        let mut errors = (summary.findings.iter()).filter(|it| it.severity == Severity::Error);
        // The first part of an archive can look like a store, but it gets no result.
        let is_one_file = self.files().names.files.len() == 1;
        let has_no_store = errors
            .any(|error| summary.stores.is_empty() || is_one_file && error.id == ids::ARCHIVE_CUT);
        if !is_example && has_no_store {
            self.cancel_load();
            self.screen = Screen::NoStore(Rc::new(InputWithoutStore {
                summary,
                files: state::file_paths_and_sizes(self.files()),
            }));
            return true;
        }
        self.summary = Some(summary);
        false
    }

    /// Completes the outcome and shows it. Returns true if the page must be rendered again.
    fn on_recovered(
        &mut self,
        router: &mut Router,
        overview: Overview,
        worker_memory: f64,
    ) -> bool {
        let partial = self.partial_outcome.take();
        let (Some(load), Some(summary)) = (self.load.take(), self.summary.take()) else {
            // No load is in progress: a restarted worker has repeated the recovery, and the page
            // already has that outcome.
            return false;
        };
        let Some(loaded) = partial.finish(&load, summary, overview) else {
            return false;
        };
        let loaded = PtrEqRc::new(loaded);
        self.queries
            .workers
            .set_outcome(loaded.clone(), OutcomeDetail::Nothing);
        if load.is_example {
            self.example = Some(loaded);
        } else {
            self.show_recovered_store(router, loaded, load);
            expose_outcome_to_js(self.queries.sender(), worker_memory);
        }
        true
    }

    /// Makes `loaded` the open store, and adds it to the history unless the route already names it.
    fn show_recovered_store(
        &mut self,
        router: &mut Router,
        loaded: PtrEqRc<LoadedStore>,
        load: LoadJob,
    ) {
        self.queries.forget_all();
        let former = self.current.replace(loaded.clone());
        let is_new = former.is_none_or(|former| former.source != loaded.source);
        self.unmodified
            .take_if(|unmodified| !loaded.is_edited_copy_of(unmodified));
        router.show(load.source, load.options, loaded.initial_view());
        let capsule = loaded.summary.capsule.as_ref();
        if let Some(capsule) = capsule.filter(|it| is_new && !it.choices.is_empty()) {
            let has_bytes = loaded.has_file_contents();
            router.replace(choices::applied_to(
                &capsule.choices,
                router.route(),
                has_bytes,
            ));
        }
        self.update_cluster(&loaded, &router.route().answers.cluster);
        self.screen = Screen::Recovery(loaded);
    }

    /// Replaces the provisional outcome with the corrected one, after the files' supposedly unused
    /// space turned out to hold data. The views and the other workers are restarted, because they
    /// hold the old outcome.
    fn on_outcome_revised(&mut self, overview: Overview) -> bool {
        self.awaits_revised_outcome = false;
        let partial = self.partial_outcome.take();
        self.queries.stop_comparison();
        self.queries.terminate(WorkerRole::Inspect);
        self.queries.quick_plans = None;
        self.repeat_queries();
        self.update_loaded_store(|provisional| partial.finish_like(provisional, overview))
    }

    /// Has the startup after the advised repair simulated, and passes it to `reply`.
    pub fn simulate_repair(&self, reply: Callback<RepairedStore>) {
        let Some(unrepaired) = self.current.clone() else {
            return;
        };
        let partial = Rc::clone(&self.partial_outcome);
        let on_answer = move |answer: Result<Box<(Overview, LossMap)>, String>| {
            reply.emit(answer.and_then(|answer| {
                let (overview, losses) = *answer;
                let repaired = partial.take().finish_like(&unrepaired, overview);
                let repaired = repaired.ok_or("the worker has sent no outcome")?;
                let mut repaired = repaired.with_loss_map(losses);
                let rows = Rc::unwrap_or_clone(repaired.diagram);
                repaired.diagram = rows.ordered_like(&unrepaired.diagram).into();
                Ok(PtrEqRc::new(repaired))
            }));
        };
        (self.queries.sender()).send(query::RepairedStartup, on_answer);
    }

    /// Adds the count of lost messages to the outcome.
    fn on_losses_counted(&mut self, losses: Option<LossCount>, sentence: String) -> bool {
        // Leave the worker marked as busy while it still checks that the files' unused space holds
        // only zeros. A new load terminates a busy worker, which prevents a late correction of the
        // old outcome.
        if self.verification_progress.is_none() {
            self.queries.workers.mark_idle();
        }
        self.update_loaded_store(|loaded| {
            let losses = losses.filter(|losses| loaded.outcome.losses != Some(*losses))?;
            Some(loaded.with_losses(losses, sentence))
        })
    }

    /// Adds information that arrived after the result was first shown. `update` returns `None` if
    /// nothing changes.
    fn update_loaded_store(
        &mut self,
        update: impl FnOnce(&LoadedStore) -> Option<LoadedStore>,
    ) -> bool {
        let is_open = self.current.is_some();
        let Some(loaded) = self.current.as_mut().or(self.example.as_mut()) else {
            return false;
        };
        let Some(updated) = update(loaded) else {
            return false;
        };
        let updated = PtrEqRc(Rc::new(updated));
        *loaded = updated.clone();
        self.queries
            .workers
            .set_outcome(updated.clone(), OutcomeDetail::Outline);
        if is_open && matches!(self.screen, Screen::Recovery(_)) {
            self.screen = Screen::Recovery(updated);
        }
        true
    }

    /// Returns the slow query whose progress should be shown. For a small store, the Recovery
    /// screen shows none, because it sends its queries without the user asking.
    pub fn visible_slow_query(&self, router: &Router) -> Option<&PendingQuery> {
        let (Screen::Recovery(loaded), None) = (&self.screen, &self.load) else {
            return None;
        };
        let is_small = loaded.outcome.ledger.total.bytes <= LARGE_LOG_BYTES
            && !self.queries.is_reading_the_rest();
        self.queries
            .first_slow_query()
            .filter(|_| !is_small || !matches!(router.route().view, View::Recovery | View::Result))
    }
}
