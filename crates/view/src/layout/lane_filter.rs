//! The filter, sort order and pins for the queue rows of the store diagram. They are written as one
//! line, so that they fit in a URL: `Order sort:name pin:TopicA/0`. Plain words filter by name. A
//! pinned queue is always shown, at the top.

use super::lanes::name_sort_key;
use std::cmp::Reverse;
use std::fmt;
use storescope_model::replay::map::{LaneState, StoreStateAtStep};
use storescope_model::replay::trace::{LaneEnd, LaneMove};

/// The sort order of the queue rows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum QueueSortOrder {
    /// Truncated queues first, then rebuilt ones, then lagging ones.
    #[default]
    Most,
    Name,
    Cut,
    /// The queues whose last entry on disk has the lowest log offset come first.
    Lagging,
    Rebuilt,
}

impl QueueSortOrder {
    pub const ALL: [Self; 5] = [
        Self::Most,
        Self::Cut,
        Self::Lagging,
        Self::Rebuilt,
        Self::Name,
    ];

    /// Returns the sort order's ID. Its label is the text `sort.<id>`.
    pub fn id(self) -> &'static str {
        match self {
            Self::Most => "most",
            Self::Name => "name",
            Self::Cut => "cut",
            Self::Lagging => "lagging",
            Self::Rebuilt => "rebuilt",
        }
    }

    /// Returns the sort order with this ID.
    pub fn from_id(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|sort| sort.id() == word)
    }
}

/// The user's name filter, sort order and pinned (always shown) queues for the queue rows of the
/// diagram.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QueueRowFilter {
    pub words: Vec<String>,
    pub sort: QueueSortOrder,
    /// The names of the pinned queues.
    pub pins: Vec<String>,
}

impl QueueRowFilter {
    /// Parses the one-line form, which `Display` writes.
    pub fn parse(line: &str) -> Self {
        let mut choice = Self::default();
        for word in line.split_whitespace() {
            if let Some(sort) = word.strip_prefix("sort:").and_then(QueueSortOrder::from_id) {
                choice.sort = sort;
            } else if let Some(name) = word.strip_prefix("pin:") {
                choice.pins.push(name.to_owned());
            } else {
                choice.words.push(word.to_owned());
            }
        }
        choice
    }

    /// Pins a queue, or unpins it if it is pinned.
    pub fn toggle_pin(&mut self, name: &str) {
        let before = self.pins.len();
        self.pins.retain(|pin| pin != name);
        if self.pins.len() == before {
            self.pins.push(name.to_owned());
        }
    }

    /// Returns true if the queue with this name is pinned.
    pub(crate) fn is_pinned(&self, name: &str) -> bool {
        self.pins.iter().any(|pin| pin == name)
    }

    /// Returns the queues that are pinned, or whose name contains every word, ignoring case.
    fn matching_queues(&self, queues: &[(usize, String)]) -> Vec<(usize, String)> {
        let words: Vec<String> = self.words.iter().map(|word| word.to_lowercase()).collect();
        let matches = |name: &str| {
            let name = name.to_lowercase();
            words.iter().all(|word| name.contains(word))
        };
        queues
            .iter()
            .filter(|(_, name)| self.is_pinned(name) || matches(name))
            .cloned()
            .collect()
    }

    /// Filters and sorts `queues`, which must be in the order [`QueueSortOrder::Most`]. The sort
    /// uses the final state, so that rows do not move while the user steps through recovery.
    pub fn apply(
        &self,
        queues: &[(usize, String)],
        final_state: &StoreStateAtStep,
    ) -> Vec<(usize, String)> {
        let mut rows = self.matching_queues(queues);
        let state_of = |index: &usize| final_state.lanes.get(*index);
        match self.sort {
            QueueSortOrder::Most => {}
            QueueSortOrder::Name => {
                rows.sort_by(|(_, a), (_, b)| name_sort_key(a).cmp(&name_sort_key(b)))
            }
            QueueSortOrder::Cut => rows.sort_by_cached_key(|(index, _)| {
                Reverse(state_of(index).map_or(0, |queue| queue.cut))
            }),
            QueueSortOrder::Rebuilt => rows.sort_by_cached_key(|(index, _)| {
                Reverse(state_of(index).map_or(0, |queue| queue.rebuilt))
            }),
            QueueSortOrder::Lagging => rows.sort_by_cached_key(|(index, _)| {
                state_of(index)
                    .and_then(stored_log_offset)
                    .unwrap_or(LaneEnd::EMPTY.log_offset)
            }),
        }
        // The sort is stable, so pinned queues move to the top and keep their order.
        rows.sort_by_cached_key(|(_, name)| !self.is_pinned(name));
        rows
    }
}

/// Returns the log offset that a queue's entries on disk reach, if recovery has read the queue.
fn stored_log_offset(queue: &LaneState) -> Option<i64> {
    let stored = queue
        .stretches
        .iter()
        .find(|range| range.how == LaneMove::Read)?;
    Some(stored.to)
}

impl fmt::Display for QueueRowFilter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sort =
            (self.sort != QueueSortOrder::default()).then(|| format!("sort:{}", self.sort.id()));
        let pins = self.pins.iter().map(|pin| format!("pin:{pin}"));
        let words: Vec<String> = self.words.iter().cloned().chain(sort).chain(pins).collect();
        f.write_str(&words.join(" "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture;
    use crate::layout::timeline::TimelineLayout;

    fn names(line: &str) -> Vec<String> {
        let outcome = fixture::crashed_outcome();
        let last = outcome.map.at(&outcome.trace, u32::MAX);
        let queues = TimelineLayout::new(&outcome, &last).queues;
        let chosen = QueueRowFilter::parse(line).apply(&queues, &last);
        chosen.into_iter().map(|(_, name)| name).collect()
    }

    #[test]
    fn words_filter_and_pins_stay_on_top() {
        assert_eq!(names(""), ["Order/1", "Order/0", "Pay/2", "Pay/10"]);
        assert_eq!(names("order"), ["Order/1", "Order/0"]);
        assert_eq!(names("order pin:Pay/10"), ["Pay/10", "Order/1", "Order/0"]);
        assert_eq!(names("nobody"), [""; 0]);
    }

    #[test]
    fn each_sort_order_puts_the_right_queue_first() {
        assert_eq!(names("sort:name")[0], "Order/0");
        assert_eq!(names("sort:cut")[0], "Order/1");
        assert_eq!(names("sort:rebuilt")[0], "Order/0");
        assert_eq!(names("sort:lagging")[0], "Order/0");
    }

    #[test]
    fn a_filter_round_trips_through_its_text() {
        for line in ["", "Order", "a b sort:cut pin:T/0 pin:%RETRY%g/1"] {
            assert_eq!(QueueRowFilter::parse(line).to_string(), line);
        }
        let mut choice = QueueRowFilter::parse("pin:T/0");
        choice.toggle_pin("T/0");
        choice.toggle_pin("T/1");
        assert_eq!(choice.to_string(), "pin:T/1");
        assert_eq!(QueueRowFilter::parse("sort:odd").to_string(), "sort:odd");
    }
}
