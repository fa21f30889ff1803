//! Writes what formatting a directory and its first startup would have: the `meta.properties` of
//! the metadata directory, and the beginning of its log.

use super::encoding::{BatchStamp, ControlRecord, metadata_version_record};
use crate::analysis::metadata::releases_needed_for;
use crate::format::{checkpoint, layout, metadata_record, schema};
use crate::open::bootstrap;
use crate::open::cluster::{cluster_id_of_partitions, read_node_id, read_property};
use crate::open::cluster_image::ClusterImage;
use crate::open::directories::metadata_directory;
use crate::open::replicas::{ControllerEndpoint, standalone_endpoint};
use crate::options::file::split_list;
use crate::release::Release;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::edit::Edit;

// A node exits on a `metadata.version` that it does not know, and no tool lowers one. A directory
// that states none therefore gets the lowest level that its settings allow.
/// 3.3-IV3, the oldest level that Kafka 4 supports.
const BASE_LEVEL: i16 = 7;
/// 3.7-IV4, with which a node may have several log directories.
const SEVERAL_DIRECTORIES_LEVEL: i16 = 19;
/// 3.9-IV0, with which a quorum may be dynamic.
const DYNAMIC_QUORUM_LEVEL: i16 = 21;

/// A cluster's only node, as its partitions and its settings describe it.
pub(super) struct SoleNode<'s> {
    store: &'s Store,
    options: &'s RecoveryOptions,
    /// The directory that holds the metadata log, or is to.
    home: &'s Store,
    pub id: i32,
    cluster: String,
}

impl<'s> SoleNode<'s> {
    /// Returns `None` if an id is missing, or if it is unknown where the metadata log belongs.
    pub fn read(store: &'s Store, options: &'s RecoveryOptions) -> Option<Self> {
        let home = if store.has_several_directories() {
            &store
                .directories
                .get(metadata_directory(store, options)?)?
                .1
        } else {
            store
        };
        Some(Self {
            store,
            options,
            home,
            id: i32::try_from(read_node_id(store)?).ok()?,
            cluster: cluster_id_of_partitions(store)?,
        })
    }

    /// Returns an id for `subject` that is the same in every analysis: its 128-bit FNV-1a hash.
    pub fn derive_id(&self, subject: &str) -> String {
        const BASIS: u128 = 0x6c62_272e_07bb_0142_62b8_2175_6295_c58d;
        const PRIME: u128 = (1 << 88) + 0x13b;
        let text = format!("{subject} {}", self.cluster);
        let hash = text.bytes().fold(BASIS, |hash, byte| {
            (hash ^ u128::from(byte)).wrapping_mul(PRIME)
        });
        // Kafka avoids ids that begin with a dash, which needs the highest bit.
        schema::uuid_text(hash.wrapping_shr(1).to_be_bytes())
    }

    fn directory_id(&self) -> String {
        let stored = read_property(
            self.home,
            &StorePath::new(layout::META_PROPERTIES),
            "directory.id",
        );
        stored.unwrap_or_else(|| self.derive_id(layout::METADATA_DIR))
    }

    /// Returns the edit that gives the metadata directory the cluster id of the partitions, in
    /// KRaft's form.
    pub fn identity_edit(&self) -> Option<Edit> {
        let path = StorePath::new(layout::META_PROPERTIES);
        let mut wanted = vec![
            ("version", "1".to_owned()),
            ("cluster.id", self.cluster.clone()),
            ("node.id", self.id.to_string()),
        ];
        if read_property(self.home, &path, "directory.id").is_some()
            || standalone_endpoint(self.options).is_some()
        {
            wanted.push(("directory.id", self.directory_id()));
        }
        let is_right = |files: &Store| {
            wanted
                .iter()
                .all(|(key, value)| read_property(files, &path, key).as_ref() == Some(value))
        };
        if is_right(self.home) && is_right(self.store) {
            return None;
        }
        let lines = wanted.iter().map(|(key, value)| format!("{key}={value}\n"));
        Some(Edit::create(
            path,
            lines.flat_map(String::into_bytes).collect(),
        ))
    }

    /// Returns the records that set the cluster's features, or `None` if the release supports no
    /// level that the settings allow. The cluster may have been upgraded since it was formatted, so
    /// the records from then count only if their level still fits.
    pub fn feature_records(&self) -> Result<Option<Vec<Vec<u8>>>, ReadError> {
        let requested = self.options.release.as_deref().map(Release::parse);
        let release = requested
            .and_then(Result::ok)
            .unwrap_or_else(Release::assumed);
        let supports = |level: i64| releases_needed_for(level, &release).is_none();
        let log_dirs = self.options.any_setting("log.dirs");
        // Before 3.7, a node may have several directories at any level.
        let has_several_directories =
            release.is_since("3.7") && log_dirs.is_some_and(|list| split_list(list).count() > 1);
        let needed = if standalone_endpoint(self.options).is_some() {
            Some(DYNAMIC_QUORUM_LEVEL)
        } else {
            has_several_directories.then_some(SEVERAL_DIRECTORIES_LEVEL)
        };
        let formatted = bootstrap::initial_records(self.home)?;
        let mut records = formatted
            .iter()
            .rev()
            .filter_map(|value| metadata_record::read(value));
        let formatted_level = records.find_map(|record| bootstrap::version_level(&record));
        if formatted_level
            .is_some_and(|level| supports(level) && Some(level) >= needed.map(i64::from))
        {
            return Ok(Some(formatted));
        }
        let level = needed.unwrap_or(BASE_LEVEL);
        Ok(supports(level.into()).then(|| vec![metadata_version_record(level)]))
    }

    /// Returns the control batches that begin a log, each with one record. A dynamic quorum elects
    /// nobody unless its log or a snapshot lists the voters.
    pub fn first_batches(&self, stamp: BatchStamp) -> Result<Option<Vec<Vec<u8>>>, ReadError> {
        let mut records = vec![ControlRecord::leader_change(self.id)];
        if let Some(ControllerEndpoint {
            listener,
            host,
            port,
        }) = standalone_endpoint(self.options)
            && ClusterImage::formatted_voters(self.store)?.is_empty()
        {
            let Some(directory) = checkpoint::decode_uuid(&self.directory_id()) else {
                return Ok(None);
            };
            records.push(ControlRecord::dynamic_quorum());
            records.push(ControlRecord::sole_voter(
                self.id, &directory, &listener, host, port,
            ));
        }
        let batches = (0..=i64::MAX).zip(records);
        Ok(batches
            .map(|(offset, record)| stamp.encode_control(offset, record))
            .collect())
    }
}

/// Deletes what is left of a log without records. The node's vote and the snapshot from its
/// formatting stay.
pub(super) fn delete_empty_log(store: &Store) -> Vec<Edit> {
    let folder = store.only_folder(&StorePath::new(layout::METADATA_DIR));
    let describes_records = |path: &&StorePath| {
        let name = path.name();
        name == layout::LEADER_EPOCHS
            || layout::SEGMENT_EXTENSIONS
                .iter()
                .any(|ending| name.ends_with(ending))
    };
    let paths = folder
        .files()
        .map(|(path, _)| path)
        .filter(describes_records);
    paths.cloned().map(Edit::delete).collect()
}
