//! Decides whether a node may lack what the others have, although no file shows a loss.
//!
//! A killed process loses nothing that it had written. A host that went down may have lost the
//! page cache, and its boot time tells the two apart.

use crate::contents::replicas::ReplicaState;
use crate::model::Outcome;
use crate::model::result::destruction::Fingerprint;
use crate::store::Store;
use std::collections::BTreeSet;

/// The last boot of the broker's host.
#[doc(hidden)]
pub struct Boot {
    time_ms: i64,
    id: String,
}

impl Boot {
    /// No other boot has the same `id`. Unlike the time, it does not move with the clock.
    pub fn new(time_ms: i64, id: String) -> Self {
        Self { time_ms, id }
    }

    /// Returns true if no log file has been written since.
    fn follows_last_write(&self, store: &Store, outcome: &Outcome) -> bool {
        let logs = outcome.files.iter().filter(|file| file.is_log_file());
        let times = logs.filter_map(|file| store.get(&file.path)?.modified());
        times.max().is_some_and(|time| time < self.time_ms)
    }
}

/// Why only another node can show that a startup is safe.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(hidden)]
#[non_exhaustive]
pub enum UnseenCause {
    /// The end of each log may never have reached the disk.
    HostWentDown,
    /// The node has partitions and no metadata. If no other node has any, they are deleted.
    MetadataGone,
    /// This host has stayed up since the last write, but the volume may come from one that has not.
    VolumeMayHaveMoved,
}

/// A loss that only another node can rule out, by leading the logs.
#[doc(hidden)]
#[non_exhaustive]
pub struct UnseenLoss {
    pub cause: UnseenCause,
    /// The commit log has an empty name. There is none if the node need not wait.
    pub logs: BTreeSet<String>,
    /// It accepts this risk, and no later one.
    pub token: String,
}

impl UnseenLoss {
    pub(crate) fn find(
        store: &Store,
        outcome: &Outcome,
        state: ReplicaState,
        boot: Option<&Boot>,
    ) -> Option<Self> {
        let mut fingerprint = Fingerprint::default();
        let (cause, logs) = if state.without_metadata.is_empty() {
            let boot = boot.filter(|_| state.has_replicas && outcome.shows_crash())?;
            fingerprint.add(&boot.id, &[]);
            match boot.follows_last_write(store, outcome) {
                true => (UnseenCause::HostWentDown, state.led_elsewhere),
                false => (UnseenCause::VolumeMayHaveMoved, BTreeSet::new()),
            }
        } else {
            fingerprint.add("without metadata", &[]);
            for (log, end) in &state.without_metadata {
                fingerprint.add(log, &[*end]);
            }
            let logs = state.without_metadata.into_keys().collect();
            (UnseenCause::MetadataGone, logs)
        };
        let token = fingerprint.token();
        Some(Self { cause, logs, token })
    }
}
