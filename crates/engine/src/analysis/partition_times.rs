//! Samples the times of partitions, so that a capsule without their records has a time axis.

use super::Analysis;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::Outcome;
use storescope_model::contents::log_records::{LogSlice, WindowRequest};
use storescope_model::contents::loss_map::{LossMap, LossRanges, PartitionTimes};
use storescope_model::result::partition::PartitionFate;

/// A capsule has to fit into a link, so it has the times of only this many partitions.
const MAX_PARTITIONS: usize = 8;
/// A range of offsets is sampled at the ends of this many parts.
const PARTS: i64 = 4;

impl Analysis {
    /// Returns times for the partitions that lose the most, or else that recovery changes.
    pub(super) fn partition_times(
        &self,
        outcome: &Outcome,
        losses: &LossMap,
    ) -> Result<Vec<PartitionTimes>, ReadError> {
        let mut partitions = Vec::from_iter(&outcome.partitions);
        partitions.sort_by_cached_key(|it| {
            let lost = losses.of_log(&it.name).map_or(0, |row| row.user);
            (Reverse(lost), it.name.starts_with("__"), it.verdict)
        });
        let sample = |partition: &PartitionFate| {
            let window = self.log_times(WindowRequest {
                slice: LogSlice {
                    log: partition.name.clone(),
                    ..LogSlice::default()
                },
                ticks: sampled_offsets(partition, losses),
                ..WindowRequest::default()
            })?;
            Ok(PartitionTimes {
                log: StorePath::new(&partition.name),
                samples: window.times,
            })
        };
        partitions
            .into_iter()
            .take(MAX_PARTITIONS)
            .map(sample)
            .collect()
    }
}

/// Returns offsets across the entire log, and across its end, which a picture shows first.
fn sampled_offsets(partition: &PartitionFate, losses: &LossMap) -> Vec<i64> {
    let classes = losses
        .of_log(&partition.name)
        .into_iter()
        .flat_map(|row| row.classes.values());
    let lost = Vec::from_iter(classes.flat_map(LossRanges::ranges));
    let (start, end) = (partition.log_start, partition.log_end);
    let ends = lost
        .iter()
        .map(|range| range.to)
        .chain(end.before)
        .chain(end.after);
    let last = ends.max().unwrap_or(0).saturating_sub(1);
    let starts = [
        start.before.or(start.after).or(Some(0)),
        lost.iter()
            .map(|range| range.from)
            .min()
            .or(partition.recovery_point.before),
    ];
    let spread = |first: i64| {
        let length = last.saturating_sub(first);
        (0..=PARTS).map(move |part| first.saturating_add(length.saturating_mul(part) / PARTS))
    };
    let starts = starts.into_iter().flatten().filter(|first| *first <= last);
    Vec::from_iter(BTreeSet::from_iter(starts.flat_map(spread)))
}
