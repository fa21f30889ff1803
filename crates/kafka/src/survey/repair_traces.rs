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
use storescope_model::Location;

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

/// The largest batches of one segment.
#[derive(Clone, Default)]
pub(crate) struct BatchSizes {
    /// The size of the largest batch as the broker wrote it.
    pub largest_accepted: u64,
    pub largest_padded: Option<Location>,
}

impl BatchSizes {
    /// Takes an intact batch into account. Only one that is larger than all before it is read.
    pub(super) fn observe(
        &mut self,
        file: &dyn ReadAt,
        path: &StorePath,
        batch: &LocatedBatchHeader,
    ) -> Result<(), ReadError> {
        if batch.size <= self.largest_accepted {
            return Ok(());
        }
        let original = original_of_padded(file, path, batch)?;
        let accepted = original.map_or(batch.size, |original| original.size.into());
        self.largest_accepted = self.largest_accepted.max(accepted);
        let known = self.largest_padded.as_ref();
        if original.is_some() && known.is_none_or(|known| known.length < batch.size) {
            self.largest_padded = Some(Location::before(path, batch.position, batch.size));
        }
        Ok(())
    }
}

/// Returns true if an intact batch is a filler in a form that earlier releases wrote. Only its
/// neighbour shows the second form, for which there is [`LocatedBatchHeader::is_filler_before`].
///
/// | form | effect |
/// |---|---|
/// | no records, but bytes after the header | librdkafka hangs; kafka-python, aiokafka and sarama fail |
/// | the previous offset once more | followers stop; librdkafka and kafka-python deliver a v0 message |
/// | a marker whose length has a redundant byte | sarama fails |
pub(crate) fn has_outdated_form(
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
) -> Result<bool, ReadError> {
    if batch.is_control() && batch.is_transactional() && batch.size > MARKER_BYTES {
        let bytes = none_if_thrown(batches.bytes(batch))?.unwrap_or_default();
        if has_redundant_byte(bytes.get(HEADER..).unwrap_or_default()) {
            return Ok(true);
        }
    }
    Ok(batch.is_v2()
        && batch.header.count() == Ok(0)
        && batch.size > HEADER_U64
        && codec_of(batch) == Some(Codec::None))
}

/// Returns true if `bytes` begin with a varint that is longer than its value needs.
fn has_redundant_byte(bytes: &[u8]) -> bool {
    varint(bytes).is_ok_and(|(_, length)| matches!(bytes.get(..length), Some([_, .., 0])))
}
