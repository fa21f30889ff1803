//! Exports every batch and record of a log directory, as JSON lines in the format of the real
//! brokers' dumps or as raw bytes.
//!
//! [`super::records`] presents the same records as table rows.

use super::walk::{
    SegmentFile, legacy_message, list_segment_files, next_batch_ignoring_size_limit, none_if_thrown,
};
use crate::format::batch;
use crate::format::compression::Codec;
use crate::format::record::{DecodedRecords, Record};
use crate::startup::BrokerException;
use crate::startup::batches::{BatchReader, LocatedBatchHeader};
use serde_json::{Map, Value as Json, json};
use storescope_bytes::decode::java;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::RecoveryOptions;
use storescope_model::ids::dump_markers;

/// Passes one JSON object to `line` for every segment, batch and record. The format matches the
/// test dumps taken from real brokers.
pub fn dump(
    store: &Store,
    options: &RecoveryOptions,
    mut line: impl FnMut(Json),
) -> Result<(), ReadError> {
    for segment in segments_sorted_by_partition(store, options) {
        let size = segment.file.size();
        line(json!({"t": dump_markers::LOG, "file": segment.path.as_str(), "size": size}));
        dump_segment(segment.batches(0), size, &mut line)?;
    }
    Ok(())
}

/// Passes the partition, base offset and bytes of every batch to `visit`. The rest of a segment is
/// skipped after an unreadable batch.
pub fn each_batch(
    store: &Store,
    options: &RecoveryOptions,
    visit: &mut dyn FnMut(&str, i64, &[u8]),
) -> Result<(), ReadError> {
    for segment in segments_sorted_by_partition(store, options) {
        let partition = segment.path.parent();
        let mut batches = segment.batches(0);
        loop {
            let read = batches.next().and_then(|batch| {
                let Some(batch) = batch else { return Ok(false) };
                let offset = batches.base_offset(&batch)?;
                visit(partition.as_str(), offset, batches.bytes(&batch)?);
                Ok(true)
            });
            match read {
                Ok(true) => {}
                Err(BrokerException::Read(error)) => return Err(error),
                Ok(false) | Err(_) => break,
            }
        }
    }
    Ok(())
}

/// Returns the segments sorted by partition folder and file name, which is the order of the test
/// dumps taken from real brokers.
fn segments_sorted_by_partition<'s>(
    store: &'s Store,
    options: &RecoveryOptions,
) -> Vec<SegmentFile<'s>> {
    let mut segments = list_segment_files(store, options);
    segments.sort_by_cached_key(|segment| (segment.path.parent(), segment.path));
    segments
}

/// Writes the lines of each batch, then one that says where and why reading stopped. A batch
/// that cannot be decoded does not stop the dump.
fn dump_segment(
    mut batches: BatchReader<'_>,
    size: u64,
    emit_line: &mut impl FnMut(Json),
) -> Result<(), ReadError> {
    let mut position = 0;
    let stop_reason = loop {
        match next_batch_ignoring_size_limit(&mut batches) {
            Ok(Some(batch)) => {
                position = batch.end();
                none_if_thrown(dump_batch(&mut batches, &batch, emit_line))?;
            }
            Ok(None) => break None,
            Err(BrokerException::Read(error)) => return Err(error),
            Err(BrokerException::Corrupt(failure)) => break Some(failure.rule.id),
            Err(_) => break Some("exception"),
        }
    };
    let mut end =
        json!({"t": dump_markers::END, "pos": position, "left": size.saturating_sub(position)});
    if let (Some(reason), Json::Object(members)) = (stop_reason, &mut end) {
        members.insert("error".to_owned(), reason.into());
    }
    emit_line(end);
    Ok(())
}

/// Emits one line for the header of a batch and one for each record, followed by the decode error
/// if there is one.
fn dump_batch(
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
    emit_line: &mut impl FnMut(Json),
) -> Result<(), BrokerException> {
    emit_line(batch_json(batches, batch)?);
    let DecodedRecords { records, fault } = batches.records(batch)?;
    for record in &records {
        emit_line(record_json(record));
    }
    if let Some(fault) = fault {
        emit_line(json!({"t": "error", "error": format!("{fault:?}")}));
    }
    Ok(())
}

/// Returns the header fields of a batch. At the first one for which Kafka would throw, it adds an
/// `error` member and leaves out the rest.
fn batch_json(
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
) -> Result<Json, BrokerException> {
    let mut members = Map::new();
    let mut put = |key: &str, value: Json| {
        members.insert(key.to_owned(), value);
    };
    put("t", "batch".into());
    put("pos", batch.position.into());
    put("size", batch.size.into());
    put("magic", batch.magic.into());
    let is_legacy_release = batches.is_legacy();
    // Releases before 0.11 have no base offset field, so the stored offset is used. Decompressing
    // the message to find its first offset could throw, and the other fields would then not be
    // dumped.
    let base_offset = if is_legacy_release {
        Some(batch.offset)
    } else if batches.is_base_offset_over_budget(batch) {
        None
    } else {
        none_if_thrown(batches.base_offset(batch))?
    };
    let has_unknown_codec = batches.has_unknown_zstd(batch);
    let bytes = batches.bytes(batch)?;
    let emitted = base_offset.and_then(|base_offset| {
        put("base", base_offset.into());
        if batch.is_v2() {
            emit_v2_batch_fields(batch, bytes, has_unknown_codec, &mut put)
        } else {
            emit_legacy_message_fields(batch, bytes, is_legacy_release, &mut put)
        }
    });
    if emitted.is_none() {
        put("error", "exception".into());
    }
    Ok(Json::Object(members))
}

fn timestamp_type_name(attributes: i16) -> &'static str {
    if attributes & batch::LOG_APPEND_TIME != 0 {
        "LOG_APPEND_TIME"
    } else {
        "CREATE_TIME"
    }
}

/// Passes the header fields of a v2 batch to `put`. Stops and returns `None` at the first field for
/// which Kafka would throw. `has_unknown_codec` is true for zstd in a release that predates it.
fn emit_v2_batch_fields(
    batch: &LocatedBatchHeader,
    bytes: &[u8],
    has_unknown_codec: bool,
    put: &mut impl FnMut(&str, Json),
) -> Option<()> {
    let header = &batch.header;
    if !header.is_complete() {
        return None;
    }
    let delta = i64::from(header.last_offset_delta().ok()?);
    put("last", batch.offset.wrapping_add(delta).into());
    let crc = header.crc().ok()?;
    put("crc", crc.into());
    let is_valid = batch.size >= batch::HEADER_U64 && batch::computed_crc(bytes) == crc;
    put("valid", is_valid.into());
    // Kafka reads the remaining fields from an in-memory copy of the batch, so they cannot come
    // from bytes after the batch's end.
    let in_memory = header.limited_to(batch.size);
    let attributes = in_memory.attributes().ok()?;
    if has_unknown_codec {
        return None;
    }
    let codec = Codec::from_id(i64::from(attributes & batch::CODEC_MASK))?;
    put("codec", codec.name().into());
    put("tsType", timestamp_type_name(attributes).into());
    put("maxTs", in_memory.max_timestamp().ok()?.into());
    put("count", in_memory.count().ok()?.into());
    put("pid", in_memory.producer_id().ok()?.into());
    put("epoch", in_memory.producer_epoch().ok()?.into());
    put("seq", in_memory.base_sequence().ok()?.into());
    put("lastSeq", in_memory.last_sequence().ok()?.into());
    put("leaderEpoch", in_memory.leader_epoch().ok()?.into());
    put("txn", (attributes & batch::TRANSACTIONAL != 0).into());
    put("control", (attributes & batch::CONTROL != 0).into());
    if attributes & batch::DELETE_HORIZON != 0 {
        // With this flag, the base timestamp field holds the delete horizon.
        put("deleteHorizon", in_memory.base_timestamp().ok()?.into());
    }
    Some(())
}

/// Emits the fields of a v0 or v1 message. `is_legacy_release` is true for a release before 0.11,
/// which does not know zstd. Stops and returns `None` at the first field for which Kafka would
/// throw.
fn emit_legacy_message_fields(
    batch: &LocatedBatchHeader,
    bytes: &[u8],
    is_legacy_release: bool,
    put: &mut impl FnMut(&str, Json),
) -> Option<()> {
    let message = legacy_message(bytes);
    put("last", batch.offset.into());
    put("crc", message.crc()?.into());
    put("valid", message.is_valid().into());
    let codec = message.codec()?;
    if is_legacy_release && codec == Codec::Zstd {
        return None;
    }
    put("codec", codec.name().into());
    let attributes = message.attributes()?;
    let timestamp_type = match message.magic()? {
        0 => "NO_TIMESTAMP_TYPE",
        _ => timestamp_type_name(attributes.into()),
    };
    put("tsType", timestamp_type.into());
    put("maxTs", message.timestamp()?.into());
    Some(())
}

fn size_and_crc(bytes: Option<&[u8]>) -> Json {
    match bytes {
        Some(bytes) => json!([bytes.len(), crc32fast::hash(bytes)]),
        None => Json::Null,
    }
}

fn record_json(record: &Record) -> Json {
    let mut line = json!({
        "t": "rec",
        "off": record.offset,
        "ts": record.timestamp,
        "key": size_and_crc(record.key.as_deref()),
        "val": size_and_crc(record.value.as_deref()),
    });
    if let Json::Object(members) = &mut line {
        if !record.headers.is_empty() {
            let headers: Vec<Json> = record
                .headers
                .iter()
                .map(|(name, value)| json!([java::string(name), size_and_crc(value.as_deref())]))
                .collect();
            members.insert("hdr".to_owned(), headers.into());
        }
        if record.sequence >= 0 {
            members.insert("seq".to_owned(), record.sequence.into());
        }
    }
    line
}
