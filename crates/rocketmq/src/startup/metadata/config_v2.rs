//! Reads topics, groups and committed offsets from `config/rdb`, where a broker with
//! `configManagerVersion=v2` (since 5.3.2) keeps them. It ignores their JSON files.
//!
//! A key is the byte 1, the number of its table (2 bytes), its kind (1 byte), and then:
//!
//! | table | kind | rest of the key | value |
//! |---|---|---|---|
//! | 1, offsets | 2 | group, 1, topic, 1, queue id (4) | offset (8) |
//! | 3, topics; 4, groups | 2 | name | 1, and the entry of the JSON file |
//! | any | 1 | `data_version` | state (8), time (8), counter (8) |
//!
//! Each name follows its length (2). Big-endian.
//!
//! Source: `ConfigHelper`, `TopicConfigManagerV2`, `ConsumerOffsetManagerV2`.

use super::config_database::parse_json;
use crate::format::{layout, topics};
use crate::options::{BROKER_NAME, CONFIG_VERSION};
use serde_json::{Map, Value, json};
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::{Store, StorePath};
use storescope_rocksdb::{ColumnFamily, Database, DatabaseResult};

const OFFSETS: u8 = 1;
const TOPICS: u8 = 3;
const GROUPS: u8 = 4;

const VERSION: u8 = 1;
const DATA: u8 = 2;

pub(super) fn folder() -> StorePath {
    layout::config_dir().join("rdb")
}

/// Returns true if the broker uses this format. Without its settings, the database shows that.
pub(super) fn is_used(store: &Store) -> bool {
    match store.opening_settings.get(CONFIG_VERSION) {
        Some(version) => version == "v2" && store.is_dir(&layout::config_dir()),
        None if store.opening_settings.contains_key(BROKER_NAME) => false,
        None => store.get(&folder().join("CURRENT")).is_some(),
    }
}

/// Returns the table that replaces the JSON file `file`, in the form of that file.
pub(super) fn read_table(database: &Database, file: &str) -> DatabaseResult<Value> {
    let (table, member) = match file {
        layout::TOPICS => (TOPICS, "topicConfigTable"),
        layout::GROUPS => (GROUPS, "subscriptionGroupTable"),
        _ => (OFFSETS, "offsetTable"),
    };
    let Some(family) = database.family("default") else {
        return Ok(Value::Null);
    };
    let prefix = [1, 0, table, DATA];
    let mut all = Map::new();
    let mut entries = family.from(&prefix)?;
    while let Some((key, value)) = entries.next_entry()?
        && let Some(rest) = key.strip_prefix(&prefix)
    {
        let mut key = Cursor::whole(rest);
        if table == OFFSETS {
            add_offset(&mut all, &mut key, &value);
        } else {
            all.extend(read_name(&mut key).zip(value.get(1..).and_then(parse_json)));
        }
    }
    Ok(json!({ member: all, "dataVersion": read_version(family, table)? }))
}

fn read_name(key: &mut Cursor<'_>) -> Option<String> {
    let length = u16::from_be_bytes(*key.take(2).ok()?.first_chunk()?);
    Some(java::string(key.take(length.into()).ok()?).into_owned())
}

/// Adds one committed offset. The broker loads those of light message queues only on demand.
fn add_offset(all: &mut Map<String, Value>, key: &mut Cursor<'_>, value: &[u8]) -> Option<()> {
    let mut name_and_separator = || read_name(key).filter(|_| key.take(1).is_ok());
    let (group, topic) = (name_and_separator()?, name_and_separator()?);
    let queue = key.i32().ok().filter(|_| !topics::is_light_queue(&topic))?;
    let offset = i64::from_be_bytes(*value.first_chunk()?);
    let queues = all.entry(format!("{topic}@{group}")).or_insert(json!({}));
    queues
        .as_object_mut()?
        .insert(queue.to_string(), offset.into());
    Some(())
}

fn read_version(family: &ColumnFamily, table: u8) -> DatabaseResult<Value> {
    let stored = family.get(&[&[1, 0, table, VERSION], &b"data_version"[..]].concat())?;
    Ok(match stored.unwrap_or_default().as_chunks().0 {
        [_state, time, counter] => json!({
            "timestamp": i64::from_be_bytes(*time),
            "counter": i64::from_be_bytes(*counter),
        }),
        _ => Value::Null,
    })
}
