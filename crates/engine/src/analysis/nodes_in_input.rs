//! Compares the nodes whose stores or summary files are all in one input.

use super::summary_files::{read_expanded_summaries, read_summary, summary_files};
use super::{Analysis, ClusterNode};
use crate::cluster::compare_remaining_peers;
use storescope_model::broker::RecoveryOptions;

use crate::cluster::peer::{InProcess, Peer, Result, Saved, as_peers};
use crate::cluster::quick::{compare_quickly, read_all};
use crate::input::{NamedFile, SUPPORTED, files_named_as_summaries};
use std::collections::BTreeSet;
use storescope_bytes::store::Store;
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;
use storescope_model::{Fact, Progress};
use storescope_view::capsule;
use storescope_view::cluster::shared::SharedCluster;

/// The stores of several nodes, each with the name of its folder, and the summaries of others.
type StoresAndSummaries = (Vec<(String, Analysis)>, Vec<Saved>);

/// Opens every node among `files`. An archive is expanded only once.
pub fn open_nodes_and_summaries(
    files: Store,
    options: &RecoveryOptions,
    progress: &mut dyn FnMut(Progress),
) -> Result<StoresAndSummaries> {
    let (expanded, analyses) = open_nodes(files, options, progress);
    Ok((analyses, read_expanded_summaries(&expanded)?))
}

/// Opens the capsule of a cluster, if `files` are one.
pub fn open_saved_cluster(files: Store) -> Option<std::result::Result<SharedCluster, String>> {
    capsule::cluster::open(&SUPPORTED.expand_archives(files, &mut drop).0)
}

/// Returns `files` with their archives expanded, and the nodes among them.
fn open_nodes(
    files: Store,
    options: &RecoveryOptions,
    progress: &mut dyn FnMut(Progress),
) -> (Store, Vec<(String, Analysis)>) {
    let (expanded, findings) = SUPPORTED.expand_archives(files, progress);
    let nodes = SUPPORTED.open_expanded_nodes(&expanded, &findings, options);
    (expanded, Analysis::of_nodes(nodes, options))
}

/// Compares the stores and the summaries among `files`, with each node's own problems.
pub(crate) fn compare_nodes_in(
    files: Store,
    options: &RecoveryOptions,
    gone: &BTreeSet<String>,
    progress: &mut dyn FnMut(Progress),
) -> Result<ReplicaComparison> {
    let is_quick = false;
    with_nodes_in(files, options, is_quick, progress, &|peers| {
        compare_remaining_peers(peers, gone)
    })
}

/// Like [`compare_nodes_in`], without the old files of large logs. The flag is true if there are
/// any, so that the result is provisional.
pub(crate) fn compare_nodes_quickly_in(
    files: Store,
    options: &RecoveryOptions,
    gone: &BTreeSet<String>,
    progress: &mut dyn FnMut(Progress),
) -> Result<(ReplicaComparison, bool)> {
    let is_quick = true;
    with_nodes_in(files, options, is_quick, progress, &|peers| {
        if let Some(comparison) = compare_quickly(peers, gone)? {
            return Ok((comparison, true));
        }
        read_all(peers)?;
        Ok((compare_remaining_peers(peers, gone)?, false))
    })
}

/// The stores of several nodes, and the unread summary files of others.
type StoresAndSummaryFiles = (Vec<(String, Analysis)>, Vec<NamedFile>);

/// Returns the nodes among `files`. A comparison has them in the same order, the stores first.
pub(crate) fn stores_and_summary_files(
    files: Store,
    options: &RecoveryOptions,
    progress: &mut dyn FnMut(Progress),
) -> Result<StoresAndSummaryFiles> {
    let (expanded, mut analyses) = open_nodes(files.clone(), options, progress);
    let mut summaries = files_named_as_summaries(&expanded);
    if analyses.is_empty() {
        let analysis = Analysis::from_files(files.clone(), options, progress).map_err(|why| {
            Explanation::new(
                "failed",
                facts! { node = Fact::path(files.name()), why = why.to_string() },
            )
        })?;
        summaries = summary_files(summaries, analysis.opened());
        if !analysis.opened().stores.is_empty() {
            analyses.push((analysis.store().name().to_owned(), analysis));
        }
    }
    Ok((analyses, summaries))
}

fn with_nodes_in<T>(
    files: Store,
    options: &RecoveryOptions,
    is_quick: bool,
    progress: &mut dyn FnMut(Progress),
    compare: &dyn Fn(&mut [&mut dyn Peer]) -> Result<T>,
) -> Result<T> {
    let (analyses, summaries) = stores_and_summary_files(files, options, progress)?;
    let mut saved = summaries
        .iter()
        .map(read_summary)
        .collect::<Result<Vec<_>>>()?;
    if let ([only], []) = (&saved[..], &analyses[..]) {
        return Err(Explanation::new(
            "one-summary",
            facts! { path = Fact::path(&only.name) },
        ));
    }
    let mut stores = Vec::new();
    for (name, analysis) in analyses {
        let mut node = ClusterNode::new(&name, analysis.with_quick(is_quick), progress)?;
        stores.push(InProcess::new(&name, move |request| {
            node.answer(request, &mut drop)
        }));
    }
    let mut peers = as_peers(&mut stores);
    peers.extend(as_peers(&mut saved));
    compare(&mut peers)
}
