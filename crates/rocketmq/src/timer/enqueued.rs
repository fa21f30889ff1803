//! Recognises the timed messages that no longer need their entry in the timer topic's queue.
//!
//! The timer reads that queue only to put a message into the wheel. The timer log record then
//! points to the commit log directly (`TimerMessageStore#doEnqueue`, `#getMessageByCommitOffset`).

use super::log::{ScanMode, scan_file};
use super::recover::recover_files;
use crate::contents::running::RunningBroker;
use crate::format::topics;
use crate::options::Settings;
use std::collections::BTreeMap;
use storescope_bytes::store::ReadError;
use storescope_model::result::losses::{Loss, LossFate};

/// Returns true for an intact timed message that is in no queue.
pub(crate) fn lacks_only_queue_entry(loss: &Loss) -> bool {
    loss.fate == LossFate::Unreachable && loss.readable && loss.topic == topics::TIMER
}

/// Removes from `losses` the messages that the wheel has delivered or will deliver. All of them
/// must [lack only their queue entry](lacks_only_queue_entry). If the timer will skip new
/// messages, the queue is still needed, and nothing is removed.
pub(crate) fn remove_enqueued(
    losses: &mut Vec<Loss>,
    running: &RunningBroker<'_>,
    settings: &Settings,
) -> Result<(), ReadError> {
    if losses.is_empty() || !running.memory.timer_follows_queue {
        return Ok(());
    }
    let offsets = losses.iter().filter_map(|loss| loss.physical_offset);
    let mut due_times: BTreeMap<i64, Option<i64>> = offsets.map(|it| (it, None)).collect();
    // The prediction has already accounted for the slots that a late startup skips.
    let timer = recover_files(running.disk, settings, 0)?;
    for file in &timer.log.files.files {
        scan_file(&timer.log, file, ScanMode::Written, |_, record| {
            if let Some(due) = due_times.get_mut(&record.offset_py) {
                *due = Some(record.due());
            }
        })?;
    }
    losses.retain(|loss| {
        let offset = loss.physical_offset;
        let offset = offset.filter(|offset| !running.memory.undelivered.contains(offset));
        let due = offset.and_then(|offset| *due_times.get(&offset)?);
        // A record counts as a user message only while it has no delivered copy.
        due.is_none_or(|due| loss.is_user_message() && due < timer.curr_read_time_ms)
    });
    Ok(())
}
