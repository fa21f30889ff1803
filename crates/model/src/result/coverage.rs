//! How many of a store's queues an input of loose files covers.
//!
//! The simulated broker rebuilds each queue that has no file. The real broker probably has those
//! files, so what it does to those queues is unknown.

use super::outcome::Outcome;
use crate::facts;
use crate::finding::{Finding, FindingRole};
use crate::ids;
use crate::replay::fact::{Fact, Facts};
use crate::replay::map::LaneKind;
use crate::replay::trace::{Change, LaneMove};
use std::collections::BTreeSet;
use storescope_bytes::decode::num::pos_of;

/// The fact with which a finding says that the input has only a selection of queue files.
pub const SOME_QUEUES: &str = "someQueues";

/// The queues that were provided, and those that only the scanned messages name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QueueCoverage {
    pub provided: usize,
    /// The indexes of the absent queues among the lanes of the store map.
    pub absent: BTreeSet<usize>,
    /// The number of entries that the simulation writes to the absent queues.
    pub absent_entries: u64,
}

impl QueueCoverage {
    /// Returns the number of known queues. The store can have more, in files that were not scanned.
    pub fn total(&self) -> usize {
        self.provided.saturating_add(self.absent.len())
    }

    /// Returns the values for the texts `coverage.*`.
    pub fn facts(&self) -> Facts {
        facts! { provided = self.provided, total = self.total() }
    }
}

impl Outcome {
    /// Returns the coverage of an input without a directory of queues, if a queue is absent.
    pub fn queue_coverage(&self) -> Option<QueueCoverage> {
        if !self.findings.iter().any(shows_queues_left_out) {
            return None;
        }
        let mut kinds: Vec<LaneKind> = self.map.lanes.iter().map(|lane| lane.kind).collect();
        let mut coverage = QueueCoverage {
            provided: kinds
                .iter()
                .filter(|kind| **kind == LaneKind::Queue)
                .count(),
            ..QueueCoverage::default()
        };
        for change in self.trace.steps.iter().flat_map(|step| &step.changes) {
            match change {
                Change::NewLane { lane } => kinds.push(lane.kind),
                Change::Lane {
                    lane,
                    from,
                    to,
                    how: LaneMove::Rebuilt,
                } if *lane >= self.map.lanes.len()
                    && kinds.get(*lane) == Some(&LaneKind::Queue) =>
                {
                    let entries = pos_of(to.entries.saturating_sub(from.entries));
                    coverage.absent.insert(*lane);
                    coverage.absent_entries = coverage.absent_entries.saturating_add(entries);
                }
                _ => {}
            }
        }
        (!coverage.absent.is_empty()).then_some(coverage)
    }

    /// Counts the rebuilt queue entries, without those of queues that were left out of the input.
    pub fn known_rebuilt_queue_entries(&self) -> u64 {
        let unknown = self
            .queue_coverage()
            .map_or(0, |coverage| coverage.absent_entries);
        self.counts.queue_entries_rebuilt.saturating_sub(unknown)
    }
}

fn shows_queues_left_out(finding: &Finding) -> bool {
    let parts = finding.facts.get("parts").and_then(Fact::as_text);
    finding.facts.contains_key(SOME_QUEUES)
        || finding.is(FindingRole::LacksQueues)
        || finding.id == ids::PARTS_MISSING && parts.is_some_and(|it| it.contains("consumequeue"))
}
