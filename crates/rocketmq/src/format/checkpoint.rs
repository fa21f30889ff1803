//! The `checkpoint` file records the store time up to which data is known to be flushed. It is one
//! page long and holds big-endian longs: three in 4.9, six in 5.5.
//!
//! | offset | size | field | meaning |
//! |---|---|---|---|
//! | 0 | 8 | physicMsgTimestamp | commit log |
//! | 8 | 8 | logicsMsgTimestamp | consume queues |
//! | 16 | 8 | indexMsgTimestamp | index files that are full |
//! | 24 | 8 | masterFlushedOffset | 5.x |
//! | 32 | 8 | confirmPhyOffset | 5.1.1: start offset of the last valid message |
//! | 40 | 8 | logicsPhysicalOffset | 5.5: offset of the last message whose queue entry is flushed |
//!
//! A shorter file is extended with zeros when the broker maps it. Source: `StoreCheckpoint`.

use super::field::{read_long, read_timestamp};
use storescope_bytes::decode::{Cursor, CursorError, Fields};

/// The size of the checkpoint file: one page (`MappedFile.OS_PAGE_SIZE`).
pub const FILE_SIZE: u64 = 4096;

/// The size of each field.
pub(crate) const FIELD_LEN: u64 = 8;
/// The position of `indexMsgTimestamp`.
pub(crate) const INDEX_TIMESTAMP_AT: u64 = 16;
/// The number of fields up to and including `masterFlushedOffset`.
pub(crate) const FIELDS_WITH_MASTER_OFFSET: usize = 4;
/// The number of fields up to and including `confirmPhyOffset`.
pub(crate) const FIELDS_WITH_CONFIRM_OFFSET: usize = 5;
/// The number of fields up to and including `logicsPhysicalOffset`, which is the last.
pub(crate) const FIELDS_WITH_LOGICS_OFFSET: usize = 6;

/// The fields of the `checkpoint` file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Checkpoint {
    pub physic_msg_timestamp: i64,
    pub logics_msg_timestamp: i64,
    pub index_msg_timestamp: i64,
    pub master_flushed_offset: i64,
    pub confirm_phy_offset: i64,
    pub logics_physical_offset: i64,
}

/// Parses the checkpoint and reports each field to `fields`.
pub fn parse_checkpoint(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
) -> Result<Checkpoint, CursorError> {
    Ok(Checkpoint {
        physic_msg_timestamp: read_timestamp(cursor, fields, "physicMsgTimestamp")?,
        logics_msg_timestamp: read_timestamp(cursor, fields, "logicsMsgTimestamp")?,
        index_msg_timestamp: read_timestamp(cursor, fields, "indexMsgTimestamp")?,
        master_flushed_offset: read_long(cursor, fields, "masterFlushedOffset")?,
        confirm_phy_offset: read_long(cursor, fields, "confirmPhyOffset")?,
        logics_physical_offset: read_long(cursor, fields, "logicsPhysicalOffset")?,
    })
}

impl Checkpoint {
    /// Returns the earlier of the checkpoint's commit log and consume queue timestamps, minus three
    /// seconds (`getMinTimestamp`).
    pub fn min_timestamp(&self) -> i64 {
        self.flushed_timestamp().wrapping_sub(3000).max(0)
    }

    /// Returns the time by which both the commit log and the consume queues were flushed.
    pub(crate) fn flushed_timestamp(&self) -> i64 {
        self.physic_msg_timestamp.min(self.logics_msg_timestamp)
    }

    /// Returns the earlier of [`Self::min_timestamp`] and the index timestamp
    /// (`getMinTimestampIndex`).
    pub fn min_timestamp_index(&self) -> i64 {
        self.min_timestamp().min(self.index_msg_timestamp)
    }

    /// Serializes the first `longs` fields. The number of fields depends on the release.
    pub fn to_bytes(self, longs: usize) -> Vec<u8> {
        [
            self.physic_msg_timestamp,
            self.logics_msg_timestamp,
            self.index_msg_timestamp,
            self.master_flushed_offset,
            self.confirm_phy_offset,
            self.logics_physical_offset,
        ]
        .iter()
        .take(longs)
        .flat_map(|long| long.to_be_bytes())
        .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_limit_is_three_seconds_before_the_earlier_time_and_never_negative() {
        let mut checkpoint = Checkpoint {
            physic_msg_timestamp: 10_000,
            logics_msg_timestamp: 9_000,
            index_msg_timestamp: 5_000,
            ..Checkpoint::default()
        };
        assert_eq!(checkpoint.min_timestamp(), 6_000);
        assert_eq!(checkpoint.min_timestamp_index(), 5_000);
        checkpoint.logics_msg_timestamp = 10;
        assert_eq!(checkpoint.min_timestamp(), 0);
    }
}
