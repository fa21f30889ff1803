//! Decodes Kafka's internal records for display after a batch's header fields: consumer group
//! records, KRaft metadata and control records.

use crate::decode::num::u64_of;
use crate::decode::{FieldRow, FieldTree, Value};
use crate::kafka::format::batch::{CODEC_MASK, CONTROL, HEADER, HEADER_U64};
use crate::kafka::format::layout;
use crate::kafka::format::record::Record;
use crate::kafka::format::varint::varint;
use crate::kafka::format::{group_record, metadata_record};
use crate::kafka::startup::BrokerException;
use crate::kafka::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::store::{ReadError, StorePath};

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

/// Appends the decoded internal records of a batch to `tree`.
pub(crate) fn append_internal_records(
    tree: &mut FieldTree,
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
    record_kind: InternalRecordKind,
) -> Result<(), ReadError> {
    let records = match batches.records(batch) {
        Ok(records) => records.records,
        Err(BrokerException::Read(error)) => return Err(error),
        Err(_) => return Ok(()),
    };
    let spans = match batches.bytes(batch) {
        Ok(bytes) => record_byte_ranges(batch, bytes, records.len()),
        Err(BrokerException::Read(error)) => return Err(error),
        Err(_) => return Ok(()),
    };
    let header = if batch.is_v2() { HEADER_U64 } else { 0 };
    let all = (
        batch.position.saturating_add(header),
        batch.size.saturating_sub(header),
    );
    let spans = spans.unwrap_or_else(|| vec![all; records.len()]);
    let mut push = |(start, len): (u64, u64), name: String, value: Value| {
        tree.rows.push(FieldRow {
            name,
            start,
            len,
            value,
        });
    };
    for (record, span) in records.iter().zip(&spans).take(MAX_SHOWN_RECORDS) {
        let name = format!("record {}", record.offset);
        let Some((kind, fields)) = record_kind.decode(record) else {
            push(
                *span,
                name,
                Value::Text("not a recognised Kafka record".to_owned()),
            );
            continue;
        };
        push(*span, name.clone(), Value::Text(kind.to_owned()));
        for (field, value) in fields {
            push(*span, format!("{name} {field}"), value);
        }
    }
    if let (more @ 1.., Some(span)) = (
        records.len().saturating_sub(MAX_SHOWN_RECORDS),
        spans.last(),
    ) {
        let more = i64::try_from(more).unwrap_or(i64::MAX);
        push(*span, "more records".to_owned(), Value::Int(more));
    }
    Ok(())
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
