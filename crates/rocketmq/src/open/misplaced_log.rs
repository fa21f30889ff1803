//! Finds the commit log on a broker's host if it is not where the settings say.

use super::log_roots::{begins_with_a_record, log_file_names};
use crate::format::consume_queue::{UNIT_U64, parse_queue_entry};
use crate::format::layout;
use storescope_bytes::decode::Cursor;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::host::{DirectoryRole, MisplacedLog};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath, read_at_most};

/// The number of queue files that are compared with a log.
const MAX_COMPARED_FILES: usize = 256;

/// Returns log files of `store` that the broker will not load.
///
/// A directory that no setting was meant to name may hold a backup or another broker's log. It
/// counts only if the broker finds no log at all, and if the queues point to its messages.
pub(crate) fn find(store: &Store) -> Option<MisplacedLog<'_>> {
    let loaded = log_file_names(store, &layout::log_dir(store));
    let mut unopened = store.host.as_ref()?.unopened.iter();
    unopened.find_map(|(directory, files)| {
        let folders = [StorePath::new(""), layout::commit_log_dir()];
        let folder = folders.into_iter().rfind(|folder| files.is_dir(folder))?;
        let names = log_file_names(files, &folder);
        let paths = || names.iter().map(|name| folder.join(name));
        let is_log = names.is_disjoint(&loaded)
            && (paths().take(2)).any(|path| begins_with_a_record(files, &path));
        let is_ours = || match directory.role {
            // Older files may be what a move has left behind.
            DirectoryRole::Intended => !directory.is_default || names.last() > loaded.first(),
            _ => loaded.is_empty() && has_queue_into(store, files, &folder),
        };
        (is_log && is_ours()).then(|| {
            let mut log = Store::new("");
            log.extend(paths().filter_map(|path| Some((path.clone(), files.get(&path)?.clone()))));
            MisplacedLog {
                directory,
                files: log,
            }
        })
    })
}

/// A failed read shows nothing here. The store reports one of its own files.
fn has_queue_into(store: &Store, files: &Store, folder: &StorePath) -> bool {
    let queues = store.only_folder(&layout::consume_queue_dir());
    let mut compared = queues.files().take(MAX_COMPARED_FILES);
    compared.any(|(_, queue)| ends_in_log(&**queue, files, folder).unwrap_or(false))
}

/// Returns true if the last entry of `queue` points to a message of its size in `folder`.
fn ends_in_log(queue: &dyn ReadAt, files: &Store, folder: &StorePath) -> Result<bool, ReadError> {
    let end = end_of_data(queue, 0)?.next_multiple_of(UNIT_U64);
    let bytes = read_at_most(queue, end.saturating_sub(UNIT_U64), UNIT_U64)?;
    let Ok(entry) = parse_queue_entry(&mut Cursor::whole(&bytes), &mut ()) else {
        return Ok(false);
    };
    match layout::locate_offset(files, folder, entry.offset).filter(|_| entry.is_valid()) {
        Some((_, log, position)) => Ok(read_at_most(log, position, 4)? == entry.size.to_be_bytes()),
        None => Ok(false),
    }
}
