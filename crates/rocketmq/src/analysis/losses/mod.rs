//! Lists every message that consumers will not receive as it was stored, once the broker is ready.
//!
//! The input store shows which messages existed, and the recovered store shows which are served. A
//! message is lost unless a recovered queue points to it and its body is unchanged. One pass reads
//! the log. A second pass over each queue then finds the messages of which the log has no record.
//! Memory use grows with the amount of damage, not with the number of messages.
//!
//! | module | purpose |
//! |---|---|
//! | `log_search` | remembers the results of searches through the log |
//! | `file_names` | finds log files that have the wrong name |
//! | `corrupt_ranges` | tracks the corrupt or missing ranges of the log |
//! | `entry_index` | finds a queue's entries by the log offsets that they point to |
//! | `queues` | identifies the queue and queue offset of a record whose header may be damaged |
//! | `generations` | finds where the queues of a recreated topic begin again |
//! | `recovered_log` | reads the recovered log |
//! | `identity` | recognises the stored forms of one message |
//! | `destroyed_decisions` | pairs destroyed half messages with their destroyed op records |
//! | `kinds` | decides whether a lost record is a user message |
//! | `truncated_copies` | finds the destroyed copy of a timed message, after the log's end |
//! | `truncated_ranges` | counts truncated messages without a row for each |
//! | `flipped_bit` | finds the bit that explains a wrong hash of a property |
//! | `key_damage` | finds a flipped bit in a key, from the key index |
//! | `tag_damage` | decides whether a tag or its queue entry is damaged |
//! | `contradictions` | finds intact records that contradict their queue or the index |

pub(crate) mod contradictions;
mod corrupt_ranges;
mod destroyed_decisions;
mod entry_index;
pub(crate) mod file_names;
pub(crate) mod flipped_bit;
pub(crate) mod generations;
pub(crate) mod identity;
mod key_damage;
mod kinds;
pub(crate) mod log_search;
mod queues;
mod recovered_log;
pub(crate) mod tag_damage;
mod truncated_copies;
mod truncated_ranges;

pub(crate) use kinds::count_intact_user_messages;

use crate::contents::key_index::KeyIndex;
use crate::contents::running::BrokerStateAfterStartup;
use crate::format::consume_queue::Unit;
use crate::format::layout::{FileRole, Layout, QueueKey};
use crate::format::{message, topics};
use crate::former_messages::{FormerMessages, QueueEvidence};
use crate::open::parts::{is_for_batch_queue, is_queue_unknown};
use crate::options::Settings;
use crate::outlived_queues::OutlivedQueues;
use crate::records::{self, Record, RecordDetail, Run, ScanItem};
use crate::startup::queues::special_queues::RocksDbAndBatchQueues;
use crate::startup::queues::unit_summary::SummarizedQueueFile;
use crate::startup::record::dispatch_request::DispatchProperties;
use crate::startup::record::run_totals::QueuedMessage;
use crate::startup::rocksdb_store::rocksdb_queues;
use corrupt_ranges::CorruptRanges;
use generations::Generations;
use kinds::LossClassifier;
use queues::{ConsecutiveMessages, QueueBeforeAndAfterRecovery, RecordQueueResolver};
use recovered_log::RecoveredLog;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use storescope_bytes::decode::num::{java_int, long_of, pos_of, u64_of};
use storescope_bytes::store::{ReadError, ReadWindow, Store, StorePath};
use storescope_model::broker::RecoveryResult;
use storescope_model::edit::{self, Edit};
use storescope_model::result::losses::{Loss, LossEvidence, LossFate, Slot};
use storescope_model::{Finding, Location, Outcome, Progress};
use truncated_copies::TruncatedCopies;
use truncated_ranges::{TruncatedRange, TruncatedRanges};

/// The number of bytes read between two progress reports.
const PROGRESS_INTERVAL_BYTES: u64 = 8 << 20;

/// A damaged file name can imply any number of entries that point nowhere. This many in a row are
/// enough to show that a reader stops.
const MAX_UNINDEXED_ENTRIES: usize = 10_000;

/// A search that only counts still gives this many losses a row each. Reports show their places,
/// and their keys show which delayed and half messages the broker has passed.
pub(crate) const DETAILED_LOSSES: u64 = 100_000;

/// What a search for losses needs to know besides the stores.
#[derive(Clone, Copy)]
pub(crate) struct LossQuery {
    /// True for a follower whose master may have a better copy of its last message.
    pub can_refetch: bool,
    /// True if truncated messages after the [`DETAILED_LOSSES`] may share rows.
    pub only_counts: bool,
}

/// Consecutive entries of a recovered queue that are not known to point to a valid message.
pub(crate) struct UnverifiedEntries {
    pub queue: QueueKey,
    pub numbers: Range<i64>,
}

/// What is wrong with the queues once the broker is ready, apart from lost messages.
#[derive(Default)]
pub(crate) struct QueueDefects {
    /// The entries at which a reader may stop.
    pub unverified: Vec<UnverifiedEntries>,
    /// The number of entries of each queue that point to a filler record, which a repair wrote in
    /// place of a destroyed message.
    pub fillers: BTreeMap<QueueKey, usize>,
    /// True if the queue of half messages lacks one whose loss is not reported.
    pub lacks_spent_half: bool,
    /// The messages whose queue offset changes during recovery.
    pub shifted: MessageCounts,
    /// The messages that are not at the queue offset in their header, even if they were not before.
    pub misplaced: MessageCounts,
    /// The finding that a queue began again at offset 0, although its topic was not deleted.
    pub restarted: Option<Finding>,
    /// The first queue that still serves the entry of the log's deleted first message.
    pub stuck_at_zero: Option<QueueKey>,
    /// The first queue whose entries of a deleted topic hide the messages of its successor.
    pub outlived: Option<QueueKey>,
}

#[derive(Clone, Copy, Default)]
pub(crate) struct MessageCounts {
    pub user: u64,
    pub internal: u64,
}

impl MessageCounts {
    fn add_message_of(&mut self, topic: &str) {
        let count = if topics::is_internal(topic) {
            &mut self.internal
        } else {
            &mut self.user
        };
        *count = count.saturating_add(1);
    }
}

impl QueueDefects {
    fn add_unverified(&mut self, queue: &QueueKey, number: i64) {
        let next = number.saturating_add(1);
        match self.unverified.last_mut() {
            Some(last) if last.numbers.end == number && last.queue == *queue => {
                last.numbers.end = next;
            }
            _ => self.unverified.push(UnverifiedEntries {
                queue: queue.clone(),
                numbers: number..next,
            }),
        }
    }

    fn add_filler(&mut self, queue: &QueueKey) {
        let count = self.fillers.entry(queue.clone()).or_default();
        *count = count.saturating_add(1);
    }

    /// Returns the number of fillers that the consumers of applications meet.
    pub fn user_fillers(&self) -> u64 {
        let queues = self.fillers.iter();
        let of_users = queues.filter(|(queue, _)| !topics::is_internal(&queue.topic));
        u64_of(of_users.map(|(_, count)| count).sum())
    }
}

/// Passes each lost message to `visit`, and returns all defects of the queues. `recovery` ran on
/// the `input` or on an edited copy. A failed startup loses only what it has truncated, and one
/// without stages has no recovered store to compare.
pub(crate) fn scan_losses(
    input: &Store,
    recovery: &RecoveryResult,
    settings: &Settings,
    query: LossQuery,
    visit: &mut dyn FnMut(Loss),
    progress: &mut dyn FnMut(Progress),
) -> Result<QueueDefects, ReadError> {
    let Some(last_stage) = recovery.stages.last() else {
        return Ok(QueueDefects::default());
    };
    let memory = recovery.memory.downcast_ref::<BrokerStateAfterStartup>();
    let renames = file_names::misnamed_file_rename_edits(input)?;
    let normalized = &normalized_input(input, &renames, memory, settings)?;

    // Queues in RocksDB are compared as if they were files.
    let rocksdb_files = memory.map_or_else(Vec::new, |memory| {
        memory.rocksdb_queues_as_files(&last_stage.after)
    });
    let mut recovered = last_stage.after.to_store();
    let mut write_positions = write_position_by_file(&recovery.outcome);
    for (path, entries, write_position) in &rocksdb_files {
        recovered.insert(path.clone(), entries.clone());
        write_positions.insert(path, *write_position);
    }

    let log_range = compared_log_range(input, normalized, &recovered, &write_positions);
    let mut queues =
        open_queues_before_and_after(normalized, &recovered, &write_positions, log_range.end)?;
    if log_range.skips_old_files {
        queues.forget_entries_before(log_range.start)?;
    }
    let is_loaded = recovery.outcome.end.is_loaded();
    let mut report_loss = |loss: Loss| {
        if is_loaded || loss.fate == LossFate::Cut {
            visit(with_input_location(loss, input, &renames));
        }
    };

    let former = FormerMessages::new(normalized, settings.release)?;
    let mut finder = LossFinder {
        original: normalized,
        log_start: log_range.start,
        skips_old_files: log_range.skips_old_files,
        log_end: log_range.end,
        query,
        truncated: TruncatedRanges::default(),
        corrupt: CorruptRanges::default(),
        recovered_log: RecoveredLog::new(normalized, &recovered),
        special_queues: RocksDbAndBatchQueues::detect(&Layout::of(normalized), settings),
        max_overshoot: i64::from(settings.mapped_file_size_commit_log),
        undelivered: memory.map(|memory| &memory.undelivered),
        outlived: OutlivedQueues::new(normalized, settings, &former.history),
        former,
        unidentified_tail: Vec::new(),
        defects: QueueDefects::default(),
        classifier: LossClassifier::new(
            kinds::StagingProgress::read(normalized, settings.release)?,
            memory.map_or_else(BTreeMap::new, |memory| memory.destroyed_deliveries.clone()),
            &mut report_loss,
        ),
    };
    finder.classifier.defers_retries = query.only_counts;
    let of = used_log_bytes(input, &recovery.outcome);
    let data_end = finder.scan_records(&mut queues, progress_reporter(of, progress))?;
    if of > PROGRESS_INTERVAL_BYTES {
        progress(Progress { bytes: of, of });
    }
    let index = KeyIndex {
        store: normalized,
        settings,
    };
    let mut copies = TruncatedCopies::new(index, &recovery.outcome, log_range.end);
    (finder.classifier)
        .report_remaining_pending_losses(|loss, topic| copies.find(loss, topic, &mut queues))?;
    finder.scan_queues(&mut queues, data_end, memory)?;
    finder.classifier.report_destroyed_halves();
    let ranges_start = finder.truncated.start();
    (finder.classifier).report_ranges(normalized, ranges_start, finder.truncated.into_losses())?;
    finder.defects.restarted = finder.former.restarted_queue_finding();
    finder.defects.lacks_spent_half = finder.classifier.has_spent_half;
    Ok(finder.defects)
}

/// Returns the size of the log files of `input`, without their unused space.
fn used_log_bytes(input: &Store, outcome: &Outcome) -> u64 {
    let files = outcome.files.iter().filter(|file| file.is_log_file());
    let sizes = files.filter_map(|file| Some(input.get(&file.path)?.size()));
    sizes
        .sum::<u64>()
        .saturating_sub(outcome.ledger.unwritten.bytes)
}

/// Returns a callback that adds up the bytes read from the log, and reports progress at intervals.
fn progress_reporter(log_bytes: u64, progress: &mut dyn FnMut(Progress)) -> impl FnMut(u64) {
    let mut bytes_read = 0u64;
    move |length| {
        bytes_read = bytes_read.saturating_add(length);
        let crossed_interval = bytes_read % PROGRESS_INTERVAL_BYTES < length;
        if crossed_interval {
            progress(Progress {
                bytes: bytes_read.min(log_bytes),
                of: log_bytes,
            });
        }
    }
}

/// Returns the input in the form that the scan reads: misnamed log files are renamed, and queues in
/// RocksDB appear as files.
pub(crate) fn normalized_input(
    input: &Store,
    renames: &[Edit],
    memory: Option<&BrokerStateAfterStartup>,
    settings: &Settings,
) -> Result<Store, ReadError> {
    let mut store = edit::apply(input, renames)?;
    if memory.is_some_and(|memory| memory.in_rocksdb) {
        for (path, entries) in rocksdb_queues::virtual_queue_files(input, settings)? {
            store.insert(path, entries);
        }
    }
    Ok(store)
}

/// Translates the location of a loss from the [`normalized_input`] back to the input.
fn with_input_location(mut loss: Loss, input: &Store, renames: &[Edit]) -> Loss {
    if let Some(place) = &mut loss.place {
        let input_name = renames.iter().find_map(|edit| match edit {
            Edit::Rename { path, to } if *to == place.file => Some(path),
            _ => None,
        });
        place.file = input_name.unwrap_or(&place.file).clone();
        // An entry in RocksDB has no file location.
        if loss.evidence == LossEvidence::Unit && input.get(&place.file).is_none() {
            loss.place = None;
        }
    }
    loss
}

/// The part of the log in which losses are searched for. [`LossFinder`] describes the fields.
struct ComparedLogRange {
    start: i64,
    end: i64,
    skips_old_files: bool,
}

fn compared_log_range(
    input: &Store,
    original: &Store,
    recovered: &Store,
    written: &BTreeMap<&StorePath, u64>,
) -> ComparedLogRange {
    let start = records::log_start(original);
    let recovered_files = records::commit_log_files(recovered);
    // A file that the broker has not loaded has no write position, and does not extend the log.
    let file_ends = recovered_files
        .iter()
        .filter_map(|(from, path)| Some(from.saturating_add(long_of(*written.get(path)?))));
    ComparedLogRange {
        start,
        end: file_ends.fold(0, i64::max),
        skips_old_files: recovered_files
            .iter()
            .any(|(from, path)| *from < start && input.get(path).is_none()),
    }
}

/// Returns the write position of each file when the broker is ready. Files that the broker does not
/// use are left out.
pub(crate) fn write_position_by_file(outcome: &Outcome) -> BTreeMap<&StorePath, u64> {
    let present = outcome.files.iter().filter(|file| file.after.is_some());
    let written = present.filter_map(|file| Some((&file.path, file.written?)));
    written.collect()
}

/// Indexes all entries in the queue files of the input. These files share their read buffers'
/// memory with the `recovered_file_count` files that the caller will add.
fn open_input_queues(
    input: &Store,
    recovered_file_count: usize,
) -> Result<RecordQueueResolver<'_>, ReadError> {
    const ANY_LOG_END: i64 = i64::MAX;
    let files = queue_files(input);
    let mut queues =
        RecordQueueResolver::with_files(files.len().saturating_add(recovered_file_count));
    for (path, key, start) in files {
        if let (Some(data), Some(queue)) = (input.get(&path), queues.get_or_create(&key)) {
            let file = SummarizedQueueFile::new(&key, start, &**data);
            queue
                .original
                .add_file(&path, file, data.size(), ANY_LOG_END)?;
        }
    }
    queues.mark_existing_queues_as_input();
    Ok(queues)
}

/// Indexes the queue files of the input and of the recovered store. A recovered entry counts
/// only if it is before its file's write position and points before `log_end`.
fn open_queues_before_and_after<'s>(
    input: &'s Store,
    recovered: &'s Store,
    write_positions: &BTreeMap<&StorePath, u64>,
    log_end: i64,
) -> Result<RecordQueueResolver<'s>, ReadError> {
    let recovered_files = queue_files(recovered);
    let mut queues = open_input_queues(input, recovered_files.len())?;
    for (path, key, start) in recovered_files {
        if let (Some(data), Some(queue)) = (recovered.get(&path), queues.get_or_create(&key)) {
            let write_position = write_positions.get(&path).copied().unwrap_or(0);
            let file = SummarizedQueueFile::new(&key, start, &**data);
            queue
                .recovered
                .add_file(&path, file, write_position, log_end)?;
        }
    }
    Ok(queues)
}

/// Lists the consume queue files with their queue and start offset, sorted by start offset.
pub(crate) fn queue_files(store: &Store) -> Vec<(StorePath, QueueKey, i64)> {
    let layout = Layout::of(store);
    let files = layout.files().filter_map(|(path, role)| match role {
        FileRole::Queue { queue, .. } if topics::is_light_queue(&queue.topic) => None,
        FileRole::Queue { queue, start } => Some((path.clone(), queue.clone(), (*start)?)),
        _ => None,
    });
    let mut files: Vec<_> = files.collect();
    files.sort_by_key(|(_, _, start)| *start);
    files
}

/// The state of one search for lost messages.
struct LossFinder<'a, 's> {
    /// The store before recovery, as [`normalized_input`] returns it.
    original: &'s Store,
    /// The offset of the first input log file. Retention has deleted everything before it.
    log_start: i64,
    /// The caller has left old log files out of the input, because startup does not affect them.
    /// Their messages are not examined.
    skips_old_files: bool,
    /// The end of the log when the broker is ready.
    log_end: i64,
    query: LossQuery,
    truncated: TruncatedRanges,
    corrupt: CorruptRanges,
    recovered_log: RecoveredLog<'s>,
    special_queues: RocksDbAndBatchQueues,
    /// How far a queue entry may point past the known end of the log. This is the size of one log
    /// file, because the last file may be lost. An entry that points further is itself corrupt.
    max_overshoot: i64,
    /// The log offsets of the messages that the timer wheel never delivers.
    undelivered: Option<&'a BTreeSet<i64>>,
    former: FormerMessages<'s>,
    outlived: OutlivedQueues<'s>,
    /// The torn records after the last identified one. An earlier one is not listed here, because a
    /// gap in its queue can show it.
    unidentified_tail: Vec<Loss>,
    defects: QueueDefects,
    classifier: LossClassifier<'a>,
}

/// The last message of a queue that a record or a queue entry is evidence of.
#[derive(Clone, Copy)]
struct KnownMessage {
    queue_offset: i64,
    /// The log offset at which the message ends.
    end_log_offset: i64,
}

impl KnownMessage {
    /// Stands in for the predecessor of a queue's first message, in a log that begins at 0.
    const BEFORE_FIRST: Self = Self {
        queue_offset: -1,
        end_log_offset: 0,
    };
}

impl<'s> LossFinder<'_, 's> {
    /// Reads the log, and reports the lost messages that still have a record. Returns the offset at
    /// which the last corrupt or unwritten range begins.
    fn scan_records(
        &mut self,
        queues: &mut RecordQueueResolver<'s>,
        mut on_bytes_read: impl FnMut(u64),
    ) -> Result<i64, ReadError> {
        let mut data_end = 0;
        let mut generations = Generations::of(self.original);
        records::scan_log(self.original, RecordDetail::Runs, &mut |item| {
            match item {
                ScanItem::Corrupt(range) => {
                    data_end = range.start;
                    self.corrupt.add(range);
                }
                ScanItem::Run { run, skip } => {
                    *skip = self.try_accept_served_run(queues, run)?
                        || self.try_accept_truncated_run(queues, run)?;
                    if *skip {
                        self.unidentified_tail.clear();
                        on_bytes_read(run.totals.record_bytes());
                    }
                }
                ScanItem::Record(record) => {
                    self.read_transaction_decisions(&record)?;
                    generations.observe(queues, &record)?;
                    self.report_record_if_lost(queues, &record)?;
                    on_bytes_read(record.place.length);
                }
            }
            Ok(())
        })?;
        for loss in std::mem::take(&mut self.unidentified_tail) {
            self.report_loss_without_record(loss);
        }
        Ok(data_end)
    }

    /// Reports the lost messages that only a queue shows, and counts the defective entries. The
    /// log's data reaches at least `data_end`.
    fn scan_queues(
        &mut self,
        queues: &mut RecordQueueResolver<'s>,
        data_end: i64,
        memory: Option<&BrokerStateAfterStartup>,
    ) -> Result<(), ReadError> {
        let furthest = queues.furthest();
        for queue_index in 0..queues.len() {
            let known_log_end = furthest.excluding(queue_index).max(data_end);
            if let Some(queue) = queues.get(queue_index) {
                self.report_missing_records(queue, known_log_end)?;
                let served = memory.and_then(|memory| memory.offsets_of(&queue.key));
                self.note_unverified_entries(queue, served.as_ref().map(|served| served.start))?;
                self.note_unindexed_entries(queue, served.unwrap_or_default())?;
            }
        }
        Ok(())
    }

    /// Assigns a run to its queues if the recovered broker serves all of it unchanged. Returns
    /// false if its records must be examined one by one.
    fn try_accept_served_run(
        &mut self,
        queues: &mut RecordQueueResolver<'s>,
        run: Run<'_>,
    ) -> Result<bool, ReadError> {
        let offsets = &run.totals.log_offsets;
        let has_undelivered = self
            .undelivered
            .is_some_and(|undelivered| undelivered.range(offsets.clone()).next().is_some());
        if offsets.end > self.log_end
            || has_undelivered
            || !self.recovered_log.is_unmodified_in(offsets)
        {
            return Ok(false);
        }
        let may_follow_loss =
            self.classifier.awaits_later_copies() || self.may_decide_lost_message(offsets.end);
        let staged = if may_follow_loss {
            run.totals.staged.bytes()
        } else {
            Some(Vec::new().into())
        };
        let Some(staged) = staged else {
            return Ok(false);
        };
        let is_accepted = queues.try_add_served_run(run.totals, &self.corrupt)?;
        for record in run.staged_records(&staged).filter(|_| is_accepted) {
            self.read_transaction_decisions(&record)?;
            self.classifier.supersede_pending_by_record(&record);
        }
        Ok(is_accepted)
    }

    /// Like [`Self::try_accept_served_run`], for a run that is truncated and only counted.
    fn try_accept_truncated_run(
        &mut self,
        queues: &mut RecordQueueResolver<'s>,
        run: Run<'_>,
    ) -> Result<bool, ReadError> {
        if run.totals.log_offsets.start < self.log_end || !self.counts_in_ranges() {
            return Ok(false);
        }
        let staged = run.totals.staged.bytes();
        let Some(staged) = staged.filter(|_| queues.try_add_run(run.totals, &self.corrupt)) else {
            return Ok(false);
        };
        for record in run.staged_records(&staged) {
            self.read_transaction_decisions(&record)?;
            self.classifier.supersede_pending_by_record(&record);
            let topic = record.topic.unwrap_or_default();
            if !topics::is_producers_topic(topic)
                && let Some(queue) = queues.find(topic, record.stored.queue_id)
            {
                let loss = Loss {
                    fate: LossFate::Cut,
                    readable: true,
                    ..loss_of_record(&queue.key, record.stored.queue_offset, &record)
                };
                self.classifier.add(loss, Some(&record));
            }
        }
        for messages in &run.totals.queues {
            if topics::is_producers_topic(&messages.topic)
                && let Some(queue) = queues.find(&messages.topic, messages.id)
            {
                let range = TruncatedRange {
                    queue_offsets: messages.queue_offsets.clone(),
                    first: messages.first,
                    last: messages.last,
                };
                self.truncated.add(&queue.key, range);
            }
        }
        Ok(true)
    }

    fn counts_in_ranges(&self) -> bool {
        self.query.only_counts && self.classifier.reported >= DETAILED_LOSSES
    }

    /// Assigns a record to its queue, and reports it unless the recovered broker serves it
    /// unchanged. A record whose queue cannot be identified counts as a corrupt range. Duplicates,
    /// fillers and the records of deleted topics are no losses.
    fn report_record_if_lost(
        &mut self,
        queues: &mut RecordQueueResolver<'s>,
        record: &Record<'_>,
    ) -> Result<(), ReadError> {
        if record.is_readable() && !record.belongs_in_queue() {
            // A filler takes the place of destroyed messages, so its range may explain a queue gap.
            if message::is_repair_filler(record.stored.sys_flag) {
                self.corrupt.add(record.offset..record.end());
            }
            return Ok(());
        }
        self.classifier.supersede_pending_by_record(record);
        let Some((queue, queue_offset)) =
            queues.identify_queue_of_record(record, &self.corrupt, self.log_start)?
        else {
            self.corrupt.add(record.offset..record.end());
            self.unidentified_tail.extend(self.torn_record_loss(record));
            return Ok(());
        };
        self.unidentified_tail.clear();
        let is_truncated = record.end() > self.log_end;
        if self.is_former(queue, record, is_truncated)? {
            queue.next_deleted_offset = queue_offset.checked_add(1);
            return Ok(());
        }
        if !is_truncated && self.is_hidden_by_outlived_queue(queue, record)? {
            (self.defects.outlived).get_or_insert_with(|| queue.key.clone());
            return Ok(());
        }
        // The message that a filler replaces was lost before this startup, which therefore cannot
        // lose it.
        let is_filler = record.stored.sys_flag == message::FILLER_FLAG;
        // A queue offset can be assigned twice, as after a truncation. A record that the broker
        // wrote at this log offset is then a message of its own.
        let is_duplicate = !queue.add_message(queue_offset, record)
            && record.stored.physical_offset != record.offset;
        if is_duplicate || is_filler {
            return Ok(());
        }
        if is_truncated
            && self.counts_in_ranges()
            && record.is_intact()
            && topics::is_producers_topic(queue.key.topic.as_bytes())
            && let Some(store_ms) = record.store_timestamp.filter(|time| *time > 0)
        {
            let (offset, size) = (record.offset, java_int(record.size));
            let entry = Unit {
                offset,
                size,
                tags_code: 0,
            };
            let message = QueuedMessage { entry, store_ms };
            let range = TruncatedRange {
                queue_offsets: queue_offset..queue_offset.saturating_add(1),
                first: message,
                last: message,
            };
            self.truncated.add(&queue.key, range);
            return Ok(());
        }
        self.report_unless_served(queue, record, queue_offset)
    }

    /// Returns true if `record` belongs to an earlier queue of the same name. Such records come
    /// before all others of the queue, and are never added to it.
    fn is_former(
        &mut self,
        queue: &mut QueueBeforeAndAfterRecovery<'s>,
        record: &Record<'_>,
        is_truncated: bool,
    ) -> Result<bool, ReadError> {
        if !queue.runs.is_empty() || queue.original.number_of(record.offset)?.is_some() {
            return Ok(false);
        }
        let evidence = QueueEvidence {
            has_entries: !queue.original.numbers().is_empty(),
            is_dispatched: queue.recovered.number_of(record.offset)?.is_some(),
            is_truncated,
            rebuilt_start: queue.recovered.entry(0)?.map(|entry| entry.offset),
        };
        (self.former).contains(&queue.key, record.offset, record.store_timestamp, evidence)
    }

    /// Returns true if the running slave had not put `record` at its queue offset either.
    fn is_hidden_by_outlived_queue(
        &mut self,
        queue: &mut QueueBeforeAndAfterRecovery<'s>,
        record: &Record<'_>,
    ) -> Result<bool, ReadError> {
        let queue_offset = record.stored.queue_offset;
        Ok(self.outlived.is_possible()
            && queue.original.number_of(record.offset)? != Some(queue_offset)
            && (self.outlived).hides(&queue.key, queue_offset, record.offset)?)
    }

    /// Reports the message at `queue_offset` as lost, unless the recovered broker serves it with
    /// its original body and key properties.
    fn report_unless_served(
        &mut self,
        queue: &mut QueueBeforeAndAfterRecovery<'s>,
        record: &Record<'_>,
        queue_offset: i64,
    ) -> Result<(), ReadError> {
        let entry_number = queue.recovered.number_of(record.offset)?;
        // A queue whose recovery is not simulated, or whose files were not provided, is assumed to
        // serve all of its messages.
        let is_reachable = self.special_queues.is_unsimulated(&queue.key.topic)
            || entry_number.is_some()
            || is_for_batch_queue(self.original, &queue.key.topic, record.stored.sys_flag)
            || is_queue_unknown(self.original, &queue.key.topic, queue.key.id);
        let is_undelivered = self
            .undelivered
            .is_some_and(|offsets| offsets.contains(&record.offset));
        // Truncating the last message makes such a node fetch it again.
        let needs_all_properties = self.query.can_refetch && record.end() == self.log_end;
        let is_zeroed = |record: &Record<'_>| {
            record.has_zeroed_key_properties()
                || needs_all_properties && record.has_zeroed_properties()
        };
        let has_key_properties = !is_zeroed(record)
            || self
                .recovered_log
                .has_restored_properties(record, is_zeroed)?;
        let fate = if record.end() > self.log_end {
            LossFate::Cut
        } else if !is_reachable {
            LossFate::Unreachable
        } else if is_undelivered {
            LossFate::Undelivered
        } else if self.is_damaged_after_recovery(record, has_key_properties)? {
            LossFate::Damaged
        } else {
            if let Some(entry_number) = entry_number {
                self.note_served_record(queue, record, queue_offset, entry_number)?;
            }
            return Ok(());
        };
        let loss = Loss {
            fate,
            readable: record.is_readable() && has_key_properties,
            altered: fate == LossFate::Damaged
                && has_key_properties
                && self.recovered_log.serves_altered_body(record),
            ..loss_of_record(&queue.key, queue_offset, record)
        };
        self.classifier.add(loss, Some(record));
        Ok(())
    }

    /// Returns true if the recovered log lacks the body of a record, or lacks its key properties
    /// for a reason other than damage that an earlier repair bridged.
    #[inline]
    fn is_damaged_after_recovery(
        &mut self,
        record: &Record<'_>,
        has_key_properties: bool,
    ) -> Result<bool, ReadError> {
        if !has_key_properties && !is_followed_by_filler(self.original, record)? {
            return Ok(true);
        }
        Ok(!self.recovered_log.has_original_body(record)?)
    }

    /// Notes that the recovered queue serves the message with the queue offset `offset` as its
    /// entry `number`.
    fn note_served_record(
        &mut self,
        queue: &mut QueueBeforeAndAfterRecovery<'s>,
        record: &Record<'_>,
        offset: i64,
        number: i64,
    ) -> Result<(), ReadError> {
        if record.has_valid_lengths && record.has_valid_ports {
            queue.verify_entry(number, record.size)?;
        }
        // Consumers commit positions in the input queue. A message therefore counts as shifted only
        // if its position in the recovered queue differs both from its queue offset and from its
        // position in the input queue.
        if number != offset && queue.original.number_of(record.offset)? != Some(number) {
            self.defects.shifted.add_message_of(&queue.key.topic);
        }
        if number != record.stored.queue_offset {
            self.defects.misplaced.add_message_of(&queue.key.topic);
        }
        Ok(())
    }

    /// Returns the loss of a record whose header was written but whose topic was not. Its topic is
    /// empty, because the queue id and the queue offset fit several queues or none.
    fn torn_record_loss(&self, record: &Record<'_>) -> Option<Loss> {
        let stored = record.stored;
        let is_torn = record.topic.is_none()
            && record.belongs_in_queue()
            && stored.physical_offset == record.offset
            && records::is_queue_id(stored.queue_id)
            && stored.queue_offset >= 0;
        let queue = QueueKey {
            topic: String::new(),
            id: stored.queue_id,
        };
        is_torn.then(|| Loss {
            fate: if record.end() > self.log_end {
                LossFate::Cut
            } else {
                LossFate::Damaged
            },
            evidence: LossEvidence::Record,
            physical_offset: Some(record.offset),
            size: Some(pos_of(record.size)),
            store_timestamp: record.store_timestamp.filter(|time| *time > 0),
            place: Some(record.place.clone()),
            ..loss_without_details(&queue, stored.queue_offset)
        })
    }

    /// Returns true if a half message may be lost before the op record at `log_offset`.
    fn may_decide_lost_message(&self, log_offset: i64) -> bool {
        self.classifier.has_undecided_half_messages()
            || self.corrupt.bytes_between(self.log_start, log_offset) > 0
    }

    /// Reads the body of an op record if it may commit or roll back a lost half message. The log
    /// scan does not provide bodies, so this needs a separate read.
    fn read_transaction_decisions(&mut self, record: &Record<'_>) -> Result<(), ReadError> {
        if !record.is_in_topic(topics::OP) || !record.has_intact_body {
            return Ok(());
        }
        if self.may_decide_lost_message(record.offset) {
            records::reread_body(self.original, record, |body| {
                self.classifier.apply_transaction_op_record(body);
            })?;
        }
        Ok(())
    }

    /// Reports the lost messages of a queue that have no record in the log. It searches the gaps in
    /// queue offsets before, between and after the messages that do have a record.
    fn report_missing_records(
        &mut self,
        queue: &mut QueueBeforeAndAfterRecovery<'s>,
        known_log_end: i64,
    ) -> Result<(), ReadError> {
        let runs = std::mem::take(&mut queue.runs);
        // If the front of the log is deleted, the queue's start is unknown.
        let mut last_known = (self.log_start == 0).then_some(KnownMessage::BEFORE_FIRST);
        let mut before = None;
        for next in runs.iter().map(Some).chain([None]) {
            self.report_orphaned_entries(queue, before, next, known_log_end, &mut last_known)?;
            if let Some(next) = next {
                self.report_offset_gap(
                    queue,
                    last_known,
                    next.queue_offsets.start,
                    next.first_log_offset,
                )?;
                last_known = Some(KnownMessage {
                    queue_offset: next.queue_offsets.end.saturating_sub(1),
                    end_log_offset: next.end_log_offset,
                });
            }
            before = next;
        }
        Ok(())
    }

    /// Reports a lost message for each entry of the input queue that points to a corrupt or deleted
    /// part of the log. Only the entries between the surviving messages `before` and `next` are
    /// examined. Without `next`, an entry must point near or before `known_log_end`. `last_known`
    /// advances to each orphaned entry, and the gap in queue offsets before it is reported too.
    fn report_orphaned_entries(
        &mut self,
        queue: &mut QueueBeforeAndAfterRecovery<'s>,
        before: Option<&ConsecutiveMessages>,
        next: Option<&ConsecutiveMessages>,
        mut known_log_end: i64,
        last_known: &mut Option<KnownMessage>,
    ) -> Result<(), ReadError> {
        let (numbers, shift) = queue.numbers_between(before, next)?;
        let mut lowest_offset = before.map_or(0, |before| before.last_log_offset.saturating_add(1));
        // A damaged file name can imply a huge range of entry numbers, so visit only the entries
        // that exist.
        let existing_numbers: Vec<Range<i64>> = queue
            .original
            .ascending_entry_ranges()
            .map(|run| run.start.max(numbers.start)..run.end.min(numbers.end))
            .collect();
        for number in existing_numbers.into_iter().flatten() {
            let Some(entry) = queue.original.entry(number)? else {
                continue;
            };
            let offset_limit = match next {
                Some(next) => next.first_log_offset,
                None => known_log_end.saturating_add(self.max_overshoot),
            };
            let next_entry = queue.original.entry(number.saturating_add(1))?;
            if !is_in_log_order(entry, next_entry, lowest_offset..offset_limit) {
                continue;
            }
            lowest_offset = entry.offset.saturating_add(1);
            known_log_end = known_log_end.max(entry.end());

            if entry.offset < self.log_start || self.corrupt.contains(entry.offset) {
                let queue_offset = number.saturating_add(shift);
                self.report_offset_gap(queue, *last_known, queue_offset, entry.offset)?;
                *last_known = Some(KnownMessage {
                    queue_offset,
                    end_log_offset: entry.end(),
                });
                self.report_orphaned_entry(queue, entry, number, queue_offset)?;
            }
        }
        Ok(())
    }

    /// Reports the message of the input queue's entry `number`, which points to a corrupt or
    /// deleted part of the log, unless a repair has restored the message.
    fn report_orphaned_entry(
        &mut self,
        queue: &mut QueueBeforeAndAfterRecovery<'s>,
        entry: Unit,
        number: i64,
        queue_offset: i64,
    ) -> Result<(), ReadError> {
        let is_deleted = entry.offset < self.log_start;
        if is_deleted && self.skips_old_files {
            return Ok(());
        }
        let is_restored =
            self.recovered_log
                .has_restored_message(&queue.key, queue_offset, entry.offset)?;
        if is_restored && queue.recovered.number_of(entry.offset)?.is_some() {
            return Ok(());
        }
        let fate = if is_deleted {
            LossFate::Cleaned
        } else if self.recovered_log.contains_offset(entry.offset)
            && queue.recovered.number_of(entry.offset)?.is_some()
        {
            LossFate::Damaged
        } else {
            LossFate::Gone
        };
        self.report_loss_without_record(Loss {
            fate,
            evidence: LossEvidence::Unit,
            physical_offset: Some(entry.offset),
            damage_start: (self.corrupt.start_of_range_after(entry.offset)).filter(|_| !is_deleted),
            size: Some(pos_of(i64::from(entry.size))),
            place: queue.original.location(number),
            ..loss_without_details(&queue.key, queue_offset)
        });
        Ok(())
    }

    /// Notes the recovered entries that point into the log, but not to a valid message of their
    /// own. `min_offset` is the first queue offset that the broker serves.
    fn note_unverified_entries(
        &mut self,
        queue: &mut QueueBeforeAndAfterRecovery<'s>,
        min_offset: Option<i64>,
    ) -> Result<(), ReadError> {
        for number in queue.unverified_entries().into_iter().flatten() {
            let Some(entry) = queue.recovered.entry(number)? else {
                continue;
            };
            // The broker answers a read at log offset 0 even if retention has deleted that file.
            let is_served = match entry.offset {
                0 => min_offset.is_none_or(|min_offset| min_offset <= number),
                offset => offset >= self.log_start && entry.end() <= self.log_end,
            };
            if !is_served {
                continue;
            }
            // The running broker served an idle queue's expired entry in the same way.
            let has_expired = entry.offset == 0 && self.log_start > 0;
            if has_expired && queue.original.entry(number)? == Some(entry) {
                (self.defects.stuck_at_zero).get_or_insert_with(|| queue.key.clone());
                continue;
            }
            self.defects.add_unverified(&queue.key, number);
            if self.recovered_log.is_filler(entry)? {
                self.defects.add_filler(&queue.key);
            }
        }
        Ok(())
    }

    /// Notes the entries among the `served` ones that are empty or point past the end of the log.
    fn note_unindexed_entries(
        &mut self,
        queue: &mut QueueBeforeAndAfterRecovery<'s>,
        served: Range<i64>,
    ) -> Result<(), ReadError> {
        let indexed: Vec<_> = queue.recovered.ascending_entry_ranges().collect();
        // The entries of the log files that were left out are not indexed either.
        let mut next = match indexed.first() {
            _ if !self.skips_old_files => served.start,
            Some(first) => first.start,
            None => served.end.saturating_sub(1),
        };
        for run in indexed
            .into_iter()
            .chain(std::iter::once(served.end..served.end))
        {
            let gap = next.max(served.start)..run.start.min(served.end);
            for number in gap.take(MAX_UNINDEXED_ENTRIES) {
                let entry = queue.recovered.entry(number)?;
                if entry.is_none_or(|entry| entry.end() > self.log_end) {
                    self.defects.add_unverified(&queue.key, number);
                }
            }
            next = next.max(run.end);
        }
        Ok(())
    }

    /// Reports the messages between `last_known` and the next known message of the queue. They are
    /// known only from the gap in the queue offsets, and must have been in a corrupt range of the
    /// log. Without `last_known` the start of the gap is unknown, so nothing is reported.
    fn report_offset_gap(
        &mut self,
        queue: &mut QueueBeforeAndAfterRecovery<'s>,
        last_known: Option<KnownMessage>,
        next_queue_offset: i64,
        next_log_offset: i64,
    ) -> Result<(), ReadError> {
        let Some(last_known) = last_known else {
            return Ok(());
        };
        let gap = last_known.queue_offset.saturating_add(1)..next_queue_offset;
        let gap_len = gap.end.saturating_sub(gap.start);
        // If the corrupt ranges are too small to hold the skipped queue offsets, no message is
        // missing: the stored queue offset is corrupt.
        let corrupt_bytes = self.corrupt.bytes_between(
            last_known.end_log_offset.max(self.log_start),
            next_log_offset,
        );
        if gap.is_empty() || gap_len > corrupt_bytes / records::MIN_RECORD_SIZE {
            return Ok(());
        }

        // A repair may have restored some of the messages, so match them with the recovered entries
        // before that of the next known message. That entry is found by log offset, because a
        // recovery that skips a message shifts all later entries down by one.
        let end_number = queue
            .recovered
            .number_of(next_log_offset)?
            .unwrap_or(gap.end);
        let mut number = end_number.saturating_sub(gap_len);
        let precedes_gap = |entry: Unit| entry.offset < last_known.end_log_offset;
        for queue_offset in gap {
            while number < end_number && queue.recovered.entry(number)?.is_none_or(precedes_gap) {
                number = number.saturating_add(1);
            }
            if let Some(entry) = queue.recovered.entry(number)?
                && number < end_number
                && self.recovered_log.has_restored_message(
                    &queue.key,
                    queue_offset,
                    entry.offset,
                )?
            {
                number = number.saturating_add(1);
            } else {
                self.report_loss_without_record(Loss {
                    damage_start: self.corrupt.start_of_range_after(last_known.end_log_offset),
                    ..loss_without_details(&queue.key, queue_offset)
                });
            }
        }
        Ok(())
    }

    fn report_loss_without_record(&mut self, loss: Loss) {
        self.classifier.add(loss, None);
    }
}

/// Returns true if `entry` points into `plausible_offsets`, and before the queue's `next_entry`
/// unless that one is implausible. An entry that fails this test is corrupt.
fn is_in_log_order(entry: Unit, next_entry: Option<Unit>, plausible_offsets: Range<i64>) -> bool {
    plausible_offsets.contains(&entry.offset)
        && next_entry.is_none_or(|next| {
            entry.offset < next.offset || !plausible_offsets.contains(&next.offset)
        })
}

/// Returns true if a filler begins where `record` ends. Zeros in the record's last properties then
/// belong to the damage that an earlier repair bridged, and are no new loss.
fn is_followed_by_filler(original: &Store, record: &Record<'_>) -> Result<bool, ReadError> {
    let Location { file, offset, .. } = &record.place;
    let Some(data) = original.get(file) else {
        return Ok(false);
    };
    let mut window = ReadWindow::for_point_reads(&**data);
    let start = record.offset.saturating_sub(long_of(*offset));
    let next = records::read_record_at(&mut window, file, start, record.end());
    let next = next.map_err(|error| error.in_file(file.as_str()))?;
    Ok(next.is_some_and(|next| message::is_repair_filler(next.stored.sys_flag)))
}

/// Creates the loss of a message whose record is in the log. The caller sets its fate.
pub(crate) fn loss_of_record(queue: &QueueKey, queue_offset: i64, record: &Record<'_>) -> Loss {
    let properties = DispatchProperties::parse(record.properties);
    let text = |bytes: &[u8]| message::decode_text(bytes).into_owned();
    Loss {
        evidence: LossEvidence::Record,
        physical_offset: Some(record.offset),
        size: Some(pos_of(record.size)),
        store_timestamp: record.store_timestamp.filter(|time| *time > 0),
        keys: properties.keys_as_given().map(text),
        tag: properties.tags().map(text),
        uniq_key: properties.uniq_key().map(text),
        place: Some(record.place.clone()),
        ..loss_without_details(queue, queue_offset)
    }
}

/// Creates the loss of a message of which only the queue and the queue offset are known.
fn loss_without_details(queue: &QueueKey, queue_offset: i64) -> Loss {
    let slot = Slot::Queue {
        queue_id: queue.id,
        queue_offset,
    };
    Loss::bare(queue.topic.clone(), slot)
}
