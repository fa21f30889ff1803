//! Which permissions Kafka needs in a log directory. Any failed access takes the directory offline.

use crate::format::layout;
use crate::release::{IndexMmapTiming, ReleaseBehavior};
use crate::startup::batches::read_small_file;
use crate::startup::log_dir::parse_offset_checkpoint;
use std::collections::BTreeMap;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::{RequiredAccessLookup, RequiredFileAccess};
use storescope_model::ids::file_roles;

/// The name endings of files that need no write permission, because the broker only reads them or
/// replaces them by a rename.
const READ_ONLY_ENDINGS: [&str; 6] = [
    layout::META_PROPERTIES,
    layout::QUORUM_STATE,
    layout::SNAPSHOT,
    "-checkpoint",
    ".checkpoint",
    "partition.metadata",
];

/// Returns a function that tells which access (read, write or none) the broker needs to each path
/// of a log directory. See [`storescope_model::broker::Broker::file_uses`].
pub(crate) fn file_access_classifier<'s>(
    store: &'s Store,
    policy: &ReleaseBehavior,
) -> RequiredAccessLookup<'s> {
    let first_recovered = match policy.index_mmap_timing {
        IndexMmapTiming::Lazy | IndexMmapTiming::LazyOrOnClose => {
            recovery_point_segment_bases(store, policy)
        }
        IndexMmapTiming::Eager | IndexMmapTiming::EagerRebuildingMissing => BTreeMap::new(),
    };
    Box::new(move |path| {
        let name = path.name();
        let is_mapped_later = (name.ends_with(layout::INDEX) || name.ends_with(layout::TIME_INDEX))
            && first_recovered.get(&path.parent()).is_some_and(|first| {
                layout::offset_from_name(name).is_ok_and(|base| base < *first)
            });
        if is_mapped_later {
            RequiredFileAccess::Optional
        } else {
            required_access(store, path)
        }
    })
}

/// Returns, for each partition, the base offset of the segment that holds the recovery point.
/// Startup does not open the indexes of earlier segments. Internal topics are left out, because the
/// broker reads them from their first segment.
fn recovery_point_segment_bases(
    store: &Store,
    policy: &ReleaseBehavior,
) -> BTreeMap<StorePath, i64> {
    let checkpoint = store.get(&StorePath::new(layout::RECOVERY_POINTS));
    let bytes = checkpoint.and_then(|file| read_small_file(&**file).ok());
    let points = bytes.and_then(|bytes| parse_offset_checkpoint(&bytes, policy).ok());
    let points = points.unwrap_or_default();
    let segment_up_to_point = |path: &StorePath| {
        let folder = path.parent();
        let base = layout::offset_from_name(path.name()).ok()?;
        let is_users_log = path.name().ends_with(layout::LOG) && !folder.as_str().starts_with("__");
        (is_users_log && base <= *points.get(folder.as_str())?).then_some((folder, base))
    };
    // The files are in name order, so later matches overwrite earlier ones and the map keeps each
    // partition's last matching segment.
    store
        .files()
        .filter_map(|(path, _)| segment_up_to_point(path))
        .collect()
}

/// Returns whether the broker writes `path`, only reads it, or does not use it.
fn required_access(store: &Store, path: &StorePath) -> RequiredFileAccess {
    let has_ending = |ending: &&str| path.name().ends_with(*ending);
    let folder = path.parent();
    let in_partition = layout::parse_dir_name(folder.as_str(), &[]).is_some();
    if store.is_dir(path) || path.as_str() == layout::LOCK {
        RequiredFileAccess::Written
    } else if READ_ONLY_ENDINGS.iter().any(has_ending)
        && (in_partition || folder.as_str().is_empty())
    {
        RequiredFileAccess::Read
    } else if layout::SEGMENT_EXTENSIONS.iter().any(has_ending) && in_partition {
        RequiredFileAccess::Written
    } else if in_partition && folder.parent().as_str().is_empty() {
        // `LogLoader.removeTempFilesAndCollectSwapFiles` asks `canRead` of every file there.
        RequiredFileAccess::Read
    } else {
        RequiredFileAccess::Unused
    }
}

/// Returns true for an entry below a folder of the log directory whose content Kafka never reads.
pub(crate) fn is_foreign_entry(path: &StorePath) -> bool {
    !path.parent().as_str().is_empty() && !is_used_file(path)
}

/// Returns true if the broker reads or writes a file at this path of a log directory.
pub(crate) fn is_used_file(path: &StorePath) -> bool {
    let folder = path.parent();
    let is_scanned = folder.as_str().is_empty()
        || folder.parent().as_str().is_empty()
            && layout::parse_dir_name(folder.as_str(), &layout::DirSuffix::ALL).is_some();
    path.as_str() == layout::CLEANER_OFFSETS
        || is_scanned && layout::file_role(path) != file_roles::OTHER
}
