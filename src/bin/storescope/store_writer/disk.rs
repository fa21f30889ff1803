//! Every operation with which a repair changes a file system. Tests implement [`Disk`] to stop or
//! fail each of them in turn.

use super::attributes::Attributes;
use super::error::{IoResultExt, Result};
use filetime::FileTime;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::ops::Range;
use std::path::{Path, PathBuf};

/// One change to the file or folder at a path.
#[derive(Clone, Debug)]
pub enum Operation<'a> {
    /// Creates an empty file that only its owner can read. It fails if the path exists.
    CreateFile,
    /// Creates a file that shares its blocks with this one. It fails unless the file system has
    /// reflinks.
    CloneFrom(&'a Path),
    CreateFolder,
    /// Creates a symbolic link to this target.
    CreateLink(&'a Path),
    Write(u64, &'a [u8]),
    SetLength(u64),
    /// Makes a range read as zeros, and releases its blocks if the file system can.
    PunchHole(Range<u64>),
    SetAttributes(Attributes),
    /// Waits until a file or folder is on the disk.
    Sync,
    RenameTo(&'a Path),
    /// Renames a file, but fails if the new path exists.
    PublishAs(&'a Path),
    /// Removes a file or a symbolic link.
    RemoveFile,
    /// Removes an empty folder.
    RemoveFolder,
}

/// A file system that can be changed.
pub trait Disk {
    fn perform(&mut self, path: &Path, operation: Operation<'_>) -> io::Result<()>;

    /// Like [`Self::perform`], with the path in the error.
    fn run(&mut self, path: &Path, operation: Operation<'_>) -> Result<()> {
        self.perform(path, operation).with_path(path)
    }
}

/// The file systems of this host.
#[derive(Default)]
pub struct HostDisk {
    /// The file that is being written. It is synced through the same handle, which reports any
    /// delayed write error.
    open_file: Option<(PathBuf, File)>,
    /// The paths whose owner, mode or time this user was not allowed to set. Their contents are
    /// right, so that is no failure.
    pub unset_attributes: Vec<PathBuf>,
}

impl Disk for HostDisk {
    /// Performs the operation on the host. A file stays open between consecutive writes to it.
    /// Its handle is cached by path, so it is closed before any file is renamed or removed.
    fn perform(&mut self, path: &Path, operation: Operation<'_>) -> io::Result<()> {
        match operation {
            Operation::CreateFile => create_private_file(path),
            Operation::CloneFrom(original) => reflink_copy::reflink(original, path),
            Operation::CreateFolder => fs::create_dir(path),
            Operation::CreateLink(target) => create_link(target, path),
            Operation::Write(offset, bytes) => {
                let mut file = self.writable(path)?;
                file.seek(SeekFrom::Start(offset))?;
                file.write_all(bytes)
            }
            Operation::SetLength(length) => self.writable(path)?.set_len(length),
            Operation::PunchHole(range) => punch_hole(self.writable(path)?, range),
            Operation::SetAttributes(attributes) => self.set_attributes(path, attributes),
            Operation::Sync => match self.open_file.take_if(|(open_path, _)| open_path == path) {
                Some((_, file)) => file.sync_all(),
                None => sync(path),
            },
            Operation::RenameTo(to) => {
                self.close_file();
                fs::rename(path, to)
            }
            Operation::PublishAs(to) => {
                self.close_file();
                let temporary = tempfile::TempPath::try_from_path(path)?;
                temporary.persist_noclobber(to).map_err(|error| error.error)
            }
            Operation::RemoveFile => {
                self.close_file();
                fs::remove_file(path)
            }
            Operation::RemoveFolder => fs::remove_dir(path),
        }
    }
}

impl HostDisk {
    fn writable(&mut self, path: &Path) -> io::Result<&File> {
        let open = match self.open_file.take() {
            Some(open) if open.0 == path => open,
            _ => (path.to_owned(), open_for_writing(path)?),
        };
        Ok(&self.open_file.insert(open).1)
    }

    /// Closes the open file, because its path is about to name another file or none.
    fn close_file(&mut self) {
        self.open_file = None;
    }

    /// Sets each attribute that differs from `wanted`. If this user or file system cannot set one,
    /// the path is added to [`Self::unset_attributes`] and the call still succeeds.
    fn set_attributes(&mut self, path: &Path, wanted: Attributes) -> io::Result<()> {
        let current = Attributes::of(&fs::metadata(path)?);
        let mut results = Vec::new();
        #[cfg(unix)]
        {
            use std::os::unix::fs::{PermissionsExt, chown};
            if let Some((user, group)) = wanted.owner
                && wanted.owner != current.owner
            {
                results.push(chown(path, Some(user), Some(group)));
            }
            if let Some(mode) = wanted.mode
                && wanted.mode != current.mode
            {
                results.push(fs::set_permissions(path, PermissionsExt::from_mode(mode)));
            }
        }
        if let Some((seconds, nanoseconds)) = wanted.modified
            && wanted.modified != current.modified
        {
            let time = FileTime::from_unix_time(seconds, nanoseconds);
            results.push(self.set_modified_time(path, time));
        }
        for error in results.into_iter().filter_map(io::Result::err) {
            // A user namespace reports an owner that it does not map as invalid.
            use io::ErrorKind::{InvalidInput, PermissionDenied, Unsupported};
            if !matches!(error.kind(), PermissionDenied | Unsupported | InvalidInput) {
                return Err(error);
            }
            self.unset_attributes.push(path.to_owned());
        }
        Ok(())
    }

    fn set_modified_time(&self, path: &Path, time: FileTime) -> io::Result<()> {
        // Windows may set the time again when it closes a handle that has written, unless the time
        // was set through that handle.
        match &self.open_file {
            Some((open_path, file)) if cfg!(windows) && open_path == path => {
                filetime::set_file_handle_times(file, None, Some(time))
            }
            _ => filetime::set_file_mtime(path, time),
        }
    }
}

/// Opens an existing file for reading and writing, without changing it.
pub(super) fn open_for_writing(path: &Path) -> io::Result<File> {
    OpenOptions::new().read(true).write(true).open(path)
}

fn create_private_file(path: &Path) -> io::Result<()> {
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options.write(true).create_new(true).open(path).map(drop)
}

#[cfg(unix)]
fn create_link(target: &Path, path: &Path) -> io::Result<()> {
    std::os::unix::fs::symlink(target, path)
}

#[cfg(windows)]
fn create_link(target: &Path, path: &Path) -> io::Result<()> {
    std::os::windows::fs::symlink_file(target, path)
}

#[cfg(unix)]
fn sync(path: &Path) -> io::Result<()> {
    match File::open(path)?.sync_all() {
        // Some network file systems have no such operation for folders.
        Err(error) if error.kind() == io::ErrorKind::InvalidInput && path.is_dir() => Ok(()),
        result => result,
    }
}

/// Windows cannot sync a folder. NTFS journals the changes to folders in order.
#[cfg(windows)]
fn sync(path: &Path) -> io::Result<()> {
    if path.is_dir() {
        return Ok(());
    }
    open_for_writing(path)?.sync_all()
}

fn punch_hole(mut file: &File, range: Range<u64>) -> io::Result<()> {
    let length = range.end - range.start;
    #[cfg(target_os = "linux")]
    {
        use rustix::fs::{FallocateFlags, fallocate};
        let flags = FallocateFlags::PUNCH_HOLE | FallocateFlags::KEEP_SIZE;
        match fallocate(file, flags, range.start, length) {
            Err(rustix::io::Errno::OPNOTSUPP) => {}
            result => return Ok(result?),
        }
    }
    file.seek(SeekFrom::Start(range.start))?;
    io::copy(&mut io::repeat(0).take(length), &mut file).map(drop)
}
