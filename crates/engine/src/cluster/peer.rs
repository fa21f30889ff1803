//! The requests that a node answers. None of them writes to a disk: changes are only staged.

use super::index::Cuts;
use super::summary::{LogSummary, NodeSummary};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use storescope_model::Fact;
use storescope_model::broker::replication::{EpochStarts, Patch, PieceOrigin, QuorumCopy};
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;

/// The text key of an error is `nodes.<id>`.
pub type Result<T> = std::result::Result<T, Explanation>;

/// A node, wherever it is. Requests and replies are separate, so that all nodes can work at once.
pub trait Peer {
    /// Returns what the user calls the node.
    fn name(&self) -> &str;

    fn send(&mut self, request: Request) -> Result<()>;

    fn receive(&mut self) -> Result<Reply>;

    /// Returns true for a summary file, which answers only [`Request::Summary`].
    fn is_saved(&self) -> bool {
        false
    }
}

#[derive(Debug, Serialize, Deserialize)]
pub enum Request {
    /// Describe the node with its staged changes.
    Summary(Detail),
    /// Read the files that a quick comparison has left out, and search them from now on.
    ReadAll,
    /// Describe these logs again, from an offset on and with their runs divided.
    Divide(BTreeMap<String, (i64, Cuts)>),
    /// Send the first entries of these ranges, or the next ones if there is no range.
    Donate(Vec<(String, Range<i64>)>),
    /// Keep these entries for a patch.
    Accept(Entries),
    Patch(BTreeMap<String, LogPatches>),
    /// Send a part of this file of the metadata, from this position.
    DonateMetadata(String, u64),
    /// Stage the accepted files of this copy of the metadata.
    AdoptMetadata(QuorumCopy),
    /// Say which of these logs the node's own repair would change if it had the only copy.
    Propose(BTreeSet<String>),
    /// List what stays lost in the logs `listed`, and stage that repair for those in `repaired`.
    Repair {
        listed: BTreeSet<String>,
        repaired: BTreeSet<String>,
    },
    /// Send a part of those lists, from this position.
    SendLists(u64),
    /// Choose the node's own repair, which must not change these logs.
    Plan(BTreeSet<String>, Detail),
}

/// How much a summary says.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Detail {
    /// Only the entries of the logs. No startup is simulated.
    Entries,
    Startup,
    /// Also the node's own problems.
    Problems,
    /// The same for a node that can fetch nothing, because all its replicas have the same entries.
    ProblemsOfEqualCopy,
    /// The same for the last node of a cluster, whatever role its settings give it.
    ProblemsOfOnlyCopy,
}

#[derive(Debug, Serialize, Deserialize)]
pub enum Reply {
    Summary(Box<NodeSummary>),
    Logs(BTreeMap<String, LogSummary>),
    Entries(Entries),
    /// The logs that a repair would change, each with the number of messages that it restores.
    Proposal(BTreeMap<String, u64>),
    Done,
}

/// Entries on their way from one node to others.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Entries {
    /// The log, the origin and the length of each piece of `bytes`.
    pub(super) pieces: Vec<(String, PieceOrigin, u64)>,
    /// A transport sends these beside the rest.
    #[serde(skip)]
    pub bytes: Vec<u8>,
}

impl From<Vec<u8>> for Entries {
    fn from(bytes: Vec<u8>) -> Self {
        Self {
            pieces: Vec::new(),
            bytes,
        }
    }
}

/// The changes of one copy of a log.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct LogPatches {
    pub(super) patches: Vec<Patch>,
    /// The entries that must be exported first, because no copy will have them afterwards.
    pub(super) exports: Vec<Range<i64>>,
    pub(super) epochs: EpochStarts,
    pub(super) id: Option<String>,
}

/// Sends each node its request, if it has one, and then takes the replies.
pub(super) fn ask_each(
    peers: &mut [&mut dyn Peer],
    mut request_for: impl FnMut(usize) -> Option<Request>,
) -> Result<Vec<(usize, Reply)>> {
    let mut asked = Vec::new();
    for (node, peer) in peers.iter_mut().enumerate() {
        if let Some(request) = request_for(node) {
            peer.send(request)?;
            asked.push((node, peer));
        }
    }
    let replies = asked.into_iter();
    replies
        .map(|(node, peer)| Ok((node, peer.receive()?)))
        .collect()
}

/// Returns the error for a reply that does not fit its request.
pub fn garbled(name: &str) -> Explanation {
    Explanation::new("link.garbled", facts! { node = Fact::path(name) })
}

/// A node that this process answers for.
pub struct InProcess<F> {
    name: String,
    answer: F,
    reply: Option<Reply>,
}

impl<F: FnMut(Request) -> Result<Reply>> InProcess<F> {
    pub fn new(name: &str, answer: F) -> Self {
        Self {
            name: name.to_owned(),
            answer,
            reply: None,
        }
    }
}

impl<F: FnMut(Request) -> Result<Reply>> Peer for InProcess<F> {
    fn name(&self) -> &str {
        &self.name
    }

    fn send(&mut self, request: Request) -> Result<()> {
        self.reply = Some((self.answer)(request)?);
        Ok(())
    }

    fn receive(&mut self) -> Result<Reply> {
        self.reply.take().ok_or_else(|| garbled(&self.name))
    }
}

/// A summary file in place of its node.
pub struct Saved {
    pub name: String,
    pub summary: NodeSummary,
}

impl Peer for Saved {
    fn name(&self) -> &str {
        &self.name
    }

    fn send(&mut self, _request: Request) -> Result<()> {
        Ok(())
    }

    fn receive(&mut self) -> Result<Reply> {
        Ok(Reply::Summary(Box::new(self.summary.clone())))
    }

    fn is_saved(&self) -> bool {
        true
    }
}

/// Borrows nodes of one type as peers.
pub fn as_peers<P: Peer>(nodes: &mut [P]) -> Vec<&mut dyn Peer> {
    nodes
        .iter_mut()
        .map(|node| -> &mut dyn Peer { node })
        .collect()
}
