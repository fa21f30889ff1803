//! Describes a node's copy of the metadata log, and puts another node's copy on a wiped controller.

use crate::format::layout::{self, SnapshotState};
use crate::format::quorum_state::QuorumState;
use crate::open::cluster::{is_kraft_meta_properties, read_node_id, read_property};
use crate::open::cluster_image::ClusterImage;
use crate::open::directories::metadata_directory;
use crate::open::missing_directories::missing_directories_finding;
use crate::open::preflight::has_role;
use crate::open::replicas::read_voters;
use crate::startup::batches::read_small_file;
use serde_json::json;
use std::collections::BTreeMap;
use storescope_bytes::decode::java;
use storescope_bytes::store::spliced::SplicedFile;
use storescope_bytes::store::{ReadError, Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::replication::QuorumCopy;
use storescope_model::broker::staging::Staging;

/// `image` is the content of the node's metadata log.
pub(super) fn describe(
    store: &Store,
    options: &RecoveryOptions,
    image: Option<&ClusterImage>,
) -> Result<QuorumCopy, ReadError> {
    let dir = StorePath::new(layout::METADATA_DIR);
    let folder = store.only_folder(&dir);
    let copied = folder.files().filter(|(path, _)| is_copied(path));
    let state = store
        .get(&dir.join(layout::QUORUM_STATE))
        .map(|file| read_small_file(&**file))
        .transpose()?;
    let state = state.and_then(|bytes| QuorumState::read(&bytes));
    let elected = state.as_ref().and_then(QuorumState::leader_epoch);
    let log_epoch = image.map_or(0, |image| image.last_epoch.into());
    let is_formatted = home_of_log(store, options)
        .get(&StorePath::new(layout::META_PROPERTIES))
        .is_some();
    let configured_id = options
        .settings
        .get("node.id")
        .map(|id| id.trim().to_owned());
    let is_empty = is_empty(store, options);
    Ok(QuorumCopy {
        voters: read_voters(store, options, image)
            .iter()
            .map(i64::to_string)
            .collect(),
        is_blank: is_empty && is_formatted_for_kraft(store, options),
        controller_id: (configured_id.clone()).filter(|_| has_role(options, "controller")),
        configured_id,
        is_dynamic: image.is_some_and(|it| !it.voter_directories.is_empty()),
        has_torn_tail: image.is_some_and(|it| it.ends_at_first_hole() && !it.has_dangling_record),
        is_unformatted: !is_formatted && is_empty,
        has_unknown_directory: metadata_directory(store, options).is_none()
            && store.has_several_directories(),
        log_epoch,
        election_epoch: log_epoch.max(elected.unwrap_or(0)),
        leader: state.and_then(|state| Some(state.leader()?.to_string())),
        files: copied
            .map(|(path, file)| (path.to_string(), file.size()))
            .collect(),
    })
}

/// Returns true if the node is formatted for KRaft, and is known to have no metadata record.
pub(super) fn is_blank(store: &Store, options: &RecoveryOptions) -> bool {
    is_empty(store, options) && is_formatted_for_kraft(store, options)
}

fn is_formatted_for_kraft(store: &Store, options: &RecoveryOptions) -> bool {
    let identity = StorePath::new(layout::META_PROPERTIES);
    is_kraft_meta_properties(home_of_log(store, options), &identity)
}

fn is_empty(store: &Store, options: &RecoveryOptions) -> bool {
    let folder = store.only_folder(&StorePath::new(layout::METADATA_DIR));
    let has_records = folder.files().any(|(path, file)| {
        is_copied(path)
            && file.size() > 0
            && ![layout::FIRST_RAFT_SNAPSHOT, layout::LEADER_EPOCHS].contains(&path.name())
    });
    !has_records && missing_directories_finding(store, options, None).is_none()
}

/// Returns the directory in which the metadata log belongs.
fn home_of_log<'s>(store: &'s Store, options: &RecoveryOptions) -> &'s Store {
    let directory =
        metadata_directory(store, options).and_then(|index| store.directories.get(index));
    directory.map_or(store, |(_, home)| home)
}

/// Returns true for the log's segments, snapshots and epochs. Every startup rebuilds the rest.
fn is_copied(path: &StorePath) -> bool {
    let name = path.name();
    let is_offset =
        |digits: &str| digits.len() == 20 && digits.bytes().all(|byte| byte.is_ascii_digit());
    let is_snapshot = name.len() == layout::FIRST_RAFT_SNAPSHOT.len()
        && layout::parse_raft_snapshot_name(name)
            .is_some_and(|name| name.state == SnapshotState::Complete);
    path.parent().as_str() == layout::METADATA_DIR
        && (name.strip_suffix(layout::LOG).is_some_and(is_offset)
            || is_snapshot
            || name == layout::LEADER_EPOCHS)
}

/// Replaces a controller's empty metadata log with `files`, which are those of `copy`.
pub(super) fn adopt(
    copy: &QuorumCopy,
    files: BTreeMap<StorePath, SplicedFile>,
    staging: &mut Staging,
) -> Result<(), ReadError> {
    let dir = StorePath::new(layout::METADATA_DIR);
    for (path, _) in staging.to_store().only_folder(&dir).files() {
        if is_copied(path)
            || layout::SEGMENT_EXTENSIONS
                .iter()
                .any(|ending| path.name().ends_with(ending))
        {
            staging.delete(path);
        }
    }
    for (path, file) in files {
        if !is_copied(&path) {
            return Err(ReadError::of_file(
                path.as_str(),
                "the metadata log has no such file",
            ));
        }
        staging.put(&path, file);
    }
    // Every release reads version 0, and a dynamic quorum ignores its voters.
    let voters = copy.voters.iter().filter_map(|id| java::parse_int(id));
    let voters: Vec<_> = voters.map(|id| json!({"voterId": id})).collect();
    let state = json!({
        "clusterId": "", "leaderId": -1, "leaderEpoch": copy.election_epoch, "votedId": -1,
        "appliedOffset": 0, "currentVoters": voters, "data_version": 0,
    });
    staging.create(
        &dir.join(layout::QUORUM_STATE),
        state.to_string().into_bytes(),
    );
    restore_directory_id(staging)
}

/// A dynamic quorum knows a voter by the id of its directory, which formatting has changed.
fn restore_directory_id(staging: &mut Staging) -> Result<(), ReadError> {
    let (store, path) = (staging.to_store(), StorePath::new(layout::META_PROPERTIES));
    if let Some((image, node)) = ClusterImage::read(&store)?.zip(read_node_id(&store))
        && let Some(known) = image.voter_directories.get(&node)
        && read_property(&store, &path, "directory.id").as_ref() != Some(known)
        && let Some(cluster) = read_property(&store, &path, "cluster.id")
    {
        let text =
            format!("version=1\ncluster.id={cluster}\nnode.id={node}\ndirectory.id={known}\n");
        staging.create(&path, text.into_bytes());
    }
    Ok(())
}
