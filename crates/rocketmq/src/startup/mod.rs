//! Simulates the broker's startup procedures, from `load()` until dispatch has caught up.
//!
//! One context holds the state of the simulated broker, as `DefaultMessageStore` does. A phase with
//! working state is a type that borrows the context: `FileLoader`, `StartFileSearch`,
//! `LogRecovery`, `DLedgerRecovery` and `Dispatcher`. The phases run in this order:
//!
//! | phase | reproduces |
//! |---|---|
//! | read the metadata files | `ConfigManager#load`, `RocksDBConfigManager` |
//! | load the log, queues, checkpoint and index | `DefaultMessageStore#load`, `CompactionStore#load`, `IndexService#load` |
//! | find the end of each queue | `ConsumeQueue#recover`, `ConsumeQueueExt#recover` |
//! | choose the first log file to scan | `CommitLog#isMappedFileMatchedRecover` |
//! | scan, validate and dispatch messages | `CommitLog#recoverNormally`, `#recoverAbnormally`, `DLedgerMmapFileStore#recover` |
//! | truncate the log and the queues | `truncateDirtyFiles`, `truncateDirtyLogicFiles` |
//! | compute each queue's offsets | `recoverTopicQueueTable` |
//! | resume dispatch | `DefaultMessageStore#start`, `ReputMessageService` |
//!
//! Every decision is recorded as a step of the trace. Steps also describe changes to the store map,
//! the diagram in which the log, each queue and each index file have a lane.
//!
//! A module may import only those above it in this table.
//!
//! | module | purpose |
//! |---|---|
//! | [`metadata`] | Reads topics, groups, consumer offsets and controller membership. |
//! | [`record`] | Validates commit log records. |
//! | `common` | Holds the state that all phases share. |
//! | `compaction` | Recovers compacted topics. |
//! | `key_index` | Loads and rebuilds the message key index. |
//! | `dispatch` | Dispatches a message to its queue and to the index. |
//! | `queues` | Recovers and truncates consume queue files. |
//! | `recover` | Scans and truncates the commit log. |
//! | `load` | Runs the phases of `DefaultMessageStore#load`. |
//! | `reput` | Resumes dispatch. |
//! | `dledger` | Recovers a DLedger log. |
//! | `rocksdb_store` | Recovers consume queues in RocksDB. |
//! | `start_file` | Chooses the first log file to scan. |

pub(crate) mod common;
pub(crate) mod compaction;
pub(crate) mod dispatch;
pub(crate) mod dledger;
pub(crate) mod key_index;
pub(crate) mod load;
pub mod metadata;
pub mod queues;
pub mod record;
pub(crate) mod recover;
pub(crate) mod reput;
pub(crate) mod rocksdb_store;
pub(crate) mod start_file;

use super::format::checkpoint::Checkpoint;
use super::format::layout::{self, FileRole, Layout, QueueKey};
use super::options::Settings;
use super::release::ConfirmOffset;
use crate::ids;
use common::mapped_file_queue::MappedFileQueue;
use common::observations::StartupObservations;
use common::store_log::SimulatedBrokerLog;
use dispatch::DispatchEffectsSinceLastStep;
use key_index::index_service::IndexService;
use queues::consume_queues::ConsumeQueues;
use queues::special_queues::RocksDbAndBatchQueues;
use record::check_message::{BrokerCopyBufferSize, RecordCheckOptions};
use record::delay_levels::DelayLevels;
use record::log_scanner::RecordValidator;
use rocksdb_store::double_write::RocksDbQueueCopy;
use rocksdb_store::rocksdb_queues::RocksDbQueues;
use std::collections::BTreeMap;
use storescope_bytes::decode::num::pos_of;
use storescope_bytes::store::overlay::{FileNo, Overlay};
use storescope_bytes::store::{ReadError, Store};
use storescope_model::facts;
use storescope_model::replay::map::{Lane, LaneKind, MapFile, StoreMap};
use storescope_model::replay::sub_steps::SubStepRecorder;
use storescope_model::replay::trace::{Change, Mark, TraceRecorder};
use storescope_model::result::outcome::{EndKind, Outcome, StartupEnd};
use storescope_model::versions::release::ActiveRules;
use storescope_model::{Facts, Location, Progress, Rule};

/// The id of the finding that the broker ignores a file of the wrong size and all later ones.
pub(crate) const FILES_IGNORED: &str = ids::FILES_IGNORED;

pub const PROCESS_OFFSET: Mark = Mark::PROCESS_OFFSET;
pub const MIN_OFFSET: Mark = Mark::new("minOffset");
pub const MAX_OFFSET: Mark = Mark::new("maxOffset");
pub const MAX_PHY_OFFSET_OF_CONSUME_QUEUE: Mark = Mark::END_OF_QUEUES;
pub const REPUT_FROM_OFFSET: Mark = Mark::new("reputFromOffset");
pub const CONFIRM_OFFSET: Mark = Mark::new("confirmOffset");
pub const PHYSIC_MSG_TIMESTAMP: Mark = Mark::new("physicMsgTimestamp");
pub const LOGICS_MSG_TIMESTAMP: Mark = Mark::new("logicsMsgTimestamp");
pub const INDEX_MSG_TIMESTAMP: Mark = Mark::new("indexMsgTimestamp");

/// The topic of the messages that are scheduled in the timer wheel. It has one queue.
pub const TIMER_TOPIC: &str = "rmq_sys_wheel_timer";

/// The reason why a simulated startup ends early.
pub(crate) enum StartupError {
    Refused {
        rule: &'static Rule,
        facts: Facts,
    },
    Hangs {
        rule: &'static Rule,
        facts: Facts,
    },
    /// The store uses a storage format that is not simulated, so there is no verdict. The localized
    /// text with key `end.<id>` explains why.
    Unsupported {
        id: &'static str,
        facts: Facts,
    },
    Unreadable(ReadError),
}

impl From<ReadError> for StartupError {
    fn from(error: ReadError) -> Self {
        Self::Unreadable(error)
    }
}

/// The result of a part of the simulated startup.
pub(crate) type StartupResult<T = ()> = Result<T, StartupError>;

/// The state of one simulated startup: the broker's memory, the files that it has written, and the
/// steps so far.
pub(crate) struct StartupContext<'s> {
    pub(crate) store: &'s Store,
    pub(crate) settings: &'s Settings,
    /// The recovery behaviours that the simulated release has. The set is cached because it is
    /// consulted many times per message.
    pub(crate) rules: ActiveRules<'s>,
    pub(crate) disk: Overlay,
    pub(crate) recorder: TraceRecorder,
    pub(crate) diagram: StoreDiagramBuilder,
    on_progress: &'s mut dyn FnMut(Progress),
    progress: Progress,

    pub(crate) log: MappedFileQueue,
    /// Set after recovery if the log is a DLedger log.
    pub(crate) dledger: Option<dledger::DLedgerState<'s>>,
    pub(crate) compacted: Vec<compaction::CompactedQueue>,
    pub(crate) queues: ConsumeQueues,
    pub(crate) index: IndexService,
    pub(crate) checkpoint: Checkpoint,
    pub(crate) confirm_offset: i64,
    /// The delay levels known so far. There are none until `ScheduleMessageService#load`.
    pub(crate) delays: DelayLevels,
    pub(crate) copy_buffer: BrokerCopyBufferSize,
    /// The effects of dispatch since the last recorded step.
    pub(crate) dispatched: DispatchEffectsSinceLastStep,
    pub(crate) scan: recover::LogScanState,
    pub(crate) reput: reput::ReputState,
    /// The consume queues in RocksDB, once their database is open. `None` for a store with
    /// file-based queues.
    pub(crate) rocksdb: Option<RocksDbQueues>,
    /// The RocksDB copy of the file-based consume queues (double write), once its database is open.
    pub(crate) rocksdb_copy: Option<RocksDbQueueCopy>,
    /// The queues that are not stored in ordinary queue files.
    pub(crate) special_queues: RocksDbAndBatchQueues,
    pub(crate) observations: StartupObservations,
    pub(crate) store_log: SimulatedBrokerLog,
    /// Records the effect of each single message, if message-by-message playback was requested.
    pub(crate) playback: Option<SubStepRecorder>,
}

/// Holds the diagram of the store as it is before startup, and numbers the files and rows that
/// startup adds to the diagram.
pub(crate) struct StoreDiagramBuilder {
    pub(crate) before: StoreMap,
    next_lane_index: usize,
    next_file_index: usize,
}

impl StoreDiagramBuilder {
    /// Creates the diagram of the store before recovery. The log, each queue and each index file
    /// get a lane. Log and queue files whose names are not offsets are left out.
    fn new(store: &Store, layout: &Layout) -> Self {
        let mut map = StoreMap::with_log("commitlog", NO_OFFSET);
        let mut add_lane = |kind, name, log_start| {
            let lane = map.lanes.len();
            map.lanes.push(Lane {
                kind,
                name,
                log_start,
            });
            lane
        };
        let mut queue_lanes: BTreeMap<QueueKey, usize> = BTreeMap::new();
        for (path, role) in layout.files() {
            let size = store.get(path).map_or(0, |file| file.size());
            let (lane, start) = match role {
                FileRole::CommitLog { start: Some(start) } => (LOG_LANE, *start),
                FileRole::Queue {
                    queue,
                    start: Some(start),
                } => {
                    let lane = *queue_lanes.entry(queue.clone()).or_insert_with(|| {
                        let log_start = queues::consume_queues::first_log_offset(store, path);
                        add_lane(LaneKind::Queue, queue.label(), log_start)
                    });
                    (lane, *start)
                }
                FileRole::Index => {
                    let log_start = key_index::index_service::begin_phy_offset(store, path);
                    let lane = add_lane(LaneKind::Index, path.name().to_owned(), log_start);
                    // An index file has a lane to itself, so it starts at the lane's beginning.
                    (lane, 0)
                }
                _ => continue,
            };
            map.files.push(MapFile {
                path: path.clone(),
                lane,
                start,
                size,
            });
        }
        Self {
            next_lane_index: map.lanes.len(),
            next_file_index: map.files.len(),
            before: map,
        }
    }

    /// Returns the total size of the commit log files before recovery.
    pub fn log_bytes(&self) -> u64 {
        let log_files = self
            .before
            .files
            .iter()
            .filter(|file| file.lane == LOG_LANE);
        log_files.map(|file| file.size).fold(0, u64::saturating_add)
    }

    /// Adds a sample to the diagram's time axis, which maps log offsets to store times.
    pub(crate) fn add_time_sample(&mut self, log_offset: i64, store_time: i64) {
        self.before.clock.push((log_offset, store_time));
    }

    /// Allocates the index of a newly created file in the diagram of the store.
    pub(crate) fn allocate_file_index(&mut self) -> usize {
        let index = self.next_file_index;
        self.next_file_index = self.next_file_index.saturating_add(1);
        index
    }

    /// Allocates the index of the lane of a new queue or index file in the diagram of the store.
    pub(crate) fn allocate_lane_index(&mut self) -> usize {
        let index = self.next_lane_index;
        self.next_lane_index = self.next_lane_index.saturating_add(1);
        index
    }
}

/// Returns the store time of the furthest message that recovery has sampled, which stands for the
/// time of the broker's last write. Returns `None` if recovery has seen no message.
pub(crate) fn last_store_time(outcome: &Outcome) -> Option<i64> {
    outcome.map.clock.last().map(|(_, time)| *time)
}

/// The index of the commit log's row in the diagram of the store.
pub(crate) const LOG_LANE: usize = 0;

/// The value of a log offset that is not set, both in the broker and in the diagram of the store.
pub(crate) const NO_OFFSET: i64 = -1;

impl<'s> StartupContext<'s> {
    /// Creates the state for simulating a startup on `store`, including the diagram of the store's
    /// files before recovery.
    pub(crate) fn new(
        store: &'s Store,
        settings: &'s Settings,
        layout: &Layout,
        on_progress: &'s mut dyn FnMut(Progress),
    ) -> Self {
        let diagram = StoreDiagramBuilder::new(store, layout);
        let log_bytes = diagram.log_bytes();
        let keep_transcript = false;
        Self {
            store,
            settings,
            rules: settings.rules(),
            disk: Overlay::over(store),
            recorder: TraceRecorder::default(),
            diagram,
            on_progress,
            progress: Progress {
                bytes: 0,
                of: log_bytes,
            },
            log: MappedFileQueue::new(settings.mapped_file_size_commit_log),
            dledger: None,
            compacted: Vec::new(),
            queues: ConsumeQueues::default(),
            index: IndexService::new(settings),
            checkpoint: Checkpoint::default(),
            confirm_offset: NO_OFFSET,
            delays: DelayLevels::default(),
            copy_buffer: if settings.release.policy().keeps_buffer {
                BrokerCopyBufferSize::REUSED
            } else {
                BrokerCopyBufferSize::PER_RECORD
            },
            dispatched: DispatchEffectsSinceLastStep::default(),
            scan: recover::LogScanState::default(),
            reput: reput::ReputState::default(),
            rocksdb: None,
            rocksdb_copy: None,
            special_queues: RocksDbAndBatchQueues::detect(layout, settings),
            observations: StartupObservations::default(),
            store_log: SimulatedBrokerLog::new(settings.release, keep_transcript),
            playback: None,
        }
    }

    /// Returns true if `condition` holds and the simulated release has the recovery behaviour
    /// `rule`.
    pub(crate) fn rule_applies(&self, rule: &'static Rule, condition: bool) -> bool {
        condition && self.is_rule_enabled(rule)
    }

    /// Returns true if the simulated release has the recovery behaviour `rule`. Tests can disable a
    /// behaviour to see its effect.
    pub(crate) fn is_rule_enabled(&self, rule: &'static Rule) -> bool {
        self.rules.has(rule)
    }

    /// Returns the options for validating a record. `crc` and `body` are the broker's `checkCRC`
    /// and `readBody`.
    pub(crate) fn record_validation_options(
        &self,
        crc: bool,
        body: bool,
    ) -> RecordCheckOptions<'_> {
        RecordCheckOptions {
            crc,
            body,
            dup_info: false,
            property_crc: self.settings.force_verify_prop_crc,
            buffer: self.copy_buffer,
            delays: &self.delays,
            splits_values: self.settings.release.policy().splits_values,
            rules: self.rules,
        }
    }

    /// Returns the options with which recovery validates a record: it reads the body, and requires
    /// `DUP_INFO` with `duplicationEnable`.
    pub(crate) fn recovery_validation_options(&self, check_crc: bool) -> RecordCheckOptions<'_> {
        RecordCheckOptions {
            dup_info: self.settings.duplication_enable,
            ..self.record_validation_options(check_crc, true)
        }
    }

    /// Returns the options with which dispatch validates a record: it skips the body and the CRC.
    pub(crate) fn dispatch_validation_options(&self) -> RecordCheckOptions<'_> {
        self.record_validation_options(false, false)
    }

    /// Returns record validation options that borrow nothing, so that they can be kept for later
    /// reads.
    pub(crate) fn new_record_validator(&self, crc: bool) -> RecordValidator {
        RecordValidator {
            crc,
            dup_info: false,
            property_crc: self.settings.force_verify_prop_crc,
            buffer: self.copy_buffer,
            delays: self.delays.clone(),
            release: self.settings.release,
            without: self.settings.without_rule.clone(),
        }
    }

    /// Records a step of the trace, together with the broker log lines printed since the previous
    /// step.
    pub(crate) fn record_step(
        &mut self,
        rule: &'static Rule,
        place: Option<Location>,
        facts: Facts,
        changes: Vec<Change>,
    ) {
        let log = self.store_log.take();
        self.recorder
            .step_with_log(rule, place, facts, changes, Vec::new(), log);
    }

    /// Records a step of the trace that leaves the diagram of the store unchanged.
    pub(crate) fn record_decision(
        &mut self,
        rule: &'static Rule,
        location: Option<Location>,
        facts: Facts,
    ) {
        self.record_step(rule, location, facts, Vec::new());
    }

    /// Records the step at which the broker refuses to start, and returns the corresponding error.
    pub(crate) fn record_startup_failure(
        &mut self,
        rule: &'static Rule,
        place: Option<Location>,
        facts: Facts,
    ) -> StartupError {
        self.record_decision(rule, place, facts.clone());
        StartupError::Refused { rule, facts }
    }

    /// Records the step at which the broker hangs, and returns the corresponding error.
    pub(crate) fn record_startup_hang(
        &mut self,
        rule: &'static Rule,
        place: Option<Location>,
        facts: Facts,
    ) -> StartupError {
        self.record_decision(rule, place, facts.clone());
        StartupError::Hangs { rule, facts }
    }

    /// Records a new value of a tracked offset or timestamp, such as `processOffset`, and returns
    /// the change for the trace.
    pub(crate) fn record_tracked_value_change(
        &mut self,
        mark: &Mark,
        from: Option<i64>,
        to: Option<i64>,
    ) -> Change {
        self.observations.update_tracked_value(mark, from, to);
        Change::Mark {
            mark: mark.clone(),
            from,
            to,
        }
    }

    /// Reproduces `getConfirmOffset`. The result is normally the end of the log. The stored offset
    /// is returned instead with `duplicationEnable`, for a controller-mode node without a role, and
    /// in releases that do not maintain the offset.
    pub(crate) fn confirm_offset(&self) -> i64 {
        match self.settings.release.policy().confirm_offset {
            ConfirmOffset::NotKept => self.confirm_offset,
            _ if self.settings.duplication_enable => self.confirm_offset,
            _ if self.settings.waits_for_role() && !self.reput.is_master => self.confirm_offset,
            _ => self.log.max_offset(),
        }
    }

    /// Sets the confirm offset in memory and in the in-memory checkpoint.
    pub(crate) fn set_confirm_offset(&mut self, offset: i64) {
        self.confirm_offset = offset;
        self.checkpoint.confirm_phy_offset = offset;
    }

    /// Returns a location that covers an entire file.
    pub(crate) fn file_location(&self, file: FileNo) -> Location {
        Location::whole(&self.disk.path(file), self.disk.size(file))
    }

    /// Adds `bytes` to the number of log bytes processed and notifies the caller.
    pub(crate) fn report_progress(&mut self, bytes: u64) {
        self.progress.advance(bytes);
        (self.on_progress)(self.progress);
    }
}

impl StartupError {
    /// Converts the error into the outcome's description of how startup ended.
    pub(crate) fn into_startup_end(self, after_load: bool) -> StartupEnd {
        let (kind, rule, facts, unread) = match self {
            Self::Refused { rule, facts } => (EndKind::Refused, Some(rule), facts, None),
            Self::Hangs { rule, facts } => (EndKind::Hangs, Some(rule), facts, None),
            Self::Unsupported { id, facts } => {
                return StartupEnd {
                    facts,
                    ..StartupEnd::without_verdict(id)
                };
            }
            Self::Unreadable(error) => (EndKind::Unreadable, None, Facts::new(), Some(error)),
        };
        StartupEnd {
            kind,
            rule: rule.map(|rule| rule.id.into()),
            facts,
            after_load,
            unread,
            ..StartupEnd::started()
        }
    }
}

impl StartupContext<'_> {
    /// Fails if the file listing is incomplete or the log is an unsupported DLedger setup, because
    /// any verdict would then be wrong.
    pub(crate) fn ensure_log_is_supported(&self) -> StartupResult {
        self.store.is_listed()?;
        if self.settings.dledger_commit_log && self.supported_dledger_dir().is_none() {
            let older = layout::commit_log_dir();
            let has_older_log = self
                .store
                .list(&older)
                .is_some_and(|files| !files.is_empty());
            return Err(StartupError::Unsupported {
                id: "beside.dledger",
                facts: if has_older_log {
                    facts! { older = &older }
                } else {
                    Facts::new()
                },
            });
        }
        Ok(())
    }
}

/// Converts a commit log offset and length into a location in a file.
pub(crate) fn log_location(broker: &StartupContext<'_>, offset: i64, length: i32) -> Location {
    let length = pos_of(i64::from(length));
    match broker.log.file_containing(offset) {
        Some(file) => Location::before(
            &broker.disk.path(file.file),
            pos_of(offset.wrapping_sub(file.from)),
            length,
        ),
        None => Location::missing(&layout::log_dir(broker.store)),
    }
}
