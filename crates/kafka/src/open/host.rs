//! What the directories and the log on a broker's own host show.

use super::cluster::{is_kraft_meta_properties, read_node_id};
use super::preflight::runs_kraft;
use crate::format::layout::{self, META_PROPERTIES};
use crate::{ids, topics};
use storescope_bytes::store::host::{HostDirectory, MisplacedLog};
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::{Fact, Finding};

/// Yields the directories that are absent, or that have no file except a lock.
fn unused_directories(store: &Store) -> impl Iterator<Item = &HostDirectory> {
    let is_empty = |folder: &StorePath| {
        let own = store.directories.iter().find(|(name, _)| name == folder);
        super::ids::is_empty_directory(own.map_or(store, |(_, files)| files))
    };
    (store.host.iter().flat_map(|host| &host.opened))
        .filter(move |(_, folder)| folder.as_ref().is_none_or(is_empty))
        .map(|(directory, _)| directory)
}

/// Returns true if a directory may only look unused, because its volume is not mounted.
pub(crate) fn has_unused_directory(store: &Store) -> bool {
    unused_directories(store).next().is_some()
}

fn needs_formatting(store: &Store, options: &RecoveryOptions) -> bool {
    runs_kraft(options) || is_kraft_meta_properties(store, &StorePath::new(META_PROPERTIES))
}

/// Reports the unused directories of a broker with ZooKeeper, which takes them for new ones.
pub(crate) fn empty_directories(store: &Store, options: &RecoveryOptions) -> Vec<Finding> {
    let unused = unused_directories(store).filter(|_| !needs_formatting(store, options));
    unused.map(Finding::empty_directory).collect()
}

/// Reports an unused directory beside formatted ones, on which a KRaft node exits.
pub(crate) fn unformatted_directory_finding(
    store: &Store,
    options: &RecoveryOptions,
) -> Option<Finding> {
    store.get(&StorePath::new(META_PROPERTIES))?;
    let directory = unused_directories(store).next()?;
    let facts = facts! {
        key = Fact::word(directory.setting.clone()),
        folder = Fact::path(&directory.path),
    };
    needs_formatting(store, options)
        .then(|| Finding::startup_blocker(ids::K_DIRECTORY_UNFORMATTED, None, facts))
}

/// Returns the users' segments in a directory that a setting was meant to name, if the broker will
/// open an unused one instead.
pub(crate) fn misplaced_log(store: &Store) -> Option<MisplacedLog<'_>> {
    unused_directories(store).next()?;
    let is_hidden = |path: &StorePath| {
        let partition = layout::parse_dir_name(path.parent().as_str(), &[]);
        path.name().ends_with(layout::LOG)
            && !store.is_dir(&path.parent())
            && path.parent().as_str() != layout::METADATA_DIR
            && partition.is_some_and(|it| !topics::is_internal(&it.topic))
    };
    let mut unopened = store.host.as_ref()?.unopened.iter();
    unopened.find_map(|(directory, all)| {
        let segments = all.files().filter(|(path, _)| is_hidden(path));
        let mut files = Store::new("");
        files.extend(segments.map(|(path, file)| (path.clone(), file.clone())));
        (files.bytes() > 0).then_some(MisplacedLog { directory, files })
    })
}

/// Returns true if the settings that `log` prints last have another ID than `store`.
pub(crate) fn is_log_of_other_node(log: &str, store: &Store) -> bool {
    let logged = ["\tnode.id = ", "\tbroker.id = "]
        .into_iter()
        .find_map(|key| {
            let (_, rest) = log.rsplit_once(key)?;
            rest.lines().next()?.parse::<u32>().ok()
        });
    let ids = logged.map(i64::from).zip(read_node_id(store));
    ids.is_some_and(|(logged, stored)| logged != stored)
}

/// Returns the cluster ID with which a KRaft controller or broker has last started.
pub(crate) fn logged_cluster_id(log: &str) -> Option<&str> {
    let (_, id) = [
        ("QuorumController with clusterId ", "."),
        (" in cluster ", " is now STARTING"),
    ]
    .into_iter()
    .filter_map(|(before, after)| {
        log.rmatch_indices(before).find_map(|(at, _)| {
            let rest = log.get(at..)?.strip_prefix(before)?;
            let id = rest.split(['.', ' ', '\n']).next()?;
            rest.strip_prefix(id)?
                .starts_with(after)
                .then_some((at, id))
        })
    })
    .max()?;
    Some(id)
}
