//! The Timeline section replays the recovery of one store. The log diagram (the map), the step list
//! and the panels all show the selected step.

mod byte_panel;
mod counters;
mod inspect;
mod keys;
pub mod map;
mod message_slider;
pub mod messages;
pub mod partition_summary;
mod playback;
mod player;
mod render;
mod rule_panel;
mod skipped_check;
mod step_list;
mod story;
mod unmodified;
mod update;
mod verdict_details;
mod zoom;

use super::widgets::keyboard::listen_to_keys;
use super::widgets::width_observer::WidthObserver;
use super::{StepRenderContext, ViewProps, send_query};
use crate::app::query;
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use messages::{BytesRequest, RecordsRequest, SidePanel, TimelineMsg, ZoomedRecordsAndBytes};
use playback::{Playback, SubStepRequester};
use skipped_check::SkippedValidationCard;
use std::collections::BTreeSet;
use std::ops::Range;
use storescope::recovery::replay::sub_steps::SubStepRange;
use storescope::view_model::browse::partitions;
use storescope::view_model::common::steps::{self, StepRow};
use storescope::view_model::diagram::ExpandedRowGroups;
use storescope::view_model::layout::lane_filter::QueueRowFilter;
use storescope::view_model::navigation::route::View;
use storescope::view_model::navigation::stories;
use storescope::view_model::results::consumer_offsets::{self, ResumePoints};
use storescope::view_model::results::verdict::Verdict;
use unmodified::UnmodifiedRecovery;
use web_sys::Element;
use yew::prelude::*;

/// The component of the Timeline section.
pub struct TimelineView {
    playback: Playback,
    verdict: Verdict,
    /// The expanded groups of steps, each identified by its first step.
    expanded_groups: BTreeSet<u32>,
    step_rows: Vec<StepRow>,
    rendered_rows: Range<usize>,
    /// The timer that moves the step list to the selected step after a jump.
    scroll_timer: Option<Timeout>,
    bytes_request: Option<BytesRequest>,
    records_request: Option<RecordsRequest>,
    close_up: ZoomedRecordsAndBytes,
    queue_filter: QueueRowFilter,
    /// The queues that pass the user's filter and may be drawn in the diagram.
    queues: Vec<(usize, String)>,
    /// The pointer's x position and the visible log range at the start of a drag.
    drag_start: Option<(f64, (i64, i64))>,
    selected_field: Option<usize>,
    expanded_log_rows: ExpandedRowGroups,
    expanded_partition_rows: ExpandedRowGroups,
    /// The name of the partition that the selected step concerns, and the range of its segments.
    /// The log diagram shows this range until the user zooms.
    partition: Option<(String, (i64, i64))>,
    /// True if the diagram shows where the consumer groups resume.
    shows_consumers: bool,
    resume_points: Option<ResumePoints>,
    shows_table: bool,
    skipped_check: SkippedValidationCard,
    /// The recovery of the unmodified store, if an edited copy is open. It is drawn below the
    /// copy's recovery for comparison.
    unmodified: Option<UnmodifiedRecovery>,
    panel: SidePanel,
    /// The element to scroll to after the next render.
    scroll_target: Option<ScrollTarget>,
    drawings_node: NodeRef,
    map_area: NodeRef,
    width: f64,
    _width_observer: Option<WidthObserver>,
    _key_listener: Option<EventListener>,
    _wheel_listener: Option<EventListener>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum ScrollTarget {
    Step,
    Field,
}

const FRAME_MS: u32 = 17;

impl Component for TimelineView {
    type Message = TimelineMsg;
    type Properties = ViewProps;

    /// Creates the timeline at the step, zoom and filter that the route names.
    fn create(ctx: &Context<Self>) -> Self {
        let ViewProps {
            loaded, language, ..
        } = ctx.props();
        let expanded_groups = BTreeSet::new();
        let mut view = Self {
            playback: Playback::new(),
            verdict: loaded.verdict_data.verdict(&loaded.outcome, *language),
            step_rows: steps::rows(&loaded.outcome.trace, &loaded.step_groups, &expanded_groups),
            expanded_groups,
            rendered_rows: 0..0,
            scroll_timer: None,
            bytes_request: None,
            records_request: None,
            close_up: ZoomedRecordsAndBytes::default(),
            queue_filter: QueueRowFilter::default(),
            queues: Vec::new(),
            drag_start: None,
            selected_field: None,
            expanded_log_rows: ExpandedRowGroups::default(),
            expanded_partition_rows: ExpandedRowGroups::default(),
            partition: None,
            shows_consumers: false,
            resume_points: None,
            shows_table: false,
            skipped_check: SkippedValidationCard::new(
                ctx.props(),
                &ctx.link().callback(TimelineMsg::SkippedCheck),
            ),
            unmodified: UnmodifiedRecovery::from_props(ctx.props()),
            panel: if stories::is_sample_with_explanation(&loaded.source) {
                SidePanel::Story
            } else {
                SidePanel::Rule
            },
            scroll_target: None,
            drawings_node: NodeRef::default(),
            map_area: NodeRef::default(),
            width: 0.0,
            _width_observer: None,
            _key_listener: listen_to_keys(ctx.link().callback(TimelineMsg::Key)),
            _wheel_listener: None,
        };
        view.update_queue_rows(ctx);
        view.sync_with_route(ctx);
        view.request_zoomed_records_and_bytes(ctx);
        view
    }

    /// Updates the state that is derived from the properties that have changed.
    fn changed(&mut self, ctx: &Context<Self>, old: &ViewProps) -> bool {
        let new = ctx.props();
        // Rebuild the verdict when the language changes, and when the worker sends the count of
        // lost messages after the first render.
        if old.language != new.language || old.loaded.outcome.losses != new.loaded.outcome.losses {
            self.verdict = new
                .loaded
                .verdict_data
                .verdict(&new.loaded.outcome, new.language);
        }
        if old.consumer_offsets != new.consumer_offsets {
            self.update_consumer_resume_offsets(ctx);
        }
        if old.route.filter(View::Recovery) != new.route.filter(View::Recovery) {
            self.update_queue_rows(ctx);
        }
        if old.route.zoom != new.route.zoom {
            self.request_zoomed_records_and_bytes(ctx);
        }
        let has_step_changed = new.selected_step() != self.playback.selected;
        let has_moved_within_step = old.route.inside != new.route.inside;
        if has_step_changed || has_moved_within_step {
            self.sync_with_route(ctx);
        } else if old.route.place != new.route.place {
            self.request_selected_location_bytes(ctx);
        }
        true
    }

    fn rendered(&mut self, ctx: &Context<Self>, first: bool) {
        if first && let Some(element) = self.drawings_node.cast::<Element>() {
            self._wheel_listener =
                zoom::listen_to_wheel(&element, ctx.link().callback(TimelineMsg::Wheel));
            self._width_observer =
                WidthObserver::observe(element, ctx.link().callback(TimelineMsg::Width));
        }
        if !self.is_laid_out() {
            return;
        }
        match self.scroll_target.take() {
            Some(ScrollTarget::Step) => step_list::scroll_to_current_step(),
            Some(ScrollTarget::Field) => byte_panel::scroll_to_selected_field(),
            None => {}
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: TimelineMsg) -> bool {
        self.apply_message(ctx, msg)
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        self.render_section(ctx)
    }
}

impl TimelineView {
    /// Returns true once the browser has measured the width of the drawings. They are not rendered
    /// earlier, which also splits the first render into two short tasks.
    fn is_laid_out(&self) -> bool {
        self.width > 0.0
    }

    fn step_context<'s>(&'s self, ctx: &'s Context<Self>) -> StepRenderContext<'s> {
        let ViewProps {
            loaded, language, ..
        } = ctx.props();
        StepRenderContext {
            loaded,
            before: &self.playback.before,
            after: &self.playback.now,
            step: self.playback.selected,
            width: self.width,
            language: *language,
        }
    }

    /// Chooses the partition for the log diagram: the one that the broker is loading at the
    /// selected step, or else the most affected one.
    fn update_shown_partition(&mut self, ctx: &Context<Self>) {
        let outcome = &ctx.props().loaded.outcome;
        let step = self.playback.selected;
        let mut all = outcome.partitions.iter();
        let loading = all.find(|partition| {
            partition
                .steps
                .is_some_and(|(first, last)| (first..=last).contains(&step))
        });
        let partition = loading
            .or(outcome.partitions.first())
            .filter(|_| outcome.partitions.len() > 1);
        self.partition = partition.and_then(|partition| {
            Some((
                partition.name.clone(),
                partitions::partition_range_on_byte_axis(outcome, partition)?,
            ))
        });
    }

    /// Updates the diagram and the panels to the position in the route: the end of a step, or a
    /// message inside a step.
    fn sync_with_route(&mut self, ctx: &Context<Self>) {
        let ViewProps { loaded, route, .. } = ctx.props();
        let step = ctx.props().selected_step();
        let has_step_changed = step != self.playback.selected;
        let request_sub_steps = |range: SubStepRange| {
            send_query(ctx, query::SubStepsOf { range }, move |sub_steps| {
                TimelineMsg::SubSteps(range, sub_steps)
            });
        };
        let requester = SubStepRequester(&request_sub_steps);
        self.playback
            .seek(loaded, &self.step_rows, step, route.inside, &requester);
        if let Some(unmodified) = &mut self.unmodified {
            unmodified.seek(step);
        }
        if has_step_changed {
            self.scroll_list_to_selected_step(ctx);
            self.update_shown_partition(ctx);
            self.request_selected_location_bytes(ctx);
        }
        if let Some(around) = self.focused_log_offset(ctx) {
            self.request_records(ctx, around);
        }
    }

    fn update_consumer_resume_offsets(&mut self, ctx: &Context<Self>) {
        let offsets = ctx.props().loaded_consumer_offsets();
        self.resume_points = if self.shows_consumers {
            offsets.map(consumer_offsets::resume_points)
        } else {
            None
        };
        self.update_queue_rows(ctx);
    }

    fn update_queue_rows(&mut self, ctx: &Context<Self>) {
        let ViewProps { loaded, route, .. } = ctx.props();
        self.queue_filter = QueueRowFilter::parse(route.filter(View::Recovery));
        self.queues = self
            .queue_filter
            .apply(&loaded.layout.queues, &loaded.replay.last);
        // The diagram has rows for only the first few queues, so move the queues that have a
        // consumer group to the front.
        if let Some(readers) = &self.resume_points {
            self.queues
                .sort_by_key(|(_, name)| !readers.contains_key(name));
        }
    }

    fn rebuild_step_rows(&mut self, ctx: &Context<Self>) {
        let loaded = &ctx.props().loaded;
        self.step_rows = steps::rows(
            &loaded.outcome.trace,
            &loaded.step_groups,
            &self.expanded_groups,
        );
        self.reveal_selected_step();
    }

    /// Scrolls the step list to the selected step. After a long jump, scrolling is delayed by one
    /// frame, because it replaces every row and would double the render time.
    fn scroll_list_to_selected_step(&mut self, ctx: &Context<Self>) {
        let at = steps::row_index_of(&self.step_rows, self.playback.selected).unwrap_or(0);
        if self.rendered_rows.is_empty() || self.rendered_rows.contains(&at) {
            return self.reveal_selected_step();
        }
        let link = ctx.link().clone();
        self.scroll_timer.get_or_insert_with(|| {
            Timeout::new(FRAME_MS, move || {
                link.send_message(TimelineMsg::RevealSelectedStep)
            })
        });
    }

    fn reveal_selected_step(&mut self) {
        self.scroll_timer = None;
        let at = steps::row_index_of(&self.step_rows, self.playback.selected).unwrap_or(0);
        self.rendered_rows = steps::window_around(&self.rendered_rows, at, self.step_rows.len());
        self.scroll_target = Some(ScrollTarget::Step);
    }
}
