//! Handles messages from the workers, and routes the views' queries to them.

use super::crash_reason::CrashReason;
use super::query_sender::{ComparisonWorkerCommand, ComparisonWorkerEvent, QueryWithReplyCallback};
use super::state::{
    FailureCause, InputWithoutStore, LoadJob, LoadStage, LoadedStore, PartialOutcome, PtrEqRc,
    Screen,
};
use super::views::widgets::failure;
use super::worker_link::WorkerEvent;
use super::workers::WorkerRole;
use super::{App, AppMsg, expose_outcome_to_js, history, pending, state};
use gloo::timers::callback::Timeout;
use std::cell::RefCell;
use std::rc::Rc;
use storescope::model::result::losses::LossCount;
use storescope::model::result::outcome::LARGE_LOG_BYTES;
use storescope::model::result::preview::StartupPreview;
use storescope::model::{Finding, Progress, Severity};
use storescope::protocol::{Answer, OutcomeDetail, Response, StoreSummary};
use storescope::view_model::navigation::route::{Route, View};
use storescope::view_model::results::overview::Overview;
use yew::{Callback, Context};

/// Returns the callback for worker events. It adds outcome chunks to `partial` directly instead of
/// sending them as Yew messages, because Yew would process hundreds of them in one long task.
pub(super) fn worker_event_callback(
    ctx: &Context<App>,
    partial: Rc<RefCell<PartialOutcome>>,
) -> Callback<(WorkerRole, WorkerEvent)> {
    let link = ctx.link().clone();
    Callback::from(move |message| match message {
        (WorkerRole::Recover, WorkerEvent::Part(part, json)) => {
            partial.borrow_mut().add_chunk(part, json)
        }
        (role, event) => link.send_message(AppMsg::Worker(role, event)),
    })
}

/// A query that a worker has not answered yet.
pub(super) struct PendingQuery {
    role: WorkerRole,
    reply: Callback<Answer>,
    /// The timer that marks the query as slow, so that its progress is shown. It is `None` once the
    /// timer has fired.
    slow_timer: Option<Timeout>,
    /// The latest progress, if the worker reports any.
    pub progress: Option<Progress>,
}

const SLOW_QUERY_MS: u32 = 500;

impl App {
    /// Handles one worker event. Returns true if the page must be rendered again.
    pub(super) fn on_worker_event(
        &mut self,
        ctx: &Context<Self>,
        role: WorkerRole,
        event: WorkerEvent,
    ) -> bool {
        if role == WorkerRole::Compare {
            // The view that waits for the comparison renders itself.
            self.on_comparison_event(event);
            return false;
        }
        match event {
            WorkerEvent::Response(response) => self.on_response(ctx, role, *response),
            WorkerEvent::Part(..) => false,
            WorkerEvent::Crashed(reason) => {
                self.workers.terminate(role);
                self.drop_orphaned_queries();
                self.on_worker_failure(role, FailureCause::WorkerCrash(reason))
            }
        }
    }

    /// Handles a response of the recovery worker or the inspection worker. Returns true if the page
    /// must be rendered again.
    fn on_response(&mut self, ctx: &Context<Self>, role: WorkerRole, response: Response) -> bool {
        match response {
            // Both workers open the store, but only the recovery worker drives the load.
            Response::Opened(summary) if role == WorkerRole::Recover => {
                self.on_store_opened(*summary)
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
                self.on_query_progress(role, Progress { bytes, of })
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
                self.workers.set_unused_space_offsets(*tails);
                false
            }
            Response::Recovered { overview, .. } if self.awaits_revised_outcome => {
                self.on_outcome_revised(*overview)
            }
            Response::Recovered { overview, memory } => {
                let needs_render = self.on_recovered(*overview, memory);
                if needs_render {
                    self.render_in_next_task(ctx);
                }
                false
            }
            Response::Counted { losses, sentence } => self.on_losses_counted(losses, sentence),
            Response::LossMap(losses) => {
                self.update_loaded_store(|loaded| Some(loaded.with_loss_map(*losses)))
            }
            Response::FirstHour { hazards } => self.on_retention_findings(hazards),
            Response::Answered { id, answer } => self.on_query_answered(id, answer),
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
        self.workers.mark_idle();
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
        if let Some(id) = self.running_query_id(role) {
            self.pending_queries.remove(&id);
        }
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
    fn render_in_next_task(&mut self, ctx: &Context<Self>) {
        let link = ctx.link().clone();
        self.render_timer = Some(pending::timeout(0, move || {
            link.send_message(AppMsg::Render)
        }));
    }

    /// Records the progress of the running load. Returns true if that progress is visible.
    fn set_current_load_stage(&mut self, stage: LoadStage) -> bool {
        let token = self.load.as_ref().map(|load| load.token);
        token.is_some_and(|token| self.set_load_stage(token, stage))
    }

    /// Returns the id of the query that a worker is answering. A worker answers in order, so that
    /// is its oldest query.
    fn running_query_id(&self, role: WorkerRole) -> Option<u32> {
        let (id, _) = self
            .pending_queries
            .iter()
            .find(|(_, pending)| pending.role == role)?;
        Some(*id)
    }

    /// Records the progress of a worker's query. Returns true if a slow query is shown.
    fn on_query_progress(&mut self, role: WorkerRole, progress: Progress) -> bool {
        if let Some(id) = self.running_query_id(role)
            && let Some(pending) = self.pending_queries.get_mut(&id)
        {
            pending.progress = Some(progress);
        }
        self.visible_slow_query().is_some()
    }

    /// Passes an answer to the view that asked. Returns true if the query was slow, because its
    /// progress must then disappear.
    fn on_query_answered(&mut self, id: u32, answer: Answer) -> bool {
        let Some(pending) = self.pending_queries.remove(&id) else {
            return false;
        };
        pending.reply.emit(answer);
        pending.slow_timer.is_none()
    }

    /// Handles a crashed worker or a failed request. During recovery this shows the failure screen.
    /// Otherwise the page shows a notice and continues, and the next query starts a new worker.
    fn on_worker_failure(&mut self, role: WorkerRole, error: FailureCause) -> bool {
        match &self.load {
            Some(load) if role == WorkerRole::Recover && load.is_example => self.load = None,
            Some(_) if role == WorkerRole::Recover => self.fail_load(error),
            _ if self.current.is_some() => self.query_error = Some(error),
            _ => return false,
        }
        true
    }

    /// Records the opened store, or shows why the input contains no store.
    pub(super) fn on_store_opened(&mut self, summary: StoreSummary) -> bool {
        let is_example = self.load.as_ref().is_some_and(|load| load.is_example);
        if !is_example
            && summary.stores.is_empty()
            && summary
                .findings
                .iter()
                .any(|finding| finding.severity == Severity::Error)
        {
            self.cancel_load();
            self.screen = Screen::NoStore(Rc::new(InputWithoutStore {
                summary,
                files: state::file_paths_and_sizes(&self.files),
            }));
            return true;
        }
        self.summary = Some(summary);
        false
    }

    /// Completes the outcome and shows it. Returns true if the page must be rendered again.
    pub(super) fn on_recovered(&mut self, overview: Overview, worker_memory: f64) -> bool {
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
        self.workers
            .set_outcome(loaded.clone(), OutcomeDetail::Nothing);
        if load.is_example {
            self.example = Some(loaded);
        } else {
            self.show_recovered_store(loaded, load);
            expose_outcome_to_js(self.queries.clone(), worker_memory);
        }
        true
    }

    /// Makes `loaded` the open store, and adds it to the history unless the route already names it.
    fn show_recovered_store(&mut self, loaded: PtrEqRc<LoadedStore>, load: LoadJob) {
        self.pending_queries.clear();
        self.current = Some(loaded.clone());
        self.unmodified
            .take_if(|unmodified| !loaded.is_edited_copy_of(unmodified));
        if !self.route_has_source_and_options(&load.source, &load.options) {
            self.route = Route {
                view: loaded.initial_view(),
                asked: load.options,
                ..Route::new(load.source)
            };
            history::push_history_entry(&self.route);
        }
        self.screen = Screen::Recovery(loaded);
    }

    /// Replaces the provisional outcome with the corrected one, after the files' supposedly unused
    /// space turned out to hold data. The views and the other workers are restarted, because they
    /// hold the old outcome.
    fn on_outcome_revised(&mut self, overview: Overview) -> bool {
        self.awaits_revised_outcome = false;
        let partial = self.partial_outcome.take();
        self.send_comparison_worker_command(ComparisonWorkerCommand::Stop);
        self.workers.terminate(WorkerRole::Inspect);
        self.drop_orphaned_queries();
        self.view_generation = self.view_generation.wrapping_add(1);
        self.update_loaded_store(|provisional| {
            partial.finish_corrected_outcome(provisional, overview)
        })
    }

    /// Adds the count of lost messages to the outcome.
    fn on_losses_counted(&mut self, losses: Option<LossCount>, sentence: String) -> bool {
        // Leave the worker marked as busy while it still checks that the files' unused space holds
        // only zeros. A new load terminates a busy worker, which prevents a late correction of the
        // old outcome.
        if self.verification_progress.is_none() {
            self.workers.mark_idle();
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
        self.workers
            .set_outcome(updated.clone(), OutcomeDetail::Outline);
        if is_open && matches!(self.screen, Screen::Recovery(_)) {
            self.screen = Screen::Recovery(updated);
        }
        true
    }

    /// Sends a view's query to the worker that can answer it.
    pub(super) fn send_query(&mut self, ctx: &Context<Self>, query: QueryWithReplyCallback) {
        let role = WorkerRole::for_query(&query.question);
        let started = self.ensure_worker(role);
        // A view can still ask after its store was closed. A worker that was started for that query
        // would have no files, and would report an empty store.
        if started.is_ok() && !self.workers.is_running(role) {
            return;
        }
        match started.and_then(|()| self.workers.send_query(role, query.question)) {
            Ok(id) => {
                let link = ctx.link().clone();
                let takes_long = move || link.send_message(AppMsg::QuerySlow(id));
                let pending = PendingQuery {
                    role,
                    reply: query.reply,
                    slow_timer: Some(Timeout::new(SLOW_QUERY_MS, takes_long)),
                    progress: None,
                };
                self.pending_queries.insert(id, pending);
            }
            Err(error) => {
                self.query_error = Some(FailureCause::WorkerCrash(CrashReason::Error(error)))
            }
        }
    }

    /// Marks a query as slow. Returns true if its progress should be shown.
    pub(super) fn mark_query_slow(&mut self, id: u32) -> bool {
        self.pending_queries
            .entry(id)
            .and_modify(|pending| pending.slow_timer = None);
        self.visible_slow_query().is_some()
    }

    fn first_slow_query(&self) -> Option<&PendingQuery> {
        self.pending_queries
            .values()
            .find(|pending| pending.slow_timer.is_none())
    }

    /// Returns the slow query whose progress should be shown. For a small store, the Result and
    /// Timeline views show none, because they send their queries without the user asking.
    pub(super) fn visible_slow_query(&self) -> Option<&PendingQuery> {
        let (Screen::Recovery(loaded), None) = (&self.screen, &self.load) else {
            return None;
        };
        let is_small = loaded.outcome.ledger.total.bytes <= LARGE_LOG_BYTES;
        self.first_slow_query()
            .filter(|_| !is_small || !matches!(self.route.view, View::Recovery | View::Result))
    }

    /// Terminates the workers that have a slow query, because a busy worker cannot receive a
    /// request to cancel.
    pub(super) fn cancel_slow_queries(&mut self) {
        while let Some(pending) = self.first_slow_query() {
            self.workers.terminate(pending.role);
            self.drop_orphaned_queries();
        }
    }

    /// Cancels the running recovery and its preview, if there are any.
    pub(super) fn cancel_recovery(&mut self) {
        self.preview_worker = None;
        self.workers.cancel_recovery();
        self.drop_orphaned_queries();
    }

    fn drop_orphaned_queries(&mut self) {
        self.pending_queries
            .retain(|_, pending| self.workers.is_running(pending.role));
    }

    /// Starts a new worker for this role if the previous one was terminated. Does nothing while
    /// another store is being loaded.
    fn ensure_worker(&mut self, role: WorkerRole) -> Result<(), String> {
        match self.load {
            Some(_) => Ok(()),
            None => self.workers.restart_if_needed(role, &self.files),
        }
    }

    /// Sends a query to the comparison worker, or terminates that worker to cancel its work.
    pub(super) fn send_comparison_worker_command(&mut self, command: ComparisonWorkerCommand) {
        let (question, reply) = match command {
            ComparisonWorkerCommand::Ask(question, reply) => (*question, reply),
            ComparisonWorkerCommand::Stop => {
                self.workers.terminate(WorkerRole::Compare);
                return self.finish_comparison(ComparisonWorkerEvent::Stopped);
            }
        };
        self.on_comparison_reply = Some(reply);
        if self.current.is_none() {
            return self.finish_comparison(ComparisonWorkerEvent::Stopped);
        }
        let sent = self
            .ensure_worker(WorkerRole::Compare)
            .and_then(|()| self.workers.send_query(WorkerRole::Compare, question));
        if let Err(error) = sent {
            self.workers.terminate(WorkerRole::Compare);
            self.finish_comparison(ComparisonWorkerEvent::Failed(error));
        }
    }

    /// Forwards the comparison worker's progress, reply or failure to the view that is waiting for
    /// it. A worker that has crashed is also terminated.
    fn on_comparison_event(&mut self, event: WorkerEvent) {
        let response = match event {
            WorkerEvent::Response(response) => *response,
            WorkerEvent::Part(..) => return,
            WorkerEvent::Crashed(reason) => {
                self.workers.terminate(WorkerRole::Compare);
                let why =
                    failure::failure_message(&FailureCause::WorkerCrash(reason), self.language);
                self.finish_comparison(ComparisonWorkerEvent::Failed(why));
                return;
            }
        };
        match response {
            Response::Progress { bytes, of } | Response::Answering { bytes, of, .. } => {
                if let Some(reply) = &self.on_comparison_reply {
                    reply.emit(ComparisonWorkerEvent::Progress { bytes, of });
                }
            }
            Response::Answered { answer, .. } => {
                self.finish_comparison(ComparisonWorkerEvent::Finished(Some(answer)));
            }
            Response::Failed { why } | Response::Died { why } => {
                self.finish_comparison(ComparisonWorkerEvent::Failed(why));
            }
            // The waiting view needs none of the responses about opening and recovering the store.
            Response::Ready { .. }
            | Response::Listing { .. }
            | Response::Opened(_)
            | Response::Foreseen(_)
            | Response::Part(_)
            | Response::Counted { .. }
            | Response::LossMap(_)
            | Response::FirstHour { .. }
            | Response::Verifying { .. }
            | Response::Revised
            | Response::Verified
            | Response::ZeroTails(_)
            | Response::Recovered { .. } => {}
        }
    }

    fn finish_comparison(&mut self, compared: ComparisonWorkerEvent<Answer>) {
        if let Some(reply) = self.on_comparison_reply.take() {
            reply.emit(compared);
        }
    }
}
