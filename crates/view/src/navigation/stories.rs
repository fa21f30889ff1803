//! The short explanations (stories) that accompany the sample stores. Each has the texts
//! `story.<sample>.happened`, `.watch` and `.why`, and points the user to one recovery step.

use super::route::StoreSource;
use storescope_model::Trace;
pub use storescope_model::ids::samples::STORIES;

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
