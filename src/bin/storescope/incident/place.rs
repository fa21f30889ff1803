//! Finds the incident folder of this stop of the broker, or a safe place for a new one.

use super::Folder;
use crate::args::CommonArgs;
use crate::clock::now_ms;
use crate::input::list_files;
use crate::marks::{Mark, fingerprint};
use crate::output_file::{ensure_outside_stores, folder_of};
use crate::undo_path::{time_digits, unused};
use std::fs;
use std::path::{Path, PathBuf};
use storescope_language::keys;
use storescope_model::facts;
use storescope_view::incident::{FOLDER_PREFIX, IncidentRecord, RECORD};
use storescope_view::summary::IncidentPlace;

/// The name that the printed commands give a folder.
const PRINTED_NAME: &str = "incident";
/// Stands for a mounted volume in the printed commands.
const VOLUME: &str = "VOLUME";

pub fn is_incident_folder(path: &Path) -> bool {
    path.join(RECORD).is_file()
}

/// Returns the store's fingerprint, and the undo file of its unfinished repair.
pub(super) fn state_of(args: &CommonArgs) -> Result<(String, Option<PathBuf>), String> {
    let files = list_files(&args.paths)?;
    Ok((
        fingerprint(&files),
        Mark::of_store(&files).and_then(|mark| mark.undo_file),
    ))
}

impl Folder {
    /// Chooses the `named` folder, or else one in `parent`, by default the current directory. Also
    /// returns the undo file of the folder's repair, if that is unfinished.
    pub fn choose(
        args: &CommonArgs,
        named: Option<&Path>,
        parent: Option<&Path>,
    ) -> Result<(Self, Option<PathBuf>), String> {
        let (state, unfinished) = state_of(args)?;
        let refuse = |key, path: &Path| {
            Err((args.language).plain(key, &facts! { path = path.display().to_string() }))
        };
        let undo_of = |folder: &Path, record: &IncidentRecord| {
            let undo = folder.join(record.starts.last()?.undo_file.as_ref()?);
            (undo.canonicalize().ok()? == unfinished.as_ref()?.canonicalize().ok()?).then_some(undo)
        };
        let marked = unfinished.as_deref().map(folder_of);
        let candidates = match named {
            Some(named) => vec![named.to_owned()],
            None => [
                folders_in(parent.unwrap_or(Path::new(""))),
                Vec::from_iter(marked.map(Path::to_owned)),
            ]
            .concat(),
        };
        for path in candidates {
            let Some(record) = Self::at(&path).record()? else {
                continue;
            };
            let undo = undo_of(&path, &record);
            if undo.is_some() || record.states.contains(&state) {
                return Ok((Self { path, state }, undo));
            }
        }
        let path = match named {
            Some(named) if is_incident_folder(named) => {
                return refuse(keys::CLOSING_ERROR_OTHER_STOP, named);
            }
            Some(named) if named.exists() && !is_empty_folder(named) => {
                return refuse(keys::CLOSING_ERROR_NOT_EMPTY, named);
            }
            Some(named) => named.to_owned(),
            None if parent.is_none() && is_volatile_for(args) => {
                return refuse(keys::CLOSING_ERROR_VOLATILE, Path::new("."));
            }
            None => new_name(parent.unwrap_or(Path::new(""))),
        };
        let first_new = path.ancestors().find(|above| folder_of(above).exists());
        ensure_outside_stores(
            &args.local_paths(),
            first_new.unwrap_or(&path),
            args.language,
        )?;
        Ok((Self { path, state }, None))
    }

    /// Returns a path in the folder that no undo file has yet.
    pub fn new_undo_file(&self) -> PathBuf {
        let later = (2..u32::MAX).map(|number| format!("undo-{number}.zip"));
        let mut paths = ["undo.zip".to_owned()]
            .into_iter()
            .chain(later)
            .map(|it| self.path.join(it));
        paths.find(|path| !path.exists()).unwrap_or_default()
    }
}

/// Returns where the commands that `recover` prints put the folder. `outside` leads from the
/// current directory to the nearest one outside the store.
pub fn place_for_steps(args: &CommonArgs, outside: &str) -> IncidentPlace {
    let folders = folders_in(Path::new(outside));
    // If the store cannot be listed again, the printed command says so.
    let state = (!folders.is_empty()).then(|| state_of(args).ok()).flatten();
    let has_this_stop = |folder: &&PathBuf| {
        let record = Folder::at(folder).record().ok().flatten();
        (record.zip(state.as_ref()))
            .is_some_and(|(record, (state, _))| record.states.contains(state))
    };
    if let Some(folder) = folders.iter().find(has_this_stop) {
        return IncidentPlace {
            has_default: outside.is_empty(),
            ..existing(folder)
        };
    }
    let is_volatile = is_volatile_for(args);
    IncidentPlace {
        folder: if is_volatile {
            format!("{VOLUME}/{PRINTED_NAME}")
        } else {
            unused(args, &args.local_paths(), PRINTED_NAME, "")
        },
        has_default: outside.is_empty() && !is_volatile,
        exists: false,
    }
}

pub(super) fn existing(folder: &Path) -> IncidentPlace {
    IncidentPlace {
        folder: folder.to_string_lossy().into_owned(),
        has_default: false,
        exists: true,
    }
}

/// Returns the incident folders in `parent` that have one of our own names, the newest first.
fn folders_in(parent: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(Path::new(".").join(parent))
        .into_iter()
        .flatten()
        .flatten();
    let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
    let own =
        names.filter(|name| name.starts_with(FOLDER_PREFIX) || name.starts_with(PRINTED_NAME));
    let parent = parent.strip_prefix(".").unwrap_or(parent);
    let mut folders: Vec<_> = own.map(|name| parent.join(name)).collect();
    folders.retain(|folder| matches!(Folder::at(folder).record(), Ok(Some(_))));
    folders.sort_by(|one, other| other.cmp(one));
    folders
}

fn new_name(parent: &Path) -> PathBuf {
    let parent = parent.strip_prefix(".").unwrap_or(parent);
    // The clock may repeat itself after a power cut.
    let times = (now_ms().unwrap_or(0)..i64::MAX).step_by(1000);
    let mut paths = times.map(|time| parent.join(format!("{FOLDER_PREFIX}{}", time_digits(time))));
    paths.find(|path| !path.exists()).unwrap_or_default()
}

/// A new volume has `lost+found`.
fn is_empty_folder(path: &Path) -> bool {
    fs::read_dir(path).is_ok_and(|mut entries| {
        entries.all(|it| it.is_ok_and(|it| it.file_name() == "lost+found"))
    })
}

/// Returns true if the store would outlive the current directory.
fn is_volatile_for(args: &CommonArgs) -> bool {
    is_volatile(Path::new(".")) && !args.paths.iter().all(|store| is_volatile(store))
}

/// Returns true for tmpfs, ramfs, and the overlay that is a container's own file system.
#[cfg(target_os = "linux")]
fn is_volatile(folder: &Path) -> bool {
    const TYPES: [u32; 3] = [0x0102_1994, 0x8584_58f6, 0x794c_7630];
    rustix::fs::statfs(folder).is_ok_and(|disk| TYPES.contains(&(disk.f_type as u32)))
}

#[cfg(not(target_os = "linux"))]
fn is_volatile(_: &Path) -> bool {
    false
}
