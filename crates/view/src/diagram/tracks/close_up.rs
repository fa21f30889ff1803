//! The row that names the messages next to the chosen bytes, the damage or the end of the log.

use super::canvas::{Canvas, fits, label_on};
use super::readout;
use crate::diagram::damage;
use crate::diagram::log_row::row_name;
use crate::diagram::svg::{group, path, rect, shorten_to_width, text_width};
use storescope_language::keys;
use storescope_model::contents::log_records::{LogPoint, LogRecord};
use storescope_model::facts;

/// The height of the row with the gap above it, before it is stretched.
pub(super) const HEIGHT: f64 = 62.0;
const BOX_HEIGHT: f64 = 38.0;
const BOX_GAP: f64 = 3.0;

/// Returns the point to magnify, with the key of the row's name.
fn focus(canvas: &Canvas<'_>, log_end: Option<i64>) -> Option<(LogPoint, &'static str)> {
    let (input, options, scale) = (&canvas.input, &canvas.options, canvas.tracks.scale);
    if let Some(chosen) = options.chosen {
        return Some((LogPoint::Byte(chosen.clone()), keys::TRACKS_AT_CHOSEN));
    }
    if canvas.is_compact() {
        return None;
    }
    let losses = &input.data.losses;
    let damage = losses.damage_in(options.log).map(|it| (it.from, it.to));
    let mut ranges = losses.filled.iter().copied().chain(damage);
    match ranges.find(|(from, to)| options.window.is_none() || scale.overlaps(*from, *to)) {
        Some((from, _)) => Some((LogPoint::Offset(from), keys::TRACKS_AT_DAMAGE)),
        None => log_end
            .filter(|end| scale.contains(*end))
            .map(|end| (LogPoint::Offset(end), keys::TRACKS_AT_END)),
    }
}

/// Draws the row once its records have been read.
pub(super) fn draw(canvas: &mut Canvas<'_>, log_end: Option<i64>) {
    let Some((point, name_key)) = focus(canvas, log_end) else {
        return;
    };
    let (input, options) = (canvas.input, canvas.options);
    let top = canvas.tracks.bottom;
    let row = canvas.next_row(HEIGHT - BOX_HEIGHT, BOX_HEIGHT);
    let answer = options
        .records
        .filter(|window| window.request.focus.as_ref() == Some(&point));
    let mut records = answer.map_or_else(Vec::new, |window| window.neighbours.clone());
    let offset = match &point {
        LogPoint::Offset(offset) => Some(*offset),
        LogPoint::Byte(byte) => records
            .iter()
            .find(|record| record.contains(byte))
            .map(|record| record.from),
    };
    canvas.tracks.request.focus = Some(point);
    let Some(offset) = offset.filter(|_| !records.is_empty()) else {
        return;
    };
    let at = records.partition_point(|record| record.from < offset);
    // Missing data has no record.
    if let Some(range) = damage::at(&input, options.log, offset)
        && records
            .get(at)
            .is_none_or(|record| record.is_intact && record.from > offset)
    {
        records.insert(at, LogRecord::damaged(range.from, range.to, None));
    }
    let mut boxes: Vec<_> = records
        .iter()
        .map(|record| (record, label(canvas, record)))
        .collect();
    let weight = |(_, label): &(&LogRecord, String)| text_width(label) * 1.1 + 16.0;
    // A narrow screen keeps the boxes that are nearest to the focus.
    while boxes.len() > 1 && boxes.iter().map(weight).sum::<f64>() > row.scale.width {
        match boxes.first() {
            Some((first, _)) if first.from < offset => drop(boxes.remove(0)),
            _ => drop(boxes.pop()),
        }
    }
    let funnel = format!(
        "M{:.1} {top}L{:.1} {}H{:.1}z",
        row.x(offset),
        row.left,
        row.band.y,
        row.right()
    );
    let mut elements = vec![
        path("funnel", funnel),
        row_name(input.language.text(name_key), row.left, row.band),
    ];
    let total: f64 = boxes.iter().map(weight).sum();
    let mut x = row.left;
    for labelled @ (record, label) in &boxes {
        let width = weight(labelled) / total * (row.scale.width + BOX_GAP) - BOX_GAP;
        let paint = readout::paint_in_log(&canvas.tracks, record);
        let shown = if fits(label, width) {
            label.clone()
        } else {
            // For damage, only the tooltip then has the count.
            let damage = damage::at(&input, options.log, record.from).filter(|_| !record.is_intact);
            let name = damage.map(|range| damage::name(&input, range));
            shorten_to_width(name.as_ref().unwrap_or(label), width - 2.0 * BOX_GAP)
        };
        let is_chosen = options.chosen.is_some_and(|chosen| record.contains(chosen));
        let parts = [
            paint.draw_bar((x, width), row.band).with_attribute("rx", 3),
            label_on(paint, x, row.band, &shown),
        ];
        elements.push(
            group("record", parts)
                .with_tooltip(label)
                .with_children(is_chosen.then(|| rect("spot", (x, width), row.band))),
        );
        canvas.tracks.boxes.extend(
            record
                .place
                .clone()
                .map(|place| (row.band, x..x + width, place)),
        );
        x += width + BOX_GAP;
    }
    canvas.add([group("close-up", elements)]);
    canvas.y += 2.0;
}

fn label(canvas: &Canvas<'_>, record: &LogRecord) -> String {
    let input = &canvas.input;
    if !record.is_intact {
        return readout::describe_damage(input, &canvas.tracks, record.from);
    }
    let (first, last) = (record.batch.0, record.batch.1.saturating_sub(1));
    let name = match &record.message {
        None => input.phrase(keys::TRACKS_NO_MESSAGE_RECORD, &facts! {}),
        Some(message) if !input.outcome.broker.has_partitions() => {
            readout::message_name(input, message)
        }
        Some(_) if first == last => first.to_string(),
        Some(_) => input.phrase(keys::TRACKS_BATCH, &facts! { first = first, last = last }),
    };
    let paint = readout::paint_in_log(&canvas.tracks, record);
    if paint.is_loss() && paint != damage::DESTROYED {
        input.phrase(keys::TRACKS_INTACT, &facts! { name = name })
    } else {
        name
    }
}
