//! Tells whether an undo file belongs to a store, and how far its repair came.

use super::StoreLocation;
use super::changes::{Changes, Side};
use super::error::{Error, Result, shown};
use super::links::{self, Link};
use super::listing::Listing;
use super::path::RelativePath;
use super::startup_traces;
use super::transition::Transition;
use super::undo_file::UndoFile;
use crate::marks;
use std::collections::BTreeSet;
use storescope_language::keys;
use storescope_model::facts;

/// What to do with the repair of an undo file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Direction {
    Complete,
    /// With `is_forced`, the files that the repair does not affect may have other times.
    Revert {
        is_forced: bool,
    },
}

impl Direction {
    pub(super) fn side(self) -> Side {
        match self {
            Self::Complete => Side::Repaired,
            Self::Revert { .. } => Side::Original,
        }
    }
}

/// Returns true if the repair of `undo` has changed nothing yet, or has been reverted.
pub fn is_unrepaired(location: &StoreLocation, undo: &UndoFile) -> Result<bool> {
    Transition::new(&location.root, &undo.manifest.changes, undo).is_at(Side::Original)
}

/// Returns the symbolic links through which the repair of `undo` and its revert write.
pub fn links(location: &StoreLocation, undo: &UndoFile) -> Result<Vec<Link>> {
    links::of_changes(location, &undo.manifest.changes)
}

/// The move of a store to the original or the repaired state of an undo file.
pub(super) struct Move<'a> {
    location: &'a StoreLocation,
    undo: &'a UndoFile,
    pub transition: Transition<'a>,
    direction: Direction,
}

impl<'a> Move<'a> {
    pub fn new(location: &'a StoreLocation, undo: &'a UndoFile, direction: Direction) -> Self {
        Self {
            location,
            undo,
            transition: Transition::new(&location.root, &undo.manifest.changes, undo),
            direction,
        }
    }

    pub fn is_partly_changed(&self) -> Result<bool> {
        Ok(!self.transition.is_at(Side::Original)? && !self.transition.is_at(Side::Repaired)?)
    }

    /// Fails if a repaired file has foreign bytes, or if one of the broker's `others` has changed.
    /// Every startup of a broker changes some.
    pub fn ensure_same_store(&self, others: &Listing) -> Result<()> {
        let misfit = |difference: Error| {
            let (path, root) = (shown(self.undo.path()), &self.undo.manifest.root);
            let facts = facts! { path = path, root = root };
            Error::new(keys::REPAIR_ERROR_MISFIT, facts).then(difference)
        };
        if let Some(difference) = self.transition.find_foreign_change()? {
            return Err(misfit(difference).then_text(keys::REPAIR_ERROR_MISFIT_REPAIRED));
        }
        if let Some(difference) = self.change_since_repair(others) {
            if let Some(trace) = startup_traces::find(self.location, &self.undo.manifest, others) {
                return Err(misfit(trace).then_text(keys::REPAIR_ERROR_MISFIT_STARTED));
            }
            if self.direction != (Direction::Revert { is_forced: true }) {
                return Err(misfit(difference).then_text(keys::REPAIR_ERROR_MISFIT_OTHERS));
            }
        }
        (self.transition).ensure_folders_removable(self.direction.side())
    }

    pub fn change_since_repair(&self, others: &Listing) -> Option<Error> {
        others.difference_from(&self.undo.manifest.unchanged, &self.location.file_use)
    }

    /// Lists what the repair does not affect, without the lock files that it or this run created.
    pub fn list_other_files(&self, new_locks: &[RelativePath]) -> Result<Listing> {
        let manifest = &self.undo.manifest;
        let temporary_locks = [&manifest.temporary_lock_files, new_locks].concat();
        list_unchanged(self.location, &manifest.changes, &temporary_locks)
    }
}

pub(super) fn list_unchanged(
    location: &StoreLocation,
    changes: &Changes,
    temporary_locks: &[RelativePath],
) -> Result<Listing> {
    let (root, deleted_links) = (&location.root, changes.deleted_links());
    let affected = changes.affected_paths().chain(temporary_locks);
    let affected = affected.filter(|path| !deleted_links.hide(&path.parent()));
    // A symbolic link inside the store gives a file a second path.
    let affected: BTreeSet<_> = affected.map(|path| path.resolved(root)).collect();
    let listing = Listing::read(root, &location.directories)?;
    Ok(listing.filtered(|path| {
        !deleted_links.hide(path)
            && !affected.contains(&path.resolved(root))
            && !path.under(root).ends_with(marks::INTERRUPTED)
    }))
}
