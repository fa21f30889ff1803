//! The list of partitions above the tracks of the chosen one.

use super::canvas::{Canvas, LINE, bars};
use super::queues::{PIN_CLEARANCE, ROW_GAP, ROW_HEIGHT, row_capacity};
use super::retention::{self, Expiry};
use super::{TrackOptions, close_up, problems};
use crate::common::scale::{Scale, to_float};
use crate::diagram::DiagramInput;
use crate::diagram::data::TopicOrPartition;
use crate::diagram::log_row::{PaintedRange, RowGeometry, row_name};
use crate::diagram::paint::Paint;
use crate::diagram::partition_log::PartitionLog;
use crate::diagram::rows::{DiagramRow, centre_line, lost_column_heading};
use crate::diagram::svg::{Element, VerticalExtent, group, path, rect, text};
use storescope_bytes::decode::num::long_len;
use storescope_language::keys;
use storescope_model::facts;
use storescope_model::replay::map::StoreStateAtStep;

/// Draws each partition from its first offset to its last, and sets the size of all rows.
pub(super) fn draw(canvas: &mut Canvas<'_>) {
    /// The height of the axis, the markers and the lines of text.
    const FIXED_HEIGHT: f64 = 176.0;
    const CHOSEN_HEIGHT: f64 = 85.0;
    let (input, options) = (canvas.input, canvas.options);
    let filtered = options
        .filter
        .and_then(|filter| input.data.filtered(&input, filter));
    let capacity = row_capacity(&options, 0.9);
    let ranked = filtered.is_none().then(|| faulty_first(canvas));
    let rows = match &ranked {
        Some([user, internal]) => DiagramRow::folding(user, internal, options.expanded, capacity),
        None => DiagramRow::rows_of(input.data, filtered.as_deref(), options.expanded, capacity),
    };
    let rows_height = to_float(long_len(rows.len())) * (ROW_GAP + ROW_HEIGHT);
    let close_up = if canvas.is_summary {
        0.0
    } else {
        close_up::HEIGHT
    };
    canvas.fit(FIXED_HEIGHT, rows_height + CHOSEN_HEIGHT + close_up);
    if canvas.is_compact() {
        return;
    }
    let heading = canvas.next_line(LINE + 4.0);
    canvas.add([
        row_name(
            &input.phrase(keys::MAP_QUEUES, &facts! {}),
            heading.left,
            heading.band,
        ),
        text(
            "count",
            heading.left,
            heading.band.baseline(),
            input.language.text(keys::TRACKS_EACH_PARTITION),
        ),
    ]);
    let loses = |it: &TopicOrPartition| it.lost > 0 || canvas.pins.least_loss_in(&it.name) > 0;
    if options.is_final && input.data.members().any(loses) {
        canvas.add([lost_column_heading(
            &input,
            canvas.pins,
            options.width,
            heading.band,
        )]);
    }
    for row in &rows {
        draw_list_row(canvas, row);
    }
    let gap = if canvas.is_summary { 6.0 } else { LINE + 4.0 };
    let rule = canvas.next_line(gap).band.baseline();
    canvas.add([path("line", format_args!("M0 {rule}H{}", options.width))]);
}

/// Returns the user's and the internal partitions. A damaged one comes first, even if it loses no
/// known record or others lose more.
fn faulty_first(canvas: &Canvas<'_>) -> [Vec<TopicOrPartition>; 2] {
    let data = canvas.input.data;
    let first = super::axis::first_log(&canvas.input, canvas.pins.all);
    let is_faulty = |member: &TopicOrPartition| {
        problems::faults_in(canvas, &member.name).next().is_some()
            || member.name == first && !canvas.pins.all.is_empty()
    };
    let (faulty, internal): (Vec<_>, _) = data.internal.iter().cloned().partition(is_faulty);
    let mut user: Vec<_> = data.user.iter().cloned().chain(faulty).collect();
    user.sort_by_cached_key(|member| (!is_faulty(member), member.lost == 0));
    [user, internal]
}

fn draw_list_row(canvas: &mut Canvas<'_>, row: &DiagramRow<'_>) {
    let (input, options) = (canvas.input, canvas.options);
    let TrackOptions {
        state,
        is_final,
        width,
        ..
    } = options;
    let mut track = canvas.next_row(ROW_GAP, ROW_HEIGHT);
    let is_chosen = row
        .single_member()
        .is_some_and(|member| member.name == options.log);
    let mut shapes = match row.single_member() {
        Some(member) => {
            let log = PartitionLog::new(&input, member);
            let (from, to) = log.extent();
            track.scale = Scale::new(from, to, track.scale.width);
            let ranges = problems::with_damage(canvas, &log, log.painted_ranges(state, is_final));
            let mut shapes = bars(&track, ranges.into_iter());
            shapes.extend(Expiry::of(canvas, log.name).and_then(|it| it.draw(&track)));
            shapes
        }
        None => {
            let mut shapes = draw_collapsed_partitions(&input, row, (state, is_final), &track);
            let mut members = row.members.iter();
            let expires = members.any(|it| Expiry::of(canvas, &it.name).is_some());
            shapes.extend(expires.then(|| retention::frame(&track, (0.0, track.scale.width))));
            shapes
        }
    };
    if shapes.is_empty() {
        let (x, y) = (track.left + PIN_CLEARANCE, track.band.baseline() - 6.0);
        let label = input.language.text(keys::TRACKS_NO_RECORDS);
        shapes.push(text("count", x, y, label));
    }
    let band = VerticalExtent {
        y: track.band.y - 4.0,
        height: track.band.height + 8.0,
    };
    // The background makes the entire row a button.
    let mut button = row.draw_button(&input, options.expanded, &Default::default(), &track);
    button.children.insert(
        0,
        rect("row-back", (0.0, width + 4.0), band).with_attribute("rx", 4),
    );
    let button = button
        .with_children([centre_line(&track)])
        .with_children(shapes);
    let element = group(if is_chosen { "queue chosen" } else { "queue" }, [button])
        .with_attribute("data-row", row.name(&input))
        .with_children(
            row.lost_count_label(canvas.pins, width, track.band)
                .filter(|_| is_final),
        );
    canvas.add([element]);
    problems::draw_on_members(canvas, row, &track);
    if is_chosen && options.window.is_some() && !canvas.is_summary {
        canvas.draw_window_frame(track);
    }
}

/// Draws a collapsed group of partitions as one stacked bar. Each colour's width is proportional to
/// its number of offsets in all of them.
fn draw_collapsed_partitions(
    input: &DiagramInput<'_>,
    row: &DiagramRow<'_>,
    (state, is_final): (&StoreStateAtStep, bool),
    area: &RowGeometry,
) -> Vec<Element> {
    const INSET: f64 = 2.0;
    let mut totals = Paint::ALL.map(|paint| (paint, 0i64));
    for member in row.members {
        for range in PartitionLog::new(input, member).painted_ranges(state, is_final) {
            if let Some((_, total)) = totals.iter_mut().find(|(paint, _)| *paint == range.paint) {
                *total = total.saturating_add(range.length());
            }
        }
    }
    // As in each partition, the part that recovery does not read comes first.
    totals.sort_by_key(|(paint, _)| *paint != Paint::Skipped);
    let all = totals
        .iter()
        .map(|(_, total)| *total)
        .fold(0, i64::saturating_add);
    let track = RowGeometry {
        scale: Scale::new(0, all.max(1), area.scale.width),
        ..area.with_vertical_position(area.band.y + INSET, area.band.height - 2.0 * INSET)
    };
    let mut from = 0i64;
    let bars = totals
        .into_iter()
        .filter(|(_, total)| *total > 0)
        .map(|(paint, total)| {
            let range = PaintedRange::new(from, from.saturating_add(total), paint);
            from = range.to;
            let facts = facts! { n = total, state = input.state_name(paint) };
            track
                .draw_bar(&range)
                .with_tooltip(input.phrase(keys::DIAGRAM_OFFSETS, &facts))
        });
    bars.collect()
}
