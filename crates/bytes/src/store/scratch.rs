//! Temporary files for data that does not fit in memory.

use std::io::{self, Read, Seek, Write};

/// An open temporary file.
pub trait ScratchFile: Read + Write + Seek {}
impl<T: Read + Write + Seek> ScratchFile for T {}

/// Creates a temporary file that has no name and disappears when it is closed.
pub type TempFileFactory = fn() -> io::Result<Box<dyn ScratchFile>>;

/// This platform's way to create a temporary file.
#[cfg(not(target_arch = "wasm32"))]
pub(crate) const TEMP_FILE: Option<TempFileFactory> = Some(super::disk::temp_file);
/// A browser has no temporary files.
#[cfg(target_arch = "wasm32")]
pub(crate) const TEMP_FILE: Option<TempFileFactory> = None;
