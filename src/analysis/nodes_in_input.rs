//! Compares the nodes whose stores or summary files are all in one input.

use super::{Analysis, ClusterNode};
use crate::broker::RecoveryOptions;
use crate::cluster::peer::{InProcess, Result, Saved, as_peers};
use crate::cluster::summary::NodeSummary;
use crate::cluster::{compare_peers, unread};
use crate::contents::replicas::ReplicaComparison;
use crate::contents::rows::Explanation;
use crate::facts;
use crate::input::{NamedFile, OpenedStore, SUPPORTED, files_named_as_summaries};
use crate::model::{Fact, Progress};
use crate::store::{Store, read_at_most};

/// A summary file is one of the given files, or is in a given folder.
const MAX_DEPTH: usize = 2;

/// Compares the stores and the summaries among `files`, with each node's own problems.
pub(crate) fn compare_nodes_in(
    files: Store,
    options: &RecoveryOptions,
    progress: &mut dyn FnMut(Progress),
) -> Result<ReplicaComparison> {
    let (expanded, _) = SUPPORTED.expand_archives(files.clone(), progress);
    let mut summaries = files_named_as_summaries(&expanded);
    let mut analyses = Analysis::nodes_from_files(expanded, options, progress);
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
        let mut node = ClusterNode::new(&name, analysis, progress)?;
        stores.push(InProcess::new(&name, move |request| {
            node.answer(request, &mut drop)
        }));
    }
    let mut peers = as_peers(&mut stores);
    peers.extend(as_peers(&mut saved));
    compare_peers(&mut peers)
}

/// Returns the summary files in an input. Beside a store they are known by their names, because a
/// look into each of its files would be slow.
pub(crate) fn summary_files(by_name: Vec<NamedFile>, opened: &OpenedStore) -> Vec<NamedFile> {
    if !opened.stores.is_empty() || opened.capsule.is_some() {
        return by_name;
    }
    // An unreadable file is kept, so that the comparison reports it and does not leave a node out.
    let heads = named_files(&opened.store)
        .filter(|(name, _)| name.split('/').count() <= MAX_DEPTH)
        .map(|named| (read_at_most(&*named.1, 0, NodeSummary::HEAD_BYTES), named));
    let is_other = |head: &Vec<u8>| !NodeSummary::is_start_of_file(head);
    let found: Vec<_> = heads
        .filter(|(head, _)| !head.as_ref().is_ok_and(is_other))
        .collect();
    if found.iter().all(|(head, _)| head.is_err()) {
        return Vec::new();
    }
    found.into_iter().map(|(_, named)| named).collect()
}

fn named_files(input: &Store) -> impl Iterator<Item = NamedFile> {
    input
        .files()
        .map(|(path, file)| (path.to_string(), file.clone()))
}

fn read_summary((name, file): &NamedFile) -> Result<Saved> {
    let bytes =
        read_at_most(&**file, 0, file.size()).map_err(|error| unread(error.in_file(name)))?;
    Ok(Saved {
        name: name.clone(),
        summary: NodeSummary::from_json(name, &bytes)?,
    })
}
