//! Loads the groups as their coordinators do, and resumes each at its committed offset.

use crate::consumer_offsets::collect_consumer_offsets;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::finding_collector::FindingCollector;

/// Returns where each group resumes, with all the findings that the startup does not have yet.
pub(crate) fn resume_groups(
    store: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
) -> Result<ConsumerOffsets, ReadError> {
    let all = FindingCollector::unlimited();
    let mut offsets = collect_consumer_offsets(store, recovery, options, all)?;
    (offsets.findings).retain(|finding| !recovery.outcome.findings.contains(finding));
    Ok(offsets)
}
