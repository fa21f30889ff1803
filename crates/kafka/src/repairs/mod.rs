//! Repairs that an operator can apply to a log directory before startup, so that fewer records are
//! lost.
//!
//! The repairs do not interfere with each other, so a plan can combine any of them. Their effect is
//! measured elsewhere, by simulating startup on the edited copy. Restoring from a backup is not
//! covered here.

mod clients;
mod filler;
mod folders;
pub(super) mod irreplaceable;
mod message_limit;
mod metadata;
mod padding;
mod partition;
mod refetch;
mod rejected;
mod removal;
mod segments;
pub(super) mod tiered_epochs;

pub(super) use clients::{LastLostOffsets, padding_notes};
pub(super) use metadata::{
    count_records_in_lost_tail, rebuild_notes, rebuild_of_only_copy, znode_script,
};
pub(super) use refetch::partition_dir_of;
pub(super) use rejected::repair_for_failed_startup;

use super::analysis::coordinator_log::TransactionCoordinatorLog;
use super::analysis::metadata::DISPENSABLE_SNAPSHOT_FINDINGS;
use super::analysis::partitions::LATE_CHECKPOINTS;
use super::format::checkpoint::{self, offset_entry};
use super::format::layout::{self, DirSuffix};
use super::open::cluster::is_kraft_meta_properties;
use super::open::cluster_image::ClusterImage;
use super::open::directories::{CHECKPOINTS, merged_checkpoint_entries};
use super::open::replicas::NodeReplicationState;
use super::rehearsal::{damage_positions, is_decodable};
use super::release::ReleaseBehavior;
use super::startup::batches::read_small_file;
use crate::ids;
use crate::startup::disks;
use filler::TargetBroker;
use message_limit::merge_raised_limits;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Outcome;
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::{Edit, HexBytes};
use storescope_model::ids::file_roles;
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::losses::Loss;
use storescope_model::result::plan::Repair;

/// Returns a repair for a file that lets the broker load its logs, but stops or misleads it
/// afterwards.
pub(super) fn repair_for_loaded_broker(
    store: &Store,
    options: &RecoveryOptions,
    outcome: &Outcome,
) -> Result<Option<Repair>, ReadError> {
    let mut corrupt = Vec::new();
    let mut lost_epochs = Vec::new();
    let mut with_several_ids = Vec::new();
    for finding in &outcome.findings {
        let (id, Some(place)) = (finding.id.as_str(), &finding.place) else {
            continue;
        };
        if DISPENSABLE_SNAPSHOT_FINDINGS.contains(&id) {
            return delete_dispensable_snapshots(store, &place.file);
        }
        if LATE_CHECKPOINTS.iter().any(|(known, _)| *known == id) {
            corrupt.push(Edit::delete(place.file.clone()));
        }
        if [ids::K_BOOTSTRAP_DAMAGED, ids::K_BOOTSTRAP_NO_LEVEL].contains(&id) {
            // The file matters only until the metadata log has records of its own.
            let has_run = ClusterImage::read_past_damage(store)?.is_some_and(|it| it.end > 0);
            let edits = vec![Edit::delete(place.file.clone())];
            return Ok(has_run.then(|| Repair::new(ids::REPAIR_FILE_AWAY, edits)));
        }
        lost_epochs.extend((id == ids::K_TIERED_EPOCHS_LOST).then_some(&place.file));
        with_several_ids.extend((id == ids::K_TOPIC_IDS_DIFFER).then_some(&place.file));
    }
    if !corrupt.is_empty() {
        return Ok(Some(Repair::new(ids::REPAIR_CHECKPOINTS_AWAY, corrupt)));
    }
    let epochs = tiered_epochs::rebuild_epochs(store, options, lost_epochs.into_iter())?;
    Ok(epochs.or_else(|| reset_topic_ids(store, options, &with_several_ids)))
}

/// Deletes every `partition.metadata` of the topics of the `partitions`, so that the broker takes
/// ZooKeeper's ID. A replica could then differ from its leader, so this needs the only copy.
fn reset_topic_ids(
    store: &Store,
    options: &RecoveryOptions,
    partitions: &[&StorePath],
) -> Option<Repair> {
    let topic = |dir: &StorePath| Some(layout::parse_dir_name(dir.as_str(), &[])?.topic);
    let topics: BTreeSet<String> = partitions.iter().filter_map(|dir| topic(dir)).collect();
    if topics.is_empty() || options.replicas != Some(1) {
        return None;
    }
    let edits = (store.dirs())
        .filter(|dir| topic(dir).is_some_and(|name| topics.contains(&name)))
        .map(|dir| dir.join(layout::PARTITION_METADATA))
        .filter(|path| store.get(path).is_some())
        .map(Edit::delete);
    Some(Repair::new(ids::REPAIR_TOPIC_IDS_RESET, edits.collect()))
}

/// Limits the deletion of a checkpoint in a joined store to the directories in which it is corrupt.
/// The others keep their entries.
pub(super) fn keep_intact_checkpoints(store: &Store, mut repair: Repair) -> Repair {
    for edit in &mut repair.edits {
        if let Edit::Delete { path } = edit
            && CHECKPOINTS.contains(&path.as_str())
        {
            let entries = merged_checkpoint_entries(store, path);
            if !entries.is_empty() {
                *edit = Edit::create(path.clone(), checkpoint::write_offsets(entries));
            }
        }
    }
    repair
}

/// Returns a repair that deletes a damaged metadata snapshot, if the older files hold all its
/// metadata.
fn delete_dispensable_snapshots(
    store: &Store,
    newest: &StorePath,
) -> Result<Option<Repair>, ReadError> {
    let paths = ClusterImage::dispensable_snapshots(store, newest)?;
    let edits = paths.map(|paths| paths.into_iter().map(Edit::delete).collect());
    Ok(edits.map(|edits| Repair::new(ids::REPAIR_SNAPSHOT_AWAY, edits)))
}

/// Returns true for a segment's log file whose name is an offset.
fn is_segment_named_by_offset(path: &StorePath) -> bool {
    layout::file_role(path) == file_roles::SEGMENT && layout::offset_from_name(path.name()).is_ok()
}

/// The ids of the repairs that overwrite lost records with filler batches. The repaired log then
/// differs from its other replicas.
pub(super) const FILLER_REPAIR_IDS: [&str; 2] = [ids::REPAIR_FILL_LOG, ids::REPAIR_BATCH_EMPTIED];

/// Returns the repairs that may save records, the least invasive first.
///
/// No repair creates `.kafka_cleanshutdown`. With that file, the broker would trust the zero-padded
/// time indexes that a crash leaves, consider the segments very old, and delete them within a
/// minute.
pub(super) fn available_repairs(
    store: &Store,
    options: &RecoveryOptions,
    policy: &ReleaseBehavior,
    damaged: &[Loss],
) -> Result<Vec<Repair>, ReadError> {
    let broker = TargetBroker { options, policy };
    let replicas = NodeReplicationState::read(store, options);
    let is_follower =
        |dir: &StorePath| replicas.partition_replication(dir) == ReplicationRole::Follower;
    let mut repairs = Vec::new();
    repairs.extend(message_limit::raise_message_size_limit(
        store, options, policy,
    )?);
    // Another controller would resend the metadata, so only a sole controller's log is repaired.
    if !replicas.has_other_controllers {
        repairs.extend(metadata::repair_metadata_log(
            store,
            options,
            policy.read_mode,
            &replicas,
        )?);
    }

    let shutdown_file = StorePath::new(layout::CLEAN_SHUTDOWN_FILE);
    let torn_tail = TornTail::LeaveToRecovery;
    let partitions = repair_partitions(store, broker, &replicas, damaged, torn_tail)?;
    // This precedes the truncation of a follower, because a later write would extend the file
    // again.
    repairs.extend(partitions.filler_replacement);
    let follower_damage = damaged
        .iter()
        .filter(|loss| !loss.refetched && is_follower(&partition_dir_of(loss)));
    repairs.extend(refetch::truncate_at_first_damage(store, follower_damage));
    repairs.extend(partitions.repair);
    repairs.extend(restore_topic_ids(store, policy)?);
    repairs.extend(remove_undecodable_batches(
        store, broker, &replicas, damaged,
    )?);
    if let Some(edit) = drop_invalid_log_starts(store, &partitions.log_ends)? {
        repairs.push(Repair::new(ids::REPAIR_LOG_START_RIGHT, vec![edit]));
    }

    let served: BTreeSet<StorePath> = served_partitions(store, policy).collect();
    repairs.extend(rename_misnamed_segments(store, policy, &served)?);
    // Without the clean shutdown file, the broker recovers its logs.
    if store.get(&shutdown_file).is_some() {
        repairs.push(Repair::new(
            ids::REPAIR_FLAG_AWAY,
            vec![Edit::delete(shutdown_file)],
        ));
    }
    repairs.extend(delete_indexes(store, &served));
    Ok(repairs)
}

/// Deletes the index files in the `partitions` folders, so that the broker rebuilds them.
fn delete_indexes(store: &Store, partitions: &BTreeSet<StorePath>) -> Option<Repair> {
    let indexes = index_files(store).filter(|path| partitions.contains(&path.parent()));
    let edits: Vec<Edit> = indexes.cloned().map(Edit::delete).collect();
    (!edits.is_empty()).then(|| Repair::new(ids::REPAIR_REBUILD_INDEXES, edits))
}

/// Removes the damaged batches that consumers cannot decode, except on followers.
fn remove_undecodable_batches(
    store: &Store,
    broker: TargetBroker<'_>,
    replicas: &NodeReplicationState,
    damaged: &[Loss],
) -> Result<Option<Repair>, ReadError> {
    let policy = broker.policy;
    let mut edits = Vec::new();
    for (path, positions) in damage_positions(damaged) {
        let is_follower =
            replicas.partition_replication(&path.parent()) == ReplicationRole::Follower;
        let Some(file) = store.get(path).filter(|_| !is_follower) else {
            continue;
        };
        let mut undecodable = Vec::new();
        for at in positions {
            if at < file.size() && !is_decodable(&**file, path, at, policy.read_mode)? {
                undecodable.push(at);
            }
        }
        edits.extend(removal::remove_batches(store, broker, path, &undecodable)?);
    }
    let edits = merge_raised_limits(edits);
    Ok((!edits.is_empty()).then(|| Repair::new(ids::REPAIR_BATCH_EMPTIED, edits)))
}

/// Gives the segments in the `partitions` folders the names that Kafka expects.
fn rename_misnamed_segments(
    store: &Store,
    policy: &ReleaseBehavior,
    partitions: &BTreeSet<StorePath>,
) -> Result<Option<Repair>, ReadError> {
    let mut edits = Vec::new();
    for (path, _) in store.files() {
        if partitions.contains(&path.parent()) && path.name().ends_with(layout::LOG) {
            edits.extend(rename_to_canonical_segment_name(store, policy, path)?);
        }
    }
    Ok((!edits.is_empty()).then(|| Repair::new(ids::REPAIR_NAME_RIGHT, edits)))
}

/// Returns the folders of the damaged partitions. A folder must be restored entirely, because
/// replicas have different segment boundaries.
pub(super) fn partitions_to_restore(damaged: &[Loss]) -> BTreeSet<StorePath> {
    // Missing records have no place. By themselves, they are left to the question about a copy.
    let has_damage = damaged.iter().any(|loss| loss.place.is_some());
    let folder =
        |loss: &Loss| (loss.place.as_ref()).map_or_else(|| loss.log(), |it| it.file.parent());
    damaged.iter().filter(|_| has_damage).map(folder).collect()
}

/// Returns the partition folders that the broker loads and serves.
fn served_partitions(store: &Store, policy: &ReleaseBehavior) -> impl Iterator<Item = StorePath> {
    let entries = store.list(&StorePath::new("")).unwrap_or_default();
    let folders = entries.into_iter().filter(|entry| entry.is_dir);
    let is_served = |folder: &String| {
        let name = layout::parse_dir_name(folder, &DirSuffix::ALL);
        name.is_some_and(|name| {
            name.mark == DirSuffix::None && Some(name.topic.as_str()) != policy.metadata_topic
        })
    };
    let names = folders.map(|entry| entry.name).filter(is_served);
    names.map(|name| StorePath::new(&name))
}

struct PartitionRepairs {
    repair: Option<Repair>,
    /// Replaces the fillers of earlier releases in the partitions that `repair` does not change.
    filler_replacement: Option<Repair>,
    /// The log end offset of each partition, by folder name.
    log_ends: BTreeMap<String, i64>,
}

/// What to do with a partition whose only damage is at the end of its newest segment.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TornTail {
    Truncate,
    /// If the partition's directory has crashed, recovery truncates the tail without a repair.
    LeaveToRecovery,
}

/// Returns one repair for all partitions that no other replica can resend, and their log end
/// offsets. `damaged` is used only to count the losses that the repair restores.
fn repair_partitions(
    store: &Store,
    broker: TargetBroker<'_>,
    replicas: &NodeReplicationState,
    damaged: &[Loss],
    torn_tail: TornTail,
) -> Result<PartitionRepairs, ReadError> {
    let policy = broker.policy;
    let mut edits = Vec::new();
    let mut filler_edits = Vec::new();
    let mut has_lost_data = false;
    let mut log_ends = BTreeMap::new();
    let mut restored_offsets = BTreeMap::new();
    let coordinator = TransactionCoordinatorLog::new(store);
    for dir in served_partitions(store, policy) {
        let replication = replicas.partition_replication(&dir);
        if replication == ReplicationRole::Follower {
            filler_edits.extend(partition::replace_outdated_fillers(store, broker, &dir)?);
            continue;
        }
        let is_only_copy = replication == ReplicationRole::OnlyCopy;
        let partition =
            partition::repair_partition(store, broker, &dir, &coordinator, is_only_copy)?;
        let repaired = partition.segments;
        if !repaired.has_segments() {
            continue;
        }
        let is_repaired_by_startup = torn_tail == TornTail::LeaveToRecovery
            && !disks::was_closed_cleanly(store, &dir)
            && repaired.only_truncates_tail();
        if partition.only_replaces_fillers {
            filler_edits.extend(repaired.edits);
        } else if !is_repaired_by_startup {
            edits.extend(repaired.edits);
            has_lost_data |= repaired.has_lost_data;
        }
        let name = dir.as_str().to_owned();
        restored_offsets.insert(name.clone(), repaired.restored_offsets);
        log_ends.insert(name, repaired.log_end);
    }
    let is_restored = |loss: &&Loss| {
        let offsets = restored_offsets.get(partition_dir_of(loss).as_str());
        offsets.is_some_and(|offsets| offsets.contains(loss.slot.offset()))
    };
    let id = if has_lost_data {
        ids::REPAIR_FILL_LOG
    } else {
        ids::REPAIR_LOG_RESTORED
    };
    let [edits, filler_edits] = [edits, filler_edits].map(merge_raised_limits);
    let repair = (!edits.is_empty()).then(|| Repair {
        restores: u64_of(damaged.iter().filter(is_restored).count()),
        ..Repair::new(id, edits)
    });
    let filler_replacement =
        (!filler_edits.is_empty()).then(|| Repair::new(ids::REPAIR_FILLERS_REPLACED, filler_edits));
    Ok(PartitionRepairs {
        repair,
        filler_replacement,
        log_ends,
    })
}

/// Writes `partition.metadata` where it is missing, because a KRaft broker does not serve such a
/// partition.
fn restore_topic_ids(store: &Store, policy: &ReleaseBehavior) -> Result<Option<Repair>, ReadError> {
    let paths = served_partitions(store, policy).map(|dir| dir.join(layout::PARTITION_METADATA));
    let missing: Vec<StorePath> = paths
        .filter(|path| policy.renames_strays && store.get(path).is_none())
        .collect();
    if missing.is_empty()
        || !is_kraft_meta_properties(store, &StorePath::new(layout::META_PROPERTIES))
    {
        return Ok(None);
    }
    let ids = topic_ids(store)?;
    let mut edits = Vec::new();
    for path in missing {
        let bytes = partition_metadata(store, &ids, &path)?;
        edits.extend(bytes.map(|bytes| Edit::Create { path, bytes }));
    }
    Ok((!edits.is_empty()).then(|| Repair::new(ids::REPAIR_TOPIC_ID_BACK, edits)))
}

/// Returns the topic id of each partition in the metadata log, by a name such as `orders-0`.
fn topic_ids(store: &Store) -> Result<BTreeMap<String, String>, ReadError> {
    let image = ClusterImage::read_past_damage(store)?;
    let partitions = image.iter().flat_map(ClusterImage::partitions);
    let ids = partitions.map(|(topic, id, number, _)| (format!("{topic}-{number}"), id.to_owned()));
    Ok(ids.collect())
}

/// Returns the right contents of the `partition.metadata` at `path`, from the metadata log's `ids`
/// or from another partition.
fn partition_metadata(
    store: &Store,
    ids: &BTreeMap<String, String>,
    path: &StorePath,
) -> Result<Option<HexBytes>, ReadError> {
    let dir = path.parent();
    let fixed = (dir.as_str() == layout::METADATA_DIR).then_some(layout::METADATA_TOPIC_ID);
    match fixed.or(ids.get(dir.as_str()).map(String::as_str)) {
        Some(id) => Ok(Some(HexBytes(
            format!("version: 0\ntopic_id: {id}").into_bytes(),
        ))),
        None => sibling_partition_metadata(store, path),
    }
}

/// Returns an edit that renames a segment to the 20-digit name that Kafka expects, or `None` if
/// that name is taken. Under any other name, the broker creates an empty segment in its place. The
/// base offset comes from the old name or the first batch.
fn rename_to_canonical_segment_name(
    store: &Store,
    policy: &ReleaseBehavior,
    path: &StorePath,
) -> Result<Option<Edit>, ReadError> {
    let base = match layout::offset_from_name(path.name()) {
        Ok(base) => Some(base),
        Err(_) => segments::first_batch_base_offset(store, policy.read_mode, path)?,
    };
    let to = base.map(|base| layout::segment_file_path(&path.parent(), base, layout::LOG, ""));
    Ok(to
        .filter(|to| store.get(to).is_none())
        .map(|to| Edit::Rename {
            path: path.clone(),
            to,
        }))
}

/// Returns an edit that removes each checkpointed log start offset that is past its log's end.
/// Such an offset would make the broker delete the entire log.
fn drop_invalid_log_starts(
    store: &Store,
    log_ends: &BTreeMap<String, i64>,
) -> Result<Option<Edit>, ReadError> {
    let path = StorePath::new(layout::LOG_START_OFFSETS);
    let Some(file) = store.get(&path) else {
        return Ok(None);
    };
    let bytes = read_small_file(&**file).map_err(|error| error.in_file(path.as_str()))?;
    // A malformed checkpoint gives the broker no offsets, so none needs to be removed.
    let Ok(mut starts) = checkpoint::entries(&bytes, offset_entry) else {
        return Ok(None);
    };
    let original_count = starts.len();
    starts.retain(|(topic, partition, start)| {
        let end = log_ends.get(&format!("{topic}-{partition}"));
        end.is_none_or(|end| start <= end)
    });
    if starts.len() == original_count {
        return Ok(None);
    }
    Ok(Some(Edit::create(path, checkpoint::write_offsets(starts))))
}

fn index_files(store: &Store) -> impl Iterator<Item = &StorePath> {
    let paths = store.files().map(|(path, _)| path);
    paths.filter(|path| layout::is_index_file_name(path.name()))
}

/// Returns a valid `partition.metadata` from another partition of the same topic, which has the
/// same topic id.
fn sibling_partition_metadata(
    store: &Store,
    path: &StorePath,
) -> Result<Option<HexBytes>, ReadError> {
    let topic = |path: &StorePath| {
        let name = layout::parse_dir_name(path.parent().name(), &DirSuffix::ALL)?;
        (name.mark == DirSuffix::None).then_some(name.topic)
    };
    // A folder with a suffix may be of an earlier topic of the same name, which had another id.
    let wanted @ Some(_) = topic(path) else {
        return Ok(None);
    };
    for (other, file) in store.files() {
        if other == path || other.name() != layout::PARTITION_METADATA || topic(other) != wanted {
            continue;
        }
        let bytes = read_small_file(&**file).map_err(|error| error.in_file(other.as_str()))?;
        if checkpoint::topic_id(&bytes, false).is_ok() {
            return Ok(Some(HexBytes(bytes)));
        }
    }
    Ok(None)
}
