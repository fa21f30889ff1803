//! Works out where consumers resume, from the recovered queues and the committed offsets that the
//! broker loads.
//!
//! | module | purpose |
//! |---|---|
//! | [`tables`] | parses topics, groups and committed offsets from the broker's files |
//! | `resume` | determines what a group receives first, receives again and skips |
//! | `duplicates` | counts redelivered messages, even if no committed offset is known |
//! | `broadcast` | reads the offsets that broadcasting clients store locally |
//! | `retention` | determines what retention deletes next, and how much time each group has |
//! | `deleted_times` | estimates the store times of deleted messages |
//! | `retries` | reports growing retries and dead letters |
//! | `controller` | reports messages that other replicas have not confirmed |
//! | `delayed` | finds delayed messages that are delivered twice |
//! | `incidents` | diagnoses offsets that do not fit their queues |

mod broadcast;
mod controller;
mod delayed;
mod deleted_times;
mod duplicates;
mod incidents;
mod resume;
mod retention;
mod retries;
pub mod tables;

use super::analysis::losses::records;
use super::contents::inspect::settings_of;
use super::contents::look_up;
use super::contents::running::RunningBroker;
use super::format::index_file::read_header;
use super::format::{fastjson, layout};
use super::release::Release;
use super::startup::MAX_PHY_OFFSET_OF_CONSUME_QUEUE;
use super::startup::metadata::config::{self, LoadedConfig};
use crate::broker::{RecoveryOptions, RecoveryResult};
use crate::contents::consumer_offsets::{
    ConsumerOffsetFile, ConsumerOffsets, DispatchLag, GroupProgress, LogEnds, QueueEnds,
};
use crate::contents::rows::{Explanation, RecoveredLogState};
use crate::facts;
use crate::recovery::finding_collector::FindingCollector;
use crate::recovery::replay::trace::StoreSnapshotPoint;
use crate::recovery::{Finding, Severity};
use crate::rocketmq::ids;
use crate::store::{ReadError, Store, StorePath};
pub(crate) use duplicates::count_redelivered;
pub use duplicates::delivered_twice;
use retention::UnreadMessageRetention;
use std::collections::BTreeSet;
use tables::ConfigTables;

/// The maximum number of listed queues that have neither a file nor a committed offset. The limit
/// is needed because a topic's configuration can claim any number of queues.
const MAX_EMPTY_QUEUES: usize = 100_000;

/// Returns the queue ranges, the consumer offsets and the findings about them. `started` is the
/// recovery of the input store `original`. If the store does not load, only the offset files are
/// listed.
pub fn analyse_offsets(
    original: &Store,
    started: &RecoveryResult,
    options: &RecoveryOptions,
    release: &Release,
) -> Result<ConsumerOffsets, ReadError> {
    let loaded = config::load(original, release.known)?;
    let mut offsets = ConsumerOffsets {
        at: options.at,
        sources: offset_file_statuses(&loaded),
        ..ConsumerOffsets::default()
    };
    let Some(running) = RunningBroker::new(started, release) else {
        return Ok(offsets);
    };
    let memory = running.memory;
    let tables = ConfigTables::of(&loaded, release);
    offsets.topics = topic_status_rows(&running, &tables)?;
    let recovered = RecoveredLogState::of(&started.outcome);
    let log_start = records::commit_log_files(original)
        .first()
        .map(|(start, _)| *start);
    // Without a queue folder, the queues may be empty or may not have been provided. Queues in
    // RocksDB have no files.
    let in_rocksdb = memory
        .queues
        .iter()
        .any(|queue| queue.next_in_rocksdb.is_some());
    let has_queues = original.is_dir(&layout::consume_queue_dir()) && !in_rocksdb;
    for queue in &mut offsets.topics {
        let name = format!("{}/{}", queue.topic, queue.queue_id);
        let before = look_up::queue_offset_range(
            original,
            &recovered,
            &name,
            StoreSnapshotPoint::Before,
            log_start,
        )?;
        let after = (queue.min_offset, queue.max_offset);
        let before = before.or(has_queues.then_some(LogEnds::default()));
        queue.before = before.filter(|ends| (ends.min_offset, ends.max_offset) != after);
    }
    offsets.groups = consumer_progress_rows(&running, &tables, release)?;
    offsets.commit_log = Some(LogEnds {
        min_offset: memory.log.min_offset(),
        max_offset: memory.log.max_offset(),
    });
    offsets.replica = controller::replica_state(original, memory)?;
    let index_to = last_indexed_offset(original)?;
    let marks = &started.outcome.marks;
    let queues_to = marks.get(&MAX_PHY_OFFSET_OF_CONSUME_QUEUE);
    offsets.dispatch = memory.reput_from.map(|from| DispatchLag {
        reput_from_offset: from,
        behind_bytes: memory.log.max_offset().saturating_sub(from).max(0),
        queues_to: queues_to.and_then(|mark| mark.after),
        index_to,
    });
    let mut notes = FindingCollector::default();
    let clients = broadcast::read_client_offset_files(original)?;
    broadcast::report_changing_client_ids(&clients, &mut notes);
    for client in clients {
        offsets.groups.extend(client.rows(&running, release)?);
        offsets.sources.push(client.offset_file_status());
    }
    let settings = settings_of(original, options);
    deleted_times::estimate_skipped_message_times(
        original,
        &running,
        &settings,
        &mut offsets.groups,
    )?;
    let outcome = &started.outcome;
    incidents::diagnose_consumer_offset_problems(
        original,
        outcome,
        (&loaded, &tables),
        release.known,
        &running,
        &mut offsets,
    )?;
    let written = offsets.topics.iter();
    let written = written.filter_map(|queue| queue.last_update).max();
    if !settings.dledger_commit_log {
        UnreadMessageRetention::new(original, &running, &settings)
            .add_deadlines_and_findings(&mut offsets, &mut notes)?;
    }
    retries::report_failing_consumers(&running, &offsets, written.unwrap_or(0), &mut notes)?;
    controller::report_unconfirmed_messages(
        original,
        &running,
        &offsets.topics,
        release,
        &mut notes,
    )?;
    offsets.findings.extend(notes.finish());
    offsets.findings.sort_by_key(finding_rank);
    Ok(offsets)
}

/// Returns the sort key of a finding. Lost messages come first, then redelivered ones, then
/// problems that predate this startup.
fn finding_rank(finding: &Finding) -> usize {
    const IDS_BY_PRIORITY: [&str; 14] = [
        ids::POSITIONS_CLEANED,
        ids::POSITIONS_DISK_WAS_FULL,
        ids::POSITIONS_UNREAD_GOES,
        ids::POSITIONS_NONE,
        ids::POSITIONS_TOPICS_GONE,
        ids::POSITIONS_TOPIC_GONE,
        ids::POSITIONS_UNCONFIRMED,
        ids::POSITIONS_BACKUP,
        ids::POSITIONS_BACKUP_UNCOUNTED,
        ids::POSITIONS_BEYOND_AGAIN,
        ids::POSITIONS_BEYOND,
        ids::POSITIONS_OLD,
        ids::POSITIONS_DISPATCH_STOOD_STILL,
        ids::POSITIONS_DELAYED_TWICE,
    ];
    let place = IDS_BY_PRIORITY.iter().position(|id| *id == finding.id);
    place.unwrap_or(match finding.severity {
        Severity::Info => usize::MAX,
        _ => IDS_BY_PRIORITY.len(),
    })
}

/// Reads a `consumerOffset.json` that was provided without a store. The result has the committed
/// offsets but no queue ranges.
pub fn from_offsets_file(path: &StorePath, text: &str) -> Option<ConsumerOffsets> {
    let json = fastjson::parse(text).ok()?;
    let mut groups = Vec::new();
    for ((group, topic), stored) in tables::parse_committed_offsets(&json) {
        groups.extend(stored.into_iter().map(|(id, position)| GroupProgress {
            group: group.clone(),
            topic: topic.clone(),
            queue_id: id,
            broker_offset: None,
            consumer_offset: Some(position),
            diff: None,
            last_time: None,
            is_clients_own: false,
            log_offset: None,
            kept: None,
            next: resume::resume_point_for_missing_queue(),
        }));
    }
    (!groups.is_empty()).then(|| ConsumerOffsets {
        groups,
        sources: vec![ConsumerOffsetFile {
            path: path.clone(),
            taken: true,
            why: Explanation::new("taken", facts! {}),
        }],
        ..ConsumerOffsets::default()
    })
}

/// Returns the log offset of the last indexed message.
fn last_indexed_offset(original: &Store) -> Result<Option<i64>, ReadError> {
    let mut reaches = None;
    for (path, file) in original
        .files()
        .filter(|(path, _)| path.parent() == layout::index_dir())
    {
        let header = read_header(path, &**file)?;
        reaches = reaches.max(header.map(|header| header.end_phy_offset));
    }
    Ok(reaches)
}

/// Lists the consumer offset files that the broker tried to load, each with the reason why it
/// was used or skipped.
fn offset_file_statuses(loaded: &[LoadedConfig]) -> Vec<ConsumerOffsetFile> {
    let mut sources = Vec::new();
    for file in loaded
        .iter()
        .filter(|file| file.name == layout::CONSUMER_OFFSETS)
    {
        for place in &file.unreadable {
            sources.push(ConsumerOffsetFile {
                path: place.file.clone(),
                taken: false,
                why: Explanation::new("unreadable", facts! { at = place.offset }),
            });
        }
        for path in &file.empty {
            sources.push(ConsumerOffsetFile {
                path: path.clone(),
                taken: false,
                why: Explanation::new("empty", facts! {}),
            });
        }
        if let Some(path) = &file.taken {
            let backup = path.name() != file.name;
            sources.push(ConsumerOffsetFile {
                path: path.clone(),
                taken: true,
                why: Explanation::new(if backup { "backup" } else { "taken" }, facts! {}),
            });
        }
    }
    sources
}

/// Lists the queues like `mqadmin topicStatus`: those that exist, and those that their topics
/// configure but that are not created yet.
fn topic_status_rows(
    running: &RunningBroker<'_>,
    tables: &ConfigTables,
) -> Result<Vec<QueueEnds>, ReadError> {
    let mut keys: BTreeSet<(&str, i32)> = BTreeSet::new();
    let mut topics: BTreeSet<&str> = BTreeSet::new();
    let mut left = MAX_EMPTY_QUEUES;
    for key in running.queues() {
        keys.insert((&key.topic, key.id));
        let listed = tables
            .topics
            .get(&key.topic)
            .map_or(0, |topic| topic.listed);
        if topics.insert(&key.topic) {
            let listed = (0..listed).take(left);
            left = left.saturating_sub(listed.len());
            keys.extend(listed.map(|id| (key.topic.as_str(), id)));
        }
    }
    let row = |(topic, id): (&str, i32)| {
        let ends = running.offset_range(topic, id);
        let last = ends.max_offset.wrapping_sub(1);
        Ok(QueueEnds {
            topic: topic.to_owned(),
            queue_id: id,
            min_offset: ends.min_offset,
            max_offset: ends.max_offset,
            last_update: running.store_time(topic, id, last)?,
            high_watermark: None,
            last_stable_offset: None,
            before: None,
        })
    };
    keys.into_iter().map(row).collect()
}

/// Lists the offsets like `mqadmin consumerProgress`: all queues of every topic on which a group
/// has committed an offset.
fn consumer_progress_rows(
    running: &RunningBroker<'_>,
    tables: &ConfigTables,
    release: &Release,
) -> Result<Vec<GroupProgress>, ReadError> {
    let mut rows = Vec::new();
    let mut left = MAX_EMPTY_QUEUES;
    for ((group, topic), stored) in &tables.positions {
        let read = tables.topics.get(topic).map_or(0, |topic| topic.read);
        let read = (0..read).take(left);
        left = left.saturating_sub(read.len());
        let ids: BTreeSet<i32> = read.chain(stored.keys().copied()).collect();
        for id in ids {
            let position = stored.get(&id).copied();
            rows.push(consumer_progress_row(
                running,
                release,
                group,
                (topic, id),
                position,
            )?);
        }
    }
    Ok(rows)
}

/// Returns a group's lag and next delivery for one queue. `position` is its committed offset.
fn consumer_progress_row(
    running: &RunningBroker<'_>,
    release: &Release,
    group: &str,
    (topic, id): (&str, i32),
    position: Option<i64>,
) -> Result<GroupProgress, ReadError> {
    let end = running.offset_range(topic, id).max_offset;
    let last_time = match position {
        Some(position) => running.store_time(topic, id, position.wrapping_sub(1))?,
        None => None,
    };
    Ok(GroupProgress {
        group: group.to_owned(),
        topic: topic.to_owned(),
        queue_id: id,
        broker_offset: Some(end),
        consumer_offset: position,
        diff: position.map(|position| end.wrapping_sub(position)),
        last_time,
        is_clients_own: false,
        log_offset: None,
        kept: None,
        next: resume::resume_point(running, release, topic, id, position)?,
    })
}

#[doc(hidden)]
pub use crate::rocketmq::compat::consumer_offsets::*;
