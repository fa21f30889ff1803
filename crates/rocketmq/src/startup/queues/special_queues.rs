//! Identifies the queues that are not stored in ordinary consume queue files: RocksDB queues and
//! batch queues.

use crate::format::auxiliary::AuxiliaryStore;
use crate::format::layout::{FileRole, Layout};
use crate::options::Settings;
use std::collections::BTreeSet;

/// The queues for which dispatch writes no ordinary consume queue file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RocksDbAndBatchQueues {
    /// True if all queues are in RocksDB.
    rocksdb: bool,
    /// True if RocksDB queues are simulated for this release.
    is_simulated: bool,
    /// The topics that have batch queues.
    batch: BTreeSet<String>,
}

impl RocksDbAndBatchQueues {
    /// Determines from the store's files and the settings which queues are in RocksDB or are batch
    /// queues.
    pub fn detect(layout: &Layout, settings: &Settings) -> Self {
        let batch = layout.files().filter_map(|(path, role)| {
            let mut parts = path.as_str().split('/');
            (*role == FileRole::Beside(AuxiliaryStore::BatchQueue))
                .then(|| parts.nth(1).unwrap_or("").to_owned())
        });
        Self {
            rocksdb: settings.has_rocksdb_queues(),
            is_simulated: settings.release.policy().rocksdb_queues,
            batch: batch.collect(),
        }
    }

    /// Returns true if all queues are ordinary files.
    pub fn is_empty(&self) -> bool {
        !self.rocksdb && self.batch.is_empty()
    }

    /// Returns true if the topic's queues are not ordinary files.
    pub fn contains(&self, topic: &str) -> bool {
        self.rocksdb || self.batch.contains(topic)
    }

    /// Returns true if the queues are in RocksDB and the simulation supports that for this release.
    pub fn are_in_rocksdb(&self) -> bool {
        self.rocksdb && self.is_simulated
    }

    /// Returns true if the topic's queues are not simulated, so it is unknown which of its messages
    /// are queued.
    pub fn is_unsimulated(&self, topic: &str) -> bool {
        self.contains(topic) && !self.are_in_rocksdb()
    }
}
