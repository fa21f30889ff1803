//! Presents a partition's index entries as table rows, and checks each against the batch that it
//! points to.
//!
//! The broker's own index code is in `crate::startup::index`, and [`crate::check`]
//! checks an entire directory.

use super::index_file::{IndexEntry, IndexFileKind, written_entry_count};
use super::segment_log::{BatchWithOffsets, SegmentBatchLookup, SegmentLookup};
use crate::format::batch::NO_TIMESTAMP;
use crate::format::index::AbortedTxn;
use crate::format::layout;
use crate::ids;
use storescope_bytes::decode::field_names;
use storescope_bytes::decode::num::{long_of, usize_of};
use storescope_bytes::decode::{FieldRow, FieldTree, Value};
use storescope_bytes::store::{ReadError, ReadWindow, Store, StorePath};
use storescope_model::Location;
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::rows::{
    EntryRow, Explanation, FileEntryRange, QueueOrIndexEntryList, RecoveredLogState, TargetMessage,
};
use storescope_model::facts;
use storescope_model::replay::map::LaneKind;
use storescope_model::replay::trace::StoreSnapshotPoint;

/// The column names of a partition's index table, which shows the entries of both its offset and
/// time indexes.
const PARTITION_COLUMNS: [&str; 4] = ["index", "offset", "position", field_names::TIMESTAMP];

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
        // A file that is not an index has an empty table.
        (LaneKind::Index, None) => (&[], Vec::new()),
        // A Kafka partition is both a queue and a log, so `name` is its folder in either lane.
        (LaneKind::Queue | LaneKind::Log, _) => {
            (&PARTITION_COLUMNS, partition_index_paths(store, &path))
        }
    };
    Ok(QueueOrIndexEntryList {
        kind,
        name: name.to_owned(),
        image,
        columns: columns.iter().map(|column| (*column).to_owned()).collect(),
        pieces: entry_ranges(store, files)?,
    })
}

/// Returns the written entries of each index file among `files`, numbered consecutively from 0.
fn entry_ranges(store: &Store, files: Vec<StorePath>) -> Result<Vec<FileEntryRange>, ReadError> {
    let mut ranges = Vec::new();
    let mut first_number = 0;
    for file in files {
        let Some((index_kind, _)) = IndexFileKind::from_path(&file) else {
            continue;
        };
        let count = written_entry_count(store, &file, index_kind)?;
        ranges.push(FileEntryRange {
            file,
            start: 0,
            step: index_kind.entry_size(),
            first: first_number,
            count,
        });
        first_number = first_number.saturating_add(long_of(count));
    }
    Ok(ranges)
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
/// false. The first argument of `visit` counts the rows from 0. Each row has the result of checking
/// its entry against the log. Files that are not in `store` are skipped.
pub fn for_each_entry(
    store: &Store,
    recovered: &RecoveredLogState,
    options: &RecoveryOptions,
    list: &QueueOrIndexEntryList,
    mut visit: impl FnMut(u64, EntryRow) -> bool,
) -> Result<(), ReadError> {
    let mut segments = SegmentLookup::new(store, recovered, options, list.image);
    let mut row_number = 0u64;
    for range in &list.pieces {
        let Some(mut reader) = EntryReader::open(store, range) else {
            continue;
        };
        // Each entry is checked for order against its predecessor, even the first of the range.
        let mut previous = reader.entry_before_range()?;
        let mut segment = segments.segment(&range.file.parent(), reader.base_offset);
        for index in 0..range.count {
            let location = reader.location_of(index).in_snapshot(list.image);
            let entry = reader.entry_at(location.offset)?;
            let check = check_against_log(
                entry.as_ref(),
                previous.as_ref(),
                segment.as_mut(),
                reader.base_offset,
            )?;
            let row = EntryRow {
                number: range.first.saturating_add(long_of(index)),
                fields: index_entry_column_values(list, entry.as_ref(), &location),
                place: location,
                target: check.target,
                note: check.note,
                wrong: check.defect,
            };
            if !visit(row_number, row) {
                return Ok(());
            }
            row_number = row_number.saturating_add(1);
            previous = entry;
        }
    }
    Ok(())
}

/// Reads a range of entries from one index file.
struct EntryReader<'a> {
    range: &'a FileEntryRange,
    window: ReadWindow<'a>,
    file_size: u64,
    kind: IndexFileKind,
    /// The base offset of the index's segment.
    base_offset: i64,
}

impl<'a> EntryReader<'a> {
    /// Returns `None` if the range's file is missing or is not an index.
    fn open(store: &'a Store, range: &'a FileEntryRange) -> Option<Self> {
        let file = store.get(&range.file)?;
        let (kind, base_offset) = IndexFileKind::from_path(&range.file)?;
        Some(Self {
            range,
            window: ReadWindow::for_point_reads(&**file),
            file_size: file.size(),
            kind,
            base_offset,
        })
    }

    fn location_of(&self, index: u64) -> Location {
        let range = self.range;
        let start = range.start.saturating_add(index.saturating_mul(range.step));
        let length = range.step.min(self.file_size.saturating_sub(start));
        Location::before(&range.file, start, length)
    }

    /// Returns `None` if the file ends within the entry.
    fn entry_at(&mut self, position: u64) -> Result<Option<IndexEntry>, ReadError> {
        let size = usize_of(self.range.step);
        let bytes = self
            .window
            .bytes_at(position, size)
            .map_err(|error| error.in_file(self.range.file.as_str()))?;
        Ok(IndexEntry::read(
            self.kind,
            self.base_offset,
            bytes.get(..size).unwrap_or(bytes),
        ))
    }

    fn entry_before_range(&mut self) -> Result<Option<IndexEntry>, ReadError> {
        match self.range.start.checked_sub(self.range.step) {
            Some(position) => self.entry_at(position),
            None => Ok(None),
        }
    }
}

/// Checks an entry, which may be incomplete, against its segment, which may be missing.
fn check_against_log(
    entry: Option<&IndexEntry>,
    previous: Option<&IndexEntry>,
    segment: Option<&mut SegmentBatchLookup<'_>>,
    base_offset: i64,
) -> Result<IndexEntryCheckResult, ReadError> {
    Ok(match (entry, segment) {
        (None, _) => IndexEntryCheckResult::invalid_entry("short", facts! {}),
        (Some(entry), _) if entry.is_unwritten() => IndexEntryCheckResult {
            note: Some(Explanation::new("unwritten", facts! {})),
            ..IndexEntryCheckResult::default()
        },
        (Some(_), None) => IndexEntryCheckResult::invalid_entry("k-no-log", facts! {}),
        (Some(entry), Some(segment)) => segment.check_entry(entry, previous, base_offset)?,
    })
}

/// Returns true if `entry` may follow `previous`. Offsets must increase in an offset index. In a
/// time index, timestamps must increase and offsets must not decrease.
fn is_in_order(previous: &IndexEntry, entry: &IndexEntry) -> bool {
    use IndexEntry::{Offset, Time};
    match (*previous, *entry) {
        (
            Offset {
                offset: previous_offset,
                ..
            },
            Offset { offset, .. },
        ) => previous_offset < offset,
        (
            Time {
                timestamp: previous_timestamp,
                offset: previous_offset,
            },
            Time { timestamp, offset },
        ) => previous_timestamp < timestamp && previous_offset <= offset,
        _ => true,
    }
}

/// Returns an entry's fields, one for each column of the list. They are empty if `entry` is `None`,
/// because the file ends within it.
fn index_entry_column_values(
    list: &QueueOrIndexEntryList,
    entry: Option<&IndexEntry>,
    location: &Location,
) -> FieldTree {
    let mut tree = FieldTree::new("index entry", location.offset);
    let mut put = |name: &str, value: Value| {
        tree.rows.push(FieldRow {
            name: name.to_owned(),
            start: location.offset,
            len: location.length,
            value,
        });
    };
    match entry {
        None => {
            for column in &list.columns {
                put(column, empty_cell());
            }
        }
        // A partition's table mixes the entries of its offset and time indexes.
        Some(entry) if matches!(list.kind, LaneKind::Queue | LaneKind::Log) => {
            put_partition_columns(entry, &location.file, put)
        }
        Some(entry) => put_index_file_columns(entry, put),
    }
    tree
}

fn empty_cell() -> Value {
    Value::Text(String::new())
}

/// Passes an entry's values for the [`PARTITION_COLUMNS`] to `put`.
fn put_partition_columns(entry: &IndexEntry, file: &StorePath, mut put: impl FnMut(&str, Value)) {
    let (offset, position, timestamp) = match *entry {
        IndexEntry::Offset { offset, position } => {
            (offset, Value::Int(position.into()), empty_cell())
        }
        IndexEntry::Time { timestamp, offset } => (offset, empty_cell(), Value::Time(timestamp)),
        IndexEntry::Aborted(txn) => (txn.last_offset, empty_cell(), empty_cell()),
    };
    put("index", Value::Text(file_name_without_leading_zeros(file)));
    put("offset", Value::Int(offset));
    put("position", position);
    put(field_names::TIMESTAMP, timestamp);
}

/// Passes an entry's values for the columns of its own kind of index to `put`.
fn put_index_file_columns(entry: &IndexEntry, mut put: impl FnMut(&str, Value)) {
    match *entry {
        IndexEntry::Offset { offset, position } => {
            put("offset", Value::Int(offset));
            put("position", Value::Int(position.into()));
        }
        IndexEntry::Time { timestamp, offset } => {
            put(field_names::TIMESTAMP, Value::Time(timestamp));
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
    defect: Option<Explanation>,
}

impl IndexEntryCheckResult {
    fn invalid_entry(id: &str, facts: storescope_model::Facts) -> Self {
        Self {
            defect: Some(Explanation::new(id, facts)),
            ..Self::default()
        }
    }
}

/// How many bytes are searched for the batch that ends at an entry's offset. One entry can cover an
/// append of several batches.
const MAX_APPEND_BYTES: u64 = 16 << 20;

impl SegmentBatchLookup<'_> {
    /// Checks an index entry against its segment, and against the `previous` entry for
    /// order.
    fn check_entry(
        &mut self,
        entry: &IndexEntry,
        previous: Option<&IndexEntry>,
        base_offset: i64,
    ) -> Result<IndexEntryCheckResult, ReadError> {
        let is_ascending = previous.is_none_or(|previous| is_in_order(previous, entry));
        match *entry {
            IndexEntry::Offset { offset, position } => {
                self.check_offset_entry(offset, position, is_ascending)
            }
            IndexEntry::Time { timestamp, offset } => {
                self.check_time_entry(timestamp, offset, is_ascending)
            }
            IndexEntry::Aborted(txn) => self.check_aborted_entry(&txn, base_offset),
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
        let batch = match u64::try_from(position) {
            Ok(position) => self.valid_batch_at(position)?,
            Err(_) => None,
        };
        let Some(batch) = batch else {
            let facts = facts! { position = position };
            return Ok(IndexEntryCheckResult::invalid_entry(ids::K_NO_BATCH, facts));
        };
        let ends_append = self.append_ends_at(&batch, offset)?;
        let offset_matches =
            offset == batch.base_offset || (offset > batch.base_offset && ends_append);
        let defect = if !offset_matches {
            let facts =
                facts! { offset = offset, base = batch.base_offset, last = batch.last_offset };
            Some(Explanation::new("k-entry-offset", facts))
        } else if !is_ascending {
            Some(Explanation::new("k-entry-back", facts! { offset = offset }))
        } else {
            self.truncation_warning(&batch)
        };
        Ok(self.result_with_target(&batch, defect))
    }

    /// Returns the result for an entry that points to `batch`.
    fn result_with_target(
        &self,
        batch: &BatchWithOffsets,
        defect: Option<Explanation>,
    ) -> IndexEntryCheckResult {
        IndexEntryCheckResult {
            target: Some(self.target(batch)),
            note: None,
            defect,
        }
    }

    /// Returns true if `first`, or a batch soon after it, has `offset` as its last offset.
    fn append_ends_at(&mut self, first: &BatchWithOffsets, offset: i64) -> Result<bool, ReadError> {
        let search_end = first.batch.position.saturating_add(MAX_APPEND_BYTES);
        let mut current = first.clone();
        while current.last_offset < offset && current.batch.end() < search_end {
            match self.valid_batch_at(current.batch.end())? {
                Some(next) => current = next,
                None => break,
            }
        }
        Ok(current.last_offset == offset)
    }

    /// Checks a time index entry, which holds the largest timestamp so far and the offset that has
    /// it.
    fn check_time_entry(
        &mut self,
        timestamp: i64,
        offset: i64,
        is_ascending: bool,
    ) -> Result<IndexEntryCheckResult, ReadError> {
        let Some(indexed) = self.batch_containing(offset)? else {
            let facts = facts! { offset = offset };
            return Ok(IndexEntryCheckResult::invalid_entry("k-no-offset", facts));
        };
        let max_timestamp = indexed
            .batch
            .max_timestamp(self.path)
            .unwrap_or(NO_TIMESTAMP);
        let defect = if max_timestamp != timestamp {
            let facts = facts! { says = timestamp, latest = max_timestamp };
            Some(Explanation::new("k-entry-time", facts))
        } else if !is_ascending {
            Some(Explanation::new("k-time-back", facts! { offset = offset }))
        } else {
            self.truncation_warning(&indexed)
        };
        Ok(self.result_with_target(&indexed, defect))
    }

    /// Checks a transaction index entry. It must have version 0, and its last offset must be a
    /// control batch of the same producer in the segment that starts at `base_offset`.
    fn check_aborted_entry(
        &mut self,
        txn: &AbortedTxn,
        base_offset: i64,
    ) -> Result<IndexEntryCheckResult, ReadError> {
        if txn.version != 0 {
            let facts = facts! { version = i64::from(txn.version) };
            return Ok(IndexEntryCheckResult::invalid_entry("k-txn-version", facts));
        }
        if txn.last_offset < base_offset {
            let facts = facts! { last = txn.last_offset, base = base_offset };
            return Ok(IndexEntryCheckResult::invalid_entry("k-txn-below", facts));
        }
        let Some(target) = self.batch_containing(txn.last_offset)? else {
            let facts = facts! { offset = txn.last_offset };
            return Ok(IndexEntryCheckResult::invalid_entry("k-no-offset", facts));
        };
        let batch = &target.batch;
        let is_marker = batch.is_control() && batch.header.producer_id() == Ok(txn.producer_id);
        let defect = if is_marker {
            self.truncation_warning(&target)
        } else {
            let facts = facts! { offset = txn.last_offset, producer = txn.producer_id };
            Some(Explanation::new("k-txn-marker", facts))
        };
        Ok(self.result_with_target(&target, defect))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn partition_rows_match_the_columns_in_either_lane() {
        let entry = IndexEntry::Offset {
            offset: 4,
            position: 100,
        };
        let path = StorePath::new("orders-0/00000000000000000000.index");
        let location = Location::before(&path, 0, 8);
        for kind in [LaneKind::Queue, LaneKind::Log] {
            let list = QueueOrIndexEntryList {
                kind,
                name: "orders-0".to_owned(),
                image: StoreSnapshotPoint::Before,
                columns: PARTITION_COLUMNS.map(str::to_owned).to_vec(),
                pieces: Vec::new(),
            };
            let fields = index_entry_column_values(&list, Some(&entry), &location);
            let names: Vec<String> = fields.rows.into_iter().map(|row| row.name).collect();
            assert_eq!(names, list.columns);
        }
    }
}
