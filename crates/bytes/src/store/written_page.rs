//! A page of a file that a simulation has written.

use super::compressed_page::CompressedPage;
use super::find::len_without_trailing_zeros;
use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;

/// The content of a written page, which is compressed once sequential writes have filled it.
#[derive(Clone)]
pub(super) struct Page {
    /// The rest of the page is zeros, which are not stored because thousands of indexes or queues
    /// may each get only a few entries. Empty while the page is compressed.
    pub bytes: Vec<u8>,
    pub packed: Option<Box<CompressedPage>>,
}

impl Page {
    /// Creates an uncompressed page.
    pub fn new(bytes: &[u8]) -> Self {
        Self {
            bytes: without_trailing_zeros(bytes).to_vec(),
            packed: None,
        }
    }

    /// Returns the bytes for writing, and decompresses them if necessary.
    pub(crate) fn bytes_mut(&mut self) -> &mut Vec<u8> {
        if let Some(packed) = self.packed.take() {
            self.bytes = packed.decompress();
        }
        &mut self.bytes
    }

    /// Returns true if the pages are equal, and that can be seen without decompressing them.
    pub(crate) fn is_known_to_equal(&self, other: &Self) -> bool {
        let are_plain = self.packed.is_none() && other.packed.is_none();
        std::ptr::eq(self, other)
            || (are_plain
                && without_trailing_zeros(&self.bytes) == without_trailing_zeros(&other.bytes))
    }

    /// Returns the bytes for reading.
    pub fn bytes(&self) -> Cow<'_, [u8]> {
        match &self.packed {
            Some(packed) => packed.decompress().into(),
            None => (&self.bytes).into(),
        }
    }
}

fn without_trailing_zeros(bytes: &[u8]) -> &[u8] {
    bytes.split_at(len_without_trailing_zeros(bytes)).0
}

/// Fills `buf` from position `at` of `bytes`, and with zeros after their end.
fn copy_with_zeros(bytes: &[u8], at: usize, buf: &mut [u8]) {
    let stored = bytes.get(at..).unwrap_or_default();
    let (front, zeros) = buf.split_at_mut(stored.len().min(buf.len()));
    front.copy_from_slice(stored.split_at(front.len()).0);
    zeros.fill(0);
}

/// The compressed pages of one file from which single entries were read last, most recent first. A
/// binary search in an index would otherwise decompress a page for every entry that it reads.
#[derive(Default)]
pub(super) struct RecentlyDecompressedPages(RefCell<VecDeque<(Rc<Page>, Vec<u8>)>>);

/// Enough pages for the path of a binary search through the largest index.
const MAX_RECENT_PAGES: usize = 12;
/// The size of the largest index or queue entry. Longer reads are sequential, and do not return to
/// a page.
const MAX_ENTRY_BYTES: usize = 20;

impl RecentlyDecompressedPages {
    /// Fills `buf` from position `at` of a page.
    pub fn copy_from(&self, page: &Rc<Page>, at: usize, buf: &mut [u8]) {
        if page.packed.is_none() || buf.len() > MAX_ENTRY_BYTES {
            return copy_with_zeros(&page.bytes(), at, buf);
        }
        let mut recent = self.0.borrow_mut();
        let known = recent.iter().position(|(known, _)| Rc::ptr_eq(known, page));
        let entry = known.and_then(|no| recent.remove(no));
        let entry = entry.unwrap_or_else(|| (page.clone(), page.bytes().into_owned()));
        copy_with_zeros(&entry.1, at, buf);
        recent.push_front(entry);
        recent.truncate(MAX_RECENT_PAGES);
    }
}
