//! Makes a follower fetch damaged records again by truncating its log, because a follower fetches
//! only what follows its own log end.

use super::irreplaceable::is_own_file;
use crate::format::layout;
use crate::ids;
use std::collections::BTreeMap;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::edit::Edit;
use storescope_model::result::losses::Loss;
use storescope_model::result::plan::Repair;

/// Truncates each partition at its first damaged record. `damaged` holds the damaged records that
/// startup would keep on followers.
pub(super) fn truncate_at_first_damage<'l>(
    store: &Store,
    damaged: impl Iterator<Item = &'l Loss>,
) -> Option<Repair> {
    let mut remedy = Repair::new(ids::REPAIR_REFETCH_PARTITIONS, Vec::new());
    let mut first: BTreeMap<StorePath, &Loss> = BTreeMap::new();
    for loss in damaged {
        remedy.restores = remedy.restores.saturating_add(loss.messages());
        let known = first.entry(partition_dir_of(loss)).or_insert(loss);
        if loss.slot.offset() < known.slot.offset() {
            *known = loss;
        }
    }
    for (dir, loss) in first {
        let place = loss.place.as_ref().map(|place| (&place.file, place.offset));
        remedy
            .edits
            .extend(truncation_edits(store, &dir, loss.slot.offset(), place));
    }
    with_unclean_shutdown(store, remedy)
}

/// Truncates a partition before the segment that `file` belongs to, because that segment stops
/// startup.
pub(super) fn truncate_before_segment(store: &Store, file: &StorePath) -> Option<Repair> {
    let dir = file.parent();
    let base = layout::offset_from_name(file.name()).ok()?;
    let segment = layout::segment_file_path(&dir, base, layout::LOG, "");
    with_unclean_shutdown(
        store,
        Repair::new(
            ids::REPAIR_REFETCH_PARTITIONS,
            truncation_edits(store, &dir, base, Some((&segment, 0))),
        ),
    )
}

/// Returns the edits that remove a partition's records from `offset` on.
/// `place` is the segment file and byte position of that offset, or `None` if the file is missing.
fn truncation_edits(
    store: &Store,
    dir: &StorePath,
    offset: i64,
    place: Option<(&StorePath, u64)>,
) -> Vec<Edit> {
    let mut edits: Vec<Edit> = place
        .map(|(path, length)| Edit::Truncate {
            path: path.clone(),
            length,
        })
        .into_iter()
        .collect();
    let truncated = place.and_then(|(path, _)| layout::offset_from_name(path.name()).ok());
    for entry in store.list(dir).unwrap_or_default() {
        let is_obsolete = |base| {
            base > offset || Some(base) == truncated && layout::is_index_file_name(&entry.name)
        };
        let path = dir.join(&entry.name);
        if layout::offset_from_name(&entry.name).is_ok_and(is_obsolete) && is_own_file(&path) {
            edits.push(Edit::delete(path));
        }
    }
    edits
}

/// Adds deleting the clean shutdown file to `remedy`. Otherwise the controller might elect this
/// truncated replica, assuming it is complete.
fn with_unclean_shutdown(store: &Store, mut remedy: Repair) -> Option<Repair> {
    if remedy.edits.is_empty() {
        return None;
    }
    let flag = StorePath::new(layout::CLEAN_SHUTDOWN_FILE);
    if store.get(&flag).is_some() {
        remedy.edits.push(Edit::delete(flag));
    }
    Some(remedy)
}

/// Returns the folder of the partition that a lost record belongs to.
pub(crate) fn partition_dir_of(loss: &Loss) -> StorePath {
    StorePath::new(&format!("{}-{}", loss.topic, loss.slot.queue_number()))
}
