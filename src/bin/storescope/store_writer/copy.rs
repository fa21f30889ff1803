//! Makes a repaired copy of a store. It only reads the original.
//!
//! The copy is built in a hidden folder inside its destination, and moved up when it is complete.
//! No broker can start on half a copy.

use super::StoreLocation;
use super::attributes::Attributes;
use super::changes::Side;
use super::content::{Input, chunks, is_zeros, merged, pages, relative_to, zeros};
use super::disk::{Disk, Operation};
use super::draft::{Draft, Step};
use super::error::{IoResultExt, Result, if_present};
use super::listing::Listing;
use super::lock::Locks;
use super::path::RelativePath;
use super::preflight::{SpaceBudget, allocated_size};
use super::transition::Transition;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use storescope::recovery::Progress;
use storescope::store::disk::current_metadata;
use storescope::store::find::end_of_data;
use storescope::store::{ReadAt, Store};
use walkdir::WalkDir;

const STAGING_FOLDER: &str = ".storescope-unfinished";
/// The folder that `fsck` keeps at the top of a volume. It is not part of a store.
const LOST_AND_FOUND: &str = "lost+found";
/// The mode of a file that is copied from an archive.
const ARCHIVED_FILE_MODE: u32 = 0o644;

/// The store that is copied.
pub enum Original<'a> {
    /// A store on this host, with its files as they were before the analysis read them.
    OnDisk(&'a StoreLocation, &'a Listing),
    /// The directories of a store in an archive.
    Archived(Vec<(RelativePath, &'a Store)>),
}

/// The files and folders to copy, by their paths in the copy.
#[derive(Default)]
struct Tree {
    folders: BTreeMap<RelativePath, Attributes>,
    files: Vec<SourceFile>,
}

struct SourceFile {
    path: RelativePath,
    content: Content,
    attributes: Attributes,
    /// The space that the copy takes, unless it shares the original's blocks.
    size: u64,
}

enum Content {
    OnDisk(PathBuf),
    Archived {
        /// The path in the archived store, for error messages.
        source: PathBuf,
        file: Rc<dyn ReadAt>,
    },
}

/// Fails unless `destination` is new or empty. The remains of an interrupted copy count as empty.
pub fn ensure_empty(destination: &Path) -> Result<()> {
    let entries = if_present(fs::read_dir(destination)).with_path(destination)?;
    let mut is_used = entries.is_none() && fs::symlink_metadata(destination).is_ok();
    for entry in entries.into_iter().flatten() {
        let name = entry.with_path(destination)?.file_name();
        is_used |= name != STAGING_FOLDER && name != LOST_AND_FOUND;
    }
    if is_used {
        return Err(
            "this already exists, and is not an empty folder; choose a new folder for the copy",
        )
        .with_path(destination);
    }
    Ok(())
}

/// Copies `original` into `destination`, and applies `steps` to the copy. The copy is built in a
/// staging folder, which is removed if that fails. If moving it into place fails, the error tells
/// the user to remove `destination`.
pub fn write_repaired_copy(
    disk: &mut dyn Disk,
    original: &Original<'_>,
    steps: &[Step],
    destination: &Path,
    progress: &mut dyn FnMut(Progress),
) -> Result<()> {
    ensure_empty(destination)?;
    // The locks keep a broker from starting on the original while it is copied.
    let (_locks, mut tree) = match original {
        Original::OnDisk(location, _) => (
            Locks::shared(&location.root, &location.lock_files)?,
            Tree::of_directories(location)?,
        ),
        Original::Archived(directories) => (Locks::default(), Tree::of_archive(directories)?),
    };
    tree.omit_deleted_files(steps);
    let staging = destination.join(STAGING_FOLDER);
    let creates_destination = !destination.exists();
    if creates_destination {
        disk.run(destination, Operation::CreateFolder)?;
    }
    // An interrupted run may have left its staging folder.
    let result = remove_tree(disk, &staging)
        .and_then(|()| tree.write(disk, &staging, progress))
        .and_then(|()| repair_staged_copy(disk, original, steps, &staging));
    if let Err(error) = result {
        let mut cleanup = remove_tree(disk, &staging);
        if creates_destination {
            cleanup = cleanup.and_then(|()| disk.run(destination, Operation::RemoveFolder));
        }
        cleanup.map_err(|cleanup_error| {
            format!("{error}; the unfinished copy could not be removed: {cleanup_error}")
        })?;
        return Err(error);
    }
    publish(disk, &staging, destination).map_err(|error| {
        let destination = destination.display();
        format!("{error}; the copy is incomplete, so remove {destination}").into()
    })
}

/// Applies `steps` to the staged copy. It fails if the original changed after the analysis.
fn repair_staged_copy(
    disk: &mut dyn Disk,
    original: &Original<'_>,
    steps: &[Step],
    staging: &Path,
) -> Result<()> {
    if let Original::OnDisk(location, analysed) = original {
        analysed.ensure_unchanged(&location.root, &location.directories, &[])?;
    }
    let draft = Draft::new(staging, steps, &[])?;
    let transition = Transition {
        root: staging,
        changes: &draft.changes,
        saved: &draft,
    };
    transition.move_to(Side::Repaired, disk)
}

/// Moves the entries of `staging` up into `destination`, which takes over its attributes.
fn publish(disk: &mut dyn Disk, staging: &Path, destination: &Path) -> Result<()> {
    let attributes = Attributes::of(&fs::metadata(staging).with_path(staging)?);
    let entries = fs::read_dir(staging).and_then(Iterator::collect::<std::io::Result<Vec<_>>>);
    for entry in entries.with_path(staging)? {
        let to = destination.join(entry.file_name());
        disk.run(&entry.path(), Operation::RenameTo(&to))?;
    }
    disk.run(staging, Operation::RemoveFolder)?;
    disk.run(destination, Operation::SetAttributes(attributes))?;
    disk.run(destination, Operation::Sync)?;
    disk.run(&destination.join(".."), Operation::Sync)
}

fn remove_tree(disk: &mut dyn Disk, folder: &Path) -> Result<()> {
    if if_present(fs::symlink_metadata(folder))
        .with_path(folder)?
        .is_none()
    {
        return Ok(());
    }
    for entry in WalkDir::new(folder)
        .follow_root_links(false)
        .contents_first(true)
    {
        let entry = entry.with_path(folder)?;
        let operation = if entry.file_type().is_dir() {
            Operation::RemoveFolder
        } else {
            Operation::RemoveFile
        };
        disk.run(entry.path(), operation)?;
    }
    Ok(())
}

/// Fails unless the file system of `folder` has room for `bytes`.
fn ensure_free_space(folder: &Path, bytes: u64) -> Result<()> {
    let mut budget = SpaceBudget::default();
    budget.add(folder, bytes.into())?;
    budget.ensure_available()
}

/// Converts Unix milliseconds to the form of [`Attributes::modified`].
fn seconds_and_nanoseconds(ms: i64) -> (i64, u32) {
    (ms.div_euclid(1000), ms.rem_euclid(1000) as u32 * 1_000_000)
}

/// Writes the pages of `bytes` that are not all zeros. The bytes belong at `offset` in the file.
fn write_nonzero_pages(disk: &mut dyn Disk, path: &Path, offset: u64, bytes: &[u8]) -> Result<()> {
    let nonzero_pages = pages(offset, bytes).filter(|(_, page)| !is_zeros(page));
    for range in merged(nonzero_pages.map(|(range, _)| range)) {
        let bytes = &bytes[relative_to(offset, &range)];
        disk.run(path, Operation::Write(range.start, bytes))?;
    }
    Ok(())
}

impl Tree {
    /// Lists a store on disk, in the order in which its files are copied.
    fn of_directories(location: &StoreLocation) -> Result<Self> {
        let mut tree = Self::default();
        for directory in &location.directories {
            tree.add_directory(&location.root, directory)?;
        }
        // On Unix, closing any handle of a lock file releases its lock, so those are copied last.
        tree.files
            .sort_by_key(|file| location.lock_files.contains(&file.path));
        Ok(tree)
    }

    /// Adds a directory with its contents and the folders above it. Symbolic links are followed, so
    /// that no write to the copy can reach the original. `lost+found`, pipes, sockets and devices
    /// are left out.
    fn add_directory(&mut self, root: &Path, directory: &RelativePath) -> Result<()> {
        for folder in directory.ancestors() {
            let host_path = folder.under(root);
            let attributes = Attributes::of(&fs::metadata(&host_path).with_path(&host_path)?);
            self.folders.insert(folder, attributes);
        }
        let directory_path = directory.under(root);
        let entries = WalkDir::new(&directory_path).follow_links(true).into_iter();
        for entry in entries.filter_entry(|entry| entry.file_name() != LOST_AND_FOUND) {
            let entry = entry.with_path(&directory_path)?;
            let meta = current_metadata(&entry).with_path(&directory_path)?;
            let path = RelativePath::below(root, entry.path())?;
            let attributes = Attributes::of(&meta);
            if meta.is_dir() {
                self.folders.insert(path, attributes);
            } else if meta.is_file() {
                self.files.push(SourceFile {
                    path,
                    content: Content::OnDisk(entry.into_path()),
                    attributes,
                    size: allocated_size(&meta),
                });
            }
        }
        Ok(())
    }

    /// Lists a store in an archive. Its files keep their times, and belong to the user who makes
    /// the copy.
    fn of_archive(directories: &[(RelativePath, &Store)]) -> Result<Self> {
        let mut tree = Self::default();
        for (directory, store) in directories {
            for folder in directory.ancestors().chain([directory.clone()]) {
                tree.folders.insert(folder, Attributes::default());
            }
            for folder in store.dirs() {
                let path = directory.join(folder.as_str())?;
                tree.folders.insert(path, Attributes::default());
            }
            for (path, file) in store.files() {
                let source = PathBuf::from(path.as_str());
                tree.files.push(SourceFile {
                    path: directory.join(path.as_str())?,
                    size: end_of_data(&**file, 0).with_path(&source)?,
                    content: Content::Archived {
                        source,
                        file: file.clone(),
                    },
                    attributes: Attributes {
                        owner: None,
                        mode: Some(ARCHIVED_FILE_MODE),
                        modified: file.modified().map(seconds_and_nanoseconds),
                    },
                });
            }
        }
        Ok(tree)
    }

    /// Leaves out the files that the repair deletes without having used them.
    fn omit_deleted_files(&mut self, steps: &[Step]) {
        let (mut deleted, mut used) = (BTreeSet::new(), BTreeSet::new());
        for step in steps {
            match step {
                Step::Delete(path) => deleted.insert(path),
                Step::Rename(path, _) | Step::Create(path, _) => used.insert(path),
                Step::Truncate(..) | Step::Write(..) => false,
            };
        }
        self.files.retain(|SourceFile { path, .. }| {
            let mut above = path.ancestors();
            used.contains(path)
                || !deleted.contains(path) && !above.any(|one| deleted.contains(&one))
        });
    }

    /// Creates the folders and files below `root`, and syncs them.
    fn write(
        &self,
        disk: &mut dyn Disk,
        root: &Path,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<()> {
        for folder in self.folders.keys() {
            disk.run(&folder.under(root), Operation::CreateFolder)?;
        }
        self.write_files(disk, root, progress)?;
        // Creating an entry changes the time of its folder, so the folders' attributes come last.
        for (folder, attributes) in self.folders.iter().rev() {
            let path = folder.under(root);
            disk.run(&path, Operation::SetAttributes(*attributes))?;
            disk.run(&path, Operation::Sync)?;
        }
        Ok(())
    }

    /// Reflinks or copies each file. A reflink takes no space, so the free space is checked only at
    /// the first file that has to be copied.
    fn write_files(
        &self,
        disk: &mut dyn Disk,
        root: &Path,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<()> {
        let total_bytes: u64 = self.files.iter().map(|file| file.size).sum();
        let mut copied_bytes = 0;
        let mut is_space_checked = false;
        for file in &self.files {
            let path = file.path.under(root);
            // Whether reflinks work depends on the file systems of both files, so it is tried for
            // each.
            if !file.content.try_clone_to(disk, &path) {
                if !is_space_checked {
                    ensure_free_space(root, total_bytes - copied_bytes)?;
                    is_space_checked = true;
                }
                file.content.write(disk, &path, &mut |offset| {
                    // The size leaves out holes, so an offset in a sparse file can exceed it.
                    let bytes = copied_bytes + offset.min(file.size);
                    progress(Progress {
                        bytes,
                        of: total_bytes,
                    });
                })?;
            }
            copied_bytes += file.size;
            disk.run(&path, Operation::SetAttributes(file.attributes))?;
            disk.run(&path, Operation::Sync)?;
        }
        Ok(())
    }
}

impl Content {
    /// Tries to create `path` as a reflink of the original, and returns true if that worked.
    fn try_clone_to(&self, disk: &mut dyn Disk, path: &Path) -> bool {
        match self {
            Self::OnDisk(source) => disk.perform(path, Operation::CloneFrom(source)).is_ok(),
            Self::Archived { .. } => false,
        }
    }

    /// Writes a new file. Pages of zeros become holes. `progress` receives the offset that has been
    /// reached.
    fn write(&self, disk: &mut dyn Disk, path: &Path, progress: &mut dyn FnMut(u64)) -> Result<()> {
        disk.run(path, Operation::CreateFile)?;
        let length = match self {
            Self::OnDisk(source) => {
                let input = Input::open(source)?;
                let length = input.length()?;
                for chunk in input.data_ranges(0..length)?.into_iter().flat_map(chunks) {
                    let bytes = input.read(chunk.clone())?;
                    write_nonzero_pages(disk, path, chunk.start, &bytes)?;
                    progress(chunk.end);
                }
                length
            }
            Self::Archived { source, file } => {
                let has_data = |chunk: &Range<u64>| {
                    file.data_from(chunk.start)
                        .is_some_and(|offset| offset < chunk.end)
                };
                for chunk in chunks(0..file.size()).filter(has_data) {
                    let mut bytes = zeros(&chunk);
                    file.read_exact_at(chunk.start, &mut bytes)
                        .with_path(source)?;
                    write_nonzero_pages(disk, path, chunk.start, &bytes)?;
                    progress(chunk.end);
                }
                file.size()
            }
        };
        disk.run(path, Operation::SetLength(length))
    }
}
