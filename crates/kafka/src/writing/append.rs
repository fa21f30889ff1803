//! Simulates a running broker that appends one batch and then shuts down or crashes.
//!
//! An appended batch is in the segment file at once, but only in the page cache. The recovery point
//! records how far the log was flushed, and only a clean shutdown writes `.kafka_cleanshutdown`
//! (`LogManager#shutdown`).
//!
//! The append writes no index entries. One is due every 4,096 bytes, and segment recovery or a
//! clean shutdown adds those that are due.

use super::batch::{BatchHeaderFields, encode_batch};
use crate::analysis::recover_without;
use crate::format::checkpoint::{self, offset_entry};
use crate::format::layout;
use crate::format::record::Record;
use crate::open::detect_version::detect_release;
use crate::release::Release;
use crate::startup::batches::{BatchReader, read_small_file};
use crate::startup::none_if_thrown;
use storescope_bytes::decode::num::long_len;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::{BadRequest, RecoveryOptions, RecoveryResult};
use storescope_model::edit::{self, Edit, HexBytes};
use storescope_model::lab_action::{SimulatedMessageSpec, WriteStage};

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
    let offsets = offsets
        .map(|name| Edit::create(StorePath::new(name), checkpoint::write(std::iter::empty())));
    let flag = Edit::create(StorePath::new(layout::CLEAN_SHUTDOWN_FILE), Vec::new());
    folders.chain(offsets).chain([flag]).collect()
}

/// Returns the edit that writes a log of committed offsets with one commit, for partition 0 of
/// `topic`. [`crate::format::group_record`] describes the record. Returns `None` if a name
/// is too long.
pub(crate) fn first_commit_edit(group: &str, topic: &str, offset: i64) -> Option<Edit> {
    const KEY_TYPE: i16 = 1;
    const VALUE_VERSION: i16 = 3;
    let text = |text: &str| {
        let length = i16::try_from(text.len()).ok()?.to_be_bytes();
        Some([&length, text.as_bytes()].concat())
    };
    let (partition, epoch) = (0i32.to_be_bytes(), BatchHeaderFields::PLAIN.leader_epoch);
    let key: [&[u8]; _] = [
        &KEY_TYPE.to_be_bytes(),
        &text(group)?,
        &text(topic)?,
        &partition,
    ];
    let value: [&[u8]; _] = [
        &VALUE_VERSION.to_be_bytes(),
        &offset.to_be_bytes(),
        &epoch.to_be_bytes(),
        &text("")?,
        &FIRST_TIME.to_be_bytes(),
    ];
    let record = Record {
        timestamp: FIRST_TIME,
        key: Some(key.concat()),
        value: Some(value.concat()),
        ..Record::default()
    };
    let dir = StorePath::new(&format!("{}-0", layout::GROUPS_TOPIC));
    let path = layout::segment_file_path(&dir, 0, layout::LOG, layout::NO_SUFFIX);
    Some(Edit::create(
        path,
        encode_batch(&BatchHeaderFields::PLAIN, &[record])?,
    ))
}

/// Simulates appending `message` after the successful startup `recovery`, with the broker stopping
/// at the write stage `until`. Returns the resulting directory, or `None` if the append cannot be
/// simulated on these files. A failed read is not an error of the request: the store records it.
pub fn simulate_append(
    recovery: &RecoveryResult,
    options: &RecoveryOptions,
    message: &SimulatedMessageSpec,
    until: WriteStage,
) -> Result<Option<Store>, BadRequest> {
    let Some(startup) = recovery.stages.first() else {
        return Ok(None);
    };
    let Ok(Some((appended_store, log_end))) = append_batch(&startup.after.to_store(), message)
    else {
        return Ok(None);
    };
    // A running broker has no clean shutdown file, and only a flush moves the recovery point.
    let mut edits = vec![Edit::delete(StorePath::new(layout::CLEAN_SHUTDOWN_FILE))];
    if matches!(until, WriteStage::Forced | WriteStage::Stopped) {
        // If the checkpoint cannot be read, it stays as it is.
        edits.extend(advance_recovery_point(&appended_store, message, log_end).ok());
    }
    let Ok(crashed_store) = edit::apply(&appended_store, &edits) else {
        return Ok(None);
    };
    if until != WriteStage::Stopped {
        return Ok(Some(crashed_store));
    }
    files_after_clean_shutdown(&crashed_store, options)
}

/// Returns the files as a clean shutdown leaves them, which is the last stage of a simulated
/// recovery.
fn files_after_clean_shutdown(
    store: &Store,
    options: &RecoveryOptions,
) -> Result<Option<Store>, BadRequest> {
    let (release, _) = Release::choose(options.release.as_deref(), store, detect_release)?;
    let with_state = false;
    let restart = recover_without(store, options, release, with_state, None, &mut |_| {})?;
    Ok(restart.stages.last().map(|stage| stage.after.to_store()))
}

fn partition_dir(message: &SimulatedMessageSpec) -> StorePath {
    StorePath::new(&format!("{}-{}", message.topic, message.queue))
}

/// Appends a batch to the partition's last segment, which is created if there is none. Returns the
/// new store and the new log end offset, or `None` if the batch cannot be encoded.
fn append_batch(
    store: &Store,
    message: &SimulatedMessageSpec,
) -> Result<Option<(Store, i64)>, ReadError> {
    let path = active_segment_path(store, &partition_dir(message));

    let SegmentEnd {
        next_offset,
        last_timestamp,
    } = read_segment_end(store, &path)?;
    let first_timestamp = last_timestamp.saturating_add(BATCH_INTERVAL_MS);
    let records = simulated_records(message, next_offset, first_timestamp);
    let Some(bytes) = encode_batch(&BatchHeaderFields::PLAIN, &records).map(HexBytes) else {
        return Ok(None);
    };
    let edit = match store.get(&path) {
        None => Edit::Create { path, bytes },
        Some(file) => Edit::Write {
            path,
            offset: file.size(),
            bytes,
        },
    };
    let log_end = next_offset.saturating_add(long_len(records.len()));
    Ok(Some((edit::apply(store, &[edit])?, log_end)))
}

/// The offset and the timestamp from which an appended batch continues.
struct SegmentEnd {
    next_offset: i64,
    last_timestamp: i64,
}

/// Finds where the readable batches of a segment end. An empty or missing segment ends at its base
/// offset and at [`FIRST_TIME`].
fn read_segment_end(store: &Store, path: &StorePath) -> Result<SegmentEnd, ReadError> {
    let mut end = SegmentEnd {
        next_offset: layout::offset_from_name(path.name()).unwrap_or(0),
        last_timestamp: FIRST_TIME,
    };
    let Some(file) = store.get(path) else {
        return Ok(end);
    };
    let mut batches = BatchReader::new(&**file, path, 0, file.size());
    while let Some(batch) = none_if_thrown(batches.next())?.flatten() {
        // A batch with an incomplete header counts as one record without a timestamp.
        let last_offset = batch.last_offset(path).unwrap_or(end.next_offset);
        end.next_offset = last_offset.saturating_add(1);
        end.last_timestamp = batch.max_timestamp(path).unwrap_or(end.last_timestamp);
    }
    Ok(end)
}

/// Returns the path of the last segment in `dir`, or that of a new one at offset 0.
fn active_segment_path(store: &Store, dir: &StorePath) -> StorePath {
    store
        .files()
        .map(|(path, _)| path)
        .filter(|path| path.parent() == *dir && path.name().ends_with(layout::LOG))
        .max()
        .cloned()
        .unwrap_or_else(|| layout::segment_file_path(dir, 0, layout::LOG, layout::NO_SUFFIX))
}

/// Returns the records of `message`, with consecutive offsets and timestamps.
fn simulated_records(
    message: &SimulatedMessageSpec,
    first_offset: i64,
    first_timestamp: i64,
) -> Vec<Record> {
    (0..message.limited_count())
        .map(|number| Record {
            offset: first_offset.saturating_add(number.into()),
            timestamp: first_timestamp.saturating_add(number.into()),
            key: (!message.keys.is_empty()).then(|| message.keys.clone().into_bytes()),
            value: Some(message.body_of(number).into_bytes()),
            ..Record::default()
        })
        .collect()
}

/// The time between a segment's last batch and the simulated one.
const BATCH_INTERVAL_MS: i64 = 1000;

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
    Ok(Edit::create(path, checkpoint::write_offsets(points)))
}
