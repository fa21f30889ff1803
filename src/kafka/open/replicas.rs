//! Reads from the metadata log which other nodes have a copy of each partition, and of the metadata log itself.
//!
//! This node's copy of the metadata may be out of date, so repair plans that rely on the result tell the operator what to verify first.

use super::cluster::read_node_id;
use super::cluster_image::ClusterImage;
use crate::broker::RecoveryOptions;
use crate::kafka::format::layout;
use crate::kafka::format::quorum_state::QuorumState;
use crate::kafka::startup::batches::read_small_file;
use crate::recovery::result::effects::ReplicationRole;
use crate::store::{Store, StorePath};
use std::collections::BTreeMap;

/// The replication state of this node's partitions and of its metadata log.
#[derive(Clone)]
pub(crate) struct NodeReplicationState {
    /// The state of each partition, by a name such as `orders-0`.
    partitions: BTreeMap<String, ReplicationRole>,
    /// The state of any partition that the metadata does not list.
    otherwise: ReplicationRole,
    /// True if another controller can resend any metadata that this node truncates.
    pub has_other_controllers: bool,
}

impl NodeReplicationState {
    /// Determines the replication state by replaying the metadata log, skipping any damage.
    pub fn read(store: &Store, request: &RecoveryOptions) -> Self {
        Self::from_image(
            store,
            request,
            ClusterImage::read_past_damage(store)
                .ok()
                .flatten()
                .as_ref(),
        )
    }

    /// Determines the replication state from cluster metadata (`image`) that the caller has already read from the metadata log.
    pub fn from_image(
        store: &Store,
        request: &RecoveryOptions,
        image: Option<&ClusterImage>,
    ) -> Self {
        let node = read_node_id(store);
        let is_other = |id: &i64| node.is_some_and(|node| node != *id);
        let quorum = store.get(&StorePath::new(layout::METADATA_DIR).join(layout::QUORUM_STATE));
        let quorum = quorum.and_then(|file| QuorumState::read(&read_small_file(&**file).ok()?));
        let mut voters = quorum.map(|state| state.voters()).unwrap_or_default();
        if let Some(image) = image.filter(|_| voters.is_empty()) {
            voters.clone_from(&image.voters);
        }
        let is_only_broker = request
            .settings
            .get("process.roles")
            .is_some_and(|roles| roles.trim() == "broker");
        let has_other_controllers = is_only_broker || voters.iter().any(is_other);
        let image = image.filter(|_| node.is_some());
        let partitions = image.into_iter().flat_map(ClusterImage::partitions).map(
            |(topic, _, number, partition)| {
                let replication = if partition
                    .isr
                    .iter()
                    .chain(&partition.eligible)
                    .any(is_other)
                {
                    ReplicationRole::Follower
                } else if partition.replicas.iter().any(is_other) {
                    ReplicationRole::Source
                } else {
                    ReplicationRole::OnlyCopy
                };
                (format!("{topic}-{number}"), replication)
            },
        );
        let is_single_node = !voters.is_empty()
            && !has_other_controllers
            && image.is_some_and(|image| !image.registered.keys().any(is_other));
        Self {
            partitions: partitions.collect(),
            otherwise: if is_single_node {
                ReplicationRole::OnlyCopy
            } else {
                ReplicationRole::Unknown
            },
            has_other_controllers,
        }
    }

    /// Returns the replication state of the partition in folder `dir`.
    pub fn partition_replication(&self, dir: &StorePath) -> ReplicationRole {
        self.partitions
            .get(dir.as_str())
            .copied()
            .unwrap_or(self.otherwise)
    }

    /// Returns true if this node is the cluster's only controller and only broker.
    pub fn is_single_node(&self) -> bool {
        self.otherwise == ReplicationRole::OnlyCopy
    }
}
