//! Reads scheduled messages from the commit log and extracts the properties that the timer uses.

use crate::contents::running::RunningBroker;
use crate::format::consume_queue::Unit;
use crate::format::message::{self, MessageVersion};
use crate::records::window_for_one_record;
use storescope_bytes::decode::num::{pos_of, usize_of};
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::ReadError;
use storescope_model::Location;

/// The id of the timer topic's only queue.
pub const TIMER_QUEUE: i32 = 0;

/// The fields of a message that the timer reads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScheduledMessage {
    pub queue_id: i32,
    pub queue_offset: i64,
    /// The due time, from `TIMER_OUT_MS`. The timer gets stuck at a message without one.
    pub due: Option<i64>,
    pub properties: TimerProperties,
}

/// The properties that identify a scheduled message and describe its timer state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TimerProperties {
    /// `REAL_TOPIC` if present, otherwise the topic under which the message is stored.
    pub topic: String,
    pub uniq_key: Option<String>,
    pub keys: Option<String>,
    /// `TIMER_DEL_UNIQKEY`: the key of the message that this one cancels.
    pub cancelled_key: Option<String>,
    /// True if `TIMER_DEQUEUE_MS` is set, which means that the timer wrote this message after
    /// dequeuing it from the wheel.
    pub was_dequeued: bool,
    /// True if `REAL_QID` is a number. The timer cannot deliver the message otherwise.
    pub has_target_queue: bool,
}

impl TimerProperties {
    /// Extracts the timer's properties from a record's raw topic and properties.
    pub fn parse(topic: &[u8], properties: &[u8]) -> Self {
        let text = |bytes: &[u8]| message::decode_text(bytes).into_owned();
        let mut parsed = Self {
            topic: text(topic),
            ..Self::default()
        };
        for (name, value) in message::properties(properties) {
            match name {
                b"REAL_TOPIC" => parsed.topic = text(value),
                b"REAL_QID" => parsed.has_target_queue = java::parse_int(&text(value)).is_some(),
                b"UNIQ_KEY" => parsed.uniq_key = Some(text(value)),
                b"KEYS" => parsed.keys = Some(text(value)),
                b"TIMER_DEL_UNIQKEY" => parsed.cancelled_key = Some(text(value)),
                b"TIMER_DEQUEUE_MS" => parsed.was_dequeued = true,
                _ => {}
            }
        }
        parsed
    }

    /// Returns true if one of `cancelled_keys` names this message, either by its key or by its
    /// topic and key.
    pub fn is_cancelled_by(&self, cancelled_keys: &std::collections::BTreeSet<String>) -> bool {
        self.uniq_key.as_ref().is_some_and(|key| {
            cancelled_keys.contains(key)
                || cancelled_keys.contains(&format!("{}+{key}", self.topic))
        })
    }
}

/// Parses the `TIMER_OUT_MS` property.
fn parse_due_time(properties: &[u8]) -> Option<i64> {
    let mut all = message::properties(properties);
    let (_, value) = all.find(|(name, _)| *name == b"TIMER_OUT_MS")?;
    java::parse_long(std::str::from_utf8(value).ok()?)
}

/// Reads the message that a queue entry points to (`getMessageByCommitOffset`). Returns `None` if
/// it is missing or cannot be decoded.
pub fn read_scheduled(
    running: &RunningBroker<'_>,
    unit: Unit,
) -> Result<Option<ScheduledMessage>, ReadError> {
    if unit.size <= 0 {
        return Ok(None);
    }
    let Some((file, at)) = running.locate_message(unit) else {
        return Ok(None);
    };
    let size = pos_of(i64::from(unit.size));
    let mut window = window_for_one_record(running.disk.reader(file.file), size);
    let bytes = window.bytes_at(at, usize_of(size))?;
    Ok(decode_message(bytes.get(..usize_of(size)).unwrap_or(bytes)))
}

/// Returns the location of the message that a queue entry points to.
pub fn message_location(running: &RunningBroker<'_>, unit: Unit) -> Option<Location> {
    let (file, at) = running.locate_message(unit)?;
    let size = pos_of(i64::from(unit.size));
    Some(Location::before(&running.disk.path(file.file), at, size))
}

fn decode_message(bytes: &[u8]) -> Option<ScheduledMessage> {
    let mut cursor = Cursor::whole(bytes);
    let frame = message::parse_size_and_magic(&mut cursor, &mut ()).ok()?;
    let version = MessageVersion::from_magic(frame.magic)?;
    let head = message::parse_header_and_body(&mut cursor, None, true, &mut ()).ok()?;
    let tail = message::parse_topic_and_properties(&mut cursor, version, None, &mut ()).ok()?;
    Some(ScheduledMessage {
        queue_id: head.queue_id,
        queue_offset: head.queue_offset,
        due: parse_due_time(tail.properties),
        properties: TimerProperties::parse(tail.topic, tail.properties),
    })
}
