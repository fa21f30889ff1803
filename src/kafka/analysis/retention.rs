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
use crate::broker::RecoveryResult;
use crate::decode::num::long_of;
use crate::facts;
use crate::kafka::format::checkpoint::{self, offset_entry};
use crate::kafka::format::layout::{self, DirSuffix};
use crate::kafka::ids;
use crate::kafka::options::Retention;
use crate::kafka::startup::StartupContext;
use crate::kafka::startup::batches::read_small_file;
use crate::kafka::startup::segment::LogSegment;
use crate::recovery::result::outcome::StageName;
use crate::recovery::retention::{DeletionReason, RetentionForecast, ScheduledDeletion};
use crate::recovery::{Fact, Finding, Hazard, Location, Severity};
use crate::store::{Store, StorePath};
use std::collections::BTreeSet;

/// A segment that retention deletes, with the reason.
struct ExpiredSegment<'s> {
    segment: &'s LogSegment,
    because: DeletionReason,
}

/// Totals of what retention deletes by age and size across all partitions.
#[derive(Default)]
struct RetentionDeletionTotals {
    partitions: usize,
    segments: usize,
    bytes: u64,
    /// The timestamp of the newest deleted record.
    until: i64,
    /// The first partition that loses all its segments because the entire broker was idle for
    /// longer than the partition's retention time.
    emptied: Option<StorePath>,
    first: Option<StorePath>,
}

/// Returns the files that retention deletes if it runs at time `at`, in Unix milliseconds.
pub(crate) fn predict_retention_deletions(
    original: &Store,
    started: &RecoveryResult,
    at: i64,
) -> RetentionForecast {
    let mut forecast = RetentionForecast::default();
    let mut stages = started.stages.iter();
    let ready = stages.find(|stage| stage.name == StageName::Load);
    let (Some(loaded), Some(ready)) = (started.memory.downcast_ref::<LoadedBroker>(), ready) else {
        return forecast;
    };
    let progress = &mut |_| {};
    let mut broker = loaded.context_for_reading(original, &ready.after, progress);
    let is_served = |partition: &&ServedPartition| {
        !partition.is_stray && !matches!(partition.name.mark, DirSuffix::Delete | DirSuffix::Stray)
    };
    let partitions = || loaded.partitions.iter().filter(is_served);
    let mut newest = None;
    for partition in partitions() {
        let last = partition.segments.values().next_back();
        newest = newest.max(last.and_then(|last| newest_record_timestamp(&mut broker, last)));
    }
    let was_idle = |ms: i64| ms >= 0 && newest.is_some_and(|newest| at.saturating_sub(newest) > ms);
    let mut sum = RetentionDeletionTotals::default();
    for partition in partitions() {
        let retention = loaded.settings.retention(&partition.name.topic);
        let old = expired_segments(&mut broker, partition, retention, at);
        let is_emptied = was_idle(retention.ms) && old.len() == partition.segments.len();
        sum.add_partition(&mut broker, partition, &old, is_emptied);
        for old in old {
            let because = old.because;
            let deletion = ScheduledDeletion {
                because,
                waits: false,
            };
            let base = old.segment.base_offset;
            let files = layout::SEGMENT_EXTENSIONS
                .map(|of| layout::segment_file_path(&partition.dir, base, of, ""));
            forecast.files.extend(files.map(|path| (path, deletion)));
        }
    }
    if let Some(first) = &sum.first {
        let place = sum.emptied.as_ref().unwrap_or(first);
        let facts = facts! {
            path = place,
            partitions = sum.partitions,
            segments = sum.segments,
            bytes = sum.bytes,
            until = sum.until,
        };
        let place = Some(Location::whole(place, 0));
        let finding = Finding::new(ids::K_RETENTION, Severity::Info, place, facts);
        forecast.add_finding(finding, sum.emptied.is_some());
    }
    forecast
}

/// Returns the lines for `server.properties` that keep segments which the forecast deletes. A limit
/// that no such line can lift gives none, because the line would only let the other topics fill the
/// disk.
pub(crate) fn settings_to_keep_segments(
    forecast: &RetentionForecast,
    loaded: &LoadedBroker,
) -> Vec<(String, String)> {
    let mut names = BTreeSet::new();
    for (path, deletion) in &forecast.files {
        let Some(name) = layout::parse_dir_name(path.parent().as_str(), &DirSuffix::ALL) else {
            continue;
        };
        let limits = loaded.settings.retention(&name.topic);
        match deletion.because {
            DeletionReason::Age if !limits.is_ms_overridden => {
                names.insert("log.retention.ms");
            }
            DeletionReason::Size => {}
            _ => continue,
        }
        // A segment that is kept despite its age can still exceed the size limit.
        if limits.bytes >= 0 && !limits.is_bytes_overridden {
            names.insert("log.retention.bytes");
        }
    }
    let settings = names.into_iter().rev();
    settings
        .map(|name| (name.to_owned(), "-1".to_owned()))
        .collect()
}

/// Reports partitions in which a segment has a timestamp in the future. Time-based retention stops
/// at that segment, so it deletes none of the later ones either.
pub(crate) fn blocked_retention_finding(
    original: &Store,
    started: &RecoveryResult,
    at: i64,
) -> Option<Finding> {
    const DAY: i64 = 86_400_000;
    let loaded = started.memory.downcast_ref::<LoadedBroker>()?;
    let ready = started
        .stages
        .iter()
        .find(|stage| stage.name == StageName::Load)?;
    let progress = &mut |_| {};
    let mut broker = loaded.context_for_reading(original, &ready.after, progress);
    let served = loaded
        .partitions
        .iter()
        .filter(|log| !log.is_stray && log.name.mark == DirSuffix::None);
    let mut blocked = served
        .filter(|log| log.segments.len() > 1)
        .filter_map(|log| {
            let retention = loaded.settings.retention(&log.name.topic);
            if !retention.deletes || retention.ms < 0 {
                return None;
            }
            let old = expired_segments(&mut broker, log, retention, at).len();
            let first_kept = log.segments.values().nth(old)?;
            let time = newest_record_timestamp(&mut broker, first_kept)?;
            let written = original
                .get(&first_kept.path())
                .and_then(|file| file.modified());
            let now = at.max(written.unwrap_or(at));
            (time.saturating_sub(now) > DAY).then(|| (first_kept.path(), time))
        });
    let (path, time) = blocked.next()?;
    let partitions = blocked.count().saturating_add(1);
    let facts =
        facts! { path = &path, timestamp = Fact::word(time.to_string()), partitions = partitions };
    let mut finding = Finding::new(
        ids::K_RETENTION_BLOCKED,
        Severity::Warning,
        Some(Location::whole(&path, 0)),
        facts,
    );
    finding.hazard = Some(Hazard::default());
    Some(finding)
}

impl RetentionDeletionTotals {
    fn add_partition(
        &mut self,
        broker: &mut StartupContext<'_>,
        partition: &ServedPartition,
        old: &[ExpiredSegment<'_>],
        is_emptied: bool,
    ) {
        // Segments before the log start offset are already invisible to consumers, so they are not
        // counted.
        let served = old
            .iter()
            .filter(|old| old.because != DeletionReason::Useless);
        let served: Vec<&LogSegment> = served.map(|old| old.segment).collect();
        let Some(last) = served.last() else {
            return;
        };
        self.partitions = self.partitions.saturating_add(1);
        self.segments = self.segments.saturating_add(served.len());
        self.bytes = served
            .iter()
            .fold(self.bytes, |sum, old| sum.saturating_add(old.size));
        let until = largest_timestamp(broker, last);
        self.until = self.until.max(until.unwrap_or(0));
        self.first.get_or_insert_with(|| partition.dir.clone());
        if is_emptied {
            self.emptied.get_or_insert_with(|| partition.dir.clone());
        }
    }
}

/// Returns the newest record timestamp in the user topics after startup. Producers set these
/// timestamps, so one of them can be wrong.
pub(crate) fn newest_user_record_time(original: &Store, started: &RecoveryResult) -> Option<i64> {
    let loaded = started.memory.downcast_ref::<LoadedBroker>()?;
    let progress = &mut |_| {};
    let mut broker = loaded.context_for_reading(original, &started.stages.first()?.after, progress);
    let partitions = loaded.partitions.iter();
    partitions
        .filter(|partition| !layout::INTERNAL_TOPICS.contains(&partition.name.topic.as_str()))
        .filter_map(|partition| {
            partition
                .segments
                .values()
                .rfind(|segment| segment.size > 0)
        })
        .filter_map(|segment| newest_record_timestamp(&mut broker, segment))
        .max()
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
    at: i64,
) -> Vec<ExpiredSegment<'s>> {
    let mut old = Vec::new();
    let mut size = partition
        .segments
        .values()
        .fold(0u64, |sum, segment| sum.saturating_add(segment.size));
    let mut segments = partition.segments.values().peekable();
    while let Some(segment) = segments.next() {
        let next = segments.peek().map(|next| next.base_offset);
        let is_past = |broker: &mut StartupContext<'_>| {
            retention.ms >= 0
                && largest_timestamp(broker, segment)
                    .is_some_and(|time| at.saturating_sub(time) > retention.ms)
        };
        // A segment is deleted by size only if the rest of the log is still at least
        // `retention.bytes` long.
        let is_over =
            retention.bytes >= 0 && long_of(size.saturating_sub(segment.size)) >= retention.bytes;
        let because = match next {
            None if segment.size == 0 => break,
            _ if retention.deletes && is_past(broker) => DeletionReason::Age,
            _ if retention.deletes && is_over => DeletionReason::Size,
            Some(next) if next <= partition.start => DeletionReason::Useless,
            _ => break,
        };
        size = size.saturating_sub(segment.size);
        old.push(ExpiredSegment { segment, because });
    }
    old
}

/// Returns the newest record timestamp or, without one, the file's modification time, if known
/// (`LogSegment#largestTimestamp`).
fn largest_timestamp(broker: &mut StartupContext<'_>, segment: &LogSegment) -> Option<i64> {
    newest_record_timestamp(broker, segment)
        .or_else(|| broker.store.get(&segment.path())?.modified())
}

/// Returns the timestamp of the segment's newest record, or `None` if its records have no
/// timestamps.
fn newest_record_timestamp(broker: &mut StartupContext<'_>, segment: &LogSegment) -> Option<i64> {
    if !broker.policy.has_time_index() {
        return None;
    }
    // Use a copy of the segment, because reading the timestamp opens its lazily loaded indexes and
    // so changes the segment.
    let newest = segment.clone().max_timestamp(broker);
    newest.ok().map(|(time, _)| time).filter(|time| *time >= 0)
}
