//! Opens a store on disk for an [`Analysis`].

use super::Analysis;
use crate::input::NEARBY_SETTINGS;
use std::path::{Path, PathBuf};
use std::{fmt, io};
use storescope_bytes::store::host::Host;
use storescope_bytes::store::{Store, disk};
use storescope_model::broker::{BadRequest, RecoveryOptions};
use storescope_view::capsule::NAMES_FILE_SUFFIX;

/// Why a store could not be opened.
#[derive(Debug)]
#[non_exhaustive]
pub enum OpenError {
    /// The path does not exist, or cannot be read.
    Unreadable { path: PathBuf, cause: io::Error },
    /// A directory cannot be listed. The error names it.
    Unlisted(io::Error),
    /// The options do not fit the files, for example because they name a store that is not there.
    Options(BadRequest),
}

impl fmt::Display for OpenError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unreadable { path, cause } => write!(formatter, "{}: {cause}", path.display()),
            Self::Unlisted(cause) => cause.fmt(formatter),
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
        let files = Self::list_files(&[path.as_ref().to_owned()], &mut drop)?;
        Self::from_files(files, options, &mut drop).map_err(OpenError::Options)
    }

    /// Lists the files at one path, or in several directories of one broker, for
    /// [`Self::from_files`]. `progress` receives the number of files found so far.
    pub fn list_files(
        paths: &[PathBuf],
        progress: &mut dyn FnMut(usize),
    ) -> Result<Store, OpenError> {
        match paths {
            [path] if !path.is_dir() => list_file(path, progress),
            directories => disk::open_directories(directories, NEARBY_SETTINGS, progress)
                .map_err(OpenError::Unlisted),
        }
    }

    /// Like [`Self::list_files`]. If `paths` are the directories of `host`, the analysis opens
    /// exactly what that broker opens.
    pub fn list_files_of_host(
        paths: &[PathBuf],
        host: Option<&Host>,
        progress: &mut dyn FnMut(usize),
    ) -> Result<Store, OpenError> {
        match host.filter(|host| host.is_at(paths)) {
            Some(host) => {
                disk::open_host(host, paths, NEARBY_SETTINGS, progress).map_err(OpenError::Unlisted)
            }
            None => Self::list_files(paths, progress),
        }
    }
}

/// Lists a file, together with the real names of a redacted capsule if they are beside it.
fn list_file(path: &Path, progress: &mut dyn FnMut(usize)) -> Result<Store, OpenError> {
    let mut list = |path: &Path| {
        disk::open(path, progress).map_err(|cause| OpenError::Unreadable {
            path: path.to_owned(),
            cause,
        })
    };
    let mut files = list(path)?;
    let names_paths = [names_file_path(path), displaced_names_path(path)];
    for names_path in names_paths.iter().filter(|path| path.is_file()) {
        for (name, file) in list(names_path)?.files() {
            files.insert(name.clone(), file.clone());
        }
    }
    Ok(files)
}

/// Returns the path of the file that maps the redacted names in a capsule to real names:
/// `case.names.json` for `case.zip`.
pub fn names_file_path(capsule: &Path) -> PathBuf {
    capsule.with_extension(NAMES_FILE_SUFFIX.trim_start_matches('.'))
}

/// Returns where the names of a capsule go when another one takes its [`names_file_path`]:
/// `case.zip.names.json` for `case.zip`, once there is also a `case.html`.
pub fn displaced_names_path(capsule: &Path) -> PathBuf {
    let mut path = capsule.as_os_str().to_owned();
    path.push(NAMES_FILE_SUFFIX);
    path.into()
}
