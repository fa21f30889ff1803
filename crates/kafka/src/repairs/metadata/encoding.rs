//! Encodes the records of the metadata log, and their batches.

use crate::format::metadata_record::{FILLER_MARK, FILLER_TAG};
use crate::format::record::Record;
use crate::open::cluster_image::ClusterImage;
use crate::startup::batches::LocatedBatchHeader;
use crate::writing::batch::{BatchHeaderFields, encode_batch};
use storescope_bytes::decode::num::u64_of;

/// The resource type of a topic in a `ConfigRecord`.
const TOPIC_RESOURCE: u8 = 2;
/// This many records stay below KRaft's limit of 8 MiB, even with the longest names.
const RECORDS_PER_BATCH: usize = 10_000;
/// The attribute of a control batch.
const CONTROL: i16 = 0x20;

/// The leader epoch and the time of a new batch. KRaft requires only that epochs do not decrease,
/// and does not check them against the leader.
#[derive(Clone, Copy)]
pub(super) struct BatchStamp {
    pub leader_epoch: i32,
    pub timestamp: i64,
}

impl BatchStamp {
    pub fn of(batch: &LocatedBatchHeader) -> Self {
        Self {
            leader_epoch: batch.header.leader_epoch().unwrap_or(0),
            timestamp: batch.header.base_timestamp().unwrap_or(0),
        }
    }

    /// Encodes `values` as one batch, at consecutive offsets.
    pub fn encode(self, first_offset: i64, values: Vec<Vec<u8>>) -> Option<Vec<u8>> {
        let numbered = (first_offset..=i64::MAX).zip(values);
        let records: Vec<_> = numbered
            .map(|(offset, value)| self.record(offset, value))
            .collect();
        encode_batch(&self.header(0), &records)
    }

    /// Like [`Self::encode`], with a field of `padding` zeros in the last record. The field marks
    /// the batch as a replacement, so that the plan warns of lost metadata.
    pub fn encode_marked(
        self,
        first_offset: i64,
        values: &[Vec<u8>],
        padding: usize,
    ) -> Option<Vec<u8>> {
        let mut values = values.to_vec();
        append_padding(values.last_mut()?, padding);
        self.encode(first_offset, values)
    }

    /// Encodes any number of `values` as marked batches.
    pub fn encode_marked_batches(self, first_offset: i64, values: &[Vec<u8>]) -> Option<Vec<u8>> {
        let offsets = (first_offset..=i64::MAX).step_by(RECORDS_PER_BATCH);
        let mut bytes = Vec::new();
        for (offset, batch) in offsets.zip(values.chunks(RECORDS_PER_BATCH)) {
            bytes.extend(self.encode_marked(offset, batch, 0)?);
        }
        Some(bytes)
    }

    pub fn encode_control(self, offset: i64, control: ControlRecord) -> Option<Vec<u8>> {
        let record = Record {
            key: Some(vec![0, 0, 0, control.kind]),
            ..self.record(offset, control.value)
        };
        encode_batch(&self.header(CONTROL), &[record])
    }

    fn header(self, attributes: i16) -> BatchHeaderFields {
        BatchHeaderFields {
            leader_epoch: self.leader_epoch,
            attributes,
            ..BatchHeaderFields::PLAIN
        }
    }

    fn record(self, offset: i64, value: Vec<u8>) -> Record {
        Record {
            offset,
            timestamp: self.timestamp,
            value: Some(value),
            ..Record::default()
        }
    }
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

/// A record of the quorum itself.
pub(super) struct ControlRecord {
    kind: u8,
    value: Vec<u8>,
}

impl ControlRecord {
    const LEADER_CHANGE: u8 = 2;
    const KRAFT_VERSION: u8 = 5;
    const VOTERS: u8 = 6;

    /// Says that `node` has elected itself.
    pub fn leader_change(node: i32) -> Self {
        let voter = |fields: MetadataEncoder| fields.put_i32(node);
        let fields = MetadataEncoder::control()
            .put_i32(node)
            .put_only_item(voter)
            .put_only_item(voter);
        Self {
            kind: Self::LEADER_CHANGE,
            value: fields.finish(),
        }
    }

    /// Sets `kraft.version` to 1.
    pub fn dynamic_quorum() -> Self {
        let fields = MetadataEncoder::control().put_bytes(&1i16.to_be_bytes());
        Self {
            kind: Self::KRAFT_VERSION,
            value: fields.finish(),
        }
    }

    /// Lists one voter with one listener.
    pub fn sole_voter(
        node: i32,
        directory: &[u8; 16],
        listener: &str,
        host: &str,
        port: u16,
    ) -> Self {
        /// A structure with the lowest and the highest `kraft.version`: 0 and 1.
        const SUPPORTED_VERSIONS: [u8; 5] = [0, 0, 0, 1, 0];
        let endpoint = |fields: MetadataEncoder| {
            fields
                .put_string(listener)
                .put_string(host)
                .put_bytes(&port.to_be_bytes())
        };
        let fields = MetadataEncoder::control().put_only_item(|voter| {
            voter
                .put_i32(node)
                .put_bytes(directory)
                .put_only_item(endpoint)
                .put_bytes(&SUPPORTED_VERSIONS)
        });
        Self {
            kind: Self::VOTERS,
            value: fields.finish(),
        }
    }
}

pub(super) fn metadata_version_record(level: i16) -> Vec<u8> {
    MetadataEncoder::new(FEATURE_LEVEL)
        .put_string("metadata.version")
        .put_bytes(&level.to_be_bytes())
        .finish()
}

pub(super) fn remove_topic_record(id: &[u8; 16]) -> Vec<u8> {
    MetadataEncoder::new(REMOVE_TOPIC).put_bytes(id).finish()
}

pub(super) fn no_op_record() -> Vec<u8> {
    MetadataEncoder::new(NO_OP).finish()
}

/// Encodes a fenced broker without listeners, features or a rack. The broker replaces this
/// registration when it starts.
pub(super) fn registration_record(node: i32, epoch: i64) -> Vec<u8> {
    let (incarnation, empty_list, no_rack, fenced) = ([0; 16], 1, 0, 1);
    MetadataEncoder::new(REGISTER_BROKER)
        .put_i32(node)
        .put_bytes(&incarnation)
        .put_bytes(&epoch.to_be_bytes())
        .put_bytes(&[empty_list, empty_list, no_rack, fenced])
        .finish()
}

pub(super) fn topic_record(topic: &str, id: &[u8; 16]) -> Vec<u8> {
    MetadataEncoder::new(TOPIC)
        .put_string(topic)
        .put_bytes(id)
        .finish()
}

pub(super) fn config_record(topic: &str, key: &str, value: &str) -> Vec<u8> {
    MetadataEncoder::new(CONFIG)
        .put_bytes(&[TOPIC_RESOURCE])
        .put_string(topic)
        .put_string(key)
        .put_string(value)
        .finish()
}

/// Encodes a partition whose leader and only replica is `node`, with no reassignment in progress.
/// `epoch` serves as both the leader epoch and the partition epoch.
pub(super) fn partition_record(
    topic_id: &[u8; 16],
    partition: i32,
    node: i32,
    epoch: i32,
) -> Vec<u8> {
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

/// Reserves the producer ids below `next_id`.
pub(super) fn producer_ids_record(image: &ClusterImage, node: i32, next_id: i64) -> Vec<u8> {
    let broker_epoch = image.registered.get(&node.into()).copied().unwrap_or(0);
    MetadataEncoder::new(PRODUCER_IDS)
        .put_i32(node)
        .put_bytes(&broker_epoch.to_be_bytes())
        .put_bytes(&next_id.to_be_bytes())
        .finish()
}

// The api keys of the records that are written.
const REGISTER_BROKER: u8 = 0;
const TOPIC: u8 = 2;
const PARTITION: u8 = 3;
const CONFIG: u8 = 4;
const REMOVE_TOPIC: u8 = 9;
const FEATURE_LEVEL: u8 = 12;
const PRODUCER_IDS: u8 = 15;
const NO_OP: u8 = 20;

/// Writes version 0 of a metadata record. [`crate::format::metadata_record`] lists the
/// fields.
struct MetadataEncoder(Vec<u8>);

impl MetadataEncoder {
    fn new(api_key: u8) -> Self {
        Self(vec![1, api_key, 0])
    }

    /// Begins a control record, which has its version in place of a frame.
    fn control() -> Self {
        Self(vec![0, 0])
    }

    /// Writes a list of one structure with these `fields`.
    fn put_only_item(self, fields: impl FnOnce(Self) -> Self) -> Self {
        Self(fields(self.put_bytes(&[2])).finish())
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
