//! The input files, as a read-only tree of named byte sources.
//!
//! This module knows nothing about brokers, which each interpret the paths themselves. Simulated
//! writes go to an [`overlay`].

pub mod access;
pub mod archive;
pub mod as_tar;
pub mod as_zip;
pub mod cache;
mod compressed_page;
#[cfg(not(target_arch = "wasm32"))]
pub mod disk;
pub mod failed_reads;
pub mod find;
pub mod host;
pub mod in_page;
pub mod inventory;
mod memo;
pub mod overlay;
pub mod partial_file;
mod read_at;
mod results_by_files;
pub mod same_bytes;
mod scan_memory;
mod scratch;
pub mod spliced;
pub mod spool;
pub mod stripes;
pub mod surroundings;
mod window;
mod written_page;

pub use memo::FileMemo;
pub use read_at::{MemoryFileWithMtime, ReadAt, ReadError};
pub use read_at::{read_at_most, read_range};
pub use results_by_files::ResultsByFiles;
pub use scan_memory::RecordedNotes;
pub(crate) use scratch::{ScratchFile, TEMP_FILE, TempFileFactory};
pub use surroundings::NearbyFiles;
pub use window::{PAGE, ReadWindow, SHORT_READ_COST_BYTES};

use serde::{Deserialize, Serialize};
use std::any::Any;
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

/// A path inside a store, `/`-separated and relative to the store's root:
/// `commitlog/00000000000000000000`.
///
/// Not a `std::path::Path`: a store may come from an archive or a browser, and must read the same
/// on every host.
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct StorePath(Arc<str>);

impl StorePath {
    /// Normalizes a relative path by removing empty components and `.`, so that `./a//b` becomes
    /// `a/b`.
    pub fn new(text: &str) -> Self {
        let counts = |part: &str| !part.is_empty() && part != ".";
        if text.split('/').all(counts) {
            return Self(text.into());
        }
        let parts: Vec<&str> = text.split('/').filter(|part| counts(part)).collect();
        Self(parts.join("/").into())
    }

    /// Appends `name` without normalizing it, because a corrupt topic name may contain any
    /// character.
    pub fn join(&self, name: &str) -> Self {
        if self.0.is_empty() {
            Self(name.into())
        } else {
            Self([&self.0, "/", name].concat().into())
        }
    }

    /// Returns the path as text.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the last component of the path.
    pub fn name(&self) -> &str {
        self.split_parent_and_name().1
    }

    /// Returns the parent folder. For a single component, that is the empty root path.
    pub fn parent(&self) -> Self {
        Self(self.split_parent_and_name().0.into())
    }

    fn split_parent_and_name(&self) -> (&str, &str) {
        let slash = memchr::memrchr(b'/', self.0.as_bytes());
        let around = |at: usize| self.0.get(..at).zip(self.0.get(at.saturating_add(1)..));
        slash.and_then(around).unwrap_or(("", &self.0))
    }

    /// Returns the path relative to `folder`, or `None` if it is not inside it.
    pub fn below(&self, folder: &StorePath) -> Option<&str> {
        if folder.0.is_empty() {
            return Some(&self.0);
        }
        self.0.strip_prefix(folder.as_str())?.strip_prefix('/')
    }
}

/// Orders like `str`, but compares eight bytes at a time for speed. Paths often differ only in the
/// last of twenty digits, and the default comparison in wasm goes byte by byte.
impl Ord for StorePath {
    fn cmp(&self, other: &Self) -> Ordering {
        let mut ours = self.0.as_bytes();
        let mut theirs = other.0.as_bytes();
        while let (Some((our, our_rest)), Some((their, their_rest))) =
            (ours.split_first_chunk(), theirs.split_first_chunk())
        {
            if u64::from_ne_bytes(*our) != u64::from_ne_bytes(*their) {
                return u64::from_be_bytes(*our).cmp(&u64::from_be_bytes(*their));
            }
            (ours, theirs) = (our_rest, their_rest);
        }
        ours.cmp(theirs)
    }
}

impl PartialOrd for StorePath {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl fmt::Display for StorePath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl fmt::Debug for StorePath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.0)
    }
}

/// One entry of a folder, as a directory listing gives it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct DirEntry {
    pub name: String,
    pub is_dir: bool,
}

/// Yields the names of the `paths` that are directly in `dir`, up to the first path outside it.
fn direct_children<'p>(
    dir: &StorePath,
    paths: impl Iterator<Item = &'p StorePath>,
) -> impl Iterator<Item = String> {
    paths
        .map_while(|path| path.below(dir))
        .filter(|name| !name.is_empty() && !name.contains('/'))
        .map(str::to_owned)
}

/// A tree of input files. Cloning is cheap, because the file contents are shared.
#[derive(Clone, Default)]
pub struct Store {
    name: String,
    files: BTreeMap<StorePath, Rc<dyn ReadAt>>,
    dirs: BTreeSet<StorePath>,
    /// The paths at which files may be missing from the listing, each with its error.
    unlisted: BTreeMap<StorePath, ReadError>,
    /// Precomputed analysis results for exactly these files. A saved analysis omits most file
    /// contents, so its results cannot be recomputed.
    attachment: Option<Rc<dyn Any>>,
    disk: Option<DiskUsage>,
    /// The owners and modes of the files. They are known only for a store opened directly from a
    /// folder on disk or a tar archive.
    pub accesses: access::OwnershipMap,
    /// The stores of other nodes with the same logs. A repair plan may copy data from them.
    pub replicas: Rc<[Store]>,
    /// Copies of this node from before a truncation. Their truncated messages can be exported.
    pub older_copies: Rc<[Store]>,
    /// The settings that name the broker, from the file that was found with this store. They show
    /// whether another store is a replica.
    pub host_settings: Rc<BTreeMap<String, String>>,
    /// The settings with which it was opened, from any source. They can decide the format of files,
    /// so edited copies keep them.
    pub opening_settings: Rc<BTreeMap<String, String>>,
    /// If this store combines several directories, the input path and the files of each one. Empty
    /// for a store in a single directory.
    pub directories: Rc<[(StorePath, Store)]>,
    /// The reads that have failed since the input was opened.
    pub failed_reads: failed_reads::FailedReads,
    /// The results that simulations of this store and of its edited copies share.
    pub memo: memo::Memo,
    /// The folders that a symbolic link in the input leads to. Their contents are listed twice.
    pub link_targets: BTreeSet<StorePath>,
    /// The links and the special files of the archive that this store was listed from.
    pub(crate) irregular_entries: Rc<BTreeSet<StorePath>>,
    pub surroundings: Rc<surroundings::Surroundings>,
    /// What else the broker's host shows. A copy of a store has none.
    pub host: Option<Rc<host::ListedHost>>,
    /// True if queue files were provided without their folders, so that the broker can have others.
    pub has_loose_queues: bool,
    /// The version that the broker's own log names, if the log was provided.
    pub logged_version: Option<String>,
    /// True if that log has the lines of a startup.
    pub has_logged_startup: bool,
    /// The ID of the cluster that the same log names.
    pub logged_cluster_id: Option<String>,
    /// The mount point of the disk whose usage was measured.
    pub mount_point: Option<String>,
    /// The folders of the input that are on other disks than that one.
    pub on_other_disks: Vec<StorePath>,
}

/// The usage of the disk that holds a store, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskUsage {
    pub used: u64,
    /// The space that is available to the broker.
    pub free: u64,
}

impl DiskUsage {
    /// Returns the usage in percent, rounded up as `df` and the brokers do.
    pub fn percent(self) -> u64 {
        let all = self.used.saturating_add(self.free).max(1);
        self.used.saturating_mul(100).div_ceil(all)
    }

    /// Returns a disk that is `percent` full. Its size is unknown, so it is taken to be large:
    /// deleting a few files then frees little, which is the worse case.
    pub fn filled_to(percent: u8) -> Self {
        const BYTES_PER_PERCENT: u64 = 10 << 30;
        let bytes = |percent| u64::from(percent).saturating_mul(BYTES_PER_PERCENT);
        Self {
            used: bytes(percent),
            free: bytes(100u8.saturating_sub(percent)),
        }
    }

    /// Returns the usage after `bytes` have been deleted.
    pub fn without(self, bytes: u64) -> Self {
        Self {
            used: self.used.saturating_sub(bytes),
            free: self.free.saturating_add(bytes),
        }
    }
}

impl Store {
    /// Creates an empty store. `name` is its display name, usually that of the input folder.
    pub fn new(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            ..Self::default()
        }
    }

    /// Returns the display name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns true if the store was joined from several directories of one broker.
    pub fn has_several_directories(&self) -> bool {
        !self.directories.is_empty()
    }

    /// Returns the file at `path` in each directory that has one. The combined store has only one.
    pub fn in_each_directory(&self, path: &StorePath) -> Vec<&Rc<dyn ReadAt>> {
        if !self.has_several_directories() {
            return self.get(path).into_iter().collect();
        }
        let directories = self.directories.iter();
        directories
            .filter_map(|(_, files)| files.get(path))
            .collect()
    }

    /// The name of every file that a repair leaves in a store begins with this.
    pub const MARK_PREFIX: &str = ".storescope-";

    /// A repair keeps this file in each directory from before its first change until the result is
    /// verified or reverted.
    pub const REPAIR_MARK: &str = ".storescope-repair";

    /// Returns true if any directory has [`Self::REPAIR_MARK`].
    pub fn has_repair_mark(&self) -> bool {
        let marks = self.in_each_directory(&StorePath::new(Self::REPAIR_MARK));
        !marks.is_empty()
    }

    /// Sets the stores of other nodes with the same logs. A repair plan may then replace damaged
    /// ranges with their data.
    pub fn set_replicas(&mut self, replicas: Vec<Store>) {
        self.replicas = replicas.into();
    }

    /// Returns the usage of the store's disk, if it is known.
    pub fn disk(&self) -> Option<DiskUsage> {
        self.disk
    }

    /// Sets the usage of the store's disk.
    pub fn set_disk_usage(&mut self, disk: Option<DiskUsage>) {
        self.disk = disk;
    }

    /// Adds or replaces a file, and adds its parent folders.
    pub fn insert(&mut self, path: StorePath, file: Rc<dyn ReadAt>) {
        self.insert_dir(path.parent());
        self.files.insert(path, file);
        self.attachment = None;
    }

    /// Adds many files at once. It is fastest if they are in path order.
    pub fn extend(&mut self, files: impl Iterator<Item = (StorePath, Rc<dyn ReadAt>)>) {
        let mut files: BTreeMap<_, _> = files.collect();
        let mut last = "";
        for path in files.keys() {
            let (dir, _) = path.split_parent_and_name();
            if std::mem::replace(&mut last, dir) != dir {
                self.insert_dir(path.parent());
            }
        }
        self.files.append(&mut files);
        self.attachment = None;
    }

    /// Removes a file, but keeps its folder.
    pub fn remove(&mut self, path: &StorePath) {
        self.files.remove(path);
        self.attachment = None;
    }

    /// Attaches precomputed results to the store and its clones. Adding or removing a file discards
    /// them.
    pub fn attach_precomputed_results(&mut self, results: Rc<dyn Any>) {
        self.attachment = Some(results);
    }

    /// Returns the attached results, if they have the type `T`.
    pub fn precomputed_results<T: 'static>(&self) -> Option<&T> {
        self.attachment.as_ref()?.downcast_ref()
    }

    /// Adds a folder and its parents. Empty folders matter, because the broker treats an empty
    /// queue folder as a queue.
    pub fn insert_dir(&mut self, path: StorePath) {
        let mut dir = path;
        while !dir.as_str().is_empty() && self.dirs.insert(dir.clone()) {
            dir = dir.parent();
        }
    }

    /// Records that the listing at or below `path` is incomplete, and why.
    pub fn note_unlisted(&mut self, path: StorePath, why: ReadError) {
        self.unlisted.entry(path).or_insert(why);
    }

    /// Fails if some files or folders could not be listed, or if there are too many. Recovery
    /// depends on which files exist, so it cannot be simulated from an incomplete listing.
    pub fn is_listed(&self) -> Result<(), ReadError> {
        match self.unlisted.first_key_value() {
            Some((_, why)) => Err(why.clone()),
            None => self.check_entry_limits(),
        }
    }

    /// Fails if the store has so many files or folders that its analysis would exhaust the memory.
    fn check_entry_limits(&self) -> Result<(), ReadError> {
        const MAX_FILES: usize = 1_000_000;
        /// Each partition and each queue has a folder.
        const MAX_FOLDERS: usize = 200_000;
        if self.files.len() <= MAX_FILES && self.dirs.len() <= MAX_FOLDERS {
            return Ok(());
        }
        Err(ReadError {
            file: self.name.clone(),
            offset: 0,
            len: 0,
            why: format!(
                "it exceeds storescope's limit of {MAX_FILES} files or {MAX_FOLDERS} folders"
            ),
        })
    }

    /// Yields the paths at which the listing is incomplete, each with its error.
    pub fn unlisted(&self) -> impl Iterator<Item = (&StorePath, &ReadError)> {
        self.unlisted.iter()
    }

    /// Records that an archive has a link or a special file at `path`.
    pub(crate) fn note_irregular(&mut self, path: StorePath) {
        Rc::make_mut(&mut self.irregular_entries).insert(path);
    }

    /// Takes over the links and the special files of `source`, whose files move to `folder`.
    pub fn adopt_irregular_entries(&mut self, source: &Store, folder: &StorePath) {
        for path in source.irregular_entries.iter() {
            self.note_irregular(folder.join(path.as_str()));
        }
    }

    /// Returns the links, the special files and the unreadable entries at or below `folder`, as
    /// far as the archive or the disk shows them. A browser shows none.
    pub fn entries_with_hidden_content(&self, folder: &StorePath) -> Vec<StorePath> {
        let is_within = |path: &&StorePath| *path == folder || path.below(folder).is_some();
        let entries = self.irregular_entries.iter().filter(is_within).cloned();
        #[cfg(not(target_arch = "wasm32"))]
        let entries = entries.chain(disk::entries_with_hidden_content(self, folder));
        entries.collect()
    }

    /// Discards the listing error at `path`. Use it for a path that recovery does not depend on.
    pub fn forget_unlisted(&mut self, path: &StorePath) {
        self.unlisted.remove(path);
    }

    /// Returns an empty store with the same name, disk usage, listing errors and failed reads.
    /// Callers use it to insert the files again under other paths.
    pub fn emptied(&self) -> Self {
        Self {
            name: self.name.clone(),
            unlisted: self.unlisted.clone(),
            irregular_entries: self.irregular_entries.clone(),
            disk: self.disk,
            failed_reads: self.failed_reads.clone(),
            memo: self.memo.clone(),
            opening_settings: self.opening_settings.clone(),
            ..Self::default()
        }
    }

    /// Returns a store with only the files below `dir`, under the same paths. The cost does not
    /// depend on the number of other files.
    pub fn only_folder(&self, dir: &StorePath) -> Self {
        let files = self.files.range(dir.join("")..);
        let files = files.take_while(|(path, _)| path.below(dir).is_some());
        let mut folder = self.emptied();
        folder.insert_dir(dir.clone());
        folder.extend(files.map(|(path, file)| (path.clone(), file.clone())));
        folder
    }

    /// Returns the file at a path.
    pub fn get(&self, path: &StorePath) -> Option<&Rc<dyn ReadAt>> {
        self.files.get(path)
    }

    /// Returns true if the path is a folder, including the root.
    pub fn is_dir(&self, path: &StorePath) -> bool {
        path.as_str().is_empty() || self.dirs.contains(path)
    }

    /// Yields all files in path order.
    pub fn files(&self) -> impl Iterator<Item = (&StorePath, &Rc<dyn ReadAt>)> {
        self.files.iter()
    }

    /// Yields all folders except the root, in path order.
    pub fn dirs(&self) -> impl Iterator<Item = &StorePath> {
        self.dirs.iter()
    }

    /// Returns the number of files.
    pub fn len(&self) -> usize {
        self.files.len()
    }

    /// Returns true if there are no files and no folders.
    pub fn is_empty(&self) -> bool {
        self.files.is_empty() && self.dirs.is_empty()
    }

    /// Returns the total size of all files.
    pub fn bytes(&self) -> u64 {
        self.files
            .values()
            .fold(0, |sum, file| sum.saturating_add(file.size()))
    }

    /// Returns the files and folders directly in `dir`, in name order, or `None` if there is no
    /// such folder.
    pub fn list(&self, dir: &StorePath) -> Option<Vec<DirEntry>> {
        if !self.is_dir(dir) {
            return None;
        }
        // The paths below a folder are adjacent in sort order, and begin at "folder/".
        let first = dir.join("");
        let files = self.files.range(&first..).map(|(path, _)| path);
        let files = direct_children(dir, files).map(|name| DirEntry {
            name,
            is_dir: false,
        });
        let dirs = direct_children(dir, self.dirs.range(&first..))
            .map(|name| DirEntry { name, is_dir: true });
        let mut entries: Vec<DirEntry> = files.chain(dirs).collect();
        entries.sort();
        Some(entries)
    }

    /// Returns the subtree at `dir` as a store of its own, with paths relative to `dir`. It never
    /// has the precomputed results of this store.
    ///
    /// The empty path names this same store, which keeps everything else. A subfolder is a
    /// different store, so it has no replicas, host settings, joined directories or surroundings.
    pub fn rooted_at(&self, dir: &StorePath) -> Store {
        if dir.as_str().is_empty() {
            return Store {
                attachment: None,
                ..self.clone()
            };
        }
        self.subfolder_as_store(dir)
    }

    /// Builds a new store from the entries below `dir`, with their owners and listing errors. It
    /// has the disk usage of this store, and shares its record of failed reads.
    fn subfolder_as_store(&self, dir: &StorePath) -> Store {
        let relative = |path: &StorePath| path.below(dir).map(StorePath::new);
        let mut subtree = Store {
            disk: self.disk,
            accesses: self.accesses.rooted_at(dir),
            failed_reads: self.failed_reads.clone(),
            memo: self.memo.clone(),
            link_targets: self.link_targets.iter().filter_map(relative).collect(),
            irregular_entries: Rc::new(
                self.irregular_entries.iter().filter_map(relative).collect(),
            ),
            ..Store::new(dir.name())
        };
        let files = self.files();
        subtree.extend(files.filter_map(|(path, file)| Some((relative(path)?, file.clone()))));
        for path in self.dirs().filter_map(relative) {
            subtree.insert_dir(path);
        }
        for (path, error) in &self.unlisted {
            if let Some(path) = relative(path) {
                subtree.note_unlisted(path, error.clone());
            } else if path == dir || dir.below(path).is_some() {
                // A listing error at or above `dir` affects the entire subtree.
                subtree.note_unlisted(StorePath::new(""), error.clone());
            }
        }
        subtree
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_are_ordered_like_strings() {
        let ends = ["", "/z", "-z", "az", "za", "é", "a0000000z", "z0000000a"];
        let texts = || (1..18).flat_map(|alike| ends.map(|end| "0".repeat(alike) + end));
        for one in texts() {
            for other in texts() {
                let order = StorePath::new(&one).cmp(&StorePath::new(&other));
                assert_eq!(order, one.cmp(&other), "{one} {other}");
            }
        }
    }

    #[test]
    fn a_store_with_too_many_folders_is_refused() {
        let mut store = Store::new("s");
        (0..200_000).for_each(|number| store.insert_dir(StorePath::new(&format!("t-{number}"))));
        assert_eq!(store.is_listed(), Ok(()));
        store.insert_dir(StorePath::new("u-0"));
        assert!(
            store
                .is_listed()
                .unwrap_err()
                .why
                .contains("200000 folders")
        );
    }

    fn store(paths: &[&str]) -> Store {
        let mut store = Store::new("s");
        for path in paths {
            store.insert(StorePath::new(path), Rc::new(Vec::from(*b"x")));
        }
        store
    }

    #[test]
    fn a_listing_shows_files_and_folders_of_one_level_in_name_order() {
        let mut store = store(&["a/2", "a/1", "a/b/c", "ab/x", "top"]);
        store.insert_dir(StorePath::new("a/empty"));
        let names: Vec<String> = store
            .list(&StorePath::new("a"))
            .unwrap()
            .into_iter()
            .map(|entry| entry.name)
            .collect();
        assert_eq!(names, ["1", "2", "b", "empty"]);
        assert_eq!(
            store.list(&StorePath::new("a/1")),
            None,
            "a file is not a folder"
        );
        assert_eq!(store.list(&StorePath::new("")).unwrap().len(), 3);
    }

    #[test]
    fn paths_are_normalized() {
        assert_eq!(StorePath::new("./a//b/"), StorePath::new("a/b"));
        assert_eq!(StorePath::new("a/b").parent(), StorePath::new("a"));
    }

    #[test]
    fn a_subtree_has_only_the_files_below_its_root() {
        let inner = store(&["host/store/commitlog/0", "host/readme"])
            .rooted_at(&StorePath::new("host/store"));
        assert_eq!(inner.name(), "store");
        assert_eq!(inner.len(), 1);
        assert!(inner.get(&StorePath::new("commitlog/0")).is_some());
    }
}
