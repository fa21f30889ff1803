//! The directory layout of a store (`StorePathConfigHelper`): the standard paths, and the role of
//! each file.

use super::auxiliary::{AuxiliaryStore, is_dledger_data};
use super::dledger;
use std::collections::BTreeMap;
use storescope_bytes::decode::num::{long_of, pos_of};
use storescope_bytes::decode::{Cursor, java};
use storescope_bytes::store::{ReadAt, ReadError, ReadWindow, Store, StorePath, read_at_most};
use storescope_model::ids::file_roles;

/// The purpose of a file in the store, as determined by its path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileRole {
    /// A commit log file in [`log_dir`]. `start` is the offset in its name, or `None` if the name
    /// is not a number.
    CommitLog {
        start: Option<i64>,
    },
    /// A consume queue file.
    Queue {
        queue: QueueKey,
        start: Option<i64>,
    },
    Index,
    Checkpoint,
    Abort,
    /// A file in `config/`, or a controller-mode file in the store root.
    Config,
    Lock,
    /// A file of an auxiliary store.
    Beside(AuxiliaryStore),
    /// A file that the broker ignores.
    Other,
}

impl FileRole {
    /// Returns the stable string that identifies this role in the JSON output.
    pub fn id(&self) -> &'static str {
        match self {
            Self::CommitLog { .. } => file_roles::COMMIT_LOG,
            Self::Queue { .. } => file_roles::CONSUME_QUEUE,
            Self::Index => file_roles::INDEX,
            Self::Checkpoint => file_roles::CHECKPOINT,
            Self::Abort => file_roles::ABORT,
            Self::Config => file_roles::CONFIG,
            Self::Lock => file_roles::LOCK,
            Self::Beside(kind) => kind.id(),
            Self::Other => file_roles::OTHER,
        }
    }
}

/// Identifies a consume queue. Keys sort by topic and then by queue id, to match the order in the
/// tests' state dumps of real brokers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct QueueKey {
    pub topic: String,
    pub id: i32,
}

impl QueueKey {
    /// Returns the queue's directory, such as `consumequeue/TopicA/0`. Like the broker, this builds
    /// the path from the parsed queue id, so the files in a directory named `00` are never found.
    pub fn folder(&self) -> StorePath {
        consume_queue_dir()
            .join(&self.topic)
            .join(&self.id.to_string())
    }

    /// Returns the directory of the queue's extension files.
    pub fn extension_folder(&self) -> StorePath {
        extension_dir().join(&self.label())
    }

    /// Returns the queue's display name, such as `TopicA/0`.
    pub fn label(&self) -> String {
        format!("{}/{}", self.topic, self.id)
    }
}

/// Returns the standard commit log directory.
pub fn commit_log_dir() -> StorePath {
    StorePath::new("commitlog")
}

/// Returns the DLedger node directory, such as `dledger-n0`, if it holds the entire log. Returns
/// `None` if another node directory or `commitlog/` also has log files.
pub fn dledger_dir(store: &Store) -> Option<StorePath> {
    let has_files = |dir: &StorePath| store.list(dir).is_some_and(|files| !files.is_empty());
    let mut nodes = store.dirs().filter(|dir| {
        let name = dir.as_str();
        name.starts_with("dledger-") && !name.contains('/') && has_files(&dir.join(dledger::DATA))
    });
    let node = nodes.next()?;
    (nodes.next().is_none() && !has_files(&commit_log_dir())).then(|| node.clone())
}

/// Returns the file of `dir` that contains `offset` according to its name, and the position in it.
pub(crate) fn locate_offset<'s>(
    store: &'s Store,
    dir: &StorePath,
    offset: i64,
) -> Option<(StorePath, &'s dyn ReadAt, u64)> {
    let entries = store.list(dir).unwrap_or_default();
    entries.iter().find_map(|entry| {
        let path = dir.join(&entry.name);
        let file = store.get(&path)?;
        let position = offset.checked_sub(java::parse_long(&entry.name)?)?;
        let is_in_file = (0..long_of(file.size())).contains(&position);
        is_in_file.then_some((path, &**file, pos_of(position)))
    })
}

/// Reads from the files of `dir`, which are named after their offsets. The result is shorter than
/// `len` where they have no such bytes.
pub(crate) fn read_at_offset(
    store: &Store,
    dir: &StorePath,
    offset: i64,
    len: u64,
) -> Result<Vec<u8>, ReadError> {
    let Some((path, file, position)) = locate_offset(store, dir, offset) else {
        return Ok(Vec::new());
    };
    read_at_most(file, position, len).map_err(|error| error.in_file(path.as_str()))
}

/// Returns the directory that holds the messages: DLedger's data directory, or else `commitlog/`.
pub fn log_dir(store: &Store) -> StorePath {
    dledger_dir(store).map_or_else(commit_log_dir, |node| node.join(dledger::DATA))
}

/// The root of the logs of compacted topics, with a subdirectory per topic and queue.
pub const COMPACTION_LOG: &str = "compaction/compactionLog";
pub const COMPACTION_QUEUE: &str = "compaction/compactionCq";

/// Returns the root directory of the consume queues.
pub fn consume_queue_dir() -> StorePath {
    StorePath::new("consumequeue")
}

/// Returns the root directory of the consume queue extension files.
pub fn extension_dir() -> StorePath {
    StorePath::new("consumequeue_ext")
}

/// Returns the directory of the index files.
pub fn index_dir() -> StorePath {
    StorePath::new("index")
}

/// Returns the path of the checkpoint file.
pub fn checkpoint_file() -> StorePath {
    StorePath::new("checkpoint")
}

pub const ABORT: &str = "abort";

/// Returns the path of `abort`, which exists while the broker runs and after a crash.
pub fn abort_file() -> StorePath {
    StorePath::new(ABORT)
}

/// Returns the path at which 5.x saves the previous content of `abort` at startup. The broker never
/// reads it.
pub fn abort_backup_file() -> StorePath {
    StorePath::new("abort.bak")
}

/// Returns the path of the store's lock file.
pub fn lock_file() -> StorePath {
    StorePath::new("lock")
}

/// The epoch file of a node in controller mode, and its backup.
pub const EPOCHS: [&str; 2] = ["epochFileCheckpoint", "epochFileCheckpoint.bak"];
/// The setting that names the first of those files.
pub const EPOCH_FILE: &str = "storePathEpochFile";
/// The identity file of a node in controller mode, and the temporary file used during registration.
pub const IDENTITY: [&str; 2] = ["brokerIdentity", "brokerIdentity-temp"];

pub const TOPICS: &str = "topics.json";
pub const QUEUE_MAPPING: &str = "topicQueueMapping.json";
pub const CONSUMER_OFFSETS: &str = "consumerOffset.json";
/// With `enableLmq`, this file replaces `consumerOffset.json`.
pub(crate) const LMQ_CONSUMER_OFFSETS: &str = "lmqConsumerOffset.json";
pub const GROUPS: &str = "subscriptionGroup.json";
pub const FILTERS: &str = "consumerFilter.json";
pub const ORDER_INFO: &str = "consumerOrderInfo.json";
pub(crate) const TIMER_METRICS: &str = "timermetrics";
pub const DELAY_OFFSETS: &str = "delayOffset.json";

/// The directory in which a broadcasting client keeps its offsets:
/// `~/.rocketmq_offsets/CLIENT/GROUP/offsets.json`.
pub const CLIENT_OFFSETS: &str = ".rocketmq_offsets";

/// Returns the directory of the broker's metadata files.
pub fn config_dir() -> StorePath {
    StorePath::new("config")
}

/// Returns true if the input includes the broker's metadata files. Without them nothing shows what
/// was delivered or consumed.
pub(crate) fn has_config(store: &Store) -> bool {
    let entries = store.list(&config_dir());
    entries.is_some_and(|entries| !entries.is_empty())
}

/// Returns the path of `delayOffset.json`.
pub fn delay_offset_file() -> StorePath {
    config_dir().join(DELAY_OFFSETS)
}

/// Formats an offset as a file name of twenty digits, preceded by the sign if negative
/// (`UtilAll.offset2FileName`).
pub fn file_name(offset: i64) -> String {
    if offset < 0 {
        format!("-{:020}", offset.unsigned_abs())
    } else {
        format!("{offset:020}")
    }
}

/// The roles of all files of a store.
pub struct Layout {
    files: BTreeMap<StorePath, FileRole>,
}

impl Layout {
    /// Determines the role of every file in a store.
    pub fn of(store: &Store) -> Self {
        let log = log_dir(store);
        let role = |path: &StorePath| match role_of_path(path) {
            FileRole::Beside(AuxiliaryStore::DLedger) if path.parent() == log => {
                FileRole::CommitLog {
                    start: java::parse_long(path.name()),
                }
            }
            other => other,
        };
        Self {
            files: store
                .files()
                .map(|(path, _)| (path.clone(), role(path)))
                .collect(),
        }
    }

    /// Iterates over the files and their roles, in path order.
    pub fn files(&self) -> impl Iterator<Item = (&StorePath, &FileRole)> {
        self.files.iter()
    }

    /// Returns the role of a path, whether or not the store has such a file.
    pub fn role(&self, path: &StorePath) -> FileRole {
        self.files
            .get(path)
            .cloned()
            .unwrap_or_else(|| role_of_path(path))
    }
}

/// Returns what the broker uses a file for, judging by its path alone.
pub(crate) fn role_of_path(path: &StorePath) -> FileRole {
    let parts: Vec<&str> = path.as_str().split('/').collect();
    if let Some(kind) = AuxiliaryStore::from_path(&parts) {
        return FileRole::Beside(kind);
    }
    match parts.as_slice() {
        ["commitlog", name] => FileRole::CommitLog {
            start: java::parse_long(name),
        },
        ["consumequeue", topic, queue, name] => match java::parse_int(queue) {
            // Only the canonical spelling of a queue id counts. The broker parses a folder named
            // `00` as queue 0, but loads the files in `0`.
            Some(id) if id.to_string() == *queue => FileRole::Queue {
                queue: QueueKey {
                    topic: (*topic).to_owned(),
                    id,
                },
                start: java::parse_long(name),
            },
            _ => FileRole::Other,
        },
        ["index", _] => FileRole::Index,
        ["checkpoint"] => FileRole::Checkpoint,
        // 5.x writes `abort.bak` at startup and never reads it.
        ["abort"] | ["abort.bak"] => FileRole::Abort,
        ["lock"] => FileRole::Lock,
        ["config", ..] | [CLIENT_OFFSETS, ..] => FileRole::Config,
        [name] if EPOCHS.contains(name) || IDENTITY.contains(name) => FileRole::Config,
        _ => FileRole::Other,
    }
}

/// Returns true if the broker reads this path or something below it. The deepest such path is
/// `consumequeue/TOPIC/QUEUE/FILE`.
pub fn is_read(path: &StorePath) -> bool {
    let mut path = path.clone();
    (0..4).any(|_| {
        let here = role_of_path(&path) != FileRole::Other;
        path = path.join("0");
        here
    })
}

/// Returns true if `dir` is the root directory of a store.
pub fn is_root(store: &Store, dir: &StorePath) -> bool {
    let has = |inner: StorePath| store.is_dir(&dir.join(inner.as_str()));
    let is_node =
        |name: &str| name.starts_with("dledger-") && has(StorePath::new(name).join(dledger::DATA));
    // Before 5.0, a broker creates no log or queue directory until it receives a message. Log files
    // in `dir` itself are loose files.
    let is_unused_store = || {
        let has_file = |name: StorePath| store.get(&dir.join(name.as_str())).is_some();
        let mut entries = store.list(dir).into_iter().flatten();
        has(config_dir())
            && has_file(checkpoint_file())
            && has_file(lock_file())
            && entries.all(|entry| java::parse_long(&entry.name).is_none())
    };
    has(commit_log_dir())
        || is_unused_store()
        || has(consume_queue_dir())
        || store
            .list(dir)
            .is_some_and(|entries| entries.iter().any(|entry| is_node(&entry.name)))
}

/// Returns true if the store has RocksDB queues and no queue files. A broker with
/// `rocksdbCQDoubleWriteEnable` has both.
pub fn queues_are_in_rocksdb(layout: &Layout) -> bool {
    let has = |wanted: fn(&FileRole) -> bool| layout.files().any(|(_, role)| wanted(role));
    has(|role| *role == FileRole::Beside(AuxiliaryStore::RocksDbQueues))
        && !has(|role| matches!(role, FileRole::Queue { .. }))
}

/// Returns true if the store has a DLedger log with entries. The log stays on disk after DLedger is
/// disabled, so an explicit `enableDLegerCommitLog` setting takes priority over this result.
pub fn dledger_has_entries(store: &Store, layout: &Layout) -> bool {
    let mut data = layout.files().filter(|(path, role)| {
        **role == FileRole::Beside(AuxiliaryStore::DLedger) && is_dledger_data(path)
    });
    data.any(|(path, _)| first_dledger_entry(store, path).is_some_and(|entry| entry.size > 0))
}

fn first_dledger_entry(store: &Store, path: &StorePath) -> Option<dledger::EntryHeader> {
    let file = store.get(path)?;
    let mut window = ReadWindow::for_point_reads(&**file);
    let bytes = window.bytes_at(0, dledger::HEADER).ok()?;
    dledger::parse_entry_header(&mut Cursor::whole(bytes), &mut ()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn roles_come_from_the_path() {
        let is = |path: &str| role_of_path(&StorePath::new(path)).id();
        assert_eq!(is("commitlog/00000000000000000000"), "commitLog");
        assert_eq!(
            is("consumequeue/TopicA/0/00000000000000000000"),
            "consumeQueue"
        );
        assert_eq!(is("consumequeue/TopicA/00/00000000000000000000"), "other");
        assert_eq!(is("consumequeue/TopicA/readme"), "other");
        assert_eq!(is("index/20231114221320000"), "index");
        assert_eq!(is("config/topics.json"), "config");
        assert_eq!(is("consumequeue/CURRENT"), "rocksDbQueues");
        assert_eq!(is("consumequeue/000011.sst"), "rocksDbQueues");
        assert_eq!(is("consumequeue/readme"), "other");
        assert_eq!(is("dledger-n0/data/00000000000000000000"), "dLedger");
        assert_eq!(is("timerwheel.4096"), "timerWheel");
    }

    #[test]
    fn file_names_have_twenty_digits() {
        assert_eq!(file_name(1_073_741_824), "00000000001073741824");
        assert_eq!(file_name(-20), "-00000000000000000020");
    }
}
