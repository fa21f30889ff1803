//! The log lines that `CommitLog#checkMessageAndReturnSize` prints for an invalid record.

use super::lines;
use crate::format::message::BODY_CRC_AT;
use crate::startup::StartupContext;
use crate::startup::record::reject::RejectReason;
use storescope_bytes::decode::num::i32_bits;
use storescope_bytes::store::StorePath;
use storescope_model::facts;
use storescope_model::{Fact, Facts};

impl StartupContext<'_> {
    /// Prints the log line, if any, for the invalid record at `position` in a commit log file.
    pub(crate) fn print_reject(&mut self, path: &StorePath, position: u64, reject: &RejectReason) {
        let (line, facts) = match reject {
            RejectReason::NothingWritten => (&lines::ILLEGAL_MAGIC, facts! { magic = "0" }),
            RejectReason::Magic { found } => {
                let magic = format!("{found:x}");
                (&lines::ILLEGAL_MAGIC, facts! { magic = magic })
            }
            RejectReason::BodyCrc { stored, computed } => (
                &lines::BODY_CRC,
                facts! { computed = crc_fact(*computed), stored = crc_fact(*stored) },
            ),
            // The broker's log line shows the record's body CRC as the "expected" property CRC.
            RejectReason::PropertyCrc { computed, .. } => {
                let body_crc = self.stored_body_crc(path, position);
                let facts = facts! { body = crc_fact(body_crc), computed = crc_fact(*computed) };
                (&lines::PROPERTY_CRC, facts)
            }
            RejectReason::PropertyCrcMissing | RejectReason::PropertyCrcZero => (
                &lines::PROPERTY_CRC_MISSING,
                self.topic_and_queue_facts(path, position),
            ),
            RejectReason::DupInfo { .. } => (&lines::DUP_INFO, reject.facts()),
            RejectReason::Lengths { .. } => (&lines::LENGTHS, reject.facts()),
            // For any other reason, the broker logs only the exception that it catches, if any.
            _ => match exception_text(reject) {
                Some(thrown) => (&lines::CHECK_THREW, facts! { thrown = thrown }),
                None => return,
            },
        };
        self.store_log.print(line, || facts);
    }

    /// Reads the body CRC field of the record at `position`.
    fn stored_body_crc(&self, path: &StorePath, position: u64) -> u32 {
        let mut bytes = [0; size_of::<u32>()];
        if let Some(file) = self.store.get(path) {
            // The error can be ignored: the scan has just read these bytes, and a read error would
            // have stopped it.
            let _ = file.read_exact_at(position.saturating_add(BODY_CRC_AT), &mut bytes);
        }
        u32::from_be_bytes(bytes)
    }
}

impl RejectReason {
    /// Returns the values that failed the check, as facts for a trace step or a log line.
    pub(crate) fn facts(&self) -> Facts {
        match self {
            Self::NothingWritten | Self::PropertyCrcMissing | Self::PropertyCrcZero => Facts::new(),
            Self::Underflow { need, left } | Self::BeyondFile { need, left } => {
                facts! { need = *need, left = *left }
            }
            Self::DupInfo { found } => {
                facts! { found = found.clone().map_or(Fact::from("null"), Fact::text) }
            }
            Self::BodyCrc { stored, computed } | Self::PropertyCrc { stored, computed } => {
                facts! { stored = Fact::content(*stored), computed = Fact::content(*computed) }
            }
            Self::InnerBatch { name, text } => facts! { part = *name, text = text.clone() },
            Self::OffsetField { stored } => facts! { stored = *stored },
            Self::Magic { found } => facts! { found = Fact::content(*found) },
            Self::NegativeSize { stored }
            | Self::NegativeFirst { stored }
            | Self::HugeSize { stored } => facts! { stored = *stored },
            Self::Part { name, len, room } => facts! { part = *name, len = *len, room = *room },
            Self::DelayLevel { text } => facts! { text = text.clone() },
            Self::Lengths {
                total_size,
                sum,
                body_len,
                topic_len,
                properties_len,
            } => facts! {
                total = *total_size,
                sum = *sum,
                body = *body_len,
                topicLength = *topic_len,
                properties = *properties_len,
            },
        }
    }
}

/// Returns a checksum as the signed `int` that the broker prints.
fn crc_fact(crc: u32) -> Fact {
    Fact::content(i32_bits(crc))
}

/// Returns the text of the Java exception that the broker logs for an invalid record, with the top
/// stack frame where that is certain.
fn exception_text(reject: &RejectReason) -> Option<String> {
    Some(match reject {
        RejectReason::Underflow { .. } => "java.nio.BufferUnderflowException: null".to_owned(),
        RejectReason::NegativeSize { stored } => format!(
            "java.lang.NegativeArraySizeException: {stored}\n\tat org.apache.rocketmq.store.CommitLog.checkMessageAndReturnSize"
        ),
        RejectReason::Part { len, room, .. } => format!(
            "java.lang.IndexOutOfBoundsException: Range [0, 0 + {len}) out of bounds for length {room}\n\tat jdk.internal.util.Preconditions.outOfBounds"
        ),
        RejectReason::DelayLevel { text } | RejectReason::InnerBatch { text, .. } => format!(
            "java.lang.NumberFormatException: For input string: \"{text}\"\n\tat java.lang.NumberFormatException.forInputString"
        ),
        _ => return None,
    })
}
