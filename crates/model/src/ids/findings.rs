//! The table of findings: the id of each one, and its effect.
//!
//! Each group begins with the members of an [`Effect`]: when it occurs, its harm, its grade of
//! evidence and its cure. Of two findings with the same harm, the earlier one is more urgent.
//! Code outside the brokers recognises their findings by the effect, or by the roles after `as`.
//! A finding that contradicts a claim names its subject after `in`.

use crate::model::effect::{ClaimSubject, Cure, Effect, FindingRole, Grade, When};
use crate::model::harm::Harm;

/// Declares the ids together with [`FINDINGS`], so that no id can lack an effect.
macro_rules! findings {
    ($([$when:ident, $harm:ident, $grade:ident, $cure:ident] {
        $($visibility:vis $name:ident = $id:literal
            $(as $($role:ident)&+)? $(in $subject:ident)?,)+
    })+) => {
        $($($visibility const $name: &str = $id;)+)+

        const FINDINGS: &[(Effect, &[&str])] = &[$((
            Effect { when: When::$when, harm: Harm::$harm, grade: Grade::$grade, cure: Cure::$cure },
            &[$($name),+],
        )),+];

        const ROLES: &[(&str, FindingRole)] = &[$($($($(($name, FindingRole::$role),)+)?)+)+];

        const SUBJECTS: &[(&str, ClaimSubject)] = &[$($($(($name, ClaimSubject::$subject),)?)+)+];
    };
}

/// Returns the position of a finding in the table, and its effect. The findings of a broker that
/// another package implements have neither.
pub(crate) fn find(id: &str) -> Option<(usize, Effect)> {
    let rows = FINDINGS.iter();
    let rows = rows.flat_map(|(effect, ids)| ids.iter().map(move |known| (*known, *effect)));
    let (position, (_, effect)) = rows.enumerate().find(|(_, (known, _))| *known == id)?;
    Some((position, effect))
}

/// Yields the ids of the findings that have `role`.
pub(crate) fn with_role(role: FindingRole) -> impl Iterator<Item = &'static str> {
    ROLES
        .iter()
        .filter_map(move |(id, own)| (*own == role).then_some(*id))
}

/// Returns the claim that a finding contradicts.
pub(crate) fn subject(id: &str) -> Option<ClaimSubject> {
    let row = SUBJECTS.iter().find(|(known, _)| *known == id);
    row.map(|(_, subject)| *subject)
}

findings! {
    // The version cannot read the files.
    [NextStartup, FailedStartup, Measured, OtherVersion] {
        pub(crate) VERSION_TOO_OLD = "version-too-old",
        pub(crate) K_BOOTSTRAP_LEVEL = "k-bootstrap-level",
        pub(crate) K_METADATA_VERSION = "k-metadata-version",
        pub(crate) K_ZOOKEEPER_REMOVED = "k-zookeeper-removed",
    }

    // The files are not yet those on which the broker should start.
    [Running, LostMessages, Measured, FinishRepair] {
        pub(crate) REPAIR_UNFINISHED = "repair-unfinished",
    }

    // Startup fails.
    [NextStartup, FailedStartup, Measured, FreeSpace] {
        pub(crate) K_NO_SPACE = "k-no-space" as FullDisk,
        pub(crate) DISK_FULL_IN_LOG = "disk-full-in-log" in BrokerLog,
    }
    [NextStartup, FailedStartup, Measured, MoveFiles] {
        pub(crate) LOG_FOLDER_SHARED = "log-folder-shared",
        pub(crate) K_INNER_LOG_DIRECTORY = "k-inner-log-directory",
        pub(crate) MISPLACED_MESSAGES = "misplaced-messages",
        pub(crate) FOREIGN_DATA = "foreign-data",
        pub(crate) MACOS_FILE = "macos-file",
        pub(crate) QUEUE_ENDS_IN_ROCKSDB = "queue-ends-in-rocksdb",
        pub(crate) K_TIERED_EPOCHS = "k-tiered-epochs",
    }
    [NextStartup, FailedStartup, Measured, StopBroker] {
        pub K_LOCK_HELD = "k-lock-held",
        pub LOCK_HELD = "lock-held",
    }
    [NextStartup, FailedStartup, Measured, Configure] {
        pub(crate) OWNERS_MIXED = "owners-mixed",
        pub(crate) K_IDS_BESIDE = "k-ids-beside",
        pub(crate) K_IDS_NODE = "k-ids-node" in Identity,
        pub(crate) K_DIRECTORY_NESTED = "k-directory-nested" in Identity,
        pub(crate) K_DIRECTORY_UNFORMATTED = "k-directory-unformatted" as UnformattedDirectory,
        pub(crate) MEMBER_NAME_DIFFERS = "member-name-differs",
        pub(crate) K_OTHER_CLUSTER = "k-other-cluster",
        pub(crate) K_PARTITION_TWICE = "k-partition-twice",
        pub(crate) K_VOTER_DIRECTORY = "k-voter-directory" in Identity,
        pub(crate) K_VOTERS_CHANGED = "k-voters-changed" in Identity,
        pub(crate) K_VOTERS_MISSING = "k-voters-missing" in Identity,
        pub(crate) LOCK_FOLDER = "lock-folder",
        pub(crate) NOT_FORMATTED = "not-formatted" as Unformatted,
        pub(crate) PORT_NONE = "port-none",
        pub(crate) PORT_TWICE = "port-twice",
        pub(crate) SETTING_ESCAPE = "setting-escape",
        pub(crate) SETTING_INVALID = "setting-invalid",
        pub(crate) SETTING_UNMET = "setting-unmet",
        pub(crate) K_ZOOKEEPER_OTHER_CLUSTER = "k-zookeeper-other-cluster" as RebuiltByScript in BrokerLog,
        pub(crate) LAST_STARTUP_FAILED = "last-startup-failed" in BrokerLog,
        pub(crate) LAST_STARTUP_UNEXPLAINED = "last-startup-unexplained" in BrokerLog,
        pub(crate) LAST_RUN_FAILED = "last-run-failed" in BrokerLog,
    }
    [NextStartup, FailedStartup, Measured, Restore] {
        pub(crate) K_IDS_MISSING = "k-ids-missing",
        pub(crate) K_IDS_UNREADABLE = "k-ids-unreadable",
        pub(crate) K_IDS_ENCODING = "k-ids-encoding",
        pub(crate) K_METADATA_OTHER_CLUSTER = "k-metadata-other-cluster",
        pub(crate) K_ONLY_SNAPSHOT_TORN = "k-only-snapshot-torn",
        pub(crate) K_TOPIC_TWICE = "k-topic-twice",
        pub(crate) TIMER_LOG_LENGTH = "timer-log-length",
        pub(crate) TIMER_WHEEL_LENGTH = "timer-wheel-length",
    }
    [NextStartup, FailedStartup, Measured, Repair] {
        pub(crate) COMPACTION_STOPS = "compaction-stops" as RepeatsFailure,
        pub(crate) DLEDGER_STOPS = "dledger-stops" as RepeatsFailure,
        pub(crate) FILE_STOPS_START = "file-stops-start" as RepeatsFailure,
        pub FOLDER_FOR_FILE = "folder-for-file" as InputNote,
        pub(crate) K_BOOTSTRAP_DAMAGED = "k-bootstrap-damaged",
        pub(crate) K_BOOTSTRAP_NO_LEVEL = "k-bootstrap-no-level",
        pub(crate) K_CLEANER_OFFSETS_CORRUPT = "k-cleaner-offsets-corrupt",
        pub(crate) K_HIGH_WATERMARKS_CORRUPT = "k-high-watermarks-corrupt",
        pub(crate) K_METADATA_STOPS = "k-metadata-stops" as RepeatsFailure,
        pub(crate) K_SNAPSHOT_TORN = "k-snapshot-torn",
        pub(crate) K_ZEROS = "k-zeros" as LogDamage,
        pub(crate) LOG_LENGTH = "log-length",
        pub(crate) MEMBER_EPOCHS_STOP = "member-epochs-stop",
        pub(crate) QUEUE_LENGTH = "queue-length",
        pub(crate) STARTUP_STOPS = "startup-stops" as RepeatsFailure,
    }
    [NextStartup, FailedStartup, Guessed, Repair] {
        pub(crate) K_METADATA_HOLE = "k-metadata-hole" in MetadataLog,
    }
    [NextStartup, FailedStartup, Guessed, Configure] {
        pub(crate) K_NODE_ID_TAKEN = "k-node-id-taken",
        pub(crate) CONF_LACKS_SIZE = "conf-lacks-size",
    }
    [NextStartup, FailedStartup, Guessed, Nothing] {
        pub(crate) HEAP = "heap",
        pub(crate) RECOVERY_INTERRUPTED = "recovery-interrupted",
    }
    [Running, FailedStartup, Measured, Nothing] {
        pub(crate) K_HALF_RENAMED = "k-half-renamed",
        pub(crate) K_WINDOWS = "k-windows" in Identity,
        pub(crate) SECOND_STARTUP_FAILS = "second-startup-fails" in SecondStartup,
    }

    // The broker runs, but a part of it hangs.
    [AsMaster, Hang, Measured, Repair] {
        pub(crate) HAZARD_TIMER_CIRCLE = "hazard-timer-circle" in Timer,
        pub(crate) HAZARD_TIMER_DANGLING = "hazard-timer-dangling" in Timer,
        pub(crate) DELAY_STALLS = "delay-stalls" as FollowsLogDamage in Topics,
        pub(crate) TIMER_CANNOT_SKIP = "timer-cannot-skip" as FollowsLogDamage in Timer,
        pub(crate) TIMER_FOREIGN_RECORD = "timer-foreign-record" as FollowsLogDamage in Timer,
    }
    [AsMaster, Hang, Measured, Configure] {
        pub(crate) TIMER_STALLS = "timer-stalls" as FollowsLogDamage in Timer,
        pub(crate) TIMER_MESSAGE_TOO_LARGE = "timer-message-too-large" in Timer,
    }

    // Messages are intact, but not served. The most specific cause comes first.
    [NextStartup, Unserved, Measured, MoveFiles] {
        pub LOG_MISPLACED = "log-misplaced" in Identity,
    }
    [NextStartup, Unserved, Measured, CopyFromMaster] {
        pub(crate) SLAVE_FORKED = "slave-forked",
    }
    [NextStartup, Unserved, Measured, Configure] {
        pub(crate) K_SETTING_AFTER_BOM = "k-setting-after-bom" in Identity,
        pub(crate) K_NOT_MIGRATED = "k-not-migrated",
        pub(crate) K_DIRECTORY_UNLISTED = "k-directory-unlisted" in Identity,
        pub(crate) CONF_LACKS_LOG_ROOTS = "conf-lacks-log-roots",
    }
    [NextStartup, Unserved, Guessed, Configure] {
        pub(crate) CONF_LACKS_FORMAT = "conf-lacks-format",
    }
    [NextStartup, Unserved, Measured, Restore] {
        pub(crate) K_METADATA_MISSING = "k-metadata-missing" as MissingMetadata in MetadataLog,
        pub(crate) K_TOPICS_FORGOTTEN = "k-topics-forgotten",
        pub(crate) K_REMOTE_SEGMENTS_UNKNOWN = "k-remote-segments-unknown" as FollowsLoss,
        pub(crate) NODES_FORKED = "nodes-forked" in OtherNodes,
    }
    [NextStartup, Unserved, Measured, RepairOrRestore] {
        pub(crate) K_METADATA_CUT = "k-metadata-cut" as TruncatedMetadata in MetadataLog,
        pub(crate) K_TIERED_EPOCHS_LOST = "k-tiered-epochs-lost",
        pub(crate) K_NO_TOPIC_ID = "k-no-topic-id",
        pub(crate) K_TOPIC_IDS_DIFFER = "k-topic-ids-differ",
        pub(crate) K_NOT_HERE_DELETED = "k-not-here-deleted" as UnknownToMetadata,
        pub(crate) K_NOT_HERE = "k-not-here" as UnknownToMetadata,
    }
    [NextStartup, Unserved, Measured, Repair] {
        pub(crate) HAZARD_FRONT = "hazard-front",
        pub(crate) HAZARD_HELD_BACK = "hazard-held-back",
        pub(crate) HAZARD_LAG_STAYS = "hazard-lag-stays",
        pub(crate) HAZARD_LEFT_OUT = "hazard-left-out",
        pub(crate) HAZARD_OTHER_QUEUE_AHEAD = "hazard-other-queue-ahead",
        pub(crate) HAZARD_REFUSED = "hazard-refused",
        pub(crate) HAZARD_SKIPPED = "hazard-skipped",
        pub(crate) HAZARD_NOT_REACHED = "hazard-not-reached",
        pub(crate) HAZARD_HANG = "hazard-hang",
        pub(crate) DLEDGER_UNQUEUED = "dledger-unqueued",
        pub(crate) FILES_IGNORED = "files-ignored",
        pub(crate) K_SNAPSHOT_SHORT = "k-snapshot-short" as TornSnapshot,
        pub(crate) LOG_BLANK = "log-blank" as LogDamage,
        pub(crate) QUEUE_BEHIND = "queue-behind" as MissingEntries,
        pub(crate) QUEUE_FRONT_MISSING = "queue-front-missing",
        pub(crate) QUEUE_HOLE = "queue-hole",
        pub(crate) QUEUE_MISSING = "queue-missing" as MissingEntries,
    }
    [NextStartup, Unserved, Measured, RestoreLog] {
        pub(crate) HAZARD_QUEUES_DESTROYED = "hazard-queues-destroyed" as FollowsLoss in LogFiles,
        pub(crate) LOG_HOLE = "log-hole" as MissingLogFile in LogFiles,
    }
    [AsMaster, Unserved, Measured, Restore] {
        pub(crate) POSITIONS_TOPICS_GONE = "positions-topics-gone" in Topics,
    }
    [AsMaster, Unserved, Measured, Configure] {
        pub(crate) TRANSACTIONS_EXPIRE = "transactions-expire" as UnreadExpires,
    }
    [AsMaster, Unserved, Measured, Precaution] {
        pub(crate) DELAY_OFFSET_STUCK = "delay-offset-stuck",
        pub(crate) DELAY_OFFSET_UNSET = "delay-offset-unset" in CommittedOffsets,
        pub(crate) LIGHT_QUEUE_GAP = "light-queue-gap",
        pub(crate) LIGHT_QUEUES_DISABLED = "light-queues-disabled",
        pub(crate) TIMER_DISABLED = "timer-disabled" in Timer,
        pub(crate) TIMER_AHEAD = "timer-ahead" in Timer,
    }
    [AsMaster, Unserved, Measured, AfterStartup] {
        pub(crate) POSITIONS_TOPIC_GONE = "positions-topic-gone" in Topics,
        pub(crate) POSITIONS_QUEUES_HIDDEN = "positions-queues-hidden" as WithholdsMessages in Topics,
    }
    [AsMaster, Unserved, Measured, Repair] {
        pub(crate) DELAY_OFFSET_AHEAD = "delay-offset-ahead",
        pub(crate) HAZARD_NEW_HELD_BACK = "hazard-new-held-back",
        pub(crate) HAZARD_TIMER_LOST = "hazard-timer-lost" as SkipsTimers,
        pub(crate) HAZARD_TIMER_PASSED_BY = "hazard-timer-passed-by" as SkipsTimers in Timer,
    }
    [AsMaster, Unserved, Guessed, Nothing] {
        pub(crate) DIRECTORY_EMPTY = "directory-empty" as EmptyDirectory in LogFiles,
        pub(crate) CONFIG_ABSENT = "config-absent" in Topics,
        pub(crate) QUEUE_POSSIBLY_DELETED = "queue-possibly-deleted" as HidesHistory,
    }
    [Past, Unserved, Measured, Nothing] {
        pub(crate) QUEUE_RESTARTED = "queue-restarted" in Topics,
        pub(crate) TIMER_SKIPPED = "timer-skipped" as MissesDeliveredCopy & ExportsMessages in Timer,
        pub(crate) DELAY_OFFSET_SKIPPED = "delay-offset-skipped" as PassedMessages in CommittedOffsets,
        pub(crate) TRANSACTIONS_SKIPPED = "transactions-skipped" as PassedMessages in CommittedOffsets,
        pub(crate) K_STRAY = "k-stray",
        pub(crate) POSITIONS_STORE_TYPE_CHANGED = "positions-store-type-changed",
    }

    // Messages are missing, damaged or about to be deleted.
    [NextStartup, LostMessages, Measured, RestoreLog] {
        pub(crate) DLEDGER_SHORT = "dledger-short" as LacksData in LogFiles,
    }
    [NextStartup, LostMessages, Measured, RepairOrRestore] {
        pub(crate) K_LOG_SHORT = "k-log-short" as LacksData in LogEnds,
    }
    [NextStartup, LostMessages, Measured, Restore] {
        pub(crate) K_SEGMENTS_GONE = "k-segments-gone" in LogFiles,
        pub(crate) COMPACTION_CUT = "compaction-cut",
        pub(crate) COMPACTION_DAMAGED = "compaction-damaged",
        pub(crate) COMPACTION_PASSED_BY = "compaction-passed-by",
        pub(crate) NODE_DIVERGED = "node-diverged" in OtherNodes,
    }
    [NextStartup, LostMessages, Measured, Repair] {
        pub(crate) HAZARD_STRANGERS = "hazard-strangers",
        pub(crate) HEADER_TORN = "header-torn" as FollowsLogDamage,
        pub(crate) K_CHECKSUM = "k-checksum" as LogDamage,
        pub(crate) K_NO_BATCH = "k-no-batch" as LogDamage,
        pub(crate) K_OFFSET_BACK = "k-offset-back",
        pub(crate) K_RECORDS = "k-records" as LogDamage,
        pub(crate) LOG_OVERLAP = "log-overlap",
        pub(crate) LOG_ZEROS = "log-zeros" as LogDamage,
        pub(crate) PHYSICAL_OFFSET = "physical-offset",
        pub(crate) PROPERTIES_TORN = "properties-torn" as LogDamage,
        pub(crate) QUEUE_OFFSET_BACK = "queue-offset-back",
        pub(crate) QUEUE_OFFSET_GAP = "queue-offset-gap" as SkipsLogDamage,
        pub(crate) RECORD_BATCH = "record-batch" as LogDamage,
        pub(crate) RECORD_CRC = "record-crc" as LogDamage,
        pub(crate) RECORD_CRC_MISSING = "record-crc-missing" as LogDamage,
        pub(crate) RECORD_CUT = "record-cut" as LogDamage,
        pub(crate) RECORD_DELAY = "record-delay" as LogDamage,
        pub(crate) RECORD_LENGTHS = "record-lengths" as LogDamage,
        pub(crate) RECORD_MAGIC = "record-magic" as LogDamage,
        pub(crate) RECORD_PART = "record-part" as LogDamage,
        pub(crate) RECORD_SIZE = "record-size" as LogDamage,
        pub(crate) STALE_IN_LINE = "stale-in-line",
        pub(crate) STARTUP_LOSES = "startup-loses",
        pub(crate) ZERO_LENGTH = "zero-length",
        pub(crate) PLAN_HIDES_TRANSACTION = "plan-hides-transaction" as FollowsLoss,
    }
    [NextStartup, LostMessages, Guessed, Precaution] {
        pub(crate) K_HALF_WRITTEN = "k-half-written",
    }
    [Running, LostMessages, Measured, Repair] {
        pub(crate) K_TIME_INDEX_STALE = "k-time-index-stale" in LogFiles,
    }
    [Running, LostMessages, Measured, FreeSpace] {
        pub(crate) CLEAN_UP_FORCED = "clean-up-forced",
        pub(crate) CLEAN_UP_DISK = "clean-up-disk",
    }
    [Running, LostMessages, Measured, Nothing] {
        pub(crate) MEMBER_EPOCH_UNWRITTEN = "member-epoch-unwritten",
        pub(crate) MEMBER_EPOCHS_BACKUP = "member-epochs-backup",
        pub(crate) MEMBER_EPOCHS_NONE = "member-epochs-none",
        pub(crate) NODE_AHEAD = "node-ahead" in OtherNodes,
        pub(crate) NODE_BEHIND = "node-behind" in OtherNodes,
    }
    [AsMaster, LostMessages, Measured, Restore] {
        pub(crate) QUEUES_MISSING = "queues-missing" in CommittedOffsets,
        pub(crate) DELAY_QUEUES_UNBUILT = "delay-queues-unbuilt" in CommittedOffsets,
    }
    [AsMaster, LostMessages, Measured, Configure] {
        pub(crate) POSITIONS_UNREAD_GOES = "positions-unread-goes" as UnreadExpires,
    }
    [AsMaster, LostMessages, Measured, Precaution] {
        pub(crate) POSITIONS_UNCONFIRMED = "positions-unconfirmed",
        pub(crate) POSITIONS_NOT_IMPORTED = "positions-not-imported" in CommittedOffsets,
        pub(crate) K_POSITION_BEFORE_LOG = "k-position-before-log",
        pub(crate) K_POSITIONS_EXPIRE = "k-positions-expire" as Expires,
    }
    [AsMaster, Skipped, Measured, AfterStartup] {
        pub(crate) POSITIONS_BEYOND_UNREAD = "positions-beyond-unread" as FollowsLoss & SetsOffsets in CommittedOffsets,
        pub(crate) POSITIONS_BEYOND_AGAIN = "positions-beyond-again" as FollowsLoss & SetsOffsets in CommittedOffsets,
        pub(crate) POSITIONS_BEYOND = "positions-beyond" as FollowsLoss & SetsOffsets in CommittedOffsets,
        pub(crate) K_POSITION_BEHIND_LOG = "k-position-behind-log" as FollowsLoss & SetsOffsets in CommittedOffsets,
        pub(crate) K_POSITION_CUT_BACK = "k-position-cut-back" as FollowsLoss & SetsOffsets in CommittedOffsets,
        pub(crate) K_SHARE_PAST_END = "k-share-past-end" as FollowsLoss & SetsOffsets in CommittedOffsets,
    }
    [AsMaster, Skipped, Guessed, Precaution] {
        pub(crate) CONSUMERS_OUTLIVE_HOST = "consumers-outlive-host" as FollowsLoss & StopsConsumers,
    }
    [AsMaster, BlockedConsumers, Measured, AfterStartup] {
        pub(crate) GROUP_GONE = "group-gone",
        pub(crate) K_SHARE_UNINITIALIZED = "k-share-uninitialized" as FollowsLoss,
    }
    // A topic with a known purpose loses records. See `kafka::topics`.
    [AsMaster, LostInternal, Measured, AfterStartup] {
        pub(crate) K_LOST_REMOTE_METADATA = "k-lost-remote-metadata" as FollowsLoss,
        pub(crate) K_LOST_SCHEMAS = "k-lost-schemas" as FollowsLoss,
        pub(crate) K_LOST_CHANGELOG = "k-lost-changelog" as FollowsLoss,
        pub(crate) K_LOST_REPARTITION = "k-lost-repartition" as FollowsLoss,
        pub(crate) K_LOST_CONNECT_CONFIGS = "k-lost-connect-configs" as FollowsLoss,
        pub(crate) K_LOST_CONNECT_OFFSETS = "k-lost-connect-offsets" as FollowsLoss,
        pub(crate) K_LOST_CONNECT_STATUS = "k-lost-connect-status" as FollowsLoss,
        pub(crate) K_LOST_TRANSACTION_STATE = "k-lost-transaction-state" as FollowsLoss,
        pub(crate) K_LOST_COMMITS = "k-lost-commits" as FollowsLoss & SetsOffsets,
        pub(crate) K_LOST_SHARE_STATE = "k-lost-share-state" as FollowsLoss,
    }
    [Past, LostMessages, Measured, Resend] {
        pub(crate) K_COMMIT_UNDONE = "k-commit-undone" as UndoneCommit in LogEnds,
        pub(crate) CHECKPOINT_LATER = "checkpoint-later" as LacksData in LogEnds,
        pub(crate) LOG_ENDS_BEFORE_INDEX = "log-ends-before-index" as LacksData in LogEnds,
    }
    [Past, LostMessages, Measured, Nothing] {
        pub(crate) LOG_EMPTIED = "log-emptied" as LacksOlderFiles in LogEnds,
        pub(crate) K_LOG_ENDS_EARLY = "k-log-ends-early" as LacksData in LogEnds,
        pub(crate) K_PARTITIONS_ABSENT = "k-partitions-absent" in Partitions,
        pub(crate) K_SEGMENT_ABSENT = "k-segment-absent" as MissingLogFile in LogFiles,
        pub(crate) K_SEGMENT_GAP = "k-segment-gap" as LacksData in LogFiles,
        // A truncation whose data can still be exported precedes the others.
        pub(crate) K_TRUNCATED_SEGMENTS = "k-truncated-segments" as EarlierTruncation,
        pub(crate) K_TRUNCATED_EARLIER = "k-truncated-earlier" as EarlierTruncation,
        pub(crate) K_TRUNCATED_IN_LOG = "k-truncated-in-log" as EarlierTruncation,
        pub(crate) OFFSETS_WITHOUT_LOG = "offsets-without-log" in CommittedOffsets,
        pub(crate) POSITIONS_CLEANED = "positions-cleaned",
        pub(crate) TRUNCATED_EARLIER = "truncated-earlier" as EarlierTruncation,
        pub(crate) TRUNCATED_IN_LOG = "truncated-in-log" as EarlierTruncation,
    }
    [Past, LostMessages, Guessed, Nothing] {
        pub(crate) TRUNCATED_OVERWRITTEN = "truncated-overwritten" as EarlierTruncation,
        pub(crate) LOG_FILE_NEWER = "log-file-newer" in LogFiles,
        pub(crate) LOG_START_MISSING = "log-start-missing" as LacksOlderFiles in LogFiles,
        pub(crate) K_LOG_START_MISSING = "k-log-start-missing" in LogFiles,
    }
    [Past, LostMessages, Guessed, FreeSpace] {
        pub(crate) POSITIONS_DISK_WAS_FULL = "positions-disk-was-full",
    }

    // The broker cannot write.
    [Running, FailedWrites, Measured, Configure] {
        pub(crate) OWNERS_UNSAVED = "owners-unsaved",
        pub(crate) K_PADDING_TOO_LARGE = "k-padding-too-large",
    }
    [Running, FailedWrites, Guessed, Configure] {
        pub(crate) K_PADDING_NEEDS_LIMIT = "k-padding-needs-limit",
    }
    [Running, FailedWrites, Measured, AfterStartup] {
        pub(crate) K_PRODUCER_BLOCKED = "k-producer-blocked" as FollowsLoss,
    }
    [Running, FailedWrites, Measured, FreeSpace] {
        pub(crate) DISK_WRITE_LIMIT = "disk-write-limit" as FullDisk,
    }
    [Running, FailedWrites, Measured, Nothing] {
        pub(crate) CONF_RETENTION_FAILS = "conf-retention-fails",
        pub(crate) K_RETENTION_BLOCKED = "k-retention-blocked",
        pub(crate) RETENTION_BLOCKED = "retention-blocked",
    }
    [Running, FailedWrites, Measured, Repair] {
        pub(crate) ROCKSDB_TABLE = "rocksdb-table",
    }

    // Consumers receive aborted records.
    [NextStartup, AbortedDelivered, Measured, Repair] {
        pub(crate) PLAN_SHOWS_TRANSACTION = "plan-shows-transaction" as FollowsLoss,
    }

    // Consumers get stuck, or read from the wrong position.
    [NextStartup, BlockedConsumers, Measured, Repair] {
        pub(crate) HAZARD_MIN_OFFSET = "hazard-min-offset",
        pub(crate) TIMER_PAST_END = "timer-past-end" as FollowsLoss in Timer,
        pub(crate) HAZARD_PHANTOM = "hazard-phantom" as FollowsLoss,
        pub(crate) EXTENSION_SHORT = "extension-short",
        pub(crate) K_GROUPS_NOT_SERVED = "k-groups-not-served" as FollowsLoss in CommittedOffsets,
        pub(crate) K_INDEX_ENTRY = "k-index-entry" as FollowsLogDamage,
        pub(crate) K_INDEX_MISMATCH = "k-index-mismatch" in LogFiles,
        pub(crate) K_OUTDATED_FILLER = "k-outdated-filler",
        pub(crate) K_TIME_INDEX = "k-time-index",
        pub(crate) K_TXN_INDEX = "k-txn-index",
        pub(crate) STALE_ENTRIES = "stale-entries",
        pub(crate) STARTUP_HARMS = "startup-harms",
        pub(crate) UNIT_AHEAD = "unit-ahead",
        pub(crate) UNIT_EMPTY = "unit-empty",
        pub(crate) UNIT_FILLER = "unit-filler",
        pub(crate) UNIT_GARBAGE = "unit-garbage",
        pub(crate) UNIT_MISPLACED = "unit-misplaced" as FollowsLogDamage,
        pub(crate) UNIT_NO_EXTENSION = "unit-no-extension",
        pub(crate) UNIT_ORPHAN = "unit-orphan" as FollowsLogDamage,
        pub(crate) UNIT_OVERLAP = "unit-overlap" as FollowsLogDamage,
        pub(crate) UNIT_SIZE = "unit-size",
        pub(crate) UNIT_TAGS = "unit-tags",
        pub(crate) DLEDGER_AHEAD = "dledger-ahead",
        pub(crate) CONSUMERS_STOP = "consumers-stop",
    }
    [Running, BlockedConsumers, Measured, Repair] {
        pub(crate) ENTRIES_PAST_END = "entries-past-end" as FollowsLoss & OutlastsTruncation,
    }
    [NextStartup, BlockedConsumers, Measured, AfterStartup] {
        pub(crate) K_REMOTE_GAP = "k-remote-gap" as FollowsLoss,
    }
    [NextStartup, StuckTransactions, Measured, AfterStartup] {
        pub(crate) K_MARKER_LOST = "k-marker-lost",
    }
    [Running, StuckTransactions, Measured, AfterStartup] {
        pub(crate) K_TRANSACTION_HANGS = "k-transaction-hangs",
    }
    [Running, StuckTransactions, Measured, Nothing] {
        pub(crate) K_TRANSACTION_HOLDS_GROUPS = "k-transaction-holds-groups",
    }
    [AsMaster, EarlyDelivery, Measured, Repair] {
        pub(crate) HAZARD_DELIVERY_TIME = "hazard-delivery-time",
        pub(crate) UNIT_DELIVER_TIME = "unit-deliver-time",
    }
    [NextStartup, ShiftedOffsets, Measured, Repair] {
        pub(crate) HAZARD_MISPLACED = "hazard-misplaced" as FollowsLoss,
        pub(crate) HAZARD_OFFSET_AGAIN = "hazard-offset-again" as FollowsLoss,
        pub(crate) UNIT_SHIFTED = "unit-shifted",
        pub(crate) PLAN_QUEUES_RESTART = "plan-queues-restart" as RestartsQueues,
    }
    [Past, ShiftedOffsets, Measured, Nothing] {
        pub(crate) OFFSETS_REUSED = "offsets-reused",
    }

    // Messages are delivered late, or again.
    [AsMaster, Redelivery, Measured, Restore] {
        pub(crate) POSITIONS_NONE = "positions-none" as LacksCommittedOffsets,
        pub(crate) POSITIONS_FILE_DAMAGED = "positions-file-damaged",
    }
    [AsMaster, Redelivery, Measured, Precaution] {
        pub(crate) CONFIG_LOG_DAMAGED = "config-log-damaged",
        pub(crate) POSITIONS_DELAYED_TWICE = "positions-delayed-twice",
        pub(crate) POSITIONS_BACKUP = "positions-backup",
        pub(crate) POSITIONS_BACKUP_UNCOUNTED = "positions-backup-uncounted",
        pub(crate) POSITIONS_DISPATCH_STOOD_STILL = "positions-dispatch-stood-still" as AddsOldEntries,
        pub(crate) HAZARD_DELIVERED_AGAIN = "hazard-delivered-again",
    }
    [AsMaster, Redelivery, Guessed, Restore] {
        pub(crate) POSITIONS_OLD = "positions-old",
    }
    [AsMaster, Redelivery, Measured, Repair] {
        pub(crate) DELAY_OFFSET_BEHIND = "delay-offset-behind",
        pub(crate) K_COMMITS_CUT = "k-commits-cut" as FollowsLoss,
        pub(crate) K_GROUPS_NOT_LOADED = "k-groups-not-loaded" as FollowsLoss,
        pub(crate) K_POSITIONS_GONE = "k-positions-gone" as FollowsLoss,
        pub(crate) K_SHARE_STATE_CUT = "k-share-state-cut" as FollowsLoss,
        pub(crate) K_SHARE_STATE_GONE = "k-share-state-gone" as FollowsLoss,
        pub(crate) UNIT_DUPLICATE = "unit-duplicate",
    }
    [AsMaster, Redelivery, Measured, Nothing] {
        pub(crate) HAZARD_COMMITTED_TWICE = "hazard-committed-twice",
        pub(crate) HAZARD_DELAYED_TWICE = "hazard-delayed-twice",
        pub(crate) HAZARD_TIMER_TWICE = "hazard-timer-twice",
        pub(crate) K_PRODUCERS_FORGOTTEN = "k-producers-forgotten",
        pub(crate) POSITIONS_FLUSHED = "positions-flushed",
        pub(crate) POSITIONS_NEVER_FLUSHED = "positions-never-flushed",
    }

    // Queries by key miss messages.
    [NextStartup, LostIndex, Measured, Repair] {
        pub(crate) CHAIN_BROKEN = "chain-broken",
        pub(crate) CHAIN_LOOP = "chain-loop",
        pub(crate) ENTRY_AHEAD = "entry-ahead" as FollowsLogDamage,
        pub(crate) ENTRY_DANGLING = "entry-dangling" as FollowsLogDamage,
        pub(crate) ENTRY_GARBAGE = "entry-garbage",
        pub(crate) ENTRY_MISSING = "entry-missing" as FollowsLogDamage,
        pub(crate) ENTRY_OUT_OF_ORDER = "entry-out-of-order",
        pub(crate) ENTRY_WRONG_KEY = "entry-wrong-key" as FollowsLogDamage,
        pub(crate) HAZARD_INDEX_LOST = "hazard-index-lost",
        pub(crate) INDEX_BEHIND = "index-behind" as MissingEntries,
        pub(crate) INDEX_HEADER = "index-header",
        pub(crate) INDEX_LOST = "index-lost",
        pub(crate) INDEX_SIZE = "index-size",
        pub(crate) SLOT_WRONG = "slot-wrong",
    }

    // Data that has expired or was set aside is deleted.
    [Running, Retention, Measured, Precaution] {
        pub(crate) K_RETENTION = "k-retention" as Expires,
        pub(crate) K_STRAYS = "k-strays" as ExportsMessages,
    }
    [Running, Retention, Guessed, Nothing] {
        pub(crate) K_AGE_UNCHECKED = "k-age-unchecked" as GaveUp,
    }
    [AsMaster, Retention, Measured, Precaution] {
        pub(crate) CLEAN_UP_OLD = "clean-up-old" as Expires,
    }
    [Running, Retention, Measured, Nothing] {
        pub(crate) CLEAN_UP_COPIED = "clean-up-copied",
        pub(crate) POSITIONS_OLD_GOES = "positions-old-goes",
    }
    [AsMaster, Nothing, Measured, Precaution] {
        pub(crate) QUEUE_REBUILT = "queue-rebuilt" as AddsOldEntries,
    }

    // Files are missing from the input, or cannot be read. Only a limiting warning withholds the
    // advice.
    [Never, Nothing, Measured, ProvideFiles] {
        pub(crate) K_DIRECTORIES_MISSING = "k-directories-missing" as OmittedDirectory,
        pub(crate) K_DIRECTORY_UNKNOWN = "k-directory-unknown" as OmittedDirectory,
        pub(crate) K_METADATA_ELSEWHERE = "k-metadata-elsewhere",
        pub(crate) LOG_ELSEWHERE = "log-elsewhere",
        pub(crate) LOG_ROOT_MISSING = "log-root-missing",
        pub LOSSES_UNREAD = "losses-unread",
        pub(crate) PARTIAL_COPY = "partial-copy",
        pub(crate) PARTS_MISSING = "parts-missing",
        pub(crate) POSSIBLY_LINKED = "possibly-linked",
        pub(crate) READ_FAILED = "read-failed",
        pub(crate) SEVERAL_STORES = "several-stores",
        pub(crate) TOPICS_UNCONFIRMED = "topics-unconfirmed",
    }
    [Never, Nothing, Measured, ProvideMarker] {
        pub(crate) K_HIDDEN_FILES_MISSING = "k-hidden-files-missing",
        pub(crate) STOP_DIFFERS = "stop-differs",
        pub(crate) STOP_ENDS = "stop-ends",
        pub(crate) STOP_OPEN = "stop-open",
        pub(crate) STOP_SAME = "stop-same",
    }

    // These say when to choose a plan, or qualify its counts.
    [Joining, Nothing, Measured, ChoosePlan] {
        pub PLAN_IF_FOLLOWER = "plan-if-follower",
        pub PLAN_IF_SLAVE = "plan-if-slave",
    }
    [Never, Nothing, Measured, ChoosePlan] {
        pub(crate) PLAN_DELETES_CONSUMED = "plan-deletes-consumed" as ReleasesSpace,
        pub(crate) PLAN_DELIVERS_UNREAD = "plan-delivers-unread" as DeliversUnread,
        pub(crate) PLAN_ONLY_WITHOUT_REPLICAS = "plan-only-without-replicas",
        pub(crate) PLAN_POSSIBLY_DELIVERED = "plan-possibly-delivered",
        pub(crate) PLAN_PRODUCER_SEQUENCE = "plan-producer-sequence",
        pub(crate) PLAN_REBUILD_IF_ALONE = "plan-rebuild-if-alone" as OffersRebuild,
    }

    // The steps before and after a rebuild of the topics.
    [Never, Nothing, Measured, Precaution] {
        pub(crate) PLAN_NO_REBUILD = "plan-no-rebuild" as RulesOutRebuild,
        pub(crate) PLAN_REPLACES_METADATA = "plan-replaces-metadata" as PrecedesRebuild,
    }
    [Never, Nothing, Measured, AfterStartup] {
        pub(crate) PLAN_TOPICS_REBUILT = "plan-topics-rebuilt" as FollowsRebuild,
    }

    // Conditions of a plan or of the advice.
    [Joining, Nothing, Measured, Nothing] {
        pub PLAN_MUST_LEAD = "plan-must-lead",
        pub PLAN_NEEDS_CONTROLLERS = "plan-needs-controllers" as NeedsControllers,
        pub PLAN_NEEDS_LEADER = "plan-needs-leader" as NeedsLeader,
        pub PLAN_NEEDS_MASTER = "plan-needs-master" as NeedsLeader,
    }
    [Never, Nothing, Measured, Nothing] {
        pub(crate) DEPENDS_ON_FILES = "depends-on-files",
        pub(crate) DEPENDS_ON_ROLE = "depends-on-role",
        pub(crate) DEPENDS_ON_VERSION = "depends-on-version",
        pub(crate) VERSIONS_UNTRIED = "versions-untried",
        pub(crate) PLAN_BACKUP_MAY_LAG = "plan-backup-may-lag",
        pub(crate) PLAN_OUTDATED_FILLERS = "plan-outdated-fillers" as OutdatedRepair,
        pub(crate) PLAN_PADDING_LIMIT = "plan-padding-limit",
        pub(crate) PLAN_REPLICA_MAY_HELP = "plan-replica-may-help",
        pub(crate) PLAN_REPLICA_MAY_LAG = "plan-replica-may-lag",
        pub(crate) PLAN_UNCOUNTED_LOSS = "plan-uncounted-loss" as UnlistedLoss,
        pub(crate) PLAN_UNVERIFIED = "plan-unverified",
    }

    // Evidence of the version.
    [Never, Nothing, Measured, Nothing] {
        pub(crate) RELEASE_ABORT_BACKUP = "release-abort-backup",
        pub(crate) RELEASE_ABORT_EMPTY = "release-abort-empty",
        pub(crate) RELEASE_ABORT_PID = "release-abort-pid",
        pub(crate) RELEASE_BOOTSTRAP = "release-bootstrap",
        pub(crate) RELEASE_CONFIRM_OFFSET = "release-confirm-offset",
        pub(crate) RELEASE_FLAG_EMPTY = "release-flag-empty",
        pub(crate) RELEASE_FLAG_EPOCH = "release-flag-epoch",
        pub(crate) RELEASE_FORMAT_1 = "release-format-1",
        pub(crate) RELEASE_FORMAT_2 = "release-format-2",
        pub(crate) RELEASE_INSTALLED = "release-installed",
        pub(crate) RELEASE_IN_LOG = "release-in-log",
        pub(crate) RELEASE_LEADER_EPOCHS = "release-leader-epochs",
        pub(crate) RELEASE_LOGICS_OFFSET = "release-logics-offset",
        pub(crate) RELEASE_METADATA_VERSION = "release-metadata-version",
        pub(crate) RELEASE_NO_ABORT_BACKUP = "release-no-abort-backup",
        pub(crate) RELEASE_NO_LEADER_EPOCHS = "release-no-leader-epochs",
        pub(crate) RELEASE_NO_LOGICS_OFFSET = "release-no-logics-offset",
        pub(crate) RELEASE_NO_TIME_INDEX = "release-no-time-index",
        pub(crate) RELEASE_PROPERTIES_CLOSED = "release-properties-closed",
        pub(crate) RELEASE_PROPERTIES_CLOSED_EARLY = "release-properties-closed-early",
        pub(crate) RELEASE_PROPERTIES_OPEN = "release-properties-open",
        pub(crate) RELEASE_PROPERTY_CRC = "release-property-crc",
        pub(crate) RELEASE_QUORUM_STATE = "release-quorum-state",
        pub(crate) RELEASE_SLOTS_COUNTED = "release-slots-counted",
        pub(crate) RELEASE_TIME_INDEX = "release-time-index",
        pub(crate) RELEASE_TOPIC_ID = "release-topic-id",
        pub(crate) RELEASE_VERSION_2 = "release-version-2",
        pub(crate) RELEASE_ZOOKEEPER = "release-zookeeper",
    }

    // Notes about the input, the settings and what is not simulated.
    [Never, Nothing, Measured, Nothing] {
        pub(crate) ARCHIVE_CUT = "archive-cut",
        pub(crate) ARCHIVE_DAMAGED = "archive-damaged",
        pub(crate) ARCHIVE_FOREIGN = "archive-foreign",
        pub(crate) ARCHIVE_HELD = "archive-held",
        pub(crate) SERVER_LOG_READ = "server-log-read",
        pub(crate) SERVER_LOG_UNREAD = "server-log-unread" as InputNote,
        pub(crate) LAST_STARTUP_CHECKED = "last-startup-checked",
        pub(crate) LAST_STARTUP_COMPLETED = "last-startup-completed",
        pub(crate) ARCHIVE_LARGE = "archive-large",
        pub(crate) ARCHIVE_NONE = "archive-none",
        pub(crate) ARCHIVE_UNREADABLE = "archive-unreadable",
        pub(crate) BESIDE_BATCH_QUEUES = "beside-batch-queues",
        pub(crate) BESIDE_COMPACTION = "beside-compaction",
        pub(crate) BESIDE_DLEDGER = "beside-dledger",
        pub(crate) BESIDE_EXTENSION = "beside-extension",
        pub(crate) BESIDE_POOL = "beside-pool",
        pub(crate) BESIDE_ROCKSDB = "beside-rocksdb",
        pub(crate) BESIDE_ROCKSDB_QUEUES = "beside-rocksdb-queues",
        pub(crate) BESIDE_ROCKSDB_TOO = "beside-rocksdb-too",
        pub(crate) BESIDE_TIERED = "beside-tiered" as UnsimulatedFeature,
        pub(crate) BESIDE_TIMER_PART = "beside-timer-part",
        pub(crate) BESIDE_TIMER_SNAPSHOTS = "beside-timer-snapshots" as UnsimulatedFeature,
        pub(crate) BYTES_BEHIND_END = "bytes-behind-end",
        pub(crate) CAPSULE_UNREAD = "capsule-unread",
        pub CAPSULE_UNUSED = "capsule-unused" as InputNote,
        pub(crate) CHANGED_COPY = "changed-copy",
        pub(crate) CONF_KEY_AFTER_BOM = "conf-key-after-bom",
        pub(crate) CONF_KEY_TOO_NEW = "conf-key-too-new",
        pub(crate) CONF_KEY_UNKNOWN = "conf-key-unknown",
        pub(crate) CONF_READ_AS_FALSE = "conf-read-as-false",
        pub(crate) CONF_REPLACED = "conf-replaced",
        pub CONF_SEVERAL = "conf-several" as InputNote,
        pub CONF_UNUSED = "conf-unused" as InputNote,
        pub(crate) CONF_USED = "conf-used",
        pub(crate) CONF_VALUE_IGNORED = "conf-value-ignored",
        pub(crate) COPY_AHEAD = "copy-ahead",
        pub(crate) COPY_GIVEN_UP = "copy-given-up",
        pub(crate) COPY_LACKS = "copy-lacks",
        pub(crate) COPY_READ = "copy-read",
        pub(crate) DLEDGER_5_2 = "dledger-5-2",
        pub(crate) DLEDGER_LEADER = "dledger-leader",
        pub(crate) EMPTY = "empty",
        pub MANY_FILES = "many-files" as InputNote,
        pub(crate) ENTRIES_EXPIRED = "entries-expired",
        pub(crate) ENTRY_STAND_IN = "entry-stand-in",
        pub(crate) FILE_UNKNOWN = "file-unknown",
        pub(crate) INDEX_EMPTY = "index-empty",
        pub(crate) INDEX_NONE = "index-none",
        pub(crate) K_DIRECTORIES_JOINED = "k-directories-joined" as JoinsDirectories,
        pub(crate) K_GROUPS_ELSEWHERE = "k-groups-elsewhere",
        pub(crate) K_FIRST_STARTUP = "k-first-startup",
        pub(crate) K_DIRECTORY_EMPTY = "k-directory-empty" as NoLog,
        pub(crate) K_ZOOKEEPER_UNREAD = "k-zookeeper-unread",
        pub(crate) K_TIERED_EPOCHS_LATE = "k-tiered-epochs-late",
        pub(crate) K_VOTER_OBSERVES = "k-voter-observes",
        pub(crate) K_PARTITIONS_NEW = "k-partitions-new" in Partitions,
        pub(crate) K_PARTITIONS_RETIRED = "k-partitions-retired" in Partitions,
        pub(crate) K_INDEX_MISSING = "k-index-missing",
        pub(crate) K_LOOSE_PLACED = "k-loose-placed" as PlacedFiles,
        pub(crate) K_MAY_GO = "k-may-go",
        pub(crate) K_METADATA_LOG = "k-metadata-log",
        pub(crate) K_NOTHING_CHECKED = "k-nothing-checked",
        pub(crate) K_NOT_CHECKED = "k-not-checked",
        pub(crate) K_PARTIAL_INDEX = "k-partial-index",
        pub(crate) K_PARTIAL_SNAPSHOT = "k-partial-snapshot",
        pub(crate) K_PARTIAL_TRANSACTION = "k-partial-transaction",
        pub(crate) K_PARTIAL_UNREAD = "k-partial-unread",
        pub(crate) K_PARTIAL_WALKED = "k-partial-walked",
        pub(crate) K_SETTING_PROVIDED = "k-setting-provided",
        pub(crate) K_SNAPSHOT_BAD = "k-snapshot-bad",
        pub(crate) K_TIERED_STORAGE = "k-tiered-storage",
        pub(crate) LAB_COPY = "lab-copy",
        pub(crate) LOG_COPY = "log-copy",
        pub(crate) LOG_REST = "log-rest",
        pub(crate) LOG_ROOTS = "log-roots",
        pub LOOSE_PLACED = "loose-placed" as PlacedFiles,
        pub LOOSE_UNPLACED = "loose-unplaced" as UnplacedFile,
        pub(crate) LOOSE_UNREAD = "loose-unread",
        pub(crate) MEMBER_ID = "member-id",
        pub(crate) MEMBER_ID_APPLIED = "member-id-applied",
        pub(crate) MEMBER_ID_NEW = "member-id-new",
        pub(crate) MULTI_DISPATCH = "multi-dispatch" as UnsimulatedFeature,
        pub NAMES_AMBIGUOUS = "names-ambiguous",
        pub NAMES_OF_ANOTHER = "names-of-another",
        pub NAMES_UNREADABLE = "names-unreadable",
        pub NOT_A_STORE = "not-a-store",
        pub(crate) NOT_COVERED = "not-covered",
        pub(crate) NOT_LISTED = "not-listed",
        pub(crate) ONLY_A_LOG = "only-a-log",
        pub OWNERS_UNKNOWN = "owners-unknown" as InputNote,
        pub(crate) PARTIAL_DISPATCHED = "partial-dispatched",
        pub(crate) PARTIAL_PERHAPS = "partial-perhaps",
        pub(crate) PARTIAL_QUEUE = "partial-queue",
        pub(crate) PARTIAL_SCANNED = "partial-scanned",
        pub(crate) PARTIAL_SEARCHED = "partial-searched",
        pub(crate) PARTIAL_UNREAD = "partial-unread",
        pub(crate) POSITIONS_CLIENT_IDS = "positions-client-ids",
        pub(crate) POSITIONS_DEAD_LETTERS = "positions-dead-letters" as Workload,
        // Only the saved results of earlier releases have this one.
        pub(crate) POSITIONS_IN_ROCKSDB = "positions-in-rocksdb",
        pub(crate) POSITIONS_MOVED_NOTICES = "positions-moved-notices" as Workload,
        pub(crate) POSITIONS_RETRIES_GROW = "positions-retries-grow" as Workload,
        pub(crate) READ_FAILED_MORE = "read-failed-more",
        pub(crate) RETENTION_OVERDUE = "retention-overdue",
        pub(crate) FIRST_ENTRY_EXPIRED = "first-entry-expired",
        pub(crate) JOINED_LATE = "joined-late",
        pub(crate) QUEUE_OUTLIVED = "queue-outlived" as WithholdsMessages,
        pub SERVER_LOG_DAMAGED = "server-log-damaged" as InputNote,
        pub SETTING_IGNORED = "setting-ignored" as InputNote,
        pub(crate) PATH_NOT_READ = "path-not-read" as UnsimulatedFeature,
        pub(crate) SETTING_NOT_FOLLOWED = "setting-not-followed" as UnsimulatedFeature,
        pub SETTING_TOPIC_UNKNOWN = "setting-topic-unknown" as InputNote,
        pub(crate) STALE_RECORDS = "stale-records",
        pub(crate) STORE_READ_ONLY = "store-read-only",
        pub(crate) TIMER_LATE = "timer-late",
        pub(crate) TIMER_MORE = "timer-more",
        pub(crate) TIMER_WAITS = "timer-waits",
        pub(crate) TOPICS_DELETED = "topics-deleted",
        pub(crate) UNITS_EXPIRED = "units-expired",
        pub(crate) UNITS_NOT_TOLD_APART = "units-not-told-apart",
        pub(crate) UNIT_STAND_IN = "unit-stand-in",
        pub UNLISTED_ASIDE = "unlisted-aside" as InputNote,
    }
}
