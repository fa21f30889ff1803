//! The sizes and times of a store's files. Two listings show whether something has changed the
//! store between them.

use super::attributes::Attributes;
use super::error::Result;
use super::path::RelativePath;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::Path;
use storescope::store::disk::current_metadata;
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
                if !path.is_lost_and_found() && !is_settings_file(&path) {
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

    /// Describes the first difference from an earlier listing, if there is one.
    pub(super) fn difference_from(&self, earlier: &Self) -> Option<String> {
        let mut paths = earlier.0.keys().chain(self.0.keys());
        let path = paths.find(|path| self.0.get(path) != earlier.0.get(path))?;
        let change = match (earlier.0.get(path), self.0.get(path)) {
            (None, _) => "is new",
            (_, None) => "is missing",
            _ => "has changed",
        };
        Some(format!("{path} {change}"))
    }

    /// Fails if the files in `directories` differ from this listing, which was read before the
    /// analysis.
    pub(super) fn ensure_unchanged(
        &self,
        root: &Path,
        directories: &[RelativePath],
        ignored: &[RelativePath],
    ) -> Result<()> {
        let is_compared = |path: &RelativePath| {
            !ignored.contains(path) && directories.iter().any(|one| path.is_within(one))
        };
        let current = Self::read(root, directories)?.filtered(is_compared);
        match current.difference_from(&self.clone().filtered(is_compared)) {
            None => Ok(()),
            Some(difference) => Err(format!(
                "the store differs from the one that was analysed: {difference}; stop whatever writes to it, and run the command again"
            )
            .into()),
        }
    }
}

/// A plan may ask the operator to edit such a file. That must not prevent a revert.
fn is_settings_file(path: &RelativePath) -> bool {
    let extension = Path::new(path.name()).extension().unwrap_or_default();
    extension == "conf" || extension == "properties" && path.name() != "meta.properties"
}
