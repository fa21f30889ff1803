//! Finds messages that the recovery scan accepted but that are in no queue when the broker is
//! ready.
//!
//! A cheap comparison comes first: the set of (log offset, queue offset) pairs that the scan saw,
//! against the queue entries that point into the same range of the log. That range is read again,
//! message by message, only if the two sets differ.

use super::{all_releases, releases_where, releases_with_rule};
use crate::format::consume_queue::{self, UNIT, UNIT_U64, Unit};
use crate::format::dledger;
use crate::format::layout::QueueKey;
use crate::former_messages::FormerMessages;
use crate::ids;
use crate::open::parts::is_for_batch_queue;
use crate::outlived_queues::OutlivedQueues;
use crate::release::{NormalDispatch, ReputStart, SupportedRelease};
use crate::rules;
use crate::startup::StartupContext;
use crate::startup::common::mapped_file_queue::MappedFile;
use crate::startup::common::observations::AffectedMessages;
use crate::startup::queues::consume_queues::ConsumeQueue;
use crate::startup::queues::unit_summary::QueueEntrySummary;
use crate::startup::record::check_message::RecordCheckResult;
use crate::startup::record::dispatch_request::{DispatchRequest, belongs_to_a_queue};
use crate::startup::record::entry_digest::QueueEntryDigest;
use crate::startup::record::log_scanner::LogScanner;
use crate::startup::recover::{RecoveryMode, ScannedFile};
use foldhash::HashMap;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Range, RangeInclusive};
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{java_div, java_rem, long_of, pos_of, usize_of};
use storescope_bytes::store::{ReadError, ReadWindow};
use storescope_model::result::outcome::{EndKind, StartupEnd};
use storescope_model::{Location, Rule};

/// The reason why a message is missing from its queue, or is at the wrong queue offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum UnqueuedReason {
    /// The message is the first one after the last queued message. After a clean shutdown, dispatch
    /// skips exactly this message.
    FirstSkipped,
    /// The message follows the last queued message, and this release dispatches nothing after a
    /// clean shutdown.
    NeverDispatched,
    /// Another queue points to a later commit log offset. Dispatch resumes only from that offset,
    /// so it skips this message.
    OtherQueueAhead,
    /// The message was dispatched, but the queue rejected it as a duplicate or because another
    /// entry has its slot.
    Refused,
    /// The message is after `confirmOffset`, and `duplicationEnable` is set.
    HeldBack,
    /// Dispatch hangs before it reaches the message.
    NotReached,
    /// The message is in its queue, but not at the queue offset that is stored in the message's
    /// header.
    Misplaced,
    /// The message's queue will assign the same queue offset to the next new message.
    OffsetReused,
    /// The message is in DLedger's log, and dispatch skips it or resumes after it.
    DLedger,
}

impl UnqueuedReason {
    /// Returns the id of the finding.
    pub fn id(self) -> &'static str {
        match self {
            Self::FirstSkipped => ids::HAZARD_LEFT_OUT,
            Self::NeverDispatched => ids::HAZARD_LAG_STAYS,
            Self::OtherQueueAhead => ids::HAZARD_OTHER_QUEUE_AHEAD,
            Self::Refused => ids::HAZARD_REFUSED,
            Self::HeldBack => ids::HAZARD_HELD_BACK,
            Self::NotReached => ids::HAZARD_NOT_REACHED,
            Self::Misplaced => ids::HAZARD_MISPLACED,
            Self::OffsetReused => ids::HAZARD_OFFSET_AGAIN,
            Self::DLedger => ids::DLEDGER_UNQUEUED,
        }
    }

    /// Returns the branches of the broker's recovery code that can leave a message out of its queue
    /// for this reason, the most likely first.
    pub fn rules(self) -> Vec<&'static Rule> {
        match self {
            Self::FirstSkipped => vec![&rules::SCAN_BEHIND_QUEUES, &rules::REPUT_FROM_CONFIRM],
            Self::NeverDispatched => vec![&rules::REPUT_FROM_CONFIRM, &rules::REPUT_FROM_END],
            Self::OtherQueueAhead => vec![&rules::REPUT_FROM, &rules::REPUT_FROM_CONFIRM],
            Self::Refused => vec![
                &rules::DISPATCH_NO_FILE,
                &rules::DISPATCH_REPEATED,
                &rules::DISPATCH_PLACE_TAKEN,
            ],
            Self::HeldBack => vec![&rules::SCAN_DUPLICATION, &rules::SCAN_UNCONFIRMED],
            Self::NotReached => vec![
                &rules::REPUT_NO_DATA,
                &rules::REPUT_ROUND,
                &rules::REPUT_DUPLICATION,
                &rules::REPUT_DIES,
            ],
            Self::Misplaced => vec![&rules::DISPATCH_OUT_OF_ORDER, &rules::QUEUE_CUT],
            Self::OffsetReused => vec![&rules::QUEUE_TABLE],
            Self::DLedger => vec![
                &rules::DLEDGER_SKIPPED,
                &rules::DLEDGER_QUEUES_SHORT,
                &rules::DLEDGER_REPUT_FROM,
                &rules::REPUT_FROM,
            ],
        }
    }

    /// Returns the tested releases in which a message can be unqueued for this reason.
    pub fn releases(self) -> Vec<SupportedRelease> {
        match self {
            Self::FirstSkipped => releases_where(|known| {
                known.policy().normal_dispatch == NormalDispatch::BehindQueues
            }),
            Self::NeverDispatched => releases_where(|known| {
                let policy = known.policy();
                policy.normal_dispatch == NormalDispatch::Nothing
                    && policy.reput_start != ReputStart::FurthestQueue
            }),
            Self::DLedger => releases_with_rule(&rules::DLEDGER_FILES),
            Self::NotReached => releases_with_rule(&rules::REPUT_NO_DATA),
            Self::OtherQueueAhead
            | Self::Refused
            | Self::HeldBack
            | Self::Misplaced
            | Self::OffsetReused => all_releases(),
        }
    }
}

/// The messages that are unqueued for one [`UnqueuedReason`], and their queues.
#[derive(Default)]
pub struct UnqueuedMessages {
    pub messages: AffectedMessages,
    pub queues: BTreeSet<String>,
}

/// All unqueued messages, grouped by reason.
#[derive(Default)]
pub struct UnqueuedByReason {
    groups: BTreeMap<UnqueuedReason, UnqueuedMessages>,
    last_by_queue: BTreeMap<String, LastUnqueuedMessage>,
    /// The topics whose batch queues the input lacks. Their messages are in no group.
    pub batch_topics: BTreeSet<String>,
}

impl UnqueuedByReason {
    /// Returns each reason with its messages. The caller reports one finding for each.
    pub fn into_findings(self) -> impl Iterator<Item = (UnqueuedReason, UnqueuedMessages)> {
        self.groups.into_iter()
    }

    /// Adds a missing or misplaced message, and tracks the last such message of its queue.
    fn add_message(&mut self, reason: UnqueuedReason, message: ScannedMessage<'_>) {
        let queue = message.queue();
        self.add_to_group(reason, &queue, message.offset, || message.place.clone());
        let queue_offset = message.request.queue_offset;
        let previous = self.last_by_queue.get(&queue);
        if previous.is_none_or(|previous| previous.queue_offset <= queue_offset) {
            let last = LastUnqueuedMessage {
                queue_offset,
                log_offset: message.offset,
                location: message.place,
            };
            self.last_by_queue.insert(queue, last);
        }
    }

    /// Adds the last unqueued message of each queue that will assign its queue offset again.
    fn add_reused_offsets(&mut self, broker: &StartupContext<'_>) {
        for (queue, last) in std::mem::take(&mut self.last_by_queue) {
            if next_queue_offset(broker, &queue) <= last.queue_offset {
                let reason = UnqueuedReason::OffsetReused;
                self.add_to_group(reason, &queue, last.log_offset, || last.location);
            }
        }
    }

    fn add_to_group(
        &mut self,
        reason: UnqueuedReason,
        queue: &str,
        offset: i64,
        place: impl FnOnce() -> Location,
    ) {
        let group = self.groups.entry(reason).or_default();
        group.messages.add(offset, place);
        if !group.queues.contains(queue) {
            group.queues.insert(queue.to_owned());
        }
    }
}

/// A message that the recovery scan accepted.
struct ScannedMessage<'r> {
    /// The commit log offset.
    offset: i64,
    place: Location,
    request: &'r DispatchRequest,
    topic: &'r str,
}

impl ScannedMessage<'_> {
    /// Returns the message's queue in the form `topic/id`.
    fn queue(&self) -> String {
        format!("{}/{}", self.topic, self.request.queue_id)
    }

    fn key(&self) -> QueueKey {
        QueueKey {
            topic: self.topic.to_owned(),
            id: self.request.queue_id,
        }
    }
}

/// The missing or misplaced message with the highest queue offset in its queue.
struct LastUnqueuedMessage {
    queue_offset: i64,
    log_offset: i64,
    location: Location,
}

/// Compares the scanned messages with the recovered queues, and returns those that are missing or
/// misplaced.
pub fn find_unqueued(
    broker: &StartupContext<'_>,
    end: &StartupEnd,
) -> Result<UnqueuedByReason, ReadError> {
    let mut unqueued = UnqueuedByReason::default();
    let scan = &broker.scan;
    let (Some(first_file), Some(scan_end)) = (scan.files.first(), scan.end()) else {
        return Ok(unqueued);
    };
    let mut queues = RecoveredQueueReader::new(broker);
    let scanned_range = first_file.from..scan_end;
    // Stop early if the queues have exactly the entries that the scan expects. DLedger's recovery
    // scan decodes no messages, so with DLedger the expected entries are unknown.
    if broker.dledger.is_none()
        && queues.digest_of_entries_into_range(&scanned_range)? == scan.to_be_queued
    {
        return Ok(unqueued);
    }

    // The messages before a queue begins again are those of a deleted topic, and only some messages
    // show that their topic has batch queues. Both show only after others were counted, so the
    // count is then repeated without them.
    let (mut restarts, mut batch_topics) = (BTreeMap::new(), BTreeSet::new());
    unqueued = collect_unqueued(broker, end, &mut queues, &mut restarts, &mut batch_topics)?;
    if !restarts.is_empty() || !batch_topics.is_empty() {
        unqueued = collect_unqueued(broker, end, &mut queues, &mut restarts, &mut batch_topics)?;
    }
    unqueued.batch_topics = batch_topics;
    // Only a broker that has started assigns queue offsets to new messages.
    if end.kind == EndKind::Started {
        unqueued.add_reused_offsets(broker);
    }
    Ok(unqueued)
}

/// Compares each scanned message with its queue. `restarts` has the log offset at which a queue
/// begins again after unqueued messages. Those are skipped, and further restarts are added. The
/// same holds for the `batch_topics`.
fn collect_unqueued(
    broker: &StartupContext<'_>,
    end: &StartupEnd,
    queues: &mut RecoveredQueueReader<'_, '_>,
    restarts: &mut BTreeMap<String, i64>,
    batch_topics: &mut BTreeSet<String>,
) -> Result<UnqueuedByReason, ReadError> {
    let mut unqueued = UnqueuedByReason::default();
    let mut former = FormerMessages::new(broker.store, broker.settings.release)?;
    let mut outlived = OutlivedQueues::new(broker.store, broker.settings, &former.history);
    for_each_scanned_message(broker, |message| {
        if batch_topics.contains(message.topic) {
            return Ok(());
        }
        if is_for_batch_queue(broker.store, message.topic, message.request.sys_flag) {
            batch_topics.insert(message.topic.to_owned());
            return Ok(());
        }
        let reason = match queues.match_entry(&message)? {
            EntryMatch::AtQueueOffset => {
                if message.request.queue_offset == 0
                    && unqueued.last_by_queue.contains_key(&message.queue())
                {
                    restarts.insert(message.queue(), message.offset);
                }
                return Ok(());
            }
            EntryMatch::Nowhere
                if former.is_deleted(
                    message.topic,
                    message.offset,
                    Some(message.request.store_timestamp),
                )? =>
            {
                return Ok(());
            }
            _ if outlived.hides(
                &message.key(),
                message.request.queue_offset,
                message.offset,
            )? =>
            {
                return Ok(());
            }
            EntryMatch::Elsewhere => UnqueuedReason::Misplaced,
            EntryMatch::Nowhere if restarts.get(&message.queue()) > Some(&message.offset) => {
                return Ok(());
            }
            EntryMatch::Nowhere => unqueued_reason(broker, end, message.offset),
        };
        unqueued.add_message(reason, message);
        Ok(())
    })?;
    Ok(unqueued)
}

/// Returns the queue offset that the broker will assign to the next message of `queue`, which has
/// the form `topic/id`.
fn next_queue_offset(broker: &StartupContext<'_>, queue: &str) -> i64 {
    let key = queue
        .rsplit_once('/')
        .map_or_else(String::new, |(topic, id)| format!("{topic}-{id}"));
    broker.queues.next_offsets.get(&key).copied().unwrap_or(0)
}

/// Returns why the scanned message at the log offset `offset` ends up in no queue.
fn unqueued_reason(broker: &StartupContext<'_>, end: &StartupEnd, offset: i64) -> UnqueuedReason {
    if broker.dledger.is_some() {
        return UnqueuedReason::DLedger;
    }
    let reput_from = broker.reput.offset;
    if end.kind == EndKind::Hangs && reput_from.is_some_and(|from| offset >= from) {
        return UnqueuedReason::NotReached;
    }
    // After a crash the scan itself dispatches the messages that it accepts.
    if broker.scan.mode != Some(RecoveryMode::Normal) {
        return if broker.settings.duplication_enable {
            UnqueuedReason::HeldBack
        } else {
            UnqueuedReason::Refused
        };
    }
    // After a clean shutdown, dispatch resumes at the highest log offset in any queue.
    let dispatch_from = broker.observations.dispatch_from;
    if offset < dispatch_from {
        return UnqueuedReason::OtherQueueAhead;
    }
    let policy = broker.settings.release.policy();
    match policy.normal_dispatch {
        NormalDispatch::BehindQueues if offset == dispatch_from => UnqueuedReason::FirstSkipped,
        NormalDispatch::Nothing if policy.reput_start != ReputStart::FurthestQueue => {
            UnqueuedReason::NeverDispatched
        }
        _ => UnqueuedReason::Refused,
    }
}

/// Rereads the messages that the scan accepted, and visits those that belong to a queue.
fn for_each_scanned_message(
    broker: &StartupContext<'_>,
    mut visit: impl FnMut(ScannedMessage<'_>) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    broker
        .scan
        .files
        .iter()
        .try_for_each(|file| for_each_message_in_file(broker, file, &mut visit))
}

/// Rereads the part of a log file that recovery keeps, and visits the messages that belong to a
/// queue.
fn for_each_message_in_file(
    broker: &StartupContext<'_>,
    file: &ScannedFile,
    visit: &mut impl FnMut(ScannedMessage<'_>) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    let Some(data) = broker.store.get(&file.path) else {
        return Ok(());
    };
    // The recovery scan has accepted these messages, so their checksums are not verified here.
    let check_crc = false;
    let read_body = true;
    let options = broker.record_validation_options(check_crc, read_body);
    let kept_bytes = file.kept_bytes(broker.scan.end());
    let mut scanner = LogScanner::new(&**data, 0..kept_bytes);
    let mut position = 0u64;
    let mut dledger_entry_end = None;
    while position < kept_bytes {
        if broker.settings.dledger_commit_log {
            let header = scanner.window.bytes_at(position, dledger::HEADER)?;
            if let Some(entry) = dledger::parse_valid_entry_header(header) {
                dledger_entry_end = Some(position.saturating_add(pos_of(entry.size.into())));
                position = position.saturating_add(dledger::BODY_AT);
                continue;
            }
        }
        let (RecordCheckResult::Message(request), bytes) = scanner.check_at(position, &options)?
        else {
            // A DLedger entry need not hold a message. Any other bytes can fail here only if the
            // recovery scan was simulated with one of its checks disabled.
            match dledger_entry_end {
                Some(entry_end) if entry_end > position => {
                    position = entry_end;
                    continue;
                }
                _ => break,
            }
        };
        let length = pos_of(i64::from(request.msg_size));
        let topic = request.topic(bytes);
        if belongs_to_a_queue(&request) && !broker.special_queues.is_unsimulated(&topic) {
            visit(ScannedMessage {
                offset: file.from.wrapping_add(long_of(position)),
                place: Location::before(&file.path, position, length),
                topic: &topic,
                request: &request,
            })?;
        }
        position = position.saturating_add(length.max(1));
    }
    Ok(())
}

enum EntryMatch {
    AtQueueOffset,
    Elsewhere,
    Nowhere,
}

/// Returns false for an entry without a size, and for the blanks that pad the front of a queue.
#[inline]
fn points_to_a_message(entry: Unit) -> bool {
    entry.size > 0 && entry != Unit::BLANK
}

/// Returns the file of `queue` whose written part contains `byte_offset`, with its index.
fn file_with_written_byte(queue: &ConsumeQueue, byte_offset: i64) -> Option<(usize, &MappedFile)> {
    let files = &queue.files.files;
    let contains_offset = |file: &MappedFile| {
        // Integer overflow can make the write position negative.
        let wrote = i64::from(file.wrote.max(0));
        (file.from..file.from.saturating_add(wrote)).contains(&byte_offset)
    };
    // Try first the file that would hold the byte if all files were contiguous, which is the usual
    // case.
    let queue_start = files.first().map_or(0, |file| file.from);
    let file_size = i64::from(queue.files.file_size).max(1);
    if let Ok(index) = usize::try_from(java_div(byte_offset.wrapping_sub(queue_start), file_size))
        && let Some(file) = files.get(index)
        && contains_offset(file)
    {
        return Some((index, file));
    }
    files
        .iter()
        .enumerate()
        .find(|(_, file)| contains_offset(file))
}

/// Reads single entries of the recovered queues.
pub struct RecoveredQueueReader<'b, 's> {
    broker: &'b StartupContext<'s>,
    /// For each queue and kind of look-up, the index of the file read last, and a window on it.
    windows: HashMap<(usize, Lookup), (usize, ReadWindow<'b>)>,
    /// For each queue, the last observed difference between an entry's position in the queue and
    /// the queue offset stored in its message.
    shifts: HashMap<usize, i64>,
    /// For each queue, the result of the last search, and the log offsets for which it holds.
    last_searches: HashMap<usize, (RangeInclusive<i64>, i64)>,
}

/// In a shifted queue, these alternate between two places, and would refill a shared window for
/// each message.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Lookup {
    AtQueueOffset,
    Elsewhere,
}

impl<'b, 's> RecoveredQueueReader<'b, 's> {
    /// Creates a reader for the queues of `broker`.
    pub fn new(broker: &'b StartupContext<'s>) -> Self {
        Self {
            broker,
            windows: HashMap::default(),
            shifts: HashMap::default(),
            last_searches: HashMap::default(),
        }
    }

    /// Returns an order-independent hash of the queue entries that point into a range of the commit
    /// log.
    fn digest_of_entries_into_range(
        &self,
        log_range: &Range<i64>,
    ) -> Result<QueueEntryDigest, ReadError> {
        let mut digest = QueueEntryDigest::default();
        for queue_index in 0..self.broker.queues.len() {
            self.add_entries_to_digest(&mut digest, queue_index, log_range)?;
        }
        Ok(digest)
    }

    /// Adds the entries of a queue that point into `log_range`. It visits the files from the last
    /// one back to the first that also points before that range.
    fn add_entries_to_digest(
        &self,
        digest: &mut QueueEntryDigest,
        queue_index: usize,
        log_range: &Range<i64>,
    ) -> Result<(), ReadError> {
        let Some(queue) = self.broker.queues.get(queue_index) else {
            return Ok(());
        };
        let readable = self.entry_range(queue_index);
        let is_before = |summary: &QueueEntrySummary| summary.furthest < log_range.start;
        let is_inside = |offsets: Range<i64>, summary: &QueueEntrySummary| {
            (readable.start <= offsets.start && offsets.end <= readable.end)
                && (log_range.start <= summary.nearest && summary.furthest < log_range.end)
        };
        for file in queue.files.files.iter().rev() {
            // The broker cannot find the entries of a file whose name is not that of an entry.
            if java_rem(file.from, UNIT.into()) != 0 {
                continue;
            }
            let mut reaches_start = false;
            queue.summarized(file, &self.broker.disk).for_each_summary(
                pos_of(file.wrote.into()),
                |offsets, summary| is_before(summary) || is_inside(offsets, summary),
                |offsets, summary| {
                    reaches_start |= is_before(summary);
                    if is_inside(offsets, summary) {
                        digest.merge(summary.places);
                    }
                },
            )?;
            if reaches_start {
                break;
            }
        }
        Ok(())
    }

    /// Returns the first entry of the last file of a queue, if that file has one.
    pub fn first_entry_of_last_file(
        &mut self,
        queue_index: usize,
    ) -> Result<Option<Unit>, ReadError> {
        let queue = self.broker.queues.get(queue_index);
        let last = queue.and_then(|queue| queue.files.files.last());
        let Some(last) = last.filter(|last| last.wrote >= UNIT) else {
            return Ok(None);
        };
        self.read_queue_entry(
            queue_index,
            java_div(last.from, i64::from(UNIT)),
            Lookup::AtQueueOffset,
        )
    }

    /// Returns the queue offsets that a queue holds.
    fn entry_range(&self, queue_index: usize) -> Range<i64> {
        self.broker.queues.get(queue_index).map_or(0..0, |queue| {
            let first = java_div(queue.files.min_offset().max(0), i64::from(UNIT));
            first..queue.max_offset_in_queue()
        })
    }

    /// Finds the recovered queue entry that points to a message. It tries the message's own queue
    /// offset, then the queue's last known shift, and only then searches the queue.
    fn match_entry(&mut self, message: &ScannedMessage<'_>) -> Result<EntryMatch, ReadError> {
        let ScannedMessage { request, topic, .. } = message;
        let Some(queue_index) = self.broker.queues.find(topic.as_bytes(), request.queue_id) else {
            return Ok(EntryMatch::Nowhere);
        };
        if self.entry_points_to(queue_index, request.queue_offset, request)? {
            return Ok(EntryMatch::AtQueueOffset);
        }
        if let Some(shift) = self.shifts.get(&queue_index) {
            let shifted_offset = request.queue_offset.wrapping_add(*shift);
            if self.entry_points_to(queue_index, shifted_offset, request)? {
                return Ok(EntryMatch::Elsewhere);
            }
        }
        let queue_offsets = self.entry_range(queue_index);
        let candidate = self.first_entry_from_log_offset(queue_index, request.commit_log_offset)?;
        if candidate < queue_offsets.end && self.entry_points_to(queue_index, candidate, request)? {
            let shift = candidate.wrapping_sub(request.queue_offset);
            self.shifts.insert(queue_index, shift);
            return Ok(EntryMatch::Elsewhere);
        }
        Ok(EntryMatch::Nowhere)
    }

    /// Returns true if the entry at `queue_offset` has the log offset and the size of `message`.
    fn entry_points_to(
        &mut self,
        queue_index: usize,
        queue_offset: i64,
        message: &DispatchRequest,
    ) -> Result<bool, ReadError> {
        let lookup = if queue_offset == message.queue_offset {
            Lookup::AtQueueOffset
        } else {
            Lookup::Elsewhere
        };
        let entry = self.read_queue_entry(queue_index, queue_offset, lookup)?;
        Ok(entry.is_some_and(|entry| {
            entry.offset == message.commit_log_offset && entry.size == message.msg_size
        }))
    }

    /// Finds by binary search the first entry that points at or after `log_offset`. Entries are in
    /// log order.
    fn first_entry_from_log_offset(
        &mut self,
        queue_index: usize,
        log_offset: i64,
    ) -> Result<i64, ReadError> {
        if let Some((log_offsets, found)) = self.last_searches.get(&queue_index)
            && log_offsets.contains(&log_offset)
        {
            return Ok(*found);
        }
        let mut range = self.entry_range(queue_index);
        let mut holds_until = i64::MAX;
        while !range.is_empty() {
            let middle = range.start.midpoint(range.end);
            match self.read_queue_entry(queue_index, middle, Lookup::Elsewhere)? {
                Some(entry) if entry.offset >= log_offset && points_to_a_message(entry) => {
                    holds_until = holds_until.min(entry.offset);
                    range.end = middle;
                }
                _ => range.start = middle.saturating_add(1),
            }
        }
        let search = (log_offset..=holds_until, range.start);
        self.last_searches.insert(queue_index, search);
        Ok(range.start)
    }

    /// Reads the entry at `queue_offset`, or returns `None` if it is not written.
    fn read_queue_entry(
        &mut self,
        queue_index: usize,
        queue_offset: i64,
        lookup: Lookup,
    ) -> Result<Option<Unit>, ReadError> {
        let Some(queue) = self.broker.queues.get(queue_index) else {
            return Ok(None);
        };
        let byte_offset = queue_offset.wrapping_mul(i64::from(UNIT));
        let Some((file_index, file)) = file_with_written_byte(queue, byte_offset) else {
            return Ok(None);
        };
        let disk = &self.broker.disk;
        let queue_count = self.broker.queues.len();
        let open = || ReadWindow::with_share_of_memory_budget(disk.reader(file.file), queue_count);
        let (open_file_index, window) = self
            .windows
            .entry((queue_index, lookup))
            .or_insert_with(|| (file_index, open()));
        if *open_file_index != file_index {
            *open_file_index = file_index;
            *window = open();
        }
        let position = pos_of(byte_offset.wrapping_sub(file.from));
        let bytes = window.bytes_at(position, usize_of(UNIT_U64))?;
        // Parsing fails only if the file ends inside the entry.
        Ok(consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()).ok())
    }
}
