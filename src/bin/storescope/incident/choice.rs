//! Chooses the folder that a command writes: that of this stop of the broker, or a new one.

use super::Folder;
use crate::args::CommonArgs;
use crate::clock::now_ms;
use crate::incident_place::{
    folders_in, is_incident_folder, is_same_file, is_volatile_for, read_record, state_of,
};
use crate::output_file::{ensure_outside_stores, first_new_part, folder_of};
use crate::undo_path::{first_free, time_digits};
use std::fs;
use std::path::{Path, PathBuf};
use storescope_language::{Language, keys};
use storescope_model::contents::replicas::ReplicaComparison;
use storescope_model::facts;
use storescope_view::incident::{FOLDER_PREFIX, line_digest};

impl Folder {
    /// Chooses the `named` folder, or else one in `parent`, by default the current directory. Also
    /// returns the undo file of the folder's repair, if that is unfinished.
    pub fn choose(
        args: &CommonArgs,
        named: Option<&Path>,
        parent: Option<&Path>,
    ) -> Result<(Self, Option<PathBuf>), String> {
        let (state, unfinished) = state_of(args)?;
        let marked = unfinished.as_deref().map(folder_of).map(Path::to_owned);
        let places = candidates(named, parent)
            .into_iter()
            .chain(marked.filter(|_| named.is_none()));
        for path in places {
            let Some(record) = read_record(&path)? else {
                continue;
            };
            let last = record
                .starts
                .last()
                .and_then(|start| start.undo_file.as_ref());
            let undo = last
                .map(|name| path.join(name))
                .filter(|undo| unfinished.iter().any(|it| is_same_file(it, undo)));
            if undo.is_some() || record.states.contains(&state) {
                return Ok((Self { path, state }, undo));
            }
        }
        if named.or(parent).is_none() && is_volatile_for(args) {
            return Err(volatile_place(args.language));
        }
        Ok((Self::new(args, named, parent, state)?, None))
    }

    /// Like [`Self::choose`], for nodes that are as `before` describes them.
    pub fn choose_for_nodes(
        args: &CommonArgs,
        named: Option<&Path>,
        before: &ReplicaComparison,
    ) -> Result<Self, String> {
        let state = line_digest(&serde_json::json!(before.logs).to_string());
        for path in candidates(named, None) {
            if read_record(&path)?.is_some_and(|record| record.states.contains(&state)) {
                return Ok(Self { path, state });
            }
        }
        Self::new(args, named, None, state)
    }

    /// Finds the folder of the repair of all nodes whose undo files are in the folder `undo`.
    pub fn of_undo_folder(named: Option<&Path>, undo: &Path) -> Result<Option<Self>, String> {
        for path in candidates(named, None) {
            let last = read_record(&path)?.and_then(|mut record| record.starts.pop()?.undo_folder);
            if last.is_some_and(|last| Path::new(&last) == undo) {
                return Ok(Some(Self::at(&path)));
            }
        }
        Ok(None)
    }

    fn new(
        args: &CommonArgs,
        named: Option<&Path>,
        parent: Option<&Path>,
        state: String,
    ) -> Result<Self, String> {
        let refuse = |key, path: &Path| {
            Err((args.language).plain(key, &facts! { path = path.display().to_string() }))
        };
        let path = match named {
            Some(named) if is_incident_folder(named) => {
                return refuse(keys::REPAIR_ERROR_INCIDENT_OTHER_STOP, named);
            }
            Some(named) if named.exists() && !is_empty_folder(named) => {
                return refuse(keys::REPAIR_ERROR_INCIDENT_NOT_EMPTY, named);
            }
            Some(named) => named.to_owned(),
            None => new_name(parent.unwrap_or(Path::new(""))),
        };
        ensure_outside_stores(&args.local_paths(), first_new_part(&path), args.language)?;
        Ok(Self { path, state })
    }

    /// Returns a path in the folder that no undo file has yet.
    pub fn new_undo_file(&self) -> PathBuf {
        first_free(&self.path.join("undo").to_string_lossy(), ".zip").into()
    }
}

/// Returns the error for a current directory that does not outlive the process or a reboot.
pub fn volatile_place(language: Language) -> String {
    language.plain(
        keys::REPAIR_ERROR_INCIDENT_VOLATILE,
        &facts! { path = ".".to_owned() },
    )
}

/// Returns the folders that a command may continue, the newest first.
fn candidates(named: Option<&Path>, parent: Option<&Path>) -> Vec<PathBuf> {
    named.map_or_else(
        || folders_in(parent.unwrap_or(Path::new(""))),
        |named| vec![named.to_owned()],
    )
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
