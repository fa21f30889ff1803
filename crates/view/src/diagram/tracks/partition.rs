//! The tracks of one partition: its segments, indexes, checkpoints, snapshots and groups.

use super::canvas::{Canvas, LINE};
use super::queues::ROW_HEIGHT;
use super::{Subject, partition_list, problems};
use crate::diagram::log_row::{LabelledRange, PaintedRange, RowGeometry, row_name};
use crate::diagram::paint::Paint;
use crate::diagram::partition_log::{PartitionLog, Segment};
use crate::diagram::svg::{Element, group, path, shorten_to_width, text, text_width};
use std::collections::BTreeMap;
use storescope_language::keys;
use storescope_model::Fact;
use storescope_model::facts;
use storescope_model::ids::RuleRole;

/// Draws the tracks, and returns the partition's end offset once recovery has loaded it.
pub(super) fn draw(canvas: &mut Canvas<'_>) -> Option<i64> {
    let (input, options) = (canvas.input, canvas.options);
    partition_list::draw(canvas);
    let log = PartitionLog::named(&input, options.log)?;
    let of_files = log.painted_ranges(options.state, options.is_final);
    let ranges = problems::with_damage(canvas, &log, of_files.clone());
    // Its row in the list already says that it has no records.
    if canvas.is_summary && ranges.is_empty() {
        return None;
    }
    let heading = canvas.next_line(LINE + 6.0);
    canvas.add([row_name(log.name, options.width, heading.band)]);

    let (scale, segments) = (canvas.tracks.scale, log.segments());
    canvas.tracks.scanned = log.scanned_ranges(options.state);
    let truncates = log.fate.is_some_and(|fate| fate.cut_bytes() > 0);
    let is_decided = options.is_final
        || canvas
            .tracks
            .scanned
            .iter()
            .any(|range| range.paint.is_loss());
    let end = log
        .fate
        .and_then(|fate| fate.log_end.after)
        .filter(|_| is_decided);
    let key = if truncates {
        keys::TRACKS_NEW_END
    } else {
        keys::TRACKS_END
    };
    let marker = end
        .filter(|end| scale.contains(*end))
        .map(|end| (end, input.phrase(key, &facts! { offset = end })));
    canvas.draw_axis(marker.as_ref());

    let visible: Vec<_> = segments
        .iter()
        .filter(|segment| scale.overlaps(segment.from, segment.to))
        .collect();
    let starts: Vec<i64> = visible.iter().map(|segment| segment.from).collect();
    canvas.draw_log(segment_ranges(canvas, ranges, &of_files, &visible), &starts);
    let row = canvas.next_row(2.0, ROW_HEIGHT + 3.0);
    let name = input.language.text(keys::TRACKS_INDEXES);
    let ranges = index_ranges(canvas, &log, &visible);
    let indexes = canvas.draw_track(name.to_owned(), &row, Subject::Ranges, ranges);
    canvas.add([group("index", [row_name(name, row.left, row.band)]).with_children(indexes)]);

    let end_line = marker.as_ref().map(|(end, _)| *end);
    draw_markers(
        canvas,
        keys::TRACKS_CHECKPOINTS,
        checkpoints(canvas, &log),
        end_line,
    );
    let snapshots = snapshots(canvas);
    if !snapshots.is_empty() {
        draw_markers(canvas, keys::TRACKS_SNAPSHOTS, snapshots, end_line);
    }
    if options.groups.is_some() {
        draw_markers(canvas, keys::TRACKS_GROUPS, groups(canvas, end), end_line);
    }
    canvas.draw_log_end(marker, truncates);
    end
}

/// Splits the partition's `ranges` at the segments, and labels each part with its file. The ranges
/// `of_files` lack the damage that only a problem shows.
fn segment_ranges(
    canvas: &Canvas<'_>,
    ranges: Vec<PaintedRange>,
    of_files: &[PaintedRange],
    segments: &[&Segment<'_>],
) -> Vec<LabelledRange> {
    let (input, state) = (&canvas.input, canvas.options.state);
    let files_end = segments.last().map_or(i64::MIN, |segment| segment.to);
    let mut labelled = Vec::new();
    for range in ranges {
        let what = input.state_name(range.paint);
        // Such a mark can stand for a missing segment, within the offsets of the one before it.
        let is_only_marked = !(of_files.iter())
            .any(|it| it.paint == range.paint && it.within(range.from, range.to).is_some());
        for segment in segments {
            let Some(part) = range.within(segment.from, segment.to) else {
                continue;
            };
            let is_deleted = state
                .files
                .get(segment.index)
                .is_some_and(|file| file.deleted);
            let what = if is_deleted {
                input.language.text(keys::MAP_DELETED)
            } else {
                what
            };
            let facts = facts! { base = format!("{:03}", segment.from), state = what };
            let label = match is_only_marked {
                true => what.to_owned(),
                false => input.phrase(keys::TRACKS_SEGMENT, &facts),
            };
            labelled.push((part, label));
        }
        labelled.extend(
            range
                .within(files_end, i64::MAX)
                .map(|part| (part, what.to_owned())),
        );
    }
    labelled
}

/// Recovery rebuilds the indexes of exactly those segments that it scans.
fn index_ranges(
    canvas: &Canvas<'_>,
    log: &PartitionLog<'_>,
    segments: &[&Segment<'_>],
) -> Vec<LabelledRange> {
    let input = &canvas.input;
    let (first, last) = log.fate.and_then(|fate| fate.steps).unwrap_or((0, 0));
    let mut rebuilt = BTreeMap::new();
    for step in input.outcome.trace.between(first.saturating_sub(1), last) {
        if let Some(place) = step
            .place
            .as_ref()
            .filter(|_| RuleRole::of(&step.rule) == RuleRole::RebuildsIndex)
        {
            let count = |name| step.facts.get(name).and_then(Fact::as_number);
            if let Some((offsets, times)) = count("entries").zip(count("times")) {
                let stem = place.file.name().split('.').next();
                rebuilt.insert(stem, offsets.saturating_add(times));
            }
        }
    }
    let mut labelled = Vec::new();
    for segment in segments {
        let entries = rebuilt.get(&segment.file.path.name().split('.').next());
        for range in log.segment_ranges(segment, canvas.options.state) {
            let paint = match range.paint {
                Paint::Verified => Paint::Rebuilt,
                Paint::Skipped => Paint::Entries,
                paint => paint,
            };
            let label = match entries.filter(|_| paint == Paint::Rebuilt && canvas.options.is_final)
            {
                Some(entries) => input.phrase(keys::DIAGRAM_REBUILT, &facts! { n = *entries }),
                None => input.state_name(paint).to_owned(),
            };
            labelled.push((PaintedRange { paint, ..range }, label));
        }
    }
    labelled
}

/// An offset that another file stores.
struct Marker {
    offset: i64,
    class: &'static str,
    label: String,
}

fn checkpoints(canvas: &Canvas<'_>, log: &PartitionLog<'_>) -> Vec<Marker> {
    let Some(fate) = log.fate else {
        return Vec::new();
    };
    let stored = [
        (
            fate.recovery_point.before,
            "recovery-point",
            keys::TRACKS_RECOVERY_POINT,
        ),
        (
            fate.high_watermark.before,
            "high-watermark",
            keys::TRACKS_HIGH_WATERMARK,
        ),
        (
            fate.log_start.before.filter(|start| *start > 0),
            "high-watermark",
            keys::TRACKS_LOG_START,
        ),
    ];
    let markers = stored.into_iter().filter_map(|(offset, class, key)| {
        let label = canvas.input.phrase(key, &facts! { offset = offset? });
        Some(Marker {
            offset: offset?,
            class,
            label,
        })
    });
    markers.collect()
}

/// Returns the snapshots of the metadata log, whose names begin with their end offset.
fn snapshots(canvas: &Canvas<'_>) -> Vec<Marker> {
    let files = canvas.input.outcome.files.iter();
    let markers = files.filter(|it| it.before.is_some()).filter_map(|file| {
        let name = (file.path.as_str().strip_prefix(canvas.options.log)?).strip_prefix('/')?;
        let (offset, _epoch) = name.strip_suffix(".checkpoint")?.split_once('-')?;
        let offset: i64 = offset.parse().ok()?;
        let has_problem = (canvas.pins.sites()).any(|(_, site)| site.label == file.path.as_str());
        Some(Marker {
            offset,
            class: if has_problem {
                "past-end"
            } else {
                "recovery-point"
            },
            label: (canvas.input).phrase(keys::TRACKS_SNAPSHOT, &facts! { offset = offset }),
        })
    });
    markers.collect()
}

/// Returns the committed offsets. Those after the partition's `end` come first.
fn groups(canvas: &Canvas<'_>, end: Option<i64>) -> Vec<Marker> {
    let Some((topic, number)) = canvas.options.log.rsplit_once('-') else {
        return Vec::new();
    };
    let mut markers = Vec::new();
    for row in canvas
        .options
        .groups
        .iter()
        .flat_map(|offsets| &offsets.groups)
    {
        let is_own = row.topic == topic && number.parse() == Ok(row.queue_id);
        let Some(offset) = row.consumer_offset.filter(|_| is_own) else {
            continue;
        };
        let name = shorten_to_width(&row.group, 140.0);
        if end.is_some_and(|end| offset > end) {
            let label = canvas.input.phrase(
                keys::TRACKS_PAST_END,
                &facts! { name = name, offset = offset },
            );
            markers.insert(
                0,
                Marker {
                    offset,
                    class: "past-end",
                    label,
                },
            );
        } else {
            markers.push(Marker {
                offset,
                class: "committed",
                label: format!("{name} {offset}"),
            });
        }
    }
    markers
}

/// Half the width of a marker's triangle.
const HALF_MARKER: f64 = 6.0;

/// The parts of a row of markers that are in use, each with its x coordinates and its baseline.
#[derive(Clone)]
struct LabelSpace {
    taken: Vec<(f64, f64, f64)>,
    /// The baseline below the triangles.
    below: f64,
    bounds: (f64, f64),
}

impl LabelSpace {
    /// Places labels, each given by its triangle's x coordinate and its width. An early label can
    /// take the only place of a later one, so the reverse order is used if it fits all.
    fn place_all(mut self, labels: &[(f64, f64)]) -> Vec<Option<(f64, f64)>> {
        let mut other = self.clone();
        let places: Vec<_> = labels
            .iter()
            .map(|&(x, width)| self.reserve(x, width))
            .collect();
        if !places.contains(&None) {
            return places;
        }
        let reversed: Option<Vec<_>> = labels
            .iter()
            .rev()
            .map(|&(x, width)| other.reserve(x, width))
            .collect();
        reversed.map_or(places, |all| all.into_iter().rev().map(Some).collect())
    }

    /// Reserves the free place nearest to the triangle at `x`, and returns where the label begins.
    fn reserve(&mut self, x: f64, width: f64) -> Option<(f64, f64)> {
        const GAP: f64 = 3.0;
        const MAX_DISTANCE: f64 = 30.0;
        let (left, right) = self.bounds;
        let centred = ((x - width / 2.0).min(right - width).max(left), self.below);
        let adjacent = self
            .taken
            .iter()
            .flat_map(|&(from, to, y)| [(to + GAP, y), (from - GAP - width, y)]);
        let distance = |from: f64| (from - x).max(x - from - width).max(0.0);
        let is_free = |&(from, y): &(f64, f64)| {
            let collides =
                |other: &(f64, f64, f64)| other.2 == y && other.0 < from + width && from < other.1;
            distance(from) <= MAX_DISTANCE
                && from >= left
                && from + width <= right
                && !self.taken.iter().any(collides)
        };
        let free = [centred].into_iter().chain(adjacent).filter(is_free);
        let (from, y) = free.min_by(|one, other| distance(one.0).total_cmp(&distance(other.0)))?;
        self.taken.push((from, from + width, y));
        Some((from, y))
    }
}

/// Draws a triangle with its tip at the top of the row. One that would hide another is drawn inside
/// it.
fn triangle(class: &str, x: f64, top: f64, is_inner: bool) -> Element {
    if is_inner {
        path(class, format_args!("M{x:.1} {}l3.3 5.5h-6.6z", top + 3.5))
    } else {
        path(class, format_args!("M{x:.1} {top}l6 10h-12z"))
    }
}

/// Draws the markers. Their labels avoid each other, the triangles and the line at `end_line`, and
/// end before `right`.
fn labelled_triangles(
    markers: &[Marker],
    row: &RowGeometry,
    end_line: Option<i64>,
    right: f64,
) -> Vec<Element> {
    const MAX_MARKERS: usize = 100;
    let baselines @ [beside, below] = [row.band.y + 10.0, row.band.y + 24.0];
    let shown = markers.iter().take(MAX_MARKERS);
    let labels: Vec<_> = shown
        .map(|marker| (row.x(marker.offset), text_width(&marker.label)))
        .collect();
    let triangles = labels
        .iter()
        .map(|(x, _)| (x - HALF_MARKER, x + HALF_MARKER, beside));
    let line = end_line.map(|end| baselines.map(|y| (row.x(end) - 1.0, row.x(end) + 1.0, y)));
    let space = LabelSpace {
        taken: triangles.chain(line.into_iter().flatten()).collect(),
        below,
        bounds: (row.left - 8.0, right),
    };
    let mut elements = Vec::new();
    for ((marker, &(x, width)), place) in markers.iter().zip(&labels).zip(space.place_all(&labels))
    {
        let is_inner = labels
            .iter()
            .take(elements.len())
            .any(|(other, _)| (other - x).abs() < 2.0);
        let label = place.map(|(from, y)| {
            text("", from + width / 2.0, y, &marker.label).with_attribute("text-anchor", "middle")
        });
        elements.push(
            group("marker", [triangle(marker.class, x, row.band.y, is_inner)])
                .with_attribute("data-offset", marker.offset)
                .with_children(label),
        );
    }
    elements
}

/// Draws a row of triangles. The readout has the labels for which there is no room.
fn draw_markers(
    canvas: &mut Canvas<'_>,
    name_key: &'static str,
    mut markers: Vec<Marker>,
    end_line: Option<i64>,
) {
    canvas.next_row(12.0, 0.0);
    let row: RowGeometry = canvas.next_line(LINE + 12.0);
    let name = canvas.input.language.text(name_key);
    let mut elements = vec![row_name(name, row.left, row.band)];
    // An offset after the end of the axis is drawn at that end.
    let (_, end) = super::axis::extent(&canvas.input, canvas.options.log);
    markers.retain(|marker| {
        canvas.options.window.is_none() || row.scale.contains(marker.offset.min(end))
    });
    if markers.is_empty() {
        let none = canvas.input.language.text(keys::TRACKS_NO_MARKER);
        elements.push(text("count", row.left, row.band.baseline(), none));
    }
    elements.extend(labelled_triangles(
        &markers,
        &row,
        end_line,
        canvas.options.width,
    ));
    canvas.add([group("markers", elements)]);
    let ranges = markers.into_iter().map(|marker| {
        (
            PaintedRange::new(marker.offset, marker.offset, Paint::Unused),
            marker.label,
        )
    });
    canvas.tracks.rows.push(super::Track {
        name: name.to_owned(),
        band: row.band,
        subject: Subject::Markers,
        ranges: ranges.collect(),
    });
}
