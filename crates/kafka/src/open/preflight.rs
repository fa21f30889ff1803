//! Settings that stop a broker before it opens a log: invalid values, and values that contradict
//! each other or the directory.
//!
//! Source: `KafkaConfig#validateValues`, `KafkaServer#startup`, `QuorumState#initialize` (3.7,
//! 3.8).

use super::cluster::{
    is_kraft_meta_properties, is_zookeeper_directory, read_node_id, read_property,
};
use super::cluster_image::ClusterImage;
use super::server_properties::{CONTROLLER_LISTENERS, QUORUM_SERVERS};
use super::settings_forms::HIDDEN_KEY;
use crate::format::layout;
use crate::format::quorum_state::QuorumState;
use crate::ids;
use crate::options::SETTINGS;
use crate::options::constraints::{self, SettingViolation};
use crate::options::file::{self, VOTERS, ZOOKEEPER};
use crate::release::Release;
use crate::startup::batches::read_small_file;
use std::collections::BTreeSet;
use storescope_bytes::decode::java;
use storescope_bytes::store::{Store, StorePath};
use storescope_model::broker::RecoveryOptions;
use storescope_model::facts;
use storescope_model::{Fact, Finding, Location, Scope, Severity};

const NODE_ID_SETTINGS: [&str; 2] = ["node.id", "broker.id"];

/// Returns the findings about settings that stop the broker. Only the first check that fails is
/// reported, because the broker exits there.
pub(crate) fn startup_blocking_setting_findings(
    store: &Store,
    options: &RecoveryOptions,
    release: &Release,
) -> Vec<Finding> {
    if let Some(malformed) = Finding::malformed_setting(&options.settings) {
        return vec![malformed];
    }
    if let Some(removed) = zookeeper_removed_finding(store, options, release) {
        return vec![removed];
    }
    let mut invalid_settings = Vec::new();
    for (key, value) in &options.settings {
        if options.is_set_by_config_file(key)
            && let Some(rule) = file::violated_constraint(key, value, options)
        {
            invalid_settings.push(Finding::invalid_setting(key, rule.to_owned()));
        }
    }
    if !invalid_settings.is_empty() {
        return invalid_settings;
    }
    let finding = setting_conflict(store, options)
        .map(constraints::unmet)
        .or_else(|| config_file_violation(options, release))
        .or_else(|| changed_voters_finding(store, options, release));
    Vec::from_iter(finding)
}

/// Reports the first constraint that `server.properties` violates, if that file was provided.
fn config_file_violation(options: &RecoveryOptions, release: &Release) -> Option<Finding> {
    options.file_settings.as_ref()?;
    constraints::first_violated_constraint(&options.settings, &|line| release.is_since(line))
}

/// Reports the settings of the simulation that a config provider supplies.
pub(crate) fn provided_setting_findings(
    options: &RecoveryOptions,
) -> impl Iterator<Item = Finding> {
    let provided = SETTINGS
        .into_iter()
        .filter(|key| file::is_provided(&options.settings, key));
    provided.map(|key| {
        Finding::new(
            ids::K_SETTING_PROVIDED,
            Severity::Info,
            None,
            facts! { key = key },
        )
    })
}

/// Reports a broker in ZooKeeper mode that is to be started with Kafka 4, which exits without
/// `process.roles`.
fn zookeeper_removed_finding(
    store: &Store,
    options: &RecoveryOptions,
    release: &Release,
) -> Option<Finding> {
    let path = StorePath::new(layout::META_PROPERTIES);
    let has_roles = file::has_process_roles(&options.settings);
    // A migrated broker keeps version 0 in `meta.properties`, but has given each of its directories
    // an id.
    let is_unmigrated =
        is_zookeeper_directory(store) && read_property(store, &path, "directory.id").is_none();
    let uses_zookeeper = is_unmigrated
        || options.settings.contains_key(ZOOKEEPER) && !is_kraft_meta_properties(store, &path);
    let is_kafka_4 = options.release.is_some() && release.is_since("4.0");
    (is_kafka_4 && uses_zookeeper && !has_roles).then(|| {
        let facts = facts! { release = Fact::word(release.asked.clone()) };
        Finding::startup_blocker(ids::K_ZOOKEEPER_REMOVED, None, facts)
    })
}

/// Returns true if the settings give the node this KRaft role.
pub(crate) fn has_role(options: &RecoveryOptions, role: &str) -> bool {
    let roles = options.settings.get("process.roles");
    roles.is_some_and(|roles| file::split_list(roles).any(|own| own == role))
}

/// Returns true if the settings select KRaft mode.
pub(crate) fn runs_kraft(options: &RecoveryOptions) -> bool {
    has_role(options, "broker") || has_role(options, "controller")
}

pub(super) fn configured_voters(options: &RecoveryOptions) -> BTreeSet<i64> {
    let voters = options
        .settings
        .get(VOTERS)
        .and_then(|voters| file::parse_voters(voters));
    voters.into_iter().flatten().collect()
}

/// Returns the first conflict between settings, as a pair: the configured setting, and what that
/// setting requires.
fn setting_conflict(store: &Store, options: &RecoveryOptions) -> Option<SettingViolation> {
    node_id_conflict(store, options)
        .or_else(|| mode_conflict(store, options))
        .or_else(|| retention_conflict(options))
}

fn numeric_setting(options: &RecoveryOptions, key: &str) -> Option<i64> {
    java::parse_long(options.settings.get(key)?.trim())
}

/// Returns a conflict between the node id and `broker.id`, the roles or the quorum's voters.
fn node_id_conflict(store: &Store, options: &RecoveryOptions) -> Option<SettingViolation> {
    let node_id = numeric_setting(options, "node.id");
    let broker_id = numeric_setting(options, "broker.id");
    if node_id.is_some() && broker_id.is_some() && node_id != broker_id {
        return Some(("node.id", "broker.id = node.id"));
    }
    let id = node_id
        .or(broker_id)
        .or_else(|| stored_node_id(store, options));
    match id.filter(|id| *id >= 0) {
        Some(id) => voter_conflict(options, id),
        None => needs_node_id(options).then_some(("process.roles", "node.id >= 0")),
    }
}

/// Returns true if the settings file selects KRaft, and no config provider supplies the node id.
fn needs_node_id(options: &RecoveryOptions) -> bool {
    let is_provided = |key: &&str| file::is_provided(&options.settings, key);
    runs_kraft(options)
        && options.is_set_by_config_file("process.roles")
        && !NODE_ID_SETTINGS.iter().any(is_provided)
}

/// Returns the id in `meta.properties` if the settings file has none. A container image adds that
/// line at startup, so a file without it need not be wrong.
fn stored_node_id(store: &Store, options: &RecoveryOptions) -> Option<i64> {
    let is_set = |key: &&str| options.settings.contains_key(*key);
    let is_missing = needs_node_id(options) && !NODE_ID_SETTINGS.iter().any(is_set);
    read_node_id(store).filter(|_| is_missing)
}

/// Notes that the node id is taken from `meta.properties`.
pub(crate) fn stored_node_id_note(store: &Store, options: &RecoveryOptions) -> Option<Finding> {
    let facts = facts! { id = Fact::word(stored_node_id(store, options)?.to_string()) };
    Some(Finding::new(
        ids::K_NODE_ID_TAKEN,
        Severity::Warning,
        None,
        facts,
    ))
}

/// Reports a voter of a dynamic quorum if its directory has another id than the quorum knows. It
/// then takes itself for an observer. The only controller waits for a leader until it gives up.
pub(crate) fn changed_directory_id_finding(store: &Store, image: &ClusterImage) -> Option<Finding> {
    let path = StorePath::new(layout::META_PROPERTIES);
    let node = read_node_id(store)?;
    let known = image.voter_directories.get(&node)?;
    read_property(store, &path, "directory.id").filter(|own| own != known)?;
    let place = Some(Location::whole(&path, 0));
    let facts = facts! { id = Fact::text(known) };
    Some(if image.voters == [node] {
        Finding::startup_blocker(ids::K_VOTER_DIRECTORY, place, facts)
    } else {
        Finding::new(ids::K_VOTER_OBSERVES, Severity::Info, place, facts).into_history()
    })
}

/// Adds the lines of `meta.properties` that other files show to the finding that it is missing or
/// invalid. A dynamic quorum knows a voter by its `directory.id` too, and formatting draws another.
pub(crate) fn with_known_ids(
    mut finding: Finding,
    store: &Store,
    options: &RecoveryOptions,
    image: Option<&ClusterImage>,
) -> Finding {
    if ![ids::K_IDS_MISSING, ids::K_IDS_UNREADABLE].contains(&finding.id.as_str()) {
        return finding;
    }
    let configured = NODE_ID_SETTINGS
        .iter()
        .find_map(|key| numeric_setting(options, key));
    let voter = image.and_then(|image| {
        let only_voter = image.voters.first().filter(|_| image.voters.len() == 1);
        let node = configured.or(only_voter.copied())?;
        Some((node, image.voter_directories.get(&node)?))
    });
    let cluster = store.logged_cluster_id.as_deref().map(Fact::text);
    let facts = match (voter, configured, cluster) {
        (Some((node, directory)), _, cluster) => {
            let mut facts = facts! { voter = node, directory = Fact::text(directory) };
            facts.extend(cluster.map(|cluster| ("cluster".into(), cluster)));
            facts
        }
        (None, Some(node), Some(cluster)) => facts! { node = node, cluster = cluster },
        _ => facts! {},
    };
    finding.facts.extend(facts);
    finding
}

/// Reports a setting that a byte order mark hides from the broker. It is only a note unless the
/// setting says where the node's data or its cluster is.
pub(crate) fn hidden_setting_finding(options: &RecoveryOptions) -> Option<Finding> {
    const DECISIVE: [&str; 8] = [
        "log.dirs",
        "log.dir",
        "metadata.log.dir",
        "process.roles",
        "node.id",
        "listeners",
        VOTERS,
        ZOOKEEPER,
    ];
    let key = options.host_settings.get(HIDDEN_KEY)?;
    let facts = facts! { key = Fact::word(key.clone()) };
    let finding = if DECISIVE.contains(&key.as_str()) {
        Finding::new(ids::K_SETTING_AFTER_BOM, Severity::Error, None, facts)
    } else {
        Finding::new(ids::CONF_KEY_AFTER_BOM, Severity::Info, None, facts)
    };
    Some(finding.about(Scope::setting(key)))
}

/// Reports a controller whose settings file lists no voters, although its metadata (`image`) has
/// none either. Only a quorum that was formatted as a dynamic one stores its voters, and its nodes
/// need the address of one of them.
pub(crate) fn missing_voters_finding(
    options: &RecoveryOptions,
    image: &ClusterImage,
) -> Option<Finding> {
    let is_complete_file = options.host_settings.contains_key(CONTROLLER_LISTENERS);
    let lists_voters = options
        .settings
        .get(VOTERS)
        .is_some_and(|it| !it.trim().is_empty());
    let lists_servers = options.host_settings.contains_key(QUORUM_SERVERS);
    if is_complete_file && image.has_dynamic_quorum && !lists_voters && !lists_servers {
        return Some(Finding::unmet_setting_dependency(
            "process.roles",
            QUORUM_SERVERS,
        ));
    }
    // A log that startup empties shows nothing about the kind of its quorum.
    let is_static = !image.has_dynamic_quorum && image.end > 0 && image.first_hole.is_none();
    (is_complete_file && has_role(options, "controller") && is_static && !lists_voters)
        .then(|| Finding::startup_blocker(ids::K_VOTERS_MISSING, None, facts! {}))
}

/// Returns a conflict if node `id` is a controller but not a voter, or a broker-only node but a
/// voter.
fn voter_conflict(options: &RecoveryOptions, id: i64) -> Option<SettingViolation> {
    let voters = configured_voters(options);
    if voters.is_empty() {
        return None;
    }
    let is_controller = has_role(options, "controller");
    let is_voter = voters.contains(&id);
    if is_controller && !is_voter {
        return Some((
            "process.roles=controller",
            "node.id ∈ controller.quorum.voters",
        ));
    }
    if has_role(options, "broker") && !is_controller && is_voter {
        return Some(("process.roles=broker", "node.id ∉ controller.quorum.voters"));
    }
    None
}

/// Returns a conflict if the settings select ZooKeeper mode for a KRaft directory.
fn mode_conflict(store: &Store, options: &RecoveryOptions) -> Option<SettingViolation> {
    let selects_zookeeper = !runs_kraft(options)
        && !file::is_provided(&options.settings, "process.roles")
        && options.settings.contains_key(ZOOKEEPER);
    let path = StorePath::new(layout::META_PROPERTIES);
    (selects_zookeeper && is_kraft_meta_properties(store, &path))
        .then_some(("meta.properties: version=1", "process.roles"))
}

/// Returns a conflict if the retention time with the finest unit, which the broker uses, is 0.
fn retention_conflict(options: &RecoveryOptions) -> Option<SettingViolation> {
    let is_set = |key: &&str| {
        numeric_setting(options, key).is_some() || file::is_provided(&options.settings, key)
    };
    let key = [
        "log.retention.ms",
        "log.retention.minutes",
        "log.retention.hours",
    ]
    .into_iter()
    .find(is_set)?;
    let is_zero = options.is_set_by_config_file(key) && numeric_setting(options, key) == Some(0);
    is_zero.then_some((key, ">= 1 | -1"))
}

/// Reports that `quorum-state` lists different controllers than `controller.quorum.voters` does. Up
/// to 3.7, the node then exits.
fn changed_voters_finding(
    store: &Store,
    options: &RecoveryOptions,
    release: &Release,
) -> Option<Finding> {
    let path = StorePath::new(layout::METADATA_DIR).join(layout::QUORUM_STATE);
    let configured = configured_voters(options);
    if configured.is_empty() || release.is_since("3.8") {
        return None;
    }
    let state = QuorumState::read(&read_small_file(&**store.get(&path)?).ok()?)?;
    let stored = BTreeSet::from_iter(state.voters());
    (!stored.is_empty() && stored != configured).then(|| {
        let [stored, configured] = [stored, configured].map(|ids| Fact::word(format!("{ids:?}")));
        let facts = facts! { path = &path, stored = stored, configured = configured };
        Finding::startup_blocker(
            ids::K_VOTERS_CHANGED,
            Some(Location::whole(&path, 0)),
            facts,
        )
    })
}
