//! Lists queue entries and index entries as table rows, and checks each against the message that it
//! points to.
//!
//! The broker's recovery does not make these checks when it reads the files (see
//! `startup::queues::consume_queues` and `startup::key_index::index_service`).

use super::extension::{self, ResolvedTagsCode};
use super::messages::{LocatedMessage, MessageLookup, MessageReader};
use crate::format::index_file::{entry_at, read_header};
use crate::format::layout::{self, FileRole, Layout};
use crate::format::message::{self, Transaction};
use crate::format::{consume_queue, index_file};
use crate::options::Settings;
use crate::startup::record::check_message::SCHEDULE_TOPIC;
use storescope_bytes::decode::num::{java_div, long_of, pos_of, usize_of};
use storescope_bytes::decode::{Cursor, FieldTree, java};
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use storescope_model::contents::rows::{
    EntryRow, Explanation, FileEntryRange, QueueOrIndexEntryList, RecoveredLogState, RowFate,
};
use storescope_model::facts;
use storescope_model::replay::map::LaneKind;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::{Fact, Location};

/// The two kinds of entry that a table can list.
#[derive(Clone, Copy)]
enum EntryKind {
    Queue,
    Index,
}

impl EntryKind {
    fn of(lane: LaneKind) -> Self {
        match lane {
            LaneKind::Index => Self::Index,
            LaneKind::Queue => Self::Queue,
            // The log has no entries. No queue has its name, so as a queue it gives an empty table.
            LaneKind::Log => Self::Queue,
        }
    }

    fn columns(self) -> Vec<String> {
        let names: &[&str] = match self {
            Self::Queue => &["offset", "size", "tagsCode"],
            Self::Index => &["keyHash", "phyOffset", "timeDiff", "prevIndex"],
        };
        names.iter().map(|name| (*name).to_owned()).collect()
    }
}

/// Describes the table of entries of the named queue or index file: its columns, and the files that
/// hold the rows. The table is empty if there is no such queue or file.
pub fn entry_list(
    store: &Store,
    recovered: &RecoveredLogState,
    settings: &Settings,
    kind: LaneKind,
    name: &str,
    snapshot: StoreSnapshotPoint,
) -> Result<QueueOrIndexEntryList, ReadError> {
    let entry_kind = EntryKind::of(kind);
    Ok(QueueOrIndexEntryList {
        kind,
        name: name.to_owned(),
        image: snapshot,
        columns: entry_kind.columns(),
        pieces: match entry_kind {
            EntryKind::Queue => queue_file_entry_ranges(store, recovered, name, snapshot)?,
            EntryKind::Index => index_file_entry_ranges(store, settings, name)?,
        },
    })
}

/// Returns whether a file belongs to a queue or to the index, and the name of that queue or index
/// file.
pub fn list_of(store: &Store, path: &StorePath) -> Option<(LaneKind, String)> {
    match Layout::of(store).role(path) {
        FileRole::Queue { queue, .. } => Some((LaneKind::Queue, queue.label())),
        FileRole::Index => Some((LaneKind::Index, path.name().to_owned())),
        _ => None,
    }
}

/// Returns the files of a queue, each with the range of entries that it holds.
pub(crate) fn queue_file_entry_ranges(
    store: &Store,
    recovered: &RecoveredLogState,
    name: &str,
    snapshot: StoreSnapshotPoint,
) -> Result<Vec<FileEntryRange>, ReadError> {
    let entry_size = consume_queue::UNIT_U64;
    let files = sorted_queue_files(store, name);
    let mut ranges = Vec::new();
    let last_index = files.len().saturating_sub(1);
    for (index, (start_in_queue, path)) in files.into_iter().enumerate() {
        let Some(file) = store.get(&path) else {
            continue;
        };
        // Before recovery, only the trailing zeros show how much of the last file is written.
        let written = if index == last_index && snapshot == StoreSnapshotPoint::Before {
            end_of_data(&**file, 0).map_err(|error| error.in_file(path.as_str()))?
        } else {
            recovered.written(snapshot, &path, file.size())
        };
        ranges.push(FileEntryRange {
            file: path,
            start: 0,
            step: entry_size,
            first: java_div(start_in_queue, i64::from(consume_queue::UNIT)),
            count: written.div_ceil(entry_size).min(file.size() / entry_size),
        });
    }
    Ok(ranges)
}

/// Returns the files of the named queue in order, each with its byte offset in the queue.
fn sorted_queue_files(store: &Store, name: &str) -> Vec<(i64, StorePath)> {
    let dir = layout::consume_queue_dir().join(name);
    let mut files: Vec<(i64, StorePath)> = store
        .list(&dir)
        .unwrap_or_default()
        .iter()
        .filter_map(|entry| Some((java::parse_long(&entry.name)?, dir.join(&entry.name))))
        .collect();
    files.sort();
    files
}

/// Returns the range of an index file's used entries. A corrupt count is limited to what the
/// file can hold.
fn index_file_entry_ranges(
    store: &Store,
    settings: &Settings,
    name: &str,
) -> Result<Vec<FileEntryRange>, ReadError> {
    let path = layout::index_dir().join(name);
    let Some(file) = store.get(&path) else {
        return Ok(Vec::new());
    };
    let Some(header) = read_header(&path, &**file)? else {
        return Ok(Vec::new());
    };
    // Entry 0 is never used.
    let start = entry_at(settings.max_hash_slot_num, 1);
    let capacity = file.size().saturating_sub(start) / index_file::ENTRY;
    let count = pos_of(i64::from(header.index_count))
        .saturating_sub(1)
        .min(capacity);
    Ok(vec![FileEntryRange {
        file: path,
        start,
        step: index_file::ENTRY,
        first: 1,
        count,
    }])
}

/// Visits the entries of a queue or index file as table rows, in order, until `visit` returns
/// false. `visit` also receives the row's number in the table, counted from 0.
pub fn for_each_row(
    store: &Store,
    recovered: &RecoveredLogState,
    settings: &Settings,
    list: &QueueOrIndexEntryList,
    mut visit: impl FnMut(u64, EntryRow) -> bool,
) -> Result<(), ReadError> {
    let mut log = MessageReader::new(store, recovered, settings);
    let entry_kind = EntryKind::of(list.kind);
    let mut row_number = 0u64;
    for range in &list.pieces {
        let Some(file) = store.get(&range.file) else {
            continue;
        };
        let mut window = ReadWindow::for_point_reads(&**file);
        let entry_size = range.step;
        let mut location =
            Location::before(&range.file, range.start, entry_size).in_snapshot(list.image);
        for index in 0..range.count {
            let entry_number = range.first.saturating_add(long_of(index));
            let bytes = window
                .bytes_at(location.offset, usize_of(entry_size))
                .map_err(|error| error.in_file(range.file.as_str()))?;
            let cursor = &mut Cursor::new(bytes, entry_size);
            let row = match entry_kind {
                EntryKind::Index => index_row(cursor, entry_number, &location, &mut log)?,
                EntryKind::Queue => {
                    queue_entry_row(cursor, entry_number, &location, &list.name, &mut log)?
                }
            };
            if !visit(row_number, row) {
                return Ok(());
            }
            row_number = row_number.saturating_add(1);
            location.offset = location.offset.saturating_add(entry_size);
        }
    }
    Ok(())
}

/// Builds the row for the entry at `queue_offset` of a queue, including the message that it points
/// to. The row's `wrong` is the entry's first defect, and its `note` is a harmless remark.
pub(crate) fn queue_entry_row(
    cursor: &mut Cursor<'_>,
    queue_offset: i64,
    location: &Location,
    queue: &str,
    log: &mut MessageReader<'_>,
) -> Result<EntryRow, ReadError> {
    let mut row = empty_row("unit", queue_offset, location);
    let Ok(entry) = consume_queue::parse_queue_entry(cursor, &mut row.fields) else {
        row.wrong = Some(Explanation::new("short", facts! {}));
        return Ok(row);
    };
    if entry == consume_queue::Unit::BLANK {
        row.note = Some(Explanation::new("blank", facts! {}));
        return Ok(row);
    }
    if entry.offset == 0 && entry.size == 0 {
        row.note = Some(Explanation::new("unwritten", facts! {}));
        return Ok(row);
    }
    let tags_code = extension::resolve_tags_code(log.store, queue, entry.tags_code)?;
    row.note = extension_note(&tags_code);
    match log.read_at(entry.offset)? {
        MessageLookup::Message(message) => {
            row.wrong = entry_mismatch(&entry, queue_offset, queue, &message)
                .or_else(|| tags_code_mismatch(&tags_code, &message))
                .or_else(|| truncated_reason(&message));
            row.target = Some(target_message_in_snapshot(&message, location));
        }
        missing => explain_missing_message(&mut row, &missing, entry.offset),
    }
    Ok(row)
}

/// Says where a tags code is stored, if that is in an extension file.
fn extension_note(tags_code: &ResolvedTagsCode) -> Option<Explanation> {
    let ResolvedTagsCode::InExtension { code, location } = tags_code else {
        return None;
    };
    let facts = facts! {
        path = &location.file,
        position = location.offset,
        code = Fact::content(*code),
    };
    Some(Explanation::new("extension", facts))
}

/// Returns a row that has no fields, target or explanation yet.
fn empty_row(title: &str, number: i64, location: &Location) -> EntryRow {
    EntryRow {
        number,
        place: location.clone(),
        fields: FieldTree::new(title, location.offset),
        target: None,
        note: None,
        wrong: None,
    }
}

fn target_message_in_snapshot(
    message: &LocatedMessage<'_>,
    place: &Location,
) -> storescope_model::contents::rows::TargetMessage {
    let mut target = message.target.clone();
    target.place.image = place.image;
    target
}

fn explain_missing_message(row: &mut EntryRow, lookup: &MessageLookup<'_>, offset: i64) {
    let reason = |id| Some(Explanation::new(id, facts! { offset = offset }));
    match lookup {
        MessageLookup::Expired => row.note = reason("expired"),
        MessageLookup::NoFile => row.wrong = reason("no-file"),
        MessageLookup::NoMessage => row.wrong = reason("no-message"),
        MessageLookup::Message(_) => {}
    }
}

fn truncated_reason(message: &LocatedMessage<'_>) -> Option<Explanation> {
    (message.target.fate == RowFate::Cut)
        .then(|| Explanation::new("cut", facts! { offset = message.target.log_offset }))
}

/// Returns the first reason why `message` does not belong to the entry at `queue_offset` of
/// `queue`.
fn entry_mismatch(
    entry: &consume_queue::Unit,
    queue_offset: i64,
    queue: &str,
    message: &LocatedMessage<'_>,
) -> Option<Explanation> {
    let label = || Fact::queue(message.target.label.as_str());
    if format!("{}/{}", message.topic(), message.queue_id) != queue {
        let facts = facts! { message = label(), queue = Fact::queue(queue) };
        return Some(Explanation::new("other-queue", facts));
    }
    // Prepared and rolled-back transactions are never dispatched, so their queue offset does not
    // refer to this queue.
    let is_dispatched = matches!(
        message::transaction(message.sys_flag),
        Transaction::None | Transaction::Commit
    );
    if !is_dispatched {
        let facts = facts! { message = label() };
        return Some(Explanation::new("transaction", facts));
    }
    if message.queue_offset != queue_offset {
        let facts = facts! { says = message.queue_offset, stands = queue_offset };
        return Some(Explanation::new("queue-offset", facts));
    }
    if message.size != entry.size {
        let facts = facts! { unit = entry.size, message = message.size };
        return Some(Explanation::new("size", facts));
    }
    None
}

/// Returns why an entry's tags code does not fit the tag of its message, if it does not.
fn tags_code_mismatch(
    resolved: &ResolvedTagsCode,
    message: &LocatedMessage<'_>,
) -> Option<Explanation> {
    let stored_code = match *resolved {
        ResolvedTagsCode::Plain(code) | ResolvedTagsCode::InExtension { code, .. } => code,
        ResolvedTagsCode::Missing { offset } => {
            return Some(Explanation::new("no-extension", facts! { offset = offset }));
        }
    };
    let tag = message.property(b"TAGS");
    let tag_hash = tag.as_deref().map_or(0, |tag| i64::from(java::hash(tag)));
    // The tags code of a delayed message is its delivery time.
    if message.topic() == SCHEDULE_TOPIC || tag_hash == stored_code {
        return None;
    }
    let facts = facts! {
        unit = Fact::content(stored_code),
        message = Fact::content(tag_hash),
        tag = Fact::text(tag.unwrap_or_default()),
    };
    Some(Explanation::new("tags-code", facts))
}

/// Builds the row for an index entry, including the message that it points to.
pub(crate) fn index_row(
    cursor: &mut Cursor<'_>,
    number: i64,
    location: &Location,
    log: &mut MessageReader<'_>,
) -> Result<EntryRow, ReadError> {
    let mut row = empty_row("index entry", number, location);
    let Ok(entry) = index_file::parse_entry(cursor, &mut row.fields) else {
        row.wrong = Some(Explanation::new("short", facts! {}));
        return Ok(row);
    };
    match log.read_at(entry.phy_offset)? {
        MessageLookup::Message(message) => {
            row.wrong = key_hash_mismatch(&entry, &message).or_else(|| truncated_reason(&message));
            row.target = Some(target_message_in_snapshot(&message, location));
        }
        missing => explain_missing_message(&mut row, &missing, entry.phy_offset),
    }
    Ok(row)
}

/// Reports an index entry whose hash is not that of any key of its message.
fn key_hash_mismatch(
    entry: &index_file::IndexEntry,
    message: &LocatedMessage<'_>,
) -> Option<Explanation> {
    let topic = message.topic();
    // Since 5.4 the broker also indexes the tag.
    let tag_key = message.property(b"TAGS").map(|tag| format!("T#{tag}"));
    let hash_of = |key| index_file::key_hash(java::hash(&format!("{topic}#{key}")));
    let mut keys = message.keys().into_iter().chain(tag_key);
    if keys.any(|key| hash_of(key) == entry.key_hash) {
        return None;
    }
    let facts = facts! {
        hash = Fact::content(entry.key_hash),
        message = Fact::queue(message.target.label.as_str()),
    };
    Some(Explanation::new("key-hash", facts))
}

/// Returns the index files in name order, which is how the broker loads them.
pub(crate) fn index_files(store: &Store) -> Vec<StorePath> {
    let dir = layout::index_dir();
    let entries = store.list(&dir).unwrap_or_default();
    entries
        .iter()
        .map(|entry| dir.join(&entry.name))
        .filter(|path| store.get(path).is_some())
        .collect()
}

/// Decodes the header of an index file for display.
pub(crate) fn index_header_fields(
    file: &dyn ReadAt,
    path: &StorePath,
) -> Result<FieldTree, ReadError> {
    let mut tree = FieldTree::new("index header", 0);
    let mut window = ReadWindow::for_point_reads(file);
    let bytes = window
        .bytes_at(0, usize_of(index_file::HEADER))
        .map_err(|error| error.in_file(path.as_str()))?;
    // Ignore the error: if the file is too short, the tree shows the fields that could be read.
    let _ = index_file::parse_header(&mut Cursor::whole(bytes), &mut tree);
    Ok(tree)
}

/// Returns the string `topic#key` and the hash under which the index stores it.
pub(crate) fn index_key_hash(topic: &str, key: &str) -> (String, i64) {
    let hashed = format!("{topic}#{key}");
    let hash = i64::from(index_file::key_hash(java::hash(&hashed)));
    (hashed, hash)
}
