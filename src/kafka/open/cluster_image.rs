//! Rebuilds the KRaft metadata image (partition assignments and configs) from the broker's local
//! copy of the metadata log. It replays the newest complete snapshot and then the records after it.
//!
//! The image is only as recent as that copy. A real broker fetches newer records from the
//! controllers before it loads its logs. Source: `MetadataLoader`, `MetadataBatchLoader`,
//! `MetadataDelta#replay`.

use crate::decode::num::u64_of;
use crate::kafka::contents::next_batch::IntactBatchFinder;
use crate::kafka::format::layout::{self, SnapshotState};
use crate::kafka::format::metadata_record::{self, MetadataRecord};
use crate::kafka::format::schema::{self, Members, SchemaValue};
use crate::kafka::startup::batches::BatchReader;
use crate::kafka::startup::{BrokerException, StartupResult};
use crate::recovery::Location;
use crate::store::{ReadError, Store, StorePath};
use std::collections::{BTreeMap, BTreeSet};

/// The cluster metadata that results from replaying the local metadata log.
#[derive(Clone, Debug, Default)]
pub struct ClusterImage {
    /// The topics, by topic id.
    topics: BTreeMap<String, Topic>,
    topic_names: BTreeSet<String>,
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
    /// The newest snapshot, if it ends before its footer.
    pub(crate) torn_snapshot: Option<Location>,
    /// True if the newest snapshot does not set `metadata.version`.
    pub(crate) snapshot_lacks_version: bool,
    /// The level of the feature `metadata.version`.
    pub(crate) version_level: Option<i64>,
    /// The ids of the controllers.
    pub(crate) voters: Vec<i64>,
    /// The epoch of each registered broker, by its id.
    pub(crate) registered: BTreeMap<i64, i64>,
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
    /// The id of the log directory of each replica, in the order of `replicas`. It is empty before
    /// Kafka 3.7.
    pub directories: Vec<String>,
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

    /// Returns the damaged snapshot `newest`, and any damaged ones before it, if the other files
    /// hold all their metadata.
    pub(crate) fn dispensable_snapshots(
        store: &Store,
        newest: &StorePath,
    ) -> Result<Option<Vec<StorePath>>, ReadError> {
        let Some(name) = layout::parse_raft_snapshot_name(newest.name()) else {
            return Ok(None);
        };
        let mut rest = store.clone();
        let mut damaged = vec![newest.clone()];
        rest.remove(newest);
        while let Some(image) = Self::read(&rest)? {
            let hole = image.first_hole.map(|hole| hole.file);
            match hole {
                Some(file) if layout::parse_raft_snapshot_name(file.name()).is_some() => {
                    rest.remove(&file);
                    damaged.push(file);
                }
                None if image.end >= name.end_offset && !image.has_dangling_record => {
                    return Ok(Some(damaged));
                }
                _ => break,
            }
        }
        Ok(None)
    }

    fn replay(store: &Store, mut state: MetadataReplay) -> Result<Option<Self>, ReadError> {
        let dir = StorePath::new(layout::METADATA_DIR);
        let names = store.list(&dir).unwrap_or_default();
        let names = || names.iter().map(|entry| entry.name.as_str());
        let complete = names().filter_map(|name| {
            let snapshot = layout::parse_raft_snapshot_name(name)?;
            let is_complete = snapshot.state == SnapshotState::Complete;
            is_complete.then_some((snapshot, name))
        });
        let segments: BTreeMap<i64, &str> = names()
            .filter(|name| name.ends_with(layout::LOG))
            .filter_map(|name| Some((layout::offset_from_name(name).ok()?, name)))
            .collect();
        match (complete.max(), segments.keys().next()) {
            (Some((newest, name)), _) => {
                let path = dir.join(name);
                let at = state.replay_file(store, &path, None)?;
                if state.last_control != Some(metadata_record::SNAPSHOT_FOOTER) {
                    state.record_first_gap(&path, at);
                    state.image.torn_snapshot = Some(Location::before(&path, at, 0));
                }
                state.image.snapshot_lacks_version = state.image.version_level.is_none();
                state.image.end = newest.end_offset;
            }
            (None, Some(0)) => {}
            _ => return Ok(None),
        }
        let from = state.image.end;
        let first = segments.range(..=from).next_back();
        let first = first.map_or(0, |(base, _)| *base);
        for (base, name) in segments.range(first..) {
            let path = dir.join(name);
            if *base > state.image.end {
                state.record_first_gap(&path, 0);
            }
            state.replay_file(store, &path, Some(from))?;
        }
        let mut image = state.image;
        image.has_dangling_record |= state.skips_damage && state.open.is_some();
        Ok((image.end > 0 || image.first_hole.is_some()).then_some(image))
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

    fn apply_record(&mut self, record: &MetadataRecord) {
        let Some(members) = &record.members else {
            return;
        };
        let number = |name| schema::number(members, name).unwrap_or(0);
        let text = |name| schema::text(members, name);
        match record.name {
            "TopicRecord" => {
                let name = text("name").unwrap_or_default().to_owned();
                self.has_dangling_record |= !self.topic_names.insert(name.clone());
                let partitions = BTreeMap::new();
                self.topics
                    .insert(topic_id_field(members), Topic { name, partitions });
            }
            "RemoveTopicRecord" => match self.topics.remove(&topic_id_field(members)) {
                Some(topic) => {
                    self.topic_names.remove(&topic.name);
                    self.configs.remove(&topic.name);
                }
                None => self.has_dangling_record = true,
            },
            "PartitionRecord" | "PartitionChangeRecord" => {
                let Some(topic) = self.topics.get_mut(&topic_id_field(members)) else {
                    self.has_dangling_record = true;
                    return;
                };
                let id = number("partitionId");
                self.has_dangling_record |=
                    record.name != "PartitionRecord" && !topic.partitions.contains_key(&id);
                let partition = topic.partitions.entry(id).or_default();
                for (name, brokers) in [
                    ("replicas", &mut partition.replicas),
                    ("isr", &mut partition.isr),
                    ("eligibleLeaderReplicas", &mut partition.eligible),
                ] {
                    // A `PartitionChangeRecord` has only the fields that change.
                    if let Some(changed) = schema::get_integer_list_field(members, name) {
                        *brokers = changed;
                    }
                }
                if let Some(ids) = schema::get_list_field(members, "directories") {
                    let ids = ids.iter().filter_map(|id| match id {
                        SchemaValue::Uuid(id) => Some(id.clone()),
                        _ => None,
                    });
                    partition.directories = ids.collect();
                }
            }
            "FeatureLevelRecord" if text("name") == Some("metadata.version") => {
                self.version_level = Some(number("featureLevel"));
            }
            "RegisterBrokerRecord" => drop(
                self.registered
                    .insert(number("brokerId"), number("brokerEpoch")),
            ),
            "BrokerRegistrationChangeRecord" | "UnregisterBrokerRecord" => {
                self.has_dangling_record |=
                    self.registered.get(&number("brokerId")) != Some(&number("brokerEpoch"));
            }
            "ProducerIdsRecord" => self.next_producer_id = number("nextProducerId"),
            "ConfigRecord" => {
                let configs = match number("resourceType") {
                    TOPIC_RESOURCE => &mut self.configs,
                    BROKER_RESOURCE => &mut self.brokers,
                    _ => return,
                };
                let of = text("resourceName").unwrap_or_default().to_owned();
                let key = text("name").unwrap_or_default().to_owned();
                let configs = configs.entry(of).or_default();
                match text("value") {
                    Some(value) => configs.insert(key, value.to_owned()),
                    None => configs.remove(&key),
                };
            }
            _ => {}
        }
    }
}

/// Returns true if the record is the padded last record of a filler batch. A storescope repair
/// writes such batches over destroyed records.
fn is_filler(record: &MetadataRecord) -> bool {
    let last = record.members.as_ref().and_then(|members| members.last());
    matches!(last, Some(("unknown tag", SchemaValue::Bytes(bytes))) if bytes.starts_with(metadata_record::FILLER_MARK))
}

fn topic_id_field(members: &Members) -> String {
    match schema::get(members, "topicId") {
        Some(SchemaValue::Uuid(id)) => id.clone(),
        _ => String::new(),
    }
}

/// The state of a replay of the metadata log.
#[derive(Default)]
struct MetadataReplay {
    image: ClusterImage,
    /// The records of the open metadata transaction, which are applied all together or not at all.
    open: Option<Vec<MetadataRecord>>,
    /// The record type of the last batch, if it was a control batch.
    last_control: Option<&'static str>,
    skips_damage: bool,
}

impl MetadataReplay {
    /// Replays a snapshot, or a segment from offset `from`. Stops at damage unless `skips_damage`
    /// is set, and returns the position reached.
    fn replay_file(
        &mut self,
        store: &Store,
        path: &StorePath,
        from: Option<i64>,
    ) -> Result<u64, ReadError> {
        let Some(file) = store.get(path) else {
            return Ok(0);
        };
        let mut batches = BatchReader::new(&**file, path, 0, file.size());
        let mut search = IntactBatchFinder::new(&**file, path);
        loop {
            let at = batches.position();
            match self.replay_next_batch(&mut batches, from) {
                Ok(true) => continue,
                Ok(false) => self.image.has_torn_segment |= from.is_some() && at < file.size(),
                Err(BrokerException::Read(error)) => return Err(error),
                Err(_) => self.record_first_gap(path, at),
            }
            if !self.skips_damage || at >= file.size() {
                return Ok(at);
            }
            batches.skip_to(search.next_intact_position(at)?);
        }
    }

    fn replay_next_batch(
        &mut self,
        batches: &mut BatchReader<'_>,
        from: Option<i64>,
    ) -> StartupResult<bool> {
        let Some(batch) = batches.next()? else {
            return Ok(false);
        };
        let last = batch.last_offset(batches.path())?;
        if from.is_some_and(|from| last < from) {
            return Ok(true);
        }
        batches.ensure_valid(&batch)?;
        if from.is_some_and(|from| batch.offset.max(from) != self.image.end) {
            self.record_first_gap(batches.path(), batch.position);
        }
        self.image.end = last.saturating_add(1);
        self.last_control = None;
        if batch.is_control() {
            self.last_control = batches.control_record_type(&batch)?;
            for record in batches.records(&batch)?.records {
                self.apply_voters(
                    record.key.as_deref().unwrap_or_default(),
                    record.value.as_deref().unwrap_or_default(),
                );
            }
            return Ok(true);
        }
        let records = batches.records(&batch)?.records;
        let count = u64_of(records.len());
        for record in records {
            if from.is_some_and(|from| record.offset < from) {
                continue;
            }
            match record.value.as_deref().and_then(metadata_record::read) {
                Some(read) => {
                    if is_filler(&read) {
                        self.image.replaced_records =
                            self.image.replaced_records.saturating_add(count);
                    }
                    self.replay_record(read);
                }
                None => self.record_first_gap(batches.path(), batch.position),
            }
        }
        Ok(true)
    }

    /// Updates the list of controllers (voters) from a control record, if the record has one.
    fn apply_voters(&mut self, key: &[u8], value: &[u8]) {
        let members = metadata_record::read_control(key, value).and_then(|record| record.members);
        let id = |voter: &SchemaValue| match voter {
            SchemaValue::Struct(voter) => schema::number(voter, "voterId"),
            _ => None,
        };
        if let Some(voters) = members
            .as_ref()
            .and_then(|members| schema::get_list_field(members, "voters"))
        {
            self.image.voters = voters.iter().filter_map(id).collect();
        }
    }

    fn record_first_gap(&mut self, path: &StorePath, at: u64) {
        let first = &mut self.image.first_hole;
        first.get_or_insert_with(|| Location::before(path, at, 0));
    }

    fn replay_record(&mut self, record: MetadataRecord) {
        self.image.has_dangling_record |= match record.name {
            "BeginTransactionRecord" => self.open.is_some(),
            "EndTransactionRecord" | "AbortTransactionRecord" => self.open.is_none(),
            _ => false,
        };
        match (record.name, &mut self.open) {
            ("BeginTransactionRecord", _) => self.open = Some(Vec::new()),
            ("AbortTransactionRecord", _) => self.open = None,
            ("EndTransactionRecord", _) => {
                for record in self.open.take().into_iter().flatten() {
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
        }
    }
}
