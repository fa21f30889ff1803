//! The files of a RocksDB database: what its column families hold, as its own next start would find it. Read only, a block at a time.
//!
//! | file | tells |
//! |---|---|
//! | [`varint`] | its numbers |
//! | [`record_log`] | records in blocks of 32 KiB: the form of the manifest and of the write-ahead logs |
//! | [`manifest`] | which families there are, and which tables are theirs |
//! | [`block`] | keys in order, packed |
//! | [`table`] | `*.sst`: many of these, with an index |
//! | [`write_ahead`] | `*.log`: what was written and is in no table yet |
//! | [`entries`] | all of it together, key by key |
//!
//! Source: `DBImpl::Recover`, `VersionSet::Recover`, as of RocksDB 8.4, which RocketMQ 5 brings. Not here: what keys and values mean; merge
//! operators, blobs and partitioned indexes, which RocketMQ does not use: a family that has them is [`Why::NotKnown`].

pub mod block;
pub mod entries;
pub mod manifest;
pub mod record_log;
pub mod table;
pub mod varint;
pub mod write_ahead;

use crate::store::{ReadError, Store, StorePath};
use entries::Entries;
use manifest::Manifest;
use std::collections::BTreeMap;
use std::rc::Rc;
use table::Table;
use write_ahead::{Recent, Replay};

/// What keeps a database from being opened, or its keys from being read on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fault {
    /// The host did not give the bytes.
    Unread(ReadError),
    Damaged {
        file: StorePath,
        why: Why,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Why {
    /// A file that another one names is not there.
    Missing,
    /// It is not as long as the manifest says.
    Length,
    Checksum,
    /// It holds no such thing as should be there.
    Form,
    /// `CURRENT` is lost and a write-ahead log is there: no new database is made beside it.
    Left,
    /// A family that its owner does not ask for.
    Family,
    /// The tables of a family are ahead of a write-ahead log that breaks off.
    Ahead,
    /// A form that RocketMQ does not write, and that is not read here.
    NotKnown,
}

impl Why {
    /// Its word in texts.
    pub fn word(self) -> &'static str {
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

impl From<ReadError> for Fault {
    fn from(error: ReadError) -> Self {
        Self::Unread(error)
    }
}

pub type Read<T> = Result<T, Fault>;

pub(crate) fn damaged<T>(file: &StorePath, why: Why) -> Read<T> {
    Err(Fault::Damaged {
        file: file.clone(),
        why,
    })
}

/// How its owner opens it.
#[derive(Clone, Copy, Debug)]
pub struct Opened<'a> {
    /// The families that its owner knows: one that is missing is made, a further one is an error. `None`: whichever there are.
    pub families: Option<&'a [&'a str]>,
    pub replay: Replay,
}

/// An open database. Its tables' indexes are in memory, and of each table the block that was read last.
#[derive(Default)]
pub struct Database {
    families: BTreeMap<String, Family>,
}

#[derive(Default)]
pub struct Family {
    /// What the write-ahead logs say, which is newer than all tables.
    recent: Recent,
    tables: Vec<Rc<Table>>,
}

impl Database {
    pub fn open(store: &Store, folder: &StorePath, how: Opened<'_>) -> Read<Self> {
        let manifest = Manifest::read(store, folder)?;
        let mut families = BTreeMap::new();
        let mut recent = write_ahead::replay(store, folder, &manifest, how.replay)?;
        for (id, family) in manifest.families {
            if how
                .families
                .is_some_and(|known| !known.contains(&family.name.as_str()))
            {
                return damaged(&folder.join("CURRENT"), Why::Family);
            }
            let mut tables = Vec::with_capacity(family.tables.len());
            for (number, size) in family.tables {
                tables.push(Rc::new(Table::open(store, folder, number, size)?));
            }
            let recent = recent.remove(&id).unwrap_or_default();
            families.insert(family.name, Family { recent, tables });
        }
        for name in how.families.unwrap_or(&["default"]) {
            families.entry((*name).to_owned()).or_default();
        }
        Ok(Self { families })
    }

    pub fn families(&self) -> impl Iterator<Item = (&str, &Family)> {
        let all = self.families.iter();
        all.map(|(name, family)| (name.as_str(), family))
    }

    pub fn family(&self, name: &str) -> Option<&Family> {
        self.families.get(name)
    }
}

impl Family {
    /// The value of one key.
    pub fn get(&self, key: &[u8]) -> Read<Option<Vec<u8>>> {
        if let Some(value) = self.recent.keys.get(key) {
            return Ok(value.clone());
        }
        if self.recent.has_deleted(key) {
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

    /// Whether this is the table that was written last.
    pub fn is_newest(&self, file: &StorePath) -> bool {
        self.tables.last().is_some_and(|table| table.path == *file)
    }

    /// Keys and values in order, from `key` on.
    pub fn from(&self, key: &[u8]) -> Read<Entries<'_>> {
        Entries::from(&self.recent, &self.tables, key)
    }
}
