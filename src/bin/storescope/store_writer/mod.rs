//! The only code that changes a store. It serves the `repair` command, and knows nothing about
//! brokers.
//!
//! | module | responsibility |
//! |---|---|
//! | `error` | An error with its file and what to do about it. |
//! | `path` | Paths below the store's root, on any host. |
//! | `file_use` | Which of those paths the broker uses. |
//! | `attributes` | Owners, modes and times. |
//! | `place` | Resolves a path without leaving the folders that may be changed. |
//! | `disk` | Every operation that changes a file system, behind one trait. |
//! | `content` | Reads files and finds their holes. |
//! | `listing` | The sizes and times of all files, which show whether anything else has changed the store. |
//! | `lock` | Holds the broker's lock files. |
//! | `changes` | The state of each affected file and folder before and after a repair. |
//! | `draft` | Derives those states from a plan's steps. |
//! | `links` | Chooses the symbolic links that may be written through. |
//! | `transition` | Moves the files to either state, from any state in between. |
//! | `preflight` | Checks permissions and free space before the first change. |
//! | `startup_traces` | Whether a broker has run since the repair. |
//! | `undo_file` | The format of undo files. |
//! | `undo_fit` | Compares a store with an undo file. |
//! | `mark` | Writes and removes the files for `guard`. |
//! | `transaction` | Repairs a store in place, completes an interrupted repair, or reverts one. |
//! | `side_files` | Writes the undo folder and the exports. |
//! | `copy` | Makes a repaired copy. |

mod attributes;
mod changes;
mod content;
pub mod copy;
mod disk;
mod draft;
mod error;
mod file_use;
pub mod links;
mod listing;
mod lock;
pub mod mark;
mod path;
mod place;
mod preflight;
pub mod side_files;
mod startup_traces;
#[cfg(all(test, target_os = "linux"))]
mod tests;
pub mod transaction;
mod transition;
mod undo_file;
pub mod undo_fit;

pub use disk::{Disk, HostDisk};
pub use draft::Step;
pub use error::{Error, IoResultExt, Result, shown};
pub use file_use::FileUse;
pub use listing::Listing;
pub use path::RelativePath;
pub use undo_file::UndoFile;

use std::path::{Path, PathBuf};

/// Where a store is on this host.
#[derive(Clone)]
pub struct StoreLocation {
    /// The folder that the user named, or the one that holds all named directories.
    pub root: PathBuf,
    /// The folders that the user named. Only a link can lead a write out of them.
    pub named: Vec<RelativePath>,
    /// The broker's directories. None is inside another.
    pub directories: Vec<RelativePath>,
    /// The files that a running broker keeps locked.
    pub lock_files: Vec<RelativePath>,
    pub file_use: FileUse,
}

impl StoreLocation {
    /// Returns true if `path` is in one of the folders that the user named.
    fn is_named(&self, path: &Path) -> bool {
        let mut named = self.named.iter();
        named.any(|folder| path.starts_with(folder.under(&self.root)))
    }
}
