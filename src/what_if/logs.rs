//! Compares the logs of two stores entry by entry: where they first differ, and what only one of
//! them has.
//!
//! An entry is a commit log message or a partition's batch, identified by its offset and its bytes.
//! Every readable entry is compared, whether or not recovery would keep it. Entries after damage
//! cannot be read, and are not compared.

use crate::broker::RecoveryOptions;
use crate::brokers;
pub use crate::contents::log_pair::{EntryTotals, LogComparison};
use crate::decode::num::u64_of;
use crate::store::{ReadError, Store};
use std::collections::{BTreeMap, BTreeSet};
use std::hash::BuildHasher;

/// The length and hash of an entry's bytes.
#[derive(Clone, Copy, PartialEq, Eq)]
struct EntryDigest {
    len: u64,
    hash: u64,
}

type LogDigest = BTreeMap<i64, EntryDigest>;

/// Compares two stores, and returns one result for each log that either of them has.
pub fn compare(
    left: (&Store, &RecoveryOptions),
    right: (&Store, &RecoveryOptions),
) -> Result<Vec<LogComparison>, ReadError> {
    let (left, right) = (digest_logs(left)?, digest_logs(right)?);
    let names: BTreeSet<&String> = left.keys().chain(right.keys()).collect();
    let none = LogDigest::new();
    let of = |name: &String| {
        let (left, right) = (left.get(name), right.get(name));
        compare_log(name, left.unwrap_or(&none), right.unwrap_or(&none))
    };
    Ok(names.into_iter().map(of).collect())
}

fn digest_logs(
    (store, asked): (&Store, &RecoveryOptions),
) -> Result<BTreeMap<String, LogDigest>, ReadError> {
    let mut logs: BTreeMap<String, LogDigest> = BTreeMap::new();
    let hasher = foldhash::quality::FixedState::default();
    brokers::model_for(store, asked).for_each_log_entry(
        store,
        asked,
        &mut |log, offset, bytes| {
            let entry = EntryDigest {
                len: u64_of(bytes.len()),
                hash: hasher.hash_one(bytes),
            };
            match logs.get_mut(log) {
                Some(entries) => entries.insert(offset, entry),
                None => logs
                    .entry(log.to_owned())
                    .or_default()
                    .insert(offset, entry),
            };
        },
    )?;
    Ok(logs)
}

fn compare_log(name: &str, left: &LogDigest, right: &LogDigest) -> LogComparison {
    let mut pair = LogComparison {
        log: name.to_owned(),
        left: EntryTotals::default(),
        right: EntryTotals::default(),
        first_difference: None,
        only_left: EntryTotals::default(),
        only_right: EntryTotals::default(),
        other_bytes: EntryTotals::default(),
    };
    let offsets: BTreeSet<i64> = left.keys().chain(right.keys()).copied().collect();
    for offset in offsets {
        let ours = left.get(&offset).copied();
        let theirs = right.get(&offset).copied();
        if let Some(entry) = ours {
            pair.left.add(offset, entry.len);
        }
        if let Some(entry) = theirs {
            pair.right.add(offset, entry.len);
        }
        match (ours, theirs) {
            (Some(ours), Some(theirs)) if ours == theirs => continue,
            (Some(ours), Some(_)) => pair.other_bytes.add(offset, ours.len),
            (Some(ours), None) => pair.only_left.add(offset, ours.len),
            (None, Some(theirs)) => pair.only_right.add(offset, theirs.len),
            (None, None) => {}
        }
        pair.first_difference.get_or_insert(offset);
    }
    pair
}

#[doc(hidden)]
pub use crate::what_if::compat::logs::*;
