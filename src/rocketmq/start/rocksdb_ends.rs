//! `RocksDBConsumeQueueOffsetTable`: the first and the last unit of a queue in RocksDB, and how they are looked for when the log's ends move.
//!
//! Not here: where units are. Whoever asks says how one is read by its number.

use super::Run;
use crate::rocketmq::format::consume_queue::Unit;
use crate::rocketmq::format::rocksdb_queue::PhyAndCqOffset;

/// `getCQInKV`
pub(super) type UnitAt<'u> = &'u dyn Fn(i64) -> Run<Option<Unit>>;

#[derive(Clone, Copy, Default)]
pub(super) struct Ends {
    pub max: Option<PhyAndCqOffset>,
    pub min: Option<PhyAndCqOffset>,
    /// `topicQueueMinOffset`: the same as the broker has it in memory, where somebody asked.
    min_in_memory: Option<PhyAndCqOffset>,
}

/// What becomes of a queue whose last unit points to the log's end or behind.
pub(super) enum Cut {
    To(PhyAndCqOffset),
    /// It has no other unit.
    Stays,
    /// Its first one does so too: an exception. From 5.3.2 on it is only logged, and the queue goes on behind units whose messages are gone.
    Throws,
}

/// What a search looks for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Wanted {
    /// The first unit that points to an offset of the log or behind.
    From,
    /// The last one that points before it.
    Before,
}

impl Ends {
    /// `getMaxOffsetInQueue`
    pub fn next(&self) -> i64 {
        self.max.map_or(0, |max| max.cq.wrapping_add(1))
    }

    /// `updateCqOffset(…, false)`
    fn set_min(&mut self, min: PhyAndCqOffset) -> i64 {
        (self.min, self.min_in_memory) = (Some(min), Some(min));
        min.cq
    }

    /// `getMinCqOffset`, `correctMinCqOffset`: the first unit that points into the log, looked for when somebody asks.
    pub fn min_cq_offset(&mut self, log_min: i64, unit_at: UnitAt<'_>) -> Run<i64> {
        let known = self.min_in_memory.or(self.min);
        if let Some(min) = known.filter(|min| min.phy >= log_min) {
            self.min_in_memory = known;
            return Ok(min.cq);
        }
        let Some(max) = self.max.filter(|max| max.phy >= log_min) else {
            let cq = self.next();
            return Ok(self.set_min(PhyAndCqOffset { phy: log_min, cq }));
        };
        let was = known.map_or(0, |min| min.cq);
        if let Some(first) = search(unit_at, (was, max.cq), log_min, Wanted::From)? {
            return Ok(self.set_min(first));
        }
        if max.cq != was {
            self.set_min(max);
        }
        Ok(was)
    }

    /// `correctMaxCqOffset`
    pub fn decide_cut(&mut self, (log_min, log_end): (i64, i64), unit_at: UnitAt<'_>) -> Run<Cut> {
        let first = self.min_cq_offset(log_min, unit_at)?;
        let is_before = |min: &PhyAndCqOffset| min.cq == first && min.phy <= log_end;
        let Some(min) = self.min_in_memory.filter(is_before) else {
            return Ok(Cut::Throws);
        };
        let last = self.next().wrapping_sub(1);
        let found = search(unit_at, (first, last), log_end, Wanted::Before)?;
        let found = found.or((last != first).then_some(min));
        Ok(found.map_or(Cut::Stays, Cut::To))
    }
}

/// `binarySearchInCQ`. It stops at a unit that points right to the offset, which for [`Wanted::Before`] is none: what it has then is the
/// last one that it happened to look at, and not the one before.
fn search(
    unit_at: UnitAt<'_>,
    (low, high): (i64, i64),
    phy: i64,
    wanted: Wanted,
) -> Run<Option<PhyAndCqOffset>> {
    let (mut low, mut high) = (low, high);
    let mut found = None;
    while high >= low {
        let cq = low.wrapping_add(high.wrapping_sub(low).wrapping_shr(1));
        let Some(unit) = unit_at(cq)? else {
            low = cq.wrapping_add(1);
            continue;
        };
        let is_before = unit.offset < phy;
        if is_before == (wanted == Wanted::Before) {
            found = Some(PhyAndCqOffset {
                phy: unit.offset,
                cq,
            });
        }
        if unit.offset == phy {
            break;
        }
        if is_before {
            low = cq.wrapping_add(1);
        } else {
            high = cq.wrapping_sub(1);
        }
    }
    Ok(found)
}
