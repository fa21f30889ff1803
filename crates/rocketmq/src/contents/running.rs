//! Shows the recovered broker as consumers see it: where each queue begins and ends, and what a
//! pull returns.
//!
//! This needs the broker's in-memory state, because `minLogicOffset` is not stored in any file.
//! Source: `DefaultMessageStore#getMessage`, `#getMessageStoreTimeStamp`,
//! `ConsumeQueue#getIndexBuffer`, `CommitLog#getMessage`.

use crate::format::consume_queue::{self, UNIT, Unit};
use crate::format::layout::QueueKey;
use crate::format::{dledger, message};
use crate::records::{self, Record};
use crate::release::Release;
use crate::startup::common::mapped_file_queue::{MappedFile, MappedFileQueue};
use crate::startup::last_store_time;
use crate::startup::queues::consume_queues::{ConsumeQueue, ConsumeQueues};
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::decode::num::{java_rem, pos_of, usize_of};
use storescope_bytes::decode::{Cursor, num};
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, StorePath};
use storescope_model::broker::RecoveryResult;
use storescope_model::contents::consumer_offsets::LogEnds;
use storescope_model::result::outcome::{Outcome, StageName};

/// The broker's in-memory state after startup.
#[derive(Default)]
pub(crate) struct BrokerStateAfterStartup {
    pub log: MappedFileQueue,
    pub queues: ConsumeQueues,
    /// True if the queue entries are in RocksDB.
    pub in_rocksdb: bool,
    /// True if the recovery scan left out no old log file.
    pub scans_from_first_file: bool,
    /// The log offset at which that scan began. The broker trusts the files before it.
    pub scan_start: i64,
    /// The log offset that dispatch reached.
    pub reput_from: Option<i64>,
    /// The number of log bytes that dispatch read after the recovery scan.
    pub dispatched_bytes: u64,
    /// The store time up to which `checkpoint` said that the log was flushed, before the startup.
    pub(crate) checkpoint_time: Option<i64>,
    /// The offsets of the timer topic's queue after `load()`, or `None` if there was no such queue.
    pub timer_queue: Option<LogEnds>,
    /// The log offsets of the timer and half messages that are never delivered.
    pub undelivered: BTreeSet<i64>,
    /// Those of the [`Self::undelivered`] messages that an earlier startup would have delivered.
    pub expired: BTreeSet<i64>,
    /// True if the timer's deliveries were simulated, and it will skip no new entry of its queue.
    pub timer_follows_queue: bool,
    /// The pointers that the timer will follow.
    pub timer_deliveries: Vec<TimerRead>,
    /// The keys of the destroyed messages that the timer had delivered, by their log offsets.
    pub destroyed_deliveries: BTreeMap<i64, MessageKeys>,
    /// In controller mode, the log range that was not dispatched until the broker became master.
    pub waited_from: Option<(i64, i64)>,
    /// The result of [`RunningBroker::last_write`], once the queues have been read for it.
    pub(crate) newest_in_queues: OnceCell<Option<i64>>,
}

/// One read of the commit log by the timer.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TimerRead {
    pub pointer: Unit,
    pub time: i64,
    /// False if the timer only puts the message into its wheel, or cancels another with it.
    pub delivers: bool,
}

/// The properties by which a producer knows its message.
#[derive(Clone, Debug)]
pub(crate) struct MessageKeys {
    pub keys: Option<String>,
    pub uniq_key: Option<String>,
}

impl BrokerStateAfterStartup {
    /// Returns the queues in RocksDB as equivalent queue files, each with its path and its write
    /// position.
    pub fn rocksdb_queues_as_files(&self, disk: &Overlay) -> Vec<(StorePath, Rc<dyn ReadAt>, u64)> {
        let in_rocksdb = self.queues.iter();
        let in_rocksdb = in_rocksdb.filter(|queue| queue.next_in_rocksdb.is_some());
        let files = in_rocksdb.flat_map(|queue| {
            let files = queue.files.files.iter();
            files.map(|file| {
                let path = queue.key.folder().join(&file.name);
                let written = pos_of(i64::from(file.wrote));
                (path, disk.shared(file.file), written)
            })
        });
        files.collect()
    }

    /// Returns the queue offsets that the broker serves from a queue.
    pub fn offsets_of(&self, queue: &QueueKey) -> Option<Range<i64>> {
        let found = self.queues.find(queue.topic.as_bytes(), queue.id)?;
        let queue = self.queues.get(found)?;
        Some(queue.min_offset_in_queue()..queue.max_offset_in_queue())
    }
}

/// A read-only view of the broker after startup.
#[derive(Clone, Copy)]
pub(crate) struct RunningBroker<'r> {
    pub memory: &'r BrokerStateAfterStartup,
    pub disk: &'r Overlay,
    /// False if startup hangs, so that the broker never opens its port.
    pub serves: bool,
    /// True for releases up to 4.9.3. They reset a consumer that is past the end of a queue to
    /// offset 0, if the queue still begins at 0.
    pub resets_overflow_to_zero: bool,
}

/// What happens when a consumer pulls from an offset until it receives a message or has to wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PullResult {
    pub outcome: PullOutcome,
    /// How the broker first reset the consumer's offset, if that offset was outside the queue.
    pub first_reset: Option<OffsetReset>,
}

/// The outcome of a consumer's repeated pulls: a message, a wait for new messages, or an endless
/// loop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PullOutcome {
    /// The consumer receives the message at this queue offset first.
    Message(i64),
    /// The consumer has caught up, and waits for a message at this queue offset.
    Waits(i64),
    /// The broker redirects the consumer in an endless loop.
    EndlessLoop,
}

/// The offset to which the broker resets a consumer that is outside the queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OffsetReset {
    /// The minimum offset (`OFFSET_TOO_SMALL`).
    Min,
    /// The maximum offset (`OFFSET_OVERFLOW_BADLY`).
    End,
    /// Offset 0, instead of the maximum offset (see [`RunningBroker::resets_overflow_to_zero`]).
    Start,
}

/// The result of searching one queue file for a message.
enum QueueFileSearch {
    /// The entry at this queue offset yields a message.
    Message(i64),
    /// The file yields none, and the consumer pulls again from this queue offset.
    ResumeAt(i64),
}

/// The number of pull responses without a message after which a consumer counts as being in an
/// endless loop.
const MAX_REDIRECTS: usize = 1 << 16;

impl<'r> RunningBroker<'r> {
    /// Returns the view of a recovered broker, or `None` if `load()` failed.
    pub fn new(started: &'r RecoveryResult, release: &Release) -> Option<Self> {
        let mut stages = started.stages.iter();
        let ready = stages.find(|stage| stage.name == StageName::Reput)?;
        Some(Self {
            memory: started.memory.downcast_ref::<BrokerStateAfterStartup>()?,
            disk: &ready.after,
            serves: started.outcome.end.gets_ready(),
            resets_overflow_to_zero: !release.is_since("4.9.4"),
        })
    }
}

impl<'r> RunningBroker<'r> {
    /// Returns the queues, sorted by topic and queue id.
    pub fn queues(&self) -> impl Iterator<Item = &QueueKey> {
        self.memory.queues.iter().map(|queue| &queue.key)
    }

    /// Returns the minimum and maximum offsets of a queue. A missing queue is empty, because the
    /// broker creates it on first use.
    pub fn offset_range(&self, topic: &str, queue_id: i32) -> LogEnds {
        let queue = self.queue(topic, queue_id);
        queue.map_or_else(LogEnds::default, offset_range_of)
    }

    /// Passes the record that `pointer` leads to to `read`. Returns `None` if there is none.
    pub fn with_record<T>(
        &self,
        pointer: Unit,
        read: impl FnOnce(&Record<'_>) -> T,
    ) -> Result<Option<T>, ReadError> {
        let Some((file, position)) = self.locate_message(pointer) else {
            return Ok(None);
        };
        let path = self.disk.path(file.file);
        let size = pos_of(pointer.size.into());
        let mut window = records::window_for_one_record(self.disk.reader(file.file), size);
        let offset = file.from.saturating_add(num::long_of(position));
        let record = records::read_record_at(&mut window, &path, file.from, offset);
        let record = record.map_err(|error| error.in_file(path.as_str()))?;
        Ok(record.as_ref().map(read))
    }

    /// Returns the time of the last message that the log keeps. Recovery scans none if the damage
    /// is where the scan begins, so the queues are asked then.
    pub fn last_write(&self, outcome: &Outcome) -> Result<Option<i64>, ReadError> {
        if let Some(time) = last_store_time(outcome) {
            return Ok(Some(time));
        }
        if let Some(newest) = self.memory.newest_in_queues.get() {
            return Ok(*newest);
        }
        let mut newest = None;
        for queue in self.queues() {
            let end = self.offset_range(&queue.topic, queue.id).max_offset;
            if end > 0 {
                newest =
                    newest.max(self.store_time(&queue.topic, queue.id, end.saturating_sub(1))?);
            }
        }
        Ok(*self.memory.newest_in_queues.get_or_init(|| newest))
    }

    /// Returns the store time of the message at a queue offset (`getMessageStoreTimeStamp`).
    pub fn store_time(
        &self,
        topic: &str,
        queue_id: i32,
        queue_offset: i64,
    ) -> Result<Option<i64>, ReadError> {
        let Some(unit) = self.unit(topic, queue_id, queue_offset)? else {
            return Ok(None);
        };
        let log = &self.memory.log;
        if unit.offset < log.min_offset() {
            return Ok(None);
        }
        match self.locate_message(unit) {
            Some((file, at)) => read_store_time(self.disk.reader(file.file), at, unit.size),
            None => Ok(None),
        }
    }

    /// Returns the queue offset of the first message in the last 16 MiB of the log. That bounds the
    /// search for delayed and timed messages that an earlier startup has skipped.
    pub(crate) fn first_recent_offset(&self, topic: &str, queue_id: i32) -> Result<i64, ReadError> {
        let from = self.first_recent_log_offset();
        let queue = self.offset_range(topic, queue_id);
        self.first_offset_where((queue.min_offset, queue.max_offset), |offset| {
            let entry = self.unit(topic, queue_id, offset)?;
            Ok(entry.is_some_and(|entry| entry.offset >= from))
        })
    }

    pub(crate) fn first_recent_log_offset(&self) -> i64 {
        const RECENT_BYTES: i64 = 16 << 20;
        self.memory.log.max_offset().saturating_sub(RECENT_BYTES)
    }

    /// Returns the store time of the first message in a log file.
    pub fn first_store_time(&self, file: &MappedFile) -> Result<Option<i64>, ReadError> {
        first_store_time_in(self.disk.reader(file.file))
    }

    /// Returns the log offset of the message at a queue offset, if the log still has it.
    pub fn log_offset(
        &self,
        topic: &str,
        queue_id: i32,
        queue_offset: i64,
    ) -> Result<Option<i64>, ReadError> {
        let unit = self.unit(topic, queue_id, queue_offset)?;
        Ok(unit
            .filter(|unit| self.locate_message(*unit).is_some())
            .map(|unit| unit.offset))
    }

    /// Counts the messages that a consumer receives in a range of queue offsets. Those in a missing
    /// log file do not count.
    pub fn count_deliverable(
        &self,
        topic: &str,
        queue_id: i32,
        offsets: Range<i64>,
    ) -> Result<u64, ReadError> {
        let all = pos_of(offsets.end.saturating_sub(offsets.start));
        if self.memory.log.is_contiguous() {
            return Ok(all);
        }
        let mut given = 0u64;
        for queue_offset in offsets {
            let unit = self.unit(topic, queue_id, queue_offset)?;
            let is_given =
                unit.is_some_and(|unit| unit.size > 0 && self.locate_message(unit).is_some());
            given = given.saturating_add(u64::from(is_given));
        }
        Ok(given)
    }

    /// Finds by binary search the first queue offset in `from..to` for which `is_later` is true.
    /// Returns `to` if there is none.
    pub fn first_offset_where(
        &self,
        (from, to): (i64, i64),
        is_later: impl Fn(i64) -> Result<bool, ReadError>,
    ) -> Result<i64, ReadError> {
        let (mut from, mut to) = (from, to);
        while from < to {
            // A damaged file name can make the offsets negative. `midpoint` then rounds up, so keep
            // the result below `to`.
            let middle = from.midpoint(to).min(to.saturating_sub(1));
            if is_later(middle)? {
                to = middle
            } else {
                from = middle.saturating_add(1)
            }
        }
        Ok(from)
    }

    /// Simulates a consumer that pulls from the offset `from` and follows the broker's corrections.
    pub fn pull(&self, topic: &str, queue_id: i32, from: i64) -> Result<PullResult, ReadError> {
        let Some(queue) = self.queue(topic, queue_id) else {
            // The broker creates a missing queue on first use, so it is empty.
            return Ok(PullResult {
                outcome: PullOutcome::Waits(0),
                first_reset: None,
            });
        };
        let ends = offset_range_of(queue);
        let mut offset = from;
        let mut first_reset = None;
        let mut redirects = 0usize;
        let outcome = loop {
            if redirects == MAX_REDIRECTS {
                break PullOutcome::EndlessLoop;
            }
            if ends.max_offset == 0 || offset == ends.max_offset {
                break PullOutcome::Waits(ends.max_offset);
            }
            if let Some((reset, new_offset)) = self.reset_for(offset, ends) {
                first_reset.get_or_insert(reset);
                offset = new_offset;
            } else {
                match self.first_message_in_file(queue, offset)? {
                    QueueFileSearch::Message(offset) => break PullOutcome::Message(offset),
                    QueueFileSearch::ResumeAt(next_offset) => offset = next_offset,
                }
            }
            redirects = redirects.saturating_add(1);
        };
        Ok(PullResult {
            outcome,
            first_reset,
        })
    }

    /// Returns how and to which offset the broker resets a consumer that is outside the queue.
    fn reset_for(&self, offset: i64, ends: LogEnds) -> Option<(OffsetReset, i64)> {
        if offset < ends.min_offset {
            Some((OffsetReset::Min, ends.min_offset))
        } else if offset <= ends.max_offset {
            None
        } else if self.resets_overflow_to_zero && ends.min_offset == 0 {
            Some((OffsetReset::Start, 0))
        } else {
            Some((OffsetReset::End, ends.max_offset))
        }
    }

    /// Searches one queue file for the first entry at or after `from` that yields a message.
    fn first_message_in_file(
        &self,
        queue: &ConsumeQueue,
        from: i64,
    ) -> Result<QueueFileSearch, ReadError> {
        let Some((file, start)) = locate_entry(queue, from) else {
            // No file has this entry, so the broker sends the consumer to the next queue file.
            return Ok(QueueFileSearch::ResumeAt(next_file_start(queue, from)));
        };
        let mut window = ReadWindow::for_point_reads(self.disk.reader(file.file));
        let entry_size = usize_of(consume_queue::UNIT_U64);
        let mut queue_offset = from;
        // After a missing message the broker skips all entries up to the next log file.
        let mut skip_below = None;
        for position in (start..file.wrote).step_by(entry_size) {
            let bytes = window.bytes_at(pos_of(position.into()), entry_size)?;
            let Ok(entry) = consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ())
            else {
                // The file ends within this entry.
                break;
            };
            if skip_below.is_none_or(|log_offset| entry.offset >= log_offset) {
                match self.locate_message(entry) {
                    Some(_) if entry.size > 0 => return Ok(QueueFileSearch::Message(queue_offset)),
                    // An entry of size 0 gives the client no message.
                    Some(_) => skip_below = None,
                    None => skip_below = Some(self.memory.log.next_file_offset(entry.offset)),
                }
            }
            queue_offset = queue_offset.saturating_add(1);
        }
        Ok(QueueFileSearch::ResumeAt(queue_offset))
    }

    fn queue(&self, topic: &str, queue_id: i32) -> Option<&ConsumeQueue> {
        self.memory
            .queues
            .get(self.memory.queues.find(topic.as_bytes(), queue_id)?)
    }

    /// Returns the entry at a queue offset, unless it is below the minimum offset
    /// (`getIndexBuffer`).
    pub fn unit(
        &self,
        topic: &str,
        queue_id: i32,
        queue_offset: i64,
    ) -> Result<Option<Unit>, ReadError> {
        let queue = self.queue(topic, queue_id);
        self.read_queue_entry(queue.and_then(|queue| locate_entry(queue, queue_offset)))
    }

    /// Returns the entries at these queue offsets that [`Self::unit`] finds, with few reads.
    pub fn units(
        &self,
        topic: &str,
        queue_id: i32,
        mut offsets: Range<i64>,
    ) -> Result<Vec<Unit>, ReadError> {
        let (queue, mut units) = (self.queue(topic, queue_id), Vec::new());
        while let Some(first) = offsets.next() {
            let Some((file, position)) = queue.and_then(|queue| locate_entry(queue, first)) else {
                continue;
            };
            let in_file = i64::from(file.wrote.saturating_sub(position) / UNIT).max(1);
            offsets.start = first.saturating_add(in_file).min(offsets.end);
            let mut bytes =
                vec![[0; consume_queue::UNIT_BYTES]; num::usize_of(offsets.start.abs_diff(first))];
            (self.disk.reader(file.file))
                .read_exact_at(pos_of(position.into()), bytes.as_flattened_mut())?;
            let parse = |bytes: &[u8; consume_queue::UNIT_BYTES]| {
                consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()).ok()
            };
            units.extend(bytes.iter().filter_map(parse));
        }
        Ok(units)
    }

    /// Returns the entry at a queue offset even if it is below the minimum offset, as long as its
    /// file still exists.
    pub fn entry_ignoring_min_offset(
        &self,
        topic: &str,
        queue_id: i32,
        queue_offset: i64,
    ) -> Result<Option<Unit>, ReadError> {
        self.read_queue_entry(self.place_of_entry(topic, queue_id, queue_offset))
    }

    /// Returns the file and the position of the entry at a queue offset.
    pub fn place_of_entry(
        &self,
        topic: &str,
        queue_id: i32,
        queue_offset: i64,
    ) -> Option<(&MappedFile, i32)> {
        self.queue(topic, queue_id)?.locate_entry(queue_offset)
    }

    fn read_queue_entry(
        &self,
        place: Option<(&MappedFile, i32)>,
    ) -> Result<Option<Unit>, ReadError> {
        let Some((file, position)) = place else {
            return Ok(None);
        };
        let mut bytes = [0; 20];
        let at = pos_of(i64::from(position));
        self.disk.reader(file.file).read_exact_at(at, &mut bytes)?;
        Ok(consume_queue::parse_queue_entry(&mut Cursor::whole(&bytes), &mut ()).ok())
    }

    /// Returns the log file and the position that an entry points to, if that range is written.
    /// Like `CommitLog#getMessage`, it does not validate the bytes.
    pub fn locate_message(&self, unit: Unit) -> Option<(&'r MappedFile, u64)> {
        let log = &self.memory.log;
        let file = log.find(unit.offset, unit.offset == 0)?;
        let position = log.position_of(unit.offset);
        let written = position.wrapping_add(unit.size) <= file.wrote;
        written.then(|| (file, pos_of(i64::from(position))))
    }
}

fn offset_range_of(queue: &ConsumeQueue) -> LogEnds {
    LogEnds {
        min_offset: queue.min_offset_in_queue(),
        max_offset: queue.max_offset_in_queue(),
    }
}

fn locate_entry(queue: &ConsumeQueue, queue_offset: i64) -> Option<(&MappedFile, i32)> {
    let byte_offset = queue_offset.wrapping_mul(i64::from(UNIT));
    if byte_offset < queue.min_logic_offset {
        return None;
    }
    queue.locate_entry(queue_offset)
}

/// Returns the queue offset at which the file after that of `queue_offset` begins.
fn next_file_start(queue: &ConsumeQueue, queue_offset: i64) -> i64 {
    let entries_per_file = i64::from(queue.files.file_size / UNIT).max(1);
    queue_offset
        .wrapping_add(entries_per_file)
        .wrapping_sub(java_rem(queue_offset, entries_per_file))
}

/// Reads the store time of the first message of a commit log file or a DLedger data file.
pub(crate) fn first_store_time_in(file: &dyn ReadAt) -> Result<Option<i64>, ReadError> {
    if file.size() < message::INT_LEN {
        return Ok(None);
    }
    let mut first_field = [0; size_of::<i32>()];
    file.read_exact_at(0, &mut first_field)?;
    // A message starts with its size, which is never as small as DLedger's magic.
    let is_dledger = i32::from_be_bytes(first_field) == dledger::MAGIC;
    let position = if is_dledger { dledger::BODY_AT } else { 0 };
    read_store_time(file, position, i32::MAX)
}

/// Reads the store time of the message of `size` bytes at `position`. Returns `None` if the
/// message is too short or has no time, or if no message begins there.
fn read_store_time(file: &dyn ReadAt, position: u64, size: i32) -> Result<Option<i64>, ReadError> {
    /// The end of `storeTimestamp` in a message with an IPv6 born host, the longer form.
    const MAX_PREFIX_BYTES: usize = 76;
    let mut buffer = [0; MAX_PREFIX_BYTES];
    let len = usize_of(pos_of(i64::from(size))).min(MAX_PREFIX_BYTES);
    let (prefix, _) = buffer.split_at_mut(len);
    if file.size() < position.saturating_add(num::u64_of(len)) {
        return Ok(None);
    }
    file.read_exact_at(position, prefix)?;
    let cursor_at = |start: u64| Cursor::whole(prefix.get(usize_of(start)..).unwrap_or(&[]));
    // A stale queue entry can point into the middle of a message.
    let magic = cursor_at(message::MAGIC_AT).i32();
    if !magic.is_ok_and(message::MessageVersion::is_message) {
        return Ok(None);
    }
    let Ok(sys_flag) = cursor_at(message::SYS_FLAG_AT).i32() else {
        return Ok(None);
    };
    let time = cursor_at(message::store_timestamp_at(sys_flag)).i64();
    Ok(time.ok().filter(|time| *time > 0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_store_time_is_read_after_a_dledger_header() {
        let time = 1_700_000_000_000i64;
        let mut record = vec![0u8; 100];
        record[3] = 100;
        record[4..8].copy_from_slice(&0xdaa3_20a7_u32.to_be_bytes());
        record[56..64].copy_from_slice(&time.to_be_bytes());
        let mut entry = [&[0; dledger::HEADER], &record[..]].concat();
        entry[3] = 1;
        assert_eq!(first_store_time_in(&record).unwrap(), Some(time));
        assert_eq!(first_store_time_in(&entry).unwrap(), Some(time));
        assert_eq!(first_store_time_in(&vec![0u8; 2]).unwrap(), None);
    }
}
