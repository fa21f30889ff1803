//! Moves the files of a store to the original or the repaired state, from any state that an
//! interruption can leave.
//!
//! Nothing records how far an earlier run came. Each file is examined and then written if it must
//! be, so every step can be repeated.

use super::changes::{Changes, FileChange, FileState, SavedBytes, Side};
use super::content::{Input, chunks, merged, overlap, without};
use super::disk::{Disk, Operation};
use super::error::{IoResultExt, Result, if_present};
use super::path::{RelativePath, decode};
use std::fs;
use std::ops::Range;
use std::path::Path;

/// Returns true if each byte is zero, or equals the byte at its index in one of `versions`.
fn is_mixture_of(bytes: &[u8], versions: &[Vec<u8>]) -> bool {
    let is_known = |(index, byte): (usize, &u8)| {
        *byte == 0 || versions.iter().any(|version| version[index] == *byte)
    };
    // The first test is a fast path for the usual case.
    versions.iter().any(|version| version == bytes) || bytes.iter().enumerate().all(is_known)
}

/// The changes of a repair, on the files below one root.
pub struct Transition<'a> {
    pub root: &'a Path,
    pub changes: &'a Changes,
    pub saved: &'a dyn SavedBytes,
}

impl Transition<'_> {
    /// Moves all files and folders to one state, and syncs them. Deletions come first, because they
    /// make room on a full disk.
    pub fn move_to(&self, side: Side, disk: &mut dyn Disk) -> Result<()> {
        for file in &self.changes.files {
            if file.states.get(side).is_none()
                && let Some(path) = self.current_path(file)?
            {
                disk.run(&path.under(self.root), Operation::RemoveFile)?;
            }
        }
        // The folders are sorted with parents first, so the reverse order has children first.
        let folders = self
            .changes
            .folders
            .iter()
            .map(|folder| (folder.path.under(self.root), folder.states.get(side)));
        for (path, wanted) in folders.clone().rev() {
            if wanted.is_none() && path.is_dir() {
                disk.run(&path, Operation::RemoveFolder)?;
            }
        }
        for (path, wanted) in folders.clone() {
            if wanted.is_some() && !path.is_dir() {
                disk.run(&path, Operation::CreateFolder)?;
            }
        }
        for file in &self.changes.files {
            if let Some(state) = file.states.get(side) {
                self.write_file(file, state, side, disk)?;
            }
        }
        // Changing an entry changes the time of its folder, so the folders' attributes come last.
        for (path, wanted) in folders.rev() {
            if let Some(attributes) = wanted {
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
            Some(old) if *old != state.path => {
                disk.run(&old.under(self.root), Operation::RenameTo(&path))?;
            }
            Some(_) => {}
        }
        self.write_content(file, state, side, disk)?;
        disk.run(&path, Operation::SetAttributes(state.attributes))?;
        disk.run(&path, Operation::Sync)
    }

    /// Gives the file at the path of `state` its length and bytes. Nothing is written if they are
    /// already right.
    fn write_content(
        &self,
        file: &FileChange,
        state: &FileState,
        side: Side,
        disk: &mut dyn Disk,
    ) -> Result<()> {
        let path = state.path.under(self.root);
        let input = Input::open(&path)?;
        let allocated_ranges = input.data_ranges(0..state.length)?;
        let wanted_ranges = state.allocated_ranges();
        // A hole reads as zeros, so comparing the content does not show missing blocks.
        let has_all_blocks = wanted_ranges
            .iter()
            .all(|range| without(range, &allocated_ranges).is_empty());
        if has_all_blocks && self.has_content(&input, file, side)? {
            return Ok(());
        }
        // Truncating and extending turns everything after the shared bytes into a hole.
        if input.length()? > file.shared_length {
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
            if meta.is_some_and(|meta| !meta.is_dir()) {
                return Ok(Some(&state.path));
            }
        }
        Ok(None)
    }

    /// Returns true if all files and folders are in one state, apart from their attributes.
    pub fn is_at(&self, side: Side) -> Result<bool> {
        for file in &self.changes.files {
            let state = file.states.get(side);
            if self.current_path(file)? != state.map(|state| &state.path) {
                return Ok(false);
            }
            if let Some(state) = state.filter(|state| state.link.is_none())
                && !self.has_content(&Input::open(&state.path.under(self.root))?, file, side)?
            {
                return Ok(false);
            }
        }
        let mut folders = self.changes.folders.iter();
        Ok(folders.all(|one| one.path.under(self.root).is_dir() == one.states.get(side).is_some()))
    }

    /// Returns true if a file has the length of a state, and its bytes in the changed ranges.
    fn has_content(&self, input: &Input, file: &FileChange, side: Side) -> Result<bool> {
        let length = input.length()?;
        let Some(state) = file.states.get(side).filter(|state| state.length == length) else {
            return Ok(false);
        };
        for range in file.changed_ranges(length) {
            let saved = state.saved_ranges().filter_map(|one| overlap(&one, &range));
            let filled = merged(input.data_ranges(range.clone())?.into_iter().chain(saved));
            for chunk in filled.into_iter().flat_map(chunks) {
                if input.read(chunk.clone())? != state.read(chunk, side, self.saved)? {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// Describes the first file that is in a state which neither a repair nor a revert can have
    /// left.
    pub fn find_foreign_change(&self) -> Result<Option<String>> {
        for file in &self.changes.files {
            let paths: Vec<_> = file.states.iter().map(|state| &state.path).collect();
            match (self.current_path(file)?, paths.as_slice()) {
                (None, [path, _]) => return Ok(Some(format!("{path} is missing"))),
                (None, _) => {}
                (Some(current), [_, other])
                    if current != *other && other.under(self.root).exists() =>
                {
                    return Ok(Some(format!("{current} and {other} both exist")));
                }
                (Some(current), _) if self.is_between_states(file, current)? => {}
                (Some(current), _) => return Ok(Some(format!("{current} has changed"))),
            }
        }
        Ok(None)
    }

    /// Returns true if the untouched bytes of a file are intact, and every other byte is that of
    /// either state, or zero. A power failure can keep any subset of the writes.
    fn is_between_states(&self, file: &FileChange, path: &RelativePath) -> Result<bool> {
        let path = path.under(self.root);
        if let Some(target) = file.states.iter().find_map(|state| state.link.as_ref()) {
            return Ok(
                path.is_symlink() && fs::read_link(&path).with_path(&path)? == decode(target)
            );
        }
        let input = Input::open(&path)?;
        let length = input.length()?;
        let max_length = file.states.iter().map(|state| state.length).max();
        let is_length_possible = (file.shared_length..=max_length.unwrap_or(0)).contains(&length);
        if !is_length_possible || input.checksum(&file.shared_ranges())? != file.shared_checksum {
            return Ok(false);
        }
        for range in file.changed_ranges(length) {
            for chunk in input.data_ranges(range)?.into_iter().flat_map(chunks) {
                let versions = self.read_each_state(file, &chunk)?;
                if !is_mixture_of(&input.read(chunk)?, &versions) {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// Returns the bytes of `range` in each state in which the file exists.
    fn read_each_state(&self, file: &FileChange, range: &Range<u64>) -> Result<Vec<Vec<u8>>> {
        let mut versions = Vec::new();
        for side in Side::BOTH {
            if let Some(state) = file.states.get(side) {
                versions.push(state.read(range.clone(), side, self.saved)?);
            }
        }
        Ok(versions)
    }
}
