//! The cached ranges of one file: runs of zeros, which take almost no memory, and data for as long
//! as the memory budget allows.

use super::MemoryBudget;
use crate::decode::num::{u64_of, usize_of};
use crate::store::PAGE;
use crate::store::find::is_zeros;
use std::collections::BTreeMap;
use std::ops::Range;

/// The approximate memory overhead of one cached range in the `BTreeMap`.
const ENTRY_BYTES: u64 = 64;

enum Extent {
    Zeros(u64),
    Data(Box<[u8]>),
}

impl Extent {
    fn len(&self) -> u64 {
        match self {
            Self::Zeros(len) => *len,
            Self::Data(bytes) => u64_of(bytes.len()),
        }
    }

    /// Fills `output` with this extent's bytes from `start` on.
    fn copy_to(&self, start: usize, output: &mut [u8]) {
        match self {
            Self::Zeros(_) => output.fill(0),
            Self::Data(bytes) => {
                if let Some(bytes) = bytes.get(start..start.saturating_add(output.len())) {
                    output.copy_from_slice(bytes);
                }
            }
        }
    }
}

/// The cached byte ranges of one file. They never overlap.
#[derive(Default)]
pub(super) struct CachedExtents {
    by_start: BTreeMap<u64, Extent>,
    data_bytes: u64,
}

/// Returns the part of `buf` that corresponds to the file range `range`. `buf` starts at file
/// offset `offset`.
pub(super) fn slice_for_range<'b>(
    buf: &'b mut [u8],
    offset: u64,
    range: &Range<u64>,
) -> &'b mut [u8] {
    buf.get_mut(indexes_of(range, offset)).unwrap_or_default()
}

/// Returns the indexes of the file range `range` in a buffer that starts at file offset `offset`.
fn indexes_of(range: &Range<u64>, offset: u64) -> Range<usize> {
    usize_of(range.start.saturating_sub(offset))..usize_of(range.end.saturating_sub(offset))
}

impl CachedExtents {
    /// Passes each extent that overlaps `range` to `visit`, with its start and the overlap. Returns
    /// the parts of `range` that are not cached.
    fn visit_overlaps(
        &self,
        range: Range<u64>,
        mut visit: impl FnMut(u64, &Extent, &Range<u64>),
    ) -> Vec<Range<u64>> {
        let (mut gaps, mut covered_to) = (Vec::new(), range.start);
        // The last extent that starts before the range may reach into it.
        let preceding = self.by_start.range(..range.start).next_back();
        let inside = self.by_start.range(range.clone());
        for (&start, extent) in preceding.into_iter().chain(inside) {
            let overlap = start.max(range.start)..start.saturating_add(extent.len()).min(range.end);
            if !overlap.is_empty() {
                visit(start, extent, &overlap);
                gaps.extend((covered_to < overlap.start).then_some(covered_to..overlap.start));
                covered_to = overlap.end;
            }
        }
        gaps.extend((covered_to < range.end).then_some(covered_to..range.end));
        gaps
    }

    /// Copies the cached bytes at file offset `offset` into `buf`, and returns the file ranges that
    /// are not cached.
    pub fn fill(&self, offset: u64, buf: &mut [u8]) -> Vec<Range<u64>> {
        let range = offset..offset.saturating_add(u64_of(buf.len()));
        self.visit_overlaps(range, |start, extent, overlap| {
            let start_in_extent = usize_of(overlap.start.saturating_sub(start));
            extent.copy_to(start_in_extent, slice_for_range(buf, offset, overlap));
        })
    }

    /// Like [`Self::insert`], for bytes of which some may be cached already.
    pub(crate) fn insert_missing(&mut self, offset: u64, bytes: &[u8], budget: &MemoryBudget) {
        let range = offset..offset.saturating_add(u64_of(bytes.len()));
        for gap in self.visit_overlaps(range, |_, _, _| {}) {
            let part = bytes.get(indexes_of(&gap, offset)).unwrap_or_default();
            self.insert(gap.start, part, budget);
        }
    }

    /// Caches bytes that were just read from the file, as far as the memory budget allows.
    pub fn insert(&mut self, mut offset: u64, mut bytes: &[u8], budget: &MemoryBudget) {
        while let Some(first) = bytes.chunks(PAGE).next() {
            let zeros = is_zeros(first);
            let pages = bytes
                .chunks(PAGE)
                .take_while(|page| is_zeros(page) == zeros);
            let (run, rest) = bytes.split_at(pages.map(<[u8]>::len).sum());
            let len = u64_of(run.len());
            if zeros {
                self.insert_zeros(offset, len, budget);
            } else if budget.try_reserve_bytes(len.saturating_add(ENTRY_BYTES)) {
                self.by_start.insert(offset, Extent::Data(run.into()));
                self.data_bytes = self.data_bytes.saturating_add(len);
            }
            (offset, bytes) = (offset.saturating_add(len), rest);
        }
    }

    fn insert_zeros(&mut self, offset: u64, len: u64, budget: &MemoryBudget) {
        /// A range of zeros this long is cached even when the memory budget is used up, because a
        /// small entry then saves a large read.
        const LONG_RUN_BYTES: u64 = 128 << 10;
        if let Some((start, Extent::Zeros(before))) = self.by_start.range_mut(..offset).next_back()
            && start.saturating_add(*before) == offset
        {
            *before = before.saturating_add(len);
        } else if len >= LONG_RUN_BYTES || budget.try_reserve_bytes(ENTRY_BYTES) {
            self.by_start.insert(offset, Extent::Zeros(len));
        }
    }

    /// If `offset` is in a cached range of zeros, returns the end of that range. Otherwise returns
    /// `offset`.
    pub(crate) fn skip_zeros(&self, offset: u64) -> u64 {
        match self.by_start.range(..=offset).next_back() {
            Some((start, Extent::Zeros(len))) => start.saturating_add(*len).max(offset),
            _ => offset,
        }
    }

    /// Returns true if `offset` is in a cached range of data.
    pub(crate) fn has_data_at(&self, offset: u64) -> bool {
        let before = self.by_start.range(..=offset).next_back();
        before.is_some_and(|(start, extent)| {
            matches!(extent, Extent::Data(_)) && offset < start.saturating_add(extent.len())
        })
    }

    /// Returns the total length of the cached ranges of data.
    pub(crate) fn data_bytes(&self) -> u64 {
        self.data_bytes
    }

    /// Returns the file offset at which the last cached range of non-zero data ends.
    pub fn data_end(&self) -> u64 {
        let mut extents = self.by_start.iter();
        let last = extents.rfind(|(_, extent)| matches!(extent, Extent::Data(_)));
        last.map_or(0, |(start, extent)| start.saturating_add(extent.len()))
    }
}
