//! Reads which nodes have a copy of each partition, and which of them can be elected.

use super::quorum_copy;
use crate::analysis::consumer::LoadedBroker;
use crate::format::layout;
use crate::open::cluster::read_node_id;
use crate::open::cluster_image::ClusterImage;
use crate::options::{MIN_IN_SYNC, REMOTE_STORAGE, REPLICATION_SETTINGS, UNCLEAN_ELECTION};
use std::collections::BTreeMap;
use storescope_bytes::decode::java;
use storescope_bytes::decode::num::{pos_of, usize_of};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::replication::{Assignment, Membership};
use storescope_model::contents::replicas::ReplicaState;
use storescope_model::result::effects::ReplicationRole;

pub(super) fn read(store: &Store, options: &RecoveryOptions) -> Result<Membership, ReadError> {
    let image = ClusterImage::read_past_damage(store)?;
    let quorum = quorum_copy::describe(store, options, image.as_ref())?;
    let Some(image) = image else {
        // ZooKeeper has the assignments, so only the broker's defaults show the other nodes.
        let settings = REPLICATION_SETTINGS.iter();
        let counts =
            settings.filter_map(|key| java::parse_long(options.settings.get(*key)?.trim()));
        return Ok(Membership {
            node_count: usize_of(pos_of(counts.max().unwrap_or(0))),
            quorum,
            min_in_sync: min_in_sync(&options.settings),
            ..Membership::default()
        });
    };
    let of_broker = image.of_broker(read_node_id(store));
    let is_enabled = |topic: &str, key: &str| {
        let sources = image.configs.get(topic).into_iter();
        let mut sources = sources.chain([&of_broker, &options.settings]);
        let value = sources.find_map(|settings| settings.get(key));
        value.is_some_and(|value| value.trim().eq_ignore_ascii_case("true"))
    };
    let names = |ids: &[i64]| ids.iter().map(i64::to_string).collect();
    let assignments = image.partitions().map(|(topic, id, number, partition)| {
        let mut electable = [&*partition.isr, &*partition.eligible].concat();
        let complete = (!image.may_be_outdated()).then(|| names(&electable));
        let mut overrides = image.configs.get(topic).into_iter().chain([&of_broker]);
        if electable.is_empty() || image.may_be_outdated() || is_enabled(topic, UNCLEAN_ELECTION) {
            electable.clone_from(&partition.replicas);
        }
        electable.extend(&partition.last_known);
        let assignment = Assignment {
            id: id.to_owned(),
            replicas: names(&partition.replicas),
            electable: names(&electable),
            is_tiered: is_enabled(topic, REMOTE_STORAGE),
            complete,
            min_in_sync: overrides.find_map(min_in_sync),
        };
        (format!("{topic}-{number}"), assignment)
    });
    Ok(Membership {
        node_count: 0,
        metadata_end: Some(image.end),
        is_complete: image.first_hole.is_none() && !image.has_dangling_record,
        assignments: assignments.collect(),
        quorum,
        min_in_sync: min_in_sync(&options.settings),
    })
}

fn min_in_sync(settings: &BTreeMap<String, String>) -> Option<usize> {
    settings.get(MIN_IN_SYNC)?.trim().parse().ok()
}

pub(super) fn replica_state(
    store: &Store,
    loaded: &LoadedBroker,
    options: &RecoveryOptions,
) -> ReplicaState {
    use ReplicationRole::{Elected, Follower, Source, Unknown};
    let served = loaded.partitions.iter().filter(|log| !log.is_stray);
    // ZooKeeper has the assignments, so every partition of a cluster may have another replica. The
    // replica check finds those that have none.
    let is_in_cluster = !loaded.knows_topic_settings && replicates_offsets(loaded, options);
    let may_follow = |role| matches!(role, Follower | Elected) || role == Unknown && is_in_cluster;
    let led_elsewhere = served.clone().filter(|log| may_follow(log.replication));
    let lacks_metadata = loaded.has_other_controllers && quorum_copy::is_blank(store, options);
    let unassigned = served
        .clone()
        .filter(|log| lacks_metadata && log.end > 0)
        .map(|log| (log.dir.to_string(), log.end));
    let mut roles = served.map(|log| log.replication);
    ReplicaState {
        waits_for_slave: false,
        has_replicas: roles.any(|role| may_follow(role) || role == Source),
        led_elsewhere: led_elsewhere.map(|log| log.dir.to_string()).collect(),
        without_metadata: unassigned.collect(),
        sign_of_life: Some(StorePath::new(layout::REPLICATION_OFFSETS)),
        flushes_each_message: false,
    }
}

/// Returns true if the settings give `__consumer_offsets` several replicas. Its default is 3, and
/// Kafka does not create that topic with fewer brokers (`AutoTopicCreationManager`).
fn replicates_offsets(loaded: &LoadedBroker, options: &RecoveryOptions) -> bool {
    if let Some(factor) = options.any_setting("offsets.topic.replication.factor") {
        return java::parse_int(factor.trim()).is_some_and(|copies| copies > 1);
    }
    let mut folders = loaded.partitions.iter().map(|log| log.dir.as_str());
    options.file_settings.is_some()
        && options.any_setting("zookeeper.connect").is_some()
        && folders.any(|folder| folder.starts_with(layout::GROUPS_TOPIC))
}
