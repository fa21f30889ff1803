//! A producer snapshot (`N.snapshot`), which holds a partition's producer state at offset N.
//!
//! | at | bytes | field | |
//! |---|---|---|---|
//! | 0 | 2 | version | 1 |
//! | 2 | 4 | crc | CRC-32C of everything after it |
//! | 6 | 4 | count | entries that follow |
//! | | 46 each | producerId 8, epoch 2, lastSequence 4, lastOffset 8, offsetDelta 4, timestamp 8, coordinatorEpoch 4, currentTxnFirstOffset 8 | |

use storescope_bytes::decode::field_names;
use storescope_bytes::decode::{Cursor, CursorError, Fields, Value, num};

/// The reason why a snapshot is corrupt. The broker deletes such a file and loads the previous
/// snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SnapshotError {
    Cut,
    Version { found: i16 },
    Crc { stored: u32, computed: u32 },
}

/// The state of one producer in a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SnapshotEntry {
    pub producer_id: i64,
    pub epoch: i16,
    pub last_sequence: i32,
    pub last_offset: i64,
    pub offset_delta: i32,
    pub timestamp: i64,
    pub coordinator_epoch: i32,
    /// The first offset of the open transaction, or a negative value if there is none.
    pub current_txn_first_offset: i64,
}

/// Decodes a snapshot and verifies its version and checksum.
pub fn read(bytes: &[u8]) -> Result<Vec<SnapshotEntry>, SnapshotError> {
    let mut cursor = Cursor::whole(bytes);
    let (version, stored, entries) =
        read_fields(&mut cursor, &mut ()).map_err(|_| SnapshotError::Cut)?;
    if version != 1 {
        return Err(SnapshotError::Version { found: version });
    }
    let computed = crc32c::crc32c(bytes.get(6..).unwrap_or(&[]));
    if stored != computed {
        return Err(SnapshotError::Crc { stored, computed });
    }
    Ok(entries)
}

/// Decodes the version, checksum and entries without verifying them. A negative count is reported
/// as a truncated file.
pub fn read_fields(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
) -> Result<(i16, u32, Vec<SnapshotEntry>), CursorError> {
    let version = cursor.i16()?;
    fields.field("version", 0, 2, || Value::Int(version.into()));
    let crc = num::u32_bits(cursor.i32()?);
    fields.field("crc", 2, 4, || Value::Hex(crc));
    let count = cursor.i32()?;
    fields.field("count", 6, 4, || Value::Int(count.into()));
    let count = usize::try_from(count).map_err(|_| CursorError::Underflow { need: 1, left: 0 })?;
    let mut entries = Vec::new();
    for _ in 0..count {
        entries.push(read_entry(cursor, fields)?);
    }
    Ok((version, crc, entries))
}

/// Parses one producer's entry and reports each field to `fields`.
fn read_entry(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
) -> Result<SnapshotEntry, CursorError> {
    let mut position = cursor.pos();
    let entry = SnapshotEntry {
        producer_id: cursor.i64()?,
        epoch: cursor.i16()?,
        last_sequence: cursor.i32()?,
        last_offset: cursor.i64()?,
        offset_delta: cursor.i32()?,
        timestamp: cursor.i64()?,
        coordinator_epoch: cursor.i32()?,
        current_txn_first_offset: cursor.i64()?,
    };
    let mut visit = |name, size, value: Value| {
        fields.field(name, position, size, || value);
        position = position.saturating_add(size);
    };
    visit("producerId", 8, Value::Int(entry.producer_id));
    visit("epoch", 2, Value::Int(entry.epoch.into()));
    visit("lastSequence", 4, Value::Int(entry.last_sequence.into()));
    visit("lastOffset", 8, Value::Int(entry.last_offset));
    visit("offsetDelta", 4, Value::Int(entry.offset_delta.into()));
    visit(field_names::TIMESTAMP, 8, Value::Time(entry.timestamp));
    visit(
        "coordinatorEpoch",
        4,
        Value::Int(entry.coordinator_epoch.into()),
    );
    visit(
        "currentTxnFirstOffset",
        8,
        Value::Int(entry.current_txn_first_offset),
    );
    Ok(entry)
}

/// Encodes a snapshot with the entries in the given order.
pub fn write(entries: &[SnapshotEntry]) -> Vec<u8> {
    let mut body = Vec::new();
    let count = i32::try_from(entries.len()).unwrap_or(i32::MAX);
    body.extend_from_slice(&count.to_be_bytes());
    for entry in entries {
        body.extend_from_slice(&entry.producer_id.to_be_bytes());
        body.extend_from_slice(&entry.epoch.to_be_bytes());
        body.extend_from_slice(&entry.last_sequence.to_be_bytes());
        body.extend_from_slice(&entry.last_offset.to_be_bytes());
        body.extend_from_slice(&entry.offset_delta.to_be_bytes());
        body.extend_from_slice(&entry.timestamp.to_be_bytes());
        body.extend_from_slice(&entry.coordinator_epoch.to_be_bytes());
        body.extend_from_slice(&entry.current_txn_first_offset.to_be_bytes());
    }
    let mut bytes = Vec::with_capacity(body.len().saturating_add(6));
    bytes.extend_from_slice(&1i16.to_be_bytes());
    bytes.extend_from_slice(&crc32c::crc32c(&body).to_be_bytes());
    bytes.extend_from_slice(&body);
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_snapshot_round_trips_and_corruption_is_detected() {
        let entry = SnapshotEntry {
            producer_id: 4001,
            epoch: 2,
            last_sequence: 7,
            last_offset: 99,
            offset_delta: 3,
            timestamp: 1_700_000_000_000,
            coordinator_epoch: -1,
            current_txn_first_offset: -1,
        };
        let mut bytes = write(&[entry]);
        assert_eq!(read(&bytes), Ok(vec![entry]));
        bytes[20] ^= 1;
        assert!(matches!(read(&bytes), Err(SnapshotError::Crc { .. })));
        assert_eq!(read(&bytes[..9]), Err(SnapshotError::Cut));
    }
}
