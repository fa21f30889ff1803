//! Inspects one damaged commit log record.

use crate::format::message::{self, MessageVersion};
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::crc::{IEEE, full_crc32_differences, rocketmq_crc32};
use storescope_bytes::decode::num::{u32_bits, usize_of};
use storescope_model::result::damage::{DamageKind, RecordInspection};

const AFTER_MAGIC: usize = 8;

/// Inspects the record at the start of `bytes`.
pub(super) fn inspect_damaged_record(bytes: &[u8]) -> RecordInspection {
    let mut cursor = Cursor::whole(bytes);
    let frame = match message::parse_size_and_magic(&mut cursor, &mut ()) {
        Ok(frame) if MessageVersion::is_message(frame.magic) => frame,
        _ => return RecordInspection::default(),
    };
    let kind = match message::parse_header_and_body(&mut cursor, None, true, &mut ()) {
        Ok(header) => body_damage(header.body, u32_bits(header.body_crc)),
        Err(_) => None,
    };
    // If another message begins within the claimed size, the size field is corrupt.
    let is_plausible = |size: &u64| {
        let claimed = bytes.get(AFTER_MAGIC..usize_of(*size).min(bytes.len()));
        claimed.is_some_and(|claimed| message::find_magic(claimed).is_none())
    };
    RecordInspection {
        size: u64::try_from(frame.total_size).ok().filter(is_plausible),
        kind,
    }
}

/// Returns the simplest damage that explains why `body` does not have the stored checksum.
fn body_damage(body: &[u8], stored_crc: u32) -> Option<DamageKind> {
    let difference = stored_crc ^ rocketmq_crc32(body);
    if body.is_empty() || difference == 0 {
        return None;
    }
    full_crc32_differences(difference)
        .into_iter()
        .filter_map(|bits| DamageKind::from_checksum_difference(IEEE, bits, body.len()))
        .min()
}
