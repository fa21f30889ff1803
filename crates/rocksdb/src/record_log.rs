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
use storescope_bytes::decode::num::{u64_of, usize_of};
use storescope_bytes::store::{ReadAt, ReadError};

const BLOCK_BYTES: u64 = 32 << 10;
const HEADER_BYTES: usize = 7;

/// The position of the type in a fragment's header. The checksum covers the bytes from here.
const TYPE_POSITION: usize = 6;

/// The fragment types. Preallocated space has the type 0.
const ZERO: u8 = 0;
const FULL: u8 = 1;
const FIRST: u8 = 2;
const MIDDLE: u8 = 3;
const LAST: u8 = 4;

/// The result of reading the next record.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum NextRecord {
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

impl Fragment {
    /// Parses the fragment at the start of `bytes`, and verifies its checksum.
    fn parse(bytes: &[u8]) -> Self {
        let Some(&[crc @ .., len_low, len_high, kind]) = bytes.first_chunk::<HEADER_BYTES>() else {
            return Self::Truncated;
        };
        let len = usize::from(u16::from_le_bytes([len_low, len_high]));
        let end = HEADER_BYTES.saturating_add(len);
        let Some(checksummed @ [_kind, data @ ..]) = bytes.get(TYPE_POSITION..end) else {
            return Self::Truncated;
        };
        if kind == ZERO && len == 0 {
            return Self::Zeros;
        }
        if masked_crc(crc32c::crc32c(checksummed)) != u32::from_le_bytes(crc) {
            return Self::Damaged;
        }
        Self::Data(kind, data.to_vec())
    }
}

/// Returns the size in the file of a fragment with this data.
fn stored_len(data: &[u8]) -> u64 {
    u64_of(data.len().saturating_add(HEADER_BYTES))
}

/// Reads the records of one log file in order.
pub(crate) struct RecordLog<'f> {
    file: &'f dyn ReadAt,
    position: u64,
    block: Vec<u8>,
    block_start: u64,
    /// The data of the current record's fragments so far.
    partial_record: Option<Vec<u8>>,
    has_skipped_zeros: bool,
}

impl<'f> RecordLog<'f> {
    /// Creates a reader at the start of a file.
    pub fn of(file: &'f dyn ReadAt) -> Self {
        Self {
            file,
            position: 0,
            block: Vec::new(),
            block_start: u64::MAX,
            partial_record: None,
            has_skipped_zeros: false,
        }
    }

    /// Returns true if the reader has passed a block's rest because a header was all zeros.
    pub(super) fn has_skipped_zeros(&self) -> bool {
        self.has_skipped_zeros
    }

    /// Reads the next record and joins its fragments.
    pub(crate) fn next_record(&mut self) -> Result<NextRecord, ReadError> {
        loop {
            match (self.next_fragment()?, self.partial_record.take()) {
                (Fragment::Data(FULL, bytes), None) => return Ok(NextRecord::Record(bytes)),
                (Fragment::Data(FIRST, bytes), None) => self.partial_record = Some(bytes),
                (Fragment::Data(MIDDLE, bytes), Some(mut record)) => {
                    record.extend(bytes);
                    self.partial_record = Some(record);
                }
                (Fragment::Data(LAST, bytes), Some(mut record)) => {
                    record.extend(bytes);
                    return Ok(NextRecord::Record(record));
                }
                (Fragment::Zeros, None) => self.has_skipped_zeros = true,
                (Fragment::Truncated, _) => return Ok(NextRecord::End { torn: true }),
                (Fragment::End, prefix) => {
                    return Ok(NextRecord::End {
                        torn: prefix.is_some(),
                    });
                }
                // A new record begins before the previous one is complete. Step back, so that the
                // next call reads the new record.
                (Fragment::Data(FULL | FIRST, bytes), Some(_)) => {
                    self.position = self.position.saturating_sub(stored_len(&bytes));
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
            let is_last_block = u64_of(self.block.len()) < BLOCK_BYTES;
            let next_block = self.block_start.saturating_add(BLOCK_BYTES);
            let rest = self
                .block
                .get(usize_of(self.position % BLOCK_BYTES)..)
                .unwrap_or(&[]);
            if rest.len() < HEADER_BYTES {
                if !is_last_block {
                    // The end of a block is padding if it is too short for a header.
                    self.position = next_block;
                    continue;
                }
                return Ok(if rest.is_empty() {
                    Fragment::End
                } else {
                    Fragment::Truncated
                });
            }
            let fragment = match Fragment::parse(rest) {
                // A fragment never crosses a block boundary, so only the file's end can cut it
                // short.
                Fragment::Truncated if !is_last_block => Fragment::Damaged,
                fragment => fragment,
            };
            self.position = match &fragment {
                Fragment::Data(_, data) => self.position.saturating_add(stored_len(data)),
                _ => next_block,
            };
            return Ok(fragment);
        }
    }

    /// Reads the block that contains the current position, unless it is already in memory.
    fn load_current_block(&mut self) -> Result<(), ReadError> {
        let start = self.position.saturating_sub(self.position % BLOCK_BYTES);
        if self.block_start != start {
            let len = self.file.size().saturating_sub(start).min(BLOCK_BYTES);
            self.block.resize(usize_of(len), 0);
            // `len` is 0 if the reader skipped a corrupt last block and is now past the end of the
            // file.
            if len > 0 {
                self.file.read_exact_at(start, &mut self.block)?;
            }
            self.block_start = start;
        }
        Ok(())
    }
}
