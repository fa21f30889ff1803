//! Writes output files safely: the content goes to a temporary file in the target folder, which
//! gets its name when it is complete.
//!
//! The target may not be a symbolic link, nor be reachable from the store by any path. A folder of
//! the store may link to another disk, and a file of the store may have a hard link elsewhere.

use super::settings_file::{has_settings_name, is_settings_file};
use super::unfinished_file::{TempPath, UnfinishedFile};
use std::fs;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use storescope_bytes::store::{StorePath, disk};
use storescope_engine::input;
use storescope_language::{Language, keys};
use storescope_model::facts;

pub const NULL_DEVICE: &str = "/dev/null";

/// What a command may replace, and who may read what it writes.
#[derive(Clone)]
pub struct OutputRules {
    /// The files that the command reads besides its stores.
    pub inputs: Vec<PathBuf>,
    /// True if a file with content must stay, because it may be the only record of a loss.
    pub keeps_content: bool,
    /// True unless the output is redacted. Only its owner can then read it.
    pub is_private: bool,
    pub language: Language,
}

impl OutputRules {
    /// Verifies that writing `path` changes no store, and replaces no file that must stay. Call
    /// this before the work that produces the content.
    pub fn admit(&self, stores: &[PathBuf], path: &Path) -> Result<OutputFile, String> {
        let shown = path.display().to_string();
        let refuse = |key| Err((self.language).plain(key, &facts! { path = shown.clone() }));
        let replaced = match fs::symlink_metadata(path) {
            Ok(there) if there.is_file() => Some(there),
            Ok(_) => return refuse(keys::OUTPUT_NOT_A_FILE),
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            Err(error) => return Err(format!("{shown}: {error}")),
        };
        let has_content = replaced.as_ref().is_some_and(|file| file.len() > 0);
        if replaced.is_some() && self.is_input(path) {
            return refuse(keys::OUTPUT_IS_INPUT);
        }
        ensure_outside_stores(stores, path, self.language)?;
        if has_content && is_undo_file(path) {
            return refuse(keys::OUTPUT_IS_UNDO_FILE);
        }
        if has_content && is_only_settings(path) {
            return refuse(keys::OUTPUT_IS_SETTINGS);
        }
        if has_content && self.keeps_content {
            return refuse(keys::OUTPUT_EXISTS);
        }
        Ok(OutputFile {
            path: path.to_owned(),
            folder: folder_of(path).to_owned(),
            replaced,
            keeps_content: self.keeps_content,
            is_private: self.is_private,
        })
    }

    /// The files are compared by identity, so that no link or other spelling hides an input.
    fn is_input(&self, path: &Path) -> bool {
        let mut files = self.inputs.iter().filter(|input| input.is_file());
        files.any(|input| disk::contains_path(input, path).unwrap_or(false))
    }
}

/// An output path that [`OutputRules::admit`] has verified.
#[derive(Clone, Default)]
pub struct OutputFile {
    path: PathBuf,
    folder: PathBuf,
    /// The regular file that exists at the path and will be replaced.
    replaced: Option<fs::Metadata>,
    keeps_content: bool,
    is_private: bool,
}

impl OutputFile {
    /// Returns the output that discards a command's printed result.
    pub fn null_device() -> Self {
        Self {
            path: NULL_DEVICE.into(),
            ..Self::default()
        }
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    pub fn is_null_device(&self) -> bool {
        self.path == Path::new(NULL_DEVICE)
    }

    /// Writes files that belong together. None gets its name before all are complete, because it
    /// would make the next run refuse.
    pub fn write_all<'f>(
        files: impl IntoIterator<Item = (&'f Self, &'f [u8])>,
    ) -> Result<(), String> {
        let mut finished = Vec::new();
        for (file, bytes) in files {
            let write = || {
                let mut temporary = file.create_temporary()?;
                temporary.write_all(bytes)?;
                temporary.finish(&file.folder)
            };
            finished.push((file, write().map_err(|error| file.describe(&error))?));
        }
        (finished.into_iter())
            .try_for_each(|(file, named)| file.rename(named).map_err(|error| file.describe(&error)))
    }

    /// Creates the temporary file. It is removed if it is dropped.
    pub fn create_temporary(&self) -> io::Result<UnfinishedFile> {
        if self.is_private {
            UnfinishedFile::create_private(&self.folder)
        } else {
            UnfinishedFile::create(&self.folder, self.replaced.as_ref())
        }
    }

    /// Syncs the temporary file and gives it the target path.
    pub fn persist(&self, file: UnfinishedFile) -> io::Result<()> {
        self.rename(file.finish(&self.folder)?)
    }

    fn rename(&self, named: TempPath) -> io::Result<()> {
        // Another run may have filled an empty file in the meantime.
        let is_filled =
            self.keeps_content && fs::metadata(&self.path).is_ok_and(|file| file.len() > 0);
        let renamed = if self.replaced.is_some() && !is_filled {
            named.persist(&self.path)
        } else {
            named.persist_noclobber(&self.path)
        };
        renamed.map_err(|error| error.error)?;
        // The next step may destroy what the file records, so its name must survive a power
        // failure. Some systems cannot open or sync a folder, and the file is complete anyway.
        let _ = fs::File::open(&self.folder).and_then(|folder| folder.sync_all());
        Ok(())
    }

    fn describe(&self, error: &io::Error) -> String {
        format!("{}: {error}", self.path.display())
    }
}

/// Returns true for a zip file whose first entry is that of an undo file, even if the rest is
/// damaged.
fn is_undo_file(path: &Path) -> bool {
    const FIRST_ENTRY: &[u8] = b"undo.json";
    /// The entry's name follows a header of this size.
    const NAME_OFFSET: usize = 30;
    let mut head = [0; NAME_OFFSET + FIRST_ENTRY.len()];
    let read = fs::File::open(path).and_then(|mut file| file.read_exact(&mut head));
    read.is_ok() && head.starts_with(b"PK\x03\x04") && head.ends_with(FIRST_ENTRY)
}

/// Like [`is_settings_file`], but false for a text that only quotes settings, as a repair script
/// does.
fn is_only_settings(path: &Path) -> bool {
    let is_setting = |line: &str| {
        let key = line.split_once(['=', ':']).map(|(key, _)| key.trim_end());
        let key = key.map(|key| key.trim_start_matches("export "));
        let is_key = |key: &str| !key.contains([' ', '"']);
        line.is_empty() || line.starts_with(['#', '!']) || key.is_some_and(is_key)
    };
    let has_only_settings = |bytes: Vec<u8>| {
        let text = String::from_utf8_lossy(&bytes).replace("\\\n", "");
        text.lines().map(str::trim).all(is_setting)
    };
    has_settings_name(path)
        || path.ends_with("meta.properties")
        || is_settings_file(path) && fs::read(path).is_ok_and(has_only_settings)
}

/// Returns the folder that holds `path`, which is `.` for a single name.
pub fn folder_of(path: &Path) -> &Path {
    let parent = path
        .parent()
        .filter(|parent| !parent.as_os_str().is_empty());
    parent.unwrap_or(Path::new("."))
}

/// Returns the topmost folder that writing `path` would create, or else `path`.
pub fn first_new_part(path: &Path) -> &Path {
    (path.ancestors().find(|above| folder_of(above).exists())).unwrap_or(path)
}

/// Names the files of a command that prints nothing else.
pub fn written_note<'p>(paths: impl IntoIterator<Item = &'p Path>, language: Language) -> String {
    let paths: Vec<_> = paths
        .into_iter()
        .map(|it| it.display().to_string())
        .collect();
    language.plain(keys::SCREEN_WROTE, &facts! { path = paths.join(", ") })
}

/// Fails if creating or writing `path` would change `stores` or any other store.
pub fn ensure_outside_stores(
    stores: &[PathBuf],
    path: &Path,
    language: Language,
) -> Result<(), String> {
    let refuse = |key, store: &Path| {
        let [path, store] = [path, store].map(|path| path.display().to_string());
        Err(language.plain(key, &facts! { path = path, store = store }))
    };
    let folder = folder_of(path);
    // A path that does not exist yet is judged by the folder in which it will be created.
    let existing_path = if path.exists() { path } else { folder };
    let stores_on_disk = stores
        .iter()
        .filter(|store| !super::paths::is_stream(store));
    for store in stores_on_disk {
        // The input may be only part of a store, and an unexpected file anywhere in the store can
        // stop the broker from starting.
        let root = find_ancestor(store, is_store).unwrap_or_else(|| store.clone());
        // An error of `contains_path` does not say which of its two paths is at fault.
        fs::metadata(&root).map_err(|error| format!("{}: {error}", root.display()))?;
        let is_inside = disk::contains_path(&root, existing_path)
            .map_err(|error| format!("{}: {error}", folder.display()))?;
        if is_inside {
            return refuse(keys::OUTPUT_IN_STORE, &root);
        }
    }
    let holds_store_files =
        |ancestor: &Path| is_store(ancestor) || is_log_or_queue_folder(ancestor);
    if let Some(other_store) = find_ancestor(folder, holds_store_files) {
        return refuse(keys::OUTPUT_IN_OTHER_STORE, &other_store);
    }
    Ok(())
}

/// Returns the nearest ancestor folder of `place` that satisfies `is_such`. Every path that leads
/// to `place` is considered.
fn find_ancestor(place: &Path, is_such: impl Fn(&Path) -> bool) -> Option<PathBuf> {
    let mut above = disk::folders_above(place).ok()?.into_iter();
    above.find(|folder| is_such(folder))
}

/// Every ancestor is tested, up to `/`, so this must not list `/proc` or each mounted disk. Only
/// partitions and DLedger nodes are recognised by their contents, and their names have a hyphen.
fn is_store(folder: &Path) -> bool {
    let outline = disk::list_two_levels_of_names(folder, |name| name.contains('-'));
    input::SUPPORTED.is_store(&outline, &StorePath::new(""))
}

/// Returns true if every entry of `folder` is named by a 20-digit offset, as in a RocketMQ commit
/// log or consume queue folder. Such a folder may be on a separate disk, outside its store.
fn is_log_or_queue_folder(folder: &Path) -> bool {
    let outline = disk::list_two_levels_of_names(folder, |_| false);
    let entries = outline.list(&StorePath::new("")).unwrap_or_default();
    let is_position = |name: &str| name.len() == 20 && name.bytes().all(|c| c.is_ascii_digit());
    !entries.is_empty() && entries.iter().all(|entry| is_position(&entry.name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_error_for_a_missing_store_names_the_store() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR"));
        let store = folder.join("absent");
        let expected_prefix = format!("{}: ", store.display());
        let output = folder.join("result.txt");
        let error = ensure_outside_stores(&[store], &output, Language::English).unwrap_err();
        assert!(error.starts_with(&expected_prefix), "{error}");
    }
}
