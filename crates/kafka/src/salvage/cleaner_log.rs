//! Finds a failure of the log cleaner in `log-cleaner.log`.
//!
//! Before 2.1, an exception ends the cleaner's thread (`ShutdownableThread#run`). Later versions
//! give up only the partition (`LogCleaner#tryCleanFilthiestLog`). Either lasts until a restart,
//! and `server.log` shows neither.

use crate::ids;
use storescope_model::{Fact, Finding, Severity, facts};

const START: &str = "Starting the log cleaner";
const FAILURES: [&str; 2] = ["Error due to", "as uncleanable"];

/// Reports the first failure since the cleaner last started, with its exception.
pub(super) fn failure(log: &str) -> Option<Finding> {
    let last_run = log.rsplit(START).next()?;
    let is_failure = |line: &&str| FAILURES.iter().any(|wording| line.contains(wording));
    let mut lines = last_run.lines().skip_while(|line| !is_failure(line));
    let line = lines.next()?;
    let exception = lines.next().filter(|next| !next.starts_with('['));
    let facts = facts! { quote = Fact::text(exception.unwrap_or(line).trim()) };
    Some(Finding::new(
        ids::K_CLEANER_FAILED,
        Severity::Warning,
        None,
        facts,
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_counts_until_the_cleaner_starts_again() {
        let start = "[2027-01-08 13:08:20,000] INFO Starting the log cleaner\n";
        let error = "[2027-01-08 13:08:38,188] WARN Marking its partition (a-0) as uncleanable\n";
        assert!(failure(&[start, error].concat()).is_some());
        assert_eq!(failure(&[start, error, start].concat()), None);
    }
}
