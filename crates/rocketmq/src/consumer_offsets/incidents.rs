//! Diagnoses consumer incidents from committed offsets that do not fit their queues. Each finding
//! gives the evidence and the recommended action.
//!
//! Harm that startup causes is found by [`crate::analysis::hazards`], and damage by
//! [`crate::check`].

use super::admin_commands::{TopicOptions, group_options};
use super::resume::{is_below_minimum, is_reset_to_zero, message_span};
use super::routes::{Routes, is_built_in_topic, missing_group_findings};
use super::tables::ConfigTables;
use super::{BrokerConfig, UNKNOWN_TIME, delayed};
use crate::analysis::losses::contradictions::phantom_queues;
use crate::contents::running::RunningBroker;
use crate::format::auxiliary::AuxiliaryStore;
use crate::format::{fastjson, layout, topics};
use crate::history::{History, may_have_joined_late};
use crate::ids;
use crate::open::parts::{is_config_lost, is_queue_unknown, lacks_queue};
use crate::options::DOUBLE_WRITE;
use crate::startup::metadata::config::{self, LoadedConfig};
use crate::startup::metadata::config_in_rocksdb::has_metadata_database;
use crate::startup::metadata::offset_table::{CommittedOffsets, parse_committed_offsets};
use std::collections::BTreeSet;
use storescope_bytes::decode::num::{long_len, pos_of};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::contents::consumer_offsets::{
    ConsumerOffsets, GroupProgress, MessageSpan, QueueEnds,
};
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::replay::reserved_names::is_built_in_group;
use storescope_model::{Fact, Finding, Location, Outcome, Scope, Severity};

const MINUTE_MS: i64 = 60_000;
/// A broker first saves the committed offsets this long after its startup.
const FIRST_FLUSH_MS: i64 = 10_000;
/// The longest dispatch lag that a crash can explain. A crash loses at most the last minute of
/// writes to the queue files (`flushConsumeQueueThoroughInterval`).
const MAX_CRASH_LAG_MS: i64 = MINUTE_MS;
/// If every consumer lags by more than this, the committed offsets are reported as out of date.
const MAX_NORMAL_LAG_MS: i64 = 10 * MINUTE_MS;

/// Diagnoses consumer problems from the committed offsets, the queues and the files in `config/`,
/// and adds them to `offsets.findings`. Messages that are redelivered because the broker uses the
/// backup of the offsets file are also recorded in `offsets.groups`. Returns the
/// [items](Finding::into_item) of the findings.
pub fn add_findings(
    offsets: &mut ConsumerOffsets,
    original: &Store,
    outcome: &Outcome,
    running: &RunningBroker<'_>,
    config: &BrokerConfig<'_>,
) -> Result<Vec<Finding>, ReadError> {
    let mut items = Vec::new();
    let mut findings =
        committed_offset_findings(original, outcome, config, running, offsets, &mut items)?;
    add_unparsable_config_findings(&config.files, &mut findings);
    let damaged_logs = config.files.iter().flat_map(|file| &file.damaged_log);
    let damaged_logs: BTreeSet<_> = damaged_logs.collect();
    findings.extend(damaged_logs.into_iter().map(damaged_log_finding));
    let (of_others, of_first): (Vec<_>, Vec<_>) =
        (missing_group_findings(config).into_iter()).partition(Finding::is_item);
    findings.extend(of_first);
    items.extend(of_others);
    let mut live_queues = offsets.topics.clone();
    live_queues.retain(|queue| !is_retired(&config.history, queue));
    findings.extend(late_dispatch_findings(
        original,
        outcome,
        running,
        &live_queues,
        &config.tables,
    )?);
    findings.extend(unqueued_findings(outcome));
    let delay_offset_file =
        config::load_one(original, config.release.known, layout::DELAY_OFFSETS)?;
    let last_write = super::last_store_time(&offsets.topics);
    findings.extend(delayed::delayed_redelivery_finding(
        original,
        running,
        &delay_offset_file,
        last_write,
    )?);
    offsets.findings.extend(findings);
    Ok(items)
}

/// Adds a finding for each damaged file in `config/`. The offsets file is left out if `findings`
/// already report, in more detail, that the broker uses its backup.
fn add_unparsable_config_findings(files: &[LoadedConfig], findings: &mut Vec<Finding>) {
    let backup_ids = [ids::POSITIONS_BACKUP, ids::POSITIONS_BACKUP_UNCOUNTED];
    let has_backup_finding = findings
        .iter()
        .any(|finding| backup_ids.contains(&finding.id.as_str()));
    let offsets_path = layout::config_dir().join(layout::CONSUMER_OFFSETS);
    let is_superseded = |finding: &Finding| {
        let location = finding.place.as_ref();
        has_backup_finding && location.is_some_and(|location| location.file == offsets_path)
    };
    findings.extend(
        config::unparsable_config_findings(files).filter(|finding| !is_superseded(finding)),
    );
}

/// Compares the committed offsets with the topics, the groups and the queues. If the broker uses
/// the backup of the offsets file, the redelivered messages are recorded in `offsets.groups`.
fn committed_offset_findings(
    original: &Store,
    outcome: &Outcome,
    config: &BrokerConfig<'_>,
    running: &RunningBroker<'_>,
    offsets: &mut ConsumerOffsets,
    items: &mut Vec<Finding>,
) -> Result<Vec<Finding>, ReadError> {
    let BrokerConfig {
        files,
        tables,
        history,
        ..
    } = config;
    let Some(file) = files
        .iter()
        .find(|file| file.name == layout::CONSUMER_OFFSETS)
    else {
        return Ok(Vec::new());
    };
    let location = match &file.taken {
        Some(path) => Location::whole(path, original.get(path).map_or(0, |file| file.size())),
        None => Location::missing(&layout::config_dir().join(file.name)),
    };
    let mut findings = FindingCollector::default();
    report_offsets_backup_used(original, running, file, offsets, &mut findings)?;
    let is_current = is_offsets_file_current(original, file, tables, &offsets.topics)?;
    // With light message queues, the broker keeps all committed offsets in another file.
    if layout::has_config(original) && !has_config_file(original, layout::LMQ_CONSUMER_OFFSETS) {
        let id = match has_crashed_before_first_flush(original, running, &offsets.topics)? {
            true => ids::POSITIONS_NEVER_FLUSHED,
            false => ids::POSITIONS_NONE,
        };
        // Broadcasting consumers keep their own offsets, and are never sent a retry.
        let has_retries = offsets
            .topics
            .iter()
            .any(|queue| topics::is_retry_or_dead_letter(&queue.topic) && queue.max_offset > 0);
        report_missing_offsets(
            id,
            tables,
            &location,
            is_current && !has_retries,
            &mut findings,
        );
    }
    if shows_topic_table(original) || is_config_lost(original, config.options) {
        let (retired, live): (Vec<_>, Vec<_>) = real_queues(original, &offsets.topics)?
            .into_iter()
            .partition(|queue| is_retired(history, queue));
        for (queues, is_history) in [(live, false), (retired, true)] {
            let routes = Routes {
                store: original,
                running,
                config,
                queues: &queues,
            };
            let own = routes.report_missing_topics(is_history, &mut findings)?;
            items.extend(own.into_iter().filter(|_| !is_history));
            let own = report_hidden_queues(tables, files, &queues, is_history, &mut findings);
            items.extend(own.into_iter().filter(|_| !is_history));
        }
    }
    report_unflushed_offsets(original, tables, &location, &mut findings);
    report_stale_offsets(offsets, &location, is_current, &mut findings);
    let is_unseen =
        |row: &GroupProgress| row.broker_offset == Some(0) && row.consumer_offset > Some(0);
    let is_of_retired_queue = |row: &GroupProgress| {
        let queue = queue_of_row(&offsets.topics, row);
        history.is_retired(
            &row.topic,
            row.queue_id,
            queue.and_then(|queue| queue.last_update),
        )
    };
    let has_joined_late = offsets
        .groups
        .iter()
        .any(|row| is_unseen(row) && !is_of_retired_queue(row))
        && may_have_joined_late(original, config.options)?;
    if has_joined_late {
        findings.add_with_origin(
            ids::JOINED_LATE,
            Severity::Info,
            location.clone(),
            facts! {},
            true,
        );
    }
    // Such a queue begins where the recovery began, whatever retention has left.
    let skips_front = outcome.findings.iter().any(|it| it.id == ids::HAZARD_FRONT);
    let is_partly_rebuilt = |row: &GroupProgress| {
        skips_front && lacks_queue(original, &format!("{}/{}", row.topic, row.queue_id))
    };
    // The rows of a group are adjacent, because the offset table is sorted by group.
    for group_rows in offsets.groups.chunk_by(|a, b| a.group == b.group) {
        let of_whole_queues = group_rows.iter().filter(|row| !is_partly_rebuilt(row));
        report_offsets_below_minimum(running, of_whole_queues, &location, &mut findings)?;
        let (stale, live): (Vec<_>, Vec<_>) = group_rows
            .iter()
            .partition(|row| is_of_retired_queue(row) || has_joined_late && is_unseen(row));
        for (rows, is_history) in [(live, false), (stale, true)] {
            let own = report_offsets_above_maximum(
                original,
                config,
                rows,
                &location,
                is_history,
                &mut findings,
            );
            items.extend(own.into_iter().filter(|_| !is_history));
        }
    }
    Ok(findings.finish())
}

fn is_retired(history: &History, queue: &QueueEnds) -> bool {
    history.is_retired(&queue.topic, queue.queue_id, queue.last_update)
}

/// Returns true if the broker was still saving this offsets file when it stopped. It rewrites the
/// file every few seconds, so the offsets of idle groups equal those in its backup.
fn is_offsets_file_current(
    original: &Store,
    file: &LoadedConfig,
    tables: &ConfigTables,
    queues: &[QueueEnds],
) -> Result<bool, ReadError> {
    let path = layout::config_dir().join(file.name);
    let modified = original.get(&path).and_then(|file| file.modified());
    let is_old = modified.is_some_and(|time| {
        super::last_store_time(queues).saturating_sub(time) > MAX_NORMAL_LAG_MS
    });
    if is_old || file.taken.as_ref() != Some(&path) {
        return Ok(false);
    }
    let Some(backup) = config::read_text(original, &StorePath::new(&format!("{path}.bak")))? else {
        return Ok(false);
    };
    let backup = parse_committed_offsets(&fastjson::salvage(&backup));
    Ok(backup
        .iter()
        .all(|(key, offsets)| tables.positions.get(key) >= Some(offsets)))
}

/// Returns false if the topics may only have been left out of the input. A selection of files has
/// no `lock` beside a `config/` that has no JSON file or includes the consumers' filters.
fn shows_topic_table(original: &Store) -> bool {
    let mut entries = original.list(&layout::config_dir()).into_iter().flatten();
    let has_json = entries.any(|entry| entry.name.contains(".json"));
    let is_entire_copy = original.is_dir(&layout::config_dir())
        && (!has_json || has_config_file(original, layout::FILTERS))
        && original.get(&layout::lock_file()).is_some();
    is_entire_copy
        || has_config_file(original, layout::TOPICS)
        || has_config_file(original, layout::GROUPS)
        || has_metadata_database(original)
}

/// Returns true if a new broker crashed before it first saved its offsets, so that no copy of them
/// can exist. It saves its filters at the same time.
fn has_crashed_before_first_flush(
    original: &Store,
    running: &RunningBroker<'_>,
    queues: &[QueueEnds],
) -> Result<bool, ReadError> {
    let is_unflushed = original.get(&layout::abort_file()).is_some()
        && !has_config_file(original, layout::CONSUMER_OFFSETS)
        && !has_config_file(original, layout::FILTERS);
    let Some(file) = running
        .memory
        .log
        .file_containing(0)
        .filter(|_| is_unflushed)
    else {
        return Ok(false);
    };
    let last = super::last_store_time(queues);
    let first = running.first_store_time(file)?;
    Ok(first.is_some_and(|first| last.saturating_sub(first) < FIRST_FLUSH_MS))
}

/// Notes that a crash has lost any offsets that were committed after the file was last flushed.
fn report_unflushed_offsets(
    original: &Store,
    tables: &ConfigTables,
    location: &Location,
    findings: &mut FindingCollector,
) {
    let has_crashed = original.get(&layout::abort_file()).is_some();
    if has_crashed && !tables.positions.is_empty() {
        let facts = facts! { path = &location.file };
        findings.add(
            ids::POSITIONS_FLUSHED,
            Severity::Info,
            location.clone(),
            facts,
        );
    }
}

fn damaged_log_finding(path: &StorePath) -> Finding {
    let location = Some(Location::whole(path, 0));
    let facts = facts! { path = path, folder = &path.parent() };
    Finding::new(ids::CONFIG_LOG_DAMAGED, Severity::Warning, location, facts)
        .about(Scope::file(&path.parent()))
}

fn has_config_file(original: &Store, name: &str) -> bool {
    let backup = format!("{name}.bak");
    let mut names = [name, &backup].into_iter();
    names.any(|name| original.get(&layout::config_dir().join(name)).is_some())
}

/// Reports that the broker falls back to an older backup of a corrupt offsets file. The readable
/// part of the corrupt file shows which messages will be redelivered, and they are recorded in
/// `offsets.groups`.
fn report_offsets_backup_used(
    original: &Store,
    running: &RunningBroker<'_>,
    file: &LoadedConfig,
    offsets: &mut ConsumerOffsets,
    findings: &mut FindingCollector,
) -> Result<(), ReadError> {
    let path = layout::config_dir().join(file.name);
    let uses_backup = file
        .taken
        .as_ref()
        .is_some_and(|loaded_path| *loaded_path != path);
    if !uses_backup {
        return Ok(());
    }
    let (Some(corrupt_file), Some(text)) =
        (original.get(&path), config::read_text(original, &path)?)
    else {
        // Only the backup exists, so there are no newer offsets to compare it with.
        return Ok(());
    };
    let salvaged = parse_committed_offsets(&fastjson::salvage(&text));
    let messages = record_redeliveries(running, &salvaged, &mut offsets.groups)?;
    let id = match messages {
        0 => ids::POSITIONS_BACKUP_UNCOUNTED,
        _ => ids::POSITIONS_BACKUP,
    };
    let location = Location::whole(&path, corrupt_file.size());
    let facts = facts! { path = &path, messages = messages };
    findings
        .affecting(messages)
        .add(id, Severity::Warning, location, facts);
    Ok(())
}

/// Records in each row the messages between its offset from the backup and its newer `salvaged`
/// offset, which the group receives again. Returns their total.
fn record_redeliveries(
    running: &RunningBroker<'_>,
    salvaged: &CommittedOffsets,
    rows: &mut [GroupProgress],
) -> Result<u64, ReadError> {
    let mut messages = 0u64;
    for row in rows {
        let Some(backup_offset) = row.consumer_offset else {
            continue;
        };
        let Some(salvaged_offset) = committed_offset(salvaged, row) else {
            continue;
        };
        let end = salvaged_offset.min(row.broker_offset.unwrap_or(salvaged_offset));
        if let Some(span) = message_span(running, &row.topic, row.queue_id, backup_offset, end)? {
            messages = messages.saturating_add(span.messages);
            row.next.again = Some(span);
        }
    }
    Ok(messages)
}

fn committed_offset(stored: &CommittedOffsets, row: &GroupProgress) -> Option<i64> {
    let queues = stored.get(&(row.group.clone(), row.topic.clone()))?;
    queues.get(&row.queue_id).copied()
}

fn report_missing_offsets(
    id: &'static str,
    tables: &ConfigTables,
    place: &Location,
    is_history: bool,
    findings: &mut FindingCollector,
) {
    let mut groups = tables
        .groups
        .iter()
        .filter(|group| !is_built_in_group(group));
    let count = groups.clone().count();
    if let (true, Some(first)) = (tables.positions.is_empty(), groups.next()) {
        let facts =
            facts! { groups = count, group = Fact::group(first.as_str()), path = &place.file };
        findings.add_with_origin(id, Severity::Warning, place.clone(), facts, is_history);
    }
}

/// Leaves out the queues that only a damaged record names, so that no step adds them to a topic.
fn real_queues(store: &Store, queues: &[QueueEnds]) -> Result<Vec<QueueEnds>, ReadError> {
    let mut queues = queues.to_vec();
    let is_new = |it: &QueueEnds| lacks_queue(store, &format!("{}/{}", it.topic, it.queue_id));
    if queues.iter().any(|it| it.max_offset > 0 && is_new(it)) {
        for phantom in phantom_queues(store)? {
            queues.retain(|it| (&it.topic, it.queue_id) != (&phantom.topic, phantom.id));
        }
    }
    Ok(queues)
}

/// Reports unconsumed messages in queues that consumers do not read, because the topic's
/// `readQueueNums` is too low. Returns an item for each topic.
fn report_hidden_queues(
    tables: &ConfigTables,
    config_files: &[LoadedConfig],
    queues: &[QueueEnds],
    is_history: bool,
    findings: &mut FindingCollector,
) -> Vec<Finding> {
    let mut items = Vec::new();
    for topic_queues in queues.chunk_by(|a, b| a.topic == b.topic) {
        if let Some(QueueEnds { topic, .. }) = topic_queues.first()
            && !is_built_in_topic(topic)
            && let Some(counts) = tables.topics.get(topic)
        {
            items.extend(report_hidden_queues_of_topic(
                tables,
                topic_queues,
                counts.read,
                &TopicOptions::of(config_files, topic),
                is_history,
                findings,
            ));
        }
    }
    items
}

/// Reports the unconsumed messages in the queues of one topic whose id is `read_count` or higher.
/// `queues` must be sorted by id.
fn report_hidden_queues_of_topic(
    tables: &ConfigTables,
    queues: &[QueueEnds],
    read_count: i32,
    options: &TopicOptions,
    is_history: bool,
    findings: &mut FindingCollector,
) -> Option<Finding> {
    let mut messages = 0u64;
    let mut last_hidden = None;
    for queue in queues.iter().filter(|queue| queue.queue_id >= read_count) {
        let unread = unread_by_slowest_group(tables, queue);
        if unread > 0 {
            messages = messages.saturating_add(unread);
            last_hidden = Some(queue);
        }
    }
    let last_hidden = last_hidden?;
    // Consumers must also read the queues that are still empty, if producers write to them.
    let needed_read_count = (last_hidden.queue_id.saturating_add(1)).max(options.write_queues);
    let mut facts = facts! {
        topic = Fact::topic(last_hidden.topic.as_str()),
        read = read_count,
        queues = needed_read_count,
        messages = messages,
    };
    facts.extend(options.facts());
    let location = Location::whole(&layout::consume_queue_dir().join(&last_hidden.topic), 0);
    let id = ids::POSITIONS_QUEUES_HIDDEN;
    let scope = Scope::topic(&last_hidden.topic);
    findings.about(scope.clone()).add_with_origin(
        id,
        Severity::Warning,
        location.clone(),
        facts.clone(),
        is_history,
    );
    let item = Finding::new(id, Severity::Warning, Some(location), facts);
    Some(item.about(scope).into_item())
}

/// Counts the messages of a queue from the lowest offset that any group has committed.
fn unread_by_slowest_group(tables: &ConfigTables, queue: &QueueEnds) -> u64 {
    let lowest_offset = tables
        .positions
        .iter()
        .filter(|((_, topic), _)| *topic == queue.topic)
        .filter_map(|(_, offsets)| offsets.get(&queue.queue_id).copied())
        .min();
    let first_unread = lowest_offset.unwrap_or(0).max(queue.min_offset);
    pos_of(queue.max_offset.saturating_sub(first_unread))
}

/// Reports that all committed offsets are much older than the newest messages. Either consumers had
/// stopped, or the file is an old copy.
fn report_stale_offsets(
    offsets: &ConsumerOffsets,
    location: &Location,
    is_history: bool,
    findings: &mut FindingCollector,
) {
    let mut last_read_time = None;
    let mut last_write_time = None;
    let mut total_lag = 0i64;
    for row in &offsets.groups {
        // Retry, dead-letter and light message queue topics begin with a percent sign.
        if row.topic.starts_with('%') {
            continue;
        }
        last_read_time = last_read_time.max(row.last_time);
        if let Some(lag) = row.diff
            && lag > 0
        {
            let write_time = queue_of_row(&offsets.topics, row).and_then(|queue| queue.last_update);
            last_write_time = last_write_time.max(write_time);
            total_lag = total_lag.saturating_add(lag);
        }
    }
    if let (Some(read), Some(written)) = (last_read_time, last_write_time)
        && written.saturating_sub(read) > MAX_NORMAL_LAG_MS
    {
        let facts =
            facts! { path = &location.file, read = read, written = written, messages = total_lag };
        findings.add_with_origin(
            ids::POSITIONS_OLD,
            Severity::Warning,
            location.clone(),
            facts,
            is_history,
        );
    }
}

/// Finds the queue of `row` in `queues`, which are sorted by topic and queue id.
fn queue_of_row<'q>(queues: &'q [QueueEnds], row: &GroupProgress) -> Option<&'q QueueEnds> {
    let key = (row.topic.as_str(), row.queue_id);
    let index = queues.binary_search_by_key(&key, |queue| (&queue.topic, queue.queue_id));
    queues.get(index.ok()?)
}

/// Reports the committed offsets of one group that are below the minimum of their queue, because
/// retention has deleted unread messages.
fn report_offsets_below_minimum<'g>(
    running: &RunningBroker<'_>,
    group_rows: impl Iterator<Item = &'g GroupProgress>,
    location: &Location,
    findings: &mut FindingCollector,
) -> Result<(), ReadError> {
    let rows: Vec<&GroupProgress> = group_rows.filter(|row| is_below_minimum(row)).collect();
    let skipped = |row: &GroupProgress| row.next.skipped.map_or(0, |span| span.messages);
    let Some(worst) = rows.iter().max_by_key(|row| skipped(row)) else {
        return Ok(());
    };
    let resume_time = match worst.next.offset {
        Some(offset) => running.store_time(&worst.topic, worst.queue_id, offset)?,
        None => None,
    };
    let facts = facts! {
        group = Fact::group(worst.group.as_str()),
        queues = rows.len(),
        messages = rows.iter().copied().map(skipped).fold(0, u64::saturating_add),
        queue = queue_label(worst),
        until = resume_time.unwrap_or(UNKNOWN_TIME),
    };
    findings.about(Scope::group(&worst.group)).add_with_origin(
        ids::POSITIONS_CLEANED,
        Severity::Warning,
        location.clone(),
        facts,
        true,
    );
    Ok(())
}

/// Reports the committed offsets of one group that are above the maximum of their queue. Returns
/// an item for each.
fn report_offsets_above_maximum(
    original: &Store,
    config: &BrokerConfig<'_>,
    group_rows: Vec<&GroupProgress>,
    location: &Location,
    is_history: bool,
    findings: &mut FindingCollector,
) -> Vec<Finding> {
    let rows: Vec<&GroupProgress> = group_rows
        .into_iter()
        .filter(|row| row.diff.is_some_and(|lag| lag < 0))
        .filter(|row| !is_queue_unknown(original, &row.topic, row.queue_id))
        .collect();
    let furthest_ahead = rows
        .iter()
        .filter_map(|row| Some((row, row.consumer_offset?, row.broker_offset?)))
        .min_by_key(|(row, ..)| row.diff);
    let Some((worst, committed_offset, max_offset)) = furthest_ahead else {
        return Vec::new();
    };
    let mut facts = facts! {
        group = Fact::group(worst.group.as_str()),
        queues = rows.len(),
        queue = queue_label(worst),
        position = committed_offset,
        end = max_offset,
    };
    // `ConsumerManageProcessor#updateConsumerOffset` refuses a group that the broker lacks.
    let missing_group = if config.resets_on_server && config.tables.lacks_group(&worst.group) {
        let mut facts = group_options(&config.files, &worst.group);
        facts.extend(facts! { missingGroup = Fact::group(worst.group.as_str()) });
        facts
    } else {
        facts! {}
    };
    facts.extend(missing_group.clone());
    let redelivered = rows
        .iter()
        .filter_map(|row| row.next.again)
        .fold(0u64, |sum, span| sum.saturating_add(span.messages));
    if redelivered > 0 {
        facts.insert("messages".into(), redelivered.into());
    }
    let id = if is_reset_to_zero(worst) && redelivered > 0 {
        ids::POSITIONS_BEYOND_AGAIN
    } else {
        ids::POSITIONS_BEYOND
    };
    let queue = Scope::queue(format!("{}/{}", worst.topic, worst.queue_id));
    findings
        .about(Scope::group(&worst.group))
        .about(queue)
        .add_with_origin(id, Severity::Warning, location.clone(), facts, is_history);
    let item = |row: &&GroupProgress| {
        let end = row.broker_offset?;
        let mut facts = facts! {
            group = Fact::group(row.group.as_str()),
            topic = Fact::topic(row.topic.as_str()),
            queueId = row.queue_id,
            queue = queue_label(row),
            queues = 1,
            position = row.consumer_offset?,
            end = end,
        };
        if !config.resets_on_server {
            // The broker would ignore an offset. Without force, it only lowers those past the end.
            facts.extend(facts! { force = Fact::word("false") });
        } else if end > 0 {
            // It ignores the offset 0, so there is no command for an empty queue.
            facts.extend(facts! { resetTo = end });
            facts.extend(missing_group.clone());
        }
        Some(
            Finding::new(id, Severity::Warning, Some(location.clone()), facts)
                .about(Scope::group(&row.group))
                .about(Scope::queue(format!("{}/{}", row.topic, row.queue_id)))
                .into_item(),
        )
    };
    rows.iter().filter_map(item).collect()
}

fn queue_label(row: &GroupProgress) -> Fact {
    Fact::queue(format!("{}/{}", row.topic, row.queue_id))
}

/// Reports messages that were missing from their queues for longer than a crash explains. Consumers
/// could not read them before startup. A dispatcher that stalls leaves out every queue, so a queue
/// has lost its entries if others have newer ones.
fn late_dispatch_findings(
    original: &Store,
    outcome: &Outcome,
    running: &RunningBroker<'_>,
    queues: &[QueueEnds],
    tables: &ConfigTables,
) -> Result<Vec<Finding>, ReadError> {
    let (mut growing, mut dispatched_until) = (Vec::new(), None);
    for queue in queues {
        let (topic, id) = (&queue.topic, queue.queue_id);
        let end_before = queue.before.map_or(queue.max_offset, |it| it.max_offset);
        let span = message_span(running, topic, id, end_before, queue.max_offset)?;
        dispatched_until = dispatched_until.max(match span {
            Some(_) if end_before > 0 => {
                running.store_time(topic, id, end_before.saturating_sub(1))?
            }
            Some(_) => None,
            None => queue.last_update,
        });
        growing.extend(span.map(|span| (queue, span)));
    }
    let (lost, stalled): (Vec<_>, Vec<_>) = growing.into_iter().partition(|(_, span)| {
        let lag = dispatched_until.zip(span.first_time);
        lag.is_some_and(|(until, first)| until.saturating_sub(first) > MAX_CRASH_LAG_MS)
    });
    let mut findings = FindingCollector::default();
    // The broker removes the queues of a deleted topic itself.
    let is_deleted = |topic: &String| {
        shows_topic_table(original)
            && !is_built_in_topic(topic)
            && !tables.topics.contains_key(topic)
    };
    for (queue, span) in lost
        .into_iter()
        .filter(|(queue, _)| !is_deleted(&queue.topic))
    {
        let label = format!("{}/{}", queue.topic, queue.queue_id);
        let place = Location::whole(&layout::consume_queue_dir().join(&label), 0);
        let facts = facts! { queue = Fact::queue(&label), messages = span.messages };
        findings.about(Scope::queue(label)).add(
            ids::QUEUE_REBUILT,
            Severity::Warning,
            place,
            facts,
        );
    }
    let spans = Vec::from_iter(stalled.into_iter().map(|(_, span)| span));
    let stalled = stalled_dispatch_finding(original, outcome, &spans);
    Ok(findings.finish().into_iter().chain(stalled).collect())
}

/// Reports the `spans` of messages that startup adds to their queues, unless a crash explains them.
/// The finding blames a changed `storeType` if the store suggests one, and otherwise the
/// dispatcher.
fn stalled_dispatch_finding(
    original: &Store,
    outcome: &Outcome,
    spans: &[MessageSpan],
) -> Option<Finding> {
    let since = spans.iter().filter_map(|span| span.first_time).min()?;
    let until = spans.iter().filter_map(|span| span.last_time).max()?;
    if until.saturating_sub(since) <= MAX_CRASH_LAG_MS {
        return None;
    }
    let facts = facts! {
        messages = spans.iter().map(|span| span.messages).fold(0, u64::saturating_add),
        queues = long_len(spans.len()),
        since = since,
        until = until,
    };
    // Queues in RocksDB suggest that `storeType` was changed, unless the broker writes its queues
    // both to files and to RocksDB.
    let writes_both = outcome.options.settings.get(DOUBLE_WRITE) == Some(&Fact::word("true"));
    let (id, path) = match first_rocksdb_queue_file(original) {
        Some(path) if !writes_both => (ids::POSITIONS_STORE_TYPE_CHANGED, path),
        _ => (
            ids::POSITIONS_DISPATCH_STOOD_STILL,
            layout::consume_queue_dir(),
        ),
    };
    let location = Some(Location::whole(&path, 0));
    Some(Finding::new(id, Severity::Warning, location, facts))
}

fn first_rocksdb_queue_file(original: &Store) -> Option<StorePath> {
    let is_one = |path: &&StorePath| {
        let parts: Vec<&str> = path.as_str().split('/').collect();
        AuxiliaryStore::from_path(&parts) == Some(AuxiliaryStore::RocksDbQueues)
    };
    original.files().map(|(path, _)| path).find(is_one).cloned()
}

/// Returns the startup's findings about messages that are in no queue when the broker is ready.
fn unqueued_findings(outcome: &Outcome) -> impl Iterator<Item = Finding> {
    const IN_NO_QUEUE: [&str; 6] = [
        ids::HAZARD_HELD_BACK,
        ids::HAZARD_LAG_STAYS,
        ids::HAZARD_LEFT_OUT,
        ids::HAZARD_NOT_REACHED,
        ids::HAZARD_OTHER_QUEUE_AHEAD,
        ids::HAZARD_REFUSED,
    ];
    let is_unqueued = |finding: &&Finding| IN_NO_QUEUE.contains(&finding.id.as_str());
    outcome.findings.iter().filter(is_unqueued).cloned()
}
