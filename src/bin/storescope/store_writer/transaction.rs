//! The one way to change a store in place. Each state is a type:
//!
//! | state | what holds |
//! |---|---|
//! | [`Locked`] | The broker's locks are held, no other repair is unfinished, and the change can finish. |
//! | [`Saved`] | The undo file is synced, and has been read back. |
//! | [`Marked`] | `guard` holds the store. |
//! | [`Written`] | The files are changed and read back, and the locks are released. |
//! | [`Verified`] | The result keeps the plan's promise. Only this state can remove the mark. |
//!
//! A caller may wait between any two states. If it drops one, the next run continues from the undo
//! file, in either direction.

use super::StoreLocation;
use super::changes::Side;
use super::disk::{Disk, Operation};
use super::draft::{Draft, Step};
use super::error::{Error, Result};
use super::links;
use super::listing::Listing;
use super::lock::{LockedStore, Locks};
use super::mark;
use super::path::RelativePath;
use super::preflight::{SpaceBudget, ensure_writable};
use super::startup_traces;
use super::transition::Transition;
use super::undo_file::{Contents, Header, Manifest, UndoFile};
use super::undo_fit::{Direction, Move, list_unchanged};
use crate::marks::RepairKind;
use crate::output_file::folder_of;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use storescope_language::keys;

/// A repair that has not begun.
pub struct Repair<'a> {
    pub location: &'a StoreLocation,
    /// The files as they were before the analysis read them.
    pub analysed: &'a Listing,
    pub steps: &'a [Step],
    /// The ranges of the original log files that the startup after the repair would discard.
    pub discarded: Vec<(RelativePath, Range<u64>)>,
    /// The content for [`UndoFile::plan`].
    pub plan: Vec<u8>,
}

pub struct Locked<'d> {
    store: LockedStore<'d>,
    undo: Undo,
    direction: Direction,
}

enum Undo {
    New(Box<NewUndoFile>),
    Existing(Rc<UndoFile>),
}

struct NewUndoFile {
    path: PathBuf,
    manifest: Manifest,
    draft: Draft,
    discarded: Vec<(RelativePath, Range<u64>)>,
    plan: Vec<u8>,
}

pub struct Saved<'d> {
    store: LockedStore<'d>,
    undo: Rc<UndoFile>,
    direction: Direction,
}

pub struct Marked<'d>(Saved<'d>);

pub struct Written {
    pub location: StoreLocation,
    pub undo: Rc<UndoFile>,
    /// The first file outside the repair that a forced revert has found changed.
    pub other_change: Option<Error>,
}

pub struct Verified(StoreLocation);

impl<'d> Locked<'d> {
    /// Begins a new repair. It fails if the store is not writable, has changed since the analysis,
    /// or lacks the space.
    pub fn for_repair(disk: &'d mut dyn Disk, repair: Repair<'_>, undo: &Path) -> Result<Self> {
        let (location, root) = (repair.location, &repair.location.root);
        let store = LockedStore::lock(disk, location)?;
        mark::ensure_can_set(location, None)?;
        let draft = Draft::new(
            root,
            &location.file_use,
            repair.steps,
            &location.directories,
        )?;
        links::confine(store.disk, location, &draft.changes)?;
        ensure_writable(root, &draft.changes)?;
        let temporary_locks = &store.locks.temporary;
        let unchanged = list_unchanged(location, &draft.changes, temporary_locks)?;
        let manifest = Manifest {
            header: Header::default(),
            root: root.display().to_string(),
            directories: location.directories.clone(),
            lock_files: location.lock_files.clone(),
            temporary_lock_files: temporary_locks.clone(),
            checksums: startup_traces::checksums(location, &unchanged),
            unchanged,
            changes: draft.changes.clone(),
        };
        repair
            .analysed
            .ensure_unchanged(location, temporary_locks)?;
        let new = NewUndoFile {
            path: undo.to_owned(),
            manifest,
            draft,
            discarded: repair.discarded,
            plan: repair.plan,
        };
        // The undo file is complete before the repair releases any space, so it must fit by itself
        // too.
        let mut budget = SpaceBudget::default();
        budget.add(undo, new.contents(root).approximate_size().into())?;
        budget.ensure_available()?;
        Transition::new(root, &new.draft.changes, &new.draft)
            .ensure_space(Side::Repaired, budget)?;
        Ok(Self {
            store,
            undo: Undo::New(Box::new(new)),
            direction: Direction::Complete,
        })
    }

    /// Begins to complete or revert the repair of `undo`, however far that came. It fails unless
    /// the files match the undo file.
    pub fn for_undo_file(
        disk: &'d mut dyn Disk,
        location: &StoreLocation,
        undo: &Rc<UndoFile>,
        direction: Direction,
    ) -> Result<Self> {
        let (root, changes) = (&location.root, &undo.manifest.changes);
        let change = Move::new(location, undo, direction);
        links::confine(disk, location, changes)?;
        // A running broker is reported as such, and no lock file is created in a folder that is not
        // this store.
        drop(Locks::shared(root, &location.lock_files)?);
        mark::ensure_can_set(location, Some(undo.path()))?;
        let misfit = change.ensure_same_store(&change.list_other_files(&[])?);
        misfit.map_err(|error| mark::with_last_resort(error, location))?;
        let store = LockedStore::lock(disk, location).and_then(|store| {
            ensure_writable(root, changes)?;
            let budget = SpaceBudget::default();
            change.transition.ensure_space(direction.side(), budget)?;
            Ok(store)
        });
        match store {
            Ok(store) => Ok(Self {
                store,
                undo: Undo::Existing(undo.clone()),
                direction,
            }),
            Err(error) if change.is_partly_changed()? => {
                Err(error.then_text(keys::REPAIR_STOPPED_EARLIER))
            }
            Err(error) => Err(error),
        }
    }

    /// Returns the disk, for the files that belong beside the undo file.
    pub fn disk(&mut self) -> &mut dyn Disk {
        self.store.disk
    }

    /// Saves, marks and writes, for a caller that need not wait between those steps.
    pub fn write(self, kind: RepairKind) -> Result<Written> {
        self.save()?.mark(kind)?.write()
    }

    pub fn save(self) -> Result<Saved<'d>> {
        let store = self.store;
        let undo = match self.undo {
            Undo::Existing(undo) => undo,
            Undo::New(new) => {
                new.contents(&store.location.root)
                    .write(store.disk, &new.path)?;
                // The store is changed only from what has been read back, as in a revert.
                let undo = UndoFile::open(&new.path)?;
                if undo.manifest != new.manifest {
                    return Err(Error::at(keys::REPAIR_ERROR_UNDO_REPLACED, &new.path));
                }
                Rc::new(undo)
            }
        };
        if self.direction == Direction::Complete {
            // The undo file's name must survive a power failure before the store changes. An
            // interrupted run may not have come this far.
            store.disk.run(folder_of(undo.path()), Operation::Sync)?;
        }
        Ok(Saved {
            store,
            undo,
            direction: self.direction,
        })
    }
}

impl NewUndoFile {
    fn contents<'a>(&'a self, root: &'a Path) -> Contents<'a> {
        Contents {
            root,
            manifest: &self.manifest,
            plan: &self.plan,
            repaired_bytes: &self.draft.repaired_bytes,
            discarded: &self.discarded,
        }
    }
}

impl<'d> Saved<'d> {
    /// Sets the mark, unless an earlier run has.
    pub fn mark(mut self, kind: RepairKind) -> Result<Marked<'d>> {
        let LockedStore {
            disk,
            location,
            locks,
        } = &mut self.store;
        let change = Move::new(location, &self.undo, self.direction);
        // RocketMQ recovers before it takes its lock, so it may have run in the meantime.
        change.ensure_same_store(&change.list_other_files(&locks.temporary)?)?;
        let deletions = change.transition.deletions(self.direction.side())?;
        mark::set(*disk, location, kind, self.undo.path(), &deletions)?;
        Ok(Marked(self))
    }
}

impl Marked<'_> {
    /// Changes the store, and reads the result back.
    pub fn write(self) -> Result<Written> {
        self.write_and_unlock().map_err(Error::after_changes)
    }

    fn write_and_unlock(self) -> Result<Written> {
        let Saved {
            mut store,
            undo,
            direction,
        } = self.0;
        let location = store.location.clone();
        let change = Move::new(&location, &undo, direction);
        let others = change.list_other_files(&store.locks.temporary)?;
        // An interrupted run leaves its temporary lock files, so this run must remove them.
        store
            .locks
            .adopt(&location.root, &undo.manifest.temporary_lock_files);
        change.transition.move_to(direction.side(), store.disk)?;
        change.transition.ensure_at(direction.side())?;
        let now = change.list_other_files(&store.locks.temporary)?;
        if let Some(difference) = now.loss_or_difference_from(&others, &location.file_use) {
            return Err(difference.then_text(keys::REPAIR_ERROR_CHANGED_MEANWHILE));
        }
        let other_change = change.change_since_repair(&now);
        // Verifying opens the lock files, which would release the locks anyway.
        store.unlock()?;
        Ok(Written {
            location,
            undo,
            other_change,
        })
    }
}

impl Written {
    /// `promise_kept` is the result of checking the written files against the plan. A revert
    /// promises only the original bytes, which have been read back.
    pub fn verify(&self, promise_kept: Result<()>) -> Result<Verified> {
        match promise_kept {
            Ok(()) => Ok(Verified(self.location.clone())),
            Err(error) => Err(mark::with_last_resort(error, &self.location).after_changes()),
        }
    }
}

impl Verified {
    /// Removes the mark, so that `guard` judges the store by its files again.
    pub fn commit(self, disk: &mut dyn Disk) -> Result<()> {
        mark::remove(disk, &self.0).map_err(Error::after_changes)
    }
}
