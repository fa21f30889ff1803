//! Compares the logs of running replicas, because a client sees only the leader's.

use super::{files, records};
use crate::{Result, oracle::Broker};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
    thread,
    time::{Duration, Instant},
};

const CATCH_UP_TIME: Duration = Duration::from_secs(10);

/// Maps the name of each log to the position and checksum of each of its records.
pub type Logs = BTreeMap<String, BTreeSet<(i64, u32)>>;

/// Returns one line for each log that still differs after the replicas had time to catch up.
pub fn differences(broker: Broker, directories: &[PathBuf]) -> Result<Vec<String>> {
    if directories.len() < 2 {
        return Ok(Vec::new());
    }
    after_catching_up(CATCH_UP_TIME, || current_differences(broker, directories))
}

pub fn current_differences(broker: Broker, directories: &[PathBuf]) -> Result<Vec<String>> {
    let nodes = directories.iter().map(|folder| read(broker, folder));
    Ok(compare(&nodes.collect::<Result<Vec<_>>>()?))
}

/// Repeats a comparison until it finds no difference, or the replicas have had time to catch up.
pub fn after_catching_up(
    time: Duration,
    differences: impl Fn() -> Result<Vec<String>>,
) -> Result<Vec<String>> {
    let deadline = Instant::now() + time;
    loop {
        // A running broker can delete a file while it is read, so an error gets another try too.
        let found = differences();
        if found.as_ref().is_ok_and(Vec::is_empty) || Instant::now() > deadline {
            return found;
        }
        thread::sleep(Duration::from_millis(700));
    }
}

fn read(broker: Broker, folder: &Path) -> Result<Logs> {
    let mut logs = Logs::new();
    match broker {
        Broker::RocketMq => {
            let log = logs.entry("commitlog".into()).or_default();
            for file in records::commit_log_files(folder)? {
                let bytes = files::read_written(&file)?;
                let first = i64::try_from(records::first_offset(&file)?)?;
                for record in records::in_commit_log(&bytes) {
                    log.insert((
                        first + record.bytes.start as i64,
                        crc32fast::hash(&bytes[record.bytes]),
                    ));
                }
            }
        }
        Broker::Kafka => {
            for (partition, file) in records::segments(folder)? {
                // Each replica compacts at its own time.
                if !records::is_user_partition(&partition)
                    || partition == records::COMPACTED_PARTITION
                {
                    continue;
                }
                let bytes = files::read_written(&file)?;
                let batches = records::in_segment(&partition, &bytes).into_iter();
                logs.entry(partition).or_default().extend(
                    batches
                        .map(|batch| (batch.offsets.start, crc32fast::hash(&bytes[batch.bytes]))),
                );
            }
        }
    }
    Ok(logs)
}

pub fn compare(nodes: &[Logs]) -> Vec<String> {
    let empty = BTreeSet::new();
    let names: BTreeSet<&String> = nodes.iter().flat_map(Logs::keys).collect();
    let first_difference = |name: &String| {
        let first = nodes[0].get(name).unwrap_or(&empty);
        let others = nodes[1..]
            .iter()
            .map(|node| node.get(name).unwrap_or(&empty));
        let (offset, _) = others
            .flat_map(|log| log.symmetric_difference(first))
            .min()?;
        Some(format!("{name} differs from offset {offset}"))
    };
    names.into_iter().filter_map(first_difference).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(records: &[(i64, u32)]) -> Logs {
        Logs::from([("orders-0".into(), records.iter().copied().collect())])
    }

    #[test]
    fn a_replaced_or_missing_record_is_a_difference() {
        let leader = node(&[(0, 7), (5, 8)]);
        assert!(compare(&[leader.clone(), leader.clone()]).is_empty());
        for follower in [node(&[(0, 7), (5, 9)]), node(&[(0, 7)])] {
            let found = compare(&[leader.clone(), leader.clone(), follower]);
            assert_eq!(found, ["orders-0 differs from offset 5"]);
        }
        assert_eq!(compare(&[Logs::new(), leader]).len(), 1);
    }
}
