//! Lists several directories as one input, and looks at the folders above them.

use super::{
    FileHandleCache, disk_usage, escape_name, list_tree, list_two_levels_of_names, open_file,
    record_unlisted, to_store_path,
};
use crate::store::surroundings::{FolderAbove, Surroundings};
use crate::store::{NearbyFiles, Store, StorePath};
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;
use std::{fs, io};

/// How many folders above a directory are looked at.
const MAX_LEVELS: usize = 3;
/// A folder with more entries than this is not one broker's own.
const MAX_OWN_ENTRIES: usize = 64;
/// The listing of a folder above the input stops after this many entries, so that a huge one costs
/// little.
const MAX_LISTED_ENTRIES: usize = 4096;

/// Returns the deepest folder that holds all `directories`. The paths in the result of
/// [`open_directories`] are relative to it.
pub fn common_folder(directories: &[PathBuf]) -> io::Result<PathBuf> {
    let directories = absolute_paths(directories)?;
    let holds_all = |folder: &&Path| directories.iter().all(|path| path.starts_with(folder));
    let common = directories
        .first()
        .and_then(|first| first.ancestors().find(holds_all));
    let common = common.ok_or_else(|| io::Error::other("the paths have no folder in common"));
    common.map(Path::to_owned)
}

/// Lists the files of `directories` as [`super::open`] would list their [`common_folder`] if it
/// held nothing else. It also notes the `nearby` files in the folders above them. `listed` receives
/// the number of files found so far.
pub fn open_directories(
    directories: &[PathBuf],
    nearby: NearbyFiles,
    listed: &mut dyn FnMut(usize),
) -> io::Result<Store> {
    let root = common_folder(directories)?;
    let name = root.canonicalize()?.file_name().map(escape_name);
    let mut store = Store::new(name.as_deref().unwrap_or("directories"));
    let directories = absolute_paths(directories)?;
    let handles = Arc::default();
    for directory in &directories {
        list_tree(&mut store, &root, directory, &handles, listed).map_err(|error| {
            io::Error::new(error.kind(), format!("{}: {error}", directory.display()))
        })?;
    }
    // The broker is in trouble as soon as one of its disks is full.
    let disks = directories
        .iter()
        .filter_map(|path| Some((disk_usage(path)?, path)));
    if let Some((disk, path)) = disks.max_by_key(|(disk, _)| disk.percent()) {
        store.set_disk_usage(Some(disk));
        let fullest = mount_point(path)?;
        for directory in &directories {
            if mount_point(directory)? != fullest {
                store.on_other_disks.push(to_store_path(&root, directory));
            }
        }
        store.mount_point = Some(fullest.to_string_lossy().into_owned());
    }
    store.surroundings = Rc::new(Surroundings {
        root: root.to_string_lossy().into_owned(),
        folders: list_folders_above(&directories, nearby),
    });
    Ok(store)
}

/// Lists the names in a directory two levels deep, like [`list_two_levels_of_names`]. Only the
/// files at its top can be read.
pub fn open_top_level(directory: &Path) -> io::Result<Store> {
    let mut store = list_two_levels_of_names(directory, |_| true);
    let handles = Arc::default();
    for entry in fs::read_dir(directory)? {
        let host_path = entry?.path();
        if host_path.is_file() {
            add_file(
                &mut store,
                to_store_path(directory, &host_path),
                &host_path,
                &handles,
            );
        }
    }
    Ok(store)
}

pub(super) fn add_file(
    store: &mut Store,
    path: StorePath,
    host_path: &Path,
    handles: &Arc<FileHandleCache>,
) {
    match fs::metadata(host_path).and_then(|meta| open_file(host_path, &meta, handles)) {
        Ok(file) => store.insert(path, file),
        Err(error) => record_unlisted(store, path, host_path, &error),
    }
}

fn list_folders_above(directories: &[PathBuf], nearby: NearbyFiles) -> Vec<FolderAbove> {
    let mut seen = Vec::new();
    let mut folders = Vec::new();
    for level in 1..=MAX_LEVELS {
        for folder in directories
            .iter()
            .filter_map(|path| path.ancestors().nth(level))
        {
            if !seen.contains(&folder) {
                seen.push(folder);
                let is_parent = level == 1;
                folders.push(list_folder_above(folder, is_parent, nearby));
            }
        }
    }
    folders
}

/// Lists the wanted files and the subfolders of a folder that contains the input, and judges
/// whether unrelated programs share that folder. Wanted files in `nearby.subfolders` are included.
fn list_folder_above(folder: &Path, is_parent: bool, nearby: NearbyFiles) -> FolderAbove {
    let mut entries = Store::new("");
    let handles = Arc::<FileHandleCache>::default();
    let listing: Vec<_> = readable_entries(folder).collect();
    let is_crowded = listing.len() > MAX_OWN_ENTRIES;
    for entry in listing {
        let path = StorePath::new("").join(&escape_name(&entry.file_name()));
        if is_wanted_file(&entry, nearby) {
            add_file(&mut entries, path, &entry.path(), &handles);
        } else if entry.file_type().is_ok_and(|kind| !kind.is_file()) {
            // This includes symbolic links, which may lead to folders.
            entries.insert_dir(path);
        }
    }
    for subfolder in nearby.subfolders {
        let host_folder = folder.join(subfolder);
        for entry in readable_entries(&host_folder).filter(|entry| is_wanted_file(entry, nearby)) {
            let path = StorePath::new(subfolder).join(&escape_name(&entry.file_name()));
            add_file(&mut entries, path, &entry.path(), &handles);
        }
    }
    let is_public = is_writable_by_all(folder);
    let is_home = std::env::home_dir().is_some_and(|home| home == folder);
    let is_root = folder.parent().is_none();
    FolderAbove {
        path: folder.to_string_lossy().into_owned(),
        is_parent,
        is_shared: is_public || is_home || is_root || is_crowded,
        is_public,
        entries,
    }
}

/// Yields up to [`MAX_LISTED_ENTRIES`] entries of a folder outside the input. Errors are ignored:
/// most such folders do not exist, and the user need not be allowed to list the others.
fn readable_entries(folder: &Path) -> impl Iterator<Item = fs::DirEntry> {
    let listing = fs::read_dir(folder).into_iter().flatten();
    listing.flatten().take(MAX_LISTED_ENTRIES)
}

fn is_wanted_file(entry: &fs::DirEntry, nearby: NearbyFiles) -> bool {
    (nearby.is_wanted)(&escape_name(&entry.file_name())) && entry.path().is_file()
}

/// Returns true for a folder like `/tmp`. Without the sticky bit, the same permissions are usual on
/// a container's own volume.
#[cfg(unix)]
fn is_writable_by_all(folder: &Path) -> bool {
    use std::os::unix::fs::MetadataExt;
    fs::metadata(folder).is_ok_and(|meta| meta.mode() & 0o1002 == 0o1002)
}

#[cfg(not(unix))]
fn is_writable_by_all(folder: &Path) -> bool {
    folder == std::env::temp_dir()
}

/// Makes the paths absolute. Symbolic links are kept where possible, because settings files name
/// the paths that operators use.
pub(super) fn absolute_paths(paths: &[PathBuf]) -> io::Result<Vec<PathBuf>> {
    let absolute = |path: &PathBuf| {
        if path.components().any(|part| part == Component::ParentDir) {
            return path.canonicalize();
        }
        Ok(std::path::absolute(path)?.components().collect())
    };
    paths.iter().map(absolute).collect()
}

/// Returns the highest folder above `path` that is on the same file system.
fn mount_point(path: &Path) -> io::Result<PathBuf> {
    let path = path.canonicalize()?;
    let mut mount = path.as_path();
    for folder in path.ancestors() {
        #[cfg(unix)]
        {
            use std::os::unix::fs::MetadataExt;
            if folder.metadata()?.dev() != mount.metadata()?.dev() {
                break;
            }
        }
        mount = folder;
    }
    Ok(mount.to_owned())
}
