//! The error of a repair: a message that names the file, the cause and what to do.

use std::path::Path;
use std::{fmt, io};

pub type Result<T> = std::result::Result<T, Error>;

/// Why a repair was refused or has stopped.
#[derive(Debug)]
pub struct Error {
    message: String,
    /// True if the store may already have been changed.
    pub is_store_changed: bool,
}

impl From<String> for Error {
    fn from(message: String) -> Self {
        Self {
            message,
            is_store_changed: false,
        }
    }
}

impl Error {
    /// Marks an error that occurred while the store was being changed, and adds what to do next.
    pub fn after_changes(self, remedy: &str) -> Self {
        Self {
            message: format!("{}; {remedy}", self.message),
            is_store_changed: true,
        }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

/// Adds a path to an error that has none.
pub(super) trait IoResultExt<T> {
    fn with_path(self, path: &Path) -> Result<T>;
}

impl<T, E: fmt::Display> IoResultExt<T> for std::result::Result<T, E> {
    fn with_path(self, path: &Path) -> Result<T> {
        self.map_err(|error| format!("{}: {error}", path.display()).into())
    }
}

/// Turns the error for a path that does not exist into `None`.
pub(super) fn if_present<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    use io::ErrorKind::{NotADirectory, NotFound};
    match result {
        Err(error) if matches!(error.kind(), NotFound | NotADirectory) => Ok(None),
        other => other.map(Some),
    }
}

/// Formats a number of bytes for a message.
pub(super) fn size(bytes: u64) -> String {
    storescope::language::numbers::bytes(i64::try_from(bytes).unwrap_or(i64::MAX))
}
