//! Classifies the queue entries that matched no message.

use super::CheckedQueue;
use crate::decode::num::{java_div, long_of, pos_of};
use crate::decode::{Cursor, java};
use crate::facts;
use crate::recovery::finding_collector::FindingCollector;
use crate::recovery::{Fact, Severity};
use crate::rocketmq::check::{CheckContext, log};
use crate::rocketmq::format::consume_queue::{UNIT_U64, Unit};
use crate::rocketmq::format::{layout, message};
use crate::rocketmq::ids;
use crate::rocketmq::startup::record::check_message::{
    BrokerCopyBufferSize, NeedMore, RecordCheckOptions, RecordCheckResult, check_message,
};
use crate::store::{ReadError, ReadWindow};
use std::ops::Range;

/// The maximum number of entries that are classified in one queue. Any further ones are only
/// counted.
const MAX_CLASSIFIED_ENTRIES: u64 = 1000;

/// The state that the search for unmatched entries carries from one queue file to the next.
struct UnmatchedScan {
    /// The offsets that the commit log covers.
    log: Range<i64>,
    queue_count: usize,
    /// The last entry that can point to a message.
    previous: Option<Unit>,
    classified: u64,
    /// The entries after the first [`MAX_CLASSIFIED_ENTRIES`].
    unclassified: EntryTally,
}

/// A number of queue entries, and the queue offset of the first.
#[derive(Default)]
struct EntryTally {
    first: Option<i64>,
    count: u64,
}

impl EntryTally {
    fn add(&mut self, first: i64, count: u64) {
        self.first.get_or_insert(first);
        self.count = self.count.saturating_add(count);
    }
}

impl CheckedQueue<'_> {
    /// Reports every entry of the queue that matched no message.
    pub(super) fn check_unmatched_entries(
        &mut self,
        context: &mut CheckContext<'_>,
        log: Range<i64>,
        queue_count: usize,
        notes: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        self.matched.sort_unstable();
        let files = self.files.iter().map(|file| (file.start, file.data.size()));
        let files: Vec<(i64, u64)> = files.collect();
        let written = self.end_of_written_entries()?;
        let mut scan = UnmatchedScan {
            log,
            queue_count,
            previous: None,
            classified: 0,
            unclassified: EntryTally::default(),
        };
        for (start, size) in files {
            let first = java_div(start, long_of(UNIT_U64));
            let end = first.saturating_add(long_of(size / UNIT_U64)).min(written);
            let expired = self.classify_entries(context, first..end, &mut scan, notes)?;
            self.report_expired_entries(&expired, scan.log.start, notes);
            context.advance_progress(size);
            let entries = pos_of(end.saturating_sub(first));
            context.seen.units = context.seen.units.saturating_add(entries);
        }
        self.report_unclassified_entries(&scan.unclassified, notes);
        Ok(())
    }

    /// Reports the unmatched entries at the queue offsets `numbers`. Entries whose messages
    /// retention has deleted are returned instead.
    fn classify_entries(
        &mut self,
        context: &CheckContext<'_>,
        mut numbers: Range<i64>,
        scan: &mut UnmatchedScan,
        notes: &mut FindingCollector,
    ) -> Result<EntryTally, ReadError> {
        let mut expired = EntryTally::default();
        while let Some(number) = numbers.next() {
            if let Some(matched_end) = self.matched_range_end(number) {
                numbers.start = matched_end.min(numbers.end);
                let last_matched = numbers.start.saturating_sub(1);
                scan.previous = self.read_queue_entry(last_matched, scan.queue_count)?;
                continue;
            }
            let Some(unit) = self.read_queue_entry(number, scan.queue_count)? else {
                break;
            };
            let is_plausible = unit != Unit::BLANK && unit.size > 0;
            if is_plausible && (0..scan.log.start).contains(&unit.offset) {
                expired.add(number, 1);
            } else if scan.classified < MAX_CLASSIFIED_ENTRIES {
                scan.classified = scan.classified.saturating_add(1);
                self.classify_entry(context, number, unit, scan, notes)?;
            } else {
                let remaining = pos_of(numbers.end.saturating_sub(number));
                scan.unclassified.add(number, remaining);
                break;
            }
            if is_plausible {
                scan.previous = Some(unit);
            }
        }
        Ok(expired)
    }

    fn report_expired_entries(
        &self,
        expired: &EntryTally,
        log_start: i64,
        notes: &mut FindingCollector,
    ) {
        if let Some(mut place) = expired.first.and_then(|first| self.entry_location(first)) {
            place.length = expired.count.saturating_mul(UNIT_U64);
            let queue = Fact::queue(self.key.label());
            let facts = facts! { queue = queue, units = expired.count, start = log_start };
            notes.add(ids::UNITS_EXPIRED, Severity::Info, place, facts);
        }
    }

    fn report_unclassified_entries(&self, entries: &EntryTally, notes: &mut FindingCollector) {
        if let Some(first) = entries.first
            && let Some(place) = self.entry_location(first)
        {
            let queue = Fact::queue(self.key.label());
            let facts = facts! { queue = queue, number = first, units = long_of(entries.count) };
            notes.add(ids::UNITS_NOT_TOLD_APART, Severity::Warning, place, facts);
        }
    }

    /// Reports what is wrong with the unmatched entry at the queue offset `number`.
    fn classify_entry(
        &self,
        context: &CheckContext<'_>,
        number: i64,
        unit: Unit,
        scan: &UnmatchedScan,
        notes: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        let Some(place) = self.entry_location(number) else {
            return Ok(());
        };
        let mut facts = facts! {
            queue = Fact::queue(self.key.label()),
            number = number,
            offset = unit.offset,
            size = unit.size,
        };
        let overlaps = |other: Unit| unit.offset < other.end() && other.offset < unit.end();
        let (id, severity) = if unit == Unit::BLANK {
            if scan.previous.is_none() {
                return Ok(()); // Blanks pad the front of a queue that does not begin at 0.
            }
            (ids::UNIT_FILLER, Severity::Warning)
        } else if unit.offset == 0 && unit.size == 0 {
            (ids::UNIT_EMPTY, Severity::Warning)
        } else if unit.size <= 0 || unit.offset < 0 {
            (ids::UNIT_GARBAGE, Severity::Error)
        } else if unit.offset >= scan.log.end {
            (ids::UNIT_AHEAD, Severity::Error)
        } else if let Some(message) = message_at(context, unit.offset)? {
            let Some((id, found)) = self.describe_mismatch(number, unit, &message) else {
                return Ok(());
            };
            facts.insert("found".into(), found);
            (id, Severity::Error)
        } else if scan.previous.is_some_and(overlaps) {
            (ids::UNIT_OVERLAP, Severity::Error)
        } else {
            (ids::UNIT_ORPHAN, Severity::Error)
        };
        notes.add(id, severity, place, facts);
        Ok(())
    }

    /// Compares an entry with the message that it points to. If they disagree, returns the
    /// finding's id and the message's own value.
    fn describe_mismatch(
        &self,
        number: i64,
        unit: Unit,
        found: &MessageIdentity,
    ) -> Option<(&'static str, Fact)> {
        if message::is_repair_filler(found.sys_flag) {
            Some((ids::UNIT_STAND_IN, Fact::queue(found.label())))
        } else if found.topic != self.key.topic || found.queue_id != self.key.id {
            Some((ids::UNIT_MISPLACED, Fact::queue(found.label())))
        } else if found.queue_offset != number {
            let has_own_entry = self.matched_range_end(found.queue_offset).is_some();
            let id = if has_own_entry {
                ids::UNIT_DUPLICATE
            } else {
                ids::UNIT_SHIFTED
            };
            Some((id, found.queue_offset.into()))
        } else if found.size != unit.size {
            Some((ids::UNIT_SIZE, found.size.into()))
        } else {
            None
        }
    }
}

/// The stored fields that identify a message.
struct MessageIdentity {
    topic: String,
    queue_id: i32,
    queue_offset: i64,
    size: i32,
    sys_flag: i32,
}

impl MessageIdentity {
    fn label(&self) -> String {
        format!("{}/{} #{}", self.topic, self.queue_id, self.queue_offset)
    }
}

/// Reads the message that begins at a log offset, without checking its body checksum.
fn message_at(
    context: &CheckContext<'_>,
    offset: i64,
) -> Result<Option<MessageIdentity>, ReadError> {
    let dir = layout::log_dir(context.store);
    let listed = context.store.list(&dir).unwrap_or_default();
    let file = listed.iter().find_map(|entry| {
        let start = java::parse_long(&entry.name)?;
        let path = dir.join(&entry.name);
        let file = context.store.get(&path)?;
        let end = start.saturating_add(long_of(file.size()));
        (offset >= start && offset < end).then(|| (file, pos_of(offset.saturating_sub(start))))
    });
    let Some((file, at)) = file else {
        return Ok(None);
    };
    let check = RecordCheckOptions {
        crc: false,
        body: true,
        dup_info: false,
        property_crc: false,
        buffer: BrokerCopyBufferSize::PER_RECORD,
        delays: &context.delays,
        splits_values: context.settings.release.policy().splits_values,
        rules: context.settings.rules(),
    };
    let left = file.size().saturating_sub(at);
    let mut window = ReadWindow::with_block(&**file, 4 << 10);
    let mut want = 512;
    loop {
        let bytes = window.bytes_at(at, want)?;
        return match check_message(&mut Cursor::new(bytes, left), check) {
            Err(NeedMore(more)) if more <= log::MAX_RECORD_SIZE => {
                want = more;
                continue;
            }
            Ok(RecordCheckResult::Message(request)) => Ok(Some(MessageIdentity {
                topic: request.topic(bytes).into_owned(),
                queue_id: request.queue_id,
                queue_offset: request.queue_offset,
                size: request.msg_size,
                sys_flag: request.sys_flag,
            })),
            _ => Ok(None),
        };
    }
}
