//! Every operation with which a repair changes a file system. Tests implement [`Disk`] to stop or
//! fail each of them in turn.

use super::attributes::Attributes;
use super::error::{IoResultExt, Result, if_present};
use super::place::{AdmittedPaths, Place};
use crate::output_file::folder_of;
use crate::unfinished_file::UnfinishedFile;
use cap_std::fs::OpenOptions;
use filetime::FileTime;
use std::fs::{self, File};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::ops::Range;
use std::path::{Path, PathBuf};

/// One change to the file or folder at a path.
#[derive(Clone, Debug)]
pub enum Operation<'a> {
    /// Creates an empty file that only its owner can read. It fails if the path exists.
    CreateFile,
    /// Creates a file that has this owner, mode and synced content before it gets its name. If this
    /// user cannot give it that owner, every user may open it. It fails if the path exists.
    CreateFileFor(Attributes, &'a [u8]),
    /// Creates a file that shares its blocks with this one. It fails unless the file system has
    /// reflinks.
    CloneFrom(&'a Path),
    CreateFolder,
    /// Creates a folder that only this user can open.
    CreatePrivateFolder,
    /// Creates a symbolic link to this target.
    CreateLink(&'a Path),
    Write(u64, &'a [u8]),
    /// Replaces the content of a file, and syncs it. On Windows, only the handle that has locked a
    /// file can write to it.
    RewriteLocked(&'a File, &'a [u8]),
    SetLength(u64),
    /// Makes a range read as zeros, and releases its blocks if the file system can.
    PunchHole(Range<u64>),
    SetAttributes(Attributes),
    /// Waits until a file or folder is on the disk. The path need not be admitted.
    Sync,
    RenameTo(&'a Path),
    /// Renames a file, but fails if the new path exists.
    PublishAs(&'a Path),
    /// Removes a file or a symbolic link.
    RemoveFile,
    /// Removes an empty folder.
    RemoveFolder,
}

/// A file system that can be changed, but only at and below the paths that have been admitted.
pub trait Disk {
    /// Allows changes at and below `path`, which stands for `real_path`. No link below it is
    /// followed out of it, unless that link is admitted too.
    fn admit_as(&mut self, path: &Path, real_path: &Path);

    fn perform(&mut self, path: &Path, operation: Operation<'_>) -> io::Result<()>;

    /// Admits a path that the user has named. It need not exist yet.
    fn admit(&mut self, path: &Path) -> Result<()> {
        let real_path = if_present(path.canonicalize()).with_path(path)?;
        self.admit_as(path, real_path.as_deref().unwrap_or(path));
        Ok(())
    }

    /// Like [`Self::perform`], with the path in the error.
    fn run(&mut self, path: &Path, operation: Operation<'_>) -> Result<()> {
        self.perform(path, operation).with_path(path)
    }
}

/// The file systems of this host.
#[derive(Default)]
pub struct HostDisk {
    admitted: AdmittedPaths,
    /// The file that is being written. It is synced through the same handle, which reports any
    /// delayed write error.
    open_file: Option<(PathBuf, File)>,
    /// The paths whose owner, mode or time this user was not allowed to set. Their contents are
    /// right, so that is no failure.
    pub unset_attributes: Vec<PathBuf>,
}

impl Disk for HostDisk {
    fn admit_as(&mut self, path: &Path, real_path: &Path) {
        self.admitted.insert(path, real_path);
    }

    /// Performs the operation on the host. A file stays open between consecutive writes to it.
    fn perform(&mut self, path: &Path, operation: Operation<'_>) -> io::Result<()> {
        crate::test_stop::STORE_WRITES.stop_if_reached();
        match operation {
            Operation::CreateFile => create_private_file(&self.entry(path)?),
            Operation::CreateFileFor(attributes, content) => {
                create_file_for(&self.entry(path)?, attributes, content)
            }
            Operation::CloneFrom(original) => {
                let place = self.entry(path)?;
                reflink_copy::reflink_file_to_dir(&File::open(original)?, &place.folder, place.path)
            }
            Operation::CreateFolder => {
                let place = self.entry(path)?;
                place.folder.create_dir(place.path)
            }
            Operation::CreatePrivateFolder => create_private_folder(&self.entry(path)?),
            Operation::CreateLink(target) => host::create_link(&self.entry(path)?, target),
            Operation::Write(offset, bytes) => write_at(self.writable(path)?, offset, bytes),
            Operation::RewriteLocked(file, bytes) => {
                file.set_len(0)?;
                write_at(file, 0, bytes)?;
                file.sync_all()
            }
            Operation::SetLength(length) => self.writable(path)?.set_len(length),
            Operation::PunchHole(range) => punch_hole(self.writable(path)?, range),
            Operation::SetAttributes(attributes) => self.set_attributes(path, attributes),
            Operation::Sync => match self.open_file.take_if(|(open_path, _)| open_path == path) {
                Some((_, file)) => file.sync_all(),
                None => host::sync(path),
            },
            Operation::RenameTo(to) => {
                let (from, to) = (self.entry(path)?, self.entry(to)?);
                from.folder.rename(from.path, &to.folder, to.path)
            }
            Operation::PublishAs(to) => {
                let (from, to) = (self.entry(path)?.on_host()?, self.entry(to)?.on_host()?);
                let temporary = tempfile::TempPath::try_from_path(from)?;
                temporary.persist_noclobber(to).map_err(|error| error.error)
            }
            Operation::RemoveFile => host::remove_file(&self.entry(path)?),
            Operation::RemoveFolder => {
                let place = self.entry(path)?;
                place.folder.remove_dir(place.path)
            }
        }
    }
}

impl HostDisk {
    /// Resolves a folder entry that is about to change. The open file is known by its path, which
    /// may then name another file, so it is closed.
    fn entry(&mut self, path: &Path) -> io::Result<Place> {
        self.open_file = None;
        self.admitted.entry(path)
    }

    fn writable(&mut self, path: &Path) -> io::Result<&File> {
        let open = match self.open_file.take() {
            Some(open) if open.0 == path => open,
            _ => {
                let place = self.admitted.target(path)?;
                let mut options = OpenOptions::new();
                let file = place.folder.open_with(place.path, options.write(true))?;
                (path.to_owned(), file.into_std())
            }
        };
        Ok(&self.open_file.insert(open).1)
    }

    /// Sets each attribute that differs from `wanted`. If this user or file system cannot set one,
    /// the path is added to [`Self::unset_attributes`] and the call still succeeds.
    fn set_attributes(&mut self, path: &Path, wanted: Attributes) -> io::Result<()> {
        // Windows may set the time again when it closes a handle that has written, unless the time
        // was set through that handle.
        let is_set = match &self.open_file {
            Some((open_path, file)) if open_path == path => try_set_attributes(file, wanted)?,
            _ => {
                let file = host::open_for_attributes(&self.admitted.target(path)?)?;
                try_set_attributes(&file, wanted)?
            }
        };
        if !is_set {
            self.unset_attributes.push(path.to_owned());
        }
        Ok(())
    }
}

/// Returns false if this user or file system cannot set one of the attributes.
fn try_set_attributes(file: &File, wanted: Attributes) -> io::Result<bool> {
    let current = Attributes::of(&file.metadata()?);
    let mut results = Vec::new();
    #[cfg(unix)]
    {
        use std::os::unix::fs::{PermissionsExt, fchown};
        if let Some((user, group)) = wanted.owner
            && wanted.owner != current.owner
        {
            results.push(fchown(file, Some(user), Some(group)));
        }
        if let Some(mode) = wanted.mode
            && wanted.mode != current.mode
        {
            results.push(file.set_permissions(PermissionsExt::from_mode(mode)));
        }
    }
    if let Some((seconds, nanoseconds)) = wanted.modified
        && wanted.modified != current.modified
    {
        let time = FileTime::from_unix_time(seconds, nanoseconds);
        results.push(filetime::set_file_handle_times(file, None, Some(time)));
    }
    let mut is_set = true;
    for error in results.into_iter().filter_map(io::Result::err) {
        // A user namespace reports an owner that it does not map as invalid.
        use io::ErrorKind::{InvalidInput, PermissionDenied, Unsupported};
        if !matches!(error.kind(), PermissionDenied | Unsupported | InvalidInput) {
            return Err(error);
        }
        is_set = false;
    }
    Ok(is_set)
}

/// Opens an existing file for reading and writing, without changing it.
pub(super) fn open_for_writing(path: &Path) -> io::Result<File> {
    fs::OpenOptions::new().read(true).write(true).open(path)
}

fn create_private_file(place: &Place) -> io::Result<()> {
    let mut options = OpenOptions::new();
    #[cfg(unix)]
    cap_std::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options.write(true).create_new(true);
    place.folder.open_with(&place.path, &options).map(drop)
}

fn create_private_folder(place: &Place) -> io::Result<()> {
    #[cfg_attr(not(unix), expect(unused_mut, reason = "only Unix has modes"))]
    let mut builder = cap_std::fs::DirBuilder::new();
    #[cfg(unix)]
    cap_std::fs::DirBuilderExt::mode(&mut builder, 0o700);
    place.folder.create_dir_with(&place.path, &builder)
}

fn create_file_for(place: &Place, attributes: Attributes, content: &[u8]) -> io::Result<()> {
    let path = place.on_host()?;
    let file = UnfinishedFile::create(folder_of(&path), None)?;
    if !try_set_attributes(file.handle(), attributes)? {
        let open_to_all = Attributes {
            mode: Some(0o666),
            ..Attributes::default()
        };
        // This is refused only by a file system without modes, where no owner can be wrong.
        try_set_attributes(file.handle(), open_to_all)?;
    }
    if !content.is_empty() {
        write_at(file.handle(), 0, content)?;
        // The write has changed the time.
        try_set_attributes(file.handle(), attributes)?;
        file.handle().sync_all()?;
    }
    file.finish_as_new(&path)
}

fn write_at(mut file: &File, offset: u64, bytes: &[u8]) -> io::Result<()> {
    file.seek(SeekFrom::Start(offset))?;
    file.write_all(bytes)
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

#[cfg(unix)]
mod host {
    use super::{File, Path, Place, io};

    pub fn create_link(place: &Place, target: &Path) -> io::Result<()> {
        place.folder.symlink_contents(target, &place.path)
    }

    pub fn remove_file(place: &Place) -> io::Result<()> {
        place.folder.remove_file(&place.path)
    }

    pub fn open_for_attributes(place: &Place) -> io::Result<File> {
        Ok(place.folder.open(&place.path)?.into_std())
    }

    pub fn sync(path: &Path) -> io::Result<()> {
        match File::open(path)?.sync_all() {
            // Some network file systems have no such operation for folders.
            Err(error) if error.kind() == io::ErrorKind::InvalidInput && path.is_dir() => Ok(()),
            result => result,
        }
    }
}

/// Windows has different calls for links to files and links to folders.
#[cfg(windows)]
mod host {
    use super::{File, Path, Place, folder_of, fs, io, open_for_writing};
    use std::os::windows::fs::{FileTypeExt, OpenOptionsExt, symlink_dir, symlink_file};

    pub fn create_link(place: &Place, target: &Path) -> io::Result<()> {
        let path = place.on_host()?;
        if folder_of(&path).join(target).is_dir() {
            return symlink_dir(target, path);
        }
        symlink_file(target, path)
    }

    pub fn remove_file(place: &Place) -> io::Result<()> {
        let path = place.on_host()?;
        if fs::symlink_metadata(&path)?.file_type().is_symlink_dir() {
            return fs::remove_dir(path);
        }
        fs::remove_file(path)
    }

    pub fn open_for_attributes(place: &Place) -> io::Result<File> {
        const FILE_READ_AND_WRITE_ATTRIBUTES: u32 = 0x180;
        /// This flag allows opening a folder.
        const FILE_FLAG_BACKUP_SEMANTICS: u32 = 0x0200_0000;
        const FILE_FLAG_OPEN_REPARSE_POINT: u32 = 0x0020_0000;
        fs::OpenOptions::new()
            .access_mode(FILE_READ_AND_WRITE_ATTRIBUTES)
            .custom_flags(FILE_FLAG_BACKUP_SEMANTICS | FILE_FLAG_OPEN_REPARSE_POINT)
            .open(place.on_host()?)
    }

    /// Windows cannot sync a folder. NTFS journals the changes to folders in order.
    pub fn sync(path: &Path) -> io::Result<()> {
        if path.is_dir() {
            return Ok(());
        }
        open_for_writing(path)?.sync_all()
    }
}
