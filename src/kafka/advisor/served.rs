//! Compares what two Kafka startups serve.

use crate::broker::RecoveryResult;
use crate::kafka::analysis::consumer::{LoadedBroker, ServedPartition};
use crate::kafka::format::layout;
use crate::kafka::release::ReleaseBehavior;
use crate::kafka::startup::segment::LogSegment;
use crate::store::overlay::Overlay;
use crate::store::same_bytes::have_same_prefix;
use crate::store::{ReadError, StorePath};

/// Returns true if both startups read their logs in the same way, and end with the same partitions,
/// segments and offset indexes.
pub(super) fn serve_the_same_messages(
    one: &RecoveryResult,
    other: &RecoveryResult,
) -> Result<bool, ReadError> {
    let (Some((broker, disk)), Some((other_broker, other_disk))) = (served(one), served(other))
    else {
        return Ok(false);
    };
    let partitions = &broker.partitions;
    let other_partitions = &other_broker.partitions;
    let is_alike = read_logs_alike(broker, other_broker)
        && partitions.len() == other_partitions.len()
        && partitions
            .iter()
            .zip(other_partitions)
            .all(have_same_extent);
    if !is_alike {
        return Ok(false);
    }
    for segment in partitions.iter().flat_map(|log| log.segments.values()) {
        for path in [&segment.path(), &segment.offset_index.path] {
            let is_same = is_same_file(disk, other_disk, path);
            if !is_same.map_err(|error| error.in_file(path.as_str()))? {
                return Ok(false);
            }
        }
    }
    Ok(true)
}

/// Returns the state and the files of a broker that becomes ready.
fn served(recovery: &RecoveryResult) -> Option<(&LoadedBroker, &Overlay)> {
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
fn read_logs_alike(one: &LoadedBroker, other: &LoadedBroker) -> bool {
    let read_path = |policy: &ReleaseBehavior| {
        let checks_size_first = policy.old.map(|old| old.checks_size_first);
        (
            policy.read_mode,
            policy.searches_by_base,
            policy.reads_from_base,
            checks_size_first,
        )
    };
    let has_groups = one
        .partitions
        .iter()
        .any(|log| log.name.topic == layout::GROUPS_TOPIC);
    read_path(&one.policy) == read_path(&other.policy)
        && (!has_groups || one.policy.coordinator == other.policy.coordinator)
}

fn have_same_extent((one, other): (&ServedPartition, &ServedPartition)) -> bool {
    let extent = |log: &ServedPartition| (log.start, log.end, log.is_stray, log.replication);
    let sizes = |log: &ServedPartition| -> Vec<_> {
        let size = |segment: &LogSegment| (segment.base_offset, segment.size);
        log.segments.values().map(|segment| size(segment)).collect()
    };
    one.dir == other.dir && extent(one) == extent(other) && sizes(one) == sizes(other)
}

fn is_same_file(one: &Overlay, other: &Overlay, path: &StorePath) -> Result<bool, ReadError> {
    let files = [one, other].map(|disk| Some(disk.shared(disk.find(path)?)));
    match files {
        [Some(one), Some(other)] => have_same_prefix(&one, &other, one.size().max(other.size())),
        [one, other] => Ok(one.is_none() && other.is_none()),
    }
}
