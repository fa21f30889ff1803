//! Judges a logged conflict of cluster ids by the files, which show who the broker disagreed with.

use crate::broker::RecoveryOptions;
use crate::broker::salvage::LoggedFailure;
use crate::kafka::ids;
use crate::kafka::open::cluster::is_zookeeper_directory;
use crate::kafka::open::cluster_image::ClusterImage;
use crate::kafka::open::preflight::runs_kraft;
use crate::kafka::open::replicas::NodeReplicationState;
use crate::store::Store;

/// `cause` is the id of the log line with which the startup failed.
pub(super) fn judge(
    store: &Store,
    options: &RecoveryOptions,
    cause: &str,
) -> Option<LoggedFailure> {
    if cause != ids::K_OTHER_CLUSTER {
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
