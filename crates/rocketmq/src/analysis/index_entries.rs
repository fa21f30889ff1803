//! Reads the entries of a key index file, for the count of the lost ones.
//!
//! One file has up to twenty million entries, and every simulated startup may ask about them. One
//! pass therefore notes where they leave the log order in which the broker appends them. A range
//! without such a place is judged by its two ends.

use crate::format::index_file::{ENTRY, IndexEntry, entry_at, parse_entry};
use crate::startup::key_index::lazy_rebuild::AddedEntries;
use crate::startup::record::entry_digest::IndexEntryDigest;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::rc::Rc;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{long_of, pos_of, usize_of};
use storescope_bytes::store::find::end_of_data_before;
use storescope_bytes::store::same_bytes::origin_of;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, read_at_most};

/// Reading this many entries costs about as much as reading the two at their ends.
const SHORTEST_JUDGED_RANGE: u64 = 4096;

/// The written entries of an index file. They are numbered from 1.
pub(super) struct IndexEntries {
    file: Rc<dyn ReadAt>,
    slots: i32,
    numbers: Range<i64>,
    disorder: Rc<Disorder>,
}

/// The blocks of [`SHORTEST_JUDGED_RANGE`] entries in which one is zeroed, or precedes the entry
/// before it in log offset or in time.
#[derive(Default)]
struct Disorder(BTreeSet<u64>);

/// The disorder of each file that has been read, with its number of slots and entries.
#[derive(Default)]
struct KnownDisorder(RefCell<Vec<(EntriesIdentity, Rc<Disorder>)>>);

type EntriesIdentity = (Rc<dyn ReadAt>, i32, Range<i64>);

/// What to do with a range of entries, given its first and its last one.
pub(super) enum RangeChoice {
    Skip,
    Read,
    Split,
}

/// The sequences of a file's entries that have matched a digest, by the number of their first
/// entry. Each has that entry and the digest.
type MatchedSequences = BTreeMap<i64, (IndexEntry, IndexEntryDigest)>;

/// The matches in the index file that was compared last. The startups of other versions and of
/// repairs rebuild the same entries, and need not read them again.
#[derive(Default)]
struct KnownMatches {
    file: Option<(Rc<dyn ReadAt>, i32)>,
    sequences: MatchedSequences,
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
            disorder: Rc::default(),
        };
        entries.disorder = entries.known_disorder(&store.memo.get())?;
        Ok(entries)
    }

    /// Returns the input file that has these entries, which overlays and copies of a store share.
    fn origin(&self) -> &Rc<dyn ReadAt> {
        let size = self.file.size();
        origin_of(&self.file, &(entry_at(self.slots, 1).min(size)..size))
    }

    fn known_disorder(&self, known: &KnownDisorder) -> Result<Rc<Disorder>, ReadError> {
        let is_same = |(file, slots, numbers): &EntriesIdentity| {
            Rc::ptr_eq(file, self.origin()) && *slots == self.slots && *numbers == self.numbers
        };
        if let Some((_, disorder)) = known.0.borrow().iter().find(|(other, _)| is_same(other)) {
            return Ok(disorder.clone());
        }
        let (mut disorder, mut number, mut previous) = (Disorder::default(), 0u64, (0, 0));
        self.for_each(self.numbers.clone(), |entry| {
            number = number.saturating_add(1);
            let is_zeroed = entry.key_hash == 0 && entry.phy_offset == 0;
            if is_zeroed || entry.phy_offset < previous.0 || entry.time_diff < previous.1 {
                disorder.0.insert(number / SHORTEST_JUDGED_RANGE);
            }
            previous = (entry.phy_offset, entry.time_diff);
        })?;
        let disorder = Rc::new(disorder);
        let identity = (self.origin().clone(), self.slots, self.numbers.clone());
        known.0.borrow_mut().push((identity, disorder.clone()));
        Ok(disorder)
    }

    fn is_in_order(&self, numbers: &Range<i64>) -> bool {
        let [first, last] =
            [numbers.start, numbers.end].map(|it| pos_of(it) / SHORTEST_JUDGED_RANGE);
        self.disorder.0.range(first..=last).next().is_none()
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
            } else if self.is_in_order(&range)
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

    /// Visits the entries with these `numbers`.
    pub fn for_each(
        &self,
        numbers: Range<i64>,
        mut visit: impl FnMut(IndexEntry),
    ) -> Result<(), ReadError> {
        let mut window = ReadWindow::growing(&*self.file);
        for first in numbers.clone().step_by(usize_of(SHORTEST_JUDGED_RANGE)) {
            let count = numbers.end.abs_diff(first).min(SHORTEST_JUDGED_RANGE);
            let len = usize_of(count.saturating_mul(ENTRY));
            let bytes = window.bytes_at(entry_at(self.slots, first), len)?;
            let entries = bytes.chunks_exact(usize_of(ENTRY)).take(usize_of(count));
            entries.filter_map(decode_entry).for_each(&mut visit);
        }
        Ok(())
    }

    /// Like [`Self::for_each`], but skips the sequences that have a digest of the `added` entries,
    /// which are sorted by log offset.
    pub fn for_each_unmatched(
        &self,
        store: &Store,
        mut numbers: Range<i64>,
        mut added: &[AddedEntries],
        mut visit: impl FnMut(IndexEntry) -> Result<(), ReadError>,
    ) -> Result<(), ReadError> {
        let known = store.memo.get::<RefCell<KnownMatches>>();
        let mut known = known.borrow_mut();
        let matched = known.of(self);
        let mut window = ReadWindow::growing(&*self.file);
        let mut next_match = numbers.start;
        'entries: while let Some(number) = numbers.next() {
            if next_match < number {
                next_match = matched
                    .range(number..)
                    .next()
                    .map_or(i64::MAX, |(at, _)| *at);
            }
            let position = entry_at(self.slots, number);
            let (entry, known_digest) = match (number == next_match)
                .then(|| matched.get(&number))
                .flatten()
            {
                Some((entry, digest)) => (Some(*entry), Some(*digest)),
                None => (
                    decode_entry(window.bytes_at(position, usize_of(ENTRY))?),
                    None,
                ),
            };
            let Some(entry) = entry else { break };
            // Each run is compared only once, at the first entry that points into it.
            let started = added.partition_point(|run| *run.log_offsets.start() <= entry.phy_offset);
            if let Some(([.., run], later)) = added.split_at_checked(started)
                && run.log_offsets.contains(&entry.phy_offset)
            {
                added = later;
                let digests = run.digests.iter().flatten();
                let known_match = digests.clone().find(|it| Some(**it) == known_digest);
                for digest in known_match.into_iter().chain(digests) {
                    let len = usize_of(digest.count.saturating_mul(ENTRY));
                    if known_match.is_some()
                        || window.bytes_at(position, len)?.get(..len).map(digest_of)
                            == Some(*digest)
                    {
                        if matched.insert(number, (entry, *digest)).is_some() {
                            // Only a few entries between the known matches will be read.
                            window = ReadWindow::growing(&*self.file);
                        }
                        numbers.start = number.saturating_add_unsigned(digest.count);
                        continue 'entries;
                    }
                }
            }
            visit(entry)?;
        }
        Ok(())
    }
}

impl KnownMatches {
    /// Returns the matches in `entries`, after forgetting those of any other file.
    fn of(&mut self, entries: &IndexEntries) -> &mut MatchedSequences {
        let (origin, slots) = (entries.origin(), &entries.slots);
        let is_same =
            |known: &(Rc<dyn ReadAt>, i32)| Rc::ptr_eq(&known.0, origin) && known.1 == *slots;
        if !self.file.as_ref().is_some_and(is_same) {
            self.file = Some((origin.clone(), *slots));
            self.sequences.clear();
        }
        &mut self.sequences
    }
}

/// Returns `None` at the end of the file.
#[inline]
fn decode_entry(bytes: &[u8]) -> Option<IndexEntry> {
    parse_entry(&mut Cursor::whole(bytes), &mut ()).ok()
}

fn digest_of(entries: &[u8]) -> IndexEntryDigest {
    let mut digest = IndexEntryDigest::default();
    for entry in entries
        .chunks_exact(usize_of(ENTRY))
        .filter_map(decode_entry)
    {
        digest.add(entry.key_hash, entry.phy_offset);
    }
    digest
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
