//! Finds intact records that store a wrong queue or queue offset, so that a repair can correct them
//! before the queues are rebuilt.

use super::corrupt_ranges::CorruptRanges;
use super::generations::Generations;
use super::open_input_queues;
use crate::format::layout::QueueKey;
use crate::records::{self, Record, RecordDetail, ScanItem};
use std::collections::BTreeSet;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::Location;

/// An intact record whose stored queue or queue offset contradicts the queue entries or the
/// neighbouring records. Rebuilding the queues would use the wrong value.
pub struct MisplacedRecord {
    pub place: Location,
    /// The commit log offset.
    pub offset: i64,
    pub queue: QueueKey,
    pub queue_offset: i64,
}

/// Returns the intact records that store a wrong queue or queue offset. A record is left out if its
/// neighbour in the queue looks wrong too, because then the records are right and the queue's
/// entries have shifted.
pub fn misplaced(original: &Store) -> Result<Vec<MisplacedRecord>, ReadError> {
    let recovered_file_count = 0;
    let mut queues = open_input_queues(original, recovered_file_count)?;
    let log_start = records::log_start(original);
    let mut corrupt = CorruptRanges::default();
    let mut generations = Generations::of(original);
    let mut suspects = Vec::new();
    records::scan_log(original, RecordDetail::Fields, &mut |item| {
        let record = match item {
            ScanItem::Record(record) if record.belongs_in_queue() => record,
            ScanItem::Record(_) => return Ok(()),
            ScanItem::Run { totals, skip } => {
                *skip = queues.try_add_run(totals, &corrupt);
                return Ok(());
            }
            ScanItem::Corrupt(range) => {
                corrupt.add(range);
                return Ok(());
            }
        };
        generations.observe(&mut queues, &record)?;
        let Some((queue, queue_offset)) =
            queues.identify_queue_of_record(&record, &corrupt, log_start)?
        else {
            return Ok(());
        };
        let is_duplicate = !queue.add_message(queue_offset, &record);
        if !is_duplicate && names_other_slot(&record, &queue.key, queue_offset) {
            suspects.push(MisplacedRecord {
                place: record.place,
                offset: record.offset,
                queue: queue.key.clone(),
                queue_offset,
            });
        }
        Ok(())
    })?;
    Ok(without_queue_neighbours(suspects))
}

/// Returns true if the record stores a queue or a queue offset other than the given ones.
fn names_other_slot(record: &Record<'_>, queue: &QueueKey, queue_offset: i64) -> bool {
    record.stored.queue_id != queue.id
        || record.stored.queue_offset != queue_offset
        || (record.has_valid_lengths && !record.is_in_topic(&queue.topic))
}

/// Removes the records that are next to another of `records` in their queue.
fn without_queue_neighbours(mut records: Vec<MisplacedRecord>) -> Vec<MisplacedRecord> {
    let slots: BTreeSet<(QueueKey, i64)> = records
        .iter()
        .map(|record| (record.queue.clone(), record.queue_offset))
        .collect();
    records.retain(|record| {
        let is_listed = |queue_offset| slots.contains(&(record.queue.clone(), queue_offset));
        !is_listed(record.queue_offset.saturating_sub(1))
            && !is_listed(record.queue_offset.saturating_add(1))
    });
    records
}
