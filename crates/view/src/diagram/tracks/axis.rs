//! Decides which offsets of which log the tracks show.

use crate::common::scale::window_around;
use crate::diagram::DiagramInput;
use crate::diagram::partition_log::PartitionLog;
use crate::diagram::pin::Pin;
use crate::layout::timeline::{interpolate, location_at, process_offset};
use storescope_bytes::decode::num::long_of;
use storescope_model::Location;
use storescope_model::contents::loss_map::LossRanges;

/// About this many messages are on each side of an offset that the user has gone to.
const NEARBY_MESSAGES: i64 = 50;

/// Returns the folder of the most affected partition, or the empty string for a commit log.
pub fn most_affected_log<'d>(input: &DiagramInput<'d>) -> &'d str {
    let first = input.data.members().next();
    let partition = first.filter(|_| input.outcome.broker.has_partitions());
    partition.map_or("", |member| &member.name)
}

/// Returns the log that the tracks open on: the most affected one, unless its losses come from
/// damage in another. If no partition loses a record, it is that of the first problem with one.
pub fn first_log<'d>(input: &DiagramInput<'d>, pins: &'d [Pin]) -> &'d str {
    let worst = most_affected_log(input);
    let loses = input.data.members().next().is_some_and(|it| it.lost > 0);
    let mut sites = pins.iter().flat_map(|pin| &pin.sites);
    if loses && sites.any(|site| site.offset_in(worst).is_some()) {
        return worst;
    }
    let mut candidates = (pins.iter()).filter(|pin| !loses || pin.window(input).is_some());
    candidates.find_map(|pin| pin.log(input)).unwrap_or(worst)
}

/// Returns true if the store has a partition with this name.
pub fn has_partition(input: &DiagramInput<'_>, name: &str) -> bool {
    PartitionLog::named(input, name).is_some()
}

/// Returns the log that a file belongs to, or else the most affected one.
pub fn log_of<'d>(input: &DiagramInput<'d>, place: Option<&Location>) -> &'d str {
    let partition =
        place.and_then(|place| PartitionLog::named(input, place.file.parent().as_str()));
    partition.map_or(most_affected_log(input), |partition| partition.name)
}

/// Returns the first and the last offset of a log's axis.
pub fn extent(input: &DiagramInput<'_>, log: &str) -> (i64, i64) {
    let partition = PartitionLog::named(input, log);
    partition.map_or((input.ground.from, input.ground.to), |log| log.extent())
}

/// Returns the offsets that are shown until the user zooms: those that recovery works on.
pub fn default_window(input: &DiagramInput<'_>, log: &str) -> (i64, i64) {
    // The margin shows that a commit log continues before the scan.
    let with_margin = |(from, to): (i64, i64)| {
        let earlier = from.saturating_sub(to.saturating_sub(from) / 5);
        (earlier.max(extent(input, log).0), to)
    };
    let scanned = input.data.range_affected_by_recovery().map(with_margin);
    let affected = partition_window(input, log).or(scanned);
    let affected = affected.or_else(|| window_without_unused_space(input));
    (affected.filter(|(from, to)| from < to)).unwrap_or_else(|| extent(input, log))
}

/// Returns the written part of a commit log and a margin, if the rest would take most of the width.
fn window_without_unused_space(input: &DiagramInput<'_>) -> Option<(i64, i64)> {
    let (from, to) = (input.ground.from, input.ground.to);
    let (_, end) = (input.data.axis.active).filter(|_| !input.outcome.broker.has_partitions())?;
    let used = end.saturating_sub(from);
    (used < to.saturating_sub(end)).then(|| (from, end.saturating_add(used / 5)))
}

/// Returns the offsets on which a partition opens, unless it opens on all of them.
pub(super) fn partition_window(input: &DiagramInput<'_>, log: &str) -> Option<(i64, i64)> {
    PartitionLog::named(input, log)?.range_affected_by_recovery()
}

/// Returns the offsets at which the damage of a log begins.
pub fn damage_offsets(input: &DiagramInput<'_>, log: &str) -> Vec<i64> {
    let damage = input.data.losses.damage_in(log);
    damage.map(|range| range.from).collect()
}

/// Returns the offsets at which the damage and the losses of a log begin and end.
pub(super) fn loss_bounds(input: &DiagramInput<'_>, log: &str) -> Vec<i64> {
    let losses = &input.data.losses;
    let damaged = losses.damage_in(log).map(|range| [range.from, range.to]);
    let classes = (losses.of_log(log).into_iter()).flat_map(|it| it.classes.values());
    let lost = (classes.flat_map(LossRanges::ranges)).map(|range| [range.from, range.to]);
    let (first, last) = extent(input, log);
    let bounds = damaged.chain(lost).flatten();
    bounds.map(|offset| offset.min(last).max(first)).collect()
}

/// Returns the end of a log after recovery, if recovery gets that far.
pub fn log_end(input: &DiagramInput<'_>, log: &str) -> Option<i64> {
    match PartitionLog::named(input, log) {
        Some(partition) => partition.fate?.log_end.after,
        None => process_offset(input.last),
    }
}

/// Returns a window around `offset` in which single messages are visible.
pub fn window_of_messages(input: &DiagramInput<'_>, log: &str, offset: i64) -> (i64, i64) {
    const TYPICAL_MESSAGE_BYTES: i64 = 400;
    let scanned = &input.last.log;
    let message_length = match scanned.verified.checked_div(long_of(scanned.messages)) {
        _ if input.outcome.broker.has_partitions() => 1,
        average => average.unwrap_or(TYPICAL_MESSAGE_BYTES),
    };
    let (from, to) = extent(input, log);
    // Even a small log is magnified.
    let margin = (message_length.saturating_mul(NEARBY_MESSAGES)).min(to.saturating_sub(from) / 8);
    let around = (offset.saturating_sub(margin), offset.saturating_add(margin));
    window_around((from, to), around).unwrap_or((from, to))
}

/// Converts a position among the bytes of all log files to an offset of `log`. Within a
/// partition's segment, the result is an estimate.
pub fn offset_of_byte(input: &DiagramInput<'_>, log: &str, byte: i64) -> i64 {
    let Some(partition) = PartitionLog::named(input, log) else {
        return byte;
    };
    let segments = partition.segments();
    let segment = segments.iter().rfind(|segment| segment.file.start <= byte);
    segment.or(segments.first()).map_or(0, |segment| {
        let start = segment.file.start;
        let end = start.saturating_add(long_of(segment.file.size));
        interpolate(
            (start, segment.from),
            (end, segment.to),
            byte.clamp(start, end),
        )
    })
}

/// Like [`offset_of_byte`], for a range. Returns `None` if it has no offset of `log`.
pub fn offsets_of_bytes(
    input: &DiagramInput<'_>,
    log: &str,
    (from, to): (i64, i64),
) -> Option<(i64, i64)> {
    let [from, to] = [from, to].map(|byte| offset_of_byte(input, log, byte));
    (from < to).then_some((from, to))
}

/// Returns the log in the middle of a range among the bytes of all log files, or else the most
/// affected one.
pub fn log_of_bytes<'d>(input: &DiagramInput<'d>, bytes: Option<(i64, i64)>) -> &'d str {
    let bytes = bytes.filter(|_| input.outcome.broker.has_partitions());
    let place = bytes.and_then(|(from, to)| location_at(input.outcome, from.midpoint(to)));
    log_of(input, place.as_ref())
}

/// Returns true if the store has a log file.
pub fn has_log(input: &DiagramInput<'_>) -> bool {
    let mut files = input.outcome.files.iter();
    files.any(|file| file.is_log_file() && file.before.is_some())
}
