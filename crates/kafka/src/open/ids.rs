//! Validates the cluster, node and directory ids in `meta.properties`. A KRaft broker reads the
//! files of all its directories before it opens any log, and does not start if they are invalid.
//!
//! Source: `KafkaRaftServer#initializeLogDirs`, `MetaProperties$Builder`,
//! `MetaPropertiesEnsemble#verify` (3.9, 4.4).

use super::cluster::{self, startup_refusal_finding};
use crate::format::layout::{self, METADATA_DIR};
use crate::ids;
use crate::options::file::has_process_roles;
use crate::startup::batches::read_small_file;
use std::collections::BTreeSet;
use storescope_bytes::decode::java;
use storescope_bytes::decode::properties::properties;
use storescope_bytes::decode::text::is_utf16;
use storescope_model::Finding;
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;

use base64::Engine;
use base64::alphabet::URL_SAFE;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use storescope_bytes::store::{Store, StorePath};

/// The inputs for validating the `meta.properties` of one log directory.
#[derive(Clone, Copy)]
pub struct LogDirMeta<'d> {
    /// The contents of `meta.properties`, if the file exists.
    pub bytes: Option<&'d [u8]>,
    /// True if the directory contains `__cluster_metadata-0`.
    pub has_metadata_log: bool,
}

/// The reason why a broker rejects its `meta.properties` files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MetaPropertiesError {
    Missing,
    /// The file is invalid. The value is the offending key.
    Unreadable(&'static str),
    Node {
        stored: i32,
    },
    Cluster,
    DirectoryId,
    /// The KRaft metadata log is in a directory other than the first.
    MetadataLog,
}

struct MetaPropertiesIds {
    cluster: Option<String>,
    node: Option<i32>,
    directory: Option<u128>,
}

/// The `meta.properties` of one log directory.
enum MetaPropertiesFile {
    Absent,
    /// The file cannot be parsed because of the property `key`.
    Invalid {
        key: &'static str,
    },
    Valid(MetaPropertiesIds),
}

impl MetaPropertiesFile {
    fn parse(dir: &LogDirMeta<'_>) -> Self {
        match dir.bytes.map(parse_ids) {
            None => Self::Absent,
            Some(Err(key)) => Self::Invalid { key },
            Some(Ok(ids)) => Self::Valid(ids),
        }
    }

    fn ids(&self) -> Option<&MetaPropertiesIds> {
        match self {
            Self::Valid(ids) => Some(ids),
            Self::Absent | Self::Invalid { .. } => None,
        }
    }
}

/// Returns the reason why a broker with these directories does not start, if any. The metadata log
/// directory must be first in `dirs`.
pub fn find_meta_properties_error(
    dirs: &[LogDirMeta<'_>],
    configured_node_id: Option<i32>,
) -> Option<MetaPropertiesError> {
    use MetaPropertiesError::{MetadataLog, Missing, Unreadable};
    use MetaPropertiesFile::{Absent, Invalid, Valid};
    let files: Vec<MetaPropertiesFile> = dirs.iter().map(MetaPropertiesFile::parse).collect();
    let valid_ids: Vec<&MetaPropertiesIds> =
        files.iter().filter_map(MetaPropertiesFile::ids).collect();
    if let Some(conflict) = find_id_conflict(&valid_ids, configured_node_id) {
        return Some(conflict);
    }
    // An invalid file is fatal only in the first directory. Any other directory just goes offline.
    if let Some(Invalid { key }) = files.first() {
        return Some(Unreadable(key));
    }
    if valid_ids.is_empty() {
        return Some(Missing);
    }
    let mut later_dirs = dirs.iter().zip(&files).skip(1);
    if later_dirs.any(|(dir, file)| dir.has_metadata_log && file.ids().is_some()) {
        return Some(MetadataLog);
    }
    files.iter().find_map(|file| match file {
        Absent => Some(Missing),
        Valid(ids) if ids.node.is_none() => Some(Unreadable("node.id")),
        Valid(ids) if ids.cluster.is_none() => Some(Unreadable("cluster.id")),
        Valid(_) | Invalid { .. } => None,
    })
}

/// Returns the first cluster id or node id that differs from an earlier one or from the configured
/// one, or the first directory id that is reserved or repeated.
fn find_id_conflict(
    all_ids: &[&MetaPropertiesIds],
    configured_node_id: Option<i32>,
) -> Option<MetaPropertiesError> {
    let expected_cluster_id = all_ids.iter().find_map(|ids| ids.cluster.as_ref());
    let expected_node_id = configured_node_id.or_else(|| all_ids.iter().find_map(|ids| ids.node));
    let mut directory_ids = BTreeSet::new();
    for ids in all_ids {
        if let Some(stored) = &ids.cluster
            && Some(stored) != expected_cluster_id
        {
            return Some(MetaPropertiesError::Cluster);
        }
        if let Some(stored) = ids.node
            && Some(stored) != expected_node_id
        {
            return Some(MetaPropertiesError::Node { stored });
        }
        if let Some(id) = ids.directory
            && (id < RESERVED_DIRECTORY_IDS || !directory_ids.insert(id))
        {
            return Some(MetaPropertiesError::DirectoryId);
        }
    }
    None
}

/// Directory ids below this value are reserved for lost or unknown directories.
const RESERVED_DIRECTORY_IDS: u128 = 100;

/// Returns a finding if the directory's `meta.properties` stops the broker from starting. With
/// ZooKeeper, only the broker's id is compared.
pub fn finding(store: &Store, options: &RecoveryOptions) -> Option<Finding> {
    let path = StorePath::new(layout::META_PROPERTIES);
    let has_metadata_log = store.is_dir(&StorePath::new(METADATA_DIR));
    let setting = |key: &str| options.settings.get(key).map(|value| value.trim());
    let bytes = match store.get(&path) {
        // A failed read says nothing about the ids, and the store reports it separately.
        Some(file) => Some(read_small_file(&**file).ok()?),
        None => None,
    };
    let is_kraft = has_metadata_log
        || has_process_roles(&options.settings)
        || cluster::is_kraft_meta_properties(store, &path);

    let node_id = setting("node.id")
        .or_else(|| setting("broker.id"))
        .and_then(java::parse_int);
    if !is_kraft {
        // A negative id asks ZooKeeper for one (`KafkaServer#getOrGenerateBrokerId`).
        let (stored, node) = (cluster::read_node_id(store)?, i64::from(node_id?));
        let facts = facts! { stored = stored, node = node };
        return (node >= 0 && node != stored)
            .then(|| startup_refusal_finding(ids::K_IDS_NODE, &path, facts));
    }
    let dir = LogDirMeta {
        bytes: bytes.as_deref(),
        has_metadata_log,
    };
    let error = find_meta_properties_error(&[dir], node_id)?;
    single_directory_finding(store, &path, error, node_id)
}

/// Describes an error in the `meta.properties` at `path`, which was checked on its own.
fn single_directory_finding(
    store: &Store,
    path: &StorePath,
    error: MetaPropertiesError,
    configured_node_id: Option<i32>,
) -> Option<Finding> {
    let (id, facts) = match error {
        MetaPropertiesError::Missing if is_empty_directory(store) => {
            (ids::NOT_FORMATTED, facts! {})
        }
        MetaPropertiesError::Missing => (ids::K_IDS_MISSING, facts! {}),
        MetaPropertiesError::Unreadable(_) if is_in_utf16(store, path) => {
            (ids::K_IDS_ENCODING, facts! {})
        }
        MetaPropertiesError::Unreadable(key) => (ids::K_IDS_UNREADABLE, facts! { key = key }),
        // A single directory's node id can conflict only with a configured one.
        MetaPropertiesError::Node { stored } => (
            ids::K_IDS_NODE,
            facts! { stored = stored, node = configured_node_id? },
        ),
        MetaPropertiesError::DirectoryId => {
            (ids::K_IDS_UNREADABLE, facts! { key = "directory.id" })
        }
        // These errors need more than one directory.
        MetaPropertiesError::Cluster | MetaPropertiesError::MetadataLog => return None,
    };
    Some(startup_refusal_finding(id, path, facts))
}

/// Returns true if the directory has no file but the lock that a failed startup can leave, and the
/// marks that a repair puts into every directory.
pub(crate) fn is_empty_directory(store: &Store) -> bool {
    let is_left_over = |name: &str| name == layout::LOCK || name.starts_with(Store::MARK_PREFIX);
    store.is_listed().is_ok() && store.files().all(|(path, _)| is_left_over(path.name()))
}

/// Reports a log directory in the input whose ids conflict with those of `folder`. Such a conflict
/// stops the broker from starting, as does a missing `meta.properties`. Only an input with exactly
/// one metadata log is checked, because any other may come from ZooKeeper or from several nodes. A
/// differing cluster id is reported by [`cluster::other_cluster_finding`] instead.
pub fn conflicting_dir_ids_finding(input: &Store, folder: &StorePath) -> Option<Finding> {
    let marker_files = [layout::META_PROPERTIES, layout::RECOVERY_POINTS];
    let log_dirs: BTreeSet<StorePath> = input
        .files()
        .filter(|(path, _)| marker_files.contains(&path.name()))
        .map(|(path, _)| path.parent())
        .collect();
    let metadata_logs = log_dirs.iter().filter(|dir| has_metadata_log(input, dir));
    if metadata_logs.count() != 1 {
        return None;
    }
    let other_dirs = log_dirs.iter().filter(|dir| *dir != folder);
    let (dir, error) = first_conflicting_dir(input, std::iter::once(folder).chain(other_dirs))?;
    // The simulated startup already reports an error in `folder` itself.
    if dir == folder {
        return None;
    }
    let key = match error {
        MetaPropertiesError::Cluster | MetaPropertiesError::MetadataLog => return None,
        MetaPropertiesError::Missing | MetaPropertiesError::Node { .. } => "node.id",
        MetaPropertiesError::DirectoryId => "directory.id",
        MetaPropertiesError::Unreadable(key) => key,
    };
    let path = dir.join(layout::META_PROPERTIES);
    let facts = facts! { path = &path, folder = dir, key = key };
    Some(startup_refusal_finding(ids::K_IDS_BESIDE, &path, facts))
}

/// Adds up to [`MAX_DIRS`] directories one at a time, and returns the first that causes an error.
fn first_conflicting_dir<'d>(
    input: &Store,
    dirs: impl Iterator<Item = &'d StorePath>,
) -> Option<(&'d StorePath, MetaPropertiesError)> {
    let mut compared_dirs = Vec::new();
    for dir in dirs.take(MAX_DIRS) {
        compared_dirs.push(dir);
        if let Some(error) = find_error_in_directories(input, &compared_dirs) {
            return Some((dir, error));
        }
    }
    None
}

fn has_metadata_log(input: &Store, folder: &StorePath) -> bool {
    input.is_dir(&folder.join(METADATA_DIR))
}

/// Validates the `meta.properties` of `folders` as the log directories of one broker.
fn find_error_in_directories(input: &Store, folders: &[&StorePath]) -> Option<MetaPropertiesError> {
    let mut contents = Vec::new();
    for folder in folders {
        contents.push(match input.get(&folder.join(layout::META_PROPERTIES)) {
            // A failed read says nothing about the ids, so it must not count as a missing file.
            Some(file) => Some(read_small_file(&**file).ok()?),
            None => None,
        });
    }
    let mut dirs: Vec<_> = folders
        .iter()
        .zip(&contents)
        .map(|(folder, bytes)| LogDirMeta {
            bytes: bytes.as_deref(),
            has_metadata_log: has_metadata_log(input, folder),
        })
        .collect();
    dirs.sort_by_key(|dir| !dir.has_metadata_log);
    find_meta_properties_error(&dirs, None)
}

/// The most directories that are compared. No real broker has more disks.
const MAX_DIRS: usize = 128;

/// Returns true if the `meta.properties` at `path` can be parsed. A file that cannot be parsed only
/// takes its own directory offline, and its ids are not compared with those of other directories.
pub fn is_readable(store: &Store, path: &StorePath) -> bool {
    let bytes = store
        .get(path)
        .and_then(|file| read_small_file(&**file).ok());
    bytes.is_some_and(|bytes| parse_ids(&bytes).is_ok())
}

/// Parses `meta.properties`. The error is the offending key.
fn parse_ids(bytes: &[u8]) -> Result<MetaPropertiesIds, &'static str> {
    let all = properties(bytes);
    let version = all.get("version").map_or("0", |version| version.trim());
    let node_of = |key: &'static str| match all.get(key) {
        Some(id) => java::parse_int(id).map(Some).ok_or(key),
        None => Ok(None),
    };
    let cluster = all.get("cluster.id").cloned();
    let node = match java::parse_int(version) {
        Some(0) => node_of("broker.id")?,
        Some(1) => match (node_of("node.id")?, &cluster) {
            (None, _) => return Err("node.id"),
            (_, None) => return Err("cluster.id"),
            (node, _) => node,
        },
        _ => return Err("version"),
    };
    let directory = all.get("directory.id").map(|id| parse_uuid(id));
    Ok(MetaPropertiesIds {
        cluster,
        node,
        directory: directory.transpose()?,
    })
}

/// Parses a directory id as `Uuid.fromString` does.
fn parse_uuid(text: &str) -> Result<u128, &'static str> {
    let config = GeneralPurposeConfig::new()
        .with_decode_padding_mode(DecodePaddingMode::Indifferent)
        .with_decode_allow_trailing_bits(true);
    let bytes = GeneralPurpose::new(&URL_SAFE, config).decode(text);
    let bytes = bytes.ok().filter(|_| text.len() <= 24);
    let bytes = bytes.and_then(|bytes| <[u8; 16]>::try_from(bytes).ok());
    bytes.map(u128::from_be_bytes).ok_or("directory.id")
}

fn is_in_utf16(store: &Store, path: &StorePath) -> bool {
    let bytes = store.get(path).map(|file| read_small_file(&**file));
    matches!(bytes, Some(Ok(bytes)) if is_utf16(&bytes))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_read_is_not_a_missing_file() {
        use storescope_bytes::store::{ReadAt, ReadError};
        struct FailingFile;
        impl ReadAt for FailingFile {
            fn size(&self) -> u64 {
                1
            }
            fn read_exact_at(&self, _: u64, _: &mut [u8]) -> Result<(), ReadError> {
                Err(ReadError::unsupported("this file", "reading"))
            }
        }
        let folder = StorePath::new("data");
        let mut input = Store::new("input");
        assert_eq!(
            find_error_in_directories(&input, &[&folder]),
            Some(MetaPropertiesError::Missing)
        );
        input.insert(
            folder.join(layout::META_PROPERTIES),
            std::rc::Rc::new(FailingFile),
        );
        assert_eq!(find_error_in_directories(&input, &[&folder]), None);
    }
}
