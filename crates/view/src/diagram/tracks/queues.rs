//! The tracks of a broker with one commit log: the overview, the log, its topics and its index.

use super::canvas::{Canvas, LINE, bars};
use super::{Subject, Track, TrackOptions, checkpoint, close_up, problems, search};
use crate::common::scale::{ScaleSegment, to_float, to_int};
use crate::diagram::log_row::{
    LabelledRange, RowGeometry, log_ranges_at, row_name, scanned_log_ranges,
};
use crate::diagram::pin::SiteKind;
use crate::diagram::rows::{DiagramRow, centre_line, lost_column_heading, queues_caption};
use crate::diagram::svg::{
    Element, VerticalExtent, group, path, shorten_to_width, text, text_ending_at,
};
use crate::layout::log_bars::{PROCESS_OFFSET, process_offset};
use crate::results::consumer_offsets::{ResumePoints, resume_points};
use std::collections::BTreeMap;
use storescope_bytes::decode::num::{long_len, pos_of, usize_of};
use storescope_language::{keys, numbers};
use storescope_model::facts;

pub(super) const ROW_GAP: f64 = 11.0;
pub(super) const ROW_HEIGHT: f64 = 18.0;
/// The text in a row without bars leaves this much room for a pin.
pub(super) const PIN_CLEARANCE: f64 = 24.0;

/// Returns how many topics or partitions get a row, if each hundred pixels has room for `density`.
pub(super) fn row_capacity(options: &TrackOptions<'_>, density: f64) -> usize {
    const LEAST: usize = 4;
    let rows = to_int(options.height.unwrap_or(0.0) / 100.0 * density);
    usize_of(pos_of(rows)).max(LEAST)
}

/// Draws the tracks, and returns processOffset once recovery has set it.
pub(super) fn draw(canvas: &mut Canvas<'_>) -> Option<i64> {
    /// The height of the axis and the lines of text.
    const FIXED_HEIGHT: f64 = 79.0;
    const OVERVIEW_HEIGHT: f64 = 39.0;
    const LOG_AND_INDEX_HEIGHT: f64 = 74.0;
    let (input, options) = (canvas.input, canvas.options);
    let TrackOptions {
        state, is_final, ..
    } = options;
    let filtered = options
        .filter
        .and_then(|filter| input.data.filtered(&input, filter));
    let rows = DiagramRow::rows_of(
        input.data,
        filtered.as_deref(),
        options.expanded,
        row_capacity(&options, 1.2),
    );
    let rows_height = to_float(long_len(rows.len())) * (ROW_GAP + ROW_HEIGHT);
    let (overview, close_up) = match canvas.is_summary {
        true => (0.0, 0.0),
        false => (OVERVIEW_HEIGHT, close_up::HEIGHT),
    };
    canvas.fit(
        FIXED_HEIGHT + overview + checkpoint::height(canvas) + search::height(canvas),
        rows_height + LOG_AND_INDEX_HEIGHT + close_up,
    );
    if !canvas.is_compact() && !canvas.is_summary {
        draw_overview(canvas);
    }
    let scale = canvas.tracks.scale;
    let end = process_offset(state);
    let marker = end
        .filter(|end| scale.contains(*end))
        .map(|end| (end, format!("{PROCESS_OFFSET} {end}")));
    canvas.draw_axis(marker.as_ref());

    canvas.tracks.scanned = scanned_log_ranges(&input, state, &scale);
    let ranges = log_ranges_at(&input, state, is_final, &scale).into_iter();
    let labelled = ranges.map(|range| (range, input.state_name(range.paint).to_owned()));
    let files = input.ground.log.between(scale.from, scale.to).iter();
    let scan_start = checkpoint::ScanStart::find(canvas);
    let log_time = checkpoint::LOG.reserve_line(canvas);
    canvas.draw_log(
        labelled.collect(),
        &files.map(|file| file.from).collect::<Vec<_>>(),
    );

    let log_bottom = canvas.y - LINE;
    search::draw(canvas);

    draw_heading(canvas);
    let queues_time = checkpoint::QUEUES.reserve_line(canvas);
    let readers = options.groups.map(resume_points).unwrap_or_default();
    for (index, row) in rows.iter().enumerate() {
        let follows_label = index == 0 && queues_time.is_some();
        draw_topic(
            canvas,
            row,
            if follows_label { 0.0 } else { ROW_GAP },
            &readers,
        );
    }
    let queues_bottom = canvas.y;
    canvas.next_row(ROW_GAP, 0.0);
    let index_time = checkpoint::INDEX.reserve_line(canvas);
    if !canvas.is_basic {
        draw_index(canvas);
    }
    let index_bottom = canvas.y;
    if let Some(line) = log_time {
        let taken = line.draw(canvas, log_bottom);
        canvas.add(scan_start.and_then(|start| start.draw(canvas, &line, taken)));
    }
    for (line, bottom) in [(queues_time, queues_bottom), (index_time, index_bottom)] {
        if let Some(line) = line {
            line.draw(canvas, bottom);
        }
    }
    // This line leaves a gap at each label that has been drawn.
    canvas.draw_log_end(marker, !input.outcome.map.dirty.is_empty());
    canvas.y += 4.0;
    end
}

/// Returns true if the last column counts rebuilt entries, as it does unless messages are lost.
fn counts_rebuilt(canvas: &Canvas<'_>) -> bool {
    let (data, state) = (canvas.input.data, canvas.options.state);
    let shows_losses = canvas.options.is_final && data.members().any(|it| it.lost > 0);
    !shows_losses
        && data.coverage.is_none()
        && (state.of_queues.rebuilt > 0 || state.of_index.rebuilt > 0)
}

/// Draws a row's number in the last column.
fn count_label(canvas: &Canvas<'_>, row: &DiagramRow<'_>, band: VerticalExtent) -> Option<Element> {
    let TrackOptions { state, width, .. } = canvas.options;
    if !counts_rebuilt(canvas) {
        return row
            .lost_count_label(canvas.pins, width, band)
            .filter(|_| canvas.options.is_final);
    }
    let counts = (row.members.iter()).map(|member| member.sum_over_queues(state, |it| it.rebuilt));
    let rebuilt = counts.fold(0, i64::saturating_add);
    (rebuilt > 0).then(|| {
        text_ending_at(
            "rebuilt-count",
            width,
            band.baseline(),
            numbers::grouped(rebuilt),
        )
        .with_attribute("data-rebuilt", rebuilt)
    })
}

fn draw_index(canvas: &mut Canvas<'_>) {
    let (input, track) = (canvas.input, canvas.next_row(0.0, ROW_HEIGHT));
    let (name, row) = (
        input.language.text(keys::MAP_INDEX),
        DiagramRow::of_index(input.data),
    );
    let ranges = row.entry_ranges(&input, canvas.options.state);
    let index = group(
        "index",
        [row_name(name, track.left, track.band), centre_line(&track)],
    )
    .with_children(canvas.draw_track(name.to_owned(), &track, Subject::KeyIndex, ranges))
    .with_children(count_label(canvas, &row, track.band));
    canvas.add([index]);
    problems::draw_on_row(canvas, &track, |it| {
        (it.kind == SiteKind::KeyIndex).then_some(track.left)
    });
    // Without a tooltip, a red bar here would look like lost messages.
    let has_gap = |row: &Track| row.ranges.iter().any(|(range, _)| range.paint.is_loss());
    if canvas.is_summary && canvas.tracks.rows.last().is_some_and(has_gap) {
        let line = canvas.next_line(LINE);
        let note = input.language.text(keys::TRACKS_INDEX_GAP);
        canvas.add([text("count", line.left, line.band.baseline(), note)]);
    }
}

/// Draws the entire log, with a frame around the visible part.
fn draw_overview(canvas: &mut Canvas<'_>) {
    let (input, options) = (canvas.input, canvas.options);
    canvas.y += 5.0;
    let row = RowGeometry {
        scale: input
            .data
            .scale(input.ground, None, canvas.tracks.scale.width),
        ..canvas.next_line(LINE)
    };
    let ranges = log_ranges_at(&input, options.state, options.is_final, &row.scale);
    canvas.add([
        text(
            "count",
            0.0,
            row.band.baseline(),
            input.language.text(keys::OVERVIEW_NAME),
        ),
        group("overview", bars(&row, ranges.into_iter()))
            .with_tooltip(input.language.text(keys::OVERVIEW_TITLE)),
    ]);
    let breaks = row.scale.segments().filter(|segment| segment.is_break);
    canvas.add(breaks.map(
        |ScaleSegment {
             from, to, x, width, ..
         }| {
            let facts =
                facts! { from = from, to = to, files = input.ground.log.between(from, to).len() };
            slanted_edge(row.left + x + width / 2.0, row.band)
                .with_tooltip(input.phrase(keys::DIAGRAM_BREAK, &facts))
        },
    ));
    let (from, to) = canvas.draw_window_frame(row);
    let (top, bottom) = (canvas.y + 3.0, canvas.y + LINE);
    let funnel = format!(
        "M{from:.1} {top}L{:.1} {bottom}M{to:.1} {top}L{:.1} {bottom}",
        row.left,
        row.right()
    );
    canvas.add([path("line", funnel)]);
    canvas.y = bottom + 2.0;
}

/// Draws a slanted stripe across a row at `x`, which extends a little above and below the row.
fn slanted_edge(x: f64, band: VerticalExtent) -> Element {
    const OVERHANG: f64 = 3.0;
    let left = x - 4.0;
    let bottom = band.bottom() + OVERHANG;
    let height = band.height + 2.0 * OVERHANG;
    path(
        "break-cut",
        format_args!("M{left:.1} {bottom}l4 -{height}h4l-4 {height}z"),
    )
}

fn draw_heading(canvas: &mut Canvas<'_>) {
    let (input, options, row) = (canvas.input, canvas.options, canvas.next_line(LINE));
    let caption = shorten_to_width(
        &queues_caption(&input, options.state),
        row.scale.width - LINE,
    );
    canvas.add([
        text(
            "name",
            0.0,
            row.band.baseline(),
            input.language.text(keys::MAP_QUEUES),
        ),
        text("count", row.left.max(120.0), row.band.baseline(), caption)
            .with_attribute("data-entries", "queues"),
    ]);
    if counts_rebuilt(canvas) {
        let heading = input.language.text(keys::TRACKS_REBUILT);
        canvas.add([text_ending_at(
            "count",
            options.width,
            row.band.baseline(),
            heading,
        )]);
    } else if options.is_final && input.data.losses.log.user > 0 {
        canvas.add([lost_column_heading(
            &input,
            canvas.pins,
            options.width,
            row.band,
        )]);
    }
}

fn draw_topic(canvas: &mut Canvas<'_>, row: &DiagramRow<'_>, gap: f64, readers: &ResumePoints) {
    let (input, options) = (canvas.input, canvas.options);
    let track = canvas.next_row(gap, ROW_HEIGHT);
    let label = match options.filter {
        Some(filter) => row.draw_button(&input, options.expanded, filter, &track),
        None => row.draw_label(&input, options.expanded, track.left, track.band),
    };
    let mut ranges = row.entry_ranges(&input, options.state);
    if options.is_final {
        ranges.extend(row.lost_ranges(&input, &track));
    }
    let name = row.name(&input);
    // An empty row would look like a queue without entries.
    let is_outside = |(range, _): &LabelledRange| range.to < track.scale.from;
    let is_older = canvas.is_summary && !ranges.is_empty() && ranges.iter().all(is_outside);
    let background = match is_older {
        true => text(
            "count",
            track.left + PIN_CLEARANCE,
            track.band.baseline(),
            input.language.text(keys::TRACKS_ONLY_OLDER),
        ),
        false => centre_line(&track),
    };
    let element = group("queue", [label, background])
        .with_attribute("data-row", &name)
        .with_children(canvas.draw_track(
            name,
            &track,
            Subject::Queues(row.members.to_vec()),
            ranges,
        ))
        .with_children(resume_markers(canvas, row, &track, readers))
        .with_children(count_label(canvas, row, track.band));
    canvas.add([element]);
    problems::draw_on_members(canvas, row, &track);
}

/// Draws a triangle at each visible offset at which groups resume in a row's queues.
fn resume_markers(
    canvas: &Canvas<'_>,
    row: &DiagramRow<'_>,
    track: &RowGeometry,
    readers: &ResumePoints,
) -> Vec<Element> {
    let input = &canvas.input;
    let mut by_pixel: BTreeMap<i64, Vec<&str>> = BTreeMap::new();
    let lanes = row.members.iter().flat_map(|member| &member.lanes);
    let points = lanes.filter_map(|lane| readers.get(&input.last.lanes.get(*lane)?.lane.name));
    for (offset, groups) in points
        .flatten()
        .filter(|(offset, _)| track.scale.contains(**offset))
    {
        let names = by_pixel.entry(to_int(track.x(*offset))).or_default();
        for group in groups {
            if !names.contains(&group.as_str()) {
                names.push(group);
            }
        }
    }
    // The names of several markers would overlap, so the readout gives those.
    let is_only_one = by_pixel.len() == 1;
    let marker = |(x, groups): (i64, Vec<&str>)| {
        // A broadcast client resumes there only if it still has its own file.
        let mut all = canvas.options.groups.iter().flat_map(|it| &it.groups);
        let key = match all.any(|it| it.is_clients_own && groups == [it.group.as_str()]) {
            true => keys::MAP_READER_OWN_FILE,
            false => keys::MAP_READER,
        };
        let label = input.phrase(key, &facts! { groups = groups.join(", ") });
        let triangle = path(
            "mark reader",
            format_args!("M{x} {}l-5 -8h10z", track.band.y + 4.0),
        );
        let (x, baseline) = (to_float(x), track.band.baseline());
        let shown = shorten_to_width(&label, track.scale.width / 2.0 - LINE);
        let name = match x < track.left + track.scale.width / 2.0 {
            true => text("on-bar", x + 8.0, baseline, shown),
            false => text_ending_at("on-bar", x - 8.0, baseline, shown),
        };
        [triangle.with_tooltip(label)]
            .into_iter()
            .chain(is_only_one.then_some(name))
    };
    by_pixel.into_iter().flat_map(marker).collect()
}
