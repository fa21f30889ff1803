//! Finds the batch that an index entry points to, by position or by offset.
//!
//! [`super::look_up`] reproduces the broker's own lookup, which trusts the index.

use super::index_file::{IndexEntry, IndexFileKind, written_entry_count};
use super::walk::{
    SegmentFile, list_segment_files, next_batch_ignoring_size_limit, none_if_thrown,
};
use crate::format::index::OFFSET_ENTRY;
use crate::format::layout;
use crate::startup::axis::SegmentDiagramLayout;
use crate::startup::batches::{BatchReader, LocatedBatchHeader};
use std::collections::BTreeMap;
use storescope_bytes::decode::num::{long_of, pos_of};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::rows::{Explanation, RecoveredLogState, RowFate, TargetMessage};
use storescope_model::facts;
use storescope_model::replay::trace::StoreSnapshotPoint;

/// The size of an offset index entry as an array length: a relative offset and a position.
const OFFSET_ENTRY_LEN: usize = 2 * size_of::<i32>();

/// All segments of a store, for resolving index entries.
pub(crate) struct SegmentLookup<'s> {
    store: &'s Store,
    known: &'s RecoveredLogState,
    image: StoreSnapshotPoint,
    axis: SegmentDiagramLayout,
    segments: BTreeMap<&'s StorePath, SegmentFile<'s>>,
}

impl<'s> SegmentLookup<'s> {
    /// Collects the segments of `store`.
    pub fn new(
        store: &'s Store,
        recovered: &'s RecoveredLogState,
        options: &RecoveryOptions,
        image: StoreSnapshotPoint,
    ) -> Self {
        let segments = list_segment_files(store, options).into_iter();
        Self {
            store,
            known: recovered,
            image,
            axis: SegmentDiagramLayout::new(store),
            segments: segments.map(|segment| (segment.path, segment)).collect(),
        }
    }

    /// Returns a reader for the segment with this base offset, if it exists.
    pub fn segment(&mut self, dir: &StorePath, base: i64) -> Option<SegmentBatchLookup<'s>> {
        let path = layout::segment_file_path(dir, base, layout::LOG, "");
        let segment = self.segments.get(&path)?;
        Some(SegmentBatchLookup {
            store: self.store,
            known: self.known,
            image: self.image,
            path: segment.path,
            base_offset: base,
            start: self.axis.segment_start_position(segment.path),
            batches: segment.random_access_reader(),
            current: None,
        })
    }
}

/// A reader for one segment. It is fastest for ascending lookups, which is the order of index
/// entries.
pub(crate) struct SegmentBatchLookup<'s> {
    store: &'s Store,
    known: &'s RecoveredLogState,
    image: StoreSnapshotPoint,
    pub path: &'s StorePath,
    base_offset: i64,
    /// The segment's byte position in the concatenation of all segment files.
    start: Option<i64>,
    batches: BatchReader<'s>,
    current: Option<BatchWithOffsets>,
}

/// A batch, and the offsets that it spans.
#[derive(Clone, Debug)]
pub(crate) struct BatchWithOffsets {
    pub batch: LocatedBatchHeader,
    pub base_offset: i64,
    pub last_offset: i64,
}

impl SegmentBatchLookup<'_> {
    /// Returns the batch at `position`, if there is one with a valid checksum.
    pub fn valid_batch_at(&mut self, position: u64) -> Result<Option<BatchWithOffsets>, ReadError> {
        self.batches.skip_to(position);
        let Some(spanned) = self.next_batch_with_offsets()? else {
            return Ok(None);
        };
        let valid = none_if_thrown(self.batches.ensure_valid(&spanned.batch))?;
        Ok(valid.map(|()| spanned))
    }

    fn next_batch_with_offsets(&mut self) -> Result<Option<BatchWithOffsets>, ReadError> {
        let Some(batch) =
            none_if_thrown(next_batch_ignoring_size_limit(&mut self.batches))?.flatten()
        else {
            return Ok(None);
        };
        let base = none_if_thrown(self.batches.base_offset(&batch))?;
        let last = none_if_thrown(batch.last_offset(self.path))?;
        Ok(base
            .zip(last)
            .map(|(base_offset, last_offset)| BatchWithOffsets {
                batch,
                base_offset,
                last_offset,
            }))
    }

    /// Returns the batch that contains `offset`.
    pub fn batch_containing(&mut self, offset: i64) -> Result<Option<BatchWithOffsets>, ReadError> {
        let from = match self.current.take() {
            Some(current) if current.base_offset <= offset => current.batch.position,
            _ => self.search_start_position(offset)?,
        };
        self.batches.skip_to(from);
        while let Some(spanned) = self.next_batch_with_offsets()? {
            if spanned.last_offset >= offset {
                let holds = spanned.base_offset <= offset;
                self.current = Some(spanned.clone());
                return Ok(holds.then_some(spanned));
            }
        }
        Ok(None)
    }

    /// Returns the position at which to begin searching for `offset`: the indexed position if it is
    /// correct, and otherwise 0.
    fn search_start_position(&mut self, offset: i64) -> Result<u64, ReadError> {
        let Some(position) = self.indexed_position(offset)? else {
            return Ok(0);
        };
        let is_correct = self
            .valid_batch_at(position)?
            .is_some_and(|batch| batch.base_offset <= offset);
        Ok(if is_correct { position } else { 0 })
    }

    /// Finds the position of the last index entry at or below `offset` by binary search. Before the
    /// first entry, that is the start of the segment. Returns `None` if the index is missing or
    /// ends within an entry that the search needs. The position is not verified against the log.
    fn indexed_position(&self, offset: i64) -> Result<Option<u64>, ReadError> {
        let path = layout::segment_file_path(
            &self.path.parent(),
            self.base_offset,
            layout::INDEX,
            layout::NO_SUFFIX,
        );
        let Some(file) = self.store.get(&path) else {
            return Ok(None);
        };
        let mut low = 0;
        let mut high = written_entry_count(self.store, &path, IndexFileKind::Offsets)?;
        let mut floor_position = 0;
        while low < high {
            let middle = low.midpoint(high);
            let entry_start = middle.saturating_mul(OFFSET_ENTRY);
            if entry_start.saturating_add(OFFSET_ENTRY) > file.size() {
                return Ok(None);
            }
            let mut bytes = [0; OFFSET_ENTRY_LEN];
            file.read_exact_at(entry_start, &mut bytes)
                .map_err(|error| error.in_file(path.as_str()))?;
            let entry = IndexEntry::read(IndexFileKind::Offsets, self.base_offset, &bytes);
            if let Some(IndexEntry::Offset {
                offset: indexed_offset,
                position,
            }) = entry
                && indexed_offset <= offset
            {
                floor_position = pos_of(position.into());
                low = middle.saturating_add(1);
            } else {
                high = middle;
            }
        }
        Ok(Some(floor_position))
    }

    /// Describes the batch that an index entry points to: its location, its label and whether
    /// recovery keeps it.
    pub fn target(&self, span: &BatchWithOffsets) -> TargetMessage {
        let position = span.batch.position;
        let on_axis = self
            .start
            .map(|start| start.saturating_add(long_of(position)));
        let dir = self.path.parent();
        TargetMessage {
            place: Location::before(self.path, position, span.batch.size).in_snapshot(self.image),
            log_offset: on_axis.unwrap_or(-1),
            label: if span.base_offset == span.last_offset {
                format!("{dir} #{}", span.base_offset)
            } else {
                format!("{dir} #{}–{}", span.base_offset, span.last_offset)
            },
            // `known` describes the files before recovery. A batch that is read from the files
            // after recovery has necessarily been kept.
            fate: match self.image {
                StoreSnapshotPoint::Before => self.known.fate(on_axis),
                _ => RowFate::Kept,
            },
        }
    }

    /// Returns a warning for an index entry if recovery truncates its batch.
    pub fn truncation_warning(&self, span: &BatchWithOffsets) -> Option<Explanation> {
        (self.target(span).fate == RowFate::Cut).then(|| Explanation::new("k-cut", facts! {}))
    }
}
