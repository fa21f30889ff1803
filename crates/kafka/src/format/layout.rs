//! The names of the files and folders in a log directory, and how to parse them.

use storescope_bytes::decode::java;
use storescope_bytes::store::StorePath;
use storescope_model::ids::file_roles;

pub(crate) const CLEAN_SHUTDOWN_FILE: &str = ".kafka_cleanshutdown";
pub(crate) const RECOVERY_POINTS: &str = "recovery-point-offset-checkpoint";
pub(crate) const LOG_START_OFFSETS: &str = "log-start-offset-checkpoint";
pub(crate) const REPLICATION_OFFSETS: &str = "replication-offset-checkpoint";
/// The checkpoint of the log cleaner's progress in each compacted partition.
pub(crate) const CLEANER_OFFSETS: &str = "cleaner-offset-checkpoint";
pub(crate) const META_PROPERTIES: &str = "meta.properties";
pub(crate) const BOOTSTRAP: &str = "bootstrap.checkpoint";
pub(crate) const LOCK: &str = ".lock";
/// The files that Kafka keeps at the top of a log directory, each with whether it proves that a
/// broker has kept partitions there. Formatting, or another program, can create the others.
pub(crate) const TOP_LEVEL_FILES: [(&str, bool); 8] = [
    (CLEAN_SHUTDOWN_FILE, true),
    (RECOVERY_POINTS, true),
    (LOG_START_OFFSETS, true),
    (REPLICATION_OFFSETS, true),
    (CLEANER_OFFSETS, true),
    (META_PROPERTIES, false),
    (BOOTSTRAP, false),
    (LOCK, false),
];
pub(crate) const LEADER_EPOCHS: &str = "leader-epoch-checkpoint";
pub(crate) const PARTITION_METADATA: &str = "partition.metadata";
/// The folder that caches the indexes of tiered segments. It is not a partition.
pub(crate) const REMOTE_INDEX_CACHE: &str = "remote-log-index-cache";

/// The topic id of the KRaft metadata log (`Uuid.METADATA_TOPIC_ID`).
pub(crate) const METADATA_TOPIC_ID: &str = "AAAAAAAAAAAAAAAAAAAAAQ";
/// The topic name of the KRaft metadata log. The next four constants name that log's folder and the
/// files in the folder.
pub(crate) const METADATA_TOPIC: &str = "__cluster_metadata";
pub(crate) const METADATA_DIR: &str = "__cluster_metadata-0";
pub(crate) const QUORUM_STATE: &str = "quorum-state";
pub(crate) const RAFT_SNAPSHOT: &str = ".checkpoint";
pub(crate) const PART: &str = ".part";
/// The snapshot that formatting writes.
pub(crate) const FIRST_RAFT_SNAPSHOT: &str = "00000000000000000000-0000000000.checkpoint";
pub(crate) const GROUPS_TOPIC: &str = "__consumer_offsets";
pub(crate) const TRANSACTIONS_TOPIC: &str = "__transaction_state";

pub(crate) const LOG: &str = ".log";
pub(crate) const INDEX: &str = ".index";
pub(crate) const TIME_INDEX: &str = ".timeindex";
pub(crate) const TXN_INDEX: &str = ".txnindex";
pub(crate) const SNAPSHOT: &str = ".snapshot";
/// The extensions of the files that are deleted with a segment.
pub(crate) const SEGMENT_EXTENSIONS: [&str; 5] = [LOG, INDEX, TIME_INDEX, TXN_INDEX, SNAPSHOT];
/// The suffix of a segment file that is in normal use.
pub(crate) const NO_SUFFIX: &str = "";

pub(crate) const DELETED: &str = ".deleted";
pub(crate) const CLEANED: &str = ".cleaned";
pub(crate) const SWAP: &str = ".swap";

pub(crate) const DELETE_DIR: &str = "-delete";
pub(crate) const FUTURE_DIR: &str = "-future";
pub(crate) const STRAY_DIR: &str = "-stray";

/// Returns the path of a segment file, such as `00000000000000000042.log`.
pub(crate) fn segment_file_path(
    dir: &StorePath,
    offset: i64,
    extension: &str,
    suffix: &str,
) -> StorePath {
    dir.join(&[&zero_padded_offset(offset), extension, suffix].concat())
}

/// Formats an offset as twenty digits, preceded by a sign if it is negative
/// (`filenamePrefixFromOffset`).
pub(crate) fn zero_padded_offset(offset: i64) -> String {
    let sign = if offset < 0 { "-" } else { "" };
    format!("{sign}{:020}", offset.unsigned_abs())
}

/// The reason why a file name has no offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FileNameError {
    NoDot,
    NoNumber,
}

/// Parses the number before the first dot of a file name, whatever its length
/// (`offsetFromFileName`).
pub(crate) fn offset_from_name(name: &str) -> Result<i64, FileNameError> {
    let (number, _) = name.split_once('.').ok_or(FileNameError::NoDot)?;
    java::parse_long(number).ok_or(FileNameError::NoNumber)
}

/// Returns true for the name of an offset, time or transaction index.
pub(crate) fn is_index_file_name(name: &str) -> bool {
    name.ends_with(INDEX) || name.ends_with(TIME_INDEX) || name.ends_with(TXN_INDEX)
}

/// The parsed name of a KRaft metadata snapshot. Snapshots are ordered by epoch first, and only
/// then by offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RaftSnapshotName {
    pub epoch: i32,
    /// The first offset that the snapshot does not include.
    pub end_offset: i64,
    pub state: SnapshotState,
}

/// The state of a KRaft snapshot, according to its suffix.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum SnapshotState {
    /// The snapshot is still being written.
    Partial,
    /// The snapshot is marked for deletion.
    Deleted,
    Complete,
}

/// Parses a name such as `00000000000000007209-0000000001.checkpoint`, optionally with `.part` or
/// `.deleted` (`Snapshots.parse`). The extra digits in a partial snapshot's name are ignored.
pub(crate) fn parse_raft_snapshot_name(name: &str) -> Option<RaftSnapshotName> {
    let (numbers, state) = split_raft_snapshot_extension(name)?;
    let (offset, rest) = numbers.split_at_checked(20)?;
    let epoch = rest.strip_prefix('-')?.get(..10)?;
    Some(RaftSnapshotName {
        end_offset: java::parse_long(offset)?,
        epoch: java::parse_int(epoch)?,
        state,
    })
}

/// Splits a name with a snapshot's extension into the part before the extension and the snapshot's
/// state.
pub(crate) fn split_raft_snapshot_extension(name: &str) -> Option<(&str, SnapshotState)> {
    let (plain, state) = [
        (PART, SnapshotState::Partial),
        (DELETED, SnapshotState::Deleted),
        ("", SnapshotState::Complete),
    ]
    .into_iter()
    .find_map(|(suffix, state)| Some((name.strip_suffix(suffix)?, state)))?;
    Some((plain.strip_suffix(RAFT_SNAPSHOT)?, state))
}

/// The parsed name of a partition folder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PartitionDirName {
    pub topic: String,
    pub partition: i32,
    pub mark: DirSuffix,
}

impl PartitionDirName {
    /// Returns the name without a folder suffix, such as `orders-0`. Checkpoints are keyed by it.
    pub fn topic_partition(&self) -> String {
        format!("{}-{}", self.topic, self.partition)
    }
}

/// The suffix of a partition folder: none, `-delete`, `-future` or `-stray`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum DirSuffix {
    None,
    Delete,
    Future,
    Stray,
}

impl DirSuffix {
    /// All folder suffixes that any release knows.
    pub const ALL: [Self; 3] = [Self::Delete, Self::Future, Self::Stray];
}

/// Pairs each suffix kind in `names` with its text, such as `-delete`. Callers pass the kinds that
/// their Kafka release knows, because a release treats any other suffix as part of the partition's
/// name.
pub(crate) fn known_dir_suffixes(
    names: &[DirSuffix],
) -> impl Iterator<Item = (DirSuffix, &'static str)> {
    [
        (DirSuffix::Delete, DELETE_DIR),
        (DirSuffix::Future, FUTURE_DIR),
        (DirSuffix::Stray, STRAY_DIR),
    ]
    .into_iter()
    .filter(|(mark, _)| names.contains(mark))
}

/// Parses `topic-7` or `topic-7.UNIQUE-delete`, recognising only the suffixes in `known`
/// (`parseTopicPartitionName`).
pub(crate) fn parse_dir_name(name: &str, known: &[DirSuffix]) -> Option<PartitionDirName> {
    let (mark, plain) = match known_dir_suffixes(known).find(|(_, suffix)| name.ends_with(suffix)) {
        None => (DirSuffix::None, name),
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
    Some(PartitionDirName {
        topic: topic.to_owned(),
        partition: java::parse_int(partition)?,
        mark,
    })
}

/// Parses the name of a `-delete` folder as 0.10.2.1 does, where the partition's name ends at the
/// first dot.
pub(crate) fn parse_deleted_dir_to_first_dot(name: &str) -> Option<PartitionDirName> {
    let (plain, _) = name.split_once('.')?;
    Some(PartitionDirName {
        mark: DirSuffix::Delete,
        ..parse_dir_name(plain, &[])?
    })
}

/// Returns the kind of a file, such as `"segment"` or `"checkpoint"`, from its path in the log
/// directory. The result is stored in [`storescope_model::result::outcome::FileFate::role`].
pub(crate) fn file_role(path: &StorePath) -> &'static str {
    let name = path.name();
    if path.parent().as_str().is_empty() {
        return match name {
            CLEAN_SHUTDOWN_FILE => file_roles::CLEAN_SHUTDOWN,
            RECOVERY_POINTS | LOG_START_OFFSETS | REPLICATION_OFFSETS => file_roles::CHECKPOINT,
            META_PROPERTIES | BOOTSTRAP => file_roles::CONFIG,
            LOCK => file_roles::LOCK,
            _ => file_roles::OTHER,
        };
    }
    // A file that is being deleted, compacted or swapped keeps the role of its plain name.
    let unsuffixed_name = without_temporary_suffix(name);
    match unsuffixed_name {
        LEADER_EPOCHS => file_roles::LEADER_EPOCHS,
        PARTITION_METADATA => file_roles::PARTITION_METADATA,
        QUORUM_STATE => file_roles::QUORUM_STATE,
        // A KRaft snapshot's suffix is part of its name format, so the full name is parsed.
        _ if parse_raft_snapshot_name(name).is_some() => file_roles::RAFT_SNAPSHOT,
        _ if unsuffixed_name.ends_with(LOG) => file_roles::SEGMENT,
        _ if unsuffixed_name.ends_with(TIME_INDEX) => file_roles::TIME_INDEX,
        _ if unsuffixed_name.ends_with(TXN_INDEX) => file_roles::TXN_INDEX,
        _ if unsuffixed_name.ends_with(INDEX) => file_roles::INDEX,
        _ if unsuffixed_name.ends_with(SNAPSHOT) => file_roles::SNAPSHOT,
        _ => file_roles::OTHER,
    }
}

/// Removes the suffix that a file has while it is being deleted, compacted or swapped.
pub(crate) fn without_temporary_suffix(name: &str) -> &str {
    [DELETED, CLEANED, SWAP]
        .iter()
        .find_map(|suffix| name.strip_suffix(suffix))
        .unwrap_or(name)
}

/// Returns true if the broker reads this path or anything below it.
pub(crate) fn is_read_by_broker(path: &StorePath) -> bool {
    let folder = path.as_str().split('/').next().unwrap_or("");
    file_role(path) != file_roles::OTHER || parse_dir_name(folder, &DirSuffix::ALL).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_name_parses_to_its_partition() {
        let plain = parse_dir_name("my-topic-7", &DirSuffix::ALL).unwrap();
        assert_eq!((plain.topic.as_str(), plain.partition), ("my-topic", 7));
        let gone = parse_dir_name("t-0.0123abcd-delete", &DirSuffix::ALL).unwrap();
        assert_eq!((gone.topic.as_str(), gone.mark), ("t", DirSuffix::Delete));
        assert_eq!(
            parse_dir_name("t-0-delete", &DirSuffix::ALL),
            None,
            "no unique part"
        );
        assert_eq!(parse_dir_name("lostfound", &DirSuffix::ALL), None);
        assert_eq!(parse_dir_name("t-", &DirSuffix::ALL), None);
        assert_eq!(parse_dir_name("t-0.ab-future", &[DirSuffix::Delete]), None);
    }

    #[test]
    fn an_offset_in_a_file_name_may_have_any_number_of_digits() {
        assert_eq!(offset_from_name("0.log"), Ok(0));
        assert_eq!(offset_from_name("00000000000000000042.log.swap"), Ok(42));
        assert_eq!(offset_from_name("abc.index"), Err(FileNameError::NoNumber));
        assert_eq!(zero_padded_offset(42), "00000000000000000042");
    }
}
