//! Compares the entries that records should have with those that the queues and the index hold.

use super::dispatch_request::DispatchRequest;
use crate::format::consume_queue::Unit;
use foldhash::fast::FixedState;
use serde::{Deserialize, Serialize};
use std::hash::{BuildHasher as _, Hasher as _};

/// An order-independent digest of a set of queue entries: their count and the sum of their hashes.
/// Two sets can be compared by their digests without keeping the entries in memory.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct QueueEntryDigest {
    count: u64,
    sum: u64,
}

impl QueueEntryDigest {
    pub const EMPTY: Self = Self { count: 0, sum: 0 };

    /// Hashes a topic and queue id for use with [`Self::add`].
    #[inline]
    pub fn queue_hash(topic: &[u8], id: i32) -> u64 {
        let mut hasher = FixedState::default().build_hasher();
        hasher.write(topic);
        hasher.write_i32(id);
        hasher.finish()
    }

    /// Adds an entry, given its queue's hash, its queue offset and its commit log offset.
    #[inline]
    pub fn add(&mut self, queue: u64, number: i64, offset: i64) {
        self.count = self.count.wrapping_add(1);
        let hash = FixedState::default().hash_one((queue.wrapping_add_signed(number), offset));
        self.sum = self.sum.wrapping_add(hash);
    }

    /// Adds all entries of another digest.
    pub fn merge(&mut self, other: Self) {
        self.count = self.count.wrapping_add(other.count);
        self.sum = self.sum.wrapping_add(other.sum);
    }

    /// Adds the consume queue entry that a message should have, according to its own queue offset
    /// and physical offset fields.
    #[inline]
    pub fn add_message(&mut self, request: &DispatchRequest, texts: &[u8]) {
        let queue = Self::queue_hash(request.topic_bytes(texts), request.queue_id);
        self.add(queue, request.queue_offset, request.commit_log_offset);
    }
}

/// Like [`QueueEntryDigest`], for entries of the key index.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct IndexEntryDigest {
    pub count: u64,
    sum: u64,
}

impl IndexEntryDigest {
    #[inline]
    pub fn add(&mut self, key_hash: i32, log_offset: i64) {
        self.count = self.count.wrapping_add(1);
        let hash = FixedState::default().hash_one((log_offset, key_hash));
        self.sum = self.sum.wrapping_add(hash);
    }

    pub fn merge(&mut self, other: Self) {
        self.count = self.count.wrapping_add(other.count);
        self.sum = self.sum.wrapping_add(other.sum);
    }
}

/// A digest of the complete entries of one queue, each with its queue offset.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct EntryContentDigest {
    /// The sum over the log offsets and the sizes.
    pub places: u64,
    pub tags_codes: u64,
}

impl EntryContentDigest {
    #[inline]
    pub fn add(&mut self, queue_offset: i64, entry: Unit) {
        let hasher = FixedState::default();
        self.merge(Self {
            places: hasher.hash_one((queue_offset, entry.offset, entry.size)),
            tags_codes: hasher.hash_one((queue_offset, entry.tags_code)),
        });
    }

    #[inline]
    pub fn merge(&mut self, other: Self) {
        self.places = self.places.wrapping_add(other.places);
        self.tags_codes = self.tags_codes.wrapping_add(other.tags_codes);
    }
}
