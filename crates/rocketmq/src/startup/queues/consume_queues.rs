//! The in-memory consume queues (`ConsumeQueue`), each a sequence of files of 20-byte entries, and
//! their recovery.
//!
//! Recovery reads each queue from its third-last file to the first invalid entry. Other modules
//! handle truncation to the end of the log, the minimum offset, and appending.

use super::unit_summary::{
    QueueEntrySummary, QueueFileScanner, QueueSummaryPrefetcher, SummarizedQueueFile,
};
use crate::format::consume_queue::{self, UNIT, UNIT_U64, Unit};
use crate::format::layout::QueueKey;
use crate::release::QueueEnd;
use crate::rules;
use crate::startup::common::mapped_file_queue::{MappedFile, MappedFileQueue};
use crate::startup::common::store_log::lines;
use crate::startup::{MAX_PHY_OFFSET_OF_CONSUME_QUEUE, NO_OFFSET, StartupContext, StartupResult};
use foldhash::fast::FixedState;
use litemap::LiteMap;
use std::cell::Cell;
use std::collections::{BTreeMap, HashMap};
use storescope_bytes::decode::num::{java_div, long_of, pos_of};
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use storescope_model::facts;
use storescope_model::replay::map::{Lane, LaneKind};
use storescope_model::replay::trace::{Change, LaneEnd, LaneMove};
use storescope_model::{Fact, Facts, Location};

/// The extension files of one consume queue.
#[derive(Default)]
pub(crate) struct QueueExtension {
    pub files: MappedFileQueue,
    /// The end offset of the extension files before recovery dispatched any message.
    pub(super) end_before_dispatch: i64,
    /// The queue's next offset before recovery dispatched any message.
    pub(super) queue_end_before_dispatch: i64,
}

impl QueueExtension {
    /// Creates an extension without files.
    pub fn new(file_size: i32) -> Self {
        Self {
            files: MappedFileQueue::new(file_size),
            ..Self::default()
        }
    }
}

/// One consume queue in memory.
pub(crate) struct ConsumeQueue {
    pub key: QueueKey,
    pub files: MappedFileQueue,
    pub extension: Option<Box<QueueExtension>>,
    /// `maxPhysicOffset`: the log offset at which the last entry's message ends. In 4.4 it is the
    /// offset at which that message starts.
    pub max_physic_offset: i64,
    /// `minLogicOffset`: the byte offset in the queue of the first entry that consumers can read.
    pub min_logic_offset: i64,
    /// The next queue offset, if the queue is in RocksDB. A file-based queue derives its next
    /// offset from its write position instead.
    pub next_in_rocksdb: Option<i64>,
    pub lane: usize,
    /// The end of the queue at the last recorded trace step, or `None` if the queue has not changed
    /// since.
    pub end_at_last_step: Option<LaneEnd>,
    rebuilt_at_last_step: u64,
    /// True once a trace step has reported an out-of-order entry in this queue. Later out-of-order
    /// entries are only counted.
    pub reported_out_of_order: bool,
    /// The number of entries that recovery has rebuilt.
    pub rebuilt: u64,
    /// The number of entries that recovery has truncated.
    pub truncated_entries: u64,
}

impl ConsumeQueue {
    /// Returns one of the queue's files with its summaries.
    pub fn summarized<'d>(&self, file: &MappedFile, disk: &'d Overlay) -> SummarizedQueueFile<'d> {
        SummarizedQueueFile::new(&self.key, file.from, disk.reader(file.file))
    }

    fn scanner_for(&self, file: &MappedFile) -> QueueFileScanner {
        QueueFileScanner::new(&self.key, file.from, pos_of(self.files.file_size.into()))
    }

    /// Returns the lowest queue offset that consumers can read.
    pub fn min_offset_in_queue(&self) -> i64 {
        java_div(self.min_logic_offset, i64::from(UNIT))
    }

    /// Returns the queue offset that the next entry gets.
    pub fn max_offset_in_queue(&self) -> i64 {
        let in_files = || java_div(self.files.max_offset(), i64::from(UNIT));
        self.next_in_rocksdb.unwrap_or_else(in_files)
    }

    /// Returns the queue offset of the first entry in the queue's files, regardless of
    /// `minLogicOffset`.
    pub fn first_in_files(&self) -> i64 {
        java_div(self.files.min_offset().max(0), i64::from(UNIT))
    }

    /// Adds `count` to the number of entries that recovery has truncated.
    pub fn add_truncated_entries(&mut self, count: i64) {
        self.truncated_entries = self.truncated_entries.saturating_add(pos_of(count));
    }

    /// Returns the file and position of the entry at a queue offset, regardless of
    /// `minLogicOffset`.
    pub fn locate_entry(&self, number: i64) -> Option<(&MappedFile, i32)> {
        let offset = number.wrapping_mul(i64::from(UNIT));
        let file = self.files.file_containing(offset)?;
        let position = self.files.position_of(offset);
        (0..file.wrote)
            .contains(&position)
            .then_some((file, position))
    }

    /// Returns the queue's next offset and the log offset that it reaches, for the diagram of the
    /// store.
    pub fn end(&self) -> LaneEnd {
        LaneEnd {
            entries: self.max_offset_in_queue(),
            log_offset: self.max_physic_offset,
        }
    }

    /// Remembers the queue's end before an entry for `log_offset` is appended, so that the next
    /// trace step can show the growth. Returns true if this is the queue's first change since the
    /// last step.
    pub fn save_end_before_change(&mut self, log_offset: i64) -> bool {
        let is_first = self.end_at_last_step.is_none();
        if is_first {
            self.end_at_last_step = Some(LaneEnd {
                log_offset,
                ..self.end()
            });
        }
        is_first
    }

    /// Returns where the entries that were rebuilt since the last step begin, if there are any.
    /// That is not the queue's previous end if their queue offsets leave a gap.
    pub fn take_start_of_rebuilt(&mut self) -> Option<LaneEnd> {
        let before = self.end_at_last_step.take()?;
        let added = self.rebuilt.saturating_sub(self.rebuilt_at_last_step);
        self.rebuilt_at_last_step = self.rebuilt;
        Some(LaneEnd {
            entries: self.end().entries.saturating_sub_unsigned(added),
            ..before
        })
    }
}

/// The number of hash buckets in the broker's topic table, `new ConcurrentHashMap<>(32)`. It
/// determines the order in which topics are recovered.
const TOPIC_TABLE_BINS: usize = 64;
/// The number of hash buckets in the broker's table of a topic's queues,
/// `new ConcurrentHashMap<>()`. It determines the order in which queues are recovered.
const QUEUE_TABLE_BINS: usize = 16;

struct TopicQueues {
    name: String,
    queues: LiteMap<i32, usize>,
}

impl TopicQueues {
    /// Returns the index of the queue with this id among all consume queues. Ids usually count up
    /// from 0, so position `id` of the topic's table is tried before a search.
    #[inline]
    fn queue_index(&self, id: i32) -> Option<usize> {
        match usize::try_from(id)
            .ok()
            .and_then(|at| self.queues.get_indexed(at))
        {
            Some((there, queue_index)) if *there == id => Some(*queue_index),
            _ => self.queues.get(&id).copied(),
        }
    }
}

/// All consume queues, addressed by their index in this collection or by topic and queue id.
#[derive(Default)]
pub(crate) struct ConsumeQueues {
    queues: Vec<ConsumeQueue>,
    topics: Vec<TopicQueues>,
    /// Maps a topic to its index. Every message needs a lookup, and consecutive messages usually
    /// share a topic, so the last hit is cached.
    by_topic: HashMap<Vec<u8>, usize, FixedState>,
    last_topic: Cell<usize>,
    /// The broker's `consumeQueueTable`, sorted by topic and queue id as in the state dumps of real
    /// brokers.
    sorted: BTreeMap<QueueKey, usize>,
    /// The broker's `topicQueueTable`: the next queue offset of each `topic-id`.
    pub next_offsets: BTreeMap<String, i64>,
    /// True once the broker has given up writing an entry. It then writes no more entries
    /// (`RunningFlags#isCQWriteable`).
    pub has_failed: bool,
}

impl ConsumeQueues {
    /// Returns the number of queues.
    pub fn len(&self) -> usize {
        self.queues.len()
    }

    /// Returns the queue with the given index.
    pub fn get(&self, queue_index: usize) -> Option<&ConsumeQueue> {
        self.queues.get(queue_index)
    }

    /// Returns the queue with the given index for modification.
    pub fn get_mut(&mut self, queue_index: usize) -> Option<&mut ConsumeQueue> {
        self.queues.get_mut(queue_index)
    }

    /// Iterates over the queues, sorted by topic and queue id.
    pub fn iter(&self) -> impl Iterator<Item = &ConsumeQueue> {
        self.sorted
            .values()
            .filter_map(|queue_index| self.queues.get(*queue_index))
    }

    /// Returns the queue indices in the order in which the broker iterates over its nested hash
    /// maps.
    pub fn indices_in_broker_order(&self) -> Vec<usize> {
        let topics = self.topics.iter().map(|topic| {
            let first = topic.queues.values().min().copied();
            (java::hash(&topic.name), first, &topic.queues)
        });
        let mut topics: Vec<_> = topics.collect();
        topics.sort_by_key(|(_, first, _)| *first);
        java::hash_map_order(TOPIC_TABLE_BINS, topics, |(hash, _, _)| *hash)
            .into_iter()
            .flat_map(|(_, _, ids)| {
                let mut ids: Vec<(i32, usize)> = ids
                    .iter()
                    .map(|(id, queue_index)| (*id, *queue_index))
                    .collect();
                ids.sort_by_key(|(_, queue_index)| *queue_index);
                java::hash_map_order(QUEUE_TABLE_BINS, ids, |(id, _)| *id)
            })
            .map(|(_, queue_index)| queue_index)
            .collect()
    }

    /// Returns the index of a queue. The topic is given as raw bytes, as it is stored in a message.
    #[inline(always)]
    pub fn find(&self, topic: &[u8], id: i32) -> Option<usize> {
        let last = self.topics.get(self.last_topic.get());
        let found = match last.filter(|last| last.name.as_bytes() == topic) {
            Some(last) => last,
            None => {
                let topic_index = *self.by_topic.get(topic)?;
                self.last_topic.set(topic_index);
                self.topics.get(topic_index)?
            }
        };
        found.queue_index(id)
    }

    fn put(&mut self, queue: ConsumeQueue) -> usize {
        let queue_index = self.queues.len();
        let name = &queue.key.topic;
        let topic = *self
            .by_topic
            .entry(name.clone().into_bytes())
            .or_insert_with(|| {
                self.topics.push(TopicQueues {
                    name: name.clone(),
                    queues: LiteMap::new(),
                });
                self.topics.len().saturating_sub(1)
            });
        if let Some(topic) = self.topics.get_mut(topic) {
            topic.queues.insert(queue.key.id, queue_index);
        }
        self.sorted.insert(queue.key.clone(), queue_index);
        self.queues.push(queue);
        queue_index
    }

    /// Returns the highest `maxPhysicOffset` of all queues, or −1 if there are none
    /// (`recoverConsumeQueue`).
    pub fn max_physic_offset(&self) -> i64 {
        self.queues
            .iter()
            .map(|queue| queue.max_physic_offset)
            .max()
            .unwrap_or(-1)
            .max(-1)
    }

    /// Returns the number of entries that recovery has rebuilt in all queues.
    pub fn rebuilt_count(&self) -> u64 {
        self.queues
            .iter()
            .fold(0, |sum, queue| sum.saturating_add(queue.rebuilt))
    }

    /// Returns the number of entries that recovery has truncated from all queues.
    pub fn truncated_count(&self) -> u64 {
        self.queues
            .iter()
            .fold(0, |sum, queue| sum.saturating_add(queue.truncated_entries))
    }
}

/// Returns the log offset in a queue file's first entry, for the diagram of the store, or −1 if
/// there is no such entry.
pub(crate) fn first_log_offset(store: &Store, path: &StorePath) -> i64 {
    let mut bytes = [0; 20];
    let read = store
        .get(path)
        .is_some_and(|file| file.size() >= UNIT_U64 && file.read_exact_at(0, &mut bytes).is_ok());
    match consume_queue::parse_queue_entry(&mut Cursor::whole(&bytes), &mut ()) {
        Ok(unit) if read && unit.size > 0 => unit.offset,
        _ => -1,
    }
}

/// Reads the entries of a queue file sequentially.
pub(crate) struct QueueEntryReader<'f> {
    window: ReadWindow<'f>,
    pub at: u64,
}

impl<'f> QueueEntryReader<'f> {
    /// Creates a reader at the start of a queue file.
    pub fn new(file: &'f dyn ReadAt) -> Self {
        Self {
            window: ReadWindow::growing(file),
            at: 0,
        }
    }

    /// Reads the next entry. Returns `None` if fewer than 20 bytes remain, where Java would throw.
    #[inline(always)]
    pub fn next(&mut self) -> Result<Option<Unit>, ReadError> {
        let bytes = self.window.bytes_at(self.at, 20)?;
        self.at = self.at.wrapping_add(UNIT_U64);
        Ok(consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()).ok())
    }
}

/// An invalid queue entry and its position in its file.
#[derive(Clone, Copy)]
struct InvalidEntry {
    position: u64,
    entry: Unit,
}

/// The result of scanning a queue's files for its end.
struct QueueEndScanResult {
    /// The end of the valid entries, as a byte offset in the queue.
    process_offset: i64,
    max_physic_offset: Option<i64>,
    /// `maxExtAddr`: the offset in the queue's extension files (`ConsumeQueueExt`) from the last
    /// entry that has one.
    last_extension_address: Option<i64>,
    /// The first invalid entry, which is in the last file that was read.
    invalid_entry: Option<InvalidEntry>,
    /// The index of the last file that was read.
    last_file_index: usize,
    /// The number of leading files that were not read.
    skipped_files: usize,
}

impl StartupContext<'_> {
    /// Registers a queue that was found on disk or is being created, and returns its index. `lane`
    /// is the queue's row in the diagram of the store, if it already has one.
    pub(crate) fn add_queue(&mut self, key: QueueKey, lane: Option<usize>) -> usize {
        let lane = lane.unwrap_or_else(|| self.add_queue_lane(&key));
        let extension_file_size = self.settings.mapped_file_size_consume_queue_ext;
        let extension = self
            .settings
            .consume_queue_ext
            .then(|| Box::new(QueueExtension::new(extension_file_size)));
        self.queues.put(ConsumeQueue {
            key,
            files: MappedFileQueue::new(self.settings.mapped_file_size_consume_queue),
            extension,
            max_physic_offset: NO_OFFSET,
            min_logic_offset: 0,
            next_in_rocksdb: None,
            lane,
            end_at_last_step: None,
            rebuilt_at_last_step: 0,
            reported_out_of_order: false,
            rebuilt: 0,
            truncated_entries: 0,
        })
    }

    /// Adds a lane for a queue to the diagram of the store, and returns its index.
    fn add_queue_lane(&mut self, key: &QueueKey) -> usize {
        let lane = Lane {
            kind: LaneKind::Queue,
            name: key.label(),
            log_start: NO_OFFSET,
        };
        self.dispatched.changes.push(Change::NewLane { lane });
        self.diagram.allocate_lane_index()
    }

    /// Returns a queue's name as a fact for a step or a finding.
    pub(crate) fn queue_label_fact(&self, queue_index: usize) -> Fact {
        let label = self.queues.get(queue_index).map(|queue| queue.key.label());
        Fact::queue(label.unwrap_or_default())
    }

    /// Returns the `maxPhysicOffset` of a queue whose last entry is `unit`.
    pub(crate) fn max_physic_offset_for(&self, unit: Unit) -> i64 {
        match self.settings.release.policy().queue_end {
            QueueEnd::MessageBegins => unit.offset,
            QueueEnd::MessageEnds => unit.end(),
        }
    }

    /// Returns the index of a queue, which is created if necessary (`findConsumeQueue`).
    pub(crate) fn find_or_create_queue(&mut self, topic: &str, id: i32) -> usize {
        match self.queues.find(topic.as_bytes(), id) {
            Some(queue_index) => queue_index,
            None => self.add_queue(
                QueueKey {
                    topic: topic.to_owned(),
                    id,
                },
                None,
            ),
        }
    }

    /// Finds the end of every consume queue (`recoverConsumeQueue`).
    pub(crate) fn recover_consume_queues(&mut self) -> StartupResult {
        let max = match &self.rocksdb {
            Some(rocksdb) => rocksdb.max_phy_offset,
            None => {
                let numbers = self.queues.indices_in_broker_order();
                let mut ahead = self.prefetch_queue_summaries(&numbers);
                for queue_index in numbers {
                    self.recover_queue(queue_index, &mut ahead)?;
                }
                self.queues.max_physic_offset()
            }
        };
        self.observations.queues_max = max;
        self.observations.dispatch_from = max;
        let change =
            self.record_tracked_value_change(&MAX_PHY_OFFSET_OF_CONSUME_QUEUE, None, Some(max));
        self.dispatched.changes.push(change);
        Ok(())
    }

    fn prefetch_queue_summaries(&self, numbers: &[usize]) -> QueueSummaryPrefetcher {
        let queues = numbers
            .iter()
            .filter_map(|queue_index| self.queues.get(*queue_index));
        let files = queues.flat_map(|queue| {
            let read = queue
                .files
                .files
                .iter()
                .skip(self.unscanned_queue_file_count(queue));
            read.map(|file| (file.file, queue.scanner_for(file)))
        });
        QueueSummaryPrefetcher::new(files.collect())
    }

    /// Finds the end of one queue and truncates its files there (`ConsumeQueue#recover`).
    fn recover_queue(
        &mut self,
        queue_index: usize,
        prefetcher: &mut QueueSummaryPrefetcher,
    ) -> StartupResult {
        let Some(queue) = self.queues.get(queue_index) else {
            return Ok(());
        };
        if queue.files.files.is_empty() {
            return Ok(());
        }
        let scan = self.scan_queue(queue, prefetcher)?;
        self.print_queue_scan(queue_index, &scan);
        self.record_queue_scan(queue_index, &scan);
        if let Some(queue) = self.queues.get_mut(queue_index)
            && let Some(max) = scan.max_physic_offset
        {
            queue.max_physic_offset = max;
        }
        self.truncate_queue_files(queue_index, scan.process_offset);
        self.recover_extension(queue_index, scan.last_extension_address)
    }

    /// Records which files the scan of a queue skipped, and the invalid entry at which it stopped.
    fn record_queue_scan(&mut self, queue_index: usize, scan: &QueueEndScanResult) {
        let Some(queue) = self.queues.get(queue_index) else {
            return;
        };
        let label = queue.key.label();
        let file_count = queue.files.files.len();
        let last_scanned = queue
            .files
            .files
            .get(scan.last_file_index)
            .map(|file| file.file);
        if scan.skipped_files > 0 {
            let facts = facts! {
                queue = Fact::queue(label.as_str()),
                files = file_count,
                skipped = scan.skipped_files,
            };
            self.record_decision(&rules::QUEUE_LAST_THREE, None, facts);
        }
        if let Some(InvalidEntry { position, entry }) = scan.invalid_entry {
            let location = last_scanned
                .map(|file| Location::before(&self.disk.path(file), position, UNIT_U64));
            let facts = facts! {
                queue = Fact::queue(label),
                position = position,
                offset = entry.offset,
                size = entry.size,
            };
            self.record_decision(&rules::QUEUE_END, location, facts);
        }
    }

    /// Truncates a queue at byte offset `end_offset`, records its new end, and deletes its later
    /// files (`truncateDirtyFiles`).
    fn truncate_queue_files(&mut self, queue_index: usize, end_offset: i64) {
        let rewinds = self.is_rule_enabled(&rules::QUEUE_CUT);
        let deletes_later_files = self.is_rule_enabled(&rules::QUEUE_FILE_BEHIND);
        let Some(queue) = self.queues.get_mut(queue_index) else {
            return;
        };
        queue.files.flushed_where = end_offset;
        let mut changes = Vec::new();
        if rewinds {
            for rewind in queue.files.rewind_write_position_to(end_offset) {
                if let Some(file) = queue.files.files.get(rewind.at) {
                    changes.push(write_position_change(file, rewind.from, rewind.to));
                }
            }
        }
        // The recorded end is that of the last remaining file, so the later files leave the queue
        // first. Their deletion follows that step in the trace.
        let later_files = if deletes_later_files {
            queue.files.take_files_after(end_offset)
        } else {
            Vec::new()
        };
        self.record_queue_end(queue_index, changes);
        for file in later_files {
            self.log_mapped_file_deletion(&file);
            self.delete_mapped_file(
                &file,
                &rules::QUEUE_FILE_BEHIND,
                facts! { end = end_offset },
            );
        }
    }

    /// Records where a queue ends after its recovery, together with the `changes` to its files.
    fn record_queue_end(&mut self, queue_index: usize, mut changes: Vec<Change>) {
        let Some(queue) = self.queues.get(queue_index) else {
            return;
        };
        let end = queue.end();
        changes.push(Change::Lane {
            lane: queue.lane,
            from: LaneEnd::EMPTY,
            to: end,
            how: LaneMove::Read,
        });
        let facts = facts! {
            queue = Fact::queue(queue.key.label()),
            entries = end.entries,
            maxPhysicOffset = end.log_offset,
        };
        let last_file = queue.files.files.last();
        let location = last_file.map(|file| self.file_location(file.file));
        self.record_step(&rules::QUEUE_CUT, location, facts, changes);
    }

    /// Prints the lines that the broker logs while it searches for the end of a queue.
    fn print_queue_scan(&mut self, queue_index: usize, scan: &QueueEndScanResult) {
        let Some(queue) = self.queues.get(queue_index) else {
            return;
        };
        let scanned = queue
            .files
            .files
            .get(scan.skipped_files..=scan.last_file_index);
        let Some(scanned @ [.., last_file]) = scanned else {
            return;
        };
        for file in scanned.iter().skip(1) {
            self.store_log.print(
                &lines::QUEUE_NEXT_FILE,
                || facts! { path = &self.disk.path(file.file) },
            );
        }
        let path = self.disk.path(last_file.file);
        let Some(InvalidEntry { entry, .. }) = scan.invalid_entry else {
            self.store_log
                .print(&lines::QUEUE_LAST_FILE, || facts! { path = &path });
            return;
        };
        self.store_log.print(&lines::QUEUE_UNIT_NONE, || {
            facts! {
                path = &path,
                offset = entry.offset,
                size = entry.size,
                tags = Fact::content(entry.tags_code),
            }
        });
        self.store_log.print(
            &lines::QUEUE_OVER,
            || facts! { path = &path, end = scan.process_offset },
        );
    }

    fn unscanned_queue_file_count(&self, queue: &ConsumeQueue) -> usize {
        match self.is_rule_enabled(&rules::QUEUE_LAST_THREE) {
            true => queue.files.files.len().saturating_sub(3),
            false => 0,
        }
    }

    /// Scans a queue from its third-last file to the first invalid entry.
    fn scan_queue(
        &self,
        queue: &ConsumeQueue,
        prefetcher: &mut QueueSummaryPrefetcher,
    ) -> StartupResult<QueueEndScanResult> {
        let files = &queue.files.files;
        let skipped_files = self.unscanned_queue_file_count(queue);
        let mut scan = QueueEndScanResult {
            process_offset: 0,
            max_physic_offset: None,
            last_extension_address: None,
            invalid_entry: None,
            last_file_index: skipped_files,
            skipped_files,
        };
        for (index, file) in files.iter().enumerate().skip(skipped_files) {
            scan.last_file_index = index;
            scan.process_offset = file.from;
            let summary = prefetcher.take(file.file, &self.disk);
            let is_full = self.scan_queue_file(queue, file, summary, &mut scan)?;
            if !is_full {
                break;
            }
        }
        Ok(scan)
    }

    /// Scans one queue file and advances `scan` to the end of its valid entries. The leading
    /// entries that `summary` covers are not read again. Returns true if the file is full of valid
    /// entries.
    #[inline(never)]
    fn scan_queue_file(
        &self,
        queue: &ConsumeQueue,
        file: &MappedFile,
        mut summary: QueueEntrySummary,
        scan: &mut QueueEndScanResult,
    ) -> StartupResult<bool> {
        let QueueFileScanner {
            queue_hash,
            first_queue_offset,
            file_size,
        } = queue.scanner_for(file);
        let mut reader = QueueEntryReader::new(self.disk.reader(file.file));
        reader.at = summary.bytes();
        while summary.bytes() < file_size {
            let Some(entry) = reader.next()? else {
                // The file ends within an entry. This cannot happen for a loaded file, because
                // loading checks its size.
                return Ok(false);
            };
            if self.rule_applies(&rules::QUEUE_END, !entry.is_valid()) {
                scan.invalid_entry = Some(InvalidEntry {
                    position: summary.bytes(),
                    entry,
                });
                break;
            }
            summary.add(entry, queue_hash, first_queue_offset);
        }
        scan.last_extension_address = summary.last_address.or(scan.last_extension_address);
        if let Some(last) = summary.last {
            scan.max_physic_offset = Some(self.max_physic_offset_for(last));
        }
        scan.process_offset = file.from.wrapping_add(long_of(summary.bytes()));
        Ok(scan.invalid_entry.is_none())
    }

    /// Deletes a log or queue file that the caller has already removed from its `MappedFileQueue`,
    /// and records the deletion as a trace step.
    pub(crate) fn delete_mapped_file(
        &mut self,
        file: &MappedFile,
        rule: &'static storescope_model::Rule,
        more: Facts,
    ) {
        let place = self.file_location(file.file);
        let mut facts = more;
        facts.insert("path".into(), (&place.file).into());
        facts.insert("size".into(), place.length.into());
        self.disk.delete(file.file);
        self.record_step(
            rule,
            Some(place),
            facts,
            vec![Change::Deleted {
                file: file.diagram_index,
            }],
        );
    }

    /// Prints the log lines of `MappedFile#destroy`.
    pub(crate) fn log_file_deletion(&mut self, path: &StorePath, wrote: i32, flushed: i32) {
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

    /// Prints the log lines for deleting a mapped file.
    pub(crate) fn log_mapped_file_deletion(&mut self, file: &MappedFile) {
        self.log_file_deletion(&self.disk.path(file.file), file.wrote, file.flushed);
    }
}

/// Describes a move of a file's write position as a change to the diagram of the store.
pub(crate) fn write_position_change(file: &MappedFile, from: i32, to: i32) -> Change {
    Change::Wrote {
        file: file.diagram_index,
        from: pos_of(i64::from(from)),
        to: pos_of(i64::from(to)),
    }
}
