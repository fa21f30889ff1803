//! Says what has become of each line of `resend.jsonl`. The resend programs decide in the same way.

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use std::collections::HashSet;
use storescope_bytes::decode::hex;

const TIMER_TOPIC: &str = "rmq_sys_wheel_timer";

/// Identifies a line in the journal: the SHA-256 of its text, in hex.
pub fn line_digest(line: &str) -> String {
    hex(&Sha256::digest(line))
}

/// The exported messages of one topic. Each counts once in the total.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ResendCounts {
    pub sent: u64,
    /// Every known group had received them.
    pub received: u64,
    /// Only their producer can send them: the transaction is undecided, or the body is unusable.
    pub held: u64,
    pub pending: u64,
    /// Those of the `pending` ones that only one group was still retrying.
    pub retries: u64,
    /// Those of the `pending` ones that RocketMQ's timer has held. Whether it still delivers an
    /// overdue one depends on which of its threads starts first.
    pub timed: u64,
}

impl ResendCounts {
    pub fn total(self) -> u64 {
        [self.sent, self.received, self.held, self.pending]
            .iter()
            .sum()
    }
}

/// The property of an exported line which shows that one group was retrying the message.
#[derive(Default, Deserialize)]
pub struct RetryMark {
    #[serde(rename = "RETRY_TOPIC")]
    retry_topic: Option<IgnoredAny>,
}

impl RetryMark {
    /// A retry of a pop consumer lacks the property, so the line's `stored_topic` counts too.
    pub fn is_retry(&self, stored_topic: Option<&str>) -> bool {
        self.retry_topic.is_some() || stored_topic.is_some_and(|it| it.starts_with("%RETRY%"))
    }
}

/// The digests of the lines that need no sending.
#[derive(Default)]
pub struct Journal<'t> {
    pub sent: HashSet<&'t str>,
    /// A later repair has saved these messages.
    pub saved: HashSet<&'t str>,
}

impl Journal<'_> {
    /// Counts `line` under its topic in `record`.
    pub fn count(&self, line: &str, record: &mut super::IncidentRecord) -> serde_json::Result<()> {
        #[derive(Deserialize)]
        struct Labels {
            topic: String,
            #[serde(rename = "storedTopic")]
            stored_topic: Option<String>,
            received: Option<IgnoredAny>,
            transaction: Option<IgnoredAny>,
            compressed: Option<IgnoredAny>,
            #[serde(default)]
            properties: RetryMark,
        }
        let labels: Labels = serde_json::from_str(line)?;
        let (digest, counts) = (line_digest(line), &mut record.topic(&labels.topic).exported);
        let count = if self.sent.contains(digest.as_str()) {
            &mut counts.sent
        } else if self.saved.contains(digest.as_str()) {
            return Ok(());
        } else if labels.transaction.or(labels.compressed).is_some() {
            &mut counts.held
        } else if labels.received.is_some() {
            &mut counts.received
        } else {
            let is_retry = labels.properties.is_retry(labels.stored_topic.as_deref());
            counts.retries = counts.retries.saturating_add(is_retry.into());
            let is_timed = labels.stored_topic.as_deref() == Some(TIMER_TOPIC);
            counts.timed = counts.timed.saturating_add(is_timed.into());
            &mut counts.pending
        };
        *count = count.saturating_add(1);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::incident::IncidentRecord;

    #[test]
    fn the_messages_that_can_arrive_twice_are_counted() {
        let mut record = IncidentRecord::new(false);
        for line in [
            r#"{"topic":"T","properties":{"RETRY_TOPIC":"T"}}"#,
            r#"{"topic":"T","storedTopic":"%RETRY%pop_T","properties":{}}"#,
            r#"{"topic":"T","storedTopic":"SCHEDULE_TOPIC_XXXX"}"#,
            r#"{"topic":"T","storedTopic":"rmq_sys_wheel_timer"}"#,
        ] {
            Journal::default().count(line, &mut record).unwrap();
        }
        assert_eq!(record.total(|topic| topic.exported.retries), 2);
        assert_eq!(record.total(|topic| topic.exported.timed), 1);
    }
}
