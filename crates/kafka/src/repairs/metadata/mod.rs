//! Repairs the metadata of a cluster's only controller, without which the broker serves no topic.
//!
//! | module | purpose |
//! |---|---|
//! | `encoding` | encodes metadata records and their batches |
//! | `lost_topics` | the topics that the partition folders show, and the records that create them |
//! | `damage` | fills the destroyed ranges of the log |
//! | `strays` | which topics come back, and the moves of their folders |
//! | `new_log` | the beginning of a log, and the `meta.properties` beside it |
//! | `rebuild` | adds the topics to a log that is absent, empty or was begun again |
//! | `znodes` | the script that writes the topics into an empty ZooKeeper |

mod damage;
mod encoding;
mod lost_topics;
mod new_log;
mod rebuild;
mod strays;
mod znodes;

pub(crate) use damage::count_records_in_lost_tail;
pub(crate) use rebuild::{rebuild_notes, rebuild_of_only_copy};
pub(crate) use znodes::znode_script;

use crate::open::replicas::NodeReplicationState;
use crate::release::SegmentReadMode;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::plan::Repair;

/// Returns a repair of a metadata log that is damaged, or that itself shows that it is the only
/// copy and has lost its topics.
pub(super) fn repair_metadata_log(
    store: &Store,
    options: &RecoveryOptions,
    read_mode: SegmentReadMode,
    replicas: &NodeReplicationState,
) -> Result<Option<Repair>, ReadError> {
    match damage::repair_damaged_log(store, options, read_mode, replicas)? {
        None if replicas.is_single_node() => {
            rebuild::rebuild_emptied_log(store, options, read_mode)
        }
        repair => Ok(repair),
    }
}
