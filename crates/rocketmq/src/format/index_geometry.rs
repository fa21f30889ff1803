//! Infers the slot and entry counts of index files, which the files themselves do not record.

use super::index_file::{ENTRY, HEADER, IndexHeader, SLOT, read_header};
use super::layout::{FileRole, Layout};
use storescope_bytes::decode::num::{pos_of, u64_of, usize_of};
use storescope_bytes::store::{ReadAt, Store};

/// Infers the slot and entry counts from the store's index files, by finding counts that put every
/// entry in the slot of its hash. Returns `None` if a file has the default size, or if no counts
/// fit any of the three fullest files.
pub fn infer_slot_and_entry_counts(
    store: &Store,
    layout: &Layout,
    default_size: Option<u64>,
) -> Option<(i32, i32)> {
    const MAX_FILES_TRIED: usize = 3;
    let mut candidates = Vec::new();
    for (path, _) in layout.files().filter(|(_, role)| **role == FileRole::Index) {
        let Some(file) = store.get(path) else {
            continue;
        };
        // An unreadable file is skipped. The store records the failed read, which is reported
        // later.
        let Ok(Some(header)) = read_header(path, &**file) else {
            continue;
        };
        if Some(file.size()) == default_size {
            return None;
        }
        candidates.push((file, header));
    }
    // Try the index files with the most entries first, because more entries rule out more wrong
    // slot counts.
    candidates.sort_by_key(|(_, header)| std::cmp::Reverse(header.index_count));
    candidates
        .iter()
        .take(MAX_FILES_TRIED)
        .find_map(|(file, header)| search_slot_and_entry_counts(file.as_ref(), header))
}

/// Finds the slot and entry counts of an index file by trying every pair that matches its size.
/// Returns `None` if no pair fits within a limited number of tests, or if the file is large, empty
/// or unreadable.
fn search_slot_and_entry_counts(file: &dyn ReadAt, header: &IndexHeader) -> Option<(i32, i32)> {
    /// The size of the largest index file whose slot count is searched for. Only test stores have
    /// other sizes than the default of 420 MB, and their files are small.
    const MAX_FILE_BYTES: u64 = 64 << 20;
    let size = file.size();
    // Entry 0 is never used, so a count below 2 means that there is no entry to test.
    let index_count = i64::from(header.index_count);
    if index_count < 2 || !(HEADER..=MAX_FILE_BYTES).contains(&size) {
        return None;
    }
    let mut bytes = vec![0; usize_of(size)];
    // The store records a failed read, which is reported later.
    file.read_exact_at(0, &mut bytes).ok()?;
    find_fitting_counts(&bytes, index_count)
}

/// Returns the slot and entry counts with the fewest slots for which every entry of `file` fits.
/// `index_count` is the number of the first unused entry.
fn find_fitting_counts(file: &[u8], index_count: i64) -> Option<(i32, i32)> {
    /// A crafted file could make many pairs fail late. This limit keeps the search linear in the
    /// size of the file.
    const MAX_TESTS_PER_ENTRY: u64 = 8;
    let body_len = u64_of(file.len()).checked_sub(HEADER)?;
    // The entry size is a multiple of the slot size, so the same must hold for the body.
    if !body_len.is_multiple_of(SLOT) {
        return None;
    }
    let max_entries = body_len / ENTRY;
    let mut tests_left = max_entries.saturating_mul(MAX_TESTS_PER_ENTRY);
    'pairs: for entries in (pos_of(index_count)..=max_entries).rev() {
        let slots_len = body_len.saturating_sub(entries.saturating_mul(ENTRY));
        let slots = slots_len / SLOT;
        if slots == 0 {
            continue;
        }
        // Entries are tested from the newest, which only one slot can hold, so nearly every wrong
        // pair fails at its first entry.
        for number in (1..index_count).rev() {
            tests_left = tests_left.saturating_sub(1);
            if tests_left == 0 {
                return None;
            }
            if !entry_fits(file, slots, number, index_count) {
                continue 'pairs;
            }
        }
        return Some((i32::try_from(slots).ok()?, i32::try_from(entries).ok()?));
    }
    None
}

/// Returns true if entry `number` is plausible in an index file with this many slots: it links to
/// an earlier entry, and slot `hash % slots` holds the number of this entry or of a later one.
fn entry_fits(file: &[u8], slots: u64, number: i64, index_count: i64) -> bool {
    /// The position of `prevIndex` within an entry.
    const PREVIOUS_AT: u64 = 16;
    let int_at = |position: u64| {
        let field = file.get(usize_of(position)..)?.first_chunk()?;
        Some(i64::from(i32::from_be_bytes(*field)))
    };
    let slot_at = |slot: u64| HEADER.saturating_add(slot.saturating_mul(SLOT));
    let entry_at = slot_at(slots).saturating_add(pos_of(number).saturating_mul(ENTRY));
    let Some(hash) = int_at(entry_at).filter(|hash| *hash >= 0) else {
        return false;
    };
    let previous = int_at(entry_at.saturating_add(PREVIOUS_AT));
    let newest_in_slot = int_at(slot_at(pos_of(hash).checked_rem(slots).unwrap_or(0)));
    previous.is_some_and(|previous| (0..number).contains(&previous))
        && newest_in_slot.is_some_and(|newest| (number..index_count).contains(&newest))
}
