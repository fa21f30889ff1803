//! Tells which files of a log directory no repair may discard, and what they hold.

use crate::format::layout::{self, DirSuffix};
use crate::ids;
use crate::open::is_log_dir;
use crate::open::missing_directories::configured_directories;
use crate::startup::batches::{BatchReader, record_count};
use crate::survey::next_batch::IntactBatchFinder;
use crate::survey::runs::intact_batch_at;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::broker::{Expendable, MessageTally, RecoveryOptions};
use storescope_model::edit::Edit;
use storescope_model::facts;
use storescope_model::ids::file_roles;
use storescope_model::result::plan::Repair;
use storescope_model::{Fact, Finding, Location, Severity};

/// Only the broker's own files are expendable. A segment is not so merely because its folder stops
/// the startup, unless the broker has marked that for deletion.
pub(crate) fn is_expendable(path: &StorePath, repair: &Repair) -> Expendable {
    if !is_own_file(path) {
        Expendable::No
    } else if repair.id == ids::REPAIR_FOLDER_AWAY
        && layout::file_role(path) == file_roles::SEGMENT
        && !path.parent().name().ends_with(layout::DELETE_DIR)
    {
        Expendable::IfDamaged
    } else {
        Expendable::Yes
    }
}

/// Returns true for one of the broker's files in a place where it reads them.
pub(super) fn is_own_file(path: &StorePath) -> bool {
    let folder = path.parent();
    let is_partition = folder.parent().as_str().is_empty()
        && layout::parse_dir_name(folder.as_str(), &DirSuffix::ALL).is_some();
    match layout::file_role(path) {
        _ if !is_partition => {
            (layout::TOP_LEVEL_FILES.iter()).any(|(own, _)| *own == path.as_str())
        }
        file_roles::SEGMENT => layout::offset_from_name(path.name()).is_ok(),
        role => role != file_roles::OTHER,
    }
}

/// Counts the records of the intact batches that end after the position `from`, without markers.
pub(crate) fn count_intact_messages(
    file: &dyn ReadAt,
    path: &StorePath,
    from: u64,
) -> Result<u64, ReadError> {
    let mut batches = BatchReader::new(file, path, 0, file.size());
    let mut finder = IntactBatchFinder::new(file, path);
    let (mut position, mut count) = (0, 0u64);
    while position < file.size() {
        let Some(intact) = intact_batch_at(&mut batches, path, position)? else {
            position = finder.next_intact_position(position)?;
            continue;
        };
        position = intact.batch.end();
        if position > from && !intact.batch.is_control() {
            let offsets = intact.last.abs_diff(intact.base).saturating_add(1);
            count = count.saturating_add(record_count(&intact.batch).unwrap_or(offsets));
        }
    }
    Ok(count)
}

/// Reports that `repair` would delete the broker's real log directory: `store` is a folder above
/// it, and has no records of its own.
pub(crate) fn inner_log_directory(
    store: &Store,
    options: &RecoveryOptions,
    repair: &Repair,
) -> Result<Option<Finding>, ReadError> {
    let is_user_segment = |path: &StorePath| {
        path.name().ends_with(layout::LOG) && path.parent().name() != layout::METADATA_DIR
    };
    let has_own_records = store
        .files()
        .any(|(path, file)| file.size() > 0 && is_user_segment(path) && is_own_file(path));
    let deleted = repair.edits.iter().filter_map(|edit| match edit {
        Edit::Delete { path } if !has_own_records && repair.id == ids::REPAIR_FOLDER_AWAY => {
            Some(store.only_folder(path))
        }
        _ => None,
    });
    let mut with_inner = deleted.filter_map(|folder| {
        let inner = folder.dirs().find(|dir| is_log_dir(&folder, dir))?.clone();
        Some((folder, inner))
    });
    let Some((folder, inner)) = &with_inner.next() else {
        return Ok(None);
    };
    let mut count = MessageTally::default();
    for (path, file) in folder.files().filter(|(path, _)| is_user_segment(path)) {
        count.add(&**file, || count_intact_messages(&**file, path, 0))?;
    }
    let directory = match Vec::from_iter(configured_directories(options)).as_slice() {
        [outer] => format!("{outer}/{inner}"),
        _ => format!("…/{}/{inner}", store.name()),
    };
    let facts = facts! { path = inner, n = count.messages, directory = Fact::path(directory) };
    let place = Some(Location::whole(inner, 0));
    Ok(Some(Finding::new(
        ids::K_INNER_LOG_DIRECTORY,
        Severity::Error,
        place,
        facts,
    )))
}
