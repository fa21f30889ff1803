//! Compares what two Kafka startups serve.

use crate::analysis::consumer::{LoadedBroker, ServedPartition};
use crate::format::layout;
use crate::release::ReleaseBehavior;
use crate::startup::segment::LogSegment;
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::same_bytes::have_same_prefix;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::broker::RecoveryResult;

/// Returns true if both startups read their logs in the same way, and end with the same partitions,
/// segments and offset indexes.
pub(super) fn serve_the_same_messages(
    left: &RecoveryResult,
    right: &RecoveryResult,
) -> Result<bool, ReadError> {
    let Some((left_broker, left_disk)) = ready_state(left) else {
        return Ok(false);
    };
    let Some((right_broker, right_disk)) = ready_state(right) else {
        return Ok(false);
    };
    let partitions = &left_broker.partitions;
    let have_same_partitions = partitions.len() == right_broker.partitions.len()
        && partitions
            .iter()
            .zip(&right_broker.partitions)
            .all(have_same_extent);
    if !have_same_partitions || !read_logs_alike(left_broker, right_broker) {
        return Ok(false);
    }
    for segment in partitions.iter().flat_map(|log| log.segments.values()) {
        for path in [&segment.path(), &segment.offset_index.path] {
            let is_same = is_same_file(left_disk, right_disk, path)
                .map_err(|error| error.in_file(path.as_str()))?;
            if !is_same {
                return Ok(false);
            }
        }
    }
    Ok(true)
}

/// Returns the state and the files of a broker that becomes ready.
fn ready_state(recovery: &RecoveryResult) -> Option<(&LoadedBroker, &Overlay)> {
    let broker = recovery.memory.downcast_ref::<LoadedBroker>()?;
    let stage = recovery.stages.first()?;
    recovery
        .outcome
        .end
        .gets_ready()
        .then_some((broker, &stage.after))
}

/// Returns true if two versions find and decode batches and committed offsets in the same way, even
/// in damaged files.
fn read_logs_alike(left: &LoadedBroker, right: &LoadedBroker) -> bool {
    let read_path = |policy: &ReleaseBehavior| {
        let checks_size_first = policy.legacy.map(|legacy| legacy.checks_size_first);
        (
            policy.read_mode,
            policy.searches_by_base,
            policy.reads_from_base,
            checks_size_first,
        )
    };
    let has_groups = left
        .partitions
        .iter()
        .any(|log| log.name.topic == layout::GROUPS_TOPIC);
    read_path(&left.policy) == read_path(&right.policy)
        && (!has_groups || left.policy.coordinator == right.policy.coordinator)
}

fn have_same_extent((left, right): (&ServedPartition, &ServedPartition)) -> bool {
    let extent = |log: &ServedPartition| (log.start, log.end, log.is_stray, log.replication);
    let sizes = |log: &ServedPartition| -> Vec<_> {
        let size = |segment: &LogSegment| (segment.base_offset, segment.size);
        log.segments.values().map(|segment| size(segment)).collect()
    };
    left.dir == right.dir && extent(left) == extent(right) && sizes(left) == sizes(right)
}

fn is_same_file(left: &Overlay, right: &Overlay, path: &StorePath) -> Result<bool, ReadError> {
    if left.has_same_written_file(right, path) {
        return Ok(true);
    }
    let files = [left, right].map(|disk| Some(disk.shared(disk.find(path)?)));
    match files {
        [Some(left), Some(right)] => have_same_prefix(&left, &right, left.size().max(right.size())),
        [left, right] => Ok(left.is_none() && right.is_none()),
    }
}
