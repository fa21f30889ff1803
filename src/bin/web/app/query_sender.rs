//! Passes typed queries from the views to the application, which routes them to the workers.

use super::query::Query;
use storescope::protocol::{Answer, Question};
use yew::Callback;

/// Sends queries about the open store.
#[derive(Clone, PartialEq)]
pub struct QuerySender(pub(super) Callback<ViewQuery>);

impl QuerySender {
    /// Sends a query. A newer query does not cancel an older one, so the view must discard stale replies.
    /// If the worker fails, `on_reply` is never called and the application shows the error.
    pub fn send<Q: Query>(&self, query: Q, on_reply: impl Fn(Q::Reply) + 'static) {
        self.0.emit(ViewQuery {
            question: query.into_question(),
            reply: Callback::from(move |answer| {
                if let Some(reply) = Q::reply_from(answer) {
                    on_reply(reply);
                }
            }),
        });
    }
}

/// A query and its reply handler, converted to the protocol's general `Question` and `Answer` types.
pub struct ViewQuery {
    pub question: Question,
    pub reply: Callback<Answer>,
}

/// Controls the comparison worker, which runs one query at a time.
#[derive(Clone, PartialEq)]
pub struct CompareSender(pub(super) Callback<CompareCommand>);

impl CompareSender {
    /// Sends a query. `on_event` receives its progress and its end, with the reply converted by `convert`.
    pub fn send<Q: Query, R: 'static>(
        &self,
        query: Q,
        on_event: &Callback<CompareEvent<R>>,
        convert: impl Fn(Q::Reply) -> R + 'static,
    ) {
        let on_event = on_event.reform(move |event| match event {
            CompareEvent::Progress { bytes, of } => CompareEvent::Progress { bytes, of },
            CompareEvent::Finished(answer) => {
                CompareEvent::Finished(answer.and_then(Q::reply_from).map(&convert))
            }
            CompareEvent::Failed(why) => CompareEvent::Failed(why),
            CompareEvent::Stopped => CompareEvent::Stopped,
        });
        let question = Box::new(query.into_question());
        self.0.emit(CompareCommand::Ask(question, on_event));
    }

    /// Cancels the running query.
    pub fn stop(&self) {
        self.0.emit(CompareCommand::Stop);
    }
}

/// A command for the worker that runs comparisons. It uses the protocol's general `Question` and `Answer` types.
pub enum CompareCommand {
    Ask(Box<Question>, Callback<CompareEvent<Answer>>),
    /// Cancels the running query.
    Stop,
}

/// The progress or the end of a comparison query whose reply has the type `R`.
pub enum CompareEvent<R> {
    Progress {
        bytes: u64,
        of: u64,
    },
    /// The worker has replied. The value is `None` if the reply belongs to an earlier query of another kind.
    Finished(Option<R>),
    Failed(String),
    Stopped,
}
