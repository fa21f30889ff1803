//! The harmless lines, and the names that show the broker.

use storescope_model::server_log::catalog::Impact::{Context, Harmless, Name, Waits};
use storescope_model::server_log::catalog::{KnownLine, OTHER};
use storescope_model::server_log::host::note;

/// The id of the line with which a follower begins to wait for a new leader.
const FENCED: &str = "k-fenced";

/// Returns the warnings whose exception the broker handles. They precede the errors of the host.
pub(super) fn handled_errors() -> Vec<KnownLine> {
    vec![Context.line().matching(&[
        "Failed atomic move of * retrying with a non-atomic move",
        "This is ok if the topic/partition is being deleted && NoSuchFileException",
        "This is ok if the topic/partition is being deleted && (No such file",
        "Failed to flush directory && NoSuchFileException",
        "Will continue connection to Zookeeper server without SASL",
        "Stopped loading records from * because the partition is not online or is no longer",
    ])]
}

/// Returns the warnings with which the broker reports its normal work.
pub(super) fn lines() -> Vec<KnownLine> {
    let harmless = |text| Harmless.text(text).id(OTHER);
    vec![
        note("k-topic-differs").matching(&[
            "INCONSISTENT_TOPIC_ID",
            "Received UNKNOWN_TOPIC_* from the leader",
        ]),
        note("k-formatted").matching(&["is already formatted. Use --ignore-formatted"]),
        note("closed").matching(&["] Node # disconnected."]),
        Context
            .line()
            .id(FENCED)
            .matching(&["Partition {partition} has an older epoch (#) than the current leader"]),
        note("k-leader-change")
            .matching(&["Partition {partition} marked as failed"])
            .when(|line| line.previous == Some(FENCED)),
        Waits
            .text("k-fetch-paused")
            .cure("k-leader-change")
            .matching(&["Partition * marked as failed"]),
        note("k-leader-change").matching(&[
            "Performing controller activation",
            "to exist, but it was missing. Creating",
            "Received a PartitionLeaderEpoch assignment for an epoch",
            "Ignoring LeaderAndIsr request from controller",
            "Based on # leader epoch, leader replied with",
            "is on protocol version where leader epoch is not considered",
            "caused truncation of conflicting entries",
            "Non-monotonic update of high watermark",
            "which is smaller than last written epoch",
            "This error may be returned transiently when the partition is being created",
        ]),
        note("signal").matching(&["Terminating process due to signal"]),
        note("k-shutdown").cure("stopped").matching(&[
            "[KafkaServer id=#] shutting down",
            "[BrokerServer id=#] shutting down",
            "[Kafka Server #], shutting down",
        ]),
        note("k-new-directory").matching(&[
            "No meta.properties file under dir",
            "No checkpointed highwatermark is found for partition",
        ]),
        harmless("notice").matching(&[
            "Failed to write to checkpoint file * This is ok if",
            "while it already exists and is active with size 0",
            "Newly rolled segment file * already exists",
            "Empty active segment at * was deleted and recreated",
            "will not be persisted to the partition metadata file",
            "Clearing leader epoch cache after unexpected append",
            "Ignoring the call as the remote log storage is disabled",
            "since remote storage is not enabled",
            "Resetting first dirty offset of",
            "Attempting to close NetworkClient that has already been closed",
        ]),
        harmless("setting-notice").generic().matching(&[
            "is deprecated and will be removed in Kafka",
            "must be >= 1 starting from Kafka",
            "Cannot use more than 2G of cleaner buffer space",
            "is only supported for testing",
            "You set the environment variable ALLOW_PLAINTEXT_LISTENER",
            "has been configured with a PLAINTEXT listener",
            "Property # is not valid",
            "support metrics collection feature",
            "was supplied but isn't a known config",
            "were supplied but are not used yet",
        ]),
    ]
}

/// Returns the names of clients, loggers and scripts.
pub(super) fn names() -> Vec<KnownLine> {
    vec![Name.line().distinctive().matching(&[
        "[Consumer clientId=",
        "[Producer clientId=",
        "[AdminClient clientId=",
        "rdkafka#",
        "librdkafka",
        "KafkaJS",
        "KafkaError",
        "[Sarama]",
        "client/metadata",
        "kafka message:",
        "[thrd:",
        "[KafkaApi-",
        "[RaftManager",
        "[GroupCoordinator",
        "[QuorumController",
        "[BrokerServer",
        "[KafkaServer",
        "[ReplicaManager",
        "[Controller id=",
        "Confluent.Kafka",
        "state.change.logger",
        "ReplicaFetcher",
        "io.confluent.admin.utils",
        "cimpl.KafkaException",
        "kafka server: ",
        "kafka-server-start",
        "kafka-run-class",
        "kafkaServer-gc.log",
        "Bitnami kafka container",
    ])]
}

/// The default ports and the terms that suggest this broker, in an error that names none.
pub(super) const TERMS: &[&str] = &[
    ":9092",
    ":9093",
    ":9094",
    ":19092",
    ":29092",
    "KRaft",
    "zookeeper.ClientCnxn",
    "zookeeper.client.",
    "Local: && Topic",
    "Produce to topic",
    "ProduceRequest",
    "FetchRequest",
    "In-sync replicas",
    "MessageSet",
    "meta.properties",
    "server.properties",
    "log.dirs",
    "__consumer_offsets",
    "Group coordinator",
    "bootstrap.servers",
    "advertised.listeners",
    "Topic && Partition",
    "Broker && Partition",
    "Offset && Partition",
    "Broker && Leader",
    "Broker: && Topic",
    "message.max.bytes",
    "Confluent",
    "Strimzi",
];
