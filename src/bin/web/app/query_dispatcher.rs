//! Sends the views' queries to the workers, and passes the answers back.

use super::crash_reason::CrashReason;
use super::query_sender::{
    ComparisonWorkerCommand, ComparisonWorkerEvent, QuerySender, QueryWithReplyCallback,
};
use super::state::{FailureCause, PtrEqRc};
use super::views::widgets::failure;
use super::worker_link::WorkerEvent;
use super::workers::{WorkerRole, Workers};
use super::{App, AppMsg};
use gloo::timers::callback::Timeout;
use std::collections::BTreeMap;
use storescope_language::Language;
use storescope_model::Progress;
use storescope_model::result::plan::Plan;
use storescope_view::protocol::{Answer, Question, Response};
use yew::Callback;
use yew::html::Scope;

/// A query that a worker has not answered yet.
pub struct PendingQuery {
    role: WorkerRole,
    reply: Callback<Answer>,
    compares_nodes: bool,
    /// True if the answer will replace a quick one.
    reads_the_rest: bool,
    /// The timer that marks the query as slow, so that its progress is shown. It is `None` once the
    /// timer has fired.
    slow_timer: Option<Timeout>,
    /// The latest progress, if the worker reports any.
    pub progress: Option<Progress>,
}

const SLOW_QUERY_MS: u32 = 500;

pub struct QueryDispatcher {
    link: Scope<App>,
    pub workers: Workers,
    /// The unanswered queries, by id.
    pending: BTreeMap<u32, PendingQuery>,
    /// The receiver of the comparison worker's next reply.
    on_comparison_reply: Option<Callback<ComparisonWorkerEvent<Answer>>>,
    /// The error of a failed query, until the user dismisses it.
    pub error: Option<FailureCause>,
    /// True if the user has cancelled a slow query, and so terminated the recovery worker.
    pub is_cancelled: bool,
    /// The quick plans, until the complete ones arrive. They outlast the views, which are recreated
    /// if the user stops the complete search.
    pub quick_plans: Option<PtrEqRc<Vec<Plan>>>,
    /// Is part of the views' Yew key.
    pub view_generation: u32,
}

impl QueryDispatcher {
    pub fn new(link: Scope<App>, workers: Workers) -> Self {
        Self {
            link,
            workers,
            pending: BTreeMap::new(),
            on_comparison_reply: None,
            error: None,
            is_cancelled: false,
            quick_plans: None,
            view_generation: 0,
        }
    }

    pub fn sender(&self) -> QuerySender {
        QuerySender::new(self.link.callback(AppMsg::SendQuery))
    }

    /// Sends a query to the worker that can answer it. A terminated worker is started again only
    /// while its input is shown, because a view can still ask after its store was closed.
    pub fn send(&mut self, query: QueryWithReplyCallback, is_input_shown: bool) {
        let role = WorkerRole::for_query(&query.question);
        if !is_input_shown && !self.workers.is_running(role) {
            return;
        }
        let compares_nodes = matches!(
            query.question,
            Question::Cluster(..) | Question::QuickCluster(..)
        );
        let reads_the_rest = match query.question {
            Question::Plans | Question::PlansNow => self.quick_plans.is_some(),
            Question::Cluster(..) => true,
            _ => false,
        };
        match self.workers.send_query(role, query.question) {
            Ok(id) => {
                let link = self.link.clone();
                let takes_long = move || link.send_message(AppMsg::QuerySlow(id));
                let pending = PendingQuery {
                    role,
                    reply: query.reply,
                    compares_nodes,
                    reads_the_rest,
                    slow_timer: Some(Timeout::new(SLOW_QUERY_MS, takes_long)),
                    progress: None,
                };
                self.pending.insert(id, pending);
            }
            Err(error) => self.error = Some(FailureCause::WorkerCrash(CrashReason::Error(error))),
        }
    }

    /// Sends a query to the comparison worker, or terminates that worker to cancel its work.
    pub fn command_comparison(&mut self, command: ComparisonWorkerCommand, is_store_open: bool) {
        let ComparisonWorkerCommand::Ask(question, reply) = command else {
            return self.stop_comparison();
        };
        self.on_comparison_reply = Some(reply);
        if !is_store_open {
            self.stop_comparison();
        } else if let Err(error) = self.workers.send_query(WorkerRole::Compare, *question) {
            self.workers.terminate(WorkerRole::Compare);
            self.finish_comparison(ComparisonWorkerEvent::Failed(error));
        }
    }

    pub fn stop_comparison(&mut self) {
        self.workers.terminate(WorkerRole::Compare);
        self.finish_comparison(ComparisonWorkerEvent::Stopped);
    }

    /// Ends the long work for a store that is being closed, and forgets its errors.
    pub fn reset(&mut self) {
        self.cancel_slow_queries();
        self.cancel_recovery();
        self.stop_comparison();
        self.error = None;
        self.is_cancelled = false;
        self.quick_plans = None;
    }

    pub fn cancel_recovery(&mut self) {
        self.workers.cancel_recovery();
        self.drop_orphaned_queries();
    }

    pub fn terminate(&mut self, role: WorkerRole) {
        self.workers.terminate(role);
        self.drop_orphaned_queries();
    }

    /// Recreates the views, so that they repeat their queries.
    pub fn recreate_views(&mut self) {
        self.view_generation = self.view_generation.wrapping_add(1);
    }

    pub fn forget_all(&mut self) {
        self.pending.clear();
        self.quick_plans = None;
    }

    /// Forgets the query that a worker has failed to answer.
    pub fn forget_running(&mut self, role: WorkerRole) {
        if let Some(id) = self.running_query_id(role) {
            self.pending.remove(&id);
        }
    }

    pub fn mark_slow(&mut self, id: u32) {
        self.pending
            .entry(id)
            .and_modify(|pending| pending.slow_timer = None);
    }

    pub fn set_progress(&mut self, role: WorkerRole, progress: Progress) {
        if let Some(id) = self.running_query_id(role) {
            self.pending
                .entry(id)
                .and_modify(|pending| pending.progress = Some(progress));
        }
    }

    /// Passes an answer to the view that asked. Returns true if the query was slow, because its
    /// progress must then disappear.
    pub fn on_query_answered(&mut self, id: u32, answer: Answer) -> bool {
        let Some(pending) = self.pending.remove(&id) else {
            return false;
        };
        match &answer {
            Answer::QuickPlans(plans) => self.quick_plans = plans.clone().map(PtrEqRc::new),
            Answer::Plans(_) => self.quick_plans = None,
            _ => {}
        }
        pending.reply.emit(answer);
        pending.slow_timer.is_none()
    }

    pub fn is_comparing_nodes(&self) -> bool {
        self.pending.values().any(|pending| pending.compares_nodes)
    }

    /// Returns true while a quick answer is shown, and a worker reads the rest of the log.
    pub fn is_reading_the_rest(&self) -> bool {
        self.pending.values().any(|pending| pending.reads_the_rest)
    }

    pub fn first_slow_query(&self) -> Option<&PendingQuery> {
        self.pending
            .values()
            .find(|pending| pending.slow_timer.is_none())
    }

    /// Terminates the workers that have a slow query, because a busy worker cannot receive a
    /// request to cancel.
    pub fn cancel_slow_queries(&mut self) {
        let is_slow =
            |pending: &&PendingQuery| pending.slow_timer.is_none() || pending.reads_the_rest;
        while let Some(pending) = self.pending.values().find(is_slow) {
            self.terminate(pending.role);
        }
    }

    /// Forwards the comparison worker's progress, reply or failure to the view that is waiting for
    /// it. A worker that has crashed is also terminated.
    pub fn on_comparison_event(&mut self, event: WorkerEvent, language: Language) {
        let response = match event {
            WorkerEvent::Response(response) => *response,
            WorkerEvent::Part(..) => return,
            WorkerEvent::Crashed(reason) => {
                self.workers.terminate(WorkerRole::Compare);
                let why = failure::failure_message(&FailureCause::WorkerCrash(reason), language);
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

    /// Returns the id of the query that a worker is answering. A worker answers in order, so that
    /// is its oldest query.
    fn running_query_id(&self, role: WorkerRole) -> Option<u32> {
        let (id, _) = self
            .pending
            .iter()
            .find(|(_, pending)| pending.role == role)?;
        Some(*id)
    }

    fn drop_orphaned_queries(&mut self) {
        self.pending
            .retain(|_, pending| self.workers.is_running(pending.role));
    }

    fn finish_comparison(&mut self, compared: ComparisonWorkerEvent<Answer>) {
        if let Some(reply) = self.on_comparison_reply.take() {
            reply.emit(compared);
        }
    }
}
