//! Encodes a v2 record batch. [`crate::kafka::format::batch`] and [`crate::kafka::format::record`]
//! describe the layout.

use crate::decode::num::long_len;
use crate::kafka::format::batch::{HEADER, computed_crc};
use crate::kafka::format::record::Record;
use crate::kafka::format::varint::{put_varint, put_varlong};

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
pub fn encode_batch(head: &BatchHeaderFields, records: &[Record]) -> Option<Vec<u8>> {
    let (first, last) = (records.first()?, records.last()?);
    let latest = records.iter().map(|record| record.timestamp).max()?;
    let offset_delta =
        |record: &Record| i32::try_from(record.offset.checked_sub(first.offset)?).ok();
    let mut bytes = vec![0; HEADER];
    for record in records {
        let mut fields = vec![0];
        put_varlong(&mut fields, record.timestamp.checked_sub(first.timestamp)?);
        put_varint(&mut fields, offset_delta(record)?);
        put_length_prefixed_bytes(&mut fields, record.key.as_deref())?;
        put_length_prefixed_bytes(&mut fields, record.value.as_deref())?;
        put_varint(&mut fields, i32::try_from(record.headers.len()).ok()?);
        for (name, value) in &record.headers {
            put_length_prefixed_bytes(&mut fields, Some(name))?;
            put_length_prefixed_bytes(&mut fields, value.as_deref())?;
        }
        put_varint(&mut bytes, i32::try_from(fields.len()).ok()?);
        bytes.extend(fields);
    }
    let length = i32::try_from(long_len(bytes.len()).checked_sub(12)?).ok()?;
    let count = i32::try_from(records.len()).ok()?;
    let header: [&[u8]; 13] = [
        &first.offset.to_be_bytes(),
        &length.to_be_bytes(),
        &head.leader_epoch.to_be_bytes(),
        &[2],
        &[0; 4],
        &head.attributes.to_be_bytes(),
        &offset_delta(last)?.to_be_bytes(),
        &first.timestamp.to_be_bytes(),
        &latest.to_be_bytes(),
        &head.producer_id.to_be_bytes(),
        &head.producer_epoch.to_be_bytes(),
        &head.base_sequence.to_be_bytes(),
        &count.to_be_bytes(),
    ];
    bytes.get_mut(..HEADER)?.copy_from_slice(&header.concat());
    let crc = computed_crc(&bytes).to_be_bytes();
    bytes.get_mut(17..21)?.copy_from_slice(&crc);
    Some(bytes)
}

/// Appends a length-prefixed field, with the length -1 for null.
fn put_length_prefixed_bytes(into: &mut Vec<u8>, bytes: Option<&[u8]>) -> Option<()> {
    let length = bytes.map_or(Ok(-1), |bytes| i32::try_from(bytes.len()));
    put_varint(into, length.ok()?);
    into.extend_from_slice(bytes.unwrap_or_default());
    Some(())
}

#[doc(hidden)]
pub use crate::kafka::compat::writing_batch::*;
