//! Checks the logs of compacted topics. Their consumers read these copies, and not the commit log.
//!
//! Each log file has a queue file of the same name, whose entries locate its messages. The broker
//! validates none of those messages, either at startup or when it serves them.

use super::CheckContext;
use super::log::reject_oversized;
use crate::format::batch_queue::{self, UNIT};
use crate::format::layout::{COMPACTION_LOG, COMPACTION_QUEUE};
use crate::ids;
use crate::startup::record::check_message::{RecordCheckOptions, RecordCheckResult};
use crate::startup::record::log_walker::LogWalker;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, StorePath};
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::{Location, Scope, Severity};

/// A file of a store, with its path.
type File<'s> = (&'s StorePath, &'s dyn ReadAt);

/// Reports each log file in which a queue entry points to no intact message.
pub(super) fn check_compacted_topics(
    context: &CheckContext<'_>,
    findings: &mut FindingCollector,
) -> Result<(), ReadError> {
    if !context.settings.compaction.enable {
        return Ok(());
    }
    let options = RecordCheckOptions {
        // The copy has a new `physicalOffset`, which the checksum in the properties covers.
        property_crc: false,
        ..context.record_check_options()
    };
    let logs = StorePath::new(COMPACTION_LOG);
    for (path, log) in context.store.only_folder(&logs).files() {
        let name = path.below(&logs).unwrap_or_default();
        let queue_path = StorePath::new(COMPACTION_QUEUE).join(name);
        // Deeper folders hold an unfinished compaction. Recovery reports a file without a partner.
        if let [topic, id, start] = name.split('/').collect::<Vec<_>>().as_slice()
            && let Some(start) = java::parse_long(start)
            && let Some(queue) = context.store.get(&queue_path)
            && let Some((first, messages)) =
                find_damage((path, &**log), (&queue_path, &**queue), start, &options)?
        {
            findings
                .about(Scope::queue(format!("{topic}/{id}")))
                .affecting(messages)
                .add(
                    ids::COMPACTION_DAMAGED,
                    Severity::Error,
                    first,
                    facts! { path = path },
                );
        }
    }
    Ok(())
}

/// Returns the first damaged message of a log file that begins at the offset `start`, and the
/// number of such messages.
fn find_damage(
    (log_path, log): File<'_>,
    (queue_path, queue): File<'_>,
    start: i64,
    options: &RecordCheckOptions<'_>,
) -> Result<Option<(Location, u64)>, ReadError> {
    let mut entries = ReadWindow::scan(queue);
    let mut walker = LogWalker::new(ReadWindow::scan(log), start, 0..log.size());
    let mut damage = None;
    for at in (0..queue.size()).step_by(UNIT) {
        let bytes = entries
            .bytes_at(at, UNIT)
            .map_err(|error| error.in_file(queue_path.as_str()))?;
        let entry = match batch_queue::parse_batch_queue_entry(&mut Cursor::whole(bytes), &mut ()) {
            Ok(entry) if entry.is_written() => entry,
            _ => break,
        };
        let position = pos_of(entry.offset.saturating_sub(start)).min(log.size());
        walker.move_to(position);
        let (record, _) = walker
            .check_unless(options, reject_oversized)
            .map_err(|error| error.in_file(log_path.as_str()))?;
        if !matches!(record, RecordCheckResult::Message(message) if message.msg_size == entry.size)
        {
            let len = pos_of(entry.size.into()).min(walker.bytes_left());
            let (_, messages) =
                damage.get_or_insert_with(|| (Location::before(log_path, position, len), 0u64));
            *messages = messages.saturating_add(pos_of(entry.batch_size.into()));
        }
    }
    Ok(damage)
}
