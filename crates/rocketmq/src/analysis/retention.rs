//! Simulates retention on the running broker. The first check runs one minute after startup, and
//! later ones every ten seconds.
//!
//! | disk usage | the broker deletes |
//! |---|---|
//! | above `diskSpaceCleanForciblyRatio` | the oldest commit log file, whatever its age |
//! | above `diskSpaceWarningLevelRatio` | the same |
//! | above `diskMaxUsedSpaceRatio` | commit log files that were not modified for `fileReservedTime` |
//! | lower | those expired files, but only in the hours of `deleteWhen` |
//!
//! Releases before 5.0 delete unexpired files only if disk usage also exceeds
//! `diskMaxUsedSpaceRatio`, or in the hours of `deleteWhen`.
//!
//! The last file is never deleted. Queue and index files that point only to deleted messages are
//! deleted too.
//!
//! Source: `DefaultMessageStore$CleanCommitLogService`, `$CleanConsumeQueueService`,
//! `MappedFileQueue#deleteExpiredFileByTime`, `#deleteExpiredFileByOffset`,
//! `IndexService#deleteExpiredFile`.

use crate::contents::inspect::settings_of;
use crate::contents::running::RunningBroker;
use crate::format::consume_queue::UNIT;
use crate::format::index_file::read_header;
use crate::format::layout;
use crate::ids;
use crate::options::{Settings, is_hour_list};
use crate::release::Release;
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::{DiskUsage, ReadAt, ReadError, Store};
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::facts;
use storescope_model::retention::{DeletionReason, RetentionForecast, ScheduledDeletion};
use storescope_model::{Fact, Finding, Location, Scope, Severity};

const HOUR: i64 = 3_600_000;

/// Returns how long the broker keeps a log file after its last write.
pub(crate) fn retention_ms(settings: &Settings) -> i64 {
    i64::from(settings.file_reserved_time).saturating_mul(HOUR)
}

/// Returns the retention time, in hours, that keeps data of the time `written` for one more week.
pub(crate) fn hours_for_another_week(written: i64, now: i64) -> i64 {
    (now.saturating_sub(written) / HOUR).saturating_add(WEEK_HOURS)
}

/// The number of retention checks in the first hour after startup.
const CHECKS_IN_FIRST_HOUR: usize = 355;
/// The maximum number of files that one retention check deletes.
const MAX_FILES_PER_CHECK: usize = 10;

/// How far in the future a modification time must be to get a warning.
const FUTURE_TOLERANCE_MS: i64 = 24 * HOUR;
const WEEK_HOURS: i64 = 7 * 24;

/// Works out the ages of the commit log files. Files are identified by their position in the log.
pub(crate) struct LogFileAges<'r> {
    original: &'r Store,
    running: RunningBroker<'r>,
    /// The retention time in milliseconds.
    pub retention_ms: i64,
    /// Caches the last write time of each file, because many consumer groups read from the same
    /// files.
    written: BTreeMap<usize, Option<i64>>,
}

impl<'r> LogFileAges<'r> {
    /// Creates the lookup for a running broker. Modification times come from the input store
    /// `original`.
    pub fn new(original: &'r Store, running: RunningBroker<'r>, settings: &Settings) -> Self {
        Self {
            original,
            running,
            retention_ms: retention_ms(settings),
            written: BTreeMap::new(),
        }
    }

    /// Returns when a file was last written, or `None` for the last file. Like the broker, this
    /// uses the modification time. If that is unknown, it uses message timestamps.
    pub fn last_write_time(&mut self, file: usize) -> Result<Option<i64>, ReadError> {
        if let Some(cached) = self.written.get(&file) {
            return Ok(*cached);
        }
        let is_last = file.saturating_add(1) >= self.running.memory.log.files.len();
        let written = match self.modification_time(file) {
            _ if is_last => None,
            None => self.write_time_from_messages(file)?,
            by_host => by_host,
        };
        self.written.insert(file, written);
        Ok(written)
    }

    /// Returns the retention time, in hours, that keeps a file for one more week after `now`.
    pub fn hours_to_keep_another_week(&mut self, file: usize, now: i64) -> Result<i64, ReadError> {
        let write_time = self.last_write_time(file)?.unwrap_or(now);
        Ok(hours_for_another_week(write_time, now))
    }

    fn modification_time(&self, file: usize) -> Option<i64> {
        let file = self.running.memory.log.files.get(file)?;
        self.original
            .get(&self.running.disk.path(file.file))?
            .modified()
    }

    /// Estimates the last write time from the first message of the next file, which is the one that
    /// did not fit into this file.
    fn write_time_from_messages(&self, file: usize) -> Result<Option<i64>, ReadError> {
        let next = self.running.memory.log.files.get(file.saturating_add(1));
        let time = next
            .map(|next| self.running.first_store_time(next))
            .transpose()?;
        Ok(time.flatten())
    }

    fn is_expired(&self, written: Option<i64>, at: i64) -> bool {
        written.is_some_and(|written| written.saturating_add(self.retention_ms) <= at)
    }

    /// Returns how many files have expired at the time `at`. The first unexpired file protects all
    /// later ones.
    pub fn count_expired(&mut self, at: i64) -> Result<usize, ReadError> {
        let mut expired = 0;
        while self
            .last_write_time(expired)
            .map(|written| self.is_expired(written, at))?
        {
            expired = expired.saturating_add(1);
        }
        Ok(expired)
    }

    /// Counts the expired files by message timestamps instead of modification times. Copying a
    /// store can reset the modification times, so this is the better estimate for the broker's own
    /// host.
    fn count_expired_by_messages(&self, at: i64) -> usize {
        // An unreadable file does not count as expired.
        let is_old =
            |file: &usize| self.is_expired(self.write_time_from_messages(*file).ok().flatten(), at);
        let files = 0..self.running.memory.log.files.len();
        files.take_while(is_old).count()
    }
}

/// Simulates retention in the first hour after a startup at the time `at`.
pub(crate) fn forecast_retention_after_startup(
    original: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    release: &Release,
    at: i64,
) -> Result<RetentionForecast, ReadError> {
    let settings = Settings {
        release: release.known,
        ..settings_of(original, options)
    };
    // A broker that never becomes ready deletes nothing. DLedger has its own retention, which is
    // not simulated.
    match RunningBroker::new(recovery, release)
        .filter(|running| running.serves && !settings.dledger_commit_log)
        .filter(|_| is_hour_list(&settings.delete_when))
    {
        Some(running) => simulate_retention(original, recovery, running, &settings, at),
        None => Ok(RetentionForecast::default()),
    }
}

/// Returns the log offsets of the unexpired files that `forecast` deletes to free the disk.
pub(crate) fn offsets_deleted_for_space(
    forecast: &RetentionForecast,
    running: &RunningBroker<'_>,
) -> Option<Range<i64>> {
    let files = &running.memory.log.files;
    let mut deleted = files.iter().zip(files.iter().skip(1)).filter(|(file, _)| {
        let deletion = forecast.files.get(&running.disk.path(file.file));
        deletion.is_some_and(|deletion| deletion.because == DeletionReason::Disk)
    });
    let first = deleted.next()?;
    let (_, kept) = deleted.next_back().unwrap_or(first);
    Some(first.0.from..kept.from)
}

/// Lists the files that retention deletes, with findings. `original` is the input store, and
/// `running` the broker after its startup.
fn simulate_retention(
    original: &Store,
    recovery: &RecoveryResult,
    running: RunningBroker<'_>,
    settings: &Settings,
    startup_time: i64,
) -> Result<RetentionForecast, ReadError> {
    let mut simulation = RetentionSimulation {
        running,
        settings,
        startup_time,
        ages: LogFileAges::new(original, running, settings),
        forecast: RetentionForecast::default(),
    };
    let counts = simulation.count_deletions(original.disk())?;
    simulation.schedule_log_deletions(counts);
    simulation.schedule_queue_deletions(counts)?;
    simulation.schedule_index_deletions(counts)?;

    let newest_store_time = recovery.outcome.map.clock.last().map(|(_, time)| *time);
    let is_log_expired = simulation.ages.is_expired(newest_store_time, startup_time);
    simulation.report_deletions(counts, original.disk(), is_log_expired)?;
    simulation.report_future_modification_time(counts.expired)?;
    simulation.report_reset_modification_times(counts.total)?;
    Ok(simulation.forecast)
}

/// Numbers of log files, each counted from the oldest file.
#[derive(Clone, Copy)]
struct DeletionCounts {
    expired: usize,
    /// The files that are deleted right after startup.
    immediate: usize,
    /// All deleted files, including those that wait for `deleteWhen`.
    total: usize,
}

/// The state of one retention simulation.
struct RetentionSimulation<'r> {
    running: RunningBroker<'r>,
    settings: &'r Settings,
    startup_time: i64,
    ages: LogFileAges<'r>,
    forecast: RetentionForecast,
}

impl RetentionSimulation<'_> {
    fn count_deletions(&mut self, disk: Option<DiskUsage>) -> Result<DeletionCounts, ReadError> {
        let expired = self.ages.count_expired(self.startup_time)?;
        let (max_used, forcibly) = self.settings.disk_usage_thresholds();
        let deleted_above = |threshold| {
            disk.map_or(0, |disk| {
                self.files_deleted_for_space(disk, threshold, expired)
            })
        };
        let immediate = deleted_above(max_used);
        let at_delete_hour = expired.max(deleted_above(forcibly));
        Ok(DeletionCounts {
            expired,
            immediate,
            total: at_delete_hour.max(immediate),
        })
    }

    /// Adds a finding for each reason for which log files are deleted. `is_log_expired` is true if
    /// even the newest message has expired.
    fn report_deletions(
        &mut self,
        counts: DeletionCounts,
        disk: Option<DiskUsage>,
        is_log_expired: bool,
    ) -> Result<(), ReadError> {
        let DeletionCounts {
            expired,
            immediate,
            total,
        } = counts;
        if let Some(disk) = disk {
            // High disk usage makes the broker delete files right after startup.
            if immediate > 0 {
                let finding =
                    self.log_deletion_finding(ids::CLEAN_UP_DISK, 0..immediate, Some(disk))?;
                let deletes_unexpired = immediate > expired;
                let is_unexpected = is_log_expired || deletes_unexpired;
                self.forecast.add_finding(finding, is_unexpected);
            }
            // It can also force the deletion of unexpired files in the hours of `deleteWhen`.
            if total > expired.max(immediate) {
                let finding =
                    self.log_deletion_finding(ids::CLEAN_UP_FORCED, immediate..total, Some(disk))?;
                let is_unexpected = true;
                self.forecast.add_finding(finding, is_unexpected);
            }
        }
        // The remaining expired files wait for `deleteWhen`.
        if expired > immediate {
            let finding = self.log_deletion_finding(ids::CLEAN_UP_OLD, immediate..expired, None)?;
            self.forecast.add_finding(finding, is_log_expired);
        }
        Ok(())
    }

    /// Warns if the first unexpired log file has a modification time in the future, which blocks
    /// retention.
    fn report_future_modification_time(&mut self, first_unexpired: usize) -> Result<(), ReadError> {
        let files = &self.running.memory.log.files;
        let write_time = self.ages.last_write_time(first_unexpired)?;
        // If the last log file is just as new, the requested startup time is simply in the past, so
        // compare with that file's time instead.
        let last_file_time = self.ages.modification_time(files.len().saturating_sub(1));
        let now = self
            .startup_time
            .max(last_file_time.unwrap_or(self.startup_time));
        if let Some(file) = files.get(first_unexpired)
            && let Some(time) = write_time
            && time.saturating_sub(now) > FUTURE_TOLERANCE_MS
        {
            let path = self.running.disk.path(file.file);
            let facts = facts! { path = &path, time = time };
            let location = Some(Location::whole(&path, 0));
            let finding = Finding::new(ids::RETENTION_BLOCKED, Severity::Warning, location, facts)
                .about(Scope::file(&path));
            self.forecast.add_finding(finding, false);
        }
        Ok(())
    }

    /// Reports that more than `deleted` files have expired by their message timestamps. Copying the
    /// store has then probably reset the modification times.
    fn report_reset_modification_times(&mut self, deleted: usize) -> Result<(), ReadError> {
        let expired = self.ages.count_expired_by_messages(self.startup_time);
        if expired > deleted {
            let finding = self.log_deletion_finding(ids::CLEAN_UP_COPIED, 0..expired, None)?;
            self.forecast.add_finding(finding, false);
        }
        Ok(())
    }

    fn size_of_files(&self, from: usize, to: usize) -> u64 {
        let files = self.running.memory.log.files.get(from..to);
        let sizes = files.unwrap_or_default().iter();
        sizes.fold(0, |sum, file| {
            sum.saturating_add(self.running.disk.size(file.file))
        })
    }

    /// Returns how many log files are deleted until disk usage falls to `threshold` percent.
    /// `expired` is the number of expired files.
    fn files_deleted_for_space(
        &self,
        mut disk: DiskUsage,
        threshold: u64,
        expired: usize,
    ) -> usize {
        let all = self.running.memory.log.files.len().saturating_sub(1);
        let (_, forcibly) = self.settings.disk_usage_thresholds();
        let mut deleted = 0usize;
        for _ in 0..CHECKS_IN_FIRST_HOUR {
            let until = match disk.percent() {
                full if full <= threshold => break,
                full if full > forcibly => all,
                _ => expired,
            };
            let to = until.min(deleted.saturating_add(MAX_FILES_PER_CHECK));
            if to <= deleted {
                break;
            }
            disk = disk.without(self.size_of_files(deleted, to));
            deleted = to;
        }
        deleted
    }

    fn schedule_log_deletions(&mut self, counts: DeletionCounts) {
        let files = self.running.memory.log.files.iter().enumerate();
        for (number, file) in files.take(counts.total) {
            let because = match number < counts.expired {
                true => DeletionReason::Age,
                false => DeletionReason::Disk,
            };
            let waits = number >= counts.immediate;
            let path = self.running.disk.path(file.file);
            self.forecast
                .files
                .insert(path, ScheduledDeletion { because, waits });
        }
    }

    /// Returns the offset at which the log begins once its first `deleted` files are gone.
    fn log_start_after(&self, deleted: usize) -> i64 {
        let first = self.running.memory.log.files.get(deleted);
        first.map_or(0, |file| file.from)
    }

    /// Decides whether a queue or index file is deleted, given the log offset that its last entry
    /// points to.
    fn obsolete_file_deletion(
        &self,
        last_log_offset: i64,
        counts: DeletionCounts,
    ) -> Option<ScheduledDeletion> {
        (last_log_offset < self.log_start_after(counts.total)).then(|| ScheduledDeletion {
            because: DeletionReason::Useless,
            waits: last_log_offset >= self.log_start_after(counts.immediate),
        })
    }

    /// Forecasts the deletion of queue files whose last entry points to a deleted log file. A
    /// queue's last file is always kept.
    fn schedule_queue_deletions(&mut self, counts: DeletionCounts) -> Result<(), ReadError> {
        for queue in self.running.memory.queues.iter() {
            let last_entry_position = queue.files.file_size.saturating_sub(UNIT);
            let Some((_, older_files)) = queue.files.files.split_last() else {
                continue;
            };
            for file in older_files
                .iter()
                .take_while(|file| file.wrote > last_entry_position)
            {
                // An entry begins with its log offset.
                let mut bytes = [0; size_of::<i64>()];
                let reader = self.running.disk.reader(file.file);
                reader.read_exact_at(pos_of(last_entry_position.into()), &mut bytes)?;
                let last_log_offset = i64::from_be_bytes(bytes);
                let Some(deletion) = self.obsolete_file_deletion(last_log_offset, counts) else {
                    break;
                };
                let path = self.running.disk.path(file.file);
                self.forecast.files.insert(path, deletion);
            }
        }
        Ok(())
    }

    fn schedule_index_deletions(&mut self, counts: DeletionCounts) -> Result<(), ReadError> {
        let (disk, dir) = (self.running.disk, layout::index_dir());
        let names = disk.names_in(&dir);
        let Some((_, names)) = names.split_last() else {
            return Ok(());
        };
        for name in names {
            let path = dir.join(name);
            let Some(file) = disk.find(&path) else {
                continue;
            };
            let header = read_header(&path, disk.reader(file))?.unwrap_or_default();
            let Some(deletion) = self.obsolete_file_deletion(header.end_phy_offset, counts) else {
                break;
            };
            self.forecast.files.insert(path, deletion);
        }
        Ok(())
    }

    /// Builds a finding about the deletion of the commit log files with the indices `files`. `disk`
    /// is given if its usage is the cause.
    fn log_deletion_finding(
        &mut self,
        id: &str,
        files: Range<usize>,
        disk: Option<DiskUsage>,
    ) -> Result<Finding, ReadError> {
        let last_file = files.end.saturating_sub(1);
        // The finding is still useful without the time, so a read error is ignored.
        let message_time = self.ages.write_time_from_messages(last_file).ok().flatten();
        // That time comes from the next file, which may have no message yet.
        let newest_write_time = message_time.or_else(|| self.ages.modification_time(last_file));
        let suggested_hours = self
            .ages
            .hours_to_keep_another_week(files.start, self.startup_time)?;
        let (max_used_percent, _) = self.settings.disk_usage_thresholds();
        let facts = facts! {
            files = files.len(),
            bytes = self.size_of_files(files.start, files.end),
            until = newest_write_time.unwrap_or(0),
            hours = self.settings.file_reserved_time,
            when = self.settings.deletion_hours(),
            most = max_used_percent,
            full = disk.map_or(0, |disk| disk.percent()),
            enough = Fact::word(suggested_hours.to_string()),
        };
        let location = Location::whole(&layout::commit_log_dir(), 0);
        Ok(Finding::new(id, Severity::Info, Some(location), facts))
    }
}
