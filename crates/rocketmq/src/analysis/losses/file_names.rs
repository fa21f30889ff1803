//! Finds commit log files that have the wrong name. Both the file name and each message state the
//! log offset. If the name is wrong, queue entries point to the wrong bytes, or the broker does not
//! start.

use crate::format::layout::{self, FileRole, Layout};
use crate::records;
use std::collections::BTreeSet;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath};
use storescope_model::edit::Edit;

struct LogFile<'l> {
    path: &'l StorePath,
    /// The log offset that the file's name states, if it is a number.
    named_start: Option<i64>,
    size: i64,
}

impl LogFile<'_> {
    /// Returns true if this file would directly follow or precede one of `log_files` if it began at
    /// the log offset `start`.
    fn is_adjacent_at(&self, start: i64, log_files: &[Self]) -> bool {
        log_files.iter().any(|other| {
            other.named_start.is_some_and(|other_start| {
                other_start.saturating_add(other.size) == start
                    || start.saturating_add(self.size) == other_start
            })
        })
    }
}

fn log_files<'l>(store: &Store, layout: &'l Layout) -> Vec<LogFile<'l>> {
    layout
        .files()
        .filter_map(|(path, role)| match role {
            FileRole::CommitLog { start } => Some(LogFile {
                path,
                named_start: *start,
                size: long_of(store.get(path)?.size()),
            }),
            _ => None,
        })
        .collect()
}

/// Returns the edits that give each misnamed log file the start offset stored in its messages. A
/// file is renamed only if the new name is free, and adjacent to a present name (which may be its
/// own). Of several copies of one file, only the first is renamed.
pub(crate) fn misnamed_file_rename_edits(store: &Store) -> Result<Vec<Edit>, ReadError> {
    let layout = Layout::of(store);
    let files = log_files(store, &layout);
    let mut edits = Vec::new();
    let mut new_starts = BTreeSet::new();
    for file in &files {
        let is_adjacent_at = |start| file.is_adjacent_at(start, &files);
        // A name that makes the file adjacent to another log file is correct, so the file need not
        // be read.
        if file.named_start.is_some_and(is_adjacent_at) {
            continue;
        }
        let Some(data) = store.get(file.path) else {
            continue;
        };
        let stored_start = start_offset_from_messages(&**data, file.path)
            .map_err(|error| error.in_file(file.path.as_str()))?;
        let Some(start) = stored_start.filter(|start| is_adjacent_at(*start)) else {
            continue;
        };
        let new_path = layout::commit_log_dir().join(&layout::file_name(start));
        if store.get(&new_path).is_none() && new_starts.insert(start) {
            edits.push(Edit::Rename {
                path: file.path.clone(),
                to: new_path,
            });
        }
    }
    Ok(edits)
}

/// Returns the log offset of a file according to its first two messages. Both must agree, because
/// one alone may be corrupt.
pub(crate) fn start_offset_from_messages(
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::startup::record::check_message::tests::encode_message;
    use std::rc::Rc;

    #[test]
    fn two_copies_of_a_file_are_not_renamed_to_one_name() {
        let path = |start| layout::commit_log_dir().join(&layout::file_name(start));
        let mut store = Store::new("store");
        for (name, start) in [(0, 0), (5000, 1000), (8000, 1000)] {
            let mut file = Vec::new();
            for _ in 0..2 {
                let mut record = encode_message("Orders", b"body", "");
                record[28..36].copy_from_slice(&(start + file.len() as i64).to_be_bytes());
                file.extend(record);
            }
            file.resize(1000, 0);
            store.insert(path(name), Rc::new(file));
        }
        let expected = Edit::Rename {
            path: path(5000),
            to: path(1000),
        };
        assert_eq!(misnamed_file_rename_edits(&store).unwrap(), [expected]);
    }
}
