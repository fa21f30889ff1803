//! Follows a pointer into the commit log, as `CommitLog#getMessage` does.

use super::rules::Reader;
use crate::contents::running::RunningBroker;
use crate::format::consume_queue::Unit;
use crate::format::message;
use crate::records::Record;
use storescope_bytes::decode::java;
use storescope_bytes::store::ReadError;

/// What a queue entry or a timer log record leads to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Target {
    /// No file has these bytes, so the broker returns nothing.
    Absent,
    /// A queue in RocksDB has no entry at this queue offset, although it has earlier ones.
    Hole,
    /// The size is 0.
    Empty,
    /// The log ends before these bytes, and new messages will take their place.
    PastEnd,
    Undecodable,
    /// A message that names no queue to which it could be forwarded (`REAL_QID`). Only delayed and
    /// timed messages need one.
    WithoutDestination,
    Forwardable,
}

impl Target {
    pub fn of(
        running: &RunningBroker<'_>,
        pointer: Unit,
        reader: Reader,
    ) -> Result<Self, ReadError> {
        if let Some(target) = Self::unread(running, pointer) {
            return Ok(target);
        }
        let classify = |record: &Record<'_>| Self::of_record(record, pointer, reader);
        let target = running.with_record(pointer, classify)?;
        Ok(target.unwrap_or(Self::Undecodable))
    }

    /// Returns the target of a pointer to no bytes, which is known without a read.
    fn unread(running: &RunningBroker<'_>, pointer: Unit) -> Option<Self> {
        if pointer == Unit::BLANK {
            Some(Self::Absent)
        } else if pointer.size <= 0 {
            // RocksDB has no such entries: one that it lacks only reads as zeros here.
            let is_entry = !running.memory.in_rocksdb && running.locate_message(pointer).is_some();
            Some(if is_entry { Self::Empty } else { Self::Absent })
        } else if running.locate_message(pointer).is_some() {
            None
        } else if pointer.end() > running.memory.log.max_offset() {
            Some(Self::PastEnd)
        } else {
            Some(Self::Absent)
        }
    }

    /// The lengths and the ports must be valid, and a compressed body must be intact.
    fn of_record(record: &Record<'_>, pointer: Unit, reader: Reader) -> Self {
        let size = i64::from(pointer.size);
        let is_decodable = (record.size == size || record.size < size && reader.ignores_the_rest())
            && record.has_valid_lengths
            && record.has_valid_ports
            && (record.has_intact_body || !message::is_compressed(record.stored.sys_flag));
        let destination = message::property_value(record.properties, "REAL_QID");
        match destination.and_then(|id| java::parse_int(&message::decode_text(id))) {
            _ if !is_decodable => Self::Undecodable,
            Some(_) => Self::Forwardable,
            None => Self::WithoutDestination,
        }
    }
}
