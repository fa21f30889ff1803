//! What ordinary operation has done to a node's partitions: which ones the cluster has deleted or
//! moved away, which ones it has only just assigned, and how far compaction has come.
//!
//! The same folder can be history or damage. Only intact metadata can show that it is history.

use super::format::checkpoint;
use super::format::layout::{self, DirSuffix, SnapshotState};
use super::open::cluster::read_node_id;
use super::open::cluster_image::ClusterImage;
use super::open::directories::read_offset_checkpoint;
use super::startup::batches::{BatchReader, read_small_file};
use super::startup::none_if_thrown;
use crate::topics;
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{ReadError, Store, StorePath};

/// Twice the default of `replica.high.watermark.checkpoint.interval.ms`. A partition that has
/// existed for this long is in that checkpoint.
const CHECKPOINT_DELAY_MS: i64 = 10_000;

/// The folders that differ from the metadata for an ordinary reason.
#[derive(Default)]
pub(crate) struct History {
    /// The folders of deleted topics, and of replicas that were moved to another node.
    pub retired: BTreeSet<StorePath>,
    /// The partitions that are assigned to the node, and that it has not created yet.
    pub pending: BTreeSet<StorePath>,
}

impl History {
    /// Compares the folders of `store` with `image`, which was replayed from its metadata log.
    pub fn read(store: &Store, image: Option<&ClusterImage>) -> Result<Self, ReadError> {
        let is_intact =
            |image: &&ClusterImage| image.first_hole.is_none() && !image.has_dangling_record;
        let (Some(image), Some(node)) = (image.filter(is_intact), read_node_id(store)) else {
            return Ok(Self::default());
        };
        let metadata = RetainedMetadata::new(store, image, node)?;
        let mut retired = BTreeSet::new();
        for dir in store
            .dirs()
            .filter(|dir| dir.as_str() != layout::METADATA_DIR)
        {
            if metadata.has_retired(store, dir)? {
                retired.insert(dir.clone());
            }
        }
        Ok(Self {
            retired,
            pending: metadata.pending_partitions(store)?,
        })
    }
}

/// Everything that the metadata log still shows about one node.
struct RetainedMetadata<'a> {
    image: &'a ClusterImage,
    node: i64,
    /// The metadata log without the snapshots that its segments repeat.
    files: Store,
    /// The time before which the metadata has expired, or `None` if it is complete.
    expired_before_ms: Option<i64>,
    past: OnceCell<Result<Option<ClusterImage>, ReadError>>,
}

impl<'a> RetainedMetadata<'a> {
    fn new(source: &Store, image: &'a ClusterImage, node: i64) -> Result<Self, ReadError> {
        let dir = StorePath::new(layout::METADATA_DIR);
        let mut files = source.only_folder(&dir);
        let start = first_base_offset(source, &dir).unwrap_or(0);
        let mut oldest = None;
        for (path, _) in source.only_folder(&dir).files() {
            let Some(snapshot) = layout::parse_raft_snapshot_name(path.name()) else {
                continue;
            };
            let is_usable =
                snapshot.state == SnapshotState::Complete && snapshot.end_offset >= start;
            if start > 0 && is_usable && oldest.is_none() {
                oldest = Some(path.clone());
            } else {
                files.remove(path);
            }
        }
        let expired_before_ms = match oldest {
            Some(path) => first_timestamp(&files, &path)?,
            None => None,
        };
        Ok(Self {
            image,
            node,
            files,
            expired_before_ms,
            past: OnceCell::new(),
        })
    }

    /// Replays all retained records. That reads more than a startup does, so it is done on demand.
    fn past(&self) -> Result<Option<&ClusterImage>, ReadError> {
        let past = self.past.get_or_init(|| ClusterImage::read(&self.files));
        past.as_ref().map(Option::as_ref).map_err(Clone::clone)
    }

    /// Returns true if the cluster has taken the partition in `dir` from this node on purpose.
    fn has_retired(&self, store: &Store, dir: &StorePath) -> Result<bool, ReadError> {
        let Some(name) = layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL) else {
            return Ok(false);
        };
        let is_set_aside = match name.mark {
            DirSuffix::Stray => true,
            DirSuffix::None => false,
            _ => return Ok(false),
        };
        let Some(id) = read_topic_id(store, dir)? else {
            return Ok(false);
        };
        if !is_set_aside && self.image.has(&id, name.partition, self.node) {
            return Ok(false);
        }
        // A node without others takes part in every deletion, so it cannot have missed one.
        let may_have_missed = || {
            self.image.registered.len() > 1
                && self
                    .image
                    .partitions()
                    .all(|(topic, ..)| topic != name.topic)
        };
        if (is_set_aside || may_have_missed()) && self.has_expired_since(store, dir)? {
            return Ok(true);
        }
        let replica = (id, name.partition.into(), self.node);
        let shows_it = |image: &ClusterImage| {
            image.removed_topic_ids.contains(&replica.0) || image.moved_replicas.contains(&replica)
        };
        Ok(shows_it(self.image) || self.past()?.is_some_and(shows_it))
    }

    /// Returns true if the log in `dir` is older than all retained metadata, which therefore cannot
    /// show what became of it. Metadata without any user's topic may have been emptied.
    fn has_expired_since(&self, store: &Store, dir: &StorePath) -> Result<bool, ReadError> {
        let folder = store.only_folder(dir);
        let segments = folder
            .files()
            .filter(|(path, file)| path.name().ends_with(layout::LOG) && file.size() > 0);
        let (Some(expiry), Some((last, _))) = (self.expired_before_ms, segments.last()) else {
            return Ok(false);
        };
        let mut names = self.image.partitions().map(|(topic, ..)| topic);
        Ok(names.any(|topic| !topics::is_internal(topic))
            && (first_timestamp(store, last)?)
                .max(written_ms(store, last, self.image.time_ms.unwrap_or(0)))
                .is_some_and(|time| time < expiry))
    }

    /// Returns the assigned partitions that no checkpoint has seen, and that the node has had no
    /// time to create. A disk without checkpoints may be a replacement, and then nothing is known.
    fn pending_partitions(&self, store: &Store) -> Result<BTreeSet<StorePath>, ReadError> {
        let mut pending = BTreeSet::new();
        for (topic, _, number, partition) in self.image.partitions() {
            let dir = StorePath::new(&format!("{topic}-{number}"));
            if partition.replicas.contains(&self.node) && !store.is_dir(&dir) {
                pending.insert(dir);
            }
        }
        if pending.is_empty() {
            return Ok(pending);
        }
        let known = checkpointed_partitions(store);
        let has_witness = |disk: &Store| {
            disk.get(&StorePath::new(layout::REPLICATION_OFFSETS))
                .is_some()
                || disk.is_dir(&StorePath::new(layout::METADATA_DIR))
        };
        if known.is_empty() || !store.directories.iter().all(|(_, disk)| has_witness(disk)) {
            return Ok(BTreeSet::new());
        }
        let past = self.past()?.unwrap_or(self.image);
        let is_recent = |time: i64| {
            past.time_ms
                .is_some_and(|last| last.saturating_sub(time) < CHECKPOINT_DELAY_MS)
        };
        Ok(past
            .partitions()
            .filter(|(.., partition)| {
                partition.assigned_ms.is_some_and(is_recent)
                    || !partition.isr.is_empty() && !partition.isr.contains(&self.node)
            })
            .map(|(topic, _, number, _)| StorePath::new(&format!("{topic}-{number}")))
            .filter(|dir| pending.contains(dir) && !known.contains(dir))
            .collect())
    }
}

/// Returns the partitions that the checkpoints show to exist.
///
/// A deletion updates the recovery points at once, but the high watermarks only later, and never
/// on a disk that it leaves without partitions.
pub(crate) fn checkpointed_partitions(store: &Store) -> BTreeSet<StorePath> {
    let mut listed = listed_partitions(store, layout::REPLICATION_OFFSETS);
    let mut deleted = recently_deleted_partitions(store);
    let is_partition = |dir: &StorePath| layout::parse_dir_name(dir.as_str(), &[]).is_some();
    for (_, disk) in store.directories.iter() {
        if !disk.dirs().any(is_partition) {
            deleted.extend(listed_partitions(disk, layout::REPLICATION_OFFSETS));
        }
    }
    listed.retain(|dir| !deleted.contains(dir));
    listed.extend(listed_partitions(store, layout::RECOVERY_POINTS));
    listed
}

/// Returns the partitions that have a `-delete` folder. Other files may still describe that log.
pub(crate) fn recently_deleted_partitions(store: &Store) -> BTreeSet<StorePath> {
    store
        .dirs()
        .filter_map(|dir| layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL))
        .filter(|name| name.mark == DirSuffix::Delete)
        .map(|name| StorePath::new(&name.topic_partition()))
        .collect()
}

/// Returns the high watermark of each partition that the checkpoint lists.
pub(crate) fn checkpointed_watermarks(store: &Store) -> BTreeMap<StorePath, i64> {
    listed_offsets(store, layout::REPLICATION_OFFSETS).collect()
}

fn listed_partitions(store: &Store, checkpoint: &str) -> BTreeSet<StorePath> {
    listed_offsets(store, checkpoint)
        .map(|(dir, _)| dir)
        .collect()
}

/// Yields the partitions of an offset checkpoint with their offsets. A corrupt one lists none.
fn listed_offsets(store: &Store, checkpoint: &str) -> impl Iterator<Item = (StorePath, i64)> {
    read_offset_checkpoint(store, &StorePath::new(checkpoint))
        .into_iter()
        .flatten()
        .map(|(topic, partition, offset)| (StorePath::new(&format!("{topic}-{partition}")), offset))
}

/// Returns the offset before which compaction may have removed records from the log in `dir`. The
/// cleaner replaces segments before it saves that offset as `checkpointed`.
pub(crate) fn compacted_to(store: &Store, dir: &StorePath, checkpointed: Option<i64>) -> i64 {
    let folder = store.only_folder(dir);
    let live = segment_bases(&folder, layout::LOG);
    let is_swapping = !segment_bases(&folder, ".log.swap").is_empty();
    let end_of_pass = match (&live & &segment_bases(&folder, ".log.deleted")).last() {
        _ if is_swapping => live.last(),
        Some(replaced) => live.iter().find(|base| *base > replaced),
        None => None,
    };
    checkpointed.max(end_of_pass.copied()).unwrap_or(0)
}

/// Returns the base offset of the first segment in `dir`.
pub(crate) fn first_base_offset(store: &Store, dir: &StorePath) -> Option<i64> {
    segment_bases(&store.only_folder(dir), layout::LOG).pop_first()
}

fn segment_bases(folder: &Store, ending: &str) -> BTreeSet<i64> {
    folder
        .files()
        .filter(|(path, _)| path.name().ends_with(ending))
        .filter_map(|(path, _)| layout::offset_from_name(path.name()).ok())
        .collect()
}

/// Returns the id in a partition's `partition.metadata`. A corrupt file shows none, and recovery
/// reports it.
pub(crate) fn read_topic_id(store: &Store, dir: &StorePath) -> Result<Option<String>, ReadError> {
    let path = dir.join(layout::PARTITION_METADATA);
    let bytes = store
        .get(&path)
        .map(|file| read_small_file(&**file))
        .transpose()
        .map_err(|error| error.in_file(path.as_str()))?;
    match bytes.map(|bytes| checkpoint::topic_id(&bytes, true)) {
        Some(Ok(id)) => Ok(Some(id)),
        Some(Err(_)) | None => Ok(None),
    }
}

/// Returns when a file last changed. Some archives set a time at which Kafka did not exist yet.
pub(crate) fn modified_ms(store: &Store, path: &StorePath) -> Option<i64> {
    const YEAR_2011_MS: i64 = 1_293_840_000_000;
    let modified = store.get(path)?.modified();
    modified.filter(|time| *time >= YEAR_2011_MS)
}

/// Returns when the broker last wrote a file, whose records can have much older timestamps. A time
/// after the broker stopped is that of a copy.
pub(crate) fn written_ms(store: &Store, path: &StorePath, stopped_ms: i64) -> Option<i64> {
    modified_ms(store, path).filter(|time| *time <= stopped_ms)
}

fn first_timestamp(store: &Store, path: &StorePath) -> Result<Option<i64>, ReadError> {
    let Some(file) = store.get(path) else {
        return Ok(None);
    };
    let mut batches = BatchReader::for_headers(&**file, path, 0, file.size());
    match none_if_thrown(batches.next())?.flatten() {
        Some(batch) => none_if_thrown(batch.max_timestamp(path)),
        None => Ok(None),
    }
}
