//! Classifies the queue entries that matched no message.

use super::CheckedQueue;
use crate::decode::num::{java_div, long_of, pos_of};
use crate::decode::{Cursor, java};
use crate::facts;
use crate::recovery::finding_collector::FindingCollector;
use crate::recovery::{Fact, Location, Severity};
use crate::rocketmq::check::{CheckContext, log};
use crate::rocketmq::format::consume_queue::{UNIT_U64, Unit};
use crate::rocketmq::format::{layout, message};
use crate::rocketmq::startup::record::check_message::{
    BrokerCopyBufferSize, NeedMore, RecordCheckOptions, RecordCheckResult, check_message,
};
use crate::store::{ReadError, ReadWindow};

/// The maximum number of entries that are classified in one queue. Any further ones are only counted.
const MAX_CLASSIFIED_ENTRIES: u64 = 1000;

impl CheckedQueue<'_> {
    /// Reports every entry of the queue that matched no message.
    pub(super) fn check_unmatched_entries(
        &mut self,
        context: &mut CheckContext<'_>,
        log: std::ops::Range<i64>,
        queue_count: usize,
        notes: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        self.matched.sort_unstable();
        let files: Vec<(i64, u64)> = self
            .files
            .iter()
            .map(|file| (file.start, file.data.size()))
            .collect();
        let written = self.end_of_written_entries()?;
        let mut classified = 0u64;
        let mut expired: Option<(Location, u64)> = None;
        let mut unclassified: Option<(i64, i64)> = None;
        let mut before: Option<Unit> = None;
        for (start, size) in files {
            let first = java_div(start, long_of(UNIT_U64));
            let end = first.saturating_add(long_of(size / UNIT_U64)).min(written);
            let mut number = first;
            while number < end {
                if let Some(to) = self.matched_range_end(number) {
                    number = to.min(end);
                    before = self.read_queue_entry(number.saturating_sub(1), queue_count)?;
                    continue;
                }
                let Some(unit) = self.read_queue_entry(number, queue_count)? else {
                    break;
                };
                if (0..log.start).contains(&unit.offset) && unit.size > 0 && unit != Unit::BLANK {
                    match &mut expired {
                        Some((place, units)) => {
                            *units = units.saturating_add(1);
                            place.length = place.length.saturating_add(UNIT_U64);
                        }
                        none => *none = self.entry_location(number).map(|place| (place, 1)),
                    }
                    before = Some(unit);
                    number = number.saturating_add(1);
                    continue;
                }
                classified = classified.saturating_add(1);
                if classified > MAX_CLASSIFIED_ENTRIES {
                    let (_, units) = unclassified.get_or_insert((number, 0));
                    *units = units.saturating_add(end.saturating_sub(number));
                    break;
                }
                self.classify_entry(context, number, unit, before, &log, notes)?;
                if unit != Unit::BLANK && unit.size > 0 {
                    before = Some(unit);
                }
                number = number.saturating_add(1);
            }
            context.advance_progress(size);
            let used = end.saturating_sub(first).max(0);
            context.seen.units = context.seen.units.saturating_add(pos_of(used));
            if let Some((place, units)) = expired.take() {
                let facts = facts! { queue = Fact::queue(self.key.label()), units = units, start = log.start };
                notes.add("units-expired", Severity::Info, place, facts);
            }
        }
        if let Some((number, units)) = unclassified
            && let Some(place) = self.entry_location(number)
        {
            notes.add(
                "units-not-told-apart",
                Severity::Warning,
                place,
                facts! { queue = Fact::queue(self.key.label()), number = number, units = units },
            );
        }
        Ok(())
    }

    fn classify_entry(
        &self,
        context: &CheckContext<'_>,
        number: i64,
        unit: Unit,
        before: Option<Unit>,
        log: &std::ops::Range<i64>,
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
        let (id, severity) = if unit == Unit::BLANK {
            if before.is_none() {
                return Ok(()); // Blanks pad the front of a queue that does not begin at 0.
            }
            ("unit-filler", Severity::Warning)
        } else if unit.offset == 0 && unit.size == 0 {
            ("unit-empty", Severity::Warning)
        } else if unit.size <= 0 || unit.offset < 0 {
            ("unit-garbage", Severity::Error)
        } else if unit.offset >= log.end {
            ("unit-ahead", Severity::Error)
        } else {
            match message_at(context, unit.offset)? {
                None => {
                    let overlaps = before.is_some_and(|before| {
                        unit.offset < before.end() && before.offset < unit.end()
                    });
                    if overlaps {
                        ("unit-overlap", Severity::Error)
                    } else {
                        ("unit-orphan", Severity::Error)
                    }
                }
                Some(found) => {
                    facts.insert("found".into(), Fact::queue(found.label()));
                    if message::is_repair_filler(found.sys_flag) {
                        ("unit-stand-in", Severity::Error)
                    } else if found.topic != self.key.topic || found.queue_id != self.key.id {
                        ("unit-misplaced", Severity::Error)
                    } else if found.queue_offset != number {
                        facts.insert("found".into(), found.queue_offset.into());
                        if self.matched_range_end(found.queue_offset).is_some() {
                            ("unit-duplicate", Severity::Error)
                        } else {
                            ("unit-shifted", Severity::Error)
                        }
                    } else if found.size != unit.size {
                        facts.insert("found".into(), found.size.into());
                        ("unit-size", Severity::Error)
                    } else {
                        return Ok(());
                    }
                }
            }
        };
        notes.add(id, severity, place, facts);
        Ok(())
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
        splits_values: context.options.release.policy().splits_values,
        rules: context.options.rules(),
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
