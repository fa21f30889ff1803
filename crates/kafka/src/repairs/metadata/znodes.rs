//! Writes the script that puts a single broker's topics back into an empty ZooKeeper.
//!
//! Source: `ZkData` (`TopicZNode`, `TopicPartitionStateZNode`, `ConfigEntityZNode`,
//! `ProducerIdBlockZNode`, `ClusterIdZNode`).

use super::lost_topics::{FolderEvidence, StoredTopic};
use crate::format::layout::DirSuffix;
use crate::open::cluster::{cluster_id_of_partitions, is_zookeeper_directory, read_node_id};
use crate::open::host::has_unused_directory;
use crate::open::missing_directories::missing_directories_finding;
use crate::options::file::{PROVIDED, ZOOKEEPER};
use serde_json::{Map, json};
use std::collections::BTreeSet;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::RecoveryOptions;

const TEMPLATE: &str = include_str!("znodes.sh");

/// Returns the script, or an error that says why the files do not allow one.
pub(crate) fn znode_script(store: &Store, options: &RecoveryOptions) -> Result<String, ReadError> {
    let refusal = |why: &str| ReadError::of_file(store.name(), why);
    let topics = StoredTopic::list(store, &[DirSuffix::None])?;
    if let Some(why) = objection(store, options, &topics) {
        return Err(refusal(&why));
    }
    let cluster = cluster_id_of_partitions(store).filter(|id| is_legal_name(id));
    let (cluster, broker) = cluster
        .zip(read_node_id(store))
        .ok_or_else(|| refusal("meta.properties needs a valid cluster.id and broker.id"))?;
    let evidence = FolderEvidence::scan(store, &topics)?;
    let commands = topics
        .iter()
        .flat_map(|topic| topic_commands(topic, broker, &evidence));
    let last_id = evidence.next_producer_id(0).to_string();
    let block =
        json!({"version": 1, "broker": broker, "block_start": last_id, "block_end": last_id});
    let address = options
        .any_setting(ZOOKEEPER)
        .filter(|address| *address != PROVIDED);
    // The address comes last, because only it can hold the name of a placeholder.
    Ok(TEMPLATE
        .replace("@TOPICS@", &commands.collect::<Vec<_>>().join("\n"))
        .replace("@PRODUCER_IDS@", &block.to_string())
        .replace(
            "@CLUSTER_ID@",
            &json!({"version": "1", "id": cluster}).to_string(),
        )
        .replace(
            "@ADDRESS@",
            &address
                .map_or("", |address| address.trim())
                .replace('\'', r"'\''"),
        ))
}

fn objection(store: &Store, options: &RecoveryOptions, topics: &[StoredTopic]) -> Option<String> {
    const SEVERAL_BROKERS: &str = "the topics of several brokers cannot be rebuilt, but `storescope export` saves their records";
    if !is_zookeeper_directory(store) {
        return Some(
            "this directory was not written under ZooKeeper; run `storescope recover`".to_owned(),
        );
    }
    if options.replicas != Some(1) {
        return Some(format!(
            "add --replicas 1 if this is the only broker; {SEVERAL_BROKERS}"
        ));
    }
    if topics.is_empty()
        || missing_directories_finding(store, options, None).is_some()
        || has_unused_directory(store)
    {
        return Some("partitions are missing; give every directory of log.dirs".to_owned());
    }
    let mut names = BTreeSet::new();
    topics.iter().find_map(|topic| {
        let name = &topic.name;
        if !is_legal_name(name) || !names.insert(name) {
            Some(format!("the directories of {name:?} are not those of one valid topic; move the foreign ones away"))
        } else if !topic.is_complete() {
            Some(format!("a partition of {name} is on another broker or disk; {SEVERAL_BROKERS}"))
        } else {
            None
        }
    })
}

/// Returns true if Kafka allows `name` for a topic. Neither shell interprets such a name.
fn is_legal_name(name: &str) -> bool {
    let is_legal = |letter: char| letter.is_ascii_alphanumeric() || "._-".contains(letter);
    name.chars().all(is_legal) && !["", ".", ".."].contains(&name)
}

/// Returns the commands that create a topic. ZooKeeper's shell splits them at spaces, so the JSON
/// has none.
fn topic_commands(topic: &StoredTopic, broker: i64, evidence: &FolderEvidence) -> Vec<String> {
    let name = &topic.name;
    let replicas = topic
        .folders
        .keys()
        .map(|number| (number.to_string(), json!([broker])));
    let replicas: Map<_, _> = replicas.collect();
    let assignment = match &topic.id {
        Some(id) => json!({"version": 3, "topic_id": id, "partitions": replicas}),
        None => json!({"version": 1, "partitions": replicas}),
    };
    let settings = json!({"version": 1, "config": evidence.safe_settings(name)});
    let mut commands = vec![
        format!("create /config/topics/{name} {settings}"),
        format!("create /brokers/topics/{name} {assignment}"),
        format!("create /brokers/topics/{name}/partitions null"),
    ];
    for (number, dir) in &topic.folders {
        let path = format!("/brokers/topics/{name}/partitions/{number}");
        let epoch = evidence.new_leader_epoch(dir);
        let state = json!({"version": 1, "controller_epoch": 1, "leader": broker, "leader_epoch": epoch, "isr": [broker]});
        commands.extend([
            format!("create {path} null"),
            format!("create {path}/state {state}"),
        ]);
    }
    commands
}
