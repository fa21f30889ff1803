//! Finds the transactional producers that cannot continue, because their coordinator has lost its
//! newest records and hands out an epoch that a partition has left behind.
//!
//! The partition refuses both the records and the markers of such an epoch. The coordinator then
//! never completes the transaction, and answers every later request for that transactional id with
//! `CONCURRENT_TRANSACTIONS`. Another id gets another producer id, which no partition knows.

use crate::analysis::consumer::{LoadedBroker, ServedPartition};
use crate::analysis::coordinator_log::{TransactionCoordinatorLog, TransactionDecision};
use crate::ids;
use storescope_bytes::store::ReadError;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Location, Severity};

/// Returns one finding for all blocked producers.
pub(super) fn blocked_producers_finding(
    coordinator: &TransactionCoordinatorLog<'_>,
    loaded: &LoadedBroker,
) -> Result<Option<Finding>, ReadError> {
    let served = loaded.partitions.iter().filter(|log| !log.is_stray);
    let logs = Vec::from_iter(served.filter(|log| !log.transaction_epochs.is_empty()));
    // Another node's copy of the coordinator's log may have the newer records.
    if logs.is_empty() || !loaded.is_only_transaction_coordinator {
        return Ok(None);
    }
    let mut blocked = Vec::new();
    for (id, producer) in coordinator.producers()? {
        if let Some(latest) = (coordinator.transactions_of(*producer)?).and_then(<[_]>::last)
            && let Some(log) = logs.iter().find(|log| refuses(log, *producer, latest))
        {
            blocked.push((id.as_str(), &log.dir));
        }
    }
    Ok(blocked.first().map(|(id, dir)| {
        let all = Vec::from_iter(blocked.iter().map(|(id, _)| *id));
        let facts = facts! {
            id = Fact::text(*id),
            ids = Fact::text(all.join(", ")),
            n = all.len(),
            path = *dir,
        };
        let place = Some(Location::whole(dir, 0));
        Finding::new(ids::K_PRODUCER_BLOCKED, Severity::Warning, place, facts)
    }))
}

/// Returns true if `log` refuses the marker that ends the `latest` transaction, or else the first
/// record of the producer's next session.
fn refuses(log: &ServedPartition, producer: i64, latest: &TransactionDecision) -> bool {
    let is_ongoing = !latest.is_complete && latest.commit.is_none();
    // An abort by the coordinator and a new session each raise the epoch by one.
    let marker_epoch = latest.epoch.saturating_add(is_ongoing.into());
    let epoch = match !latest.is_complete && latest.includes_partition(&log.name) {
        true => marker_epoch,
        false => marker_epoch.saturating_add(1),
    };
    log.transaction_epochs.get(&producer) > Some(&epoch)
}
