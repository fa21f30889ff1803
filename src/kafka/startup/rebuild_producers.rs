//! Rebuilds a log's producer state from the newest valid snapshot and the batches after it.

use super::batches::BatchReader;
use super::producers::{ProducerAppendInfo, ProducerState};
use super::segment::{LogSegment, Segments, segment_base_offsets_between};
use super::server_log;
use super::{StartupContext, StartupResult, fatal_exception_at};
use crate::facts;
use crate::kafka::release::ReplaySnapshotPolicy;
use crate::kafka::rules;
use crate::recovery::Location;
use crate::store::StorePath;
use std::collections::{BTreeMap, BTreeSet};

/// The offset range and the circumstances of a producer state rebuild.
#[derive(Clone, Copy)]
pub(crate) struct ProducerReplayParams {
    pub log_start: i64,
    pub last_offset: i64,
    pub from_clean_shutdown: bool,
    /// True if the state is rebuilt up to a segment that is about to be recovered.
    pub before_segment_recovery: bool,
}

/// Reproduces `rebuildProducerState`: loads the newest snapshot and replays the batches up to
/// `replay.last_offset`.
pub(crate) fn rebuild_producers(
    broker: &mut StartupContext<'_>,
    dir: &StorePath,
    segments: &mut Segments,
    producers: &mut ProducerState,
    replay: ProducerReplayParams,
) -> StartupResult {
    let ProducerReplayParams {
        log_start,
        last_offset,
        from_clean_shutdown,
        before_segment_recovery,
    } = replay;
    let old = broker.policy.producer_quirks;
    if before_segment_recovery && old.replay != ReplaySnapshotPolicy::Complete {
        return replay_producers_up_to_segment(broker, dir, segments, producers, replay);
    }
    broker.log_line(
        &server_log::PRODUCERS_LOADED,
        facts! { path = dir, end = last_offset },
    );
    let mut bases = segments.keys().rev().copied();
    let last = bases.next();
    let before_last = bases.next();
    let snapshot_at: BTreeSet<i64> = [before_last, last, Some(last_offset)]
        .into_iter()
        .flatten()
        .collect();
    if producers.latest_snapshot().is_none()
        && broker.rule_applies(&rules::PRODUCERS_ASSUMED_NONE, from_clean_shutdown)
    {
        let facts = facts! { path = dir, end = last_offset };
        broker.record_step(
            &rules::PRODUCERS_ASSUMED_NONE,
            Some(Location::whole(dir, 0)),
            facts,
            Vec::new(),
        );
        for offset in [before_last, last, Some(last_offset)].into_iter().flatten() {
            producers.map_end = offset;
            producers.take_snapshot(broker)?;
        }
        return Ok(());
    }
    broker.log_line(
        &server_log::PRODUCERS_RELOADED,
        facts! { path = dir, end = last_offset },
    );
    let was_empty = producers.is_empty() && producers.map_end >= last_offset;
    producers.truncate_and_reload(broker, log_start, last_offset)?;
    if last_offset > producers.map_end && !was_empty {
        let holds_last = segments
            .range(..=last_offset)
            .next_back()
            .map(|(base, _)| *base);
        for base in checked_segment_base_offsets(dir, segments, producers.map_end, last_offset)? {
            let Some(segment) = segments.get_mut(&base) else {
                continue;
            };
            let start = base.max(producers.map_end).max(log_start);
            producers.map_end = start;
            if snapshot_at.contains(&base) || old.replay != ReplaySnapshotPolicy::Complete {
                producers.take_snapshot(broker)?;
            }
            let is_bounded = holds_last == Some(base) || old.reads_each_segment_to_offset;
            let max_position = if is_bounded {
                let found = segment.translate_offset(broker, last_offset)?;
                found.map_or(segment.size, |batch| batch.position)
            } else {
                segment.size
            };
            let unlimited = u64::from(u32::MAX >> 1);
            if let Some((from, to)) =
                segment.byte_range_for_fetch(broker, start, unlimited, max_position)?
                && broker.is_rule_enabled(&rules::PRODUCERS_REPLAYED)
            {
                let ignores_earlier_state =
                    before_segment_recovery && broker.policy.replays_by_segment;
                replay_producer_batches(
                    broker,
                    segment,
                    producers,
                    (from, to),
                    ignores_earlier_state,
                )?;
            }
        }
    }
    producers.map_end = last_offset;
    if old.replay == ReplaySnapshotPolicy::Complete {
        producers.take_snapshot(broker)?;
    }
    broker.log_line(
        &server_log::PRODUCERS_RECOVERED,
        facts! { path = dir, end = last_offset },
    );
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
    let end = replay.last_offset;
    producers.truncate_and_reload(broker, replay.log_start, end)?;
    let floor = segments.range(..=producers.map_end).next_back();
    if floor.is_some_and(|(base, _)| *base > end) {
        return Err(fatal_exception_at(
            dir,
            0,
            "a log start offset after the segment being recovered",
        ));
    }
    for base in segment_base_offsets_between(segments, producers.map_end, end) {
        let Some(segment) = segments.get_mut(&base) else {
            continue;
        };
        let start = base.max(producers.map_end);
        let size = segment.size;
        if let Some(byte_range) = segment.byte_range_for_fetch(broker, start, size, size)?
            && broker.is_rule_enabled(&rules::PRODUCERS_REPLAYED)
        {
            let ignores_earlier_state = broker.policy.replays_by_segment;
            replay_producer_batches(
                broker,
                segment,
                producers,
                byte_range,
                ignores_earlier_state,
            )?;
        }
    }
    producers.map_end = end;
    if broker.policy.producer_quirks.replay == ReplaySnapshotPolicy::WithoutLogEnd {
        producers.take_snapshot(broker)?;
    }
    Ok(())
}

/// Replays a byte range of a segment into the producer state (`loadProducersFromRecords`).
fn replay_producer_batches(
    broker: &mut StartupContext<'_>,
    segment: &LogSegment,
    producers: &mut ProducerState,
    (from, to): (u64, u64),
    ignores_earlier_state: bool,
) -> StartupResult {
    let path = segment.path();
    let file = broker.disk.shared(segment.log);
    let mut batches =
        BatchReader::new(&*file, &path, from, to).with_parallel_crc_verification(&*file, from..to);
    let mut loaded: BTreeMap<i64, ProducerAppendInfo> = BTreeMap::new();
    let mut completed = Vec::new();
    let mut count = 0u64;
    while let Some(batch) = batches.next()? {
        if !batch.is_v2() {
            continue;
        }
        let id = batch.field(&path, batch.header.producer_id())?;
        if id <= -1 {
            continue;
        }
        count = count.saturating_add(1);
        let appended = loaded.entry(id).or_insert_with(|| {
            if ignores_earlier_state {
                ProducerAppendInfo::for_new_producer(id)
            } else {
                producers.prepare_update(id, broker.policy.producer_quirks)
            }
        });
        completed.extend(appended.append(broker, &mut batches, &batch, &path)?);
    }
    for (_, appended) in loaded {
        producers.update(broker, appended);
    }
    for txn in &completed {
        producers.complete_transaction(txn, &path)?;
    }
    if count > 0 {
        let facts = facts! { path = &path, batches = count, from = from, to = to };
        let place = Location::before(&path, from, to.saturating_sub(from));
        broker.record_step(&rules::PRODUCERS_REPLAYED, Some(place), facts, Vec::new());
    }
    Ok(())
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
