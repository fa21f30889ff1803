//! The consume queues, each a row of files of 20-byte units: `ConsumeQueue`.
//!
//! Recovery reads one on from its third-last file up to the first unit that is none ([`Starting::recover_consume_queues`]). What it loses
//! with the log's end is in [`super::dirty_queues`], its minimum offset is found in [`super::queue_table`], appending stands in
//! [`super::dispatch`].

use super::mapped_file_queue::{MappedFile, MappedFileQueue};
use super::queue_extension::Extension;
use super::queue_front::{Front, FrontsAhead, QueueFile};
use super::seen::PlaceSet;
use super::store_log::lines;
use super::{MAX_PHY_OFFSET_OF_CONSUME_QUEUE, Run, Starting};
use crate::decode::num::{java_div, long_of, pos_of};
use crate::decode::{Cursor, java};
use crate::facts;
use crate::recovery::map::{Lane, LaneKind};
use crate::recovery::trace::{Change, LaneEnd, LaneMove};
use crate::recovery::{Fact, Facts, Place};
use crate::rocketmq::format::consume_queue::{self, UNIT, UNIT_U64, Unit};
use crate::rocketmq::format::layout::QueueKey;
use crate::rocketmq::release::QueueEnd;
use crate::rocketmq::rules;
use crate::store::overlay::{FileNo, Overlay};
use crate::store::{ReadAt, ReadError, Store, StorePath, Window};
use foldhash::fast::FixedState;
use litemap::LiteMap;
use std::cell::Cell;
use std::collections::{BTreeMap, HashMap};

/// One consume queue in memory.
pub(crate) struct ConsumeQueue {
    pub key: QueueKey,
    pub files: MappedFileQueue,
    pub extension: Option<Box<Extension>>,
    /// `maxPhysicOffset`: where the message of its last unit ends; in 4.4 where it begins.
    pub max_physic_offset: i64,
    /// `minLogicOffset`, in bytes.
    pub min_logic_offset: i64,
    /// The number of the next unit, where they are in RocksDB: files of units say it themselves.
    pub next_in_rocksdb: Option<i64>,
    pub lane: usize,
    /// Where it ended before the messages since the last step.
    pub end_at_last_step: Option<LaneEnd>,
    /// The first unit out of order has been told.
    pub told_out_of_order: bool,
    pub rebuilt: u64,
    pub cut: u64,
    /// Of the files that its recovery read.
    fronts: Vec<(FileNo, Front)>,
}

impl ConsumeQueue {
    /// A file's front, if it still stands there and points nowhere but before a log offset.
    pub fn front_before(&self, offset: i64, file: FileNo, disk: &Overlay) -> Option<&Front> {
        let (_, front) = self.fronts.iter().find(|(of, _)| *of == file)?;
        (front.furthest < offset && !disk.is_written(file)).then_some(front)
    }

    /// How many units are known by their fronts to point to a log offset or behind.
    pub fn known_from(&self, offset: i64, disk: &Overlay) -> i64 {
        let of_file = |file: &MappedFile| {
            let front = self.front_before(i64::MAX, file.file, disk)?;
            (front.nearest >= offset).then_some(i64::from(front.units.min(file.wrote / UNIT)))
        };
        self.files.files.iter().map_while(of_file).sum()
    }

    fn units_in(&self, file: &MappedFile) -> QueueFile {
        QueueFile {
            queue: PlaceSet::queue(self.key.topic.as_bytes(), self.key.id),
            first: java_div(file.from, i64::from(UNIT)),
            size: pos_of(self.files.file_size.into()),
        }
    }

    pub fn min_offset_in_queue(&self) -> i64 {
        java_div(self.min_logic_offset, i64::from(UNIT))
    }

    pub fn max_offset_in_queue(&self) -> i64 {
        let in_files = || java_div(self.files.max_offset(), i64::from(UNIT));
        self.next_in_rocksdb.unwrap_or_else(in_files)
    }

    /// The number of the first unit that its files have, wherever `minLogicOffset` stands.
    pub fn first_in_files(&self) -> i64 {
        java_div(self.files.min_offset().max(0), i64::from(UNIT))
    }

    /// The file and the place in it of a unit, wherever `minLogicOffset` stands.
    pub fn place_in_files(&self, number: i64) -> Option<(&MappedFile, i32)> {
        let offset = number.wrapping_mul(i64::from(UNIT));
        let file = self.files.find(offset, false)?;
        let position = self.files.position_of(offset);
        (0..file.wrote)
            .contains(&position)
            .then_some((file, position))
    }

    pub fn end(&self) -> LaneEnd {
        LaneEnd {
            entries: self.max_offset_in_queue(),
            log_offset: self.max_physic_offset,
        }
    }

    /// Before a unit for that place in the log is put: keeps where the queue ended at the last step. False where that is known already.
    pub fn begins_to_change(&mut self, log_offset: i64) -> bool {
        let is_first = self.end_at_last_step.is_none();
        if is_first {
            self.end_at_last_step = Some(LaneEnd {
                log_offset,
                ..self.end()
            });
        }
        is_first
    }
}

/// Bins of `new ConcurrentHashMap<>(32)`, the table of topics.
const TOPICS: usize = 64;
/// Bins of `new ConcurrentHashMap<>()`, the table of a topic's queues.
const QUEUES_OF_A_TOPIC: usize = 16;

struct Topic {
    name: String,
    queues: LiteMap<i32, usize>,
}

impl Topic {
    /// Queues are numbered from 0 on, so that most stand at their number.
    #[inline]
    fn queue(&self, id: i32) -> Option<usize> {
        match usize::try_from(id)
            .ok()
            .and_then(|at| self.queues.get_indexed(at))
        {
            Some((there, no)) if *there == id => Some(*no),
            _ => self.queues.get(&id).copied(),
        }
    }
}

/// All queues, found by topic and number.
#[derive(Default)]
pub(crate) struct ConsumeQueues {
    queues: Vec<ConsumeQueue>,
    topics: Vec<Topic>,
    /// Asked for every message, so hashed; and the next one is most often of the same.
    by_topic: HashMap<Vec<u8>, usize, FixedState>,
    asked_last: Cell<usize>,
    /// `consumeQueueTable`, in the order states are written down.
    sorted: BTreeMap<QueueKey, usize>,
}

impl ConsumeQueues {
    pub fn len(&self) -> usize {
        self.queues.len()
    }

    pub fn get(&self, no: usize) -> Option<&ConsumeQueue> {
        self.queues.get(no)
    }

    pub fn get_mut(&mut self, no: usize) -> Option<&mut ConsumeQueue> {
        self.queues.get_mut(no)
    }

    /// In the order of topic and number.
    pub fn iter(&self) -> impl Iterator<Item = &ConsumeQueue> {
        self.sorted.values().filter_map(|no| self.queues.get(*no))
    }

    /// In the order in which the broker goes over them: that of its table of tables.
    pub fn numbers(&self) -> Vec<usize> {
        let topics = self.topics.iter().map(|topic| {
            let first = topic.queues.values().min().copied();
            (java::hash(&topic.name), first, &topic.queues)
        });
        let mut topics: Vec<_> = topics.collect();
        topics.sort_unstable_by_key(|(_, first, _)| *first);
        java::table_order(TOPICS, topics, |(hash, _, _)| *hash)
            .into_iter()
            .flat_map(|(_, _, ids)| {
                let mut ids: Vec<(i32, usize)> = ids.iter().map(|(id, no)| (*id, *no)).collect();
                ids.sort_unstable_by_key(|(_, no)| *no);
                java::table_order(QUEUES_OF_A_TOPIC, ids, |(id, _)| *id)
            })
            .map(|(_, no)| no)
            .collect()
    }

    /// By the topic's bytes, as messages hold it.
    #[inline(always)]
    pub fn find(&self, topic: &[u8], id: i32) -> Option<usize> {
        let last = self.topics.get(self.asked_last.get());
        let found = match last.filter(|last| last.name.as_bytes() == topic) {
            Some(last) => last,
            None => {
                let no = *self.by_topic.get(topic)?;
                self.asked_last.set(no);
                self.topics.get(no)?
            }
        };
        found.queue(id)
    }

    fn put(&mut self, queue: ConsumeQueue) -> usize {
        let no = self.queues.len();
        let name = &queue.key.topic;
        let topic = *self
            .by_topic
            .entry(name.clone().into_bytes())
            .or_insert_with(|| {
                self.topics.push(Topic {
                    name: name.clone(),
                    queues: LiteMap::new(),
                });
                self.topics.len().saturating_sub(1)
            });
        if let Some(topic) = self.topics.get_mut(topic) {
            topic.queues.insert(queue.key.id, no);
        }
        self.sorted.insert(queue.key.clone(), no);
        self.queues.push(queue);
        no
    }

    /// `recoverConsumeQueue`: the furthest end of all; −1 without any.
    pub fn max_physic_offset(&self) -> i64 {
        self.queues
            .iter()
            .map(|queue| queue.max_physic_offset)
            .max()
            .unwrap_or(-1)
            .max(-1)
    }

    pub fn rebuilt(&self) -> u64 {
        self.queues
            .iter()
            .fold(0, |sum, queue| sum.saturating_add(queue.rebuilt))
    }

    pub fn cut(&self) -> u64 {
        self.queues
            .iter()
            .fold(0, |sum, queue| sum.saturating_add(queue.cut))
    }
}

/// The log offset that a queue file's first unit points to, for the map; −1 if it cannot be read.
pub(crate) fn first_offset(store: &Store, path: &StorePath) -> i64 {
    let mut bytes = [0; 20];
    let read = store
        .get(path)
        .is_some_and(|file| file.size() >= UNIT_U64 && file.read_exact_at(0, &mut bytes).is_ok());
    match consume_queue::unit(&mut Cursor::whole(&bytes), &mut ()) {
        Ok(unit) if read && unit.size > 0 => unit.offset,
        _ => -1,
    }
}

/// Reads the units of a file one after the other.
pub(crate) struct Units<'f> {
    window: Window<'f>,
    pub at: u64,
}

impl<'f> Units<'f> {
    pub fn of(file: &'f dyn ReadAt) -> Self {
        Self {
            window: Window::growing(file),
            at: 0,
        }
    }

    /// The next unit; `None` where fewer than its bytes are left, at which Java throws.
    #[inline(always)]
    pub fn next(&mut self) -> Result<Option<Unit>, ReadError> {
        let bytes = self.window.from(self.at, 20)?;
        self.at = self.at.wrapping_add(UNIT_U64);
        Ok(consume_queue::unit(&mut Cursor::whole(bytes), &mut ()).ok())
    }
}

/// Where reading a queue's files came to an end.
struct Reading {
    /// Which file, and how far in it.
    process_offset: i64,
    max_physic_offset: Option<i64>,
    /// `maxExtAddr`: the last offset in extension files that a unit held.
    last_address: Option<i64>,
    /// The unit that is none, and where it stands.
    ended_by: Option<(usize, u64, Unit)>,
    /// The file that was read last.
    last: usize,
    /// Files that were not read.
    skipped: usize,
    fronts: Vec<(FileNo, Front)>,
}

impl Starting<'_> {
    /// A queue that is on disk, or begins to exist.
    pub(crate) fn put_queue(&mut self, key: QueueKey, lane: Option<usize>) -> usize {
        let lane = match lane {
            Some(lane) => lane,
            None => self.map.new_lane(),
        };
        let is_new = lane >= self.map.before.lanes.len();
        let label = key.label();
        let extension = || {
            Box::new(Extension::new(
                self.options.mapped_file_size_consume_queue_ext,
            ))
        };
        let no = self.queues.put(ConsumeQueue {
            key,
            files: MappedFileQueue::new(self.options.mapped_file_size_consume_queue),
            extension: self.options.consume_queue_ext.then(extension),
            max_physic_offset: -1,
            min_logic_offset: 0,
            next_in_rocksdb: None,
            lane,
            end_at_last_step: None,
            told_out_of_order: false,
            rebuilt: 0,
            cut: 0,
            fronts: Vec::new(),
        });
        if is_new {
            self.dispatched.changes.push(Change::NewLane {
                lane: Lane {
                    kind: LaneKind::Queue,
                    name: label,
                    log_start: -1,
                },
            });
        }
        no
    }

    /// How far a queue's last unit says that the queue goes in the log.
    pub(crate) fn reach(&self, unit: Unit) -> i64 {
        match self.options.release.policy().queue_end {
            QueueEnd::MessageBegins => unit.offset,
            QueueEnd::MessageEnds => unit.end(),
        }
    }

    /// `findConsumeQueue`: makes the queue if there is none.
    pub(crate) fn find_queue(&mut self, topic: &str, id: i32) -> usize {
        match self.queues.find(topic.as_bytes(), id) {
            Some(no) => no,
            None => self.put_queue(
                QueueKey {
                    topic: topic.to_owned(),
                    id,
                },
                None,
            ),
        }
    }

    /// `recoverConsumeQueue`: each queue finds its own end.
    pub(crate) fn recover_consume_queues(&mut self) -> Run {
        let max = match &self.rocksdb {
            Some(rocksdb) => rocksdb.max_phy_offset,
            None => {
                let numbers = self.queues.numbers();
                let mut ahead = self.fronts_ahead(&numbers);
                for no in numbers {
                    self.recover_queue(no, &mut ahead)?;
                }
                self.queues.max_physic_offset()
            }
        };
        self.facts.queues_max = max;
        self.facts.dispatch_from = max;
        let change = self.mark(&MAX_PHY_OFFSET_OF_CONSUME_QUEUE, None, Some(max));
        self.dispatched.changes.push(change);
        Ok(())
    }

    fn fronts_ahead(&self, numbers: &[usize]) -> FrontsAhead {
        let queues = numbers.iter().filter_map(|no| self.queues.get(*no));
        let files = queues.flat_map(|queue| {
            let read = queue.files.files.iter().skip(self.files_skipped(queue));
            read.map(|file| (file.file, queue.units_in(file)))
        });
        FrontsAhead::of(files.collect())
    }

    /// `ConsumeQueue#recover`
    fn recover_queue(&mut self, no: usize, ahead: &mut FrontsAhead) -> Run {
        let Some(queue) = self.queues.get(no) else {
            return Ok(());
        };
        if queue.files.files.is_empty() {
            return Ok(());
        }
        let label = queue.key.label();
        let lane = queue.lane;
        let files = queue.files.files.len();
        let reading = self.read_queue(queue, ahead)?;
        self.print_reading(no, &reading);
        if reading.skipped > 0 {
            self.step(
                &rules::QUEUE_LAST_THREE,
                None,
                facts! { queue = Fact::queue(label.as_str()), files = files, skipped = reading.skipped },
                Vec::new(),
            );
        }
        if let Some((file, position, unit)) = reading.ended_by {
            let place = self
                .queues
                .get(no)
                .and_then(|queue| queue.files.files.get(file))
                .map(|file| Place::before(&self.disk.path(file.file), position, UNIT_U64));
            self.step(
                &rules::QUEUE_END,
                place,
                facts! { queue = Fact::queue(label.as_str()), position = position, offset = unit.offset, size = unit.size },
                Vec::new(),
            );
        }
        let has_cut = self.has(&rules::QUEUE_CUT);
        let has_behind = self.has(&rules::QUEUE_FILE_BEHIND);
        let Some(queue) = self.queues.get_mut(no) else {
            return Ok(());
        };
        if let Some(max) = reading.max_physic_offset {
            queue.max_physic_offset = max;
        }
        queue.fronts = reading.fronts;
        queue.files.flushed_where = reading.process_offset;
        let moved = if has_cut {
            queue.files.set_back(reading.process_offset)
        } else {
            Vec::new()
        };
        let mut changes: Vec<Change> = moved
            .iter()
            .filter_map(|moved| {
                let file = queue.files.files.get(moved.at)?;
                Some(wrote(file, moved.from, moved.to))
            })
            .collect();
        let gone = if has_behind {
            queue.files.take_files_behind(reading.process_offset)
        } else {
            Vec::new()
        };
        let end = queue.end();
        changes.push(Change::Lane {
            lane,
            from: LaneEnd::EMPTY,
            to: end,
            how: LaneMove::Read,
        });
        let place = queue.files.files.last().map(|file| file.file);
        let place = place.map(|file| self.whole(file));
        self.step(
            &rules::QUEUE_CUT,
            place,
            facts! { queue = Fact::queue(label), entries = end.entries, maxPhysicOffset = end.log_offset },
            changes,
        );
        for file in gone {
            self.print_deleted_mapped(&file);
            self.delete_mapped(
                &file,
                &rules::QUEUE_FILE_BEHIND,
                facts! { end = reading.process_offset },
            );
        }
        self.recover_extension(no, reading.last_address)
    }

    fn print_reading(&mut self, no: usize, reading: &Reading) {
        let Some(queue) = self.queues.get(no) else {
            return;
        };
        let path_of = |at: usize| {
            let file = queue.files.files.get(at);
            file.map_or_else(|| StorePath::new(""), |file| self.disk.path(file.file))
        };
        for at in reading.skipped.saturating_add(1)..=reading.last {
            self.store_log
                .print(&lines::QUEUE_NEXT_FILE, || facts! { path = &path_of(at) });
        }
        let path = path_of(reading.last);
        let Some((_, _, unit)) = reading.ended_by else {
            self.store_log
                .print(&lines::QUEUE_LAST_FILE, || facts! { path = &path });
            return;
        };
        self.store_log.print(&lines::QUEUE_UNIT_NONE, || {
            facts! { path = &path, offset = unit.offset, size = unit.size, tags = Fact::content(unit.tags_code) }
        });
        self.store_log.print(
            &lines::QUEUE_OVER,
            || facts! { path = &path, end = reading.process_offset },
        );
    }

    fn files_skipped(&self, queue: &ConsumeQueue) -> usize {
        match self.has(&rules::QUEUE_LAST_THREE) {
            true => queue.files.files.len().saturating_sub(3),
            false => 0,
        }
    }

    /// Reads on from the third-last file while units have an offset and a size.
    fn read_queue(&self, queue: &ConsumeQueue, ahead: &mut FrontsAhead) -> Run<Reading> {
        let (files, skipped) = (&queue.files.files, self.files_skipped(queue));
        let mut reading = Reading {
            process_offset: 0,
            max_physic_offset: None,
            last_address: None,
            ended_by: None,
            last: skipped,
            skipped,
            fronts: Vec::new(),
        };
        for (at, file) in files.iter().enumerate().skip(skipped) {
            reading.last = at;
            reading.process_offset = file.from;
            let front = ahead.take(file.file, &self.disk);
            if !self.read_queue_file(queue, file, front, &mut reading)? {
                break;
            }
        }
        Ok(reading)
    }

    /// From behind the units that are summed up already. Returns whether it is full.
    #[inline(never)]
    fn read_queue_file(
        &self,
        queue: &ConsumeQueue,
        file: &MappedFile,
        mut front: Front,
        reading: &mut Reading,
    ) -> Run<bool> {
        let of_file = queue.units_in(file);
        let mut units = Units::of(self.disk.reader(file.file));
        units.at = front.bytes();
        while front.bytes() < of_file.size {
            let Some(unit) = units.next()? else {
                // A file shorter than its mapping ends in zeros; this does not come up for loaded files.
                return Ok(false);
            };
            if self.holds(&rules::QUEUE_END, !unit.is_one()) {
                reading.ended_by = Some((reading.last, front.bytes(), unit));
                break;
            }
            front.add(unit, of_file.queue, of_file.first);
        }
        reading.last_address = front.last_address.or(reading.last_address);
        if let Some(last) = front.last {
            reading.max_physic_offset = Some(self.reach(last));
            // Without that row anything may be among them.
            reading
                .fronts
                .extend(self.has(&rules::QUEUE_END).then_some((file.file, front)));
        }
        reading.process_offset = file.from.wrapping_add(long_of(front.bytes()));
        Ok(reading.ended_by.is_none())
    }

    /// Deletes a file that its queue has let go, as a step.
    pub(crate) fn delete_mapped(
        &mut self,
        file: &MappedFile,
        rule: &'static crate::recovery::Rule,
        more: Facts,
    ) {
        let place = self.whole(file.file);
        let mut facts = more;
        facts.insert("path".into(), (&place.file).into());
        facts.insert("size".into(), place.length.into());
        self.disk.delete(file.file);
        self.step(
            rule,
            Some(place),
            facts,
            vec![Change::Deleted { file: file.on_map }],
        );
    }

    /// `MappedFile#destroy`
    pub(crate) fn print_deleted(&mut self, path: &StorePath, wrote: i32, flushed: i32) {
        for line in [
            &lines::UNMAPPED,
            &lines::CHANNEL_CLOSED,
            &lines::FILE_DELETED,
        ] {
            self.store_log.print(
                line,
                || facts! { path = path, wrote = wrote, flushed = flushed },
            );
        }
    }

    pub(crate) fn print_deleted_mapped(&mut self, file: &MappedFile) {
        self.print_deleted(&self.disk.path(file.file), file.wrote, file.flushed);
    }
}

/// A file's write position, as a change on the map.
pub(crate) fn wrote(file: &MappedFile, from: i32, to: i32) -> Change {
    Change::Wrote {
        file: file.on_map,
        from: pos_of(i64::from(from)),
        to: pos_of(i64::from(to)),
    }
}
