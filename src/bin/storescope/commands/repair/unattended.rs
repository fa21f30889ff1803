//! Applies a repair for `guard --repair`, or completes one that it has begun.

use super::choice::Choice;
use super::in_place::SavedRepair;
use super::incident;
use super::promise::Promise;
use super::result::{RepairResult, WrittenTo};
use super::target::Target;
use super::{Chosen, Result, ensure_new_path_outside_input, list_before_analysis};
use crate::args::CommonArgs;
use crate::clock::now_ms;
use crate::incident::Folder;
use crate::input::OtherNodes;
use crate::marks::RepairKind;
use crate::output_file::folder_of;
use crate::store_writer::transaction::Written;
use crate::store_writer::undo_fit::Direction;
use crate::store_writer::{Error, HostDisk, IoResultExt, Listing, side_files};
use std::path::{Path, PathBuf};
use storescope_advice::UnattendedRepair;
use storescope_engine::Analysis;
use storescope_language::keys;

pub use super::failure::revert_command;

/// A store that may be repaired after its analysis.
pub struct Repairer {
    undo_folder: PathBuf,
    /// The error matters only if a repair is needed.
    analysed: Result<Listing>,
}

impl Repairer {
    /// Lists the files, so that a change during the analysis prevents the repair.
    pub fn before_analysis(args: &CommonArgs, undo_folder: &Path) -> Self {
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
        args: &CommonArgs,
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
        let loses = promise.user_lost.is_some_and(|lost| lost > 0);
        let folder = loses.then(|| Folder::choose(args, None, Some(folder_of(&undo))));
        let folder = folder.transpose().map_err(Error::other)?.map(|it| it.0);
        let mut chosen = Chosen {
            args,
            analysis,
            other_nodes: &OtherNodes::default(),
            choice,
            promise,
            target,
            folder: folder.as_ref(),
        };
        let disk = &mut HostDisk::default();
        let (draft, mut locked) = chosen.lock(disk, &self.analysed?, &undo)?;
        before_writing();
        side_files::create_folder(locked.disk(), folder_of(&undo))?;
        let written = super::publish(draft, locked)?.write(RepairKind::Unattended)?;
        verify(args, disk, written, chosen.promise, folder.as_ref()).map(|()| undo)
    }
}

/// Completes and verifies the interrupted repair that has this undo file.
pub fn complete(args: &CommonArgs, undo: &Path) -> Result<()> {
    let mut args = args.clone();
    args.paths.retain(|path| path.exists());
    let earlier = SavedRepair::open(&args, undo)?;
    // The version may be given without the broker's name.
    let versions = earlier
        .promise
        .release
        .as_ref()
        .zip(args.options.release.as_ref());
    if versions.is_some_and(|(planned, installed)| !planned.ends_with(installed)) {
        return Err(Error::at(keys::REPAIR_ERROR_OTHER_VERSION, undo));
    }
    let (folder, _) = Folder::choose(&args, None, Some(folder_of(undo))).map_err(Error::other)?;
    let disk = &mut HostDisk::default();
    let locked = earlier.lock(disk, Direction::Complete)?;
    let written = locked.write(RepairKind::Unattended)?;
    verify(&args, disk, written, earlier.promise, Some(&folder))
}

fn verify(
    args: &CommonArgs,
    disk: &mut HostDisk,
    written: Written,
    promise: Promise,
    folder: Option<&Folder>,
) -> Result<()> {
    let place = WrittenTo::Store(Box::new(written), Vec::new());
    let (_, verification) =
        RepairResult::new(args, place, promise).assess(args, disk, |is_verified| {
            if let Some(folder) = folder {
                incident::close_repaired(folder, args, is_verified);
            }
        });
    verification
}

/// Names an undo file after the time. The clock may repeat itself after a power cut.
fn new_undo_path(args: &CommonArgs, folder: &Path) -> Result<PathBuf> {
    let folder = std::path::absolute(folder).with_path(folder)?;
    let path_at = |time: i64| folder.join(format!("undo-{time}.zip"));
    let mut time = now_ms().unwrap_or(0);
    while path_at(time).exists() {
        time += 1;
    }
    let path = path_at(time);
    ensure_new_path_outside_input(args, &path)?;
    Ok(path)
}
