//! The actions of the crash lab: simulated writes and faults on a copy of a store.
//!
//! An action describes a fault and its location. The bytes that it changes are computed only when
//! it is applied, so one action can be removed from a list and the others stay valid.
//! `storescope_engine::lab::faults` translates each action into byte-level [`super::edit::Edit`]s.

use serde::{Deserialize, Serialize};
use storescope_bytes::decode::fields::is_zero;
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::store::StorePath;

/// A simulated write or fault that the user applies to a copy of a store in the crash lab.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "do", rename_all = "camelCase")]
pub enum SimulatedWriteOrFault {
    /// Truncates the file, as a partial copy or an unflushed tail would.
    Cut { file: StorePath, at: u64 },
    Flip {
        file: StorePath,
        at: u64,
        /// Bit 0 is the least significant.
        bit: u8,
    },
    /// Overwrites bytes with zeros. Without a length it zeroes the rest of the file, as if that had
    /// never been written.
    Zero {
        file: StorePath,
        at: u64,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        length: Option<u64>,
    },
    /// Overwrites bytes with pseudo-random ones from [`garbage`].
    Garbage {
        file: StorePath,
        at: u64,
        length: u64,
        seed: u32,
    },
    /// Deletes a file, or a folder with its contents.
    Delete { file: StorePath },
    /// Creates an empty file, such as a marker of a clean or unclean shutdown.
    Create { file: StorePath },
    /// Swaps the names of two files.
    Swap { file: StorePath, with: StorePath },
    /// Sets a named field of the record that contains the byte `at`. In a text file, it replaces a
    /// line.
    Set {
        file: StorePath,
        at: u64,
        field: String,
        value: String,
    },
    /// Recomputes the checksum of the record that contains the byte `at`. A damaged record then
    /// passes the broker's CRC check, and reaches the later checks.
    Checksum { file: StorePath, at: u64 },
    /// Simulates a power failure. Everything from the log record at `at` onwards is unflushed,
    /// except what the store records as flushed. `kept` selects the pages that the operating system
    /// had already written back.
    PowerLoss {
        file: StorePath,
        at: u64,
        kept: SurvivingPages,
    },
    /// Removes all messages, which leaves the store of a broker that has never stored one.
    Empty,
    /// Starts a broker on the copy, which stores messages and then shuts down or crashes. It has no
    /// effect if the broker does not start.
    Live {
        message: SimulatedMessageSpec,
        until: WriteStage,
    },
}

/// The messages that the user asks a simulated broker to store.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct SimulatedMessageSpec {
    pub topic: String,
    /// The queue or partition number.
    pub queue: i32,
    pub body: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub keys: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub tag: String,
    /// The delay level, or 0 for no delay.
    #[serde(skip_serializing_if = "is_zero")]
    pub delay: u8,
    /// The message belongs to a transaction that was begun and not committed.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub half: bool,
    /// The number of messages to store.
    pub count: u32,
    /// The time between two of RocketMQ's messages, if it is not one second.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub interval_seconds: Option<u32>,
}

impl SimulatedMessageSpec {
    /// The most messages that one write stores.
    pub const MAX_COUNT: u32 = 1000;

    /// Returns the number of messages that the broker is given.
    pub fn limited_count(&self) -> u32 {
        self.count.clamp(1, Self::MAX_COUNT)
    }

    /// Returns the body of the message with this zero-based number. If there are several, each body
    /// ends with its own number, unless `body` has one line for each message.
    pub fn body_of(&self, number: u32) -> String {
        let mut lines = self.body.lines();
        match self.count {
            0 | 1 => self.body.clone(),
            count if lines.clone().count() == usize_of(count.into()) => {
                lines.nth(usize_of(number.into())).unwrap_or("").to_owned()
            }
            _ => format!("{} {}", self.body, number.saturating_add(1)),
        }
    }
}

/// The last stage that a simulated broker completes for its new messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum WriteStage {
    /// The messages are in the log.
    Stored,
    /// The messages are also in the consume queues and the index.
    Dispatched,
    /// The messages are flushed, and the checkpoint records that.
    Forced,
    /// The broker has shut down cleanly.
    Stopped,
}

/// Selects the unflushed pages that survive a power failure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SurvivingPages {
    Nothing,
    /// Only the pages of the log, as with synchronous flushing.
    Log,
    /// Only the pages of the queues.
    Queues,
    /// A random selection of both, because a disk may write pages in any order.
    Some {
        seed: u32,
    },
}

/// The unit in which the operating system writes data back, in bytes.
pub const PAGE: u64 = 4096;

impl SimulatedWriteOrFault {
    /// Returns the file that the action affects, or `None` if it affects the entire store.
    pub fn file(&self) -> Option<&StorePath> {
        match self {
            Self::Empty | Self::Live { .. } => None,
            Self::Cut { file, .. }
            | Self::Flip { file, .. }
            | Self::Zero { file, .. }
            | Self::Garbage { file, .. }
            | Self::Delete { file }
            | Self::Create { file }
            | Self::Swap { file, .. }
            | Self::Set { file, .. }
            | Self::Checksum { file, .. }
            | Self::PowerLoss { file, .. } => Some(file),
        }
    }
}

/// Marsaglia's xorshift random number generator. Its sequence is the same on every machine and must
/// not change, because a shared link to a fault scenario stores only the seed.
pub struct Xorshift(u64);

impl Xorshift {
    /// Creates a generator from a seed.
    pub fn of(seed: u32) -> Self {
        Self(u64::from(seed).wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1)
    }

    /// Returns the next pseudo-random byte.
    pub fn draw(&mut self) -> u8 {
        self.0 ^= self.0 << 13;
        self.0 ^= self.0 >> 7;
        self.0 ^= self.0 << 17;
        let [first, ..] = self.0.to_be_bytes();
        first
    }
}

/// Returns `length` pseudo-random bytes. The same seed always gives the same bytes.
pub fn garbage(seed: u32, length: usize) -> Vec<u8> {
    let mut random = Xorshift::of(seed);
    (0..length).map(|_| random.draw()).collect()
}

/// A byte range of one file that the broker has written but not flushed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnflushedRange {
    pub file: StorePath,
    pub from: u64,
    pub to: u64,
    pub is_log: bool,
    /// The file grows as it is written. Otherwise it is preallocated and filled with zeros.
    pub grows: bool,
}

impl UnflushedRange {
    /// Splits the byte range at page boundaries, and yields each part.
    pub fn pages(&self) -> impl Iterator<Item = std::ops::Range<u64>> {
        let first = self.from / PAGE;
        let end_page = self.to.div_ceil(PAGE);
        let (from, to) = (self.from, self.to);
        (first..end_page).map(move |page| {
            let start = page.saturating_mul(PAGE);
            start.max(from)..start.saturating_add(PAGE).min(to)
        })
    }
}

/// Whether a power failure could lose data of the log, of the queues, or of both.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PowerLossRisk {
    pub log: bool,
    pub queues: bool,
}

impl PowerLossRisk {
    /// Summarizes a list of unflushed ranges.
    pub fn of(unflushed: &[UnflushedRange]) -> Self {
        Self {
            log: unflushed.iter().any(|file| file.is_log),
            queues: unflushed.iter().any(|file| !file.is_log),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unflushed_range_is_split_at_page_boundaries_and_garbage_is_repeatable() {
        let written = UnflushedRange {
            file: StorePath::new("commitlog/0"),
            from: 5000,
            to: 12_300,
            is_log: true,
            grows: false,
        };
        let pages: Vec<_> = written.pages().collect();
        assert_eq!(pages, [5000..8192, 8192..12_288, 12_288..12_300]);
        assert_eq!(garbage(7, 300).len(), 300);
        assert_eq!(garbage(7, 300), garbage(7, 300));
        assert_ne!(garbage(7, 300), garbage(8, 300));
    }
}
