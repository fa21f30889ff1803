//! The errors of RocketMQ's protocol, by their numbers in `ResponseCode.java` and their remarks.

use storescope_model::server_log::catalog::KnownLine;
use storescope_model::server_log::host::unrelated;

pub(super) fn lines() -> Vec<KnownLine> {
    let mut lines = rejected_requests();
    lines.extend(unavailable_nodes());
    lines
}

/// Adds response codes, as the clients for Java, Go, C++, Node.js and gRPC print them.
pub(super) fn numbered(line: KnownLine, codes: impl IntoIterator<Item = u32>) -> KnownLine {
    codes.into_iter().fold(line, |line, code| {
        line.matching(&[
            &format!("CODE: {code} DESC"),
            &format!("CODE: {code}, DESC"),
            &format!("Response Code: {code}, remark"),
            &format!("error:{code},in file"),
            &format!("Exception\",\"code\":{code}}}"),
            &format!("response-code={code}]"),
        ])
    })
}

fn rejected_requests() -> Vec<KnownLine> {
    vec![
        numbered(unrelated("no-message"), [208, 40401]).matching(&[
            "finished, but no message",
            "Failed to query message by Id",
            "can not find message by the offset",
            "can not find message, maybe time range",
            "look message by offset failed",
        ]),
        numbered(unrelated("no-offset-yet"), [22])
            .distinctive()
            .matching(&[
                "maybe this group # boot first",
                "The stats <*> not exist",
                "Not found the consumer group consume stats",
            ]),
        numbered(unrelated("forbidden"), [16, 26, 40300, 40403]).matching(&[
            "subscription group not exist",
            "subscription group [*] does not exist",
            "pulling message is forbidden",
            "] sending message is forbidden",
        ]),
        numbered(
            unrelated("message-rejected"),
            [13, 40012, 40014, 41301, 43101],
        )
        .matching(&[
            "timer message illegal",
            "MESSAGE_ILLEGAL",
            "PROPERTIES_SIZE_EXCEEDED",
            "WHEEL_TIMER_FLOW_CONTROL",
            "WHEEL_TIMER_MSG_ILLEGAL",
            "WHEEL_TIMER_NOT_ENABLE",
            "LMQ_CONSUME_QUEUE_NUM_EXCEEDED",
            "ILLEGAL_DELIVERY_TIME",
            "timer message is under flow control",
            "accurate timer message is not enabled",
            "TopicMessageType validate failed",
        ]),
        numbered(unrelated("group-offline"), [206]).matching(&[
            "get consumer id list failed",
            "DESC: no consumer for this group",
            "Not found the consumer group connection",
            "consumer group[*] not online",
            "getConsumerGroupInfo failed",
        ]),
        numbered(unrelated("subscription"), [24, 25, 27, 28]),
        numbered(unrelated("unsupported"), [3, 15, 50100, 50500]),
        numbered(unrelated("access"), [3001, 3002, 40100]),
        numbered(unrelated("offset-corrected"), [21]),
        numbered(
            unrelated("says.overload").cure("overload"),
            [209, 215, 42900],
        ),
        numbered(
            unrelated("says.value").cure("value"),
            [23, 29, 40002, 40003, 40010],
        ),
        unrelated("consumer-stalls").matching(&[
            "so do flow control",
            "because pull is pause",
            "add a new mq failed, * because lock failed",
            "the message queue locked Failed",
            "isPullRequestExpired",
        ]),
    ]
}

fn unavailable_nodes() -> Vec<KnownLine> {
    vec![
        numbered(unrelated("no-route"), [17, 10005, 40402])
            .matching(&["topic not exist", "route info not found"]),
        numbered(unrelated("no-broker"), [211, 10003])
            .distinctive()
            .matching(&[
                "the broker [*] does not exist",
                "offset of mq from broker error && address not found",
                "create system broadcast topic * failed",
                "The broker[*] not exist",
                "The broker not exist",
                "no broker found for mq",
                "Make sure the specified clusterName exists",
                "no master available along with",
            ]),
        numbered(unrelated("controller"), 2000..=2016).matching(&[
            "name=EXPIRED_TERM",
            "name=NOT_FOLLOWER",
            "name=INCONSISTENT_TERM",
            "name=INCONSISTENT_LEADER",
            "name=TERM_NOT_READY",
            "name=TERM_CHANGED",
            "name=TAKE_LEADERSHIP_FAILED",
            "name=ILLEGAL_MEMBER_STATE",
            "name=LEADER_NOT_READY",
            "name=LEADER_TRANSFERRING",
        ]),
        unrelated("proxy").matching(&[
            "UNAVAILABLE: && rocketmq",
            "Expected the service * to be RUNNING, but && Impl-",
        ]),
        numbered(unrelated("timeout"), [207, 10002, 10006, 40800, 50400]).matching(&[
            "underlayError=\"request timeout",
            "invokeSync call # timeout",
            "broker timeout occur",
            "remove timeout request,",
            "but not matched any request",
        ]),
        unrelated("network").distinctive().matching(&[
            "send heart beat to broker error",
            "send heart beat to broker[*] failed",
            "send heart beat to broker[*] exception",
            "dial tcp #:10911",
            "dial tcp #:9876",
        ]),
    ]
}
