//! Finds out which state the files are in, and whether anything else has changed them.

use super::super::changes::{FileChange, Side};
use super::super::content::{Input, chunks, merged, overlap};
use super::super::error::{Error, IoResultExt, Result};
use super::super::path::{RelativePath, decode};
use super::Transition;
use std::collections::BTreeSet;
use std::fs;
use std::ops::Range;
use storescope_language::keys;
use storescope_model::facts;

/// Returns true if each byte is zero, or equals the byte at its index in one of `versions`.
fn is_mixture_of(bytes: &[u8], versions: &[Vec<u8>]) -> bool {
    let is_known = |(index, byte): (usize, &u8)| {
        *byte == 0 || versions.iter().any(|version| version[index] == *byte)
    };
    // The first test is a fast path for the usual case.
    versions.iter().any(|version| version == bytes) || bytes.iter().enumerate().all(is_known)
}

impl Transition<'_> {
    /// Fails if a folder that the move to `side` removes holds anything that it does not remove.
    pub fn ensure_folders_removable(&self, side: Side) -> Result<()> {
        let affected: BTreeSet<_> = self.changes.affected_paths().collect();
        for folder in &self.changes.folders {
            if folder.states.get(side).is_some() || !self.is_folder(&folder.path) {
                continue;
            }
            let host_path = folder.path.under(self.root);
            for entry in fs::read_dir(&host_path).with_path(&host_path)? {
                let entry = entry.with_path(&host_path)?;
                if !affected.contains(&folder.path.join(entry.file_name())?) {
                    return Err(Error::at(keys::REPAIR_ERROR_IN_THE_WAY, &entry.path()));
                }
            }
        }
        Ok(())
    }

    /// Reads the files back, and fails unless they are in the state of `side`.
    pub fn ensure_at(&self, side: Side) -> Result<()> {
        let mut is_written = self.is_at(side)?;
        for file in self.changes.files.iter().filter(|file| file.is_kept()) {
            if let Some(state) = file.states.get(side).filter(|_| is_written) {
                let input = Input::open(&state.path.under(self.root))?;
                is_written = input.checksum(&file.shared_ranges())? == file.shared_checksum;
            }
        }
        if !is_written {
            return Err(Error::at(keys::REPAIR_ERROR_NOT_AS_WRITTEN, self.root));
        }
        Ok(())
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
        Ok(folders.all(|one| self.is_folder(&one.path) == one.states.get(side).is_some()))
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

    /// Describes the first file or folder that is in a state which neither a repair nor a revert
    /// can have left.
    pub fn find_foreign_change(&self) -> Result<Option<Error>> {
        let mut folders = self.changes.folders.iter();
        if let Some(folder) = folders.find(|one| one.is_kept() && !self.is_folder(&one.path)) {
            return Ok(Some(folder.path.error(keys::REPAIR_DIFFERS_MISSING)));
        }
        for file in &self.changes.files {
            let paths: Vec<_> = file.states.iter().map(|state| &state.path).collect();
            let difference = match (self.current_path(file)?, paths.as_slice()) {
                (None, [path, _]) => path.error(keys::REPAIR_DIFFERS_MISSING),
                (None, [path]) if self.is_taken(path) => path.error(keys::REPAIR_DIFFERS_CHANGED),
                (None, _) => continue,
                (Some(current), [_, other])
                    if current != *other && other.under(self.root).exists() =>
                {
                    let facts = facts! { path = current.to_string(), other = other.to_string() };
                    Error::new(keys::REPAIR_DIFFERS_BOTH, facts)
                }
                (Some(current), _) if self.is_between_states(file, current)? => continue,
                (Some(current), _) => current.error(keys::REPAIR_DIFFERS_CHANGED),
            };
            return Ok(Some(difference));
        }
        Ok(None)
    }

    /// Returns true if the path of an absent file holds something else, and that is not the other
    /// state of the path.
    fn is_taken(&self, path: &RelativePath) -> bool {
        let states = self.changes.affected_paths().filter(|other| *other == path);
        !self.is_hidden(path) && path.under(self.root).exists() && states.count() < 2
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
