//! The lanes (rows) of the store map, the diagram of a store: one for the log, one for each queue
//! and one for each index file.

use serde::{Deserialize, Serialize};

/// What a row (lane) of the store diagram shows: the log, a queue or an index file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LaneKind {
    /// The message log itself. Its offsets are the axis of the diagram.
    Log,
    Queue,
    Index,
}

/// Returns true if a topic, queue or partition has a name that RocketMQ or Kafka reserves for its
/// own use.
pub fn is_internal_topic(name: &str) -> bool {
    internal_prefix(name).is_some()
}

/// Returns the beginning of a name that makes it an internal topic.
pub(crate) fn internal_prefix(name: &str) -> Option<&'static str> {
    const PREFIXES: [&str; 8] = [
        "__",
        "rmq_sys_",
        "RMQ_SYS_",
        "SCHEDULE_TOPIC_XXXX",
        "SELF_TEST_TOPIC",
        "OFFSET_MOVED_EVENT",
        "TRANS_CHECK_MAX_TIME_TOPIC",
        "%RETRY%",
    ];
    PREFIXES.into_iter().find(|prefix| name.starts_with(prefix))
}

/// One row of the store diagram: the log, one queue or one index file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Lane {
    pub kind: LaneKind,
    /// A name such as `TopicA/0` or `20231114221320000`.
    pub name: String,
    /// The log offset of the first entry's message, or -1 if there is none.
    pub log_start: i64,
}
