//! Works out what the cluster lacks without the nodes that will never return.
//!
//! A node that restarts after a crash leaves the in-sync and the eligible replicas of its
//! partitions. A dead node can then be the only one left there, and the controller waits for it
//! (`PartitionChangeBuilder#electLeader`).

use super::survey::Survey;
use super::wiped_quorum::voter_ids;
use crate::contents::replicas::GoneNodes;
use crate::contents::rows::Explanation;
use crate::facts;
use crate::model::Fact;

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
    Ok(gone)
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
