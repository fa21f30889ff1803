//! Observations collected during a simulated startup. The analysis needs them but cannot derive
//! them from the resulting files.

use crate::format::checkpoint::Checkpoint;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use storescope_bytes::store::StorePath;
use storescope_model::contents::consumer_offsets::LogEnds;
use storescope_model::facts;
use storescope_model::replay::trace::Mark;
use storescope_model::result::outcome::BeforeAfter;
use storescope_model::{Facts, Finding, Location};

/// The values and findings collected during a simulated startup.
#[derive(Default)]
pub(crate) struct StartupObservations {
    pub with_state: bool,
    /// Whether the last shutdown was clean, or `None` if startup ended before checking.
    pub last_exit_ok: Option<bool>,
    pub checkpoint_before: Option<(u64, Checkpoint)>,
    pub queues_max: i64,
    /// `dispatchFromPhyOffset`: the highest log offset that any consume queue reaches, or the end
    /// of the queues' RocksDB copy if that is lower.
    pub dispatch_from: i64,
    pub dispatched: DispatchCounts,
    /// Delayed messages whose queue entries were rebuilt without a due time, so that the broker
    /// delivers them immediately.
    pub due_at_once: AffectedMessages,
    /// True if `delayOffset.json` exists but neither it nor its backup is usable.
    pub delay_offsets_lost: bool,
    /// The minimum and maximum queue offsets of the topic for scheduled messages
    /// (`rmq_sys_wheel_timer`) after `load()`.
    pub timer_queue: Option<LogEnds>,
    /// The files in `config/` that the broker has read, including backups.
    pub config_files_read: Vec<StorePath>,
    pub abort_after: bool,
    pub findings: Vec<Finding>,
    pub marks: BTreeMap<Mark, BeforeAfter>,
    pub after_load: Option<Value>,
    pub after_reput: Option<Value>,
}

impl StartupObservations {
    /// Records a new value of a tracked offset or timestamp, such as `processOffset`. The value
    /// from before the first update is kept too.
    pub fn update_tracked_value(&mut self, mark: &Mark, from: Option<i64>, to: Option<i64>) {
        let moved = self.marks.entry(mark.clone()).or_insert(BeforeAfter {
            before: from,
            after: to,
        });
        moved.after = to;
    }

    /// Returns the initial and current value of each tracked offset or timestamp, such as
    /// `processOffset`.
    pub fn marks(&self) -> BTreeMap<Mark, BeforeAfter> {
        self.marks.clone()
    }

    /// Counts all messages dispatched from now on under the broker's `start()` phase instead of its
    /// `load()` phase.
    pub fn count_dispatches_under_start(&mut self) {
        self.dispatched.started = true;
    }
}

/// The messages dispatched during `load()` and during `start()`.
#[derive(Clone, Copy, Default)]
pub(crate) struct DispatchCounts {
    pub load: PhaseDispatchStats,
    pub start: PhaseDispatchStats,
    started: bool,
}

impl DispatchCounts {
    /// Counts the dispatched message at log offset `offset` under the current phase, `load()` or
    /// `start()`.
    pub fn count(&mut self, offset: i64) {
        self.count_many(1, offset..=offset);
    }

    /// Like [`Self::count`], for messages from the first to the last of `offsets`.
    #[inline]
    pub fn count_many(&mut self, messages: u64, offsets: RangeInclusive<i64>) {
        let count = if self.started {
            &mut self.start
        } else {
            &mut self.load
        };
        if count.messages == 0 {
            count.first = *offsets.start();
        }
        count.messages = count.messages.saturating_add(messages);
        count.last = *offsets.end();
    }
}

/// The number of messages dispatched in one phase, and the offsets of the first and the last.
#[derive(Clone, Copy)]
pub(crate) struct PhaseDispatchStats {
    pub messages: u64,
    pub first: i64,
    pub last: i64,
}

impl Default for PhaseDispatchStats {
    fn default() -> Self {
        Self {
            messages: 0,
            first: -1,
            last: -1,
        }
    }
}

impl PhaseDispatchStats {
    /// Returns the count as JSON, in the format of the state dumps that the tests take from real
    /// brokers.
    pub fn to_json(self) -> Value {
        json!({"messages": self.messages, "firstPhyOffset": self.first, "lastPhyOffset": self.last})
    }
}

/// The messages that one recovery problem affects: their number and the locations of the first few.
#[derive(Clone, Debug, Default)]
pub(crate) struct AffectedMessages {
    pub messages: u64,
    /// The commit log offset of the first affected message.
    pub first: i64,
    /// The commit log offset of the last affected message.
    pub last: i64,
    pub places: Vec<Location>,
}

/// The maximum number of locations that a finding lists. Further messages are only counted.
const MAX_LISTED_LOCATIONS: usize = 20;

impl AffectedMessages {
    /// Adds a message. `place` is called only if its location will be listed.
    pub fn add(&mut self, offset: i64, place: impl FnOnce() -> Location) {
        if self.messages == 0 {
            self.first = offset;
        }
        self.last = offset;
        self.messages = self.messages.saturating_add(1);
        if self.places.len() < MAX_LISTED_LOCATIONS {
            self.places.push(place());
        }
    }

    /// Returns the count and the first and last offset as arguments for a finding's text.
    pub fn facts(&self) -> Facts {
        facts! { messages = self.messages, first = self.first, last = self.last }
    }
}
