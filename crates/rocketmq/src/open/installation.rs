//! Reads RocketMQ's version from the name of its jar, and its directories from its settings.
//!
//! Source: `MessageStoreConfig`, the constructor of `CommitLog`, `MultiPathMappedFileQueue`,
//! `DLedgerMmapFileStore`.

use super::detect_version::detect_version;
use crate::format::layout::{self, EPOCH_FILE};
use crate::options::LOG_FOLDERS;
pub(super) use crate::options::ROOT_FOLDER;
use crate::options::uses_dledger;
use crate::release::Release;
use storescope_bytes::decode::java::trim;
use storescope_bytes::store::Store;
use storescope_bytes::store::host::{DirectoryRole, HostDirectory};
use storescope_model::broker::{Logging, RecoveryOptions};

pub(super) const DLEDGER_FOLDER: &str = "storePathDLedgerCommitLog";
const READ_ONLY_FOLDERS: &str = "readOnlyCommitLogStorePaths";

pub(crate) const LOGGING: Logging = Logging {
    settings_files: &["rmq.broker.logback.xml", "logback_broker.xml"],
    logs: &[
        ("rocketmqstore", "${user.home}/logs/rocketmqlogs/store.log"),
        (
            "rocketmqbroker",
            "${user.home}/logs/rocketmqlogs/broker.log",
        ),
    ],
};

/// Returns the version in a name such as `rocketmq-broker-5.3.3.jar`, if it can be simulated.
pub(crate) fn version_of_jar(name: &str) -> Option<String> {
    let version = name
        .strip_prefix("rocketmq-broker-")?
        .strip_suffix(".jar")?;
    let version = format!("rocketmq-{}", version.split('-').next()?);
    Release::parse(&version).is_ok().then_some(version)
}

/// Implements [`storescope_model::broker::StoreDetector::directories_on_host`].
pub(crate) fn directories(
    options: &RecoveryOptions,
    home: &str,
    top: &Store,
) -> Vec<HostDirectory> {
    use DirectoryRole::{Intended, Log, Nearby};
    let release =
        Release::choose_or_newest(options.release.as_deref(), &files_at(top), detect_version);
    let setting = |key| {
        let value = options.any_setting(key)?.as_str();
        Some(if release.is_since("5.2.0") {
            trim(value)
        } else {
            value
        })
    };
    let default = |setting, path: &str, role| HostDirectory {
        is_default: true,
        ..HostDirectory::new(setting, path, role)
    };
    let root = match setting(ROOT_FOLDER) {
        Some(path) => HostDirectory::new(ROOT_FOLDER, path, DirectoryRole::Store),
        None => default(ROOT_FOLDER, &format!("{home}/store"), DirectoryRole::Store),
    };
    let in_root = format!("{}/commitlog", root.path);
    let at_home = format!("{home}/store/commitlog");
    // The top level does not tell the 4.x versions apart, except by where the log is.
    let follows_root = match options.release {
        Some(_) => release.is_since("4.9.4"),
        None => release.is_since("5.0.0") || top.is_dir(&layout::commit_log_dir()),
    };
    let log = match setting(LOG_FOLDERS) {
        Some(value) => HostDirectory::new(LOG_FOLDERS, value, Log),
        None if follows_root => HostDirectory {
            is_default: root.is_default,
            ..HostDirectory::new(LOG_FOLDERS, &in_root, Log)
        },
        None => default(LOG_FOLDERS, &at_home, Log),
    };
    // A single path is not trimmed, and makes the broker ignore the read-only ones.
    let is_list = log.path.contains(',') && release.is_since("4.9.2");
    let (role, key) = if is_list {
        (Log, READ_ONLY_FOLDERS)
    } else {
        (Intended, LOG_FOLDERS)
    };
    let mut all = vec![root];
    all.extend((!is_list).then(|| log.clone()));
    all.extend(split(&log.path).map(|path| HostDirectory::new(LOG_FOLDERS, path, role)));
    let read_only = setting(READ_ONLY_FOLDERS).into_iter().flat_map(split);
    all.extend((read_only.clone()).map(|path| HostDirectory::new(key, path, role)));
    let dledger = setting(DLEDGER_FOLDER).filter(|_| {
        uses_dledger(options) && (options.release.is_none() || release.is_since("4.9.4"))
    });
    // DLedger reads its own setting by the same rules.
    let dledger: Vec<&str> = match dledger {
        Some(list) if list.contains(',') => split(list).chain(read_only).collect(),
        single => single.into_iter().collect(),
    };
    all.extend((dledger.iter()).map(|path| HostDirectory::new(DLEDGER_FOLDER, path, Log)));
    all.push(default(LOG_FOLDERS, &in_root, Intended));
    all.push(default(LOG_FOLDERS, &at_home, Nearby));
    let epoch_files = setting(EPOCH_FILE).map(|path| [path.to_owned(), format!("{path}.bak")]);
    all.extend((epoch_files.iter().flatten()).map(|it| HostDirectory::new(EPOCH_FILE, it, Nearby)));
    all
}

/// Returns the files directly in `top`. The others are only listed, and cannot be read.
fn files_at(top: &Store) -> Store {
    let files = top.files().filter(|(path, _)| !path.as_str().contains('/'));
    let mut readable = Store::new("");
    readable.extend(files.map(|(path, file)| (path.clone(), file.clone())));
    readable
}

/// Splits a list of paths, which keep the spaces around a comma. An empty one names no directory.
fn split(list: &str) -> impl Iterator<Item = &str> + Clone {
    trim(list).split(',').filter(|path| !path.is_empty())
}

/// Returns all directories of the commit log as one list, if the settings name them.
pub(crate) fn listed_log_folders(options: &RecoveryOptions) -> Option<String> {
    let writable = options.settings.get(LOG_FOLDERS)?;
    let read_only = options.any_setting(READ_ONLY_FOLDERS);
    let read_only = read_only.filter(|_| writable.contains(','));
    let further = read_only.into_iter().flat_map(|list| split(list));
    let further = further.filter(|path| !split(writable).any(|other| other == *path));
    Some(Vec::from_iter([writable.as_str()].into_iter().chain(further)).join(","))
}
