//! The short explanations (stories) that accompany the sample stores. Each has the texts
//! `story.<sample>.happened`, `.watch` and `.why`, and points the user to one recovery step.

use super::route::StoreSource;
use crate::recovery::Trace;
use crate::recovery::ids::{rule_ids, samples};

/// Each sample store's name, with the rule ID of the recovery step that the sample's explanation
/// (its story) points to. The page offers the samples in this order.
pub const STORIES: [(&str, &str); 13] = [
    (samples::TORN_TAIL, rule_ids::CHECK_BODY_CRC),
    (samples::FLIPPED_BYTE, rule_ids::START_FIRST_FILE),
    (samples::QUEUES_BEHIND, rule_ids::SCAN_ACCEPTED),
    (samples::HOLE_IN_THE_MIDDLE, rule_ids::SCAN_NEXT_FILE),
    (samples::START_THAT_HANGS, rule_ids::REPUT_NO_DATA),
    (samples::INDEX_LOST, rule_ids::INDEX_NEWER_THAN_CHECKPOINT),
    (samples::QUEUES_AHEAD, rule_ids::LOGIC_UNIT_AHEAD),
    (samples::REFUSED, rule_ids::LOAD_LOG_LENGTH),
    (samples::CLEAN_STOP, rule_ids::START_THIRD_LAST_FILE),
    (samples::KAFKA_TORN_TAIL, rule_ids::K_CHECK_TORN),
    (samples::KAFKA_CLEAN_DAMAGED, rule_ids::K_FLAG_PRESENT),
    (samples::KAFKA_INDEX_LOST, rule_ids::K_INDEX_MISSING),
    (samples::KAFKA_PARTITIONS, rule_ids::K_CHECK_OVERHEAD),
];

/// Returns true if the store is a built-in sample that comes with an explanation (a story).
pub fn is_sample_with_explanation(source: &StoreSource) -> bool {
    matches!(source, StoreSource::Sample(sample) if STORIES.iter().any(|(id, _)| id == sample))
}

/// Returns the number of the recovery step that a sample store's explanation tells the user to
/// watch.
pub fn step_to_watch(sample: &str, trace: &Trace) -> Option<u32> {
    let (_, rule) = STORIES.iter().find(|(id, _)| *id == sample)?;
    let step = trace.steps.iter().find(|step| step.rule == *rule)?;
    Some(step.number)
}

#[doc(hidden)]
pub use crate::view_model::compat::navigation_stories::*;
