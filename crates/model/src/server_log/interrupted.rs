//! Finds the recoveries at the end of a server log that were stopped from outside before they
//! finished. A liveness probe or a service manager's timeout does that again and again, because
//! each recovery starts from the beginning.

use super::layout::parse_log_line;

/// Parts of the log lines that show how far a recovery got.
pub struct RecoveryLogMarkers {
    pub begins: &'static [&'static str],
    pub advances: &'static [&'static str],
    pub ends: &'static [&'static str],
    /// The broker gives up by itself.
    pub fails: &'static [&'static str],
    /// The broker receives a signal to stop.
    pub signalled: &'static [&'static str],
}

/// The unfinished recoveries since the last one that ended by itself.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct InterruptedRecoveries {
    pub count: u64,
    /// The seconds that a recovery needs at least: the longest attempt, extrapolated if the log
    /// shows which share it had done.
    pub seconds: u64,
}

/// A recovery that has begun.
struct Attempt {
    began_ms: Option<u64>,
    is_signalled: bool,
}

/// Follows the recoveries in a log, line by line.
#[derive(Default)]
pub(super) struct RecoveryProgress {
    interrupted: InterruptedRecoveries,
    current: Option<Attempt>,
}

/// Returns the recoveries that were interrupted since the last one that ended or failed by itself.
pub fn find_interrupted_recoveries(
    log: &str,
    markers: &RecoveryLogMarkers,
) -> Option<InterruptedRecoveries> {
    let mut progress = RecoveryProgress::default();
    for line in log.lines() {
        progress.observe(line, markers);
    }
    progress.interruptions()
}

impl RecoveryProgress {
    /// Reads the next line, and returns true if a recovery begins with it.
    pub fn observe(&mut self, line: &str, markers: &RecoveryLogMarkers) -> bool {
        let contains_any = |parts: &[&str]| parts.iter().any(|part| line.contains(part));
        if contains_any(markers.begins) {
            // Each attempt counts as interrupted until the log shows its end.
            self.interrupted.count = self.interrupted.count.saturating_add(1);
            self.current = Some(Attempt {
                began_ms: time_of_day_ms(line),
                is_signalled: false,
            });
            return true;
        }
        let Some(attempt) = &mut self.current else {
            return false;
        };
        // A broker that is stopped while it loads also logs errors, which are not the cause.
        let fails_by_itself = !attempt.is_signalled && contains_any(markers.fails);
        if fails_by_itself || contains_any(markers.ends) {
            // This recovery was not interrupted, so the earlier attempts no longer matter.
            *self = Self::default();
        } else if contains_any(markers.signalled) {
            attempt.is_signalled = true;
        } else if contains_any(markers.advances)
            && let Some(seconds) = attempt.estimate_seconds(line)
        {
            self.interrupted.seconds = self.interrupted.seconds.max(seconds);
        }
        false
    }

    /// Returns true if the last recovery has neither ended nor failed.
    pub fn is_running(&self) -> bool {
        self.current.is_some()
    }

    /// Returns the unfinished recoveries. A single one counts only if the broker logged a signal,
    /// because it may still be running.
    pub fn interruptions(&self) -> Option<InterruptedRecoveries> {
        let last_is_signalled = self.current.as_ref().is_some_and(|last| last.is_signalled);
        (self.interrupted.count > 1 || last_is_signalled).then_some(self.interrupted)
    }
}

impl Attempt {
    /// Estimates the duration of the entire recovery from one of its lines.
    fn estimate_seconds(&self, line: &str) -> Option<u64> {
        const DAY_MS: u64 = 86_400_000;
        let since_midnight = time_of_day_ms(line)?.saturating_add(DAY_MS);
        let elapsed = since_midnight.checked_sub(self.began_ms?)? % DAY_MS;
        // Threads can log slightly out of order, which would look like almost a day.
        if elapsed > DAY_MS.saturating_sub(60_000) {
            return None;
        }
        // Until a tenth of the logs is loaded, their speed says little about the others.
        let share = completed_share(line).filter(|(done, all)| done.saturating_mul(10) >= *all);
        let (done, all) = share.unwrap_or((1, 1));
        Some(
            elapsed
                .saturating_mul(all)
                .checked_div(done)?
                .div_ceil(1000),
        )
    }
}

/// Returns the numbers in `(26/110 completed`.
fn completed_share(line: &str) -> Option<(u64, u64)> {
    let (before, _) = line.split_once(" completed in ")?;
    let (done, all) = before.rsplit_once('(')?.1.split_once('/')?;
    done.parse().ok().zip(all.parse().ok())
}

fn time_of_day_ms(line: &str) -> Option<u64> {
    let time = parse_log_line(line).time;
    let mut numbers = time.get("0000-00-00 ".len()..)?.split([':', ',', '.']);
    let mut seconds = 0u64;
    for _ in 0..3 {
        let number = numbers.next()?.parse().ok()?;
        seconds = seconds.saturating_mul(60).saturating_add(number);
    }
    let millis = numbers
        .next()
        .and_then(|digits| digits.get(..3)?.parse().ok());
    Some(
        seconds
            .saturating_mul(1000)
            .saturating_add(millis.unwrap_or(0)),
    )
}
