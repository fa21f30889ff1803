//! Divides a segment into runs of intact batches and the damage between them. The result grows
//! with the damage, and not with the intact batches.

use super::indexes::{IndexFiles, IndexReport, OffsetIndexComparison};
use super::next_batch::IntactBatchFinder;
use super::repair_traces::{BatchSizes, codec_of, has_outdated_form, original_of_padded};
use crate::format::compression::Codec;
use crate::format::record;
use crate::release::SegmentReadMode;
use crate::startup::batches::{BatchReader, LocatedBatchHeader, record_count};
use crate::startup::{BrokerException, none_if_thrown};
use std::ops::Range;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, StorePath};

/// What one segment file holds.
pub(crate) struct SegmentSurvey {
    /// The pieces in file order. Only zeros follow the last.
    pub pieces: Vec<Piece>,
    pub sizes: BatchSizes,
    /// An index that cannot be read fails only those who ask about it.
    pub indexes: Result<IndexReport, ReadError>,
}

pub(crate) enum Piece {
    Run(BatchRun),
    Damage(Damage),
}

/// Adjacent intact batches of one format, with ascending offsets.
#[derive(Clone)]
pub(crate) struct BatchRun {
    pub first: IntactBatch,
    pub last: IntactBatch,
    /// The number of records that the batches state, without markers.
    pub records: u64,
    pub has_transactions: bool,
    /// True if compaction has removed records from the batches, or batches between them.
    pub is_compacted: bool,
    /// True if each offset has a record. A compressed batch only says so, and the others were
    /// decoded.
    pub is_dense: bool,
    pub has_compression: bool,
    pub has_zstd: bool,
    /// True for a filler that some clients cannot read.
    pub has_outdated_form: bool,
    /// True for a batch that a repair has written. It is a run of its own.
    is_from_repair: bool,
}

/// Bytes that are not an intact batch.
pub(crate) struct Damage {
    pub bytes: Range<u64>,
    /// What their first bytes say, if they are read as a header.
    pub header: Option<LocatedBatchHeader>,
    /// True if the length in that header leads to an intact batch, or to the end of the file.
    pub is_length_trusted: bool,
}

/// A batch with a valid checksum, and the offsets that it states.
#[derive(Clone)]
pub(crate) struct IntactBatch {
    pub batch: LocatedBatchHeader,
    pub base: i64,
    pub last: i64,
}

impl Piece {
    pub fn run(&self) -> Option<&BatchRun> {
        match self {
            Self::Run(run) => Some(run),
            Self::Damage(_) => None,
        }
    }

    pub fn bytes(&self) -> Range<u64> {
        match self {
            Self::Run(run) => run.bytes(),
            Self::Damage(damage) => damage.bytes.clone(),
        }
    }
}

impl SegmentSurvey {
    pub fn runs(&self) -> impl DoubleEndedIterator<Item = &BatchRun> {
        self.pieces.iter().filter_map(Piece::run)
    }

    pub fn has_damage(&self) -> bool {
        self.pieces.iter().any(|piece| piece.run().is_none())
    }

    /// Returns the position after the last piece.
    pub fn end(&self) -> u64 {
        self.pieces.last().map_or(0, |piece| piece.bytes().end)
    }
}

impl BatchRun {
    pub fn bytes(&self) -> Range<u64> {
        self.first.batch.position..self.last.batch.end()
    }

    /// Returns true if `next` directly follows this run, and has higher offsets.
    fn precedes(&self, next: &Self) -> bool {
        self.last.batch.end() == next.first.batch.position
            && self.first.base <= self.last.last
            && self.last.last < next.first.base
            && next.first.base <= next.last.last
    }

    fn can_take(&self, next: &Self) -> bool {
        self.precedes(next)
            && self.first.batch.magic == next.first.batch.magic
            && !self.is_from_repair
            && !next.is_from_repair
    }

    fn append(&mut self, next: Self) {
        self.last = next.last;
        self.records = self.records.saturating_add(next.records);
        self.has_transactions |= next.has_transactions;
        self.is_compacted |= next.is_compacted;
        self.is_dense &= next.is_dense;
        self.has_compression |= next.has_compression;
        self.has_zstd |= next.has_zstd;
    }
}

/// Reads the batch at `position`. Returns `None` unless there is one with a valid checksum.
pub(crate) fn intact_batch_at(
    batches: &mut BatchReader<'_>,
    path: &StorePath,
    position: u64,
) -> Result<Option<IntactBatch>, ReadError> {
    batches.skip_to(position);
    Ok(none_if_thrown(next_intact_batch(batches, path))?.flatten())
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

/// Progress is reported after this many bytes.
const PROGRESS_STEP_BYTES: u64 = 16 << 20;

/// The state of a survey of one segment.
pub(super) struct Surveyor<'s> {
    file: &'s dyn ReadAt,
    path: &'s StorePath,
    batches: BatchReader<'s>,
    /// Reads later batches without moving `batches`.
    lookahead: BatchReader<'s>,
    finder: IntactBatchFinder<'s>,
    pieces: Vec<Piece>,
    sizes: BatchSizes,
    index: OffsetIndexComparison,
}

impl<'s> Surveyor<'s> {
    pub fn new(file: &'s dyn ReadAt, path: &'s StorePath, read_mode: SegmentReadMode) -> Self {
        let size = file.size();
        let batches = BatchReader::new(file, path, 0, size).with_read_mode(read_mode);
        Self {
            file,
            path,
            batches: batches.with_parallel_crc_verification(file, 0..size),
            lookahead: BatchReader::with_small_buffer(file, path, 0, size)
                .with_read_mode(read_mode),
            finder: IntactBatchFinder::new(file, path),
            pieces: Vec::new(),
            sizes: BatchSizes::default(),
            index: OffsetIndexComparison::default(),
        }
    }

    /// Surveys the segment that begins at `base`. `reached` is called with the position.
    pub fn survey(
        mut self,
        base: i64,
        indexes: &IndexFiles,
        reached: &mut dyn FnMut(u64),
    ) -> Result<SegmentSurvey, ReadError> {
        let opened = OffsetIndexComparison::new(indexes.offsets.as_ref(), base);
        let opened = opened.map(|comparison| self.index = comparison);
        let data_end = end_of_data(self.file, 0)?;
        let (mut position, mut next_report) = (0, PROGRESS_STEP_BYTES);
        while position < data_end {
            position = match intact_batch_at(&mut self.batches, self.path, position)? {
                Some(intact) => self.add_batches(intact)?,
                None => self.add_damage(position)?,
            };
            if position >= next_report {
                reached(position);
                next_report = position.saturating_add(PROGRESS_STEP_BYTES);
            }
        }
        self.pieces.shrink_to_fit();
        let mut pieces = self.pieces.iter().map(Piece::run);
        let last_offset = pieces.try_fold(base, |last, run| Some(last.max(run?.last.last)));
        // Zeros may have replaced the last batches.
        let last_offset = last_offset.filter(|_| position == self.file.size());
        Ok(SegmentSurvey {
            indexes: opened.and_then(|()| self.index.finish(indexes, base, last_offset)),
            pieces: self.pieces,
            sizes: self.sizes,
        })
    }

    /// Adds `intact` and the verified batches like it that follow. Returns the position after them.
    fn add_batches(&mut self, intact: IntactBatch) -> Result<u64, ReadError> {
        let batch = &intact.batch;
        self.sizes.observe(self.file, self.path, batch)?;
        self.index.observe(batch.position, intact.base, intact.last);
        let mut run = self.run_of(intact)?;
        // A larger batch may be padded, so it is not skipped.
        let (largest, index) = (self.sizes.largest_accepted, &mut self.index);
        let mut last_position = 0;
        let accept = |position, size, offsets: &Range<i64>| {
            if size <= largest {
                index.observe(position, offsets.start, offsets.end.saturating_sub(1));
                last_position = position;
            }
            size <= largest
        };
        if let Some(offsets) = self.batches.skip_continuation(&run.first.batch, accept)
            && let Some(last) = intact_batch_at(&mut self.batches, self.path, last_position)?
        {
            run.records = (run.records).saturating_add(offsets.end.abs_diff(offsets.start));
            run.last = last;
        }
        let end = run.bytes().end;
        match self.pieces.last_mut() {
            Some(Piece::Run(previous))
                if previous.can_take(&run)
                    && previous.last.last.checked_add(1) == Some(run.first.base) =>
            {
                previous.append(run);
            }
            _ => {
                self.join_across_gap(&run)?;
                self.pieces.push(Piece::Run(run));
            }
        }
        Ok(end)
    }

    /// Returns the run of only `intact`, which the reader has just returned.
    fn run_of(&mut self, intact: IntactBatch) -> Result<BatchRun, ReadError> {
        let batch = &intact.batch;
        let codec = codec_of(batch);
        let offsets = intact.last.abs_diff(intact.base).saturating_add(1);
        let is_dense = match codec {
            _ if !batch.is_v2() => codec == Some(Codec::None),
            Some(Codec::None) => {
                self.batches.is_known_to_have_every_offset(batch)
                    || none_if_thrown(self.batches.bytes(batch))?
                        .is_some_and(record::has_record_for_every_offset)
            }
            _ => record::states_record_for_every_offset(&batch.header),
        };
        let has_outdated_form = has_outdated_form(&mut self.batches, batch)?;
        let is_written_by_repair = batch.is_written_by_repair();
        Ok(BatchRun {
            records: match batch.is_control() {
                true => 0,
                false => record_count(batch).unwrap_or(offsets),
            },
            has_transactions: batch.is_transactional(),
            is_compacted: batch.is_compacted() && !is_written_by_repair,
            is_dense: is_dense && !batch.is_substitute_marker(),
            has_compression: codec != Some(Codec::None),
            has_zstd: batch.is_v2() && codec == Some(Codec::Zstd),
            has_outdated_form,
            is_from_repair: is_written_by_repair || has_outdated_form,
            last: intact.clone(),
            first: intact,
        })
    }

    /// Joins the last two runs if only compaction can have left the gap between them. No checksum
    /// covers a base offset, so both must be in order with the run before them and with `next`.
    fn join_across_gap(&mut self, next: &BatchRun) -> Result<(), ReadError> {
        let [.., Piece::Run(before), Piece::Run(left), Piece::Run(right)] = &mut *self.pieces
        else {
            return Ok(());
        };
        if before.precedes(left)
            && left.can_take(right)
            && right.precedes(next)
            && original_of_padded(self.file, self.path, &right.first.batch)?.is_none()
        {
            left.append(right.clone());
            (left.is_compacted, left.is_dense) = (true, false);
            self.pieces.pop();
        }
        Ok(())
    }

    /// Adds the bytes from `position` to the next batch, and returns where that begins.
    fn add_damage(&mut self, position: u64) -> Result<u64, ReadError> {
        let size = self.file.size();
        self.batches.skip_to(position);
        let header = none_if_thrown(self.batches.peek(size))?.flatten();
        let trusted_end = match header.as_ref().map(LocatedBatchHeader::end) {
            Some(end) if end < size => {
                intact_batch_at(&mut self.lookahead, self.path, end)?.map(|_| end)
            }
            end => end.filter(|end| *end == size),
        };
        let end = match trusted_end {
            Some(end) => end,
            None => self.finder.next_intact_position(position)?,
        };
        self.pieces.push(Piece::Damage(Damage {
            bytes: position..end,
            header,
            is_length_trusted: trusted_end.is_some(),
        }));
        Ok(end)
    }
}
