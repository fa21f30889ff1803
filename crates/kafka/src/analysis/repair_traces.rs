//! Recognises what a repair has written where the header of a batch does not show it: a padded
//! batch, and the fillers of earlier releases that only some clients can read.

use crate::format::batch::{self, HEADER, HEADER_U64, MARKER_BYTES};
use crate::format::compression::Codec;
use crate::format::padded_gzip::{self, OriginalBatch};
use crate::format::varint::varint;
use crate::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::startup::none_if_thrown;
use storescope_bytes::decode::num::{u64_of, usize_of};
use storescope_bytes::store::{ReadAt, ReadError, StorePath, read_range};

/// The size of a v0 message without key and value. A v1 message also has a timestamp.
const V0_OVERHEAD: u64 = 26;
const V1_OVERHEAD: u64 = 34;

/// Returns the codec of a batch in any format, or `None` if it is unknown.
pub(crate) fn codec_of(batch: &LocatedBatchHeader) -> Option<Codec> {
    let attributes = if batch.is_v2() {
        batch.header.attributes().ok()?
    } else {
        batch.header.legacy_attributes().ok()?.into()
    };
    Codec::from_id((attributes & batch::CODEC_MASK).into())
}

/// Returns the position of the compressed data in a batch, or in a wrapper without a key.
pub(crate) fn payload_position(batch: &LocatedBatchHeader) -> usize {
    usize_of(match batch.magic {
        0 => V0_OVERHEAD,
        1 => V1_OVERHEAD,
        _ => HEADER_U64,
    })
}

/// Returns what `batch` was before a repair padded it, or `None` if no repair has.
pub(crate) fn original_of_padded(
    file: &dyn ReadAt,
    path: &StorePath,
    batch: &LocatedBatchHeader,
) -> Result<Option<OriginalBatch>, ReadError> {
    let payload = u64_of(payload_position(batch));
    let start = batch.position.saturating_add(payload);
    let end = start.saturating_add(u64_of(padded_gzip::PREFIX_BYTES));
    if codec_of(batch) != Some(Codec::Gzip) || end > batch.end() {
        return Ok(None);
    }
    let prefix = read_range(file, start..end).map_err(|error| error.in_file(path.as_str()))?;
    Ok(OriginalBatch::read(&prefix))
}

/// Returns true if an intact batch is a filler in a form that earlier releases wrote.
/// `expected_offset` is the offset after the previous batch.
///
/// | form | effect |
/// |---|---|
/// | no records, but bytes after the header | librdkafka hangs; kafka-python, aiokafka and sarama fail |
/// | the previous offset once more | followers stop; librdkafka and kafka-python deliver a v0 message |
/// | a marker whose length has a redundant byte | sarama fails |
pub(crate) fn is_outdated_filler(
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
    expected_offset: i64,
) -> Result<bool, ReadError> {
    if batch.is_control() && batch.is_transactional() && batch.size > MARKER_BYTES {
        let bytes = none_if_thrown(batches.bytes(batch))?.unwrap_or_default();
        if has_redundant_byte(bytes.get(HEADER..).unwrap_or_default()) {
            return Ok(true);
        }
    }
    let has_stray_bytes = batch.is_v2()
        && batch.header.count() == Ok(0)
        && batch.size > HEADER_U64
        && codec_of(batch) == Some(Codec::None);
    Ok(has_stray_bytes || batch.is_filler_before(expected_offset))
}

/// Returns true if `bytes` begin with a varint that is longer than its value needs.
fn has_redundant_byte(bytes: &[u8]) -> bool {
    varint(bytes).is_ok_and(|(_, length)| matches!(bytes.get(..length), Some([_, .., 0])))
}
