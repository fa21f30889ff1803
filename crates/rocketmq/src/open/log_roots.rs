//! Merges a commit log that is spread over several folders
//! (`storePathCommitLog=/disk1/commitlog,/disk2/commitlog`). The broker loads all their files as
//! one sequence, sorted by name (`MultiPathMappedFileQueue#load`, 4.9.2). This module therefore
//! puts them into one `commitlog/`, and reports where they came from.
//!
//! On the broker's host, the settings name those folders exactly. A copy has other paths.
//! If `storePathCommitLog` is set, the most similar ones are merged. Otherwise, if the store has no
//! `commitlog/`, all folders with log files are merged. If it has one, the other folders are only
//! reported, because they may hold files that an operator moved away.

use super::installation::DLEDGER_FOLDER;
use super::shared_log_folder;
use crate::format::auxiliary::AuxiliaryStore;
use crate::format::dledger;
use crate::format::layout;
use crate::format::message;
use crate::ids;
use crate::options::DLEDGER_ID;
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::decode::Cursor;
use storescope_bytes::store::host::{DirectoryRole, ListedHost};
use storescope_bytes::store::{ReadWindow, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Location, Scope, Severity};

/// A folder that contains commit log files.
struct CommitLogFolder {
    path: StorePath,
    names: BTreeSet<String>,
}

/// Picks the store's root among several folders that look like one. The root is the only candidate
/// with queues, an index or a checkpoint. It must have no commit log files, because the other
/// candidates are assumed to hold its log. Otherwise returns `None`.
pub fn pick_store_root<'r>(input: &Store, roots: &'r [StorePath]) -> Option<&'r StorePath> {
    let (bare, complete): (Vec<&StorePath>, Vec<&StorePath>) = roots
        .iter()
        .partition(|root| lacks_queues_index_and_checkpoint(input, root));
    let [root] = complete.as_slice() else {
        return None;
    };
    let lacks_log = log_file_names(input, &root.join("commitlog")).is_empty();
    (!bare.is_empty() && lacks_log).then_some(*root)
}

fn lacks_queues_index_and_checkpoint(input: &Store, folder: &StorePath) -> bool {
    !input.is_dir(&folder.join("consumequeue"))
        && !input.is_dir(&folder.join("index"))
        && input.get(&folder.join("checkpoint")).is_none()
}

/// Returns the store under `root` with its log folders merged, and findings about those folders.
/// `setting` is the value of `storePathCommitLog`.
pub fn merge_log_folders(
    input: &Store,
    root: &StorePath,
    setting: Option<&str>,
) -> (Store, Vec<Finding>) {
    let mut store = if root.as_str().is_empty() {
        input.clone()
    } else {
        input.rooted_at(root)
    };
    let folders = find_commit_log_folders(input, root);
    let default_folder = root.join("commitlog");
    // Unless the setting names them, folders beside `commitlog/` may hold files that were moved
    // away.
    if setting.is_none() && folders.iter().any(|folder| folder.path == default_folder) {
        let findings = sibling_log_folder_findings(&folders, root, &default_folder);
        return (store, findings);
    }
    let mut findings = Vec::new();
    let log_folders = match setting {
        Some(setting) => folders_named_by_setting(&folders, setting, &mut findings),
        None => folders.iter().collect(),
    };
    findings.extend(merge_into_log_dir(&mut store, input, root, &log_folders));
    (store, findings)
}

/// Returns the store under `root` with exactly the log files that the broker on `host` loads.
pub(crate) fn merge_log_folders_of_host(
    input: &Store,
    root: &StorePath,
    host: &ListedHost,
) -> (Store, Vec<Finding>) {
    let mut store = input.rooted_at(root);
    let log_dir = layout::commit_log_dir();
    let paths = host.folders(DirectoryRole::Log);
    if !paths.contains(&root.join(log_dir.as_str())) {
        let ignored = store.only_folder(&log_dir);
        ignored.files().for_each(|(path, _)| store.remove(path));
    }
    let mut folders = Vec::new();
    for path in paths {
        copy_listing_errors(&input.rooted_at(&path), &mut store, &log_dir);
        let names = BTreeSet::from_iter(shared_log_folder::names_in_log(input, root, &path));
        folders.extend((!names.is_empty()).then_some(CommitLogFolder { path, names }));
    }
    let findings = merge_into_log_dir(&mut store, input, root, &Vec::from_iter(&folders));
    store.host = Some(Rc::new(ListedHost {
        shared_log_folder: shared_log_folder::on_host(input, root, host),
        ..host.clone()
    }));
    (store, findings)
}

/// Keeps what could not be listed in `folder`, whose files move to `target`, from looking absent.
fn copy_listing_errors(folder: &Store, store: &mut Store, target: &StorePath) {
    store.adopt_irregular_entries(folder, target);
    for (name, error) in folder.unlisted() {
        store.note_unlisted(
            StorePath::new(target.join(name.as_str()).as_str()),
            error.clone(),
        );
    }
}

/// Returns the store under `root` with the files of every directory in `storePathDLedgerCommitLog`
/// in place of its node's data directory, if the broker on this host has that setting.
pub(crate) fn with_dledger_folder_of_host(
    input: &Store,
    root: &StorePath,
    options: &RecoveryOptions,
) -> Option<Store> {
    let opened = input.host.as_ref()?.opened.iter();
    let mut folders = opened
        .filter(|(directory, _)| directory.setting == DLEDGER_FOLDER)
        .peekable();
    folders.peek()?;
    let node = StorePath::new(&format!(
        "dledger-{}",
        options.any_setting(DLEDGER_ID)?.trim()
    ));
    let data = node.join(dledger::DATA);
    let mut store = input.rooted_at(root);
    store
        .only_folder(&data)
        .files()
        .for_each(|(path, _)| store.remove(path));
    for folder in folders.filter_map(|(_, folder)| folder.as_ref()) {
        copy_listing_errors(&input.rooted_at(folder), &mut store, &data);
        let names = log_file_names(input, folder);
        move_log_files(
            &mut store,
            input,
            root,
            &CommitLogFolder {
                path: folder.clone(),
                names,
            },
            &data,
        );
    }
    Some(store)
}

/// Reports that the broker on the host of `store` finds no commit log file, or that one of the
/// log's directories is absent. One that is merely empty may not have had its turn yet.
pub(crate) fn empty_log_finding(store: &Store) -> Option<Finding> {
    let mut opened = store.host.as_ref()?.opened.iter();
    let is_empty = log_file_names(store, &layout::log_dir(store)).is_empty();
    let (log, _) = opened
        .find(|(it, folder)| it.role == DirectoryRole::Log && (is_empty || folder.is_none()))?;
    (store.unlisted().next().is_none()).then(|| Finding::empty_directory(log))
}

/// Reports a log in several folders, for a settings file that names none. `findings` are those of
/// [`merge_log_folders`]. A single folder may be the target of a link, and needs no setting.
pub(crate) fn unlisted_folders_finding(findings: &[Finding]) -> Option<Finding> {
    let merged = findings
        .iter()
        .find(|finding| finding.id == ids::LOG_ROOTS)?;
    let facts = merged.facts.clone();
    (facts.get("count")?.as_number()? > 1)
        .then(|| Finding::new(ids::CONF_LACKS_LOG_ROOTS, Severity::Warning, None, facts))
}

/// Moves the files of `log_folders` into the store's `commitlog/`, and returns findings about where
/// they came from. A folder that repeats a file name is reported as a copy and left out.
fn merge_into_log_dir(
    store: &mut Store,
    input: &Store,
    root: &StorePath,
    log_folders: &[&CommitLogFolder],
) -> Vec<Finding> {
    let default_folder = root.join("commitlog");
    let mut findings = Vec::new();
    let mut merged_names: BTreeSet<String> = BTreeSet::new();
    let mut merged_folders: Vec<&str> = Vec::new();
    for folder in log_folders {
        if merged_names.is_disjoint(&folder.names) {
            merged_names.extend(folder.names.iter().cloned());
            merged_folders.push(folder.path.as_str());
            move_log_files(store, input, root, folder, &layout::commit_log_dir());
        } else {
            let finding = folder_finding(ids::LOG_COPY, Severity::Warning, folder, root);
            findings.push(finding);
        }
    }
    let uses_other_folders = merged_folders
        .iter()
        .any(|path| *path != default_folder.as_str());
    if uses_other_folders {
        let facts = facts! {
            folders = Fact::text(merged_folders.join(", ")),
            count = merged_folders.len(),
            files = merged_names.len(),
        };
        findings.push(Finding::new(ids::LOG_ROOTS, Severity::Info, None, facts));
    }
    findings
}

/// Moves the files of `folder` to `target` in `store`, which is the part of `input` under `root`.
fn move_log_files(
    store: &mut Store,
    input: &Store,
    root: &StorePath,
    folder: &CommitLogFolder,
    target: &StorePath,
) {
    for name in &folder.names {
        let path = folder.path.join(name);
        let Some(file) = input.get(&path) else {
            continue;
        };
        if let Some(path_in_store) = path.below(root) {
            store.remove(&StorePath::new(path_in_store));
        }
        store.insert(target.join(name), file.clone());
    }
}

/// Returns the folders that contain log files, inside or outside the store, except those that
/// belong to another store.
fn find_commit_log_folders(input: &Store, root: &StorePath) -> Vec<CommitLogFolder> {
    let is_in_other_store = |path: &StorePath| {
        let parent = path.parent();
        parent != *root && !lacks_queues_index_and_checkpoint(input, &parent)
    };
    input
        .dirs()
        .filter(|path| !is_for_other_data(path, root) && !is_in_other_store(path))
        .filter_map(|path| {
            let names = log_file_names(input, path);
            // The first file may be the damaged one.
            let is_log_file = |name: &String| begins_with_a_record(input, &path.join(name));
            let is_log = names.iter().take(2).any(is_log_file);
            is_log.then(|| CommitLogFolder {
                path: path.clone(),
                names,
            })
        })
        .collect()
}

/// Returns true if a folder's path shows that it holds queues, the index, configuration or an
/// auxiliary store.
fn is_for_other_data(folder: &StorePath, root: &StorePath) -> bool {
    let is_reserved_name = |part| ["consumequeue", "index", "config"].contains(&part);
    // Auxiliary stores are recognised by the paths of files, so append placeholder names.
    let path_in_store = folder.below(root).unwrap_or("");
    let file_path: Vec<&str> = path_in_store.split('/').chain(["0", "0"]).collect();
    folder.as_str().split('/').any(is_reserved_name)
        || AuxiliaryStore::from_path(&file_path)
            .is_some_and(|kind| kind != AuxiliaryStore::LogElsewhere)
}

pub(super) fn log_file_names(input: &Store, folder: &StorePath) -> BTreeSet<String> {
    let listed = input.list(folder).unwrap_or_default();
    let is_offset =
        |name: &String| name.len() == 20 && name.bytes().all(|byte| byte.is_ascii_digit());
    listed
        .into_iter()
        .map(|entry| entry.name)
        .filter(|name| is_offset(name) && input.get(&folder.join(name)).is_some())
        .collect()
}

pub(super) fn begins_with_a_record(input: &Store, path: &StorePath) -> bool {
    let Some(file) = input.get(path) else {
        return false;
    };
    let mut window = ReadWindow::with_block(&**file, 64);
    let bytes = window.bytes_at(0, 8).unwrap_or(&[]);
    message::parse_size_and_magic(&mut Cursor::whole(bytes), &mut ()).is_ok_and(|frame| {
        frame.magic == message::BLANK_MAGIC || message::MessageVersion::is_message(frame.magic)
    })
}

/// Matches each path in the setting to the input folder with the longest common suffix. A path
/// without a match is reported.
fn folders_named_by_setting<'f>(
    folders: &'f [CommitLogFolder],
    setting: &str,
    findings: &mut Vec<Finding>,
) -> Vec<&'f CommitLogFolder> {
    let mut matched: Vec<&CommitLogFolder> = Vec::new();
    for path in setting.split(',').map(str::trim) {
        let unmatched = folders
            .iter()
            .filter(|folder| !matched.iter().any(|other| other.path == folder.path));
        let best = unmatched.max_by_key(|folder| common_suffix_len(path, &folder.path));
        if let Some(folder) = best
            && common_suffix_len(path, &folder.path) > 0
        {
            matched.push(folder);
        } else {
            let facts = facts! { path = Fact::path(path) };
            let finding = Finding::new(ids::LOG_ROOT_MISSING, Severity::Warning, None, facts)
                .about(Scope::file(&StorePath::new(path)));
            findings.push(finding.limiting());
        }
    }
    matched
}

/// Counts the trailing components that two paths share. `configured` may be a Windows path.
fn common_suffix_len(configured: &str, actual: &StorePath) -> usize {
    let configured = configured
        .rsplit(['/', '\\'])
        .filter(|part| !part.is_empty());
    let actual = actual.as_str().rsplit('/');
    configured.zip(actual).take_while(|(a, b)| a == b).count()
}

/// Reports the folders next to `commitlog/` that contain log files. A folder that shares a file
/// name with `commitlog/` is reported as a copy. Any other folder is reported as a possible part of
/// the log.
fn sibling_log_folder_findings(
    folders: &[CommitLogFolder],
    root: &StorePath,
    own: &StorePath,
) -> Vec<Finding> {
    let main_folder = folders.iter().find(|folder| folder.path == *own);
    let others = folders
        .iter()
        .filter(|folder| folder.path != *own && folder.path.parent() == *root);
    others
        .map(|folder| {
            let is_copy = main_folder.is_some_and(|own| !own.names.is_disjoint(&folder.names));
            if is_copy {
                folder_finding(ids::LOG_COPY, Severity::Info, folder, root)
            } else {
                folder_finding(ids::LOG_ELSEWHERE, Severity::Warning, folder, root).limiting()
            }
        })
        .collect()
}

fn folder_finding(
    id: &str,
    severity: Severity,
    folder: &CommitLogFolder,
    root: &StorePath,
) -> Finding {
    let inside = folder.path.below(root).map(StorePath::new);
    let place = inside.as_ref().zip(folder.names.first());
    Finding::new(
        id,
        severity,
        place.map(|(path, name)| Location::before(&path.join(name), 0, 0)),
        facts! { path = inside.as_ref().unwrap_or(&folder.path), files = folder.names.len() },
    )
}
