//! What may stand in a store beside log, queues and index, each kind known by its place.
//!
//! Not here: what a start makes of it, which is not followed ([`crate::rocketmq::open::beside`]).

use super::dledger;
use super::layout::{Layout, Role};
use crate::decode::Cursor;
use crate::store::{Store, StorePath, Window};

/// What stands beside, by the words of the outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Beside {
    RocksDbQueues,
    /// `rocksdbstore/`: 5.5 makes it at every start; index, timers and transactions are in it where a setting says so.
    RocksDb,
    BatchQueue,
    QueueExtension,
    DLedger,
    TimerWheel,
    TimerLog,
    TimerCheckpoint,
    Compaction,
    TieredStorage,
    /// Files of a log in a folder of another name: see [`super::log_roots`].
    LogElsewhere,
}

impl Beside {
    /// The role's word in the outcome.
    pub fn word(self) -> &'static str {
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

    /// By its place in the store.
    pub fn of(parts: &[&str]) -> Option<Self> {
        Some(match parts {
            // RocksDB's own files lie among the topics' folders, but where a setting gives them a folder of their own.
            ["consumequeue", name] if is_rocksdb_file(name) => Self::RocksDbQueues,
            ["consumequeue_rocksdb" | "consumequeue_r", ..] => Self::RocksDbQueues,
            ["rocksdbstore", ..] => Self::RocksDb,
            ["batchconsumequeue", _, _, ..] => Self::BatchQueue,
            ["consumequeue_ext", _, _, ..] => Self::QueueExtension,
            [group, "data" | "index", ..] if group.starts_with("dledger-") => Self::DLedger,
            [group, _] if group.starts_with("dledger-") => Self::DLedger,
            // With timerWheelSnapshotFlush (5.5) the wheel is written anew each time, as timerwheel.OFFSET.
            [name] if *name == "timerwheel" || name.starts_with("timerwheel.") => Self::TimerWheel,
            ["timerlog", _] => Self::TimerLog,
            ["config", "timercheck"] => Self::TimerCheckpoint,
            ["compaction", ..] => Self::Compaction,
            ["tieredStore" | "tieredstore", ..] | ["config", "tieredStoreMetadata.json"] => {
                Self::TieredStorage
            }
            ["commitlog" | "consumequeue" | "index" | "config", ..] => return None,
            [_, name] if name.len() == 20 && name.bytes().all(|byte| byte.is_ascii_digit()) => {
                Self::LogElsewhere
            }
            _ => return None,
        })
    }
}

/// `CURRENT`, `MANIFEST-000004`, `000012.sst` …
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

/// All queues are in RocksDB, and no file holds units: a broker that writes both forms has such files as well.
pub fn queues_are_in_rocksdb(layout: &Layout) -> bool {
    let has = |wanted: fn(&Role) -> bool| layout.files().any(|(_, role)| wanted(role));
    has(|role| *role == Role::Beside(Beside::RocksDbQueues))
        && !has(|role| matches!(role, Role::Queue { .. }))
}

/// DLedger's log was written to. One that was switched off again leaves it behind: then a setting says so.
pub fn dledger_has_entries(store: &Store, layout: &Layout) -> bool {
    let mut data = layout
        .files()
        .filter(|(path, role)| **role == Role::Beside(Beside::DLedger) && is_dledger_data(path));
    data.any(|(path, _)| first_entry(store, path).is_some_and(|entry| entry.size > 0))
}

pub(crate) fn is_dledger_data(path: &StorePath) -> bool {
    path.as_str().starts_with("dledger-") && path.as_str().split('/').nth(1) == Some(dledger::DATA)
}

fn first_entry(store: &Store, path: &StorePath) -> Option<dledger::Entry> {
    let file = store.get(path)?;
    let mut window = Window::look(&**file);
    let bytes = window.from(0, dledger::HEADER).ok()?;
    dledger::entry(&mut Cursor::whole(bytes), &mut ()).ok()
}
