//! Reads the commit log from any offset, with the walker that finds the losses and the export.

use crate::contents::inspect::nearest_message_start;
use crate::format::{layout, message};
use crate::records::{self, Record, ScanItem};
use storescope_bytes::decode::java;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_model::contents::log_records::{LogPoint, LogRecord, MessageIdentity};
use storescope_model::result::losses::Slot;

/// See [`storescope_model::broker::salvage::Salvager::read_log`].
pub(super) fn read_log(
    store: &Store,
    from: &LogPoint,
    visit: &mut dyn FnMut(LogRecord) -> bool,
) -> Result<(), ReadError> {
    let offset = match from {
        LogPoint::Offset(offset) => *offset,
        LogPoint::Byte(place) => java::parse_long(place.file.name())
            .map_or(0, |start| start.saturating_add_unsigned(place.offset)),
    };
    let dir = layout::log_dir(store);
    for entry in store.list(&dir).unwrap_or_default() {
        let path = dir.join(&entry.name);
        let (Some(start), Some(file)) = (java::parse_long(&entry.name), store.get(&path)) else {
            continue;
        };
        let position = pos_of(offset.saturating_sub(start).max(0));
        if position < file.size()
            && !read_file(&**file, &path, start, position, visit)
                .map_err(|error| error.in_file(path.as_str()))?
        {
            break;
        }
    }
    Ok(())
}

/// Reads the file at the log offset `start`, from the last record that begins by `position`.
/// Returns false if `visit` does.
fn read_file(
    file: &dyn ReadAt,
    path: &StorePath,
    start: i64,
    position: u64,
    visit: &mut dyn FnMut(LogRecord) -> bool,
) -> Result<bool, ReadError> {
    let data_end = end_of_data(file, 0)?;
    let first = nearest_message_start(file, start, position.min(data_end))?.unwrap_or(0);
    records::scan_part(file, path, start, first..data_end, &mut |item| match item {
        ScanItem::Record(record) => visit(describe(&record)),
        ScanItem::Corrupt(range) => {
            let length = range.end.abs_diff(range.start);
            let place = Location::before(path, range.start.abs_diff(start), length);
            visit(LogRecord::damaged(range.start, range.end, Some(place)))
        }
        ScanItem::Run { .. } => true,
    })
}

fn describe(record: &Record<'_>) -> LogRecord {
    let place = record.place.clone();
    if message::is_repair_filler(record.stored.sys_flag) {
        return LogRecord::intact(record.offset, record.end(), place);
    }
    if !record.is_intact() {
        return LogRecord::damaged(record.offset, record.end(), Some(place));
    }
    let text = |bytes| message::decode_text(bytes).into_owned();
    let property = |name| message::property_value(record.properties, name);
    let key = property("KEYS").filter(|keys| !keys.is_empty());
    LogRecord {
        message: record.topic.map(|topic| MessageIdentity {
            topic: text(topic),
            slot: Slot::Queue {
                queue_id: record.stored.queue_id,
                queue_offset: record.stored.queue_offset,
            },
            is_indexed: key.or_else(|| property("UNIQ_KEY")).is_some(),
            key: key.map(text),
        }),
        time_ms: record.store_timestamp.filter(|time| *time > 0),
        ..LogRecord::intact(record.offset, record.end(), place)
    }
}
