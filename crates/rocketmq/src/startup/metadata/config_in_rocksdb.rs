//! Reads topics, groups and consumer offsets from RocksDB (`RocksDBConfigManager`), where a broker
//! with `storeType=defaultRocksDB` keeps them.
//!
//! | directory in `config/` | or column family in `config/metadata` | key | value |
//! |---|---|---|---|
//! | `topics/` | family `topic` | topic | as in topics.json |
//! | `subscriptionGroups/` | family `subscriptionGroup` | group | as in subscriptionGroup.json |
//! | `consumerOffsets/` | family `consumerOffset` | `topic@group` | `{"offsetTable":{0:12}}` |
//!
//! The caller merges in any remaining JSON file. `config_v2` has the second format.

use super::config_database::{locate_damage, open, parse_json};
use super::config_v2;
use crate::format::{fastjson, layout};
use serde_json::{Map, Value};
use storescope_bytes::decode::java;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Location;
use storescope_rocksdb::{ColumnFamily, Database, DatabaseResult};

/// The names of one metadata table: its JSON file and member, its own database directory, and its
/// column family in the shared database.
struct MetadataTableNames {
    file: &'static str,
    table: &'static str,
    folder: &'static str,
    family: &'static str,
}

const TABLES: [MetadataTableNames; 3] = [
    MetadataTableNames {
        file: layout::TOPICS,
        table: "topicConfigTable",
        folder: "topics",
        family: "topic",
    },
    MetadataTableNames {
        file: layout::GROUPS,
        table: "subscriptionGroupTable",
        folder: "subscriptionGroups",
        family: "subscriptionGroup",
    },
    MetadataTableNames {
        file: layout::CONSUMER_OFFSETS,
        table: "offsetTable",
        folder: "consumerOffsets",
        family: "consumerOffset",
    },
];

/// Returns true if the store keeps its metadata in RocksDB.
pub fn has_metadata_database(store: &Store) -> bool {
    let folders = TABLES
        .iter()
        .map(|names| names.folder)
        .chain([SHARED_DATABASE]);
    folders
        .into_iter()
        .any(|folder| has_database(store, folder))
        || config_v2::is_used(store)
}

/// Returns true if all tables are in the one database of `useSingleRocksDBForAllConfigs`.
pub(crate) fn has_shared_database(store: &Store) -> bool {
    has_database(store, SHARED_DATABASE) && !config_v2::is_used(store)
}

const SHARED_DATABASE: &str = "metadata";

fn has_database(store: &Store, folder: &str) -> bool {
    let folder = layout::config_dir().join(folder);
    store.get(&folder.join("CURRENT")).is_some()
}

/// A metadata table read from RocksDB.
pub struct MetadataTable {
    pub folder: StorePath,
    /// The name of the JSON member that holds this table in the equivalent file, such as
    /// `topicConfigTable`.
    pub name: &'static str,
    pub entries: Map<String, Value>,
    /// The data version counter, which grows with every change.
    pub data_version: i64,
    /// The time of the last change.
    pub(crate) changed_ms: Option<i64>,
    /// See [`super::config::LoadedConfig::damaged_log`].
    pub(crate) damaged_log: Option<StorePath>,
}

/// Returns the names of the JSON files whose tables can be stored in RocksDB, in load order.
pub fn files() -> impl Iterator<Item = &'static str> {
    TABLES.iter().map(|names| names.file)
}

/// Reads the RocksDB table that replaces the JSON metadata file `file`. If the database is too
/// damaged to open, the broker cannot start, and the inner error gives the location of the damage.
pub fn read_table(store: &Store, file: &str) -> Result<Result<MetadataTable, Location>, ReadError> {
    let names = TABLES
        .iter()
        .find(|names| names.file == file)
        .unwrap_or(&TABLES[0]);
    locate_damage(store, open_and_read_table(store, names))
}

/// Reads a metadata table and its version counter from the shared database if there is one, and
/// otherwise from the table's own.
fn open_and_read_table(store: &Store, names: &MetadataTableNames) -> DatabaseResult<MetadataTable> {
    let (folder_name, data_family, version_family) = if has_database(store, SHARED_DATABASE) {
        let version_family = format!("{}Version", names.family);
        (SHARED_DATABASE, names.family, version_family)
    } else {
        (names.folder, "default", "kvDataVersion".to_owned())
    };
    let folder = layout::config_dir().join(folder_name);
    let database = open(store, &folder)?;
    let version = read_version(&database, &version_family)?;
    let mut entries = match database.family(data_family) {
        Some(family) => read_entries(family)?,
        None => Map::new(),
    };
    // In RocksDB, each group's offsets are wrapped in an object that the JSON file does not have.
    if names.file == layout::CONSUMER_OFFSETS {
        for value in entries.values_mut() {
            let offsets = value.get_mut(names.table);
            *value = offsets.map_or(Value::Null, Value::take);
        }
    }
    Ok(MetadataTable {
        folder,
        name: names.table,
        entries,
        data_version: version.as_ref().map_or(0, version_counter),
        changed_ms: version.and_then(|version| fastjson::long(version.get("timestamp")?)),
        damaged_log: database.skipped_log().cloned(),
    })
}

/// Returns a table's data version, unless it is missing or is not valid JSON.
fn read_version(database: &Database, family_name: &str) -> DatabaseResult<Option<Value>> {
    let Some(family) = database.family(family_name) else {
        return Ok(None);
    };
    let json = family.get(b"kvDataVersionKey")?;
    Ok(json.and_then(|json| parse_json(&json)))
}

fn read_entries(family: &ColumnFamily) -> DatabaseResult<Map<String, Value>> {
    let mut all = Map::new();
    let mut entries = family.from(&[])?;
    while let Some((key, value)) = entries.next_entry()? {
        let value = parse_json(&value).unwrap_or_default();
        all.insert(java::string(&key).into_owned(), value);
    }
    Ok(all)
}

/// Returns the change counter of a `DataVersion`.
pub fn version_counter(version: &Value) -> i64 {
    version.get("counter").and_then(fastjson::long).unwrap_or(0)
}
