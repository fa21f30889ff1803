//! Resolves the symbolic links of an archive against its own entries. No link ever leads to a file
//! of the host.

use super::{ArchiveError, ArchiveListing};
use crate::store::StorePath;

/// The maximum length of a chain of symbolic links. Linux allows 40, but real stores need far
/// fewer.
const MAX_ROUNDS: usize = 8;

/// A symbolic link in an archive.
pub(super) struct Symlink {
    pub path: StorePath,
    /// `None` if the target is outside the archive.
    pub target: Option<StorePath>,
}

impl Symlink {
    /// Resolves `target` relative to the link. An absolute target starts at the archive's root,
    /// because archivers strip the leading slash.
    pub fn new(path: StorePath, target: &str) -> Self {
        let folder = if target.starts_with('/') {
            StorePath::new("")
        } else {
            path.parent()
        };
        let mut parts = target.split('/');
        let target = parts.try_fold(folder, |at, part| match part {
            "" | "." => Some(at),
            ".." => (!at.as_str().is_empty()).then(|| at.parent()),
            name => Some(at.join(name)),
        });
        Self { path, target }
    }
}

impl ArchiveListing {
    /// Replaces each symbolic link with the entries that it points to, and reports the links that
    /// cannot be resolved.
    pub(super) fn resolve_links(&mut self) -> Result<(), ArchiveError> {
        let mut pending = std::mem::take(&mut self.links);
        for _ in 0..MAX_ROUNDS {
            let unresolved: std::collections::BTreeSet<StorePath> =
                pending.iter().map(|link| link.path.clone()).collect();
            let mut later = Vec::new();
            for link in pending {
                // A link to a folder is resolved by copying the folder, so the links inside that
                // folder must be resolved first.
                let is_ready = |target: &&StorePath| {
                    let first = unresolved.range(target.join("")..).next();
                    link.path.below(target).is_some()
                        || first.is_none_or(|path| path.below(target).is_none())
                };
                match link.target.as_ref().filter(is_ready) {
                    Some(target) if self.copy_link_target(target, &link.path)? => {}
                    _ => later.push(link),
                }
            }
            pending = later;
        }
        for link in pending {
            self.record_dangling_link(link.path);
        }
        Ok(())
    }

    /// Makes the file or folder `from` also available under the path `to`. Returns false if `from`
    /// is not in the archive.
    fn copy_link_target(&mut self, from: &StorePath, to: &StorePath) -> Result<bool, ArchiveError> {
        if let Some(file) = self.store.get(from).cloned() {
            self.insert(to.clone(), file);
            return Ok(true);
        }
        // A link to `/` meant the root of the original host, not the root of the archive.
        if from.as_str().is_empty() || !self.store.is_dir(from) {
            return Ok(false);
        }
        self.insert_dir(to.clone());
        // A link to one of its own ancestors is not expanded, because the ancestor's contents are
        // already listed.
        if to.below(from).is_none() {
            self.store.link_targets.insert(from.clone());
            let inside = self.store.rooted_at(from);
            for dir in inside.dirs() {
                let dir = to.join(dir.as_str());
                self.charge_memory(dir.as_str().len())?;
                self.insert_dir(dir);
            }
            for (path, file) in inside.files() {
                let path = to.join(path.as_str());
                self.charge_memory(path.as_str().len())?;
                self.insert(path, file.clone());
            }
        }
        // Listing the folder's contents iterated over all entries. Count that work against the
        // memory limit, so that the limit also bounds the running time.
        self.charge_memory(self.store.len())?;
        Ok(true)
    }
}
