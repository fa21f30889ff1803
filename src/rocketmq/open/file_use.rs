//! Determines which access the broker needs to each file and folder of its store, so that
//! permission problems can be reported.
//!
//! Source: `MappedFile#init`, `MappedFileQueue#load`, `IndexService#load`, `ConfigManager#load` and
//! `#persist`, `DefaultMessageStore#createTempFile`.

use crate::broker::RequiredFileAccess;
use crate::rocketmq::format::layout;
use crate::store::{Store, StorePath};

/// The names of the files that the broker opens for writing at startup. Log, queue and index files
/// are recognised by their numeric names instead.
const OPENED_FOR_WRITING: [&str; 5] = [
    "checkpoint",
    "lock",
    "timerwheel",
    "timercheck",
    "abort.bak",
];

/// Returns the access that the broker needs to a file or folder
/// ([`crate::broker::Broker::file_uses`]).
///
/// `needs_index` is true for a version whose startup fails if an index file cannot be loaded.
pub(crate) fn required_access(
    store: &Store,
    path: &StorePath,
    needs_index: bool,
) -> RequiredFileAccess {
    let name = path.name();
    let abort = store.get(&layout::abort_file());
    let has_numeric_name = name.bytes().all(|byte| byte.is_ascii_digit());
    match path.as_str() {
        // The empty path is the store's root, in which the broker creates a missing `abort`.
        "" if abort.is_none() => RequiredFileAccess::Written,
        "" => RequiredFileAccess::Extended,
        // Since 5.1 the broker writes its process id into `abort`.
        layout::ABORT if abort.is_some_and(|file| file.size() > 0) => RequiredFileAccess::Written,
        _ if *path == layout::config_dir() => RequiredFileAccess::Saved,
        // After a crash, recovery creates a new index file, and the broker exits if it cannot.
        _ if *path == layout::index_dir() && abort.is_some() => RequiredFileAccess::Written,
        // The broker must be able to create files in a queue folder. Otherwise startup hangs while
        // it retries adding queue entries.
        _ if store.is_dir(path) && is_queue_folder(path) => RequiredFileAccess::Extended,
        _ if store.is_dir(path) => RequiredFileAccess::Scanned,
        _ if path.parent() == layout::index_dir() && !needs_index => RequiredFileAccess::Optional,
        _ if has_numeric_name || OPENED_FOR_WRITING.contains(&name) => RequiredFileAccess::Written,
        _ if path.parent() == layout::config_dir() && name.contains(".json") => {
            RequiredFileAccess::Saved
        }
        _ => RequiredFileAccess::Unused,
    }
}

fn is_queue_folder(path: &StorePath) -> bool {
    let queues = layout::consume_queue_dir();
    *path == queues || path.below(&queues).is_some()
}
