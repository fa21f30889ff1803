//! Verifies and rebuilds DLedger's entry index, which is unrelated to the message key index.
//!
//! The index has a 32-byte record (unit) per log entry; the unit of entry n is at byte n × 32 of a
//! sequence of files. All units from the first wrong one onwards are rebuilt.

use crate::format::dledger::{self, EntryHeader, UNIT};
use crate::format::layout;
use crate::startup::common::mapped_file_queue::MappedFileQueue;
use storescope_bytes::decode::num::{pos_of, usize_of};
use storescope_bytes::store::overlay::{FileNo, Overlay};
use storescope_bytes::store::{ReadError, ReadWindow, Store, StorePath};

/// DLedger's entry index during recovery.
pub(crate) struct DLedgerIndex<'s> {
    store: &'s Store,
    dir: StorePath,
    pub files: MappedFileQueue,
    /// The number of the first log entry whose index record had to be rebuilt.
    pub rebuilt_from: Option<i64>,
    /// A read buffer on the DLedger index file that was last compared with the log. The buffer is
    /// never stale, because comparing ends with the first write to the index.
    window: Option<(FileNo, ReadWindow<'s>)>,
}

fn index_record_offset(number: i64) -> i64 {
    number.wrapping_mul(i64::from(UNIT))
}

impl<'s> DLedgerIndex<'s> {
    /// Creates the index from its loaded files.
    pub fn new(store: &'s Store, dir: StorePath, files: MappedFileQueue) -> Self {
        Self {
            store,
            dir,
            files,
            rebuilt_from: None,
            window: None,
        }
    }

    /// Returns true if DLedger's index, as it was before recovery, has a record that matches this
    /// log entry.
    pub fn matches_entry(&mut self, disk: &Overlay, entry: EntryHeader) -> Result<bool, ReadError> {
        let Some((file, at)) = self.locate_index_record(entry.index) else {
            return Ok(false);
        };
        if self.window.as_ref().is_none_or(|(open, _)| *open != file) {
            let original = self.store.get(&disk.path(file));
            self.window = original.map(|original| (file, ReadWindow::scan(&**original)));
        }
        let Some((_, window)) = &mut self.window else {
            return Ok(false);
        };
        let unit = entry.unit();
        Ok(window.bytes_at(at, unit.len())?.starts_with(&unit))
    }

    /// Verifies or rebuilds the index record (unit) of a valid log entry. Returns false if the
    /// entry's number maps to no writable position.
    pub fn verify_or_rebuild_record(
        &mut self,
        disk: &mut Overlay,
        entry: EntryHeader,
    ) -> Result<bool, ReadError> {
        // Once one record has been rebuilt, all later ones are rebuilt without a comparison.
        if self.rebuilt_from.is_none() {
            if self.matches_entry(disk, entry)? {
                return Ok(true);
            }
            if !self.move_end_to(disk, entry.index) {
                return Ok(false);
            }
            self.rebuilt_from = Some(entry.index);
        }
        self.append_record(disk, entry)
    }

    /// Appends the index record of a log entry. Returns false if it does not fit into the last
    /// file.
    fn append_record(&mut self, disk: &mut Overlay, entry: EntryHeader) -> Result<bool, ReadError> {
        let first_file_offset = 0;
        self.create_file_if_needed(disk, first_file_offset);
        let writable = 0..=self.files.file_size.saturating_sub(UNIT);
        let Some(last) = self.files.last_mut() else {
            return Ok(false);
        };
        if !writable.contains(&last.wrote) {
            return Ok(false);
        }
        disk.write(last.file, pos_of(last.wrote.into()), &entry.unit())?;
        last.wrote = last.wrote.saturating_add(UNIT);
        Ok(true)
    }

    /// Makes the index end just before the record of entry `number`. Returns false if it cannot.
    fn move_end_to(&mut self, disk: &mut Overlay, number: i64) -> bool {
        let offset = index_record_offset(number);
        self.truncate(disk, number);
        if self.files.max_offset() != offset {
            // The index files do not reach `offset`, so the broker replaces them all with one file
            // that contains it (`rebuildWithPos`).
            self.truncate(disk, -1);
            self.create_file_if_needed(disk, offset);
            self.truncate(disk, number);
        }
        self.files.max_offset() == offset
    }

    /// Returns the log offset at which an entry ends, according to its index record (unit).
    pub fn entry_end(&self, disk: &Overlay, number: i64) -> Result<Option<i64>, ReadError> {
        let Some((file, at)) = self.locate_index_record(number) else {
            return Ok(None);
        };
        let mut window = ReadWindow::for_point_reads(disk.reader(file));
        let unit = window.bytes_at(at, usize_of(pos_of(UNIT.into())))?;
        Ok(dledger::entry_end_from_index_record(unit).ok())
    }

    /// Truncates the index just before the record (unit) of entry `number` (`truncateOffset`).
    pub fn truncate(&mut self, disk: &mut Overlay, number: i64) {
        self.files
            .rewind_write_position_to(index_record_offset(number));
        for removed in self.files.take_files_after(index_record_offset(number)) {
            disk.delete(removed.file);
        }
    }

    /// Deletes the index files that end before the record (unit) of entry `number` (`resetOffset`).
    pub fn delete_files_before(&mut self, disk: &mut Overlay, number: i64) {
        let size = i64::from(self.files.file_size);
        self.files.files.retain(|file| {
            let stays = file.from.saturating_add(size) > index_record_offset(number);
            if !stays {
                disk.delete(file.file);
            }
            stays
        });
    }

    /// Returns the file and position of a log entry's index record (`getData`).
    fn locate_index_record(&self, number: i64) -> Option<(FileNo, u64)> {
        let offset = index_record_offset(number);
        let file = self.files.file_for_read(offset)?;
        let at = self.files.position_of(offset);
        (at >= 0 && at.saturating_add(UNIT) <= file.wrote).then(|| (file.file, pos_of(at.into())))
    }

    /// Creates a file if the last one is full. If there are no files, the new one covers `offset`.
    fn create_file_if_needed(&mut self, disk: &mut Overlay, offset: i64) {
        let Some(from) = self.files.new_file_for(offset) else {
            return;
        };
        let name = layout::file_name(from);
        let file = disk.create(self.dir.join(&name), pos_of(self.files.file_size.into()));
        self.files.add_loaded(file, usize::MAX, &name, from);
        if let Some(created) = self.files.last_mut() {
            created.wrote = 0;
        }
    }
}
