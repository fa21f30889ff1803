//! Decodes parts of a store for display, without recovering it: the fields of one record, or the
//! records around a log offset.

use crate::broker::{LogRecordSpan, RecordKind};
use crate::decode::crc::rocketmq_crc32;
use crate::decode::num::{long_of, pos_of, u32_bits, u64_of, usize_of};
use crate::decode::{Cursor, FieldTree, Value, java};
use crate::recovery::Location;
use crate::recovery::result::outcome::Outcome;
use crate::rocketmq::format::auxiliary::AuxiliaryStore;
use crate::rocketmq::format::layout::{self, FileRole, Layout};
use crate::rocketmq::format::message;
use crate::rocketmq::format::{batch_queue, dledger, queue_ext, timer};
use crate::rocketmq::format::{checkpoint, consume_queue, index_file};
use crate::rocketmq::options::{self, Settings};
use crate::rocketmq::startup::record::check_message::{NeedMore, RecordCheckResult, check_message};
use crate::rocketmq::startup::record::summary::integrity_options;
use crate::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};

/// The maximum number of bytes of one record that are decoded for display.
const MAX_DECODED_BYTES: usize = 32 << 20;

/// Decodes the fields of the record, entry or header at a location.
pub fn fields(
    store: &Store,
    place: &Location,
    settings: &Settings,
) -> Result<FieldTree, ReadError> {
    let Some(file) = store.get(&place.file) else {
        let mut tree = FieldTree::new("", place.offset);
        tree.stopped = Some("there is no such file".to_owned());
        return Ok(tree);
    };
    let layout = Layout::of(store);
    match layout.role(&place.file) {
        FileRole::CommitLog { .. } if place.file.parent() != layout::commit_log_dir() => {
            decode_auxiliary_file_record(
                &**file,
                AuxiliaryStore::DLedger,
                &place.file,
                place.offset,
            )
        }
        FileRole::CommitLog { start } => message_fields(&**file, start.unwrap_or(0), place.offset),
        FileRole::Queue { .. } => queue_entry_fields(&**file, place.offset),
        FileRole::Index => index_fields(&**file, place.offset, settings),
        FileRole::Checkpoint => decode_fields(&**file, 0, 48, "checkpoint", |cursor, tree| {
            checkpoint::parse_checkpoint(cursor, tree).is_ok()
        }),
        FileRole::Beside(kind) => {
            decode_auxiliary_file_record(&**file, kind, &place.file, place.offset)
        }
        _ => Ok(FieldTree::new("", place.offset)),
    }
}

/// Decodes the record at a position of an auxiliary file, such as a batch queue or a timer file.
fn decode_auxiliary_file_record(
    file: &dyn ReadAt,
    kind: AuxiliaryStore,
    path: &StorePath,
    at: u64,
) -> Result<FieldTree, ReadError> {
    let in_rows_of = |len: u64| at.saturating_sub(at.checked_rem(len).unwrap_or(0));
    match kind {
        AuxiliaryStore::BatchQueue => {
            let start = in_rows_of(u64_of(batch_queue::UNIT));
            decode_fields(
                file,
                start,
                batch_queue::UNIT,
                "batch unit",
                |cursor, tree| batch_queue::parse_batch_queue_entry(cursor, tree).is_ok(),
            )
        }
        AuxiliaryStore::QueueExtension => {
            let size = |cursor: &mut Cursor<'_>| {
                let unit = queue_ext::parse_extension_entry(cursor, &mut ()).ok()?;
                u64::try_from(unit.size).ok().filter(|size| *size > 0)
            };
            let start = find_record_start(file, at, queue_ext::HEADER, size)?;
            decode_fields(
                file,
                start,
                queue_ext::HEADER,
                "extension unit",
                |cursor, tree| queue_ext::parse_extension_entry(cursor, tree).is_ok(),
            )
        }
        AuxiliaryStore::DLedger if path.as_str().contains("/data/") => {
            let size = |cursor: &mut Cursor<'_>| {
                let entry = dledger::parse_entry_header(cursor, &mut ()).ok()?;
                entry.total_size()
            };
            let start = find_record_start(file, at, dledger::HEADER, size)?;
            dledger_fields(file, start)
        }
        AuxiliaryStore::TimerWheel => {
            let start = in_rows_of(timer::SLOT);
            decode_fields(
                file,
                start,
                usize_of(timer::SLOT),
                "timer slot",
                |cursor, tree| timer::parse_slot(cursor, tree).is_ok(),
            )
        }
        AuxiliaryStore::TimerLog => {
            let start = in_rows_of(timer::LOG_RECORD);
            decode_fields(
                file,
                start,
                usize_of(timer::LOG_RECORD),
                "timer record",
                |cursor, tree| timer::parse_log_record(cursor, tree).is_ok(),
            )
        }
        AuxiliaryStore::TimerCheckpoint => {
            decode_fields(file, 0, 32, "timer checkpoint", |cursor, tree| {
                timer::parse_checkpoint(cursor, tree).is_ok()
            })
        }
        AuxiliaryStore::LogElsewhere => {
            message_fields(file, java::parse_long(path.name()).unwrap_or(0), at)
        }
        _ => Ok(FieldTree::new("", at)),
    }
}

/// Decodes a DLedger entry and the message in its body.
fn dledger_fields(file: &dyn ReadAt, start: u64) -> Result<FieldTree, ReadError> {
    let mut window = ReadWindow::for_point_reads(file);
    let head = window.bytes_at(start, dledger::HEADER)?;
    let size = dledger::parse_entry_header(&mut Cursor::whole(head), &mut ())
        .ok()
        .and_then(dledger::EntryHeader::total_size)
        .map_or(dledger::HEADER, usize_of)
        .min(MAX_DECODED_BYTES);
    decode_fields(file, start, size, "DLedger entry", |cursor, tree| {
        let is_complete = dledger::parse_entry_header(cursor, tree).is_ok();
        // Ignore a failure to decode the message, because the leader's control entries hold none.
        let title = tree.title.clone();
        let _ = read_message(cursor, tree);
        tree.title = title;
        is_complete
    })
}

/// Scans from the front of a file to the start of the record that contains the position `at`.
/// Returns `at` if the scan ends earlier.
fn find_record_start(
    file: &dyn ReadAt,
    at: u64,
    head: usize,
    size: impl Fn(&mut Cursor<'_>) -> Option<u64>,
) -> Result<u64, ReadError> {
    let mut window = ReadWindow::scan(file);
    let mut start = 0u64;
    while start < at {
        let bytes = window.bytes_at(start, head)?;
        let Some(size) = size(&mut Cursor::whole(bytes)) else {
            return Ok(at);
        };
        let end = start.saturating_add(size.max(1));
        if at < end {
            break;
        }
        start = end;
    }
    Ok(start)
}

fn decode_fields(
    file: &dyn ReadAt,
    start: u64,
    len: usize,
    title: &str,
    read: impl FnOnce(&mut Cursor<'_>, &mut FieldTree) -> bool,
) -> Result<FieldTree, ReadError> {
    let mut window = ReadWindow::for_point_reads(file);
    let left = file.size().saturating_sub(start);
    let bytes = window.bytes_at(start, len)?;
    let mut tree = FieldTree::new(title, start);
    let is_complete = read(&mut Cursor::new(bytes, left), &mut tree);
    if !is_complete {
        tree.stopped = Some(format!("the file ends at {}", file.size()));
    }
    Ok(tree)
}

/// Decodes the message that contains the position `at`, which may be inside one of its fields.
fn message_fields(file: &dyn ReadAt, base: i64, at: u64) -> Result<FieldTree, ReadError> {
    let start = find_message_start(file, base, at)?;
    let size = file.size();
    let left = size.saturating_sub(start);
    let mut want = 4096;
    loop {
        let mut window = ReadWindow::for_point_reads(file);
        let bytes = window.bytes_at(start, want)?;
        let mut cursor = Cursor::new(bytes, left);
        let mut tree = FieldTree::new("message", start);
        match read_message(&mut cursor, &mut tree) {
            Ok(()) => return Ok(tree),
            Err(message::RecordParseError::Stop(crate::decode::CursorError::NeedMore {
                bytes,
            })) if bytes <= MAX_DECODED_BYTES => want = bytes,
            Err(broken) => {
                tree.stopped = Some(match broken {
                    message::RecordParseError::Stop(crate::decode::CursorError::NeedMore {
                        bytes,
                    }) => {
                        format!("the record needs {bytes} bytes, which is too many to show")
                    }
                    message::RecordParseError::Stop(crate::decode::CursorError::Underflow {
                        need,
                        left,
                    }) => {
                        format!("{need} bytes needed, {left} left in the file")
                    }
                    message::RecordParseError::Part { name, len, .. } => {
                        format!("{name} of length {len}")
                    }
                });
                return Ok(tree);
            }
        }
    }
}

fn read_message(
    cursor: &mut Cursor<'_>,
    tree: &mut FieldTree,
) -> Result<(), message::RecordParseError> {
    let frame = message::parse_size_and_magic(cursor, tree)?;
    if frame.magic == message::BLANK_MAGIC {
        "blank".clone_into(&mut tree.title);
        return Ok(());
    }
    let Some(version) = message::MessageVersion::from_magic(frame.magic) else {
        String::clear(&mut tree.title);
        return Ok(());
    };
    let head = message::parse_header_and_body(cursor, None, true, tree)?;
    let computed = rocketmq_crc32(head.body);
    let stored = u32_bits(head.body_crc);
    if head.body_len > 0 && computed != stored {
        tree.set("bodyCRC", Value::Differs { stored, computed });
    }
    message::parse_topic_and_properties(cursor, version, None, tree)?;
    Ok(())
}

/// Returns the start of the record that contains the position `at`, or `at` itself if the scan
/// fails earlier. The scan begins at a nearby message if possible, and otherwise at the front of
/// the file. `base` is the log offset of the file.
fn find_message_start(file: &dyn ReadAt, base: i64, at: u64) -> Result<u64, ReadError> {
    let mut start = nearest_message_start(file, base, at)?.unwrap_or(0);
    let mut window = if start == 0 {
        ReadWindow::scan(file)
    } else {
        ReadWindow::for_point_reads(file)
    };
    loop {
        let bytes = window.bytes_at(start, dledger::HEADER)?;
        if dledger::parse_valid_entry_header(bytes).is_some() {
            start = start.saturating_add(dledger::BODY_AT);
            continue;
        }
        let Ok(frame) = message::parse_size_and_magic(&mut Cursor::whole(bytes), &mut ()) else {
            return Ok(at);
        };
        let size = match u64::try_from(frame.total_size) {
            Ok(size) if message::MessageVersion::is_message(frame.magic) && size > 0 => size,
            _ => {
                return Ok(if at < start.saturating_add(8) {
                    start
                } else {
                    at
                });
            }
        };
        let end = start.saturating_add(size);
        if at < end {
            return Ok(start);
        }
        start = end;
    }
}

/// Searches backwards from `at` for the nearest message with a correct `physicalOffset` field. A
/// scan can safely begin at that message, instead of reading up to a gigabyte from the front of the
/// file.
pub(super) fn nearest_message_start(
    file: &dyn ReadAt,
    base: i64,
    at: u64,
) -> Result<Option<u64>, ReadError> {
    const BLOCK: u64 = 64 << 10;
    const MAX_SEARCH_BYTES: u64 = 16 << 20;
    /// The number of bytes from the start of a message to the end of its `physicalOffset` field.
    const HEADER_PREFIX_LEN: usize = 36;
    let size = file.size();
    let floor = at.saturating_sub(MAX_SEARCH_BYTES);
    let mut end = at.saturating_add(1).min(size);
    while end > floor {
        let start = end.saturating_sub(BLOCK).max(floor);
        let stop = end.saturating_add(u64_of(HEADER_PREFIX_LEN)).min(size);
        let mut bytes = vec![0; usize_of(stop.saturating_sub(start))];
        file.read_exact_at(start, &mut bytes)?;
        let here = |pos: usize| base.wrapping_add(long_of(start.saturating_add(u64_of(pos))));
        let candidates = bytes
            .windows(HEADER_PREFIX_LEN)
            .take(usize_of(end.saturating_sub(start)));
        let found = candidates
            .enumerate()
            .rev()
            .find(|(pos, head)| is_message_at(head, here(*pos)));
        if let Some((pos, _)) = found {
            return Ok(Some(start.saturating_add(u64_of(pos))));
        }
        end = start;
    }
    Ok(None)
}

fn is_message_at(head: &[u8], log_offset: i64) -> bool {
    let magic = head.get(4..8).and_then(|four| four.try_into().ok());
    magic.is_some_and(|magic| message::MessageVersion::is_message(i32::from_be_bytes(magic)))
        && head.get(28..36) == Some(log_offset.to_be_bytes().as_slice())
}

fn queue_entry_fields(file: &dyn ReadAt, at: u64) -> Result<FieldTree, ReadError> {
    let start = at.saturating_sub(at % consume_queue::UNIT_U64);
    decode_fields(file, start, 20, "unit", |cursor, tree| {
        consume_queue::parse_queue_entry(cursor, tree).is_ok()
    })
}

fn index_fields(file: &dyn ReadAt, at: u64, settings: &Settings) -> Result<FieldTree, ReadError> {
    let entries_at = pos_of(i64::from(settings.max_hash_slot_num))
        .saturating_mul(index_file::SLOT)
        .saturating_add(index_file::HEADER);
    if at < index_file::HEADER {
        return decode_fields(file, 0, 40, "index header", |cursor, tree| {
            index_file::parse_header(cursor, tree).is_ok()
        });
    }
    if at < entries_at {
        let start = at.saturating_sub(at % index_file::SLOT);
        return decode_fields(file, start, 4, "slot", |cursor, tree| {
            let Ok(value) = cursor.i32() else {
                return false;
            };
            crate::decode::Fields::field(tree, "slot", 0, 4, || Value::Int(i64::from(value)));
            true
        });
    }
    let into = at.saturating_sub(entries_at) % index_file::ENTRY;
    decode_fields(
        file,
        at.saturating_sub(into),
        20,
        "index entry",
        |cursor, tree| index_file::parse_entry(cursor, tree).is_ok(),
    )
}

/// Returns the records within `bytes` on either side of a log offset, limited to the file that
/// contains it.
pub fn records(
    store: &Store,
    outcome: &Outcome,
    around: i64,
    bytes: u64,
) -> Result<Vec<LogRecordSpan>, ReadError> {
    let mut records = Vec::new();
    let Some(file) = outcome.map.files.iter().find(|file| {
        file.lane == 0
            && around >= file.start
            && around <= file.start.saturating_add(long_of(file.size))
    }) else {
        return Ok(records);
    };
    let Some(data) = store.get(&file.path) else {
        return Ok(records);
    };
    let at = pos_of(around.saturating_sub(file.start));
    let from = at.saturating_sub(bytes);
    let to = at.saturating_add(bytes).min(data.size());
    let mut start = find_message_start(&**data, file.start, from)?;
    let mut window = ReadWindow::with_block(&**data, 1 << 20);
    while start < to {
        if dledger::parse_valid_entry_header(window.bytes_at(start, dledger::HEADER)?).is_some() {
            start = start.saturating_add(dledger::BODY_AT);
        }
        let (kind, len, label) = record_at(&mut window, start, data.size())?;
        records.push(LogRecordSpan {
            place: Location::before(&file.path, start, len),
            log_offset: file.start.saturating_add(long_of(start)),
            kind,
            label,
        });
        start = start.saturating_add(len.max(1));
    }
    Ok(records)
}

fn record_at(
    window: &mut ReadWindow<'_>,
    at: u64,
    size: u64,
) -> Result<(RecordKind, u64, String), ReadError> {
    let check = integrity_options();
    let left = size.saturating_sub(at);
    let mut want = 4096;
    loop {
        let bytes = window.bytes_at(at, want)?;
        match check_message(&mut Cursor::new(bytes, left), check) {
            Err(NeedMore(more)) => want = more,
            Ok(RecordCheckResult::Message(request)) => {
                let label = format!(
                    "{}/{} #{}",
                    request.topic(bytes),
                    request.queue_id,
                    request.queue_offset
                );
                return Ok((
                    RecordKind::Message,
                    pos_of(i64::from(request.msg_size)),
                    label,
                ));
            }
            Ok(RecordCheckResult::Blank) => return Ok((RecordKind::Blank, left, String::new())),
            Ok(RecordCheckResult::Bad(_)) if dledger::is_filler(bytes, left) => {
                return Ok((RecordKind::Blank, left, String::new()));
            }
            Ok(RecordCheckResult::Bad(bad)) => {
                let frame = message::parse_size_and_magic(&mut Cursor::whole(bytes), &mut ()).ok();
                let claimed = pos_of(i64::from(bad.claimed));
                if frame.is_some_and(|frame| message::MessageVersion::is_message(frame.magic)) {
                    let len = if claimed > 0 && claimed <= left {
                        claimed
                    } else {
                        left
                    };
                    return Ok((RecordKind::Bad, len, String::new()));
                }
                return Ok(classify_non_record(bytes, left));
            }
        }
    }
}

/// Classifies bytes that are not a record: a run of zeros, or else unknown data up to the end of
/// the file.
fn classify_non_record(bytes: &[u8], left: u64) -> (RecordKind, u64, String) {
    match bytes.iter().position(|byte| *byte != 0) {
        None => (RecordKind::Zeros, left, String::new()),
        Some(0) => (RecordKind::Unknown, left, String::new()),
        Some(zeros) => (RecordKind::Zeros, u64_of(zeros), String::new()),
    }
}

/// Returns the broker settings for reading a store, such as the slot count of its index files. If a
/// setting is invalid, it returns the broker's defaults.
pub fn settings_of(store: &Store, options: &crate::broker::RecoveryOptions) -> Settings {
    let layout = Layout::of(store);
    options::resolve_options(options, store, &layout)
        .map(|chosen| chosen.options)
        .unwrap_or_default()
}

#[doc(hidden)]
pub use crate::rocketmq::compat::contents_inspect::*;
