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
}

/// The cached byte ranges of one file, keyed by start offset. They never overlap.
#[derive(Default)]
pub(super) struct CachedExtents(BTreeMap<u64, Extent>);

/// Returns the part of `buf` that corresponds to the file range `range`. `buf` starts at file
/// offset `offset`.
pub(super) fn slice_for_range<'b>(
    buf: &'b mut [u8],
    offset: u64,
    range: &Range<u64>,
) -> &'b mut [u8] {
    let [from, to] = [range.start, range.end].map(|at| usize_of(at.saturating_sub(offset)));
    buf.get_mut(from..to).unwrap_or_default()
}

impl CachedExtents {
    /// Copies the cached bytes at file offset `offset` into `buf`, and returns the file ranges that
    /// are not cached.
    pub fn fill(&self, offset: u64, buf: &mut [u8]) -> Vec<Range<u64>> {
        let end = offset.saturating_add(u64_of(buf.len()));
        let before = self.0.range(..offset).next_back();
        let mut at = offset;
        let mut gaps = Vec::new();
        for (&start, extent) in before.into_iter().chain(self.0.range(offset..end)) {
            let known = start.max(at)..start.saturating_add(extent.len()).min(end);
            if known.is_empty() {
                continue;
            }
            if at < known.start {
                gaps.push(at..known.start);
            }
            let into = slice_for_range(buf, offset, &known);
            match extent {
                Extent::Zeros(_) => into.fill(0),
                Extent::Data(bytes) => {
                    let skip = usize_of(known.start.saturating_sub(start));
                    if let Some(bytes) = bytes.get(skip..skip.saturating_add(into.len())) {
                        into.copy_from_slice(bytes);
                    }
                }
            }
            at = known.end;
        }
        if at < end {
            gaps.push(at..end);
        }
        gaps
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
                self.0.insert(offset, Extent::Data(run.into()));
            }
            (offset, bytes) = (offset.saturating_add(len), rest);
        }
    }

    fn insert_zeros(&mut self, offset: u64, len: u64, budget: &MemoryBudget) {
        /// A range of zeros this long is cached even when the memory budget is used up, because a
        /// small entry then saves a large read.
        const LONG_RUN_BYTES: u64 = 128 << 10;
        if let Some((start, Extent::Zeros(before))) = self.0.range_mut(..offset).next_back()
            && start.saturating_add(*before) == offset
        {
            *before = before.saturating_add(len);
        } else if len >= LONG_RUN_BYTES || budget.try_reserve_bytes(ENTRY_BYTES) {
            self.0.insert(offset, Extent::Zeros(len));
        }
    }

    /// If `offset` is in a cached range of zeros, returns the end of that range. Otherwise returns
    /// `offset`.
    pub fn skip_zeros(&self, offset: u64) -> u64 {
        match self.0.range(..=offset).next_back() {
            Some((start, Extent::Zeros(len))) => start.saturating_add(*len).max(offset),
            _ => offset,
        }
    }

    /// Returns the file offset at which the last cached range of non-zero data ends.
    pub fn data_end(&self) -> u64 {
        let mut extents = self.0.iter();
        let last = extents.rfind(|(_, extent)| matches!(extent, Extent::Data(_)));
        last.map_or(0, |(start, extent)| start.saturating_add(extent.len()))
    }
}
