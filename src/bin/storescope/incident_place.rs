//! Finds the incident folder of this stop of the broker, and judges the places for a new one.

use crate::args::CommonArgs;
use crate::marks::{Mark, fingerprint};
use crate::undo_path::unused;
use std::path::{Path, PathBuf};
use std::{fs, io};
use storescope_engine::Analysis;
use storescope_view::incident::{FOLDER_PREFIX, IncidentRecord, JOURNAL, RECORD, RESEND};
use storescope_view::summary::{IncidentPlace, Invocation};

/// The name that the printed commands give a folder.
const PRINTED_NAME: &str = "incident";
/// Stands for a mounted volume in the printed commands.
const VOLUME: &str = "VOLUME";

pub fn is_incident_folder(path: &Path) -> bool {
    path.join(RECORD).is_file()
}

pub fn is_same_file(one: &Path, other: &Path) -> bool {
    matches!((one.canonicalize(), other.canonicalize()), (Ok(one), Ok(other)) if one == other)
}

/// Returns the store's fingerprint, and the undo file of its unfinished repair.
pub fn state_of(args: &CommonArgs) -> Result<(String, Option<PathBuf>), String> {
    let files = Analysis::list_files(&args.paths, &mut drop).map_err(|error| error.to_string())?;
    Ok((
        fingerprint(&files),
        Mark::of_store(&files).and_then(|mark| mark.undo_file),
    ))
}

/// Returns `None` if `folder` has no record.
pub fn read_record(folder: &Path) -> Result<Option<IncidentRecord>, String> {
    let path = folder.join(RECORD);
    let parsed = match fs::read(&path) {
        Err(error)
            if matches!(
                error.kind(),
                io::ErrorKind::NotFound | io::ErrorKind::NotADirectory
            ) =>
        {
            return Ok(None);
        }
        read => read
            .map_err(|error| error.to_string())
            .and_then(|json| IncidentRecord::parse(&json)),
    };
    parsed
        .map(Some)
        .map_err(|error| format!("{}: {error}", path.display()))
}

/// Returns where the commands that `recover` prints put the folder. `outside` leads from the
/// current directory to the nearest one outside the store.
pub fn place_for_steps(args: &CommonArgs, outside: &str) -> IncidentPlace {
    let folders = folders_in(Path::new(outside));
    // If the store cannot be listed again, the printed command says so.
    let state = (!folders.is_empty()).then(|| state_of(args).ok()).flatten();
    let has_this_stop = |folder: &&PathBuf| {
        let record = read_record(folder).ok().flatten();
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
    let folder = if is_volatile {
        format!("{VOLUME}/{PRINTED_NAME}")
    } else {
        unused(args, &args.local_paths(), PRINTED_NAME, "")
    };
    IncidentPlace {
        has_default: outside.is_empty() && !is_volatile,
        exists: false,
        ..existing(folder.as_ref())
    }
}

/// Returns the restarts to which the groups were moved back after earlier stops. The resend follows
/// that step, so it counts as done once the folder has a journal, or if it has nothing to send.
pub fn replayed_restarts(invocation: &Invocation) -> Vec<i64> {
    let own = invocation.incident.as_ref().map(|it| Path::new(&it.folder));
    let folders = folders_in(Path::new(invocation.output_folder())).into_iter();
    let replayed = |folder: PathBuf| {
        let record = read_record(&folder).ok()??;
        let is_done = folder.join(JOURNAL).exists() || record.total(|it| it.exported.pending) == 0;
        record.replayed_restart.filter(|_| is_done)
    };
    let others = folders.filter(|folder| own.is_some_and(|own| own != folder));
    others.filter_map(replayed).collect()
}

pub fn existing(folder: &Path) -> IncidentPlace {
    let folder = folder.to_string_lossy().into_owned();
    IncidentPlace {
        export: format!("{folder}/{RESEND}"),
        folder,
        has_default: false,
        exists: true,
    }
}

/// Returns the incident folders in `parent` that have one of our own names, the newest first.
pub fn folders_in(parent: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(Path::new(".").join(parent))
        .into_iter()
        .flatten()
        .flatten();
    let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
    let own =
        names.filter(|name| name.starts_with(FOLDER_PREFIX) || name.starts_with(PRINTED_NAME));
    let parent = parent.strip_prefix(".").unwrap_or(parent);
    let mut folders: Vec<_> = own.map(|name| parent.join(name)).collect();
    folders.retain(|folder| matches!(read_record(folder), Ok(Some(_))));
    folders.sort_by(|one, other| other.cmp(one));
    folders
}

/// Returns true if the store would outlive the current directory.
pub fn is_volatile_for(args: &CommonArgs) -> bool {
    is_volatile(Path::new(".")) && !args.paths.iter().all(|store| is_volatile(store))
}

/// Returns true for tmpfs, ramfs, and the overlay that is a container's own file system.
#[cfg(target_os = "linux")]
pub fn is_volatile(folder: &Path) -> bool {
    const TYPES: [u32; 3] = [0x0102_1994, 0x8584_58f6, 0x794c_7630];
    rustix::fs::statfs(folder).is_ok_and(|disk| TYPES.contains(&(disk.f_type as u32)))
}

#[cfg(not(target_os = "linux"))]
pub fn is_volatile(_: &Path) -> bool {
    false
}
