//! Finds the traces that an earlier startup has left when it truncated the commit log.

mod logged;
mod reused;
mod stale_entries;
mod survivors;

pub(super) use logged::logged_truncations;
pub(super) use reused::ReusedLog;
pub(super) use survivors::EarlierLogTruncation;

use storescope_bytes::store::{ReadError, Store};
use storescope_model::Finding;

/// The shortest pause between two messages that can be a broker restart.
const MIN_RESTART_MS: i64 = 2000;

/// Reports the latest truncation, from the records that it has left or else from the queues.
pub(super) fn findings(store: &Store) -> Result<Vec<Finding>, ReadError> {
    let Some(truncation) = EarlierLogTruncation::find(store)? else {
        return stale_entries::infer_truncation(store);
    };
    let mut findings = truncation.findings(store)?;
    findings.extend(stale_entries::stale_entries_after_truncation(
        store,
        &truncation,
    )?);
    Ok(findings)
}
