//! Reads from the settings and the files whether a node has other replicas.

use crate::broker::RecoveryOptions;
use crate::recovery::result::effects::ReplicationRole;
use crate::rocketmq::format::layout;
use crate::rocketmq::options::{Options, ROLE, file};
use crate::store::Store;

/// Returns the node's role in replication.
pub(crate) fn replication_role(
    store: &Store,
    request: &RecoveryOptions,
    options: &Options,
) -> ReplicationRole {
    let settings = file::resolve_effective_settings(request, options);
    let [role, _, peers] = ROLE.map(|key| settings.get(key));
    if layout::dledger_dir(store).is_some() {
        let has_one_node = peers.is_some_and(|peers| !peers.trim_end_matches(';').contains(';'));
        return if has_one_node {
            ReplicationRole::OnlyCopy
        } else {
            ReplicationRole::Follower
        };
    }
    // `brokerId` is not consulted, because `BrokerStartup` resets it to 0 unless the role is SLAVE.
    match role {
        _ if options.controller_mode => ReplicationRole::Follower,
        Some("SLAVE") => ReplicationRole::Follower,
        Some("SYNC_MASTER") => ReplicationRole::Source,
        // The default role, ASYNC_MASTER, is used both with and without slaves, so it does not show whether replicas exist.
        _ => ReplicationRole::Unknown,
    }
}

/// Returns true for a broker configured as a permanent slave, without DLedger or a controller to elect it master. A permanent slave
/// delivers no delayed, scheduled or transactional messages, and copies `config/` from its master.
pub(crate) fn is_fixed_slave(store: &Store, request: &RecoveryOptions, options: &Options) -> bool {
    replication_role(store, request, options) == ReplicationRole::Follower
        && !options.controller_mode
        && layout::dledger_dir(store).is_none()
}
