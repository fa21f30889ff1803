//! Keeps or rebuilds the leader epochs of partitions that have segments in remote storage.
//!
//! Recovery rebuilds `leader-epoch-checkpoint` only from the local batches that it scans. The
//! leader then deletes every remote segment whose epochs are older than its first one
//! (`RemoteLogManager`, `deleteLogSegmentsDueToLeaderEpochCacheTruncation`). No undo file can bring
//! those segments back.

use crate::analysis::remote_segments::{RemoteLog, read_remote_logs};
use crate::format::checkpoint;
use crate::format::layout::{self, DirSuffix};
use crate::format::remote_record::RemoteState;
use crate::history::first_base_offset;
use crate::ids;
use crate::open::cluster_image::ClusterImage;
use crate::open::directories::read_offset_checkpoint;
use crate::options::REMOTE_STORAGE;
use crate::survey::intact_batches::for_each_intact_batch;
use crate::topics::{self, REMOTE_METADATA_TOPIC};
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::{Edit, HexBytes};
use storescope_model::facts;
use storescope_model::result::plan::Repair;
use storescope_model::{Finding, Location, Severity};

/// Returns the repair that rebuilds the epoch files at `paths`. It leaves out those of partitions
/// that are not tiered, or whose epochs the files do not determine.
pub(super) fn rebuild_epochs<'p>(
    store: &Store,
    options: &RecoveryOptions,
    paths: impl Iterator<Item = &'p StorePath>,
) -> Result<Option<Repair>, ReadError> {
    let tiered = possibly_tiered(store, options, paths)?;
    if tiered.is_empty() {
        return Ok(None);
    }
    let remote_logs = read_remote_logs(store)?;
    let mut edits = Vec::new();
    for path in tiered {
        let dir = path.parent();
        if let Some(epochs) = epochs_of(store, &dir, remote_logs.get(&dir))? {
            let bytes = HexBytes(checkpoint::write_epochs(&epochs));
            edits.push(Edit::Create {
                path: path.clone(),
                bytes,
            });
        }
    }
    Ok((!edits.is_empty()).then(|| Repair::new(ids::REPAIR_EPOCHS_REBUILT, edits)))
}

/// Returns each epoch of the log in `dir` with its first offset, if the files determine them.
fn epochs_of(
    store: &Store,
    dir: &StorePath,
    remote: Option<&RemoteLog>,
) -> Result<Option<Vec<(i32, i64)>>, ReadError> {
    let starts = read_offset_checkpoint(store, &StorePath::new(layout::LOG_START_OFFSETS));
    let mut starts = starts.into_iter().flatten();
    let start = starts.find(|(topic, number, _)| dir.as_str() == format!("{topic}-{number}"));
    let start = start.map_or(0, |(.., offset)| offset);
    let Some(local_start) = first_base_offset(store, dir) else {
        return Ok(None);
    };
    let mut seen: Vec<(i32, i64)> = Vec::new();
    for_each_intact_batch(store, dir, &mut |_, intact| {
        let epoch = intact
            .batch
            .header
            .leader_epoch()
            .ok()
            .filter(|_| intact.batch.is_v2());
        if let Some(epoch) = epoch.filter(|epoch| *epoch >= 0)
            && seen.last().is_none_or(|(last, _)| *last != epoch)
        {
            seen.push((epoch, intact.base));
        }
        Ok(())
    })?;
    let is_listed = remote.is_some_and(|remote| {
        let known = remote.known_offsets();
        (known.missing_ranges(start, local_start.saturating_sub(1))).is_empty()
    });
    match remote.filter(|_| is_listed) {
        Some(remote) => {
            let segments = remote.segments(RemoteState::Copied);
            seen.extend(segments.flat_map(|segment| segment.epochs.iter().copied()));
        }
        None if start >= local_start => {}
        // No epoch precedes the first.
        None if seen.first().is_some_and(|(epoch, _)| *epoch == 0) => seen.push((0, start)),
        None => return Ok(None),
    }
    Ok(lineage(seen))
}

/// Returns the first offset of each epoch from `seen`, which pairs epochs with any of their
/// offsets. Returns `None` if an epoch follows a later one, as after an unclean election.
fn lineage(mut seen: Vec<(i32, i64)>) -> Option<Vec<(i32, i64)>> {
    seen.sort_unstable_by_key(|(epoch, offset)| (*offset, *epoch));
    if seen.is_empty() || !seen.is_sorted_by_key(|(epoch, _)| *epoch) {
        return None;
    }
    seen.dedup_by_key(|(epoch, _)| *epoch);
    // An epoch without records gives way to the next one.
    seen.reverse();
    seen.dedup_by_key(|(_, offset)| *offset);
    seen.reverse();
    Some(seen)
}

/// Reports that `repair` would discard the leader epochs of a partition that may be tiered.
pub(crate) fn discarded_epochs(
    store: &Store,
    options: &RecoveryOptions,
    repair: &Repair,
) -> Result<Option<Finding>, ReadError> {
    let discarded = repair.edits.iter().filter_map(|edit| match edit {
        Edit::Delete { path } | Edit::Truncate { path, .. } => Some(path),
        _ => None,
    });
    let Some(&path) = possibly_tiered(store, options, discarded)?.first() else {
        return Ok(None);
    };
    let place = Some(Location::whole(path, 0));
    let facts = facts! { path = path };
    let finding = Finding::new(ids::K_TIERED_EPOCHS, Severity::Error, place, facts);
    Ok(Some(finding))
}

/// Returns the topic of a partition's folder, or `None` for the metadata log.
fn topic_of(folder: &StorePath) -> Option<String> {
    let name = layout::parse_dir_name(folder.name(), &DirSuffix::ALL)?;
    (folder.name() != layout::METADATA_DIR).then_some(name.topic)
}

/// Returns the epoch files among `paths`, except where the topic's settings or the broker's files
/// rule out remote segments.
fn possibly_tiered<'p>(
    store: &Store,
    options: &RecoveryOptions,
    paths: impl Iterator<Item = &'p StorePath>,
) -> Result<Vec<&'p StorePath>, ReadError> {
    let mut files: Vec<&StorePath> = paths
        .filter(|path| path.name() == layout::LEADER_EPOCHS)
        .collect();
    if files.is_empty() {
        return Ok(files);
    }
    let image = ClusterImage::read(store)?;
    let current = image.iter().filter(|image| !image.may_be_outdated());
    let with_known_settings: BTreeSet<&str> = current
        .flat_map(|image| image.partitions().map(|(topic, ..)| topic))
        .collect();
    let has_tiered_storage = uses_tiered_storage(store);
    let may_be_tiered = |topic: String| {
        let stored = image.as_ref().and_then(|image| image.configs.get(&topic));
        let mut settings = stored.into_iter().chain(options.topics.get(&topic));
        let is_local = with_known_settings.contains(topic.as_str()) || topics::is_internal(&topic);
        settings.any(enables_remote_storage) || !is_local && has_tiered_storage
    };
    files.retain(|path| topic_of(&path.parent()).is_some_and(may_be_tiered));
    Ok(files)
}

fn enables_remote_storage(settings: &BTreeMap<String, String>) -> bool {
    let value = settings.get(REMOTE_STORAGE);
    value.is_some_and(|value| value.trim().eq_ignore_ascii_case("true"))
}

/// Returns true if the directory has a folder that only tiered storage creates.
fn uses_tiered_storage(store: &Store) -> bool {
    store.dirs().any(|folder| {
        folder.name() == layout::REMOTE_INDEX_CACHE
            || topic_of(folder).is_some_and(|topic| topic == REMOTE_METADATA_TOPIC)
    })
}

#[cfg(test)]
mod tests {
    use super::lineage;

    #[test]
    fn each_epoch_with_records_begins_at_its_lowest_offset() {
        let seen = vec![(3, 90), (0, 50), (0, 0), (2, 70), (1, 70), (2, 80)];
        assert_eq!(lineage(seen), Some(vec![(0, 0), (2, 70), (3, 90)]));
    }

    #[test]
    fn epochs_that_contradict_each_other_determine_nothing() {
        assert_eq!(lineage(vec![(0, 0), (2, 70), (1, 80)]), None);
        assert_eq!(lineage(Vec::new()), None);
    }
}
