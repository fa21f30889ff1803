//! Links the lines of `server.log` and the exceptions of a failed startup to rules and findings.
//!
//! The wording of a line that the simulation prints comes from its own table. Only the exceptions
//! and the lines from outside log recovery are spelled out here.

use super::startup::server_log::{self, templates_of_rule};
use super::{ids, rules};
use crate::recovery::finding::MIXED_OWNERS;
use crate::recovery::ids::samples;
use crate::recovery::server_log::catalog::Impact::{Context, Fails, Harmless, Harms, Symptom};
use crate::recovery::server_log::catalog::{Impact, KnownLine, LogCatalog, OTHER, UNKNOWN};
use crate::recovery::{self, Rule};

const CONFIG_FILES: &[&str] = &["server.properties"];
const IDENTITY_FILES: &[&str] = &["meta.properties", "server.properties"];
const METADATA_FILES: &[&str] = &["__cluster_metadata-0", "meta.properties"];
const CHECKPOINTS: &[&str] = &[
    "recovery-point-offset-checkpoint",
    "replication-offset-checkpoint",
    "log-start-offset-checkpoint",
    "meta.properties",
];

/// Returns the catalog that recognises a Kafka `server.log` and explains its lines.
pub(super) fn catalog() -> LogCatalog {
    // The first line that matches a log entry explains it, so causes precede their symptoms.
    let groups = [
        host_lines(),
        setting_lines(),
        identity_lines(),
        bootstrap_lines(),
        checkpoint_lines(),
        metadata_lines(),
        invalid_batch_lines(),
        truncation_lines(),
        loading_lines(),
        nonfatal_lines(),
        symptom_lines(),
    ];
    LogCatalog {
        signatures: &[
            "kafka.server.",
            "kafka.log.",
            "kafka.Kafka",
            "kafka.cluster.",
            "kafka.controller.",
            "kafka.coordinator.",
            "kafka.network.",
            "kafka.raft.",
            "kafka.storage.",
            "kafka.metadata.",
            "kafka.image.",
            "[RaftManager id=",
            "KafkaStorageException",
            "InconsistentClusterIdException",
            "Exiting Kafka",
            "Shutdown broker because",
            "meta.properties",
        ],
        simulated: server_log::all_templates(),
        main_method: "kafka.Kafka.main",
        begins: &["Loading logs"],
        succeeds: &["Kafka Server started", "] started (kafka.server."],
        path_in_store,
        essentials: &[
            "meta.properties",
            "recovery-point-offset-checkpoint",
            "replication-offset-checkpoint",
            "log-start-offset-checkpoint",
            "server.properties",
        ],
        lines: groups.into_iter().flatten().collect(),
    }
}

/// Only a file's name shows its depth, because a log directory can be named like a partition.
fn path_in_store(path: &str) -> Option<&str> {
    let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
    let starts = |prefixes: &[&str]| prefixes.iter().any(|prefix| name.starts_with(prefix));
    if starts(&["00", "leader-epoch-", "partition.metadata", "quorum-state"]) {
        let parent = folder.rsplit_once('/').map_or("", |(parent, _)| parent);
        return Some(path.get(parent.len()..)?.trim_start_matches('/'));
    }
    let is_top_level = name.contains("-offset-checkpoint")
        || starts(&[
            "meta.properties",
            "bootstrap.checkpoint",
            ".lock",
            ".kafka_",
        ]);
    is_top_level.then_some(name)
}

/// Creates the line that the simulation prints when `rule` applies.
fn logged_by(rule: &'static Rule, impact: Impact) -> KnownLine {
    KnownLine::of_rule(rule, impact).matching(&templates_of_rule(rule))
}

/// Returns the lines about permissions, locks, disk space and Windows.
fn host_lines() -> Vec<KnownLine> {
    vec![
        // This precedes the permission line, which matches any `AccessDeniedException`.
        KnownLine::new(ids::K_WINDOWS, Fails)
            .add_text("k-windows")
            .matching(&[
                "FileSystemException: {path} && because it is being used by another process",
                "FileSystemException: {path} && 另一个程序正在使用此文件",
                "a file with a user-mapped section open",
                "AccessDeniedException: {path} -> && WindowsFileCopy.move(",
            ]),
        KnownLine::new(MIXED_OWNERS, Fails)
            .add_text("permission")
            .matching(&[
                "Exception: {path} (Permission denied)",
                "Exception: {path} (权限不够)",
                "AccessDeniedException: {path}",
                "FileSystemException: {path}: Operation not permitted",
                "Could not read file {path}",
                "IOException: {path} is not a readable log directory",
            ]),
        KnownLine::new(recovery::ids::STORE_READ_ONLY, Fails)
            .add_text("read-only")
            .matching(&["Read-only file system"]),
        KnownLine::new(ids::K_NO_SPACE, Fails)
            .add_text("disk-full")
            .matching(&["No space left on device", "not enough space on the disk"]),
        KnownLine::new(ids::K_LOCK_HELD, Fails)
            .add_text("lock")
            .matching(&["Failed to acquire lock on file .lock"])
            .needs(&[".lock"]),
    ]
}

/// Returns the lines about settings that the broker rejects.
fn setting_lines() -> Vec<KnownLine> {
    vec![
        KnownLine::new(recovery::ids::SETTING_ESCAPE, Fails)
            .add_text("setting-escape")
            // Backslashes in a log are read as slashes.
            .matching(&["Malformed /uxxxx encoding"])
            .needs(CONFIG_FILES),
        KnownLine::new(recovery::ids::SETTING_INVALID, Fails)
            .add_text("setting-value")
            .add_text("setting-invalid")
            .matching(&[
                "ConfigException: Invalid value {value} for configuration {key}:",
                "ConfigException: Invalid configuration value for {key}",
            ])
            .needs(CONFIG_FILES),
        KnownLine::new(ids::K_VOTERS_CHANGED, Fails)
            .add_text("k-voters")
            .matching(&["Configured voter set: * is different from"])
            .needs(&["__cluster_metadata-0", "server.properties"]),
        // The first match wins, so this line for any exception in `KafkaConfig` comes last.
        KnownLine::new(recovery::ids::SETTING_UNMET, Fails)
            .add_text("setting-unmet")
            .matching(&[
                "Exception: && KafkaConfig.validateValues(",
                "Exception: && KafkaConfig.<init>(",
                "ConfigException: Missing required configuration",
                "ClassNotFoundException: kafka.security.auth",
                "NoClassDefFoundError && AclAuthorizer",
            ])
            .needs(CONFIG_FILES),
    ]
}

/// Returns the lines about a missing, invalid or conflicting `meta.properties`, and about
/// duplicate partitions.
fn identity_lines() -> Vec<KnownLine> {
    let rejected_ids = |id, patterns: &[&str]| {
        let line = KnownLine::new(id, Fails).add_text(id);
        line.matching(patterns).needs(IDENTITY_FILES)
    };
    vec![
        rejected_ids(
            ids::K_IDS_NODE,
            &[
                "Stored node id * doesn't match previous node id",
                "doesn't match stored node.id",
                "doesn't match stored broker.id",
            ],
        ),
        rejected_ids(
            ids::K_OTHER_CLUSTER,
            &["Invalid cluster.id in:", "doesn't match stored clusterId"],
        ),
        rejected_ids(
            ids::K_IDS_UNREADABLE,
            &[
                "Error: * ID not found in",
                "id was not specified in",
                "Invalid meta.properties version",
                "Exception: && MetaPropertiesEnsemble$Loader.load(",
            ],
        ),
        KnownLine::new(ids::K_IDS_MISSING, Fails)
            .add_text("k-ids-missing")
            .matching(&[
                "No `meta.properties` found in",
                "No readable meta.properties files found",
            ])
            // The same exception follows a file that exists but cannot be read.
            .when(|line| {
                !line.seen.contains(MIXED_OWNERS) && !line.seen.contains(ids::K_IDS_UNREADABLE)
            })
            .needs(IDENTITY_FILES),
        KnownLine::new(ids::K_PARTITION_TWICE, Fails)
            .add_text("k-partition-twice")
            .matching(&["Duplicate log directories for {partition} are found"]),
    ]
}

/// Returns the lines about `metadata.version` and `bootstrap.checkpoint`.
fn bootstrap_lines() -> Vec<KnownLine> {
    vec![
        KnownLine::new(ids::K_METADATA_VERSION, Fails)
            .add_text("k-metadata-version")
            .matching(&["No MetadataVersion with * level {level} && FeatureLevelRecord"])
            .needs(METADATA_FILES),
        KnownLine::new(ids::K_BOOTSTRAP_NO_LEVEL, Fails)
            .add_text("k-bootstrap")
            .matching(&["No FeatureLevelRecord for metadata.version was found"])
            .needs(&["bootstrap.checkpoint"]),
        KnownLine::new(ids::K_BOOTSTRAP_LEVEL, Fails)
            .add_text("k-metadata-version")
            .matching(&["No MetadataVersion with * level {level} && .bootstrap.Bootstrap"])
            .needs(&["bootstrap.checkpoint"]),
        KnownLine::new(ids::K_BOOTSTRAP_DAMAGED, Fails)
            .add_text("k-bootstrap")
            .matching(&[
                "Exception && BootstrapDirectory.read",
                "Unable to read bootstrap metadata from",
            ])
            .needs(&["bootstrap.checkpoint"]),
    ]
}

/// Returns the lines about checkpoint files that the broker cannot read.
fn checkpoint_lines() -> Vec<KnownLine> {
    const UNREADABLE: &[&str] = &[
        "Error while reading checkpoint file {path}",
        "Malformed line in checkpoint file [{path}]",
        "Malformed line in checkpoint file ({path})",
    ];
    vec![
        KnownLine::new(ids::K_HIGH_WATERMARKS_CORRUPT, Fails)
            .add_text("k-checkpoint")
            .matching(UNREADABLE)
            .and("/replication-offset-"),
        KnownLine::new(ids::K_CLEANER_OFFSETS_CORRUPT, Fails)
            .add_text("k-checkpoint")
            .matching(UNREADABLE)
            .and("/cleaner-offset-"),
        KnownLine::of_rule(&rules::EPOCHS_UNREADABLE, Fails)
            .matching(UNREADABLE)
            .and("/leader-epoch-"),
        // The first match wins, so this line for any offset checkpoint follows the specific ones.
        KnownLine::of_rule(&rules::CHECKPOINT_UNREADABLE, Fails)
            .matching(UNREADABLE)
            .and("-offset-checkpoint")
            .sample(samples::KAFKA_PARTITIONS),
        logged_by(&rules::CHECKPOINT_RESET, Harms).needs(CHECKPOINTS),
    ]
}

/// Returns the lines about `partition.metadata` and the files of the metadata log.
fn metadata_lines() -> Vec<KnownLine> {
    vec![
        logged_by(&rules::METADATA_UNREADABLE, Fails).matching(&[
            "Exception: && PartitionMetadataFile.read(",
            "Exception: && PartitionMetadataReadBuffer.read(",
        ]),
        KnownLine::of_rule(&rules::RAFT_QUORUM_UNREADABLE, Fails)
            .matching(&[
                "Error while reading the Quorum status from the file",
                "Exception && StateStore.readStateFromFile(",
            ])
            .needs(METADATA_FILES),
        KnownLine::of_rule(&rules::RAFT_NO_SNAPSHOT, Fails)
            .matching(&["Inconsistent snapshot state: there must be a snapshot"])
            .needs(METADATA_FILES),
        KnownLine::of_rule(&rules::RAFT_TOPIC_ID, Fails)
            .matching(&["InconsistentTopicIdException && __cluster_metadata-0"])
            .needs(METADATA_FILES),
        KnownLine::of_rule(&rules::RAFT_SNAPSHOT_CORRUPT, Fails)
            .matching(&["CorruptRecordException && .maybeLoadSnapshot("])
            .needs(METADATA_FILES),
    ]
}

/// Returns the lines about invalid batches, which differ only in the reason that they give. The
/// first match wins, so a specific reason precedes a general one.
fn invalid_batch_lines() -> Vec<KnownLine> {
    let invalid_batch = |rule: &'static Rule, reason: &str| {
        KnownLine::of_rule(rule, Harms)
            .add_text("k-invalid")
            .matching(&templates_of_rule(&rules::CHECK_SIZE))
            .matching(&["CorruptRecordException && LogSegment.recover("])
            .and(reason)
            .needs(CHECKPOINTS)
    };
    vec![
        invalid_batch(&rules::CHECK_CRC32, "Message is corrupt (stored crc"),
        invalid_batch(&rules::CHECK_CRC32, "LegacyRecord.ensureValid("),
        invalid_batch(&rules::CHECK_CRC32C, "is corrupt (stored crc")
            .sample("13-kafka-later-segments"),
        invalid_batch(&rules::CHECK_OVERHEAD, "Record batch is corrupt (the size"),
        invalid_batch(&rules::CHECK_SIZE, "than * minimum record overhead"),
        invalid_batch(&rules::CHECK_SIZE, "than minimum record overhead"),
        invalid_batch(&rules::CHECK_LARGEST, "exceeds the largest allowable"),
        invalid_batch(&rules::SEGMENT_CUT, "Found invalid messages"),
    ]
}

/// Returns the lines about truncation. The broker logs every truncation in the same words, so the
/// previous line tells the cause. The first match wins, so the conditional lines come first.
fn truncation_lines() -> Vec<KnownLine> {
    let truncation = |rule: &'static Rule| {
        KnownLine::of_rule(rule, Harms)
            .add_text("k-truncated")
            .matching(&templates_of_rule(&rules::LOG_TRUNCATED))
            .needs(CHECKPOINTS)
    };
    vec![
        KnownLine::new(rules::WALK_FROM.id, Context).simulated(&server_log::UNFLUSHED),
        // An incomplete batch is the only damage that the broker truncates without naming it.
        truncation(&rules::CHECK_TORN)
            .when(|line| line.previous == Some(rules::WALK_FROM.id))
            .sample(samples::KAFKA_TORN_TAIL),
        // Without a previous line, the cause is uncertain.
        truncation(&rules::LOG_TRUNCATED)
            .when(|line| line.previous.is_none())
            .add_text("k-perhaps-torn")
            .sample(samples::KAFKA_TORN_TAIL),
        truncation(&rules::LOG_TRUNCATED),
        logged_by(&rules::SEGMENT_EMPTIED, Harms).needs(CHECKPOINTS),
        logged_by(&rules::LOG_START_BEYOND, Harms).needs(CHECKPOINTS),
        KnownLine::of_rule(&rules::LATER_DELETED, Harms)
            .matching(&["Deleting segments as part of log recovery"])
            .sample("13-kafka-later-segments"),
    ]
}

/// Returns the lines about exceptions that end the loading of a partition.
fn loading_lines() -> Vec<KnownLine> {
    let fatal_exception =
        |rule, patterns: &[&str]| KnownLine::of_rule(rule, Fails).matching(patterns);
    vec![
        fatal_exception(&rules::DIR_NAME, &["'{partition}' is not in the form of"]),
        fatal_exception(
            &rules::FILE_NAME,
            &["NumberFormatException && .offsetFromFile"],
        ),
        fatal_exception(
            &rules::CORRUPT_UNCAUGHT,
            &[
                // The first two wordings also capture the file, if the exception names one.
                "CorruptRecordException: * in file {path} && during logs loading",
                "CorruptRecordException: * in file {path} && .readNextOffset(",
                "CorruptRecordException && during logs loading",
                "CorruptRecordException && .readNextOffset(",
            ],
        ),
        fatal_exception(
            &rules::TXN_INDEX_VERSION,
            &["Unexpected aborted transaction version * index {path},"],
        ),
        fatal_exception(
            &rules::SPLIT_IMPOSSIBLE,
            &["Split operation is only permitted for segments with overflow"],
        ),
        fatal_exception(
            &rules::MARKER_FENCED,
            &["ProducerFencedException && during logs loading"],
        ),
        fatal_exception(
            &rules::INDEX_REFUSED,
            &["Corrupt index found, index file ({path}) && during logs loading"],
        ),
    ]
}

/// Returns the lines that do not stop the broker: rebuilt files, an unclean shutdown, stray
/// partitions and corrupt batches that a fetch finds.
fn nonfatal_lines() -> Vec<KnownLine> {
    vec![
        KnownLine::of_rule(&rules::INDEX_CORRUPT, Harmless)
            .add_text("k-index-after-crash")
            .matching(&["Found a corrupted index file"]),
        KnownLine::of_rule(&rules::INDEX_MISSING, Harmless)
            .simulated(&server_log::INDEX_MISSING)
            .sample(samples::KAFKA_INDEX_LOST),
        logged_by(&rules::INDEX_ORPHAN, Harmless),
        KnownLine::of_rule(&rules::SNAPSHOT_BAD, Harmless)
            .matching(&["Failed to load producer snapshot from"]),
        KnownLine::of_rule(&rules::FLAG_ABSENT, Harmless)
            .matching(&["since no clean shutdown file was found"])
            .sample("12-kafka-recovery-point"),
        KnownLine::new(ids::K_STRAYS, Harms)
            .add_text("k-stray")
            .matching(&[
                "Log for partition {partition} is marked as stray",
                "Found stray log dir",
            ]),
        KnownLine::new(ids::K_CHECKSUM, Harms)
            .add_text("k-corrupt-read")
            .matching(&[
                "CorruptRecordException: * in topic partition {partition}",
                "CorruptRecordException: * in file {path}",
                "CorruptRecordException && .ReplicaManager",
            ])
            .sample(samples::KAFKA_CLEAN_DAMAGED),
    ]
}

/// Returns the lines that show no cause: the consequences of an earlier failure, and network or
/// controller noise. They come last in the catalog, so that a line with a cause matches first.
fn symptom_lines() -> Vec<KnownLine> {
    vec![
        KnownLine::new(UNKNOWN, Symptom)
            .add_text("k-offline")
            .matching(&[
                "Shutdown broker because",
                "is already offline due to a previous IO exception",
                "Stopping serving * in dir",
                "No readable meta.properties files found",
            ]),
        KnownLine::new(OTHER, Context).matching(&["Failed atomic move of"]),
        KnownLine::new(OTHER, Harmless)
            .add_text("network")
            .matching(&[
                "could not be established. * may not be available",
                "IOException: Connection to",
                "NotControllerException",
                "OutOfOrderSequenceException && Error processing append",
                "channel manager timed out before sending the request",
                "NotLeaderOrFollowerException",
                "Exceptionally slow controller event",
                "controller event queue overloaded",
                "cannot become follower since the new leader",
            ]),
    ]
}
