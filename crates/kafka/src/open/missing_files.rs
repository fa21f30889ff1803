//! Detects top-level files of a log directory that were left out when it was copied.

use crate::format::layout;
use crate::ids;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::facts;
use storescope_model::{Finding, Severity};

/// Returns the paths of the clean shutdown file and the recovery point checkpoint if the input has
/// only partition folders. A real log directory always has top-level files, so these two were
/// probably left out of the copy.
pub fn missing_top_level_files(store: &Store) -> Vec<StorePath> {
    let mut own_files = layout::TOP_LEVEL_FILES.into_iter();
    let has_own_file = own_files.any(|(name, _)| store.get(&StorePath::new(name)).is_some());
    if has_own_file || store.is_empty() {
        return Vec::new();
    }
    [layout::CLEAN_SHUTDOWN_FILE, layout::RECOVERY_POINTS]
        .map(StorePath::new)
        .into()
}

/// Reports a directory that was probably copied with `*`, which skips hidden files. A crash leaves
/// `.lock` and a clean shutdown leaves `.kafka_cleanshutdown`, so one of them should exist.
pub(crate) fn missing_hidden_files_finding(input: &Store, folder: &StorePath) -> Option<Finding> {
    let has = |name| input.get(&folder.join(name)).is_some();
    let is_missing =
        has(layout::RECOVERY_POINTS) && !has(layout::LOCK) && !has(layout::CLEAN_SHUTDOWN_FILE);
    (is_missing && input.host.is_none())
        .then(|| Finding::new(ids::K_HIDDEN_FILES_MISSING, Severity::Info, None, facts! {}))
}
