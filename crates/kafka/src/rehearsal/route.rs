//! Finds the partitions that a broker with ZooKeeper loads, but cannot lead.
//!
//! A topic has one ID. The broker refuses to lead or follow a partition whose `partition.metadata`
//! has another one, and gives ZooKeeper's ID to a partition that has none.

use crate::analysis::consumer::{LoadedBroker, ServedPartition};
use crate::format::layout::DirSuffix;
use crate::ids;
use crate::open::cluster::is_zookeeper_directory;
use std::collections::BTreeMap;
use storescope_bytes::store::Store;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Hazard, Location, Severity};

/// Returns one finding for each topic whose partitions have several IDs. No file shows which of
/// them ZooKeeper has.
pub(super) fn conflicting_id_findings(store: &Store, loaded: &LoadedBroker) -> Vec<Finding> {
    if !is_zookeeper_directory(store) || loaded.partitions.iter().any(|log| log.is_stray) {
        return Vec::new();
    }
    let mut topics: BTreeMap<&str, Vec<&ServedPartition>> = BTreeMap::new();
    for log in &loaded.partitions {
        if log.name.mark == DirSuffix::None && log.topic_id.is_some() {
            topics.entry(&log.name.topic).or_default().push(log);
        }
    }
    let findings = topics.values().filter_map(|logs| {
        let first = logs.first()?;
        let other = logs.iter().find(|log| log.topic_id != first.topic_id)?;
        let facts = facts! {
            topic = Fact::topic(first.name.topic.as_str()),
            path = &first.dir,
            other = &other.dir,
        };
        let place = Some(Location::whole(&first.dir, 0));
        Some(Finding {
            hazard: Some(Hazard::default()),
            ..Finding::new(ids::K_TOPIC_IDS_DIFFER, Severity::Error, place, facts)
        })
    });
    findings.collect()
}
