//! Presents a partition's index entries as table rows, and checks each against the batch that it
//! points to.
//!
//! The broker's own index code is in `crate::kafka::startup::index`, and [`crate::kafka::check`]
//! checks an entire directory.

use super::index_file::{IndexEntry, IndexFileKind, written_entry_count};
use super::segment_log::{BatchWithOffsets, SegmentBatchLookup, SegmentLookup};
use crate::broker::RecoveryOptions;
use crate::contents::rows::{
    EntryRow, Explanation, FileEntryRange, QueueOrIndexEntryList, RecoveredLogState, TargetMessage,
};
use crate::decode::num::{long_of, pos_of, usize_of};
use crate::decode::{FieldRow, FieldTree, Value};
use crate::facts;
use crate::kafka::format::batch::CONTROL;
use crate::kafka::format::index::AbortedTxn;
use crate::kafka::format::layout;
use crate::kafka::ids;
use crate::recovery::Location;
use crate::recovery::replay::map::LaneKind;
use crate::recovery::replay::trace::StoreSnapshotPoint;
use crate::store::{ReadError, ReadWindow, Store, StorePath};

/// The column names of a partition's index table, which shows the entries of both its offset and
/// time indexes.
const PARTITION_COLUMNS: [&str; 4] = ["index", "offset", "position", "timestamp"];

/// Returns the columns and entry counts for a table of index entries. `name` is either one index
/// file, or a partition, whose offset and time indexes are listed in segment order.
pub fn list(
    store: &Store,
    kind: LaneKind,
    name: &str,
    image: StoreSnapshotPoint,
) -> Result<QueueOrIndexEntryList, ReadError> {
    let path = StorePath::new(name);
    let (columns, files): (&[&str], _) = match (kind, IndexFileKind::from_path(&path)) {
        (LaneKind::Index, Some((index_kind, _))) => (index_kind.columns(), vec![path]),
        (LaneKind::Index, None) => (&[], Vec::new()),
        _ => (&PARTITION_COLUMNS, partition_index_paths(store, &path)),
    };
    let mut pieces = Vec::new();
    let mut first = 0;
    for file in files {
        let Some((index_kind, _)) = IndexFileKind::from_path(&file) else {
            continue;
        };
        let count = written_entry_count(store, &file, index_kind)?;
        pieces.push(FileEntryRange {
            file,
            start: 0,
            step: index_kind.entry_size(),
            first,
            count,
        });
        first = first.saturating_add(long_of(count));
    }
    Ok(QueueOrIndexEntryList {
        kind,
        name: name.to_owned(),
        image,
        columns: columns.iter().map(|column| (*column).to_owned()).collect(),
        pieces,
    })
}

/// Returns the name of the index table that shows `path`: the index file's own path for
/// `LaneKind::Index`, or its partition folder for `LaneKind::Queue`.
pub fn list_of(kind: LaneKind, path: &StorePath) -> Option<String> {
    let is_log = path.name().ends_with(layout::LOG);
    match kind {
        LaneKind::Index => IndexFileKind::from_path(path).map(|_| path.as_str().to_owned()),
        LaneKind::Queue if is_log || IndexFileKind::from_path(path).is_some() => {
            Some(path.parent().as_str().to_owned())
        }
        LaneKind::Queue | LaneKind::Log => None,
    }
}

/// Returns the paths of a partition's offset and time indexes, in segment order.
fn partition_index_paths(store: &Store, dir: &StorePath) -> Vec<StorePath> {
    let names = store.list(dir).unwrap_or_default();
    let mut found: Vec<(i64, StorePath)> = names
        .iter()
        .map(|entry| dir.join(&entry.name))
        .filter_map(|path| match IndexFileKind::from_path(&path)? {
            (IndexFileKind::Offsets | IndexFileKind::Times, base) => Some((base, path)),
            (IndexFileKind::Aborted, _) => None,
        })
        .collect();
    found.sort();
    found.into_iter().map(|(_, path)| path).collect()
}

/// Passes each index entry of `list` to `visit` as a table row, in order, until `visit` returns
/// false.
pub fn for_each_entry(
    store: &Store,
    recovered: &RecoveredLogState,
    options: &RecoveryOptions,
    list: &QueueOrIndexEntryList,
    mut visit: impl FnMut(u64, EntryRow) -> bool,
) -> Result<(), ReadError> {
    let mut logs = SegmentLookup::new(store, recovered, options, list.image);
    let mut row = 0u64;
    for piece in &list.pieces {
        let (Some(file), Some((index_kind, base))) = (
            store.get(&piece.file),
            IndexFileKind::from_path(&piece.file),
        ) else {
            continue;
        };
        let size = usize_of(piece.step);
        let mut window = ReadWindow::for_point_reads(&**file);
        let read = |window: &mut ReadWindow<'_>, at: u64| {
            let bytes = window.bytes_at(at, size);
            let bytes = bytes.map_err(|error| error.in_file(piece.file.as_str()))?;
            Ok::<_, ReadError>(IndexEntry::read(
                index_kind,
                base,
                bytes.get(..size).unwrap_or(bytes),
            ))
        };
        let mut before = match piece.start.checked_sub(piece.step) {
            Some(at) => read(&mut window, at)?,
            None => None,
        };
        let mut log = logs.segment(&piece.file.parent(), base);
        for at in 0..piece.count {
            let start = piece.start.saturating_add(at.saturating_mul(piece.step));
            let length = piece.step.min(file.size().saturating_sub(start));
            let place = Location::before(&piece.file, start, length).in_snapshot(list.image);
            let entry = read(&mut window, start)?;
            let number = piece.first.saturating_add(long_of(at));
            let check = match (&entry, log.as_mut()) {
                (None, _) => IndexEntryCheckResult::invalid_entry("short", facts! {}),
                (Some(entry), _) if entry.is_unwritten() => IndexEntryCheckResult {
                    note: Some(Explanation::new("unwritten", facts! {})),
                    ..IndexEntryCheckResult::default()
                },
                (Some(_), None) => IndexEntryCheckResult::invalid_entry("k-no-log", facts! {}),
                (Some(entry), Some(log)) => log.check_entry(entry, before.as_ref(), base)?,
            };
            let fields = index_entry_column_values(list, &piece.file, entry.as_ref(), &place);
            let entry_row = EntryRow {
                number,
                place,
                fields,
                target: check.target,
                note: check.note,
                wrong: check.wrong,
            };
            if !visit(row, entry_row) {
                return Ok(());
            }
            row = row.saturating_add(1);
            before = entry;
        }
    }
    Ok(())
}

/// Returns an entry's fields, one for each column of the list.
fn index_entry_column_values(
    list: &QueueOrIndexEntryList,
    file: &StorePath,
    entry: Option<&IndexEntry>,
    place: &Location,
) -> FieldTree {
    let mut tree = FieldTree::new("index entry", place.offset);
    let mut put = |name: &str, value: Value| {
        tree.rows.push(FieldRow {
            name: name.to_owned(),
            start: place.offset,
            len: place.length,
            value,
        });
    };
    let none = || Value::Text(String::new());
    let Some(entry) = entry else {
        list.columns.iter().for_each(|column| put(column, none()));
        return tree;
    };
    if list.kind == LaneKind::Queue {
        put("index", Value::Text(file_name_without_leading_zeros(file)));
        let (offset, position, timestamp) = match *entry {
            IndexEntry::Offset { offset, position } => {
                (offset, Value::Int(position.into()), none())
            }
            IndexEntry::Time { timestamp, offset } => (offset, none(), Value::Time(timestamp)),
            IndexEntry::Aborted(txn) => (txn.last_offset, none(), none()),
        };
        put("offset", Value::Int(offset));
        put("position", position);
        put("timestamp", timestamp);
        return tree;
    }
    match *entry {
        IndexEntry::Offset { offset, position } => {
            put("offset", Value::Int(offset));
            put("position", Value::Int(position.into()));
        }
        IndexEntry::Time { timestamp, offset } => {
            put("timestamp", Value::Time(timestamp));
            put("offset", Value::Int(offset));
        }
        IndexEntry::Aborted(txn) => {
            put("version", Value::Int(txn.version.into()));
            put("producerId", Value::Int(txn.producer_id));
            put("firstOffset", Value::Int(txn.first_offset));
            put("lastOffset", Value::Int(txn.last_offset));
            put("lastStableOffset", Value::Int(txn.last_stable_offset));
        }
    }
    tree
}

/// Returns the file name without leading zeros, such as `281.timeindex`.
fn file_name_without_leading_zeros(file: &StorePath) -> String {
    let name = file.name();
    match (layout::offset_from_name(name), name.split_once('.')) {
        (Ok(base), Some((_, extension))) => format!("{base}.{extension}"),
        _ => name.to_owned(),
    }
}

/// The result of checking an index entry against the log.
#[derive(Default)]
struct IndexEntryCheckResult {
    target: Option<TargetMessage>,
    note: Option<Explanation>,
    wrong: Option<Explanation>,
}

impl IndexEntryCheckResult {
    fn invalid_entry(id: &str, facts: crate::recovery::Facts) -> Self {
        Self {
            wrong: Some(Explanation::new(id, facts)),
            ..Self::default()
        }
    }
}

/// How many bytes are searched for the batch that ends at an entry's offset. One entry can cover an
/// append of several batches.
const MAX_APPEND_BYTES: u64 = 16 << 20;

impl SegmentBatchLookup<'_> {
    /// Checks an index entry against its segment, and against the preceding entry `before` for
    /// order.
    fn check_entry(
        &mut self,
        entry: &IndexEntry,
        before: Option<&IndexEntry>,
        base: i64,
    ) -> Result<IndexEntryCheckResult, ReadError> {
        match (*entry, before.copied()) {
            (IndexEntry::Offset { offset, position }, before) => {
                let is_ascending = match before {
                    Some(IndexEntry::Offset { offset: lower, .. }) => lower < offset,
                    _ => true,
                };
                self.check_offset_entry(offset, position, is_ascending)
            }
            (IndexEntry::Time { timestamp, offset }, before) => {
                let is_ascending = match before {
                    Some(IndexEntry::Time {
                        timestamp: older,
                        offset: lower,
                    }) => older < timestamp && lower <= offset,
                    _ => true,
                };
                self.check_time_entry(timestamp, offset, is_ascending)
            }
            (IndexEntry::Aborted(txn), _) => self.check_aborted_entry(&txn, base),
        }
    }

    /// Checks an offset index entry, which holds a batch's position and an offset. Up to 0.10 that
    /// is the batch's first offset. Later it is the last offset of the append, which may span
    /// several batches.
    fn check_offset_entry(
        &mut self,
        offset: i64,
        position: i32,
        is_ascending: bool,
    ) -> Result<IndexEntryCheckResult, ReadError> {
        let at = pos_of(i64::from(position));
        let found = if position < 0 {
            None
        } else {
            self.valid_batch_at(at)?
        };
        let Some(found) = found else {
            return Ok(IndexEntryCheckResult::invalid_entry(
                ids::K_NO_BATCH,
                facts! { position = position },
            ));
        };
        let target = Some(self.target(&found));
        let ends_at = |span: &BatchWithOffsets| span.last == offset;
        let mut ends = ends_at(&found);
        let mut next = found.clone();
        while !ends && next.last < offset && next.batch.end().saturating_sub(at) < MAX_APPEND_BYTES
        {
            match self.valid_batch_at(next.batch.end())? {
                Some(span) => next = span,
                None => break,
            }
            ends = ends_at(&next);
        }
        let wrong = if offset != found.base && !(offset > found.base && ends) {
            let facts = facts! { offset = offset, base = found.base, last = found.last };
            Some(Explanation::new("k-entry-offset", facts))
        } else if !is_ascending {
            Some(Explanation::new("k-entry-back", facts! { offset = offset }))
        } else {
            self.truncation_warning(&found)
        };
        Ok(IndexEntryCheckResult {
            target,
            note: None,
            wrong,
        })
    }

    /// Checks a time index entry, which holds the largest timestamp so far and the offset that has
    /// it.
    fn check_time_entry(
        &mut self,
        timestamp: i64,
        offset: i64,
        is_ascending: bool,
    ) -> Result<IndexEntryCheckResult, ReadError> {
        let Some(found) = self.batch_containing(offset)? else {
            return Ok(IndexEntryCheckResult::invalid_entry(
                "k-no-offset",
                facts! { offset = offset },
            ));
        };
        let latest = found.batch.max_timestamp(self.path).unwrap_or(-1);
        let wrong = if latest != timestamp {
            let facts = facts! { says = timestamp, latest = latest };
            Some(Explanation::new("k-entry-time", facts))
        } else if !is_ascending {
            Some(Explanation::new("k-time-back", facts! { offset = offset }))
        } else {
            self.truncation_warning(&found)
        };
        Ok(IndexEntryCheckResult {
            target: Some(self.target(&found)),
            note: None,
            wrong,
        })
    }

    /// Checks a transaction index entry, whose last offset must be a control batch of the same
    /// producer.
    fn check_aborted_entry(
        &mut self,
        txn: &AbortedTxn,
        base: i64,
    ) -> Result<IndexEntryCheckResult, ReadError> {
        if txn.version != 0 {
            let facts = facts! { version = i64::from(txn.version) };
            return Ok(IndexEntryCheckResult::invalid_entry("k-txn-version", facts));
        }
        if txn.last_offset < base {
            let facts = facts! { last = txn.last_offset, base = base };
            return Ok(IndexEntryCheckResult::invalid_entry("k-txn-below", facts));
        }
        let Some(found) = self.batch_containing(txn.last_offset)? else {
            let facts = facts! { offset = txn.last_offset };
            return Ok(IndexEntryCheckResult::invalid_entry("k-no-offset", facts));
        };
        let header = &found.batch.header;
        let is_control = |attributes| attributes & CONTROL != 0;
        let is_marker = found.batch.is_v2()
            && header.attributes().is_ok_and(is_control)
            && header.producer_id() == Ok(txn.producer_id);
        let wrong = if is_marker {
            self.truncation_warning(&found)
        } else {
            let facts = facts! { offset = txn.last_offset, producer = txn.producer_id };
            Some(Explanation::new("k-txn-marker", facts))
        };
        Ok(IndexEntryCheckResult {
            target: Some(self.target(&found)),
            note: None,
            wrong,
        })
    }
}

#[doc(hidden)]
pub use crate::kafka::compat::contents_entries::*;
