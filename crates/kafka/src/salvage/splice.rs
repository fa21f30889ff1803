//! Puts the batches of other replicas into the segments of a partition.
//!
//! The indexes of each changed segment are deleted. Startup then recovers that segment even after a
//! clean shutdown (`LogLoader#loadSegmentFiles`), which also rebuilds its transaction index, its
//! epochs and the producers' state.

use crate::format::batch::{HEADER_U64, LOG_OVERHEAD};
use crate::format::{checkpoint, layout};
use crate::survey::segments::InputSegment;
use std::collections::BTreeMap;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{java_int, pos_of, u64_of, usize_of};
use storescope_bytes::store::spliced::{FileSlice, SplicedFile};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::replication::{PieceOrigin, Splice, end_of};
use storescope_model::broker::staging::Staging;

/// The most bytes, and the most offsets, of a segment that grows. An index holds both in 31 bits.
const MAX_SEGMENT_SPAN: u64 = 1 << 30;

/// One node's copy of a partition.
pub(super) struct Partition<'p> {
    pub dir: &'p StorePath,
    /// The files in `dir`.
    pub files: &'p Store,
    pub segments: &'p [InputSegment],
    pub epochs: &'p [(i64, i64)],
}

impl Partition<'_> {
    pub fn splice(&self, splice: &Splice<'_>, staging: &mut Staging) -> Result<(), ReadError> {
        if self.segments.is_empty() {
            self.create(splice, staging)?;
        }
        let old = self.affected_segments(splice);
        let mut new = NewSegments::starting(splice, old, staging);
        for (origin, bytes) in &splice.pieces {
            new.add_piece(*origin, bytes)?;
        }
        let new = new.finish(staging);
        for segment in old.iter().filter(|old| !new.contains_key(&old.base)) {
            staging.delete(&segment.path);
            for extension in [layout::INDEX, layout::TIME_INDEX, layout::TXN_INDEX] {
                staging.delete(&self.path(segment.base, extension));
            }
        }
        for (base, file) in new {
            let known = old.iter().find(|old| old.base == base);
            let path = known.map_or_else(|| self.path(base, layout::LOG), |old| old.path.clone());
            if staging.put(&path, file) {
                staging.delete(&self.path(base, layout::INDEX));
                staging.delete(&self.path(base, layout::TIME_INDEX));
            }
        }
        if splice.next.is_none() {
            self.forget_old_tail(splice, staging);
        }
        Ok(())
    }

    fn path(&self, base: i64, extension: &str) -> StorePath {
        layout::segment_file_path(self.dir, base, extension, layout::NO_SUFFIX)
    }

    /// Gives a partition without segments its topic id.
    fn create(&self, splice: &Splice<'_>, staging: &mut Staging) -> Result<(), ReadError> {
        let mut paths = self.files.files().map(|(path, _)| path);
        if paths.any(|path| path.name().ends_with(layout::LOG)) {
            let why = "it belongs to an earlier topic; move it out of the log directory";
            return Err(ReadError::of_file(self.dir, why));
        }
        if let Some(id) = splice.log_id {
            let text = format!("version: 0\ntopic_id: {id}");
            staging.create(&self.dir.join(layout::PARTITION_METADATA), text.into());
        }
        Ok(())
    }

    /// Returns the segments from the one before the splice to the one after it.
    fn affected_segments(&self, splice: &Splice<'_>) -> &[InputSegment] {
        let all = || self.segments.iter();
        let index_of = |place: &Location| all().position(|segment| segment.path == place.file);
        let by_offset = || all().rposition(|segment| segment.base <= splice.patch.offsets.start);
        let first = splice.previous.and_then(index_of).or_else(by_offset);
        let last = splice.next.and_then(index_of);
        let end = last.map_or(self.segments.len(), |last| last.saturating_add(1));
        self.segments.get(first.unwrap_or(0)..end).unwrap_or(&[])
    }

    /// Removes the producer snapshots and the epochs that may describe another history.
    fn forget_old_tail(&self, splice: &Splice<'_>, staging: &mut Staging) {
        let from = splice.patch.offsets.start;
        for (path, _) in self.files.files() {
            if path.name().ends_with(layout::SNAPSHOT)
                && layout::offset_from_name(path.name()).is_ok_and(|offset| offset > from)
            {
                staging.delete(path);
            }
        }
        let (mut epochs, later): (Vec<_>, Vec<_>) =
            self.epochs.iter().partition(|(_, start)| *start < from);
        if epochs.is_empty() || later.iter().any(|own| !splice.epochs.contains(own)) {
            let (last_epoch, last_start) = epochs.last().copied().unwrap_or((-1, -1));
            let shared = splice.epochs.iter();
            epochs.extend(shared.filter(|(epoch, at)| *epoch > last_epoch && *at > last_start));
            let epochs = epochs.iter().map(|(epoch, at)| (java_int(*epoch), *at));
            let bytes = checkpoint::write_epochs(&epochs.collect::<Vec<_>>());
            staging.create(&self.dir.join(layout::LEADER_EPOCHS), bytes);
        }
    }
}

/// Builds the segments that replace the `old` ones.
struct NewSegments<'s> {
    splice: &'s Splice<'s>,
    old: &'s [InputSegment],
    /// The content by base offset. Batches are appended to the last segment.
    files: BTreeMap<i64, SplicedFile>,
}

impl<'s> NewSegments<'s> {
    fn starting(splice: &'s Splice<'s>, old: &'s [InputSegment], staging: &Staging) -> Self {
        let mut files = BTreeMap::new();
        let start = splice.patch.offsets.start;
        match (old.first(), splice.previous) {
            (Some(first), Some(previous)) => {
                let mut file = staging.get(&first.path).unwrap_or_default();
                file.set_len(end_of(previous));
                files.insert(first.base, file);
            }
            (Some(first), None) if start != i64::MIN => {
                files.insert(first.base.min(start), SplicedFile::default());
            }
            _ => {}
        }
        // Where another replica has closed a hole inside a segment, this one must not have a gap
        // between two, which would look like a missing file.
        let closes_hole = splice.patch.erases
            && splice.patch.holes.is_empty()
            && splice.previous.and(splice.next).is_some()
            && splice.pieces.iter().all(|(origin, _)| origin.position > 0);
        let sizes = old
            .iter()
            .filter_map(|old| Some(staging.get(&old.path)?.size()));
        let size: u64 = sizes
            .chain(splice.pieces.iter().map(|(_, piece)| piece.len()))
            .sum();
        let old = match old {
            [first, last]
                if closes_hole && size.max(last.base.abs_diff(first.base)) < MAX_SEGMENT_SPAN =>
            {
                std::slice::from_ref(first)
            }
            all => all,
        };
        Self { splice, old, files }
    }

    /// Returns the base offset of the segment with the batch after the splice.
    fn base_of_next(&self) -> Option<i64> {
        Some(self.splice.next.and(self.old.last())?.base)
    }

    fn add_piece(&mut self, origin: PieceOrigin, piece: &FileSlice) -> Result<(), ReadError> {
        let is_full = self.files.last_key_value().is_none_or(|(base, file)| {
            let size = file.size().saturating_add(piece.len());
            let is_large = size.max(origin.offset.abs_diff(*base)) > MAX_SEGMENT_SPAN;
            // Rolling where the other replica did keeps the segments near their configured size.
            let has_rolled = origin.position == 0 && file.size() > 0;
            (is_large || has_rolled) && self.base_of_next() != Some(*base)
        });
        if is_full || self.splice.patch.holes.contains(&origin.offset) {
            self.files.entry(origin.offset).or_default();
        }
        // The batches need to be read only if an old segment may begin among them.
        if self.old.last().is_none_or(|last| last.base < origin.offset) {
            self.segment_for(origin.offset).push(piece.clone());
            return Ok(());
        }
        let bytes = piece.read()?;
        for (offset, range) in batches_in(&bytes) {
            if self
                .old
                .binary_search_by_key(&offset, |old| old.base)
                .is_ok()
            {
                self.files.entry(offset).or_default();
            }
            self.segment_for(offset).push(piece.slice(range));
        }
        Ok(())
    }

    /// Returns the last segment, or begins that of the batch after the splice if `offset` is in it.
    fn segment_for(&mut self, offset: i64) -> &mut SplicedFile {
        let last = self.files.keys().next_back().copied();
        let reached = self.base_of_next().filter(|base| *base <= offset);
        let base = last.max(reached).unwrap_or(offset);
        self.files.entry(base).or_default()
    }

    /// Appends the batches after the splice. Missing offsets before them stay visible: as the old
    /// bytes if a filler fits there, and otherwise as a gap between two segments.
    fn finish(mut self, staging: &Staging) -> BTreeMap<i64, SplicedFile> {
        let (Some(next), patch) = (self.splice.next, self.splice.patch) else {
            return self.files;
        };
        let (offset, mut from) = (patch.offsets.end, next.offset);
        if patch.holes.contains(&offset) {
            let size = self.segment_for(offset).size();
            let is_same_file = self.files.keys().next_back().copied() == self.base_of_next();
            if !patch.erases && is_same_file && size.saturating_add(HEADER_U64) <= from {
                from = size;
            } else {
                self.files.retain(|_, file| file.size() > 0);
                self.files.entry(offset).or_default();
            }
        }
        let rest = staging.get(&next.file).unwrap_or_default();
        self.segment_for(offset).append(&rest, from..u64::MAX);
        self.files
    }
}

/// Yields the offset and the byte range of each batch. The log is read again after a splice, which
/// shows any batch that is not intact.
fn batches_in(bytes: &[u8]) -> impl Iterator<Item = (i64, std::ops::Range<u64>)> {
    let mut cursor = Cursor::whole(bytes);
    let mut end = 0u64;
    std::iter::from_fn(move || {
        let (Ok(offset), Ok(length)) = (cursor.i64(), cursor.i32()) else {
            return None;
        };
        let Ok(body) = cursor.take(usize_of(pos_of(length.into()))) else {
            return None;
        };
        let start = end;
        end = end.saturating_add(LOG_OVERHEAD.saturating_add(u64_of(body.len())));
        Some((offset, start..end))
    })
}
