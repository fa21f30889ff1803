//! Determines which offsets a partition's files show to have existed, whether or not the records
//! are still readable. The evidence is an intact batch, the header of a damaged batch, or a gap in
//! the offsets.
//!
//! Not every gap is a loss. Compaction removes records on purpose, so a gap in a compacted topic
//! names no offsets, and destroyed bytes there are a loss of unknown size. The gaps that an earlier
//! repair left are neither losses nor signs of compaction. Nothing is lost between two physically
//! adjacent intact batches. A gap between transactions may have held only a marker, which consumers
//! never receive, but that case cannot be distinguished from a loss.

use super::repair_traces::original_of_padded;
use super::runs::{BatchRun, Damage, IntactBatch, Piece, intact_batch_at};
use super::segments::InputSegment;
use crate::format::batch::MARKER_BYTES;
use crate::format::{legacy, record};
use crate::release::SegmentReadMode;
use crate::startup::batches::{BatchReader, LocatedBatchHeader, max_records_in};
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::Location;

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

/// An offset range plus the intact batches that follow it in the same file with ascending offsets.
/// Those are read again on demand, because a log has millions of them.
pub(crate) struct ConsecutiveBatches {
    pub first_range: KnownOffsetRange,
    /// The last offset of the last batch.
    pub last: i64,
    /// The last batch, if there are several.
    pub last_batch: Option<IntactBatch>,
    pub has_transactions: bool,
}

impl From<KnownOffsetRange> for ConsecutiveBatches {
    fn from(first: KnownOffsetRange) -> Self {
        Self {
            last: first.last,
            last_batch: None,
            has_transactions: matches!(&first.evidence, OffsetEvidence::Batch(_, batch) | OffsetEvidence::Neighbours(_, batch) if batch.is_transactional()),
            first_range: first,
        }
    }
}

impl ConsecutiveBatches {
    /// Yields the offset range of each batch in this sequence.
    pub fn ranges<'s>(
        &self,
        segments: &'s [InputSegment],
        read_mode: SegmentReadMode,
    ) -> impl Iterator<Item = Result<KnownOffsetRange, ReadError>> + use<'s> {
        let following = match (&self.first_range.evidence, &self.last_batch) {
            (OffsetEvidence::Batch(path, first), Some(last)) => {
                let segment = segments.iter().find(|segment| segment.path == *path);
                segment.map(|segment| (segment, first.end()..last.batch.end()))
            }
            _ => None,
        };
        let others = following.map(|(segment, bytes)| {
            let batches = segment.intact_batches(bytes, read_mode);
            batches.map(|intact| Ok(intact?.into_offset_range(&segment.path)))
        });
        std::iter::once(Ok(self.first_range.clone())).chain(others.into_iter().flatten())
    }
}

/// The most offsets that a missing file is assumed to have held. A larger gap means that an offset
/// or a file name is wrong.
pub(crate) const MAX_MISSING_OFFSETS: u64 = 1 << 24;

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

/// Returns what the surveys of a partition's segments show. `read` is called with the number of
/// bytes that were surveyed.
pub(crate) fn scan_offsets(
    segments: &[InputSegment],
    read_mode: SegmentReadMode,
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
        let survey = segment.survey_with_progress(read_mode, read)?;
        scanner.add_segment(segment, &survey.pieces, read_mode)?;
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

impl IntactBatch {
    pub fn into_offset_range(self, path: &StorePath) -> KnownOffsetRange {
        KnownOffsetRange {
            first: self.base,
            last: self.last,
            evidence: OffsetEvidence::Batch(path.clone(), self.batch),
        }
    }
}

impl OffsetScanner {
    /// Records the offsets that the `pieces` of one segment show to have existed.
    fn add_segment(
        &mut self,
        segment: &InputSegment,
        mut pieces: &[Piece],
        read_mode: SegmentReadMode,
    ) -> Result<(), ReadError> {
        self.begin_segment(segment.base);
        let mut end = 0;
        while let Some(piece) = pieces.split_off_first() {
            end = piece.bytes().end;
            if matches!(piece, Piece::Damage(damage) if !damage.is_length_trusted) {
                end = self.skip_inner_messages(&mut pieces).unwrap_or(end);
            }
            let following = pieces.first().and_then(Piece::run);
            let following_base = following
                .map(|run| run.first.base)
                .or(self.next_segment_base);
            match piece {
                Piece::Run(run) => self.add_run(segment, run.clone(), following_base, read_mode)?,
                Piece::Damage(damage) => self.add_damage(segment, damage, end, following_base),
            }
        }
        // The broker trims a segment when it starts the next one, so zeros at the end of an older
        // segment have replaced batches.
        if let Some(zeros @ 1..) = segment.file.size().checked_sub(end) {
            let zeros = Location::before(&segment.path, end, zeros);
            self.unexplained_bytes.get_or_insert(zeros);
        }
        Ok(())
    }

    /// Skips the `pieces` before the next run with plausible offsets, and returns where they end. A
    /// damaged compressed legacy message can hold incompressible inner messages verbatim, and those
    /// look like batches but can have any offset.
    fn skip_inner_messages(&self, pieces: &mut &[Piece]) -> Option<u64> {
        const MAX_OFFSET_DISTANCE: u64 = 1 << 20;
        let is_far =
            |run: &BatchRun| run.first.base.abs_diff(self.expected_offset) > MAX_OFFSET_DISTANCE;
        pieces.first()?.run().filter(|run| is_far(run))?;
        let skipped = pieces
            .iter()
            .take_while(|piece| piece.run().is_none_or(is_far));
        let skipped = pieces.split_off(..skipped.count())?;
        Some(skipped.last()?.bytes().end)
    }

    /// Records a run, batch by batch until one has the offsets that are expected.
    /// `following_base` is the base offset of the run directly after it, or else of the next
    /// segment.
    fn add_run(
        &mut self,
        segment: &InputSegment,
        mut run: BatchRun,
        following_base: Option<i64>,
        read_mode: SegmentReadMode,
    ) -> Result<(), ReadError> {
        let InputSegment { path, file, .. } = segment;
        let mut batches =
            BatchReader::for_headers(&**file, path, 0, run.bytes().end).with_read_mode(read_mode);
        loop {
            let first = &run.first;
            let repeats_offset = first.batch.is_filler_before(self.expected_offset);
            if repeats_offset || run.has_outdated_form {
                self.outdated_fillers.push(OutdatedFiller {
                    path: path.clone(),
                    intact: first.clone(),
                    repeats_offset,
                });
            }
            if first.base == self.expected_offset {
                self.add_intact_run(path, run);
                return Ok(());
            }
            // A filler that repeats an offset has none of its own, so it is not recorded.
            self.is_beside_repair |= repeats_offset
                || first.batch.is_written_by_repair()
                || original_of_padded(&**file, path, &first.batch)?.is_some();
            let second = intact_batch_at(&mut batches, path, first.batch.end())?;
            let next_base = second.as_ref().map(|next| next.base).or(following_base);
            if first.base > self.expected_offset && next_base.is_none_or(|base| base > first.last) {
                self.advance_to(first.base);
                self.add_intact_run(path, run);
                return Ok(());
            }
            if !repeats_offset {
                self.add_batch_out_of_order(path, first.clone(), next_base);
            }
            match second {
                Some(second) => run.first = second,
                None => return Ok(()),
            }
        }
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

    fn add_intact_run(&mut self, path: &StorePath, run: BatchRun) {
        self.is_beside_repair = run.last.batch.is_written_by_repair();
        self.is_compacted |= run.is_compacted;
        self.unexplained_bytes = None;
        self.expected_offset = self.expected_offset.max(run.last.last.saturating_add(1));
        self.may_have_gap = false;
        self.last_damage = None;
        let has_several = run.first.batch.position < run.last.batch.position;
        self.runs.push(ConsecutiveBatches {
            first_range: run.first.into_offset_range(path),
            last: run.last.last,
            last_batch: has_several.then_some(run.last),
            has_transactions: run.has_transactions,
        });
    }

    fn push_range(&mut self, known: KnownOffsetRange) {
        self.runs.push(known.into());
    }

    /// Handles an intact batch with a wrong base offset, a field that the checksum does not cover.
    /// It is assigned the offsets that its neighbours leave unused, if their count matches exactly.
    /// `following_base` is the base offset of the intact batch directly after it, or else of the
    /// next segment.
    fn add_batch_out_of_order(
        &mut self,
        path: &StorePath,
        intact: IntactBatch,
        following_base: Option<i64>,
    ) {
        let expected = self.expected_offset;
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

    /// Handles the bytes from `damage` to `end`, whose header may still name the offsets.
    fn add_damage(
        &mut self,
        segment: &InputSegment,
        damage: &Damage,
        end: u64,
        following_base: Option<i64>,
    ) {
        let (start, header) = (damage.bytes.start, &damage.header);
        let damaged = Location::before(&segment.path, start, end.saturating_sub(start));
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
                plausible_offsets_in_header(header, &damaged, segment.file.size(), expected)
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
