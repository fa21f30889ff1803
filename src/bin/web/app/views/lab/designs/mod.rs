//! Compares the designs of RocketMQ and Kafka. Both brokers recover from the same crash, and a
//! table shows side by side how each one handles it, as answers to a fixed list of questions.
//!
//! Both brokers stored the same purchase orders, and the top of the screen shows how many each
//! keeps. The view model provides the answers.

mod sample_recovery;

use crate::app::input::InputFiles;
use crate::app::views::course::TwoTopics;
use crate::app::views::widgets::icon_button::render_icon_button;
use crate::app::views::widgets::keyboard::{is_shortcut_key, listen_to_keys};
use crate::app::views::widgets::play_button::render_play_button;
use crate::app::views::widgets::{failure, legend};
use crate::app::views::{icons, sentence};
use crate::app::worker_link::WorkerEvent;
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use sample_recovery::SampleRecovery;
use storescope_language::{Language, keys};
use storescope_model::Facts;
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_view::Tone;
use storescope_view::compare::designs::{
    DesignComparisonColumn, DesignQuestion, FaultScenario, RELEASES,
};
use storescope_view::navigation::route::{Navigation, Route, StoreSource};
use web_sys::KeyboardEvent;
use yew::prelude::*;

/// The crash scenario on which RocketMQ and Kafka are compared, and the selected question (a row of
/// the comparison table).
#[derive(Clone, PartialEq, Properties)]
pub struct DesignComparisonProps {
    pub scene: FaultScenario,
    /// The number of the current question, counted from 1. `None` shows all the answers.
    pub step: Option<u32>,
    pub language: Language,
    pub on_navigate: Callback<Navigation>,
}

impl DesignComparisonProps {
    /// Returns the number of the current question. A number in the URL that belongs to no question
    /// selects none.
    fn question_number(&self) -> Option<u32> {
        self.step
            .filter(|number| (1..=LAST_QUESTION).contains(number))
    }
}

/// A worker event or an action of the playback controls. The `usize` is the index of one of the two
/// brokers.
pub enum Msg {
    Fetched(usize, Result<InputFiles, String>),
    Worker(usize, WorkerEvent),
    Key(KeyboardEvent),
    SelectQuestion(u32),
    TogglePlayback,
    Tick,
}

/// The screen that shows side by side how RocketMQ and Kafka recover from the same crash.
pub struct BrokerDesignComparisonView {
    recoveries: [SampleRecovery; 2],
    playback_timer: Option<Timeout>,
    _keys: Option<EventListener>,
}

/// How long playback stays on one row of the RocketMQ and Kafka comparison, which is enough to read
/// both brokers' answers.
const ANSWER_MS: u32 = 5000;
/// The legend for the bar that shows what recovery does with each of the sample's messages.
const LEGEND: [(Tone, &str); 4] = [
    (Tone::Verified, keys::LEGEND_VERIFIED),
    (Tone::Trusted, keys::LEGEND_TRUSTED),
    (Tone::Unread, keys::LEGEND_UNREAD),
    (Tone::Lost, keys::LEGEND_DROPPED),
];
const LAST_QUESTION: u32 = DesignQuestion::ALL.len() as u32;

impl Component for BrokerDesignComparisonView {
    type Message = Msg;
    type Properties = DesignComparisonProps;

    fn create(ctx: &Context<Self>) -> Self {
        for (at, release) in RELEASES.iter().enumerate() {
            let sample = ctx.props().scene.sample(release);
            ctx.link().send_future(async move {
                Msg::Fetched(at, sample_recovery::fetch_sample_files(sample).await)
            });
        }
        Self {
            recoveries: RELEASES.map(SampleRecovery::with_release),
            playback_timer: None,
            _keys: listen_to_keys(ctx.link().callback(Msg::Key)),
        }
    }

    /// Applies a message, and returns true if the screen must be rendered again.
    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let link = ctx.link();
        match msg {
            Msg::Fetched(index, files) => {
                if let Some(recovery) = self.recoveries.get_mut(index) {
                    recovery.on_files_fetched(
                        files,
                        link.callback(move |event| Msg::Worker(index, event)),
                    );
                }
                true
            }
            Msg::Worker(index, event) => {
                let recovery = self.recoveries.get_mut(index);
                recovery.is_some_and(|recovery| recovery.on_worker_event(event))
            }
            Msg::Key(event) => {
                if is_shortcut_key(&event)
                    && let Some(step) = question_for_key(&event, ctx.props().question_number())
                {
                    event.prevent_default();
                    link.send_message(Msg::SelectQuestion(step));
                }
                false
            }
            Msg::SelectQuestion(step) => {
                self.playback_timer = None;
                ctx.props().on_navigate.emit(Navigation::Step(step));
                true
            }
            Msg::TogglePlayback if self.playback_timer.is_some() => {
                self.playback_timer = None;
                true
            }
            Msg::TogglePlayback | Msg::Tick => {
                self.play_next_question(ctx);
                true
            }
        }
    }

    /// Renders the comparison table, or the progress until both samples have been recovered.
    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let DesignComparisonProps {
            scene,
            step,
            language,
            ..
        } = *props;
        let results = self.recoveries.each_ref().map(|recovery| &recovery.result);
        let [Some(Ok(first_broker)), Some(Ok(second_broker))] = results else {
            return self.render_progress_or_failure(language);
        };
        let columns = [&**first_broker, &**second_broker];
        // Without a selected question, all answers up to the last one are shown.
        let last_revealed = DesignQuestion::from_number(step).unwrap_or(DesignQuestion::After);
        let scenario_links = FaultScenario::ALL
            .map(|target| render_crash_scenario_link(target, target == scene, language));
        let story = language.sentence(
            &format!("designs.{}.happened", scene.id()),
            &facts! { n = first_broker.sent() },
        );
        let headers = columns.map(|column| render_broker_header(column, last_revealed, language));
        let rows = DesignQuestion::ALL
            .map(|question| render_question_row(question, last_revealed, columns, props));
        html! {
            <main class="designs" id="designs" data-scene={scene.id()}
                  data-step={step.map(|step| step.to_string())}>
                <div class="designs-head">
                    <h1>{ language.text(keys::DESIGNS_HEAD) }</h1>
                    <nav aria-label={language.text(keys::DESIGNS_SCENES)}>{ for scenario_links }</nav>
                    { self.render_question_playback_controls(ctx) }
                </div>
                <p class="designs-story">{ sentence::render_sentence(&story) }</p>
                <table>
                    <thead><tr><td></td>{ for headers }</tr></thead>
                    <tbody>{ for rows }</tbody>
                </table>
                { legend::render_custom_legend(&LEGEND, language) }
                <TwoTopics {language} />
            </main>
        }
    }
}

impl BrokerDesignComparisonView {
    /// Shows the next question, or the first if the last one is shown. Playback continues until it
    /// reaches the last question.
    fn play_next_question(&mut self, ctx: &Context<Self>) {
        let next = next_question(ctx.props().question_number()).unwrap_or(1);
        ctx.props().on_navigate.emit(Navigation::Step(next));
        let link = ctx.link().clone();
        self.playback_timer = (next < LAST_QUESTION)
            .then(|| Timeout::new(ANSWER_MS, move || link.send_message(Msg::Tick)));
    }

    fn render_progress_or_failure(&self, language: Language) -> Html {
        let error = self
            .recoveries
            .iter()
            .find_map(|recovery| recovery.result.as_ref()?.as_ref().err());
        html! {
            <main class="alone">
                <section class="card work">
                    if let Some(error) = error {
                        <p class="problem" role="alert">
                            { failure::failure_message(error, language) }
                        </p>
                    } else {
                        <progress />
                        <p class="quiet" role="status">{ language.text(keys::WORK_START) }</p>
                    }
                </section>
            </main>
        }
    }

    /// Renders the back, play and forward buttons, and the number of the current question.
    fn render_question_playback_controls(&self, ctx: &Context<Self>) -> Html {
        let language = ctx.props().language;
        let step = ctx.props().question_number();
        let toggle_playback = ctx.link().callback(|_| Msg::TogglePlayback);
        let step_button = |id: &'static str, key, icon: Html, target: Option<u32>| {
            let onclick =
                target.map(|number| ctx.link().callback(move |_| Msg::SelectQuestion(number)));
            render_icon_button(id, language.text(key), icon, onclick)
        };
        let position = step.map(|step| {
            language.plain(
                keys::PLAYER_POSITION,
                &facts! { step = step, of = LAST_QUESTION },
            )
        });
        let back = step_button(
            "previous-step",
            keys::PLAYER_BACK,
            icons::step_back_icon(),
            previous_question(step),
        );
        let play = render_play_button(
            "play",
            self.playback_timer.is_some(),
            toggle_playback,
            language,
        );
        let forward = step_button(
            "next-step",
            keys::PLAYER_FORWARD,
            icons::step_forward_icon(),
            next_question(step),
        );
        html! {
            <div class="player">
                <div class="buttons">{ back }{ play }{ forward }</div>
                <span class="position">{ position }</span>
            </div>
        }
    }
}

/// Returns the number of the next question (row) in the comparison table, or 1 if none is selected.
/// Returns `None` after the last.
fn next_question(step: Option<u32>) -> Option<u32> {
    Some(step.map_or(1, |step| step.saturating_add(1))).filter(|next| *next <= LAST_QUESTION)
}

fn previous_question(step: Option<u32>) -> Option<u32> {
    let previous = step.unwrap_or(LAST_QUESTION).checked_sub(1);
    previous.filter(|previous| *previous > 0)
}

/// Returns the number of the question (a row of the comparison table) that a key press selects.
fn question_for_key(event: &KeyboardEvent, step: Option<u32>) -> Option<u32> {
    match event.key().as_str() {
        "ArrowRight" | "ArrowDown" | "j" => next_question(step),
        "ArrowLeft" | "ArrowUp" | "k" => previous_question(step),
        "Home" => Some(1),
        "End" => Some(LAST_QUESTION),
        _ => None,
    }
}

fn localized_design_text(language: Language, word: &str) -> String {
    language.plain(&format!("designs.{word}"), &Facts::new())
}

fn render_crash_scenario_link(scene: FaultScenario, is_here: bool, language: Language) -> Html {
    let to = Route {
        designs: Some(scene),
        ..Route::default()
    };
    html! {
        <a class="button" id={format!("scene-{}", scene.id())} href={format!("#{}", to.fragment())}
           aria-current={is_here.then_some("page")}>
            { localized_design_text(language, scene.id()) }
        </a>
    }
}

/// Renders a column header with the broker's name, the number of messages (purchase orders) that
/// reach consumers, and a bar that shows what happens to each.
fn render_broker_header(
    column: &DesignComparisonColumn,
    last_revealed: DesignQuestion,
    language: Language,
) -> Html {
    let broker = &column.outcome.broker;
    let sent = column.sent();
    let delivered = column.delivered_order_count(last_revealed);
    let summary = language.sentence(keys::DESIGNS_LEFT, &facts! { left = delivered, of = sent });
    html! {
        <th scope="col" data-left={delivered.to_string()}>
            <span>{ format!("{} {}", broker.family, broker.release) }</span>
            <em>{ sentence::render_sentence(&summary) }</em>
            { render_order_bar(column, last_revealed) }
        </th>
    }
}

/// Draws the sent orders as one bar, coloured by what has happened to them by `last_revealed`.
fn render_order_bar(column: &DesignComparisonColumn, last_revealed: DesignQuestion) -> Html {
    let sent = column.sent();
    let percent = |orders: u32| format!("{:.3}%", f64::from(orders) * 100.0 / sent as f64);
    let mut segments = Vec::new();
    let mut orders_before = 0;
    for (tone, count) in column.row(last_revealed) {
        segments.push(html! {
            <rect x={percent(orders_before)} width={percent(count)} height="100%"
                  fill={legend::fill_for_tone(tone)} data-tone={tone.id()} />
        });
        orders_before += count;
    }
    html! { <svg aria-hidden="true">{ for segments }</svg> }
}

/// Renders a question with both brokers' answers. Answers after `last_revealed` are left blank.
/// `columns` is in the order of `RELEASES`.
fn render_question_row(
    question: DesignQuestion,
    last_revealed: DesignQuestion,
    columns: [&DesignComparisonColumn; 2],
    props: &DesignComparisonProps,
) -> Html {
    let is_current = DesignQuestion::from_number(props.step) == Some(question);
    let is_revealed = question <= last_revealed;
    let class = classes!(
        is_current.then_some("now"),
        (!is_revealed).then_some("later")
    );
    let cells = RELEASES.iter().zip(columns).map(|(release, column)| {
        let route = sample_route(props.scene, release);
        html! {
            <td data-broker={column.outcome.broker.family.clone()}>
                if is_revealed { { render_answer(column, question, &route, props.language) } }
            </td>
        }
    });
    html! {
        <tr {class} data-question={question.id()} aria-current={is_current.then_some("step")}>
            <th scope="row">{ localized_design_text(props.language, question.id()) }</th>
            { for cells }
        </tr>
    }
}

fn render_answer(
    side: &DesignComparisonColumn,
    question: DesignQuestion,
    route: &Route,
    language: Language,
) -> Html {
    let Some(answer) = side.answer(question, language) else {
        return html! {};
    };
    let to = route.at_step(answer.step).fragment();
    html! {
        <>
            { sentence::render_sentence(&answer.says) }{ " " }
            <a href={format!("#{to}")} data-step={answer.step.to_string()}>
                { language.plain(keys::DESIGNS_SEE, &facts! { step = answer.step }) }
            </a>
        </>
    }
}

/// Returns the route that opens one broker's sample store for a crash scenario in the normal views.
fn sample_route(scene: FaultScenario, release: &str) -> Route {
    Route {
        asked: RecoveryOptions {
            release: Some(release.to_owned()),
            ..RecoveryOptions::default()
        },
        ..Route::new(StoreSource::Sample(scene.sample(release)))
    }
}
