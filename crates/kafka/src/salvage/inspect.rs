//! Inspects one damaged batch of a segment.

use crate::format::batch::{self, BatchHeader, HEADER_TO_MAGIC, LOG_OVERHEAD};
use crate::format::legacy::LegacyMessage;
use storescope_bytes::decode::crc::{CASTAGNOLI, IEEE};
use storescope_bytes::decode::num::usize_of;
use storescope_model::result::damage::{DamageKind, RecordInspection};

/// The first byte that the checksum of a v2 batch covers, and that of a v0 or v1 message.
const COVERED_FROM: usize = 21;
const LEGACY_COVERED_FROM: usize = 16;

/// Inspects the batch at the start of `bytes`.
pub(super) fn inspect_damaged_record(bytes: &[u8]) -> RecordInspection {
    let header = BatchHeader::new(bytes);
    let Ok(length @ 1..) = header.length() else {
        return RecordInspection::default();
    };
    let size = LOG_OVERHEAD.saturating_add(length.unsigned_abs().into());
    match bytes.get(..usize_of(size)) {
        Some(batch) => RecordInspection {
            size: Some(size),
            kind: checksum_difference(&header, batch).and_then(|(polynomial, difference, len)| {
                DamageKind::from_checksum_difference(polynomial, difference, len)
            }),
        },
        None if has_corrupt_length(&header, bytes) => RecordInspection::default(),
        None => RecordInspection {
            size: Some(size),
            kind: None,
        },
    }
}

/// Returns the checksum's polynomial, the XOR of the stored and the computed checksum, and the
/// number of bytes that it covers.
fn checksum_difference(header: &BatchHeader, bytes: &[u8]) -> Option<(u32, u32, usize)> {
    let (polynomial, difference, from) = match (header.magic(), header.crc(), header.legacy_crc()) {
        (Ok(2), Ok(stored), _) => (
            CASTAGNOLI,
            stored ^ batch::computed_crc(bytes),
            COVERED_FROM,
        ),
        (Ok(0 | 1), _, Ok(stored)) => {
            let message = LegacyMessage::new(bytes.get(usize_of(LOG_OVERHEAD)..)?);
            (IEEE, stored ^ message.computed_crc(), LEGACY_COVERED_FROM)
        }
        _ => return None,
    };
    Some((polynomial, difference, bytes.len().checked_sub(from)?))
}

/// Returns true if the batch is intact when it ends with `bytes`, or if another batch begins within
/// `bytes`.
fn has_corrupt_length(header: &BatchHeader, bytes: &[u8]) -> bool {
    /// The offsets of two consecutive batches differ by less than this, unless compaction has
    /// removed that many.
    const MAX_OFFSET_STEP: i64 = 1 << 16;
    if checksum_difference(header, bytes).is_some_and(|(_, difference, _)| difference == 0) {
        return true;
    }
    let (Ok(offset), Ok(magic)) = (header.offset(), header.magic()) else {
        return false;
    };
    let later = offset.saturating_add(1)..offset.saturating_add(MAX_OFFSET_STEP);
    let rest = bytes.get(batch::HEADER..).unwrap_or_default();
    let mut headers = rest
        .windows(usize_of(HEADER_TO_MAGIC))
        .map(BatchHeader::new);
    headers.any(|next| {
        next.offset().is_ok_and(|offset| later.contains(&offset))
            && next.magic().is_ok_and(|other| other == magic)
            && next.length().is_ok_and(|length| {
                length > 0 && usize_of(length.unsigned_abs().into()) < bytes.len()
            })
    })
}
