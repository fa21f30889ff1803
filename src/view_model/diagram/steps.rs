//! The log and its queues at any step of recovery, with marks for what the step reads and changes.

use super::commit_log::{self, CHECKPOINT_LABEL_HEIGHT, QUEUES_HEADING};
use super::frame::{self, LOG_BAND};
use super::log_row::{RowGeometry, commit_log_loss_ranges, row_name, size_and_state_label};
use super::paint::Paint;
use super::rows::{BAR_HEIGHT, DiagramRow, INDENT, ROW_PITCH, centre_line, label_text};
use super::svg::{Element, VerticalExtent, group, path, rect, text};
use super::{CollapsibleRowGroup, Diagram, DiagramClickAction, DiagramInput, ExpandedRowGroups};
use crate::facts;
use crate::language::{Language, keys};
use crate::recovery::replay::map::StoreStateAtStep;
use crate::view_model::common::scale::{self, AxisTick, Scale};
use crate::view_model::layout::lane_filter::QueueRowFilter;
use crate::view_model::layout::lanes::LaneRow;
use crate::view_model::layout::log_bars::FileBox;
use crate::view_model::layout::step_changes;
use crate::view_model::layout::timeline::{self, MapSelection, Timeline, TimelineOptions};
use crate::view_model::results::consumer_offsets::ResumePoints;

/// The width of the column of names. The page aligns the controls above the diagram with this
/// column.
pub const NAMES_WIDTH: f64 = 150.0;
/// The y coordinate and the height of the log's row, so that a view can draw an overlay on it.
pub const LOG_ROW: (f64, f64) = (LOG_BAND.y, LOG_BAND.height);

/// A store with more queues than this gets one row per topic instead of one per queue, until the
/// user filters, sorts or pins queues.
const MAX_UNGROUPED_QUEUES: usize = 24;
const TOPIC_ROWS: usize = 6;
const QUEUE_ROWS: usize = 8;
const COMPACT_ROWS: usize = 4;
const EXPANDED_ROWS: usize = 400;
const QUEUE_BAR_HEIGHT: f64 = 9.0;
const QUEUE_PITCH: f64 = 15.0;
/// The minimum width in pixels at which the label of a deleted file also says "deleted".
const DELETED_LABEL_WIDTH: f64 = 150.0;

/// The step to draw, and what the user has chosen to see.
pub struct StepDiagramOptions<'v> {
    /// The state of the store before the step. The diagram highlights the differences between this
    /// and `now`.
    pub before: &'v StoreStateAtStep,
    pub now: &'v StoreStateAtStep,
    pub step: u32,
    pub chosen: MapSelection,
    /// The visible range of log offsets. `None` shows the entire log, with axis breaks.
    pub window: Option<(i64, i64)>,
    /// The queues that may get a row, in order.
    pub queues: &'v [(usize, String)],
    /// The user's queue filter, sort order and pinned queues. `None` draws a compact diagram
    /// without controls.
    pub choice: Option<&'v QueueRowFilter>,
    pub folds: ExpandedRowGroups,
    /// The offsets at which consumer groups resume.
    pub readers: Option<&'v ResumePoints>,
    /// True if the line for processOffset is already drawn at steps before recovery sets that
    /// offset. This is false in a lesson that asks the user to predict that offset.
    pub previews_process_offset: bool,
}

impl StepDiagramOptions<'_> {
    /// Returns true if the diagram is interactive, and false if it is compact.
    fn has_controls(&self) -> bool {
        self.choice.is_some()
    }

    /// Returns the maximum number of rows if each queue has its own.
    fn max_queue_rows(&self) -> usize {
        if !self.has_controls() {
            COMPACT_ROWS
        } else if self.folds.is_open(CollapsibleRowGroup::More) {
            EXPANDED_ROWS
        } else {
            QUEUE_ROWS
        }
    }

    /// Returns the maximum number of rows for user topics if the queues are grouped by topic.
    fn max_topic_rows(&self) -> usize {
        if self.has_controls() {
            TOPIC_ROWS
        } else {
            COMPACT_ROWS
        }
    }
}

/// Returns the scale that [`draw`] uses. Add [`NAMES_WIDTH`] to its x coordinates to get positions
/// in the diagram.
pub fn step_diagram_scale(
    input: &DiagramInput<'_>,
    window: Option<(i64, i64)>,
    width: f64,
) -> Scale {
    input.data.scale(input.ground, window, width - NAMES_WIDTH)
}

/// Draws the log, the queues and the index at one step.
pub fn draw(input: &DiagramInput<'_>, view: &StepDiagramOptions<'_>, width: f64) -> Diagram {
    let language = input.language;
    let scale = step_diagram_scale(input, view.window, width);
    let timeline = step_timeline(input, view, scale);
    let log = RowGeometry {
        left: NAMES_WIDTH,
        scale,
        band: LOG_BAND,
    };
    let mut elements = log_with_axes(input, view, &timeline, &log);
    let mut y = push_queue_section(&mut elements, input, view, &timeline, &log);
    let index_track = commit_log::push_index_row(&mut elements, &timeline, &log, &mut y);
    elements.extend(frame::checkpoint_lines(&timeline, &log, y, language));
    elements.extend(draw_step_highlights(&timeline));
    elements.extend(frame::process_offset_line(input, &timeline, &log, y));
    elements.extend(commit_log::entry_count_labels(
        input,
        view.now,
        &timeline,
        &index_track,
    ));
    // Only a broker that rebuilds entries (RocketMQ) has a checkpoint label. Its space is reserved
    // at every step, so that the height stays the same.
    if input.outcome.broker.rebuilds_entries {
        y += CHECKPOINT_LABEL_HEIGHT;
    }
    // Steps are numbered from 1, so the last number is their count.
    let steps = &input.outcome.trace.steps;
    let step_count = steps.last().map_or(0, |step| step.number);
    Diagram {
        width,
        height: y,
        label: timeline::accessible_description(&timeline, view.step, step_count, language),
        elements,
    }
}

/// Returns true if the diagram has one row per topic instead of one per queue.
fn groups_by_topic(input: &DiagramInput<'_>, view: &StepDiagramOptions<'_>) -> bool {
    let is_unfiltered = view
        .choice
        .is_none_or(|choice| *choice == QueueRowFilter::default());
    !input.outcome.broker.has_partitions()
        && view.queues.len() > MAX_UNGROUPED_QUEUES
        && view.readers.is_none()
        && is_unfiltered
}

/// Lays out the store at the step. Queues that are grouped by topic get no rows of their own.
fn step_timeline(
    input: &DiagramInput<'_>,
    view: &StepDiagramOptions<'_>,
    scale: Scale,
) -> Timeline {
    let is_grouped = groups_by_topic(input, view);
    let options = TimelineOptions {
        outcome: input.outcome,
        ground: input.ground,
        before: view.before,
        now: view.now,
        chosen: view.chosen,
        width: scale.width,
        window: view.window,
        queues: if is_grouped { &[] } else { view.queues },
        queue_rows: view.max_queue_rows(),
        language: input.language,
    };
    let mut timeline = timeline::lay_out_store_map(&options, scale, input.data.losses.last_time);
    if !view.previews_process_offset {
        // This hides the line at the offset that a later step assigns to processOffset.
        timeline.coming = None;
    }
    let is_kafka = input.outcome.broker.has_partitions();
    if is_kafka {
        timeline.ticks = kafka_byte_axis_ticks(input, &scale);
    }
    if is_grouped {
        // The description for screen readers also counts the queues that have no row.
        timeline.more = view.queues.len();
    }
    timeline
}

/// Draws the row of the log with its offset and time axes.
fn log_with_axes(
    input: &DiagramInput<'_>,
    view: &StepDiagramOptions<'_>,
    timeline: &Timeline,
    log: &RowGeometry,
) -> Vec<Element> {
    let mut elements = vec![frame::offset_axis(timeline, log, 0.0)];
    elements.extend(frame::time_axis(timeline, &timeline.clock, log));
    elements.push(draw_log_files(input, view, timeline, log));
    elements.extend(frame::draw_breaks(input, log));
    elements
}

/// Adds the heading and the rows of the queues or topics. Returns the y coordinate below them.
fn push_queue_section(
    elements: &mut Vec<Element>,
    input: &DiagramInput<'_>,
    view: &StepDiagramOptions<'_>,
    timeline: &Timeline,
    log: &RowGeometry,
) -> f64 {
    const HEADING_GAP: f64 = 3.0;
    elements.extend(commit_log::queues_heading(
        timeline,
        NAMES_WIDTH,
        view.queues,
    ));
    let first_row = log.with_vertical_position(QUEUES_HEADING.bottom() + HEADING_GAP, BAR_HEIGHT);
    let (rows, bottom) = if groups_by_topic(input, view) {
        topic_rows(input, view, timeline, &first_row)
    } else {
        queue_rows(view, timeline, &first_row, input.language)
    };
    elements.push(group("queues", rows));
    bottom
}

/// Returns axis ticks for Kafka, in bytes from the first visible segment. The diagram's internal
/// offsets run through all partitions laid end to end, so they would mean nothing to the user.
fn kafka_byte_axis_ticks(input: &DiagramInput<'_>, shown: &Scale) -> Vec<AxisTick> {
    let segments = input.ground.log.between(shown.from, shown.to);
    let origin = segments.first().map_or(0, |segment| segment.from);
    let [from, to] = [shown.from, shown.to].map(|offset| offset.saturating_sub(origin));
    scale::ticks(&Scale::new(from, to, shown.width), &[])
}

/// Draws the log's row: the state of each file, the losses once recovery is over, and the outlines.
fn draw_log_files(
    input: &DiagramInput<'_>,
    view: &StepDiagramOptions<'_>,
    timeline: &Timeline,
    log: &RowGeometry,
) -> Element {
    let bars = timeline.files.iter().flat_map(|file| &file.bars);
    let bars = bars.map(|bar| {
        Paint::from_tone(bar.tone)
            .draw_bar((log.left + bar.x, bar.width), LOG_BAND)
            .with_tooltip(&bar.title)
    });
    let losses = if view.now.is_over {
        visible_loss_bars(input, log)
    } else {
        Vec::new()
    };
    let outlines = timeline
        .files
        .iter()
        .flat_map(|file| file_outline(file, log.left + file.x, input.language));
    let name = row_name(timeline.words.log, NAMES_WIDTH, LOG_BAND);
    group("log", [name])
        .with_children(bars)
        .with_children(losses)
        .with_children(outlines)
}

fn visible_loss_bars(input: &DiagramInput<'_>, log: &RowGeometry) -> Vec<Element> {
    commit_log_loss_ranges(input)
        .filter(|span| log.scale.overlaps(span.from, span.to))
        .map(|span| {
            log.draw_bar(&span)
                .with_tooltip(size_and_state_label(input, &span))
        })
        .collect()
}

/// Draws the outline of a file at `x`, and its name if that fits.
fn file_outline(file: &FileBox, x: f64, language: Language) -> Vec<Element> {
    const LABEL_PADDING: f64 = 7.0;
    let class = if file.deleted { "file deleted" } else { "file" };
    let mut elements = vec![rect(class, (x, file.width), LOG_BAND)];
    if let Some(name) = &file.label {
        let label = if file.deleted && file.width > DELETED_LABEL_WIDTH {
            format!("{name} · {}", language.text(keys::MAP_DELETED))
        } else {
            name.clone()
        };
        elements.push(text(
            "file-name",
            x + LABEL_PADDING,
            LOG_BAND.baseline(),
            label,
        ));
    }
    elements
}

/// Underlines the part of the log that the step has read, and draws a frame around the selected
/// bytes.
fn draw_step_highlights(timeline: &Timeline) -> Vec<Element> {
    const UNDERLINE_GAP: f64 = 3.0;
    const FRAME_MARGIN_X: f64 = 1.5;
    const FRAME_MARGIN_Y: f64 = 4.0;
    let mut elements = Vec::new();
    for range in &timeline.changed {
        let x = NAMES_WIDTH + range.x;
        let y = LOG_BAND.bottom() + UNDERLINE_GAP;
        elements.push(path(
            "changed-line",
            format_args!("M{x:.1} {y}h{:.1}", range.width),
        ));
    }
    if let Some(selection) = &timeline.spot {
        let band = VerticalExtent {
            y: LOG_BAND.y - FRAME_MARGIN_Y,
            height: LOG_BAND.height + 2.0 * FRAME_MARGIN_Y,
        };
        let x = NAMES_WIDTH + selection.x - FRAME_MARGIN_X;
        let width = selection.width + 2.0 * FRAME_MARGIN_X;
        elements.push(rect("spot", (x, width), band).with_attribute("rx", 3));
    }
    elements
}

fn row_class(is_chosen: bool, is_changed: bool) -> &'static str {
    match (is_chosen, is_changed) {
        (true, true) => "queue chosen changed",
        (true, false) => "queue chosen",
        (false, true) => "queue changed",
        (false, false) => "queue",
    }
}

/// Draws one row per topic. Returns the rows and the y coordinate below them.
fn topic_rows(
    input: &DiagramInput<'_>,
    view: &StepDiagramOptions<'_>,
    timeline: &Timeline,
    first_track: &RowGeometry,
) -> (Vec<Element>, f64) {
    let mut y = first_track.band.y;
    let mut elements = Vec::new();
    for row in DiagramRow::visible_rows(input.data, view.folds, view.max_topic_rows()) {
        let track = first_track.with_vertical_position(y, BAR_HEIGHT);
        elements.push(topic_row(input, view, timeline, &row, &track));
        y += ROW_PITCH;
    }
    (elements, y)
}

/// Draws the row of a topic or a group of topics, highlighted if the step concerns its queues.
fn topic_row(
    input: &DiagramInput<'_>,
    view: &StepDiagramOptions<'_>,
    timeline: &Timeline,
    row: &DiagramRow<'_>,
    track: &RowGeometry,
) -> Element {
    let lanes = || row.members.iter().flat_map(|member| &member.lanes).copied();
    let is_chosen = lanes().any(|lane| Some(lane) == timeline.lane);
    let is_changed =
        lanes().any(|lane| step_changes::changed_range(view.before, view.now, lane).is_some());
    let label = if view.has_controls() {
        row.draw_button(input, view.folds, NAMES_WIDTH, track.band)
    } else {
        row.draw_label(input, view.folds, NAMES_WIDTH, track.band)
    };
    let mut bars = row.entry_bars(input, view.now, track);
    // A loss outside the scale would be drawn at its edge, so a zoomed diagram shows none.
    let shows_losses = view.now.is_over && view.window.is_none();
    if shows_losses {
        bars.extend(row.loss_bars(input, track));
    }
    group(row_class(is_chosen, is_changed), [label])
        .with_attribute("data-row", row.name(input))
        .with_children(bars)
}

/// Draws one row per queue, and the link that shows more or fewer queues. Returns the elements and
/// the y coordinate below them.
fn queue_rows(
    view: &StepDiagramOptions<'_>,
    timeline: &Timeline,
    first_track: &RowGeometry,
    language: Language,
) -> (Vec<Element>, f64) {
    let mut y = first_track.band.y;
    let mut elements = Vec::new();
    for row in &timeline.queues {
        let track = first_track.with_vertical_position(y, QUEUE_BAR_HEIGHT);
        let class = row_class(timeline.lane == Some(row.lane), row.changed);
        let element = group(class, [queue_name(row, view.choice, track.band, language)])
            .with_attribute("data-lane", &row.name)
            .with_children(queue_bars(row, &track))
            .with_children(resume_point_markers(view, row, &track, language))
            .with_children(changed_range_frame(row, track.band));
        elements.push(element);
        y += QUEUE_PITCH;
    }
    let is_open = view.folds.is_open(CollapsibleRowGroup::More);
    let can_collapse = is_open && timeline.queues.len() > QUEUE_ROWS;
    let hidden_queues = timeline.more;
    if view.has_controls() && (hidden_queues > 0 || can_collapse) {
        elements.push(more_queues_toggle(is_open, hidden_queues, y, language));
        y += QUEUE_PITCH;
    }
    (elements, y)
}

/// Draws a queue's centre line and its entries.
fn queue_bars(row: &LaneRow, track: &RowGeometry) -> Vec<Element> {
    let mut elements = vec![centre_line(track)];
    elements.extend(row.bars.iter().map(|bar| {
        Paint::from_entry_tone(bar.tone)
            .draw_bar((NAMES_WIDTH + bar.x, bar.width), track.band)
            .with_tooltip(&bar.title)
    }));
    elements
}

/// Draws a triangle at each visible offset at which consumer groups resume in a queue.
fn resume_point_markers(
    view: &StepDiagramOptions<'_>,
    row: &LaneRow,
    track: &RowGeometry,
    language: Language,
) -> Vec<Element> {
    let resume_points = view.readers.and_then(|readers| readers.get(&row.name));
    let mut markers = Vec::new();
    for (&offset, groups) in resume_points.into_iter().flatten() {
        if track.scale.contains(offset) {
            let title = language.plain(keys::MAP_READER, &facts! { groups = groups.join(", ") });
            let triangle = format!(
                "M{:.1} {:.1}h10l-5 8z",
                track.x(offset) - 5.0,
                track.band.y - 3.0
            );
            markers.push(path("mark reader", triangle).with_tooltip(title));
        }
    }
    markers
}

/// Draws a frame around the part of a queue that the step has changed.
fn changed_range_frame(row: &LaneRow, band: VerticalExtent) -> Option<Element> {
    let range = row.spot.as_ref()?;
    let around = VerticalExtent {
        y: band.y - 1.5,
        height: band.height + 3.0,
    };
    let extent = (NAMES_WIDTH + range.x - 1.0, range.width + 2.0);
    Some(rect("changed-spot", extent, around))
}

/// Draws the link that shows or hides the queues for which there is no row.
fn more_queues_toggle(
    is_open: bool,
    hidden_queues: usize,
    top: f64,
    language: Language,
) -> Element {
    const BASELINE: f64 = 9.0;
    let label = if is_open {
        language.text(keys::MAP_LESS_QUEUES).to_owned()
    } else {
        language.plain(keys::MAP_MORE_QUEUES, &facts! { n = hidden_queues })
    };
    group("link", [text("", INDENT, top + BASELINE, label)])
        .with_attribute("id", "more-queues")
        .with_attribute("aria-expanded", is_open)
        .on_activate(DiagramClickAction::Toggle(CollapsibleRowGroup::More))
}

/// Draws the name of a queue. In an interactive diagram, the name is a button that pins the queue
/// to the top.
fn queue_name(
    row: &LaneRow,
    filter: Option<&QueueRowFilter>,
    band: VerticalExtent,
    language: Language,
) -> Element {
    let is_pinned = filter.is_some_and(|filter| filter.is_pinned(&row.name));
    let pin_mark = if is_pinned { "● " } else { "" };
    let caption = format!("{pin_mark}{}", row.name);
    let label = label_text("lane", &caption, NAMES_WIDTH, band);
    if filter.is_none() {
        return label.with_tooltip(&row.name);
    }
    let key = if is_pinned {
        keys::LANES_UNPIN
    } else {
        keys::LANES_PIN
    };
    let button =
        group("pin", [label]).with_tooltip(language.plain(key, &facts! { name = &row.name }));
    button
        .with_attribute("aria-pressed", is_pinned)
        .on_activate(DiagramClickAction::Pin(row.name.clone()))
}
