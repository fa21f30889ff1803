//! Finds the last startup after a crash, whose truncations the files may not show.
//!
//! Kafka erases what it truncates. If no group had committed those records and no transaction had
//! them, only `server.log` shows that they existed.

use crate::consumer_offsets::rewritten::CLOCK_SKEW_MS;
use crate::format::layout;
use crate::ids;
use crate::open::cluster::read_node_id;
use crate::open::cluster_image::ClusterImage;
use crate::topics::is_internal;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::{Finding, Severity, facts};

/// A startup that precedes the broker's last activity by more than this is not part of the
/// incident.
const RECENT_MS: i64 = 24 * 3_600_000;

/// The node's last startup after a crash, as its metadata log shows it.
pub(super) struct PastCrash {
    pub restart_ms: i64,
    last_activity_ms: i64,
    /// True if a user's partition is on no other node.
    has_only_copy: bool,
}

impl PastCrash {
    pub fn find(store: &Store) -> Result<Option<Self>, ReadError> {
        let known = ClusterImage::read(store)?.zip(read_node_id(store));
        Ok(known.and_then(|(image, node)| {
            let mut partitions = image.partitions();
            Some(Self {
                restart_ms: *image.registered_after_crash_ms.get(&node)?,
                last_activity_ms: image.time_ms?,
                has_only_copy: partitions
                    .any(|(topic, _, _, it)| !is_internal(topic) && it.replicas == [node]),
            })
        }))
    }

    /// Returns true if the record at `offset`, whose timestamp is `time_ms`, is the first that was
    /// written to `dir` after the crash, and does not only come from a clock that is ahead.
    /// Recovery leaves a snapshot of the producers at the end of the log.
    pub fn precedes(&self, store: &Store, dir: &StorePath, offset: i64, time_ms: i64) -> bool {
        let snapshot = layout::segment_file_path(dir, offset, layout::SNAPSHOT, layout::NO_SUFFIX);
        (self.restart_ms <= time_ms || store.get(&snapshot).is_some())
            && time_ms <= self.last_activity_ms.saturating_add(CLOCK_SKEW_MS)
    }

    /// Reports a recent startup, unless the input has the broker's log of it or an older copy.
    pub fn finding(&self, store: &Store) -> Option<Finding> {
        let has_evidence = store.has_logged_startup || !store.older_copies.is_empty();
        let is_recent = self.last_activity_ms <= self.restart_ms.saturating_add(RECENT_MS);
        let facts = facts! { time = self.restart_ms };
        let finding = Finding::new(ids::K_STARTED_AFTER_CRASH, Severity::Info, None, facts);
        (is_recent && self.has_only_copy && !has_evidence).then(|| finding.into_history())
    }
}
