//! Finds the next intact batch after damage, which the broker itself never does.
//!
//! Many positions look like the start of a batch, and each can claim to be as long as the file. The
//! checksum of a range is therefore derived from the prefix checksums at its two ends, so each byte
//! is read once however many candidates cover it.

use crate::format::batch;
use crate::startup::BrokerException;
use crate::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::startup::parallel_crc::has_consistent_header;
use std::ops::Range;
use storescope_bytes::decode::num::{long_of, pos_of, u64_of, usize_of};
use storescope_bytes::store::find::search;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, StorePath};

/// A candidate that claims to be larger must have consistent fields before its checksum is
/// computed. Damaged bytes often claim a length near that of the file, and checking such a
/// candidate would read the file again.
const LARGE_BATCH_BYTES: u64 = 1 << 20;

/// Searches one segment file for batches with a valid checksum.
pub(crate) struct IntactBatchFinder<'f> {
    file: &'f dyn ReadAt,
    path: &'f StorePath,
    headers: BatchReader<'f>,
    window: ReadWindow<'f>,
    v2_checksums: RangeChecksums<'f>,
    legacy_checksums: RangeChecksums<'f>,
}

impl<'f> IntactBatchFinder<'f> {
    /// Creates a finder, which reads nothing until it is used. Searches should go from lower to
    /// higher positions.
    pub fn new(file: &'f dyn ReadAt, path: &'f StorePath) -> Self {
        Self {
            file,
            path,
            headers: BatchReader::with_small_buffer(file, path, 0, file.size()),
            window: ReadWindow::scan(file),
            v2_checksums: RangeChecksums::new(file, crc32c::crc32c_append, |sum, len| {
                crc32c::crc32c_combine(sum, 0, len)
            }),
            legacy_checksums: RangeChecksums::new(file, append_crc32, |sum, len| {
                let mut hasher = crc32fast::Hasher::new_with_initial(sum);
                hasher.combine(&crc32fast::Hasher::new_with_initial_len(0, u64_of(len)));
                hasher.finalize()
            }),
        }
    }

    /// Validates `part` of the file on worker threads, for callers that visit every batch in it.
    pub fn with_workers(mut self, part: Range<u64>) -> Self {
        self.headers = self.headers.with_parallel_crc_verification(self.file, part);
        self
    }

    /// Returns the position of the first intact batch after `from`, or the file size if there is
    /// none.
    pub fn next_intact_position(&mut self, from: u64) -> Result<u64, ReadError> {
        let size = self.file.size();
        let mut at = from;
        while at < size {
            at = self.next_candidate(at.saturating_add(1), size)?;
            if self.intact_batch_at(at)?.is_some() {
                return Ok(at);
            }
        }
        Ok(size)
    }

    /// Returns the batch at `position`, if there is one with a valid checksum.
    pub fn intact_batch_at(
        &mut self,
        position: u64,
    ) -> Result<Option<LocatedBatchHeader>, ReadError> {
        self.headers.skip_to(position);
        let batch = match self.headers.next() {
            Ok(Some(batch)) if (0..=2).contains(&batch.magic) => batch,
            Ok(_) => return Ok(None),
            Err(thrown) => return into_read_error(thrown).map_or(Ok(None), Err),
        };
        let is_intact = has_plausible_header(&batch)
            && (batch.crc_verified || self.has_valid_checksum(&batch)?);
        Ok(is_intact.then_some(batch))
    }

    /// Skips intact batches that continue `batch`, the one that was found last. Returns their
    /// offsets, each of which has a record, and the position after them.
    pub fn skip_continuation(&mut self, batch: &LocatedBatchHeader) -> Option<(Range<i64>, u64)> {
        let offsets = self.headers.skip_continuation(batch, |_, _, _| true)?;
        Some((offsets, self.headers.position()))
    }

    /// Returns true if the stored checksum of a candidate matches its bytes.
    fn has_valid_checksum(&mut self, batch: &LocatedBatchHeader) -> Result<bool, ReadError> {
        /// The first byte that the checksum covers: the magic of a legacy message, and the
        /// attributes of a v2 batch.
        const LEGACY_COVERED_FROM: u64 = 16;
        const V2_COVERED_FROM: u64 = 21;
        if batch.size > LARGE_BATCH_BYTES && !self.has_consistent_fields(batch)? {
            return Ok(false);
        }
        if !batch.is_v2() {
            let start = batch.position.saturating_add(LEGACY_COVERED_FROM);
            let computed = self.legacy_checksums.range_checksum(start, batch.end())?;
            return Ok(batch.header.legacy_crc().unwrap_or(0) == computed);
        }
        if batch.size < batch::HEADER_U64 {
            return Ok(false);
        }
        let start = batch.position.saturating_add(V2_COVERED_FROM);
        let computed = self.v2_checksums.range_checksum(start, batch.end())?;
        Ok(batch.header.crc().unwrap_or(0) == computed)
    }

    /// Returns true if the fields of a candidate agree with each other, as they do in everything
    /// that a broker writes.
    fn has_consistent_fields(&self, batch: &LocatedBatchHeader) -> Result<bool, ReadError> {
        if batch.is_v2() {
            return Ok(has_consistent_header(&batch.header));
        }
        // A legacy message ends with its key and its value, each with a length of four bytes. A
        // negative length means null.
        let mut at = batch.position.saturating_add(key_length_position(batch));
        for _ in ["key", "value"] {
            let mut length = [0; 4];
            if at.saturating_add(4) > batch.end() {
                return Ok(false);
            }
            self.file.read_exact_at(at, &mut length)?;
            let length = pos_of(i32::from_be_bytes(length).into());
            at = at.saturating_add(4).saturating_add(length);
        }
        Ok(at == batch.end())
    }

    /// Returns the next position in `from..end` with a plausible length and magic, or `end` if
    /// there is none.
    pub fn next_candidate(&mut self, from: u64, end: u64) -> Result<u64, ReadError> {
        let could_begin = |head: &[u8]| {
            let length = head
                .get(8..)
                .and_then(<[u8]>::first_chunk::<4>)
                .map_or(0, |length| u64::from(u32::from_be_bytes(*length)));
            head.last().is_some_and(|magic| *magic <= 2)
                && length >= 14
                && length <= end.saturating_sub(from)
        };
        let found = search(&mut self.window, from, end, 17, |bytes| {
            bytes.windows(17).position(could_begin)
        });
        let found = found.map_err(|error| error.in_file(self.path.as_str()))?;
        Ok(found.unwrap_or(end))
    }
}

/// Returns true if the header fields are plausible. This rejects most false candidates without
/// computing a checksum.
fn has_plausible_header(batch: &LocatedBatchHeader) -> bool {
    let head = batch.header.bytes();
    let int = |at: usize| {
        let bytes = head.get(at..).and_then(<[u8]>::first_chunk::<4>);
        bytes.map_or(-1, |bytes| i64::from(i32::from_be_bytes(*bytes)))
    };
    let size = long_of(batch.size);
    if batch.is_v2() {
        let last_offset_delta = int(23);
        let records = int(57);
        return last_offset_delta >= 0 && (0..=size).contains(&records);
    }
    (-1..=size).contains(&int(usize_of(key_length_position(batch))))
}

/// Returns the position of the key's length in a legacy message.
fn key_length_position(message: &LocatedBatchHeader) -> u64 {
    if message.magic == 0 { 18 } else { 26 }
}

/// Returns the I/O error in `thrown`, if any. Every other exception just means that there is no
/// batch.
pub(crate) fn into_read_error(thrown: BrokerException) -> Option<ReadError> {
    match thrown {
        BrokerException::Read(error) => Some(error),
        _ => None,
    }
}

fn append_crc32(sum: u32, bytes: &[u8]) -> u32 {
    let mut hasher = crc32fast::Hasher::new_with_initial(sum);
    hasher.update(bytes);
    hasher.finalize()
}

/// Computes checksums of byte ranges of a file, for one CRC polynomial.
struct RangeChecksums<'f> {
    file: &'f dyn ReadAt,
    from: u64,
    /// The checksum of the bytes from `from` to the end of each block.
    known: Vec<u32>,
    append: fn(u32, &[u8]) -> u32,
    /// Shifts a CRC past a number of bytes, so that XOR can remove a prefix's contribution from a
    /// longer range's CRC.
    shift: fn(u32, usize) -> u32,
    block: Vec<u8>,
}

impl<'f> RangeChecksums<'f> {
    const BLOCK: u64 = 4096;

    fn new(
        file: &'f dyn ReadAt,
        append: fn(u32, &[u8]) -> u32,
        shift: fn(u32, usize) -> u32,
    ) -> Self {
        Self {
            file,
            from: 0,
            known: vec![0],
            append,
            shift,
            block: Vec::new(),
        }
    }

    /// Returns the checksum of `start..end`, derived from the prefix checksums at both ends.
    fn range_checksum(&mut self, start: u64, end: u64) -> Result<u32, ReadError> {
        let known = u64_of(self.known.len().saturating_sub(1)).saturating_mul(Self::BLOCK);
        // The cached prefixes help only with overlapping ranges, so a range outside them restarts
        // the cache.
        if !(self.from..self.from.saturating_add(known)).contains(&start) {
            self.from = start;
            self.known.truncate(1);
        }
        let before = self.prefix_checksum(start)?;
        let all = self.prefix_checksum(end)?;
        Ok(match usize_of(end.saturating_sub(start)) {
            len @ 1.. if before != 0 => all ^ (self.shift)(before, len),
            _ => all ^ before,
        })
    }

    fn prefix_checksum(&mut self, end: u64) -> Result<u32, ReadError> {
        let len = end.saturating_sub(self.from);
        let blocks = usize_of(len / Self::BLOCK);
        while self.known.len() <= blocks {
            let done = u64_of(self.known.len().saturating_sub(1));
            let last = self.known.last().copied().unwrap_or(0);
            let sum = self.append_block(last, done, Self::BLOCK)?;
            self.known.push(sum);
        }
        let known = self.known.get(blocks).copied().unwrap_or(0);
        self.append_block(known, u64_of(blocks), len % Self::BLOCK)
    }

    /// Extends the checksum `sum` by the first `len` bytes of a block.
    fn append_block(&mut self, sum: u32, block: u64, len: u64) -> Result<u32, ReadError> {
        let start = self.from.saturating_add(block.saturating_mul(Self::BLOCK));
        self.block.resize(usize_of(len), 0);
        self.file.read_exact_at(start, &mut self.block)?;
        Ok((self.append)(sum, &self.block))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_checksum_equals_the_checksum_of_its_bytes() {
        let file: Vec<u8> = (0..20_000u32).map(|i| (i % 251) as u8).collect();
        let path = StorePath::new("t-0/0.log");
        let mut search = IntactBatchFinder::new(&file, &path);
        for (start, end) in [
            (100, 100),
            (100, 101),
            (5000, 19_999),
            (6000, 18_000),
            (9096, 9096),
            (4196, 8292),
            (700, 701),
        ] {
            let bytes = &file[start as usize..end as usize];
            assert_eq!(
                search.v2_checksums.range_checksum(start, end).unwrap(),
                crc32c::crc32c(bytes)
            );
            assert_eq!(
                search.legacy_checksums.range_checksum(start, end).unwrap(),
                crc32fast::hash(bytes)
            );
        }
    }
}
