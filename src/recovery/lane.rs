//! The rows of the map: the log, each queue, each index file.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LaneKind {
    /// The log itself: its files' starts are offsets of the axis.
    Log,
    Queue,
    Index,
}

/// Returns true if a topic, queue or partition has a name that RocketMQ or Kafka reserves for its own use.
pub fn is_internal(name: &str) -> bool {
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
    PREFIXES.iter().any(|prefix| name.starts_with(prefix))
}

/// One row of the map. An index file is a lane of its own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Lane {
    pub kind: LaneKind,
    /// `TopicA/0`, `20231114221320000`.
    pub name: String,
    /// Log offset of the first entry's message, -1 if there is none.
    pub log_start: i64,
}
