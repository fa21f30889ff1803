//! Compares the earlier truncations that `check` reports with those that took place.

use crate::{
    Result,
    live::{
        files,
        records::{self, LogFile, Record},
    },
    oracle::Broker,
};
use serde_json::Value;
use std::{collections::BTreeMap, path::Path};

const COMMIT_LOG: &str = "commitlog";
const FINDINGS: [&str; 3] = [
    "truncated-earlier",
    "truncated-overwritten",
    "k-truncated-earlier",
];

/// Maps the commit log, or a partition, to an offset in it.
pub type Offsets = BTreeMap<String, i64>;

/// Returns the name of the log of a record, and the offsets at which the record starts and ends.
fn position(broker: Broker, record: &Record) -> (&str, i64, i64) {
    match broker {
        Broker::RocketMq => (
            COMMIT_LOG,
            record.bytes.start as i64,
            record.bytes.end as i64,
        ),
        Broker::Kafka => (&record.queue, record.offsets.start, record.offsets.end),
    }
}

/// Returns the logs in which the restarted broker wrote its first record before the recorded end,
/// with the offset of that record. `before` and `after` are the stores around the restart.
pub fn actual(
    broker: Broker,
    recorded: &[LogFile],
    before: &Path,
    after: &Path,
) -> Result<Offsets> {
    let mut ends = BTreeMap::new();
    for record in recorded.iter().flat_map(|log| &log.records) {
        let (name, _, end) = position(broker, record);
        ends.insert(name, end);
    }
    let mut truncated = Offsets::new();
    for log in records::read_store(broker, after)? {
        let old = files::read_written(&before.join(&log.path)).unwrap_or_default();
        let is_new =
            |record: &&Record| old.get(record.bytes.clone()) != log.bytes.get(record.bytes.clone());
        if let Some(record) = log.records.iter().find(is_new) {
            let (name, start, _) = position(broker, record);
            if ends.get(name).is_some_and(|&end| start < end) {
                truncated.entry(name.into()).or_insert(start);
            }
        }
    }
    Ok(truncated)
}

/// Returns the truncations in the output of `check --json`.
pub fn reported(check: &str) -> Result<Offsets> {
    let check: Value = serde_json::from_str(check)?;
    let findings = check["findings"].as_array().into_iter().flatten();
    let truncation = |finding: &Value| {
        let facts = &finding["facts"];
        let name = facts["path"].as_str().unwrap_or(COMMIT_LOG);
        Some((name.to_owned(), facts["offset"].as_i64()?))
    };
    Ok(findings
        .filter(|finding| FINDINGS.iter().any(|id| finding["id"] == *id))
        .filter_map(truncation)
        .collect())
}

/// A truncation can leave no trace, so only a report of one that did not take place is an error.
pub fn judge(actual: &Offsets, reported: &Offsets) -> std::result::Result<&'static str, String> {
    let is_true = |(name, offset)| actual.get(name) == Some(offset);
    match (actual.len(), reported.len()) {
        _ if !reported.iter().all(is_true) => Err(format!(
            "check reports the truncations {reported:?} instead of {actual:?}"
        )),
        (0, _) => Ok("none"),
        (all, found) if found == all => Ok("found"),
        _ => Ok("missed"),
    }
}
