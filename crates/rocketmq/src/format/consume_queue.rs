//! A consume queue entry, which the broker calls a unit, locates one message in the commit log. 20
//! bytes, big-endian; entry *n* is at byte 20 *n*.
//!
//! | offset | size | field | meaning |
//! |---|---|---|---|
//! | 0 | 8 | offset | physical offset of the message |
//! | 8 | 4 | size | its total size |
//! | 12 | 8 | tagsCode | hash of the tag; for a delayed message the time it is due |
//!
//! An all-zero entry is unwritten. If a queue starts in the middle of its first file, the broker
//! pads the front of that file with `(0, 2147483647, 0)` entries. Source: `ConsumeQueue` (4.9),
//! `CQ_STORE_UNIT_SIZE`.

use serde::{Deserialize, Serialize};
use storescope_bytes::decode::{Cursor, CursorError, Fields, Value};

/// The size of a consume queue entry in bytes.
pub const UNIT: i32 = 20;
/// The size of a consume queue entry in bytes, as a `u64`.
pub const UNIT_U64: u64 = 20;
/// [`UNIT`] as the length of an array.
pub const UNIT_BYTES: usize = 20;

/// A consume queue entry: the commit log offset, size and tag hash of one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unit {
    pub offset: i64,
    pub size: i32,
    pub tags_code: i64,
}

impl Unit {
    /// The padding entry for queue offsets before a queue's first message.
    pub const BLANK: Self = Self {
        offset: 0,
        size: i32::MAX,
        tags_code: 0,
    };

    /// Serializes the entry in its file format.
    pub fn to_bytes(self) -> [u8; 20] {
        let mut bytes = [0; 20];
        let (offset, rest) = bytes.split_at_mut(8);
        let (size, tags_code) = rest.split_at_mut(4);
        offset.copy_from_slice(&self.offset.to_be_bytes());
        size.copy_from_slice(&self.size.to_be_bytes());
        tags_code.copy_from_slice(&self.tags_code.to_be_bytes());
        bytes
    }

    /// Returns true if the entry's offset is not negative and its size is positive. The broker
    /// stops reading a queue at the first invalid entry.
    #[inline]
    pub fn is_valid(self) -> bool {
        self.offset >= 0 && self.size > 0
    }

    /// Returns the commit log offset at which the entry's message ends.
    #[inline]
    pub fn end(self) -> i64 {
        self.offset.wrapping_add(i64::from(self.size))
    }
}

/// Parses one consume queue entry and reports each field to `fields`.
#[inline]
pub fn parse_queue_entry(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
) -> Result<Unit, CursorError> {
    let at = cursor.pos();
    let offset = cursor.i64()?;
    fields.field("offset", at, 8, || Value::Int(offset));
    let at = cursor.pos();
    let size = cursor.i32()?;
    fields.field("size", at, 4, || Value::Int(i64::from(size)));
    let at = cursor.pos();
    let tags_code = cursor.i64()?;
    fields.field("tagsCode", at, 8, || Value::Int(tags_code));
    Ok(Unit {
        offset,
        size,
        tags_code,
    })
}
