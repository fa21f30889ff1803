//! Determines which access the broker needs to each file and folder of its store, so that
//! permission problems can be reported.
//!
//! Source: `MappedFile#init`, `MappedFileQueue#load`, `IndexService#load`, `ConfigManager#load` and
//! `#persist`, `DefaultMessageStore#createTempFile`.

use crate::format::auxiliary::AuxiliaryStore;
use crate::format::layout::{self, FileRole};
use storescope_bytes::decode::java;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RequiredFileAccess;

/// The names of the files that the broker opens for writing at startup. Log, queue and index files
/// are recognised by their numeric names instead.
const OPENED_FOR_WRITING: [&str; 5] = [
    "checkpoint",
    "lock",
    "timerwheel",
    "timercheck",
    "abort.bak",
];

/// The files in `config/` that any version opens, each also with `.bak` (`BrokerPathConfigHelper`).
const CONFIG_FILES: [&str; 13] = [
    layout::TOPICS,
    layout::QUEUE_MAPPING,
    layout::CONSUMER_OFFSETS,
    layout::LMQ_CONSUMER_OFFSETS,
    layout::GROUPS,
    layout::FILTERS,
    layout::ORDER_INFO,
    layout::TIMER_METRICS,
    layout::DELAY_OFFSETS,
    "timercheck",
    "transactionMetrics",
    "messageRequestMode.json",
    "tieredStoreMetadata.json",
];
/// The RocksDB databases in `config/` that affect the store.
const CONFIG_DATABASES: [&str; 5] = [
    "topics",
    "subscriptionGroups",
    "consumerOffsets",
    "metadata",
    "rdb",
];
const DLEDGER_ENTRIES: [&str; 4] = ["data", "index", "checkpoint", "currterm"];

/// Returns the access that the broker needs to a file or folder
/// ([`storescope_model::broker::StoreDetector::required_permissions`]).
///
/// `index_must_load` is true for a version whose startup fails if an index file cannot be loaded.
pub(crate) fn required_access(
    store: &Store,
    path: &StorePath,
    index_must_load: bool,
) -> RequiredFileAccess {
    let abort = store.get(&layout::abort_file());
    if path.as_str() == layout::ABORT && abort.is_some_and(|file| file.size() > 0) {
        // Since 5.0 the broker writes its process id into `abort`. Older ones leave it empty.
        return RequiredFileAccess::Written;
    }
    if let Some(access) = folder_access(store, path, abort.is_some()) {
        return access;
    }
    let name = path.name();
    let folder = path.parent();
    let has_numeric_name = name.bytes().all(|byte| byte.is_ascii_digit());
    if folder == layout::index_dir() && !index_must_load {
        RequiredFileAccess::Optional
    } else if has_numeric_name || OPENED_FOR_WRITING.contains(&name) {
        // Log, queue and index files have numeric names.
        RequiredFileAccess::Written
    } else if folder == layout::config_dir()
        && name.contains(".json")
        && !is_foreign_entry(store, path)
    {
        // This includes the backups, whose names end in `.json.bak`.
        RequiredFileAccess::Saved
    } else {
        RequiredFileAccess::Unused
    }
}

/// Returns the access that the broker needs to a folder, or `None` if it does not use `path` as
/// one.
fn folder_access(store: &Store, path: &StorePath, has_abort: bool) -> Option<RequiredFileAccess> {
    let is_root = path.as_str().is_empty();
    if is_root && !has_abort {
        // The broker creates the missing `abort` there.
        Some(RequiredFileAccess::Written)
    } else if is_root {
        Some(RequiredFileAccess::Extended)
    } else if *path == layout::config_dir() {
        Some(RequiredFileAccess::Saved)
    } else if *path == layout::index_dir() && has_abort {
        // After a crash, recovery creates a new index file, and the broker exits if it cannot.
        Some(RequiredFileAccess::Written)
    } else if !store.is_dir(path) {
        None
    } else if is_queue_folder(path) {
        // Unless the broker can create files here, startup hangs while it retries adding entries.
        Some(RequiredFileAccess::Extended)
    } else {
        Some(RequiredFileAccess::Scanned)
    }
}

fn is_queue_folder(path: &StorePath) -> bool {
    let queues = layout::consume_queue_dir();
    *path == queues || path.below(&queues).is_some()
}

/// Returns true for an entry whose content the broker never reads, although it is among its own
/// files. In the folders of the log, of a queue and of the index, the broker loads every file.
pub(crate) fn is_foreign_entry(store: &Store, path: &StorePath) -> bool {
    let parts: Vec<&str> = path.as_str().split('/').collect();
    let is_among =
        |names: &[&str], name: &str| names.contains(&name.strip_suffix(".bak").unwrap_or(name));
    let auxiliary = AuxiliaryStore::from_path(&parts);
    match parts.as_slice() {
        [.., "lost+found"] | [layout::CLIENT_OFFSETS, ..] | ["abort.bak"] => true,
        ["config", name, ..] => !is_among(&CONFIG_FILES, name) && !CONFIG_DATABASES.contains(name),
        // No topic has a dot in its name.
        ["consumequeue", name] => name.contains('.') && auxiliary.is_none(),
        [node, name] if node.starts_with("dledger-") => !is_among(&DLEDGER_ENTRIES, name),
        [name] => (name.strip_prefix("timerwheel."))
            .is_some_and(|offset| java::parse_long(offset).is_none()),
        _ => {
            auxiliary == Some(AuxiliaryStore::LogElsewhere)
                && store.is_dir(&layout::commit_log_dir())
        }
    }
}

/// Returns true if the broker reads or writes a file at this path of its store.
pub(crate) fn is_used_file(path: &StorePath) -> bool {
    match layout::role_of_path(path) {
        FileRole::Other => false,
        FileRole::Config if path.parent() == layout::config_dir() => {
            let name = path.name().trim_end_matches(".bak");
            name.ends_with(".json") || name == layout::TIMER_METRICS
        }
        _ => true,
    }
}
