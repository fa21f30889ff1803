//! The `repair` command prints the changes of a plan, applies them to a copy or to the store
//! itself, or reverts them.
//!
//! This module chooses the plan and reports the result. [`crate::store_writer`] changes the files.

pub mod all_nodes;
mod args;
mod choice;
mod failure;
mod in_place;
mod incident;
mod interruption;
mod promise;
mod report;
mod result;
mod settings;
mod target;
pub mod unattended;
mod uncopied;

use super::recovery::run_after_startup;
use crate::args::CommonArgs;
use crate::exit::usage_error;
use crate::incident::{Draft, Folder};
use crate::input::{OtherNodes, note_unfinished_repair, open_with_other_nodes};
use crate::marks::RepairKind;
use crate::output_file::{ensure_outside_stores, first_new_part};
use crate::progress::{with_copy_progress, with_read_progress};
use crate::store_writer::copy::{self, CopyProgress};
use crate::store_writer::transaction::{Locked, Verified};
use crate::store_writer::undo_fit::{Direction, links};
use crate::store_writer::{self, Error, HostDisk, Listing, mark, shown};
use crate::terminal::{EXIT_FAILED, discard_notes_after, note_count, queue_note};
use args::Mode;
use choice::Choice;
use in_place::{NewRepair, SavedRepair};
use incident::RecordedRepair;
use promise::Promise;
use report::Report;
use result::{RepairResult, WrittenTo};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use storescope_engine::Analysis;
use storescope_language::keys;
use storescope_model::facts;
use target::{Target, named_folders};

pub use args::RepairArgs;

type Result<T> = store_writer::Result<T>;

/// How a run has ended.
enum Ending {
    /// The answer has been printed, with this status.
    Printed(ExitCode),
    /// The result has yet to be assessed and printed.
    Written(Box<RepairResult>),
}

/// Runs the command in the mode that the options select. `plan` is the number of `--plan`, and
/// `named_folder` the value of `--incident`.
fn run(
    args: CommonArgs,
    mut mode: Mode,
    plan: Option<usize>,
    named_folder: Option<&Path>,
) -> ExitCode {
    let mut folder = None;
    if let Mode::InPlace(undo) = &mode {
        let typed = Some(undo.as_path()).filter(|path| !path.as_os_str().is_empty());
        match incident::locate(&args, typed, named_folder) {
            Ok((own, undo)) => (folder, mode) = (Some(own), Mode::InPlace(undo)),
            Err(error) => return failure::report(&args, &mode, error),
        }
    }
    let (mode, folder) = (&mode, folder.as_ref());
    let mut disk = HostDisk::default();
    let notes_about_arguments = note_count();
    let status = match dispatch(&args, mode, (plan, folder), &mut disk) {
        Ok(Ending::Printed(status)) => status,
        Ok(Ending::Written(written)) => {
            discard_notes_after(notes_about_arguments);
            let mut closing = None;
            let assessment = written.assess(&args, &mut disk, |is_verified| {
                closing = folder.and_then(|it| incident::close_repaired(it, &args, is_verified));
            });
            (Report::new(&args, &written.promise).with_closing(closing))
                .print_written(&written, assessment)
        }
        Err(error) => {
            if error.is_store_changed {
                discard_notes_after(notes_about_arguments);
            }
            failure::report(&args, mode, error)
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
fn dispatch(
    args: &CommonArgs,
    mode: &Mode,
    (plan, folder): (Option<usize>, Option<&Folder>),
    disk: &mut HostDisk,
) -> Result<Ending> {
    if matches!(mode, Mode::InPlace(_) | Mode::Revert { .. }) {
        failure::expect_changes(args, mode)?;
    }
    match mode {
        Mode::Print => with_plan(args, (plan, None), false, |chosen| chosen.print()),
        Mode::Copy(folder) => repair_copy(args, disk, folder, plan),
        Mode::InPlace(undo_path) => repair_in_place(args, disk, undo_path, (plan, folder)),
        Mode::Revert { undo, is_forced } => revert(args, disk, undo, *is_forced),
    }
}

/// Writes a repaired copy of the store into `folder`, which must be new or empty.
fn repair_copy(
    args: &CommonArgs,
    disk: &mut HostDisk,
    folder: &Path,
    plan: Option<usize>,
) -> Result<Ending> {
    let destination = settings::nameable_path(folder)?;
    copy::ensure_empty(&destination)?;
    failure::expect_copy(args, &destination)?;
    ensure_outside_input(args, &destination)?;
    let listing = list_before_analysis(args)?;
    with_plan(args, (plan, None), true, |chosen| {
        chosen.copy(disk, &listing, &destination)
    })
}

/// Repairs the store itself. With the undo file of an interrupted repair, this completes that
/// repair instead of choosing a plan.
fn repair_in_place(
    args: &CommonArgs,
    disk: &mut HostDisk,
    undo_path: &Path,
    (plan, folder): (Option<usize>, Option<&Folder>),
) -> Result<Ending> {
    let Some(earlier) = SavedRepair::of_earlier_run(args, undo_path)? else {
        let listing = list_before_analysis(args)?;
        return with_plan(args, (plan, folder), true, |mut chosen| {
            let (draft, locked) = chosen.lock(disk, &listing, undo_path)?;
            write_in_place(chosen.args, publish(draft, locked)?, chosen.promise)
        });
    };
    // Only a comparison with the other nodes can verify their repair.
    if earlier.promise.all_nodes.is_some() {
        return Err(Error::at(keys::REPAIR_ERROR_OF_ALL_NODES, undo_path));
    }
    if !earlier.has_begun()? {
        return with_plan(args, (plan, folder), true, |chosen| {
            chosen.repeat(disk, &earlier)
        });
    }
    let number = earlier.promise.number;
    if plan.is_some_and(|asked| asked != number) {
        let facts = facts! { path = shown(undo_path), n = number };
        return Err(Error::new(keys::REPAIR_ERROR_OTHER_PLAN, facts));
    }
    let locked = earlier.lock(disk, Direction::Complete)?;
    write_in_place(args, locked, earlier.promise)
}

/// Gives the incident folder its files, now that the repair is certain to begin.
fn publish(draft: Option<Draft>, locked: Locked<'_>) -> Result<Locked<'_>> {
    draft.map_or(Ok(()), Draft::publish).map_err(Error::other)?;
    Ok(locked)
}

fn write_in_place(args: &CommonArgs, locked: Locked<'_>, promise: Promise) -> Result<Ending> {
    let written = locked.write(RepairKind::InPlace)?;
    let links = links(&written.location, &written.undo).map_err(Error::after_changes)?;
    let place = WrittenTo::Store(Box::new(written), links);
    Ok(Ending::Written(Box::new(RepairResult::new(
        args, place, promise,
    ))))
}

/// Restores the store from an undo file, or from those of an incident folder.
fn revert(args: &CommonArgs, disk: &mut HostDisk, path: &Path, is_forced: bool) -> Result<Ending> {
    let mut last = None;
    for undo_path in incident::undo_files(args, path)? {
        let mut revert_one = || {
            let earlier = SavedRepair::open(args, &undo_path)?;
            let links = links(&earlier.location, &earlier.undo)?;
            let locked = earlier.lock(disk, Direction::Revert { is_forced })?;
            let recorded = RecordedRepair::find(path, &earlier);
            recorded
                .iter()
                .try_for_each(RecordedRepair::prepare_revert)?;
            let written = locked.write(RepairKind::InPlace)?;
            commit(disk, &earlier, written.verify(Ok(()))?, None)?;
            recorded.inspect(|it| it.note_reverted(args));
            Ok::<_, Error>((earlier.promise, links, written.other_change))
        };
        let reverted = revert_one();
        last = Some(match last {
            Some(_) => reverted.map_err(Error::after_changes)?,
            None => reverted?,
        });
    }
    let (promise, links, other_change) =
        last.ok_or_else(|| Error::at(keys::REPAIR_ERROR_INCIDENT_NO_UNDO, path))?;
    Ok(Ending::Printed(
        Report::new(args, &promise).print_reverted(&links, other_change),
    ))
}

/// Ends the transaction of a saved repair, or of its revert. After one of all nodes, `equal` is the
/// fingerprint of the files if they now equal the other nodes' logs.
fn commit(
    disk: &mut HostDisk,
    saved: &SavedRepair,
    verified: Verified,
    equal: Option<&str>,
) -> Result<()> {
    if saved.promise.all_nodes.is_some() {
        mark::set_equal(disk, &saved.location, equal).map_err(Error::after_changes)?;
    }
    verified.commit(disk)
}

/// Fails if writing `path` would change the store, a replica or another store.
fn ensure_outside_input(args: &CommonArgs, path: &Path) -> Result<()> {
    let stores: Vec<PathBuf> = [args.paths.clone(), args.other_stores.concat()].concat();
    ensure_outside_stores(&stores, path, args.language).map_err(Error::other)
}

/// Like [`ensure_outside_input`], for a file whose folders may have to be created.
fn ensure_new_path_outside_input(args: &CommonArgs, path: &Path) -> Result<()> {
    ensure_outside_input(args, first_new_part(path))
}

/// Lists the input before the analysis reads it, so that any later change shows. An archive has no
/// listing.
fn list_before_analysis(args: &CommonArgs) -> Result<Listing> {
    if !args.paths.iter().all(|path| path.is_dir()) {
        return Ok(Listing::default());
    }
    let (root, named) = named_folders(args)?;
    Listing::read(&root, &named)
}

/// Analyses the store, and runs `action` on the chosen plan if that changes any file.
fn with_plan(
    typed: &CommonArgs,
    (plan, folder): (Option<usize>, Option<&Folder>),
    will_write: bool,
    action: impl FnOnce(Chosen<'_>) -> Result<Ending>,
) -> Result<Ending> {
    let mut args = typed.clone();
    let (analysis, other_nodes) = match open_with_other_nodes(&mut args) {
        Ok(opened) => opened,
        Err(error) => return Ok(Ending::Printed(usage_error(&error))),
    };
    if will_write {
        in_place::ensure_no_other_repair(&analysis, None)?;
        in_place::ensure_finished(&other_nodes)?;
    } else {
        note_unfinished_repair(&args, &analysis);
    }
    let run = || {
        let choice = Choice::select(&args, &analysis, plan)?;
        let promise = Promise::of(&analysis, &choice)?;
        if choice.plan.steps().all(|step| step.path().is_none()) {
            let uncopied = uncopied::find(&args, &analysis, &other_nodes);
            let closing = match folder {
                Some(folder) => incident::save_unrepaired(folder, &args, &analysis, &choice)?,
                None => None,
            };
            let report = Report::new(&args, &promise).with_closing(closing);
            return Ok(Ending::Printed(report.print_unchanged(&choice, uncopied)));
        }
        let release = promise.release.as_deref();
        action(Chosen {
            args: &args,
            analysis: &analysis,
            other_nodes: &other_nodes,
            target: Target::locate(&args, &analysis, choice.plan, release)?,
            choice,
            promise,
            folder,
        })
    };
    let mut ending = None;
    let status = run_after_startup(&args, &analysis, |_| {
        ending = Some(run());
        ExitCode::SUCCESS
    });
    if let Some(Ok(Ending::Written(written))) = &mut ending {
        written.other_nodes = Some(other_nodes);
        if matches!(written.place, WrittenTo::Store(..)) {
            written.unedited = analysis.files_unedited_by(&written.promise.steps);
        }
    }
    ending.unwrap_or(Ok(Ending::Printed(status)))
}

/// A plan that changes files, with everything that is needed to apply it.
struct Chosen<'a> {
    args: &'a CommonArgs,
    analysis: &'a Analysis,
    other_nodes: &'a OtherNodes,
    choice: Choice<'a>,
    promise: Promise,
    target: Target<'a>,
    /// Where a repair in place first saves what stays lost.
    folder: Option<&'a Folder>,
}

impl Chosen<'_> {
    fn print(&self) -> Result<Ending> {
        let links = self.target.links()?;
        let report = Report::new(self.args, &self.promise);
        let uncopied = if self.other_nodes.is_empty() {
            Ok(uncopied::Remaining::default())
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
        let result = RepairResult::new(self.args, place, self.promise);
        Ok(Ending::Written(Box::new(result)))
    }

    /// Begins the transaction. The caller must [`publish`] the draft before it writes.
    fn lock<'d>(
        &mut self,
        disk: &'d mut HostDisk,
        analysed: &Listing,
        undo: &Path,
    ) -> Result<(Option<Draft>, Locked<'d>)> {
        self.complete_promise()?;
        let folder = self.folder.map(|it| std::path::absolute(&it.path));
        let folder = folder.transpose().map_err(Error::other)?;
        self.promise.incident_folder = folder.map(|path| path.to_string_lossy().into_owned());
        let draft = self.draft_of_folder(undo)?;
        let repair = NewRepair {
            target: &self.target,
            plan: self.choice.plan,
            result: &self
                .analysis
                .with_plan(self.choice.plan)
                .map_err(Error::other)?,
            promise: &self.promise,
            analysed,
        };
        Ok((draft, repair.lock(disk, undo)?))
    }

    fn draft_of_folder(&self, undo: &Path) -> Result<Option<Draft>> {
        let draft =
            |folder| incident::draft(folder, self.args, self.analysis, &self.choice, Some(undo));
        self.folder.map(draft).transpose()
    }

    /// Applies a repair whose undo file exists, although the store is unchanged. The options may
    /// now lead to another plan.
    fn repeat(mut self, disk: &mut HostDisk, earlier: &SavedRepair) -> Result<Ending> {
        self.complete_promise()?;
        if earlier.promise.steps != self.promise.steps {
            let error = Error::at(keys::REPAIR_ERROR_OTHER_REPAIR, earlier.undo.path());
            return Err(error.then_text(keys::REPAIR_ERROR_UNDO_KEPT));
        }
        let draft = self.draft_of_folder(earlier.undo.path())?;
        let locked = publish(draft, earlier.lock(disk, Direction::Complete)?)?;
        write_in_place(self.args, locked, self.promise)
    }

    /// Counts the intact messages, unless the plan cannot be applied in place.
    fn complete_promise(&mut self) -> Result<()> {
        self.choice.ensure_settled()?;
        self.target.location_on_disk()?;
        self.promise.count_intact_messages(self.analysis)
    }
}
