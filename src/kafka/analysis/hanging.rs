//! Finds transactions that are open in a partition after startup although the coordinator has
//! finished with them or has lost them.
//!
//! The coordinator will write no marker for these transactions. Each one either blocks
//! `read_committed` consumers, or is committed or aborted together with the producer's next
//! transaction.

use super::consumer::{LoadedBroker, OpenTransaction, ServedPartition};
use super::coordinator_log::TransactionCoordinatorLog;
use crate::facts;
use crate::kafka::ids;
use crate::model::result::effects::ReplicationRole;
use crate::model::result::partition::PartitionFate;
use crate::model::{Fact, Finding, Hazard, Location, Severity};
use crate::store::{ReadError, Store};
use std::collections::BTreeSet;

/// The id of the finding about a hanging transaction.
pub(crate) const FINDING: &str = ids::K_MARKER_LOST;

/// Returns one finding for each hanging transaction. `recovered` is the directory after startup.
pub(crate) fn hanging_transaction_findings(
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
            let hangs = match coordinator_after.will_end(open, &log.name, is_truncated)? {
                Some(will_end) => !will_end,
                // Either the coordinator has lost the producer, or it is on another node.
                None => {
                    loaded.is_only_transaction_coordinator
                        || coordinator_before.transactions_of(open.producer)?.is_some()
                }
            };
            findings.extend(hangs.then(|| hanging_transaction_finding(open, log)));
        }
    }
    Ok(findings)
}

/// Removes the warnings of a transaction that has been open for too long from `of_consumers`, in
/// the partitions where `of_recovery` gives the cause.
pub(crate) fn drop_symptoms(of_consumers: &mut Vec<Finding>, of_recovery: &[Finding]) {
    let is_explained = |it: &Finding| {
        (of_recovery.iter()).any(|cause| cause.id == FINDING && cause.place == it.place)
    };
    of_consumers.retain(|it| it.id != ids::K_TRANSACTION_HANGS || !is_explained(it));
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

fn hanging_transaction_finding(open: &OpenTransaction, log: &ServedPartition) -> Finding {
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
        FINDING,
        Severity::Warning,
        Some(Location::whole(&log.dir, 0)),
        facts,
    );
    finding.hazard = Some(Hazard::default());
    finding
}
