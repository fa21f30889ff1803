//! Finds the entries of a folder on disk whose content a [`Store`] does not show.

use super::{to_host_path, to_store_path};
use crate::store::{Store, StorePath};
use std::collections::BTreeSet;
use std::path::Path;
use walkdir::WalkDir;

/// Returns the links, the special files and the unreadable entries at or below `folder`. A store
/// that was not opened from a disk has none.
pub fn entries_with_hidden_content(store: &Store, folder: &StorePath) -> Vec<StorePath> {
    let mut hidden = Vec::new();
    for root in host_directories(store) {
        let Ok(top) = to_host_path(root, folder) else {
            hidden.push(folder.clone());
            continue;
        };
        if !top.exists() {
            continue;
        }
        for entry in WalkDir::new(&top) {
            match entry {
                Ok(entry) if entry.file_type().is_dir() || entry.file_type().is_file() => {}
                Ok(entry) => hidden.push(to_store_path(root, entry.path())),
                Err(error) => hidden.push(to_store_path(root, error.path().unwrap_or(&top))),
            }
        }
    }
    hidden
}

/// Returns the directories on the host in which the store's files have their own paths.
fn host_directories(store: &Store) -> BTreeSet<&Path> {
    let roots = store.files().filter_map(|(path, file)| {
        let host = Path::new(file.host_path()?);
        let root = host.ancestors().nth(path.as_str().split('/').count());
        root.filter(|_| host.ends_with(path.as_str()))
    });
    roots.collect()
}
