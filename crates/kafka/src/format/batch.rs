//! The header of a v2 record batch. Like a v0 or v1 message, it begins with an offset and a length.
//!
//! | at | bytes | field | |
//! |---|---|---|---|
//! | 0 | 8 | baseOffset | offset of the first record (v0, v1: of the message, or of a wrapper's last inner message) |
//! | 8 | 4 | batchLength | bytes that follow |
//! | 12 | 4 | partitionLeaderEpoch | |
//! | 16 | 1 | magic | 2 |
//! | 17 | 4 | crc | CRC-32C of everything from the attributes on |
//! | 21 | 2 | attributes | bits 0–2 codec, 3 timestamp type, 4 transactional, 5 control, 6 delete horizon |
//! | 23 | 4 | lastOffsetDelta | |
//! | 27 | 8 | baseTimestamp | |
//! | 35 | 8 | maxTimestamp | |
//! | 43 | 8 | producerId | -1: none |
//! | 51 | 2 | producerEpoch | |
//! | 53 | 4 | baseSequence | |
//! | 57 | 4 | recordCount | |
//! | 61 | | records | compressed together |
//!
//! The checksum covers neither the offset, the length, the leader epoch nor the magic.

use storescope_bytes::decode::{Fields, Value, num};

/// The size of the offset and length fields, which begin a batch in every format.
pub const LOG_OVERHEAD: u64 = 12;

/// The position of the length field, in every format.
pub(crate) const LENGTH_POSITION: u64 = 8;
/// The position of the checksum of a v2 batch.
pub(crate) const CRC_POSITION: u64 = 17;
/// The position of the checksum of a v0 or v1 message.
pub(crate) const LEGACY_CRC_POSITION: u64 = 12;
/// The size of the length field and of a checksum.
pub(crate) const INT_BYTES: u64 = 4;
/// The size of the header up to and including the magic byte, which identifies the format.
pub const HEADER_TO_MAGIC: u64 = 17;
/// The size of a v2 header.
pub const HEADER: usize = 61;
/// The size of a v2 header, for arithmetic on file positions.
pub const HEADER_U64: u64 = 61;
/// The size of a batch that holds a COMMIT or ABORT marker.
pub(crate) const MARKER_BYTES: u64 = 78;
/// The timestamp delta by which a repair identifies its markers. A broker writes 0, and the log
/// cleaner makes it negative when it sets a delete horizon.
pub(crate) const SUBSTITUTE_MARKER_DELTA_MS: i64 = 1;

/// The header of a record batch: the first 61 bytes at the batch's position, or fewer at the end of
/// the file. The bytes may extend past a short batch, because a corrupt length makes the broker
/// read that far too.
#[derive(Clone, Debug)]
pub struct BatchHeader {
    bytes: [u8; HEADER],
    len: usize,
}

/// The error for a header field that extends past the available bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TruncatedFieldError;

impl BatchHeader {
    /// Copies a header from the start of `from`, which may be too short.
    #[inline]
    pub fn new(from: &[u8]) -> Self {
        // A copy of a constant length is several times faster.
        if let Some(&bytes) = from.first_chunk() {
            return Self { bytes, len: HEADER };
        }
        let mut bytes = [0; HEADER];
        let len = from.len();
        for (to, byte) in bytes.iter_mut().zip(from) {
            *to = *byte;
        }
        Self { bytes, len }
    }

    /// Returns the available header bytes.
    pub fn bytes(&self) -> &[u8] {
        self.bytes.get(..self.len).unwrap_or_default()
    }

    /// Returns the header limited to the `size` bytes that belong to the batch.
    pub fn limited_to(&self, size: u64) -> Self {
        Self {
            len: self.len.min(num::usize_of(size)),
            ..self.clone()
        }
    }

    #[inline]
    fn bytes_at<const N: usize>(&self, at: usize) -> Result<[u8; N], TruncatedFieldError> {
        self.bytes
            .get(..self.len)
            .and_then(|bytes| bytes.get(at..)?.first_chunk::<N>())
            .copied()
            .ok_or(TruncatedFieldError)
    }

    #[inline]
    fn i64_at(&self, at: usize) -> Result<i64, TruncatedFieldError> {
        self.bytes_at(at).map(i64::from_be_bytes)
    }

    #[inline]
    fn i32_at(&self, at: usize) -> Result<i32, TruncatedFieldError> {
        self.bytes_at(at).map(i32::from_be_bytes)
    }

    #[inline]
    fn i16_at(&self, at: usize) -> Result<i16, TruncatedFieldError> {
        self.bytes_at(at).map(i16::from_be_bytes)
    }

    /// Returns true if all 61 bytes are available.
    pub fn is_complete(&self) -> bool {
        self.len == HEADER
    }

    /// Returns `baseOffset`, or the offset field of a legacy message.
    #[inline]
    pub fn offset(&self) -> Result<i64, TruncatedFieldError> {
        self.i64_at(0)
    }

    /// Returns `batchLength`, the number of bytes after the length field.
    #[inline]
    pub fn length(&self) -> Result<i32, TruncatedFieldError> {
        self.i32_at(8)
    }

    /// Returns `partitionLeaderEpoch`.
    pub fn leader_epoch(&self) -> Result<i32, TruncatedFieldError> {
        self.i32_at(12)
    }

    /// Returns the format version, which is at the same position in every format.
    #[inline]
    pub fn magic(&self) -> Result<i8, TruncatedFieldError> {
        self.bytes_at::<1>(16).map(i8::from_be_bytes)
    }

    /// Returns the stored CRC-32C of a v2 batch.
    pub fn crc(&self) -> Result<u32, TruncatedFieldError> {
        self.bytes_at(17).map(u32::from_be_bytes)
    }

    /// Returns the attribute bits of a v2 batch.
    #[inline]
    pub fn attributes(&self) -> Result<i16, TruncatedFieldError> {
        self.i16_at(21)
    }

    /// Returns the last offset relative to the base offset.
    #[inline]
    pub fn last_offset_delta(&self) -> Result<i32, TruncatedFieldError> {
        self.i32_at(23)
    }

    /// Returns the timestamp that the records' deltas are relative to.
    pub fn base_timestamp(&self) -> Result<i64, TruncatedFieldError> {
        self.i64_at(27)
    }

    /// Returns the largest record timestamp.
    pub fn max_timestamp(&self) -> Result<i64, TruncatedFieldError> {
        self.i64_at(35)
    }

    /// Returns the producer id, or -1 if the producer is not idempotent.
    pub fn producer_id(&self) -> Result<i64, TruncatedFieldError> {
        self.i64_at(43)
    }

    /// Returns the producer epoch.
    pub fn producer_epoch(&self) -> Result<i16, TruncatedFieldError> {
        self.i16_at(51)
    }

    /// Returns the sequence number of the first record.
    pub fn base_sequence(&self) -> Result<i32, TruncatedFieldError> {
        self.i32_at(53)
    }

    /// Returns the stated number of records.
    #[inline]
    pub fn count(&self) -> Result<i32, TruncatedFieldError> {
        self.i32_at(57)
    }

    /// Returns the sequence number of the last record, or [`NO_SEQUENCE`].
    pub fn last_sequence(&self) -> Result<i32, TruncatedFieldError> {
        let base = self.base_sequence()?;
        if base == NO_SEQUENCE {
            return Ok(NO_SEQUENCE);
        }
        Ok(increment_sequence(base, self.last_offset_delta()?))
    }

    /// Reports each field of a v2 header to the visitor `fields`, under Kafka's name for the field.
    /// Stops at the first missing field.
    pub fn visit_fields(&self, fields: &mut impl Fields) -> Result<(), TruncatedFieldError> {
        let mut position = 0usize;
        let mut visit = |name, size, value| {
            fields.field(name, position, size, || value);
            position = position.saturating_add(size);
        };
        visit("baseOffset", 8, Value::Int(self.offset()?));
        visit("batchLength", 4, Value::Int(self.length()?.into()));
        let leader_epoch = self.leader_epoch()?;
        visit("partitionLeaderEpoch", 4, Value::Int(leader_epoch.into()));
        visit("magic", 1, Value::Int(self.magic()?.into()));
        visit("crc", 4, Value::Hex(self.crc()?));
        let attributes = attributes_text(self.attributes()?);
        visit("attributes", 2, Value::Text(attributes));
        let last_offset_delta = self.last_offset_delta()?;
        visit("lastOffsetDelta", 4, Value::Int(last_offset_delta.into()));
        visit("baseTimestamp", 8, Value::Time(self.base_timestamp()?));
        visit("maxTimestamp", 8, Value::Time(self.max_timestamp()?));
        visit("producerId", 8, Value::Int(self.producer_id()?));
        let producer_epoch = self.producer_epoch()?;
        visit("producerEpoch", 2, Value::Int(producer_epoch.into()));
        visit("baseSequence", 4, Value::Int(self.base_sequence()?.into()));
        visit("recordCount", 4, Value::Int(self.count()?.into()));
        Ok(())
    }

    /// Returns the attributes of a v0 or v1 message, which follow the magic.
    pub fn legacy_attributes(&self) -> Result<i8, TruncatedFieldError> {
        self.bytes_at::<1>(17).map(i8::from_be_bytes)
    }

    /// Returns the stored CRC-32 of a v0 or v1 message, which precedes the magic.
    pub fn legacy_crc(&self) -> Result<u32, TruncatedFieldError> {
        self.bytes_at(12).map(u32::from_be_bytes)
    }

    /// Returns the timestamp of a v1 message, or -1 for v0.
    pub fn legacy_timestamp(&self) -> Result<i64, TruncatedFieldError> {
        if self.magic()? == 0 {
            return Ok(NO_TIMESTAMP);
        }
        self.i64_at(18)
    }
}

/// The timestamp of a v0 message, which has none.
pub const NO_TIMESTAMP: i64 = -1;

/// The sequence number of a batch whose producer is not idempotent.
pub const NO_SEQUENCE: i32 = -1;

/// The producer id of a batch whose producer is not idempotent.
pub(crate) const NO_PRODUCER_ID: i64 = -1;

/// The producer epoch of a batch whose producer is not idempotent.
pub(crate) const NO_PRODUCER_EPOCH: i16 = -1;

/// The leader epoch of a batch that has none.
pub(crate) const NO_LEADER_EPOCH: i32 = -1;

/// Adds to a sequence number, wrapping from `i32::MAX` to 0
/// (`DefaultRecordBatch.incrementSequence`).
pub fn increment_sequence(sequence: i32, by: i32) -> i32 {
    if sequence > i32::MAX.wrapping_sub(by) {
        return by
            .wrapping_sub(i32::MAX.wrapping_sub(sequence))
            .wrapping_sub(1);
    }
    sequence.wrapping_add(by)
}

/// Subtracts from a sequence number, wrapping from 0 to `i32::MAX`
/// (`DefaultRecordBatch.decrementSequence`).
pub fn decrement_sequence(sequence: i32, by: i32) -> i32 {
    if sequence < by {
        return i32::MAX
            .wrapping_sub(by.wrapping_sub(sequence))
            .wrapping_add(1);
    }
    sequence.wrapping_sub(by)
}

/// The attribute bits that hold the compression codec.
pub const CODEC_MASK: i16 = 0x07;
/// The codec id of zstd.
pub const ZSTD: i16 = 4;
/// The attribute bit for timestamps that the broker assigned.
pub const LOG_APPEND_TIME: i16 = 0x08;
/// The attribute bit for a batch that is part of a transaction.
pub const TRANSACTIONAL: i16 = 0x10;
/// The attribute bit for a control batch.
pub const CONTROL: i16 = 0x20;
/// The attribute bit that makes `baseTimestamp` the delete horizon, after which compaction may
/// remove the batch's tombstones and markers.
pub const DELETE_HORIZON: i16 = 0x40;

/// Computes the checksum of a complete v2 batch.
pub fn computed_crc(batch: &[u8]) -> u32 {
    storescope_bytes::decode::crc::crc32c(batch.get(21..).unwrap_or(&[]))
}

/// Formats attribute bits for display, such as `0x0011, gzip, transactional`.
pub fn attributes_text(attributes: i16) -> String {
    let mut words = vec![format!("0x{attributes:04x}")];
    let codec = attributes & CODEC_MASK;
    match super::compression::Codec::from_id(i64::from(codec)) {
        Some(codec) => words.push(codec.name().to_owned()),
        None => words.push(format!("codec {codec}?")),
    }
    for (bit, word) in [
        (LOG_APPEND_TIME, "LogAppendTime"),
        (TRANSACTIONAL, "transactional"),
        (CONTROL, "control"),
        (DELETE_HORIZON, "delete horizon"),
    ] {
        if attributes & bit != 0 {
            words.push(word.to_owned());
        }
    }
    words.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sequences_wrap_to_zero() {
        assert_eq!(increment_sequence(i32::MAX, 1), 0);
        assert_eq!(increment_sequence(5, 3), 8);
        assert_eq!(decrement_sequence(0, 1), i32::MAX);
        assert_eq!(decrement_sequence(7, 3), 4);
    }

    #[test]
    fn a_field_past_the_end_is_an_error_and_not_zero() {
        let header = BatchHeader::new(&[0; 25]);
        assert_eq!(header.attributes(), Ok(0));
        assert_eq!(header.last_offset_delta(), Err(TruncatedFieldError));
    }
}
