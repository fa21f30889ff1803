//! Builds the record that takes the place of a destroyed message.
//!
//! A filler has the size, topic, queue and queue offset of the message that it replaces, and the
//! broker dispatches it like any other message. Queue offsets therefore stay the same even if the
//! queues are rebuilt. The broker reads its own topics too, so a filler in one of them has the
//! fields that the broker's reader needs:
//!
//! | topic | the filler has | without it |
//! |---|---|---|
//! | schedule | `REAL_TOPIC` and `REAL_QID` of a topic that nobody reads | 4.9 retries it forever, and the delay level stops |
//! | timer | the same, and `TIMER_OUT_MS` in the past | the timer never gets past it |
//! | op | the tag `d`, and half offsets as its body | the transaction check fails, or commits messages twice |
//! | half | a born timestamp of 0, so the check discards it | the check asks a producer that does not exist |
//!
//! Space that belongs to no known message gets a rolled-back record, which is not dispatched.

use super::record;
use crate::format::message::{self, FILLER_FLAG, MESSAGE_MAGIC, MESSAGE_MAGIC_V2};
use crate::format::topics;
use crate::records::MIN_RECORD_SIZE;
use storescope_bytes::decode::crc::rocketmq_crc32;
use storescope_bytes::decode::num::{java_int, long_len, pos_of, usize_of};
use storescope_model::result::losses::Loss;

/// The `sysFlag` of a rolled-back transaction (`MessageSysFlag.TRANSACTION_ROLLBACK_TYPE`).
const ROLLED_BACK: i32 = 3 << 2;
/// The number of bytes at the start of the old body that a filler record overwrites. With IPv6
/// hosts, the old header extends into these bytes. Overwriting them also keeps applications from
/// parsing the old body.
const OVERWRITTEN_BODY_BYTES: usize = 24;
const OVERWRITTEN_BODY_VALUE: u8 = 0xff;
/// The message property by which an application can recognise a filler for a destroyed message. It
/// is omitted if it does not fit.
const FILLER_PROPERTY: &str = "STORESCOPE_FILLER\u{1}true\u{2}";

/// Describes a filler record that a repair writes over a destroyed message. [`Filler::patch`] turns
/// it into the bytes to write.
pub(super) struct Filler<'m> {
    /// The commit log offset.
    pub offset: i64,
    pub size: i64,
    pub store_timestamp: i64,
    /// The lost message that this filler record replaces, or `None` for space that belongs to no
    /// known message.
    pub message: Option<&'m Loss>,
    /// For a transaction op record, the queue offsets of the half messages that it marks as
    /// committed or rolled back.
    pub decided: &'m [i64],
    pub with_property_crc: bool,
}

/// The bytes to write at both ends of a destroyed record to turn it into a valid filler. The rest
/// of the body stays as it is on disk.
pub(super) struct FillerPatch {
    /// The bytes at the start of the record.
    pub front: Vec<u8>,
    /// The bytes at the end of the record.
    pub back: Vec<u8>,
}

/// Returns the size of the shortest filler record that can take the queue offset of a destroyed
/// message in `topic`.
pub(super) fn min_filler_size(topic: &str, with_property_crc: bool) -> i64 {
    let crc = if with_property_crc {
        long_len(message::PROPERTY_CRC_LEN)
    } else {
        0
    };
    // A record that is delivered needs a body, because the 4.9 client throws on an empty one and
    // skips the rest of its pull. The shortest body of an op record is `-1`. A topic longer than
    // 127 bytes needs a wider length field.
    let variable = topic.len().saturating_add(required_properties(topic).len());
    let extra = if topic == topics::OP || topic.len() > 127 {
        2
    } else {
        i64::from(!topic.is_empty())
    };
    MIN_RECORD_SIZE
        .saturating_add(long_len(variable))
        .saturating_add(crc)
        .saturating_add(extra)
}

fn required_properties(topic: &str) -> String {
    let to_nobody = format!(
        "REAL_TOPIC\u{1}{}\u{2}REAL_QID\u{1}0\u{2}",
        topics::SELF_TEST
    );
    match topic {
        topics::SCHEDULE => to_nobody,
        topics::TIMER => to_nobody + "TIMER_OUT_MS\u{1}1\u{2}",
        topics::OP => "TAGS\u{1}d\u{2}".to_owned(),
        _ => String::new(),
    }
}

impl Filler<'_> {
    /// Returns the bytes to write over `old`, the damaged contents of the range, so that the range
    /// becomes this filler record.
    pub fn patch(&self, old: &[u8]) -> FillerPatch {
        // A filler that is too small for the message's topic belongs to no message.
        let message = self
            .message
            .filter(|message| self.spare_bytes(&message.topic) >= 0);
        let topic = message.map_or("", |message| message.topic.as_str());
        let (magic, mut back) = self.encode_topic_and_properties(message);

        let body_len = usize_of(pos_of(self.size))
            .saturating_sub(HEADER_LEN)
            .saturating_sub(back.len())
            .saturating_sub(self.crc_property_len());
        let body_prefix = match topic {
            topics::OP => transaction_op_record_body(self.decided, body_len),
            _ => vec![OVERWRITTEN_BODY_VALUE; OVERWRITTEN_BODY_BYTES.min(body_len)],
        };
        // The rest of the old body stays on disk, so the checksums must cover it.
        let old_body_rest = old.iter().skip(HEADER_LEN).skip(body_prefix.len());
        let mut body: Vec<u8> = body_prefix
            .iter()
            .chain(old_body_rest)
            .take(body_len)
            .copied()
            .collect();
        body.resize(body_len, 0);

        let mut front = self.encode_header(magic, message, &body);
        if self.with_property_crc {
            let covered = [front.as_slice(), &body, &back].concat();
            back.extend(record::encode_crc_property(rocketmq_crc32(&covered)));
        }
        front.extend(body_prefix);
        FillerPatch { front, back }
    }

    /// Returns the length of the checksum property, which is 0 if the filler has none.
    fn crc_property_len(&self) -> usize {
        if self.with_property_crc {
            message::PROPERTY_CRC_LEN
        } else {
            0
        }
    }

    /// Encodes the fields after the body, up to the checksum property. Returns them after the magic
    /// code of the record format that they need.
    fn encode_topic_and_properties(&self, message: Option<&Loss>) -> (i32, Vec<u8>) {
        let topic = message.map_or("", |message| message.topic.as_str());

        // Version 2 of the record format has two bytes for the topic length instead of one.
        let (magic, mut back) = match i8::try_from(topic.len()) {
            Ok(len) => (MESSAGE_MAGIC, len.to_be_bytes().to_vec()),
            Err(_) => (MESSAGE_MAGIC_V2, encode_short(topic.len()).to_vec()),
        };
        let properties = message.map_or_else(String::new, |_| self.properties(topic));
        back.extend(topic.as_bytes());
        back.extend(encode_short(
            properties.len().saturating_add(self.crc_property_len()),
        ));
        back.extend(properties.as_bytes());

        (magic, back)
    }

    /// Returns by how many bytes this filler exceeds the shortest one for `topic`.
    fn spare_bytes(&self, topic: &str) -> i64 {
        self.size
            .saturating_sub(min_filler_size(topic, self.with_property_crc))
    }

    /// Returns the properties of a filler for a message in `topic`, without the checksum property.
    fn properties(&self, topic: &str) -> String {
        let mut properties = required_properties(topic);
        let marker_fits = self.spare_bytes(topic) >= long_len(FILLER_PROPERTY.len());
        if marker_fits && !topics::is_internal(topic) {
            properties.push_str(FILLER_PROPERTY);
        }
        properties
    }

    /// Encodes the fields before the body. The table in [`crate::format::message`] has
    /// the layout.
    fn encode_header(&self, magic: i32, message: Option<&Loss>, body: &[u8]) -> Vec<u8> {
        let queue_id = message.map_or(0, |message| message.slot.queue_number());
        let queue_offset = message.map_or(0, |message| message.slot.offset());
        // The broker does not dispatch a rolled-back record to any queue.
        let sys_flag = if message.is_some() {
            FILLER_FLAG
        } else {
            ROLLED_BACK
        };
        // The transaction check discards a half message with a born timestamp of 0.
        let is_half = message.is_some_and(|message| message.topic == topics::HALF);
        let born_timestamp = if is_half { 0 } else { self.store_timestamp };
        // A filler is inside one log file, whose size the broker keeps in an `int`.
        let total_size = java_int(self.size);
        let body_len = java_int(long_len(body.len()));
        let no_flag = [0; 4];
        let no_host = [0; 8];
        let never_consumed = [0; 4];
        let no_prepared_offset = [0; 8];
        let fields: [&[u8]; 15] = [
            &total_size.to_be_bytes(),
            &magic.to_be_bytes(),
            &rocketmq_crc32(body).to_be_bytes(),
            &queue_id.to_be_bytes(),
            &no_flag,
            &queue_offset.to_be_bytes(),
            &self.offset.to_be_bytes(),
            &sys_flag.to_be_bytes(),
            &born_timestamp.to_be_bytes(),
            &no_host,
            &self.store_timestamp.to_be_bytes(),
            &no_host,
            &never_consumed,
            &no_prepared_offset,
            &body_len.to_be_bytes(),
        ];
        fields.concat()
    }
}

/// The number of bytes before the body, with IPv4 hosts.
const HEADER_LEN: usize = 88;

fn encode_short(len: usize) -> [u8; 2] {
    i16::try_from(len).unwrap_or(0).to_be_bytes()
}

/// Returns a transaction op record body of exactly `len` bytes. The body lists as many of the half
/// message offsets in `decided` as fit, padded with leading zeros. If none fits, the body is -1,
/// which the broker skips as already handled.
fn transaction_op_record_body(decided: &[i64], len: usize) -> Vec<u8> {
    let mut list = String::new();
    for offset in decided {
        let entry = if list.is_empty() {
            offset.to_string()
        } else {
            format!(",{offset}")
        };
        if list.len().saturating_add(entry.len()) <= len {
            list.push_str(&entry);
        }
    }
    let (sign, digits) = if list.is_empty() {
        ("-", "1")
    } else {
        ("", list.as_str())
    };
    let zeros = "0".repeat(len.saturating_sub(sign.len()).saturating_sub(digits.len()));
    [sign, &zeros, digits].concat().into_bytes()
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::result::losses::Slot;

    #[test]
    fn a_filler_in_a_queue_has_a_body_at_every_size() {
        let slot = Slot::Queue {
            queue_id: 0,
            queue_offset: 7,
        };
        for topic in ["Orders", topics::SCHEDULE, topics::HALF, &"T".repeat(200)] {
            let message = Loss::bare(topic.to_owned(), slot);
            for (spare, with_property_crc) in (0..40).flat_map(|n| [(n, false), (n, true)]) {
                let filler = Filler {
                    offset: 0,
                    size: min_filler_size(topic, with_property_crc) + spare,
                    store_timestamp: 1,
                    message: Some(&message),
                    decided: &[],
                    with_property_crc,
                };
                let front = filler.patch(&[]).front;
                assert_ne!(front[HEADER_LEN - 4..HEADER_LEN], [0; 4], "{topic} {spare}");
            }
        }
    }

    #[test]
    fn an_op_body_fills_its_space_and_parses_to_the_offsets_that_fit() {
        let parsed = |decided: &[i64], len| {
            let body = transaction_op_record_body(decided, len);
            assert_eq!(body.len(), len);
            topics::parse_resolved_half_offsets(&body).collect::<Vec<_>>()
        };
        assert_eq!(parsed(&[12, 345], 40), [12, 345]);
        assert_eq!(parsed(&[12, 345], 5), [12]);
        assert_eq!(parsed(&[], 2), [-1]);
        assert_eq!(parsed(&[], 70_000), [-1]);
    }
}
