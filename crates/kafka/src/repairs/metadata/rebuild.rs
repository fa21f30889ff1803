//! Rebuilds a single node's topics in a metadata log that is absent, empty or was begun again.
//!
//! The same files result if the real metadata is on a volume that is not mounted, or in a ZooKeeper
//! that still runs. Most rebuilds therefore need the user's word that this is the only copy.

use super::damage::{
    append_edit, last_batch_stamp, repair_metadata_segments, replays_without_errors,
};
use super::encoding::{BatchStamp, producer_ids_record, remove_topic_record};
use super::lost_topics::{FolderEvidence, StoredTopic, has_all_partitions};
use super::new_log::{SoleNode, delete_empty_log};
use super::strays::Selection;
use crate::analysis::consumer::LoadedBroker;
use crate::analysis::stray;
use crate::contents::walk::requested_release;
use crate::format::checkpoint;
use crate::format::layout::{self, DirSuffix};
use crate::history::{first_base_offset, read_topic_id};
use crate::ids;
use crate::open::cluster::is_kraft_meta_properties;
use crate::open::cluster_image::ClusterImage;
use crate::open::replicas::NodeReplicationState;
use crate::release::SegmentReadMode;
use std::collections::BTreeSet;
use storescope_bytes::decode::num::{long_of, u64_of};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::advisor::SimulatedStartup;
use storescope_model::edit::{self, Edit};
use storescope_model::facts;
use storescope_model::result::plan::Repair;
use storescope_model::{Fact, Finding, Outcome, Scope, Severity};

/// The epoch of a quorum's first leader.
const FIRST_RAFT_EPOCH: i32 = 1;

/// Returns the rebuild for a startup that has lost its topics, if the user has said that this node
/// has the only copy.
pub(crate) fn rebuild_of_only_copy(
    store: &Store,
    options: &RecoveryOptions,
    read_mode: SegmentReadMode,
    outcome: &Outcome,
) -> Result<Option<Repair>, ReadError> {
    if options.replicas != Some(1) || !may_have_lost_topics(outcome) {
        return Ok(None);
    }
    Rebuild::of_only_copy(store, options, read_mode)?.map_or(Ok(None), Rebuild::into_repair)
}

/// Returns the rebuild for a log that has no topic, although the node has run on it.
pub(super) fn rebuild_emptied_log(
    store: &Store,
    options: &RecoveryOptions,
    read_mode: SegmentReadMode,
) -> Result<Option<Repair>, ReadError> {
    let image = ClusterImage::read_past_damage(store)?;
    if image.is_none_or(|image| image.end == 0 || !image.topic_ids().is_empty()) {
        return Ok(None);
    }
    let Some(mut rebuild) = Rebuild::find(store, options, read_mode, &[DirSuffix::None])? else {
        return Ok(None);
    };
    // A topic without an id was never in a metadata log, so ZooKeeper may still have it.
    rebuild.topics.restored.retain(|topic| topic.id.is_some());
    if rebuild.topics.restored.is_empty() {
        return Ok(None);
    }
    rebuild.into_repair()
}

/// Returns what to do before and after a plan's rebuild, or whether there could be one.
pub(crate) fn rebuild_notes(
    trial: &SimulatedStartup<'_>,
    loaded: &LoadedBroker,
) -> Result<Vec<Finding>, ReadError> {
    let note = |id, facts| Finding::new(id, Severity::Warning, None, facts);
    let has_repair = |id| trial.remedies.iter().any(|repair| repair.id == id);
    let afterwards = note(ids::PLAN_TOPICS_REBUILT, facts! {});
    if has_repair(ids::REPAIR_TOPICS_REBUILT) || has_repair(ids::REPAIR_STRAYS_BACK) {
        let mut facts = facts! {};
        if !is_kraft_meta_properties(trial.found, &StorePath::new(layout::META_PROPERTIES)) {
            facts.insert("zookeeper".into(), Fact::word("ZooKeeper"));
        }
        return Ok(vec![note(ids::PLAN_REPLACES_METADATA, facts), afterwards]);
    }
    if has_repair(ids::REPAIR_METADATA_FILLED) {
        let topics = |store| {
            let image = ClusterImage::read_past_damage(store);
            image.map(|image| image.map_or(0, |image| image.topic_ids().len()))
        };
        let adds_topics = topics(trial.edited)? > topics(trial.found)?;
        return Ok(adds_topics.then_some(afterwards).into_iter().collect());
    }
    if !may_have_lost_topics(&trial.started.outcome) {
        return Ok(Vec::new());
    }
    let only_copy = RecoveryOptions {
        replicas: Some(1),
        ..trial.asked.clone()
    };
    let is_possible =
        Rebuild::of_only_copy(trial.edited, &only_copy, loaded.policy.read_mode)?.is_some();
    let mut findings = trial.started.outcome.findings.iter();
    let is_lost = findings.any(|finding| finding.id == ids::K_NOT_MIGRATED)
        || loaded.has_lost_metadata && last_batch_stamp(trial.edited)?.is_none();
    Ok(match (trial.asked.replicas, is_possible) {
        (None, true) => vec![note(ids::PLAN_REBUILD_IF_ALONE, facts! {})],
        (Some(2..), _) | (_, false) if is_lost => vec![note(ids::PLAN_NO_REBUILD, facts! {})],
        _ => Vec::new(),
    })
}

fn may_have_lost_topics(outcome: &Outcome) -> bool {
    let others = [
        ids::K_STRAYS,
        ids::K_METADATA_MISSING,
        ids::K_METADATA_OTHER_CLUSTER,
    ];
    let mut found = outcome.findings.iter().map(|finding| finding.id.as_str());
    found.any(|id| stray::FINDING_IDS.contains(&id) || others.contains(&id))
}

/// A rebuild that the files allow.
struct Rebuild<'s> {
    store: &'s Store,
    node: SoleNode<'s>,
    /// The records that set the features, unless the log has them.
    features: Vec<Vec<u8>>,
    log: RemainingLog,
    topics: Selection,
    startup_ms: Option<i64>,
}

impl<'s> Rebuild<'s> {
    /// Returns `None` if there may be another controller, or if the version has no KRaft.
    fn of_only_copy(
        store: &'s Store,
        options: &'s RecoveryOptions,
        read_mode: SegmentReadMode,
    ) -> Result<Option<Self>, ReadError> {
        let behavior = requested_release(options).recovery_behavior();
        if !NodeReplicationState::read(store, options).is_only_controller
            || behavior.metadata_topic.is_none()
        {
            return Ok(None);
        }
        let marks = [DirSuffix::None, DirSuffix::Stray];
        Self::find(store, options, read_mode, &marks)
    }

    /// Finds the lost topics whose folders have one of `marks`. Returns `None` if some of their
    /// partitions may be elsewhere, or if the release could not read the new log.
    fn find(
        store: &'s Store,
        options: &'s RecoveryOptions,
        read_mode: SegmentReadMode,
        marks: &[DirSuffix],
    ) -> Result<Option<Self>, ReadError> {
        let Some((node, log)) =
            SoleNode::read(store, options).zip(RemainingLog::read(store, read_mode)?)
        else {
            return Ok(None);
        };
        let marks = if log.may_have_retired_strays {
            &[DirSuffix::None]
        } else {
            marks
        };
        let topics = Selection::new(store, &log.image, marks)?;
        // The repair of a damaged log itself rebuilds the topics whose folders are in place.
        let is_only_damaged = log.last_batch.is_some()
            && !log.edits.is_empty()
            && topics.stray_partitions().next().is_none();
        let has_other_broker = (log.image.registered.keys()).any(|id| *id != i64::from(node.id));
        if is_only_damaged
            || topics.restored.is_empty()
            || has_other_broker
            || !has_all_partitions(store, options, &topics.restored)
        {
            return Ok(None);
        }
        let features = if log.image.loads_version {
            Some(Vec::new())
        } else {
            node.feature_records()?
        };
        Ok(features.map(|features| Self {
            store,
            node,
            features,
            log,
            topics,
            startup_ms: options.at,
        }))
    }

    fn into_repair(mut self) -> Result<Option<Repair>, ReadError> {
        for topic in &mut self.topics.restored {
            topic
                .id
                .get_or_insert_with(|| self.node.derive_id(&topic.name));
        }
        let mut edits = self.topics.moves(self.store)?;
        let id = if edits.is_empty() {
            ids::REPAIR_TOPICS_REBUILT
        } else {
            ids::REPAIR_STRAYS_BACK
        };
        edits.extend(self.missing_topic_ids()?);
        edits.extend(self.log.edits.iter().cloned());
        let Some(write) = self.log_edit(&edit::apply(self.store, &edits)?)? else {
            return Ok(None);
        };
        edits.push(write);
        edits.extend(self.node.identity_edit());
        let replays = replays_without_errors(&edit::apply(self.store, &edits)?)?;
        Ok(replays.then(|| Repair::new(id, edits).about(Scope::Store)))
    }

    /// Writes `partition.metadata` where it is missing.
    fn missing_topic_ids(&self) -> Result<Vec<Edit>, ReadError> {
        let mut edits = Vec::new();
        for topic in &self.topics.restored {
            for (number, dir) in &topic.folders {
                if let (Some(id), None) = (&topic.id, read_topic_id(self.store, dir)?) {
                    let path = topic.home_of(*number).join(layout::PARTITION_METADATA);
                    edits.push(Edit::create(
                        path,
                        format!("version: 0\ntopic_id: {id}").into_bytes(),
                    ));
                }
            }
        }
        Ok(edits)
    }

    /// Returns the edit that writes the records. `prepared` has the folders in their places.
    fn log_edit(&self, prepared: &Store) -> Result<Option<Edit>, ReadError> {
        let names: BTreeSet<&str> = self
            .topics
            .restored
            .iter()
            .map(|topic| topic.name.as_str())
            .collect();
        let mut topics = StoredTopic::list(prepared, &[DirSuffix::None])?;
        topics.retain(|topic| names.contains(topic.name.as_str()));
        let evidence = FolderEvidence::scan(prepared, &topics)?;
        let (image, node) = (&self.log.image, self.node.id);

        let mut records = self.features.clone();
        let successors = image.partitions().filter(|(name, ..)| names.contains(name));
        let successors: BTreeSet<_> = successors
            .filter_map(|(_, id, ..)| checkpoint::decode_uuid(id))
            .collect();
        records.extend(successors.iter().map(remove_topic_record));
        for topic in &topics {
            records.extend(evidence.encode_topic(topic, evidence.safe_settings(&topic.name), node));
        }
        records.push(producer_ids_record(
            image,
            node,
            evidence.next_producer_id(image.next_producer_id),
        ));

        if let Some(stamp) = self.log.last_batch {
            let batches = stamp.encode_marked_batches(image.end, &records);
            return Ok(batches.and_then(|bytes| append_edit(prepared, bytes)));
        }
        let stamp = BatchStamp {
            leader_epoch: FIRST_RAFT_EPOCH,
            timestamp: evidence.newest_ms.min(self.startup_ms.unwrap_or(i64::MAX)),
        };
        let dir = StorePath::new(layout::METADATA_DIR);
        let path = layout::segment_file_path(&dir, 0, layout::LOG, layout::NO_SUFFIX);
        Ok(self.node.first_batches(stamp)?.and_then(|mut batches| {
            batches.push(stamp.encode_marked_batches(long_of(u64_of(batches.len())), &records)?);
            Some(Edit::create(path, batches.concat()))
        }))
    }
}

/// The metadata log that the topics are added to.
#[derive(Default)]
struct RemainingLog {
    /// The edits that remove a torn tail, or the files of a log without records.
    edits: Vec<Edit>,
    image: ClusterImage,
    last_batch: Option<BatchStamp>,
    /// True if a topic may be stray on purpose although no record says so: the record has expired,
    /// or an earlier rebuild has left the topic out.
    may_have_retired_strays: bool,
}

impl RemainingLog {
    /// Returns `None` if the log has records that a rebuild could not continue from.
    fn read(store: &Store, read_mode: SegmentReadMode) -> Result<Option<Self>, ReadError> {
        let dir = StorePath::new(layout::METADATA_DIR);
        let folder = store.only_folder(&dir);
        let has_records = |path: &&StorePath| {
            layout::parse_raft_snapshot_name(path.name()).is_some_and(|name| name.end_offset > 0)
        };
        let snapshots: Vec<_> = folder
            .files()
            .map(|(path, _)| path)
            .filter(has_records)
            .collect();
        let Some(last_batch) = last_batch_stamp(store)? else {
            return Ok(snapshots.is_empty().then(|| Self {
                edits: delete_empty_log(store),
                ..Self::default()
            }));
        };
        let edits = repair_metadata_segments(store, read_mode)?.edits;
        let mut files = edit::apply(&folder, &edits)?;
        let end = ClusterImage::read_past_damage(&files)?.map(|image| image.end);
        // A snapshot hides the deletions before it.
        let is_complete = first_base_offset(store, &dir) == Some(0);
        if is_complete {
            snapshots.into_iter().for_each(|path| files.remove(path));
        }
        let image = ClusterImage::read_past_damage(&files)?;
        let image = image.filter(|image| image.first_hole.is_none() && Some(image.end) == end);
        Ok(image.map(|image| Self {
            edits,
            last_batch: Some(last_batch),
            may_have_retired_strays: !is_complete || image.replaced_records > 0,
            image,
        }))
    }
}
