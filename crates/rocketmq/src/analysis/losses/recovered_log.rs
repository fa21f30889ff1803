//! Reads the commit log as it is after recovery. If recovery ran on an edited copy, a message that
//! is damaged in the input may be restored, or replaced by other bytes.

use crate::format::consume_queue::Unit;
use crate::format::layout::QueueKey;
use crate::format::message;
use crate::records::{self, Record};
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::same_bytes::share_bytes;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use storescope_model::Location;

/// The commit log after recovery.
pub struct RecoveredLog<'s> {
    files: Vec<RecoveredFile<'s>>,
    /// The file that was read last.
    window: Option<(usize, ReadWindow<'s>)>,
}

struct RecoveredFile<'s> {
    path: StorePath,
    start: i64,
    data: &'s Rc<dyn ReadAt>,
    data_in_input: Option<Rc<dyn ReadAt>>,
    /// True if neither a repair nor recovery has written to the file.
    is_unmodified: bool,
}

impl RecoveredFile<'_> {
    /// Returns true if no write has touched an input record. The extent of a record with wrong
    /// lengths is uncertain.
    fn is_unmodified_at(&self, record: &Record<'_>) -> bool {
        let Location { offset, length, .. } = record.place;
        let is_same =
            |input| share_bytes(input, self.data, &(offset..offset.saturating_add(length)));
        self.is_unmodified
            || record.has_valid_lengths
                && record.place.file == self.path
                && self.data_in_input.as_ref().is_some_and(is_same)
    }
}

impl<'s> RecoveredLog<'s> {
    /// Opens the log of the recovered store `ready`. `original` is the input store.
    pub fn new(original: &Store, ready: &'s Store) -> Self {
        let files = records::commit_log_files(ready)
            .into_iter()
            .filter_map(|(start, path)| {
                let data = ready.get(&path)?;
                let input_file = original.get(&path);
                Some(RecoveredFile {
                    start,
                    data,
                    data_in_input: input_file.cloned(),
                    is_unmodified: input_file
                        .is_some_and(|input_file| Rc::ptr_eq(input_file, data)),
                    path,
                })
            });
        Self {
            files: files.collect(),
            window: None,
        }
    }

    /// Returns true if these log offsets are in one file, and no write has touched them.
    pub fn is_unmodified_in(&self, offsets: &Range<i64>) -> bool {
        let first = self.file_at(offsets.start);
        let Some(file) = first.and_then(|index| self.files.get(index)) else {
            return false;
        };
        let positions = offsets.start.abs_diff(file.start)..offsets.end.abs_diff(file.start);
        let is_shared = |input| share_bytes(input, file.data, &positions);
        first == self.file_at(offsets.end.saturating_sub(1))
            && file.data_in_input.as_ref().is_some_and(is_shared)
    }

    /// Returns true if the recovered log has the original body of an input record at the same
    /// offset.
    pub fn has_original_body(&mut self, record: &Record<'_>) -> Result<bool, ReadError> {
        let Some(file_index) = self.file_at(record.offset) else {
            return Ok(false);
        };
        if self
            .files
            .get(file_index)
            .is_some_and(|file| file.is_unmodified_at(record))
        {
            return Ok(record.has_intact_body);
        }
        self.record_satisfies(file_index, record.offset, |recovered| {
            recovered.size == record.size
                && recovered.has_intact_body
                && recovered.body_crc == record.body_crc
        })
    }

    /// Returns true if a client decodes the damaged body of an input record without an error.
    /// `MessageDecoder#decodes` verifies no checksum, but fails to decompress a damaged body.
    pub fn serves_altered_body(&self, record: &Record<'_>) -> bool {
        let file = self
            .file_at(record.offset)
            .and_then(|index| self.files.get(index));
        file.is_some_and(|file| file.is_unmodified_at(record))
            && record.has_valid_lengths
            && record.has_valid_ports
            && !record.has_intact_body
            && !message::is_compressed(record.stored.sys_flag)
    }

    /// Returns true if a repair has restored the properties of an input record, in which zeros had
    /// overwritten them. `is_zeroed` says which zeros count.
    pub fn has_restored_properties(
        &mut self,
        record: &Record<'_>,
        is_zeroed: impl Fn(&Record<'_>) -> bool,
    ) -> Result<bool, ReadError> {
        let Some(file_index) = self.file_at(record.offset) else {
            return Ok(false);
        };
        self.record_satisfies(file_index, record.offset, |recovered| {
            recovered.size == record.size
                && recovered.body_crc == record.body_crc
                && !is_zeroed(recovered)
        })
    }

    /// Returns true if a queue entry points to a filler: a record that a repair wrote in place of a
    /// destroyed message.
    pub fn is_filler(&mut self, unit: Unit) -> Result<bool, ReadError> {
        match self.file_at(unit.offset) {
            Some(file_index) => self.record_satisfies(file_index, unit.offset, |recovered| {
                message::is_repair_filler(recovered.stored.sys_flag)
            }),
            None => Ok(false),
        }
    }

    /// Returns true if a repair has restored the message with this queue and queue offset at the
    /// log offset `offset`.
    pub fn has_restored_message(
        &mut self,
        queue: &QueueKey,
        queue_offset: i64,
        offset: i64,
    ) -> Result<bool, ReadError> {
        let Some(file_index) = self.file_at(offset) else {
            return Ok(false);
        };
        if self
            .files
            .get(file_index)
            .is_none_or(|file| file.is_unmodified)
        {
            return Ok(false);
        }
        self.record_satisfies(file_index, offset, |recovered| {
            recovered.is_readable()
                && recovered.belongs_in_queue()
                && !message::is_repair_filler(recovered.stored.sys_flag)
                && recovered.stored.queue_offset == queue_offset
                && recovered.stored.queue_id == queue.id
                && recovered.is_in_topic(&queue.topic)
        })
    }

    /// Returns true if a file contains this log offset.
    pub fn contains_offset(&self, offset: i64) -> bool {
        self.file_at(offset).is_some()
    }

    fn file_at(&self, offset: i64) -> Option<usize> {
        let after = self.files.partition_point(|file| file.start <= offset);
        let holds = |file_index: &usize| {
            self.files
                .get(*file_index)
                .is_some_and(|file| pos_of(offset.saturating_sub(file.start)) < file.data.size())
        };
        // Log files overlap if one has the wrong name. The broker then uses the first file that
        // contains the offset.
        (0..after).rev().take_while(holds).last()
    }

    fn record_satisfies(
        &mut self,
        file_index: usize,
        offset: i64,
        predicate: impl Fn(&Record<'_>) -> bool,
    ) -> Result<bool, ReadError> {
        let Some(file) = self.files.get(file_index) else {
            return Ok(false);
        };
        let open = || (file_index, ReadWindow::scan(&**file.data));
        let window = self.window.get_or_insert_with(open);
        if window.0 != file_index {
            *window = open();
        }
        let record = records::read_record_at(&mut window.1, &file.path, file.start, offset);
        let record = record.map_err(|error| error.in_file(file.path.as_str()))?;
        Ok(record.is_some_and(|record| predicate(&record)))
    }
}
