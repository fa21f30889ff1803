//! Detects files that a broker left half-written on a full disk, and lists the files that can be
//! deleted to free space for the next startup.
//!
//! Startup itself frees nothing: it only renames the files that it deletes, and removes them a
//! minute later.

use crate::facts;
use crate::kafka::format::layout::{self, DirSuffix};
use crate::kafka::ids;
use crate::kafka::startup::observations::CheckpointOffsets;
use crate::recovery::finding_collector::FindingCollector;
use crate::recovery::{Fact, Finding, Hazard, Location, Severity};
use crate::store::{Store, StorePath};
use std::collections::{BTreeMap, BTreeSet};

/// The suffix of the temporary file that the broker writes and then renames to replace a text file.
const TEMP_SUFFIX: &str = ".tmp";
/// The size of an empty producer snapshot: version, checksum and count.
const MIN_SNAPSHOT_BYTES: u64 = 10;

/// Reports half-written files and, if there are any, the files that can be deleted. `log_starts`
/// holds the checkpointed log start offsets.
pub(crate) fn half_written_file_findings(
    store: &Store,
    log_starts: Option<&CheckpointOffsets>,
) -> Vec<Finding> {
    let mut notes = FindingCollector::default();
    // A leftover temporary file counts as half-written only if the disk is full, because any crash
    // or folder rename can leave one.
    let is_disk_full = store.disk().is_some_and(|disk| disk.percent() >= 99);
    let is_half_written = |path: &StorePath, size: u64| {
        path.as_str().ends_with(TEMP_SUFFIX) && is_disk_full
            || path.as_str().ends_with(layout::SNAPSHOT) && size < MIN_SNAPSHOT_BYTES
    };
    let mut is_full = false;
    for (path, file) in store.files() {
        let size = file.size();
        if is_half_written(path, size) {
            is_full = true;
            let facts = facts! { path = path, bytes = size };
            notes.add(
                ids::K_HALF_WRITTEN,
                Severity::Warning,
                Location::whole(path, size),
                facts,
            );
        }
    }
    if is_full {
        for deletable in deletable_files(store, log_starts) {
            let place = Location::whole(&deletable.path, deletable.largest);
            let facts = facts! { path = Fact::path(deletable.pattern), files = deletable.files, bytes = deletable.bytes };
            notes.add(ids::K_MAY_GO, Severity::Info, place, facts);
        }
    }
    let mut findings = notes.finish();
    for finding in findings
        .iter_mut()
        .filter(|finding| finding.id == ids::K_HALF_WRITTEN)
    {
        finding.hazard = Some(Hazard::default());
    }
    findings
}

/// A folder, or a group of files that differ only in their extension, that can be deleted.
struct DeletableFileGroup {
    /// A shell pattern that matches the group, such as `orders-0/00000000000000000000.*.deleted`.
    pattern: String,
    /// The largest file of the group.
    path: StorePath,
    largest: u64,
    files: u64,
    bytes: u64,
}

/// Returns the files that neither startup nor consumers read: those marked for deletion, and
/// segments that end before the log start offset.
fn deletable_files(
    store: &Store,
    log_starts: Option<&CheckpointOffsets>,
) -> Vec<DeletableFileGroup> {
    let mut segments: BTreeMap<StorePath, BTreeSet<i64>> = BTreeMap::new();
    for (path, _) in store.files() {
        if path.as_str().ends_with(layout::LOG)
            && let Ok(base) = layout::offset_from_name(path.name())
        {
            segments.entry(path.parent()).or_default().insert(base);
        }
    }
    let is_before_start = |path: &StorePath| {
        let dir = path.parent();
        let start = log_starts.and_then(|starts| starts.get(dir.as_str()));
        let known = start.zip(segments.get(&dir));
        known
            .zip(layout::offset_from_name(path.name()).ok())
            .is_some_and(|((start, bases), base)| {
                let next = bases.range(base.saturating_add(1)..).next();
                bases.contains(&base) && next.is_some_and(|next| next <= start)
            })
    };
    let mut deletable: BTreeMap<String, DeletableFileGroup> = BTreeMap::new();
    for (path, file) in store.files() {
        let dir = path.parent();
        let name = path.name();
        let size = file.size();
        let Some(partition) = layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL) else {
            continue;
        };
        let was_deleted = name.ends_with(layout::DELETED) || name.ends_with(layout::CLEANED);
        let is_folder = partition.mark == DirSuffix::Delete;
        if !is_folder && !was_deleted && !is_before_start(path) {
            continue;
        }
        let stem = name.split('.').next().unwrap_or_default();
        let ending = if was_deleted {
            name.rsplit_once('.').map_or("", |(_, ending)| ending)
        } else {
            ""
        };
        let (pattern, path) = match (is_folder, ending) {
            (true, _) => (dir.to_string(), dir),
            (false, "") => (format!("{dir}/{stem}.*"), path.clone()),
            (false, ending) => (format!("{dir}/{stem}.*.{ending}"), path.clone()),
        };
        let group = deletable
            .entry(pattern.clone())
            .or_insert_with(|| DeletableFileGroup {
                pattern,
                path: path.clone(),
                largest: 0,
                files: 0,
                bytes: 0,
            });
        if size > group.largest {
            (group.path, group.largest) = (path, size);
        }
        group.files = group.files.saturating_add(1);
        group.bytes = group.bytes.saturating_add(size);
    }
    deletable.into_values().collect()
}
