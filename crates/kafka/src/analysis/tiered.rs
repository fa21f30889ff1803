//! Finds the records that only remote storage has, and that the broker will no longer serve.
//!
//! To read such a record, the leader looks up its epoch in `leader-epoch-checkpoint`, and then its
//! segment in `__remote_log_metadata`. It deletes every remote segment whose epochs are all older
//! than the first one in that file, and recovery rebuilds only the epochs that it scans.
//!
//! Source: `RemoteLogManager#read`, `#deleteLogSegmentsDueToLeaderEpochCacheTruncation`.

use super::consumer::{LoadedBroker, ServedPartition};
use super::offset_set::OffsetSet;
use super::remote_segments::{RemoteLog, offsets_of, read_remote_logs};
use crate::format::checkpoint::{self, epoch_entry};
use crate::format::layout::{self, DirSuffix};
use crate::format::remote_record::{RemoteContents, RemoteState};
use crate::history::first_base_offset;
use crate::ids;
use crate::open::directories::read_offset_checkpoint;
use crate::startup::batches::read_small_file;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use storescope_bytes::decode::num::{long_of, u64_of};
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::result::destruction::{Deletion, Destruction};
use storescope_model::result::effects::ReplicationRole;
use storescope_model::result::losses::{Loss, LossEvidence, LossFate, LossKind, Slot};
use storescope_model::{Fact, Finding, Hazard, Location, Scope, Severity};

/// Notes that the broker uses tiered storage, which creates its index cache at the first startup.
pub(crate) fn tiered_storage_finding(store: &Store) -> Option<Finding> {
    let cache = StorePath::new(layout::REMOTE_INDEX_CACHE);
    store.is_dir(&cache).then(|| {
        let place = Some(Location::whole(&cache, 0));
        let facts = facts! { path = &cache };
        Finding::new(ids::K_TIERED_STORAGE, Severity::Info, place, facts).limiting()
    })
}

/// Returns the topics that the files alone show to be tiered. Of any other partition, the broker
/// saves the log start offset only if that is inside a local segment.
pub(crate) fn topics_that_look_tiered(store: &Store) -> Vec<String> {
    if !store.is_dir(&StorePath::new(layout::REMOTE_INDEX_CACHE)) {
        return Vec::new();
    }
    let starts = read_offset_checkpoint(store, &StorePath::new(layout::LOG_START_OFFSETS));
    let tiered = starts
        .into_iter()
        .flatten()
        .filter(|(topic, number, start)| {
            let dir = StorePath::new(&format!("{topic}-{number}"));
            first_base_offset(store, &dir).is_some_and(|base| *start < base)
        });
    tiered.map(|(topic, ..)| topic).collect()
}

/// Like [`topics_that_look_tiered`], with the topics that have a remote segment by the metadata.
pub(crate) fn tiered_topics(store: &Store) -> Result<BTreeSet<String>, ReadError> {
    let logs = read_remote_logs(store)?.into_iter();
    let copied = logs.filter(|(_, log)| log.segments(RemoteState::Copied).next().is_some());
    let names = copied.filter_map(|(dir, _)| layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL));
    let topics = names.map(|name| name.topic);
    Ok(topics.chain(topics_that_look_tiered(store)).collect())
}

/// Yields the served partitions that begin in remote storage, each with its log start offset.
fn partly_remote(loaded: &LoadedBroker) -> impl Iterator<Item = (&ServedPartition, i64)> {
    let logs = loaded.partitions.iter();
    let served = logs.filter(|log| !log.is_stray && log.name.mark == DirSuffix::None);
    served.filter_map(|log| Some((log, log.remote_start?)))
}

/// Reports settings that switch tiered storage off, although a partition begins in remote storage.
/// The broker would serve only its local segments (`UnifiedLog#isRemoteLogEnabled`).
pub(crate) fn disabled_tiering_finding(
    loaded: &LoadedBroker,
    options: &RecoveryOptions,
) -> Option<Finding> {
    const KEY: &str = "remote.log.storage.system.enable";
    let is_disabled = match options.settings.get(KEY) {
        Some(value) => value.trim().eq_ignore_ascii_case("false"),
        None => options.file_settings.is_some(),
    };
    (is_disabled && partly_remote(loaded).next().is_some())
        .then(|| Finding::needed_setting(KEY, "true"))
}

/// The remote records of a partition whose leader epochs are lost.
pub(crate) struct LostEpochs {
    dir: StorePath,
    offsets: Range<i64>,
    /// How many of them the broker deletes from remote storage.
    deleted: u64,
    pub finding: Finding,
}

/// Finds each tiered partition whose `leader-epoch-checkpoint` lacks the epochs of remote
/// records. The file may be empty, or an earlier startup may have refilled it from the local
/// segments. Also returns a note about the first partition for which the files leave that open.
pub(crate) fn find_lost_epochs(
    store: &Store,
    loaded: &LoadedBroker,
) -> Result<(Vec<LostEpochs>, Option<Finding>), ReadError> {
    let mut affected = Vec::new();
    for (log, start) in partly_remote(loaded) {
        let path = log.dir.join(layout::LEADER_EPOCHS);
        let bytes = store.get(&path).map(|file| read_small_file(&**file));
        let bytes = bytes.transpose().map_err(|it| it.in_file(path.as_str()))?;
        // Recovery itself reports a file that cannot be parsed.
        if let Ok(epochs) = checkpoint::entries(&bytes.unwrap_or_default(), epoch_entry) {
            let covered_from = epochs.first().map(|(_, offset)| *offset);
            if covered_from.is_none_or(|offset| offset > start) {
                affected.push((log, start..log.start, covered_from, path));
            }
        }
    }
    if affected.is_empty() {
        return Ok((Vec::new(), None));
    }
    let remote_logs = read_remote_logs(store)?;
    let doubt = affected
        .iter()
        .filter(|(log, ..)| !remote_logs.contains_key(&log.dir))
        .find_map(|(_, offsets, covered_from, path)| {
            let from = covered_from.filter(|from| *from < offsets.end)?;
            let facts = facts! { path = path, start = offsets.start, offset = from };
            let place = Some(Location::whole(path, 0));
            let note = Finding::new(ids::K_TIERED_EPOCHS_LATE, Severity::Info, place, facts);
            Some(note.into_history())
        });
    let findings = affected
        .into_iter()
        .filter_map(|(log, offsets, covered_from, path)| {
            let remote = remote_logs.get(&log.dir);
            let Range { start, end } = match covered_from {
                Some(covered_from) => offsets_without_epoch(offsets, covered_from, remote)?,
                None => offsets,
            };
            // Without a scanned batch, the first epoch is the one that the new leader begins.
            let first_epoch = log.epochs.keys().next().copied().unwrap_or(i32::MAX);
            let is_kept =
                |it: &&RemoteContents| it.epochs.iter().any(|(own, _)| *own >= first_epoch);
            let last = end.saturating_sub(1);
            let deleted = match remote {
                Some(remote) => {
                    let kept = offsets_of(remote.segments(RemoteState::Copied).filter(is_kept));
                    OffsetSet::count(&kept.missing_ranges(start, last))
                }
                None if first_epoch == 0 => 0,
                None => OffsetSet::count(&[(start, last)]),
            };
            let facts = facts! {
                path = &path,
                queue = Fact::queue(log.dir.as_str()),
                start = start,
                records = OffsetSet::count(&[(start, last)]),
                deleted = deleted,
            };
            let place = Some(Location::whole(&path, 0));
            let finding = Finding {
                hazard: Some(Hazard::default()),
                ..Finding::new(ids::K_TIERED_EPOCHS_LOST, Severity::Error, place, facts)
            };
            Some(LostEpochs {
                dir: log.dir.clone(),
                offsets: start..end,
                deleted,
                finding,
            })
        });
    Ok((findings.collect(), doubt))
}

/// Returns those of the remote `offsets` that still exist before `covered_from`, where the first
/// epoch begins.
///
/// Retention moves the first epoch too, up to a minute before it saves the log start offset. It
/// deletes the segments at once, so the `remote` metadata tells the two apart. Without that
/// metadata, the epochs count as lost if they cover no remote record at all.
fn offsets_without_epoch(
    offsets: Range<i64>,
    covered_from: i64,
    remote: Option<&RemoteLog>,
) -> Option<Range<i64>> {
    let Some(remote) = remote else {
        return (covered_from >= offsets.end).then_some(offsets);
    };
    let start = remote
        .segments(RemoteState::Copied)
        .filter(|segment| {
            offsets.start < segment.offsets.end && segment.offsets.end <= covered_from
        })
        .map(|segment| segment.offsets.start.max(offsets.start))
        .min()?;
    Some(start..covered_from.min(offsets.end)).filter(|lost| !lost.is_empty())
}

/// Yields what the broker deletes from remote storage because it has lost the epochs. A follower is
/// no exception, because it does so once it leads.
pub(crate) fn remote_deletions(loaded: &LoadedBroker) -> impl Iterator<Item = Deletion> {
    loaded.lost_epochs.iter().map(|lost| Deletion {
        cause: lost.finding.clone(),
        log: lost.dir.clone(),
        identity: [lost.offsets.start, long_of(lost.deleted)],
        destroyed: Destruction {
            user_messages: lost.deleted,
            ..Destruction::default()
        },
    })
}

/// What the damaged metadata of remote storage does to consumers.
#[derive(Default)]
pub(crate) struct HiddenRemoteRecords {
    pub findings: Vec<Finding>,
    /// The number of partitions in which consumers cannot get past the hidden records.
    pub blocked_partitions: u64,
}

/// A partition of `__remote_log_metadata` that may lack records.
pub(crate) struct DamagedRemoteMetadata<'l> {
    pub log: &'l ServedPartition,
    /// True if damage stops its readers. The broker then serves no remote segment that it lists.
    pub is_blocked: bool,
}

/// Passes the remote records that the broker cannot find to `visit`. There is a finding for each
/// partition of the `damaged` metadata that hides some, and for each gap that this leaves.
pub(crate) fn scan_unreachable_records(
    input: &Store,
    recovered: &Overlay,
    loaded: &LoadedBroker,
    damaged: &[DamagedRemoteMetadata<'_>],
    visit: &mut dyn FnMut(Loss),
) -> Result<HiddenRemoteRecords, ReadError> {
    let lost_epochs = loaded.lost_epochs.iter();
    let lacks_epochs: BTreeMap<_, _> = lost_epochs.map(|lost| (&lost.dir, &lost.offsets)).collect();
    let mut others = Vec::new();
    for (log, start) in partly_remote(loaded) {
        match lacks_epochs.get(&log.dir) {
            Some(lost) => visit(unreachable_records(
                log,
                (lost.start, lost.end.saturating_sub(1)),
            )),
            None => others.push((log, start)),
        }
    }
    if damaged.is_empty() || others.is_empty() {
        return Ok(HiddenRemoteRecords::default());
    }
    let mut gaps = Vec::new();
    let before = read_remote_logs(input)?;
    let after = read_remote_logs(&recovered.to_store())?;
    let mut findings: BTreeMap<&StorePath, Vec<&StorePath>> = BTreeMap::new();
    for (log, start) in others {
        // A partition that no intact record mentions may have its metadata on another node.
        let own_dir = before.get(&log.dir).and_then(|it| it.metadata_dir.as_ref());
        let Some(metadata) = damaged.iter().find(|metadata| match own_dir {
            Some(dir) => *dir == metadata.log.dir,
            None => metadata.log.replication == ReplicationRole::OnlyCopy,
        }) else {
            continue;
        };
        let remote = after.get(&log.dir).filter(|_| !metadata.is_blocked);
        let known = remote.map_or_else(OffsetSet::default, |it| it.known_offsets());
        // Retention moves the first epoch before it saves the log start offset.
        let start = start.max(log.epochs.values().next().copied().unwrap_or(start));
        let unknown = known.missing_ranges(start, log.start.saturating_sub(1));
        if unknown.is_empty() {
            continue;
        }
        gaps.extend(gap_findings(&metadata.log.dir, log, &unknown));
        (unknown.into_iter()).for_each(|range| visit(unreachable_records(log, range)));
        findings
            .entry(&metadata.log.dir)
            .or_default()
            .push(&log.dir);
    }
    let blocked_partitions = u64_of(findings.values().map(Vec::len).sum::<usize>());
    let findings = findings.into_iter().filter_map(|(dir, logs)| {
        let tiered = Fact::queue(logs.first()?.as_str());
        let facts = facts! { path = dir, tiered = tiered, partitions = logs.len() };
        let place = Some(Location::whole(dir, 0));
        let id = ids::K_REMOTE_SEGMENTS_UNKNOWN;
        Some(Finding::new(id, Severity::Error, place, facts))
    });
    Ok(HiddenRemoteRecords {
        findings: findings.chain(gaps).collect(),
        blocked_partitions,
    })
}

/// Reports each of the `gaps` in `log` that has records after it. A fetch in a gap fails as out of
/// range, so the consumer applies `auto.offset.reset` and never continues after the gap.
fn gap_findings(metadata: &StorePath, log: &ServedPartition, gaps: &[(i64, i64)]) -> Vec<Finding> {
    let mut findings = Vec::new();
    let (mut later, mut end) = (0i64, log.end);
    for &(first, last) in gaps.iter().rev() {
        let resume = last.saturating_add(1);
        later = later.saturating_add(end.saturating_sub(resume));
        end = first;
        if later > 0 {
            let facts = facts! {
                path = metadata,
                tiered = Fact::queue(log.dir.as_str()),
                first = Fact::word(first.to_string()),
                resume = Fact::word(resume.to_string()),
                later = later,
            };
            let place = Some(Location::whole(metadata, 0));
            let gap = Scope::LogRange {
                log: log.dir.clone(),
                from: first,
                to: resume,
            };
            let finding = Finding::new(ids::K_REMOTE_GAP, Severity::Warning, place, facts);
            findings.push(finding.about(Scope::partition(metadata)).about(gap));
        }
    }
    findings.reverse();
    findings
}

/// Returns one loss for a range of offsets. Each offset counts as a record.
fn unreachable_records(log: &ServedPartition, (first, last): (i64, i64)) -> Loss {
    let slot = Slot::Partition {
        partition: log.name.partition,
        offset: first,
    };
    Loss {
        fate: LossFate::Unreachable,
        evidence: LossEvidence::Offset,
        readable: true,
        more: last.abs_diff(first),
        ..Loss::bare(log.name.topic.clone(), slot).with_kind(LossKind::User)
    }
}
