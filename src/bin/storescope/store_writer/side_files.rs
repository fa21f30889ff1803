//! Writes the files beside a repair of all nodes or by `guard`: the marks, and the undo folder.

use super::StoreLocation;
use super::changes::Changes;
use super::disk::{Disk, Operation};
use super::draft::attributes_for_new_file;
use super::error::{Error, Result};
use super::links;
use super::lock::FolderTime;
use crate::output_file::folder_of;
use std::path::Path;
use storescope::store::spliced::FileSlice;

/// Gives each of the broker's directories the file `name` with this content, or removes it.
pub fn set_mark(
    disk: &mut dyn Disk,
    location: &StoreLocation,
    name: &str,
    content: Option<&str>,
) -> Result<()> {
    links::confine(disk, location, &Changes::default())?;
    for directory in &location.file_use.directories {
        let path = directory.join(name)?.under(&location.root);
        let folder_time = FolderTime::of_parent(&path)?;
        match (content, path.exists()) {
            (Some(content), exists) => {
                if !exists {
                    // `guard` reads it as the broker's user.
                    let attributes =
                        attributes_for_new_file(&location.root, &location.file_use, directory)?;
                    disk.run(&path, Operation::CreateFileFor(attributes))?;
                }
                write_and_sync(disk, &path, &content.as_bytes().to_vec().into())?;
            }
            (None, true) => disk.run(&path, Operation::RemoveFile)?,
            (None, false) => continue,
        }
        folder_time.restore(disk)?;
        disk.run(folder_of(&path), Operation::Sync)?;
    }
    Ok(())
}

/// Creates a folder and those above it. Another node on this host may do the same at once.
pub fn create_folder(disk: &mut dyn Disk, folder: &Path) -> Result<()> {
    if !folder.is_dir() {
        create_folder(disk, folder_of(folder))?;
        disk.admit_as(folder, folder);
        let created = disk.run(folder, Operation::CreateFolder);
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
    disk.run(path, Operation::SetLength(length))?;
    disk.run(path, Operation::Sync)
}
