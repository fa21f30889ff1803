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
use super::error::{AtPath, Result, if_present};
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
    Archived(Rc<dyn ReadAt>),
}

/// Fails unless `destination` is new or empty. The remains of an interrupted copy count as empty.
pub fn ensure_empty(destination: &Path) -> Result<()> {
    let entries = if_present(fs::read_dir(destination)).at(destination)?;
    let mut is_used = entries.is_none() && fs::symlink_metadata(destination).is_ok();
    for entry in entries.into_iter().flatten() {
        let name = entry.at(destination)?.file_name();
        is_used |= name != STAGING_FOLDER && name != "lost+found";
    }
    if is_used {
        return Err(
            "this already exists, and is not an empty folder; choose a new folder for the copy",
        )
        .at(destination);
    }
    Ok(())
}

/// Copies `original` into `destination`, and applies `steps` to the copy. After an error, nothing
/// of the copy stays.
pub fn write_repaired_copy(
    disk: &mut dyn Disk,
    original: &Original<'_>,
    steps: &[Step],
    destination: &Path,
    progress: &mut dyn FnMut(Progress),
) -> Result<()> {
    ensure_empty(destination)?;
    let (_locks, mut tree) = match original {
        Original::OnDisk(location, _) => (
            Locks::shared(&location.root, &location.lock_files)?,
            Tree::of_directories(location)?,
        ),
        Original::Archived(directories) => (Locks::default(), Tree::of_archive(directories)?),
    };
    tree.omit_deleted_files(steps);
    let staging = destination.join(STAGING_FOLDER);
    let is_new = !destination.exists();
    if is_new {
        disk.run(destination, Operation::CreateFolder)?;
    }
    let built = remove_tree(disk, &staging).and_then(|()| {
        tree.write(disk, &staging, progress)?;
        if let Original::OnDisk(location, analysed) = original {
            analysed.ensure_unchanged(&location.root, &location.directories, &[])?;
        }
        let draft = Draft::new(&staging, steps, &[])?;
        let repair = Transition {
            root: &staging,
            changes: &draft.changes,
            saved: &draft,
        };
        repair.move_to(Side::Repaired, disk)
    });
    if let Err(error) = built {
        let mut removed = remove_tree(disk, &staging);
        if is_new {
            removed = removed.and_then(|()| disk.run(destination, Operation::RemoveFolder));
        }
        return Err(match removed {
            Ok(()) => error,
            Err(left) => {
                format!("{error}; the unfinished copy could not be removed: {left}").into()
            }
        });
    }
    publish(disk, &staging, destination).map_err(|error| {
        format!(
            "{error}; the copy is incomplete, so remove {}",
            destination.display()
        )
        .into()
    })
}

/// Moves the entries of `staging` up into `destination`, which takes over its attributes.
fn publish(disk: &mut dyn Disk, staging: &Path, destination: &Path) -> Result<()> {
    let attributes = Attributes::of(&fs::metadata(staging).at(staging)?);
    let entries = fs::read_dir(staging).and_then(Iterator::collect::<std::io::Result<Vec<_>>>);
    for entry in entries.at(staging)? {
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
        .at(folder)?
        .is_none()
    {
        return Ok(());
    }
    for entry in WalkDir::new(folder)
        .follow_root_links(false)
        .contents_first(true)
    {
        let entry = entry.at(folder)?;
        let operation = if entry.file_type().is_dir() {
            Operation::RemoveFolder
        } else {
            Operation::RemoveFile
        };
        disk.run(entry.path(), operation)?;
    }
    Ok(())
}

impl Tree {
    /// Lists a store on disk. Symbolic links are followed, so that no write to the copy can reach
    /// the original.
    fn of_directories(location: &StoreLocation) -> Result<Self> {
        let (root, mut tree) = (&location.root, Self::default());
        for directory in &location.directories {
            for folder in directory.ancestors() {
                let host = folder.under(root);
                let attributes = Attributes::of(&fs::metadata(&host).at(&host)?);
                tree.folders.insert(folder, attributes);
            }
            let top = directory.under(root);
            let entries = WalkDir::new(&top).follow_links(true).into_iter();
            for entry in entries.filter_entry(|entry| entry.file_name() != "lost+found") {
                let entry = entry.at(&top)?;
                let meta = current_metadata(&entry).at(&top)?;
                let path = RelativePath::below(root, entry.path())?;
                let attributes = Attributes::of(&meta);
                if meta.is_dir() {
                    tree.folders.insert(path, attributes);
                } else if meta.is_file() {
                    tree.files.push(SourceFile {
                        path,
                        content: Content::OnDisk(entry.into_path()),
                        attributes,
                        size: allocated_size(&meta),
                    });
                }
            }
        }
        // Reading a lock file releases its lock, so those files come last.
        tree.files
            .sort_by_key(|file| location.lock_files.contains(&file.path));
        Ok(tree)
    }

    /// Lists a store in an archive. Its files keep their times, and belong to the user who makes
    /// the copy.
    fn of_archive(directories: &[(RelativePath, &Store)]) -> Result<Self> {
        let mut tree = Self::default();
        for (directory, store) in directories {
            let mut folders: Vec<_> = directory.ancestors().chain([directory.clone()]).collect();
            for folder in store.dirs() {
                folders.push(directory.join(folder.as_str())?);
            }
            tree.folders.extend(
                folders
                    .into_iter()
                    .map(|path| (path, Attributes::default())),
            );
            for (path, file) in store.files() {
                let time = |ms: i64| (ms.div_euclid(1000), ms.rem_euclid(1000) as u32 * 1_000_000);
                tree.files.push(SourceFile {
                    path: directory.join(path.as_str())?,
                    content: Content::Archived(file.clone()),
                    attributes: Attributes {
                        owner: None,
                        mode: Some(0o644),
                        modified: file.modified().map(time),
                    },
                    size: end_of_data(&**file, 0).at(Path::new(path.as_str()))?,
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

    fn write(
        &self,
        disk: &mut dyn Disk,
        root: &Path,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<()> {
        for folder in self.folders.keys() {
            disk.run(&folder.under(root), Operation::CreateFolder)?;
        }
        let (mut done, mut is_space_checked) = (0, false);
        let total: u64 = self.files.iter().map(|file| file.size).sum();
        for file in &self.files {
            let path = file.path.under(root);
            // Whether reflinks work depends on the file systems of both files, so it is tried for
            // each.
            let is_cloned = matches!(&file.content, Content::OnDisk(source) if disk.perform(&path, Operation::CloneFrom(source)).is_ok());
            if !is_cloned {
                if !std::mem::replace(&mut is_space_checked, true) {
                    let mut budget = SpaceBudget::default();
                    budget.add(root, i128::from(total - done))?;
                    budget.ensure_available()?;
                }
                file.content.write(disk, &path, &mut |bytes| {
                    let bytes = done + bytes.min(file.size);
                    progress(Progress { bytes, of: total });
                })?;
            }
            done += file.size;
            disk.run(&path, Operation::SetAttributes(file.attributes))?;
            disk.run(&path, Operation::Sync)?;
        }
        for (folder, attributes) in self.folders.iter().rev() {
            let path = folder.under(root);
            disk.run(&path, Operation::SetAttributes(*attributes))?;
            disk.run(&path, Operation::Sync)?;
        }
        Ok(())
    }
}

impl Content {
    /// Writes a new file. Pages of zeros become holes. `progress` receives the offset that has been
    /// reached.
    fn write(&self, disk: &mut dyn Disk, path: &Path, progress: &mut dyn FnMut(u64)) -> Result<()> {
        disk.run(path, Operation::CreateFile)?;
        let mut write = |chunk: Range<u64>, bytes: &[u8]| -> Result<()> {
            let filled = pages(chunk.start, bytes).filter(|(_, page)| !is_zeros(page));
            for run in merged(filled.map(|(page, _)| page)) {
                let bytes = &bytes[relative_to(chunk.start, &run)];
                disk.run(path, Operation::Write(run.start, bytes))?;
            }
            progress(chunk.end);
            Ok(())
        };
        let length = match self {
            Self::OnDisk(source) => {
                let input = Input::open(source)?;
                let length = input.length()?;
                for chunk in input.data_ranges(0..length)?.into_iter().flat_map(chunks) {
                    write(chunk.clone(), &input.read(chunk)?)?;
                }
                length
            }
            Self::Archived(file) => {
                for chunk in chunks(0..file.size()) {
                    if file
                        .data_from(chunk.start)
                        .is_some_and(|data| data < chunk.end)
                    {
                        let mut bytes = zeros(&chunk);
                        file.read_exact_at(chunk.start, &mut bytes).at(path)?;
                        write(chunk, &bytes)?;
                    }
                }
                file.size()
            }
        };
        disk.run(path, Operation::SetLength(length))
    }
}
