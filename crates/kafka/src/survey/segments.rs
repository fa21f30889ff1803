//! Lists the segment files of a partition, and surveys each on first use.

use super::indexes::IndexFiles;
use super::runs::{IntactBatch, SegmentSurvey, Surveyor, intact_batch_at};
use crate::format::layout;
use crate::release::SegmentReadMode;
use crate::startup::batches::BatchReader;
use std::iter::once;
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::store::{ReadAt, ReadError, ResultsByFiles, Store, StorePath};

/// The surveys, by read mode and by which indexes exist.
type Surveys = ResultsByFiles<(SegmentReadMode, [bool; 2]), SegmentSurvey>;

/// A segment file as a store has it, before any startup.
pub(crate) struct InputSegment {
    pub base: i64,
    pub path: StorePath,
    pub file: Rc<dyn ReadAt>,
    pub indexes: IndexFiles,
    surveys: Rc<Surveys>,
}

impl InputSegment {
    /// Returns the segment at `path`. One whose name is not an offset is taken to begin at 0.
    pub fn new(store: &Store, path: &StorePath, file: &Rc<dyn ReadAt>) -> Self {
        let base = layout::offset_from_name(path.name()).unwrap_or(0);
        let dir = path.parent();
        let index = |extension| {
            let index = layout::segment_file_path(&dir, base, extension, layout::NO_SUFFIX);
            let is_own = path.name().ends_with(layout::LOG);
            store.get(&index).filter(|_| is_own).cloned()
        };
        Self {
            base,
            path: path.clone(),
            file: file.clone(),
            indexes: IndexFiles {
                offsets: index(layout::INDEX),
                times: index(layout::TIME_INDEX),
                transactions: index(layout::TXN_INDEX),
            },
            surveys: store.memo.get(),
        }
    }

    /// Returns the segment at `path`, in which a scan of `segments` has found a batch.
    pub fn at_path<'s>(segments: &'s [Self], path: &StorePath) -> Result<&'s Self, ReadError> {
        let segment = segments.iter().find(|segment| segment.path == *path);
        segment.ok_or_else(|| {
            ReadError::of_file(path.as_str(), "the file is not one of the scanned segments")
        })
    }

    /// Returns what the segment holds for a release that reads in `read_mode`.
    pub fn survey(&self, read_mode: SegmentReadMode) -> Result<Rc<SegmentSurvey>, ReadError> {
        self.survey_with_progress(read_mode, &mut drop)
    }

    /// Like [`Self::survey`]. The numbers of bytes that `read` gets add up to the file's size.
    pub fn survey_with_progress(
        &self,
        read_mode: SegmentReadMode,
        read: &mut dyn FnMut(u64),
    ) -> Result<Rc<SegmentSurvey>, ReadError> {
        // All releases with record batches find the same ones intact.
        let read_mode = match read_mode.is_legacy() {
            true => read_mode,
            false => SegmentReadMode::Batches,
        };
        let mut reported = 0;
        let mut reached = |position: u64| {
            read(position.saturating_sub(std::mem::replace(&mut reported, position)));
        };
        let indexes = &self.indexes;
        let variant = (
            read_mode,
            [indexes.offsets.is_some(), indexes.times.is_some()],
        );
        let files = once(&self.file).chain(indexes.iter());
        let survey = self
            .surveys
            .get_or_compute(&self.path, variant, files, || {
                Surveyor::new(&*self.file, &self.path, read_mode)
                    .survey(self.base, indexes, &mut reached)
                    .map_err(|error| error.in_file(self.path.as_str()))
            })?;
        reached(self.file.size());
        Ok(survey)
    }

    /// Returns a reader for the batches in `bytes`, which takes their headers from the survey's
    /// scan.
    pub fn batches(&self, bytes: Range<u64>, read_mode: SegmentReadMode) -> BatchReader<'_> {
        BatchReader::new(&*self.file, &self.path, bytes.start, bytes.end)
            .with_read_mode(read_mode)
            .with_parallel_crc_verification(&*self.file, bytes)
    }

    /// Yields the batches in `bytes`, which must be a part of one run.
    pub fn intact_batches(
        &self,
        bytes: Range<u64>,
        read_mode: SegmentReadMode,
    ) -> impl Iterator<Item = Result<IntactBatch, ReadError>> {
        let mut batches = self.batches(bytes, read_mode);
        std::iter::from_fn(move || {
            let position = batches.position();
            intact_batch_at(&mut batches, &self.path, position).transpose()
        })
    }
}

/// Returns the segments of a partition in the input. A `.swap` segment from an interrupted
/// compaction replaces the segments that it covers.
pub(crate) fn input_segments(
    store: &Store,
    read_mode: SegmentReadMode,
    dir: &StorePath,
) -> Result<Vec<InputSegment>, ReadError> {
    let swap_suffix = format!("{}{}", layout::LOG, layout::SWAP);
    let mut segments = Vec::new();
    let mut swap_segments = Vec::new();
    for entry in store.list(dir).unwrap_or_default() {
        let destination = match &entry.name {
            name if name.ends_with(layout::LOG) => &mut segments,
            name if name.ends_with(&swap_suffix) => &mut swap_segments,
            _ => continue,
        };
        let path = dir.join(&entry.name);
        if let (Ok(_), Some(file)) = (layout::offset_from_name(&entry.name), store.get(&path)) {
            destination.push(InputSegment::new(store, &path, file));
        }
    }
    for segment in swap_segments {
        let survey = segment.survey(read_mode)?;
        let last_offset = survey.runs().next_back().map(|run| run.last.last);
        let covered = segment.base..=last_offset.unwrap_or(segment.base);
        segments.retain(|old| !covered.contains(&old.base));
        segments.push(segment);
    }
    segments.sort_by_key(|segment| segment.base);
    Ok(segments)
}
