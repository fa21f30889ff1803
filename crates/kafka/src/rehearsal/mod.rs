//! Rehearses the first minute of a broker that has started, and asks whether every reader gets
//! through. The all-clear, the planner's test of a repair and `guard` all use this answer.
//!
//! | reader | fails if | source | decided in |
//! |---|---|---|---|
//! | route | KRaft's metadata does not assign the folder's topic ID to this node | `LogManager#isStrayKraftReplica` | `analysis::stray`, because loading renames the folder |
//! | route | ZooKeeper has another topic ID than the folder | `ReplicaManager#becomeLeaderOrFollower` | `route` |
//! | fetch | a batch cannot be decoded | `UnifiedLog#read`, the client's `CompletedFetch` | `fetch` |
//! | `read_committed` fetch | no marker will end an open transaction | `TransactionCoordinator#abortTimedOutTransactions`, `ProducerAppendInfo#checkProducerEpoch` | `transactions` |
//! | `read_committed` fetch | the coordinator aborts a transaction that had committed | `TransactionCoordinator#abortTimedOutTransactions` | `transactions` |
//! | transactional producer | its coordinator has an older epoch than a partition | `ProducerAppendInfo#checkProducerEpoch`, `TransactionMarkerRequestCompletionHandler#onComplete` | `producers` |
//! | group | its coordinator cannot load, or its offset is out of range | `GroupMetadataManager#doLoadGroup`, `CoordinatorLoaderImpl#load` | `groups` |
//! | group | its partition is created again without records | `Partition#createLogIfNotExists` | `groups` |

mod fetch;
mod groups;
mod producers;
mod route;
mod transactions;

pub(super) use fetch::{count_blocking_locations, damage_positions, is_decodable};
pub(super) use groups::resume_groups;

use super::analysis::consumer::{LoadedBroker, ServedPartition};
use storescope_bytes::store::{ReadError, Store};
use storescope_model::Finding;
use storescope_model::broker::RecoveryResult;
use storescope_model::result::outcome::EndKind;

/// Returns the findings about the routes and the transactions. They need no user's segment, so
/// every simulated startup has them.
pub(super) fn stalled_readers(
    store: &Store,
    recovery: &RecoveryResult,
) -> Result<Vec<Finding>, ReadError> {
    let loaded = recovery.memory.downcast_ref::<LoadedBroker>();
    let (Some(loaded), Some(stage), EndKind::Started) =
        (loaded, recovery.stages.first(), recovery.outcome.end.kind)
    else {
        return Ok(Vec::new());
    };
    let mut findings = route::conflicting_id_findings(store, loaded);
    let has_transactions = |log: &ServedPartition| !log.transaction_epochs.is_empty();
    if loaded.partitions.iter().any(has_transactions) {
        findings.extend(transactions::transaction_findings(
            store,
            &stage.after.to_store(),
            loaded,
            &recovery.outcome.partitions,
        )?);
    }
    Ok(findings)
}
