//! Diagnoses consumer incidents from committed offsets that do not fit their queues. Each finding
//! gives the evidence and the recommended action.
//!
//! Harm that startup causes is found by [`crate::rocketmq::analysis::hazards`], and damage by
//! [`crate::rocketmq::check`].

use super::delayed;
use super::tables::{self, CommittedOffsets as Stored, ConfigTables};
use crate::contents::consumer_offsets::{ConsumerOffsets, GroupProgress, MessageSpan, QueueEnds};
use crate::decode::num::{long_len, pos_of};
use crate::facts;
use crate::recovery::finding_collector::FindingCollector;
use crate::recovery::{Fact, Finding, Location, Outcome, Severity};
use crate::rocketmq::contents::running::RunningBroker;
use crate::rocketmq::format::auxiliary::AuxiliaryStore;
use crate::rocketmq::format::{fastjson, layout};
use crate::rocketmq::ids;
use crate::rocketmq::options::DOUBLE_WRITE;
use crate::rocketmq::release::SupportedRelease;
use crate::rocketmq::startup::metadata::config::{self, LoadedConfig};
use crate::store::{ReadError, Store, StorePath};
use std::collections::BTreeMap;

/// The longest dispatch lag that a crash can explain. A crash loses at most the last minute of
/// writes to the queue files (`flushConsumeQueueThoroughInterval`).
const MINUTE_MS: i64 = 60_000;
/// If every consumer lags by more than this, the committed offsets are reported as out of date.
const MAX_NORMAL_LAG_MS: i64 = 10 * MINUTE_MS;

/// Diagnoses consumer problems from the committed offsets, the queues and the files in `config/`,
/// and stores them in `offsets.findings`.
pub fn diagnose_consumer_offset_problems(
    original: &Store,
    outcome: &Outcome,
    (loaded, tables): (&[LoadedConfig], &ConfigTables),
    release: SupportedRelease,
    running: &RunningBroker<'_>,
    offsets: &mut ConsumerOffsets,
) -> Result<(), ReadError> {
    let mut notes = FindingCollector::default();
    let file = loaded
        .iter()
        .find(|file| file.name == layout::CONSUMER_OFFSETS);
    if let Some(file) = file {
        let taken = file.taken.as_ref();
        let place = taken.map_or_else(
            || Location::missing(&layout::config_dir().join(file.name)),
            |path| Location::whole(path, original.get(path).map_or(0, |file| file.size())),
        );
        report_offsets_backup_used(original, running, file, offsets, &mut notes)?;
        if layout::has_config(original) {
            report_missing_offsets(tables, &place, &mut notes);
        }
        // Every broker writes the topic and group files. If neither exists, they were not provided,
        // so the topics cannot be checked.
        if has_config_file(original, layout::TOPICS) || has_config_file(original, layout::GROUPS) {
            report_missing_topics(loaded, tables, &offsets.topics, &mut notes);
            report_queues_beyond_read_count(tables, &offsets.topics, &mut notes);
        }
        if original.get(&layout::abort_file()).is_some() && !tables.positions.is_empty() {
            let facts = facts! { path = &place.file };
            notes.add(ids::POSITIONS_FLUSHED, Severity::Info, place.clone(), facts);
        }
        report_stale_offsets(offsets, &place, &mut notes);
        report_out_of_range_offsets(running, &offsets.groups, &place, &mut notes)?;
    }
    let mut findings = notes.finish();
    // The finding that the broker uses the backup of the offsets file has more detail than the
    // general finding about that damaged file, so drop the general one if both exist.
    let is_reported = findings
        .iter()
        .any(|finding| finding.id.starts_with("positions-backup"));
    let positions_file = layout::config_dir().join(layout::CONSUMER_OFFSETS);
    let is_other = |finding: &Finding| {
        let place = finding.place.as_ref();
        place.is_none_or(|place| !is_reported || place.file != positions_file)
    };
    findings.extend(config::unparsable_config_findings(loaded).filter(is_other));
    findings.extend(config::unsupported_metadata_dir(original).map(|path| {
        let facts = facts! { path = &path };
        let place = Some(Location::whole(&path, 0));
        Finding::new(ids::POSITIONS_IN_ROCKSDB, Severity::Warning, place, facts)
    }));
    findings.extend(stalled_dispatch_finding(
        original,
        outcome,
        running,
        &offsets.topics,
    )?);
    findings.extend(unqueued_findings(outcome));
    let written = offsets
        .topics
        .iter()
        .filter_map(|queue| queue.last_update)
        .max();
    let delivered = config::load_one(original, release, layout::DELAY_OFFSETS)?;
    findings.extend(delayed::delayed_redelivery_finding(
        original,
        running,
        &delivered,
        written.unwrap_or(0),
    )?);
    offsets.findings = findings;
    Ok(())
}

fn has_config_file(original: &Store, name: &str) -> bool {
    let backup = format!("{name}.bak");
    let mut names = [name, &backup].into_iter();
    names.any(|name| original.get(&layout::config_dir().join(name)).is_some())
}

/// Reports that the broker falls back to an older backup of a corrupt offsets file. The readable
/// part of the corrupt file shows how many messages will be redelivered.
fn report_offsets_backup_used(
    original: &Store,
    running: &RunningBroker<'_>,
    file: &LoadedConfig,
    offsets: &mut ConsumerOffsets,
    notes: &mut FindingCollector,
) -> Result<(), ReadError> {
    let path = layout::config_dir().join(file.name);
    let is_backup = file.taken.as_ref().is_some_and(|taken| *taken != path);
    if !is_backup || original.get(&path).is_none() {
        return Ok(());
    }
    let text = config::read_text(original, &path)?.unwrap_or_default();
    let newer = tables::parse_committed_offsets(&fastjson::salvage(&text));
    let mut messages = 0u64;
    for row in &mut offsets.groups {
        let (Some(old), Some(new)) = (row.consumer_offset, committed_offset(&newer, row)) else {
            continue;
        };
        let new = new.min(row.broker_offset.unwrap_or(new));
        if let Some(span) =
            super::resume::message_span(running, &row.topic, row.queue_id, old, new)?
        {
            messages = messages.saturating_add(span.messages);
            row.next.again = Some(span);
        }
    }
    let facts = facts! { path = &path, messages = messages };
    let size = original.get(&path).map_or(0, |file| file.size());
    let id = match messages {
        0 => ids::POSITIONS_BACKUP_UNCOUNTED,
        _ => ids::POSITIONS_BACKUP,
    };
    notes.add(id, Severity::Warning, Location::whole(&path, size), facts);
    Ok(())
}

fn committed_offset(stored: &Stored, row: &GroupProgress) -> Option<i64> {
    let queues = stored.get(&(row.group.clone(), row.topic.clone()))?;
    queues.get(&row.queue_id).copied()
}

/// The name prefixes of the groups that every broker has built in.
const BUILT_IN_GROUPS: [&str; 5] = [
    "CID_ONS",
    "CID_RMQ_SYS_",
    "FILTERSRV_CONSUMER",
    "SELF_TEST_C_GROUP",
    "TOOLS_CONSUMER",
];

fn report_missing_offsets(tables: &ConfigTables, place: &Location, notes: &mut FindingCollector) {
    let is_built_in = |group: &&String| BUILT_IN_GROUPS.iter().any(|own| group.starts_with(own));
    let mut groups = tables.groups.iter().filter(|group| !is_built_in(group));
    let count = groups.clone().count();
    if let (true, Some(first)) = (tables.positions.is_empty(), groups.next()) {
        let facts =
            facts! { groups = count, group = Fact::group(first.as_str()), path = &place.file };
        notes.add(ids::POSITIONS_NONE, Severity::Warning, place.clone(), facts);
    }
}

/// The name prefixes of the topics that the broker creates for itself or for each group.
const BUILT_IN_TOPICS: [&str; 11] = [
    "%DLQ%",
    "%LMQ%",
    "%RETRY%",
    "BenchmarkTest",
    "OFFSET_MOVED_EVENT",
    "RMQ_SYS_",
    "SCHEDULE_TOPIC_XXXX",
    "SELF_TEST_TOPIC",
    "TBW102",
    "rmq_sys_",
    "wheel_timer",
];

/// Reports topics that have messages in their queues but are missing from the broker's topic table.
fn report_missing_topics(
    loaded: &[LoadedConfig],
    tables: &ConfigTables,
    queues: &[QueueEnds],
    notes: &mut FindingCollector,
) {
    let mut gone: BTreeMap<&str, (i64, u64)> = BTreeMap::new();
    for queue in queues {
        let is_built_in = BUILT_IN_TOPICS
            .iter()
            .any(|own| queue.topic.starts_with(own));
        let count = queue.max_offset.saturating_sub(queue.min_offset);
        if is_built_in || tables.topics.contains_key(&queue.topic) || count <= 0 {
            continue;
        }
        let (ids, messages) = gone.entry(&queue.topic).or_default();
        *ids = (*ids).max(i64::from(queue.queue_id).saturating_add(1));
        *messages = messages.saturating_add(pos_of(count));
    }
    let file = loaded.iter().find(|file| file.name == layout::TOPICS);
    if file.is_some_and(|file| !file.unreadable.is_empty() && file.taken.is_none()) {
        return; // The file is corrupt and has no usable backup, which has its own finding.
    }
    let path = file
        .and_then(|file| file.taken.clone())
        .unwrap_or_else(|| layout::config_dir().join(layout::TOPICS));
    if gone.len() > 1 {
        let messages = gone.values().map(|(_, messages)| *messages);
        let messages = messages.fold(0, u64::saturating_add);
        let first = gone.keys().next().copied().unwrap_or_default();
        let facts = facts! { path = &path, topics = gone.len(), topic = Fact::topic(first), messages = messages };
        let place = Location::whole(&layout::consume_queue_dir(), 0);
        return notes.add(ids::POSITIONS_TOPICS_GONE, Severity::Warning, place, facts);
    }
    for (topic, (ids, messages)) in gone {
        let facts =
            facts! { path = &path, topic = Fact::topic(topic), queues = ids, messages = messages };
        notes.add(
            ids::POSITIONS_TOPIC_GONE,
            Severity::Warning,
            Location::whole(&layout::consume_queue_dir().join(topic), 0),
            facts,
        );
    }
}

/// Reports unconsumed messages in queues that consumers do not read, because the topic's
/// `readQueueNums` is too low.
fn report_queues_beyond_read_count(
    tables: &ConfigTables,
    queues: &[QueueEnds],
    notes: &mut FindingCollector,
) {
    for of_topic in queues.chunk_by(|a, b| a.topic == b.topic) {
        let topic = of_topic.first().map(|queue| &queue.topic);
        let topic = topic.filter(|topic| !BUILT_IN_TOPICS.iter().any(|own| topic.starts_with(own)));
        let Some((topic, config)) = topic.and_then(|topic| tables.topics.get_key_value(topic))
        else {
            continue;
        };
        let mut messages = 0u64;
        let mut needed = 0;
        for queue in of_topic
            .iter()
            .filter(|queue| queue.queue_id >= config.read)
        {
            let groups = tables.positions.iter().filter(|((_, of), _)| of == topic);
            let slowest = groups
                .filter_map(|(_, offsets)| offsets.get(&queue.queue_id))
                .min();
            let from = slowest.copied().unwrap_or(0).max(queue.min_offset);
            if from < queue.max_offset {
                messages = messages.saturating_add(pos_of(queue.max_offset.saturating_sub(from)));
                needed = queue.queue_id.saturating_add(1);
            }
        }
        if messages > 0 {
            let facts = facts! { topic = Fact::topic(topic.as_str()), read = config.read, queues = needed, messages = messages };
            let place = Location::whole(&layout::consume_queue_dir().join(topic), 0);
            notes.add(
                ids::POSITIONS_QUEUES_HIDDEN,
                Severity::Warning,
                place,
                facts,
            );
        }
    }
}

/// Reports that all committed offsets are much older than the newest messages. Either consumers had
/// stopped, or the file is an old copy.
fn report_stale_offsets(offsets: &ConsumerOffsets, place: &Location, notes: &mut FindingCollector) {
    let rows = || {
        offsets
            .groups
            .iter()
            .filter(|row| !row.topic.starts_with('%'))
    };
    let read_until = rows().filter_map(|row| row.last_time).max();
    let is_waiting = |row: &&GroupProgress| row.diff.is_some_and(|diff| diff > 0);
    let written = rows().filter(is_waiting).filter_map(|row| {
        let queue = (row.topic.as_str(), row.queue_id);
        let queues = &offsets.topics;
        let at = queues.binary_search_by_key(&queue, |ends| (&ends.topic, ends.queue_id));
        queues.get(at.ok()?)?.last_update
    });
    let (Some(read), Some(written)) = (read_until, written.max()) else {
        return;
    };
    if written.saturating_sub(read) > MAX_NORMAL_LAG_MS {
        let messages = rows().filter_map(|row| row.diff).filter(|diff| *diff > 0);
        let messages = messages.fold(0i64, i64::saturating_add);
        notes.add(
            ids::POSITIONS_OLD,
            Severity::Warning,
            place.clone(),
            facts! { path = &place.file, read = read, written = written, messages = messages },
        );
    }
}

/// Reports, for each group, the committed offsets that are below the minimum or above the maximum
/// of their queue.
fn report_out_of_range_offsets(
    running: &RunningBroker<'_>,
    rows: &[GroupProgress],
    place: &Location,
    notes: &mut FindingCollector,
) -> Result<(), ReadError> {
    for group in rows.chunk_by(|a, b| a.group == b.group) {
        let cleaned = group.iter().filter(|row| row.next.why.id == "cleaned");
        let skipped = |row: &&GroupProgress| row.next.skipped.map_or(0, |span| span.messages);
        if let Some(worst) = cleaned.clone().max_by_key(skipped) {
            let messages = cleaned
                .clone()
                .map(|row| skipped(&row))
                .fold(0, u64::saturating_add);
            let first = worst.next.offset.unwrap_or(0);
            let until = running.store_time(&worst.topic, worst.queue_id, first)?;
            let facts = facts! {
                group = Fact::group(worst.group.as_str()), queues = cleaned.count(), messages = messages,
                queue = queue_label(worst), until = until.unwrap_or(0),
            };
            notes.add(
                ids::POSITIONS_CLEANED,
                Severity::Warning,
                place.clone(),
                facts,
            );
        }
        let beyond = group
            .iter()
            .filter(|row| row.diff.is_some_and(|diff| diff < 0));
        if let Some(worst) = beyond.clone().min_by_key(|row| row.diff) {
            let again = beyond.clone().filter_map(|row| row.next.again);
            let again = again.map(|span| span.messages);
            let again = again.fold(0, u64::saturating_add);
            let mut facts = facts! {
                group = Fact::group(worst.group.as_str()), queues = beyond.count(), queue = queue_label(worst),
                position = worst.consumer_offset.unwrap_or(0), end = worst.broker_offset.unwrap_or(0),
            };
            let id = match worst.next.why.id.as_str() {
                "beyond-to-start" => ids::POSITIONS_BEYOND_AGAIN,
                _ => ids::POSITIONS_BEYOND,
            };
            if again > 0 {
                facts.insert("messages".into(), again.into());
            }
            notes.add(id, Severity::Warning, place.clone(), facts);
        }
    }
    Ok(())
}

fn queue_label(row: &GroupProgress) -> Fact {
    Fact::queue(format!("{}/{}", row.topic, row.queue_id))
}

/// Reports messages that were missing from their queues for longer than a crash explains. Consumers
/// could not read them before startup.
fn stalled_dispatch_finding(
    original: &Store,
    outcome: &Outcome,
    running: &RunningBroker<'_>,
    queues: &[QueueEnds],
) -> Result<Option<Finding>, ReadError> {
    let mut waited: Vec<(&QueueEnds, MessageSpan)> = Vec::new();
    for queue in queues {
        let before = queue
            .before
            .map_or(queue.max_offset, |ends| ends.max_offset);
        let topic = &queue.topic;
        let id = queue.queue_id;
        let span = super::resume::message_span(running, topic, id, before, queue.max_offset)?;
        waited.extend(span.map(|span| (queue, span)));
    }
    let since = waited.iter().filter_map(|(_, span)| span.first_time).min();
    let until = waited.iter().filter_map(|(_, span)| span.last_time).max();
    let (Some(since), Some(until)) = (since, until) else {
        return Ok(None);
    };
    let messages = waited.iter().map(|(_, span)| span.messages);
    let messages = messages.fold(0u64, u64::saturating_add);
    // Queues in RocksDB suggest that `storeType` was changed, unless the broker writes its queues
    // both to files and to RocksDB.
    let twice = outcome.options.settings.get(DOUBLE_WRITE) == Some(&Fact::word("true"));
    Ok((until.saturating_sub(since) > MINUTE_MS).then(|| {
        let facts = facts! { messages = messages, queues = long_len(waited.len()), since = since, until = until };
        let (id, path) = match first_rocksdb_queue_file(original).filter(|_| !twice) {
            Some(path) => (ids::POSITIONS_STORE_TYPE_CHANGED, path),
            None => (ids::POSITIONS_DISPATCH_STOOD_STILL, layout::consume_queue_dir()),
        };
        Finding::new(id, Severity::Warning, Some(Location::whole(&path, 0)), facts)
    }))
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
