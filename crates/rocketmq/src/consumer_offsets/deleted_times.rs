//! Estimates the store times of messages that retention deleted before a group read them. This is
//! possible because queue and index files remain until all of their messages are deleted, and the
//! index records the store time of each keyed message to the second.

use super::resume::is_below_minimum;
use crate::contents::running::RunningBroker;
use crate::format::consume_queue::Unit;
use crate::format::index_file::{self, ENTRY, IndexEntry, IndexHeader, entry_at, read_header};
use crate::format::layout;
use crate::options::Settings;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::contents::consumer_offsets::{GroupProgress, MessageSpan};

const SECOND_MS: i64 = 1000;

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
    let mut cleaned = rows.iter_mut().filter(|row| is_below_minimum(row));
    let Some(first) = cleaned.next() else {
        return Ok(());
    };
    let clock = IndexedStoreTimeLookup::new(original, settings)?;
    for row in std::iter::once(first).chain(cleaned) {
        let (topic, id) = (row.topic.as_str(), row.queue_id);
        if let Some(span) = &mut row.next.skipped {
            let stored = |number| match running.entry_ignoring_min_offset(topic, id, number)? {
                // A queue that recovery has rebuilt has only padding there.
                Some(unit) if unit != Unit::BLANK => clock.store_time(unit.offset),
                _ => Ok(None),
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
    /// key. Returns `None` if the index has no such entry, or no positive time for it.
    fn store_time(&self, log_offset: i64) -> Result<Option<i64>, ReadError> {
        let Some(&(path, file, header)) = self
            .files
            .iter()
            .find(|(_, _, header)| header.end_phy_offset >= log_offset)
        else {
            return Ok(None);
        };
        let entry = self
            .first_entry_from(file, &header, log_offset)
            .map_err(|error| error.in_file(path.as_str()))?;
        let Some(entry) = entry else {
            return Ok(None);
        };
        let elapsed_ms = i64::from(entry.time_diff).saturating_mul(SECOND_MS);
        let time = header.begin_timestamp.saturating_add(elapsed_ms);
        Ok((time > 0).then_some(time))
    }

    /// Finds by binary search the first entry of a file that points to `log_offset` or after it.
    fn first_entry_from(
        &self,
        file: &dyn ReadAt,
        header: &IndexHeader,
        log_offset: i64,
    ) -> Result<Option<IndexEntry>, ReadError> {
        // Entries are in log order, and their numbers begin at 1.
        let mut low = 1i64;
        let mut high = i64::from(header.index_count);
        while low < high {
            let middle = low.midpoint(high);
            let entry = self.read_entry(file, middle)?;
            if entry.is_some_and(|entry| entry.phy_offset < log_offset) {
                low = middle.saturating_add(1);
            } else {
                high = middle;
            }
        }
        self.read_entry(file, low)
    }

    /// Reads the entry `number` of an index file, or returns `None` if the file is too short.
    fn read_entry(&self, file: &dyn ReadAt, number: i64) -> Result<Option<IndexEntry>, ReadError> {
        let position = entry_at(self.settings.max_hash_slot_num, number);
        if file.size() < position.saturating_add(ENTRY) {
            return Ok(None);
        }
        let mut bytes = [0; 20];
        file.read_exact_at(position, &mut bytes)?;
        Ok(index_file::parse_entry(&mut Cursor::whole(&bytes), &mut ()).ok())
    }
}
