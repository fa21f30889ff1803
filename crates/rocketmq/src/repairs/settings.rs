//! Fits the settings of a repair to the store and the version.

use super::kept_queues::deletes_rocksdb_queues;
use super::setting_edit;
use crate::options::ROCKSDB_STORE_TYPE;
use crate::options::file::key_in_release;
use crate::release::Release;
use storescope_bytes::store::Store;
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::Edit;
use storescope_model::result::plan::Repair;

const STORE_TYPE: &str = "storeType";

/// Returns `repair` with each setting under the name that `release` reads, or `None` if it reads
/// one of them under no name.
pub(crate) fn fit_settings(
    mut repair: Repair,
    store: &Store,
    options: &RecoveryOptions,
    release: &Release,
) -> Option<Repair> {
    // Only the database shows the kind of queues, so a setting must say it once that is gone.
    if !options.settings.contains_key(STORE_TYPE) && deletes_rocksdb_queues(store, &repair) {
        repair
            .edits
            .push(setting_edit(STORE_TYPE, ROCKSDB_STORE_TYPE));
    }
    for edit in &mut repair.edits {
        if let Edit::Set { setting, .. } = edit {
            *setting = key_in_release(setting, release)?.to_owned();
        }
    }
    Some(repair)
}
