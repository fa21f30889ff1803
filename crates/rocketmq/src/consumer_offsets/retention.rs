//! Works out which unread messages retention deletes next, and how much time each group has left.
//! The retention rules are in [`crate::analysis::retention`].

use super::{UNKNOWN_TIME, resume};
use crate::analysis::retention::LogFileAges;
use crate::contents::running::RunningBroker;
use crate::format::{layout, topics};
use crate::ids;
use crate::options::Settings;
use std::collections::BTreeMap;
use std::ops::Range;
use storescope_bytes::decode::num::{pos_of, u64_of};
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::RecoveryOptions;
use storescope_model::contents::consumer_offsets::{
    ConsumerOffsets, GroupProgress, MessageSpan, RetentionDeadline,
};
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::retention::Downtime;
use storescope_model::{Fact, Location, Scope, Severity};

/// Works out when retention deletes the messages that consumer groups have not read yet.
pub struct UnreadMessageRetention<'r> {
    running: &'r RunningBroker<'r>,
    settings: &'r Settings,
    ages: LogFileAges<'r>,
    /// False if `fileReservedTime` is only the default, and the broker's own may differ.
    knows_retention_time: bool,
}

/// The log files that have expired at a given time.
struct ExpiredFiles {
    count: usize,
    /// The log offset at which the expired files end.
    end_offset: i64,
}

/// The messages in expired files that one group has not read.
struct UnreadMessages<'g> {
    group: &'g str,
    messages: u64,
    first_time: Option<i64>,
    last_time: Option<i64>,
    /// The messages of each queue in which the group was keeping up. It would have read them, had
    /// the broker not stopped.
    lost_to_outage: Vec<((&'g str, i32), u64)>,
}

impl UnreadMessages<'_> {
    fn was_keeping_up(&self) -> bool {
        self.lost_to_outage.iter().any(|(_, count)| *count > 0)
    }
}

/// Counts the messages that any group loses to the outage. The expired messages of a queue end at
/// the same offset for every group, so the largest count includes the others.
fn count_lost_to_outage(groups: &[UnreadMessages<'_>]) -> u64 {
    let mut by_queue = BTreeMap::new();
    for (queue, count) in groups.iter().flat_map(|group| &group.lost_to_outage) {
        let most = by_queue.entry(*queue).or_insert(0);
        *most = (*count).max(*most);
    }
    by_queue.into_values().fold(0, u64::saturating_add)
}

/// Counts the user messages at `log_offsets` that some group has not read. Nothing shows that a
/// queue without a committed offset was read at all.
pub(crate) fn count_unread(
    running: &RunningBroker<'_>,
    offsets: &ConsumerOffsets,
    log_offsets: &Range<i64>,
) -> Result<u64, ReadError> {
    let mut slowest = BTreeMap::new();
    for row in &offsets.groups {
        let next = row.next.offset.unwrap_or(0);
        let lowest = slowest
            .entry((row.topic.as_str(), row.queue_id))
            .or_insert(next);
        *lowest = next.min(*lowest);
    }
    let mut unread = 0u64;
    for queue in &offsets.topics {
        let (topic, id) = (queue.topic.as_str(), queue.queue_id);
        let from = queue
            .min_offset
            .max(slowest.get(&(topic, id)).copied().unwrap_or(0));
        // A light queue only lists messages of other queues.
        if topics::is_internal(topic) || topics::is_light_queue(topic) || from >= queue.max_offset {
            continue;
        }
        let first_at = |log_offset| {
            first_message_at(running, (topic, id), (from, queue.max_offset), log_offset)
        };
        let count = first_at(log_offsets.end)?.saturating_sub(first_at(log_offsets.start)?);
        unread = unread.saturating_add(pos_of(count));
    }
    Ok(unread)
}

/// Returns the first queue offset in `range` whose message is at or after `log_offset`.
fn first_message_at(
    running: &RunningBroker<'_>,
    (topic, id): (&str, i32),
    range: (i64, i64),
    log_offset: i64,
) -> Result<i64, ReadError> {
    running.first_offset_where(range, |number| {
        let unit = running.unit(topic, id, number)?;
        Ok(unit.is_some_and(|unit| unit.offset >= log_offset))
    })
}

impl<'r> UnreadMessageRetention<'r> {
    /// Creates the analysis for a running broker. File times come from the input store `original`.
    pub fn new(
        original: &'r Store,
        running: &'r RunningBroker<'r>,
        settings: &'r Settings,
        options: &RecoveryOptions,
    ) -> Self {
        Self {
            knows_retention_time: options.file_settings.is_some()
                || options.settings.contains_key("fileReservedTime"),
            running,
            settings,
            ages: LogFileAges::new(original, *running, settings),
        }
    }

    /// Returns how long the message at `log_offset` is retained after the time `at`.
    fn retention_left(
        &mut self,
        log_offset: i64,
        at: i64,
    ) -> Result<Option<RetentionDeadline>, ReadError> {
        let files = &self.running.memory.log.files;
        let file = files.partition_point(|file| file.from <= log_offset);
        let file = file.saturating_sub(1);
        let written = self.ages.last_write_time(file)?;
        Ok(written.map(|written| {
            let until = written.saturating_add(self.ages.retention_ms);
            RetentionDeadline {
                until,
                left: until.saturating_sub(at),
                files_before: u64_of(file),
            }
        }))
    }

    fn expired_files(&mut self, at: i64) -> Result<Option<ExpiredFiles>, ReadError> {
        let count = self.ages.count_expired(at)?;
        if count == 0 {
            return Ok(None);
        }
        let first_kept = self.running.memory.log.files.get(count);
        Ok(first_kept.map(|file| ExpiredFiles {
            count,
            end_offset: file.from,
        }))
    }

    /// Returns the messages of one queue that a group has not read and that are before `log_end`.
    fn unread_in_queue(
        &self,
        row: &GroupProgress,
        log_end: i64,
    ) -> Result<Option<MessageSpan>, ReadError> {
        let Some((from, to)) = row.next.offset.zip(row.broker_offset) else {
            return Ok(None);
        };
        let (running, topic, id) = (self.running, row.topic.as_str(), row.queue_id);
        let until = first_message_at(running, (topic, id), (from, to), log_end)?;
        resume::message_span(running, topic, id, from, until)
    }

    fn unread_by_group<'g>(
        &self,
        rows: &'g [GroupProgress],
        log_end: i64,
        downtime: Downtime,
    ) -> Result<Option<UnreadMessages<'g>>, ReadError> {
        let mut spans = Vec::new();
        let mut lost_to_outage = Vec::new();
        for row in rows {
            if let Some(span) = self.unread_in_queue(row, log_end)? {
                if !resume::is_below_minimum(row) && downtime.is_to_blame(span.first_time) {
                    lost_to_outage.push(((row.topic.as_str(), row.queue_id), span.messages));
                }
                spans.push(span);
            }
        }
        let messages = spans.iter().map(|span| span.messages);
        let unread = rows.first().map(|row| UnreadMessages {
            group: &row.group,
            lost_to_outage,
            messages: messages.fold(0, u64::saturating_add),
            first_time: spans.iter().filter_map(|span| span.first_time).min(),
            last_time: spans.iter().filter_map(|span| span.last_time).max(),
        });
        Ok(unread.filter(|unread| unread.messages > 0))
    }

    /// Reports unread messages that were deleted before they expired. Retention does that only when
    /// the disk is full, or if the broker has a shorter retention time than the one assumed.
    fn report_early_deletion(
        &self,
        offsets: &ConsumerOffsets,
        findings: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        let skips_deleted_messages = offsets.groups.iter().any(resume::is_below_minimum);
        if !skips_deleted_messages {
            return Ok(());
        }
        let Some(oldest_file) = self.running.memory.log.files.first() else {
            return Ok(());
        };
        // Estimate the last write to the newest deleted file from the first message of the oldest
        // remaining file.
        let write_time = self.running.first_store_time(oldest_file)?;
        let has_deleted_files = oldest_file.from > 0;
        if has_deleted_files
            && let Some(write_time) = write_time
            && let Some(startup_time) = offsets.at
            && write_time.saturating_add(self.ages.retention_ms) > startup_time
        {
            let facts = facts! { hours = self.settings.file_reserved_time, written = write_time };
            let location = Location::whole(&layout::commit_log_dir(), 0);
            findings.add_with_origin(
                ids::POSITIONS_DISK_WAS_FULL,
                Severity::Warning,
                location,
                facts,
                !self.knows_retention_time,
            );
        }
        Ok(())
    }

    /// Records in each group's progress row how long its next message is retained. Also reports the
    /// log files that have expired at startup.
    pub fn add_deadlines_and_findings(
        &mut self,
        offsets: &mut ConsumerOffsets,
        findings: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        for row in &mut offsets.groups {
            let Some(next_offset) = row.next.offset else {
                continue;
            };
            row.log_offset = self
                .running
                .log_offset(&row.topic, row.queue_id, next_offset)?;
            if let (Some(log_offset), Some(startup_time)) = (row.log_offset, offsets.at) {
                row.kept = self.retention_left(log_offset, startup_time)?;
            }
        }
        self.report_early_deletion(offsets, findings)?;
        if let Some(startup_time) = offsets.at {
            let times = offsets.topics.iter().filter_map(|queue| queue.last_update);
            let stopped = times
                .filter(|time| *time <= startup_time)
                .max()
                .unwrap_or(0);
            let downtime = Downtime {
                stopped,
                startup: startup_time,
            };
            self.report_expired_files(&offsets.groups, downtime, findings)?;
        }
        Ok(())
    }

    /// Reports the log files that have expired at startup. The finding is a warning if a group has
    /// not read all of their messages. The `rows` of each group must be adjacent.
    fn report_expired_files(
        &mut self,
        rows: &[GroupProgress],
        downtime: Downtime,
        findings: &mut FindingCollector,
    ) -> Result<(), ReadError> {
        let startup_time = downtime.startup;
        let Some(expired) = self.expired_files(startup_time)? else {
            return Ok(());
        };
        let oldest_file = 0;
        let suggested_hours = self
            .ages
            .hours_to_keep_another_week(oldest_file, startup_time)?;
        let mut facts = facts! {
            files = expired.count,
            hours = self.settings.file_reserved_time,
            when = self.settings.deletion_hours(),
            enough = Fact::word(suggested_hours.to_string()),
        };
        let mut unread = Vec::new();
        for group_rows in rows.chunk_by(|a, b| a.group == b.group) {
            unread.extend(self.unread_by_group(group_rows, expired.end_offset, downtime)?);
        }
        let location = Location::whole(&layout::commit_log_dir(), 0);
        let written = self.ages.last_write_time(oldest_file)?;
        let is_overdue =
            written.is_some_and(|time| downtime.is_overdue(time, self.ages.retention_ms));
        if is_overdue {
            let facts = facts! { path = &location.file };
            findings.add_with_origin(
                ids::RETENTION_OVERDUE,
                Severity::Info,
                location.clone(),
                facts,
                true,
            );
        }
        let Some(worst) = unread
            .iter()
            .max_by_key(|group| (group.was_keeping_up(), group.messages))
        else {
            findings.add_with_origin(
                ids::POSITIONS_OLD_GOES,
                Severity::Info,
                location,
                facts,
                true,
            );
            return Ok(());
        };
        facts.extend(facts! {
            groups = unread.len(),
            group = Fact::group(worst.group),
            messages = worst.messages,
            outage = count_lost_to_outage(&unread),
            end = expired.end_offset,
            first = worst.first_time.unwrap_or(UNKNOWN_TIME),
            last = worst.last_time.unwrap_or(UNKNOWN_TIME),
        });
        let is_avoidable = worst.was_keeping_up() || is_overdue && self.knows_retention_time;
        findings
            .about(Scope::group(worst.group))
            .affecting(worst.messages)
            .add_with_origin(
                ids::POSITIONS_UNREAD_GOES,
                Severity::Warning,
                location,
                facts,
                !is_avoidable,
            );
        Ok(())
    }
}
