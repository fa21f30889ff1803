//! Messages of the formats v0 and v1. A compressed message is a *wrapper*: its value is another
//! message set, the *inner* messages.
//!
//! | at | bytes | field | |
//! |---|---|---|---|
//! | 0 | 8 | offset | in a wrapper, the offset of its last inner message |
//! | 8 | 4 | size | bytes that follow |
//! | 12 | 4 | crc | CRC-32 of everything from the magic on |
//! | 16 | 1 | magic | 0 or 1 |
//! | 17 | 1 | attributes | bits 0–2 codec, 3 timestamp type (v1) |
//! | 18 | 8 | timestamp | v1 only |
//! | | | key, value | length, then bytes; -1 is null |
//!
//! The offset and the size are covered by no checksum.

use super::batch;
use super::compression::{
    Codec, CodecChecks, GZIP_TRUNCATED, SnappyHeaderCheck, decompress_stream,
};
use super::record::{self, DecodedRecords, Record, RecordError};
use storescope_bytes::decode::field_names;
use storescope_bytes::decode::{Cursor, CursorError, Fields, Value, num};

/// The smallest value of the size field, that of a v0 message without key and value.
pub const MIN_MESSAGE_SIZE: i32 = 14;

const UNKNOWN_CODEC: RecordError = RecordError::Throws("unknown compression type");
const NESTED_COMPRESSION: RecordError = RecordError::Invalid("an inner message is compressed");
const FIELD_PAST_END: RecordError =
    RecordError::Throws("a key or value extends past the end of the message");

/// A v0 or v1 message, without its offset and size fields.
#[derive(Clone, Copy)]
pub struct LegacyMessage<'a> {
    bytes: &'a [u8],
    /// True for 0.8 and 0.9, which read every message as v0, whatever its magic is.
    as_v0: bool,
}

impl<'a> LegacyMessage<'a> {
    /// Wraps the bytes of a message, which begin at its checksum.
    pub fn new(bytes: &'a [u8]) -> Self {
        Self {
            bytes,
            as_v0: false,
        }
    }

    fn with_wrapper_mode(self, mode: WrapperDecodingMode) -> Self {
        Self {
            as_v0: matches!(
                mode,
                WrapperDecodingMode::AsTheyStand | WrapperDecodingMode::OneByOne
            ),
            ..self
        }
    }

    fn has_timestamp(&self) -> Option<bool> {
        Some(!self.as_v0 && self.magic()? != 0)
    }

    /// Returns the format version, or `None` if the message is too short.
    pub fn magic(&self) -> Option<i8> {
        Some(i8::from_be_bytes([*self.bytes.get(4)?]))
    }

    /// Returns the attribute bits, or `None` if the message is too short.
    pub fn attributes(&self) -> Option<i8> {
        Some(i8::from_be_bytes([*self.bytes.get(5)?]))
    }

    /// Returns the stored checksum, or `None` if the message is too short.
    pub fn crc(&self) -> Option<u32> {
        self.bytes.first_chunk().copied().map(u32::from_be_bytes)
    }

    /// Computes the CRC-32 of the message.
    pub fn computed_crc(&self) -> u32 {
        crc32fast::hash(self.bytes.get(4..).unwrap_or(&[]))
    }

    /// Returns true if the stored checksum matches.
    pub fn is_valid(&self) -> bool {
        self.crc() == Some(self.computed_crc())
    }

    fn is_decodable(&self) -> bool {
        self.is_valid() && self.key().is_some() && self.value().is_some()
    }

    /// Returns the timestamp, which is [`batch::NO_TIMESTAMP`] for v0, or `None` if the message is
    /// too short.
    pub fn timestamp(&self) -> Option<i64> {
        if !self.has_timestamp()? {
            return Some(batch::NO_TIMESTAMP);
        }
        self.bytes
            .get(6..)?
            .first_chunk()
            .copied()
            .map(i64::from_be_bytes)
    }

    /// Returns the timestamp if the broker, and not the producer, has set it.
    fn log_append_time(&self) -> Option<i64> {
        if i16::from(self.attributes()?) & batch::LOG_APPEND_TIME == 0 {
            return None;
        }
        self.timestamp()
    }

    /// Returns the compression codec, or `None` if it is unknown.
    pub fn codec(&self) -> Option<Codec> {
        Codec::from_id(i64::from(self.attributes()? & 0x07))
    }

    fn key_position(&self) -> Option<usize> {
        Some(if self.has_timestamp()? { 14 } else { 6 })
    }

    fn length_at(&self, at: usize) -> Option<i32> {
        self.bytes
            .get(at..)?
            .first_chunk()
            .copied()
            .map(i32::from_be_bytes)
    }

    /// Reads a length-prefixed field. Returns `None` if the field extends past the message, where
    /// the broker throws, and `Some(None)` if the field is null.
    fn length_prefixed_bytes_at(&self, at: usize) -> Option<Option<&'a [u8]>> {
        let Ok(length) = usize::try_from(self.length_at(at)?) else {
            return Some(None);
        };
        let from = at.checked_add(4)?;
        Some(Some(self.bytes.get(from..from.checked_add(length)?)?))
    }

    /// Returns the key: `None` if the key extends past the end of the message, and `Some(None)` if
    /// the key is null.
    pub fn key(&self) -> Option<Option<&'a [u8]>> {
        self.length_prefixed_bytes_at(self.key_position()?)
    }

    /// Returns the value: `None` if the value extends past the end of the message, and `Some(None)`
    /// if the value is null.
    pub fn value(&self) -> Option<Option<&'a [u8]>> {
        let at = self.key_position()?;
        let key = usize::try_from(self.length_at(at)?.max(0)).ok()?;
        self.length_prefixed_bytes_at(at.checked_add(4)?.checked_add(key)?)
    }

    fn to_record(self, offset: i64, append_time: Option<i64>) -> Option<Record> {
        let timestamp = match append_time {
            Some(time) if self.has_timestamp()? => time,
            _ => self.timestamp()?,
        };
        Some(Record {
            offset,
            timestamp,
            sequence: batch::NO_SEQUENCE,
            key: self.key()?.map(<[u8]>::to_vec),
            value: self.value()?.map(<[u8]>::to_vec),
            headers: Vec::new(),
        })
    }
}

/// How a Kafka release reads the messages inside a compressed v0 or v1 message (a wrapper).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WrapperDecodingMode {
    /// 0.8: inner offsets are used as stored, and an inner message's codec is ignored.
    AsTheyStand,
    /// Kafka 0.9 uses inner offsets as stored, like 0.8. It decodes one message at a time, so the
    /// messages before an error are returned.
    OneByOne,
    /// Kafka 0.10.0.0 decodes a v0 wrapper one message at a time, and each inner message must have
    /// the wrapper's magic. A v1 wrapper is read as in 0.10.0.1.
    OneByOneInV0,
    /// 0.10.0.1: v1 offsets are relative to the wrapper's, and each message must have the wrapper's
    /// magic. A broken stream is corruption.
    OfOneMagic,
    /// 0.10.1: like 0.10.0.1, but inner messages may have any magic.
    OfAnyMagic,
    /// In Kafka 0.10.2, v1 inner offsets are relative to the wrapper's offset. If `up_to_cuts` is
    /// set (up to 0.10.2.1), a truncated compressed stream counts as complete.
    Relative { up_to_cuts: bool },
    /// From 0.11: like 0.10.2, and the wrapper's magic, codec, value and offset are validated.
    Checked,
}

impl WrapperDecodingMode {
    /// Returns the mode for the messages inside a wrapper of this `magic`. Kafka 0.10.0.0 reads
    /// those of a v1 wrapper as 0.10.0.1 does.
    fn for_inner_messages(self, magic: i8) -> Self {
        match self {
            Self::OneByOneInV0 if magic != 0 => Self::OfOneMagic,
            _ => self,
        }
    }

    /// Returns true if the entire stream is decompressed before any message is read, as in 0.8.
    fn decompresses_before_reading(self) -> bool {
        self == Self::AsTheyStand
    }

    /// Returns true if the maximum message size also applies to inner messages, as from 0.9.
    fn limits_inner_size(self) -> bool {
        self != Self::AsTheyStand
    }

    /// Returns true if inner messages are decoded one at a time, so that those before an error are
    /// kept.
    fn is_lazy(self) -> bool {
        matches!(self, Self::OneByOne | Self::OneByOneInV0)
    }

    /// Returns true if every inner message must have the wrapper's magic.
    fn requires_one_magic(self) -> bool {
        matches!(self, Self::OfOneMagic | Self::OneByOneInV0)
    }

    /// Returns true if the release rejects `message` inside a wrapper because it is compressed too.
    fn rejects_inner_codec(self, message: LegacyMessage<'_>) -> bool {
        matches!(self, Self::Relative { .. } | Self::Checked)
            && message.codec() != Some(Codec::None)
    }

    /// Returns true if a gzip stream that ends early is an error. Otherwise it counts as complete.
    fn rejects_truncated_stream(self) -> bool {
        matches!(
            self,
            Self::AsTheyStand | Self::Relative { up_to_cuts: false } | Self::Checked
        )
    }

    fn snappy_header_check(self) -> SnappyHeaderCheck {
        match self {
            Self::AsTheyStand | Self::OneByOne => SnappyHeaderCheck::MagicAndVersion,
            Self::OneByOneInV0 => SnappyHeaderCheck::FirstByte,
            _ => SnappyHeaderCheck::Magic,
        }
    }

    /// Returns the error for a malformed wrapper. Only releases that validate wrappers report it as
    /// corruption.
    fn malformed_wrapper_error(self, why: &'static str) -> RecordError {
        match self {
            Self::Checked => RecordError::Invalid(why),
            _ => RecordError::Throws(why),
        }
    }

    /// Returns the error that the release reports if decompression stopped for the reason `why`, or
    /// `None` if it does not notice.
    fn stream_error(self, why: &'static str) -> Option<RecordError> {
        if why == GZIP_TRUNCATED && !self.rejects_truncated_stream() {
            return None;
        }
        Some(match (self, RecordError::from_decompression(why)) {
            (Self::OfOneMagic | Self::OfAnyMagic, RecordError::Throws(why)) => {
                RecordError::Invalid(why)
            }
            (_, error) => error,
        })
    }
}

/// Decodes a top-level message into records: the message itself or, for a wrapper, its inner
/// messages. `max_size` limits the size of each inner message, and not that of `message`.
/// For a wrapper, sets `decompressed` to the size of the decompressed data.
pub(crate) fn records(
    message: LegacyMessage<'_>,
    offset: i64,
    mode: WrapperDecodingMode,
    max_size: i32,
    decompressed: &mut u64,
) -> DecodedRecords {
    let message = message.with_wrapper_mode(mode);
    let Some(codec) = message.codec() else {
        return DecodedRecords::from_error(UNKNOWN_CODEC);
    };
    if codec == Codec::None {
        return match message.to_record(offset, None) {
            Some(record) => DecodedRecords {
                records: vec![record],
                fault: None,
            },
            None => DecodedRecords::from_error(FIELD_PAST_END),
        };
    }
    let inner =
        match decompress_inner_messages(message, offset, codec, mode, max_size, decompressed) {
            Ok(inner) => inner,
            Err(error) => return DecodedRecords::from_error(error),
        };
    let mut decoded = inner_messages_to_records(message, &inner.messages, mode);
    decoded.fault = decoded.fault.or(inner.fault);
    decoded
}

/// Returns the offset of each contained message, and whether a client accepts that message. In a
/// compressed message (a wrapper), a client verifies the checksums of the inner messages only.
/// For a wrapper, sets `decompressed` to the size of the decompressed data.
pub(crate) fn messages(
    message: LegacyMessage<'_>,
    offset: i64,
    mode: WrapperDecodingMode,
    decompressed: &mut u64,
) -> Result<Vec<(i64, bool)>, RecordError> {
    let message = message.with_wrapper_mode(mode);
    match message.codec() {
        None => Err(UNKNOWN_CODEC),
        Some(Codec::None) => Ok(vec![(offset, message.is_decodable())]),
        Some(codec) => {
            let decoded =
                decompress_inner_messages(message, offset, codec, mode, i32::MAX, decompressed)?;
            if let Some(fault) = decoded.fault {
                return Err(fault);
            }
            let each = decoded.messages.iter().map(|(offset, decoded)| {
                let message = decoded.as_message().with_wrapper_mode(mode);
                (*offset, message.is_decodable())
            });
            Ok(each.collect())
        }
    }
}

/// Returns the offset of the first record. A wrapper has to be decompressed for this.
/// For a wrapper, sets `decompressed` to the size of the decompressed data.
pub(crate) fn first_offset(
    message: LegacyMessage<'_>,
    offset: i64,
    mode: WrapperDecodingMode,
    decompressed: &mut u64,
) -> Result<i64, RecordError> {
    let message = message.with_wrapper_mode(mode);
    let codec = message.codec().ok_or(UNKNOWN_CODEC)?;
    if codec == Codec::None {
        return Ok(offset);
    }
    let inner = decompress_inner_messages(message, offset, codec, mode, i32::MAX, decompressed)?;
    let Some((first_offset, first_message)) = inner.messages.first() else {
        return Err(inner
            .fault
            .unwrap_or(RecordError::Throws("no inner messages")));
    };
    if mode.rejects_inner_codec(first_message.as_message()) {
        return Err(NESTED_COMPRESSION);
    }
    Ok(*first_offset)
}

/// The messages inside a compressed message (a wrapper). For releases that decode one message at a
/// time, `fault` holds the error that ended decoding.
#[derive(Default)]
struct InnerMessages {
    messages: Vec<(i64, OwnedMessage)>,
    fault: Option<RecordError>,
}

impl InnerMessages {
    /// Handles a decode error inside a compressed message. A release that decodes one message at a
    /// time keeps the messages before the error. Other releases reject all the messages.
    fn partial_if_lazy(
        messages: Vec<(i64, OwnedMessage)>,
        fault: RecordError,
        mode: WrapperDecodingMode,
    ) -> Result<Self, RecordError> {
        if !mode.is_lazy() {
            return Err(fault);
        }
        let fault = Some(fault);
        Ok(Self { messages, fault })
    }
}

struct OwnedMessage(Vec<u8>);

impl OwnedMessage {
    fn as_message(&self) -> LegacyMessage<'_> {
        LegacyMessage::new(&self.0)
    }
}

/// Decompresses a wrapper, and returns its inner messages with their absolute offsets. Of several
/// errors, it reports the one that the release meets first.
fn decompress_inner_messages(
    wrapper: LegacyMessage<'_>,
    wrapper_offset: i64,
    codec: Codec,
    mode: WrapperDecodingMode,
    max_size: i32,
    decompressed: &mut u64,
) -> Result<InnerMessages, RecordError> {
    // The magic precedes the attributes, so a wrapper without it has no codec either.
    let magic = wrapper.magic().ok_or(UNKNOWN_CODEC)?;
    let checks = CodecChecks {
        // Producers of v0 messages wrote a wrong lz4 header checksum.
        lz4_header: magic != 0,
        snappy: mode.snappy_header_check(),
        ..CodecChecks::NEWEST
    };
    let stream = decompress_stream(codec, compressed_value(wrapper, codec, mode)?, checks);
    *decompressed = num::u64_of(stream.bytes.len());
    let inner_mode = mode.for_inner_messages(magic);
    let stream_error = stream
        .fault
        .and_then(|reason| inner_mode.stream_error(reason));
    if inner_mode.decompresses_before_reading()
        && let Some(error) = stream_error
    {
        return Err(error);
    }

    let mut inner = split_inner_messages(&stream.bytes, magic, inner_mode, max_size)?;
    // The messages precede the point at which the stream breaks, so their error comes first.
    if let Some(error) = inner.fault.or(stream_error) {
        return InnerMessages::partial_if_lazy(inner.messages, error, inner_mode);
    }

    let last_stored_offset = inner.messages.last().map(|(offset, _)| *offset);
    let base_offset = inner_offset_base(inner_mode, magic, wrapper_offset, last_stored_offset)?;
    for (offset, _) in &mut inner.messages {
        *offset = base_offset.wrapping_add(*offset);
    }
    Ok(inner)
}

/// Returns the compressed bytes of a wrapper, after the checks that the release makes before it
/// decompresses them.
fn compressed_value(
    wrapper: LegacyMessage<'_>,
    codec: Codec,
    mode: WrapperDecodingMode,
) -> Result<&[u8], RecordError> {
    let is_checked = mode == WrapperDecodingMode::Checked;
    if is_checked && !matches!(wrapper.magic().unwrap_or(0), 0 | 1) {
        return Err(RecordError::Invalid("a wrapper of an unknown magic"));
    }
    if codec == Codec::Zstd {
        return Err(if is_checked {
            RecordError::Invalid("zstd in a v0 or v1 message")
        } else {
            UNKNOWN_CODEC
        });
    }
    match wrapper.value() {
        None => Err(RecordError::Throws(
            "a value extends past the end of the message",
        )),
        Some(None) => Err(mode.malformed_wrapper_error("a wrapper without a value")),
        Some(Some(value)) => Ok(value),
    }
}

/// Splits a decompressed message set into messages with their stored offsets. An incomplete last
/// message is ignored. A lazy `mode` keeps the messages before a malformed one, but exceeding a
/// limit always rejects the entire set.
fn split_inner_messages(
    mut rest: &[u8],
    wrapper_magic: i8,
    mode: WrapperDecodingMode,
    max_size: i32,
) -> Result<InnerMessages, RecordError> {
    let mut messages = Vec::new();
    while let Some((offset, after_offset)) = rest.split_first_chunk()
        && let Some((size, after_size)) = after_offset.split_first_chunk()
    {
        let size = i32::from_be_bytes(*size);
        if size < MIN_MESSAGE_SIZE {
            let error = RecordError::Invalid("an inner message below the minimum size");
            return InnerMessages::partial_if_lazy(messages, error, mode);
        }
        if messages.len() == record::MAX_RECORDS {
            return Err(RecordError::TooLarge);
        }
        if mode.limits_inner_size() && size > max_size {
            return Err(RecordError::Invalid("an inner message larger than allowed"));
        }
        let length = num::usize_of(num::pos_of(size.into()));
        let Some((bytes, after_message)) = after_size.split_at_checked(length) else {
            break;
        };
        if mode.requires_one_magic() && LegacyMessage::new(bytes).magic() != Some(wrapper_magic) {
            let error = RecordError::Throws("an inner message of another magic");
            return InnerMessages::partial_if_lazy(messages, error, mode);
        }
        messages.push((i64::from_be_bytes(*offset), OwnedMessage(bytes.to_vec())));
        rest = after_message;
    }
    Ok(InnerMessages {
        messages,
        fault: None,
    })
}

/// Returns the number to add to the stored offsets of inner messages. In v1 they are relative, and
/// the wrapper has the absolute offset of the last one. `last_stored_offset` is `None` if there are
/// no inner messages.
fn inner_offset_base(
    mode: WrapperDecodingMode,
    magic: i8,
    wrapper_offset: i64,
    last_stored_offset: Option<i64>,
) -> Result<i64, RecordError> {
    use WrapperDecodingMode::{
        AsTheyStand, Checked, OfAnyMagic, OfOneMagic, OneByOne, OneByOneInV0, Relative,
    };
    let Some(last_stored_offset) = last_stored_offset else {
        // An empty wrapper is an error from 0.10.2.
        return match mode {
            Relative { .. } | Checked => Err(mode.malformed_wrapper_error("no inner messages")),
            _ => Ok(0),
        };
    };
    // The inner offsets of a v0 wrapper are already absolute.
    if magic <= 0 {
        return Ok(0);
    }
    let base = wrapper_offset.wrapping_sub(last_stored_offset);
    match mode {
        // These modes do not support relative offsets.
        AsTheyStand | OneByOne | OneByOneInV0 => Ok(0),
        OfOneMagic | OfAnyMagic => Ok(base),
        // Kafka 0.10.2 uses the stored offsets if the base would be negative.
        Relative { .. } => Ok(base.max(0)),
        // Some clients leave the wrapper's offset at 0.
        Checked if wrapper_offset == 0 => Ok(0),
        Checked if wrapper_offset < last_stored_offset => {
            Err(RecordError::Invalid("a wrapper's offset is too low"))
        }
        Checked => Ok(base),
    }
}

/// Converts inner messages to records, up to the first invalid one. A wrapper with log append
/// time gives them its own timestamp.
fn inner_messages_to_records(
    wrapper: LegacyMessage<'_>,
    messages: &[(i64, OwnedMessage)],
    mode: WrapperDecodingMode,
) -> DecodedRecords {
    let append_time = wrapper.log_append_time();
    let mut decoded = DecodedRecords::default();
    for (offset, owned_message) in messages {
        let message = owned_message.as_message().with_wrapper_mode(mode);
        if mode.rejects_inner_codec(message) {
            decoded.fault = Some(NESTED_COMPRESSION);
            break;
        }
        let Some(record) = message.to_record(*offset, append_time) else {
            decoded.fault = Some(FIELD_PAST_END);
            break;
        };
        decoded.records.push(record);
    }
    decoded
}

/// Reads a v0 or v1 message, including its offset and size, and reports each field to the visitor
/// `fields` under Kafka's name.
pub fn read_fields(cursor: &mut Cursor<'_>, fields: &mut impl Fields) -> Result<(), CursorError> {
    const LEGACY_ATTRIBUTES: i16 = batch::CODEC_MASK | batch::LOG_APPEND_TIME;
    let mut field_start = cursor.pos();
    let mut visit = |cursor: &Cursor<'_>, name, value: Value| {
        let size = cursor.pos().saturating_sub(field_start);
        fields.field(name, field_start, size, || value);
        field_start = cursor.pos();
    };
    let offset = cursor.i64()?;
    visit(cursor, "offset", Value::Int(offset));
    let size = cursor.i32()?;
    visit(cursor, "size", Value::Int(size.into()));
    let crc = num::u32_bits(cursor.i32()?);
    visit(cursor, "crc", Value::Hex(crc));
    let magic = cursor.i8()?;
    visit(cursor, "magic", Value::Int(magic.into()));
    let attributes = batch::attributes_text(i16::from(cursor.i8()?) & LEGACY_ATTRIBUTES);
    visit(cursor, "attributes", Value::Text(attributes));
    if magic != 0 {
        let timestamp = cursor.i64()?;
        visit(cursor, "timestamp", Value::Time(timestamp));
    }
    for (length_name, name) in [("keyLength", "key"), ("valueLength", field_names::VALUE)] {
        let length = cursor.i32()?;
        visit(cursor, length_name, Value::Int(length.into()));
        // A negative length means null.
        if let Ok(length) = usize::try_from(length) {
            cursor.take(length)?;
            visit(cursor, name, Value::Bytes(num::u64_of(length)));
        }
    }
    Ok(())
}
