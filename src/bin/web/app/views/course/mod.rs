//! The course: two essays whose figures the reader operates, and the exercises.
//!
//! The route holds the state of every figure, and a worker simulates it. These views only draw the
//! frames that the worker returns.

mod controls;
mod exercise;
mod figure;
mod rows;
mod simulations;

use crate::app::state::FailureCause;
use crate::app::views::sentence::render_sentence;
use crate::app::views::widgets::failure::failure_message;
use crate::app::views::widgets::focus::element_by_id;
use crate::app::worker_link::WorkerEvent;
use crate::landing::samples::Sample;
use crate::landing::{self, fetch};
use figure::FigureView;
use simulations::Simulations;
use storescope::course::essay::{Essay, Section};
use storescope::course::scene::Scene;
use storescope::language::{Language, fetched, keys};
use storescope::model::Facts;
use storescope::view_model::navigation::course::CourseRoute;
use storescope::view_model::navigation::route::{Navigation, Route};
use yew::prelude::*;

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
    Retry,
}

/// The page of an essay or of the exercises.
pub struct CourseView {
    simulations: Simulations,
    fetch_error: Option<FailureCause>,
    /// True until the page has its final height, and has scrolled to the route's section.
    must_scroll: bool,
}

impl Component for CourseView {
    type Message = Msg;
    type Properties = CourseProps;

    fn create(ctx: &Context<Self>) -> Self {
        fetch_texts(ctx);
        let mut simulations = Simulations::start(ctx.link().callback(Msg::Worker));
        simulations.request(&ctx.props().route);
        Self {
            simulations,
            fetch_error: None,
            must_scroll: true,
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
        self.simulations.request(route);
        true
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::TextsLoaded(result) => self.fetch_error = result.err().map(FailureCause::Fetch),
            Msg::Worker(event) => {
                self.simulations.receive(event);
                self.simulations.request(&ctx.props().route);
            }
            Msg::Retry => *self = <Self as Component>::create(ctx),
        }
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        let route = &ctx.props().route;
        if !self.must_scroll || !fetched::has_essays(ctx.props().language) {
            return;
        }
        let section = route.section.filter(|_| !route.is_projected);
        let section = section.and_then(|it| element_by_id(&format!("section-{}", it.id)));
        let is_complete = (route.sections().iter()).all(|it| self.simulations.latest(it).is_some());
        self.must_scroll = section.is_some() && !is_complete && self.simulations.failure.is_none();
        match section {
            Some(section) => section.scroll_into_view(),
            None => scroll_to_top(),
        }
    }

    fn destroy(&mut self, _: &Context<Self>) {
        scroll_to_top();
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let CourseProps {
            route, language, ..
        } = ctx.props();
        let failure = self
            .fetch_error
            .as_ref()
            .or(self.simulations.failure.as_ref());
        let content = match route.essay {
            _ if !fetched::has_essays(*language) => html! { if failure.is_none() { <progress /> } },
            Some(essay) => self.render_essay(essay, ctx),
            None => self.render_exercises(ctx),
        };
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
                { content }
            </main>
        }
    }
}

fn scroll_to_top() {
    gloo::utils::window().scroll_to_with_x_and_y(0.0, 0.0);
}

/// Returns a navigation after which Back returns to the section of `scene`, even if the reader has
/// not operated its figure.
fn leave_from(scene: &Scene, on_navigate: &Callback<Navigation>) -> Callback<Navigation> {
    let (scene, on_navigate) = (scene.clone(), on_navigate.clone());
    Callback::from(move |navigation| {
        on_navigate.emit(Navigation::Figure(scene.clone()));
        on_navigate.emit(navigation);
    })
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
    fetch::load_localized_texts(language).await?;
    let texts = fetch::fetch_text(match language {
        Language::English => "essays-en.json",
        Language::Chinese => "essays-zh.json",
    });
    fetched::load_essays(language, &texts.await?)
}

/// Renders a text of the course that has no values.
fn render_text(essay: Essay, key: &str, language: Language) -> Html {
    render_sentence(&essay.sentence(key, &Facts::new(), language))
}

/// Renders a link that also saves the state of the figures in the browser's history.
fn render_link(
    route: Route,
    content: Html,
    class: &'static str,
    on_navigate: &Callback<Navigation>,
) -> Html {
    let href = format!("#{}", route.fragment());
    let on_navigate = on_navigate.clone();
    let onclick = move |event: MouseEvent| {
        // With these keys, the browser opens the link in another tab.
        if !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
            event.prevent_default();
            on_navigate.emit(Navigation::To(Box::new(route.clone())));
        }
    };
    html! { <a {href} {class} {onclick}>{ content }</a> }
}

impl CourseView {
    fn render_essay(&self, essay: Essay, ctx: &Context<Self>) -> Html {
        let CourseProps {
            language,
            on_navigate,
            ..
        } = ctx.props();
        let text = |key| render_text(essay, key, *language);
        let sections = (1..).zip(essay.sections()).map(|(number, section)| {
            let part = |name| {
                let key = format!("essay.{}.{name}", section.id);
                language
                    .find(&key)
                    .map(|_| render_text(essay, &key, *language))
            };
            html! {
                <section key={section.id} id={format!("section-{}", section.id)}
                         class={shown_class(section, &ctx.props().route)}>
                    <h2>{ format!("{number}. ") }{ part("title") }</h2>
                    <p>{ part("text") }</p>
                    <p>{ part("try") }</p>
                    { self.render_figure(section, ctx) }
                    if let Some(more) = part("more") { <p>{ more }</p> }
                    { render_lesson_links(section, ctx.props()) }
                </section>
            }
        });
        let last = essay
            .sections()
            .last()
            .map(|it| ctx.props().route.scene(it));
        let on_navigate = &last.map_or(on_navigate.clone(), |it| leave_from(&it, on_navigate));
        let (designs, exercises) = (Route::parse("designs"), essay.random_exercise());
        let exercises = Route::to_course(CourseRoute::at(&ctx.props().route.scene(exercises)));
        html! {
            <>
                <h1>{ text(keys::ESSAY_TITLE) }</h1>
                <p class="opening">{ text(keys::ESSAY_LEAD) }</p>
                <>{ for sections }</>
                <section id="section-designs">
                    <h2>{ language.text(keys::DESIGNS_HEAD) }</h2>
                    <p>{ text(keys::ESSAY_DESIGNS) }</p>
                    <p class="onwards">
                        { render_link(designs, text(keys::ESSAY_DESIGNS_OPEN), "button", on_navigate) }
                        { render_link(exercises, text(keys::ESSAY_EXERCISES_NEXT), "button", on_navigate) }
                    </p>
                </section>
            </>
        }
    }

    fn render_exercises(&self, ctx: &Context<Self>) -> Html {
        let CourseProps {
            route,
            language,
            samples,
            on_sample,
            ..
        } = ctx.props();
        let exercise = route.sections().iter().map(|section| {
            html! {
                <section id={format!("section-{}", section.id)} class={shown_class(section, route)}>
                    <h2>{ language.text(keys::ESSAY_EXERCISE_TITLE) }</h2>
                    <p>{ language.text(keys::ESSAY_EXERCISE_TEXT) }</p>
                    { self.render_figure(section, ctx) }
                </section>
            }
        });
        html! {
            <>
                <h1>{ language.text(keys::FIRST_COURSE_EXERCISES) }</h1>
                { landing::course::render_lessons(samples, true, *language, on_sample) }
                { for exercise }
            </>
        }
    }

    fn render_figure(&self, section: &'static Section, ctx: &Context<Self>) -> Html {
        let CourseProps {
            route,
            language,
            on_navigate,
            ..
        } = ctx.props();
        let Some(simulated) = self.simulations.latest(section) else {
            return html! { <div class="figure waiting card"><progress /></div> };
        };
        html! {
            <FigureView scene={route.scene(section)} {simulated} route={route.clone()}
                language={*language} on_navigate={on_navigate.clone()} />
        }
    }
}

/// Marks the section that stays visible on a projector.
fn shown_class(section: &'static Section, route: &CourseRoute) -> Option<&'static str> {
    (route.projected_section() == Some(section)).then_some("shown")
}

fn render_lesson_links(section: &'static Section, props: &CourseProps) -> Html {
    let leave = leave_from(&props.route.scene(section), &props.on_navigate);
    let sample_of = |id: &&str| props.samples.iter().find(|sample| sample.id == *id);
    let links = section
        .lessons
        .iter()
        .filter_map(sample_of)
        .filter_map(|sample| {
            let title = sample
                .lesson
                .as_ref()?
                .in_language(props.language)
                .to_owned();
            let route = Route::parse(&sample.url_fragment());
            Some(render_link(route, html! { title }, "", &leave))
        });
    html! {
        if !section.lessons.is_empty() {
            <p class="practice">{ props.language.text(keys::ESSAY_EXERCISES) }{ for links }</p>
        }
    }
}
