//! Remembers results that depend only on the bytes of some files. The trials of one store share
//! most of their files, and so most of these results.

use super::same_bytes::origin_of;
use super::{ReadAt, ReadError, StorePath};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::{Rc, Weak};

/// The results of type `T` for a store and its edited copies. `V` is whatever else they depend on.
pub struct ResultsByFiles<V, T>(RefCell<BTreeMap<StorePath, Vec<Entry<V, T>>>>);

impl<V, T> Default for ResultsByFiles<V, T> {
    fn default() -> Self {
        Self(RefCell::default())
    }
}

struct Entry<V, T> {
    variant: V,
    /// Each file with its size. The references are weak, so that an edited copy can be freed.
    files: Vec<(Weak<dyn ReadAt>, u64)>,
    value: Rc<T>,
}

impl<V: PartialEq, T> ResultsByFiles<V, T> {
    /// Returns what `compute` gives for `files`, which `name` stands for.
    pub fn get_or_compute<'f>(
        &self,
        name: &StorePath,
        variant: V,
        files: impl Iterator<Item = &'f Rc<dyn ReadAt>>,
        compute: impl FnOnce() -> Result<T, ReadError>,
    ) -> Result<Rc<T>, ReadError> {
        let identify = |file: &Rc<dyn ReadAt>| {
            let size = file.size();
            (Rc::downgrade(origin_of(file, &(0..size))), size)
        };
        let files: Vec<_> = files.map(identify).collect();
        let applies = |entry: &&Entry<V, T>| {
            let mut pairs = entry.files.iter().zip(&files);
            entry.variant == variant
                && entry.files.len() == files.len()
                && pairs.all(|(known, file)| known.0.ptr_eq(&file.0) && known.1 == file.1)
        };
        if let Some(entry) = (self.0.borrow().get(name)).and_then(|all| all.iter().find(applies)) {
            return Ok(entry.value.clone());
        }
        let value = Rc::new(compute()?);
        let mut by_name = self.0.borrow_mut();
        let entries = by_name.entry(name.clone()).or_default();
        entries.retain(|entry| entry.files.iter().all(|(file, _)| file.strong_count() > 0));
        entries.reserve_exact(1);
        entries.push(Entry {
            variant,
            files,
            value: value.clone(),
        });
        Ok(value)
    }
}
