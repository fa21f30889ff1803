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
use crate::decode::num::usize_of;
use crate::store::{Store, StorePath};
use std::collections::BTreeMap;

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
    new_tables: Vec<(u64, u64)>,
    /// The number of edits that remain in this edit's atomic group. The group applies only when it
    /// is complete.
    remaining_in_group: Option<u64>,
}

impl Manifest {
    /// Reads the manifest of the database in `folder`.
    pub fn read(store: &Store, folder: &StorePath) -> DatabaseResult<Self> {
        let current = folder.join("CURRENT");
        let Some(file) = store.get(&current) else {
            return Self::empty_unless_wal_exists(store, folder);
        };
        let mut name = vec![0; usize_of(file.size().min(1 << 10))];
        file.read_exact_at(0, &mut name)
            .map_err(|error| error.in_file(current.as_str()))?;
        let name = String::from_utf8(name).unwrap_or_default();
        let Some(name) = name.strip_suffix('\n') else {
            return damaged_file_error(&current, DamageKind::Form);
        };
        let path = folder.join(name);
        let Some(file) = store.get(&path) else {
            return damaged_file_error(&path, DamageKind::Missing);
        };
        let mut log = RecordLog::of(&**file);
        let mut manifest = Self::default();
        manifest
            .families
            .insert(0, ColumnFamilyFiles::with_name("default"));
        let mut atomic_group = Vec::new();
        let mut known = [false; 3];
        loop {
            let next = log
                .next_record()
                .map_err(|error| error.in_file(path.as_str()))?;
            let record = match next {
                NextRecord::Record(record) => record,
                NextRecord::Damaged => return damaged_file_error(&path, DamageKind::Checksum),
                NextRecord::End { .. } => break,
            };
            let Some(edit) = VersionEdit::decode(&record) else {
                return damaged_file_error(&path, DamageKind::Form);
            };
            let remaining_in_group = edit.remaining_in_group.unwrap_or(0);
            atomic_group.push(edit);
            if remaining_in_group > 0 {
                continue;
            }
            for edit in atomic_group.drain(..) {
                known[0] |= edit.log_number.is_some();
                known[1] |= edit.has_next_file;
                known[2] |= edit.has_last_sequence;
                if !manifest.apply(edit) {
                    return damaged_file_error(&path, DamageKind::Form);
                }
            }
        }
        if known.contains(&false) {
            return damaged_file_error(&path, DamageKind::Form);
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
        let all_there = edit
            .deleted_tables
            .iter()
            .all(|number| family.tables.remove(number).is_some());
        family.tables.extend(edit.new_tables);
        all_there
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
pub fn write_ahead_logs(store: &Store, folder: &StorePath) -> BTreeMap<u64, StorePath> {
    let entries = store.list(folder).unwrap_or_default();
    let numbered = entries.into_iter().filter_map(|entry| {
        let number = entry.name.strip_suffix(".log")?.parse().ok()?;
        Some((number, folder.join(&entry.name)))
    });
    numbered.collect()
}

/// The bit in a manifest field's tag that allows a reader to skip the field if the tag is unknown.
const SAFE_TO_IGNORE_MASK: u64 = 1 << 13;

impl VersionEdit {
    fn decode(record: &[u8]) -> Option<Self> {
        let mut edit = Self::default();
        let mut fields = SliceReader(record);
        while !fields.0.is_empty() {
            match fields.varint()? {
                // The name of the comparator.
                1 => drop(fields.slice()?),
                2 => edit.log_number = Some(fields.varint()?),
                3 => edit.has_next_file = fields.varint().is_some(),
                4 => edit.has_last_sequence = fields.varint().is_some(),
                // A compaction cursor, which has a level and a key.
                5 => {
                    fields.varint()?;
                    fields.slice()?;
                }
                6 => {
                    fields.varint()?;
                    edit.deleted_tables.push(fields.varint()?);
                }
                7 => edit.new_tables.push(read_new_table(&mut fields, &[])?),
                // The previous log number, the oldest log to keep and the highest column family id
                // are not needed.
                9 | 10 | 203 => drop(fields.varint()?),
                100 => edit.new_tables.push(read_new_table(&mut fields, &[0, 0])?),
                102 => edit
                    .new_tables
                    .push(read_new_table_with_path_id(&mut fields)?),
                103 => {
                    edit.new_tables.push(read_new_table(&mut fields, &[0, 0])?);
                    while fields.varint()? != 1 {
                        fields.slice()?;
                    }
                }
                200 => edit.family = fields.varint()?,
                201 => {
                    edit.created_family =
                        Some(String::from_utf8_lossy(fields.slice()?).into_owned())
                }
                202 => edit.is_dropped = true,
                300 => edit.remaining_in_group = Some(fields.varint()?),
                passed if passed & SAFE_TO_IGNORE_MASK != 0 => drop(fields.slice()?),
                _ => return None,
            }
        }
        Some(edit)
    }
}

/// Reads a new table's level, number, size, first and last key, and one further varint for each
/// element of `extra_fields`. Returns the number and the size.
fn read_new_table(fields: &mut SliceReader<'_>, extra_fields: &[u8]) -> Option<(u64, u64)> {
    fields.varint()?;
    let table = (fields.varint()?, fields.varint()?);
    fields.slice()?;
    fields.slice()?;
    for _ in extra_fields {
        fields.varint()?;
    }
    Some(table)
}

/// Reads a new table that has a path id after its number. Returns the number and the size.
fn read_new_table_with_path_id(fields: &mut SliceReader<'_>) -> Option<(u64, u64)> {
    fields.varint()?;
    let number = fields.varint()?;
    fields.varint()?;
    let size = fields.varint()?;
    fields.slice()?;
    fields.slice()?;
    fields.varint()?;
    fields.varint()?;
    Some((number, size))
}

#[doc(hidden)]
pub use crate::rocksdb::compat::manifest::*;
