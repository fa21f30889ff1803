//! Resolves the symbolic links of an archive against its own entries. No link ever leads to a file
//! of the host.

use super::{ArchiveError, ArchiveListing};
use crate::store::StorePath;
use std::collections::BTreeSet;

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

    /// Returns the target, unless other `unresolved` links are inside it. A link to a folder is
    /// resolved by copying the folder, so the links inside that folder must be resolved first.
    fn target_if_ready(&self, unresolved: &BTreeSet<StorePath>) -> Option<&StorePath> {
        let target = self.target.as_ref()?;
        let is_own_ancestor = self.path.below(target).is_some();
        let next_unresolved = unresolved.range(target.join("")..).next();
        let contains_unresolved = next_unresolved.is_some_and(|path| path.below(target).is_some());
        (is_own_ancestor || !contains_unresolved).then_some(target)
    }
}

impl ArchiveListing {
    /// Replaces each symbolic link with the entries that it points to, and reports the links that
    /// cannot be resolved.
    pub(super) fn resolve_links(&mut self) -> Result<(), ArchiveError> {
        let mut pending = std::mem::take(&mut self.links);
        for _ in 0..MAX_ROUNDS {
            let unresolved = pending.iter().map(|link| link.path.clone()).collect();
            for link in std::mem::take(&mut pending) {
                let is_resolved = match link.target_if_ready(&unresolved) {
                    Some(target) => self.copy_link_target(target, &link.path)?,
                    None => false,
                };
                if !is_resolved {
                    pending.push(link);
                }
            }
        }
        for link in pending {
            self.record_dangling_link(link.path);
        }
        Ok(())
    }

    /// Makes the file or folder `target` also available under the path `link`. Returns false if
    /// `target` is the archive's root, or is not listed yet.
    fn copy_link_target(
        &mut self,
        target: &StorePath,
        link: &StorePath,
    ) -> Result<bool, ArchiveError> {
        if let Some(file) = self.store.get(target).cloned() {
            self.insert(link.clone(), file);
            return Ok(true);
        }
        // A link to `/` meant the root of the original host, not the root of the archive.
        if target.as_str().is_empty() || !self.store.is_dir(target) {
            return Ok(false);
        }
        self.insert_dir(link.clone());
        // A link to one of its own ancestors is not expanded, because the ancestor's contents are
        // already listed.
        if link.below(target).is_none() {
            self.store.link_targets.insert(target.clone());
            self.copy_folder_contents(target, link)?;
        }
        // Expanding a link can iterate over all entries. Count that work against the memory limit,
        // so that the limit also bounds the running time.
        self.charge_memory(self.store.len())?;
        Ok(true)
    }

    /// Lists everything below the folder `target` under `link` too.
    fn copy_folder_contents(
        &mut self,
        target: &StorePath,
        link: &StorePath,
    ) -> Result<(), ArchiveError> {
        let contents = self.store.rooted_at(target);
        for entry in contents.irregular_entries.iter() {
            self.charge_memory(link.as_str().len().saturating_add(entry.as_str().len()))?;
        }
        self.store.adopt_irregular_entries(&contents, link);
        for dir in contents.dirs() {
            let dir = link.join(dir.as_str());
            self.charge_memory(dir.as_str().len())?;
            self.insert_dir(dir);
        }
        for (path, file) in contents.files() {
            let path = link.join(path.as_str());
            self.charge_memory(path.as_str().len())?;
            self.insert(path, file.clone());
        }
        Ok(())
    }
}
