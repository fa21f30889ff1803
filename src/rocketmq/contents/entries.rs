//! Lists queue entries and index entries as table rows, and checks each against the message that it
//! points to.
//!
//! The broker's recovery does not make these checks when it reads the files (see
//! `startup::queues::consume_queues` and `startup::key_index::index_service`).

use super::extension::{self, ResolvedTagsCode};
use super::messages::{LocatedMessage, MessageLookup, MessageReader};
use crate::contents::rows::{
    EntryRow, Explanation, FileEntryRange, QueueOrIndexEntryList, RecoveredLogState, RowFate,
};
use crate::decode::num::{long_of, pos_of, usize_of};
use crate::decode::{Cursor, FieldTree, java};
use crate::facts;
use crate::recovery::replay::map::LaneKind;
use crate::recovery::replay::trace::StoreSnapshotPoint;
use crate::recovery::{Fact, Location};
use crate::rocketmq::format::index_file::{entry_at, read_header};
use crate::rocketmq::format::layout::{self, FileRole, Layout};
use crate::rocketmq::format::message::{self, Transaction};
use crate::rocketmq::format::{consume_queue, index_file, queue_ext};
use crate::rocketmq::options::Settings;
use crate::store::find::end_of_data;
use crate::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};

/// Describes the table of entries of the named queue or index file: its columns, and the files that
/// hold the rows. The table is empty if there is no such queue or file.
pub fn entry_list(
    store: &Store,
    recovered: &RecoveredLogState,
    settings: &Settings,
    kind: LaneKind,
    name: &str,
    image: StoreSnapshotPoint,
) -> Result<QueueOrIndexEntryList, ReadError> {
    let (columns, pieces): (&[&str], _) = match kind {
        LaneKind::Index => (
            &["keyHash", "phyOffset", "timeDiff", "prevIndex"],
            index_file_entry_ranges(store, settings, name)?,
        ),
        _ => (
            &["offset", "size", "tagsCode"],
            queue_file_entry_ranges(store, recovered, name, image)?,
        ),
    };
    Ok(QueueOrIndexEntryList {
        kind,
        name: name.to_owned(),
        image,
        columns: columns.iter().map(|column| (*column).to_owned()).collect(),
        pieces,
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
    image: StoreSnapshotPoint,
) -> Result<Vec<FileEntryRange>, ReadError> {
    let step = consume_queue::UNIT_U64;
    let dir = layout::consume_queue_dir().join(name);
    let mut files: Vec<(i64, StorePath)> = store
        .list(&dir)
        .unwrap_or_default()
        .iter()
        .filter_map(|entry| Some((java::parse_long(&entry.name)?, dir.join(&entry.name))))
        .collect();
    files.sort_unstable();
    let mut pieces = Vec::new();
    let last = files.len().saturating_sub(1);
    for (number, (start, path)) in files.into_iter().enumerate() {
        let Some(file) = store.get(&path) else {
            continue;
        };
        let end = if number == last && image == StoreSnapshotPoint::Before {
            end_of_data(&**file, 0).map_err(|error| error.in_file(path.as_str()))?
        } else {
            recovered.written(image, &path, file.size())
        };
        pieces.push(FileEntryRange {
            file: path,
            start: 0,
            step,
            first: crate::decode::num::java_div(start, i64::from(consume_queue::UNIT)),
            count: end.div_ceil(step).min(file.size() / step),
        });
    }
    Ok(pieces)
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
/// false.
pub fn for_each_row(
    store: &Store,
    recovered: &RecoveredLogState,
    settings: &Settings,
    list: &QueueOrIndexEntryList,
    mut visit: impl FnMut(u64, EntryRow) -> bool,
) -> Result<(), ReadError> {
    let mut log = MessageReader::new(store, settings);
    let mut row = 0u64;
    for piece in &list.pieces {
        let Some(file) = store.get(&piece.file) else {
            continue;
        };
        let mut window = ReadWindow::for_point_reads(&**file);
        let mut place =
            Location::before(&piece.file, piece.start, piece.step).in_snapshot(list.image);
        for number in (0..piece.count).map(|at| piece.first.saturating_add(long_of(at))) {
            let bytes = window
                .bytes_at(place.offset, usize_of(piece.step))
                .map_err(|error| error.in_file(piece.file.as_str()))?;
            let mut cursor = Cursor::new(bytes, piece.step);
            let entry = match list.kind {
                LaneKind::Index => index_row(&mut cursor, number, &place, &mut log, recovered)?,
                _ => queue_entry_row(&mut cursor, number, &place, &list.name, &mut log, recovered)?,
            };
            if !visit(row, entry) {
                return Ok(());
            }
            row = row.saturating_add(1);
            place.offset = place.offset.saturating_add(piece.step);
        }
    }
    Ok(())
}

/// Builds the row for a queue entry, including the message that it points to.
pub(crate) fn queue_entry_row(
    cursor: &mut Cursor<'_>,
    number: i64,
    place: &Location,
    queue: &str,
    log: &mut MessageReader<'_>,
    recovered: &RecoveredLogState,
) -> Result<EntryRow, ReadError> {
    let mut fields = FieldTree::new("unit", place.offset);
    let row = |fields, note, wrong| EntryRow {
        number,
        place: place.clone(),
        fields,
        target: None,
        note,
        wrong,
    };
    let Ok(unit) = consume_queue::parse_queue_entry(cursor, &mut fields) else {
        return Ok(row(
            fields,
            None,
            Some(Explanation::new("short", facts! {})),
        ));
    };
    if unit == consume_queue::Unit::BLANK {
        return Ok(row(
            fields,
            Some(Explanation::new("blank", facts! {})),
            None,
        ));
    }
    if unit.offset == 0 && unit.size == 0 {
        return Ok(row(
            fields,
            Some(Explanation::new("unwritten", facts! {})),
            None,
        ));
    }
    let extended = extension::resolve_tags_code(log.store, queue, unit.tags_code)?;
    let note = match &extended {
        ResolvedTagsCode::Unit { unit, place } => Some(Explanation::new(
            "extension",
            facts! { path = &place.file, position = place.offset, code = Fact::content(unit.tags_code) },
        )),
        _ => None,
    };
    let lookup = log.read_at(unit.offset, recovered)?;
    let message = match lookup {
        MessageLookup::Message(message) => message,
        other => {
            return Ok(row(
                fields,
                note,
                missing_message_reason(&other, unit.offset),
            ));
        }
    };
    let wrong = entry_mismatch(&unit, &extended, number, queue, &message);
    Ok(EntryRow {
        wrong: wrong.or_else(|| truncated_reason(&message)),
        target: Some(target_message_in_snapshot(&message, place)),
        ..row(fields, note, None)
    })
}

fn target_message_in_snapshot(
    message: &LocatedMessage<'_>,
    place: &Location,
) -> crate::contents::rows::TargetMessage {
    let mut target = message.target.clone();
    target.place.image = place.image;
    target
}

fn missing_message_reason(lookup: &MessageLookup<'_>, offset: i64) -> Option<Explanation> {
    match lookup {
        MessageLookup::NoFile => Some(Explanation::new("no-file", facts! { offset = offset })),
        MessageLookup::NoMessage => {
            Some(Explanation::new("no-message", facts! { offset = offset }))
        }
        MessageLookup::Message(_) => None,
    }
}

fn truncated_reason(message: &LocatedMessage<'_>) -> Option<Explanation> {
    (message.target.fate == RowFate::Cut)
        .then(|| Explanation::new("cut", facts! { offset = message.target.log_offset }))
}

/// Returns the first mismatch between a queue entry and its message.
fn entry_mismatch(
    unit: &consume_queue::Unit,
    extended: &ResolvedTagsCode,
    number: i64,
    queue: &str,
    message: &LocatedMessage<'_>,
) -> Option<Explanation> {
    let owner = format!("{}/{}", message.topic(), message.queue_id);
    if owner != queue {
        return Some(Explanation::new(
            "other-queue",
            facts! { message = Fact::queue(message.target.label.as_str()), queue = Fact::queue(queue) },
        ));
    }
    // Prepared and rolled-back transactions are never dispatched, so their queue offset does not
    // refer to this queue.
    let dispatched = matches!(
        message::transaction(message.sys_flag),
        Transaction::None | Transaction::Commit
    );
    if !dispatched {
        return Some(Explanation::new(
            "transaction",
            facts! { message = Fact::queue(message.target.label.as_str()) },
        ));
    }
    if message.queue_offset != number {
        return Some(Explanation::new(
            "queue-offset",
            facts! { says = message.queue_offset, stands = number },
        ));
    }
    if message.size != unit.size {
        return Some(Explanation::new(
            "size",
            facts! { unit = unit.size, message = message.size },
        ));
    }
    let tag = message.property(b"TAGS");
    let code = tag.as_deref().map_or(0, |tag| i64::from(java::hash(tag)));
    let delayed =
        message.topic() == crate::rocketmq::startup::record::check_message::SCHEDULE_TOPIC;
    let Some(written) = extended.tags_code(unit.tags_code) else {
        let offset = queue_ext::extension_offset_from_tags_code(unit.tags_code).unwrap_or(0);
        return Some(Explanation::new("no-extension", facts! { offset = offset }));
    };
    if !delayed && code != written {
        return Some(Explanation::new(
            "tags-code",
            facts! { unit = Fact::content(written), message = Fact::content(code), tag = Fact::text(tag.unwrap_or_default()) },
        ));
    }
    None
}

/// Builds the row for an index entry, including the message that it points to.
pub(crate) fn index_row(
    cursor: &mut Cursor<'_>,
    number: i64,
    place: &Location,
    log: &mut MessageReader<'_>,
    recovered: &RecoveredLogState,
) -> Result<EntryRow, ReadError> {
    let mut fields = FieldTree::new("index entry", place.offset);
    let row = |fields, wrong| EntryRow {
        number,
        place: place.clone(),
        fields,
        target: None,
        note: None,
        wrong,
    };
    let Ok(entry) = index_file::parse_entry(cursor, &mut fields) else {
        return Ok(row(fields, Some(Explanation::new("short", facts! {}))));
    };
    let message = match log.read_at(entry.phy_offset, recovered)? {
        MessageLookup::Message(message) => message,
        other => {
            return Ok(row(
                fields,
                missing_message_reason(&other, entry.phy_offset),
            ));
        }
    };
    let topic = message.topic();
    // Since 5.4 the broker also indexes the tag.
    let tag = message.property(b"TAGS").map(|tag| format!("T#{tag}"));
    let has_hash =
        message.keys().iter().chain(&tag).any(|key| {
            index_file::key_hash(java::hash(&format!("{topic}#{key}"))) == entry.key_hash
        });
    let wrong = (!has_hash).then(|| {
        Explanation::new(
            "key-hash",
            facts! { hash = Fact::content(entry.key_hash), message = Fact::queue(message.target.label.as_str()) },
        )
    });
    Ok(EntryRow {
        wrong: wrong.or_else(|| truncated_reason(&message)),
        target: Some(target_message_in_snapshot(&message, place)),
        ..row(fields, None)
    })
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

#[doc(hidden)]
pub use crate::rocketmq::compat::contents_entries::*;
