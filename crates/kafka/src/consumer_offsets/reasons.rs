//! The ids of the explanations of where a group resumes. The JSON output contains their values.

pub(super) use storescope_model::contents::consumer_offsets::blocked::{
    K_NOT_SERVED, K_SET_ASIDE, K_SHARE_NO_STATE, K_STOPS,
};

pub(super) const K_AGAIN: &str = "k-again";
pub(super) const K_BEFORE_LOG: &str = "k-before-log";
pub(super) const K_BEHIND_LOG: &str = "k-behind-log";
pub(super) const K_CUT_BACK: &str = "k-cut-back";
pub(super) const K_ELSEWHERE: &str = "k-elsewhere";
pub(super) const K_EXPIRES: &str = "k-expires";
pub(super) const K_EXPIRES_ELSEWHERE: &str = "k-expires-elsewhere";
pub(super) const K_GOES_ON: &str = "k-goes-on";
pub(super) const K_NEVER_COMMITTED: &str = "k-never-committed";
pub(super) const K_NO_POSITION: &str =
    storescope_model::contents::consumer_offsets::COMMIT_TRUNCATED;
pub(super) const K_SHARE_NEW: &str = "k-share-new";
pub(super) const K_SHARE_PAST_END: &str = "k-share-waits";
pub(super) const K_SHARE_RESUMES: &str = "k-share-resumes";
pub(super) const K_SHARE_STATE_GONE: &str = "k-share-resets";
pub(super) const K_WAITS: &str = "k-waits";
