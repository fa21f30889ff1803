//! The broker code that each section describes, in the first version of its essay.

use super::essay::{Essay, Section};

const STORE: &str = "store/src/main/java/org/apache/rocketmq/store";
const MESSAGE: &str = "common/src/main/java/org/apache/rocketmq/common/message";
const CLIENT: &str = "client/src/main/java/org/apache/rocketmq/client/impl/consumer";
const LOG: &str = "core/src/main/scala/kafka/log";
const SERVER: &str = "core/src/main/scala/kafka/server";
const STORAGE: &str = "storage/src/main/java/org/apache/kafka/storage/internals/log";
const CONSUMER: &str = "clients/src/main/java/org/apache/kafka/clients/consumer/internals";

/// Each section with a folder, a file, and a method or an inner class.
#[rustfmt::skip]
const SOURCES: [(&str, &str, &str, &str); 20] = [
    ("flush", STORE, "CommitLog.java", "FlushRealTimeService"),
    ("queues", STORE, "ConsumeQueue.java", "putMessagePositionInfo"),
    ("dispatch", STORE, "DefaultMessageStore.java", "ReputMessageService"),
    ("abort", STORE, "CommitLog.java", "recoverNormally"),
    ("checkpoint", STORE, "CommitLog.java", "isMappedFileMatchedRecover"),
    ("scan", STORE, "CommitLog.java", "checkMessageAndReturnSize"),
    ("unscanned", MESSAGE, "MessageDecoder.java", "decode"),
    ("replay", STORE, "DefaultMessageStore.java", "start"),
    ("resume", STORE, "DefaultMessageStore.java", "getMessage"),
    ("retention", STORE, "DefaultMessageStore.java", "CleanCommitLogService"),
    ("broadcast", CLIENT, "RebalancePushImpl.java", "computePullFromWhereWithException"),
    ("rocketmq-all", STORE, "CommitLog.java", "recoverAbnormally"),
    ("segments", LOG, "UnifiedLog.scala", "roll"),
    ("marker", LOG, "LogManager.scala", "loadLogs"),
    ("recovery-point", LOG, "LogLoader.scala", "recoverLog"),
    ("checksum", STORAGE, "LogSegment.java", "recover"),
    ("hidden", CONSUMER, "CompletedFetch.java", "maybeEnsureValid"),
    ("kafka-resume", CONSUMER, "SubscriptionState.java", "maybeCompleteValidation"),
    ("replicas", SERVER, "AbstractFetcherThread.scala", "getOffsetTruncationState"),
    ("kafka-all", LOG, "LogLoader.scala", "load"),
];

/// Returns the name of a section's code, such as `LogLoader.load`, and the address of its file.
pub(crate) fn source_of(section: &Section) -> Option<(String, String)> {
    let (_, folder, file, member) = SOURCES.into_iter().find(|row| row.0 == section.id)?;
    let (project, version) = (section.essay.id(), section.essay.versions().first()?);
    let tag = match section.essay {
        Essay::RocketMq => format!("rocketmq-all-{version}"),
        Essay::Kafka => (*version).to_owned(),
    };
    let (class, _) = file.split_once('.')?;
    let address = format!("https://github.com/apache/{project}/blob/{tag}/{folder}/{file}");
    Some((format!("{class}.{member}"), address))
}
