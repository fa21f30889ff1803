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

use super::varint::{SliceReader, masked_crc};
use crate::decode::num::{u64_of, usize_of};
use crate::store::{ReadAt, ReadError};

const BLOCK: u64 = 32 << 10;
const HEADER: usize = 7;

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
                (Fragment::Data(1, bytes), None) => return Ok(NextRecord::Record(bytes)),
                (Fragment::Data(2, bytes), None) => self.begun = Some(bytes),
                (Fragment::Data(3, bytes), Some(begun)) => {
                    self.begun = Some([begun, bytes].concat())
                }
                (Fragment::Data(4, bytes), Some(begun)) => {
                    return Ok(NextRecord::Record([begun, bytes].concat()));
                }
                (Fragment::Zeros, None) => {}
                (Fragment::Truncated, _) => return Ok(NextRecord::End { torn: true }),
                (Fragment::End, begun) => {
                    return Ok(NextRecord::End {
                        torn: begun.is_some(),
                    });
                }
                // A new record begins before the previous one is complete. Step back, so that the
                // next call reads the new record.
                (Fragment::Data(1 | 2, bytes), Some(_)) => {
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

    fn next_fragment(&mut self) -> Result<Fragment, ReadError> {
        loop {
            let start = self.at.saturating_sub(self.at % BLOCK);
            if self.block_at != start {
                let len = self.file.size().saturating_sub(start).min(BLOCK);
                self.block.resize(usize_of(len), 0);
                // `len` is 0 if the reader skipped a corrupt last block and is now past the end of
                // the file.
                if len > 0 {
                    self.file.read_exact_at(start, &mut self.block)?;
                }
                self.block_at = start;
            }
            let is_last = u64_of(self.block.len()) < BLOCK;
            let next_block = start.saturating_add(BLOCK);
            let rest = self.block.get(usize_of(self.at % BLOCK)..).unwrap_or(&[]);
            if rest.len() < HEADER {
                if is_last {
                    return Ok(if rest.is_empty() {
                        Fragment::End
                    } else {
                        Fragment::Truncated
                    });
                }
                self.at = next_block;
                continue;
            }
            let mut header = SliceReader(rest);
            let stored = header.u32();
            let length = header.take(2);
            let kind = header.byte();
            let (Some(stored), Some([low, high]), Some(kind)) = (stored, length, kind) else {
                return Ok(Fragment::End);
            };
            let length = usize::from(u16::from_le_bytes([*low, *high]));
            let end = HEADER.saturating_add(length);
            let Some(summed) = rest.get(HEADER.saturating_sub(1)..end) else {
                self.at = next_block;
                return Ok(if is_last {
                    Fragment::Truncated
                } else {
                    Fragment::Damaged
                });
            };
            if kind == 0 && length == 0 {
                self.at = next_block;
                return Ok(Fragment::Zeros);
            }
            if masked_crc(crc32c::crc32c(summed)) != stored {
                self.at = next_block;
                return Ok(Fragment::Damaged);
            }
            self.at = self.at.saturating_add(u64_of(end));
            return Ok(Fragment::Data(
                kind,
                rest.get(HEADER..end).unwrap_or(&[]).to_vec(),
            ));
        }
    }
}

#[doc(hidden)]
pub use crate::rocksdb::compat::record_log::*;
