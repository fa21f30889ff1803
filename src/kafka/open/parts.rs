//! Only partitions came along: which files of the directory around them did not.
//!
//! Not here: what of a verdict hangs on them.

use crate::facts;
use crate::kafka::format::layout;
use crate::recovery::{Finding, Severity};
use crate::store::{Store, StorePath};

/// A broker keeps files of its own beside the partitions: where there is none at all, the directory did not come along.
pub fn missing(store: &Store) -> Vec<StorePath> {
    let has_own_file = store
        .files()
        .any(|(path, _)| path.parent().as_str().is_empty());
    if has_own_file || store.is_empty() {
        return Vec::new();
    }
    [layout::CLEAN_SHUTDOWN_FILE, layout::RECOVERY_POINTS]
        .map(StorePath::new)
        .into()
}

/// A crash leaves `.lock`, and a clean shutdown leaves `.kafka_cleanshutdown`. A directory with neither was probably copied with `*`.
pub(crate) fn hidden_files_missing(dropped: &Store, folder: &StorePath) -> Option<Finding> {
    let has = |name| dropped.get(&folder.join(name)).is_some();
    let is_missing =
        has(layout::RECOVERY_POINTS) && !has(layout::LOCK) && !has(layout::CLEAN_SHUTDOWN_FILE);
    is_missing.then(|| Finding::new("k-hidden-files-missing", Severity::Info, None, facts! {}))
}
