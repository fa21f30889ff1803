//! Opens a store on disk for an [`Analysis`].

use super::Analysis;
use crate::broker::{BadRequest, RecoveryOptions};
use crate::brokers;
use crate::store::disk;
use crate::what_if::assessment::AssessmentScope;
use std::path::{Path, PathBuf};
use std::{fmt, io};

/// Why a store could not be opened.
#[derive(Debug)]
#[non_exhaustive]
pub enum OpenError {
    /// The path does not exist, or cannot be read.
    Unreadable { path: PathBuf, cause: io::Error },
    /// The options do not fit the files, for example because they name a store that is not there.
    Options(BadRequest),
}

impl fmt::Display for OpenError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unreadable { path, cause } => write!(formatter, "{}: {cause}", path.display()),
            Self::Options(cause) => cause.fmt(formatter),
        }
    }
}

impl std::error::Error for OpenError {}

impl Analysis {
    /// Opens the store at `path`, which is a directory, an archive or a capsule. A settings file
    /// beside or above a directory applies where `options` has no value.
    ///
    /// Files that are not a store are no error here. Their advice is "unknown", and a finding of
    /// [`Self::outcome`] says why.
    pub fn open(path: impl AsRef<Path>, options: &RecoveryOptions) -> Result<Self, OpenError> {
        let path = path.as_ref().to_owned();
        let files = if path.is_dir() {
            let directories = std::slice::from_ref(&path);
            disk::open_directories(directories, brokers::NEARBY_SETTINGS, &mut |_| {})
        } else {
            disk::open(&path, &mut |_| {})
        };
        let files = files.map_err(|cause| OpenError::Unreadable { path, cause })?;
        let opened = brokers::SUPPORTED.open(files, options, &mut |_| {});
        let opened = opened.map_err(OpenError::Options)?;
        Ok(Self::new(opened, options, AssessmentScope::default()))
    }
}
