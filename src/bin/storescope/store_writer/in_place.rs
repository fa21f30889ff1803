//! Repairs a store in place, completes an interrupted repair, or reverts one.
//!
//! The store is changed only from an undo file that has been synced and read back, and only while
//! the broker's locks are held.

use super::StoreLocation;
use super::changes::{Changes, Side};
use super::disk::{Disk, Operation};
use super::draft::{Draft, Step};
use super::error::{IoResultExt, Result};
use super::listing::Listing;
use super::lock::Locks;
use super::path::RelativePath;
use super::preflight::{SpaceBudget, ensure_writable};
use super::transition::Transition;
use super::undo_file::{Contents, Header, Manifest, UndoFile};
use std::collections::BTreeSet;
use std::ops::Range;
use std::path::Path;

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
    /// Takes the broker's locks, writes a new undo file, and then changes the store. It fails first
    /// if the store is not writable, has changed since the analysis, or lacks the space.
    pub fn run(&self, disk: &mut dyn Disk, undo_path: &Path) -> Result<UndoFile> {
        let StoreLocation {
            root,
            directories,
            lock_files,
        } = self.location;
        Locks::exclusively(disk, root, lock_files, |disk, locks| {
            let draft = Draft::new(root, self.steps, directories)?;
            ensure_writable(root, &draft.changes)?;
            let manifest = Manifest {
                header: Header::default(),
                root: root.display().to_string(),
                directories: directories.clone(),
                lock_files: lock_files.clone(),
                temporary_lock_files: locks.temporary.clone(),
                unchanged: list_unchanged(root, directories, &draft.changes, &locks.temporary)?,
                changes: draft.changes,
            };
            self.analysed
                .ensure_unchanged(root, directories, &locks.temporary)?;
            let contents = Contents {
                root,
                manifest: &manifest,
                plan: self.plan,
                repaired_bytes: &draft.repaired_bytes,
                discarded: self.discarded,
            };
            ensure_space(&contents, undo_path)?;
            contents.write(disk, undo_path)?;
            // The store is changed only from what has been read back, as in a revert.
            let undo = UndoFile::open(undo_path)?;
            if undo.manifest != manifest {
                return Err("another process has replaced the undo file").with_path(undo_path);
            }
            move_to(Side::Repaired, disk, root, &undo, locks)?;
            Ok(undo)
        })
    }
}

/// The undo file is complete before the repair releases any space, so it must fit by itself too.
fn ensure_space(contents: &Contents<'_>, undo_path: &Path) -> Result<()> {
    let mut budget = SpaceBudget::default();
    budget.add(undo_path, contents.approximate_size().into())?;
    budget.ensure_available()?;
    budget.add_repair(contents.root, &contents.manifest.changes)?;
    budget.ensure_available()
}

/// Returns true if the repair of `undo` has changed nothing yet, or has been reverted.
pub fn is_unrepaired(root: &Path, undo: &UndoFile) -> Result<bool> {
    transition(root, undo).is_at(Side::Original)
}

/// Completes the repair of `undo`. Nothing changes if it is complete.
pub fn complete(disk: &mut dyn Disk, root: &Path, undo: &UndoFile) -> Result<()> {
    lock_and_move_to(Side::Repaired, disk, root, undo)
}

/// Restores the store as it was before the repair of `undo`, however far that came.
pub fn revert(disk: &mut dyn Disk, root: &Path, undo: &UndoFile) -> Result<()> {
    lock_and_move_to(Side::Original, disk, root, undo)
}

fn lock_and_move_to(side: Side, disk: &mut dyn Disk, root: &Path, undo: &UndoFile) -> Result<()> {
    // A running broker is reported as such, and no lock file is created in a folder that is not
    // this store.
    drop(Locks::shared(root, &undo.manifest.lock_files)?);
    ensure_same_store(root, undo)?;
    Locks::exclusively(disk, root, &undo.manifest.lock_files, |disk, locks| {
        ensure_writable(root, &undo.manifest.changes)?;
        move_to(side, disk, root, undo, locks)
    })
}

/// Moves the locked store to the original or the repaired state of `undo`, and reads the result
/// back. It changes nothing if the files do not match the undo file.
fn move_to(
    side: Side,
    disk: &mut dyn Disk,
    root: &Path,
    undo: &UndoFile,
    locks: &mut Locks,
) -> Result<()> {
    let transition = transition(root, undo);
    ensure_same_store(root, undo)?;
    if let Some(difference) = transition.find_foreign_change()? {
        return Err(foreign_change_error(undo, &difference));
    }
    if side == Side::Repaired {
        // The undo file's name must survive a power failure before the store changes. It is synced
        // here, so that this also happens when an interrupted repair is completed.
        sync_parent_folder(disk, undo.path())?;
    }
    // An interrupted run leaves its temporary lock files, so this run must remove them.
    locks
        .temporary
        .clone_from(&undo.manifest.temporary_lock_files);
    let result = transition
        .move_to(side, disk)
        .and_then(|()| verify_written(&transition, side));
    result.map_err(|error| {
        error.after_changes(&format!(
            "the store is partly changed, so do not start the broker; remove the cause, and then run the command again with \
             `--in-place --undo {0}` to complete the repair, or with `--revert {0}` to undo it",
            undo.path().display()
        ))
    })
}

fn sync_parent_folder(disk: &mut dyn Disk, file: &Path) -> Result<()> {
    let mut folder = std::path::absolute(file).with_path(file)?;
    folder.pop();
    disk.run(&folder, Operation::Sync)
}

/// Reads the files back, and fails unless they are in the state of `side`.
fn verify_written(transition: &Transition<'_>, side: Side) -> Result<()> {
    if transition.is_at(side)? && transition.find_foreign_change()?.is_none() {
        return Ok(());
    }
    Err("the files differ from what was written to them").with_path(transition.root)
}

/// Fails if any file that the repair does not affect has changed. Every startup of a broker changes
/// some.
fn ensure_same_store(root: &Path, undo: &UndoFile) -> Result<()> {
    let Manifest {
        directories,
        changes,
        temporary_lock_files,
        unchanged,
        ..
    } = &undo.manifest;
    let current = list_unchanged(root, directories, changes, temporary_lock_files)?;
    match current.difference_from(unchanged) {
        Some(difference) => Err(foreign_change_error(undo, &difference)),
        None => Ok(()),
    }
}

fn foreign_change_error(undo: &UndoFile, difference: &str) -> super::Error {
    format!(
        "{} does not fit this store: {difference}; it was written for {}, and cannot be used for another store or after a broker has \
         changed the files; a new repair needs a new undo file",
        undo.path().display(),
        undo.manifest.root
    )
    .into()
}

fn list_unchanged(
    root: &Path,
    directories: &[RelativePath],
    changes: &Changes,
    temporary_locks: &[RelativePath],
) -> Result<Listing> {
    // A symbolic link inside the store gives a file a second path.
    let affected = changes.affected_paths().chain(temporary_locks);
    let affected: BTreeSet<_> = affected.map(|path| path.resolved(root)).collect();
    let listing = Listing::read(root, directories)?;
    Ok(listing.filtered(|path| !affected.contains(&path.resolved(root))))
}

fn transition<'a>(root: &'a Path, undo: &'a UndoFile) -> Transition<'a> {
    Transition {
        root,
        changes: &undo.manifest.changes,
        saved: undo,
    }
}
