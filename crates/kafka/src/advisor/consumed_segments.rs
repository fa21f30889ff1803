//! Frees a full disk by deleting the oldest segments that every group has consumed.
//!
//! The broker cannot do that itself, because retention runs only after a startup. The edits are
//! those of `kafka-delete-records`: a higher log start offset, and no segment before it.

use super::premises::space_for_startup;
use crate::analysis::consumer::{LoadedBroker, ServedPartition};
use crate::format::checkpoint;
use crate::format::layout::{self, DirSuffix};
use crate::history::modified_ms;
use crate::open::directories::read_offset_checkpoint;
use crate::{consumer_offsets, ids, topics};
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::advisor::SpaceRelease;
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::result::claim::contradiction;
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::plan::Repair;
use storescope_model::{Finding, Severity};

/// The room to make for new records is this much, or a twentieth of the disk if that is more. The
/// undo file has to hold it all.
const MIN_ROOM_BYTES: u64 = 1 << 30;

/// A closed segment that every group has consumed.
struct ConsumedSegment<'l> {
    log: &'l ServedPartition,
    /// The base offset of the next segment.
    end: i64,
    /// The time of the last write to it, or to an earlier segment of its log.
    modified_ms: Option<i64>,
    files: Vec<StorePath>,
    bytes: u64,
}

/// Returns the deletion, if the disk is too full for a startup and would not be so afterwards.
pub(super) fn release_space(
    store: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
) -> Result<Option<SpaceRelease>, ReadError> {
    let needed = space_for_startup(&started.outcome);
    let disk = store.disk().filter(|disk| disk.free < needed);
    let Some((disk, loaded)) = disk.zip(started.memory.downcast_ref::<LoadedBroker>()) else {
        return Ok(None);
    };
    let mut segments = Vec::new();
    for (log, offset) in consumed_offsets(store, started, loaded, options)? {
        segments.extend(segments_before(store, log, offset));
    }
    segments.sort_by_key(|segment| (segment.modified_ms, segment.end));
    let wanted = needed.saturating_add(MIN_ROOM_BYTES.max(disk.used / 20));
    let (mut edits, mut starts, mut bytes) = (Vec::new(), BTreeMap::new(), 0u64);
    for segment in segments {
        if bytes >= wanted {
            break;
        }
        bytes = bytes.saturating_add(segment.bytes);
        edits.extend(segment.files.into_iter().map(Edit::delete));
        let name = &segment.log.name;
        starts.insert(
            (name.topic.clone(), name.partition),
            segment.end.max(segment.log.start),
        );
    }
    if disk.without(bytes).free < needed {
        return Ok(None);
    }
    let facts = facts! { bytes = bytes, partitions = starts.len() };
    Ok(raise_log_starts(store, starts).map(|edit| {
        edits.push(edit);
        SpaceRelease {
            repair: Repair::new(ids::REPAIR_CONSUMED_AWAY, edits),
            bytes,
            note: Finding::new(ids::PLAN_DELETES_CONSUMED, Severity::Warning, None, facts),
        }
    }))
}

/// Returns the partitions that may lose segments, each with the offset that all its groups have
/// reached. There are none unless this node knows every group.
fn consumed_offsets<'l>(
    store: &Store,
    started: &RecoveryResult,
    loaded: &'l LoadedBroker,
    options: &RecoveryOptions,
) -> Result<Vec<(&'l ServedPartition, i64)>, ReadError> {
    let has_share_groups = loaded
        .topic_names
        .values()
        .any(|name| name == topics::SHARE_STATE_TOPIC);
    if !loaded.has_all_commits
        || !loaded.knows_topic_settings
        || has_share_groups && !loaded.has_all_share_state
    {
        return Ok(Vec::new());
    }
    let all = FindingCollector::unlimited();
    let offsets = consumer_offsets::collect_consumer_offsets(store, started, options, all)?;
    let unknown_groups = [
        ids::K_GROUPS_NOT_LOADED,
        ids::K_GROUPS_NOT_SERVED,
        ids::K_POSITIONS_GONE,
        ids::K_SHARE_STATE_GONE,
    ];
    if contradiction(&offsets.findings, &unknown_groups).is_some() {
        return Ok(Vec::new());
    }
    // These include the commits that the startup truncates.
    let on_disk = consumer_offsets::committed_offset_ranges(store, loaded.policy.coordinator)?;
    let committed = offsets.committed_offsets();
    let mut readers: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for row in &offsets.groups {
        readers.entry(&row.topic).or_default().insert(&row.group);
    }
    let consumed_offset = |log: &'l ServedPartition| {
        let mut lowest = *on_disk.get(log.dir.as_str())?.start();
        for group in readers.get(log.name.topic.as_str())? {
            let key = (
                (*group).to_owned(),
                log.name.topic.clone(),
                log.name.partition,
            );
            // A group without a valid offset may begin at the start of the log.
            lowest = lowest.min(*committed.get(&key).filter(|offset| **offset <= log.end)?);
        }
        Some((log, lowest))
    };
    let logs = loaded.partitions.iter();
    let logs = logs.filter(|log| is_plain_only_copy(loaded, log) && is_on_full_disk(store, log));
    Ok(logs.filter_map(consumed_offset).collect())
}

/// Returns true if nothing but a group's offset decides which records of `log` are still needed.
fn is_plain_only_copy(loaded: &LoadedBroker, log: &ServedPartition) -> bool {
    let topic = &log.name.topic;
    let retention = loaded.settings.retention(topic);
    log.replication == ReplicationRole::OnlyCopy
        && log.name.mark == DirSuffix::None
        && !log.is_stray
        && log.open_transactions.is_empty()
        && retention.deletes
        && !retention.compacts
        && !loaded.settings.is_tiered(topic)
        && !topic.starts_with("__")
        && topics::find(topic).is_none()
}

/// A store of several directories has the usage of its fullest disk.
fn is_on_full_disk(store: &Store, log: &ServedPartition) -> bool {
    let mut directories = store.directories.iter();
    !directories
        .any(|(folder, files)| store.on_other_disks.contains(folder) && files.is_dir(&log.dir))
}

fn segments_before<'l>(
    store: &Store,
    log: &'l ServedPartition,
    offset: i64,
) -> Vec<ConsumedSegment<'l>> {
    let (mut segments, mut newest_ms) = (Vec::new(), None);
    for (segment, next) in log.segments.values().zip(log.segments.values().skip(1)) {
        // The startup may create a segment, or complete its renaming.
        let size_of = |path| Some(store.get(&path)?.size());
        let sizes = size_of(segment.path()).zip(size_of(next.path()));
        let Some((bytes, _)) = sizes.filter(|_| next.base_offset <= offset) else {
            break;
        };
        newest_ms = newest_ms.max(modified_ms(store, &segment.path()));
        let files = layout::SEGMENT_EXTENSIONS.map(|extension| {
            layout::segment_file_path(&log.dir, segment.base_offset, extension, layout::NO_SUFFIX)
        });
        segments.push(ConsumedSegment {
            log,
            end: next.base_offset,
            modified_ms: newest_ms,
            files: files
                .into_iter()
                .filter(|path| store.get(path).is_some())
                .collect(),
            bytes,
        });
    }
    segments
}

/// Returns the edit that records the new `starts`, or `None` if the checkpoint is corrupt.
fn raise_log_starts(store: &Store, mut starts: BTreeMap<(String, i32), i64>) -> Option<Edit> {
    let path = StorePath::new(layout::LOG_START_OFFSETS);
    for (topic, partition, start) in read_offset_checkpoint(store, &path)? {
        starts.entry((topic, partition)).or_insert(start);
    }
    let entries = starts
        .iter()
        .map(|((topic, partition), start)| (topic, *partition, *start));
    Some(Edit::create(path, checkpoint::write_offsets(entries)))
}
