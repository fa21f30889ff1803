//! The table of findings: the id of each one, and its effect.
//!
//! Each group begins with the members of an [`Effect`]: when it occurs, its harm, its grade of
//! evidence and its cure. Of two findings with the same harm, the earlier one is more urgent.
//! Code outside the brokers recognises their findings by the effect, or by the roles after `as`.
//! A finding that contradicts a claim names its subject after `in`.

use crate::effect::{ClaimSubject, Cure, Effect, FindingRole, Grade, When};
use crate::harm::Harm;
use std::collections::HashMap;
use std::sync::LazyLock;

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
pub fn find(id: &str) -> Option<(usize, Effect)> {
    // A store with many groups has a finding for each of their queues.
    static BY_ID: LazyLock<HashMap<&str, (usize, Effect)>> = LazyLock::new(|| {
        let rows = FINDINGS.iter();
        let rows = rows.flat_map(|(effect, ids)| ids.iter().map(move |id| (*id, *effect)));
        HashMap::from_iter(
            rows.enumerate()
                .map(|(position, (id, effect))| (id, (position, effect))),
        )
    });
    BY_ID.get(id).copied()
}

/// Yields the ids of the findings that have `role`.
pub fn with_role(role: FindingRole) -> impl Iterator<Item = &'static str> {
    ROLES
        .iter()
        .filter_map(move |(id, own)| (*own == role).then_some(*id))
}

/// Returns the claim that a finding contradicts.
pub fn subject(id: &str) -> Option<ClaimSubject> {
    let row = SUBJECTS.iter().find(|(known, _)| *known == id);
    row.map(|(_, subject)| *subject)
}

findings! {
    // The version cannot read the files.
    [NextStartup, FailedStartup, Measured, OtherVersion] {
        pub(crate) VERSION_TOO_OLD = "version-too-old",
        pub K_BOOTSTRAP_LEVEL = "k-bootstrap-level",
        pub K_METADATA_VERSION = "k-metadata-version",
        pub K_ZOOKEEPER_REMOVED = "k-zookeeper-removed",
    }

    // The files are not yet those on which the broker should start.
    [Running, LostMessages, Measured, FinishRepair] {
        pub REPAIR_UNFINISHED = "repair-unfinished",
    }

    // Startup fails.
    [NextStartup, FailedStartup, Measured, FreeSpace] {
        pub K_NO_SPACE = "k-no-space" as FullDisk,
        pub DISK_FULL_IN_LOG = "disk-full-in-log" in BrokerLog,
    }
    [NextStartup, FailedStartup, Measured, MoveFiles] {
        pub LOG_FOLDER_SHARED = "log-folder-shared",
        pub K_INNER_LOG_DIRECTORY = "k-inner-log-directory",
        pub MISPLACED_MESSAGES = "misplaced-messages",
        pub FOREIGN_DATA = "foreign-data",
        pub MACOS_FILE = "macos-file",
        pub QUEUE_ENDS_IN_ROCKSDB = "queue-ends-in-rocksdb",
        pub K_TIERED_EPOCHS = "k-tiered-epochs",
    }
    [NextStartup, FailedStartup, Measured, StopBroker] {
        pub K_LOCK_HELD = "k-lock-held",
        pub LOCK_HELD = "lock-held",
    }
    [NextStartup, FailedStartup, Measured, Configure] {
        pub OWNERS_MIXED = "owners-mixed",
        pub K_IDS_BESIDE = "k-ids-beside",
        pub K_IDS_NODE = "k-ids-node" in Identity,
        pub K_DIRECTORY_NESTED = "k-directory-nested" in Identity,
        pub K_DIRECTORY_UNFORMATTED = "k-directory-unformatted" as UnformattedDirectory,
        pub MEMBER_NAME_DIFFERS = "member-name-differs",
        pub K_OTHER_CLUSTER = "k-other-cluster",
        pub K_PARTITION_TWICE = "k-partition-twice",
        pub K_VOTER_DIRECTORY = "k-voter-directory" in Identity,
        pub K_VOTERS_CHANGED = "k-voters-changed" in Identity,
        pub K_VOTERS_MISSING = "k-voters-missing" in Identity,
        pub LOCK_FOLDER = "lock-folder",
        pub NOT_FORMATTED = "not-formatted" as Unformatted,
        pub PORT_NONE = "port-none",
        pub PORT_TWICE = "port-twice",
        pub SETTING_ESCAPE = "setting-escape",
        pub SETTING_INVALID = "setting-invalid",
        pub SETTING_UNMET = "setting-unmet",
        pub K_ZOOKEEPER_OTHER_CLUSTER = "k-zookeeper-other-cluster" as RebuiltByScript in BrokerLog,
        pub LAST_STARTUP_FAILED = "last-startup-failed" in BrokerLog,
        pub LAST_STARTUP_UNEXPLAINED = "last-startup-unexplained" in BrokerLog,
        pub LAST_RUN_FAILED = "last-run-failed" in BrokerLog,
    }
    [NextStartup, FailedStartup, Measured, Restore] {
        pub K_IDS_MISSING = "k-ids-missing",
        pub K_IDS_UNREADABLE = "k-ids-unreadable",
        pub K_IDS_ENCODING = "k-ids-encoding",
        pub K_METADATA_OTHER_CLUSTER = "k-metadata-other-cluster",
        pub K_ONLY_SNAPSHOT_TORN = "k-only-snapshot-torn",
        pub K_TOPIC_TWICE = "k-topic-twice",
        pub TIMER_LOG_LENGTH = "timer-log-length",
        pub TIMER_WHEEL_LENGTH = "timer-wheel-length",
    }
    [NextStartup, FailedStartup, Measured, Repair] {
        pub COMPACTION_STOPS = "compaction-stops" as RepeatsFailure,
        pub DLEDGER_STOPS = "dledger-stops" as RepeatsFailure,
        pub FILE_STOPS_START = "file-stops-start" as RepeatsFailure,
        pub FOLDER_FOR_FILE = "folder-for-file" as InputNote,
        pub K_BOOTSTRAP_DAMAGED = "k-bootstrap-damaged",
        pub K_BOOTSTRAP_NO_LEVEL = "k-bootstrap-no-level",
        pub K_CLEANER_OFFSETS_CORRUPT = "k-cleaner-offsets-corrupt",
        pub K_HIGH_WATERMARKS_CORRUPT = "k-high-watermarks-corrupt",
        pub K_METADATA_STOPS = "k-metadata-stops" as RepeatsFailure,
        pub K_SNAPSHOT_TORN = "k-snapshot-torn",
        pub K_ZEROS = "k-zeros" as LogDamage,
        pub LOG_LENGTH = "log-length",
        pub MEMBER_EPOCHS_STOP = "member-epochs-stop",
        pub QUEUE_LENGTH = "queue-length",
        pub STARTUP_STOPS = "startup-stops" as RepeatsFailure,
    }
    [NextStartup, FailedStartup, Guessed, Repair] {
        pub K_METADATA_HOLE = "k-metadata-hole" in MetadataLog,
    }
    [NextStartup, FailedStartup, Guessed, Configure] {
        pub K_NODE_ID_TAKEN = "k-node-id-taken",
        pub CONF_LACKS_SIZE = "conf-lacks-size",
    }
    [NextStartup, FailedStartup, Guessed, Nothing] {
        pub HEAP = "heap",
        pub RECOVERY_INTERRUPTED = "recovery-interrupted",
    }
    [Running, FailedStartup, Measured, Nothing] {
        pub K_HALF_RENAMED = "k-half-renamed",
        pub K_WINDOWS = "k-windows" in Identity,
        pub SECOND_STARTUP_FAILS = "second-startup-fails" in SecondStartup,
    }

    // The broker runs, but a part of it hangs.
    [AsMaster, Hang, Measured, Repair] {
        pub HAZARD_TIMER_CIRCLE = "hazard-timer-circle" in Timer,
        pub HAZARD_TIMER_DANGLING = "hazard-timer-dangling" in Timer,
        pub DELAY_STALLS = "delay-stalls" as FollowsLogDamage in Topics,
        pub TIMER_CANNOT_SKIP = "timer-cannot-skip" as FollowsLogDamage in Timer,
        pub TIMER_FOREIGN_RECORD = "timer-foreign-record" as FollowsLogDamage in Timer,
    }
    [AsMaster, Hang, Measured, Configure] {
        pub TIMER_STALLS = "timer-stalls" as FollowsLogDamage in Timer,
        pub TIMER_MESSAGE_TOO_LARGE = "timer-message-too-large" in Timer,
    }

    // Messages are intact, but not served. The most specific cause comes first.
    [NextStartup, Unserved, Measured, MoveFiles] {
        pub LOG_MISPLACED = "log-misplaced" in Identity,
    }
    [NextStartup, Unserved, Measured, CopyFromMaster] {
        pub SLAVE_FORKED = "slave-forked",
    }
    [NextStartup, Unserved, Measured, Configure] {
        pub K_SETTING_AFTER_BOM = "k-setting-after-bom" in Identity,
        pub K_NOT_MIGRATED = "k-not-migrated",
        pub K_DIRECTORY_UNLISTED = "k-directory-unlisted" in Identity,
        pub CONF_LACKS_LOG_ROOTS = "conf-lacks-log-roots",
        pub CONF_LACKS_FORMAT = "conf-lacks-format",
    }
    [NextStartup, Unserved, Measured, Restore] {
        pub K_METADATA_MISSING = "k-metadata-missing" as MissingMetadata in MetadataLog,
        pub K_TOPICS_FORGOTTEN = "k-topics-forgotten",
        pub K_REMOTE_SEGMENTS_UNKNOWN = "k-remote-segments-unknown" as FollowsLoss,
        pub NODES_FORKED = "nodes-forked" in OtherNodes,
    }
    [NextStartup, Unserved, Measured, RepairOrRestore] {
        pub K_METADATA_CUT = "k-metadata-cut" as TruncatedMetadata in MetadataLog,
        pub K_TIERED_EPOCHS_LOST = "k-tiered-epochs-lost",
        pub K_NO_TOPIC_ID = "k-no-topic-id",
        pub K_TOPIC_IDS_DIFFER = "k-topic-ids-differ",
        pub K_NOT_HERE_DELETED = "k-not-here-deleted" as UnknownToMetadata,
        pub K_NOT_HERE = "k-not-here" as UnknownToMetadata,
    }
    [NextStartup, Unserved, Measured, Repair] {
        pub HAZARD_FRONT = "hazard-front",
        pub HAZARD_HELD_BACK = "hazard-held-back",
        pub HAZARD_LAG_STAYS = "hazard-lag-stays",
        pub HAZARD_LEFT_OUT = "hazard-left-out",
        pub HAZARD_OTHER_QUEUE_AHEAD = "hazard-other-queue-ahead",
        pub HAZARD_REFUSED = "hazard-refused",
        pub HAZARD_SKIPPED = "hazard-skipped",
        pub HAZARD_NOT_REACHED = "hazard-not-reached",
        pub HAZARD_HANG = "hazard-hang",
        pub DLEDGER_UNQUEUED = "dledger-unqueued",
        pub FILES_IGNORED = "files-ignored",
        pub K_SNAPSHOT_SHORT = "k-snapshot-short" as TornSnapshot,
        pub LOG_BLANK = "log-blank" as LogDamage,
        pub QUEUE_BEHIND = "queue-behind" as MissingEntries,
        pub QUEUE_FRONT_MISSING = "queue-front-missing",
        pub QUEUE_HOLE = "queue-hole",
        pub QUEUE_MISSING = "queue-missing" as MissingEntries,
    }
    [NextStartup, Unserved, Measured, RestoreLog] {
        pub HAZARD_QUEUES_DESTROYED = "hazard-queues-destroyed" as FollowsLoss in LogFiles,
        pub LOG_HOLE = "log-hole" as MissingLogFile in LogFiles,
    }
    [AsMaster, Unserved, Measured, Restore] {
        pub POSITIONS_TOPICS_GONE = "positions-topics-gone" in Topics,
    }
    [AsMaster, Unserved, Measured, Configure] {
        pub TRANSACTIONS_EXPIRE = "transactions-expire" as UnreadExpires,
    }
    [AsMaster, Unserved, Measured, Precaution] {
        pub DELAY_OFFSET_STUCK = "delay-offset-stuck",
        pub DELAY_OFFSET_UNSET = "delay-offset-unset" in CommittedOffsets,
        pub LIGHT_QUEUE_GAP = "light-queue-gap",
        pub LIGHT_QUEUES_DISABLED = "light-queues-disabled",
        pub TIMER_DISABLED = "timer-disabled" in Timer,
        pub TIMER_AHEAD = "timer-ahead" in Timer,
    }
    [AsMaster, Unserved, Measured, AfterStartup] {
        pub POSITIONS_TOPIC_GONE = "positions-topic-gone" in Topics,
        pub POSITIONS_QUEUES_HIDDEN = "positions-queues-hidden" as WithholdsMessages in Topics,
    }
    [AsMaster, Unserved, Measured, Repair] {
        pub DELAY_OFFSET_AHEAD = "delay-offset-ahead",
        pub HAZARD_NEW_HELD_BACK = "hazard-new-held-back",
        pub HAZARD_TIMER_LOST = "hazard-timer-lost" as SkipsTimers,
        pub HAZARD_TIMER_PASSED_BY = "hazard-timer-passed-by" as SkipsTimers in Timer,
    }
    [AsMaster, Unserved, Guessed, Nothing] {
        pub DIRECTORY_EMPTY = "directory-empty" as EmptyDirectory in LogFiles,
        pub CONFIG_ABSENT = "config-absent" in Topics,
        pub QUEUE_POSSIBLY_DELETED = "queue-possibly-deleted" as HidesHistory,
    }
    [Past, Unserved, Measured, Nothing] {
        pub QUEUE_RESTARTED = "queue-restarted" in Topics,
        pub TIMER_SKIPPED = "timer-skipped" as MissesDeliveredCopy & ExportsMessages in Timer,
        pub DELAY_OFFSET_SKIPPED = "delay-offset-skipped" as PassedMessages in CommittedOffsets,
        pub TRANSACTIONS_SKIPPED = "transactions-skipped" as PassedMessages in CommittedOffsets,
        pub K_STRAY = "k-stray",
        pub POSITIONS_STORE_TYPE_CHANGED = "positions-store-type-changed",
    }

    // Messages are missing, damaged or about to be deleted.
    [NextStartup, LostMessages, Measured, RestoreLog] {
        pub DLEDGER_SHORT = "dledger-short" as LacksData in LogFiles,
    }
    [NextStartup, LostMessages, Measured, RepairOrRestore] {
        pub K_LOG_SHORT = "k-log-short" as LacksData in LogEnds,
    }
    [NextStartup, LostMessages, Measured, Restore] {
        pub K_SEGMENTS_GONE = "k-segments-gone" in LogFiles,
        pub COMPACTION_CUT = "compaction-cut",
        pub COMPACTION_DAMAGED = "compaction-damaged",
        pub COMPACTION_PASSED_BY = "compaction-passed-by",
        pub NODE_DIVERGED = "node-diverged" in OtherNodes,
    }
    [NextStartup, LostMessages, Measured, Repair] {
        pub HAZARD_STRANGERS = "hazard-strangers",
        pub HEADER_TORN = "header-torn" as FollowsLogDamage,
        pub K_CHECKSUM = "k-checksum" as LogDamage,
        pub K_NO_BATCH = "k-no-batch" as LogDamage,
        pub K_OFFSET_BACK = "k-offset-back",
        pub K_RECORDS = "k-records" as LogDamage,
        pub LOG_OVERLAP = "log-overlap",
        pub LOG_ZEROS = "log-zeros" as LogDamage,
        pub PHYSICAL_OFFSET = "physical-offset",
        pub PROPERTIES_TORN = "properties-torn" as LogDamage,
        pub QUEUE_OFFSET_BACK = "queue-offset-back",
        pub QUEUE_OFFSET_GAP = "queue-offset-gap" as SkipsLogDamage,
        pub RECORD_BATCH = "record-batch" as LogDamage,
        pub RECORD_CRC = "record-crc" as LogDamage,
        pub RECORD_CRC_MISSING = "record-crc-missing" as LogDamage,
        pub RECORD_CUT = "record-cut" as LogDamage,
        pub RECORD_DELAY = "record-delay" as LogDamage,
        pub RECORD_LENGTHS = "record-lengths" as LogDamage,
        pub RECORD_MAGIC = "record-magic" as LogDamage,
        pub RECORD_PART = "record-part" as LogDamage,
        pub RECORD_SIZE = "record-size" as LogDamage,
        pub STALE_IN_LINE = "stale-in-line",
        pub STARTUP_LOSES = "startup-loses",
        pub ZERO_LENGTH = "zero-length",
        pub PLAN_HIDES_TRANSACTION = "plan-hides-transaction" as FollowsLoss,
    }
    [NextStartup, LostMessages, Guessed, Precaution] {
        pub K_HALF_WRITTEN = "k-half-written",
    }
    [Running, LostMessages, Measured, Repair] {
        pub K_TIME_INDEX_STALE = "k-time-index-stale" in LogFiles,
    }
    [Running, LostMessages, Measured, FreeSpace] {
        pub CLEAN_UP_FORCED = "clean-up-forced",
        pub CLEAN_UP_DISK = "clean-up-disk",
    }
    [Running, LostMessages, Measured, Nothing] {
        pub MEMBER_EPOCH_UNWRITTEN = "member-epoch-unwritten",
        pub MEMBER_EPOCHS_BACKUP = "member-epochs-backup",
        pub MEMBER_EPOCHS_NONE = "member-epochs-none",
        pub NODE_AHEAD = "node-ahead" in OtherNodes,
        pub NODE_BEHIND = "node-behind" in OtherNodes,
    }
    [AsMaster, LostMessages, Measured, Restore] {
        pub QUEUES_MISSING = "queues-missing" in CommittedOffsets,
        pub DELAY_QUEUES_UNBUILT = "delay-queues-unbuilt" in CommittedOffsets,
    }
    [AsMaster, LostMessages, Measured, Configure] {
        pub POSITIONS_UNREAD_GOES = "positions-unread-goes" as UnreadExpires,
    }
    [AsMaster, LostMessages, Measured, Precaution] {
        pub POSITIONS_UNCONFIRMED = "positions-unconfirmed",
        pub POSITIONS_NOT_IMPORTED = "positions-not-imported" in CommittedOffsets,
        pub K_POSITION_BEFORE_LOG = "k-position-before-log",
        pub K_POSITIONS_EXPIRE = "k-positions-expire" as Expires,
    }
    [AsMaster, Skipped, Measured, AfterStartup] {
        pub POSITIONS_BEYOND_UNREAD = "positions-beyond-unread" as FollowsLoss & SetsOffsets in CommittedOffsets,
        pub POSITIONS_BEYOND_AGAIN = "positions-beyond-again" as FollowsLoss & SetsOffsets in CommittedOffsets,
        pub POSITIONS_BEYOND = "positions-beyond" as FollowsLoss & SetsOffsets in CommittedOffsets,
        pub POSITIONS_PASSED = "positions-passed" as FollowsLoss & FollowsEarlierTruncation & SetsOffsets,
        pub K_POSITION_PASSED = "k-position-passed" as FollowsLoss & FollowsEarlierTruncation & SetsOffsets,
        pub K_POSITION_BEHIND_LOG = "k-position-behind-log" as FollowsLoss & SetsOffsets in CommittedOffsets,
        pub K_POSITION_CUT_BACK = "k-position-cut-back" as FollowsLoss & SetsOffsets in CommittedOffsets,
        pub K_SHARE_PAST_END = "k-share-past-end" as FollowsLoss & SetsOffsets in CommittedOffsets,
    }
    [AsMaster, Skipped, Guessed, Precaution] {
        pub CONSUMERS_OUTLIVE_HOST = "consumers-outlive-host" as FollowsLoss & StopsConsumers,
    }
    [AsMaster, BlockedConsumers, Measured, AfterStartup] {
        pub GROUP_GONE = "group-gone",
        pub K_SHARE_UNINITIALIZED = "k-share-uninitialized" as FollowsLoss,
    }
    // A topic with a known purpose loses records. See `kafka::topics`.
    [AsMaster, LostInternal, Measured, AfterStartup] {
        pub K_LOST_REMOTE_METADATA = "k-lost-remote-metadata" as FollowsLoss,
        pub K_LOST_SCHEMAS = "k-lost-schemas" as FollowsLoss,
        pub K_LOST_CHANGELOG = "k-lost-changelog" as FollowsLoss,
        pub K_LOST_REPARTITION = "k-lost-repartition" as FollowsLoss,
        pub K_LOST_CONNECT_CONFIGS = "k-lost-connect-configs" as FollowsLoss,
        pub K_LOST_CONNECT_OFFSETS = "k-lost-connect-offsets" as FollowsLoss,
        pub K_LOST_CONNECT_STATUS = "k-lost-connect-status" as FollowsLoss,
        pub K_LOST_TRANSACTION_STATE = "k-lost-transaction-state" as FollowsLoss,
        pub K_LOST_COMMITS = "k-lost-commits" as FollowsLoss & SetsOffsets,
        pub K_LOST_SHARE_STATE = "k-lost-share-state" as FollowsLoss,
    }
    [AsMaster, ChangedTransactions, Measured, AfterStartup] {
        pub K_COMMITS_PARTIAL = "k-commits-partial" as FollowsLoss,
    }
    [Past, LostMessages, Measured, Resend] {
        pub K_TRUNCATED_BEYOND_COPY = "k-truncated-beyond-copy" as FollowsLoss & FollowsEarlierTruncation,
        pub K_COMMIT_UNDONE = "k-commit-undone" as UndoneCommit in LogEnds,
        pub CHECKPOINT_LATER = "checkpoint-later" as LacksData in LogEnds,
        pub LOG_ENDS_BEFORE_INDEX = "log-ends-before-index" as LacksData in LogEnds,
    }
    [Past, LostMessages, Measured, Nothing] {
        pub LOG_EMPTIED = "log-emptied" as LacksOlderFiles in LogEnds,
        pub K_LOG_ENDS_EARLY = "k-log-ends-early" as LacksData in LogEnds,
        pub K_PARTITIONS_ABSENT = "k-partitions-absent" in Partitions,
        pub K_SEGMENT_ABSENT = "k-segment-absent" as MissingLogFile in LogFiles,
        pub K_SEGMENT_GAP = "k-segment-gap" as LacksData in LogFiles,
        // A truncation whose data can still be exported precedes the others.
        pub K_TRUNCATED_IN_COPY = "k-truncated-in-copy" as EarlierTruncation & InOlderCopy,
        pub K_TRUNCATED_SEGMENTS = "k-truncated-segments" as EarlierTruncation,
        pub K_TRUNCATED_EARLIER = "k-truncated-earlier" as EarlierTruncation,
        pub K_TRUNCATED_IN_LOG = "k-truncated-in-log" as EarlierTruncation,
        pub OFFSETS_WITHOUT_LOG = "offsets-without-log" in CommittedOffsets,
        pub POSITIONS_CLEANED = "positions-cleaned",
        pub TRUNCATED_EARLIER = "truncated-earlier" as EarlierTruncation,
        pub TRUNCATED_IN_LOG = "truncated-in-log" as EarlierTruncation,
    }
    [Past, LostMessages, Guessed, Nothing] {
        pub TRUNCATED_OVERWRITTEN = "truncated-overwritten" as EarlierTruncation,
        pub LOG_FILE_NEWER = "log-file-newer" in LogFiles,
        pub LOG_START_MISSING = "log-start-missing" as LacksOlderFiles in LogFiles,
        pub K_LOG_START_MISSING = "k-log-start-missing" in LogFiles,
    }
    [Past, LostMessages, Guessed, FreeSpace] {
        pub POSITIONS_DISK_WAS_FULL = "positions-disk-was-full",
    }

    // The broker cannot write.
    [Running, FailedWrites, Measured, Configure] {
        pub OWNERS_UNSAVED = "owners-unsaved",
        pub K_PADDING_TOO_LARGE = "k-padding-too-large",
    }
    [Running, FailedWrites, Guessed, Configure] {
        pub K_PADDING_NEEDS_LIMIT = "k-padding-needs-limit",
    }
    [Running, FailedWrites, Measured, AfterStartup] {
        pub K_PRODUCER_BLOCKED = "k-producer-blocked" as FollowsLoss,
    }
    [Running, FailedWrites, Measured, FreeSpace] {
        pub DISK_WRITE_LIMIT = "disk-write-limit" as FullDisk,
    }
    [Running, FailedWrites, Measured, Nothing] {
        pub CONF_RETENTION_FAILS = "conf-retention-fails",
        pub K_RETENTION_BLOCKED = "k-retention-blocked",
        pub RETENTION_BLOCKED = "retention-blocked",
    }
    [Running, FailedWrites, Measured, Repair] {
        pub ROCKSDB_TABLE = "rocksdb-table",
    }

    // Consumers receive aborted records.
    [NextStartup, AbortedDelivered, Measured, Repair] {
        pub PLAN_SHOWS_TRANSACTION = "plan-shows-transaction" as FollowsLoss,
    }

    // Consumers get stuck, or read from the wrong position.
    [NextStartup, BlockedConsumers, Measured, Repair] {
        pub HAZARD_MIN_OFFSET = "hazard-min-offset",
        pub TIMER_PAST_END = "timer-past-end" as FollowsLoss in Timer,
        pub HAZARD_PHANTOM = "hazard-phantom" as FollowsLoss,
        pub EXTENSION_SHORT = "extension-short",
        pub K_GROUPS_NOT_SERVED = "k-groups-not-served" as FollowsLoss in CommittedOffsets,
        pub K_INDEX_ENTRY = "k-index-entry" as FollowsLogDamage,
        pub K_INDEX_MISMATCH = "k-index-mismatch" in LogFiles,
        pub K_OUTDATED_FILLER = "k-outdated-filler",
        pub K_TIME_INDEX = "k-time-index",
        pub K_TXN_INDEX = "k-txn-index",
        pub STALE_ENTRIES = "stale-entries" as FollowsEarlierTruncation,
        pub STARTUP_HARMS = "startup-harms",
        pub UNIT_AHEAD = "unit-ahead",
        pub UNIT_EMPTY = "unit-empty",
        pub UNIT_FILLER = "unit-filler",
        pub UNIT_GARBAGE = "unit-garbage",
        pub UNIT_MISPLACED = "unit-misplaced" as FollowsLogDamage,
        pub UNIT_NO_EXTENSION = "unit-no-extension",
        pub UNIT_ORPHAN = "unit-orphan" as FollowsLogDamage,
        pub UNIT_OVERLAP = "unit-overlap" as FollowsLogDamage,
        pub UNIT_SIZE = "unit-size",
        pub UNIT_TAGS = "unit-tags",
        pub DLEDGER_AHEAD = "dledger-ahead",
        pub CONSUMERS_STOP = "consumers-stop",
    }
    [Running, Altered, Measured, Repair] {
        pub FIELD_DAMAGED = "field-damaged",
    }
    [Running, Altered, Measured, Precaution] {
        pub TAG_IN_DOUBT = "tag-in-doubt",
    }
    [Running, BlockedConsumers, Measured, Repair] {
        pub ENTRIES_PAST_END = "entries-past-end" as FollowsLoss & OutlastsTruncation,
    }
    [NextStartup, BlockedConsumers, Measured, AfterStartup] {
        pub K_REMOTE_GAP = "k-remote-gap" as FollowsLoss,
    }
    [NextStartup, StuckTransactions, Measured, AfterStartup] {
        pub K_MARKER_LOST = "k-marker-lost",
    }
    [Running, StuckTransactions, Measured, AfterStartup] {
        pub K_TRANSACTION_HANGS = "k-transaction-hangs",
    }
    [Running, StuckTransactions, Measured, Nothing] {
        pub K_TRANSACTION_HOLDS_GROUPS = "k-transaction-holds-groups",
    }
    [AsMaster, EarlyDelivery, Measured, Repair] {
        pub HAZARD_DELIVERY_TIME = "hazard-delivery-time",
        pub UNIT_DELIVER_TIME = "unit-deliver-time",
    }
    [NextStartup, ShiftedOffsets, Measured, Repair] {
        pub HAZARD_MISPLACED = "hazard-misplaced" as FollowsLoss,
        pub HAZARD_OFFSET_AGAIN = "hazard-offset-again" as FollowsLoss,
        pub UNIT_SHIFTED = "unit-shifted",
        pub PLAN_QUEUES_RESTART = "plan-queues-restart" as RestartsQueues,
    }
    [Past, ShiftedOffsets, Measured, Nothing] {
        pub OFFSETS_REUSED = "offsets-reused" as FollowsEarlierTruncation,
    }

    // Messages are delivered late, or again.
    [AsMaster, Redelivery, Measured, Restore] {
        pub POSITIONS_NONE = "positions-none" as LacksCommittedOffsets,
        pub POSITIONS_FILE_DAMAGED = "positions-file-damaged",
    }
    [AsMaster, Redelivery, Measured, Precaution] {
        pub CONFIG_LOG_DAMAGED = "config-log-damaged",
        pub POSITIONS_DELAYED_TWICE = "positions-delayed-twice",
        pub POSITIONS_BACKUP = "positions-backup",
        pub POSITIONS_BACKUP_UNCOUNTED = "positions-backup-uncounted",
        pub POSITIONS_DISPATCH_STOOD_STILL = "positions-dispatch-stood-still" as AddsOldEntries,
        pub HAZARD_DELIVERED_AGAIN = "hazard-delivered-again",
    }
    [AsMaster, Redelivery, Guessed, Restore] {
        pub POSITIONS_OLD = "positions-old",
    }
    [AsMaster, Redelivery, Measured, Repair] {
        pub DELAY_OFFSET_BEHIND = "delay-offset-behind",
        pub K_COMMITS_CUT = "k-commits-cut" as FollowsLoss,
        pub K_GROUPS_NOT_LOADED = "k-groups-not-loaded" as FollowsLoss,
        pub K_POSITIONS_GONE = "k-positions-gone" as FollowsLoss,
        pub K_SHARE_STATE_CUT = "k-share-state-cut" as FollowsLoss,
        pub K_SHARE_STATE_GONE = "k-share-state-gone" as FollowsLoss,
        pub UNIT_DUPLICATE = "unit-duplicate",
    }
    [AsMaster, Redelivery, Measured, Nothing] {
        pub HAZARD_COMMITTED_TWICE = "hazard-committed-twice",
        pub HAZARD_DELAYED_TWICE = "hazard-delayed-twice",
        pub HAZARD_TIMER_TWICE = "hazard-timer-twice",
        pub K_COMMITS_TORN = "k-commits-torn" as FollowsLoss,
        pub K_PRODUCERS_FORGOTTEN = "k-producers-forgotten",
        pub POSITIONS_FLUSHED = "positions-flushed",
        pub POSITIONS_NEVER_FLUSHED = "positions-never-flushed",
    }

    // Queries by key miss messages.
    [NextStartup, LostIndex, Measured, Repair] {
        pub CHAIN_BROKEN = "chain-broken",
        pub CHAIN_LOOP = "chain-loop",
        pub ENTRY_AHEAD = "entry-ahead" as FollowsLogDamage,
        pub ENTRY_DANGLING = "entry-dangling" as FollowsLogDamage,
        pub ENTRY_GARBAGE = "entry-garbage",
        pub ENTRY_MISSING = "entry-missing" as FollowsLogDamage,
        pub ENTRY_OUT_OF_ORDER = "entry-out-of-order",
        pub ENTRY_WRONG_KEY = "entry-wrong-key" as FollowsLogDamage,
        pub HAZARD_INDEX_LOST = "hazard-index-lost",
        pub INDEX_BEHIND = "index-behind" as MissingEntries,
        pub INDEX_HEADER = "index-header",
        pub INDEX_LOST = "index-lost",
        pub INDEX_SIZE = "index-size",
        pub SLOT_WRONG = "slot-wrong",
    }

    // Data that has expired or was set aside is deleted.
    [Running, Retention, Measured, Precaution] {
        pub K_RETENTION = "k-retention" as Expires,
        pub K_STRAYS = "k-strays" as ExportsMessages,
    }
    [Running, Retention, Guessed, Nothing] {
        pub K_AGE_UNCHECKED = "k-age-unchecked" as GaveUp,
    }
    [AsMaster, Retention, Measured, Precaution] {
        pub CLEAN_UP_OLD = "clean-up-old" as Expires,
    }
    [Running, Retention, Measured, Nothing] {
        pub CLEAN_UP_COPIED = "clean-up-copied",
        pub POSITIONS_OLD_GOES = "positions-old-goes",
    }
    [AsMaster, Nothing, Measured, Precaution] {
        pub QUEUE_REBUILT = "queue-rebuilt" as AddsOldEntries,
    }

    // Files are missing from the input, or cannot be read. Only a limiting warning withholds the
    // advice.
    [Never, Nothing, Measured, ProvideFiles] {
        pub BATCH_QUEUES_ABSENT = "batch-queues-absent" as LacksQueues,
        pub K_DIRECTORIES_MISSING = "k-directories-missing" as OmittedDirectory,
        pub K_DIRECTORY_UNKNOWN = "k-directory-unknown" as OmittedDirectory,
        pub K_METADATA_ELSEWHERE = "k-metadata-elsewhere",
        pub LOG_ELSEWHERE = "log-elsewhere",
        pub LOG_ROOT_MISSING = "log-root-missing",
        pub LOSSES_UNREAD = "losses-unread",
        pub PARTIAL_COPY = "partial-copy",
        pub PARTS_MISSING = "parts-missing",
        pub POSSIBLY_LINKED = "possibly-linked",
        pub READ_FAILED = "read-failed",
        pub SEVERAL_STORES = "several-stores",
        pub TOPICS_UNCONFIRMED = "topics-unconfirmed",
    }
    [Never, Nothing, Measured, ProvideMarker] {
        pub K_HIDDEN_FILES_MISSING = "k-hidden-files-missing",
        pub STOP_DIFFERS = "stop-differs",
        pub STOP_ENDS = "stop-ends",
        pub STOP_OPEN = "stop-open",
        pub STOP_SAME = "stop-same",
    }

    // These say when to choose a plan, or qualify its counts.
    [Joining, Nothing, Measured, ChoosePlan] {
        pub PLAN_IF_FOLLOWER = "plan-if-follower",
        pub PLAN_IF_SLAVE = "plan-if-slave",
    }
    [Never, Nothing, Measured, ChoosePlan] {
        pub PLAN_DELETES_CONSUMED = "plan-deletes-consumed" as ReleasesSpace,
        pub PLAN_DELIVERS_UNREAD = "plan-delivers-unread" as DeliversUnread,
        pub(crate) PLAN_ONLY_WITHOUT_REPLICAS = "plan-only-without-replicas",
        pub PLAN_POSSIBLY_DELIVERED = "plan-possibly-delivered",
        pub PLAN_PRODUCER_SEQUENCE = "plan-producer-sequence",
        pub PLAN_REBUILD_IF_ALONE = "plan-rebuild-if-alone" as OffersRebuild,
    }

    // The steps before and after a rebuild of the topics.
    [Never, Nothing, Measured, Precaution] {
        pub PLAN_NO_REBUILD = "plan-no-rebuild" as RulesOutRebuild,
        pub PLAN_REPLACES_METADATA = "plan-replaces-metadata" as PrecedesRebuild,
    }
    [Never, Nothing, Measured, AfterStartup] {
        pub PLAN_TOPICS_REBUILT = "plan-topics-rebuilt" as FollowsRebuild,
    }

    // Conditions of a plan or of the advice.
    [Joining, Nothing, Measured, Nothing] {
        pub PLAN_MUST_LEAD = "plan-must-lead",
        pub PLAN_NEEDS_CONTROLLERS = "plan-needs-controllers" as NeedsControllers,
        pub PLAN_NEEDS_LEADER = "plan-needs-leader" as NeedsLeader,
        pub PLAN_NEEDS_MASTER = "plan-needs-master" as NeedsLeader,
    }
    [Never, Nothing, Measured, Nothing] {
        pub K_CLEANER_FAILED = "k-cleaner-failed",
        pub DEPENDS_ON_FILES = "depends-on-files",
        pub DEPENDS_ON_ROLE = "depends-on-role",
        pub DEPENDS_ON_VERSION = "depends-on-version",
        pub VERSIONS_UNTRIED = "versions-untried",
        pub PLAN_BACKUP_MAY_LAG = "plan-backup-may-lag",
        pub PLAN_OUTDATED_FILLERS = "plan-outdated-fillers" as OutdatedRepair,
        pub PLAN_PADDING_LIMIT = "plan-padding-limit",
        pub PLAN_REPLICA_MAY_HELP = "plan-replica-may-help",
        pub PLAN_REPLICA_MAY_LAG = "plan-replica-may-lag",
        pub PLAN_UNCOUNTED_LOSS = "plan-uncounted-loss" as UnlistedLoss,
        pub PLAN_UNVERIFIED = "plan-unverified",
    }

    // Evidence of the version.
    [Never, Nothing, Measured, Nothing] {
        pub RELEASE_ABORT_BACKUP = "release-abort-backup",
        pub RELEASE_ABORT_EMPTY = "release-abort-empty",
        pub RELEASE_ABORT_PID = "release-abort-pid",
        pub RELEASE_BOOTSTRAP = "release-bootstrap",
        pub RELEASE_CONFIRM_OFFSET = "release-confirm-offset",
        pub RELEASE_FLAG_EMPTY = "release-flag-empty",
        pub RELEASE_FLAG_EPOCH = "release-flag-epoch",
        pub RELEASE_FORMAT_1 = "release-format-1",
        pub RELEASE_FORMAT_2 = "release-format-2",
        pub RELEASE_INSTALLED = "release-installed",
        pub RELEASE_IN_LOG = "release-in-log",
        pub RELEASE_LEADER_EPOCHS = "release-leader-epochs",
        pub RELEASE_LOGICS_OFFSET = "release-logics-offset",
        pub RELEASE_METADATA_VERSION = "release-metadata-version",
        pub RELEASE_NO_ABORT_BACKUP = "release-no-abort-backup",
        pub RELEASE_NO_LEADER_EPOCHS = "release-no-leader-epochs",
        pub RELEASE_NO_LOGICS_OFFSET = "release-no-logics-offset",
        pub RELEASE_NO_TIME_INDEX = "release-no-time-index",
        pub RELEASE_PROPERTIES_CLOSED = "release-properties-closed",
        pub RELEASE_PROPERTIES_CLOSED_EARLY = "release-properties-closed-early",
        pub RELEASE_PROPERTIES_OPEN = "release-properties-open",
        pub RELEASE_PROPERTY_CRC = "release-property-crc",
        pub RELEASE_QUORUM_STATE = "release-quorum-state",
        pub RELEASE_SLOTS_COUNTED = "release-slots-counted",
        pub RELEASE_TIME_INDEX = "release-time-index",
        pub RELEASE_TOPIC_ID = "release-topic-id",
        pub RELEASE_VERSION_2 = "release-version-2",
        pub RELEASE_ZOOKEEPER = "release-zookeeper",
    }

    // Notes about the input, the settings and what is not simulated.
    [Never, Nothing, Measured, Nothing] {
        pub ARCHIVE_CUT = "archive-cut",
        pub ARCHIVE_DAMAGED = "archive-damaged",
        pub ARCHIVE_FOREIGN = "archive-foreign",
        pub ARCHIVE_HELD = "archive-held",
        pub SERVER_LOG_READ = "server-log-read",
        pub SERVER_LOG_UNREAD = "server-log-unread" as InputNote,
        pub LAST_STARTUP_CHECKED = "last-startup-checked",
        pub LAST_STARTUP_COMPLETED = "last-startup-completed",
        pub ARCHIVE_LARGE = "archive-large",
        pub ARCHIVE_NONE = "archive-none",
        pub ARCHIVE_UNREADABLE = "archive-unreadable",
        pub BESIDE_BATCH_QUEUES = "beside-batch-queues",
        pub BESIDE_COMPACTION = "beside-compaction",
        pub BESIDE_DLEDGER = "beside-dledger",
        pub BESIDE_EXTENSION = "beside-extension",
        pub BESIDE_POOL = "beside-pool",
        pub BESIDE_ROCKSDB = "beside-rocksdb",
        pub BESIDE_ROCKSDB_QUEUES = "beside-rocksdb-queues",
        pub BESIDE_ROCKSDB_TOO = "beside-rocksdb-too",
        pub BESIDE_TIERED = "beside-tiered" as UnsimulatedFeature,
        pub BESIDE_TIMER_PART = "beside-timer-part",
        pub BESIDE_TIMER_SNAPSHOTS = "beside-timer-snapshots" as UnsimulatedFeature,
        pub BYTES_BEHIND_END = "bytes-behind-end",
        pub CAPSULE_UNREAD = "capsule-unread",
        pub CAPSULE_UNUSED = "capsule-unused" as InputNote,
        pub CHANGED_COPY = "changed-copy",
        pub CONFIG_WANTED = "config-wanted",
        pub CONF_KEY_AFTER_BOM = "conf-key-after-bom",
        pub CONF_KEY_TOO_NEW = "conf-key-too-new",
        pub CONF_KEY_UNKNOWN = "conf-key-unknown",
        pub CONF_READ_AS_FALSE = "conf-read-as-false",
        pub CONF_REPLACED = "conf-replaced",
        pub CONF_SEVERAL = "conf-several" as InputNote,
        pub CONF_UNUSED = "conf-unused" as InputNote,
        pub CONF_USED = "conf-used",
        pub CONF_VALUE_IGNORED = "conf-value-ignored",
        pub COPY_AHEAD = "copy-ahead",
        pub COPY_GIVEN_UP = "copy-given-up",
        pub COPY_LACKS = "copy-lacks",
        pub COPY_READ = "copy-read",
        pub(crate) DLEDGER_5_2 = "dledger-5-2",
        pub DLEDGER_LEADER = "dledger-leader",
        pub EMPTY = "empty",
        pub MANY_FILES = "many-files" as InputNote,
        pub ENTRIES_EXPIRED = "entries-expired",
        pub ENTRY_STAND_IN = "entry-stand-in",
        pub FILE_UNKNOWN = "file-unknown",
        pub INDEX_EMPTY = "index-empty",
        pub INDEX_NONE = "index-none",
        pub K_DIRECTORIES_JOINED = "k-directories-joined" as JoinsDirectories,
        pub K_GROUPS_ELSEWHERE = "k-groups-elsewhere",
        pub K_FIRST_STARTUP = "k-first-startup",
        pub K_STARTED_AFTER_CRASH = "k-started-after-crash",
        pub K_DIRECTORY_EMPTY = "k-directory-empty" as NoLog,
        pub K_ZOOKEEPER_UNREAD = "k-zookeeper-unread",
        pub K_TIERED_EPOCHS_LATE = "k-tiered-epochs-late",
        pub K_VOTER_OBSERVES = "k-voter-observes",
        pub K_PARTITIONS_NEW = "k-partitions-new" in Partitions,
        pub K_PARTITIONS_RETIRED = "k-partitions-retired" in Partitions,
        pub K_INDEX_MISSING = "k-index-missing",
        pub K_LOOSE_PLACED = "k-loose-placed" as PlacedFiles,
        pub K_MAY_GO = "k-may-go",
        pub K_METADATA_LOG = "k-metadata-log",
        pub K_NOTHING_CHECKED = "k-nothing-checked",
        pub K_NOT_CHECKED = "k-not-checked",
        pub K_PARTIAL_INDEX = "k-partial-index",
        pub K_PARTIAL_SNAPSHOT = "k-partial-snapshot",
        pub K_PARTIAL_TRANSACTION = "k-partial-transaction",
        pub K_PARTIAL_UNREAD = "k-partial-unread",
        pub K_PARTIAL_WALKED = "k-partial-walked",
        pub K_SETTING_PROVIDED = "k-setting-provided",
        pub K_SNAPSHOT_BAD = "k-snapshot-bad",
        pub K_TIERED_STORAGE = "k-tiered-storage",
        pub LAB_COPY = "lab-copy",
        pub LOG_COPY = "log-copy",
        pub LOG_REST = "log-rest",
        pub LOG_ROOTS = "log-roots",
        pub LOOSE_PLACED = "loose-placed" as PlacedFiles,
        pub LOOSE_UNPLACED = "loose-unplaced" as UnplacedFile,
        pub LOOSE_UNREAD = "loose-unread",
        pub MEMBER_ID = "member-id",
        pub MEMBER_ID_APPLIED = "member-id-applied",
        pub MEMBER_ID_NEW = "member-id-new",
        pub MULTI_DISPATCH = "multi-dispatch" as UnsimulatedFeature,
        pub NAMES_AMBIGUOUS = "names-ambiguous",
        pub NAMES_OF_ANOTHER = "names-of-another",
        pub NAMES_UNREADABLE = "names-unreadable",
        pub NOT_A_STORE = "not-a-store",
        pub NOT_COVERED = "not-covered",
        pub NOT_LISTED = "not-listed",
        pub ONLY_A_LOG = "only-a-log",
        pub OWNERS_UNKNOWN = "owners-unknown" as InputNote,
        pub PARTIAL_DISPATCHED = "partial-dispatched",
        pub PARTIAL_PERHAPS = "partial-perhaps",
        pub PARTIAL_QUEUE = "partial-queue",
        pub PARTIAL_SCANNED = "partial-scanned",
        pub PARTIAL_SEARCHED = "partial-searched",
        pub PARTIAL_UNREAD = "partial-unread",
        pub PAST_STARTUP = "past-startup",
        pub POSITIONS_CLIENT_IDS = "positions-client-ids",
        pub POSITIONS_DEAD_LETTERS = "positions-dead-letters" as Workload,
        // Only the saved results of earlier releases have this one.
        pub(crate) POSITIONS_IN_ROCKSDB = "positions-in-rocksdb",
        pub POSITIONS_MOVED_NOTICES = "positions-moved-notices" as Workload,
        pub POSITIONS_RETRIES_GROW = "positions-retries-grow" as Workload,
        pub READ_FAILED_MORE = "read-failed-more",
        pub RETENTION_OVERDUE = "retention-overdue",
        pub FIRST_ENTRY_EXPIRED = "first-entry-expired",
        pub JOINED_LATE = "joined-late",
        pub QUEUE_OUTLIVED = "queue-outlived" as WithholdsMessages,
        pub SERVER_LOG_DAMAGED = "server-log-damaged" as InputNote,
        pub SERVER_LOG_ENCODING = "server-log-encoding" as InputNote,
        pub SETTING_IGNORED = "setting-ignored" as InputNote,
        pub PATH_NOT_READ = "path-not-read" as UnsimulatedFeature,
        pub(crate) SETTING_NOT_FOLLOWED = "setting-not-followed" as UnsimulatedFeature,
        pub SETTING_TOPIC_UNKNOWN = "setting-topic-unknown" as InputNote,
        pub STALE_RECORDS = "stale-records",
        pub STORE_READ_ONLY = "store-read-only",
        pub TIMER_LATE = "timer-late",
        pub TIMER_MORE = "timer-more",
        pub TIMER_WAITS = "timer-waits",
        pub TOPICS_DELETED = "topics-deleted",
        pub UNITS_EXPIRED = "units-expired",
        pub UNITS_NOT_TOLD_APART = "units-not-told-apart",
        pub UNIT_STAND_IN = "unit-stand-in",
        pub UNLISTED_ASIDE = "unlisted-aside" as InputNote,
    }
}
