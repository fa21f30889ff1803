//! Per-message sub-steps, so that playback can stop anywhere inside a step that covers a million
//! messages.
//!
//! A recovery records a run of messages as one step. To get its sub-steps, the same recovery runs
//! again and records what changes as it reads each message. There is no second implementation of
//! the rules.

use super::fact::Fact;
use super::map::StoreStateAtStep;
use super::rule::Phase;
use super::trace::{Change, LaneEnd, Step};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Selects the messages for which playback positions (sub-steps) are recorded: those within
/// `from..to` of the log, in one phase of the startup.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SubStepRange {
    pub phase: Phase,
    pub from: i64,
    pub to: i64,
}

/// The log range and the number of messages of a recovery step that covers many consecutive
/// messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RunOfMessages {
    pub stretch: SubStepRange,
    pub messages: i64,
}

impl RunOfMessages {
    /// Returns the range of messages that a recovery step scans or dispatches, from the step's
    /// values `from`, `to` and `messages`. Returns `None` if the step covers no such range.
    pub fn of(step: &Step) -> Option<Self> {
        let fact = |name| step.facts.get(name).and_then(Fact::as_number);
        let from = fact("from")?;
        let to = fact("to")?;
        let messages = fact("messages")?;
        let is_run = matches!(step.phase, Phase::Scan | Phase::Reput) && messages > 0 && from < to;
        is_run.then_some(Self {
            stretch: SubStepRange {
                phase: step.phase,
                from,
                to,
            },
            messages,
        })
    }
}

/// A playback position inside a recovery step. It covers one message, or several if there are too
/// many to record each.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SubStep {
    /// The log offset at which the message ends.
    pub log_offset: i64,
    /// The number of messages from the start of the recorded log range up to and including this
    /// position.
    pub messages: u64,
    /// The number of recovery steps that were completed before this position. It can grow within a
    /// range of messages, because some of the broker's decisions about a message are recorded as
    /// separate steps.
    pub steps: u32,
    /// The changes to the store's state since the previous playback position or the last completed
    /// recovery step, whichever is later.
    pub changes: Vec<Change>,
}

/// The playback positions within a range of messages: one per message, or an evenly spaced sample.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SubSteps {
    pub stretch: SubStepRange,
    pub moments: Vec<SubStep>,
}

impl SubSteps {
    /// Returns the index of the last playback position at or before a log offset.
    pub fn at(&self, log_offset: i64) -> Option<usize> {
        self.moments
            .partition_point(|moment| moment.log_offset <= log_offset)
            .checked_sub(1)
    }

    /// Returns the state of the store at the playback position with index `moment`. `after_step`
    /// supplies the state after a completed recovery step.
    pub fn map(
        &self,
        after_step: impl FnOnce(u32) -> StoreStateAtStep,
        moment: usize,
    ) -> StoreStateAtStep {
        let steps = self.moments.get(moment).map_or(0, |moment| moment.steps);
        let mut now = after_step(steps);
        for moment in self.moments.iter().take(moment.saturating_add(1)) {
            // For positions before the last completed step, apply only the verified log ranges.
            // `after_step` already includes their other changes, but verified ranges enter the
            // trace only with the final step of the scan.
            let is_in_step = moment.steps < steps;
            let is_read = |change: &&Change| matches!(change, Change::Verified { .. });
            for change in moment
                .changes
                .iter()
                .filter(|change| !is_in_step || is_read(change))
            {
                now.apply(change);
            }
        }
        now
    }
}

/// Collects playback positions (sub-steps) during a recovery. It is called for every message, and
/// keeps an evenly spaced sample.
pub struct SubStepRecorder {
    range: SubStepRange,
    spacing: i64,
    next: i64,
    read_to: i64,
    messages: u64,
    recorded_messages: u64,
    steps: usize,
    lanes: BTreeMap<usize, LaneEnd>,
    sub_steps: Vec<SubStep>,
}

impl SubStepRecorder {
    /// Creates a recorder that keeps about `limit` evenly spaced playback positions within `range`.
    pub fn new(range: SubStepRange, limit: u32) -> Self {
        let bytes = range.to.saturating_sub(range.from).max(1);
        Self {
            range,
            spacing: bytes.checked_div(i64::from(limit)).unwrap_or(1).max(1),
            next: range.from,
            read_to: range.from,
            messages: 0,
            recorded_messages: 0,
            steps: 0,
            lanes: BTreeMap::new(),
            sub_steps: Vec::new(),
        }
    }

    /// Counts the message at `from..to`, which was read after `steps` recovery steps. Returns true
    /// if the message is part of the sample, and the caller must then call [`Self::record`].
    pub fn read(&mut self, phase: Phase, from: i64, to: i64, steps: usize) -> bool {
        let SubStepRange {
            phase: wanted,
            from: start,
            to: end,
        } = self.range;
        if phase != wanted || from < start || to > end {
            return false;
        }
        self.messages = self.messages.saturating_add(1);
        if self.steps != steps {
            self.steps = steps;
            self.lanes.clear();
        }
        let is_wanted = to >= self.next || to == end;
        if is_wanted {
            self.next = to.saturating_add(self.spacing);
        }
        is_wanted
    }

    /// Records that the queue or index file `lane` now ends at `now`. Returns its end at the
    /// previous playback position, or `None` if the end has not moved. `before` is its end after
    /// the last completed recovery step.
    pub fn moved(&mut self, lane: usize, before: LaneEnd, now: LaneEnd) -> Option<LaneEnd> {
        let previous = self.lanes.insert(lane, now).unwrap_or(before);
        (previous != now).then_some(previous)
    }

    /// Records a playback position at log offset `to`, with the changes that lead to it. `verified`
    /// is true if the messages were validated as they were read.
    pub fn record(&mut self, to: i64, verified: bool, mut changes: Vec<Change>) {
        if verified {
            changes.push(Change::Verified {
                from: self.read_to,
                to,
                messages: self.messages.saturating_sub(self.recorded_messages),
            });
        }
        self.read_to = to;
        self.recorded_messages = self.messages;
        self.sub_steps.push(SubStep {
            log_offset: to,
            messages: self.messages,
            steps: u32::try_from(self.steps).unwrap_or(u32::MAX),
            changes,
        });
    }

    /// Returns the recorded playback positions.
    pub fn finish(self) -> SubSteps {
        SubSteps {
            stretch: self.range,
            moments: self.sub_steps,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RANGE: SubStepRange = SubStepRange {
        phase: Phase::Scan,
        from: 1000,
        to: 2000,
    };

    fn recorded(limit: u32) -> Vec<(i64, u64)> {
        let mut recorder = SubStepRecorder::new(RANGE, limit);
        for at in (0..30).map(|at| at * 100) {
            if recorder.read(Phase::Scan, at, at + 100, 7) {
                recorder.record(at + 100, true, Vec::new());
            }
        }
        assert!(!recorder.read(Phase::Reput, 1500, 1600, 7), "another phase");
        let moments = recorder.finish().moments;
        moments
            .iter()
            .map(|moment| (moment.log_offset, moment.messages))
            .collect()
    }

    #[test]
    fn a_short_run_has_a_sub_step_per_message_and_a_long_one_is_sampled() {
        let all = recorded(1000);
        assert_eq!(all.len(), 10);
        assert_eq!((all[0], all[9]), ((1100, 1), (2000, 10)));
        let few = recorded(3);
        assert_eq!(few, [(1100, 1), (1500, 5), (1900, 9), (2000, 10)]);
    }

    #[test]
    fn an_offset_maps_to_the_last_completed_message() {
        let mut recorder = SubStepRecorder::new(RANGE, 10);
        for at in [1000, 1500] {
            assert!(recorder.read(Phase::Scan, at, at + 500, 1));
            recorder.record(at + 500, false, Vec::new());
        }
        let moments = recorder.finish();
        assert_eq!(moments.at(1499), None);
        assert_eq!(moments.at(1500), Some(0));
        assert_eq!(moments.at(1999), Some(0));
        assert_eq!(moments.at(9999), Some(1));
    }
}
