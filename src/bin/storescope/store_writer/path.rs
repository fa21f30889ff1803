//! Paths below a store's root, and their text form in an undo file.
//!
//! The text has `/` between names. A `%`, and each byte outside printable ASCII, is written as
//! `%XX`, so any name survives.

use super::error::{Error, Result};
use percent_encoding::{AsciiSet, CONTROLS, percent_decode_str, percent_encode};
use serde::{Deserialize, Serialize};
use std::ffi::OsStr;
use std::fmt;
use std::path::{Component, Path, PathBuf};
use storescope_bytes::store::StorePath;
use storescope_language::keys;

const ESCAPED: &AsciiSet = &CONTROLS.add(b'%');
/// The folder that `fsck` keeps at the top of a volume. No broker uses it, and only root can read
/// it.
pub(super) const LOST_AND_FOUND: &str = "lost+found";

/// A path that cannot lead out of the folder that it is joined to, except through a symbolic link.
/// The default is that folder itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct RelativePath(PathBuf);

impl RelativePath {
    /// Fails for an absolute path, or one with `..`. A damaged topic name can put that into a plan.
    pub fn new(path: impl AsRef<Path>) -> Result<Self> {
        let path = path.as_ref();
        // On Windows, a name with a colon selects a drive or a hidden stream of another file.
        let is_name = |part: Component<'_>| match part {
            Component::Normal(name) => !(cfg!(windows) && name.as_encoded_bytes().contains(&b':')),
            _ => false,
        };
        if !path.components().all(is_name) {
            return Err(Error::at(keys::REPAIR_ERROR_OUTSIDE, path));
        }
        Ok(Self(path.components().collect()))
    }

    /// Returns `path` relative to `root`.
    pub fn below(root: &Path, path: &Path) -> Result<Self> {
        Self::new(path.strip_prefix(root).unwrap_or(path))
    }

    /// Returns the path on this host.
    pub fn under(&self, root: &Path) -> PathBuf {
        root.iter().chain(&self.0).collect()
    }

    /// Returns the path on this host, with the symbolic links in its folders resolved as far as
    /// those folders exist.
    pub(super) fn resolved(&self, root: &Path) -> PathBuf {
        let resolve = |folder: Self| {
            let real = folder.under(root).canonicalize().ok()?;
            Some(real.join(self.0.strip_prefix(&folder.0).ok()?))
        };
        self.ancestors()
            .find_map(resolve)
            .unwrap_or_else(|| self.under(root))
    }

    /// Appends a relative path.
    pub fn join(&self, rest: impl AsRef<Path>) -> Result<Self> {
        Self::new(self.0.join(rest))
    }

    /// Returns true if this path is `folder` or inside it.
    pub fn is_within(&self, folder: &Self) -> bool {
        self.0.starts_with(&folder.0)
    }

    /// Yields the folders above this path, from its parent to the root.
    pub fn ancestors(&self) -> impl Iterator<Item = Self> {
        self.0.ancestors().skip(1).map(|path| Self(path.to_owned()))
    }

    /// Returns the folder that holds this path. The root is its own parent.
    pub fn parent(&self) -> Self {
        self.ancestors().next().unwrap_or_default()
    }

    /// Returns true for a path in [`LOST_AND_FOUND`].
    pub(super) fn is_lost_and_found(&self) -> bool {
        self.0.iter().any(|name| name == LOST_AND_FOUND)
    }

    /// Returns this path as the library names it in the store at `directory`.
    pub(super) fn in_store(&self, directory: &Self) -> StorePath {
        let names = self.0.iter().skip(directory.0.iter().count());
        names.fold(StorePath::new(""), |path, name| {
            path.join(&name.to_string_lossy())
        })
    }

    /// Returns the error for a text about this path.
    pub(super) fn error(&self, key: &'static str) -> Error {
        Error::at(key, &self.0)
    }
}

impl fmt::Display for RelativePath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.display().fmt(f)
    }
}

impl From<RelativePath> for String {
    fn from(path: RelativePath) -> Self {
        path.0.iter().map(encode).collect::<Vec<_>>().join("/")
    }
}

impl TryFrom<String> for RelativePath {
    type Error = Error;

    fn try_from(text: String) -> Result<Self> {
        Self::new(decode(&text))
    }
}

/// Returns the text form of a name, or of a link's target.
pub(super) fn encode(name: &OsStr) -> String {
    percent_encode(name.as_encoded_bytes(), ESCAPED).to_string()
}

/// Reverses [`encode`].
#[cfg(unix)]
pub(super) fn decode(text: &str) -> PathBuf {
    use std::os::unix::ffi::OsStringExt;
    std::ffi::OsString::from_vec(percent_decode_str(text).collect()).into()
}

/// Reverses [`encode`] for names in Unicode.
#[cfg(not(unix))]
pub(super) fn decode(text: &str) -> PathBuf {
    PathBuf::from(&*percent_decode_str(text).decode_utf8_lossy())
}
