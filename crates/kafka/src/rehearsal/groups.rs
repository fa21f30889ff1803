//! Loads the groups as their coordinators do, and resumes each at its committed offset.

use crate::analysis::consumer::LoadedBroker;
use crate::consumer_offsets::collect_consumer_offsets;
use crate::format::layout::GROUPS_TOPIC;
use crate::topics::SHARE_STATE_TOPIC;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::Finding;
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::harm::Harm;

/// [`may_stop_a_group`] reads no more state than this, so that it does not delay a startup.
const MAX_QUICK_BYTES: u64 = 64 << 20;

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

/// Returns true if a group would be blocked, or would skip records. It is false without a look if
/// the groups' state is large.
pub(crate) fn may_stop_a_group(
    store: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
) -> Result<bool, ReadError> {
    let loaded = recovery.memory.downcast_ref::<LoadedBroker>();
    let bytes = (loaded.iter().flat_map(|loaded| &loaded.partitions))
        .filter(|log| [GROUPS_TOPIC, SHARE_STATE_TOPIC].contains(&log.name.topic.as_str()))
        .flat_map(|log| log.segments.values())
        .fold(0u64, |sum, segment| sum.saturating_add(segment.size));
    if !(1..=MAX_QUICK_BYTES).contains(&bytes) {
        return Ok(false);
    }
    let stops = |finding: &Finding| {
        finding.is_serious()
            && matches!(finding.harm(), Some(Harm::BlockedConsumers | Harm::Skipped))
    };
    let offsets = resume_groups(store, recovery, options)?;
    Ok(offsets.findings.iter().any(stops))
}
