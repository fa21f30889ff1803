//! Stretches an intact batch to a larger size, by compressing its records with gzip and padding the
//! stream. Its records, offsets, timestamps and producer stay the same.

use super::filler::{LENGTH, length_field, overwrite_at, update_crc};
use crate::format::batch::{self, HEADER};
use crate::format::compression::{Codec, CodecChecks, decompress_stream};
use crate::format::padded_gzip::{self, OriginalBatch};
use crate::startup::batches::{LocatedBatchHeader, legacy_message};
use crate::survey::repair_traces::{codec_of, payload_position};

const GZIP: i16 = 1;
/// The position of the attributes in a v2 batch.
pub(super) const ATTRIBUTES: usize = 21;
/// The position of the checksum in a v0 or v1 message.
pub(super) const LEGACY_CRC: usize = 12;

/// Returns true if two v0 or v1 messages can be compressed together. A short one needs that,
/// because a wrapper of its own may be larger than the gap.
pub(super) fn can_share_wrapper(one: &LocatedBatchHeader, other: &LocatedBatchHeader) -> bool {
    // A wrapper with the attribute `LogAppendTime` would give all its messages one timestamp.
    let is_plain = |it: &LocatedBatchHeader| !it.is_v2() && it.header.legacy_attributes() == Ok(0);
    is_plain(one) && is_plain(other) && one.magic == other.magic
}

/// Returns a batch of `size` bytes with the records of `batches`, whose bytes are `bytes`. They
/// are one batch, or several that [`can_share_wrapper`]. Returns `None` if the records do not fit,
/// and for a batch that must not be compressed.
pub(super) fn pad(batches: &[LocatedBatchHeader], bytes: &[u8], size: usize) -> Option<Vec<u8>> {
    let last = batches.last()?;
    let mut padded = vec![0; size];
    if last.is_v2() {
        pad_v2(last, bytes, &mut padded)?;
    } else {
        pad_legacy(batches, bytes, &mut padded)?;
    }
    Some(padded)
}

fn pad_v2(batch: &LocatedBatchHeader, bytes: &[u8], padded: &mut [u8]) -> Option<()> {
    // Kafka never compresses a marker, and librdkafka aborts on a compressed batch without records.
    if batch.is_control() || batch.header.count().ok()? <= 0 {
        return None;
    }
    encode_payload(
        batch,
        batch::computed_crc(bytes),
        bytes.get(HEADER..)?,
        padded,
    )?;
    let attributes = with_gzip(batch.header.attributes().ok()?);
    overwrite_at(padded, 0, bytes.get(..HEADER)?);
    overwrite_at(padded, LENGTH, &length_field(padded));
    overwrite_at(padded, ATTRIBUTES, &attributes.to_be_bytes());
    update_crc(padded);
    Some(())
}

/// Writes a wrapper. Uncompressed messages keep their absolute offsets inside it, which are also
/// valid as the relative offsets of v1.
fn pad_legacy(messages: &[LocatedBatchHeader], bytes: &[u8], padded: &mut [u8]) -> Option<()> {
    const CRC_PLACEHOLDER: [u8; 4] = [0; 4];
    const NO_KEY: i32 = -1;
    let last = messages.last()?;
    let inner = match codec_of(last)? {
        Codec::None => bytes,
        _ => legacy_message(bytes).value()??,
    };
    encode_payload(last, last.header.legacy_crc().ok()?, inner, padded)?;
    let [_, attributes] = with_gzip(last.header.legacy_attributes().ok()?.into()).to_be_bytes();
    let mut header = last.offset.to_be_bytes().to_vec();
    header.extend(length_field(padded));
    header.extend(CRC_PLACEHOLDER);
    header.extend([last.magic.cast_unsigned(), attributes]);
    if last.magic > 0 {
        let timestamps = messages.iter().map(|it| it.header.legacy_timestamp().ok());
        header.extend(timestamps.max()??.to_be_bytes());
    }
    let value_length = padded.len().checked_sub(payload_position(last))?;
    header.extend(NO_KEY.to_be_bytes());
    header.extend(i32::try_from(value_length).ok()?.to_be_bytes());
    overwrite_at(padded, 0, &header);
    let crc = legacy_message(padded).computed_crc();
    overwrite_at(padded, LEGACY_CRC, &crc.to_be_bytes());
    Some(())
}

fn with_gzip(attributes: i16) -> i16 {
    attributes & !batch::CODEC_MASK | GZIP
}

/// Compresses the `payload` of `batch`, whose checksum is `crc`, into all of `padded` after the
/// header.
fn encode_payload(
    batch: &LocatedBatchHeader,
    crc: u32,
    payload: &[u8],
    padded: &mut [u8],
) -> Option<()> {
    let checks = CodecChecks {
        lz4_header: batch.magic > 0,
        ..CodecChecks::NEWEST
    };
    let records = decompress_stream(codec_of(batch)?, payload, checks);
    if records.fault.is_some() {
        return None;
    }
    let size = u32::try_from(batch.size).ok()?;
    // An earlier repair may have padded this batch already.
    let original = OriginalBatch::read(payload).unwrap_or(OriginalBatch { crc, size });
    let space = padded.get_mut(payload_position(batch)..)?;
    padded_gzip::encode_over(space, &records.bytes, original)
}
