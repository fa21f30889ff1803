//! Patterns for the lines of `server.log` that record a partition's history: truncation, deletion,
//! renaming and expiry. Some events have several patterns, because the wording differs between
//! releases.
//!
//! The lines that startup itself logs are in `crate::startup::server_log`.

use storescope_model::server_log::PastEventLogPattern;

/// The id of the event that recovery truncated a corrupt segment.
pub(crate) const CORRUPTION: &str = "k-corrupt";

macro_rules! history_patterns {
    ($($id:tt $($wording:literal)+;)*) => {
        /// Every history pattern, with the id of the event that it matches.
        pub static ALL: &[PastEventLogPattern] = &[$($(PastEventLogPattern { id: $id, wording: $wording }),+),*];
    };
}

history_patterns! {
    CORRUPTION
        "[{who} partition={partition}, dir=$STORE] Corruption found in segment {base}, truncating to offset {offset}"
        "Corruption found in segment {base} of log {partition}, truncating to offset {offset}.";
    "k-segments-behind"
        "[{who} partition={partition}, dir=$STORE] Deleting segments as part of log recovery: LogSegment(baseOffset={offset}, size={size}, *";
    "k-truncated"
        "[{who} partition={partition}, dir=$STORE] Truncating to offset {offset}"
        "[{who} partition={partition}, dir=$STORE] Deleting segments as part of log truncation: LogSegment(baseOffset={offset}, *"
        "Truncating log {partition} to offset {offset}.";
    "k-started-anew"
        "[{who} partition={partition}, dir=$STORE] Truncate and start at offset {offset}"
        "[{who} partition={partition}, dir=$STORE] Truncate and start at offset {offset}, *";
    "k-retention"
        "[{who} partition={partition}, dir=$STORE] Deleting segment LogSegment(baseOffset={offset}, size={size}, *"
        "Scheduling log segment {offset} for log {partition} for deletion.";
    "k-before-start"
        "[{who} partition={partition}, dir=$STORE] Deleting segments due to log start offset {offset} breach: *";
    "k-log-start"
        "[{who} partition={partition}, dir=$STORE] Incremented log start offset to {offset} *";
    "k-topic-deleted"
        "Log for partition {partition} is renamed to {path} and is scheduled for deletion";
    "k-set-aside"
        "Log for partition {partition} is marked as stray and renamed to {path}";
    "k-offsets-expired"
        "[GroupMetadataManager brokerId={broker}] Removed {count} expired offsets in # milliseconds."
        "[Group Metadata Manager on Broker {broker}]: Removed {count} expired offsets in # milliseconds.";
    "k-groups-cleaned"
        "[GroupCoordinator id={broker} topic=__consumer_offsets partition={partition}] Generated {count} tombstone records while cleaning up group metadata in # milliseconds.";
}
