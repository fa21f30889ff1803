//! A repair leaves no lock file of its own behind.

use super::super::RelativePath;
use super::super::disk::{Disk, HostDisk, Operation};
use super::super::lock::Locks;
use std::io;
use std::path::Path;

/// A disk on which every operation on a folder fails.
struct FailingFolders(HostDisk);

impl Disk for FailingFolders {
    fn perform(&mut self, path: &Path, operation: Operation<'_>) -> io::Result<()> {
        if path.is_dir() {
            return Err(io::Error::other("simulated failure"));
        }
        self.0.perform(path, operation)
    }
}

#[test]
fn a_temporary_lock_is_removed_if_the_folder_time_cannot_be_restored() {
    let root = tempfile::tempdir().unwrap();
    let mut disk = FailingFolders(HostDisk::default());
    let lock_files = [RelativePath::new("lock").unwrap()];
    let result = Locks::exclusively(&mut disk, root.path(), &lock_files, |_, _| Ok(()));
    let error = result.unwrap_err().to_string();
    assert!(error.contains("simulated failure"), "{error}");
    assert!(!root.path().join("lock").exists());
}
