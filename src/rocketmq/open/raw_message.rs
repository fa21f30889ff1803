//! Decodes single messages before the store's settings are known, without the broker's checks.

use crate::decode::Cursor;
use crate::rocketmq::format::message::{
    self, MessageVersion, RecordHeaderAndBody, TopicAndProperties,
};

/// Decodes the message that begins at the cursor, or returns `None` if it is malformed.
pub(super) fn decode_message<'b>(
    cursor: &mut Cursor<'b>,
    version: MessageVersion,
) -> Option<(RecordHeaderAndBody<'b>, TopicAndProperties<'b>)> {
    message::parse_size_and_magic(cursor, &mut ()).ok()?;
    let with_body = true;
    let head = message::parse_header_and_body(cursor, None, with_body, &mut ()).ok()?;
    let tail = message::parse_topic_and_properties(cursor, version, None, &mut ()).ok()?;
    Some((head, tail))
}
