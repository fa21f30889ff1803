//! Reproduces the group coordinator's state for one partition of `__consumer_offsets`: each group's
//! committed offsets, and when they expire.
//!
//! | release | source |
//! |---|---|
//! | 0.8 | `OffsetManager` |
//! | 0.9 to 3.9 | `GroupMetadataManager.doLoadGroupsAndOffsets`, `GroupMetadata.removeExpiredOffsets` |
//! | 4.x | `OffsetMetadataManager.replay`, `cleanupExpiredOffsets`; `ClassicGroup`, `ConsumerGroup` |
//!
//! This is tested against real brokers of 0.8.2, 0.10.2, and 2.8 and later. The releases in between
//! follow their source code.
//!
//! [`super::load`] decides which batches the coordinator receives.

use crate::format::batch::{NO_PRODUCER_ID, NO_TIMESTAMP};
use crate::format::group_record::{self, GroupRecord, GroupValue};
use crate::format::record::{ABORT_MARKER, COMMIT_MARKER, Record};
use crate::format::schema::{self, Members, SchemaValue};
use crate::release::GroupCoordinatorBehavior;
use crate::startup::batches::LocatedBatchHeader;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::Cursor;

/// The key of a committed offset: a group, a topic and a partition.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct CommitKey {
    pub group: String,
    pub topic: String,
    pub partition: i32,
}

/// A committed offset.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct OffsetCommit {
    pub offset: i64,
    /// The leader epoch of the last record that the group consumed.
    pub leader_epoch: Option<i32>,
    pub committed_at: i64,
    /// The commit's own expiry time, which releases up to 2.0 store.
    expires_at: Option<i64>,
    /// The offset in `__consumer_offsets` that decides which of two commits is newer: that of the
    /// commit's record from 4.0, and of its batch's first record up to 3.9.
    pub ordering_offset: i64,
}

impl OffsetCommit {
    /// Returns false for a negative offset. The coordinator stores it, but a consumer takes it for
    /// no commit (`ConsumerCoordinator.OffsetFetchResponseHandler`).
    pub fn has_offset(&self) -> bool {
        self.offset >= 0
    }
}

#[derive(Clone, Debug, Default)]
struct GroupState {
    /// The protocol type, or `None` if the group is known only from its commits.
    protocol: Option<String>,
    has_members: bool,
    /// The time of the group's last state change, such as becoming empty.
    since: Option<i64>,
    /// The topics that the members subscribe to, or `None` if they are unknown.
    topics: Option<BTreeSet<String>>,
}

/// The reason why the coordinator rejects a record, which makes it abandon the entire partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct RejectedRecord(pub &'static str);

/// The coordinator's state for one partition of `__consumer_offsets`, built record by record.
#[derive(Debug)]
pub(super) struct CoordinatorState {
    pub behavior: GroupCoordinatorBehavior,
    commits: BTreeMap<CommitKey, OffsetCommit>,
    /// The commits of open transactions, by producer id.
    pending: BTreeMap<i64, BTreeMap<CommitKey, OffsetCommit>>,
    groups: BTreeMap<String, GroupState>,
}

impl CoordinatorState {
    /// Creates an empty state. `behavior` selects which release's group coordinator is simulated.
    pub fn new(behavior: GroupCoordinatorBehavior) -> Self {
        Self {
            behavior,
            commits: BTreeMap::new(),
            pending: BTreeMap::new(),
            groups: BTreeMap::new(),
        }
    }

    /// Returns the current committed offsets.
    pub fn commits(&self) -> &BTreeMap<CommitKey, OffsetCommit> {
        &self.commits
    }

    /// Returns a key for each group that subscribes to the topic, whether or not it has committed
    /// an offset there.
    pub fn commit_keys_of_subscribers(&self, topic: &str, partition: i32) -> Vec<CommitKey> {
        let reads = |group: &GroupState| {
            let topics = group.topics.as_ref();
            topics.is_some_and(|topics| topics.contains(topic))
        };
        let readers = self.groups.iter().filter(|(_, group)| reads(group));
        let read = |(group, _): (&String, &GroupState)| CommitKey {
            group: group.clone(),
            topic: topic.to_owned(),
            partition,
        };
        readers.map(read).collect()
    }

    /// Applies the records of a batch, or ends a transaction if the batch is a marker.
    pub fn apply_batch(
        &mut self,
        batch: &LocatedBatchHeader,
        records: &[Record],
    ) -> Result<(), RejectedRecord> {
        let producer_id = batch.header.producer_id().unwrap_or(NO_PRODUCER_ID);
        if batch.is_control() {
            return self.end_transaction(producer_id, records);
        }
        let is_kafka_4 = self.is_kafka_4();
        // Kafka 4 goes by the producer id alone, and earlier releases by the transactional flag.
        let is_in_transaction = if is_kafka_4 {
            batch.is_v2() && producer_id != NO_PRODUCER_ID
        } else {
            batch.is_transactional()
        };
        let transaction = is_in_transaction.then_some(producer_id);
        let Some(batch_offset) = records.first().map(|record| record.offset) else {
            return Ok(());
        };
        for record in records {
            // Commits are ordered by record offset from 4.0, and by the offset of their batch up to
            // 3.9.
            let ordering_offset = if is_kafka_4 {
                record.offset
            } else {
                batch_offset
            };
            self.apply_record(record, ordering_offset, transaction)?;
        }
        Ok(())
    }

    fn is_kafka_4(&self) -> bool {
        self.behavior == GroupCoordinatorBehavior::Shards
    }

    /// Applies a transaction marker. A commit makes the producer's pending offsets visible, unless
    /// a later record has replaced them. An abort discards them.
    fn end_transaction(
        &mut self,
        producer_id: i64,
        records: &[Record],
    ) -> Result<(), RejectedRecord> {
        let Some(marker) = records.first() else {
            return Ok(());
        };
        let mut key = Cursor::whole(marker.key.as_deref().unwrap_or_default());
        let (Ok(version), Ok(marker_type)) = (key.i16(), key.i16()) else {
            return Err(RejectedRecord("a transaction marker without a type"));
        };
        if version < 0 {
            return Err(RejectedRecord(
                "a transaction marker with an invalid version",
            ));
        }
        // Kafka 4 ignores a marker of an unknown type. Earlier releases treat it as an abort.
        if self.is_kafka_4() && !matches!(marker_type, ABORT_MARKER | COMMIT_MARKER) {
            return Ok(());
        }
        let pending_commits = self.pending.remove(&producer_id).unwrap_or_default();
        if marker_type != COMMIT_MARKER {
            return Ok(());
        }
        for (commit_key, commit) in pending_commits {
            let current = self.commits.get(&commit_key);
            if current.is_none_or(|current| current.ordering_offset < commit.ordering_offset) {
                self.commits.insert(commit_key, commit);
            }
        }
        Ok(())
    }

    /// Applies a commit, a group's metadata, or the tombstone of either. `ordering_offset` orders
    /// commits, and `transaction` is the id of the producer whose transaction contains the record.
    fn apply_record(
        &mut self,
        record: &Record,
        ordering_offset: i64,
        transaction: Option<i64>,
    ) -> Result<(), RejectedRecord> {
        let Some(GroupRecord { name, key, value }) = self.decode_record(record)? else {
            return Ok(());
        };
        let value_fields = self.accepted_value_fields(name, value)?;
        // The newer record types name this field `groupId`.
        let group = schema::text(&key, "group")
            .or_else(|| schema::text(&key, "groupId"))
            .ok_or(RejectedRecord("a key without a group"))?
            .to_owned();
        match (name, value_fields) {
            ("OffsetCommit", Some(fields)) => {
                let commit = parse_commit(&fields, ordering_offset);
                self.store_commit(parse_commit_key(group, &key)?, commit, transaction);
            }
            ("OffsetCommit", None) => {
                self.delete_commit(&parse_commit_key(group, &key)?, transaction);
            }
            ("GroupMetadata", Some(fields)) => {
                self.groups.insert(group, GroupState::from_record(&fields));
            }
            ("GroupMetadata" | "ConsumerGroupMetadata" | "StreamsGroupMetadata", None) => {
                self.groups.remove(&group);
            }
            // The simulation keeps no state for the other records.
            _ => {}
        }
        Ok(())
    }

    /// Decodes a record. Returns `None` if its type is unknown and the release skips such records.
    fn decode_record(&self, record: &Record) -> Result<Option<GroupRecord>, RejectedRecord> {
        let Some(key_bytes) = record.key.as_deref() else {
            return Err(RejectedRecord("a record without a key"));
        };
        // A key that is too short for a type counts as one of an unknown type.
        let is_known_type = Cursor::whole(key_bytes)
            .i16()
            .is_ok_and(|record_type| self.behavior.knows_record_type(record_type));
        if !is_known_type {
            if self.behavior.skips_unknown_records() {
                return Ok(None);
            }
            return Err(RejectedRecord(
                "a record of a kind that the release does not know",
            ));
        }
        let decoded = group_record::read(key_bytes, record.value.as_deref())
            .ok_or(RejectedRecord("a key that ends too early"))?;
        Ok(Some(decoded))
    }

    /// Returns the fields of a record's value if the release accepts it, or `None` for a tombstone.
    fn accepted_value_fields(
        &self,
        record_name: &str,
        value: GroupValue,
    ) -> Result<Option<Members>, RejectedRecord> {
        let fields = match value {
            GroupValue::Tombstone => return Ok(None),
            GroupValue::Decoded { version, members }
                if version <= self.behavior.newest_value_version() =>
            {
                members
            }
            // The values of other record types do not affect committed offsets.
            GroupValue::Other { .. }
                if !matches!(record_name, "OffsetCommit" | "GroupMetadata") =>
            {
                Members::new()
            }
            GroupValue::Decoded { .. } | GroupValue::Other { .. } => {
                return Err(RejectedRecord(
                    "a value of a version that the release does not know",
                ));
            }
            GroupValue::Short { .. } => return Err(RejectedRecord("a value that ends too early")),
        };
        if has_null_required_field(&fields) {
            return Err(RejectedRecord("a value with a null in a required field"));
        }
        Ok(Some(fields))
    }

    /// Stores a committed offset. `transaction` is the id of the producer whose open transaction
    /// contains the record.
    fn store_commit(&mut self, key: CommitKey, commit: OffsetCommit, transaction: Option<i64>) {
        if self.is_kafka_4() && !self.groups.contains_key(&key.group) {
            self.groups.insert(key.group.clone(), GroupState::default());
        }
        let commits = match transaction {
            Some(producer_id) => self.pending.entry(producer_id).or_default(),
            None => &mut self.commits,
        };
        commits.insert(key, commit);
    }

    /// Applies the tombstone of a committed offset. Kafka 4 also deletes the offset from every open
    /// transaction. In earlier releases, a tombstone in a `transaction` affects only that one.
    fn delete_commit(&mut self, key: &CommitKey, transaction: Option<i64>) {
        if self.is_kafka_4() {
            self.commits.remove(key);
            for pending_commits in self.pending.values_mut() {
                pending_commits.remove(key);
            }
        } else if let Some(producer_id) = transaction {
            self.pending.entry(producer_id).or_default().remove(key);
        } else {
            self.commits.remove(key);
        }
    }

    /// Returns true if the coordinator's next expiry run, within ten minutes, deletes this
    /// committed offset.
    pub fn is_expired(
        &self,
        key: &CommitKey,
        commit: &OffsetCommit,
        now_ms: i64,
        retention_ms: i64,
    ) -> bool {
        // The arithmetic wraps on overflow, as it does in Java.
        match self.behavior {
            GroupCoordinatorBehavior::Offsets => {
                now_ms.wrapping_sub(commit.committed_at) > retention_ms
            }
            GroupCoordinatorBehavior::OffsetsAndGroups
            | GroupCoordinatorBehavior::PerCommitExpiry => {
                let default_expiry = commit.committed_at.wrapping_add(retention_ms);
                commit.expires_at.unwrap_or(default_expiry) < now_ms
            }
            GroupCoordinatorBehavior::Manager
            | GroupCoordinatorBehavior::ManagerSkippingUnknown
            | GroupCoordinatorBehavior::Shards => {
                let Some(retention_start) = self.retention_start_time(key, commit) else {
                    return false;
                };
                match commit.expires_at {
                    Some(expiry) => now_ms >= expiry,
                    None => now_ms.wrapping_sub(retention_start) >= retention_ms,
                }
            }
        }
    }

    /// Returns the time from which the retention of a commit counts, in releases where that depends
    /// on the group's state. Returns `None` if the commit cannot expire.
    fn retention_start_time(&self, key: &CommitKey, commit: &OffsetCommit) -> Option<i64> {
        if self.is_kafka_4() && self.has_pending_transactional_commit(key) {
            return None;
        }
        match self.groups.get(&key.group) {
            Some(group) => group.offset_retention_start_time(&key.topic, commit),
            // The group's metadata record was deleted, so a 4.x coordinator never expires the
            // group's remaining commits.
            None if self.is_kafka_4() => None,
            None => Some(commit.committed_at),
        }
    }

    fn has_pending_transactional_commit(&self, key: &CommitKey) -> bool {
        let mut pending = self.pending.values();
        pending.any(|pending| pending.contains_key(key))
    }
}

/// Returns true if a field that the broker requires is null.
fn has_null_required_field(members: &Members) -> bool {
    const MAY_BE_NULL: [&str; 3] = ["protocol", "leader", "groupInstanceId"];
    members.iter().any(|(name, node)| match node {
        SchemaValue::Null => !MAY_BE_NULL.contains(name),
        SchemaValue::List(nodes) => nodes.iter().any(|node| match node {
            SchemaValue::Struct(members) => has_null_required_field(members),
            _ => false,
        }),
        _ => false,
    })
}

fn parse_commit_key(group: String, key: &Members) -> Result<CommitKey, RejectedRecord> {
    let topic = schema::text(key, "topic").ok_or(RejectedRecord("a key without a topic"))?;
    let partition = schema::number(key, "partition").unwrap_or(0);
    Ok(CommitKey {
        group,
        topic: topic.to_owned(),
        partition: i32::try_from(partition).unwrap_or(0),
    })
}

fn parse_commit(members: &Members, ordering_offset: i64) -> OffsetCommit {
    const NONE: i64 = -1;
    let number = |name| schema::number(members, name);
    let epoch = number("leaderEpoch").and_then(|epoch| i32::try_from(epoch).ok());
    OffsetCommit {
        offset: number("offset").unwrap_or(NONE),
        leader_epoch: epoch.filter(|epoch| *epoch >= 0),
        committed_at: number("commitTimestamp").unwrap_or(NONE),
        expires_at: number("expireTimestamp").filter(|end| *end != NONE),
        ordering_offset,
    }
}

/// The protocol type of consumer groups (`ConsumerProtocol.PROTOCOL_TYPE`).
const CONSUMER: &str = "consumer";

impl GroupState {
    /// Reads a group's state from its metadata record. The subscribed topics are known only if it
    /// uses the consumer protocol and every subscription can be decoded.
    fn from_record(fields: &Members) -> Self {
        let group_members = schema::get_list_field(fields, "members").unwrap_or_default();
        let protocol_type = schema::text(fields, "protocolType").filter(|name| !name.is_empty());
        let has_selected_protocol = schema::text(fields, "protocol").is_some();
        let topics = if protocol_type == Some(CONSUMER)
            && (group_members.is_empty() || has_selected_protocol)
        {
            let subscriptions: Option<Vec<_>> =
                group_members.iter().map(subscribed_topics).collect();
            subscriptions.map(|topics| topics.into_iter().flatten().collect())
        } else {
            None
        };
        Self {
            protocol: protocol_type.map(str::to_owned),
            has_members: !group_members.is_empty(),
            since: schema::number(fields, "currentStateTimestamp")
                .filter(|time| *time != NO_TIMESTAMP),
            topics,
        }
    }

    /// Returns the time from which the retention of a commit for `topic` counts, or `None` while
    /// members may consume that topic.
    fn offset_retention_start_time(&self, topic: &str, commit: &OffsetCommit) -> Option<i64> {
        match (&self.protocol, &self.topics) {
            (None, _) => Some(commit.committed_at),
            (Some(_), _) if !self.has_members => Some(self.since.unwrap_or(commit.committed_at)),
            (Some(_), Some(topics)) if !topics.contains(topic) => Some(commit.committed_at),
            _ => None,
        }
    }
}

/// Returns the topics that a member subscribes to, from the prefix that all versions of
/// `ConsumerProtocolSubscription` share.
fn subscribed_topics(member: &SchemaValue) -> Option<Vec<String>> {
    let Some(SchemaValue::Bytes(bytes)) = schema::get(member.members()?, "subscription") else {
        return None;
    };
    let mut cursor = Cursor::whole(bytes);
    let _version = cursor.i16().ok()?;
    let count = cursor.i32().ok()?;
    let topic = |_| {
        let len = usize::try_from(cursor.i16().ok()?).ok()?;
        Some(String::from_utf8_lossy(cursor.take(len).ok()?).into_owned())
    };
    (0..count).map(topic).collect()
}
