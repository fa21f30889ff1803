//! Tracks which hash slots of an index file are in use. Startup needs only that, and not which
//! entry a slot points to.
//!
//! Keys hit the five million slots at random, so each slot is one bit, and the table stays in a
//! core's cache.

use crate::format::index_file::{SLOT, slot_at};
use std::rc::Rc;
use storescope_bytes::decode::num::usize_of;
use storescope_bytes::store::{ReadAt, ReadError};

/// The state of a hash slot in an index file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum SlotState {
    Free,
    /// The slot holds the number of an existing entry.
    Taken,
    /// The slot holds an entry number that is negative or past the file's last entry.
    OutOfRange,
}

impl SlotState {
    /// Classifies the value of a slot. `count` is the number of the next entry.
    pub fn classify(number: i32, count: i32) -> Self {
        match number {
            0 => Self::Free,
            number if number > 0 && number <= count => Self::Taken,
            _ => Self::OutOfRange,
        }
    }
}

/// A set of small numbers.
#[derive(Default)]
struct Bits(Vec<u64>);

impl Bits {
    /// Returns true if `number` was in the set before.
    #[inline]
    fn set(&mut self, number: i32, is_member: bool) -> bool {
        let number = number.cast_unsigned();
        let (index, bit) = (usize_of((number / 64).into()), 1u64.wrapping_shl(number));
        if is_member && self.0.len() <= index {
            self.0.resize(index.saturating_add(1), 0);
        }
        self.0.get_mut(index).is_some_and(|word| {
            let changed = if is_member { *word | bit } else { *word & !bit };
            std::mem::replace(word, changed) & bit != 0
        })
    }
}

/// The file's slots are read in pages of this many, each on its first use.
const SLOTS_PER_PAGE: i32 = 4096;

/// The states of a file's hash slots.
pub(crate) struct SlotTable {
    opened: Rc<dyn ReadAt>,
    loaded_pages: Bits,
    taken: Bits,
    /// The slots that were out of range when their page was read.
    out_of_range: Bits,
}

impl SlotTable {
    pub fn new(opened: Rc<dyn ReadAt>) -> Self {
        Self {
            opened,
            loaded_pages: Bits::default(),
            taken: Bits::default(),
            out_of_range: Bits::default(),
        }
    }

    /// Marks a slot as taken and returns its previous state. `entry_number` is the number of the
    /// entry that is being added.
    pub fn occupy(&mut self, slot: i32, entry_number: i32) -> Result<SlotState, ReadError> {
        // A slot after the end of a short file counts as free.
        if slot < 0 || slot_at(slot).saturating_add(SLOT) > self.opened.size() {
            return Ok(SlotState::Free);
        }
        let page = slot / SLOTS_PER_PAGE;
        if !self.loaded_pages.set(page, true) {
            self.load_page(page.saturating_mul(SLOTS_PER_PAGE), entry_number)?;
        }
        let was_taken = self.taken.set(slot, true);
        if self.out_of_range.set(slot, false) {
            // The entries that were added since can have made the slot's entry number valid.
            let number = self.read_slots(slot, 1)?.first().copied();
            return Ok(SlotState::classify(number.unwrap_or(0), entry_number));
        }
        Ok(if was_taken {
            SlotState::Taken
        } else {
            SlotState::Free
        })
    }

    /// Marks the slots of `key_hashes` as taken in a file that this startup has created, and
    /// returns how many of them were free.
    pub fn occupy_in_new_file(&mut self, key_hashes: &[i32], slot_count: i32) -> usize {
        let slots = key_hashes
            .iter()
            .map(|hash| hash.checked_rem(slot_count).unwrap_or(0));
        slots
            .filter(|slot| *slot >= 0 && !self.taken.set(*slot, true))
            .count()
    }

    fn load_page(&mut self, first_slot: i32, entry_number: i32) -> Result<(), ReadError> {
        let numbers = self.read_slots(first_slot, SLOTS_PER_PAGE.unsigned_abs().into())?;
        for (slot, number) in (first_slot..i32::MAX).zip(numbers) {
            match SlotState::classify(number, entry_number) {
                SlotState::Free => continue,
                SlotState::Taken => self.taken.set(slot, true),
                SlotState::OutOfRange => self.out_of_range.set(slot, true),
            };
        }
        Ok(())
    }

    /// Reads the original values of up to `max` slots, starting at `first`.
    fn read_slots(&self, first: i32, max: u64) -> Result<Vec<i32>, ReadError> {
        let at = slot_at(first);
        let left = self.opened.size().saturating_sub(at) / SLOT;
        let mut bytes = vec![[0; 4]; usize_of(left.min(max))];
        self.opened.read_exact_at(at, bytes.as_flattened_mut())?;
        Ok(bytes.into_iter().map(i32::from_be_bytes).collect())
    }
}
