//! Merges a column family's tables and write-ahead logs into one sorted sequence, with the latest
//! value of each key.

use super::DatabaseResult;
use super::table::{Table, TablePosition};
use super::write_ahead::Memtable;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::collections::btree_map::Range;
use std::iter::Peekable;
use std::rc::Rc;

/// A cursor over the live keys and values of a column family, in key order.
pub struct MergedEntries<'f> {
    memtable: &'f Memtable,
    next_in_memtable: Peekable<Range<'f, Vec<u8>, Option<Vec<u8>>>>,
    tables: &'f [Rc<Table>],
    /// The current entry of each table, ordered by key and then from the newest to the oldest.
    heads: BinaryHeap<Reverse<TableMergeHeapEntry>>,
    at: Vec<Option<TablePosition>>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct TableMergeHeapEntry {
    key: Vec<u8>,
    sequence: Reverse<u64>,
    table: usize,
}

impl<'f> MergedEntries<'f> {
    /// Creates a cursor at the first key that is not less than `key`.
    pub(super) fn seek(
        memtable: &'f Memtable,
        tables: &'f [Rc<Table>],
        key: &[u8],
    ) -> DatabaseResult<Self> {
        let mut entries = Self {
            memtable,
            next_in_memtable: memtable.keys.range(key.to_vec()..).peekable(),
            tables,
            heads: BinaryHeap::new(),
            at: Vec::with_capacity(tables.len()),
        };
        for (no, table) in tables.iter().enumerate() {
            let at = table.seek(key)?;
            entries.at.push(None);
            entries.set_position(no, table, at)?;
        }
        Ok(entries)
    }

    fn set_position(&mut self, no: usize, table: &Table, at: TablePosition) -> DatabaseResult<()> {
        if let Some(change) = table.change(&at)? {
            self.heads.push(Reverse(TableMergeHeapEntry {
                key: change.key.to_vec(),
                sequence: Reverse(change.sequence),
                table: no,
            }));
        }
        if let Some(place) = self.at.get_mut(no) {
            *place = Some(at);
        }
        Ok(())
    }

    /// Returns the next key and its value, or `None` at the end.
    pub fn next_entry(&mut self) -> DatabaseResult<Option<(Vec<u8>, Vec<u8>)>> {
        loop {
            let memtable_is_next = match (self.next_in_memtable.peek(), self.heads.peek()) {
                (None, None) => return Ok(None),
                (Some((memtable, _)), Some(Reverse(head))) => **memtable <= head.key,
                (memtable, _) => memtable.is_some(),
            };
            if memtable_is_next {
                let Some((key, value)) = self.next_in_memtable.next() else {
                    return Ok(None);
                };
                self.skip_key(key)?;
                if let Some(value) = value {
                    return Ok(Some((key.clone(), value.clone())));
                }
                continue;
            }
            if let Some(found) = self.next_in_tables()? {
                return Ok(Some(found));
            }
        }
    }

    /// Consumes the smallest remaining key in the SST files. Returns the key with its latest value,
    /// or `None` if the key is deleted.
    fn next_in_tables(&mut self) -> DatabaseResult<Option<(Vec<u8>, Vec<u8>)>> {
        let Some(Reverse(head)) = self.heads.peek() else {
            return Ok(None);
        };
        let (key, Reverse(sequence), no) = (head.key.clone(), head.sequence, head.table);
        let value = match (self.tables.get(no), self.at.get(no)) {
            (Some(table), Some(Some(at))) => table.change(at)?,
            _ => None,
        };
        let value = value.and_then(|change| change.value.map(<[u8]>::to_vec));
        let deleted = self.tables.iter().map(|table| table.deleted_at(&key)).max();
        let is_deleted = deleted.unwrap_or(0) > sequence || self.memtable.has_deleted(&key);
        self.skip_key(&key)?;
        Ok(value.filter(|_| !is_deleted).map(|value| (key, value)))
    }

    /// Advances all tables past every version of a key.
    fn skip_key(&mut self, key: &[u8]) -> DatabaseResult<()> {
        while let Some(Reverse(head)) = self.heads.peek() {
            if head.key != key {
                break;
            }
            let no = head.table;
            self.heads.pop();
            let tables = self.tables;
            let at = self.at.get_mut(no).and_then(Option::take);
            if let (Some(table), Some(at)) = (tables.get(no), at) {
                self.set_position(no, table, table.next(at)?)?;
            }
        }
        Ok(())
    }
}
