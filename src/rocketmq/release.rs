//! Which release decides what how. A release is a row of policies; no procedure asks for a version number.
//!
//! What is a branch of its own is a row of the decision table with since and until ([`super::rules`]); what changes the course of a
//! procedure is a policy here. Which release in between changed which:
//!
//! | release | what changed, by its source |
//! |---|---|
//! | 4.5.0 | dispatch goes on from the furthest queue, and the broker waits for it; a queue ends where its last message ends, not where it begins; a clean start without a log clears the queues; a file of the wrong length refuses the start |
//! | 4.6.0 | hosts of sixteen bytes |
//! | 4.7.1 | an index file counts the slots in use, and not every entry |
//! | 4.9.1 | a property's value may hold the sign that stands between name and value |
//! | 4.9.2 | a log in several folders; delay levels behind the recovery, and a queue for each; a file of the wrong length, and all behind it, is passed by |
//! | 4.9.3 … 4.9.8 | a file of the wrong length refuses the start again |
//! | 5.0.0 | DUP_INFO and inner batches in the check; `confirmOffset`; dispatch from it, not from the queues; delay levels before the recovery; minimum offset by halves; pid in `abort`; the timer wheel |
//! | 5.1.0 | message version 2; an index that does not load refuses the start; folders beside log and queue files are passed by |
//! | 5.1.1 | `confirmPhyOffset` in the checkpoint; with `duplicationEnable` a message counts as confirmed by its end, not its begin |
//! | 5.1.3 | an empty last file is deleted |
//! | 5.2.0 | property CRC; queues are cut before the log; a controller's node counts what waits for the queue offsets |
//! | 5.3.2 | a property CRC of 0 is believed; a size is held against what is left; the normal scan begins at the queues' end and dispatches what is behind it; the timer goes on within its queue |
//! | 5.3.4 | start file by its first message, which has to be good; queues measured again before they are cut; unreadable files of `config/` deleted |
//! | 5.4.0 | that file at most `commitLogRecoverMaxNum` back; tags indexed |
//! | 5.5.0 | `logicsPhysicalOffset` in the checkpoint, and the start file by it; `checkCommitLogOffsetOnRecover`; an empty last queue file is no error |
//! | 5.5.1 | negative sizes first; a queue without files starts at 0 |
//!
//! One thing is told by the newer way for all: up to 4.9.1 clean-up takes what a disk keeps for its root user for free, and so begins a
//! little later than is said here.
//!
//! Which releases were run, and when, stands in `docs/releases/rocketmq.tsv`.

use super::format::layout;
use super::rules;
use crate::recovery::outcome::{Family, Holds};
use crate::recovery::release::{self, Row};

/// `4.9.3`, and the release whose rules are used for it.
pub type Release = release::Release<Known>;

/// The releases that have rules of their own, oldest first.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize,
)]
pub enum Known {
    R4_4_0,
    R4_5_2,
    R4_7_0,
    R4_9_0,
    R4_9_1,
    R4_9_2,
    R4_9_3,
    R4_9_8,
    R5_0_0,
    R5_1_0,
    R5_1_1,
    R5_1_4,
    R5_3_1,
    R5_3_3,
    R5_3_4,
    R5_4_0,
    R5_5_0,
    R5_5_1,
}

/// Where the scan of the log begins after a clean stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NormalStart {
    ThirdLastFile,
    /// The last file that begins at or before the furthest queue's end.
    FileAtQueues,
    /// The last file whose first message is good and says that it stands there, at most `commitLogRecoverMaxNum` files back.
    MessageAtQueues,
}

/// How the start file is found after a crash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MatchTest {
    /// By the first message's store time against the checkpoint's times.
    StoreTime,
    /// The same, where that message is good and the file at most `commitLogRecoverMaxNum` files back.
    StoreTimeOfGoodMessage,
    /// By the first message's physical offset against the checkpoint's `logicsPhysicalOffset`, at most `commitLogRecoverMaxNum` files
    /// back; by its store time where the checkpoint has none.
    PhysicalOffset,
}

/// What the scan hands to the dispatchers after a clean stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NormalDispatch {
    Nothing,
    /// Messages whose offset is greater than the furthest queue's end.
    BehindQueues,
}

/// In which order log and queues are cut, and when it is seen that queues are ahead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Truncation {
    LogThenQueues,
    QueuesThenLog,
    /// The queues are measured once more, after what the scan dispatched.
    QueuesMeasuredAgainThenLog,
}

/// Where dispatch goes on when the broker starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReputStart {
    /// The log's end, but with `duplicationEnable`, and nobody waits for it: whatever is behind stays behind.
    LogEnd,
    FurthestQueue,
    /// The log's end, but with `duplicationEnable`: whatever is behind stays behind.
    ConfirmOffset,
}

/// When the levels of delayed messages become known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DelayLevelsRead {
    /// By the store's own service, with delayOffset.json, before any file of the log.
    BeforeLog,
    AfterRecovery,
    /// And not by the store's own service: delayOffset.json is the broker's business, when its store is loaded.
    BeforeLoad,
}

/// Where a queue ends in the log, by its last unit: `maxPhysicOffset`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QueueEnd {
    MessageBegins,
    MessageEnds,
}

/// How a queue's minimum offset is found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MinOffsetSearch {
    /// From the first file's first unit on.
    Forwards,
    /// By halves, after a look at the queue's last unit.
    Halves,
}

/// Whether the start of the last good message is kept as `confirmOffset`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConfirmOffset {
    NotKept,
    /// Where there is none, it stays.
    LastMessage,
    /// Where there is none after a crash, it is where the scan began.
    LastMessageOrStart,
}

/// How a broker reads its own files, in `config/`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Config {
    /// In the order in which they are read, before the store is opened.
    pub files: &'static [&'static str],
    /// Those in which blanks alone are an error, and not nothing.
    pub wants_text: &'static [&'static str],
    /// A file that cannot be read, or is empty, is deleted before its backup is tried.
    pub deletes_unreadable: bool,
}

const FILES_OF_5: &[&str] = &[
    layout::TOPICS,
    layout::QUEUE_MAPPING,
    layout::CONSUMER_OFFSETS,
    layout::GROUPS,
    layout::FILTERS,
    layout::ORDER_INFO,
];

/// A release's row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Policy {
    pub normal_start: NormalStart,
    pub match_test: MatchTest,
    pub normal_dispatch: NormalDispatch,
    pub truncation: Truncation,
    pub reput_start: ReputStart,
    /// A file of the wrong length, and all behind it, is passed by with no more than a warning; else it ends the start.
    pub passes_wrong_length: bool,
    pub queue_end: QueueEnd,
    /// A property whose value has the sign in it that stands between name and value is none: only damage leaves such.
    pub splits_values: bool,
    /// An index file's `hashSlotCount` is what its name says; before, it grew with every entry.
    pub counts_slots: bool,
    pub delay_levels: DelayLevelsRead,
    pub min_offset: MinOffsetSearch,
    pub confirm_offset: ConfirmOffset,
    /// Messages that wait behind confirmOffset keep their queue offsets on a controller's node too; before, new ones got them.
    pub counts_waiting: bool,
    /// Longs of the checkpoint that are read and written.
    pub checkpoint_longs: usize,
    /// The array that a record's parts are copied through is kept for the next record (5.5.1): only where the reader gives up on a record
    /// with a wrong size hangs on it.
    pub keeps_buffer: bool,
    /// Over `diskSpaceCleanForciblyRatio` files go whatever their age; before, only where the disk was over `diskMaxUsedSpaceRatio` as well.
    pub cleans_forcibly_alone: bool,
    /// `storeType=defaultRocksDB` counts (5.2).
    pub rocksdb_queues: bool,
    /// A unit that is put there moves `logicsMsgTimestamp` on, as one in a file does.
    pub rocksdb_moves_checkpoint: bool,
    pub has_timer_wheel: bool,
    /// The timer goes on within its topic's queue; before, it waited behind the end of one that had been cut.
    pub timer_keeps_to_queue: bool,
    pub config: Config,
}

const R4_9: Policy = Policy {
    normal_start: NormalStart::ThirdLastFile,
    match_test: MatchTest::StoreTime,
    normal_dispatch: NormalDispatch::Nothing,
    truncation: Truncation::LogThenQueues,
    reput_start: ReputStart::FurthestQueue,
    passes_wrong_length: false,
    queue_end: QueueEnd::MessageEnds,
    splits_values: false,
    counts_slots: true,
    delay_levels: DelayLevelsRead::AfterRecovery,
    min_offset: MinOffsetSearch::Forwards,
    confirm_offset: ConfirmOffset::NotKept,
    counts_waiting: false,
    checkpoint_longs: 3,
    keeps_buffer: false,
    cleans_forcibly_alone: false,
    rocksdb_queues: false,
    rocksdb_moves_checkpoint: false,
    has_timer_wheel: false,
    timer_keeps_to_queue: false,
    config: Config {
        files: &[
            layout::TOPICS,
            layout::CONSUMER_OFFSETS,
            layout::GROUPS,
            layout::FILTERS,
        ],
        wants_text: &[layout::GROUPS],
        deletes_unreadable: false,
    },
};

const R4_9_2: Policy = Policy {
    passes_wrong_length: true,
    ..R4_9
};

const R4_9_1: Policy = Policy {
    delay_levels: DelayLevelsRead::BeforeLog,
    ..R4_9
};

const R4_7_1: Policy = Policy {
    splits_values: true,
    ..R4_9_1
};

const R4_5: Policy = Policy {
    counts_slots: false,
    ..R4_7_1
};

const R4_4: Policy = Policy {
    reput_start: ReputStart::LogEnd,
    passes_wrong_length: true,
    queue_end: QueueEnd::MessageBegins,
    ..R4_5
};

const R5_0: Policy = Policy {
    reput_start: ReputStart::ConfirmOffset,
    delay_levels: DelayLevelsRead::BeforeLoad,
    min_offset: MinOffsetSearch::Halves,
    confirm_offset: ConfirmOffset::LastMessage,
    checkpoint_longs: 4,
    cleans_forcibly_alone: true,
    has_timer_wheel: true,
    config: Config {
        files: FILES_OF_5,
        wants_text: &[layout::CONSUMER_OFFSETS],
        deletes_unreadable: false,
    },
    ..R4_9
};

const R5_1: Policy = Policy {
    confirm_offset: ConfirmOffset::LastMessageOrStart,
    checkpoint_longs: 5,
    ..R5_0
};

const R5_2: Policy = Policy {
    rocksdb_queues: true,
    rocksdb_moves_checkpoint: true,
    truncation: Truncation::QueuesThenLog,
    counts_waiting: true,
    ..R5_1
};

const R5_3: Policy = Policy {
    normal_start: NormalStart::FileAtQueues,
    normal_dispatch: NormalDispatch::BehindQueues,
    timer_keeps_to_queue: true,
    rocksdb_moves_checkpoint: false,
    ..R5_2
};

const R5_4: Policy = Policy {
    normal_start: NormalStart::MessageAtQueues,
    match_test: MatchTest::StoreTimeOfGoodMessage,
    truncation: Truncation::QueuesMeasuredAgainThenLog,
    config: Config {
        files: FILES_OF_5,
        wants_text: FILES_OF_5,
        deletes_unreadable: true,
    },
    ..R5_3
};

const R5_5: Policy = Policy {
    match_test: MatchTest::PhysicalOffset,
    checkpoint_longs: 6,
    ..R5_4
};

const R5_5_1: Policy = Policy {
    keeps_buffer: true,
    ..R5_5
};

impl release::Known for Known {
    const PREFIX: &'static str = "rocketmq-";
    const MOST_PARTS: usize = 3;
    const NEWEST: Self = Self::R5_5_1;
    const PROVED: &'static [Self] = &[
        Self::R4_4_0,
        Self::R4_5_2,
        Self::R4_7_0,
        Self::R4_9_0,
        Self::R4_9_1,
        Self::R4_9_2,
        Self::R4_9_3,
        Self::R4_9_8,
        Self::R5_0_0,
        Self::R5_1_0,
        Self::R5_1_1,
        Self::R5_1_4,
        Self::R5_3_1,
        Self::R5_3_3,
        Self::R5_3_4,
        Self::R5_4_0,
        Self::R5_5_0,
        Self::R5_5_1,
    ];

    fn row(self) -> Row {
        let row = |name, begins, also| Row { name, begins, also };
        match self {
            Self::R4_4_0 => row("4.4.0", "4.4.0", &[]),
            Self::R4_5_2 => row("4.5.2", "4.5.0", &["4.5.0", "4.5.1"]),
            Self::R4_7_0 => row("4.7.0", "4.6.0", &["4.6.0", "4.6.1"]),
            Self::R4_9_0 => row("4.9.0", "4.7.1", &["4.7.1", "4.8.0"]),
            Self::R4_9_1 => row("4.9.1", "4.9.1", &[]),
            Self::R4_9_2 => row("4.9.2", "4.9.2", &[]),
            Self::R4_9_3 => row("4.9.3", "4.9.3", &["4.9.4", "4.9.5", "4.9.7"]),
            Self::R4_9_8 => row("4.9.8", "4.9.8", &[]),
            Self::R5_0_0 => row("5.0.0", "5.0.0", &[]),
            Self::R5_1_0 => row("5.1.0", "5.1.0", &[]),
            Self::R5_1_1 => row("5.1.1", "5.1.1", &[]),
            Self::R5_1_4 => row("5.1.4", "5.1.3", &["5.1.3"]),
            Self::R5_3_1 => row("5.3.1", "5.2.0", &["5.2.0", "5.3.0"]),
            Self::R5_3_3 => row("5.3.3", "5.3.2", &["5.3.2"]),
            Self::R5_3_4 => row("5.3.4", "5.3.4", &[]),
            Self::R5_4_0 => row("5.4.0", "5.4.0", &[]),
            Self::R5_5_0 => row("5.5.0", "5.5.0", &[]),
            Self::R5_5_1 => row("5.5.1", "5.5.1", &[]),
        }
    }

    fn decides_like(self, other: Self) -> bool {
        let rules = |known: Self| {
            rules::ALL
                .iter()
                .filter(move |rule| rule.is_in(known.number()))
        };
        self.policy() == other.policy()
            && rules(self)
                .map(|rule| rule.id)
                .eq(rules(other).map(|rule| rule.id))
    }
}

impl Known {
    pub fn policy(self) -> &'static Policy {
        match self {
            Self::R4_4_0 => &R4_4,
            Self::R4_5_2 | Self::R4_7_0 => &R4_5,
            Self::R4_9_0 => &R4_7_1,
            Self::R4_9_1 => &R4_9_1,
            Self::R4_9_2 => &R4_9_2,
            Self::R4_9_3 | Self::R4_9_8 => &R4_9,
            Self::R5_0_0 | Self::R5_1_0 => &R5_0,
            Self::R5_1_1 | Self::R5_1_4 => &R5_1,
            Self::R5_3_1 => &R5_2,
            Self::R5_3_3 => &R5_3,
            Self::R5_3_4 | Self::R5_4_0 => &R5_4,
            Self::R5_5_0 => &R5_5,
            Self::R5_5_1 => &R5_5_1,
        }
    }
}

pub static FAMILY: Family = Family {
    name: "RocketMQ",
    log: Holds::Messages,
    rebuilds_entries: true,
    stop_file: Some(layout::ABORT),
};

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recovery::release::Known as _;

    #[test]
    fn a_release_in_between_takes_the_rules_below_it() {
        let release = Release::parse("rocketmq-4.9.6").unwrap();
        assert_eq!(release.rules_of().as_deref(), Some("4.9.3"));
        assert_eq!(Release::parse("rocketmq-4.9.8").unwrap().rules_of(), None);
        let rules = |asked: &str| Release::parse(asked).unwrap().known.name();
        assert_eq!(rules("5.1.2"), "5.1.1");
        assert_eq!(rules("5.1.3"), "5.1.4");
        assert_eq!(rules("5.2.0"), "5.3.1");
        assert_eq!(rules("5.3.2"), "5.3.3");
        assert_eq!(rules("5.6.0"), "5.5.1");
    }

    #[test]
    fn a_release_without_known_rules_is_refused() {
        assert!(Release::parse("rocketmq-3.2.6").is_err());
        assert!(Release::parse("rocketmq-new").is_err());
    }
}
