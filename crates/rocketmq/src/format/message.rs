//! A commit log record. Records are big-endian, follow each other without gaps, and never span two
//! files.
//!
//! | offset | size | field | meaning |
//! |---|---|---|---|
//! | 0 | 4 | totalSize | bytes of the record, this field included |
//! | 4 | 4 | magicCode | `daa320a7` a message, `daa320ab` one with a topic length of two bytes (5.x), `cbd43194` a blank (filler to the end of the file) |
//! | 8 | 4 | bodyCRC | CRC-32 of the body, top bit cleared |
//! | 12 | 4 | queueId | |
//! | 16 | 4 | flag | set by the producer |
//! | 20 | 8 | queueOffset | offset in its consume queue |
//! | 28 | 8 | physicalOffset | commit log offset at which it was written |
//! | 36 | 4 | sysFlag | compressed 1, multiple tags 2, transaction 4 and 8, IPv6 born 16, IPv6 store 32 |
//! | 40 | 8 | bornTimestamp | ms |
//! | 48 | 8, 20 | bornHost | address, port |
//! | 56 | 8 | storeTimestamp | ms; an IPv6 born host shifts this and all later fields by 12 bytes |
//! | 64 | 8, 20 | storeHost | |
//! | 72 | 4 | reconsumeTimes | |
//! | 76 | 8 | preparedTransactionOffset | |
//! | 84 | 4 | bodyLength | a negative length means 0 |
//! | 88 | … | body | |
//! | … | 1, 2 | topicLength | two bytes in version 2 |
//! | … | … | topic | UTF-8 |
//! | … | 2 | propertiesLength | a negative length means 0 |
//! | … | … | properties | name, byte 01, value; pairs are separated by byte 02, and a trailing separator is optional |
//!
//! Parsing has three stages, because the broker validates between them: [`parse_size_and_magic`]
//! (size and magic), [`parse_header_and_body`] (up to and including the body) and
//! [`parse_topic_and_properties`] (topic and properties).
//!
//! Source: `CommitLog.MessageExtEncoder`, `MessageDecoder`; since 5.0 `MessageExtEncoder`,
//! `MessageVersion`.

use super::field::{read_hex, read_int, read_long, read_short, read_timestamp};
use super::topics::RETRY_PREFIX;
use std::borrow::Cow;
use storescope_bytes::decode::field_names;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::decode::{Cursor, CursorError, Fields, Value, java, num};
use storescope_bytes::store::find::search;
use storescope_bytes::store::{ReadError, ReadWindow};

/// The magic code of a version 1 message (`MessageDecoder.MESSAGE_MAGIC_CODE`).
pub const MESSAGE_MAGIC: i32 = -626_843_481;
/// `MessageDecoder.MESSAGE_MAGIC_CODE_V2`, from 5.0 on: for topics longer than 127 bytes.
pub const MESSAGE_MAGIC_V2: i32 = -626_843_477;
/// The magic code of the padding record that fills the unused end of a commit log file
/// (`CommitLog.BLANK_MAGIC_CODE`).
pub const BLANK_MAGIC: i32 = -875_286_124;

/// The size of a record without its hosts, body, topic, topic length and properties.
const FIXED_FIELDS_LEN: i32 = 4 + 4 + 4 + 4 + 4 + 8 + 8 + 4 + 8 + 8 + 4 + 8 + 4 + 2;

/// The record format version (`MessageVersion`). V1 stores the topic length in one byte, V2 in two.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageVersion {
    V1,
    V2,
}

impl MessageVersion {
    /// Returns the version for a magic code, or `None` if it is not the magic code of a message.
    pub fn from_magic(magic: i32) -> Option<Self> {
        match magic {
            MESSAGE_MAGIC => Some(Self::V1),
            MESSAGE_MAGIC_V2 => Some(Self::V2),
            _ => None,
        }
    }

    /// Returns true if `magic` is the magic code of a message of either version.
    pub fn is_message(magic: i32) -> bool {
        Self::from_magic(magic).is_some()
    }

    fn topic_length_field_size(self) -> i32 {
        match self {
            Self::V1 => 1,
            Self::V2 => 2,
        }
    }
}

/// The position of `magicCode` in a record. The `*_AT` constants allow reading a field without
/// parsing the record.
pub const MAGIC_AT: u64 = 4;
pub const QUEUE_OFFSET_AT: u64 = 20;
pub const PHYSICAL_OFFSET_AT: u64 = 28;
pub const SYS_FLAG_AT: u64 = 36;
pub(crate) const BODY_CRC_AT: u64 = 8;

/// The size of a Java `int` field, such as `totalSize` or the magic code.
pub(crate) const INT_LEN: u64 = 4;
/// The size of a Java `long` field, such as an offset or a timestamp.
pub(crate) const LONG_LEN: u64 = 8;
/// The size of `totalSize` and the magic code, with which every record begins.
pub(crate) const FRAME_LEN: u64 = 8;
/// The length of the last property, if that holds the record's own checksum
/// (`CommitLog.CRC32_RESERVED_LEN`).
pub(crate) const PROPERTY_CRC_LEN: usize = 20;

const BORN_HOST_V6: i32 = 1 << 4;
const STORE_HOST_V6: i32 = 1 << 5;
/// The `sysFlag` bits that mark a host as IPv6. Releases up to 4.5 ignore them and read every host
/// as eight bytes.
const V6_HOSTS: i32 = BORN_HOST_V6 | STORE_HOST_V6;
const COMPRESSED: i32 = 1;
const TRANSACTION: i32 = 3 << 2;
/// `NEED_UNWRAP_FLAG` and `INNER_BATCH_FLAG`.
const INNER_BATCH: i32 = 3 << 6;

/// The transaction state of a message (`MessageSysFlag.getTransactionValue`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transaction {
    None,
    Prepared,
    Commit,
    Rollback,
}

/// The `sysFlag` of a filler record with which a storescope repair replaces a destroyed message, at
/// the same queue offset. No broker uses or checks the upper sixteen bits.
pub(crate) const FILLER_FLAG: i32 = 0x5353 << 16;

/// Returns true for a filler record that a storescope repair wrote over destroyed data. A
/// placeholder has either `FILLER_FLAG` or, if it belongs to no queue, the flag of a rolled-back
/// transaction. No broker writes either flag.
#[inline]
pub fn is_repair_filler(sys_flag: i32) -> bool {
    transaction(sys_flag) == Transaction::Rollback || sys_flag == FILLER_FLAG
}

/// Extracts the transaction state from a record's `sysFlag`.
#[inline]
pub fn transaction(sys_flag: i32) -> Transaction {
    match (sys_flag & TRANSACTION) >> 2 {
        0 => Transaction::None,
        1 => Transaction::Prepared,
        2 => Transaction::Commit,
        _ => Transaction::Rollback,
    }
}

/// Returns true for a record that holds a whole batch. The broker stores one only for a topic with
/// batch queues (`SendMessageProcessor#sendBatchMessage`).
pub(crate) fn is_inner_batch(sys_flag: i32) -> bool {
    sys_flag & INNER_BATCH == INNER_BATCH
}

/// Returns true if `sysFlag` marks the body as compressed.
pub fn is_compressed(sys_flag: i32) -> bool {
    sys_flag & COMPRESSED != 0
}

/// Returns true if `sysFlag` marks the born host or the store host as IPv6.
#[inline]
pub fn has_v6_host(sys_flag: i32) -> bool {
    sys_flag & V6_HOSTS != 0
}

/// Returns `sys_flag` as a release interprets it: the IPv6 bits are cleared unless the release
/// supports `v6_hosts`.
pub fn host_flags(sys_flag: i32, v6_hosts: bool) -> i32 {
    if v6_hosts {
        sys_flag
    } else {
        sys_flag & !V6_HOSTS
    }
}

/// Returns the size of the `bornHost` field (address and port) in bytes.
pub fn born_host_len(sys_flag: i32) -> i32 {
    if sys_flag & BORN_HOST_V6 == 0 { 8 } else { 20 }
}

/// Returns the size of the `storeHost` field (address and port) in bytes.
pub fn store_host_len(sys_flag: i32) -> i32 {
    if sys_flag & STORE_HOST_V6 == 0 { 8 } else { 20 }
}

/// Returns the position of `storeTimestamp` in a record.
pub fn store_timestamp_at(sys_flag: i32) -> u64 {
    num::pos_of(i64::from(born_host_len(sys_flag))).saturating_add(48)
}

/// Returns the total size that a record with these field lengths must have
/// (`CommitLog.calMsgLength`). Negative body and property lengths count as 0.
pub fn expected_length(
    version: MessageVersion,
    sys_flag: i32,
    body_len: i32,
    topic_len: i32,
    properties_len: i32,
) -> i32 {
    FIXED_FIELDS_LEN
        .wrapping_add(version.topic_length_field_size())
        .wrapping_add(born_host_len(sys_flag))
        .wrapping_add(store_host_len(sys_flag))
        .wrapping_add(body_len.max(0))
        .wrapping_add(topic_len)
        .wrapping_add(properties_len.max(0))
}

/// The reason why a record cannot be parsed. The variants correspond to the exceptions that Java
/// throws.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecordParseError {
    Stop(CursorError),
    /// A field has a negative length or does not fit the `totalSize`-byte array that the broker
    /// copies it into (`IndexOutOfBoundsException`).
    Part {
        name: &'static str,
        len: i32,
        room: i32,
    },
}

impl From<CursorError> for RecordParseError {
    fn from(stop: CursorError) -> Self {
        Self::Stop(stop)
    }
}

/// Returns the position of the first message magic code in `bytes`.
pub fn find_magic(bytes: &[u8]) -> Option<usize> {
    // The magic codes of both versions start with these three bytes.
    let candidates = memchr::memmem::find_iter(bytes, &[0xda, 0xa3, 0x20]);
    candidates
        .into_iter()
        .find(|at| matches!(bytes.get(at.saturating_add(3)), Some(0xa7 | 0xab)))
}

/// Finds the next plausible record start in damaged data, or returns `end`. `file_offset` is the
/// log offset of the file.
///
/// A candidate needs a magic code and a `physicalOffset` field that matches its position. A magic
/// code alone can occur by chance, and the random size before it could cost a read of the entire
/// file.
pub fn find_next_record(
    window: &mut ReadWindow<'_>,
    mut from: u64,
    end: u64,
    file_offset: i64,
) -> Result<u64, ReadError> {
    const PHYSICAL_OFFSET: std::ops::Range<usize> = 28..36;
    let find_frame = |bytes: &[u8]| bytes.get(num::usize_of(MAGIC_AT)..).and_then(find_magic);
    while let Some(position) = search(window, from, end, FRAME_LEN, find_frame)? {
        let header = window.bytes_at(position, PHYSICAL_OFFSET.end)?;
        let actual_offset = file_offset.wrapping_add(long_of(position));
        if header.get(PHYSICAL_OFFSET) == Some(&actual_offset.to_be_bytes()) {
            return Ok(position);
        }
        from = position.saturating_add(1);
    }
    Ok(end)
}

/// The first eight bytes of a record: its total size and magic code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Frame {
    pub total_size: i32,
    pub magic: i32,
}

/// Parses the size and magic code at the start of a record.
#[inline(always)]
pub fn parse_size_and_magic(
    cursor: &mut Cursor<'_>,
    fields: &mut impl Fields,
) -> Result<Frame, CursorError> {
    let total_size = read_int(cursor, fields, "totalSize")?;
    let at = cursor.pos();
    let magic = cursor.i32()?;
    fields.field("magicCode", at, 4, || Value::Hex(num::u32_bits(magic)));
    Ok(Frame { total_size, magic })
}

/// The raw bytes of a host field: an IPv4 or IPv6 address, followed by a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Host<'a>(pub &'a [u8]);

/// The fields of a record from `bodyCRC` up to and including the body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordHeaderAndBody<'a> {
    pub body_crc: i32,
    pub queue_id: i32,
    pub flag: i32,
    pub queue_offset: i64,
    pub physical_offset: i64,
    pub sys_flag: i32,
    pub born_timestamp: i64,
    pub born_host: Host<'a>,
    pub store_timestamp: i64,
    pub store_host: Host<'a>,
    pub reconsume_times: i32,
    pub prepared_transaction_offset: i64,
    pub body_len: i32,
    pub body: &'a [u8],
}

impl RecordHeaderAndBody<'_> {
    /// Returns true if both hosts have a valid port. A client fails to decode a message with an
    /// invalid one.
    pub(crate) fn has_valid_ports(&self) -> bool {
        is_port(self.born_host.port()) && is_port(self.store_host.port())
    }
}

/// Returns true if `port` is a valid TCP port number.
pub(crate) fn is_port(port: i32) -> bool {
    u16::try_from(port).is_ok()
}

/// Returns true if `bytes` are a topic name that `TopicValidator` allows, or the name
/// `%RETRY%group+topic` that the broker gives a POP retry topic with `enableRetryTopicV2`.
#[inline]
pub(crate) fn is_topic(bytes: &[u8]) -> bool {
    !bytes.is_empty() && longest_topic_len(bytes) == bytes.len()
}

/// Returns the length of the longest topic name at the start of `bytes`.
#[inline]
pub(crate) fn longest_topic_len(bytes: &[u8]) -> usize {
    let is_allowed = |byte: &&u8| {
        byte.is_ascii_alphanumeric()
            || matches!(byte, b'%' | b'|' | b'-' | b'_')
            || (**byte == b'+' && bytes.starts_with(RETRY_PREFIX.as_bytes()))
    };
    bytes.iter().take_while(is_allowed).count()
}

/// Parses the fields that follow the [`Frame`], up to and including the body.
///
/// The broker copies each variable-length field into an array of `capacity` bytes, and a longer
/// field is an error; `None` means no limit. With `with_body: false` the body is exempt from that
/// limit, because dispatch skips the body.
#[inline(always)]
pub fn parse_header_and_body<'a>(
    cursor: &mut Cursor<'a>,
    capacity: Option<i32>,
    with_body: bool,
    fields: &mut impl Fields,
) -> Result<RecordHeaderAndBody<'a>, RecordParseError> {
    parse_head_for_release(cursor, capacity, with_body, true, fields)
}

/// Parses like [`parse_header_and_body`]. Without `supports_ipv6`, it reads every host as eight
/// bytes, as releases before 4.6 do. Without `copies_body`, the body may exceed `capacity`.
#[inline(always)]
pub fn parse_head_for_release<'a>(
    cursor: &mut Cursor<'a>,
    capacity: Option<i32>,
    copies_body: bool,
    supports_ipv6: bool,
    fields: &mut impl Fields,
) -> Result<RecordHeaderAndBody<'a>, RecordParseError> {
    let body_crc = read_hex(cursor, fields, "bodyCRC")?;
    let queue_id = read_int(cursor, fields, "queueId")?;
    let flag = read_int(cursor, fields, "flag")?;
    let queue_offset = read_long(cursor, fields, "queueOffset")?;
    let physical_offset = read_long(cursor, fields, "physicalOffset")?;
    let sys_flag = read_int(cursor, fields, "sysFlag")?;
    let host_bits = host_flags(sys_flag, supports_ipv6);
    let born_host_size = born_host_len(host_bits);
    let store_host_size = store_host_len(host_bits);
    let born_timestamp = read_timestamp(cursor, fields, "bornTimestamp")?;
    let born_host = read_host(cursor, capacity, born_host_size, fields, "bornHost")?;
    let store_timestamp = read_timestamp(cursor, fields, field_names::STORE_TIMESTAMP)?;
    let store_host = read_host(cursor, capacity, store_host_size, fields, "storeHost")?;
    let reconsume_times = read_int(cursor, fields, "reconsumeTimes")?;
    let prepared_transaction_offset = read_long(cursor, fields, "preparedTransactionOffset")?;
    let body_len = read_int(cursor, fields, "bodyLength")?;
    let body: &[u8] = if body_len > 0 {
        // A body that is skipped is not copied, so it may be of any length.
        let body_capacity = if copies_body { capacity } else { None };
        read_bytes_field(cursor, body_capacity, body_len, fields, field_names::BODY)?
    } else {
        &[]
    };
    Ok(RecordHeaderAndBody {
        body_crc,
        queue_id,
        flag,
        queue_offset,
        physical_offset,
        sys_flag,
        born_timestamp,
        born_host,
        store_timestamp,
        store_host,
        reconsume_times,
        prepared_transaction_offset,
        body_len,
        body,
    })
}

/// The raw topic and properties of a record, with their positions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TopicAndProperties<'a> {
    pub topic_at: usize,
    pub topic: &'a [u8],
    pub topic_len: i32,
    pub properties_at: usize,
    pub properties: &'a [u8],
    pub properties_len: i32,
}

/// Parses the topic and properties, which follow the body. Either is an error if it is longer than
/// `capacity`.
#[inline(always)]
pub fn parse_topic_and_properties<'a>(
    cursor: &mut Cursor<'a>,
    version: MessageVersion,
    capacity: Option<i32>,
    fields: &mut impl Fields,
) -> Result<TopicAndProperties<'a>, RecordParseError> {
    let topic_len_at = cursor.pos();
    let topic_len = match version {
        MessageVersion::V1 => i32::from(cursor.i8()?),
        MessageVersion::V2 => i32::from(cursor.i16()?),
    };
    let topic_at = cursor.pos();
    fields.field(
        "topicLength",
        topic_len_at,
        topic_at.saturating_sub(topic_len_at),
        || Value::Int(i64::from(topic_len)),
    );
    let topic = read_bytes_field(cursor, capacity, topic_len, fields, field_names::TOPIC)?;
    let properties_len = i32::from(read_short(cursor, fields, "propertiesLength")?);
    let properties_at = cursor.pos();
    let properties: &[u8] = if properties_len > 0 {
        read_bytes_field(
            cursor,
            capacity,
            properties_len,
            fields,
            field_names::PROPERTIES,
        )?
    } else {
        &[]
    };
    Ok(TopicAndProperties {
        topic_at,
        topic,
        topic_len,
        properties_at,
        properties,
        properties_len,
    })
}

/// Iterates over the properties that have both a name and a value, in file order
/// (`MessageDecoder.string2messageProperties`).
///
/// The broker keeps the last value of a repeated name. It decodes UTF-8 before splitting, but
/// splitting the raw bytes gives the same result, because a malformed sequence never consumes a
/// separator.
pub fn properties(bytes: &[u8]) -> PropertyIter<'_> {
    PropertyIter { rest: bytes }
}

/// An iterator over the name and value of each property of a record.
pub struct PropertyIter<'p> {
    rest: &'p [u8],
}

impl<'p> Iterator for PropertyIter<'p> {
    type Item = (&'p [u8], &'p [u8]);

    #[inline(always)]
    fn next(&mut self) -> Option<Self::Item> {
        loop {
            let name_end = find_separator([1, 2], self.rest)?;
            let (name, after) = self.rest.split_at_checked(name_end)?;
            let (separator, after) = after.split_first()?;
            self.rest = after;
            if *separator == 2 {
                continue;
            }
            let value_end = find_separator([2], after).unwrap_or(after.len());
            let (value, after) = after.split_at_checked(value_end)?;
            self.rest = after.split_first().map_or(&[], |(_, after)| after);
            if !name.is_empty() && !value.is_empty() {
                return Some((name, value));
            }
        }
    }
}

/// Returns the position of the first separator, searching eight bytes at a time. Names and values
/// are too short to repay the setup cost of a SIMD search.
#[inline(always)]
pub(crate) fn find_separator<const N: usize>(separators: [u8; N], bytes: &[u8]) -> Option<usize> {
    let eight = |byte| u64::from_le_bytes([byte; 8]);
    // Finds a zero byte among eight with a bit trick: the lowest set bit of the result lies in the
    // first zero byte of `word`.
    let zeros = |word: u64| word.wrapping_sub(eight(1)) & !word & eight(0x80);
    let (words, rest) = bytes.as_chunks::<8>();
    let mut at = 0usize;
    for word in words {
        let word = u64::from_le_bytes(*word);
        let found = separators
            .iter()
            .fold(0, |found, one| found | zeros(word ^ eight(*one)));
        if found != 0 {
            return at.checked_add(num::usize_of((found.trailing_zeros() / 8).into()));
        }
        at = at.wrapping_add(8);
    }
    at.checked_add(
        rest.iter()
            .position(|byte| separators.iter().any(|one| one == byte))?,
    )
}

/// Returns the value of the last property with the given name.
pub(crate) fn property_value<'t>(bytes: &'t [u8], wanted: &str) -> Option<&'t [u8]> {
    properties(bytes)
        .filter(|(name, _)| *name == wanted.as_bytes())
        .last()
        .map(|(_, value)| value)
}

impl Host<'_> {
    /// Formats the address as Java does: `10.0.254.0`, `2001:0:0:0:0:0:0:fe01`.
    pub fn address(&self) -> String {
        match self.0 {
            [a, b, c, d, _, _, _, _] => format!("{a}.{b}.{c}.{d}"),
            // Inet6Address turns an IPv4-mapped address back into IPv4.
            [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, a, b, c, d, ..] => {
                format!("{a}.{b}.{c}.{d}")
            }
            bytes => {
                let (pairs, _) = bytes.as_chunks::<2>();
                let groups: Vec<String> = pairs
                    .iter()
                    .take(8)
                    .map(|pair| format!("{:x}", u16::from_be_bytes(*pair)))
                    .collect();
                groups.join(":")
            }
        }
    }

    /// Returns the port number.
    pub fn port(&self) -> i32 {
        self.0
            .last_chunk::<4>()
            .map_or(0, |port| num::i32_be(*port))
    }
}

#[inline(always)]
fn read_host<'a>(
    cursor: &mut Cursor<'a>,
    capacity: Option<i32>,
    len: i32,
    fields: &mut impl Fields,
    name: &'static str,
) -> Result<Host<'a>, RecordParseError> {
    let at = cursor.pos();
    let host = Host(take_field_within_capacity(cursor, capacity, len, name)?);
    fields.field(name, at, host.0.len(), || {
        Value::Text(format!("{}:{}", host.address(), host.port()))
    });
    Ok(host)
}

#[inline(always)]
fn read_bytes_field<'a>(
    cursor: &mut Cursor<'a>,
    capacity: Option<i32>,
    len: i32,
    fields: &mut impl Fields,
    name: &'static str,
) -> Result<&'a [u8], RecordParseError> {
    let at = cursor.pos();
    let bytes = take_field_within_capacity(cursor, capacity, len, name)?;
    fields.field(name, at, bytes.len(), || match name {
        field_names::TOPIC => Value::Text(java::string(bytes).into_owned()),
        field_names::PROPERTIES => Value::Text(format_properties(bytes)),
        _ => Value::Bytes(num::u64_of(bytes.len())),
    });
    Ok(bytes)
}

fn format_properties(bytes: &[u8]) -> String {
    properties(bytes)
        .map(|(name, value)| format!("{}={}", decode_text(name), decode_text(value)))
        .collect::<Vec<_>>()
        .join(" · ")
}

#[inline(always)]
fn take_field_within_capacity<'a>(
    cursor: &mut Cursor<'a>,
    capacity: Option<i32>,
    len: i32,
    name: &'static str,
) -> Result<&'a [u8], RecordParseError> {
    let fits = len >= 0 && capacity.is_none_or(|capacity| len <= capacity);
    match usize::try_from(len) {
        Ok(bytes) if fits => Ok(cursor.take(bytes)?),
        _ => Err(RecordParseError::Part {
            name,
            len,
            room: capacity.unwrap_or(0),
        }),
    }
}

/// Decodes a topic or property as Java decodes UTF-8.
pub fn decode_text(bytes: &[u8]) -> Cow<'_, str> {
    java::string(bytes)
}

/// Returns a message's label, such as `TopicA/0 #17`. A topic that damage has destroyed is shown as
/// `(topic?)`, which reads the same in both languages.
pub(crate) fn label(topic: &str, queue_id: i64, queue_offset: i64) -> String {
    let is_destroyed = topic.bytes().all(|byte| byte == 0);
    let topic = if is_destroyed { "(topic?)" } else { topic };
    format!("{topic}/{queue_id} #{queue_offset}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_retry_topic_may_contain_a_plus() {
        assert!(is_topic(b"%RETRY%billing+Orders"));
        assert!(!is_topic(b"billing+Orders"));
        assert!(!is_topic(b""));
        assert_eq!(longest_topic_len(b"%RETRY%a+b\0\x10"), 10);
    }

    #[test]
    fn properties_are_read_with_and_without_the_last_separator() {
        let tags_and_keys: [(&[u8], &[u8]); 2] = [(b"TAGS", b"a"), (b"KEYS", b"k1 k2")];
        let pairs: Vec<_> = properties(b"TAGS\x01a\x02KEYS\x01k1 k2").collect();
        assert_eq!(pairs, tags_and_keys);
        let pairs: Vec<_> = properties(b"TAGS\x01a\x02KEYS\x01k1 k2\x02").collect();
        assert_eq!(pairs, tags_and_keys);
    }

    #[test]
    fn incomplete_properties_are_skipped_and_the_last_duplicate_wins() {
        assert_eq!(properties(b"\x01v\x02n\x01\x02x\x02").count(), 0);
        assert_eq!(property_value(b"a\x011\x02a\x012", "a"), Some(&b"2"[..]));
    }

    #[test]
    fn hosts_are_formatted_as_in_java() {
        assert_eq!(
            Host(&[10, 0, 254, 0, 0, 0, 0x2a, 0x9f]).address(),
            "10.0.254.0"
        );
        assert_eq!(Host(&[10, 0, 254, 0, 0, 0, 0x2a, 0x9f]).port(), 10911);
        let mut v6 = [0u8; 20];
        v6[0] = 0x20;
        v6[1] = 1;
        v6[14] = 0xfe;
        v6[15] = 1;
        assert_eq!(Host(&v6).address(), "2001:0:0:0:0:0:0:fe01");
    }
}
