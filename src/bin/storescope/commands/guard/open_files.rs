//! Compares the files that Kafka keeps open with the limit that it inherits from `guard`.
//!
//! Kafka's recovery takes the error at that limit for damage, and empties the segment.

use storescope_engine::{Analysis, input};
use storescope_language::{Language, keys};
use storescope_model::Outcome;
use storescope_model::facts;

/// Kafka keeps at least this many libraries and sockets open besides its segments.
const OTHER_FILES: u64 = 64;

/// Fails if the recovery after a crash will reach the limit, because no simulation covers that.
pub fn require_enough(
    analysis: &Analysis,
    outcome: &Outcome,
    language: Language,
) -> Result<(), String> {
    let Some(limit) = hard_limit().filter(|_| outcome.broker.has_partitions()) else {
        return Ok(());
    };
    let broker = input::model_for(analysis.store(), analysis.options());
    let names = analysis.store().files().map(|(path, _)| path.name());
    let segments = names.filter(|name| broker.keeps_file_open(name)).count();
    let needed = u64::try_from(segments).map_or(u64::MAX, |it| it.saturating_add(OTHER_FILES));
    if needed <= limit {
        return Ok(());
    }
    let facts = facts! { needed = needed, limit = limit };
    Err(language.plain(keys::GUARD_OPEN_FILES, &facts))
}

/// The JVM raises its own limit to this one.
#[cfg(unix)]
fn hard_limit() -> Option<u64> {
    rustix::process::getrlimit(rustix::process::Resource::Nofile).maximum
}

#[cfg(not(unix))]
fn hard_limit() -> Option<u64> {
    None
}
