//! Temporary directories for the stores and downloads of a test.

use crate::Result;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};

/// A temporary directory that is deleted when the value is dropped.
pub struct TempDir(pub PathBuf);

impl TempDir {
    /// Creates a directory and lets `write` fill it. Each call gets its own directory, even with
    /// the same `name`.
    pub fn new(name: &str, write: impl FnOnce(&Path)) -> Result<Self> {
        static MADE: AtomicUsize = AtomicUsize::new(0);
        let nth = MADE.fetch_add(1, Ordering::Relaxed);
        let folder = format!("storescope-{}-{nth}-{name}", std::process::id());
        let folder = fixtures::scratch_folder().join(folder);
        let _ = std::fs::remove_dir_all(&folder);
        std::fs::create_dir_all(&folder)?;
        write(&folder);
        Ok(Self(folder))
    }

    /// Returns the last component of the directory's path, which the page shows as the store's
    /// name.
    pub fn name(&self) -> String {
        let name = self.0.file_name().unwrap_or_default();
        name.to_string_lossy().into_owned()
    }
}

impl Drop for TempDir {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}
