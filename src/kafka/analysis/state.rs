//! Serializes the simulated broker's state in the format of the dumps from real brokers, so that
//! tests can compare the two.

use crate::kafka::format::batch::decrement_sequence;
use crate::kafka::format::layout::{self, DirSuffix};
use crate::kafka::format::snapshot;
use crate::kafka::release::ProducerQuirks;
use crate::kafka::startup::batches;
use crate::kafka::startup::load_log::PartitionLog;
use crate::kafka::startup::observations::OffsetCheckpoint;
use crate::kafka::startup::producers::ProducerEntry;
use crate::kafka::startup::segment::LogSegment;
use crate::kafka::startup::{BrokerException, StartupContext, StartupResult};
use crate::recovery::result::outcome::{EndKind, StartupEnd};
use crate::store::overlay::Overlay;
use crate::store::{ReadAt, StorePath};
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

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
    let (Some(before), Some(after)) = (before, after) else {
        return match (before, after) {
            (None, Some(_)) => Some("created"),
            (Some(_), None) => Some("deleted"),
            _ => None,
        };
    };
    let (before, after) = (read_all(before), read_all(after));
    if before == after {
        return None;
    }
    let shorter = before.len().min(after.len());
    let is_prefix = before.get(..shorter) == after.get(..shorter);
    let is_cut = before.len() > after.len();
    let longer = if is_cut { &before } else { &after };
    let is_zeros = longer
        .get(shorter..)
        .is_some_and(|rest| rest.iter().all(|byte| *byte == 0));
    Some(match (is_prefix, is_cut, is_zeros) {
        (false, _, _) => "rewritten",
        (true, true, true) => "padding-cut",
        (true, true, false) => "truncated",
        (true, false, true) => "padded",
        (true, false, false) => "appended",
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

fn producer_json(id: i64, producer: &ProducerEntry, old: ProducerQuirks) -> Value {
    let first_sequence = |last: i32, delta: i32| {
        if old.counts_sequences {
            last.wrapping_sub(delta)
        } else {
            decrement_sequence(last, delta)
        }
    };
    let batches: Vec<Value> = producer
        .batches
        .iter()
        .map(|batch| {
            let delta = i64::from(batch.offset_delta);
            json!([
                first_sequence(batch.last_sequence, batch.offset_delta),
                batch.last_sequence,
                batch.last_offset.wrapping_sub(delta),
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

fn snapshot_json(file: &dyn ReadAt, old: ProducerQuirks) -> Value {
    match snapshot::read(&read_all(file)) {
        Ok(entries) => {
            let by_id: BTreeMap<i64, Value> = entries
                .iter()
                .map(|entry| {
                    (
                        entry.producer_id,
                        producer_json(
                            entry.producer_id,
                            &ProducerEntry::from_snapshot_entry(entry, old),
                            old,
                        ),
                    )
                })
                .collect();
            by_id.into_values().collect()
        }
        Err(bad) => json!({"error": format!("{bad:?}")}),
    }
}

fn checkpoint_json(read: &OffsetCheckpoint) -> Value {
    match (&read.offsets, read.was_there) {
        (_, false) => Value::Null,
        (Some(offsets), true) => json!(offsets),
        (None, true) => json!({"error": "unreadable"}),
    }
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

impl StartupContext<'_> {
    /// Returns the simulated broker's state directly after log loading, as JSON.
    pub(crate) fn state_json(&mut self, end: &StartupEnd) -> Value {
        let result = match (&end.kind, &self.offline) {
            (EndKind::Started, _) => "ok",
            (_, Some(offline)) if end.rule.as_deref() == Some(offline.rule.id) => "offline",
            _ => "exception",
        };
        let root = StorePath::new("");
        let flag = self.observations.clean_shutdown_file.as_ref().map(|file| {
            let bytes = read_all(&**file);
            bytes.into_iter().map(char::from).collect::<String>()
        });
        let mut tree = Map::new();
        let mut put = |key: &str, value: Value| tree.insert(key.to_owned(), value);
        put(
            "cleanShutdown",
            self.observations.clean_shutdown_file.is_some().into(),
        );
        put("cleanShutdownFile", json!(flag));
        put(
            "recoveryPoints",
            checkpoint_json(&self.observations.recovery_points),
        );
        put(
            "logStartOffsets",
            checkpoint_json(&self.observations.log_starts),
        );
        put("result", result.into());
        if result == "exception" {
            put("exception", json!([{"rule": end.rule}]));
        }
        let states = self.all_logs_json(result == "exception");
        let dirs: BTreeSet<String> = self
            .store
            .list(&root)
            .unwrap_or_default()
            .into_iter()
            .filter(|entry| entry.is_dir)
            .map(|entry| entry.name)
            .collect();
        let original = Overlay::over(self.store);
        let partitions: Vec<Value> = dirs
            .iter()
            .map(|dir| self.partition_json(&original, &root.join(dir), states.get(dir)))
            .collect();
        put("partitions", partitions.into());
        let root_files: Map<String, Value> = files_in_folder(&self.disk, &root)
            .into_iter()
            .filter(|(name, _)| name != layout::LOCK)
            .map(|(name, file)| (name, size_and_crc(&*file)))
            .collect();
        put("rootAfter", root_files.into());
        Value::Object(tree)
    }

    /// Returns the state of every log in use. Reading the state maps lazily loaded indexes, which
    /// can create files, so the simulated disk is restored afterwards.
    fn all_logs_json(&mut self, failed: bool) -> BTreeMap<String, Value> {
        let mut trees = BTreeMap::new();
        if failed {
            return trees;
        }
        let disk = self.disk.clone();
        let logs = std::mem::take(&mut self.logs);
        for log in &logs {
            if !matches!(log.name.mark, DirSuffix::Delete | DirSuffix::Stray) {
                trees.insert(log.dir.as_str().to_owned(), self.log_json(log));
            }
        }
        self.logs = logs;
        self.disk = disk;
        trees
    }

    fn log_json(&mut self, log: &PartitionLog) -> Value {
        let segments: Vec<Value> = log
            .segments
            .values()
            .map(|segment| self.segment_json((**segment).clone()))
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
        let mut tree = json!({
            "logStartOffset": log.log_start,
            "logEndOffset": log.log_end,
            "recoveryPoint": log.recovery_point,
            "firstUnstableOffset": log.first_unstable,
            "localLogStartOffset": log.log_start,
            "topicId": log.topic_id,
            "segments": segments,
            "leaderEpochs": epochs,
            "producerMapEndOffset": log.producers.map_end,
            "producers": producers,
        });
        if !self.policy.has_local_log_start
            && let Value::Object(members) = &mut tree
        {
            members.remove("localLogStartOffset");
            let none = "AAAAAAAAAAAAAAAAAAAAAA";
            let id = log.topic_id.as_deref().unwrap_or(none);
            members.insert("topicId".to_owned(), id.into());
        }
        tree
    }

    fn segment_json(&mut self, mut segment: LogSegment) -> Value {
        let next = segment.read_next_offset(self).map(Value::from);
        let timestamp = segment
            .max_timestamp(self)
            .map(|(timestamp, _)| timestamp.into());
        // Older releases report index offsets as stored in the file, relative to the base offset.
        let is_relative = self.policy.old.is_some() || self.policy.indexes.are_checked();
        let base = if is_relative { segment.base_offset } else { 0 };
        let pairs = |entries: Vec<(i64, i64)>| {
            entries
                .into_iter()
                .map(|(key, value)| json!([key, value]))
                .collect::<Value>()
        };
        let index = match segment.offset_index.get(&mut self.disk) {
            Ok(index) => index
                .clone()
                .all_entries(&self.disk)
                .map(|all| {
                    pairs(
                        all.into_iter()
                            .map(|(a, b)| (a.wrapping_sub(base), b))
                            .collect(),
                    )
                })
                .map_err(BrokerException::from),
            Err(thrown) => Err(thrown),
        };
        let times = match segment.time_index.get(&mut self.disk) {
            Ok(index) => index
                .clone()
                .all_entries(&self.disk)
                .map(|all| {
                    pairs(
                        all.into_iter()
                            .map(|(a, b)| (a, b.wrapping_sub(base)))
                            .collect(),
                    )
                })
                .map_err(BrokerException::from),
            Err(thrown) => Err(thrown),
        };
        let aborted = segment.txn_index.all_entries(&self.disk).map(|all| {
            all.iter()
                .map(|txn| {
                    json!([
                        txn.producer_id,
                        txn.first_offset,
                        txn.last_offset,
                        txn.last_stable_offset
                    ])
                })
                .collect::<Value>()
        });
        json!({
            "baseOffset": segment.base_offset,
            "size": segment.size,
            "nextOffset": value_or_error_json(next),
            "maxTimestamp": value_or_error_json(timestamp),
            "index": value_or_error_json(index),
            "timeindex": value_or_error_json(times),
            "abortedTxns": value_or_error_json(aborted),
        })
    }

    fn partition_json(&self, original: &Overlay, dir: &StorePath, state: Option<&Value>) -> Value {
        let before = files_in_folder(original, dir);
        let after = files_in_folder(&self.disk, dir);
        let names: BTreeSet<&String> = before.keys().chain(after.keys()).collect();
        let mut changes = Map::new();
        let mut fates = Vec::new();
        for name in names {
            let was = before.get(name).map(|file| &**file);
            let is = after.get(name).map(|file| &**file);
            let how = file_change_label(was, is);
            if let Some(how) = how {
                changes.insert(name.clone(), how.into());
            }
            if name.ends_with(layout::LOG) {
                let is_renamed =
                    is.is_none() && after.contains_key(&format!("{name}{}", layout::DELETED));
                let (size, left) = (was.map(ReadAt::size), is.map(ReadAt::size));
                fates.push(json!({
                    "log": name,
                    "before": size,
                    "after": left,
                    "truncated": size.unwrap_or(0).saturating_sub(left.unwrap_or(0)),
                    "fate": match how {
                        _ if is_renamed => "renamed-deleted",
                        None => "kept",
                        Some("padding-cut") => "truncated",
                        Some(how) => how,
                    },
                }));
            }
        }
        let files: Map<String, Value> = after
            .iter()
            .map(|(name, file)| (name.clone(), size_and_crc(&**file)))
            .collect();
        let snapshots: Map<String, Value> = after
            .iter()
            .filter(|(name, _)| name.ends_with(layout::SNAPSHOT))
            .map(|(name, file)| {
                let tree = snapshot_json(&**file, self.policy.producer_quirks);
                (name.clone(), tree)
            })
            .collect();
        let (recovered, rebuilt) = self.recovered_and_rebuilt_segments(dir);
        let point = self
            .observations
            .recovery_points
            .offsets
            .as_ref()
            .and_then(|offsets| offsets.get(dir.as_str()))
            .copied()
            .unwrap_or(0);
        let mut tree = json!({
            "dir": dir.as_str(),
            "loaded": state.is_some(),
            "recoveryPointUsed": point,
            "segmentFates": fates,
            "changes": changes,
            "recoveredSegments": recovered,
            "rebuiltSegments": rebuilt,
            "filesAfter": files,
            "snapshots": snapshots,
        });
        if let (Some(state), Value::Object(members)) = (state, &mut tree) {
            members.insert("state".to_owned(), state.clone());
        }
        tree
    }

    /// Returns the base offsets of the recovered segments and of those with rebuilt indexes. The
    /// broker's log lines name the partition and not the folder, so the recovery of a `-future`
    /// folder is listed under the partition's name.
    fn recovered_and_rebuilt_segments(&self, dir: &StorePath) -> (Vec<i64>, Vec<i64>) {
        let mut recovered = Vec::new();
        let mut rebuilt = Vec::new();
        for (walked, (walk, indexes)) in &self.observations.walks {
            let marks = [DirSuffix::Delete, DirSuffix::Future, DirSuffix::Stray];
            let named = layout::parse_dir_name(walked.as_str(), &marks)
                .map(|name| format!("{}-{}", name.topic, name.partition));
            if named.as_deref() == Some(dir.as_str()) {
                recovered.extend(walk);
            }
            if walked == dir {
                rebuilt.extend(indexes);
            }
        }
        (recovered, rebuilt)
    }

    /// Returns the state after an immediate clean shutdown: the checkpoints, the clean shutdown
    /// file and the changed partition files.
    pub(crate) fn state_after_shutdown_json(
        &self,
        loaded: &Overlay,
        closed: &StartupResult,
    ) -> Value {
        let root = StorePath::new("");
        let text = |name: &str| {
            let file = self.disk.find(&root.join(name))?;
            Some(read_all(self.disk.reader(file)))
        };
        let flag = text(layout::CLEAN_SHUTDOWN_FILE)
            .map(|bytes| bytes.into_iter().map(char::from).collect::<String>());
        let offsets = |name: &str| {
            text(name).map(|bytes| {
                let read = crate::kafka::format::checkpoint::entries(
                    &bytes,
                    crate::kafka::format::checkpoint::offset_entry,
                );
                read.unwrap_or_default()
                    .into_iter()
                    .map(|(topic, partition, offset)| {
                        (format!("{topic}-{partition}"), offset.into())
                    })
                    .collect::<Map<String, Value>>()
            })
        };
        let mut changes = Map::new();
        for entry in self.store.list(&root).unwrap_or_default() {
            let dir = root.join(&entry.name);
            if !entry.is_dir {
                continue;
            }
            let (before, after) = (
                files_in_folder(loaded, &dir),
                files_in_folder(&self.disk, &dir),
            );
            let changed: Map<String, Value> = after
                .iter()
                .filter_map(|(name, file)| {
                    let was = before.get(name).map(|file| &**file);
                    let how = file_change_label(was, Some(&**file))?;
                    let bytes = read_all(&**file);
                    Some((
                        name.clone(),
                        json!([how, bytes.len(), crc32fast::hash(&bytes)]),
                    ))
                })
                .collect();
            if !changed.is_empty() {
                changes.insert(entry.name, changed.into());
            }
        }
        let mut tree = json!({
            "result": if closed.is_ok() { "ok" } else { "exception" },
            "cleanShutdownFile": flag,
            "recoveryPoints": offsets(layout::RECOVERY_POINTS),
            "changes": changes,
        });
        if let Value::Object(members) = &mut tree {
            let starts = json!(offsets(layout::LOG_START_OFFSETS));
            members.insert("logStartOffsets".to_owned(), starts);
        }
        tree
    }
}
