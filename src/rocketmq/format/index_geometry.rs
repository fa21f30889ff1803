//! Infers the slot and entry counts of index files, which the files themselves do not record.

use super::index_file::{ENTRY, HEADER, IndexHeader, SLOT, read_header};
use super::layout::{FileRole, Layout};
use crate::decode::num::{pos_of, usize_of};
use crate::store::{Store, StorePath};

/// Infers the slot and entry counts from the store's index files, by finding counts that put every
/// entry in the slot of its hash. Returns `None` if a file has the default size or if no counts
/// fit.
pub fn infer_slot_and_entry_counts(
    store: &Store,
    layout: &Layout,
    default_size: Option<u64>,
) -> Option<(i32, i32)> {
    let mut candidates: Vec<(&StorePath, u64, IndexHeader)> = Vec::new();
    for (path, role) in layout.files() {
        if *role == FileRole::Index
            && let Some(file) = store.get(path)
            && let Ok(Some(header)) = read_header(path, &**file)
        {
            if Some(file.size()) == default_size {
                return None;
            }
            candidates.push((path, file.size(), header));
        }
    }
    // Try the index files with the most entries first, because more entries rule out more wrong
    // slot counts.
    candidates.sort_by_key(|(_, _, header)| std::cmp::Reverse(header.index_count));
    candidates
        .iter()
        .take(3)
        .find_map(|(path, size, header)| search_slot_and_entry_counts(store, path, *size, header))
}

/// Finds the slot and entry counts of a small index file by trying every pair that matches its
/// size. The slot count is right if, for every entry, slot `hash % slots` holds the number of that
/// entry or of a later one.
///
/// Entries are tested from the newest, which only one slot can hold, so nearly every wrong pair
/// fails at its first entry.
fn search_slot_and_entry_counts(
    store: &Store,
    path: &StorePath,
    size: u64,
    header: &IndexHeader,
) -> Option<(i32, i32)> {
    /// The size of the largest index file whose slot count is searched for. Only test stores have
    /// other sizes than the default of 420 MB, and their files are small.
    const MAX_SEARCHED: u64 = 64 << 20;
    let body = size.checked_sub(HEADER)?;
    let used = i64::from(header.index_count);
    if used < 2 || size > MAX_SEARCHED {
        return None;
    }
    let file = store.get(path)?;
    let mut bytes = vec![0; usize_of(size)];
    file.read_exact_at(0, &mut bytes).ok()?;
    let int = |at: u64| {
        let at = usize_of(at);
        let four = bytes.get(at..at.saturating_add(4))?;
        Some(i32::from_be_bytes(four.try_into().ok()?))
    };
    let max_entries = body / ENTRY;
    // A crafted file could make many pairs fail late. This limit keeps the search linear in the
    // size of the file.
    let mut tests_left = max_entries.saturating_mul(8);
    (pos_of(used)..=max_entries)
        .rev()
        .filter(|entries| (body.saturating_sub(entries.saturating_mul(ENTRY))) % SLOT == 0)
        .filter_map(|entries| {
            let slots = body.saturating_sub(entries.saturating_mul(ENTRY)) / SLOT;
            (slots > 0).then_some((slots, entries))
        })
        .find(|(slots, _)| {
            let entries_at = HEADER.saturating_add(slots.saturating_mul(SLOT));
            (1..used).rev().all(|number| {
                tests_left = tests_left.saturating_sub(1);
                if tests_left == 0 {
                    return false;
                }
                let at = entries_at.saturating_add(pos_of(number).saturating_mul(ENTRY));
                let (Some(hash), Some(prev)) = (int(at), int(at.saturating_add(16))) else {
                    return false;
                };
                let Ok(hash) = u64::try_from(hash) else {
                    return false;
                };
                let slot = HEADER
                    .saturating_add(hash.checked_rem(*slots).unwrap_or(0).saturating_mul(SLOT));
                let newest = int(slot).map(i64::from).unwrap_or(0);
                i64::from(prev) < number && prev >= 0 && newest >= number && newest < used
            })
        })
        .and_then(|(slots, entries)| {
            Some((i32::try_from(slots).ok()?, i32::try_from(entries).ok()?))
        })
}

#[doc(hidden)]
pub use crate::rocketmq::compat::format_index_geometry::*;
