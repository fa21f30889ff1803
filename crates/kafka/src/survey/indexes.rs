//! Finds the entries of a segment's indexes that no broker can have written for it.

use crate::format::index::{ABORTED_TXN, OFFSET_ENTRY, TIME_ENTRY, aborted_txn};
use crate::format::layout;
use crate::ids;
use crate::startup::batches::{MAX_SMALL_FILE_BYTES, read_small_file};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::rc::Rc;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{long_of, u64_of, usize_of};
use storescope_bytes::store::{ReadAt, ReadError, StorePath, read_at_most};
use storescope_model::finding_collector::FindingCollector;
use storescope_model::{Location, Scope, Severity, facts};

/// The index files of one segment.
#[derive(Clone, Default)]
pub(crate) struct IndexFiles {
    pub offsets: Option<Rc<dyn ReadAt>>,
    pub times: Option<Rc<dyn ReadAt>>,
    pub transactions: Option<Rc<dyn ReadAt>>,
}

impl IndexFiles {
    pub fn iter(&self) -> impl Iterator<Item = &Rc<dyn ReadAt>> {
        [&self.offsets, &self.times, &self.transactions]
            .into_iter()
            .flatten()
    }
}

/// The result of checking a segment's indexes.
#[derive(Default)]
pub(crate) struct IndexReport {
    /// The number of entries that were checked.
    pub entries: u64,
    pub wrong: Vec<WrongEntry>,
    /// True if the offset index has no unused space and no wrong entry.
    pub leads_to_every_batch: bool,
}

pub(crate) struct WrongEntry {
    /// The entry's bytes in its index.
    at: u64,
    length: u64,
    kind: EntryKind,
}

enum EntryKind {
    Offset { offset: i64, position: i32 },
    Time,
    Transaction,
}

impl WrongEntry {
    /// Returns the path of the index, for the segment in `dir` that begins at `base`.
    pub fn path(&self, dir: &StorePath, base: i64) -> StorePath {
        let extension = match self.kind {
            EntryKind::Offset { .. } => layout::INDEX,
            EntryKind::Time => layout::TIME_INDEX,
            EntryKind::Transaction => layout::TXN_INDEX,
        };
        layout::segment_file_path(dir, base, extension, layout::NO_SUFFIX)
    }

    pub fn report(&self, segment: &StorePath, base: i64, findings: &mut FindingCollector) {
        let path = self.path(&segment.parent(), base);
        let place = Location::before(&path, self.at, self.length);
        let mut facts = facts! { path = &path, at = self.at };
        match self.kind {
            EntryKind::Offset { offset, position } => {
                facts.extend(facts! { offset = offset, position = position });
                let target = i64::from(position);
                let target = Scope::bytes(segment.clone(), target..target.saturating_add(1));
                (findings.about(target)).add(ids::K_INDEX_ENTRY, Severity::Error, place, facts);
            }
            EntryKind::Time => findings.add(ids::K_TIME_INDEX, Severity::Error, place, facts),
            EntryKind::Transaction => findings.add(ids::K_TXN_INDEX, Severity::Error, place, facts),
        }
    }
}

/// An entry of the offset index. Entries sort by their offset.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct OffsetEntry {
    offset: i64,
    position: i32,
    slot: u32,
}

/// Compares an offset index with the intact batches, as a scan passes them.
#[derive(Default)]
pub(super) struct OffsetIndexComparison {
    /// The entries whose position the scan has not reached, the nearest last.
    ahead: Vec<OffsetEntry>,
    /// The entries that lead to a batch, and whose offset a later batch must end with.
    pending: BinaryHeap<Reverse<OffsetEntry>>,
    wrong: Vec<OffsetEntry>,
    written_bytes: u64,
}

impl OffsetIndexComparison {
    pub fn new(index: Option<&Rc<dyn ReadAt>>, base: i64) -> Result<Self, ReadError> {
        /// What is reported for an entry in which the file ends.
        const INCOMPLETE: (i32, i32) = (-1, -1);
        let bytes = read_written_entries(index, OFFSET_ENTRY)?;
        let entries = bytes.chunks(usize_of(OFFSET_ENTRY)).zip(0..);
        let entries = entries.map(|(entry, slot)| {
            let mut cursor = Cursor::whole(entry);
            let fields = cursor.i32().and_then(|offset| Ok((offset, cursor.i32()?)));
            let (relative_offset, position) = fields.unwrap_or(INCOMPLETE);
            OffsetEntry {
                offset: base.wrapping_add(relative_offset.into()),
                position,
                slot,
            }
        });
        let mut ahead: Vec<OffsetEntry> = entries.collect();
        ahead.sort_unstable_by_key(|entry| Reverse(entry.position));
        Ok(Self {
            ahead,
            written_bytes: u64_of(bytes.len()),
            ..Self::default()
        })
    }

    /// Takes the intact batch at `position` into account. Up to 0.10, an entry holds the batch's
    /// first offset. Later releases store the last offset of the append, which may span several
    /// batches.
    #[inline]
    pub fn observe(&mut self, position: u64, first: i64, last: i64) {
        let position = long_of(position);
        while let Some(entry) = (self.ahead).pop_if(|entry| i64::from(entry.position) <= position) {
            if i64::from(entry.position) < position || entry.offset < first {
                self.wrong.push(entry);
            } else if entry.offset != first && entry.offset != last {
                self.pending.push(Reverse(entry));
            }
        }
        while let Some(&Reverse(entry)) = self.pending.peek()
            && entry.offset <= last
        {
            self.pending.pop();
            self.wrong.extend((entry.offset != last).then_some(entry));
        }
    }

    /// Completes the comparison, and checks the other indexes. `last_offset` is that of the
    /// segment, if it is undamaged.
    pub fn finish(
        mut self,
        files: &IndexFiles,
        base: i64,
        last_offset: Option<i64>,
    ) -> Result<IndexReport, ReadError> {
        self.wrong.append(&mut self.ahead);
        self.wrong.extend(self.pending.iter().map(|entry| entry.0));
        self.wrong.sort_unstable_by_key(|entry| entry.slot);
        let wrong = self.wrong.iter().map(|entry| {
            let at = u64::from(entry.slot).saturating_mul(OFFSET_ENTRY);
            WrongEntry {
                at,
                length: self.written_bytes.saturating_sub(at).min(OFFSET_ENTRY),
                kind: EntryKind::Offset {
                    offset: entry.offset,
                    position: entry.position,
                },
            }
        });
        let size = files.offsets.as_ref().map(|index| index.size());
        let mut report = IndexReport {
            entries: self.written_bytes.div_ceil(OFFSET_ENTRY),
            wrong: wrong.collect(),
            leads_to_every_batch: self.wrong.is_empty() && size == Some(self.written_bytes),
        };
        report.check_times(&read_written_entries(files.times.as_ref(), TIME_ENTRY)?);
        if let Some(index) = &files.transactions {
            report.check_transactions(&read_small_file(&**index)?, base, last_offset);
        }
        Ok(report)
    }
}

impl IndexReport {
    /// Counts the entries of `size` bytes, and lists those that `judge` gives a kind.
    fn check(
        &mut self,
        bytes: &[u8],
        size: u64,
        mut judge: impl FnMut(&[u8]) -> Option<EntryKind>,
    ) {
        for (entry, slot) in bytes.chunks(usize_of(size)).zip(0u64..) {
            self.entries = self.entries.saturating_add(1);
            if let Some(kind) = judge(entry) {
                self.wrong.push(WrongEntry {
                    at: slot.saturating_mul(size),
                    length: u64_of(entry.len()),
                    kind,
                });
            }
        }
    }

    /// Checks that the timestamps increase, and that the offsets do not decrease.
    fn check_times(&mut self, bytes: &[u8]) {
        let mut previous = (i64::MIN, i32::MIN);
        self.check(bytes, TIME_ENTRY, |entry| {
            let mut cursor = Cursor::whole(entry);
            match cursor.i64().and_then(|time| Ok((time, cursor.i32()?))) {
                Ok(own) if own.0 > previous.0 && own.1 >= previous.1 => previous = own,
                _ => return Some(EntryKind::Time),
            }
            None
        });
    }

    /// Checks that each transaction ends in the segment, and not before it begins. Its last stable
    /// offset has no such bound, because a follower computes it after an append of many batches.
    fn check_transactions(&mut self, bytes: &[u8], base: i64, last_offset: Option<i64>) {
        let markers = base..=last_offset.unwrap_or(i64::MAX);
        self.check(bytes, ABORTED_TXN, |entry| {
            let is_valid = aborted_txn(&mut Cursor::whole(entry), &mut ()).is_ok_and(|txn| {
                txn.version == 0
                    && markers.contains(&txn.last_offset)
                    && (0..=txn.last_offset).contains(&txn.first_offset)
            });
            (!is_valid).then_some(EntryKind::Transaction)
        });
    }
}

/// Reads an index up to its first entry of only zeros, which begins the unused space. That is
/// 10 MiB for each active segment, so the reads begin small.
fn read_written_entries(
    index: Option<&Rc<dyn ReadAt>>,
    entry_size: u64,
) -> Result<Vec<u8>, ReadError> {
    const FIRST_READ_ENTRIES: u64 = 256;
    let mut bytes = Vec::new();
    let mut wanted = entry_size.saturating_mul(FIRST_READ_ENTRIES);
    while let Some(index) = index
        && u64_of(bytes.len()) < index.size().min(MAX_SMALL_FILE_BYTES)
    {
        let mut more = read_at_most(&**index, u64_of(bytes.len()), wanted)?;
        let mut entries = more.chunks(usize_of(entry_size));
        let unused = entries.position(|entry| entry.iter().rev().all(|byte| *byte == 0));
        if let Some(slot) = unused {
            more.truncate(slot.saturating_mul(usize_of(entry_size)));
        }
        bytes.append(&mut more);
        if unused.is_some() {
            break;
        }
        wanted = wanted.saturating_mul(2);
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::format::index::AbortedTxn;

    fn file(bytes: Vec<u8>) -> Option<Rc<dyn ReadAt>> {
        Some(Rc::new(bytes))
    }

    #[test]
    fn an_index_is_read_to_the_end_of_its_last_written_entry() {
        for (size, written, expected) in [(80, 0, 0), (80, 9, 16), (11, 9, 11), (9000, 5000, 5000)]
        {
            let mut index = vec![0u8; size];
            index[..written].fill(1);
            let read = read_written_entries(file(index.clone()).as_ref(), 8).unwrap();
            assert_eq!(read, index[..expected]);
        }
    }

    #[test]
    fn an_offset_entry_must_lead_to_a_batch_of_its_append() {
        let is_wrong = |entry: [i32; 2]| {
            let index = file(entry.map(i32::to_be_bytes).concat());
            let mut comparison = OffsetIndexComparison::new(index.as_ref(), 0).unwrap();
            for number in 0..3 {
                comparison.observe(number as u64 * 100, number * 5, number * 5 + 4);
            }
            let report = comparison.finish(&IndexFiles::default(), 0, None).unwrap();
            !report.wrong.is_empty()
        };
        assert_eq!([[5, 100], [9, 100], [14, 100]].map(is_wrong), [false; 3]);
        let wrong = [[4, -1], [4, 100], [7, 100], [9, 101], [15, 100], [19, 300]];
        assert_eq!(wrong.map(is_wrong), [true; 6]);
    }

    #[test]
    fn a_transaction_entry_must_end_in_its_segment() {
        let wrong_slots = |entries: &[[i64; 3]]| {
            let encode = |&[first_offset, last_offset, last_stable_offset]: &[i64; 3]| {
                let txn = AbortedTxn {
                    version: 0,
                    producer_id: 1,
                    first_offset,
                    last_offset,
                    last_stable_offset,
                };
                txn.bytes()
            };
            let mut report = IndexReport::default();
            report.check_transactions(
                &Vec::from_iter(entries.iter().flat_map(encode)),
                10,
                Some(99),
            );
            Vec::from_iter(report.wrong.iter().map(|entry| entry.at / ABORTED_TXN))
        };
        assert_eq!(wrong_slots(&[[5, 20, 8], [8, 30, 31]]), [0u64; 0]);
        assert_eq!(wrong_slots(&[[20, 21, 34], [22, 23, 34]]), [0u64; 0]);
        let outside = [[5, 9, 10], [5, 100, 101], [21, 20, 21], [-5, 20, 21]];
        assert_eq!(wrong_slots(&outside), [0, 1, 2, 3]);
    }
}
