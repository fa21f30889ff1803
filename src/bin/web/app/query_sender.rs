//! Passes typed queries from the views to the application, which routes them to the workers.

use super::query::{AfterRepair, Query};
use storescope_view::protocol::{Answer, Question};
use yew::Callback;

/// Sends queries about the open store.
#[derive(Clone, PartialEq)]
pub struct QuerySender {
    dispatch: Callback<QueryWithReplyCallback>,
    is_after_repair: bool,
}

impl QuerySender {
    pub(super) fn new(dispatch: Callback<QueryWithReplyCallback>) -> Self {
        Self {
            dispatch,
            is_after_repair: false,
        }
    }

    /// Returns the sender whose queries are about the store after the advised repair.
    pub fn after_repair(&self) -> Self {
        Self {
            is_after_repair: true,
            ..self.clone()
        }
    }

    /// Sends a query. A newer query does not cancel an older one, so the view must discard stale
    /// replies. If the worker fails, `on_reply` is never called and the application shows the
    /// error. A query about a store that has been closed may get no reply either.
    pub fn send<Q: Query>(&self, query: Q, on_reply: impl Fn(Q::Reply) + 'static) {
        let query = AfterRepair {
            query,
            is_after_repair: self.is_after_repair,
        };
        self.dispatch.emit(QueryWithReplyCallback {
            question: query.into_question(),
            reply: Callback::from(move |answer| {
                if let Some(reply) = Q::reply_from(answer) {
                    on_reply(reply);
                }
            }),
        });
    }
}

/// A query and its reply handler, converted to the protocol's general `Question` and `Answer`
/// types.
pub struct QueryWithReplyCallback {
    pub question: Question,
    pub reply: Callback<Answer>,
}

/// Controls the comparison worker, which runs one query at a time.
#[derive(Clone, PartialEq)]
pub struct ComparisonWorkerHandle(pub(super) Callback<ComparisonWorkerCommand>);

impl ComparisonWorkerHandle {
    /// Sends a query. `on_event` receives its progress and its end, with the reply converted by
    /// `convert`.
    pub fn send<Q: Query, R: 'static>(
        &self,
        query: Q,
        on_event: &Callback<ComparisonWorkerEvent<R>>,
        convert: impl Fn(Q::Reply) -> R + 'static,
    ) {
        let on_event = on_event.reform(move |event| match event {
            ComparisonWorkerEvent::Progress { bytes, of } => {
                ComparisonWorkerEvent::Progress { bytes, of }
            }
            ComparisonWorkerEvent::Finished(answer) => {
                ComparisonWorkerEvent::Finished(answer.and_then(Q::reply_from).map(&convert))
            }
            ComparisonWorkerEvent::Failed(reason) => ComparisonWorkerEvent::Failed(reason),
            ComparisonWorkerEvent::Stopped => ComparisonWorkerEvent::Stopped,
        });
        let question = Box::new(query.into_question());
        self.0
            .emit(ComparisonWorkerCommand::Ask(question, on_event));
    }

    /// Cancels the running query.
    pub fn stop(&self) {
        self.0.emit(ComparisonWorkerCommand::Stop);
    }
}

/// A command for the worker that runs comparisons. It uses the protocol's general `Question` and
/// `Answer` types.
pub enum ComparisonWorkerCommand {
    Ask(Box<Question>, Callback<ComparisonWorkerEvent<Answer>>),
    /// Cancels the running query.
    Stop,
}

/// The progress or the end of a comparison query whose reply has the type `R`.
pub enum ComparisonWorkerEvent<R> {
    Progress {
        bytes: u64,
        of: u64,
    },
    /// The worker has replied. The value is `None` if the reply belongs to an earlier query of
    /// another kind.
    Finished(Option<R>),
    Failed(String),
    Stopped,
}
