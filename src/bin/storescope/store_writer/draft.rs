//! Derives the two states of each file from the steps of a plan. It only reads the store.

use super::attributes::Attributes;
use super::changes::{
    Changes, DeletedLinks, Extent, FileChange, FileState, FolderChange, SavedBytes, Side, States,
};
use super::content::{Input, PAGE, chunks, complete_pages, merged, overlap, pages, relative_to};
use super::error::{Error, IoResultExt, Result, if_present, shown};
use super::file_use::FileUse;
use super::path::{RelativePath, encode};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, Metadata};
use std::ops::Range;
use std::path::Path;
use storescope_bytes::store::ReadAt;
use storescope_bytes::store::find::is_zeros;
use storescope_bytes::store::spliced::{FileSlice, SplicedFile};
use storescope_language::keys;
use storescope_model::facts;

/// One step of a plan, with a path on this host. It has the meaning of the
/// [`storescope_model::edit::Edit`] of the same name.
#[derive(Clone, Debug)]
pub enum Step {
    Delete(RelativePath),
    Create(RelativePath, Vec<u8>),
    Truncate(RelativePath, u64),
    Write(RelativePath, u64, FileSlice),
    Rename(RelativePath, RelativePath),
}

/// The changes of a repair, with the bytes that it writes.
pub struct Draft {
    pub changes: Changes,
    pub repaired_bytes: SplicedFile,
}

impl SavedBytes for Draft {
    fn read_at(&self, side: Side, offset: u64, bytes: &mut [u8]) -> Result<()> {
        match side {
            Side::Repaired => self
                .repaired_bytes
                .read_exact_at(offset, bytes)
                .map_err(Error::other),
            Side::Original => Err(Error::other("only an undo file has the original bytes")),
        }
    }
}

impl Draft {
    /// Works out what `steps` do to the files below `root`. The attributes of `extra_folders` are
    /// recorded too.
    pub fn new(
        root: &Path,
        file_use: &FileUse,
        steps: &[Step],
        extra_folders: &[RelativePath],
    ) -> Result<Self> {
        let mut tree = EditedTree {
            root,
            file_use,
            files: BTreeMap::new(),
            deleted_links: DeletedLinks::default(),
            deleted_folders: BTreeSet::new(),
        };
        steps.iter().try_for_each(|step| tree.apply(step))?;
        let mut recorder = Recorder {
            root,
            file_use,
            original_length: 0,
            repaired_bytes: SplicedFile::default(),
            new_file_attributes: BTreeMap::new(),
        };
        let mut files = Vec::new();
        for link in &tree.deleted_links.0 {
            files.push(recorder.record(Some(link), None)?);
        }
        for (original, repaired) in tree.pairs() {
            files.push(recorder.record(original, repaired)?);
        }
        let folders = tree.folder_changes(&files, extra_folders)?;
        Ok(Self {
            changes: Changes { files, folders },
            repaired_bytes: recorder.repaired_bytes,
        })
    }
}

/// The content of a file after some steps.
#[derive(Clone, Default)]
struct EditedFile {
    /// The file on disk whose first `kept_length` bytes are below the written pages.
    source: Option<RelativePath>,
    kept_length: u64,
    length: u64,
    /// The writes in order. None ends after `length`.
    writes: Vec<(u64, FileSlice)>,
}

impl EditedFile {
    fn set_length(&mut self, length: u64) {
        self.length = length;
        self.kept_length = self.kept_length.min(length);
        for (offset, bytes) in &mut self.writes {
            *bytes = bytes.slice(0..length.saturating_sub(*offset));
        }
    }

    fn write(&mut self, offset: u64, bytes: FileSlice) {
        self.length = self.length.max(offset + bytes.len());
        self.writes.push((offset, bytes));
    }

    fn written_ranges(&self) -> impl Iterator<Item = Range<u64>> {
        let writes = self.writes.iter().filter(|(_, bytes)| !bytes.is_empty());
        writes.map(|(offset, bytes)| *offset..offset + bytes.len())
    }

    fn read(&self, source: Option<&Input>, range: Range<u64>) -> Result<Vec<u8>> {
        let mut bytes = match source.zip(overlap(&range, &(0..self.kept_length))) {
            Some((source, kept)) => source.read(kept)?,
            None => Vec::new(),
        };
        bytes.resize((range.end - range.start) as usize, 0);
        for (part, written) in self.writes_in(range.clone()) {
            bytes[relative_to(range.start, &part)]
                .copy_from_slice(&written.read().map_err(Error::other)?);
        }
        Ok(bytes)
    }

    /// Yields the part of each write that is in `range`, in order.
    fn writes_in(&self, range: Range<u64>) -> impl Iterator<Item = (Range<u64>, FileSlice)> {
        self.writes.iter().filter_map(move |(offset, bytes)| {
            let part = overlap(&range, &(*offset..offset + bytes.len()))?;
            Some((
                part.clone(),
                bytes.slice(part.start - offset..part.end - offset),
            ))
        })
    }
}

/// What the steps have done to one path.
#[derive(Default)]
struct EditedPath {
    was_file: bool,
    content: Option<EditedFile>,
}

/// The files on disk with the steps so far applied in memory.
struct EditedTree<'r> {
    root: &'r Path,
    file_use: &'r FileUse,
    files: BTreeMap<RelativePath, EditedPath>,
    deleted_links: DeletedLinks,
    deleted_folders: BTreeSet<RelativePath>,
}

/// The path of a file in the original state, and its path and content in the repaired state.
type Pair<'t> = (
    Option<&'t RelativePath>,
    Option<(&'t RelativePath, &'t EditedFile)>,
);

impl EditedTree<'_> {
    /// Applies one step in memory. A step that changes a missing file has no effect.
    fn apply(&mut self, step: &Step) -> Result<()> {
        match step {
            Step::Delete(path) => {
                self.mark_deleted(path)?;
                // Files that earlier steps created below the path are not on disk, so
                // `mark_deleted` has not seen them.
                let following = self.files.range_mut(path..);
                for (_, edited) in following.take_while(|(file, _)| file.is_within(path)) {
                    edited.content = None;
                }
            }
            Step::Create(path, bytes) => {
                let file = self.content_mut(path)?.insert(EditedFile::default());
                file.write(0, bytes.clone().into());
            }
            Step::Truncate(path, length) => {
                if let Some(file) = self.content_mut(path)? {
                    file.set_length(*length);
                }
            }
            Step::Write(path, offset, bytes) => {
                if let Some(file) = self.content_mut(path)? {
                    file.write(*offset, bytes.clone());
                }
            }
            Step::Rename(path, to) => {
                self.ensure_movable(path, to)?;
                if let Some(file) = self.content_mut(path)?.take() {
                    *self.content_mut(to)? = Some(file);
                }
            }
        }
        Ok(())
    }

    /// Fails if a file would leave a folder that is a link or a mount point, and so its disk.
    fn ensure_movable(&self, file: &RelativePath, to: &RelativePath) -> Result<()> {
        let folder = file.parent().under(self.root);
        if file.parent() == to.parent() || !folder.is_dir() {
            return Ok(());
        }
        let above = file.parent().parent().under(self.root);
        if folder.is_symlink() || !is_same_device(&folder, &above)? {
            return Err(Error::at(keys::REPAIR_ERROR_LINKED_FOLDER, &folder));
        }
        Ok(())
    }

    /// Returns the current content at a path, which is `None` if there is no file.
    fn content_mut(&mut self, path: &RelativePath) -> Result<&mut Option<EditedFile>> {
        use std::collections::btree_map::Entry;
        let unknown = match self.files.entry(path.clone()) {
            Entry::Occupied(known) => return Ok(&mut known.into_mut().content),
            Entry::Vacant(unknown) => unknown,
        };
        if self.deleted_links.hide(path) {
            return Ok(&mut unknown.insert(EditedPath::default()).content);
        }
        let host = path.under(self.root);
        let meta = if_present(fs::metadata(&host)).with_path(&host)?;
        if let Some(meta) = &meta
            && !meta.is_file()
            && !meta.is_dir()
        {
            return Err(Error::at(keys::REPAIR_ERROR_SPECIAL_FILE, &host));
        }
        let content = meta.filter(Metadata::is_file).map(|meta| EditedFile {
            source: Some(path.clone()),
            kept_length: meta.len(),
            length: meta.len(),
            writes: Vec::new(),
        });
        let was_file = content.is_some() || host.is_symlink() && !host.is_dir();
        Ok(&mut unknown.insert(EditedPath { was_file, content }).content)
    }

    /// Marks what is on disk at and below a path as deleted. Returns true if nothing stays there.
    ///
    /// A mount point, or a data folder that is a symbolic link, is only emptied, so that the broker
    /// keeps using the disk that the operator chose. Any other link is deleted without its target.
    fn mark_deleted(&mut self, path: &RelativePath) -> Result<bool> {
        if self.deleted_links.hide(path) {
            return Ok(true);
        }
        let host_path = path.under(self.root);
        let (is_link, is_folder) = (host_path.is_symlink(), host_path.is_dir());
        if is_link && !(is_folder && self.file_use.is_data_folder(path)) {
            // Earlier steps may have changed files through the link. Those stay as they are.
            let following = self.files.range_mut(path..);
            for (_, edited) in following.take_while(|(file, _)| file.is_within(path)) {
                *edited = EditedPath::default();
            }
            self.deleted_links.0.insert(path.clone());
            return Ok(true);
        }
        if !is_folder {
            *self.content_mut(path)? = None;
            return Ok(true);
        }
        let host_parent = path.parent().under(self.root);
        if is_link {
            self.ensure_target_is_separate(path)?;
        }
        let mut is_removed = !is_link && is_same_device(&host_path, &host_parent)?;
        for entry in fs::read_dir(&host_path).with_path(&host_path)? {
            let child = path.join(entry.with_path(&host_path)?.file_name())?;
            // `lost+found` belongs to the file system, so it stays, and so does its folder.
            let is_child_removed = !child.is_lost_and_found() && self.mark_deleted(&child)?;
            is_removed &= is_child_removed;
        }
        if is_removed {
            self.deleted_folders.insert(path.clone());
        }
        Ok(is_removed)
    }

    /// Fails if emptying the target of `link` would delete its directory, or another of the
    /// broker's files or folders in that one.
    fn ensure_target_is_separate(&self, link: &RelativePath) -> Result<()> {
        let (host_link, directory) = (link.under(self.root), link.parent().under(self.root));
        let target = host_link.canonicalize().with_path(&host_link)?;
        let mut others = vec![directory.clone()];
        for entry in fs::read_dir(&directory).with_path(&directory)? {
            let path = link
                .parent()
                .join(entry.with_path(&directory)?.file_name())?;
            let is_used = self.file_use.is_data_folder(&path) || self.file_use.is_used_file(&path);
            if is_used && path != *link {
                others.push(path.under(self.root));
            }
        }
        for other in others {
            let real_path = if_present(other.canonicalize()).with_path(&other)?;
            if real_path.is_some_and(|path| path.starts_with(&target)) {
                let facts = facts! { path = shown(&host_link), other = shown(&other) };
                return Err(Error::new(keys::REPAIR_ERROR_SHARED_LINK, facts));
            }
        }
        Ok(())
    }

    /// Returns true if there is a folder at `path` before the repair. One that is reached through a
    /// deleted link does not count.
    fn is_original_folder(&self, path: &RelativePath) -> bool {
        !self.deleted_links.hide(path) && path.under(self.root).is_dir()
    }

    /// Pairs the states of each file. A rename stays one only if neither of its paths is used
    /// again; otherwise the content is rewritten.
    fn pairs(&self) -> Vec<Pair<'_>> {
        let is_vacated = |path: &&RelativePath| {
            let source = &self.files[*path];
            source.was_file && source.content.is_none()
        };
        let mut pairs = Vec::new();
        for (path, edited) in &self.files {
            if let Some(file) = &edited.content {
                let original = if edited.was_file {
                    Some(path)
                } else {
                    file.source.as_ref().filter(is_vacated)
                };
                pairs.push((original, Some((path, file))));
            }
        }
        let used: BTreeSet<_> = pairs.iter().filter_map(|(original, _)| *original).collect();
        let deleted = self.files.iter();
        let deleted = deleted.filter(|(path, edited)| edited.was_file && !used.contains(path));
        pairs.extend(deleted.map(|(path, _)| (Some(path), None)));
        pairs
    }

    /// Returns both states of each folder that is created or deleted, or whose entries change, and
    /// of `extra_folders`.
    fn folder_changes(
        &self,
        files: &[FileChange],
        extra_folders: &[RelativePath],
    ) -> Result<Vec<FolderChange>> {
        let repaired_files = files
            .iter()
            .filter_map(|file| file.states.repaired.as_ref());
        let needed_folders: BTreeSet<_> = repaired_files
            .flat_map(|file| file.path.ancestors())
            .collect();
        let created_folders = needed_folders
            .iter()
            .filter(|path| !self.is_original_folder(path));
        let mut affected_folders: BTreeSet<_> = extra_folders.iter().cloned().collect();
        for folder in created_folders.chain(&self.deleted_folders) {
            affected_folders.extend([folder.clone(), folder.parent()]);
        }
        let file_states = files.iter().flat_map(|file| file.states.iter());
        affected_folders.extend(file_states.map(|file| file.path.parent()));
        affected_folders
            .into_iter()
            .map(|path| self.folder_change(path, &needed_folders))
            .collect()
    }

    /// Returns the folder whose files have moved into the new `folder`.
    fn former_name_of(&self, folder: &RelativePath) -> Option<RelativePath> {
        let mut following = self.files.range(folder..);
        let (_, edited) = following
            .next()
            .filter(|(file, _)| file.is_within(folder))?;
        let source = edited.content.as_ref()?.source.as_ref()?;
        (!self.is_original_folder(folder)).then(|| source.parent())
    }

    /// Returns both states of one folder. `needed_folders` are those above the repaired files.
    fn folder_change(
        &self,
        path: RelativePath,
        needed_folders: &BTreeSet<RelativePath>,
    ) -> Result<FolderChange> {
        let outside_links = self.deleted_links.covering(&path).map(RelativePath::parent);
        let model = outside_links.or_else(|| self.former_name_of(&path));
        let attributes = existing_folder_attributes(self.root, model.as_ref().unwrap_or(&path))?;
        // A deleted folder stays if a later step has put a file into it.
        let is_deleted = self.deleted_folders.contains(&path) && !needed_folders.contains(&path);
        let states = States {
            original: self.is_original_folder(&path).then_some(attributes),
            repaired: (!is_deleted).then_some(attributes.without_time()),
        };
        Ok(FolderChange { path, states })
    }
}

/// Turns edited files into their two states, and assigns each extent its place in the saved bytes.
struct Recorder<'r> {
    root: &'r Path,
    file_use: &'r FileUse,
    original_length: u64,
    repaired_bytes: SplicedFile,
    /// The attributes of new files by folder, because a folder may get thousands of them.
    new_file_attributes: BTreeMap<RelativePath, Attributes>,
}

impl Recorder<'_> {
    /// Describes one file before and after the repair. `original` is `None` for a new file, and
    /// `repaired` for a deleted one.
    fn record(
        &mut self,
        original: Option<&RelativePath>,
        repaired: Option<(&RelativePath, &EditedFile)>,
    ) -> Result<FileChange> {
        let mut change = FileChange {
            states: States {
                original: None,
                repaired: None,
            },
            shared_length: 0,
            patches: Vec::new(),
            shared_checksum: 0,
        };
        // A file that is edited or renamed shares its unchanged bytes between both states.
        if let Some((_, file)) = repaired
            && let Some(source) = original
            && file.source.as_ref() == Some(source)
        {
            let input = Input::open(&source.under(self.root))?;
            change.shared_length = file.kept_length;
            change.patches = changed_pages(file, &input)?;
            change.shared_checksum = input.checksum(&change.shared_ranges())?;
        }
        if let Some(path) = original {
            let is_deleted_link = repaired.is_none() && path.under(self.root).is_symlink();
            change.states.original = Some(if is_deleted_link {
                self.link_state(path)?
            } else {
                self.original_state(path, &change)?
            });
        }
        if let Some((path, file)) = repaired {
            change.states.repaired = Some(self.repaired_state(path, file, &change)?);
        }
        Ok(change)
    }

    /// Returns the state of a symbolic link, which is saved as the path of its target.
    fn link_state(&self, path: &RelativePath) -> Result<FileState> {
        let host_path = path.under(self.root);
        let target = fs::read_link(&host_path).with_path(&host_path)?;
        Ok(FileState {
            path: path.clone(),
            length: 0,
            attributes: Attributes::default(),
            link: Some(encode(target.as_os_str())),
            extents: Vec::new(),
        })
    }

    /// Returns the state of a file on disk. Each page that the repair changes gets an offset in the
    /// saved original bytes, unless it is all zeros.
    fn original_state(&mut self, path: &RelativePath, change: &FileChange) -> Result<FileState> {
        let host_path = path.under(self.root);
        let meta = fs::metadata(&host_path).with_path(&host_path)?;
        let input = Input::open(&host_path)?;
        let mut extents = Vec::new();
        for range in change.changed_ranges(meta.len()) {
            for chunk in input.data_ranges(range)?.into_iter().flat_map(chunks) {
                self.add_original_pages(&mut extents, chunk.start, &input.read(chunk)?);
            }
        }
        Ok(FileState {
            path: path.clone(),
            length: meta.len(),
            attributes: Attributes::of(&meta),
            link: None,
            extents,
        })
    }

    /// Adds the pages at `offset` to `extents`, and reserves space for the nonzero ones.
    fn add_original_pages(&mut self, extents: &mut Vec<Extent>, offset: u64, bytes: &[u8]) {
        for (range, page) in pages(offset, bytes) {
            if is_zeros(page) {
                append_extent(extents, range, None);
            } else {
                append_extent(extents, range, Some(self.original_length));
                self.original_length += page.len() as u64;
            }
        }
    }

    /// Adds the pages at `offset` to `extents`, and saves those that are not all zeros. A page that
    /// one write covers is not copied, because the writes need not fit into memory.
    fn add_repaired_pages(
        &mut self,
        extents: &mut Vec<Extent>,
        file: &EditedFile,
        offset: u64,
        bytes: &[u8],
    ) {
        for (range, page) in pages(offset, bytes) {
            if is_zeros(page) {
                append_extent(extents, range, None);
            } else {
                let last_write = file
                    .writes_in(range.clone())
                    .last()
                    .filter(|(part, _)| *part == range);
                append_extent(extents, range, Some(self.repaired_bytes.size()));
                self.repaired_bytes
                    .push(last_write.map_or_else(|| page.to_vec().into(), |(_, written)| written));
            }
        }
    }

    /// Returns the state of a file after the repair, and saves the bytes that differ from
    /// the original. `change` must already have the original state, if there is one.
    fn repaired_state(
        &mut self,
        path: &RelativePath,
        file: &EditedFile,
        change: &FileChange,
    ) -> Result<FileState> {
        let source_path = file.source.as_ref().map(|path| path.under(self.root));
        let source = source_path.as_deref().map(Input::open).transpose()?;
        let unshared_ranges = unshared_data_ranges(file, source.as_ref(), change)?;
        let mut extents = Vec::new();
        for chunk in unshared_ranges.into_iter().flat_map(chunks) {
            let bytes = file.read(source.as_ref(), chunk.clone())?;
            self.add_repaired_pages(&mut extents, file, chunk.start, &bytes);
        }
        // A changed file keeps its time, because the brokers' retention goes by it.
        let attributes = match &change.states.original {
            Some(original) => original.attributes,
            None => self.new_file_attributes_in(path.parent())?,
        };
        Ok(FileState {
            path: path.clone(),
            length: file.length,
            attributes,
            link: None,
            extents,
        })
    }

    fn new_file_attributes_in(&mut self, folder: RelativePath) -> Result<Attributes> {
        if let Some(known) = self.new_file_attributes.get(&folder) {
            return Ok(*known);
        }
        let attributes = attributes_for_new_file(self.root, self.file_use, &folder)?;
        self.new_file_attributes.insert(folder, attributes);
        Ok(attributes)
    }
}

/// Returns the ranges of a repaired file that must be saved: the patched pages, and all data after
/// the shared length.
fn unshared_data_ranges(
    file: &EditedFile,
    source: Option<&Input>,
    change: &FileChange,
) -> Result<Vec<Range<u64>>> {
    let mut data_ranges: Vec<_> = file.written_ranges().collect();
    if let Some(source) = source {
        // This range is empty unless a rename is recorded as a rewrite, which shares no bytes.
        data_ranges.extend(source.data_ranges(change.shared_length..file.kept_length)?);
    }
    let tail = change.shared_length..file.length;
    let tail_ranges = data_ranges.iter().filter_map(|range| overlap(range, &tail));
    Ok(merged(tail_ranges.chain(change.patches.iter().cloned())))
}

/// Returns the pages of the kept part of a file that the writes really change.
fn changed_pages(file: &EditedFile, source: &Input) -> Result<Vec<Range<u64>>> {
    let written = merged(file.written_ranges().map(|range| complete_pages(&range)));
    let kept = 0..file.kept_length;
    let written = written.iter().filter_map(|range| overlap(range, &kept));
    let mut changed = Vec::new();
    for chunk in written.flat_map(chunks) {
        let old = source.read(chunk.clone())?;
        let new = file.read(Some(source), chunk.clone())?;
        let pairs = pages(chunk.start, &old).zip(new.chunks(PAGE as usize));
        changed.extend(pairs.filter_map(|((page, old), new)| (old != new).then_some(page)));
    }
    Ok(merged(changed))
}

/// Adds a range after the last extent, or extends that one. Saved bytes are appended in order, so
/// adjacent ones are contiguous.
fn append_extent(extents: &mut Vec<Extent>, range: Range<u64>, saved: Option<u64>) {
    match extents.last_mut() {
        Some(last) if last.range.end == range.start && last.saved.is_some() == saved.is_some() => {
            last.range.end = range.end;
        }
        _ => extents.push(Extent { range, saved }),
    }
}

/// Returns the attributes of a folder, or of the nearest one above it that exists.
fn existing_folder_attributes(root: &Path, folder: &RelativePath) -> Result<Attributes> {
    let host = folder.under(root);
    let existing = host.ancestors().find(|path| path.is_dir()).unwrap_or(root);
    Ok(Attributes::of(&fs::metadata(existing).with_path(existing)?))
}

/// Returns the owner and mode that most of the broker's files in a folder have, or else those that
/// the folder suggests. The top of a volume often belongs to root, although the broker's user owns
/// everything in it.
pub(super) fn attributes_for_new_file(
    root: &Path,
    file_use: &FileUse,
    folder: &RelativePath,
) -> Result<Attributes> {
    let host = folder.under(root);
    let mut counts: BTreeMap<Attributes, usize> = BTreeMap::new();
    for entry in if_present(fs::read_dir(&host))
        .with_path(&host)?
        .into_iter()
        .flatten()
    {
        let entry = entry.with_path(&host)?;
        let meta = entry.metadata().with_path(&host)?;
        if meta.is_file() && file_use.is_used_file(&folder.join(entry.file_name())?) {
            *counts
                .entry(Attributes::of(&meta).without_time())
                .or_default() += 1;
        }
    }
    if let Some((commonest, _)) = counts.into_iter().max_by_key(|(_, count)| *count) {
        // The only neighbour may be a read-only snapshot, but the broker writes to a new file.
        return Ok(commonest.permitting(0o600));
    }
    let mut attributes = existing_folder_attributes(root, folder)?.without_time();
    attributes.mode = attributes.mode.map(|mode| mode & 0o666);
    Ok(attributes.permitting(0o600))
}

fn is_same_device(one: &Path, other: &Path) -> Result<bool> {
    Ok(super::preflight::device_of(one)? == super::preflight::device_of(other)?)
}
