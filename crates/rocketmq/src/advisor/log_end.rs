//! Looks in the key index for a sign that the commit log was longer. Startup does not compare them.

use crate::contents::running::BrokerStateAfterStartup;
use crate::format::index_file::read_header;
use crate::format::layout;
use crate::ids;
use crate::startup::last_store_time;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::facts;
use storescope_model::{Finding, Location, Outcome, Severity};

/// Reports that the index has a message after the log's end. Queue files would show that message
/// too, but a crash loses the latest entries of queues in RocksDB.
pub(super) fn index_after_log_end(
    store: &Store,
    outcome: &Outcome,
    memory: &BrokerStateAfterStartup,
) -> Result<Option<Finding>, ReadError> {
    let dir = layout::index_dir();
    let files = store.files();
    let newest = files
        .filter(|(path, _)| memory.in_rocksdb && path.parent() == dir)
        .last();
    let Some(((path, file), from)) = newest.zip(last_store_time(outcome)) else {
        return Ok(None);
    };
    let header = read_header(path, &**file)?.filter(|header| {
        header.end_phy_offset >= memory.log.max_offset() && header.end_timestamp >= from
    });
    Ok(header.map(|header| {
        let facts = facts! { path = path, from = from, to = header.end_timestamp };
        let place = Some(Location::whole(path, 0));
        Finding::new(ids::LOG_ENDS_BEFORE_INDEX, Severity::Warning, place, facts)
    }))
}
