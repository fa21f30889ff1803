//! Finds the records that only an older copy of this node has, because a startup has truncated them
//! since.
//!
//! A copy is older if, in some partition, the node has newer records at the offsets that follow
//! their last common batch. No replica's log differs in that way while it has the same node ID.

use super::truncation::period_at;
use crate::format::layout::{self, META_PROPERTIES};
use crate::history::read_topic_id;
use crate::ids;
use crate::open::cluster::{read_node_id, read_property};
use crate::startup::batches::record_count;
use crate::survey::intact_batches::for_each_intact_batch;
use crate::survey::runs::IntactBatch;
use crate::topics::is_internal;
use std::collections::BTreeMap;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::{Fact, Finding, Location, Scope, Severity, facts};

/// The end of a partition's log that only the copy has.
pub(super) struct TruncatedTail {
    pub dir: StorePath,
    pub first_offset: i64,
    /// The number of intact records, including those of aborted transactions.
    records: u64,
    /// True if the node has assigned the first offset again.
    is_overwritten: bool,
}

/// What tells a batch from another one with the same base offset.
struct BatchIdentity {
    last: i64,
    /// `None` if compaction has rewritten the batch.
    crc: Option<u32>,
    time_ms: Option<i64>,
}

impl BatchIdentity {
    fn of(IntactBatch { batch, last, .. }: &IntactBatch) -> Self {
        Self {
            last: *last,
            crc: batch.header.crc().ok().filter(|_| !batch.is_compacted()),
            time_ms: batch.header.max_timestamp().ok(),
        }
    }

    fn is_same(&self, other: &Self) -> bool {
        self.last == other.last && (self.crc.zip(other.crc)).is_none_or(|(one, other)| one == other)
    }
}

/// Returns the tails of all user partitions, or none if `copy` is not an older copy of `store`.
pub(super) fn truncated_tails(
    store: &Store,
    copy: &Store,
) -> Result<Vec<TruncatedTail>, ReadError> {
    let node = |store| {
        let cluster = read_property(store, &StorePath::new(META_PROPERTIES), "cluster.id");
        read_node_id(store).map(|id| (id, cluster))
    };
    let mut tails = Vec::new();
    if node(store).is_none() || node(store) != node(copy) {
        return Ok(tails);
    }
    for dir in copy.dirs().filter(|dir| store.is_dir(dir)) {
        let name = layout::parse_dir_name(dir.as_str(), &[]);
        if name.is_some_and(|it| !is_internal(&it.topic) && it.topic != layout::METADATA_TOPIC)
            && read_topic_id(store, dir)? == read_topic_id(copy, dir)?
        {
            tails.extend(tail_of(store, copy, dir)?);
        }
    }
    if !tails.iter().any(|tail| tail.is_overwritten) {
        tails.clear();
    }
    Ok(tails)
}

fn tail_of(
    store: &Store,
    copy: &Store,
    dir: &StorePath,
) -> Result<Option<TruncatedTail>, ReadError> {
    let mut current = BTreeMap::new();
    for_each_intact_batch(store, dir, &mut |_, intact| {
        current.insert(intact.base, BatchIdentity::of(intact));
        Ok(())
    })?;
    // The offset after the last common batch, and the first time and the count after that.
    let (mut first_offset, mut time_ms, mut records) = (None, None, 0u64);
    for_each_intact_batch(copy, dir, &mut |_, intact| {
        let own = BatchIdentity::of(intact);
        if current.get(&intact.base).is_some_and(|it| it.is_same(&own)) {
            (first_offset, time_ms, records) = (intact.last.checked_add(1), None, 0);
        } else if !intact.batch.is_control() {
            first_offset.get_or_insert(intact.base);
            time_ms = time_ms.or(own.time_ms);
            records = records.saturating_add(record_count(&intact.batch).unwrap_or(1));
        }
        Ok(())
    })?;
    Ok(first_offset
        .filter(|_| records > 0)
        .and_then(|first_offset| {
            let is_overwritten = match current.range(first_offset..).next() {
                Some((base, next)) if *base == first_offset && next.time_ms > time_ms => true,
                None if current.last_key_value()?.1.last.checked_add(1) == Some(first_offset) => {
                    false
                }
                // Retention or compaction has deleted the records, or the copy is the newer one.
                _ => return None,
            };
            Some(TruncatedTail {
                dir: dir.clone(),
                first_offset,
                records,
                is_overwritten,
            })
        }))
}

/// Reports each tail that an older copy has, and the period of what the copy may lack.
pub(super) fn findings(store: &Store) -> Result<Vec<Finding>, ReadError> {
    let mut findings = Vec::new();
    for copy in store.older_copies.iter() {
        for tail in truncated_tails(store, copy)? {
            let mut facts = period_at(store, tail.dir.as_str(), tail.first_offset)?;
            facts.extend(facts! {
                path = &tail.dir,
                offset = tail.first_offset,
                intact = tail.records,
                copy = Fact::path(copy.name()),
            });
            let finding = |id| {
                let place = Some(Location::whole(&tail.dir, 0));
                Finding::new(id, Severity::Warning, place, facts.clone())
                    .about(Scope::partition(&tail.dir))
            };
            findings.push(finding(ids::K_TRUNCATED_IN_COPY).affecting(tail.records));
            findings.push(finding(ids::K_TRUNCATED_BEYOND_COPY));
        }
    }
    Ok(findings)
}
