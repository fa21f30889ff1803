//! Repairs a store in place, completes an interrupted repair, or reverts one.
//!
//! The store is changed only from an undo file that has been synced and read back, and only while
//! the broker's locks are held.

use super::StoreLocation;
use super::changes::{Changes, Side};
use super::disk::{Disk, Operation};
use super::draft::{Draft, Step};
use super::error::{Error, Result, shown};
use super::links::{self, Link};
use super::listing::Listing;
use super::lock::Locks;
use super::path::RelativePath;
use super::preflight::{SpaceBudget, ensure_writable};
use super::transition::Transition;
use super::undo_file::{Contents, Header, Manifest, UndoFile};
use crate::output_file::folder_of;
use std::collections::BTreeSet;
use std::ops::Range;
use std::path::Path;
use storescope::facts;
use storescope::language::keys;

/// A moment at which the locks are held, and the store is still unchanged.
#[derive(Clone, Copy)]
pub enum Stage {
    /// Nothing stands in the way of the change.
    Checked,
    /// The undo file is complete.
    Saved,
}

/// Is called at each stage, and can wait there for other nodes. Its error ends the run.
pub type Pause<'p> = &'p mut dyn FnMut(&mut dyn Disk, Stage) -> Result<()>;

/// What to do with the repair of an undo file.
#[derive(Clone, Copy)]
pub enum Direction {
    Complete,
    Revert { is_forced: bool },
}

/// A repair that has not begun.
pub struct Repair<'a> {
    pub location: &'a StoreLocation,
    /// The files as they were before the analysis read them.
    pub analysed: &'a Listing,
    pub steps: &'a [Step],
    /// The ranges of the original log files that the startup after the repair would discard.
    pub discarded: &'a [(RelativePath, Range<u64>)],
    /// The content for [`UndoFile::plan`].
    pub plan: &'a [u8],
}

impl Repair<'_> {
    #[cfg(all(test, target_os = "linux"))]
    pub fn run(&self, disk: &mut dyn Disk, undo_path: &Path) -> Result<UndoFile> {
        self.run_in_stages(disk, undo_path, &mut |_, _| Ok(()))
    }

    /// Takes the broker's locks, writes a new undo file, and then changes the store. It fails first
    /// if the store is not writable, has changed since the analysis, or lacks the space.
    pub fn run_in_stages(
        &self,
        disk: &mut dyn Disk,
        undo_path: &Path,
        pause: Pause<'_>,
    ) -> Result<UndoFile> {
        let location = self.location;
        let root = &location.root;
        Locks::exclusively(disk, location, |disk, locks| {
            let draft = Draft::new(root, &location.file_use, self.steps, &location.directories)?;
            links::confine(disk, location, &draft.changes)?;
            ensure_writable(root, &draft.changes)?;
            let manifest = Manifest {
                header: Header::default(),
                root: root.display().to_string(),
                directories: location.directories.clone(),
                lock_files: location.lock_files.clone(),
                temporary_lock_files: locks.temporary.clone(),
                unchanged: list_unchanged(location, &draft.changes, &locks.temporary)?,
                changes: draft.changes.clone(),
            };
            self.analysed.ensure_unchanged(location, &locks.temporary)?;
            let contents = Contents {
                root,
                manifest: &manifest,
                plan: self.plan,
                repaired_bytes: &draft.repaired_bytes,
                discarded: self.discarded,
            };
            // The undo file is complete before the repair releases any space, so it must fit by
            // itself too.
            let mut budget = SpaceBudget::default();
            budget.add(undo_path, contents.approximate_size().into())?;
            budget.ensure_available()?;
            Transition::new(root, &draft.changes, &draft).ensure_space(Side::Repaired, budget)?;
            pause(disk, Stage::Checked)?;
            contents.write(disk, undo_path)?;
            // The store is changed only from what has been read back, as in a revert.
            let undo = UndoFile::open(undo_path)?;
            if undo.manifest != manifest {
                return Err(Error::at(keys::REPAIR_ERROR_UNDO_REPLACED, undo_path));
            }
            pause(disk, Stage::Saved)?;
            Move::new(location, &undo, Side::Repaired).perform(disk, locks)?;
            Ok(undo)
        })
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

/// Completes the repair of `undo`, however far that came.
pub fn complete(disk: &mut dyn Disk, location: &StoreLocation, undo: &UndoFile) -> Result<()> {
    Move::new(location, undo, Side::Repaired).lock_and_perform(disk, &mut |_, _| Ok(()))
}

/// Restores the store as it was before the repair of `undo`, however far that came.
pub fn revert(disk: &mut dyn Disk, location: &StoreLocation, undo: &UndoFile) -> Result<()> {
    Move::new(location, undo, Side::Original).lock_and_perform(disk, &mut |_, _| Ok(()))
}

/// Restores the files that the repair of `undo` changed, whatever has happened to the others.
/// Returns the first difference in those others.
pub fn force_revert(
    disk: &mut dyn Disk,
    location: &StoreLocation,
    undo: &UndoFile,
) -> Result<Option<Error>> {
    let forced = Move {
        is_forced: true,
        ..Move::new(location, undo, Side::Original)
    };
    forced.lock_and_perform(disk, &mut |_, _| Ok(()))?;
    Ok(forced.change_since_repair(&forced.list_other_files(&[])?))
}

/// Like [`complete`], [`revert`] or [`force_revert`], in step with other nodes.
pub fn move_in_stages(
    disk: &mut dyn Disk,
    location: &StoreLocation,
    undo: &UndoFile,
    direction: Direction,
    pause: Pause<'_>,
) -> Result<()> {
    let (side, is_forced) = match direction {
        Direction::Complete => (Side::Repaired, false),
        Direction::Revert { is_forced } => (Side::Original, is_forced),
    };
    Move {
        is_forced,
        ..Move::new(location, undo, side)
    }
    .lock_and_perform(disk, pause)
}

/// Moves a store to the original or the repaired state of an undo file.
struct Move<'a> {
    location: &'a StoreLocation,
    undo: &'a UndoFile,
    transition: Transition<'a>,
    side: Side,
    /// True if the files that the repair does not affect may have changed since.
    is_forced: bool,
}

impl<'a> Move<'a> {
    fn new(location: &'a StoreLocation, undo: &'a UndoFile, side: Side) -> Self {
        Self {
            location,
            undo,
            transition: Transition::new(&location.root, &undo.manifest.changes, undo),
            side,
            is_forced: false,
        }
    }

    fn lock_and_perform(&self, disk: &mut dyn Disk, pause: Pause<'_>) -> Result<()> {
        let (location, changes) = (self.location, &self.undo.manifest.changes);
        links::confine(disk, location, changes)?;
        // A running broker is reported as such, and no lock file is created in a folder that is not
        // this store.
        drop(Locks::shared(&location.root, &location.lock_files)?);
        self.ensure_same_store(&self.list_other_files(&[])?)?;
        let result = Locks::exclusively(disk, location, |disk, locks| {
            ensure_writable(&location.root, changes)?;
            self.transition
                .ensure_space(self.side, SpaceBudget::default())?;
            pause(disk, Stage::Checked)?;
            pause(disk, Stage::Saved)?;
            self.perform(disk, locks)
        });
        match result {
            Err(error) if !error.is_store_changed && self.is_partly_changed()? => {
                Err(error.then_text(keys::REPAIR_STOPPED_EARLIER))
            }
            result => result,
        }
    }

    fn is_partly_changed(&self) -> Result<bool> {
        Ok(!self.transition.is_at(Side::Original)? && !self.transition.is_at(Side::Repaired)?)
    }

    /// Changes the locked store, and reads the result back. It changes nothing if the files do not
    /// match the undo file.
    fn perform(&self, disk: &mut dyn Disk, locks: &mut Locks) -> Result<()> {
        let others = self.list_other_files(&locks.temporary)?;
        self.ensure_same_store(&others)?;
        if self.side == Side::Repaired {
            // The undo file's name must survive a power failure before the store changes. It is
            // synced here, so that this also happens when an interrupted repair is completed.
            disk.run(folder_of(self.undo.path()), Operation::Sync)?;
        }
        // An interrupted run leaves its temporary lock files, so this run must remove them.
        locks.adopt(
            &self.location.root,
            &self.undo.manifest.temporary_lock_files,
        );
        let mut write_and_verify = || {
            self.transition.move_to(self.side, disk)?;
            self.transition.ensure_at(self.side)?;
            let now = self.list_other_files(&locks.temporary)?;
            match now.loss_or_difference_from(&others, &self.location.file_use) {
                Some(difference) => Err(difference.then_text(keys::REPAIR_ERROR_CHANGED_MEANWHILE)),
                None => Ok(()),
            }
        };
        write_and_verify().map_err(Error::after_changes)
    }

    /// Fails if a repaired file has foreign bytes, or if one of the broker's `others` has changed.
    /// Every startup of a broker changes some.
    fn ensure_same_store(&self, others: &Listing) -> Result<()> {
        let misfit = |difference: Error| {
            let (path, root) = (shown(self.undo.path()), &self.undo.manifest.root);
            let facts = facts! { path = path, root = root };
            Error::new(keys::REPAIR_ERROR_MISFIT, facts).then(difference)
        };
        if let Some(difference) = self.transition.find_foreign_change()? {
            return Err(misfit(difference).then_text(keys::REPAIR_ERROR_MISFIT_REPAIRED));
        }
        match self.change_since_repair(others) {
            Some(difference) if !self.is_forced => {
                Err(misfit(difference).then_text(keys::REPAIR_ERROR_MISFIT_OTHERS))
            }
            _ => self.transition.ensure_folders_removable(self.side),
        }
    }

    fn change_since_repair(&self, others: &Listing) -> Option<Error> {
        others.difference_from(&self.undo.manifest.unchanged, &self.location.file_use)
    }

    /// Lists what the repair does not affect, without the lock files that it or this run created.
    fn list_other_files(&self, new_locks: &[RelativePath]) -> Result<Listing> {
        let manifest = &self.undo.manifest;
        let temporary_locks = [&manifest.temporary_lock_files, new_locks].concat();
        list_unchanged(self.location, &manifest.changes, &temporary_locks)
    }
}

fn list_unchanged(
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
    Ok(listing
        .filtered(|path| !deleted_links.hide(path) && !affected.contains(&path.resolved(root))))
}
