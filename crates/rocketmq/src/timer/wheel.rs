//! The timer wheel (`TimerWheel`), with one slot per tick (a second by default) for two weeks. Only
//! slots that are in use are kept in memory.

use crate::format::timer::{self, SLOT, WHEEL_LENGTH, WheelSlot};
use std::collections::BTreeMap;
use storescope_bytes::decode::Cursor;
use storescope_bytes::decode::num::{java_div, java_rem, long_of, pos_of, u64_of, usize_of};
use storescope_bytes::store::find::is_zeros;
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow};

/// The read size in bytes. The wheel file is 38 MB and mostly zeros.
const BLOCK: u64 = 128 * SLOT;
/// The number of slots in the timer wheel file, which is twice the broker's `slotsTotal`.
const SLOTS: u64 = WHEEL_LENGTH / SLOT;

/// A sparse in-memory copy of the timer wheel.
pub struct TimerWheel {
    pub precision_ms: i64,
    /// The used slots, by their index in the file.
    slots: BTreeMap<i64, WheelSlot>,
}

impl TimerWheel {
    /// Creates an empty wheel whose slots each span `precision_ms`.
    pub fn new(precision_ms: i64) -> Self {
        Self {
            precision_ms,
            slots: BTreeMap::new(),
        }
    }

    /// Loads the used slots from a wheel file.
    pub fn read(&mut self, file: &dyn ReadAt) -> Result<(), ReadError> {
        let mut window = ReadWindow::scan(file);
        let mut at = 0u64;
        while let Some(data) = file.data_from(at) {
            let start = data.saturating_sub(data % BLOCK);
            let bytes = window.bytes_at(start, usize_of(BLOCK))?;
            let bytes = bytes.get(..usize_of(BLOCK)).unwrap_or(bytes);
            let rows = if is_zeros(bytes) { &[] } else { bytes };
            for (no, row) in rows.chunks_exact(usize_of(SLOT)).enumerate() {
                let slot = timer::parse_slot(&mut Cursor::whole(row), &mut ());
                if let Ok(slot) = slot
                    && slot != WheelSlot::default()
                {
                    let place = start.checked_div(SLOT).unwrap_or(0);
                    let place = place.saturating_add(u64_of(no));
                    self.slots.insert(long_of(place), slot);
                }
            }
            at = start.saturating_add(BLOCK);
        }
        Ok(())
    }

    /// Rounds a time down to the start of its slot (`formatTimeMs`).
    pub fn round_to_tick(&self, ms: i64) -> i64 {
        ms.saturating_sub(java_rem(ms, self.precision_ms))
    }

    /// Returns how far before the current time the timer can resume. Older slots have been
    /// overwritten.
    pub fn max_lookback_ms(&self) -> i64 {
        const BLANK_SLOTS: i64 = 60;
        let slots = long_of(SLOTS / 2).saturating_sub(BLANK_SLOTS);
        slots.saturating_mul(self.precision_ms)
    }

    fn tick(&self, ms: i64) -> i64 {
        java_div(ms, self.precision_ms)
    }

    /// Returns the index of the slot for a time (`getSlotIndex`).
    fn slot_index(&self, ms: i64) -> i64 {
        java_rem(self.tick(ms), long_of(SLOTS))
    }

    /// Returns the offset in the wheel file of the slot for a time.
    pub fn file_offset(&self, ms: i64) -> u64 {
        pos_of(self.slot_index(ms)).saturating_mul(SLOT)
    }

    /// Returns the slot for a time, or `None` if it is empty or holds another time (`getSlot`).
    pub fn slot(&self, ms: i64) -> Option<WheelSlot> {
        let slot = self.slots.get(&self.slot_index(ms)).copied();
        slot.filter(|slot| slot.delayed_time == self.tick(ms))
    }

    /// Sets the first and last record of the slot for a time.
    pub fn put(&mut self, ms: i64, first_pos: i64, last_pos: i64) {
        let slot = WheelSlot {
            delayed_time: self.tick(ms),
            first_pos,
            last_pos,
        };
        self.slots.insert(self.slot_index(ms), slot);
    }

    /// Makes the record at `pos` the last one of its slot, as `reviseSlot` does during recovery.
    pub fn revise(&mut self, ms: i64, pos: i64) {
        let first = self.slot(ms).map_or(pos, |slot| slot.first_pos);
        self.put(ms, first, pos);
    }

    /// Returns the slots that are due at or after `ms`, each with its time in milliseconds, in time
    /// order.
    pub fn slots_from(&self, ms: i64) -> Vec<(i64, WheelSlot)> {
        let mut slots: Vec<(i64, WheelSlot)> = self
            .slots
            .iter()
            .map(|(place, slot)| {
                let ms = slot.delayed_time.saturating_mul(self.precision_ms);
                (place, ms, slot)
            })
            .filter(|(place, at, _)| *at >= ms && self.slot_index(*at) == **place)
            .map(|(_, ms, slot)| (ms, *slot))
            .collect();
        slots.sort_by_key(|(ms, _)| *ms);
        slots
    }

    /// Finds the wheel slots whose last record is past timer log offset `end`, and returns the
    /// lowest offset of their first records (`checkPhyPos`).
    pub fn first_pos_of_dangling_slots(&self, from_ms: i64, end: i64) -> Option<i64> {
        let slots = self.slots_from(from_ms);
        let beyond = slots.iter().filter(|(_, slot)| slot.last_pos > end);
        beyond.map(|(_, slot)| slot.first_pos).min()
    }

    /// Iterates over the slots that have a time, in file order.
    pub fn slots(&self) -> impl Iterator<Item = &WheelSlot> {
        self.slots.values().filter(|slot| slot.delayed_time != 0)
    }
}
