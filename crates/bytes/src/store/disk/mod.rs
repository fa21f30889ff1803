//! Opens a directory or a file on disk as a [`Store`]. This is the only module of the library that
//! opens paths. Files are opened read-only and on demand.

mod directories;
mod hidden_content;
mod host;

pub use directories::{common_folder, open_directories, open_top_level};
pub use hidden_content::entries_with_hidden_content;
pub use host::open_host;

use super::stripes::{ScanTask, ScanThreadPool, StripeResults};
use super::{DiskUsage, ReadAt, ReadError, ScratchFile, Store, StorePath};
use crate::decode::num::u64_of;
use std::collections::{HashMap, HashSet, VecDeque};
use std::ffi::OsStr;
use std::fs::{self, File, Metadata};
use std::io;
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, LazyLock, Mutex, PoisonError};
use std::time::UNIX_EPOCH;
use walkdir::WalkDir;

static COMPLETED_REQUESTS: AtomicU64 = AtomicU64::new(0);

/// Returns the number of reads and listed entries so far, in all threads. It tells a slow disk from
/// one that hangs, and never affects a result.
pub fn completed_requests() -> u64 {
    COMPLETED_REQUESTS.load(Ordering::Relaxed)
}

fn count_request() {
    COMPLETED_REQUESTS.fetch_add(1, Ordering::Relaxed);
}

/// Lists every file and folder below `root`, or `root` itself if it is a file. It follows symbolic
/// links, as the broker does. `listed` receives the number of files found so far.
pub fn open(root: &Path, listed: &mut dyn FnMut(usize)) -> io::Result<Store> {
    let name = root
        .canonicalize()
        .unwrap_or_else(|_| root.to_path_buf())
        .file_name()
        .map(escape_name)
        .unwrap_or_default();
    let mut store = Store::new(&name);
    let handles = Arc::default();
    let meta = fs::metadata(root)?;
    if meta.is_file() {
        let file = open_file(root, &meta, &handles)?;
        store.insert(StorePath::new("").join(&name), file);
    } else {
        list_tree(&mut store, root, root, &handles, listed)?;
        store.set_disk_usage(disk_usage(root));
    }
    Ok(store)
}

/// Adds `directory` and everything below it to `store`, with paths relative to `root`.
/// `on_progress` receives the number of files so far.
fn list_tree(
    store: &mut Store,
    root: &Path,
    directory: &Path,
    handles: &Arc<FileHandleCache>,
    on_progress: &mut dyn FnMut(usize),
) -> io::Result<()> {
    // An unreadable `directory` is an error, whereas unreadable entries below it are only recorded.
    fs::read_dir(directory)?;
    let top = to_store_path(root, directory);
    #[cfg(unix)]
    record_directory_access(store, &top, directory)?;
    store.insert_dir(top);
    walk_tree(directory, |host_path, entry| {
        let path = to_store_path(root, host_path);
        #[cfg(unix)]
        if let WalkEntry::Folder(meta) | WalkEntry::File(meta) = &entry {
            store.accesses.record(&path, meta);
        }
        match entry {
            WalkEntry::Folder(_) => {
                store.link_targets.extend(link_target(root, host_path));
                store.insert_dir(path);
            }
            WalkEntry::File(meta) => match open_file(host_path, &meta, handles) {
                Ok(file) => store.insert(path, file),
                Err(error) => record_unlisted(store, path, host_path, &error),
            },
            WalkEntry::Unreadable(error) => record_unlisted(store, path, host_path, &error),
        }
        on_progress(store.len());
        store
            .check_entry_limits()
            .map_err(|error| io::Error::other(error.why))
    })
}

/// Records the owner and mode of an input directory, and whether this process may write to it.
#[cfg(unix)]
fn record_directory_access(
    store: &mut Store,
    path: &StorePath,
    directory: &Path,
) -> io::Result<()> {
    let meta = fs::metadata(directory)?;
    // The folders between the root and the directory are not part of the input, so they count as
    // the first directory does.
    if store.is_empty() {
        store.accesses.record(&StorePath::new(""), &meta);
    }
    store.accesses.record(path, &meta);
    if rustix::fs::access(directory, rustix::fs::Access::WRITE_OK).is_err() {
        store.accesses.is_read_only_here = true;
    }
    Ok(())
}

/// Returns the folder below `root` that `path` leads to, if `path` is a symbolic link to one.
fn link_target(root: &Path, path: &Path) -> Option<StorePath> {
    if !path.is_symlink() {
        return None;
    }
    match (root.canonicalize(), path.canonicalize()) {
        (Ok(root), Ok(target)) if target.starts_with(&root) => Some(to_store_path(&root, &target)),
        _ => None,
    }
}

fn open_file(
    path: &Path,
    meta: &Metadata,
    handles: &Arc<FileHandleCache>,
) -> io::Result<Rc<dyn ReadAt>> {
    // Check now that the file is readable. A broker memory-maps all of its files at startup, so
    // even a file that it never reads must be readable.
    check_readable(path)?;
    Ok(Rc::new(DiskFile {
        path: path.to_owned(),
        size: meta.len(),
        modified: modified_ms(meta),
        id: FileId::new(path, meta)?,
        open: handles.clone(),
    }))
}

/// Creates an unnamed temporary file, which disappears when it is closed.
pub(crate) fn temp_file() -> io::Result<Box<dyn ScratchFile>> {
    Ok(Box::new(tempfile::tempfile()?))
}

/// Fails if the file is not readable. It tries the `access` system call first, which takes half as
/// long as opening the file.
#[cfg(target_os = "linux")]
fn check_readable(path: &Path) -> io::Result<()> {
    rustix::fs::access(path, rustix::fs::Access::READ_OK).or_else(|_| File::open(path).map(drop))
}

#[cfg(not(target_os = "linux"))]
fn check_readable(path: &Path) -> io::Result<()> {
    File::open(path).map(drop)
}

fn modified_ms(meta: &Metadata) -> Option<i64> {
    let since = meta.modified().ok()?.duration_since(UNIX_EPOCH).ok()?;
    i64::try_from(since.as_millis()).ok()
}

/// Returns the usage of the disk that holds `root`.
fn disk_usage(root: &Path) -> Option<DiskUsage> {
    let disk = fs4::statvfs(root).ok()?;
    Some(DiskUsage {
        used: disk.total_space().saturating_sub(disk.free_space()),
        free: disk.available_space(),
    })
}

/// Returns the metadata of the file or folder that `entry` leads to.
///
/// NTFS updates the size and time in a folder's listing only when the file is closed, so a power
/// failure leaves them outdated. On Windows this therefore asks the file itself.
pub fn current_metadata(entry: &walkdir::DirEntry) -> io::Result<Metadata> {
    if cfg!(windows) {
        return fs::metadata(entry.path());
    }
    Ok(entry.metadata()?)
}

/// Records a path that could not be listed or opened.
fn record_unlisted(store: &mut Store, inner: StorePath, path: &Path, error: &io::Error) {
    store.insert_dir(inner.parent());
    let why = ReadError {
        file: path.display().to_string(),
        offset: 0,
        len: 0,
        why: error.to_string(),
    };
    store.note_unlisted(inner, why);
}

/// Lists only the names in a folder, and in those of its subfolders that it `enters` by their
/// names. All files appear empty.
pub fn list_two_levels_of_names(root: &Path, enters: impl Fn(&str) -> bool) -> Store {
    let mut store = Store::new("");
    let mut pending = vec![root.to_owned()];
    while let Some(folder) = pending.pop() {
        for entry in fs::read_dir(&folder).into_iter().flatten().flatten() {
            let (path, kind) = (entry.path(), entry.file_type());
            let inner = to_store_path(root, &path);
            if !kind.is_ok_and(|kind| kind.is_dir() || kind.is_symlink() && path.is_dir()) {
                store.insert(inner, Rc::new(Vec::new()));
                continue;
            }
            if folder == root && enters(inner.name()) {
                pending.push(path);
            }
            store.insert_dir(inner);
        }
    }
    store
}

/// Returns true if `place` is a file or folder that [`open`] would list for `root`, or is inside
/// one. Symbolic links are followed.
pub fn contains_path(root: &Path, place: &Path) -> io::Result<bool> {
    let mut sought = HashSet::new();
    for above in place.canonicalize()?.ancestors() {
        sought.insert(FileId::new(above, &fs::metadata(above)?)?);
    }
    let is_sought =
        |path: &Path, meta: &Metadata| FileId::new(path, meta).is_ok_and(|it| sought.contains(&it));
    let mut reached = is_sought(root, &fs::metadata(root)?);
    walk_tree(root, |path, visited| {
        match visited {
            WalkEntry::Folder(meta) | WalkEntry::File(meta) => reached |= is_sought(path, &meta),
            WalkEntry::Unreadable(_) => {}
        }
        Ok(())
    })?;
    Ok(reached)
}

/// Returns `start` and all its ancestor folders, along both the given path and the targets of any
/// symbolic links in that path. The canonical path alone would miss a store whose subfolder links
/// to another disk.
pub fn folders_above(start: &Path) -> io::Result<Vec<PathBuf>> {
    // Fail early on a cycle of symbolic links, which `canonicalize` detects.
    start.canonicalize()?;
    let mut folders = Vec::new();
    let mut pending = VecDeque::from([std::path::absolute(start)?]);
    while let Some(path) = pending.pop_front() {
        if folders.contains(&path) {
            continue;
        }
        // In a path, `..` means the parent of a symbolic link's target. Resolve the components
        // before `..` first.
        let is_not_parent_dir = |part: &Component<'_>| *part != Component::ParentDir;
        let head: PathBuf = path.components().take_while(is_not_parent_dir).collect();
        let tail: PathBuf = path.components().skip_while(is_not_parent_dir).collect();
        let parent = head.parent().unwrap_or(&head);
        // `read_link` fails for anything but a link, so an error means that there is no target.
        let link_target = fs::read_link(&head).map(|target| parent.join(target)).ok();

        if tail.as_os_str().is_empty() {
            pending.push_back(parent.to_owned());
            pending.extend(link_target);
            folders.push(path);
        } else if let Some(link_target) = link_target {
            pending.push_back(link_target.join(&tail));
        } else {
            // `head` is not a link, so the first `..` cancels its last component.
            let after_parent_dir: PathBuf = tail.components().skip(1).collect();
            pending.push_back(parent.join(after_parent_dir));
        }
    }
    Ok(folders)
}

/// An entry that a directory walk visits.
enum WalkEntry {
    Folder(Metadata),
    File(Metadata),
    /// A path that could not be read. The listing may therefore lack files that the broker would
    /// load.
    Unreadable(io::Error),
}

impl WalkEntry {
    fn rejected(reason: &str) -> Self {
        Self::Unreadable(io::Error::other(reason))
    }
}

/// The maximum number of symbolic links to one folder that are followed. A real store has one or
/// two. Without a limit, the walk would never finish on folders that link to each other.
const MAX_LINKS_PER_FOLDER: u32 = 8;

/// Visits every file and folder below `root`, and continues after any that cannot be read. It
/// follows up to [`MAX_LINKS_PER_FOLDER`] symbolic links to each folder.
fn walk_tree(
    root: &Path,
    mut visit: impl FnMut(&Path, WalkEntry) -> io::Result<()>,
) -> io::Result<()> {
    let mut link_counts: HashMap<FileId, u32> = HashMap::new();
    let mut entries = WalkDir::new(root)
        .min_depth(1)
        .follow_links(true)
        .into_iter();
    while let Some(result) = entries.next() {
        count_request();
        let entry = match result {
            Ok(entry) => entry,
            Err(error) => {
                let path = error.path().unwrap_or(root).to_owned();
                visit(&path, entry_for_error(&path, error))?;
                continue;
            }
        };
        let mut classified = classify_entry(&entry);
        if let WalkEntry::Folder(meta) = &classified
            && entry.path_is_symlink()
            && let Ok(folder) = FileId::new(entry.path(), meta)
        {
            let link_count = link_counts.entry(folder).or_default();
            *link_count = link_count.saturating_add(1);
            if *link_count > MAX_LINKS_PER_FOLDER {
                entries.skip_current_dir();
                classified = WalkEntry::rejected("too many symbolic links point to it");
            }
        }
        visit(entry.path(), classified)?;
    }
    Ok(())
}

fn entry_for_error(path: &Path, error: walkdir::Error) -> WalkEntry {
    match fs::metadata(path) {
        // A link to an ancestor is a folder whose contents are already being listed.
        Ok(meta) if error.loop_ancestor().is_some() => WalkEntry::Folder(meta),
        _ => WalkEntry::Unreadable(error.into()),
    }
}

fn classify_entry(entry: &walkdir::DirEntry) -> WalkEntry {
    match current_metadata(entry) {
        Ok(meta) if meta.is_dir() => WalkEntry::Folder(meta),
        Ok(meta) if meta.is_file() => WalkEntry::File(meta),
        // Opening a special file could block or have side effects.
        Ok(_) => WalkEntry::rejected("it is a pipe, a socket or a device, not a regular file"),
        Err(error) => WalkEntry::Unreadable(error),
    }
}

/// Converts a host path to a path relative to the store's root.
fn to_store_path(root: &Path, path: &Path) -> StorePath {
    let below = path.strip_prefix(root).unwrap_or(path);
    below.iter().fold(StorePath::new(""), |folder, name| {
        folder.join(&escape_name(name))
    })
}

/// Converts a path in a store back to a host path below `root`. An escaped name is looked up in its
/// folder. The path need not exist.
pub fn to_host_path(root: &Path, path: &StorePath) -> io::Result<PathBuf> {
    let mut host = root.to_owned();
    for name in path.as_str().split_terminator('/') {
        let mut found = None;
        if name.contains("\\x") && host.is_dir() {
            let entries = fs::read_dir(&host)?.collect::<io::Result<Vec<_>>>()?;
            let mut names = entries.iter().map(fs::DirEntry::file_name);
            found = names.find(|entry| escape_name(entry) == name);
        }
        host.push(found.unwrap_or_else(|| name.into()));
    }
    Ok(host)
}

/// Converts a file name to text. Invalid UTF-8 bytes are escaped, so that different names stay
/// different.
fn escape_name(name: &OsStr) -> String {
    let mut text = String::new();
    for chunk in name.as_encoded_bytes().utf8_chunks() {
        text.push_str(chunk.valid());
        for byte in chunk.invalid() {
            text.push_str(&format!("\\x{byte:02x}"));
        }
    }
    text
}

/// The identity of a file or folder, independent of the path to it.
#[cfg(unix)]
#[derive(Clone, PartialEq, Eq, Hash)]
struct FileId {
    device: u64,
    number: u64,
}

#[cfg(unix)]
impl FileId {
    #[expect(
        clippy::unnecessary_wraps,
        reason = "the version for other hosts can fail"
    )]
    fn new(_: &Path, meta: &Metadata) -> io::Result<Self> {
        use std::os::unix::fs::MetadataExt;
        Ok(Self {
            device: meta.dev(),
            number: meta.ino(),
        })
    }
}

#[cfg(not(unix))]
#[derive(Clone, PartialEq, Eq, Hash)]
struct FileId(PathBuf);

#[cfg(not(unix))]
impl FileId {
    fn new(path: &Path, _: &Metadata) -> io::Result<Self> {
        path.canonicalize().map(Self)
    }
}

/// The most recently used file handles. A process may usually open only 1,024 files, and a store
/// can have more.
#[derive(Default)]
struct FileHandleCache(Mutex<VecDeque<(FileId, Arc<File>)>>);

impl FileHandleCache {
    const MAX_OPEN: usize = 32;

    fn get(&self, id: &FileId, open: impl FnOnce() -> io::Result<File>) -> io::Result<Arc<File>> {
        let mut files = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let known = files.iter().position(|(other, _)| other == id);
        let file = match known.and_then(|at| files.remove(at)) {
            Some((_, file)) => file,
            None => Arc::new(open()?),
        };
        if files.len() >= Self::MAX_OPEN {
            files.pop_front();
        }
        files.push_back((id.clone(), file.clone()));
        Ok(file)
    }
}

#[derive(Clone)]
struct DiskFile {
    path: PathBuf,
    size: u64,
    modified: Option<i64>,
    id: FileId,
    open: Arc<FileHandleCache>,
}

impl DiskFile {
    fn open_handle(&self) -> io::Result<Arc<File>> {
        self.open.get(&self.id, || {
            // Check before opening: the path may have been replaced by a pipe, which would block.
            let now = fs::metadata(&self.path)?;
            if now.is_file() && FileId::new(&self.path, &now)? == self.id {
                File::open(&self.path)
            } else {
                Err(io::Error::other(
                    "the file was replaced after it was listed",
                ))
            }
        })
    }
}

/// Returns the number of extra threads that are worth starting to scan `size` bytes.
fn scan_threads_for(size: u64) -> usize {
    /// The smallest range that is scanned with extra threads. It is below the size of a consume
    /// queue file, so that several such files can be scanned in parallel.
    const MIN_BYTES: u64 = 4 << 20;
    /// The thread limit. With more threads, the single thread that consumes their results would be
    /// the bottleneck.
    const MAX_THREADS: usize = 8;
    /// The number of CPU cores. It is cached because querying it reads several system files.
    static CORES: LazyLock<usize> =
        LazyLock::new(|| std::thread::available_parallelism().map_or(1, usize::from));
    match size {
        MIN_BYTES.. => CORES.min(MAX_THREADS).saturating_sub(1),
        _ => 0,
    }
}

impl ReadAt for DiskFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn start_parallel_scan(&self, task: ScanTask) -> Option<StripeResults> {
        let threads = scan_threads_for(task.size());
        ScanThreadPool::start_scan(self, task, threads)
    }

    /// Only Linux is asked for holes. From an offset inside data, macOS seeks to the next data
    /// region, so the rest of the current one would be taken for zeros.
    #[cfg(target_os = "linux")]
    fn data_from(&self, offset: u64) -> Option<u64> {
        use rustix::fs::{SeekFrom, seek};
        use rustix::io::Errno;
        if offset >= self.size {
            return None;
        }
        // Moving the shared file position is harmless, because every read passes its own offset. If
        // the seek fails, assume that there is data at `offset`, and let a later read report the
        // error.
        match self
            .open_handle()
            .map(|file| seek(&*file, SeekFrom::Data(offset)))
        {
            Ok(Ok(data)) => Some(data),
            Ok(Err(Errno::NXIO)) => None,
            _ => Some(offset),
        }
    }

    fn modified(&self) -> Option<i64> {
        self.modified
    }

    fn host_path(&self) -> Option<&OsStr> {
        Some(self.path.as_os_str())
    }

    /// Asks the operating system whether another process holds a lock on the file, without taking
    /// the lock.
    #[cfg(unix)]
    fn is_locked(&self) -> bool {
        use rustix::process::{FlockType, fcntl_getlk};
        let holder = |file: Arc<File>| fcntl_getlk(&*file, &FlockType::WriteLock.into());
        matches!(self.open_handle().map(holder), Ok(Ok(Some(_))))
    }

    /// Windows cannot be asked who holds a lock, so this takes a shared one and releases it at
    /// once.
    #[cfg(windows)]
    fn is_locked(&self) -> bool {
        File::open(&self.path).is_ok_and(|file| {
            let attempt = file.try_lock_shared();
            // Closing the file releases the lock too, but Windows may delay that.
            let released = attempt.and_then(|()| file.unlock().map_err(fs::TryLockError::Error));
            matches!(released, Err(fs::TryLockError::WouldBlock))
        })
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let read = self
            .open_handle()
            .and_then(|file| read_exact_at(&file, offset, buf));
        count_request();
        read.map_err(|error| ReadError {
            file: self.path.display().to_string(),
            offset,
            len: u64_of(buf.len()),
            why: match error.kind() {
                io::ErrorKind::UnexpectedEof => {
                    "the file was truncated after it was listed".to_owned()
                }
                _ => error.to_string(),
            },
        })
    }
}

#[cfg(unix)]
fn read_exact_at(file: &File, offset: u64, buf: &mut [u8]) -> io::Result<()> {
    std::os::unix::fs::FileExt::read_exact_at(file, buf, offset)
}

/// Each read passes its own offset, because the scanning threads share one handle and its file
/// position.
#[cfg(windows)]
fn read_exact_at(file: &File, offset: u64, buf: &mut [u8]) -> io::Result<()> {
    use std::io::Read;
    use std::os::windows::fs::FileExt;

    struct PositionedReader<'f> {
        file: &'f File,
        offset: u64,
    }

    impl Read for PositionedReader<'_> {
        fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
            let len = self.file.seek_read(buf, self.offset)?;
            self.offset = self.offset.saturating_add(u64_of(len));
            Ok(len)
        }
    }

    PositionedReader { file, offset }.read_exact(buf)
}

/// Reads at an offset on systems without a positioned read. A lock keeps other threads from seeking
/// between the seek and the read.
#[cfg(not(any(unix, windows)))]
fn read_exact_at(mut file: &File, offset: u64, buf: &mut [u8]) -> io::Result<()> {
    use std::io::{Read, Seek, SeekFrom};
    static POSITION: Mutex<()> = Mutex::new(());
    let _guard = POSITION.lock().unwrap_or_else(PoisonError::into_inner);
    file.seek(SeekFrom::Start(offset))?;
    file.read_exact(buf)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_is_measured_if_the_path_exists() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR"));
        assert!(disk_usage(root).unwrap().used > 0);
        assert!(cfg!(windows) || disk_usage(&root.join("missing")).is_none());
    }
}
