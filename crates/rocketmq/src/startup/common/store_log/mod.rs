//! Reproduces the lines that the broker writes to `store.log` and `storeerror.log` during startup,
//! so that a line in a real broker's log can be matched to the simulated recovery step that prints
//! it.
//!
//! Recovery code names a line and supplies its values, and the `lines` module has the wording of
//! each release. Lines of threads that take no part in recovery are not reproduced.

pub(crate) mod lines;
mod records;

use super::mapped_file_queue::MappedFileQueue;
use crate::release::SupportedRelease;
use lines::{BrokerLogStatement, ReleaseLogWording};
use storescope_bytes::decode::calendar::{self, DAY_MS};
use storescope_model::Facts;
use storescope_model::facts;
use storescope_model::replay::trace::LogLine;
use storescope_model::server_log::{PendingLogLines, fill_template};

/// Collects the simulated broker's log lines until they are attached to a recovery step. Optionally
/// also keeps a transcript of all lines.
pub(crate) struct SimulatedBrokerLog {
    release: SupportedRelease,
    waiting: PendingLogLines<SupportedRelease>,
    transcript: Option<Vec<String>>,
    /// The phase (`load` or `start`) and the thread name. They prefix each transcript line, to
    /// match the logs recorded from real brokers.
    phase_and_thread: (&'static str, &'static str),
    /// The current `MessageStoreState`, for the state transition lines.
    state: &'static str,
}

impl SimulatedBrokerLog {
    /// Creates an empty log for a release. The flag enables the full transcript.
    pub fn new(release: SupportedRelease, keep_transcript: bool) -> Self {
        Self {
            release,
            waiting: PendingLogLines::default(),
            transcript: keep_transcript.then(Vec::new),
            phase_and_thread: ("load", "main"),
            state: "INIT",
        }
    }

    /// Sets the phase and thread name for the following lines.
    pub fn set_phase_and_thread(&mut self, phase: &'static str, thread: &'static str) {
        self.phase_and_thread = (phase, thread);
    }

    /// Adds a line to the simulated broker log, unless the simulated release has no such line.
    /// `values` is called only for a line that is kept, because a scan may print a line for every
    /// message.
    #[inline]
    pub fn print(&mut self, line: &'static BrokerLogStatement, values: impl FnOnce() -> Facts) {
        let Some(row) = line.row(self.release) else {
            return;
        };
        match self.transcript {
            Some(_) => self.add_to_transcript(row, values()),
            None => self.waiting.add(row, values),
        }
    }

    /// Returns true if printing `line` again would at most count it as a repeat.
    pub fn only_counts(&mut self, line: &'static BrokerLogStatement) -> bool {
        line.row(self.release).is_none_or(|row| {
            self.transcript.is_none() && self.waiting.repeat_counter(row).is_some()
        })
    }

    /// Prints a line `times` times, if [`Self::only_counts`] holds for it.
    pub fn count_repeats(&mut self, line: &'static BrokerLogStatement, times: u64) {
        if let Some(row) = line.row(self.release)
            && let Some(repeats) = self.waiting.repeat_counter(row)
        {
            *repeats = repeats.saturating_add(times);
        }
    }

    /// Prints a line that has no values.
    pub fn print_without_values(&mut self, line: &'static BrokerLogStatement) {
        self.print(line, Facts::new);
    }

    fn add_to_transcript(&mut self, row: &'static ReleaseLogWording, values: Facts) {
        let (phase, thread) = self.phase_and_thread;
        let logger = match row.file {
            "store.log" => "RocketmqStore",
            _ => "RocketmqStoreError",
        };
        // The transcript has one line per log statement, so an exception's stack trace is joined
        // onto the line of its message.
        let (text, _) = fill_template(row.text, &values);
        let text = text.replace("\n\t", " ").replace('\n', " | ");
        let level = row.level.as_str();
        let line = format!("{phase} [{thread}] {level} {logger} - {text}");
        self.transcript.get_or_insert_default().push(line);
        self.waiting.add(row, || values);
    }

    /// Prints a successful or failed state transition (`MessageStoreStateMachine#transitTo`).
    pub fn log_state_transition(&mut self, state: &'static str, reached: bool) {
        let from = self.state;
        let line = if reached {
            self.state = state;
            &lines::STATE_REACHED
        } else {
            &lines::STATE_MISSED
        };
        self.print(line, || facts! { from = from, to = state });
    }

    /// Prints a successful state transition.
    pub fn log_state_reached(&mut self, state: &'static str) {
        self.log_state_transition(state, true);
    }

    /// Prints the warning of `MappedFileQueue#findMappedFileByOffset` if the offset is outside the
    /// range of the files.
    pub fn print_not_matched(&mut self, files: &MappedFileQueue, offset: i64) {
        let (Some(first), Some(last)) = (files.files.first(), files.files.last()) else {
            return;
        };
        let end = last.from.wrapping_add(i64::from(files.file_size));
        if offset < first.from || offset >= end {
            self.print(&lines::OFFSET_NOT_MATCHED, || {
                facts! {
                    offset = offset,
                    first = first.from,
                    last = end,
                    size = files.file_size,
                    files = files.files.len(),
                }
            });
        }
    }

    /// Removes and returns the broker log lines printed since the last recorded recovery step.
    pub fn take(&mut self) -> Vec<LogLine> {
        self.waiting.take()
    }

    /// Removes and returns the full transcript, which is empty unless it was enabled.
    pub fn take_transcript(&mut self) -> Vec<String> {
        self.transcript.take().unwrap_or_default()
    }
}

/// Formats a time like `UtilAll#timeMillisToHumanString`, such as `20231116020142118`. The broker's
/// time zone is assumed to be UTC.
pub(crate) fn format_timestamp(ms: i64) -> String {
    let (year, month, day) = calendar::date_from_days(ms.div_euclid(DAY_MS));
    let (hours, minutes, seconds, millis) = calendar::time_of_day(ms);
    format!("{year:04}{month:02}{day:02}{hours:02}{minutes:02}{seconds:02}{millis:03}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use storescope_model::versions::release::ReleaseRuleSet as _;

    #[test]
    fn repeated_line_is_kept_three_times_and_then_counted() {
        let mut log = SimulatedBrokerLog::new(SupportedRelease::R4_9_3, false);
        for offset in 0..1000i64 {
            log.print(
                &lines::REPEATED,
                || facts! { max = 5000i64, offset = offset },
            );
        }
        let lines = log.take();
        let more: Vec<u64> = lines.iter().map(|line| line.more).collect();
        assert_eq!(more, [0, 0, 997]);
        assert!(lines[2].text.ends_with("phyOffset=2"));
        assert!(log.take().is_empty());
    }

    #[test]
    fn release_without_a_wording_prints_nothing() {
        let mut log = SimulatedBrokerLog::new(SupportedRelease::R5_5_1, true);
        log.print(&lines::REPEATED, || facts! { max = 1i64, offset = 2i64 });
        assert!(log.take().is_empty() && log.take_transcript().is_empty());
    }

    #[test]
    fn wordings_do_not_overlap_and_have_balanced_braces() {
        for (name, line) in lines::ALL {
            for text in line.rows.iter().map(|row| row.text) {
                assert_eq!(
                    text.matches('{').count(),
                    text.matches('}').count(),
                    "{name}"
                );
            }
            for release in SupportedRelease::PROVED {
                let rows = line.rows.iter().filter(|row| row.is_in(*release));
                assert!(rows.count() <= 1, "{name}");
            }
        }
    }

    #[test]
    fn timestamp_is_formatted_like_the_broker() {
        assert_eq!(format_timestamp(1_700_100_102_118), "20231116020142118");
    }
}
