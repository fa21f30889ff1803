//! Recognises the queues that have outlived their topic on a slave.
//!
//! A slave keeps the queues of a topic that is deleted on its master. If the topic is created
//! again, the slave appends the message with queue offset 0 to the old queue. It then skips the
//! later messages as repeats, until their offsets reach the queue's end
//! (`ConsumeQueue#putMessagePositionInfo`). The running slave did not serve those messages either.

use super::format::consume_queue::{self, UNIT, UNIT_U64, Unit};
use super::format::layout::{self, QueueKey};
use super::format::{message, topics};
use super::history::History;
use super::options::Settings;
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::{ReadError, Store, StorePath};

/// The queues of an input store, as far as they were asked about.
pub(crate) struct OutlivedQueues<'s> {
    /// `None` if the node is a master, or if no topic was ever deleted.
    store: Option<&'s Store>,
    last_found: BTreeMap<QueueKey, QueueEnd>,
}

/// Where a queue ended while a range of the log was written.
struct QueueEnd {
    log_offsets: Range<i64>,
    /// The queue offset of the last entry, unless that entry shows that the topic still existed.
    outlived_to: Option<i64>,
}

impl<'s> OutlivedQueues<'s> {
    pub fn new(store: &'s Store, settings: &Settings, history: &History) -> Self {
        let is_possible = settings.may_be_follower && history.allows_deletion_after(None);
        Self {
            store: is_possible.then_some(store),
            last_found: BTreeMap::new(),
        }
    }

    pub fn is_possible(&self) -> bool {
        self.store.is_some()
    }

    /// Returns true if the old entries of `queue` already covered `queue_offset` when the message
    /// at the log offset `offset` was stored. That message must be absent from its queue offset.
    pub fn hides(
        &mut self,
        queue: &QueueKey,
        queue_offset: i64,
        offset: i64,
    ) -> Result<bool, ReadError> {
        let Some(store) = self.store.filter(|_| !topics::is_internal(&queue.topic)) else {
            return Ok(false);
        };
        let known = self.last_found.get(queue);
        let outlived_to = match known.filter(|end| end.log_offsets.contains(&offset)) {
            Some(end) => end.outlived_to,
            None => {
                let end = find_end(store, &queue.folder(), offset)?;
                let outlived_to = end.outlived_to;
                self.last_found.insert(queue.clone(), end);
                outlived_to
            }
        };
        Ok(outlived_to.is_some_and(|last| last > 0 && (0..=last).contains(&queue_offset)))
    }
}

/// Searches the queue in `folder` for its last entry that points to `offset` or before it.
fn find_end(store: &Store, folder: &StorePath, offset: i64) -> Result<QueueEnd, ReadError> {
    let mut numbers = entry_numbers(store, folder);
    let (mut log_offsets, mut last) = (i64::MIN..i64::MAX, None);
    while !numbers.is_empty() {
        let number = numbers.start.midpoint(numbers.end);
        match read_entry(store, folder, number)? {
            Some(entry) if entry.offset <= offset => {
                (log_offsets.start, last) = (entry.offset, Some((number, entry)));
                numbers.start = number.saturating_add(1);
            }
            later => {
                log_offsets.end = later.map_or(log_offsets.end, |entry| entry.offset);
                numbers.end = number;
            }
        }
    }
    let outlived_to = match last {
        Some((number, entry)) if entry != Unit::BLANK && may_begin_topic(store, entry)? => {
            Some(number)
        }
        _ => None,
    };
    Ok(QueueEnd {
        log_offsets,
        outlived_to,
    })
}

/// Returns the queue offsets for which the files in `folder` have room.
fn entry_numbers(store: &Store, folder: &StorePath) -> Range<i64> {
    let files = store.list(folder).unwrap_or_default();
    let ranges = files.iter().filter_map(|file| {
        let start = java::parse_long(&file.name).filter(|start| *start >= 0)?;
        let size = long_of(store.get(&folder.join(&file.name))?.size());
        Some(start..start.saturating_add(size))
    });
    let bytes = ranges.reduce(|all, file| all.start.min(file.start)..all.end.max(file.end));
    let number_at = |position: i64| position.checked_div(UNIT.into()).unwrap_or(0);
    bytes.map_or(0..0, |bytes| number_at(bytes.start)..number_at(bytes.end))
}

fn read_entry(store: &Store, folder: &StorePath, number: i64) -> Result<Option<Unit>, ReadError> {
    let bytes =
        layout::read_at_offset(store, folder, number.saturating_mul(UNIT.into()), UNIT_U64)?;
    let entry = consume_queue::parse_queue_entry(&mut Cursor::whole(&bytes), &mut ());
    Ok(entry.ok().filter(|entry| entry.is_valid()))
}

/// Returns true if `entry` points to a message with queue offset 0, or to one that has expired.
fn may_begin_topic(store: &Store, entry: Unit) -> Result<bool, ReadError> {
    let log = layout::log_dir(store);
    let at = |field: u64| entry.offset.saturating_add(long_of(field));
    let read_long = |field| layout::read_at_offset(store, &log, at(field), message::LONG_LEN);
    let files = store.list(&log).unwrap_or_default();
    let starts = files.iter().filter_map(|file| java::parse_long(&file.name));
    Ok(starts.min() > Some(entry.offset)
        || read_long(message::QUEUE_OFFSET_AT)? == 0i64.to_be_bytes()
            && read_long(message::PHYSICAL_OFFSET_AT)? == entry.offset.to_be_bytes())
}
