//! Finds stray partitions: those that a KRaft broker loads but does not serve, because the cluster
//! metadata does not assign them to it.
//!
//! Source: `LogManager#isStrayKraftReplica`. From 3.6.1 their folders are renamed; earlier releases
//! delete them.

use super::consumer::{LoadedBroker, ServedPartition};
use crate::format::layout::{self, DirSuffix};
use crate::history::History;
use crate::ids;
use crate::open::cluster::{is_kraft_meta_properties, read_node_id, read_property};
use crate::open::cluster_image::ClusterImage;
use crate::open::preflight;
use crate::startup::StartupContext;
use crate::startup::load_log::PartitionLog;
use crate::topics;
use std::collections::BTreeMap;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Hazard, Location, Scope, Severity};

/// The reason why a loaded partition is not served.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum StrayReason {
    /// `partition.metadata` is missing, and KRaft identifies a partition only by the topic id in
    /// it. An empty partition is simply recreated.
    NoTopicId,
    /// The topic is unknown, or the partition is assigned to other brokers.
    Unassigned,
    /// The directory was written under ZooKeeper, and no migration has brought its topics into
    /// KRaft's metadata.
    NotMigrated,
}

/// Returns the non-empty partitions that the broker will not serve, by folder.
pub(crate) fn find_stray_partitions(
    broker: &StartupContext<'_>,
    options: &RecoveryOptions,
    image: Option<&ClusterImage>,
) -> BTreeMap<StorePath, StrayReason> {
    let store = broker.store;
    let meta = StorePath::new(layout::META_PROPERTIES);
    // Version 0 of `meta.properties` is written in ZooKeeper mode.
    let is_zookeeper_dir = read_property(store, &meta, "version").as_deref() == Some("0");
    let runs_kraft = is_kraft_meta_properties(store, &meta)
        || (is_zookeeper_dir && preflight::runs_kraft(options));
    let mut strays = BTreeMap::new();
    if !runs_kraft {
        return strays;
    }
    let rules = StrayRules {
        is_not_migrated: is_zookeeper_dir && rules_out_migration(options, image),
        image,
        node_id: read_node_id(store),
    };
    for log in &broker.logs {
        let has_records = log.log_end > log.log_start;
        if log.name.mark == DirSuffix::None
            && has_records
            && let Some(reason) = rules.reason_for(broker, log)
        {
            strays.insert(log.dir.clone(), reason);
        }
    }
    strays
}

/// The facts by which a KRaft node decides which of its partitions are stray.
struct StrayRules<'i> {
    /// See [`StrayReason::NotMigrated`].
    is_not_migrated: bool,
    image: Option<&'i ClusterImage>,
    node_id: Option<i64>,
}

impl StrayRules<'_> {
    /// Returns the reason why `log` is not served, or `None` if it is.
    fn reason_for(&self, broker: &StartupContext<'_>, log: &PartitionLog) -> Option<StrayReason> {
        if self.is_not_migrated && log.dir.as_str() != layout::METADATA_DIR {
            return Some(StrayReason::NotMigrated);
        }
        let id_file = log.dir.join(layout::PARTITION_METADATA);
        if broker.store.get(&id_file).is_none() {
            return broker
                .policy
                .renames_strays
                .then_some(StrayReason::NoTopicId);
        }
        // Without the metadata and both ids, a partition is assumed to be assigned to this node.
        let topic_id = log.topic_id.as_ref()?;
        let is_assigned = self.image?.has(topic_id, log.name.partition, self.node_id?);
        (!is_assigned).then_some(StrayReason::Unassigned)
    }
}

/// Returns true if a ZooKeeper directory cannot have been migrated. A migration puts the topics
/// into the metadata log, so that log must have topics. If there is no metadata log, a controller
/// role rules out a migration, which uses separate controllers.
fn rules_out_migration(options: &RecoveryOptions, image: Option<&ClusterImage>) -> bool {
    match image {
        Some(image) => image.topic_ids().is_empty(),
        None => preflight::has_role(options, "controller"),
    }
}

/// The id of the finding about partitions that an earlier startup renamed to `-stray`.
pub(crate) const ALREADY_STRAY: &str = ids::K_STRAYS;

/// Returns true if the broker serves no user partition although it is the only controller.
///
/// While the only controller is down, no partition can be reassigned or deleted. Its stray
/// partitions therefore mean that metadata was lost.
pub(crate) fn has_lost_topic_metadata(store: &Store, loaded: &LoadedBroker) -> bool {
    store.is_dir(&StorePath::new(layout::METADATA_DIR))
        && !loaded.has_other_controllers
        && !loaded.partitions.iter().any(has_user_records)
}

/// Returns true if this startup sets aside every partition that has a user's records.
pub(crate) fn makes_all_partitions_stray(loaded: &LoadedBroker) -> bool {
    let mut logs = loaded
        .partitions
        .iter()
        .filter(|log| has_user_records(log))
        .peekable();
    logs.peek().is_some() && logs.all(|log| log.is_stray)
}

/// Returns true for a user's partition with records, unless an earlier startup has set it aside.
fn has_user_records(log: &ServedPartition) -> bool {
    log.name.mark == DirSuffix::None
        && log.end > log.start
        && log.dir.as_str() != layout::METADATA_DIR
        && !topics::is_internal(&log.name.topic)
}

/// Yields the partitions that an earlier startup has renamed to `-stray` and that hold records.
/// Those that the cluster has retired are left out.
pub(crate) fn earlier_stray_partitions(
    loaded: &LoadedBroker,
) -> impl Iterator<Item = &ServedPartition> + Clone {
    loaded
        .partitions
        .iter()
        .filter(|log| !loaded.history.retired.contains(&log.dir))
        .filter(|log| log.name.mark == DirSuffix::Stray && log.end > log.start)
}

/// Reports the [`earlier_stray_partitions`].
pub(crate) fn earlier_stray_partitions_finding(loaded: &LoadedBroker) -> Option<Finding> {
    let strays = earlier_stray_partitions(loaded);
    let user_partition = strays
        .clone()
        .find(|log| !topics::is_internal(&log.name.topic));
    let first = user_partition.or(strays.clone().next())?;
    let records = strays.clone().fold(0i64, |sum, log| {
        sum.saturating_add(log.end.saturating_sub(log.start))
    });
    let facts = facts! { path = &first.dir, partitions = strays.count(), records = records };
    let mut finding = Finding::new(
        ALREADY_STRAY,
        Severity::Warning,
        Some(Location::whole(&first.dir, 0)),
        facts,
    );
    finding.hazard = Some(Hazard::default());
    Some(finding)
}

/// The ids of the findings that report partitions which will not be served.
pub(crate) const FINDING_IDS: [&str; 4] = [
    ids::K_NO_TOPIC_ID,
    ids::K_NOT_HERE,
    ids::K_NOT_HERE_DELETED,
    ids::K_NOT_MIGRATED,
];

/// Returns one finding for each reason that occurs in `reasons`.
pub(crate) fn stray_findings(
    broker: &StartupContext<'_>,
    reasons: &BTreeMap<StorePath, StrayReason>,
    image: Option<&ClusterImage>,
) -> Vec<Finding> {
    // A release that has no `-stray` folders deletes an unassigned partition instead.
    let unassigned_id = if broker.policy.knows_stray {
        ids::K_NOT_HERE
    } else {
        ids::K_NOT_HERE_DELETED
    };
    let mut findings = Vec::new();
    for (reason, id) in [
        (StrayReason::NoTopicId, ids::K_NO_TOPIC_ID),
        (StrayReason::Unassigned, unassigned_id),
        (StrayReason::NotMigrated, ids::K_NOT_MIGRATED),
    ] {
        let has_reason = |log: &&PartitionLog| reasons.get(&log.dir) == Some(&reason);
        let logs: Vec<&PartitionLog> = broker.logs.iter().filter(has_reason).collect();
        // Applications know their own topics, so one of those is named.
        let by_name =
            |log: &&&PartitionLog| (topics::is_internal(&log.name.topic), log.dir.clone());
        let Some(first) = logs.iter().min_by_key(by_name) else {
            continue;
        };
        let records = logs
            .iter()
            .map(|log| log.log_end.saturating_sub(log.log_start))
            .fold(0, i64::saturating_add);
        let mut facts = facts! { path = &first.dir, partitions = logs.len(), records = records };
        let remote = (logs.iter())
            .filter_map(|log| Some(log.log_start.saturating_sub(log.remote_start?)))
            .fold(0, i64::saturating_add);
        if remote > 0 {
            facts.extend(facts! { remote = remote });
        }
        if let Some(id) = image.and_then(|image| assigned_topic_id(broker.store, image, first)) {
            facts.extend(facts! { id = Fact::text(id) });
        }
        let location = Location::whole(&first.dir, 0);
        let mut finding = Finding::new(id, Severity::Error, Some(location), facts);
        finding.hazard = Some(Hazard::default());
        // The records of each partition must find their own reason among several.
        if logs.len() < reasons.len() {
            finding.scopes.push(Scope::partition(&first.dir));
            (finding.scopes).extend(logs.iter().map(|log| Scope::queue(log.dir.as_str())));
        }
        findings.push(finding);
    }
    findings
}

/// Returns the topic ID under which the metadata assigns a partition of this name to the node.
fn assigned_topic_id<'i>(
    store: &Store,
    image: &'i ClusterImage,
    log: &PartitionLog,
) -> Option<&'i str> {
    let (_, id, ..) = image
        .partitions()
        .find(|(topic, ..)| *topic == log.name.topic)?;
    image
        .has(id, log.name.partition, read_node_id(store)?)
        .then_some(id)
}

/// Notes the folders that differ from the metadata for an ordinary reason.
pub(crate) fn history_findings(history: &History) -> impl Iterator<Item = Finding> {
    let kinds = [
        (ids::K_PARTITIONS_RETIRED, &history.retired),
        (ids::K_PARTITIONS_NEW, &history.pending),
    ];
    kinds.into_iter().filter_map(|(id, dirs)| {
        let facts = facts! { path = dirs.first()?, partitions = dirs.len() };
        Some(Finding::new(id, Severity::Info, None, facts).into_history())
    })
}
