//! Finds the batches at which a fetch stops. A consumer can stop only at damaged bytes, so only
//! those are read again.

use crate::analysis::consumer::{LoadedBroker, can_consume_next_batch};
use crate::analysis::losses::ConsumerVisibleProblems;
use crate::release::SegmentReadMode;
use crate::startup::BrokerException;
use crate::startup::batches::BatchReader;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{ReadAt, ReadError, StorePath};
use storescope_model::broker::RecoveryResult;
use storescope_model::result::losses::{Loss, LossFate};

/// Counts the locations at which a consumer gets stuck, among the `damaged` records and the
/// destroyed bytes in `problems`.
pub(crate) fn count_blocking_locations(
    recovery: &RecoveryResult,
    loaded: &LoadedBroker,
    mut damaged: Vec<Loss>,
    problems: &ConsumerVisibleProblems,
) -> Result<u64, ReadError> {
    // Destroyed bytes of a compacted log have no row, but block a consumer like any other damage.
    damaged.extend(problems.unlisted.iter().filter(|it| !it.readable).cloned());
    // Keep only damage in partitions where a consumer gets stuck. Other damage, such as after the
    // log end offset, blocks no consumer.
    damaged.retain(|loss| {
        loss.place.as_ref().is_some_and(|location| {
            problems
                .blocked_partitions
                .contains(&location.file.parent())
        })
    });
    if damaged.is_empty() {
        return Ok(0);
    }
    let Some(last_stage) = recovery.stages.last() else {
        return Ok(0);
    };
    let ready = last_stage.after.to_store();
    let mut blocking = 0u64;
    for (path, positions) in damage_positions(&damaged) {
        if let Some(file) = ready.get(path) {
            let read_mode = loaded.policy.read_mode;
            let stops = count_blocking_batches_in_file(&**file, path, &positions, read_mode)?;
            blocking = blocking.saturating_add(stops);
        }
    }
    Ok(blocking)
}

/// Returns the ascending positions of the damage that startup does not truncate, by file.
pub(crate) fn damage_positions(damaged: &[Loss]) -> BTreeMap<&StorePath, Vec<u64>> {
    let is_there = |loss: &&Loss| matches!(loss.fate, LossFate::Damaged | LossFate::Gone);
    let places = damaged.iter().filter(is_there);
    let places = places.filter_map(|loss| loss.place.as_ref());
    let places: BTreeSet<_> = places.map(|place| (&place.file, place.offset)).collect();
    let mut by_file: BTreeMap<&StorePath, Vec<u64>> = BTreeMap::new();
    for (path, at) in places {
        by_file.entry(path).or_default().push(at);
    }
    by_file
}

/// Returns true if a consumer can get past the batch at position `at`.
pub(crate) fn is_decodable(
    file: &dyn ReadAt,
    path: &StorePath,
    at: u64,
    read_mode: SegmentReadMode,
) -> Result<bool, ReadError> {
    can_consume_next_batch(
        &mut BatchReader::with_small_buffer(file, path, at, file.size()).with_read_mode(read_mode),
    )
}

/// Counts the batches that contain one of the ascending file `positions` and that a consumer
/// cannot get past. The batches are read again because a repair may have moved their boundaries.
/// A batch with an invalid length counts once, for all positions in and after it.
fn count_blocking_batches_in_file(
    file: &dyn ReadAt,
    path: &StorePath,
    positions: &[u64],
    read_mode: SegmentReadMode,
) -> Result<u64, ReadError> {
    let mut batches = BatchReader::new(file, path, 0, file.size())
        .with_read_mode(read_mode)
        .with_parallel_crc_verification(file, 0..file.size());
    let mut remaining = positions;
    let mut blocking = 0u64;
    while !remaining.is_empty() {
        let batch_start = batches.position();
        let batch_end = match batches.next() {
            Ok(Some(batch)) => batch.end(),
            Ok(None) => break,
            Err(BrokerException::Read(error)) => return Err(error),
            // The batch's length is invalid, so no consumer gets past this point.
            Err(_) => return Ok(blocking.saturating_add(1)),
        };
        let count = remaining.partition_point(|position| *position < batch_end);
        let (in_batch, after_batch) = remaining.split_at(count);
        if !in_batch.is_empty() && !is_decodable(file, path, batch_start, read_mode)? {
            blocking = blocking.saturating_add(1);
        }
        remaining = after_batch;
    }
    Ok(blocking)
}
