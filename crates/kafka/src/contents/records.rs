//! Presents the records of a log directory as table rows, and opens a single record. Batches are
//! read as the selected release reads them, and compressed batches and legacy wrappers are
//! decompressed. After damage, reading continues at the next intact batch.
//!
//! [`super::dump`] exports the same records as JSON lines, and
//! [`storescope_model::contents::filter`] selects rows.

use super::anchor::indexed_batch_start;
use super::inspect;
use super::record_fields::InternalRecordKind;
use super::walk::{
    SegmentFile, SegmentItem, batch_compression_codec, decode_batch_records, list_segment_files,
    none_if_thrown, record_locations, records_with_locations,
};
use crate::format::batch::{CONTROL, NO_PRODUCER_EPOCH, NO_PRODUCER_ID, TRANSACTIONAL};
use crate::format::layout;
use crate::format::layout::DirSuffix;
use crate::format::record::{DecodedRecords, Record};
use crate::startup::BrokerException;
use crate::startup::axis::SegmentDiagramLayout;
use crate::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::survey::runs::BatchRun;
use crate::survey::segments::InputSegment;
use storescope_bytes::decode::num::{long_len, long_of, u64_of};
use storescope_bytes::decode::{FieldRow, FieldTree, Value, hex};
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::{BrowseContext, RecoveryOptions};
use storescope_model::contents::filter::{Filter, RecordBytes};
use storescope_model::contents::rows::{
    Batch, BatchRecord, Explanation, InternalRecord, LogScanProgress, MessageDetails, MessageRow,
    PayloadPart, RecoveredLogState, RowContent, ScanPosition, TextPrefix,
};
use storescope_model::facts;

/// Passes the rows that match `filter` to `on_match`, beginning at `from`. Stops after about
/// `budget` bytes or when `on_match` returns false. `on_match` receives the position of the row's
/// batch, the number of log bytes before it, and the row.
///
/// A scan resumes only between batches, so it skips the rest of a batch in which `on_match`
/// returned false.
pub fn search(
    store: &Store,
    options: &RecoveryOptions,
    recovered: &RecoveredLogState,
    filter: &Filter,
    from: ScanPosition,
    budget: u64,
    on_match: &mut dyn FnMut(ScanPosition, u64, &MessageRow) -> bool,
) -> Result<LogScanProgress, ReadError> {
    let contents = BrowseContext::of(store, options, recovered);
    search_with_records(
        contents,
        filter,
        from,
        budget,
        &mut |position, bytes, row, _| on_match(position, bytes, row),
    )
}

/// The batch and the complete record of a row, unless the row has no record.
pub(crate) type RowSource<'r> = Option<(&'r LocatedBatchHeader, &'r Record)>;

/// Like [`search`], and also passes each row's record to `on_match`.
pub(crate) fn search_with_records(
    contents: BrowseContext<'_>,
    filter: &Filter,
    from: ScanPosition,
    budget: u64,
    on_match: &mut dyn FnMut(ScanPosition, u64, &MessageRow, RowSource<'_>) -> bool,
) -> Result<LogScanProgress, ReadError> {
    let (store, options, recovered) = (contents.store, contents.asked, contents.known);
    let diagram = SegmentDiagramLayout::new(store);
    let segments = list_segment_files(store, options);
    let sizes = segments.iter().map(|segment| segment.file.size());
    let total_bytes = sizes.clone().fold(0, u64::saturating_add);
    let mut bytes_before = sizes.take(from.file).fold(0, u64::saturating_add);
    let mut budget_left = budget;
    for (index, segment) in segments.iter().enumerate().skip(from.file) {
        if !may_have_matches(store, filter, segment)? {
            bytes_before = bytes_before.saturating_add(segment.file.size());
            continue;
        }
        let builder = RecordRowBuilder {
            path: segment.path,
            segment_start: diagram.segment_start_position(segment.path),
            recovered,
            filter,
        };
        let resume_at = if index == from.file { from.pos } else { 0 };
        let scan_position = |pos| ScanPosition { file: index, pos };
        let mut emit_row = |position, row: &MessageRow, source: RowSource<'_>| {
            let scanned_bytes = bytes_before.saturating_add(position);
            on_match(scan_position(position), scanned_bytes, row, source)
        };
        let stopped_at =
            builder.search_segment(store, segment, resume_at, &mut budget_left, &mut emit_row)?;
        if let Some(position) = stopped_at {
            return Ok(LogScanProgress {
                next: Some(scan_position(position)),
                bytes: bytes_before.saturating_add(position),
                of: total_bytes,
            });
        }
        bytes_before = bytes_before.saturating_add(segment.file.size());
    }
    Ok(LogScanProgress {
        next: None,
        bytes: bytes_before,
        of: total_bytes,
    })
}

/// Returns false if no row of `segment` can match. A damaged batch can claim any offset, so a
/// segment is passed over for its offsets only if it is undamaged.
fn may_have_matches(
    store: &Store,
    filter: &Filter,
    segment: &SegmentFile<'_>,
) -> Result<bool, ReadError> {
    let TopicPartition { topic, partition } = TopicPartition::from_segment_path(segment.path);
    let is_of_partition = filter.matches_partition(&topic, partition);
    let Some(wanted) = filter.queue_offset.as_ref().filter(|_| is_of_partition) else {
        return Ok(is_of_partition);
    };
    let survey = InputSegment::new(store, segment.path, segment.file).survey(segment.read_mode)?;
    let is_outside =
        |run: &BatchRun| *wanted.end() < run.first.base || run.last.last < *wanted.start();
    Ok(survey.has_damage() || !survey.runs().all(is_outside))
}

/// Builds the rows of one segment.
struct RecordRowBuilder<'r> {
    path: &'r StorePath,
    /// The segment's byte position in the concatenation of all segment files.
    segment_start: Option<i64>,
    recovered: &'r RecoveredLogState,
    filter: &'r Filter,
}

impl RecordRowBuilder<'_> {
    /// Passes each matching row of `segment` to `emit_row`, with the position of its batch. Returns
    /// the position at which to resume if `emit_row` returns false or the budget is used up.
    fn search_segment(
        &self,
        store: &Store,
        segment: &SegmentFile<'_>,
        resume_at: u64,
        budget_left: &mut u64,
        emit_row: &mut dyn FnMut(u64, &MessageRow, RowSource<'_>) -> bool,
    ) -> Result<Option<u64>, ReadError> {
        let Some(range) = self
            .filter
            .positions_in_file(self.segment_start, segment.file.size())
        else {
            return Ok(None);
        };
        // A new scan skips ahead through the index. A resumed one is already at a batch boundary.
        let start = if resume_at == 0 && *range.start() > 0 {
            indexed_batch_start(store, self.path, *range.start())?
        } else {
            resume_at
        };
        let mut batches = segment.batches(start);
        let mut finder = segment.intact_batch_finder();
        while batches.position() <= *range.end() {
            let position = batches.position();
            if *budget_left == 0 {
                return Ok(Some(position));
            }
            let mut emit =
                |row: &MessageRow, source: RowSource<'_>| emit_row(position, row, source);
            let (wants_more, length) = match segment.next_item(&mut batches, &mut finder)? {
                SegmentItem::Batch(batch) => {
                    let is_before_range = batch.end() <= *range.start();
                    let wants_more =
                        is_before_range || self.emit_batch_rows(&mut batches, &batch, &mut emit)?;
                    (wants_more, batch.size)
                }
                SegmentItem::Gap(location) => {
                    let row = self.row_for_non_batch_bytes(&**segment.file, location)?;
                    (self.emit_if_matching(&row, &mut emit), row.place.length)
                }
                SegmentItem::End => break,
            };
            if !wants_more {
                return Ok(Some(batches.position()));
            }
            *budget_left = budget_left.saturating_sub(length);
        }
        Ok(None)
    }

    /// Passes a row that holds no record to `emit` if it matches the filter. Returns false if
    /// `emit` does.
    fn emit_if_matching(
        &self,
        row: &MessageRow,
        emit: &mut dyn FnMut(&MessageRow, RowSource<'_>) -> bool,
    ) -> bool {
        !self.filter.matches_row(row, |_| None) || emit(row, None)
    }

    fn build_row(&self, place: Location, what: RowContent, wrong: Vec<Explanation>) -> MessageRow {
        let position = match &what {
            RowContent::Record(record) => record.batch.position,
            RowContent::Message(_) | RowContent::End(_) => place.offset,
        };
        let log_offset = self
            .segment_start
            .map(|start| start.saturating_add(long_of(position)));
        MessageRow {
            place,
            log_offset,
            fate: self.recovered.fate(log_offset),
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
        let (word, wrong) = if end == place.offset {
            ("zeros", Vec::new())
        } else {
            ("no-batch", vec![Explanation::new("gap", facts! {})])
        };
        Ok(self.build_row(place, RowContent::End(word.to_owned()), wrong))
    }

    /// Passes each record of a batch that matches the filter to `emit` as a table row. A batch that
    /// is empty or fails to decode gets a row that says so. Returns false as soon as `emit` does.
    fn emit_batch_rows(
        &self,
        batches: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
        emit: &mut dyn FnMut(&MessageRow, RowSource<'_>) -> bool,
    ) -> Result<bool, ReadError> {
        let mut defects = self.validation_errors(batches, batch)?;
        let DecodedRecords { records, fault } = decode_batch_records(batches, batch)?;
        let locations = record_locations(batches, batch, self.path, records.len())?;
        let summary = batch_summary(batches, batch)?;
        let partition = TopicPartition::from_segment_path(self.path);
        let internal_kind = InternalRecordKind::from_batch(self.path, batch);
        for (record, location) in records.iter().zip(locations) {
            let preview = record_preview(record, &partition, &summary, internal_kind);
            let content = RowContent::Record(Box::new(preview));
            let row = self.build_row(location, content, defects.clone());
            let bytes = RecordBytes {
                key: record.key.as_deref(),
                value: record.value.as_deref(),
                headers: &record.headers,
            };
            if self.filter.matches_record(&row, bytes) && !emit(&row, Some((batch, record))) {
                return Ok(false);
            }
        }
        let end_id = match fault {
            Some(fault) => {
                defects.push(Explanation::new("k-records", facts! { why = fault.why() }));
                "records"
            }
            None if records.is_empty() && batch.is_written_by_repair() => "filler",
            None if records.is_empty() => "empty",
            None => return Ok(true),
        };
        let location = Location::before(self.path, batch.position, batch.size);
        let row = self.build_row(location, RowContent::End(end_id.to_owned()), defects);
        Ok(self.emit_if_matching(&row, emit))
    }

    /// Returns the errors that the broker's validation finds in a batch, if checksum verification
    /// is enabled.
    fn validation_errors(
        &self,
        batches: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
    ) -> Result<Vec<Explanation>, ReadError> {
        if !self.recovered.sums {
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

/// Returns what the message table shows of a record.
fn record_preview(
    record: &Record,
    partition: &TopicPartition,
    batch: &Batch,
    internal_kind: Option<InternalRecordKind>,
) -> BatchRecord {
    let preview_text = |bytes: &[u8]| key_or_value_preview(bytes).shown();
    let headers = record
        .headers
        .iter()
        .map(|(name, value)| (preview_text(name), value.as_deref().map(preview_text)));
    BatchRecord {
        topic: partition.topic.clone(),
        partition: partition.partition,
        offset: record.offset,
        time_ms: (record.timestamp >= 0).then_some(record.timestamp),
        key: record.key.as_deref().map(key_or_value_preview),
        value: record.value.as_deref().map(key_or_value_preview),
        headers: headers.collect(),
        more_headers: 0,
        batch: batch.clone(),
        means: internal_kind.and_then(|kind| decode_internal_record(kind, record)),
    }
}

/// Returns the batch header fields that are shown next to each record in the message table.
pub(crate) fn batch_summary(
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
) -> Result<Batch, ReadError> {
    // The stored offset serves as the base for releases before 0.11, which have no base offset, and
    // for a wrapper that cannot be decompressed.
    let base = if batches.is_legacy() || batches.is_base_offset_over_budget(batch) {
        None
    } else {
        none_if_thrown(batches.base_offset(batch))?
    };
    let mut summary = Batch {
        base_offset: base.unwrap_or(batch.offset),
        position: batch.position,
        size: batch.size,
        magic: batch.magic,
        codec: batch_compression_codec(batch).map(|codec| codec.name().to_owned()),
        producer_id: NO_PRODUCER_ID,
        producer_epoch: NO_PRODUCER_EPOCH,
        transactional: false,
        control: false,
    };
    if batch.is_v2() {
        // A field after the end of a short batch keeps its default.
        let header = batch.header.limited_to(batch.size);
        let attributes = header.attributes().unwrap_or(0);
        summary.producer_id = header.producer_id().unwrap_or(NO_PRODUCER_ID);
        summary.producer_epoch = header.producer_epoch().unwrap_or(NO_PRODUCER_EPOCH);
        summary.transactional = attributes & TRANSACTIONAL != 0;
        summary.control = attributes & CONTROL != 0;
    }
    Ok(summary)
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
pub(crate) fn key_or_value_preview(bytes: &[u8]) -> TextPrefix {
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
    let text = match text.filter(|text| is_printable(text)) {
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

/// Like [`key_or_value_preview`], with every byte.
pub(crate) fn key_as_text(bytes: &[u8]) -> String {
    match std::str::from_utf8(bytes) {
        Ok(text) if is_printable(text) => text.to_owned(),
        _ => format!("0x{}", hex(bytes)),
    }
}

fn is_printable(text: &str) -> bool {
    !text.contains(|c: char| c.is_control() && !c.is_whitespace())
}

/// Returns the details of the record at a location: its fields, its batch's header, and its
/// headers, key and value.
pub fn open(
    store: &Store,
    location: &Location,
    options: &RecoveryOptions,
) -> Result<MessageDetails, ReadError> {
    let segments = list_segment_files(store, options);
    if let Some(segment) = segments
        .iter()
        .find(|segment| *segment.path == location.file)
        && let Some(details) = record_details(segment, location)?
    {
        return Ok(details);
    }
    Ok(MessageDetails {
        fields: inspect::fields(store, location)?,
        ..MessageDetails::default()
    })
}

/// Returns the details of the record at `location`. If the location is in a batch but in none of
/// its decodable records, the first record is used. Returns `None` if there is no such record.
fn record_details(
    segment: &SegmentFile<'_>,
    location: &Location,
) -> Result<Option<MessageDetails>, ReadError> {
    let mut batches = segment.batches(0);
    let Some(batch) = advance_to_byte(segment, &mut batches, location.offset)? else {
        return Ok(None);
    };
    let records = records_with_locations(&mut batches, &batch, segment.path)?;
    // Compressed records share their bytes, so only the inner index tells them apart.
    let selected = records.iter().find(|(_, candidate)| match location.inner {
        Some(_) => candidate.inner == location.inner,
        None => candidate.offset.saturating_add(candidate.length) > location.offset,
    });
    let Some((record, record_location)) = selected.or(records.first()) else {
        return Ok(None);
    };
    let mut fields = fields_of_record(segment.path, &batch, record, record_location);
    if let Some(batch_bytes) = none_if_thrown(batches.bytes(&batch))? {
        append_batch_header(&mut fields, batch_bytes, batch.position);
    }
    Ok(Some(MessageDetails {
        heading: Some(format!("{} #{}", segment.path.parent(), record.offset)),
        fields,
        properties: headers_as_text(record),
        more_properties: 0,
        parts: vec![
            key_or_value_for_display("key", record.key.as_deref()),
            key_or_value_for_display("value", record.value.as_deref()),
        ],
        compressed: false,
    }))
}

/// Reads up to the batch that contains the byte at `position`. Returns `None` if no batch does.
fn advance_to_byte(
    segment: &SegmentFile<'_>,
    batches: &mut BatchReader<'_>,
    position: u64,
) -> Result<Option<LocatedBatchHeader>, ReadError> {
    let mut finder = segment.intact_batch_finder();
    loop {
        match segment.next_item(batches, &mut finder)? {
            SegmentItem::Batch(batch) if batch.end() <= position => {}
            SegmentItem::Gap(_) if batches.position() <= position => {}
            SegmentItem::Batch(batch) => return Ok(Some(batch)),
            SegmentItem::Gap(_) | SegmentItem::End => return Ok(None),
        }
    }
}

/// Appends the header fields of the batch at `position`, each with the prefix `batch.`.
fn append_batch_header(fields: &mut FieldTree, batch_bytes: &[u8], position: u64) {
    let header = inspect::header_fields(batch_bytes, position).tree;
    fields
        .rows
        .extend(header.rows.into_iter().map(|row| FieldRow {
            name: format!("batch.{}", row.name),
            ..row
        }));
    fields.stopped = header.stopped;
}

fn headers_as_text(record: &Record) -> Vec<(String, String)> {
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    let headers = record.headers.iter().map(|(name, value)| {
        let value = value.as_deref().map_or_else(|| "null".to_owned(), text);
        (text(name), value)
    });
    headers.collect()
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

/// Returns the record's own fields, its decoded contents if it is an internal record, and the
/// position of its batch. A negative timestamp or sequence means none, and is left out.
fn fields_of_record(
    path: &StorePath,
    batch: &LocatedBatchHeader,
    record: &Record,
    location: &Location,
) -> FieldTree {
    let mut tree = FieldTree::new("record", location.offset);
    let mut put = |name: &str, value: Value| {
        tree.rows.push(FieldRow {
            name: name.to_owned(),
            start: location.offset,
            len: location.length,
            value,
        });
    };
    let size_or_null = |bytes: Option<&[u8]>| match bytes {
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
    put("key", size_or_null(record.key.as_deref()));
    put("value", size_or_null(record.value.as_deref()));
    if !record.headers.is_empty() {
        put("headers", Value::Int(long_len(record.headers.len())));
    }
    let internal_record = InternalRecordKind::from_batch(path, batch)
        .and_then(|record_kind| record_kind.decode(record));
    if let Some((kind, fields)) = internal_record {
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
    use crate::format::batch;
    use std::rc::Rc;

    #[test]
    fn binary_data_is_shown_in_hex() {
        assert_eq!(key_or_value_preview(b"key-1").text, "key-1");
        assert_eq!(key_or_value_preview(&[0, 0, 0, 42]).text, "0x0000002a");
        let binary = key_or_value_preview(&[0xff; 30]).shown();
        assert_eq!(binary, format!("0x{}…", "ff".repeat(24)));
        assert_eq!(key_or_value_preview(&[0xff]).shown(), "0xff");
        assert_eq!(key_as_text(&[0xff; 30]), format!("0x{}", "ff".repeat(30)));
        let long = "é".repeat(100);
        let cut = key_or_value_preview(long.as_bytes());
        assert_eq!((cut.text.chars().count(), cut.bytes), (80, 200));
        let odd = format!("a{}", "é".repeat(100));
        assert_eq!(
            key_or_value_preview(odd.as_bytes()).text.chars().count(),
            80
        );
    }

    /// Builds a batch without records that takes 100 offsets from `base`.
    fn batch_at(base: i64) -> Vec<u8> {
        let mut bytes = vec![0; batch::HEADER];
        bytes[..8].copy_from_slice(&base.to_be_bytes());
        (bytes[11], bytes[16], bytes[26]) = (batch::HEADER as u8 - 12, 2, 99);
        let crc = batch::computed_crc(&bytes);
        bytes[17..21].copy_from_slice(&crc.to_be_bytes());
        bytes
    }

    #[test]
    fn a_search_skips_other_partitions_and_undamaged_segments_with_other_offsets() {
        let filter = Filter {
            queue: Some(1..=1),
            queue_offset: Some(100..=200),
            ..Filter::default()
        };
        for (partition, base, is_damaged, is_searched) in [
            (0, 100, true, false),
            (1, 0, false, false),
            (1, 0, true, true),
            (1, 1, false, true),
            (1, 200, false, true),
            (1, 201, false, false),
        ] {
            let mut bytes = batch_at(base);
            bytes[30] ^= u8::from(is_damaged);
            let path = format!("orders-{partition}/{base:020}.log");
            let mut store = Store::new("data");
            store.insert(StorePath::new(&path), Rc::new(bytes));
            let segments = list_segment_files(&store, &RecoveryOptions::default());
            let found = may_have_matches(&store, &filter, &segments[0]).unwrap();
            assert_eq!(found, is_searched, "{path}");
        }
    }
}
