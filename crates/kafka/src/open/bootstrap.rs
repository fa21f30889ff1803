//! Validates `bootstrap.checkpoint`, which holds the initial records of a KRaft cluster.
//! `kafka-storage.sh` writes it once, but every startup reads it, so a damaged file stops even a
//! broker whose cluster has long had its own metadata.
//!
//! Source: `BootstrapDirectory#read`, `BatchFileReader`, `BootstrapMetadata#fromRecords` (3.9, 4.0,
//! 4.1, 4.4).

use super::cluster::startup_refusal_finding;
use crate::format::layout;
use crate::format::metadata_record::{self, MetadataRecord};
use crate::format::record::Record;
use crate::format::schema;
use crate::ids;
use crate::release::Release;
use crate::startup::batches::BatchReader;
use crate::startup::{BrokerException, StartupResult};
use storescope_bytes::store::{ReadAt, ReadError, Store, StorePath};
use storescope_model::Finding;
use storescope_model::facts;

/// The reason why a broker rejects `bootstrap.checkpoint`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BootstrapError {
    /// The batches or records cannot be read to the end. The broker does not verify their
    /// checksums.
    Damaged,
    /// The file does not set the feature `metadata.version`.
    NoLevel,
    /// The release does not support this level of `metadata.version`.
    Level(i64),
}

/// The newest `metadata.version` level that each release knows. From 4.0.1, the broker accepts any
/// level in `bootstrap.checkpoint`.
const NEWEST_LEVELS: &[(&str, i64)] = &[
    ("4.0.1", i64::MAX),
    ("4.0", NEWEST_LEVEL_OF_4_0),
    ("3.9", 23),
    ("3.8", 21),
    ("3.7", 20),
    ("3.6", 14),
    ("3.5", 11),
    ("3.4", 8),
    ("3.3", 7),
];
const NEWEST_LEVEL_OF_4_0: i64 = 26;
/// The level of 3.3-IV3, the oldest that Kafka 4 knows.
pub(crate) const OLDEST_LEVEL_SINCE_4: i64 = 7;
/// The level of 3.3-IV0, the oldest with which a cluster can be bootstrapped.
const FIRST_LEVEL: i64 = 4;

/// Returns the reason why a broker rejects `bootstrap.checkpoint`, if any. `newest` is the highest
/// `metadata.version` level that the broker's release knows.
pub fn find_bootstrap_error(
    file: &dyn ReadAt,
    newest: i64,
) -> Result<Option<BootstrapError>, ReadError> {
    let path = StorePath::new(layout::BOOTSTRAP);
    let levels = match metadata_version_levels(&mut BatchReader::new(file, &path, 0, file.size())) {
        Ok(Some(levels)) => levels,
        Err(BrokerException::Read(error)) => return Err(error),
        Ok(None) | Err(_) => return Ok(Some(BootstrapError::Damaged)),
    };
    let Some(last) = levels.last() else {
        return Ok(Some(BootstrapError::NoLevel));
    };
    if newest == i64::MAX {
        return Ok(None);
    }
    let oldest = if newest >= NEWEST_LEVEL_OF_4_0 {
        OLDEST_LEVEL_SINCE_4
    } else {
        1
    };
    let unknown = levels
        .iter()
        .find(|level| !(oldest..=newest).contains(*level));
    let too_old = Some(last).filter(|last| **last < FIRST_LEVEL);
    Ok(unknown
        .or(too_old)
        .map(|level| BootstrapError::Level(*level)))
}

/// Returns every level of `metadata.version` in the file, or `None` if a record cannot be decoded
/// or is a control record that the broker rejects.
fn metadata_version_levels(batches: &mut BatchReader<'_>) -> StartupResult<Option<Vec<i64>>> {
    let mut levels = Vec::new();
    while let Some(batch) = batches.next()? {
        let decoded = batches.records(&batch)?;
        if decoded.fault.is_some() {
            return Ok(None);
        }
        if batch.is_control() {
            if !decoded.records.iter().all(is_allowed_control_record) {
                return Ok(None);
            }
            continue;
        }
        for record in &decoded.records {
            let decoded = record.value.as_deref().and_then(metadata_record::read);
            let Some(decoded) = decoded.filter(|decoded| decoded.members.is_some()) else {
                return Ok(None);
            };
            levels.extend(version_level(&decoded));
        }
    }
    Ok(Some(levels))
}

/// Returns the level of `metadata.version`, if `record` sets it.
pub(crate) fn version_level(record: &MetadataRecord) -> Option<i64> {
    let fields = record.members.as_ref()?;
    let is_version = record.name == "FeatureLevelRecord"
        && schema::text(fields, "name") == Some("metadata.version");
    schema::number(fields, "featureLevel").filter(|_| is_version)
}

/// Returns the records with which the controller began its log, or none if their file is absent or
/// damaged. Newer releases keep them in the snapshot at offset 0.
pub(crate) fn initial_records(store: &Store) -> Result<Vec<Vec<u8>>, ReadError> {
    let snapshot = StorePath::new(layout::METADATA_DIR).join(layout::FIRST_RAFT_SNAPSHOT);
    let paths = [StorePath::new(layout::BOOTSTRAP), snapshot];
    let Some((path, file)) = paths.iter().find_map(|path| Some((path, store.get(path)?))) else {
        return Ok(Vec::new());
    };
    match verified_values(&mut BatchReader::new(&**file, path, 0, file.size())) {
        Ok(values) => Ok(values),
        Err(BrokerException::Read(error)) => Err(error),
        Err(_) => Ok(Vec::new()),
    }
}

fn verified_values(batches: &mut BatchReader<'_>) -> StartupResult<Vec<Vec<u8>>> {
    let mut values = Vec::new();
    while let Some(batch) = batches.next()? {
        batches.ensure_valid(&batch)?;
        if !batch.is_control() {
            let records = batches.records(&batch)?.records.into_iter();
            values.extend(records.filter_map(|record| record.value));
        }
    }
    Ok(values)
}

fn is_allowed_control_record(record: &Record) -> bool {
    let key = record.key.as_deref().unwrap_or_default();
    let value = record.value.as_deref().unwrap_or_default();
    metadata_record::read_control(key, value).is_some_and(|control| {
        control.members.is_some() && ALLOWED_CONTROL_RECORDS.contains(&control.name)
    })
}

/// The only control records that the broker accepts in this file.
const ALLOWED_CONTROL_RECORDS: [&str; 3] = [
    "LeaderChangeMessage",
    "SnapshotHeaderRecord",
    "SnapshotFooterRecord",
];

/// Returns a finding if `bootstrap.checkpoint` stops the broker from starting.
pub fn finding(store: &Store, release: &Release) -> Option<Finding> {
    let path = StorePath::new(layout::BOOTSTRAP);
    let file = store.get(&path)?;
    let mut levels = NEWEST_LEVELS.iter();
    let (_, newest) = levels.find(|(since, _)| release.is_since(since))?;
    let version = &release.asked;
    let (id, facts) = match find_bootstrap_error(&**file, *newest).ok()?? {
        BootstrapError::Damaged => (ids::K_BOOTSTRAP_DAMAGED, facts! {}),
        BootstrapError::NoLevel => (ids::K_BOOTSTRAP_NO_LEVEL, facts! {}),
        BootstrapError::Level(level) => (
            ids::K_BOOTSTRAP_LEVEL,
            facts! { level = level, release = version.clone() },
        ),
    };
    Some(startup_refusal_finding(id, &path, facts))
}
