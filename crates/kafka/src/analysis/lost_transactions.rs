//! Says what lost offsets mean for a partition's transactions: how many of them held markers or
//! aborted records, and which committed transactions lose only some of their records.
//!
//! Of offsets that are destroyed or missing, only those count as a user's records that the files
//! leave no other use for:
//!
//! | source | shows |
//! |---|---|
//! | the transaction index | the offsets of each aborted transaction, and of its marker |
//! | the coordinator's log, if it is complete | how many transactions ended between two intact markers |
//! | the number of offsets, and of destroyed bytes | at most how many markers fit, because each follows a record |
//!
//! No source shows where a COMMIT marker was, so those are put at the end of the range.

use super::coordinator_log::{TransactionCoordinatorLog, TransactionDecision};
use super::offset_set::OffsetSet;
use super::transactions::{Marker, TransactionHistory, TransactionOutcome};
use crate::format::batch::MARKER_BYTES;
use crate::format::index::AbortedTxn;
use crate::format::layout::PartitionDirName;
use crate::ids;
use std::collections::{BTreeMap, BTreeSet};
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::{ReadError, StorePath};
use storescope_model::result::losses::LossKind;
use storescope_model::{Fact, Finding, Location, Severity, facts};

/// The size of a batch with one empty record.
const MIN_BATCH_BYTES: u64 = 68;

/// How far this node's copy of the coordinator's log can be trusted to list every transaction.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CoordinatorCoverage {
    /// It is damaged, or has lost its end.
    Incomplete,
    /// It is intact, but another node may have more.
    Intact,
    Complete,
}

/// What all files show about the transactions of one partition.
pub(super) struct PartitionTransactions<'a> {
    history: &'a TransactionHistory,
    /// The entries of the transaction indexes.
    aborted: Vec<AbortedTxn>,
    producers: BTreeMap<i64, Producer<'a>>,
    coverage: CoordinatorCoverage,
}

/// A producer that has had a transaction in the partition.
struct Producer<'a> {
    /// All its transactions that the coordinator has.
    all: &'a [TransactionDecision],
    /// Those that include the partition, and are decided.
    decided: Vec<&'a TransactionDecision>,
}

/// A producer's transactions around a range of offsets.
struct Window<'w> {
    producer: i64,
    /// Its nearest intact markers.
    before: Option<Marker>,
    after: Option<Marker>,
    /// The transactions that ended after the first marker, up to the second.
    decided: &'w [&'w TransactionDecision],
    /// True if `decided` lacks none.
    is_complete: bool,
}

impl<'a> PartitionTransactions<'a> {
    /// `known` are the transactional producers in the broker's state of the partition.
    pub fn new(
        name: &PartitionDirName,
        history: &'a TransactionHistory,
        aborted: Vec<AbortedTxn>,
        known: impl Iterator<Item = i64>,
        coordinator: &'a TransactionCoordinatorLog<'_>,
        coverage: CoordinatorCoverage,
    ) -> Result<Self, ReadError> {
        let mut seen = BTreeSet::from_iter(known.chain(history.producers()));
        seen.extend(aborted.iter().map(|txn| txn.producer_id));
        let mut producers = BTreeMap::new();
        for (id, all) in coordinator.transactions()? {
            let own = all.iter().filter(|txn| txn.includes_partition(name));
            if seen.remove(id) || own.clone().next().is_some() {
                let decided = own.filter(|txn| txn.commit.is_some()).collect();
                producers.insert(*id, Producer { all, decided });
            }
        }
        let unknown = || Producer {
            all: &[],
            decided: Vec::new(),
        };
        producers.extend(seen.into_iter().map(|id| (id, unknown())));
        Ok(Self {
            history,
            aborted,
            producers,
            coverage,
        })
    }

    fn window(&self, id: i64, first: i64, last: i64) -> Option<Window<'_>> {
        let Producer { all, decided } = self.producers.get(&id)?;
        let (before, after) = self.history.markers_around(id, first, last);
        let count_up_to =
            |marker: Marker| decided.partition_point(|txn| txn.decided_ms <= marker.time_ms);
        let ended = before.map_or(0, count_up_to)..after.map_or(decided.len(), count_up_to);
        // Compaction keeps only the newest of a producer's older records.
        let reaches_back = all.first().is_some_and(|oldest| {
            oldest.is_registration() || before.is_some_and(|it| oldest.decided_ms <= it.time_ms)
        });
        let is_newer =
            |(newest, marker): (&TransactionDecision, Marker)| newest.decided_ms > marker.time_ms;
        let reaches_on = match self.coverage {
            CoordinatorCoverage::Incomplete => false,
            CoordinatorCoverage::Intact => all.last().zip(after).is_some_and(is_newer),
            CoordinatorCoverage::Complete => true,
        };
        Some(Window {
            producer: id,
            before,
            after,
            decided: decided.get(ended).unwrap_or_default(),
            is_complete: reaches_back && reaches_on,
        })
    }

    fn windows(&self, first: i64, last: i64) -> impl Iterator<Item = Window<'_>> {
        (self.producers.keys()).filter_map(move |id| self.window(*id, first, last))
    }

    /// Returns true if the transaction index lists `producer`'s record at `offset` as aborted.
    pub fn is_aborted(&self, producer: i64, offset: i64) -> bool {
        (self.aborted.iter()).any(|txn| {
            txn.producer_id == producer && (txn.first_offset..txn.last_offset).contains(&offset)
        })
    }

    /// Divides the offsets `first..=last`, of which nothing is left, by what they held. `bytes` is
    /// the size of their batches, if that is known. The parts are in ascending order.
    pub fn divide(&self, first: i64, last: i64, bytes: Option<u64>) -> Vec<(i64, i64, LossKind)> {
        let offsets = OffsetSet::count(&[(first, last)]);
        if self.producers.is_empty() {
            return vec![(first, last, LossKind::User)];
        }
        if bytes == Some(offsets.saturating_mul(MARKER_BYTES)) {
            return vec![(first, last, LossKind::Internal)];
        }
        let (mut aborted, mut markers) = (OffsetSet::default(), OffsetSet::default());
        for txn in &self.aborted {
            aborted.add(txn.first_offset.max(first), txn.last_offset.min(last));
            markers.add(txn.last_offset.max(first), txn.last_offset.min(last));
        }
        let counted = self.count_ended(first, last);
        let most_markers = self.most_markers(first, last, bytes);
        let commits = match counted {
            Some([commits, _]) => commits.min(most_markers),
            None => most_markers.saturating_sub(markers.len()),
        };
        let others = aborted.missing_ranges(first, last);
        let mut users = OffsetSet::count(&others).saturating_sub(commits);
        // An aborted transaction that the index has lost can have had any number of records.
        if counted.is_some_and(|[_, aborts]| aborts > markers.len()) {
            users = users.min(commits);
        }
        // The offsets between the records of a transaction can be another producer's.
        let is_shared = self.producers.len() > 1 || self.history.has_other_records;
        let is_one_marker = offsets == 1 && bytes.is_none() && self.history.ends_span(first);
        let is_explained = is_one_marker
            || markers.len() == offsets
            || !is_shared
            || counted.is_some_and(|[commits, aborts]| commits.saturating_add(aborts) >= offsets);
        if users == 0 && !is_explained {
            let user = markers.first_missing_from(first);
            let parts = [
                (first, user.saturating_sub(1), LossKind::Internal),
                (user, user, LossKind::User),
                (user.saturating_add(1), last, LossKind::Internal),
            ];
            return Vec::from_iter(parts.into_iter().filter(|(from, to, _)| from <= to));
        }
        let mut parts = Vec::from_iter(
            markers
                .ranges()
                .map(|(from, to)| (from, to, LossKind::Internal)),
        );
        let records = aborted
            .ranges()
            .flat_map(|(from, to)| markers.missing_ranges(from, to));
        parts.extend(records.map(|(from, to)| (from, to, LossKind::Aborted)));
        for (from, to) in others {
            let own = users.min(OffsetSet::count(&[(from, to)]));
            users = users.saturating_sub(own);
            let end = from.saturating_add_unsigned(own);
            parts.push((from, end.saturating_sub(1), LossKind::User));
            parts.push((end, to, LossKind::Internal));
        }
        parts.retain(|(from, to, _)| from <= to);
        parts.sort_unstable_by_key(|(from, ..)| *from);
        parts
    }

    /// Counts the COMMIT and the ABORT markers in `first..=last`, if the coordinator shows them.
    fn count_ended(&self, first: i64, last: i64) -> Option<[u64; 2]> {
        let mut counts = [0u64; 2];
        for window in self.windows(first, last) {
            let ended = match window.after {
                _ if !window.is_complete => return None,
                Some(_) => window
                    .decided
                    .split_last()
                    .map_or(&[][..], |(_, earlier)| earlier),
                None => window.decided,
            };
            let [commits, aborts] = &mut counts;
            for txn in ended {
                let count = if txn.commit == Some(true) {
                    &mut *commits
                } else {
                    &mut *aborts
                };
                *count = count.saturating_add(1);
            }
        }
        Some(counts)
    }

    /// Returns how many markers fit into `first..=last`. Each follows a record in that range,
    /// unless its transaction was open before.
    fn most_markers(&self, first: i64, last: i64, bytes: Option<u64>) -> u64 {
        let was_open = |window: &Window<'_>| {
            let since = window.before.map_or(i64::MIN, |marker| marker.offset);
            self.history
                .spans_between(window.producer, since, first)
                .next()
                .is_some()
        };
        let open = u64_of(self.windows(first, last).filter(was_open).count());
        let offsets = OffsetSet::count(&[(first, last)]);
        let by_offsets = (offsets.saturating_add(open) / 2).min(offsets);
        bytes.map_or(by_offsets, |bytes| {
            let with_open = bytes.saturating_add(open.saturating_mul(MIN_BATCH_BYTES));
            let by_size = with_open / (MARKER_BYTES + MIN_BATCH_BYTES);
            // Bytes that are not only markers held a record.
            by_offsets.min(by_size).min(offsets.saturating_sub(1))
        })
    }
}

/// The committed transactions that lose records, in all partitions.
#[derive(Default)]
pub(crate) struct LostCommits(BTreeMap<(i64, CommitId), LostCommit>);

/// Tells the transactions of one producer apart.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum CommitId {
    DecidedAt(i64),
    /// The coordinator is on another node, so only a partition's own markers show the transaction.
    After(StorePath, Option<i64>),
}

#[derive(Default)]
struct LostCommit {
    /// The number of users' partitions that it wrote to, if the coordinator shows it.
    partitions: Option<usize>,
    losing: BTreeSet<StorePath>,
    /// True if consumers receive some of its records in a partition that loses others.
    keeps_records: bool,
}

impl LostCommits {
    /// Adds the committed transactions that lose the records `first..=last` in `dir`. They are
    /// those of `producer`, if the batch still names it.
    pub(super) fn add(
        &mut self,
        dir: &StorePath,
        transactions: &PartitionTransactions<'_>,
        producer: Option<i64>,
        (first, last): (i64, i64),
        delivered: &OffsetSet,
    ) {
        let windows = match producer {
            Some(id) => Vec::from_iter(transactions.window(id, first, last)),
            None => Vec::from_iter(transactions.windows(first, last)),
        };
        for window in windows {
            let since = window.before.map(|marker| marker.offset);
            let until = window.after.map_or(i64::MAX, |marker| marker.offset);
            let history = transactions.history;
            let spans = history.spans_between(window.producer, since.unwrap_or(i64::MIN), until);
            let mut committed = spans.filter(|span| span.outcome == TransactionOutcome::Committed);
            let has_commit = committed.clone().next().is_some();
            let keeps_records = committed
                .any(|span| delivered.contains(span.first) || delivered.contains(span.last));
            let mut add = |id, partitions, keeps_records| {
                let commit = self.0.entry((window.producer, id)).or_default();
                commit.partitions = partitions;
                commit.losing.insert(dir.clone());
                commit.keeps_records |= keeps_records;
            };
            if window.decided.is_empty() && has_commit {
                add(CommitId::After(dir.clone(), since), None, keeps_records);
            }
            let last_index = window.decided.len().saturating_sub(1);
            for (index, txn) in window.decided.iter().enumerate() {
                if txn.commit == Some(true) {
                    let is_at_edge = index == 0 || index == last_index;
                    let partitions = Some(txn.count_user_partitions());
                    add(
                        CommitId::DecidedAt(txn.decided_ms),
                        partitions,
                        keeps_records && is_at_edge,
                    );
                }
            }
        }
    }

    /// Reports the transactions of which consumers can still receive a part.
    pub fn finding(&self) -> Option<Finding> {
        let partial = self.0.values().filter(|commit| {
            commit.keeps_records
                || commit
                    .partitions
                    .is_none_or(|all| all > commit.losing.len())
        });
        let dir = partial.clone().flat_map(|commit| &commit.losing).min()?;
        let topic = dir.as_str().rsplit_once('-').map_or("", |(topic, _)| topic);
        let mut facts = facts! { path = dir, topic = Fact::topic(topic) };
        if partial.clone().all(|commit| commit.partitions.is_some()) {
            facts.extend(facts! { transactions = partial.count() });
        }
        let place = Some(Location::whole(dir, 0));
        Some(Finding::new(
            ids::K_COMMITS_PARTIAL,
            Severity::Warning,
            place,
            facts,
        ))
    }
}
