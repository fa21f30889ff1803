//! Checks that the running nodes have equal logs, including internal, compacted and tiered ones.

use super::{loss::METADATA_LOG, survivors::Survivors};
use crate::{
    Result,
    live::{
        events::Traffic,
        files,
        records::{self, COMPACTED_PARTITION, Role, TIERED_PARTITION},
        replicas::{self, Logs},
    },
    oracle::Broker,
};
use std::{
    collections::{BTreeSet, HashSet},
    fs,
    path::{Path, PathBuf},
    time::Duration,
};

const QUEUE_ENTRY_BYTES: usize = 20;
/// A slave that starts first needs 20 s to learn of its master, connect and report its offset.
const CATCH_UP_TIME: Duration = Duration::from_secs(30);

pub fn differences(
    broker: Broker,
    stores: &[PathBuf],
    traffic: &Traffic,
    survivors: &Survivors,
) -> Result<Vec<String>> {
    if broker == Broker::RocketMq {
        return replicas::after_catching_up(CATCH_UP_TIME, || {
            let mut found = replicas::current_differences(broker, stores)?;
            for (node, store) in stores.iter().enumerate() {
                found.extend(undispatched(node, store)?);
            }
            Ok(found)
        });
    }
    let places = survivors
        .ids
        .iter()
        .filter_map(|id| traffic.messages[id].acknowledged_at.as_ref());
    let compacted = places.filter(|(partition, _)| partition == COMPACTED_PARTITION);
    let unique_keys = compacted.map(|(_, offset)| *offset).collect();
    replicas::after_catching_up(CATCH_UP_TIME, || {
        partition_differences(stores, &unique_keys)
    })
}

/// Each replica compacts and deletes local segments at its own time. The compacted partition is
/// therefore compared at the offsets of `unique_keys`, and the tiered one where all have it.
fn partition_differences(stores: &[PathBuf], unique_keys: &BTreeSet<i64>) -> Result<Vec<String>> {
    let (mut nodes, mut local_start) = (Vec::new(), 0);
    for store in stores {
        let mut logs = Logs::new();
        for (partition, file) in records::segments(store)? {
            if partition == TIERED_PARTITION && !logs.contains_key(&partition) {
                local_start = i64::try_from(records::first_offset(&file)?)?.max(local_start);
            }
            let bytes = fs::read(file)?;
            let log = logs.entry(partition.clone()).or_default();
            for batch in records::intact_in_segment(&partition, &bytes) {
                if partition == COMPACTED_PARTITION {
                    log.extend(unique_keys.range(batch.offsets).map(|&offset| (offset, 0)));
                } else {
                    log.insert((batch.offsets.start, crc32fast::hash(&bytes[batch.bytes])));
                }
            }
        }
        // An idle controller appends to this log twice a second, so its copies are rarely equal.
        logs.remove(METADATA_LOG);
        nodes.push(logs);
    }
    for log in nodes
        .iter_mut()
        .filter_map(|logs| logs.get_mut(TIERED_PARTITION))
    {
        log.retain(|(offset, _)| *offset >= local_start);
    }
    Ok(replicas::compare(&nodes))
}

/// Reports the user messages in a RocketMQ node's log to which no consume queue entry points.
fn undispatched(node: usize, store: &Path) -> Result<Vec<String>> {
    let mut dispatched = HashSet::new();
    for file in files::below(&store.join("store/consumequeue"))? {
        let entries = fs::read(file)?;
        let offsets = entries
            .chunks(QUEUE_ENTRY_BYTES)
            .filter_map(<[u8]>::first_chunk);
        dispatched.extend(offsets.map(|offset| u64::from_be_bytes(*offset)));
    }
    let mut missing = Vec::new();
    for log in records::read_store(Broker::RocketMq, store)? {
        let first = records::first_offset(&log.path)?;
        let messages = log
            .records
            .iter()
            .filter(|record| record.role == Role::Deliverable);
        let offsets = messages.map(|record| first + record.bytes.start as u64);
        missing.extend(offsets.filter(|offset| !dispatched.contains(offset)));
    }
    let count = missing.len();
    let line = |first| format!("messages in no queue of node {node}: {count}, from offset {first}");
    Ok(missing.first().map(line).into_iter().collect())
}
