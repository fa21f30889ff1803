//! Lets the recovery of a segment resume where an earlier simulation of the same bytes got to.
//!
//! An assessment recovers each segment under dozens of releases and repairs. All releases from 0.11
//! validate the same v2 batches, and build one of two indexes from them, so the indexes are saved.
//! Releases differ much more in their leader epochs and producer state. Those are rebuilt by the
//! release's own code, from the few batches that determine them.
//!
//! A saved prefix ends before the first batch at which that code could throw, such as a batch of a
//! transaction. The rest of the segment is recovered batch by batch.

use super::{LogSegment, RecoveryCursor, ValidBatchTotals, restore_leader_epoch};
use crate::format::batch::{NO_LEADER_EPOCH, NO_PRODUCER_ID};
use crate::options::SegmentConfig;
use crate::release::OffsetIndexMode;
use crate::rules;
use crate::startup::batches::{BatchReader, JAVA_INT_MAX, LocatedBatchHeader};
use crate::startup::epochs::LeaderEpochs;
use crate::startup::index::SavedEntries;
use crate::startup::producers::{BATCHES_KEPT, ProducerState};
use crate::startup::{StartupContext, StartupResult};
use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::cache::MemoryBudget;
use storescope_bytes::store::same_bytes::{have_same_origin, have_same_prefix};
use storescope_bytes::store::{ReadAt, ReadError, StorePath};

/// A prefix is worth saving if it spares later recoveries this many more bytes.
const MIN_GAIN_BYTES: u64 = 64 << 10;
/// The memory limit for the prefixes of one store, before their index pages are compressed.
const CAPACITY_BYTES: u64 = 64 << 20;
/// The limit on the events and producers of one prefix.
const MAX_HISTORY_ENTRIES: usize = 10_000;

/// The saved prefixes of a store and of its edited copies.
struct SavedPrefixes {
    by_segment: RefCell<BTreeMap<StorePath, Vec<Rc<SavedPrefix>>>>,
    budget: MemoryBudget,
}

impl Default for SavedPrefixes {
    fn default() -> Self {
        Self {
            by_segment: RefCell::default(),
            budget: MemoryBudget::new(CAPACITY_BYTES),
        }
    }
}

/// The state of a segment's recovery after the first `cursor.valid_bytes` bytes of `file`.
struct SavedPrefix {
    file: Rc<dyn ReadAt>,
    indexing: IndexingRules,
    cursor: RecoveryCursor,
    offset_entries: SavedEntries,
    time_entries: SavedEntries,
    max_timestamp: Option<(i64, i64)>,
    history: PrefixHistory,
}

/// Everything apart from a segment's name and bytes that determines the indexes of its v2 batches.
#[derive(PartialEq)]
struct IndexingRules {
    config: SegmentConfig,
    stores_first_offsets: bool,
}

/// What a recovery that skips a prefix has to repeat.
#[derive(Clone, Default)]
pub(super) struct PrefixHistory {
    events: Vec<Event>,
    producers: BTreeMap<i64, ProducerHistory>,
    max_epoch: Option<i32>,
    last_base_offset: i64,
    next_offset: i64,
    /// The end of the part that has been saved already.
    saved_bytes: u64,
}

/// A point in a segment at which recovery may record a step.
#[derive(Clone)]
enum Event {
    /// The batch has a higher leader epoch than all batches before it.
    NewEpoch(LocatedBatchHeader),
    ValidBatches {
        totals: ValidBatchTotals,
        end: u64,
    },
}

/// The batches that determine the state of a producer without transactions.
#[derive(Clone)]
struct ProducerHistory {
    /// The position of the producer's first batch, which affects its place in a snapshot.
    first_position: u64,
    last_batches: VecDeque<LocatedBatchHeader>,
}

impl PrefixHistory {
    /// Extends the prefix by the batch that recovery has just read, given with its last offset.
    /// Returns false if the prefix ends here, as it also does at an error or the segment's end.
    pub fn try_extend(&mut self, next: &StartupResult<Option<(LocatedBatchHeader, i64)>>) -> bool {
        let Ok(Some((batch, last_offset))) = next else {
            return false;
        };
        let is_plain = batch.is_v2() && !batch.is_transactional() && !batch.is_control();
        // If offsets decreased, a release could take the start of an epoch from a later batch.
        let is_in_order = batch.offset >= self.last_base_offset;
        if !is_plain || !is_in_order || self.entry_count() >= MAX_HISTORY_ENTRIES {
            return false;
        }
        self.last_base_offset = batch.offset;
        self.next_offset = last_offset.wrapping_add(1);
        let epoch = batch.header.leader_epoch().ok();
        if epoch > self.max_epoch {
            self.max_epoch = epoch;
            self.events.push(Event::NewEpoch(batch.clone()));
        }
        let producer_id = batch.header.producer_id().unwrap_or(NO_PRODUCER_ID);
        if producer_id > NO_PRODUCER_ID {
            self.add_producer_batch(producer_id, batch);
        }
        true
    }

    /// Keeps `batch` as the newest of the batches that the broker retains for a producer.
    #[inline]
    fn add_producer_batch(&mut self, producer_id: i64, batch: &LocatedBatchHeader) {
        let producer = self
            .producers
            .entry(producer_id)
            .or_insert_with(|| ProducerHistory {
                first_position: batch.position,
                last_batches: VecDeque::with_capacity(BATCHES_KEPT),
            });
        if producer.last_batches.len() == BATCHES_KEPT {
            producer.last_batches.pop_front();
        }
        producer.last_batches.push_back(batch.clone());
    }

    /// Notes that recovery records a step for the valid batches before `cursor`.
    pub fn add_step(&mut self, cursor: &RecoveryCursor) {
        self.events.push(Event::ValidBatches {
            totals: cursor.totals,
            end: cursor.valid_bytes,
        });
    }

    fn entry_count(&self) -> usize {
        self.events.len().saturating_add(self.producers.len())
    }

    /// Returns true if a producer of the prefix has an open transaction, so that its first batch
    /// throws.
    fn interrupts_transaction(&self, producers: &ProducerState) -> bool {
        producers.by_id().iter().any(|(id, producer)| {
            producer.txn_first_offset.is_some() && self.producers.contains_key(id)
        })
    }

    /// Returns true if a new epoch begins before the latest known one. Some releases then take its
    /// start from a later batch, which the history lacks.
    fn contradicts_epochs(&self, epochs: &LeaderEpochs) -> bool {
        let Some(&(latest, start_offset)) = epochs.entries.last() else {
            return false;
        };
        self.events.iter().any(|event| match event {
            Event::NewEpoch(batch) => {
                let epoch = batch.header.leader_epoch().unwrap_or(NO_LEADER_EPOCH);
                epoch > latest && batch.offset < start_offset
            }
            Event::ValidBatches { .. } => false,
        })
    }
}

impl SavedPrefixes {
    /// Adds a prefix of the segment at `path`, unless that would exceed the memory limit.
    fn insert(&self, path: StorePath, prefix: SavedPrefix) {
        const MAX_ENTRY_BYTES: usize = size_of::<[LocatedBatchHeader; BATCHES_KEPT]>();
        let history_bytes = prefix.history.entry_count().saturating_mul(MAX_ENTRY_BYTES);
        let memory_bytes = u64_of(history_bytes)
            .saturating_add(prefix.offset_entries.size())
            .saturating_add(prefix.time_entries.size());
        if self.budget.try_reserve_bytes(memory_bytes) {
            let mut by_segment = self.by_segment.borrow_mut();
            by_segment.entry(path).or_default().push(Rc::new(prefix));
        }
    }
}

impl LogSegment {
    /// Advances a recovery that has just emptied the indexes past a saved prefix, if there is one.
    /// Returns the history up to `cursor`, or `None` if this recovery cannot share its work.
    pub(super) fn resume_recovery(
        &mut self,
        broker: &mut StartupContext<'_>,
        producers: &mut ProducerState,
        epochs: Option<&mut LeaderEpochs>,
        cursor: &mut RecoveryCursor,
    ) -> StartupResult<Option<PrefixHistory>> {
        if !self.can_share_recovery(broker) {
            return Ok(None);
        }
        let Some(prefix) = self.find_saved_prefix(broker)? else {
            return Ok(Some(PrefixHistory::default()));
        };
        let history = &prefix.history;
        let contradicts_epochs = epochs
            .as_deref()
            .is_some_and(|epochs| history.contradicts_epochs(epochs));
        if contradicts_epochs || history.interrupts_transaction(producers) {
            return Ok(None);
        }
        let disk = &mut broker.disk;
        self.offset_index
            .get(disk)?
            .restore_entries(disk, &prefix.offset_entries)?;
        self.time_index
            .get(disk)?
            .restore_entries(disk, &prefix.time_entries)?;
        self.max_timestamp = prefix.max_timestamp;
        self.replay_events(broker, epochs, history)?;
        self.replay_producers(broker, producers, &prefix)?;
        *cursor = prefix.cursor;
        Ok(Some(history.clone()))
    }

    /// Saves the state of this recovery, which has processed exactly the batches in `history`.
    /// Does nothing if that gains less than [`MIN_GAIN_BYTES`] or exceeds [`CAPACITY_BYTES`].
    pub(super) fn save_prefix(
        &mut self,
        broker: &mut StartupContext<'_>,
        cursor: &RecoveryCursor,
        mut history: PrefixHistory,
    ) -> StartupResult {
        if cursor.valid_bytes.saturating_sub(history.saved_bytes) < MIN_GAIN_BYTES {
            return Ok(());
        }
        history.saved_bytes = cursor.valid_bytes;
        let indexing = self.indexing_rules(broker);
        let disk = &mut broker.disk;
        let prefix = SavedPrefix {
            file: disk.shared(self.log),
            indexing,
            cursor: *cursor,
            offset_entries: self.offset_index.get(disk)?.save_entries(disk)?,
            time_entries: self.time_index.get(disk)?.save_entries(disk)?,
            max_timestamp: self.max_timestamp,
            history,
        };
        let saved = broker.store.memo.get::<SavedPrefixes>();
        saved.insert(self.path(), prefix);
        Ok(())
    }

    /// Returns true if the segment is large enough for a saved prefix, and this simulation
    /// validates and indexes v2 batches like the others.
    fn can_share_recovery(&self, broker: &StartupContext<'_>) -> bool {
        // Some releases throw at a position that overflows a Java `int`.
        (MIN_GAIN_BYTES..=JAVA_INT_MAX).contains(&self.size)
            && !broker.policy.read_mode.is_legacy()
            && broker.is_rule_enabled(&rules::BATCHES_GOOD)
            && broker.is_rule_enabled(&rules::INDEX_REBUILT)
    }

    fn indexing_rules(&self, broker: &StartupContext<'_>) -> IndexingRules {
        IndexingRules {
            config: self.config,
            stores_first_offsets: broker.policy.offset_index_mode == OffsetIndexMode::First,
        }
    }

    /// Returns the longest saved prefix that has this segment's bytes and indexing rules.
    fn find_saved_prefix(
        &self,
        broker: &StartupContext<'_>,
    ) -> Result<Option<Rc<SavedPrefix>>, ReadError> {
        let file = broker.disk.shared(self.log);
        let indexing = self.indexing_rules(broker);
        let saved = broker.store.memo.get::<SavedPrefixes>();
        let by_segment = saved.by_segment.borrow();
        let Some(candidates) = by_segment.get(&self.path) else {
            return Ok(None);
        };
        let mut longest = None;
        let mut longest_len = 0;
        for prefix in candidates {
            let len = prefix.cursor.valid_bytes;
            // Files of different origins would have to be read entirely to compare them.
            if prefix.indexing == indexing
                && (longest_len..=self.size).contains(&len)
                && have_same_origin(&prefix.file, &file)
                && have_same_prefix(&prefix.file, &file, len)
                    .map_err(|error| error.in_file(self.path.as_str()))?
            {
                longest = Some(prefix.clone());
                longest_len = len;
            }
        }
        Ok(longest)
    }

    /// Restores the leader epochs of a prefix and records its steps, in their original order.
    fn replay_events(
        &mut self,
        broker: &mut StartupContext<'_>,
        mut epochs: Option<&mut LeaderEpochs>,
        history: &PrefixHistory,
    ) -> StartupResult {
        for event in &history.events {
            match event {
                Event::NewEpoch(batch) => {
                    if let Some(epochs) = &mut epochs {
                        restore_leader_epoch(broker, epochs, batch)?;
                    }
                }
                Event::ValidBatches { totals, end } => {
                    self.record_valid_batches_step(broker, totals, *end);
                }
            }
        }
        Ok(())
    }

    /// Applies each producer's retained batches, in the order in which the producers first appear.
    fn replay_producers(
        &mut self,
        broker: &mut StartupContext<'_>,
        producers: &mut ProducerState,
        prefix: &SavedPrefix,
    ) -> StartupResult {
        let path = self.path();
        let mut batches = BatchReader::for_headers(&*prefix.file, &path, 0, self.size);
        let mut histories = Vec::from_iter(prefix.history.producers.values());
        histories.sort_by_key(|producer| producer.first_position);
        for batch in histories.iter().flat_map(|producer| &producer.last_batches) {
            self.update_producers(broker, producers, &mut batches, batch)?;
        }
        producers.end_offset = prefix.history.next_offset;
        Ok(())
    }
}
