//! The quantities that an outcome reports for a store and for each partition.

use serde::{Deserialize, Serialize};

/// A value before and after recovery. `None` means that it is unknown or does not exist.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BeforeAfter {
    pub before: Option<i64>,
    pub after: Option<i64>,
}

/// An amount of log data, in bytes and in messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Amount {
    pub bytes: u64,
    /// `None` if the number of messages cannot be determined.
    pub messages: Option<u64>,
}

impl Amount {
    pub const NONE: Self = Self {
        bytes: 0,
        messages: Some(0),
    };

    /// Creates an amount with a known number of messages.
    pub fn new(bytes: u64, messages: u64) -> Self {
        Self {
            bytes,
            messages: Some(messages),
        }
    }

    /// Creates an amount with an unknown number of messages.
    pub fn unknown(bytes: u64) -> Self {
        Self {
            bytes,
            messages: None,
        }
    }
}
