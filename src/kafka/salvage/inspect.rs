//! Inspects one damaged batch of a segment.

use crate::decode::crc::{CASTAGNOLI, IEEE};
use crate::decode::num::usize_of;
use crate::kafka::format::batch::{self, BatchHeader, LOG_OVERHEAD};
use crate::kafka::format::legacy::LegacyMessage;
use crate::recovery::result::damage::{DamageKind, RecordInspection};

/// The first byte that the checksum of a v2 batch covers, and that of a v0 or v1 message.
const COVERED_FROM: usize = 21;
const LEGACY_COVERED_FROM: usize = 16;

/// Inspects the batch at the start of `bytes`.
pub(super) fn inspect_record(bytes: &[u8]) -> RecordInspection {
    let header = BatchHeader::new(bytes);
    let Ok(length @ 1..) = header.length() else {
        return RecordInspection::default();
    };
    let size = LOG_OVERHEAD.saturating_add(length.unsigned_abs().into());
    match bytes.get(..usize_of(size)) {
        Some(batch) => RecordInspection {
            size: Some(size),
            kind: explain_checksum(&header, batch),
        },
        // If the next batch begins within the claimed size, the length field is corrupt and the batch is not incomplete.
        None if contains_next_batch(&header, bytes) => RecordInspection::default(),
        None => RecordInspection {
            size: Some(size),
            kind: None,
        },
    }
}

fn explain_checksum(header: &BatchHeader, bytes: &[u8]) -> Option<DamageKind> {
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
    DamageKind::from_checksum_difference(polynomial, difference, bytes.len().checked_sub(from)?)
}

fn contains_next_batch(header: &BatchHeader, bytes: &[u8]) -> bool {
    let last = match (header.magic(), header.offset(), header.last_offset_delta()) {
        (Ok(2), Ok(base), Ok(delta)) => base.saturating_add(delta.into()),
        (Ok(0 | 1), Ok(offset), _) => offset,
        _ => return false,
    };
    let next = last.saturating_add(1).to_be_bytes();
    let rest = bytes.get(batch::HEADER..).unwrap_or_default();
    rest.windows(next.len()).any(|window| window == next)
}
