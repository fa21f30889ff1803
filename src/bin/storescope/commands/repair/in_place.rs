//! Begins the transaction of a repair in place, from a plan or from an undo file. `repair`,
//! `guard --repair` and each node of `repair --all-nodes` all begin here.

use super::Result;
use super::promise::Promise;
use super::target::{Target, named_folders};
use crate::args::CommonArgs;
use crate::input::{OtherNodes, open_first};
use crate::marks::Mark;
use crate::progress::with_read_progress;
use crate::store_writer::transaction::{Locked, Repair};
use crate::store_writer::undo_fit::{Direction, is_unrepaired};
use crate::store_writer::{Disk, Error, Listing, StoreLocation, UndoFile, mark};
use std::path::Path;
use std::rc::Rc;
use storescope_engine::Analysis;
use storescope_engine::analysis::path_use;
use storescope_language::keys;
use storescope_model::result::plan::Plan;

/// A repair that has no undo file yet.
pub struct NewRepair<'a> {
    pub target: &'a Target<'a>,
    /// Everything that changes the files on disk.
    pub plan: &'a Plan,
    /// The store as the plan will leave it.
    pub result: &'a Analysis,
    pub promise: &'a Promise,
    /// The files as they were before the analysis read them.
    pub analysed: &'a Listing,
}

impl NewRepair<'_> {
    /// No analysis may be used until the store is written, because it could close its own handle of
    /// a lock file.
    pub fn lock<'d>(&self, disk: &'d mut dyn Disk, undo: &Path) -> Result<Locked<'d>> {
        let location = self.target.location_on_disk()?;
        let discarded = with_read_progress(|progress| self.result.discarded_log_ranges(progress));
        let repair = Repair {
            location,
            analysed: self.analysed,
            steps: &self.target.steps,
            discarded: (self.target)
                .in_original_files(self.plan, discarded.map_err(Error::other)?)?,
            plan: self.promise.to_json()?,
        };
        Locked::for_repair(disk, repair, undo)
    }
}

/// The repair that an undo file describes, on the store that the arguments name.
pub struct SavedRepair {
    pub undo: Rc<UndoFile>,
    pub promise: Promise,
    pub location: StoreLocation,
}

impl SavedRepair {
    pub fn open(args: &CommonArgs, path: &Path) -> Result<Self> {
        let undo = UndoFile::open(path).map_err(|error| match mark_of_input(args) {
            Some(mark) => error.then(mark.last_resort().into()),
            None => error,
        })?;
        Self::locate(args, undo)
    }

    /// Opens the undo file of an earlier run of the same command, if there is one. No other file is
    /// ever replaced.
    pub fn of_earlier_run(args: &CommonArgs, path: &Path) -> Result<Option<Self>> {
        if !path.is_symlink() && !path.exists() {
            return Ok(None);
        }
        let undo = if path.is_file() {
            UndoFile::open(path)
        } else {
            Err(Error::at(keys::REPAIR_ERROR_UNDO_NOT_A_FILE, path))
        };
        let undo = undo.map_err(|error| match mark_of_input(args) {
            Some(mark) => error.then(mark.last_resort().into()),
            None => error.then_text(keys::REPAIR_ERROR_UNDO_KEPT),
        })?;
        Self::locate(args, undo).map(Some)
    }

    fn locate(args: &CommonArgs, undo: UndoFile) -> Result<Self> {
        let (root, named) = named_folders(args)?;
        let promise = Promise::read(&undo)?;
        let location = undo.locate(root, named, Rc::new(path_use(promise.release.as_deref())));
        Ok(Self {
            undo: Rc::new(undo),
            promise,
            location,
        })
    }

    /// Returns false if the store is unmarked and as it was, so that a new plan is possible.
    pub fn has_begun(&self) -> Result<bool> {
        let is_own = |mark: Mark| mark.belongs_to(self.undo.path());
        Ok(mark::find(&self.location).is_some_and(is_own)
            || !is_unrepaired(&self.location, &self.undo)?)
    }

    pub fn lock<'d>(&self, disk: &'d mut dyn Disk, direction: Direction) -> Result<Locked<'d>> {
        Locked::for_undo_file(disk, &self.location, &self.undo, direction)
    }
}

/// Finds the mark by opening the store, because the undo file that lists its directories is
/// unusable.
fn mark_of_input(args: &CommonArgs) -> Option<Mark> {
    match open_first(args) {
        Ok(analysis) => Mark::of_store(analysis.store()),
        Err(_no_store) => Mark::in_directories(&args.paths),
    }
}

/// Fails if the store has the mark of a repair, unless `undo` is its undo file. The transaction
/// checks that too, but a half-repaired store must not get as far as a plan.
pub fn ensure_no_other_repair(analysis: &Analysis, undo: Option<&Path>) -> Result<()> {
    mark::ensure_own(Mark::of_store(analysis.store()), undo)
}

/// Fails if one of the replicas to copy from is half repaired.
pub fn ensure_finished(replicas: &OtherNodes) -> Result<()> {
    replicas.0.iter().try_for_each(|(name, replica)| {
        let marked = || Error::at(keys::REPAIR_ERROR_REPLICA_MARKED, Path::new(name));
        ensure_no_other_repair(replica, None).map_err(|ways_out| marked().then(ways_out))
    })
}
