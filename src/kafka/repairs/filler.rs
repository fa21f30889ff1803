//! Builds filler: filler batches that take the place of destroyed ones, so that recovery and
//! consumers get past the damage.
//!
//! Lost transaction markers come first, and empty batches cover the remaining bytes and offsets. If
//! an empty batch does not fit, or the release has none, the filler is a message that repeats the
//! previous offset. A consumer that has passed that offset discards it.

use crate::decode::num::{long_len, long_of, u64_of, usize_of};
use crate::kafka::analysis::transactions::MissingTransactionMarker;
use crate::kafka::format::batch::{self, HEADER, HEADER_U64, MARKER_BYTES, computed_crc};
use crate::kafka::format::layout;
use crate::kafka::format::legacy::LegacyMessage;
use crate::kafka::format::record::Record;
use crate::kafka::release::SegmentReadMode;
use crate::kafka::writing::batch::{BatchHeaderFields, encode_batch};
use crate::recovery::edit::{Edit, HexBytes};
use crate::store::{ReadError, ReadWindow, Store, StorePath};
use std::ops::Range;

/// The maximum size of a filler batch that overwrites damage. Some releases treat a larger batch as
/// corrupt.
const MAX_FILLER_BYTES: u64 = 1_000_000;
/// The size of a message with an empty key and no value.
pub(super) const MIN_MESSAGE_BYTES: u64 = 26;
const CRC: usize = 17;

/// A range of a segment in which batches are missing.
#[derive(Clone, Debug)]
pub(super) struct MissingBatchRange {
    pub path: StorePath,
    pub position: u64,
    /// The size in bytes, or `None` at the end of a segment, where any number of bytes can be
    /// appended.
    pub size: Option<u64>,
    /// The missing offsets, which no intact batch has and which filler batches may use.
    pub offsets: Range<i64>,
}

/// Returns the edits that fill a destroyed range with the lost `markers` and filler batches.
/// Markers for which the range has no free offset or no space are left out.
pub(super) fn fill_hole_with_filler_batches(
    store: &Store,
    read_mode: SegmentReadMode,
    hole: &MissingBatchRange,
    markers: &[MissingTransactionMarker],
) -> Result<Vec<Edit>, ReadError> {
    let Some(file) = store.get(&hole.path) else {
        return Ok(Vec::new());
    };
    let max_markers = hole
        .size
        .map_or(usize::MAX, |size| usize_of(size / MARKER_BYTES));
    let placed: Vec<_> = markers
        .iter()
        .zip(hole.offsets.clone())
        .take(max_markers)
        .collect();
    let mut next = hole.offsets.start.saturating_add(long_len(placed.len()));
    let mut left = hole
        .size
        .unwrap_or(0)
        .saturating_sub(MARKER_BYTES.saturating_mul(u64_of(placed.len())));
    let mut front = Vec::new();
    for (marker, offset) in placed {
        // Pad the last marker to cover the rest of the range if no filler batch can follow it, for
        // lack of space or of a free offset.
        let is_last = offset.saturating_add(1) == next;
        let absorbs = is_last && (left < HEADER_U64 || next >= hole.offsets.end);
        let padding = if absorbs {
            std::mem::take(&mut left)
        } else {
            0
        };
        front.extend(
            encode_transaction_marker(marker, offset, MARKER_BYTES.saturating_add(padding))
                .unwrap_or_default(),
        );
    }
    let mut at = hole.position.saturating_add(u64_of(front.len()));
    let mut edits = Vec::new();
    if !front.is_empty() {
        edits.push(Edit::Write {
            path: hole.path.clone(),
            offset: hole.position,
            bytes: HexBytes(front),
        });
    }
    let base = layout::offset_from_name(hole.path.name()).unwrap_or(0);
    let last_free = hole.offsets.end.saturating_sub(1);
    let mut window = ReadWindow::for_point_reads(&**file);
    while left > 0 {
        // If the gap needs several batches, leave at least a header's worth of bytes for the next
        // one.
        let size = if left <= MAX_FILLER_BYTES {
            left
        } else {
            MAX_FILLER_BYTES.min(left.saturating_sub(HEADER_U64))
        };
        let old_bytes = window
            .bytes_at(at, usize_of(size))
            .map_err(|error| error.in_file(hole.path.as_str()))?;
        let old_bytes = old_bytes.get(..usize_of(size)).unwrap_or(old_bytes);
        let last = if size == left {
            last_free
        } else {
            next.min(last_free)
        };
        let new_bytes = if !read_mode.is_legacy() && size >= HEADER_U64 && last >= base {
            empty_batch(old_bytes, next.min(last), last)
        } else if size >= MIN_MESSAGE_BYTES {
            placeholder_message(old_bytes, next.saturating_sub(1))
        } else {
            break;
        };
        edits.extend(Edit::write_over(&hole.path, at, old_bytes, &new_bytes));
        (at, left, next) = (
            at.saturating_add(size),
            left.saturating_sub(size),
            next.saturating_add(1),
        );
    }
    Ok(edits)
}

/// Encodes a COMMIT or ABORT marker of `size` bytes. Kafka ignores what follows the coordinator's
/// epoch in the value.
fn encode_transaction_marker(
    marker: &MissingTransactionMarker,
    offset: i64,
    size: u64,
) -> Option<Vec<u8>> {
    let head = BatchHeaderFields {
        leader_epoch: -1,
        attributes: batch::TRANSACTIONAL | batch::CONTROL,
        producer_id: marker.producer,
        producer_epoch: marker.epoch,
        base_sequence: -1,
    };
    encode_batch_padded_to_size(size, |padding| {
        let key = vec![0, 0, 0, marker.commit.into()];
        let value = [
            [0, 0].as_slice(),
            &marker.coordinator_epoch.to_be_bytes(),
            &vec![0; padding],
        ]
        .concat();
        encode_batch(
            &head,
            &[Record {
                offset,
                timestamp: marker.time_ms,
                key: Some(key),
                value: Some(value),
                ..Record::default()
            }],
        )
    })
}

/// Returns a batch of exactly `size` bytes, by calling `encode` with the right amount of padding.
///
/// Padding alone cannot reach every size, because a varint length grows by a byte at certain
/// values. In that case the first record's length gets a redundant byte, which Kafka's varint
/// decoder accepts.
pub(super) fn encode_batch_padded_to_size(
    size: u64,
    encode: impl Fn(usize) -> Option<Vec<u8>>,
) -> Option<Vec<u8>> {
    let size = usize_of(size);
    let missing = size.checked_sub(encode(0)?.len())?;
    let mut bytes = (0..=missing)
        .rev()
        .filter_map(encode)
        .find(|bytes| bytes.len() <= size)?;
    while bytes.len() < size {
        let length_end = bytes
            .iter()
            .skip(HEADER)
            .position(|byte| *byte < 0x80)?
            .saturating_add(HEADER);
        *bytes.get_mut(length_end)? |= 0x80;
        bytes.insert(length_end.saturating_add(1), 0);
    }
    overwrite_at(
        &mut bytes,
        8,
        &i32::try_from(size.saturating_sub(12)).ok()?.to_be_bytes(),
    );
    let crc = computed_crc(&bytes);
    overwrite_at(&mut bytes, CRC, &crc.to_be_bytes());
    Some(bytes)
}

/// Turns `old_bytes` into a v2 batch with no records. The bytes after the header stay, covered by
/// the checksum but never read.
fn empty_batch(old_bytes: &[u8], first: i64, last: i64) -> Vec<u8> {
    let no_epoch = [0xff; 4];
    let magic = [2];
    let no_crc = [0; 4];
    let no_attributes = [0; 2];
    let no_times = [0xff; 16];
    let no_producer = [0xff; 14];
    let no_records = [0; 4];
    let delta = i32::try_from(last.saturating_sub(first)).unwrap_or(0);
    let length = long_of(u64_of(old_bytes.len())).saturating_sub(12);
    let mut head = Vec::with_capacity(HEADER);
    head.extend(first.to_be_bytes());
    head.extend(i32::try_from(length).unwrap_or(0).to_be_bytes());
    head.extend(no_epoch);
    head.extend(magic);
    head.extend(no_crc);
    head.extend(no_attributes);
    head.extend(delta.to_be_bytes());
    head.extend(no_times);
    head.extend(no_producer);
    head.extend(no_records);
    let mut new_bytes = old_bytes.to_vec();
    overwrite_at(&mut new_bytes, 0, &head);
    let crc = computed_crc(&new_bytes);
    overwrite_at(&mut new_bytes, CRC, &crc.to_be_bytes());
    new_bytes
}

/// Turns `old_bytes` into a v0 message of the same size with no value. The remaining old bytes
/// become its key.
fn placeholder_message(old_bytes: &[u8], offset: i64) -> Vec<u8> {
    let size = long_of(u64_of(old_bytes.len()));
    let no_crc = [0; 4];
    let magic = [0];
    let no_attributes = [0];
    let no_value = [0xff; 4];
    let int = |number: i64| i32::try_from(number).unwrap_or(0).to_be_bytes();
    let mut head = Vec::with_capacity(22);
    head.extend(offset.to_be_bytes());
    head.extend(int(size.saturating_sub(12)));
    head.extend(no_crc);
    head.extend(magic);
    head.extend(no_attributes);
    head.extend(int(size.saturating_sub(long_of(MIN_MESSAGE_BYTES))));
    let mut new_bytes = old_bytes.to_vec();
    overwrite_at(&mut new_bytes, 0, &head);
    overwrite_at(&mut new_bytes, old_bytes.len().saturating_sub(4), &no_value);
    let crc = LegacyMessage::new(new_bytes.get(12..).unwrap_or(&[])).computed_crc();
    overwrite_at(&mut new_bytes, 12, &crc.to_be_bytes());
    new_bytes
}

/// Overwrites `bytes` at position `at` with as much of `field` as fits.
pub(super) fn overwrite_at(bytes: &mut [u8], at: usize, field: &[u8]) {
    let to = bytes.iter_mut().skip(at);
    for (to, byte) in to.zip(field) {
        *to = *byte;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_marker_can_be_padded_to_the_sizes_that_a_small_hole_leaves() {
        let marker = MissingTransactionMarker {
            producer: 7,
            epoch: 1,
            coordinator_epoch: 0,
            commit: true,
            time_ms: 1,
            offset: 0,
        };
        for size in MARKER_BYTES..MARKER_BYTES + 400 {
            let bytes = encode_transaction_marker(&marker, 5, size);
            assert_eq!(bytes.map(|bytes| u64_of(bytes.len())), Some(size));
        }
    }
}
