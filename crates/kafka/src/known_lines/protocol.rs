//! The errors of Kafka's protocol, by their names in `Errors.java` and as clients report them.

use storescope_model::server_log::catalog::Impact::Harmless;
use storescope_model::server_log::catalog::{KnownLine, OTHER};
use storescope_model::server_log::host::unrelated;

pub(super) fn lines() -> Vec<KnownLine> {
    let groups = [
        mismatched_peers(),
        rejected_records(),
        rejected_requests(),
        unavailable_partitions(),
        unavailable_nodes(),
        failed_connections(),
    ];
    groups.into_iter().flatten().collect()
}

fn mismatched_peers() -> Vec<KnownLine> {
    vec![
        unrelated("k-wrong-protocol").matching(&[
            "InvalidReceiveException",
            "InvalidRequestException: Error parsing request header",
            "Unexpected Kafka request of type * during SASL handshake",
        ]),
        unrelated("k-wrong-listener")
            .codes(&["MISMATCHED_ENDPOINT_TYPE", "UNSUPPORTED_ENDPOINT_TYPE"])
            .matching(&[
                "Received request api key * which is not enabled",
                "Received request for disabled api",
                "does not support METADATA",
                "sent to an endpoint of the wrong type",
            ]),
        unrelated("access")
            .codes(&[
                "TOPIC_AUTHORIZATION_FAILED",
                "GROUP_AUTHORIZATION_FAILED",
                "CLUSTER_AUTHORIZATION_FAILED",
                "SASL_AUTHENTICATION_FAILED",
                "UNSUPPORTED_SASL_MECHANISM",
                "ILLEGAL_SASL_STATE",
                "TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
            ])
            .matching(&[
                "Connection to node * failed authentication",
                "Not authorized to access && topic",
                "TopicAuthorizationException",
                "GroupAuthorizationException",
                "ClusterAuthorizationException",
                "SaslAuthenticationException",
                "Failed authentication with * (channelId=",
                "Authentication failed during authentication due to",
                "TransactionalIdAuthorizationException",
                "does not support the requested SASL mechanism",
                "not valid given the current SASL state",
                "Local: Authentication failure",
                "SASL authentication error && Authentication failed",
                "Failed authentication with /",
            ]),
        unrelated("k-handshake").matching(&[
            "Connection to node * terminated during authentication",
            "Disconnected while requesting ApiVersion",
            "Disconnected && in state APIVERSION_QUERY",
            "Disconnected: verify that security.protocol",
            "Bootstrap broker * disconnected",
            "while fetching metadata: EOF",
        ]),
        unrelated("k-versions")
            .codes(&[
                "UNSUPPORTED_FOR_MESSAGE_FORMAT",
                "UNSUPPORTED_COMPRESSION_TYPE",
            ])
            .matching(&[
                "kafka#errors.UnsupportedVersion",
                "Error getting request for apiKey",
                "The version of API is not supported",
                "SchemaException: Error reading field && network",
                "Required feature not supported by broker",
                "UnrecognizedBrokerVersion",
                "Wrong request type && kafka",
                "UNSUPPORTED_VERSION",
                "message format version on the broker does not support",
                "client does not support the compression type",
                "request being malformed by the client library",
                "Broker: API version not supported",
            ]),
        unrelated("k-serialization").matching(&[
            "kafka.common.errors.SerializationException",
            "RecordDeserializationException",
        ]),
    ]
}

fn rejected_records() -> Vec<KnownLine> {
    vec![
        unrelated("k-fetch-size")
            .codes(&["INVALID_FETCH_SIZE"])
            .matching(&[
                "too large to fetch, try increasing",
                "ConsumerFetchSizeTooSmall",
                "whose size is larger than the fetch size",
                "larger than the maximum fetch size",
                "increase receive.message.max.bytes",
                "message that is greater than replica.fetch.max.bytes",
                "The requested fetch size is invalid",
            ]),
        unrelated("too-large")
            .codes(&[
                "MESSAGE_TOO_LARGE",
                "MESSAGE_SIZE_TOO_LARGE",
                "MSG_SIZE_TOO_LARGE",
                "RECORD_LIST_TOO_LARGE",
                "OFFSET_METADATA_TOO_LARGE",
                "INVALID_COMMIT_OFFSET_SIZE",
            ])
            .matching(&[
                "larger than the max message size",
                "RecordTooLargeException",
                "Broker: Message size too large",
                "Message was too large, server rejected it",
                "RecordBatchTooLargeException",
                "MessageSizeTooLargeException",
                "batch larger than the configured segment size",
            ]),
        unrelated("k-client-ahead").cure("replicas").matching(&[
            "LogTruncationException",
            "Truncation detected for partition",
            "Partition log truncation detected",
        ]),
        unrelated("k-out-of-range")
            .codes(&["OFFSET_OUT_OF_RANGE"])
            .matching(&[
                "Broker: Offset out of range",
                "OffsetOutOfRangeError",
                "OffsetOutOfRangeException && kafka",
                "the range of offsets maintained by the server",
                "but we only have log segments",
                "is out of range for partition",
                "Offsets out of range with no configured reset policy",
                "NoOffsetForPartitionException",
                "Cannot fetch offset # (GroupId:",
                "Some data may have been lost because they are not available",
            ]),
        unrelated("k-producer")
            .codes(&[
                "OUT_OF_ORDER_SEQUENCE_NUMBER",
                "DUPLICATE_SEQUENCE_NUMBER",
                "UNKNOWN_PRODUCER_ID",
                "INVALID_PRODUCER_EPOCH",
                "INVALID_PRODUCER_ID_MAPPING",
                "INVALID_PID_MAPPING",
                "PRODUCER_FENCED",
                "INVALID_TXN_STATE",
                "CONCURRENT_TRANSACTIONS",
                "TRANSACTION_COORDINATOR_FENCED",
                "TRANSACTION_ABORTABLE",
            ])
            .matching(&[
                "received an out of order sequence",
                "OutOfOrderSequenceException",
                "UnknownProducerIdException",
                "ProducerFencedException",
                "InvalidTxnStateException",
                "The baseOffset of the record batch in the append to",
                "Producer attempted * with an old epoch",
                "transactional operation in an invalid state",
                "producer id which is not currently assigned",
                "could not locate the producer metadata",
                "newer producer with the same transactionalId",
                "DuplicateSequenceException",
            ]),
        unrelated("k-record-rejected").matching(&[
            "Compacted topic cannot accept message without key",
            "has failed the validation on broker",
            "Broker failed to validate record",
            "One or more records have been rejected",
            "InvalidTimestampException",
            "timestamp of the message is out of acceptable",
            "INVALID_RECORD",
            "INVALID_TIMESTAMP",
            "Broker: Invalid timestamp",
        ]),
    ]
}

fn rejected_requests() -> Vec<KnownLine> {
    vec![
        // Every consumer's first request to join is answered in this way.
        Harmless
            .text("k-first-join")
            .id(OTHER)
            .codes(&["MEMBER_ID_REQUIRED"])
            .matching(&["needs to have a valid member id"]),
        unrelated("k-consumer")
            .codes(&[
                "ILLEGAL_GENERATION",
                "REBALANCE_IN_PROGRESS",
                "FENCED_MEMBER_EPOCH",
                "STALE_MEMBER_EPOCH",
            ])
            .matching(&[
                "The coordinator is not aware of this member",
                "Specified group generation id is not valid",
                "The group is rebalancing, so",
                "Application maximum poll interval",
                "Local: Maximum application poll interval",
                "Local: Group partition assignment lost",
                "UnknownMemberIdE",
                "UNKNOWN_MEMBER_ID",
                "Broker: Unknown member",
                "RebalanceInProgressException",
                "CommitFailedException && kafka",
                "consumer poll timeout has expired",
                "because it is rebalancing",
                "since group is rebalancing",
                "ConsumerRebalanceFailedException",
                "member is not known in the current generation",
                "has failed, removing it from the group",
                "the group has already rebalanced",
            ]),
        unrelated("k-request-rejected")
            .codes(&[
                "INVALID_REQUIRED_ACKS",
                "INCONSISTENT_GROUP_PROTOCOL",
                "INVALID_SESSION_TIMEOUT",
                "INVALID_TRANSACTION_TIMEOUT",
                "INVALID_REPLICA_ASSIGNMENT",
                "INVALID_TOPIC_EXCEPTION",
                "TOPIC_ALREADY_EXISTS",
                "TOPIC_DELETION_DISABLED",
                "GROUP_MAX_SIZE_REACHED",
                "GROUP_ID_NOT_FOUND",
                "FENCED_INSTANCE_ID",
                "UNRELEASED_INSTANCE_ID",
                "UNSUPPORTED_ASSIGNOR",
                "REASSIGNMENT_IN_PROGRESS",
                "THROTTLING_QUOTA_EXCEEDED",
            ])
            .matching(&[
                "TopicExistsException",
                "INVALID_GROUP_ID",
                "INVALID_PARTITIONS",
                "NON_EMPTY_GROUP",
                "GROUP_SUBSCRIBED_TO_TOPIC",
                "INVALID_UPDATE_VERSION",
                "TRANSACTIONAL_ID_NOT_FOUND",
                "Topic with this name already exists",
                "operation on an invalid topic",
                "supported protocols are incompatible with those",
                "session timeout is not within the range allowed",
                "transaction timeout is larger than the maximum",
                "do not satisfy the configured policy",
                "rejected this static consumer",
            ]),
        unrelated("k-fetch-session")
            .cure("timeout")
            .note()
            .codes(&[
                "FETCH_SESSION_ID_NOT_FOUND",
                "INVALID_FETCH_SESSION_EPOCH",
                "FETCH_SESSION_TOPIC_ID_ERROR",
            ])
            .matching(&[
                "The fetch session ID was not found",
                "The fetch session epoch is invalid",
            ]),
        unrelated("too-few-replicas")
            .distinctive()
            .codes(&["NOT_ENOUGH_REPLICAS", "INVALID_REPLICATION_FACTOR"])
            .matching(&[
                "NotEnoughReplicas#Exception",
                "fewer in-sync replicas than required",
                "Not enough in-sync replicas",
                "is insufficient to satisfy the min.isr",
                "does not meet the required replication factor",
                "larger than available brokers",
                "larger than the number of available brokers",
                "target replication factor of * cannot be reached",
            ]),
    ]
}

fn unavailable_partitions() -> Vec<KnownLine> {
    vec![
        unrelated("k-roll-blocked").matching(&[
            "cannot be updated right now && Pod",
            "is currently not rollable",
            "will be under#replicated && Reconciliation",
        ]),
        unrelated("k-follower-lags")
            .codes(&["INELIGIBLE_REPLICA"])
            .matching(&[
                "Shrinking ISR from",
                "Shrinking ISR for partition",
                "contains at least one ineligible replica",
            ]),
        unrelated("no-topic")
            .codes(&["UNKNOWN_TOPIC_OR_PART", "UNKNOWN_TOPIC_OR_PARTITION"])
            .matching(&[
                "UNKNOWN_TOPIC_ID",
                "Local: Unknown partition",
                "Local: Unknown topic",
                "does not host this topic-partition",
                "partition that does not exist on this broker",
                "UnknownTopicIdException",
                "not present in metadata after",
                "does not host this topic ID",
            ]),
        unrelated("k-not-replica").matching(&[
            "is not recognized to be one of the assigned replicas",
            "NotAssignedReplicaException",
            "is not in assigned replica list",
        ]),
        unrelated("k-no-listener")
            .codes(&["LISTENER_NOT_FOUND"])
            .matching(&[
                "have leader brokers without a matching listener",
                "BrokerEndPointNotAvailableException",
                "There is no listener on the leader broker",
            ]),
        unrelated("k-leader")
            .distinctive()
            .codes(&[
                "LEADER_NOT_AVAILABLE",
                "NOT_LEADER_OR_FOLLOWER",
                "NOT_LEADER_FOR_PARTITION",
                "REPLICA_NOT_AVAILABLE",
                "FENCED_LEADER_EPOCH",
                "UNKNOWN_LEADER_EPOCH",
                "OFFSET_NOT_AVAILABLE",
                "NEW_LEADER_ELECTED",
            ])
            .matching(&[
                "is not the leader for that topic-partition",
                "is not the leader for some partition",
                "in the middle of a leadership election",
                "cannot become follower since the new leader",
                "Failed to find leader for",
                "Leader not local for partition",
                "Replica information not available",
                "partitions to be leaderless",
                "broker is not the current leader",
                "leader epoch in the request is",
                "replica is not available for the requested",
                "has not caught up from a recent leader election",
                "preferred leader was not available",
                "Topic: * Partition: # Leader: -1",
                "Topic: * Partition: # Leader: none",
            ]),
        unrelated("k-coordinator")
            .codes(&[
                "COORDINATOR_NOT_AVAILABLE",
                "COORDINATOR_LOAD_IN_PROGRESS",
                "NOT_COORDINATOR_FOR",
                "NOT_COORDINATOR",
            ])
            .matching(&[
                "The coordinator is loading and hence",
                "is unavailable or invalid && coordinator",
                "Marking the coordinator * dead",
                "Broker: Not coordinator",
                "This is not the correct coordinator",
                "NotCoordinatorException",
                "The coordinator is not available",
                "KafkaError && _COORDINATOR",
                "without a successful response from the group coordinator",
                "Local: Waiting for coordinator",
                "Offset's topic has not yet been created",
                "broker is still loading offsets",
                "Failed to find group coordinator",
            ]),
    ]
}

fn unavailable_nodes() -> Vec<KnownLine> {
    vec![
        unrelated("k-broker-offline")
            .cure("unavailable")
            .matching(&[
                "Not sending request * since it is offline",
                "because its session has timed out && Fencing",
            ]),
        unrelated("controller")
            .codes(&[
                "STALE_BROKER_EPOCH",
                "BROKER_ID_NOT_REGISTERED",
                "INCONSISTENT_VOTER_SET",
                "STALE_CONTROLLER_EPOCH",
                "UNKNOWN_CONTROLLER_ID",
                "INVALID_VOTER_KEY",
            ])
            .matching(&[
                "ControllerMovedException",
                "channel manager timed out before sending the request",
                "sent a heartbeat request but received error",
                "Renouncing the leadership due to a metadata log event",
                "NotControllerException",
                "NOT_CONTROLLER",
                "Unable to send # heartbeat",
                "No controller appears to be active",
                "could not be established && [RaftManager",
                "could not be established && ToControllerChannelManager",
                "The controller moved to another broker",
                "not the correct controller for this cluster",
                "Broker epoch has changed",
                "Did not receive fetch request from the majority",
            ]),
        unrelated("k-zookeeper-session").matching(&[
            "KeeperErrorCode = ConnectionLoss && kafka",
            "KeeperErrorCode = Session expired && kafka",
            "Unable to reconnect to ZooKeeper service, session",
            "Client session timed out, have not heard from server",
        ]),
    ]
}

fn failed_connections() -> Vec<KnownLine> {
    vec![
        unrelated("network").matching(&["Timed out waiting for a node assignment"]),
        unrelated("timeout")
            .codes(&["REQUEST_TIMED_OUT"])
            .matching(&[
                "kafka.common.errors.TimeoutException",
                "KafkaTimeoutError",
                "Local: Timed out",
                "Local: Queue full",
                "REQTMOUT",
                "request(s) timed out",
                "Failed to update metadata after",
                "Request exceeded the user-specified time limit",
                "Exceptionally slow controller event",
                "controller event queue overloaded",
                "Received unexpected notification of sync expiration",
                "Expiring # record(s) for",
                "Local: Message timed out",
                "Broker: Request timed out",
                "_MSG_TIMED_OUT",
                "Disconnecting from node * due to request timeout",
                "Timed out #Request in flight",
            ]),
        unrelated("closed").matching(&[
            "Attempting to send response via channel for which there is no open connection",
            "The server disconnected before a response",
            "rdkafka && Disconnected",
            "EOFException && NetworkReceive",
            "IOException: Connection to * was disconnected",
            "Receive failed: Disconnected",
        ]),
        unrelated("network")
            .codes(&[
                "NETWORK_EXCEPTION",
                "BROKER_NOT_AVAILABLE",
                "ALL_BROKERS_DOWN",
                "NO_BROKERS_AVAILABLE",
            ])
            .matching(&[
                "Expected # brokers but found only",
                "Error while getting broker list",
                "No resolvable bootstrap urls",
                "NodeNotReadyError",
                "KafkaConnectionError",
                "broker not connected",
                "Error in fetch && ClosedChannelException",
                "ClosedChannelException && BlockingChannel",
                "could not be established. # may not be available",
                "Connection to node * could not be established",
                "connection to broker * was unsuccessful",
                "client has run out of available brokers",
                "NoBrokersAvailable && kafka",
                "Local: Broker transport failure",
                "/# brokers are down",
                "KafkaJSConnectionError",
                "IOException: Connection to * (id: * failed",
                "BrokerNotAvailableException",
                "unclean shutdown as all the controlled shutdown attempts failed",
                "Retrying controlled shutdown after the previous attempt failed",
                "kafka.common.errors.DisconnectException",
                "IOException: Client was shutdown before response was read",
                "Graceful shutdown timed out after",
                "Timeout expired before graceful shutdown completed",
                "no available broker to send metadata request",
                "All broker connections are down",
                "due to socket connection setup timeout",
                "Failed to connect to seed broker",
                "Unable to bootstrap from",
            ]),
    ]
}
