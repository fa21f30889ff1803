//! The ids of the steps of a fetch. The text key of a step is `fetch.<id>`.

pub(super) const BATCH: &str = "batch";
pub(super) const BOUNDS: &str = "bounds";
pub(super) const INDEX: &str = "index";
pub(super) const NEXT_SEGMENT: &str = "next-segment";
pub(super) const NO_BATCH: &str = "no-batch";
pub(super) const NO_INDEX: &str = "no-index";
pub(super) const NO_INDEX_ENTRY: &str = "index-none";
pub(super) const NO_LATER_RECORD: &str = "no-younger";
pub(super) const NO_RECORD: &str = "no-record";
pub(super) const RECORD: &str = "record";
pub(super) const SEGMENT: &str = "segment";
pub(super) const SEGMENT_REACHES_TIME: &str = "segment-younger";
pub(super) const SEGMENT_TOO_OLD: &str = "segment-older";
pub(super) const SEGMENT_UNTIMED: &str = "segment-untimed";
pub(super) const SKIPPED: &str = "passed";
pub(super) const SKIPPED_MORE: &str = "passed-more";
pub(super) const SKIPPED_OLDER: &str = "passed-older";
pub(super) const TIME_INDEX: &str = "time-index";
