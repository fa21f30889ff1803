//! Detects that the input has only some of a broker's directories, or more than its settings list.
//! A verdict on them would not hold for the broker.

use super::cluster::{is_kraft_meta_properties, read_node_id, read_property};
use super::cluster_image::ClusterImage;
use crate::format::layout::{self, DirSuffix, META_PROPERTIES};
use crate::ids;
use crate::options::file::split_list;
use std::collections::BTreeSet;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Severity};

/// The start of the directory ids that Kafka reserves for "unassigned", "lost" and "migrating".
const RESERVED_ID_PREFIX: &str = "AAAAAAAAAAAAAAAAAAAA";

/// Returns a limiting finding if a directory of the broker is not in the input. The settings decide
/// if they list the directories. Otherwise the KRaft metadata (`image`) does.
/// On the broker's host, none is left out.
pub(crate) fn missing_directories_finding(
    store: &Store,
    options: &RecoveryOptions,
    image: Option<&ClusterImage>,
) -> Option<Finding> {
    if store.host.is_some() {
        return None;
    }
    let configured = configured_directories(options);
    let finding = if configured.is_empty() {
        absent_metadata_log(store).or_else(|| absent_replicas_finding(store, image?))
    } else {
        directory_in_settings(store, &configured)
    };
    finding.map(Finding::limiting)
}

/// Reports that more directories hold this node's logs than its settings list. The input is often
/// a copy under other names, so only their numbers are compared.
pub(crate) fn unlisted_directory_finding(
    store: &Store,
    options: &RecoveryOptions,
) -> Option<Finding> {
    let configured = configured_directories(options);
    let is_log = |dir: &StorePath| layout::parse_dir_name(dir.as_str(), &[]).is_some();
    let directories = store.directories.iter();
    let used = directories.filter(|(_, directory)| directory.dirs().any(is_log));
    let used: Vec<&str> = used.map(|(name, _)| name.as_str()).collect();
    // A variable can stand for several directories.
    let is_literal = configured.iter().all(|path| !path.contains('$'));
    (is_literal && (1..used.len()).contains(&configured.len())).then(|| {
        let facts = facts! { listed = configured.len(), folders = Fact::path(used.join(", ")) };
        Finding::new(ids::K_DIRECTORY_UNLISTED, Severity::Warning, None, facts)
    })
}

/// Reports that the log directory at `folder` is inside one that the settings name, as after a
/// volume was mounted one level too high. The broker takes it for a malformed partition.
pub(crate) fn nested_directory_finding(
    input: &Store,
    folder: &StorePath,
    options: &RecoveryOptions,
) -> Option<Finding> {
    let root = &input.surroundings.root;
    let path = format!("{}/{folder}", root.trim_end_matches('/'));
    let path = path.trim_end_matches('/');
    let configured = configured_directories(options);
    if root.is_empty() || configured.contains(path) {
        return None;
    }
    let (outer, _) = path.rsplit_once('/')?;
    let facts = facts! { path = Fact::path(path), folder = Fact::path(outer) };
    configured
        .contains(outer)
        .then(|| Finding::new(ids::K_DIRECTORY_NESTED, Severity::Error, None, facts))
}

/// Returns true if the settings name the broker's directories.
pub(crate) fn lists_directories(options: &RecoveryOptions) -> bool {
    !configured_directories(options).is_empty()
}

pub(crate) fn configured_directories(options: &RecoveryOptions) -> BTreeSet<&str> {
    let setting = |key| options.any_setting(key);
    let Some(data) = setting("log.dirs").or(setting("log.dir")) else {
        return BTreeSet::new();
    };
    let metadata = setting("metadata.log.dir").map(|path| path.trim());
    let paths = split_list(data).chain(metadata);
    let paths = paths.map(|path| path.trim_end_matches(['/', '\\']));
    paths.filter(|path| !path.is_empty()).collect()
}

fn directory_in_settings(store: &Store, configured: &BTreeSet<&str>) -> Option<Finding> {
    let provided = store.directories.len().max(1);
    if provided >= configured.len() {
        return None;
    }
    let paths: Vec<&str> = configured.iter().copied().collect();
    let facts =
        facts! { provided = provided, count = paths.len(), paths = Fact::text(paths.join(", ")) };
    Some(Finding::new(
        ids::K_DIRECTORIES_MISSING,
        Severity::Warning,
        None,
        facts,
    ))
}

/// Every KRaft node has a metadata log, so a used directory without one is not the node's
/// only directory.
fn absent_metadata_log(store: &Store) -> Option<Finding> {
    let is_partition =
        |dir: &StorePath| layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL).is_some();
    let is_absent = !store.is_dir(&StorePath::new(layout::METADATA_DIR))
        && is_kraft_meta_properties(store, &StorePath::new(META_PROPERTIES))
        && (store.dirs().any(is_partition)
            || store
                .get(&StorePath::new(layout::RECOVERY_POINTS))
                .is_some());
    is_absent.then(|| {
        Finding::new(
            ids::K_METADATA_ELSEWHERE,
            Severity::Warning,
            None,
            facts! {},
        )
    })
}

/// Reports the replicas of this node that are in a directory that was not provided. From Kafka 3.7
/// the metadata has the id of the directory that holds each replica.
fn absent_replicas_finding(store: &Store, image: &ClusterImage) -> Option<Finding> {
    let node_id = read_node_id(store)?;
    let provided_ids = provided_directory_ids(store);
    let is_missing_directory =
        |id: &String| !id.starts_with(RESERVED_ID_PREFIX) && !provided_ids.contains(id);
    let mut absent_folders = Vec::new();
    for (topic, _, partition, assignment) in image.partitions() {
        let Some(replica_index) = assignment.replicas.iter().position(|id| *id == node_id) else {
            continue;
        };
        let directory_id = assignment.directories.get(replica_index);
        let folder = StorePath::new(&format!("{topic}-{partition}"));
        if directory_id.is_some_and(is_missing_directory) && !store.is_dir(&folder) {
            absent_folders.push(folder);
        }
    }
    let first_folder = absent_folders.first()?;
    let facts = facts! { path = first_folder, count = absent_folders.len() };
    Some(Finding::new(
        ids::K_DIRECTORY_UNKNOWN,
        Severity::Warning,
        None,
        facts,
    ))
}

/// Returns the `directory.id` of each log directory in `store`.
fn provided_directory_ids(store: &Store) -> BTreeSet<String> {
    let path = StorePath::new(META_PROPERTIES);
    let joined_directories = store.directories.iter().map(|(_, directory)| directory);
    joined_directories
        .chain([store])
        .filter_map(|directory| read_property(directory, &path, "directory.id"))
        .collect()
}
