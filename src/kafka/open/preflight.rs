//! Settings that stop a broker before it opens a log: invalid values, and values that contradict
//! each other or the directory.
//!
//! Source: `KafkaConfig#validateValues`, `KafkaServer#startup`, `QuorumState#initialize` (3.7,
//! 3.8).

use super::cluster::{is_kraft_meta_properties, is_zookeeper_directory, read_property};
use crate::broker::RecoveryOptions;
use crate::decode::java;
use crate::facts;
use crate::kafka::format::layout;
use crate::kafka::format::quorum_state::QuorumState;
use crate::kafka::ids;
use crate::kafka::options::file::{self, VOTERS, ZOOKEEPER};
use crate::kafka::options::{SETTINGS, constraints};
use crate::kafka::release::Release;
use crate::kafka::startup::batches::read_small_file;
use crate::recovery::{Fact, Finding, Location, Severity};
use crate::store::{Store, StorePath};
use std::collections::BTreeSet;

/// Returns the findings about settings that stop the broker.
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
    let invalid = options.settings.iter().filter_map(|(key, value)| {
        let takes = file::violated_constraint(key, value, options)
            .filter(|_| options.is_set_by_config_file(key))?;
        Some(Finding::invalid_setting(key, takes.to_owned()))
    });
    let invalid: Vec<Finding> = invalid.collect();
    if !invalid.is_empty() {
        return invalid;
    }
    let of_file = || {
        constraints::first_violated_constraint(&options.settings, &|line| release.is_since(line))
            .filter(|_| options.file_settings.is_some())
    };
    let conflict = setting_conflict(store, options)
        .or_else(of_file)
        .map(|(given, needs)| Finding::unmet_setting_dependency(given, needs));
    Vec::from_iter(conflict.or_else(|| changed_voters_finding(store, options, release)))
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
    let roles = options.settings.get("process.roles");
    let has_roles = roles.is_some_and(|roles| !roles.trim().is_empty());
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

fn configured_voters(options: &RecoveryOptions) -> BTreeSet<i64> {
    let voters = options
        .settings
        .get(VOTERS)
        .and_then(|voters| file::parse_voters(voters));
    voters.into_iter().flatten().collect()
}

/// Returns the first conflict between settings, as a pair: the configured setting, and what that
/// setting requires.
fn setting_conflict(
    store: &Store,
    options: &RecoveryOptions,
) -> Option<(&'static str, &'static str)> {
    let number = |key: &str| java::parse_long(options.settings.get(key)?.trim());
    let [node, broker] = ["node.id", "broker.id"].map(number);
    let id = node.or(broker).filter(|id| *id >= 0);
    let is_provided = |key| file::is_provided(&options.settings, key);
    let is_id_provided = is_provided("node.id") || is_provided("broker.id");
    let voters = configured_voters(options);
    let is_voter = id
        .filter(|_| !voters.is_empty())
        .map(|id| voters.contains(&id));
    let retention = [
        "log.retention.ms",
        "log.retention.minutes",
        "log.retention.hours",
    ];
    let retention = retention
        .into_iter()
        .find(|key| number(key).is_some() || is_provided(key));
    if node
        .zip(broker)
        .is_some_and(|(node, broker)| node != broker)
    {
        Some(("node.id", "broker.id = node.id"))
    } else if runs_kraft(options)
        && options.is_set_by_config_file("process.roles")
        && id.is_none()
        && !is_id_provided
    {
        Some(("process.roles", "node.id >= 0"))
    } else if has_role(options, "controller") && is_voter == Some(false) {
        Some((
            "process.roles=controller",
            "node.id ∈ controller.quorum.voters",
        ))
    } else if runs_kraft(options) && !has_role(options, "controller") && is_voter == Some(true) {
        Some(("process.roles=broker", "node.id ∉ controller.quorum.voters"))
    } else if !runs_kraft(options)
        && !is_provided("process.roles")
        && options.settings.contains_key(ZOOKEEPER)
        && is_kraft_meta_properties(store, &StorePath::new(layout::META_PROPERTIES))
    {
        Some(("meta.properties: version=1", "process.roles"))
    } else {
        let zero =
            retention.filter(|key| options.is_set_by_config_file(key) && number(key) == Some(0));
        zero.map(|key| (key, ">= 1 | -1"))
    }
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
