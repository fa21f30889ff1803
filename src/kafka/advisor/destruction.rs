//! Finds the intact records that a Kafka startup destroys: by truncating a log, by deleting a stray
//! partition, or by retention that a wrong time index misleads.

use super::segments::SegmentChecks;
use crate::broker::RecoveryResult;
use crate::broker::advisor::LossSearch;
use crate::decode::num::pos_of;
use crate::kafka::analysis::consumer::{LoadedBroker, ServedPartition};
use crate::kafka::analysis::{metadata, retention};
use crate::kafka::format::layout;
use crate::kafka::repairs;
use crate::recovery::Fact;
use crate::recovery::result::destruction::Destruction;
use crate::recovery::result::effects::ReplicationRole;
use crate::recovery::result::losses::Loss;
use crate::recovery::retention::DeletionReason;
use crate::store::{ReadError, Store};
use std::collections::BTreeSet;

/// Returns what `recovery` destroys. Retention is simulated only for a known startup time.
pub(super) fn destruction(
    store: &Store,
    recovery: &RecoveryResult,
    loaded: &LoadedBroker,
    time_ms: Option<i64>,
    search: LossSearch<'_>,
) -> Result<Destruction, ReadError> {
    let mut destruction = Destruction::default();
    add_lost_records(&mut destruction, recovery, loaded, search)?;
    if !loaded.has_other_controllers
        && let Some(finding) = metadata::truncation_finding(&recovery.outcome.partitions)
    {
        let number = |name| finding.facts.get(name).and_then(Fact::as_number);
        let [end, offsets] = ["end", "offsets"].map(|name| number(name).unwrap_or(0));
        destruction.metadata_records = pos_of(offsets);
        destruction.identify(layout::METADATA_DIR, &[end, offsets]);
    }
    if let Some(time_ms) = time_ms.filter(|_| !recovery.outcome.end.fails()) {
        add_early_expiry(&mut destruction, store, recovery, loaded, time_ms)?;
    }
    Ok(destruction)
}

/// Adds the truncated records, and those of stray partitions if the release deletes them.
fn add_lost_records(
    destruction: &mut Destruction,
    recovery: &RecoveryResult,
    loaded: &LoadedBroker,
    search: LossSearch<'_>,
) -> Result<(), ReadError> {
    let is_deleted = |log: &&ServedPartition| {
        log.is_stray && !loaded.policy.knows_stray && !loaded.history.retired.contains(&log.dir)
    };
    let deleted = loaded.partitions.iter().filter(is_deleted);
    let deleted = BTreeSet::from_iter(deleted.map(|log| &log.dir));
    let mut partitions = recovery.outcome.partitions.iter();
    if deleted.is_empty() && partitions.all(|log| log.cut_readable.bytes == 0) {
        return Ok(());
    }
    search(&mut |loss: Loss| {
        let is_in_deleted_log = || {
            loss.readable && !loss.refetched && deleted.contains(&repairs::partition_dir_of(&loss))
        };
        if Destruction::is_truncation(&loss) || is_in_deleted_log() {
            destruction.add_loss(&loss);
            if loss.topic == layout::GROUPS_TOPIC {
                let total = destruction
                    .committed_offsets
                    .saturating_add(loss.messages());
                destruction.committed_offsets = total;
            }
        }
    })
}

/// Adds the segments that retention deletes only because their time index is wrong. Each offset
/// counts as one record.
fn add_early_expiry(
    destruction: &mut Destruction,
    store: &Store,
    recovery: &RecoveryResult,
    loaded: &LoadedBroker,
    time_ms: i64,
) -> Result<(), ReadError> {
    let forecast = retention::predict_retention_deletions(store, recovery, time_ms);
    if forecast.log_files_deleted() == 0 {
        return Ok(());
    }
    let expires =
        |path| forecast.files.get(&path).map(|it| it.because) == Some(DeletionReason::Age);
    let checks = SegmentChecks::run(store, store, recovery, loaded)?;
    for misdated in &checks.misdated {
        let Some(log) = loaded.partitions.iter().find(|log| log.dir == misdated.dir) else {
            continue;
        };
        let base = misdated.base_offset;
        let end = (log.segments.keys().copied().find(|next| *next > base)).unwrap_or(log.end);
        // Every misdated segment is in the token, because the time decides which of them expire.
        destruction.identify(log.dir.as_str(), &[base, end]);
        let max_age_ms = loaded.settings.retention(&log.name.topic).max_age_ms();
        let is_early =
            max_age_ms.is_some_and(|age| time_ms.saturating_sub(misdated.newest_ms) <= age);
        let segment = log.segments.get(&base);
        if is_early
            && log.replication != ReplicationRole::Follower
            && segment.is_some_and(|segment| expires(segment.path()))
        {
            let records = pos_of(end.saturating_sub(base.max(log.start)));
            destruction.user_messages = destruction.user_messages.saturating_add(records);
        }
    }
    Ok(())
}
