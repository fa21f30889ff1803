//! Decides whether stores are distinct nodes of one RocketMQ broker group or one Kafka cluster.

use super::summary::NodeSummary;
use crate::input;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{ReadError, Store};
use storescope_model::Fact;
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::salvage::GroupIdentity;
use storescope_model::contents::replicas::SameNode;
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;

/// Returns the names of the group whose logs a store replicates, if its files or its settings file
/// show it.
pub(super) fn group_of(store: &Store) -> Result<GroupIdentity, ReadError> {
    match input::model_for(store, &RecoveryOptions::default()).salvager() {
        Some(salvager) => salvager.group_identity(store),
        None => Ok(GroupIdentity::new()),
    }
}

/// Returns an error if two stores, each with its name, belong to different groups. Its text key is
/// `nodes.<id>`.
pub(crate) fn ensure_same_group(stores: [(&str, &Store); 2]) -> Result<(), Explanation> {
    let [(left, left_store), (right, right_store)] = stores;
    let [ours, theirs] = [left_store, right_store].map(|store| group_of(store).map_err(unread));
    ensure_same_names((left, &ours?), (right, &theirs?))
}

/// Returns an error unless all nodes are of one kind of broker, and of one group.
pub(super) fn ensure_same_cluster(
    names: &[String],
    nodes: &[NodeSummary],
) -> Result<(), Explanation> {
    let named = names.iter().zip(nodes);
    for (index, (name, node)) in named.clone().enumerate() {
        for (earlier_name, earlier) in named.clone().take(index) {
            if earlier.broker != node.broker {
                let facts = facts! { left = Fact::word(earlier.broker.clone()), right = Fact::word(node.broker.clone()), node = Fact::path(name) };
                return Err(Explanation::new("other-broker", facts));
            }
            ensure_same_names((earlier_name, &earlier.group), (name, &node.group))?;
        }
    }
    Ok(())
}

/// Returns an error if one of the nodes has an ID that was declared as `gone`.
pub(super) fn ensure_none_is_gone(
    names: &[String],
    nodes: &[NodeSummary],
    gone: &BTreeSet<String>,
) -> Result<(), Explanation> {
    for (name, node) in names.iter().zip(nodes) {
        let configured = node.membership.quorum.controller_id.as_ref();
        let id = node.unique_id().map(|(_, id)| id);
        if let Some(id) = id.or(node.id.as_ref()).or(configured)
            && gone.contains(id)
        {
            let facts = facts! { node = Fact::path(name), id = Fact::word(id.clone()) };
            return Err(Explanation::new("gone-is-given", facts));
        }
    }
    Ok(())
}

/// Pairs each node with the first earlier one that is the same, or has the same ID.
///
/// A path can be reused for the copy of another node, so the same files must also have the same
/// logs, unless the broker is still writing. `have_same_ends` tells that for two nodes.
pub(super) fn same_nodes(
    nodes: &[NodeSummary],
    have_same_ends: impl Fn([usize; 2]) -> bool,
) -> Vec<SameNode> {
    let pairs = nodes.iter().enumerate().filter_map(|(index, node)| {
        let earlier = || nodes.iter().take(index);
        let with_same_files = earlier().enumerate().position(|(first, other)| {
            let is_running = node.is_running || other.is_running;
            node.origin.is_some()
                && other.origin == node.origin
                && (is_running || have_same_ends([first, index]))
        });
        let (first, identity) = match with_same_files {
            Some(first) => (first, None),
            None => {
                let id = node.unique_id()?;
                let first = earlier().position(|other| other.unique_id() == Some(id))?;
                (first, Some(id.0))
            }
        };
        let nodes = [first, index];
        Some(SameNode { nodes, identity })
    });
    pairs.collect()
}

fn ensure_same_names<K: Ord + ToString>(
    (left, ours): (&str, &BTreeMap<K, String>),
    (right, theirs): (&str, &BTreeMap<K, String>),
) -> Result<(), Explanation> {
    match first_conflict(ours, theirs) {
        Some((setting, ours, theirs)) => Err(Explanation::new(
            "other-group",
            facts! {
                left = Fact::path(left), right = Fact::path(right), setting = Fact::word(setting.to_string()),
                ours = Fact::path(ours), theirs = Fact::path(theirs),
            },
        )),
        None => Ok(()),
    }
}

/// Returns the first name that both groups have and that differs, with both values.
pub(super) fn first_conflict<'g, K: Ord>(
    ours: &'g BTreeMap<K, String>,
    theirs: &'g BTreeMap<K, String>,
) -> Option<(&'g K, &'g str, &'g str)> {
    ours.iter().find_map(|(setting, name)| {
        let other = theirs.get(setting).filter(|other| *other != name)?;
        Some((setting, name.as_str(), other.as_str()))
    })
}

pub(crate) fn unread(error: ReadError) -> Explanation {
    let facts = facts! { path = Fact::path(error.file.as_str()), why = error.why };
    Explanation::new("unread", facts)
}

/// Returns true if the pairs of `related` nodes connect all of `nodes`.
pub(super) fn are_connected(nodes: &[usize], related: impl Fn(usize, usize) -> bool) -> bool {
    let mut unreached = nodes.to_vec();
    let mut frontier = Vec::from_iter(unreached.pop());
    while let Some(node) = frontier.pop() {
        frontier.extend(unreached.extract_if(.., |other| related(node, *other)));
    }
    unreached.is_empty()
}
