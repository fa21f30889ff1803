//! Reads the committed offsets of `consumerOffset.json`.

use super::config;
use crate::format::{fastjson, layout, topics};
use crate::release::SupportedRelease;
use serde_json::Value;
use std::collections::BTreeMap;
use storescope_bytes::store::{ReadError, Store};

/// The committed offsets, by group and topic, and then by queue id.
pub type CommittedOffsets = BTreeMap<(String, String), BTreeMap<i32, i64>>;

/// Parses the contents of `consumerOffset.json`, such as `{"offsetTable":{"TopicA@group":{0:12}}}`.
pub fn parse_committed_offsets(json: &Value) -> CommittedOffsets {
    let table = json.get("offsetTable").and_then(Value::as_object);
    let mut offsets = BTreeMap::new();
    for (key, queues) in table.into_iter().flatten() {
        // The broker's own tools also ignore a key without exactly one `@`.
        let Some((topic, group)) = key
            .split_once('@')
            .filter(|(_, group)| !group.contains('@'))
        else {
            continue;
        };
        offsets.insert((group.to_owned(), topic.to_owned()), parse_queues(queues));
    }
    offsets
}

fn parse_queues(queues: &Value) -> BTreeMap<i32, i64> {
    let queues = queues.as_object().into_iter().flatten();
    let parse =
        |(id, offset): (&String, _)| Some((fastjson::int_key(id)?, fastjson::long(offset)?));
    queues.filter_map(parse).collect()
}

/// The committed offsets of the transaction check, which consumes the half and op topics as a
/// consumer group.
pub(crate) struct TransactionCheckOffsets {
    pub half: Option<i64>,
    pub op: Option<i64>,
}

impl TransactionCheckOffsets {
    pub fn read(store: &Store, release: SupportedRelease) -> Result<Self, ReadError> {
        let files = config::load(store, release)?;
        let file = files.iter().find(|it| it.name == layout::CONSUMER_OFFSETS);
        let offset_in = |topic: &str| {
            let table = file?.said.get("offsetTable")?;
            let queues = table.get(format!("{topic}@{}", topics::TRANSACTION_GROUP))?;
            (parse_queues(queues).get(&topics::TRANSACTION_QUEUE)).copied()
        };
        Ok(Self {
            half: offset_in(topics::HALF),
            op: offset_in(topics::OP),
        })
    }
}
