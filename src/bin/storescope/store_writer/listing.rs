//! The sizes and times of a store's files. Two listings show whether something has changed the
//! store between them.

use super::StoreLocation;
use super::attributes::Attributes;
use super::error::{Error, Result};
use super::file_use::FileUse;
use super::path::RelativePath;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::Path;
use storescope_bytes::store::disk::current_metadata;
use storescope_language::keys;
use walkdir::{DirEntry, WalkDir};

/// What a listing knows about one path.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
enum Entry {
    File {
        length: u64,
        modified: Option<(i64, u32)>,
    },
    Folder,
    /// The path cannot be examined. The analysis reports that if the broker needs it.
    Unreadable,
}

impl Entry {
    fn of(found: &DirEntry) -> Self {
        match current_metadata(found) {
            Ok(meta) if meta.is_dir() => Self::Folder,
            Ok(meta) => Self::File {
                length: meta.len(),
                modified: Attributes::of(&meta).modified,
            },
            Err(_) => Self::Unreadable,
        }
    }
}

/// A file of a [`Listing`].
pub(super) struct ListedFile<'l> {
    pub path: &'l RelativePath,
    pub length: u64,
    /// The time of the last change, in Unix seconds.
    pub seconds: Option<i64>,
}

/// All files and folders in some directories.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listing(BTreeMap<RelativePath, Entry>);

impl Listing {
    /// Lists `directories`, following symbolic links as the broker does.
    pub fn read(root: &Path, directories: &[RelativePath]) -> Result<Self> {
        let mut entries = BTreeMap::new();
        for directory in directories {
            let top = directory.under(root);
            for found in WalkDir::new(&top).follow_links(true) {
                let (path, entry) = match found {
                    Ok(found) => (found.path().to_owned(), Entry::of(&found)),
                    Err(error) => (error.path().unwrap_or(&top).to_owned(), Entry::Unreadable),
                };
                let path = RelativePath::below(root, &path)?;
                if !path.is_lost_and_found() {
                    entries.insert(path, entry);
                }
            }
        }
        Ok(Self(entries))
    }

    /// Keeps only the paths that `is_kept` accepts.
    pub(super) fn filtered(mut self, is_kept: impl Fn(&RelativePath) -> bool) -> Self {
        self.0.retain(|path, _| is_kept(path));
        self
    }

    /// Yields the files that the broker reads or writes.
    pub(super) fn used_files<'l>(
        &'l self,
        file_use: &'l FileUse,
    ) -> impl Iterator<Item = ListedFile<'l>> {
        self.0.iter().filter_map(|(path, entry)| match entry {
            Entry::File { length, modified } if file_use.is_used_file(path) => Some(ListedFile {
                path,
                length: *length,
                seconds: modified.map(|(seconds, _)| seconds),
            }),
            _ => None,
        })
    }

    pub(super) fn without_times(&self) -> Self {
        let mut listing = self.clone();
        for entry in listing.0.values_mut() {
            if let Entry::File { modified, .. } = entry {
                *modified = None;
            }
        }
        listing
    }

    /// Returns true if everything in this listing is the same in `other`.
    pub(super) fn is_part_of(&self, other: &Self) -> bool {
        let mut entries = self.0.iter();
        entries.all(|(path, entry)| other.0.get(path) == Some(entry))
    }

    /// Describes the first of the broker's files that differs from an earlier listing. Other files
    /// and the folders show nothing about what a broker has done.
    pub(super) fn difference_from(&self, earlier: &Self, file_use: &FileUse) -> Option<Error> {
        let paths = earlier.0.keys().chain(self.0.keys());
        let mut different = paths.filter(|path| self.file(path) != earlier.file(path));
        let path = different.find(|path| {
            let is_in_both = self.file(path).and(earlier.file(path)).is_some();
            file_use.is_used_file(path) && (is_in_both || !file_use.is_in_extra_folder(path))
        })?;
        let key = match (earlier.file(path), self.file(path)) {
            (None, _) => keys::REPAIR_DIFFERS_NEW,
            (_, None) => keys::REPAIR_DIFFERS_MISSING,
            (Some(Entry::File { length: old, .. }), Some(Entry::File { length, .. }))
                if old == length =>
            {
                keys::REPAIR_DIFFERS_TIME
            }
            _ => keys::REPAIR_DIFFERS_CHANGED,
        };
        Some(path.error(key))
    }

    /// Like [`Self::difference_from`], but any missing file is a difference too.
    pub(super) fn loss_or_difference_from(
        &self,
        earlier: &Self,
        file_use: &FileUse,
    ) -> Option<Error> {
        let is_file = |path: &&RelativePath| matches!(earlier.file(path), Some(Entry::File { .. }));
        let mut files = earlier.0.keys().filter(is_file);
        match files.find(|path| self.file(path).is_none()) {
            Some(missing) => Some(missing.error(keys::REPAIR_DIFFERS_MISSING)),
            None => self.difference_from(earlier, file_use),
        }
    }

    fn file(&self, path: &RelativePath) -> Option<&Entry> {
        self.0.get(path).filter(|entry| **entry != Entry::Folder)
    }

    /// Fails if the broker's files differ from this listing, which was read before the analysis.
    pub(super) fn ensure_unchanged(
        &self,
        location: &StoreLocation,
        ignored: &[RelativePath],
    ) -> Result<()> {
        let directories = &location.directories;
        let is_compared = |path: &RelativePath| {
            !ignored.contains(path) && directories.iter().any(|one| path.is_within(one))
        };
        let current = Self::read(&location.root, directories)?.filtered(is_compared);
        match current.difference_from(&self.clone().filtered(is_compared), &location.file_use) {
            None => Ok(()),
            Some(difference) => {
                Err(difference.then_text(keys::REPAIR_ERROR_CHANGED_SINCE_ANALYSIS))
            }
        }
    }
}
