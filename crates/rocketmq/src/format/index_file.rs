//! An index file: a hash table from `topic#key` to physical offsets. Big-endian.
//!
//! | offset | size | field | meaning |
//! |---|---|---|---|
//! | 0 | 8 | beginTimestamp | store time of the first message |
//! | 8 | 8 | endTimestamp | store time of the last one |
//! | 16 | 8 | beginPhyOffset | |
//! | 24 | 8 | endPhyOffset | |
//! | 32 | 4 | hashSlotCount | slots in use |
//! | 36 | 4 | indexCount | the next entry's number; the first entry is number 1 |
//! | 40 | 4 × slots | slot | number of the newest entry with that hash, 0 none |
//! | 40 + 4 × slots | 20 × entries | entry | keyHash 4, phyOffset 8, timeDiff 4 (seconds since beginTimestamp), prevIndex 4 |
//!
//! Entry 0 is never used. The file does not record its slot and entry counts; they come from the
//! broker's settings. Source: `IndexHeader`, `IndexFile` (4.9).

use super::field::{read_int, read_long, read_timestamp};
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::decode::{Cursor, CursorError, Fields, Value};
use storescope_bytes::store::{ReadAt, ReadError, StorePath};

pub const HEADER: u64 = 40;
pub const SLOT: u64 = 4;
pub const ENTRY: u64 = 20;

/// Returns the file position of a hash slot.
pub fn slot_at(slot: i32) -> u64 {
    HEADER.saturating_add(pos_of(i64::from(slot)).saturating_mul(SLOT))
}

/// Returns the file position of entry `number` in a file with `slots` hash slots.
pub fn entry_at(slots: i32, number: i64) -> u64 {
    slot_at(slots).saturating_add(pos_of(number).saturating_mul(ENTRY))
}

/// The header of an index file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct IndexHeader {
    pub begin_timestamp: i64,
    pub end_timestamp: i64,
    pub begin_phy_offset: i64,
    pub end_phy_offset: i64,
    pub hash_slot_count: i32,
    pub index_count: i32,
}

/// Parses an index file header and reports each field to `fields`.
pub fn parse_header(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
) -> Result<IndexHeader, CursorError> {
    Ok(IndexHeader {
        begin_timestamp: read_timestamp(cursor, fields, "beginTimestamp")?,
        end_timestamp: read_timestamp(cursor, fields, "endTimestamp")?,
        begin_phy_offset: read_long(cursor, fields, "beginPhyOffset")?,
        end_phy_offset: read_long(cursor, fields, "endPhyOffset")?,
        hash_slot_count: read_int(cursor, fields, "hashSlotCount")?,
        index_count: read_int(cursor, fields, "indexCount")?,
    })
}

/// Reads only the header of an index file, or returns `None` if the file is too short. Reading
/// further can be expensive: an index file that the simulation rebuilt would then generate all its
/// entries.
pub fn read_header(path: &StorePath, file: &dyn ReadAt) -> Result<Option<IndexHeader>, ReadError> {
    if file.size() < HEADER {
        return Ok(None);
    }
    let mut bytes = [0; 40];
    file.read_exact_at(0, &mut bytes)
        .map_err(|error| error.in_file(path.as_str()))?;
    Ok(parse_header(&mut Cursor::whole(&bytes), &mut ()).ok())
}

impl IndexHeader {
    /// Returns the number of entries in the file. Entry numbers start at 1.
    pub fn entries(&self) -> i64 {
        i64::from(self.index_count).saturating_sub(1).max(0)
    }

    /// Updates the header for one more entry. `opens_slot` is true if the entry is the first in its
    /// hash slot.
    pub fn count(&mut self, phy_offset: i64, store_timestamp: i64, opens_slot: bool) {
        if self.index_count <= 1 {
            self.begin_phy_offset = phy_offset;
            self.begin_timestamp = store_timestamp;
        }
        if opens_slot {
            self.hash_slot_count = self.hash_slot_count.wrapping_add(1);
        }
        self.index_count = self.index_count.wrapping_add(1);
        self.end_phy_offset = phy_offset;
        self.end_timestamp = store_timestamp;
    }

    /// Serializes the header in its file format.
    pub fn to_bytes(self) -> [u8; 40] {
        let mut bytes = [0; 40];
        let longs = [
            self.begin_timestamp,
            self.end_timestamp,
            self.begin_phy_offset,
            self.end_phy_offset,
        ];
        let (front, rest) = bytes.split_at_mut(32);
        for (into, long) in front.chunks_exact_mut(8).zip(longs) {
            into.copy_from_slice(&long.to_be_bytes());
        }
        let (slots, count) = rest.split_at_mut(4);
        slots.copy_from_slice(&self.hash_slot_count.to_be_bytes());
        count.copy_from_slice(&self.index_count.to_be_bytes());
        bytes
    }
}

/// An index file entry: a key hash, the offset of its message, and a link to the previous entry in
/// the same slot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct IndexEntry {
    pub key_hash: i32,
    pub phy_offset: i64,
    pub time_diff: i32,
    pub prev_index: i32,
}

/// Parses one index entry and reports each field to `fields`.
#[inline]
pub fn parse_entry(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
) -> Result<IndexEntry, CursorError> {
    let at = cursor.pos();
    let key_hash = cursor.i32()?;
    fields.field("keyHash", at, 4, || Value::Int(i64::from(key_hash)));
    let at = cursor.pos();
    let phy_offset = cursor.i64()?;
    fields.field("phyOffset", at, 8, || Value::Int(phy_offset));
    let at = cursor.pos();
    let time_diff = cursor.i32()?;
    fields.field("timeDiff", at, 4, || Value::Int(i64::from(time_diff)));
    let at = cursor.pos();
    let prev_index = cursor.i32()?;
    fields.field("prevIndex", at, 4, || Value::Int(i64::from(prev_index)));
    Ok(IndexEntry {
        key_hash,
        phy_offset,
        time_diff,
        prev_index,
    })
}

impl IndexEntry {
    /// Serializes the entry in its file format.
    pub fn to_bytes(self) -> [u8; 20] {
        let mut bytes = [0; 20];
        let (hash, rest) = bytes.split_at_mut(4);
        let (offset, rest) = rest.split_at_mut(8);
        let (time, prev) = rest.split_at_mut(4);
        hash.copy_from_slice(&self.key_hash.to_be_bytes());
        offset.copy_from_slice(&self.phy_offset.to_be_bytes());
        time.copy_from_slice(&self.time_diff.to_be_bytes());
        prev.copy_from_slice(&self.prev_index.to_be_bytes());
        bytes
    }
}

/// Converts a key's Java hash code to the hash stored in the index
/// (`IndexFile.indexKeyHashMethod`).
#[inline]
pub fn key_hash(java_hash: i32) -> i32 {
    java_hash.checked_abs().unwrap_or(0)
}
