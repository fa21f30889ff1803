//! Surveys the entries of a key index file.
//!
//! One file has up to twenty million entries, and every simulated startup and every comparison with
//! the log asks about them. One pass therefore sums them up in blocks. Later questions read only
//! the blocks at the ends of a range, and those that are out of the order of the log.

use crate::format::index_file::{ENTRY, IndexEntry, entry_at, parse_entry};
use crate::startup::key_index::lazy_rebuild::AddedEntries;
use crate::startup::record::entry_digest::IndexEntryDigest;
use std::cell::RefCell;
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{long_of, pos_of, usize_of};
use storescope_bytes::store::find::end_of_data_before;
use storescope_bytes::store::same_bytes::origin_of;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, read_at_most};

/// Reading this many entries costs about as much as reading the two at their ends.
const SHORTEST_JUDGED_RANGE: u64 = 4096;
const BLOCK_ENTRIES: u64 = 1024;

/// The written entries of an index file. They are numbered from 1.
pub(super) struct IndexEntries {
    file: Rc<dyn ReadAt>,
    slots: i32,
    pub numbers: Range<i64>,
    blocks: Rc<[Block]>,
}

/// What is known about up to [`BLOCK_ENTRIES`] consecutive entries.
pub(super) struct Block {
    pub numbers: Range<i64>,
    /// The lowest and the highest log offset.
    pub lowest: i64,
    pub highest: i64,
    pub digest: IndexEntryDigest,
    /// False if an entry is zeroed, or precedes the entry before it in log offset or in time.
    is_in_order: bool,
}

/// The blocks of each file that has been read, with its number of slots and entries.
#[derive(Default)]
struct KnownBlocks(RefCell<Vec<(EntriesIdentity, Rc<[Block]>)>>);

type EntriesIdentity = (Rc<dyn ReadAt>, i32, Range<i64>);

/// What to do with a range of entries, given its first and its last one.
pub(super) enum RangeChoice {
    Skip,
    Read,
    Split,
}

impl IndexEntries {
    /// Limits the `claimed` number of entries to those that were ever written, because a corrupt
    /// header can claim twenty million.
    pub fn new(
        store: &Store,
        file: Rc<dyn ReadAt>,
        slots: i32,
        claimed: i64,
    ) -> Result<Self, ReadError> {
        let first = entry_at(slots, 1).min(file.size());
        let claimed_end = entry_at(slots, claimed.max(0).saturating_add(1));
        let end = end_of_data_before(&*file, first, claimed_end.clamp(first, file.size()))?;
        let count = claimed.clamp(0, long_of(end.saturating_sub(first).div_ceil(ENTRY)));
        let mut entries = Self {
            file,
            slots,
            numbers: 1..count.saturating_add(1),
            blocks: Rc::default(),
        };
        entries.blocks = entries.known_blocks(&store.memo.get())?;
        Ok(entries)
    }

    /// Returns the input file that has these entries, which overlays and copies of a store share.
    fn origin(&self) -> &Rc<dyn ReadAt> {
        let size = self.file.size();
        origin_of(&self.file, &(entry_at(self.slots, 1).min(size)..size))
    }

    fn known_blocks(&self, known: &KnownBlocks) -> Result<Rc<[Block]>, ReadError> {
        let is_same = |(file, slots, numbers): &EntriesIdentity| {
            Rc::ptr_eq(file, self.origin()) && *slots == self.slots && *numbers == self.numbers
        };
        if let Some((_, blocks)) = known.0.borrow().iter().find(|(other, _)| is_same(other)) {
            return Ok(blocks.clone());
        }
        let (mut blocks, mut previous) = (Vec::new(), (0, 0));
        let mut window = ReadWindow::growing(&*self.file);
        for numbers in in_blocks(self.numbers.clone()) {
            let mut block = Block {
                numbers: numbers.clone(),
                lowest: i64::MAX,
                highest: i64::MIN,
                digest: IndexEntryDigest::default(),
                is_in_order: true,
            };
            for entry in self.read(&mut window, &numbers)? {
                let is_zeroed = entry.key_hash == 0 && entry.phy_offset == 0;
                block.is_in_order &=
                    !is_zeroed && entry.phy_offset >= previous.0 && entry.time_diff >= previous.1;
                previous = (entry.phy_offset, entry.time_diff);
                block.lowest = block.lowest.min(entry.phy_offset);
                block.highest = block.highest.max(entry.phy_offset);
                block.digest.add(entry.key_hash, entry.phy_offset);
            }
            blocks.push(block);
        }
        let blocks = Rc::<[Block]>::from(blocks);
        let identity = (self.origin().clone(), self.slots, self.numbers.clone());
        known.0.borrow_mut().push((identity, blocks.clone()));
        Ok(blocks)
    }

    /// Yields the blocks that have any of these `numbers`, each with that part of them.
    pub fn blocks_of(&self, numbers: Range<i64>) -> impl Iterator<Item = (&Block, Range<i64>)> {
        let first = usize_of(pos_of(numbers.start.saturating_sub(1)) / BLOCK_ENTRIES);
        let blocks = self.blocks.get(first..).unwrap_or_default().iter();
        blocks.map_while(move |block| {
            let part = numbers.start.max(block.numbers.start)..numbers.end.min(block.numbers.end);
            (!part.is_empty()).then_some((block, part))
        })
    }

    /// Returns the ranges of entries that must be read, in order. `choose` gets the first entry,
    /// the last entry and the length of a range that is in order.
    pub fn ranges_to_read(
        &self,
        mut choose: impl FnMut(IndexEntry, IndexEntry, u64) -> RangeChoice,
    ) -> Result<Vec<Range<i64>>, ReadError> {
        let mut ranges: Vec<Range<i64>> = Vec::new();
        let mut pending = vec![self.numbers.clone()];
        while let Some(range) = pending.pop() {
            let len = range.end.abs_diff(range.start);
            let choice = if len < SHORTEST_JUDGED_RANGE {
                RangeChoice::Read
            } else if self.blocks_of(range.clone()).all(|(it, _)| it.is_in_order)
                && let Some(first) = self.entry(range.start)?
                && let Some(last) = self.entry(range.end.saturating_sub(1))?
            {
                choose(first, last, len)
            } else {
                RangeChoice::Split
            };
            match (choice, ranges.last_mut()) {
                (RangeChoice::Skip, _) => {}
                (RangeChoice::Read, Some(last)) if last.end == range.start => last.end = range.end,
                (RangeChoice::Read, _) => ranges.push(range),
                (RangeChoice::Split, _) => {
                    let middle = range.start.midpoint(range.end);
                    pending.extend([middle..range.end, range.start..middle]);
                }
            }
        }
        Ok(ranges)
    }

    fn entry(&self, number: i64) -> Result<Option<IndexEntry>, ReadError> {
        let bytes = read_at_most(&*self.file, entry_at(self.slots, number), ENTRY)?;
        Ok(decode_entry(&bytes))
    }

    /// Yields the entries with these `numbers`, as far as the file has them. `window` must read
    /// this file.
    #[inline]
    pub fn read<'w>(
        &self,
        window: &'w mut ReadWindow<'_>,
        numbers: &Range<i64>,
    ) -> Result<impl Iterator<Item = IndexEntry> + use<'w>, ReadError> {
        let count = numbers.end.abs_diff(numbers.start);
        let len = usize_of(count.saturating_mul(ENTRY));
        let bytes = window.bytes_at(entry_at(self.slots, numbers.start), len)?;
        let entries = bytes.chunks_exact(usize_of(ENTRY)).take(usize_of(count));
        Ok(entries.filter_map(decode_entry))
    }

    /// Visits the entries with these `numbers`.
    pub fn for_each(
        &self,
        numbers: Range<i64>,
        mut visit: impl FnMut(IndexEntry),
    ) -> Result<(), ReadError> {
        let mut window = ReadWindow::growing(&*self.file);
        for part in in_blocks(numbers) {
            self.read(&mut window, &part)?.for_each(&mut visit);
        }
        Ok(())
    }

    fn digest_of(
        &self,
        window: &mut ReadWindow<'_>,
        numbers: Range<i64>,
    ) -> Result<IndexEntryDigest, ReadError> {
        let mut digest = IndexEntryDigest::default();
        for (block, part) in self.blocks_of(numbers) {
            if part == block.numbers {
                digest.merge(block.digest);
            } else {
                (self.read(window, &part)?).for_each(|it| digest.add(it.key_hash, it.phy_offset));
            }
        }
        Ok(digest)
    }

    /// Like [`Self::for_each`], but skips the sequences that have a digest of the `added` entries,
    /// which are sorted by log offset.
    pub fn for_each_unmatched(
        &self,
        mut numbers: Range<i64>,
        mut added: &[AddedEntries],
        mut visit: impl FnMut(IndexEntry) -> Result<(), ReadError>,
    ) -> Result<(), ReadError> {
        let mut window = window_for_blocks(&*self.file);
        'entries: while let Some(number) = numbers.next() {
            let Some(entry) = self.read(&mut window, &(number..numbers.start))?.next() else {
                break;
            };
            // Each run is compared only once, at the first entry that points into it.
            let started = added.partition_point(|run| *run.log_offsets.start() <= entry.phy_offset);
            if let Some(([.., run], later)) = added.split_at_checked(started)
                && run.log_offsets.contains(&entry.phy_offset)
            {
                added = later;
                for digest in run.digests.iter().flatten() {
                    let end = number.saturating_add_unsigned(digest.count);
                    if self.digest_of(&mut window, number..end)? == *digest {
                        numbers.start = end;
                        continue 'entries;
                    }
                }
            }
            visit(entry)?;
        }
        Ok(())
    }
}

/// Returns a read buffer for a reader that skips most blocks of `file`.
pub(super) fn window_for_blocks(file: &dyn ReadAt) -> ReadWindow<'_> {
    ReadWindow::with_block(file, usize_of(BLOCK_ENTRIES * ENTRY))
}

fn in_blocks(numbers: Range<i64>) -> impl Iterator<Item = Range<i64>> {
    let end = numbers.end;
    let starts = numbers.step_by(usize_of(BLOCK_ENTRIES));
    starts.map(move |start| start..start.saturating_add_unsigned(BLOCK_ENTRIES).min(end))
}

/// Returns `None` at the end of the file.
#[inline]
fn decode_entry(bytes: &[u8]) -> Option<IndexEntry> {
    parse_entry(&mut Cursor::whole(bytes), &mut ()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Counts the entries that point before 30,000, of 100,000 that point to their own number.
    /// Also returns how many entries that reads.
    fn count_early(zeroed: Range<i64>) -> (u64, u64) {
        let mut bytes = vec![0; entry_at(5, 100_001) as usize];
        for number in (1..=100_000).filter(|number| !zeroed.contains(number)) {
            bytes[entry_at(5, number) as usize + 4..][..8].copy_from_slice(&number.to_be_bytes());
        }
        let entries = IndexEntries::new(&Store::default(), Rc::new(bytes), 5, 100_000).unwrap();
        let (mut early, mut read) = (0, 0);
        let ranges = entries.ranges_to_read(|first, last, len| {
            if last.phy_offset < 30_000 {
                early += len;
            } else if first.phy_offset < 30_000 {
                return RangeChoice::Split;
            }
            RangeChoice::Skip
        });
        for range in ranges.unwrap() {
            let visit = |entry: IndexEntry| {
                early += u64::from((1..30_000).contains(&entry.phy_offset));
                read += 1;
            };
            entries.for_each(range, visit).unwrap();
        }
        (early, read)
    }

    #[test]
    fn the_digest_of_a_range_is_that_of_its_entries_wherever_the_blocks_end() {
        let bytes = Vec::from_iter((0..entry_at(5, 5001)).map(|at| (at % 251) as u8));
        let entries = IndexEntries::new(&Store::default(), Rc::new(bytes), 5, 5000).unwrap();
        for numbers in [1..2, 1..1025, 1024..1026, 1025..3073, 7..5001, 4990..5001] {
            let mut expected = IndexEntryDigest::default();
            let add = |entry: IndexEntry| expected.add(entry.key_hash, entry.phy_offset);
            entries.for_each(numbers.clone(), add).unwrap();
            assert_eq!(expected.count, numbers.clone().count() as u64);
            let window = &mut window_for_blocks(&*entries.file);
            assert!(entries.digest_of(window, numbers).unwrap() == expected);
        }
    }

    #[test]
    fn ordered_entries_are_read_only_at_a_boundary() {
        assert_eq!(count_early(0..0), (29_999, 6250));
    }

    #[test]
    fn zeroed_entries_inside_a_range_do_not_count_like_their_neighbours() {
        let (early, read) = count_early(10_000..10_200);
        assert_eq!(early, 29_799);
        assert!(read <= 3 * 6250, "{read}");
    }
}
