//! The directories that a broker opens on its own host.
//!
//! A copy may lack any part of a store, so its directories are guessed from the files. On the host
//! the settings decide, and an absent or empty directory is a fact.

use super::{Store, StorePath};
use serde::{Deserialize, Serialize};

/// What a directory is to the broker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum DirectoryRole {
    /// RocketMQ's root, or one of Kafka's log directories.
    Store,
    /// It holds only files of the commit log.
    Log,
    /// The setting was meant to name it, but the broker reads that setting differently.
    Intended,
    /// The broker does not open it, but a log may have been left there.
    Nearby,
}

/// A directory, which need not exist, and the setting that does or should name it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HostDirectory {
    pub setting: String,
    pub path: String,
    pub role: DirectoryRole,
    /// True if no setting gives the path, nor the directory above it.
    pub is_default: bool,
}

impl HostDirectory {
    pub fn new(setting: &str, path: &str, role: DirectoryRole) -> Self {
        Self {
            setting: setting.to_owned(),
            path: path.to_owned(),
            role,
            is_default: false,
        }
    }

    /// Returns true if the broker opens this directory.
    pub fn is_opened(&self) -> bool {
        matches!(self.role, DirectoryRole::Store | DirectoryRole::Log)
    }
}

/// Where a broker has its files on this host.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Host {
    /// The kind of broker, which empty directories do not show.
    pub broker: String,
    pub directories: Vec<HostDirectory>,
    /// The paths of the broker's own logs, the one about its store first.
    pub logs: Vec<String>,
    pub settings_file: String,
}

/// The files of a [`Host`].
#[derive(Clone)]
pub struct ListedHost {
    pub broker: String,
    /// The directories that the broker opens, each with its folder in the input if it exists.
    pub opened: Vec<(HostDirectory, Option<StorePath>)>,
    /// The other directories, with their files.
    pub unopened: Vec<(HostDirectory, Store)>,
    /// The one among them that has log files of the opened store, with only those files.
    pub misplaced: Option<(HostDirectory, Store)>,
    /// The path of a log directory that also holds the broker's other files.
    pub shared_log_folder: Option<String>,
    /// The path of each log, with that file and its rotated predecessors.
    pub logs: Vec<(String, Store)>,
    pub settings_modified_ms: Option<i64>,
}

impl ListedHost {
    /// Returns the folders in the input that have `role`, each one once.
    pub fn folders(&self, role: DirectoryRole) -> Vec<StorePath> {
        let mut folders = Vec::new();
        for (directory, folder) in &self.opened {
            let is_new = |folder: &StorePath| directory.role == role && !folders.contains(folder);
            let new = folder.clone().filter(is_new);
            folders.extend(new);
        }
        folders
    }
}

/// Log files of a store in a directory that its broker will not open.
pub struct MisplacedLog<'h> {
    pub directory: &'h HostDirectory,
    pub files: Store,
}
