//! Decides whether a node may lack what the others have, although no file shows a loss.
//!
//! A killed process loses nothing that it had written. A host that went down may have lost the
//! page cache, and its boot time tells the two apart.

use super::GuardVerdict;
use std::collections::BTreeSet;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::Outcome;
use storescope_model::contents::replicas::ReplicaState;
use storescope_model::result::damage::DamageKind;
use storescope_model::result::destruction::Fingerprint;
use storescope_model::result::problem::{Origin, Problem};

/// A file that is dated this little after the present was written just before a small correction of
/// the clock.
const CLOCK_TOLERANCE_MS: i64 = 60_000;

/// The last boot of the broker's host.
pub struct Boot {
    time_ms: i64,
    now_ms: i64,
    id: String,
}

impl Boot {
    /// No other boot has the same `id`. Unlike the time, it does not move with the clock.
    pub fn new(time_ms: i64, now_ms: i64, id: String) -> Self {
        Self {
            time_ms,
            now_ms,
            id,
        }
    }

    /// Returns true unless a log file or the `sign_of_life` was written since. A date in the future
    /// comes from a clock that was wrong, and shows nothing.
    fn follows_last_run(
        &self,
        store: &Store,
        outcome: &Outcome,
        sign_of_life: Option<&StorePath>,
    ) -> bool {
        let time_of = |path: &StorePath| store.get(path)?.modified();
        let logs = outcome.files.iter().filter(|file| file.is_log_file());
        let mut times = logs.filter_map(|file| time_of(&file.path)).peekable();
        let since_boot = self.time_ms..=self.now_ms.saturating_add(CLOCK_TOLERANCE_MS);
        times.peek().is_some()
            && !(times.chain(sign_of_life.and_then(time_of))).any(|time| since_boot.contains(&time))
    }
}

/// Why only another node can show that a startup is safe.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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
#[non_exhaustive]
pub struct UnseenLoss {
    pub cause: UnseenCause,
    /// The commit log has an empty name. There is none if the node need not wait.
    pub logs: BTreeSet<String>,
    /// It accepts this risk, and no later one.
    pub token: String,
}

impl UnseenLoss {
    pub fn find(
        store: &Store,
        outcome: &Outcome,
        state: ReplicaState,
        boot: Option<&Boot>,
    ) -> Option<Self> {
        let mut fingerprint = Fingerprint::default();
        let (cause, logs) = if state.without_metadata.is_empty() {
            let boot = boot.filter(|_| state.has_replicas && outcome.shows_crash())?;
            fingerprint.add(&boot.id, &[]);
            match boot.follows_last_run(store, outcome, state.sign_of_life.as_ref()) {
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

    /// Ends the wait for each log whose only fault is the write that a killed process did not
    /// finish. This node never acknowledged that write, so it may be elected without it.
    pub fn excuse_torn_writes(&self, verdict: &mut GuardVerdict, outcome: &Outcome) {
        let has_lost_more =
            outcome.counts.queue_entries_cut > 0 || outcome.ledger.cut_readable.bytes > 0;
        if self.cause != UnseenCause::VolumeMayHaveMoved
            || has_lost_more
            || verdict.expired_messages_as_leader() > 0
        {
            return;
        }
        let is_torn = |problem: &Problem| {
            problem.cause.damage == Some(DamageKind::TornWrite) && !problem.breaks_claim
        };
        let is_below_watermark = |log: &String| {
            let mut partitions = outcome.partitions.iter();
            partitions
                .any(|fate| fate.name == *log && fate.log_end.after < fate.high_watermark.before)
        };
        let problems = verdict.plan.problems.iter().flatten();
        let faults = problems.filter(|problem| problem.origin <= Origin::Suspected);
        let (torn, others): (Vec<_>, Vec<_>) = faults.partition(|problem| is_torn(problem));
        let concerns = |problems: &[&Problem], log: &String| {
            let mut logs = problems.iter().filter_map(|problem| problem.log(outcome));
            logs.any(|own| own.as_str() == log)
        };
        (verdict.awaited_logs).retain(|log| {
            !concerns(&torn, log) || concerns(&others, log) || is_below_watermark(log)
        });
    }
}
