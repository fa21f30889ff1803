//! One figure: its rows, its controls, the player of its steps, and the caption.

use super::simulations::Simulated;
use super::{controls, exercise, leave_from, render_link, rows};
use crate::app::state::PtrEqRc;
use crate::app::views::sentence::render_sentence;
use crate::app::views::widgets::form::input_value;
use crate::app::views::widgets::keyboard::listen_to_keys;
use crate::app::views::widgets::play_button::{Player, prefers_less_motion};
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use storescope::course::control::Control;
use storescope::course::essay::Row;
use storescope::course::figure::{Figure, Frame};
use storescope::course::scene::Scene;
use storescope::facts;
use storescope::language::{Language, Sentence, keys};
use storescope::model::Facts;
use storescope::view_model::navigation::course::CourseRoute;
use storescope::view_model::navigation::route::{Navigation, Route, StoreSource};
use yew::prelude::*;

/// How long playback shows a step, which is enough to read its sentence.
const STEP_MS: u32 = 1300;

#[derive(PartialEq, Properties)]
pub struct FigureProps {
    pub scene: Scene,
    pub simulated: PtrEqRc<Simulated>,
    pub route: CourseRoute,
    pub language: Language,
    pub on_navigate: Callback<Navigation>,
}

impl FigureProps {
    fn is_current(&self) -> bool {
        self.simulated.scene.store_state() == self.scene.store_state()
    }

    fn step_count(&self) -> u32 {
        self.simulated.figure.frames.len() as u32
    }

    /// Returns false while the broker is still running, or the reader is still predicting.
    fn shows_recovery(&self) -> bool {
        let waits_for = |it| self.scene.section.controls.contains(&it) && !self.scene.is_on(it);
        !waits_for(Control::Unplugged) && !waits_for(Control::Checked)
    }

    /// Returns the number of the shown step, from 1.
    fn step(&self) -> u32 {
        match self.scene.value(Control::Step) {
            _ if !self.shows_recovery() => 1,
            0 => self.step_count(),
            step => step.min(self.step_count()),
        }
    }
}

/// What the parts of a figure are drawn from.
pub struct Drawing<'d> {
    pub scene: &'d Scene,
    pub figure: &'d Figure,
    pub frame: &'d Frame,
    pub language: Language,
    /// Shows another state of the figure.
    pub on_change: Callback<Scene>,
}

impl Drawing<'_> {
    pub fn sentence(&self, key: &str, facts: &Facts) -> Sentence {
        self.scene.section.essay.sentence(key, facts, self.language)
    }

    pub fn text(&self, key: &str) -> String {
        self.sentence(key, &Facts::new()).to_string()
    }

    pub fn name(&self, control: Control) -> String {
        self.text(&format!("essay.control.{}", control.id()))
    }

    pub fn version_name(&self, version: &'static str) -> String {
        (self.sentence(keys::ESSAY_VERSION, &facts! { version = version })).to_string()
    }

    pub fn has(&self, control: Control) -> bool {
        self.scene.section.controls.contains(&control)
    }

    /// Returns a handler that gives a control a value.
    pub fn set<E: 'static>(&self, control: Control, value: u32) -> Callback<E> {
        let scene = self.scene.with(control, value);
        self.on_change.reform(move |_| scene.clone())
    }

    /// Returns a handler that gives a control the value of a slider.
    pub fn follow_slider(&self, control: Control) -> Callback<InputEvent> {
        let scene = self.scene.clone();
        self.on_change.reform(move |event: InputEvent| {
            scene.with(control, input_value(&event).parse().unwrap_or(0))
        })
    }
}

pub enum Msg {
    Change(Scene),
    TogglePlayback,
    Tick,
    Project(bool),
    Key(KeyboardEvent),
}

pub struct FigureView {
    playback: Option<Timeout>,
    _keys: Option<EventListener>,
}

impl Component for FigureView {
    type Message = Msg;
    type Properties = FigureProps;

    fn create(ctx: &Context<Self>) -> Self {
        Self {
            playback: None,
            _keys: listen_to_keys(ctx.link().callback(Msg::Key)),
        }
    }

    /// Ends the playback once the reader has turned to something else.
    fn changed(&mut self, ctx: &Context<Self>, _: &FigureProps) -> bool {
        let props = ctx.props();
        if props.route.section != Some(props.scene.section) || !props.shows_recovery() {
            self.playback = None;
        }
        true
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let FigureProps {
            scene,
            route,
            on_navigate,
            ..
        } = ctx.props();
        match msg {
            Msg::Change(next) => {
                self.playback = None;
                let is_answer = next.is_on(Control::Checked) && !scene.is_on(Control::Checked);
                match is_answer && !prefers_less_motion() {
                    true => self.play(ctx, &next, 1),
                    false => on_navigate.emit(Navigation::Figure(next)),
                }
            }
            Msg::TogglePlayback if self.playback.is_some() => self.playback = None,
            Msg::TogglePlayback | Msg::Tick => {
                self.play(
                    ctx,
                    scene,
                    ctx.props().step() % ctx.props().step_count() + 1,
                );
            }
            Msg::Project(is_projected) => {
                let mut next = route.clone().with_scene(scene);
                next.is_projected = is_projected;
                on_navigate.emit(Navigation::To(Box::new(Route::to_course(next))));
            }
            Msg::Key(event) => {
                let is_shown = route.projected_section() == Some(scene.section);
                if is_shown && event.key() == "Escape" {
                    ctx.link().send_message(Msg::Project(false));
                }
                return false;
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let (section, figure) = (props.scene.section, &*props.simulated.figure);
        let Some(frame) = figure.frames.get(props.step() as usize - 1) else {
            return html! {};
        };
        let drawing = Drawing {
            scene: &props.scene,
            figure,
            frame,
            language: props.language,
            on_change: ctx.link().callback(Msg::Change),
        };
        // That figure tells no steps, so its caption is always that of the result.
        let has_memory_row = section.rows.contains(&Row::Memory);
        let captioned = figure
            .frames
            .last()
            .filter(|_| has_memory_row)
            .unwrap_or(frame);
        let caption = captioned
            .caption
            .iter()
            .map(|it| drawing.sentence(&it.key, &it.facts));
        let caption = caption.fold(Sentence::default(), Sentence::then);
        let has_player = props.shows_recovery() && props.step_count() > 2;
        html! {
            <figure class="figure card" id={format!("figure-{}", section.id)}
                    data-state={props.simulated.scene.store_state()}
                    data-step={props.step().to_string()}
                    aria-busy={(!props.is_current()).to_string()}>
                { rows::render_rows(&drawing) }
                { controls::render_buttons(&drawing) }
                if has_player { { self.render_player(&drawing, ctx) } }
                <div class="caption" role="status">{ render_sentence(&caption) }</div>
                if section.is_exercise() { { exercise::render_questions(&drawing) } }
                { render_footer(&drawing, ctx) }
            </figure>
        }
    }
}

impl FigureView {
    /// Shows a step, and the next one after a while unless it is the last.
    fn play(&mut self, ctx: &Context<Self>, scene: &Scene, step: u32) {
        let is_last = step >= ctx.props().step_count();
        let next = scene.with(Control::Step, if is_last { 0 } else { step });
        ctx.props().on_navigate.emit(Navigation::Figure(next));
        let link = ctx.link().clone();
        self.playback =
            (!is_last).then(|| Timeout::new(STEP_MS, move || link.send_message(Msg::Tick)));
    }

    fn render_player(&self, drawing: &Drawing<'_>, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let player = Player {
            id: format!("play-{}", props.scene.section.id).into(),
            is_playing: self.playback.is_some(),
            step: props.step(),
            step_count: props.step_count(),
            on_toggle: ctx.link().callback(|_| Msg::TogglePlayback),
            on_slide: drawing.follow_slider(Control::Step),
        };
        player.render(props.language)
    }
}

/// Renders the broker's version, and what else can be done with the figure.
fn render_footer(drawing: &Drawing<'_>, ctx: &Context<FigureView>) -> Html {
    let props = ctx.props();
    let (section, is_projected) = (props.scene.section, props.route.is_projected);
    let timeline = Route {
        asked: drawing.figure.options.clone(),
        ..Route::new(StoreSource::Sample(section.essay.sample()))
    };
    let leave = leave_from(&props.scene, &props.on_navigate);
    let project_key = match is_projected {
        true => keys::ESSAY_PROJECT_END,
        false => keys::ESSAY_PROJECT,
    };
    html! {
        <div class="figure-foot">
            <span>{ drawing.version_name(props.scene.version()) }</span>
            if !section.is_exercise() {
                <button class="plain reset" onclick={drawing.on_change.reform(move |_| Scene::parse(section, ""))}>
                    { drawing.text(keys::ESSAY_RESET) }
                </button>
            }
            if props.shows_recovery() {
                { render_link(timeline, html! { drawing.text(keys::ESSAY_TIMELINE) }, "to-timeline", &leave) }
            }
            <button class="plain project" onclick={ctx.link().callback(move |_| Msg::Project(!is_projected))}>
                { drawing.text(project_key) }
            </button>
        </div>
    }
}
