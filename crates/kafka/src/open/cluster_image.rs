//! Rebuilds the KRaft metadata image (partition assignments and configs) from the broker's local
//! copy of the metadata log. It replays the newest complete snapshot and then the records after it.
//!
//! The image is only as recent as that copy. A real broker fetches newer records from the
//! controllers before it loads its logs. Source: `MetadataLoader`, `MetadataBatchLoader`,
//! `MetadataDelta#replay`.

use crate::format::layout::{self, SnapshotState};
use crate::format::metadata_record::{self, MetadataRecord};
use crate::format::record::{DecodedRecords, Record};
use crate::format::schema::{self, Members, SchemaValue};
use crate::startup::batches::{BatchReader, LocatedBatchHeader};
use crate::startup::{BrokerException, StartupResult};
use crate::survey::next_batch::IntactBatchFinder;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::Location;

/// The cluster metadata that results from replaying the local metadata log.
#[derive(Clone, Debug, Default)]
pub struct ClusterImage {
    /// The topics, by topic id.
    topics: BTreeMap<String, Topic>,
    topic_names: BTreeSet<String>,
    /// The ids of the topics that were deleted since the snapshot. A crash can leave their folders.
    pub(crate) removed_topic_ids: BTreeSet<String>,
    /// The replicas that were moved away since the snapshot, by topic id, partition and broker.
    pub(crate) moved_replicas: BTreeSet<(String, i64, i64)>,
    /// The first topic that a record creates although its name is in use.
    pub(crate) duplicate_topic: Option<String>,
    /// The timestamp of the last batch that was replayed from a segment.
    pub(crate) time_ms: Option<i64>,
    /// The config overrides of each topic, by topic name.
    pub configs: ConfigsByResource,
    /// The dynamic broker configs, by node id. The empty key holds the cluster-wide defaults.
    brokers: ConfigsByResource,
    /// The offset after the last replayed record.
    pub end: i64,
    /// The first location at which records are missing: a snapshot without a footer, a gap in the
    /// offsets, or an unreadable record.
    pub first_hole: Option<Location>,
    /// True if a segment ends inside a batch, as it does if the last writes did not reach the disk.
    has_torn_segment: bool,
    /// The value of `end` before the first hole, if that is a corrupt batch in a segment.
    end_before_corruption: Option<i64>,
    /// The newest snapshot, if it ends before its footer.
    pub(crate) torn_snapshot: Option<Location>,
    /// True if the newest snapshot does not set `metadata.version`.
    pub(crate) snapshot_lacks_version: bool,
    /// The level of the feature `metadata.version`.
    pub(crate) version_level: Option<i64>,
    /// True if a record that the node loads sets `metadata.version`. The snapshot at offset 0 does
    /// not count: a controller only copies its records to a new log.
    pub(crate) loads_version: bool,
    /// The ids of the controllers.
    pub(crate) voters: Vec<i64>,
    /// True if a `VotersRecord` lists the controllers, so that the settings need not.
    pub(crate) has_dynamic_quorum: bool,
    /// The id of the metadata directory of each voter of a dynamic quorum.
    pub(crate) voter_directories: BTreeMap<i64, String>,
    /// The leader epoch of the last replayed batch.
    pub(crate) last_epoch: i32,
    /// The epoch of each registered broker, by its id.
    pub(crate) registered: BTreeMap<i64, i64>,
    /// The brokers that have begun a controlled shutdown since they registered.
    shutting_down: BTreeSet<i64>,
    /// When each broker last registered again without such a shutdown, as after a crash.
    pub(crate) registered_after_crash_ms: BTreeMap<i64, i64>,
    /// The id and the epoch in the first change to a registration that no record has created.
    pub(crate) lost_registration: Option<(i64, i64)>,
    /// The first producer id that no broker has been given.
    pub(crate) next_producer_id: i64,
    /// True if a record refers to something, such as a topic, that no earlier record created, or
    /// creates a topic whose name is in use. A controller fails when it replays that record.
    pub(crate) has_dangling_record: bool,
    /// The number of destroyed metadata records that an earlier storescope repair replaced with
    /// filler records.
    pub(crate) replaced_records: u64,
}

/// Config keys and values, by resource name.
type ConfigsByResource = BTreeMap<String, BTreeMap<String, String>>;

#[derive(Clone, Debug, Default)]
struct Topic {
    name: String,
    partitions: BTreeMap<i64, PartitionAssignment>,
}

/// The replica assignment of a partition.
#[derive(Clone, Debug, Default)]
pub(crate) struct PartitionAssignment {
    pub replicas: Vec<i64>,
    pub isr: Vec<i64>,
    /// Replicas that have left the ISR and still have every committed record.
    pub eligible: Vec<i64>,
    /// Replicas that the controller elects once no other is in sync or eligible, even if they lack
    /// records (`PartitionChangeBuilder#canElectLastKnownLeader`).
    pub last_known: Vec<i64>,
    /// The id of the log directory of each replica, in the order of `replicas`. It is empty before
    /// Kafka 3.7.
    pub directories: Vec<String>,
    /// When `replicas` last changed, unless that was before the snapshot.
    pub assigned_ms: Option<i64>,
}

fn voter_directory(voter: &SchemaValue) -> Option<(i64, String)> {
    let fields = voter.members()?;
    let directory = schema::uuid(fields, "voterDirectoryId")?;
    Some((schema::number(fields, "voterId")?, directory.to_owned()))
}

/// The values of `ConfigResource.Type`.
const TOPIC_RESOURCE: i64 = 2;
const BROKER_RESOURCE: i64 = 4;

impl ClusterImage {
    /// Builds the cluster metadata by replaying the local metadata log. Returns `None` if the log
    /// is absent, empty or lacks its beginning. A real node then fetches the entire log from the
    /// controllers.
    pub fn read(store: &Store) -> Result<Option<Self>, ReadError> {
        Self::replay(store, MetadataReplay::default())
    }

    /// Like [`Self::read`], but continues with the next intact batch after damage.
    pub(crate) fn read_past_damage(store: &Store) -> Result<Option<Self>, ReadError> {
        Self::replay(
            store,
            MetadataReplay {
                skips_damage: true,
                ..MetadataReplay::default()
            },
        )
    }

    /// Returns the voters that a dynamic quorum was formatted with.
    pub(crate) fn formatted_voters(store: &Store) -> Result<Vec<i64>, ReadError> {
        let mut replay = MetadataReplay::default();
        let path = StorePath::new(layout::METADATA_DIR).join(layout::FIRST_RAFT_SNAPSHOT);
        replay.replay_file(store, &path, ReplaySource::Snapshot)?;
        Ok(replay.image.voters)
    }

    /// Returns the damaged snapshot `newest`, and any damaged ones before it, if the other files
    /// hold all their metadata.
    pub(crate) fn dispensable_snapshots(
        store: &Store,
        newest: &StorePath,
    ) -> Result<Option<Vec<StorePath>>, ReadError> {
        let Some(newest_name) = layout::parse_raft_snapshot_name(newest.name()) else {
            return Ok(None);
        };
        let mut remaining_files = store.clone();
        remaining_files.remove(newest);
        let mut damaged_snapshots = vec![newest.clone()];
        while let Some(image) = Self::read(&remaining_files)? {
            let Some(gap) = image.first_hole else {
                let is_complete = image.end >= newest_name.end_offset && !image.has_dangling_record;
                return Ok(is_complete.then_some(damaged_snapshots));
            };
            let is_in_snapshot = layout::parse_raft_snapshot_name(gap.file.name()).is_some();
            if !is_in_snapshot {
                break;
            }
            remaining_files.remove(&gap.file);
            damaged_snapshots.push(gap.file);
        }
        Ok(None)
    }

    /// Replays the newest complete snapshot and the segments after it. Returns `None` if the log is
    /// empty, or if it has no snapshot and does not begin at offset 0.
    fn replay(store: &Store, mut replay: MetadataReplay) -> Result<Option<Self>, ReadError> {
        let dir = StorePath::new(layout::METADATA_DIR);
        let entries = store.list(&dir).unwrap_or_default();
        let names = || entries.iter().map(|entry| entry.name.as_str());
        let newest_snapshot = names()
            .filter_map(|name| Some((layout::parse_raft_snapshot_name(name)?, name)))
            .filter(|(snapshot, _)| snapshot.state == SnapshotState::Complete)
            .max();
        let segments: BTreeMap<i64, StorePath> = names()
            .filter(|name| name.ends_with(layout::LOG))
            .filter_map(|name| Some((layout::offset_from_name(name).ok()?, dir.join(name))))
            .collect();
        if let Some((snapshot, name)) = newest_snapshot {
            replay.replay_snapshot(store, &dir.join(name), snapshot.end_offset)?;
        } else if segments.keys().next() != Some(&0) {
            return Ok(None);
        }

        replay.replay_segments(store, &segments)?;
        let mut image = replay.image;
        // A transaction that is still open may have lost its end to damage.
        image.has_dangling_record |= replay.skips_damage && replay.open_transaction.is_some();
        let is_empty = image.end <= 0 && image.first_hole.is_none();
        Ok((!is_empty).then_some(image))
    }

    /// Returns true if no intact batch follows the first hole, so that the log is merely shorter.
    /// That is known only after [`Self::read_past_damage`].
    pub(crate) fn ends_at_first_hole(&self) -> bool {
        self.end_before_corruption == Some(self.end)
    }

    /// Returns true if the log has lost records, which may have changed the in-sync replicas.
    pub(crate) fn may_be_outdated(&self) -> bool {
        self.first_hole.is_some() || self.has_torn_segment
    }

    /// Returns the dynamic configs of a broker: the cluster-wide defaults, overridden by those of
    /// `node`.
    pub fn of_broker(&self, node: Option<i64>) -> BTreeMap<String, String> {
        let own = node.map(|node| node.to_string()).unwrap_or_default();
        let set = ["", &own]
            .into_iter()
            .filter_map(|name| self.brokers.get(name));
        set.flatten()
            .map(|(key, value)| (key.clone(), value.clone()))
            .collect()
    }

    /// Returns true if the partition is assigned to `broker` (`LogManager#isStrayKraftReplica`).
    pub fn has(&self, topic_id: &str, partition: i32, broker: i64) -> bool {
        let topic = self.topics.get(topic_id);
        let partition = topic.and_then(|topic| topic.partitions.get(&partition.into()));
        partition.is_some_and(|partition| partition.replicas.contains(&broker))
    }

    /// Returns every partition with the name and the id of its topic.
    pub(crate) fn partitions(
        &self,
    ) -> impl Iterator<Item = (&str, &str, i64, &PartitionAssignment)> {
        self.topics.iter().flat_map(|(id, topic)| {
            let partitions = topic.partitions.iter();
            partitions.map(move |(number, partition)| {
                (topic.name.as_str(), id.as_str(), *number, partition)
            })
        })
    }

    /// Returns the ids of all topics.
    pub(crate) fn topic_ids(&self) -> BTreeSet<&str> {
        self.topics.keys().map(String::as_str).collect()
    }

    /// Applies a metadata record. It is ignored if its fields could not be decoded, or if the
    /// analysis does not need its type.
    fn apply_record(&mut self, record: &MetadataRecord) {
        let Some(fields) = &record.members else {
            return;
        };
        // An absent optional field has the default 0.
        let number = |name| schema::number(fields, name).unwrap_or(0);
        match record.name {
            "TopicRecord" => self.create_topic(fields),
            "RemoveTopicRecord" => self.remove_topic(fields),
            "PartitionRecord" => self.upsert_partition(fields),
            "PartitionChangeRecord" => {
                self.has_dangling_record |= !self.has_partition(fields);
                self.upsert_partition(fields);
            }
            "FeatureLevelRecord" if schema::text(fields, "name") == Some("metadata.version") => {
                self.version_level = Some(number("featureLevel"));
                self.loads_version = true;
            }
            "RegisterBrokerRecord" => self.register(number("brokerId"), number("brokerEpoch")),
            "UnregisterBrokerRecord" => {
                let registered_epoch = self.registered.remove(&number("brokerId"));
                self.has_dangling_record |= registered_epoch != Some(number("brokerEpoch"));
            }
            "BrokerRegistrationChangeRecord" => {
                let registered_epoch = self.registered.get(&number("brokerId"));
                self.has_dangling_record |= registered_epoch != Some(&number("brokerEpoch"));
                if registered_epoch.is_none() {
                    self.lost_registration
                        .get_or_insert((number("brokerId"), number("brokerEpoch")));
                }
            }
            "ProducerIdsRecord" => self.next_producer_id = number("nextProducerId"),
            "ConfigRecord" => self.update_config(fields),
            _ => {}
        }
        if number("inControlledShutdown") == 1 {
            self.shutting_down.insert(number("brokerId"));
        }
    }

    fn register(&mut self, broker: i64, epoch: i64) {
        /// 3.3-IV3, the first metadata version that records a controlled shutdown.
        const RECORDS_SHUTDOWNS: i64 = 7;
        let has_restarted = (self.registered.insert(broker, epoch)).is_some_and(|it| it != epoch);
        let has_shut_down = self.shutting_down.remove(&broker);
        if has_restarted && !has_shut_down && self.version_level >= Some(RECORDS_SHUTDOWNS) {
            (self.registered_after_crash_ms).extend(self.time_ms.map(|time| (broker, time)));
        }
    }

    fn create_topic(&mut self, fields: &Members) {
        let name = schema::text(fields, "name").unwrap_or_default().to_owned();
        if !self.topic_names.insert(name.clone()) {
            self.has_dangling_record = true;
            self.duplicate_topic.get_or_insert_with(|| name.clone());
        }
        let partitions = BTreeMap::new();
        self.topics
            .insert(topic_id_field(fields), Topic { name, partitions });
    }

    fn remove_topic(&mut self, fields: &Members) {
        let Some(topic) = self.topics.remove(&topic_id_field(fields)) else {
            self.has_dangling_record = true;
            return;
        };
        self.removed_topic_ids.insert(topic_id_field(fields));
        self.topic_names.remove(&topic.name);
        self.configs.remove(&topic.name);
    }

    /// Returns true if an earlier record has created the partition that `fields` refer to.
    fn has_partition(&self, fields: &Members) -> bool {
        let topic = self.topics.get(&topic_id_field(fields));
        topic.is_some_and(|topic| topic.partitions.contains_key(&partition_id_field(fields)))
    }

    /// Applies a `PartitionRecord` or a `PartitionChangeRecord`, creating the partition if needed.
    /// A record for an unknown topic only sets `has_dangling_record`.
    fn upsert_partition(&mut self, fields: &Members) {
        let Some(topic) = self.topics.get_mut(&topic_id_field(fields)) else {
            self.has_dangling_record = true;
            return;
        };
        let partition_id = partition_id_field(fields);
        let partition = topic.partitions.entry(partition_id).or_default();
        if let Some(replicas) = schema::get_integer_list_field(fields, "replicas") {
            let moved = partition
                .replicas
                .iter()
                .filter(|id| !replicas.contains(id));
            self.moved_replicas
                .extend(moved.map(|id| (topic_id_field(fields), partition_id, *id)));
            partition.assigned_ms = self.time_ms;
        }
        for (name, brokers) in [
            ("replicas", &mut partition.replicas),
            ("isr", &mut partition.isr),
            ("eligibleLeaderReplicas", &mut partition.eligible),
            ("lastKnownElr", &mut partition.last_known),
        ] {
            // A `PartitionChangeRecord` has only the fields that change.
            if let Some(new_brokers) = schema::get_integer_list_field(fields, name) {
                *brokers = new_brokers;
            }
        }
        if let Some(directories) = schema::get_list_field(fields, "directories") {
            let ids = directories.iter().filter_map(|directory| match directory {
                SchemaValue::Uuid(id) => Some(id.clone()),
                _ => None,
            });
            partition.directories = ids.collect();
        }
    }

    /// Applies a `ConfigRecord`. A null value deletes the config.
    fn update_config(&mut self, fields: &Members) {
        let configs_by_resource = match schema::number(fields, "resourceType") {
            Some(TOPIC_RESOURCE) => &mut self.configs,
            Some(BROKER_RESOURCE) => &mut self.brokers,
            _ => return,
        };
        let text = |name| schema::text(fields, name).map(str::to_owned);
        let configs = configs_by_resource
            .entry(text("resourceName").unwrap_or_default())
            .or_default();
        let key = text("name").unwrap_or_default();
        match text("value") {
            Some(value) => configs.insert(key, value),
            None => configs.remove(&key),
        };
    }
}

/// Returns true if the record is the padded last record of a filler batch. A storescope repair
/// writes such batches over destroyed records.
fn is_filler(record: &MetadataRecord) -> bool {
    let last = record.members.as_ref().and_then(|members| members.last());
    matches!(last, Some(("unknown tag", SchemaValue::Bytes(bytes))) if bytes.starts_with(metadata_record::FILLER_MARK))
}

fn topic_id_field(members: &Members) -> String {
    schema::uuid(members, "topicId").unwrap_or("").to_owned()
}

fn partition_id_field(fields: &Members) -> i64 {
    schema::number(fields, "partitionId").unwrap_or(0)
}

/// The kind of file that is being replayed.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ReplaySource {
    Snapshot,
    /// A segment, whose records before `start_offset` are already in the snapshot.
    Segment {
        start_offset: i64,
    },
}

impl ReplaySource {
    fn is_already_replayed(self, offset: i64) -> bool {
        matches!(self, Self::Segment { start_offset } if offset < start_offset)
    }
}

/// The result of an attempt to replay one batch.
enum BatchReplay {
    Advanced,
    NoCompleteBatch,
}

/// The state of a replay of the metadata log.
#[derive(Default)]
struct MetadataReplay {
    image: ClusterImage,
    /// The records of the open metadata transaction, which are applied all together or not at all.
    open_transaction: Option<Vec<MetadataRecord>>,
    /// The record type of the last batch, if it was a control batch.
    last_control_type: Option<&'static str>,
    skips_damage: bool,
}

impl MetadataReplay {
    /// Replays a snapshot that ends at `end_offset`, and notes if it is incomplete.
    fn replay_snapshot(
        &mut self,
        store: &Store,
        path: &StorePath,
        end_offset: i64,
    ) -> Result<(), ReadError> {
        let end_position = self.replay_file(store, path, ReplaySource::Snapshot)?;
        if self.last_control_type != Some(metadata_record::SNAPSHOT_FOOTER) {
            self.record_first_gap(path, end_position);
            self.image.torn_snapshot = Some(Location::before(path, end_position, 0));
        }
        self.image.snapshot_lacks_version = self.image.version_level.is_none();
        // A controller does not load the snapshot at offset 0, but copies its records to a new log.
        if end_offset <= 0 {
            self.image.loads_version = false;
        }
        self.image.end = end_offset;
        Ok(())
    }

    /// Replays `segments`, which are keyed by base offset, from the one in which the image ends.
    fn replay_segments(
        &mut self,
        store: &Store,
        segments: &BTreeMap<i64, StorePath>,
    ) -> Result<(), ReadError> {
        let start_offset = self.image.end;
        let first_segment = segments.range(..=start_offset).next_back();
        let first_base_offset = first_segment.map_or(0, |(base_offset, _)| *base_offset);
        for (base_offset, path) in segments.range(first_base_offset..) {
            if *base_offset > self.image.end {
                self.record_first_gap(path, 0);
            }
            self.replay_file(store, path, ReplaySource::Segment { start_offset })?;
        }
        Ok(())
    }

    /// Replays a segment or a snapshot, and returns the position reached. A corrupt batch is
    /// recorded as a gap, and an incomplete one marks a segment as torn. Either ends the replay of
    /// the file unless `skips_damage` is set.
    fn replay_file(
        &mut self,
        store: &Store,
        path: &StorePath,
        source: ReplaySource,
    ) -> Result<u64, ReadError> {
        let Some(file) = store.get(path) else {
            return Ok(0);
        };
        let is_segment = source != ReplaySource::Snapshot;
        let mut batches = BatchReader::new(&**file, path, 0, file.size());
        let mut finder = IntactBatchFinder::new(&**file, path);
        loop {
            let position = batches.position();
            let is_at_end = position >= file.size();
            let intact_end =
                (is_segment && self.image.first_hole.is_none()).then_some(self.image.end);
            match self.replay_next_batch(&mut batches, source) {
                Ok(BatchReplay::Advanced) => continue,
                Ok(BatchReplay::NoCompleteBatch) => {
                    self.image.has_torn_segment |= is_segment && !is_at_end
                }
                Err(BrokerException::Read(error)) => return Err(error),
                Err(_) => {
                    self.record_first_gap(path, position);
                    let known = self.image.end_before_corruption;
                    self.image.end_before_corruption = known.or(intact_end);
                }
            }
            if !self.skips_damage || is_at_end {
                return Ok(position);
            }
            batches.skip_to(finder.next_intact_position(position)?);
        }
    }

    /// Replays the next batch. In a segment, a batch that does not continue from the previous
    /// offset is recorded as a gap.
    fn replay_next_batch(
        &mut self,
        batches: &mut BatchReader<'_>,
        source: ReplaySource,
    ) -> StartupResult<BatchReplay> {
        let Some(batch) = batches.next()? else {
            return Ok(BatchReplay::NoCompleteBatch);
        };
        let last_offset = batch.last_offset(batches.path())?;
        if source.is_already_replayed(last_offset) {
            return Ok(BatchReplay::Advanced);
        }
        batches.ensure_valid(&batch)?;
        // The first batch may begin before `start_offset`, where the snapshot ends.
        if let ReplaySource::Segment { start_offset } = source
            && batch.offset.max(start_offset) != self.image.end
        {
            self.record_first_gap(batches.path(), batch.position);
        }
        self.image.end = last_offset.saturating_add(1);
        self.image.last_epoch = batch.header.leader_epoch().unwrap_or(0);
        self.last_control_type = None;
        if source != ReplaySource::Snapshot {
            self.image.time_ms = Some(batch.max_timestamp(batches.path())?);
        }
        if batch.is_control() {
            self.last_control_type = batches.control_record_type(&batch)?;
            for record in batches.records(&batch)?.records {
                self.apply_voters(&record);
            }
        } else {
            self.replay_data_batch(batches, &batch, source)?;
        }
        Ok(BatchReplay::Advanced)
    }

    /// Replays the metadata records of a batch. An undecodable record is recorded as a gap.
    fn replay_data_batch(
        &mut self,
        batches: &mut BatchReader<'_>,
        batch: &LocatedBatchHeader,
        source: ReplaySource,
    ) -> StartupResult {
        let DecodedRecords { records, fault } = batches.records(batch)?;
        if fault.is_some() {
            self.record_first_gap(batches.path(), batch.position);
        }
        for record in records
            .iter()
            .filter(|record| !source.is_already_replayed(record.offset))
        {
            let Some(metadata) = record.value.as_deref().and_then(metadata_record::read) else {
                self.record_first_gap(batches.path(), batch.position);
                continue;
            };
            // Only the last record of a filler batch is marked, but all of them are replacements.
            if is_filler(&metadata) {
                let replaced = &mut self.image.replaced_records;
                *replaced = replaced.saturating_add(u64_of(records.len()));
            }
            self.replay_record(metadata);
        }
        Ok(())
    }

    /// Updates the list of controllers (voters) from a control record, if the record has one.
    fn apply_voters(&mut self, record: &Record) {
        let key = record.key.as_deref().unwrap_or_default();
        let value = record.value.as_deref().unwrap_or_default();
        let control = metadata_record::read_control(key, value);
        let is_voters_record = control.as_ref().is_some_and(|it| it.name == "VotersRecord");
        self.image.has_dynamic_quorum |= is_voters_record;
        let members = control.and_then(|record| record.members);
        let id = |voter: &SchemaValue| schema::number(voter.members()?, "voterId");
        if let Some(voters) = members
            .as_ref()
            .and_then(|members| schema::get_list_field(members, "voters"))
        {
            self.image.voters = voters.iter().filter_map(id).collect();
            if is_voters_record {
                self.image.voter_directories = voters.iter().filter_map(voter_directory).collect();
            }
        }
    }

    fn record_first_gap(&mut self, path: &StorePath, at: u64) {
        let first = &mut self.image.first_hole;
        first.get_or_insert_with(|| Location::before(path, at, 0));
    }

    fn replay_record(&mut self, record: MetadataRecord) {
        self.image.has_dangling_record |= match record.name {
            "BeginTransactionRecord" => self.open_transaction.is_some(),
            "EndTransactionRecord" | "AbortTransactionRecord" => self.open_transaction.is_none(),
            _ => false,
        };
        match (record.name, &mut self.open_transaction) {
            ("BeginTransactionRecord", _) => self.open_transaction = Some(Vec::new()),
            ("AbortTransactionRecord", _) => self.open_transaction = None,
            ("EndTransactionRecord", _) => {
                for record in self.open_transaction.take().into_iter().flatten() {
                    self.image.apply_record(&record);
                }
            }
            (_, Some(open)) => open.push(record),
            _ => self.image.apply_record(&record),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A repair that replaces a destroyed `RemoveTopicRecord` with a filler would leave the second
    /// case behind.
    #[test]
    fn a_topic_can_be_created_again_only_after_it_was_removed() {
        let create = |id| [&[1, 2, 0, 6][..], b"again", &[id; 16], &[0]].concat();
        let remove = |id| [&[1, 9, 0][..], &[id; 16], &[0]].concat();
        for (records, fails) in [
            (vec![create(1), remove(1), create(2)], false),
            (vec![create(1), create(2)], true),
        ] {
            let mut image = ClusterImage::default();
            for record in records {
                image.apply_record(&metadata_record::read(&record).unwrap());
            }
            assert_eq!(image.has_dangling_record, fails);
            assert_eq!(image.removed_topic_ids.is_empty(), fails);
        }
    }

    #[test]
    fn an_unregistered_broker_is_removed() {
        let mut image = ClusterImage::default();
        image.registered.insert(2, 7);
        let record = [
            &[1, 1, 0][..],
            &2i32.to_be_bytes(),
            &7i64.to_be_bytes(),
            &[0],
        ]
        .concat();
        image.apply_record(&metadata_record::read(&record).unwrap());
        assert!(image.registered.is_empty() && !image.has_dangling_record);
    }
}
