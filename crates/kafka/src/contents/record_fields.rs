//! Decodes Kafka's internal records for display after a batch's header fields: consumer group
//! records, KRaft metadata and control records.

use super::walk::none_if_thrown;
use crate::format::batch::{CODEC_MASK, CONTROL, HEADER, HEADER_U64};
use crate::format::layout;
use crate::format::record::{DecodedRecords, Record};
use crate::format::varint::varint;
use crate::format::{group_record, metadata_record};
use crate::startup::batches::{BatchReader, LocatedBatchHeader};
use storescope_bytes::decode::num::{long_len, u64_of};
use storescope_bytes::decode::{FieldRow, FieldTree, Value};
use storescope_bytes::store::{ReadError, StorePath};

/// The maximum number of records shown for one batch, which can hold thousands. The rest are only
/// counted.
const MAX_SHOWN_RECORDS: usize = 64;

/// The kind of internal records that a batch holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum InternalRecordKind {
    Groups,
    Metadata,
    Control,
}

impl InternalRecordKind {
    /// Returns the kind of the batch's records, or `None` for user data.
    pub fn from_batch(file: &StorePath, batch: &LocatedBatchHeader) -> Option<InternalRecordKind> {
        let is_control = |attributes| attributes & CONTROL != 0;
        if batch.is_v2() && batch.header.attributes().is_ok_and(is_control) {
            return Some(InternalRecordKind::Control);
        }
        let dir = layout::parse_dir_name(file.parent().name(), &[])?;
        match dir.topic.as_str() {
            layout::GROUPS_TOPIC => Some(InternalRecordKind::Groups),
            layout::METADATA_TOPIC => Some(InternalRecordKind::Metadata),
            _ => None,
        }
    }

    /// Returns the record's type name and fields, or `None` if it cannot be decoded as this kind.
    pub fn decode(self, record: &Record) -> Option<(&'static str, Vec<(String, Value)>)> {
        let key = record.key.as_deref();
        let value = record.value.as_deref();
        match self {
            InternalRecordKind::Groups => {
                let read = group_record::read(key?, value)?;
                Some((read.name, read.rows()))
            }
            InternalRecordKind::Metadata => {
                let read = metadata_record::read(value?)?;
                Some((read.name, read.rows()))
            }
            InternalRecordKind::Control => {
                let read = metadata_record::read_control(key?, value?)?;
                Some((read.name, read.rows()))
            }
        }
    }
}

/// Appends the first [`MAX_SHOWN_RECORDS`] internal records of a batch to `tree`, and a count of
/// the rest. Appends nothing if the broker could not read the batch.
pub(crate) fn append_internal_records(
    tree: &mut FieldTree,
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
    record_kind: InternalRecordKind,
) -> Result<(), ReadError> {
    let Some(DecodedRecords { records, .. }) = none_if_thrown(batches.records(batch))? else {
        return Ok(());
    };
    let Some(bytes) = none_if_thrown(batches.bytes(batch))? else {
        return Ok(());
    };
    // The records of a compressed or legacy batch all point to its entire payload.
    let spans = record_byte_ranges(batch, bytes, records.len())
        .unwrap_or_else(|| vec![payload_byte_range(batch); records.len()]);
    for (record, &(start, len)) in records.iter().zip(&spans).take(MAX_SHOWN_RECORDS) {
        let fields = labelled_fields(record, record_kind).into_iter();
        tree.rows.extend(fields.map(|(name, value)| FieldRow {
            name,
            start,
            len,
            value,
        }));
    }
    let omitted = records.len().saturating_sub(MAX_SHOWN_RECORDS);
    if omitted > 0
        && let Some(&(start, len)) = spans.last()
    {
        tree.rows.push(FieldRow {
            name: "more records".to_owned(),
            start,
            len,
            value: Value::Int(long_len(omitted)),
        });
    }
    Ok(())
}

/// Returns the type of a record and then its fields, each labelled with the record's offset.
fn labelled_fields(record: &Record, record_kind: InternalRecordKind) -> Vec<(String, Value)> {
    let label = format!("record {}", record.offset);
    let (type_name, fields) = record_kind
        .decode(record)
        .unwrap_or(("not a recognised Kafka record", Vec::new()));
    let mut labelled = vec![(label.clone(), Value::Text(type_name.to_owned()))];
    for (field, value) in fields {
        labelled.push((format!("{label} {field}"), value));
    }
    labelled
}

/// Returns the file position and length of the bytes that hold all records of a batch.
fn payload_byte_range(batch: &LocatedBatchHeader) -> (u64, u64) {
    let header_size = if batch.is_v2() { HEADER_U64 } else { 0 };
    (
        batch.position.saturating_add(header_size),
        batch.size.saturating_sub(header_size),
    )
}

/// Returns the file position and length of each record. Returns `None` for a compressed or legacy
/// batch.
pub(crate) fn record_byte_ranges(
    batch: &LocatedBatchHeader,
    bytes: &[u8],
    count: usize,
) -> Option<Vec<(u64, u64)>> {
    let attributes = batch.header.attributes().ok()?;
    if !batch.is_v2() || attributes & CODEC_MASK != 0 {
        return None;
    }
    let mut found = Vec::new();
    let mut at = HEADER;
    for _ in 0..count {
        let (size, len) = varint(bytes.get(at..)?).ok()?;
        let size = len.saturating_add(usize::try_from(size).ok()?);
        found.push((batch.position.saturating_add(u64_of(at)), u64_of(size)));
        at = at.saturating_add(size);
    }
    Some(found)
}
