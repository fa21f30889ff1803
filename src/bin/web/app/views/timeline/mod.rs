//! The Timeline section: the tracks, and beside them the story of the recovery. It shows the final
//! state until the route names a step.

mod commands;
mod picture_menu;
mod playback;
mod selection;
mod story;
mod table;
mod toolbar;
mod viewport;

pub use viewport::shown_figure;

use super::result::verdict::summary_with_recommendation;
use super::widgets::keyboard::listen_to_keys;
use super::widgets::tracks::{Controls, TrackEvent, TracksView};
use super::{ViewProps, send_query, sentence};
use crate::app::query;
use crate::app::state::PtrEqRc;
use commands::Command;
use gloo::events::EventListener;
use picture_menu::{PictureChoice, PictureMenu};
use playback::Playback;
use std::collections::BTreeSet;
use storescope::language::keys;
use storescope::model::replay::sub_steps::{SubStepRange, SubSteps};
use storescope::model::result::difference::{OutcomeDifference, difference};
use storescope::view_model::browse::partitions;
use storescope::view_model::common::steps::StepRow;
use storescope::view_model::costs::{CostChapter, cost_chapters};
use storescope::view_model::layout::lane_filter::QueueRowFilter;
use storescope::view_model::layout::story::{Chapter, chapters, main_chapter, stops};
use storescope::view_model::navigation::route::View;
use storescope::view_model::summary::{Summary, consequence};
use viewport::Viewport;
use yew::prelude::*;

/// The component of the Timeline section.
#[derive(Default)]
pub struct TimelineView {
    playback: Playback,
    viewport: Viewport,
    chapters: Vec<Chapter>,
    costs: Vec<CostChapter>,
    /// True while the story explains the cause of the verdict instead of the selected step.
    explains_cause: bool,
    advice: Option<Summary>,
    /// The first step of each unfolded chapter.
    unfolded: BTreeSet<u32>,
    stops: Vec<StepRow>,
    /// What recovery does and what it loses. It takes a pass over all steps.
    summary: Html,
    /// How the steps of the unmodified store correspond to those of an edited copy.
    unmodified_steps: Option<OutcomeDifference>,
    /// The offset under the crosshair, which stays in place while zooming.
    pointed: Option<i64>,
    shows_table: bool,
    shows_consumers: bool,
    /// The step to which the story was last scrolled, and whether it explained the cause.
    scrolled_to: (u32, bool),
    picture: PictureMenu,
    _key_listener: Option<EventListener>,
}

/// A user action or a worker reply.
pub enum Msg {
    Run(Command),
    Key(KeyboardEvent),
    Track(TrackEvent),
    Picture(PictureChoice),
    Tick,
    SubSteps(SubStepRange, Result<SubSteps, String>),
}

impl Component for TimelineView {
    type Message = Msg;
    type Properties = ViewProps;

    fn create(ctx: &Context<Self>) -> Self {
        let props = ctx.props();
        let outcome = &props.loaded.outcome;
        let mut view = Self {
            unmodified_steps: (props.unmodified.as_ref())
                .map(|unmodified| difference(&unmodified.outcome, outcome)),
            shows_consumers: outcome.broker.has_partitions() && outcome.end.is_loaded(),
            _key_listener: listen_to_keys(ctx.link().callback(Msg::Key)),
            ..Self::default()
        };
        if view.shows_consumers {
            props.request_offsets.emit(());
        }
        view.update_summary(props);
        view.follow_route(ctx);
        view
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &ViewProps) -> bool {
        let new = ctx.props();
        if old.loaded != new.loaded {
            self.chapters.clear();
        }
        if old.loaded != new.loaded
            || old.language != new.language
            || old.background != new.background
            || old.cluster != new.cluster
            || old.has_own_steps() != new.has_own_steps()
        {
            self.update_summary(new);
        }
        self.follow_route(ctx);
        true
    }

    fn rendered(&mut self, _: &Context<Self>, _: bool) {
        let current = (self.playback.selected, self.explains_cause);
        if self.scrolled_to != current {
            self.scrolled_to = current;
            story::scroll_to_current_step();
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Run(command) => self.run(ctx, command),
            Msg::Key(event) => commands::for_key(&event).is_some_and(|command| {
                event.prevent_default();
                self.run(ctx, command)
            }),
            Msg::Track(event) => {
                self.on_track_event(ctx.props(), event);
                false
            }
            Msg::Picture(choice) => {
                self.picture.choose(choice);
                true
            }
            Msg::Tick => self.play_next_frame(ctx),
            Msg::SubSteps(range, reply) => {
                self.playback.on_sub_steps(range, reply);
                self.follow_route(ctx);
                true
            }
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let ViewProps {
            loaded,
            language,
            route,
            ..
        } = props;
        let Viewport {
            log, window, range, ..
        } = &self.viewport;
        let offsets = props
            .consumer_offsets
            .as_ref()
            .filter(|_| self.shows_consumers);
        let controls = Controls {
            range: *range,
            filter: row_filter(props),
            picture: self.picture.request,
            plans: props
                .background
                .plans
                .clone()
                .and_then(Result::ok)
                .filter(|_| props.has_own_steps()),
        };
        let offsets_error = offsets.and_then(|offsets| offsets.as_ref().err());
        let error = offsets_error
            .map(String::as_str)
            .or(self.playback.sub_step_error());
        let state = (!self.is_final(props)).then(|| PtrEqRc::new(self.playback.now.clone()));
        html! {
            <div class="recovery" id="timeline" data-step={self.playback.selected.to_string()}
                data-of={loaded.step_count().to_string()} data-final={state.is_none().to_string()}
                data-log={log.clone()} data-from={window.map(|(from, _)| from.to_string())}
                data-to={window.map(|(_, to)| to.to_string())}>
                { self.render_toolbar(ctx) }
                <section class="stage" aria-label={language.text(keys::TIMELINE_LABEL)}>
                    if self.shows_table {
                        { table::render_table(self, props) }
                    } else {
                        <TracksView id="map" loaded={loaded.clone()} language={*language}
                            queries={props.queries.clone()} {state} log={log.clone()}
                            window={*window} chosen={route.place.clone()} controls={Some(controls)}
                            groups={offsets.and_then(|offsets| offsets.clone().ok())} fills_height=true
                            pins={self.advice.as_ref().map(|it| it.pins.clone()).unwrap_or_default()}
                            on_event={ctx.link().callback(Msg::Track)} />
                    }
                    if let Some(error) = error {
                        <p class="problem-inline" role="status">{ error }</p>
                    }
                    { self.render_details(ctx) }
                    { self.render_unmodified(props) }
                </section>
                { self.render_story(ctx) }
            </div>
        }
    }
}

fn row_filter(props: &ViewProps) -> QueueRowFilter {
    QueueRowFilter::parse(props.route.filter(View::Recovery))
}

impl TimelineView {
    fn is_final(&self, props: &ViewProps) -> bool {
        props.requested_step().is_none() || self.playback.is_at_end(&props.loaded)
    }

    fn update_summary(&mut self, props: &ViewProps) {
        self.advice = summary_with_recommendation(props);
        self.summary = toolbar::render_summary(props, self.advice.as_ref());
    }

    /// Moves to the partition and the step that the route names.
    fn follow_route(&mut self, ctx: &Context<Self>) {
        let props = ctx.props();
        let ViewProps { loaded, route, .. } = props;
        let outcome = &loaded.outcome;
        let previous = std::mem::replace(&mut self.viewport, Viewport::of(props));
        let subject = &self.viewport.story_log;
        if self.chapters.is_empty() || previous.story_log != *subject {
            self.chapters = chapters(outcome, &loaded.replay.last, subject, loaded.deciding_step);
            self.stops = stops(&self.chapters, &self.unfolded);
        }
        let chosen = outcome
            .partitions
            .iter()
            .find(|fate| Some(&fate.name) == route.partition.as_ref());
        let wanted = props
            .requested_step()
            .or_else(|| partitions::deciding_step(outcome, chosen?))
            .or_else(|| loaded.step_to_watch());
        let main = main_chapter(&self.chapters).map(|chapter| chapter.key_step);
        let step = wanted.or(main).unwrap_or(loaded.deciding_step);
        let input = loaded.diagram_input(props.language);
        self.costs = cost_chapters(&input, &self.chapters, self.advice.as_ref());
        self.explains_cause = wanted.is_none() && self.costs.iter().any(|it| it.opens_story);
        let request = |range| {
            send_query(ctx, query::SubStepsOf { range }, move |reply| {
                Msg::SubSteps(range, reply)
            })
        };
        self.playback.seek(loaded, step, route.inside, &request);
    }

    /// Renders the recovery of the unmodified store at the corresponding step, below that of an
    /// edited copy.
    fn render_unmodified(&self, props: &ViewProps) -> Option<Html> {
        let (loaded, language) = (props.unmodified.clone()?, props.language);
        let step = self
            .unmodified_steps
            .as_ref()?
            .left_at(self.playback.selected);
        let state = (!self.is_final(props))
            .then(|| PtrEqRc::new(loaded.replay.at(&loaded.outcome.trace, step)));
        let headline = sentence::render_sentence(&consequence(&loaded.outcome, language));
        Some(html! {
            <div class="as-it-is" id="as-it-is" data-step={step.to_string()}>
                <h2>{ language.text(keys::START_AS_IT_IS) }</h2>
                <p class="quiet">{ headline }</p>
                <TracksView id="map-as-it-is" {loaded} {language} {state}
                    log={self.viewport.log.clone()} window={self.viewport.window} />
            </div>
        })
    }
}
