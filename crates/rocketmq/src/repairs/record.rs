//! Restores a damaged record from its own bytes. Each length, the magic code and each checksum can
//! be derived from the other fields. Only the body's checksum confirms that the record was
//! reconstructed correctly, so the body must be intact, or have one flipped bit that the checksum
//! locates.

use crate::format::message::{self, MESSAGE_MAGIC, MESSAGE_MAGIC_V2, is_port, is_topic};
use crate::records::{Record, checksums_nearly_match};
use crate::startup::record::check_message::{RecordCheckOptions, RecordCheckResult, check_message};
use crate::startup::record::reject::RejectReason;
use crate::startup::record::summary::integrity_options;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::crc::{flipped_bit_in_rocketmq_body, rocketmq_crc32};
use storescope_bytes::decode::num::{long_len, pos_of, usize_of};
use storescope_model::result::losses::Loss;

/// Returns true if an otherwise intact record is rejected: by recovery for a corrupt checksum or
/// numeric property, or by clients for an invalid port. A record without bytes comes from a
/// summary, whose properties recovery accepts.
pub(super) fn is_rejected(record: &Record<'_>, with_property_crc: bool) -> bool {
    let of_properties = || match check_record(record.bytes, with_property_crc) {
        Some(RecordCheckResult::Bad(bad)) => matches!(
            bad.reject,
            RejectReason::PropertyCrc { .. }
                | RejectReason::PropertyCrcMissing
                | RejectReason::PropertyCrcZero
                | RejectReason::DelayLevel { .. }
                | RejectReason::InnerBatch { .. }
        ),
        _ => false,
    };
    record.stored.body_crc != record.body_crc
        || !record.has_valid_ports
        || !record.bytes.is_empty() && of_properties()
}

fn check_record(record: &[u8], property_crc: bool) -> Option<RecordCheckResult> {
    let check = RecordCheckOptions {
        property_crc,
        ..integrity_options()
    };
    check_message(&mut Cursor::whole(record), check).ok()
}

/// Returns the restored record, or `None` if it cannot be restored. `bytes` is the complete record,
/// and `offset` its log offset.
pub(super) fn restore_record(
    bytes: &[u8],
    offset: i64,
    with_property_crc: bool,
) -> Option<Vec<u8>> {
    restore_around_body(bytes, offset, with_property_crc)
        .or_else(|| restore_around_body(&with_corrected_body(bytes)?, offset, with_property_crc))
}

/// Returns the record with the flipped bit of its body corrected. Only the stored body length is
/// tried, because each further length would add to the chance of a false match.
pub(super) fn with_corrected_body(bytes: &[u8]) -> Option<Vec<u8>> {
    let header = HeaderOffsets::of(bytes)?;
    let stored_crc = u32::from_be_bytes(read_field(bytes, BODY_CRC_AT)?);
    let body = bytes.get(header.body_at..)?;
    let body = body.get(..header.stored_body_len(bytes)?)?;
    let (position, bit) = flipped_bit_in_rocketmq_body(body, stored_crc)?;
    let mut record = bytes.to_vec();
    *record.get_mut(header.body_at.saturating_add(position))? ^= bit;
    Some(record)
}

/// Restores the other fields of a record whose body is intact.
fn restore_around_body(bytes: &[u8], offset: i64, with_property_crc: bool) -> Option<Vec<u8>> {
    let header = HeaderOffsets::of(bytes)?;
    let stored_crc = u32::from_be_bytes(read_field(bytes, BODY_CRC_AT)?);
    let is_intact_body = |body: &[u8]| match body {
        // An empty body has the checksum 0, like zeroed bytes, so the record must also store its
        // real offset.
        [] => {
            stored_crc == 0 && read_field(bytes, PHYSICAL_OFFSET_AT) == Some(offset.to_be_bytes())
        }
        _ => checksum_confirms_body(stored_crc, rocketmq_crc32(body)),
    };
    let (body, topic) = find_body_and_topic(
        bytes.get(header.body_at..)?,
        header.stored_body_len(bytes)?,
        is_intact_body,
    )?;

    let mut record = bytes.to_vec();
    restore_header(&mut record, &header, offset, topic.magic(), body)?;
    let topic_len_at = header.body_at.saturating_add(body.len());
    overwrite(&mut record, topic_len_at, &topic.encode_length()?);
    let properties_len_at = topic_len_at
        .saturating_add(topic.length_width)
        .saturating_add(topic.len);
    let properties_len = restore_properties(&mut record, properties_len_at)?;
    if with_property_crc {
        restore_property_crc(&mut record, properties_len)?;
    }

    match check_record(&record, with_property_crc)? {
        RecordCheckResult::Message(_) => Some(record),
        _ => None,
    }
}

/// The offsets within a record that depend on whether its hosts are IPv4 or IPv6 addresses.
struct HeaderOffsets {
    born_port_at: usize,
    store_port_at: usize,
    body_len_at: usize,
    body_at: usize,
}

impl HeaderOffsets {
    fn of(record: &[u8]) -> Option<Self> {
        let sys_flag = i32::from_be_bytes(read_field(record, usize_of(message::SYS_FLAG_AT))?);
        let born_host = usize::try_from(message::born_host_len(sys_flag)).ok()?;
        let store_host = usize::try_from(message::store_host_len(sys_flag)).ok()?;
        let both_hosts = born_host.saturating_add(store_host);
        // Each number is the field's offset in the table of `message`, less eight bytes for each
        // IPv4 host up to and including the field.
        Some(Self {
            born_port_at: born_host.saturating_add(44),
            store_port_at: both_hosts.saturating_add(52),
            body_len_at: both_hosts.saturating_add(68),
            body_at: both_hosts.saturating_add(72),
        })
    }

    /// Returns the body length that `record` states, or 0 if that is negative.
    fn stored_body_len(&self, record: &[u8]) -> Option<usize> {
        let len = i32::from_be_bytes(read_field(record, self.body_len_at)?);
        Some(usize_of(pos_of(len.into())))
    }
}

/// Rewrites the header fields that follow from the record's size, log offset and body.
fn restore_header(
    record: &mut [u8],
    header: &HeaderOffsets,
    log_offset: i64,
    magic: i32,
    body: &[u8],
) -> Option<()> {
    let total_size = i32::try_from(record.len()).ok()?;
    let body_len = i32::try_from(body.len()).ok()?;
    overwrite(record, 0, &total_size.to_be_bytes());
    overwrite(record, usize_of(message::MAGIC_AT), &magic.to_be_bytes());
    overwrite(record, BODY_CRC_AT, &rocketmq_crc32(body).to_be_bytes());
    overwrite(record, PHYSICAL_OFFSET_AT, &log_offset.to_be_bytes());
    overwrite(record, header.body_len_at, &body_len.to_be_bytes());
    for port_at in [header.born_port_at, header.store_port_at] {
        // The original port is unknown, so write 0.
        if !is_port(i32::from_be_bytes(read_field(record, port_at)?)) {
            overwrite(record, port_at, &0i32.to_be_bytes());
        }
    }
    Some(())
}

/// Makes the properties fill the rest of the record after their length field at `length_at`, and
/// repairs the numeric ones that recovery parses. Returns their length.
fn restore_properties(record: &mut [u8], length_at: usize) -> Option<usize> {
    // A delayed message is in the queue whose id is its level minus one.
    let delay_level = i32::from_be_bytes(read_field(record, QUEUE_ID_AT)?).saturating_add(1);
    let queue_offset = i64::from_be_bytes(read_field(record, usize_of(message::QUEUE_OFFSET_AT))?);
    let (length, properties) = record.get_mut(length_at..)?.split_first_chunk_mut()?;
    *length = i16::try_from(properties.len()).ok()?.to_be_bytes();
    repair_numeric_property(
        properties,
        b"DELAY\x01",
        delay_level.into(),
        i32::MAX.into(),
    );
    repair_numeric_property(properties, b"INNER_BASE\x01", queue_offset, i64::MAX);
    repair_numeric_property(properties, b"INNER_NUM\x01", 1, i16::MAX.into());
    Some(properties.len())
}

/// Replaces the end of the record with the property that holds the checksum of the rest.
pub(crate) fn restore_property_crc(record: &mut Vec<u8>, properties_len: usize) -> Option<()> {
    record.truncate(record.len().checked_sub(message::PROPERTY_CRC_LEN)?);
    if properties_len > message::PROPERTY_CRC_LEN
        && let Some(last) = record.last_mut()
    {
        // Terminate the last property, which may be torn.
        *last = PROPERTY_SEPARATOR;
    }
    record.extend(encode_crc_property(rocketmq_crc32(record)));
    Some(())
}

/// The fields that place a record in a consume queue.
#[derive(Clone, Copy)]
pub(super) struct QueueFields<'t> {
    pub topic: &'t str,
    pub id: i32,
    pub offset: i64,
}

impl<'t> QueueFields<'t> {
    pub fn of_loss(loss: &'t Loss) -> Self {
        Self {
            topic: &loss.topic,
            id: loss.slot.queue_number(),
            offset: loss.slot.offset(),
        }
    }
}

/// Restores a record and sets its topic, queue id and queue offset. The record's bytes cannot
/// confirm these three values, so the caller takes them from a queue entry or from a gap in the
/// queue offsets.
pub(super) fn restore_with_queue_fields(
    record: &[u8],
    offset: i64,
    queue: QueueFields<'_>,
    with_property_crc: bool,
) -> Option<Vec<u8>> {
    let mut record = record.to_vec();
    if let Some(RecordCheckResult::Message(parsed)) = check_record(&record, with_property_crc)
        && parsed.topic.len() == queue.topic.len()
    {
        overwrite(&mut record, parsed.topic.start, queue.topic.as_bytes());
    }
    let mut record = restore_record(&record, offset, with_property_crc)?;
    let Some(RecordCheckResult::Message(parsed)) = check_record(&record, with_property_crc) else {
        return None;
    };
    if parsed.topic(&record) != queue.topic {
        return None;
    }
    let queue_offset_at = usize_of(message::QUEUE_OFFSET_AT);
    overwrite(&mut record, QUEUE_ID_AT, &queue.id.to_be_bytes());
    overwrite(&mut record, queue_offset_at, &queue.offset.to_be_bytes());
    restore_record(&record, offset, with_property_crc)
}

/// Returns the record with another queue offset, and with its checksums updated.
pub(super) fn with_queue_offset(
    record: &Record<'_>,
    queue_offset: i64,
    with_property_crc: bool,
) -> Option<Vec<u8>> {
    let mut bytes = record.bytes.to_vec();
    let queue_offset_at = usize_of(message::QUEUE_OFFSET_AT);
    overwrite(&mut bytes, queue_offset_at, &queue_offset.to_be_bytes());
    restore_record(&bytes, record.offset, with_property_crc)
}

fn overwrite(record: &mut [u8], at: usize, bytes: &[u8]) {
    if let Some(place) = record.get_mut(at..at.saturating_add(bytes.len())) {
        place.copy_from_slice(bytes);
    }
}

const PROPERTY_SEPARATOR: u8 = 2;
const BODY_CRC_AT: usize = 8;
const QUEUE_ID_AT: usize = 12;
const PHYSICAL_OFFSET_AT: usize = 28;

/// Returns true if a stored checksum confirms the body. The stored checksum may differ in one bit,
/// or its leading bytes may have been zeroed together with the front of the record.
fn checksum_confirms_body(stored: u32, computed: u32) -> bool {
    let left = [0x00ff_ffff, 0x0000_ffff, 0x0000_00ff];
    checksums_nearly_match(stored, computed)
        || (stored != 0 && left.into_iter().any(|left| stored == computed & left))
}

fn read_field<const N: usize>(bytes: &[u8], at: usize) -> Option<[u8; N]> {
    bytes.get(at..)?.first_chunk().copied()
}

/// Finds the body and the topic of a record. If the stored body length is wrong, it tries every
/// body length for which a valid topic and properties fill the rest of the record.
fn find_body_and_topic(
    after_header: &[u8],
    body_len: usize,
    is_intact_body: impl Fn(&[u8]) -> bool,
) -> Option<(&[u8], TopicField)> {
    let stored = after_header.split_at_checked(body_len);
    let stored = stored.and_then(|(body, rest)| {
        Some((
            body,
            TopicField::from_properties_length(rest)
                .or_else(|| TopicField::from_stored_length(rest))?,
        ))
    });
    stored.filter(|(body, _)| is_intact_body(body)).or_else(|| {
        possible_body_lengths(after_header).find_map(|len| {
            let (body, rest) = after_header.split_at_checked(len)?;
            let topic = TopicField::from_properties_length(rest)?;
            is_intact_body(body).then_some((body, topic))
        })
    })
}

/// Yields the positions that precede a fitting properties length by at most one topic. Trying every
/// position would take quadratic time on a body that consists of topic characters.
fn possible_body_lengths(after_header: &[u8]) -> impl Iterator<Item = usize> {
    /// More than the longest retry topic, which joins the names of a group and a topic.
    const MAX_TOPIC_FIELD_BYTES: usize = 1024;
    (0..after_header.len())
        .filter(|position| is_properties_length_at(after_header, *position))
        .flat_map(|topic_end| topic_end.saturating_sub(MAX_TOPIC_FIELD_BYTES)..topic_end)
}

/// Returns true if the two bytes at `position` hold the number of bytes after them.
fn is_properties_length_at(bytes: &[u8], position: usize) -> bool {
    let following = long_len(bytes.len().saturating_sub(position)).saturating_sub(2);
    read_field(bytes, position)
        .is_some_and(|stored| i64::from(i16::from_be_bytes(stored)) == following)
}

#[derive(Clone, Copy)]
struct TopicField {
    /// The size of the length field: one byte in version 1, and two in version 2.
    length_width: usize,
    len: usize,
}

impl TopicField {
    /// Finds the topic length without trusting the stored value. It tries each length until the
    /// properties length after the topic exactly fills the rest of the record.
    fn from_properties_length(rest: &[u8]) -> Option<Self> {
        Self::try_each_length_width(rest, |text, _| {
            (1..=message::longest_topic_len(text)).find(|len| is_properties_length_at(text, *len))
        })
    }

    /// Uses the stored topic length, on the assumption that the properties length is the corrupt
    /// one.
    fn from_stored_length(rest: &[u8]) -> Option<Self> {
        Self::try_each_length_width(rest, |text, len| {
            text.get(..len).is_some_and(is_topic).then_some(len)
        })
    }

    fn try_each_length_width(
        rest: &[u8],
        len: impl Fn(&[u8], usize) -> Option<usize>,
    ) -> Option<Self> {
        [1, 2].into_iter().find_map(|width| {
            let (stored, text) = rest.split_at_checked(width)?;
            let stored = stored
                .iter()
                .fold(0usize, |sum, byte| (sum << 8) | usize::from(*byte));
            Some(Self {
                length_width: width,
                len: len(text, stored)?,
            })
        })
    }

    fn magic(self) -> i32 {
        if self.length_width == 1 {
            MESSAGE_MAGIC
        } else {
            MESSAGE_MAGIC_V2
        }
    }

    fn encode_length(self) -> Option<Vec<u8>> {
        let len = i16::try_from(self.len).ok()?.to_be_bytes();
        let start = len.len().checked_sub(self.length_width)?;
        Some(len.get(start..)?.to_vec())
    }
}

/// Replaces a property value that is not a number or exceeds `max` with `number`, padded to the
/// same width. Does nothing if `number` is too wide.
fn repair_numeric_property(properties: &mut [u8], name: &[u8], number: i64, max: i64) {
    let mut pairs = properties.split_mut(|byte| *byte == PROPERTY_SEPARATOR);
    let value = pairs.find_map(|pair| {
        let has_name = pair.starts_with(name);
        has_name.then(|| pair.get_mut(name.len()..)).flatten()
    });
    let is_valid = |value: &[u8]| {
        let text = std::str::from_utf8(value).ok();
        text.and_then(|text| text.parse::<i64>().ok())
            .is_some_and(|number| number <= max)
    };
    if let Some(value) = value.filter(|value| !is_valid(value)) {
        let width = value.len();
        let digits = format!("{number:0width$}");
        if digits.len() == width {
            value.copy_from_slice(digits.as_bytes());
        }
    }
}

/// Encodes the `__CRC32#` property, whose value is ten decimal digits with the least significant
/// first.
pub(super) fn encode_crc_property(crc: u32) -> Vec<u8> {
    let digits: String = format!("{crc:010}").chars().rev().collect();
    format!("__CRC32#\u{1}{digits}\u{2}").into_bytes()
}

#[cfg(test)]
mod tests {
    use super::*;

    const OFFSET: i64 = 4096;

    fn record() -> Vec<u8> {
        let (body, topic, properties) = (
            b"what was said",
            b"Orders",
            b"KEYS\x01k1\x02TAGS\x01new\x02",
        );
        let size = 91 + body.len() + topic.len() + properties.len();
        let mut record = Vec::new();
        record.extend(u32::try_from(size).unwrap().to_be_bytes());
        record.extend(MESSAGE_MAGIC.to_be_bytes());
        record.extend(rocketmq_crc32(body).to_be_bytes());
        record.extend([0; 16]);
        record.extend(OFFSET.to_be_bytes());
        record.extend([0; 48]);
        record.extend([0, 0, 0, 13]);
        record.extend(body);
        record.push(6);
        record.extend(topic);
        record.extend([0, 17]);
        record.extend(properties);
        record
    }

    #[test]
    fn restores_a_corrupt_length_magic_code_or_offset() {
        let whole = record();
        assert_eq!(restore_record(&whole, OFFSET, false).as_ref(), Some(&whole));
        let body_len = 84..88;
        let (topic_len, properties_len) = (101..102, 108..110);
        for field in [0..4, 4..8, 28..36, body_len, topic_len, properties_len] {
            for byte in [0, 0xff] {
                let mut damaged = whole.clone();
                damaged[field.clone()].fill(byte);
                let now = restore_record(&damaged, OFFSET, false);
                assert_eq!(now.as_ref(), Some(&whole), "{field:?} of {byte}");
            }
        }
    }

    #[test]
    fn resets_an_invalid_port_to_zero() {
        let mut damaged = record();
        damaged[52..56].fill(0x7f);
        assert_eq!(restore_record(&damaged, OFFSET, false), Some(record()));
    }

    #[test]
    fn restores_a_zeroed_header_if_part_of_the_checksum_remains() {
        let whole = record();
        let zeros_up_to = |end: usize| {
            let mut damaged = whole.clone();
            damaged[..end].fill(0);
            restore_record(&damaged, OFFSET, false)
        };
        assert_eq!(zeros_up_to(11).as_ref(), Some(&whole));
        assert_eq!(zeros_up_to(12), None);
    }

    #[test]
    fn replaces_an_invalid_numeric_property() {
        let set = |text: &str, name: &str, number, max| {
            let mut properties = text.as_bytes().to_vec();
            repair_numeric_property(&mut properties, name.as_bytes(), number, max);
            String::from_utf8(properties).unwrap()
        };
        let delay = |level: &str| format!("KEYS\u{1}DELAY\u{2}DELAY\u{1}{level}\u{2}");
        assert_eq!(set(&delay("x3"), "DELAY\u{1}", 4, 18), delay("04"));
        assert_eq!(set(&delay("4"), "DELAY\u{1}", 5, 18), delay("4"));
        assert_eq!(set(&delay("40000"), "DELAY\u{1}", 1, 32767), delay("00001"));
    }

    #[test]
    fn corrects_any_flipped_bit_of_the_body_or_its_checksum() {
        let whole = record();
        for (byte, bit) in (8..12)
            .chain(88..101)
            .flat_map(|byte| (0..8).map(move |bit| (byte, bit)))
        {
            let mut damaged = whole.clone();
            damaged[byte] ^= 1 << bit;
            let restored = restore_record(&damaged, OFFSET, false);
            assert_eq!(restored.as_ref(), Some(&whole), "bit {bit} of {byte}");
        }
    }

    #[test]
    fn corrects_a_flipped_bit_together_with_a_corrupt_size() {
        let mut damaged = record();
        damaged[..8].fill(0);
        damaged[90] ^= 16;
        assert_eq!(restore_record(&damaged, OFFSET, false), Some(record()));
    }

    #[test]
    fn does_not_restore_flipped_bits_in_both_the_body_and_its_checksum() {
        let mut damaged = record();
        damaged[10] ^= 1;
        damaged[90] ^= 1;
        assert_eq!(restore_record(&damaged, OFFSET, false), None);
    }

    #[test]
    fn does_not_restore_a_damaged_body() {
        let mut damaged = record();
        damaged[90] ^= 3;
        assert_eq!(restore_record(&damaged, OFFSET, false), None);
        assert_eq!(restore_record(&[0; 300], OFFSET, false), None);
    }

    #[test]
    fn a_wrong_body_length_is_found_with_few_checksums() {
        let body = vec![b'a'; 1 << 20];
        let bytes = [&body[..], b"\x06Orders\0\x03k\x01v"].concat();
        assert!(possible_body_lengths(&bytes).count() <= 2048);
        let is_intact = |tried: &[u8]| tried.len() == body.len();
        let (found, topic) = find_body_and_topic(&bytes, 7, is_intact).unwrap();
        assert_eq!((found.len(), topic.len), (body.len(), 6));
    }
}
