//! Classifies the queue entries that matched no message.

use super::CheckedQueue;
use crate::check::{CheckContext, log};
use crate::format::consume_queue::{UNIT_U64, Unit};
use crate::format::{layout, message};
use crate::ids;
use crate::startup::record::check_message::{
    NeedMore, RecordCheckOptions, RecordCheckResult, check_message,
};
use std::ops::Range;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{java_div, long_of, pos_of};
use storescope_bytes::store::{ReadError, ReadWindow};
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::{Fact, Scope, Severity};

/// The maximum number of entries that are classified in one queue. Any further ones are only
/// counted.
const MAX_CLASSIFIED_ENTRIES: u64 = 1000;

/// The state that the search for unmatched entries carries from one queue file to the next.
struct UnmatchedScan {
    /// The offsets that the commit log covers.
    log_range: Range<i64>,
    /// The number of queues that share the memory for read buffers.
    queue_count: usize,
    /// The last entry that can point to a message.
    previous_entry: Option<Unit>,
    classified_count: u64,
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

/// What is wrong with a queue entry.
struct EntryDefect {
    finding_id: &'static str,
    severity: Severity,
    /// The message's own value, if the entry disagrees with the message that it points to.
    message_value: Option<Fact>,
}

impl CheckedQueue<'_> {
    /// Reports every entry of the queue that matched no message, and adds the queue to the totals
    /// and the progress of the check.
    pub(super) fn check_unmatched_entries(
        &mut self,
        context: &mut CheckContext<'_>,
        log_range: Range<i64>,
        queue_count: usize,
        findings: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        // `matched_range_end` uses a binary search.
        self.matched.sort_by_key(|range| (range.start, range.end));
        // Copy the file extents, because reading an entry borrows the queue mutably.
        let extents: Vec<(i64, u64)> = self
            .files
            .iter()
            .map(|file| (file.start, file.data.size()))
            .collect();
        let written_end = self.end_of_written_entries()?;
        let mut scan = UnmatchedScan {
            log_range,
            queue_count,
            previous_entry: None,
            classified_count: 0,
            unclassified: EntryTally::default(),
        };
        for (start, size) in extents {
            let first = java_div(start, long_of(UNIT_U64));
            let end = first
                .saturating_add(long_of(size / UNIT_U64))
                .min(written_end);
            let expired = self.scan_file_entries(context, first..end, &mut scan, findings)?;
            self.report_expired_entries(&expired, scan.log_range.start, findings);
            context.advance_progress(size);
            let entry_count = pos_of(end.saturating_sub(first));
            context.totals.units = context.totals.units.saturating_add(entry_count);
        }
        self.report_unclassified_entries(&scan.unclassified, findings);
        Ok(())
    }

    /// Reports the unmatched entries at `queue_offsets`. Entries whose messages retention has
    /// deleted are returned instead. Once [`MAX_CLASSIFIED_ENTRIES`] have been examined, the rest
    /// are only counted in `scan`.
    fn scan_file_entries(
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
                scan.previous_entry = self.read_queue_entry(last_matched, scan.queue_count)?;
                continue;
            }
            let Some(entry) = self.read_queue_entry(queue_offset, scan.queue_count)? else {
                break;
            };
            // Blanks pad the front of a queue that does not begin at 0.
            if entry == Unit::BLANK && scan.previous_entry.is_none() {
                continue;
            }
            let is_plausible = entry != Unit::BLANK && entry.size > 0;
            if is_plausible && (0..scan.log_range.start).contains(&entry.offset) {
                expired.add(queue_offset, 1);
            } else if scan.classified_count < MAX_CLASSIFIED_ENTRIES {
                scan.classified_count = scan.classified_count.saturating_add(1);
                self.report_unmatched_entry(context, queue_offset, entry, scan, findings)?;
            } else {
                queue_offsets.start = self.unmatched_run_end(queue_offset..queue_offsets.end);
                let run_len = pos_of(queue_offsets.start.saturating_sub(queue_offset));
                scan.unclassified.add(queue_offset, run_len);
            }
            if is_plausible {
                scan.previous_entry = Some(entry);
            }
        }
        Ok(expired)
    }

    /// Returns where the unmatched entries at the front of `queue_offsets` end.
    fn unmatched_run_end(&self, queue_offsets: Range<i64>) -> i64 {
        let next = self
            .matched
            .partition_point(|range| range.start <= queue_offsets.start);
        self.matched.get(next).map_or(queue_offsets.end, |range| {
            range.start.min(queue_offsets.end)
        })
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
            findings.add_with_origin(ids::UNITS_EXPIRED, Severity::Info, place, facts, true);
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
        let Some(defect) = self.find_defect(context, queue_offset, entry, scan)? else {
            return Ok(());
        };
        let mut facts = facts! {
            queue = Fact::queue(self.key.label()),
            number = queue_offset,
            offset = entry.offset,
            size = entry.size,
        };
        if let Some(value) = defect.message_value {
            facts.insert("found".into(), value);
        }
        findings
            .about(Scope::queue(self.key.label()))
            .about(Scope::message_at(entry.offset))
            .add(defect.finding_id, defect.severity, location, facts);
        Ok(())
    }

    /// Classifies an unmatched entry, first by its own fields and then by what it points to.
    /// Returns `None` for a correct entry that the log scan did not record.
    fn find_defect(
        &self,
        context: &CheckContext<'_>,
        queue_offset: i64,
        entry: Unit,
        scan: &UnmatchedScan,
    ) -> Result<Option<EntryDefect>, ReadError> {
        let overlaps = |other: Unit| entry.offset < other.end() && other.offset < entry.end();
        let (finding_id, severity) = if entry == Unit::BLANK {
            (ids::UNIT_FILLER, Severity::Warning)
        } else if entry.offset == 0 && entry.size == 0 {
            (ids::UNIT_EMPTY, Severity::Warning)
        } else if !entry.is_valid() {
            (ids::UNIT_GARBAGE, Severity::Error)
        } else if entry.offset >= scan.log_range.end {
            (ids::UNIT_AHEAD, Severity::Error)
        } else if let Some(message) = message_at(context, entry.offset)? {
            return Ok(self.find_mismatch(queue_offset, entry, &message));
        } else if scan.previous_entry.is_some_and(overlaps) {
            (ids::UNIT_OVERLAP, Severity::Error)
        } else {
            (ids::UNIT_ORPHAN, Severity::Error)
        };
        Ok(Some(EntryDefect {
            finding_id,
            severity,
            message_value: None,
        }))
    }

    /// Returns the first way in which the entry at `queue_offset` disagrees with `target`, the
    /// message that it points to.
    fn find_mismatch(
        &self,
        queue_offset: i64,
        entry: Unit,
        target: &MessageIdentity,
    ) -> Option<EntryDefect> {
        let (finding_id, value) = if message::is_repair_filler(target.sys_flag) {
            (ids::UNIT_STAND_IN, Fact::queue(target.label()))
        } else if target.topic != self.key.topic || target.queue_id != self.key.id {
            (ids::UNIT_MISPLACED, Fact::queue(target.label()))
        } else if target.queue_offset != queue_offset {
            let has_own_entry = self.matched_range_end(target.queue_offset).is_some();
            let id = if has_own_entry {
                ids::UNIT_DUPLICATE
            } else {
                ids::UNIT_SHIFTED
            };
            (id, target.queue_offset.into())
        } else if target.size != entry.size {
            (ids::UNIT_SIZE, target.size.into())
        } else {
            return None;
        };
        Some(EntryDefect {
            finding_id,
            severity: Severity::Error,
            message_value: Some(value),
        })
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
        message::label(&self.topic, self.queue_id.into(), self.queue_offset)
    }
}

/// Reads the message that begins at a log offset, without verifying its checksums. Returns `None`
/// if no message begins there.
fn message_at(
    context: &CheckContext<'_>,
    offset: i64,
) -> Result<Option<MessageIdentity>, ReadError> {
    const READ_BLOCK_BYTES: usize = 4 << 10;
    /// The length of the first read, which is enough for a small message.
    const FIRST_READ_BYTES: usize = 512;

    let Some((path, file, position)) =
        layout::locate_offset(context.store, &layout::log_dir(context.store), offset)
    else {
        return Ok(None);
    };
    let options = RecordCheckOptions {
        crc: false,
        property_crc: false,
        ..context.record_check_options()
    };
    let bytes_left = file.size().saturating_sub(position);
    let mut window = ReadWindow::with_block(file, READ_BLOCK_BYTES);
    let mut read_len = FIRST_READ_BYTES;
    loop {
        let bytes = window
            .bytes_at(position, read_len)
            .map_err(|error| error.in_file(path.as_str()))?;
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
            // A record that needs more than the limit is corrupt.
            Err(NeedMore(_)) => return Ok(None),
            Ok(RecordCheckResult::Blank | RecordCheckResult::Bad(_)) => return Ok(None),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::QueueFile;
    use super::*;
    use crate::startup::record::delay_levels::DelayLevels;
    use storescope_model::{Finding, Progress};

    const GARBAGE: Unit = Unit {
        offset: -1,
        size: -1,
        tags_code: 0,
    };

    /// Checks a queue of one file, in which the entries at `matched` have matched their messages.
    fn check_queue(entries: &[Unit], matched: Range<i64>) -> Vec<Finding> {
        let data: Vec<u8> = entries.iter().flat_map(|entry| entry.to_bytes()).collect();
        let key = layout::QueueKey {
            topic: "TopicA".to_owned(),
            id: 0,
        };
        let path = key.folder().join(&layout::file_name(0));
        let mut queue = CheckedQueue {
            key,
            files: vec![QueueFile {
                path,
                start: 0,
                data: &data,
            }],
            window: None,
            matched: vec![matched],
            last_queue_offset: None,
            lag: None,
        };
        let mut context = CheckContext {
            store: &storescope_bytes::store::Store::new("store"),
            settings: Default::default(),
            delays: DelayLevels::parse_until_error("1s"),
            stopped_cleanly: true,
            progress: Progress { bytes: 0, of: 0 },
            on_progress: &mut |_| {},
            totals: Default::default(),
            contradictions: Vec::new(),
        };
        let mut findings = FindingCollector::default();
        queue
            .check_unmatched_entries(&mut context, 0..0, 1, &mut findings)
            .unwrap();
        findings.finish()
    }

    #[test]
    fn leading_padding_does_not_count_towards_the_limit() {
        let mut entries = vec![Unit::BLANK; 1100];
        entries.push(Unit {
            offset: 0,
            size: 100,
            tags_code: 0,
        });
        assert!(check_queue(&entries, 1100..1101).is_empty());
    }

    #[test]
    fn matched_entries_after_the_limit_are_not_counted() {
        let findings = check_queue(&[GARBAGE; 1100], 1010..1095);
        let counted = findings
            .iter()
            .find(|finding| finding.id == ids::UNITS_NOT_TOLD_APART)
            .unwrap();
        assert_eq!(counted.facts.get("units").unwrap().as_number(), Some(15));
    }
}
