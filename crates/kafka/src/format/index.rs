//! The entries of a segment's three index files. Offset and time indexes are memory-mapped at their
//! full size, so they end in zeros until they are trimmed.
//!
//! | file | entry |
//! |---|---|
//! | `.index` | 4 relativeOffset, 4 position |
//! | `.timeindex` | 8 timestamp, 4 relativeOffset |
//! | `.txnindex` | 2 version, 8 producerId, 8 firstOffset, 8 lastOffset, 8 lastStableOffset; not mapped |

use storescope_bytes::decode::field_names;
use storescope_bytes::decode::{Cursor, CursorError, Fields, Value};

/// The size of an offset index entry.
pub const OFFSET_ENTRY: u64 = 8;
/// The size of a time index entry.
pub const TIME_ENTRY: u64 = 12;
/// The size of a transaction index entry.
pub const ABORTED_TXN: u64 = 34;

/// An entry of the transaction index: an aborted transaction's producer and offset range, and the
/// last stable offset at the abort.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AbortedTxn {
    pub version: i16,
    pub producer_id: i64,
    pub first_offset: i64,
    pub last_offset: i64,
    pub last_stable_offset: i64,
}

impl AbortedTxn {
    /// Encodes the entry.
    pub fn bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(34);
        bytes.extend_from_slice(&self.version.to_be_bytes());
        for field in [
            self.producer_id,
            self.first_offset,
            self.last_offset,
            self.last_stable_offset,
        ] {
            bytes.extend_from_slice(&field.to_be_bytes());
        }
        bytes
    }
}

impl AbortedTxn {
    /// Returns the version as `AbortedTxn.version()` reads it. Two bytes are written, but releases
    /// before 4.4 read only the first.
    pub fn version_read(&self, first_byte_only: bool) -> i16 {
        let [first, _] = self.version.to_be_bytes();
        if first_byte_only {
            i16::from(first.cast_signed())
        } else {
            self.version
        }
    }
}

/// Decodes a transaction index entry and reports each field's name, position and value to the
/// visitor `fields`.
pub fn aborted_txn(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
) -> Result<AbortedTxn, CursorError> {
    let version = cursor.i16()?;
    fields.field("version", 0, 2, || Value::Int(version.into()));
    let producer_id = cursor.i64()?;
    fields.field("producerId", 2, 8, || Value::Int(producer_id));
    let first_offset = cursor.i64()?;
    fields.field("firstOffset", 10, 8, || Value::Int(first_offset));
    let last_offset = cursor.i64()?;
    fields.field("lastOffset", 18, 8, || Value::Int(last_offset));
    let last_stable_offset = cursor.i64()?;
    fields.field("lastStableOffset", 26, 8, || Value::Int(last_stable_offset));
    Ok(AbortedTxn {
        version,
        producer_id,
        first_offset,
        last_offset,
        last_stable_offset,
    })
}

/// Reads an offset index entry and reports each field's name, position and value to the visitor
/// `fields`.
pub fn offset_entry(cursor: &mut Cursor<'_>, fields: &mut impl Fields) -> Result<(), CursorError> {
    let relative = cursor.i32()?;
    fields.field("relativeOffset", 0, 4, || Value::Int(relative.into()));
    let position = cursor.i32()?;
    fields.field("position", 4, 4, || Value::Int(position.into()));
    Ok(())
}

/// Reads a time index entry and reports each field's name, position and value to the visitor
/// `fields`.
pub fn time_entry(cursor: &mut Cursor<'_>, fields: &mut impl Fields) -> Result<(), CursorError> {
    let timestamp = cursor.i64()?;
    fields.field(field_names::TIMESTAMP, 0, 8, || Value::Time(timestamp));
    let relative = cursor.i32()?;
    fields.field("relativeOffset", 8, 4, || Value::Int(relative.into()));
    Ok(())
}
