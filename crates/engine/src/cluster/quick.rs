//! Compares nodes that have read only the ends of their large logs, and then has them read the
//! rest. The cluster is down meanwhile, so the first result is shown before the second is known.

use super::compare::compare_remaining_peers;
use super::peer::{Detail, Peer, Reply, Request, Result, ask_each};
use std::collections::BTreeSet;
use storescope_model::contents::replicas::ReplicaComparison;

/// Compares nodes that were opened with a quick scope. Returns `None` if [`read_all`] would not
/// take long, so that small stores are compared only once.
pub fn compare_quickly(
    peers: &mut [&mut dyn Peer],
    gone: &BTreeSet<String>,
) -> Result<Option<ReplicaComparison>> {
    let replies = ask_stores(peers, || Request::Summary(Detail::Entries))?;
    let is_partial = |reply: &Reply| matches!(reply, Reply::Summary(node) if node.is_partial() && node.has_large_log);
    if !replies.iter().any(|(_, reply)| is_partial(reply)) {
        return Ok(None);
    }
    compare_remaining_peers(peers, gone).map(Some)
}

/// Makes the nodes read all of their logs. No repair may have been staged on them.
pub fn read_all(peers: &mut [&mut dyn Peer]) -> Result<()> {
    ask_stores(peers, || Request::ReadAll).map(drop)
}

/// Asks every node except the summary files, which cannot read more.
fn ask_stores(
    peers: &mut [&mut dyn Peer],
    request: fn() -> Request,
) -> Result<Vec<(usize, Reply)>> {
    let is_store: Vec<_> = peers.iter().map(|peer| !peer.is_saved()).collect();
    ask_each(peers, |node| is_store.get(node)?.then(request))
}
