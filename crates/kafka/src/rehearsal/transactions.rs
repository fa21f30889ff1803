//! Finds transactions that are open in a partition after startup although the coordinator has
//! finished with them or has lost them.
//!
//! The coordinator will write no marker for these transactions. Each one either blocks
//! `read_committed` consumers, or is committed or aborted together with the producer's next
//! transaction.
//!
//! A coordinator that has lost only its decision does end the transaction, but always aborts it.

use super::producers::blocked_producers_finding;
use crate::analysis::consumer::{LoadedBroker, OpenTransaction, ServedPartition};
use crate::analysis::coordinator_log::{TransactionCoordinatorLog, TransactionDecision};
use crate::format::record;
use crate::ids;
use crate::startup::batches::BatchReader;
use crate::startup::none_if_thrown;
use std::collections::BTreeSet;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::facts;
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::partition::PartitionFate;
use storescope_model::{Fact, Finding, Hazard, Location, Severity};

/// Returns one finding for each transaction that hangs, or whose commit is undone, and one for the
/// blocked producers. `recovered` is the directory after startup.
pub(super) fn transaction_findings(
    original: &Store,
    recovered: &Store,
    loaded: &LoadedBroker,
    fates: &[PartitionFate],
) -> Result<Vec<Finding>, ReadError> {
    let partitions = &loaded.partitions;
    let coordinator_before = TransactionCoordinatorLog::new(original);
    let served = without_stray_only_copies(recovered, partitions);
    let coordinator_after = TransactionCoordinatorLog::new(&served);
    let mut findings = Vec::new();
    for log in partitions {
        if log.open_transactions.is_empty() || log.is_stray {
            continue;
        }
        let is_truncated =
            (fates.iter()).any(|fate| fate.name == log.dir.as_str() && fate.cut_bytes() > 0);
        if !is_missing_marker_conclusive(log, is_truncated) {
            continue;
        }
        for open in &log.open_transactions {
            let hangs = match coordinator_after.will_end(loaded, open, &log.name, is_truncated)? {
                Some(will_end) => !will_end,
                // Either the coordinator has lost the producer, or it is on another node.
                None => {
                    loaded.is_only_transaction_coordinator
                        || coordinator_before.transactions_of(open.producer)?.is_some()
                }
            };
            if hangs {
                let mut finding = transaction_finding(ids::K_MARKER_LOST, open, log);
                finding.facts.extend(open.facts_for_abort(loaded));
                findings.push(finding);
            } else if is_commit_undone(recovered, loaded, &coordinator_after, log, open)? {
                findings.push(undone_commit_finding(open, log));
            }
        }
    }
    findings.extend(blocked_producers_finding(&coordinator_after, loaded)?);
    Ok(findings)
}

/// Returns true if the coordinator takes the transaction that is `open` in `own` for undecided,
/// although another partition has its COMMIT marker. The times compare only if this node has
/// written both.
fn is_commit_undone(
    recovered: &Store,
    loaded: &LoadedBroker,
    coordinator: &TransactionCoordinatorLog<'_>,
    own: &ServedPartition,
    open: &OpenTransaction,
) -> Result<bool, ReadError> {
    let latest = coordinator
        .transactions_of(open.producer)?
        .and_then(<[_]>::last);
    let is_undecided = |latest: &&TransactionDecision| {
        latest.commit.is_none() && !latest.is_complete && loaded.is_only_transaction_coordinator
    };
    let Some(ongoing) = latest.filter(is_undecided) else {
        return Ok(false);
    };
    // After an ordinary crash no partition is ahead of the coordinator, and no segment is read.
    let is_ahead = |log: &&ServedPartition| {
        let is_later =
            |it: &OpenTransaction| it.producer == open.producer && it.epoch > ongoing.epoch;
        let marker_ms = log.last_markers_ms.get(&open.producer);
        log.replication == ReplicationRole::OnlyCopy
            && ongoing.includes_partition(&log.name)
            && (marker_ms > Some(&ongoing.started_ms) || log.open_transactions.iter().any(is_later))
    };
    let outcome_in = |log| first_outcome_after(recovered, log, open.producer, ongoing.started_ms);
    for log in loaded.partitions.iter().filter(is_ahead) {
        if outcome_in(log)? == Some(true) {
            return Ok(outcome_in(own)?.is_none());
        }
    }
    Ok(false)
}

/// Returns true if the first marker of `producer` after `time_ms` is a commit, or `None` if the
/// two newest segments of `log` have no such marker.
fn first_outcome_after(
    recovered: &Store,
    log: &ServedPartition,
    producer: i64,
    time_ms: i64,
) -> Result<Option<bool>, ReadError> {
    for segment in log
        .segments
        .values()
        .skip(log.segments.len().saturating_sub(2))
    {
        let path = segment.path();
        let Some(file) = recovered.get(&path) else {
            continue;
        };
        let mut batches = BatchReader::new(&**file, &path, 0, file.size());
        while let Some(batch) = none_if_thrown(batches.next())?.flatten() {
            if !batch.is_control() || batch.header.producer_id().ok() != Some(producer) {
                continue;
            }
            let decoded = none_if_thrown(batches.records(&batch))?.unwrap_or_default();
            let later = decoded.records.first().filter(|it| it.timestamp > time_ms);
            if let Some(Ok(marker)) = later.map(record::end_marker) {
                return Ok(Some(!marker.aborts));
            }
        }
    }
    Ok(None)
}

/// Returns `store` without the stray partitions whose state no coordinator will load.
fn without_stray_only_copies(store: &Store, partitions: &[ServedPartition]) -> Store {
    let strays = partitions.iter().filter(|log| log.is_stray_only_copy());
    let stray_dirs = BTreeSet::from_iter(strays.map(|log| &log.dir));
    let mut served = store.clone();
    for (path, _) in store.files() {
        if stray_dirs.contains(&path.parent()) {
            served.remove(path);
        }
    }
    served
}

/// Returns true if this node has the only copy of the log or has just truncated it. A follower may
/// simply not have fetched the marker yet.
fn is_missing_marker_conclusive(log: &ServedPartition, is_truncated: bool) -> bool {
    match log.replication {
        ReplicationRole::OnlyCopy => true,
        ReplicationRole::Follower => false,
        ReplicationRole::Source | ReplicationRole::Elected | ReplicationRole::Unknown => {
            is_truncated
        }
    }
}

/// The transaction is the producer's last in `log`, so a filter without an end selects its records.
fn undone_commit_finding(open: &OpenTransaction, log: &ServedPartition) -> Finding {
    let (topic, partition) = (&log.name.topic, log.name.partition);
    let (producer, from) = (open.producer, open.first_offset);
    let filter = format!("topic:{topic} partition:{partition} producer:{producer} offset:{from}..");
    let mut finding = transaction_finding(ids::K_COMMIT_UNDONE, open, log);
    finding.facts.extend(facts! { filter = Fact::text(filter) });
    finding
}

fn transaction_finding(id: &str, open: &OpenTransaction, log: &ServedPartition) -> Finding {
    let facts = facts! {
        path = &log.dir,
        topic = Fact::topic(log.name.topic.as_str()),
        // Pass the numbers as text, so that they are printed without digit separators and can be
        // pasted into a command.
        partition = Fact::word(log.name.partition.to_string()),
        offset = Fact::word(open.first_offset.to_string()),
        producer = Fact::word(open.producer.to_string()),
    };
    let mut finding = Finding::new(
        id,
        Severity::Warning,
        Some(Location::whole(&log.dir, 0)),
        facts,
    );
    finding.hazard = Some(Hazard::default());
    finding
}
