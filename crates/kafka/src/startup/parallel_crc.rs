//! Verifies the batches of a segment once, on worker threads, for every recovery and every
//! simulated consumer.
//!
//! Each worker scans one stripe (a slice of the file) and guesses where its first batch begins. A
//! wrong guess is harmless, because a result only states that a byte range is a batch with a valid
//! checksum. The sequential scan decides whether it reaches that position, and reads the batch
//! itself if there is no result.

use crate::format::batch::{self, BatchHeader};
use crate::format::record;
use std::ops::Range;
use storescope_bytes::decode::num::{u64_of, usize_of};
use storescope_bytes::store::ReadAt;
use storescope_bytes::store::stripes::{
    MAX_RECORD_BYTES, ParallelScan, RecordScanner, ScanBuffer, ScanProgress, VerifiedRecordRange,
};

/// The size of the scan's output for a data batch: a flag byte and the header.
const DATA_NOTE_BYTES: usize = 1 + batch::HEADER;

/// A cursor over the batches that a scan has verified.
pub(crate) struct VerifiedBatches {
    stripes: ParallelScan,
    /// The consecutive verified batches that have not been returned yet.
    verified: VerifiedRecordRange,
    /// The byte range of `verified.notes` that belongs to the last returned batch.
    note: Range<usize>,
    /// The file position of the last returned batch.
    last: Option<u64>,
    pub scanner: BatchScanner,
}

impl VerifiedBatches {
    /// Starts verifying `part` of a file. Returns `None` if the file has neither a cache nor
    /// workers.
    pub fn for_range(file: &dyn ReadAt, part: Range<u64>, scanner: BatchScanner) -> Option<Self> {
        Some(Self {
            stripes: ParallelScan::start_in_range(file, part, scanner)?,
            verified: VerifiedRecordRange::default(),
            note: 0..0,
            last: None,
            scanner,
        })
    }

    /// Returns the header of the batch at `position` if it has been verified. Successive calls must
    /// pass ascending positions, but may repeat the previous one.
    #[inline]
    pub fn verified_header_at(&mut self, position: u64) -> Option<BatchHeader> {
        if self.last != Some(position) && self.verified.stop <= position {
            self.verified = self.stripes.range_around(position)?;
            self.note = 0..0;
        }
        while self.last != Some(position) && self.verified.start <= position {
            self.advance()?;
        }
        Some(BatchHeader::new(self.note_at(position)?.1))
    }

    /// Skips the batches that continue the last returned one, which is at `position`, and that end
    /// at or before `limit`. See [`super::batches::BatchReader::skip_continuation`].
    #[inline]
    pub fn skip_continuation(
        &mut self,
        position: u64,
        limit: u64,
        mut accept: impl FnMut(u64, u64, &Range<i64>) -> bool,
    ) -> Option<Range<i64>> {
        let (&first_flag, copied) = self.note_at(position)?;
        let first = BatchHeader::new(copied);
        let start_offset = offsets_of_full_batch(&first)?.end;
        let mut next_offset = start_offset;
        let later_notes = self.verified.notes.get(self.note.end..)?;
        // Only a control batch has a longer note, and the loop ends at its header.
        for [flag, copied @ ..] in later_notes.as_chunks::<DATA_NOTE_BYTES>().0 {
            let header = BatchHeader::new(copied);
            let (Some(offsets), Some(size)) = (offsets_of_full_batch(&header), batch_size(&header))
            else {
                break;
            };
            let end = self.verified.start.saturating_add(u64_of(size));
            let is_alike = *flag == first_flag && header.attributes() == first.attributes();
            let continues = is_alike && offsets.start == next_offset && end <= limit;
            if !continues || !accept(self.verified.start, u64_of(size), &offsets) {
                break;
            }
            next_offset = offsets.end;
            self.note = self.note.end..self.note.end.saturating_add(DATA_NOTE_BYTES);
            self.last = Some(self.verified.start);
            self.verified.start = end;
        }
        (start_offset < next_offset).then_some(start_offset..next_offset)
    }

    /// Returns the file position after the last returned or skipped batch.
    pub fn next_position(&self) -> u64 {
        self.verified.start
    }

    fn advance(&mut self) -> Option<()> {
        let (_, copied) = self.verified.notes.get(self.note.end..)?.split_first()?;
        let header = BatchHeader::new(copied);
        let size = batch_size(&header)?;
        let note_len = bytes_to_copy(&header, size).saturating_add(1);
        self.note = self.note.end..self.note.end.saturating_add(note_len);
        self.last = Some(self.verified.start);
        self.verified.start = self.verified.start.saturating_add(u64_of(size));
        Some(())
    }

    /// Returns the flag and the copied bytes of the last returned batch, if that is at `position`.
    #[inline]
    fn note_at(&self, position: u64) -> Option<(&u8, &[u8])> {
        let note = self.verified.notes.get(self.note.clone());
        note.filter(|_| self.last == Some(position))?.split_first()
    }

    /// Returns the scan's copy of the last verified batch, which saves a second read of the file.
    /// Returns `None` unless `bytes` is exactly that batch's file range and the scan copied the
    /// entire batch.
    pub fn cached_batch_bytes(&self, bytes: Range<u64>) -> Option<&[u8]> {
        let (_, copied) = self.note_at(bytes.start)?;
        let is_whole = plausible_batch_size(&BatchHeader::new(copied)) == Some(copied.len());
        (bytes.end == self.verified.start && is_whole).then_some(copied)
    }

    /// Returns true if the last verified batch is at `position`, and a client is known to decode
    /// one record for each of its offsets.
    pub fn has_record_for_every_offset(&self, position: u64) -> bool {
        self.note_at(position).is_some_and(|(flag, _)| *flag == 1)
    }
}

/// Returns the offsets of a data batch that states one record for each of them, and has no more
/// records than bytes.
#[inline]
fn offsets_of_full_batch(header: &BatchHeader) -> Option<Range<i64>> {
    let first = header.offset().ok()?;
    let count = header.count().ok()?;
    let is_full = header.attributes().ok()? & batch::CONTROL == 0
        && (1..=header.length().ok()?).contains(&count)
        && header.last_offset_delta().ok()?.checked_add(1) == Some(count);
    is_full.then_some(first..first.checked_add(count.into())?)
}

/// Returns how many bytes of a batch the scan copies to its output. A control batch is copied
/// entirely, because recovery has to read its transaction marker. For other batches the header is
/// enough.
fn bytes_to_copy(header: &BatchHeader, size: usize) -> usize {
    match header.attributes().map(|bits| bits & batch::CONTROL) {
        Ok(0) => batch::HEADER,
        _ => size,
    }
}

/// Scans a slice of a segment for v2 batches with a valid checksum. For each it outputs a flag byte
/// for `VerifiedBatches::has_record_for_every_offset`, and the header.
#[derive(Clone, Copy, Default)]
pub struct BatchScanner {
    /// Whether compressed batches are decoded too. That is many times slower than verifying them,
    /// and only a consumer needs it.
    pub decompresses: bool,
}

impl RecordScanner for BatchScanner {
    fn find_first_record(&self, bytes: &[u8], _: u64) -> Option<usize> {
        const MAGIC_AT: usize = 16;
        let size_at = |at: usize| plausible_batch_size(&BatchHeader::new(bytes.get(at..)?));
        memchr::memchr_iter(2, bytes.get(MAGIC_AT..)?).find(|at| size_at(*at).is_some())
    }

    fn scan_records(&self, buffer: ScanBuffer<'_>, notes: &mut Vec<u8>) -> ScanProgress {
        for_each_valid_batch(buffer, |header, bytes| {
            let is_decoded = self.decompresses || !is_compressed(header);
            notes.push(u8::from(
                is_decoded && record::has_record_for_every_offset(bytes),
            ));
            let copied = bytes.get(..bytes_to_copy(header, bytes.len()));
            notes.extend_from_slice(copied.unwrap_or_default());
        })
    }

    fn serialize_for_worker(&self) -> String {
        if self.decompresses {
            "decompressed batches".to_owned()
        } else {
            "batches".to_owned()
        }
    }

    fn has_independent_records(&self) -> bool {
        true
    }
}

/// Returns true if the header of a v2 batch names a compression codec.
pub(crate) fn is_compressed(header: &BatchHeader) -> bool {
    header
        .attributes()
        .is_ok_and(|bits| bits & batch::CODEC_MASK != 0)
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

/// Returns the size that the header states, including the offset and length fields.
#[inline]
fn batch_size(header: &BatchHeader) -> Option<usize> {
    let length = u64::try_from(header.length().ok()?).ok()?;
    Some(usize_of(length.saturating_add(batch::LOG_OVERHEAD)))
}

/// Returns the batch's size if the header is plausible for a batch that a broker wrote.
fn plausible_batch_size(header: &BatchHeader) -> Option<usize> {
    let size = batch_size(header)?;
    let is_likely = header.magic() == Ok(2)
        && (batch::HEADER..=MAX_RECORD_BYTES).contains(&size)
        && has_consistent_header(header);
    is_likely.then_some(size)
}

/// Returns true if a v2 header has only known attributes, and no more records than offsets.
pub(crate) fn has_consistent_header(header: &BatchHeader) -> bool {
    match (
        header.attributes(),
        header.count(),
        header.last_offset_delta(),
    ) {
        (Ok(0..128), Ok(count @ 0..), Ok(last_delta)) => count <= last_delta.saturating_add(1),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use recorded::host::VariedBlockFile;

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
        let mut ahead = VerifiedBatches::for_range(
            &VariedBlockFile::with_three_threads(bytes, block),
            0..201,
            BatchScanner::default(),
        )
        .unwrap();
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
            let file = VariedBlockFile::with_three_threads(bytes, block);
            let mut ahead =
                VerifiedBatches::for_range(&file, 0..file.size(), BatchScanner::default()).unwrap();
            let first_unverified =
                (0..).find(|no| ahead.verified_header_at(no * good.size()).is_none());
            assert_eq!(first_unverified, Some(20), "blocks of {block}");
        }
    }
}
