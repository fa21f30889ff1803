//! The Lesson view describes a crash, asks the user to predict the recovery, and then reveals and
//! explains the result.
//!
//! Until the user has answered, it shows only the store before recovery.

use crate::app::query;
use crate::app::views::timeline::map::diagram::{LogDiagramOptions, render_log_diagram};
use crate::app::views::widgets::legend::render_step_legend;
use crate::app::views::widgets::term_tooltips::render_with_glossary_tooltips;
use crate::app::views::widgets::width_observer::WidthObserver;
use crate::app::views::{StepRenderContext, ViewProps, send_query, sentence};
use crate::landing::preferences;
use serde_json::Value;
use storescope::broker::RecoveryOptions;
use storescope::facts;
use storescope::language::{Sentence, sentence as template};
use storescope::lesson::{Lesson as LessonContent, LocalizedText, SuggestedStoreEdits};
use storescope::recovery::Facts;
use storescope::recovery::replay::map::StoreStateAtStep;
use storescope::view_model::navigation::route::{Navigation, Route, View};
use web_sys::Element;
use yew::prelude::*;

/// A user action or a worker reply in a lesson.
pub enum Msg {
    Width(f64),
    Outcome(Value),
    ConsumerOffsets(Value),
    /// Selects an answer, or asks the question again for `None`.
    Answer(Option<usize>),
}

/// The component of the Lesson view.
pub struct LessonView {
    node: NodeRef,
    explanation: NodeRef,
    width: f64,
    _width_observer: Option<WidthObserver>,
    /// The state of the log, queues and index before recovery, for the diagram.
    initial_map: StoreStateAtStep,
    /// The outcome as JSON, in which the lesson looks up the correct answer. It is `None` until the
    /// worker replies.
    outcome: Option<Value>,
    consumer_offsets: Value,
    /// True right after an answer, so that the explanation is scrolled into view on a small screen.
    is_answered_now: bool,
}

/// Returns the index of the answer that the user chose in the quiz. The URL holds it, so that it
/// survives a visit to another view.
fn selected_answer(ctx: &Context<LessonView>) -> Option<usize> {
    ctx.props().route.filter(View::Lesson).parse().ok()
}

impl Component for LessonView {
    type Message = Msg;
    type Properties = ViewProps;

    fn create(ctx: &Context<Self>) -> Self {
        let loaded = &ctx.props().loaded;
        send_query(ctx, query::ExportJson, |json| {
            serde_json::from_str(&json).ok().map(Msg::Outcome)
        });
        if matches!(&loaded.opened.lesson, Some(Ok(lesson)) if lesson.needs_consumer_offsets()) {
            send_query(ctx, query::Offsets, |offsets| {
                serde_json::to_value(*offsets.ok()?)
                    .ok()
                    .map(Msg::ConsumerOffsets)
            });
        }
        Self {
            node: NodeRef::default(),
            explanation: NodeRef::default(),
            width: 0.0,
            _width_observer: None,
            initial_map: loaded.outcome.map.as_found(&loaded.outcome.trace),
            outcome: None,
            consumer_offsets: Value::Null,
            is_answered_now: false,
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, first: bool) {
        if first && let Some(element) = self.node.cast::<Element>() {
            self._width_observer = WidthObserver::observe(element, ctx.link().callback(Msg::Width));
        }
        let explanation = self.explanation.cast::<Element>();
        if self.is_answered_now
            && let Some(explanation) =
                explanation.filter(|explanation| explanation.child_element_count() > 0)
        {
            self.is_answered_now = false;
            explanation.scroll_into_view_with_bool(false);
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Width(width) => self.width = width,
            Msg::Outcome(outcome) => self.outcome = Some(outcome),
            Msg::ConsumerOffsets(consumer_offsets) => self.consumer_offsets = consumer_offsets,
            Msg::Answer(answered) => {
                self.is_answered_now = answered.is_some();
                if answered.is_some() {
                    preferences::write_setting(
                        &preferences::lesson_answered_storage_key(ctx.props().loaded.source.name()),
                        "taken",
                    );
                }
                let answer = answered.map_or_else(String::new, |at| at.to_string());
                ctx.props()
                    .go
                    .emit(Navigation::Filter(View::Lesson, answer));
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        match &ctx.props().loaded.opened.lesson {
            Some(Ok(lesson)) => self.render_lesson(lesson, ctx),
            Some(Err(why)) => html! {
                <div class="lesson">
                    <p class="problem-inline" role="alert">{ language.text("lesson.unread") }</p>
                    <pre>{ why }</pre>
                </div>
            },
            None => html! {},
        }
    }
}

impl LessonView {
    fn render_lesson(&self, lesson: &LessonContent, ctx: &Context<Self>) -> Html {
        let (language, terms) = (ctx.props().language, ctx.props().broker_glossary());
        let answered = selected_answer(ctx);
        let choice = |(at, choice): (usize, &storescope::lesson::AnswerChoice)| {
            let chosen = answered == Some(at);
            html! {
                <button class={classes!("choice", chosen.then_some("on"))} data-choice={at.to_string()} aria-pressed={chosen.to_string()}
                    disabled={answered.is_some() && !chosen} onclick={ctx.link().callback(move |_| Msg::Answer(Some(at)))}>
                    { sentence::render_sentence(&lesson_sentence(&choice.says, &Facts::new(), ctx)) }
                </button>
            }
        };
        html! {
            <div class="lesson" id="lesson">
                <section class="card">
                    if let Some(place) = &ctx.props().course {
                        <p id="lesson-number" class="quiet">{ language.plain("lesson.number", &facts! { number = place.number, of = place.of }) }</p>
                    }
                    <h2>{ lesson.title.in_language(language).to_owned() }</h2>
                    <p>{ render_with_glossary_tooltips(&lesson_sentence(&lesson.happened, &Facts::new(), ctx), &terms) }</p>
                    <div ref={self.node.clone()}>{ self.render_log_diagram(ctx) }</div>
                    { render_step_legend(language) }
                </section>
                <section class="card" aria-labelledby="lesson-ask">
                    <h2 id="lesson-ask">{ sentence::render_sentence(&lesson_sentence(&lesson.ask, &Facts::new(), ctx)) }</h2>
                    <div class="choices">{ for lesson.choices.iter().enumerate().map(choice) }</div>
                    <div role="status" ref={self.explanation.clone()}>
                        { answered.map(|answered| self.render_explanation(lesson, answered, ctx)) }
                    </div>
                </section>
            </div>
        }
    }

    /// Renders the log, queues and index: before recovery until the user answers, and after
    /// recovery from then on.
    fn render_log_diagram(&self, ctx: &Context<Self>) -> Html {
        let ViewProps {
            loaded, language, ..
        } = ctx.props();
        let now = match selected_answer(ctx) {
            None => &self.initial_map,
            Some(_) => &loaded.replay.last,
        };
        let shown = StepRenderContext {
            loaded,
            before: now,
            now,
            selected: 0,
            width: self.width,
            language: *language,
        };
        let options = LogDiagramOptions {
            previews_process_offset: false,
            ..LogDiagramOptions::compact("lesson-map")
        };
        render_log_diagram(&shown, None, &options)
    }

    /// Renders whether the answer was right, and the explanation.
    fn render_explanation(
        &self,
        lesson: &LessonContent,
        answered: usize,
        ctx: &Context<Self>,
    ) -> Html {
        let ViewProps {
            loaded,
            language,
            route,
            go,
            ..
        } = ctx.props();
        let (language, terms) = (*language, ctx.props().broker_glossary());
        let Some(outcome) = &self.outcome else {
            return html! {};
        };
        let Some(answer) = lesson.correct_answer(outcome, &self.consumer_offsets) else {
            let path = facts! { path = lesson.answer.clone() };
            return html! { <p class="problem-inline">{ sentence::render_sentence(&language.sentence("lesson.no-answer", &path)) }</p> };
        };
        let is = |at: usize| {
            lesson
                .choices
                .get(at)
                .is_some_and(|choice| choice.is == answer)
        };
        let right = lesson.choices.iter().find(|choice| choice.is == answer);
        let correct_answer = right.map_or_else(
            || answer.to_string(),
            |choice| choice.says.in_language(language).to_owned(),
        );
        let verdict = if is(answered) {
            "lesson.right"
        } else {
            "lesson.other"
        };
        let verdict = language.sentence(verdict, &facts! { answer = correct_answer });
        let rule = lesson.rule.as_deref();
        let step = loaded
            .outcome
            .trace
            .steps
            .iter()
            .find(|step| Some(&*step.rule) == rule);
        let source = rule.and_then(|rule| outcome.pointer(&format!("/rules/{rule}/source")));
        let source = source.and_then(Value::as_str).map(|source| {
            language.sentence("lesson.source", &facts! { source = source.to_owned() })
        });
        let see = step.map(|step| {
            let (to, go) = (route.at_step(step.number), go.clone());
            html! {
                <button class="small primary" id="lesson-see" onclick={move |_| go.emit(Navigation::To(Box::new(to.clone())))}>{ language.text("lesson.see") }</button>
            }
        });
        let next = ctx
            .props()
            .course
            .as_ref()
            .and_then(|place| place.next.as_deref());
        let next = next.map(|fragment| {
            let onclick = ctx.props().navigate_on_click(Route::parse(fragment));
            html! { <button class="small" id="lesson-next" {onclick}>{ language.text("lesson.next") }</button> }
        });
        let again = ctx.link().callback(|_| Msg::Answer(None));
        html! {
            <>
            <p id="lesson-verdict" data-right={is(answered).to_string()}>
                { sentence::render_sentence(&verdict) }</p>
            <p>{ render_with_glossary_tooltips(&lesson_sentence(&lesson.why, &Facts::new(), ctx), &terms) }{ " " }{ source.as_ref().map(sentence::render_sentence) }</p>
            { lesson.claim.as_ref().map(|claim| html! {
                <p class="claim"><b>{ language.text("lesson.claim") }</b>{ " " }{ render_with_glossary_tooltips(&lesson_sentence(claim, &Facts::new(), ctx), &terms) }</p>
            }) }
            <p class="row">{ see }<button class="small" id="lesson-again" onclick={again}>{ language.text("lesson.again") }</button>{ next }</p>
            if !lesson.tries.is_empty() {
                <h3>{ language.text("lesson.try") }</h3>
                <div class="row">{ for lesson.tries.iter().map(|then| render_experiment_button(then, ctx)) }</div>
            }
            </>
        }
    }
}

/// Renders a button that opens the timeline of an edited copy, next to the unmodified recovery.
fn render_experiment_button(then: &SuggestedStoreEdits, ctx: &Context<LessonView>) -> Html {
    let ViewProps { route, go, .. } = ctx.props();
    let options = RecoveryOptions {
        edits: then.edits.clone(),
        ..route.asked.clone()
    };
    let to = route.with_options(options).in_view(Default::default());
    let go = go.clone();
    html! {
        <button class="small" data-try="true" onclick={move |_| go.emit(Navigation::To(Box::new(to.clone())))}>
            { sentence::render_sentence(&lesson_sentence(&then.says, &Facts::new(), ctx)) }
        </button>
    }
}

fn lesson_sentence(text: &LocalizedText, facts: &Facts, ctx: &Context<LessonView>) -> Sentence {
    let language = ctx.props().language;
    template::fill(text.in_language(language), facts, language)
}
