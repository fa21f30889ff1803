//! Serializes the simulated broker's state in the format of the dumps from real brokers, so that
//! tests can compare the two.

use crate::format::batch::decrement_sequence;
use crate::format::checkpoint;
use crate::format::index::AbortedTxn;
use crate::format::layout::{self, DirSuffix};
use crate::format::snapshot;
use crate::release::ProducerQuirks;
use crate::startup::batches;
use crate::startup::index::{LazyIndex, MappedIndexEntry};
use crate::startup::load_log::PartitionLog;
use crate::startup::observations::OffsetCheckpoint;
use crate::startup::producers::ProducerEntry;
use crate::startup::segment::LogSegment;
use crate::startup::{BrokerException, StartupContext, StartupResult};
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::store::find::is_zeros;
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadAt, StorePath};
use storescope_model::result::outcome::{EndKind, StartupEnd};

/// The label of a file that lost only trailing zeros.
const PADDING_TRUNCATED: &str = "padding-cut";

/// Reads an entire file into memory. Memory use does not matter here, because the state dump is
/// meant for tests.
fn read_all(file: &dyn ReadAt) -> Vec<u8> {
    batches::read_small_file(file).unwrap_or_default()
}

fn size_and_crc(file: &dyn ReadAt) -> Value {
    let bytes = read_all(file);
    json!([bytes.len(), crc32fast::hash(&bytes)])
}

/// Returns the label that the test dumps of real brokers use for a file's change, such as
/// "truncated", or `None` if it is unchanged.
fn file_change_label(
    before: Option<&dyn ReadAt>,
    after: Option<&dyn ReadAt>,
) -> Option<&'static str> {
    let (before, after) = match (before, after) {
        (None, None) => return None,
        (None, Some(_)) => return Some("created"),
        (Some(_), None) => return Some("deleted"),
        (Some(before), Some(after)) => (read_all(before), read_all(after)),
    };
    if before == after {
        return None;
    }
    let removed_tail = before.strip_prefix(after.as_slice());
    let added_tail = after.strip_prefix(before.as_slice());
    Some(match (removed_tail, added_tail) {
        (Some(tail), _) if is_zeros(tail) => PADDING_TRUNCATED,
        (Some(_), _) => "truncated",
        (None, Some(tail)) if is_zeros(tail) => "padded",
        (None, Some(_)) => "appended",
        (None, None) => "rewritten",
    })
}

/// The files directly in a folder, by file name.
type FilesByName = BTreeMap<String, Rc<dyn ReadAt>>;

fn files_in_folder(disk: &Overlay, dir: &StorePath) -> FilesByName {
    disk.names_in(dir)
        .into_iter()
        .filter_map(|name| {
            let file = disk.find(&dir.join(&name))?;
            Some((name, disk.shared(file)))
        })
        .collect()
}

/// Returns the state of a producer. Each of its batches is an array of the first and last sequence
/// number, the first and last offset, and the timestamp.
fn producer_json(id: i64, producer: &ProducerEntry, quirks: ProducerQuirks) -> Value {
    let batches: Vec<Value> = producer
        .batches
        .iter()
        .map(|batch| {
            // A release that derives offsets from sequence numbers ignores their wraparound.
            let first_sequence = if quirks.counts_sequences {
                batch.last_sequence.wrapping_sub(batch.offset_delta)
            } else {
                decrement_sequence(batch.last_sequence, batch.offset_delta)
            };
            let first_offset = batch.last_offset.wrapping_sub(batch.offset_delta.into());
            json!([
                first_sequence,
                batch.last_sequence,
                first_offset,
                batch.last_offset,
                batch.timestamp
            ])
        })
        .collect();
    json!({
        "producerId": id,
        "epoch": producer.epoch,
        "coordinatorEpoch": producer.coordinator_epoch,
        "lastTimestamp": producer.last_timestamp,
        "currentTxnFirstOffset": producer.txn_first_offset,
        "batches": batches,
    })
}

fn snapshot_json(file: &dyn ReadAt, quirks: ProducerQuirks) -> Value {
    match snapshot::read(&read_all(file)) {
        Ok(entries) => {
            let by_id: BTreeMap<i64, Value> = entries
                .iter()
                .map(|entry| {
                    (
                        entry.producer_id,
                        producer_json(
                            entry.producer_id,
                            &ProducerEntry::from_snapshot_entry(entry, quirks),
                            quirks,
                        ),
                    )
                })
                .collect();
            by_id.into_values().collect()
        }
        Err(bad) => json!({"error": format!("{bad:?}")}),
    }
}

/// Decodes a file as ISO 8859-1, which keeps every byte.
fn latin1_text(file: &dyn ReadAt) -> String {
    read_all(file).into_iter().map(char::from).collect()
}

/// Returns the size and checksum of each file, by name.
fn sizes_and_crcs(files: &FilesByName) -> Map<String, Value> {
    files
        .iter()
        .map(|(name, file)| (name.clone(), size_and_crc(&**file)))
        .collect()
}

/// Returns the label, size and checksum of each file in `after` that differs from `before`.
fn changed_files_json(before: &FilesByName, after: &FilesByName) -> Map<String, Value> {
    let mut changes = Map::new();
    for (name, file) in after {
        let old_file = before.get(name).map(Rc::as_ref);
        if let Some(label) = file_change_label(old_file, Some(&**file)) {
            let bytes = read_all(&**file);
            let change = json!([label, bytes.len(), crc32fast::hash(&bytes)]);
            changes.insert(name.clone(), change);
        }
    }
    changes
}

/// Returns what loading did to the segment file `name`, whose change has the given `label`.
fn segment_fate_json(
    name: &str,
    label: Option<&str>,
    before: &FilesByName,
    after: &FilesByName,
) -> Value {
    let old_size = before.get(name).map(|file| file.size());
    let new_size = after.get(name).map(|file| file.size());
    let is_renamed =
        new_size.is_none() && after.contains_key(&format!("{name}{}", layout::DELETED));
    let fate = match label {
        _ if is_renamed => "renamed-deleted",
        None => "kept",
        Some(PADDING_TRUNCATED) => "truncated",
        Some(label) => label,
    };
    json!({
        "log": name,
        "before": old_size,
        "after": new_size,
        "truncated": old_size.unwrap_or(0).saturating_sub(new_size.unwrap_or(0)),
        "fate": fate,
    })
}

fn aborted_txn_json(txn: &AbortedTxn) -> Value {
    json!([
        txn.producer_id,
        txn.first_offset,
        txn.last_offset,
        txn.last_stable_offset
    ])
}

fn checkpoint_json(read: &OffsetCheckpoint) -> Value {
    match (&read.offsets, read.file_existed) {
        (_, false) => Value::Null,
        (Some(offsets), true) => json!(offsets),
        (None, true) => json!({"error": "unreadable"}),
    }
}

/// Returns the offsets in a checkpoint file by partition. A malformed file has none.
fn checkpoint_file_json(file: &dyn ReadAt) -> Map<String, Value> {
    let parsed = checkpoint::entries(&read_all(file), checkpoint::offset_entry);
    parsed
        .unwrap_or_default()
        .into_iter()
        .map(|(topic, partition, offset)| (format!("{topic}-{partition}"), offset.into()))
        .collect()
}

/// Returns the JSON value, or an `{"error": …}` object if the real broker would throw while
/// computing it.
fn value_or_error_json(value: StartupResult<Value>) -> Value {
    match value {
        Ok(value) => value,
        Err(BrokerException::Read(error)) => json!({"error": error.to_string()}),
        Err(_) => json!({"error": "exception"}),
    }
}

/// Sets a member of `object`, which must be a JSON object. A new member comes last.
fn set_member(object: &mut Value, key: &str, value: Value) {
    debug_assert!(object.is_object());
    if let Value::Object(members) = object {
        members.insert(key.to_owned(), value);
    }
}

/// How log loading ended, as the dumps distinguish it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LoadResult {
    Loaded,
    /// The broker caught an exception and took the directory offline.
    Offline,
    /// Loading did not finish, so the dump has no state for any log.
    Exception,
}

impl LoadResult {
    fn label(self) -> &'static str {
        match self {
            Self::Loaded => "ok",
            Self::Offline => "offline",
            Self::Exception => "exception",
        }
    }
}

impl StartupContext<'_> {
    /// Returns the simulated broker's state directly after log loading, as JSON.
    pub(crate) fn state_json(&mut self, end: &StartupEnd) -> Value {
        let result = self.load_result(end);
        let clean_shutdown_file = self.observations.clean_shutdown_file.as_deref();
        let mut state = json!({
            "cleanShutdown": clean_shutdown_file.is_some(),
            "cleanShutdownFile": clean_shutdown_file.map(latin1_text),
            "recoveryPoints": checkpoint_json(&self.observations.recovery_points),
            "logStartOffsets": checkpoint_json(&self.observations.log_starts),
            "result": result.label(),
        });
        if result == LoadResult::Exception {
            set_member(&mut state, "exception", json!([{"rule": end.rule}]));
        }
        set_member(&mut state, "partitions", self.all_partitions_json(result));
        set_member(&mut state, "rootAfter", self.root_files_json());
        state
    }

    fn load_result(&self, end: &StartupEnd) -> LoadResult {
        if end.kind == EndKind::Started {
            return LoadResult::Loaded;
        }
        match &self.offline {
            Some(failure) if end.rule.as_deref() == Some(failure.rule.id) => LoadResult::Offline,
            _ => LoadResult::Exception,
        }
    }

    /// Returns the size and checksum of each file in the directory's root, except the lock file.
    fn root_files_json(&self) -> Value {
        let mut files = files_in_folder(&self.disk, &StorePath::new(""));
        files.remove(layout::LOCK);
        sizes_and_crcs(&files).into()
    }

    /// Returns an entry for each folder of the input, sorted by name.
    fn all_partitions_json(&mut self, result: LoadResult) -> Value {
        let log_states = match result {
            LoadResult::Loaded | LoadResult::Offline => self.all_logs_json(),
            LoadResult::Exception => BTreeMap::new(),
        };
        let root = StorePath::new("");
        let entries = self.store.list(&root).unwrap_or_default().into_iter();
        let dirs: BTreeSet<String> = entries
            .filter(|entry| entry.is_dir)
            .map(|entry| entry.name)
            .collect();
        let original = Overlay::over(self.store);
        dirs.iter()
            .map(|dir| self.partition_json(&original, &root.join(dir), log_states.get(dir)))
            .collect()
    }

    /// Returns the state of every log in use. Reading the state maps lazily loaded indexes, which
    /// can create files, so the simulated disk is restored afterwards.
    fn all_logs_json(&mut self) -> BTreeMap<String, Value> {
        let mut dumps = BTreeMap::new();
        let disk = self.disk.clone();
        let logs = std::mem::take(&mut self.logs);
        for log in &logs {
            if !matches!(log.name.mark, DirSuffix::Delete | DirSuffix::Stray) {
                dumps.insert(log.dir.as_str().to_owned(), self.log_json(log));
            }
        }
        self.logs = logs;
        self.disk = disk;
        dumps
    }

    /// Returns the in-memory state of a loaded log.
    fn log_json(&mut self, log: &PartitionLog) -> Value {
        /// Kafka's `Uuid.ZERO_UUID`, which older releases report for a log without a topic id.
        const ZERO_TOPIC_ID: &str = "AAAAAAAAAAAAAAAAAAAAAA";
        let segments: Vec<Value> = log
            .segments
            .values()
            .map(|segment| self.segment_json(segment))
            .collect();
        let epochs: Vec<Value> = log
            .epochs
            .entries
            .iter()
            .map(|(epoch, start)| json!([epoch, start]))
            .collect();
        let producers: Vec<Value> = log
            .producers
            .by_id()
            .into_iter()
            .map(|(id, entry)| producer_json(id, entry, self.policy.producer_quirks))
            .collect();
        let mut dump = json!({
            "logStartOffset": log.first_offset(),
            "logEndOffset": log.log_end,
            "recoveryPoint": log.recovery_point,
            "firstUnstableOffset": log.first_unstable,
            "localLogStartOffset": log.log_start,
            "topicId": log.topic_id,
            "segments": segments,
            "leaderEpochs": epochs,
            "producerMapEndOffset": log.producers.end_offset,
            "producers": producers,
        });
        // Older releases have no local log start offset, and always report a topic id.
        if !self.policy.has_local_log_start
            && let Value::Object(members) = &mut dump
        {
            members.remove("localLogStartOffset");
            let id = log.topic_id.as_deref().unwrap_or(ZERO_TOPIC_ID);
            members.insert("topicId".to_owned(), id.into());
        }
        dump
    }

    /// Returns the state of a segment and the entries of its indexes.
    fn segment_json(&mut self, segment: &LogSegment) -> Value {
        // Reading the indexes opens them, which must not change the loaded segment.
        let mut segment = segment.clone();
        let next_offset = segment.read_next_offset(self).map(Value::from);
        let max_timestamp = segment
            .max_timestamp(self)
            .map(|(timestamp, _)| timestamp.into());
        // Releases up to 2.2, which map indexes on opening, report index offsets as stored in the
        // file, relative to the base offset.
        let base = if self.policy.maps_indexes_on_open() {
            segment.base_offset
        } else {
            0
        };
        let offset_index = self.index_json(&mut segment.offset_index, |(offset, position)| {
            json!([offset.wrapping_sub(base), position])
        });
        let time_index = self.index_json(&mut segment.time_index, |(timestamp, offset)| {
            json!([timestamp, offset.wrapping_sub(base)])
        });
        let aborted = segment
            .txn_index
            .all_entries(&self.disk)
            .map(|entries| entries.iter().map(aborted_txn_json).collect());
        json!({
            "baseOffset": segment.base_offset,
            "size": segment.size,
            "nextOffset": value_or_error_json(next_offset),
            "maxTimestamp": value_or_error_json(max_timestamp),
            "index": value_or_error_json(offset_index),
            "timeindex": value_or_error_json(time_index),
            "abortedTxns": value_or_error_json(aborted),
        })
    }

    /// Opens an offset or time index, and returns its entries as an array.
    fn index_json(
        &mut self,
        index: &mut LazyIndex,
        entry_json: impl Fn(MappedIndexEntry) -> Value,
    ) -> StartupResult<Value> {
        let entries = index.get(&mut self.disk)?.all_entries(&self.disk)?;
        Ok(entries.into_iter().map(entry_json).collect())
    }

    /// Returns what loading did to the files in `dir`. `state` is the state of its log, if that is
    /// loaded.
    fn partition_json(&self, original: &Overlay, dir: &StorePath, state: Option<&Value>) -> Value {
        let before = files_in_folder(original, dir);
        let after = files_in_folder(&self.disk, dir);
        let names: BTreeSet<&String> = before.keys().chain(after.keys()).collect();
        let mut changes = Map::new();
        let mut segment_fates = Vec::new();
        for name in names {
            let old_file = before.get(name).map(Rc::as_ref);
            let new_file = after.get(name).map(Rc::as_ref);
            let label = file_change_label(old_file, new_file);
            if let Some(label) = label {
                changes.insert(name.clone(), label.into());
            }
            if name.ends_with(layout::LOG) {
                segment_fates.push(segment_fate_json(name, label, &before, &after));
            }
        }
        let (recovered, rebuilt) = self.recovered_and_rebuilt_segments(dir);
        let recovery_points = self.observations.recovery_points.offsets.as_ref();
        let recovery_point = recovery_points.and_then(|offsets| offsets.get(dir.as_str()));
        let mut dump = json!({
            "dir": dir.as_str(),
            "loaded": state.is_some(),
            "recoveryPointUsed": recovery_point.copied().unwrap_or(0),
            "segmentFates": segment_fates,
            "changes": changes,
            "recoveredSegments": recovered,
            "rebuiltSegments": rebuilt,
            "filesAfter": sizes_and_crcs(&after),
            "snapshots": self.snapshots_json(&after),
        });
        if let Some(state) = state {
            set_member(&mut dump, "state", state.clone());
        }
        dump
    }

    /// Returns the content of each producer snapshot among `files`, by name.
    fn snapshots_json(&self, files: &FilesByName) -> Map<String, Value> {
        let quirks = self.policy.producer_quirks;
        files
            .iter()
            .filter(|(name, _)| name.ends_with(layout::SNAPSHOT))
            .map(|(name, file)| (name.clone(), snapshot_json(&**file, quirks)))
            .collect()
    }

    /// Returns the base offsets of the recovered segments and of those with rebuilt indexes. The
    /// broker's log lines name the partition and not the folder, so the recovery of a `-future`
    /// folder is listed under the partition's name.
    fn recovered_and_rebuilt_segments(&self, dir: &StorePath) -> (Vec<i64>, Vec<i64>) {
        let mut recovered = Vec::new();
        let mut rebuilt = Vec::new();
        for (log_dir, (recovered_bases, rebuilt_bases)) in &self.observations.walks {
            let marks = [DirSuffix::Delete, DirSuffix::Future, DirSuffix::Stray];
            let partition =
                layout::parse_dir_name(log_dir.as_str(), &marks).map(|name| name.topic_partition());
            if partition.as_deref() == Some(dir.as_str()) {
                recovered.extend(recovered_bases);
            }
            if log_dir == dir {
                rebuilt.extend(rebuilt_bases);
            }
        }
        (recovered, rebuilt)
    }

    /// Returns the state after an immediate clean shutdown: the checkpoints, the clean shutdown
    /// file and the changed partition files.
    pub(crate) fn state_after_shutdown_json(
        &self,
        disk_after_loading: &Overlay,
        shutdown_result: &StartupResult,
    ) -> Value {
        let root = StorePath::new("");
        let clean_shutdown_text = self.root_file(layout::CLEAN_SHUTDOWN_FILE).map(latin1_text);
        let mut changes = Map::new();
        let entries = self.store.list(&root).unwrap_or_default();
        for entry in entries.into_iter().filter(|entry| entry.is_dir) {
            let dir = root.join(&entry.name);
            let before = files_in_folder(disk_after_loading, &dir);
            let after = files_in_folder(&self.disk, &dir);
            let changed_files = changed_files_json(&before, &after);
            if !changed_files.is_empty() {
                changes.insert(entry.name, changed_files.into());
            }
        }
        json!({
            "result": if shutdown_result.is_ok() { "ok" } else { "exception" },
            "cleanShutdownFile": clean_shutdown_text,
            "recoveryPoints": self.root_file(layout::RECOVERY_POINTS).map(checkpoint_file_json),
            "changes": changes,
            "logStartOffsets": self.root_file(layout::LOG_START_OFFSETS).map(checkpoint_file_json),
        })
    }

    /// Returns a file in the root of the simulated disk.
    fn root_file(&self, name: &str) -> Option<&dyn ReadAt> {
        let file = self.disk.find(&StorePath::new("").join(name))?;
        Some(self.disk.reader(file))
    }
}
