//! Reproduces `CommitLog#checkMessageAndReturnSize`, which validates one record and extracts its
//! dispatch request.
//!
//! The function has no side effects. It checks, in order: the space left in the file, the magic
//! code, the size as an array length, each field against the file and array bounds, the body CRC,
//! `DUP_INFO`, the delay level, the property CRC, the sum of the lengths, and the numbers of an
//! inner batch.

use super::delay_levels::DelayLevels;
use super::dispatch_request::{DispatchProperties, DispatchRequest};
use super::reject::RejectReason;
use crate::format::message::{self, Frame, MessageVersion, RecordParseError};
use crate::rules;
use memchr::memmem::Finder;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::ops::Range;
use std::sync::LazyLock;
use storescope_bytes::decode::crc::rocketmq_crc32;
use storescope_bytes::decode::{Cursor, CursorError, java, num};
use storescope_model::Rule;
use storescope_model::versions::release::ActiveRules;

/// The options for validating a record.
#[derive(Clone, Copy)]
pub struct RecordCheckOptions<'c> {
    /// `checkCRC`: whether checksums are verified.
    pub crc: bool,
    /// `readBody`: whether the body is read. Recovery reads it, and dispatch skips it.
    pub body: bool,
    /// `checkDupInfo`: require the `DUP_INFO` property. The broker sets it with
    /// `duplicationEnable`.
    pub dup_info: bool,
    /// `forceVerifyPropCRC`: verify the CRC in the properties instead of the body CRC.
    pub property_crc: bool,
    pub buffer: BrokerCopyBufferSize,
    /// The delay levels. Releases 4.9.2 to 4.9.8 have not loaded them yet during recovery.
    pub delays: &'c DelayLevels,
    /// Whether a property is ignored if its value contains the name-value separator.
    pub splits_values: bool,
    pub rules: ActiveRules<'c>,
}

impl RecordCheckOptions<'_> {
    #[inline]
    fn has_rule(&self, rule: &'static Rule) -> bool {
        self.rules.has(rule)
    }

    #[inline]
    fn reads_body(&self) -> bool {
        self.body
    }

    /// Returns true if the body CRC is verified. With `forceVerifyPropCRC` it is not, because the
    /// CRC in the properties covers the body too.
    #[inline]
    fn verifies_body_crc(&self) -> bool {
        self.body && self.crc && !self.property_crc
    }

    #[inline]
    fn verifies_property_crc(&self) -> bool {
        self.crc && self.property_crc
    }

    #[inline]
    fn requires_dup_info(&self) -> bool {
        self.dup_info && self.has_rule(&rules::CHECK_DUP_INFO)
    }
}

/// Models the length of the array that the broker copies a record's fields into.
///
/// Up to 5.5.0 each record gets its own array. Since 5.5.1 one array is reused and is as long as
/// the longest record so far. The length matters only for a record with a wrong size, where it
/// decides at which field parsing fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BrokerCopyBufferSize(Option<i32>);

/// The size of the longest record for which the broker's copy buffer grows.
pub(super) const MAX_BUFFERED_RECORD: i32 = 1 << 20;

impl BrokerCopyBufferSize {
    /// The broker allocates a new array for each record (up to 5.5.0).
    pub const PER_RECORD: Self = Self(None);
    /// The broker reuses one array for all records (since 5.5.1).
    pub const REUSED: Self = Self(Some(0));

    /// Grows the reused array for a record of this size. A record above
    /// `maxCheckMessageReuseBufferSize` (1 MiB) gets its own array instead.
    pub fn grow_for(&mut self, record: i32) {
        if let Some(len) = self.0.as_mut()
            && record <= MAX_BUFFERED_RECORD
        {
            *len = record.max(*len);
        }
    }

    /// Resets the array to its state before the first record.
    pub fn reset(&mut self) {
        self.0 = self.0.map(|_| 0);
    }

    fn capacity(self, total_size: i32) -> i32 {
        self.0.map_or(total_size, |len| len.max(total_size))
    }
}

/// The result of validating a record.
#[derive(Clone, Debug, PartialEq)]
pub enum RecordCheckResult {
    Message(DispatchRequest),
    /// The padding record that fills the unused end of a commit log file.
    Blank,
    Bad(InvalidRecord),
}

/// A record that fails the check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidRecord {
    pub reject: RejectReason,
    /// The position at which the parser stopped, relative to the start of the record.
    pub stopped_at: usize,
    /// The record size that the broker's check returns with the failure. It is set only if the
    /// field lengths do not add up to `totalSize`; dispatch then skips that many bytes.
    pub size: Option<i32>,
    /// The record's `totalSize` field, or 0 if it could not be read.
    pub claimed: i32,
}

/// The largest array that the HotSpot JVM allocates. Whether a smaller `new byte[totalSize]`
/// succeeds depends on the heap size, which the files do not reveal. The simulation assumes the 8
/// GiB heap of the broker's start script, which is always enough.
const MAX_ARRAY: i32 = i32::MAX - 2;

/// Validates the record at the cursor. `Err` means that the caller must supply more bytes of the
/// file.
#[inline(always)]
pub fn check_message(
    cursor: &mut Cursor<'_>,
    options: RecordCheckOptions<'_>,
) -> Result<RecordCheckResult, NeedMore> {
    // A record that is too short for its size field claims no bytes.
    let claimed_size = cursor.clone().i32().unwrap_or(0);
    let result = validate_record(cursor, options);
    let stopped_at = cursor.pos();
    match result {
        Ok(checked) => Ok(checked),
        Err(CheckFailure::NeedMore(bytes)) => Err(NeedMore(bytes)),
        // Without this rule, a record that overruns the file counts as end-of-file padding.
        Err(CheckFailure::Reject(RejectReason::Underflow { .. }))
            if !options.has_rule(&rules::CHECK_UNDERFLOW) =>
        {
            Ok(RecordCheckResult::Blank)
        }
        Err(CheckFailure::Reject(reject)) => {
            // Only after this fault does the broker return a size, by which dispatch can skip.
            let size = match &reject {
                RejectReason::Lengths { total_size, .. } => Some(*total_size),
                _ => None,
            };
            Ok(RecordCheckResult::Bad(InvalidRecord {
                reject,
                stopped_at,
                size,
                claimed: claimed_size,
            }))
        }
    }
}

/// The slice ended before the file did: call again with at least this many bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NeedMore(pub usize);

enum CheckFailure {
    NeedMore(usize),
    Reject(RejectReason),
}

impl From<CursorError> for CheckFailure {
    fn from(stop: CursorError) -> Self {
        match stop {
            CursorError::NeedMore { bytes } => Self::NeedMore(bytes),
            CursorError::Underflow { need, left } => {
                Self::Reject(RejectReason::Underflow { need, left })
            }
        }
    }
}

impl From<RecordParseError> for CheckFailure {
    fn from(broken: RecordParseError) -> Self {
        match broken {
            RecordParseError::Stop(stop) => stop.into(),
            RecordParseError::Part {
                name,
                len,
                room: capacity,
            } => Self::Reject(RejectReason::Part {
                name,
                len,
                room: capacity,
            }),
        }
    }
}

impl From<RejectReason> for CheckFailure {
    fn from(reject: RejectReason) -> Self {
        Self::Reject(reject)
    }
}

/// Runs the checks of `checkMessageAndReturnSize` in the broker's order, which decides the reason
/// that is given for a record with several faults.
#[inline(always)]
fn validate_record(
    cursor: &mut Cursor<'_>,
    options: RecordCheckOptions<'_>,
) -> Result<RecordCheckResult, CheckFailure> {
    let Some((frame, version)) = validate_frame(cursor, options)? else {
        return Ok(RecordCheckResult::Blank);
    };
    // The broker copies each field into an array, so a field that is longer than that is invalid.
    let capacity = options
        .has_rule(&rules::CHECK_PART)
        .then_some(options.buffer.capacity(frame.total_size));
    let supports_ipv6 = options.has_rule(&rules::CHECK_V6_HOSTS);
    let reads_body = options.reads_body();
    let head =
        message::parse_head_for_release(cursor, capacity, reads_body, supports_ipv6, &mut ())?;
    if options.verifies_body_crc() {
        check_body_crc(&head, options)?;
    }
    let tail = message::parse_topic_and_properties(cursor, version, capacity, &mut ())?;
    if options.requires_dup_info() {
        check_dup_info(tail.properties)?;
    }
    let deliver_at = if tail.topic == SCHEDULE_TOPIC.as_bytes() {
        delayed_delivery_time(tail.properties, head.store_timestamp, options)?
    } else {
        None
    };
    if options.verifies_property_crc() {
        let consumed = cursor.consumed();
        check_property_crc(consumed, frame.total_size, tail.properties, options)?;
    }
    if options.has_rule(&rules::CHECK_LENGTHS) {
        check_lengths(frame, version, &head, &tail, supports_ipv6)?;
    }
    if options.has_rule(&rules::CHECK_INNER_BATCH) {
        check_inner_batch(tail.properties)?;
    }
    Ok(RecordCheckResult::Message(DispatchRequest {
        topic: byte_range(tail.topic_at, tail.topic),
        queue_id: head.queue_id,
        commit_log_offset: head.physical_offset,
        msg_size: frame.total_size,
        store_timestamp: head.store_timestamp,
        queue_offset: head.queue_offset,
        properties: byte_range(tail.properties_at, tail.properties),
        deliver_at,
        sys_flag: head.sys_flag,
        version,
        read: cursor.pos(),
        key_count: None,
    }))
}

/// Reads and checks a record's size and magic code. Returns `None` for end-of-file padding.
#[inline(always)]
fn validate_frame(
    cursor: &mut Cursor<'_>,
    options: RecordCheckOptions<'_>,
) -> Result<Option<(Frame, MessageVersion)>, CheckFailure> {
    if options.has_rule(&rules::CHECK_REMAINING) {
        check_size_fits_file(cursor, options)?;
    }
    let frame = message::parse_size_and_magic(cursor, &mut ())?;
    let Some(version) = check_magic(frame, options)? else {
        return Ok(None);
    };
    check_size_is_allocatable(frame, options)?;
    Ok(Some((frame, version)))
}

/// Returns the message version that a record's magic code names, or `None` for end-of-file padding.
/// An unknown code counts as version 1 if the rule that rejects it is disabled.
#[inline(always)]
fn check_magic(
    frame: Frame,
    options: RecordCheckOptions<'_>,
) -> Result<Option<MessageVersion>, RejectReason> {
    if let Some(version) = MessageVersion::from_magic(frame.magic)
        && (version != MessageVersion::V2 || options.has_rule(&rules::CHECK_TOPIC_OF_TWO_BYTES))
    {
        return Ok(Some(version));
    }
    if frame.magic == message::BLANK_MAGIC && options.has_rule(&rules::CHECK_BLANK) {
        return Ok(None);
    }
    let is_unwritten = frame.magic == 0 && frame.total_size == 0;
    if is_unwritten && options.has_rule(&rules::CHECK_ZEROS) {
        return Err(RejectReason::NothingWritten);
    }
    if !is_unwritten && options.has_rule(&rules::CHECK_MAGIC) {
        let found = num::u32_bits(frame.magic);
        return Err(RejectReason::Magic { found });
    }
    Ok(Some(MessageVersion::V1))
}

/// Verifies the body CRC. An empty body is exempt.
#[inline(always)]
fn check_body_crc(
    head: &message::RecordHeaderAndBody<'_>,
    options: RecordCheckOptions<'_>,
) -> Result<(), RejectReason> {
    if head.body_len > 0 {
        let computed = rocketmq_crc32(head.body);
        let stored = num::u32_bits(head.body_crc);
        if computed != stored && options.has_rule(&rules::CHECK_BODY_CRC) {
            return Err(RejectReason::BodyCrc { stored, computed });
        }
    }
    Ok(())
}

/// Checks that the lengths of a record's fields add up to its `totalSize`.
#[inline(always)]
fn check_lengths(
    frame: Frame,
    version: MessageVersion,
    head: &message::RecordHeaderAndBody<'_>,
    tail: &message::TopicAndProperties<'_>,
    supports_ipv6: bool,
) -> Result<(), RejectReason> {
    let sum = message::expected_length(
        version,
        message::host_flags(head.sys_flag, supports_ipv6),
        head.body_len,
        tail.topic_len,
        tail.properties_len,
    );
    if sum == frame.total_size {
        return Ok(());
    }
    Err(RejectReason::Lengths {
        total_size: frame.total_size,
        sum,
        body_len: head.body_len,
        topic_len: tail.topic_len,
        properties_len: tail.properties_len,
    })
}

fn byte_range(at: usize, bytes: &[u8]) -> Range<usize> {
    at..at.saturating_add(bytes.len())
}

/// Compares the record's size with the rest of the file before anything else is read (since 5.3.2).
/// The arithmetic wraps like Java's `int`, so a size near `i32::MIN` counts as very large.
#[inline(always)]
fn check_size_fits_file(
    cursor: &mut Cursor<'_>,
    options: RecordCheckOptions<'_>,
) -> Result<(), CheckFailure> {
    const SIZE: u64 = 4;
    let left = cursor.left();
    if left <= SIZE {
        return Err(RejectReason::BeyondFile { need: 5, left }.into());
    }
    let mut after_size = cursor.clone();
    let stored = after_size.i32()?;
    let need = i64::from(stored.wrapping_sub(4));
    let left = left.saturating_sub(SIZE);
    let reject = if stored < 0 && options.has_rule(&rules::CHECK_NEGATIVE_FIRST) {
        RejectReason::NegativeFirst { stored }
    } else if num::long_of(left) < need {
        let need = num::pos_of(need);
        RejectReason::BeyondFile { need, left }
    } else {
        return Ok(());
    };
    *cursor = after_size;
    Err(reject.into())
}

/// Checks that the `DUP_INFO` property has two parts separated by `_`. A record without any
/// properties is exempt.
pub(super) fn check_dup_info(properties: &[u8]) -> Result<(), RejectReason> {
    if properties.is_empty() {
        return Ok(());
    }
    let found = DispatchProperties::parse(properties)
        .dup_info
        .map(message::decode_text);
    // Trim trailing `_` separators first, because the broker's `String#split` drops trailing empty
    // fields.
    let has_two_parts = found
        .as_ref()
        .is_some_and(|text| text.trim_end_matches('_').split('_').count() == 2);
    if has_two_parts {
        return Ok(());
    }
    let found = found.map(Cow::into_owned);
    Err(RejectReason::DupInfo { found })
}

/// Verifies the CRC that `forceVerifyPropCRC` requires. It is stored in the `__CRC32#` property as
/// ten decimal digits, least significant first, and covers all but the last twenty bytes of the
/// record. The record is assumed to end at the parser's position and to start `totalSize` bytes
/// earlier.
pub(super) fn check_property_crc(
    consumed: &[u8],
    total_size: i32,
    properties: &[u8],
    options: RecordCheckOptions<'_>,
) -> Result<(), RejectReason> {
    let digits = DispatchProperties::parse(properties).crc32;
    let Some(stored) = digits.and_then(parse_property_crc) else {
        if options.has_rule(&rules::CHECK_PROPERTY_CRC_MISSING) {
            return Err(RejectReason::PropertyCrcMissing);
        }
        return Ok(());
    };
    if stored == 0 && options.has_rule(&rules::CHECK_PROPERTY_CRC_ZERO) {
        return Err(RejectReason::PropertyCrcZero);
    }
    let end = consumed.len();
    let start = end.saturating_sub(num::usize_of(num::pos_of(i64::from(total_size))));
    // If the record is shorter than the CRC property, the CRC covers no bytes.
    let covered = consumed
        .get(start..end.saturating_sub(message::PROPERTY_CRC_LEN))
        .unwrap_or(&[]);
    let computed = rocketmq_crc32(covered);
    if stored != computed && options.has_rule(&rules::CHECK_PROPERTY_CRC) {
        return Err(RejectReason::PropertyCrc { stored, computed });
    }
    Ok(())
}

/// Parses the digits of `__CRC32#` as the broker does: least significant first, without checking
/// that they are digits, and with wrapping `int` arithmetic. Returns `None` for a negative result.
fn parse_property_crc(digits: &[u8]) -> Option<u32> {
    let chars: Vec<u16> = message::decode_text(digits).encode_utf16().collect();
    let crc = chars.iter().rev().fold(0i32, |number, char| {
        let digit = i32::from(*char).wrapping_sub(i32::from(b'0'));
        number.wrapping_mul(10).wrapping_add(digit)
    });
    (crc >= 0).then_some(num::u32_bits(crc))
}

/// Checks that an inner batch's base offset and message count are numbers, if both properties are
/// present.
pub(super) fn check_inner_batch(properties: &[u8]) -> Result<(), RejectReason> {
    static NAME: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("INNER_BASE"));
    if NAME.find(properties).is_none() {
        return Ok(());
    }
    let found = DispatchProperties::parse(properties);
    let (Some(base), Some(count)) = (found.inner_base, found.inner_num) else {
        return Ok(());
    };
    let base = message::decode_text(base);
    let count = message::decode_text(count);
    let bad = |name, text: Cow<'_, str>| RejectReason::InnerBatch {
        name,
        text: text.into_owned(),
    };
    if java::parse_long(&base).is_none() {
        return Err(bad("INNER_BASE", base));
    }
    let is_short = java::parse_int(&count).is_some_and(|count| i16::try_from(count).is_ok());
    if !is_short {
        return Err(bad("INNER_NUM", count));
    }
    Ok(())
}

/// Checks that `new byte[totalSize]` would succeed. Older releases allocate before they compare the
/// size with the rest of the file.
#[inline(always)]
fn check_size_is_allocatable(
    frame: Frame,
    options: RecordCheckOptions<'_>,
) -> Result<(), RejectReason> {
    let stored = frame.total_size;
    if stored < 0 && options.has_rule(&rules::CHECK_NEGATIVE_SIZE) {
        return Err(RejectReason::NegativeSize { stored });
    }
    if stored > MAX_ARRAY && options.has_rule(&rules::CHECK_HUGE_SIZE) {
        return Err(RejectReason::HugeSize { stored });
    }
    Ok(())
}

/// Returns the due time of a delayed message, computed from its level. A non-numeric level makes
/// the record invalid.
pub(super) fn delayed_delivery_time(
    properties: &[u8],
    store_timestamp: i64,
    options: RecordCheckOptions<'_>,
) -> Result<Option<i64>, RejectReason> {
    let Some(delay) =
        DispatchProperties::parse_for_release(properties, options.splits_values).delay
    else {
        return Ok(None);
    };
    let text = message::decode_text(delay);
    let Some(level) = java::parse_int(&text) else {
        return if options.has_rule(&rules::CHECK_DELAY_LEVEL) {
            Err(RejectReason::DelayLevel {
                text: text.into_owned(),
            })
        } else {
            Ok(None)
        };
    };
    let level = level.min(options.delays.max_level());
    let known = level > 0 && options.has_rule(&rules::DISPATCH_DELIVER_TIME);
    Ok(known.then(|| options.delays.deliver_at(level, store_timestamp)))
}

/// The topic in which delayed messages wait (`TopicValidator.RMQ_SYS_SCHEDULE_TOPIC`).
pub const SCHEDULE_TOPIC: &str = "SCHEDULE_TOPIC_XXXX";

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::release::SupportedRelease;
    use crate::startup::record::summary::integrity_options;

    fn options_for_4_9() -> RecordCheckOptions<'static> {
        RecordCheckOptions {
            rules: ActiveRules::of(SupportedRelease::R4_9_8),
            ..integrity_options()
        }
    }

    /// Encodes a message as the broker writes it.
    pub fn encode_message(topic: &str, body: &[u8], properties: &str) -> Vec<u8> {
        let total = 91 + body.len() + topic.len() + properties.len();
        let mut bytes = Vec::new();
        bytes.extend((total as i32).to_be_bytes());
        bytes.extend(message::MESSAGE_MAGIC.to_be_bytes());
        bytes.extend(rocketmq_crc32(body).to_be_bytes());
        bytes.extend([0; 76 - 4]);
        bytes.extend([0; 4]);
        bytes.truncate(84);
        bytes.extend((body.len() as i32).to_be_bytes());
        bytes.extend(body);
        bytes.push(topic.len() as u8);
        bytes.extend(topic.as_bytes());
        bytes.extend((properties.len() as i16).to_be_bytes());
        bytes.extend(properties.as_bytes());
        assert_eq!(bytes.len(), total);
        bytes
    }

    fn rejection_of(bytes: &[u8]) -> RejectReason {
        match check_message(&mut Cursor::whole(bytes), options_for_4_9()).unwrap() {
            RecordCheckResult::Bad(bad) => bad.reject,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn valid_message_is_dispatched_with_its_tag() {
        let bytes = encode_message("TopicA", b"hello", "TAGS\u{1}TagA\u{2}KEYS\u{1}k");
        let RecordCheckResult::Message(request) =
            check_message(&mut Cursor::whole(&bytes), options_for_4_9()).unwrap()
        else {
            panic!()
        };
        assert_eq!(request.topic(&bytes), "TopicA");
        assert_eq!(request.read, bytes.len());
        let properties = request.properties(&bytes);
        assert_eq!(properties.tags_code(), 2_598_919);
        assert_eq!(properties.keys().collect::<Vec<_>>(), [b"k"]);
        assert_eq!(properties.uniq_key(), None);
    }

    #[test]
    fn reject_reason_depends_on_where_the_record_is_torn() {
        let intact = encode_message("TopicA", b"hello", "TAGS\u{1}TagA");
        for cut in 4..8 {
            let mut torn = intact.clone();
            torn[cut..].fill(0);
            assert!(
                matches!(rejection_of(&torn), RejectReason::Magic { .. }),
                "{cut}"
            );
        }
        let mut torn = intact.clone();
        torn[90..].fill(0);
        assert!(matches!(rejection_of(&torn), RejectReason::BodyCrc { .. }));
        let mut torn = intact.clone();
        torn[93..].fill(0);
        assert!(matches!(
            rejection_of(&torn),
            RejectReason::Lengths { sum: 96, .. }
        ));
    }

    #[test]
    fn each_kind_of_invalid_size_has_its_own_reject_reason() {
        let mut bytes = encode_message("T", b"", "");
        bytes[..4].copy_from_slice(&(-77i32).to_be_bytes());
        assert_eq!(
            rejection_of(&bytes),
            RejectReason::NegativeSize { stored: -77 }
        );
        bytes[..4].copy_from_slice(&i32::MAX.to_be_bytes());
        assert_eq!(
            rejection_of(&bytes),
            RejectReason::HugeSize { stored: i32::MAX }
        );
        bytes[..4].copy_from_slice(&10i32.to_be_bytes());
        assert!(
            matches!(
                rejection_of(&bytes),
                RejectReason::Lengths { total_size: 10, .. }
            ),
            "{:?}",
            rejection_of(&bytes)
        );
        bytes[..4].copy_from_slice(&7i32.to_be_bytes());
        assert!(matches!(
            rejection_of(&bytes),
            RejectReason::Part {
                name: "bornHost",
                ..
            }
        ));
    }
}
