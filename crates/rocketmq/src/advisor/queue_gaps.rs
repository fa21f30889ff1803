//! Looks for messages that the recovered queues lack, without reading the log.
//!
//! A power cut can leave `checkpoint` ahead of the queues. Recovery then begins in a later log file
//! than some queues end in, and appends the entries of that file directly to them.

use super::simulated_release;
use super::unaffected::has_blank_at;
use crate::contents::running::RunningBroker;
use crate::format::dledger;
use crate::startup::common::mapped_file_queue::MappedFile;
use crate::startup::queues::consume_queues::ConsumeQueue;
use std::collections::BTreeMap;
use storescope_bytes::decode::num::{long_of, pos_of};
use storescope_bytes::store::{ReadAt, ReadError, read_range};
use storescope_model::broker::RecoveryResult;

/// How much of the log before the recovery scan is compared with the queues. The broker flushes
/// every queue once a minute, so a power cut leaves its gap near the scan.
const COMPARED_BYTES: i64 = 4 << 30;

/// Returns, for each queue, the offset from which new messages displace those that it lacks.
pub(super) fn displaced_offsets(started: &RecoveryResult) -> Option<BTreeMap<String, i64>> {
    let running = RunningBroker::new(started, &simulated_release(started))?;
    let displaced_from = |queue: &ConsumeQueue| {
        // Later messages have moved up into the gap, so no rebuild has room for them all.
        let from = if queue.reported_out_of_order {
            0
        } else {
            queue.max_offset_in_queue()
        };
        (queue.key.label(), from)
    };
    let queues = running.memory.queues.iter();
    running.serves.then(|| queues.map(displaced_from).collect())
}

/// Returns true unless the entries that point into each recent log file add up to its data. A
/// deleted topic or a filler also makes them differ.
pub(super) fn may_lack_entries(started: &RecoveryResult) -> Result<bool, ReadError> {
    let Some(running) = RunningBroker::new(started, &simulated_release(started)) else {
        return Ok(false);
    };
    let (memory, disk) = (running.memory, running.disk);
    if memory
        .queues
        .iter()
        .any(|queue| queue.reported_out_of_order)
    {
        return Ok(true);
    }
    let recent = memory.scan_start.saturating_sub(COMPARED_BYTES)..memory.log.max_offset();
    let files = memory.log.files.iter();
    let files: Vec<_> = files.filter(|file| recent.contains(&file.from)).collect();
    for (file, queued) in files.iter().zip(queued_by_log_file(running, &files)?) {
        let data_end = recent.end.saturating_sub(file.from);
        let is_complete = queued.fills(disk.reader(file.file), data_end);
        if !is_complete.map_err(|error| error.in_file(disk.path(file.file).as_str()))? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The messages of one log file that have a queue entry.
#[derive(Clone, Copy, Default)]
struct QueuedMessages {
    count: i64,
    bytes: i64,
}

impl QueuedMessages {
    /// Returns true if they reach the padding that ends `file`, or the position `log_end`.
    fn fills(self, file: &dyn ReadAt, log_end: i64) -> Result<bool, ReadError> {
        let header_at = |position: u64| {
            let end = position.saturating_add(dledger::BODY_AT).min(file.size());
            read_range(file, position.min(end)..end)
        };
        if dledger::parse_valid_entry_header(&header_at(0)?).is_none() {
            return Ok(self.bytes == log_end || has_blank_at(file, pos_of(self.bytes))?);
        }
        let headers = self.count.saturating_mul(long_of(dledger::BODY_AT));
        let end = self.bytes.saturating_add(headers);
        let left = file.size().saturating_sub(pos_of(end));
        Ok(end == log_end || dledger::is_filler(&header_at(pos_of(end))?, left))
    }
}

/// Adds up the entries that point into each of `log_files`. Older queue files are not read.
fn queued_by_log_file(
    running: RunningBroker<'_>,
    log_files: &[&MappedFile],
) -> Result<Vec<QueuedMessages>, ReadError> {
    let mut totals = vec![QueuedMessages::default(); log_files.len()];
    let index_of = |offset| {
        log_files
            .partition_point(|file| file.from <= offset)
            .checked_sub(1)
    };
    for queue in running.memory.queues.iter() {
        let mut reaches_older_log = index_of(queue.max_physic_offset).is_none();
        for file in queue.files.files.iter().rev() {
            if reaches_older_log {
                break;
            }
            let summed = queue.summarized(file, running.disk).for_each_summary(
                pos_of(file.wrote.into()),
                |_, entries| index_of(entries.nearest) == index_of(entries.furthest),
                |_, entries| match index_of(entries.nearest).and_then(|at| totals.get_mut(at)) {
                    Some(total) => {
                        total.count = total.count.saturating_add(entries.units.into());
                        total.bytes = total.bytes.saturating_add(entries.message_bytes);
                    }
                    None => reaches_older_log = true,
                },
            );
            summed.map_err(|error| error.in_file(running.disk.path(file.file).as_str()))?;
        }
    }
    Ok(totals)
}
