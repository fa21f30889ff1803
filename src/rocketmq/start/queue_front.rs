//! The units at the front of a queue's file, summed up: who comes by later need not read them again.
//!
//! A start reads up to three files of each queue, and a host may take longer to begin with a file than to read it. So crews sum up the next
//! few while the start is still at another. Where the units end, and what comes of that, it finds itself ([`super::consume_queues`]).

use super::seen::PlaceSet;
use crate::decode::Cursor;
use crate::decode::num::{long_of, u64_of, usize_of};
use crate::rocketmq::format::consume_queue::{self, UNIT_U64, Unit};
use crate::rocketmq::format::queue_ext;
use crate::store::overlay::{FileNo, Overlay};
use crate::store::stripes::{Look, Noted, Offer, Sight, Stripes};
use crate::store::{PAGE, ReadAt};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;

/// Units that stand one behind the other.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Front {
    pub units: i32,
    /// Between which log offsets they point; a blank one before all.
    pub nearest: i64,
    pub furthest: i64,
    pub places: PlaceSet,
    pub last: Option<Unit>,
    /// The last offset in extension files that one of them holds.
    pub last_address: Option<i64>,
}

impl Front {
    const EMPTY: Self = Self {
        units: 0,
        nearest: i64::MAX,
        furthest: -1,
        places: PlaceSet::EMPTY,
        last: None,
        last_address: None,
    };

    pub fn bytes(&self) -> u64 {
        u64::from(self.units.unsigned_abs()).wrapping_mul(UNIT_U64)
    }

    /// One more, where the first of them has that number in its queue.
    #[inline]
    pub fn add(&mut self, unit: Unit, queue: u64, first: i64) {
        if unit == Unit::BLANK {
            self.nearest = i64::MIN;
        } else {
            self.nearest = self.nearest.min(unit.offset);
            let number = first.wrapping_add(self.units.into());
            self.places.add(queue, number, unit.offset);
        }
        self.units = self.units.wrapping_add(1);
        self.furthest = self.furthest.max(unit.offset);
        self.last = Some(unit);
        self.last_address = queue_ext::address(unit.tags_code).or(self.last_address);
    }

    fn join(&mut self, behind: Self) {
        self.units = self.units.wrapping_add(behind.units);
        self.nearest = self.nearest.min(behind.nearest);
        self.furthest = self.furthest.max(behind.furthest);
        self.places.join(behind.places);
        self.last = behind.last.or(self.last);
        self.last_address = behind.last_address.or(self.last_address);
    }
}

/// A file of a queue. As a look, it notes the [`Front`] of each stretch of units that have an offset and a size.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(crate) struct QueueFile {
    /// [`PlaceSet::queue`]
    pub queue: u64,
    /// The number of its first unit.
    pub first: i64,
    /// As far as it is mapped.
    pub size: u64,
}

impl Look for QueueFile {
    fn first_in(&self, bytes: &[u8], at: u64) -> Option<usize> {
        let first = usize_of(at.next_multiple_of(UNIT_U64).wrapping_sub(at));
        (first <= bytes.len()).then_some(first)
    }

    fn note(&self, sight: Sight<'_>, notes: &mut Vec<u8>) -> Noted {
        let before = self.size.saturating_sub(sight.left) / UNIT_U64;
        let first = self.first.wrapping_add(long_of(before));
        let (units, mut front) = (sight.bytes.as_chunks().0, Front::EMPTY);
        let ours = sight.until.div_ceil(usize_of(UNIT_U64));
        let units = units.get(..ours).unwrap_or(units);
        for unit in units.iter().map_while(whole_unit) {
            front.add(unit, self.queue, first);
        }
        // Memory takes all that is written to it.
        let _ = rmp_serde::encode::write(notes, &front);
        let good = usize_of(front.bytes());
        let goes_on = good == units.as_flattened().len();
        let needs = goes_on.then_some(usize_of(UNIT_U64));
        Noted { good, needs }
    }

    fn in_words(&self) -> String {
        serde_json::to_string(self).unwrap_or_default()
    }
}

fn whole_unit(bytes: &[u8; 20]) -> Option<Unit> {
    let unit = consume_queue::unit(&mut Cursor::whole(bytes), &mut ()).ok();
    unit.filter(|unit| unit.is_one())
}

impl QueueFile {
    fn crew(self, file: &dyn ReadAt) -> Option<Stripes> {
        // Many queues end in their first page, which is read before a crew has begun.
        let early = (self.size / 2).min(u64_of(PAGE));
        let (mut unit, number) = ([0; 20], (early / UNIT_U64).saturating_sub(1));
        file.read_exact_at(number.wrapping_mul(UNIT_U64), &mut unit)
            .ok()?;
        whole_unit(&unit).and_then(|_| Stripes::of_part(file, 0..self.size, self))
    }
}

/// The files that a start may come to, in its order.
pub(crate) struct FrontsAhead {
    begun: VecDeque<(FileNo, Option<Stripes>)>,
    waiting: std::vec::IntoIter<(FileNo, QueueFile)>,
}

/// A browser is at its fastest with so many streams.
const AHEAD: usize = 8;

impl FrontsAhead {
    pub fn of(files: Vec<(FileNo, QueueFile)>) -> Self {
        Self {
            begun: VecDeque::new(),
            waiting: files.into_iter(),
        }
    }

    /// As much of a file's front as a crew has summed up. The files before it are not come to any more.
    pub fn take(&mut self, wanted: FileNo, disk: &Overlay) -> Front {
        let mut front = Front::EMPTY;
        if let Some(mut stripes) = self.crew_of(wanted, disk) {
            while let Offer::Stretch(stretch) = stripes.offer_at(front.bytes())
                && let Ok(more) = rmp_serde::from_slice(&stretch.notes)
            {
                front.join(more);
            }
        }
        front
    }

    fn crew_of(&mut self, wanted: FileNo, disk: &Overlay) -> Option<Stripes> {
        loop {
            let room = AHEAD.saturating_sub(self.begun.len());
            let next = self.waiting.by_ref().take(room);
            let begin = |(file, units): (FileNo, QueueFile)| (file, units.crew(disk.reader(file)));
            self.begun.extend(next.map(begin));
            let (file, crew) = self.begun.pop_front()?;
            if file == wanted {
                return crew;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::stripes::tests::ByThree;
    use crate::store::{Store, StorePath};
    use std::rc::Rc;

    /// A page was lost: behind it stand more units, which the broker never comes to.
    #[test]
    fn a_crew_sums_up_the_units_before_the_first_that_is_none_as_a_start_does() {
        let unit = |number: i64| Unit {
            offset: number * 100,
            size: if number == 70 { 0 } else { 100 },
            tags_code: number,
        };
        let units = QueueFile {
            queue: 7,
            first: 300,
            size: 2000,
        };
        let mut by_hand = Front::EMPTY;
        (0..70).for_each(|number| by_hand.add(unit(number), 7, 300));
        for block in (1..50).chain([333, 4000]) {
            let mut store = Store::new("store");
            for name in ["passed by", "read"] {
                let bytes = (0..100).map(unit).flat_map(Unit::to_bytes).collect();
                store.insert(StorePath::new(name), Rc::new(ByThree { bytes, block }));
            }
            let disk = Overlay::over(&store);
            let mut ahead = FrontsAhead::of(disk.numbers().map(|file| (file, units)).collect());
            let read = disk.find(&StorePath::new("read")).unwrap();
            assert_eq!(ahead.take(read, &disk), by_hand, "blocks of {block}");
        }
    }
}
