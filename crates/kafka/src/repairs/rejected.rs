//! Repairs the files and folders at which a startup fails.

use super::filler::TargetBroker;
use super::message_limit::merge_raised_limits;
use super::{
    TornTail, delete_dispensable_snapshots, folders, index_files, is_segment_named_by_offset,
    partition_metadata, refetch, removal, rename_to_canonical_segment_name,
    repair_for_loaded_broker, repair_partitions, tiered_epochs, topic_ids,
};
use crate::format::layout;
use crate::open::replicas::{NodeReplicationState, is_broker_only};
use crate::rehearsal;
use crate::release::ReleaseBehavior;
use crate::startup::batches::BatchReader;
use crate::startup::log_dir::misnamed_folders;
use crate::survey::runs::intact_batch_at;
use crate::{ids, rules};
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::Edit;
use storescope_model::ids::file_roles;
use storescope_model::replay::rule::StepKind;
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::plan::Repair;
use storescope_model::{Location, Outcome};

/// Returns one repair for the file or folder that stops startup, and for all others of its kind.
/// Failures of other kinds are left out, because the first may have caused them. If no step fails
/// at a file, this returns the result of [`repair_for_loaded_broker`].
pub(crate) fn repair_for_failed_startup(
    store: &Store,
    options: &RecoveryOptions,
    outcome: &Outcome,
    policy: &ReleaseBehavior,
) -> Result<Option<Repair>, ReadError> {
    let broker = TargetBroker { options, policy };
    let mut rejected = rejected_like_first(store, outcome, policy);
    let Some(first) = rejected.first().map(|place| place.file.clone()) else {
        return repair_for_loaded_broker(store, options, outcome);
    };
    if first.name() == layout::QUORUM_STATE
        && NodeReplicationState::read(store, options).is_only_controller
    {
        // The only voter cannot vote for two nodes, and takes its epoch from the log.
        let edits = vec![Edit::delete(first)];
        return Ok(Some(Repair::new(ids::REPAIR_FILE_AWAY, edits)));
    }
    if is_primary_metadata(&first) {
        let snapshot_repair = delete_dispensable_snapshots(store, &first)?;
        return Ok(snapshot_repair.or_else(|| delete_metadata_log_for_refetch(options)));
    }
    rejected.retain(|place| !is_primary_metadata(&place.file));
    let paths = rejected.iter().map(|place| &place.file);
    if let Some(repair) = tiered_epochs::rebuild_epochs(store, options, paths)? {
        return Ok(Some(repair));
    }
    // An index that this startup has just rebuilt cannot be the cause of the failure, so in that
    // case the segment is repaired instead.
    let steps = outcome.trace.steps.iter();
    let rebuilt: BTreeSet<&StorePath> = steps
        .filter(|step| step.kind == StepKind::Rebuild)
        .filter_map(|step| Some(&step.place.as_ref()?.file))
        .collect();
    let blames_segment =
        |path: &StorePath| is_segment_named_by_offset(path) || rebuilt.contains(path);
    rejected.retain(|place| blames_segment(&place.file) == blames_segment(&first));
    if blames_segment(&first) {
        let replicas = NodeReplicationState::read(store, options);
        let is_follower = |path: &StorePath| {
            replicas.partition_replication(&path.parent()) == ReplicationRole::Follower
        };
        rejected.retain(|place| is_follower(&place.file) == is_follower(&first));
        if is_follower(&first) {
            let truncate = |place: &Location| refetch::truncate_before_segment(store, &place.file);
            return Ok(Repair::join_first_kind(
                rejected.iter().filter_map(truncate),
            ));
        }
        let repaired = repair_partitions(store, broker, &replicas, &[], TornTail::Truncate)?;
        if repaired.repair.is_some() {
            return Ok(repaired.repair);
        }
    }
    repair_rejected_files(store, broker, &rejected)
}

/// Returns the place of the first failure, and those that the same rule rejects. The broker loads
/// every partition even after a failure, but it stops at the first name that it cannot parse.
fn rejected_like_first(
    store: &Store,
    outcome: &Outcome,
    policy: &ReleaseBehavior,
) -> Vec<Location> {
    let steps = outcome.trace.steps.iter();
    let failures = steps.filter(|step| matches!(step.kind, StepKind::Refuse | StepKind::Hang));
    let Some(first) = failures.clone().next().filter(|step| step.place.is_some()) else {
        return Vec::new();
    };
    let mut places: Vec<Location> = failures
        .filter(|step| step.rule == first.rule)
        .filter_map(|step| step.place.clone())
        .collect();
    let misnamed: Vec<StorePath> = if first.rule == rules::DIR_NAME.id {
        misnamed_folders(store, policy).collect()
    } else if first.rule == rules::FILE_NAME.id {
        let files = places.iter().map(|place| &place.file);
        files.flat_map(|file| misnamed_like(store, file)).collect()
    } else {
        Vec::new()
    };
    places.extend(misnamed.iter().map(|path| Location::whole(path, 0)));
    let mut seen = BTreeSet::new();
    places.retain(|place| seen.insert(place.file.clone()));
    places
}

/// Returns the files beside `rejected` that have its extension, and no offset in their name.
fn misnamed_like(store: &Store, rejected: &StorePath) -> Vec<StorePath> {
    fn extension(name: &str) -> Option<&str> {
        name.rsplit_once('.').map(|(_, extension)| extension)
    }
    let dir = rejected.parent();
    let entries = store.list(&dir).unwrap_or_default().into_iter();
    entries
        .filter(|entry| !entry.is_dir && layout::offset_from_name(&entry.name).is_err())
        .filter(|entry| {
            extension(&entry.name).is_some_and(|own| Some(own) == extension(rejected.name()))
        })
        .map(|entry| dir.join(&entry.name))
        .collect()
}

/// Returns true for a file of the metadata log that the broker does not rebuild. The others, and a
/// stray file with a segment's extension, are repaired as in any partition.
fn is_primary_metadata(path: &StorePath) -> bool {
    let is_derived = layout::is_index_file_name(path.name())
        || [layout::LEADER_EPOCHS, layout::PARTITION_METADATA].contains(&path.name());
    let is_stray =
        layout::file_role(path) == file_roles::SEGMENT && !is_segment_named_by_offset(path);
    path.as_str().split('/').next() == Some(layout::METADATA_DIR) && !is_derived && !is_stray
}

/// Returns a repair that deletes the metadata log of a broker-only node, which then fetches the log
/// again. Returns `None` for a controller, whose log may be the only copy and determines how it
/// votes.
fn delete_metadata_log_for_refetch(options: &RecoveryOptions) -> Option<Repair> {
    let edits = vec![Edit::delete(StorePath::new(layout::METADATA_DIR))];
    is_broker_only(options).then(|| Repair::new(ids::REPAIR_REBUILD_METADATA, edits))
}

/// Returns the repair for the first of `rejected` that has one, and for all that need the same.
fn repair_rejected_files(
    store: &Store,
    broker: TargetBroker<'_>,
    rejected: &[Location],
) -> Result<Option<Repair>, ReadError> {
    let paths = || rejected.iter().map(|place| &place.file);
    let mut repairer = FileRepairer {
        store,
        broker,
        topic_ids: BTreeMap::new(),
        homes: BTreeMap::new(),
    };
    if paths().any(|path| path.name() == layout::PARTITION_METADATA) {
        repairer.topic_ids = topic_ids(store)?;
    }
    if paths().any(|path| store.is_dir(path)) {
        repairer.homes = folders::misplaced_partitions(store)?;
    }
    let mut repairs = Vec::new();
    for place in rejected {
        repairs.extend(repairer.repair_at(place)?);
    }
    Ok(Repair::join_first_kind(repairs).map(|repair| Repair {
        edits: merge_raised_limits(repair.edits),
        ..repair
    }))
}

/// Repairs single files and folders, with what was read once for all of them.
struct FileRepairer<'a> {
    store: &'a Store,
    broker: TargetBroker<'a>,
    topic_ids: BTreeMap<String, String>,
    /// The folder of each missing partition that was moved or renamed, by the partition's name.
    homes: BTreeMap<StorePath, StorePath>,
}

impl FileRepairer<'_> {
    /// Returns a repair that corrects the file or folder at `place`, or else deletes it. A segment
    /// that is named by its offset is never deleted. Returns `None` if its rejected batch cannot be
    /// replaced, or if the path does not exist.
    fn repair_at(&self, place: &Location) -> Result<Option<Repair>, ReadError> {
        let (store, broker) = (self.store, self.broker);
        let path = place.file.clone();
        let delete = |path| vec![Edit::delete(path)];
        if store.is_dir(&path) {
            let moved = folders::move_partition_back(store, &self.homes, &path);
            return Ok(moved.or_else(|| Some(Repair::new(ids::REPAIR_FOLDER_AWAY, delete(path)))));
        }
        if store.get(&path).is_none() {
            return Ok(None);
        }
        if is_segment_named_by_offset(&path) {
            // The batch has a valid checksum, but the broker still cannot read it.
            let positions = self.unreadable_batches_from(place)?;
            let edits = removal::remove_batches(store, broker, &path, &positions)?;
            return Ok((!edits.is_empty()).then(|| Repair::new(ids::REPAIR_BATCH_EMPTIED, edits)));
        }
        let (id, edits) = match layout::file_role(&path) {
            file_roles::SEGMENT
                if let Some(edit) =
                    rename_to_canonical_segment_name(store, broker.policy, &path)? =>
            {
                (ids::REPAIR_NAME_RIGHT, vec![edit])
            }
            file_roles::INDEX | file_roles::TIME_INDEX | file_roles::TXN_INDEX => {
                let (stem, folder) = (segment_stem(&path), store.only_folder(&path.parent()));
                let siblings = index_files(&folder).filter(|index| segment_stem(index) == stem);
                let edits = siblings.cloned().map(Edit::delete);
                (ids::REPAIR_REBUILD_INDEX, edits.collect())
            }
            file_roles::PARTITION_METADATA => {
                match partition_metadata(store, &self.topic_ids, &path)? {
                    Some(bytes) => (
                        ids::REPAIR_TOPIC_ID_BACK,
                        vec![Edit::Create { path, bytes }],
                    ),
                    None => (ids::REPAIR_TOPIC_ID_AWAY, delete(path)),
                }
            }
            _ if path.as_str() == layout::LOG_START_OFFSETS => {
                (ids::REPAIR_LOG_STARTS_AWAY, delete(path))
            }
            _ => (ids::REPAIR_FILE_AWAY, delete(path)),
        };
        Ok(Some(Repair::new(id, edits)))
    }

    /// Returns the position of the batch at `rejected`, and of the later batches of its segment
    /// that have a valid checksum and cannot be decoded.
    fn unreadable_batches_from(&self, rejected: &Location) -> Result<Vec<u64>, ReadError> {
        let (path, read_mode) = (&rejected.file, self.broker.policy.read_mode);
        let mut positions = vec![rejected.offset];
        let Some(file) = self.store.get(path) else {
            return Ok(positions);
        };
        let mut batches =
            BatchReader::new(&**file, path, rejected.offset, file.size()).with_read_mode(read_mode);
        let mut position = rejected.offset;
        while let Some(intact) = intact_batch_at(&mut batches, path, position)? {
            if position > rejected.offset
                && !rehearsal::is_decodable(&**file, path, position, read_mode)?
            {
                positions.push(position);
            }
            position = intact.batch.end();
        }
        Ok(positions)
    }
}

/// Returns the folder and base name that all files of a segment share.
fn segment_stem(path: &StorePath) -> (StorePath, &str) {
    let name = path.name().split('.').next().unwrap_or_default();
    (path.parent(), name)
}
