//! Reads from the partition folders which topics a node had, and encodes the records that create
//! them again.

use super::encoding::{config_record, partition_record, topic_record};
use crate::analysis::retention::compacted_topics;
use crate::analysis::tiered::tiered_topics;
use crate::format::batch::NO_PRODUCER_ID;
use crate::format::checkpoint;
use crate::format::layout::{self, DirSuffix};
use crate::history::read_topic_id;
use crate::open::host::has_unused_directory;
use crate::open::leader_epochs::read_leader_epochs;
use crate::open::missing_directories::missing_directories_finding;
use crate::options::REMOTE_STORAGE;
use crate::survey::intact_batches::for_each_intact_batch;
use crate::topics::{self, Setting};
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;

/// A Java consumer fetches nothing from a leader whose epoch is below one that it has seen or
/// committed. The files lack the epochs of elections that this node did not win.
const LEADER_EPOCH_MARGIN: i32 = 1000;
/// The broker drops the batches of a reused producer id as duplicates. The logs lack the ids of
/// idle producers, and of those whose records have expired.
const PRODUCER_ID_MARGIN: i64 = 1 << 32;

/// The broker's defaults could delete or compact what the lost settings of a topic kept.
const KEEPS_EVERY_RECORD: [Setting; 3] = [
    ("cleanup.policy", "delete"),
    ("retention.bytes", "-1"),
    ("retention.ms", "-1"),
];

/// The folders of one topic. A topic that was created again under the same name is another one.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct StoredTopic {
    pub name: String,
    /// Versions before 2.8 store no id.
    pub id: Option<String>,
    pub folders: BTreeMap<i32, StorePath>,
}

impl StoredTopic {
    /// Lists the topics whose folders have one of `marks`, unless their deletion has begun. If a
    /// partition has several such folders, the one without a mark counts.
    pub fn list(store: &Store, marks: &[DirSuffix]) -> Result<Vec<Self>, ReadError> {
        let mut by_name: BTreeMap<String, BTreeMap<_, BTreeMap<_, _>>> = BTreeMap::new();
        let mut deleted_ids = BTreeSet::new();
        for dir in store.dirs().filter(|dir| !dir.as_str().contains('/')) {
            let Some(name) = layout::parse_dir_name(dir.as_str(), &DirSuffix::ALL) else {
                continue;
            };
            if name.mark == DirSuffix::Delete {
                // A move between disks also leaves such a folder, but beside one with the same id.
                let id = read_topic_id(store, dir)?;
                if id != read_topic_id(store, &StorePath::new(&name.topic_partition()))? {
                    deleted_ids.extend(id);
                }
            } else if marks.contains(&name.mark) && name.topic != layout::METADATA_TOPIC {
                let by_id = by_name.entry(name.topic).or_default();
                let folders = by_id.entry(read_topic_id(store, dir)?).or_default();
                folders.entry(name.partition).or_insert_with(|| dir.clone());
            }
        }
        let mut all = Vec::new();
        for (name, mut by_id) in by_name {
            adopt_folders_without_id(&mut by_id);
            by_id.retain(|id, _| id.as_ref().is_none_or(|id| !deleted_ids.contains(id)));
            all.extend(by_id.into_iter().map(|(id, folders)| Self {
                name: name.clone(),
                id,
                folders,
            }));
        }
        Ok(all)
    }

    pub fn is_internal(&self) -> bool {
        topics::is_internal(&self.name)
    }

    /// Returns true if the broker has set every partition aside.
    pub fn is_stray(&self) -> bool {
        self.folders.values().all(is_stray_folder)
    }

    /// Returns false if the numbers show that a partition is on another broker or disk.
    pub fn is_complete(&self) -> bool {
        (0..=i32::MAX)
            .zip(self.folders.keys())
            .all(|(expected, number)| expected == *number)
    }

    pub fn has_records(&self, store: &Store) -> bool {
        self.folders.values().any(|dir| {
            let folder = store.only_folder(dir);
            let mut files = folder.files();
            files.any(|(path, file)| path.name().ends_with(layout::LOG) && file.size() > 0)
        })
    }

    /// Returns the folder from which the broker serves a partition.
    pub fn home_of(&self, partition: i32) -> StorePath {
        StorePath::new(&format!("{}-{partition}", self.name))
    }
}

/// Returns false if anything shows that a partition of `topics` may be on another node or in a
/// directory that was not given. Metadata without that partition would make it stray.
pub(super) fn has_all_partitions(
    store: &Store,
    options: &RecoveryOptions,
    topics: &[StoredTopic],
) -> bool {
    !options.may_have_other_nodes
        && store.replicas.is_empty()
        && missing_directories_finding(store, options, None).is_none()
        && !has_unused_directory(store)
        && topics.iter().all(StoredTopic::is_complete)
}

fn is_stray_folder(dir: &StorePath) -> bool {
    dir.as_str().ends_with(layout::STRAY_DIR)
}

/// Gives the folders without an id to the only topic of their name, if it lacks those partitions.
fn adopt_folders_without_id(by_id: &mut BTreeMap<Option<String>, BTreeMap<i32, StorePath>>) {
    let mut all: Vec<_> = by_id.iter_mut().collect();
    if let [(None, unidentified), (_, identified)] = all.as_mut_slice()
        && unidentified
            .keys()
            .all(|number| !identified.contains_key(number))
    {
        identified.append(unidentified);
        by_id.remove(&None);
    }
}

/// What the contents of the partitions show about the lost metadata.
pub(super) struct FolderEvidence {
    highest_epochs: BTreeMap<StorePath, i32>,
    /// It is [`NO_PRODUCER_ID`] if no batch has one.
    pub highest_producer: i64,
    pub newest_ms: i64,
    compacted: BTreeSet<String>,
    tiered: BTreeSet<String>,
}

impl FolderEvidence {
    /// Reads every batch of `topics`.
    pub fn scan(store: &Store, topics: &[StoredTopic]) -> Result<Self, ReadError> {
        let mut evidence = Self {
            highest_epochs: BTreeMap::new(),
            highest_producer: NO_PRODUCER_ID,
            newest_ms: 0,
            compacted: compacted_topics(store).collect(),
            tiered: tiered_topics(store)?,
        };
        for dir in topics.iter().flat_map(|topic| topic.folders.values()) {
            evidence.add_partition(store, dir)?;
        }
        Ok(evidence)
    }

    fn add_partition(&mut self, store: &Store, dir: &StorePath) -> Result<(), ReadError> {
        let checkpointed = read_leader_epochs(store, dir)?.into_iter();
        let mut epoch = checkpointed.map(|(epoch, _)| epoch).fold(0, i32::max);
        for_each_intact_batch(store, dir, &mut |_, intact| {
            if intact.batch.is_v2() {
                let header = &intact.batch.header;
                let producer = header.producer_id().unwrap_or(NO_PRODUCER_ID);
                epoch = epoch.max(header.leader_epoch().unwrap_or(0));
                self.highest_producer = self.highest_producer.max(producer);
                self.newest_ms = self.newest_ms.max(header.max_timestamp().unwrap_or(0));
            }
            Ok(())
        })?;
        self.highest_epochs.insert(dir.clone(), epoch);
        Ok(())
    }

    pub fn new_leader_epoch(&self, dir: &StorePath) -> i32 {
        let highest = self.highest_epochs.get(dir).copied().unwrap_or(0);
        highest.saturating_add(LEADER_EPOCH_MARGIN)
    }

    /// Returns the first id for new producers. The metadata has given out those below `allocated`.
    pub fn next_producer_id(&self, allocated: i64) -> i64 {
        self.highest_producer
            .max(allocated)
            .saturating_add(PRODUCER_ID_MARGIN)
    }

    /// Returns the setting that the name or the files show a topic to have had.
    pub fn known_setting(&self, topic: &str) -> Option<Setting> {
        let by_name = topics::find(topic).and_then(|row| row.setting);
        // Kafka allows no topic to be both tiered and compacted.
        by_name
            .or(self
                .tiered
                .contains(topic)
                .then_some((REMOTE_STORAGE, "true")))
            .or(topics::COMPACTED.filter(|_| self.compacted.contains(topic)))
    }

    /// Returns the settings under which the broker keeps the records of a rebuilt topic.
    pub fn safe_settings(&self, topic: &str) -> BTreeMap<&'static str, &'static str> {
        KEEPS_EVERY_RECORD
            .into_iter()
            .chain(self.known_setting(topic))
            .collect()
    }

    /// Encodes the records that create `topic` with all its partitions on `node`. There are none
    /// for a topic without an id.
    pub fn encode_topic(
        &self,
        topic: &StoredTopic,
        settings: impl IntoIterator<Item = Setting>,
        node: i32,
    ) -> Vec<Vec<u8>> {
        let Some(id) = topic.id.as_deref().and_then(checkpoint::decode_uuid) else {
            return Vec::new();
        };
        let mut records = vec![topic_record(&topic.name, &id)];
        for (key, value) in settings {
            records.push(config_record(&topic.name, key, value));
        }
        for (number, dir) in &topic.folders {
            records.push(partition_record(
                &id,
                *number,
                node,
                self.new_leader_epoch(dir),
            ));
        }
        records
    }
}
