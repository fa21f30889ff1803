//! Finds the old commit log files in which startup loses nothing, without reading them.
//!
//! A file is unaffected if the message sizes in the queue entries that point into it add up to all
//! of its data. This is cheap to check, because the summaries of the queues have those sums.

use crate::analysis::losses;
use crate::contents::running::BrokerStateAfterStartup;
use crate::format::message::{self, BLANK_MAGIC};
use crate::records;
use crate::startup::queues::unit_summary::SummarizedQueueFile;
use std::collections::BTreeSet;
use std::rc::Rc;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{long_of, pos_of};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::Outcome;
use storescope_model::broker::RecoveryResult;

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

    let neighbours = log_files.iter().zip(log_files.iter().skip(1));
    for (((start, path), (next_start, _)), queued_bytes) in neighbours.zip(queued_bytes) {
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
        let is_fully_queued = has_blank_at(file.as_ref(), pos_of(queued_bytes))
            .map_err(|error| error.in_file(path.as_str()))?;
        if !is_fully_queued {
            break;
        }
        unaffected.insert(path.clone());
    }
    Ok(unaffected)
}

/// Returns, for each of `log_files`, the total size of its messages that have a queue entry in the
/// `recovered` store.
fn queued_bytes_by_log_file(
    recovered: &Store,
    outcome: &Outcome,
    log_files: &[(i64, StorePath)],
) -> Result<Vec<i64>, ReadError> {
    let starts = Vec::from_iter(log_files.iter().map(|(start, _)| *start));
    let mut totals = vec![0; starts.len()];
    let write_positions = losses::write_position_by_file(outcome);
    for (path, queue, start) in losses::queue_files(recovered) {
        if let (Some(data), Some(written)) = (recovered.get(&path), write_positions.get(&path)) {
            let file = SummarizedQueueFile::new(&queue, start, &**data);
            add_queued_bytes(file, *written, &starts, &mut totals)
                .map_err(|error| error.in_file(path.as_str()))?;
        }
    }
    Ok(totals)
}

/// Adds the sizes in a queue file's entries to the `totals` of the log files at `starts`.
fn add_queued_bytes(
    file: SummarizedQueueFile<'_>,
    written: u64,
    starts: &[i64],
    totals: &mut [i64],
) -> Result<(), ReadError> {
    let log_file_at = |offset| {
        starts
            .partition_point(|start| *start <= offset)
            .checked_sub(1)
    };
    file.for_each_summary(
        written,
        |_, entries| log_file_at(entries.nearest) == log_file_at(entries.furthest),
        |_, entries| {
            if let Some(total) = log_file_at(entries.nearest).and_then(|at| totals.get_mut(at)) {
                *total = total.saturating_add(entries.message_bytes);
            }
        },
    )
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
    use crate::format::consume_queue::Unit;
    use crate::format::layout::QueueKey;
    use recorded::host::VariedBlockFile;

    fn queued_bytes(starts: [i64; 2], entries: &[Unit]) -> [i64; 2] {
        let bytes = entries.iter().flat_map(|entry| entry.to_bytes()).collect();
        let (data, topic) = (
            VariedBlockFile::with_three_threads(bytes, 40),
            String::new(),
        );
        let file = SummarizedQueueFile::new(&QueueKey { topic, id: 0 }, 0, &data);
        let mut totals = [0; 2];
        add_queued_bytes(file, u64::MAX, &starts, &mut totals).unwrap();
        totals
    }

    #[test]
    fn a_stray_entry_counts_towards_its_file_and_padding_does_not() {
        let stray = Unit {
            offset: 1000,
            ..Unit::BLANK
        };
        let totals = queued_bytes([0, 1000], &[Unit::BLANK, stray]);
        assert_eq!(totals, [0, i64::from(i32::MAX)]);
    }

    #[test]
    fn entries_in_any_order_count_towards_the_file_that_they_point_into() {
        let entries = [1000, 1999, 2000, 999, 2001, 1500, 9000, 9001].map(|offset| Unit {
            offset,
            size: 1,
            tags_code: 0,
        });
        assert_eq!(queued_bytes([1000, 2000], &entries), [3, 4]);
    }
}
