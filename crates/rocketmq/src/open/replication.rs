//! Reads from the settings and the files whether a node has other replicas.

use super::detect_version::detect_version;
use crate::format::layout;
use crate::options::{IN_SYNC_REPLICAS, Settings, file};
use crate::release::Release;
use storescope_bytes::decode::java;
use storescope_bytes::store::Store;
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::ids::node_roles;
use storescope_model::result::basis::{Premise, PremiseState};
use storescope_model::result::effects::ReplicationRole;

/// Returns the node's role in replication.
pub(crate) fn replication_role(
    store: &Store,
    options: &RecoveryOptions,
    settings: &Settings,
) -> ReplicationRole {
    role_and_premise(store, options, settings).0
}

/// Returns the node's role in replication, and how it is known.
pub(crate) fn role_and_premise(
    store: &Store,
    options: &RecoveryOptions,
    settings: &Settings,
) -> (ReplicationRole, Premise) {
    use PremiseState::{Given, Inferred, Read, Unknown};
    let effective = file::resolve_effective_settings(options, settings);
    // `brokerId` is not consulted, because `BrokerStartup` resets it to 0 unless the role is SLAVE.
    let configured_role = effective.get("brokerRole");
    let peers = effective.get("dLegerPeers");
    let is_dledger = layout::dledger_dir(store).is_some();
    let has_one_peer = peers.is_some_and(|peers| !peers.trim_end_matches(';').contains(';'));
    let (role, premise_state, text_id) = if options.replicas == Some(1) {
        (ReplicationRole::OnlyCopy, Given, node_roles::ONLY_COPY)
    } else if is_dledger && has_one_peer {
        (ReplicationRole::OnlyCopy, Read, node_roles::ONLY_COPY)
    } else if is_dledger {
        // DLedger acknowledges a message only when a majority has it. A leader that the other nodes
        // elect therefore has every acknowledged message, even if this node was the leader before.
        let state = if options.replicas.is_some() {
            Given
        } else {
            Inferred
        };
        (ReplicationRole::Follower, state, node_roles::DLEDGER)
    } else if settings.controller_mode {
        // A master under a controller acknowledges messages alone once its slaves have left the
        // SyncStateSet.
        (ReplicationRole::Elected, Unknown, node_roles::ELECTED)
    } else {
        match configured_role {
            Some("SLAVE") => (ReplicationRole::Follower, Read, node_roles::SLAVE),
            Some("SYNC_MASTER") if waits_for_slave(store, options, settings) => {
                (ReplicationRole::Source, Read, node_roles::SYNC_MASTER)
            }
            Some("SYNC_MASTER") => (ReplicationRole::Source, Read, node_roles::SYNC_MASTER_ALONE),
            _ if options.replicas.is_some() => (ReplicationRole::Source, Given, node_roles::COPIES),
            // The default role, ASYNC_MASTER, is used both with and without slaves, so it does not
            // show whether replicas exist.
            _ => (ReplicationRole::Unknown, Unknown, node_roles::UNKNOWN),
        }
    };
    let facts = facts! { n = u64::from(options.replicas.unwrap_or(0)) };
    (role, Premise::with_facts(premise_state, text_id, facts))
}

/// Returns true for a master that acknowledges a message only once a slave has it. Since 5.0, the
/// role alone does not make it wait (`CommitLog#handleHA`).
pub(crate) fn waits_for_slave(
    store: &Store,
    options: &RecoveryOptions,
    settings: &Settings,
) -> bool {
    let effective = file::resolve_effective_settings(options, settings);
    if effective.get("brokerRole") != Some("SYNC_MASTER") {
        return false;
    }
    let release = Release::choose_or_newest(options.release.as_deref(), store, detect_version);
    let effective =
        file::resolve_effective_settings(&file::with_detected_release(options, &release), settings);
    !release.is_since("5.0.0")
        || effective.get(IN_SYNC_REPLICAS).and_then(java::parse_int) > Some(1)
}

/// Returns true for a broker configured as a permanent slave, without DLedger or a controller to
/// elect it master. A permanent slave delivers no delayed, scheduled or transactional messages, and
/// copies `config/` from its master.
pub(crate) fn is_fixed_slave(
    store: &Store,
    options: &RecoveryOptions,
    settings: &Settings,
) -> bool {
    replication_role(store, options, settings) == ReplicationRole::Follower
        && layout::dledger_dir(store).is_none()
}

/// Returns true for a node that DLedger or a controller can elect master in place of another node.
pub(crate) fn is_elected(store: &Store, options: &RecoveryOptions, settings: &Settings) -> bool {
    match replication_role(store, options, settings) {
        ReplicationRole::Elected => true,
        ReplicationRole::Follower => layout::dledger_dir(store).is_some(),
        ReplicationRole::OnlyCopy | ReplicationRole::Source | ReplicationRole::Unknown => false,
    }
}
