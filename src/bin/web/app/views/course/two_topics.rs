//! Shows what one flipped bit costs a second topic: in a shared log, and in a log of its own.

use super::simulations::Simulations;
use super::{load_essays, render_node};
use crate::app::state::FailureCause;
use crate::app::views::widgets::failure::failure_message;
use crate::app::worker_link::WorkerEvent;
use storescope_language::{Language, fetched, keys};
use storescope_view::course::essay::{Essay, Section};
use storescope_view::course::scene::Scene;
use storescope_view::essay::{Node, result_only};
use yew::prelude::*;

/// Both figures damage the third payment.
fn scenes() -> impl Iterator<Item = Scene> {
    [
        ("scan", "message:4,letter:5"),
        ("checksum", "message:2,letter:5"),
    ]
    .into_iter()
    .filter_map(|(id, state)| Some(Scene::parse(Section::find(id)?, state)))
}

#[derive(PartialEq, Properties)]
pub struct TwoTopicsProps {
    pub language: Language,
}

pub enum Msg {
    TextsLoaded(Result<(), String>),
    Worker(WorkerEvent),
}

pub struct TwoTopics(Simulations);

impl Component for TwoTopics {
    type Message = Msg;
    type Properties = TwoTopicsProps;

    fn create(ctx: &Context<Self>) -> Self {
        let mut view = Self(Simulations::start(ctx.link().callback(Msg::Worker)));
        Component::changed(&mut view, ctx, ctx.props());
        view
    }

    fn changed(&mut self, ctx: &Context<Self>, _: &TwoTopicsProps) -> bool {
        let texts = load_essays(ctx.props().language);
        ctx.link()
            .send_future(async { Msg::TextsLoaded(texts.await) });
        true
    }

    fn update(&mut self, _: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::TextsLoaded(Ok(())) => {}
            Msg::TextsLoaded(Err(error)) => self.0.fail(FailureCause::Fetch(error)),
            Msg::Worker(event) => self.0.receive(event),
        }
        self.0.request(scenes());
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let render = |node| render_node(node, &Callback::noop());
        let figures = scenes()
            .filter_map(|scene| result_only(self.0.finished.get(scene.section.id)?, language));
        html! {
            if let Some(failure) = &self.0.failure {
                <p class="problem" role="alert">{ failure_message(failure, language) }</p>
            } else if fetched::has_essays(language) {
                <section id="two-topics">
                    <h2>{ render(Node::prose(Essay::RocketMq, keys::ESSAY_DESIGNS_TOPICS, language)) }</h2>
                    { for figures.map(render) }
                </section>
            }
        }
    }
}
