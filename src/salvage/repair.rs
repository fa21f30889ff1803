//! Repairs a store by copying the entries that it lacks from other nodes, byte for byte.
//!
//! A range is copied only if both logs agree up to it, so a node with a different history is never
//! used as a source.

use super::identity::{first_conflict, group_of};
use super::merge::LockstepLogReader;
use crate::broker::RecoveryOptions;
use crate::broker::salvage::{LogCopy, LogGap};
use crate::brokers;
use crate::recovery::edit::{self, Edit};
use crate::recovery::result::plan::{FROM_REPLICA, Repair};
use crate::store::{ReadError, Store};

/// The maximum number of bytes that a repair copies from replicas. The repair plan contains all of
/// these bytes, so for larger gaps the operator should restore entire files.
const MAX_COPIED_BYTES: u64 = 8 << 20;

/// Returns the repair that fills the gaps of `store` from its replicas, or `None` if they have
/// nothing that fits.
pub(crate) fn plan_repair_from_replicas(
    store: &Store,
    options: &RecoveryOptions,
) -> Result<Option<Repair>, ReadError> {
    let Some(salvager) = brokers::model_for(store, options).salvager() else {
        return Ok(None);
    };
    let mut repair = Repair::new(FROM_REPLICA, Vec::new());
    let mut budget = MAX_COPIED_BYTES;
    let group = group_of(store)?;
    for replica in store.replicas.iter() {
        if first_conflict(&group, &group_of(replica)?).is_some() {
            continue;
        }
        let sources = salvager.log_copies(replica, options)?;
        for (name, copy) in salvager.log_copies(&edit::apply(store, &repair.edits)?, options)? {
            let Some(source) = sources.get(&name) else {
                continue;
            };
            if copy
                .id()
                .zip(source.id())
                .is_some_and(|(ours, theirs)| ours != theirs)
            {
                continue;
            }
            for gap in fillable_gaps(&*copy, &**source, &mut budget)? {
                let Some(edits) = copy.fill(&gap, replica)? else {
                    continue;
                };
                repair.restores = gap.entries.iter().fold(repair.restores, |sum, entry| {
                    sum.saturating_add(entry.messages)
                });
                for edit in edits {
                    if !matches!(edit, Edit::Delete { .. }) || !repair.edits.contains(&edit) {
                        repair.edits.push(edit);
                    }
                }
            }
        }
    }
    Ok((!repair.edits.is_empty()).then_some(repair))
}

/// Returns the ranges of entries that `target` lacks and `source` can supply. The search stops
/// where the two logs diverge, and the ranges total at most `budget` bytes.
fn fillable_gaps(
    target: &dyn LogCopy,
    source: &dyn LogCopy,
    budget: &mut u64,
) -> Result<Vec<LogGap>, ReadError> {
    let info = target.info();
    let first_comparable = info
        .start
        .max(info.compacted_to)
        .max(source.info().compacted_to);
    let mut merge = LockstepLogReader::new([target.items()?, source.items()?])?;
    let (mut gaps, mut gap, mut gap_bytes) = (Vec::new(), LogGap::default(), 0u64);
    let (mut has_common_entry, mut ends_in_damage) = (false, false);
    let mut keep = |gap: LogGap, bytes: u64, budget: &mut u64| {
        if let Some(left) = budget
            .checked_sub(bytes)
            .filter(|_| !gap.entries.is_empty())
        {
            *budget = left;
            gaps.push(gap);
        }
    };
    while let Some(offset) = merge.advance()? {
        let [own, other] = merge.copies.as_slice() else {
            break;
        };
        ends_in_damage = own.is_in_damage;
        let theirs = other
            .entry_at(offset)
            .filter(|_| offset >= first_comparable);
        if let Some(entry) = theirs.filter(|entry| !own.has_entry(entry)) {
            if own
                .overlapping_entry(entry)
                .is_some_and(|own| !own.is_filler)
            {
                // The logs have diverged, so discard the current gap: its entries may already
                // belong to the other node's different history.
                gap.entries.clear();
                break;
            }
            gap_bytes = gap_bytes.saturating_add(entry.place.length);
            if gap_bytes <= *budget {
                gap.entries.push(entry.clone());
            }
        } else if let Some(entry) = own.entry_at(offset) {
            has_common_entry |= theirs.is_some();
            let following = LogGap {
                previous: Some(entry.clone()),
                ..LogGap::default()
            };
            let closed = LogGap {
                next: Some(entry.clone()),
                ..std::mem::replace(&mut gap, following)
            };
            keep(closed, std::mem::take(&mut gap_bytes), budget);
        }
    }
    // Fill the gap at the end of the log only if it starts with damage, or if the node will not
    // fetch the missing entries by itself.
    if ends_in_damage || !info.is_follower && !info.is_metadata {
        keep(gap, gap_bytes, budget);
    }
    gaps.retain(|_| has_common_entry);
    Ok(gaps)
}
