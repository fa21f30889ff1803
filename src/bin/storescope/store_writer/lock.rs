//! Holds the lock files of a broker, in the way that Java's `FileChannel#tryLock` does.
//!
//! On Unix a process loses such a lock when it closes any handle of the file. No other code may
//! open a lock file while it is held.

use super::StoreLocation;
use super::attributes::Attributes;
use super::changes::Changes;
use super::disk::{Disk, Operation, open_for_writing};
use super::draft::attributes_for_new_file;
use super::error::{Error, IoResultExt, Result, if_present};
use super::links;
use super::path::RelativePath;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use storescope_language::keys;

#[derive(Clone, Copy, PartialEq)]
enum LockMode {
    Shared,
    Exclusive,
}

/// The locks of one broker. They are released when this value is dropped.
#[derive(Default)]
pub struct Locks {
    held: Vec<(PathBuf, File)>,
    /// The lock files that exist only for the repair. Kafka deletes its own in a clean shutdown.
    pub temporary: Vec<RelativePath>,
}

/// A store whose locks are held for writing, with the disk that may change it.
pub struct LockedStore<'d> {
    pub disk: &'d mut dyn Disk,
    pub location: StoreLocation,
    pub locks: Locks,
}

impl<'d> LockedStore<'d> {
    pub fn lock(disk: &'d mut dyn Disk, location: &StoreLocation) -> Result<Self> {
        links::confine(disk, location, &Changes::default())?;
        let mut store = Self {
            disk,
            location: location.clone(),
            locks: Locks::default(),
        };
        store.locks.acquire(store.disk, location)?;
        Ok(store)
    }

    /// Removes the temporary lock files, and releases the locks.
    pub fn unlock(mut self) -> Result<()> {
        self.remove_temporary_files()
    }

    fn remove_temporary_files(&mut self) -> Result<()> {
        while let Some(lock) = self.locks.temporary.pop() {
            remove_keeping_folder_time(self.disk, &lock.under(&self.location.root))?;
        }
        Ok(())
    }
}

impl Drop for LockedStore<'_> {
    fn drop(&mut self) {
        // Files remain only after another error, which is the one to report.
        let _ = self.remove_temporary_files();
    }
}

impl Locks {
    /// Takes the existing locks for reading. That keeps a broker out, and needs no write
    /// permission.
    pub fn shared(root: &Path, lock_files: &[RelativePath]) -> Result<Self> {
        let mut locks = Self::default();
        for path in lock_files.iter().map(|path| path.under(root)) {
            if path.is_file() {
                locks.hold(&path, File::open(&path), LockMode::Shared)?;
            }
        }
        Ok(locks)
    }

    /// Treats the lock files that an earlier run created as temporary too.
    pub fn adopt(&mut self, root: &Path, lock_files: &[RelativePath]) {
        for lock in lock_files {
            let is_held = self.held.iter().any(|(path, _)| *path == lock.under(root));
            if is_held && !self.temporary.contains(lock) {
                self.temporary.push(lock.clone());
            }
        }
    }

    /// Takes each lock for writing. A missing lock file is created as a temporary one.
    fn acquire(&mut self, disk: &mut dyn Disk, location: &StoreLocation) -> Result<()> {
        let root = &location.root;
        // The existing files come first, so that nothing is created in the store of a running
        // broker.
        let mut missing = Vec::new();
        for lock in &location.lock_files {
            let path = lock.under(root);
            match if_present(fs::symlink_metadata(&path)).with_path(&path)? {
                // A folder in the place of the lock file cannot be locked, even by a broker.
                Some(_) if path.is_dir() => {}
                Some(_) => self.hold(&path, open_for_writing(&path), LockMode::Exclusive)?,
                None if lock.parent().under(root).is_dir() => missing.push(lock),
                // The directory itself is missing, so there is nothing to lock.
                None => {}
            }
        }
        for lock in missing {
            self.create_and_hold(disk, location, lock)?;
        }
        Ok(())
    }

    /// Creates a temporary lock file, and takes its lock for writing.
    fn create_and_hold(
        &mut self,
        disk: &mut dyn Disk,
        location: &StoreLocation,
        lock: &RelativePath,
    ) -> Result<()> {
        let path = lock.under(&location.root);
        // If the process is killed and the file stays, the broker must still be able to open it.
        let attributes =
            attributes_for_new_file(&location.root, &location.file_use, &lock.parent())?;
        let folder_time = FolderTime::of_parent(&path)?;
        let create = Operation::CreateFileFor(attributes, &[]);
        disk.perform(&path, create)
            .map_err(|why| Error::caused(keys::REPAIR_ERROR_LOCK_ACCESS, &path, why))?;
        let time_result = folder_time.restore(disk);
        self.hold(&path, open_for_writing(&path), LockMode::Exclusive)?;
        // The file is registered for removal only once it is held, because a broker may have locked
        // it first. The other failure is returned after that, so that the file is removed again.
        self.temporary.push(lock.clone());
        time_result
    }

    fn hold(&mut self, path: &Path, file: io::Result<File>, mode: LockMode) -> Result<()> {
        let file = file.map_err(|why| Error::caused(keys::REPAIR_ERROR_LOCK_ACCESS, path, why))?;
        if !try_lock(&file, mode == LockMode::Exclusive).with_path(path)? {
            return Err(Error::at(keys::REPAIR_ERROR_LOCK_HELD, path));
        }
        self.held.push((path.to_owned(), file));
        Ok(())
    }
}

/// The modification time of a folder, in which a temporary lock file should leave no trace.
pub(super) struct FolderTime<'p> {
    folder: &'p Path,
    time: Attributes,
}

impl<'p> FolderTime<'p> {
    pub fn of_parent(path: &'p Path) -> Result<Self> {
        let folder = path.parent().unwrap_or(path);
        let time = Attributes::of(&fs::metadata(folder).with_path(folder)?).only_time();
        Ok(Self { folder, time })
    }

    pub fn restore(self, disk: &mut dyn Disk) -> Result<()> {
        disk.run(self.folder, Operation::SetAttributes(self.time))
    }
}

fn remove_keeping_folder_time(disk: &mut dyn Disk, path: &Path) -> Result<()> {
    let folder_time = FolderTime::of_parent(path)?;
    disk.run(path, Operation::RemoveFile)?;
    folder_time.restore(disk)
}

/// Returns false if another process holds the lock. Java uses `fcntl`, whose locks are independent
/// of those of `File::try_lock`.
#[cfg(unix)]
fn try_lock(file: &File, is_exclusive: bool) -> io::Result<bool> {
    use rustix::fs::FlockOperation::{NonBlockingLockExclusive, NonBlockingLockShared};
    use rustix::io::Errno;
    let operation = if is_exclusive {
        NonBlockingLockExclusive
    } else {
        NonBlockingLockShared
    };
    match rustix::fs::fcntl_lock(file, operation) {
        Err(Errno::AGAIN | Errno::ACCESS) => Ok(false),
        result => Ok(result.map(|()| true)?),
    }
}

/// Returns false if another process holds the lock.
#[cfg(not(unix))]
fn try_lock(file: &File, is_exclusive: bool) -> io::Result<bool> {
    let result = if is_exclusive {
        file.try_lock()
    } else {
        file.try_lock_shared()
    };
    match result {
        Ok(()) => Ok(true),
        Err(fs::TryLockError::WouldBlock) => Ok(false),
        Err(fs::TryLockError::Error(error)) => Err(error),
    }
}
