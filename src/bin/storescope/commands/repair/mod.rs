//! The `repair` command prints the changes of a plan, applies them to a copy or to the store
//! itself, or reverts them.
//!
//! This module chooses the plan and reports the result. [`crate::store_writer`] changes the files.

pub mod all_nodes;
mod choice;
mod failure;
mod interruption;
mod promise;
mod report;
mod result;
mod settings;
mod target;
pub mod unattended;
mod uncopied;

use super::recovery::run_after_startup;
use crate::args::Args;
use crate::exit::usage_error;
use crate::input::{OtherNodes, open_with_other_nodes};
use crate::output_file::ensure_outside_stores;
use crate::progress::{with_copy_progress, with_read_progress};
use crate::repair_mode::Mode;
use crate::store_writer::copy::{self, CopyProgress};
use crate::store_writer::in_place::{self, Pause, Repair};
use crate::store_writer::{self, Error, HostDisk, Listing, StoreLocation, UndoFile, shown};
use crate::terminal::{EXIT_FAILED, discard_notes_after, note_count, queue_note};
use choice::Choice;
use promise::Promise;
use report::Report;
use result::{Written, WrittenTo};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::rc::Rc;
use storescope::analysis::path_use;
use storescope::language::keys;
use storescope::{Analysis, facts};
use target::{Target, named_folders};

type Result<T> = store_writer::Result<T>;

/// How a run has ended.
enum Ending {
    /// The answer has been printed, with this status.
    Printed(ExitCode),
    /// The result has yet to be assessed and printed.
    Written(Box<Written>),
}

/// Runs the command in the mode that the options select.
pub fn run(args: Args) -> ExitCode {
    let mut disk = HostDisk::default();
    let notes_about_arguments = note_count();
    let status = match dispatch(&args, &mut disk) {
        Ok(Ending::Printed(status)) => status,
        Ok(Ending::Written(written)) => {
            discard_notes_after(notes_about_arguments);
            Report::new(&args, &written.promise).print_written(&written)
        }
        Err(error) => {
            if error.is_store_changed {
                discard_notes_after(notes_about_arguments);
            }
            failure::report(&args, error)
        }
    };
    disk.unset_attributes.sort();
    disk.unset_attributes.dedup();
    if let Some(first) = disk.unset_attributes.first()
        && status != ExitCode::from(EXIT_FAILED)
    {
        // The files of a copy have left their staging folder since.
        let first = first
            .ancestors()
            .find(|path| path.exists())
            .unwrap_or(first);
        let facts = facts! { path = shown(first), n = disk.unset_attributes.len() };
        queue_note(&args.language.plain(keys::REPAIR_UNSET_ATTRIBUTES, &facts));
    }
    status
}

/// Runs the selected mode.
fn dispatch(args: &Args, disk: &mut HostDisk) -> Result<Ending> {
    match &args.repair_mode {
        Mode::Print => with_plan(args, |chosen| chosen.print()),
        Mode::Copy(folder) => repair_copy(args, disk, folder),
        Mode::InPlace(undo_path) => repair_in_place(args, disk, undo_path),
        Mode::Revert { undo, is_forced } => revert(args, disk, undo, *is_forced),
    }
}

/// Writes a repaired copy of the store into `folder`, which must be new or empty.
fn repair_copy(args: &Args, disk: &mut HostDisk, folder: &Path) -> Result<Ending> {
    let destination = settings::nameable_path(folder)?;
    copy::ensure_empty(&destination)?;
    failure::expect_copy(args, &destination)?;
    ensure_outside_input(args, &destination)?;
    let listing = list_before_analysis(args)?;
    with_plan(args, |chosen| chosen.copy(disk, &listing, &destination))
}

/// Repairs the store itself. With the undo file of an interrupted repair, this completes that
/// repair instead of choosing a plan.
fn repair_in_place(args: &Args, disk: &mut HostDisk, undo_path: &Path) -> Result<Ending> {
    failure::expect_changes(args)?;
    named_folders(args)?;
    ensure_outside_input(args, undo_path)?;
    let Some(undo) = open_earlier_undo_file(undo_path)? else {
        let listing = list_before_analysis(args)?;
        return with_plan(args, |chosen| {
            let written = chosen.in_place(disk, &listing, undo_path, &mut |_, _| Ok(()));
            written.map(Ending::Written)
        });
    };
    let earlier = EarlierRepair::locate(args, undo)?;
    if in_place::is_unrepaired(&earlier.location, &earlier.undo)? {
        return with_plan(args, |chosen| chosen.repeat(disk, earlier));
    }
    let number = earlier.promise.number;
    if args.plan_number.is_some_and(|asked| asked != number) {
        let facts = facts! { path = shown(undo_path), n = number };
        return Err(Error::new(keys::REPAIR_ERROR_OTHER_PLAN, facts));
    }
    earlier.complete(args, disk).map(Ending::Written)
}

/// Restores the store from an undo file.
fn revert(args: &Args, disk: &mut HostDisk, undo_path: &Path, is_forced: bool) -> Result<Ending> {
    failure::expect_changes(args)?;
    let EarlierRepair {
        undo,
        promise,
        location,
    } = EarlierRepair::locate(args, UndoFile::open(undo_path)?)?;
    let links = in_place::links(&location, &undo)?;
    let other_change = if is_forced {
        in_place::force_revert(disk, &location, &undo)?
    } else {
        in_place::revert(disk, &location, &undo)?;
        None
    };
    unattended::remove_mark(disk, &location, undo_path)?;
    let status = Report::new(args, &promise).print_reverted(&links, other_change);
    Ok(Ending::Printed(status))
}

/// Fails if writing `path` would change the store, a replica or another store.
fn ensure_outside_input(args: &Args, path: &Path) -> Result<()> {
    let stores: Vec<PathBuf> = [args.paths.clone(), args.other_stores.concat()].concat();
    ensure_outside_stores(&stores, path, args.language).map_err(Error::other)
}

/// Lists the input before the analysis reads it, so that any later change shows. An archive has no
/// listing.
fn list_before_analysis(args: &Args) -> Result<Listing> {
    if !args.paths.iter().all(|path| path.is_dir()) {
        return Ok(Listing::default());
    }
    let (root, named) = named_folders(args)?;
    Listing::read(&root, &named)
}

/// Opens the undo file of an earlier run of the same command, if there is one. No other file is
/// ever replaced.
fn open_earlier_undo_file(path: &Path) -> Result<Option<UndoFile>> {
    if !path.is_symlink() && !path.exists() {
        return Ok(None);
    }
    let undo = if path.is_file() {
        UndoFile::open(path)
    } else {
        Err(Error::at(keys::REPAIR_ERROR_UNDO_NOT_A_FILE, path))
    };
    undo.map(Some)
        .map_err(|error| error.then_text(keys::REPAIR_ERROR_UNDO_KEPT))
}

/// The repair that an undo file describes, on the store that the arguments name.
struct EarlierRepair {
    undo: UndoFile,
    promise: Promise,
    location: StoreLocation,
}

impl EarlierRepair {
    fn locate(args: &Args, undo: UndoFile) -> Result<Self> {
        let (root, named) = named_folders(args)?;
        let promise = Promise::read(&undo)?;
        let location = undo.locate(root, named, Rc::new(path_use(promise.release.as_deref())));
        Ok(Self {
            undo,
            promise,
            location,
        })
    }

    fn complete(self, args: &Args, disk: &mut HostDisk) -> Result<Box<Written>> {
        let links = in_place::links(&self.location, &self.undo)?;
        in_place::complete(disk, &self.location, &self.undo)?;
        let place = WrittenTo::Store(Box::new(self.undo), links);
        Ok(written(args, place, self.promise))
    }
}

fn written(args: &Args, place: WrittenTo, promise: Promise) -> Box<Written> {
    Box::new(Written {
        place,
        promise,
        options: args.startup_options(),
        other_nodes: None,
    })
}

/// Analyses the store, and runs `action` on the chosen plan if that changes any file.
fn with_plan(typed: &Args, action: impl FnOnce(Chosen<'_>) -> Result<Ending>) -> Result<Ending> {
    let mut args = typed.clone();
    let (analysis, other_nodes) = match open_with_other_nodes(&mut args) {
        Ok(opened) => opened,
        Err(error) => return Ok(Ending::Printed(usage_error(&error))),
    };
    let run = || {
        let choice = Choice::select(&args, &analysis)?;
        let promise = Promise::of(&analysis, &choice)?;
        if choice.plan.steps().all(|step| step.path().is_none()) {
            let uncopied = uncopied::find(&args, &analysis, &other_nodes);
            let status = Report::new(&args, &promise).print_unchanged(&choice, uncopied);
            return Ok(Ending::Printed(status));
        }
        let release = promise.release.as_deref();
        action(Chosen {
            args: &args,
            analysis: &analysis,
            other_nodes: &other_nodes,
            target: Target::locate(&args, &analysis, choice.plan, release)?,
            choice,
            promise,
        })
    };
    let mut ending = None;
    let status = run_after_startup(&args, &analysis, |_, _, _| {
        ending = Some(run());
        ExitCode::SUCCESS
    });
    if let Some(Ok(Ending::Written(written))) = &mut ending {
        written.other_nodes = Some(other_nodes);
    }
    ending.unwrap_or(Ok(Ending::Printed(status)))
}

/// A plan that changes files, with everything that is needed to apply it.
struct Chosen<'a> {
    args: &'a Args,
    analysis: &'a Analysis,
    other_nodes: &'a OtherNodes,
    choice: Choice<'a>,
    promise: Promise,
    target: Target<'a>,
}

impl Chosen<'_> {
    fn print(&self) -> Result<Ending> {
        let links = self.target.links()?;
        let report = Report::new(self.args, &self.promise);
        let uncopied = if self.other_nodes.is_empty() {
            Ok(Vec::new())
        } else {
            let repaired = self.analysis.with_plan(self.choice.plan);
            uncopied::find(
                self.args,
                &repaired.map_err(Error::other)?,
                self.other_nodes,
            )
        };
        let status = report.print_changes(&self.choice, &self.target, &links, uncopied);
        Ok(Ending::Printed(status))
    }

    fn copy(mut self, disk: &mut HostDisk, analysed: &Listing, folder: &Path) -> Result<Ending> {
        self.choice.ensure_settled()?;
        let original = self.target.original(analysed)?;
        let settings = settings::for_copy(self.analysis, self.choice.plan, &self.target, folder)?;
        self.promise.count_intact_messages(self.analysis)?;
        with_copy_progress(|copied| {
            with_read_progress(|compared| {
                let progress = CopyProgress { copied, compared };
                copy::write_repaired_copy(disk, &original, &self.target.steps, folder, progress)
            })
        })?;
        let place = WrittenTo::Copy {
            folder: folder.to_owned(),
            settings,
            is_from_archive: matches!(original, copy::Original::Archived(..)),
        };
        Ok(Ending::Written(written(self.args, place, self.promise)))
    }

    fn in_place(
        mut self,
        disk: &mut HostDisk,
        analysed: &Listing,
        undo: &Path,
        pause: Pause<'_>,
    ) -> Result<Box<Written>> {
        self.choice.ensure_settled()?;
        let (location, plan) = (self.target.location_on_disk()?, self.choice.plan);
        self.promise.count_intact_messages(self.analysis)?;
        let discarded = with_read_progress(|progress| {
            self.analysis
                .with_plan(plan)?
                .discarded_log_ranges(progress)
        });
        // The analysis is not used while the locks are held, because it could close its own handle
        // of a lock file.
        let repair = Repair {
            location,
            analysed,
            steps: &self.target.steps,
            discarded: &self
                .target
                .in_original_files(plan, discarded.map_err(Error::other)?)?,
            plan: &self.promise.to_json()?,
        };
        let undo = repair.run_in_stages(disk, undo, pause)?;
        let links = in_place::links(location, &undo).map_err(Error::after_changes)?;
        let place = WrittenTo::Store(Box::new(undo), links);
        Ok(written(self.args, place, self.promise))
    }

    /// Applies a repair whose undo file exists, although the store is unchanged. The options may
    /// now lead to another plan.
    fn repeat(mut self, disk: &mut HostDisk, earlier: EarlierRepair) -> Result<Ending> {
        self.choice.ensure_settled()?;
        self.target.location_on_disk()?;
        if earlier.promise.steps != self.promise.steps {
            let error = Error::at(keys::REPAIR_ERROR_OTHER_REPAIR, earlier.undo.path());
            return Err(error.then_text(keys::REPAIR_ERROR_UNDO_KEPT));
        }
        self.promise.count_intact_messages(self.analysis)?;
        let promise = self.promise;
        EarlierRepair { promise, ..earlier }
            .complete(self.args, disk)
            .map(Ending::Written)
    }
}
