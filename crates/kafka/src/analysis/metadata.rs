//! Findings about the KRaft metadata log: truncation, missing records and an unsupported
//! `metadata.version`.

use crate::format::layout;
use crate::ids;
use crate::open::bootstrap::OLDEST_LEVEL_SINCE_4;
use crate::open::cluster::read_property;
use crate::open::cluster_image::ClusterImage;
use crate::open::detect_version::release_line_for_metadata_version;
use crate::open::missing_directories::{lists_directories, missing_directories_finding};
use crate::open::preflight;
use crate::open::replicas::{NodeReplicationState, is_broker_only};
use crate::release::Release;
use crate::startup::StartupContext;
use std::ops::Range;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::result::outcome::{EndKind, StartupEnd};
use storescope_model::result::partition::PartitionFate;
use storescope_model::{Fact, Finding, Hazard, Location, Outcome, Severity};

/// The ids of the findings about a torn snapshot that can be deleted: one that stops the node, and
/// one that it runs with.
pub(crate) const DISPENSABLE_SNAPSHOT_FINDINGS: [&str; 2] =
    [ids::K_SNAPSHOT_TORN, ids::K_SNAPSHOT_SHORT];

/// Returns true if the simulation opens the metadata log. KRaft was a preview before 3.3, and a
/// ZooKeeper broker opens the log only during a migration.
pub(crate) fn is_metadata_log_simulated(
    store: &Store,
    options: &RecoveryOptions,
    release: &Release,
) -> bool {
    let version = read_property(store, &StorePath::new(layout::META_PROPERTIES), "version");
    let roles = options.settings.get("process.roles");
    let has_zookeeper = version.as_deref() == Some("0")
        && roles.is_none_or(|roles| roles.trim().is_empty())
        && !release.is_since("4.0");
    store.is_dir(&StorePath::new(layout::METADATA_DIR)) && release.is_since("3.3") && !has_zookeeper
}

/// Returns an upper bound on the bytes of the metadata log that startup reads: the size of all its
/// segments.
pub(crate) fn metadata_log_size(
    store: &Store,
    options: &RecoveryOptions,
    release: &Release,
) -> u64 {
    if !is_metadata_log_simulated(store, options, release) {
        return 0;
    }
    let folder = store.rooted_at(&StorePath::new(layout::METADATA_DIR));
    let segments = folder
        .files()
        .filter(|(path, _)| path.name().ends_with(layout::LOG));
    segments.fold(0, |sum, (_, file)| sum.saturating_add(file.size()))
}

/// Reports that the store has a metadata log whose recovery is not simulated.
pub(crate) fn metadata_log_not_simulated_finding(store: &Store) -> Option<Finding> {
    let dir = StorePath::new(layout::METADATA_DIR);
    let place = Some(Location::whole(&dir, 0));
    let finding = Finding::new(
        ids::K_METADATA_LOG,
        Severity::Info,
        place,
        facts! { path = &dir },
    );
    store.is_dir(&dir).then(|| finding.limiting())
}

/// Returns true if opening the KRaft metadata log has shortened or deleted one of its segments.
pub(crate) fn is_metadata_log_truncated(broker: &StartupContext<'_>) -> bool {
    let dir = StorePath::new(layout::METADATA_DIR);
    let entries = broker.store.list(&dir).unwrap_or_default();
    entries
        .iter()
        .filter(|entry| entry.name.ends_with(layout::LOG))
        .any(|entry| {
            let path = dir.join(&entry.name);
            let after = broker.disk.find(&path).map(|file| broker.disk.size(file));
            after < broker.store.get(&path).map(|file| file.size())
        })
}

/// Why a node starts without any metadata, although no other controller is known to have it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MetadataLoss {
    /// Recovery truncates the entire log.
    Truncated,
    /// The log is missing or has no record.
    Absent,
    /// The log is that of a new cluster, without a broker or a topic.
    Reformatted,
}

impl MetadataLoss {
    /// Decides whether the metadata is lost, after `broker` has opened its log. `image` is what it
    /// replays.
    pub fn find(
        broker: &StartupContext<'_>,
        options: &RecoveryOptions,
        image: Option<&ClusterImage>,
        replicas: &NodeReplicationState,
        is_truncated: bool,
    ) -> Option<Self> {
        let store = broker.store;
        let is_blank = |image: &ClusterImage| {
            image.first_hole.is_none()
                && image.registered.is_empty()
                && image.topic_ids().is_empty()
        };
        if replicas.has_other_controllers {
            return None;
        }
        if is_truncated {
            return (image.is_none() && is_first_segment_empty(broker)).then_some(Self::Truncated);
        }
        // Without any settings, the log may be in a directory that was not provided.
        let is_expected_here = store.is_dir(&StorePath::new(layout::METADATA_DIR))
            || lists_directories(options)
            || replicas.is_only_controller;
        let loss = match image {
            None if is_expected_here => Self::Absent,
            Some(image) if is_blank(image) => Self::Reformatted,
            _ => return None,
        };
        missing_directories_finding(store, options, image)
            .is_none()
            .then_some(loss)
    }
}

/// Removes the metadata snapshots from `store` if `release` does not load one. Before 3.6, a node
/// replays a log that begins at offset 0 instead (`KafkaRaftClient#updateListenersProgress`). A log
/// that ends before its newest snapshot has already been truncated to it.
pub(crate) fn without_unread_snapshots(mut store: Store, release: &Release) -> Store {
    let dir = StorePath::new(layout::METADATA_DIR);
    let first_segment = layout::segment_file_path(&dir, 0, layout::LOG, layout::NO_SUFFIX);
    if !release.is_since("3.6") && store.get(&first_segment).is_some() {
        for entry in store.list(&dir).unwrap_or_default() {
            if layout::parse_raft_snapshot_name(&entry.name).is_some() {
                store.remove(&dir.join(&entry.name));
            }
        }
    }
    store
}

/// Returns true if recovery leaves the metadata log's segment for offset 0 without any record.
fn is_first_segment_empty(broker: &StartupContext<'_>) -> bool {
    let path = layout::segment_file_path(&StorePath::new(layout::METADATA_DIR), 0, layout::LOG, "");
    broker
        .disk
        .find(&path)
        .is_some_and(|file| broker.disk.size(file) == 0)
}

/// Returns the offsets of the intact metadata records that are truncated and are in no snapshot.
pub(crate) fn truncated_offsets(partitions: &[PartitionFate]) -> Option<Range<i64>> {
    let log = partitions
        .iter()
        .find(|log| log.name == layout::METADATA_DIR)?;
    Some(log.log_end.after?..log.log_end.before?).filter(|offsets| !offsets.is_empty())
}

/// Reports the [`truncated_offsets`]. The cluster loses them unless another node has a copy.
pub(crate) fn truncation_finding(partitions: &[PartitionFate]) -> Option<Finding> {
    let Range {
        start: end,
        end: was,
    } = truncated_offsets(partitions)?;
    let dir = StorePath::new(layout::METADATA_DIR);
    let facts = facts! { path = &dir, end = end, offsets = was.saturating_sub(end) };
    let place = Some(Location::whole(&dir, 0));
    let mut finding = Finding::new(ids::K_METADATA_CUT, Severity::Error, place, facts);
    finding.hazard = Some(Hazard::default());
    Some(finding)
}

/// Returns the releases that support a `metadata.version` level, unless `release` is one of them.
pub(crate) fn releases_needed_for(level: i64, release: &Release) -> Option<String> {
    match release_line_for_metadata_version(level) {
        Some(line) if !release.is_since(line) => Some(format!(">= {line}")),
        _ if level < OLDEST_LEVEL_SINCE_4 && release.is_since("4.0") => Some("<= 3.9".to_owned()),
        _ => None,
    }
}

/// Reports a `metadata.version` that this release does not support: one introduced by a later
/// release, or one that 4.0 dropped. The node exits when it replays that version.
pub(crate) fn unsupported_version_finding(
    image: &ClusterImage,
    release: &Release,
) -> Option<Finding> {
    let level = image.version_level?;
    let needs = releases_needed_for(level, release)?;
    let facts = facts! { level = level, release = Fact::word(release.asked.clone()), needs = Fact::word(needs) };
    let place = Location::whole(&StorePath::new(layout::METADATA_DIR), 0);
    Some(Finding::startup_blocker(
        ids::K_METADATA_VERSION,
        Some(place),
        facts,
    ))
}

/// Reports a gap in the KRaft metadata log. The log still opens, but the node may fail later when
/// it replays the log. The simulation cannot predict that failure, because it depends on the other
/// nodes. The gap is only a note if it `is_explained` by [`torn_snapshot_finding`].
pub(crate) fn metadata_gap_finding(image: &ClusterImage, is_explained: bool) -> Option<Finding> {
    let place = image.first_hole.clone()?;
    let facts = facts! { path = &place.file, at = place.offset };
    Some(if is_explained {
        Finding::new(ids::K_METADATA_HOLE, Severity::Info, Some(place), facts)
    } else {
        Finding::new(ids::K_METADATA_HOLE, Severity::Error, Some(place), facts).limiting()
    })
}

/// Returns how many of the `replaced` metadata records that a startup finds were not already
/// fillers in the input `found`.
pub(crate) fn newly_replaced_records(found: &Store, replaced: u64) -> Result<u64, ReadError> {
    if replaced == 0 {
        return Ok(0);
    }
    let earlier = ClusterImage::read_past_damage(found)?.map_or(0, |image| image.replaced_records);
    Ok(replaced.saturating_sub(earlier))
}

/// Reports a snapshot that ends early, if its effect is known. The node loads such a snapshot
/// without complaint, as if it were complete.
///
/// A controller then exits on a later record that refers to missing metadata, and from 4.0 also if
/// the snapshot has no `metadata.version` (`MetadataLoader#handleLoadSnapshot`). Otherwise the node
/// runs without that metadata.
pub(crate) fn torn_snapshot_finding(
    store: &Store,
    options: &RecoveryOptions,
    image: &ClusterImage,
    release: &Release,
) -> Result<Option<Finding>, ReadError> {
    let Some(location) = image.torn_snapshot.clone() else {
        return Ok(None);
    };
    // Without `process.roles`, the node is assumed to be a controller.
    let may_be_controller =
        !preflight::runs_kraft(options) || preflight::has_role(options, "controller");
    let lacks_version = image.snapshot_lacks_version && release.is_since("4.0");
    let node_exits = may_be_controller && (image.has_dangling_record || lacks_version);
    let dispensable = ClusterImage::dispensable_snapshots(store, &location.file)?;
    let names: Vec<&str> = dispensable
        .iter()
        .flatten()
        .map(StorePath::as_str)
        .collect();
    let facts = facts! {
        path = &location.file,
        at = location.offset,
        names = Fact::path(names.join(", ")),
    };
    let can_be_deleted = dispensable.is_some();
    if node_exits {
        let id = if can_be_deleted {
            ids::K_SNAPSHOT_TORN
        } else {
            ids::K_ONLY_SNAPSHOT_TORN
        };
        return Ok(Some(Finding::startup_blocker(id, Some(location), facts)));
    }
    if !can_be_deleted {
        // No other file shows what the snapshot lacks. `metadata_gap_finding` reports this case.
        return Ok(None);
    }
    let mut finding = Finding::new(
        ids::K_SNAPSHOT_SHORT,
        Severity::Error,
        Some(location),
        facts,
    );
    finding.hazard = Some(Hazard::default());
    Ok(Some(finding))
}

/// Reports a topic that the metadata creates twice, as when it mixes the records of two clusters.
/// The controller exits there (`ReplicationControlManager#replay`, from 3.6).
pub(crate) fn duplicate_topic_finding(
    options: &RecoveryOptions,
    image: &ClusterImage,
    release: &Release,
) -> Option<Finding> {
    let facts = facts! { topic = Fact::topic(image.duplicate_topic.as_deref()?) };
    let place = Some(Location::whole(&StorePath::new(layout::METADATA_DIR), 0));
    (release.is_since("3.6") && image.first_hole.is_none() && !is_broker_only(options))
        .then(|| Finding::startup_blocker(ids::K_TOPIC_TWICE, place, facts))
}

/// Makes metadata that stops the node the end of its startup. The node never loads its partitions,
/// so nothing is known about losses until the metadata is repaired or restored.
pub(crate) fn end_at_unusable_metadata(outcome: &mut Outcome) {
    let fatal = [
        ids::K_SNAPSHOT_TORN,
        ids::K_ONLY_SNAPSHOT_TORN,
        ids::K_TOPIC_TWICE,
        ids::K_METADATA_OTHER_CLUSTER,
    ];
    let mut findings = outcome.findings.iter();
    let first = findings.find(|finding| finding.blocks_startup());
    if let Some(torn) = first.filter(|first| fatal.contains(&first.id.as_str()))
        && outcome.end.kind == EndKind::Started
    {
        outcome.end = StartupEnd {
            beside: false,
            ..StartupEnd::refused_by(torn)
        };
    }
}

/// Returns the integrity check's finding for a KRaft metadata log that has a gap or fails to open.
/// The finding is taken from the simulated startup, because checking segments one by one reveals
/// neither problem.
pub(crate) fn metadata_log_integrity_finding(outcome: &Outcome) -> Option<Finding> {
    let mut rows = outcome.partitions.iter();
    let Some(rule) = &rows.find(|row| row.name == layout::METADATA_DIR)?.rule else {
        return outcome
            .findings
            .iter()
            .find(|finding| finding.id == ids::K_METADATA_HOLE)
            .cloned();
    };
    let step = outcome
        .trace
        .steps
        .iter()
        .rfind(|step| step.rule == *rule)?;
    let place = step.place.clone()?;
    let facts = facts! { path = &place.file };
    Some(Finding::new(ids::K_METADATA_STOPS, Severity::Error, Some(place), facts).decisive())
}
