//! Divides a plan among a broker's log directories, and works out `log.dirs` and `metadata.log.dir`
//! for the repaired copies.
//!
//! A broker that starts without one of its directories creates that directory's partitions again,
//! empty. A value for `log.dirs` is therefore given only if it is known to be complete.

use crate::broker::RecoveryOptions;
use crate::broker::repaired_copy::{CopyLayout, PathEntry, PathSetting, PlannedDirectory};
use crate::kafka::format::checkpoint;
use crate::kafka::format::layout::{self, DirSuffix};
use crate::kafka::open::cluster::read_node_id;
use crate::kafka::open::cluster_image::ClusterImage;
use crate::kafka::open::directories::{CHECKPOINTS, read_offset_checkpoint};
use crate::kafka::options::file::split_list;
use crate::kafka::startup::batches::read_small_file;
use crate::recovery::edit::{self, Edit, HexBytes};
use crate::recovery::result::plan::Plan;
use crate::store::{ReadError, Store, StorePath};
use std::collections::{BTreeMap, BTreeSet};

const LOG_DIRS: &str = "log.dirs";
const METADATA_LOG_DIR: &str = "metadata.log.dir";

/// Divides a plan among the node's directories, and returns the path settings that point the
/// broker to the repaired copy.
pub(super) fn copy_layout<'s>(
    store: &'s Store,
    options: &RecoveryOptions,
    plan: &Plan,
    location: Option<&str>,
) -> Result<CopyLayout<'s>, ReadError> {
    let directories = match store.directories.is_empty() {
        true => CopyLayout::of_one_directory(store, plan).directories,
        false => divide_steps(store, plan)?,
    };
    let mut settings = match ConfiguredDirectories::of(options) {
        Some(configured) => configured.new_log_dirs(&directories, location),
        None => inferred_log_dirs(store, &directories)?,
    };
    let metadata = directories
        .iter()
        .position(|directory| directory.is_copied && has_metadata(directory.files));
    // The setting must follow its directory even if the directory has lost its metadata log.
    let metadata = metadata.or_else(|| {
        let configured = ConfiguredDirectories::of(options)?;
        let index = configured.metadata_directory(&directories, location)?;
        directories.get(index)?.is_copied.then_some(index)
    });
    settings.extend(metadata.map(|directory| PathSetting::Value {
        name: METADATA_LOG_DIR.to_owned(),
        entries: vec![copy_of(directory)],
        is_inferred: false,
    }));
    Ok(CopyLayout {
        directories,
        settings,
    })
}

/// Gives each step of a plan for a joined store to the directories whose files it changes.
fn divide_steps<'s>(store: &'s Store, plan: &Plan) -> Result<Vec<PlannedDirectory<'s>>, ReadError> {
    let all = store.directories.iter();
    let mut directories: Vec<_> = all
        .map(|(folder, files)| PlannedDirectory {
            folder: folder.clone(),
            files,
            steps: Vec::new(),
            is_copied: false,
        })
        .collect();
    let steps: Vec<Edit> = plan.steps().cloned().collect();
    let mut renamed: BTreeMap<StorePath, usize> = BTreeMap::new();
    for step in &steps {
        let Some(path) = step.path() else { continue };
        let top = top_level_name(path);
        let is_checkpoint = CHECKPOINTS.contains(&top.as_str());
        if is_checkpoint || top.as_str() == layout::CLEAN_SHUTDOWN_FILE {
            let repaired = edit::apply(store, &steps)?;
            for directory in &mut directories {
                let step = shared_file_step(directory.files, &repaired, path)?;
                let is_new = |step: &Edit| !directory.steps.contains(step);
                let step = step.filter(is_new);
                directory.steps.extend(step);
            }
            continue;
        }
        let index = renamed.get(&top).copied();
        let index = index.unwrap_or_else(|| owner_of(&top, &directories));
        if let Edit::Rename { to, .. } = step {
            renamed.insert(top_level_name(to), index);
        }
        if let Some(directory) = directories.get_mut(index) {
            directory.steps.push(step.clone());
        }
    }
    // A plan that changes only settings still starts the broker on a copy, so that it can be
    // undone.
    let changes_no_file = directories.iter().all(|one| one.steps.is_empty());
    for directory in &mut directories {
        directory.is_copied = changes_no_file || !directory.steps.is_empty();
    }
    Ok(directories)
}

/// Returns the step that makes a directory's own copy of a checkpoint or of the clean shutdown file
/// agree with the `repaired` joined store.
fn shared_file_step(
    directory: &Store,
    repaired: &Store,
    path: &StorePath,
) -> Result<Option<Edit>, ReadError> {
    let deletion = directory.get(path).map(|_| Edit::delete(path.clone()));
    let Some(file) = repaired.get(path) else {
        // The joined store also lacks a checkpoint that has no entries.
        let is_empty = read_offset_checkpoint(directory, path).is_some_and(|own| own.is_empty());
        return Ok(deletion.filter(|_| !(is_empty && CHECKPOINTS.contains(&path.as_str()))));
    };
    let own_entries = |store: &Store| {
        let entries = read_offset_checkpoint(store, path)?.into_iter();
        let is_own = |(topic, number, _): &(String, i32, i64)| {
            directory.is_dir(&StorePath::new(&format!("{topic}-{number}")))
        };
        Some(entries.filter(is_own).collect::<BTreeSet<_>>())
    };
    Ok(match (own_entries(directory), own_entries(repaired)) {
        (Some(old), Some(new)) if old == new => None,
        (None, Some(new)) if new.is_empty() => deletion,
        _ if deletion.is_none() && !is_data(directory) => None,
        // An offset into the merged file means nothing in a directory's own file. Kafka ignores the
        // lines of other directories.
        _ => Some(Edit::Create {
            path: path.clone(),
            bytes: HexBytes(read_small_file(&**file)?),
        }),
    })
}

fn top_level_name(path: &StorePath) -> StorePath {
    StorePath::new(path.as_str().split('/').next().unwrap_or_default())
}

/// Returns the directory that has a top-level file or folder, or that should get a new one. A
/// joined store shows the files of the directory with the metadata log in preference to those of
/// the others.
fn owner_of(name: &StorePath, directories: &[PlannedDirectory<'_>]) -> usize {
    let find = |test: &dyn Fn(&Store) -> bool| directories.iter().position(|one| test(one.files));
    let has = |files: &Store| files.is_dir(name) || files.get(name).is_some();
    find(&|files| has(files) && has_metadata(files))
        .or_else(|| find(&has))
        .or_else(|| find(&is_data))
        .unwrap_or(0)
}

fn has_metadata(files: &Store) -> bool {
    files.is_dir(&StorePath::new(layout::METADATA_DIR))
}

/// Returns true if the files show that a directory is in `log.dirs`, and does not only hold the
/// metadata log.
fn is_data(files: &Store) -> bool {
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
    let all = || directories.iter().enumerate();
    let data = || all().filter(|(_, directory)| is_data(directory.files));
    let mut replaced: Vec<usize> = all()
        .filter_map(|(index, directory)| directory.is_copied.then_some(index))
        .collect();
    let mut settings = Vec::new();
    if data().next().is_some()
        && data().all(|(_, directory)| directory.is_copied)
        && has_every_assigned_partition(store)?
    {
        settings.push(PathSetting::Value {
            name: LOG_DIRS.to_owned(),
            entries: data().map(|(index, _)| copy_of(index)).collect(),
            is_inferred: true,
        });
        replaced.clear();
    }
    settings.extend(replaced.into_iter().map(replace_entry));
    Ok(settings)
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
    metadata: usize,
    has_metadata_setting: bool,
}

impl<'r> ConfiguredDirectories<'r> {
    /// Returns `None` if the settings do not give the list, or leave it to a config provider.
    fn of(options: &'r RecoveryOptions) -> Option<Self> {
        let get = |key| {
            let value = options.settings.get(key).or(options.host_settings.get(key));
            value.map(|value| value.trim())
        };
        let list = get(LOG_DIRS).or_else(|| get("log.dir"))?;
        let mut paths: Vec<&str> = split_list(list).filter(|path| !path.is_empty()).collect();
        let log_dir_count = paths.len();
        if paths.is_empty() || list.contains("${") {
            return None;
        }
        let metadata = get(METADATA_LOG_DIR).map(|wanted| {
            let is_same = |path: &&str| components(path).eq(components(wanted));
            paths.iter().position(is_same).unwrap_or_else(|| {
                paths.push(wanted);
                log_dir_count
            })
        });
        Some(Self {
            paths,
            log_dir_count,
            metadata: metadata.unwrap_or(0),
            has_metadata_setting: metadata.is_some(),
        })
    }

    /// Returns the change to `log.dirs` that replaces each copied directory and keeps the others.
    /// If a copied directory matches no configured path, it returns one replacement per directory
    /// instead.
    fn new_log_dirs(
        &self,
        directories: &[PlannedDirectory<'_>],
        location: Option<&str>,
    ) -> Vec<PathSetting> {
        let matched = self.match_directories(directories, location);
        let all = directories.iter().enumerate();
        let copied = all.filter_map(|(index, directory)| directory.is_copied.then_some(index));
        let copied: Vec<usize> = copied.collect();
        if !copied.iter().all(|index| matched.contains(&Some(*index))) {
            return copied.into_iter().map(replace_entry).collect();
        }
        let entries = self.paths.iter().zip(matched).take(self.log_dir_count);
        let entries: Vec<PathEntry> = entries
            .map(|(path, directory)| match directory {
                Some(index) if copied.contains(&index) => copy_of(index),
                _ => PathEntry::Kept((*path).to_owned()),
            })
            .collect();
        if entries.iter().all(|one| matches!(one, PathEntry::Kept(_))) {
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
        location: Option<&str>,
    ) -> Option<usize> {
        let matched = self.match_directories(directories, location);
        let directory = matched.get(self.metadata).copied().flatten();
        directory.filter(|_| self.has_metadata_setting)
    }

    /// Returns for each configured path the given directory that it names, if that can be
    /// determined. The files are often a copy in another place, so only the ends of the paths are
    /// compared.
    fn match_directories(
        &self,
        directories: &[PlannedDirectory<'_>],
        location: Option<&str>,
    ) -> Vec<Option<usize>> {
        let metadata = directories.iter().position(|one| has_metadata(one.files));
        // The metadata log identifies its directory, unless partitions lie beside it where the
        // settings allow none.
        let metadata = metadata.filter(|index| {
            self.metadata < self.log_dir_count
                || directories
                    .get(*index)
                    .is_some_and(|one| !is_data(one.files))
        });
        let mut matched: Vec<Option<usize>> = (0..self.paths.len())
            .map(|entry| metadata.filter(|_| entry == self.metadata))
            .collect();
        let shared_length = |entry: usize, index: usize| {
            let (Some(path), Some(directory)) = (self.paths.get(entry), directories.get(index))
            else {
                return 0;
            };
            let given = match (location, directory.folder.as_str()) {
                (None, "") => directory.files.name().to_owned(),
                (location, folder) => format!("{}/{folder}", location.unwrap_or_default()),
            };
            let pairs = components(path).rev().zip(components(&given).rev());
            pairs.take_while(|(ours, theirs)| ours == theirs).count()
        };
        loop {
            let is_open = |index: &usize| !matched.contains(&Some(*index));
            let open: Vec<usize> = (0..directories.len()).filter(is_open).collect();
            let given = || open.iter().filter_map(|index| directories.get(*index));
            let are_all_data = given().all(|one| is_data(one.files));
            let entries = matched.iter().enumerate();
            let entries: Vec<usize> = entries
                .filter(|(entry, directory)| {
                    directory.is_none() && (*entry < self.log_dir_count || !are_all_data)
                })
                .map(|(entry, _)| entry)
                .collect();
            let pairs = || {
                let of_entry = |entry| open.iter().map(move |index| (entry, *index));
                entries.iter().copied().flat_map(of_entry)
            };
            let is_best = |&(entry, index): &(usize, usize)| {
                let length = shared_length(entry, index);
                let mut rivals = pairs().filter(|rival| (rival.0 == entry) != (rival.1 == index));
                length > 0 && rivals.all(|rival| shared_length(rival.0, rival.1) < length)
            };
            // Which entry is whose does not matter if all the remaining ones are replaced.
            let is_any_order_right = open.len() == entries.len()
                && (open.len() == 1 || are_all_data && given().all(|one| one.is_copied));
            let pair = pairs().find(is_best);
            let pair = pair.or_else(|| pairs().next().filter(|_| is_any_order_right));
            match pair.and_then(|(entry, index)| Some((matched.get_mut(entry)?, index))) {
                Some((slot, index)) => *slot = Some(index),
                None => return matched,
            }
        }
    }
}

fn components(path: &str) -> impl DoubleEndedIterator<Item = &str> {
    let parts = path.split(['/', '\\']);
    parts.filter(|part| !part.is_empty() && *part != ".")
}
