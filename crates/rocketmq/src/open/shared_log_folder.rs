//! Finds a `storePathCommitLog` that names a directory with the broker's other files.
//!
//! `MappedFileQueue#load` takes every file of that directory for a log file, and fails at the first
//! one of another size. Those files are intact and needed, so only the setting may change.

use super::installation::ROOT_FOLDER;
use super::log_roots::{begins_with_a_record, log_file_names};
use crate::format::layout;
use crate::ids;
use crate::options::LOG_FOLDERS;
use crate::options::uses_dledger;
use crate::release::Release;
use storescope_bytes::store::host::{DirectoryRole, ListedHost};
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Scope};

/// The folders of a store that hold something else than its commit log.
const OTHER_FOLDERS: [&str; 7] = [
    "batchconsumequeue",
    "compaction",
    "config",
    "consumequeue",
    "consumequeue_ext",
    "index",
    "timerlog",
];

/// Reports such a directory, unless `release` starts with it.
pub(super) fn finding(
    store: &Store,
    options: &RecoveryOptions,
    release: &Release,
) -> Option<Finding> {
    // Some releases load the log files, whose names sort first, and ignore the rest.
    let is_tolerated = release.known.policy().passes_wrong_length;
    let folder = find(store, options).filter(|_| !is_tolerated && !uses_dledger(options))?;
    let facts = facts! { folder = Fact::path(folder) };
    let finding = Finding::startup_blocker(ids::LOG_FOLDER_SHARED, None, facts);
    Some(finding.about(Scope::setting(LOG_FOLDERS)))
}

/// Returns the path of such a directory, as the settings spell it.
pub(crate) fn find<'s>(store: &'s Store, options: &'s RecoveryOptions) -> Option<&'s str> {
    let on_host = (store.host.as_ref()).and_then(|host| host.shared_log_folder.as_deref());
    on_host.or_else(|| named_by_settings(options))
}

/// Searches the log directories of `host`, whose store is at `root` in `input`.
pub(super) fn on_host(input: &Store, root: &StorePath, host: &ListedHost) -> Option<String> {
    let (directory, _) = host.opened.iter().find(|(directory, folder)| {
        directory.role == DirectoryRole::Log
            && (folder.as_ref()).is_some_and(|folder| is_shared(input, root, folder))
    })?;
    Some(directory.path.clone())
}

/// Returns the log's directory if the settings alone show that it is shared.
pub(crate) fn named_by_settings(options: &RecoveryOptions) -> Option<&str> {
    let root = StorePath::new(options.any_setting(ROOT_FOLDER)?.trim());
    let mut paths = options.any_setting(LOG_FOLDERS)?.split(',').map(str::trim);
    paths.find(|path| {
        let folder = StorePath::new(path);
        !path.is_empty() && (folder == root || is_for_other_files(&root, &folder))
    })
}

/// Returns the names of the files in the log directory `folder` that belong to the commit log, or
/// that have strayed into a directory of its own.
pub(super) fn names_in_log(input: &Store, root: &StorePath, folder: &StorePath) -> Vec<String> {
    if is_for_other_files(root, folder) {
        Vec::new()
    } else if is_shared(input, root, folder) {
        log_file_names(input, folder).into_iter().collect()
    } else {
        file_names(input, folder)
    }
}

fn is_shared(input: &Store, root: &StorePath, folder: &StorePath) -> bool {
    // A directory with messages or with the usual name is the log's own, whatever else is in it.
    let has_only_other_files = || {
        let log_files = log_file_names(input, folder);
        let is_other = |name: &String| !log_files.contains(name) && !name.starts_with('.');
        let is_log_file = |name: &String| begins_with_a_record(input, &folder.join(name));
        folder.name() != layout::commit_log_dir().name()
            && file_names(input, folder).iter().any(is_other)
            && !log_files.iter().any(is_log_file)
    };
    folder == root || is_for_other_files(root, folder) || has_only_other_files()
}

fn is_for_other_files(root: &StorePath, folder: &StorePath) -> bool {
    let top = folder.below(root).and_then(|path| path.split('/').next());
    top.is_some_and(|name| OTHER_FOLDERS.contains(&name))
}

fn file_names(input: &Store, folder: &StorePath) -> Vec<String> {
    let entries = input.list(folder).into_iter().flatten();
    let names = entries.map(|entry| entry.name);
    names
        .filter(|name| input.get(&folder.join(name)).is_some())
        .collect()
}
