//! Ties a repair in place, and its revert, to the incident folder.

use super::Result;
use super::choice::{BEST_PLAN_NUMBER, Choice};
use super::in_place::SavedRepair;
use super::target::named_folders;
use crate::args::CommonArgs;
use crate::incident::{Closing, Draft, Folder, IntendedStart};
use crate::incident_place::{folders_in, is_incident_folder, is_same_file, read_record};
use crate::output_file::folder_of;
use crate::store_writer::Error;
use crate::terminal::queue_note;
use std::path::{Path, PathBuf};
use storescope_engine::Analysis;
use storescope_language::keys;
use storescope_view::incident::RecordedStart;

/// Returns the folder of a repair in place, and its undo file, which may have been `typed`.
pub fn locate(
    args: &CommonArgs,
    typed: Option<&Path>,
    named: Option<&Path>,
) -> Result<(Folder, PathBuf)> {
    named_folders(args)?;
    if let Some(undo) = typed {
        super::ensure_outside_input(args, undo)?;
    }
    // The undo file of an interrupted repair can be in the folder itself.
    let beside = typed.map(folder_of);
    let named = named.or(beside.filter(|folder| is_incident_folder(folder)));
    let (folder, unfinished) = Folder::choose(args, named, beside).map_err(Error::other)?;
    let undo = typed.map(Path::to_owned).or(unfinished);
    let undo = undo.unwrap_or_else(|| folder.new_undo_file());
    Ok((folder, undo))
}

/// Saves what stays lost under the chosen plan, in files that have no names yet.
pub fn draft(
    folder: &Folder,
    args: &CommonArgs,
    analysis: &Analysis,
    choice: &Choice<'_>,
    undo: Option<&Path>,
) -> Result<Draft> {
    let start = IntendedStart {
        plan: choice.plan,
        index: choice.number - BEST_PLAN_NUMBER,
        undo,
    };
    Draft::new(folder, args, analysis, &start).map_err(Error::other)
}

/// Writes the folder for a plan that changes no file, if something is lost.
pub fn save_unrepaired(
    folder: &Folder,
    args: &CommonArgs,
    analysis: &Analysis,
    choice: &Choice<'_>,
) -> Result<Option<Closing>> {
    let diagnosis = analysis.diagnosis(&mut drop).map_err(Error::other)?;
    let saves = (diagnosis.steps().iter()).any(|step| step.lists_losses() || step.exports_losses());
    if saves {
        draft(folder, args, analysis, choice, None)?
            .publish()
            .map_err(Error::other)?;
    }
    Ok(close(folder, args, |_| {}))
}

/// Completes the folder after the last repair in it.
pub fn close_repaired(folder: &Folder, args: &CommonArgs, is_verified: bool) -> Option<Closing> {
    close(folder, args, |starts| {
        let last = starts.iter_mut().rfind(|start| start.undo_file.is_some());
        if let Some(start) = last {
            (start.is_verified, start.is_reverted) = (is_verified, false);
        }
    })
}

/// The store is already changed, so a failure is only a note. A repair that an earlier release has
/// begun has no folder.
fn close(
    folder: &Folder,
    args: &CommonArgs,
    update: impl FnOnce(&mut [RecordedStart]),
) -> Option<Closing> {
    let closed = is_incident_folder(&folder.path)
        .then(|| folder.close(args, |record| update(&mut record.starts)))?;
    closed.inspect_err(|error| queue_note(error)).ok()
}

/// Returns the undo files that `path` stands for, in the order in which to revert them. Those of
/// repairs that are not in effect are left out, except the first.
pub fn undo_files(args: &CommonArgs, path: &Path) -> Result<Vec<PathBuf>> {
    if !is_incident_folder(path) {
        return Ok(vec![path.to_owned()]);
    }
    let record = read_record(path).map_err(Error::other)?;
    let starts = record.iter().flat_map(|record| &record.starts);
    let mut files: Vec<PathBuf> = Vec::new();
    for start in starts {
        let Some(undo) = start.undo_file.as_ref().map(|file| path.join(file)) else {
            continue;
        };
        let is_applied = || {
            Ok::<_, Error>(
                !start.is_reverted
                    && undo.exists()
                    && SavedRepair::open(args, &undo)?.has_begun()?,
            )
        };
        if files.is_empty() || is_applied()? {
            files.insert(0, undo);
        }
    }
    if files.is_empty() {
        return Err(Error::at(keys::REPAIR_ERROR_INCIDENT_NO_UNDO, path));
    }
    Ok(files)
}

/// A repair as its incident folder has recorded it.
pub struct RecordedRepair {
    folder: Folder,
    /// How the record names the undo file.
    undo_file: String,
}

impl RecordedRepair {
    /// Finds the folder of `repair`. `typed` is the value of `--revert`.
    pub fn find(typed: &Path, repair: &SavedRepair) -> Option<Self> {
        let beside = folder_of(repair.undo.path());
        let named = repair.promise.incident_folder.iter().map(PathBuf::from);
        let places = [typed, beside].map(Path::to_owned).into_iter().chain(named);
        places.chain(folders_in(beside)).find_map(|folder| {
            let starts = read_record(&folder).ok()??.starts;
            let mut files = starts.into_iter().filter_map(|start| start.undo_file);
            let is_this = |file: &String| is_same_file(&folder.join(file), repair.undo.path());
            Some(Self {
                undo_file: files.find(is_this)?,
                folder: Folder::at(&folder),
            })
        })
    }

    /// Call this before the first write, because a revert can be interrupted.
    pub fn prepare_revert(&self) -> Result<()> {
        self.folder.forget_saved().map_err(Error::other)
    }

    pub fn note_reverted(&self, args: &CommonArgs) {
        close(&self.folder, args, |starts| {
            for start in starts {
                start.is_reverted |= start.undo_file.as_ref() == Some(&self.undo_file);
            }
        });
    }
}
