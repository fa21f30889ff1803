//! Summarizes an intact record of a commit log file.
//!
//! A summary depends on neither the version nor the settings. Every recovery, every search for
//! losses and `check` use the same summaries, and parse only the records that have none: damaged
//! ones, and those that an edit has touched.

use super::check_message::{
    self, BrokerCopyBufferSize, RecordCheckOptions, SCHEDULE_TOPIC, check_inner_batch,
};
use super::delay_levels::DelayLevels;
use super::dispatch_request::{DispatchProperties, DispatchRequest, KeyCount};
use super::run_totals::{KeyHashes, OrdinaryRecord, RunTotals};
use crate::format::message::{self, MessageVersion, Transaction};
use crate::format::topics;
use crate::release::SupportedRelease;
use crate::rules;
use bytemuck::{Pod, Zeroable};
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::crc::rocketmq_crc32;
use storescope_bytes::decode::num::{java_int, u32_bits, usize_of};
use storescope_model::versions::release::{ActiveRules, ReleaseRuleSet as _};

/// Returns the options for checking whether bytes form an intact message, independently of any
/// broker's settings.
pub(crate) fn integrity_options() -> RecordCheckOptions<'static> {
    static NO_DELAYS: DelayLevels = DelayLevels::NONE;
    RecordCheckOptions {
        crc: true,
        body: true,
        dup_info: false,
        property_crc: false,
        buffer: BrokerCopyBufferSize::PER_RECORD,
        delays: &NO_DELAYS,
        splits_values: SupportedRelease::NEWEST.policy().splits_values,
        rules: ActiveRules::of(SupportedRelease::NEWEST),
    }
}

/// The fixed-size part of a summary. The record's topic, properties, key hashes and excerpt follow
/// it.
#[derive(Clone, Copy, Pod, Zeroable)]
#[repr(C, packed)]
struct SummaryHeader {
    physical_offset: i64,
    store_timestamp: i64,
    queue_offset: i64,
    queue_id: i32,
    size: u32,
    sys_flag: i32,
    body_crc: u32,
    tags_code: i32,
    topic_len: u16,
    properties_len: u16,
    excerpt_len: u16,
    flags: u8,
    /// The number of index keys, if the flag [`HAS_KEY_COUNT`] is set.
    keys: u8,
}

/// The record has a topic length of two bytes.
const IS_V2: u8 = 1;
/// The record ends with a correct `__CRC32#` property.
const HAS_PROPERTY_CRC: u8 = 2;
/// The record's index keys are counted, and are the same in every release.
const HAS_KEY_COUNT: u8 = 4;
const HAS_TAG: u8 = 8;
/// See [`OrdinaryRecord::staged_summary`].
const IS_STAGED: u8 = 16;

/// What is known about an intact record without its body. Its lengths add up, its body has the
/// stored checksum, and its ports, topic and inner batch are valid.
#[derive(Clone, Copy)]
pub(crate) struct RecordSummary<'s> {
    header: &'s SummaryHeader,
    /// The topic, followed by the properties.
    pub texts: &'s [u8],
    /// Empty unless the keys are counted.
    hashes: KeyHashes<'s>,
    /// See [`excerpt_of`].
    excerpt: &'s [u8],
    /// The summary itself.
    pub(super) encoded: &'s [u8],
}

impl<'s> RecordSummary<'s> {
    #[inline(always)]
    pub(super) fn parse(notes: &'s [u8]) -> Option<Self> {
        let (header, rest) = notes.split_at_checked(size_of::<SummaryHeader>())?;
        let header: &SummaryHeader = bytemuck::try_from_bytes(header).ok()?;
        let len = usize::from(header.topic_len).saturating_add(header.properties_len.into());
        let (texts, rest) = rest.split_at_checked(len)?;
        let hash_count = match header.flags & HAS_KEY_COUNT {
            0 => 0,
            _ => usize::from(header.keys).saturating_add((header.flags & HAS_TAG != 0).into()),
        };
        let hashes = KeyHashes {
            encoded: rest.as_chunks().0.get(..hash_count)?,
            keys: header.keys.into(),
        };
        let rest = rest.get(size_of_val(hashes.encoded)..)?;
        let (excerpt, rest) = rest.split_at_checked(header.excerpt_len.into())?;
        Some(Self {
            header,
            texts,
            hashes,
            excerpt,
            encoded: notes.get(..notes.len().saturating_sub(rest.len()))?,
        })
    }

    /// Yields the consecutive summaries in `notes`.
    #[inline(always)]
    pub fn parse_all(mut notes: &'s [u8]) -> impl Iterator<Item = Self> {
        std::iter::from_fn(move || {
            let summary = Self::parse(notes)?;
            notes = notes.get(summary.encoded.len()..)?;
            Some(summary)
        })
    }

    /// Returns the length of the record.
    #[inline(always)]
    pub fn record_len(self) -> u64 {
        self.header.size.into()
    }

    /// Returns the bytes of an op record, and nothing for any other.
    pub fn op_record(self) -> &'s [u8] {
        self.excerpt
            .get(..usize_of(self.record_len()))
            .unwrap_or_default()
    }

    /// Returns the stored checksum of the body.
    pub fn body_crc(self) -> u32 {
        self.header.body_crc
    }

    /// Returns the record's fields. Their ranges refer to [`Self::texts`], and the due time of a
    /// delayed message is left out.
    #[inline(always)]
    pub fn fields(self) -> DispatchRequest {
        let header = self.header;
        let topic_len = usize::from(header.topic_len);
        DispatchRequest {
            topic: 0..topic_len,
            queue_id: header.queue_id,
            commit_log_offset: header.physical_offset,
            msg_size: header.size.cast_signed(),
            store_timestamp: header.store_timestamp,
            queue_offset: header.queue_offset,
            properties: topic_len..self.texts.len(),
            deliver_at: None,
            sys_flag: header.sys_flag,
            version: match header.flags & IS_V2 {
                0 => MessageVersion::V1,
                _ => MessageVersion::V2,
            },
            read: usize_of(header.size.into()),
            key_count: (header.flags & HAS_KEY_COUNT != 0).then_some(KeyCount {
                keys: header.keys.into(),
                has_tag: header.flags & HAS_TAG != 0,
            }),
        }
    }

    /// Returns the dispatch request if [`check_message::check_message`] certainly accepts the
    /// record under these options. Otherwise that function must decide, from the record's bytes.
    #[inline(always)]
    pub fn accepted_under(self, check: &RecordCheckOptions<'_>) -> Option<DispatchRequest> {
        let mut request = self.fields();
        let (topic, properties) = self.texts.split_at_checked(request.topic.end)?;
        let needs_bytes = request.version == MessageVersion::V2
            && !check.rules.has(&rules::CHECK_TOPIC_OF_TWO_BYTES)
            || message::has_v6_host(request.sys_flag) && !check.rules.has(&rules::CHECK_V6_HOSTS)
            || check.crc && check.property_crc && self.header.flags & HAS_PROPERTY_CRC == 0
            || check.dup_info && check_message::check_dup_info(properties).is_err();
        if needs_bytes {
            return None;
        }
        if topic == SCHEDULE_TOPIC.as_bytes() {
            request.deliver_at =
                check_message::delayed_delivery_time(properties, request.store_timestamp, *check)
                    .ok()?;
        }
        Some(request)
    }
}

/// Returns the part of `bytes` that the summary of their first record copies. Only op records are
/// copied, because their bodies decide transactions. A reader of a record also needs the size and
/// the magic code of the next one.
#[inline(always)]
fn excerpt_of<'b>(bytes: &'b [u8], size: usize, topic: &[u8]) -> &'b [u8] {
    let len = size.saturating_add(usize_of(message::FRAME_LEN));
    if topic == topics::OP.as_bytes() && len <= u16::MAX.into() {
        bytes.get(..len).unwrap_or(bytes)
    } else {
        &[]
    }
}

/// Appends the summary of the record in the first `size` bytes to `summaries`, and returns the
/// length of the excerpt that it ends with. Returns `None` if the record is not intact.
#[inline(always)]
pub(super) fn summarize_record(
    bytes: &[u8],
    size: usize,
    version: MessageVersion,
    summaries: &mut Vec<u8>,
) -> Option<usize> {
    let record = bytes.get(..size)?;
    let mut cursor = Cursor::whole(record);
    let frame = message::parse_size_and_magic(&mut cursor, &mut ()).ok()?;
    let capacity = Some(frame.total_size);
    let read_body = true;
    let head = message::parse_header_and_body(&mut cursor, capacity, read_body, &mut ()).ok()?;
    let tail = message::parse_topic_and_properties(&mut cursor, version, capacity, &mut ()).ok()?;
    let properties = DispatchProperties::parse(tail.properties);
    if cursor.pos() != record.len() || !has_intact_fields(&head, &tail, &properties) {
        return None;
    }
    let key_count = properties.key_count();
    // `HAS_KEY_COUNT` is set only for a count that is unambiguous and fits the header's one byte.
    let key_count_byte = u8::try_from(key_count.keys).ok();
    let has_key_count = key_count_byte.is_some() && properties.has_unambiguous_keys();
    let has_crc = has_property_crc(record, frame.total_size, tail.properties);
    let is_staged = properties.was_staged
        || message::transaction(head.sys_flag) == Transaction::Commit
        || !topics::is_producers_topic(tail.topic);
    let flag = |bit, is_set: bool| if is_set { bit } else { 0 };
    let flags = flag(IS_V2, version == MessageVersion::V2)
        | flag(HAS_PROPERTY_CRC, has_crc)
        | flag(HAS_KEY_COUNT, has_key_count)
        | flag(HAS_TAG, key_count.has_tag)
        | flag(IS_STAGED, is_staged);
    let excerpt = excerpt_of(bytes, size, tail.topic);
    summaries.extend_from_slice(bytemuck::bytes_of(&SummaryHeader {
        physical_offset: head.physical_offset,
        store_timestamp: head.store_timestamp,
        queue_offset: head.queue_offset,
        queue_id: head.queue_id,
        size: frame.total_size.cast_unsigned(),
        sys_flag: head.sys_flag,
        body_crc: u32_bits(head.body_crc),
        tags_code: java_int(properties.tags_code()),
        topic_len: tail.topic.len().try_into().ok()?,
        properties_len: tail.properties.len().try_into().ok()?,
        excerpt_len: excerpt.len().try_into().ok()?,
        flags,
        keys: key_count_byte.unwrap_or(0),
    }));
    summaries.extend_from_slice(tail.topic);
    summaries.extend_from_slice(tail.properties);
    if has_key_count {
        properties.for_each_key_hash(tail.topic, |hash| {
            summaries.extend_from_slice(&hash.to_le_bytes())
        });
    }
    summaries.extend_from_slice(excerpt);
    Some(excerpt.len())
}

/// Returns true if a record's lengths, ports, topic, body CRC and batch properties are all valid.
#[inline(always)]
fn has_intact_fields(
    head: &message::RecordHeaderAndBody<'_>,
    tail: &message::TopicAndProperties<'_>,
    properties: &DispatchProperties<'_>,
) -> bool {
    head.body_len >= 0
        && tail.properties_len >= 0
        && head.has_valid_ports()
        && message::is_topic(tail.topic)
        && rocketmq_crc32(head.body) == u32_bits(head.body_crc)
        && (properties.inner_base.is_none() || check_inner_batch(tail.properties).is_ok())
}

/// Returns true if the record ends with a correct property checksum, as a broker with
/// `enabledAppendPropCRC` writes it.
#[inline(always)]
fn has_property_crc(record: &[u8], size: i32, properties: &[u8]) -> bool {
    let last = properties.last_chunk::<{ message::PROPERTY_CRC_LEN }>();
    last.is_some_and(|last| last.starts_with(b"__CRC32#"))
        && check_message::check_property_crc(record, size, properties, integrity_options()).is_ok()
}

/// Adds up consecutive summaries. Returns `None` unless their records form a run.
pub(super) fn add_up<'s>(summaries: impl IntoIterator<Item = &'s [u8]>) -> Option<RunTotals> {
    RunTotals::of(
        summaries
            .into_iter()
            .flat_map(RecordSummary::parse_all)
            .map(|summary| OrdinaryRecord {
                fields: summary.fields(),
                texts: summary.texts,
                hashes: summary.hashes,
                tags_code: summary.header.tags_code.into(),
                staged_summary: match summary.header.flags & IS_STAGED {
                    0 => &[],
                    _ => summary.encoded,
                },
            }),
    )
}

#[cfg(test)]
mod tests {
    use super::super::check_message::tests::encode_message;
    use super::super::check_message::{RecordCheckResult, check_message};
    use super::super::scanner::IntactRecordScanner;
    use super::*;
    use storescope_bytes::store::stripes::{RecordScanner, ScanBuffer};

    /// Every version, with every combination of the settings that validation uses.
    fn all_options(delays: &DelayLevels) -> Vec<RecordCheckOptions<'_>> {
        let with_settings = |release: &SupportedRelease, bits: u8| RecordCheckOptions {
            crc: bits & 1 != 0,
            body: bits & 2 != 0,
            dup_info: bits & 4 != 0,
            property_crc: bits & 8 != 0,
            delays,
            splits_values: release.policy().splits_values,
            rules: ActiveRules::of(*release),
            ..integrity_options()
        };
        let releases = SupportedRelease::PROVED.iter();
        releases
            .flat_map(|release| (0..16).map(move |bits| with_settings(release, bits)))
            .collect()
    }

    #[test]
    fn a_summary_is_accepted_only_where_the_record_gives_the_same_request() {
        let delays = DelayLevels::parse("1s 5s").unwrap();
        let settings = all_options(&delays);
        let mut accepted = 0;
        for intact in [
            encode_message("Orders", b"body", "KEYS\x01k\x02DUP_INFO\x011_2\x02"),
            encode_message("Orders", b"", "INNER_BASE\x017\x02INNER_NUM\x012\x02"),
            encode_message(SCHEDULE_TOPIC, b"body", "DELAY\x012\x02"),
        ] {
            for bit in 0..intact.len() * 8 {
                let mut record = intact.clone();
                record[bit / 8] ^= 1 << (bit % 8);
                let (bytes, mut notes) = (&record[..], Vec::new());
                let buffer = ScanBuffer {
                    bytes,
                    left: 1000,
                    until: 1,
                };
                IntactRecordScanner.scan_records(buffer, &mut notes);
                let Some(summary) = RecordSummary::parse(&notes) else {
                    continue;
                };
                for check in &settings {
                    let Some(request) = summary.accepted_under(check) else {
                        continue;
                    };
                    let checked = check_message(&mut Cursor::whole(bytes), *check);
                    let Ok(RecordCheckResult::Message(expected)) = checked else {
                        panic!("bit {bit}: {checked:?}");
                    };
                    assert_eq!(request.topic(summary.texts), expected.topic(bytes));
                    assert_eq!(
                        request.properties(summary.texts),
                        expected.properties(bytes)
                    );
                    let properties = expected.properties_for_release(bytes, check.splits_values);
                    assert!(
                        request
                            .key_count
                            .is_none_or(|count| count == properties.key_count())
                    );
                    let with_same_ranges = DispatchRequest {
                        topic: expected.topic.clone(),
                        properties: expected.properties.clone(),
                        key_count: None,
                        ..request
                    };
                    assert_eq!(with_same_ranges, expected, "bit {bit}");
                    accepted += 1;
                }
            }
        }
        assert!(accepted > 100_000, "{accepted}");
    }
}
