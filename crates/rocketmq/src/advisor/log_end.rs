//! Looks for signs that the commit log was longer, in the files that startup does not compare with
//! it.

use super::simulated_release;
use crate::consumer_offsets::tables::ConfigTables;
use crate::contents::running::{BrokerStateAfterStartup, RunningBroker};
use crate::format::index_file::read_header;
use crate::format::layout;
use crate::ids;
use crate::startup::last_store_time;
use crate::startup::metadata::config;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::RecoveryResult;
use storescope_model::facts;
use storescope_model::{Finding, Location, Outcome, Severity};

/// Returns true if the checkpoint, the index or a committed offset points past the log's end. Each
/// can also have a harmless explanation.
pub(super) fn is_contradicted(store: &Store, started: &RecoveryResult) -> Result<bool, ReadError> {
    let release = simulated_release(started);
    let Some(running) = RunningBroker::new(started, &release) else {
        return Ok(false);
    };
    let (outcome, memory) = (&started.outcome, running.memory);
    let flushed = memory.checkpoint_time.filter(|time| *time > 0);
    if flushed > last_store_time(outcome) || index_after_log_end(store, outcome, memory)?.is_some()
    {
        return Ok(true);
    }
    let tables = ConfigTables::of(&config::load(store, release.known)?, &release);
    Ok(tables.positions.iter().any(|((_, topic), offsets)| {
        (offsets.iter()).any(|(id, offset)| *offset > running.offset_range(topic, *id).max_offset)
    }))
}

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

/// Returns true if the last byte that recovery keeps is zero, as after properties that were not
/// written completely.
pub(super) fn ends_in_zero(store: &Store, started: &RecoveryResult) -> Result<bool, ReadError> {
    let memory = started.memory.downcast_ref::<BrokerStateAfterStartup>();
    let Some(end) = memory
        .map(|memory| memory.log.max_offset())
        .filter(|end| *end > 0)
    else {
        return Ok(false);
    };
    let last = layout::read_at_offset(store, &layout::log_dir(store), end.saturating_sub(1), 1)?;
    Ok(last == [0])
}
