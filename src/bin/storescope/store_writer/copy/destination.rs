//! The folder that receives a copy. It may be a mount point, so it is never renamed itself.
//!
//! The copy is built in a staging folder inside it, whose entries are then moved up. A marker file
//! exists until the copy is complete. Its lock keeps other runs out, and it lists the files that
//! are moved up, so that the next run can tell what an interruption left from anything else.

use super::super::attributes::Attributes;
use super::super::disk::{Disk, Operation, open_for_writing};
use super::super::error::{Error, IoResultExt, Result, if_present};
use super::super::listing::Listing;
use super::super::path::{LOST_AND_FOUND, RelativePath};
use crate::output_file::folder_of;
use std::ffi::OsString;
use std::fs::{self, File, TryLockError};
use std::io::{self, Read, Seek};
use std::path::{Path, PathBuf};
use storescope_language::keys;
use walkdir::WalkDir;

const STAGING_FOLDER: &str = ".storescope-unfinished";
const MARKER_FILE: &str = ".storescope-unfinished.json";

/// Fails unless `folder` is new or empty, or holds an unfinished copy.
pub fn ensure_empty(folder: &Path) -> Result<()> {
    let is_usable = if folder.is_dir() {
        folder.join(MARKER_FILE).exists() || visible_entries(folder)?.is_empty()
    } else {
        !exists(folder)?
    };
    if !is_usable {
        return Err(Error::at(keys::REPAIR_ERROR_COPY_EXISTS, folder));
    }
    Ok(())
}

/// A folder that this run has locked.
pub struct Destination<'p> {
    folder: &'p Path,
    marker: File,
    /// True if this run has created the folder.
    is_new: bool,
}

impl<'p> Destination<'p> {
    /// Creates and locks `folder`, and removes what an interrupted copy has left in it.
    pub fn lock(disk: &mut dyn Disk, folder: &'p Path) -> Result<Self> {
        ensure_empty(folder)?;
        disk.admit(folder)?;
        let is_new = create_if_absent(disk, folder, Operation::CreateFolder)?;
        let marker_path = folder.join(MARKER_FILE);
        let is_marker_new = create_if_absent(disk, &marker_path, Operation::CreateFile)?;
        let Some(marker) = lock_marker(&marker_path).with_path(&marker_path)? else {
            return Err(Error::at(keys::REPAIR_ERROR_COPY_BUSY, folder));
        };
        let destination = Self {
            folder,
            marker,
            is_new,
        };
        let cleared = destination.remove_copy(disk);
        // Another run may have completed its copy since the folder was found empty.
        if cleared.is_err() && is_marker_new {
            destination.finish(disk)?;
        }
        cleared.map(|()| destination)
    }

    /// Returns the folder in which to build the copy. It does not exist yet.
    pub fn staging(&self) -> PathBuf {
        self.folder.join(STAGING_FOLDER)
    }

    /// Moves the entries of the staging folder up. The destination takes over its owner and mode.
    pub fn publish(&self, disk: &mut dyn Disk) -> Result<()> {
        let (staging, marker_path) = (self.staging(), self.folder.join(MARKER_FILE));
        let listing = Listing::read(&staging, &[RelativePath::default()])?;
        let json = serde_json::to_vec(&listing).with_path(&marker_path)?;
        disk.run(&marker_path, Operation::RewriteLocked(&self.marker, &json))?;
        disk.run(self.folder, Operation::Sync)?;
        let attributes = Attributes::of(&fs::metadata(&staging).with_path(&staging)?);
        for name in visible_entries(&staging)? {
            let to = self.folder.join(&name);
            disk.run(&staging.join(name), Operation::RenameTo(&to))?;
        }
        remove_tree(disk, &staging)?;
        let attributes = attributes.without_time();
        disk.run(self.folder, Operation::SetAttributes(attributes))?;
        disk.run(self.folder, Operation::Sync)?;
        disk.run(folder_of(self.folder), Operation::Sync)
    }

    /// Removes the marker. If a power failure brings it back, the copy is still complete.
    pub fn finish(&self, disk: &mut dyn Disk) -> Result<()> {
        disk.run(&self.folder.join(MARKER_FILE), Operation::RemoveFile)
    }

    /// Removes everything that this run has created.
    pub fn abandon(self, disk: &mut dyn Disk) -> Result<()> {
        self.remove_copy(disk)?;
        self.finish(disk)?;
        // NFS and Windows keep a removed file in its folder until it is closed.
        drop(self.marker);
        if self.is_new {
            disk.run(self.folder, Operation::RemoveFolder)?;
        }
        Ok(())
    }

    /// Removes an unfinished copy. It fails if the folder holds any file that the marker does not
    /// list with its size and time, for example because a broker has run on the copy.
    fn remove_copy(&self, disk: &mut dyn Disk) -> Result<()> {
        let names = visible_entries(self.folder)?;
        let entries: Vec<_> = names.iter().map(RelativePath::new).collect::<Result<_>>()?;
        if !Listing::read(self.folder, &entries)?.is_part_of(&self.moved_files()?) {
            return Err(Error::at(keys::REPAIR_ERROR_COPY_EXISTS, self.folder));
        }
        for entry in entries {
            remove_tree(disk, &entry.under(self.folder))?;
        }
        remove_tree(disk, &self.staging())
    }

    fn moved_files(&self) -> Result<Listing> {
        let (mut marker, mut json) = (&self.marker, Vec::new());
        let read = marker.rewind().and_then(|()| marker.read_to_end(&mut json));
        read.with_path(&self.folder.join(MARKER_FILE))?;
        // No file is moved before the list is complete, so an incomplete list stands for none.
        Ok(serde_json::from_slice(&json).unwrap_or_default())
    }
}

/// Returns false if the path exists already.
fn create_if_absent(disk: &mut dyn Disk, path: &Path, create: Operation<'_>) -> Result<bool> {
    if exists(path)? {
        return Ok(false);
    }
    match disk.perform(path, create) {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Ok(false),
        result => result.map(|()| true).with_path(path),
    }
}

/// Returns `None` if another run holds the lock, or has removed the marker in the meantime.
fn lock_marker(path: &Path) -> io::Result<Option<File>> {
    let Some(file) = if_present(open_for_writing(path))? else {
        return Ok(None);
    };
    match file.try_lock() {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => return Ok(None),
        Err(TryLockError::Error(error)) => return Err(error),
    }
    let named = if_present(fs::symlink_metadata(path))?.filter(fs::Metadata::is_file);
    #[cfg(unix)]
    let named = {
        use std::os::unix::fs::MetadataExt;
        let locked = file.metadata()?.ino();
        named.filter(|named| named.ino() == locked)
    };
    Ok(named.map(|_| file))
}

/// Returns the names in a folder, without those that belong to the file system or to this module.
fn visible_entries(folder: &Path) -> Result<Vec<OsString>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(folder).with_path(folder)? {
        let name = entry.with_path(folder)?.file_name();
        if name != STAGING_FOLDER && name != MARKER_FILE && name != LOST_AND_FOUND {
            names.push(name);
        }
    }
    Ok(names)
}

fn exists(path: &Path) -> Result<bool> {
    let meta = if_present(fs::symlink_metadata(path)).with_path(path)?;
    Ok(meta.is_some())
}

/// Removes a file or a folder, if it exists, without following links.
fn remove_tree(disk: &mut dyn Disk, top: &Path) -> Result<()> {
    if !exists(top)? {
        return Ok(());
    }
    for entry in WalkDir::new(top)
        .follow_root_links(false)
        .contents_first(true)
    {
        let entry = entry.with_path(top)?;
        let operation = if entry.file_type().is_dir() {
            Operation::RemoveFolder
        } else {
            Operation::RemoveFile
        };
        disk.run(entry.path(), operation)?;
    }
    Ok(())
}
