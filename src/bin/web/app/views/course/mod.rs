//! The course: two essays whose figures the reader operates, and the exercises.
//!
//! The route holds the state of every figure, a worker simulates it, and `storescope_view::essay`
//! draws the frames that the worker returns.

pub mod contents;
mod elements;
mod own_page;
mod score;
mod simulations;
mod two_topics;

pub use elements::render_node;
pub use two_topics::TwoTopics;

use crate::app::pending::PendingWork;
use crate::app::state::FailureCause;
use crate::app::views::widgets::failure::failure_message;
use crate::app::views::widgets::focus::element_by_id;
use crate::app::views::widgets::keyboard::listen_to_keys;
use crate::app::views::widgets::play_button::prefers_less_motion;
use crate::app::worker_link::WorkerEvent;
use crate::landing::fetch;
use crate::landing::samples::Sample;
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use score::Scores;
use simulations::Simulations;
use storescope_language::{Language, fetched, keys};
use storescope_view::course::control::Control;
use storescope_view::course::essay::Essay;
use storescope_view::course::scene::Scene;
use storescope_view::essay::{Action, CoursePage, LessonLink};
use storescope_view::navigation::course::CourseRoute;
use storescope_view::navigation::route::{Navigation, Route};
use yew::prelude::*;

/// How long playback shows a step, which is enough to read its sentence.
const STEP_MS: u32 = 1300;
/// The same for a step that only verifies one more message.
const SHORT_STEP_MS: u32 = 500;

#[derive(PartialEq, Properties)]
pub struct CourseProps {
    pub route: CourseRoute,
    pub language: Language,
    pub samples: Vec<Sample>,
    pub on_navigate: Callback<Navigation>,
    pub on_sample: Callback<String>,
}

pub enum Msg {
    TextsLoaded(Result<(), String>),
    Worker(WorkerEvent),
    Act(Action),
    Tick,
    Key(KeyboardEvent),
    Retry,
}

/// The page of an essay or of the exercises.
pub struct CourseView {
    simulations: Simulations,
    scores: Scores,
    /// The scene that is playing, and the timer for its next step.
    playback: Option<(Scene, Timeout)>,
    /// True until the page has its final height, and has scrolled to the route's section.
    must_scroll: bool,
    _keys: Option<EventListener>,
}

impl Component for CourseView {
    type Message = Msg;
    type Properties = CourseProps;

    fn create(ctx: &Context<Self>) -> Self {
        fetch_texts(ctx);
        let mut simulations = Simulations::start(ctx.link().callback(Msg::Worker));
        simulations.request(scenes(&ctx.props().route));
        Self {
            simulations,
            scores: Scores::load(),
            playback: None,
            // The reader may have scrolled the built essay already.
            must_scroll: !own_page::is_shown(),
            _keys: listen_to_keys(ctx.link().callback(Msg::Key)),
        }
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &CourseProps) -> bool {
        let CourseProps {
            route, language, ..
        } = ctx.props();
        if *language != old.language {
            fetch_texts(ctx);
        }
        self.must_scroll |=
            route.essay != old.route.essay || route.is_projected != old.route.is_projected;
        self.simulations.request(scenes(route));
        true
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let CourseProps {
            route, on_navigate, ..
        } = ctx.props();
        match msg {
            Msg::TextsLoaded(Ok(())) => {}
            Msg::TextsLoaded(Err(error)) => self.simulations.fail(FailureCause::Fetch(error)),
            Msg::Worker(event) => {
                self.simulations.receive(event);
                self.simulations.request(scenes(route));
            }
            Msg::Act(action) => self.act(ctx, action),
            Msg::Tick => {
                if let Some(scene) = self.stop_playback(route) {
                    // The playback waits for the worker.
                    let is_ready = self.simulations.current(&scene).is_some();
                    let step = scene.value(Control::Step) + u32::from(is_ready);
                    self.play(ctx, scene.with(Control::Step, step));
                }
            }
            Msg::Key(event) => {
                if route.is_projected && event.key() == "Escape" {
                    let mut text = route.clone();
                    text.is_projected = false;
                    on_navigate.emit(Navigation::To(Box::new(Route::to_course(text))));
                }
                return false;
            }
            Msg::Retry => *self = <Self as Component>::create(ctx),
        }
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        let CourseProps {
            route, language, ..
        } = ctx.props();
        let has_texts = fetched::has_essays(*language);
        let has_figures = route
            .sections()
            .iter()
            .all(|section| self.simulations.finished.contains_key(section.id));
        let is_final = has_texts && has_figures || self.simulations.failure.is_some();
        if is_final {
            own_page::remove();
        }
        if has_texts {
            own_page::set_address(route.essay, *language);
        }
        if has_texts && self.must_scroll {
            let section = route.section.filter(|_| !route.is_projected);
            let section = section.and_then(|it| element_by_id(&format!("section-{}", it.id)));
            self.must_scroll = section.is_some() && !is_final;
            match section {
                Some(section) => section.scroll_into_view(),
                None => scroll_to_top(),
            }
        }
    }

    fn destroy(&mut self, ctx: &Context<Self>) {
        own_page::remove();
        own_page::set_address(None, ctx.props().language);
        scroll_to_top();
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let CourseProps {
            route,
            language,
            samples,
            on_sample,
            ..
        } = ctx.props();
        let failure = self.simulations.failure.as_ref();
        html! {
            <main id="course" class={classes!("essay", route.is_projected.then_some("projected"))}>
                if let Some(failure) = failure {
                    <section id="failure" class="card trouble" role="alert">
                        <p>{ failure_message(failure, *language) }</p>
                        <button id="try-again" onclick={ctx.link().callback(|_| Msg::Retry)}>
                            { language.text(keys::ACTION_TRY_AGAIN) }
                        </button>
                    </section>
                }
                if fetched::has_essays(*language) {
                    { self.render_page(ctx) }
                    if route.essay.is_none() {
                        { contents::render_lessons(samples, *language, on_sample) }
                        { contents::render_all_samples(samples, *language, on_sample) }
                    }
                } else if failure.is_none() {
                    <progress />
                }
            </main>
        }
    }
}

impl CourseView {
    fn render_page(&self, ctx: &Context<Self>) -> Html {
        let CourseProps {
            route,
            language,
            samples,
            ..
        } = ctx.props();
        let lessons = samples.iter().filter_map(|sample| {
            Some(LessonLink {
                title: sample.lesson.as_ref()?.in_language(*language).to_owned(),
                id: sample.id.clone(),
                route: Route::parse(&sample.url_fragment()),
            })
        });
        let page = CoursePage {
            route,
            language: *language,
            figures: &self.simulations.finished,
            lessons: &lessons.collect::<Vec<_>>(),
            is_playing: self.playback.is_some(),
            score: self.scores.of(route.sections()[0].essay),
        };
        render_node(page.draw(), &ctx.link().callback(Msg::Act))
    }

    fn act(&mut self, ctx: &Context<Self>, action: Action) {
        let CourseProps {
            route, on_navigate, ..
        } = ctx.props();
        let show = |scene| on_navigate.emit(Navigation::Figure(scene));
        // A figure that the reader turns away from shows its result.
        if let Some(scene) = self.stop_playback(route) {
            show(scene.with(Control::Step, 0));
        }
        match action {
            Action::Show(scene) => show(scene),
            Action::Break(scene) if prefers_less_motion() => show(scene),
            Action::Break(scene) => self.play(ctx, scene.with(Control::Step, 1)),
            Action::Play(scene) => self.play(ctx, scene),
            Action::Check(scene) => {
                let essay = scene.section.essay;
                if let Some(simulated) = self.simulations.current(&scene) {
                    let score = self.scores.of(essay).after(&scene, &simulated.figure);
                    self.scores.save(essay, score);
                }
                self.act(ctx, Action::Break(scene));
            }
            Action::NextExercise(essay) => {
                let seed = (js_sys::Math::random() * 1e6) as u32;
                show(self.scores.of(essay).next_exercise(essay, seed));
            }
            Action::Leave(scene, route) => {
                show(scene);
                on_navigate.emit(Navigation::To(route));
            }
            _ => {}
        }
    }

    /// Returns the scene that was playing, unless the route has left it.
    fn stop_playback(&mut self, route: &CourseRoute) -> Option<Scene> {
        let (scene, _) = self.playback.take()?;
        (route.scene(scene.section) == scene).then_some(scene)
    }

    /// Shows a step, and the next one after a while unless it is the last.
    fn play(&mut self, ctx: &Context<Self>, mut scene: Scene) {
        let simulated = self.simulations.current(&scene);
        if simulated.is_some_and(|figure| figure.step(&scene) == figure.step_count()) {
            scene = scene.with(Control::Step, 0);
        } else {
            let phrase = simulated.and_then(|figure| figure.frame(&scene)?.caption.first());
            let is_short = phrase.is_some_and(|phrase| phrase.key == keys::ESSAY_STEP_VALID);
            let link = ctx.link().clone();
            let delay = if is_short { SHORT_STEP_MS } else { STEP_MS };
            self.playback = Some((
                scene.clone(),
                Timeout::new(delay, move || link.send_message(Msg::Tick)),
            ));
        }
        ctx.props().on_navigate.emit(Navigation::Figure(scene));
    }
}

/// Yields the scenes that a page needs.
fn scenes(route: &CourseRoute) -> impl Iterator<Item = Scene> {
    // One exercise replaces the other, and a wait would take the focus from its button.
    let exercises = Essay::ALL
        .map(Essay::random_exercise)
        .into_iter()
        .filter(|_| route.essay.is_none());
    route
        .sections()
        .iter()
        .chain(exercises)
        .map(|section| route.scene(section))
}

fn scroll_to_top() {
    gloo::utils::window().scroll_to_with_x_and_y(0.0, 0.0);
}

fn fetch_texts(ctx: &Context<CourseView>) {
    let language = ctx.props().language;
    let link = ctx.link();
    link.send_future(async move { Msg::TextsLoaded(load_essays(language).await) });
}

/// Fetches the texts of the essays, and the other texts that they use.
async fn load_essays(language: Language) -> Result<(), String> {
    if fetched::has_essays(language) {
        return Ok(());
    }
    let _work = PendingWork::begin();
    fetch::load_localized_texts(language).await?;
    let texts = fetch::fetch_text(match language {
        Language::English => "essays-en.json",
        Language::Chinese => "essays-zh.json",
    });
    fetched::load_essays(language, &texts.await?)
}
