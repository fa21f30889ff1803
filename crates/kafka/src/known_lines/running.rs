//! The lines about the metadata log, replication, compaction and corrupt batches.

use super::{CHECKPOINTS, METADATA_FILES};
use crate::ids;
use storescope_model::ids::samples;
use storescope_model::server_log::catalog::Impact::{Context, Degrades, Fails, Harms, Waits};
use storescope_model::server_log::catalog::{KnownLine, LineContext};
use storescope_model::server_log::host::{note, unrelated};

/// The id of the line with which a follower announces a truncation.
const TRUNCATING: &str = "k-truncating";

const REGISTRATION_FAILS: &[&str] = &[
    "unable to register with the controller quorum",
    "Received a fatal error while waiting for the controller to acknowledge",
    "Received a fatal error while waiting for the broker to catch up",
    "CancellationException && BrokerLifecycleManager",
];

pub(super) fn lines() -> Vec<KnownLine> {
    let groups = [
        metadata_lines(),
        replica_lines(),
        election_lines(),
        fetch_offset_lines(),
        corruption_lines(),
        segment_lines(),
        cluster_lines(),
    ];
    groups.into_iter().flatten().collect()
}

/// Returns the lines about a metadata log that cannot be replayed, or that has lost records.
fn metadata_lines() -> Vec<KnownLine> {
    let metadata = |text| Fails.text(text).cure("k-metadata").needs(METADATA_FILES);
    vec![
        metadata("k-metadata-replay").inferred().matching(&[
            "Error loading metadata log record from offset {offset}",
            "Error loading metadata log record",
            "Error replaying metadata log record",
            "Unable to apply * record at offset {offset} on standby controller",
            "Unable to apply * record on standby controller",
            "Unable to apply * record * from snapshot",
            "Unhandled fault in MetadataLoader#handleCommit",
            "Unhandled fault in MetadataLoader#handleLoadSnapshot",
            "Error generating new metadata image from",
            "did not match the current broker epoch",
            "Encountered #TransactionRecord",
            "CorruptRecordException && .raft.internals.Records",
        ]),
        metadata("k-metadata-diverged").matching(&[
            "The leader requested truncation to offset * below the current high watermark",
            "Attempt to truncate to offset * below the current high watermark",
            "Log doesn't have a last fetch epoch and there is a snapshot",
            "which is inconsistent with current leader",
            "Cannot transition to Follower with leader",
        ]),
        Degrades
            .text("k-voter-behind")
            .cure("k-metadata")
            .needs(METADATA_FILES)
            .matching(&["Detected non-monotonic update of fetch offset from nodeId"]),
        Harms
            .text("k-stray")
            .id(ids::K_STRAYS)
            .cure("k-stray")
            .matching(&[
                "Log for partition {partition} is marked as stray",
                "Found stray log dir",
                "marked stray and renamed to",
                "Loaded stray log",
            ]),
        Degrades.text("k-topic-id").cure("k-topic-id").matching(&[
            "Tried to assign topic ID * to log for topic partition {partition},",
            "Tried to record topic ID * but had already recorded",
            "does not match the topic ID for partition {partition}",
            "does not match the topic ID provided in the request",
            "InconsistentTopicIdException",
            "The log's topic ID did not match",
        ]),
    ]
}

/// Returns the lines about replicas that truncate or diverge.
fn replica_lines() -> Vec<KnownLine> {
    const WATERMARK_FALLS: &[&str] = &[
        "Non-monotonic update of high watermark from (offset={from}, * to (offset={offset},",
        "Non-monotonic update of high watermark",
    ];
    let committed = || {
        Harms
            .text("k-committed-truncated")
            .cure("replicas")
            .needs(CHECKPOINTS)
    };
    vec![
        Context
            .line()
            .id(TRUNCATING)
            .matching(&["dir=*] Truncating to offset"]),
        committed()
            .matching(&["Truncating {partition} to offset {offset} below high watermark {from}"]),
        // The high watermark also falls without a truncation, when a new leader lags behind in it.
        committed()
            .matching(WATERMARK_FALLS)
            .when(|line| line.previous == Some(TRUNCATING)),
        Degrades
            .text("k-watermark-fell")
            .cure("replicas")
            .matching(WATERMARK_FALLS)
            .when(|line| !line.has_info_lines),
        Fails.text("k-follower-ahead").cure("replicas").matching(&[
            "log truncation is not allowed for partition {partition}",
            "log truncation is not allowed for",
        ]),
        Degrades.text("k-diverged").cure("replicas").matching(&[
            "Offset mismatch for partition {partition}:",
            "Unexpected offset in append to {partition}.",
            "Out of order offsets found in append to {partition}:",
            "UnexpectedAppendOffsetException",
            "OffsetsOutOfOrderException",
            "Cannot increment the log start offset to * of partition {partition} since",
            "High watermark # update exceeds current log end offset",
            "Received invalid partition leader epoch entry",
            "Append from Raft leader did not set the batch epoch correctly",
        ]),
    ]
}

/// Returns the lines about unclean elections. The controller also calls a change unclean if the
/// partition gets no leader, an eligible leader, or one that a reassignment has just added.
fn election_lines() -> Vec<KnownLine> {
    const CHANGE: &[&str] = &["UNCLEAN partition change for {partition}"];
    let unclean = || Harms.text("k-unclean-election").cure("replicas");
    vec![
        note("k-leader-returns")
            .matching(CHANGE)
            .and("leader: -1 -> {leader}, * lastKnownElr: [{last}] ->")
            .when(|line| {
                line.number("leader")
                    .is_some_and(|leader| line.number("last") == Some(leader))
            }),
        unclean().matching(CHANGE).and("RECOVERED -> RECOVERING"),
        note("k-leader-change").matching(&[
            "UNCLEAN partition change for && leader: # -> -1,",
            "UNCLEAN partition change for && , elr: [",
            "UNCLEAN partition change for && addingReplicas: [#] -> []",
        ]),
        unclean().matching(CHANGE).matching(&[
            "There's potential data loss",
            "Triggering unclean leader election for offline partition {partition}",
        ]),
    ]
}

/// Returns the lines about a fetch offset that the leader does not have. A follower that moves back
/// truncates its records, and one that moves forward has only missed what retention deleted.
fn fetch_offset_lines() -> Vec<KnownLine> {
    const RESET: &[&str] = &[
        "Current offset {from} for partition {partition} is out of range* Reset fetch offset to {offset}",
        "Current offset {from} for partition * out of range; reset offset to {offset}",
    ];
    fn moves_back(line: &LineContext<'_>) -> Option<bool> {
        Some(line.number("offset")? < line.number("from")?)
    }
    let truncated = || Harms.text("k-follower-reset").cure("replicas");
    vec![
        // The old consumer shares its fetcher, and so this line, with the followers.
        unrelated("k-out-of-range").matching(RESET).and("ConsumerFetcherThread"),
        truncated().matching(&[
            "fetch offset for partition {partition} from {from} to current leader's latest offset {offset}",
            "reset its fetch offset from * to current leader # latest offset",
        ]),
        truncated().matching(RESET).when(|line| moves_back(line) == Some(true)),
        note("k-follower-restarts").matching(RESET).when(|line| moves_back(line) == Some(false)),
        note("k-follower-restarts").matching(&[
            "fetch offset for partition * to # current leader's # start offset",
            "reset its fetch offset from * to current leader # start offset",
        ]),
    ]
}

/// Returns the lines about corrupt batches that a client, the cleaner or a fetch finds.
fn corruption_lines() -> Vec<KnownLine> {
    const CORRUPT: &[&str] = &[
        "CorruptRecordException",
        "InvalidMessageException",
        "is corrupt (stored crc",
        "minimum record overhead",
        "Invalid magic found in record",
        "InvalidRecordException: Invalid record size",
        "Incorrect declared batch size",
        "Found invalid record structure",
    ];
    let corrupt = |text| {
        Harms
            .text(text)
            .id(ids::K_CHECKSUM)
            .cure("check")
            .sample(samples::KAFKA_CLEAN_DAMAGED)
    };
    let uncleanable = "Marking its partition ({partition}) as uncleanable";
    vec![
        corrupt("k-corrupt-cleaner")
            .matching(CORRUPT)
            .and(uncleanable),
        corrupt("k-corrupt-cleaner")
            .matching(CORRUPT)
            .and("LogCleaner")
            .matching(&["Found # invalid messages during compaction"]),
        Degrades
            .text("k-cleaner-buffer")
            .cure("k-cleaner-buffer")
            .matching(&[
                "but offset map can fit only",
                "Unable to build the offset map for segment",
            ]),
        Degrades
            .text("k-corrupt-produce")
            .cure("k-corrupt-produce")
            .matching(CORRUPT)
            .and("Error processing append operation")
            .matching(&["A possible cause is a corrupted produce request"]),
        // Producers and consumers get the same code.
        Degrades
            .text("k-corrupt-code")
            .cure("k-corrupt-code")
            .distinctive()
            .matching(&[
                "This message has failed its CRC checksum",
                "Message contents does not match its CRC",
                "Error: CORRUPT_MESSAGE",
                "Broker: Invalid message",
            ]),
        corrupt("k-corrupt-client")
            .cure("k-unreadable-record")
            .matching(&[
                "Record batch for partition {partition} at offset {offset} is invalid",
                "Record for partition {partition} at offset {offset} is invalid",
                "corrupt message when fetching offset {offset} for topic-partition {partition}",
                "failed CRC32C check",
                "kafka: error decoding packet: CRC didn't match",
            ]),
        corrupt("k-corrupt-client")
            .cure("k-unreadable-record")
            .matching(CORRUPT)
            .and(".clients.consumer."),
        corrupt("k-corrupt-read").matching(&[
            "is corrupt (stored crc * in topic partition {partition}",
            "minimum record overhead * in file {path}",
            "Invalid message size: && FileMessageSet",
            "Found invalid messages during fetch for partition {partition}",
        ]),
        corrupt("k-corrupt-read").generic().matching(CORRUPT),
        unrelated("k-fetch-size").matching(&["message of length # too large or too small"]),
        Degrades
            .text("k-unreadable-record")
            .cure("k-unreadable-record")
            .matching(&[
                "Received exception when fetching the next record from {partition}. If needed",
                "Local: Invalid compressed data",
                "Local: Bad message format",
                "Failed to decompress record stream",
                "kafka: error decoding packet",
                "kafka: insufficient data to decode packet",
            ]),
        Degrades
            .text("k-uncleanable")
            .cure("check")
            .matching(&[uncleanable]),
    ]
}

/// Returns the lines about segments and indexes that contradict each other, or that vanish.
fn segment_lines() -> Vec<KnownLine> {
    vec![
        Harms
            .text("k-offsets-go-back")
            .id(ids::K_OFFSET_BACK)
            .cure("repair")
            .matching(&[
                "Attempt to append an offset * no larger than the last offset appended * to {path}",
                "Attempt to append an offset * no larger than",
                "Attempt to append a timestamp * no larger than",
                "Attempt to append a timestamp * smaller than",
                "The last offset of appended transactions must increase",
                "Trying to roll a new log segment for topic partition {partition}",
            ]),
        Harms
            .text("k-index-damaged")
            .id(ids::K_INDEX_ENTRY)
            .cure("repair")
            .matching(&[
                "Corrupt index found, index file",
                "Corrupt time index found",
                "ndex file {path} is corrupt, found # bytes",
                "Last offset of aborted transaction * is less than start offset",
                "Attempt to append to a full # index",
                "BufferOverflowException && Index.maybeAppend(",
                "entry from # index * has size",
                "entries but file position in index is",
                "Integer overflow for offset",
                "cannot be safely converted to an offset relative",
                "Slice from position # exceeds end position",
            ]),
        Harms.text("k-segment-size").cure("check").matching(&[
            "is larger than the maximum allowed segment size",
            "bytes is too large for segment with current file position",
            "Size of FileRecords * has been truncated during write",
            "Failed to read * from file channel * Expected to read",
            "Failed to read complete buffer for targetOffset",
        ]),
        Degrades
            .text("k-record-offsets")
            .cure("k-record-offsets")
            .matching(&["Illegal offset # following previous offset"]),
        Fails
            .text("k-directory-moved")
            .cure("k-directory-moved")
            .matching(&[
                "NoSuchFileException: *-future && Utils.flushDir(",
                "NoSuchFileException: *-delete && Utils.flushDir(",
            ]),
        // An empty segment has only the time of its file, which the broker may have just created.
        Context
            .line()
            .matching(&["size=0, * contains future timestamp(s)"]),
        Degrades
            .text("k-future-timestamp")
            .id(ids::K_RETENTION_BLOCKED)
            .cure("k-future-timestamp")
            .matching(&["contains future timestamp(s), making it ineligible"]),
        Fails
            .text("missing-file")
            .cure("missing-file")
            .generic()
            .matching(&[
                "NoSuchFileException: {path}",
                "{path} (No such file or directory)",
                "{path} (没有那个文件或目录)",
                "IOException: No such file or directory",
                "{path} (The system cannot find the",
                "{path} (系统找不到指定的",
            ]),
    ]
}

/// Returns the lines about a controller or a ZooKeeper that the broker needs for its startup.
fn cluster_lines() -> Vec<KnownLine> {
    vec![
        // The broker gives up in the same words if the controller answers but rejects it.
        Fails
            .text("k-duplicate-broker")
            .cure("k-duplicate-broker")
            .matching(REGISTRATION_FAILS)
            .when(|line| line.seen.contains("k-duplicate-broker")),
        Waits
            .text("k-duplicate-broker")
            .cure("k-duplicate-broker")
            .matching(&["because the controller returned error DUPLICATE_BROKER_REGISTRATION"]),
        Fails
            .text("k-duplicate-broker")
            .cure("k-duplicate-broker")
            .matching(&[
                "Error while creating ephemeral at /brokers/ids",
                "NodeExists && .registerBroker",
                "NodeExists && CheckedEphemeral",
                "KeeperErrorCode = NodeExists && Exiting Kafka",
                "KeeperErrorCode = NodeExists && KafkaServer",
                "A broker is already registered on the path",
                "conflict in /brokers/ids/# data:",
                "Configured end points * are already registered by broker",
            ]),
        Fails
            .text("k-zookeeper-access")
            .cure("k-zookeeper-access")
            .matching(&[
                "KeeperErrorCode = NoAuth && kafka",
                "KeeperException$NoAuthException && kafka.",
                "KeeperErrorCode = InvalidACL && kafka",
                "KeeperErrorCode = AuthFailed && kafka",
                "ZooKeeperClientAuthFailedException",
                "ZkAuthFailedException",
            ]),
        Waits
            .text("k-zookeeper-login")
            .cure("k-zookeeper-access")
            .matching(&["[ZooKeeperClient #] Auth failed"]),
        Fails.text("k-zookeeper").cure("k-zookeeper").matching(&[
            "ZooKeeperClientTimeoutException",
            "Timed out waiting for connection while in state",
            "Unable to connect to zookeeper server",
            "ZooKeeperClientExpiredException",
            "Timed out waiting for connection to Zookeeper server",
        ]),
        Fails
            .text("k-no-controller")
            .cure("k-no-controller")
            .matching(REGISTRATION_FAILS),
        Waits
            .text("k-no-controller")
            .cure("k-no-controller")
            .matching(&[
                "the loader is still catching up because we still don't know the high water",
                "Unable to register the broker because the RPC got timed out",
            ]),
        unrelated("k-zookeeper").generic().matching(&[
            "ConnectException && zookeeper.ClientCnxn",
            "Socket error occurred && zookeeper.ClientCnxn",
            "Unable to read additional data from server",
            "NoRouteToHostException && zookeeper.ClientCnxn",
        ]),
        unrelated("k-no-leader").matching(&[
            "Failed to elect leader for partition",
            "NoReplicaOnlineException",
            "No assigned replica is alive",
            "from OfflinePartition to OnlinePartition failed",
            "failed to change state * from OfflinePartition to OnlinePartition",
            "ELIGIBLE_LEADERS_NOT_AVAILABLE",
        ]),
        unrelated("k-stale-state").matching(&["Cached zkVersion * not equal to that in zookeeper"]),
        Degrades
            .text("broker-rejects")
            .cure("broker-log")
            .matching(&[
                "The server experienced an unexpected error",
                "Unexpected (unknown?) server error",
                "Unknown broker error",
                "UNKNOWN_SERVER_ERROR && Producer",
            ]),
        Degrades
            .text("k-offsets-not-loaded")
            .id(ids::K_GROUPS_NOT_LOADED)
            .cure("check")
            .matching(&[
                "Error loading offsets from {partition}",
                "Failed to load metadata from {partition}",
                "Error loading transactions from transaction log {partition}",
            ]),
    ]
}
