//! Opens a second store for a comparison: another node of `storescope open`, a dropped store, or a
//! saved summary of one. A dedicated worker reads it, answers one query, and is then terminated.

use crate::app::input::{self, InputFiles};
use crate::app::query::Query;
use crate::app::state::{FailureCause, LoadedStore, PtrEqRc};
use crate::app::views::sentence;
use crate::app::views::widgets::failure::failure_message;
use crate::app::views::widgets::form::drop_handler;
use crate::app::worker_link::{WorkerConnection, WorkerEvent};
use crate::landing::picker::render_file_pickers;
use std::rc::Rc;
use storescope_language::{Language, keys};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_view::compare::nodes::SERVED_STORE_SUFFIX;
use storescope_view::navigation::route::{Route, StoreSource};
use storescope_view::protocol::{OutcomeDetail, Response, StoreSummary};
use yew::prelude::*;

/// The query to run on the second store, and how to render its reply.
#[derive(PartialEq, Properties)]
pub struct SecondStoreComparisonProps<Q: Query> {
    pub id: &'static str,
    /// The text key of the instruction above the drop zone.
    pub instruction_key: &'static str,
    pub language: Language,
    /// The source of the open store.
    pub shown: StoreSource,
    /// The open store's recovery, if the worker needs it to answer the query.
    #[prop_or_default]
    pub baseline: Option<PtrEqRc<LoadedStore>>,
    /// Builds the query for the second store. The argument is that store's summary if `baseline` is
    /// set, and `None` otherwise.
    pub query: Callback<Option<Box<StoreSummary>>, Q>,
    pub show: Callback<Rc<Q::Reply>, Result<Html, String>>,
}

/// A choice of the second store, or an event from its worker.
pub enum Msg {
    /// Selects, by index, one of the other nodes that `storescope open` serves.
    ChooseNode(usize),
    Dropped(Result<InputFiles, String>),
    Worker(WorkerEvent),
}

/// The component that selects the second store and shows the reply.
pub struct SecondStoreComparison<Q: Query> {
    /// The nodes that `storescope open` serves, except the open one.
    nodes: Vec<InputFiles>,
    chosen_node: Option<usize>,
    worker: Option<WorkerConnection>,
    result: Option<Result<Rc<Q::Reply>, String>>,
}

impl<Q: Query> Component for SecondStoreComparison<Q> {
    type Message = Msg;
    type Properties = SecondStoreComparisonProps<Q>;

    fn create(ctx: &Context<Self>) -> Self {
        let shown = ctx.props().shown.name();
        let nodes = input::stores_served_by_cli().filter(|node| node.names.name != shown);
        let nodes: Vec<InputFiles> = nodes.collect();
        if !nodes.is_empty() {
            ctx.link().send_message(Msg::ChooseNode(0));
        }
        Self {
            nodes,
            chosen_node: None,
            worker: None,
            result: None,
        }
    }

    /// Applies a message, and returns true if the component must be rendered again.
    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::ChooseNode(index) => {
                self.chosen_node = Some(index);
                if let Some(files) = self.nodes.get(index).cloned() {
                    let started = self.start_worker(ctx, files);
                    self.reset_result_or_fail(started);
                }
            }
            Msg::Dropped(files) => {
                self.chosen_node = None;
                let describe =
                    |why| failure_message(&FailureCause::Drop(why), ctx.props().language);
                let started = files
                    .map_err(describe)
                    .and_then(|files| self.start_worker(ctx, files));
                self.reset_result_or_fail(started);
            }
            Msg::Worker(WorkerEvent::Response(response)) => {
                return self.on_response(ctx, *response);
            }
            Msg::Worker(WorkerEvent::Crashed(reason)) => {
                let cause = FailureCause::WorkerCrash(reason);
                self.finish(Err(failure_message(&cause, ctx.props().language)));
            }
            Msg::Worker(WorkerEvent::Part(..)) => return false,
        }
        true
    }

    /// Renders the choice of the second store, and the reply or the error once there is one.
    fn view(&self, ctx: &Context<Self>) -> Html {
        let SecondStoreComparisonProps {
            id,
            instruction_key,
            language,
            ..
        } = ctx.props();
        let on_files = ctx.link().callback_future(|entries| async {
            let on_progress = Callback::noop();
            let on_listed = Callback::noop();
            Msg::Dropped(input::collect_files(entries, on_progress, on_listed).await)
        });
        let instruction = language.sentence(instruction_key, &facts! {});
        let ondrop = drop_handler(on_files.clone());
        html! {
            <section id={*id} {ondrop}>
                if self.nodes.is_empty() {
                    <p class="say">
                        { sentence::render_sentence(&instruction) }
                    </p>
                    { render_file_pickers(*language, &on_files) }
                } else {
                    { self.render_node_buttons(ctx) }
                }
                if self.worker.is_some() {
                    <p class="quiet say" role="status">{ language.text(keys::NODES_RUNNING) }</p>
                }
                { for self.render_result(ctx) }
            </section>
        }
    }
}

impl<Q: Query> SecondStoreComparison<Q> {
    /// Handles a response of the worker. Returns true if the component must be rendered again.
    fn on_response(&mut self, ctx: &Context<Self>, response: Response) -> bool {
        match response {
            // With a baseline, the query needs the summary of the second store.
            Response::Opened(summary) if ctx.props().baseline.is_some() => {
                let sent = self.send_query(ctx, Some(summary));
                self.reset_result_or_fail(sent);
            }
            Response::Answered { answer, .. } => match Q::reply_from(answer) {
                Some(reply) => self.finish(Ok(Rc::new(reply))),
                None => self.finish(Err("the worker answered another query".to_owned())),
            },
            Response::Failed { why } | Response::Died { why } => self.finish(Err(why)),
            _ => return false,
        }
        true
    }

    /// Clears the previous result if a request was sent, and otherwise shows why it was not.
    fn reset_result_or_fail(&mut self, sent: Result<(), String>) {
        match sent {
            Ok(()) => self.result = None,
            Err(error) => self.finish(Err(error)),
        }
    }

    /// Stores the result and terminates the worker.
    fn finish(&mut self, result: Result<Rc<Q::Reply>, String>) {
        self.result = Some(result);
        self.worker = None;
    }

    /// Renders the reply or the error, once there is one.
    fn render_result(&self, ctx: &Context<Self>) -> Option<Html> {
        let result = self.result.clone()?;
        Some(
            match result.and_then(|reply| ctx.props().show.emit(reply)) {
                Ok(content) => content,
                Err(error) => html! { <p class="problem-inline" role="alert">{ error }</p> },
            },
        )
    }

    /// Renders a button for each served node, and a link that opens the selected one.
    fn render_node_buttons(&self, ctx: &Context<Self>) -> Html {
        let SecondStoreComparisonProps {
            language, shown, ..
        } = ctx.props();
        let heading = language.sentence(
            keys::NODES_BESIDE,
            &facts! { name = node_label(shown.name()) },
        );
        let buttons = self
            .nodes
            .iter()
            .enumerate()
            .map(|(index, node)| self.render_node_button(index, &node.names.name, ctx));
        html! {
            <>
                <p class="say">{ sentence::render_sentence(&heading) }</p>
                <ul class="nodes">{ for buttons }</ul>
            </>
        }
    }

    fn render_node_button(&self, index: usize, name: &str, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let is_chosen = self.chosen_node == Some(index);
        let choose = ctx.link().callback(move |_| Msg::ChooseNode(index));
        let fragment = Route::new(StoreSource::Own(name.to_owned())).fragment();
        html! {
            <li>
                <button class="node" aria-pressed={is_chosen.to_string()} onclick={choose}>
                    { node_label(name) }
                </button>
                if is_chosen {
                    { " " }<a href={format!("#{fragment}")}>{ language.text(keys::NODES_OPEN) }</a>
                }
            </li>
        }
    }

    fn start_worker(&mut self, ctx: &Context<Self>, files: InputFiles) -> Result<(), String> {
        let worker = WorkerConnection::start("second", ctx.link().callback(Msg::Worker))?;
        worker.open_store(&files.into());
        let worker = self.worker.insert(worker);
        let Some(ours) = &ctx.props().baseline else {
            return self.send_query(ctx, None);
        };
        worker.send_outcome(ours, &RecoveryOptions::default(), OutcomeDetail::All);
        Ok(())
    }

    fn send_query(
        &self,
        ctx: &Context<Self>,
        opened: Option<Box<StoreSummary>>,
    ) -> Result<(), String> {
        let query = ctx.props().query.emit(opened);
        let worker = self.worker.as_ref().ok_or("the worker is gone")?;
        worker.send_single_query(query);
        Ok(())
    }
}

/// Returns the name of a served store without the suffix that marks it as served.
fn node_label(name: &str) -> String {
    name.strip_suffix(SERVED_STORE_SUFFIX)
        .unwrap_or(name)
        .to_owned()
}
