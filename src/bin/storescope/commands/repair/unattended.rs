//! Applies a repair for `guard --repair`.
//!
//! From before the first change until the result is verified, the store has a mark that names the
//! undo file. A later `guard` finds it, and completes the repair or holds the startup.

use super::choice::Choice;
use super::promise::Promise;
use super::result::Written;
use super::target::Target;
use super::{Chosen, EarlierRepair, Result, ensure_outside_input, list_before_analysis};
use crate::args::Args;
use crate::clock::now_ms;
use crate::input::OtherNodes;
use crate::nodes::marks;
use crate::output_file::folder_of;
use crate::store_writer::in_place::Stage;
use crate::store_writer::{
    Disk, Error, HostDisk, IoResultExt, Listing, StoreLocation, UndoFile, side_files,
};
use std::path::{Path, PathBuf};
use storescope::Analysis;
use storescope::advice::UnattendedRepair;

pub use super::failure::revert_command;

/// A store that may be repaired after its analysis.
pub struct Repairer {
    undo_folder: PathBuf,
    /// The error matters only if a repair is needed.
    analysed: Result<Listing>,
}

impl Repairer {
    /// Lists the files, so that a change during the analysis prevents the repair.
    pub fn before_analysis(args: &Args, undo_folder: &Path) -> Self {
        let mut args = args.clone();
        args.paths.retain(|path| path.exists());
        Self {
            undo_folder: undo_folder.to_owned(),
            analysed: list_before_analysis(&args),
        }
    }

    /// Repairs the store, verifies it, and returns the undo file. Nothing is written before
    /// `before_writing` has returned.
    pub fn apply(
        self,
        args: &Args,
        analysis: &Analysis,
        repair: &UnattendedRepair,
        before_writing: &dyn Fn(),
    ) -> Result<PathBuf> {
        let undo = new_undo_path(args, &self.undo_folder)?;
        let choice = Choice {
            plan: &repair.plan,
            ..Choice::among_nodes(analysis, Some(repair.index), &repair.plan)?
        };
        let promise = Promise::of(analysis, &choice)?;
        let target = Target::locate(args, analysis, choice.plan, promise.release.as_deref())?;
        let location = target.location_on_disk()?.clone();
        let mut is_marked = false;
        let mut pause = |disk: &mut dyn Disk, stage| match stage {
            Stage::Checked => {
                before_writing();
                side_files::create_folder(disk, folder_of(&undo))
            }
            Stage::Saved => {
                is_marked = true;
                let content = format!("{}{}\n", marks::describe_repair(&undo), marks::UNATTENDED);
                side_files::set_mark(disk, &location, marks::INTERRUPTED, Some(&content))
            }
        };
        let other_nodes = &OtherNodes::default();
        let chosen = Chosen {
            args,
            analysis,
            other_nodes,
            choice,
            promise,
            target,
        };
        let disk = &mut HostDisk::default();
        let written = chosen.in_place(disk, &self.analysed?, &undo, &mut pause);
        if is_marked && written.as_ref().is_err_and(|error| !error.is_store_changed) {
            // The store is unchanged, so the mark must not hold a later startup.
            side_files::set_mark(disk, &location, marks::INTERRUPTED, None)
                .map_err(Error::after_changes)?;
        }
        let written = written?;
        verify_and_unmark(args, disk, &location, &written)?;
        Ok(undo)
    }
}

/// Completes and verifies the interrupted repair that has this undo file.
pub fn complete(args: &Args, undo: &Path) -> Result<()> {
    let mut args = args.clone();
    args.paths.retain(|path| path.exists());
    let earlier = EarlierRepair::locate(&args, UndoFile::open(undo)?)?;
    let (disk, location) = (&mut HostDisk::default(), earlier.location.clone());
    let written = earlier.complete(&args, disk)?;
    verify_and_unmark(&args, disk, &location, &written)
}

fn verify_and_unmark(
    args: &Args,
    disk: &mut dyn Disk,
    location: &StoreLocation,
    written: &Written,
) -> Result<()> {
    let (_, verified) = written.assess(args);
    verified
        .and_then(|()| side_files::set_mark(disk, location, marks::INTERRUPTED, None))
        .map_err(Error::after_changes)
}

/// Removes the mark of the repair that `undo` has reverted. That file may have been moved.
pub(super) fn remove_mark(
    disk: &mut dyn Disk,
    location: &StoreLocation,
    undo: &Path,
) -> Result<()> {
    let directories = location.file_use.directories.iter();
    let directories: Vec<_> = directories.map(|path| path.under(&location.root)).collect();
    match marks::interrupted_repair(&directories) {
        Some(mark)
            if mark.is_unattended && Path::new(&mark.undo_file).file_name() == undo.file_name() =>
        {
            side_files::set_mark(disk, location, marks::INTERRUPTED, None)
                .map_err(Error::after_changes)
        }
        _ => Ok(()),
    }
}

/// Names an undo file after the time. The clock may repeat itself after a power cut.
fn new_undo_path(args: &Args, folder: &Path) -> Result<PathBuf> {
    let folder = std::path::absolute(folder).with_path(folder)?;
    let path_at = |time: i64| folder.join(format!("undo-{time}.zip"));
    let mut time = now_ms().unwrap_or(0);
    while path_at(time).exists() {
        time += 1;
    }
    let path = path_at(time);
    let first_new = path.ancestors().find(|above| folder_of(above).exists());
    ensure_outside_input(args, first_new.unwrap_or(&path))?;
    Ok(path)
}
