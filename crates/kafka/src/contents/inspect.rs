//! Decodes the fields at a location in a log directory, and lists the batches around it, without
//! simulating a startup.
//!
//! [`super::dump`] and [`super::records`] cover all batches and records of a directory.

use super::anchor::indexed_batch_start;
use super::index_file::IndexFileKind;
use super::record_fields::{self, InternalRecordKind};
use super::walk::{legacy_message, none_if_thrown};
use crate::format::batch::{self, BatchHeader};
use crate::format::layout;
use crate::format::legacy;
use crate::format::{index, snapshot};
use crate::startup::BrokerException;
use crate::startup::batches::{BatchReader, LocatedBatchHeader, read_small_file};
use std::ops::RangeInclusive;
use storescope_bytes::decode::field_names;
use storescope_bytes::decode::num::{long_len, long_of, pos_of, u64_of};
use storescope_bytes::decode::{Cursor, FieldRow, FieldTree, Value};
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath, read_at_most};
use storescope_model::broker::{LogRecordSpan, RecordKind};
use storescope_model::replay::map::MapFile;
use storescope_model::{Location, Outcome};

/// The position of the magic byte, which is the same in a batch and in a legacy message.
const MAGIC_POSITION: usize = 16;
/// The magic values with which Kafka reads bytes as a record batch.
const RECORD_BATCH_MAGICS: RangeInclusive<u8> = 2..=127;
/// The lane of the store map that holds the segments.
const LOG_LANE: usize = 0;

/// Decodes the batch, index entry, producer snapshot or text file at a location.
pub fn fields(store: &Store, location: &Location) -> Result<FieldTree, ReadError> {
    let path = &location.file;
    let Some(file) = store.get(path) else {
        return Ok(FieldTree::new("no such file", 0));
    };
    let name = layout::without_temporary_suffix(path.name());
    if name.ends_with(layout::LOG) || layout::parse_raft_snapshot_name(path.name()).is_some() {
        let scan_start = indexed_batch_start(store, path, location.offset)?;
        return batch_fields(&**file, path, scan_start, location.offset);
    }
    if let Some(index_kind) = IndexFileKind::from_file_name(name) {
        return index_entry_fields(&**file, index_kind, location.offset);
    }
    if name.ends_with(layout::SNAPSHOT) {
        return producer_snapshot_fields(&**file);
    }
    text_lines_as_fields(&**file)
}

fn producer_snapshot_fields(file: &dyn ReadAt) -> Result<FieldTree, ReadError> {
    let bytes = read_small_file(file)?;
    let mut tree = FieldTree::new("producer snapshot", 0);
    let parsed = snapshot::read_fields(&mut Cursor::whole(&bytes), &mut tree);
    if parsed.is_err() {
        tree.stopped = Some("the file ends here".to_owned());
    } else if let Err(snapshot::SnapshotError::Crc { stored, computed }) = snapshot::read(&bytes) {
        tree.set("crc", Value::Differs { stored, computed });
    }
    Ok(tree)
}

/// Decodes the batch that contains the byte at `position`, scanning from the batch boundary
/// `scan_start`. If damage ends the scan earlier, it decodes the damaged bytes as far as possible.
fn batch_fields(
    file: &dyn ReadAt,
    path: &StorePath,
    scan_start: u64,
    position: u64,
) -> Result<FieldTree, ReadError> {
    /// The number of bytes to decode if there is no usable batch length.
    const DAMAGED_BATCH_BYTES: u64 = 4096;
    let mut scan = BatchReader::new(file, path, scan_start, file.size());
    let batch = batch_containing_byte(&mut scan, position)?;
    let (start, size) = match &batch {
        Some(batch) => (batch.position, batch.size),
        None => (scan.position().min(position), DAMAGED_BATCH_BYTES),
    };
    let header = header_fields(&read_at_most(file, start, size)?, start);
    let mut tree = header.tree;
    let batch = match batch {
        Some(batch) if header.is_complete => batch,
        _ => {
            tree.stopped = Some("incomplete batch".to_owned());
            return Ok(tree);
        }
    };
    if let Some(record_kind) = InternalRecordKind::from_batch(path, &batch) {
        let mut batches = BatchReader::new(file, path, start, file.size());
        record_fields::append_internal_records(&mut tree, &mut batches, &batch, record_kind)?;
    }
    Ok(tree)
}

/// The decoded header of a batch or legacy message.
pub(crate) struct HeaderFields {
    pub tree: FieldTree,
    /// False if the bytes end before the batch does.
    is_complete: bool,
}

/// Decodes the header of a batch or legacy message, and verifies its checksum if it is complete.
pub(crate) fn header_fields(bytes: &[u8], position: u64) -> HeaderFields {
    let is_v2 = bytes
        .get(MAGIC_POSITION)
        .is_some_and(|magic| RECORD_BATCH_MAGICS.contains(magic));
    let mut tree = FieldTree::new(if is_v2 { "record batch" } else { "message" }, position);
    let header = BatchHeader::new(bytes);
    let has_all_fields = if is_v2 {
        header.visit_fields(&mut tree).is_ok()
    } else {
        legacy::read_fields(&mut Cursor::whole(bytes), &mut tree).is_ok()
    };

    // The checksum of a torn batch cannot match, so verifying it would say nothing about the
    // remaining bytes.
    let is_complete = has_all_fields && !is_torn(&header, bytes.len());
    if !is_complete {
        return HeaderFields { tree, is_complete };
    }
    let (stored_crc, computed) = if is_v2 {
        append_records_field(&mut tree, bytes, position);
        (header.crc(), batch::computed_crc(bytes))
    } else {
        (header.legacy_crc(), legacy_message(bytes).computed_crc())
    };
    // All header fields are present at this point, including the checksum.
    if let Ok(stored) = stored_crc {
        flag_crc_mismatch(&mut tree, stored, computed);
    }
    HeaderFields { tree, is_complete }
}

/// Returns true if `header` states a batch size above `available_bytes`.
fn is_torn(header: &BatchHeader, available_bytes: usize) -> bool {
    header.length().is_ok_and(|length| {
        let stated_size = i64::from(length).saturating_add(long_of(batch::LOG_OVERHEAD));
        stated_size > long_len(available_bytes)
    })
}

/// Appends one field that covers all records of the v2 batch at `position`.
fn append_records_field(tree: &mut FieldTree, batch_bytes: &[u8], position: u64) {
    let len = u64_of(batch_bytes.len()).saturating_sub(batch::HEADER_U64);
    tree.rows.push(FieldRow {
        name: field_names::RECORDS.to_owned(),
        start: position.saturating_add(batch::HEADER_U64),
        len,
        value: Value::Bytes(len),
    });
}

fn flag_crc_mismatch(tree: &mut FieldTree, stored: u32, computed: u32) {
    if stored != computed {
        tree.set("crc", Value::Differs { stored, computed });
    }
}

/// Reads forward to the batch that contains the byte at `position`. Returns `None` if damage or the
/// end of the file stops `batches` earlier.
fn batch_containing_byte(
    batches: &mut BatchReader<'_>,
    position: u64,
) -> Result<Option<LocatedBatchHeader>, ReadError> {
    while let Some(batch) = none_if_thrown(batches.next())?.flatten() {
        if batch.end() > position {
            return Ok(Some(batch));
        }
    }
    Ok(None)
}

/// Decodes the index entry that contains the byte at `position`.
fn index_entry_fields(
    file: &dyn ReadAt,
    kind: IndexFileKind,
    position: u64,
) -> Result<FieldTree, ReadError> {
    let entry_size = kind.entry_size();
    let start = position.saturating_sub(position.checked_rem(entry_size).unwrap_or(0));
    let bytes = read_at_most(file, start, entry_size)?;
    let title = match kind {
        IndexFileKind::Offsets => "offset index entry",
        IndexFileKind::Times => "time index entry",
        IndexFileKind::Aborted => "aborted transaction",
    };
    let mut tree = FieldTree::new(title, start);
    let mut cursor = Cursor::whole(&bytes);
    let decoded = match kind {
        IndexFileKind::Offsets => index::offset_entry(&mut cursor, &mut tree),
        IndexFileKind::Times => index::time_entry(&mut cursor, &mut tree),
        IndexFileKind::Aborted => index::aborted_txn(&mut cursor, &mut tree).map(|_| ()),
    };
    if decoded.is_err() {
        tree.stopped = Some("the file ends here".to_owned());
    }
    Ok(tree)
}

/// Returns the lines in the first 64 KiB of a text file as fields.
fn text_lines_as_fields(file: &dyn ReadAt) -> Result<FieldTree, ReadError> {
    const MAX_TEXT_BYTES: u64 = 64 << 10;
    let bytes = read_at_most(file, 0, MAX_TEXT_BYTES)?;
    let mut tree = FieldTree::new("text", 0);
    let mut at = 0u64;
    for (index, line) in bytes.split_inclusive(|byte| *byte == b'\n').enumerate() {
        let len = u64_of(line.len());
        let text = String::from_utf8_lossy(line).trim_end().to_owned();
        tree.rows.push(FieldRow {
            name: format!("line {}", index.saturating_add(1)),
            start: at,
            len,
            value: Value::Text(text),
        });
        at = at.saturating_add(len);
    }
    Ok(tree)
}

/// Returns the batches within `radius` bytes of `center`, which is a byte position in the
/// concatenation of all segment files. Bytes after the last batch that can be located in a segment
/// are returned as one span.
pub fn records(
    store: &Store,
    outcome: &Outcome,
    center: i64,
    radius: u64,
) -> Result<Vec<LogRecordSpan>, ReadError> {
    let from = center.saturating_sub(long_of(radius));
    let to = center.saturating_add(long_of(radius));
    let mut spans = Vec::new();
    for segment in &outcome.map.files {
        let segment_end = segment.start.saturating_add(long_of(segment.size));
        if segment.lane != LOG_LANE || segment_end < from || segment.start > to {
            continue;
        }
        let Some(file) = store.get(&segment.path) else {
            continue;
        };
        let first = pos_of(from.saturating_sub(segment.start));
        let last = pos_of(to.saturating_sub(segment.start)).min(file.size());
        let scan_start = indexed_batch_start(store, &segment.path, first)?;
        spans.extend(spans_in_byte_range(
            segment,
            &**file,
            scan_start,
            first..=last,
        )?);
    }
    Ok(spans)
}

/// Returns a span for each batch that overlaps `range`, scanning from the batch boundary
/// `scan_start`. If the batches end early, one more span covers the rest of the file.
fn spans_in_byte_range(
    segment: &MapFile,
    file: &dyn ReadAt,
    scan_start: u64,
    range: RangeInclusive<u64>,
) -> Result<Vec<LogRecordSpan>, ReadError> {
    let span = |position, length, kind, label| LogRecordSpan {
        place: Location::before(&segment.path, position, length),
        log_offset: segment.start.saturating_add(long_of(position)),
        kind,
        label,
    };
    let mut spans = Vec::new();
    let mut batches = BatchReader::new(file, &segment.path, scan_start, file.size());
    let (tail_start, tail_kind) = loop {
        let position = batches.position();
        if position > *range.end() {
            return Ok(spans);
        }
        match batches.next() {
            Ok(Some(batch)) if batch.end() <= *range.start() => {}
            Ok(Some(batch)) => {
                let kind = batch_kind(&mut batches, &batch)?;
                let label = batch_label(&segment.path, &batch);
                spans.push(span(position, batch.size, kind, label));
            }
            // Any bytes that remain are too few for the batch that they begin.
            Ok(None) => break (position, RecordKind::Torn),
            Err(BrokerException::Read(error)) => return Err(error),
            // Without a valid length, the next batch cannot be located.
            Err(_) => break (position, RecordKind::Unknown),
        }
    };
    let tail_len = file.size().saturating_sub(tail_start);
    if tail_len > 0 {
        let is_zeros = end_of_data(file, tail_start)? == tail_start;
        let kind = if is_zeros {
            RecordKind::Zeros
        } else {
            tail_kind
        };
        spans.push(span(tail_start, tail_len, kind, String::new()));
    }
    Ok(spans)
}

/// Classifies a complete batch by whether it passes the broker's validation.
fn batch_kind(
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
) -> Result<RecordKind, ReadError> {
    Ok(match none_if_thrown(batches.ensure_valid(batch))? {
        Some(()) => RecordKind::Message,
        None => RecordKind::Bad,
    })
}

/// Returns the partition and the offsets of a batch, such as `orders-0 #4–7`.
fn batch_label(path: &StorePath, batch: &LocatedBatchHeader) -> String {
    let last = batch.last_offset(path).unwrap_or(batch.offset);
    if last == batch.offset {
        format!("{} #{last}", path.parent())
    } else {
        format!("{} #{}–{last}", path.parent(), batch.offset)
    }
}
