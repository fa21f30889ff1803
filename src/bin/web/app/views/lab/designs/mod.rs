//! Compares the designs of RocketMQ and Kafka. Both brokers recover from the same crash, and a
//! table shows side by side how each one handles it, as answers to a fixed list of questions.
//!
//! Both brokers stored the same purchase orders, and the top of the screen shows how many each
//! keeps. The view model provides the answers.

mod sample_recovery;

use crate::app::input::InputFiles;
use crate::app::views::widgets::keyboard::{is_shortcut_key, listen_to_keys};
use crate::app::views::widgets::{failure, legend};
use crate::app::views::{icons, sentence};
use crate::app::worker_link::WorkerEvent;
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use sample_recovery::SampleRecovery;
use storescope::broker::RecoveryOptions;
use storescope::facts;
use storescope::language::Language;
use storescope::recovery::Facts;
use storescope::view_model::Tone;
use storescope::view_model::compare::designs::{
    DesignComparisonColumn, DesignQuestion, FaultScenario, RELEASES,
};
use storescope::view_model::navigation::route::{Navigation, Route, StoreSource};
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
    pub go: Callback<Navigation>,
}

/// A worker event or an action of the playback controls. The `usize` is the index of one of the two
/// brokers.
pub enum Msg {
    Fetched(usize, Result<InputFiles, String>),
    Worker(usize, WorkerEvent),
    Key(KeyboardEvent),
    Step(u32),
    Play,
    Tick,
}

/// The screen that shows side by side how RocketMQ and Kafka recover from the same crash.
pub struct BrokerDesignComparisonView {
    recoveries: [SampleRecovery; 2],
    playing: Option<Timeout>,
    _keys: Option<EventListener>,
}

/// How long playback stays on one row of the RocketMQ and Kafka comparison, which is enough to read
/// both brokers' answers.
const ANSWER_MS: u32 = 5000;
/// The legend for the bar that shows what recovery does with each of the sample's messages.
const LEGEND: [(Tone, &str); 4] = [
    (Tone::Verified, "legend.verified"),
    (Tone::Trusted, "legend.trusted"),
    (Tone::Unread, "legend.unread"),
    (Tone::Lost, "legend.dropped"),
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
            playing: None,
            _keys: listen_to_keys(ctx.link().callback(Msg::Key)),
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let link = ctx.link();
        match msg {
            Msg::Fetched(at, files) => {
                if let Some(recovery) = self.recoveries.get_mut(at) {
                    recovery.on_files_fetched(
                        files,
                        link.callback(move |event| Msg::Worker(at, event)),
                    );
                }
                true
            }
            Msg::Worker(at, event) => {
                let recovery = self.recoveries.get_mut(at);
                recovery.is_some_and(|recovery| recovery.on_worker_event(event))
            }
            Msg::Key(event) => {
                if let Some(step) = is_shortcut_key(&event)
                    .then(|| question_for_key(&event, ctx.props().step))
                    .flatten()
                {
                    event.prevent_default();
                    link.send_message(Msg::Step(step));
                }
                false
            }
            Msg::Step(step) => {
                self.playing = None;
                ctx.props().go.emit(Navigation::Step(step));
                true
            }
            Msg::Play if self.playing.is_some() => {
                self.playing = None;
                true
            }
            Msg::Play | Msg::Tick => {
                let next = next_question(ctx.props().step).unwrap_or(1);
                ctx.props().go.emit(Navigation::Step(next));
                let link = link.clone();
                self.playing = (next < LAST_QUESTION)
                    .then(|| Timeout::new(ANSWER_MS, move || link.send_message(Msg::Tick)));
                true
            }
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let DesignComparisonProps {
            scene,
            step,
            language,
            ..
        } = ctx.props();
        let language = *language;
        let sides = self
            .recoveries
            .each_ref()
            .map(|recovery| match &recovery.side {
                Some(Ok(side)) => Some(&**side),
                _ => None,
            });
        let failed = self
            .recoveries
            .iter()
            .find_map(|recovery| match &recovery.side {
                Some(Err(error)) => Some(failure::failure_message(error, language)),
                _ => None,
            });
        let [Some(left), Some(right)] = sides else {
            return html! {
                <main class="alone"><section class="card work">
                    if let Some(why) = failed {
                        <p class="problem" role="alert">{ why }</p>
                    } else {
                        <progress /><p class="quiet" role="status">{ language.text("work.start") }</p>
                    }
                </section></main>
            };
        };
        let now = DesignQuestion::from_number(*step);
        let by = now.unwrap_or(DesignQuestion::After);
        html! {
            <main class="designs" id="designs" data-scene={scene.id()} data-step={step.map(|step| step.to_string())}>
                <div class="designs-head">
                    <h1>{ language.text("designs.head") }</h1>
                    <nav aria-label={language.text("designs.scenes")}>{ for FaultScenario::ALL.map(|to| render_crash_scenario_link(to, to == *scene, language)) }</nav>
                    { self.render_question_playback_controls(ctx) }
                </div>
                <p class="designs-story">{ sentence::render_sentence(&language.sentence(&format!("designs.{}.happened", scene.id()), &facts! { n = left.sent() })) }</p>
                <table>
                    <thead><tr><td></td>{ for [left, right].map(|side| render_broker_header(side, by, language)) }</tr></thead>
                    <tbody>{ for DesignQuestion::ALL.map(|question| {
                        let is_now = now == Some(question);
                        html! {
                            <tr class={classes!(is_now.then_some("now"), (question > by).then_some("later"))} data-question={question.id()}
                                aria-current={is_now.then_some("step")}>
                                <th scope="row">{ localized_design_text(language, question.id()) }</th>
                                { for RELEASES.iter().zip([left, right]).map(|(release, side)| {
                                    let there = sample_route(*scene, release);
                                    html! { <td data-broker={side.outcome.broker.family.clone()}>
                                        if question <= by { { render_answer(side, question, &there, language) } }
                                    </td> }
                                }) }
                            </tr>
                        }
                    }) }</tbody>
                </table>
                { legend::render_custom_legend(&LEGEND, language) }
            </main>
        }
    }
}

impl BrokerDesignComparisonView {
    fn render_question_playback_controls(&self, ctx: &Context<Self>) -> Html {
        let DesignComparisonProps { step, language, .. } = ctx.props();
        let step = *step;
        let playing = self.playing.is_some();
        let button = |id: &'static str, key, icon: Html, to: Option<u32>| {
            let label = language.text(key);
            html! {
                <button {id} class="icon-button" title={label} aria-label={label} disabled={to.is_none()}
                    onclick={ctx.link().batch_callback(move |_| to.map(Msg::Step))}>{ icon }</button>
            }
        };
        let play = language.text(if playing {
            "player.pause"
        } else {
            "player.play"
        });
        let position = step.map(|step| {
            language.plain(
                "player.position",
                &facts! { step = step, of = LAST_QUESTION },
            )
        });
        html! {
            <div class="player">
                <div class="buttons">
                    { button("previous-step", "player.back", icons::step_back_icon(), previous_question(step)) }
                    <button id="play" class="icon-button" title={play} aria-label={play} aria-pressed={playing.to_string()}
                        onclick={ctx.link().callback(|_| Msg::Play)}>
                        if playing { { icons::pause() } } else { { icons::play() } }
                    </button>
                    { button("next-step", "player.forward", icons::step_forward_icon(), next_question(step)) }
                </div>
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
        <a class="button" id={format!("scene-{}", scene.id())} href={format!("#{}", to.fragment())} aria-current={is_here.then_some("page")}>
            { localized_design_text(language, scene.id()) }</a>
    }
}

/// Renders a column header with the broker's name, the number of messages (purchase orders) that
/// survive, and a bar that shows what happens to each.
fn render_broker_header(
    side: &DesignComparisonColumn,
    by: DesignQuestion,
    language: Language,
) -> Html {
    let broker = &side.outcome.broker;
    let (sent, left) = (side.sent(), side.surviving_order_count(by));
    let mut from = 0;
    let part = |orders: u32| format!("{:.3}%", f64::from(orders) * 100.0 / sent as f64);
    let bars = side.row(by).into_iter().map(|(tone, count)| {
        let x = part(from);
        from += count;
        html! { <rect {x} width={part(count)} height="100%" fill={legend::fill_for_tone(tone)} data-tone={tone.id()} /> }
    });
    let summary = language.sentence("designs.left", &facts! { left = left, of = sent });
    html! {
        <th scope="col" data-left={left.to_string()}>
            <span>{ format!("{} {}", broker.family, broker.release) }</span>
            <em>{ sentence::render_sentence(&summary) }</em>
            <svg aria-hidden="true">{ for bars }</svg>
        </th>
    }
}

fn render_answer(
    side: &DesignComparisonColumn,
    question: DesignQuestion,
    there: &Route,
    language: Language,
) -> Html {
    let Some(answer) = side.answer(question, language) else {
        return html! {};
    };
    let to = there.at_step(answer.step).fragment();
    html! {
        <>
        { sentence::render_sentence(&answer.says) }{ " " }
        <a href={format!("#{to}")} data-step={answer.step.to_string()}>{ language.plain("designs.see", &facts! { step = answer.step }) }</a>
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
