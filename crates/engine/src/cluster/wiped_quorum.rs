//! Gives voters that have lost the metadata the newest copy that another node has.
//!
//! If they are a majority, they elect one of their own and begin a new history. Every other voter
//! and broker then truncates its copy to match. If they are fewer, they can still elect a voter
//! that lacks the newest records. The log needs its snapshots, so entire files are copied.

use super::peer::{Detail, Peer, Reply, Request, Result, ask_each, garbled};
use super::summary::NodeSummary;
use super::survey::Survey;
use std::collections::BTreeSet;
use storescope_bytes::decode::num::u64_of;
use storescope_model::Fact;
use storescope_model::broker::replication::Membership;
use storescope_model::contents::replicas::QuorumObstacle;
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;

/// The voters without the metadata, if a majority may lack the newest copy.
pub(super) struct WipedQuorum<'s> {
    pub voters: BTreeSet<usize>,
    /// True if they are too few to begin a new history, even with the voters that were not given.
    pub is_minority: bool,
    pub copy: std::result::Result<MetadataCopy<'s>, QuorumObstacle>,
}

/// The copy that the wiped voters get.
pub(super) struct MetadataCopy<'s> {
    source: usize,
    known: &'s Membership,
    /// It follows the newest election that any node knows of. A broker rejects the leader of an
    /// older one, and a voter exits if another node names it as the leader of its epoch.
    epoch: i64,
}

/// Returns true if the node is known to have no intact record of the metadata.
fn is_wiped(node: &NodeSummary) -> bool {
    let (known, quorum) = (&node.membership, &node.membership.quorum);
    let is_destroyed = !quorum.files.is_empty() && known.metadata_end <= Some(0);
    quorum.is_blank || quorum.is_unformatted || is_destroyed
}

/// Returns true if the copy of the metadata lacks no record before its last intact one.
fn is_usable(known: &Membership) -> bool {
    known.is_complete || known.quorum.has_torn_tail
}

/// Returns true if the input has no file of the node's metadata. Those may be in a directory that
/// was left out.
fn is_unseen(node: &NodeSummary) -> bool {
    let known = &node.membership;
    !is_wiped(node) && known.quorum.files.is_empty() && known.metadata_end.is_none()
}

/// Returns the IDs of the voters. Once a dynamic quorum has lost every log, only the settings of
/// its controllers show them.
pub(super) fn voter_ids(nodes: &[NodeSummary]) -> BTreeSet<&String> {
    let all = nodes.iter().map(|node| &node.membership);
    let informed = all.clone().filter(|known| !known.quorum.voters.is_empty());
    match informed.max_by_key(|known| known.metadata_position()) {
        Some(newest) => newest.quorum.voters.iter().collect(),
        None => all.flat_map(|known| &known.quorum.controller_id).collect(),
    }
}

/// Returns the node that has this ID, with its index.
fn voter<'n>(nodes: &'n [NodeSummary], id: &String) -> Option<(usize, &'n NodeSummary)> {
    nodes.iter().enumerate().find(|(_, node)| {
        let configured = node.membership.quorum.controller_id.as_ref();
        node.id.as_ref().or(configured) == Some(id)
    })
}

/// Returns the IDs of the voters that were not given, if they alone can elect a leader.
pub(super) fn absent_majority(survey: &Survey) -> Vec<String> {
    let ids = voter_ids(&survey.nodes);
    let remaining = ids.iter().filter(|id| !survey.gone.contains(**id));
    let absent = remaining.filter(|id| voter(&survey.nodes, id).is_none());
    let absent: Vec<_> = absent.map(|id| (*id).clone()).collect();
    if absent.len() > ids.len() / 2 {
        absent
    } else {
        Vec::new()
    }
}

impl<'s> WipedQuorum<'s> {
    /// Returns `None` unless the cluster has run before, and wiped voters may help to elect a
    /// leader without the newest metadata. A voter that was not given may be wiped too.
    pub fn find(survey: &'s Survey) -> Option<Self> {
        let nodes = || survey.nodes.iter().enumerate();
        let ids = voter_ids(&survey.nodes);
        let given = ids.iter().filter_map(|id| voter(&survey.nodes, id));
        // If no node shows its metadata, only the partitions were meant to be compared.
        let has_metadata = nodes().any(|(_, node)| node.membership.metadata_end > Some(0));
        let wiped = given
            .clone()
            .filter(|(_, node)| is_wiped(node) || has_metadata && is_unseen(node));
        let voters: BTreeSet<usize> = wiped.clone().map(|(index, _)| index).collect();
        let absent = ids.len().saturating_sub(given.clone().count());
        let mut copies = survey.logs.iter().flat_map(|log| &log.copies);
        let has_run = has_metadata || copies.any(|copy| !copy.log.runs.is_empty());
        let intact = nodes().filter(|(_, node)| is_usable(&node.membership) && !is_wiped(node));
        let newest = intact.max_by_key(|(_, node)| node.membership.metadata_position());
        let newest_position = newest.map(|(_, node)| node.membership.metadata_position());
        // The log of a running voter grows while it is read, so it never counts as shorter.
        let up_to_date = given.clone().filter(|(index, node)| {
            let is_newest = Some(node.membership.metadata_position()) >= newest_position;
            !voters.contains(index) && (node.is_running || is_newest)
        });
        let is_majority = |count: usize| count > ids.len() / 2;
        let is_minority = !is_majority(voters.len().saturating_add(absent));
        // With another directory ID, a voter would stay an observer until a repair restores it.
        let is_dynamic = newest.is_some_and(|(_, node)| node.membership.quorum.is_dynamic);
        // The last leader exits if it is empty, and a follower tells it that it leads.
        let leaders = nodes().filter_map(|(_, node)| node.membership.quorum.leader.as_ref());
        let mut leaders = leaders.filter_map(|id| voter(&survey.nodes, id));
        let is_safe = is_minority
            && !is_dynamic
            && !leaders.any(|(index, _)| voters.contains(&index))
            && !is_majority(ids.len().saturating_sub(up_to_date.count()));
        if voters.is_empty() || is_safe || !has_run {
            return None;
        }
        let epochs = nodes().map(|(_, node)| node.membership.quorum.election_epoch);
        // Any node may have the newest copy, also a broker.
        let is_unknown =
            |id: &&String| !survey.gone.contains(*id) && voter(&survey.nodes, id).is_none();
        let is_unavailable = ids.iter().any(is_unknown)
            || !survey.absent_nodes.is_empty()
            || nodes().any(|(_, node)| node.is_running);
        let any_wiped = |test: fn(&NodeSummary) -> bool| wiped.clone().any(|(_, node)| test(node));
        let copy = match newest {
            _ if is_unavailable => Err(QuorumObstacle::VoterUnavailable),
            _ if any_wiped(is_unseen) => Err(QuorumObstacle::UnknownDirectory),
            None => Err(QuorumObstacle::NoCopy),
            _ if any_wiped(|node| node.membership.quorum.is_unformatted) => {
                Err(QuorumObstacle::Unformatted)
            }
            _ if any_wiped(|node| node.membership.quorum.has_unknown_directory) => {
                Err(QuorumObstacle::UnknownDirectory)
            }
            Some((source, node)) => Ok(MetadataCopy {
                source,
                known: &node.membership,
                epoch: epochs.max().unwrap_or(0).saturating_add(1),
            }),
        };
        // A voter whose metadata is only not in the input, or is fetched from a running one, needs
        // no repair.
        let is_doubtful = matches!(
            copy,
            Err(QuorumObstacle::VoterUnavailable | QuorumObstacle::UnknownDirectory)
        );
        (!is_minority || !is_doubtful).then_some(Self {
            voters,
            is_minority,
            copy,
        })
    }
}

impl MetadataCopy<'_> {
    /// Stages the copy on the wiped `voters`, and returns the survey of the result. Each voter has
    /// then replayed the copy, which verifies its checksums.
    pub fn stage(
        &self,
        peers: &mut [&mut dyn Peer],
        voters: &BTreeSet<usize>,
        gone: &BTreeSet<String>,
    ) -> Result<Survey> {
        let known = self.known;
        for (name, size) in &known.quorum.files {
            self.send_file(peers, voters, name, *size)?;
        }
        let mut quorum = known.quorum.clone();
        quorum.election_epoch = self.epoch;
        ask(peers, voters, || Request::AdoptMetadata(quorum.clone()))?;
        let result = Survey::take(peers, gone, |_| Detail::Startup)?;
        for (index, node) in result.nodes.iter().enumerate() {
            let own = &node.membership;
            let has_copy = is_usable(own) && own.metadata_end == known.metadata_end;
            if voters.contains(&index) && !has_copy {
                let facts = facts! { node = Fact::path(result.name(index)) };
                return Err(Explanation::new("metadata-not-copied", facts));
            }
        }
        Ok(result)
    }

    fn send_file(
        &self,
        peers: &mut [&mut dyn Peer],
        voters: &BTreeSet<usize>,
        name: &str,
        size: u64,
    ) -> Result<()> {
        let mut position = 0;
        while position < size
            && let Some(source) = peers.get_mut(self.source)
        {
            source.send(Request::DonateMetadata(name.to_owned(), position))?;
            let part = match source.receive()? {
                Reply::Entries(part) if !part.bytes.is_empty() => part,
                _ => return Err(garbled(source.name())),
            };
            position = position.saturating_add(u64_of(part.bytes.len()));
            ask(peers, voters, || Request::Accept(part.clone()))?;
        }
        Ok(())
    }
}

fn ask(
    peers: &mut [&mut dyn Peer],
    nodes: &BTreeSet<usize>,
    request: impl Fn() -> Request,
) -> Result<()> {
    ask_each(peers, |node| nodes.contains(&node).then(&request)).map(drop)
}
