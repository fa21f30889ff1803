//! Divides a plan among a broker's log directories, and works out `log.dirs` and `metadata.log.dir`
//! for the repaired copies.
//!
//! A broker that starts without one of its directories creates that directory's partitions again,
//! empty. A value for `log.dirs` is therefore given only if it is known to be complete.

use crate::format::checkpoint;
use crate::format::layout::{self, DirSuffix};
use crate::open::cluster::read_node_id;
use crate::open::cluster_image::ClusterImage;
use crate::open::directories::{
    CHECKPOINTS, common_suffix_len, is_same_path, metadata_directory, read_offset_checkpoint,
};
use crate::options::file::split_list;
use crate::startup::batches::read_small_file;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::omissions::Omissions;
use storescope_model::broker::repaired_copy::{
    CopyLayout, PathEntry, PathSetting, PlannedDirectory,
};
use storescope_model::edit::{self, Edit};
use storescope_model::result::plan::Plan;

const LOG_DIRS: &str = "log.dirs";
const METADATA_LOG_DIR: &str = "metadata.log.dir";

/// Divides a plan among the node's directories, and returns the path settings that point the broker
/// to the repaired copy. `input_path` is where the input is on its host, if that is known.
pub(super) fn copy_layout<'s>(
    store: &'s Store,
    options: &RecoveryOptions,
    plan: &Plan,
    input_path: Option<&str>,
) -> Result<CopyLayout<'s>, ReadError> {
    let directories = if store.directories.is_empty() {
        CopyLayout::of_one_directory(store, plan).directories
    } else {
        divide_steps(store, plan, metadata_directory(store, options))?
    };
    let configured = ConfiguredDirectories::from_options(options);
    let mut settings = match &configured {
        Some(configured) => configured.log_dirs_changes(&directories, input_path),
        None => inferred_log_dirs(store, &directories)?,
    };
    if let Some(metadata_index) = copied_metadata_directory(&directories, configured, input_path) {
        settings.push(PathSetting::Value {
            name: METADATA_LOG_DIR.to_owned(),
            entries: vec![copy_of(metadata_index)],
            is_inferred: false,
        });
    }
    Ok(CopyLayout {
        directories,
        settings,
    })
}

/// Returns the index of the directory for the metadata log, if that directory is copied.
fn copied_metadata_directory(
    directories: &[PlannedDirectory<'_>],
    configured: Option<ConfiguredDirectories<'_>>,
    input_path: Option<&str>,
) -> Option<usize> {
    directories
        .iter()
        .position(|directory| directory.is_copied && has_metadata(directory.files))
        .or_else(|| {
            // The setting must follow its directory even if that has lost its metadata log.
            let index = configured?.metadata_directory(directories, input_path)?;
            directories.get(index)?.is_copied.then_some(index)
        })
}

/// Gives each step of a plan for a joined store to the directories whose files it changes, and
/// marks the directories that must be copied. A new metadata log goes to `metadata_index`.
fn divide_steps<'s>(
    store: &'s Store,
    plan: &Plan,
    metadata_index: Option<usize>,
) -> Result<Vec<PlannedDirectory<'s>>, ReadError> {
    let mut directories: Vec<_> = store
        .directories
        .iter()
        .map(|(folder, files)| PlannedDirectory {
            folder: folder.clone(),
            files,
            steps: Vec::new(),
            is_copied: false,
            omissions: Omissions::default(),
        })
        .collect();
    let steps: Vec<Edit> = plan.steps().cloned().collect();
    // A renamed file or folder stays in its directory, where its new name does not exist yet.
    let mut owners_after_rename: BTreeMap<StorePath, usize> = BTreeMap::new();
    let mut repaired_store: Option<Store> = None;
    for step in &steps {
        let Some(path) = step.path() else { continue };
        let top_name = top_level_name(path);
        if is_shared_file(&top_name) {
            // Only these steps need the repaired store, so it is built on first use.
            let repaired = match &mut repaired_store {
                Some(repaired) => repaired,
                slot => slot.insert(edit::apply(store, &steps)?),
            };
            add_shared_file_steps(&mut directories, repaired, path)?;
            continue;
        }
        let is_metadata =
            [layout::METADATA_DIR, layout::META_PROPERTIES].contains(&top_name.as_str());
        let owner = owners_after_rename
            .get(&top_name)
            .copied()
            .or(metadata_index.filter(|_| is_metadata))
            .unwrap_or_else(|| owner_of(&top_name, &directories));
        if let Edit::Rename { to, .. } = step {
            owners_after_rename.insert(top_level_name(to), owner);
        }
        if let Some(directory) = directories.get_mut(owner) {
            directory.steps.push(step.clone());
        }
    }
    mark_directories_to_copy(&mut directories);
    Ok(directories)
}

/// Returns true for a file of which each directory has its own version, and which the joined store
/// shows as one.
fn is_shared_file(name: &StorePath) -> bool {
    CHECKPOINTS.contains(&name.as_str()) || name.as_str() == layout::CLEAN_SHUTDOWN_FILE
}

fn copied_indexes(directories: &[PlannedDirectory<'_>]) -> Vec<usize> {
    directories
        .iter()
        .enumerate()
        .filter_map(|(index, directory)| directory.is_copied.then_some(index))
        .collect()
}

/// Marks the directories that have steps. A plan that changes only settings copies all of them, so
/// that the startup can still be undone.
fn mark_directories_to_copy(directories: &mut [PlannedDirectory<'_>]) {
    let changes_no_file = directories
        .iter()
        .all(|directory| directory.steps.is_empty());
    for directory in directories {
        directory.is_copied = changes_no_file || !directory.steps.is_empty();
    }
}

/// Makes each directory's own copy of the file at `path` agree with the `repaired` joined store.
fn add_shared_file_steps(
    directories: &mut [PlannedDirectory<'_>],
    repaired: &Store,
    path: &StorePath,
) -> Result<(), ReadError> {
    for directory in directories {
        if let Some(step) = shared_file_step(directory.files, repaired, path)?
            && !directory.steps.contains(&step)
        {
            directory.steps.push(step);
        }
    }
    Ok(())
}

/// Returns the step that makes a directory's own copy of a checkpoint or of the clean shutdown file
/// agree with the `repaired` joined store.
fn shared_file_step(
    directory: &Store,
    repaired: &Store,
    path: &StorePath,
) -> Result<Option<Edit>, ReadError> {
    let has_own_file = directory.get(path).is_some();
    let delete_own_file = || has_own_file.then(|| Edit::delete(path.clone()));
    let own_checkpoint = read_offset_checkpoint(directory, path);
    let Some(file) = repaired.get(path) else {
        // The joined store also lacks a checkpoint that has no entries.
        let is_empty = own_checkpoint.is_some_and(|entries| entries.is_empty());
        if is_empty && CHECKPOINTS.contains(&path.as_str()) {
            return Ok(None);
        }
        return Ok(delete_own_file());
    };
    let old_entries = own_checkpoint.map(|entries| entries_of(directory, entries));
    let new_entries =
        read_offset_checkpoint(repaired, path).map(|entries| entries_of(directory, entries));
    match (old_entries, new_entries) {
        (Some(old), Some(new)) if old == new => Ok(None),
        // The directory's own file cannot be read as a checkpoint, and it needs no entries.
        (None, Some(new)) if new.is_empty() => Ok(delete_own_file()),
        // A directory that only holds the metadata log gets no new file.
        _ if !has_own_file && !is_log_dir(directory) => Ok(None),
        // Replace the entire file, because a position in the merged file means nothing in the
        // directory's own. Kafka ignores the lines of other directories.
        _ => Ok(Some(Edit::create(path.clone(), read_small_file(&**file)?))),
    }
}

/// Returns the checkpoint entries (topic, partition, offset) of the partitions in `directory`.
fn entries_of(
    directory: &Store,
    entries: impl IntoIterator<Item = (String, i32, i64)>,
) -> BTreeSet<(String, i32, i64)> {
    // A plan can move a stray partition back.
    let names = directory
        .dirs()
        .filter_map(|dir| layout::parse_dir_name(dir.as_str(), &[DirSuffix::Stray]));
    let names: BTreeSet<String> = names.map(|name| name.topic_partition()).collect();
    entries
        .into_iter()
        .filter(|(topic, number, _)| names.contains(&format!("{topic}-{number}")))
        .collect()
}

fn top_level_name(path: &StorePath) -> StorePath {
    StorePath::new(path.as_str().split('/').next().unwrap_or_default())
}

/// Returns the directory that has a top-level file or folder, or that should get a new one. A
/// joined store shows the files of the directory with the metadata log in preference to those of
/// the others.
fn owner_of(name: &StorePath, directories: &[PlannedDirectory<'_>]) -> usize {
    let find = |test: &dyn Fn(&Store) -> bool| {
        directories
            .iter()
            .position(|directory| test(directory.files))
    };
    let has = |files: &Store| files.is_dir(name) || files.get(name).is_some();
    find(&|files| has(files) && has_metadata(files))
        .or_else(|| find(&has))
        .or_else(|| find(&is_log_dir))
        .unwrap_or(0)
}

fn has_metadata(files: &Store) -> bool {
    files.is_dir(&StorePath::new(layout::METADATA_DIR))
}

/// Returns true if the files show that a directory is in `log.dirs`, and does not only hold the
/// metadata log.
fn is_log_dir(files: &Store) -> bool {
    let is_partition = |dir: &StorePath| {
        dir.as_str() != layout::METADATA_DIR
            && !dir.as_str().contains('/')
            && layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL).is_some()
    };
    let has_file = |name: &&str| files.get(&StorePath::new(name)).is_some();
    files.dirs().any(is_partition) || CHECKPOINTS.iter().any(has_file)
}

fn copy_of(directory: usize) -> PathEntry {
    PathEntry::InCopy {
        directory,
        path: StorePath::new(""),
    }
}

fn replace_entry(directory: usize) -> PathSetting {
    PathSetting::ReplaceEntry {
        name: LOG_DIRS.to_owned(),
        directory,
    }
}

/// Returns the change to `log.dirs` without a settings file. Only the metadata log can then show
/// that no directory is missing.
fn inferred_log_dirs(
    store: &Store,
    directories: &[PlannedDirectory<'_>],
) -> Result<Vec<PathSetting>, ReadError> {
    let copied = copied_indexes(directories);
    let log_dirs: Vec<usize> = directories
        .iter()
        .enumerate()
        .filter_map(|(index, directory)| is_log_dir(directory.files).then_some(index))
        .collect();
    let is_complete = !log_dirs.is_empty()
        && log_dirs.iter().all(|index| copied.contains(index))
        && has_every_assigned_partition(store)?;
    if !is_complete {
        return Ok(copied.into_iter().map(replace_entry).collect());
    }
    Ok(vec![PathSetting::Value {
        name: LOG_DIRS.to_owned(),
        entries: log_dirs.into_iter().map(copy_of).collect(),
        is_inferred: true,
    }])
}

/// Returns true if the store has, or once had, every partition that the metadata log assigns to
/// this node.
fn has_every_assigned_partition(store: &Store) -> Result<bool, ReadError> {
    let Some((image, node)) = ClusterImage::read_past_damage(store)?.zip(read_node_id(store))
    else {
        return Ok(false);
    };
    let mut known = BTreeSet::new();
    for name in CHECKPOINTS {
        let Some(file) = store.get(&StorePath::new(name)) else {
            continue;
        };
        let bytes = read_small_file(&**file).map_err(|error| error.in_file(name))?;
        // A corrupt checkpoint shows no partition, which can only make the answer more cautious.
        if let Ok(entries) = checkpoint::entries(&bytes, checkpoint::offset_entry) {
            let entries = entries.into_iter();
            known.extend(entries.map(|(topic, number, _)| format!("{topic}-{number}")));
        }
    }
    let assigned = image.partitions();
    let mut assigned = assigned.filter(|(.., partition)| partition.replicas.contains(&node));
    Ok(assigned.all(|(topic, _, number, _)| {
        let name = format!("{topic}-{number}");
        store.is_dir(&StorePath::new(&name)) || known.contains(&name)
    }))
}

/// The directories that the settings file names.
struct ConfiguredDirectories<'r> {
    /// The entries of `log.dirs`, then `metadata.log.dir` unless it is one of them.
    paths: Vec<&'r str>,
    log_dir_count: usize,
    /// The index of the path that holds the metadata log in KRaft mode.
    metadata_path_index: usize,
    has_metadata_setting: bool,
}

impl<'r> ConfiguredDirectories<'r> {
    /// Returns `None` if the settings do not give the list, or leave it to a config provider.
    fn from_options(options: &'r RecoveryOptions) -> Option<Self> {
        let setting = |key| {
            let value = options.any_setting(key);
            value.map(|value| value.trim())
        };
        let list = setting(LOG_DIRS).or_else(|| setting("log.dir"))?;
        let mut paths: Vec<&str> = split_list(list).filter(|path| !path.is_empty()).collect();
        let log_dir_count = paths.len();
        let uses_config_provider = list.contains("${");
        if paths.is_empty() || uses_config_provider {
            return None;
        }
        let metadata_path = setting(METADATA_LOG_DIR);
        // Without that setting, the metadata log is in the first log directory.
        let metadata_path_index = metadata_path.map_or(0, |path| find_or_append(&mut paths, path));
        Some(Self {
            paths,
            log_dir_count,
            metadata_path_index,
            has_metadata_setting: metadata_path.is_some(),
        })
    }

    /// Returns the change to `log.dirs` that replaces each copied directory and keeps the others.
    /// If a copied directory matches no configured path, it returns one replacement per directory
    /// instead.
    fn log_dirs_changes(
        &self,
        directories: &[PlannedDirectory<'_>],
        input_path: Option<&str>,
    ) -> Vec<PathSetting> {
        let matched = self.match_directories(directories, input_path);
        let copied = copied_indexes(directories);
        if !copied.iter().all(|index| matched.contains(&Some(*index))) {
            return copied.into_iter().map(replace_entry).collect();
        }
        let log_dirs = self.paths.iter().zip(matched).take(self.log_dir_count);
        let entries: Vec<PathEntry> = log_dirs
            .map(|(path, directory)| match directory {
                Some(index) if copied.contains(&index) => copy_of(index),
                _ => PathEntry::Kept((*path).to_owned()),
            })
            .collect();
        let is_unchanged = entries
            .iter()
            .all(|entry| matches!(entry, PathEntry::Kept(_)));
        if is_unchanged {
            return Vec::new();
        }
        vec![PathSetting::Value {
            name: LOG_DIRS.to_owned(),
            entries,
            is_inferred: false,
        }]
    }

    /// Returns the given directory that an explicit `metadata.log.dir` names.
    fn metadata_directory(
        &self,
        directories: &[PlannedDirectory<'_>],
        input_path: Option<&str>,
    ) -> Option<usize> {
        if !self.has_metadata_setting {
            return None;
        }
        let matched = self.match_directories(directories, input_path);
        matched.get(self.metadata_path_index).copied().flatten()
    }

    /// Returns for each configured path the given directory that it names, if that can be
    /// determined. The files are often a copy in another place, so only the ends of the paths are
    /// compared.
    fn match_directories(
        &self,
        directories: &[PlannedDirectory<'_>],
        input_path: Option<&str>,
    ) -> Vec<Option<usize>> {
        let mut matched = vec![None; self.paths.len()];
        // The metadata log identifies its directory, unless it has partitions beside it where the
        // settings allow none.
        let allows_partitions = self.metadata_path_index < self.log_dir_count;
        let with_metadata = directories
            .iter()
            .enumerate()
            .find(|(_, directory)| has_metadata(directory.files));
        if let Some((index, directory)) = with_metadata
            && (allows_partitions || !is_log_dir(directory.files))
            && let Some(slot) = matched.get_mut(self.metadata_path_index)
        {
            *slot = Some(index);
        }
        // Each match removes a rival, which can settle another pair.
        while let Some(pairing) = self.next_pairing(&matched, directories, input_path)
            && let Some(slot) = matched.get_mut(pairing.path_index)
        {
            *slot = Some(pairing.directory_index);
        }
        matched
    }

    /// Returns a configured path and a given directory that are not `matched` yet and belong
    /// together. Either their paths agree better with each other than with any other candidate, or
    /// the choice among the remaining pairs makes no difference.
    fn next_pairing(
        &self,
        matched: &[Option<usize>],
        directories: &[PlannedDirectory<'_>],
        input_path: Option<&str>,
    ) -> Option<Pairing> {
        let unmatched_dirs: Vec<_> = directories
            .iter()
            .enumerate()
            .filter(|(index, _)| !matched.contains(&Some(*index)))
            .collect();
        let are_all_log_dirs = unmatched_dirs
            .iter()
            .all(|(_, directory)| is_log_dir(directory.files));

        // A separate `metadata.log.dir` cannot be a directory with partitions.
        let path_count = if are_all_log_dirs {
            self.log_dir_count
        } else {
            self.paths.len()
        };
        let unmatched_paths: Vec<_> = self
            .paths
            .iter()
            .copied()
            .enumerate()
            .take(path_count)
            .filter(|(index, _)| matched.get(*index) == Some(&None))
            .collect();

        let pairings = Pairing::all(&unmatched_paths, &unmatched_dirs, input_path);
        if let Some(best) = pairings
            .iter()
            .find(|pairing| pairing.beats_rivals(&pairings))
        {
            return Some(*best);
        }
        // The order does not matter if only one pair is left, or if all entries are replaced.
        let are_all_copied = unmatched_dirs
            .iter()
            .all(|(_, directory)| directory.is_copied);
        let is_order_irrelevant = unmatched_dirs.len() == 1 || (are_all_log_dirs && are_all_copied);
        if unmatched_dirs.len() == unmatched_paths.len() && is_order_irrelevant {
            return pairings.first().copied();
        }
        None
    }
}

/// A possible match of a configured path with a given directory, both by index.
#[derive(Clone, Copy)]
struct Pairing {
    path_index: usize,
    directory_index: usize,
    /// The number of trailing path components that the two have in common.
    common_components: usize,
}

impl Pairing {
    /// Pairs each of `paths` with each of `directories`. Both come with their indexes.
    fn all(
        paths: &[(usize, &str)],
        directories: &[(usize, &PlannedDirectory<'_>)],
        input_path: Option<&str>,
    ) -> Vec<Self> {
        let mut pairings = Vec::new();
        for &(path_index, path) in paths {
            for &(directory_index, directory) in directories {
                pairings.push(Self {
                    path_index,
                    directory_index,
                    common_components: common_suffix_len(path, &given_path(directory, input_path)),
                });
            }
        }
        pairings
    }

    /// Returns true if the paths agree, and better than in any other pairing of either of them.
    fn beats_rivals(&self, pairings: &[Self]) -> bool {
        let is_rival = |other: &&Self| {
            (other.path_index == self.path_index) != (other.directory_index == self.directory_index)
        };
        let mut rivals = pairings.iter().filter(is_rival);
        self.common_components > 0
            && rivals.all(|rival| rival.common_components < self.common_components)
    }
}

/// Returns as much of the path of `directory` as is known.
fn given_path(directory: &PlannedDirectory<'_>, input_path: Option<&str>) -> String {
    match (input_path, directory.folder.as_str()) {
        (None, "") => directory.files.name().to_owned(),
        (input_path, folder) => format!("{}/{folder}", input_path.unwrap_or_default()),
    }
}

/// Returns the index of `path` in `paths`, after appending it if no equivalent path is there.
fn find_or_append<'p>(paths: &mut Vec<&'p str>, path: &'p str) -> usize {
    if let Some(index) = paths.iter().position(|other| is_same_path(other, path)) {
        return index;
    }
    let index = paths.len();
    paths.push(path);
    index
}
