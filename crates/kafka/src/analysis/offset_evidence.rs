//! Determines which offsets a partition's files show to have existed, whether or not the records
//! are still readable. The evidence is an intact batch, the header of a damaged batch, or a gap in
//! the offsets.
//!
//! Not every gap is a loss. Compaction removes records on purpose, so a gap in a compacted topic
//! names no offsets, and destroyed bytes there are a loss of unknown size. The gaps that an earlier
//! repair left are neither losses nor signs of compaction. Nothing is lost between two physically
//! adjacent intact batches. A gap between transactions may have held only a marker, which consumers
//! never receive, but that case cannot be distinguished from a loss.

use super::repair_traces::{is_outdated_filler, original_of_padded};
use crate::contents::next_batch::IntactBatchFinder;
use crate::format::batch::MARKER_BYTES;
use crate::format::{legacy, record};
use crate::release::SegmentReadMode;
use crate::startup::batches::{BatchReader, LocatedBatchHeader, max_records_in};
use crate::startup::parallel_crc::BatchScanner;
use crate::startup::{BrokerException, none_if_thrown};
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, StorePath};
use storescope_model::Location;

/// A segment file of the unmodified input.
pub(crate) struct InputSegment {
    pub base: i64,
    pub path: StorePath,
    pub file: Rc<dyn ReadAt>,
}

impl InputSegment {
    /// Returns the segment at `path`, in which a scan of `segments` has found a batch.
    pub(crate) fn at_path<'s>(
        segments: &'s [Self],
        path: &StorePath,
    ) -> Result<&'s Self, ReadError> {
        let segment = segments.iter().find(|segment| segment.path == *path);
        segment.ok_or_else(|| {
            ReadError::of_file(path.as_str(), "the file is not one of the scanned segments")
        })
    }
}

/// A range of offsets that is known to have existed, with the evidence for it.
#[derive(Clone, Debug)]
pub(crate) struct KnownOffsetRange {
    pub first: i64,
    pub last: i64,
    pub evidence: OffsetEvidence,
}

/// The evidence that a range of offsets existed.
#[derive(Clone, Debug)]
pub(crate) enum OffsetEvidence {
    /// An intact batch states its own offsets.
    Batch(StorePath, LocatedBatchHeader),
    /// The batch is intact but has a wrong base offset. Its true offsets are the ones that the
    /// neighbouring batches leave unused.
    Neighbours(StorePath, LocatedBatchHeader),
    /// The header of a damaged batch names the offsets.
    Header(Location),
    /// The offsets are skipped, and their bytes are unreadable or missing.
    Gap(Option<Location>),
}

/// An offset range plus the intact batches that follow it in the same file with consecutive
/// offsets. The following batches are not stored but read again on demand, because a log has
/// millions of them.
pub(crate) struct ConsecutiveBatches {
    pub first_range: KnownOffsetRange,
    /// The last offset of the last batch in this sequence of consecutive batches.
    pub last: i64,
    /// The byte range of the batches after the first one.
    following_bytes: Range<u64>,
    pub has_transactions: bool,
}

impl From<KnownOffsetRange> for ConsecutiveBatches {
    fn from(first: KnownOffsetRange) -> Self {
        let end = match &first.evidence {
            OffsetEvidence::Batch(_, batch) => batch.end(),
            _ => 0,
        };
        Self {
            last: first.last,
            following_bytes: end..end,
            has_transactions: matches!(&first.evidence, OffsetEvidence::Batch(_, batch) | OffsetEvidence::Neighbours(_, batch) if batch.is_transactional()),
            first_range: first,
        }
    }
}

impl ConsecutiveBatches {
    fn is_continued_by(&self, file: &StorePath, intact: &IntactBatch) -> bool {
        matches!(&self.first_range.evidence, OffsetEvidence::Batch(path, _) if path == file)
            && self.following_bytes.end == intact.batch.position
            && self.last.checked_add(1) == Some(intact.base)
            && self.first_range.first <= self.last
            && intact.base <= intact.last
    }

    /// Yields the offset range of each batch in this sequence. All batches but the first are read
    /// from the file again.
    pub fn ranges<'s>(
        &self,
        segments: &'s [InputSegment],
        read_mode: SegmentReadMode,
    ) -> impl Iterator<Item = Result<KnownOffsetRange, ReadError>> + use<'s> {
        let Range { start, end } = self.following_bytes;
        let segment = match &self.first_range.evidence {
            OffsetEvidence::Batch(path, _) if start < end => {
                segments.iter().find(|one| one.path == *path)
            }
            _ => None,
        };
        let others = segment.map(|InputSegment { path, file, .. }| {
            let mut batches = BatchReader::new(&**file, path, start, end)
                .with_read_mode(read_mode)
                .with_parallel_crc_verification(&**file, start..end);
            std::iter::from_fn(move || {
                let at = batches.position();
                let intact = intact_batch_at(&mut batches, path, at).transpose()?;
                Some(intact.map(|intact| intact.into_offset_range(path)))
            })
        });
        std::iter::once(Ok(self.first_range.clone())).chain(others.into_iter().flatten())
    }
}

/// The most offsets that a missing file is assumed to have held. A larger gap means that an offset
/// or a file name is wrong.
pub(super) const MAX_MISSING_OFFSETS: u64 = 1 << 24;

/// Destroyed bytes of a compacted log. They held an unknown number of records, with offsets in
/// `first..=last`.
pub(crate) struct DestroyedRange {
    pub place: Location,
    pub first: i64,
    pub last: i64,
}

/// A filler that an earlier release wrote, and that some clients cannot read.
pub(crate) struct OutdatedFiller {
    pub path: StorePath,
    pub intact: IntactBatch,
    /// True if it has no offset of its own.
    pub repeats_offset: bool,
}

/// What the segments of a partition show to have existed.
#[derive(Default)]
pub(crate) struct ScannedOffsets {
    /// The known offsets, in log order.
    pub runs: Vec<ConsecutiveBatches>,
    pub uncounted: Vec<DestroyedRange>,
    pub outdated_fillers: Vec<OutdatedFiller>,
}

/// The state of a scan over a partition's segments.
#[derive(Default)]
struct OffsetScanner {
    runs: Vec<ConsecutiveBatches>,
    /// The next expected offset.
    expected_offset: i64,
    /// True if data may be missing since the last intact batch.
    may_have_gap: bool,
    /// The most recent damaged bytes of this segment, unless an intact batch has followed them.
    last_damage: Option<Location>,
    /// The bytes since the last intact batch that held batches whose offsets are unknown.
    unexplained_bytes: Option<Location>,
    destroyed: Vec<DestroyedRange>,
    outdated_fillers: Vec<OutdatedFiller>,
    /// True if a repair wrote the last intact batch, or wrote or padded the next one.
    is_beside_repair: bool,
    is_compacted: bool,
    /// The base offset of the next segment.
    next_segment_base: Option<i64>,
}

/// Scans the segments of a partition and returns the known offsets in log order. `read` is called
/// with the size of each scanned segment.
pub(crate) fn scan_known_offsets(
    segments: &[InputSegment],
    read_mode: SegmentReadMode,
    read: &mut dyn FnMut(u64),
) -> Result<Vec<ConsecutiveBatches>, ReadError> {
    Ok(scan_offsets(segments, read_mode, read)?.runs)
}

/// Like [`scan_known_offsets`], and also returns the destroyed ranges whose records cannot be
/// counted.
pub(crate) fn scan_offsets(
    segments: &[InputSegment],
    read_mode: SegmentReadMode,
    read: &mut dyn FnMut(u64),
) -> Result<ScannedOffsets, ReadError> {
    scan_offsets_with(segments, read_mode, |_| Ok(BatchScanner::default()), read)
}

/// Like [`scan_offsets`], with a chosen scanner for each segment. A later scan with the same one
/// need not read the segment again.
pub(crate) fn scan_offsets_with(
    segments: &[InputSegment],
    read_mode: SegmentReadMode,
    scanner_for: impl Fn(&InputSegment) -> Result<BatchScanner, ReadError>,
    read: &mut dyn FnMut(u64),
) -> Result<ScannedOffsets, ReadError> {
    let Some(first_segment) = segments.first() else {
        return Ok(ScannedOffsets::default());
    };
    let mut scanner = OffsetScanner {
        expected_offset: first_segment.base,
        ..OffsetScanner::default()
    };
    for (number, segment) in segments.iter().enumerate() {
        let next_segment = segments.get(number.saturating_add(1));
        scanner.next_segment_base = next_segment.map(|segment| segment.base);
        let readers = SegmentReaders::new(segment, read_mode, scanner_for(segment)?);
        scanner.scan_segment(readers)?;
        read(segment.file.size());
    }
    let mut runs = scanner.runs;
    let mut uncounted = Vec::new();
    if scanner.is_compacted {
        runs.retain(|run| !matches!(run.first_range.evidence, OffsetEvidence::Gap(_)));
        uncounted = scanner.destroyed;
    }
    Ok(ScannedOffsets {
        runs,
        uncounted,
        outdated_fillers: scanner.outdated_fillers,
    })
}

/// A batch with a valid checksum, and the offsets that it states.
#[derive(Clone)]
pub(crate) struct IntactBatch {
    pub batch: LocatedBatchHeader,
    pub base: i64,
    pub last: i64,
}

impl IntactBatch {
    pub fn into_offset_range(self, path: &StorePath) -> KnownOffsetRange {
        KnownOffsetRange {
            first: self.base,
            last: self.last,
            evidence: OffsetEvidence::Batch(path.clone(), self.batch),
        }
    }
}

/// Reads the batch at `position`. Returns `None` unless there is one with a valid checksum.
pub(crate) fn intact_batch_at(
    batches: &mut BatchReader<'_>,
    path: &StorePath,
    position: u64,
) -> Result<Option<IntactBatch>, ReadError> {
    batches.skip_to(position);
    match next_intact_batch(batches, path) {
        Ok(intact) => Ok(intact),
        Err(BrokerException::Read(error)) => Err(error),
        Err(_) => Ok(None),
    }
}

/// Reads and validates the next batch. Damage gives either `None` or the broker's exception.
fn next_intact_batch(
    batches: &mut BatchReader<'_>,
    path: &StorePath,
) -> Result<Option<IntactBatch>, BrokerException> {
    let Some(batch) = batches.next()?.filter(LocatedBatchHeader::has_known_magic) else {
        return Ok(None);
    };
    batches.ensure_valid(&batch)?;
    if batch.is_v2() {
        let base = batch.offset;
        let last = batch.last_offset(path)?;
        return Ok(Some(IntactBatch { batch, base, last }));
    }
    let messages = batches.messages(&batch)?;
    let is_intact = messages.iter().all(|(_, crc_valid)| *crc_valid);
    Ok(match (messages.first(), messages.last()) {
        (Some(&(base, _)), Some(&(last, _))) if is_intact => {
            Some(IntactBatch { batch, base, last })
        }
        _ => None,
    })
}

/// The readers with which one segment is scanned.
struct SegmentReaders<'s> {
    segment: &'s InputSegment,
    batches: BatchReader<'s>,
    /// Reads later batches without moving `batches`.
    lookahead: BatchReader<'s>,
    finder: IntactBatchFinder<'s>,
}

impl<'s> SegmentReaders<'s> {
    fn new(segment: &'s InputSegment, read_mode: SegmentReadMode, scanner: BatchScanner) -> Self {
        let InputSegment { path, file, .. } = segment;
        let open = || BatchReader::new(&**file, path, 0, file.size()).with_read_mode(read_mode);
        Self {
            segment,
            batches: open().with_parallel_scan(&**file, 0..file.size(), scanner),
            lookahead: open(),
            finder: IntactBatchFinder::new(&**file, path),
        }
    }

    /// Returns the header at `position`, whether or not its batch is intact.
    fn header_at(&mut self, position: u64) -> Result<Option<LocatedBatchHeader>, ReadError> {
        self.batches.skip_to(position);
        Ok(none_if_thrown(self.batches.peek(self.segment.file.size()))?.flatten())
    }

    /// Returns the base offset of the intact batch at `position`, if there is one.
    fn base_offset_at(&mut self, position: u64) -> Result<Option<i64>, ReadError> {
        let intact = intact_batch_at(&mut self.lookahead, &self.segment.path, position)?;
        Ok(intact.map(|intact| intact.base))
    }

    /// Returns true if the length in `header` leads to the end of the file or to an intact batch.
    fn is_length_trusted(&mut self, header: &LocatedBatchHeader) -> Result<bool, ReadError> {
        let end = header.end();
        let size = self.segment.file.size();
        Ok(end == size || (end < size && self.base_offset_at(end)?.is_some()))
    }

    /// Returns the position of the next intact batch with plausible offsets. The offsets are
    /// checked because a compressed legacy message can hold incompressible inner messages verbatim,
    /// and those look like batches but can have any offset.
    fn next_plausible_batch(&mut self, mut position: u64, expected: i64) -> Result<u64, ReadError> {
        const MAX_OFFSET_DISTANCE: u64 = 1 << 20;
        loop {
            position = self.finder.next_intact_position(position)?;
            match self.base_offset_at(position)? {
                Some(base) if base.abs_diff(expected) > MAX_OFFSET_DISTANCE => {}
                _ => return Ok(position),
            }
        }
    }
}

impl OffsetScanner {
    /// Records the offsets that one segment shows to have existed.
    fn scan_segment(&mut self, mut readers: SegmentReaders<'_>) -> Result<(), ReadError> {
        let InputSegment { base, path, file } = readers.segment;
        let data_end = end_of_data(&**file, 0).map_err(|error| error.in_file(path.as_str()))?;
        self.begin_segment(*base);
        let mut position = 0;
        while position < data_end {
            let Some(intact) = intact_batch_at(&mut readers.batches, path, position)? else {
                position = self.skip_damage(&mut readers, position)?;
                continue;
            };
            position = intact.batch.end();
            if is_outdated_filler(&mut readers.batches, &intact.batch, self.expected_offset)? {
                self.outdated_fillers.push(OutdatedFiller {
                    path: path.clone(),
                    intact: intact.clone(),
                    repeats_offset: intact.batch.is_filler_before(self.expected_offset),
                });
            }
            if intact.base == self.expected_offset {
                let continuation = readers.batches.skip_continuation(&intact.batch);
                self.add_intact_batch(path, intact);
                if let Some(offsets) = continuation {
                    position = readers.batches.position();
                    self.extend_last_run(offsets.end, position);
                }
            } else if intact.batch.is_filler_before(self.expected_offset) {
                // This filler from a repair has no offset of its own, so it is not recorded.
                self.is_beside_repair = true;
            } else {
                self.is_beside_repair |= intact.batch.is_written_by_repair()
                    || original_of_padded(&**file, path, &intact.batch)?.is_some();
                let following_base = readers.base_offset_at(position)?.or(self.next_segment_base);
                self.add_batch_with_unexpected_offset(path, intact, following_base);
            }
        }
        // The broker trims a segment when it starts the next one, so zeros at the end of an older
        // segment have replaced batches.
        if position < file.size() {
            let zeros = Location::before(path, position, file.size().saturating_sub(position));
            self.unexplained_bytes.get_or_insert(zeros);
        }
        Ok(())
    }

    /// Advances to the base offset of a segment. The previous segment may end early, or a segment
    /// between the two may be missing.
    fn begin_segment(&mut self, base: i64) {
        self.may_have_gap = true;
        self.last_damage = None;
        self.advance_to(base);
        self.may_have_gap = false;
        self.unexplained_bytes = None;
    }

    /// Advances the expected offset to `offset`. Skipped offsets are recorded as a gap if damage or
    /// a missing file can explain them, and are attributed to any unexplained bytes. Offsets that
    /// are skipped between intact batches mark the log as compacted.
    fn advance_to(&mut self, offset: i64) {
        let expected = self.expected_offset;
        if offset <= expected {
            return;
        }
        let last_skipped = offset.saturating_sub(1);
        if let Some(location) = self.unexplained_bytes.take() {
            self.destroyed.push(DestroyedRange {
                place: location,
                first: expected,
                last: last_skipped,
            });
        }
        // A gap that is too large for the missing data means a wrong offset, not lost records.
        let max_skipped = match &self.last_damage {
            Some(location) => max_records_in(location.length),
            None => MAX_MISSING_OFFSETS,
        };
        if self.may_have_gap && offset.abs_diff(expected) <= max_skipped {
            self.push_range(KnownOffsetRange {
                first: expected,
                last: last_skipped,
                evidence: OffsetEvidence::Gap(self.last_damage.clone()),
            });
        }
        // Only compaction or a repair leaves a gap between adjacent intact batches.
        self.is_compacted |= !self.may_have_gap && !self.is_beside_repair;
        self.expected_offset = offset;
    }

    fn add_intact_batch(&mut self, path: &StorePath, intact: IntactBatch) {
        self.is_beside_repair = intact.batch.is_written_by_repair();
        self.is_compacted |= intact.batch.is_compacted() && !self.is_beside_repair;
        self.unexplained_bytes = None;
        self.expected_offset = self.expected_offset.max(intact.last.saturating_add(1));
        self.may_have_gap = false;
        self.last_damage = None;
        match self.runs.last_mut() {
            Some(run) if run.is_continued_by(path, &intact) => {
                (run.last, run.following_bytes.end) = (intact.last, intact.batch.end());
                run.has_transactions |= intact.batch.is_transactional();
            }
            _ => self.push_range(intact.into_offset_range(path)),
        }
    }

    /// Adds batches that continue the last intact batch, up to an exclusive offset and position.
    fn extend_last_run(&mut self, end_offset: i64, end_position: u64) {
        self.expected_offset = end_offset;
        if let Some(run) = self.runs.last_mut() {
            run.last = end_offset.saturating_sub(1);
            run.following_bytes.end = end_position;
        }
    }

    fn push_range(&mut self, known: KnownOffsetRange) {
        self.runs.push(known.into());
    }

    /// Handles an intact batch with an unexpected base offset, a field that the checksum does not
    /// cover. An out-of-order batch is assigned the offsets that its neighbours leave unused, if
    /// their count matches exactly. `following_base` is the base offset of the intact batch
    /// directly after it, or else of the next segment.
    fn add_batch_with_unexpected_offset(
        &mut self,
        path: &StorePath,
        intact: IntactBatch,
        following_base: Option<i64>,
    ) {
        let expected = self.expected_offset;
        let is_in_order =
            intact.base >= expected && following_base.is_none_or(|base| base > intact.last);
        if is_in_order {
            self.advance_to(intact.base);
            self.add_intact_batch(path, intact);
            return;
        }
        if let Some(following_base) = following_base {
            let last_offset_delta = intact.last.saturating_sub(intact.base);
            let unused_offsets = following_base.saturating_sub(expected);
            if unused_offsets.saturating_sub(1) == last_offset_delta {
                self.push_range(KnownOffsetRange {
                    first: expected,
                    last: following_base.saturating_sub(1),
                    evidence: OffsetEvidence::Neighbours(path.clone(), intact.batch),
                });
                self.expected_offset = following_base;
                return;
            }
            // The neighbours leave more offsets unused than the batch has, as in a compacted log.
            // Its true offsets cannot be determined, so it is not recorded.
            if unused_offsets > last_offset_delta {
                return;
            }
        }
        // The batch is recorded with its stored offsets, and the expected offset does not advance.
        self.push_range(intact.into_offset_range(path));
    }

    /// Handles bytes that are not an intact batch, whose header may still name the offsets. Returns
    /// the position at which to continue.
    fn skip_damage(
        &mut self,
        readers: &mut SegmentReaders<'_>,
        position: u64,
    ) -> Result<u64, ReadError> {
        let InputSegment { path, file, .. } = readers.segment;
        let header = readers.header_at(position)?;
        let damage_end = match &header {
            Some(header) if readers.is_length_trusted(header)? => header.end(),
            _ => readers.next_plausible_batch(position, self.expected_offset)?,
        };
        let damaged = Location::before(path, position, damage_end.saturating_sub(position));
        let following_base = readers
            .base_offset_at(damage_end)?
            .or(self.next_segment_base);
        // If the only damaged batch leads up to the next one, no damage explains a gap before it.
        if let Some(header) = header
            .as_ref()
            .filter(|it| it.size == damaged.length && it.magic >= 2)
            && let Some((first, last)) = offsets_in_header(header, header.offset)
            && last.checked_add(1) == following_base
        {
            self.advance_to(first);
        }
        let expected = self.expected_offset;
        self.may_have_gap = true;
        self.last_damage = Some(damaged.clone());
        self.unexplained_bytes
            .get_or_insert_with(|| damaged.clone());

        // The header's offsets are trusted only if they end before the next batch or segment.
        if let Some(header) = header
            && let Some((first, last)) =
                plausible_offsets_in_header(&header, &damaged, file.size(), expected)
            && following_base.is_none_or(|following_base| last < following_base)
        {
            self.advance_to(first);
            // The header does not explain any damaged bytes after its own batch.
            self.unexplained_bytes = (header.size < damaged.length).then(|| damaged.clone());
            self.push_range(KnownOffsetRange {
                first,
                last,
                evidence: OffsetEvidence::Header(damaged),
            });
            self.expected_offset = last.saturating_add(1);
        }
        Ok(damage_end)
    }
}

/// Returns the first and last offset that the header of the `damaged` bytes names, if that many
/// records fit into them.
fn plausible_offsets_in_header(
    header: &LocatedBatchHeader,
    damaged: &Location,
    file_size: u64,
    expected: i64,
) -> Option<(i64, i64)> {
    let ends_file = damaged.offset.saturating_add(damaged.length) == file_size;
    // Bound the number of records by the damaged bytes. For a batch that is torn at the end of the
    // file, use the size in its header.
    let max_records = if ends_file {
        max_records_in(header.size).min(u64_of(record::MAX_RECORDS))
    } else {
        max_records_in(damaged.length)
    };
    let is_torn = ends_file && header.end() > file_size;
    let lacks_count = header.is_v2() && header.header.count().is_err();
    // A batch that is torn within its header held at least one record, if it starts with the
    // expected offset.
    let held_one_record =
        is_torn && lacks_count && header.offset == expected && header.size != MARKER_BYTES;
    offsets_in_header(header, expected)
        .or(held_one_record.then_some((expected, expected)))
        .filter(|(first, last)| last.abs_diff(*first) < max_records)
}

/// Returns the first and last offset of a damaged batch, if its header is consistent and continues
/// from the previous batch.
fn offsets_in_header(batch: &LocatedBatchHeader, next: i64) -> Option<(i64, i64)> {
    let magic = batch.header.magic().ok()?;
    if magic < 2 {
        let length = batch.header.length().ok()?;
        let is_likely = length >= legacy::MIN_MESSAGE_SIZE && (0..=1).contains(&magic);
        let before = batch.offset.checked_sub(next)?;
        // A compressed legacy message states only its last offset, and must be long enough to hold
        // the records before that offset.
        let is_near = (0..i64::from(length)).contains(&before);
        return (is_likely && is_near).then_some((batch.offset, batch.offset));
    }
    let delta = batch.header.last_offset_delta().ok()?;
    let count = batch.header.count().ok()?;
    let is_full = delta >= 0 && delta.checked_add(1) == Some(count);
    let last = batch.offset.checked_add(i64::from(delta))?;
    (is_full && batch.offset == next).then_some((next, last))
}
