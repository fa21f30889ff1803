//! Decodes the fields at a location in a log directory, and lists the batches around it, without
//! simulating a startup.
//!
//! [`super::dump`] and [`super::records`] cover all batches and records of a directory.

use super::anchor::indexed_batch_start;
use super::record_fields::{self, InternalRecordKind};
use crate::broker::{LogRecordSpan as Seen, RecordKind};
use crate::decode::num::{long_len, long_of, pos_of, u64_of, usize_of};
use crate::decode::{Cursor, FieldTree, Value};
use crate::kafka::format::batch::{self, BatchHeader};
use crate::kafka::format::layout;
use crate::kafka::format::legacy::{self, LegacyMessage};
use crate::kafka::format::{index, snapshot};
use crate::kafka::startup::BrokerException;
use crate::kafka::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::recovery::replay::map::MapFile;
use crate::recovery::{Location, Outcome};
use crate::store::find::end_of_data;
use crate::store::{ReadAt, ReadError, Store, StorePath};

/// Decodes the batch, index entry, producer snapshot or text file at a location.
pub fn fields(store: &Store, place: &Location) -> Result<FieldTree, ReadError> {
    let path = &place.file;
    let Some(file) = store.get(path) else {
        return Ok(FieldTree::new("no such file", 0));
    };
    let name = path.name();
    let plain = [layout::DELETED, layout::CLEANED, layout::SWAP]
        .iter()
        .find_map(|suffix| name.strip_suffix(suffix))
        .unwrap_or(name);
    if plain.ends_with(layout::LOG) || layout::parse_raft_snapshot_name(name).is_some() {
        let from = indexed_batch_start(store, path, place.offset)?;
        return batch_fields(&**file, path, from, place.offset);
    }
    let entries = [
        (layout::TIME_INDEX, "time index entry", index::TIME_ENTRY),
        (layout::TXN_INDEX, "aborted transaction", index::ABORTED_TXN),
        (layout::INDEX, "offset index entry", index::OFFSET_ENTRY),
    ];
    for (extension, title, size) in entries {
        if plain.ends_with(extension) {
            let at = place
                .offset
                .saturating_sub(place.offset.checked_rem(size).unwrap_or(0));
            return decode_index_entry_fields(&**file, title, extension, at, size);
        }
    }
    if plain.ends_with(layout::SNAPSHOT) {
        let bytes = crate::kafka::startup::batches::read_small_file(&**file)?;
        let mut tree = FieldTree::new("producer snapshot", 0);
        let read = snapshot::read_fields(&mut Cursor::whole(&bytes), &mut tree);
        if let (Err(snapshot::SnapshotError::Crc { stored, computed }), true) =
            (snapshot::read(&bytes), read.is_ok())
        {
            tree.set("crc", Value::Differs { stored, computed });
        }
        if read.is_err() {
            tree.stopped = Some("the file ends here".to_owned());
        }
        return Ok(tree);
    }
    text_lines_as_fields(&**file)
}

fn batch_fields(
    file: &dyn ReadAt,
    path: &StorePath,
    from: u64,
    offset: u64,
) -> Result<FieldTree, ReadError> {
    let (batch, at) = batch_containing_byte(file, path, from, offset)?;
    let left = file.size().saturating_sub(at);
    let size = batch.as_ref().map_or(left.min(4096), |batch| batch.size);
    let mut bytes = vec![0; usize_of(size.min(left))];
    file.read_exact_at(at, &mut bytes)?;
    let (mut tree, is_complete) = header_fields(&bytes, at);
    if !is_complete || batch.is_none() {
        tree.stopped = Some("incomplete batch".to_owned());
        return Ok(tree);
    }
    if let Some(batch) = batch
        && let Some(record_kind) = InternalRecordKind::from_batch(path, &batch)
    {
        let mut batches = BatchReader::new(file, path, at, file.size());
        record_fields::append_internal_records(&mut tree, &mut batches, &batch, record_kind)?;
    }
    Ok(tree)
}

/// Decodes the header of a batch or legacy message and verifies its checksum. The flag is true if
/// the batch is complete.
pub(crate) fn header_fields(bytes: &[u8], at: u64) -> (FieldTree, bool) {
    let is_v2 = bytes.get(16).is_some_and(|magic| (2..=127).contains(magic));
    let mut tree = FieldTree::new(if is_v2 { "record batch" } else { "message" }, at);
    let header = BatchHeader::new(bytes);
    let is_complete = if is_v2 {
        header.visit_fields(&mut tree).is_ok()
    } else {
        legacy::read_fields(&mut Cursor::whole(bytes), &mut tree).is_ok()
    };
    let claimed = header.length().map(i64::from).unwrap_or(-1);
    let is_torn = claimed.saturating_add(long_of(batch::LOG_OVERHEAD)) > long_len(bytes.len());
    // The checksum of a torn batch cannot match, so verifying it would say nothing about the
    // remaining bytes.
    if !is_complete || is_torn {
        return (tree, false);
    }
    let (stored, computed) = if is_v2 {
        let records = u64_of(bytes.len()).saturating_sub(batch::HEADER_U64);
        tree.rows.push(crate::decode::FieldRow {
            name: "records".to_owned(),
            start: at.saturating_add(batch::HEADER_U64),
            len: records,
            value: Value::Bytes(records),
        });
        (header.crc().unwrap_or(0), batch::computed_crc(bytes))
    } else {
        let message = LegacyMessage::new(bytes.get(12..).unwrap_or(&[]));
        (message.crc().unwrap_or(0), message.computed_crc())
    };
    if stored != computed {
        tree.set("crc", Value::Differs { stored, computed });
    }
    (tree, true)
}

/// Returns the batch that contains byte `offset` and its position, reading forward from `from`. If
/// reading stops earlier, returns no batch and the position at which it stopped.
fn batch_containing_byte(
    file: &dyn ReadAt,
    path: &StorePath,
    from: u64,
    offset: u64,
) -> Result<(Option<LocatedBatchHeader>, u64), ReadError> {
    let mut batches = BatchReader::new(file, path, from, file.size());
    loop {
        match batches.next() {
            Ok(Some(batch)) if batch.end() > offset => {
                let at = batch.position;
                return Ok((Some(batch), at));
            }
            Ok(Some(_)) => {}
            Err(BrokerException::Read(error)) => return Err(error),
            Ok(None) | Err(_) => return Ok((None, batches.position().min(offset))),
        }
    }
}

fn decode_index_entry_fields(
    file: &dyn ReadAt,
    title: &str,
    extension: &str,
    at: u64,
    size: u64,
) -> Result<FieldTree, ReadError> {
    let mut tree = FieldTree::new(title, at);
    let left = file.size().saturating_sub(at).min(size);
    let mut bytes = vec![0; usize_of(left)];
    file.read_exact_at(at, &mut bytes)?;
    let mut cursor = Cursor::whole(&bytes);
    let read = match extension {
        layout::TIME_INDEX => index::time_entry(&mut cursor, &mut tree),
        layout::TXN_INDEX => index::aborted_txn(&mut cursor, &mut tree).map(|_| ()),
        _ => index::offset_entry(&mut cursor, &mut tree),
    };
    if read.is_err() {
        tree.stopped = Some("the file ends here".to_owned());
    }
    Ok(tree)
}

/// Returns the lines of a text file as fields.
fn text_lines_as_fields(file: &dyn ReadAt) -> Result<FieldTree, ReadError> {
    let mut bytes = vec![0; usize_of(file.size().min(64 << 10))];
    file.read_exact_at(0, &mut bytes)?;
    let mut tree = FieldTree::new("text", 0);
    let mut at = 0u64;
    for (no, line) in bytes.split_inclusive(|byte| *byte == b'\n').enumerate() {
        let len = u64_of(line.len());
        let text = String::from_utf8_lossy(line).trim_end().to_owned();
        tree.rows.push(crate::decode::FieldRow {
            name: format!("line {}", no.saturating_add(1)),
            start: at,
            len,
            value: Value::Text(text),
        });
        at = at.saturating_add(len);
    }
    Ok(tree)
}

/// Returns the batches within `bytes` of `around`, which is a byte position in the concatenation of
/// all segment files.
pub fn records(
    store: &Store,
    outcome: &Outcome,
    around: i64,
    bytes: u64,
) -> Result<Vec<Seen>, ReadError> {
    let reach = long_of(bytes);
    let (from, to) = (around.saturating_sub(reach), around.saturating_add(reach));
    let mut seen = Vec::new();
    for on_map in &outcome.map.files {
        let end = on_map.start.saturating_add(long_of(on_map.size));
        if on_map.lane != 0 || end < from || on_map.start > to {
            continue;
        }
        let Some(file) = store.get(&on_map.path) else {
            continue;
        };
        let low = pos_of(from.saturating_sub(on_map.start));
        let high = pos_of(to.saturating_sub(on_map.start)).min(file.size());
        let mut batches = BatchReader::new(
            &**file,
            &on_map.path,
            indexed_batch_start(store, &on_map.path, low)?,
            file.size(),
        );
        collect_batches_in_byte_range(&mut batches, on_map, &**file, (low, high), &mut seen)?;
    }
    Ok(seen)
}

fn collect_batches_in_byte_range(
    batches: &mut BatchReader<'_>,
    on_map: &MapFile,
    file: &dyn ReadAt,
    (low, high): (u64, u64),
    seen: &mut Vec<Seen>,
) -> Result<(), ReadError> {
    let path = &on_map.path;
    let start = on_map.start;
    let mut push = |at: u64, length: u64, kind, label: String| {
        seen.push(Seen {
            place: Location::before(path, at, length),
            log_offset: start.saturating_add(long_of(at)),
            kind,
            label,
        });
    };
    loop {
        let at = batches.position();
        if at > high {
            return Ok(());
        }
        match batches.next() {
            Ok(Some(batch)) if batch.end() <= low => {}
            Ok(Some(batch)) => {
                let kind = match batches.ensure_valid(&batch) {
                    Ok(()) => RecordKind::Message,
                    Err(BrokerException::Read(error)) => return Err(error),
                    Err(_) => RecordKind::Bad,
                };
                let last = batch.last_offset(path).unwrap_or(batch.offset);
                let label = if last == batch.offset {
                    format!("{} #{last}", path.parent())
                } else {
                    format!("{} #{}–{last}", path.parent(), batch.offset)
                };
                push(at, batch.size, kind, label);
            }
            Err(BrokerException::Read(error)) => return Err(error),
            ended => {
                let left = file.size().saturating_sub(at);
                if left > 0 {
                    let kind = match ended {
                        _ if end_of_data(file, at)? == at => RecordKind::Zeros,
                        Ok(_) => RecordKind::Torn,
                        Err(_) => RecordKind::Unknown,
                    };
                    push(at, left, kind, String::new());
                }
                return Ok(());
            }
        }
    }
}
