//! Reproduces `RocksDBConsumeQueueOffsetTable`: the first and last entry of a RocksDB queue, and
//! their correction when the log's bounds move.
//!
//! The caller supplies a function that reads an entry by its queue offset.

use crate::format::consume_queue::Unit;
use crate::format::rocksdb_queue::PhyAndCqOffset;
use crate::startup::StartupResult;
use std::cmp::Ordering;
use std::ops::RangeInclusive;

/// A function that reads the entry at a queue offset (`getCQInKV`).
pub(crate) type QueueEntryLookup<'u> = &'u dyn Fn(i64) -> StartupResult<Option<Unit>>;

/// The first and last entry of a queue in RocksDB.
#[derive(Clone, Copy, Default)]
pub(crate) struct QueueBounds {
    pub max: Option<PhyAndCqOffset>,
    pub min: Option<PhyAndCqOffset>,
    /// `topicQueueMinOffset`: the broker's cached minimum, which is set on first use.
    min_in_memory: Option<PhyAndCqOffset>,
}

/// What happens to a queue whose last entry points at or after the end of the log.
pub(crate) enum TruncationResult {
    To(PhyAndCqOffset),
    /// The queue is left unchanged, because its last entry is also its only one.
    Unchanged,
    /// The queue's first entry also points past the end of the log, so the broker throws. Since
    /// 5.3.2 it only logs the error, and the queue keeps entries whose messages are gone.
    Throws,
}

/// The entry that a binary search looks for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum SearchTarget {
    /// The first entry that points at or after a log offset.
    FirstAtOrAfter,
    /// The last entry that points before a log offset.
    LastBefore,
}

impl QueueBounds {
    /// Returns the queue offset that follows the last entry (`getMaxOffsetInQueue`).
    pub fn next_offset(&self) -> i64 {
        self.max.map_or(0, |max| max.cq.wrapping_add(1))
    }

    /// Stores a new minimum and returns its queue offset (`updateCqOffset(…, false)`).
    fn set_min(&mut self, min: PhyAndCqOffset) -> i64 {
        (self.min, self.min_in_memory) = (Some(min), Some(min));
        min.cq
    }

    /// Returns the queue offset of the first entry whose message is still in the commit log, and
    /// corrects the stored minimum (`getMinCqOffset`, `correctMinCqOffset`).
    pub fn min_cq_offset(
        &mut self,
        log_min: i64,
        entry_at: QueueEntryLookup<'_>,
    ) -> StartupResult<i64> {
        let old_min = self.min_in_memory.or(self.min);
        if let Some(min) = old_min.filter(|min| min.phy >= log_min) {
            self.min_in_memory = old_min;
            return Ok(min.cq);
        }
        let Some(max) = self.max.filter(|max| max.phy >= log_min) else {
            // Every message has expired, so the queue is empty and begins at its next offset.
            let cq = self.next_offset();
            return Ok(self.set_min(PhyAndCqOffset { phy: log_min, cq }));
        };
        let old_offset = old_min.map_or(0, |min| min.cq);
        if let Some(first) = binary_search_in_queue(
            entry_at,
            old_offset..=max.cq,
            log_min,
            SearchTarget::FirstAtOrAfter,
        )? {
            return Ok(self.set_min(first));
        }
        // If the search finds nothing, the maximum is stored but the old minimum is returned.
        if max.cq != old_offset {
            self.set_min(max);
        }
        Ok(old_offset)
    }

    /// Determines the queue's new last entry after the log is truncated (`correctMaxCqOffset`).
    pub fn plan_truncation(
        &mut self,
        (log_min, log_end): (i64, i64),
        entry_at: QueueEntryLookup<'_>,
    ) -> StartupResult<TruncationResult> {
        let first = self.min_cq_offset(log_min, entry_at)?;
        let is_before = |min: &PhyAndCqOffset| min.cq == first && min.phy <= log_end;
        let Some(min) = self.min_in_memory.filter(is_before) else {
            return Ok(TruncationResult::Throws);
        };
        let last = self.next_offset().wrapping_sub(1);
        let found =
            binary_search_in_queue(entry_at, first..=last, log_end, SearchTarget::LastBefore)?;
        let found = found.or((last != first).then_some(min));
        Ok(found.map_or(TruncationResult::Unchanged, TruncationResult::To))
    }
}

/// Searches a RocksDB queue for the `target` entry relative to `log_offset` (`binarySearchInCQ`).
/// Like the broker, it stops at an exact match. For [`SearchTarget::LastBefore`], the result is
/// then the highest earlier entry probed so far, which may not be the immediate predecessor.
fn binary_search_in_queue(
    entry_at: QueueEntryLookup<'_>,
    queue_offsets: RangeInclusive<i64>,
    log_offset: i64,
    target: SearchTarget,
) -> StartupResult<Option<PhyAndCqOffset>> {
    let (mut low, mut high) = queue_offsets.into_inner();
    let mut best = None;
    while high >= low {
        // Corrupt bounds can be any numbers, and the search would never end if a step wrapped.
        let middle = low.saturating_add_unsigned(high.abs_diff(low) / 2);
        let Some(entry) = entry_at(middle)? else {
            // A missing entry is treated as if it came before the target.
            if middle == high {
                break;
            }
            low = middle.saturating_add(1);
            continue;
        };
        let is_before = entry.offset < log_offset;
        let is_candidate = match target {
            SearchTarget::LastBefore => is_before,
            SearchTarget::FirstAtOrAfter => !is_before,
        };
        if is_candidate {
            best = Some(PhyAndCqOffset {
                phy: entry.offset,
                cq: middle,
            });
        }
        match entry.offset.cmp(&log_offset) {
            Ordering::Less if middle < high => low = middle.saturating_add(1),
            Ordering::Greater if middle > low => high = middle.saturating_sub(1),
            // The entry matches exactly, or no entry is left on the side of the target.
            _ => break,
        }
    }
    Ok(best)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;

    /// Searches all queue offsets for log offset 100. Each entry points at `entry_offset`.
    fn search(entry_offset: Option<i64>, target: SearchTarget) -> Option<i64> {
        let probes_left = Cell::new(65_u32);
        let entry_at = |_: i64| -> StartupResult<Option<Unit>> {
            probes_left.set(probes_left.get().checked_sub(1).expect("too many probes"));
            Ok(entry_offset.map(|offset| Unit {
                offset,
                ..Unit::BLANK
            }))
        };
        let Ok(found) = binary_search_in_queue(&entry_at, i64::MIN..=i64::MAX, 100, target) else {
            panic!("the search failed");
        };
        found.map(|entry| entry.cq)
    }

    #[test]
    fn the_search_ends_at_extreme_queue_offsets() {
        assert_eq!(search(None, SearchTarget::FirstAtOrAfter), None);
        assert_eq!(search(Some(0), SearchTarget::LastBefore), Some(i64::MAX));
        assert_eq!(
            search(Some(200), SearchTarget::FirstAtOrAfter),
            Some(i64::MIN)
        );
    }
}
