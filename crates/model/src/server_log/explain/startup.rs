//! Tracks where the startups of one node begin, and how they end.

use super::ending::Ending;
use std::collections::{BTreeMap, BTreeSet};

/// The number of partitions whose previous line is remembered. Few are recovered at the same time.
const MAX_SUBJECTS: usize = 1000;

/// When and by whom a line was logged.
#[derive(Clone, Default)]
pub(super) struct Moment {
    /// The number of startups that had begun.
    pub startup: u64,
    pub time: Option<u64>,
    /// The node's ID, which tells nodes apart whose lines have no prefix.
    pub node_id: Option<u64>,
}

impl Moment {
    /// Returns true if the same node logged `later` afterwards, and in a later startup if
    /// `needs_restart` is set. The times matter, because an export may list the newest line first.
    pub(crate) fn precedes(&self, later: &Self, needs_restart: bool) -> bool {
        let ids = self.node_id.zip(later.node_id);
        let times = self.time.zip(later.time);
        ids.is_none_or(|(own, other)| own == other)
            && times.is_none_or(|(own, other)| own <= other)
            && (!needs_restart || self.startup < later.startup)
    }
}

/// What the current startup has logged.
#[derive(Default)]
pub(super) struct Startup {
    pub number: u64,
    pub node_id: Option<u64>,
    pub is_launched: bool,
    pub has_begun_recovery: bool,
    /// True if a stack trace comes from the main thread, which works only during the startup.
    pub has_main_frame: bool,
    pub is_completed: bool,
    /// True if the broker gave up, so that the process's next line is from another startup.
    pub has_exited: bool,
    pub has_host_error: bool,
    pub ending: Ending,
    /// The ids of the known lines.
    pub seen_ids: BTreeSet<&'static str>,
    pub last_id_by_subject: BTreeMap<String, &'static str>,
}

impl Startup {
    pub fn restart(&mut self) {
        *self = Self {
            number: self.number.saturating_add(1),
            ..Self::default()
        };
    }

    /// Notes that recovery begins. That is a new startup, unless the process has just launched.
    pub(crate) fn begin_recovery(&mut self) {
        if !self.is_launched || self.has_begun_recovery || self.is_completed || self.has_exited {
            self.restart();
        }
        self.has_begun_recovery = true;
    }

    pub fn complete(&mut self) {
        if self.has_exited {
            self.restart();
        }
        self.is_completed = true;
        self.ending = Ending::default();
    }

    pub(crate) fn remember(&mut self, subject: &str, id: &'static str) {
        if self.last_id_by_subject.len() >= MAX_SUBJECTS {
            self.last_id_by_subject.clear();
        }
        self.seen_ids.insert(id);
        self.last_id_by_subject.insert(subject.to_owned(), id);
    }
}
