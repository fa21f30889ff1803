//! Builds filler: filler batches that take the place of destroyed ones, so that recovery and
//! consumers get past the damage.
//!
//! Lost transaction markers come first, and empty batches cover the remaining bytes and offsets. If
//! an empty batch does not fit, or the release has none, the filler is a message that repeats the
//! previous offset. A consumer that has passed that offset discards it.

use crate::decode::num::{long_len, long_of, u64_of, usize_of};
use crate::kafka::analysis::transactions::MissingTransactionMarker;
use crate::kafka::format::batch::{
    self, HEADER, HEADER_U64, LOG_OVERHEAD, MARKER_BYTES, computed_crc,
};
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
/// The position of the length field in a batch.
pub(super) const LENGTH: usize = 8;
/// The position of the checksum in a v2 batch.
pub(super) const CRC: usize = 17;
/// The magic byte of a v2 batch.
pub(super) const MAGIC_V2: u8 = 2;
/// The bit that is set in every byte of a varint but the last.
const VARINT_CONTINUES: u8 = 0x80;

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
    /// The leader epoch for new batches. A follower stops fetching a partition at a batch without
    /// one (`LeaderEpochFileCache#assign`).
    pub leader_epoch: i32,
}

impl MissingBatchRange {
    /// Returns the edit that writes `bytes` at the front of the range.
    pub fn write_edit(&self, bytes: Vec<u8>) -> Edit {
        Edit::Write {
            path: self.path.clone(),
            offset: self.position,
            bytes: HexBytes(bytes),
        }
    }
}

/// Returns the edits that fill a destroyed range with the lost `markers` and filler batches.
/// Markers for which the range has no free offset or no space are left out, and so is a remainder
/// that is too short for any filler. The simulated startup on the result shows what either costs.
/// The end of a segment, which has no size, gets only markers.
pub(super) fn fill_hole_with_filler_batches(
    store: &Store,
    read_mode: SegmentReadMode,
    hole: &MissingBatchRange,
    markers: &[MissingTransactionMarker],
) -> Result<Vec<Edit>, ReadError> {
    let Some(file) = store.get(&hole.path) else {
        return Ok(Vec::new());
    };
    let mut edits = Vec::new();
    let (marker_bytes, mut unfilled) = place_markers(hole, markers);
    if !marker_bytes.is_empty() {
        edits.push(hole.write_edit(marker_bytes));
    }
    let mut window = ReadWindow::for_point_reads(&**file);
    while unfilled.size > 0 {
        let position = unfilled.position;
        let size = unfilled.next_filler_size();
        let buffered = window
            .bytes_at(position, usize_of(size))
            .map_err(|error| error.in_file(hole.path.as_str()))?;
        let old_bytes = buffered.get(..usize_of(size)).unwrap_or(buffered);
        let Some(filler) = encode_next_filler(hole, &unfilled, old_bytes, read_mode) else {
            break;
        };
        edits.extend(Edit::write_over(&hole.path, position, old_bytes, &filler));
        unfilled.advance(size);
    }
    Ok(edits)
}

/// Returns the filler that replaces `old_bytes` at the front of `unfilled`: an empty batch if
/// possible, or else a placeholder message. Returns `None` if neither fits.
fn encode_next_filler(
    hole: &MissingBatchRange,
    unfilled: &UnfilledRange,
    old_bytes: &[u8],
    read_mode: SegmentReadMode,
) -> Option<Vec<u8>> {
    let size = unfilled.next_filler_size();
    let last_free_offset = hole.offsets.end.saturating_sub(1);
    // Once the free offsets are used up, the filler repeats the offset before the next batch.
    let first_offset = unfilled.next_offset.min(last_free_offset);
    // Each filler takes one offset, and the final one takes all that remain.
    let last_offset = if size == unfilled.size {
        last_free_offset
    } else {
        first_offset
    };
    let segment_base = layout::offset_from_name(hole.path.name()).unwrap_or(0);
    let fits_empty_batch = size >= HEADER_U64 && last_offset >= segment_base;
    if fits_empty_batch && !read_mode.is_legacy() {
        // No follower accepts a repeated offset, so such a filler needs no leader epoch. The
        // missing epoch lets `is_filler_before` tell it from a batch with a corrupt offset.
        let repeats_offset = first_offset < unfilled.next_offset;
        let epoch = if repeats_offset {
            batch::NO_LEADER_EPOCH
        } else {
            hole.leader_epoch
        };
        return Some(empty_batch(old_bytes, first_offset, last_offset, epoch));
    }
    let previous_offset = unfilled.next_offset.saturating_sub(1);
    (size >= MIN_MESSAGE_BYTES).then(|| placeholder_message(old_bytes, previous_offset))
}

/// The part of a destroyed range that has not been filled yet.
struct UnfilledRange {
    position: u64,
    size: u64,
    next_offset: i64,
}

impl UnfilledRange {
    /// If the range needs several batches, this leaves at least a header's worth of bytes for the
    /// next one.
    fn next_filler_size(&self) -> u64 {
        if self.size <= MAX_FILLER_BYTES {
            self.size
        } else {
            MAX_FILLER_BYTES.min(self.size.saturating_sub(HEADER_U64))
        }
    }

    /// Moves past a filler of `size` bytes.
    fn advance(&mut self, size: u64) {
        self.position = self.position.saturating_add(size);
        self.size = self.size.saturating_sub(size);
        self.next_offset = self.next_offset.saturating_add(1);
    }
}

/// Encodes as many of `markers` as fit at the front of `hole`. Returns their bytes, and the part of
/// the hole that remains.
fn place_markers(
    hole: &MissingBatchRange,
    markers: &[MissingTransactionMarker],
) -> (Vec<u8>, UnfilledRange) {
    let max_markers = hole
        .size
        .map_or(usize::MAX, |size| usize_of(size / MARKER_BYTES));
    let placed: Vec<_> = markers
        .iter()
        .zip(hole.offsets.clone())
        .take(max_markers)
        .collect();
    let placed_bytes = MARKER_BYTES.saturating_mul(u64_of(placed.len()));
    let spare_bytes = hole.size.unwrap_or(0).saturating_sub(placed_bytes);
    let next_offset = hole.offsets.start.saturating_add(long_len(placed.len()));
    // The last marker covers the rest of the hole if no filler batch can follow it, for lack of
    // space or of a free offset.
    let filler_can_follow = spare_bytes >= HEADER_U64 && next_offset < hole.offsets.end;
    let last_padding = if placed.is_empty() || filler_can_follow {
        0
    } else {
        spare_bytes
    };
    let mut encoded = Vec::new();
    for (marker, offset) in placed {
        let is_last = offset.saturating_add(1) == next_offset;
        let size = MARKER_BYTES.saturating_add(if is_last { last_padding } else { 0 });
        // Only a last marker that is padded beyond the 2 GiB of a batch cannot be encoded.
        if let Some(bytes) = encode_transaction_marker(marker, offset, hole.leader_epoch, size) {
            encoded.extend(bytes);
        }
    }
    let unfilled = UnfilledRange {
        position: hole.position.saturating_add(u64_of(encoded.len())),
        size: spare_bytes.saturating_sub(last_padding),
        next_offset,
    };
    (encoded, unfilled)
}

/// Encodes a COMMIT or ABORT marker of `size` bytes. Kafka ignores what follows the coordinator's
/// epoch in the value.
fn encode_transaction_marker(
    marker: &MissingTransactionMarker,
    offset: i64,
    leader_epoch: i32,
    size: u64,
) -> Option<Vec<u8>> {
    let header = BatchHeaderFields {
        leader_epoch,
        attributes: batch::TRANSACTIONAL | batch::CONTROL,
        producer_id: marker.producer,
        producer_epoch: marker.epoch,
        base_sequence: batch::NO_SEQUENCE,
    };
    // The key and the value each begin with a schema version.
    let version = 0i16.to_be_bytes();
    let marker_type = i16::from(marker.commit).to_be_bytes();
    let coordinator_epoch = marker.coordinator_epoch.to_be_bytes();
    encode_batch_padded_to_size(size, |padding| {
        let record = Record {
            offset,
            timestamp: marker.time_ms,
            key: Some([version, marker_type].concat()),
            value: Some([version.as_slice(), &coordinator_epoch, &vec![0; padding]].concat()),
            ..Record::default()
        };
        encode_batch(&header, &[record])
    })
}

/// Returns a batch of exactly `size` bytes, by calling `encode` with the right amount of padding.
/// Returns `None` if the batch is larger even without padding, or cannot be encoded.
///
/// Padding alone cannot reach every size, because a varint length grows by a byte at certain
/// values. In that case the first record's length gets a redundant byte, which Kafka's varint
/// decoder accepts.
pub(super) fn encode_batch_padded_to_size(
    size: u64,
    encode: impl Fn(usize) -> Option<Vec<u8>>,
) -> Option<Vec<u8>> {
    let size = usize_of(size);
    let max_padding = size.checked_sub(encode(0)?.len())?;
    // Padding lengthens the varints by only a few bytes, so this search takes only a few steps.
    let mut bytes = (0..=max_padding)
        .rev()
        .filter_map(encode)
        .find(|bytes| bytes.len() <= size)?;
    while bytes.len() < size {
        // The first record's length is the varint directly after the header.
        let last_varint_byte = bytes
            .iter()
            .skip(HEADER)
            .position(|byte| *byte < VARINT_CONTINUES)?
            .saturating_add(HEADER);
        *bytes.get_mut(last_varint_byte)? |= VARINT_CONTINUES;
        bytes.insert(last_varint_byte.saturating_add(1), 0);
    }
    let length = i32::try_from(size.saturating_sub(usize_of(LOG_OVERHEAD))).ok()?;
    overwrite_at(&mut bytes, LENGTH, &length.to_be_bytes());
    update_crc(&mut bytes);
    Some(bytes)
}

/// Recomputes the checksum of a v2 batch.
pub(super) fn update_crc(batch: &mut [u8]) {
    let crc = computed_crc(batch);
    overwrite_at(batch, CRC, &crc.to_be_bytes());
}

/// Returns the length field that matches the size of `batch`.
pub(super) fn length_field(batch: &[u8]) -> [u8; 4] {
    let length = long_len(batch.len()).saturating_sub(long_of(LOG_OVERHEAD));
    i32::try_from(length).unwrap_or(0).to_be_bytes()
}

/// Turns `old_bytes` into a v2 batch with no records. The bytes after the header stay, covered by
/// the checksum but never read.
fn empty_batch(
    old_bytes: &[u8],
    first_offset: i64,
    last_offset: i64,
    leader_epoch: i32,
) -> Vec<u8> {
    const CRC_PLACEHOLDER: u32 = 0;
    const NO_ATTRIBUTES: i16 = 0;
    const RECORD_COUNT: i32 = 0;
    let base_and_max_timestamp = [batch::NO_TIMESTAMP.to_be_bytes(); 2];
    // A batch whose offsets span more than the field can hold covers only its first offset.
    let last_offset_delta = i32::try_from(last_offset.saturating_sub(first_offset)).unwrap_or(0);
    let mut header = Vec::with_capacity(HEADER);
    header.extend(first_offset.to_be_bytes());
    header.extend(length_field(old_bytes));
    header.extend(leader_epoch.to_be_bytes());
    header.push(MAGIC_V2);
    header.extend(CRC_PLACEHOLDER.to_be_bytes());
    header.extend(NO_ATTRIBUTES.to_be_bytes());
    header.extend(last_offset_delta.to_be_bytes());
    header.extend(base_and_max_timestamp.as_flattened());
    header.extend(batch::NO_PRODUCER_ID.to_be_bytes());
    header.extend(batch::NO_PRODUCER_EPOCH.to_be_bytes());
    header.extend(batch::NO_SEQUENCE.to_be_bytes());
    header.extend(RECORD_COUNT.to_be_bytes());
    let mut new_bytes = old_bytes.to_vec();
    overwrite_at(&mut new_bytes, 0, &header);
    update_crc(&mut new_bytes);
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
    head.extend(length_field(old_bytes));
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
            let bytes = encode_transaction_marker(&marker, 5, 0, size);
            assert_eq!(bytes.map(|bytes| u64_of(bytes.len())), Some(size));
        }
    }
}
