//! Reads from the settings and the files whether a node has other replicas.

use crate::broker::Asked;
use crate::recovery::effects::Replication;
use crate::rocketmq::format::layout;
use crate::rocketmq::options::{Options, ROLE};
use crate::store::Store;

pub(crate) fn of(store: &Store, asked: &Asked, options: &Options) -> Replication {
    let [role, id, peers] = ROLE.map(|key| asked.settings.get(key).map(|value| value.trim()));
    if layout::dledger_dir(store).is_some() {
        let has_one_node = peers.is_some_and(|peers| !peers.trim_end_matches(';').contains(';'));
        return if has_one_node {
            Replication::OnlyCopy
        } else {
            Replication::Follower
        };
    }
    let is_slave = role == Some("SLAVE")
        || id
            .and_then(|id| id.parse::<i64>().ok())
            .is_some_and(|id| id > 0)
            && role.is_none();
    match role {
        _ if options.controller_mode || is_slave => Replication::Follower,
        Some("SYNC_MASTER") => Replication::Source,
        // The default role, ASYNC_MASTER, is the same with and without slaves.
        _ => Replication::Unknown,
    }
}
