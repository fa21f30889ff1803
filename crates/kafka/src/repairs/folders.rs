//! Gives a renamed or moved partition folder its name back.

use super::irreplaceable::is_own_file;
use super::{is_segment_named_by_offset, topic_ids};
use crate::format::{checkpoint, layout};
use crate::open::directories::{CHECKPOINTS, read_offset_checkpoint};
use crate::open::replicas::NodeReplicationState;
use crate::startup::batches::read_small_file;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::result::plan::Repair;

/// Returns the repair that moves a partition at or below `rejected`, a folder that stops startup,
/// to where the broker misses it. Returns `None` unless the files leave no doubt about both.
pub(super) fn move_partition_back(
    store: &Store,
    misplaced: &BTreeMap<StorePath, StorePath>,
    rejected: &StorePath,
) -> Option<Repair> {
    // A folder with these files is a log directory of its own, which must stay complete.
    let has_own_checkpoints = (store.only_folder(rejected).files()).any(|(path, _)| {
        CHECKPOINTS.contains(&path.name()) || path.name() == layout::META_PROPERTIES
    });
    if has_own_checkpoints {
        return None;
    }
    misplaced
        .iter()
        .filter(|(_, folder)| *folder == rejected || folder.below(rejected).is_some())
        .find_map(|(home, folder)| Repair::move_back(store, folder, home))
}

/// Returns the only folder that can be each missing partition, by the partition's name.
pub(super) fn misplaced_partitions(
    store: &Store,
) -> Result<BTreeMap<StorePath, StorePath>, ReadError> {
    let missing = missing_partitions(store)?;
    let mut claims: BTreeMap<&str, Vec<StorePath>> = BTreeMap::new();
    for folder in unloadable_log_folders(store) {
        let id_file = store.get(&folder.join(layout::PARTITION_METADATA));
        let id_bytes = id_file.map(|file| read_small_file(&**file)).transpose()?;
        let is_other_topic = |id: &String| match &id_bytes {
            Some(bytes) => matches!(checkpoint::topic_id(bytes, false), Ok(own) if own != *id),
            None => false,
        };
        let named = missing.iter().filter(|(name, id)| {
            mentions(folder.name(), name) && !id.as_ref().is_some_and(is_other_topic)
        });
        if let Some((name, _)) = named.max_by_key(|(name, _)| name.len())
            && !is_copy_of_longer_name(store, &folder, name)
        {
            claims.entry(name).or_default().push(folder);
        }
    }
    let unique = claims
        .into_iter()
        .filter_map(|(name, folders)| match folders.as_slice() {
            [only] => Some((StorePath::new(name), only.clone())),
            _ => None,
        });
    Ok(unique.collect())
}

/// Returns the partitions that have no folder, each with its topic id if that is known. They come
/// from the metadata log, or else from the checkpoints.
fn missing_partitions(store: &Store) -> Result<BTreeMap<String, Option<String>>, ReadError> {
    let known = topic_ids(store)?.into_iter();
    let mut known: BTreeMap<_, _> = known.map(|(name, id)| (name, Some(id))).collect();
    if known.is_empty() {
        let paths = CHECKPOINTS.map(StorePath::new);
        let entries = paths
            .iter()
            .filter_map(|path| read_offset_checkpoint(store, path));
        let names = entries
            .flatten()
            .map(|(topic, number, _)| format!("{topic}-{number}"));
        known.extend(names.map(|name| (name, None)));
    } else if let Some(assigned) =
        NodeReplicationState::read(store, &RecoveryOptions::default()).assigned_partitions()
    {
        // The broker would delete the folder of another node's partition as a stray.
        let assigned: BTreeSet<&str> = assigned.iter().map(StorePath::as_str).collect();
        known.retain(|name, _| assigned.contains(name.as_str()));
    }
    known.insert(layout::METADATA_DIR.to_owned(), None);
    known.retain(|name, _| !store.is_dir(&StorePath::new(name)));
    Ok(known)
}

/// Returns the folders with segments that are not partitions to the broker.
fn unloadable_log_folders(store: &Store) -> BTreeSet<StorePath> {
    let paths = store.files().map(|(path, _)| path);
    let segments = paths.filter(|path| is_segment_named_by_offset(path) && !is_own_file(path));
    segments.map(StorePath::parent).collect()
}

/// Returns true for `eu-orders-0.bak` and the `partition` `orders-0`, if `eu-orders-0` exists.
fn is_copy_of_longer_name(store: &Store, folder: &StorePath, partition: &str) -> bool {
    let mut others = store
        .dirs()
        .filter(|dir| *dir != folder)
        .map(StorePath::as_str);
    others.any(|other| other.len() > partition.len() && mentions(folder.name(), other))
}

/// Returns true if `folder` is the name of `partition` with something added, such as `.bak`.
fn mentions(folder: &str, partition: &str) -> bool {
    folder.split_once(partition).is_some_and(|(before, after)| {
        !before.ends_with(char::is_alphanumeric) && !after.starts_with(|c: char| c.is_ascii_digit())
    })
}
