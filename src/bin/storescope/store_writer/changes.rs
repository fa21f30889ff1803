//! The state of each file and folder that a repair affects, before and after it.
//!
//! A repair is recorded as two states instead of a list of steps, so that either state can be
//! reached from any mixture of them. These types are serialised in undo files, which later releases
//! must still read.

use super::attributes::Attributes;
use super::content::{merged, overlap, relative_to, without, zeros};
use super::error::Result;
use super::path::RelativePath;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::ops::Range;

/// One of the two states.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    Original,
    Repaired,
}

impl Side {
    pub const BOTH: [Self; 2] = [Self::Original, Self::Repaired];
}

/// A value for each state. It is `None` if the file or folder does not exist in that state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct States<T> {
    pub original: Option<T>,
    pub repaired: Option<T>,
}

impl<T> States<T> {
    pub fn get(&self, side: Side) -> Option<&T> {
        match side {
            Side::Original => self.original.as_ref(),
            Side::Repaired => self.repaired.as_ref(),
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.original.iter().chain(&self.repaired)
    }
}

/// Everything that a repair changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Changes {
    pub files: Vec<FileChange>,
    /// The folders that are created or removed, or whose entries change. A folder comes before
    /// those inside it.
    pub folders: Vec<FolderChange>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FolderChange {
    pub path: RelativePath,
    pub states: States<Attributes>,
}

/// One file. Its two states have the same bytes up to `shared_length`, except in `patches`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FileChange {
    pub states: States<FileState>,
    pub shared_length: u64,
    /// The ranges are sorted, and end at or before `shared_length`.
    pub patches: Vec<Range<u64>>,
    /// The checksum of [`Self::shared_ranges`].
    pub shared_checksum: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileState {
    /// If the paths of the two states differ, neither is used by any other file.
    pub path: RelativePath,
    pub length: u64,
    pub attributes: Attributes,
    /// The target, if this is a symbolic link that the repair deletes. What it leads to is not
    /// touched. The repair may put a new file or folder in its place.
    pub link: Option<String>,
    /// The content in the patches and after the shared length, in order. The rest of those ranges
    /// is holes.
    pub extents: Vec<Extent>,
}

/// A range of a file that is not a hole.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Extent {
    pub range: Range<u64>,
    /// The offset of the bytes in the [`SavedBytes`] of this state, or `None` if they are zeros.
    pub saved: Option<u64>,
}

/// The bytes of all extents of each state, in the order of the files.
pub trait SavedBytes {
    fn read_at(&self, side: Side, offset: u64, bytes: &mut [u8]) -> Result<()>;
}

/// The symbolic links that a repair deletes.
#[derive(Default)]
pub struct DeletedLinks(pub BTreeSet<RelativePath>);

impl DeletedLinks {
    /// Returns the outermost of these links that is at or above `path`.
    pub fn covering(&self, path: &RelativePath) -> Option<&RelativePath> {
        let paths = std::iter::once(path.clone()).chain(path.ancestors());
        paths.filter_map(|path| self.0.get(&path)).last()
    }

    /// Returns true if `path` is one of these links, or is below one.
    pub fn hide(&self, path: &RelativePath) -> bool {
        self.covering(path).is_some()
    }
}

impl Changes {
    pub fn deleted_links(&self) -> DeletedLinks {
        let links = self.files_of(Side::Original);
        let links = links.filter(|state| state.link.is_some());
        DeletedLinks(links.map(|state| state.path.clone()).collect())
    }

    /// Returns true if links exist only in the original state, and nothing of that state is below
    /// one. Otherwise a revert would create a link and then write through it.
    pub fn has_consistent_links(&self) -> bool {
        let links = self.deleted_links();
        let is_file_consistent = |file: &FileChange| match &file.states {
            States {
                repaired: Some(repaired),
                ..
            } if repaired.link.is_some() => false,
            States {
                original: Some(original),
                repaired,
            } => match original.link {
                Some(_) => {
                    repaired.is_none() && links.covering(&original.path) == Some(&original.path)
                }
                None => !links.hide(&original.path),
            },
            States { original: None, .. } => true,
        };
        let mut folders = self.folders.iter();
        self.files.iter().all(is_file_consistent)
            && folders.all(|folder| folder.states.original.is_none() || !links.hide(&folder.path))
    }

    /// Yields the paths that exist in only one state, or whose content differs.
    pub fn affected_paths(&self) -> impl Iterator<Item = &RelativePath> {
        let files = self.files.iter().flat_map(|file| file.states.iter());
        let folders = self.folders.iter().filter(|folder| !folder.is_kept());
        let folders = folders.map(|folder| &folder.path);
        files.map(|state| &state.path).chain(folders)
    }

    /// Returns true if the ranges of a state are in order, inside their files, and inside
    /// `saved_length` saved bytes.
    pub fn is_consistent(&self, side: Side, saved_length: u64) -> bool {
        let are_ordered = |ranges: &mut dyn Iterator<Item = &Range<u64>>, end: u64| {
            let offsets = ranges.flat_map(|range| [range.start, range.end]);
            offsets.chain([end]).is_sorted()
        };
        let is_saved = |extent: &Extent| {
            let length = extent.range.end - extent.range.start;
            let end = extent.saved.map(|start| start.saturating_add(length));
            end.is_none_or(|end| end <= saved_length)
        };
        self.files.iter().all(|file| {
            file.states.get(side).is_none_or(|state| {
                let mut extents = state.extents.iter().map(|extent| &extent.range);
                file.shared_length <= state.length
                    && are_ordered(&mut file.patches.iter(), file.shared_length)
                    && are_ordered(&mut extents, state.length)
                    && state.extents.iter().all(is_saved)
            })
        })
    }

    /// Yields the files that exist in a state.
    pub fn files_of(&self, side: Side) -> impl Iterator<Item = &FileState> {
        let files = self.files.iter();
        files.filter_map(move |file| file.states.get(side))
    }
}

impl FolderChange {
    /// Returns true if the folder exists in both states.
    pub fn is_kept(&self) -> bool {
        self.states.iter().count() == 2
    }
}

impl FileChange {
    /// Returns true if the file exists in both states.
    pub fn is_kept(&self) -> bool {
        self.states.iter().count() == 2
    }

    /// Returns the ranges that the repair does not touch.
    pub fn shared_ranges(&self) -> Vec<Range<u64>> {
        without(&(0..self.shared_length), &self.patches)
    }

    /// Returns the ranges in which the states can differ, in a file of this length.
    pub fn changed_ranges(&self, length: u64) -> Vec<Range<u64>> {
        let tail = std::iter::once(self.shared_length..length);
        merged(self.patches.iter().cloned().chain(tail))
    }

    /// Returns true if a file of this length has any byte that the two states do not share.
    pub fn changes_content(&self, length: u64) -> bool {
        !without(&(0..length), &self.shared_ranges()).is_empty()
    }
}

impl FileState {
    /// Returns the ranges that are not holes.
    pub fn allocated_ranges(&self) -> Vec<Range<u64>> {
        merged(self.extents.iter().map(|extent| extent.range.clone()))
    }

    /// Yields the ranges whose bytes are saved.
    pub fn saved_ranges(&self) -> impl Iterator<Item = Range<u64>> {
        let saved = self.extents.iter().filter(|extent| extent.saved.is_some());
        saved.map(|extent| extent.range.clone())
    }

    /// Returns the content of a changed range. `side` is the state that `self` describes.
    pub fn read(&self, range: Range<u64>, side: Side, saved: &dyn SavedBytes) -> Result<Vec<u8>> {
        let mut bytes = zeros(&range);
        let ends_before = |extent: &Extent| extent.range.end <= range.start;
        for extent in &self.extents[self.extents.partition_point(ends_before)..] {
            let Some(part) = overlap(&extent.range, &range) else {
                break;
            };
            if let Some(offset) = extent.saved {
                let start = offset + (part.start - extent.range.start);
                saved.read_at(side, start, &mut bytes[relative_to(range.start, &part)])?;
            }
        }
        Ok(bytes)
    }
}
