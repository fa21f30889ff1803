//! Repairs a store by copying the entries that it lacks from other nodes, or from a second copy
//! on this node, byte for byte.
//!
//! A range is copied only if both logs agree up to it, so a node with a different history is never
//! used as a source.

use super::identity::{first_conflict, group_of};
use super::merge::{ReplicaLogCursor, advance_together};
use crate::broker::RecoveryOptions;
use crate::broker::salvage::{LogCopy, LogEntry, LogGap, LogReplica as _};
use crate::input;
use crate::model::edit::{self, Edit};
use crate::model::ids;
use crate::model::result::plan::{FROM_REPLICA, Repair};
use crate::store::{ReadError, Store};

/// The maximum number of bytes that a repair copies from replicas. The repair plan contains all of
/// these bytes, so for larger gaps the operator should restore entire files.
const MAX_COPIED_BYTES: u64 = 8 << 20;

/// Returns the repair that fills the gaps of `store` from its replicas, or `None` if they have
/// nothing that fits. All logs and replicas together supply at most [`MAX_COPIED_BYTES`].
pub(crate) fn plan_repair_from_replicas(
    store: &Store,
    options: &RecoveryOptions,
) -> Result<Option<Repair>, ReadError> {
    let Some(salvager) = input::model_for(store, options).salvager() else {
        return Ok(None);
    };
    let mut repair = Repair::new(ids::REPAIR_FROM_LOCAL_COPY, Vec::new());
    let mut budget = MAX_COPIED_BYTES;
    let group = group_of(store)?;
    let local_copies = salvager.local_copies(store);
    let local = local_copies
        .iter()
        .map(|copies| (copies, ids::REPAIR_FROM_LOCAL_COPY));
    let remote = store.replicas.iter().map(|replica| (replica, FROM_REPLICA));
    for (replica, repair_id) in local.chain(remote) {
        // A node of another broker group or cluster is not a replica.
        if first_conflict(&group, &group_of(replica)?).is_some() {
            continue;
        }
        let sources = salvager.log_copies(replica, options)?;
        // Each replica fills only the gaps that the earlier ones have left.
        let repaired_so_far = edit::apply(store, &repair.edits)?;
        for (name, target) in salvager.log_copies(&repaired_so_far, options)? {
            let Some(source) = sources.get(&name) else {
                continue;
            };
            // Logs with the same name and different ids belong to a topic that was created again.
            let log_ids = target.unique_log_id().zip(source.unique_log_id());
            if log_ids.is_some_and(|(ours, theirs)| ours != theirs) {
                continue;
            }
            for gap in fillable_gaps(&*target, &**source, budget)? {
                if let Some(edits) = target.edits_to_fill_gap(&gap, replica)? {
                    let bytes = gap.entries.iter().map(|entry| entry.place.length).sum();
                    budget = budget.saturating_sub(bytes);
                    add_filled_gap(&mut repair, &gap, edits);
                    repair_id.clone_into(&mut repair.id);
                }
            }
        }
    }
    Ok((!repair.edits.is_empty()).then_some(repair))
}

/// Adds the edits that fill `gap` to `repair`. A file is deleted only once.
fn add_filled_gap(repair: &mut Repair, gap: &LogGap, edits: Vec<Edit>) {
    for entry in &gap.entries {
        repair.restores = repair.restores.saturating_add(entry.messages);
    }
    for edit in edits {
        let is_repeated_deletion =
            matches!(edit, Edit::Delete { .. }) && repair.edits.contains(&edit);
        if !is_repeated_deletion {
            repair.edits.push(edit);
        }
    }
}

/// Returns the ranges of entries that `target` lacks and `source` can supply. The search stops
/// where the two logs diverge, and the ranges total at most `budget` bytes.
fn fillable_gaps(
    target: &dyn LogCopy,
    source: &dyn LogCopy,
    budget: u64,
) -> Result<Vec<LogGap>, ReadError> {
    let info = target.replication_info();
    // Retention or compaction may rightly have removed the entries before this offset.
    let first_comparable = info
        .start
        .max(info.compacted_to)
        .max(source.replication_info().compacted_to);
    let (target_items, source_items) = (target.read_entries()?, source.read_entries()?);
    let mut cursors = [
        ReplicaLogCursor::new(target_items)?,
        ReplicaLogCursor::new(source_items)?,
    ];
    let mut collector = GapCollector::new(budget);
    let mut ends_in_damage = false;
    while let Some(offset) = advance_together(&mut cursors)? {
        let [target_cursor, source_cursor] = &cursors;
        ends_in_damage = target_cursor.is_in_damage;
        let source_entry = source_cursor
            .entry_at(offset)
            .filter(|entry| entry.offset >= first_comparable);
        if let Some(missing) = source_entry.filter(|entry| !target_cursor.has_entry(entry)) {
            let overlapping = target_cursor.overlapping_entry(missing);
            if overlapping.is_some_and(|entry| !entry.is_filler) {
                // The logs have diverged, so discard the current gap: its entries may already
                // belong to the other node's different history.
                return Ok(collector.finish());
            }
            collector.add_missing_entry(missing);
        } else if let Some(entry) = target_cursor.entry_at(offset) {
            collector.add_present_entry(entry, source_entry);
        }
    }
    // A follower that merely lags fetches the end of the log by itself. One that has lost entries
    // may be elected before it can.
    let first_missing = collector.current.entries.first();
    let has_lost_end =
        ends_in_damage || first_missing.is_some_and(|it| it.offset < info.confirmed_to);
    let fetches_by_itself = info.is_follower || info.is_metadata;
    if has_lost_end || !fetches_by_itself {
        collector.end_gap(None);
    }
    Ok(collector.finish())
}

/// Groups consecutive missing entries into gaps, and keeps the gaps that fit into a budget.
struct GapCollector {
    budget: u64,
    gaps: Vec<LogGap>,
    current: LogGap,
    current_bytes: u64,
    has_common_entry: bool,
    /// True if the two copies of the latest common entry have different epochs.
    may_have_forked: bool,
}

impl GapCollector {
    fn new(budget: u64) -> Self {
        Self {
            budget,
            gaps: Vec::new(),
            current: LogGap::default(),
            current_bytes: 0,
            has_common_entry: false,
            may_have_forked: false,
        }
    }

    fn add_missing_entry(&mut self, entry: &LogEntry) {
        self.current_bytes = self.current_bytes.saturating_add(entry.place.length);
        if self.current_bytes <= self.budget {
            self.current.entries.push(entry.clone());
        }
    }

    /// Ends the current gap at an `entry` that the target has. `source_entry` is the source's copy.
    fn add_present_entry(&mut self, entry: &LogEntry, source_entry: Option<&LogEntry>) {
        if let Some(source_entry) = source_entry {
            self.has_common_entry = true;
            // A producer can send the same batch again to a new leader, so equal entries of
            // different epochs are a fork too. A later entry of one epoch shows that it was damage.
            self.may_have_forked = source_entry.epoch != entry.epoch;
        }
        self.end_gap(Some(entry));
    }

    /// Ends the current gap before the entry `next`, or at the end of the log. The gap is dropped
    /// if the logs may have forked, or if it exceeds the budget.
    fn end_gap(&mut self, next: Option<&LogEntry>) {
        let following = LogGap {
            previous: next.cloned(),
            ..LogGap::default()
        };
        let mut gap = std::mem::replace(&mut self.current, following);
        let bytes = std::mem::take(&mut self.current_bytes);
        if !self.may_have_forked
            && !gap.entries.is_empty()
            && let Some(budget_left) = self.budget.checked_sub(bytes)
        {
            self.budget = budget_left;
            gap.next = next.cloned();
            self.gaps.push(gap);
        }
    }

    /// Returns the ended gaps, or none if no common entry shows that the logs share a history.
    fn finish(self) -> Vec<LogGap> {
        if self.has_common_entry {
            self.gaps
        } else {
            Vec::new()
        }
    }
}
