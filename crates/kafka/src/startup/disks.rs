//! What `LogManager` keeps for each of several log directories: whether it was shut down cleanly,
//! and whether it is offline.
//!
//! A joined store has the clean shutdown file if any of its directories has, and deleting it
//! deletes them all.

use super::StartupContext;
use crate::format::layout::{self, DirSuffix};
use storescope_bytes::store::{Store, StorePath};

/// Returns the log directory that holds `partition`, if the store has several. A repair may have
/// removed the suffix of the partition's folder.
pub(super) fn directory_of<'s>(
    store: &'s Store,
    partition: &StorePath,
) -> Option<&'s (StorePath, Store)> {
    let is_renamed = |dir: &StorePath| {
        let name = layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL);
        name.is_some_and(|name| name.topic_partition() == partition.as_str())
    };
    let directories = || store.directories.iter();
    (directories().find(|(_, files)| files.is_dir(partition)))
        .or_else(|| directories().find(|(_, files)| files.dirs().any(is_renamed)))
}

fn has_flag(store: &Store) -> bool {
    (store.get(&StorePath::new(layout::CLEAN_SHUTDOWN_FILE))).is_some()
}

fn has_partitions(directory: &Store) -> bool {
    directory.dirs().any(|dir| {
        dir.as_str() != layout::METADATA_DIR
            && layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL).is_some()
    })
}

/// Yields the directories with partitions that lack the clean shutdown file although another
/// has it.
pub(super) fn crashed_alone(store: &Store) -> impl Iterator<Item = &StorePath> {
    let is_any_clean = store.directories.iter().any(|(_, files)| has_flag(files));
    (store.directories.iter())
        .filter(move |(_, files)| is_any_clean && !has_flag(files) && has_partitions(files))
        .map(|(name, _)| name)
}

/// Returns true if `partition` is in a directory that has [`crashed_alone`].
pub(super) fn has_crashed_alone(store: &Store, partition: &StorePath) -> bool {
    let own = directory_of(store, partition);
    own.is_some_and(|(own, _)| crashed_alone(store).any(|name| name == own))
}

/// Returns true if the broker skips the recovery of `partition`.
pub(crate) fn was_closed_cleanly(store: &Store, partition: &StorePath) -> bool {
    has_flag(store) && !has_crashed_alone(store, partition)
}

/// Returns true if the broker recovers any of its directories.
pub(crate) fn has_crashed(store: &Store) -> bool {
    !has_flag(store) || crashed_alone(store).next().is_some()
}

impl StartupContext<'_> {
    fn directory_name(&self, partition: &StorePath) -> Option<StorePath> {
        directory_of(self.store, partition).map(|(name, _)| name.clone())
    }

    /// Marks the directory of `partition` offline (`LogDirFailureChannel`).
    pub(super) fn mark_offline(&mut self, partition: &StorePath) {
        self.marked_offline.insert(self.directory_name(partition));
    }

    pub(super) fn is_offline(&self, partition: &StorePath) -> bool {
        let marked = &self.marked_offline;
        marked.contains(&None) || marked.contains(&self.directory_name(partition))
    }

    /// Returns the offline directories if the broker keeps running without them. For that it needs
    /// its metadata log, and one directory for partitions.
    pub(crate) fn directories_offline_alone(&self) -> Vec<&str> {
        let (offline, live): (Vec<_>, Vec<_>) = (self.store.directories.iter())
            .partition(|(name, _)| self.marked_offline.contains(&Some(name.clone())));
        let has_metadata = |files: &Store| files.is_dir(&StorePath::new(layout::METADATA_DIR));
        let survives = !self.marked_offline.contains(&None)
            && !offline.iter().any(|(_, files)| has_metadata(files))
            && (live.iter()).any(|(_, files)| has_partitions(files) || !has_metadata(files));
        let names = offline.into_iter().map(|(name, _)| name.as_str());
        names.filter(|_| survives).collect()
    }
}
