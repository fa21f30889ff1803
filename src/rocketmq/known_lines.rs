//! Links the lines of `store.log`, `broker.log` and the console to rules and findings.
//!
//! The wording of a line that the simulation prints comes from its own table. Only the exceptions
//! and the lines from outside the store's recovery are spelled out here.

use super::startup::common::store_log::lines;
use super::{ids, rules};
use crate::recovery;
use crate::recovery::finding::MIXED_OWNERS;
use crate::recovery::ids::samples;
use crate::recovery::server_log::catalog::Impact::{Context, Fails, Harmless, Harms, Symptom};
use crate::recovery::server_log::catalog::{KnownLine, LogCatalog, OTHER, UNKNOWN};

const CONF_FILES: &[&str] = &["broker.conf"];
const RECOVERY_FILES: &[&str] = &["commitlog", "consumequeue", "checkpoint", "abort"];

/// Texts that identify a log as RocketMQ's.
const SIGNATURES: &[&str] = &[
    "rocketmq.store",
    "rocketmq.broker",
    "rocketmq.common.ConfigManager",
    "openmessaging.storage.dledger",
    "boot success. serializeType",
    "last shutdown ",
    "load commit log ",
    "failed, and try to load backup file",
    "MQ already started",
    "Slave's brokerId must be",
    "The Name Server Address[",
    "enableDLegerCommitLog",
    "schedule CQ offset invalid",
    "disk maybe full soon",
    "Load default HA Service",
    "brokerOutApi_thread",
    "PullMessageThread_",
    "SendMessageThread_",
];

/// The files to ask for if the log does not show which are affected.
const ESSENTIAL_FILES: &[&str] = &[
    "commitlog",
    "consumequeue",
    "config",
    "checkpoint",
    "abort",
    "broker.conf",
];

/// Returns the catalog with which a RocketMQ log is recognised and its lines are explained.
pub(super) fn catalog() -> LogCatalog {
    // The order matters, because the first known line that matches a log entry explains it.
    let groups = [
        host_lines(),
        setting_lines(),
        file_size_lines(),
        load_lines(),
        record_lines(),
        log_end_lines(),
        recovery_progress_lines(),
        symptom_and_noise_lines(),
    ];
    let simulated = lines::ALL.iter().flat_map(|(_, line)| line.templates());
    LogCatalog {
        signatures: SIGNATURES,
        simulated: simulated.collect(),
        main_method: "BrokerStartup.main",
        begins: &["last shutdown ", "/config/topics.json OK"],
        succeeds: &["boot success", "abort create OK", "abort already exists"],
        path_in_store,
        essentials: ESSENTIAL_FILES,
        lines: groups.into_iter().flatten().collect(),
    }
}

fn path_in_store(path: &str) -> Option<&str> {
    const FOLDERS: [&str; 8] = [
        "/consumequeue/",
        "/consumequeue_ext/",
        "/compaction/",
        "/dledger-",
        "/commitlog/",
        "/timerlog/",
        "/config/",
        "/index/",
    ];
    const FILES: [&str; 4] = ["/lock", "/abort", "/checkpoint", "/timerwheel"];
    let folder = FOLDERS.iter().find_map(|folder| path.rfind(folder));
    let file = || FILES.iter().find_map(|file| path.strip_suffix(file));
    let start = folder.or_else(|| file().map(str::len))?;
    path.get(start..)?.strip_prefix('/')
}

/// Returns the known lines about permissions, locks, ports and disk space.
fn host_lines() -> Vec<KnownLine> {
    vec![
        KnownLine::new(MIXED_OWNERS, Fails)
            .add_text("permission")
            .matching(&[
                "Exception: {path} (Permission denied)",
                "Exception: {path} (Access is denied)",
                "Exception: {path} (权限不够)",
                "Exception: {path} (拒绝访问",
                "AccessDeniedException: {path}",
            ]),
        KnownLine::new(recovery::ids::STORE_READ_ONLY, Fails)
            .add_text("read-only")
            .matching(&["Read-only file system"]),
        KnownLine::new(ids::LOCK_FOLDER, Fails)
            .existing_text("finding.lock-folder")
            .matching(&["/lock (Is a directory)"])
            .needs(&["lock"]),
        KnownLine::new("lock-held", Fails)
            .add_text("lock")
            .matching(&["Lock failed,*MQ already started"])
            .needs(&["lock"]),
        KnownLine::new(ids::PORT_NONE, Fails)
            .existing_text("finding.port-none")
            .matching(&["port out of range:{port}"])
            .needs(CONF_FILES),
        KnownLine::new(ids::PORT_TWICE, Fails)
            .add_text("port-in-use")
            .matching(&["java.net.BindException: Address already in use"])
            .needs(CONF_FILES),
        KnownLine::new(ids::DISK_WRITE_LIMIT, Harms)
            .add_text("disk-full")
            .matching(&["so mark disk full", "No space left on device"]),
    ]
}

/// Returns the known lines about settings and metadata files that the broker rejects.
fn setting_lines() -> Vec<KnownLine> {
    vec![
        KnownLine::new(recovery::ids::SETTING_ESCAPE, Fails)
            .add_text("setting-escape")
            // Backslashes in a log are read as slashes.
            .matching(&["Malformed /uxxxx encoding"])
            .needs(CONF_FILES),
        KnownLine::new(recovery::ids::SETTING_INVALID, Fails)
            .add_text("setting-invalid")
            .matching(&[
                "The Name Server Address[{value}] illegal",
                "ThreadPoolExecutor.<init> && IllegalArgumentException && BrokerController.init",
            ])
            .needs(CONF_FILES),
        KnownLine::new(recovery::ids::SETTING_UNMET, Fails)
            .add_text("setting-unmet")
            .matching(&[
                "Slave's brokerId must be > 0",
                "enableControllerMode and enableDLegerCommitLog cannot both be true",
                "NullPointerException && DLedgerConfig.getSelfId",
                "NullPointerException && MessageStoreConfig.getdLegerSelfId",
            ])
            .needs(CONF_FILES),
        KnownLine::of_rule(&rules::DELAY_LEVELS, Fails)
            .matching(&[
                "parseDelayLevel exception",
                "parse message delay level failed",
                "ScheduleMessageService.parseDelayLevel(",
            ])
            .needs(CONF_FILES),
        KnownLine::new(rules::DELAY_OFFSETS.id, Fails)
            .add_text("json-and-backup")
            .matching(&["load {path} Failed && /delayOffset.json"]),
        KnownLine::new(rules::CONFIG.id, Fails)
            .add_text("json-and-backup")
            .matching(&[
                "load {path} Failed && /config/",
                "ConfigManager.loadBak( && JSONException",
            ])
            .needs(&["config"]),
        KnownLine::new(ids::POSITIONS_FILE_DAMAGED, Harms)
            .add_text("json")
            .matching(&[
                "load {path} failed, and try to load backup file",
                "JSONException && ConfigManager.load(",
            ])
            .needs(&["config"]),
    ]
}

/// Returns the known lines about files of the wrong size.
fn file_size_lines() -> Vec<KnownLine> {
    let wrong_length = |rule, folder| {
        KnownLine::of_rule(rule, Fails)
            .add_text("file-length")
            .simulated(&lines::LENGTH_NOT_MATCHED)
            .and(folder)
            .needs(CONF_FILES)
    };
    let ignored = |rule, folder| {
        KnownLine::of_rule(rule, Harms)
            .add_text("file-length")
            .matching(&["{path} {length} length not matched message store config value, ignore"])
            .and(folder)
            .needs(CONF_FILES)
    };
    vec![
        // The first match wins, so the lines that end in "ignore" precede the general ones.
        ignored(&rules::QUEUE_REST_PASSED, "/consumequeue/"),
        ignored(&rules::LOG_REST_PASSED, "/commitlog"),
        wrong_length(&rules::QUEUE_LENGTH, "/consumequeue/"),
        wrong_length(&rules::EXTENSION_LENGTH, "/consumequeue_ext/"),
        wrong_length(&rules::DLEDGER_LENGTH, "/dledger-"),
        wrong_length(&rules::LOG_LENGTH, "/commitlog").sample(samples::REFUSED),
        KnownLine::new(ids::TIMER_LOG_LENGTH, Fails)
            .add_text("file-length")
            .simulated(&lines::LENGTH_NOT_MATCHED)
            .and("/timerlog/"),
        KnownLine::new(ids::TIMER_WHEEL_LENGTH, Fails)
            .add_text("timer-wheel")
            .matching(&["Timer wheel length:{length} != expected:{expected}"])
            .needs(&["timerwheel", "broker.conf"]),
        KnownLine::of_rule(&rules::LOG_EMPTY_LAST, Harmless).simulated(&lines::EMPTY_FILE_DELETED),
    ]
}

/// Returns the known lines about misnamed, missing and inconsistent files.
fn load_lines() -> Vec<KnownLine> {
    vec![
        KnownLine::of_rule(&rules::INDEX_NAME, Harmless)
            .simulated(&lines::INDEX_NAME)
            .and("/index/")
            .and("NumberFormatException"),
        KnownLine::of_rule(&rules::QUEUE_NAME, Fails)
            .matching(&["NumberFormatException && MappedFile.init( && ConsumeQueue.load("])
            .needs(&["consumequeue"]),
        KnownLine::of_rule(&rules::LOG_NAME, Fails)
            .matching(&["NumberFormatException && MappedFile.init( && .CommitLog.load("])
            .needs(&["commitlog"]),
        KnownLine::of_rule(&rules::MIN_OFFSET_EMPTY_FILE, Fails)
            .matching(&["IllegalArgumentException && ConsumeQueue.correctMinOffset("])
            .needs(RECOVERY_FILES),
        KnownLine::of_rule(&rules::CHECK_HUGE_SIZE, Fails)
            .matching(&["OutOfMemoryError && CommitLog.checkMessageAndReturnSize("])
            .needs(RECOVERY_FILES),
        KnownLine::of_rule(&rules::COPY_APART, Fails)
            .matching(&["not satisfied readable conditions && CombineConsumeQueueStore.start("]),
        KnownLine::of_rule(&rules::COMPACTION_ALONE, Fails)
            .matching(&["TopicPartitionLog.sanityCheck("])
            .needs(&["compaction"]),
        KnownLine::of_rule(&rules::DLEDGER_TOO_FAR, Fails)
            .matching(&["The processOffset is too small, you should check it manually"]),
        KnownLine::of_rule(&rules::DLEDGER_HOLE, Fails)
            .matching(&["check * file order failed before recovery"]),
        KnownLine::new(recovery::ids::LOG_HOLE, Harms)
            .add_text("hole")
            .simulated(&lines::HOLE)
            .and("/commitlog")
            .needs(RECOVERY_FILES)
            .sample(samples::HOLE_IN_THE_MIDDLE),
    ]
}

/// Returns the known lines about invalid records. The first match wins, so the special cases of a
/// line precede its general case.
fn record_lines() -> Vec<KnownLine> {
    let invalid = |rule, line| {
        KnownLine::of_rule(rule, Harms)
            .simulated(line)
            .add_text("scan-stops")
            .needs(RECOVERY_FILES)
    };
    vec![
        KnownLine::new(rules::CHECK_MAGIC.id, Harms)
            .add_text("dispatch-stuck")
            .simulated(&lines::ILLEGAL_MAGIC)
            .and("ReputMessageService")
            .needs(RECOVERY_FILES),
        KnownLine::new(rules::CHECK_ZEROS.id, Harmless)
            .add_text("zeros")
            .simulated(&lines::ILLEGAL_MAGIC)
            .when(|line| line.number("magic") == Some(0))
            .sample("01-abort"),
        invalid(&rules::CHECK_MAGIC, &lines::ILLEGAL_MAGIC),
        invalid(&rules::CHECK_BODY_CRC, &lines::BODY_CRC).sample(samples::FLIPPED_BYTE),
        invalid(&rules::CHECK_LENGTHS, &lines::LENGTHS)
            .add_text("lengths")
            .sample(samples::TORN_TAIL),
        invalid(&rules::CHECK_DUP_INFO, &lines::DUP_INFO),
        invalid(&rules::CHECK_PROPERTY_CRC, &lines::PROPERTY_CRC),
        invalid(
            &rules::CHECK_PROPERTY_CRC_MISSING,
            &lines::PROPERTY_CRC_MISSING,
        ),
        invalid(&rules::CHECK_OFFSET_FIELD, &lines::OFFSET_ILLEGAL),
        invalid(&rules::CHECK_NEGATIVE_SIZE, &lines::CHECK_THREW).and("NegativeArraySize"),
        invalid(&rules::CHECK_UNDERFLOW, &lines::CHECK_THREW).and("BufferUnderflow"),
        invalid(&rules::CHECK_PART, &lines::CHECK_THREW).and("IndexOutOfBounds"),
    ]
}

/// Returns the known lines about the end of the commit log, and about data that dispatch skips.
/// The first match wins, so the harmful case of a line precedes its harmless one.
fn log_end_lines() -> Vec<KnownLine> {
    vec![
        KnownLine::new(rules::SCAN_END.id, Harms)
            .add_text("half-message")
            .simulated(&lines::HALF_MESSAGE)
            .needs(RECOVERY_FILES)
            .sample(samples::TORN_TAIL),
        KnownLine::new(rules::LOGIC_DIRTY.id, Harms)
            .add_text("queues-ahead")
            .simulated(&lines::QUEUES_AHEAD)
            .when(|line| line.number("ahead") > line.number("offset"))
            .blames(&rules::CHECK_ZEROS, "zeros-too-early")
            .needs(RECOVERY_FILES)
            .sample(samples::QUEUES_AHEAD),
        KnownLine::new(rules::LOGIC_DIRTY.id, Harmless)
            .add_text("queues-level")
            .simulated(&lines::QUEUES_AHEAD),
        KnownLine::of_rule(&rules::REPUT_SKIPPED_REST, Harms)
            .simulated(&lines::REPUT_SKIPPED)
            .needs(RECOVERY_FILES),
        KnownLine::of_rule(&rules::REPUT_SKIPPED_ONE, Harms)
            .simulated(&lines::REPUT_LENGTHS)
            .needs(RECOVERY_FILES),
    ]
}

/// Returns the known lines about the kind of shutdown, a missing commit log, the rebuilding of
/// queues and the index, and corrected delay offsets. The first match wins, so a special case
/// precedes the general one.
fn recovery_progress_lines() -> Vec<KnownLine> {
    vec![
        KnownLine::of_rule(&rules::ABORT_PRESENT, Harmless)
            .simulated(&lines::EXITED_ABNORMALLY)
            .sample("01-abort"),
        KnownLine::new(rules::ABORT_ABSENT.id, Context).simulated(&lines::EXITED_NORMALLY),
        KnownLine::new(rules::QUEUE_FILES.id, Context).simulated(&lines::QUEUE_LOADED),
        KnownLine::new(rules::NO_LOG.id, Harmless)
            .add_text("new-store")
            .simulated(&lines::NO_LOG)
            .when(|line| {
                // A store is new if its startup has begun but has loaded no queue.
                let has_begun = [&rules::ABORT_ABSENT, &rules::ABORT_PRESENT]
                    .iter()
                    .any(|rule| line.seen.contains(rule.id));
                has_begun && !line.seen.contains(rules::QUEUE_FILES.id)
            }),
        KnownLine::of_rule(&rules::NO_LOG, Harms)
            .add_text("unless-new")
            .simulated(&lines::NO_LOG),
        KnownLine::of_rule(&rules::DISPATCH_REPEATED, Harmless).simulated(&lines::REPEATED),
        KnownLine::of_rule(&rules::DISPATCH_PLACE_TAKEN, Harmless).simulated(&lines::PLACE_TAKEN),
        KnownLine::of_rule(&rules::DISPATCH_OUT_OF_ORDER, Harms)
            .simulated(&lines::OUT_OF_ORDER)
            .needs(RECOVERY_FILES)
            .sample(samples::QUEUES_BEHIND),
        KnownLine::of_rule(&rules::DISPATCH_NO_FILE, Harms)
            .simulated(&lines::PUT_FAILED)
            .simulated(&lines::QUEUE_BROKEN)
            .needs(RECOVERY_FILES),
        KnownLine::of_rule(&rules::INDEX_NEW_FILE, Context)
            .simulated(&lines::INDEX_OVER)
            .simulated(&lines::INDEX_FULL),
        KnownLine::of_rule(&rules::DELAY_QUEUES, Harmless)
            .matching(&["schedule CQ offset invalid", "correct delay offset ["]),
    ]
}

/// Returns the known lines that belong to no rule or finding: symptoms of a failed load, routine
/// notices and network errors.
fn symptom_and_noise_lines() -> Vec<KnownLine> {
    vec![
        KnownLine::new(UNKNOWN, Symptom)
            .add_text("load-failed")
            .simulated(&lines::LOG_FAILED)
            .simulated(&lines::QUEUE_FAILED)
            .matching(&[
                "NullPointerException && .shutdown( && BrokerStartup.createBrokerController(",
                "NullPointerException && ScheduleMessageService.configFilePath(",
            ]),
        KnownLine::new(OTHER, Harmless)
            .add_text("outside-files")
            .simulated(&lines::OFFSET_NOT_MATCHED)
            .simulated(&lines::POSITION_INVALID),
        KnownLine::new(OTHER, Context).matching(&[
            "Recover data file to the end of",
            "Pre check data and index failed",
            "Error when measuring disk space usage, file doesn't exist",
            "failed to clean unused timer metrics",
        ]),
        KnownLine::new(OTHER, Harmless)
            .add_text("network")
            .matching(&[
                "RemotingConnectException",
                "RemotingTimeoutException",
                "RemotingSendRequestException",
                "Failed to register current broker to name server",
                "Failed to write response",
                "request time out, info[",
                "Send vote request failed",
                "[HandleDoCompare]",
                "Error in EntryDispatcher",
                "name=NOT_LEADER",
                "Failed to start replicasManager",
                "Failed to * controller metadata",
                "Failed to try elect",
                "updateTopicRouteInfoFromNameServer Exception",
                "ScheduledTask refresh metadata exception",
                "SyncTopicConfig Exception",
                "SyncSubscriptionGroup Exception",
            ]),
    ]
}
