//! The owners and modes of files and folders, on hosts that report them.

use super::StorePath;
use std::collections::BTreeMap;

/// The owner, group and permissions of one path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ownership {
    pub uid: u32,
    pub gid: u32,
    /// The read and write permission bits. Execute bits are dropped, so that a file and its folder
    /// usually have the same value. For a folder, a class (owner, group or others) without execute
    /// permission loses its read and write bits too.
    pub mode: u32,
    /// The read bits of a folder that cannot be entered, as after `chmod -R 644`. Its names can be
    /// listed, but no file in it can be opened.
    pub list_only: u32,
}

impl Ownership {
    /// Returns true if a user who is not root may read and write the file.
    pub fn allows_read_and_write(self, uid: u32, gid: u32) -> bool {
        self.grants(uid, gid, 0o666)
    }

    /// Returns true if a user who is not root may read the file.
    pub fn allows_reading(self, uid: u32, gid: u32) -> bool {
        self.grants(uid, gid, 0o444)
    }

    /// Returns true if a user who is not root may list the folder, even without the permission to
    /// enter it.
    pub fn allows_listing(self, uid: u32, gid: u32) -> bool {
        let mode = self.mode | self.list_only;
        Self { mode, ..self }.allows_reading(uid, gid)
    }

    fn grants(self, uid: u32, gid: u32, bits: u32) -> bool {
        let needed = match self {
            _ if self.uid == uid => 0o600,
            _ if self.gid == gid => 0o060,
            _ => 0o006,
        };
        self.mode & needed & bits == needed & bits
    }
}

/// The ownership of every path in a store. Only paths that differ from their folder are recorded,
/// so most stores need one entry.
#[derive(Clone, Default)]
pub struct OwnershipMap {
    differing: BTreeMap<StorePath, Ownership>,
    /// True if the user who runs storescope has no write permission on the store's top folder.
    pub is_read_only_here: bool,
    /// True if an archiver may have overwritten the owners and modes. Nothing should then be
    /// inferred from them.
    pub may_be_replaced: bool,
}

impl OwnershipMap {
    /// Records the owner and the mode of a path from its metadata. A folder must be recorded before
    /// its contents.
    #[cfg(unix)]
    pub fn record(&mut self, path: &StorePath, meta: &impl std::os::unix::prelude::MetadataExt) {
        let is_folder = meta.mode() & 0o170_000 == 0o040_000;
        self.insert(path, (meta.uid(), meta.gid()), meta.mode(), is_folder);
    }

    /// Records the owner and the mode of a path. A folder must be recorded before its contents.
    pub fn insert(&mut self, path: &StorePath, (uid, gid): (u32, u32), mode: u32, is_folder: bool) {
        let may_enter = if is_folder { mode & 0o111 } else { 0o111 };
        let access = Ownership {
            uid,
            gid,
            mode: mode & (may_enter << 2 | may_enter << 1),
            list_only: mode & 0o444 & !(may_enter << 2),
        };
        if self.get(path) != Some(access) {
            self.differing.insert(path.clone(), access);
        }
    }

    /// Returns the ownership of `dir` and its contents, with paths relative to it.
    pub fn rooted_at(&self, dir: &StorePath) -> Self {
        let top = self.get(dir).map(|access| (StorePath::new(""), access));
        let inner = self.differing.iter();
        let inner =
            inner.filter_map(|(path, access)| Some((StorePath::new(path.below(dir)?), *access)));
        Self {
            differing: top.into_iter().chain(inner).collect(),
            ..*self
        }
    }

    /// Returns true if the files belong to more than one user.
    pub fn has_several_owners(&self) -> bool {
        let mut owners = self.differing.values().map(|access| access.uid);
        owners
            .next()
            .is_some_and(|first| owners.any(|uid| uid != first))
    }

    /// Returns true if all paths have the same owner and mode.
    pub fn has_uniform_owner_and_mode(&self) -> bool {
        self.differing.len() <= 1
    }

    /// Returns the ownership of a path, or `None` if the host reported none.
    pub fn get(&self, path: &StorePath) -> Option<Ownership> {
        if self.has_uniform_owner_and_mode() {
            return self.differing.values().next().copied();
        }
        let folder = |path: &StorePath| (!path.as_str().is_empty()).then(|| path.parent());
        let mut upwards = std::iter::successors(Some(path.clone()), folder);
        upwards.find_map(|path| self.differing.get(&path).copied())
    }
}
