//! Finds the old commit log files in which startup loses nothing, without reading them.
//!
//! A file is unaffected if the message sizes in the queue entries that point into it add up to all
//! of its data. This is cheap to check, because a queue entry takes only 20 bytes.

use crate::broker::RecoveryResult;
use crate::decode::Cursor;
use crate::decode::num::{long_of, pos_of};
use crate::recovery::Outcome;
use crate::rocketmq::analysis::losses::entry_index::for_each_entry;
use crate::rocketmq::analysis::losses::{self, records};
use crate::rocketmq::contents::running::BrokerStateAfterStartup;
use crate::rocketmq::format::consume_queue::Unit;
use crate::rocketmq::format::message::{self, BLANK_MAGIC};
use crate::sort::CollectBTree;
use crate::store::{ReadAt, ReadError, Store, StorePath};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::rc::Rc;

/// Returns the old commit log files in which startup loses nothing. The list ends before the first
/// file that precedes a gap, is modified by startup, reaches the first lost message, or has a
/// message without a queue entry. The last file is never listed.
pub(super) fn unaffected_log_files(
    original: &Store,
    recovery: &RecoveryResult,
) -> Result<BTreeSet<StorePath>, ReadError> {
    let mut unaffected = BTreeSet::new();
    let Some(last_stage) = recovery.stages.last() else {
        return Ok(unaffected);
    };
    let Some(state) = recovery.memory.downcast_ref::<BrokerStateAfterStartup>() else {
        return Ok(unaffected);
    };
    let recovered = last_stage.after.to_store();
    let log_files = records::commit_log_files(original);
    let queued_bytes = queued_bytes_by_log_file(&recovered, &recovery.outcome, &log_files)?;
    // Startup loses the messages after the end of the log, and those that the timer never delivers.
    let log_end = state.log.max_offset();
    let first_lost_offset = state
        .undelivered
        .first()
        .map_or(log_end, |offset| log_end.min(*offset));

    for ((start, path), (next_start, _)) in log_files.iter().zip(log_files.iter().skip(1)) {
        let (Some(file), Some(recovered_file)) = (original.get(path), recovered.get(path)) else {
            break;
        };
        let is_contiguous = start.saturating_add(long_of(file.size())) == *next_start;
        // The recovered store shares each file that startup has not written to with the input.
        let is_unmodified = Rc::ptr_eq(file, recovered_file);
        if !is_contiguous || !is_unmodified || *next_start >= first_lost_offset {
            break;
        }
        // If every message has a queue entry, their sizes add up to where the blank record starts.
        let messages_end = pos_of(queued_bytes.get(start).copied().unwrap_or(0));
        let is_fully_queued = has_blank_at(file.as_ref(), messages_end)
            .map_err(|error| error.in_file(path.as_str()))?;
        if !is_fully_queued {
            break;
        }
        unaffected.insert(path.clone());
    }
    Ok(unaffected)
}

/// Returns, by the start offset of each of `log_files`, the total size of its messages that have a
/// queue entry in the `recovered` store.
fn queued_bytes_by_log_file(
    recovered: &Store,
    outcome: &Outcome,
    log_files: &[(i64, StorePath)],
) -> Result<BTreeMap<i64, i64>, ReadError> {
    let mut queued_bytes = QueuedBytes::new(log_files.iter().map(|(start, _)| *start));
    let write_positions = losses::write_position_by_file(outcome);
    for (path, ..) in losses::queue_files(recovered) {
        if let (Some(file), Some(written)) = (recovered.get(&path), write_positions.get(&path)) {
            for_each_entry(file.as_ref(), *written, |entry| queued_bytes.add(entry))
                .map_err(|error| error.in_file(path.as_str()))?;
        }
    }
    Ok(queued_bytes.by_file.into_iter().collect_btree())
}

/// The total size of the messages that queue entries point to in each log file.
struct QueuedBytes {
    /// Each file's start offset and total, in log order.
    by_file: Vec<(i64, i64)>,
    /// The index of the file that the last entry pointed into, as the next one almost always does.
    current: usize,
    /// The log offsets from the start of that file to the start of the next.
    current_offsets: Range<i64>,
}

impl QueuedBytes {
    fn new(file_starts: impl Iterator<Item = i64>) -> Self {
        Self {
            by_file: file_starts.map(|start| (start, 0)).collect(),
            current: 0,
            current_offsets: 0..0,
        }
    }

    #[inline]
    fn add(&mut self, entry: Unit) {
        if entry.is_valid()
            && entry != Unit::BLANK
            && let Some(total) = self.total_at(entry.offset)
        {
            *total = total.saturating_add(entry.size.into());
        }
    }

    /// Returns the total of the file that holds `offset`, or `None` before the first file.
    #[inline]
    fn total_at(&mut self, offset: i64) -> Option<&mut i64> {
        if !self.current_offsets.contains(&offset) {
            let next = self.by_file.partition_point(|(start, _)| *start <= offset);
            self.current = next.checked_sub(1)?;
            let start_of = |index: usize| {
                self.by_file
                    .get(index)
                    .map_or(i64::MAX, |(start, _)| *start)
            };
            self.current_offsets = start_of(self.current)..start_of(next);
        }
        self.by_file.get_mut(self.current).map(|(_, total)| total)
    }
}

/// Returns true if the blank record that ends a full file starts at `position`.
fn has_blank_at(file: &dyn ReadAt, position: u64) -> Result<bool, ReadError> {
    let mut bytes = [0; 8];
    let left = file.size().saturating_sub(position);
    if left < 8 {
        return Ok(false);
    }
    file.read_exact_at(position, &mut bytes)?;
    let frame = message::parse_size_and_magic(&mut Cursor::whole(&bytes), &mut ());
    Ok(frame.is_ok_and(|frame| {
        frame.magic == BLANK_MAGIC && i64::from(frame.total_size) == long_of(left)
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stray_entry_counts_towards_its_file_and_padding_does_not() {
        let mut queued_bytes = QueuedBytes::new([0, 1000].into_iter());
        let stray = Unit {
            offset: 1000,
            ..Unit::BLANK
        };
        queued_bytes.add(Unit::BLANK);
        queued_bytes.add(stray);
        assert_eq!(queued_bytes.by_file, [(0, 0), (1000, i64::from(i32::MAX))]);
    }

    #[test]
    fn entries_in_any_order_count_towards_the_file_that_they_point_into() {
        let mut queued_bytes = QueuedBytes::new([1000, 2000].into_iter());
        for offset in [1000, 1999, 2000, 999, 2001, 1500, 9000, 9001] {
            queued_bytes.add(Unit {
                offset,
                size: 1,
                tags_code: 0,
            });
        }
        assert_eq!(queued_bytes.by_file, [(1000, 3), (2000, 4)]);
    }
}
