//! Finds a recent startup after a crash, whose truncations the files may not show.
//!
//! Kafka erases what it truncates. If no group had committed those records and no transaction had
//! them, only `server.log` shows that they existed.

use crate::ids;
use crate::open::cluster::read_node_id;
use crate::open::cluster_image::ClusterImage;
use crate::topics::is_internal;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::{Finding, Severity, facts};

/// A startup that precedes the broker's last activity by more than this is not part of the
/// incident.
const RECENT_MS: i64 = 24 * 3_600_000;

/// Reports such a startup if the input has neither the broker's log nor an older copy, and some
/// records are on no other node.
pub(super) fn finding(store: &Store) -> Result<Option<Finding>, ReadError> {
    let has_evidence = store.logged_version.is_some() || !store.older_copies.is_empty();
    let Some(node) = read_node_id(store).filter(|_| !has_evidence) else {
        return Ok(None);
    };
    Ok(ClusterImage::read(store)?.and_then(|image| {
        let time = *image.registered_after_crash_ms.get(&node)?;
        let is_recent = image.time_ms? <= time.saturating_add(RECENT_MS);
        let has_only_copy = (image.partitions())
            .any(|(topic, _, _, partition)| !is_internal(topic) && partition.replicas == [node]);
        let facts = facts! { time = time };
        let finding = Finding::new(ids::K_STARTED_AFTER_CRASH, Severity::Info, None, facts);
        (is_recent && has_only_copy).then(|| finding.into_history())
    }))
}
