//! Reads `CURRENT` and the manifest that it names, which lists the column families and their
//! tables. A manifest is a log of edits.
//!
//! An edit is a sequence of tagged fields. These are the tags that matter here:
//!
//! | tag | field |
//! |---|---|
//! | 2 | the family's log number: earlier write-ahead logs are flushed to its tables |
//! | 3, 4 | next file number, last sequence number |
//! | 6 | deleted table: level, number |
//! | 100, 102, 103 | new table: level, number, size, first and last key, and more |
//! | 200 | the column family of the edit; the default is 0 |
//! | 201, 202 | the column family is created, or dropped |
//! | 300 | the number of edits that remain in an atomic group |
//!
//! Source: `VersionEdit::DecodeFrom`, `VersionEditHandler`.

use super::record_log::{NextRecord, RecordLog};
use super::varint::SliceReader;
use super::{DamageKind, DatabaseResult, damaged_file_error};
use std::collections::BTreeMap;
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::store::{Store, StorePath};

/// The most bytes that are read from `CURRENT`, which holds only a file name.
const MAX_CURRENT_BYTES: u64 = 1 << 10;

/// The id of the column family that every database has.
pub(super) const DEFAULT_FAMILY_ID: u64 = 0;

/// The column families of a database, by id, after all edits are applied.
#[derive(Default)]
pub struct Manifest {
    pub families: BTreeMap<u64, ColumnFamilyFiles>,
}

/// The name and the table files of one column family.
#[derive(Default)]
pub struct ColumnFamilyFiles {
    pub name: String,
    /// Write-ahead logs with a lower number are already flushed to the tables.
    pub log_number: u64,
    /// The size of each table file, by file number.
    pub tables: BTreeMap<u64, u64>,
}

/// The first half of each table's unique id, by file number. It identifies the run of the database
/// that wrote the table, which RocksDB calls a session.
pub(super) type TableSessions = BTreeMap<u64, u64>;

/// One record of a manifest.
#[derive(Default)]
struct VersionEdit {
    family: u64,
    created_family: Option<String>,
    is_dropped: bool,
    log_number: Option<u64>,
    has_next_file: bool,
    has_last_sequence: bool,
    deleted_tables: Vec<u64>,
    /// The file number and the size of each new table.
    new_tables: Vec<(u64, u64)>,
    sessions: TableSessions,
    /// The number of edits that remain in this edit's atomic group. The group applies only when it
    /// is complete.
    remaining_in_group: Option<u64>,
}

impl Manifest {
    /// Reads the manifest of the database in `folder`.
    /// Also fills in `sessions`.
    pub(super) fn read(
        store: &Store,
        folder: &StorePath,
        sessions: &mut TableSessions,
    ) -> DatabaseResult<Self> {
        let current = folder.join("CURRENT");
        let Some(file) = store.get(&current) else {
            return Self::empty_unless_wal_exists(store, folder);
        };
        let mut bytes = vec![0; usize_of(file.size().min(MAX_CURRENT_BYTES))];
        file.read_exact_at(0, &mut bytes)
            .map_err(|error| error.in_file(current.as_str()))?;
        let text = String::from_utf8(bytes).unwrap_or_default();
        match text.strip_suffix('\n') {
            Some(manifest_name) => Self::replay_edits(store, &folder.join(manifest_name), sessions),
            None => damaged_file_error(&current, DamageKind::Form),
        }
    }

    /// Applies the edits of the manifest at `path`. The edits of an incomplete atomic group at its
    /// end are ignored.
    fn replay_edits(
        store: &Store,
        path: &StorePath,
        sessions: &mut TableSessions,
    ) -> DatabaseResult<Self> {
        let Some(file) = store.get(path) else {
            return damaged_file_error(path, DamageKind::Missing);
        };
        let mut log = RecordLog::of(&**file);
        let mut manifest = Self {
            families: BTreeMap::from([(
                DEFAULT_FAMILY_ID,
                ColumnFamilyFiles::with_name("default"),
            )]),
        };
        let mut atomic_group = Vec::new();
        // RocksDB rejects a manifest in which one of these three fields never occurs.
        let mut has_log_number = false;
        let mut has_next_file = false;
        let mut has_last_sequence = false;
        while let Some(edit) = read_next_edit(&mut log, path)? {
            let remaining_in_group = edit.remaining_in_group.unwrap_or(0);
            atomic_group.push(edit);
            if remaining_in_group > 0 {
                continue;
            }
            for edit in atomic_group.drain(..) {
                has_log_number |= edit.log_number.is_some();
                has_next_file |= edit.has_next_file;
                has_last_sequence |= edit.has_last_sequence;
                sessions.extend(&edit.sessions);
                if !manifest.apply(edit) {
                    return damaged_file_error(path, DamageKind::Form);
                }
            }
        }
        if !(has_log_number && has_next_file && has_last_sequence) {
            return damaged_file_error(path, DamageKind::Form);
        }
        Ok(manifest)
    }

    /// Handles a database folder without a `CURRENT` file. RocksDB creates an empty database there,
    /// or fails if a write-ahead log exists.
    fn empty_unless_wal_exists(store: &Store, folder: &StorePath) -> DatabaseResult<Self> {
        match write_ahead_logs(store, folder).first_key_value() {
            Some((_, log)) => damaged_file_error(log, DamageKind::Left),
            None => Ok(Self::default()),
        }
    }

    /// Applies one manifest record to the column families. Returns false if the record contradicts
    /// the earlier ones.
    fn apply(&mut self, edit: VersionEdit) -> bool {
        if let Some(name) = edit.created_family {
            let family = ColumnFamilyFiles::with_name(&name);
            return self.families.insert(edit.family, family).is_none();
        }
        if edit.is_dropped {
            return self.families.remove(&edit.family).is_some();
        }
        let Some(family) = self.families.get_mut(&edit.family) else {
            return false;
        };
        if let Some(number) = edit.log_number {
            family.log_number = family.log_number.max(number);
        }
        // Remove before adding, because a table that moves to another level is in both lists.
        let had_deleted_tables = edit
            .deleted_tables
            .iter()
            .all(|number| family.tables.remove(number).is_some());
        family.tables.extend(edit.new_tables);
        had_deleted_tables
    }
}

impl ColumnFamilyFiles {
    fn with_name(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            ..Self::default()
        }
    }
}

/// Returns the write-ahead logs in `folder`, such as `000012.log`, by number.
pub(crate) fn write_ahead_logs(store: &Store, folder: &StorePath) -> BTreeMap<u64, StorePath> {
    let entries = store.list(folder).unwrap_or_default();
    let numbered = entries.into_iter().filter_map(|entry| {
        let number = entry.name.strip_suffix(".log")?.parse().ok()?;
        Some((number, folder.join(&entry.name)))
    });
    numbered.collect()
}

/// Reads the next edit of the manifest at `path`, or returns `None` at its end.
fn read_next_edit(
    log: &mut RecordLog<'_>,
    path: &StorePath,
) -> DatabaseResult<Option<VersionEdit>> {
    let next = log
        .next_record()
        .map_err(|error| error.in_file(path.as_str()))?;
    match next {
        NextRecord::Record(record) => match VersionEdit::decode(&record) {
            Some(edit) => Ok(Some(edit)),
            None => damaged_file_error(path, DamageKind::Form),
        },
        NextRecord::Damaged => damaged_file_error(path, DamageKind::Checksum),
        NextRecord::End { .. } => Ok(None),
    }
}

/// The bit in a manifest field's tag that allows a reader to skip the field if the tag is unknown.
const SAFE_TO_IGNORE_MASK: u64 = 1 << 13;

/// The tags of a manifest record's fields, as RocksDB's `version_edit.h` names them.
mod tag {
    pub(crate) const COMPARATOR: u64 = 1;
    pub(crate) const LOG_NUMBER: u64 = 2;
    pub(crate) const NEXT_FILE_NUMBER: u64 = 3;
    pub(crate) const LAST_SEQUENCE: u64 = 4;
    pub(crate) const COMPACT_CURSOR: u64 = 5;
    pub(crate) const DELETED_FILE: u64 = 6;
    pub(crate) const NEW_FILE: u64 = 7;
    pub(crate) const PREV_LOG_NUMBER: u64 = 9;
    pub(crate) const MIN_LOG_NUMBER_TO_KEEP: u64 = 10;
    pub(crate) const NEW_FILE_2: u64 = 100;
    pub(crate) const NEW_FILE_3: u64 = 102;
    pub(crate) const NEW_FILE_4: u64 = 103;
    pub(crate) const COLUMN_FAMILY: u64 = 200;
    pub(crate) const COLUMN_FAMILY_ADD: u64 = 201;
    pub(crate) const COLUMN_FAMILY_DROP: u64 = 202;
    pub(crate) const MAX_COLUMN_FAMILY: u64 = 203;
    pub(crate) const IN_ATOMIC_GROUP: u64 = 300;
    /// Ends the custom fields of a [`NEW_FILE_4`].
    pub(crate) const TERMINATE: u64 = 1;
    pub(crate) const UNIQUE_ID: u64 = 12;
}

impl VersionEdit {
    /// Decodes one manifest record (`VersionEdit::DecodeFrom`). Returns `None` if it is malformed
    /// or has an unknown field that must not be ignored.
    fn decode(record: &[u8]) -> Option<Self> {
        let mut edit = Self::default();
        let mut fields = SliceReader(record);
        while !fields.is_empty() {
            match fields.varint()? {
                tag::LOG_NUMBER => edit.log_number = Some(fields.varint()?),
                tag::NEXT_FILE_NUMBER => {
                    let _number = fields.varint()?;
                    edit.has_next_file = true;
                }
                tag::LAST_SEQUENCE => {
                    let _sequence = fields.varint()?;
                    edit.has_last_sequence = true;
                }
                tag::DELETED_FILE => {
                    let _level = fields.varint()?;
                    edit.deleted_tables.push(fields.varint()?);
                }
                version @ (tag::NEW_FILE | tag::NEW_FILE_2 | tag::NEW_FILE_3 | tag::NEW_FILE_4) => {
                    let table = read_new_table(&mut fields, version, &mut edit.sessions)?;
                    edit.new_tables.push(table);
                }
                tag::COLUMN_FAMILY => edit.family = fields.varint()?,
                tag::COLUMN_FAMILY_ADD => {
                    let name = String::from_utf8_lossy(fields.slice()?);
                    edit.created_family = Some(name.into_owned());
                }
                tag::COLUMN_FAMILY_DROP => edit.is_dropped = true,
                tag::IN_ATOMIC_GROUP => edit.remaining_in_group = Some(fields.varint()?),
                // The remaining fields are not needed.
                tag::COMPACT_CURSOR => {
                    let _level = fields.varint()?;
                    let _key = fields.slice()?;
                }
                tag::PREV_LOG_NUMBER | tag::MIN_LOG_NUMBER_TO_KEEP | tag::MAX_COLUMN_FAMILY => {
                    fields.varint()?;
                }
                tag::COMPARATOR => {
                    fields.slice()?;
                }
                unknown if unknown & SAFE_TO_IGNORE_MASK != 0 => {
                    fields.slice()?;
                }
                _ => return None,
            }
        }
        Some(edit)
    }
}

/// Reads a new table in the format of the tag `version`, and returns its number and size.
fn read_new_table(
    fields: &mut SliceReader<'_>,
    version: u64,
    sessions: &mut TableSessions,
) -> Option<(u64, u64)> {
    let _level = fields.varint()?;
    let number = fields.varint()?;
    if version == tag::NEW_FILE_3 {
        let _path_id = fields.varint()?;
    }
    let size = fields.varint()?;
    let _first_key = fields.slice()?;
    let _last_key = fields.slice()?;
    if version != tag::NEW_FILE {
        let _first_sequence = fields.varint()?;
        let _last_sequence = fields.varint()?;
    }
    if version == tag::NEW_FILE_4 {
        loop {
            match fields.varint()? {
                tag::TERMINATE => break,
                tag::UNIQUE_ID => {
                    sessions.insert(number, SliceReader(fields.slice()?).u64()?);
                }
                _ => {
                    fields.slice()?;
                }
            }
        }
    }
    Some((number, size))
}
