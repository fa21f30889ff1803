//! Decides how long `guard` waits for its child process, and lets the child show its progress.

use super::Report;
use super::args::WAIT_LIMIT;
use super::checker::send;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;
use std::time::{Duration, Instant};
use storescope_bytes::store::disk;

/// A longer timeout could overflow the clock.
pub const LONGEST_TIMEOUT: Duration = Duration::from_secs(u32::MAX as u64);
/// Even after `--timeout`, a child that is still finding the store may be silent for this long.
/// Otherwise a short timeout would leave the operator without a token.
const GRACE: Duration = Duration::from_secs(5);
const REPORT_INTERVAL: Duration = Duration::from_millis(500);

/// The files that the child has listed without the library.
static LISTED_FILES: AtomicU64 = AtomicU64::new(0);

/// The time limits of one check of the store.
pub struct Patience {
    /// The end of `--timeout`.
    deadline: Option<Instant>,
    last_report: Instant,
}

impl Patience {
    pub fn new(timeout: Option<Duration>, now: Instant) -> Self {
        Self {
            deadline: timeout.map(|timeout| now + timeout.min(LONGEST_TIMEOUT)),
            last_report: now,
        }
    }

    pub fn note_report(&mut self, now: Instant) {
        self.last_report = now;
    }

    /// Returns when the child is given up, unless it reports again.
    pub fn limit_for_child(&self, has_found_store: bool) -> Instant {
        match self.deadline {
            None => self.last_report + WAIT_LIMIT,
            Some(deadline) if has_found_store => deadline,
            Some(deadline) => deadline.max(self.last_report + GRACE),
        }
    }

    /// Returns when a replica check that begins `now` is given up.
    pub fn limit_for_replicas(&self, now: Instant) -> Instant {
        self.deadline.unwrap_or(now + WAIT_LIMIT)
    }
}

pub fn note_listed_file() {
    LISTED_FILES.fetch_add(1, Ordering::Relaxed);
}

/// Makes the child report for as long as the disk answers it.
pub fn report_progress() {
    thread::spawn(|| {
        let mut reported = 0;
        loop {
            thread::sleep(REPORT_INTERVAL);
            let done = disk::completed_requests() + LISTED_FILES.load(Ordering::Relaxed);
            if done != reported {
                reported = done;
                send(&Report::Progress);
            }
        }
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn without_a_timeout_only_a_minute_of_silence_ends_the_check() {
        let start = Instant::now();
        let after = |seconds| start + Duration::from_secs(seconds);
        let mut patience = Patience::new(None, start);
        assert_eq!(patience.limit_for_child(true), after(60));
        patience.note_report(after(3600));
        assert_eq!(patience.limit_for_child(true), after(3660));
        assert_eq!(patience.limit_for_replicas(after(3600)), after(3660));
    }

    #[test]
    fn progress_extends_a_timeout_only_until_the_store_is_found() {
        let start = Instant::now();
        let after = |seconds| start + Duration::from_secs(seconds);
        let mut patience = Patience::new(Some(Duration::from_secs(10)), start);
        patience.note_report(after(9));
        assert_eq!(patience.limit_for_child(false), after(14));
        assert_eq!(patience.limit_for_child(true), after(10));
        assert_eq!(patience.limit_for_replicas(after(9)), after(10));
    }
}
