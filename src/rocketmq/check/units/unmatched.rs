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
use crate::sort::StableSort;
use crate::store::{ReadAt, ReadError, ReadWindow, Store};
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
        findings: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        // `matched_range_end` uses a binary search.
        self.matched.stable_sort();
        // Copy the file extents, because reading an entry borrows the queue mutably.
        let extents: Vec<(i64, u64)> = self
            .files
            .iter()
            .map(|file| (file.start, file.data.size()))
            .collect();
        let written_end = self.end_of_written_entries()?;
        let mut scan = UnmatchedScan {
            log,
            queue_count,
            previous: None,
            classified: 0,
            unclassified: EntryTally::default(),
        };
        for (start, size) in extents {
            let first = java_div(start, long_of(UNIT_U64));
            let end = first
                .saturating_add(long_of(size / UNIT_U64))
                .min(written_end);
            let expired =
                self.report_unmatched_entries(context, first..end, &mut scan, findings)?;
            self.report_expired_entries(&expired, scan.log.start, findings);
            context.advance_progress(size);
            let entry_count = pos_of(end.saturating_sub(first));
            context.seen.units = context.seen.units.saturating_add(entry_count);
        }
        self.report_unclassified_entries(&scan.unclassified, findings);
        Ok(())
    }

    /// Reports the unmatched entries at `queue_offsets`. Entries whose messages retention has
    /// deleted are returned instead. Once [`MAX_CLASSIFIED_ENTRIES`] have been examined, the rest
    /// are only counted in `scan`.
    fn report_unmatched_entries(
        &mut self,
        context: &CheckContext<'_>,
        mut queue_offsets: Range<i64>,
        scan: &mut UnmatchedScan,
        findings: &mut FindingCollector,
    ) -> Result<EntryTally, ReadError> {
        let mut expired = EntryTally::default();
        while let Some(queue_offset) = queue_offsets.next() {
            if let Some(matched_end) = self.matched_range_end(queue_offset) {
                // Skip the matched entries. Only the last is needed, to detect an overlap with it.
                queue_offsets.start = matched_end.min(queue_offsets.end);
                let last_matched = queue_offsets.start.saturating_sub(1);
                scan.previous = self.read_queue_entry(last_matched, scan.queue_count)?;
                continue;
            }
            let Some(entry) = self.read_queue_entry(queue_offset, scan.queue_count)? else {
                break;
            };
            let is_plausible = entry != Unit::BLANK && entry.size > 0;
            if is_plausible && (0..scan.log.start).contains(&entry.offset) {
                expired.add(queue_offset, 1);
            } else if scan.classified < MAX_CLASSIFIED_ENTRIES {
                scan.classified = scan.classified.saturating_add(1);
                self.report_unmatched_entry(context, queue_offset, entry, scan, findings)?;
            } else {
                let remaining = pos_of(queue_offsets.end.saturating_sub(queue_offset));
                scan.unclassified.add(queue_offset, remaining);
                break;
            }
            if is_plausible {
                scan.previous = Some(entry);
            }
        }
        Ok(expired)
    }

    fn report_expired_entries(
        &self,
        expired: &EntryTally,
        log_start: i64,
        findings: &mut FindingCollector,
    ) {
        if let Some(mut place) = expired.first.and_then(|first| self.entry_location(first)) {
            place.length = expired.count.saturating_mul(UNIT_U64);
            let queue = Fact::queue(self.key.label());
            let facts = facts! { queue = queue, units = expired.count, start = log_start };
            findings.add(ids::UNITS_EXPIRED, Severity::Info, place, facts);
        }
    }

    fn report_unclassified_entries(&self, entries: &EntryTally, findings: &mut FindingCollector) {
        if let Some(first) = entries.first
            && let Some(place) = self.entry_location(first)
        {
            let queue = Fact::queue(self.key.label());
            let facts = facts! { queue = queue, number = first, units = long_of(entries.count) };
            findings.add(ids::UNITS_NOT_TOLD_APART, Severity::Warning, place, facts);
        }
    }

    /// Reports what is wrong with the unmatched entry at `queue_offset`.
    fn report_unmatched_entry(
        &self,
        context: &CheckContext<'_>,
        queue_offset: i64,
        entry: Unit,
        scan: &UnmatchedScan,
        findings: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        let Some(location) = self.entry_location(queue_offset) else {
            return Ok(());
        };
        let mut facts = facts! {
            queue = Fact::queue(self.key.label()),
            number = queue_offset,
            offset = entry.offset,
            size = entry.size,
        };
        let overlaps = |other: Unit| entry.offset < other.end() && other.offset < entry.end();
        let (id, severity) = if entry == Unit::BLANK {
            if scan.previous.is_none() {
                // Blanks pad the front of a queue that does not begin at 0.
                return Ok(());
            }
            (ids::UNIT_FILLER, Severity::Warning)
        } else if entry.offset == 0 && entry.size == 0 {
            (ids::UNIT_EMPTY, Severity::Warning)
        } else if entry.size <= 0 || entry.offset < 0 {
            (ids::UNIT_GARBAGE, Severity::Error)
        } else if entry.offset >= scan.log.end {
            (ids::UNIT_AHEAD, Severity::Error)
        } else if let Some(message) = message_at(context, entry.offset)? {
            let Some((id, actual)) = self.describe_mismatch(queue_offset, entry, &message) else {
                // The entry is correct, although the log scan did not record it as matched.
                return Ok(());
            };
            facts.insert("found".into(), actual);
            (id, Severity::Error)
        } else if scan.previous.is_some_and(overlaps) {
            (ids::UNIT_OVERLAP, Severity::Error)
        } else {
            (ids::UNIT_ORPHAN, Severity::Error)
        };
        findings.add(id, severity, location, facts);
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
    const READ_BLOCK_BYTES: usize = 4 << 10;
    /// The length of the first read, which is enough for a small message.
    const FIRST_READ_BYTES: usize = 512;

    let Some((file, position)) = log_file_and_position(context.store, offset) else {
        return Ok(None);
    };
    let options = RecordCheckOptions {
        crc: false,
        body: true,
        dup_info: false,
        property_crc: false,
        buffer: BrokerCopyBufferSize::PER_RECORD,
        delays: &context.delays,
        splits_values: context.settings.release.policy().splits_values,
        rules: context.settings.rules(),
    };
    let bytes_left = file.size().saturating_sub(position);
    let mut window = ReadWindow::with_block(file, READ_BLOCK_BYTES);
    let mut read_len = FIRST_READ_BYTES;
    loop {
        let bytes = window.bytes_at(position, read_len)?;
        match check_message(&mut Cursor::new(bytes, bytes_left), options) {
            Err(NeedMore(needed)) if needed <= log::MAX_RECORD_SIZE => read_len = needed,
            Ok(RecordCheckResult::Message(request)) => {
                return Ok(Some(MessageIdentity {
                    topic: request.topic(bytes).into_owned(),
                    queue_id: request.queue_id,
                    queue_offset: request.queue_offset,
                    size: request.msg_size,
                    sys_flag: request.sys_flag,
                }));
            }
            _ => return Ok(None),
        }
    }
}

/// Returns the first log file that contains a log offset, and the offset's position in it.
fn log_file_and_position(store: &Store, offset: i64) -> Option<(&dyn ReadAt, u64)> {
    let dir = layout::log_dir(store);
    let entries = store.list(&dir).unwrap_or_default();
    entries.iter().find_map(|entry| {
        let start = java::parse_long(&entry.name)?;
        let file = store.get(&dir.join(&entry.name))?;
        let end = start.saturating_add(long_of(file.size()));
        (start..end)
            .contains(&offset)
            .then(|| (&**file, pos_of(offset.saturating_sub(start))))
    })
}
