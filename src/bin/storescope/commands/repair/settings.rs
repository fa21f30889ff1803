//! The settings that point a broker at a repaired copy.

use super::Result;
use super::target::Target;
use crate::store_writer::Error;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use storescope_bytes::store::StorePath;
use storescope_engine::Analysis;
use storescope_language::keys;
use storescope_model::broker::repaired_copy::{PathEntry, PathSetting};
use storescope_model::result::plan::Plan;

/// The path settings for a copy.
#[derive(Default)]
pub struct PathSettings {
    /// The complete new values.
    pub values: Vec<(String, String)>,
    /// True if no settings file was read, so that a list may have more entries than the files
    /// suggest.
    pub is_inferred: bool,
    /// The changes to lists whose other entries are unknown.
    pub replacements: Vec<Replacement>,
}

/// One directory in a list setting, and its copy.
pub struct Replacement {
    pub setting: String,
    pub old: String,
    pub new: String,
}

/// Returns the absolute path of the copy. It fails if a settings file cannot name that path.
pub fn nameable_path(folder: &Path) -> Result<PathBuf> {
    let resolved = match folder.file_name().filter(|_| !folder.exists()) {
        Some(name) => {
            let parent = folder.parent().filter(|parent| *parent != Path::new(""));
            let parent = parent.unwrap_or(Path::new("."));
            absolute(parent).map(|parent| parent.join(name))
        }
        None => absolute(folder),
    };
    let path =
        resolved.map_err(|why| Error::caused(keys::REPAIR_ERROR_COPY_PARENT, folder, why))?;
    match path.to_str() {
        Some(text) if !text.contains(',') && !text.ends_with(' ') => Ok(path),
        _ => Err(Error::at(keys::REPAIR_ERROR_COPY_NAME, &path)),
    }
}

/// On Windows, a canonical path has a prefix that Java does not accept everywhere.
fn absolute(path: &Path) -> std::io::Result<PathBuf> {
    let canonical = path.canonicalize()?;
    if cfg!(windows) {
        return std::path::absolute(path);
    }
    Ok(canonical)
}

/// Returns the settings for a copy of all directories in `copy`.
pub fn for_copy(
    analysis: &Analysis,
    plan: &Plan,
    target: &Target<'_>,
    copy: &Path,
) -> Result<PathSettings> {
    // The layout of a plan without steps copies every directory.
    let all_directories = Plan {
        paths: plan.paths.clone(),
        ..Plan::default()
    };
    let host_folder = target.host_folder();
    let location = host_folder.as_deref().and_then(Path::to_str);
    let layout = analysis
        .copy_layout(&all_directories, location)
        .map_err(Error::other)?;
    let mut settings = PathSettings::default();
    for setting in layout.settings {
        match setting {
            PathSetting::Value {
                name,
                entries,
                is_inferred,
            } => {
                let paths = path_list(target, entries, copy)?;
                settings.values.push((name, paths));
                settings.is_inferred |= is_inferred;
            }
            PathSetting::ReplaceEntry { name, directory } => {
                let folder = &target.directories[directory].path;
                settings.replacements.push(Replacement {
                    setting: name,
                    old: original_path(analysis, target, directory),
                    new: folder.under(copy).display().to_string(),
                });
            }
        }
    }
    Ok(settings)
}

/// Returns the path of one of the original directories. A store in an archive has no path on this
/// host, so the store's name takes the place of its root.
fn original_path(analysis: &Analysis, target: &Target<'_>, directory: usize) -> String {
    let folder = &target.directories[directory].path;
    match target.location_on_disk() {
        Ok(location) => folder.under(&location.root).display().to_string(),
        Err(_not_on_disk) => format!("{}/{folder}", analysis.store().name()),
    }
}

/// Returns the comma-separated value of a path setting that points at the copy.
fn path_list(target: &Target<'_>, entries: Vec<PathEntry>, copy: &Path) -> Result<String> {
    let mut paths = Vec::new();
    for entry in entries {
        match entry {
            PathEntry::Kept(path) => paths.push(path),
            PathEntry::InCopy { directory, path } => {
                paths.extend(paths_in_copy(target, directory, &path, copy)?);
            }
        }
    }
    Ok(paths.join(","))
}

/// Returns the places of a path of the store in the copy. There are several for a commit log that
/// is spread over several folders.
fn paths_in_copy(
    target: &Target<'_>,
    directory: usize,
    path: &StorePath,
    copy: &Path,
) -> Result<Vec<String>> {
    let directory = &target.directories[directory];
    let own = directory.path.join(path.as_str())?;
    let mut folders = BTreeSet::new();
    if !path.as_str().is_empty() {
        let files = directory.files.files().map(|(file, _)| file);
        for file in files.filter(|file| file.parent() == *path) {
            let real = directory.displaced.get(file);
            folders.insert(real.map_or_else(|| own.clone(), |real| real.parent()));
        }
    }
    if folders.is_empty() {
        folders.insert(own);
    }
    let paths = folders
        .iter()
        .map(|folder| folder.under(copy).display().to_string());
    Ok(paths.collect())
}
