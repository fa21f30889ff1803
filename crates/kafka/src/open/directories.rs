//! Joins the several log directories of one broker (`log.dirs`) into one store.
//!
//! A broker loads each directory by itself, but its metadata and its consumer groups cover all of
//! them. The joined store gives the same result as long as no partition is in two directories. It
//! keeps the files of each one, because each has its own clean shutdown file and can go offline
//! alone. A corrupt checkpoint does that, so the joined store has it in place of the merged one.

use super::cluster::{has_partitions, read_node_id_text, read_property};
use crate::format::checkpoint;
use crate::format::layout::{self, DirSuffix, META_PROPERTIES};
use crate::ids;
use crate::options::file::split_list;
use crate::startup::batches::read_small_file;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Severity};

/// The files of which every log directory has its own, and which a joined store merges.
pub(crate) const CHECKPOINTS: [&str; 4] = [
    layout::RECOVERY_POINTS,
    layout::LOG_START_OFFSETS,
    layout::REPLICATION_OFFSETS,
    layout::CLEANER_OFFSETS,
];

/// Returns the main directory if `folders` are several log directories that can be joined: they
/// belong to one broker and share no partition.
///
/// The main directory is the one with the metadata log, or else one that was only formatted, or
/// else the first. Unless it has partitions, it may have been formatted with another cluster id.
pub(crate) fn main_directory_if_mergeable<'f>(
    input: &Store,
    folders: &'f [StorePath],
) -> Option<&'f StorePath> {
    // The broker would take a directory inside another for one of that one's partitions.
    let is_nested = |inner: &StorePath| {
        folders
            .iter()
            .any(|outer| outer != inner && inner.below(outer).is_some())
    };
    if folders.len() < 2 || folders.iter().any(is_nested) {
        return None;
    }
    let main = folders
        .iter()
        .find(|folder| input.is_dir(&folder.join(layout::METADATA_DIR)))
        .or_else(|| {
            folders
                .iter()
                .find(|folder| is_only_formatted(input, folder))
        })
        .or(folders.first())?;
    let node_and_cluster = |folder: &StorePath| {
        let path = folder.join(META_PROPERTIES);
        let node_id = read_node_id_text(input, &path)?;
        Some((node_id, read_property(input, &path, "cluster.id")))
    };
    let used = folders.iter().find(|folder| has_partitions(input, folder));
    let (node, cluster) = node_and_cluster(used.unwrap_or(main))?;
    let mut seen_partitions = BTreeSet::new();
    for folder in folders {
        let (own_node, own_cluster) = node_and_cluster(folder)?;
        let is_for_metadata = folder == main && !has_partitions(input, folder);
        if own_node != node || own_cluster != cluster && !is_for_metadata {
            return None;
        }
        for name in partition_folder_names(input, folder) {
            if !seen_partitions.insert(name) {
                return None;
            }
        }
    }
    Some(main)
}

/// Returns true for a KRaft directory that no broker has used for partitions.
fn is_only_formatted(input: &Store, folder: &StorePath) -> bool {
    let has = |name| input.get(&folder.join(name)).is_some();
    has(layout::BOOTSTRAP) && !has(layout::RECOVERY_POINTS) && !has_partitions(input, folder)
}

/// Returns the index of a joined store's directory that has the metadata log, or else of the one in
/// which the settings put it.
pub(crate) fn metadata_directory(store: &Store, options: &RecoveryOptions) -> Option<usize> {
    let directories = || store.directories.iter().enumerate();
    let log = StorePath::new(layout::METADATA_DIR);
    if let Some((index, _)) = directories().find(|(_, (_, files))| files.is_dir(&log)) {
        return Some(index);
    }
    let paths_of =
        |key| -> Option<Vec<_>> { Some(split_list(options.any_setting(key)?).collect()) };
    let log_dirs = paths_of("log.dirs").or_else(|| paths_of("log.dir"));
    let own = paths_of("metadata.log.dir");
    let configured = *own.as_ref().or(log_dirs.as_ref())?.first()?;
    let may_have_partitions = log_dirs
        .as_ref()
        .is_none_or(|paths| paths.iter().any(|path| is_same_path(path, configured)));
    // The input may be a copy in another place. The ends of the paths decide, and then any name.
    let shared_names = |folder: &StorePath| {
        let is_configured = |name: &&str| components(configured).any(|other| other == *name);
        let anywhere = components(folder.as_str()).filter(is_configured);
        (
            common_suffix_len(configured, folder.as_str()),
            anywhere.count(),
        )
    };
    let candidates = || {
        directories()
            .filter(|(_, (_, files))| {
                may_have_partitions || !has_partitions(files, &StorePath::new(""))
            })
            .map(|(index, (folder, _))| (index, shared_names(folder)))
    };
    let most = candidates().map(|(_, shared)| shared).max()?;
    let mut best = candidates().filter(|(_, shared)| *shared == most);
    let (index, _) = best.next()?;
    best.next().is_none().then_some(index)
}

/// Counts the trailing components that a configured path shares with the path of a given folder.
pub(crate) fn common_suffix_len(configured: &str, given: &str) -> usize {
    let pairs = components(configured).rev().zip(components(given).rev());
    pairs.take_while(|(ours, theirs)| ours == theirs).count()
}

/// Returns true if two configured paths differ at most in their separators.
pub(crate) fn is_same_path(one: &str, other: &str) -> bool {
    components(one).eq(components(other))
}

fn components(path: &str) -> impl DoubleEndedIterator<Item = &str> {
    let parts = path.split(['/', '\\']);
    parts.filter(|part| !part.is_empty() && *part != ".")
}

/// Merges a broker's log directories into one: the files of `main`, plus the partitions and
/// checkpoint entries of all `folders`. Also returns a finding that tells the user about the merge.
pub(crate) fn merge_log_directories(
    input: &Store,
    main: &StorePath,
    folders: &[StorePath],
) -> (Store, Finding) {
    let mut store = input.rooted_at(main);
    let directories: Vec<(StorePath, Store)> = folders
        .iter()
        .map(|folder| (folder.clone(), input.rooted_at(folder)))
        .collect();
    for (folder, directory) in &directories {
        if folder != main {
            add_directory(&mut store, directory);
        }
    }
    store.directories = directories.into();
    for path in CHECKPOINTS.map(StorePath::new) {
        if let Some(file) = merged_checkpoint(&store, &path) {
            store.insert(path, file);
        }
    }
    let names: Vec<&str> = folders.iter().map(StorePath::as_str).collect();
    let facts = facts! { count = folders.len(), folders = Fact::path(names.join(", ")) };
    let finding = Finding::new(ids::K_DIRECTORIES_JOINED, Severity::Info, None, facts);
    (store, finding)
}

/// Adds the contents of `directory` to `store`, except for files whose path is already taken.
fn add_directory(store: &mut Store, directory: &Store) {
    let new_files: Vec<_> = directory
        .files()
        .filter(|(path, _)| store.get(path).is_none())
        .map(|(path, file)| (path.clone(), file.clone()))
        .collect();
    store.extend(new_files.into_iter());
    for dir in directory.dirs() {
        store.insert_dir(dir.clone());
    }
    store.adopt_irregular_entries(directory, &StorePath::new(""));
    for (path, error) in directory.unlisted() {
        store.note_unlisted(path.clone(), error.clone());
    }
}

/// Returns the checkpoint `path` of a joined store: the first corrupt file of that name, or else
/// the entries of all its directories. Returns `None` if no directory has the file.
fn merged_checkpoint(store: &Store, path: &StorePath) -> Option<Rc<dyn ReadAt>> {
    let mut exists = false;
    for (_, directory) in store.directories.iter() {
        let Some(file) = directory.get(path) else {
            continue;
        };
        if read_offset_checkpoint(directory, path).is_none() {
            return Some(file.clone());
        }
        exists = true;
    }
    if !exists {
        return None;
    }
    let entries = merged_checkpoint_entries(store, path);
    Some(Rc::new(checkpoint::write_offsets(entries)))
}

/// Returns the entries of the intact checkpoints named `path` in the directories of a joined store.
pub(crate) fn merged_checkpoint_entries(
    store: &Store,
    path: &StorePath,
) -> Vec<(String, i32, i64)> {
    let mut entries = BTreeMap::new();
    for (_, directory) in store.directories.iter() {
        for (topic, partition, offset) in
            read_offset_checkpoint(directory, path).unwrap_or_default()
        {
            // A checkpoint can still list a partition that has moved to another directory.
            let dir = StorePath::new(&format!("{topic}-{partition}"));
            if directory.is_dir(&dir) || !store.is_dir(&dir) {
                entries.insert(dir, (topic, partition, offset));
            }
        }
    }
    entries.into_values().collect()
}

fn partition_folder_names(input: &Store, folder: &StorePath) -> Vec<String> {
    let entries = input.list(folder).unwrap_or_default().into_iter();
    entries
        .filter(|entry| {
            entry.is_dir && layout::parse_dir_name(&entry.name, &DirSuffix::ALL).is_some()
        })
        .map(|entry| entry.name)
        .collect()
}

/// Reads an offset checkpoint. A missing one has no entries, and a corrupt one gives `None`.
pub(crate) fn read_offset_checkpoint(
    input: &Store,
    path: &StorePath,
) -> Option<Vec<(String, i32, i64)>> {
    match input.get(path) {
        Some(file) => {
            checkpoint::entries(&read_small_file(&**file).ok()?, checkpoint::offset_entry).ok()
        }
        None => Some(Vec::new()),
    }
}
