//! Presents the records of a log directory as table rows, and opens a single record. Batches are
//! read as the selected release reads them, and compressed batches and legacy wrappers are
//! decompressed. After damage, reading continues at the next intact batch.
//!
//! [`super::dump`] exports the same records as JSON lines, and [`crate::contents::filter`] selects
//! rows.

use super::anchor::indexed_batch_start;
use super::inspect;
use super::record_fields::InternalRecordKind;
use super::walk::{
    SegmentItem, batch_compression_codec, decode_batch_records, list_segment_files, none_if_thrown,
    record_locations, records_with_locations,
};
use crate::broker::RecoveryOptions;
use crate::contents::filter::{Filter, RecordBytes};
use crate::contents::rows::{
    BatchRecord, Explanation, InternalRecord, LogScanProgress, MessageDetails, MessageRow,
    PayloadPart, RecoveredLogState, RowContent, ScanPosition, TextPrefix,
};
use crate::decode::num::{long_of, u64_of};
use crate::decode::{FieldRow, FieldTree, Value, hex};
use crate::facts;
use crate::kafka::format::batch::{CONTROL, TRANSACTIONAL};
use crate::kafka::format::layout;
use crate::kafka::format::layout::DirSuffix;
use crate::kafka::format::record::{DecodedRecords, Record};
use crate::kafka::startup::BrokerException;
use crate::kafka::startup::axis::SegmentDiagramLayout;
use crate::kafka::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::recovery::Location;
use crate::store::find::end_of_data;
use crate::store::{ReadAt, ReadError, Store, StorePath};

/// Passes the rows that match `filter` to `hit`, beginning at `from`. Stops after about `budget`
/// bytes or when `hit` returns false. `hit` receives the position of the row's batch, the number of
/// log bytes before it, and the row.
pub fn search(
    store: &Store,
    options: &RecoveryOptions,
    recovered: &RecoveredLogState,
    filter: &Filter,
    from: ScanPosition,
    budget: u64,
    hit: &mut dyn FnMut(ScanPosition, u64, &MessageRow) -> bool,
) -> Result<LogScanProgress, ReadError> {
    let axis = SegmentDiagramLayout::new(store);
    let segments = list_segment_files(store, options);
    let sizes = segments.iter().map(|segment| segment.file.size());
    let of = sizes.clone().fold(0u64, u64::saturating_add);
    let mut before = sizes.take(from.file).fold(0u64, u64::saturating_add);
    let mut left = budget;
    for (number, segment) in segments.iter().enumerate().skip(from.file) {
        let (base, size) = (
            axis.segment_start_position(segment.path),
            segment.file.size(),
        );
        let Some(wanted) = filter.positions_in_file(base, size) else {
            before = before.saturating_add(size);
            continue;
        };
        let start = match (number == from.file && from.pos > 0, *wanted.start()) {
            (true, _) => from.pos,
            (false, 0) => 0,
            (false, first) => indexed_batch_start(store, segment.path, first)?,
        };
        let (mut batches, mut search) = (segment.batches(start), segment.intact_batch_finder());
        loop {
            let at = batches.position();
            let read = |pos: u64| LogScanProgress {
                next: Some(ScanPosition { file: number, pos }),
                bytes: before.saturating_add(pos),
                of,
            };
            if at > *wanted.end() {
                break;
            }
            if left == 0 {
                return Ok(read(at));
            }
            let rows = RecordRowBuilder {
                path: segment.path,
                start: base,
                known: recovered,
                filter,
            };
            let here = ScanPosition {
                file: number,
                pos: at,
            };
            let mut pass = |row: &MessageRow| hit(here, before.saturating_add(at), row);
            let (wants_more, length) = match segment.next_item(&mut batches, &mut search)? {
                SegmentItem::Batch(batch) if batch.end() <= *wanted.start() => (true, batch.size),
                SegmentItem::Batch(batch) => {
                    let wants_more = rows.emit_batch_rows(&mut batches, &batch, &mut pass)?;
                    (wants_more, batch.size)
                }
                SegmentItem::Gap(place) => {
                    let length = place.length;
                    let gap = rows.row_for_non_batch_bytes(&**segment.file, place)?;
                    let wanted = filter.matches_row(&gap, |_| None);
                    (!wanted || pass(&gap), length)
                }
                SegmentItem::End => break,
            };
            if !wants_more {
                return Ok(read(batches.position()));
            }
            left = left.saturating_sub(length);
        }
        before = before.saturating_add(segment.file.size());
    }
    Ok(LogScanProgress {
        next: None,
        bytes: before,
        of,
    })
}

/// Builds the rows of one segment.
struct RecordRowBuilder<'r> {
    path: &'r StorePath,
    /// The segment's byte position in the concatenation of all segment files.
    start: Option<i64>,
    known: &'r RecoveredLogState,
    filter: &'r Filter,
}

impl RecordRowBuilder<'_> {
    fn build_row(&self, place: Location, what: RowContent, wrong: Vec<Explanation>) -> MessageRow {
        let position = match &what {
            RowContent::Record(record) => record.batch.position,
            RowContent::Message(_) | RowContent::End(_) => place.offset,
        };
        let log_offset = self
            .start
            .map(|start| start.saturating_add(long_of(position)));
        MessageRow {
            place,
            log_offset,
            fate: self.known.fate(log_offset),
            what,
            wrong,
        }
    }

    /// Returns the row for bytes that are not a batch.
    fn row_for_non_batch_bytes(
        &self,
        file: &dyn ReadAt,
        place: Location,
    ) -> Result<MessageRow, ReadError> {
        let end = end_of_data(file, place.offset);
        let end = end.map_err(|error| error.in_file(self.path.as_str()))?;
        let (word, wrong) = match end == place.offset {
            true => ("zeros", Vec::new()),
            false => ("no-batch", vec![Explanation::new("gap", facts! {})]),
        };
        Ok(self.build_row(place, RowContent::End(word.to_owned()), wrong))
    }

    /// Passes each record of a batch that matches the filter to `pass` as a table row. Returns
    /// false as soon as `pass` returns false.
    fn emit_batch_rows(
        &self,
        batches: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
        pass: &mut dyn FnMut(&MessageRow) -> bool,
    ) -> Result<bool, ReadError> {
        let wrong = self.validation_errors(batches, batch)?;
        let DecodedRecords { records, fault } = decode_batch_records(batches, batch)?;
        let places = record_locations(batches, batch, self.path, records.len())?;
        let about = batch_summary(batches, batch)?;
        let folder = TopicPartition::from_segment_path(self.path);
        let record_kind = InternalRecordKind::from_batch(self.path, batch);
        for (record, place) in records.iter().zip(places) {
            let of_batch = BatchRecord {
                topic: folder.topic.clone(),
                partition: folder.partition,
                offset: record.offset,
                time_ms: (record.timestamp >= 0).then_some(record.timestamp),
                key: record.key.as_deref().map(key_or_value_preview),
                value: record.value.as_deref().map(key_or_value_preview),
                headers: record
                    .headers
                    .iter()
                    .map(|(name, value)| {
                        let value = value
                            .as_deref()
                            .map(|value| key_or_value_preview(value).text);
                        (key_or_value_preview(name).text, value)
                    })
                    .collect(),
                more_headers: 0,
                batch: about.clone(),
                means: record_kind
                    .and_then(|record_kind| decode_internal_record(record_kind, record)),
            };
            let row = self.build_row(place, RowContent::Record(Box::new(of_batch)), wrong.clone());
            let bytes = RecordBytes {
                key: record.key.as_deref(),
                value: record.value.as_deref(),
                headers: &record.headers,
            };
            if self.filter.matches_record(&row, bytes) && !pass(&row) {
                return Ok(false);
            }
        }
        let instead = match fault {
            Some(fault) => {
                let mut wrong = wrong;
                wrong.push(Explanation::new("k-records", facts! { why = fault.why() }));
                ("records", wrong)
            }
            None if records.is_empty() => ("empty", wrong),
            None => return Ok(true),
        };
        let (word, wrong) = instead;
        let place = Location::before(self.path, batch.position, batch.size);
        let row = self.build_row(place, RowContent::End(word.to_owned()), wrong);
        Ok(!self.filter.matches_row(&row, |_| None) || pass(&row))
    }

    /// Returns the errors that the broker's validation finds in a batch, if checksum verification
    /// is enabled.
    fn validation_errors(
        &self,
        batches: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
    ) -> Result<Vec<Explanation>, ReadError> {
        if !self.known.sums {
            return Ok(Vec::new());
        }
        let failure = match batches.ensure_valid(batch) {
            Ok(()) => return Ok(Vec::new()),
            Err(BrokerException::Read(error)) => return Err(error),
            Err(BrokerException::Corrupt(failure) | BrokerException::Fatal(failure)) => failure,
            Err(_) => return Ok(Vec::new()),
        };
        let sum = |name: &str| failure.facts.get(name).cloned();
        Ok(vec![match (sum("stored"), sum("computed")) {
            (Some(stored), Some(computed)) => Explanation::new(
                "k-checksum",
                facts! { stored = stored, computed = computed },
            ),
            _ => Explanation::new("check", facts! { rule = failure.rule.id }),
        }])
    }
}

/// The topic and partition in a folder's name.
struct TopicPartition {
    topic: String,
    partition: Option<i32>,
}

impl TopicPartition {
    fn from_segment_path(segment: &StorePath) -> Self {
        let dir = segment.parent();
        match layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL) {
            Some(named) => Self {
                topic: named.topic,
                partition: Some(named.partition),
            },
            None => Self {
                topic: dir.as_str().to_owned(),
                partition: None,
            },
        }
    }
}

/// Returns the batch header fields that are shown next to each record in the message table.
pub(crate) fn batch_summary(
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
) -> Result<crate::contents::rows::Batch, ReadError> {
    // Releases before 0.11 have no base offset field, and decompressing a message to find its first
    // offset could throw.
    let base = if batches.is_legacy() {
        None
    } else {
        none_if_thrown(batches.base_offset(batch))?
    };
    let own = batch.header.limited_to(batch.size);
    let attributes = own.attributes().ok().filter(|_| batch.is_v2()).unwrap_or(0);
    let of_v2 = |read: Option<i64>| read.filter(|_| batch.is_v2()).unwrap_or(-1);
    Ok(crate::contents::rows::Batch {
        base_offset: base.unwrap_or(batch.offset),
        position: batch.position,
        size: batch.size,
        magic: batch.magic,
        codec: batch_compression_codec(batch).map(|codec| codec.name().to_owned()),
        producer_id: of_v2(own.producer_id().ok()),
        producer_epoch: own
            .producer_epoch()
            .ok()
            .filter(|_| batch.is_v2())
            .unwrap_or(-1),
        transactional: attributes & TRANSACTIONAL != 0,
        control: attributes & CONTROL != 0,
    })
}

fn decode_internal_record(
    record_kind: InternalRecordKind,
    record: &Record,
) -> Option<InternalRecord> {
    let (kind, fields) = record_kind.decode(record)?;
    Some(InternalRecord {
        kind: kind.to_owned(),
        fields,
    })
}

/// Returns a preview of a key or value: text as it is, and binary data in hex.
fn key_or_value_preview(bytes: &[u8]) -> TextPrefix {
    const LETTERS: usize = 160;
    const DIGITS: usize = 24;
    let shown = bytes.get(..LETTERS).unwrap_or(bytes);
    let text = match std::str::from_utf8(shown) {
        Ok(text) => Some(text),
        // The preview may end in the middle of a UTF-8 character.
        Err(error) if shown.len() < bytes.len() && error.error_len().is_none() => shown
            .get(..error.valid_up_to())
            .and_then(|valid| std::str::from_utf8(valid).ok()),
        Err(_) => None,
    };
    let is_text = |text: &&str| !text.contains(|c: char| c.is_control() && !c.is_whitespace());
    let text = match text.filter(is_text) {
        Some(text) => text.to_owned(),
        None => {
            format!("0x{}", hex(bytes.get(..DIGITS).unwrap_or(bytes)))
        }
    };
    TextPrefix {
        text,
        bytes: u64_of(bytes.len()),
    }
}

/// Returns the details of the record at a location: its fields, its batch's header, and its
/// headers, key and value.
pub fn open(
    store: &Store,
    place: &Location,
    options: &RecoveryOptions,
) -> Result<MessageDetails, ReadError> {
    let none = || {
        Ok(MessageDetails {
            fields: inspect::fields(store, place)?,
            ..MessageDetails::default()
        })
    };
    let segments = list_segment_files(store, options);
    let Some(segment) = segments.iter().find(|one| *one.path == place.file) else {
        return none();
    };
    let (mut batches, mut search) = (segment.batches(0), segment.intact_batch_finder());
    let batch = loop {
        match segment.next_item(&mut batches, &mut search)? {
            SegmentItem::Batch(batch) if batch.end() <= place.offset => {}
            SegmentItem::Gap(_) if batches.position() <= place.offset => {}
            SegmentItem::Batch(batch) => break batch,
            SegmentItem::Gap(_) | SegmentItem::End => return none(),
        }
    };
    let records = records_with_locations(&mut batches, &batch, segment.path)?;
    let wanted = records.iter().find(|(_, at)| match place.inner {
        Some(_) => at.inner == place.inner,
        None => at.offset.saturating_add(at.length) > place.offset,
    });
    let Some((record, at)) = wanted.or(records.first()) else {
        return none();
    };
    let bytes = none_if_thrown(batches.bytes(&batch).map(<[u8]>::to_vec))?.unwrap_or_default();
    let mut fields = fields_of_record(segment.path, &batch, record, at);
    let (head, _) = inspect::header_fields(&bytes, batch.position);
    fields
        .rows
        .extend(head.rows.into_iter().map(|row| FieldRow {
            name: format!("batch.{}", row.name),
            ..row
        }));
    fields.stopped = head.stopped;
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    let headers = record.headers.iter().map(|(name, value)| {
        let value = value.as_deref().map_or_else(|| "null".to_owned(), text);
        (text(name), value)
    });
    Ok(MessageDetails {
        heading: Some(format!("{} #{}", segment.path.parent(), record.offset)),
        fields,
        properties: headers.collect(),
        more_properties: 0,
        parts: vec![
            key_or_value_for_display("key", record.key.as_deref()),
            key_or_value_for_display("value", record.value.as_deref()),
        ],
        compressed: false,
    })
}

/// Returns a key or value for display.
fn key_or_value_for_display(name: &str, payload: Option<&[u8]>) -> PayloadPart {
    /// Longer keys and values are truncated for display.
    const MAX_SHOWN_BYTES: usize = 1 << 20;
    PayloadPart {
        name: name.to_owned(),
        bytes: payload.map(|bytes| bytes.get(..MAX_SHOWN_BYTES).unwrap_or(bytes).to_vec()),
        size: u64_of(payload.map_or(0, <[u8]>::len)),
        at: None,
    }
}

/// Returns the record's own fields, and the decoded contents if it is an internal record.
fn fields_of_record(
    path: &StorePath,
    batch: &LocatedBatchHeader,
    record: &Record,
    at: &Location,
) -> FieldTree {
    let mut tree = FieldTree::new("record", at.offset);
    let mut put = |name: &str, value: Value| {
        tree.rows.push(FieldRow {
            name: name.to_owned(),
            start: at.offset,
            len: at.length,
            value,
        });
    };
    let size = |bytes: Option<&[u8]>| match bytes {
        Some(bytes) => Value::Bytes(u64_of(bytes.len())),
        None => Value::Text("null".to_owned()),
    };
    put("partition", Value::Text(path.parent().as_str().to_owned()));
    put("offset", Value::Int(record.offset));
    if record.timestamp >= 0 {
        put("timestamp", Value::Time(record.timestamp));
    }
    if record.sequence >= 0 {
        put("sequence", Value::Int(record.sequence.into()));
    }
    put("key", size(record.key.as_deref()));
    put("value", size(record.value.as_deref()));
    if !record.headers.is_empty() {
        put("headers", Value::Int(long_of(u64_of(record.headers.len()))));
    }
    let read = InternalRecordKind::from_batch(path, batch)
        .and_then(|record_kind| record_kind.decode(record));
    if let Some((kind, fields)) = read {
        put("type", Value::Text(kind.to_owned()));
        for (name, value) in fields {
            put(&name, value);
        }
    }
    put("batch.position", Value::Int(long_of(batch.position)));
    tree
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn binary_data_is_shown_in_hex() {
        assert_eq!(key_or_value_preview(b"key-1").text, "key-1");
        assert_eq!(key_or_value_preview(&[0, 0, 0, 42]).text, "0x0000002a");
        let long = "é".repeat(100);
        let cut = key_or_value_preview(long.as_bytes());
        assert_eq!((cut.text.chars().count(), cut.bytes), (80, 200));
        let odd = format!("a{}", "é".repeat(100));
        assert_eq!(
            key_or_value_preview(odd.as_bytes()).text.chars().count(),
            80
        );
    }
}
