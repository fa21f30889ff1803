//! Limits what a follower fetches again to what the other nodes have, if their files were given.

use crate::analysis::consumer::LoadedBroker;
use crate::repairs::partition_dir_of;
use crate::survey::replica_ends::highest_end_of_replicas;
use std::collections::BTreeMap;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::losses::Loss;

/// The highest log end offset that any other node has, for each followed partition of which one of
/// them has a copy.
pub(super) struct ReplicaLogEnds(BTreeMap<StorePath, i64>);

impl ReplicaLogEnds {
    pub fn read(store: &Store, loaded: &LoadedBroker) -> Result<Self, ReadError> {
        let mut ends = BTreeMap::new();
        let logs = loaded.partitions.iter();
        for log in logs.filter(|log| log.replication == ReplicationRole::Follower) {
            let end = highest_end_of_replicas(store, loaded.policy.read_mode, &log.dir)?;
            ends.extend(end.map(|end| (log.dir.clone(), end)));
        }
        Ok(Self(ends))
    }

    /// Passes `loss` to `visit`. The part of it that no other node has is not fetched again.
    pub fn limit_refetch(&self, loss: Loss, visit: &mut dyn FnMut(Loss)) {
        let is_limited = loss.refetched && !self.0.is_empty();
        let end = is_limited.then(|| self.0.get(&partition_dir_of(&loss)));
        let Some(end) = end.flatten() else {
            return visit(loss);
        };
        let available = pos_of(end.saturating_sub(loss.slot.offset()));
        let unavailable = Loss {
            refetched: false,
            ..loss.clone()
        };
        let parts = [
            loss.part(0..available),
            unavailable.part(available..u64::MAX),
        ];
        parts.into_iter().flatten().for_each(visit);
    }
}
