//! Estimates the store times of messages that retention deleted before a group read them. This is
//! possible because queue and index files remain until all of their messages are deleted, and the
//! index records the store time of each keyed message to the second.

use crate::contents::consumer_offsets::{GroupProgress, MessageSpan};
use crate::decode::Cursor;
use crate::decode::num::long_of;
use crate::rocketmq::contents::running::RunningBroker;
use crate::rocketmq::format::index_file::{
    self, ENTRY, IndexEntry, IndexHeader, entry_at, read_header,
};
use crate::rocketmq::format::layout;
use crate::rocketmq::options::Settings;
use crate::store::{ReadAt, ReadError, Store, StorePath};

const SECOND: i64 = 1000;

/// Looks up store times in the index files of the input.
struct IndexedStoreTimeLookup<'s> {
    files: Vec<(&'s StorePath, &'s dyn ReadAt, IndexHeader)>,
    settings: &'s Settings,
}

/// Fills in the time range of the deleted messages that each group skips.
pub fn estimate_skipped_message_times(
    original: &Store,
    running: &RunningBroker<'_>,
    settings: &Settings,
    rows: &mut [GroupProgress],
) -> Result<(), ReadError> {
    let mut cleaned = rows.iter_mut().filter(|row| row.next.why.id == "cleaned");
    let Some(first) = cleaned.next() else {
        return Ok(());
    };
    let clock = IndexedStoreTimeLookup::new(original, settings)?;
    for row in std::iter::once(first).chain(cleaned) {
        let (topic, id) = (row.topic.as_str(), row.queue_id);
        if let Some(span) = &mut row.next.skipped {
            let stored = |number| match running.entry_ignoring_min_offset(topic, id, number)? {
                Some(unit) => clock.store_time(unit.offset),
                None => Ok(None),
            };
            span.first_time = stored(span.from_offset)?;
            span.last_time = stored(last_offset(span))?;
        }
    }
    Ok(())
}

fn last_offset(span: &MessageSpan) -> i64 {
    let end = span.from_offset.saturating_add(long_of(span.messages));
    end.saturating_sub(1)
}

impl<'s> IndexedStoreTimeLookup<'s> {
    fn new(original: &'s Store, settings: &'s Settings) -> Result<Self, ReadError> {
        let mut files = Vec::new();
        let dir = layout::index_dir();
        for (path, file) in original.files().filter(|(path, _)| path.parent() == dir) {
            let header = read_header(path, &**file)?;
            files.extend(header.map(|header| (path, &**file, header)));
        }
        Ok(Self { files, settings })
    }

    /// Returns the store time of the message at a log offset, or of the next message that has a
    /// key.
    fn store_time(&self, log_offset: i64) -> Result<Option<i64>, ReadError> {
        let reaches = |header: &IndexHeader| header.end_phy_offset >= log_offset;
        let mut files = self.files.iter();
        let Some((path, file, header)) = files.find(|(_, _, header)| reaches(header)) else {
            return Ok(None);
        };
        let entry = |number: i64| -> Result<Option<IndexEntry>, ReadError> {
            let mut bytes = [0; 20];
            let at = entry_at(self.settings.max_hash_slot_num, number);
            if file.size() < at.saturating_add(ENTRY) {
                return Ok(None);
            }
            file.read_exact_at(at, &mut bytes)
                .map_err(|error| error.in_file(path.as_str()))?;
            Ok(index_file::parse_entry(&mut Cursor::whole(&bytes), &mut ()).ok())
        };
        let (mut from, mut to) = (1, i64::from(header.index_count));
        while from < to {
            let middle = from.midpoint(to);
            match entry(middle)?.is_some_and(|entry| entry.phy_offset < log_offset) {
                true => from = middle.saturating_add(1),
                false => to = middle,
            }
        }
        let after_first = |entry: IndexEntry| i64::from(entry.time_diff).saturating_mul(SECOND);
        let time =
            entry(from)?.map(|entry| header.begin_timestamp.saturating_add(after_first(entry)));
        Ok(time.filter(|time| *time > 0))
    }
}
