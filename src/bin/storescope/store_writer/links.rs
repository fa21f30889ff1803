//! Decides which symbolic links a repair may write through, and confines a disk to the store and
//! those links.
//!
//! An operator may link a commit log, a partition or a single file to another disk. Any other link
//! can lead to files that are not the broker's.

use super::StoreLocation;
use super::changes::Changes;
use super::disk::Disk;
use super::draft::Step;
use super::error::{Error, IoResultExt, Result, shown};
use super::path::RelativePath;
use std::collections::BTreeSet;
use std::path::PathBuf;
use storescope_language::keys;
use storescope_model::facts;

/// A symbolic link through which a repair writes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    pub path: PathBuf,
    /// The real path that the link leads to.
    pub target: PathBuf,
}

/// The paths that a repair changes.
#[derive(Default)]
struct Writes {
    /// The files that are created, changed, renamed or removed.
    files: BTreeSet<RelativePath>,
    /// The files and folders that are opened, so that a link at the path itself is followed.
    opened: BTreeSet<RelativePath>,
}

/// Returns the links that `steps` would write through, without reading any file.
pub fn of_steps(location: &StoreLocation, steps: &[Step]) -> Result<Vec<Link>> {
    let mut writes = Writes::default();
    let mut deleted = BTreeSet::new();
    for step in steps {
        let (Step::Delete(path)
        | Step::Create(path, _)
        | Step::Truncate(path, _)
        | Step::Write(path, ..)
        | Step::Rename(path, _)) = step;
        // The links in a deleted folder are gone when a later step creates a file there.
        if deleted.contains(path) || path.ancestors().any(|above| deleted.contains(&above)) {
            continue;
        }
        let is_folder = path.under(&location.root).is_dir();
        let is_deletion = matches!(step, Step::Delete(_));
        if is_deletion {
            deleted.insert(path.clone());
        }
        if !is_folder {
            writes.files.insert(path.clone());
        }
        let is_opened = !is_deletion || is_folder && location.file_use.is_data_folder(path);
        writes.opened.insert(match is_opened {
            true => path.clone(),
            false => path.parent(),
        });
    }
    writes.links(location)
}

/// Returns the links that `changes` are written through. It fails if any path is outside the
/// folders that the user named, or beyond a link that must not be followed.
pub(super) fn of_changes(location: &StoreLocation, changes: &Changes) -> Result<Vec<Link>> {
    let mut writes = Writes::default();
    for file in &changes.files {
        for state in file.states.iter() {
            writes.files.insert(state.path.clone());
            if file.is_kept() {
                writes.opened.insert(state.path.clone());
            }
        }
    }
    let folders = changes.folders.iter().map(|folder| folder.path.clone());
    writes.opened.extend(folders);
    // Nothing is written through a link that the repair deletes, or that a revert creates.
    let deleted_links = changes.deleted_links();
    writes.opened.retain(|path| !deleted_links.hide(path));
    writes
        .files
        .retain(|path| !deleted_links.hide(&path.parent()));
    writes.links(location)
}

/// Lets `disk` change the folders that the user named, and the targets of the links that `changes`
/// are written through.
pub(super) fn confine(
    disk: &mut dyn Disk,
    location: &StoreLocation,
    changes: &Changes,
) -> Result<()> {
    let root = &location.root;
    let mut links = of_changes(location, changes)?;
    links.retain(|link| location.is_named(&link.path));
    for folder in &location.named {
        disk.admit(&folder.under(root))?;
    }
    for link in &links {
        disk.admit_as(&link.path, &link.target);
    }
    // A link to a file still leads to that file after the repair has renamed it.
    for file in changes.files.iter().filter(|file| file.is_kept()) {
        let paths: Vec<_> = file.states.iter().map(|one| one.path.under(root)).collect();
        if let Some(link) = links.iter().find(|link| paths.contains(&link.path)) {
            for path in &paths {
                disk.admit_as(path, &link.target);
            }
        }
    }
    Ok(())
}

impl Writes {
    /// Returns the links on the way to these paths and to the broker's directories.
    fn links(mut self, location: &StoreLocation) -> Result<Vec<Link>> {
        let root = &location.root;
        self.opened.extend(location.directories.iter().cloned());
        let holders = self.files.iter().chain(&location.lock_files);
        self.opened.extend(holders.map(RelativePath::parent));
        let mut passed = self.opened.clone();
        for path in &self.opened {
            if !location.is_named(&path.under(root)) {
                return Err(Error::at(keys::REPAIR_ERROR_OUTSIDE, &path.under(root)));
            }
            passed.extend(path.ancestors());
        }
        let above_root = root.ancestors().skip(1).map(|path| (path.to_owned(), None));
        let below_root = passed.iter().map(|path| (path.under(root), Some(path)));
        let mut links = Vec::new();
        for (path, relative) in above_root.chain(below_root) {
            if !path.is_symlink() {
                continue;
            }
            let target = path.canonicalize().with_path(&path)?;
            if relative.is_some_and(|link| !self.may_follow(location, link)) {
                let facts = facts! { path = shown(&path), target = shown(&target) };
                return Err(Error::new(keys::REPAIR_ERROR_FOREIGN_LINK, facts));
            }
            links.push(Link { path, target });
        }
        Ok(links)
    }

    /// Returns true if a link leads to a folder that is entirely the broker's, or if only the
    /// broker's files are changed through it.
    fn may_follow(&self, location: &StoreLocation, link: &RelativePath) -> bool {
        let file_use = &location.file_use;
        let mut directories = location.directories.iter().chain(&file_use.directories);
        if file_use.is_data_folder(link) || directories.any(|one| one.is_within(link)) {
            return true;
        }
        let following = self.files.range(link..);
        let mut files = following.take_while(|file| file.is_within(link)).peekable();
        let is_in_data_folder = link.ancestors().any(|one| file_use.is_data_folder(&one));
        (is_in_data_folder || files.peek().is_some())
            && files.all(|file| file_use.is_used_file(file))
    }
}
