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

use crate::decode::Cursor;
use crate::kafka::format::batch::TRANSACTIONAL;
use crate::kafka::format::group_record::{self, GroupRecord, GroupValue};
use crate::kafka::format::record::Record;
use crate::kafka::format::schema::{self, Members, SchemaValue};
use crate::kafka::release::GroupCoordinatorBehavior;
use crate::kafka::startup::batches::LocatedBatchHeader;
use std::collections::{BTreeMap, BTreeSet};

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
    /// The offset of the commit's record in `__consumer_offsets`.
    pub record: i64,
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
    pub by: GroupCoordinatorBehavior,
    commits: BTreeMap<CommitKey, OffsetCommit>,
    /// The commits of open transactions, by producer id.
    pending: BTreeMap<i64, BTreeMap<CommitKey, OffsetCommit>>,
    groups: BTreeMap<String, GroupState>,
}

impl CoordinatorState {
    /// Creates an empty state. `by` selects which release's group coordinator is simulated.
    pub fn new(by: GroupCoordinatorBehavior) -> Self {
        Self {
            by,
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

    /// Applies the records of a batch.
    pub fn apply_batch(
        &mut self,
        batch: &LocatedBatchHeader,
        records: &[Record],
    ) -> Result<(), RejectedRecord> {
        let producer = batch.header.producer_id().unwrap_or(-1);
        if batch.is_control() {
            return self.end_transaction(producer, records);
        }
        let attributes = batch.header.attributes().unwrap_or(0);
        let is_pending = match self.by {
            _ if !batch.is_v2() => false,
            GroupCoordinatorBehavior::Shards => producer != -1,
            _ => attributes & TRANSACTIONAL != 0,
        };
        let transaction = is_pending.then_some(producer);
        let first = records.first().map_or(0, |record| record.offset);
        for record in records {
            // Commits are ordered by record offset from 4.0, and by the offset of their batch up to
            // 3.9.
            let at = if self.by == GroupCoordinatorBehavior::Shards {
                record.offset
            } else {
                first
            };
            self.apply_record(record, at, transaction)?;
        }
        Ok(())
    }

    /// Applies a transaction marker. A commit makes the producer's pending offsets visible, unless
    /// a later record has replaced them. An abort discards them.
    fn end_transaction(&mut self, producer: i64, records: &[Record]) -> Result<(), RejectedRecord> {
        const ABORT: i16 = 0;
        const COMMIT: i16 = 1;
        let Some(marker) = records.first() else {
            return Ok(());
        };
        let mut key = Cursor::whole(marker.key.as_deref().unwrap_or_default());
        let (Ok(version), Ok(kind)) = (key.i16(), key.i16()) else {
            return Err(RejectedRecord("a transaction marker without a type"));
        };
        if version < 0 {
            return Err(RejectedRecord(
                "a transaction marker with an invalid version",
            ));
        }
        if self.by == GroupCoordinatorBehavior::Shards && kind != ABORT && kind != COMMIT {
            return Ok(());
        }
        let ended = self.pending.remove(&producer).unwrap_or_default();
        if kind != COMMIT {
            return Ok(());
        }
        for (commit_key, commit) in ended {
            let known = self.commits.get(&commit_key);
            if known.is_none_or(|known| known.record < commit.record) {
                self.commits.insert(commit_key, commit);
            }
        }
        Ok(())
    }

    fn apply_record(
        &mut self,
        record: &Record,
        at: i64,
        transaction: Option<i64>,
    ) -> Result<(), RejectedRecord> {
        let Some(key) = record.key.as_deref() else {
            return Err(RejectedRecord("a record without a key"));
        };
        let kind = Cursor::whole(key).i16().unwrap_or(i16::MIN);
        if !self.by.knows_record_type(kind) {
            return if self.by.skips_unknown_records() {
                Ok(())
            } else {
                Err(RejectedRecord(
                    "a record of a kind that the release does not know",
                ))
            };
        }
        let read = group_record::read(key, record.value.as_deref());
        let GroupRecord { name, key, value } =
            read.ok_or(RejectedRecord("a key that ends too early"))?;
        let members = match value {
            GroupValue::Tombstone => None,
            GroupValue::Decoded { version, members }
                if version <= self.by.newest_value_version() =>
            {
                Some(members)
            }
            GroupValue::Other { .. } if !matches!(name, "OffsetCommit" | "GroupMetadata") => {
                Some(Members::new())
            }
            GroupValue::Decoded { .. } | GroupValue::Other { .. } => {
                return Err(RejectedRecord(
                    "a value of a version that the release does not know",
                ));
            }
            GroupValue::Short { .. } => return Err(RejectedRecord("a value that ends too early")),
        };
        if members.as_ref().is_some_and(has_null_required_field) {
            return Err(RejectedRecord("a value with a null in a required field"));
        }
        let group = schema::text(&key, "group").or_else(|| schema::text(&key, "groupId"));
        let group = group
            .ok_or(RejectedRecord("a key without a group"))?
            .to_owned();
        match (name, members) {
            ("OffsetCommit", members) => {
                let topic =
                    schema::text(&key, "topic").ok_or(RejectedRecord("a key without a topic"))?;
                let partition = schema::number(&key, "partition").unwrap_or(0);
                let read = CommitKey {
                    group,
                    topic: topic.to_owned(),
                    partition: i32::try_from(partition).unwrap_or(0),
                };
                let commit = members.map(|members| parse_commit(&members, at));
                self.apply_commit(read, commit, transaction);
            }
            ("GroupMetadata", Some(members)) => {
                self.groups.insert(group, GroupState::from_record(&members));
            }
            ("GroupMetadata" | "ConsumerGroupMetadata" | "StreamsGroupMetadata", None) => {
                self.groups.remove(&group);
            }
            _ => {}
        }
        Ok(())
    }

    /// Stores a committed offset, or deletes it if `commit` is `None`. `transaction` is the id of
    /// the producer whose open transaction contains the record.
    fn apply_commit(
        &mut self,
        key: CommitKey,
        commit: Option<OffsetCommit>,
        transaction: Option<i64>,
    ) {
        let shards = self.by == GroupCoordinatorBehavior::Shards;
        let Some(commit) = commit else {
            match transaction {
                Some(producer) if !shards => {
                    let of_producer = self.pending.entry(producer).or_default();
                    of_producer.remove(&key);
                }
                _ => {
                    self.commits.remove(&key);
                }
            }
            if shards {
                for pending in self.pending.values_mut() {
                    pending.remove(&key);
                }
            }
            return;
        };
        if shards && !self.groups.contains_key(&key.group) {
            self.groups.insert(key.group.clone(), GroupState::default());
        }
        let to = match transaction {
            Some(producer) => self.pending.entry(producer).or_default(),
            None => &mut self.commits,
        };
        to.insert(key, commit);
    }

    /// Returns true if the coordinator's next expiry run, within ten minutes, deletes this
    /// committed offset.
    pub fn is_expired(
        &self,
        key: &CommitKey,
        commit: &OffsetCommit,
        now: i64,
        retention: i64,
    ) -> bool {
        let is_over = |since: i64| now.wrapping_sub(since) >= retention;
        match self.by {
            GroupCoordinatorBehavior::Offsets => now.wrapping_sub(commit.committed_at) > retention,
            GroupCoordinatorBehavior::OffsetsAndGroups
            | GroupCoordinatorBehavior::PerCommitExpiry => {
                let end = commit.committed_at.wrapping_add(retention);
                commit.expires_at.unwrap_or(end) < now
            }
            GroupCoordinatorBehavior::Manager
            | GroupCoordinatorBehavior::ManagerSkippingUnknown
            | GroupCoordinatorBehavior::Shards => {
                let simple = GroupState::default();
                let group = match self.groups.get(&key.group) {
                    Some(group) => group,
                    // The group's metadata record was deleted, so a 4.x coordinator never expires
                    // the group's remaining commits.
                    None if self.by == GroupCoordinatorBehavior::Shards => return false,
                    None => &simple,
                };
                if self.by == GroupCoordinatorBehavior::Shards
                    && self.has_pending_transactional_commit(key)
                {
                    return false;
                }
                let Some(since) = group.offset_retention_start_time(&key.topic, commit) else {
                    return false;
                };
                match commit.expires_at {
                    Some(end) => now >= end,
                    None => is_over(since),
                }
            }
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

fn parse_commit(members: &Members, record: i64) -> OffsetCommit {
    const NONE: i64 = -1;
    let number = |name| schema::number(members, name);
    let epoch = number("leaderEpoch").and_then(|epoch| i32::try_from(epoch).ok());
    OffsetCommit {
        offset: number("offset").unwrap_or(NONE),
        leader_epoch: epoch.filter(|epoch| *epoch >= 0),
        committed_at: number("commitTimestamp").unwrap_or(NONE),
        expires_at: number("expireTimestamp").filter(|end| *end != NONE),
        record,
    }
}

/// The protocol type of consumer groups (`ConsumerProtocol.PROTOCOL_TYPE`).
const CONSUMER: &str = "consumer";

impl GroupState {
    /// Reads a group's state from its metadata record. The subscribed topics are known only if it
    /// uses the consumer protocol and every subscription can be decoded.
    fn from_record(members: &Members) -> Self {
        let nodes = match schema::get(members, "members") {
            Some(SchemaValue::List(nodes)) => nodes.as_slice(),
            _ => &[],
        };
        let text = |name| schema::text(members, name).map(str::to_owned);
        let protocol = text("protocolType").filter(|protocol| !protocol.is_empty());
        let is_read = protocol.as_deref() == Some(CONSUMER);
        let topics = match nodes {
            _ if !is_read => None,
            [] => Some(BTreeSet::new()),
            _ if text("protocol").is_none() => None,
            nodes => {
                let topics = nodes
                    .iter()
                    .map(subscribed_topics)
                    .collect::<Option<Vec<_>>>();
                topics.map(|topics| topics.into_iter().flatten().collect())
            }
        };
        Self {
            protocol,
            has_members: !nodes.is_empty(),
            since: schema::number(members, "currentStateTimestamp").filter(|since| *since != -1),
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
    let SchemaValue::Struct(member) = member else {
        return None;
    };
    let Some(SchemaValue::Bytes(bytes)) = schema::get(member, "subscription") else {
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
