//! The words for damage. They come from the map of the log, never from the width of a bar.

use super::DiagramInput;
use super::log_row::PaintedRange;
use super::paint::Paint;
use super::partition_log::PartitionLog;
use storescope_language::keys;
use storescope_model::Location;
use storescope_model::contents::loss_map::{DamagedRange, LossClass};
use storescope_model::facts;
use storescope_model::result::damage::DamageKind;

pub(super) const DESTROYED: Paint = Paint::Loss(LossClass::Destroyed);

/// Returns the damage of a log as ranges to paint.
pub(super) fn painted(input: &DiagramInput<'_>, log: &str) -> Vec<PaintedRange> {
    let paint = |range: &DamagedRange| PaintedRange::new(range.from, range.to, DESTROYED);
    input.data.losses.damage_in(log).map(paint).collect()
}

/// Returns the fill for lost messages in `from..to` of the commit log.
pub(super) fn paint_of_loss(
    input: &DiagramInput<'_>,
    class: LossClass,
    (from, to): (i64, i64),
) -> Paint {
    let mut filled = input.data.losses.filled.iter();
    match class {
        LossClass::Destroyed if filled.any(|(start, end)| *start < to && from < *end) => {
            Paint::Filler
        }
        _ => Paint::Loss(class),
    }
}

/// Returns the damage at an offset of a log.
pub(super) fn at<'d>(input: &DiagramInput<'d>, log: &str, offset: i64) -> Option<&'d DamagedRange> {
    let mut damage = input.data.losses.damage_in(log);
    damage.find(|range| range.from == offset || (range.from..range.to).contains(&offset))
}

/// Returns the damage that some bytes of a log file are part of.
pub(crate) fn in_bytes<'d>(input: &DiagramInput<'d>, place: &Location) -> Option<&'d DamagedRange> {
    let files = &input.outcome.map.files;
    let file = files.iter().find(|file| file.path == place.file)?;
    if input.outcome.broker.has_partitions() {
        // Bytes do not give record offsets, so only a segment's single damage is recognised.
        let log = PartitionLog::named(input, place.file.parent().as_str())?;
        let segment = log.segments().into_iter().find(|it| it.file == file)?;
        let mut damage = (input.data.losses.damage_in(log.name))
            .filter(|range| (segment.from..=segment.to).contains(&range.from));
        return damage.next().filter(|_| damage.next().is_none());
    }
    let from = file.start.saturating_add_unsigned(place.offset);
    let to = from.saturating_add_unsigned(place.length.max(1));
    (input.data.losses.damage_in("")).find(|range| range.from < to && from < range.to)
}

/// Says what happened to the bytes, as in "4 KiB of zeros".
pub(crate) fn name(input: &DiagramInput<'_>, range: &DamagedRange) -> String {
    let (key, bytes) = match range.kind {
        Some(DamageKind::Zeros(bytes)) => (keys::TRACKS_ZEROS, bytes),
        Some(DamageKind::FlippedBit) => (keys::TRACKS_FLIPPED_BIT, 0),
        Some(DamageKind::CorruptByte) => (keys::TRACKS_CORRUPT_BYTE, 0),
        Some(DamageKind::TornWrite) => (keys::TRACKS_TORN_WRITE, 0),
        None if range.bytes == 0 => (keys::TRACKS_NO_DATA, 0),
        None => (keys::TRACKS_DAMAGED_BYTES, range.bytes),
    };
    input.phrase(key, &facts! { bytes = bytes })
}

/// Like [`name`], with the fillers that adjoin the damage and have no room for a name of their own.
pub(super) fn name_with_fillers(input: &DiagramInput<'_>, range: &DamagedRange) -> String {
    let mut filled = input.data.losses.filled.iter();
    if range.bytes > 0 && filled.any(|(from, to)| *from <= range.to && range.from <= *to) {
        input.phrase(keys::TRACKS_BESIDE_FILLERS, &facts! {})
    } else {
        name(input, range)
    }
}

/// Like [`name`], with the number of destroyed user messages.
pub(super) fn describe(input: &DiagramInput<'_>, range: &DamagedRange) -> String {
    let what = name(input, range);
    let key = match (range.destroyed, range.is_lower_bound) {
        (0, _) => return what,
        // Where the data is missing, the messages are too, and the Lost column counts them.
        _ if range.kind.is_none() && range.bytes == 0 => return what,
        (_, true) => keys::TRACKS_DESTROYED_AT_LEAST,
        (_, false) => keys::TRACKS_DESTROYED,
    };
    input.phrase(key, &facts! { what = what, n = range.destroyed })
}
