//! Identifies the cluster and node of a log directory from `meta.properties`. A broker compares
//! these files across all its `log.dirs` before it loads any log.

use crate::format::layout::{self, META_PROPERTIES};
use crate::ids;
use crate::startup::batches::read_small_file;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::facts;
use storescope_model::{Facts, Finding, Location};

/// Reports a log directory in the input whose cluster id differs from that of `folder`. A broker
/// that has both directories does not start. `is_considered` selects the `meta.properties` files to
/// compare.
pub fn other_cluster_finding(
    input: &Store,
    folder: &StorePath,
    is_considered: impl Fn(&StorePath) -> bool,
) -> Option<Finding> {
    let path = folder.join(META_PROPERTIES);
    let own = read_property(input, &path, "cluster.id")?;
    let others = input.files().map(|(path, _)| path);
    let mut others = others.filter(|other| other.name() == META_PROPERTIES && **other != path);
    let (other, theirs) = others.find_map(|other| {
        let theirs = read_property(input, other, "cluster.id")?;
        (theirs != own && is_considered(other)).then_some((other, theirs))
    })?;
    let facts = facts! { path = &path, cluster = own, other = other, theirs = theirs, folder = &other.parent() };
    Some(startup_refusal_finding(ids::K_OTHER_CLUSTER, &path, facts))
}

/// Returns true if the directory at `folder` has a partition other than the metadata log.
pub(crate) fn has_partitions(input: &Store, folder: &StorePath) -> bool {
    input.list(folder).into_iter().flatten().any(|entry| {
        entry.is_dir
            && entry.name != layout::METADATA_DIR
            && layout::parse_dir_name(&entry.name, &layout::DirSuffix::ALL).is_some()
    })
}

/// Returns the cluster id of the directories that hold the node's partitions.
pub(crate) fn cluster_id_of_partitions(store: &Store) -> Option<String> {
    let mut directories = store.directories.iter().map(|(_, directory)| directory);
    let used = directories.find(|directory| has_partitions(directory, &StorePath::new("")));
    read_property(
        used.unwrap_or(store),
        &StorePath::new(META_PROPERTIES),
        "cluster.id",
    )
}

/// Reports that the metadata directory of a joined store has another cluster id than the rest.
pub(crate) fn foreign_metadata_directory_finding(store: &Store) -> Option<Finding> {
    let path = StorePath::new(META_PROPERTIES);
    let cluster = cluster_id_of_partitions(store)?;
    let theirs = read_property(store, &path, "cluster.id").filter(|id| *id != cluster)?;
    let facts = facts! { cluster = cluster, theirs = theirs };
    Some(startup_refusal_finding(
        ids::K_METADATA_OTHER_CLUSTER,
        &path,
        facts,
    ))
}

/// Reports partitions that exist in two log directories of the same broker. The broker does not
/// start with such duplicates. They arise when a partition is recreated while its disk is offline
/// (KAFKA-16234). Replicas on other brokers do not count.
pub fn duplicate_partition_finding(input: &Store, folder: &StorePath) -> Option<Finding> {
    let sibling_folders = other_directories_of_broker(input, folder)?;
    let mut duplicates = Vec::new();
    for entry in input.list(folder)?.into_iter().filter(|entry| entry.is_dir) {
        if layout::parse_dir_name(&entry.name, &[]).is_none() {
            continue;
        }
        let mut candidates = sibling_folders
            .iter()
            .map(|sibling| sibling.join(&entry.name));
        if let Some(duplicate) = candidates.find(|path| input.is_dir(path)) {
            duplicates.push((folder.join(&entry.name), duplicate));
        }
    }
    let (path, other_path) = duplicates.first()?;
    let (base_offset, size) = newest_segment_base_and_size(input, path);
    let (other_base_offset, other_size) = newest_segment_base_and_size(input, other_path);
    let facts = facts! {
        path = path,
        other = other_path,
        folder = &other_path.parent(),
        partitions = duplicates.len(),
        last = base_offset,
        size = size,
        other_last = other_base_offset,
        other_size = other_size,
    };
    Some(startup_refusal_finding(ids::K_PARTITION_TWICE, path, facts))
}

/// Returns the other log directories with the node id and cluster id of `folder`, or `None` if
/// `folder` lacks one of these ids.
fn other_directories_of_broker(input: &Store, folder: &StorePath) -> Option<Vec<StorePath>> {
    let node_and_cluster = |folder: &StorePath| {
        let path = folder.join(META_PROPERTIES);
        read_node_id_text(input, &path).zip(read_property(input, &path, "cluster.id"))
    };
    let ids = node_and_cluster(folder)?;
    let folders = input
        .files()
        .filter(|(path, _)| path.name() == META_PROPERTIES)
        .map(|(path, _)| path.parent())
        .filter(|other| other != folder && node_and_cluster(other).as_ref() == Some(&ids));
    Some(folders.collect())
}

/// Returns the node id in the `meta.properties` at `path` as it is written there.
pub(super) fn read_node_id_text(store: &Store, path: &StorePath) -> Option<String> {
    read_property(store, path, "node.id").or_else(|| read_property(store, path, "broker.id"))
}

/// Creates a finding (a reported problem) saying that the broker refuses to start, even if this log
/// directory alone would load. The finding appears in the headline of the report.
pub(super) fn startup_refusal_finding(id: &str, path: &StorePath, facts: Facts) -> Finding {
    Finding::startup_blocker(id, Some(Location::whole(path, 0)), facts)
}

/// Reports a `.lock` file that a running process holds. A leftover file is harmless
/// (`LogManager#lockLogDirs`).
pub fn held_lock_finding(store: &Store) -> Option<Finding> {
    let path = StorePath::new(layout::LOCK);
    let is_held = store.get(&path)?.is_locked();
    is_held.then(|| startup_refusal_finding(ids::K_LOCK_HELD, &path, facts! {}))
}

/// Returns the base offset and size of a partition's newest segment. If a partition exists twice,
/// the copy with the lower values is the stale one.
fn newest_segment_base_and_size(input: &Store, partition: &StorePath) -> (i64, u64) {
    let entries = input.list(partition).unwrap_or_default();
    let logs = entries
        .iter()
        .filter(|entry| entry.name.ends_with(layout::LOG));
    let ends = logs.filter_map(|entry| {
        let file = input.get(&partition.join(&entry.name))?;
        Some((layout::offset_from_name(&entry.name).ok()?, file.size()))
    });
    ends.max().unwrap_or_default()
}

/// Returns the node id in `meta.properties`.
pub fn read_node_id(store: &Store) -> Option<i64> {
    let path = StorePath::new(META_PROPERTIES);
    let mut keys = ["node.id", "broker.id"].into_iter();
    keys.find_map(|key| read_property(store, &path, key)?.parse().ok())
}

/// Returns true if the `meta.properties` at `path` belongs to a KRaft node.
pub fn is_kraft_meta_properties(store: &Store, path: &StorePath) -> bool {
    read_property(store, path, "version").as_deref() == Some("1")
}

/// Returns true if the directory was created under ZooKeeper, and has no metadata log from a
/// migration to KRaft.
pub(crate) fn is_zookeeper_directory(store: &Store) -> bool {
    let version = read_property(store, &StorePath::new(META_PROPERTIES), "version");
    version.as_deref() == Some("0") && !store.is_dir(&StorePath::new(layout::METADATA_DIR))
}

/// Reads one property from a file that Java's `Properties` wrote. Escapes are not handled, because
/// the names and ids in it need none.
pub fn read_property(store: &Store, path: &StorePath, name: &str) -> Option<String> {
    let bytes = read_small_file(&**store.get(path)?).ok()?;
    let text = String::from_utf8_lossy(&bytes);
    let mut values = text.lines().filter_map(|line| line.split_once('='));
    let found = values.rfind(|(key, _)| key.trim() == name);
    found.map(|(_, value)| value.trim().to_owned())
}
