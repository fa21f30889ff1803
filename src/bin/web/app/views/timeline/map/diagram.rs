//! The diagram of the log and its queues at one step of recovery.

use crate::app::views::StepRenderContext;
use crate::app::views::widgets::svg::{self, DiagramInteraction};
use storescope::recovery::Location;
use storescope::view_model::common::scale::Scale;
use storescope::view_model::diagram::steps::{self, LOG_ROW, StepDiagramOptions};
use storescope::view_model::diagram::{DiagramClickAction, ExpandedRowGroups};
use storescope::view_model::layout::lane_filter::QueueRowFilter;
use storescope::view_model::layout::timeline::MapSelection;
use storescope::view_model::results::consumer_offsets::ResumePoints;
use yew::prelude::*;

/// A function that draws on top of the diagram's log row. It receives the horizontal scale, and the
/// top and height of that row.
pub type LogDiagramOverlay<'o> = &'o dyn Fn(&Scale, (f64, f64)) -> Html;

/// The options for drawing the diagram of the log and its queues.
pub struct LogDiagramOptions<'m> {
    /// The id of the SVG element.
    pub id: &'static str,
    /// The range of log offsets. `None` shows the whole log.
    pub window: Option<(i64, i64)>,
    /// The settings for an interactive diagram. With `None`, the diagram is compact and shows the
    /// most affected queues.
    pub controls: Option<InteractiveDiagramSettings<'m>>,
    /// True to draw `processOffset`, the end of the log that recovery keeps, even before the step
    /// that determines it.
    pub previews_process_offset: bool,
    pub overlay: LogDiagramOverlay<'m>,
}

/// The user's settings for an interactive diagram of the log and its queues.
pub struct InteractiveDiagramSettings<'m> {
    /// The queues that may get a row, in order.
    pub queues: &'m [(usize, String)],
    pub queue_filter: &'m QueueRowFilter,
    pub expanded_groups: ExpandedRowGroups,
    pub resume_points: Option<&'m ResumePoints>,
    pub on_command: Callback<DiagramClickAction>,
}

impl LogDiagramOptions<'_> {
    /// Returns the options for a compact diagram of the entire log, without controls.
    pub fn compact(id: &'static str) -> Self {
        Self {
            id,
            window: None,
            controls: None,
            previews_process_offset: true,
            overlay: &|_, _| html! {},
        }
    }
}

/// Renders the diagram of the log and its queues at the selected step, and marks `highlighted`.
pub fn render_log_diagram(
    context: &StepRenderContext<'_>,
    highlighted: Option<&Location>,
    options: &LogDiagramOptions<'_>,
) -> Html {
    let input = context.loaded.diagram_input(context.language);
    let controls = options.controls.as_ref();
    let step_options = StepDiagramOptions {
        before: context.before,
        now: context.after,
        step: context.step,
        chosen: MapSelection::new(&context.loaded.replay, highlighted),
        window: options.window,
        queues: controls.map_or(&context.loaded.layout.queues, |controls| controls.queues),
        choice: controls.map(|controls| controls.queue_filter),
        folds: controls
            .map(|controls| controls.expanded_groups)
            .unwrap_or_default(),
        readers: controls.and_then(|controls| controls.resume_points),
        previews_process_offset: options.previews_process_offset,
    };
    let glossary = context.broker_glossary();
    let interaction = DiagramInteraction {
        on_command: controls.map(|controls| &controls.on_command),
        terms: Some(&glossary),
    };
    let scale = steps::step_diagram_scale(&input, options.window, context.width);
    let overlay = (options.overlay)(&scale, LOG_ROW);
    let drawing = steps::draw(&input, &step_options, context.width);
    svg::render_diagram(options.id, &drawing, interaction, overlay)
}
