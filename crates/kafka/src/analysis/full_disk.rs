//! Detects files that a broker left half-written on a full disk, and lists the files that can be
//! deleted to free space for the next startup.
//!
//! Startup itself frees nothing: it only renames the files that it deletes, and removes them a
//! minute later.

use crate::format::layout::{self, DirSuffix};
use crate::ids;
use crate::startup::observations::CheckpointOffsets;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{Store, StorePath};
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::{Fact, Finding, Hazard, Location, Severity};

/// The suffix of the temporary file that the broker writes and then renames to replace a text file.
const TEMP_SUFFIX: &str = ".tmp";
/// The size of an empty producer snapshot: version, checksum and count.
const MIN_SNAPSHOT_BYTES: u64 = 10;

/// The usage from which a disk counts as full.
const FULL_DISK_PERCENT: u64 = 99;

/// Reports half-written files and, if there are any, the files that can be deleted. `log_starts`
/// holds the checkpointed log start offsets.
pub(crate) fn half_written_file_findings(
    store: &Store,
    log_starts: Option<&CheckpointOffsets>,
) -> Vec<Finding> {
    let is_disk_full = store
        .disk()
        .is_some_and(|disk| disk.percent() >= FULL_DISK_PERCENT);
    let half_written: Vec<_> = store
        .files()
        .map(|(path, file)| (path, file.size()))
        .filter(|(path, size)| is_half_written(path, *size, is_disk_full))
        .collect();
    if half_written.is_empty() {
        return Vec::new();
    }
    let mut collector = FindingCollector::default();
    for (path, size) in half_written {
        let location = Location::whole(path, size);
        let facts = facts! { path = path, bytes = size };
        collector.add(ids::K_HALF_WRITTEN, Severity::Warning, location, facts);
    }
    for group in deletable_files(store, log_starts) {
        let location = Location::whole(&group.reported_path, group.largest_size);
        let pattern = Fact::path(group.pattern);
        let facts = facts! { path = pattern, files = group.files, bytes = group.bytes };
        collector.add(ids::K_MAY_GO, Severity::Info, location, facts);
    }
    // The collector builds the findings, so the hazard can be set only afterwards.
    let mut findings = collector.finish();
    for finding in &mut findings {
        if finding.id == ids::K_HALF_WRITTEN {
            finding.hazard = Some(Hazard::default());
        }
    }
    findings
}

/// Returns true for a snapshot that is too short, or a temporary file on a full disk. On any other
/// disk a temporary file proves nothing, because any crash or folder rename can leave one.
fn is_half_written(path: &StorePath, size: u64, is_disk_full: bool) -> bool {
    let is_temporary = path.as_str().ends_with(TEMP_SUFFIX);
    let is_short_snapshot = path.as_str().ends_with(layout::SNAPSHOT) && size < MIN_SNAPSHOT_BYTES;
    is_short_snapshot || (is_temporary && is_disk_full)
}

/// A folder, or a group of files that differ only in their extension, that can be deleted.
struct DeletableFileGroup {
    /// A shell pattern that matches the group, such as `orders-0/00000000000000000000.*.deleted`.
    pattern: String,
    /// The folder, or else the largest file of the group.
    reported_path: StorePath,
    largest_size: u64,
    files: u64,
    bytes: u64,
}

/// Returns the files that neither startup nor consumers read: those marked for deletion, and
/// segments that end before the log start offset.
fn deletable_files(
    store: &Store,
    log_starts: Option<&CheckpointOffsets>,
) -> Vec<DeletableFileGroup> {
    let expired = segments_before_log_start(store, log_starts);
    let mut groups: BTreeMap<String, DeletableFileGroup> = BTreeMap::new();
    for (path, file) in store.files() {
        let Some((pattern, reported_path)) = deletion_target(path, &expired) else {
            continue;
        };
        let group = groups
            .entry(pattern.clone())
            .or_insert_with(|| DeletableFileGroup {
                pattern,
                reported_path: reported_path.clone(),
                largest_size: 0,
                files: 0,
                bytes: 0,
            });
        let size = file.size();
        if size > group.largest_size {
            group.reported_path = reported_path;
            group.largest_size = size;
        }
        group.files = group.files.saturating_add(1);
        group.bytes = group.bytes.saturating_add(size);
    }
    groups.into_values().collect()
}

/// The base offsets of segments, by partition folder.
type SegmentBases = BTreeMap<StorePath, BTreeSet<i64>>;

/// Returns the segments that end before the log start offset of their partition.
fn segments_before_log_start(
    store: &Store,
    log_starts: Option<&CheckpointOffsets>,
) -> SegmentBases {
    let mut segments = SegmentBases::new();
    for (path, _) in store.files() {
        let dir = path.parent();
        if path.as_str().ends_with(layout::LOG)
            && let Ok(base) = layout::offset_from_name(path.name())
            && let Some(log_start) = log_starts.and_then(|starts| starts.get(dir.as_str()))
            && base <= *log_start
        {
            segments.entry(dir).or_default().insert(base);
        }
    }
    // The last of these segments contains the log start offset.
    for bases in segments.values_mut() {
        bases.pop_last();
    }
    segments
}

/// Returns the shell pattern that deletes a file, and the file or folder to report for it. Returns
/// `None` if the file must be kept.
fn deletion_target(path: &StorePath, expired: &SegmentBases) -> Option<(String, StorePath)> {
    let dir = path.parent();
    if layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL)?.mark == DirSuffix::Delete {
        return Some((dir.to_string(), dir));
    }
    let name = path.name();
    let stem = name.split('.').next().unwrap_or_default();
    if let Some(suffix) = [layout::DELETED, layout::CLEANED]
        .into_iter()
        .find(|suffix| name.ends_with(suffix))
    {
        return Some((format!("{dir}/{stem}.*{suffix}"), path.clone()));
    }
    let base = layout::offset_from_name(name).ok()?;
    let is_expired = expired.get(&dir)?.contains(&base);
    is_expired.then(|| (format!("{dir}/{stem}.*"), path.clone()))
}
