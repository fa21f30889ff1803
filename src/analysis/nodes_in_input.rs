//! Compares the nodes whose stores or summary files are all in one input.

use super::summary_files::{read_summary, summary_files};
use super::{Analysis, ClusterNode};
use crate::broker::RecoveryOptions;
use crate::cluster::compare_peers;
use crate::cluster::peer::{InProcess, Result, as_peers};
use crate::contents::replicas::ReplicaComparison;
use crate::contents::rows::Explanation;
use crate::facts;
use crate::input::{SUPPORTED, files_named_as_summaries};
use crate::model::{Fact, Progress};
use crate::store::Store;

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
