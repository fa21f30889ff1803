//! Tells which files of a store no repair may discard, and what they hold.

use super::idle_queues::queues_absent_from_log;
use super::kept_queues::deletes_rocksdb_queues;
use crate::analysis::losses::file_names::start_offset_from_messages;
use crate::format::auxiliary::{AuxiliaryStore, is_dledger_data};
use crate::format::layout::{self, FileRole};
use crate::ids;
use crate::records::{self, ScanItem};
use crate::startup::rocksdb_store::rocksdb_queues::{has_intact_tables, idle_queue_ends};
use storescope_bytes::decode::java;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::broker::Expendable;
use storescope_model::facts;
use storescope_model::result::plan::Repair;
use storescope_model::{Fact, Finding, Location, Severity};

/// Only the broker's own files, in the places where it reads them, are expendable. Intact messages
/// are so only if the master sends them again.
pub(crate) fn is_expendable(path: &StorePath, repair: &Repair) -> Expendable {
    use AuxiliaryStore::{Compaction, LogElsewhere, TieredStorage};
    let is_numbered = path.name().bytes().all(|byte| byte.is_ascii_digit());
    let role = layout::role_of_path(path);
    let is_log = matches!(role, FileRole::CommitLog { .. }) || is_dledger_data(path);
    match role {
        _ if is_log && !is_numbered => Expendable::No,
        _ if is_log && repair.id != ids::REPAIR_REFETCH => Expendable::IfDamaged,
        FileRole::Index if !is_numbered => Expendable::No,
        FileRole::Index => Expendable::IfDamaged,
        FileRole::Other | FileRole::Beside(Compaction | LogElsewhere | TieredStorage) => {
            Expendable::No
        }
        _ => Expendable::Yes,
    }
}

/// Counts the intact messages that end after the position `from` of a file.
pub(crate) fn count_intact_messages(
    file: &dyn ReadAt,
    path: &StorePath,
    from: u64,
) -> Result<u64, ReadError> {
    // After damage, a message is recognised by the log offset that it stores.
    let named_start = path.name().split('.').next().and_then(java::parse_long);
    let start = start_offset_from_messages(file, path)?
        .or(named_start)
        .unwrap_or(0);
    let mut count = 0u64;
    records::scan_part(file, path, start, 0..file.size(), &mut |item| {
        if let ScanItem::Record(record) = item
            && record.is_readable()
            && record.end() > start.saturating_add(long_of(from))
        {
            count = count.saturating_add(1);
        }
        true
    })?;
    Ok(count)
}

/// Reports the idle queues whose end only the RocksDB database records, if `repair` deletes that.
/// Unlike queue files, a part of it cannot be kept. A damaged database must go all the same.
pub(crate) fn queue_ends_in_rocksdb(
    store: &Store,
    repair: &Repair,
) -> Result<Option<Finding>, ReadError> {
    if !deletes_rocksdb_queues(store, repair) || !has_intact_tables(store)? {
        return Ok(None);
    }
    let idle = idle_queue_ends(store, records::log_start(store))?;
    let idle = queues_absent_from_log(store, idle.into_keys())?;
    Ok(idle.first().map(|first| {
        let facts = facts! { queues = idle.len(), queue = Fact::queue(first.label()) };
        let place = Some(Location::whole(&layout::consume_queue_dir(), 0));
        Finding::new(ids::QUEUE_ENDS_IN_ROCKSDB, Severity::Error, place, facts)
    }))
}
