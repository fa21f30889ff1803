//! Totals of how much of the log recovery verifies, truncates and does not read.

use crate::layout::log_bars::{self, ScanCoverage};
use crate::layout::timeline;
use serde::{Deserialize, Serialize};
use storescope_bytes::decode::num::long_of;
use storescope_model::Outcome;
use storescope_model::replay::map::{FileState, LaneKind, StoreStateAtStep};

/// The exact totals that a verdict reports. They are in bytes unless the name says messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Amounts {
    /// The log bytes that recovery scans and accepts.
    pub verified: i64,
    /// The log bytes that recovery does not scan.
    pub unread: i64,
    /// The truncated bytes, whether or not they contain intact messages.
    pub dropped: i64,
    /// The number of truncated messages.
    pub cut_messages: i64,
    /// The number of truncated messages that are intact.
    pub readable_messages: i64,
    /// The truncated bytes that contain no intact message.
    pub torn: i64,
    /// The truncated zeros after the data, where nothing was ever written.
    pub zeros: i64,
    /// The size of all log files.
    pub total: i64,
    pub process_offset: Option<i64>,
}

/// Computes the totals of a recovery from its outcome and the state after its last step.
pub fn amounts(outcome: &Outcome, final_state: &StoreStateAtStep) -> Amounts {
    let coverage = ScanCoverage::new(final_state);
    let log_files: Vec<&FileState> = final_state
        .files
        .iter()
        .filter(|file| final_state.kind_of(file) == Some(LaneKind::Log))
        .collect();
    let readable = outcome.ledger.cut_readable;
    let unreadable = outcome.ledger.cut_unreadable;
    // Bytes whose messages could not be counted add only to the byte totals.
    let readable_messages = readable.messages.unwrap_or(0);
    let cut_messages = readable_messages.saturating_add(unreadable.messages.unwrap_or(0));
    let zeros = outcome
        .partitions
        .iter()
        .map(|partition| partition.cut_zeros)
        .fold(0, u64::saturating_add);
    Amounts {
        verified: final_state.log.verified,
        unread: log_bars::unread_bytes(&log_files, &coverage),
        dropped: long_of(readable.bytes.saturating_add(unreadable.bytes)),
        cut_messages: long_of(cut_messages),
        readable_messages: long_of(readable_messages),
        torn: long_of(unreadable.bytes),
        zeros: long_of(zeros),
        total: long_of(outcome.ledger.total.bytes),
        process_offset: timeline::process_offset(final_state),
    }
}
