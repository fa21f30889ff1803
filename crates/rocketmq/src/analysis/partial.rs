//! Handles an input that has only the newest files of the log or of a queue, and reports which
//! older files recovery would read. All files have the same size, so the missing names can be
//! computed.
//!
//! Folders that are missing entirely are handled in [`crate::open::parts`]. Gaps between
//! files are reported by recovery.

use crate::format::layout;
use crate::ids;
use crate::open::parts::is_selection;
use crate::release::{CleanShutdownScanStart, ReputStart};
use crate::startup::queues::consume_queues::first_log_offset;
use crate::startup::recover::RecoveryMode;
use crate::startup::{LOG_LANE, StartupContext};
use storescope_bytes::decode::num::long_len;
use storescope_bytes::store::StorePath;
use storescope_model::facts;
use storescope_model::replay::map::LaneKind;
use storescope_model::result::partial_log::MissingLogFilesCause;
use storescope_model::{Fact, Finding, Location, Severity};

/// The number of files that a scan from the third last file reads.
const FILES_IN_CLEAN_SCAN: i64 = 3;

/// Returns the findings about older log and queue files that were not provided.
pub(crate) fn missing_older_file_findings(broker: &StartupContext<'_>) -> Vec<Finding> {
    let Some(log) = ProvidedLogFiles::new(broker) else {
        return Vec::new();
    };
    let mut findings = log.older_log_file_findings();
    let queues = Vec::from_iter(log.older_queue_file_findings());
    // The messages that those files point to would count as lost.
    if is_selection(broker.store) && !queues.is_empty() {
        let folder = layout::consume_queue_dir();
        findings.push(MissingLogFilesCause::NotCleanedUp.limit(&folder));
    }
    findings.extend(queues);
    findings
}

/// How many missing older files the recovery scan would read if they were present.
enum MissingFilesScanned {
    Exactly(i64),
    /// The scan searches backwards for its first file, through at most this many.
    AtMost(i64),
    /// The scan may reach any of them.
    Unbounded,
}

/// The commit log files of the input.
struct ProvidedLogFiles<'b, 's> {
    broker: &'b StartupContext<'s>,
    dir: StorePath,
    /// The offset of the first file.
    start: i64,
    file_count: i64,
    file_size: i64,
}

impl<'b, 's> ProvidedLogFiles<'b, 's> {
    /// Returns `None` if startup ended before it reached the log, because older files would then
    /// make no difference.
    fn new(broker: &'b StartupContext<'s>) -> Option<Self> {
        if broker.scan.files.is_empty() && !broker.scan.no_log {
            return None;
        }
        let files = broker.diagram.before.files.iter();
        let files = files.filter(|file| file.lane == LOG_LANE);
        Some(Self {
            broker,
            dir: layout::log_dir(broker.store),
            start: files.clone().map(|file| file.start).min()?,
            file_count: long_len(files.filter(|file| file.size > 0).count()),
            file_size: broker.log.file_size.into(),
        })
    }

    /// Reports the older commit log files that are not in the input, and whether startup would read
    /// them.
    fn older_log_file_findings(&self) -> Vec<Finding> {
        let missing_count = self.count_missing_files_from(0);
        if missing_count == 0 {
            return Vec::new();
        }
        let scanned = match self.missing_files_in_scan() {
            MissingFilesScanned::Exactly(count) => (ids::PARTIAL_SCANNED, count),
            MissingFilesScanned::AtMost(count) => (ids::PARTIAL_SEARCHED, count),
            MissingFilesScanned::Unbounded => (ids::PARTIAL_SEARCHED, missing_count),
        };
        let files_read = [
            scanned,
            (ids::PARTIAL_DISPATCHED, self.missing_files_in_dispatch()),
        ];
        let mut findings: Vec<_> = files_read
            .into_iter()
            .filter(|(_, count)| *count > 0)
            .map(|(id, count)| self.missing_files_finding(id, count.min(missing_count)))
            .collect();
        if findings.is_empty() {
            return vec![self.missing_files_finding(ids::PARTIAL_UNREAD, missing_count)];
        }
        if let Some(finding) = self.incomplete_input_finding() {
            findings.insert(0, finding);
        }
        findings
    }

    /// Returns the finding that limits the result because startup would read missing files.
    fn incomplete_input_finding(&self) -> Option<Finding> {
        let cause = self.cause_of_missing_files();
        let mut limiting_finding = cause.limit(&self.dir);
        // A `lock` file suggests that the user provided the entire store. If retention explains the
        // missing files, there is nothing to ask for. Otherwise the broker probably stopped during
        // retention, before it deleted the matching queue files.
        if !is_selection(self.broker.store) {
            if cause == MissingLogFilesCause::Unexplained {
                return None;
            }
            limiting_finding.severity = Severity::Info;
        }
        Some(limiting_finding)
    }

    /// Returns how far the recovery scan would reach into the missing older files.
    fn missing_files_in_scan(&self) -> MissingFilesScanned {
        use MissingFilesScanned::{AtMost, Exactly, Unbounded};
        let StartupContext { scan, settings, .. } = self.broker;
        let starts_in_provided_files = scan.start > 0 || scan.start_matched;
        if starts_in_provided_files {
            return Exactly(0);
        }
        // Older DLedger entries can prevent startup, wherever the scan would begin.
        if self.broker.dledger.is_some() {
            return Unbounded;
        }
        let is_clean_shutdown = scan.mode == Some(RecoveryMode::Normal);
        match settings.release.policy().normal_start {
            CleanShutdownScanStart::ThirdLastFile if is_clean_shutdown => {
                Exactly(FILES_IN_CLEAN_SCAN.saturating_sub(self.file_count))
            }
            CleanShutdownScanStart::FileAtQueues if is_clean_shutdown => {
                Exactly(self.missing_files_after_queue_end())
            }
            // After a crash, these releases search backwards without a limit.
            CleanShutdownScanStart::ThirdLastFile | CleanShutdownScanStart::FileAtQueues => {
                Unbounded
            }
            CleanShutdownScanStart::MessageAtQueues
                if is_clean_shutdown && self.would_start_at_first_file() =>
            {
                Exactly(0)
            }
            CleanShutdownScanStart::MessageAtQueues => {
                AtMost(i64::from(settings.max_recovery_files()).saturating_sub(self.file_count))
            }
        }
    }

    fn missing_files_after_queue_end(&self) -> i64 {
        self.count_missing_files_from(self.broker.observations.queues_max)
    }

    /// Returns true if the scan after a clean shutdown would start at the first provided file even
    /// if older files existed. The simulation does not show this, because the broker starts at its
    /// oldest file without testing it.
    fn would_start_at_first_file(&self) -> bool {
        let StartupContext { scan, settings, .. } = self.broker;
        self.missing_files_after_queue_end() == 0
            && scan.files.first().is_some_and(|file| file.messages > 0)
            && !settings.message_index_safe
            && !settings.writes_twice()
    }

    /// Returns the number of missing older files that dispatch would read after the log is loaded,
    /// if they were present.
    fn missing_files_in_dispatch(&self) -> i64 {
        let StartupContext {
            observations: facts,
            settings,
            ..
        } = self.broker;
        let from = match settings.release.policy().reput_start {
            _ if self.broker.reput.resumed_at != Some(self.start) => None,
            ReputStart::FurthestQueue => Some(facts.queues_max),
            _ if settings.waits_for_role() => {
                let checkpoint = facts.checkpoint_before.as_ref();
                Some(checkpoint.map_or(0, |(_, read)| read.confirm_phy_offset))
            }
            _ => None,
        };
        from.map_or(0, |from| self.count_missing_files_from(from))
    }

    /// Counts the files from the one that contains `offset` up to, but not including, the first
    /// provided file.
    fn count_missing_files_from(&self, offset: i64) -> i64 {
        let number = |offset: i64| offset.max(0).checked_div(self.file_size).unwrap_or(0);
        number(self.start).saturating_sub(number(offset)).max(0)
    }

    /// Builds a finding that names the `files` missing files just before the first provided one.
    fn missing_files_finding(&self, id: &str, files: i64) -> Finding {
        let start = |back: i64| {
            self.start
                .saturating_sub(back.saturating_mul(self.file_size))
        };
        let (oldest, newest) = (layout::file_name(start(files)), layout::file_name(start(1)));
        let path = self.dir.join(&newest);
        let names = match files {
            1 => newest,
            2 => format!("{oldest}, {newest}"),
            _ => format!("{oldest} … {newest}"),
        };
        let facts = facts! {
            path = &path,
            dir = &self.dir,
            names = Fact::word(names),
            files = files,
            from = start(files),
            to = self.start,
        };
        Finding::new(id, Severity::Info, Some(Location::missing(&path)), facts)
    }

    /// Decides whether retention can explain the missing log files. Retention also deletes the
    /// queue and index files that point only into deleted log files, except the last file of each.
    /// Retention is therefore ruled out if the second file of a queue or of the index points before
    /// the start of the log.
    fn cause_of_missing_files(&self) -> MissingLogFilesCause {
        let map = &self.broker.diagram.before;
        let index = map.lanes.iter().filter(|lane| lane.kind == LaneKind::Index);
        let index = index.skip(1).map(|lane| lane.log_start);
        let lanes = map.files.chunk_by(|one, next| one.lane == next.lane);
        let queues = lanes.filter_map(|files| files.get(1).filter(|file| file.lane != LOG_LANE));
        let queues = queues.map(|file| first_log_offset(self.broker.store, &file.path));
        match index
            .chain(queues)
            .any(|begins| (1..self.start).contains(&begins))
        {
            true => MissingLogFilesCause::NotCleanedUp,
            false => MissingLogFilesCause::Unexplained,
        }
    }

    /// Reports each queue whose older files seem to be missing, because its first entry points
    /// later than the start of the log. The finding names the file just before the first provided
    /// one.
    fn older_queue_file_findings(&self) -> impl Iterator<Item = Finding> {
        let map = &self.broker.diagram.before;
        let size = i64::from(self.broker.settings.mapped_file_size_consume_queue);
        let lanes = map.files.chunk_by(|one, next| one.lane == next.lane);
        lanes.filter_map(move |files| {
            let first = files.first().filter(|file| file.start >= size)?;
            let lane = map.lanes.get(first.lane)?;
            if lane.kind != LaneKind::Queue || (0..=self.start).contains(&lane.log_start) {
                return None;
            }
            let name = layout::file_name(first.start.saturating_sub(size));
            let path = first.path.parent().join(&name);
            let place = Some(Location::missing(&path));
            Some(Finding::new(
                ids::PARTIAL_QUEUE,
                Severity::Info,
                place,
                facts! { path = &path },
            ))
        })
    }
}
