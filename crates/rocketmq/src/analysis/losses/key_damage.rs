//! Finds a flipped bit in a message's keys or unique id, from the hashes in the key index.
//!
//! The index lists the messages in log order, so it is read beside the log. A flipped bit in an
//! entry's own hash can look the same. Such an entry is still in the chain of its former slot, so
//! only an entry that its hash leads to counts as proof.

use super::flipped_bit::FlippedBit;
use crate::analysis::index_entries::{IndexEntries, window_for_blocks};
use crate::format::index_file::{self, ENTRY, IndexEntry, IndexHeader, SLOT, entry_at, slot_at};
use crate::format::layout::{FileRole, Layout};
use crate::records::Record;
use crate::startup::key_index::lazy_rebuild::seconds_since_file_start;
use crate::startup::record::dispatch_request::DispatchProperties;
use crate::startup::record::entry_digest::IndexEntryDigest;
use crate::startup::record::run_totals::RunTotals;
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::decode::Cursor;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath, read_at_most};

/// An index that contradicts more messages than this does not describe the log.
const MAX_CONTRADICTED: u32 = 1000;

/// The key index of a store. It must be asked in log order.
#[derive(Default)]
pub(super) struct IndexedKeys<'s> {
    files: Vec<IndexReader<'s>>,
    contradicted: u32,
}

struct IndexReader<'s> {
    store: &'s Store,
    path: StorePath,
    data: &'s Rc<dyn ReadAt>,
    window: ReadWindow<'s>,
    header: IndexHeader,
    slots: i32,
    /// The file is surveyed when the log reaches its entries.
    entries: Option<IndexEntries>,
    /// The number of the first entry that has not been passed.
    next: i64,
}

impl<'s> IndexedKeys<'s> {
    /// Opens the index files of `store`, each of which has this many hash `slots`.
    pub fn open(store: &'s Store, slots: i32) -> Result<Self, ReadError> {
        let mut index = Self::default();
        for (path, role) in Layout::of(store).files() {
            if *role == FileRole::Index
                && let Some(data) = store.get(path)
                && let Some(header) = index_file::read_header(path, &**data)?
            {
                index.files.push(IndexReader {
                    store,
                    path: path.clone(),
                    data,
                    window: window_for_blocks(&**data),
                    header,
                    slots,
                    entries: None,
                    next: 1,
                });
            }
        }
        Ok(index)
    }

    /// Returns the files that have entries for these log offsets.
    fn files_for(&mut self, offsets: &Range<i64>) -> impl Iterator<Item = &mut IndexReader<'s>> {
        self.files.retain(|file| {
            offsets.start <= file.header.end_phy_offset && self.contradicted < MAX_CONTRADICTED
        });
        let files = self.files.iter_mut();
        files.filter(|file| file.header.begin_phy_offset < offsets.end)
    }

    /// Passes the entries for `run` and returns true, if there are none or exactly the right ones,
    /// and if `accept` then agrees.
    pub fn try_pass(
        &mut self,
        run: &RunTotals,
        accept: impl FnOnce() -> bool,
    ) -> Result<bool, ReadError> {
        let (mut found, mut ends) = (IndexEntryDigest::default(), Vec::new());
        for file in self.files_for(&run.log_offsets) {
            let (digest, end) = file.pass(&run.log_offsets, None)?;
            found.merge(digest);
            ends.push(end);
        }
        let is_right = |with_tags| run.index_entries(with_tags).digest == found;
        if found.count > 0 && !is_right(false) && !is_right(true) || !accept() {
            return Ok(false);
        }
        for (file, end) in self.files_for(&run.log_offsets).zip(ends) {
            file.next = end;
        }
        Ok(true)
    }

    /// Returns the flipped bit in `record` that its entries prove, with the name of its property.
    pub fn damage_of(
        &mut self,
        record: &Record<'_>,
    ) -> Result<Option<(FlippedBit, &'static str)>, ReadError> {
        let offsets = record.offset..record.offset.saturating_add(1);
        let time = record.store_timestamp.unwrap_or(0);
        let mut entries = Vec::new();
        for file in self.files_for(&offsets) {
            // After a truncation, an entry can be that of an earlier message at this offset.
            let (_, seconds) = seconds_since_file_start(&file.header, time);
            let mut add = |number, entry: IndexEntry| {
                if i64::from(entry.time_diff) == seconds {
                    entries.push((entry.key_hash, number));
                }
            };
            (_, file.next) = file.pass(&offsets, Some(&mut add))?;
        }
        let (topic, stored) = (
            record.topic.unwrap_or_default(),
            DispatchProperties::parse(record.properties),
        );
        let own = key_hashes(topic, &stored);
        let Some(&(hash, number)) = entries.iter().find(|(hash, _)| !own.contains(hash)) else {
            return Ok(None);
        };
        if !record.is_intact() || record.has_zeroed_properties() {
            return Ok(None);
        }
        self.contradicted = self.contradicted.saturating_add(1);
        let damaged_property = |original: &DispatchProperties<'_>| {
            let hashes = key_hashes(topic, original);
            let mut keys = hashes.iter().take(original.key_count().keys);
            let is_explained = entries.iter().all(|(hash, _)| hashes.contains(hash))
                && keys.all(|key| entries.iter().any(|(hash, _)| hash == key))
                && original.tags == stored.tags
                && original.has_unambiguous_keys();
            let name = if original.keys == stored.keys {
                "UNIQ_KEY"
            } else {
                "KEYS"
            };
            is_explained.then_some(name)
        };
        let found = FlippedBit::find(record, damaged_property);
        for file in self.files_for(&offsets).filter(|_| found.is_some()) {
            if (file.leads_to(hash, number)).map_err(|error| error.in_file(file.path.as_str()))? {
                return Ok(found);
            }
        }
        Ok(None)
    }
}

/// Returns the hashes of the unique id, of each key and of the tag.
fn key_hashes(topic: &[u8], properties: &DispatchProperties<'_>) -> Vec<i32> {
    let mut hashes = Vec::new();
    properties.for_each_key_hash(topic, |hash| hashes.push(hash));
    hashes
}

impl IndexReader<'_> {
    /// Returns the digest of the next entries for these log offsets, and the number of the one
    /// after them. Without a visitor for each entry, most of them need not be read.
    fn pass(
        &mut self,
        offsets: &Range<i64>,
        mut visit: Option<&mut dyn FnMut(i64, IndexEntry)>,
    ) -> Result<(IndexEntryDigest, i64), ReadError> {
        let in_file = |error: ReadError| error.in_file(self.path.as_str());
        let entries = match &mut self.entries {
            Some(entries) => entries,
            absent => {
                let (file, count) = (self.data.clone(), self.header.entries());
                absent.insert(
                    IndexEntries::new(self.store, file, self.slots, count).map_err(in_file)?,
                )
            }
        };
        let mut digest = IndexEntryDigest::default();
        for (block, part) in entries.blocks_of(self.next..entries.numbers.end) {
            if block.highest < offsets.start {
                continue;
            }
            let is_inside = offsets.contains(&block.lowest) && offsets.contains(&block.highest);
            if visit.is_none() && is_inside && part == block.numbers {
                digest.merge(block.digest);
                continue;
            }
            let read = entries.read(&mut self.window, &part).map_err(in_file)?;
            for (number, entry) in part.zip(read) {
                // An entry that points beyond the file's range is damaged, and must hide no other.
                if (offsets.end..=self.header.end_phy_offset).contains(&entry.phy_offset) {
                    return Ok((digest, number));
                }
                if offsets.contains(&entry.phy_offset) {
                    digest.add(entry.key_hash, entry.phy_offset);
                    visit.iter_mut().for_each(|visit| visit(number, entry));
                }
            }
        }
        Ok((digest, entries.numbers.end))
    }

    /// Returns true if the chain of the slot for `hash` has the entry `wanted`.
    fn leads_to(&self, hash: i32, wanted: i64) -> Result<bool, ReadError> {
        let slot = slot_at(hash.checked_rem(self.slots).unwrap_or(0));
        let newest = Cursor::whole(&read_at_most(&**self.data, slot, SLOT)?).i32();
        let mut number = i64::from(newest.unwrap_or(0));
        while number > wanted {
            let bytes = read_at_most(&**self.data, entry_at(self.slots, number), ENTRY)?;
            let entry = index_file::parse_entry(&mut Cursor::whole(&bytes), &mut ());
            let previous = entry.map_or(0, |entry| i64::from(entry.prev_index));
            number = if previous < number { previous } else { 0 };
        }
        Ok(number == wanted)
    }
}
