//! Compares what two Kafka startups serve.

use crate::broker::RecoveryResult;
use crate::kafka::analysis::consumer::{LoadedBroker, ServedPartition};
use crate::kafka::startup::segment::LogSegment;
use crate::store::overlay::Overlay;
use crate::store::same_bytes::have_same_prefix;
use crate::store::{ReadError, StorePath};

/// Returns true if both startups are of one version, and end with the same partitions, segments and
/// offset indexes. Versions differ in how they read damaged files, so they are never taken to serve
/// the same.
pub(super) fn serve_the_same(
    one: &RecoveryResult,
    other: &RecoveryResult,
) -> Result<bool, ReadError> {
    let (Some((partitions, disk)), Some((other_partitions, other_disk))) =
        (served(one), served(other))
    else {
        return Ok(false);
    };
    let is_alike = one.outcome.broker.release == other.outcome.broker.release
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

/// Returns the partitions and files of a broker that becomes ready.
fn served(started: &RecoveryResult) -> Option<(&[ServedPartition], &Overlay)> {
    let loaded = started.memory.downcast_ref::<LoadedBroker>()?;
    let stage = started.stages.first()?;
    let is_ready = started.outcome.end.gets_ready();
    is_ready.then_some((&loaded.partitions, &stage.after))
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
