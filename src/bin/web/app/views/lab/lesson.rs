//! The Lesson view describes a crash, asks the user to predict the recovery, and then reveals and
//! explains the result.
//!
//! Until the user has answered, it shows only the store before recovery.

use super::course;
use crate::app::query;
use crate::app::state::PtrEqRc;
use crate::app::views::course::contents::answered_key;
use crate::app::views::course::render_node;
use crate::app::views::widgets::recovery_player::RecoveryPlayer;
use crate::app::views::widgets::term_tooltips::render_with_glossary_tooltips;
use crate::app::views::widgets::tracks::TracksView;
use crate::app::views::{ViewProps, send_query, sentence};
use crate::landing::preferences;
use serde_json::Value;
use storescope_language::{Language, Sentence, keys, sentence as template};
use storescope_model::Facts;
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::replay::map::StoreStateAtStep;
use storescope_view::course::essay::precedes_checkpoint;
use storescope_view::course::lesson::{
    AnswerChoice, Lesson as LessonContent, LocalizedText, SuggestedStoreEdits,
};
use storescope_view::essay::real_queue;
use storescope_view::navigation::route::{Navigation, View};
use storescope_view::prediction;
use web_sys::Element;
use yew::prelude::*;

/// The answer of a lesson about messages that the scan never meets.
const UNREACHABLE: &str = "/losses/unreachable";

/// A user action or a worker reply in a lesson.
pub enum Msg {
    Outcome(Value),
    ConsumerOffsets(Value),
    QueryFailed(String),
    /// Selects an answer, or asks the question again for `None`.
    Answer(Option<usize>),
    Step(Option<u32>),
    Tick,
    TogglePlayback,
}

/// The component of the Lesson view.
pub struct LessonView {
    explanation_node: NodeRef,
    /// The state of the log, queues and index before recovery, for the diagram.
    initial_map: PtrEqRc<StoreStateAtStep>,
    /// The outcome as JSON, in which the lesson looks up the correct answer. It is `None` until the
    /// worker replies.
    outcome: Option<Value>,
    /// The consumer offsets as JSON. They are requested only if the lesson needs them.
    consumer_offsets: Option<Value>,
    query_error: Option<String>,
    /// True right after an answer, so that the explanation is scrolled into view on a small screen.
    should_reveal_explanation: bool,
    player: RecoveryPlayer,
}

/// Returns the index of the answer that the user chose in the quiz. The URL holds it, so that it
/// survives a visit to another view.
fn selected_answer(ctx: &Context<LessonView>) -> Option<usize> {
    ctx.props().route.filter(View::Lesson).parse().ok()
}

/// Requests the JSON in which the lesson looks up its correct answer: the outcome, and the consumer
/// offsets if the lesson needs them.
fn request_answer_data(ctx: &Context<LessonView>) {
    send_query(ctx, query::ExportJson, |json| {
        match serde_json::from_str(&json) {
            Ok(outcome) => Msg::Outcome(outcome),
            Err(error) => Msg::QueryFailed(error.to_string()),
        }
    });
    if let Some(Ok(lesson)) = &ctx.props().loaded.summary.lesson
        && lesson.needs_consumer_offsets()
    {
        ctx.props().request_offsets.emit(());
        send_query(ctx, query::Offsets, |reply| {
            match reply.map(serde_json::to_value) {
                Ok(Ok(offsets)) => Msg::ConsumerOffsets(offsets),
                Ok(Err(json_error)) => Msg::QueryFailed(json_error.to_string()),
                Err(query_error) => Msg::QueryFailed(query_error),
            }
        });
    }
}

impl Component for LessonView {
    type Message = Msg;
    type Properties = ViewProps;

    fn create(ctx: &Context<Self>) -> Self {
        let loaded = &ctx.props().loaded;
        request_answer_data(ctx);
        let repeats = false;
        Self {
            player: RecoveryPlayer::new(loaded, repeats, ctx.link().callback(|()| Msg::Tick)),
            explanation_node: NodeRef::default(),
            initial_map: PtrEqRc::new(loaded.outcome.map.as_found(&loaded.outcome.trace)),
            outcome: None,
            consumer_offsets: None,
            query_error: None,
            should_reveal_explanation: false,
        }
    }

    fn rendered(&mut self, _: &Context<Self>, _: bool) {
        let explanation = self.explanation_node.cast::<Element>();
        if self.should_reveal_explanation
            && let Some(explanation) =
                explanation.filter(|explanation| explanation.child_element_count() > 0)
        {
            self.should_reveal_explanation = false;
            explanation.scroll_into_view_with_bool(false);
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Outcome(outcome) => self.outcome = Some(outcome),
            Msg::ConsumerOffsets(offsets) => self.consumer_offsets = Some(offsets),
            Msg::QueryFailed(error) => self.query_error = Some(error),
            Msg::Step(step) => self.player.show(step),
            Msg::Tick => self.player.advance(&ctx.props().loaded),
            Msg::TogglePlayback => self.player.toggle(),
            Msg::Answer(answered) => {
                self.should_reveal_explanation = answered.is_some();
                self.player.show(None);
                if answered.is_some() {
                    // Only the last step shows unreachable messages.
                    if self.unreachable(ctx).is_none() {
                        self.player.start_by_itself(&ctx.props().loaded);
                    }
                    preferences::write_setting(
                        &answered_key(ctx.props().loaded.source.name()),
                        "taken",
                    );
                }
                let answer = answered.map_or_else(String::new, |at| at.to_string());
                ctx.props()
                    .on_navigate
                    .emit(Navigation::Filter(View::Lesson, answer));
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        match &ctx.props().loaded.summary.lesson {
            Some(Ok(lesson)) => self.render_lesson(lesson, ctx),
            Some(Err(error)) => html! {
                <div class="lesson">
                    <p class="problem-inline" role="alert">{ language.text(keys::LESSON_UNREAD) }</p>
                    <pre>{ error }</pre>
                </div>
            },
            None => {
                let loaded = &ctx.props().loaded;
                let lesson = prediction::lesson(loaded.source.name(), &loaded.outcome, language);
                self.render_lesson(&lesson, ctx)
            }
        }
    }
}

impl LessonView {
    /// Returns the number of unreachable messages, if the lesson asks for it.
    fn unreachable(&self, ctx: &Context<Self>) -> Option<u64> {
        match &ctx.props().loaded.summary.lesson {
            Some(Ok(lesson)) if lesson.answer == UNREACHABLE => {
                self.correct_answer(lesson, ctx)?.as_u64()
            }
            _ => None,
        }
    }

    /// Returns the value of the correct choice, once the worker has sent the data for it.
    fn correct_answer(&self, lesson: &LessonContent, ctx: &Context<Self>) -> Option<Value> {
        let loaded = &ctx.props().loaded;
        if loaded.summary.lesson.is_none() {
            return prediction::answer(&loaded.outcome);
        }
        let offsets = self.consumer_offsets.as_ref().unwrap_or(&Value::Null);
        lesson.correct_answer(self.outcome.as_ref()?, offsets)
    }

    /// Renders the description of the crash with its diagram, and the quiz below it.
    fn render_lesson(&self, lesson: &LessonContent, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let glossary = ctx.props().broker_glossary();
        let paragraphs = lesson
            .happened
            .in_language(language)
            .split("\n\n")
            .map(|text| {
                let text = template::fill(text, &Facts::new(), language);
                html! { <p>{ render_with_glossary_tooltips(&text, &glossary) }</p> }
            });
        let revealed = selected_answer(ctx).and_then(|_| self.correct_answer(lesson, ctx));
        let question = lesson_sentence(&lesson.ask, ctx);
        let explanation =
            selected_answer(ctx).map(|index| self.render_explanation(lesson, index, ctx));
        let choices = lesson
            .choices
            .iter()
            .enumerate()
            .map(|(index, choice)| render_choice(index, choice, revealed.as_ref(), ctx));
        let course = ctx.props().course.as_ref();
        let closing = (course.filter(|_| revealed.is_some()))
            .and_then(|course| course::render_closing(course, ctx.props()));
        html! {
            <div class="lesson" id="lesson">
                { course.map(|course| course::render_navigation(course, ctx.props())) }
                <section class="card">
                    <h2>{ lesson.title.in_language(language).to_owned() }</h2>
                    { for paragraphs }
                </section>
                <section class="card lesson-picture">{ self.render_log_diagram(lesson, ctx) }</section>
                <section class="card" aria-labelledby="lesson-ask">
                    <h2 id="lesson-ask">{ sentence::render_sentence(&question) }</h2>
                    <div class="choices">{ for choices }</div>
                    <div role="status" ref={self.explanation_node.clone()}>{ explanation }</div>
                </section>
                { closing }
            </div>
        }
    }

    /// Renders the log, queues and index: before recovery until the user answers, and with a
    /// player from then on. A lesson about a group shows its queue instead.
    fn render_log_diagram(&self, lesson: &LessonContent, ctx: &Context<Self>) -> Html {
        let ViewProps {
            loaded, language, ..
        } = ctx.props();
        let is_answered = selected_answer(ctx).is_some();
        let state = match is_answered {
            true => self.player.state(loaded),
            false => Some(self.initial_map.clone()),
        };
        let is_basic = ctx.props().course.is_some() && precedes_checkpoint(loaded.source.name());
        let link = ctx.link();
        let (on_toggle, on_step) = (
            link.callback(|_| Msg::TogglePlayback),
            link.callback(Msg::Step),
        );
        let groups = (ctx.props().consumer_offsets.clone())
            .and_then(|offsets| offsets.ok().filter(|_| lesson.needs_consumer_offsets()));
        let group = lesson
            .group_in_question()
            .and_then(|index| groups.as_ref()?.groups.get(index));
        if let Some(queue) = group.and_then(|group| real_queue(group, is_answered, *language)) {
            return render_node(queue, &Callback::noop());
        }
        let missed = self
            .unreachable(ctx)
            .map(|n| language.sentence(keys::LESSON_UNREACHABLE, &facts! { n = n }));
        html! {
            <>
                <TracksView id="lesson-map" loaded={loaded.clone()} language={*language} {is_basic}
                    queries={ctx.props().queries.clone()} {state} {groups} fills_height=true />
                if is_answered {
                    <div id="lesson-player" data-step={self.player.step(loaded).to_string()}>
                        if let Some(missed) = missed {
                            <p class="bubble harmed"><span>{ sentence::render_sentence(&missed) }</span></p>
                        }
                        { self.player.render_controls(loaded, *language, on_toggle, &on_step) }
                        { self.player.render_caption(loaded, *language) }
                    </div>
                }
            </>
        }
    }

    /// Renders whether the answer was right, the explanation, and what to try next. Renders nothing
    /// until the worker has sent the data that determines the correct answer. Renders an error
    /// instead if a query failed or the outcome has no answer.
    fn render_explanation(
        &self,
        lesson: &LessonContent,
        chosen_index: usize,
        ctx: &Context<Self>,
    ) -> Html {
        let language = ctx.props().language;
        if let Some(error) = &self.query_error {
            return html! { <p class="problem-inline" role="alert">{ error }</p> };
        }
        let Some(outcome) = &self.outcome else {
            return html! {};
        };
        if lesson.needs_consumer_offsets() && self.consumer_offsets.is_none() {
            return html! {};
        }
        let Some(answer) = self.correct_answer(lesson, ctx) else {
            let error = language.sentence(
                keys::LESSON_NO_ANSWER,
                &facts! { path = lesson.answer.clone() },
            );
            return html! { <p class="problem-inline">{ sentence::render_sentence(&error) }</p> };
        };
        let glossary = ctx.props().broker_glossary();
        let with_tooltips =
            |text| render_with_glossary_tooltips(&lesson_sentence(text, ctx), &glossary);
        html! {
            <>
                { render_verdict(lesson, chosen_index, &answer, language) }
                <p>
                    { with_tooltips(&lesson.why) }{ " " }
                    { render_rule_source(lesson, outcome, language) }
                </p>
                if let Some(claim) = &lesson.claim {
                    <p class="claim">
                        <b>{ language.text(keys::LESSON_CLAIM) }</b>{ " " }{ with_tooltips(claim) }
                    </p>
                }
                { render_follow_up_buttons(lesson, ctx) }
                { render_experiments(&lesson.tries, ctx) }
            </>
        }
    }
}

/// Renders one answer of the quiz. Once the user has answered, the other answers are disabled, and
/// the one with the `revealed` value is marked.
fn render_choice(
    index: usize,
    choice: &AnswerChoice,
    revealed: Option<&Value>,
    ctx: &Context<LessonView>,
) -> Html {
    let chosen_index = selected_answer(ctx);
    let is_chosen = chosen_index == Some(index);
    let is_correct = revealed == Some(&choice.is);
    html! {
        <button class={classes!("choice", is_chosen.then_some("on"), is_correct.then_some("right"))}
                data-choice={index.to_string()} aria-pressed={is_chosen.to_string()}
                disabled={chosen_index.is_some() && !is_chosen}
                onclick={ctx.link().callback(move |_| Msg::Answer(Some(index)))}>
            { sentence::render_sentence(&lesson_sentence(&choice.says, ctx)) }
            if is_correct { { " " }<b>{ ctx.props().language.text(keys::LESSON_CORRECT_CHOICE) }</b> }
        </button>
    }
}

/// Says whether the chosen answer is the correct one, and names the correct one.
fn render_verdict(
    lesson: &LessonContent,
    chosen_index: usize,
    correct_answer: &Value,
    language: Language,
) -> Html {
    let matches_outcome = |choice: &AnswerChoice| choice.is == *correct_answer;
    let is_correct = lesson
        .choices
        .get(chosen_index)
        .is_some_and(matches_outcome);
    let answer_text = match lesson.choices.iter().find(|choice| matches_outcome(choice)) {
        Some(choice) => choice.says.in_language(language).to_owned(),
        // If no choice is correct, the simulated value itself is shown.
        None => correct_answer.to_string(),
    };
    let key = if is_correct {
        keys::LESSON_RIGHT
    } else {
        keys::LESSON_OTHER
    };
    let verdict = language.sentence(key, &facts! { answer = answer_text });
    html! {
        <p id="lesson-verdict" data-right={is_correct.to_string()}>
            { sentence::render_sentence(&verdict) }
        </p>
    }
}

/// Names the broker code that the lesson's rule reproduces, if the outcome's JSON lists it.
fn render_rule_source(lesson: &LessonContent, outcome: &Value, language: Language) -> Option<Html> {
    let rule = lesson.rule.as_deref()?;
    let source = outcome
        .pointer(&format!("/rules/{rule}/source"))?
        .as_str()?;
    let text = language.sentence(keys::LESSON_SOURCE, &facts! { source = source.to_owned() });
    Some(sentence::render_sentence(&text))
}

/// Renders the buttons that show the lesson's step and repeat the quiz.
fn render_follow_up_buttons(lesson: &LessonContent, ctx: &Context<LessonView>) -> Html {
    let props = ctx.props();
    let language = props.language;
    let steps = &props.loaded.outcome.trace.steps;
    let step = steps
        .iter()
        .find(|step| Some(&*step.rule) == lesson.rule.as_deref());
    let show_step = step.map(|step| props.navigate_on_click(props.route.at_step(step.number)));
    let ask_again = ctx.link().callback(|_| Msg::Answer(None));
    html! {
        <p class="row">
            if let Some(onclick) = show_step {
                <button class="small primary" id="lesson-see" {onclick}>
                    { language.text(keys::LESSON_SEE) }
                </button>
            }
            <button class="small" id="lesson-again" onclick={ask_again}>
                { language.text(keys::LESSON_AGAIN) }
            </button>
        </p>
    }
}

/// Renders a button for each set of edits that the lesson suggests, if there are any.
fn render_experiments(experiments: &[SuggestedStoreEdits], ctx: &Context<LessonView>) -> Html {
    let buttons = experiments
        .iter()
        .map(|edits| render_experiment_button(edits, ctx));
    html! {
        if !experiments.is_empty() {
            <h3>{ ctx.props().language.text(keys::LESSON_TRY) }</h3>
            <div class="row">{ for buttons }</div>
        }
    }
}

/// Renders a button that opens the timeline of an edited copy, next to the unmodified recovery.
fn render_experiment_button(experiment: &SuggestedStoreEdits, ctx: &Context<LessonView>) -> Html {
    let props = ctx.props();
    let options = RecoveryOptions {
        edits: experiment.edits.clone(),
        ..props.route.asked.clone()
    };
    let onclick =
        props.navigate_on_click(props.route.with_options(options).in_view(View::default()));
    html! {
        <button class="small" data-try="true" {onclick}>
            { sentence::render_sentence(&lesson_sentence(&experiment.says, ctx)) }
        </button>
    }
}

fn lesson_sentence(text: &LocalizedText, ctx: &Context<LessonView>) -> Sentence {
    let language = ctx.props().language;
    template::fill(text.in_language(language), &Facts::new(), language)
}
