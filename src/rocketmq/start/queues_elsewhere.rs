//! Queues that are kept in another form than files of units: dispatch makes no file for them.

use crate::rocketmq::format::beside::Beside;
use crate::rocketmq::format::layout::{Layout, Role};
use crate::rocketmq::options::Options;
use std::collections::BTreeSet;

/// Queues that are not files of units: a message of theirs makes none.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QueuesElsewhere {
    /// All of them are in RocksDB …
    rocksdb: bool,
    /// … and followed there ([`super::rocksdb_queues`]).
    is_followed: bool,
    /// Topics of batch queues.
    batch: BTreeSet<String>,
}

impl QueuesElsewhere {
    pub fn of(layout: &Layout, options: &Options) -> Self {
        let batch = layout.files().filter_map(|(path, role)| {
            let mut parts = path.as_str().split('/');
            (*role == Role::Beside(Beside::BatchQueue))
                .then(|| parts.nth(1).unwrap_or("").to_owned())
        });
        Self {
            rocksdb: options.has_rocksdb_queues(),
            is_followed: options.release.policy().rocksdb_queues,
            batch: batch.collect(),
        }
    }

    pub fn is_empty(&self) -> bool {
        !self.rocksdb && self.batch.is_empty()
    }

    pub fn holds(&self, topic: &str) -> bool {
        self.rocksdb || self.batch.contains(topic)
    }

    pub fn are_in_rocksdb(&self) -> bool {
        self.rocksdb && self.is_followed
    }

    /// Which messages of a topic are in a queue is not known.
    pub fn hides(&self, topic: &str) -> bool {
        self.holds(topic) && !self.are_in_rocksdb()
    }
}
