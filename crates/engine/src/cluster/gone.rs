//! Works out what the cluster lacks without the nodes that will never return.
//!
//! A node that restarts after a crash leaves the in-sync and the eligible replicas of its
//! partitions. A dead node can then be the only one left there, and the controller waits for it
//! (`PartitionChangeBuilder#electLeader`).

use super::survey::{SharedLog, Survey};
use super::unflushed::last_time;
use super::wiped_quorum::{absent_majority, voter_ids};
use std::collections::BTreeMap;
use storescope_model::Fact;
use storescope_model::contents::replicas::{GoneNodes, IdentityKind};
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;

/// Fails if the metadata knows no node with one of the IDs, which is then probably mistyped.
pub(super) fn assess(survey: &Survey) -> Result<GoneNodes, Explanation> {
    if survey.gone.is_empty() {
        return Ok(GoneNodes::default());
    }
    ensure_known(survey)?;
    let is_gone = |id: &String| survey.gone.contains(id);
    let mut gone = GoneNodes {
        ids: survey.gone.iter().cloned().collect(),
        lacks_majority: lacks_majority(survey),
        lacks_master: survey.lacks_master && survey.unnamed_absent_nodes == 0,
        lacks_slave: matches!(survey.nodes.as_slice(), [only] if only.waits_for_slave),
        ..GoneNodes::default()
    };
    for (name, assignment) in &survey.assignments {
        if assignment.replicas.iter().all(is_gone) {
            gone.lost.push(name.clone());
        } else if assignment.electable.iter().any(is_gone) {
            gone.waiting.push(name.clone());
        }
    }
    // ZooKeeper has the in-sync replicas, so the files rule out no partition.
    if survey.assignments.is_empty() && survey.nodes.iter().any(|node| node.has_partitions) {
        let partitions = survey.logs.iter();
        let partitions = partitions.filter(|log| !log.has(|info| info.is_metadata));
        gone.waiting = partitions.map(|log| log.name.clone()).collect();
    }
    add_stale_logs(survey, &mut gone);
    gone.unwritable = unwritable_partitions(survey);
    Ok(gone)
}

/// Equal copies show only that the remaining nodes agree. If none of them was in sync, the node
/// that is gone has acknowledged messages on its own.
fn add_stale_logs(survey: &Survey, gone: &mut GoneNodes) {
    // A broker that was down has not learnt that it left the in-sync replicas.
    let is_current = !gone.lacks_majority && absent_majority(survey).is_empty();
    for name in &gone.waiting {
        let assignment = survey.assignments.get(name).filter(|_| is_current);
        match assignment.and_then(|assignment| assignment.complete.as_ref()) {
            Some(ids) if ids.iter().any(|id| !survey.gone.contains(id)) => {}
            Some(_) => gone.stale.push(name.clone()),
            None => gone.possibly_stale.push(name.clone()),
        }
    }
    // A RocketMQ slave's files never show how far its master had come.
    let mut identities = survey.nodes.iter().filter_map(|node| node.unique_id());
    if gone.lacks_master || identities.any(|(kind, _)| kind == IdentityKind::BrokerIdentity) {
        let logs = survey.logs.iter().filter(|log| !log.is_dledger);
        let has_partitions = survey.nodes.iter().any(|node| node.has_partitions);
        let names = logs.filter(|_| !has_partitions).map(|log| log.name.clone());
        gone.possibly_stale.extend(names);
    }
    let logs: BTreeMap<_, _> = survey.logs.iter().map(|log| (&log.name, log)).collect();
    let stale = gone.stale.iter().chain(&gone.possibly_stale);
    let stale = stale.map(|name| logs.get(name).copied());
    let of_users = stale.filter(|log| !log.is_some_and(is_internal));
    gone.stale_from_ms = of_users.map(|log| last_time(log?)).min().flatten();
}

fn is_internal(log: &SharedLog) -> bool {
    log.copies.iter().any(|copy| copy.log.is_internal)
}

/// Returns the partitions that `Partition#appendRecordsToLeader` will refuse `acks=all` writes for,
/// each with the number of its remaining replicas.
fn unwritable_partitions(survey: &Survey) -> Vec<(String, usize)> {
    let by_settings = survey.nodes.iter().map(|node| node.membership.min_in_sync);
    let default = by_settings.max().flatten().unwrap_or(1);
    let assigned = survey.assignments.iter().map(|(name, assignment)| {
        let replicas = &assignment.replicas;
        let remaining = replicas.iter().filter(|id| !survey.gone.contains(*id));
        let needed = assignment.min_in_sync.unwrap_or(default);
        (name, remaining.count(), needed.min(replicas.len()))
    });
    // ZooKeeper has the assignments, so the copies on these nodes stand for the replicas.
    let logs = survey.logs.iter().filter(|_| survey.assignments.is_empty());
    let partitions = logs.filter(|log| !log.has(|info| info.is_metadata));
    let unassigned = partitions.map(|log| (&log.name, log.copies.len(), default));
    (assigned.chain(unassigned))
        .filter(|(_, remaining, needed)| (1..*needed).contains(remaining))
        .map(|(name, remaining, _)| (name.clone(), remaining))
        .collect()
}

fn ensure_known(survey: &Survey) -> Result<(), Explanation> {
    let mut known = voter_ids(&survey.nodes);
    known.extend(survey.assignments.values().flat_map(|it| &it.replicas));
    match survey.gone.iter().find(|id| !known.contains(id)) {
        Some(id) if !survey.assignments.is_empty() => {
            let known: Vec<_> = known.into_iter().map(String::as_str).collect();
            let facts = facts! { id = Fact::word(id.clone()), ids = known.join(", ") };
            Err(Explanation::new("gone-is-unknown", facts))
        }
        _ => Ok(()),
    }
}

fn lacks_majority(survey: &Survey) -> bool {
    let (voters, gone) = if survey.nodes.iter().any(|node| node.is_dledger()) {
        let present = survey
            .nodes
            .len()
            .saturating_add(survey.unnamed_absent_nodes);
        (present.saturating_add(survey.gone.len()), survey.gone.len())
    } else {
        let ids = voter_ids(&survey.nodes);
        let gone = ids.iter().filter(|id| survey.gone.contains(**id));
        (ids.len(), gone.count())
    };
    gone > 0 && voters.saturating_sub(gone) <= voters / 2
}
