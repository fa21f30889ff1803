//! The short explanations (stories) that accompany the sample stores. Each has the texts
//! `story.<sample>.happened`, `.watch` and `.why`, and points the user to one recovery step.

use super::route::StoreSource;
use crate::recovery::Trace;

/// Each sample store's name, with the rule ID of the recovery step that the sample's explanation
/// (its story) points to. The page offers the samples in this order.
pub const STORIES: [(&str, &str); 13] = [
    ("torn-tail", "check.body-crc"),
    ("flipped-byte", "start.first-file"),
    ("queues-behind", "scan.accepted"),
    ("hole-in-the-middle", "scan.next-file"),
    ("start-that-hangs", "reput.no-data"),
    ("index-lost", "index.newer-than-checkpoint"),
    ("queues-ahead", "logic.unit-ahead"),
    ("refused", "load.log-length"),
    ("clean-stop", "start.third-last-file"),
    ("kafka-torn-tail", "k.check-torn"),
    ("kafka-clean-damaged", "k.flag-present"),
    ("kafka-index-lost", "k.index-missing"),
    ("kafka-partitions", "k.check-overhead"),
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
