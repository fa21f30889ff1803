//! Recognises the auxiliary stores that may exist next to the commit log, consume queues and index,
//! by their paths.
//!
//! [`crate::open::auxiliary`] reports those whose recovery is not simulated.

use super::dledger;
use storescope_bytes::store::StorePath;

/// A kind of auxiliary store: data in the store directory other than the commit log, file-based
/// queues and index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum AuxiliaryStore {
    RocksDbQueues,
    /// The RocksDB database in `rocksdbstore/`, which 5.5 creates at every startup. Settings can
    /// move the index, timers and transactions into this database.
    RocksDb,
    BatchQueue,
    QueueExtension,
    DLedger,
    TimerWheel,
    TimerLog,
    TimerCheckpoint,
    Compaction,
    TieredStorage,
    /// Commit log files in a directory not named `commitlog`; see
    /// [`crate::open::log_roots`].
    LogElsewhere,
}

/// Returns true if a file is named after an offset, as log and queue files are.
fn is_offset_name(name: &str) -> bool {
    const DIGITS: usize = 20;
    name.len() == DIGITS && name.bytes().all(|byte| byte.is_ascii_digit())
}

impl AuxiliaryStore {
    /// Returns the stable string that identifies this kind of file in the JSON output.
    pub fn id(self) -> &'static str {
        match self {
            Self::RocksDbQueues => "rocksDbQueues",
            Self::RocksDb => "rocksDb",
            Self::BatchQueue => "batchQueue",
            Self::QueueExtension => "queueExtension",
            Self::DLedger => "dLedger",
            Self::TimerWheel => "timerWheel",
            Self::TimerLog => "timerLog",
            Self::TimerCheckpoint => "timerCheckpoint",
            Self::Compaction => "compaction",
            Self::TieredStorage => "tieredStorage",
            Self::LogElsewhere => "logElsewhere",
        }
    }

    /// Classifies a file by the components of its path within the store.
    pub fn from_path(parts: &[&str]) -> Option<Self> {
        Some(match parts {
            // RocksDB keeps its files in `consumequeue/`, next to the topic directories, unless a
            // setting gives it a separate directory.
            ["consumequeue", name] if is_rocksdb_file(name) => Self::RocksDbQueues,
            ["consumequeue_rocksdb" | "consumequeue_r", ..] => Self::RocksDbQueues,
            ["rocksdbstore", ..] => Self::RocksDb,
            ["batchconsumequeue", _, _, ..] => Self::BatchQueue,
            ["consumequeue_ext", _, _, ..] => Self::QueueExtension,
            [group, "data" | "index", ..] if group.starts_with("dledger-") => Self::DLedger,
            [group, _] if group.starts_with("dledger-") => Self::DLedger,
            // With timerWheelSnapshotFlush (5.5), each flush writes a new file named
            // timerwheel.OFFSET.
            [name] if *name == "timerwheel" || name.starts_with("timerwheel.") => Self::TimerWheel,
            ["timerlog", _] => Self::TimerLog,
            ["config", "timercheck"] => Self::TimerCheckpoint,
            ["compaction", ..] => Self::Compaction,
            ["tieredStore" | "tieredstore", ..] | ["config", "tieredStoreMetadata.json"] => {
                Self::TieredStorage
            }
            // Outside the standard folders, a file that is named after an offset is taken for a
            // commit log file.
            ["commitlog" | "consumequeue" | "index" | "config", ..] => return None,
            [_, name] if is_offset_name(name) => Self::LogElsewhere,
            _ => return None,
        })
    }
}

/// Returns true for the name of a RocksDB file, such as `CURRENT`, `MANIFEST-000004` or
/// `000012.sst`.
fn is_rocksdb_file(name: &str) -> bool {
    let is_numbered = |suffix: &str| {
        name.strip_suffix(suffix).is_some_and(|number| {
            !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit())
        })
    };
    ["CURRENT", "IDENTITY", "LOCK", "LOG"].contains(&name)
        || ["MANIFEST-", "OPTIONS-", "LOG.old."]
            .iter()
            .any(|prefix| name.starts_with(prefix))
        || [".sst", ".log", ".blob"]
            .iter()
            .any(|suffix| is_numbered(suffix))
}

/// Returns true for a file in a DLedger node's `data` directory.
pub(crate) fn is_dledger_data(path: &StorePath) -> bool {
    path.as_str().starts_with("dledger-") && path.as_str().split('/').nth(1) == Some(dledger::DATA)
}
