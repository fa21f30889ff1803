//! Compares the state of the store before and after a step, so that a view can highlight and count
//! what the step changed.

use crate::decode::num::long_of;
use crate::model::replay::map::StoreStateAtStep;

/// A running total of recovery, such as the bytes verified so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Counter {
    /// The counter's ID. Its label is the text with the key `counter.<id>`.
    pub id: &'static str,
    pub value: i64,
    /// The increase during the step.
    pub more: i64,
    pub is_bytes: bool,
    /// True if the counter counts queue or index entries.
    pub is_of_entries: bool,
}

/// Returns the totals of what was verified, rebuilt and truncated up to a step, each with its
/// increase during that step.
pub fn counters(before: &StoreStateAtStep, now: &StoreStateAtStep) -> Vec<Counter> {
    let old = running_totals(before);
    running_totals(now)
        .into_iter()
        .zip(old)
        .map(|((id, value), (_, old))| Counter {
            id,
            value,
            more: value.saturating_sub(old),
            is_bytes: id == VERIFIED,
            is_of_entries: matches!(
                id,
                QUEUE_REBUILT | QUEUE_CUT | INDEX_REBUILT | INDEX_DROPPED
            ),
        })
        .collect()
}

const VERIFIED: &str = "verified";
const QUEUE_REBUILT: &str = "queue-rebuilt";
const QUEUE_CUT: &str = "queue-cut";
const INDEX_REBUILT: &str = "index-rebuilt";
const INDEX_DROPPED: &str = "index-dropped";

fn running_totals(now: &StoreStateAtStep) -> [(&'static str, i64); 6] {
    [
        (VERIFIED, now.log.verified),
        ("messages", long_of(now.log.messages)),
        (QUEUE_REBUILT, now.of_queues.rebuilt),
        (QUEUE_CUT, now.of_queues.cut),
        (INDEX_REBUILT, now.of_index.rebuilt),
        (INDEX_DROPPED, now.of_index.cut),
    ]
}

#[doc(hidden)]
pub use crate::compat::view_model::layout_step_changes::*;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::fixture;
    use crate::view_model::layout::step_changes::changed_range;

    fn maps_around_step(step: u32) -> (StoreStateAtStep, StoreStateAtStep) {
        let outcome = fixture::crashed_outcome();
        let at = |number| outcome.map.at(&outcome.trace, number);
        (at(step - 1), at(step))
    }

    fn lanes(before: &StoreStateAtStep, now: &StoreStateAtStep) -> Vec<(usize, (i64, i64))> {
        let moved = |number| Some((number, changed_range(before, now, number)?));
        (0..now.lanes.len()).filter_map(moved).collect()
    }

    #[test]
    fn an_informational_step_changes_nothing() {
        let (before, now) = maps_around_step(2);
        assert_eq!(lanes(&before, &now), []);
        assert!(
            counters(&before, &now)
                .iter()
                .all(|counter| counter.more == 0)
        );
    }

    #[test]
    fn a_scan_marks_what_it_read_and_the_queue_it_rebuilt() {
        let (before, now) = maps_around_step(9);
        assert!(now.log.since(&before.log).eq([(1000, 3000)]));
        assert_eq!(lanes(&before, &now), [(1, (2000, 3000))]);
        let counters = counters(&before, &now);
        let of = |id| counters.iter().find(|counter| counter.id == id).unwrap();
        assert_eq!((of("verified").value, of("verified").more), (2000, 2000));
        assert_eq!((of("messages").value, of("queue-rebuilt").more), (20, 5));
        assert_eq!(
            (of("index-dropped").value, of("index-dropped").more),
            (30, 0)
        );
    }

    #[test]
    fn a_truncation_marks_the_range_it_removed() {
        let (before, now) = maps_around_step(14);
        assert_eq!(lanes(&before, &now), [(fixture::ORDER_1, (3000, 3200))]);
        assert_eq!(now.log.since(&before.log).count(), 0);
    }
}
