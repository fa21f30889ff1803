//! Reproduces the three index files of a segment: `AbstractIndex`, `OffsetIndex`, `TimeIndex`,
//! `LazyIndex` and `TransactionIndex`.
//!
//! Offset and time indexes are memory-mapped, and their entry count exists only in memory. The
//! broker assumes that an existing file is full, so trailing zeros count as entries at the next
//! startup.

use super::batches::read_small_file;
use super::{BrokerException, ExceptionDetails, StartupResult, fatal_exception_at};
use crate::format::index::{ABORTED_TXN, AbortedTxn, OFFSET_ENTRY, TIME_ENTRY, aborted_txn};
use crate::release::OffsetIndexMode;
use crate::rules;
use std::cmp::Ordering;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{java_int, long_of, pos_of, u64_of, usize_of};
use storescope_bytes::store::overlay::{FileNo, Overlay, WrittenPrefix};
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::Location;
use storescope_model::facts;

/// The size of the section at the end of an index that newer releases search first
/// (`AbstractIndex.warmEntries`).
const WARM_SECTION_BYTES: u64 = 8 << 10;

/// The two kinds of memory-mapped index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MappedIndexKind {
    Offset,
    Time,
}

impl MappedIndexKind {
    fn entry_size(self) -> u64 {
        match self {
            Self::Offset => OFFSET_ENTRY,
            Self::Time => TIME_ENTRY,
        }
    }
}

/// An index entry: `(offset, position)` in an offset index, and `(timestamp, offset)` in a time
/// index.
pub(crate) type MappedIndexEntry = (i64, i64);

/// A memory-mapped offset or time index.
#[derive(Clone, Debug)]
pub(crate) struct MappedIndex {
    pub file: FileNo,
    kind: MappedIndexKind,
    base_offset: i64,
    indexing: OffsetIndexMode,
    pub max_size: u64,
    pub length: u64,
    pub entry_count: u64,
    max_entries: u64,
    pub last_entry: MappedIndexEntry,
}

/// The entries of a rebuilt index, which another rebuild can start from.
pub(super) struct SavedEntries {
    bytes: WrittenPrefix,
    count: u64,
    last: MappedIndexEntry,
}

impl SavedEntries {
    /// Returns the size of the entries in bytes.
    pub fn size(&self) -> u64 {
        self.bytes.len
    }
}

impl MappedIndex {
    /// Maps the index file. A missing file is created at its full size.
    pub fn open(
        disk: &mut Overlay,
        path: &StorePath,
        kind: MappedIndexKind,
        base_offset: i64,
        max_size: u64,
        indexing: OffsetIndexMode,
    ) -> StartupResult<Self> {
        let entry_size = kind.entry_size();
        let existing_file = disk.find(path);
        let is_new = existing_file.is_none();
        let file = existing_file
            .unwrap_or_else(|| disk.create(path.clone(), round_down(max_size, entry_size)));
        // This check follows the creation, so the empty file stays on disk after the exception.
        if is_new && max_size < entry_size {
            let reason = "the index size is below one entry";
            return Err(fatal_exception_at(path, 0, reason));
        }
        let length = disk.size(file);
        let max_entries = length.checked_div(entry_size).unwrap_or(0);
        // The entry count is not stored, so the broker assumes that an existing file is full.
        let entry_count = if is_new { 0 } else { max_entries };
        let mut index = Self {
            file,
            kind,
            base_offset,
            indexing,
            max_size,
            length,
            entry_count,
            max_entries,
            last_entry: MappedIndexEntry::default(),
        };
        index.last_entry = index.read_last_entry(disk)?;
        Ok(index)
    }

    fn entry_for_empty_index(&self) -> MappedIndexEntry {
        match self.kind {
            MappedIndexKind::Offset => (self.base_offset, 0),
            MappedIndexKind::Time => (-1, self.base_offset),
        }
    }

    /// Returns the last entry, or `None` if the index is empty.
    pub fn last_written(&self, disk: &Overlay) -> Result<Option<MappedIndexEntry>, ReadError> {
        let last = self.entry_count.checked_sub(1);
        last.map(|last| self.entry(disk, last)).transpose()
    }

    fn read_last_entry(&self, disk: &Overlay) -> Result<MappedIndexEntry, ReadError> {
        Ok(self
            .last_written(disk)?
            .unwrap_or_else(|| self.entry_for_empty_index()))
    }

    /// Reads entry number `slot`, with an absolute offset.
    pub fn entry(&self, disk: &Overlay, slot: u64) -> Result<MappedIndexEntry, ReadError> {
        let mut bytes = [0; 12];
        let len = self.kind.entry_size();
        let at = slot.saturating_mul(len);
        let buf = bytes.get_mut(..usize_of(len)).unwrap_or_default();
        disk.reader(self.file)
            .read_exact_at(at, buf)
            .map_err(|error| error.in_file(disk.path(self.file).as_str()))?;
        let mut cursor = Cursor::whole(&bytes);
        let relative = |relative: i32| self.base_offset.wrapping_add(i64::from(relative));
        Ok(match self.kind {
            MappedIndexKind::Offset => {
                let offset = relative(cursor.i32().unwrap_or(0));
                (offset, i64::from(cursor.i32().unwrap_or(0)))
            }
            MappedIndexKind::Time => {
                let timestamp = cursor.i64().unwrap_or(0);
                (timestamp, relative(cursor.i32().unwrap_or(0)))
            }
        })
    }

    fn path(&self, disk: &Overlay) -> StorePath {
        disk.path(self.file)
    }

    fn relative_offset_or_throw(&self, disk: &Overlay, offset: i64) -> StartupResult<i32> {
        if self.indexing == OffsetIndexMode::First {
            return Ok(java_int(offset.wrapping_sub(self.base_offset)));
        }
        relative_offset(self.base_offset, offset).ok_or_else(|| {
            fatal_exception_at(
                &self.path(disk),
                0,
                "an offset that does not fit into the index",
            )
        })
    }

    /// Appends an entry to an offset index (`OffsetIndex.append`).
    pub fn append(&mut self, disk: &mut Overlay, offset: i64, position: u64) -> StartupResult {
        if self.entry_count >= self.max_entries {
            return Err(fatal_exception_at(
                &self.path(disk),
                self.length,
                "the index is full",
            ));
        }
        let (last_offset, _) = self.last_entry;
        if self.entry_count > 0 && offset <= last_offset {
            return Err(BrokerException::InvalidOffset);
        }
        let relative_offset = self.relative_offset_or_throw(disk, offset)?;
        let position = java_int(long_of(position));
        let entry_start = self.entry_count.saturating_mul(OFFSET_ENTRY);
        let entry = [relative_offset.to_be_bytes(), position.to_be_bytes()];
        disk.write(self.file, entry_start, entry.as_flattened())?;
        self.entry_count = self.entry_count.saturating_add(1);
        self.last_entry = (offset, i64::from(position));
        Ok(())
    }

    /// Appends an entry to a time index if its timestamp is larger than the last one
    /// (`TimeIndex.maybeAppend`). The last slot is reserved for a segment's final entry.
    pub fn maybe_append(
        &mut self,
        disk: &mut Overlay,
        timestamp: i64,
        offset: i64,
    ) -> StartupResult {
        if self.entry_count >= self.max_entries.saturating_sub(1) {
            let reason = "the time index is full";
            return Err(fatal_exception_at(&self.path(disk), self.length, reason));
        }
        self.maybe_append_to_any_slot(disk, timestamp, offset)
    }

    /// Like [`Self::maybe_append`], but may also use the reserved last slot (`skipFullCheck`).
    pub fn maybe_append_to_any_slot(
        &mut self,
        disk: &mut Overlay,
        timestamp: i64,
        offset: i64,
    ) -> StartupResult {
        let exception = |position, reason| fatal_exception_at(&self.path(disk), position, reason);
        let (last_timestamp, last_offset) = self.last_entry;
        if self.entry_count > 0 && offset < last_offset {
            return Err(BrokerException::InvalidOffset);
        }
        if self.entry_count > 0 && timestamp < last_timestamp {
            let reason = "a decreasing timestamp in the time index";
            return Err(exception(self.length, reason));
        }
        // The index records only the points at which the largest timestamp grows.
        if timestamp <= last_timestamp {
            return Ok(());
        }
        let position = self.entry_count.saturating_mul(TIME_ENTRY);
        if position.saturating_add(TIME_ENTRY) > self.length {
            return Err(exception(position, "no space in the time index"));
        }
        let relative_offset = self.relative_offset_or_throw(disk, offset)?;
        disk.write(
            self.file,
            position,
            &encode_time_entry(timestamp, relative_offset),
        )?;
        self.entry_count = self.entry_count.saturating_add(1);
        self.last_entry = (timestamp, offset);
        Ok(())
    }

    /// Resizes the file. If the entries no longer fit, loading fails, but only after the file has
    /// been resized.
    pub fn resize(&mut self, disk: &mut Overlay, size: u64) -> StartupResult {
        let entry = self.kind.entry_size();
        let size = round_down(size, entry);
        if size == self.length {
            return Ok(());
        }
        disk.set_size(self.file, size);
        self.length = size;
        self.max_entries = size.checked_div(entry).unwrap_or(0);
        if self.entry_count > self.max_entries {
            return Err(fatal_exception_at(
                &self.path(disk),
                size,
                "the index has more entries than its size allows",
            ));
        }
        if self.kind == MappedIndexKind::Time {
            self.last_entry = self.read_last_entry(disk)?;
        }
        Ok(())
    }

    /// Shrinks the file to its entries.
    pub fn trim(&mut self, disk: &mut Overlay) -> StartupResult {
        let size = self.entry_count.saturating_mul(self.kind.entry_size());
        self.resize(disk, size)
    }

    fn set_entry_count(&mut self, disk: &Overlay, entries: u64) -> StartupResult {
        self.entry_count = entries;
        self.last_entry = self.read_last_entry(disk)?;
        Ok(())
    }

    /// Removes all entries and grows the file to its full size, in preparation for a rebuild.
    pub fn reset(&mut self, disk: &mut Overlay) -> StartupResult {
        self.set_entry_count(disk, 0)?;
        let max = self.max_size;
        self.resize(disk, max)
    }

    /// Returns the entries that have been appended since [`Self::reset`].
    pub(super) fn save_entries(&self, disk: &Overlay) -> Result<SavedEntries, ReadError> {
        let len = self.entry_count.saturating_mul(self.kind.entry_size());
        Ok(SavedEntries {
            bytes: disk.written_prefix(self.file, len)?,
            count: self.entry_count,
            last: self.last_entry,
        })
    }

    /// Fills an index that has just been reset with the entries of an index of the same size.
    pub(super) fn restore_entries(
        &mut self,
        disk: &mut Overlay,
        saved: &SavedEntries,
    ) -> Result<(), ReadError> {
        self.entry_count = saved.count;
        self.last_entry = saved.last;
        disk.write_prefix(self.file, &saved.bytes)
    }

    fn offset_of(&self, entry: MappedIndexEntry) -> i64 {
        match self.kind {
            MappedIndexKind::Offset => entry.0,
            MappedIndexKind::Time => entry.1,
        }
    }

    /// Returns the slot of the last entry whose offset is at or below `target`. The binary search
    /// is exactly the broker's, so that even an unsorted index gives the same result as in the
    /// broker.
    fn find_slot_for_offset(&self, disk: &Overlay, target: i64) -> Result<Option<u64>, ReadError> {
        self.find_slot_by_key(disk, target, |entry| self.offset_of(entry))
    }

    /// Returns the last slot whose key is at most `target` (`AbstractIndex#indexSlotRangeFor`).
    /// Newer releases first probe the "warm section", the last 8 KiB of entries. That changes the
    /// result if the index is out of order, so the broker's probes are reproduced exactly.
    fn find_slot_by_key(
        &self,
        disk: &Overlay,
        target: i64,
        key: impl Fn(MappedIndexEntry) -> i64,
    ) -> Result<Option<u64>, ReadError> {
        let Some(last_slot) = self.entry_count.checked_sub(1) else {
            return Ok(None);
        };
        let key_at = |slot| self.entry(disk, slot).map(&key);
        let warm_entries = WARM_SECTION_BYTES
            .checked_div(self.kind.entry_size())
            .unwrap_or(0);
        let first_warm_slot = last_slot.saturating_sub(warm_entries);
        let probes_warm_section = self.indexing == OffsetIndexMode::LastWithWarmSection;
        let (mut low, mut high) = if probes_warm_section && key_at(first_warm_slot)? < target {
            (first_warm_slot, last_slot)
        } else if key_at(0)? > target {
            return Ok(None);
        } else if probes_warm_section {
            (0, first_warm_slot)
        } else {
            (0, last_slot)
        };
        while low < high {
            let middle = low.saturating_add(high).div_ceil(2);
            match key_at(middle)?.cmp(&target) {
                Ordering::Greater => high = middle.saturating_sub(1),
                Ordering::Less => low = middle,
                Ordering::Equal => return Ok(Some(middle)),
            }
        }
        Ok(Some(low))
    }

    /// Returns the entry from which to scan the log for an offset (`OffsetIndex.lookup`).
    pub fn lookup(&self, disk: &Overlay, target: i64) -> Result<MappedIndexEntry, ReadError> {
        match self.find_slot_for_offset(disk, target)? {
            Some(slot) => self.entry(disk, slot),
            None => Ok((self.base_offset, 0)),
        }
    }

    /// Returns the last entry whose offset is at or below `target`, with its slot number.
    pub fn floor(
        &self,
        disk: &Overlay,
        target: i64,
    ) -> Result<Option<(u64, MappedIndexEntry)>, ReadError> {
        self.slot_with_entry(disk, self.find_slot_for_offset(disk, target)?)
    }

    /// Returns the last entry whose timestamp is at or below `target`, with its slot number
    /// (`TimeIndex.lookup`).
    pub fn floor_time(
        &self,
        disk: &Overlay,
        target: i64,
    ) -> Result<Option<(u64, MappedIndexEntry)>, ReadError> {
        self.slot_with_entry(disk, self.find_slot_by_key(disk, target, |entry| entry.0)?)
    }

    fn slot_with_entry(
        &self,
        disk: &Overlay,
        slot: Option<u64>,
    ) -> Result<Option<(u64, MappedIndexEntry)>, ReadError> {
        slot.map(|slot| Ok((slot, self.entry(disk, slot)?)))
            .transpose()
    }

    /// Removes the entries at or above `offset` (`truncateTo`).
    pub fn truncate_to(&mut self, disk: &Overlay, offset: i64) -> StartupResult {
        let kept = match self.find_slot_for_offset(disk, offset)? {
            None => 0,
            Some(slot) if self.offset_of(self.entry(disk, slot)?) == offset => slot,
            Some(slot) => slot.saturating_add(1),
        };
        self.set_entry_count(disk, kept)
    }

    /// Returns all entries of the index, for the dump of the broker's state after recovery.
    pub fn all_entries(&self, disk: &Overlay) -> Result<Vec<MappedIndexEntry>, ReadError> {
        (0..self.entry_count)
            .map(|slot| self.entry(disk, slot))
            .collect()
    }
}

fn encode_time_entry(timestamp: i64, relative_offset: i32) -> [u8; 12] {
    let mut bytes = [0; 12];
    let (front, back) = bytes.split_at_mut(size_of::<i64>());
    front.copy_from_slice(&timestamp.to_be_bytes());
    back.copy_from_slice(&relative_offset.to_be_bytes());
    bytes
}

fn round_down(size: u64, entry: u64) -> u64 {
    size.checked_div(entry).unwrap_or(0).saturating_mul(entry)
}

/// Returns `offset` relative to the segment's base offset, or `None` if it does not fit in the 31
/// bits of an index entry.
pub(crate) fn relative_offset(base: i64, offset: i64) -> Option<i32> {
    let relative = offset.wrapping_sub(base);
    i32::try_from(relative).ok().filter(|_| relative >= 0)
}

/// An index that is mapped on first access. An index that is never accessed is never created,
/// resized or trimmed.
#[derive(Clone, Debug)]
pub(crate) struct LazyIndex {
    pub path: StorePath,
    kind: MappedIndexKind,
    base_offset: i64,
    max_size: u64,
    indexing: OffsetIndexMode,
    pub opened: Option<MappedIndex>,
}

impl LazyIndex {
    /// Creates the index without touching its file.
    pub fn new(
        path: StorePath,
        kind: MappedIndexKind,
        base_offset: i64,
        max_size: u64,
        indexing: OffsetIndexMode,
    ) -> Self {
        Self {
            path,
            kind,
            base_offset,
            max_size,
            indexing,
            opened: None,
        }
    }

    /// Returns the index, mapping it if this is the first access.
    pub fn get(&mut self, disk: &mut Overlay) -> StartupResult<&mut MappedIndex> {
        let opened = match self.opened.take() {
            Some(index) => index,
            None => MappedIndex::open(
                disk,
                &self.path,
                self.kind,
                self.base_offset,
                self.max_size,
                self.indexing,
            )?,
        };
        Ok(self.opened.insert(opened))
    }

    /// Deletes the index file and drops the mapping.
    pub fn delete(&mut self, disk: &mut Overlay) {
        if let Some(file) = disk.find(&self.path) {
            disk.delete(file);
        }
        self.opened = None;
    }

    /// Trims the index to its entries if it has been mapped.
    pub fn close(&mut self, disk: &mut Overlay) -> StartupResult {
        match &mut self.opened {
            Some(index) => index.trim(disk),
            None => Ok(()),
        }
    }

    /// Removes the entries at or above `offset` and grows the file to its full size. The mapping is
    /// unchanged if that fails.
    pub fn truncate_and_grow(&mut self, disk: &mut Overlay, offset: i64) -> StartupResult {
        let mut index = self.get(disk)?.clone();
        index.truncate_to(disk, offset)?;
        index.resize(disk, self.max_size)?;
        self.opened = Some(index);
        Ok(())
    }

    /// Renames the index file, if it exists.
    pub fn rename(&mut self, disk: &mut Overlay, to: StorePath) {
        if let Some(file) = disk.find(&self.path) {
            disk.rename(file, to.clone());
        }
        self.path = to;
    }
}

/// The aborted transactions of a segment, in the order in which they ended (`TransactionIndex`).
/// The file exists only if there are any.
#[derive(Clone, Debug)]
pub(crate) struct TxnIndex {
    pub path: StorePath,
    base_offset: i64,
    last_offset: Option<i64>,
    /// True if the file existed when the segment was opened, or has been created since.
    is_open: bool,
    /// True if the release reads only the first byte of an entry's version.
    first_version_byte_only: bool,
}

impl TxnIndex {
    /// Opens the index without creating its file.
    pub fn open(
        disk: &Overlay,
        path: StorePath,
        base_offset: i64,
        first_version_byte_only: bool,
    ) -> Self {
        Self {
            is_open: disk.find(&path).is_some(),
            path,
            base_offset,
            last_offset: None,
            first_version_byte_only,
        }
    }

    /// Appends an aborted transaction, which must end after the previous one.
    pub fn append(&mut self, disk: &mut Overlay, txn: AbortedTxn) -> StartupResult {
        if self.last_offset.is_some_and(|last| last >= txn.last_offset) {
            return Err(fatal_exception_at(
                &self.path,
                0,
                "an aborted transaction that ends before the last one",
            ));
        }
        self.last_offset = Some(txn.last_offset);
        let file = match disk.find(&self.path) {
            Some(file) => file,
            None => disk.create(self.path.clone(), 0),
        };
        self.is_open = true;
        let at = disk.size(file);
        disk.set_size(file, at.saturating_add(ABORTED_TXN));
        disk.write(file, at, &txn.bytes())?;
        Ok(())
    }

    /// Empties the file, if it exists.
    pub fn reset(&mut self, disk: &mut Overlay) {
        if let Some(file) = disk.find(&self.path)
            && self.is_open
        {
            disk.set_size(file, 0);
        }
        self.last_offset = None;
    }

    /// Deletes the file, if it exists.
    pub fn delete(&mut self, disk: &mut Overlay) {
        if let Some(file) = disk.find(&self.path) {
            disk.delete(file);
        }
        self.is_open = false;
        self.last_offset = None;
    }

    /// Passes the entries to `wants_more` until it returns false. An entry with an unknown version
    /// ends loading.
    fn for_each_entry(
        &self,
        disk: &Overlay,
        mut wants_more: impl FnMut(AbortedTxn) -> bool,
    ) -> StartupResult {
        if !self.is_open {
            return Ok(());
        }
        let Some(file) = disk.find(&self.path) else {
            return Ok(());
        };
        let bytes = read_small_file(disk.reader(file))
            .map_err(|error| error.in_file(self.path.as_str()))?;
        for (slot, entry) in bytes.chunks_exact(usize_of(ABORTED_TXN)).enumerate() {
            let txn = aborted_txn(&mut Cursor::whole(entry), &mut ())
                .map_err(|_| fatal_exception_at(&self.path, 0, "an entry that is cut off"))?;
            self.ensure_known_version(&txn, u64_of(slot).saturating_mul(ABORTED_TXN))?;
            if !wants_more(txn) {
                break;
            }
        }
        Ok(())
    }

    /// Fails if the release rejects the version of the entry `txn` at the file position `position`.
    fn ensure_known_version(&self, txn: &AbortedTxn, position: u64) -> StartupResult {
        const VERSION_BYTES: u64 = 2;
        let version = txn.version_read(self.first_version_byte_only);
        // Every release rejects an entry version above 0. Releases from 4.4 also reject a negative
        // version.
        if version == 0 || (version < 0 && self.first_version_byte_only) {
            return Ok(());
        }
        let location = Location::before(&self.path, position, VERSION_BYTES);
        let facts = facts! { path = &self.path, at = position, version = i64::from(version) };
        Err(BrokerException::Fatal(ExceptionDetails::new(
            &rules::TXN_INDEX_VERSION,
            location,
            facts,
        )))
    }

    /// Returns all entries.
    pub fn all_entries(&self, disk: &Overlay) -> StartupResult<Vec<AbortedTxn>> {
        let mut all = Vec::new();
        self.for_each_entry(disk, |txn| {
            all.push(txn);
            true
        })?;
        Ok(all)
    }

    /// Returns the first entry that ends before the segment's base offset (`sanityCheck`).
    pub fn first_entry_below_base_offset(
        &self,
        disk: &Overlay,
    ) -> StartupResult<Option<AbortedTxn>> {
        let mut found = None;
        self.for_each_entry(disk, |txn| {
            found = Some(txn).filter(|txn| txn.last_offset < self.base_offset);
            found.is_none()
        })?;
        Ok(found)
    }

    /// Removes the entries that end at or after `offset`.
    pub fn truncate_to(&mut self, disk: &mut Overlay, offset: i64) -> StartupResult {
        let mut last = None;
        for (slot, txn) in self.all_entries(disk)?.iter().enumerate() {
            if txn.last_offset >= offset {
                if let Some(file) = disk.find(&self.path) {
                    disk.set_size(file, u64_of(slot).saturating_mul(ABORTED_TXN));
                }
                self.last_offset = last;
                return Ok(());
            }
            last = Some(txn.last_offset);
        }
        Ok(())
    }

    /// Renames the file, if it exists.
    pub fn rename(&mut self, disk: &mut Overlay, to: StorePath) {
        if let Some(file) = disk.find(&self.path) {
            disk.rename(file, to.clone());
        }
        self.path = to;
    }
}

/// Returns the file position of an offset index entry. A negative position becomes 0.
pub(crate) fn log_position_of_entry(entry: MappedIndexEntry) -> u64 {
    pos_of(entry.1)
}
