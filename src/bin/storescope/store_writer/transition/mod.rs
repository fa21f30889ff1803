//! Moves the files of a store to the original or the repaired state, from any state that an
//! interruption can leave.
//!
//! Nothing records how far an earlier run came. Every step can be repeated, and is: after a failed
//! sync, the page cache can show bytes that never reach the disk.

mod examine;
mod space;

use super::changes::{Changes, DeletedLinks, FileChange, FileState, SavedBytes, Side};
use super::content::{Input, chunks, without};
use super::disk::{Disk, Operation};
use super::error::{IoResultExt, Result, if_present};
use super::path::{RelativePath, decode};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

/// The changes of a repair, on the files below one root.
pub struct Transition<'a> {
    root: &'a Path,
    changes: &'a Changes,
    saved: &'a dyn SavedBytes,
    deleted_links: DeletedLinks,
}

impl<'a> Transition<'a> {
    pub fn new(root: &'a Path, changes: &'a Changes, saved: &'a dyn SavedBytes) -> Self {
        Self {
            root,
            changes,
            saved,
            deleted_links: changes.deleted_links(),
        }
    }

    /// Returns the files that still exist, but not in the state `side`.
    pub fn deletions(&self, side: Side) -> Result<Vec<PathBuf>> {
        let mut paths = Vec::new();
        for file in &self.changes.files {
            if file.states.get(side).is_none() {
                paths.extend(self.current_path(file)?.map(|path| path.under(self.root)));
            }
        }
        Ok(paths)
    }

    /// Moves all files and folders to one state, and syncs them. Deletions come first, because they
    /// make room on a full disk.
    pub fn move_to(&self, side: Side, disk: &mut dyn Disk) -> Result<()> {
        for path in self.deletions(side)? {
            disk.run(&path, Operation::RemoveFile)?;
        }
        // The folders are sorted with parents first, so the reverse order has children first.
        let folders = self.changes.folders.iter();
        let folders = folders.map(|folder| (&folder.path, folder.states.get(side)));
        let unwanted = folders
            .clone()
            .rev()
            .filter(|(path, wanted)| wanted.is_none() && self.is_folder(path));
        // A folder whose files move elsewhere is empty only after they have.
        let remaining = self
            .changes
            .files
            .iter()
            .filter(|file| file.states.get(side).is_some());
        let states = remaining.flat_map(|file| file.states.iter());
        let occupied: BTreeSet<_> = states.flat_map(|state| state.path.ancestors()).collect();
        let (vacated, empty): (Vec<_>, Vec<_>) = unwanted
            .map(|(path, _)| path)
            .partition(|path| occupied.contains(*path));
        for path in empty {
            disk.run(&path.under(self.root), Operation::RemoveFolder)?;
        }
        for (path, wanted) in folders.clone() {
            if wanted.is_some() && !self.is_folder(path) {
                disk.run(&path.under(self.root), Operation::CreateFolder)?;
            }
        }
        for file in &self.changes.files {
            if let Some(state) = file.states.get(side) {
                self.write_file(file, state, side, disk)?;
            }
        }
        for path in vacated {
            disk.run(&path.under(self.root), Operation::RemoveFolder)?;
        }
        // Changing an entry changes the time of its folder, so the folders' attributes come last.
        for (path, wanted) in folders.rev() {
            if let Some(attributes) = wanted {
                let path = path.under(self.root);
                disk.run(&path, Operation::SetAttributes(*attributes))?;
                disk.run(&path, Operation::Sync)?;
            }
        }
        Ok(())
    }

    /// Gives a file the path, content and attributes of `state`, and syncs it. A symbolic link is
    /// only created.
    fn write_file(
        &self,
        file: &FileChange,
        state: &FileState,
        side: Side,
        disk: &mut dyn Disk,
    ) -> Result<()> {
        let path = state.path.under(self.root);
        let current_path = self.current_path(file)?;
        if let Some(target) = &state.link {
            if current_path.is_none() {
                disk.run(&path, Operation::CreateLink(&decode(target)))?;
            }
            return Ok(());
        }
        match current_path {
            None => disk.run(&path, Operation::CreateFile)?,
            // The file may be read-only, or have another hard link, so it is replaced.
            Some(_) if !file.is_kept() => {
                disk.run(&path, Operation::RemoveFile)?;
                disk.run(&path, Operation::CreateFile)?;
            }
            Some(old) if *old != state.path => {
                disk.run(&old.under(self.root), Operation::RenameTo(&path))?;
            }
            Some(_) => {}
        }
        self.write_content(file, state, side, disk)?;
        disk.run(&path, Operation::SetAttributes(state.attributes))?;
        disk.run(&path, Operation::Sync)
    }

    /// Gives the file at the path of `state` its length and bytes.
    fn write_content(
        &self,
        file: &FileChange,
        state: &FileState,
        side: Side,
        disk: &mut dyn Disk,
    ) -> Result<()> {
        let path = state.path.under(self.root);
        let wanted_ranges = state.allocated_ranges();
        // Truncating and extending turns everything after the shared bytes into a hole.
        if Input::open(&path)?.length()? > file.shared_length {
            disk.run(&path, Operation::SetLength(file.shared_length))?;
        }
        if state.length > file.shared_length {
            disk.run(&path, Operation::SetLength(state.length))?;
        }
        for patch in &file.patches {
            for hole in without(patch, &wanted_ranges) {
                disk.run(&path, Operation::PunchHole(hole))?;
            }
        }
        for chunk in wanted_ranges.into_iter().flat_map(chunks) {
            let bytes = state.read(chunk.clone(), side, self.saved)?;
            disk.run(&path, Operation::Write(chunk.start, &bytes))?;
        }
        Ok(())
    }

    /// Returns the path at which a file is now. A folder there is the other state of that path, and
    /// so is not the file.
    fn current_path<'f>(&self, file: &'f FileChange) -> Result<Option<&'f RelativePath>> {
        for state in file.states.iter() {
            let path = state.path.under(self.root);
            let meta = if_present(fs::symlink_metadata(&path)).with_path(&path)?;
            let is_there = meta.is_some_and(|meta| match state.link {
                Some(_) => meta.is_symlink(),
                None => !meta.is_dir() && !self.is_hidden(&state.path),
            });
            if is_there {
                return Ok(Some(&state.path));
            }
        }
        Ok(None)
    }

    fn is_folder(&self, path: &RelativePath) -> bool {
        !self.is_hidden(path) && path.under(self.root).is_dir()
    }

    /// Returns true if `path` now leads through a link that the repair deletes. Whatever is found
    /// there is not part of the repair.
    fn is_hidden(&self, path: &RelativePath) -> bool {
        let link = self.deleted_links.covering(path);
        link.is_some_and(|link| link.under(self.root).is_symlink())
    }
}
