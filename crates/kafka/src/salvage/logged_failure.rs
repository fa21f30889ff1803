//! Judges a logged failure by the files. They show whether its cause remains, and who the broker
//! disagreed with about its cluster id.

use crate::format::layout::META_PROPERTIES;
use crate::open::cluster::{is_zookeeper_directory, read_property};
use crate::open::cluster_image::ClusterImage;
use crate::open::preflight::runs_kraft;
use crate::open::replicas::NodeReplicationState;
use crate::options::file::{PROVIDED, VOTERS, ZOOKEEPER};
use crate::{ids, known_lines};
use storescope_bytes::store::{Store, StorePath};
use storescope_model::Fact;
use storescope_model::broker::RecoveryOptions;
use storescope_model::broker::salvage::LoggedFailure;
use storescope_model::server_log::explain::ExplainedLine;

/// `cause` is the log line with which the startup failed.
pub(super) fn judge(
    store: &Store,
    options: &RecoveryOptions,
    cause: &ExplainedLine,
) -> Option<LoggedFailure> {
    if is_shown_by_files(store, options, cause) {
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

/// Returns true if the input has all that the broker compared when it failed. The simulation then
/// reports the cause for as long as it exists.
fn is_shown_by_files(store: &Store, options: &RecoveryOptions, cause: &ExplainedLine) -> bool {
    let is_on_host = store.host.is_some();
    let is_set = |key| {
        options
            .any_setting(key)
            .is_some_and(|value| value != PROVIDED)
    };
    let fact = |name| cause.facts.get(name).and_then(Fact::as_text);
    match cause.id.as_str() {
        ids::K_LOCK_HELD => is_on_host,
        ids::K_IDS_NODE => is_on_host || is_set("node.id") || is_set("broker.id"),
        ids::K_PARTITION_TWICE => is_on_host || store.has_several_directories(),
        known_lines::LINE_DIRECTORY_COPIED => store.has_several_directories(),
        ids::K_VOTERS_CHANGED => is_set(VOTERS),
        ids::K_OTHER_CLUSTER => has_expected_cluster_id(store, cause),
        known_lines::LINE_OTHER_MODE => has_mode_of_settings(store, options),
        // Without a level, it was another node that rejected the version.
        ids::K_METADATA_VERSION | ids::K_BOOTSTRAP_LEVEL => {
            options.release.is_some() && cause.facts.get("level").is_some()
        }
        ids::SETTING_INVALID => fact("key")
            .zip(fact("value"))
            .is_some_and(|(key, rejected)| {
                is_set(key)
                    && options
                        .any_setting(key)
                        .is_some_and(|value| value.trim() != rejected)
            }),
        _ => false,
    }
}

/// Returns true if the settings select the mode in which every directory was written.
fn has_mode_of_settings(store: &Store, options: &RecoveryOptions) -> bool {
    let wanted = match (
        runs_kraft(options),
        options.settings.contains_key(ZOOKEEPER),
    ) {
        (true, _) => "1",
        (false, true) => "0",
        (false, false) => return false,
    };
    let path = StorePath::new(META_PROPERTIES);
    let directories = store.directories.iter().map(|(_, directory)| directory);
    (directories.chain([store]))
        .all(|directory| read_property(directory, &path, "version").as_deref() == Some(wanted))
}

/// Returns true if the broker failed on its cluster ID, and the store now has the expected one.
fn has_expected_cluster_id(store: &Store, cause: &ExplainedLine) -> bool {
    let text = cause.exception.as_ref().unwrap_or(&cause.quote);
    let is_expected = |id: String| {
        text.contains(&format!("The Cluster ID {id} ")) || text.contains(&format!("Expected {id},"))
    };
    read_property(store, &StorePath::new(META_PROPERTIES), "cluster.id").is_some_and(is_expected)
}
