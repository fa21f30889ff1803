//! The lines about settings, the loading of files, and recovery.

use super::{CONF_FILES, RECOVERY_FILES};
use crate::startup::common::store_log::lines;
use crate::{ids, rules};
use storescope_model::ids::samples;
use storescope_model::server_log::catalog::Impact::{Context, Degrades, Fails, Harmless, Harms};
use storescope_model::server_log::catalog::{KnownLine, LineContext};
use storescope_model::server_log::host::{host_error, note};
use storescope_model::server_log::launch::empty_restart;

/// Returns the lines that look like a general error of the host, but have a more specific cause.
pub(super) fn apparent_host_errors() -> Vec<KnownLine> {
    vec![
        host_error("windows-sync").matching(&[
            "AccessDeniedException && MixAll.fsyncDirectory( && Windows",
            "AccessDeniedException: #:/ && MixAll.fsyncDirectory(",
        ]),
        host_error("windows-sync")
            .matching(&["AccessDeniedException: #:/{value} && persist"])
            .when(|line| {
                line.facts
                    .get("value")
                    .and_then(storescope_model::Fact::as_text)
                    .is_some_and(|path| path.ends_with("/config"))
            }),
        host_error("folder-for-file")
            .id(ids::LOCK_FOLDER)
            .needs(&["lock"])
            .matching(&["/lock (Is a directory)"]),
        Fails
            .text("damaged-file")
            .rule(&rules::CHECK_HUGE_SIZE)
            .cure("repair")
            .needs(RECOVERY_FILES)
            .matching(&["OutOfMemoryError && CommitLog.checkMessageAndReturnSize("]),
        Harms
            .text("timer-loop")
            .id(ids::HAZARD_TIMER_CIRCLE)
            .cure("repair")
            .needs(&["timerlog", "timerwheel", "config"])
            .matching(&["OutOfMemoryError && TimerMessageStore.dequeue("]),
    ]
}

pub(super) fn lines() -> Vec<KnownLine> {
    let groups = [
        setting_lines(),
        config_file_lines(),
        file_size_lines(),
        load_lines(),
        record_lines(),
        log_end_lines(),
        progress_lines(),
    ];
    groups.into_iter().flatten().collect()
}

/// Returns the lines about the lock, and about settings that the broker rejects.
fn setting_lines() -> Vec<KnownLine> {
    let setting = |id| Fails.text(id).cure("setting").needs(CONF_FILES);
    vec![
        Fails.text("lock").id(storescope_model::ids::LOCK_HELD).cure("lock").needs(&["lock"])
            .matching(&["Lock failed, MQ already started", "OverlappingFileLockException && rocketmq", "RocksDBException: * lock file && rocketmq"]),
        setting(storescope_model::ids::SETTING_INVALID).id(ids::PORT_NONE).generic()
            .existing_text("finding.port-none")
            .matching(&["port out of range:{port}"]),
        // Backslashes in a log are read as slashes.
        setting(storescope_model::ids::SETTING_ESCAPE).generic().matching(&["Malformed /uxxxx encoding"]),
        setting(storescope_model::ids::SETTING_INVALID).matching(&[
            "The Name Server Address[{value}] illegal",
            "ThreadPoolExecutor.<init> && IllegalArgumentException && BrokerController.init",
            "queue type * is not supported && rocketmq",
        ]),
        setting("dledger-peers").id(storescope_model::ids::SETTING_UNMET).cure("dledger-peers").matching(&[
            "NullPointerException && DLedgerConfig.getSelfId",
            "NullPointerException && MessageStoreConfig.getdLegerSelfId",
            "Exception && dledger.MemberState.<init>",
            "Exception && DLedgerRpcNettyService.<init>",
            "Exception && DLedgerConfig.init",
            "name=UNKNOWN_GROUP",
            "name=UNKNOWN_MEMBER",
            "name=UNEXPECTED_MEMBER",
        ]),
        setting("acl-file").id(storescope_model::ids::SETTING_UNMET).cure("acl-file")
            .matching(&["Exception && BrokerController.initialAcl(", "Exception && PlainPermission#.load("]),
        setting(storescope_model::ids::SETTING_UNMET).matching(&[
            "Slave's brokerId must be > 0",
            "enableControllerMode and enableDLegerCommitLog cannot both be true",
            "Please set the ROCKETMQ_HOME variable",
            "The queue type of topic: * should be",
        ]),
        setting(storescope_model::ids::SETTING_INVALID).rule(&rules::DELAY_LEVELS).matching(&[
            "parseDelayLevel exception",
            "parse message delay level failed",
            "ScheduleMessageService.parseDelayLevel(",
        ]),
        Fails.text("identity").cure("identity").needs(&["brokerIdentity", "broker.conf"]).matching(&[
            "The {key}: {stored} in broker # metadata is different from the *: {value} in broker config",
            "Check and find that metadata/tempMetadata invalid && modify the broker config",
        ]),
    ]
}

/// Returns the lines about JSON files that the broker cannot parse.
fn config_file_lines() -> Vec<KnownLine> {
    let both_corrupt = |id| {
        Fails
            .text("json-and-backup")
            .inferred()
            .id(id)
            .cure("repair")
            .needs(&["config"])
    };
    vec![
        Harms
            .text("json")
            .inferred()
            .id(ids::POSITIONS_FILE_DAMAGED)
            .cure("recover")
            .needs(&["config"])
            .matching(&["load {path} failed, and try to load backup file"]),
        both_corrupt(rules::DELAY_OFFSETS.id).matching(&["/delayOffset.json Failed"]),
        both_corrupt(rules::CONFIG.id).matching(&[
            "load */config/* .json Failed",
            "ConfigManager.loadBak( && JSONException",
        ]),
        Harms
            .text("json")
            .inferred()
            .id(ids::POSITIONS_FILE_DAMAGED)
            .cure("recover")
            .needs(&["config"])
            .matching(&["JSONException && ConfigManager.load("]),
    ]
}

/// Returns the lines about files of the wrong size.
fn file_size_lines() -> Vec<KnownLine> {
    let wrong_length = |folder| {
        Fails
            .text("file-length")
            .cure("file-length")
            .needs(CONF_FILES)
            .matching(&["{path} {length} length not matched message store #value"])
            .and(folder)
    };
    let ignored = |rule, folder| {
        Harms
            .text("file-length")
            .rule(rule)
            .cure("file-length")
            .needs(CONF_FILES)
            .matching(&["{path} {length} length not matched message store config value, ignore"])
            .and(folder)
    };
    vec![
        // The lines that end in "ignore" precede the general ones.
        ignored(&rules::QUEUE_REST_PASSED, "/consumequeue/"),
        ignored(&rules::LOG_REST_PASSED, "/commitlog"),
        Fails
            .text("log-folder-shared")
            .id(ids::LOG_FOLDER_SHARED)
            .cure("log-folder-shared")
            .needs(CONF_FILES)
            .matching(&["{path} {length} length not matched message store config value, please"])
            .when(names_other_file_of_broker),
        wrong_length("/consumequeue/").rule(&rules::QUEUE_LENGTH),
        wrong_length("/consumequeue_ext/").rule(&rules::EXTENSION_LENGTH),
        wrong_length("/dledger-").rule(&rules::DLEDGER_LENGTH),
        wrong_length("/commitlog")
            .rule(&rules::LOG_LENGTH)
            .sample(samples::REFUSED),
        wrong_length("/timerlog/").id(ids::TIMER_LOG_LENGTH),
        wrong_length("length"),
        Fails
            .text("timer-wheel")
            .id(ids::TIMER_WHEEL_LENGTH)
            .cure("file-length")
            .matching(&["Timer wheel length:{length} != expected:{expected}"])
            .needs(&["timerwheel", "broker.conf"]),
        Harmless
            .line()
            .rule(&rules::LOG_EMPTY_LAST)
            .matching(&["{path} size is 0, auto delete. is_ok"]),
    ]
}

/// Returns true if the line's path is one that the broker keeps beside its log, and is in no
/// directory into which it could have strayed.
fn names_other_file_of_broker(line: &LineContext<'_>) -> bool {
    const NAMES: [&str; 13] = [
        "abort",
        "abort.bak",
        "broker.conf",
        "checkpoint",
        "commitlog",
        "compaction",
        "config",
        "consumequeue",
        "index",
        "lock",
        "store",
        "timerlog",
        "timerwheel",
    ];
    let path = line
        .facts
        .get("path")
        .and_then(storescope_model::Fact::as_text);
    let mut parts = path.unwrap_or_default().rsplit(['/', '\\']);
    let (name, folder) = (parts.next().unwrap_or_default(), parts.next());
    match folder {
        Some("config" | "index") => true,
        Some("commitlog" | "timerlog") => false,
        _ => NAMES.contains(&name) && folder.is_none_or(|it| it.parse::<u32>().is_err()),
    }
}

/// Returns the lines about misnamed, missing and inconsistent files.
fn load_lines() -> Vec<KnownLine> {
    let foreign = |rule| Fails.text("foreign-file").rule(rule).cure("foreign-file");
    let damaged = || Fails.text("damaged-file").cure("repair");
    vec![
        Harmless
            .line()
            .rule(&rules::INDEX_NAME)
            .simulated(&lines::INDEX_NAME)
            .and("/index/")
            .and("NumberFormatException"),
        foreign(&rules::QUEUE_NAME)
            .matching(&["NumberFormatException && MappedFile.init( && ConsumeQueue.load("])
            .needs(&["consumequeue"]),
        foreign(&rules::LOG_NAME)
            .matching(&["NumberFormatException && MappedFile.init( && .CommitLog.load("])
            .needs(&["commitlog"]),
        damaged()
            .rule(&rules::MIN_OFFSET_EMPTY_FILE)
            .matching(&["IllegalArgumentException && ConsumeQueue.correctMinOffset("])
            .needs(RECOVERY_FILES),
        damaged()
            .rule(&rules::COPY_APART)
            .matching(&["not satisfied readable conditions && CombineConsumeQueueStore.start("]),
        damaged()
            .rule(&rules::COMPACTION_ALONE)
            .matching(&["TopicPartitionLog.sanityCheck("])
            .needs(&["compaction"]),
        damaged()
            .rule(&rules::DLEDGER_TOO_FAR)
            .matching(&["The processOffset is too small, you should check it manually"]),
        damaged()
            .rule(&rules::DLEDGER_HOLE)
            .matching(&["check # file order failed before recovery"]),
        damaged().matching(&[
            "Accelerated recovery is enabled but checkpoint's logicsPhysicalOffset is invalid",
            "Error happen when init epoch entries from epochFile",
            "RocksDBException && Corruption: && rocketmq",
        ]),
        Fails
            .text("epoch-file")
            .inferred()
            .cure("replicas")
            .needs(&["epochFileCheckpoint"])
            .matching(&["Exception && rocketmq.common.utils.CheckpointFile.read("]),
        Degrades
            .text("queue-stores-differ")
            .cure("repair")
            .needs(RECOVERY_FILES)
            .matching(&[
                "CombineConsumeQueueStore checkAssignOffsetStore fail, topic",
                "CombineConsumeQueueStore can not recover all inner store",
                "currentReadStore not satisfied readable conditions",
            ]),
        Harms.text("dledger-truncates").cure("replicas").matching(&[
            "Recover data file failed",
            "code=414,name=DISK_ERROR && recover",
        ]),
        Harms
            .text("hole")
            .id(storescope_model::ids::LOG_HOLE)
            .cure("recover")
            .simulated(&lines::HOLE)
            .and("/commitlog")
            .needs(RECOVERY_FILES)
            .sample(samples::HOLE_IN_THE_MIDDLE),
        Harms
            .text("file-gap")
            .cure("recover")
            .needs(RECOVERY_FILES)
            .matching(&["queue's data is damaged, the adjacent mappedFile's offset don't match"]),
    ]
}

/// Returns the lines about invalid records. The special cases of a line precede its general case.
fn record_lines() -> Vec<KnownLine> {
    let corrupt = || {
        Harms
            .text("scan-stops")
            .cure("salvage")
            .needs(RECOVERY_FILES)
    };
    let invalid = |rule, line| corrupt().rule(rule).simulated(line);
    vec![
        Harms
            .text("dispatch-stuck")
            .id(rules::CHECK_MAGIC.id)
            .cure("check")
            .simulated(&lines::ILLEGAL_MAGIC)
            .matching(&["checkMessageAndReturnSize failed, may can not dispatch"])
            .and("ReputMessageService")
            .needs(RECOVERY_FILES),
        Harmless
            .text("zeros")
            .id(rules::CHECK_ZEROS.id)
            .simulated(&lines::ILLEGAL_MAGIC)
            .when(|line| line.number("magic") == Some(0))
            .sample("01-abort"),
        invalid(&rules::CHECK_MAGIC, &lines::ILLEGAL_MAGIC)
            .matching(&["Unknown magicCode: && rocketmq"]),
        invalid(&rules::CHECK_BODY_CRC, &lines::BODY_CRC)
            .matching(&["CRC check failed. bodyCRC="])
            .sample(samples::FLIPPED_BYTE),
        invalid(&rules::CHECK_LENGTHS, &lines::LENGTHS)
            .add_text("lengths")
            .sample(samples::TORN_TAIL),
        invalid(&rules::CHECK_DUP_INFO, &lines::DUP_INFO),
        invalid(&rules::CHECK_PROPERTY_CRC, &lines::PROPERTY_CRC),
        invalid(
            &rules::CHECK_PROPERTY_CRC_MISSING,
            &lines::PROPERTY_CRC_MISSING,
        ),
        invalid(&rules::CHECK_OFFSET_FIELD, &lines::OFFSET_ILLEGAL)
            .matching(&["found illegal commitlog offset"]),
        invalid(&rules::CHECK_NEGATIVE_SIZE, &lines::CHECK_THREW).and("NegativeArraySize"),
        invalid(&rules::CHECK_UNDERFLOW, &lines::CHECK_THREW).and("BufferUnderflow"),
        invalid(&rules::CHECK_PART, &lines::CHECK_THREW).and("IndexOutOfBounds"),
        corrupt().simulated(&lines::CHECK_THREW),
    ]
}

/// Returns the lines about the end of the commit log, and about data that dispatch skips. The
/// harmless case of a line needs its numbers as proof.
fn log_end_lines() -> Vec<KnownLine> {
    let skipped = |rule| {
        Harms
            .text("dispatch-skips")
            .rule(rule)
            .cure("repair")
            .needs(RECOVERY_FILES)
    };
    vec![
        Harms
            .text("half-message")
            .id(rules::SCAN_END.id)
            .cure("salvage")
            .simulated(&lines::HALF_MESSAGE)
            .needs(RECOVERY_FILES)
            .sample(samples::TORN_TAIL),
        Harmless
            .text("queues-level")
            .id(rules::LOGIC_DIRTY.id)
            .simulated(&lines::QUEUES_AHEAD)
            .when(|line| {
                line.number("ahead")
                    .is_some_and(|end| Some(end) <= line.number("offset"))
            }),
        Harms
            .text("queues-ahead")
            .id(rules::LOGIC_DIRTY.id)
            .cure("salvage")
            .simulated(&lines::QUEUES_AHEAD)
            .blames(&rules::CHECK_ZEROS, "zeros-too-early")
            .needs(RECOVERY_FILES)
            .sample(samples::QUEUES_AHEAD),
        skipped(&rules::REPUT_SKIPPED_REST).simulated(&lines::REPUT_SKIPPED),
        skipped(&rules::REPUT_SKIPPED_ONE)
            .matching(&["[BUG]read total count not equals msg total size"]),
    ]
}

/// Returns the lines about the kind of shutdown, a missing commit log, the rebuilding of queues and
/// the index, and corrected delay offsets. A special case precedes the general one.
fn progress_lines() -> Vec<KnownLine> {
    vec![
        Harmless
            .line()
            .rule(&rules::ABORT_PRESENT)
            .simulated(&lines::EXITED_ABNORMALLY)
            .sample("01-abort"),
        Context
            .line()
            .id(rules::ABORT_ABSENT.id)
            .simulated(&lines::EXITED_NORMALLY),
        Context
            .line()
            .id(rules::QUEUE_FILES.id)
            .simulated(&lines::QUEUE_LOADED),
        empty_restart()
            .needs(CONF_FILES)
            .simulated(&lines::NO_LOG)
            .changes_data(|_, _| 0),
        Harmless
            .text("new-store")
            .id(rules::NO_LOG.id)
            .simulated(&lines::NO_LOG)
            .when(|line| {
                // A store is new if its startup has begun but has loaded no queue.
                let has_begun = [&rules::ABORT_ABSENT, &rules::ABORT_PRESENT]
                    .iter()
                    .any(|rule| line.seen.contains(rule.id));
                has_begun && !line.seen.contains(rules::QUEUE_FILES.id)
            }),
        Harms
            .text("no-log")
            .rule(&rules::NO_LOG)
            .add_text("unless-new")
            .cure("recover")
            .simulated(&lines::NO_LOG),
        note("entry-exists")
            .rule(&rules::DISPATCH_REPEATED)
            .simulated(&lines::REPEATED),
        note("entry-exists")
            .rule(&rules::DISPATCH_PLACE_TAKEN)
            .simulated(&lines::PLACE_TAKEN),
        Harms
            .text("queue-gap")
            .rule(&rules::DISPATCH_OUT_OF_ORDER)
            .cure("rebuild-queues")
            .simulated(&lines::OUT_OF_ORDER)
            .matching(&["logic queue order maybe wrong"])
            .needs(RECOVERY_FILES)
            .sample(samples::QUEUES_BEHIND),
        Degrades
            .text("queue-not-writable")
            .id(rules::DISPATCH_NO_FILE.id)
            .cure("queue-not-writable")
            .simulated(&lines::PUT_FAILED)
            .simulated(&lines::QUEUE_BROKEN)
            .matching(&["[BUG] put CQ Failed", "batch consume queue can not write"])
            .needs(RECOVERY_FILES),
        Context
            .line()
            .id(rules::INDEX_NEW_FILE.id)
            .simulated(&lines::INDEX_OVER)
            .simulated(&lines::INDEX_FULL),
        note("delay-corrected")
            .rule(&rules::DELAY_QUEUES)
            .matching(&["schedule CQ offset invalid", "correct delay offset ["]),
    ]
}
