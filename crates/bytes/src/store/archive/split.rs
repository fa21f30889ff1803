//! Joins the parts that `split` or 7-Zip made of an archive: `store.tar.gz.aa`, `store.tar.gz.00`,
//! `store.zip.001`.

use super::{ArchiveFormat, past_end_error};
use crate::decode::num::{u64_of, usize_of};
use crate::store::{ReadAt, ReadError, Store, StorePath};
use std::rc::Rc;

/// The file name suffixes that identify the first part of a split archive, as in `store.tar.gz.aa`.
const FIRST_SUFFIXES: [&str; 7] = ["aaa", "aa", "0000", "000", "001", "00", "01"];

/// Replaces the parts of each split archive with one file. A missing part is reported as damage
/// when the archive is read. Parts whose names do not show an archive, such as `xaa`, are
/// recognised by their content, but only if the input `lacks_store`.
pub fn join_split_archives(store: &mut Store, lacks_store: &dyn Fn(&Store) -> bool) {
    let mut archives: Vec<_> = store
        .files()
        .filter_map(|(path, _)| SplitArchive::by_name(path))
        .collect();
    let has_unnamed_part = || {
        store
            .files()
            .any(|(path, _)| unnamed_part_prefix(path).is_some())
    };
    if archives.is_empty() && has_unnamed_part() && lacks_store(store) {
        archives = store
            .files()
            .filter_map(|(path, file)| SplitArchive::by_first_bytes(path, file.as_ref()))
            .collect();
    }
    for archive in archives {
        archive.join_parts(store);
    }
}

/// An archive whose parts are named with a common prefix and a suffix of a fixed length.
struct SplitArchive {
    /// The path of the joined file.
    path: StorePath,
    prefix: String,
    suffix_len: usize,
}

impl SplitArchive {
    /// Returns the archive whose first part is `first_part`, if the name shows that it is one.
    fn by_name(first_part: &StorePath) -> Option<Self> {
        FIRST_SUFFIXES.iter().find_map(|suffix| {
            let prefix = first_part.as_str().strip_suffix(suffix)?;
            let separators = ['.', '-', '_'];
            let stem = prefix.trim_end_matches(separators).trim_end_matches("part");
            let path = StorePath::new(stem.trim_end_matches(separators));
            ArchiveFormat::by_name(path.name())?;
            Some(Self {
                path,
                prefix: prefix.to_owned(),
                suffix_len: suffix.len(),
            })
        })
    }

    /// Like [`Self::by_name`], for a first part whose content shows that it is an archive.
    fn by_first_bytes(first_part: &StorePath, file: &dyn ReadAt) -> Option<Self> {
        let (prefix, suffix_len) = unnamed_part_prefix(first_part)?;
        let is_archive = matches!(ArchiveFormat::by_content(file), Ok(Some(_)));
        is_archive.then(|| Self {
            // The extension only marks the file as an archive. Its format is detected from the
            // content.
            path: StorePath::new(&format!("{first_part}.tar")),
            prefix: prefix.to_owned(),
            suffix_len,
        })
    }

    fn has_part(&self, path: &StorePath) -> bool {
        path.as_str()
            .strip_prefix(&self.prefix)
            .is_some_and(|suffix| {
                suffix.len() == self.suffix_len
                    && suffix.bytes().all(|byte| byte.is_ascii_alphanumeric())
            })
    }

    /// Replaces the parts with one file, unless there is only one part or the path is taken.
    fn join_parts(self, store: &mut Store) {
        let (paths, parts): (Vec<_>, Vec<_>) = store
            .files()
            .filter(|(path, _)| self.has_part(path))
            .map(|(path, file)| (path.clone(), file.clone()))
            .unzip();
        if parts.len() > 1 && store.get(&self.path).is_none() {
            paths.iter().for_each(|path| store.remove(path));
            store.insert(self.path, Rc::new(JoinedFile(parts)));
        }
    }
}

/// If `path` could be the first part of any split file, returns the common prefix of the parts and
/// their suffix length.
fn unnamed_part_prefix(path: &StorePath) -> Option<(&str, usize)> {
    FIRST_SUFFIXES.iter().find_map(|suffix| {
        let prefix = path.as_str().strip_suffix(suffix)?;
        // The files of a store are named after offsets, which often end in zeros.
        (!prefix.ends_with(|c: char| c.is_ascii_digit())).then_some((prefix, suffix.len()))
    })
}

struct JoinedFile(Vec<Rc<dyn ReadAt>>);

impl ReadAt for JoinedFile {
    fn size(&self) -> u64 {
        self.0.iter().map(|part| part.size()).sum()
    }

    fn read_exact_at(&self, offset: u64, buf: &mut [u8]) -> Result<(), ReadError> {
        let len = buf.len();
        let mut skip = offset;
        let mut rest = buf;
        for part in &self.0 {
            let here = usize_of(part.size().saturating_sub(skip)).min(rest.len());
            let (now, later) = rest.split_at_mut(here);
            if here > 0 {
                part.read_exact_at(skip, now)?;
            }
            skip = skip
                .saturating_add(u64_of(here))
                .saturating_sub(part.size());
            rest = later;
        }
        if rest.is_empty() {
            Ok(())
        } else {
            Err(past_end_error(offset, len, self.size()))
        }
    }
}
