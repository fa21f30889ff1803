//! The harmless lines, and those about clients and other nodes.

use crate::startup::common::store_log::lines;
use storescope_model::server_log::catalog::Impact::{Context, Harmless, Name};
use storescope_model::server_log::catalog::{KnownLine, OTHER};
use storescope_model::server_log::host::{note, unrelated};

/// The id of the line with which a shutdown begins.
const SHUTDOWN: &str = "shutdown";

pub(super) fn lines() -> Vec<KnownLine> {
    let mut lines = notice_lines();
    lines.extend(client_lines());
    lines.extend(cluster_lines());
    lines
}

/// Returns the warnings with which the broker reports its normal work.
fn notice_lines() -> Vec<KnownLine> {
    let harmless = |text| Harmless.text(text).id(OTHER);
    vec![
        note("outside-files")
            .simulated(&lines::OFFSET_NOT_MATCHED)
            .matching(&[
                "not matched. Request offset:",
                "offset not matched, request Offset",
                "findMappedFileByOffset failure",
                "but access logic queue failed",
                "get bulk data size out of range",
                "The miss op offset=* is illegal",
                "Failed to query store timestamp for commit log offset",
                "CorrectLogicOffsetService.needCorrect.",
            ]),
        note(super::NO_COMMITLOG_YET)
            .id(super::NO_COMMITLOG_YET)
            .matching(&[
                "Error when measuring disk space usage, file doesn't exist",
                "disk maybe full soon, so reclaim space, -1.0",
            ]),
        note("file-in-use").matching(&[
            "destroy mapped file[REF:",
            "the mappedFile was destroyed once, but still alive",
            "Found a hanged consume queue file",
            "in #, hold failed",
            "matched, but hold failed",
        ]),
        note("signal").id(SHUTDOWN).matching(&[
            "Shutdown hook was invoked",
            "ShutdownHook - shutdown thread",
            "ShutdownHook - Try to shutdown",
        ]),
        note("shutting-down")
            .generic()
            .when(|line| line.seen.contains(SHUTDOWN))
            .matching(&["RejectedExecutionException"]),
        note("shutting-down")
            .generic()
            .matching(&["RejectedExecutionException: event executor terminated"]),
        note("shutting-down").matching(&[
            "but interrupted, this may caused by shutdown",
            "message store has shutdown",
            "interrupted, possibly by shutdown",
            "Get message from store return null. topic=RMQ_SYS_TRANS",
            "with opOffset=# failed, pullResult is null",
        ]),
        note("slave-ahead").matching(&[
            "Slave fall behind master: -",
            "fall behind master, how much, -",
        ]),
        note("slave-lags").matching(&[
            "Slave fall behind master",
            "slave fall behind master, how much",
        ]),
        note("dispatch-lags")
            .when(|line| line.number("bytes") > Some(0))
            .matching(&[
                "dispatch behind commit log {bytes} bytes",
                "Dispatch task fall behind commit log {bytes}bytes",
            ]),
        harmless("confirm-offset").matching(&["correct confirmOffset to"]),
        unrelated("slow-write").matching(&[
            "in lock cost time(ms)=",
            "in lock e# time(ms)",
            "CommitLog#putMessage cost",
            "Flush data to disk costs",
            "Commit data to file costs",
            "create mappedFile spent time(ms)",
        ]),
        Context.line().matching(&[
            "Recover data file to the end of",
            "Pre check data and index failed",
            "failed to clean unused timer metrics",
            "Load default HA Service",
            "No resource file with name [META-INF/service/org.apache.rocketmq",
            "Can't register topicConfigWrapper",
            "getAllTopicListFromNameserver * enable",
            "Load AutoSwitch HA Service",
            "Load default transaction message hook service",
            "Load default discard message hook service",
            "] contains no valid entries",
            "maybe ConsumeQueue was created just now",
            "Save consume queue extend fail, So just save tagsCode",
            "haServer is null or duplication is enable",
            "Should not set confirm offset",
            "Master change state from",
            "Trigger HA flow control",
            "The max pull size is too large",
        ]),
        Context.line().generic().matching(&[
            "Use default implementation.",
            "Failed to find a usable hardware address",
            "Unknown channel option",
            "auto-read is disabled, bytes to drain",
        ]),
    ]
}

/// Returns the errors that clients get, or cause on the broker.
fn client_lines() -> Vec<KnownLine> {
    vec![
        unrelated("too-large").matching(&[
            "message # size exceeded, msg",
            "RuntimeException: message size exceeded",
            "putMessage message * length too long",
            "the message body size over max value",
        ]),
        unrelated("message-illegal")
            .matching(&["the message is illegal, maybe msg body or properties length"]),
        unrelated("local-offsets")
            .distinctive()
            .matching(&["readLocalOffset Exception"]),
        unrelated("says.overload")
            .cure("overload")
            .matching(&["Impl invoke too fast", "Impl tryAcquire semaphore timeout"]),
        unrelated("no-route").matching(&[
            "No route info of this topic",
            "No route info for this topic",
            "Can not find Message Queue for this topic",
            "Not matched route info",
            "No topic route info in name server",
            "not exist, apply first please",
            "RouteInfoFromNameServer is not exist value",
            "doRebalance, *, but the topic[*] not exist",
        ]),
        unrelated("client-usage").matching(&[
            "has been created before, specify another name please",
            "service state not OK",
            "service close is not running",
        ]),
        unrelated("wrong-protocol").matching(&[
            "TooLongFrameException && rocketmq",
            "decode exception, && NettyDecoder",
            "CodecThread_# - decode exception",
        ]),
        unrelated("unsupported").matching(&[
            "DESC: request type # not supported",
            "The broker does not support consumer to filter message by",
        ]),
        unrelated("subscription").matching(&[
            "The broker's subscription is not latest",
            "the consumer's group info not exist",
            "the consumer's subscription not",
        ]),
        unrelated("access").matching(&[
            "rocketmq.acl.common.AclException",
            "AuthenticationException && rocketmq",
            "AuthorizationException && rocketmq",
        ]),
        unrelated("offset-corrected").distinctive().matching(&[
            "the pull request offset illegal",
            "PULL_OFFSET_MOVED",
            "Pop initial offset, because store is no correct",
            "fix the pull request offset",
            "OFFSET_OVERFLOW_BADLY",
            "OFFSET_TOO_SMALL",
            "the request offset# too small",
            "the request offset: * over flow badly",
            "[NOTIFYME]update consumer offset less than store",
        ]),
        note("no-producer").cure("transaction").matching(&[
            "Check transaction failed, channel",
            "Check producer[*] transaction state, the producer",
        ]),
        Harmless.text("clients").id(OTHER).matching(&[
            "NETTY EVENT: remove not active channel",
            "SCAN: remove expired channel from",
            "The miss op offset=* is NO_NEW_MSG",
            "No new message. GetMessageStatus=",
            "GetMessageStatus=OFFSET_OVERFLOW_ONE",
            "end transaction in sending message",
            "when broker check, client rollback this transaction",
            "consumerOffset is -1 in messageQueue",
            "lock heartBeat, but failed",
        ]),
        Harmless
            .text("setting-notice")
            .id(OTHER)
            .matching(&["Failed to parse configuration to enable ACL"]),
        unrelated("no-timer").matching(&["getTimerCheckPoint: checkpoint is null"]),
        // The thread is the only sign of the broker in many of its lines.
        Name.line().distinctive().matching(&[
            "mqbroker",
            "runbroker.",
            "rmq_broker_gc",
            "rmq_srv_gc",
            "RocketMQLog:",
            "Try to shutdown service thread:",
            "RocketmqClient(",
            "RocketmqRemoting",
            "MessageQueue [topic=",
            "underlayError",
            "MQClientException",
            "MQBrokerException",
            "StateMaintainer -",
            "QuorumAckChecker",
            "NettyServerNIOSelector_",
            "NettyServerEPOLLSelector_",
            "storage.dledger.",
            "mqnamesrv",
            "mqadmin",
            "rmqbroker",
            "AdminBrokerThread_",
            "SendMessageThread_",
            "PullMessageThread_",
            "brokerOutApi_thread_# - ",
            "ReputMessageService - ",
            "StoreScheduledThread# - ",
            "BrokerControllerScheduledThread",
        ]),
    ]
}

/// Returns the lines about other nodes that are down, slow or changing their roles.
fn cluster_lines() -> Vec<KnownLine> {
    vec![
        unrelated("name-server").matching(&[
            "Failed to register current broker to name server",
            "registerBroker Exception",
            "CODE: 1 DESC: register broker failed",
            "ScheduledTask refresh metadata exception",
            "Registration to one or more name servers does NOT complete",
            "syncBrokerMemberGroup from namesrv",
            "RemotingConnectException: connect to #:9876",
            "fetchNameServerAddr Exception",
            "connect to [#:9876",
            "Failed to fetch nameServer address",
            "registerBrokerAll Exception",
            "scanAvailableNameSrv",
        ]),
        unrelated("controller").matching(&[
            "name=NOT_LEADER",
            "Failed to start replicasManager",
            "Failed to # controller metadata",
            "Failed to try elect",
            "Register to broker failed # times",
            "scanAvailableControllerAddresses",
            "fail to get next broker id from controller",
            "fail to apply broker id",
            "Failed to register broker to controller",
            "registerBrokerToController request",
            "Error happen when get broker *'s metadata",
            "Error happen when change SyncStateSet",
            "Now no master in broker set",
            "[HeartBeatTimeOut]",
            "voteResult\":\"REJECT",
            "preferredLeaderId = # is not online",
        ]),
        unrelated("replica-connection")
            .cure("slave-slow")
            .matching(&[
                "HAClient connect to master * failed",
                "master not response some time",
                "reportSlaveMaxOffset",
                "report max offset to master failed",
                "is still in syncStateSet, but has lost its connection",
                "Retry to push entry at",
                "[Push-#]Get error response code",
                "name=REPEATED_PUSH",
                "name=INCONSISTENT_STATE",
                "name=INCONSISTENT_INDEX",
                "[HandleDoCompare]",
                "Error in EntryDispatcher",
                "wait for handshake completion failed",
            ]),
        unrelated("vip-channel").matching(&["RemotingConnectException: connect to #:10909"]),
        // Only its exception says why such a request failed.
        unrelated("request-failed")
            .when(|line| !line.has_exception)
            .matching(&[
                "updateTopicRouteInfoFromNameServer Exception",
                "SyncTopicConfig Exception",
                "SyncSubscriptionGroup Exception",
                "NETTY # PIPELINE: exceptionCaught",
                "SyncConsumerOffset Exception",
                "SyncDelayOffset Exception",
                "SyncMessageRequestMode Exception",
                "syncTimerCheckPoint Exception",
                "SyncTimerMetrics Exception",
            ]),
        unrelated("timeout").matching(&[
            "RemotingTimeoutException",
            "RemotingTooMuchRequestException",
            "wait response on the channel",
            "sendDefaultImpl call timeout",
        ]),
        unrelated("replication-idle")
            .cure("slave-lags")
            .matching(&["housekeeping, found this connection"]),
        unrelated("closed").matching(&[
            "NETTY # PIPELINE: IDLE exception",
            "process request over, but response failed",
            "processRequestWrapper response to * failed",
            "ClosedChannelException && io.netty.channel.",
            "RemotingSendRequestException",
            "send a request command to channel",
            "transfer # message by pagecache failed",
        ]),
        unrelated("network").matching(&[
            "RemotingConnectException",
            "createChannel: connect remote host[*] failed",
            "createChannel: connect remote host[*] timeout",
            "request time out, info[",
            "invokeSync: * channel[",
        ]),
        unrelated("network").generic().matching(&[
            "Failed to write response",
            "Send vote request failed",
            "processReadEvent e",
            "read socket[*] < 0",
        ]),
    ]
}

/// The default ports and the terms that suggest this broker, in an error that names none.
pub(super) const TERMS: &[&str] = &[
    ":10911",
    ":10909",
    ":10912",
    ":20911",
    ":30911",
    ":40911",
    ":9876",
    "Namesrv",
    "mqbroker",
    "broker-#-master",
    "updateTopicRouteInfo",
    "clusterName && Name server",
    "Name server && Broker",
    "ConsumeQueue",
    "store/commitlog",
    "MappedFile",
    "MapedFile",
    "DLedger",
    "broker.conf",
    "broker-a",
    "brokerName",
    "Topic && queueId",
    "%RETRY%",
    "CODE: # DESC",
    "response-code=",
    "NettyClient#_",
    "NettyServer#_",
    "NettyEventExecutor",
    "MessageService -",
    "RebalanceService",
    "FlushRealTimeService",
    "GroupCommitService",
    "HAClient",
    "ReadSocketService",
    "WriteSocketService",
    "TimerEnqueue",
    "TimerDequeue",
    "PopRevive",
    "ClientManageThread",
    "HeartbeatThread_",
    "ConsumeMessageThread",
    "MQClient",
    "MQProducer",
    "MQPushConsumer",
    "sendStatus",
];
