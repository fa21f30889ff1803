//! The files and folders of an original: lists them, copies them, and compares the copy with them.

use super::super::StoreLocation;
use super::super::attributes::Attributes;
use super::super::content::{Input, chunks, merged, pages, relative_to, zeros};
use super::super::disk::{Disk, Operation};
use super::super::draft::Step;
use super::super::error::{Error, IoResultExt, Result};
use super::super::file_use::FileUse;
use super::super::path::{LOST_AND_FOUND, RelativePath};
use super::super::preflight::{SpaceBudget, allocated_size};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use storescope_bytes::store::disk::current_metadata;
use storescope_bytes::store::find::end_of_data;
use storescope_bytes::store::find::is_zeros;
use storescope_bytes::store::{ReadAt, Store};
use storescope_language::keys;
use storescope_model::Progress;
use walkdir::WalkDir;

/// The mode of a file that is copied from an archive.
const ARCHIVED_FILE_MODE: u32 = 0o644;

/// The files and folders to copy, by their paths in the copy.
#[derive(Default)]
pub struct Tree {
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

/// A file of the original that is open for reading.
enum Source<'c> {
    OnDisk(Input),
    Archived(&'c Path, &'c dyn ReadAt),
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
    pub fn of_directories(location: &StoreLocation) -> Result<Self> {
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
    pub fn of_archive(directories: &[(RelativePath, &Store)]) -> Result<Self> {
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
    pub fn omit_deleted_files(&mut self, steps: &[Step]) {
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

    /// Creates the folders and files below `root`, and syncs them. Their owner may write to them
    /// even if the original is write-protected, because the repair and the broker must.
    pub fn write(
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
            disk.run(
                &path,
                Operation::SetAttributes(attributes.permitting(0o700)),
            )?;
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
                file.content.open()?.copy_to(disk, &path, &mut |offset| {
                    // The size leaves out holes, so an offset in a sparse file can exceed it.
                    let bytes = copied_bytes + offset.min(file.size);
                    progress(Progress {
                        bytes,
                        of: total_bytes,
                    });
                })?;
            }
            copied_bytes += file.size;
            disk.run(
                &path,
                Operation::SetAttributes(file.attributes.permitting(0o600)),
            )?;
            disk.run(&path, Operation::Sync)?;
        }
        Ok(())
    }

    /// Fails unless the copy in `root` has each selected file, with the original's bytes.
    pub fn ensure_copied(
        &self,
        root: &Path,
        is_selected: impl Fn(&RelativePath) -> bool,
        file_use: &FileUse,
        progress: &mut dyn FnMut(Progress),
    ) -> Result<()> {
        let files = self.files.iter().filter(|file| is_selected(&file.path));
        let mut compared = Progress {
            bytes: 0,
            of: files.clone().map(|file| file.size).sum(),
        };
        for file in files {
            let path = file.path.under(root);
            let copy = Input::open(&path)?;
            // A file that no broker reads may still be written to, such as this command's output.
            if file_use.is_used_file(&file.path) && !file.content.open()?.equals(&copy)? {
                return Err(Error::at(keys::REPAIR_ERROR_COPY_DIFFERS, &path));
            }
            compared.bytes += file.size;
            progress(compared);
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

    fn open(&self) -> Result<Source<'_>> {
        Ok(match self {
            Self::OnDisk(path) => Source::OnDisk(Input::open(path)?),
            Self::Archived { source, file } => Source::Archived(source, &**file),
        })
    }
}

impl Source<'_> {
    fn length(&self) -> Result<u64> {
        match self {
            Self::OnDisk(input) => input.length(),
            Self::Archived(_, file) => Ok(file.size()),
        }
    }

    /// Returns the parts of `range` that may hold data.
    fn data_ranges(&self, range: Range<u64>) -> Result<Vec<Range<u64>>> {
        match self {
            Self::OnDisk(input) => input.data_ranges(range),
            Self::Archived(_, file) => {
                let has_data = |chunk: &Range<u64>| {
                    file.data_from(chunk.start)
                        .is_some_and(|offset| offset < chunk.end)
                };
                Ok(chunks(range).filter(has_data).collect())
            }
        }
    }

    fn read(&self, range: Range<u64>) -> Result<Vec<u8>> {
        match self {
            Self::OnDisk(input) => input.read(range),
            Self::Archived(path, file) => {
                let mut bytes = zeros(&range);
                file.read_exact_at(range.start, &mut bytes)
                    .with_path(path)?;
                Ok(bytes)
            }
        }
    }

    /// Writes a new file. Pages of zeros become holes. `progress` receives the offset that has been
    /// reached.
    fn copy_to(
        &self,
        disk: &mut dyn Disk,
        path: &Path,
        progress: &mut dyn FnMut(u64),
    ) -> Result<()> {
        disk.run(path, Operation::CreateFile)?;
        let length = self.length()?;
        for chunk in self.data_ranges(0..length)?.into_iter().flat_map(chunks) {
            write_nonzero_pages(disk, path, chunk.start, &self.read(chunk.clone())?)?;
            progress(chunk.end);
        }
        disk.run(path, Operation::SetLength(length))
    }

    fn equals(&self, copy: &Input) -> Result<bool> {
        let length = self.length()?;
        if copy.length()? != length {
            return Ok(false);
        }
        let data = [self.data_ranges(0..length)?, copy.data_ranges(0..length)?];
        for chunk in merged(data.concat()).into_iter().flat_map(chunks) {
            if self.read(chunk.clone())? != copy.read(chunk)? {
                return Ok(false);
            }
        }
        Ok(true)
    }
}
