//! The ids of the explanations of where a group resumes. The JSON output contains their values.

pub(super) use storescope_model::contents::consumer_offsets::blocked::{CIRCLE, NOT_SERVED};

pub(super) const ALL_READ: &str = "all-read";
pub(super) const BEYOND_TO_END: &str =
    storescope_model::contents::consumer_offsets::MOVED_TO_QUEUE_END;
pub(super) const BEYOND_TO_START: &str = "beyond-to-start";
pub(super) const CACHE_DECIDES: &str = "cache-decides";
pub(super) const CLEANED: &str = "cleaned";
pub(super) const CLIENT_DECIDES: &str = "client-decides";
pub(super) const ELSEWHERE: &str = "elsewhere";
pub(super) const GOES_ON: &str = "goes-on";
pub(super) const GONE: &str = "gone";
pub(super) const MEMORY_DECIDES: &str = "memory-decides";
pub(super) const NEW_FROM_START: &str = "new-from-start";
pub(super) const NEW_ON_EMPTY: &str = "new-on-empty";
pub(super) const NEW_ON_RETRY: &str = "new-on-retry";
