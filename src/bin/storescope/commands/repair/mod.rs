//! The `repair` command prints the changes of a plan, applies them to a copy or to the store
//! itself, or reverts them.
//!
//! This module chooses the plan and reports the result. [`crate::store_writer`] changes the files.

mod choice;
mod mode;
mod promise;
mod report;
mod settings;
mod target;

pub use mode::Mode;

use super::recovery::run_after_startup;
use crate::args::Args;
use crate::exit::{fail, usage_error};
use crate::input::open_for_command;
use crate::output_file::ensure_outside_stores;
use crate::progress::{with_copy_progress, with_read_progress};
use crate::store_writer::in_place::{self, Repair};
use crate::store_writer::{self, HostDisk, Listing, RelativePath, UndoFile, copy};
use crate::terminal::{print_error, queue_note};
use choice::Choice;
use promise::Promise;
use report::{Done, Report};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use storescope::Analysis;
use storescope::recovery::result::plan::Plan;
use storescope::store::disk;
use target::Target;

type Result<T> = store_writer::Result<T>;

/// Runs the command in the mode that the options select.
pub fn run(args: Args) -> ExitCode {
    let mut disk = HostDisk::default();
    let status = dispatch(args, &mut disk).unwrap_or_else(|error| failure(&error));
    disk.unset_attributes.dedup();
    if let Some(first) = disk.unset_attributes.first() {
        queue_note(&format!(
            "this user may not set the owner, mode or time of {} (paths affected: {}); make sure that the broker's user can write to them",
            first.display(),
            disk.unset_attributes.len()
        ));
    }
    status
}

/// Prints an error. The status 3 promises that the store is as it was.
fn failure(error: &store_writer::Error) -> ExitCode {
    if !error.is_store_changed {
        return fail(&format!("{error}. The store was not changed."));
    }
    print_error(&error.to_string());
    ExitCode::from(1)
}

/// Runs the selected mode.
fn dispatch(args: Args, disk: &mut HostDisk) -> Result<ExitCode> {
    match args.repair_mode.clone() {
        Mode::Print => Ok(with_plan(args, |chosen| Ok(chosen.print()))),
        Mode::Copy(folder) => repair_copy(args, disk, &folder),
        Mode::InPlace(undo_path) => repair_in_place(args, disk, &undo_path),
        Mode::Revert(undo_path) => revert(&args, disk, &undo_path),
    }
}

/// Writes a repaired copy of the store into `folder`, which must be new or empty.
fn repair_copy(args: Args, disk: &mut HostDisk, folder: &Path) -> Result<ExitCode> {
    let destination = settings::nameable_path(folder)?;
    copy::ensure_empty(&destination)?;
    ensure_outside_stores(&all_store_paths(&args), &destination, "folder")?;
    let listing = list_before_analysis(&args)?;
    Ok(with_plan(args, |chosen| {
        chosen.copy(disk, &listing, &destination)
    }))
}

/// Repairs the store itself. With the undo file of an interrupted repair, this completes that
/// repair instead of choosing a plan.
fn repair_in_place(args: Args, disk: &mut HostDisk, undo_path: &Path) -> Result<ExitCode> {
    let root = root_on_disk(&args)?;
    ensure_outside_stores(&all_store_paths(&args), undo_path, "file")?;
    let earlier_undo = open_earlier_undo_file(undo_path)?;
    if let Some(undo) = &earlier_undo
        && !in_place::is_unrepaired(&root, undo)?
    {
        return complete(&args, disk, &root, undo);
    }
    let listing = list_before_analysis(&args)?;
    Ok(with_plan(args, |chosen| match &earlier_undo {
        Some(undo) => chosen.repeat(disk, undo),
        None => chosen.in_place(disk, &listing, undo_path),
    }))
}

/// Restores the store from an undo file.
fn revert(args: &Args, disk: &mut HostDisk, undo_path: &Path) -> Result<ExitCode> {
    let root = root_on_disk(args)?;
    let undo = UndoFile::open(undo_path)?;
    let promise = Promise::read(&undo)?;
    in_place::revert(disk, &root, &undo)?;
    Ok(Report::new(args, &promise).print_reverted())
}

/// Returns the paths of the store and of its replicas.
fn all_store_paths(args: &Args) -> Vec<PathBuf> {
    [args.paths.clone(), args.other_stores.concat()].concat()
}

/// Returns the folder that the paths in an undo file are relative to.
fn root_on_disk(args: &Args) -> Result<PathBuf> {
    for path in &args.paths {
        let shown = path.display();
        let meta = path
            .metadata()
            .map_err(|error| format!("{shown}: {error}"))?;
        if !meta.is_dir() {
            return Err(format!(
                "{shown} is not a folder, and an archive or a capsule cannot be changed in place; give the broker's own directory, or \
                 use --copy with an archive"
            )
            .into());
        }
    }
    Ok(disk::common_folder(&args.paths).map_err(|error| error.to_string())?)
}

/// Lists the input before the analysis reads it, so that any later change shows. An archive has no
/// listing.
fn list_before_analysis(args: &Args) -> Result<Listing> {
    if !args.paths.iter().all(|path| path.is_dir()) {
        return Ok(Listing::default());
    }
    let root = root_on_disk(args)?;
    let relative = |path: &PathBuf| {
        let absolute = disk::common_folder(std::slice::from_ref(path));
        RelativePath::below(&root, &absolute.map_err(|error| error.to_string())?)
    };
    let directories: Vec<_> = args.paths.iter().map(relative).collect::<Result<_>>()?;
    Listing::read(&root, &directories)
}

/// Opens the undo file of an earlier run of the same command, if there is one. No other file is
/// ever replaced.
fn open_earlier_undo_file(path: &Path) -> Result<Option<UndoFile>> {
    if !path.is_symlink() && !path.exists() {
        return Ok(None);
    }
    if !path.is_file() {
        return Err(format!(
            "{} is not a file; choose a new file for --undo",
            path.display()
        )
        .into());
    }
    let undo = UndoFile::open(path).map_err(|error| {
        format!("{error}, and will not be replaced; choose a new file for --undo")
    })?;
    Ok(Some(undo))
}

/// Completes the repair that an undo file describes, and verifies it.
fn complete(args: &Args, disk: &mut HostDisk, root: &Path, undo: &UndoFile) -> Result<ExitCode> {
    let promise = Promise::read(undo)?;
    if args
        .plan_number
        .is_some_and(|number| number != promise.number)
    {
        return Err(format!(
            "{} belongs to a repair with plan {}; undo that with --revert before you choose another plan",
            undo.path().display(),
            promise.number
        )
        .into());
    }
    in_place::complete(disk, root, undo)?;
    Ok(Report::new(args, &promise).verify_and_print(&Done::InPlace(undo)))
}

/// Analyses the store, and runs `action` on the chosen plan if that changes any file.
fn with_plan(mut args: Args, action: impl FnOnce(&Chosen<'_>) -> Result<ExitCode>) -> ExitCode {
    let analysis = match open_for_command(&mut args) {
        Ok(analysis) => analysis,
        Err(error) => return usage_error(&error),
    };
    run_after_startup(&args, &analysis, |args, analysis, _| {
        let run = || {
            let choice = Choice::select(args, analysis)?;
            let promise = Promise::of(analysis, &choice)?;
            if choice.plan.steps().all(|step| step.path().is_none()) {
                return Ok(Report::new(args, &promise).print_unchanged(&choice));
            }
            action(&Chosen {
                args,
                analysis,
                target: Target::locate(args, analysis, choice.plan)?,
                choice,
                promise,
            })
        };
        run().unwrap_or_else(|error| failure(&error))
    })
}

/// A plan that changes files, with everything that is needed to apply it.
struct Chosen<'a> {
    args: &'a Args,
    analysis: &'a Analysis,
    choice: Choice<'a>,
    promise: Promise,
    target: Target<'a>,
}

impl Chosen<'_> {
    fn plan(&self) -> &Plan {
        self.choice.plan
    }

    fn report(&self) -> Report<'_> {
        Report::new(self.args, &self.promise)
    }

    fn print(&self) -> ExitCode {
        self.report().print_changes(&self.choice, &self.target)
    }

    fn copy(
        &self,
        disk: &mut HostDisk,
        analysed: &Listing,
        destination: &Path,
    ) -> Result<ExitCode> {
        self.choice.ensure_settled()?;
        let original = self.target.original(analysed)?;
        let settings = settings::for_copy(self.analysis, self.plan(), &self.target, destination)?;
        with_copy_progress(|progress| {
            copy::write_repaired_copy(disk, &original, &self.target.steps, destination, progress)
        })?;
        if matches!(original, copy::Original::Archived(_)) {
            queue_note(
                "the copy of an archive belongs to you; give it to the broker's user with `chown -R`",
            );
        }
        Ok(self
            .report()
            .verify_and_print(&Done::Copy(destination, settings)))
    }

    fn in_place(&self, disk: &mut HostDisk, analysed: &Listing, undo: &Path) -> Result<ExitCode> {
        self.choice.ensure_settled()?;
        let location = self.target.location_on_disk()?;
        let discarded = with_read_progress(|progress| {
            self.analysis
                .with_plan(self.plan())?
                .discarded_log_ranges(progress)
        });
        let discarded = discarded.map_err(|error| error.to_string())?;
        // The analysis is not used while the locks are held, because it could close its own handle
        // of a lock file.
        let repair = Repair {
            location,
            analysed,
            steps: &self.target.steps,
            discarded: &self.target.in_original_files(self.plan(), discarded)?,
            plan: &self.promise.to_json()?,
        };
        let undo = repair.run(disk, undo)?;
        Ok(self.report().verify_and_print(&Done::InPlace(&undo)))
    }

    /// Applies a repair whose undo file exists, although the store is unchanged. The options may
    /// now lead to another plan.
    fn repeat(&self, disk: &mut HostDisk, undo: &UndoFile) -> Result<ExitCode> {
        self.choice.ensure_settled()?;
        if Promise::read(undo)?.steps != self.promise.steps {
            return Err(format!(
                "{} belongs to another repair, and will not be replaced; choose a new file for --undo",
                undo.path().display()
            )
            .into());
        }
        in_place::complete(disk, &self.target.location_on_disk()?.root, undo)?;
        Ok(self.report().verify_and_print(&Done::InPlace(undo)))
    }
}
