//! Validates the cluster, node and directory ids in `meta.properties`. A KRaft broker reads the
//! files of all its directories before it opens any log, and does not start if they are invalid.
//!
//! Source: `KafkaRaftServer#initializeLogDirs`, `MetaProperties$Builder`,
//! `MetaPropertiesEnsemble#verify` (3.9, 4.4).

use super::cluster::{self, startup_refusal_finding};
use crate::broker::RecoveryOptions;
use crate::decode::java;
use crate::decode::properties::properties;
use crate::facts;
use crate::kafka::format::layout::{self, METADATA_DIR};
use crate::kafka::ids;
use crate::kafka::startup::batches::read_small_file;
use crate::recovery::Finding;
use crate::recovery::finding::NOT_FORMATTED;
use crate::store::{Store, StorePath};
use base64::Engine;
use base64::alphabet::URL_SAFE;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use std::collections::BTreeSet;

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

/// Returns the reason why a broker with these directories does not start, if any. The metadata log
/// directory must be first in `dirs`. `node` is the configured node id, if known.
pub fn find_meta_properties_error(
    dirs: &[LogDirMeta<'_>],
    node: Option<i32>,
) -> Option<MetaPropertiesError> {
    let read: Vec<_> = dirs.iter().map(|dir| dir.bytes.map(parse_ids)).collect();
    let good = || read.iter().flatten().filter_map(|read| read.as_ref().ok());
    if good().next().is_none() {
        return Some(match read.first() {
            Some(Some(Err(key))) => MetaPropertiesError::Unreadable(key),
            _ => MetaPropertiesError::Missing,
        });
    }
    let (mut node, mut cluster, mut directories) = (node, None, BTreeSet::new());
    for ids in good() {
        if let Some(own) = &ids.cluster
            && *own != **cluster.get_or_insert(own)
        {
            return Some(MetaPropertiesError::Cluster);
        }
        if let Some(stored) = ids.node
            && stored != *node.get_or_insert(stored)
        {
            return Some(MetaPropertiesError::Node { stored });
        }
        if let Some(id) = ids.directory
            && (id < RESERVED_DIRECTORY_IDS || !directories.insert(id))
        {
            return Some(MetaPropertiesError::DirectoryId);
        }
    }
    // An invalid file is fatal only in the first directory. Any other directory just goes offline.
    if let Some(Some(Err(key))) = read.first() {
        return Some(MetaPropertiesError::Unreadable(key));
    }
    let good_dirs = dirs.iter().zip(&read).skip(1);
    let mut good_dirs = good_dirs.filter(|(_, read)| matches!(read, Some(Ok(_))));
    if good_dirs.any(|(dir, _)| dir.has_metadata_log) {
        return Some(MetaPropertiesError::MetadataLog);
    }
    read.iter().find_map(|read| match read {
        None => Some(MetaPropertiesError::Missing),
        Some(Ok(MetaPropertiesIds { node: None, .. })) => {
            Some(MetaPropertiesError::Unreadable("node.id"))
        }
        Some(Ok(MetaPropertiesIds { cluster: None, .. })) => {
            Some(MetaPropertiesError::Unreadable("cluster.id"))
        }
        Some(_) => None,
    })
}

/// Directory ids below this value are reserved for lost or unknown directories.
const RESERVED_DIRECTORY_IDS: u128 = 100;

/// Returns a finding if the directory's `meta.properties` stops the broker from starting. The check
/// runs only for KRaft brokers, which are recognised by a metadata log, by `process.roles` or by
/// the file's version.
pub fn finding(store: &Store, options: &RecoveryOptions) -> Option<Finding> {
    let path = StorePath::new(layout::META_PROPERTIES);
    let has_metadata_log = store.is_dir(&StorePath::new(METADATA_DIR));
    let setting = |key: &str| options.settings.get(key).map(|value| value.trim());
    let bytes = match store.get(&path) {
        Some(file) => Some(read_small_file(&**file).ok()?),
        None => None,
    };
    let is_of_kraft = has_metadata_log
        || setting("process.roles").is_some_and(|roles| !roles.is_empty())
        || cluster::is_kraft_meta_properties(store, &path);
    if !is_of_kraft {
        return None;
    }
    let node = setting("node.id").or_else(|| setting("broker.id"));
    let node = node.and_then(java::parse_int);
    let dir = LogDirMeta {
        bytes: bytes.as_deref(),
        has_metadata_log,
    };
    let (id, facts) = match find_meta_properties_error(&[dir], node)? {
        MetaPropertiesError::Missing if is_empty_directory(store) => (NOT_FORMATTED, facts! {}),
        MetaPropertiesError::Missing => (ids::K_IDS_MISSING, facts! {}),
        MetaPropertiesError::Unreadable(key) => (ids::K_IDS_UNREADABLE, facts! { key = key }),
        MetaPropertiesError::Node { stored } => (
            ids::K_IDS_NODE,
            facts! { stored = stored, node = node.unwrap_or(stored) },
        ),
        MetaPropertiesError::DirectoryId => {
            (ids::K_IDS_UNREADABLE, facts! { key = "directory.id" })
        }
        MetaPropertiesError::Cluster | MetaPropertiesError::MetadataLog => return None,
    };
    Some(startup_refusal_finding(id, &path, facts))
}

/// Returns true if the directory has no file but the lock that a failed startup can leave.
pub(crate) fn is_empty_directory(store: &Store) -> bool {
    store.is_listed().is_ok() && store.files().all(|(path, _)| path.name() == layout::LOCK)
}

/// Reports a log directory in the input whose ids conflict with those of `folder`. Such a conflict
/// stops the broker from starting. An input with several metadata logs is not checked, because it
/// comes from several nodes. A differing cluster id is reported by
/// [`cluster::other_cluster_finding`] instead.
pub fn conflicting_dir_ids_finding(input: &Store, folder: &StorePath) -> Option<Finding> {
    let marks = [layout::META_PROPERTIES, layout::RECOVERY_POINTS];
    let marked = input
        .files()
        .filter(|(path, _)| marks.contains(&path.name()));
    let folders: BTreeSet<StorePath> = marked.map(|(path, _)| path.parent()).collect();
    let has_log = |folder: &StorePath| input.is_dir(&folder.join(METADATA_DIR));
    if folders.iter().filter(|folder| has_log(folder)).count() != 1 {
        return None;
    }
    let wrong_with = |folders: &[&StorePath]| {
        let file = |folder: &&StorePath| input.get(&folder.join(layout::META_PROPERTIES));
        let files = folders
            .iter()
            .map(|folder| read_small_file(&**file(folder)?).ok());
        let files: Vec<_> = files.collect();
        let dirs = folders
            .iter()
            .zip(&files)
            .map(|(folder, bytes)| LogDirMeta {
                bytes: bytes.as_deref(),
                has_metadata_log: has_log(folder),
            });
        let mut dirs: Vec<LogDirMeta<'_>> = dirs.collect();
        dirs.sort_by_key(|dir| !dir.has_metadata_log);
        find_meta_properties_error(&dirs, None)
    };
    let others = folders.iter().filter(|other| *other != folder);
    let mut together = Vec::new();
    let (other, wrong) = [folder]
        .into_iter()
        .chain(others)
        .take(MAX_DIRS)
        .find_map(|one| {
            together.push(one);
            Some((one, wrong_with(&together)?))
        })?;
    let key = match wrong {
        // The error is in `folder` itself, and the simulated startup already reports that.
        _ if other == folder => return None,
        MetaPropertiesError::Cluster | MetaPropertiesError::MetadataLog => return None,
        MetaPropertiesError::Missing | MetaPropertiesError::Node { .. } => "node.id",
        MetaPropertiesError::DirectoryId => "directory.id",
        MetaPropertiesError::Unreadable(key) => key,
    };
    let path = other.join(layout::META_PROPERTIES);
    let facts = facts! { path = &path, folder = other, key = key };
    Some(startup_refusal_finding(ids::K_IDS_BESIDE, &path, facts))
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

#[doc(hidden)]
pub use crate::kafka::compat::open_ids::*;
