//! Repairs the metadata log of a cluster's only controller. If startup truncates that log, the
//! broker no longer knows its topics.
//!
//! KRaft accepts neither an empty batch nor a gap in the offsets, so a destroyed range is filled
//! with one record for each offset:
//!
//! - An idle controller writes only `NoOpRecord`s, each in a batch of 72 bytes. A range of exactly
//!   that density held nothing else.
//! - Otherwise the range gets records for the topics whose folders the metadata no longer knows,
//!   and `NoOpRecord`s for the rest.
//! - A range at the beginning first gets the records that the cluster was formatted with, which
//!   include `metadata.version`, and the node's registration if a later record changes it.
//!
//! If the end of the log is destroyed, the records for such topics are appended in its place. The
//! unlimited retention of a rebuilt topic is always appended, because a range has no room for it.
//!
//! The repair is offered only if no remaining record depends on a lost one, because the controller
//! fails on replaying such a record.

use super::encoding::{
    BatchStamp, config_record, no_op_record, producer_ids_record, registration_record,
};
use super::lost_topics::{FolderEvidence, StoredTopic, has_all_partitions};
use crate::format::batch::HEADER;
use crate::format::layout::{self, DirSuffix};
use crate::ids;
use crate::open::bootstrap;
use crate::open::cluster::read_node_id;
use crate::open::cluster_image::ClusterImage;
use crate::open::replicas::NodeReplicationState;
use crate::release::SegmentReadMode;
use crate::repairs::filler::{LENGTH, MissingBatchRange, length_field, overwrite_at, update_crc};
use crate::repairs::segments::{self, SegmentRepairs};
use crate::startup::batches::BatchReader;
use crate::survey::intact_batches::for_each_intact_batch;
use crate::survey::runs::intact_batch_at;
use std::ops::Range;
use storescope_bytes::decode::num::{pos_of, u64_of, usize_of};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::{self, Edit};
use storescope_model::result::plan::Repair;

const NO_OP_BATCH_BYTES: u64 = 72;
/// The largest batch that KRaft accepts (`KafkaRaftClient.MAX_BATCH_SIZE_BYTES`).
const LARGEST_BATCH: u64 = 8 << 20;

/// At most this many control records precede the first metadata record of a log.
const LEADING_CONTROL_RECORDS: i64 = 3;

/// Returns a repair of the metadata log, if it is damaged and the repaired log replays without
/// errors. A torn tail needs no repair unless records can be rebuilt in its place.
pub(super) fn repair_damaged_log(
    store: &Store,
    options: &RecoveryOptions,
    read_mode: SegmentReadMode,
    replicas: &NodeReplicationState,
) -> Result<Option<Repair>, ReadError> {
    let repaired = repair_metadata_segments(store, read_mode)?;
    let has_holes = repaired.destroyed_ranges().next().is_some();
    if !has_holes && repaired.edits.is_empty() {
        return Ok(None);
    }
    let restored = edit::apply(store, &repaired.edits)?;
    let has_lost_records = has_holes || repaired.truncated_tail().is_some();
    // The folders show a partition's entire assignment only if there is no other node.
    let mut lost = LostRecords::default();
    if has_lost_records && replicas.is_single_node() {
        lost = LostRecords::rebuild(&restored)?;
        if !lost.topics.is_empty() && !has_all_partitions(store, options, &lost.topics) {
            return Ok(None);
        }
        lost.records
            .splice(0..0, rebuild_first_records(&restored, &repaired)?);
    }
    let replaces_records = has_holes || !lost.records.is_empty();
    // Startup truncates a torn tail itself.
    let is_truncation = |edit: &Edit| matches!(edit, Edit::Truncate { .. });
    if !replaces_records && repaired.edits.iter().all(is_truncation) {
        return Ok(None);
    }
    let Some(writes) = replacement_edits(&restored, read_mode, &repaired, &lost.records)? else {
        return Ok(None);
    };
    let mut edits = repaired.edits;
    edits.extend(writes);
    edits.extend(append_settings(
        &edit::apply(store, &edits)?,
        lost.safe_settings,
    )?);
    if !replays_without_errors(&edit::apply(store, &edits)?)? {
        return Ok(None);
    }
    let id = if replaces_records {
        ids::REPAIR_METADATA_FILLED
    } else {
        ids::REPAIR_METADATA_RESTORED
    };
    Ok(Some(Repair::new(id, edits)))
}

/// Appends `records` to the repaired log. They replace nothing, so their batch is not marked.
fn append_settings(repaired: &Store, records: Vec<Vec<u8>>) -> Result<Option<Edit>, ReadError> {
    let end = ClusterImage::read_past_damage(repaired)?.map(|image| image.end);
    let batch = last_batch_stamp(repaired)?
        .zip(end)
        .and_then(|(stamp, end)| stamp.encode(end, records));
    let batch = batch.filter(|batch| u64_of(batch.len()) <= LARGEST_BATCH);
    Ok(batch.and_then(|batch| append_edit(repaired, batch)))
}

/// Returns the edit that adds `batches` to the last segment of the log.
pub(super) fn append_edit(store: &Store, batches: Vec<u8>) -> Option<Edit> {
    let folder = store.only_folder(&StorePath::new(layout::METADATA_DIR));
    let segments = folder
        .files()
        .filter(|(path, _)| path.name().ends_with(layout::LOG));
    let (path, file) = segments.last()?;
    Some(Edit::write(path.clone(), file.size(), batches))
}

/// Returns a lower bound on the records in a destroyed end of the only controller's metadata log.
/// No later offset shows their number, but the partition folders need them.
pub(crate) fn count_records_in_lost_tail(
    store: &Store,
    read_mode: SegmentReadMode,
) -> Result<u64, ReadError> {
    let repaired = repair_metadata_segments(store, read_mode)?;
    if repaired.truncated_tail().is_none() {
        return Ok(0);
    }
    Ok(u64_of(LostRecords::rebuild(store)?.records.len()))
}

pub(super) fn repair_metadata_segments(
    store: &Store,
    read_mode: SegmentReadMode,
) -> Result<SegmentRepairs, ReadError> {
    segments::repair_segments(store, read_mode, &StorePath::new(layout::METADATA_DIR))
}

/// Returns the edits that fill every destroyed range of the log. Each of `rebuilt_records` takes
/// the earliest offset that may have held one, and the rest replace a truncated tail.
///
/// `restored` must have the edits of `repaired` applied. Returns `None` if a range cannot be filled
/// or a record finds no room.
fn replacement_edits(
    restored: &Store,
    read_mode: SegmentReadMode,
    repaired: &SegmentRepairs,
    rebuilt_records: &[Vec<u8>],
) -> Result<Option<Vec<Edit>>, ReadError> {
    let mut edits = Vec::new();
    let mut unplaced = rebuilt_records;
    for hole in repaired.destroyed_ranges() {
        let Some(range) = FillableRange::for_hole(restored, read_mode, hole)? else {
            return Ok(None);
        };
        let encoded = if range.held_only_no_ops() {
            range.encode_no_op_batches()
        } else {
            let count = unplaced.len().min(usize_of(range.offset_count()));
            let (records, rest) = unplaced.split_at(count);
            unplaced = rest;
            range.encode_padded_batch(records)
        };
        let Some(bytes) = encoded else {
            return Ok(None);
        };
        edits.push(hole.write_edit(bytes));
    }
    if unplaced.is_empty() {
        return Ok(Some(edits));
    }
    let Some(tail) = repaired.truncated_tail() else {
        return Ok(None);
    };
    let Some(batch) = batch_to_append(restored, tail.offsets.start, unplaced)? else {
        return Ok(None);
    };
    edits.push(tail.write_edit(batch));
    Ok(Some(edits))
}

/// Returns a batch of `records` that continues the log in `store` at `log_end`, or `None` if the
/// controller would not replay it.
fn batch_to_append(
    store: &Store,
    log_end: i64,
    records: &[Vec<u8>],
) -> Result<Option<Vec<u8>>, ReadError> {
    // A snapshot that ends after the log hides the offsets before its end.
    let replayed_end = ClusterImage::read_past_damage(store)?.map(|image| image.end);
    if replayed_end != Some(log_end) {
        return Ok(None);
    }
    Ok(last_batch_stamp(store)?.and_then(|stamp| stamp.encode_marked_batches(log_end, records)))
}

/// Returns the stamp of the log's last intact batch.
pub(super) fn last_batch_stamp(store: &Store) -> Result<Option<BatchStamp>, ReadError> {
    let mut last = None;
    for_each_intact_batch(
        store,
        &StorePath::new(layout::METADATA_DIR),
        &mut |_, intact| {
            last = Some(BatchStamp::of(&intact.batch));
            Ok(())
        },
    )?;
    Ok(last)
}

/// Returns true if the metadata log has a version, no hole, and no record that needs a lost one.
pub(super) fn replays_without_errors(store: &Store) -> Result<bool, ReadError> {
    let image = ClusterImage::read_past_damage(store)?;
    Ok(image.is_some_and(|image| {
        image.first_hole.is_none() && !image.has_dangling_record && image.loads_version
    }))
}

/// A destroyed range of the metadata log. Its replacement must have exactly the same size, and one
/// record for each offset.
struct FillableRange {
    offsets: Range<i64>,
    size: u64,
    /// The batch after the range, whose leader epoch and timestamp the replacement takes.
    next_batch: BatchStamp,
}

impl FillableRange {
    /// Reads the batch after `hole`. Returns `None` if that is not intact, or if the hole exceeds
    /// [`LARGEST_BATCH`]. The limit applies even to a hole that would get many small batches.
    fn for_hole(
        store: &Store,
        read_mode: SegmentReadMode,
        hole: &MissingBatchRange,
    ) -> Result<Option<Self>, ReadError> {
        let Some(file) = store.get(&hole.path) else {
            return Ok(None);
        };
        let Some(size) = hole.size.filter(|size| *size <= LARGEST_BATCH) else {
            return Ok(None);
        };
        let hole_end = hole.position.saturating_add(size);
        let mut batches =
            BatchReader::with_small_buffer(&**file, &hole.path, hole_end, file.size())
                .with_read_mode(read_mode);
        let next = intact_batch_at(&mut batches, &hole.path, hole_end)?;
        Ok(next.map(|next| Self {
            offsets: hole.offsets.clone(),
            size,
            next_batch: BatchStamp::of(&next.batch),
        }))
    }

    fn offset_count(&self) -> u64 {
        pos_of(self.offsets.end.saturating_sub(self.offsets.start))
    }

    /// Returns true if the range has exactly the density of an idle controller's log.
    fn held_only_no_ops(&self) -> bool {
        self.offset_count().checked_mul(NO_OP_BATCH_BYTES) == Some(self.size)
    }

    /// Encodes one batch with a `NoOpRecord` for each offset, as an idle controller does.
    fn encode_no_op_batches(&self) -> Option<Vec<u8>> {
        let mut bytes = Vec::new();
        for offset in self.offsets.clone() {
            let records = vec![no_op_record()];
            bytes.extend(self.next_batch.encode(offset, records)?);
        }
        Some(bytes)
    }

    /// Encodes one batch that fills the range with `records` and then `NoOpRecord`s. There must be
    /// an offset for each of `records`. Returns `None` if the batch does not fit.
    fn encode_padded_batch(&self, records: &[Vec<u8>]) -> Option<Vec<u8>> {
        // KRaft accepts no empty batch, and every record needs at least one byte.
        if !(1..=self.size).contains(&self.offset_count()) {
            return None;
        }
        let mut records = records.to_vec();
        records.resize(usize_of(self.offset_count()), no_op_record());
        encode_batch_padded_to_size(self.size, |padding| {
            self.next_batch
                .encode_marked(self.offsets.start, &records, padding)
        })
    }
}

/// Returns a batch of exactly `size` bytes, by calling `encode` with the right amount of padding.
/// Returns `None` if the batch is larger even without padding, or cannot be encoded.
///
/// Padding alone cannot reach every size, because a varint length grows by a byte at certain
/// values. In that case the first record's length gets a redundant byte, which the broker's varint
/// decoder accepts. Some clients do not, but none of them reads the metadata log.
fn encode_batch_padded_to_size(
    size: u64,
    encode: impl Fn(usize) -> Option<Vec<u8>>,
) -> Option<Vec<u8>> {
    /// The bit that is set in every byte of a varint but the last.
    const VARINT_CONTINUES: u8 = 0x80;
    let size = usize_of(size);
    let max_padding = size.checked_sub(encode(0)?.len())?;
    // Padding lengthens the varints by only a few bytes, so this search takes only a few steps.
    let mut bytes = (0..=max_padding)
        .rev()
        .filter_map(encode)
        .find(|bytes| bytes.len() <= size)?;
    while bytes.len() < size {
        // The first record's length is the varint directly after the header.
        let last_varint_byte = bytes
            .iter()
            .skip(HEADER)
            .position(|byte| *byte < VARINT_CONTINUES)?
            .saturating_add(HEADER);
        *bytes.get_mut(last_varint_byte)? |= VARINT_CONTINUES;
        bytes.insert(last_varint_byte.saturating_add(1), 0);
    }
    let length = length_field(&bytes);
    overwrite_at(&mut bytes, LENGTH, &length);
    update_crc(&mut bytes);
    Some(bytes)
}

/// Rebuilds what precedes the topics, if the beginning of the log is destroyed.
fn rebuild_first_records(
    store: &Store,
    repaired: &SegmentRepairs,
) -> Result<Vec<Vec<u8>>, ReadError> {
    let mut holes = repaired.destroyed_ranges();
    if !holes.any(|hole| hole.offsets.start <= LEADING_CONTROL_RECORDS) {
        return Ok(Vec::new());
    }
    let image = ClusterImage::read_past_damage(store)?;
    let Some(image) = image.filter(|image| !image.loads_version) else {
        return Ok(Vec::new());
    };
    let mut records = bootstrap::initial_records(store)?;
    if let Some((node, epoch)) = image.lost_registration
        && read_node_id(store) == Some(node)
        && let Ok(node) = i32::try_from(node)
    {
        records.push(registration_record(node, epoch));
    }
    Ok(records)
}

/// The records that a damaged log lacks, as far as the partition folders show them.
#[derive(Default)]
struct LostRecords {
    topics: Vec<StoredTopic>,
    /// The topics, partitions and producer ids, each of which had a record.
    records: Vec<Vec<u8>>,
    /// The further settings of those topics, unless the log still has a value.
    safe_settings: Vec<Vec<u8>>,
}

impl LostRecords {
    /// Nothing can be rebuilt without the remaining metadata and the node's id. A topic is lost if
    /// the log has neither the topic nor its deletion.
    fn rebuild(store: &Store) -> Result<Self, ReadError> {
        let mut lost = Self::default();
        let node = read_node_id(store).and_then(|node| i32::try_from(node).ok());
        let Some((image, node)) = ClusterImage::read_past_damage(store)?.zip(node) else {
            return Ok(lost);
        };
        let topics = StoredTopic::list(store, &[DirSuffix::None])?;
        let evidence = FolderEvidence::scan(store, &topics)?;
        let known_ids = image.topic_ids();
        let is_lost = |id: &str| !known_ids.contains(id) && !image.removed_topic_ids.contains(id);
        for topic in topics
            .iter()
            .filter(|topic| topic.id.as_deref().is_some_and(is_lost))
        {
            lost.topics.push(topic.clone());
            let known = evidence.known_setting(&topic.name);
            lost.records
                .extend(evidence.encode_topic(topic, known, node));
            let kept = image.configs.get(&topic.name);
            for (key, value) in evidence.safe_settings(&topic.name) {
                if known != Some((key, value)) && kept.is_none_or(|kept| !kept.contains_key(key)) {
                    lost.safe_settings
                        .push(config_record(&topic.name, key, value));
                }
            }
        }
        if evidence.highest_producer >= image.next_producer_id {
            let next_id = evidence.next_producer_id(image.next_producer_id);
            lost.records
                .push(producer_ids_record(&image, node, next_id));
        }
        Ok(lost)
    }
}
