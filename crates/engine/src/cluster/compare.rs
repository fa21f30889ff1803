//! Compares the logs of several nodes.

use super::differences::{CopiesComparison, are_known_replicas};
use super::history::Base;
use super::identity::same_nodes;
use super::local::LocalLogs;
use super::patches::{Damage, LogPlan};
use super::peer::{Detail, InProcess, Peer, as_peers};
use super::survey::Survey;
use super::wiped_quorum::{WipedQuorum, absent_majority};
use super::{gone, unflushed};
use crate::operations;
use std::collections::BTreeSet;
use storescope_bytes::store::Store;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::node_report::NodeReport;
use storescope_model::contents::replicas::{
    ComparedLog, ComparedNode, ReplicaComparison, ReplicaFix,
};
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;
use storescope_model::{Fact, Progress};

/// One node to compare.
pub struct Node {
    /// What the user calls the node.
    pub name: String,
    pub store: Store,
    /// The version and the settings of this node's broker.
    pub request: RecoveryOptions,
}

/// Compares the nodes of one RocketMQ broker group or one Kafka cluster. The text key of an error
/// is `nodes.<id>`.
pub fn compare(
    nodes: &[Node],
    progress: &mut dyn FnMut(Progress),
) -> Result<ReplicaComparison, Explanation> {
    let mut peers = Vec::new();
    for Node {
        name,
        store,
        request,
    } in nodes
    {
        let (with_state, reads_all) = (false, true);
        let started =
            operations::recover(store, request, with_state, progress).map_err(|error| {
                Explanation::new(
                    "unread",
                    facts! { path = Fact::path(name), why = error.to_string() },
                )
            })?;
        let mut logs =
            LocalLogs::after_startup((name, store, request), &started, reads_all, progress)?;
        peers.push(InProcess::new(name, move |request| logs.answer(request)));
    }
    compare_remaining_peers(&mut as_peers(&mut peers), &BTreeSet::new())
}

/// Like [`compare`], for nodes that may be on other hosts or in summary files. Those with the IDs
/// in `gone` will never return with their data.
pub fn compare_remaining_peers(
    peers: &mut [&mut dyn Peer],
    gone: &BTreeSet<String>,
) -> Result<ReplicaComparison, Explanation> {
    comparison_of(&Survey::take(peers, gone, |_| Detail::Problems)?)
}

pub(super) fn comparison_of(survey: &Survey) -> Result<ReplicaComparison, Explanation> {
    let (wiped_voters, is_wiped_minority, quorum_obstacle) = match WipedQuorum::find(survey) {
        Some(quorum) => (quorum.voters, quorum.is_minority, quorum.copy.err()),
        None => Default::default(),
    };
    let same_nodes = same_nodes(&survey.nodes, |nodes| survey.have_same_ends(nodes));
    if wiped_voters.is_empty()
        && same_nodes.is_empty()
        && survey.gone.is_empty()
        && survey.nodes.iter().all(|node| !node.lacks_directories)
        && survey.recreated.is_empty()
        && !(survey.nodes.iter()).any(|node| node.has_partitions && node.logs.is_empty())
        && survey.logs.iter().all(|log| log.copies.len() < 2)
    {
        return Err(Explanation::new("nothing-shared", facts! {}));
    }
    let results: Vec<_> = survey.logs.iter().map(CopiesComparison::of).collect();
    let is_unconfirmed = !are_known_replicas(&survey.nodes, results.iter());
    let worse_copies = count_worse_copies(survey.nodes.len(), results.iter());
    let mut logs = Vec::new();
    for (log, result) in survey.logs.iter().zip(&results) {
        if let Some(mut compared) = result.to_compared_log(&log.name, &worse_copies) {
            (compared.compared_from, compared.estimated) = (log.compared_from(), log.is_estimated);
            let unread = log.copies.iter().map(|copy| copy.log.unread_bytes);
            compared.unread_bytes = Some(unread.fold(0, u64::saturating_add)).filter(|n| *n > 0);
            if log.is_replicated() {
                compared.repair = LogPlan::of(log, Base::Newest, Damage::Keep).result;
                disregard_old_fork(&mut compared);
            }
            logs.push(compared);
        }
    }
    if is_unconfirmed {
        let diverged = logs.iter_mut().filter(|log| log.diverges_at.is_some());
        for copy in diverged.flat_map(|log| &mut log.nodes) {
            if copy.fix == ReplicaFix::Replace {
                copy.fix = ReplicaFix::Unknown;
            }
        }
    }
    let nodes = survey
        .names
        .iter()
        .zip(&survey.nodes)
        .enumerate()
        .map(|(index, (name, node))| ComparedNode {
            topics: user_topics_of(survey, index),
            name: name.clone(),
            starts: node.starts,
            running: node.is_running,
            held: node.is_held,
            host_went_down: node.host_went_down,
            lacks_directories: node.lacks_directories,
            unformatted: node.is_unformatted,
            has_empty_directory: node.has_empty_directory,
            interrupted: node.is_interrupted,
            report: report_of(survey, index),
        });
    Ok(ReplicaComparison {
        has_partitions: survey.nodes.iter().any(|node| node.has_partitions),
        nodes: nodes.collect(),
        logs,
        recreated: survey.recreated.clone(),
        is_unconfirmed,
        metadata_forks_at: results.iter().find_map(CopiesComparison::metadata_fork),
        wiped_voters,
        quorum_obstacle,
        absent_voters: absent_majority(survey),
        absent_nodes: survey.absent_nodes.iter().cloned().collect(),
        unnamed_absent_nodes: survey.unnamed_absent_nodes,
        is_membership_unknown: survey.is_membership_unknown(),
        same_nodes,
        is_wiped_minority,
        gone: gone::assess(survey)?,
        resend_from_ms: unflushed::resend_from_ms(survey),
        identity: (survey.nodes.iter()).find_map(|node| Some(node.unique_id()?.0)),
    })
}

/// A follower's own analysis does not look for its newest message, which its logs show.
fn report_of(survey: &Survey, node: usize) -> NodeReport {
    let report = survey.nodes.get(node).and_then(|node| node.report.clone());
    let mut report = report.unwrap_or_default();
    report.last_write_ms =
        (report.last_write_ms).or_else(|| unflushed::last_write_ms(survey, node));
    report
}

/// No repair replaces a copy for a fork after which it agrees with the others again.
fn disregard_old_fork(log: &mut ComparedLog) {
    let repair = &log.repair;
    for (node, copy) in log.nodes.iter_mut().enumerate() {
        let is_kept = repair.refusal.is_none() && !repair.loses_fork.contains(&node);
        if repair.old_fork.is_some() && is_kept && copy.fix == ReplicaFix::Replace {
            copy.fix = if repair.receives.contains(&node) {
                ReplicaFix::Fetch
            } else {
                ReplicaFix::None
            };
        }
    }
}

fn user_topics_of(survey: &Survey, node: usize) -> Option<usize> {
    let copies = survey.logs.iter().flat_map(|log| &log.copies);
    copies
        .filter(|copy| copy.node == node)
        .find_map(|copy| copy.log.info.user_topics)
}

/// Counts for each node the logs of which another node has a better copy. Among equally good copies
/// of a log, the node with the lowest count leads, so that one node leads all logs where possible.
fn count_worse_copies<'c>(
    node_count: usize,
    logs: impl Iterator<Item = &'c CopiesComparison> + Clone,
) -> Vec<usize> {
    (0..node_count)
        .map(|node| logs.clone().filter(|log| log.is_outranked(node)).count())
        .collect()
}
