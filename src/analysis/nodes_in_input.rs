//! Compares the nodes whose stores or summary files are all in one input.

use super::{Analysis, ClusterNode};
use crate::broker::RecoveryOptions;
use crate::cluster::peer::{InProcess, Peer, Result, Saved, as_peers};
use crate::cluster::summary::NodeSummary;
use crate::cluster::{compare_peers, unread};
use crate::contents::replicas::ReplicaComparison;
use crate::contents::rows::Explanation;
use crate::facts;
use crate::model::{Fact, Progress};
use crate::store::{Store, read_at_most};

/// A summary file names its format within this many bytes.
const HEAD_BYTES: u64 = 1024;
/// A summary file is one of the given files, or is in a given folder.
const MAX_DEPTH: usize = 2;

/// Compares the stores and the summaries among `files`, with each node's own problems.
pub(crate) fn compare_stores(
    files: Store,
    options: &RecoveryOptions,
    progress: &mut dyn FnMut(Progress),
) -> Result<ReplicaComparison> {
    let mut summaries = summaries_in(&files)?;
    let mut stores = Vec::new();
    for (name, analysis) in Analysis::nodes_from_files(files, options, progress) {
        let mut node = ClusterNode::new(&name, analysis, progress)?;
        stores.push(InProcess::new(&name, move |request| {
            node.answer(request, &mut drop)
        }));
    }
    let mut peers = as_peers(&mut stores);
    peers.extend(as_peers(&mut summaries));
    compare_peers(&mut peers)
}

/// Compares the summaries among `files`, if there are any.
pub(crate) fn compare_summaries(files: &Store) -> Result<Option<ReplicaComparison>> {
    match summaries_in(files)?.as_mut_slice() {
        [] => Ok(None),
        [only] => Err(Explanation::new(
            "one-summary",
            facts! { path = Fact::path(only.name()) },
        )),
        summaries => compare_peers(&mut as_peers(summaries)).map(Some),
    }
}

fn summaries_in(files: &Store) -> Result<Vec<Saved>> {
    let mut summaries = Vec::new();
    for (path, file) in files.files() {
        let name = path.as_str();
        let read =
            |length| read_at_most(&**file, 0, length).map_err(|error| unread(error.in_file(name)));
        if name.split('/').count() <= MAX_DEPTH && NodeSummary::is_start_of_file(&read(HEAD_BYTES)?)
        {
            let summary = NodeSummary::from_json(name, &read(file.size())?)?;
            summaries.push(Saved {
                name: name.to_owned(),
                summary,
            });
        }
    }
    Ok(summaries)
}
