//! The timer log (`TimerLog`), which has a record for each scheduled message. The records of a slot
//! form a linked list, newest first.

use crate::format::layout;
use crate::format::timer::{self, BLANK_MAGIC, LOG_RECORD, TimerLogRecord};
use crate::startup::common::mapped_file_queue::{MappedFile, MappedFileQueue};
use std::collections::BTreeMap;
use storescope_bytes::decode::num::{java_int, java_rem, long_len, long_of, pos_of, usize_of};
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::overlay::{LastUsedFileReadBuffer, Overlay};
use storescope_bytes::store::{ReadError, ReadWindow, StorePath};

/// The size of the padding record that follows the last record of a full timer log file.
const MIN_BLANK_LEN: i32 = 16;

/// The position of the magic in a record, after its size and its link to the previous record.
const MAGIC_AT: usize = 12;

/// Returns the directory of the timer log.
pub fn timer_log_dir() -> StorePath {
    StorePath::new("timerlog")
}

/// Encodes the record that pads the last `size` bytes of a file.
fn padding_record(size: i32) -> Vec<u8> {
    let unused_link = 0i64;
    let mut record = Vec::new();
    record.extend(size.to_be_bytes());
    record.extend(unused_link.to_be_bytes());
    record.extend(BLANK_MAGIC.to_be_bytes());
    record
}

/// The timer log's files and their write positions.
pub struct TimerLog {
    pub files: MappedFileQueue,
    /// A private copy-on-write view of the store's files, which receives the timer log records that
    /// the simulated broker writes.
    disk: Overlay,
    /// The first file of the wrong size. Loading stops there, and the broker fails to start.
    pub wrong_size_file: Option<StorePath>,
}

/// Reads timer log records by offset and keeps the current file's buffer between reads.
pub struct TimerLogReader<'l> {
    log: &'l TimerLog,
    window: LastUsedFileReadBuffer<'l>,
}

impl TimerLog {
    /// Loads the timer log's files. An empty last file and files with non-numeric names are
    /// ignored, and loading stops at the first other file of the wrong size.
    pub fn load(disk: Overlay, file_size: i32) -> Self {
        let mut files = MappedFileQueue::new(file_size);
        let mut wrong_size_file = None;
        let names = disk.names_in(&timer_log_dir());
        for (index, name) in names.iter().enumerate() {
            let path = timer_log_dir().join(name);
            let (Some(file), Some(start_offset)) = (disk.find(&path), java::parse_long(name))
            else {
                continue;
            };
            let is_last = index.saturating_add(1) == names.len();
            let size = disk.size(file);
            if size == 0 && is_last {
                break;
            }
            if size != pos_of(file_size.into()) {
                wrong_size_file = Some(path);
                break;
            }
            files.add_loaded(file, index, name, start_offset);
        }
        Self {
            files,
            disk,
            wrong_size_file,
        }
    }

    /// Creates a reader for this log.
    pub fn reader(&self) -> TimerLogReader<'_> {
        TimerLogReader {
            log: self,
            window: LastUsedFileReadBuffer::default(),
        }
    }

    /// Returns the write position of each file.
    pub fn write_positions(&self) -> BTreeMap<StorePath, u64> {
        let files = self.files.files.iter();
        let end = |file: &MappedFile| (self.disk.path(file.file), pos_of(file.wrote.into()));
        files.map(end).collect()
    }

    /// Truncates the log at `offset` (`truncateDirtyFiles`).
    pub fn truncate(&mut self, offset: i64) {
        self.files.rewind_write_position_to(offset);
        self.files.take_files_after(offset);
    }

    /// Reads a record's `offsetPy` and `sizePy` fields, which start at `offset`.
    pub fn read_message_pointer(&self, offset: i64) -> Result<Option<(i64, i32)>, ReadError> {
        let Some(file) = self.files.file_containing(offset) else {
            return Ok(None);
        };
        let position = self.files.position_of(offset);
        let mut bytes = [0; size_of::<i64>() + size_of::<i32>()];
        let end = position.saturating_add(java_int(long_len(bytes.len())));
        if position < 0 || end > file.wrote {
            return Ok(None);
        }
        let reader = self.disk.reader(file.file);
        reader.read_exact_at(pos_of(position.into()), &mut bytes)?;
        let mut cursor = Cursor::whole(&bytes);
        Ok(cursor.i64().ok().zip(cursor.i32().ok()))
    }

    /// Appends a record, in a new file if the last one is full, and returns its offset.
    pub fn append(&mut self, record: &TimerLogRecord) -> Result<i64, ReadError> {
        let record_len = java_int(long_of(LOG_RECORD));
        let file_size = self.files.file_size;
        // A file must keep enough room for its padding record.
        let needed = record_len.saturating_add(MIN_BLANK_LEN);
        let last_file = self.files.files.last();
        if last_file.is_none_or(|file| file_size.saturating_sub(file.wrote) < needed) {
            self.roll_to_new_file()?;
        }
        let Some(file) = self.files.last_mut() else {
            return Ok(-1);
        };
        let position = file.wrote;
        file.wrote = position.saturating_add(record_len);
        self.disk
            .write(file.file, pos_of(position.into()), &record.bytes())?;
        Ok(file.from.saturating_add(position.into()))
    }

    /// Ends the last file with a padding record, if one fits, and appends an empty file.
    fn roll_to_new_file(&mut self) -> Result<(), ReadError> {
        let file_size = self.files.file_size;
        let mut start_offset = 0;
        if let Some(full_file) = self.files.last_mut() {
            let remaining = file_size.saturating_sub(full_file.wrote);
            if remaining >= MIN_BLANK_LEN {
                let padding = padding_record(remaining);
                let position = pos_of(full_file.wrote.into());
                self.disk.write(full_file.file, position, &padding)?;
            }
            full_file.wrote = file_size;
            start_offset = full_file.from.saturating_add(file_size.into());
        }
        let name = layout::file_name(start_offset);
        let path = timer_log_dir().join(&name);
        let file = self.disk.create(path, pos_of(file_size.into()));
        let index = self.files.files.len();
        self.files.files.push(MappedFile {
            flushed: file_size,
            ..MappedFile::empty(file, index, name, start_offset)
        });
        Ok(())
    }
}

impl<'l> TimerLogReader<'l> {
    /// Reads the record at an offset without validating it. Returns `None` beyond the written data.
    pub fn read_record(&mut self, offset: i64) -> Result<Option<TimerLogRecord>, ReadError> {
        const BLOCK: u64 = 32 << 10;
        let files = &self.log.files;
        let Some(file) = files.file_containing(offset) else {
            return Ok(None);
        };
        let position = pos_of(java_rem(offset, files.file_size.into()));
        let end = pos_of(file.wrote.into());
        if position.saturating_add(LOG_RECORD) > end {
            return Ok(None);
        }
        let window = self.window.of(&self.log.disk, file.file);
        // A slot's records are read newest first. Read from the start of the block, so that the
        // older records before this one are buffered too.
        let block_start = position.saturating_sub(position % BLOCK);
        let in_block = usize_of(position % BLOCK);
        let block = window.bytes_at(block_start, in_block.saturating_add(usize_of(LOG_RECORD)))?;
        let bytes = block.get(in_block..).unwrap_or(&[]);
        let mut cursor = Cursor::new(bytes, end.saturating_sub(position));
        Ok(timer::parse_log_record(&mut cursor, &mut ()).ok())
    }
}

/// The reason why the scan of a timer log file ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScanEnd {
    /// The scan reached the end-of-file padding or the end of the file, and continues in the next
    /// file.
    Full,
    /// The scan reached an invalid record.
    Bad,
}

/// How much of a timer log file a scan reads, and how it treats an invalid record.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ScanMode {
    /// The end of the data is not known yet, so the scan stops at the first invalid record.
    FindEnd,
    /// The scan reads up to the write position and skips invalid records.
    Written,
}

/// Visits the valid records of one file with their offsets, and returns where and why the scan
/// ended. An incomplete record ends the scan in either mode.
pub fn scan_file(
    log: &TimerLog,
    file: &MappedFile,
    mode: ScanMode,
    mut visit: impl FnMut(i64, &TimerLogRecord),
) -> Result<(i64, ScanEnd), ReadError> {
    let mut window = ReadWindow::scan(log.disk.reader(file.file));
    let limit = match mode {
        ScanMode::FindEnd => pos_of(log.files.file_size.into()),
        ScanMode::Written => pos_of(file.wrote.into()),
    };
    let offset_of = |position: u64| file.from.saturating_add(long_of(position));
    let mut position = 0u64;
    while position < limit {
        let bytes = window.bytes_at(position, usize_of(LOG_RECORD))?;
        let mut cursor = Cursor::new(bytes, limit.saturating_sub(position));
        // The end-of-file padding can be shorter than a record, so it is detected before parsing.
        let mut lookahead = cursor.clone();
        if lookahead.take(MAGIC_AT).and_then(|_| lookahead.i32()) == Ok(BLANK_MAGIC) {
            break;
        }
        let Ok(record) = timer::parse_log_record(&mut cursor, &mut ()) else {
            return Ok((offset_of(position), ScanEnd::Bad));
        };
        if record.is_good() {
            visit(offset_of(position), &record);
        } else if mode == ScanMode::FindEnd {
            return Ok((offset_of(position), ScanEnd::Bad));
        }
        position = position.saturating_add(LOG_RECORD);
    }
    Ok((offset_of(position), ScanEnd::Full))
}
