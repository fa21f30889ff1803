//! The only code that changes a store. It serves the `repair` command, and knows nothing about
//! brokers.
//!
//! | module | responsibility |
//! |---|---|
//! | `error` | An error with its file and what to do about it. |
//! | `path` | Paths below the store's root, on any host. |
//! | `attributes` | Owners, modes and times. |
//! | `disk` | Every operation that changes a file system, behind one trait. |
//! | `content` | Reads files and finds their holes. |
//! | `listing` | The sizes and times of all files, which show whether anything else has changed the store. |
//! | `lock` | Holds the broker's lock files. |
//! | `changes` | The state of each affected file and folder before and after a repair. |
//! | `draft` | Derives those states from a plan's steps. |
//! | `transition` | Moves the files to either state, from any state in between. |
//! | `preflight` | Checks permissions and free space before the first change. |
//! | `undo_file` | The format of undo files. |
//! | `in_place` | Repairs a store, completes an interrupted repair, or reverts one. |
//! | `copy` | Makes a repaired copy. |

mod attributes;
mod changes;
mod content;
pub mod copy;
mod disk;
mod draft;
mod error;
pub mod in_place;
mod listing;
mod lock;
mod path;
mod preflight;
#[cfg(all(test, target_os = "linux"))]
mod tests;
mod transition;
mod undo_file;

pub use disk::HostDisk;
pub use draft::Step;
pub use error::{Error, Result};
pub use listing::Listing;
pub use path::RelativePath;
pub use undo_file::UndoFile;

use std::path::PathBuf;

/// Where a store is on this host.
#[derive(Clone)]
pub struct StoreLocation {
    /// The folder that the user named, or the one that holds all named directories.
    pub root: PathBuf,
    /// The broker's directories. None is inside another.
    pub directories: Vec<RelativePath>,
    /// The files that a running broker keeps locked.
    pub lock_files: Vec<RelativePath>,
}
