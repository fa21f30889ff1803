//! Repairs the segments of a partition, so that recovery and consumers get past the damage.
//!
//! | damage | repair |
//! |---|---|
//! | a batch that is intact except for its length, its magic, its checksum or one byte | the change that makes the checksum match again |
//! | a batch whose offsets conflict with its neighbours | the offsets that are free between the neighbours |
//! | a batch whose last offset, but none of its records, overlaps the next batch | the offset before the next batch |
//! | damage with intact batches after it in the same file | none here: it becomes a [`MissingBatchRange`] for the caller to fill |
//! | damage up to the end of a file | the file is truncated there |

use super::filler::{self, MIN_MESSAGE_BYTES, MissingBatchRange, overwrite_at};
use crate::decode::crc::{CASTAGNOLI, IEEE, flipped_bit, locate_single_corrupt_byte};
use crate::decode::num::{long_of, u64_of, usize_of};
use crate::kafka::analysis::consumer::can_consume_next_batch;
use crate::kafka::analysis::losses::input_segments;
use crate::kafka::analysis::offset_evidence::{
    InputSegment, KnownOffsetRange, OffsetEvidence, intact_batch_at, scan_known_offsets,
};
use crate::kafka::analysis::offset_set::OffsetSet;
use crate::kafka::format::batch::{HEADER, computed_crc};
use crate::kafka::format::legacy::LegacyMessage;
use crate::kafka::release::SegmentReadMode;
use crate::kafka::startup::BrokerException;
use crate::kafka::startup::batches::BatchReader;
use crate::recovery::edit::{Edit, HexBytes};
use crate::store::find::end_of_data;
use crate::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};

/// The result of repairing a partition's segments.
pub(super) struct SegmentRepairs {
    pub edits: Vec<Edit>,
    /// The ranges into which filler batches or markers can be written, in log order: destroyed
    /// ranges, and the end of each segment.
    pub holes: Vec<MissingBatchRange>,
    /// The offsets of the records whose batch is intact again.
    pub restored: OffsetSet,
    /// True if some data is destroyed and cannot be restored.
    pub has_lost: bool,
    /// The offset after the last record.
    pub end: i64,
}

/// The size of the largest batch in which a single corrupt byte is corrected from the CRC.
/// In a larger batch, other damage is too often mistaken for a single corrupt byte.
const MAX_BYTE_CORRECTION_SIZE: usize = 32 << 10;
const LENGTH: usize = 8;
const MAGIC: usize = 16;
const CRC: usize = 17;
const LAST_OFFSET_DELTA: usize = 23;

/// Returns the edits that restore a partition's correctable batches, and the destroyed ranges that
/// remain.
pub(super) fn repair_segments(
    store: &Store,
    read_mode: SegmentReadMode,
    dir: &StorePath,
) -> Result<SegmentRepairs, ReadError> {
    let segments = input_segments(store, read_mode, dir)?;
    let runs = scan_known_offsets(&segments, read_mode, &mut drop)?;
    let mut unread = None;
    let ranges = runs.iter().flat_map(|run| run.ranges(&segments, read_mode));
    let ranges = ranges.map_while(|ranges| ranges.map_err(|error| unread = Some(error)).ok());
    let repaired = repair_between_batches(
        ranges.filter_map(ReadableBatch::from_range),
        &segments,
        read_mode,
    );
    unread.map_or(repaired, Err)
}

fn repair_between_batches(
    readable: impl Iterator<Item = ReadableBatch>,
    segments: &[InputSegment],
    read_mode: SegmentReadMode,
) -> Result<SegmentRepairs, ReadError> {
    let mut readable = readable.peekable();
    let mut repairer =
        SegmentRepairer::new(read_mode, segments.first().map_or(0, |first| first.base));
    for (number, segment) in segments.iter().enumerate() {
        let later = segments.get(number.saturating_add(1));
        repairer.next = repairer.next.max(segment.base);
        let mut at = 0;
        while let Some(found) = readable.next_if(|found| found.path == segment.path) {
            let following = readable.peek().map(|found| found.first);
            let following = following.or(later.map(|later| later.base));
            if !found.fits_between_neighbours(repairer.next, following) {
                continue;
            }
            repairer.repair_range(segment, at..found.position, Some(found.first))?;
            let mut last = found.last;
            if found.has_wrong_base {
                repairer.correct_base_offset(segment, &found)?;
            } else if let Some(following) = following.filter(|following| *following <= last)
                && repairer.correct_last_offset(segment, &found, following)?
            {
                last = following.saturating_sub(1);
            }
            at = found.end;
            repairer.next = last.saturating_add(1);
        }
        let end = repairer.repair_range(segment, at..segment.file.size(), None)?;
        repairer.holes.push(MissingBatchRange {
            path: segment.path.clone(),
            position: end,
            size: None,
            offsets: repairer.next..later.map_or(i64::MAX, |later| later.base),
        });
    }
    Ok(SegmentRepairs {
        edits: repairer.edits,
        holes: repairer.holes,
        restored: repairer.restored,
        has_lost: repairer.has_lost,
        end: repairer.next,
    })
}

/// A batch whose records can be read, with its true offsets.
struct ReadableBatch {
    path: StorePath,
    position: u64,
    end: u64,
    first: i64,
    last: i64,
    /// True if the stored base offset is wrong.
    has_wrong_base: bool,
}

impl ReadableBatch {
    fn from_range(ranges: KnownOffsetRange) -> Option<Self> {
        let (path, position, size, has_wrong_base) = match ranges.by {
            OffsetEvidence::Batch(path, batch) => (path, batch.position, batch.size, false),
            OffsetEvidence::Neighbours(path, batch) => (path, batch.position, batch.size, true),
            OffsetEvidence::Header(_) | OffsetEvidence::Gap(_) => return None,
        };
        Some(Self {
            path,
            position,
            end: position.saturating_add(size),
            first: ranges.first,
            last: ranges.last,
            has_wrong_base,
        })
    }

    fn fits_between_neighbours(&self, next: i64, following: Option<i64>) -> bool {
        let is_before = || following.is_none_or(|following| following > self.last);
        self.first == next || self.first > next && is_before()
    }
}

struct SegmentRepairer {
    read_mode: SegmentReadMode,
    edits: Vec<Edit>,
    holes: Vec<MissingBatchRange>,
    restored: OffsetSet,
    has_lost: bool,
    /// The next expected offset.
    next: i64,
}

impl SegmentRepairer {
    fn new(read_mode: SegmentReadMode, next: i64) -> Self {
        Self {
            read_mode,
            edits: Vec::new(),
            holes: Vec::new(),
            restored: OffsetSet::default(),
            has_lost: false,
            next,
        }
    }

    /// Repairs a byte range that has no intact batch with the expected offsets. `next_base` is the
    /// base offset of the next batch in the file. Returns the position up to which batches were
    /// restored.
    fn repair_range(
        &mut self,
        segment: &InputSegment,
        range: std::ops::Range<u64>,
        next_base: Option<i64>,
    ) -> Result<u64, ReadError> {
        let mut at = range.start;
        while at < range.end
            && let Some(end) = self.restore_batch(segment, at..range.end, next_base)?
        {
            at = end;
        }
        self.has_lost |= at < range.end && end_of_data(&*segment.file, at)? > at;
        match next_base {
            _ if at == range.end => {}
            Some(next_base) => self.holes.push(MissingBatchRange {
                path: segment.path.clone(),
                position: at,
                size: Some(range.end.saturating_sub(at)),
                offsets: self.next..next_base,
            }),
            None => self.edits.push(Edit::Truncate {
                path: segment.path.clone(),
                length: at,
            }),
        }
        Ok(at)
    }

    /// Corrects minor damage in the batch at the start of a byte range. Returns the batch's end if
    /// it succeeds.
    fn restore_batch(
        &mut self,
        segment: &InputSegment,
        range: std::ops::Range<u64>,
        next_base: Option<i64>,
    ) -> Result<Option<u64>, ReadError> {
        const MAX_BATCH_BYTES: u64 = 16 << 20;
        let path = &segment.path;
        let in_file = |error: ReadError| error.in_file(path.as_str());
        let mut batches =
            BatchReader::with_small_buffer(&*segment.file, path, range.start, range.end)
                .with_read_mode(self.read_mode);
        // Giving an earlier repair's filler an offset of its own would deliver it to consumers.
        if let Some(found) = intact_batch_at(&mut batches, path, range.start)?
            && found.batch.is_filler_before(self.next)
        {
            return Ok(Some(found.batch.end()));
        }
        let mut window = ReadWindow::for_point_reads(&*segment.file);
        let head = window.bytes_at(range.start, HEADER).map_err(in_file)?;
        let stated = head.get(LENGTH..).and_then(<[u8]>::first_chunk::<4>);
        let stated = stated.map_or(0, |length| u64::from(u32::from_be_bytes(*length)));
        let available = range.end.saturating_sub(range.start);
        for size in [stated.saturating_add(12), available] {
            if !(MIN_MESSAGE_BYTES..=available.min(MAX_BATCH_BYTES)).contains(&size) {
                continue;
            }
            let bytes = window.bytes_at(range.start, usize_of(size));
            let old_bytes = bytes.map_err(in_file)?;
            let old_bytes = old_bytes.get(..usize_of(size)).unwrap_or(old_bytes);
            let Some((mut new_bytes, first, last)) =
                correct_batch_by_checksum(old_bytes, path, self.read_mode)?
            else {
                continue;
            };
            let is_in_place =
                first >= self.next && next_base.is_none_or(|next_base| last < next_base);
            let by = if is_in_place {
                0
            } else {
                self.next.wrapping_sub(first)
            };
            shift_base_offset(&mut new_bytes, by);
            let last = last.wrapping_add(by);
            self.restored.add(first.wrapping_add(by), last);
            self.next = last.saturating_add(1);
            self.edits
                .extend(Edit::write_over(path, range.start, old_bytes, &new_bytes));
            return Ok(Some(range.start.saturating_add(size)));
        }
        Ok(None)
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
        let by = found.first.wrapping_sub(stored.base);
        let offset = stored.batch.offset.wrapping_add(by);
        self.add_write_edit(path, found.position, offset.to_be_bytes().to_vec());
        Ok(())
    }

    /// Lowers the last offset in a batch's header if it overlaps the next batch but no actual
    /// record does. Returns true if it was lowered.
    fn correct_last_offset(
        &mut self,
        segment: &InputSegment,
        found: &ReadableBatch,
        following: i64,
    ) -> Result<bool, ReadError> {
        let file = &*segment.file;
        let path = &segment.path;
        let mut batches = BatchReader::with_small_buffer(file, path, found.position, found.end)
            .with_read_mode(self.read_mode);
        let Some(stored) = intact_batch_at(&mut batches, path, found.position)? else {
            return Ok(false);
        };
        let last = match batches.decode_records_until_error(&stored.batch) {
            Ok(read) if read.fault.is_none() => read.records.last().map(|record| record.offset),
            Err(BrokerException::Read(error)) => return Err(error),
            _ => None,
        };
        let delta = following.saturating_sub(1).saturating_sub(found.first);
        let (true, Ok(delta)) = (
            stored.batch.is_v2() && last.is_some_and(|last| last < following),
            i32::try_from(delta),
        ) else {
            return Ok(false);
        };
        let old_bytes = match batches.bytes(&stored.batch) {
            Ok(bytes) => bytes,
            Err(BrokerException::Read(error)) => return Err(error),
            Err(_) => return Ok(false),
        };
        let mut new_bytes = old_bytes.to_vec();
        overwrite_at(&mut new_bytes, LAST_OFFSET_DELTA, &delta.to_be_bytes());
        let crc = computed_crc(&new_bytes);
        overwrite_at(&mut new_bytes, CRC, &crc.to_be_bytes());
        self.edits.extend(Edit::write_over(
            path,
            found.position,
            old_bytes,
            &new_bytes,
        ));
        Ok(true)
    }

    fn add_write_edit(&mut self, path: &StorePath, offset: u64, bytes: Vec<u8>) {
        self.edits.push(Edit::Write {
            path: path.clone(),
            offset,
            bytes: HexBytes(bytes),
        });
    }
}

/// Returns the original bytes of a batch and its first and last offset, if correcting the length,
/// the magic or one byte makes the checksum match.
fn correct_batch_by_checksum(
    old_bytes: &[u8],
    path: &StorePath,
    read_mode: SegmentReadMode,
) -> Result<Option<(Vec<u8>, i64, i64)>, ReadError> {
    let stored = old_bytes.get(MAGIC).copied().unwrap_or(0);
    for magic in [stored, 2, 1, 0] {
        let mut new_bytes = old_bytes.to_vec();
        let length = long_of(u64_of(old_bytes.len())).saturating_sub(12);
        overwrite_at(
            &mut new_bytes,
            LENGTH,
            &i32::try_from(length).unwrap_or(0).to_be_bytes(),
        );
        overwrite_at(&mut new_bytes, MAGIC, &[magic]);
        if !correct_single_byte(&mut new_bytes, magic >= 2) {
            continue;
        }
        // A checksum can match by chance, so the records must decode too.
        if !is_decodable(&new_bytes, path, 0, read_mode)? {
            continue;
        }
        let mut batches = BatchReader::new(&new_bytes, path, 0, u64_of(new_bytes.len()))
            .with_read_mode(read_mode);
        if let Some(found) = intact_batch_at(&mut batches, path, 0)? {
            return Ok(Some((new_bytes, found.base, found.last)));
        }
    }
    Ok(None)
}

/// Returns true if the checksum matches, after correcting a single byte in place if necessary.
fn correct_single_byte(batch: &mut [u8], is_v2: bool) -> bool {
    let (field, covered, polynomial) = if is_v2 {
        (CRC, 21, CASTAGNOLI)
    } else {
        (12, 16, IEEE)
    };
    let stored = batch.get(field..).and_then(<[u8]>::first_chunk::<4>);
    let Some(stored) = stored.map(|stored| u32::from_be_bytes(*stored)) else {
        return false;
    };
    let computed = if is_v2 {
        computed_crc(batch)
    } else {
        LegacyMessage::new(batch.get(12..).unwrap_or(&[])).computed_crc()
    };
    let difference = stored ^ computed;
    let changed_bytes = difference
        .to_be_bytes()
        .iter()
        .filter(|byte| **byte != 0)
        .count();
    if changed_bytes <= 1 {
        overwrite_at(batch, field, &computed.to_be_bytes());
        return true;
    }
    let covered = batch.get_mut(covered..).unwrap_or_default();
    let len = covered.len();
    let byte = || {
        locate_single_corrupt_byte(polynomial, difference, len)
            .filter(|_| len <= MAX_BYTE_CORRECTION_SIZE)
    };
    let Some((at, bit)) = flipped_bit(polynomial, difference, len).or_else(byte) else {
        return false;
    };
    if let Some(byte) = covered.get_mut(at) {
        *byte ^= bit;
    }
    true
}

fn shift_base_offset(batch: &mut [u8], by: i64) {
    let stored = batch.first_chunk::<8>().copied().unwrap_or_default();
    let offset = i64::from_be_bytes(stored).wrapping_add(by);
    overwrite_at(batch, 0, &offset.to_be_bytes());
}

/// Returns true if a consumer can get past the batch at position `at`.
pub(super) fn is_decodable(
    file: &dyn ReadAt,
    path: &StorePath,
    at: u64,
    read_mode: SegmentReadMode,
) -> Result<bool, ReadError> {
    can_consume_next_batch(
        &mut BatchReader::with_small_buffer(file, path, at, file.size()).with_read_mode(read_mode),
    )
}

/// Counts the batches that contain one of `places` (ascending file positions) and that a consumer
/// cannot get past. The batches are read again because a repair may have moved their boundaries.
pub(super) fn count_blocking_batches_in_file(
    file: &dyn ReadAt,
    path: &StorePath,
    places: &[u64],
    read_mode: SegmentReadMode,
) -> Result<u64, ReadError> {
    let mut batches = BatchReader::new(file, path, 0, file.size())
        .with_read_mode(read_mode)
        .with_parallel_crc_verification(file, 0..file.size());
    let mut places = places.iter().copied().peekable();
    let mut stops = 0u64;
    while let Some(place) = places.peek().copied() {
        let at = batches.position();
        let end = match batches.next() {
            Ok(Some(batch)) => batch.end(),
            Ok(None) => break,
            Err(BrokerException::Read(error)) => return Err(error),
            // The batch's length is invalid, so no consumer gets past this point.
            Err(_) => return Ok(stops.saturating_add(1)),
        };
        if end > place {
            let is_passed = is_decodable(file, path, at, read_mode)?;
            stops = stops.saturating_add(u64::from(!is_passed));
            while places.next_if(|place| *place < end).is_some() {}
        }
    }
    Ok(stops)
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

/// Returns the edits that replace the intact batch at `position` with a filler that consumers skip.
pub(super) fn replace_batch_with_filler(
    store: &Store,
    read_mode: SegmentReadMode,
    path: &StorePath,
    position: u64,
) -> Result<Vec<Edit>, ReadError> {
    let dir = path.parent();
    let segments = input_segments(store, read_mode, &dir)?;
    let Some(segment) = segments.iter().find(|segment| segment.path == *path) else {
        return Ok(Vec::new());
    };
    let mut batches =
        BatchReader::with_small_buffer(&*segment.file, path, position, segment.file.size())
            .with_read_mode(read_mode);
    let Some(found) = intact_batch_at(&mut batches, path, position)? else {
        return Ok(Vec::new());
    };
    let hole = MissingBatchRange {
        path: path.clone(),
        position,
        size: Some(found.batch.size),
        offsets: found.base..found.last.saturating_add(1),
    };
    filler::fill_hole_with_filler_batches(store, read_mode, &hole, &[])
}

/// Returns the edits that replace the batch at `at` with a filler, if it has a valid checksum but a
/// consumer cannot decode it.
pub(super) fn replace_batch_if_undecodable(
    store: &Store,
    read_mode: SegmentReadMode,
    path: &StorePath,
    at: u64,
) -> Result<Vec<Edit>, ReadError> {
    match store.get(path).filter(|file| at < file.size()) {
        Some(file) if !is_decodable(&**file, path, at, read_mode)? => {
            replace_batch_with_filler(store, read_mode, path, at)
        }
        _ => Ok(Vec::new()),
    }
}
