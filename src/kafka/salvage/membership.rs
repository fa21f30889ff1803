//! Reads which nodes have a copy of each partition, and which of them can be elected.

use super::quorum_copy;
use crate::broker::RecoveryOptions;
use crate::broker::replication::{Assignment, Membership};
use crate::decode::java;
use crate::decode::num::{pos_of, usize_of};
use crate::kafka::open::cluster::read_node_id;
use crate::kafka::open::cluster_image::ClusterImage;
use crate::kafka::options::{REMOTE_STORAGE, REPLICATION_SETTINGS, UNCLEAN_ELECTION};
use crate::store::{ReadError, Store};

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
        if electable.is_empty() || image.may_be_outdated() || is_enabled(topic, UNCLEAN_ELECTION) {
            electable.clone_from(&partition.replicas);
        }
        electable.extend(&partition.last_known);
        let assignment = Assignment {
            id: id.to_owned(),
            replicas: names(&partition.replicas),
            electable: names(&electable),
            is_tiered: is_enabled(topic, REMOTE_STORAGE),
        };
        (format!("{topic}-{number}"), assignment)
    });
    Ok(Membership {
        node_count: 0,
        metadata_end: Some(image.end),
        is_complete: image.first_hole.is_none() && !image.has_dangling_record,
        assignments: assignments.collect(),
        quorum,
    })
}
