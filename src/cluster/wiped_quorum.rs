//! Gives a quorum whose voters have all lost the metadata the newest copy that a broker has.
//!
//! Raft never copies from a broker. The voters would begin a new history, and every broker would
//! truncate its copy to match. The log needs its snapshots, so whole files are copied.

use super::peer::{Detail, Peer, Reply, Request, Result, ask_each, garbled};
use super::summary::NodeSummary;
use super::survey::Survey;
use crate::contents::rows::Explanation;
use crate::decode::num::u64_of;
use crate::facts;
use crate::model::Fact;
use std::collections::BTreeSet;

/// The voters without metadata, and the node whose copy they get.
pub(super) struct WipedQuorum<'s> {
    pub voters: BTreeSet<usize>,
    source: usize,
    copy: &'s NodeSummary,
    /// The newest election that any node knows of. A broker rejects the leader of an older one.
    epoch: i64,
}

impl<'s> WipedQuorum<'s> {
    /// Returns `None` unless every voter was given, is stopped, and has no metadata record.
    pub fn find(survey: &'s Survey) -> Option<Self> {
        let nodes = || survey.nodes.iter().enumerate();
        let intact = nodes().filter(|(_, node)| node.membership.is_complete);
        let (source, copy) = intact.max_by_key(|(_, node)| node.membership.metadata_position())?;
        let wiped_voter = |id: &String| {
            let (index, node) = nodes().find(|(_, node)| node.id.as_ref() == Some(id))?;
            (node.membership.quorum.is_blank && !node.is_running).then_some(index)
        };
        let voters = copy.membership.quorum.voters.iter().map(wiped_voter);
        let voters: BTreeSet<usize> = voters.collect::<Option<_>>()?;
        let epoch = nodes()
            .map(|(_, node)| node.membership.quorum.election_epoch)
            .max()?;
        (!voters.is_empty()).then_some(Self {
            voters,
            source,
            copy,
            epoch,
        })
    }

    /// Stages the copy on every voter, and returns the survey of the result. Each voter has then
    /// replayed the copy, which verifies its checksums.
    pub fn stage(&self, peers: &mut [&mut dyn Peer]) -> Result<Survey> {
        let known = &self.copy.membership;
        for (name, size) in &known.quorum.files {
            self.send_file(peers, name, *size)?;
        }
        let mut quorum = known.quorum.clone();
        quorum.election_epoch = self.epoch;
        self.ask_voters(peers, || Request::AdoptMetadata(quorum.clone()))?;
        let result = Survey::take(peers, |_| Detail::Startup)?;
        for (index, node) in result.nodes.iter().enumerate() {
            let own = &node.membership;
            let has_copy = own.is_complete && own.metadata_end == known.metadata_end;
            if self.voters.contains(&index) && !has_copy {
                let facts = facts! { node = Fact::path(result.name(index)) };
                return Err(Explanation::new("metadata-not-copied", facts));
            }
        }
        Ok(result)
    }

    fn send_file(&self, peers: &mut [&mut dyn Peer], name: &str, size: u64) -> Result<()> {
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
            self.ask_voters(peers, || Request::Accept(part.clone()))?;
        }
        Ok(())
    }

    fn ask_voters(&self, peers: &mut [&mut dyn Peer], request: impl Fn() -> Request) -> Result<()> {
        ask_each(peers, |node| self.voters.contains(&node).then(&request)).map(drop)
    }
}
