//! Chooses the folder that a command writes: that of this stop of the broker, or a new one.

use super::Folder;
use crate::args::CommonArgs;
use crate::clock::now_ms;
use crate::incident_place::{
    folders_in, is_incident_folder, is_volatile_for, read_record, state_of,
};
use crate::output_file::{ensure_outside_stores, first_new_part, folder_of};
use crate::undo_path::time_digits;
use std::fs;
use std::path::{Path, PathBuf};
use storescope_language::keys;
use storescope_model::facts;
use storescope_view::incident::{FOLDER_PREFIX, IncidentRecord};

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
            let Some(record) = read_record(&path)? else {
                continue;
            };
            let undo = undo_of(&path, &record);
            if undo.is_some() || record.states.contains(&state) {
                return Ok((Self { path, state }, undo));
            }
        }
        let path = match named {
            Some(named) if is_incident_folder(named) => {
                return refuse(keys::REPAIR_ERROR_INCIDENT_OTHER_STOP, named);
            }
            Some(named) if named.exists() && !is_empty_folder(named) => {
                return refuse(keys::REPAIR_ERROR_INCIDENT_NOT_EMPTY, named);
            }
            Some(named) => named.to_owned(),
            None if parent.is_none() && is_volatile_for(args) => {
                return refuse(keys::REPAIR_ERROR_INCIDENT_VOLATILE, Path::new("."));
            }
            None => new_name(parent.unwrap_or(Path::new(""))),
        };
        ensure_outside_stores(&args.local_paths(), first_new_part(&path), args.language)?;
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
