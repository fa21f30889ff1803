//! Writes output files safely: the content goes to a temporary file in the target folder, which
//! gets its name when it is complete.
//!
//! The target may not be a symbolic link, nor be reachable from the store by any path. A folder of
//! the store may link to another disk, and a file of the store may have a hard link elsewhere.

use super::unfinished_file::UnfinishedFile;
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use storescope::language::{Language, keys};
use storescope::store::{StorePath, disk};
use storescope::{facts, input};

pub const NULL_DEVICE: &str = "/dev/null";

/// An output path that has been verified to be outside the store.
#[derive(Clone)]
pub struct OutputFile {
    path: PathBuf,
    folder: PathBuf,
    /// The regular file that exists at the path and will be replaced.
    replaced: Option<fs::Metadata>,
}

impl OutputFile {
    /// Verifies that writing `path` cannot change `stores` or any other store. Call this before the
    /// work that produces the content.
    pub fn new_outside_stores(stores: &[PathBuf], path: &Path) -> Result<Self, String> {
        let shown = path.display();
        let replaced = match fs::symlink_metadata(path) {
            Ok(there) if there.is_file() => Some(there),
            Ok(_) => {
                return Err(format!(
                    "{shown} is a link, a folder, a pipe or a device, and will not be replaced; choose another file"
                ));
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            Err(error) => return Err(format!("{shown}: {error}")),
        };
        ensure_outside_stores(stores, path, Language::English)?;
        Ok(Self {
            path: path.to_owned(),
            folder: folder_of(path).to_owned(),
            replaced,
        })
    }

    /// Returns the output that discards a command's printed result.
    pub fn null_device() -> Self {
        Self {
            path: NULL_DEVICE.into(),
            folder: PathBuf::new(),
            replaced: None,
        }
    }

    pub fn is_null_device(&self) -> bool {
        self.path == Path::new(NULL_DEVICE)
    }

    /// Writes the complete content atomically.
    pub fn write(&self, bytes: &[u8]) -> Result<(), String> {
        let write = || {
            let mut file = self.create_temporary()?;
            file.write_all(bytes)?;
            self.persist(file)
        };
        write().map_err(|error| format!("{}: {error}", self.path.display()))
    }

    /// Creates the temporary file. It is removed if it is dropped.
    pub fn create_temporary(&self) -> io::Result<UnfinishedFile> {
        UnfinishedFile::create(&self.folder, self.replaced.as_ref())
    }

    /// Syncs the temporary file and gives it the target path.
    pub fn persist(&self, file: UnfinishedFile) -> io::Result<()> {
        let named = file.finish(&self.folder)?;
        let renamed = match self.replaced {
            Some(_) => named.persist(&self.path),
            None => named.persist_noclobber(&self.path),
        };
        renamed.map_err(|error| error.error)
    }
}

/// Returns the folder that holds `path`, which is `.` for a single name.
pub fn folder_of(path: &Path) -> &Path {
    let parent = path
        .parent()
        .filter(|parent| !parent.as_os_str().is_empty());
    parent.unwrap_or(Path::new("."))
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

fn is_store(folder: &Path) -> bool {
    input::SUPPORTED.is_store(&disk::list_two_levels_of_names(folder), &StorePath::new(""))
}

/// Returns true if every entry of `folder` is named by a 20-digit offset, as in a RocketMQ commit
/// log or consume queue folder. Such a folder may be on a separate disk, outside its store.
fn is_log_or_queue_folder(folder: &Path) -> bool {
    let outline = disk::list_two_levels_of_names(folder);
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
