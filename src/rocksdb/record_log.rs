//! Reads the record format of `MANIFEST-*` and the write-ahead logs. Records are split into
//! fragments within blocks of 32 KiB. Each fragment has this header:
//!
//! | offset | size | field |
//! |---|---|---|
//! | 0 | 4 | checksum of the type and the data |
//! | 4 | 2 | length |
//! | 6 | 1 | type: 1 full record, 2 first, 3 middle, 4 last fragment |
//!
//! A header never crosses a block boundary. A crash can leave a truncated fragment or a record
//! without its last fragment, and neither counts as corruption.
//!
//! Source: `log::Reader::ReadRecord`.

use super::varint::masked_crc;
use crate::decode::num::{u64_of, usize_of};
use crate::store::{ReadAt, ReadError};

const BLOCK: u64 = 32 << 10;
const HEADER: usize = 7;

/// The position of the type in a fragment's header. The checksum covers the bytes from here.
const TYPE_AT: usize = 6;

/// The fragment types. Preallocated space has the type 0.
const ZERO: u8 = 0;
const FULL: u8 = 1;
const FIRST: u8 = 2;
const MIDDLE: u8 = 3;
const LAST: u8 = 4;

/// The result of reading the next record.
#[derive(Debug, PartialEq, Eq)]
pub enum NextRecord {
    Record(Vec<u8>),
    /// Corrupt bytes. The reader skips the rest of their block.
    Damaged,
    /// The end of the log. `torn` is true if the last record is incomplete.
    End {
        torn: bool,
    },
}

enum Fragment {
    Data(u8, Vec<u8>),
    Damaged,
    /// Zeros from preallocating the file.
    Zeros,
    Truncated,
    End,
}

/// Reads the records of one log file in order.
pub struct RecordLog<'f> {
    file: &'f dyn ReadAt,
    at: u64,
    block: Vec<u8>,
    block_at: u64,
    /// The data of the current record's fragments so far.
    begun: Option<Vec<u8>>,
}

impl<'f> RecordLog<'f> {
    /// Creates a reader at the start of a file.
    pub fn of(file: &'f dyn ReadAt) -> Self {
        Self {
            file,
            at: 0,
            block: Vec::new(),
            block_at: u64::MAX,
            begun: None,
        }
    }

    /// Reads the next record and joins its fragments.
    pub fn next_record(&mut self) -> Result<NextRecord, ReadError> {
        loop {
            match (self.next_fragment()?, self.begun.take()) {
                (Fragment::Data(FULL, bytes), None) => return Ok(NextRecord::Record(bytes)),
                (Fragment::Data(FIRST, bytes), None) => self.begun = Some(bytes),
                (Fragment::Data(MIDDLE, bytes), Some(prefix)) => {
                    self.begun = Some([prefix, bytes].concat())
                }
                (Fragment::Data(LAST, bytes), Some(prefix)) => {
                    return Ok(NextRecord::Record([prefix, bytes].concat()));
                }
                (Fragment::Zeros, None) => {}
                (Fragment::Truncated, _) => return Ok(NextRecord::End { torn: true }),
                (Fragment::End, prefix) => {
                    return Ok(NextRecord::End {
                        torn: prefix.is_some(),
                    });
                }
                // A new record begins before the previous one is complete. Step back, so that the
                // next call reads the new record.
                (Fragment::Data(FULL | FIRST, bytes), Some(_)) => {
                    let len = u64_of(bytes.len().saturating_add(HEADER));
                    self.at = self.at.saturating_sub(len);
                    return Ok(NextRecord::Damaged);
                }
                (Fragment::Data(..) | Fragment::Damaged | Fragment::Zeros, _) => {
                    return Ok(NextRecord::Damaged);
                }
            }
        }
    }

    /// Reads the next fragment and verifies its checksum. After anything but valid data, reading
    /// continues in the next block.
    fn next_fragment(&mut self) -> Result<Fragment, ReadError> {
        loop {
            self.load_current_block()?;
            let is_last_block = u64_of(self.block.len()) < BLOCK;
            let next_block = self.block_at.saturating_add(BLOCK);
            let rest = self.block.get(usize_of(self.at % BLOCK)..).unwrap_or(&[]);
            let Some(&[crc @ .., len_low, len_high, kind]) = rest.first_chunk::<HEADER>() else {
                if is_last_block && rest.is_empty() {
                    return Ok(Fragment::End);
                }
                if is_last_block {
                    return Ok(Fragment::Truncated);
                }
                // The end of a block is padding if it is too short for a header.
                self.at = next_block;
                continue;
            };
            let len = usize::from(u16::from_le_bytes([len_low, len_high]));
            let end = HEADER.saturating_add(len);
            let fragment = match rest.get(TYPE_AT..end) {
                None if is_last_block => Fragment::Truncated,
                Some(_) if kind == ZERO && len == 0 => Fragment::Zeros,
                Some(checksummed @ [_, data @ ..])
                    if masked_crc(crc32c::crc32c(checksummed)) == u32::from_le_bytes(crc) =>
                {
                    self.at = self.at.saturating_add(u64_of(end));
                    return Ok(Fragment::Data(kind, data.to_vec()));
                }
                _ => Fragment::Damaged,
            };
            self.at = next_block;
            return Ok(fragment);
        }
    }

    /// Reads the block that contains the current position, unless it is already in memory.
    fn load_current_block(&mut self) -> Result<(), ReadError> {
        let start = self.at.saturating_sub(self.at % BLOCK);
        if self.block_at != start {
            let len = self.file.size().saturating_sub(start).min(BLOCK);
            self.block.resize(usize_of(len), 0);
            // `len` is 0 if the reader skipped a corrupt last block and is now past the end of the
            // file.
            if len > 0 {
                self.file.read_exact_at(start, &mut self.block)?;
            }
            self.block_at = start;
        }
        Ok(())
    }
}

#[doc(hidden)]
pub use crate::rocksdb::compat::record_log::*;
