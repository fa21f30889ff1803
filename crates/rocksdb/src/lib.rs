//! Reads the column families of a RocksDB database as RocksDB would recover them. It never writes,
//! and loads one block at a time.
//!
//! | module | purpose |
//! |---|---|
//! | [`varint`] | decodes integers and length-prefixed slices |
//! | `record_log` | reads the record format of the manifest and the write-ahead logs |
//! | `manifest` | lists the column families and their tables |
//! | `block` | decompresses and decodes one block of sorted keys |
//! | `table` | reads `*.sst` files, which hold blocks and an index |
//! | [`write_ahead`] | replays `*.log` files, which hold the writes that are not flushed yet |
//! | `entries` | merges tables and logs in key order |
//!
//! Source: `DBImpl::Recover`, `VersionSet::Recover`, as of RocksDB 8.4, which RocketMQ 5 bundles.
//! Keys and values are opaque here. Merge operators, blobs and partitioned indexes, which RocketMQ
//! does not use, are reported as [`DamageKind::NotKnown`].

#![cfg_attr(test, allow(clippy::restriction, reason = "tests may panic"))]

mod block;
mod entries;
mod manifest;
mod record_log;
mod table;
pub mod varint;
pub mod write_ahead;

use entries::MergedEntries;
use manifest::{Manifest, TableSessions};
use std::collections::BTreeMap;
use std::rc::Rc;
use storescope_bytes::store::{ReadError, Store, StorePath};
use table::Table;
use write_ahead::{Memtable, WalRecoveryMode};

/// An error that prevents opening a database or reading further keys.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DatabaseError {
    /// A file could not be read.
    Unread(ReadError),
    Damaged {
        file: StorePath,
        why: DamageKind,
    },
}

/// The kind of damage in a database file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DamageKind {
    /// A file that another file refers to does not exist.
    Missing,
    /// The file's size differs from that in the manifest.
    Length,
    Checksum,
    /// The file is malformed.
    Form,
    /// `CURRENT` is missing but a write-ahead log exists, so RocksDB refuses to create a new
    /// database.
    Left,
    /// The database has a column family that the application does not open.
    Family,
    /// A column family's tables are newer than a corrupt write-ahead log.
    Ahead,
    /// The file uses a feature that RocketMQ does not use and this reader does not support.
    NotKnown,
}

impl DamageKind {
    /// Returns the stable id that is used in text keys.
    pub fn id(self) -> &'static str {
        match self {
            Self::Missing => "missing",
            Self::Length => "length",
            Self::Checksum => "checksum",
            Self::Form => "form",
            Self::Left => "left",
            Self::Family => "family",
            Self::Ahead => "ahead",
            Self::NotKnown => "not-known",
        }
    }
}

impl From<ReadError> for DatabaseError {
    fn from(error: ReadError) -> Self {
        Self::Unread(error)
    }
}

/// The result of reading from a database.
pub type DatabaseResult<T> = Result<T, DatabaseError>;

/// Returns the error for a damaged file.
pub(crate) fn damaged_file_error<T>(file: &StorePath, why: DamageKind) -> DatabaseResult<T> {
    Err(DatabaseError::Damaged {
        file: file.clone(),
        why,
    })
}

/// The options with which the application opens the database.
#[derive(Clone, Copy, Debug)]
pub struct OpenOptions<'a> {
    /// The column families to open. A missing one is created, and an extra one is an error. `None`
    /// opens those that exist.
    pub families: Option<&'a [&'a str]>,
    pub replay: WalRecoveryMode,
}

/// An open RocksDB database. Only each table's index and its most recently read block are kept in
/// memory.
#[derive(Default)]
pub struct Database {
    families: BTreeMap<String, ColumnFamily>,
    skipped_log: Option<StorePath>,
}

/// One column family of an open database.
#[derive(Default)]
pub struct ColumnFamily {
    /// The changes from the write-ahead logs, which are newer than all tables.
    memtable: Memtable,
    tables: Vec<Rc<Table>>,
}

impl Database {
    /// Opens the database in `folder`, and replays its write-ahead logs in memory.
    pub fn open(store: &Store, folder: &StorePath, how: OpenOptions<'_>) -> DatabaseResult<Self> {
        let mut sessions = TableSessions::new();
        let manifest = Manifest::read(store, folder, &mut sessions)?;
        let mut families = BTreeMap::new();
        let (mut memtables, skipped_log) =
            write_ahead::replay_and_find_gap(store, folder, &manifest, how.replay)?;
        for (id, family) in manifest.families {
            if how
                .families
                .is_some_and(|known| !known.contains(&family.name.as_str()))
            {
                return damaged_file_error(&folder.join("CURRENT"), DamageKind::Family);
            }
            let mut tables = Vec::with_capacity(family.tables.len());
            for (number, size) in family.tables {
                let table = Table::open(store, folder, number, size)?;
                // RocksDB rejects a table of another database: "Mismatch in unique ID".
                let both = table.session.zip(sessions.get(&number).copied());
                if both.is_some_and(|(own, listed)| own != listed) {
                    return damaged_file_error(&table.path, DamageKind::Checksum);
                }
                tables.push(Rc::new(table));
            }
            let memtable = memtables.remove(&id).unwrap_or_default();
            families.insert(family.name, ColumnFamily { memtable, tables });
        }
        for name in how.families.unwrap_or(&["default"]) {
            families.entry((*name).to_owned()).or_default();
        }
        Ok(Self {
            families,
            skipped_log,
        })
    }

    /// Returns the first write-ahead log in which opening has skipped damaged changes.
    pub fn skipped_log(&self) -> Option<&StorePath> {
        self.skipped_log.as_ref()
    }

    /// Verifies the checksums of each column family's newest blocks, up to `max_bytes` of them.
    pub fn verify_newest_tables(&self, max_bytes: u64) -> DatabaseResult<()> {
        for family in self.families.values() {
            let mut budget = max_bytes;
            for table in family.tables.iter().rev() {
                table.verify_blocks(&mut budget)?;
            }
        }
        Ok(())
    }

    /// Iterates over the column families in name order.
    pub fn families(&self) -> impl Iterator<Item = (&str, &ColumnFamily)> {
        let all = self.families.iter();
        all.map(|(name, family)| (name.as_str(), family))
    }

    /// Returns the column family with this name.
    pub fn family(&self, name: &str) -> Option<&ColumnFamily> {
        self.families.get(name)
    }
}

impl ColumnFamily {
    /// Returns the value of a key, or `None` if it does not exist or is deleted.
    pub fn get(&self, key: &[u8]) -> DatabaseResult<Option<Vec<u8>>> {
        if let Some(value) = self.memtable.keys.get(key) {
            return Ok(value.clone());
        }
        if self.memtable.has_deleted(key) {
            return Ok(None);
        }
        let mut newest: Option<(u64, Option<Vec<u8>>)> = None;
        for table in &self.tables {
            let at = table.seek(key)?;
            if let Some(change) = table.change(&at)?
                && change.key == key
                && newest
                    .as_ref()
                    .is_none_or(|(sequence, _)| change.sequence > *sequence)
            {
                newest = Some((change.sequence, change.value.map(<[u8]>::to_vec)));
            }
        }
        let deleted = self.tables.iter().map(|table| table.deleted_at(key)).max();
        let newest = newest.filter(|(sequence, _)| deleted.unwrap_or(0) <= *sequence);
        Ok(newest.and_then(|(_, value)| value))
    }

    /// Returns true if `file` is the family's most recently written table.
    pub fn is_newest(&self, file: &StorePath) -> bool {
        self.tables.last().is_some_and(|table| table.path == *file)
    }

    /// Returns a cursor over the keys and values, from the first key that is not less than `key`.
    pub fn from(&self, key: &[u8]) -> DatabaseResult<MergedEntries<'_>> {
        MergedEntries::seek(&self.memtable, &self.tables, key)
    }
}
