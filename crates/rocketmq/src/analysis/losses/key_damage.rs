//! Finds a flipped bit in a message's keys or unique id, from the hashes in the key index.
//!
//! The index lists the messages in log order, so it is read beside the log. A flipped bit in an
//! entry's own hash can look the same. Such an entry is still in the chain of its former slot, so
//! only an entry that its hash leads to counts as proof.

use super::flipped_bit::FlippedBit;
use crate::format::index_file::{self, ENTRY, IndexEntry, IndexHeader, SLOT, entry_at, slot_at};
use crate::format::layout::{FileRole, Layout};
use crate::records::Record;
use crate::startup::key_index::lazy_rebuild::seconds_since_file_start;
use crate::startup::record::dispatch_request::DispatchProperties;
use crate::startup::record::entry_digest::IndexEntryDigest;
use crate::startup::record::run_totals::RunTotals;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{long_of, usize_of};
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
    path: StorePath,
    data: &'s dyn ReadAt,
    window: ReadWindow<'s>,
    header: IndexHeader,
    slots: i32,
    /// The numbers of the entries that have not been passed.
    numbers: Range<i64>,
}

/// The digests of a file's entries for the runs that were compared with it, each with the number of
/// the next entry.
#[derive(Default)]
struct KnownDigests(RefCell<BTreeMap<RunInFile, (IndexEntryDigest, i64)>>);

/// The position of a run's first entry, and the run's log offsets.
type RunInFile = (u64, [i64; 2]);

impl<'s> IndexedKeys<'s> {
    /// Opens the index files of `store`, each of which has this many hash `slots`.
    pub fn open(store: &'s Store, slots: i32) -> Result<Self, ReadError> {
        let mut index = Self::default();
        for (path, role) in Layout::of(store).files() {
            if *role == FileRole::Index
                && let Some(data) = store.get(path)
                && let Some(header) = index_file::read_header(path, &**data)?
            {
                let capacity = long_of(data.size().saturating_sub(entry_at(slots, 0)) / ENTRY);
                index.files.push(IndexReader {
                    path: path.clone(),
                    data: &**data,
                    window: ReadWindow::growing(&**data),
                    header,
                    slots,
                    numbers: 1..capacity.min(header.index_count.into()),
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
            let (digest, end) = file.digest_for(&run.log_offsets)?;
            found.merge(digest);
            ends.push(end);
        }
        let is_right = |with_tags| run.index_entries(with_tags).digest == found;
        if found.count > 0 && !is_right(false) && !is_right(true) || !accept() {
            return Ok(false);
        }
        for (file, end) in self.files_for(&run.log_offsets).zip(ends) {
            file.numbers.start = end;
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
            file.numbers.start = file.for_each_entry(&offsets, |number, entry| {
                if i64::from(entry.time_diff) == seconds {
                    entries.push((entry.key_hash, number));
                }
            })?;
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
    /// Visits the next entries for these log offsets, and returns the number of the one after them.
    fn for_each_entry(
        &mut self,
        offsets: &Range<i64>,
        mut visit: impl FnMut(i64, IndexEntry),
    ) -> Result<i64, ReadError> {
        let mut number = self.numbers.start;
        while number < self.numbers.end {
            let bytes = (self
                .window
                .bytes_at(entry_at(self.slots, number), usize_of(ENTRY)))
            .map_err(|error| error.in_file(self.path.as_str()))?;
            for bytes in bytes
                .chunks(usize_of(ENTRY))
                .take(usize_of(self.numbers.end.abs_diff(number)))
            {
                let Ok(entry) = index_file::parse_entry(&mut Cursor::whole(bytes), &mut ()) else {
                    break;
                };
                // An entry that points beyond the file's range is damaged, and must hide no other.
                if (offsets.end..=self.header.end_phy_offset).contains(&entry.phy_offset) {
                    return Ok(number);
                }
                if offsets.contains(&entry.phy_offset) {
                    visit(number, entry);
                }
                number = number.saturating_add(1);
            }
        }
        Ok(number)
    }

    /// Like [`Self::for_each_entry`], but returns the digest of the entries too.
    fn digest_for(&mut self, offsets: &Range<i64>) -> Result<(IndexEntryDigest, i64), ReadError> {
        let memo = self.data.memo(&(0..self.data.size()));
        let known = memo
            .map(|memo| memo.values.get::<KnownDigests>())
            .unwrap_or_default();
        let key = (
            entry_at(self.slots, self.numbers.start),
            [offsets.start, offsets.end],
        );
        if let Some(result) = known.0.borrow().get(&key) {
            return Ok(*result);
        }
        let mut digest = IndexEntryDigest::default();
        let end = self.for_each_entry(offsets, |_, entry| {
            digest.add(entry.key_hash, entry.phy_offset)
        })?;
        known.0.borrow_mut().insert(key, (digest, end));
        Ok((digest, end))
    }

    /// Returns true if the chain of the slot for `hash` has the entry `wanted`.
    fn leads_to(&self, hash: i32, wanted: i64) -> Result<bool, ReadError> {
        let slot = slot_at(hash.checked_rem(self.slots).unwrap_or(0));
        let newest = Cursor::whole(&read_at_most(self.data, slot, SLOT)?).i32();
        let mut number = i64::from(newest.unwrap_or(0));
        while number > wanted {
            let bytes = read_at_most(self.data, entry_at(self.slots, number), ENTRY)?;
            let entry = index_file::parse_entry(&mut Cursor::whole(&bytes), &mut ());
            let previous = entry.map_or(0, |entry| i64::from(entry.prev_index));
            number = if previous < number { previous } else { 0 };
        }
        Ok(number == wanted)
    }
}
