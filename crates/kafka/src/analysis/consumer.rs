//! Simulates what a consumer receives from a partition after startup. The consumer fetches from the
//! log start offset and decodes with CRC checks enabled (`UnifiedLog.read`, the client's
//! `CompletedFetch`). Where it gets stuck, the simulation skips one offset at a time, as an
//! operator would.
//!
//! `read_committed` filtering is not applied here.

use super::offset_set::OffsetSet;
use super::tiered::LostEpochs;
use crate::format::batch::{CODEC_MASK, HEADER};
use crate::format::compression::Codec;
use crate::format::layout::{DirSuffix, GROUPS_TOPIC, PartitionDirName, TRANSACTIONS_TOPIC};
use crate::format::padded_gzip::OriginalBatch;
use crate::format::record::{RecordError, states_record_for_every_offset};
use crate::history::History;
use crate::open::cluster_image::ClusterImage;
use crate::open::replicas::NodeReplicationState;
use crate::options::Settings;
use crate::release::{ReleaseBehavior, SupportedRelease};
use crate::startup::batches::{BatchReader, LocatedBatchHeader, exception_for_record_error};
use crate::startup::load_log::PartitionLog;
use crate::startup::parallel_crc::{BatchScanner, VerifiedBatches, is_compressed};
use crate::startup::segment::Segments;
use crate::startup::{BrokerException, StartupContext, StartupResult, none_if_thrown};
use crate::topics::{REMOTE_METADATA_TOPIC, SHARE_STATE_TOPIC};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use storescope_bytes::store::overlay::Overlay;
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::Progress;
use storescope_model::result::claim::{Checked, ClaimSubject};
use storescope_model::result::effects::ReplicationRole;
use storescope_model::versions::release::ActiveRules;
use storescope_model::{Facts, facts};

/// The default of `max.partition.fetch.bytes`.
const MAX_FETCH_BYTES: u64 = 1 << 20;

/// The size limit of a fetch that returns only its first batch.
const ONE_BATCH_FETCH_BYTES: u64 = 1;

/// The offsets that a consumer receives from a partition, and those at which it gets stuck.
#[derive(Default)]
pub(crate) struct DeliveredOffsets {
    /// The offsets that still hold what the broker wrote, so not those of a repair's markers.
    pub offsets: OffsetSet,
    /// The offsets of the transaction markers outside [`KnownOffsets::served`]. The client does not
    /// pass them to the application.
    pub markers: OffsetSet,
    /// The offsets that the consumer cannot get past unless an operator skips them.
    pub blocked: OffsetSet,
}

/// The state of a partition after loading, as consumers see it.
#[derive(Clone)]
pub(crate) struct ServedPartition {
    pub dir: StorePath,
    pub name: PartitionDirName,
    pub topic_id: Option<String>,
    pub segments: Segments,
    /// The first offset in the local segments that consumers can read.
    pub start: i64,
    /// The log start offset of a tiered partition whose first records are in remote storage only.
    pub remote_start: Option<i64>,
    pub end: i64,
    /// The transactions that have not ended, the oldest first.
    pub open_transactions: Vec<OpenTransaction>,
    /// The last offset that the broker knows of each idempotent producer, by producer id.
    pub producer_offsets: BTreeMap<i64, i64>,
    /// The time of each producer's last marker, if that is known.
    pub last_markers_ms: BTreeMap<i64, i64>,
    /// The epoch of each producer that has had a transaction here.
    pub transaction_epochs: BTreeMap<i64, i16>,
    pub replication: ReplicationRole,
    /// The start offset of each leader epoch.
    pub epochs: BTreeMap<i32, i64>,
    /// True if the cluster metadata does not assign the partition to this broker, which loads it
    /// but does not serve it.
    pub is_stray: bool,
    /// The base offsets of the segments whose indexes startup has rebuilt.
    pub reindexed: BTreeSet<i64>,
}

impl ServedPartition {
    /// Returns the first offset that consumers can read, locally or from remote storage.
    pub fn first_offset(&self) -> i64 {
        self.remote_start.unwrap_or(self.start)
    }

    /// Returns true if the broker sets the partition aside, and no other broker can have it.
    pub fn is_stray_only_copy(&self) -> bool {
        self.is_stray && self.replication == ReplicationRole::OnlyCopy
    }

    /// Returns the oldest transaction that has not ended.
    pub fn oldest_open_transaction(&self) -> Option<OpenTransaction> {
        self.open_transactions.first().copied()
    }
}

/// A transaction that has neither been committed nor aborted.
#[derive(Clone, Copy, Debug)]
pub(crate) struct OpenTransaction {
    pub first_offset: i64,
    pub producer: i64,
    pub epoch: i16,
    /// It is negative until a marker has ended one of the producer's transactions here.
    coordinator_epoch: i32,
    /// The timestamp of the producer's newest batch.
    pub last_timestamp: i64,
    /// The time at which the broker ended the producer's previous transaction in this partition.
    pub previous_marker_ms: Option<i64>,
}

impl OpenTransaction {
    /// Returns what `kafka-transactions.sh abort` must be told, if it cannot ask the broker.
    pub fn facts_for_abort(&self, loaded: &LoadedBroker) -> Facts {
        if loaded.describes_producers {
            return Facts::new();
        }
        facts! { producerEpoch = i32::from(self.epoch), coordinatorEpoch = self.coordinator_epoch.max(0) }
    }

    fn list_for_partition(log: &PartitionLog) -> Vec<Self> {
        let producers = log.producers.by_id().into_iter();
        let open = producers.filter_map(|(producer, entry)| {
            Some(Self {
                first_offset: entry.txn_first_offset?.max(log.log_start),
                producer,
                epoch: entry.epoch,
                coordinator_epoch: entry.coordinator_epoch,
                last_timestamp: entry.last_timestamp,
                previous_marker_ms: entry.last_marker_ms,
            })
        });
        let mut open: Vec<Self> = open.collect();
        open.sort_by_key(|open| open.first_offset);
        open
    }
}

fn last_offsets_of_producers(log: &PartitionLog) -> BTreeMap<i64, i64> {
    let producers = log.producers.by_id().into_iter();
    let batches = producers.filter_map(|(id, entry)| Some((id, entry.batches.back()?)));
    let sequenced = batches.filter(|(_, batch)| batch.last_sequence >= 0);
    sequenced
        .map(|(id, batch)| (id, batch.last_offset))
        .collect()
}

fn last_markers_of_producers(log: &PartitionLog) -> BTreeMap<i64, i64> {
    let producers = log.producers.by_id().into_iter();
    producers
        .filter_map(|(id, entry)| Some((id, entry.last_marker_ms?)))
        .collect()
}

fn epochs_of_transactional_producers(log: &PartitionLog) -> BTreeMap<i64, i16> {
    let producers = log.producers.by_id().into_iter();
    producers
        .filter(|(_, entry)| entry.coordinator_epoch >= 0 || entry.txn_first_offset.is_some())
        .map(|(id, entry)| (id, entry.epoch))
        .collect()
}

/// Returns true if the broker has loaded every partition of `topic`, and no other has a copy.
fn has_only_copy_of(
    broker: &StartupContext<'_>,
    replicas: &NodeReplicationState,
    image: &ClusterImage,
    topic: &str,
) -> bool {
    let partitions = image.partitions().filter(|(name, ..)| *name == topic);
    let dirs = partitions.map(|(_, _, number, _)| StorePath::new(&format!("{topic}-{number}")));
    let is_only_copy = |dir: StorePath| {
        broker.store.is_dir(&dir)
            && replicas.partition_replication(&dir) == ReplicationRole::OnlyCopy
    };
    let mut dirs = dirs.peekable();
    dirs.peek().is_some() && dirs.all(is_only_copy)
}

/// The in-memory state of a broker that has loaded its logs.
pub(crate) struct LoadedBroker {
    pub partitions: Vec<ServedPartition>,
    pub settings: Settings,
    pub policy: ReleaseBehavior,
    pub rules: ActiveRules<'static>,
    /// True if another controller can resend any metadata that this node truncates. See
    /// [`NodeReplicationState::has_other_controllers`].
    pub has_other_controllers: bool,
    /// True if the startup begins no new leader epoch, from which clients would detect a
    /// truncation. Before 4.0, nothing fences a node that is its own controller.
    pub keeps_leader_epochs: bool,
    /// True if this node is the only controller, and starts without any of its topics.
    pub has_lost_metadata: bool,
    /// The number of destroyed metadata records that a repair has replaced with placeholders.
    pub replaced_metadata: u64,
    pub history: History,
    /// This node's role for each partition that the metadata assigns to it, even an absent one.
    pub assigned_roles: Vec<(StorePath, ReplicationRole)>,
    /// True if no other node can coordinate a transaction.
    pub is_only_transaction_coordinator: bool,
    /// True if a marker ends a transaction only if its epoch is newer than the producer's
    /// (KIP-1228). Before Kafka 4.2, the same epoch is enough.
    pub needs_newer_marker_epoch: bool,
    /// True if `kafka-transactions.sh` can ask for the open transactions (since 3.0).
    pub describes_producers: bool,
    /// True if no other node has metadata of remote storage.
    pub has_all_remote_metadata: bool,
    /// True if no other node has committed offsets.
    pub has_all_commits: bool,
    /// True if no other node has the state of a share group.
    pub has_all_share_state: bool,
    /// The tiered partitions that lack the leader epochs of remote records.
    pub lost_epochs: Vec<LostEpochs>,
    /// True if the metadata log shows the settings of each topic.
    pub knows_topic_settings: bool,
    /// The name of each topic that the partitions or the metadata show, by its id.
    pub topic_names: BTreeMap<String, String>,
    /// The time of the last metadata record. An idle controller writes two a second.
    pub last_metadata_ms: Option<i64>,
    /// The results of comparing the files with what the others show to have existed.
    pub checks: Vec<(ClaimSubject, Checked)>,
}

impl LoadedBroker {
    /// Captures the state of `broker` after loading.
    pub fn new(
        broker: &StartupContext<'_>,
        is_stray: impl Fn(&StorePath) -> bool,
        replicas: &NodeReplicationState,
        image: Option<&ClusterImage>,
        history: History,
    ) -> Self {
        let partitions = broker.logs.iter().map(|log| ServedPartition {
            dir: log.dir.clone(),
            name: log.name.clone(),
            topic_id: log.topic_id.clone(),
            segments: log.segments.clone(),
            start: log.log_start,
            remote_start: log.remote_start,
            end: log.log_end,
            open_transactions: OpenTransaction::list_for_partition(log),
            producer_offsets: last_offsets_of_producers(log),
            last_markers_ms: last_markers_of_producers(log),
            transaction_epochs: epochs_of_transactional_producers(log),
            replication: replicas.partition_replication(&log.dir),
            epochs: log.epochs.entries.iter().copied().collect(),
            is_stray: is_stray(&log.dir),
            reindexed: (log.segments.keys().copied())
                .filter(|base| broker.observations.was_segment_validated(&log.dir, *base))
                .collect(),
        });
        let has_only_copy =
            |topic| image.is_some_and(|image| has_only_copy_of(broker, replicas, image, topic));
        let in_metadata = (image.into_iter().flat_map(ClusterImage::partitions))
            .map(|(topic, id, ..)| (id.to_owned(), topic.to_owned()));
        let in_folders = (broker.logs.iter())
            .filter(|log| log.name.mark == DirSuffix::None && !history.retired.contains(&log.dir))
            .filter_map(|log| Some((log.topic_id.clone()?, log.name.topic.clone())));
        let topic_names = in_metadata.chain(in_folders).collect();
        Self {
            partitions: partitions.collect(),
            settings: broker.settings.clone(),
            policy: broker.policy,
            rules: broker.rules.with_all_rules_enabled(),
            has_other_controllers: replicas.has_other_controllers,
            keeps_leader_epochs: replicas.is_single_node()
                && broker.policy.release < SupportedRelease::R4_0_2,
            has_lost_metadata: false,
            replaced_metadata: image.map_or(0, |image| image.replaced_records),
            history,
            assigned_roles: (replicas.assigned_partitions().into_iter().flatten())
                .map(|dir| (dir.clone(), replicas.partition_replication(dir)))
                .collect(),
            is_only_transaction_coordinator: has_only_copy(TRANSACTIONS_TOPIC),
            needs_newer_marker_epoch: false,
            describes_producers: true,
            has_all_remote_metadata: has_only_copy(REMOTE_METADATA_TOPIC),
            has_all_commits: has_only_copy(GROUPS_TOPIC),
            has_all_share_state: has_only_copy(SHARE_STATE_TOPIC),
            lost_epochs: Vec::new(),
            knows_topic_settings: replicas.assigned_partitions().is_some(),
            topic_names,
            last_metadata_ms: image.and_then(|image| image.time_ms),
            checks: Vec::new(),
        }
    }

    /// Returns the assigned partitions that the broker creates without records, because their
    /// folder is absent or stray, and that no leader fills again.
    pub fn recreated_partitions(&self) -> BTreeSet<&StorePath> {
        let served = self.partitions.iter().filter(|log| !log.is_stray);
        let served: BTreeSet<&StorePath> = served.map(|log| &log.dir).collect();
        (self.assigned_roles.iter())
            .filter(|(dir, role)| *role == ReplicationRole::OnlyCopy && !served.contains(dir))
            .map(|(dir, _)| dir)
            .collect()
    }

    /// Returns a broker context for simulating reads after startup. `after` is the log directory
    /// with startup's changes applied.
    pub fn context_for_reading<'s>(
        &'s self,
        original: &'s Store,
        after: &Overlay,
        progress: &'s mut dyn FnMut(Progress),
    ) -> StartupContext<'s> {
        let (disk, settings) = (after.clone(), &self.settings);
        StartupContext::without_diagram(original, disk, settings, self.policy, self.rules, progress)
    }
}

/// The byte range of a segment that a fetch returns.
pub(crate) struct FetchedRange {
    pub file: Rc<dyn ReadAt>,
    pub path: StorePath,
    pub start: u64,
    pub end: u64,
}

impl FetchedRange {
    /// Returns a reader over the fetched batches.
    pub fn batches(&self, policy: &ReleaseBehavior) -> BatchReader<'_> {
        BatchReader::new(&*self.file, &self.path, self.start, self.end)
            .with_read_mode(policy.read_mode)
    }

    /// Returns a reader with a small buffer, for reading only the first batch.
    fn first_batch_reader(&self, policy: &ReleaseBehavior) -> BatchReader<'_> {
        BatchReader::with_small_buffer(&*self.file, &self.path, self.start, self.end)
            .with_read_mode(policy.read_mode)
    }
}

/// A batch from which no record could be decoded.
struct CorruptBatch {
    path: StorePath,
    position: u64,
    /// The offset of the fetch that failed.
    fetch_offset: i64,
}

impl CorruptBatch {
    fn is_at(&self, path: &StorePath, position: u64) -> bool {
        self.path == *path && self.position == position
    }

    /// Returns the last offset that this batch claims, if a fetch at `offset` begins with it.
    fn last_offset_if_fetched(
        &self,
        broker: &mut StartupContext<'_>,
        log: &mut ServedPartition,
        offset: i64,
    ) -> Result<Option<i64>, ReadError> {
        with_batch_at_offset(broker, log, offset, |batches, batch| {
            let last_offset = batch.last_offset(&self.path)?;
            let is_this_batch = self.is_at(batches.path(), batch.position);
            Ok(is_this_batch.then_some(last_offset))
        })
        .map(Option::flatten)
    }
}

/// A segment, with its verified batches if the host scans it.
type VerifiedSegment = (StorePath, Option<VerifiedBatches>);

struct SimulatedConsumer {
    next_offset: i64,
    delivered: DeliveredOffsets,
    /// The last corrupt batch. Remembering it avoids decoding it again for each of its offsets.
    last_corrupt: Option<CorruptBatch>,
    /// The verified batches of the current segment. They are reused from one fetch to the next.
    verified: Option<VerifiedSegment>,
    /// A second cursor over them, with which the broker finds the start of each fetch.
    headers: Option<VerifiedSegment>,
    /// True once the consumer has met a compressed batch in this segment. From then on, the scan
    /// decompresses for it.
    needs_decompression: bool,
    /// See [`KnownOffsets::consumed_to`].
    consumed_to: i64,
}

/// What the survey knows about a partition before a consumer reads it.
pub(crate) struct KnownOffsets {
    /// The offsets of intact batches.
    pub intact: OffsetSet,
    /// The offsets that every fetch finds and every client decodes. They need no simulation.
    pub served: OffsetSet,
    /// The offset below which every known group has consumed. The broker decoded those batches when
    /// it accepted them, so one with a valid checksum is not decompressed.
    pub consumed_to: i64,
}

/// The reason why a consumer cannot advance.
enum ConsumerError {
    /// The broker or the client throws an exception.
    Stuck,
    /// An input file could not be read.
    Read(ReadError),
}

impl From<BrokerException> for ConsumerError {
    fn from(thrown: BrokerException) -> Self {
        match thrown {
            BrokerException::Read(error) => Self::Read(error),
            _ => Self::Stuck,
        }
    }
}

/// Reads a partition from its log start offset to its end, as a consumer does. A damaged header can
/// claim an arbitrarily large offset, so after many fetches without progress the consumer jumps to
/// the next intact offset, or stops if there is none. The offsets that it jumps over count as
/// neither delivered nor blocked.
pub(crate) fn consume_partition(
    broker: &mut StartupContext<'_>,
    log: &mut ServedPartition,
    known: &KnownOffsets,
) -> Result<DeliveredOffsets, ReadError> {
    const MAX_STUCK_FETCHES: u32 = 4096;
    let mut consumer = SimulatedConsumer::starting_at(log.start);
    consumer.consumed_to = known.consumed_to;
    let mut stuck_fetches = 0u32;
    // Decreasing offsets can send the consumer back, so visited offsets are tracked to avoid a
    // loop.
    let mut visited = OffsetSet::default();
    while consumer.next_offset < log.end && !visited.contains(consumer.next_offset) {
        let fetch_offset = consumer.next_offset;
        let served_end = known.served.first_missing_from(fetch_offset);
        if served_end > fetch_offset {
            (consumer.delivered.offsets).add(fetch_offset, served_end.saturating_sub(1));
            visited.add(fetch_offset, served_end.saturating_sub(1));
            (consumer.next_offset, stuck_fetches) = (served_end, 0);
            continue;
        }
        visited.add(fetch_offset, fetch_offset);
        if let Err(ConsumerError::Read(error)) = consumer.poll(broker, log, MAX_FETCH_BYTES) {
            return Err(error);
        }
        // After any progress the consumer fetches again, even if this fetch ended in an error.
        if consumer.next_offset != fetch_offset {
            stuck_fetches = 0;
            continue;
        }
        // The consumer is stuck, so it skips the blocked offsets as an operator would.
        let last_blocked = consumer.last_blocked_offset(broker, log)?;
        consumer.delivered.blocked.add(fetch_offset, last_blocked);
        visited.add(fetch_offset, last_blocked);
        consumer.next_offset = last_blocked.saturating_add(1);
        stuck_fetches = stuck_fetches.saturating_add(1);
        if stuck_fetches > MAX_STUCK_FETCHES {
            match known.intact.first_at_or_after(consumer.next_offset) {
                Some(next) => consumer.next_offset = next,
                None => break,
            }
        }
    }
    Ok(consumer.delivered)
}

/// Returns the offset of the first record that a consumer receives when it resumes at `offset`, or
/// the log end offset if it has to wait. Returns `None` if the consumer gets stuck first.
pub(crate) fn first_delivered_offset(
    broker: &mut StartupContext<'_>,
    log: &mut ServedPartition,
    offset: i64,
) -> Result<Option<i64>, ReadError> {
    let mut consumer = SimulatedConsumer::starting_at(offset);
    while consumer.next_offset < log.end {
        let fetch_offset = consumer.next_offset;
        let poll_result = consumer.poll(broker, log, ONE_BATCH_FETCH_BYTES);
        if let Err(ConsumerError::Read(error)) = poll_result {
            return Err(error);
        }
        if let Some(first) = consumer.delivered.offsets.first_at_or_after(fetch_offset)
            && !consumer.delivered.markers.contains(first)
        {
            return Ok(Some(first));
        }
        if poll_result.is_err() || consumer.next_offset <= fetch_offset {
            return Ok(None);
        }
    }
    Ok(Some(consumer.next_offset))
}

/// Applies `read` to the batch that a fetch at `offset` returns first. Returns `None` if there is
/// none or the broker throws.
fn with_batch_at_offset<T>(
    broker: &mut StartupContext<'_>,
    log: &mut ServedPartition,
    offset: i64,
    read: impl Fn(&mut BatchReader<'_>, &LocatedBatchHeader) -> StartupResult<T>,
) -> Result<Option<T>, ReadError> {
    let mut read_first_batch = || {
        let Some(fetched) = fetch(broker, log, offset, ONE_BATCH_FETCH_BYTES)? else {
            return Ok(None);
        };
        let mut batches = fetched.first_batch_reader(&broker.policy);
        let batch = batches.next()?;
        batch.map(|batch| read(&mut batches, &batch)).transpose()
    };
    Ok(none_if_thrown(read_first_batch())?.flatten())
}

/// Returns the maximum timestamp of the batch at `offset`, if it has one.
pub(crate) fn batch_timestamp_at_offset(
    broker: &mut StartupContext<'_>,
    log: &mut ServedPartition,
    offset: i64,
) -> Result<Option<i64>, ReadError> {
    let time = with_batch_at_offset(broker, log, offset, |batches, batch| {
        batch.max_timestamp(batches.path())
    })?;
    Ok(time.filter(|time| *time >= 0))
}

/// Returns the last stable offset, at which `read_committed` consumers stop, or `None` if no
/// transaction is open.
pub(crate) fn last_stable_offset(
    broker: &mut StartupContext<'_>,
    log: &mut ServedPartition,
) -> Result<Option<i64>, ReadError> {
    let Some(open) = log.oldest_open_transaction() else {
        return Ok(None);
    };
    if !broker.policy.reads_from_base {
        return Ok(Some(open.first_offset));
    }
    let base = with_batch_at_offset(broker, log, open.first_offset, |batches, batch| {
        batches.base_offset(batch)
    })?;
    Ok(Some(base.unwrap_or(open.first_offset)))
}

/// Returns true if a consumer can get past the next batch. A batch that extends beyond its file is
/// never sent, so it does not block.
pub(crate) fn can_consume_next_batch(batches: &mut BatchReader<'_>) -> Result<bool, ReadError> {
    let mut consumer = SimulatedConsumer::starting_at(i64::MIN);
    let decoded = match batches.next() {
        Ok(Some(batch)) => consumer.consume_unless_known_corrupt(batches, &batch),
        Ok(None) => Ok(()),
        Err(thrown) => Err(thrown.into()),
    };
    match decoded {
        Ok(()) => Ok(true),
        Err(ConsumerError::Stuck) => Ok(false),
        Err(ConsumerError::Read(error)) => Err(error),
    }
}

/// Fetches up to `max_bytes` bytes, but at least one batch. The search begins in the last segment
/// whose base offset is at or below `offset`, and continues in later segments until one has a
/// batch.
pub(crate) fn fetch(
    broker: &mut StartupContext<'_>,
    log: &mut ServedPartition,
    offset: i64,
    max_bytes: u64,
) -> StartupResult<Option<FetchedRange>> {
    fetch_with(broker, log, offset, max_bytes, &mut None)
}

/// Like [`fetch`], but searches the segment of `headers` without reading it.
fn fetch_with(
    broker: &mut StartupContext<'_>,
    log: &mut ServedPartition,
    offset: i64,
    max_bytes: u64,
    headers: &mut Option<VerifiedSegment>,
) -> StartupResult<Option<FetchedRange>> {
    let first = log.segments.range(..=offset).next_back();
    let Some(first) = first.map(|(base, _)| *base) else {
        return Ok(None);
    };
    for segment in log.segments.range_mut(first..).map(|(_, segment)| segment) {
        let verified = match headers {
            Some((path, verified)) if *path == segment.path() => verified,
            _ => &mut None,
        };
        let Some(batch) = segment.translate_offset_with(broker, offset, verified)? else {
            continue;
        };
        let end = batch.position.saturating_add(max_bytes.max(batch.size));
        return Ok(Some(FetchedRange {
            file: broker.disk.shared(segment.log),
            path: segment.path(),
            start: batch.position,
            end: end.min(segment.size),
        }));
    }
    Ok(None)
}

/// Returns true for a compressed batch, unless a repair has padded it, which says nothing about the
/// later ones.
fn was_compressed_by_client(
    batches: &mut BatchReader<'_>,
    batch: &LocatedBatchHeader,
) -> StartupResult<bool> {
    let codec = batch
        .header
        .attributes()
        .map(|bits| Codec::from_id((bits & CODEC_MASK).into()));
    if codec != Ok(Some(Codec::Gzip)) {
        return Ok(is_compressed(&batch.header));
    }
    let stream = batches.bytes(batch)?.get(HEADER..).unwrap_or_default();
    Ok(OriginalBatch::read(stream).is_none())
}

impl SimulatedConsumer {
    fn starting_at(next_offset: i64) -> Self {
        Self {
            next_offset,
            delivered: DeliveredOffsets::default(),
            last_corrupt: None,
            verified: None,
            headers: None,
            needs_decompression: false,
            consumed_to: i64::MIN,
        }
    }

    /// Returns the highest fetch offset for which the broker still sends the batch that blocks the
    /// consumer. A damaged header can claim billions of offsets, so this uses a binary search. That
    /// works because a higher offset never yields an earlier batch.
    fn last_blocked_offset(
        &self,
        broker: &mut StartupContext<'_>,
        log: &mut ServedPartition,
    ) -> Result<i64, ReadError> {
        let Some(corrupt) = &self.last_corrupt else {
            return Ok(self.next_offset);
        };
        let Some(claimed_last_offset) =
            corrupt.last_offset_if_fetched(broker, log, self.next_offset)?
        else {
            return Ok(self.next_offset);
        };
        let mut blocked = self.next_offset;
        let mut unblocked = claimed_last_offset.saturating_add(1);
        while blocked.saturating_add(1) < unblocked {
            let middle = blocked.midpoint(unblocked);
            match corrupt.last_offset_if_fetched(broker, log, middle)? {
                Some(_) => blocked = middle,
                None => unblocked = middle,
            }
        }
        Ok(blocked)
    }

    /// Fetches up to `max_bytes` bytes at the consumer's offset, and consumes the batches in them.
    fn poll(
        &mut self,
        broker: &mut StartupContext<'_>,
        log: &mut ServedPartition,
        max_bytes: u64,
    ) -> Result<(), ConsumerError> {
        let Some(fetched) =
            fetch_with(broker, log, self.next_offset, max_bytes, &mut self.headers)?
        else {
            return Ok(());
        };
        let mut batches = fetched.batches(&broker.policy);
        let may_verify_ahead = max_bytes == MAX_FETCH_BYTES && !batches.is_legacy();
        let is_new_segment = (self.verified.as_ref()).is_none_or(|(path, _)| *path != fetched.path);
        self.needs_decompression &= !is_new_segment;
        batches.verified = self.take_verified_batches(&fetched, may_verify_ahead);
        let result = self.consume_batches(&mut batches, &*fetched.file);
        // The next fetch reuses the verified batches even if this one has failed.
        self.verified = Some((fetched.path.clone(), batches.verified.take()));
        if let Some(end_offset) = result? {
            self.next_offset = end_offset;
        }
        Ok(())
    }

    /// Returns the verified batches of the previous fetch if they also serve this one. Otherwise
    /// begins to verify the rest of the segment, if `may_verify_ahead` allows it.
    fn take_verified_batches(
        &mut self,
        fetched: &FetchedRange,
        may_verify_ahead: bool,
    ) -> Option<VerifiedBatches> {
        let decompresses = self.needs_decompression;
        let has_same_mode =
            |verified: &VerifiedBatches| verified.scanner.decompresses == decompresses;
        match self.verified.take() {
            Some((path, verified))
                if path == fetched.path && verified.as_ref().is_none_or(has_same_mode) =>
            {
                verified
            }
            _ if may_verify_ahead => {
                let rest = fetched.start..fetched.file.size();
                let scanner = BatchScanner { decompresses };
                let scan = || VerifiedBatches::for_range(&*fetched.file, rest.clone(), scanner);
                self.headers = Some((fetched.path.clone(), scan()));
                scan()
            }
            _ => None,
        }
    }

    /// Consumes all remaining batches, and returns the offset after the last one.
    fn consume_batches(
        &mut self,
        batches: &mut BatchReader<'_>,
        file: &dyn ReadAt,
    ) -> Result<Option<i64>, ConsumerError> {
        let mut end_offset = None;
        while let Some(batch) = batches.next()? {
            if batch.crc_verified
                && !self.needs_decompression
                && !self.is_taken_as_decodable(batches, &batch)
                && was_compressed_by_client(batches, &batch)?
            {
                // All trials share a scan, so each batch is decompressed only once.
                self.needs_decompression = true;
                let scanner = BatchScanner { decompresses: true };
                batches.verified =
                    VerifiedBatches::for_range(file, batch.position..file.size(), scanner);
                batches.skip_to(batch.position);
                continue;
            }
            self.consume_unless_known_corrupt(batches, &batch)?;
            end_offset = Some(batch.last_offset(batches.path())?.saturating_add(1));
            if end_offset == Some(self.next_offset)
                && let Some(limit) = self.decodable_to(batches, &batch)
                && let Some(offsets) = batches.skip_continuation(&batch, |_, _, it| it.end <= limit)
            {
                self.delivered
                    .offsets
                    .add(offsets.start, offsets.end.saturating_sub(1));
                self.next_offset = offsets.end;
                end_offset = Some(offsets.end);
            }
        }
        Ok(end_offset)
    }

    /// Returns true for a compressed batch that every known group has consumed.
    fn is_taken_as_decodable(&self, batches: &BatchReader<'_>, batch: &LocatedBatchHeader) -> bool {
        let header = &batch.header;
        let is_consumed = |last: i64| last < self.consumed_to;
        batch.is_v2()
            && is_compressed(header)
            && header
                .last_offset_delta()
                .is_ok_and(|delta| is_consumed(batch.offset.saturating_add(delta.into())))
            && states_record_for_every_offset(header)
            && !batches.has_unknown_zstd(batch)
    }

    /// Returns the offset up to which the batches like `batch` need not be decoded.
    fn decodable_to(&self, batches: &BatchReader<'_>, batch: &LocatedBatchHeader) -> Option<i64> {
        if batches.is_known_to_have_every_offset(batch) {
            return Some(i64::MAX);
        }
        (self.is_taken_as_decodable(batches, batch)).then_some(self.consumed_to)
    }

    /// Consumes a batch, but fails without decoding it if it has already blocked the consumer at
    /// this or a lower offset.
    fn consume_unless_known_corrupt(
        &mut self,
        batches: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
    ) -> Result<(), ConsumerError> {
        let fetch_offset = self.next_offset;
        if let Some(corrupt) = &self.last_corrupt
            && corrupt.is_at(batches.path(), batch.position)
            && corrupt.fetch_offset <= fetch_offset
        {
            return Err(ConsumerError::Stuck);
        }
        let result = self.consume_batch(batches, batch);
        // Remember only a failed v2 batch. Each legacy message has its own checksum, so messages
        // after a corrupt one can still be read.
        if batch.is_v2()
            && matches!(result, Err(ConsumerError::Stuck))
            && self.next_offset == fetch_offset
        {
            self.last_corrupt = Some(CorruptBatch {
                path: batches.path().clone(),
                position: batch.position,
                fetch_offset,
            });
        }
        result
    }

    /// Consumes the records of a batch, up to the first invalid one.
    fn consume_batch(
        &mut self,
        batches: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
    ) -> Result<(), ConsumerError> {
        if !batch.has_known_magic() {
            return Err(ConsumerError::Stuck);
        }
        if !batch.is_v2() {
            return self.consume_legacy_messages(batches, batch);
        }
        if batch.is_substitute_marker() {
            batches.ensure_valid(batch)?;
            self.delivered.markers.add(batch.offset, batch.offset);
            self.next_offset = self.next_offset.max(batch.offset.saturating_add(1));
            return Ok(());
        }
        batches.ensure_valid(batch)?;
        if self.decodable_to(batches, batch).is_some() {
            return self.consume_without_decoding(batches.path(), batch);
        }
        let decoded = batches.decode_records_until_error(batch)?;
        // A real consumer decompresses this batch, but it exceeds storescope's limit, so the result
        // is unknown. The exception for this fault is a read error, which ends the simulation.
        if let Some(fault @ RecordError::TooLarge) = decoded.fault {
            return Err(exception_for_record_error(fault, batches.path(), batch.position).into());
        }
        for record in &decoded.records {
            self.consume_record(record.offset);
            if batch.is_control() {
                self.delivered.markers.add(record.offset, record.offset);
            }
        }
        match decoded.fault {
            Some(_) => Err(ConsumerError::Stuck),
            None => Ok(()),
        }
    }

    /// Consumes a v0 or v1 message, or the messages in a wrapper. An invalid message blocks only a
    /// consumer that is not yet past it.
    fn consume_legacy_messages(
        &mut self,
        batches: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
    ) -> Result<(), ConsumerError> {
        for (offset, is_valid) in batches.messages(batch)? {
            if !is_valid && offset >= self.next_offset {
                return Err(ConsumerError::Stuck);
            }
            self.consume_record(offset);
        }
        Ok(())
    }

    /// Consumes a verified batch that has a record at each of its offsets.
    fn consume_without_decoding(
        &mut self,
        path: &StorePath,
        batch: &LocatedBatchHeader,
    ) -> Result<(), ConsumerError> {
        let last = batch.last_offset(path)?;
        if batch.is_control() {
            self.delivered.markers.add(batch.offset, last);
        }
        if last >= self.next_offset {
            self.delivered
                .offsets
                .add(batch.offset.max(self.next_offset), last);
            self.next_offset = last.saturating_add(1);
        }
        Ok(())
    }

    /// Delivers a valid record, unless the consumer is already past it.
    fn consume_record(&mut self, offset: i64) {
        if offset >= self.next_offset {
            self.delivered.offsets.add(offset, offset);
            self.next_offset = offset.saturating_add(1);
        }
    }
}
