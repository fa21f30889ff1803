//! Repairs the segments of a partition, so that recovery and consumers get past the damage.
//!
//! | damage | repair |
//! |---|---|
//! | a batch that is intact except for its length, its magic, its checksum or one byte | the change that makes the checksum match again |
//! | a batch whose offsets conflict with its neighbours | the offsets that are free between the neighbours |
//! | a batch whose last offset, but none of its records, overlaps the next batch | the offset before the next batch |
//! | damage with intact batches after it in the same file | none here: it becomes a [`MissingBatchRange`] for the caller to fill |
//! | damage up to the end of a file | the file is truncated there |

use super::filler::{
    CRC, LENGTH, MAGIC_V2, MissingBatchRange, length_field, overwrite_at, update_crc,
    valid_leader_epoch,
};
use super::padding::{ATTRIBUTES, LEGACY_CRC};
use crate::analysis::offset_set::OffsetSet;
use crate::format::batch::{HEADER, LOG_OVERHEAD, computed_crc};
use crate::format::legacy::LegacyMessage;
use crate::rehearsal::is_decodable;
use crate::release::SegmentReadMode;
use crate::startup::batches::BatchReader;
use crate::startup::none_if_thrown;
use crate::survey::offset_evidence::{
    ConsecutiveBatches, KnownOffsetRange, OffsetEvidence, OutdatedFiller, scan_offsets,
};
use crate::survey::runs::intact_batch_at;
use crate::survey::segments::{InputSegment, input_segments};
use std::iter::Peekable;
use std::ops::Range;
use storescope_bytes::decode::crc::{CASTAGNOLI, IEEE, flipped_bit, locate_single_corrupt_byte};
use storescope_bytes::decode::num::{u64_of, usize_of};
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use storescope_model::edit::Edit;

/// The result of repairing a partition's segments.
pub(super) struct SegmentRepairs {
    pub edits: Vec<Edit>,
    /// The ranges that must be closed or can take markers, in log order: destroyed
    /// ranges, and the end of each segment.
    pub holes: Vec<MissingBatchRange>,
    /// The offsets of the records whose batch is intact again.
    pub restored_offsets: OffsetSet,
    /// True if some data is destroyed and cannot be restored.
    pub has_lost_data: bool,
    /// The offset after the last record.
    pub log_end: i64,
    /// The fillers of earlier releases, which `edits` leave as they are.
    pub outdated_fillers: Vec<OutdatedFiller>,
}

impl SegmentRepairs {
    /// Returns true if the partition has a segment. The end of each one is listed in `holes`.
    pub fn has_segments(&self) -> bool {
        !self.holes.is_empty()
    }

    /// Returns the holes that are destroyed data, and not merely the end of a segment.
    pub fn destroyed_ranges(&self) -> impl Iterator<Item = &MissingBatchRange> {
        self.holes.iter().filter(|hole| hole.size.is_some())
    }

    /// Returns true if the only edit truncates a torn tail of the newest segment.
    pub fn only_truncates_tail(&self) -> bool {
        self.edits.len() == 1 && self.truncated_tail().is_some()
    }

    /// Returns the new end of the newest segment, if an edit truncates that segment.
    pub fn truncated_tail(&self) -> Option<&MissingBatchRange> {
        let tail = self.holes.last()?;
        let truncates_it =
            |edit: &Edit| matches!(edit, Edit::Truncate { path, .. } if *path == tail.path);
        self.edits.iter().any(truncates_it).then_some(tail)
    }
}

/// The size of the largest batch in which a single corrupt byte is corrected from the CRC.
/// In a larger batch, other damage is too often mistaken for a single corrupt byte.
const MAX_BYTE_CORRECTION_SIZE: usize = 32 << 10;
/// The size of a message with an empty key and no value.
const MIN_MESSAGE_BYTES: u64 = 26;
/// The size of the largest batch that is restored.
const MAX_BATCH_BYTES: u64 = 16 << 20;

// The positions of fields in a batch. A checksum covers everything after itself.
const MAGIC: usize = 16;
const LAST_OFFSET_DELTA: usize = 23;

/// Returns the edits that restore a partition's correctable batches, and the destroyed ranges that
/// remain.
pub(super) fn repair_segments(
    store: &Store,
    read_mode: SegmentReadMode,
    dir: &StorePath,
) -> Result<SegmentRepairs, ReadError> {
    let segments = input_segments(store, read_mode, dir)?;
    let scanned = scan_offsets(&segments, read_mode, &mut drop)?;
    let readable = scanned.runs.into_iter().flat_map(ReadableBatch::of_run);
    Ok(SegmentRepairs {
        outdated_fillers: scanned.outdated_fillers,
        ..repair_between_batches(readable.flatten(), &segments, read_mode)?
    })
}

/// Repairs the bytes between the `readable` batches, which are in log order, and corrects those
/// batches' offsets where they conflict with their neighbours.
fn repair_between_batches(
    readable: impl Iterator<Item = ReadableBatch>,
    segments: &[InputSegment],
    read_mode: SegmentReadMode,
) -> Result<SegmentRepairs, ReadError> {
    let mut readable = readable.peekable();
    let mut repairer =
        SegmentRepairer::new(read_mode, segments.first().map_or(0, |first| first.base));
    for (index, segment) in segments.iter().enumerate() {
        let next_segment_base = segments.get(index.saturating_add(1)).map(|next| next.base);
        repairer.repair_segment(segment, &mut readable, next_segment_base)?;
    }
    Ok(repairer.finish())
}

/// A batch whose records can be read, with its true offsets. It can also stand for all batches of a
/// run but the last, which alone can conflict with what follows.
struct ReadableBatch {
    path: StorePath,
    position: u64,
    end: u64,
    first_offset: i64,
    last_offset: i64,
    leader_epoch: Option<i32>,
    /// True if the stored base offset is wrong.
    has_wrong_base: bool,
}

impl ReadableBatch {
    fn of_run(run: ConsecutiveBatches) -> [Option<Self>; 2] {
        let mut first = Self::from_range(run.first_range);
        let last = first
            .as_mut()
            .zip(run.last_batch)
            .and_then(|(first, last)| {
                (first.end, first.last_offset) = (last.batch.position, last.base.saturating_sub(1));
                Self::from_range(last.into_offset_range(&first.path))
            });
        [first, last]
    }

    fn from_range(ranges: KnownOffsetRange) -> Option<Self> {
        let (path, batch, has_wrong_base) = match ranges.evidence {
            OffsetEvidence::Batch(path, batch) => (path, batch, false),
            OffsetEvidence::Neighbours(path, batch) => (path, batch, true),
            OffsetEvidence::Header(_) | OffsetEvidence::Gap(_) => return None,
        };
        Some(Self {
            path,
            position: batch.position,
            end: batch.end(),
            first_offset: ranges.first,
            last_offset: ranges.last,
            leader_epoch: valid_leader_epoch(&batch),
            has_wrong_base,
        })
    }

    /// Returns true if the batch begins at `expected_offset`, or begins later and ends before
    /// `next_base`.
    fn fits_between_neighbours(&self, expected_offset: i64, next_base: Option<i64>) -> bool {
        let ends_before_next = next_base.is_none_or(|base| self.last_offset < base);
        self.first_offset == expected_offset
            || (self.first_offset > expected_offset && ends_before_next)
    }
}

struct SegmentRepairer {
    read_mode: SegmentReadMode,
    edits: Vec<Edit>,
    holes: Vec<MissingBatchRange>,
    restored_offsets: OffsetSet,
    has_lost_data: bool,
    /// The next expected offset.
    next_offset: i64,
    /// The leader epoch of the batch after the current range, or else of the last one before it.
    leader_epoch: i32,
}

impl SegmentRepairer {
    fn new(read_mode: SegmentReadMode, next_offset: i64) -> Self {
        Self {
            read_mode,
            edits: Vec::new(),
            holes: Vec::new(),
            restored_offsets: OffsetSet::default(),
            has_lost_data: false,
            next_offset,
            leader_epoch: 0,
        }
    }

    fn finish(self) -> SegmentRepairs {
        SegmentRepairs {
            edits: self.edits,
            holes: self.holes,
            restored_offsets: self.restored_offsets,
            has_lost_data: self.has_lost_data,
            log_end: self.next_offset,
            outdated_fillers: Vec::new(),
        }
    }

    /// Repairs one segment, and lists its end as a hole. It consumes the segment's batches from the
    /// front of `readable`.
    fn repair_segment(
        &mut self,
        segment: &InputSegment,
        readable: &mut Peekable<impl Iterator<Item = ReadableBatch>>,
        next_segment_base: Option<i64>,
    ) -> Result<(), ReadError> {
        self.next_offset = self.next_offset.max(segment.base);
        let mut position = 0;
        while let Some(batch) = readable.next_if(|batch| batch.path == segment.path) {
            let next_base = readable
                .peek()
                .map(|next| next.first_offset)
                .or(next_segment_base);
            // A batch that does not fit is repaired as part of the range before the next one.
            if !batch.fits_between_neighbours(self.next_offset, next_base) {
                continue;
            }
            self.leader_epoch = batch.leader_epoch.unwrap_or(self.leader_epoch);
            self.repair_range(segment, position..batch.position, Some(batch.first_offset))?;
            self.accept_batch(segment, &batch, next_base)?;
            position = batch.end;
        }
        let end = self.repair_range(segment, position..segment.file.size(), None)?;
        // Lost transaction markers can be appended to the end of any segment.
        self.holes.push(MissingBatchRange {
            path: segment.path.clone(),
            position: end,
            size: None,
            offsets: self.next_offset..next_segment_base.unwrap_or(i64::MAX),
            leader_epoch: self.leader_epoch,
            markers: Vec::new(),
        });
        Ok(())
    }

    /// Corrects the offsets of a readable batch if necessary, and expects the offset after it next.
    /// `next_base` is the base offset of the batch or segment that follows.
    fn accept_batch(
        &mut self,
        segment: &InputSegment,
        batch: &ReadableBatch,
        next_base: Option<i64>,
    ) -> Result<(), ReadError> {
        let mut last_offset = batch.last_offset;
        if batch.has_wrong_base {
            self.correct_base_offset(segment, batch)?;
        } else if let Some(next_base) = next_base
            && next_base <= batch.last_offset
            && let Some(edits) = self.last_offset_correction(segment, batch, next_base)?
        {
            self.edits.extend(edits);
            last_offset = next_base.saturating_sub(1);
        }
        self.next_offset = last_offset.saturating_add(1);
        Ok(())
    }

    /// Repairs a byte range that has no intact batch with the expected offsets. `next_base` is the
    /// base offset of the next batch in the file. Returns the position up to which batches were
    /// restored.
    fn repair_range(
        &mut self,
        segment: &InputSegment,
        range: Range<u64>,
        next_base: Option<i64>,
    ) -> Result<u64, ReadError> {
        let mut position = range.start;
        while position < range.end
            && let Some(end) = self.restore_batch(segment, position..range.end, next_base)?
        {
            position = end;
        }
        if position == range.end {
            return Ok(position);
        }
        // Trailing zeros hold no data, so nothing is lost with them.
        self.has_lost_data |=
            position < range.end && end_of_data(&*segment.file, position)? > position;
        // Damage before another batch must be filled. At the end of the file it is truncated.
        match next_base {
            Some(next_base) => self.holes.push(MissingBatchRange {
                path: segment.path.clone(),
                position,
                size: Some(range.end.saturating_sub(position)),
                offsets: self.next_offset..next_base,
                leader_epoch: self.leader_epoch,
                markers: Vec::new(),
            }),
            None => self.edits.push(Edit::Truncate {
                path: segment.path.clone(),
                length: position,
            }),
        }
        Ok(position)
    }

    /// Corrects minor damage in the batch at the start of a byte range. Returns the batch's end if
    /// it succeeds, or if the batch is the filler of an earlier repair, which the caller replaces.
    fn restore_batch(
        &mut self,
        segment: &InputSegment,
        range: Range<u64>,
        next_base: Option<i64>,
    ) -> Result<Option<u64>, ReadError> {
        let path = &segment.path;
        let mut batches =
            BatchReader::with_small_buffer(&*segment.file, path, range.start, range.end)
                .with_read_mode(self.read_mode);
        // Giving an earlier repair's filler an offset of its own would deliver it to consumers.
        if let Some(intact) = intact_batch_at(&mut batches, path, range.start)?
            && intact.batch.is_filler_before(self.next_offset)
        {
            return Ok(Some(intact.batch.end()));
        }
        let Some(mut corrected) = find_correctable_batch(segment, &range, self.read_mode)? else {
            return Ok(None);
        };
        // No checksum protects the base offset, so it is replaced if it conflicts with a neighbour.
        let fits = corrected.first_offset >= self.next_offset
            && next_base.is_none_or(|next_base| corrected.last_offset < next_base);
        if !fits {
            corrected.move_to(self.next_offset);
        }
        self.restored_offsets
            .add(corrected.first_offset, corrected.last_offset);
        self.next_offset = corrected.last_offset.saturating_add(1);
        self.edits.extend(Edit::write_over(
            path,
            range.start,
            &corrected.damaged_bytes,
            &corrected.bytes,
        ));
        Ok(Some(
            range.start.saturating_add(u64_of(corrected.bytes.len())),
        ))
    }

    /// Corrects a batch's stored base offset, so that the batch has the offsets that its neighbours
    /// leave unused.
    fn correct_base_offset(
        &mut self,
        segment: &InputSegment,
        found: &ReadableBatch,
    ) -> Result<(), ReadError> {
        let file = &*segment.file;
        let path = &segment.path;
        let mut batches = BatchReader::with_small_buffer(file, path, found.position, found.end)
            .with_read_mode(self.read_mode);
        let Some(stored) = intact_batch_at(&mut batches, path, found.position)? else {
            return Ok(());
        };
        let shift = found.first_offset.wrapping_sub(stored.base);
        let offset = stored.batch.offset.wrapping_add(shift);
        self.add_write_edit(path, found.position, offset.to_be_bytes().to_vec());
        Ok(())
    }

    /// Returns the edits that lower the last offset in a v2 header to just before `next_base`.
    /// Returns `None` unless all records of the batch decode and are before that offset.
    fn last_offset_correction(
        &self,
        segment: &InputSegment,
        batch: &ReadableBatch,
        next_base: i64,
    ) -> Result<Option<Vec<Edit>>, ReadError> {
        let file = &*segment.file;
        let path = &segment.path;
        let mut batches = BatchReader::with_small_buffer(file, path, batch.position, batch.end)
            .with_read_mode(self.read_mode);
        let Some(stored) = intact_batch_at(&mut batches, path, batch.position)? else {
            return Ok(None);
        };
        let Some(decoded) = none_if_thrown(batches.decode_records_until_error(&stored.batch))?
        else {
            return Ok(None);
        };
        let only_header_overlaps = decoded.fault.is_none()
            && decoded
                .records
                .last()
                .is_some_and(|record| record.offset < next_base);
        if !stored.batch.is_v2() || !only_header_overlaps {
            return Ok(None);
        }
        let last_offset = next_base.saturating_sub(1);
        let Ok(delta) = i32::try_from(last_offset.saturating_sub(batch.first_offset)) else {
            return Ok(None);
        };
        let Some(old_bytes) = none_if_thrown(batches.bytes(&stored.batch))? else {
            return Ok(None);
        };
        let mut new_bytes = old_bytes.to_vec();
        overwrite_at(&mut new_bytes, LAST_OFFSET_DELTA, &delta.to_be_bytes());
        update_crc(&mut new_bytes);
        let edits = Edit::write_over(path, batch.position, old_bytes, &new_bytes);
        Ok(Some(edits))
    }

    fn add_write_edit(&mut self, path: &StorePath, offset: u64, bytes: Vec<u8>) {
        self.edits.push(Edit::write(path.clone(), offset, bytes));
    }
}

/// The original bytes of a damaged batch, with its first and last offset.
struct CorrectedBatch {
    bytes: Vec<u8>,
    /// The bytes that the file has in place of `bytes`.
    damaged_bytes: Vec<u8>,
    first_offset: i64,
    last_offset: i64,
}

impl CorrectedBatch {
    /// Shifts the batch's offsets so that they begin at `first`.
    fn move_to(&mut self, first: i64) {
        let shift = first.wrapping_sub(self.first_offset);
        let stored = self.bytes.first_chunk::<8>().copied().unwrap_or_default();
        let shifted = i64::from_be_bytes(stored).wrapping_add(shift);
        overwrite_at(&mut self.bytes, 0, &shifted.to_be_bytes());
        self.first_offset = first;
        self.last_offset = self.last_offset.wrapping_add(shift);
    }
}

/// Returns the corrected batch at the start of a byte range, if its damage is minor.
fn find_correctable_batch(
    segment: &InputSegment,
    range: &Range<u64>,
    read_mode: SegmentReadMode,
) -> Result<Option<CorrectedBatch>, ReadError> {
    let in_file = |error: ReadError| error.in_file(segment.path.as_str());
    let mut window = ReadWindow::for_point_reads(&*segment.file);
    let header = window.bytes_at(range.start, HEADER).map_err(in_file)?;
    let Some(stored_length) = u32_at(header, LENGTH) else {
        return Ok(None);
    };
    let stored_size = u64::from(stored_length).saturating_add(LOG_OVERHEAD);
    let available = range.end.saturating_sub(range.start);
    // If the length field is what is damaged, the batch may fill the entire range.
    let fallback_size = (available != stored_size).then_some(available);
    for size in std::iter::once(stored_size).chain(fallback_size) {
        if !(MIN_MESSAGE_BYTES..=available.min(MAX_BATCH_BYTES)).contains(&size) {
            continue;
        }
        let buffered = window
            .bytes_at(range.start, usize_of(size))
            .map_err(in_file)?;
        let bytes = buffered.get(..usize_of(size)).unwrap_or(buffered);
        if let Some(corrected) = correct_batch_by_checksum(bytes, &segment.path, read_mode)? {
            return Ok(Some(corrected));
        }
    }
    Ok(None)
}

/// Returns the original batch, if correcting the length, the magic or one byte makes the checksum
/// match.
fn correct_batch_by_checksum(
    old_bytes: &[u8],
    path: &StorePath,
    read_mode: SegmentReadMode,
) -> Result<Option<CorrectedBatch>, ReadError> {
    let Some(&stored_magic) = old_bytes.get(MAGIC) else {
        return Ok(None);
    };
    // The magic may be the damaged byte, so the other format versions are tried too.
    let other_magics = (0..=MAGIC_V2).rev().filter(|magic| *magic != stored_magic);
    for magic in std::iter::once(stored_magic).chain(other_magics) {
        let mut bytes = old_bytes.to_vec();
        overwrite_at(&mut bytes, LENGTH, &length_field(old_bytes));
        overwrite_at(&mut bytes, MAGIC, &[magic]);
        if !correct_single_byte(&mut bytes, magic) {
            continue;
        }
        // A checksum can match by chance, so the records must decode too.
        if !is_decodable(&bytes, path, 0, read_mode)? {
            continue;
        }
        let mut batches =
            BatchReader::new(&bytes, path, 0, u64_of(bytes.len())).with_read_mode(read_mode);
        if let Some(intact) = intact_batch_at(&mut batches, path, 0)? {
            return Ok(Some(CorrectedBatch {
                bytes,
                damaged_bytes: old_bytes.to_vec(),
                first_offset: intact.base,
                last_offset: intact.last,
            }));
        }
    }
    Ok(None)
}

/// Returns true if the checksum matches, after correcting a single byte in place if necessary.
/// `magic` is the format version, which determines the checksum's algorithm and extent.
fn correct_single_byte(batch: &mut [u8], magic: u8) -> bool {
    let (crc_position, covered_from, polynomial, computed) = if magic >= MAGIC_V2 {
        (CRC, ATTRIBUTES, CASTAGNOLI, computed_crc(batch))
    } else {
        let message = LegacyMessage::new(batch.get(LEGACY_CRC..).unwrap_or_default());
        (LEGACY_CRC, MAGIC, IEEE, message.computed_crc())
    };
    let Some(stored) = u32_at(batch, crc_position) else {
        return false;
    };
    let difference = stored ^ computed;
    // If the checksums differ in at most one byte, any damage is in the stored checksum itself.
    let differing_bytes = difference
        .to_be_bytes()
        .iter()
        .filter(|byte| **byte != 0)
        .count();
    if differing_bytes <= 1 {
        overwrite_at(batch, crc_position, &computed.to_be_bytes());
        return true;
    }
    let covered = batch.get_mut(covered_from..).unwrap_or_default();
    // In a large batch only a single bit is corrected, because a byte could match by chance.
    let mut correction = flipped_bit(polynomial, difference, covered.len());
    if correction.is_none() && covered.len() <= MAX_BYTE_CORRECTION_SIZE {
        correction = locate_single_corrupt_byte(polynomial, difference, covered.len());
    }
    let Some((index, flipped_bits)) = correction else {
        return false;
    };
    let Some(byte) = covered.get_mut(index) else {
        return false;
    };
    *byte ^= flipped_bits;
    true
}

fn u32_at(bytes: &[u8], position: usize) -> Option<u32> {
    Some(u32::from_be_bytes(*bytes.get(position..)?.first_chunk()?))
}

/// Returns the base offset of a file's first batch, if that is intact.
pub(super) fn first_batch_base_offset(
    store: &Store,
    read_mode: SegmentReadMode,
    path: &StorePath,
) -> Result<Option<i64>, ReadError> {
    let Some(file) = store.get(path) else {
        return Ok(None);
    };
    let mut batches =
        BatchReader::with_small_buffer(&**file, path, 0, file.size()).with_read_mode(read_mode);
    Ok(intact_batch_at(&mut batches, path, 0)?.map(|found| found.base))
}
