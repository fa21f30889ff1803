//! The outline of the two essays: each section with the rows, the controls and the caption of its
//! figure, and the lessons that practise it.
//!
//! The texts of a section are `essay.ID.title`, `.text` and `.try` before its figure, and `.more`
//! and `.ask` after it.

use super::control::Control;
use serde::{Deserialize, Serialize};
use storescope_language::{Language, Sentence};
use storescope_model::Facts;

/// An essay about the recovery of one broker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Essay {
    RocketMq,
    Kafka,
}

impl Essay {
    pub const ALL: [Self; 2] = [Self::RocketMq, Self::Kafka];

    /// Returns the essay's id in links and text keys.
    pub fn id(self) -> &'static str {
        match self {
            Self::RocketMq => "rocketmq",
            Self::Kafka => "kafka",
        }
    }

    /// Returns the sections in reading order. The figure of the last one has all the controls.
    pub fn sections(self) -> &'static [Section] {
        match self {
            Self::RocketMq => &ROCKETMQ,
            Self::Kafka => &KAFKA,
        }
    }

    /// Returns the exercise whose store is a random crash.
    pub fn random_exercise(self) -> &'static Section {
        match self {
            Self::RocketMq => &ROCKETMQ_EXERCISE,
            Self::Kafka => &KAFKA_EXERCISE,
        }
    }

    /// Returns the versions between which the reader can switch.
    pub fn versions(self) -> &'static [&'static str] {
        match self {
            Self::RocketMq => &["4.9.3", "5.3.3"],
            Self::Kafka => &["3.9.2"],
        }
    }

    /// Returns the number of messages in a complete store.
    pub fn messages(self) -> u32 {
        match self {
            Self::RocketMq => 8,
            Self::Kafka => 9,
        }
    }

    /// Returns the id of the sample that has [`Self::empty_store`].
    pub fn sample(self) -> String {
        format!("essay-{}", self.id())
    }

    /// Returns the files of a store without messages. Lab actions turn it into a figure's store.
    pub fn empty_store(self) -> Vec<(&'static str, Vec<u8>)> {
        let offsets = || b"0\n1\norders 0 0\n".to_vec();
        match self {
            Self::RocketMq => vec![
                ("checkpoint", vec![0; 4096]),
                ("commitlog/00000000000000000000", vec![0; 1600]),
            ],
            Self::Kafka => vec![
                (".kafka_cleanshutdown", Vec::new()),
                ("log-start-offset-checkpoint", b"0\n0\n".to_vec()),
                ("meta.properties", b"version=0\nbroker.id=0\n".to_vec()),
                ("orders-0/00000000000000000000.log", Vec::new()),
                ("recovery-point-offset-checkpoint", offsets()),
                ("replication-offset-checkpoint", offsets()),
            ],
        }
    }

    /// Returns the name of the essay's own page in the site.
    pub fn page(self, language: Language) -> String {
        match language {
            Language::English => format!("{}.html", self.id()),
            Language::Chinese => format!("{}.zh.html", self.id()),
        }
    }

    /// Fills the text `key`, or its variant in this broker's terms if it has one.
    pub fn sentence(self, key: &str, facts: &Facts, language: Language) -> Sentence {
        language.sentence(&self.text_key(key, language), facts)
    }

    /// Returns the key of the variant in this broker's terms, or `key` if there is none.
    pub(crate) fn text_key(self, key: &str, language: Language) -> String {
        let own = format!("{key}.{}", self.id());
        if language.find(&own).is_some() {
            own
        } else {
            key.to_owned()
        }
    }
}

/// One idea with its figure.
#[derive(Debug, PartialEq, Eq)]
pub struct Section {
    /// The id in links and text keys, which no other section of either essay has.
    pub id: &'static str,
    pub essay: Essay,
    /// From the top of the figure to its bottom.
    pub rows: &'static [Row],
    pub controls: &'static [Control],
    /// The values that differ from the controls' defaults in the section's typical failure. Links
    /// hold only their differences from these, so they must not change.
    pub preset: &'static [(Control, u32)],
    /// What the steps and the caption tell, in the caption's order.
    pub topics: &'static [Topic],
    /// The ids of the lessons that the reader can answer after this section.
    pub lessons: &'static [&'static str],
}

impl Section {
    /// Yields the sections of both essays, and their random exercises.
    pub fn all() -> impl Iterator<Item = &'static Self> {
        let of = |essay: Essay| essay.sections().iter().chain([essay.random_exercise()]);
        Essay::ALL.into_iter().flat_map(of)
    }

    /// Returns the section with this id.
    pub fn find(id: &str) -> Option<&'static Self> {
        Self::all().find(|section| section.id == id)
    }

    /// Returns true if the reader predicts the result, and cannot change the store.
    pub fn is_exercise(&self) -> bool {
        self.has(Control::Seed)
    }

    pub(crate) fn has(&self, control: Control) -> bool {
        self.controls.contains(&control)
    }

    pub fn tells(&self, topic: Topic) -> bool {
        self.topics.contains(&topic)
    }
}

/// Yields the ids of the built-in lessons, in the order of the essays.
pub fn lesson_order() -> impl Iterator<Item = &'static str> {
    Section::all().flat_map(|section| section.lessons.iter().copied())
}

/// Returns true if a built-in lesson comes before the section that explains the checkpoint.
pub fn precedes_checkpoint(lesson: &str) -> bool {
    let earlier = |section: &&Section| !section.topics.contains(&Topic::Search);
    let mut sections = ROCKETMQ.iter().take_while(earlier);
    sections.any(|section| section.lessons.contains(&lesson))
}

/// A row of a figure that shows the store. An incident adds rows of its own, by its [`Topic`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Row {
    /// The file that tells a crash from a clean shutdown.
    Marker,
    /// A control, on the same axis as the messages.
    Slider(Control),
    /// Kafka's second partition, with its consumer.
    Partition,
    Files,
    /// What the search for the first file has found.
    Search,
    Batches,
    Memory,
    /// The offset at which the log ends after recovery.
    End,
    Log,
    /// Both of RocketMQ's queues, with their consumers.
    Queue,
    Index,
    Consumer,
    /// The fields and the body of the selected message.
    Bytes,
}

/// A part of recovery that a figure tells.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    Flush,
    /// Where the selected message is stored.
    Address,
    Shutdown,
    /// Where the scan begins.
    Start,
    /// Where the scan begins, and how the checkpoint decides that.
    Search,
    Scan,
    Loss,
    Queue,
    Index,
    Watermark,
    Consumer,
    Dispatch,
    Retention,
    Broadcast,
    Replicas,
}

use {Control as C, Row as R, Topic as T};

#[rustfmt::skip]
static ROCKETMQ: [Section; 12] = [
    Section {
        id: "flush",
        essay: Essay::RocketMq,
        rows: &[R::Memory, R::Log, R::Consumer],
        controls: &[C::Sent, C::Flushed, C::Unplugged, C::Synchronous],
        preset: &[(C::Sent, 4), (C::Flushed, 2), (C::Unplugged, 0)],
        topics: &[T::Flush],
        lessons: &[],
    },
    Section {
        id: "queues",
        essay: Essay::RocketMq,
        rows: &[R::Log, R::Queue, R::Index],
        controls: &[C::Message, C::WithoutQueues],
        preset: &[(C::Crash, 0), (C::Message, 3)],
        topics: &[T::Address, T::Queue],
        lessons: &["00-basics"],
    },
    Section {
        id: "dispatch",
        essay: Essay::RocketMq,
        rows: &[R::Log, R::Queue],
        controls: &[C::Sent, C::Stalled, C::Queued, C::Unplugged],
        preset: &[(C::Sent, 4), (C::Queued, 4)],
        topics: &[T::Dispatch, T::Queue, T::Loss],
        lessons: &[],
    },
    Section {
        id: "abort",
        essay: Essay::RocketMq,
        rows: &[R::Marker, R::Files, R::Log, R::Consumer],
        controls: &[C::Crash, C::Version],
        preset: &[(C::LogTime, 30), (C::QueueTime, 30)],
        topics: &[T::Shutdown, T::Start],
        lessons: &["01-abort"],
    },
    Section {
        id: "checkpoint",
        essay: Essay::RocketMq,
        rows: &[
            R::Slider(C::LogTime), R::Slider(C::QueueTime), R::Files, R::Search,
            R::Slider(C::IndexTime), R::Index, R::Consumer,
        ],
        controls: &[C::LogTime, C::QueueTime, C::IndexTime, C::Unplugged],
        preset: &[(C::LogTime, 40), (C::QueueTime, 33)],
        topics: &[T::Search, T::Index],
        lessons: &["02-checkpoint", "03-start-file", "08-index"],
    },
    Section {
        id: "scan",
        essay: Essay::RocketMq,
        rows: &[R::Bytes, R::End, R::Log, R::Queue],
        controls: &[C::Message, C::Letter],
        preset: &[(C::Message, 5), (C::Letter, 4)],
        topics: &[T::Scan, T::Loss, T::Queue],
        lessons: &[
            "04-torn-tail", "05-one-bit", "14-flush-window", "10-clean-flag", "09-hole",
            "18-failed-startup",
        ],
    },
    Section {
        id: "unscanned",
        essay: Essay::RocketMq,
        rows: &[R::Bytes, R::Slider(C::LogTime), R::Files, R::Log, R::Consumer],
        controls: &[C::Message, C::Letter, C::LogTime],
        preset: &[(C::LogTime, 30), (C::QueueTime, 40), (C::Letter, 5)],
        topics: &[T::Search, T::Scan],
        lessons: &[],
    },
    Section {
        id: "replay",
        essay: Essay::RocketMq,
        rows: &[R::Slider(C::OnDisk), R::Slider(C::Queued), R::End, R::Log, R::Queue],
        controls: &[C::OnDisk, C::Queued, C::Unplugged],
        preset: &[(C::OnDisk, 7), (C::Queued, 4)],
        topics: &[T::Scan, T::Queue, T::Loss],
        lessons: &["07-queues-ahead", "15-dispatch-behind", "06-queues-behind"],
    },
    Section {
        id: "resume",
        essay: Essay::RocketMq,
        rows: &[R::Slider(C::OnDisk), R::Log, R::Slider(C::Committed), R::Queue],
        controls: &[C::OnDisk, C::Committed, C::Unplugged, C::Version],
        preset: &[(C::OnDisk, 6), (C::Committed, 4)],
        topics: &[T::Queue, T::Consumer],
        lessons: &[],
    },
    Section {
        id: "retention",
        essay: Essay::RocketMq,
        rows: &[R::Files, R::Log, R::Queue],
        controls: &[C::Days, C::Returned],
        preset: &[(C::Crash, 0), (C::Unplugged, 0), (C::Committed, 2)],
        topics: &[T::Retention, T::Consumer],
        lessons: &["16-cleaned"],
    },
    Section {
        id: "broadcast",
        essay: Essay::RocketMq,
        rows: &[R::Log, R::Queue],
        controls: &[C::Replaced, C::FromFirst],
        preset: &[(C::Crash, 0), (C::Unplugged, 0), (C::Committed, 4)],
        topics: &[T::Broadcast, T::Consumer],
        lessons: &["17-broadcast"],
    },
    Section {
        id: "rocketmq-all",
        essay: Essay::RocketMq,
        rows: &[
            R::Bytes, R::Slider(C::LogTime), R::Slider(C::QueueTime), R::Files,
            R::Slider(C::OnDisk), R::Slider(C::Queued), R::End, R::Log, R::Slider(C::Committed),
            R::Queue,
        ],
        controls: &[
            C::Crash, C::Version, C::LogTime, C::QueueTime, C::OnDisk, C::Queued, C::Committed,
            C::Message, C::Letter,
        ],
        preset: &[
            (C::LogTime, 32), (C::QueueTime, 24), (C::Queued, 4), (C::Committed, 3),
            (C::Message, 6), (C::Letter, 2),
        ],
        topics: &[T::Shutdown, T::Search, T::Scan, T::Loss, T::Queue, T::Consumer],
        lessons: &[],
    },
];

#[rustfmt::skip]
static KAFKA: [Section; 8] = [
    Section {
        id: "segments",
        essay: Essay::Kafka,
        rows: &[R::Files, R::Batches, R::Log, R::Consumer, R::Partition],
        controls: &[C::Sent, C::Message],
        preset: &[(C::Crash, 0), (C::Unplugged, 0), (C::Sent, 3), (C::Message, 2)],
        topics: &[T::Address],
        lessons: &[],
    },
    Section {
        id: "marker",
        essay: Essay::Kafka,
        rows: &[R::Marker, R::Files, R::Log, R::Consumer],
        controls: &[C::Crash],
        preset: &[],
        topics: &[T::Shutdown, T::Start, T::Scan],
        lessons: &[],
    },
    Section {
        id: "recovery-point",
        essay: Essay::Kafka,
        rows: &[
            R::Slider(C::RecoveryPoint), R::Slider(C::Watermark), R::Files, R::Search, R::Log,
            R::Consumer,
        ],
        controls: &[C::RecoveryPoint, C::Watermark, C::Unplugged],
        preset: &[(C::RecoveryPoint, 4), (C::Watermark, 7)],
        topics: &[T::Search, T::Scan, T::Watermark],
        lessons: &["20-kafka-high-watermark"],
    },
    Section {
        id: "checksum",
        essay: Essay::Kafka,
        rows: &[
            R::Bytes, R::Slider(C::OnDisk), R::Files, R::Batches, R::End, R::Log, R::Consumer,
            R::Partition,
        ],
        controls: &[C::Message, C::Letter, C::OnDisk, C::Unplugged],
        preset: &[(C::Message, 5), (C::Letter, 3)],
        topics: &[T::Scan, T::Loss],
        lessons: &["19-kafka-torn-batch", "13-kafka-later-segments"],
    },
    Section {
        id: "hidden",
        essay: Essay::Kafka,
        rows: &[
            R::Bytes, R::Slider(C::RecoveryPoint), R::Files, R::Batches, R::Log, R::Consumer,
            R::Partition,
        ],
        controls: &[C::Crash, C::RecoveryPoint, C::Message, C::Letter],
        preset: &[(C::Crash, 0), (C::RecoveryPoint, 3), (C::Message, 3), (C::Letter, 3)],
        topics: &[T::Start, T::Scan, T::Loss],
        lessons: &["11-kafka-clean-flag", "12-kafka-recovery-point"],
    },
    Section {
        id: "kafka-resume",
        essay: Essay::Kafka,
        rows: &[
            R::Slider(C::OnDisk), R::Batches, R::End, R::Log, R::Slider(C::Committed), R::Consumer,
        ],
        controls: &[C::OnDisk, C::Committed, C::Unplugged],
        preset: &[(C::OnDisk, 6), (C::Committed, 4)],
        topics: &[T::Loss, T::Consumer],
        lessons: &[],
    },
    Section {
        id: "replicas",
        essay: Essay::Kafka,
        rows: &[R::Log, R::Consumer],
        controls: &[C::Unplugged, C::Leader, C::Equalized],
        preset: &[],
        topics: &[T::Replicas],
        lessons: &[],
    },
    Section {
        id: "kafka-all",
        essay: Essay::Kafka,
        rows: &[
            R::Bytes, R::Slider(C::RecoveryPoint), R::Slider(C::Watermark), R::Slider(C::OnDisk),
            R::Files, R::Batches, R::End, R::Log, R::Slider(C::Committed), R::Consumer,
        ],
        controls: &[
            C::Crash, C::RecoveryPoint, C::Watermark, C::OnDisk, C::Committed, C::Message,
            C::Letter,
        ],
        preset: &[
            (C::RecoveryPoint, 3), (C::Watermark, 8), (C::Committed, 4), (C::Message, 7),
            (C::Letter, 2),
        ],
        topics: &[T::Shutdown, T::Search, T::Scan, T::Loss, T::Watermark, T::Consumer],
        lessons: &[],
    },
];

const GUESSES: &[Control] = &[
    C::Seed,
    C::Level,
    C::GuessStart,
    C::GuessEnd,
    C::GuessLost,
    C::Checked,
];

#[rustfmt::skip]
static ROCKETMQ_EXERCISE: Section = Section {
    id: "rocketmq-exercise",
    essay: Essay::RocketMq,
    rows: &[
        R::Marker, R::Slider(C::LogTime), R::Slider(C::QueueTime), R::Files, R::Search, R::End,
        R::Log, R::Queue,
    ],
    controls: GUESSES,
    preset: &[(C::Seed, 3)],
    topics: &[T::Shutdown, T::Search, T::Scan, T::Loss, T::Queue],
    lessons: &[],
};

#[rustfmt::skip]
static KAFKA_EXERCISE: Section = Section {
    id: "kafka-exercise",
    essay: Essay::Kafka,
    rows: &[
        R::Marker, R::Slider(C::RecoveryPoint), R::Slider(C::Watermark), R::Files, R::Search,
        R::Batches, R::End, R::Log, R::Consumer,
    ],
    controls: GUESSES,
    preset: &[(C::Seed, 3)],
    topics: &[T::Shutdown, T::Search, T::Scan, T::Loss],
    lessons: &[],
};
