//! What is noted on the way of a start and is gone afterwards: the accounts are made of it.

use super::dispatch_request::DispatchRequest;
use crate::contents::positions::LogEnds;
use crate::facts;
use crate::recovery::outcome::Moved;
use crate::recovery::trace::Mark;
use crate::recovery::{Facts, Finding, Place};
use crate::rocketmq::format::checkpoint::Checkpoint;
use foldhash::fast::FixedState;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::hash::{BuildHasher as _, Hasher as _};

/// What is noted on the way.
#[derive(Default)]
pub(crate) struct Seen {
    pub with_state: bool,
    /// None where the start ended before it looked.
    pub last_exit_ok: Option<bool>,
    pub checkpoint_before: Option<(u64, Checkpoint)>,
    pub queues_max: i64,
    /// `dispatchFromPhyOffset`: the same, or where the queues' copy ends.
    pub dispatch_from: i64,
    pub dispatched: Dispatches,
    pub reput_from_at_start: Option<i64>,
    pub reput_from: Option<i64>,
    /// Where a controller's node waited for its role, and where its log ended.
    pub waited_from: Option<(i64, i64)>,
    /// `dispatchBehindBytes` when the start is over (5.x).
    pub reput_behind: i64,
    /// Delayed messages that were queued without the time when they are due.
    pub due_at_once: Concerned,
    /// `delayOffset.json` is there, and neither it nor its backup says anything.
    pub delay_offsets_lost: bool,
    /// Where the timer topic's queue begins and ends behind `load()`.
    pub timer_queue: Option<LogEnds>,
    pub abort_after: bool,
    pub findings: Vec<Finding>,
    pub marks: BTreeMap<Mark, Moved>,
    pub after_load: Option<Value>,
    pub after_reput: Option<Value>,
}

impl Seen {
    pub fn mark(&mut self, mark: &Mark, from: Option<i64>, to: Option<i64>) {
        let moved = self.marks.entry(mark.clone()).or_insert(Moved {
            before: from,
            after: to,
        });
        moved.after = to;
    }

    pub fn marks(&self) -> BTreeMap<Mark, Moved> {
        self.marks.clone()
    }

    pub fn start_phase(&mut self) {
        self.dispatched.started = true;
    }
}

/// How many messages were dispatched, and which.
#[derive(Clone, Copy, Default)]
pub(crate) struct Dispatches {
    pub load: Count,
    pub start: Count,
    started: bool,
}

impl Dispatches {
    pub fn count(&mut self, offset: i64) {
        let count = if self.started {
            &mut self.start
        } else {
            &mut self.load
        };
        if count.messages == 0 {
            count.first = offset;
        }
        count.messages = count.messages.saturating_add(1);
        count.last = offset;
    }
}

#[derive(Clone, Copy)]
pub(crate) struct Count {
    pub messages: u64,
    pub first: i64,
    pub last: i64,
}

impl Default for Count {
    fn default() -> Self {
        Self {
            messages: 0,
            first: -1,
            last: -1,
        }
    }
}

impl Count {
    pub fn tree(self) -> Value {
        json!({"messages": self.messages, "firstPhyOffset": self.first, "lastPhyOffset": self.last})
    }
}

/// The messages that a hazard is about: how many, and where the first of them stand.
#[derive(Clone, Debug, Default)]
pub(crate) struct Concerned {
    pub messages: u64,
    /// Offsets in the log where the first and the last of them begin.
    pub first: i64,
    pub last: i64,
    pub places: Vec<Place>,
}

/// Places that a finding lists; what is more is counted.
const LISTED: usize = 20;

impl Concerned {
    pub fn add(&mut self, offset: i64, place: impl FnOnce() -> Place) {
        if self.messages == 0 {
            self.first = offset;
        }
        self.last = offset;
        self.messages = self.messages.saturating_add(1);
        if self.places.len() < LISTED {
            self.places.push(place());
        }
    }

    pub fn facts(&self) -> Facts {
        facts! { messages = self.messages, first = self.first, last = self.last }
    }
}

/// Places as a set that can be compared and not asked: how many, and the sum of a hash of each.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlaceSet {
    count: u64,
    sum: u64,
}

impl PlaceSet {
    pub const EMPTY: Self = Self { count: 0, sum: 0 };

    /// A queue, as [`Self::add`] wants it.
    pub fn queue(topic: &[u8], id: i32) -> u64 {
        let mut hasher = FixedState::default().build_hasher();
        hasher.write(topic);
        hasher.write_i32(id);
        hasher.finish()
    }

    /// By its number in a queue and its offset in the log.
    pub fn add(&mut self, queue: u64, number: i64, offset: i64) {
        self.count = self.count.wrapping_add(1);
        let hash = FixedState::default().hash_one((queue.wrapping_add_signed(number), offset));
        self.sum = self.sum.wrapping_add(hash);
    }

    pub fn join(&mut self, other: Self) {
        self.count = self.count.wrapping_add(other.count);
        self.sum = self.sum.wrapping_add(other.sum);
    }

    /// A message, by its own words for where it stands in its queue and in the log.
    #[inline]
    pub fn add_message(&mut self, request: &DispatchRequest, texts: &[u8]) {
        let queue = Self::queue(request.topic_bytes(texts), request.queue_id);
        self.add(queue, request.queue_offset, request.commit_log_offset);
    }
}
