//! Keeps the leader epochs of partitions that have segments in remote storage.
//!
//! Recovery rebuilds `leader-epoch-checkpoint` only from the local batches that it scans. The
//! leader then deletes every remote segment whose epochs are older than its first one
//! (`RemoteLogManager`, `deleteLogSegmentsDueToLeaderEpochCacheTruncation`). No undo file can bring
//! those segments back.

use crate::broker::RecoveryOptions;
use crate::facts;
use crate::kafka::format::layout::{self, DirSuffix};
use crate::kafka::ids;
use crate::kafka::open::cluster_image::ClusterImage;
use crate::kafka::options::COMPACTED_INTERNAL_TOPICS;
use crate::recovery::edit::Edit;
use crate::recovery::result::plan::Repair;
use crate::recovery::{Finding, Location, Severity};
use crate::store::{ReadError, Store, StorePath};
use std::collections::BTreeMap;

const REMOTE_STORAGE_ENABLED: &str = "remote.storage.enable";
const REMOTE_METADATA_TOPIC: &str = "__remote_log_metadata";

/// Reports that `repair` would discard the leader epochs of a partition that may be tiered.
pub(crate) fn discarded_epochs(
    store: &Store,
    options: &RecoveryOptions,
    repair: &Repair,
) -> Result<Option<Finding>, ReadError> {
    for edit in &repair.edits {
        let (Edit::Delete { path } | Edit::Truncate { path, .. }) = edit else {
            continue;
        };
        if path.name() == layout::LEADER_EPOCHS
            && let Some(topic) = topic_of(&path.parent())
            && may_be_tiered(store, options, &topic)?
        {
            let place = Some(Location::whole(path, 0));
            let facts = facts! { path = path };
            let finding = Finding::new(ids::K_TIERED_EPOCHS, Severity::Error, place, facts);
            return Ok(Some(finding));
        }
    }
    Ok(None)
}

/// Returns the topic of a partition's folder, or `None` for the metadata log.
fn topic_of(folder: &StorePath) -> Option<String> {
    let name = layout::parse_dir_name(folder.name(), &DirSuffix::ALL)?;
    (folder.name() != layout::METADATA_DIR).then_some(name.topic)
}

/// Returns false only if the topic's settings or the broker's files rule out remote segments.
fn may_be_tiered(store: &Store, options: &RecoveryOptions, topic: &str) -> Result<bool, ReadError> {
    let image = ClusterImage::read(store)?;
    let stored = image.as_ref().and_then(|image| image.configs.get(topic));
    let mut settings = stored.into_iter().chain(options.topics.get(topic));
    if settings.any(enables_remote_storage) {
        return Ok(true);
    }
    let are_settings_known = image.is_some_and(|image| {
        !image.may_be_outdated() && image.partitions().any(|(name, ..)| name == topic)
    });
    // Kafka does not tier compacted topics.
    let is_local = are_settings_known || COMPACTED_INTERNAL_TOPICS.contains(&topic);
    Ok(!is_local && uses_tiered_storage(store))
}

fn enables_remote_storage(settings: &BTreeMap<String, String>) -> bool {
    let value = settings.get(REMOTE_STORAGE_ENABLED);
    value.is_some_and(|value| value.trim().eq_ignore_ascii_case("true"))
}

/// Returns true if the directory has a folder that only tiered storage creates.
fn uses_tiered_storage(store: &Store) -> bool {
    store.dirs().any(|folder| {
        folder.name() == layout::REMOTE_INDEX_CACHE
            || topic_of(folder).is_some_and(|topic| topic == REMOTE_METADATA_TOPIC)
    })
}
