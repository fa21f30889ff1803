//! An entry of a DLedger log: a header, followed by a commit log record as its body. Big-endian.
//!
//! | offset | size | field | meaning |
//! |---|---|---|---|
//! | 0 | 4 | magic | 1; −1 fills the end of a file |
//! | 4 | 4 | size | header and body together |
//! | 8 | 8 | index | sequence number in the log |
//! | 16 | 8 | term | Raft term of the leader that wrote it |
//! | 24 | 8 | pos | log offset of this entry |
//! | 32 | 4 | channel | |
//! | 36 | 4 | chainCrc | |
//! | 40 | 4 | bodyCrc | |
//! | 44 | 4 | bodySize | |
//! | 48 | n | body | |
//!
//! DLedger's index has a 32-byte unit per entry, which repeats magic, pos, size, index and term, in
//! that order.
//!
//! Source: `DLedgerEntryCoder`, `DLedgerEntry` (0.3.3).

use super::field::{read_hex, read_int, read_long};
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::decode::{Cursor, CursorError, Fields};

/// The size of an entry header in bytes.
pub const HEADER: usize = 48;
pub const BODY_AT: u64 = 48;
pub const MAGIC: i32 = 1;
pub const FILLER_MAGIC: i32 = -1;
pub const UNIT: i32 = 32;

/// The name of the subdirectory of a DLedger node's directory that holds the log's data files.
pub const DATA: &str = "data";
pub const INDEX: &str = "index";
pub const CHECKPOINT: &str = "checkpoint";

/// The header of a DLedger log entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EntryHeader {
    pub magic: i32,
    pub size: i32,
    pub index: i64,
    pub term: i64,
    pub pos: i64,
    pub body_size: i32,
}

impl EntryHeader {
    /// Returns the size of header and body together, or `None` if the magic or the size is invalid.
    pub fn total_size(self) -> Option<u64> {
        let size = u64::try_from(self.size).ok()?;
        (self.magic == MAGIC && usize_of(size) > HEADER).then_some(size)
    }

    /// Returns true if the size field equals the header size plus the body size.
    pub fn has_consistent_size(self) -> bool {
        let body = u64::try_from(self.body_size);
        body.is_ok_and(|body| u64::try_from(self.size) == Ok(body.saturating_add(BODY_AT)))
    }

    /// Serializes the 32-byte record (unit) that DLedger's index holds for this entry.
    pub fn unit(self) -> Vec<u8> {
        let parts: [&[u8]; 5] = [
            &self.magic.to_be_bytes(),
            &self.pos.to_be_bytes(),
            &self.size.to_be_bytes(),
            &self.index.to_be_bytes(),
            &self.term.to_be_bytes(),
        ];
        parts.concat()
    }
}

/// Returns the log offset at which an entry ends, according to its 32-byte record (unit) in
/// DLedger's index.
pub fn entry_end_from_index_record(unit: &[u8]) -> Result<i64, CursorError> {
    let mut cursor = Cursor::whole(unit);
    cursor.take(4)?;
    Ok(cursor.i64()?.wrapping_add(cursor.i32()?.into()))
}

/// Returns the valid DLedger entry header at the start of `bytes`, if any. A plain commit log
/// record never passes this check, so a scanner that skips the header cannot skip part of a
/// message.
pub fn parse_valid_entry_header(bytes: &[u8]) -> Option<EntryHeader> {
    let found = parse_entry_header(&mut Cursor::whole(bytes), &mut ()).ok();
    found.filter(|entry| entry.magic == MAGIC && entry.has_consistent_size())
}

/// Returns true if `bytes` begin with the end-of-file filler. `left` is the number of bytes that
/// remain in the file.
pub fn is_filler(bytes: &[u8], left: u64) -> bool {
    let mut cursor = Cursor::whole(bytes);
    cursor.i32() == Ok(FILLER_MAGIC)
        && cursor
            .i32()
            .is_ok_and(|size| u64::try_from(size) == Ok(left))
}

/// Returns how many bytes at the start of `bytes` belong to DLedger and not to a message: an entry
/// header whose `pos` equals `offset`, or the padding at the end of a file.
pub fn header_or_padding_len(bytes: &[u8], offset: i64, left: u64) -> Option<u64> {
    match parse_valid_entry_header(bytes) {
        Some(entry) => (entry.pos == offset).then_some(BODY_AT),
        None => is_filler(bytes, left).then_some(left),
    }
}

/// Parses an entry header without validating it, and reports each field to `fields`.
pub fn parse_entry_header(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
) -> Result<EntryHeader, CursorError> {
    let magic = read_int(cursor, fields, "magic")?;
    let size = read_int(cursor, fields, "size")?;
    let index = read_long(cursor, fields, "index")?;
    let term = read_long(cursor, fields, "term")?;
    let pos = read_long(cursor, fields, "pos")?;
    for name in ["channel", "chainCrc", "bodyCrc"] {
        read_hex(cursor, fields, name)?;
    }
    let body_size = read_int(cursor, fields, "bodySize")?;
    Ok(EntryHeader {
        magic,
        size,
        index,
        term,
        pos,
        body_size,
    })
}
