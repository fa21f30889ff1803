//! The temporary file that an output is written to.
//!
//! An export is large and unredacted, so an interrupted one must not stay behind. On Linux the file
//! has no name until it is complete, and the system removes it however the process ends. Other
//! systems, and file systems such as NFS, need a hidden file.

use std::fs::{File, Metadata};
use std::io::{self, Write};
use std::path::Path;
pub use tempfile::TempPath;

/// The permissions of a new file before the umask applies. Reports are meant to be shared.
#[cfg(unix)]
const USUAL_MODE: u32 = 0o666;
/// The permissions of a private file, and of any file until it has those of the one it replaces.
#[cfg(unix)]
const PRIVATE_MODE: u32 = 0o600;

/// A file that is removed if it is dropped before it is finished.
pub struct UnfinishedFile {
    file: File,
    name: Option<TempPath>,
}

impl UnfinishedFile {
    /// Creates a file in `folder`. It gets the permissions of the `replaced` file, as it would with
    /// the shell's `>`.
    pub fn create(folder: &Path, replaced: Option<&Metadata>) -> io::Result<Self> {
        let created = Self::open(folder, replaced.is_some())?;
        if let Some(replaced) = replaced {
            copy_permissions(&created.file, replaced)?;
        }
        Ok(created)
    }

    /// Creates a file in `folder` that only this user can read.
    pub fn create_private(folder: &Path) -> io::Result<Self> {
        Self::open(folder, true)
    }

    fn open(folder: &Path, is_private: bool) -> io::Result<Self> {
        if let Some(file) = unnamed::create(folder, is_private) {
            return Ok(Self { file, name: None });
        }
        let (file, name) = hidden_file(is_private).tempfile_in(folder)?.into_parts();
        let name = Some(name);
        Ok(Self { file, name })
    }

    pub fn handle(&self) -> &File {
        &self.file
    }

    /// Gives the file the name `path`, which must not exist.
    pub fn finish_as_new(self, path: &Path) -> io::Result<()> {
        match self.name {
            Some(name) => name.persist_noclobber(path).map_err(|error| error.error),
            None => unnamed::link(&self.file, path),
        }
    }

    /// Syncs the file, and returns its temporary name in `folder`.
    pub fn finish(self, folder: &Path) -> io::Result<TempPath> {
        self.file.sync_all()?;
        match self.name {
            Some(name) => Ok(name),
            None => {
                let linked =
                    hidden_file(false).make_in(folder, |path| unnamed::link(&self.file, path))?;
                Ok(linked.into_temp_path())
            }
        }
    }
}

impl Write for UnfinishedFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

#[cfg(unix)]
fn initial_mode(is_private: bool) -> u32 {
    if is_private { PRIVATE_MODE } else { USUAL_MODE }
}

#[cfg_attr(not(unix), expect(unused_variables, reason = "only Unix has modes"))]
fn hidden_file(is_private: bool) -> tempfile::Builder<'static, 'static> {
    let mut builder = tempfile::Builder::new();
    builder.prefix(".storescope-");
    #[cfg(unix)]
    builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(initial_mode(
        is_private,
    )));
    builder
}

#[cfg(unix)]
fn copy_permissions(file: &File, from: &Metadata) -> io::Result<()> {
    use std::os::unix::fs::{MetadataExt, PermissionsExt, fchown};
    // Only root can give a file away. If the group cannot be kept either, its permissions must not
    // pass to another group.
    let owned = fchown(file, Some(from.uid()), Some(from.gid()));
    let kept = match owned.or_else(|_| fchown(file, None, Some(from.gid()))) {
        Ok(()) => 0o777,
        Err(_) => 0o707,
    };
    match file.set_permissions(PermissionsExt::from_mode(from.mode() & kept)) {
        // A file system without modes, such as FAT, refuses the change.
        Err(_) if file.metadata()?.mode() == from.mode() => Ok(()),
        changed => changed,
    }
}

#[cfg(not(unix))]
fn copy_permissions(file: &File, from: &Metadata) -> io::Result<()> {
    file.set_permissions(from.permissions())
}

#[cfg(target_os = "linux")]
mod unnamed {
    use rustix::fs::{AtFlags, CWD, Mode, OFlags, linkat, open};
    use std::fs::File;
    use std::io;
    use std::os::fd::AsRawFd;
    use std::path::{Path, PathBuf};

    /// Creates a file without a name, unless the file system cannot, or `/proc` is missing and the
    /// file could never get one.
    pub fn create(folder: &Path, is_private: bool) -> Option<File> {
        let flags = OFlags::TMPFILE | OFlags::WRONLY | OFlags::CLOEXEC;
        let mode = Mode::from_raw_mode(super::initial_mode(is_private));
        let file = File::from(open(folder, flags, mode).ok()?);
        descriptor_path(&file).exists().then_some(file)
    }

    /// Gives the file a name.
    pub fn link(file: &File, path: &Path) -> io::Result<()> {
        Ok(linkat(
            CWD,
            descriptor_path(file),
            CWD,
            path,
            AtFlags::SYMLINK_FOLLOW,
        )?)
    }

    fn descriptor_path(file: &File) -> PathBuf {
        format!("/proc/self/fd/{}", file.as_raw_fd()).into()
    }
}

#[cfg(not(target_os = "linux"))]
mod unnamed {
    use std::fs::File;
    use std::io;
    use std::path::Path;

    /// Returns `None`, because only Linux can name a file later.
    pub fn create(_: &Path, _: bool) -> Option<File> {
        None
    }

    /// Always fails.
    pub fn link(_: &File, _: &Path) -> io::Result<()> {
        Err(io::ErrorKind::Unsupported.into())
    }
}
