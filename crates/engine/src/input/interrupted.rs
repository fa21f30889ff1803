//! Reports a recovery that is stopped before it can finish, and estimates how long it needs.

use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::Store;
use storescope_language::numbers::format_duration;
use storescope_model::broker::{BrokerModel, RecoveryOptions};
use storescope_model::facts;
use storescope_model::server_log::find_interrupted_recoveries;
use storescope_model::{Fact, Finding, Severity, ids};
use storescope_view::results::startup_time::DEFAULT_DISK_SPEED;

const BYTES_PER_MB: u64 = 1_000_000;

/// Returns a warning if the server log ends with interrupted recoveries. It estimates the time that
/// a recovery must be allowed to run.
pub(super) fn interrupted_recovery_finding(
    broker: &dyn BrokerModel,
    store: &Store,
    options: &RecoveryOptions,
    log: &str,
) -> Option<Finding> {
    let interruptions = find_interrupted_recoveries(log, broker.recovery_progress_log_lines()?)?;
    // If the preview fails or does not show what recovery reads, assume the entire store. A time
    // limit that is too long does no harm.
    let bytes = match broker.steps_before_log_scan(store, options) {
        Ok(preview) => preview.reads.unwrap_or_else(|| store.bytes()),
        Err(_) => store.bytes(),
    };
    let read_seconds = bytes.div_ceil(DEFAULT_DISK_SPEED.saturating_mul(BYTES_PER_MB));
    let seconds = interruptions.seconds.max(read_seconds).max(1);
    let facts = facts! {
        count = interruptions.count,
        seconds = seconds,
        time = Fact::word(format_duration(long_of(seconds))),
        bytes = bytes,
        speed = DEFAULT_DISK_SPEED,
    };
    Some(Finding::new(
        ids::RECOVERY_INTERRUPTED,
        Severity::Warning,
        None,
        facts,
    ))
}
