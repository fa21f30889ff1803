//! Judges a logged failure by the files. They show whether its cause remains, and who the broker
//! disagreed with about its cluster id.

use crate::broker::RecoveryOptions;
use crate::broker::salvage::LoggedFailure;
use crate::kafka::format::layout::META_PROPERTIES;
use crate::kafka::ids;
use crate::kafka::open::cluster::{is_zookeeper_directory, read_property};
use crate::kafka::open::cluster_image::ClusterImage;
use crate::kafka::open::preflight::runs_kraft;
use crate::kafka::open::replicas::NodeReplicationState;
use crate::server_log::explain::ExplainedLine;
use crate::store::{Store, StorePath};

/// `cause` is the log line with which the startup failed.
pub(super) fn judge(
    store: &Store,
    options: &RecoveryOptions,
    cause: &ExplainedLine,
) -> Option<LoggedFailure> {
    let on_host = [ids::K_LOCK_HELD, ids::K_IDS_NODE, ids::K_PARTITION_TWICE];
    if store.host.is_some() && on_host.contains(&cause.id.as_str())
        || has_expected_cluster_id(store, cause)
    {
        return Some(LoggedFailure::Simulated);
    }
    if cause.id != ids::K_OTHER_CLUSTER {
        return None;
    }
    if is_zookeeper_directory(store) && !runs_kraft(options) {
        return (options.replicas == Some(1))
            .then_some(LoggedFailure::Specific(ids::K_ZOOKEEPER_OTHER_CLUSTER));
    }
    // The only controller can disagree with its own directories, which the simulation compares, or
    // with the metadata that a rebuild has replaced.
    let is_rebuilt =
        || matches!(ClusterImage::read(store), Ok(Some(image)) if image.replaced_records > 0);
    let is_checked = NodeReplicationState::read(store, options).is_only_controller
        && (store.has_several_directories() || is_rebuilt());
    is_checked.then_some(LoggedFailure::Simulated)
}

/// Returns true if the broker failed on its cluster ID, and the store now has the expected one.
fn has_expected_cluster_id(store: &Store, cause: &ExplainedLine) -> bool {
    let text = cause.exception.as_ref().unwrap_or(&cause.quote);
    let is_expected = |id: String| {
        text.contains(&format!("The Cluster ID {id} ")) || text.contains(&format!("Expected {id},"))
    };
    cause.id == ids::K_OTHER_CLUSTER
        && read_property(store, &StorePath::new(META_PROPERTIES), "cluster.id")
            .is_some_and(is_expected)
}
