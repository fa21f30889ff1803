//! The log and its queues at any step of recovery, with marks for what the step reads and changes.

use super::frame::{self, LOG_BAND};
use super::log_row::{RowGeometry, commit_log_loss_ranges, row_name, size_and_state_label};
use super::paint::Paint;
use super::rows::{BAR_HEIGHT, DiagramRow, INDENT, ROW_PITCH};
use super::svg::{Element, VerticalExtent, group, path, rect, shorten_to_width, text};
use super::{
    CollapsibleRowGroup, Diagram, DiagramClickAction, DiagramInput, ExpandedRowGroups, commit_log,
};
use crate::facts;
use crate::language::Language;
use crate::recovery::replay::map::StoreStateAtStep;
use crate::view_model::common::scale::{self, AxisTick, Scale};
use crate::view_model::layout::lane_filter::QueueRowFilter;
use crate::view_model::layout::lanes::LaneRow;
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
const UNFOLDED_ROWS: usize = 400;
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
    let DiagramInput {
        outcome,
        ground: layout,
        language,
        ..
    } = *input;
    let scale = step_diagram_scale(input, view.window, width);
    let is_grouped = !outcome.broker.has_records()
        && view.queues.len() > MAX_UNGROUPED_QUEUES
        && view.readers.is_none()
        && view
            .choice
            .is_none_or(|choice| *choice == QueueRowFilter::default());
    let options = TimelineOptions {
        outcome,
        ground: layout,
        before: view.before,
        now: view.now,
        chosen: view.chosen,
        width: scale.width,
        window: view.window,
        queues: if is_grouped { &[] } else { view.queues },
        queue_rows: match view.choice {
            None => COMPACT_ROWS,
            Some(_) if view.folds.is_open(CollapsibleRowGroup::More) => UNFOLDED_ROWS,
            Some(_) => QUEUE_ROWS,
        },
        language,
    };
    let mut timeline = timeline::lay_out_store_map(&options, scale, input.data.losses.last_time);
    timeline.coming.take_if(|_| !view.previews_process_offset);
    if outcome.broker.has_records() {
        timeline.ticks = kafka_byte_axis_ticks(input, &scale);
    }
    let log = RowGeometry {
        left: NAMES_WIDTH,
        scale,
        band: LOG_BAND,
    };

    let mut elements = vec![frame::offset_axis(&timeline, &log, 0.0)];
    elements.extend(frame::time_axis(&timeline, &timeline.clock, &log));
    elements.push(draw_log_files(input, view, &timeline, &log));
    elements.extend(frame::draw_breaks(input, &log));
    let heading = VerticalExtent {
        y: LOG_BAND.bottom() + 8.0,
        height: 14.0,
    };
    elements.push(row_name(timeline.words.queues, NAMES_WIDTH, heading));
    if view.queues.is_empty() {
        elements.push(text(
            "count",
            NAMES_WIDTH,
            heading.baseline(),
            timeline.words.no_queues,
        ));
    }
    let first_row = log.with_vertical_position(heading.bottom() + 3.0, BAR_HEIGHT);
    let (rows, mut y) = if is_grouped {
        topic_rows(input, view, &timeline, &first_row)
    } else {
        queue_rows(view, &timeline, &first_row, language)
    };
    elements.push(group("queues", rows));
    let index_track = log.with_vertical_position(y + 4.0, BAR_HEIGHT);
    if let Some(index) = commit_log::index_row(&timeline, &index_track) {
        elements.push(index);
        y += ROW_PITCH + 4.0;
    }
    elements.extend(frame::checkpoint_lines(&timeline, &log, y, language));
    elements.extend(draw_step_highlights(&timeline));
    elements.extend(frame::process_offset_line(input, &timeline, &log, y));
    elements.extend(commit_log::entry_counts(
        input,
        view.now,
        &timeline,
        heading,
        &index_track,
    ));
    let steps = outcome.trace.steps.last().map_or(0, |step| step.number);
    if is_grouped {
        timeline.more = view.queues.len();
    }
    Diagram {
        width,
        height: y + if outcome.broker.rebuilds_entries {
            16.0
        } else {
            0.0
        },
        label: timeline::accessible_description(&timeline, view.step, steps, language),
        elements,
    }
}

/// Returns axis ticks for Kafka, in bytes from the first visible segment. The diagram's internal
/// offsets run through all partitions laid end to end, so they would mean nothing to the user.
fn kafka_byte_axis_ticks(input: &DiagramInput<'_>, shown: &Scale) -> Vec<AxisTick> {
    let segments = input.ground.log.between(shown.from, shown.to);
    let origin = segments.first().map_or(0, |segment| segment.from);
    let [from, to] = [shown.from, shown.to].map(|offset| offset.saturating_sub(origin));
    scale::ticks(&Scale::new(from, to, shown.width), &[])
}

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
    let losses = commit_log_loss_ranges(input)
        .filter(|span| view.now.is_over && log.scale.overlaps(span.from, span.to));
    let losses = losses.map(|span| {
        log.draw_bar(&span)
            .with_tooltip(size_and_state_label(input, &span))
    });
    let boxes = timeline.files.iter().flat_map(|file| {
        let class = if file.deleted { "file deleted" } else { "file" };
        let label = file.label.as_ref().map(|label| {
            let label = if file.deleted && file.width > DELETED_LABEL_WIDTH {
                format!("{label} · {}", input.language.text("map.deleted"))
            } else {
                label.clone()
            };
            text(
                "file-name",
                log.left + file.x + 7.0,
                LOG_BAND.baseline(),
                label,
            )
        });
        [rect(class, (log.left + file.x, file.width), LOG_BAND)]
            .into_iter()
            .chain(label)
    });
    let name = row_name(timeline.words.log, NAMES_WIDTH, LOG_BAND);
    group("log", [name])
        .with_children(bars)
        .with_children(losses)
        .with_children(boxes)
}

/// Underlines the part of the log that the step has read, and draws a frame around the selected
/// bytes.
fn draw_step_highlights(timeline: &Timeline) -> Vec<Element> {
    let read = timeline.changed.iter().map(|spot| {
        path(
            "changed-line",
            format_args!(
                "M{:.1} {}h{:.1}",
                NAMES_WIDTH + spot.x,
                LOG_BAND.bottom() + 3.0,
                spot.width
            ),
        )
    });
    let around = VerticalExtent {
        y: LOG_BAND.y - 4.0,
        height: LOG_BAND.height + 8.0,
    };
    let selected = timeline.spot.iter().map(|spot| {
        rect(
            "spot",
            (NAMES_WIDTH + spot.x - 1.5, spot.width + 3.0),
            around,
        )
        .with_attribute("rx", 3)
    });
    read.chain(selected).collect()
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
    first: &RowGeometry,
) -> (Vec<Element>, f64) {
    let has_controls = view.choice.is_some();
    let mut y = first.band.y;
    let mut elements = Vec::new();
    for row in DiagramRow::visible_rows(
        input.data,
        view.folds,
        if has_controls {
            TOPIC_ROWS
        } else {
            COMPACT_ROWS
        },
    ) {
        let track = first.with_vertical_position(y, BAR_HEIGHT);
        let lanes = || row.members.iter().flat_map(|member| &member.lanes).copied();
        let is_chosen = lanes().any(|lane| Some(lane) == timeline.lane);
        let is_changed =
            lanes().any(|lane| step_changes::changed_range(view.before, view.now, lane).is_some());
        let with_losses = view.now.is_over && view.window.is_none();
        let element = group(
            row_class(is_chosen, is_changed),
            [row.draw_label(input, view.folds, has_controls, NAMES_WIDTH, track.band)],
        )
        .with_attribute("data-row", row.name(input))
        .with_children(row.topic_bars(input, view.now, &track, with_losses));
        elements.push(element);
        y += ROW_PITCH;
    }
    (elements, y)
}

/// Draws one row per queue. Returns the rows and the y coordinate below them.
fn queue_rows(
    view: &StepDiagramOptions<'_>,
    timeline: &Timeline,
    first: &RowGeometry,
    language: Language,
) -> (Vec<Element>, f64) {
    let mut y = first.band.y;
    let mut elements = Vec::new();
    for row in &timeline.queues {
        let track = first.with_vertical_position(y, BAR_HEIGHT - 1.0);
        let band = track.band;
        let line = path(
            "lane-line",
            format_args!(
                "M{NAMES_WIDTH} {:.1}h{:.1}",
                y + band.height / 2.0,
                track.scale.width
            ),
        );
        let bars = row.bars.iter().map(|bar| {
            Paint::from_entry_tone(bar.tone)
                .draw_bar((NAMES_WIDTH + bar.x, bar.width), band)
                .with_tooltip(&bar.title)
        });
        let around = VerticalExtent {
            y: y - 1.5,
            height: band.height + 3.0,
        };
        let change = row.spot.iter().map(|spot| {
            rect(
                "changed-spot",
                (NAMES_WIDTH + spot.x - 1.0, spot.width + 2.0),
                around,
            )
        });
        let offsets = view
            .readers
            .and_then(|readers| readers.get(&row.name))
            .into_iter()
            .flatten();
        let readers = offsets
            .filter(|(offset, _)| track.scale.contains(**offset))
            .map(|(offset, groups)| {
                let title = language.plain("map.reader", &facts! { groups = groups.join(", ") });
                path(
                    "mark reader",
                    format_args!("M{:.1} {:.1}h10l-5 8z", track.x(*offset) - 5.0, y - 3.0),
                )
                .with_tooltip(title)
            });
        let name = queue_name(row, view.choice, band, language);
        let element = group(
            row_class(timeline.lane == Some(row.lane), row.changed),
            [name, line],
        )
        .with_attribute("data-lane", &row.name)
        .with_children(bars)
        .with_children(readers)
        .with_children(change);
        elements.push(element);
        y += QUEUE_PITCH;
    }
    let is_open = view.folds.is_open(CollapsibleRowGroup::More);
    if view.choice.is_some() && (timeline.more > 0 || is_open && timeline.queues.len() > QUEUE_ROWS)
    {
        let label = if is_open {
            language.text("map.less-queues").to_owned()
        } else {
            language.plain("map.more-queues", &facts! { n = timeline.more })
        };
        let toggle =
            group("link", [text("", INDENT, y + 9.0, label)]).with_attribute("id", "more-queues");
        elements.push(
            toggle
                .with_attribute("aria-expanded", is_open)
                .on_activate(DiagramClickAction::Toggle(CollapsibleRowGroup::More)),
        );
        y += QUEUE_PITCH;
    }
    (elements, y)
}

/// Draws the name of a queue. In an interactive diagram, the name is a button that pins the queue
/// to the top.
fn queue_name(
    row: &LaneRow,
    choice: Option<&QueueRowFilter>,
    band: VerticalExtent,
    language: Language,
) -> Element {
    let is_pinned = choice.is_some_and(|choice| choice.is_pinned(&row.name));
    let name = format!("{}{}", if is_pinned { "● " } else { "" }, row.name);
    let name = text(
        "lane",
        INDENT,
        band.baseline(),
        shorten_to_width(&name, NAMES_WIDTH - 2.0 * INDENT),
    );
    if choice.is_none() {
        return name.with_tooltip(&row.name);
    }
    let key = if is_pinned {
        "lanes.unpin"
    } else {
        "lanes.pin"
    };
    let button =
        group("pin", [name]).with_tooltip(language.plain(key, &facts! { name = &row.name }));
    button
        .with_attribute("aria-pressed", is_pinned)
        .on_activate(DiagramClickAction::Pin(row.name.clone()))
}
