//! The topics that a broker creates for itself.
//!
//! Source: `TopicValidator`, `MixAll`, `PopAckConstants`.

/// The topic that holds delayed messages until they are due, in one queue per delay level.
pub const SCHEDULE: &str = "SCHEDULE_TOPIC_XXXX";
/// The topic that holds messages scheduled for an arbitrary delivery time (5.x).
pub const TIMER: &str = "rmq_sys_wheel_timer";
/// The topic that holds transactional (half) messages until the producer commits or rolls back.
pub const HALF: &str = "RMQ_SYS_TRANS_HALF_TOPIC";
/// The topic whose records list the queue offsets of the half messages that have been committed or
/// rolled back.
pub const OP: &str = "RMQ_SYS_TRANS_OP_HALF_TOPIC";
/// Holds the half messages whose producers were asked too often.
pub(crate) const GIVEN_UP: &str = "TRANS_CHECK_MAX_TIME_TOPIC";
/// A system topic that no application reads.
pub const SELF_TEST: &str = "SELF_TEST_TOPIC";
/// The prefix of the topics that hold messages for another delivery to a group.
pub(crate) const RETRY_PREFIX: &str = "%RETRY%";
/// The prefix of the topics that hold the messages that a group has rejected too often.
pub(crate) const DEAD_LETTER_PREFIX: &str = "%DLQ%";
/// The consumer group under which the broker's transaction checker stores its offsets in the topics
/// [`HALF`] and [`OP`].
pub const TRANSACTION_GROUP: &str = "CID_RMQ_SYS_TRANS";
/// The id of the only queue of the topics [`HALF`] and [`OP`].
pub const TRANSACTION_QUEUE: i32 = 0;

/// Returns true for a topic that holds messages until the broker stores them again under their real
/// topic.
pub fn is_deferred_delivery_topic(topic: &str) -> bool {
    [SCHEDULE, TIMER, HALF].contains(&topic)
}

/// Returns true for a system topic that only the broker reads, including those that hold delayed,
/// scheduled and half messages.
pub fn is_internal(topic: &str) -> bool {
    has_internal_name(topic.as_bytes())
}

#[inline]
fn has_internal_name(topic: &[u8]) -> bool {
    topic == SCHEDULE.as_bytes()
        || topic == SELF_TEST.as_bytes()
        || topic == GIVEN_UP.as_bytes()
        || topic == b"OFFSET_MOVED_EVENT"
        || topic.starts_with(b"rmq_sys_")
        || topic.starts_with(b"RMQ_SYS_")
}

/// Returns true for a retry or dead-letter topic, which holds copies of messages that a consumer
/// rejected.
pub fn is_retry_or_dead_letter(topic: &str) -> bool {
    topic.starts_with(RETRY_PREFIX) || topic.starts_with(DEAD_LETTER_PREFIX)
}

/// Returns true for a topic to which producers send, so neither an internal nor a retry topic.
#[inline]
pub(crate) fn is_producers_topic(topic: &[u8]) -> bool {
    !has_internal_name(topic)
        && !topic.starts_with(RETRY_PREFIX.as_bytes())
        && !topic.starts_with(DEAD_LETTER_PREFIX.as_bytes())
}

/// Parses the body of a record in the transaction topic [`OP`]: the queue offsets of half messages
/// that were committed or rolled back. The body is one decimal offset up to 5.0, and a
/// comma-separated list since 5.1.
pub fn parse_resolved_half_offsets(body: &[u8]) -> impl Iterator<Item = i64> {
    let numbers = body.split(|byte| *byte == b',');
    numbers.filter_map(|number| std::str::from_utf8(number).ok()?.parse().ok())
}

/// Returns true for a light message queue, whose entries point to the messages of other topics
/// (`MixAll#isLmq`).
pub(crate) fn is_light_queue(topic: &str) -> bool {
    topic.starts_with("%LMQ%")
}
