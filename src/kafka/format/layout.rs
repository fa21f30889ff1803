//! Which file is what: the names of a log directory, its partitions and their segments.

use crate::decode::java;
use crate::store::StorePath;

pub(crate) const CLEAN_SHUTDOWN_FILE: &str = ".kafka_cleanshutdown";
pub(crate) const RECOVERY_POINTS: &str = "recovery-point-offset-checkpoint";
pub(crate) const LOG_START_OFFSETS: &str = "log-start-offset-checkpoint";
pub(crate) const REPLICATION_OFFSETS: &str = "replication-offset-checkpoint";
/// How far the log cleaner has come in each partition that it compacts.
pub(crate) const CLEANER_OFFSETS: &str = "cleaner-offset-checkpoint";
pub(crate) const META_PROPERTIES: &str = "meta.properties";
pub(crate) const BOOTSTRAP: &str = "bootstrap.checkpoint";
pub(crate) const LOCK: &str = ".lock";
pub(crate) const LEADER_EPOCHS: &str = "leader-epoch-checkpoint";
pub(crate) const PARTITION_METADATA: &str = "partition.metadata";
/// Index files of tiered segments; no partition.
pub(crate) const REMOTE_INDEX_CACHE: &str = "remote-log-index-cache";

/// KRaft's own log, and what else its controller keeps beside it.
pub(crate) const METADATA_TOPIC: &str = "__cluster_metadata";
pub(crate) const METADATA_DIR: &str = "__cluster_metadata-0";
pub(crate) const QUORUM_STATE: &str = "quorum-state";
pub(crate) const RAFT_SNAPSHOT: &str = ".checkpoint";
pub(crate) const PART: &str = ".part";
pub(crate) const GROUPS_TOPIC: &str = "__consumer_offsets";
pub(crate) const TRANSACTIONS_TOPIC: &str = "__transaction_state";
/// Topics in which the broker keeps its own notes: `Topic.INTERNAL_TOPICS`.
pub(crate) const INTERNAL_TOPICS: [&str; 3] =
    [GROUPS_TOPIC, TRANSACTIONS_TOPIC, "__share_group_state"];

pub(crate) const LOG: &str = ".log";
pub(crate) const INDEX: &str = ".index";
pub(crate) const TIME_INDEX: &str = ".timeindex";
pub(crate) const TXN_INDEX: &str = ".txnindex";
pub(crate) const SNAPSHOT: &str = ".snapshot";
/// The files that go when a segment does.
pub(crate) const OF_A_SEGMENT: [&str; 5] = [LOG, INDEX, TIME_INDEX, TXN_INDEX, SNAPSHOT];
pub(crate) const DELETED: &str = ".deleted";
pub(crate) const CLEANED: &str = ".cleaned";
pub(crate) const SWAP: &str = ".swap";

pub(crate) const DELETE_DIR: &str = "-delete";
pub(crate) const FUTURE_DIR: &str = "-future";
pub(crate) const STRAY_DIR: &str = "-stray";

/// `00000000000000000042.log`
pub(crate) fn file(dir: &StorePath, offset: i64, extension: &str, suffix: &str) -> StorePath {
    dir.join(&[&prefix(offset), extension, suffix].concat())
}

/// `filenamePrefixFromOffset`: twenty digits, behind a sign if there is one.
pub(crate) fn prefix(offset: i64) -> String {
    let sign = if offset < 0 { "-" } else { "" };
    format!("{sign}{:020}", offset.unsigned_abs())
}

/// Why a file's name gives no offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BadName {
    NoDot,
    NoNumber,
}

/// `offsetFromFileName`: the number in front of the first dot, however many digits.
pub(crate) fn offset_of(name: &str) -> Result<i64, BadName> {
    let (number, _) = name.split_once('.').ok_or(BadName::NoDot)?;
    java::parse_long(number).ok_or(BadName::NoNumber)
}

pub(crate) fn is_index(name: &str) -> bool {
    name.ends_with(INDEX) || name.ends_with(TIME_INDEX) || name.ends_with(TXN_INDEX)
}

/// A snapshot of KRaft's metadata, as its name tells. The later epoch is the newer one, whatever the offsets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RaftSnapshot {
    pub epoch: i32,
    /// The first offset that is not in it.
    pub end_offset: i64,
    pub state: SnapshotState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum SnapshotState {
    /// Still being written.
    Partial,
    /// Marked to be deleted.
    Deleted,
    Whole,
}

/// `Snapshots.parse`: `00000000000000007209-0000000001.checkpoint`, with `.part` or `.deleted` behind it. A partial one has some
/// more digits in its name, which are passed by.
pub(crate) fn raft_snapshot(name: &str) -> Option<RaftSnapshot> {
    let (numbers, state) = raft_snapshot_stem(name)?;
    let (offset, rest) = numbers.split_at_checked(20)?;
    let epoch = rest.strip_prefix('-')?.get(..10)?;
    Some(RaftSnapshot {
        end_offset: java::parse_long(offset)?,
        epoch: java::parse_int(epoch)?,
        state,
    })
}

/// What stands before the ending, where a name ends as a snapshot's does.
pub(crate) fn raft_snapshot_stem(name: &str) -> Option<(&str, SnapshotState)> {
    let (plain, state) = [
        (PART, SnapshotState::Partial),
        (DELETED, SnapshotState::Deleted),
        ("", SnapshotState::Whole),
    ]
    .into_iter()
    .find_map(|(suffix, state)| Some((name.strip_suffix(suffix)?, state)))?;
    Some((plain.strip_suffix(RAFT_SNAPSHOT)?, state))
}

/// Which partition a folder holds, and how it is marked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct DirName {
    pub topic: String,
    pub partition: i32,
    pub mark: DirMark,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum DirMark {
    None,
    Delete,
    Future,
    Stray,
}

impl DirMark {
    pub const ALL: [Self; 3] = [Self::Delete, Self::Future, Self::Stray];
}

/// The marks that a release knows: to the others it is a partition's name like any.
pub(crate) fn marks(names: &[DirMark]) -> impl Iterator<Item = (DirMark, &'static str)> {
    [
        (DirMark::Delete, DELETE_DIR),
        (DirMark::Future, FUTURE_DIR),
        (DirMark::Stray, STRAY_DIR),
    ]
    .into_iter()
    .filter(|(mark, _)| names.contains(mark))
}

/// `parseTopicPartitionName`: `topic-7`, or `topic-7.UNIQUE-delete`.
pub(crate) fn dir_name(name: &str, known: &[DirMark]) -> Option<DirName> {
    let (mark, plain) = match marks(known).find(|(_, suffix)| name.ends_with(suffix)) {
        None => (DirMark::None, name),
        Some((mark, suffix)) => {
            let marked = name.strip_suffix(suffix)?;
            let (plain, unique) = marked.rsplit_once('.')?;
            if unique.is_empty() || name.contains(char::is_whitespace) {
                return None;
            }
            (mark, plain)
        }
    };
    let (topic, partition) = plain.rsplit_once('-')?;
    if topic.is_empty() || partition.is_empty() {
        return None;
    }
    Some(DirName {
        topic: topic.to_owned(),
        partition: java::parse_int(partition)?,
        mark,
    })
}

/// The same of a folder to be deleted, as 0.10.2.1 reads its name: the partition's ends at the first dot.
pub(crate) fn deleted_to_first_dot(name: &str) -> Option<DirName> {
    let (plain, _) = name.split_once('.')?;
    Some(DirName {
        mark: DirMark::Delete,
        ..dir_name(plain, &[])?
    })
}

/// What a file is, by its path in the log directory: the word of [`crate::recovery::outcome::FileFate::role`].
pub(crate) fn role(path: &StorePath) -> &'static str {
    let name = path.name();
    if path.parent().as_str().is_empty() {
        return match name {
            CLEAN_SHUTDOWN_FILE => "cleanShutdown",
            RECOVERY_POINTS | LOG_START_OFFSETS | REPLICATION_OFFSETS => "checkpoint",
            META_PROPERTIES | BOOTSTRAP => "config",
            LOCK => "lock",
            _ => "other",
        };
    }
    let plain = [DELETED, CLEANED, SWAP]
        .iter()
        .find_map(|suffix| name.strip_suffix(suffix))
        .unwrap_or(name);
    match plain {
        LEADER_EPOCHS => "leaderEpochs",
        PARTITION_METADATA => "partitionMetadata",
        QUORUM_STATE => "quorumState",
        _ if raft_snapshot(name).is_some() => "raftSnapshot",
        _ if plain.ends_with(LOG) => "segment",
        _ if plain.ends_with(TIME_INDEX) => "timeIndex",
        _ if plain.ends_with(TXN_INDEX) => "txnIndex",
        _ if plain.ends_with(INDEX) => "index",
        _ if plain.ends_with(SNAPSHOT) => "snapshot",
        _ => "other",
    }
}

/// Whether the broker looks at a path, or at what may lie below it.
pub(crate) fn is_read(path: &StorePath) -> bool {
    let folder = path.as_str().split('/').next().unwrap_or("");
    role(path) != "other" || dir_name(folder, &DirMark::ALL).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_names_its_partition() {
        let plain = dir_name("my-topic-7", &DirMark::ALL).unwrap();
        assert_eq!((plain.topic.as_str(), plain.partition), ("my-topic", 7));
        let gone = dir_name("t-0.0123abcd-delete", &DirMark::ALL).unwrap();
        assert_eq!((gone.topic.as_str(), gone.mark), ("t", DirMark::Delete));
        assert_eq!(
            dir_name("t-0-delete", &DirMark::ALL),
            None,
            "no unique part"
        );
        assert_eq!(dir_name("lostfound", &DirMark::ALL), None);
        assert_eq!(dir_name("t-", &DirMark::ALL), None);
        assert_eq!(dir_name("t-0.ab-future", &[DirMark::Delete]), None);
    }

    #[test]
    fn a_name_gives_its_offset_however_many_digits() {
        assert_eq!(offset_of("0.log"), Ok(0));
        assert_eq!(offset_of("00000000000000000042.log.swap"), Ok(42));
        assert_eq!(offset_of("abc.index"), Err(BadName::NoNumber));
        assert_eq!(prefix(42), "00000000000000000042");
    }
}
