//! Reads the transaction coordinator's commit and abort decisions from the partitions of
//! `__transaction_state` on this node.

use super::consumer::{LoadedBroker, OpenTransaction};
use crate::format::layout::{self, PartitionDirName};
use crate::format::transaction_record::{
    TransactionRecord, TransactionStatus, decode_transaction_record, decode_transactional_id,
};
use crate::survey::intact_batches::for_each_intact_record;
use crate::topics;
use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use storescope_bytes::store::{ReadError, ResultsByFiles, Store, StorePath};

/// The tolerance for a record timestamp that precedes the start of its transaction. A producer sets
/// the timestamp before it registers the partition with the coordinator, and its clock may differ
/// from the broker's.
const CLOCK_SLACK_MS: i64 = 5000;

/// One transaction as the coordinator knows it.
#[derive(Clone, Debug)]
pub(crate) struct TransactionDecision {
    partitions: Vec<(String, i32)>,
    /// The producer's epoch in the latest record.
    pub epoch: i16,
    pub started_ms: i64,
    /// When the coordinator decided to commit or abort, or `i64::MAX` while the transaction is
    /// ongoing.
    pub decided_ms: i64,
    /// True for a commit, false for an abort, and `None` while the transaction is ongoing.
    pub commit: Option<bool>,
    /// True if the coordinator has written all markers and will not write them again.
    pub is_complete: bool,
}

impl TransactionDecision {
    fn ongoing(started_ms: i64) -> Self {
        Self {
            partitions: Vec::new(),
            epoch: 0,
            started_ms,
            decided_ms: i64::MAX,
            commit: None,
            is_complete: false,
        }
    }

    /// Applies the next record of this transaction. A record that lists no partitions leaves the
    /// known ones in place.
    fn update(&mut self, record: TransactionRecord) {
        self.epoch = record.epoch;
        if !record.partitions.is_empty() {
            self.partitions = record.partitions;
        }
        if let TransactionStatus::Prepared { commit } | TransactionStatus::Complete { commit } =
            record.status
        {
            self.commit = Some(commit);
            self.decided_ms = self.decided_ms.min(record.updated_ms);
        }
        self.is_complete = matches!(
            record.status,
            TransactionStatus::Complete { .. } | TransactionStatus::Idle
        );
    }

    /// Returns true if the transaction includes the partition.
    pub fn includes_partition(&self, name: &PartitionDirName) -> bool {
        self.partitions
            .iter()
            .any(|(topic, partition)| (topic, *partition) == (&name.topic, name.partition))
    }

    /// Counts the partitions from which applications receive its records.
    pub fn count_user_partitions(&self) -> usize {
        let partitions = self.partitions.iter();
        partitions
            .filter(|(topic, _)| !topics::is_internal(topic))
            .count()
    }

    /// Returns true for the record with which the coordinator gives a producer its first epoch.
    pub fn is_registration(&self) -> bool {
        self.epoch == 0 && self.is_complete && self.commit.is_none()
    }

    /// Returns true if a record with this timestamp can belong to the transaction.
    fn was_ongoing_at(&self, time_ms: i64) -> bool {
        (self.started_ms.saturating_sub(CLOCK_SLACK_MS)..self.decided_ms).contains(&time_ms)
    }
}

/// The transaction coordinator's log. It is read on first use, because most directories have no
/// transaction in doubt.
pub(crate) struct TransactionCoordinatorLog<'s> {
    store: &'s Store,
    contents: OnceCell<Result<Rc<Contents>, ReadError>>,
}

#[derive(Default)]
struct Contents {
    /// Each producer's transactions in order.
    transactions: BTreeMap<i64, Vec<TransactionDecision>>,
    /// The current producer of each transactional id.
    producers: BTreeMap<String, i64>,
}

impl<'s> TransactionCoordinatorLog<'s> {
    /// Creates a reader for the `__transaction_state` partitions in `store`.
    pub fn new(store: &'s Store) -> Self {
        Self {
            store,
            contents: OnceCell::new(),
        }
    }

    fn contents(&self) -> Result<&Contents, ReadError> {
        let contents = self.contents.get_or_init(|| {
            let (store, topic) = (self.store, layout::TRANSACTIONS_TOPIC);
            let segments = store.files().filter(|(path, _)| {
                path.as_str().starts_with(topic) && path.name().ends_with(layout::LOG)
            });
            let segments = segments.map(|(_, file)| file);
            let memo = store.memo.get::<ResultsByFiles<(), Contents>>();
            memo.get_or_compute(&StorePath::new(topic), (), segments, || {
                read_contents(store)
            })
        });
        contents.as_deref().map_err(Clone::clone)
    }

    /// Returns the current producer of each transactional id.
    pub fn producers(&self) -> Result<&BTreeMap<String, i64>, ReadError> {
        Ok(&self.contents()?.producers)
    }

    /// Returns each producer's transactions in order.
    pub fn transactions(&self) -> Result<&BTreeMap<i64, Vec<TransactionDecision>>, ReadError> {
        Ok(&self.contents()?.transactions)
    }

    /// Returns a producer's transactions in order, or `None` if this node does not know the
    /// producer.
    pub fn transactions_of(
        &self,
        producer: i64,
    ) -> Result<Option<&[TransactionDecision]>, ReadError> {
        let transactions = self.transactions()?.get(&producer);
        Ok(transactions.map(Vec::as_slice))
    }

    /// Returns the coordinator's record of the transaction that contains a batch with the timestamp
    /// `time_ms`.
    ///
    /// The transaction is looked up both by `time_ms` and by `previous_marker_ms`, the time of the
    /// producer's last marker before the batch. Returns `None` if neither lookup finds it, or if
    /// they disagree on the outcome.
    pub fn find(
        &self,
        producer: i64,
        partition: &PartitionDirName,
        time_ms: i64,
        previous_marker_ms: Option<i64>,
    ) -> Result<Option<&TransactionDecision>, ReadError> {
        let transactions = self.transactions_of(producer)?.unwrap_or_default();
        let in_partition = transactions
            .iter()
            .filter(|decision| decision.includes_partition(partition));
        let by_time = transaction_ongoing_at(in_partition.clone(), time_ms);
        let by_marker = previous_marker_ms
            .and_then(|marker_ms| transaction_after_marker(in_partition, marker_ms));
        Ok(match (by_time, by_marker) {
            (Some(by_time), Some(by_marker)) if by_time.commit != by_marker.commit => None,
            _ => by_time.or(by_marker),
        })
    }

    /// Returns true if the coordinator will write a marker for a transaction that is `open` in
    /// `partition`, or `None` if this node does not know its producer. The partition refuses a
    /// marker whose epoch is too old, as it is if the coordinator has lost its newest records.
    ///
    /// The producer's ongoing transaction is taken for it, unless an earlier one has lost its
    /// marker. The previous marker, which has the broker's time, shows that. A record's own
    /// timestamp can be that of an application's input, so it counts only if the partition
    /// `is_truncated` and has no such marker.
    pub fn will_end(
        &self,
        loaded: &LoadedBroker,
        open: &OpenTransaction,
        partition: &PartitionDirName,
        is_truncated: bool,
    ) -> Result<Option<bool>, ReadError> {
        let transactions = self.transactions_of(open.producer)?.unwrap_or_default();
        let in_partition = (transactions.iter()).filter(|it| it.includes_partition(partition));
        let by_marker = (open.previous_marker_ms)
            .and_then(|marker_ms| transaction_after_marker(in_partition.clone(), marker_ms));
        let by_time = || transaction_ongoing_at(in_partition, open.last_timestamp);
        let own = by_marker.or_else(|| by_time().filter(|_| is_truncated));
        Ok(transactions.last().map(|latest| {
            // The coordinator aborts an ongoing transaction on its timeout, with the next epoch.
            let gains_epoch = latest.commit.is_none() && !loaded.needs_newer_marker_epoch;
            !latest.is_complete
                && latest.includes_partition(partition)
                && latest.epoch.saturating_add(gains_epoch.into()) >= open.epoch
                && own.is_none_or(|own| !own.is_complete)
        }))
    }
}

/// Returns the first transaction that was not decided before `time_ms`, if it was ongoing then.
/// Producers may set any timestamp, so one outside that transaction proves nothing.
fn transaction_ongoing_at<'t>(
    mut transactions: impl Iterator<Item = &'t TransactionDecision>,
    time_ms: i64,
) -> Option<&'t TransactionDecision> {
    transactions
        .find(|decision| decision.decided_ms >= time_ms)
        .filter(|decision| decision.was_ongoing_at(time_ms))
}

/// Returns the first transaction that was still undecided at `marker_ms`. Returns `None` if the
/// coordinator's log does not go back that far, because it may then lack the transaction.
fn transaction_after_marker<'t>(
    mut transactions: impl Iterator<Item = &'t TransactionDecision> + Clone,
    marker_ms: i64,
) -> Option<&'t TransactionDecision> {
    let reaches_marker = transactions
        .clone()
        .any(|decision| decision.decided_ms <= marker_ms);
    if !reaches_marker {
        return None;
    }
    transactions.find(|decision| decision.decided_ms > marker_ms)
}

/// Reads the intact batches of `__transaction_state`.
fn read_contents(store: &Store) -> Result<Contents, ReadError> {
    let mut contents = Contents::default();
    for_each_intact_record(store, layout::TRANSACTIONS_TOPIC, &mut |_, record| {
        let id = record.key.as_deref().and_then(decode_transactional_id);
        let state = record.value.as_deref().and_then(decode_transaction_record);
        match (id, &state) {
            (Some(id), Some(state)) => _ = contents.producers.insert(id, state.producer),
            (Some(id), None) => _ = contents.producers.remove(&id),
            (None, _) => {}
        }
        if let Some(state) = state {
            let transactions = contents.transactions.entry(state.producer).or_default();
            apply_transaction_state_record(transactions, state);
        }
    })?;
    Ok(contents)
}

/// Updates a producer's last transaction from `record`, or appends the one that `record` begins.
fn apply_transaction_state_record(
    decisions: &mut Vec<TransactionDecision>,
    record: TransactionRecord,
) {
    // All records of one transaction have the same start time.
    let current =
        decisions.pop_if(|last| !last.is_complete && last.started_ms == record.started_ms);
    // A producer has one transaction at a time, so the previous one has ended by now, even if the
    // records that completed it are lost.
    if let Some(previous) = decisions.last_mut() {
        previous.is_complete = true;
        previous.decided_ms = previous.decided_ms.min(record.updated_ms);
    }
    let mut decision = current.unwrap_or_else(|| TransactionDecision::ongoing(record.started_ms));
    decision.update(record);
    decisions.push(decision);
}
