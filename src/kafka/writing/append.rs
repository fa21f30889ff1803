//! Simulates a running broker that appends one batch and then shuts down or crashes.
//!
//! An appended batch is in the segment file at once, but only in the page cache. The recovery point
//! records how far the log was flushed, and only a clean shutdown writes `.kafka_cleanshutdown`
//! (`LogManager#shutdown`).
//!
//! The append writes no index entries. One is due every 4,096 bytes, and segment recovery or a
//! clean shutdown adds those that are due.

use super::batch::{BatchHeaderFields, encode_batch};
use crate::broker::{BadRequest, RecoveryOptions, RecoveryResult};
use crate::kafka::analysis::recover_without;
use crate::kafka::format::checkpoint::{self, offset_entry};
use crate::kafka::format::layout;
use crate::kafka::format::record::Record;
use crate::kafka::open::detect_version::detect_release;
use crate::kafka::release::Release;
use crate::kafka::startup::batches::{BatchReader, read_small_file};
use crate::recovery::edit::{self, Edit, HexBytes};
use crate::recovery::lab_action::{SimulatedMessageSpec, WriteStage};
use crate::store::{ReadError, Store, StorePath};

/// Returns the edits that remove all partitions and leave the files of a clean shutdown.
pub fn edits_to_empty(store: &Store) -> Vec<Edit> {
    let entries = store.list(&StorePath::new("")).unwrap_or_default();
    let folders = entries.into_iter().filter(|entry| entry.is_dir);
    let folders = folders.map(|entry| Edit::delete(StorePath::new(&entry.name)));
    let offsets = [
        layout::RECOVERY_POINTS,
        layout::LOG_START_OFFSETS,
        layout::REPLICATION_OFFSETS,
    ];
    let offsets = offsets.map(|name| Edit::Create {
        path: StorePath::new(name),
        bytes: HexBytes(checkpoint::write(std::iter::empty())),
    });
    let flag = Edit::Create {
        path: StorePath::new(layout::CLEAN_SHUTDOWN_FILE),
        bytes: HexBytes::default(),
    };
    folders.chain(offsets).chain([flag]).collect()
}

/// Simulates appending `message` after the successful startup `started`, with the broker stopping
/// at the write stage `until`. Returns the resulting directory.
pub fn simulate_append(
    started: &RecoveryResult,
    options: &RecoveryOptions,
    message: &SimulatedMessageSpec,
    until: WriteStage,
) -> Result<Option<Store>, BadRequest> {
    let Some(ready) = started.stages.first().map(|stage| stage.after.to_store()) else {
        return Ok(None);
    };
    let Ok(Some((stored, end))) = append_batch(&ready, message) else {
        return Ok(None);
    };
    let mut edits = vec![Edit::delete(StorePath::new(layout::CLEAN_SHUTDOWN_FILE))];
    if matches!(until, WriteStage::Forced | WriteStage::Stopped) {
        edits.extend(advance_recovery_point(&stored, message, end).ok());
    }
    let Ok(left) = edit::apply(&stored, &edits) else {
        return Ok(None);
    };
    if until != WriteStage::Stopped {
        return Ok(Some(left));
    }
    let (release, _) = Release::choose(options.release.as_deref(), &left, detect_release)?;
    let stopped = recover_without(&left, options, release, false, None, &mut |_| {})?;
    Ok(stopped.stages.last().map(|stage| stage.after.to_store()))
}

fn partition_dir(message: &SimulatedMessageSpec) -> StorePath {
    StorePath::new(&format!("{}-{}", message.topic, message.queue))
}

/// Appends a batch to the partition's last segment. Returns the new store and the new log end
/// offset.
fn append_batch(
    ready: &Store,
    message: &SimulatedMessageSpec,
) -> Result<Option<(Store, i64)>, ReadError> {
    let folder = partition_dir(message);
    let is_segment =
        |path: &&StorePath| path.parent() == folder && path.name().ends_with(layout::LOG);
    let segments = ready.files().map(|(path, _)| path).filter(is_segment);
    let first = layout::segment_file_path(&folder, 0, layout::LOG, "");
    let path = segments.max().cloned().unwrap_or(first);
    let mut end = layout::offset_from_name(path.name()).unwrap_or(0);
    let mut time = FIRST_TIME;
    let size = match ready.get(&path) {
        None => 0,
        Some(file) => {
            let mut batches = BatchReader::new(&**file, &path, 0, file.size());
            while let Ok(Some(batch)) = batches.next() {
                end = batch.last_offset(&path).unwrap_or(end).saturating_add(1);
                time = batch.max_timestamp(&path).unwrap_or(time);
            }
            file.size()
        }
    };
    let records: Vec<Record> = (0..message.count.clamp(1, MAX_RECORDS))
        .map(|number| {
            let delta = i64::from(number);
            Record {
                offset: end.saturating_add(delta),
                timestamp: time.saturating_add(1000).saturating_add(delta),
                key: (!message.keys.is_empty()).then(|| message.keys.clone().into_bytes()),
                value: Some(message.body_of(number).into_bytes()),
                ..Record::default()
            }
        })
        .collect();
    let end = end.saturating_add(i64::try_from(records.len()).unwrap_or(0));
    let Some(bytes) = encode_batch(&BatchHeaderFields::PLAIN, &records) else {
        return Ok(None);
    };
    let bytes = HexBytes(bytes);
    let edit = match ready.get(&path) {
        None => Edit::Create { path, bytes },
        Some(_) => Edit::Write {
            path,
            offset: size,
            bytes,
        },
    };
    Ok(Some((edit::apply(ready, &[edit])?, end)))
}

/// The maximum number of records in one simulated batch.
const MAX_RECORDS: u32 = 1000;
/// The timestamp to use if the segment has no record yet: 2026-01-01.
const FIRST_TIME: i64 = 1_767_225_600_000;

/// Returns the edit that sets the partition's recovery point to `end` in the checkpoint file, which
/// marks the log as flushed up to there.
fn advance_recovery_point(
    store: &Store,
    message: &SimulatedMessageSpec,
    end: i64,
) -> Result<Edit, ReadError> {
    let path = StorePath::new(layout::RECOVERY_POINTS);
    let points = match store.get(&path) {
        Some(file) => {
            checkpoint::entries(&read_small_file(&**file)?, offset_entry).unwrap_or_default()
        }
        None => Vec::new(),
    };
    let is_other = |(topic, partition, _): &(String, i32, i64)| {
        *topic != message.topic || *partition != message.queue
    };
    let mut points: Vec<_> = points.into_iter().filter(is_other).collect();
    points.push((message.topic.clone(), message.queue, end));
    let lines = points.into_iter();
    let lines = lines.map(|(topic, partition, offset)| format!("{topic} {partition} {offset}"));
    Ok(Edit::Create {
        path,
        bytes: HexBytes(checkpoint::write(lines)),
    })
}

#[doc(hidden)]
pub use crate::kafka::compat::writing_append::*;
