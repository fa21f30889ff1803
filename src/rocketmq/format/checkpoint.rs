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

use crate::decode::{Cursor, CursorError, Fields, Value};

/// The size of the checkpoint file: one page (`MappedFile.OS_PAGE_SIZE`).
pub const FILE_SIZE: u64 = 4096;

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
    let mut long = |name, is_time: bool| {
        let at = cursor.pos();
        let value = cursor.i64()?;
        fields.field(name, at, 8, || {
            if is_time {
                Value::Time(value)
            } else {
                Value::Int(value)
            }
        });
        Ok::<i64, CursorError>(value)
    };
    Ok(Checkpoint {
        physic_msg_timestamp: long("physicMsgTimestamp", true)?,
        logics_msg_timestamp: long("logicsMsgTimestamp", true)?,
        index_msg_timestamp: long("indexMsgTimestamp", true)?,
        master_flushed_offset: long("masterFlushedOffset", false)?,
        confirm_phy_offset: long("confirmPhyOffset", false)?,
        logics_physical_offset: long("logicsPhysicalOffset", false)?,
    })
}

impl Checkpoint {
    /// Returns the earlier of the checkpoint's commit log and consume queue timestamps, minus three
    /// seconds (`getMinTimestamp`).
    pub fn min_timestamp(&self) -> i64 {
        self.physic_msg_timestamp
            .min(self.logics_msg_timestamp)
            .wrapping_sub(3000)
            .max(0)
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

#[doc(hidden)]
pub use crate::rocketmq::compat::format_checkpoint::*;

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
