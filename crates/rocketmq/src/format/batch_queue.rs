//! An entry (unit) of a batch consume queue, which locates a batch of messages in the commit log.
//! 46 bytes, big-endian.
//!
//! | offset | size | field | meaning |
//! |---|---|---|---|
//! | 0 | 8 | offset | physical offset of the batch |
//! | 8 | 4 | size | its total size |
//! | 12 | 8 | tagsCode | hash of the tag |
//! | 20 | 8 | storeTime | |
//! | 28 | 8 | msgBaseOffset | queue offset of its first message |
//! | 36 | 2 | batchSize | number of messages in the batch |
//! | 38 | 4 | compactedOffset | |
//! | 42 | 4 | reserved | |
//!
//! An entry counts as written if and only if offset ≥ 0, size > 0, msgBaseOffset ≥ 0 and
//! batchSize > 0. Source: `BatchConsumeQueue` (5.0), `CQ_STORE_UNIT_SIZE`.

use super::field::{read_int, read_long, read_short, read_timestamp};
use storescope_bytes::decode::{Cursor, CursorError, Fields};

/// The size of an entry in bytes.
pub const UNIT: usize = 46;

/// The fields of a batch consume queue entry that recovery uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BatchUnit {
    pub offset: i64,
    pub size: i32,
    pub msg_base_offset: i64,
    pub batch_size: i16,
}

impl BatchUnit {
    /// Returns true if the broker treats this entry as written.
    pub fn is_written(self) -> bool {
        self.offset >= 0 && self.size > 0 && self.msg_base_offset >= 0 && self.batch_size > 0
    }
}

/// Parses one batch queue entry and reports each field to `fields`.
pub fn parse_batch_queue_entry(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
) -> Result<BatchUnit, CursorError> {
    let offset = read_long(cursor, fields, "offset")?;
    let size = read_int(cursor, fields, "size")?;
    read_long(cursor, fields, "tagsCode")?;
    read_timestamp(cursor, fields, "storeTime")?;
    let msg_base_offset = read_long(cursor, fields, "msgBaseOffset")?;
    let batch_size = read_short(cursor, fields, "batchSize")?;
    read_int(cursor, fields, "compactedOffset")?;
    read_int(cursor, fields, "reserved")?;
    Ok(BatchUnit {
        offset,
        size,
        msg_base_offset,
        batch_size,
    })
}
