//! Makes a repaired copy of a store, and compares it with the original, which it only reads.

mod destination;
mod tree;

pub use destination::ensure_empty;

use super::StoreLocation;
use super::changes::Side;
use super::disk::Disk;
use super::draft::{Draft, Step};
use super::error::Result;
use super::file_use::FileUse;
use super::listing::Listing;
use super::lock::Locks;
use super::path::RelativePath;
use super::transition::Transition;
use destination::Destination;
use std::collections::BTreeSet;
use std::path::Path;
use storescope_bytes::store::Store;
use storescope_language::keys;
use storescope_model::Progress;
use tree::Tree;

/// The store that is copied.
pub enum Original<'a> {
    /// A store on this host, with its files as they were before the analysis read them.
    OnDisk(&'a StoreLocation, &'a Listing),
    /// The directories of a store in an archive.
    Archived(Vec<(RelativePath, &'a Store)>, &'a FileUse),
}

impl Original<'_> {
    fn file_use(&self) -> &FileUse {
        match self {
            Self::OnDisk(location, _) => &location.file_use,
            Self::Archived(_, file_use) => file_use,
        }
    }
}

/// The callbacks for the two passes over the original.
pub struct CopyProgress<'p> {
    pub copied: &'p mut dyn FnMut(Progress),
    pub compared: &'p mut dyn FnMut(Progress),
}

/// Copies `original` into `folder`, and applies `steps` to the copy. After an error, the copy is
/// removed.
pub fn write_repaired_copy(
    disk: &mut dyn Disk,
    original: &Original<'_>,
    steps: &[Step],
    folder: &Path,
    progress: CopyProgress<'_>,
) -> Result<()> {
    // The locks keep a broker from starting on the original while it is copied.
    let (_locks, mut tree) = match original {
        Original::OnDisk(location, _) => (
            Locks::shared(&location.root, &location.lock_files)?,
            Tree::of_directories(location)?,
        ),
        Original::Archived(directories, _) => (Locks::default(), Tree::of_archive(directories)?),
    };
    tree.omit_deleted_files(steps);
    let destination = Destination::lock(disk, folder)?;
    let mut write_and_verify = || {
        let (staging, file_use) = (destination.staging(), original.file_use());
        tree.write(disk, &staging, progress.copied)?;
        let draft = Draft::new(&staging, file_use, steps, &[])?;
        // The files of the plan are compared before they change, and the others at the end.
        let planned: BTreeSet<_> = draft.changes.affected_paths().collect();
        let is_planned = |path: &RelativePath| planned.contains(path);
        tree.ensure_copied(&staging, is_planned, file_use, progress.compared)?;
        Transition::new(&staging, &draft.changes, &draft).move_to(Side::Repaired, disk)?;
        destination.publish(disk)?;
        if let Original::OnDisk(location, analysed) = original {
            analysed.ensure_unchanged(location, &[])?;
        }
        Transition::new(folder, &draft.changes, &draft).ensure_at(Side::Repaired)?;
        tree.ensure_copied(
            folder,
            |path| !is_planned(path),
            file_use,
            progress.compared,
        )?;
        destination.finish(disk)
    };
    write_and_verify().map_err(|error| match destination.abandon(disk) {
        Ok(()) => error,
        Err(cleanup) => error
            .then_text(keys::REPAIR_ERROR_COPY_REMAINS)
            .then(cleanup),
    })
}
