//! Finds messages that the recovery scan accepted but that are in no queue when the broker is
//! ready.
//!
//! A cheap comparison comes first: the set of (log offset, queue offset) pairs that the scan saw,
//! against the queue entries that point into the same range of the log. That range is read again,
//! message by message, only if the two sets differ.

use super::{all_releases, releases_where, releases_with_rule};
use crate::decode::Cursor;
use crate::decode::num::{java_div, long_of, pos_of, usize_of};
use crate::recovery::result::outcome::{EndKind, StartupEnd};
use crate::recovery::{Location, Rule};
use crate::rocketmq::format::consume_queue::{self, UNIT, UNIT_U64, Unit};
use crate::rocketmq::format::dledger;
use crate::rocketmq::ids;
use crate::rocketmq::release::{NormalDispatch, ReputStart, SupportedRelease};
use crate::rocketmq::rules;
use crate::rocketmq::startup::StartupContext;
use crate::rocketmq::startup::common::mapped_file_queue::MappedFile;
use crate::rocketmq::startup::common::observations::{AffectedMessages, QueueEntryDigest};
use crate::rocketmq::startup::queues::consume_queues::QueueEntryReader;
use crate::rocketmq::startup::record::check_message::RecordCheckResult;
use crate::rocketmq::startup::record::dispatch_request::{DispatchRequest, belongs_to_a_queue};
use crate::rocketmq::startup::record::log_scanner::LogScanner;
use crate::rocketmq::startup::recover::RecoveryMode;
use crate::store::{ReadError, ReadWindow};
use foldhash::HashMap;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// The reason why a message is missing from its queue, or is at the wrong queue offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum UnqueuedReason {
    /// The message is the first one after the last queued message. After a clean shutdown, dispatch
    /// skips exactly this message.
    LeftOut,
    /// The message follows the last queued message, and this release dispatches nothing after a
    /// clean shutdown.
    LagStays,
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
    OffsetAgain,
    /// The message is in DLedger's log, and dispatch skips it or resumes after it.
    DLedger,
}

impl UnqueuedReason {
    /// Returns the id of the finding.
    pub fn id(self) -> &'static str {
        match self {
            Self::LeftOut => ids::HAZARD_LEFT_OUT,
            Self::LagStays => ids::HAZARD_LAG_STAYS,
            Self::OtherQueueAhead => ids::HAZARD_OTHER_QUEUE_AHEAD,
            Self::Refused => ids::HAZARD_REFUSED,
            Self::HeldBack => ids::HAZARD_HELD_BACK,
            Self::NotReached => ids::HAZARD_NOT_REACHED,
            Self::Misplaced => ids::HAZARD_MISPLACED,
            Self::OffsetAgain => ids::HAZARD_OFFSET_AGAIN,
            Self::DLedger => ids::DLEDGER_UNQUEUED,
        }
    }

    /// Returns the branches of the broker's recovery code that can leave a message out of its queue
    /// for this reason, the most likely first.
    pub fn rules(self) -> Vec<&'static Rule> {
        match self {
            Self::LeftOut => vec![&rules::SCAN_BEHIND_QUEUES, &rules::REPUT_FROM_CONFIRM],
            Self::LagStays => vec![&rules::REPUT_FROM_CONFIRM, &rules::REPUT_FROM_END],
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
            Self::OffsetAgain => vec![&rules::QUEUE_TABLE],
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
            Self::LeftOut => releases_where(|known| {
                known.policy().normal_dispatch == NormalDispatch::BehindQueues
            }),
            Self::LagStays => releases_where(|known| {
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
            | Self::OffsetAgain => all_releases(),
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
pub struct UnqueuedByReason(BTreeMap<UnqueuedReason, UnqueuedMessages>);

impl UnqueuedByReason {
    /// Returns each reason with its messages. The caller reports one finding for each.
    pub fn into_findings(self) -> impl Iterator<Item = (UnqueuedReason, UnqueuedMessages)> {
        self.0.into_iter()
    }

    fn add(
        &mut self,
        reason: UnqueuedReason,
        queue: &str,
        offset: i64,
        place: impl FnOnce() -> Location,
    ) {
        let group = self.0.entry(reason).or_default();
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

/// Compares the scanned messages with the recovered queues, and returns those that are missing or
/// misplaced.
pub fn find_unqueued(
    broker: &StartupContext<'_>,
    end: &StartupEnd,
) -> Result<UnqueuedByReason, ReadError> {
    let mut unqueued = UnqueuedByReason::default();
    let scan = &broker.scan;
    let (Some(first), Some(to)) = (scan.files.first(), scan.end()) else {
        return Ok(unqueued);
    };
    let mut queues = RecoveredQueueReader::new(broker);
    let scanned = first.from..to;
    // Stop early if the queues have exactly the entries that the scan expects. DLedger's recovery
    // scan decodes no messages, so with DLedger the expected entries are unknown.
    if broker.dledger.is_none()
        && queues.digest_of_entries_into_range(&scanned)? == scan.to_be_queued
    {
        return Ok(unqueued);
    }
    // For each queue, the missing or misplaced message with the highest queue offset.
    let mut furthest: BTreeMap<String, (i64, i64, Location)> = BTreeMap::new();
    for_each_scanned_message(broker, |message| {
        let request = message.request;
        let reason = match queues.match_entry(&message)? {
            EntryMatch::AtQueueOffset => return Ok(()),
            EntryMatch::Elsewhere => UnqueuedReason::Misplaced,
            EntryMatch::Nowhere => unqueued_reason(broker, end, message.offset),
        };
        let queue = format!("{}/{}", message.topic, request.queue_id);
        unqueued.add(reason, &queue, message.offset, || message.place.clone());
        let last = (request.queue_offset, message.offset, message.place);
        furthest
            .entry(queue)
            .and_modify(|known| {
                if known.0 <= last.0 {
                    *known = last.clone();
                }
            })
            .or_insert(last);
        Ok(())
    })?;
    if end.kind == EndKind::Started {
        for (queue, (queue_offset, offset, place)) in furthest {
            let key = queue.rsplit_once('/');
            let key = key.map_or_else(String::new, |(topic, id)| format!("{topic}-{id}"));
            let next = broker.topic_queue_table.get(&key).copied().unwrap_or(0);
            if next <= queue_offset {
                unqueued.add(UnqueuedReason::OffsetAgain, &queue, offset, || place);
            }
        }
    }
    Ok(unqueued)
}

/// Returns why the scanned message at the log offset `offset` ends up in no queue.
fn unqueued_reason(broker: &StartupContext<'_>, end: &StartupEnd, offset: i64) -> UnqueuedReason {
    if broker.dledger.is_some() {
        return UnqueuedReason::DLedger;
    }
    let reput_from = broker.observations.reput_from;
    if end.kind == EndKind::Hangs && reput_from.is_some_and(|from| offset >= from) {
        return UnqueuedReason::NotReached;
    }
    let policy = broker.settings.release.policy();
    let queues_max = broker.observations.dispatch_from;
    let is_after_queues = offset >= queues_max;
    match (broker.scan.mode, policy.normal_dispatch) {
        (Some(RecoveryMode::Abnormal) | None, _) if broker.settings.duplication_enable => {
            UnqueuedReason::HeldBack
        }
        (Some(RecoveryMode::Abnormal) | None, _) => UnqueuedReason::Refused,
        (Some(RecoveryMode::Normal), _) if !is_after_queues => UnqueuedReason::OtherQueueAhead,
        (Some(RecoveryMode::Normal), NormalDispatch::BehindQueues) if offset == queues_max => {
            UnqueuedReason::LeftOut
        }
        (Some(RecoveryMode::Normal), NormalDispatch::Nothing)
            if policy.reput_start != ReputStart::FurthestQueue =>
        {
            UnqueuedReason::LagStays
        }
        (Some(RecoveryMode::Normal), _) => UnqueuedReason::Refused,
    }
}

/// Rereads the messages that the scan accepted, and visits those that belong to a queue.
fn for_each_scanned_message(
    broker: &StartupContext<'_>,
    mut visit: impl FnMut(ScannedMessage<'_>) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    for scanned in &broker.scan.files {
        let Some(file) = broker.store.get(&scanned.path) else {
            continue;
        };
        let good = scanned.kept_bytes(broker.scan.end());
        let mut scanner = LogScanner::new(&**file, 0..good);
        let check = broker.record_validation_options(false, true);
        let mut at = 0;
        // The end of the current DLedger entry, which need not hold a message.
        let mut entry_end = None;
        while at < good {
            if broker.settings.dledger_commit_log
                && let Some(entry) =
                    dledger::parse_valid_entry_header(scanner.window.bytes_at(at, dledger::HEADER)?)
            {
                entry_end = Some(at.saturating_add(pos_of(entry.size.into())));
                at = at.saturating_add(dledger::BODY_AT);
                continue;
            }
            let (request, bytes) = match scanner.check_at(at, &check)? {
                (RecordCheckResult::Message(request), bytes) => (request, bytes),
                _ if let Some(end) = entry_end.filter(|end| *end > at) => {
                    at = end;
                    continue;
                }
                // The recovery scan accepted these bytes. They can fail here only if that scan was
                // simulated with one of its checks disabled.
                _ => break,
            };
            let length = pos_of(i64::from(request.msg_size));
            let topic = request.topic(bytes);
            if belongs_to_a_queue(&request) && !broker.special_queues.is_unsimulated(&topic) {
                visit(ScannedMessage {
                    offset: scanned.from.wrapping_add(long_of(at)),
                    place: Location::before(&scanned.path, at, length),
                    topic: &topic,
                    request: &request,
                })?;
            }
            at = at.saturating_add(length.max(1));
        }
    }
    Ok(())
}

enum EntryMatch {
    AtQueueOffset,
    Elsewhere,
    Nowhere,
}

/// Returns the number of the first entry that begins at or after a byte offset of a queue.
fn first_entry_at_or_after(place: i64) -> i64 {
    let unit = i64::from(UNIT);
    java_div(place.saturating_add(unit).saturating_sub(1), unit)
}

/// Reads single entries of the recovered queues.
pub struct RecoveredQueueReader<'b, 's> {
    broker: &'b StartupContext<'s>,
    /// For each queue, the file that was read last.
    windows: HashMap<usize, (usize, ReadWindow<'b>)>,
    /// For each queue, the last observed difference between an entry's position in the queue and
    /// the queue offset stored in its message.
    shifts: HashMap<usize, i64>,
}

impl<'b, 's> RecoveredQueueReader<'b, 's> {
    /// Creates a reader for the queues of `broker`.
    pub fn new(broker: &'b StartupContext<'s>) -> Self {
        Self {
            broker,
            windows: HashMap::default(),
            shifts: HashMap::default(),
        }
    }

    /// Returns an order-independent hash of the queue entries that point into a range of the commit
    /// log.
    fn digest_of_entries_into_range(
        &mut self,
        log: &Range<i64>,
    ) -> Result<QueueEntryDigest, ReadError> {
        let mut digest = QueueEntryDigest::default();
        for no in 0..self.broker.queues.len() {
            let (begin, end) = self.entry_range(no);
            let Some(queue) = self.broker.queues.get(no) else {
                continue;
            };
            let queue_hash = QueueEntryDigest::queue_hash(queue.key.topic.as_bytes(), queue.key.id);
            let known = queue.count_cached_entries_from_offset(log.start, &self.broker.disk);
            let mut next = match begin.saturating_add(known) == end {
                true => begin,
                false => self.first_entry_from_log_offset(no, log.start, begin..end)?,
            };
            'files: for file in &queue.files.files {
                next = next.max(first_entry_at_or_after(file.from));
                let file_end =
                    first_entry_at_or_after(file.from.saturating_add(i64::from(file.wrote)));
                if next.checked_mul(i64::from(UNIT)) == Some(file.from)
                    && let Some(front) =
                        queue.cached_summary_if_before_offset(log.end, file.file, &self.broker.disk)
                    && next.saturating_add(front.units.into()) <= end.min(file_end)
                {
                    digest.merge(front.places);
                    next = next.saturating_add(front.units.into());
                }
                let mut units = QueueEntryReader::new(self.broker.disk.reader(file.file));
                let at = next.saturating_mul(i64::from(UNIT));
                units.at = pos_of(at.saturating_sub(file.from));
                while next < end.min(file_end)
                    && let Some(unit) = units.next()?
                {
                    if unit.offset >= log.end {
                        break 'files;
                    }
                    if unit.size > 0 && unit != Unit::BLANK {
                        digest.add(queue_hash, next, unit.offset);
                    }
                    next = next.saturating_add(1);
                }
            }
        }
        Ok(digest)
    }

    /// Returns the first entry of the last file of queue `no`, if that file has one.
    pub fn first_entry_of_last_file(&mut self, no: usize) -> Result<Option<Unit>, ReadError> {
        let queue = self.broker.queues.get(no);
        let last = queue.and_then(|queue| queue.files.files.last());
        let Some(last) = last.filter(|last| last.wrote >= UNIT) else {
            return Ok(None);
        };
        self.read_queue_entry(no, java_div(last.from, i64::from(UNIT)))
    }

    /// Returns the queue offsets that the queue `no` holds, as the first one and the exclusive end.
    fn entry_range(&self, no: usize) -> (i64, i64) {
        self.broker.queues.get(no).map_or((0, 0), |queue| {
            let first = java_div(queue.files.min_offset().max(0), i64::from(UNIT));
            (first, queue.max_offset_in_queue())
        })
    }

    /// Finds the recovered queue entry that points to a message. It tries the message's own queue
    /// offset, then the queue's last known shift, and only then searches the queue.
    fn match_entry(&mut self, message: &ScannedMessage<'_>) -> Result<EntryMatch, ReadError> {
        let ScannedMessage { request, topic, .. } = message;
        let Some(no) = self.broker.queues.find(topic.as_bytes(), request.queue_id) else {
            return Ok(EntryMatch::Nowhere);
        };
        let wanted = request.commit_log_offset;
        let is_at = |unit: Option<Unit>| {
            unit.is_some_and(|unit| unit.offset == wanted && unit.size == request.msg_size)
        };
        if is_at(self.read_queue_entry(no, request.queue_offset)?) {
            return Ok(EntryMatch::AtQueueOffset);
        }
        let shift = self.shifts.get(&no).copied().unwrap_or(0);
        let number = request.queue_offset.wrapping_add(shift);
        if shift != 0 && is_at(self.read_queue_entry(no, number)?) {
            return Ok(EntryMatch::Elsewhere);
        }
        let (begin, end) = self.entry_range(no);
        let number = self.first_entry_from_log_offset(no, wanted, begin..end)?;
        if number < end && is_at(self.read_queue_entry(no, number)?) {
            let shift = number.wrapping_sub(request.queue_offset);
            self.shifts.insert(no, shift);
            return Ok(EntryMatch::Elsewhere);
        }
        Ok(EntryMatch::Nowhere)
    }

    /// Finds by binary search the first entry that points at or after `log_offset`. Entries are in
    /// log order.
    fn first_entry_from_log_offset(
        &mut self,
        no: usize,
        log_offset: i64,
        numbers: Range<i64>,
    ) -> Result<i64, ReadError> {
        let (mut low, mut high) = (numbers.start, numbers.end.max(numbers.start));
        while low < high {
            let middle = low.midpoint(high);
            let unit = self.read_queue_entry(no, middle)?;
            let is_before = unit.is_none_or(|unit| {
                unit.offset < log_offset || unit == Unit::BLANK || unit.size <= 0
            });
            if is_before {
                low = middle.saturating_add(1);
            } else {
                high = middle;
            }
        }
        Ok(low)
    }

    /// Reads the entry at the queue offset `number` of the queue with the index `no`, or returns
    /// `None` if it is not written. Each queue keeps one read window.
    fn read_queue_entry(&mut self, no: usize, number: i64) -> Result<Option<Unit>, ReadError> {
        let Some(queue) = self.broker.queues.get(no) else {
            return Ok(None);
        };
        let at = number.wrapping_mul(i64::from(UNIT));
        let files = &queue.files.files;
        let holds = |file: &&MappedFile| {
            // Integer overflow can make the write position negative.
            let wrote = i64::from(file.wrote.max(0));
            (file.from..file.from.saturating_add(wrote)).contains(&at)
        };
        // Try first the file that would hold the entry if all files were contiguous, which is the
        // usual case.
        let begin = files.first().map_or(0, |file| file.from);
        let likely = java_div(
            at.wrapping_sub(begin),
            i64::from(queue.files.file_size).max(1),
        );
        let likely = usize::try_from(likely).ok();
        let found = likely.filter(|which| files.get(*which).as_ref().is_some_and(holds));
        let Some(which) = found.or_else(|| files.iter().position(|file| holds(&file))) else {
            return Ok(None);
        };
        let Some(file) = files.get(which) else {
            return Ok(None);
        };
        let disk = &self.broker.disk;
        let queues = self.broker.queues.len();
        let open = || {
            (
                which,
                ReadWindow::with_share_of_memory_budget(disk.reader(file.file), queues),
            )
        };
        let window = self.windows.entry(no).or_insert_with(open);
        if window.0 != which {
            *window = open();
        }
        let position = pos_of(at.wrapping_sub(file.from));
        let bytes = window.1.bytes_at(position, usize_of(UNIT_U64))?;
        Ok(consume_queue::parse_queue_entry(&mut Cursor::whole(bytes), &mut ()).ok())
    }
}
