//! Compares the logs of two stores entry by entry: where they first differ, and what only one of
//! them has.
//!
//! An entry is a commit log message or a partition's batch, identified by its offset and its bytes.
//! Every readable entry is compared, whether or not recovery would keep it. Entries after damage
//! cannot be read, and are not compared.

use crate::input;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::BuildHasher;
use storescope_bytes::decode::num::u64_of;
use storescope_bytes::store::{ReadError, Store};
use storescope_model::broker::RecoveryOptions;
pub use storescope_model::contents::log_pair::{EntryTotals, LogComparison};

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
    input::model_for(store, asked).for_each_log_entry(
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

/// Compares two copies of the log `name`, offset by offset. An entry whose bytes differ is counted
/// with its length on the left side.
fn compare_log(name: &str, left: &LogDigest, right: &LogDigest) -> LogComparison {
    let mut comparison = LogComparison {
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
        let left_entry = left.get(&offset).copied();
        let right_entry = right.get(&offset).copied();
        if let Some(entry) = left_entry {
            comparison.left.add(offset, entry.len);
        }
        if let Some(entry) = right_entry {
            comparison.right.add(offset, entry.len);
        }
        match (left_entry, right_entry) {
            (Some(entry), None) => comparison.only_left.add(offset, entry.len),
            (None, Some(entry)) => comparison.only_right.add(offset, entry.len),
            (Some(entry), Some(other)) if entry != other => {
                comparison.other_bytes.add(offset, entry.len)
            }
            // Both copies agree at this offset.
            _ => continue,
        }
        comparison.first_difference.get_or_insert(offset);
    }
    comparison
}
