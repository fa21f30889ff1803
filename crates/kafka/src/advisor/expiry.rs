//! Decides whether retention after startup is routine, or a cost of the outage or of the settings.

use crate::analysis::consumer::{
    LoadedBroker, ServedPartition, batch_timestamp_at_offset, first_delivered_offset,
};
use crate::analysis::retention::{downtime, newest_record_timestamp};
use crate::format::layout::DirSuffix;
use crate::history::written_ms;
use crate::ids;
use crate::startup::StartupContext;
use crate::startup::segment::LogSegment;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::ReadError;
use storescope_model::broker::advisor::SimulatedStartup;
use storescope_model::contents::consumer_offsets::ConsumerOffsets;
use storescope_model::facts;
use storescope_model::result::destruction::{Deletion, Destruction};
use storescope_model::retention::{DeletionReason, Downtime, RetentionForecast};
use storescope_model::{Finding, Severity};

/// What the forecast of retention means for the advice.
#[derive(Default)]
pub(super) struct Expiry {
    /// Present if retention deletes records that a broker which never stopped would have delivered.
    pub cost_of_downtime: Option<Finding>,
    /// The records of each partition that expire unread for a group that was keeping up.
    pub unread: Vec<Deletion>,
    /// Present if the files show that the broker ran with limits that the input does not have.
    pub doubt: Option<Finding>,
}

pub(super) fn assess_expiry(
    trial: &SimulatedStartup<'_>,
    loaded: &LoadedBroker,
    forecast: &RetentionForecast,
    offsets: &ConsumerOffsets,
) -> Result<Expiry, ReadError> {
    let mut expiry = Expiry::default();
    let (Some(finding), Some(stage), Some(now)) = (
        forecast.findings.first(),
        trial.started.stages.first(),
        trial.time_ms,
    ) else {
        return Ok(expiry);
    };
    let progress = &mut |_| {};
    let mut broker = loaded.context_for_reading(trial.edited, &stage.after, progress);
    let downtime = downtime(&mut broker, loaded, now);
    let mut committed: BTreeMap<(&str, i32), Vec<i64>> = BTreeMap::new();
    for row in &offsets.groups {
        committed
            .entry((&row.topic, row.queue_id))
            .or_default()
            .extend(row.consumer_offset);
    }
    let knows_limits = loaded.knows_topic_settings && !trial.asked.settings.is_empty();
    for log in loaded
        .partitions
        .iter()
        .filter(|log| log.name.mark == DirSuffix::None)
    {
        let deletions = Deletions {
            log,
            forecast,
            downtime,
        };
        let is_overdue = deletions.are_overdue(&mut broker);
        let groups = committed.get(&(log.name.topic.as_str(), log.name.partition));
        let unread = deletions.lost_to_outage(&mut broker, groups.map_or(&[], Vec::as_slice))?;
        if is_overdue && knows_limits || unread.is_some() {
            let cost = finding.clone().caused_by_downtime();
            expiry.unread.extend(unread.map(|offsets| Deletion {
                cause: cost.clone(),
                log: log.dir.clone(),
                identity: [offsets.start, offsets.end],
                destroyed: Destruction::expiring(pos_of(offsets.end.saturating_sub(offsets.start))),
            }));
            expiry.cost_of_downtime = Some(cost);
        }
        if is_overdue && expiry.doubt.is_none() {
            let facts = facts! { path = &log.dir };
            expiry.doubt = Some(
                Finding::new(ids::RETENTION_OVERDUE, Severity::Info, None, facts).into_history(),
            );
        }
    }
    expiry.doubt.take_if(|_| expiry.cost_of_downtime.is_some());
    Ok(expiry)
}

/// The segments of one log that retention deletes.
struct Deletions<'a> {
    log: &'a ServedPartition,
    forecast: &'a RetentionForecast,
    downtime: Downtime,
}

impl Deletions<'_> {
    fn segments(&self, reason: DeletionReason) -> impl Iterator<Item = &LogSegment> {
        self.log
            .segments
            .values()
            .map(Box::as_ref)
            .filter(move |segment| {
                let deletion = self.forecast.files.get(&segment.path());
                deletion.is_some_and(|deletion| deletion.because == reason)
            })
    }

    /// Returns true if a broker with these settings would have deleted the segments long before it
    /// stopped. The limits in the metadata cannot have changed since then.
    fn are_overdue(&self, broker: &mut StartupContext<'_>) -> bool {
        let limits = broker.settings.retention(&self.log.name.topic);
        let oldest = self.segments(DeletionReason::Age).next();
        // The time 0 comes from a damaged index, which has a finding of its own.
        let written = oldest
            .and_then(|segment| newest_record_timestamp(broker, segment))
            .filter(|time| *time > 0);
        // The records of a backfill have expired when they arrive.
        let arrived =
            oldest.and_then(|it| written_ms(broker.store, &it.path(), self.downtime.stopped));
        let written = written.map(|time| time.max(arrived.unwrap_or(time)));
        let excess = self.segments(DeletionReason::Size).count();
        !limits.is_ms_overridden
            && written.is_some_and(|time| self.downtime.is_overdue(time, limits.ms))
            || !limits.is_bytes_overridden && excess > 1 && excess > self.log.segments.len() / 2
    }

    /// Returns the offsets that expire unread for a group that was keeping up. A log does not grow
    /// during an outage, so its size limit does not count.
    fn lost_to_outage(
        &self,
        broker: &mut StartupContext<'_>,
        committed: &[i64],
    ) -> Result<Option<Range<i64>>, ReadError> {
        let Some(last) = self.segments(DeletionReason::Age).last() else {
            return Ok(None);
        };
        let mut log = self.log.clone();
        let kept = log.segments.keys().find(|base| **base > last.base_offset);
        let expiring = log.start..kept.copied().unwrap_or(log.end);
        let unread = committed.iter().filter(|offset| expiring.contains(offset));
        for &offset in BTreeSet::from_iter(unread) {
            // A group has read everything if only the markers of transactions follow its offset.
            let next = first_delivered_offset(broker, &mut log, offset)?.unwrap_or(offset);
            if next >= expiring.end {
                break;
            }
            let waiting_since = batch_timestamp_at_offset(broker, &mut log, next)?;
            if (self.downtime).is_to_blame(waiting_since.filter(|time| *time > 0)) {
                return Ok(Some(next..expiring.end));
            }
        }
        Ok(None)
    }
}
