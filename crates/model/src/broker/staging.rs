//! Changes to a store that are not written yet. Unlike a list of edits, they do not hold the new
//! bytes in memory.

use crate::edit::Edit;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::store::spliced::{FileSlice, SplicedFile};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};

/// A store with some of its files replaced or deleted.
pub struct Staging {
    original: Store,
    /// The content of each changed path, or `None` if the file is deleted.
    files: BTreeMap<StorePath, Option<SplicedFile>>,
    touched: BTreeSet<StorePath>,
}

/// Edits whose writes have their bytes elsewhere.
#[derive(Default)]
pub struct StagedEdits {
    pub edits: Vec<Edit>,
    pub bytes: StagedBytes,
}

/// The bytes of each [`Edit::Write`] that has none of its own, by its path and offset.
pub type StagedBytes = BTreeMap<(StorePath, u64), FileSlice>;

impl Staging {
    pub fn new(original: Store) -> Self {
        Self {
            original,
            files: BTreeMap::new(),
            touched: BTreeSet::new(),
        }
    }

    pub fn get(&self, path: &StorePath) -> Option<SplicedFile> {
        match self.files.get(path) {
            Some(changed) => changed.clone(),
            None => self.original.get(path).map(SplicedFile::over),
        }
    }

    /// Creates or replaces a file. Returns true if it now differs from the original.
    pub fn put(&mut self, path: &StorePath, file: SplicedFile) -> bool {
        let file = file.replacing(self.original.get(path));
        let differs = !file.is_unchanged();
        self.set(path, differs.then_some(Some(file)));
        differs
    }

    pub fn create(&mut self, path: &StorePath, bytes: Vec<u8>) {
        let mut file = SplicedFile::default();
        file.push(bytes.into());
        self.put(path, file);
    }

    pub fn delete(&mut self, path: &StorePath) {
        self.set(path, self.original.get(path).map(|_| None));
    }

    fn set(&mut self, path: &StorePath, change: Option<Option<SplicedFile>>) {
        if self.files.remove(path).is_some() || change.is_some() {
            self.touched.insert(path.clone());
        }
        self.files.extend(change.map(|file| (path.clone(), file)));
    }

    /// Changes a file, if it exists.
    pub(crate) fn update(&mut self, path: &StorePath, change: impl FnOnce(&mut SplicedFile)) {
        if let Some(mut file) = self.get(path) {
            change(&mut file);
            self.put(path, file);
        }
    }

    /// Applies an edit of a single file.
    pub fn apply(&mut self, edit: Edit) {
        match edit {
            Edit::Delete { path } => self.delete(&path),
            Edit::Create { path, bytes } => self.create(&path, bytes.0),
            Edit::Truncate { path, length } => self.update(&path, |file| file.set_len(length)),
            Edit::Write {
                path,
                offset,
                bytes,
            } => self.update(&path, |file| file.write(offset, bytes.0.into())),
            Edit::Rename { path, to } => {
                if let Some(file) = self.get(&path) {
                    self.delete(&path);
                    self.put(&to, file);
                }
            }
            Edit::Set { .. } | Edit::Restore { .. } => {}
        }
    }

    /// Returns the paths that have changed since the last call.
    pub fn take_touched(&mut self) -> BTreeSet<StorePath> {
        std::mem::take(&mut self.touched)
    }

    pub fn to_store(&self) -> Store {
        let mut store = self.original.clone();
        for (path, file) in &self.files {
            match file {
                Some(file) => store.insert(path.clone(), Rc::new(file.clone())),
                None => store.remove(path),
            }
        }
        store
    }

    /// Returns the edits that turn the original into [`Self::to_store`].
    pub fn edits(&self) -> StagedEdits {
        let mut staged = StagedEdits::default();
        for (path, file) in &self.files {
            match file {
                Some(file) => staged.add(path, file, self.original.get(path).map(|old| old.size())),
                None => staged.edits.push(Edit::delete(path.clone())),
            }
        }
        staged
    }
}

impl StagedEdits {
    fn add(&mut self, path: &StorePath, file: &SplicedFile, old_size: Option<u64>) {
        let resize = |length| Edit::Truncate {
            path: path.clone(),
            length,
        };
        let mut slices: Vec<_> = file.slices_in(0..u64::MAX).collect();
        // Trailing zeros are not written, so that a preallocated file stays sparse.
        let zeros = slices.pop_if(|(_, slice)| slice.is_zeros());
        let data_end = zeros.map_or(file.size(), |(at, _)| at);
        match old_size {
            None => self.edits.push(Edit::create(path.clone(), Vec::new())),
            Some(size) if size > data_end => self.edits.push(resize(data_end)),
            Some(_) => {}
        }
        for (at, slice) in slices {
            if !file.is_in_place(at, &slice) {
                self.edits.push(Edit::write(path.clone(), at, Vec::new()));
                self.bytes.insert((path.clone(), at), slice);
            }
        }
        if data_end < file.size() {
            self.edits.push(resize(file.size()));
        }
    }

    /// Reads the bytes into their edits.
    pub fn into_edits(mut self) -> Result<Vec<Edit>, ReadError> {
        for edit in &mut self.edits {
            if let Edit::Write {
                path,
                offset,
                bytes,
            } = edit
                && let Some(slice) = self.bytes.get(&(path.clone(), *offset))
            {
                bytes.0 = slice.read()?;
            }
        }
        Ok(self.edits)
    }
}
