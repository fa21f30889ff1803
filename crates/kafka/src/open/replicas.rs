//! Reads from the metadata log which other nodes have a copy of each partition, and of the metadata
//! log itself.
//!
//! A ZooKeeper broker has no such log. The options or its settings then suggest one state for all
//! partitions.
//!
//! A copy of the metadata that has lost records cannot show that another replica is still in sync.
//! Even an intact copy can lag, so plans that rely on another replica say what to verify first.

use super::cluster::read_node_id;
use super::cluster_image::{ClusterImage, PartitionAssignment};
use super::preflight::{configured_voters, has_role};
use super::server_properties::{CONTROLLER_LISTENERS, QUORUM_SERVERS};
use crate::format::layout;
use crate::format::quorum_state::QuorumState;
use crate::options::REPLICATION_SETTINGS;
use crate::options::file::{VOTERS, split_list};
use crate::startup::batches::read_small_file;
use std::collections::BTreeMap;
use storescope_bytes::decode::java;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::ids::node_roles;
use storescope_model::result::basis::{Premise, PremiseState, ROLE_OUTDATED};
use storescope_model::result::effects::ReplicationRole;

/// The replication state of this node's partitions and of its metadata log.
#[derive(Clone)]
pub(crate) struct NodeReplicationState {
    /// The state of each partition, by a name such as `orders-0`.
    partitions: BTreeMap<String, ReplicationRole>,
    /// The state of any partition that the metadata does not list.
    unlisted_role: ReplicationRole,
    /// How the state of the partitions is known.
    source: PremiseState,
    /// The partitions that the metadata assigns to this node, or `None` without metadata.
    assigned: Option<Vec<StorePath>>,
    /// True if this node is the cluster's only controller and only broker.
    is_single_node: bool,
    /// True if another controller can resend any metadata that this node truncates.
    pub has_other_controllers: bool,
    /// True if this node is known to be the only controller.
    pub is_only_controller: bool,
}

impl NodeReplicationState {
    /// Determines the replication state by replaying the metadata log, skipping any damage.
    pub fn read(store: &Store, options: &RecoveryOptions) -> Self {
        Self::from_image(
            store,
            options,
            ClusterImage::read_past_damage(store)
                .ok()
                .flatten()
                .as_ref(),
        )
    }

    /// Determines the replication state from cluster metadata (`image`) that the caller has already
    /// read from the metadata log.
    pub fn from_image(
        store: &Store,
        options: &RecoveryOptions,
        image: Option<&ClusterImage>,
    ) -> Self {
        let node_id = read_node_id(store);
        let is_other_node = |id: &i64| node_id.is_some_and(|node_id| node_id != *id);
        let voters = read_voters(store, options, image);
        let has_other_controllers = is_broker_only(options) || voters.iter().any(is_other_node);

        // The metadata is of use only if this node's id is known.
        let usable_image = if node_id.is_some() { image } else { None };
        let is_only_broker =
            usable_image.is_some_and(|image| !image.registered.keys().any(is_other_node));
        let is_only_controller = node_id.is_some() && !voters.is_empty() && !has_other_controllers;
        let is_single_node = is_only_broker && is_only_controller;

        let mut partitions = BTreeMap::new();
        let mut assigned = Vec::new();
        if let (Some(image), Some(node_id)) = (usable_image, node_id) {
            for (topic, _, partition, assignment) in image.partitions() {
                let name = format!("{topic}-{partition}");
                if assignment.replicas.contains(&node_id) {
                    assigned.push(StorePath::new(&name));
                }
                partitions.insert(name, partition_role(assignment, node_id, image, options));
            }
        }

        let (unlisted_role, source) = default_role(store, options, usable_image, is_single_node);
        Self {
            partitions,
            unlisted_role,
            source,
            assigned: usable_image.map(|_| assigned),
            is_single_node,
            has_other_controllers,
            is_only_controller,
        }
    }

    /// Notes that the cluster has lost its metadata, so that no other node can lead a partition.
    pub fn rule_out_leaders(&mut self) {
        if self.unlisted_role == ReplicationRole::Follower {
            self.unlisted_role = ReplicationRole::Unknown;
        }
    }

    /// Returns the state of each partition that the node serves from `store`.
    fn roles(&self, store: &Store) -> Vec<ReplicationRole> {
        let served = self
            .assigned
            .iter()
            .flatten()
            .filter(|dir| store.is_dir(dir));
        let roles: Vec<_> = served.map(|dir| self.partition_replication(dir)).collect();
        if roles.is_empty() {
            vec![self.unlisted_role]
        } else {
            roles
        }
    }

    /// Returns true if every partition has another in-sync replica.
    pub fn has_only_followers(&self, store: &Store) -> bool {
        self.roles(store)
            .iter()
            .all(|role| *role == ReplicationRole::Follower)
    }

    /// Returns the partitions that the metadata assigns to this node, or `None` without metadata.
    pub fn assigned_partitions(&self) -> Option<&[StorePath]> {
        self.assigned.as_deref()
    }

    /// Sums up the state of the partitions in `store` as a premise of the advice.
    pub fn premise(&self, store: &Store) -> Premise {
        let roles = self.roles(store);
        let count = |role| roles.iter().filter(|own| **own == role).count();
        let (followers, unknown) = (
            count(ReplicationRole::Follower),
            count(ReplicationRole::Unknown),
        );
        let id = match self.source {
            _ if count(ReplicationRole::Elected) > 0 => {
                return Premise::new(PremiseState::Unknown, ROLE_OUTDATED);
            }
            _ if unknown > 0 => return Premise::new(PremiseState::Unknown, node_roles::UNKNOWN),
            _ if count(ReplicationRole::OnlyCopy) == roles.len() => node_roles::ONLY_COPY,
            PremiseState::Inferred => node_roles::REPLICATED,
            _ if followers == roles.len() => node_roles::IN_SYNC,
            _ => node_roles::PARTLY_IN_SYNC,
        };
        Premise::with_facts(
            self.source,
            id,
            facts! { n = roles.len().saturating_sub(followers) },
        )
    }

    /// Returns the replication state of the partition in folder `dir`.
    pub fn partition_replication(&self, dir: &StorePath) -> ReplicationRole {
        self.partitions
            .get(dir.as_str())
            .copied()
            .unwrap_or(self.unlisted_role)
    }

    /// Returns true if this node is the cluster's only controller and only broker.
    pub fn is_single_node(&self) -> bool {
        self.is_single_node
    }
}

/// Returns true if the settings make this node a KRaft broker that is not also a controller.
pub(crate) fn is_broker_only(options: &RecoveryOptions) -> bool {
    let roles = options.settings.get("process.roles");
    roles.is_some_and(|roles| roles.trim() == "broker")
}

/// Returns the ids of the controllers from `quorum-state`, the metadata log or the settings,
/// whichever is the first to have any.
pub(crate) fn read_voters(
    store: &Store,
    options: &RecoveryOptions,
    image: Option<&ClusterImage>,
) -> Vec<i64> {
    let path = StorePath::new(layout::METADATA_DIR).join(layout::QUORUM_STATE);
    let state = store
        .get(&path)
        .and_then(|file| QuorumState::read(&read_small_file(&**file).ok()?));
    let mut voters = state.map(|state| state.voters()).unwrap_or_default();
    if voters.is_empty() {
        voters.extend(image.iter().flat_map(|image| &image.voters));
    }
    if voters.is_empty() {
        voters.extend(configured_voters(options));
    }
    // The store reports a failed read.
    if voters.is_empty()
        && let Ok(formatted) = ClusterImage::formatted_voters(store)
    {
        voters = formatted;
    }
    // One address can stand for several controllers, so only the user can rule those out.
    if voters.is_empty() && options.replicas == Some(1) && standalone_endpoint(options).is_some() {
        voters.extend(read_node_id(store));
    }
    voters
}

/// Where a controller listens.
pub(crate) struct ControllerEndpoint<'o> {
    pub listener: String,
    pub host: &'o str,
    pub port: u16,
}

/// Returns the quorum's address if the settings are those of a controller in a dynamic quorum, and
/// name no second one.
pub(crate) fn standalone_endpoint(options: &RecoveryOptions) -> Option<ControllerEndpoint<'_>> {
    let list = |key| split_list(options.any_setting(key).map_or("", String::as_str));
    let mut servers = list(QUORUM_SERVERS);
    let (host, port) = servers.next()?.rsplit_once(':')?;
    let endpoint = ControllerEndpoint {
        listener: list(CONTROLLER_LISTENERS).next()?.to_uppercase(),
        host: host.rsplit('/').next()?.trim_matches(['[', ']']),
        port: port.parse().ok()?,
    };
    let is_alone = servers.next().is_none() && list(VOTERS).next().is_none();
    (is_alone && has_role(options, "controller")).then_some(endpoint)
}

/// Returns the role of node `node_id` for a partition that the metadata lists.
fn partition_role(
    assignment: &PartitionAssignment,
    node_id: i64,
    image: &ClusterImage,
    options: &RecoveryOptions,
) -> ReplicationRole {
    let has_other_node = |ids: &[i64]| ids.iter().any(|id| *id != node_id);
    if options.replicas == Some(1) {
        ReplicationRole::OnlyCopy
    } else if has_other_node(&assignment.isr) || has_other_node(&assignment.eligible) {
        if options.replicas.is_none() && image.may_be_outdated() {
            ReplicationRole::Elected
        } else {
            ReplicationRole::Follower
        }
    } else if has_other_node(&assignment.replicas) {
        ReplicationRole::Source
    } else {
        ReplicationRole::OnlyCopy
    }
}

/// Returns the role for partitions that the metadata does not list, and how the roles are known.
fn default_role(
    store: &Store,
    options: &RecoveryOptions,
    image: Option<&ClusterImage>,
    is_single_node: bool,
) -> (ReplicationRole, PremiseState) {
    let is_outdated = image.is_some_and(ClusterImage::may_be_outdated);
    match options.replicas {
        Some(1) => (ReplicationRole::OnlyCopy, PremiseState::Given),
        _ if is_single_node => (ReplicationRole::OnlyCopy, PremiseState::Read),
        Some(_) if is_outdated => (ReplicationRole::Unknown, PremiseState::Given),
        _ if image.is_some() => (ReplicationRole::Unknown, PremiseState::Read),
        Some(_) => (ReplicationRole::Follower, PremiseState::Given),
        // If the other nodes' files are at hand, a plan copies what they have and nothing needs to
        // be assumed.
        None if store.replicas.is_empty() && settings_suggest_replicas(options) => {
            (ReplicationRole::Follower, PremiseState::Inferred)
        }
        None => (ReplicationRole::Unknown, PremiseState::Unknown),
    }
}

/// Returns true if the broker's defaults give a topic several replicas. A topic can override them.
fn settings_suggest_replicas(options: &RecoveryOptions) -> bool {
    let values = REPLICATION_SETTINGS
        .iter()
        .filter_map(|key| options.settings.get(*key));
    values
        .filter_map(|value| java::parse_int(value.trim()))
        .any(|copies| copies > 1)
}
