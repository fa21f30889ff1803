//! Predicts what retention deletes after startup. The broker first runs it after 30 seconds, and
//! then every five minutes.
//!
//! With `cleanup.policy=delete`, the oldest segments are deleted while their newest record is older
//! than `retention.ms` or the log exceeds `retention.bytes`. With any policy, segments before the
//! log start offset are deleted. If the active segment is deleted, an empty one replaces it. All
//! replicas are assumed to be in sync; data that they have not fetched is kept longer.
//!
//! Source: `LogManager#cleanupLogs`, `UnifiedLog#deleteOldSegments`, `LogSegment#largestTimestamp`.

use super::consumer::{LoadedBroker, ServedPartition};
use crate::format::checkpoint::{self, offset_entry};
use crate::format::layout::{self, DirSuffix};
use crate::history::modified_ms;
use crate::ids;
use crate::options::Retention;
use crate::startup::StartupContext;
use crate::startup::batches::read_small_file;
use crate::startup::segment::LogSegment;
use crate::topics;
use storescope_bytes::decode::calendar::DAY_MS;
use storescope_bytes::decode::num::long_of;
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryResult;
use storescope_model::facts;
use storescope_model::result::outcome::StageName;
use storescope_model::retention::{DeletionReason, Downtime, RetentionForecast, ScheduledDeletion};
use storescope_model::{Fact, Finding, Hazard, Location, Severity};

/// File systems and archives round the time of a file down by less than this.
const FILE_TIME_ERROR_MS: i64 = 5000;

/// A segment that retention deletes, with the reason.
struct ExpiredSegment<'s> {
    segment: &'s LogSegment,
    reason: DeletionReason,
}

impl ExpiredSegment<'_> {
    /// Returns a deletion for each file of the segment, which is in the folder `dir`.
    fn file_deletions(
        &self,
        dir: &StorePath,
    ) -> impl IntoIterator<Item = (StorePath, ScheduledDeletion)> {
        let deletion = ScheduledDeletion {
            because: self.reason,
            waits: false,
        };
        let base = self.segment.base_offset;
        layout::SEGMENT_EXTENSIONS.map(|extension| {
            (
                layout::segment_file_path(dir, base, extension, ""),
                deletion,
            )
        })
    }
}

/// Totals of what retention deletes by age and size across all partitions.
#[derive(Default)]
struct RetentionDeletionTotals {
    partitions: usize,
    segments: usize,
    bytes: u64,
    /// The timestamp of the newest deleted record, or 0 if none is known.
    newest_timestamp: i64,
    /// The first partition that loses all its records because the entire broker was idle for
    /// longer than the partition's retention time.
    first_emptied: Option<StorePath>,
    first_partition: Option<StorePath>,
    /// The partitions whose retention time is set by their topic or dynamically.
    with_own_retention: Vec<StorePath>,
}

/// Returns the files that retention deletes if it runs at `now_ms`, in Unix milliseconds, and a
/// finding that totals them. The forecast is empty if the broker has not loaded its logs.
pub(crate) fn predict_retention_deletions(
    original: &Store,
    recovery: &RecoveryResult,
    now_ms: i64,
) -> RetentionForecast {
    let mut forecast = RetentionForecast::default();
    let Some((loaded, disk)) = state_after_loading(recovery) else {
        return forecast;
    };
    let progress = &mut |_| {};
    let mut broker = loaded.context_for_reading(original, disk, progress);
    let partitions = loaded.partitions.iter().filter(|log| {
        !log.is_stray && !matches!(log.name.mark, DirSuffix::Delete | DirSuffix::Stray)
    });
    let idle_ms = (last_write_timestamp(&mut broker, partitions.clone(), i64::MAX))
        .max(loaded.last_metadata_ms)
        .map(|last_write| now_ms.saturating_sub(last_write));
    let mut totals = RetentionDeletionTotals::default();
    for partition in partitions {
        let retention = loaded.settings.retention(&partition.name.topic);
        let expired = expired_segments(&mut broker, partition, retention, now_ms);
        let is_emptied_by_idling =
            exceeds_retention_time(idle_ms, retention) && loses_all_records(partition, &expired);
        totals.add_partition(&mut broker, partition, &expired, is_emptied_by_idling);
        for segment in expired {
            forecast
                .files
                .extend(segment.file_deletions(&partition.dir));
        }
    }
    if let Some(mut finding) = totals.finding() {
        if let Some((key, value)) = longest_finite_retention(loaded) {
            finding
                .facts
                .extend(facts! { instead = Fact::word(format!("{key}={value}")) });
        }
        finding
            .facts
            .extend(match totals.with_own_retention.as_slice() {
                all @ [first, ..] => facts! { own = all.len(), own_path = first },
                // Only the metadata log has the topics' settings.
                [] if loaded.last_metadata_ms.is_some() => facts! {},
                [] => facts! { caveat = Fact::word("retention.topics-unknown") },
            });
        let empties_partition = totals.first_emptied.is_some();
        forecast.add_finding(finding, empties_partition);
    }
    forecast
}

/// Returns true if the broker is known to have been idle for longer than the retention time.
fn exceeds_retention_time(idle_ms: Option<i64>, retention: Retention) -> bool {
    idle_ms
        .zip(retention.max_age_ms())
        .is_some_and(|(idle_ms, max_age_ms)| idle_ms > max_age_ms)
}

/// Returns true if only empty segments follow `expired`, the oldest segments of `partition`.
fn loses_all_records(partition: &ServedPartition, expired: &[ExpiredSegment<'_>]) -> bool {
    let mut kept = partition.segments.values().skip(expired.len());
    kept.all(|segment| segment.size == 0)
}

/// Returns the newest record timestamp in the last non-empty segments of these partitions, up to
/// `limit_ms`. No record was written after its file last changed, whatever its producer claims.
fn last_write_timestamp<'p>(
    broker: &mut StartupContext<'_>,
    partitions: impl Iterator<Item = &'p ServedPartition>,
    limit_ms: i64,
) -> Option<i64> {
    partitions
        .filter_map(|log| log.segments.values().rfind(|segment| segment.size > 0))
        .filter_map(|segment| {
            let modified = modified_ms(broker.store, &segment.path());
            let time = newest_record_timestamp(broker, segment)?;
            let is_earlier = |modified: &i64| time.saturating_sub(*modified) > FILE_TIME_ERROR_MS;
            Some(modified.filter(is_earlier).unwrap_or(time))
        })
        .filter(|time| *time <= limit_ms)
        .max()
}

/// Returns how long the broker is down if it starts at `startup`. Producers set the timestamps, so
/// one in the future is ignored.
pub(crate) fn downtime(
    broker: &mut StartupContext<'_>,
    loaded: &LoadedBroker,
    startup: i64,
) -> Downtime {
    let in_logs = last_write_timestamp(broker, loaded.partitions.iter(), startup);
    let in_metadata = loaded.last_metadata_ms.filter(|time| *time <= startup);
    Downtime {
        stopped: in_logs.max(in_metadata).unwrap_or(0),
        startup,
    }
}

/// Returns the broker's memory and its files directly after loading.
fn state_after_loading(recovery: &RecoveryResult) -> Option<(&LoadedBroker, &Overlay)> {
    let loaded = recovery.memory.downcast_ref::<LoadedBroker>()?;
    let stage = recovery
        .stages
        .iter()
        .find(|stage| stage.name == StageName::Load)?;
    Some((loaded, &stage.after))
}

/// Returns the lines for `server.properties` that keep the segments which the forecast deletes. A
/// limit that a topic or dynamic config overrides is left out, because lifting it there would save
/// nothing and let the other topics fill the disk.
pub(crate) fn settings_to_keep_segments(
    forecast: &RetentionForecast,
    loaded: &LoadedBroker,
) -> Vec<(String, String)> {
    const UNLIMITED: &str = "-1";
    let mut lifts_time_limit = false;
    let mut lifts_size_limit = false;
    for (path, deletion) in &forecast.files {
        let Some(name) = layout::parse_dir_name(path.parent().as_str(), &DirSuffix::ALL) else {
            continue;
        };
        let limits = loaded.settings.retention(&name.topic);
        let can_lift_time_limit =
            deletion.because == DeletionReason::Age && !limits.is_ms_overridden;
        lifts_time_limit |= can_lift_time_limit;
        // A segment that is kept despite its age can still exceed the size limit.
        if can_lift_time_limit || deletion.because == DeletionReason::Size {
            lifts_size_limit |= limits.max_bytes().is_some() && !limits.is_bytes_overridden;
        }
    }
    let unlimited = |key: &str| (key.to_owned(), UNLIMITED.to_owned());
    let mut lines = Vec::new();
    if lifts_time_limit {
        lines.push(
            longest_finite_retention(loaded).unwrap_or_else(|| unlimited("log.retention.ms")),
        );
    }
    if lifts_size_limit {
        lines.push(unlimited("log.retention.bytes"));
    }
    lines
}

/// Returns the setting to advise for a version that has no unlimited retention time.
fn longest_finite_retention(loaded: &LoadedBroker) -> Option<(String, String)> {
    let setting = || ("log.retention.minutes".to_owned(), i32::MAX.to_string());
    (!loaded.policy.has_unlimited_retention).then(setting)
}

/// Reports partitions in which a segment has a timestamp in the future. Time-based retention stops
/// at that segment, so it deletes none of the later ones either.
pub(crate) fn blocked_retention_finding(
    original: &Store,
    recovery: &RecoveryResult,
    now_ms: i64,
) -> Option<Finding> {
    let (loaded, disk) = state_after_loading(recovery)?;
    let progress = &mut |_| {};
    let mut broker = loaded.context_for_reading(original, disk, progress);
    let mut blocking_segments = loaded
        .partitions
        .iter()
        .filter(|log| !log.is_stray && log.name.mark == DirSuffix::None)
        .filter_map(|log| segment_blocking_retention(&mut broker, log, now_ms));
    let (path, timestamp) = blocking_segments.next()?;
    let facts = facts! {
        path = &path,
        timestamp = Fact::word(timestamp.to_string()),
        partitions = blocking_segments.count().saturating_add(1),
    };
    let location = Some(Location::whole(&path, 0));
    let mut finding = Finding::new(ids::K_RETENTION_BLOCKED, Severity::Warning, location, facts);
    finding.hazard = Some(Hazard::default());
    Some(finding)
}

/// Returns the path and the newest timestamp of the first segment that retention keeps, if that
/// timestamp is more than a day in the future.
fn segment_blocking_retention(
    broker: &mut StartupContext<'_>,
    log: &ServedPartition,
    now_ms: i64,
) -> Option<(StorePath, i64)> {
    let retention = broker.settings.retention(&log.name.topic);
    if log.segments.len() <= 1 || !retention.deletes || retention.ms < 0 {
        return None;
    }
    let expired_count = expired_segments(broker, log, retention, now_ms).len();
    let first_kept = log.segments.values().nth(expired_count)?;
    let timestamp = newest_record_timestamp(broker, first_kept)?;
    let path = first_kept.path();
    let modified_ms = broker.store.get(&path).and_then(|file| file.modified());
    let present_ms = now_ms.max(modified_ms.unwrap_or(now_ms));
    (timestamp.saturating_sub(present_ms) > DAY_MS).then_some((path, timestamp))
}

impl RetentionDeletionTotals {
    /// Adds the expired segments of a partition. `is_emptied_by_idling` is true if it loses all its
    /// records because the broker was idle.
    fn add_partition(
        &mut self,
        broker: &mut StartupContext<'_>,
        partition: &ServedPartition,
        expired: &[ExpiredSegment<'_>],
        is_emptied_by_idling: bool,
    ) {
        // Segments before the log start offset are not counted, since consumers cannot read them.
        let counted: Vec<&LogSegment> = expired
            .iter()
            .filter(|expired| expired.reason != DeletionReason::Useless)
            .map(|expired| expired.segment)
            .collect();
        let Some(newest) = counted.last() else {
            return;
        };
        self.partitions = self.partitions.saturating_add(1);
        self.segments = self.segments.saturating_add(counted.len());
        for segment in &counted {
            self.bytes = self.bytes.saturating_add(segment.size);
        }
        if let Some(timestamp) = largest_timestamp(broker, newest) {
            self.newest_timestamp = self.newest_timestamp.max(timestamp);
        }
        self.first_partition
            .get_or_insert_with(|| partition.dir.clone());
        if (broker.settings.retention(&partition.name.topic)).is_ms_overridden {
            self.with_own_retention.push(partition.dir.clone());
        }
        if is_emptied_by_idling {
            self.first_emptied
                .get_or_insert_with(|| partition.dir.clone());
        }
    }

    /// Returns the finding that reports these totals, if anything is deleted.
    fn finding(&self) -> Option<Finding> {
        let dir = self
            .first_emptied
            .as_ref()
            .or(self.first_partition.as_ref())?;
        let facts = facts! {
            path = dir,
            partitions = self.partitions,
            segments = self.segments,
            bytes = self.bytes,
            until = self.newest_timestamp,
        };
        let location = Some(Location::whole(dir, 0));
        Some(Finding::new(
            ids::K_RETENTION,
            Severity::Info,
            location,
            facts,
        ))
    }
}

/// Returns the newest record timestamp in the user topics after startup. Producers set these
/// timestamps, so one of them can be wrong.
pub(crate) fn newest_user_record_time(original: &Store, started: &RecoveryResult) -> Option<i64> {
    let loaded = started.memory.downcast_ref::<LoadedBroker>()?;
    let progress = &mut |_| {};
    let mut broker = loaded.context_for_reading(original, &started.stages.first()?.after, progress);
    let user_partitions = loaded
        .partitions
        .iter()
        .filter(|partition| !topics::is_internal(&partition.name.topic));
    last_write_timestamp(&mut broker, user_partitions, i64::MAX)
}

/// Returns the topics in the log cleaner's checkpoint. With ZooKeeper, nothing else in the
/// directory shows that a topic is compacted.
pub(crate) fn compacted_topics(store: &Store) -> impl Iterator<Item = String> {
    let path = StorePath::new(layout::CLEANER_OFFSETS);
    let text = store
        .get(&path)
        .and_then(|file| read_small_file(&**file).ok());
    let cleaned = text.and_then(|text| checkpoint::entries(&text, offset_entry).ok());
    let cleaned = cleaned.into_iter().flatten();
    cleaned.map(|(topic, ..)| topic)
}

/// Returns the segments of a partition that retention deletes, oldest first.
fn expired_segments<'s>(
    broker: &mut StartupContext<'_>,
    partition: &'s ServedPartition,
    retention: Retention,
    now_ms: i64,
) -> Vec<ExpiredSegment<'s>> {
    let (max_age_ms, max_bytes) = if retention.deletes {
        (retention.max_age_ms(), retention.max_bytes())
    } else {
        (None, None)
    };
    let mut expired = Vec::new();
    let mut log_size = partition
        .segments
        .values()
        .fold(0u64, |sum, segment| sum.saturating_add(segment.size));
    let mut segments = partition.segments.values().peekable();
    while let Some(segment) = segments.next() {
        let next_base = segments.peek().map(|next| next.base_offset);
        // An empty active segment is never deleted.
        if next_base.is_none() && segment.size == 0 {
            break;
        }
        let is_too_old = max_age_ms.is_some_and(|max_age_ms| {
            largest_timestamp(broker, segment)
                .is_some_and(|time| now_ms.saturating_sub(time) > max_age_ms)
        });
        // A segment is deleted by size only if the rest of the log still reaches the limit.
        let remaining_size = log_size.saturating_sub(segment.size);
        let is_log_too_large =
            max_bytes.is_some_and(|max_bytes| long_of(remaining_size) >= max_bytes);
        let is_before_log_start = next_base.is_some_and(|base| base <= partition.start);
        // The log start comes first, because no higher limit would keep a segment before it.
        let reason = if is_before_log_start {
            DeletionReason::Useless
        } else if is_too_old {
            DeletionReason::Age
        } else if is_log_too_large {
            DeletionReason::Size
        } else {
            break;
        };
        log_size = remaining_size;
        expired.push(ExpiredSegment { segment, reason });
    }
    expired
}

/// Returns the newest record timestamp or, without one, the file's modification time, if known
/// (`LogSegment#largestTimestamp`).
fn largest_timestamp(broker: &mut StartupContext<'_>, segment: &LogSegment) -> Option<i64> {
    newest_record_timestamp(broker, segment)
        .or_else(|| broker.store.get(&segment.path())?.modified())
}

/// Returns the timestamp of the segment's newest record, or `None` if its records have no
/// timestamps or its time index cannot be loaded. The store records a failed read, so one
/// unreadable index does not prevent the forecast for the other segments.
pub(crate) fn newest_record_timestamp(
    broker: &mut StartupContext<'_>,
    segment: &LogSegment,
) -> Option<i64> {
    if !broker.policy.has_time_index() {
        return None;
    }
    // Use a copy of the segment, because reading the timestamp opens its lazily loaded indexes and
    // so changes the segment.
    let newest = segment.clone().max_timestamp(broker);
    newest.ok().map(|(time, _)| time).filter(|time| *time >= 0)
}
