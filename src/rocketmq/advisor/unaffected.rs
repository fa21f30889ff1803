//! Finds the old commit log files in which startup loses nothing, without reading them.
//!
//! A file is unaffected if the message sizes in the queue entries that point into it add up to all
//! of its data. This is cheap to check, because a queue entry takes only 20 bytes.

use crate::broker::RecoveryResult;
use crate::decode::Cursor;
use crate::decode::num::{long_of, pos_of, usize_of};
use crate::rocketmq::analysis::losses::{self, records};
use crate::rocketmq::contents::running::BrokerStateAfterStartup;
use crate::rocketmq::format::consume_queue::{self, UNIT_U64, Unit};
use crate::rocketmq::format::message::{self, BLANK_MAGIC};
use crate::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

/// Returns the old commit log files in which startup loses nothing. The list ends before the first
/// file that startup modifies or that has a message without a queue entry.
pub(super) fn unaffected_log_files(
    original: &Store,
    started: &RecoveryResult,
) -> Result<BTreeSet<StorePath>, ReadError> {
    let mut unaffected = BTreeSet::new();
    let (Some(stage), Some(memory)) = (
        started.stages.last(),
        started.memory.downcast_ref::<BrokerStateAfterStartup>(),
    ) else {
        return Ok(unaffected);
    };
    let ready = stage.after.to_store();
    let files = records::commit_log_files(original);
    let mut queued_bytes: BTreeMap<i64, i64> = files.iter().map(|(start, _)| (*start, 0)).collect();
    let written = losses::write_position_by_file(&started.outcome);
    for (path, ..) in losses::queue_files(&ready) {
        if let (Some(file), Some(written)) = (ready.get(&path), written.get(&path)) {
            sum_message_sizes_per_file(&**file, *written, &mut queued_bytes)
                .map_err(|error| error.in_file(path.as_str()))?;
        }
    }
    let first_lost = memory
        .undelivered
        .first()
        .copied()
        .unwrap_or(i64::MAX)
        .min(memory.log.max_offset());
    for ((start, path), (next, _)) in files.iter().zip(files.iter().skip(1)) {
        let Some((file, after)) = original.get(path).zip(ready.get(path)) else {
            break;
        };
        let is_contiguous =
            start.saturating_add(long_of(file.size())) == *next && *next < first_lost;
        let queued_bytes = pos_of(queued_bytes.get(start).copied().unwrap_or(0));
        if !is_contiguous
            || !Rc::ptr_eq(file, after)
            || !has_blank_at(&**file, queued_bytes).map_err(|error| error.in_file(path.as_str()))?
        {
            break;
        }
        unaffected.insert(path.clone());
    }
    Ok(unaffected)
}

/// Adds the message size in each entry of a queue file to the total in `queued_bytes` for the
/// commit log file that the entry points into.
fn sum_message_sizes_per_file(
    queue: &dyn ReadAt,
    written: u64,
    queued_bytes: &mut BTreeMap<i64, i64>,
) -> Result<(), ReadError> {
    let mut window = ReadWindow::growing(queue);
    for at in (0..written).step_by(usize_of(UNIT_U64)) {
        let unit = consume_queue::parse_queue_entry(
            &mut Cursor::whole(window.bytes_at(at, usize_of(UNIT_U64))?),
            &mut (),
        );
        if let Some(unit) = unit
            .ok()
            .filter(|unit| unit.is_valid() && *unit != Unit::BLANK)
            && let Some((_, bytes)) = queued_bytes.range_mut(..=unit.offset).next_back()
        {
            *bytes = bytes.saturating_add(unit.size.into());
        }
    }
    Ok(())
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
