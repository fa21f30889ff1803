//! A simulated recovery of a figure's store, as the frames that the page draws.

use serde::{Deserialize, Serialize};
use std::ops::Range;
use storescope_model::Facts;
use storescope_model::broker::RecoveryOptions;

/// The messages of a figure's store, and what recovery does with them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Figure {
    /// The edits and lab actions that turn the essay's empty store into this one.
    pub options: RecoveryOptions,
    /// The messages that were sent.
    pub messages: Vec<Message>,
    pub files: Vec<LogFile>,
    /// The selected message, if it is on the disk.
    pub bytes: Option<MessageBytes>,
    /// The steps from the failure to its result. A healthy broker has only one.
    pub frames: Vec<Frame>,
    pub answers: Answers,
    /// The bodies in Kafka's second partition.
    pub other_partition: Vec<String>,
}

impl Figure {
    /// Counts the messages that the consumer of a stream receives in the end.
    pub fn received(&self, stream: Stream) -> usize {
        let delivery = self.frames.last().and_then(|last| last.delivery(stream));
        delivery.map_or(0, |delivery| delivery.bodies.len())
    }
}

/// One of the two topics, with the group that consumes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stream {
    Pay,
    Ship,
}

impl Stream {
    pub const ALL: [Self; 2] = [Self::Pay, Self::Ship];

    pub fn topic(self) -> &'static str {
        match self {
            Self::Pay => "pay",
            Self::Ship => "ship",
        }
    }

    pub fn group(self) -> &'static str {
        match self {
            Self::Pay => "billing",
            Self::Ship => "warehouse",
        }
    }
}

/// What a consumer receives.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Delivery {
    pub stream: Stream,
    pub bodies: Vec<String>,
    pub end: DeliveryEnd,
}

/// Why a consumer receives no more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DeliveryEnd {
    Waits,
    /// It fails at this offset.
    Stuck(i64),
    Down,
}

/// The usage in percent above which RocketMQ deletes files that have not expired.
pub const DISK_LIMIT: u8 = 85;

/// A RocketMQ message or a Kafka record.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Message {
    /// The number by which the texts name it: RocketMQ's count from 1, and Kafka's are offsets.
    pub number: i64,
    /// The offset in the log.
    pub offset: i64,
    /// The indexes of the messages that share one checksum with it.
    pub batch: Range<usize>,
    pub stream: Stream,
    /// The offset in its queue or partition.
    pub entry: i64,
    /// The body as it was sent, and as the disk has it if that differs.
    pub body: String,
    pub altered: Option<String>,
}

impl Message {
    pub fn stored_body(&self) -> &str {
        self.altered.as_ref().unwrap_or(&self.body)
    }
}

/// A commit log file or a segment.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LogFile {
    /// The number by which the texts name it: RocketMQ's count from 1, and Kafka's are offsets.
    pub number: i64,
    /// The second at which its first message was stored.
    pub first_time: i64,
    /// The indexes of its messages.
    pub messages: Range<usize>,
}

/// The parts of a stored message that its checksum test needs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct MessageBytes {
    /// The size of the message or of its batch.
    pub size: u64,
    pub stored_checksum: u32,
    pub computed_checksum: u32,
    pub body: String,
}

/// The state after one step.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Frame {
    pub files: Vec<Look>,
    /// These three have one element for each message.
    pub log: Vec<Look>,
    pub queue: Vec<Look>,
    pub index: Vec<Look>,
    /// The second before which the first file to scan must begin.
    pub limit: Option<i64>,
    /// The indexes of the files that the search has rejected.
    pub too_new: Vec<usize>,
    /// The index of the file at which the scan begins.
    pub start: Option<usize>,
    /// The number of messages that stay in the log, and the offset at which it ends.
    pub end: Option<(usize, i64)>,
    /// The index of the message that the consumer receives next.
    pub resumes: Option<usize>,
    pub caption: Vec<Phrase>,
    /// It is empty while the broker serves nobody.
    pub deliveries: Vec<Delivery>,
    pub disk_percent: Option<u8>,
    /// Each node's copy of the log.
    pub replicas: Vec<Vec<Look>>,
    /// The index of the node that leads.
    pub leader: Option<usize>,
}

impl Frame {
    pub fn delivery(&self, stream: Stream) -> Option<&Delivery> {
        self.deliveries
            .iter()
            .find(|delivery| delivery.stream == stream)
    }
}

/// The state of a file, a message or an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Look {
    /// It is not on the disk.
    Absent,
    Stored,
    /// It has a flipped bit that recovery has not found.
    Damaged,
    /// Recovery keeps it without reading it.
    Trusted,
    Verified,
    Rejected,
    Truncated,
    Rebuilt,
    /// It is intact and stays in the log, but no consumer receives it.
    Unreachable,
}

impl Look {
    /// What a running broker has only in the page cache, and trusts to reach the disk.
    pub const CACHED: Self = Self::Trusted;

    /// Returns the id that style sheets and text keys use.
    pub fn id(self) -> &'static str {
        match self {
            Self::Absent => "absent",
            Self::Stored => "stored",
            Self::Damaged => "damaged",
            Self::Trusted => "trusted",
            Self::Verified => "verified",
            Self::Rejected => "rejected",
            Self::Truncated => "truncated",
            Self::Rebuilt => "rebuilt",
            Self::Unreachable => "unreachable",
        }
    }
}

/// A sentence in no language yet. [`super::essay::Essay::sentence`] fills it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Phrase {
    pub key: String,
    pub facts: Facts,
}

impl Phrase {
    pub fn new(key: &str, facts: Facts) -> Self {
        let key = key.to_owned();
        Self { key, facts }
    }
}

/// What an exercise asks the reader to predict. It is empty unless one broker has restarted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answers {
    /// The index of the file at which the scan begins, if anything is scanned.
    pub start: Option<usize>,
    /// The number of messages that stay in the log.
    pub kept: usize,
    pub lost: usize,
}
