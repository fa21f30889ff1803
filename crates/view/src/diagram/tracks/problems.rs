//! Puts the problems' pins on the tracks. A problem that no visible row has is named in a last row,
//! so every one of them is in the picture.

use super::axis;
use super::canvas::Canvas;
use crate::Tone;
use crate::common::scale::Scale;
use crate::diagram::chips::{self, Chips};
use crate::diagram::damage::DESTROYED;
use crate::diagram::log_row::{PaintedRange, RowGeometry, paint_over};
use crate::diagram::partition_log::PartitionLog;
use crate::diagram::pin::{Pin, RADIUS, Site, SiteKind};
use crate::diagram::rows::{DiagramRow, INDENT};
use crate::diagram::svg::{path, text_width};
use storescope_language::keys;
use storescope_model::facts;

/// The distance between the centres of two pins that touch.
const PITCH: f64 = 2.0 * RADIUS + 2.0;

/// Returns the height that the pins and the row of other files are expected to take.
pub(super) fn height(canvas: &Canvas<'_>) -> f64 {
    let lacks_place = |site: &Site| match &site.kind {
        SiteKind::Row(name) => canvas.input.data.members().all(|it| it.name != *name),
        kind => *kind == SiteKind::Other,
    };
    let has_chips = (canvas.pins.all.iter()).any(|pin| pin.sites.iter().all(lacks_place));
    let lines = [
        (!on_log(canvas).is_empty()).then_some(PITCH + 2.0),
        has_chips.then_some(chips::LINE_HEIGHT),
    ];
    lines.into_iter().flatten().sum()
}

/// Returns the pins at the visible offsets of the log, in offset order.
fn on_log<'c>(canvas: &Canvas<'c>) -> Vec<(i64, &'c Pin)> {
    let sites = canvas.pins.sites();
    let mut pins = Vec::from_iter(
        sites.filter_map(|(pin, site)| Some((site.offset_in(canvas.options.log)?, pin))),
    );
    pins.retain(|(offset, _)| canvas.tracks.scale.contains(*offset));
    pins.sort_by_key(|(offset, pin)| (*offset, pin.number));
    pins
}

/// Draws a line of pins above the log's row. Each points at its offset.
pub(super) fn draw_above_log(canvas: &mut Canvas<'_>) {
    let pins = on_log(canvas);
    if pins.is_empty() {
        return;
    }
    let row = canvas.next_line(PITCH + 2.0);
    let y = row.band.y + RADIUS;
    let pins = pins.into_iter().map(|(offset, pin)| (row.x(offset), pin));
    for (target, x, pin) in spread(pins, canvas.options.width) {
        let stem = format!("M{x:.1} {y:.1}L{target:.1} {:.1}", row.band.bottom());
        canvas.add([path("pin-stem", stem)]);
        canvas.place_pin(pin, (x, y));
    }
}

/// Adds to the `ranges` of a partition the damage that loses no known record, as in a compacted
/// log, which only its problem shows.
pub(super) fn with_damage(
    canvas: &Canvas<'_>,
    log: &PartitionLog<'_>,
    mut ranges: Vec<PaintedRange>,
) -> Vec<PaintedRange> {
    for (from, to) in (canvas.pins.hidden_faults_in(log.name)).filter(|_| canvas.options.is_final) {
        paint_over(&mut ranges, PaintedRange::new(from, to, DESTROYED));
    }
    let missing = (canvas.pins.sites()).filter(|(pin, _)| pin.lacks_segments);
    let missing = missing.filter_map(|(_, site)| site.offset_in(log.name));
    for from in missing.filter(|_| canvas.options.is_final) {
        if let Some(next) = log.segments().iter().find(|segment| segment.from > from) {
            paint_over(&mut ranges, PaintedRange::new(from, next.from, DESTROYED));
        }
    }
    for offset in faults_in(canvas, log.name).filter(|_| canvas.options.is_final) {
        let is_shown = |range: &PaintedRange| {
            range.paint.is_loss() && (range.from..=range.to).contains(&offset)
        };
        if !ranges.iter().any(is_shown) {
            paint_over(
                &mut ranges,
                PaintedRange::new(offset, offset.saturating_add(1), DESTROYED),
            );
        }
    }
    ranges
}

/// Yields the offsets at which a partition is damaged or lacks data.
pub(super) fn faults_in(canvas: &Canvas<'_>, partition: &str) -> impl Iterator<Item = i64> {
    let sites = canvas.pins.sites();
    sites
        .filter(|(pin, _)| pin.tone != Tone::Trusted || pin.least_loss_in(partition) > 0)
        .map(|(_, site)| site)
        .filter(|site| matches!(site.kind, SiteKind::Offset(_)))
        .filter_map(move |site| site.offset_in(partition))
}

/// Draws the pins of a row's topics or partitions. A folded row has no axis, so a pin without an
/// offset stands beside its label, or else in the row of other files.
pub(super) fn draw_on_members(canvas: &mut Canvas<'_>, row: &DiagramRow<'_>, track: &RowGeometry) {
    let input = canvas.input;
    // Each partition spans the row from its first offset to its last.
    let x_of = |site: &Site| {
        let name = site.log.as_deref()?;
        let offset = site.offset_in(name)?;
        let (from, to) = axis::extent(&input, name);
        let scale = Scale::new(from, to, track.scale.width);
        // The pin stands before the damage, which it would otherwise cover.
        Some(RowGeometry { scale, ..*track }.x(offset) - RADIUS - 1.0)
    };
    let otherwise = row.single_member().map(|_| track.left);
    draw_on_row(canvas, track, |site| {
        row.has(site).then(|| x_of(site).or(otherwise))?
    });
    let label_end = INDENT + text_width(&row.name(&input));
    let mut x = track.left - RADIUS - 2.0;
    for pin in canvas.pins.all.iter().filter(|_| row.group.is_some()) {
        let belongs = |site: &Site| matches!(site.kind, SiteKind::Row(_)) && row.has(site);
        if x - RADIUS >= label_end && pin.sites.iter().any(belongs) {
            canvas.place_pin(pin, (x, track.band.y.midpoint(track.band.bottom())));
            x -= PITCH;
        }
    }
}

/// Draws the pins of the sites for which `x_of` has a place on a row.
pub(super) fn draw_on_row(
    canvas: &mut Canvas<'_>,
    row: &RowGeometry,
    x_of: impl Fn(&Site) -> Option<f64>,
) {
    let sites = canvas.pins.sites();
    let mut pins = Vec::from_iter(sites.filter_map(|(pin, site)| {
        let offset = site.offset_in(canvas.options.log);
        if offset.is_some_and(|offset| canvas.tracks.scale.contains(offset)) {
            return None;
        }
        Some((x_of(site)?.max(row.left + RADIUS), pin))
    }));
    pins.sort_by(|(left, _), (right, _)| left.total_cmp(right));
    let y = row.band.y.midpoint(row.band.bottom());
    for (_, x, pin) in spread(pins.into_iter(), row.right() + RADIUS) {
        canvas.place_pin(pin, (x, y));
    }
}

/// Moves sorted pins apart so that they end before `right`, and returns the former and the new x
/// coordinate of each. Sites of one problem that would touch share a pin.
fn spread<'p>(pins: impl Iterator<Item = (f64, &'p Pin)>, right: f64) -> Vec<(f64, f64, &'p Pin)> {
    let mut placed: Vec<(f64, f64, &Pin)> = Vec::new();
    for (target, pin) in pins {
        let mut near = placed.iter().filter(|(other, ..)| target - other < PITCH);
        if !near.any(|(.., other)| other.number == pin.number) {
            let free = placed.last().map_or(target, |(_, x, _)| x + PITCH);
            placed.push((target, target.max(free), pin));
        }
    }
    let mut limit = right - RADIUS;
    for (_, x, _) in placed.iter_mut().rev() {
        *x = x.min(limit);
        limit = *x - PITCH;
    }
    placed
}

/// Names a problem's first site. A summary adds the harm, which its tracks cannot show.
fn chip_label(canvas: &Canvas<'_>, pin: &Pin) -> Option<String> {
    let name = &pin.sites.first()?.label;
    Some(match &pin.harm {
        Some(harm) if canvas.is_summary && harm != name => {
            let facts = facts! { name = name, harm = harm };
            canvas.input.phrase(keys::TRACKS_WITH_HARM, &facts)
        }
        _ => name.clone(),
    })
}

/// Draws the row with the problems that have no pin yet.
pub(super) fn draw_other_files(canvas: &mut Canvas<'_>) {
    let unplaced = (canvas.pins.all.iter()).filter(|pin| !canvas.has_placed(pin));
    let unplaced = unplaced.filter_map(|pin| Some((pin, chip_label(canvas, pin)?)));
    let unplaced: Vec<_> = unplaced.collect();
    if unplaced.is_empty() {
        return;
    }
    let labels = unplaced
        .iter()
        .map(|(pin, label)| (pin.tone, label.as_str()));
    let extent = (canvas.tracks.left, canvas.options.width);
    let chips = Chips::new(labels, extent, canvas.y, canvas.input.language);
    canvas.add(chips.elements);
    canvas.y = chips.bottom;
    for ((pin, _), centre) in unplaced.into_iter().zip(chips.centres) {
        canvas.place_pin(pin, centre);
    }
}
