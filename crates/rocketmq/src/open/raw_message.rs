//! Decodes single messages before the store's settings are known, without the broker's checks.

use crate::format::layout;
use crate::format::message::{
    self, FRAME_LEN, MessageVersion, RecordHeaderAndBody, TopicAndProperties,
};
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{pos_of, u64_of, usize_of};
use storescope_bytes::store::{ReadError, ReadWindow, Store};
use storescope_model::Location;

/// The number of messages that are sampled from the newest non-empty commit log file.
const SAMPLED_MESSAGES: usize = 200;
/// The byte that ends a property.
const PROPERTY_SEPARATOR: u8 = 2;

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

/// Returns the features and the locations of the first messages in the newest log file that has
/// any.
pub(super) fn sample_newest_messages(
    store: &Store,
) -> Result<Vec<(MessageFeatures, Location)>, ReadError> {
    let dir = layout::commit_log_dir();
    let mut samples = Vec::new();
    for entry in store.list(&dir).unwrap_or_default().iter().rev() {
        let path = dir.join(&entry.name);
        let Some(file) = store.get(&path) else {
            continue;
        };
        let mut window = ReadWindow::for_point_reads(&**file);
        let mut position = 0u64;
        while samples.len() < SAMPLED_MESSAGES
            && let Some((features, len)) = read_message_features(&mut window, position)?
        {
            samples.push((features, Location::before(&path, position, FRAME_LEN)));
            position = position.saturating_add(len);
        }
        if !samples.is_empty() {
            break;
        }
    }
    Ok(samples)
}

/// The features of one message that depend on the release or the settings.
pub(super) struct MessageFeatures {
    pub version: MessageVersion,
    /// True if the properties end with a separator, and `None` if there are no properties.
    pub ends_with_separator: Option<bool>,
    pub has_crc: bool,
    pub has_v6_host: bool,
    /// True if the broker has assigned the message offsets in queues of other topics.
    pub is_multi_dispatched: bool,
}

/// Returns the features and the length of the message at `position`, or `None` if it does not
/// decode or if its fields do not add up to its size.
pub(super) fn read_message_features(
    window: &mut ReadWindow<'_>,
    position: u64,
) -> Result<Option<(MessageFeatures, u64)>, ReadError> {
    let bytes_left = window.file_size().saturating_sub(position);
    let mut frame_cursor = Cursor::new(window.bytes_at(position, usize_of(FRAME_LEN))?, bytes_left);
    let Ok(frame) = message::parse_size_and_magic(&mut frame_cursor, &mut ()) else {
        return Ok(None);
    };
    let Some(version) = MessageVersion::from_magic(frame.magic) else {
        return Ok(None);
    };
    let len = pos_of(i64::from(frame.total_size));
    if len == 0 || len > bytes_left {
        return Ok(None);
    }
    let mut cursor = Cursor::new(window.bytes_at(position, usize_of(len))?, bytes_left);
    let Some((head, tail)) = decode_message(&mut cursor, version) else {
        return Ok(None);
    };
    if u64_of(cursor.pos()) != len {
        return Ok(None);
    }
    let properties = tail.properties;
    let features = MessageFeatures {
        version,
        ends_with_separator: properties.last().map(|byte| *byte == PROPERTY_SEPARATOR),
        has_crc: memchr::memmem::find(properties, b"__CRC32#\x01").is_some(),
        has_v6_host: message::has_v6_host(head.sys_flag),
        is_multi_dispatched: message::property_value(properties, "INNER_MULTI_QUEUE_OFFSET")
            .is_some(),
    };
    Ok(Some((features, len)))
}
