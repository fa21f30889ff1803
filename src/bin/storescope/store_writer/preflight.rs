//! Checks permissions and free space before the first change, so that a repair that cannot finish
//! does not begin.

use super::changes::{Changes, FileChange, Side};
use super::disk::open_for_writing;
use super::error::{Error, IoResultExt, Result, shown};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use storescope_language::keys;
use storescope_model::facts;

/// The space that files will take on each file system, less the space that is released first.
#[derive(Default)]
pub struct SpaceBudget(BTreeMap<Device, (PathBuf, i128)>);

impl SpaceBudget {
    /// Adds bytes on the file system of `path`, which need not exist yet.
    pub fn add(&mut self, path: &Path, bytes: i128) -> Result<()> {
        let existing = path.ancestors().find(|above| above.is_dir());
        let folder = existing.unwrap_or(Path::new("."));
        let entry = self.0.entry(device_of(folder)?);
        entry.or_insert_with(|| (folder.to_owned(), 0)).1 += bytes;
        Ok(())
    }

    /// Fails if any file system has too little free space.
    pub fn ensure_available(&self) -> Result<()> {
        for (folder, needed) in self.0.values() {
            let needed = u64::try_from(*needed).unwrap_or(0);
            let disk = fs4::statvfs(folder).with_path(folder)?;
            let free = if is_root() {
                disk.free_space()
            } else {
                disk.available_space()
            };
            // Some network and FUSE file systems report no size at all.
            if needed > free && disk.total_space() > 0 {
                let facts = facts! { path = shown(folder), free = free, needed = needed };
                return Err(Error::new(keys::REPAIR_ERROR_SPACE, facts));
            }
        }
        Ok(())
    }
}

/// Fails unless this user can change every affected file and folder, and no file whose content
/// changes has another hard link.
pub fn ensure_writable(root: &Path, changes: &Changes) -> Result<()> {
    for file in &changes.files {
        ensure_content_writable(root, file)?;
    }
    for folder in &changes.folders {
        let path = folder.path.under(root);
        if path.is_dir() {
            ensure_folder_writable(&path)?;
        }
    }
    Ok(())
}

pub fn ensure_folder_writable(folder: &Path) -> Result<()> {
    check_folder_access(folder).map_err(|error| access_error(folder, error))
}

/// Fails if the content of `file` changes, but it cannot be written or has another hard link.
fn ensure_content_writable(root: &Path, file: &FileChange) -> Result<()> {
    // A file that is created, deleted or only renamed needs only access to its folder.
    let [Some(original), Some(repaired)] = Side::BOTH.map(|side| file.states.get(side)) else {
        return Ok(());
    };
    if !file.changes_content(original.length.max(repaired.length)) {
        return Ok(());
    }
    // After an interrupted rename, the file may be at either path.
    let paths = [original, repaired].map(|state| state.path.under(root));
    if let Some(path) = paths.iter().find(|path| path.is_file()) {
        let handle = open_for_writing(path).map_err(|error| access_error(path, error))?;
        if has_other_names(&handle.metadata().with_path(path)?) {
            return Err(Error::at(keys::REPAIR_ERROR_HARD_LINK, path));
        }
    }
    Ok(())
}

fn access_error(path: &Path, error: std::io::Error) -> Error {
    Error::caused(keys::REPAIR_ERROR_ACCESS, path, error)
}

#[cfg(unix)]
use unix::{Device, check_folder_access, is_root};
#[cfg(unix)]
pub use unix::{allocated_size, device_of, has_other_names};

#[cfg(unix)]
mod unix {
    use super::{IoResultExt, Path, Result};
    use rustix::fs::{Access, access};
    use std::fs::{self, Metadata};
    use std::os::unix::fs::MetadataExt;

    pub type Device = u64;

    /// Identifies the file system that holds a folder.
    pub fn device_of(folder: &Path) -> Result<Device> {
        Ok(fs::metadata(folder).with_path(folder)?.dev())
    }

    /// Returns the space that a file takes without its holes.
    pub fn allocated_size(meta: &Metadata) -> u64 {
        meta.blocks() * 512
    }

    pub fn has_other_names(meta: &Metadata) -> bool {
        meta.nlink() > 1
    }

    /// Root may use the blocks that a file system reserves.
    pub fn is_root() -> bool {
        rustix::process::geteuid().is_root()
    }

    pub fn check_folder_access(folder: &Path) -> std::io::Result<()> {
        Ok(access(folder, Access::WRITE_OK | Access::EXEC_OK)?)
    }
}

#[cfg(not(unix))]
use other::{Device, check_folder_access, is_root};
#[cfg(not(unix))]
pub use other::{allocated_size, device_of, has_other_names};

/// The standard library reports no links, holes or access control lists on these hosts.
#[cfg(not(unix))]
mod other {
    use super::{IoResultExt, Path, PathBuf, Result};
    use std::fs::{self, Metadata};

    pub type Device = PathBuf;

    /// Identifies the drive that holds a folder.
    pub fn device_of(folder: &Path) -> Result<Device> {
        Ok(folder
            .canonicalize()
            .with_path(folder)?
            .iter()
            .take(1)
            .collect())
    }

    /// Returns the space that a file takes.
    pub fn allocated_size(meta: &Metadata) -> u64 {
        meta.len()
    }

    pub fn has_other_names(_: &Metadata) -> bool {
        false
    }

    pub fn is_root() -> bool {
        false
    }

    pub fn check_folder_access(folder: &Path) -> std::io::Result<()> {
        fs::read_dir(folder).map(drop)
    }
}
