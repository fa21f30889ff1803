//! The records in a part of a log, as the timeline draws and counts them.
//!
//! A log is named by its partition's folder, and a commit log by the empty string. Its offsets are
//! those of the records in a partition, and those of the bytes in a commit log.

use super::loss_map::LossClass;
use crate::Location;
use crate::result::losses::Slot;
use serde::{Deserialize, Serialize};

/// The most records that a [`LogWindow`] holds. More would be narrower than two pixels.
pub const MAX_WINDOW_RECORDS: usize = 400;

/// A point in a log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LogPoint {
    Offset(i64),
    Byte(Location),
}

/// What identifies a message to a user.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageIdentity {
    pub topic: String,
    pub slot: Slot,
    pub key: Option<String>,
    /// True if the message has a key under which the broker indexes it.
    pub is_indexed: bool,
}

/// A message, a marker or some damaged bytes, at the offsets `from..to`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogRecord {
    pub from: i64,
    pub to: i64,
    /// The offsets of the batch that holds the record, or else the record's own.
    pub batch: (i64, i64),
    /// The bytes of that batch. It is `None` for a message that is known only from other files.
    pub place: Option<Location>,
    /// It is `None` for a marker, a filler and damaged bytes.
    pub message: Option<MessageIdentity>,
    pub time_ms: Option<i64>,
    pub is_intact: bool,
    pub loss: Option<LossClass>,
}

impl LogRecord {
    /// Describes offsets that hold no intact message.
    pub fn damaged(from: i64, to: i64, place: Option<Location>) -> Self {
        Self {
            from,
            to,
            batch: (from, to),
            place,
            message: None,
            time_ms: None,
            is_intact: false,
            loss: Some(LossClass::Destroyed),
        }
    }

    /// Describes an intact record, of which nothing else is known yet.
    pub fn intact(from: i64, to: i64, place: Location) -> Self {
        Self {
            is_intact: true,
            loss: None,
            ..Self::damaged(from, to, Some(place))
        }
    }

    /// Returns true if the record's batch contains the first byte of `location`.
    pub fn contains(&self, location: &Location) -> bool {
        self.place.as_ref().is_some_and(|place| {
            let bytes = place.offset..place.offset.saturating_add(place.length);
            place.file == location.file && bytes.contains(&location.offset)
        })
    }
}

/// The offsets `from..to` of one log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogSlice {
    pub log: String,
    pub from: i64,
    pub to: i64,
}

/// What to read for one picture of a log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WindowRequest {
    pub slice: LogSlice,
    /// The offsets whose times are wanted.
    pub ticks: Vec<i64>,
    /// The point whose neighbours are wanted.
    pub focus: Option<LogPoint>,
}

/// The answer to a [`WindowRequest`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogWindow {
    pub request: WindowRequest,
    /// The first records of the slice, and then the destroyed messages among them.
    pub records: Vec<LogRecord>,
    /// True if the slice has no other records.
    pub is_complete: bool,
    /// Each tick that is in an intact record, with that record's time.
    pub times: Vec<(i64, i64)>,
    /// The first record of each batch around the focus. Adjacent damage is one record.
    pub neighbours: Vec<LogRecord>,
}

/// The messages of one topic that begin in a slice.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TopicTotals {
    pub topic: String,
    pub intact: u64,
    pub destroyed: u64,
    /// The lost user messages, intact or not.
    pub lost: u64,
    /// The part of `lost` that some group has not consumed, or `None` if no group is known.
    pub unconsumed: Option<u64>,
}
