//! The folders above an input on its host, in which a settings file may be.

use super::Store;

/// The files to look for in the folders above an input.
#[derive(Clone, Copy)]
pub struct NearbyFiles {
    /// The subfolders to look in, besides each folder itself.
    pub subfolders: &'static [&'static str],
    /// Accepts a file by its name.
    pub is_wanted: fn(&str) -> bool,
}

/// Where an input is on its host, and what is near it. It is known only for directories on a local
/// disk.
#[derive(Default)]
pub struct Surroundings {
    /// The absolute path of the input's root.
    pub root: String,
    /// The folders above the input, the nearest first.
    pub folders: Vec<FolderAbove>,
}

/// A folder above the input.
pub struct FolderAbove {
    /// The absolute path.
    pub path: String,
    /// True if the input is directly in this folder.
    pub is_parent: bool,
    /// True for a folder such as `/tmp`, a home folder or one with very many entries, whose files
    /// need not be related.
    pub is_shared: bool,
    /// True if any user may add a file.
    pub is_public: bool,
    /// The direct subfolders without their contents, and the files that were asked for.
    pub entries: Store,
}
