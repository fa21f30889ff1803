//! The supported RocketMQ releases, each described by a set of policies. Recovery code consults a
//! policy, never a version number.
//!
//! A branch that exists only in some releases is a rule with a version range in the decision table.
//! A change to the flow of a procedure is a [`Policy`] here.
//!
//! | release | what changed, according to its source |
//! |---|---|
//! | 4.5.0 | dispatch resumes from the furthest queue, and startup waits for it; a queue ends at the end of its last message instead of its start; a clean startup without a log clears the queues; a file of the wrong size fails startup |
//! | 4.6.0 | IPv6 host addresses |
//! | 4.7.1 | an index file counts the slots in use instead of all entries |
//! | 4.9.1 | a property value may contain the name-value separator |
//! | 4.9.2 | the log may span several directories; delay levels are loaded after recovery, with a queue for each; a file of the wrong size and all later files are skipped |
//! | 4.9.3 to 4.9.8 | a file of the wrong size fails startup again |
//! | 5.0.0 | `DUP_INFO` and inner batches are validated; dispatch resumes from `confirmOffset` instead of the queues; delay levels are loaded before recovery; binary search for the minimum offset; the process id in `abort`; the timer wheel |
//! | 5.1.0 | message version 2; an index that cannot be loaded fails startup; directories among log and queue files are skipped |
//! | 5.1.1 | `confirmPhyOffset` in the checkpoint; with `duplicationEnable`, a message is confirmed by its end offset instead of its start |
//! | 5.1.3 | an empty last file is deleted |
//! | 5.2.0 | property CRC; queues are truncated before the log; in controller mode, unconfirmed messages count towards queue offsets; after a crash, a DLedger log is dispatched again, and its messages must have `DUP_INFO` |
//! | 5.3.0 | DLedger requires `DUP_INFO` only with `duplicationEnable` |
//! | 5.3.2 | a property CRC of 0 is valid; a record's size is compared with the rest of the file; normal recovery scans from the end of the queues and dispatches later messages; the timer resumes within the bounds of its queue |
//! | 5.3.4 | the start file is chosen by its first message, which must be valid; queue ends are recomputed before truncation; unreadable files in `config/` are deleted |
//! | 5.4.0 | the start file is at most `commitLogRecoverMaxNum` files back; tags are indexed |
//! | 5.5.0 | `logicsPhysicalOffset` in the checkpoint selects the start file; `checkCommitLogOffsetOnRecover`; an empty last queue file is accepted |
//! | 5.5.1 | negative sizes are checked first; a queue without files starts at 0 |
//!
//! One difference is not modelled: up to 4.9.1, retention counts the disk space reserved for root
//! as free, so it begins slightly later than predicted.
//!
//! `crates/rocketmq/releases.tsv` records which real releases were tested, and when.

use super::format::layout;
use super::rules;
use storescope_model::result::outcome::{BrokerInfo, LogEntryKind};
use storescope_model::versions::release::{self, RuleSetVersions};

/// A RocketMQ version such as `4.9.3`, together with the supported release whose recovery behaviour
/// is simulated for it.
pub type Release = release::Release<SupportedRelease>;

/// The RocketMQ releases that differ in their recovery behaviour, oldest first.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize,
)]
pub enum SupportedRelease {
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
    R5_2_0,
    R5_3_1,
    R5_3_3,
    R5_3_4,
    R5_4_0,
    R5_5_0,
    R5_5_1,
}

/// How normal recovery (after a clean shutdown) chooses the commit log file at which its scan
/// starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CleanShutdownScanStart {
    ThirdLastFile,
    /// The last file that starts at or before the highest log offset that any queue reaches.
    FileAtQueues,
    /// The last file whose first message is valid and not past the end of the queues, at most
    /// `commitLogRecoverMaxNum` files back.
    MessageAtQueues,
}

/// How recovery after a crash chooses the commit log file at which its scan starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CrashRecoveryScanStart {
    /// Compares the store time of a file's first message with the checkpoint's timestamps.
    StoreTime,
    /// Compares store times, but requires a valid first message and goes back at most
    /// `commitLogRecoverMaxNum` files.
    StoreTimeOfGoodMessage,
    /// Compares the first message's physical offset with the checkpoint's `logicsPhysicalOffset`,
    /// or its store time if the checkpoint has no offset. Goes back at most
    /// `commitLogRecoverMaxNum` files.
    PhysicalOffset,
}

/// Which messages the log scan dispatches after a clean shutdown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NormalDispatch {
    Nothing,
    /// Messages that start after the highest log offset that any queue reaches.
    BehindQueues,
}

/// The order in which recovery truncates the commit log and the consume queues.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TruncationOrder {
    LogThenQueues,
    QueuesThenLog,
    /// The queues are truncated before the log. Their end is recomputed first, to include the
    /// messages that the scan dispatched.
    QueuesMeasuredAgainThenLog,
}

/// The commit log offset at which dispatch resumes when the broker starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReputStart {
    /// The end of the log, unless `duplicationEnable` is set. Startup does not wait, and earlier
    /// messages missing from the queues stay missing.
    LogEnd,
    FurthestQueue,
    /// The confirm offset, which is normally the end of the log. Earlier messages that are missing
    /// from the queues stay missing.
    ConfirmOffset,
}

/// When the broker loads the delay levels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DelayLevelsLoadPhase {
    /// The store loads the levels, with `delayOffset.json`, before any commit log file.
    BeforeLog,
    AfterRecovery,
    /// The levels are parsed before the store loads. The broker reads `delayOffset.json`
    /// separately, after the store has loaded.
    BeforeLoad,
}

/// Whether a queue's `maxPhysicOffset` is the start or the end of its last message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum QueueEnd {
    MessageBegins,
    MessageEnds,
}

/// How a queue's minimum offset is found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MinOffsetSearch {
    /// A linear search from the first entry of the first file.
    Forwards,
    /// A check of the queue's last entry, followed by a binary search.
    Halves,
}

/// Whether recovery saves the start offset of the last valid message as `confirmOffset`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConfirmOffset {
    NotKept,
    /// If the scan finds no valid message, `confirmOffset` is unchanged.
    LastMessage,
    /// If the scan after a crash finds no valid message, `confirmOffset` becomes the offset at
    /// which the scan started.
    LastMessageOrStart,
}

/// How a release reads the JSON files in `config/`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConfigFilePolicy {
    /// The files in the order in which they are read, before the store is opened.
    pub files: &'static [&'static str],
    /// The files for which whitespace-only content is an error instead of an empty table.
    pub wants_text: &'static [&'static str],
    /// A file that cannot be read, or is empty, is deleted before its backup is tried.
    pub deletes_unreadable: bool,
}

const CONFIG_FILES_5X: &[&str] = &[
    layout::TOPICS,
    layout::QUEUE_MAPPING,
    layout::CONSUMER_OFFSETS,
    layout::GROUPS,
    layout::FILTERS,
    layout::ORDER_INFO,
];

/// The recovery behaviour that differs between releases.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Policy {
    pub normal_start: CleanShutdownScanStart,
    pub match_test: CrashRecoveryScanStart,
    pub normal_dispatch: NormalDispatch,
    pub truncation: TruncationOrder,
    pub reput_start: ReputStart,
    /// If true, a file of the wrong size and all later files are skipped with a warning. Otherwise
    /// startup fails.
    pub passes_wrong_length: bool,
    pub queue_end: QueueEnd,
    /// A property is ignored if its value contains the name-value separator, which happens only in
    /// damaged records.
    pub splits_values: bool,
    /// If true, an index file's `hashSlotCount` counts the slots in use. Otherwise it grows with
    /// every entry.
    pub counts_slots: bool,
    pub delay_levels: DelayLevelsLoadPhase,
    pub min_offset: MinOffsetSearch,
    pub confirm_offset: ConfirmOffset,
    /// If true, in controller mode the messages after `confirmOffset` keep their queue offsets.
    /// Otherwise new messages reuse those offsets.
    pub counts_waiting: bool,
    /// The number of 8-byte checkpoint fields that the release reads and writes.
    pub checkpoint_longs: usize,
    /// If true, the broker reuses one array to copy the fields of successive records (5.5.1). This
    /// only affects where the parser stops in a record with a wrong size.
    pub keeps_buffer: bool,
    /// Exceeding `diskSpaceCleanForciblyRatio` is enough to delete files of any age. Older releases
    /// also require exceeding `diskMaxUsedSpaceRatio`.
    pub cleans_forcibly_alone: bool,
    /// The release supports `storeType=defaultRocksDB` (since 5.2).
    pub rocksdb_queues: bool,
    /// Writing a queue entry to RocksDB advances `logicsMsgTimestamp`, as writing one to a file
    /// does.
    pub rocksdb_moves_checkpoint: bool,
    pub has_timer_wheel: bool,
    /// If true, the timer clamps its read offset to the bounds of its queue. Older releases keep
    /// waiting past the end of a truncated queue.
    pub timer_keeps_to_queue: bool,
    pub config: ConfigFilePolicy,
}

const R4_9: Policy = Policy {
    normal_start: CleanShutdownScanStart::ThirdLastFile,
    match_test: CrashRecoveryScanStart::StoreTime,
    normal_dispatch: NormalDispatch::Nothing,
    truncation: TruncationOrder::LogThenQueues,
    reput_start: ReputStart::FurthestQueue,
    passes_wrong_length: false,
    queue_end: QueueEnd::MessageEnds,
    splits_values: false,
    counts_slots: true,
    delay_levels: DelayLevelsLoadPhase::AfterRecovery,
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
    config: ConfigFilePolicy {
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
    delay_levels: DelayLevelsLoadPhase::BeforeLog,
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
    delay_levels: DelayLevelsLoadPhase::BeforeLoad,
    min_offset: MinOffsetSearch::Halves,
    confirm_offset: ConfirmOffset::LastMessage,
    checkpoint_longs: 4,
    cleans_forcibly_alone: true,
    has_timer_wheel: true,
    config: ConfigFilePolicy {
        files: CONFIG_FILES_5X,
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
    truncation: TruncationOrder::QueuesThenLog,
    counts_waiting: true,
    ..R5_1
};

const R5_3: Policy = Policy {
    normal_start: CleanShutdownScanStart::FileAtQueues,
    normal_dispatch: NormalDispatch::BehindQueues,
    timer_keeps_to_queue: true,
    rocksdb_moves_checkpoint: false,
    ..R5_2
};

const R5_4: Policy = Policy {
    normal_start: CleanShutdownScanStart::MessageAtQueues,
    match_test: CrashRecoveryScanStart::StoreTimeOfGoodMessage,
    truncation: TruncationOrder::QueuesMeasuredAgainThenLog,
    config: ConfigFilePolicy {
        files: CONFIG_FILES_5X,
        wants_text: CONFIG_FILES_5X,
        deletes_unreadable: true,
    },
    ..R5_3
};

const R5_5: Policy = Policy {
    match_test: CrashRecoveryScanStart::PhysicalOffset,
    checkpoint_longs: 6,
    ..R5_4
};

const R5_5_1: Policy = Policy {
    keeps_buffer: true,
    ..R5_5
};

impl release::ReleaseRuleSet for SupportedRelease {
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
        Self::R5_2_0,
        Self::R5_3_1,
        Self::R5_3_3,
        Self::R5_3_4,
        Self::R5_4_0,
        Self::R5_5_0,
        Self::R5_5_1,
    ];

    fn row(self) -> RuleSetVersions {
        let row = |name, begins, also| RuleSetVersions { name, begins, also };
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
            Self::R5_2_0 => row("5.2.0", "5.2.0", &[]),
            Self::R5_3_1 => row("5.3.1", "5.3.0", &["5.3.0"]),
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
                .filter(move |rule| rule.is_in(known.version_number()))
        };
        self.policy() == other.policy()
            && rules(self)
                .map(|rule| rule.id)
                .eq(rules(other).map(|rule| rule.id))
    }
}

impl SupportedRelease {
    /// Returns the recovery behaviour of this release.
    #[inline]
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
            Self::R5_2_0 | Self::R5_3_1 => &R5_2,
            Self::R5_3_3 => &R5_3,
            Self::R5_3_4 | Self::R5_4_0 => &R5_4,
            Self::R5_5_0 => &R5_5,
            Self::R5_5_1 => &R5_5_1,
        }
    }
}

/// The static description of RocketMQ that broker-independent code uses.
pub static BROKER_INFO: BrokerInfo = BrokerInfo {
    name: "RocketMQ",
    log: LogEntryKind::Messages,
    rebuilds_entries: true,
    stop_file: Some(layout::ABORT),
};

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::versions::release::ReleaseRuleSet as _;

    #[test]
    fn unlisted_version_uses_the_rules_of_its_release_range() {
        let release = Release::parse("rocketmq-4.9.6").unwrap();
        assert_eq!(release.rules_of().as_deref(), Some("4.9.3"));
        assert_eq!(Release::parse("rocketmq-4.9.8").unwrap().rules_of(), None);
        let rules = |version: &str| Release::parse(version).unwrap().known.name();
        assert_eq!(rules("5.1.2"), "5.1.1");
        assert_eq!(rules("5.1.3"), "5.1.4");
        assert_eq!(rules("5.3.0"), "5.3.1");
        assert_eq!(rules("5.3.2"), "5.3.3");
        assert_eq!(rules("5.6.0"), "5.5.1");
    }

    #[test]
    fn unsupported_version_is_rejected() {
        assert!(Release::parse("rocketmq-3.2.6").is_err());
        assert!(Release::parse("rocketmq-new").is_err());
    }
}
