//! Collects the copies of each log from the summaries of all nodes.

use super::alignment;
use super::identity::{ensure_none_is_gone, ensure_same_cluster};
use super::index::Cuts;
use super::peer::{Detail, Peer, Reply, Request, Result, ask_each, garbled};
use super::summary::{LogSummary, NodeSummary};
use std::collections::{BTreeMap, BTreeSet};
use storescope_model::broker::replication::{Assignment, Membership};
use storescope_model::broker::salvage::LogReplicationInfo;

/// The ID of a RocketMQ master whose role is fixed.
const MASTER_ID: &str = "0";

/// All nodes, with the runs of their logs divided at the same offsets.
pub(super) struct Survey {
    pub names: Vec<String>,
    /// The summaries without their logs.
    pub nodes: Vec<NodeSummary>,
    pub logs: Vec<SharedLog>,
    /// The names that belong to several logs, because a topic was created again.
    pub recreated: Vec<String>,
    /// The ids of the nodes that have a copy of one of the logs, but were not given.
    pub absent_nodes: BTreeSet<String>,
    /// The number of further nodes that the settings imply.
    pub unnamed_absent_nodes: usize,
    /// The IDs of the nodes that will never return with their data. They do not count as absent.
    pub gone: BTreeSet<String>,
    /// True if the nodes have fixed roles, and none is the master.
    pub lacks_master: bool,
    /// What the newest copy of the metadata says about each log.
    pub assignments: BTreeMap<String, Assignment>,
}

/// One log on all nodes that have it.
pub(super) struct SharedLog {
    pub name: String,
    pub copies: Vec<Replica>,
    /// Each copy has at most one run between two of these offsets.
    pub cuts: Cuts,
    pub is_tiered: bool,
    /// DLedger has no fillers and no epoch file.
    pub is_dledger: bool,
    /// True if every known replica was given, and none is running.
    pub is_closed: bool,
    /// True if some runs were divided by an estimate.
    pub is_estimated: bool,
}

/// One node's copy of a log.
pub(super) struct Replica {
    pub node: usize,
    pub log: LogSummary,
    pub may_lead: bool,
    pub is_running: bool,
    /// True if the node's folder of this name belongs to a topic that has been deleted.
    pub has_stale_folder: bool,
}

impl SharedLog {
    pub fn has(&self, test: impl Fn(&LogReplicationInfo) -> bool) -> bool {
        self.copies.iter().any(|copy| test(&copy.log.info))
    }

    /// Returns true for a log whose copies a repair makes equal. Raft repairs the metadata.
    pub(crate) fn is_replicated(&self) -> bool {
        self.copies.len() > 1 && !self.has(|info| info.is_metadata)
    }

    /// Returns true if a repair of all nodes must deal with damage in one of the copies.
    pub(crate) fn has_damaged_replica(&self) -> bool {
        self.is_replicated() && self.copies.iter().any(|copy| copy.log.is_damaged())
    }

    /// Returns the offset from which other copies have the first files that `copy` has lost.
    pub(crate) fn lost_start_of(&self, copy: &Replica) -> Option<i64> {
        let with_files = self.copies.iter().filter_map(|other| other.log.first_file);
        let start = copy.log.info.lost_from?.max(with_files.min()?);
        (self.is_replicated() && start < copy.log.start()).then_some(start)
    }

    /// Each node compacts on its own, so an entry before this offset may rightly be missing.
    pub fn compacted_to(&self) -> i64 {
        let offsets = self.copies.iter().map(|copy| copy.log.info.compacted_to);
        offsets.max().unwrap_or(0)
    }

    /// Returns the offset from which every copy was read, unless all were read entirely.
    pub fn compared_from(&self) -> Option<i64> {
        self.copies
            .iter()
            .filter_map(|copy| copy.log.read_from)
            .max()
    }

    /// Returns the cut at or before `offset`. Runs with the same one can be compared.
    pub(crate) fn cell_of(&self, offset: i64) -> i64 {
        self.cuts
            .range(..=offset)
            .next_back()
            .copied()
            .unwrap_or(offset)
    }

    pub fn id(&self) -> Option<&String> {
        self.copies.iter().find_map(|copy| copy.log.id.as_ref())
    }
}

impl Survey {
    /// Asks each node for its summary, and then for as many digests as the comparison needs.
    pub fn take(
        peers: &mut [&mut dyn Peer],
        gone: &BTreeSet<String>,
        detail: impl Fn(usize) -> Detail,
    ) -> Result<Self> {
        let names: Vec<_> = peers.iter().map(|peer| peer.name().to_owned()).collect();
        let detail = |node| match detail(node) {
            Detail::Problems if names.len() == 1 => Detail::ProblemsOfOnlyCopy,
            other => other,
        };
        let replies = ask_each(peers, |node| Some(Request::Summary(detail(node))))?;
        let mut nodes = Vec::new();
        for (name, (_, reply)) in names.iter().zip(replies) {
            match reply {
                Reply::Summary(node) if node.logs.values().all(LogSummary::is_well_formed) => {
                    nodes.push(*node)
                }
                _ => return Err(garbled(name)),
            }
        }
        ensure_same_cluster(&names, &nodes)?;
        ensure_none_is_gone(&names, &nodes, gone)?;
        let mut survey = Self::of(names, nodes, gone.clone());
        alignment::align(&mut survey.logs, peers)?;
        Ok(survey)
    }

    fn of(names: Vec<String>, mut nodes: Vec<NodeSummary>, gone: BTreeSet<String>) -> Self {
        let memberships = nodes.iter().map(|node| &node.membership);
        let node_count = memberships.clone().map(|known| known.node_count).max();
        let newest = memberships.max_by_key(|known| (known.metadata_position(), known.is_complete));
        let newest = newest.cloned().unwrap_or_default();
        let mut by_name: BTreeMap<String, Vec<Replica>> = BTreeMap::new();
        for (index, node) in nodes.iter_mut().enumerate() {
            for (name, copy) in current_copies(index, node, &newest) {
                by_name.entry(name).or_default().push(copy);
            }
        }
        let mut copies = by_name.values().flatten();
        let lacks_master = copies.all(|copy| !copy.log.info.is_elected && !copy.may_lead);
        // Once a node is gone, the operator may have to promote any other.
        for copy in by_name.values_mut().flatten().filter(|_| !gone.is_empty()) {
            copy.may_lead |= copy.log.info.is_elected || lacks_master;
        }
        let is_master_absent = lacks_master && !gone.contains(MASTER_ID);
        let mut survey = Self {
            unnamed_absent_nodes: node_count
                .unwrap_or(0)
                .saturating_sub(nodes.len().saturating_add(gone.len()))
                .max(is_master_absent.into()),
            gone,
            lacks_master,
            assignments: BTreeMap::new(),
            names,
            nodes,
            logs: Vec::new(),
            recreated: Vec::new(),
            absent_nodes: BTreeSet::new(),
        };
        for (name, copies) in by_name {
            survey.add_log(&name, copies, newest.assignments.get(&name));
        }
        survey.assignments = newest.assignments;
        survey
    }

    /// ZooKeeper has the assignments, and a replication factor does not count the brokers. Of
    /// RocketMQ's groups, only DLedger lists its members.
    pub fn is_membership_unknown(&self) -> bool {
        let mut nodes = self.nodes.iter();
        self.assignments.is_empty()
            && nodes.all(|node| node.has_partitions || node.membership.node_count == 0)
    }

    fn add_log(&mut self, name: &str, copies: Vec<Replica>, assignment: Option<&Assignment>) {
        let is_absent = |id: &&String| {
            !self.gone.contains(*id) && self.nodes.iter().all(|node| node.id.as_ref() != Some(id))
        };
        let replicas = assignment.iter().flat_map(|known| &known.replicas);
        let absent: Vec<_> = replicas.filter(is_absent).cloned().collect();
        let is_given = absent.is_empty() && self.unnamed_absent_nodes == 0;
        self.absent_nodes.extend(absent);
        let groups = group_by_log_id(copies);
        if groups.len() > 1 {
            self.recreated.push(name.to_owned());
        }
        self.logs.extend(groups.into_iter().map(|copies| SharedLog {
            name: name.to_owned(),
            is_closed: is_given && copies.iter().all(|copy| !copy.is_running),
            copies,
            cuts: Cuts::new(),
            is_tiered: assignment.is_some_and(|known| known.is_tiered),
            is_dledger: self.nodes.iter().any(NodeSummary::is_dledger),
            is_estimated: false,
        }));
    }

    pub fn name(&self, node: usize) -> &str {
        self.names.get(node).map_or("", String::as_str)
    }

    /// Returns true if each log ends at the same offset on both nodes.
    pub(crate) fn have_same_ends(&self, nodes: [usize; 2]) -> bool {
        self.logs.iter().all(|log| {
            let copy_of = |node| log.copies.iter().find(|copy| copy.node == node);
            let [first, second] = nodes.map(|node| copy_of(node).map(|copy| copy.log.end()));
            first == second
        })
    }

    /// Yields the logs of which `node` has a copy, apart from the metadata.
    pub(crate) fn logs_of(&self, node: usize) -> impl Iterator<Item = &SharedLog> {
        self.logs.iter().filter(move |log| {
            let mut copies = log.copies.iter();
            copies.any(|copy| copy.node == node && !copy.log.info.is_metadata)
        })
    }
}

/// Takes the logs that `node` has once it has learnt the `newest` metadata. One that is assigned to
/// it, but that it has not created, is an empty copy.
fn current_copies(
    index: usize,
    node: &mut NodeSummary,
    newest: &Membership,
) -> Vec<(String, Replica)> {
    let mut logs = std::mem::take(&mut node.logs);
    let is_among = |ids: &[String]| node.id.as_ref().is_none_or(|id| ids.contains(id));
    let mut stale = BTreeMap::new();
    if node.id.is_some() && node.membership.metadata_position() < newest.metadata_position() {
        let is_current = |name: &String, log: &LogSummary| {
            newest.assignments.get(name).is_some_and(|known| {
                is_among(&known.replicas) && log.id.as_ref().is_none_or(|id| *id == known.id)
            })
        };
        stale.extend(logs.extract_if(.., |name, log| {
            newest.is_complete && !log.info.is_metadata && !is_current(name, log)
        }));
        let assignments = newest.assignments.iter();
        for (name, _) in assignments.filter(|(_, known)| is_among(&known.replicas)) {
            logs.entry(name.clone()).or_insert_with(|| LogSummary {
                info: LogReplicationInfo {
                    is_elected: true,
                    ..LogReplicationInfo::default()
                },
                kept_end: node.starts.then_some(0),
                ..LogSummary::default()
            });
        }
    }
    let copies = logs.into_iter().map(|(name, log)| {
        let may_lead = match newest.assignments.get(&name) {
            Some(known) => is_among(&known.electable),
            None => log.info.is_elected || !log.info.is_follower,
        };
        let has_stale_folder = stale.contains_key(&name);
        (
            name,
            Replica {
                node: index,
                log,
                may_lead,
                is_running: node.is_running,
                has_stale_folder,
            },
        )
    });
    copies.collect()
}

/// Separates copies that have different ids. A topic that was deleted and created again while a
/// node was down has the same name there, but it is another log.
fn group_by_log_id(copies: Vec<Replica>) -> Vec<Vec<Replica>> {
    let ids: BTreeSet<_> = copies.iter().flat_map(|copy| &copy.log.id).collect();
    if ids.len() <= 1 {
        return vec![copies];
    }
    let mut by_id: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for copy in copies {
        by_id.entry(copy.log.id.clone()).or_default().push(copy);
    }
    by_id.into_values().collect()
}
