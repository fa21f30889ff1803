//! Which files and folders of a store its broker uses, judged by their paths.

use super::path::RelativePath;
use std::rc::Rc;
use storescope_bytes::store::StorePath;
use storescope_engine::analysis::PathUse;

#[derive(Clone)]
pub struct FileUse {
    /// The directories that have the broker's layout. A separate commit log folder is not one.
    pub directories: Vec<RelativePath>,
    /// Judges a path that is relative to one of those directories.
    pub path_use: Rc<dyn Fn(&StorePath) -> PathUse>,
}

impl FileUse {
    /// Returns true if the broker reads or writes a file at this path.
    pub(super) fn is_used_file(&self, path: &RelativePath) -> bool {
        self.of(path) == PathUse::File
    }

    /// Returns true for a folder such as the commit log or a partition, which an operator may have
    /// linked to another disk.
    pub(super) fn is_data_folder(&self, path: &RelativePath) -> bool {
        self.of(path) == PathUse::DataFolder
    }

    /// Returns true for a path in a folder that the broker's layout lacks. It may be a commit log
    /// that a setting names, but is more likely a backup, which may come and go.
    pub(super) fn is_in_extra_folder(&self, path: &RelativePath) -> bool {
        self.directory_of(path).is_some_and(|directory| {
            directory != path.parent() && !path.ancestors().any(|one| self.is_data_folder(&one))
        })
    }

    fn directory_of(&self, path: &RelativePath) -> Option<RelativePath> {
        let mut above = path.ancestors();
        above.find(|folder| self.directories.contains(folder))
    }

    fn of(&self, path: &RelativePath) -> PathUse {
        // A file in a separate commit log folder is judged as if that folder were in a directory.
        let directory = self
            .directory_of(path)
            .unwrap_or_else(|| path.parent().parent());
        (self.path_use)(&path.in_store(&directory))
    }
}
