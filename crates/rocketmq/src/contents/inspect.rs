//! Decodes parts of a store for display, without recovering it: the fields of one record, or the
//! records around a log offset.

use crate::format::auxiliary::{AuxiliaryStore, is_dledger_data};
use crate::format::layout::{self, FileRole, Layout};
use crate::format::message::{self, RecordParseError};
use crate::format::{batch_queue, dledger, queue_ext, timer};
use crate::format::{checkpoint, consume_queue, index_file};
use crate::options::{self, Settings};
use crate::startup::LOG_LANE;
use crate::startup::record::check_message::{InvalidRecord, RecordCheckResult};
use crate::startup::record::log_walker::LogWalker;
use crate::startup::record::reject::RejectReason;
use crate::startup::record::summary::integrity_options;
use std::rc::Rc;
use storescope_bytes::decode::crc::rocketmq_crc32;
use storescope_bytes::decode::num::{long_of, pos_of, u32_bits, u64_of, usize_of};
use storescope_bytes::decode::{Cursor, CursorError, FieldTree, Fields, Value, java};
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::{LogRecordSpan, RecordKind};
use storescope_model::replay::map::MapFile;
use storescope_model::result::outcome::Outcome;

/// The maximum number of bytes of one record that are decoded for display.
const MAX_DECODED_BYTES: usize = 32 << 20;

/// The number of bytes that are read first for a record. More are read if it needs them.
const FIRST_READ_BYTES: usize = 4096;
/// The bytes of a checkpoint that hold fields in the newest release.
const CHECKPOINT_BYTES: usize = 48;
/// The bytes of a timer checkpoint that hold fields.
const TIMER_CHECKPOINT_BYTES: usize = 32;

/// Decodes the fields of the record, entry or header at a location. The tree is empty for a kind of
/// file that has no decoder.
pub fn fields(
    store: &Store,
    location: &Location,
    settings: &Settings,
) -> Result<FieldTree, ReadError> {
    let path = &location.file;
    let position = location.offset;
    let Some(file) = store.get(path).map(Rc::as_ref) else {
        let mut tree = FieldTree::new("", position);
        tree.stopped = Some("there is no such file".to_owned());
        return Ok(tree);
    };
    let tree = match Layout::of(store).role(path) {
        // Only DLedger keeps the commit log in another folder.
        FileRole::CommitLog { .. } if path.parent() != layout::commit_log_dir() => {
            auxiliary_file_fields(file, AuxiliaryStore::DLedger, path, position)
        }
        FileRole::CommitLog { start } => message_fields(file, start.unwrap_or(0), position),
        FileRole::Queue { .. } => queue_entry_fields(file, position),
        FileRole::Index => index_fields(file, position, settings),
        FileRole::Checkpoint => decode_fields(
            file,
            0,
            CHECKPOINT_BYTES,
            "checkpoint",
            checkpoint::parse_checkpoint,
        ),
        FileRole::Beside(kind) => auxiliary_file_fields(file, kind, path, position),
        _ => Ok(FieldTree::new("", position)),
    };
    tree.map_err(|error| error.in_file(path.as_str()))
}

/// Decodes the record at a position of an auxiliary file, such as a batch queue or a timer file.
/// The tree is empty for a kind of file that has no decoder.
fn auxiliary_file_fields(
    file: &dyn ReadAt,
    kind: AuxiliaryStore,
    path: &StorePath,
    position: u64,
) -> Result<FieldTree, ReadError> {
    match kind {
        AuxiliaryStore::BatchQueue => decode_fixed_size_entry(
            file,
            position,
            u64_of(batch_queue::UNIT),
            "batch unit",
            batch_queue::parse_batch_queue_entry,
        ),
        AuxiliaryStore::QueueExtension => extension_entry_fields(file, position),
        // Only the files in DLedger's `data` folder hold entries with messages.
        AuxiliaryStore::DLedger if is_dledger_data(path) => dledger_fields(file, position),
        AuxiliaryStore::TimerWheel => {
            decode_fixed_size_entry(file, position, timer::SLOT, "timer slot", timer::parse_slot)
        }
        AuxiliaryStore::TimerLog => decode_fixed_size_entry(
            file,
            position,
            timer::LOG_RECORD,
            "timer record",
            timer::parse_log_record,
        ),
        AuxiliaryStore::TimerCheckpoint => decode_fields(
            file,
            0,
            TIMER_CHECKPOINT_BYTES,
            "timer checkpoint",
            timer::parse_checkpoint,
        ),
        AuxiliaryStore::LogElsewhere => {
            message_fields(file, java::parse_long(path.name()).unwrap_or(0), position)
        }
        _ => Ok(FieldTree::new("", position)),
    }
}

/// Decodes the queue extension entry that contains `position`.
fn extension_entry_fields(file: &dyn ReadAt, position: u64) -> Result<FieldTree, ReadError> {
    let start = find_record_start(file, position, queue_ext::HEADER, |cursor| {
        let entry = queue_ext::parse_extension_entry(cursor, &mut ()).ok()?;
        u64::try_from(entry.size).ok().filter(|size| *size > 0)
    })?;
    decode_fields(
        file,
        start,
        queue_ext::HEADER,
        "extension unit",
        queue_ext::parse_extension_entry,
    )
}

/// Decodes the entry that contains `position`, in a file of entries of `size` bytes.
fn decode_fixed_size_entry<T, E>(
    file: &dyn ReadAt,
    position: u64,
    size: u64,
    title: &str,
    parse: impl FnOnce(&mut Cursor<'_>, &mut FieldTree) -> Result<T, E>,
) -> Result<FieldTree, ReadError> {
    let start = position.saturating_sub(position.checked_rem(size).unwrap_or(0));
    decode_fields(file, start, usize_of(size), title, parse)
}

/// Decodes the DLedger entry that contains `position`, and the message in its body.
fn dledger_fields(file: &dyn ReadAt, position: u64) -> Result<FieldTree, ReadError> {
    let start = find_record_start(file, position, dledger::HEADER, |cursor| {
        dledger::parse_entry_header(cursor, &mut ())
            .ok()?
            .total_size()
    })?;

    let mut window = ReadWindow::for_point_reads(file);
    let head = window.bytes_at(start, dledger::HEADER)?;
    let size = dledger::parse_entry_header(&mut Cursor::whole(head), &mut ())
        .ok()
        .and_then(dledger::EntryHeader::total_size)
        .map_or(dledger::HEADER, usize_of)
        .min(MAX_DECODED_BYTES);
    decode_fields(file, start, size, "DLedger entry", |cursor, tree| {
        let header = dledger::parse_entry_header(cursor, tree);
        // Ignore a failure to decode the message, because the leader's control entries hold none.
        let title = tree.title.clone();
        let _ = read_message(cursor, tree);
        tree.title = title;
        header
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

/// Decodes the `len` bytes at `start` with `parse`, which fails only if the file ends early.
fn decode_fields<T, E>(
    file: &dyn ReadAt,
    start: u64,
    len: usize,
    title: &str,
    parse: impl FnOnce(&mut Cursor<'_>, &mut FieldTree) -> Result<T, E>,
) -> Result<FieldTree, ReadError> {
    let mut window = ReadWindow::for_point_reads(file);
    let left = file.size().saturating_sub(start);
    let bytes = window.bytes_at(start, len)?;
    let mut tree = FieldTree::new(title, start);
    let parsed = parse(&mut Cursor::new(bytes, left), &mut tree);
    if parsed.is_err() {
        tree.stopped = Some(format!("the file ends at {}", file.size()));
    }
    Ok(tree)
}

/// Decodes the message that contains `position`, which may be inside one of its fields.
/// `file_start`, the log offset of the file, shortens the search for the message. It may be 0 if
/// the file's name gives no offset.
fn message_fields(
    file: &dyn ReadAt,
    file_start: i64,
    position: u64,
) -> Result<FieldTree, ReadError> {
    let start = find_message_start(file, file_start, position)?;
    let remaining = file.size().saturating_sub(start);
    let mut read_len = FIRST_READ_BYTES;
    loop {
        let mut window = ReadWindow::for_point_reads(file);
        let mut cursor = Cursor::new(window.bytes_at(start, read_len)?, remaining);
        let mut tree = FieldTree::new("message", start);
        match read_message(&mut cursor, &mut tree) {
            Err(RecordParseError::Stop(CursorError::NeedMore { bytes }))
                if bytes <= MAX_DECODED_BYTES =>
            {
                read_len = bytes
            }
            Ok(()) => return Ok(tree),
            Err(error) => {
                tree.stopped = Some(describe_parse_error(error));
                return Ok(tree);
            }
        }
    }
}

fn describe_parse_error(error: RecordParseError) -> String {
    match error {
        RecordParseError::Stop(CursorError::NeedMore { bytes }) => {
            format!("the record needs {bytes} bytes, which is too many to show")
        }
        RecordParseError::Stop(CursorError::Underflow { need, left }) => {
            format!("{need} bytes needed, {left} left in the file")
        }
        RecordParseError::Part { name, len, .. } => format!("{name} of length {len}"),
    }
}

fn read_message(cursor: &mut Cursor<'_>, tree: &mut FieldTree) -> Result<(), RecordParseError> {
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

/// Returns the start of the record that contains `position`, or `position` itself if the scan
/// fails earlier. The scan begins at a nearby message if possible, and otherwise at the front of
/// the file. A DLedger header counts as part of the message after it, so the result can exceed
/// `position`. `file_start` is the log offset of the file.
fn find_message_start(file: &dyn ReadAt, file_start: i64, position: u64) -> Result<u64, ReadError> {
    let start = nearest_message_start(file, file_start, position)?.unwrap_or(0);
    // A scan from the front of the file can be long, so it uses large reads.
    let window = if start == 0 {
        ReadWindow::scan(file)
    } else {
        ReadWindow::for_point_reads(file)
    };
    let mut walker = LogWalker::new(window, file_start, start..file.size());
    loop {
        while walker.skip_entry_header()? {}
        let (start, bytes) = (walker.position(), walker.header()?);
        let Ok(frame) = message::parse_size_and_magic(&mut Cursor::whole(bytes), &mut ()) else {
            return Ok(position);
        };
        if !message::MessageVersion::is_message(frame.magic) || frame.total_size <= 0 {
            // Only the size and the magic of these bytes are known to belong together.
            let is_in_frame = position < start.saturating_add(message::FRAME_LEN);
            return Ok(if is_in_frame { start } else { position });
        }
        walker.advance(pos_of(frame.total_size.into()));
        if position < walker.position() {
            return Ok(start);
        }
    }
}

/// Searches backwards from `position` for the nearest message with a correct `physicalOffset`
/// field. A scan can safely begin at that message, instead of reading up to a gigabyte from the
/// front of the file. `file_start` is the log offset of the file. Returns `None` if there is no
/// such message within 16 MiB.
pub(crate) fn nearest_message_start(
    file: &dyn ReadAt,
    file_start: i64,
    position: u64,
) -> Result<Option<u64>, ReadError> {
    const BLOCK_BYTES: u64 = 64 << 10;
    const MAX_SEARCH_BYTES: u64 = 16 << 20;
    /// The number of bytes from the start of a message to the end of its `physicalOffset` field.
    const PREFIX_BYTES: u64 = message::PHYSICAL_OFFSET_AT + message::LONG_LEN;
    let search_start = position.saturating_sub(MAX_SEARCH_BYTES);
    let mut block_end = position.saturating_add(1).min(file.size());
    while block_end > search_start {
        let block_start = block_end.saturating_sub(BLOCK_BYTES).max(search_start);
        // A message that begins in the block can have its header in the next one.
        let read_end = block_end.saturating_add(PREFIX_BYTES).min(file.size());
        let mut bytes = vec![0; usize_of(read_end.saturating_sub(block_start))];
        file.read_exact_at(block_start, &mut bytes)?;
        let prefixes = bytes
            .windows(usize_of(PREFIX_BYTES))
            .take(usize_of(block_end.saturating_sub(block_start)));
        for (index, prefix) in prefixes.enumerate().rev() {
            let candidate = block_start.saturating_add(u64_of(index));
            if is_message_at(prefix, file_start.wrapping_add(long_of(candidate))) {
                return Ok(Some(candidate));
            }
        }
        block_end = block_start;
    }
    Ok(None)
}

fn is_message_at(head: &[u8], log_offset: i64) -> bool {
    let magic = head.get(4..8).and_then(|four| four.try_into().ok());
    magic.is_some_and(|magic| message::MessageVersion::is_message(i32::from_be_bytes(magic)))
        && head.get(28..36) == Some(log_offset.to_be_bytes().as_slice())
}

fn queue_entry_fields(file: &dyn ReadAt, position: u64) -> Result<FieldTree, ReadError> {
    decode_fixed_size_entry(
        file,
        position,
        consume_queue::UNIT_U64,
        "unit",
        consume_queue::parse_queue_entry,
    )
}

/// Decodes the header, hash slot or entry of an index file that contains `position`.
fn index_fields(
    file: &dyn ReadAt,
    position: u64,
    settings: &Settings,
) -> Result<FieldTree, ReadError> {
    if position < index_file::HEADER {
        let len = usize_of(index_file::HEADER);
        return decode_fields(file, 0, len, "index header", index_file::parse_header);
    }
    let entries_start = index_file::entry_at(settings.max_hash_slot_num, 0);
    if position < entries_start {
        return decode_fixed_size_entry(file, position, index_file::SLOT, "slot", parse_hash_slot);
    }
    let within_entry = position.saturating_sub(entries_start) % index_file::ENTRY;
    let start = position.saturating_sub(within_entry);
    let len = usize_of(index_file::ENTRY);
    decode_fields(file, start, len, "index entry", index_file::parse_entry)
}

fn parse_hash_slot(cursor: &mut Cursor<'_>, tree: &mut FieldTree) -> Result<(), CursorError> {
    let value = i64::from(cursor.i32()?);
    tree.field("slot", 0, usize_of(index_file::SLOT), || Value::Int(value));
    Ok(())
}

/// Returns the records within `radius` bytes on either side of `log_offset`, limited to the file
/// that contains it.
pub fn records(
    store: &Store,
    outcome: &Outcome,
    log_offset: i64,
    radius: u64,
) -> Result<Vec<LogRecordSpan>, ReadError> {
    const READ_BLOCK_BYTES: usize = 1 << 20;
    // The end of a file counts as part of it, unless another file begins there.
    let Some((log_file, file)) = log_file_containing(store, outcome, log_offset)
        .or_else(|| log_file_containing(store, outcome, log_offset.saturating_sub(1)))
    else {
        return Ok(Vec::new());
    };
    let in_file = |error: ReadError| error.in_file(log_file.path.as_str());
    let center = pos_of(log_offset.saturating_sub(log_file.start));
    let end = center.saturating_add(radius).min(file.size());
    let from =
        find_message_start(file, log_file.start, center.saturating_sub(radius)).map_err(in_file)?;
    let window = ReadWindow::with_block(file, READ_BLOCK_BYTES);
    let mut walker = LogWalker::new(window, log_file.start, from..end);
    let mut spans = Vec::new();
    while !walker.is_done() {
        // Headers are adjacent if an entry has no body.
        while walker.skip_entry_header().map_err(in_file)? {}
        let ClassifiedBytes { kind, len, label } = classify_bytes(&mut walker).map_err(in_file)?;
        spans.push(LogRecordSpan {
            place: Location::before(&log_file.path, walker.position(), len),
            log_offset: walker.log_offset(),
            kind,
            label,
        });
        walker.advance(len);
    }
    Ok(spans)
}

/// Returns the first log file of `store` that contains `log_offset`, with its contents.
fn log_file_containing<'a>(
    store: &'a Store,
    outcome: &'a Outcome,
    log_offset: i64,
) -> Option<(&'a MapFile, &'a dyn ReadAt)> {
    outcome
        .map
        .files
        .iter()
        .filter(|file| {
            let end = file.start.saturating_add(long_of(file.size));
            file.lane == LOG_LANE && (file.start..end).contains(&log_offset)
        })
        .find_map(|file| Some((file, store.get(&file.path)?.as_ref())))
}

/// A record, or a run of bytes that is not one.
struct ClassifiedBytes {
    kind: RecordKind,
    len: u64,
    /// The queue and offset of a message, and empty for anything else.
    label: String,
}

impl ClassifiedBytes {
    fn unlabelled(kind: RecordKind, len: u64) -> Self {
        Self {
            kind,
            len,
            label: String::new(),
        }
    }
}

/// Classifies the current bytes with the broker's own record check.
fn classify_bytes(walker: &mut LogWalker<'_>) -> Result<ClassifiedBytes, ReadError> {
    let remaining = walker.bytes_left();
    let (result, bytes) = walker.check_unless(&integrity_options(), reject_oversized_fields)?;
    Ok(match result {
        RecordCheckResult::Message(message) => {
            let topic = message.topic(bytes);
            ClassifiedBytes {
                kind: RecordKind::Message,
                len: pos_of(i64::from(message.msg_size)),
                label: message::label(&topic, message.queue_id.into(), message.queue_offset),
            }
        }
        RecordCheckResult::Blank => ClassifiedBytes::unlabelled(RecordKind::Blank, remaining),
        RecordCheckResult::Bad(bad) => {
            classify_rejected(bytes, pos_of(i64::from(bad.claimed)), remaining)
        }
    })
}

/// Rejects a record whose fields need a huge read that exceeds its own size. A corrupt field length
/// can ask for the rest of the file, and the check would reject the record after that read.
fn reject_oversized_fields(bytes: &[u8], needed: usize) -> Option<RecordCheckResult> {
    let claimed = Cursor::whole(bytes).i32().ok()?;
    if needed <= MAX_DECODED_BYTES || u64_of(needed) <= pos_of(i64::from(claimed)) {
        return None;
    }
    Some(RecordCheckResult::Bad(InvalidRecord {
        reject: RejectReason::HugeSize { stored: claimed },
        stopped_at: 0,
        size: None,
        claimed,
    }))
}

/// Classifies bytes that the record check rejects: DLedger's padding, a damaged message, a run of
/// zeros, or else unknown data up to the end of the file.
fn classify_rejected(bytes: &[u8], claimed_size: u64, remaining: u64) -> ClassifiedBytes {
    if dledger::is_filler(bytes, remaining) {
        return ClassifiedBytes::unlabelled(RecordKind::Blank, remaining);
    }
    let frame = message::parse_size_and_magic(&mut Cursor::whole(bytes), &mut ());
    if frame.is_ok_and(|frame| message::MessageVersion::is_message(frame.magic)) {
        let fits = (1..=remaining).contains(&claimed_size);
        let len = if fits { claimed_size } else { remaining };
        return ClassifiedBytes::unlabelled(RecordKind::Bad, len);
    }
    match bytes.iter().position(|byte| *byte != 0) {
        None => ClassifiedBytes::unlabelled(RecordKind::Zeros, remaining),
        Some(0) => ClassifiedBytes::unlabelled(RecordKind::Unknown, remaining),
        Some(zeros) => ClassifiedBytes::unlabelled(RecordKind::Zeros, u64_of(zeros)),
    }
}

/// Returns the broker settings for reading a store, such as the slot count of its index files. If a
/// setting is invalid, it returns the broker's defaults.
pub fn settings_of(store: &Store, options: &storescope_model::broker::RecoveryOptions) -> Settings {
    let layout = Layout::of(store);
    options::resolve_options(options, store, &layout)
        .map(|chosen| chosen.options)
        .unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn adjacent_dledger_headers_are_all_skipped() {
        let mut empty_entry = [dledger::MAGIC, 48].map(i32::to_be_bytes).concat();
        empty_entry.resize(dledger::HEADER, 0);
        let mut file = empty_entry.repeat(2);
        file.resize(200, 0);
        assert_eq!(find_message_start(&file, 0, 100).unwrap(), 96);
    }
}
