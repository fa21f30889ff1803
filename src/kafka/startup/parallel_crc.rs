//! Verifies batch checksums on worker threads, ahead of the sequential recovery scan.
//!
//! Each worker scans one stripe (a slice of the file) and guesses where its first batch begins. A wrong guess is harmless, because a result
//! only states that a byte range is a batch with a valid checksum. The sequential scan decides whether it reaches that position, and reads
//! the batch itself if there is no result.

use crate::decode::num::{u64_of, usize_of};
use crate::kafka::format::batch::{self, BatchHeader};
use crate::kafka::format::compression::ZstdTrailingBytesHandling;
use crate::kafka::format::record;
use crate::store::ReadAt;
use crate::store::stripes::{
    MAX_RECORD_BYTES, ParallelScan, ParallelScanLookup, ScanBuffer, ScanProgress, StripeScanner,
    VerifiedRecordRange,
};
use std::ops::Range;

/// A cursor over the batches that worker threads have already verified.
pub(crate) struct VerifiedBatches {
    stripes: ParallelScan,
    /// The consecutive verified batches that have not been returned yet.
    verified: VerifiedRecordRange,
    /// The byte range in `verified.notes` (the worker's output) that holds the header of the last returned batch and any data stored with
    /// it.
    note: Range<usize>,
    /// The file position of the last returned batch.
    last: Option<u64>,
    is_decoded: bool,
}

impl VerifiedBatches {
    /// Starts verifying `part` of a file. Returns `None` if no workers are available for it.
    pub fn for_range(file: &dyn ReadAt, part: Range<u64>) -> Option<Self> {
        Some(Self::new(
            ParallelScan::start_in_range(file, part, BatchCrcScanner)?,
            false,
        ))
    }

    /// Starts verifying an entire file and also decoding its records, which [`Self::has_record_for_every_offset`] needs.
    pub fn with_decoding(file: &dyn ReadAt) -> Option<Self> {
        Some(Self::new(
            ParallelScan::start(file, BatchDecodeScanner)?,
            true,
        ))
    }

    fn new(stripes: ParallelScan, is_decoded: bool) -> Self {
        Self {
            stripes,
            verified: VerifiedRecordRange::default(),
            note: 0..0,
            last: None,
            is_decoded,
        }
    }

    /// Returns the header of the batch at `position` if a worker has verified it. Successive calls must pass ascending positions, but may
    /// repeat the previous one.
    pub fn verified_header_at(&mut self, position: u64) -> Option<BatchHeader> {
        if let Some(note) = self.worker_output_at(position) {
            return Some(BatchHeader::new(note));
        }
        if self.verified.is_empty() || self.verified.start != position {
            let ParallelScanLookup::Stretch(run) = self.stripes.offer_at(position) else {
                return None;
            };
            (self.verified, self.note, self.last) = (run, 0..0, None);
        }
        let header = BatchHeader::new(self.verified.notes.get(self.note.end..)?);
        let size = plausible_batch_size(&header)?;
        let noted = match self.is_decoded {
            true => batch::HEADER.saturating_add(1),
            false => bytes_to_copy(&header, size),
        };
        self.verified.start = position.saturating_add(u64_of(size));
        self.note = self.note.end..self.note.end.saturating_add(noted);
        self.last = Some(position);
        Some(header)
    }

    fn worker_output_at(&self, position: u64) -> Option<&[u8]> {
        let note = self.verified.notes.get(self.note.clone());
        note.filter(|_| self.last == Some(position))
    }

    /// Returns the worker's copy of the last verified batch, which saves a second read of the file. Returns `None` unless `bytes` is
    /// exactly that batch's file range and the worker copied the entire batch.
    pub fn cached_batch_bytes(&self, bytes: Range<u64>) -> Option<&[u8]> {
        let note = self
            .worker_output_at(bytes.start)
            .filter(|_| !self.is_decoded)?;
        (bytes.end == self.verified.start
            && plausible_batch_size(&BatchHeader::new(note)) == Some(note.len()))
        .then_some(note)
    }

    /// Returns true if the last verified batch is at `position` and a client decodes one record for each of its offsets.
    pub fn has_record_for_every_offset(&self, position: u64) -> bool {
        self.is_decoded && self.worker_output_at(position).and_then(<[u8]>::last) == Some(&1)
    }
}

/// Returns how many bytes of a batch a worker thread copies to its output. A control batch is copied entirely, because recovery has to read
/// its transaction marker. For other batches the header is enough.
fn bytes_to_copy(header: &BatchHeader, size: usize) -> usize {
    match header.attributes().map(|bits| bits & batch::CONTROL) {
        Ok(0) => batch::HEADER,
        _ => size,
    }
}

/// Scans a slice of a segment on a worker thread for v2 batches with a valid checksum.
pub(crate) struct BatchCrcScanner;

impl StripeScanner for BatchCrcScanner {
    fn first_in(&self, bytes: &[u8], _: u64) -> Option<usize> {
        const MAGIC_AT: usize = 16;
        let size_at = |at: usize| plausible_batch_size(&BatchHeader::new(bytes.get(at..)?));
        memchr::memchr_iter(2, bytes.get(MAGIC_AT..)?).find(|at| size_at(*at).is_some())
    }

    fn note(&self, buffer: ScanBuffer<'_>, notes: &mut Vec<u8>) -> ScanProgress {
        for_each_valid_batch(buffer, |header, bytes| {
            notes.extend(bytes.iter().take(bytes_to_copy(header, bytes.len())));
        })
    }

    fn in_words(&self) -> String {
        "batches".to_owned()
    }
}

/// Verifies and also decodes the v2 batches in a slice of a segment, on a worker thread. For each batch it outputs the header and a flag
/// byte for [`VerifiedBatches::has_record_for_every_offset`].
pub(crate) struct BatchDecodeScanner;

impl StripeScanner for BatchDecodeScanner {
    fn first_in(&self, bytes: &[u8], at: u64) -> Option<usize> {
        BatchCrcScanner.first_in(bytes, at)
    }

    fn note(&self, buffer: ScanBuffer<'_>, notes: &mut Vec<u8>) -> ScanProgress {
        for_each_valid_batch(buffer, |header, bytes| {
            notes.extend(bytes.iter().take(batch::HEADER));
            notes.push(u8::from(
                decodes_record_for_every_offset(header, bytes).unwrap_or(false),
            ));
        })
    }

    fn in_words(&self) -> String {
        "decoded batches".to_owned()
    }
}

fn decodes_record_for_every_offset(header: &BatchHeader, bytes: &[u8]) -> Option<bool> {
    let first = header.offset().ok()?;
    let last = first.checked_add(header.last_offset_delta().ok()?.into())?;
    // Leave a batch that may expand very much to the sequential reader, which has a budget for decompression.
    if record::zstd_expansion(bytes) > 4 << 20 {
        return None;
    }
    // Use the strictest zstd mode, so that an accepted batch is valid for every release that supports zstd.
    let read = record::decode_records_until_error(bytes, ZstdTrailingBytesHandling::ToTheEnd);
    let offsets = read.records.iter().map(|record| record.offset);
    Some(read.fault.is_none() && first <= last && offsets.eq(first..=last))
}

/// Visits the consecutive valid batches at the start of the buffer.
fn for_each_valid_batch(
    buffer: ScanBuffer<'_>,
    mut visit: impl FnMut(&BatchHeader, &[u8]),
) -> ScanProgress {
    let mut good = 0;
    let needs = loop {
        let rest = buffer.bytes.get(good..).unwrap_or_default();
        let Some(head) = rest.get(..batch::HEADER) else {
            break Some(batch::HEADER);
        };
        let header = BatchHeader::new(head);
        let Some(size) = plausible_batch_size(&header).filter(|_| good < buffer.until) else {
            break None;
        };
        match rest.get(..size) {
            None => break Some(size),
            Some(bytes) if header.crc() != Ok(batch::computed_crc(bytes)) => break None,
            Some(bytes) => visit(&header, bytes),
        }
        good = good.saturating_add(size);
    };
    ScanProgress { good, needs }
}

/// Returns the batch's size if the header is plausible for a batch that a broker wrote.
fn plausible_batch_size(header: &BatchHeader) -> Option<usize> {
    let length = u64::try_from(header.length().ok()?).ok()?;
    let size = usize_of(length.saturating_add(batch::LOG_OVERHEAD));
    let offsets = header.last_offset_delta().ok()?.saturating_add(1);
    let is_likely = header.magic() == Ok(2)
        && (batch::HEADER..=MAX_RECORD_BYTES).contains(&size)
        && (0..128).contains(&header.attributes().ok()?)
        && (0..=offsets).contains(&header.count().ok()?);
    is_likely.then_some(size)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::stripes::tests::ThreadedFile;

    fn batch_around(records: &[u8]) -> Vec<u8> {
        batch_with(0, records)
    }

    fn batch_with(attributes: u8, records: &[u8]) -> Vec<u8> {
        let mut bytes = [&[0; batch::HEADER], records].concat();
        let length = bytes.len() as u32 - 12;
        bytes[8..12].copy_from_slice(&length.to_be_bytes());
        (bytes[16], bytes[22]) = (2, attributes);
        let crc = batch::computed_crc(&bytes);
        bytes[17..21].copy_from_slice(&crc.to_be_bytes());
        bytes
    }

    #[test]
    fn a_transaction_marker_is_not_read_twice() {
        let (data, marker) = (batch_around(b"record"), batch_with(0x30, b"commit"));
        let (bytes, block) = ([&data[..], &marker, &data].concat(), 1000);
        let mut ahead = VerifiedBatches::for_range(&ThreadedFile { bytes, block }, 0..201).unwrap();
        let whole = [0, 67, 134].map(|at| {
            ahead.verified_header_at(at).unwrap();
            ahead.cached_batch_bytes(at..at + 67).map(<[u8]>::to_vec)
        });
        assert_eq!(whole, [None, Some(marker), None]);
    }

    #[test]
    fn a_damaged_batch_that_contains_a_valid_one_is_not_verified() {
        let good = batch_around(b"a record");
        let mut damaged = batch_around(&good);
        damaged[30] ^= 1;
        for block in 1..40 {
            let bytes = [good.repeat(20), damaged.clone(), good.clone()].concat();
            let file = ThreadedFile { bytes, block };
            let mut ahead = VerifiedBatches::for_range(&file, 0..file.size()).unwrap();
            let first_unverified =
                (0..).find(|no| ahead.verified_header_at(no * good.size()).is_none());
            assert_eq!(first_unverified, Some(20), "blocks of {block}");
        }
    }
}
