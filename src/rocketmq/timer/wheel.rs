//! `TimerWheel`: a slot for each step of two weeks. Of those that were never used nothing is kept.

use crate::decode::Cursor;
use crate::decode::num::{java_div, java_rem, long_of, u64_of, usize_of};
use crate::rocketmq::format::timer::{self, SLOT, Slot, WHEEL_LENGTH};
use crate::store::find::is_zeros;
use crate::store::{ReadAt, ReadError, Window};
use std::collections::BTreeMap;

/// Slots read at once: a wheel is 38 MB of zeros, for the most part.
const BLOCK: u64 = 128 * SLOT;
/// Twice `slotsTotal`.
const SLOTS: u64 = WHEEL_LENGTH / SLOT;

pub struct Wheel {
    pub precision_ms: i64,
    /// By their place in the file.
    slots: BTreeMap<i64, Slot>,
}

impl Wheel {
    pub fn new(precision_ms: i64) -> Self {
        Self {
            precision_ms,
            slots: BTreeMap::new(),
        }
    }

    pub fn read(&mut self, file: &dyn ReadAt) -> Result<(), ReadError> {
        let mut window = Window::scan(file);
        let mut at = 0u64;
        while let Some(data) = file.data_from(at) {
            let start = data.saturating_sub(data % BLOCK);
            let bytes = window.from(start, usize_of(BLOCK))?;
            let bytes = bytes.get(..usize_of(BLOCK)).unwrap_or(bytes);
            let rows = if is_zeros(bytes) { &[] } else { bytes };
            for (no, row) in rows.chunks_exact(usize_of(SLOT)).enumerate() {
                let slot = timer::slot(&mut Cursor::whole(row), &mut ());
                if let Ok(slot) = slot
                    && slot != Slot::default()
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

    /// `formatTimeMs`
    pub fn format_time(&self, ms: i64) -> i64 {
        ms.saturating_sub(java_rem(ms, self.precision_ms))
    }

    /// How far behind the clock the wheel can begin: what was due before has been written over.
    pub fn reach_ms(&self) -> i64 {
        const BLANK_SLOTS: i64 = 60;
        let slots = long_of(SLOTS / 2).saturating_sub(BLANK_SLOTS);
        slots.saturating_mul(self.precision_ms)
    }

    fn time(&self, ms: i64) -> i64 {
        java_div(ms, self.precision_ms)
    }

    /// `getSlotIndex`
    fn place(&self, ms: i64) -> i64 {
        java_rem(self.time(ms), long_of(SLOTS))
    }

    /// `getSlot`: None where the place is empty or has another time.
    pub fn slot(&self, ms: i64) -> Option<Slot> {
        let slot = self.slots.get(&self.place(ms)).copied();
        slot.filter(|slot| slot.delayed_time == self.time(ms))
    }

    pub fn put(&mut self, ms: i64, first_pos: i64, last_pos: i64) {
        let slot = Slot {
            delayed_time: self.time(ms),
            first_pos,
            last_pos,
        };
        self.slots.insert(self.place(ms), slot);
    }

    /// `reviseSlot`, as it is called here: for a record that the log has.
    pub fn revise(&mut self, ms: i64, pos: i64) {
        let first = self.slot(ms).map_or(pos, |slot| slot.first_pos);
        self.put(ms, first, pos);
    }

    /// The slots that are emptied from a time on, in their order: `[time in ms, slot]`.
    pub fn from(&self, ms: i64) -> Vec<(i64, Slot)> {
        let mut slots: Vec<(i64, Slot)> = self
            .slots
            .iter()
            .map(|(place, slot)| {
                let ms = slot.delayed_time.saturating_mul(self.precision_ms);
                (place, ms, slot)
            })
            .filter(|(place, at, _)| *at >= ms && self.place(*at) == **place)
            .map(|(_, ms, slot)| (ms, *slot))
            .collect();
        slots.sort_unstable_by_key(|(ms, _)| *ms);
        slots
    }

    /// `checkPhyPos`: the least first record of those slots that lead behind an end of the log.
    pub fn min_first(&self, from_ms: i64, end: i64) -> i64 {
        let slots = self.from(from_ms);
        let beyond = slots.iter().filter(|(_, slot)| slot.last_pos > end);
        beyond
            .map(|(_, slot)| slot.first_pos)
            .min()
            .unwrap_or(i64::MAX)
    }

    /// Those that have a time, as they lie in the file.
    pub fn slots(&self) -> impl Iterator<Item = &Slot> {
        self.slots.values().filter(|slot| slot.delayed_time != 0)
    }
}
