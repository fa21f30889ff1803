//! Opens the KRaft metadata log as `KafkaMetadataLog` (later `KafkaRaftLog`) and
//! `KafkaRaftClient#initialize` do. Every KRaft node does this before it loads any partition, and
//! any exception is fatal.
//!
//! What the node does once it contacts the quorum is not simulated: rewriting `quorum-state`,
//! truncating to the leader and fetching.

use super::batches::BatchReader;
use super::load_log::{CheckpointedState, PartitionLog};
use super::rebuild_producers::{ProducerReplayParams, rebuild_producers};
use super::segment::LogSegment;
use super::{
    BrokerException, ExceptionDetails, StartupContext, StartupResult, bad_file_name_exception,
    fatal_exception_at,
};
use crate::format::batch::{BatchHeader, HEADER_TO_MAGIC};
use crate::format::layout::{
    self, DirSuffix, METADATA_TOPIC_ID, PartitionDirName, RaftSnapshotName, SnapshotState,
};
use crate::format::quorum_state::QuorumState;
use crate::format::{legacy, metadata_record};
use crate::options::SegmentConfig;
use crate::release::SupportedRelease;
use crate::rules;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{ReadAt, StorePath};
use storescope_model::facts;
use storescope_model::{Facts, Location, Rule};

/// The state from which the metadata log is loaded. Kafka ignores the clean shutdown file and the
/// checkpoints for this log, so all its segments are always recovered.
const ALL_UNFLUSHED: CheckpointedState = CheckpointedState {
    had_clean_shutdown: false,
    recovery_point: 0,
    log_start: 0,
    is_tiered: false,
    config: SegmentConfig::METADATA_LOG,
};

/// The metadata snapshots, oldest first.
type RaftSnapshots = BTreeMap<RaftSnapshotName, StorePath>;

impl StartupContext<'_> {
    /// Recovers the metadata log and initialises the Raft state.
    pub(crate) fn open_metadata_log(&mut self) -> StartupResult {
        if !self.is_rule_enabled(&rules::RAFT_OPENED) {
            return Ok(());
        }
        let dir = StorePath::new(layout::METADATA_DIR);
        let first_step = self.next_step_number();
        self.mutes_server_log = true;
        self.record_file_step(&rules::RAFT_OPENED, &dir);
        let mut uncaught = None;
        let failed = match self.load_metadata_log(&dir) {
            Ok(()) => None,
            Err(BrokerException::Read(error)) => return Err(BrokerException::Read(error)),
            Err(BrokerException::Io(failure) | BrokerException::Storage(failure)) => {
                self.handle_load_failure(&dir, failure.into(), &mut uncaught)
            }
            Err(thrown) => self.handle_load_failure(&dir, thrown, &mut uncaught),
        };
        self.mutes_server_log = false;
        self.record_partition_load(dir, first_step, failed);
        uncaught.map_or(Ok(()), |failure| Err(failure.into()))
    }

    fn load_metadata_log(&mut self, dir: &StorePath) -> StartupResult {
        let name = PartitionDirName {
            topic: layout::METADATA_TOPIC.to_owned(),
            partition: 0,
            mark: DirSuffix::None,
        };
        let mut log = PartitionLog::load(self, dir, name, ALL_UNFLUSHED)?;
        // The log is kept even if initialisation fails, because its truncation has already
        // happened.
        let ready = self.initialize_raft(&mut log);
        self.metadata_log = Some(log);
        ready
    }

    /// Reconciles the recovered metadata log with its newest snapshot, reads it to the end and
    /// validates the quorum state.
    fn initialize_raft(&mut self, log: &mut PartitionLog) -> StartupResult {
        self.run_scheduled_writes()?;
        self.ensure_metadata_topic_id(log)?;
        let mut snapshots = self.recover_raft_snapshots(log)?;
        let mut snapshot_end = 0;
        if let Some((newest, path)) = snapshots.pop_last() {
            snapshot_end = newest.end_offset;
            let log_epoch = log.epochs.latest().unwrap_or(0);
            let is_ahead_of_log = (newest.epoch, snapshot_end) > (log_epoch, log.log_end);
            if self.rule_applies(&rules::RAFT_SNAPSHOT_AHEAD, is_ahead_of_log) {
                self.truncate_to_snapshot(log, snapshot_end, &snapshots)?;
            }
            self.validate_raft_snapshot(&path)?;
            let is_empty_at_snapshot = log.log_start == snapshot_end && log.log_end == snapshot_end;
            if log.epochs.latest().is_none() && !is_empty_at_snapshot {
                let reason = "a log without a leader epoch";
                return Err(fatal_exception_at(&log.dir, 0, reason));
            }
        }
        self.read_metadata_to_end(log, snapshot_end)?;
        self.validate_quorum_state(&log.dir.join(layout::QUORUM_STATE))?;
        self.record_log_loaded(log);
        Ok(())
    }

    fn ensure_metadata_topic_id(&mut self, log: &PartitionLog) -> StartupResult {
        let path = log.dir.join(layout::PARTITION_METADATA);
        match log.topic_id.as_deref() {
            Some(METADATA_TOPIC_ID) => Ok(()),
            Some(_) => Err(refusal_exception(&rules::RAFT_TOPIC_ID, &path, facts! {})),
            None => {
                let text = format!("version: 0\ntopic_id: {METADATA_TOPIC_ID}");
                self.replace_file(&path, text.as_bytes())
            }
        }
    }

    /// Reproduces `recoverSnapshots`: returns the complete snapshots that reach the log start
    /// offset and deletes the others. Fails without deleting anything if the log needs a snapshot
    /// and has none.
    fn recover_raft_snapshots(&mut self, log: &PartitionLog) -> StartupResult<RaftSnapshots> {
        let mut retained = RaftSnapshots::new();
        let mut obsolete_paths = Vec::new();
        for name in self.disk.names_in(&log.dir) {
            if layout::split_raft_snapshot_extension(&name).is_none() {
                continue;
            }
            let path = log.dir.join(&name);
            let snapshot = layout::parse_raft_snapshot_name(&name)
                .ok_or_else(|| bad_file_name_exception(&path))?;
            if snapshot.state == SnapshotState::Complete && snapshot.end_offset >= log.log_start {
                retained.insert(snapshot, path);
            } else if self.is_rule_enabled(&rules::RAFT_SNAPSHOT_DELETED) {
                obsolete_paths.push(path);
            }
        }
        if log.log_start > 0 && retained.is_empty() {
            let facts = facts! { start = log.log_start };
            return Err(refusal_exception(&rules::RAFT_NO_SNAPSHOT, &log.dir, facts));
        }
        for path in obsolete_paths {
            self.disk.delete_all(&path);
            self.record_file_step(&rules::RAFT_SNAPSHOT_DELETED, &path);
        }
        Ok(retained)
    }

    /// Reproduces `truncateToLatestSnapshot`: empties the metadata log and restarts it at the
    /// snapshot's end offset. A snapshot can be ahead of the log if the node crashed just after
    /// fetching the snapshot, or if recovery truncated the log.
    fn truncate_to_snapshot(
        &mut self,
        log: &mut PartitionLog,
        snapshot_end: i64,
        older_snapshots: &RaftSnapshots,
    ) -> StartupResult {
        let mut changes = Vec::new();
        for mut segment in std::mem::take(&mut log.segments).into_values() {
            changes.extend(self.diagram.diagram_changes_for_deletion(&segment.path()));
            segment.change_suffix(self, layout::DELETED);
        }
        let location = Location::whole(&log.dir, 0);
        let facts = facts! { path = &log.dir, end = log.log_end, snapshot = snapshot_end };
        self.record_step(&rules::RAFT_SNAPSHOT_AHEAD, Some(location), facts, changes);
        self.restart_metadata_log_at(log, snapshot_end)?;
        for path in older_snapshots.values() {
            if let Some(file) = self.disk.find(path) {
                self.rename_file(file, StorePath::new(&format!("{path}{}", layout::DELETED)));
                self.record_file_step(&rules::RAFT_SNAPSHOT_DELETED, path);
            }
        }
        Ok(())
    }

    /// Gives a log without segments an empty one at `offset`, and resets its leader epochs and
    /// producer state.
    fn restart_metadata_log_at(&mut self, log: &mut PartitionLog, offset: i64) -> StartupResult {
        let config = SegmentConfig::METADATA_LOG;
        let segment = LogSegment::open(self, &log.dir, offset, config, layout::NO_SUFFIX);
        log.segments.insert(offset, Box::new(segment));
        log.log_start = offset;
        log.log_end = offset;
        log.recovery_point = log.recovery_point.min(offset);
        log.epochs.clear(self)?;
        log.producers.truncate_fully_and_start_at(self, offset);
        let replay = ProducerReplayParams {
            log_start: offset,
            target_offset: offset,
            from_clean_shutdown: false,
            before_segment_recovery: false,
        };
        rebuild_producers(
            self,
            &log.dir,
            &mut log.segments,
            &mut log.producers,
            replay,
        )
    }

    /// Reproduces `maybeLoadSnapshot`: the node reads the voters from the newest snapshot, and does
    /// not fall back to an older one.
    fn validate_raft_snapshot(&mut self, path: &StorePath) -> StartupResult {
        let file = self.disk.find(path);
        if !self.is_rule_enabled(&rules::RAFT_SNAPSHOT_CORRUPT) {
            return Ok(());
        }
        let Some(file) = file else {
            return Ok(());
        };
        match first_corrupt_snapshot_position(self.disk.reader(file), path)? {
            None => Ok(()),
            Some(at) => Err(BrokerException::Fatal(ExceptionDetails {
                rule: &rules::RAFT_SNAPSHOT_CORRUPT,
                place: Some(Location::before(path, at, 0)),
                facts: facts! { path = path, at = at },
            })),
        }
    }

    /// Reproduces `maybeLoadLog`: the node reads from the snapshot to the log end offset. If an
    /// empty last segment follows a gap, no batch reaches that offset and the node loops forever.
    fn read_metadata_to_end(&mut self, log: &mut PartitionLog, mut next: i64) -> StartupResult {
        let mut visited = BTreeSet::new();
        while self.rule_applies(&rules::RAFT_READ_STUCK, next < log.log_end) {
            if !visited.insert(next) {
                let facts = facts! { next = next, end = log.log_end };
                return Err(refusal_exception(&rules::RAFT_READ_STUCK, &log.dir, facts));
            }
            let Some((&floor, _)) = log.segments.range(..=next).next_back() else {
                return Err(fatal_exception_at(
                    &log.dir,
                    0,
                    "an offset before the log's start",
                ));
            };
            for (_, segment) in log.segments.range_mut(floor..) {
                if segment.translate_offset(self, next)?.is_some() {
                    next = segment.read_next_offset(self)?;
                    break;
                }
            }
        }
        Ok(())
    }

    /// Validates `quorum-state` as `QuorumState#initialize` does.
    fn validate_quorum_state(&mut self, path: &StorePath) -> StartupResult {
        let Some(file) = self.disk.find(path) else {
            return Ok(());
        };

        match QuorumState::read(&self.read_text(file)?) {
            Some(state) if is_supported_quorum_state(&state, self.policy.release) => {}
            // Up to 3.7, a file that cannot be parsed is deleted instead of failing startup.
            None if self.is_rule_enabled(&rules::RAFT_QUORUM_RESET) => {
                self.disk.delete(file);
                self.record_file_step(&rules::RAFT_QUORUM_RESET, path);
            }
            _ => {
                return Err(refusal_exception(
                    &rules::RAFT_QUORUM_UNREADABLE,
                    path,
                    facts! {},
                ));
            }
        }
        Ok(())
    }
}

fn refusal_exception(rule: &'static Rule, path: &StorePath, mut facts: Facts) -> BrokerException {
    facts.insert("path".into(), path.into());
    let place = Some(Location::whole(path, 0));
    BrokerException::Fatal(ExceptionDetails { rule, place, facts })
}

/// Returns true if `release` accepts `state`. Releases before 3.7 ignore the file's version, and
/// 3.7 accepts only version 0.
fn is_supported_quorum_state(state: &QuorumState, release: SupportedRelease) -> bool {
    if release < SupportedRelease::R3_7_2 {
        return state.has_fields_of_version(0);
    }
    let knows_version = release > SupportedRelease::R3_7_2 || state.version == 0;
    knows_version && state.has_fields_of_version(state.version)
}

/// Returns the position in a KRaft snapshot file at which Kafka's `RecordsSnapshotReader` throws,
/// if any. That reader ignores a partly written last batch and does not require the snapshot
/// footer.
fn first_corrupt_snapshot_position(
    file: &dyn ReadAt,
    path: &StorePath,
) -> StartupResult<Option<u64>> {
    let is_shorter_than_header = (1..HEADER_TO_MAGIC).contains(&file.size());
    if is_shorter_than_header {
        return Ok(Some(0));
    }
    let mut batches = BatchReader::new(file, path, 0, file.size());
    loop {
        let position = batches.position();
        match check_next_snapshot_batch(&mut batches) {
            Ok(SnapshotBatch::Valid) => {}
            Ok(SnapshotBatch::EndOfFile) => {
                // `RecordsSnapshotReader` validates the length of a torn batch as soon as its first
                // twelve bytes are present. `peek` needs one byte more, so its limit is raised by
                // one.
                let torn_batch = batches.peek(file.size().saturating_add(1))?;
                let is_corrupt =
                    torn_batch.is_some_and(|batch| !is_plausible_header(&batch.header));
                return Ok(is_corrupt.then_some(position));
            }
            Err(error @ BrokerException::Read(_)) => return Err(error),
            Ok(SnapshotBatch::Invalid) | Err(_) => return Ok(Some(position)),
        }
    }
}

fn is_plausible_header(header: &BatchHeader) -> bool {
    let is_long = header
        .length()
        .is_ok_and(|length| length >= legacy::MIN_MESSAGE_SIZE);
    is_long && (0..=2).contains(&header.magic().unwrap_or(0))
}

/// The result of reading one batch of a KRaft snapshot.
enum SnapshotBatch {
    Valid,
    Invalid,
    /// No complete batch remains.
    EndOfFile,
}

fn check_next_snapshot_batch(batches: &mut BatchReader<'_>) -> StartupResult<SnapshotBatch> {
    let Some(batch) = batches.next()? else {
        return Ok(SnapshotBatch::EndOfFile);
    };
    batches.ensure_valid(&batch)?;
    let lacks_snapshot_header = batch.position == 0
        && batches.control_record_type(&batch)? != Some(metadata_record::SNAPSHOT_HEADER);
    if batch.magic != 2 || lacks_snapshot_header {
        return Ok(SnapshotBatch::Invalid);
    }
    Ok(SnapshotBatch::Valid)
}
