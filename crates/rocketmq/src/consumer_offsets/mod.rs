//! Works out where consumers resume, from the recovered queues and the committed offsets that the
//! broker loads.
//!
//! | module | purpose |
//! |---|---|
//! | [`tables`] | parses topics, groups and committed offsets from the broker's files |
//! | `reasons` | the ids of the explanations of where a group resumes |
//! | `resume` | determines what a group receives first, receives again and skips |
//! | `duplicates` | counts redelivered messages, even if no committed offset is known |
//! | `broadcast` | reads the offsets that broadcasting clients store locally |
//! | `retention` | determines what retention deletes next, and how much time each group has |
//! | `deleted_times` | estimates the store times of deleted messages |
//! | `retries` | reports growing retries and dead letters |
//! | `controller` | reports messages that other replicas have not confirmed |
//! | `delayed` | finds delayed messages that are delivered twice |
//! | `routes` | reports topics and groups that the broker has forgotten |
//! | `incidents` | diagnoses offsets that do not fit their queues |
//! | `past_end` | determines where a group must resume if its offset is past a queue's end |
//! | `passed` | finds the groups that may have skipped messages after an earlier truncation |
//! | `admin_commands` | determines the form and the options of the printed `mqadmin` commands |

mod admin_commands;
mod broadcast;
mod controller;
mod delayed;
mod deleted_times;
mod duplicates;
mod incidents;
mod passed;
mod past_end;
mod reasons;
mod resume;
mod retention;
mod retries;
mod routes;
pub mod tables;

use super::contents::inspect::settings_of;
use super::contents::look_up;
use super::contents::running::{BrokerStateAfterStartup, RunningBroker};
use super::format::index_file::read_header;
use super::format::{fastjson, layout};
use super::history::History;
use super::open::parts::has_batch_queues;
use super::options::file::resolve_effective_settings;
use super::records;
use super::release::Release;
use super::startup::MAX_PHY_OFFSET_OF_CONSUME_QUEUE;
use super::startup::metadata::config::{self, LoadedConfig};
use crate::ids;
use crate::startup::metadata::offset_table::parse_committed_offsets;
pub(crate) use duplicates::count_redelivered;
pub use duplicates::delivered_twice;
pub(crate) use passed::find_passed_messages;
pub(crate) use past_end::{find_unread_messages, unread_messages_note};
use retention::UnreadMessageRetention;
pub(crate) use retention::count_unread;
use std::collections::BTreeSet;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::{RecoveryOptions, RecoveryResult};
use storescope_model::contents::consumer_offsets::{
    ConsumerOffsetFile, ConsumerOffsets, DispatchLag, GroupProgress, LogEnds, QueueEnds,
};
use storescope_model::contents::rows::{Explanation, RecoveredLogState};
use storescope_model::facts;
use storescope_model::finding_collector::FindingCollector;
use storescope_model::replay::trace::StoreSnapshotPoint;
use storescope_model::{Finding, Outcome, Severity};
use tables::ConfigTables;

/// The maximum number of queues that a table takes from the topic configuration, which can claim
/// any number of them. Queues that are known from other files are listed regardless.
const MAX_CONFIGURED_QUEUES: usize = 100_000;

/// The time that a finding gives for a message whose store time cannot be read.
const UNKNOWN_TIME: i64 = 0;

/// The files that the broker loads from `config/`, and the tables in them.
struct BrokerConfig<'r> {
    /// The release that loads the files.
    release: &'r Release,
    files: Vec<LoadedConfig>,
    tables: ConfigTables,
    history: History,
    options: &'r RecoveryOptions,
    /// True if `resetOffsetByTime` can set one queue to a given offset.
    resets_on_server: bool,
}

/// Returns the queue ranges, the consumer offsets and the findings about them. `recovery` ran on
/// the input store `original`. If the store does not load, only the offset files are listed.
pub fn analyse_offsets(
    original: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    release: &Release,
) -> Result<ConsumerOffsets, ReadError> {
    Ok(analyse_offsets_with_items(original, recovery, options, release)?.0)
}

/// Like [`analyse_offsets`]. Also returns a finding for each queue and topic that needs a command,
/// where the findings of the offsets only count them.
pub(crate) fn analyse_offsets_with_items(
    original: &Store,
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    release: &Release,
) -> Result<(ConsumerOffsets, Vec<Finding>), ReadError> {
    let files = config::load(original, release.known)?;
    let mut offsets = ConsumerOffsets {
        at: options.at,
        sources: offset_file_statuses(&files),
        ..ConsumerOffsets::default()
    };
    let Some(running) = RunningBroker::new(recovery, release) else {
        return Ok((offsets, Vec::new()));
    };
    let outcome = &recovery.outcome;
    let settings = settings_of(original, options);
    let effective_settings = resolve_effective_settings(options, &settings);
    let config = BrokerConfig {
        resets_on_server: admin_commands::resets_offsets_on_server(release, &effective_settings),
        tables: ConfigTables::of(&files, release),
        history: History::of(original, &files, release.known),
        options,
        files,
        release,
    };
    add_broker_offsets(&mut offsets, original, outcome, &running, &config)?;

    let mut collector = FindingCollector::default();
    add_broadcast_clients(&mut offsets, original, &running, release, &mut collector)?;
    let groups = &mut offsets.groups;
    deleted_times::estimate_skipped_message_times(original, &running, &settings, groups)?;
    let items = incidents::add_findings(&mut offsets, original, outcome, &running, &config)?;
    // DLedger has its own retention, which is not simulated.
    if !settings.dledger_commit_log {
        UnreadMessageRetention::new(original, &running, &settings, options)
            .add_deadlines_and_findings(&mut offsets, &mut collector)?;
    }
    retries::report_failing_consumers(&running, &offsets, &mut collector)?;
    let queues = &offsets.topics;
    controller::report_unconfirmed_messages(original, &running, queues, release, &mut collector)?;
    offsets.findings.extend(collector.finish());
    offsets.findings.sort_by_cached_key(finding_rank);
    Ok((offsets, items))
}

/// Adds the offsets of the running broker's log, queues and groups.
fn add_broker_offsets(
    offsets: &mut ConsumerOffsets,
    original: &Store,
    outcome: &Outcome,
    running: &RunningBroker<'_>,
    config: &BrokerConfig<'_>,
) -> Result<(), ReadError> {
    let memory = running.memory;
    offsets.topics = topic_status_rows(running, &config.tables)?;
    add_ranges_before_startup(&mut offsets.topics, original, outcome, memory)?;
    offsets.groups = consumer_progress_rows(running, &config.tables, config.release)?;
    for row in &mut offsets.groups {
        if has_batch_queues(original, &row.topic) {
            (row.broker_offset, row.diff) = (None, None);
            row.next = resume::resume_point_for_missing_queue();
        }
    }
    offsets.commit_log = Some(LogEnds {
        min_offset: memory.log.min_offset(),
        max_offset: memory.log.max_offset(),
    });
    offsets.replica = controller::replica_state(original, memory)?;
    offsets.dispatch = dispatch_lag(original, outcome, memory)?;
    Ok(())
}

/// Records the offset range that each queue had in the input, if startup changes it.
fn add_ranges_before_startup(
    queues: &mut [QueueEnds],
    original: &Store,
    outcome: &Outcome,
    memory: &BrokerStateAfterStartup,
) -> Result<(), ReadError> {
    let recovered = RecoveredLogState::of(outcome);
    let log_start = records::commit_log_files(original)
        .first()
        .map(|(start, _)| *start);
    let range_without_files = range_of_queue_without_files(original, memory);
    for queue in queues {
        let label = format!("{}/{}", queue.topic, queue.queue_id);
        let range = look_up::queue_offset_range(
            original,
            &recovered,
            &label,
            StoreSnapshotPoint::Before,
            log_start,
        )?;
        queue.before = range.or(range_without_files).filter(|before| {
            before.min_offset != queue.min_offset || before.max_offset != queue.max_offset
        });
    }
    Ok(())
}

/// Returns the empty range that a queue without files had before startup. The range is unknown if
/// the queue folder was not provided, or if the queues are in RocksDB.
fn range_of_queue_without_files(
    original: &Store,
    memory: &BrokerStateAfterStartup,
) -> Option<LogEnds> {
    let in_rocksdb = memory
        .queues
        .iter()
        .any(|queue| queue.next_in_rocksdb.is_some());
    let has_queue_files = original.is_dir(&layout::consume_queue_dir()) && !in_rocksdb;
    has_queue_files.then(LogEnds::default)
}

/// Returns how far the dispatcher, the queues and the index have come in the log.
fn dispatch_lag(
    original: &Store,
    outcome: &Outcome,
    memory: &BrokerStateAfterStartup,
) -> Result<Option<DispatchLag>, ReadError> {
    let index_to = last_indexed_offset(original)?;
    let queues_mark = outcome.marks.get(&MAX_PHY_OFFSET_OF_CONSUME_QUEUE);
    Ok(memory.reput_from.map(|from| DispatchLag {
        reput_from_offset: from,
        behind_bytes: memory.log.max_offset().saturating_sub(from).max(0),
        queues_to: queues_mark.and_then(|mark| mark.after),
        index_to,
    }))
}

/// Adds the offsets that broadcasting clients store locally, and reports changing client ids.
fn add_broadcast_clients(
    offsets: &mut ConsumerOffsets,
    original: &Store,
    running: &RunningBroker<'_>,
    release: &Release,
    collector: &mut FindingCollector,
) -> Result<(), ReadError> {
    let clients = broadcast::read_client_offset_files(original)?;
    broadcast::report_changing_client_ids(&clients, collector);
    for client in clients {
        offsets.groups.extend(client.rows(running, release)?);
        offsets.sources.push(client.offset_file_status());
    }
    Ok(())
}

/// Returns the store time of the newest message in `queues`, or 0 if there is none.
fn last_store_time(queues: &[QueueEnds]) -> i64 {
    let times = queues.iter().filter_map(|queue| queue.last_update);
    times.max().unwrap_or(0)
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
/// offsets but no queue ranges. It is `None` if the text is invalid or has no offsets.
pub fn from_offsets_file(path: &StorePath, text: &str) -> Option<ConsumerOffsets> {
    let json = fastjson::parse(text).ok()?;
    let mut groups = Vec::new();
    for ((group, topic), queue_offsets) in parse_committed_offsets(&json) {
        for (queue_id, offset) in queue_offsets {
            groups.push(GroupProgress {
                group: group.clone(),
                topic: topic.clone(),
                queue_id,
                broker_offset: None,
                consumer_offset: Some(offset),
                diff: None,
                last_time: None,
                is_clients_own: false,
                log_offset: None,
                kept: None,
                next: resume::resume_point_for_missing_queue(),
            });
        }
    }
    if groups.is_empty() {
        return None;
    }
    Some(ConsumerOffsets {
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
fn offset_file_statuses(config_files: &[LoadedConfig]) -> Vec<ConsumerOffsetFile> {
    let mut statuses = Vec::new();
    for file in config_files
        .iter()
        .filter(|file| file.name == layout::CONSUMER_OFFSETS)
    {
        for location in &file.unreadable {
            statuses.push(ConsumerOffsetFile {
                path: location.file.clone(),
                taken: false,
                why: Explanation::new("unreadable", facts! { at = location.offset }),
            });
        }
        for path in &file.empty {
            statuses.push(ConsumerOffsetFile {
                path: path.clone(),
                taken: false,
                why: Explanation::new("empty", facts! {}),
            });
        }
        if let Some(path) = &file.taken {
            let is_backup = path.name() != file.name;
            statuses.push(ConsumerOffsetFile {
                path: path.clone(),
                taken: true,
                why: Explanation::new(if is_backup { "backup" } else { "taken" }, facts! {}),
            });
        }
    }
    statuses
}

/// Lists the queues like `mqadmin topicStatus`: those that exist, and those that their topics
/// configure but that are not created yet.
fn topic_status_rows(
    running: &RunningBroker<'_>,
    tables: &ConfigTables,
) -> Result<Vec<QueueEnds>, ReadError> {
    let mut queues: BTreeSet<(&str, i32)> = BTreeSet::new();
    let mut seen_topics: BTreeSet<&str> = BTreeSet::new();
    let mut queue_budget = MAX_CONFIGURED_QUEUES;
    for key in running.queues() {
        queues.insert((&key.topic, key.id));
        if seen_topics.insert(&key.topic)
            && let Some(counts) = tables.topics.get(&key.topic)
        {
            let configured_ids = (0..counts.listed).take(queue_budget);
            queue_budget = queue_budget.saturating_sub(configured_ids.len());
            queues.extend(configured_ids.map(|id| (key.topic.as_str(), id)));
        }
    }
    queues
        .into_iter()
        .map(|(topic, queue_id)| topic_status_row(running, topic, queue_id))
        .collect()
}

fn topic_status_row(
    running: &RunningBroker<'_>,
    topic: &str,
    queue_id: i32,
) -> Result<QueueEnds, ReadError> {
    let LogEnds {
        min_offset,
        max_offset,
    } = running.offset_range(topic, queue_id);
    Ok(QueueEnds {
        topic: topic.to_owned(),
        queue_id,
        min_offset,
        max_offset,
        last_update: running.store_time(topic, queue_id, max_offset.wrapping_sub(1))?,
        high_watermark: None,
        last_stable_offset: None,
        before: None,
    })
}

/// Lists the offsets like `mqadmin consumerProgress`: all queues of every topic on which a group
/// has committed an offset. The topic configuration contributes at most
/// [`MAX_CONFIGURED_QUEUES`] rows over all groups.
fn consumer_progress_rows(
    running: &RunningBroker<'_>,
    tables: &ConfigTables,
    release: &Release,
) -> Result<Vec<GroupProgress>, ReadError> {
    let mut rows = Vec::new();
    let mut queue_budget = MAX_CONFIGURED_QUEUES;
    for ((group, topic), committed_offsets) in &tables.positions {
        let read_queue_count = tables.topics.get(topic).map_or(0, |counts| counts.read);
        let configured_ids = (0..read_queue_count).take(queue_budget);
        queue_budget = queue_budget.saturating_sub(configured_ids.len());
        let queue_ids: BTreeSet<i32> = configured_ids
            .chain(committed_offsets.keys().copied())
            .collect();
        for queue_id in queue_ids {
            let committed_offset = committed_offsets.get(&queue_id).copied();
            rows.push(consumer_progress_row(
                running,
                release,
                group,
                (topic, queue_id),
                committed_offset,
            )?);
        }
    }
    Ok(rows)
}

/// Returns a group's lag and next delivery for one queue.
fn consumer_progress_row(
    running: &RunningBroker<'_>,
    release: &Release,
    group: &str,
    (topic, queue_id): (&str, i32),
    committed_offset: Option<i64>,
) -> Result<GroupProgress, ReadError> {
    let max_offset = running.offset_range(topic, queue_id).max_offset;
    // The last consumed message is the one before the committed offset.
    let last_time = match committed_offset {
        Some(offset) => running.store_time(topic, queue_id, offset.wrapping_sub(1))?,
        None => None,
    };
    Ok(GroupProgress {
        group: group.to_owned(),
        topic: topic.to_owned(),
        queue_id,
        broker_offset: Some(max_offset),
        consumer_offset: committed_offset,
        diff: committed_offset.map(|committed_offset| max_offset.wrapping_sub(committed_offset)),
        last_time,
        is_clients_own: false,
        log_offset: None,
        kept: None,
        next: resume::resume_point(running, release, topic, queue_id, committed_offset)?,
    })
}
