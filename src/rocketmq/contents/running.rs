//! A broker that runs, as its consumers meet it: where each queue begins and ends, and what a pull gives.
//!
//! Its memory, not its files, says where a queue begins: `minLogicOffset` is stored nowhere.
//! Source: `DefaultMessageStore#getMessage`, `#getMessageStoreTimeStamp`, `ConsumeQueue#getIndexBuffer`, `CommitLog#getMessage`.

use crate::broker::Recovered;
use crate::contents::positions::LogEnds;
use crate::decode::num::{java_rem, pos_of, usize_of};
use crate::decode::{Cursor, num};
use crate::recovery::outcome::StageName;
use crate::rocketmq::format::consume_queue::{self, UNIT, Unit};
use crate::rocketmq::format::layout::QueueKey;
use crate::rocketmq::format::message;
use crate::rocketmq::release::Release;
use crate::rocketmq::start::consume_queues::{ConsumeQueue, ConsumeQueues};
use crate::rocketmq::start::mapped_file_queue::{MappedFile, MappedFileQueue};
use crate::store::overlay::Overlay;
use crate::store::{ReadAt, ReadError, StorePath, Window};
use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;

/// What a start leaves in memory.
#[derive(Default)]
pub(crate) struct Memory {
    pub log: MappedFileQueue,
    pub queues: ConsumeQueues,
    /// Their units are in RocksDB.
    pub in_rocksdb: bool,
    /// How far the dispatch to the queues came.
    pub reput_from: Option<i64>,
    /// The queue of messages that wait for a time, as `load()` left it; None where there was none.
    pub timer_queue: Option<LogEnds>,
    /// Where those of them stand in the log that are never delivered.
    pub undelivered: BTreeSet<i64>,
    /// From where on a controller's node dispatched nothing until it was made master, and where its log ended then.
    pub waited_from: Option<(i64, i64)>,
}

impl Memory {
    /// The units that are in RocksDB, as files would hold them, and how far each is written.
    pub fn units_aside(&self, disk: &Overlay) -> Vec<(StorePath, Rc<dyn ReadAt>, u64)> {
        let aside = self.queues.iter();
        let aside = aside.filter(|queue| queue.next_in_rocksdb.is_some());
        let files = aside.flat_map(|queue| {
            let files = queue.files.files.iter();
            files.map(|file| {
                let path = queue.key.folder().join(&file.name);
                let written = pos_of(i64::from(file.wrote));
                (path, disk.shared(file.file), written)
            })
        });
        files.collect()
    }

    /// The first offset that a queue serves.
    pub fn first_of(&self, queue: &QueueKey) -> Option<i64> {
        let found = self.queues.find(queue.topic.as_bytes(), queue.id)?;
        Some(self.queues.get(found)?.min_offset_in_queue())
    }
}

#[derive(Clone, Copy)]
pub(crate) struct Running<'r> {
    pub memory: &'r Memory,
    pub disk: &'r Overlay,
    /// A start that waits for ever never comes to open its port.
    pub serves: bool,
    /// Up to 4.9.3 a consumer beyond the end of a queue that begins at 0 is sent to its beginning.
    pub beyond_to_start: bool,
}

/// Where a consumer's pulls lead from an offset on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Led {
    pub to: Arrival,
    /// Where the broker first sent it, if the offset lay outside of the queue.
    pub sent: Option<SentTo>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Arrival {
    /// The first message that it gets.
    Message(i64),
    /// It has everything, and the next message gets this offset.
    Waits(i64),
    /// The broker sends it round for ever.
    Circle,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SentTo {
    /// `OFFSET_TOO_SMALL`
    Min,
    /// `OFFSET_OVERFLOW_BADLY`
    End,
    Start,
}

/// So many answers that only send a consumer on are followed.
const ANSWERS: usize = 1 << 16;

impl<'r> Running<'r> {
    /// None where `load()` did not come back with true.
    pub fn of(started: &'r Recovered, release: &Release) -> Option<Self> {
        let mut stages = started.stages.iter();
        let ready = stages.find(|stage| stage.name == StageName::Reput)?;
        Some(Self {
            memory: started.memory.downcast_ref::<Memory>()?,
            disk: &ready.after,
            serves: started.outcome.end.gets_ready(),
            beyond_to_start: !release.is_since("4.9.4"),
        })
    }
}

impl<'r> Running<'r> {
    /// In the order of topic and number.
    pub fn queues(&self) -> impl Iterator<Item = &QueueKey> {
        self.memory.queues.iter().map(|queue| &queue.key)
    }

    /// A queue that is not there is an empty one: the broker makes it as soon as it is asked.
    pub fn ends(&self, topic: &str, id: i32) -> LogEnds {
        let queue = self.queue(topic, id);
        queue.map_or_else(LogEnds::default, |queue| LogEnds {
            min_offset: queue.min_offset_in_queue(),
            max_offset: queue.max_offset_in_queue(),
        })
    }

    /// `getMessageStoreTimeStamp`
    pub fn store_time(&self, topic: &str, id: i32, number: i64) -> Result<Option<i64>, ReadError> {
        let Some(unit) = self.unit(topic, id, number)? else {
            return Ok(None);
        };
        let log = &self.memory.log;
        if unit.offset < log.min_offset() {
            return Ok(None);
        }
        match self.message(unit) {
            Some((file, at)) => self.stored_at(file, at, unit.size),
            None => Ok(None),
        }
    }

    /// When the first message of a file of the log was stored.
    pub fn first_time(&self, file: &MappedFile) -> Result<Option<i64>, ReadError> {
        self.stored_at(file, 0, i32::MAX)
    }

    fn stored_at(&self, file: &MappedFile, at: u64, size: i32) -> Result<Option<i64>, ReadError> {
        let mut bytes = [0; 76];
        let len = usize_of(pos_of(i64::from(size))).min(bytes.len());
        let Some(front) = bytes.get_mut(..len) else {
            return Ok(None);
        };
        let file = self.disk.reader(file.file);
        if file.size() < at.saturating_add(num::u64_of(len)) {
            return Ok(None);
        }
        file.read_exact_at(at, front)?;
        let sys_flag =
            Cursor::whole(front.get(usize_of(message::SYS_FLAG_AT)..).unwrap_or(&[])).i32();
        let Ok(sys_flag) = sys_flag else {
            return Ok(None);
        };
        let time_at = usize_of(message::store_timestamp_at(sys_flag));
        let time = Cursor::whole(front.get(time_at..).unwrap_or(&[])).i64();
        Ok(time.ok().filter(|time| *time > 0))
    }

    /// Where a message stands in the log that a unit of a queue leads to.
    pub fn log_offset(&self, topic: &str, id: i32, number: i64) -> Result<Option<i64>, ReadError> {
        let unit = self.unit(topic, id, number)?;
        Ok(unit
            .filter(|unit| self.message(*unit).is_some())
            .map(|unit| unit.offset))
    }

    /// How many messages a consumer is given on its way through these offsets: of a log file that is missing there are none.
    pub fn given(&self, topic: &str, id: i32, offsets: Range<i64>) -> Result<u64, ReadError> {
        let all = pos_of(offsets.end.saturating_sub(offsets.start));
        if self.memory.log.is_unbroken() {
            return Ok(all);
        }
        let mut given = 0u64;
        for number in offsets {
            let unit = self.unit(topic, id, number)?;
            let is_given = unit.is_some_and(|unit| unit.size > 0 && self.message(unit).is_some());
            given = given.saturating_add(u64::from(is_given));
        }
        Ok(given)
    }

    /// The first message of a queue from `from` on, and before `to`, that `is_later` says so of. Those before it are all earlier.
    pub fn first_later(
        &self,
        (from, to): (i64, i64),
        is_later: impl Fn(i64) -> Result<bool, ReadError>,
    ) -> Result<i64, ReadError> {
        let (mut from, mut to) = (from, to);
        while from < to {
            // `midpoint` rounds towards zero, which is up for the negative offsets of a damaged file name.
            let middle = from.midpoint(to).min(to.saturating_sub(1));
            match is_later(middle)? {
                true => to = middle,
                false => from = middle.saturating_add(1),
            }
        }
        Ok(from)
    }

    /// What a consumer gets that asks for an offset, and for what the broker answers then, and so on.
    pub fn pull(&self, topic: &str, id: i32, from: i64) -> Result<Led, ReadError> {
        let LogEnds {
            min_offset: min,
            max_offset: max,
        } = self.ends(topic, id);
        let mut at = from;
        let mut sent = None;
        for _ in 0..ANSWERS {
            let arrived = |to| Ok(Led { to, sent });
            if max == 0 {
                return arrived(Arrival::Waits(0));
            }
            if at == max {
                return arrived(Arrival::Waits(max));
            }
            let elsewhere = if at < min {
                Some((SentTo::Min, min))
            } else if at > max && self.beyond_to_start && min == 0 {
                Some((SentTo::Start, 0))
            } else if at > max {
                Some((SentTo::End, max))
            } else {
                None
            };
            if let Some((how, to)) = elsewhere {
                sent = sent.or(Some(how));
                at = to;
                continue;
            }
            match self.first_of_file(topic, id, at)? {
                Ok(found) => return arrived(Arrival::Message(found)),
                Err(next) => at = next,
            }
        }
        Ok(Led {
            to: Arrival::Circle,
            sent,
        })
    }

    /// The first unit from an offset on, within its file, that leads to a message; else where the next file begins.
    fn first_of_file(
        &self,
        topic: &str,
        id: i32,
        from: i64,
    ) -> Result<Result<i64, i64>, ReadError> {
        let Some(queue) = self.queue(topic, id) else {
            return Ok(Err(0));
        };
        let Some((file, position)) = place_of(queue, from) else {
            let in_file = i64::from(queue.files.file_size / UNIT).max(1);
            let next = from
                .wrapping_add(in_file)
                .wrapping_sub(java_rem(from, in_file));
            return Ok(Err(next));
        };
        let mut window = Window::look(self.disk.reader(file.file));
        let mut position = i64::from(position);
        let mut at = from;
        // Behind a message that is gone the broker goes on with the log file that comes next.
        let mut log_from = None;
        while position < i64::from(file.wrote) {
            let bytes = window.from(pos_of(position), usize_of(pos_of(i64::from(UNIT))))?;
            let Ok(unit) = consume_queue::unit(&mut Cursor::whole(bytes), &mut ()) else {
                break;
            };
            let passed = log_from.is_some_and(|from| unit.offset < from);
            if !passed {
                log_from = match self.message(unit) {
                    Some(_) if unit.size > 0 => return Ok(Ok(at)),
                    // No byte is no message to a client.
                    Some(_) => None,
                    None => Some(self.memory.log.next_file_offset(unit.offset)),
                };
            }
            position = position.saturating_add(i64::from(UNIT));
            at = at.saturating_add(1);
        }
        Ok(Err(at))
    }

    fn queue(&self, topic: &str, id: i32) -> Option<&ConsumeQueue> {
        self.memory
            .queues
            .get(self.memory.queues.find(topic.as_bytes(), id)?)
    }

    /// `getIndexBuffer`
    pub fn unit(&self, topic: &str, id: i32, number: i64) -> Result<Option<Unit>, ReadError> {
        let queue = self.queue(topic, id);
        self.read_unit(queue.and_then(|queue| place_of(queue, number)))
    }

    /// The same of one before the queue's first message: its file may still be there.
    pub fn cleaned_unit(
        &self,
        topic: &str,
        id: i32,
        number: i64,
    ) -> Result<Option<Unit>, ReadError> {
        let queue = self.queue(topic, id);
        self.read_unit(queue.and_then(|queue| queue.place_in_files(number)))
    }

    fn read_unit(&self, place: Option<(&MappedFile, i32)>) -> Result<Option<Unit>, ReadError> {
        let Some((file, position)) = place else {
            return Ok(None);
        };
        let mut bytes = [0; 20];
        let at = pos_of(i64::from(position));
        self.disk.reader(file.file).read_exact_at(at, &mut bytes)?;
        Ok(consume_queue::unit(&mut Cursor::whole(&bytes), &mut ()).ok())
    }

    /// `CommitLog#getMessage`: the file and the place in it, if so many bytes are written there. What they are nobody looks at.
    pub fn message(&self, unit: Unit) -> Option<(&'r MappedFile, u64)> {
        let log = &self.memory.log;
        let file = log.find(unit.offset, unit.offset == 0)?;
        let position = log.position_of(unit.offset);
        let written = position.wrapping_add(unit.size) <= file.wrote;
        written.then(|| (file, pos_of(i64::from(position))))
    }
}

fn place_of(queue: &ConsumeQueue, number: i64) -> Option<(&MappedFile, i32)> {
    let offset = number.wrapping_mul(i64::from(UNIT));
    if offset < queue.min_logic_offset {
        return None;
    }
    queue.place_in_files(number)
}
