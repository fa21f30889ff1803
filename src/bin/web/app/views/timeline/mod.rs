//! The tracks with their player, and beside them the story of the recovery. They show the final
//! state until the route names a step.

mod commands;
mod picture_menu;
mod playback;
mod selection;
mod side;
mod story;
mod table;
mod toolbar;
mod viewport;

pub use side::steps_title;
pub use viewport::{route_to_problem, shown_figure};

use super::widgets::keyboard::listen_to_keys;
use super::widgets::tracks::{Controls, TrackEvent, TracksView};
use super::{ViewProps, sentence};
use crate::app::query;
use crate::app::state::PtrEqRc;
use commands::Command;
use gloo::events::EventListener;
use playback::Playback;
use side::Tab;
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::store::ReadError;
use storescope_language::keys;
use storescope_model::facts;
use storescope_model::replay::map::DiskExtents;
use storescope_model::replay::sub_steps::{SubStepRange, SubSteps};
use storescope_model::result::difference::{OutcomeDifference, difference};
use storescope_view::browse::partitions;
use storescope_view::common::steps::StepRow;
use storescope_view::diagram::pin::Pin;
use storescope_view::diagram::tracks::axis;
use storescope_view::layout::lane_filter::QueueRowFilter;
use storescope_view::layout::on_disk::on_disk;
use storescope_view::layout::story::{Chapter, chapters, main_chapter, stops};
use storescope_view::navigation::route::{StoreState, View};
use storescope_view::summary::happened::what_happened;
use storescope_view::summary::{Summary, consequence};
use viewport::Viewport;
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub struct TimelineProps {
    /// The store in the state that is shown.
    pub view: ViewProps,
    /// The store without any repair.
    pub store: ViewProps,
    pub advice: Rc<Option<Summary>>,
    pub around: Surroundings,
}

/// The other parts of the Recovery screen.
#[derive(PartialEq)]
pub struct Surroundings {
    pub header: Html,
    /// It takes the place of the tracks while it is open.
    pub check: Option<Html>,
    pub what_to_do: Html,
    pub has_something_to_do: bool,
    /// It is below both tabs.
    pub footer: Html,
    /// The number of the selected problem.
    pub selected: Option<usize>,
    /// Selects the problem with that number, or deselects it.
    pub on_select: Callback<usize>,
}

/// The component that lays out the Recovery screen of one store, and plays its recovery.
#[derive(Default)]
pub struct TimelineView {
    playback: Playback,
    viewport: Viewport,
    chapters: Vec<Chapter>,
    /// The tab that the user has chosen since the view last changed.
    tab: Option<Tab>,
    /// The first step of each unfolded chapter.
    unfolded: BTreeSet<u32>,
    stops: Vec<StepRow>,
    /// What recovery does. It takes a pass over all steps.
    happened: Html,
    /// How the steps of the unmodified store correspond to those of an edited copy.
    unmodified_steps: Option<OutcomeDifference>,
    /// The offset under the crosshair, which stays in place while zooming.
    pointed: Option<i64>,
    extents: Extents,
    shows_table: bool,
    shows_consumers: bool,
    /// The step to which the story was last scrolled.
    scrolled_to: Option<u32>,
    _key_listener: Option<EventListener>,
}

/// The measurement of the files that recovery leaves unread, which the state on disk needs.
#[derive(Default)]
enum Extents {
    #[default]
    NotNeeded,
    Requested,
    Measured(DiskExtents),
    Unreadable,
}

/// A user action or a worker reply.
pub enum Msg {
    Run(Command),
    Key(KeyboardEvent),
    Track(TrackEvent),
    Tab(Tab),
    Tick,
    SubSteps(SubStepRange, Result<SubSteps, String>),
    Measured(Result<DiskExtents, ReadError>),
}

impl Component for TimelineView {
    type Message = Msg;
    type Properties = TimelineProps;

    fn create(ctx: &Context<Self>) -> Self {
        let props = &ctx.props().view;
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
        view.describe_recovery(props);
        view.follow_route(ctx);
        view
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &TimelineProps) -> bool {
        let (old, new) = (&old.view, &ctx.props().view);
        if old.loaded != new.loaded {
            self.chapters.clear();
        }
        if old.unrepaired.is_some() != new.unrepaired.is_some() {
            self.playback = self.playback.for_another_recovery();
            self.unfolded.clear();
        } else if new.route.state == StoreState::OnDisk {
            self.playback.stop(&new.loaded);
        }
        if old.route.view != new.route.view {
            self.tab.take_if(|tab| tab.view() != new.route.view);
        }
        if old.loaded != new.loaded || old.language != new.language {
            self.describe_recovery(new);
        }
        self.follow_route(ctx);
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, _: bool) {
        let shows_story = self.shown_tab(ctx.props()) == Tab::Story;
        let current = shows_story.then_some(self.playback.selected);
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
            Msg::Track(TrackEvent::Row(action)) if let Some(number) = action.problem() => {
                self.tab = Some(Tab::WhatToDo);
                ctx.props().around.on_select.emit(number);
                true
            }
            Msg::Tab(tab) => {
                let store = &ctx.props().store;
                self.tab = Some(tab);
                store.navigate_to(store.route.in_view(tab.view()));
                true
            }
            Msg::Track(event) => {
                self.on_track_event(&ctx.props().view, event);
                false
            }
            Msg::Measured(reply) => {
                self.extents = reply.map_or(Extents::Unreadable, Extents::Measured);
                self.follow_route(ctx);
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
        let TimelineProps { view, around, .. } = ctx.props();
        let Viewport { log, window, .. } = &self.viewport;
        let input = view.loaded.diagram_input(view.language);
        let has_stage = around.check.is_some() || axis::has_log(&input);
        let shown = match view.state() {
            StoreState::Repaired if view.unrepaired.is_none() => StoreState::Started,
            state => state,
        };
        html! {
            <div class={classes!("recovery", (!has_stage).then_some("without-log"))} id="result">
                <div class="main-column" id="timeline" data-step={self.playback.selected.to_string()}
                    data-of={view.loaded.step_count().to_string()} data-final={self.is_final(view).to_string()}
                    data-shown-state={shown.id()} data-log={log.clone()}
                    data-from={window.map(|(from, _)| from.to_string())} data-to={window.map(|(_, to)| to.to_string())}>
                    { around.header.clone() }
                    if let Some(check) = around.check.clone() {
                        <div class="stage">{ check }</div>
                    } else if has_stage {
                        { self.render_toolbar(ctx) }
                        { self.render_stage(ctx) }
                    } else {
                        <p id="happened">{ self.happened.clone() }</p>
                    }
                </div>
                { self.render_side(ctx) }
            </div>
        }
    }
}

impl TimelineProps {
    fn pins(&self) -> &[Pin] {
        self.advice.as_ref().as_ref().map_or(&[], |it| &it.pins)
    }

    /// Says why the tracks lack the repaired startup, although it is wanted.
    fn describe_absent_repair(&self) -> Option<String> {
        let (store, language) = (&self.store, self.store.language);
        let key = match &store.repaired {
            Some(Ok(_)) => return None,
            Some(Err(why)) => {
                return Some(language.plain(keys::STATE_FAILED, &facts! { why = why }));
            }
            None if store.loaded.knows_repaired_state() => keys::STATE_WORKING,
            None => keys::STATE_NOT_IN_CAPSULE,
        };
        (store.state() == StoreState::Repaired).then(|| language.text(key).to_owned())
    }
}

fn row_filter(props: &ViewProps) -> QueueRowFilter {
    QueueRowFilter::parse(props.route.filter(View::Recovery))
}

impl TimelineView {
    fn is_final(&self, props: &ViewProps) -> bool {
        props.route.state != StoreState::OnDisk
            && (props.requested_step().is_none() || self.playback.is_at_end(&props.loaded))
    }

    fn describe_recovery(&mut self, props: &ViewProps) {
        let happened = what_happened(&props.loaded.outcome, props.language);
        self.happened = happened.iter().map(sentence::render_sentence).collect();
    }

    /// Renders the tracks or their table, between what they show and what is selected on them.
    fn render_stage(&self, ctx: &Context<Self>) -> Html {
        let props = &ctx.props().view;
        let offsets = props
            .consumer_offsets
            .as_ref()
            .filter(|_| self.shows_consumers);
        let offsets_error = offsets.and_then(|offsets| offsets.as_ref().err());
        let error = offsets_error
            .map(String::as_str)
            .or(self.playback.sub_step_error());
        html! {
            <section class="stage" aria-label={props.language.text(keys::TIMELINE_LABEL)}>
                if let Some(why) = ctx.props().describe_absent_repair() {
                    <p id="absent-state" class="notice edited" role="status">{ why }</p>
                }
                <p id="happened">
                    if props.route.state == StoreState::OnDisk {
                        { props.language.text(keys::STATE_ABOUT_ON_DISK) }
                        if matches!(self.extents, Extents::Unreadable) {
                            { " " }{ props.language.text(keys::STATE_ON_DISK_UNREAD) }
                        }
                    } else {
                        { self.happened.clone() }
                    }
                </p>
                if self.shows_table {
                    { table::render_table(self, props) }
                } else {
                    { self.render_tracks(ctx) }
                }
                if let Some(error) = error {
                    <p class="problem-inline" role="status">{ error }</p>
                }
                { self.render_details(ctx) }
                { self.render_unmodified(props) }
            </section>
        }
    }

    fn render_tracks(&self, ctx: &Context<Self>) -> Html {
        let TimelineProps { view, around, .. } = ctx.props();
        let controls = Controls {
            range: self.viewport.range,
            filter: row_filter(view),
        };
        let offsets = view.consumer_offsets.clone().and_then(Result::ok);
        let state = (!self.is_final(view)).then(|| PtrEqRc::new(self.playback.now.clone()));
        let pins = match view.unrepaired {
            Some(_) => Pin::after_repair(ctx.props().pins()),
            None => ctx.props().pins().to_vec(),
        };
        html! {
            <TracksView id="map" loaded={view.loaded.clone()} language={view.language}
                queries={view.queries.clone()} {state} log={self.viewport.log.clone()}
                window={self.viewport.drawn_window(view)} chosen={view.route.place.clone()}
                controls={Some(controls)} groups={offsets.filter(|_| self.shows_consumers)}
                fills_height=true {pins} selected={around.selected}
                on_event={ctx.link().callback(Msg::Track)} />
        }
    }

    /// Moves to the partition and the step that the route names.
    fn follow_route(&mut self, ctx: &Context<Self>) {
        let props = &ctx.props().view;
        let ViewProps { loaded, route, .. } = props;
        let outcome = &loaded.outcome;
        let previous =
            std::mem::replace(&mut self.viewport, Viewport::of(props, ctx.props().pins()));
        let subject = &self.viewport.story_log;
        if self.chapters.is_empty() || previous.story_log != *subject {
            self.chapters = chapters(outcome, &loaded.replay.last, subject, loaded.deciding_step);
            self.stops = stops(&self.chapters, &self.unfolded);
        }
        let chosen = outcome
            .partitions
            .iter()
            .find(|fate| Some(&fate.name) == route.partition.as_ref());
        if route.state == StoreState::OnDisk {
            return self.show_disk(ctx);
        }
        let wanted = props
            .requested_step()
            .or_else(|| partitions::deciding_step(outcome, chosen?))
            .or_else(|| loaded.step_to_watch());
        let main = main_chapter(&self.chapters).map(|chapter| chapter.key_step);
        let step = wanted.or(main).unwrap_or(loaded.deciding_step);
        let request = |range| {
            let link = ctx.link().clone();
            props
                .queries
                .send(query::SubStepsOf { range }, move |reply| {
                    link.send_message(Msg::SubSteps(range, reply))
                })
        };
        self.playback.seek(loaded, step, route.inside, &request);
    }

    /// Shows the files before recovery, and has those measured that recovery leaves unread.
    fn show_disk(&mut self, ctx: &Context<Self>) {
        let ViewProps {
            loaded, queries, ..
        } = &ctx.props().view;
        let measured = match &self.extents {
            Extents::Measured(extents) => Some(extents),
            _ => None,
        };
        let disk = on_disk(&loaded.outcome, &loaded.replay.last, measured);
        self.playback.seek_to_disk(disk.state);
        if !disk.is_complete && matches!(self.extents, Extents::NotNeeded) {
            self.extents = Extents::Requested;
            let link = ctx.link().clone();
            queries.send(query::MeasureFiles, move |reply| {
                link.send_message(Msg::Measured(reply))
            });
        }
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
