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
//! If the end of the log is destroyed, the records for such topics are appended in its place. They
//! are also appended to an intact log that an earlier startup has emptied and begun again.
//!
//! The repair is offered only if no remaining record depends on a lost one, because the controller
//! fails on replaying such a record.

use super::filler::{LENGTH, MissingBatchRange, length_field, overwrite_at, update_crc};
use super::segments::{self, SegmentRepairs};
use crate::decode::num::{pos_of, u64_of, usize_of};
use crate::kafka::analysis::losses::input_segments;
use crate::kafka::analysis::offset_evidence::{
    OffsetEvidence, intact_batch_at, scan_known_offsets,
};
use crate::kafka::analysis::retention::compacted_topics;
use crate::kafka::analysis::tiered::tiered_topics;
use crate::kafka::format::batch::{HEADER, NO_PRODUCER_ID};
use crate::kafka::format::checkpoint;
use crate::kafka::format::layout::{self, DirSuffix};
use crate::kafka::format::metadata_record::{FILLER_MARK, FILLER_TAG};
use crate::kafka::format::record::Record;
use crate::kafka::ids;
use crate::kafka::open::bootstrap;
use crate::kafka::open::cluster::read_node_id;
use crate::kafka::open::cluster_image::ClusterImage;
use crate::kafka::open::replicas::NodeReplicationState;
use crate::kafka::options::REMOTE_STORAGE;
use crate::kafka::release::SegmentReadMode;
use crate::kafka::startup::batches::{BatchReader, LocatedBatchHeader, read_small_file};
use crate::kafka::topics;
use crate::kafka::writing::batch::{BatchHeaderFields, encode_batch};
use crate::model::edit::{self, Edit, HexBytes};
use crate::model::result::plan::Repair;
use crate::store::{ReadError, Store, StorePath};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

const NO_OP_BATCH_BYTES: u64 = 72;
/// The largest batch that KRaft accepts (`KafkaRaftClient.MAX_BATCH_SIZE_BYTES`).
const LARGEST_BATCH: u64 = 8 << 20;

/// At most this many control records precede the first metadata record of a log.
const LEADING_CONTROL_RECORDS: i64 = 3;

/// The number of producer ids that the controller allocates at a time.
const PRODUCER_ID_BLOCK: i64 = 1000;
/// The resource type of a topic in a `ConfigRecord`.
const TOPIC_RESOURCE: u8 = 2;

/// Returns a repair of the metadata log, if it is damaged and the repaired log replays without
/// errors. A torn tail needs no repair unless records can be rebuilt in its place.
pub(super) fn repair_metadata_log(
    store: &Store,
    read_mode: SegmentReadMode,
    replicas: &NodeReplicationState,
) -> Result<Option<Repair>, ReadError> {
    let repaired = repair_metadata_segments(store, read_mode)?;
    let has_holes = repaired.destroyed_ranges().next().is_some();
    if !has_holes && repaired.edits.is_empty() {
        return match replicas.is_single_node() {
            true => append_forgotten_topics(store, read_mode),
            false => Ok(None),
        };
    }
    let restored = edit::apply(store, &repaired.edits)?;
    let has_lost_records = has_holes || repaired.truncated_tail().is_some();
    // The folders show a partition's entire assignment only if there is no other node.
    let rebuilt_records = if has_lost_records && replicas.is_single_node() {
        let mut records = rebuild_first_records(&restored, &repaired)?;
        records.extend(rebuild_lost_records(&restored, read_mode)?);
        records
    } else {
        Vec::new()
    };
    let replaces_records = has_holes || !rebuilt_records.is_empty();
    // Startup truncates a torn tail itself.
    let is_truncation = |edit: &Edit| matches!(edit, Edit::Truncate { .. });
    if !replaces_records && repaired.edits.iter().all(is_truncation) {
        return Ok(None);
    }
    let Some(writes) = replacement_edits(&restored, read_mode, &repaired, &rebuilt_records)? else {
        return Ok(None);
    };
    let mut edits = repaired.edits;
    edits.extend(writes);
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

/// Returns the repair that appends the topics to a log that has none. Any topic in the log would
/// show that it was not emptied, and that the other folders may be foreign.
fn append_forgotten_topics(
    store: &Store,
    read_mode: SegmentReadMode,
) -> Result<Option<Repair>, ReadError> {
    let image = ClusterImage::read_past_damage(store)?;
    let Some(image) = image.filter(|image| image.topic_ids().is_empty()) else {
        return Ok(None);
    };
    let records = rebuild_lost_records(store, read_mode)?;
    let segments = input_segments(store, read_mode, &StorePath::new(layout::METADATA_DIR))?;
    let batch = batch_to_append(store, read_mode, image.end, &records)?;
    let Some((segment, batch)) = segments.last().zip(batch) else {
        return Ok(None);
    };
    let edits = vec![Edit::Write {
        path: segment.path.clone(),
        offset: segment.file.size(),
        bytes: HexBytes(batch),
    }];
    let replays = replays_without_errors(&edit::apply(store, &edits)?)?;
    Ok(replays.then(|| Repair::new(ids::REPAIR_TOPICS_REBUILT, edits)))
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
    Ok(u64_of(rebuild_lost_records(store, read_mode)?.len()))
}

fn repair_metadata_segments(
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
    let Some(batch) = batch_to_append(restored, read_mode, tail.offsets.start, unplaced)? else {
        return Ok(None);
    };
    edits.push(tail.write_edit(batch));
    Ok(Some(edits))
}

/// Returns a batch of `records` that continues the log in `store` at `log_end`, or `None` if the
/// controller would not replay it.
fn batch_to_append(
    store: &Store,
    read_mode: SegmentReadMode,
    log_end: i64,
    records: &[Vec<u8>],
) -> Result<Option<Vec<u8>>, ReadError> {
    // A snapshot that ends after the log hides the offsets before its end.
    let replayed_end = ClusterImage::read_past_damage(store)?.map(|image| image.end);
    if replayed_end != Some(log_end) {
        return Ok(None);
    }
    let mut last_batch = None;
    let dir = StorePath::new(layout::METADATA_DIR);
    for_each_intact_batch(store, read_mode, &dir, |batch| last_batch = Some(batch))?;
    let padding = 0;
    Ok(last_batch
        .and_then(|model| encode_marked_batch(&model, log_end, records, padding))
        .filter(|batch| u64_of(batch.len()) <= LARGEST_BATCH))
}

/// Visits the intact batches of the partition in `dir`, in log order.
fn for_each_intact_batch(
    store: &Store,
    read_mode: SegmentReadMode,
    dir: &StorePath,
    mut visit: impl FnMut(LocatedBatchHeader),
) -> Result<(), ReadError> {
    let segments = input_segments(store, read_mode, dir)?;
    for run in scan_known_offsets(&segments, read_mode, &mut drop)? {
        for range in run.ranges(&segments, read_mode) {
            if let OffsetEvidence::Batch(_, batch) = range?.evidence {
                visit(batch);
            }
        }
    }
    Ok(())
}

/// Returns true if the metadata log has a version, no hole, and no record that needs a lost one.
fn replays_without_errors(store: &Store) -> Result<bool, ReadError> {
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
    next_batch: LocatedBatchHeader,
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
            next_batch: next.batch,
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
            bytes.extend(encode_batch_like(&self.next_batch, offset, records)?);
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
            encode_marked_batch(&self.next_batch, self.offsets.start, &records, padding)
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

/// Like [`encode_batch_like`], with a field of `padding` zeros in the last record. The field marks
/// the batch as a replacement, so that the plan warns of lost metadata.
fn encode_marked_batch(
    model: &LocatedBatchHeader,
    first_offset: i64,
    records: &[Vec<u8>],
    padding: usize,
) -> Option<Vec<u8>> {
    let mut records = records.to_vec();
    append_padding(records.last_mut()?, padding);
    encode_batch_like(model, first_offset, records)
}

/// Encodes `values` at consecutive offsets, with the leader epoch and the timestamp of `model`.
/// KRaft requires only that epochs do not decrease, and does not check them against the leader.
fn encode_batch_like(
    model: &LocatedBatchHeader,
    first_offset: i64,
    values: Vec<Vec<u8>>,
) -> Option<Vec<u8>> {
    let header = BatchHeaderFields {
        leader_epoch: model.header.leader_epoch().unwrap_or(0),
        ..BatchHeaderFields::PLAIN
    };
    let timestamp = model.header.base_timestamp().unwrap_or(0);
    let records: Vec<Record> = (first_offset..=i64::MAX)
        .zip(values)
        .map(|(offset, value)| Record {
            offset,
            timestamp,
            value: Some(value),
            ..Record::default()
        })
        .collect();
    encode_batch(&header, &records)
}

/// Replaces a record's last byte, a tagged field count of 0, with one tagged field that holds
/// `padding` zeros.
fn append_padding(record: &mut Vec<u8>, padding: usize) {
    record.pop();
    record.extend([1, FILLER_TAG]);
    put_unsigned_varint(record, FILLER_MARK.len().saturating_add(padding));
    record.extend(FILLER_MARK.iter().copied());
    record.extend(std::iter::repeat_n(0, padding));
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

/// Rebuilds the topic, partition and producer id records that the metadata log lacks, from the
/// partition folders. Nothing can be rebuilt without the remaining metadata and the node's id.
fn rebuild_lost_records(
    store: &Store,
    read_mode: SegmentReadMode,
) -> Result<Vec<Vec<u8>>, ReadError> {
    let Some(image) = ClusterImage::read_past_damage(store)? else {
        return Ok(Vec::new());
    };
    let Some(node) = read_node_id(store).and_then(|node| i32::try_from(node).ok()) else {
        return Ok(Vec::new());
    };
    let folders = scan_partition_folders(store, read_mode, &image)?;
    let mut records = encode_lost_topics(store, folders.lost_topics, node)?;
    if folders.highest_producer >= image.next_producer_id {
        records.push(producer_ids_record(&image, node, folders.highest_producer));
    }
    Ok(records)
}

/// The metadata that can be recovered from the partition folders.
struct FolderEvidence {
    lost_topics: LostTopics,
    /// The highest producer id in any partition, or [`NO_PRODUCER_ID`].
    highest_producer: i64,
}

/// Scans the served partitions that have a `partition.metadata`. A topic is lost if `image` has
/// neither the topic nor its deletion.
fn scan_partition_folders(
    store: &Store,
    read_mode: SegmentReadMode,
    image: &ClusterImage,
) -> Result<FolderEvidence, ReadError> {
    let known_ids = image.topic_ids();
    let mut lost_topics = LostTopics::new();
    let mut highest_producer = NO_PRODUCER_ID;
    let metadata_files = store
        .files()
        .filter(|(path, _)| path.name() == layout::PARTITION_METADATA);
    for (path, file) in metadata_files {
        let dir = path.parent();
        let Some(name) = layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL) else {
            continue;
        };
        if name.mark != DirSuffix::None || name.topic == layout::METADATA_TOPIC {
            continue;
        }
        let (epoch, producer) = highest_epoch_and_producer_id(store, read_mode, &dir)?;
        highest_producer = highest_producer.max(producer);
        // A topic cannot be rebuilt from a malformed file, because its id is then unknown.
        let accepts_later_versions = false;
        if let Ok(id) = checkpoint::topic_id(&read_small_file(&**file)?, accepts_later_versions)
            && !known_ids.contains(id.as_str())
            && !image.removed_topic_ids.contains(&id)
            && let Some(uuid) = checkpoint::decode_uuid(&id)
        {
            let epochs = lost_topics.entry((name.topic, uuid)).or_default();
            epochs.insert(name.partition, epoch);
        }
    }
    Ok(FolderEvidence {
        lost_topics,
        highest_producer,
    })
}

/// The leader epoch of each partition, by topic name and id and then by partition number.
type LostTopics = BTreeMap<(String, [u8; 16]), BTreeMap<i32, i32>>;

/// Encodes the records that create `topics`, with all their partitions on `node`. A topic keeps the
/// settings without which the broker would drop records that the files show it to have.
fn encode_lost_topics(
    store: &Store,
    topics: LostTopics,
    node: i32,
) -> Result<Vec<Vec<u8>>, ReadError> {
    let compacted: BTreeSet<String> = compacted_topics(store).collect();
    let tiered = tiered_topics(store)?;
    let mut records = Vec::new();
    for ((topic, id), epochs) in topics {
        records.push(topic_record(&topic, &id));
        let known = topics::find(&topic).and_then(|row| row.setting);
        // Kafka allows no topic to be both.
        let setting = (known.or(tiered.contains(&topic).then_some((REMOTE_STORAGE, "true"))))
            .or(topics::COMPACTED.filter(|_| compacted.contains(&topic)));
        records.extend(setting.map(|(key, value)| config_record(&topic, key, value)));
        for (partition, epoch) in epochs {
            records.push(partition_record(&id, partition, node, epoch));
        }
    }
    Ok(records)
}

fn no_op_record() -> Vec<u8> {
    MetadataEncoder::new(NO_OP).finish()
}

/// Encodes a fenced broker without listeners, features or a rack. The broker replaces this
/// registration when it starts.
fn registration_record(node: i32, epoch: i64) -> Vec<u8> {
    let (incarnation, empty_list, no_rack, fenced) = ([0; 16], 1, 0, 1);
    MetadataEncoder::new(REGISTER_BROKER)
        .put_i32(node)
        .put_bytes(&incarnation)
        .put_bytes(&epoch.to_be_bytes())
        .put_bytes(&[empty_list, empty_list, no_rack, fenced])
        .finish()
}

fn topic_record(topic: &str, id: &[u8; 16]) -> Vec<u8> {
    MetadataEncoder::new(TOPIC)
        .put_string(topic)
        .put_bytes(id)
        .finish()
}

fn config_record(topic: &str, key: &str, value: &str) -> Vec<u8> {
    MetadataEncoder::new(CONFIG)
        .put_bytes(&[TOPIC_RESOURCE])
        .put_string(topic)
        .put_string(key)
        .put_string(value)
        .finish()
}

/// Encodes a partition whose leader and only replica is `node`, with no reassignment in progress.
/// `epoch` serves as both the leader epoch and the partition epoch.
fn partition_record(topic_id: &[u8; 16], partition: i32, node: i32, epoch: i32) -> Vec<u8> {
    MetadataEncoder::new(PARTITION)
        .put_i32(partition)
        .put_bytes(topic_id)
        .put_i32_array(&[node])
        .put_i32_array(&[node])
        .put_i32_array(&[])
        .put_i32_array(&[])
        .put_i32(node)
        .put_i32(epoch)
        .put_i32(epoch)
        .finish()
}

/// Reserves the producer ids that are in use, because reusing one makes the broker drop new batches
/// as duplicates.
fn producer_ids_record(image: &ClusterImage, node: i32, highest_producer: i64) -> Vec<u8> {
    let next_id = highest_producer.saturating_add(PRODUCER_ID_BLOCK);
    let broker_epoch = image.registered.get(&node.into()).copied().unwrap_or(0);
    MetadataEncoder::new(PRODUCER_IDS)
        .put_i32(node)
        .put_bytes(&broker_epoch.to_be_bytes())
        .put_bytes(&next_id.to_be_bytes())
        .finish()
}

/// Returns the highest leader epoch and the highest producer id of a partition. If its files state
/// none, these are the initial epoch 0 and [`NO_PRODUCER_ID`].
fn highest_epoch_and_producer_id(
    store: &Store,
    read_mode: SegmentReadMode,
    dir: &StorePath,
) -> Result<(i32, i64), ReadError> {
    let mut epoch = 0;
    let mut producer = NO_PRODUCER_ID;
    if let Some(file) = store.get(&dir.join(layout::LEADER_EPOCHS)) {
        // A corrupt checkpoint is ignored, because the batches have the epochs too.
        let epochs = checkpoint::entries(&read_small_file(&**file)?, checkpoint::epoch_entry)
            .unwrap_or_default();
        epoch = epochs
            .into_iter()
            .map(|(epoch, _)| epoch)
            .fold(epoch, i32::max);
    }
    for_each_intact_batch(store, read_mode, dir, |batch| {
        if batch.is_v2() {
            epoch = epoch.max(batch.header.leader_epoch().unwrap_or(0));
            producer = producer.max(batch.header.producer_id().unwrap_or(NO_PRODUCER_ID));
        }
    })?;
    Ok((epoch, producer))
}

// The api keys of the records that are written.
const REGISTER_BROKER: u8 = 0;
const TOPIC: u8 = 2;
const PARTITION: u8 = 3;
const CONFIG: u8 = 4;
const PRODUCER_IDS: u8 = 15;
const NO_OP: u8 = 20;

/// Writes version 0 of a metadata record. [`crate::kafka::format::metadata_record`] lists the
/// fields.
struct MetadataEncoder(Vec<u8>);

impl MetadataEncoder {
    fn new(api_key: u8) -> Self {
        Self(vec![1, api_key, 0])
    }

    fn put_bytes(mut self, bytes: &[u8]) -> Self {
        self.0.extend(bytes);
        self
    }

    fn put_i32(self, number: i32) -> Self {
        self.put_bytes(&number.to_be_bytes())
    }

    fn put_i32_array(mut self, numbers: &[i32]) -> Self {
        put_unsigned_varint(&mut self.0, numbers.len().saturating_add(1));
        numbers
            .iter()
            .fold(self, |encoder, number| encoder.put_i32(*number))
    }

    fn put_string(mut self, text: &str) -> Self {
        put_unsigned_varint(&mut self.0, text.len().saturating_add(1));
        self.put_bytes(text.as_bytes())
    }

    /// Ends the record with no tagged fields.
    fn finish(self) -> Vec<u8> {
        self.put_bytes(&[0]).0
    }
}

fn put_unsigned_varint(into: &mut Vec<u8>, number: usize) {
    let mut rest = u64_of(number);
    loop {
        let [low, ..] = rest.to_le_bytes();
        rest = rest.wrapping_shr(7);
        into.push(if rest == 0 { low & 0x7f } else { low | 0x80 });
        if rest == 0 {
            return;
        }
    }
}
