//! The lines about settings, identities, checkpoints and the recovery of partitions.

use super::{CHECKPOINTS, METADATA_FILES};
use crate::startup::server_log::{self, templates_of_rule};
use crate::{ids, rules};
use storescope_model::Rule;
use storescope_model::finding::MIXED_OWNERS;
use storescope_model::ids::samples;
use storescope_model::server_log::catalog::Impact::{Context, Fails, Harmless, Harms};
use storescope_model::server_log::catalog::KnownLine;
use storescope_model::server_log::host::{host_error, note};

const CONFIG_FILES: &[&str] = &["server.properties"];
const IDENTITY_FILES: &[&str] = &["meta.properties", "server.properties"];

/// Returns the lines that look like a general error of the host, but have a more specific cause.
pub(super) fn apparent_host_errors() -> Vec<KnownLine> {
    vec![
        host_error("k-huge-request")
            .matching(&["OutOfMemoryError: Java heap && NetworkReceive.readFrom"]),
        host_error("windows-sync")
            .matching(&["AccessDeniedException && sun.nio.fs.Windows && Utils.flushDir("]),
        host_error("k-rename-refused").matching(&["AccessDeniedException: /* -> *-delete"]),
    ]
}

pub(super) fn lines() -> Vec<KnownLine> {
    let groups = [
        directory_lines(),
        image_lines(),
        setting_lines(),
        identity_lines(),
        version_lines(),
        checkpoint_lines(),
        metadata_file_lines(),
        invalid_batch_lines(),
        truncation_lines(),
        loading_lines(),
        rebuilt_file_lines(),
    ];
    groups.into_iter().flatten().collect()
}

/// Adds the wordings that the simulation prints when `rule` applies, and the rule's texts.
fn logged_by(line: KnownLine, rule: &'static Rule) -> KnownLine {
    line.rule(rule).matching(&templates_of_rule(rule))
}

/// Returns the lines about a log directory that the broker cannot use, and about a signal.
fn directory_lines() -> Vec<KnownLine> {
    vec![
        host_error("permission").id(MIXED_OWNERS).matching(&[
            "IOException: Could not read file {path}",
            "IOException: {path} is not a readable log directory",
            "Command [/usr/local/bin/dub path * writable] FAILED",
        ]),
        Fails
            .text("lock")
            .id(ids::K_LOCK_HELD)
            .cure("lock")
            .needs(&[".lock"])
            .matching(&[
                "Failed to acquire lock on file .lock",
                "Unable to lock the metadata log dir",
            ]),
        Fails
            .text("k-no-directory")
            .cure("k-no-directory")
            .needs(CONFIG_FILES)
            .matching(&[
                "Failed to create or validate data directory",
                "Failed to create data directory",
                "Shutdown broker because none of the specified log dirs",
            ]),
        Fails
            .text("interrupted")
            .id(storescope_model::ids::RECOVERY_INTERRUPTED)
            .cure("interrupted")
            .matching(&["Kafka server is still starting up, cannot shut down"]),
    ]
}

/// Returns the lines with which the scripts of container images and the storage tool give up.
fn image_lines() -> Vec<KnownLine> {
    vec![
        Fails
            .text("k-environment")
            .cure("setting")
            .distinctive()
            .matching(&[
                "missing mandatory config: KAFKA_",
                "No listener or advertised hostname configuration provided",
                "Missing environment variable KAFKA_",
                "environment variable \"KAFKA_*\" is not set",
                "dub ensure* FAILED",
                "CLUSTER_ID is required",
                "does not configure a secure listener",
                "Kafka haven't been configured to work in either",
                "KRaft mode requires an unique node.id",
                "ERROR ==> * KAFKA_",
                "KRaft requires KAFKA_",
                "you must mount your kafka.keystore",
                "KAFKA_* unbound variable",
                "is not supported on a KRaft controller",
                "you must specify one of the following: --standalone",
            ]),
        Fails
            .text("k-service-variable")
            .cure("k-service-variable")
            .matching(&[
                "port is deprecated. Please use KAFKA_ADVERTISED_LISTENERS",
                "Invalid value tcp://* for configuration",
                "For input string: \"tcp:// && kafka",
            ]),
    ]
}

/// Returns the lines about settings that the broker rejects.
fn setting_lines() -> Vec<KnownLine> {
    let setting = |id| Fails.text(id).cure("setting").needs(CONFIG_FILES);
    vec![
        // Backslashes in a log are read as slashes.
        setting(storescope_model::ids::SETTING_ESCAPE)
            .generic()
            .matching(&["Malformed /uxxxx encoding"]),
        setting(storescope_model::ids::SETTING_INVALID)
            .add_text("setting-value")
            .matching(&[
                "ConfigException: Invalid value {value} for configuration {key}:",
                "ConfigException: Invalid configuration value for {key}",
                "Cannot set * above -1",
                "Log cleaner threads should be at least",
                "Log cleaner threads cannot be",
                "Invalid max index size",
                "Duplicate log directory found",
            ]),
        Fails
            .text("k-voters")
            .id(ids::K_VOTERS_CHANGED)
            .cure("k-voters")
            .needs(&["__cluster_metadata-0", "server.properties"])
            .matching(&["Configured voter set: * is different from"]),
        setting("k-listeners")
            .id(storescope_model::ids::SETTING_UNMET)
            .matching(&[
                "No security protocol defined for listener",
                "Error creating broker listeners from",
                "advertised.listeners cannot use the nonroutable",
                "inter.broker.listener.name must be a listener name",
                "Each listener must have a different",
                "advertised.listeners listener names must be",
                "controller.listener.names must",
                "There must be at least one advertised listener",
                "advertised.listeners # must not contain",
                "No enum constant * SecurityProtocol",
                "Unable to parse * to a broker endpoint",
            ]),
        setting("k-security").cure("security").generic().matching(&[
            "Failed to load SSL keystore",
            "Failed to load PEM SSL keystore",
            "Invalid PEM keystore configs",
            "Keystore was tampered with",
            "UnrecoverableKeyException",
            "Exception && ConfigFile$Spi",
            "Exception && JaasUtils.isZk",
            ".jks (No such file",
            "NoSuchFileException: *.jks",
            "A client SSLEngine created with the provided settings",
            "keystore password was incorrect",
            "entry in the JAAS configuration",
            "javax.security.auth.login.LoginException",
            "Exception && ChannelBuilder.configure( && kafka.server.",
            "No serviceName defined in either JAAS or Kafka config",
        ]),
        // This line for any exception in `KafkaConfig` comes last.
        setting(storescope_model::ids::SETTING_UNMET).matching(&[
            "Exception: && KafkaConfig.validateValues(",
            "Exception: && KafkaConfig.<init>(",
            "kafka.common.config.ConfigException",
            "ConfigException: Missing required configuration",
            "KAFKA_* is required. && dub",
            "does not appear to be a valid UUID && Cluster ID",
            "The kafka configuration file appears to be for a legacy cluster",
            "ClassNotFoundException: kafka.security.auth",
            "NoClassDefFoundError && AclAuthorizer",
            "Found unexpected metadata location in data directory",
            "Should not have ZK migrations enabled",
            "IllegalArgumentException: requirement failed && fatal exception (kafka.Kafka$",
        ]),
    ]
}

/// Returns the lines about a missing, invalid or conflicting `meta.properties`, and about
/// duplicate partitions.
fn identity_lines() -> Vec<KnownLine> {
    let rejected = |id, cure| Fails.text(id).cure(cure).needs(IDENTITY_FILES);
    vec![
        rejected(ids::K_IDS_NODE, "k-ids-node").matching(&[
            "Stored node id * doesn't match previous node id",
            "doesn't match stored node.id",
            "doesn't match stored broker.id",
            "InconsistentBrokerIdException",
            "doesn't match stored brokerId",
            "InconsistentNodeIdException",
        ]),
        rejected(ids::K_OTHER_CLUSTER, "k-other-cluster").matching(&[
            "Invalid cluster.id in:",
            "doesn't match stored clusterId",
            "InconsistentClusterIdException",
            "The clusterId in the request does not match",
            "INCONSISTENT_CLUSTER_ID",
            "InconsistentBrokerMetadataException",
        ]),
        rejected(super::LINE_DIRECTORY_COPIED, "recover")
            .matching(&["Duplicate directory ID * found"]),
        rejected(super::LINE_OTHER_MODE, "k-zookeeper-directory").matching(&[
            "Found unexpected version in * ZK-based brokers",
            "Expected version 1, but got version 0",
        ]),
        Fails
            .text("k-no-topic-id")
            .cure("k-no-topic-id")
            .matching(&["does not have a topic ID, which is not allowed when running in KRaft"]),
        rejected(ids::K_IDS_UNREADABLE, "recover")
            .inferred()
            .matching(&[
                "Error: # ID not found in",
                "id was not specified in",
                "Invalid meta.properties version",
                "IllegalArgumentException && BrokerMetadataCheckpoint.read(",
                "Exception: && MetaPropertiesEnsemble$Loader.load(",
            ]),
        rejected(ids::K_IDS_MISSING, "k-ids-missing")
            .matching(&[
                "No `meta.properties` found in",
                "No readable meta.properties files found",
            ])
            // The same exception follows a file that exists but cannot be read.
            .when(|line| !line.is_after_host_error && !line.seen.contains(ids::K_IDS_UNREADABLE)),
        Fails
            .text(ids::K_PARTITION_TWICE)
            .cure("recover")
            .matching(&[
                "Duplicate log directories for {partition} are found",
                "Duplicate log directories found",
            ]),
    ]
}

/// Returns the lines about `metadata.version` and `bootstrap.checkpoint`.
fn version_lines() -> Vec<KnownLine> {
    const BOOTSTRAP: &[&str] = &["bootstrap.checkpoint"];
    const UNKNOWN_LEVEL: &[&str] = &[
        "No MetadataVersion with * level {level}",
        "No MetadataVersion with metadata version {level}",
    ];
    let version = |id| {
        Fails
            .text("k-metadata-version")
            .id(id)
            .cure("k-metadata-version")
    };
    let damaged = |id| {
        Fails
            .text("k-bootstrap")
            .inferred()
            .id(id)
            .cure("recover")
            .needs(BOOTSTRAP)
    };
    vec![
        version(ids::K_METADATA_VERSION)
            .matching(UNKNOWN_LEVEL)
            .and("FeatureLevelRecord")
            .needs(METADATA_FILES),
        damaged(ids::K_BOOTSTRAP_NO_LEVEL)
            .matching(&["No FeatureLevelRecord for metadata.version was found"]),
        version(ids::K_BOOTSTRAP_LEVEL)
            .matching(UNKNOWN_LEVEL)
            .and(".bootstrap.Bootstrap")
            .needs(BOOTSTRAP),
        version(ids::K_METADATA_VERSION)
            .matching(UNKNOWN_LEVEL)
            .needs(METADATA_FILES)
            .matching(&[
                "Tried to apply FeatureLevelRecord",
                "because the controller returned error UNSUPPORTED_VERSION",
                "Unknown metadata id",
            ]),
        damaged(ids::K_BOOTSTRAP_DAMAGED).matching(&[
            "Exception && BootstrapDirectory.read",
            "Unable to read bootstrap metadata from",
        ]),
    ]
}

/// Returns the lines about checkpoint files that the broker cannot read.
fn checkpoint_lines() -> Vec<KnownLine> {
    let unreadable = |file| {
        let line = Fails
            .text("k-checkpoint")
            .inferred()
            .cure("repair")
            .matching(&[
                "Error while reading checkpoint file {path}",
                "Malformed line in checkpoint file [{path}]",
                "Malformed line in checkpoint file ({path})",
                "Unrecognized version * checkpoint file ({path})",
                "entries in checkpoint file ({path})",
            ]);
        line.and(file)
    };
    vec![
        unreadable("/replication-offset-").id(ids::K_HIGH_WATERMARKS_CORRUPT),
        unreadable("/cleaner-offset-").id(ids::K_CLEANER_OFFSETS_CORRUPT),
        unreadable("/leader-epoch-").id(rules::EPOCHS_UNREADABLE.id),
        // This line for any other checkpoint follows the specific ones.
        unreadable("checkpoint")
            .id(rules::CHECKPOINT_UNREADABLE.id)
            .matching(&[
                "Malformed line in * checkpoint file",
                "NumberFormatException && OffsetCheckpoint.read(",
                "Expected # entries but found only && Checkpoint",
            ])
            .sample(samples::KAFKA_PARTITIONS),
        logged_by(Harms.text("k-checkpoint-reset"), &rules::CHECKPOINT_RESET)
            .cure("check")
            .with_host_error("host-not-damage")
            .needs(CHECKPOINTS),
    ]
}

/// Returns the lines about `partition.metadata` and the files of the metadata log.
fn metadata_file_lines() -> Vec<KnownLine> {
    let metadata = |rule| {
        Fails
            .text("k-metadata-file")
            .inferred()
            .rule(rule)
            .cure("k-metadata")
            .needs(METADATA_FILES)
    };
    vec![
        logged_by(
            Fails.text("damaged-file").inferred(),
            &rules::METADATA_UNREADABLE,
        )
        .cure("repair")
        .matching(&[
            "Exception: && PartitionMetadataFile.read(",
            "Exception: && PartitionMetadataReadBuffer.read(",
        ]),
        metadata(&rules::RAFT_QUORUM_UNREADABLE).matching(&[
            "Error while reading the Quorum status from the file",
            "Exception && StateStore.readStateFromFile(",
        ]),
        metadata(&rules::RAFT_NO_SNAPSHOT).matching(&[
            "Inconsistent snapshot state: there must be a snapshot",
            "Snapshot expected since next offset of",
        ]),
        metadata(&rules::RAFT_TOPIC_ID)
            .matching(&["InconsistentTopicIdException && __cluster_metadata-0"]),
        metadata(&rules::RAFT_SNAPSHOT_CORRUPT)
            .matching(&["CorruptRecordException && .maybeLoadSnapshot("]),
    ]
}

/// Returns the lines about invalid batches, which differ only in the reason that they give. A
/// specific reason precedes a general one.
fn invalid_batch_lines() -> Vec<KnownLine> {
    let invalid_batch = |rule: &'static Rule, reason: &str| {
        Harms
            .text("k-invalid")
            .rule(rule)
            .cure("salvage")
            .matching(&templates_of_rule(&rules::CHECK_SIZE))
            .matching(&[
                "Found invalid messages in log segment {path}",
                "CorruptRecordException && LogSegment.recover(",
            ])
            .and(reason)
            .needs(CHECKPOINTS)
    };
    vec![
        invalid_batch(&rules::CHECK_CRC32, "Message is corrupt (stored crc"),
        invalid_batch(&rules::CHECK_CRC32, "LegacyRecord.ensureValid("),
        invalid_batch(&rules::CHECK_CRC32C, "is corrupt (stored crc")
            .sample("13-kafka-later-segments"),
        invalid_batch(&rules::CHECK_OVERHEAD, "Record batch is corrupt (the size"),
        invalid_batch(&rules::CHECK_SIZE, "than # minimum record overhead"),
        invalid_batch(&rules::CHECK_LARGEST, "exceeds the largest allowable"),
        invalid_batch(&rules::SEGMENT_CUT, "Found invalid messages"),
    ]
}

/// Returns the lines about truncation. The broker logs every truncation in the same words, so the
/// previous line tells the cause. The conditional lines come first.
fn truncation_lines() -> Vec<KnownLine> {
    let loss = |text| Harms.text(text).cure("salvage").needs(CHECKPOINTS);
    let truncation = |rule: &'static Rule| {
        loss("k-truncated")
            .id(rule.id)
            .matching(&templates_of_rule(&rules::LOG_TRUNCATED))
    };
    vec![
        Context
            .line()
            .id(rules::WALK_FROM.id)
            .simulated(&server_log::UNFLUSHED),
        // An incomplete batch is the only damage that the broker truncates without naming it.
        truncation(&rules::CHECK_TORN)
            .rule(&rules::CHECK_TORN)
            .when(|line| line.previous == Some(rules::WALK_FROM.id))
            .sample(samples::KAFKA_TORN_TAIL),
        // Without a previous line, the cause is uncertain.
        truncation(&rules::LOG_TRUNCATED)
            .when(|line| line.previous.is_none())
            .add_text("k-perhaps-torn")
            .sample(samples::KAFKA_TORN_TAIL),
        truncation(&rules::LOG_TRUNCATED),
        // Current releases log this for any `IOException` too.
        loss("k-emptied")
            .id(rules::SEGMENT_EMPTIED.id)
            .matching(&templates_of_rule(&rules::SEGMENT_EMPTIED))
            .with_host_error("k-emptied-by-host"),
        logged_by(loss("k-segments-deleted"), &rules::LOG_START_BEYOND),
        loss("k-segments-deleted")
            .rule(&rules::LATER_DELETED)
            .matching(&["Deleting segments as part of log recovery"])
            .sample("13-kafka-later-segments"),
    ]
}

/// Returns the lines about exceptions that end the loading of a partition.
fn loading_lines() -> Vec<KnownLine> {
    let damaged = |rule| {
        Fails
            .text("damaged-file")
            .inferred()
            .rule(rule)
            .cure("repair")
    };
    let foreign = |rule| Fails.text("foreign-file").rule(rule).cure("foreign-file");
    vec![
        foreign(&rules::DIR_NAME).matching(&[
            "'{partition}' is not in the form of topic",
            "Exception && .parseTopicPartitionName(",
        ]),
        foreign(&rules::FILE_NAME).matching(&[
            "NumberFormatException && .offsetFromFile",
            "NumberFormatException && .loadSegment",
        ]),
        damaged(&rules::CORRUPT_UNCAUGHT).matching(&[
            // The first two wordings also capture the file, if the exception names one.
            "CorruptRecordException: * in file {path} && during logs loading",
            "CorruptRecordException: * in file {path} && .readNextOffset(",
            "CorruptRecordException && during logs loading",
            "CorruptRecordException && .readNextOffset(",
        ]),
        damaged(&rules::TXN_INDEX_VERSION)
            .matching(&["Unexpected aborted transaction version * index {path},"]),
        damaged(&rules::SPLIT_IMPOSSIBLE)
            .matching(&["Split operation is only permitted for segments with overflow"]),
        damaged(&rules::MARKER_FENCED)
            .matching(&["ProducerFencedException && during logs loading"]),
        damaged(&rules::INDEX_REFUSED)
            .matching(&["Corrupt index found, index file ({path}) && during logs loading"]),
    ]
}

/// Returns the lines about files that the broker rebuilds, and about an unclean shutdown.
fn rebuilt_file_lines() -> Vec<KnownLine> {
    vec![
        note("k-index-rebuilt")
            .rule(&rules::INDEX_CORRUPT)
            .add_text("k-index-after-crash")
            .matching(&[
                "Found a corrupted index file",
                "Found an corrupted index file",
            ]),
        note("k-index-rebuilt")
            .rule(&rules::INDEX_MISSING)
            .simulated(&server_log::INDEX_MISSING)
            .matching(&["Offset index file * does not exist"])
            .sample(samples::KAFKA_INDEX_LOST),
        logged_by(Harmless.line(), &rules::INDEX_ORPHAN),
        Harmless.line().rule(&rules::SNAPSHOT_BAD).matching(&[
            "Failed to load producer snapshot from",
            "Snapshot contained an unknown file version",
            "Snapshot failed schema validation",
            "Snapshot is corrupt (CRC is no longer valid)",
        ]),
        Harmless
            .line()
            .rule(&rules::FLAG_ABSENT)
            .matching(&["since no clean shutdown file was found"])
            .sample("12-kafka-recovery-point"),
    ]
}
