//! The timer log (`TimerLog`), which has a record for each scheduled message. The records of a slot
//! form a linked list, newest first.

use crate::decode::num::{java_int, java_rem, pos_of, u64_of, usize_of};
use crate::decode::{Cursor, java};
use crate::rocketmq::format::timer::{self, BLANK_MAGIC, LOG_RECORD, TimerLogRecord};
use crate::rocketmq::startup::common::mapped_file_queue::{MappedFile, MappedFileQueue};
use crate::store::overlay::{LastUsedFileReadBuffer, Overlay};
use crate::store::{ReadError, ReadWindow, StorePath};
use std::collections::BTreeMap;

/// The size of the padding record that follows the last record of a full timer log file.
const MIN_BLANK_LEN: i32 = 16;

/// Returns the directory of the timer log.
pub fn timer_log_dir() -> StorePath {
    StorePath::new("timerlog")
}

/// The timer log's files and their write positions.
pub struct TimerLog {
    pub files: MappedFileQueue,
    /// A private copy-on-write view of the store's files, which receives the timer log records that
    /// the simulated broker writes.
    disk: Overlay,
    /// The first file of the wrong size. Loading stops there, and the broker fails to start.
    pub stopped_at: Option<StorePath>,
}

/// Reads timer log records by offset and keeps the current file's buffer between reads.
pub struct TimerLogReader<'l> {
    log: &'l TimerLog,
    window: LastUsedFileReadBuffer<'l>,
}

impl TimerLog {
    /// Loads the timer log's files. An empty last file is ignored.
    pub fn load(disk: Overlay, file_size: i32) -> Self {
        let mut files = MappedFileQueue::new(file_size);
        let mut stopped_at = None;
        let names = disk.names_in(&timer_log_dir());
        for (no, name) in names.iter().enumerate() {
            let path = timer_log_dir().join(name);
            let (Some(file), Some(from)) = (disk.find(&path), java::parse_long(name)) else {
                continue;
            };
            let is_last = no.saturating_add(1) == names.len();
            match disk.size(file) {
                0 if is_last => {}
                size if size == pos_of(file_size.into()) => files.add_loaded(file, no, name, from),
                _ => {
                    stopped_at = Some(path);
                    break;
                }
            }
        }
        Self {
            files,
            disk,
            stopped_at,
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
        let Some(file) = self.files.find(offset, false) else {
            return Ok(None);
        };
        let position = self.files.position_of(offset);
        if position < 0 || position.saturating_add(12) > file.wrote {
            return Ok(None);
        }
        let mut bytes = [0; 12];
        let reader = self.disk.reader(file.file);
        reader.read_exact_at(pos_of(position.into()), &mut bytes)?;
        let mut cursor = Cursor::whole(&bytes);
        Ok(cursor.i64().ok().zip(cursor.i32().ok()))
    }

    /// Appends a record and returns its offset.
    pub fn append(&mut self, record: &TimerLogRecord) -> Result<i64, ReadError> {
        let len = java_int(i64::try_from(LOG_RECORD).unwrap_or(0));
        let size = self.files.file_size;
        let left = |file: &MappedFile| size.saturating_sub(file.wrote);
        let is_full = |file: &MappedFile| len.saturating_add(MIN_BLANK_LEN) > left(file);
        if let Some(last) = self
            .files
            .files
            .last()
            .filter(|file| is_full(file))
            .cloned()
            && left(&last) >= MIN_BLANK_LEN
        {
            let mut blank = Vec::new();
            blank.extend(left(&last).to_be_bytes());
            blank.extend([0; 8]);
            blank.extend(BLANK_MAGIC.to_be_bytes());
            let at = pos_of(last.wrote.into());
            self.disk.write(last.file, at, &blank)?;
        }
        if self.files.files.last().is_none_or(is_full) {
            let last = self.files.files.last();
            let from = last.map_or(0, |last| last.from.saturating_add(size.into()));
            let name = crate::rocketmq::format::layout::file_name(from);
            let file = self
                .disk
                .create(timer_log_dir().join(&name), pos_of(size.into()));
            let no = self.files.files.len();
            if let Some(last) = self.files.files.last_mut() {
                last.wrote = size;
            }
            self.files.add_loaded(file, no, &name, from);
            if let Some(new) = self.files.files.last_mut() {
                new.wrote = 0;
            }
        }
        let Some(last) = self.files.files.last_mut() else {
            return Ok(-1);
        };
        let at = last.wrote;
        last.wrote = at.saturating_add(len);
        let file = last.file;
        let pos = last.from.saturating_add(at.into());
        self.disk.write(file, pos_of(at.into()), &record.bytes())?;
        Ok(pos)
    }
}

impl<'l> TimerLogReader<'l> {
    /// Reads the record at an offset without validating it. Returns `None` beyond the written data.
    pub fn read_record(&mut self, offset: i64) -> Result<Option<TimerLogRecord>, ReadError> {
        let files = &self.log.files;
        let Some(file) = files.find(offset, false) else {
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
        const BLOCK: u64 = 32 << 10;
        let start = position.saturating_sub(position % BLOCK);
        let skip = usize_of(position.saturating_sub(start));
        let want = skip.saturating_add(usize_of(LOG_RECORD));
        let bytes = window.bytes_at(start, want)?;
        let bytes = bytes.get(skip..).unwrap_or(&[]);
        Ok(timer::parse_log_record(
            &mut Cursor::new(bytes, end.saturating_sub(position)),
            &mut (),
        )
        .ok())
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

/// Visits the valid records of one file up to position `to`, and returns where and why the scan
/// ended. An invalid record ends the scan if `checked` is set, and is skipped otherwise.
pub fn scan_file(
    log: &TimerLog,
    file: &MappedFile,
    to: i32,
    checked: bool,
    mut visit: impl FnMut(i64, &TimerLogRecord),
) -> Result<(i64, ScanEnd), ReadError> {
    let mut window = ReadWindow::scan(log.disk.reader(file.file));
    let to = pos_of(to.into());
    let mut position = 0u64;
    let mut end = ScanEnd::Full;
    while position < to {
        let left = to.saturating_sub(position);
        let bytes = window.bytes_at(position, usize_of(LOG_RECORD))?;
        let mut cursor = Cursor::new(bytes, left);
        let magic = cursor.take(12).and_then(|_| cursor.i32());
        if magic == Ok(BLANK_MAGIC) {
            break;
        }
        let record = timer::parse_log_record(&mut Cursor::new(bytes, left), &mut ());
        let Ok(record) = record else {
            end = ScanEnd::Bad;
            break;
        };
        if checked && !record.is_good() {
            end = ScanEnd::Bad;
            break;
        }
        let at = i64::try_from(position).unwrap_or(i64::MAX);
        if record.is_good() {
            visit(file.from.saturating_add(at), &record);
        }
        position = position.saturating_add(u64_of(usize_of(LOG_RECORD)));
    }
    let at = i64::try_from(position).unwrap_or(i64::MAX);
    Ok((file.from.saturating_add(at), end))
}
