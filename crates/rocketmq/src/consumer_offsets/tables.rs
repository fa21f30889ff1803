//! Parses the topics, the groups and the committed offsets from the broker's files in `config/`.

use crate::format::{fastjson, layout};
use crate::release::Release;
use crate::startup::metadata::config::LoadedConfig;
use crate::startup::metadata::offset_table::{CommittedOffsets, parse_committed_offsets};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use storescope_model::replay::reserved_names::is_built_in_group;

/// The queue counts that are configured for a topic.
pub struct TopicQueueCounts {
    /// The number of queues that consumers read.
    pub read: i32,
    /// The number of queues that `mqadmin topicStatus` lists.
    pub listed: i32,
}

impl TopicQueueCounts {
    /// Reads the counts from a topic's entry in `topics.json`.
    fn parse(config: &Value, release: &Release) -> Self {
        let queue_count = |key| {
            let count = config.get(key).and_then(fastjson::int);
            count.unwrap_or(DEFAULT_QUEUES).clamp(0, MAX_QUEUES)
        };
        let read = queue_count("readQueueNums");
        let write = queue_count("writeQueueNums");
        Self {
            read,
            listed: if release.is_since("5.0.0") {
                read.max(write)
            } else {
                write
            },
        }
    }
}

/// The broker's tables of topics, groups and committed offsets.
#[derive(Default)]
pub struct ConfigTables {
    pub topics: BTreeMap<String, TopicQueueCounts>,
    pub groups: BTreeSet<String>,
    pub positions: CommittedOffsets,
}

impl ConfigTables {
    /// Builds the tables from the files that the broker loads.
    pub fn of(config_files: &[LoadedConfig], release: &Release) -> Self {
        let contents_of = |name| {
            let file = config_files.iter().find(|file| file.name == name);
            file.map(|file| &file.said)
        };
        let members = |name, table| {
            let table = contents_of(name).and_then(|json| json.get(table));
            table.and_then(Value::as_object).into_iter().flatten()
        };

        Self {
            topics: members(layout::TOPICS, "topicConfigTable")
                .map(|(name, config)| (name.clone(), TopicQueueCounts::parse(config, release)))
                .collect(),
            groups: members(layout::GROUPS, "subscriptionGroupTable")
                .map(|(name, _)| name.clone())
                .collect(),
            positions: contents_of(layout::CONSUMER_OFFSETS)
                .map(parse_committed_offsets)
                .unwrap_or_default(),
        }
    }

    /// Returns true if the broker starts without `group`.
    pub(super) fn lacks_group(&self, group: &str) -> bool {
        !self.groups.contains(group) && !is_built_in_group(group)
    }
}

/// The default number of queues (`TopicConfig.defaultReadQueueNums`).
pub(super) const DEFAULT_QUEUES: i32 = 16;
/// Limits the number of queues, in case the configured value is corrupt.
const MAX_QUEUES: i32 = 1 << 16;
