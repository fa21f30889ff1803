//! Reads the offsets that broadcasting clients store locally, in
//! `.rocketmq_offsets/CLIENT/GROUP/offsets.json`.
//!
//! The broker never reads these files: each client resumes from its own. Source:
//! `LocalFileOffsetStore`.

use crate::contents::running::RunningBroker;
use crate::format::{fastjson, layout};
use crate::ids;
use crate::release::Release;
use crate::startup::metadata::config;
use serde_json::Value;
use std::collections::BTreeMap;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::contents::consumer_offsets::{ConsumerOffsetFile, GroupProgress};
use storescope_model::contents::rows::Explanation;
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::{Fact, Location, Severity};

/// The offset file of one broadcasting client.
pub struct BroadcastClient {
    pub path: StorePath,
    /// The name `GROUP@CLIENT`, because each client of a group has its own offsets.
    pub group: String,
    /// The offsets, by topic and queue id.
    pub offsets: BTreeMap<String, BTreeMap<i32, i64>>,
    /// The position of the syntax error, if the file is corrupt.
    error_at: Option<usize>,
}

impl BroadcastClient {
    /// Returns one row of the offsets table for each queue that the client reads.
    pub fn rows(
        &self,
        running: &RunningBroker<'_>,
        release: &Release,
    ) -> Result<Vec<GroupProgress>, ReadError> {
        let mut rows = Vec::new();
        for (topic, queues) in &self.offsets {
            for (id, position) in queues {
                let queue = (topic.as_str(), *id);
                let row = super::consumer_progress_row(
                    running,
                    release,
                    &self.group,
                    queue,
                    Some(*position),
                )?;
                rows.push(GroupProgress {
                    is_clients_own: true,
                    ..row
                });
            }
        }
        Ok(rows)
    }

    /// Returns the client's entry in the list of offset files.
    pub fn offset_file_status(&self) -> ConsumerOffsetFile {
        ConsumerOffsetFile {
            path: self.path.clone(),
            taken: false,
            why: match self.error_at {
                Some(at) => Explanation::new("unreadable", facts! { at = at }),
                None => Explanation::new("client", facts! {}),
            },
        }
    }
}

/// Reports broadcasting groups that have offset files under several client ids. A client reads only
/// the folder of its current id, so a change of id loses its offsets.
pub fn report_changing_client_ids(clients: &[BroadcastClient], findings: &mut FindingCollector) {
    let mut groups: BTreeMap<&str, Vec<&BroadcastClient>> = BTreeMap::new();
    for client in clients {
        if let Some((group, _)) = client.group.split_once('@') {
            groups.entry(group).or_default().push(client);
        }
    }
    for (group, of_group) in groups {
        if let [first, _, ..] = of_group.as_slice() {
            let facts = facts! { group = Fact::group(group), clients = of_group.len() };
            let place = Location::whole(&first.path, 0);
            findings.add(ids::POSITIONS_CLIENT_IDS, Severity::Warning, place, facts);
        }
    }
}

/// Reads all client offset files in the store.
pub fn read_client_offset_files(original: &Store) -> Result<Vec<BroadcastClient>, ReadError> {
    let mut clients = Vec::new();
    let dir = StorePath::new(layout::CLIENT_OFFSETS);
    for (path, _) in original.files() {
        let inside: Vec<&str> = path.below(&dir).unwrap_or_default().split('/').collect();
        let [client, group, "offsets.json"] = inside.as_slice() else {
            continue;
        };
        let text = config::read_text(original, path)?.unwrap_or_default();
        let json = fastjson::parse(&text);
        clients.push(BroadcastClient {
            path: path.clone(),
            group: format!("{group}@{client}"),
            offsets: json
                .as_ref()
                .map_or_else(|_| BTreeMap::new(), parse_client_offsets),
            error_at: json.err(),
        });
    }
    Ok(clients)
}

/// Parses an offset table whose keys are objects:
/// `{"offsetTable":{{"brokerName":"broker-a","queueId":3,"topic":"TopicA"}:12}}`.
fn parse_client_offsets(json: &Value) -> BTreeMap<String, BTreeMap<i32, i64>> {
    let table = json.get("offsetTable").and_then(Value::as_object);
    let mut offsets: BTreeMap<String, BTreeMap<i32, i64>> = BTreeMap::new();
    for (queue, offset) in table.into_iter().flatten() {
        let queue: Value = serde_json::from_str(queue).unwrap_or_default();
        let topic = queue.get("topic").and_then(Value::as_str);
        let id = queue.get("queueId").and_then(fastjson::int);
        if let (Some(topic), Some(id), Some(offset)) = (topic, id, fastjson::long(offset)) {
            offsets
                .entry(topic.to_owned())
                .or_default()
                .insert(id, offset);
        }
    }
    offsets
}
