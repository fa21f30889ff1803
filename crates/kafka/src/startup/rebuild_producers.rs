//! Rebuilds a log's producer state from the newest valid snapshot and the batches after it.

use super::batches::{BatchReader, JAVA_INT_MAX, LocatedBatchHeader};
use super::producers::{ProducerAppendInfo, ProducerState};
use super::segment::{LogSegment, Segments, segment_base_offsets_between};
use super::server_log;
use super::{StartupContext, StartupResult, fatal_exception_at};
use crate::format::batch::NO_PRODUCER_ID;
use crate::release::ReplaySnapshotPolicy;
use crate::rules;
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::store::StorePath;
use storescope_model::Location;
use storescope_model::facts;

/// The fetch size that the broker passes for no limit: Java's `Integer.MAX_VALUE`.
const UNLIMITED_FETCH_BYTES: u64 = JAVA_INT_MAX;

/// The offset range and the circumstances of a producer state rebuild.
#[derive(Clone, Copy)]
pub(crate) struct ProducerReplayParams {
    pub log_start: i64,
    /// The offset up to which the state is rebuilt, exclusive.
    pub target_offset: i64,
    pub from_clean_shutdown: bool,
    /// True if the state is rebuilt up to a segment that is about to be recovered.
    pub before_segment_recovery: bool,
}

/// Reproduces `rebuildProducerState`: loads the newest snapshot, replays the batches up to
/// `replay.target_offset` and, in releases after 1.1, takes a snapshot there. A cleanly shut down
/// log without snapshots is not replayed, and only has its snapshots written.
pub(crate) fn rebuild_producers(
    broker: &mut StartupContext<'_>,
    dir: &StorePath,
    segments: &mut Segments,
    producers: &mut ProducerState,
    replay: ProducerReplayParams,
) -> StartupResult {
    // Releases up to 1.1 have a separate procedure for the replay before a segment's recovery, and
    // take no snapshot at the log end.
    let is_up_to_1_1 =
        broker.policy.producer_quirks.replay_snapshots != ReplaySnapshotPolicy::Complete;
    if replay.before_segment_recovery && is_up_to_1_1 {
        return replay_producers_up_to_segment(broker, dir, segments, producers, replay);
    }
    let target_offset = replay.target_offset;
    let facts = || facts! { path = dir, end = target_offset };
    broker.log_line(&server_log::PRODUCERS_LOADED, facts());

    // After a clean shutdown, a log without snapshots is assumed to have no producers.
    let assumes_no_producers = replay.from_clean_shutdown && producers.latest_snapshot().is_none();
    if broker.rule_applies(&rules::PRODUCERS_ASSUMED_NONE, assumes_no_producers) {
        let location = Location::whole(dir, 0);
        broker.record_step_at(&rules::PRODUCERS_ASSUMED_NONE, location, facts());
        return write_snapshots_without_replay(broker, segments, producers, target_offset);
    }

    broker.log_line(&server_log::PRODUCERS_RELOADED, facts());
    // A state that had no producers at or after the target has none to find in the log either.
    let was_empty_and_current = producers.is_empty() && producers.end_offset >= target_offset;
    producers.truncate_and_reload(broker, replay.log_start, target_offset)?;
    if target_offset > producers.end_offset && !was_empty_and_current {
        replay_segments_after_snapshot(broker, dir, segments, producers, replay)?;
    }
    producers.end_offset = target_offset;
    if !is_up_to_1_1 {
        producers.take_snapshot(broker)?;
    }
    broker.log_line(&server_log::PRODUCERS_RECOVERED, facts());
    Ok(())
}

/// Writes the snapshots that are due up to `target_offset`, without reading any batch.
fn write_snapshots_without_replay(
    broker: &mut StartupContext<'_>,
    segments: &Segments,
    producers: &mut ProducerState,
    target_offset: i64,
) -> StartupResult {
    for offset in snapshot_offsets(segments, target_offset) {
        producers.end_offset = offset;
        producers.take_snapshot(broker)?;
    }
    Ok(())
}

/// Returns the offsets at which a rebuild writes snapshots: the base offsets of the last two
/// segments, and then `target_offset`.
fn snapshot_offsets(segments: &Segments, target_offset: i64) -> Vec<i64> {
    let last_two_base_offsets = segments.keys().rev().take(2).rev().copied();
    last_two_base_offsets.chain([target_offset]).collect()
}

/// Replays the batches between the loaded snapshot and `replay.target_offset`, and writes the
/// snapshots that are due at segment boundaries.
fn replay_segments_after_snapshot(
    broker: &mut StartupContext<'_>,
    dir: &StorePath,
    segments: &mut Segments,
    producers: &mut ProducerState,
    replay: ProducerReplayParams,
) -> StartupResult {
    let quirks = broker.policy.producer_quirks;
    let target_offset = replay.target_offset;
    let due_snapshot_offsets = snapshot_offsets(segments, target_offset);
    let snapshots_every_segment = quirks.replay_snapshots != ReplaySnapshotPolicy::Complete;
    let target_base_offset = segments
        .range(..=target_offset)
        .next_back()
        .map(|(base_offset, _)| *base_offset);
    for base_offset in
        checked_segment_base_offsets(dir, segments, producers.end_offset, target_offset)?
    {
        let Some(segment) = segments.get_mut(&base_offset) else {
            continue;
        };
        let start_offset = base_offset.max(producers.end_offset).max(replay.log_start);
        producers.end_offset = start_offset;
        if snapshots_every_segment || due_snapshot_offsets.contains(&base_offset) {
            producers.take_snapshot(broker)?;
        }
        let stops_at_target =
            target_base_offset == Some(base_offset) || quirks.reads_each_segment_to_offset;
        let max_position = if stops_at_target
            && let Some(target_batch) = segment.translate_offset(broker, target_offset)?
        {
            target_batch.position
        } else {
            segment.size
        };
        let fetched = segment.byte_range_for_fetch(
            broker,
            start_offset,
            UNLIMITED_FETCH_BYTES,
            max_position,
        )?;
        if let Some(byte_range) = fetched {
            replay_producer_batches(broker, segment, producers, byte_range, replay)?;
        }
    }
    Ok(())
}

/// Rebuilds the producer state up to a segment by replaying every batch after the last snapshot, as
/// `recoverSegment` does up to 1.1.
fn replay_producers_up_to_segment(
    broker: &mut StartupContext<'_>,
    dir: &StorePath,
    segments: &mut Segments,
    producers: &mut ProducerState,
    replay: ProducerReplayParams,
) -> StartupResult {
    let target_offset = replay.target_offset;
    producers.truncate_and_reload(broker, replay.log_start, target_offset)?;
    let first_segment = segments.range(..=producers.end_offset).next_back();
    if first_segment.is_some_and(|(base_offset, _)| *base_offset > target_offset) {
        let reason = "a log start offset after the segment being recovered";
        return Err(fatal_exception_at(dir, 0, reason));
    }
    for base_offset in segment_base_offsets_between(segments, producers.end_offset, target_offset) {
        let Some(segment) = segments.get_mut(&base_offset) else {
            continue;
        };
        let start_offset = base_offset.max(producers.end_offset);
        let fetched =
            segment.byte_range_for_fetch(broker, start_offset, segment.size, segment.size)?;
        if let Some(byte_range) = fetched {
            replay_producer_batches(broker, segment, producers, byte_range, replay)?;
        }
    }
    producers.end_offset = target_offset;
    // Kafka 1.0 and 1.1 take a snapshot at the segment, and 0.11 does not.
    if broker.policy.producer_quirks.replay_snapshots == ReplaySnapshotPolicy::WithoutLogEnd {
        producers.take_snapshot(broker)?;
    }
    Ok(())
}

/// Replays a byte range of a segment into the producer state (`loadProducersFromRecords`). The
/// changes are applied only after all batches have been read.
fn replay_producer_batches(
    broker: &mut StartupContext<'_>,
    segment: &LogSegment,
    producers: &mut ProducerState,
    byte_range: Range<u64>,
    replay: ProducerReplayParams,
) -> StartupResult {
    if !broker.is_rule_enabled(&rules::PRODUCERS_REPLAYED) {
        return Ok(());
    }
    let ignores_earlier_state =
        replay.before_segment_recovery && broker.policy.replays_segments_in_isolation;
    let path = segment.path();
    let file = broker.disk.shared(segment.log);
    let Range { start, end } = byte_range;
    let mut batches = BatchReader::new(&*file, &path, start, end)
        .with_parallel_crc_verification(&*file, byte_range);
    let mut pending_by_producer: BTreeMap<i64, ProducerAppendInfo> = BTreeMap::new();
    let mut completed_txns = Vec::new();
    let mut replayed_count = 0u64;
    while let Some(batch) = batches.next()? {
        let Some(producer_id) = producer_id_of(&batch, &path)? else {
            continue;
        };
        replayed_count = replayed_count.saturating_add(1);
        let append_info = pending_by_producer.entry(producer_id).or_insert_with(|| {
            if ignores_earlier_state {
                ProducerAppendInfo::for_new_producer(producer_id)
            } else {
                producers.prepare_update(producer_id, broker.policy.producer_quirks)
            }
        });
        completed_txns.extend(append_info.append(broker, &mut batches, &batch, &path)?);
    }
    for append_info in pending_by_producer.into_values() {
        producers.update(broker, append_info);
    }
    for txn in &completed_txns {
        producers.complete_transaction(txn, &path)?;
    }
    if replayed_count > 0 {
        let facts = facts! { path = &path, batches = replayed_count, from = start, to = end };
        let location = Location::before(&path, start, end.saturating_sub(start));
        broker.record_step_at(&rules::PRODUCERS_REPLAYED, location, facts);
    }
    Ok(())
}

/// Returns the id of the producer that wrote `batch`, if it has one. Only a v2 batch can.
#[inline]
fn producer_id_of(batch: &LocatedBatchHeader, path: &StorePath) -> StartupResult<Option<i64>> {
    if !batch.is_v2() {
        return Ok(None);
    }
    let producer_id = batch.field(path, batch.header.producer_id())?;
    Ok((producer_id > NO_PRODUCER_ID).then_some(producer_id))
}

/// Returns the base offsets of the segments that hold offsets in `from..to`, and throws if
/// `to < from` (`LogSegments.values`).
pub(crate) fn checked_segment_base_offsets(
    dir: &StorePath,
    segments: &Segments,
    from: i64,
    to: i64,
) -> StartupResult<Vec<i64>> {
    if from == to {
        return Ok(Vec::new());
    }
    if to < from {
        return Err(fatal_exception_at(
            dir,
            0,
            "an offset range that ends before it begins",
        ));
    }
    Ok(segment_base_offsets_between(segments, from, to))
}
