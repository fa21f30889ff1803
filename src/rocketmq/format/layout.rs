//! Which file of a store is what, by its path: the directory layout of `StorePathConfigHelper`.

use super::beside::Beside;
use super::dledger;
use crate::decode::java;
use crate::store::{Store, StorePath};
use std::collections::BTreeMap;

/// What a file is to the broker.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Role {
    /// A file of the log ([`log_dir`]). Its name is its offset; `None` if it is no number.
    CommitLog {
        start: Option<i64>,
    },
    /// A file of a queue's folder.
    Queue {
        queue: QueueKey,
        start: Option<i64>,
    },
    Index,
    Checkpoint,
    Abort,
    /// `config/…`, and what a controller's node keeps beside it.
    Config,
    Lock,
    /// The broker reads it, and what it makes of it is not followed here.
    Beside(Beside),
    /// The broker does not look at it.
    Other,
}

impl Role {
    /// The word for it in the outcome.
    pub fn word(&self) -> &'static str {
        match self {
            Self::CommitLog { .. } => "commitLog",
            Self::Queue { .. } => "consumeQueue",
            Self::Index => "index",
            Self::Checkpoint => "checkpoint",
            Self::Abort => "abort",
            Self::Config => "config",
            Self::Lock => "lock",
            Self::Beside(kind) => kind.word(),
            Self::Other => "other",
        }
    }
}

/// A queue of a topic. Ordered as the broker's state is written down: by topic, then number.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct QueueKey {
    pub topic: String,
    pub id: i32,
}

impl QueueKey {
    /// Its folder: `consumequeue/TopicA/0`. A queue of folder `00` is queue 0, and its files are looked for in `0`.
    pub fn folder(&self) -> StorePath {
        consume_queue_dir()
            .join(&self.topic)
            .join(&self.id.to_string())
    }

    pub fn extension_folder(&self) -> StorePath {
        extension_dir().join(&self.label())
    }

    /// `TopicA/0`
    pub fn label(&self) -> String {
        format!("{}/{}", self.topic, self.id)
    }
}

pub fn commit_log_dir() -> StorePath {
    StorePath::new("commitlog")
}

/// `dledger-n0`, where the whole log is there: no other node's folder has data files, and `commitlog/` has none from before.
pub fn dledger_dir(store: &Store) -> Option<StorePath> {
    let has_files = |dir: &StorePath| store.list(dir).is_some_and(|files| !files.is_empty());
    let mut nodes = store.dirs().filter(|dir| {
        let name = dir.as_str();
        name.starts_with("dledger-") && !name.contains('/') && has_files(&dir.join(dledger::DATA))
    });
    let node = nodes.next()?;
    (nodes.next().is_none() && !has_files(&commit_log_dir())).then(|| node.clone())
}

/// The folder of the files that hold the messages.
pub fn log_dir(store: &Store) -> StorePath {
    dledger_dir(store).map_or_else(commit_log_dir, |node| node.join(dledger::DATA))
}

/// Of compacted topics: below each a folder for a topic, and below that one for a queue.
pub const COMPACTION_LOG: &str = "compaction/compactionLog";
pub const COMPACTION_QUEUE: &str = "compaction/compactionCq";

pub fn consume_queue_dir() -> StorePath {
    StorePath::new("consumequeue")
}

pub fn extension_dir() -> StorePath {
    StorePath::new("consumequeue_ext")
}

pub fn index_dir() -> StorePath {
    StorePath::new("index")
}

pub fn checkpoint_file() -> StorePath {
    StorePath::new("checkpoint")
}

pub const ABORT: &str = "abort";

pub fn abort_file() -> StorePath {
    StorePath::new(ABORT)
}

/// What `abort` held before the last start (5.x). Nobody reads it.
pub fn abort_backup_file() -> StorePath {
    StorePath::new("abort.bak")
}

pub fn lock_file() -> StorePath {
    StorePath::new("lock")
}

/// Of a node in a controller's group: which master began where in the log, and who the node is. Each has a second copy.
pub const EPOCHS: [&str; 2] = ["epochFileCheckpoint", "epochFileCheckpoint.bak"];
pub const IDENTITY: [&str; 2] = ["brokerIdentity", "brokerIdentity-temp"];

pub const TOPICS: &str = "topics.json";
pub const QUEUE_MAPPING: &str = "topicQueueMapping.json";
pub const CONSUMER_OFFSETS: &str = "consumerOffset.json";
pub const GROUPS: &str = "subscriptionGroup.json";
pub const FILTERS: &str = "consumerFilter.json";
pub const ORDER_INFO: &str = "consumerOrderInfo.json";
pub(crate) const TIMER_METRICS: &str = "timermetrics";
pub const DELAY_OFFSETS: &str = "delayOffset.json";

/// Where clients that broadcast keep their positions, in the home folder of each: `.rocketmq_offsets/CLIENT/GROUP/offsets.json`.
pub const CLIENT_OFFSETS: &str = ".rocketmq_offsets";

pub fn config_dir() -> StorePath {
    StorePath::new("config")
}

pub fn delay_offset_file() -> StorePath {
    config_dir().join(DELAY_OFFSETS)
}

/// `UtilAll.offset2FileName`: at least twenty digits, the sign before them.
pub fn file_name(offset: i64) -> String {
    if offset < 0 {
        format!("-{:020}", offset.unsigned_abs())
    } else {
        format!("{offset:020}")
    }
}

/// The roles of all files of a store.
pub struct Layout {
    files: BTreeMap<StorePath, Role>,
}

impl Layout {
    pub fn of(store: &Store) -> Self {
        let log = log_dir(store);
        let role = |path: &StorePath| match role(path) {
            Role::Beside(Beside::DLedger) if path.parent() == log => Role::CommitLog {
                start: java::parse_long(path.name()),
            },
            other => other,
        };
        Self {
            files: store
                .files()
                .map(|(path, _)| (path.clone(), role(path)))
                .collect(),
        }
    }

    pub fn files(&self) -> impl Iterator<Item = (&StorePath, &Role)> {
        self.files.iter()
    }

    pub fn role(&self, path: &StorePath) -> Role {
        self.files.get(path).cloned().unwrap_or_else(|| role(path))
    }
}

fn role(path: &StorePath) -> Role {
    let parts: Vec<&str> = path.as_str().split('/').collect();
    if let Some(kind) = Beside::of(&parts) {
        return Role::Beside(kind);
    }
    match parts.as_slice() {
        ["commitlog", name] => Role::CommitLog {
            start: java::parse_long(name),
        },
        ["consumequeue", topic, queue, name] => match java::parse_int(queue) {
            // A folder `00` is read as queue 0, whose files are looked for in `0`.
            Some(id) if id.to_string() == *queue => Role::Queue {
                queue: QueueKey {
                    topic: (*topic).to_owned(),
                    id,
                },
                start: java::parse_long(name),
            },
            _ => Role::Other,
        },
        ["index", _] => Role::Index,
        ["checkpoint"] => Role::Checkpoint,
        // Written at a start (5.x) and read by nobody.
        ["abort"] | ["abort.bak"] => Role::Abort,
        ["lock"] => Role::Lock,
        ["config", ..] | [CLIENT_OFFSETS, ..] => Role::Config,
        [name] if EPOCHS.contains(name) || IDENTITY.contains(name) => Role::Config,
        _ => Role::Other,
    }
}

/// Whether the broker looks at a path, or at what may lie below it: `consumequeue/TopicA/0/000…` is as deep as it goes.
pub fn is_read(path: &StorePath) -> bool {
    let mut path = path.clone();
    (0..4).any(|_| {
        let here = role(&path) != Role::Other;
        path = path.join("0");
        here
    })
}

/// Whether a folder is a store.
pub fn is_root(store: &Store, dir: &StorePath) -> bool {
    let has = |inner: StorePath| store.is_dir(&dir.join(inner.as_str()));
    let is_node =
        |name: &str| name.starts_with("dledger-") && has(StorePath::new(name).join(dledger::DATA));
    has(commit_log_dir())
        || has(consume_queue_dir())
        || store
            .list(dir)
            .is_some_and(|entries| entries.iter().any(|entry| is_node(&entry.name)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn roles_come_from_the_path() {
        let is = |path: &str| role(&StorePath::new(path)).word();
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
