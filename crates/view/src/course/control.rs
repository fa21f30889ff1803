//! What the reader can change in a figure.

use super::essay::Essay;
use std::ops::RangeInclusive;

/// The time between two RocketMQ messages, and before the first.
pub const SECONDS_PER_MESSAGE: u32 = 5;
/// The lowest time of the index stands for none, as before the first index file is full.
pub const NEVER_INDEXED: u32 = SECONDS_PER_MESSAGE;
/// The length of every message's body.
pub const LETTERS: u32 = 7;
/// The number of records in each Kafka batch, by segment.
pub const BATCHES: [[u32; 2]; 3] = [[2, 1], [1, 2], [2, 1]];
/// The number of records that have reached the disk of each Kafka node.
pub const ON_NODES: [u32; 3] = [8, 6, 4];
/// The hardest level of the exercises.
pub const LEVELS: u32 = 3;

/// One number of a figure's state. A switch is 0 or 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Control {
    /// An index into [`Essay::versions`].
    Version,
    Crash,
    /// The number of RocketMQ messages or Kafka batches that were sent.
    Sent,
    Flushed,
    Synchronous,
    /// The broker has stopped, in the way that `Crash` says, and starts again.
    Unplugged,
    /// A time of RocketMQ's checkpoint, in seconds.
    LogTime,
    QueueTime,
    IndexTime,
    RecoveryPoint,
    Watermark,
    /// The index of the selected message.
    Message,
    /// The letter of the selected message that has a flipped bit, from 1. With 0, none has.
    Letter,
    /// The number of messages that reached the disk.
    OnDisk,
    /// The number of queue entries that reached the disk.
    Queued,
    WithoutQueues,
    /// The number of messages in the log before the committed offset of `billing`.
    Committed,
    /// The seed of an exercise's random crash.
    Seed,
    /// The reader's predictions, each as the number of a choice from 1. With 0, there is none yet.
    GuessStart,
    GuessEnd,
    GuessLost,
    Checked,
    /// The step that is shown, from 1. With 0, it is the last.
    Step,
    /// The dispatcher has stopped after `Queued` messages.
    Stalled,
    /// The number of days for which `billing` has been down.
    Days,
    Returned,
    /// The broadcast client runs in a new container.
    Replaced,
    FromFirst,
    /// The elected node, from 1. With 0, there is none yet.
    Leader,
    Equalized,
    /// The reader's answer to the section's question, from 1.
    Guess,
    /// The difficulty of an exercise, from 1. With 0, the crash has no particular trap.
    Level,
}

impl Control {
    /// Returns the control's id in links and text keys.
    pub fn id(self) -> &'static str {
        match self {
            Self::Version => "version",
            Self::Crash => "crash",
            Self::Sent => "sent",
            Self::Flushed => "flushed",
            Self::Synchronous => "synchronous",
            Self::Unplugged => "unplugged",
            Self::LogTime => "log-time",
            Self::QueueTime => "queue-time",
            Self::IndexTime => "index-time",
            Self::RecoveryPoint => "recovery-point",
            Self::Watermark => "watermark",
            Self::Message => "message",
            Self::Letter => "letter",
            Self::OnDisk => "on-disk",
            Self::Queued => "queued",
            Self::WithoutQueues => "without-queues",
            Self::Committed => "committed",
            Self::Seed => "seed",
            Self::GuessStart => "guess-start",
            Self::GuessEnd => "guess-end",
            Self::GuessLost => "guess-lost",
            Self::Checked => "checked",
            Self::Step => "step",
            Self::Stalled => "stalled",
            Self::Days => "days",
            Self::Returned => "returned",
            Self::Replaced => "replaced",
            Self::FromFirst => "from-first",
            Self::Leader => "leader",
            Self::Equalized => "equalized",
            Self::Guess => "guess",
            Self::Level => "level",
        }
    }

    /// Returns the values that the control can have.
    pub fn range(self, essay: Essay) -> RangeInclusive<u32> {
        let messages = essay.messages();
        let last_index = |count: usize| u32::try_from(count).unwrap_or(1).saturating_sub(1);
        match self {
            Self::Version => 0..=last_index(essay.versions().len()),
            Self::Crash
            | Self::Synchronous
            | Self::Unplugged
            | Self::WithoutQueues
            | Self::Checked
            | Self::Stalled
            | Self::Returned
            | Self::Replaced
            | Self::FromFirst
            | Self::Equalized => 0..=1,
            Self::Days | Self::Leader | Self::Guess => 0..=3,
            Self::Level => 0..=LEVELS,
            Self::Sent if essay == Essay::Kafka => {
                1..=last_index(BATCHES.as_flattened().len()).saturating_add(1)
            }
            Self::Sent
            | Self::Flushed
            | Self::RecoveryPoint
            | Self::Watermark
            | Self::OnDisk
            | Self::Queued
            | Self::Committed => 0..=messages,
            Self::LogTime | Self::QueueTime | Self::IndexTime => {
                store_time(0)..=store_time(messages)
            }
            Self::Message => 0..=messages.saturating_sub(1),
            Self::Letter => 0..=LETTERS,
            Self::GuessStart | Self::GuessEnd | Self::GuessLost => 0..=messages.saturating_add(1),
            Self::Seed | Self::Step => 0..=u32::MAX,
        }
    }

    /// Returns the value for a crash that has damaged nothing.
    pub(super) fn default(self, essay: Essay) -> u32 {
        let range = self.range(essay);
        match self {
            Self::Crash
            | Self::Sent
            | Self::Flushed
            | Self::Unplugged
            | Self::Watermark
            | Self::OnDisk
            | Self::Queued => *range.end(),
            _ => *range.start(),
        }
    }

    /// Returns false if the control only chooses what is shown of a recovery.
    pub(super) fn affects_recovery(self) -> bool {
        !matches!(
            self,
            Self::GuessStart
                | Self::GuessEnd
                | Self::GuessLost
                | Self::Checked
                | Self::Step
                | Self::Guess
        )
    }

    /// Returns true if the value is a time.
    pub fn is_time(self) -> bool {
        matches!(self, Self::LogTime | Self::QueueTime | Self::IndexTime)
    }
}

/// Returns the second at which the RocketMQ message with this index is stored.
pub(super) fn store_time(index: u32) -> u32 {
    index.saturating_add(1).saturating_mul(SECONDS_PER_MESSAGE)
}

/// Formats a time of the first minute as `0:05`.
pub fn clock(seconds: impl Into<i64>) -> String {
    format!("0:{:02}", seconds.into())
}
