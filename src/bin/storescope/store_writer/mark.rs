//! Writes and removes the files for `guard`, in each of the broker's directories.

use super::StoreLocation;
use super::attributes::Attributes;
use super::changes::Changes;
use super::disk::{Disk, Operation};
use super::draft::attributes_for_new_file;
use super::error::{Error, IoResultExt, Result};
use super::links;
use super::lock::FolderTime;
use super::path::RelativePath;
use super::preflight::ensure_folder_writable;
use crate::marks::{EQUAL, INTERRUPTED, Mark, RepairKind};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use storescope_language::keys;

fn directories(location: &StoreLocation) -> impl Iterator<Item = (&RelativePath, PathBuf)> {
    let all = location.file_use.directories.iter();
    all.map(|directory| (directory, directory.under(&location.root)))
        .filter(|(_, folder)| folder.is_dir())
}

/// Reads the mark of an unfinished repair.
pub fn find(location: &StoreLocation) -> Option<Mark> {
    let folders: Vec<_> = directories(location).map(|(_, folder)| folder).collect();
    Mark::in_directories(&folders)
}

/// Fails if a store has a `mark`, unless that belongs to the existing undo file `undo`.
pub fn ensure_own(mark: Option<Mark>, undo: Option<&Path>) -> Result<()> {
    match mark {
        Some(mark) if undo.is_none_or(|undo| !mark.belongs_to(undo)) => {
            Err(Error::from(mark.ways_out()).then(mark.last_resort().into()))
        }
        _ => Ok(()),
    }
}

/// Fails if another repair is unfinished, or if this user cannot write the mark.
pub(super) fn ensure_can_set(location: &StoreLocation, undo: Option<&Path>) -> Result<()> {
    ensure_own(find(location), undo)?;
    directories(location).try_for_each(|(_, folder)| ensure_folder_writable(&folder))
}

/// Adds how to remove the mark to an error that neither a second run nor a revert may get past.
pub(super) fn with_last_resort(error: Error, location: &StoreLocation) -> Error {
    match find(location) {
        Some(mark) => error.then(mark.last_resort().into()),
        None => error,
    }
}

/// Marks each directory that has no mark yet.
///
/// On a full disk the mark stays empty. XFS then refuses even an empty file, so as few of the
/// change's `deletions` in that directory as will make room come before the mark.
pub(super) fn set(
    disk: &mut dyn Disk,
    location: &StoreLocation,
    kind: RepairKind,
    undo: &Path,
    deletions: &[PathBuf],
) -> Result<()> {
    let undo = undo.canonicalize().with_path(undo)?;
    let content = kind.mark_for(&undo);
    let modified = Attributes::of(&undo.metadata().with_path(&undo)?).modified;
    let mut has_deleted = false;
    let mut mark_all = || {
        for (directory, folder) in directories(location) {
            let path = folder.join(INTERRUPTED);
            let attributes = Attributes {
                modified,
                ..attributes_for_new_file(&location.root, &location.file_use, directory)?
            };
            let mut deletions = deletions.iter().filter(|file| file.starts_with(&folder));
            let folder_time = FolderTime::of_parent(&path)?;
            while !path.exists() {
                let mut create =
                    |bytes| disk.perform(&path, Operation::CreateFileFor(attributes, bytes));
                let mut created = create(content.as_bytes());
                if created.as_ref().is_err_and(is_full) {
                    created = create(&[]);
                }
                if created.as_ref().is_err_and(is_full) {
                    let no_room = || Error::at(keys::REPAIR_ERROR_NO_ROOM_FOR_MARK, &folder);
                    let file = deletions.next().ok_or_else(no_room)?;
                    has_deleted = true;
                    disk.run(file, Operation::RemoveFile)?;
                } else {
                    created.with_path(&path)?;
                }
            }
            folder_time.restore(disk)?;
            disk.run(&folder, Operation::Sync)?;
        }
        Ok(())
    };
    mark_all().map_err(|error: Error| {
        if has_deleted || find(location).is_some() {
            return error.after_changes();
        }
        error
    })
}

fn is_full(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        ErrorKind::StorageFull | ErrorKind::QuotaExceeded
    )
}

pub(super) fn remove(disk: &mut dyn Disk, location: &StoreLocation) -> Result<()> {
    replace(disk, location, INTERRUPTED, None)
}

/// Records the fingerprint of files that equal the other nodes' logs, or removes that record.
pub fn set_equal(
    disk: &mut dyn Disk,
    location: &StoreLocation,
    fingerprint: Option<&str>,
) -> Result<()> {
    replace(disk, location, EQUAL, fingerprint)
}

fn replace(
    disk: &mut dyn Disk,
    location: &StoreLocation,
    name: &str,
    content: Option<&str>,
) -> Result<()> {
    links::confine(disk, location, &Changes::default())?;
    for (directory, folder) in directories(location) {
        let path = folder.join(name);
        if content.is_none() && !path.exists() {
            continue;
        }
        let folder_time = FolderTime::of_parent(&path)?;
        if path.exists() {
            disk.run(&path, Operation::RemoveFile)?;
        }
        if let Some(content) = content {
            // `guard` reads it as the broker's user.
            let attributes =
                attributes_for_new_file(&location.root, &location.file_use, directory)?;
            disk.run(
                &path,
                Operation::CreateFileFor(attributes, content.as_bytes()),
            )?;
        }
        folder_time.restore(disk)?;
        disk.run(&folder, Operation::Sync)?;
    }
    Ok(())
}
