//! Writes what belongs beside an undo file: its folder, and the export of a repair of all nodes.

use super::disk::{Disk, Operation};
use super::error::{Error, Result};
use crate::output_file::folder_of;
use std::path::Path;
use storescope_bytes::store::spliced::FileSlice;

/// Creates a folder that only this user can open, and ordinary ones above it.
pub fn create_folder(disk: &mut dyn Disk, folder: &Path) -> Result<()> {
    create_with_parents(disk, folder, Operation::CreatePrivateFolder)
}

/// Another node on this host may create the same folders at once.
fn create_with_parents(disk: &mut dyn Disk, folder: &Path, create: Operation<'_>) -> Result<()> {
    if !folder.is_dir() {
        create_with_parents(disk, folder_of(folder), Operation::CreateFolder)?;
        disk.admit_as(folder, folder);
        let created = disk.run(folder, create);
        if !folder.is_dir() {
            created?;
        }
        disk.run(folder_of(folder), Operation::Sync)?;
    }
    Ok(())
}

/// Writes a file outside the store. It gets its name when it is complete and synced.
pub fn write_new(disk: &mut dyn Disk, path: &Path, content: &FileSlice) -> Result<()> {
    let temporary = path.with_added_extension("storescope-unfinished");
    remove(disk, &temporary)?;
    disk.admit_as(path, path);
    disk.run(&temporary, Operation::CreateFile)?;
    write_and_sync(disk, &temporary, content)?;
    disk.run(&temporary, Operation::PublishAs(path))?;
    disk.run(folder_of(path), Operation::Sync)
}

/// Removes a file outside the store, if it exists.
pub fn remove(disk: &mut dyn Disk, path: &Path) -> Result<()> {
    disk.admit_as(path, path);
    if path.is_file() {
        disk.run(path, Operation::RemoveFile)?;
    }
    Ok(())
}

fn write_and_sync(disk: &mut dyn Disk, path: &Path, content: &FileSlice) -> Result<()> {
    let mut length = 0;
    for chunk in content.chunks() {
        disk.run(
            path,
            Operation::Write(length, &chunk.read().map_err(Error::other)?),
        )?;
        length += chunk.len();
    }
    disk.run(path, Operation::Sync)
}
