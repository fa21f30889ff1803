//! Estimates how long startup takes from the bytes that recovery reads, and explains why recovery
//! begins where it does.

use crate::common::steps;
use storescope_bytes::decode::num::long_of;
use storescope_language::{Language, Sentence, keys, numbers};
use storescope_model::facts;
use storescope_model::replay::rule::Phase;
use storescope_model::result::basis::Basis;
use storescope_model::{Fact, Outcome};

/// The default read speed in MB per second, which is that of an ordinary disk in a data centre.
pub const DEFAULT_DISK_SPEED: u64 = 150;

/// Describes a recovery that reads `bytes` at `speed` MB per second and rebuilds `entries` queue
/// and index entries.
pub fn describe_startup_work_and_time(
    bytes: u64,
    entries: u64,
    speed: u64,
    language: Language,
) -> Sentence {
    let facts = facts! {
        bytes = bytes,
        n = entries,
        speed = speed,
        time = read_duration(bytes, speed),
    };
    language.sentence(keys::HOW_LONG_WORK, &facts)
}

/// Returns the formatted time that reading `bytes` takes at `speed` MB per second.
pub(crate) fn read_duration(bytes: u64, speed: u64) -> Fact {
    let seconds = bytes.checked_div(speed.saturating_mul(1_000_000));
    Fact::word(numbers::format_duration(long_of(
        seconds.unwrap_or(u64::MAX),
    )))
}

/// Describes the step that chooses the first file to scan, if the broker has such a step.
pub fn describe_scan_start(outcome: &Outcome, language: Language) -> Option<Sentence> {
    let mut steps = outcome.trace.steps.iter().rev();
    let chose = steps.find(|step| step.phase == Phase::StartFile)?;
    let why = language.sentence(keys::HOW_LONG_CAUSE, &facts! {});
    Some(why.then(steps::sentence(chose, language)))
}

/// Returns the time of the newest message that the recovery has seen, if that is known.
pub fn last_known_write(outcome: &Outcome, basis: &Basis) -> Option<i64> {
    let sampled = outcome.map.clock.iter().map(|(_, time)| *time);
    (basis.unflushed_after.or(sampled.max())).filter(|time| *time > 0)
}
