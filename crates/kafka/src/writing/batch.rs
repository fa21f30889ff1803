//! Encodes a v2 record batch. [`crate::format::batch`] and [`crate::format::record`]
//! describe the layout.

use crate::format::batch::{CRC_POSITION, HEADER, LOG_OVERHEAD, computed_crc};
use crate::format::record::Record;
use crate::format::varint::{put_varint, put_varlong};
use storescope_bytes::decode::num::{u64_of, usize_of};

/// The header fields of a batch that do not derive from its records.
#[derive(Clone, Copy, Debug)]
pub struct BatchHeaderFields {
    pub leader_epoch: i32,
    pub attributes: i16,
    pub producer_id: i64,
    pub producer_epoch: i16,
    pub base_sequence: i32,
}

impl BatchHeaderFields {
    /// The header fields of a producer that is not idempotent.
    pub const PLAIN: Self = Self {
        leader_epoch: 0,
        attributes: 0,
        producer_id: -1,
        producer_epoch: -1,
        base_sequence: -1,
    };
}

/// Encodes an uncompressed batch (`DefaultRecordBatch.writeHeader`, `DefaultRecord.writeTo`).
/// Returns `None` if there are no records or a field overflows.
pub fn encode_batch(fields: &BatchHeaderFields, records: &[Record]) -> Option<Vec<u8>> {
    encode_with_base_timestamp(fields, records, records.first()?.timestamp)
}

/// Like [`encode_batch`], with the timestamps of the records stored relative to `base_timestamp`.
pub(crate) fn encode_with_base_timestamp(
    fields: &BatchHeaderFields,
    records: &[Record],
    base_timestamp: i64,
) -> Option<Vec<u8>> {
    const MAGIC: u8 = 2;
    const CRC_PLACEHOLDER: [u8; 4] = [0; 4];
    let first = records.first()?;
    let last_offset_delta = offset_delta(records.last()?, first)?;
    let max_timestamp = records.iter().map(|record| record.timestamp).max()?;
    let record_count = i32::try_from(records.len()).ok()?;
    let mut bytes = vec![0; HEADER];
    for record in records {
        put_record(&mut bytes, record, first, base_timestamp)?;
    }
    let length = i32::try_from(u64_of(bytes.len()).checked_sub(LOG_OVERHEAD)?).ok()?;
    let header: &[&[u8]] = &[
        &first.offset.to_be_bytes(),
        &length.to_be_bytes(),
        &fields.leader_epoch.to_be_bytes(),
        &[MAGIC],
        &CRC_PLACEHOLDER,
        &fields.attributes.to_be_bytes(),
        &last_offset_delta.to_be_bytes(),
        &base_timestamp.to_be_bytes(),
        &max_timestamp.to_be_bytes(),
        &fields.producer_id.to_be_bytes(),
        &fields.producer_epoch.to_be_bytes(),
        &fields.base_sequence.to_be_bytes(),
        &record_count.to_be_bytes(),
    ];
    bytes.get_mut(..HEADER)?.copy_from_slice(&header.concat());
    let crc = computed_crc(&bytes).to_be_bytes();
    *bytes.get_mut(usize_of(CRC_POSITION)..)?.first_chunk_mut()? = crc;
    Some(bytes)
}

fn offset_delta(record: &Record, first: &Record) -> Option<i32> {
    i32::try_from(record.offset.checked_sub(first.offset)?).ok()
}

/// Appends a record, with its offset relative to the batch's `first` record.
fn put_record(
    into: &mut Vec<u8>,
    record: &Record,
    first: &Record,
    base_timestamp: i64,
) -> Option<()> {
    const NO_ATTRIBUTES: u8 = 0;
    let mut body = vec![NO_ATTRIBUTES];
    put_varlong(&mut body, record.timestamp.checked_sub(base_timestamp)?);
    put_varint(&mut body, offset_delta(record, first)?);
    put_length_prefixed_bytes(&mut body, record.key.as_deref())?;
    put_length_prefixed_bytes(&mut body, record.value.as_deref())?;
    put_varint(&mut body, i32::try_from(record.headers.len()).ok()?);
    for (name, value) in &record.headers {
        put_length_prefixed_bytes(&mut body, Some(name))?;
        put_length_prefixed_bytes(&mut body, value.as_deref())?;
    }
    put_length_prefixed_bytes(into, Some(&body))
}

/// Appends a length-prefixed field, with the length -1 for null.
fn put_length_prefixed_bytes(into: &mut Vec<u8>, bytes: Option<&[u8]>) -> Option<()> {
    let length = bytes.map_or(Ok(-1), |bytes| i32::try_from(bytes.len()));
    put_varint(into, length.ok()?);
    into.extend_from_slice(bytes.unwrap_or_default());
    Some(())
}
