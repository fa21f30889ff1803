//! Finds commit log files that have the wrong name. Both the file name and each message state the
//! log offset. If the name is wrong, queue entries point to the wrong bytes, or the broker does not
//! start.

use super::records;
use crate::decode::num::long_of;
use crate::recovery::edit::Edit;
use crate::rocketmq::format::layout::{self, FileRole, Layout};
use crate::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};

/// Returns the edits that give each misnamed log file the start offset stored in its messages. A
/// file is renamed only if the new name is free and makes the file adjacent to another log file.
pub(crate) fn misnamed_file_rename_edits(store: &Store) -> Result<Vec<Edit>, ReadError> {
    let layout = Layout::of(store);
    let log: Vec<(Option<i64>, i64, &StorePath)> = layout
        .files()
        .filter_map(|(path, role)| match role {
            FileRole::CommitLog { start } => Some((*start, long_of(store.get(path)?.size()), path)),
            _ => None,
        })
        .collect();
    let is_adjacent = |start: i64, length: i64| {
        log.iter().any(|(other, other_length, _)| {
            other.is_some_and(|other| {
                other.saturating_add(*other_length) == start
                    || start.saturating_add(length) == other
            })
        })
    };
    let mut edits = Vec::new();
    for (named, length, path) in &log {
        // A name that makes the file adjacent to another log file is correct, so the file need not
        // be read.
        if named.is_some_and(|start| is_adjacent(start, *length)) {
            continue;
        }
        let Some(file) = store.get(path) else {
            continue;
        };
        let stored_start = start_offset_from_messages(&**file, path)
            .map_err(|error| error.in_file(path.as_str()))?;
        let Some(start) = stored_start.filter(|start| is_adjacent(*start, *length)) else {
            continue;
        };
        let to = layout::commit_log_dir().join(&layout::file_name(start));
        if store.get(&to).is_none() {
            edits.push(Edit::Rename {
                path: (*path).clone(),
                to,
            });
        }
    }
    Ok(edits)
}

/// Returns the log offset of a file according to its first two messages. Both must agree, because
/// one alone may be corrupt.
fn start_offset_from_messages(
    file: &dyn ReadAt,
    path: &StorePath,
) -> Result<Option<i64>, ReadError> {
    let mut window = ReadWindow::for_point_reads(file);
    let Some(first) = records::read_record_at(&mut window, path, 0, 0)? else {
        return Ok(None);
    };
    let start = first.stored.physical_offset;
    let size = first.size;
    let second = records::read_record_at(&mut window, path, 0, size)?;
    Ok(second
        .filter(|second| second.stored.physical_offset == start.saturating_add(size))
        .map(|_| start))
}
