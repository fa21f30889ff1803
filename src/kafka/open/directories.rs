//! Joins the several log directories of one broker (`log.dirs`) into one store.
//!
//! A broker loads each directory by itself, but its metadata and its consumer groups cover all of
//! them. The joined store gives the same result as long as no partition is in two directories, and
//! all of them agree on whether the shutdown was clean. A corrupt checkpoint takes its directory
//! offline, so the joined store has that file in place of the merged one.

use super::cluster::read_property;
use crate::facts;
use crate::kafka::format::checkpoint;
use crate::kafka::format::layout::{self, DirSuffix, META_PROPERTIES};
use crate::kafka::ids;
use crate::kafka::startup::batches::read_small_file;
use crate::recovery::{Fact, Finding, Severity};
use crate::store::{ReadAt, Store, StorePath};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// The files of which every log directory has its own, and which a joined store merges.
pub(crate) const CHECKPOINTS: [&str; 4] = [
    layout::RECOVERY_POINTS,
    layout::LOG_START_OFFSETS,
    layout::REPLICATION_OFFSETS,
    layout::CLEANER_OFFSETS,
];

/// Returns the main directory if `folders` are several log directories of one broker that can be
/// joined.
///
/// The main directory is the one with the metadata log, or else the first.
pub(crate) fn main_directory_if_mergeable<'f>(
    input: &Store,
    folders: &'f [StorePath],
) -> Option<&'f StorePath> {
    let has_metadata = |folder: &&StorePath| input.is_dir(&folder.join(layout::METADATA_DIR));
    let main = folders
        .iter()
        .find(has_metadata)
        .or(folders.first())
        .filter(|_| folders.len() > 1)?;
    let owner = |folder: &StorePath| {
        let read = |name| read_property(input, &folder.join(META_PROPERTIES), name);
        Some((
            read("node.id").or_else(|| read("broker.id"))?,
            read("cluster.id"),
        ))
    };
    let is_clean = |folder: &StorePath| {
        input
            .get(&folder.join(layout::CLEAN_SHUTDOWN_FILE))
            .is_some()
    };
    let main_owner = owner(main)?;
    let mut names = BTreeSet::new();
    let mut shutdowns = BTreeSet::new();
    for folder in folders {
        let partitions = partition_folder_names(input, folder);
        // A directory that holds only the metadata log never has a clean shutdown file, so skip it
        // when comparing how the broker stopped.
        if partitions.iter().any(|name| name != layout::METADATA_DIR) {
            shutdowns.insert(is_clean(folder));
        }
        let is_distinct = partitions.into_iter().all(|name| names.insert(name));
        if owner(folder).as_ref() != Some(&main_owner) || !is_distinct {
            return None;
        }
    }
    (shutdowns.len() <= 1).then_some(main)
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
    for (_, directory) in directories.iter().filter(|(folder, _)| folder != main) {
        let added = directory
            .files()
            .filter(|(path, _)| store.get(path).is_none());
        let added: Vec<_> = added
            .map(|(path, file)| (path.clone(), file.clone()))
            .collect();
        store.extend(added.into_iter());
        directory
            .dirs()
            .for_each(|dir| store.insert_dir(dir.clone()));
        directory
            .unlisted()
            .for_each(|(path, error)| store.note_unlisted(path.clone(), error.clone()));
    }
    store.directories = directories.into();
    for path in CHECKPOINTS.map(StorePath::new) {
        let own_files = store.directories.iter();
        let own_files =
            own_files.filter_map(|(_, directory)| Some((directory, directory.get(&path)?)));
        let corrupt = own_files
            .clone()
            .find(|(directory, _)| read_offset_checkpoint(directory, &path).is_none());
        let file: Rc<dyn ReadAt> = match corrupt {
            Some((_, file)) => file.clone(),
            None if own_files.count() == 0 => continue,
            None => Rc::new(checkpoint::write(
                merged_checkpoint_lines(&store, &path).into_iter(),
            )),
        };
        store.insert(path, file);
    }
    let names: Vec<&str> = folders.iter().map(StorePath::as_str).collect();
    let facts = facts! { count = folders.len(), folders = Fact::path(names.join(", ")) };
    (
        store,
        Finding::new(ids::K_DIRECTORIES_JOINED, Severity::Info, None, facts),
    )
}

/// Returns the lines of the intact checkpoints named `path` in the directories of a joined store.
pub(crate) fn merged_checkpoint_lines(store: &Store, path: &StorePath) -> Vec<String> {
    let mut lines = BTreeMap::new();
    for (_, directory) in store.directories.iter() {
        for (topic, partition, offset) in
            read_offset_checkpoint(directory, path).unwrap_or_default()
        {
            // A checkpoint can still list a partition that has moved to another directory.
            let dir = StorePath::new(&format!("{topic}-{partition}"));
            if directory.is_dir(&dir) || !store.is_dir(&dir) {
                lines.insert(dir, format!("{topic} {partition} {offset}"));
            }
        }
    }
    lines.into_values().collect()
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
